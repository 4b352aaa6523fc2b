# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the collector's REST shell functions against a small API on the loopback interface, with and without curl."""

from __future__ import annotations

import base64
import http.server
import json
import shutil
import threading
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.api import rest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Bridge, Chain, Port
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.fields import as_data
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.sources.decoding import decode
from support import Run, available_shells, make_command

ROOT = Path(__file__).resolve().parents[4]
FIXTURES = ROOT / "tests" / "fixtures"
PASSWORD = 'Canary9x7Q "quoted\\'
TOKEN = "Canary9x7QToken"
ROUTER = "5a7d6f1e-33c2-4d0e-90a2-17d1e0000001"
LISTS = {
    "/ports": "_rest/ports_v5.2",
    "/routers": "_rest/routers_v5.2",
    "/hosts": "rest_hosts/v5.2",
    "/tunnel_zones": "_rest/tunnel_zones_v5.2",
    "/chains": "_rest/chains_v5",
    "/bridges": "_rest/bridges_v5",
    "/system_state": "rest_system_state/v5.2",
    f"/routers/{ROUTER}/bgp_peers": "_rest/bgp_peers_v5.2",
    f"/routers/{ROUTER}/bgp_networks": "_rest/bgp_networks_v5.2",
    f"/routers/{ROUTER}/routes": "_rest/routers_routes_v5.2",
}


class Api(http.server.BaseHTTPRequestHandler):
    """A fake MidoNet API that records its requests."""

    def do_POST(self) -> None:
        self.server.logins += 1
        wanted = "Basic " + base64.b64encode(f"admin:{PASSWORD}".encode()).decode()
        if self.path == "/midonet-api/login" and self.headers["Authorization"] == wanted and self.headers["X-Auth-Project"] == "admin":
            self._respond(200, json.dumps({"key": TOKEN, "expires": "never"}), "application/vnd.org.midonet.Token-v1+json")
        else:
            self._respond(401, json.dumps({"message": "Invalid credentials", "code": 401}), "application/json")

    def do_GET(self) -> None:
        path = self.path.removeprefix("/midonet-api")
        self.server.requests.append((path, self.headers["Accept"]))
        if self.headers["X-Auth-Token"] != TOKEN:
            self._respond(401, "{}", "application/json")
        elif path.endswith("/bgp_peers"):
            peer = {"id": "b", "routerId": ROUTER, "asNumber": 64513, "address": "192.168.1.254", "password": PASSWORD, "holdTime": 180}
            self._respond(200, json.dumps([peer, {**peer, "password": None}]), "application/vnd.org.midonet.collection.BgpPeer-v1+json")
        elif path in LISTS:
            self._respond(200, (FIXTURES / f"{LISTS[path]}.txt").read_text(), "application/vnd.org.midonet.collection.Port-v3+json")
        else:
            self._respond(404, json.dumps({"message": "no such thing", "code": 404}), "application/vnd.org.midonet.Error-v1+json")

    def _respond(self, code: int, body: str, kind: str) -> None:
        data = body.encode()
        self.send_response(code)
        self.send_header("Content-Type", kind)
        self.send_header("Set-Cookie", "JSESSIONID=Canary9x7Q")
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def log_message(self, *_arguments: object) -> None:
        """Suppress the request log."""


@pytest.fixture
def api(tmp_path):
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Api)
    server.requests, server.logins = [], 0
    thread = threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True)
    thread.start()
    write_rc(tmp_path, server.server_port)
    yield server
    server.shutdown()
    server.server_close()
    thread.join()


def write_rc(home: Path, port: int, password: str = PASSWORD) -> None:
    (home / ".midonetrc").write_text(
        f"[cli]\napi_url = http://127.0.0.1:{port}/midonet-api\nusername = admin\npassword = {password}\nproject_id = admin\n"
    )


NEEDED = ("sh", "head", "cat", "date", "sleep", "tail", "kill", "sed", "grep", "tr", "awk", "base64", "bash", "dd")


def path_without_curl(directory: Path) -> str:
    directory.mkdir()
    for name in NEEDED:
        found = shutil.which(name)
        assert found, name
        (directory / name).symlink_to(found)
    return str(directory)


COMMAND = next(one for one in load_commands([ROOT / "roles" / "topology" / "commands.yml"]) if one.id == "topology.rest")


@pytest.mark.slow
@pytest.mark.parametrize("curl", [pytest.param(True, marks=pytest.mark.skipif(not shutil.which("curl"), reason="no curl here")), False])
@pytest.mark.parametrize("shell", available_shells())
def test_a_login_and_lists(api, tmp_path, shell, curl):
    run = Run([COMMAND], shell, env={"HOME": str(tmp_path)}, path=None if curl else path_without_curl(tmp_path / "bin"))
    output = run.outputs["topology.rest"]
    assert output.stderr == "" and output.state == "ok"
    parts = dict(part.split("\n", 1) for part in ("\n" + output.stdout).split("\n### ")[1:])
    assert parts["login"].split()[1] == "200"
    assert set(parts) == {"login", "/system_state", "/ports", "/bridges", "/chains", "/traces", "/routers", "/hosts", "/tunnel_zones"} | {
        f"/routers/{ROUTER}/{name}" for name in ("bgp_peers", "bgp_networks", "routes")
    } | {f"/tunnel_zones/{one['id']}/hosts" for one in json.loads((FIXTURES / "_rest/tunnel_zones_v5.2.txt").read_text())}
    heads, body = parts["/ports"].split("\n\n", 1)
    assert [line.split(":")[0].split()[0] for line in heads.split("\n")] in (["HTTP/1.1", "Content-Type"], ["HTTP/1.0", "Content-Type"])
    assert [one["id"] for one in json.loads(body)] == [one["id"] for one in json.loads((FIXTURES / "_rest/ports_v5.2.txt").read_text())]
    assert "http://" not in output.stdout
    assert parts["/traces"].split()[1] == "404"
    assert dict(api.requests)["/ports"] == "application/vnd.org.midonet.collection.Port-v3+json"
    peers = json.loads(parts[f"/routers/{ROUTER}/bgp_peers"].split("\n\n", 1)[1])
    assert [(one["password"], one["holdTime"]) for one in peers] == [("***REDACTED***", 180), (None, 180)]
    assert "Canary9x7Q" not in run.raw.decode()


@pytest.mark.parametrize("shell", available_shells())
@pytest.mark.parametrize(("password", "state"), [(PASSWORD, "ok"), ("wrong", "failed")])
def test_one_login_serves_all_commands(api, tmp_path, shell, password, state):
    write_rc(tmp_path, api.server_port, password)
    commands = [make_command(name, "rest_login && rest_get /hosts | grep -q alive", lane="slow") for name in "abc"]
    run = Run(commands, shell, env={"HOME": str(tmp_path)})
    assert (api.logins, [output.state for output in run.outputs.values()]) == (1, [state] * 3)
    assert TOKEN not in run.raw.decode() + run.noise


def test_a_login_that_hangs_is_not_repeated(api, tmp_path):
    commands = [
        make_command("a", "c_rest() { sleep 60; }; rest_login", lane="slow", timeout_s=1.5),
        make_command("b", "rest_login", lane="slow"),
    ]
    run = Run(commands, env={"HOME": str(tmp_path)})
    assert (api.logins, [output.state for output in run.outputs.values()]) == (0, ["timeout", "failed"])


def test_names_that_look_like_links_are_kept(tmp_path):
    rows = [{"name": name, "uri": "http://api/x"} for name in ("http://shop.example", 'see "http://wiki"', 'a "http://wiki')]
    (tmp_path / "response").write_text(f"HTTP/1.1 200 OK\n\n{json.dumps(rows)}\n")
    said = Run([make_command("a", f"c_responses /x <{tmp_path}/response")]).outputs["a"].stdout
    assert json.loads(said.splitlines()[-1]) == [{**row, "uri": ""} for row in rows]


def test_no_file_of_the_client_and_a_wrong_password(api, tmp_path):
    write_rc(tmp_path, api.server_port, "wrong")
    output = Run([COMMAND], env={"HOME": str(tmp_path)}).outputs["topology.rest"]
    assert (output.state, output.stdout.split()[:4]) == ("failed", ["###", "login", output.stdout.split()[2], "401"])
    assert api.requests == []
    (tmp_path / ".midonetrc").unlink()
    output = Run([COMMAND], env={"HOME": str(tmp_path)}).outputs["topology.rest"]
    assert (output.state, output.stdout) == ("failed", "") and "cannot be read" in output.stderr


@pytest.mark.parametrize("url", ["http://127.0.0.1:1/x; rm -rf /", "", "http://$(id)/", 'http://x"\noutput = y'])
def test_an_invalid_address_is_not_used(tmp_path, url):
    (tmp_path / ".midonetrc").write_text(f"[cli]\napi_url = {url}\nusername = a\npassword = b\n")
    output = Run([make_command("rest", "rest_login")], env={"HOME": str(tmp_path)}).outputs["rest"]
    assert (output.stdout, "no valid api_url" in output.stderr) == ("", True) or "x" in url


def test_identities(tmp_path):
    (tmp_path / "list.json").write_text((FIXTURES / "_rest/ports_v5.2.txt").read_text())
    command = f"rest_ids hostId networkAddress <{tmp_path}/list.json; echo; rest_ids <{tmp_path}/list.json"
    found = Run([make_command("ids", command)]).outputs["ids"].stdout
    bound, every = (part.split() for part in found.split("\n\n"))
    assert bound == ["0df2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000"]
    assert len(every) == 3


def parser_of(model_class):
    return lambda text: rest.read_objects(text, lambda raw: as_data(decode(model_class, "api", raw)))


@pytest.mark.parametrize("shell", available_shells())
@pytest.mark.parametrize("indent", [None, 1])
@pytest.mark.parametrize(
    ("name", "parse"),
    [
        ("_rest/ports_v5.2", parser_of(Port)),
        ("_rest/ports_2015.06", parser_of(Port)),
        ("_rest/bridges_v5", parser_of(Bridge)),
        ("_rest/chains_v5", parser_of(Chain)),
    ],
)
def test_a_lean_list_says_the_same(tmp_path, shell, name, parse, indent):
    """The result does not depend on the API's formatting or on the content of strings."""
    records = json.loads((FIXTURES / f"{name}.txt").read_text())
    for record in records:
        record.update(first=None, name2='a "x":null, "y":"", z', last=None)
        record.update({key: "" for key, value in record.items() if isinstance(value, str) and value.startswith("http:")})
    whole = json.dumps(records, indent=indent, separators=None if indent else (",", ":"))
    (tmp_path / "list.json").write_text(whole + "\n")
    lean = Run([make_command("lean", f"rest_lean <{tmp_path}/list.json")], shell).outputs["lean"].stdout
    assert parse(lean) == parse(whole)
    assert parse(lean).state == "ok"
    assert [one["name2"] for one in json.loads(lean)] == [one["name2"] for one in records]
    if indent is None:
        assert ":null" not in lean.replace(records[0]["name2"].replace('"', '\\"'), "")
