# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Serve a fleet's REST API on loopback, for the real collector to query."""

from __future__ import annotations

import http.server
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path

from formats import rest


class _Server(http.server.ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self, api: rest.Api) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.generation = api.generation
        self.respond = cache(api.respond)


class _Handler(http.server.BaseHTTPRequestHandler):
    server: _Server
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True  # otherwise each body follows its headers 40 ms late

    def do_POST(self) -> None:
        self._send(*rest.login(self.server.generation, "token"))

    def do_GET(self) -> None:
        self._send(*self.server.respond(self.path.removeprefix("/midonet-api"), self.headers["Accept"]))

    def _send(self, status: int, media: str, text: str) -> None:
        body = text.encode()
        self.send_response(status)
        if media:
            self.send_header("Content-Type", media)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_arguments: object) -> None:
        """Suppress the request log."""


@contextmanager
def served(api: rest.Api, home: Path) -> Iterator[None]:
    """Serve the API on loopback, and write a .midonetrc in `home` that points to it."""
    server = _Server(api)
    threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01}, daemon=True).start()
    url = f"http://127.0.0.1:{server.server_port}/midonet-api"
    (home / ".midonetrc").write_text(f"[cli]\napi_url = {url}\nusername = admin\npassword = secret\nproject_id = admin\n")
    try:
        yield
    finally:
        server.shutdown()
        server.server_close()
