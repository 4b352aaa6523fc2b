# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Load balancers, VPNs and trunks of a real cloud get the answers that real connections gave (services/NOTES.md)."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import reachability_info
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.confirmation.recovery import Recovery
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.entries import finding_key
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory.hosts import _is_uplink
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Finding, Subject
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import intent, service_health, traceroute
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.diff.comparison import changes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.matrix.builder import build_matrix
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.endpoints.resolve import resolve_endpoint
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.vm_status.verdict import (
    PortEvidence,
    evaluate_vm_status,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support import RECORDED
from tests.support.clouds import recorded_nsdb
from tests.support.edits import replaced, rewritten
from tests.support.records import record_with, unpack

PACKETS = RECORDED / "services" / "packets"
CONNECTION = re.compile(r"(?P<source>\w+):(?P<address>[\d.]+):(?P<port>\d+) +(?P<worked>\d+) of (?P<tried>\d+)")
WEB2_PORT = "bbddbd57-5d47-45d8-a629-979213e34add"
POLICY = "c514e03e-4dbd-4582-81c2-afcb4044fadd"
LIMIT = "ff33f1b1-2213-4021-82c4-a888141953ba"
V1_POOL = "ec6ef230-f182-4039-ae79-4566b9c58adc"


def topology_of(name: str, directory: Path) -> Topology:
    return Analysis.open(unpack(f"services-{name}", directory)).topology


def ask(topology: Topology, source: str, destination: str, service: str = "tcp/80") -> traceroute.Answer:
    [question] = reachability_info._build_questions(topology, {"from": source, "to": destination, "service": service})
    return traceroute.ask(topology, question)


@pytest.mark.parametrize("file", sorted(PACKETS.glob("*.txt")), ids=lambda file: file.stem)
def test_the_simulation_agrees_with_real_connections(file: Path, tmp_path: Path) -> None:
    topology = topology_of(file.stem, tmp_path)
    real, simulated = {}, {}
    for tried in CONNECTION.finditer(file.read_text("utf-8")):
        if tried["source"] == "metal1":  # a physical machine cannot be the source of a trace
            continue
        real[tried[0]] = {tried["tried"]: "reaches", "0": "blocked"}.get(tried["worked"], "depends")
        source = tried["source"].replace("outside", "100.64.9.9")
        simulated[tried[0]] = ask(topology, source, tried["address"], f"tcp/{tried['port']}").verdict.value
    assert len(real) > 10
    assert simulated == real


def test_a_trace_to_a_physical_machine_names_the_trunk_and_its_vlan(tmp_path: Path) -> None:
    answer = ask(topology_of("trunk-wrong-vlan", tmp_path), "erp1", "10.0.5.201")
    assert answer.verdict.value == "unknown"
    assert "leaves by trunk eth2 on gw1 in VLAN 100" in answer.summary


def test_a_trace_ends_at_a_vpn_whose_peer_is_outside_the_cloud(tmp_path: Path) -> None:
    topology = topology_of("healthy", tmp_path)
    for container in topology.containers.values():
        container.tunnels = [tunnel for tunnel in container.tunnels if tunnel.local == "10.0.2.0/24"]
    answer = ask(topology, "app1", "10.0.3.11@any")
    assert answer.verdict.value == "unknown"
    assert "enters the VPN of router r-alpha, whose tunnel to 203.0.113.11 is up" in answer.summary


def test_each_bound_port_has_its_role(tmp_path: Path) -> None:
    roles = {port.interface: port.role for port in topology_of("healthy", tmp_path).ports.values() if port.is_bound}
    assert {name: role for name, role in roles.items() if role != "vm"} == {
        "eth1": "uplink",
        "eth2": "trunk",
        "tapf501a3c9-cc": "dhcp",
        "hpx-d6fa07f6": "container",
        "vpn-8fe6a5e1": "container",
        "vpn-d2378eac": "container",
    }


def test_a_monitors_port_is_no_uplink(tmp_path: Path) -> None:
    [port] = (port for port in topology_of("v1-monitor-healthy", tmp_path).ports.values() if port.interface == "ec6ef230_hm_dp")
    assert (port.role, port.is_uplink) == ("monitor", False)
    listed = {"id": port.id, "type": "Router", "hostId": port.host_id}
    assert [_is_uplink({**listed, "interfaceName": name}) for name in (port.interface, "eth1")] == [False, True]


def test_an_unbound_trunk_is_a_warning(tmp_path: Path) -> None:
    topology = topology_of("healthy", tmp_path)
    [trunk] = (port for port in topology.ports.values() if port.role == "trunk")
    trunk.host_id = trunk.interface = None
    [problem] = (problem for problem in intent.problems(topology) if "trunk" in problem.text)
    assert (problem.kind.value, len(problem.vms)) == ("dead_end", 1)


@pytest.mark.parametrize(("mapping_status", "causes"), [("INACTIVE", ["topology.load_balancers"]), ("ACTIVE", [])])
def test_a_dead_version_1_monitor_is_a_cause(mapping_status: str, causes: list[str], tmp_path: Path) -> None:
    """The record is older than the reading of these two fields, so they are added as ZooKeeper had them."""
    fields = f'"health_monitor_id":"346b8192-0000-4000-8000-000000000001","mapping_status":"{mapping_status}",'
    edit = replaced("controller", "topology.nsdb", rf'("vip_ids":\[[^\]]*\],)("at":\["{V1_POOL}"\])', rf"\1{fields}\2")
    diagnosis = Analysis(record_with(tmp_path, [edit], name="services-v1-monitor-dead")).diagnosis
    assert [cause["findings"][0]["check"] for cause in diagnosis["causes"]] == causes


@pytest.mark.parametrize(("name", "conditions"), [("v1-monitor-healthy", set()), ("v1-monitor-dead", {"fault"})])
def test_without_its_status_the_port_shows_whether_a_monitor_runs(name: str, conditions: set[str], tmp_path: Path) -> None:
    topology = topology_of(name, tmp_path)
    topology.pools[V1_POOL].monitor_id = "346b8192-0000-4000-8000-000000000001"
    assert {service.trouble.condition for service in service_health.balancers(topology)} - {"up", "uneven"} == conditions


def test_a_stale_report_matters_once_it_empties_a_pool(tmp_path: Path) -> None:
    topology = topology_of("healthy", tmp_path)

    def conditions() -> set[str]:
        return {service.trouble.condition for service in service_health.balancers(topology)}

    assert conditions() == {"up", "uneven"}
    for member in topology.pool_members.values():
        member.admin_up &= (member.address, member.port) != ("10.0.1.11", 80)
    assert conditions() == {"up", "degraded"}


@pytest.mark.parametrize(
    ("rounds", "is_over"),
    [("pass", True), ("fail pass pass", True), ("pass fail", False), ("pass none", False), ("none pass", False), ("none fail pass", True)],
)
def test_a_failure_is_over_only_if_every_later_round_shows_it(rounds: str, is_over: bool) -> None:
    failure = Finding("overlay.datapath.base_ports", Subject("port", "compute1", "tnvxlan-overlay"), "fail", "overlay", "it is missing")
    recovery = Recovery()
    for result in rounds.split():
        keys = {result: [finding_key(failure)]}
        recovery.add_round([failure], failing=keys.get("fail", ()), passed=keys.get("pass", ()))
    assert recovery.as_past(failure).status == ("warn" if is_over else "fail")


def test_what_rests_on_a_restarting_agents_ports_is_over_too(tmp_path: Path) -> None:
    diagnosis = Analysis.open(unpack("services-agent-restarts-during-run", tmp_path)).diagnosis
    [dead_end] = (finding for group in diagnosis["warnings"] for finding in group["findings"] if finding["check"] == "topology.dead_ends")
    assert dead_end["message"].startswith("over by the end of the run")


def reasons_of_locate(analysis: Analysis, name: str) -> list[tuple[str, str | None, str]]:
    """Return the status, owner and text of each stage of a VM or VIP that is about a service or a bandwidth limit, and does not work."""
    endpoint = resolve_endpoint(analysis.topology, name)
    evidence = PortEvidence(endpoint, endpoint["host"], [], None, None, [])
    [stages] = evaluate_vm_status(analysis.topology, analysis.diagnosis, [evidence], ANY).stages
    relevant = (stage for stage in stages if stage.name == "services" or "QoS" in stage.text)
    return [(stage.status.value, stage.owner, stage.text) for stage in relevant if stage.status.value != "works"]


@pytest.mark.parametrize(
    ("record", "name", "reason"),
    [
        ("healthy", "web1", None),
        ("healthy", "app1", None),
        ("healthy", "203.0.113.30", None),
        ("vpn-wrong-key", "app1", ("limited", "tenant", "no tunnel to its peer 203.0.113.11")),
        ("vpn-wrong-key", "web1", None),
        ("containers-no-host-later", "shop1", ("broken", "operator", "no host runs its container")),
        ("all-members-down", "203.0.113.30", ("limited", "tenant", "has no member that is up")),
        ("one-member-down", "web2", ("limited", "tenant", "member 10.0.1.12:80 is down")),
        ("one-member-down", "app1", None),
    ],
)
def test_locate_gives_a_service_as_the_reason(record: str, name: str, reason: tuple[str, str, str] | None, tmp_path: Path) -> None:
    found = reasons_of_locate(Analysis.open(unpack(f"services-{record}", tmp_path)), name)
    assert [(status, owner) for status, owner, _text in found] == ([reason[:2]] if reason else [])
    assert reason is None or reason[2] in found[0][2]


def with_qos_policy(directory: Path) -> Record:
    """Return the throttled record with what today's reader prints for the policy and its limit, which it did not read then."""
    tree = recorded_nsdb.recording("5.6.0-neutron-tree")
    policy = f'id {recorded_nsdb.in_protobuf(POLICY)}name: "bronze"\nshared: false\n'
    limit = f"id {recorded_nsdb.in_protobuf(LIMIT)}max_kbps: 64\nmax_burst_kb: 32\npolicy_id {recorded_nsdb.in_protobuf(POLICY)}"
    template = next(node for path, node in tree.items() if path.startswith(f"{recorded_nsdb.MODELS}/Chain/"))
    for kind, uuid, text in (("QosPolicy", POLICY, policy), ("QosRuleBandwidthLimit", LIMIT, limit)):
        tree.setdefault(f"{recorded_nsdb.MODELS}/{kind}", {**template, "text": ""})
        tree[f"{recorded_nsdb.MODELS}/{kind}/{uuid}"] = {**template, "text": text}
    [output] = recorded_nsdb.redacted(recorded_nsdb.output_of(tree))
    sections = "".join(re.findall(r"^### Qos\w+\n\[.*\n", output.stdout, re.MULTILINE))

    def add_policy(text: str) -> str:
        text = text.replace('"listed": {', '"listed": {"QosPolicy": 1, "QosRuleBandwidthLimit": 1, ')
        text = text.replace('"interface_name":"tapbbddbd57-5d"', f'"interface_name":"tapbbddbd57-5d","qos_policy_id":"{POLICY}"')
        return text.replace("### TraceRequest\n", f"{sections}### TraceRequest\n")

    return record_with(directory, [rewritten("controller", "topology.nsdb", add_policy)], name="services-qos-throttled")


def test_drops_by_a_bandwidth_limit_name_the_vm_the_policy_and_the_rate(tmp_path: Path) -> None:
    analysis = Analysis(with_qos_policy(tmp_path))
    message = "web2 sends more than the 64 kbit/s of QoS policy bronze, which dropped 117 of its 209 packets in 10 s"
    [finding] = (one for group in analysis.diagnosis["warnings"] for one in group["findings"] if "QoS" in one["message"])
    assert (finding["message"], finding["values"]["vm_ports"]) == (message, [WEB2_PORT])
    assert reasons_of_locate(analysis, "web2") == [("limited", "operator", message)]


def test_a_tap_whose_filter_drops_everything_is_a_cause(tmp_path: Path) -> None:
    """An ingress discipline counts the packets that it drops as sent too, so total loss looked like the loss of one half."""

    def drop_all(text: str) -> str:
        return re.sub(r"(ingress ffff: dev tapbbddbd57-5d .*\n Sent \d+ bytes (\d+) pkt \(dropped )\d+", r"\g<1>\2", text)

    record = record_with(tmp_path, [rewritten("gw1", "underlay.queues", drop_all)], name="services-qos-throttled")
    [cause] = Analysis(record).diagnosis["causes"]
    assert "dropped 209 of the 209 packets of web2" in cause["description"]
    assert cause["impact"]["vm_count"] == 1


def senders_to(topology: Topology, name: str, address: str) -> set[str]:
    destinations = (one for one in build_matrix(topology)["destinations"] if (one["name"], one["addresses"]) == (name, [address]))
    return {vm for destination in destinations for entry in destination["from_vms"] for vm in entry["vms"]}


def test_the_matrix_follows_a_vpn(tmp_path: Path) -> None:
    topology = topology_of("healthy", tmp_path)
    assert senders_to(topology, "shop1", "10.0.3.11") == {"app1", "ids1"}
    assert "shop1" in senders_to(topology, "app1", "10.0.2.11")


def test_the_matrix_says_that_it_takes_a_vpn_to_be_up(tmp_path: Path) -> None:
    topology = topology_of("vpn-wrong-key", tmp_path)
    assert any(outage.startswith("VPNs (") for outage in build_matrix(topology)["assumed_up"])
    assert ask(topology, "app1", "10.0.3.11").verdict.value == "blocked"


def test_compare_names_the_vpn_that_went_down(tmp_path: Path) -> None:
    found = changes(topology_of("healthy", tmp_path), topology_of("vpn-wrong-key", tmp_path))
    lost = [change.cause.edit.text for change in found.changes if change.kind == "lost" and change.cause.example.endswith("to 10.0.3.11")]
    assert found.contradicted == []
    assert lost
    assert all("the VPN of router r-alpha is down" in text for text in lost)


def test_a_router_answers_pings_through_its_vpn(tmp_path: Path) -> None:
    assert ask(topology_of("healthy", tmp_path), "shop1", "10.0.2.1@any", "icmp").verdict.value == "reaches"


@pytest.mark.parametrize("later", ["containers-no-host", "all-members-down"])
def test_both_engines_agree_on_a_vpn_that_is_stopped_or_gone(later: str, tmp_path: Path) -> None:
    found = changes(topology_of("healthy", tmp_path), topology_of(later, tmp_path))
    texts = " ".join(change.cause.edit.text for change in found.changes)
    assert found.contradicted == []
    assert "port vpn-d2378eac of router r-alpha " in texts
    assert "LOCAL_REDIRECT" not in texts
    assert "r-alpha of router" not in texts


def test_a_loss_in_the_tunnels_of_a_restarting_agent_is_no_cause() -> None:
    dead = Finding("overlay.host.alive", Subject("host", "compute1"), "fail", "overlay", "it is dead")
    recovery = Recovery(over={finding_key(dead): dead}, restarted={"compute1"})

    def status_of(check: str, peer: str) -> tuple[str, bool]:
        loss = recovery.as_past(Finding(check, Subject("pair", "gw1", peer=peer), "fail", check.partition(".")[0], "packets are lost"))
        return loss.status, loss.is_unsettled

    assert status_of("overlay.tunnel.delivery", "compute1") == ("unknown", True)
    assert status_of("overlay.tunnel.delivery", "compute2") == status_of("underlay.ping.peer", "compute1") == ("fail", False)


def test_no_fix_attaches_a_subnet_that_has_another_router(tmp_path: Path) -> None:
    topology = topology_of("healthy", tmp_path)
    outside_the_vpn = ask(topology, "web1", "10.0.3.11")
    assert "the VPN of router r-alpha carries only what comes from 10.0.2.0/24" in repr(outside_the_vpn)
    assert "router add subnet" not in repr(outside_the_vpn) + repr(ask(topology, "shop1", "10.0.1.12"))


def test_a_vpn_leaves_the_udp_of_its_routers_vms_known(tmp_path: Path) -> None:
    gaps = build_matrix(topology_of("healthy", tmp_path))["not_simulated"]
    services = {connection.partition(" to ")[0] for gap in gaps if "targetPortId" in gap["reason"] for connection in gap["connections"]}
    assert services == {"protocol 50", "udp/500", "udp/4500"}


def test_an_empty_pool_hides_no_other_and_is_the_reason_on_every_host(tmp_path: Path) -> None:
    topology = topology_of("all-members-down", tmp_path)
    for source in ("app1", "shop1"):
        assert "gets no answer from 10.0.1.11:80 and 10.0.1.12:80" in repr(ask(topology, source, "203.0.113.30"))
    [member] = (member for member in topology.pool_members.values() if (member.address, member.port) == ("10.0.1.12", 81))
    member.status, member.status_by_host = "inactive", {}
    [text] = (service.trouble.text for service in service_health.balancers(topology) if service.trouble.text)
    assert "to port 80" in text and "member 10.0.1.12:81 is down" in text


def test_a_dead_monitor_shows_in_a_trace(tmp_path: Path) -> None:
    topology = topology_of("v1-monitor-dead", tmp_path)
    topology.pools[V1_POOL].monitor_id = "346b8192-0000-4000-8000-000000000001"
    assert "its health monitor does not run" in repr(ask(topology, "100.64.9.9", "203.0.113.40", "tcp/8080"))


def test_the_port_that_a_monitor_has_left_behind_is_no_dead_end(tmp_path: Path) -> None:
    topology = topology_of("v1-monitor-healthy", tmp_path)
    [port] = (port for port in topology.ports.values() if port.role == "monitor")
    port.active = False
    assert not [problem.text for problem in intent.problems(topology) if "169.254.17.42" in problem.text]


def test_the_missing_interface_of_the_only_monitor_is_a_cause(tmp_path: Path) -> None:
    gone = replaced("gw1", "underlay.ip_link", "ec6ef230_hm_dp", "other")
    causes = Analysis(record_with(tmp_path, [gone], name="services-v1-monitor-healthy")).diagnosis["causes"]
    assert any("ec6ef230_hm_dp" in cause["description"] for cause in causes)


def test_a_vip_without_its_arp_entry_is_a_dead_end(tmp_path: Path) -> None:
    lost = replaced("controller", "topology.nsdb", r"(?m)(^### ArpEntry\n.*?)203\.0\.113\.40", r"\g<1>203.0.113.41")
    topology = Analysis(record_with(tmp_path, [lost], name="services-healthy")).topology
    assert any("nothing answers ARP for VIP 203.0.113.40:8080" in problem.text for problem in intent.problems(topology))


def test_a_vip_that_the_edge_router_has_a_route_to_needs_no_arp_entry(tmp_path: Path) -> None:
    topology = Analysis.open(unpack("demo-healthy", tmp_path)).topology
    assert ask(topology, "100.64.9.9", "203.0.113.100").verdict.value == "reaches"
    assert not [problem.text for problem in intent.problems(topology) if "ARP for VIP" in problem.text]
