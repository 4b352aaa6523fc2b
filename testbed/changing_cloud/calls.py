# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Receive a playbook's calls to its hosts. callback_plugins/report_calls.py is the other end; each message is a line of JSON."""

from __future__ import annotations

import contextlib
import json
import socketserver
import tempfile
import threading
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any, NamedTuple, TypedDict


class Call(NamedTuple):
    """A playbook is about to run commands on a host."""

    host: str
    round: int
    commands: list[str]
    endpoints: Sequence[str] = ()  # the names to whose projects the listing of Neutron is narrowed


class Reply(TypedDict, total=False):
    """The response of a generated host."""

    outputs: list[dict[str, Any]]  # the fields of each Output
    to_run: list[str]  # the commands that must really run
    not_reached: str  # instead of both, what SSH says of a host that is off


# With None, the call goes to the real host.
Listener = Callable[[Call], Reply | None]


@contextlib.contextmanager
def received(listener: Listener) -> Iterator[dict[str, str]]:
    """Pass a playbook's calls to the listener, and yield the environment variables for ansible-playbook.

    Each call waits for the listener. The listener's first error is raised when the block ends.
    """
    errors: list[Exception] = []

    class Handler(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            try:
                reply = listener(Call(*json.loads(self.rfile.readline())))
                self.wfile.write(json.dumps(reply).encode() + b"\n")
            except Exception as error:
                errors.append(error)

    with tempfile.TemporaryDirectory() as directory, serving(socketserver.ThreadingUnixStreamServer(f"{directory}/calls", Handler)):
        yield {"ANSIBLE_CALLBACK_PLUGINS": str(Path(__file__).with_name("callback_plugins")), "MOVING_CALLS": f"{directory}/calls"}
    if errors:
        raise errors[0]


@contextlib.contextmanager
def serving(server: socketserver.BaseServer) -> Iterator[None]:
    """Run a server in a thread while the block lasts."""
    with server:
        threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True).start()
        try:
            yield
        finally:
            server.shutdown()
