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
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import intent, service_health, traceroute
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from nova_edits import record_with, replaced
from real_records import real_records

PACKETS = Path(__file__).with_name("services") / "packets"
CONNECTION = re.compile(r"(?P<source>\w+):(?P<address>[\d.]+):(?P<port>\d+) +(?P<worked>\d+) of (?P<tried>\d+)")
V1_POOL = "ec6ef230-f182-4039-ae79-4566b9c58adc"


def topology_of(name: str, directory: Path) -> Topology:
    return Analysis.open(real_records()[f"services-{name}"].unpack(directory)).topology


def ask(topology: Topology, source: str, destination: str, port: str = "80") -> traceroute.Answer:
    [question] = reachability_info._build_questions(topology, {"from": source, "to": destination, "service": f"tcp/{port}"})
    return traceroute.ask(topology, question)


@pytest.mark.parametrize("file", sorted(PACKETS.glob("*.txt")), ids=lambda file: file.stem)
def test_the_simulation_agrees_with_real_connections(file: Path, tmp_path: Path) -> None:
    topology = topology_of(file.stem, tmp_path)
    real, simulated = {}, {}
    for tried in CONNECTION.finditer(file.read_text("utf-8")):
        if tried["source"] == "metal1":  # a physical machine cannot be the source of a trace
            continue
        real[tried[0]] = {tried["tried"]: "reaches", "0": "blocked"}.get(tried["worked"], "depends")
        simulated[tried[0]] = ask(topology, tried["source"].replace("outside", "100.64.9.9"), tried["address"], tried["port"]).verdict.value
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
