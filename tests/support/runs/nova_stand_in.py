# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A stand-in for Keystone, Nova and Neutron. Its responses are handwritten, not recorded."""

from __future__ import annotations

import json
import re
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, urlsplit

PASSWORD, TOKEN = "stand-in-password", "stand-in-token"


class OpenStack(ThreadingHTTPServer):
    """A fake OpenStack API server.

    Attributes:
        projects: Project names by ID.
        vms: The VMs as Nova lists them.
        failing: The paths that return an error, which quotes the token. With "?marker", only the later pages do.
        actions: By VM, what was done to it, as Nova lists that.
        requests: The paths that were requested.
        page_size: How many VMs a listing by status has at most.
        is_administrator: Whether a list of VMs has the fields that only administrators see.
    """

    def __init__(self, projects: dict[str, str], vms: list[dict[str, str]]) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.projects, self.vms = projects, vms
        self.ports: list[dict[str, str]] = []
        self.services: list[dict] = []
        self.actions: dict[str, list[dict]] = {}
        self.requests: list[str] = []
        self.page_size = 1000
        self.is_administrator = True
        self.failing: dict[str, int] = {}
        self.hanging: dict[str, threading.Event] = {}  # the paths that get no response until their event is set
        self.url = f"http://127.0.0.1:{self.server_address[1]}"
        self.environment = {"OS_AUTH_URL": f"{self.url}/v3", "OS_USER_ID": "admin", "OS_PASSWORD": PASSWORD, "OS_PROJECT_ID": "admin"}

    def respond(self, path: str, query: dict[str, str]) -> dict:
        self.requests.append(path)
        if path == "/v2.1/servers/detail" and "status" in query:
            return self._page_by_status(query)
        if path == "/identity/v2.0/tenants":
            return {"tenants": [{"id": project, "name": name} for project, name in self.projects.items()]}
        if path.endswith("/os-instance-actions"):
            return {"instanceActions": self.actions.get(path.split("/")[-2], [])}
        return self._respond_otherwise(path, query)

    def _page_by_status(self, query: dict[str, str]) -> dict:
        """Return a page of VMs. As in Nova, a full page links to the next, even if that is empty."""
        vms = [vm for vm in self.vms if vm["status"] in query["status"].split(",")]
        start = [vm["id"] for vm in vms].index(query["marker"]) + 1 if "marker" in query else 0
        page = vms[start : start + self.page_size]
        return {"servers": page, "servers_links": [{"rel": "next"}]} if len(page) == self.page_size else {"servers": page}

    def _respond_otherwise(self, path: str, query: dict[str, str]) -> dict:
        if path == "/v3/auth/tokens":
            urls = {"identity": f"{self.url}/v3", "compute": f"{self.url}/v2.1", "network": f"{self.url}/v2.0"}
            catalog = [{"type": kind, "endpoints": [{"interface": "public", "url": url}]} for kind, url in urls.items()]
            return {"token": {"expires_at": "2999-01-01T00:00:00Z", "methods": ["password"], "catalog": catalog}}
        if path == "/v3/projects":
            return {"projects": [{"id": project, "name": name} for project, name in self.projects.items()]}
        if path == "/v2.1/os-services":
            return {"services": [service for service in self.services if service["binary"] == query["binary"]]}
        if path == "/v2.1/servers/detail" and "host" in query:
            return {"servers": [vm for vm in self.vms if vm.get("OS-EXT-SRV-ATTR:host") == query["host"]]}
        if path == "/v2.1/servers/detail" and "limit" in query:
            return {"servers": [vm if self.is_administrator else {"id": vm["id"]} for vm in self.vms[: int(query["limit"])]]}
        if path == "/v2.1/servers/detail":
            visible = [vm for vm in self.vms if "all_tenants" in query and re.search(query.get("name", ""), vm["name"])]
            return {"servers": [vm for vm in visible if query.get("project_id") in (None, vm["tenant_id"])]}
        if path.startswith("/v2.1/servers/"):
            found = [vm for vm in self.vms if path.endswith(vm["id"])]
            return {"server": found[0]} if found else {"itemNotFound": {"code": 404, "message": "Instance could not be found."}}
        if path.startswith("/v2.0/"):
            return {path.removeprefix("/v2.0/"): [], "ports": self.ports}
        return {"version": {"id": path.rpartition("/")[2], "status": "CURRENT", "links": [{"rel": "self", "href": self.url + path}]}}


class _Handler(BaseHTTPRequestHandler):
    server: OpenStack

    def do_GET(self) -> None:
        url = urlsplit(self.path)
        if released := self.server.hanging.get(url.path):
            released.wait()
            return
        status = self.server.failing.get(url.path + ("?marker" if "marker=" in url.query else ""), 200)
        query = {name: ",".join(values) for name, values in parse_qs(url.query).items()}
        body = self.server.respond(url.path.rstrip("/"), query) if status == 200 else {"error": {"message": TOKEN}}
        self.send_response(404 if "itemNotFound" in body else status)
        self.send_header("Content-Type", "application/json")
        self.send_header("X-Subject-Token", TOKEN)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self.do_GET()

    def log_message(self, *_arguments: object) -> None:
        pass


@contextmanager
def openstack(projects: dict[str, str], vms: list[dict[str, str]]) -> Iterator[OpenStack]:
    with OpenStack(projects, vms) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()
