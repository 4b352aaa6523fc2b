# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Beside each harmless set-up of a routed underlay, the real fault is still found (fabric/NOTES.md)."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import fleet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.fabric_drawing import draw_fabric
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.edits import Edit, replaced, rewritten
from tests.support.records import record_with

RACK3 = ("compute5", "compute6")
NEXTHOP_OBJECTS = """### nexthops
id 42 via fe80::d452:b8ff:fe46:1711 dev eth3 scope link proto zebra
id 55 via fe80::9445:f2ff:fe10:de08 dev eth1 scope link proto zebra
id 60 group 42/55,2 proto zebra
"""


def analysis_of(name: str, directory: Path, *edits: Edit) -> Analysis:
    return Analysis(record_with(directory, list(edits), name=f"fabric-{name}"))


def causes(analysis: Analysis) -> list[str]:
    return [cause["description"] for cause in analysis.diagnosis["causes"]]


def test_pings_are_as_large_as_the_vms_tunnel_packets(tmp_path: Path) -> None:
    facts = analysis_of("spines-mtu-1600", tmp_path).facts
    assert fleet.plan_whole(facts.hosts, facts.topology)["compute1"]["tunnel_payload"] == str(1500 + 50 - 28)


def test_a_spine_that_is_too_narrow_for_the_vms_is_a_cause(tmp_path: Path) -> None:
    narrower = replaced("compute1", "underlay.ping_full_size", r"\b1600\b", "1500")
    [cause] = causes(analysis_of("spines-mtu-1600", tmp_path, narrower))
    assert cause.endswith("limited to 1500 bytes (and 4 more); tunnels need 1550")


def test_both_hosts_are_to_probe_if_only_their_full_size_pings_were_lost(tmp_path: Path) -> None:
    plan = analysis_of("probed-link-fragments", tmp_path).facts.fleet_facts["path_probe_plan"]
    assert plan["compute3"].address in plan["compute6"].peers
    assert plan["compute6"].address in plan["compute3"].peers


def test_a_narrow_uplink_is_a_cause_although_the_probes_get_through_in_fragments(tmp_path: Path) -> None:
    narrow = replaced("compute3", "underlay.ip_link", r"( eth1@.* mtu) 9000", r"\1 1500")
    assert any("eth1 has MTU 1500" in cause for cause in causes(analysis_of("probed-link-fragments", tmp_path, narrow)))


@pytest.mark.parametrize("link", ["eth1", "eth3"])
def test_each_uplink_needs_room(link: str, tmp_path: Path) -> None:
    narrow = replaced("compute1", "underlay.ip_link", rf"( {link}@.* mtu) 9000", r"\1 1500")
    assert any(f"{link} has MTU 1500" in cause for cause in causes(analysis_of("routed-healthy", tmp_path, narrow)))


def test_with_the_address_on_lo_dhcp_ignores_the_uplinks(tmp_path: Path) -> None:
    narrow = replaced("compute1", "underlay.ip_link", r"( eth[13]@.* mtu) 9000", r"\1 1500")
    offer, *_others = analysis_of("routed-healthy", tmp_path, narrow).facts.fleet_facts["announced_mtus"]
    assert (offer.told, offer.room) == (1500, 1450)


def test_a_lost_uplink_is_a_warning(tmp_path: Path) -> None:
    withdrawn = replaced("compute1", "underlay.ip_route", r"\tnexthop .* dev eth3 .*\n", "")
    diagnosis = analysis_of("routed-healthy", tmp_path, withdrawn).diagnosis
    [message] = (finding["message"] for group in diagnosis["warnings"] for finding in group["findings"])
    assert message.startswith("tunnels leave only through eth1")
    assert not diagnosis["causes"]


def test_nexthop_objects_show_the_uplinks(tmp_path: Path) -> None:
    listed = rewritten("compute1", "underlay.ip_route", lambda text: text + NEXTHOP_OBJECTS)
    with_objects, without, *_others = analysis_of("routed-nexthop-objects-only", tmp_path, listed).facts.fleet_facts["tunnel_endpoints"]
    assert (with_objects.uplinks, with_objects.mtu) == (["eth1", "eth3"], 9000)
    assert (without.uplinks, without.mtu) == ([], None)


def test_the_agents_bgpd_is_believed_beside_the_hosts_own(tmp_path: Path) -> None:
    down = [replaced(host, "bgp.summary", r"(?m)^(203\.0\.113\.2 .* \d\d:\d\d:\d\d) +\d+", r"\1 Active") for host in ("gw1", "gw2")]
    assert any("203.0.113.2" in cause for cause in causes(analysis_of("routed-healthy", tmp_path, *down)))


def with_less_received(share: float, hosts: list[str]) -> list[Edit]:
    """Return edits by which these hosts have always received only a share of their tunnel bytes."""
    totals = re.compile(r"(?m)^(\S+ from \d+ \d+) (\d+)")

    def scaled(text: str) -> str:
        return totals.sub(lambda match: f"{match[1]} {int(int(match[2]) * share)}", text)

    return [rewritten(host, "overlay.datapath", scaled) for host in hosts]


def test_tunnels_that_lose_30_percent_are_not_seen_working(tmp_path: Path) -> None:
    diagnosis = analysis_of("icmp-dropped", tmp_path, *with_less_received(0.7, ["compute3"])).diagnosis
    assert {function["name"]: function["state"] for function in diagnosis["functions"]}["tunnels"] != "seen_working"


def test_lost_pings_count_where_the_tunnels_lose_too(tmp_path: Path) -> None:
    computes = [f"compute{number}" for number in range(1, 7)]
    assert causes(analysis_of("icmp-limited", tmp_path, *with_less_received(0.3, computes)))


def test_a_lost_route_affects_the_vms_of_both_racks(tmp_path: Path) -> None:
    _quorum, route = analysis_of("leaf-loses-route", tmp_path).diagnosis["causes"]
    assert {vm["host"] for vm in route["impact"]["vms"]} == {"compute3", "compute4", "compute5", "compute6"}


@pytest.mark.parametrize("name", ["routed-uplink-gray", "spine-black-hole-connectivity"])
def test_a_bad_path_and_the_sessions_across_it_are_one_cause(name: str, tmp_path: Path) -> None:
    [cause] = causes(analysis_of(name, tmp_path))
    assert cause.startswith("one of several paths")


def test_a_lossy_path_to_a_server_is_found_beside_a_limit_on_icmp_elsewhere(tmp_path: Path) -> None:
    statistics = r"(?s)(172.16.3.13 ping statistics.*?)20 received, 0%"
    lossy = [replaced(host, "underlay.ping_servers", statistics, r"\g<1>8 received, 60%") for host in RACK3]
    assert any("172.16.3.13" in cause for cause in causes(analysis_of("icmp-dropped", tmp_path, *lossy)))


@pytest.mark.parametrize(
    ("name", "boxes", "cables"),
    [("small-mtu", [], [("10.255.0.4", "rack3")]), ("lost-route", ["rack2", "rack3"], []), ("lag-member", ["rack1"], [])],
)
def test_the_drawing_marks_the_fault(name: str, boxes: list[str], cables: list[tuple[str, str]], tmp_path: Path) -> None:
    analysis = analysis_of(f"probed-{name}", tmp_path)
    [cause] = analysis.diagnosis["causes"]
    values = cause["findings"][0]["values"]
    drawing = draw_fabric(values["part"], values["place"], values["racks"], values["spines"])
    assert [box.name for box in drawing.boxes if box.is_faulty] == boxes
    assert [(cable.upper.name, cable.lower.name) for cable in drawing.cables if cable.is_faulty] == cables
    assert not analysis.write_reports()
    assert '<svg class="fabric"' in (analysis.record.path / "report.html").read_text("utf-8")


def test_a_large_fabric_is_drawn_with_the_faulty_uplink_and_a_few_racks() -> None:
    racks = [f"rack{number}" for number in range(75, 0, -1)]
    drawing = draw_fabric("uplink", ["c1", "eth3", ""], racks, known_spines=[])
    assert [box.name for box in drawing.boxes] == ["routers", "rack73", "rack74", "rack75", "72 other racks", "c1"]
    assert [(cable.upper.name, cable.lower.caption) for cable in drawing.cables if cable.is_faulty] == [("rack75", "uplink eth3")]
