# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""trace and locate on the listings of a real cluster: offline from a record, and against an API that serves them."""

from __future__ import annotations

import dataclasses
import json
import shlex
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
from ansible.parsing.splitter import parse_kv
from ansible.utils.display import Display
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.endpoint import address, outside
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import traceroute
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from msgspec.structs import replace

from tests.support.clouds import edge_cloud, recorded_cloud
from tests.support.clouds.recorded_cloud import uuid
from tests.support.hosts import recorded_api
from tests.support.runs.in_process import InProcess
from tests.support.runs.runner import AnsibleRunner, RunResult

# The variant, the question, and the words that name the deciding object.
FAULTS = [
    ("rule-missing", "external web1 tcp/80", "security group web"),
    ("no-default-route", "web2 external icmp", "router r-alpha has a gateway in Neutron, but no default route"),
    ("router-interface-missing", "web1 db1 tcp/5432", "router r-alpha has no interface on network alpha-db"),
    ("snat-disabled", "web2 192.0.2.200 tcp/443", "SNAT is disabled on router r-alpha"),
    ("floating-ip-without-dnat", "external 203.0.113.21 tcp/80", "floating IP 203.0.113.21 of port web1 has no DNAT rule"),
    ("dhcp-disabled", "web1 dhcp", "DHCP is disabled on subnet alpha-web"),
    ("blackhole-route", "web1 db1", "router r-alpha has a blackhole route for 10.0.2.0/25"),
    ("chain-deleted", "web2 web1 tcp/80", "security group web has lost a chain"),
    ("port-down", "web1 db1 tcp/5432", "port db1 of network alpha-db is administratively down"),
    ("remote-group-stale", "web1 db1 tcp/5432", "security group web lacks 10.0.1.11"),
    ("router-down", "web1 db1", "router r-alpha is administratively down"),
    ("chains-by-hand", "tool1 web1 tcp/81", "rule 3 of chain by-hand"),
    ("routes-by-hand", "tool1 192.168.70.1 tcp/80", "router r-alpha has a reject route"),
]


def question(words: str) -> dict[str, str]:
    return dict(zip(("midonet_from", "midonet_to", "midonet_service"), words.split(), strict=False))


def screen(ended: RunResult) -> str:
    return " ".join(ended.output.split())


def record_of(variant: str, directory: Path) -> dict[str, str]:
    """Write a record that has only the API's responses, and return the variable that selects it."""
    return record_with(recorded_cloud.listings(variant), directory)


def record_with(listings: recorded_cloud.Listings, directory: Path) -> dict[str, str]:
    record = Record.create(directory / "record", {"hosts": {"api1": {"groups": ["api"]}}})
    record.write_host_output("api1", ["api"], 1, "complete", "", recorded_cloud.outputs_of(listings))
    return {"midonet_record": str(record.path)}


@pytest.mark.sweep
@pytest.mark.parametrize(("variant", "words", "blamed_object"), FAULTS)
@pytest.mark.newest_only
def test_the_deciding_object_is_named_from_a_record(variant: str, words: str, blamed_object: str, in_process: InProcess) -> None:
    ended = in_process.read_record("trace", record_of(variant, in_process.path) | question(words))
    answer = screen(ended).partition("stop")[2].partition("this traffic:")[2]
    assert (ended.code, blamed_object in answer, " fix " in answer) == (2, True, True), ended.output
    assert blamed_object in (in_process.path / "record" / "trace.html").read_text()


def test_a_trace_neither_checks_nor_hides_the_intents_of_a_record(in_process: InProcess) -> None:
    record = record_of("no-default-route", in_process.path)
    diagnosis = in_process.path / "record" / "diagnosis.json"
    in_process.read_record("trace", record | question("web1 external"))
    assert not diagnosis.exists()
    assert "topology.translation" in json.dumps(Analysis.open(diagnosis.parent).save_diagnosis()["causes"])


@pytest.mark.newest_only
def test_an_inactive_uplink_is_not_taken(in_process: InProcess) -> None:
    ended = in_process.read_record("trace", record_of("uplink-inactive", in_process.path) | question("web1 external"))
    assert "is delivered to uplink eth2 on gw2" in screen(ended), ended.output
    assert "The virtual topology delivers icmp" in screen(ended)


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("variant", "vm", "code", "words"),
    [
        ("healthy", "203.0.113.21", 2, [f"compute1 · tap{uuid('port:web1')[:11]}", "r-alpha", "ok DHCP", "Action: not known yet"]),
        ("healthy", "10.0.1.50", 0, ["It is not a VM, but an address of load balancer"]),
        ("healthy", "10.0.1.11", 4, ["matches 2 VMs"]),
        ("no-default-route", "web2", 2, ["!! egress", "Action: operator", "no default route in MidoNet"]),
    ],
)
@pytest.mark.newest_only
def test_locate(variant: str, vm: str, code: int, words: list[str], in_process: InProcess) -> None:
    ended = in_process.read_record("locate", record_of(variant, in_process.path) | {"midonet_vm": vm})
    assert [missing for missing in words if missing not in screen(ended)] == [], ended.output
    assert ended.code == code


@pytest.mark.parametrize(
    ("playbook", "variables", "code", "words"),
    [
        ("trace", question("web2 external icmp"), 2, "router r-alpha has a gateway in Neutron, but no default route"),
        ("locate", {"midonet_vm": "10.0.1.11"}, 4, "matches 2 VMs"),
    ],
)
@pytest.mark.representative
def test_the_playbooks_read_a_record(playbook: str, variables: dict[str, str], code: int, words: str, ansible: AnsibleRunner) -> None:
    ended = ansible.play(playbook, "-e", json.dumps(record_of("no-default-route", ansible.path) | variables), COLUMNS="400")
    assert (ended.code, words in screen(ended)) == (code, True), ended.output


@pytest.mark.slow
@pytest.mark.newest_only
@pytest.mark.parametrize("option", ["midonet_record", "midonet_replay"])
def test_a_record_from_when_only_the_path_was_read(option: str, in_process: InProcess) -> None:
    bodies = recorded_cloud.listings("no-default-route")
    on_the_way = {path: bodies.pop(path) for path in list(bodies) if path.endswith(("/rules", "_table"))}
    by_round = {
        1: {path: body for path, body in on_the_way.items() if path.endswith("_table")},
        2: {path: body for path, body in on_the_way.items() if path.endswith("/rules")},
    }
    lists = recorded_cloud.outputs_of(bodies)
    record = Record.create(in_process.path / "old", {"hosts": {"api1": {"groups": ["api"]}}})
    record.write_host_output("api1", ["api"], 1, "complete", "", lists)
    for number, listings in by_round.items():
        way = dataclasses.replace(lists[0], command_id="topology.way", round=number, stdout=recorded_cloud.as_output(listings))
        record.write_host_output("api1", ["api"], number, "complete", "", [way])
    (in_process.path / "fleet.yml").write_text("all: {children: {api: {hosts: {api1: }}}}")
    ended = in_process.play("trace", "-e", json.dumps({option: str(record.path), **question("web2 external icmp")}), COLUMNS="400")
    assert "router r-alpha has a gateway in Neutron, but no default route" in screen(ended), ended.output


@contextmanager
def api(home: Path, bodies: dict[str, Any]) -> Iterator[list[Any]]:
    """Serve the listings, and yield the list of received requests."""
    with recorded_api.api("midonet-5.6.0", home) as server:
        for path, body in bodies.items():
            server.responses[path] = (200, "application/json", json.dumps(body, separators=(",", ":")).encode())
        yield server.requests


@pytest.mark.slow
@pytest.mark.newest_only
@pytest.mark.parametrize(
    ("playbook", "variables", "words"),
    [
        ("trace", question("app1 web1 tcp/80"), "The virtual topology delivers tcp/80"),
        ("trace", question("external db1 tcp/22"), "no rule in the security groups of port db1"),
        ("trace", question("tool1 10.0.1.50 tcp/80"), "The virtual topology delivers tcp/80 from tool1 to 10.0.1.50"),
        ("locate", {"midonet_vm": "web1"}, "ok egress"),
    ],
)
def test_without_zookeeper_the_api_is_read(playbook: str, variables: dict[str, str], words: str, in_process: InProcess) -> None:
    (in_process.path / "fleet.yml").write_text("all: {children: {api: {hosts: {a1: , a2: , a3: }}}, vars: {ansible_connection: local}}")
    with api(in_process.path, recorded_cloud.listings()):
        # On a busy machine, the many requests can take longer than the default deadline allows.
        ended = in_process.play(playbook, "-e", json.dumps({**variables, "midonet_host_deadline": 300}), COLUMNS="400")
    assert words in screen(ended), ended.output


@pytest.mark.newest_only
def test_without_neutron_and_the_first_api_host_the_tables_are_searched(ansible: AnsibleRunner) -> None:
    dead = "{ansible_connection: ssh, ansible_host: 127.0.0.1, ansible_port: 1}"
    (ansible.path / "fleet.yml").write_text(f"all: {{children: {{api: {{hosts: {{a1: {dead}, a2: {{ansible_connection: local}} }} }} }} }}")
    bodies = {path: [] if path.startswith("/neutron/") else body for path, body in recorded_cloud.listings().items()}
    with api(ansible.path, bodies):
        ended = ansible.play("trace", "-e", json.dumps(question("10.0.1.30 10.0.2.11 tcp/22")), COLUMNS="400")
    assert "The virtual topology stops this traffic" in screen(ended), ended.output
    assert "Callback dispatch" not in ended.output


def test_a_printed_command_traces_its_question(in_process: InProcess, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Display(), "verbosity", 1)
    topology = recorded_cloud.topology()
    record = record_of("healthy", in_process.path)
    web1, web2 = (traceroute.vm(topology, uuid(f"port:{name}")) for name in ("web1", "web2"))
    for source, destination, service in (
        (web2, replace(web1, target_address="10.0.1.11"), Service(6, 80, client_port=7)),  # another tenant has this address too
        (web2, address("10.0.1.11"), Service(1, icmp=(3, 4))),
        (web2, replace(web1, target_address="10.0.1.50"), Service(6, 80)),  # a VIP
        (web1, replace(web1, target_address="203.0.113.21"), Service(6, 80)),
        (outside("10.0.2.11"), replace(web1, target_address="203.0.113.21"), Service(132, 9)),
        (web1, outside(), Service(17, fragment="later")),
    ):
        asked = traceroute.Question(source, destination, service)
        _program, playbook, *options = shlex.split(traceroute.trace_command(asked))
        ended = in_process.read_record(playbook.rpartition(".")[2], record | parse_kv(" ".join(options[1::2])))
        narration = traceroute.narrate(topology, traceroute.ask(topology, asked).round_trip)
        shown = screen(ended).partition("trace.html")[0].replace(" simulated", "")
        for line in narration.request + narration.reply:
            assert f"{line.text} {line.headers}" in shown, ended.output


@pytest.mark.slow
@pytest.mark.newest_only
@pytest.mark.parametrize(("announced", "words"), [(False, "gratuitous ARP reply"), (True, "holder of the failover address")])
def test_the_floating_ip_of_a_failover_address(announced: bool, words: str, in_process: InProcess) -> None:
    record = record_with(edge_cloud.listings(announced), in_process.path)
    traced = in_process.read_record("trace", record | question("external 203.0.113.75 tcp/80"))
    located = in_process.read_record("locate", record | {"midonet_vm": "203.0.113.75"})
    assert ("The virtual topology delivers" in screen(traced)) == announced
    assert words in screen(traced) and words in screen(located)
    assert "--bind-port" not in screen(traced) + screen(located)
