# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Given the objects of a recording, the lab and the generator reproduce the real MidoNet's output exactly."""

from __future__ import annotations

import json
import re
from datetime import datetime
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.agent import mn_conf
from formats import midonet_cli, mm_dpctl, mm_tools, rest

ROOT = Path(__file__).resolve().parents[3]
RECORDED = {"legacy": ROOT / "tests" / "recorded" / "midonet-2015.06", "v5": ROOT / "tests" / "recorded" / "midonet-5.6.0"}
BASE = {"legacy": "http://127.0.0.1:8080/midonet-api", "v5": "http://127.0.0.1:8181/midonet-api"}
VERSION = re.compile(r"\.v(\d)")
# Recordings of features that neither the lab nor the generator models.
OTHERS = re.compile(
    r"(health_monitors|ip_addr_groups|l2insertions|load_balancers|mirrors|neutron|pools|pool_members|qos_policies|service_containers|"
    r"tenants|versions|vips|vteps|write_version)(__|\.)|.*__(dhcpV6|peer_ports|vxlan_ports)\."
)


def response(file: Path) -> tuple[int, str, str]:
    """Return the (status, media type, body) of a recorded response."""
    head, _blank, body = file.read_text("utf-8").partition("\n\n")
    kind = re.search(r"Content-Type: (.*)", head)
    # Strip curl's timing line, or the newline that the recorder added.
    return int(head.split()[1]), kind[1] if kind else "", re.sub(r"\n(\[time .*\]\n)?$", "", body)


def place(file: Path) -> list[str]:
    name = VERSION.sub("", file.stem.removesuffix("-refused"))
    return [] if name == "root" else name.split("__")


def recorded_objects(generation: str) -> dict[str, list[dict[str, Any]]]:
    """Return all recorded objects by kind, without the fields that the API adds."""
    found: dict[str, dict[str, dict[str, Any]]] = {}
    for file in sorted((RECORDED[generation] / "rest").glob("*.http")):
        parts, (status, _kind, body) = place(file), response(file)
        if OTHERS.match(file.name) or status != 200 or len(parts) % 2 == 0:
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
        told = json.loads(body)
        for one in told if isinstance(told, list) else []:
            rows = one.pop("hostInterfaces", [])
            bound = re.search(r"/hosts/([^/]+)/", one.get("hostInterfacePort") or "")
            row = {name: value for name, value in one.items() if not str(value).startswith("http:")} | below
            if kind == "ports":
                row["type"] = re.sub("Interior|Exterior", "", row["type"])
                row["hostId"] = bound[1] if bound else None
            if kind == "hosts":
                row["addresses"] = [address.lstrip("/") for address in row["addresses"]]
            keep(found, kind, row)
            for link in rows:
                keep(found, "interfaces", {name: value for name, value in link.items() if name != "uri"})
    return {kind: list(rows.values()) for kind, rows in found.items()}


def keep(found: dict[str, dict[str, dict[str, Any]]], kind: str, row: dict[str, Any]) -> None:
    names = ("id", "hostId", "name", "portId", "tunnelZoneId", "macAddr", "ip", "subnetPrefix")
    key = row.get("id") or " ".join(str(row.get(name)) for name in names)
    found.setdefault(kind, {}).setdefault(key, {}).update(row)


@cache
def api(generation: str) -> rest.Api:
    return rest.Api(generation, recorded_objects(generation), BASE[generation])


def objects(body: str) -> list[str]:
    """Split a JSON list into the texts of its objects, sorted because the API lists them in hash order."""
    return sorted(re.split(r',(?=\{"(?:id|type|hostId|portId|tunnelZoneId|subnetPrefix|macAddr)":)', body.strip("[]")))


BODIES = [
    (generation, file)
    for generation, directory in RECORDED.items()
    for file in sorted((directory / "rest").glob("*.http"))
    if not OTHERS.match(file.name)
]


@pytest.mark.parametrize(("generation", "file"), BODIES, ids=lambda value: value.stem if isinstance(value, Path) else value)
def test_rest_responses(generation: str, file: Path) -> None:
    status, kind, body = response(file)
    accept = "*/*"
    if VERSION.search(file.name):
        accept = kind if status == 200 else "application/vnd.org.midonet.collection.Port-v3+json"
    said, media, text = api(generation).respond("/".join(place(file)), accept)
    assert (said, media) == (status, kind)
    assert objects(text) == objects(body)


def test_there_is_something_recorded() -> None:
    assert len([generation for generation, _file in BODIES if generation == "legacy"]) > 20 < len(BODIES) / 2


VENDOR = "application/vnd.org.midonet."


def test_5_x_takes_one_media_type_or_any() -> None:
    def status(path: str, accept: str) -> tuple[int, str, bool]:
        said, media, text = api("v5").respond(path, accept)
        return said, media, text != ""

    assert status("ports", f"{VENDOR}collection.Port-v3+json") == (200, f"{VENDOR}collection.Port-v3+json", True)
    assert status("ports", "application/json") == status("ports", "*/*") == (200, "application/json", True)
    assert status("ports", f"{VENDOR}collection.Port-v3+json, {VENDOR}collection.Port-v2+json, */*;q=0.1") == (406, "", False)
    assert status("ports", f"{VENDOR}collection.Port-v2+json") == (406, "", False)
    zone = recorded_objects("v5")["members"][0]["tunnelZoneId"]
    # Resources that still use the older read path negotiate the media type.
    assert status(f"tunnel_zones/{zone}/hosts", f"{VENDOR}collection.TunnelZoneHost-v1+json, */*;q=0.1")[0] == 200


def test_2015_06_negotiates() -> None:
    def media(path: str, accept: str) -> tuple[int, str]:
        return api("legacy").respond(path, accept)[:2]

    second = f"{VENDOR}collection.Port-v2+json"
    assert media("ports", f"{VENDOR}collection.Port-v3+json, {second}, */*;q=0.1") == (200, second)
    assert media("routers", "*/*") == (200, f"{VENDOR}collection.Router-v1+json")
    assert media("routers", f"{VENDOR}collection.Router-v3+json") == (406, rest.ERROR)
    assert media("hosts", "*/*") == (200, f"{VENDOR}collection.Host-v2+json")
    bridge = recorded_objects("legacy")["subnets"][0]["bridgeId"]
    assert media(f"bridges/{bridge}/dhcp", "application/json")[0] == 406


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
def test_rest_refuses(generation: str, name: str, reason: str) -> None:
    words = {"token": "bogus", "tenant": "admin", "user": "admin", "uri": "http://127.0.0.1:35357/v2.0/tokens"}
    assert rest.refusal(reason, generation, **words) == response(RECORDED[generation] / "errors" / name)


@pytest.mark.parametrize(("generation", "name"), [("legacy", "ks-login-right.http"), ("v5", "ks-login-ok.txt")])
def test_rest_login(generation: str, name: str) -> None:
    status, kind, body = response(RECORDED[generation] / "errors" / name)
    said, media, text = rest.login(generation, "tok-admin")
    assert (said, media, list(json.loads(text))) == (status, kind, list(json.loads(body)))


# ---- midonet-cli


def fetch(generation: str) -> Any:
    def get(path: str) -> Any:
        # The tool asks for the newest form that it knows.
        versions = [f"{VENDOR}{many}Port-v2+json" for many in ("collection.", "")] if generation == "legacy" else []
        for accept in [*versions, "*/*"]:
            status, _media, text = api(generation).respond(path, accept)
            if status == 200:
                return json.loads(text)
        return None

    return get


COMMANDS = [(generation, file) for generation, directory in RECORDED.items() for file in sorted((directory / "cli").glob("*.cmd"))]


def rows(text: str) -> list[str]:
    """Sort the output's lines, because listings are in hash order with errors at the end."""
    return sorted(text.splitlines())


@pytest.mark.parametrize(("generation", "file"), COMMANDS, ids=lambda value: value.stem if isinstance(value, Path) else value)
def test_midonet_cli(generation: str, file: Path) -> None:
    command = file.read_text().strip()
    wanted = file.with_suffix(".txt").read_text()
    if file.stem == "stdin":
        responses = (midonet_cli.lines(one, generation, fetch(generation)) for one in command.splitlines())
        told = "".join(midonet_cli.session(responses))
        assert [rows(part) for part in told.split("midonet> ")] == [rows(part) for part in wanted.split("midonet> ")]
        return
    found = list(midonet_cli.lines(command, generation, fetch(generation), ascii_only=file.stem.endswith("ascii")))
    text = "".join(f"{line}\n" for line, _failed in found)
    if file.stem.endswith("ascii"):
        # Where the listing ends depends on its order.
        assert text.splitlines()[-1] == wanted.splitlines()[-1]
    else:
        assert rows(text.rstrip("\n")) == rows(wanted.rstrip("\n"))
    assert int(found[-1][1]) == int(file.with_suffix(".rc").read_text())


# ---- the agent's tools, mn-conf and the watchdog


def test_tools_without_an_agent_and_without_the_kernel_module() -> None:
    agent = RECORDED["v5"] / "agent"
    assert mm_tools.no_agent("mm-trace") == (agent / "trace-noagent.err").read_text()
    assert mm_tools.no_agent("mm-meter") == (agent / "meter-noagent.err").read_text()
    assert mm_dpctl.error_b(mm_dpctl.NO_MODULE) == (agent / "dpctl-show.err").read_text()


def test_a_byte_of_tcp_flags_is_extended_with_its_sign() -> None:
    assert mm_dpctl.flag_names(0x18) == ["PSH", "ACK"]
    assert mm_dpctl.flag_names(0x80) == ["CWR", "NS"]


@pytest.mark.parametrize("generation", RECORDED)
def test_mn_conf_dump(generation: str) -> None:
    text = (RECORDED[generation] / "conf" / "dump-h-local.txt").read_text()

    def bare(told: str) -> list[str]:
        """Mask the numbers in origin comments, and sort the lines.

        In 2015.06, a key's origin depends on the schema, which the lab lacks. Keys are printed in hash order.
        """
        return sorted(re.sub(r"(# zookeeper://\S+: )\d+", r"\1N", line) for line in told.splitlines())

    assert bare(mm_tools.dump(flat(text), generation)) == bare(text)


def flat(text: str) -> dict[str, Any]:
    """Parse mn-conf output into {dotted key: value}, splitting keys even at quoted dots."""
    return dict(mn_conf.parse(text).data)


def test_mn_conf_without_zookeeper() -> None:
    told = (RECORDED["v5"] / "errors" / "zk-dead-mn-conf.txt").read_text()
    assert told == f"--stderr\n{mm_tools.no_zookeeper(['127.0.0.1:2181'])}--rc {mm_tools.NO_ZOOKEEPER_CODE}\n"


WATCHDOG = [("wdog-exits", "died"), ("wdog-fails", "killed"), ("wdog-silent", "unresponsive killed")]


@pytest.mark.parametrize(("name", "events"), WATCHDOG)
@pytest.mark.parametrize("generation", RECORDED)
def test_watchdog(generation: str, name: str, events: str) -> None:
    [file] = RECORDED[generation].rglob(f"{name}.txt")
    pid, signal = {"legacy": 2, "v5": 42}[generation], 11 if name == "wdog-fails" else 9
    told = mm_tools.watchdog(generation, datetime(2026, 12, 18), *mm_tools.STARTS, *events.split(), pid=pid, status=7, signal=signal)

    def words(text: str) -> list[str]:
        return [re.sub(r"/tmp/wdog\.\w+", "/tmp/wdog.N", re.sub(r"\d\d:\d\d:\d\d", "00:00:00", line)) for line in text.splitlines()]

    assert words(told) == words(file.read_text())
