from tests.kit.fixtures import here, offered, quiet, scene, shop

__all__ = ["here", "offered", "quiet", "scene", "shop"]
