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
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Bridge, Chain, Port
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.fields import as_data
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.sources.decoding import decode

from tests.support import ROOT
from tests.support.hosts.commands import COMMANDS
from tests.support.hosts.shells import Run, available_shells, make_command, path_without_curl, run_command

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
    """Serve the fake API, and write a .midonetrc for it into tmp_path."""
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Api)
    server.requests, server.logins = [], 0
    thread = threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True)
    thread.start()
    write_midonetrc(tmp_path, server.server_port)
    yield server
    server.shutdown()
    server.server_close()
    thread.join()


def write_midonetrc(home: Path, port: int, password: str = PASSWORD) -> None:
    (home / ".midonetrc").write_text(
        f"[cli]\napi_url = http://127.0.0.1:{port}/midonet-api\nusername = admin\npassword = {password}\nproject_id = admin\n"
    )


COMMAND = COMMANDS["topology.rest"]


def fixture_json(name: str) -> list:
    return json.loads((FIXTURES / f"{name}.txt").read_text())


WITH_CURL = pytest.param(True, id="curl", marks=pytest.mark.skipif(not shutil.which("curl"), reason="curl is not installed"))


@pytest.mark.parametrize("has_curl", [WITH_CURL, pytest.param(False, id="bash")])
@pytest.mark.parametrize("shell", available_shells())
def test_all_lists_are_printed_without_links_cookies_or_secrets(api, tmp_path, shell, has_curl):
    run = Run([COMMAND], shell, env={"HOME": str(tmp_path)}, path=None if has_curl else path_without_curl(tmp_path / "bin"))
    output = run.outputs["topology.rest"]
    assert (output.state, output.stderr) == ("ok", "")
    responses = dict(section.split("\n", 1) for section in ("\n" + output.stdout).split("\n### ")[1:])

    zone_members = [f"/tunnel_zones/{zone['id']}/hosts" for zone in fixture_json(LISTS["/tunnel_zones"])]
    assert set(responses) == {"login", "/traces", *LISTS, *zone_members}
    assert responses["login"].split()[1] == "200"
    assert responses["/traces"].split()[1] == "404"

    headers, body = responses["/ports"].split("\n\n", 1)
    status_line, only_header = headers.split("\n")
    assert status_line.startswith(("HTTP/1.0 ", "HTTP/1.1 ")) and only_header.startswith("Content-Type:")
    assert [port["id"] for port in json.loads(body)] == [port["id"] for port in fixture_json(LISTS["/ports"])]
    assert dict(api.requests)["/ports"] == "application/vnd.org.midonet.collection.Port-v3+json"

    peers = json.loads(responses[f"/routers/{ROUTER}/bgp_peers"].split("\n\n", 1)[1])
    assert [(peer["password"], peer["holdTime"]) for peer in peers] == [("***REDACTED***", 180), (None, 180)]
    assert "http://" not in output.stdout
    assert "Canary9x7Q" not in run.raw.decode(), "the password, the token and the cookie all contain this word"


@pytest.mark.parametrize("shell", available_shells())
@pytest.mark.parametrize(("password", "state"), [(PASSWORD, "ok"), ("wrong", "failed")])
def test_one_login_serves_all_commands(api, tmp_path, shell, password, state):
    write_midonetrc(tmp_path, api.server_port, password)
    commands = [make_command(name, "rest_login && rest_get /hosts | grep -q alive", lane="slow") for name in "abc"]
    run = Run(commands, shell, env={"HOME": str(tmp_path)})
    assert (api.logins, [output.state for output in run.outputs.values()]) == (1, [state] * 3)
    assert TOKEN not in run.raw.decode() + run.noise


def test_a_login_that_hangs_is_not_repeated(api, tmp_path):
    """Command a hangs before its request reaches the API. Command b could log in, but must not try."""
    commands = [
        make_command("a", "c_rest() { sleep 60; }; rest_login", lane="slow", timeout_s=1.5),
        make_command("b", "rest_login", lane="slow"),
    ]
    run = Run(commands, env={"HOME": str(tmp_path)})
    assert (api.logins, [output.state for output in run.outputs.values()]) == (0, ["timeout", "failed"])


def test_links_are_emptied_but_names_that_look_like_links_are_kept(tmp_path):
    rows = [{"name": name, "uri": "http://api/x"} for name in ("http://shop.example", 'see "http://wiki"', 'a "http://wiki')]
    (tmp_path / "response").write_text(f"HTTP/1.1 200 OK\n\n{json.dumps(rows)}\n")
    stdout = Run([make_command("a", f"c_responses /x <{tmp_path}/response")]).outputs["a"].stdout
    assert json.loads(stdout.splitlines()[-1]) == [{**row, "uri": ""} for row in rows]


def test_after_a_refused_login_nothing_is_requested(api, tmp_path):
    write_midonetrc(tmp_path, api.server_port, "wrong")
    output = run_command(COMMAND, env={"HOME": str(tmp_path)})
    heading, status_line = output.stdout.splitlines()[:2]
    assert output.state == "failed"
    assert (heading, status_line.split()[1]) == ("### login", "401")
    assert api.requests == []


def test_a_missing_midonetrc_is_reported(tmp_path):
    output = run_command(COMMAND, env={"HOME": str(tmp_path)})
    assert (output.state, output.stdout) == ("failed", "")
    assert "cannot be read" in output.stderr


@pytest.mark.parametrize("url", ["http://127.0.0.1:1/x; rm -rf /", "", "http://$(id)/", 'http://x"\noutput = y'])
def test_an_api_url_that_could_inject_commands_is_not_used(tmp_path, url):
    (tmp_path / ".midonetrc").write_text(f"[cli]\napi_url = {url}\nusername = a\npassword = b\n")
    output = run_command("rest_login", env={"HOME": str(tmp_path)})
    assert output.stdout == ""
    assert "no valid api_url" in output.stderr


def test_rest_ids_lists_the_id_of_every_object():
    assert len(run_command(f"rest_ids <{FIXTURES}/_rest/ports_v5.2.txt").stdout.split()) == len(fixture_json("_rest/ports_v5.2")) == 3


def test_rest_ids_can_select_the_objects_that_have_certain_fields():
    """Only one of the three ports is a router port that is bound to a host."""
    output = run_command(f"rest_ids hostId networkAddress <{FIXTURES}/_rest/ports_v5.2.txt")
    assert output.stdout.split() == ["0df2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000"]


def parser_of(model_class):
    """Return a function that parses the API's list of this class into plain data."""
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
def test_removing_null_fields_on_the_host_does_not_change_the_parsed_list(tmp_path, shell, name, parse, indent):
    """rest_lean must work with compact and indented JSON, and leave alone a string that looks like a null field."""
    records = json.loads((FIXTURES / f"{name}.txt").read_text())
    for record in records:
        record.update(first=None, name2='a "x":null, "y":"", z', last=None)
        record.update({key: "" for key, value in record.items() if isinstance(value, str) and value.startswith("http:")})
    whole = json.dumps(records, indent=indent, separators=None if indent else (",", ":"))
    (tmp_path / "list.json").write_text(whole + "\n")
    lean = Run([make_command("lean", f"rest_lean <{tmp_path}/list.json")], shell).outputs["lean"].stdout
    assert parse(lean) == parse(whole)
    assert parse(lean).state == "ok"
    assert [record["name2"] for record in json.loads(lean)] == [record["name2"] for record in records]
    if indent is None:
        assert ":null" not in lean.replace(records[0]["name2"].replace('"', '\\"'), "")
