"""Runs the Pulumi program for the engine, as the program ``pulumi-language-python`` of a Pulumi installation does.

The engine starts it, reads its port and calls `Run` with everything else (``pulumi/language.proto``).
"""
# ruff: noqa: N802 - the names are gRPC's

from __future__ import annotations

import asyncio
import gc
import logging
import multiprocessing
import runpy
import signal
import sys
from concurrent import futures
from pathlib import Path
from typing import Any

import grpc
import pulumi
import pulumi.runtime
from google.protobuf import empty_pb2
from pulumi.runtime.proto import language_pb2, language_pb2_grpc, plugin_pb2


def run_program(request: bytes, engine: str) -> None:
    """One run, in a process of its own. The engine hears of errors as it does of anything that is logged."""
    gc.disable()  # the process lives for seconds, and most of what it makes is modules
    asked = language_pb2.RunRequest.FromString(request)
    pulumi.runtime.set_all_config(dict(asked.config), list(asked.configSecretKeys))
    pulumi.runtime.configure(
        pulumi.runtime.Settings(
            project=asked.project,
            stack=asked.stack,
            monitor=asked.monitor_address,
            engine=engine,
            parallel=asked.parallel,
            dry_run=asked.dryRun,
            organization=asked.organization,
            root_directory=asked.info.root_directory,
        )
    )
    program = Path(asked.info.program_directory, asked.info.entry_point)
    logging.getLogger("asyncio").setLevel(logging.CRITICAL)  # a failed run leaves futures that nobody awaits
    try:
        asyncio.run(pulumi.runtime.run_in_stack(lambda: _run(program)))
    except Exception as error:
        pulumi.log.error(str(error) if isinstance(error, pulumi.RunError) else repr(error))
        sys.exit(1)


def _run(program: Path) -> None:
    runpy.run_path(str(program), run_name="__main__")


class Host(language_pb2_grpc.LanguageRuntimeServicer):
    def __init__(self, engine: str) -> None:
        self._engine = engine

    def Handshake(self, request: Any, context: Any) -> Any:
        return language_pb2.LanguageHandshakeResponse()

    def GetPluginInfo(self, request: Any, context: Any) -> Any:
        return plugin_pb2.PluginInfo()

    def GetRequiredPackages(self, request: Any, context: Any) -> Any:
        return language_pb2.GetRequiredPackagesResponse()

    def GetRequiredPlugins(self, request: Any, context: Any) -> Any:
        return language_pb2.GetRequiredPluginsResponse()

    def RuntimeOptionsPrompts(self, request: Any, context: Any) -> Any:
        return language_pb2.RuntimeOptionsResponse()

    def Cancel(self, request: Any, context: Any) -> Any:
        return empty_pb2.Empty()

    def Run(self, request: Any, context: Any) -> Any:
        arguments = (request.SerializeToString(), self._engine)
        run = multiprocessing.get_context("spawn").Process(target=run_program, args=arguments)
        run.start()
        run.join()
        return language_pb2.RunResponse(bail=run.exitcode != 0)


def main() -> None:
    """Serve the engine, whose address is the last argument, until it ends us."""
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # the engine waits five seconds for a host that stays
    server = grpc.server(futures.ThreadPoolExecutor(4), options=[("grpc.max_receive_message_length", -1)])
    language_pb2_grpc.add_LanguageRuntimeServicer_to_server(Host(sys.argv[-1]), server)
    port = server.add_insecure_port("127.0.0.1:0")
    server.start()
    print(port, flush=True)  # noqa: T201 - the engine reads it
    server.wait_for_termination()


if __name__ == "__main__":
    main()
