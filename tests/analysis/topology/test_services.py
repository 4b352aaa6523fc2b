# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that load balancers, VPNs and trunks of a real cloud get the answers that real connections gave (tests/recorded/services/NOTES.md).

A VPN joins 10.0.2.0/24 (app1, ids1) behind router r-alpha with 10.0.3.0/24 (shop1). web1 and web2 are the members of two load balancers.
"""

from __future__ import annotations

import re
from pathlib import Path
from typing import NamedTuple

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory.hosts import _is_uplink
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare import topology_diff
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.locate.verdict import (
    PortEvidence,
    evaluate_vm_status,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.reachability import Matrix, build_matrix
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import intent, service_health
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.audit import Kind
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.resolve import resolve_endpoint
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support import RECORDED
from tests.support.clouds import partial_reads, recorded_nsdb
from tests.support.clouds.known_clouds import editable_topology, real_analysis, real_topology
from tests.support.clouds.real_neutron import ask_reachability as ask
from tests.support.edits import replaced, rewritten
from tests.support.records import record_with

PACKETS = RECORDED / "services" / "packets"
# A line of those files, such as "web1:10.0.1.12:80   3 of 3".
CONNECTION = re.compile(r"(?P<source>\w+):(?P<address>[\d.]+):(?P<port>\d+) +(?P<worked>\d+) of (?P<tried>\d+)")
OUTSIDE, APP1, SHOP1 = "100.64.9.9", "10.0.2.11", "10.0.3.11"
V2_VIP, V1_VIP = "203.0.113.30", "203.0.113.40"  # of the load balancers of LBaaS version 2 and 1
V1_POOL = "ec6ef230-f182-4039-ae79-4566b9c58adc"
V1_MONITOR = "346b8192-0000-4000-8000-000000000001"  # the records are older than the reading of a pool's monitor, so tests add it
V1_MONITOR_INTERFACE = "ec6ef230_hm_dp"
WEB2_PORT = "bbddbd57-5d47-45d8-a629-979213e34add"
WEB2_TAP = f"tap{WEB2_PORT[:11]}"


def real_verdict(connection: re.Match) -> str:
    """Return the verdict that fits how many of the real attempts worked."""
    if connection["worked"] == "0":
        return "blocked"
    return "reaches" if connection["worked"] == connection["tried"] else "depends"


@pytest.mark.parametrize("file", sorted(PACKETS.glob("*.txt")), ids=lambda file: file.stem)
def test_the_simulation_agrees_with_real_connections(file: Path) -> None:
    topology = real_topology(f"services-{file.stem}")
    # metal1 is a physical machine, which cannot be the source of a trace.
    connections = [connection for connection in CONNECTION.finditer(file.read_text("utf-8")) if connection["source"] != "metal1"]
    assert len(connections) > 10
    for connection in connections:
        source = OUTSIDE if connection["source"] == "outside" else connection["source"]
        answer = ask(topology, source, connection["address"], f"tcp/{connection['port']}")
        assert answer.verdict.value == real_verdict(connection), connection[0]


# ---- trunks and other ports without a VM


def test_each_bound_port_has_its_role() -> None:
    ports = real_topology("services-healthy").ports.values()
    assert {port.interface: port.role for port in ports if port.is_bound and port.role != "vm"} == {
        "eth1": "uplink",
        "eth2": "trunk",
        "tapf501a3c9-cc": "dhcp",
        "hpx-d6fa07f6": "container",
        "vpn-8fe6a5e1": "container",
        "vpn-d2378eac": "container",
    }


def test_a_trace_to_a_physical_machine_names_the_trunk_and_its_vlan() -> None:
    """The machine is behind the trunk. The cloud cannot see that it was moved to another VLAN, so the verdict is unknown."""
    answer = ask(real_topology("services-trunk-wrong-vlan"), "erp1", "10.0.5.201")
    assert answer.verdict.value == "unknown"
    assert "leaves by trunk eth2 on gw1 in VLAN 100" in answer.summary


def test_an_unbound_trunk_is_a_dead_end_for_the_one_vm_on_its_network() -> None:
    topology = editable_topology("services-healthy")
    [trunk] = (port for port in topology.ports.values() if port.role == "trunk")
    trunk.host_id = trunk.interface = None
    [problem] = (problem for problem in intent.problems(topology) if "trunk" in problem.text)
    assert problem.kind is Kind.DEAD_END
    assert len(problem.vms) == 1


def test_a_dead_end_at_the_ports_of_a_restarting_agent_is_marked_as_over() -> None:
    warnings = real_analysis("services-agent-restarts-during-run").diagnosis["warnings"]
    [dead_end] = (finding for group in warnings for finding in group["findings"] if finding["check"] == "topology.dead_ends")
    assert dead_end["message"].startswith("over by the end of the run")


# ---- load balancers


def balancer_conditions(topology: Topology) -> set[str]:
    """Return the conditions of all load balancers: up, uneven (the hosts disagree about a member), degraded or fault."""
    return {service.trouble.condition for service in service_health.balancers(topology)}


def pool_member(topology: Topology, address: str, port: int):
    [member] = (member for member in topology.pool_members.values() if (member.address, member.port) == (address, port))
    return member


def test_a_monitors_port_is_no_uplink() -> None:
    ports = real_topology("services-v1-monitor-healthy").ports.values()
    [port] = (port for port in ports if port.interface == V1_MONITOR_INTERFACE)
    assert port.role == "monitor"
    assert not port.is_uplink


@pytest.mark.parametrize(("interface", "is_uplink"), [(V1_MONITOR_INTERFACE, False), ("eth1", True)])
def test_the_inventory_tells_a_monitors_port_from_an_uplink_by_its_interface(interface: str, is_uplink: bool) -> None:
    assert _is_uplink({"id": "a port", "type": "Router", "hostId": "a host", "interfaceName": interface}) == is_uplink


@pytest.mark.parametrize(("record", "troubles"), [("services-v1-monitor-healthy", set()), ("services-v1-monitor-dead", {"fault"})])
def test_without_a_mapping_status_the_monitors_port_shows_whether_it_runs(record: str, troubles: set[str]) -> None:
    """Newer records have the pool's mapping_status, which says whether its monitor runs. These records lack it."""
    topology = editable_topology(record)
    topology.pools[V1_POOL].monitor_id = V1_MONITOR
    assert balancer_conditions(topology) - {"up", "uneven"} == troubles


def test_a_trace_to_a_vip_names_its_dead_monitor() -> None:
    topology = editable_topology("services-v1-monitor-dead")
    topology.pools[V1_POOL].monitor_id = V1_MONITOR
    assert "its health monitor does not run" in repr(ask(topology, OUTSIDE, V1_VIP, "tcp/8080"))


def test_the_port_that_a_monitor_has_left_behind_is_no_dead_end() -> None:
    topology = editable_topology("services-v1-monitor-healthy")
    [port] = (port for port in topology.ports.values() if port.role == "monitor")
    port.active = False
    address_of_monitor = "169.254.17.42"
    assert [problem.text for problem in intent.problems(topology) if address_of_monitor in problem.text] == []


def test_a_hosts_stale_report_of_a_member_degrades_a_pool_only_once_no_other_member_is_left() -> None:
    """A host that once ran the monitor keeps its old reports. Here web1 is disabled, which leaves that host no member that is up."""
    topology = editable_topology("services-healthy")
    assert balancer_conditions(topology) == {"up", "uneven"}
    for member in topology.pool_members.values():
        if (member.address, member.port) == ("10.0.1.11", 80):
            member.admin_up = False
    assert balancer_conditions(topology) == {"up", "degraded"}


@pytest.mark.parametrize("source", ["app1", "shop1"], ids=["from compute1", "from gw1"])
def test_a_trace_to_an_empty_pool_names_its_dead_members(source: str) -> None:
    answer = ask(real_topology("services-all-members-down"), source, V2_VIP)
    assert "gets no answer from 10.0.1.11:80 and 10.0.1.12:80" in repr(answer)


def test_an_empty_pool_does_not_hide_a_dead_member_of_another_pool() -> None:
    """In the record, all members of the pool for port 80 are down. The test also takes down one member of the pool for port 81."""
    topology = editable_topology("services-all-members-down")
    member = pool_member(topology, "10.0.1.12", 81)
    member.status, member.status_by_host = "inactive", {}
    [trouble] = (service.trouble.text for service in service_health.balancers(topology) if service.trouble.text)
    assert "to port 80" in trouble
    assert "member 10.0.1.12:81 is down" in trouble


def test_a_vip_without_its_arp_entry_is_a_dead_end(tmp_path: Path) -> None:
    entry_for_another_address = replaced("controller", "topology.nsdb", rf"(^### ArpEntry\n.*?){re.escape(V1_VIP)}", r"\g<1>203.0.113.41")
    topology = Analysis(record_with(tmp_path, [entry_for_another_address], name="services-healthy")).topology
    assert any(f"nothing answers ARP for VIP {V1_VIP}:8080" in problem.text for problem in intent.problems(topology))


def test_a_vip_that_the_edge_router_has_a_route_to_needs_no_arp_entry() -> None:
    topology = real_topology("demo-healthy")
    assert ask(topology, OUTSIDE, "203.0.113.100").verdict.value == "reaches"
    assert [problem.text for problem in intent.problems(topology) if "ARP for VIP" in problem.text] == []


# ---- VPNs


@pytest.fixture(scope="module")
def healthy_matrix() -> Matrix:
    return build_matrix(real_topology("services-healthy"))


def senders_to(matrix: Matrix, name: str, address: str) -> set[str]:
    """Return the VMs that reach a VM at one of its addresses."""
    destinations = (entry for entry in matrix["destinations"] if (entry["name"], entry["addresses"]) == (name, [address]))
    return {vm for destination in destinations for entry in destination["from_vms"] for vm in entry["vms"]}


def test_the_matrix_follows_a_vpn_in_both_directions(healthy_matrix: Matrix) -> None:
    assert senders_to(healthy_matrix, "shop1", SHOP1) == {"app1", "ids1"}
    assert "shop1" in senders_to(healthy_matrix, "app1", APP1)


def test_a_vpns_redirect_rules_leave_only_ipsec_traffic_unknown_in_the_matrix(healthy_matrix: Matrix) -> None:
    gaps = [gap for gap in healthy_matrix["not_simulated"] if "targetPortId" in gap["reason"]]
    services = {connection.partition(" to ")[0] for gap in gaps for connection in gap["connections"]}
    assert services == {"protocol 50", "udp/500", "udp/4500"}


def test_the_matrix_says_that_it_takes_a_vpn_to_be_up_which_a_trace_finds_down() -> None:
    topology = real_topology("services-vpn-wrong-key")
    assert any(outage.startswith("VPNs (") for outage in build_matrix(topology)["assumed_up"])
    assert ask(topology, "app1", SHOP1).verdict.value == "blocked"


def test_a_trace_ends_at_a_vpn_whose_peer_is_outside_the_cloud() -> None:
    topology = editable_topology("services-healthy")
    for container in topology.containers.values():  # only the end at r-alpha remains
        container.tunnels = [tunnel for tunnel in container.tunnels if tunnel.local == "10.0.2.0/24"]
    answer = ask(topology, "app1", f"{SHOP1}@any")
    assert answer.verdict.value == "unknown"
    assert "enters the VPN of router r-alpha, whose tunnel to 203.0.113.11 is up" in answer.summary


def test_a_router_answers_pings_through_its_vpn() -> None:
    """10.0.2.1 is router r-alpha, at the other end of the VPN from shop1."""
    assert ask(real_topology("services-healthy"), "shop1", "10.0.2.1@any", "icmp").verdict.value == "reaches"


def test_no_fix_for_traffic_that_a_vpn_does_not_carry_attaches_a_subnet_that_has_another_router() -> None:
    """The subnet of web1 and web2 (10.0.1.12) is behind r-alpha too, but is not part of its VPN."""
    topology = real_topology("services-healthy")
    outward, inward = repr(ask(topology, "web1", SHOP1)), repr(ask(topology, "shop1", "10.0.1.12"))
    assert "the VPN of router r-alpha carries only what comes from 10.0.2.0/24" in outward
    assert "router add subnet" not in outward
    assert "router add subnet" not in inward


def test_compare_names_the_vpn_that_went_down() -> None:
    comparison = topology_diff.changes(real_topology("services-healthy"), real_topology("services-vpn-wrong-key"))
    lost = [change for change in comparison.changes if change.kind == "lost" and change.cause.example.endswith(f"to {SHOP1}")]
    assert comparison.contradicted == []
    assert lost
    assert all("the VPN of router r-alpha is down" in change.cause.edit.text for change in lost)


@pytest.mark.parametrize("later", ["services-containers-no-host", "services-all-members-down"])
def test_compare_names_the_port_of_a_vpn_that_is_stopped_or_gone_and_not_its_internal_chain(later: str) -> None:
    comparison = topology_diff.changes(real_topology("services-healthy"), real_topology(later))
    reasons = " ".join(change.cause.edit.text for change in comparison.changes)
    assert comparison.contradicted == []
    assert "port vpn-d2378eac of router r-alpha " in reasons
    assert "LOCAL_REDIRECT" not in reasons
    assert "r-alpha of router" not in reasons


# ---- locate, and bandwidth limits


class Stage(NamedTuple):
    status: str
    owner: str | None
    text: str


def troubled_service_stages(analysis: Analysis, name: str) -> list[Stage]:
    """Locate a VM or VIP, and return its stages that are about a service or a bandwidth limit and do not work."""
    endpoint = resolve_endpoint(analysis.topology, name)
    evidence = PortEvidence(endpoint, endpoint["host"], [], None, None, [])
    [stages] = evaluate_vm_status(analysis.topology, analysis.diagnosis, [evidence], ANY).stages
    relevant = (stage for stage in stages if stage.name == "services" or "QoS" in stage.text)
    return [Stage(stage.status.value, stage.owner, stage.text) for stage in relevant if stage.status.value != "works"]


@pytest.mark.parametrize(
    ("record", "name"),
    [("healthy", "web1"), ("healthy", "app1"), ("healthy", V2_VIP), ("vpn-wrong-key", "web1"), ("one-member-down", "app1")],
)
def test_locate_blames_no_service_that_works_or_that_the_vm_does_not_use(record: str, name: str) -> None:
    """web1 is behind a load balancer and uses no VPN. app1 uses the VPN and is in no pool."""
    assert troubled_service_stages(real_analysis(f"services-{record}"), name) == []


@pytest.mark.parametrize(
    ("record", "name", "status", "owner", "phrase"),
    [
        ("vpn-wrong-key", "app1", "limited", "tenant", "no tunnel to its peer 203.0.113.11"),
        ("one-member-down", "web2", "limited", "tenant", "member 10.0.1.12:80 is down"),
        ("containers-no-host-later", "shop1", "broken", "operator", "no host runs its container"),
        ("all-members-down", V2_VIP, "limited", "tenant", "has no member that is up"),
    ],
)
def test_locate_names_a_troubled_service_and_who_has_to_act(record: str, name: str, status: str, owner: str, phrase: str) -> None:
    [stage] = troubled_service_stages(real_analysis(f"services-{record}"), name)
    assert (stage.status, stage.owner) == (status, owner)
    assert phrase in stage.text


def qos_sections(policy_id: str) -> str:
    """Return what the NSDB reader prints for the QoS policy bronze, which has a limit of 64 kbit/s."""
    limit_id = "ff33f1b1-2213-4021-82c4-a888141953ba"
    tree = recorded_nsdb.recording("5.6.0-neutron-tree")
    policy = f'id {recorded_nsdb.in_protobuf(policy_id)}name: "bronze"\nshared: false\n'
    limit = f"id {recorded_nsdb.in_protobuf(limit_id)}max_kbps: 64\nmax_burst_kb: 32\npolicy_id {recorded_nsdb.in_protobuf(policy_id)}"
    template = next(node for path, node in tree.items() if path.startswith(f"{recorded_nsdb.MODELS}/Chain/"))
    for kind, uuid, text in (("QosPolicy", policy_id, policy), ("QosRuleBandwidthLimit", limit_id, limit)):
        tree.setdefault(f"{recorded_nsdb.MODELS}/{kind}", {**template, "text": ""})
        tree[f"{recorded_nsdb.MODELS}/{kind}/{uuid}"] = {**template, "text": text}
    [output] = recorded_nsdb.redacted(partial_reads.output_of(tree))
    return "".join(re.findall(r"^### Qos\w+\n\[.*\n", output.stdout, re.MULTILINE))


def add_qos_policy_of_web2(snapshot: str) -> str:
    """Add the policy that throttled web2 to a snapshot, which was taken before the reader read policies."""
    policy_id = "c514e03e-4dbd-4582-81c2-afcb4044fadd"
    snapshot = snapshot.replace('"listed": {', '"listed": {"QosPolicy": 1, "QosRuleBandwidthLimit": 1, ')
    snapshot = snapshot.replace(f'"interface_name":"{WEB2_TAP}"', f'"interface_name":"{WEB2_TAP}","qos_policy_id":"{policy_id}"')
    return snapshot.replace("### TraceRequest\n", f"{qos_sections(policy_id)}### TraceRequest\n")


def test_drops_by_a_bandwidth_limit_name_the_vm_the_policy_and_the_rate(tmp_path: Path) -> None:
    edit = rewritten("controller", "topology.nsdb", add_qos_policy_of_web2)
    analysis = Analysis(record_with(tmp_path, [edit], name="services-qos-throttled"))
    message = "web2 sends more than the 64 kbit/s of QoS policy bronze, which dropped 117 of its 209 packets in 10 s"
    warnings = [finding for group in analysis.diagnosis["warnings"] for finding in group["findings"]]
    [warning] = (finding for finding in warnings if "QoS" in finding["message"])
    assert warning["message"] == message
    assert warning["values"]["vm_ports"] == [WEB2_PORT]
    assert troubled_service_stages(analysis, "web2") == [Stage("limited", "operator", message)]
