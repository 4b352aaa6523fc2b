# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""trace and locate on the listings of a real cluster: offline from a record, and against an API that serves them.

web1 (floating IP 203.0.113.21) and app1 both have the address 10.0.1.11, in different networks. 10.0.1.50 is a load balancer.
tests/recorded/neutron-topology-5.6.0/NOTES.md describes the whole cloud.
"""

from __future__ import annotations

import dataclasses
import json
import shlex
from pathlib import Path

import pytest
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
from tests.support.runs.runner import EXIT_ERROR, EXIT_FAILED, EXIT_OK, AnsibleRunner

ICMP, TCP, UDP, SCTP = 1, 6, 17, 132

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
    """Convert "FROM TO [SERVICE]" to the variables of trace."""
    return dict(zip(("midonet_from", "midonet_to", "midonet_service"), words.split(), strict=False))


def record_of(variant: str, directory: Path) -> dict[str, str]:
    """Write a record of a variant of the recorded cloud, and return the variable that selects it."""
    return record_of_listings(recorded_cloud.listings(variant), directory)


def record_of_listings(listings: recorded_cloud.Listings, directory: Path) -> dict[str, str]:
    """Write a record that has only these responses of the API, and return the variable that selects it."""
    record = Record.create(directory / "record", {"hosts": {"api1": {"groups": ["api"]}}})
    record.write_host_output("api1", ["api"], 1, "complete", "", recorded_cloud.outputs_of(listings))
    return {"midonet_record": str(record.path)}


@pytest.mark.parametrize(("variant", "words", "blamed_object"), FAULTS)
def test_trace_names_the_object_that_stops_the_traffic(variant: str, words: str, blamed_object: str, in_process: InProcess) -> None:
    ended = in_process.read_record("trace", record_of(variant, in_process.path) | question(words))
    answer = ended.text.partition("stop")[2].partition("this traffic:")[2]  # after "The virtual topology stops this traffic:"
    assert ended.code == EXIT_FAILED, ended.output
    assert blamed_object in answer and " fix " in answer, ended.output
    assert blamed_object in (in_process.path / "record" / "trace.html").read_text()


def test_a_trace_writes_no_diagnosis_and_a_later_analysis_still_finds_the_fault(in_process: InProcess) -> None:
    record = record_of("no-default-route", in_process.path)
    diagnosis = in_process.path / "record" / "diagnosis.json"
    in_process.read_record("trace", record | question("web1 external"))
    assert not diagnosis.exists()
    assert "topology.translation" in json.dumps(Analysis.open(diagnosis.parent).save_diagnosis()["causes"])


def test_an_inactive_uplink_is_not_taken(in_process: InProcess) -> None:
    """The cloud has an uplink on each of gw1 and gw2. In this variant, that of gw1 is inactive."""
    ended = in_process.read_record("trace", record_of("uplink-inactive", in_process.path) | question("web1 external"))
    assert "is delivered to uplink eth2 on gw2" in ended.text, ended.output
    assert "The virtual topology delivers icmp" in ended.text


@pytest.mark.parametrize(
    ("variant", "vm", "code", "words"),
    [
        (
            "healthy",
            "203.0.113.21",
            EXIT_FAILED,
            [f"compute1 · tap{uuid('port:web1')[:11]}", "r-alpha", "ok DHCP", "Action: not known yet"],
        ),
        ("healthy", "10.0.1.50", EXIT_OK, ["It is not a VM, but an address of load balancer"]),
        ("healthy", "10.0.1.11", EXIT_ERROR, ["matches 2 VMs"]),
        ("no-default-route", "web2", EXIT_FAILED, ["!! egress", "Action: operator", "no default route in MidoNet"]),
    ],
)
def test_locate_describes_an_address_from_the_topology_alone(
    variant: str, vm: str, code: int, words: list[str], in_process: InProcess
) -> None:
    """The record has no evidence from the VM's host, so locate cannot pass a VM even in the healthy variant."""
    ended = in_process.read_record("locate", record_of(variant, in_process.path) | {"midonet_vm": vm})
    assert [missing for missing in words if missing not in ended.text] == [], ended.output
    assert ended.code == code


def test_ansible_ends_locate_with_an_error_if_the_address_is_ambiguous(ansible: AnsibleRunner) -> None:
    ended = ansible.play("locate", "-e", json.dumps(record_of("no-default-route", ansible.path) | {"midonet_vm": "10.0.1.11"}))
    assert ended.code == EXIT_ERROR and "matches 2 VMs" in ended.text, ended.output


@pytest.mark.parametrize("option", ["midonet_record", "midonet_replay"])
def test_an_old_record_with_the_command_topology_way_can_still_be_traced(option: str, in_process: InProcess) -> None:
    """Earlier versions read only the tables and rules on the packet's way, in two rounds."""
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
    assert "router r-alpha has a gateway in Neutron, but no default route" in ended.text, ended.output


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
    with recorded_api.serving_listings(in_process.path, recorded_cloud.listings()):
        # On a busy machine, the many requests can take longer than the default deadline allows.
        ended = in_process.play(playbook, "-e", json.dumps({**variables, "midonet_host_deadline": 300}), COLUMNS="400")
    assert words in ended.text, ended.output


def test_trace_uses_the_second_api_host_and_finds_vms_without_neutron(ansible: AnsibleRunner) -> None:
    """The first API host refuses SSH. Without Neutron's ports, the addresses are found in the ARP and MAC tables."""
    closed_port = {"ansible_connection": "ssh", "ansible_host": "127.0.0.1", "ansible_port": 1}
    ansible.write("fleet.yml", {"api": {"hosts": {"a1": closed_port, "a2": {"ansible_connection": "local"}}}})
    bodies = {path: [] if path.startswith("/neutron/") else body for path, body in recorded_cloud.listings().items()}
    with recorded_api.serving_listings(ansible.path, bodies):
        ended = ansible.play("trace", "-e", json.dumps(question("10.0.1.30 10.0.2.11 tcp/22")))
    assert "The virtual topology stops this traffic" in ended.text, ended.output
    assert "Callback dispatch" not in ended.output  # Ansible's warning about a crash in our callback


def question_of_kind(kind: str) -> traceroute.Question:
    """Return a question that is hard to write as a command."""
    topology = recorded_cloud.topology()
    web1, web2 = (traceroute.vm(topology, uuid(f"port:{name}")) for name in ("web1", "web2"))
    floating_ip_of_web1 = replace(web1, target_address="203.0.113.21")
    ends_and_service = {
        "ambiguous address": (web2, replace(web1, target_address="10.0.1.11"), Service(TCP, 80, client_port=7)),
        "ICMP type and code": (web2, address("10.0.1.11"), Service(ICMP, icmp=(3, 4))),
        "VIP": (web2, replace(web1, target_address="10.0.1.50"), Service(TCP, 80)),
        "own floating IP": (web1, floating_ip_of_web1, Service(TCP, 80)),
        "outside host with a tenant's address": (outside("10.0.2.11"), floating_ip_of_web1, Service(SCTP, 9)),
        "later fragment": (web1, outside(), Service(UDP, fragment="later")),
    }
    return traceroute.Question(*ends_and_service[kind])


@pytest.mark.parametrize(
    "kind", ["ambiguous address", "ICMP type and code", "VIP", "own floating IP", "outside host with a tenant's address", "later fragment"]
)
def test_the_command_that_is_printed_for_a_question_traces_the_same_path(kind: str, in_process: InProcess, monkeypatch) -> None:
    monkeypatch.setattr(Display(), "verbosity", 1)  # which shows every hop
    topology, asked = recorded_cloud.topology(), question_of_kind(kind)
    expected = traceroute.narrate(topology, traceroute.ask(topology, asked).round_trip)

    ended = in_process.run(
        *shlex.split(traceroute.trace_command(asked)), "-e", json.dumps(record_of("healthy", in_process.path)), COLUMNS="400"
    )

    shown = ended.text.partition("trace.html")[0].replace(" simulated", "")
    for hop in expected.request + expected.reply:
        assert f"{hop.text} {hop.headers}" in shown, ended.output


@pytest.mark.parametrize(("announced", "words"), [(False, "gratuitous ARP reply"), (True, "holder of the failover address")])
def test_a_floating_ip_of_a_failover_address_is_reachable_once_a_vm_has_announced_it(
    announced: bool, words: str, in_process: InProcess
) -> None:
    record = record_of_listings(edge_cloud.listings(announced), in_process.path)
    traced = in_process.read_record("trace", record | question("external 203.0.113.75 tcp/80"))
    located = in_process.read_record("locate", record | {"midonet_vm": "203.0.113.75"})
    assert ("The virtual topology delivers" in traced.text) == announced
    assert words in traced.text and words in located.text
    assert "--bind-port" not in traced.text + located.text
