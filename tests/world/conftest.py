from tests.kit.fixtures import here, offered, quiet, scene, shop
from tests.kit.readers import readers_agree

__all__ = ["here", "offered", "quiet", "readers_agree", "scene", "shop"]
