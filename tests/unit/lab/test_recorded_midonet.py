# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Given the objects of a recording, the lab and the generator reproduce the real MidoNet's output exactly."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from datetime import datetime
from functools import cache
from http import HTTPStatus
from pathlib import Path
from signal import SIGKILL, SIGSEGV
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.agent import mn_conf
from formats import midonet_cli, mm_dpctl, mm_tools, rest

from tests.support import RECORDED

RECORDINGS = {"legacy": RECORDED / "midonet-2015.06", "v5": RECORDED / "midonet-5.6.0"}
BASE = {"legacy": "http://127.0.0.1:8080/midonet-api", "v5": "http://127.0.0.1:8181/midonet-api"}
VENDOR = "application/vnd.org.midonet."
VERSION = re.compile(r"\.v(\d)")
# Recordings of features that neither the lab nor the generator models.
NOT_MODELLED = re.compile(
    r"(health_monitors|ip_addr_groups|l2insertions|load_balancers|mirrors|neutron|pools|pool_members|qos_policies|service_containers|"
    r"tenants|versions|vips|vteps|write_version)(__|\.)|.*__(dhcpV6|peer_ports|vxlan_ports)\."
)


def port_list(version: int) -> str:
    """Return the media type of a list of ports."""
    return f"{VENDOR}collection.Port-v{version}+json"


def response(file: Path) -> tuple[int, str, str]:
    """Return the (status, media type, body) of a recorded response."""
    head, _blank, body = file.read_text("utf-8").partition("\n\n")
    kind = re.search(r"Content-Type: (.*)", head)
    # Strip curl's timing line, or the newline that the recorder added.
    return int(head.split()[1]), kind[1] if kind else "", re.sub(r"\n(\[time .*\]\n)?$", "", body)


def path_segments(file: Path) -> list[str]:
    """Return the segments of the URL path that a recorded response is named after."""
    name = VERSION.sub("", file.stem.removesuffix("-refused"))
    return [] if name == "root" else name.split("__")


def recorded_objects(generation: str) -> dict[str, list[dict[str, Any]]]:
    """Return all recorded objects by kind, without the fields that the API adds."""
    found: dict[str, dict[str, dict[str, Any]]] = {}
    for file in sorted((RECORDINGS[generation] / "rest").glob("*.http")):
        parts, (status, _kind, body) = path_segments(file), response(file)
        if NOT_MODELLED.match(file.name) or status != 200 or len(parts) % 2 == 0:
            continue
        below: dict[str, Any] = {}
        if len(parts) == 5:
            address, _, length = parts[3].partition("_")
            kind, below = "dhcp_hosts", {"bridgeId": parts[1], "subnetPrefix": address, "subnetLength": int(length)}
        elif len(parts) == 3:
            kind, field = rest.BELOW[parts[0], parts[2]]
            below = {field: parts[1]}
        else:
            kind = parts[0]
        listing = json.loads(body)
        for listed in listing if isinstance(listing, list) else []:
            rows = listed.pop("hostInterfaces", [])
            bound = re.search(r"/hosts/([^/]+)/", listed.get("hostInterfacePort") or "")
            row = {name: value for name, value in listed.items() if not str(value).startswith("http:")} | below
            if kind == "ports":
                row["type"] = re.sub("Interior|Exterior", "", row["type"])
                row["hostId"] = bound[1] if bound else None
            if kind == "hosts":
                row["addresses"] = [address.lstrip("/") for address in row["addresses"]]
            merge_row(found, kind, row)
            for link in rows:
                merge_row(found, "interfaces", {name: value for name, value in link.items() if name != "uri"})
    return {kind: list(rows.values()) for kind, rows in found.items()}


def merge_row(found: dict[str, dict[str, dict[str, Any]]], kind: str, row: dict[str, Any]) -> None:
    """Add an object to those found, or add its fields to an earlier listing of it."""
    names = ("id", "hostId", "name", "portId", "tunnelZoneId", "macAddr", "ip", "subnetPrefix")
    key = row.get("id") or " ".join(str(row.get(name)) for name in names)
    found.setdefault(kind, {}).setdefault(key, {}).update(row)


@cache
def api(generation: str) -> rest.Api:
    """Return the stand-in API, filled with the objects of the recording."""
    return rest.Api(generation, recorded_objects(generation), BASE[generation])


def sorted_objects(body: str) -> list[str]:
    """Split a JSON list into the texts of its objects, sorted because the API lists them in hash order."""
    return sorted(re.split(r',(?=\{"(?:id|type|hostId|portId|tunnelZoneId|subnetPrefix|macAddr)":)', body.strip("[]")))


RESPONSES = [
    (generation, file)
    for generation, directory in RECORDINGS.items()
    for file in sorted((directory / "rest").glob("*.http"))
    if not NOT_MODELLED.match(file.name)
]


@pytest.mark.parametrize(("generation", "file"), RESPONSES, ids=lambda value: value.stem if isinstance(value, Path) else value)
def test_the_api_gives_each_recorded_response(generation: str, file: Path) -> None:
    real_status, real_media_type, real_body = response(file)
    accept = "*/*"
    if VERSION.search(file.name):  # this request asked for one version of the media type
        accept = real_media_type if real_status == 200 else port_list(3)
    status, media_type, body = api(generation).respond("/".join(path_segments(file)), accept)
    assert (status, media_type) == (real_status, real_media_type)
    assert sorted_objects(body) == sorted_objects(real_body)


@pytest.mark.parametrize("generation", RECORDINGS)
def test_recorded_responses_are_found_for_each_generation(generation: str) -> None:
    """Without them, the test above would pass by having no cases."""
    assert len([file for recorded_in, file in RESPONSES if recorded_in == generation]) > 20


@pytest.mark.parametrize(
    ("accept", "served"), [(port_list(3), port_list(3)), ("application/json", "application/json"), ("*/*", "application/json")]
)
def test_5x_serves_ports_in_their_current_media_type_or_as_plain_json(accept: str, served: str) -> None:
    status, media_type, body = api("v5").respond("ports", accept)
    assert (status, media_type) == (200, served)
    assert body


@pytest.mark.parametrize("accept", [port_list(2), f"{port_list(3)}, {port_list(2)}, */*;q=0.1"], ids=["an old type", "a list of types"])
def test_5x_does_not_negotiate_the_media_type_of_ports(accept: str) -> None:
    assert api("v5").respond("ports", accept) == (HTTPStatus.NOT_ACCEPTABLE, "", "")


def test_5x_still_negotiates_the_media_type_of_zone_members() -> None:
    """This resource still uses the older read path."""
    zone = recorded_objects("v5")["members"][0]["tunnelZoneId"]
    status, _media_type, _body = api("v5").respond(f"tunnel_zones/{zone}/hosts", f"{VENDOR}collection.TunnelZoneHost-v1+json, */*;q=0.1")
    assert status == 200


@pytest.mark.parametrize(
    ("path", "accept", "status", "served"),
    [
        ("ports", f"{port_list(3)}, {port_list(2)}, */*;q=0.1", 200, port_list(2)),
        ("routers", "*/*", 200, f"{VENDOR}collection.Router-v1+json"),
        ("routers", f"{VENDOR}collection.Router-v3+json", HTTPStatus.NOT_ACCEPTABLE, rest.ERROR),
        ("hosts", "*/*", 200, f"{VENDOR}collection.Host-v2+json"),
    ],
)
def test_2015_06_negotiates_the_media_type(path: str, accept: str, status: int, served: str) -> None:
    assert api("legacy").respond(path, accept)[:2] == (status, served)


def test_2015_06_does_not_serve_subnets_as_plain_json() -> None:
    bridge = recorded_objects("legacy")["subnets"][0]["bridgeId"]
    status, _media_type, _body = api("legacy").respond(f"bridges/{bridge}/dhcp", "application/json")
    assert status == HTTPStatus.NOT_ACCEPTABLE


REFUSALS = [
    ("legacy", "ks-no-token-root.http", "no_token"),
    ("legacy", "ks-unknown-token-hosts.http", "wrong_token"),
    ("legacy", "ks-login-wrong.http", "wrong_password"),
    ("legacy", "ks-dead-login.http", "no_keystone"),
    ("legacy", "zk-dead-hosts.http", "no_database"),
    ("v5", "ks-root-anonymous.txt", "no_token"),
    ("v5", "ks-hosts-bogus-token.txt", "wrong_token"),
    ("v5", "ks-login-wrong.txt", "wrong_password"),
    ("v5", "ks-dead-hosts.txt", "no_keystone"),
    ("v5", "zk-frozen-hosts.txt", "no_database"),
]


@pytest.mark.parametrize(("generation", "name", "reason"), REFUSALS)
def test_the_api_refuses_a_request_with_the_recorded_error(generation: str, name: str, reason: str) -> None:
    request = {"token": "bogus", "tenant": "admin", "user": "admin", "uri": "http://127.0.0.1:35357/v2.0/tokens"}
    assert rest.refusal(reason, generation, **request) == response(RECORDINGS[generation] / "errors" / name)


@pytest.mark.parametrize(("generation", "name"), [("legacy", "ks-login-right.http"), ("v5", "ks-login-ok.txt")])
def test_a_login_response_has_the_recorded_fields(generation: str, name: str) -> None:
    real_status, real_media_type, real_body = response(RECORDINGS[generation] / "errors" / name)
    status, media_type, body = rest.login(generation, "tok-admin")
    assert (status, media_type) == (real_status, real_media_type)
    assert list(json.loads(body)) == list(json.loads(real_body))


# ---- midonet-cli


def fetch(generation: str) -> Any:
    """Return a function that fetches a path from the API as midonet-cli does."""

    def get(path: str) -> Any:
        # The tool asks for the newest form that it knows.
        versions = [f"{VENDOR}{many}Port-v2+json" for many in ("collection.", "")] if generation == "legacy" else []
        for accept in [*versions, "*/*"]:
            status, _media, text = api(generation).respond(path, accept)
            if status == 200:
                return json.loads(text)
        return None

    return get


COMMANDS = [(generation, file) for generation, directory in RECORDINGS.items() for file in sorted((directory / "cli").glob("*.cmd"))]


def sorted_lines(text: str) -> list[str]:
    """Sort the output's lines, because listings are in hash order with errors at the end."""
    return sorted(text.rstrip("\n").splitlines())


def cli_cases(is_wanted: Callable[[str], bool]) -> list[object]:
    """Return the generation and the file of each recorded command whose name is wanted."""
    return [pytest.param(generation, file, id=f"{generation}-{file.stem}") for generation, file in COMMANDS if is_wanted(file.stem)]


def run_cli(generation: str, file: Path, ascii_only: bool = False) -> tuple[str, int]:
    """Run a recorded command with the stand-in, and return its output and exit code."""
    lines = list(midonet_cli.lines(file.read_text().strip(), generation, fetch(generation), ascii_only=ascii_only))
    _last_line, has_failed = lines[-1]
    return "".join(f"{line}\n" for line, _failed in lines), int(has_failed)


@pytest.mark.parametrize(("generation", "file"), cli_cases(lambda name: name != "stdin" and not name.endswith("ascii")))
def test_midonet_cli_gives_the_recorded_lines_and_exit_code(generation: str, file: Path) -> None:
    output, exit_code = run_cli(generation, file)
    assert sorted_lines(output) == sorted_lines(file.with_suffix(".txt").read_text())
    assert exit_code == int(file.with_suffix(".rc").read_text())


@pytest.mark.parametrize(("generation", "file"), cli_cases(lambda name: name.endswith("ascii")))
def test_midonet_cli_ends_with_the_recorded_line_in_an_ascii_locale(generation: str, file: Path) -> None:
    """Only the last line is compared, because it depends on the order where the listing breaks off."""
    output, exit_code = run_cli(generation, file, ascii_only=True)
    assert output.splitlines()[-1] == file.with_suffix(".txt").read_text().splitlines()[-1]
    assert exit_code == int(file.with_suffix(".rc").read_text())


@pytest.mark.parametrize(("generation", "file"), cli_cases(lambda name: name == "stdin"))
def test_midonet_cli_answers_commands_from_standard_input_as_recorded(generation: str, file: Path) -> None:
    def answers(session: str) -> list[list[str]]:
        return [sorted(answer.splitlines()) for answer in session.split("midonet> ")]

    responses = (midonet_cli.lines(command, generation, fetch(generation)) for command in file.read_text().strip().splitlines())
    assert answers("".join(midonet_cli.session(responses))) == answers(file.with_suffix(".txt").read_text())


# ---- the agent's tools, mn-conf and the watchdog


def test_the_tools_print_the_recorded_errors_without_an_agent_or_the_kernel_module() -> None:
    agent = RECORDINGS["v5"] / "agent"
    assert mm_tools.no_agent("mm-trace") == (agent / "trace-noagent.err").read_text()
    assert mm_tools.no_agent("mm-meter") == (agent / "meter-noagent.err").read_text()
    assert mm_dpctl.error_b(mm_dpctl.NO_MODULE) == (agent / "dpctl-show.err").read_text()


def test_the_tcp_flag_cwr_is_printed_together_with_ns() -> None:
    """The real tool reads the flags as a signed byte, so the highest bit spills into the next one."""
    assert mm_dpctl.flag_names(0x18) == ["PSH", "ACK"]
    assert mm_dpctl.flag_names(0x80) == ["CWR", "NS"]


@pytest.mark.parametrize("generation", RECORDINGS)
def test_mn_conf_dumps_the_recorded_settings_in_the_recorded_format(generation: str) -> None:
    text = (RECORDINGS[generation] / "conf" / "dump-h-local.txt").read_text()
    settings = dict(mn_conf.parse(text).data)

    def comparable(dump: str) -> list[str]:
        """Mask the numbers in origin comments, and sort the lines.

        In 2015.06, a key's origin depends on the schema, which the lab lacks. Keys are printed in hash order.
        """
        return sorted(re.sub(r"(# zookeeper://\S+: )\d+", r"\1N", line) for line in dump.splitlines())

    assert comparable(mm_tools.dump(settings, generation)) == comparable(text)


def test_mn_conf_prints_the_recorded_error_without_zookeeper() -> None:
    recorded = (RECORDINGS["v5"] / "errors" / "zk-dead-mn-conf.txt").read_text()
    assert recorded == f"--stderr\n{mm_tools.no_zookeeper(['127.0.0.1:2181'])}--rc {mm_tools.NO_ZOOKEEPER_CODE}\n"


def without_times_and_temporary_names(log: str) -> list[str]:
    return [re.sub(r"/tmp/wdog\.\w+", "/tmp/wdog.N", re.sub(r"\d\d:\d\d:\d\d", "00:00:00", line)) for line in log.splitlines()]


@pytest.mark.parametrize(
    ("name", "events", "signal"),
    [("wdog-exits", ["died"], SIGKILL), ("wdog-fails", ["killed"], SIGSEGV), ("wdog-silent", ["unresponsive", "killed"], SIGKILL)],
)
@pytest.mark.parametrize(("generation", "recorded_pid"), [("legacy", 2), ("v5", 42)])
def test_the_watchdog_writes_the_recorded_log(generation: str, recorded_pid: int, name: str, events: list[str], signal: int) -> None:
    [file] = RECORDINGS[generation].rglob(f"{name}.txt")
    day, exit_status = datetime(2026, 12, 18), 7  # as in the recordings
    log = mm_tools.watchdog(generation, day, *mm_tools.STARTS, *events, pid=recorded_pid, status=exit_status, signal=int(signal))
    assert without_times_and_temporary_names(log) == without_times_and_temporary_names(file.read_text())
