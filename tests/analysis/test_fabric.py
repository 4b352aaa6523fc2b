# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The facts, probes and drawings of a routed underlay. See ../recorded/fabric/NOTES.md, and ../scenarios/routed-underlay.yml."""

from __future__ import annotations

import re
import shutil
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import fleet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import CONFIRMATION_DIR
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.fabric_drawing import draw_fabric
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.pictures import host_states
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.analyses import function_named
from tests.support.edits import ChangeOutput, Edit, replaced, rewritten
from tests.support.records import record_with

VXLAN_OVERHEAD, PING_HEADERS = 50, 28  # in bytes
NEXTHOP_OBJECTS = """### nexthops
id 42 via fe80::d452:b8ff:fe46:1711 dev eth3 scope link proto zebra
id 55 via fe80::9445:f2ff:fe10:de08 dev eth1 scope link proto zebra
id 60 group 42/55,2 proto zebra
"""


def analysis_of(name: str, directory: Path, *edits: Edit) -> Analysis:
    return Analysis(record_with(directory, edits, name=name))


def plan_of(analysis: Analysis) -> list:
    return analysis.facts.fleet_facts["path_probe_plan"]


def receiving_only(share: float, host: str) -> Edit:
    """Return an edit after which a host has always received only a share of the bytes that were tunnelled to it."""
    received_bytes = re.compile(r"(?m)^(\S+ from \d+ \d+) (\d+)")

    def scaled(text: str) -> str:
        return received_bytes.sub(lambda match: f"{match[1]} {int(int(match[2]) * share)}", text)

    return rewritten(host, "overlay.datapath", scaled)


def test_full_size_pings_are_as_large_as_the_vms_tunnel_packets_although_the_uplinks_carry_more(tmp_path: Path) -> None:
    facts = analysis_of("fabric-spines-mtu-1600", tmp_path).facts
    params = fleet.plan_whole(facts.hosts, facts.topology)["compute1"]
    vm_mtu = 1500
    assert int(params["tunnel_payload"]) == vm_mtu + VXLAN_OVERHEAD - PING_HEADERS


def test_two_hosts_probe_the_path_to_each_other_if_only_their_full_size_pings_were_lost(tmp_path: Path) -> None:
    """A link from rack2, which has compute3, to a spine has an MTU of 1500. compute6 is in rack3."""
    plan = {prober.host: prober for prober in plan_of(analysis_of("fabric-probed-link-fragments", tmp_path))}
    assert plan["compute3"].address in plan["compute6"].peers
    assert plan["compute6"].address in plan["compute3"].peers


@pytest.mark.parametrize(
    ("name", "networks"), [("fabric2-two-zones-cable-loses-3", {"172.16"}), ("confirmed-two-idle-zones", {"172.16", "10.99."})]
)
def test_the_zone_that_the_flows_use_is_probed_or_else_all(name: str, networks: set[str], tmp_path: Path) -> None:
    assert {prober.address[:6] for prober in plan_of(analysis_of(name, tmp_path))} == networks


def test_a_host_may_give_up_on_a_silent_peer_only_on_the_other_port(tmp_path: Path) -> None:
    assert all(prober.optional_peers == prober.peers for prober in plan_of(analysis_of("confirmed-closed-port", tmp_path / "other")))
    assert not any(prober.optional_peers for prober in plan_of(analysis_of("confirmed-leaf-drops-vxlan", tmp_path / "tunnel")))


def test_lost_pings_do_not_spare_the_round_that_could_name_the_part(tmp_path: Path) -> None:
    analysis = analysis_of("confirmed-uplink-dead", tmp_path)
    shutil.rmtree(analysis.record.path / CONFIRMATION_DIR)
    plan = Analysis.open(analysis.record.path).confirmation().plan_next_round(analysis.record.hosts())
    assert plan.repeats_path_probes


def test_with_the_address_on_lo_dhcp_ignores_the_uplinks(tmp_path: Path) -> None:
    """The agent derives the MTU that it offers from the interface with the tunnel address, so the offer no longer fits a tunnel."""
    narrow_uplinks = replaced("compute1", "underlay.ip_link", r"( eth[13]@.* mtu) 9000", r"\1 1500")
    offer = analysis_of("fabric-routed-healthy", tmp_path, narrow_uplinks).facts.fleet_facts["announced_mtus"][0]
    assert offer.told == 1500  # the MTU that DHCP offers
    assert offer.room == 1500 - VXLAN_OVERHEAD  # the largest VM packet that fits into a tunnel


def test_nexthop_objects_show_the_uplinks(tmp_path: Path) -> None:
    """In this record, the routes name no interface. Only compute1 gets the list of nexthop objects."""
    listed = ChangeOutput(hosts=["compute1"], command="underlay.ip_route", append=NEXTHOP_OBJECTS)
    compute1, compute2, *_others = analysis_of("fabric-routed-nexthop-objects-only", tmp_path, listed).facts.fleet_facts["tunnel_endpoints"]
    assert (compute1.uplinks, compute1.mtu) == (["eth1", "eth3"], 9000)
    assert (compute2.uplinks, compute2.mtu) == ([], None)


def test_tunnels_that_lose_30_percent_are_not_seen_working(tmp_path: Path) -> None:
    """In this record, the leaves forward no pings, so only the counters of the tunnels can show that they work."""
    diagnosis = analysis_of("fabric-icmp-dropped", tmp_path, receiving_only(0.7, "compute3")).diagnosis
    assert function_named("tunnels", diagnosis)["state"] != "seen_working"


def test_lost_pings_are_a_fault_and_no_rate_limit_if_the_tunnels_lose_too(tmp_path: Path) -> None:
    """In this record, the leaves limit the rate of pings, and the VMs lose nothing."""
    lossy_tunnels = [receiving_only(0.3, f"compute{number}") for number in range(1, 7)]
    assert analysis_of("fabric-icmp-limited", tmp_path, *lossy_tunnels).diagnosis["causes"]


def test_a_lost_route_between_two_racks_affects_the_vms_of_both(tmp_path: Path) -> None:
    """rack2 (compute3 and compute4) cannot reach rack3 (compute5 and compute6). Another fault has cost ZooKeeper its quorum."""
    _lost_quorum, lost_route = analysis_of("fabric-leaf-loses-route", tmp_path).diagnosis["causes"]
    assert {vm["host"] for vm in lost_route["impact"]["vms"]} == {"compute3", "compute4", "compute5", "compute6"}


@pytest.mark.parametrize("name", ["fabric-routed-uplink-gray", "fabric-spine-black-hole-connectivity"])
def test_a_bad_path_and_the_lost_sessions_across_it_are_one_cause(name: str, tmp_path: Path) -> None:
    [cause] = analysis_of(name, tmp_path).diagnosis["causes"]
    assert cause["description"].startswith("one of several paths")


@pytest.mark.parametrize(
    ("name", "faulty_boxes", "faulty_cables"),
    [
        ("confirmed-cable-dead", [], [("10.255.0.3", "rack2")]),
        ("confirmed-numbered-spine-dead", ["10.2.1.0"], []),
        ("fabric-probed-lost-route", ["rack2", "rack3"], []),  # the leaf of rack2 has no route to rack3
        ("confirmed-leaf-drops-vxlan", ["rack3"], []),
        ("fabric2-spraying-spine-dead", [], []),  # no part stands out
    ],
)
def test_the_report_draws_the_fabric_and_marks_the_fault(name: str, faulty_boxes: list, faulty_cables: list, tmp_path: Path) -> None:
    analysis = analysis_of(name, tmp_path)
    [cause] = analysis.diagnosis["causes"]
    values = cause["findings"][0]["values"]
    drawing = draw_fabric(values["part"], values["place"], values["racks"], values["spines"])
    assert [box.name for box in drawing.boxes if box.is_faulty] == faulty_boxes
    assert [(cable.upper.name, cable.lower.name) for cable in drawing.cables if cable.is_faulty] == faulty_cables

    assert analysis.write_reports() == []
    assert '<svg class="fabric"' in analysis.record.read_text("report.html")


@pytest.mark.parametrize(("name", "at_fault"), [("fabric-spine-black-hole-connectivity", []), ("fabric-routed-uplink-gray", ["compute3"])])
def test_the_report_blames_a_host_for_a_bad_path_only_if_it_is_its_own(name: str, at_fault: list[str], tmp_path: Path) -> None:
    analysis = analysis_of(name, tmp_path)
    assert [host for host, state in host_states(analysis.diagnosis).items() if state == "cause"] == at_fault

    assert analysis.write_reports() == []
    diagram = analysis.record.read_text("report.html").partition('class="diagram"')[2].partition("Who is affected")[0]
    assert "at fault" not in diagram


def test_a_large_fabric_is_drawn_with_the_faulty_uplink_and_only_a_few_racks() -> None:
    racks = [f"rack{number}" for number in range(75, 0, -1)]  # the first is that of the faulty host
    drawing = draw_fabric("uplink", ["c1", "eth3", ""], racks, known_spines=[])
    assert [box.name for box in drawing.boxes] == ["routers", "rack73", "rack74", "rack75", "72 other racks", "c1"]
    assert [(cable.upper.name, cable.lower.caption) for cable in drawing.cables if cable.is_faulty] == [("rack75", "uplink eth3")]
