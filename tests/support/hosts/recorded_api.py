# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A MidoNet REST API on the loopback interface that replays both generations' recorded responses and their handling of Accept."""

from __future__ import annotations

import http.server
import json
import re
import ssl
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.support import RECORDED

TOKEN = "tok-admin"
# The media types served besides */*, by release and last path segment. Other paths have only version 1.
SERVED = {
    "midonet-5.6.0": {
        "hosts": ("collection.Host-v3",),
        "ports": ("collection.Port-v3",),
        "routers": ("collection.Router-v3",),
        "bridges": ("collection.Bridge-v4",),
        "dhcp": ("collection.DhcpSubnet-v2",),
        "system_state": ("SystemState-v2",),
    },
    "midonet-2015.06": {
        "hosts": ("collection.Host-v3", "collection.Host-v2"),
        "ports": ("collection.Port-v2", "collection.Port-v1"),
        "routers": ("collection.Router-v2", "collection.Router-v1"),
        "bridges": ("collection.Bridge-v3", "collection.Bridge-v2", "collection.Bridge-v1"),
        "dhcp": ("collection.DhcpSubnet-v2", "collection.DhcpSubnet-v1"),
        "system_state": ("SystemState-v2", "SystemState-v1"),
    },
}
VERSION_1 = {
    "tunnel_zones": "TunnelZone", "chains": "Chain", "traces": "TraceRequest", "routes": "Route", "bgp_peers": "BgpPeer",
    "bgp_networks": "BgpNetwork", "bgps": "Bgp", "ad_routes": "AdRoute",
}  # fmt: skip


def response(release: str, path: str) -> tuple[int, str, bytes]:
    """Return the recorded status, media type and body for a path, or a 404 if the path was not recorded."""
    file = RECORDED / release / "rest" / f"{path.strip('/').replace('/', '__') or 'root'}.http"
    if not file.exists():
        return 404, "application/vnd.org.midonet.Error-v1+json", b'{"message":"The requested resource was not found.","code":404}'
    head, _blank, body = file.read_bytes().partition(b"\r\n\r\n")
    kind = re.search(rb"(?i)^content-type: *([^\r]*)", head, re.MULTILINE)
    return int(head.split()[1]), kind[1].decode() if kind else "", body


def _ports_2(release: str) -> bytes:
    """Return version 2 of the port list, joined from the lists that were recorded for each router and bridge."""
    lists = [
        json.loads(file.read_bytes().partition(b"\r\n\r\n")[2]) for file in sorted((RECORDED / release / "rest").glob("*__ports.v2.http"))
    ]
    return json.dumps([port for listing in lists for port in listing], separators=(",", ":")).encode()


def served(release: str, path: str) -> tuple[str, ...]:
    """Return the media types that a path is served in, newest first."""
    last = path.rsplit("/", 1)[-1]
    if re.fullmatch(r"/tunnel_zones/[^/]+/hosts", path):
        return ("collection.TunnelZoneHost-v1",)
    if re.fullmatch(r"/hosts/[^/]+/ports", path):
        return ("collection.HostInterfacePort-v1",)
    return SERVED[release].get(last, (f"collection.{VERSION_1.get(last, '?')}-v1",))


class _Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True  # otherwise each body is sent 40 ms after its headers

    def do_POST(self) -> None:
        self.server.requests.append(("POST", self.path, self.headers["Accept"]))
        time.sleep(self.server.silent_s)
        if self.server.refuses:
            self._send(*self.server.refuses)
        else:
            self._send(200, "application/vnd.org.midonet.Token-v1+json", json.dumps({"key": TOKEN, "expires": "never"}).encode())

    def do_GET(self) -> None:
        release, path, accept = self.server.release, self.path.removeprefix("/midonet-api"), self.headers["Accept"]
        self.server.requests.append(("GET", path, accept))
        if self.headers["X-Auth-Token"] != TOKEN:
            self._send(401, "application/vnd.org.midonet.Error-v1+json", b'{"message":"No token was passed in.","code":401}')
            return
        time.sleep(self.server.request_s)
        if path in self.server.meets:
            self.server.meets[path].wait(10)
        if path in self.server.responses:
            self._send(*self.server.responses[path])
            return
        status, kind, body = response(release, path)
        # 5.x compares the whole header with each type that it serves; 2015.06 negotiates.
        wanted = [accept] if release == "midonet-5.6.0" else [item.split(";")[0].strip() for item in accept.split(",")]
        types = [f"application/vnd.org.midonet.{name}+json" for name in served(release, path)]
        chosen = next((media_type for media_type in types if media_type in wanted), None)
        if status == 200 and chosen is None and "*/*" not in wanted:
            self._send(406, "", b"")
            return
        if status == 200 and chosen is not None:
            kind = chosen
            if chosen.endswith("collection.Port-v2+json"):
                body = _ports_2(release)
        self._send(status, kind, body)

    def _send(self, status: int, kind: str, body: bytes) -> None:
        self.send_response(status)
        if kind:
            self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_arguments: object) -> None:
        """Suppress the request log."""


class _Server(http.server.ThreadingHTTPServer):
    daemon_threads = True
    block_on_close = False


@contextmanager
def api(release: str, home: Path, tls: ssl.SSLContext | None = None) -> Iterator[_Server]:
    """Serve the recorded API of a release, and write a .midonetrc in `home` that points to it. With `tls`, it serves HTTPS.

    Yields:
        The server, with these attributes for tests to read or set:
        requests: The (method, path, Accept header) of each request received.
        refuses: A (status, media type, body) response to every login, or None.
        responses: Responses of the same form, by path, that replace the recorded ones.
        silent_s: The delay of a login's response, in seconds.
        request_s: The delay of every other response, in seconds.
        meets: Barriers at which requests wait, by path.
    """
    server = _Server(("127.0.0.1", 0), _Handler)
    server.release, server.requests, server.refuses, server.responses, server.silent_s = release, [], None, {}, 0  # type: ignore[attr-defined]
    server.meets, server.request_s = {}, 0  # type: ignore[attr-defined]
    if tls:
        server.socket = tls.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01}, daemon=True).start()
    url = f"{'https' if tls else 'http'}://127.0.0.1:{server.server_port}/midonet-api"
    (home / ".midonetrc").write_text(f"[cli]\napi_url = {url}\nusername = admin\npassword = secret\nproject_id = admin\n")
    try:
        yield server
    finally:
        server.shutdown()
        server.server_close()


@contextmanager
def serving_listings(home: Path, bodies: dict[str, object], request_s: float = 0) -> Iterator[list[tuple[str, str, str]]]:
    """Serve these JSON bodies, by path, as the API of 5.6.0. Yields the list in which the server records its requests."""
    with api("midonet-5.6.0", home) as server:
        server.request_s = request_s
        for path, body in bodies.items():
            server.responses[path] = (200, "application/json", json.dumps(body, separators=(",", ":")).encode())
        yield server.requests
