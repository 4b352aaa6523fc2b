# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A generated fleet's answers of the REST API are what the collector itself gets of it: its own commands, against an API on loopback."""

from __future__ import annotations

import http.server
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.commands import load_commands
from formats import rest
from simulator import generate, topology
from simulator.model import Generation
from simulator.printers import rest as printer
from support import Run

ROOT = Path(__file__).resolve().parents[3]
ITEMS = {one.id: one for one in load_commands([ROOT / "roles" / "topology" / "commands.yml"])}


class Handler(http.server.BaseHTTPRequestHandler):
    api: rest.Api
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True  # or each body waits 40 ms behind its head

    def do_POST(self) -> None:
        self._send(*rest.login(self.api.generation, "token"))

    def do_GET(self) -> None:
        self._send(*self.api.answer(self.path.removeprefix("/midonet-api"), self.headers["Accept"]))

    def _send(self, status: int, media: str, text: str) -> None:
        body = text.encode()
        self.send_response(status)
        if media:
            self.send_header("Content-Type", media)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_arguments: object) -> None:
        """Nothing on the screen."""


@contextmanager
def served(api: rest.Api, home: Path) -> Iterator[None]:
    """The API on loopback, and a .midonetrc that leads to it."""
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), type("One", (Handler,), {"api": api}))
    threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01}, daemon=True).start()
    url = f"http://127.0.0.1:{server.server_port}/midonet-api"
    (home / ".midonetrc").write_text(f"[cli]\napi_url = {url}\nusername = admin\npassword = secret\nproject_id = admin\n")
    try:
        yield
    finally:
        server.shutdown()
        server.server_close()


PRINTERS = {
    "topology.rest": printer.lists,
    "topology.subnets": printer.subnets,
    "topology.neutron_copy": printer.neutron_copy,
    "topology.rules": printer.rules,
    "topology.rest_details": printer.details,
}


@pytest.mark.parametrize("generation", ["legacy", "v5"])
def test_the_collector_gets_what_the_generator_prints(generation: Generation, tmp_path: Path) -> None:
    api = topology.api(generate.fleet(6, generation, 1)[0])
    # Hosts of 5.x are told apart by their packages, which this machine has not.
    printers = PRINTERS | ({"topology.host_bindings": printer.host_bindings} if generation == "legacy" else {})
    with served(api, tmp_path):
        patient = [replace(ITEMS[name], timeout_s=100) for name in printers]
        got = {one.item: one for one in Run(patient, env={"HOME": str(tmp_path)}, deadline_s=120).answer.outputs}
    for name, printed in printers.items():
        assert (got[name].state, got[name].stderr) == ("ok", ""), name
        assert got[name].stdout.split("\n") == printed(api).split("\n"), name
