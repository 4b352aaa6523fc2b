"""Test that the diagram of a cause shows what its findings show, and no more."""

from __future__ import annotations

from typing import NamedTuple

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.inputs import DiagnosisInput, HostSummary
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report import pictures
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.cause_diagram import Diagram, DiagramBuilder, Part
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.html import html

from tests.support.reports.report_cases import broken_fleet, finding, symptoms

# c0 to c99 are in rack0, c100 to c199 in rack1, and the rest in rack2.
LABELS = {f"c{number}": {"rack": f"rack{number // 100}", "role": "compute"} for number in range(300)}


def lost_ping(host: str, peer: str):
    return finding("underlay.ping.peer", host, kind="pair", peer=peer)


def diagram_of(roots, effects=(), group="", probes=(), labels=LABELS) -> Diagram:
    """Draw a cause with these findings and symptoms. By default the fleet has the hosts c0 to c299, and the last does not respond."""
    cause = Cause("title", tuple(roots), symptoms(effects, roots[0].check), group=group)
    result = diagnosis(DiagnosisInput(hosts=[HostSummary("c299", (), "not_reached")], findings=[*roots, *effects], causes=[cause]))
    return DiagramBuilder(result, result["causes"][0], labels, pictures.draw(result, probes, labels)).build()


class Arrow(NamedTuple):
    """A link that is drawn between two boxes."""

    box: str
    direction: str
    other_box: str
    state: str
    caption: str = ""


def arrows_of(diagram: Diagram) -> list[Arrow]:
    return [Arrow(site.box.name, link.direction, link.end.name, link.state, link.caption) for site in diagram.sites for link in site.links]


def test_a_faulty_host_is_linked_only_to_the_peers_that_lost_it_and_the_rest_is_one_box():
    disabled_link = finding("underlay.link.admin_up", "c1", kind="link", name="eth1")
    diagram = diagram_of([disabled_link], effects=[lost_ping("c2", "c1"), lost_ping("c3", "c1")])
    assert diagram.sites[0].box.parts == [Part("eth1", "disabled", "fault")]
    assert arrows_of(diagram) == [Arrow("c1", "inward", "2 hosts in rack0", state="effect", caption="2 paths")]
    [rest] = diagram.others
    assert (rest.name, rest.caption, rest.state) == ("297 other hosts", "1 not fully checked", "neutral")


def test_a_symptom_on_another_host_gets_a_box_but_no_link():
    diagram = diagram_of([finding("agent.process.midolman", "c1")], effects=[finding("site.check", "c2")])
    assert arrows_of(diagram) == []
    assert diagram.others[0].name == "c2"
    assert diagram.others[0].parts == [Part("", "site.check", "effect")]


@pytest.mark.parametrize(
    ("lost_pings", "blamed", "state_of_first_box", "arrows"),
    [
        ([("c1", "c2")], "", "neutral", [Arrow("c1", "outward", "c2", "fault")]),
        ([("c1", "c2"), ("c2", "c1")], "between c1 and c2", "neutral", [Arrow("c1", "mixed", "c2", "fault")]),
        ([("c1", "c2"), ("c101", "c2")], "c2", "fault", [Arrow("c2", "inward", "2 hosts", "fault", "2 paths")]),
        ([("c1", "c2"), ("c3", "c4")], "", "neutral", [Arrow("c1", "outward", "c2", "fault"), Arrow("c3", "outward", "c4", "fault")]),
        (
            [("c1", "c101"), ("c2", "c102")],
            "between rack1 and the rest",
            "neutral",
            [Arrow("2 hosts in rack1", "inward", "2 hosts in rack0", "fault", "2 paths")],
        ),
    ],
    ids=["one direction", "both directions", "one host", "two unrelated pairs", "one rack"],
)
def test_the_end_of_a_failed_path_is_drawn_as_faulty_only_if_the_cause_blames_that_host(lost_pings, blamed, state_of_first_box, arrows):
    diagram = diagram_of([lost_ping(host, peer) for host, peer in lost_pings], group=blamed)
    assert diagram.sites[0].box.state == state_of_first_box
    assert arrows_of(diagram) == arrows


def test_a_warning_does_not_get_the_caption_of_the_same_check_s_failure():
    diagram = diagram_of([finding("meta.host.answered", "c1", "fail")], effects=[finding("meta.host.answered", "c2", "warn")])
    assert diagram.sites[0].box.parts[0].text == "no response"
    assert diagram.others[0].parts[0].text == "incomplete collections"


def test_a_faulty_host_is_not_drawn_again_among_its_peers():
    duplicate_address = [finding("underlay.addr.unique", host) for host in ("c1", "c2")]
    diagram = diagram_of(duplicate_address, effects=[lost_ping("c1", "c2"), lost_ping("c1", "c3")])
    assert arrows_of(diagram) == [Arrow("2 hosts in rack0", "outward", "c3", state="effect", caption="1 path")]


def test_ten_checks_that_fail_on_300_hosts_are_one_box_that_shows_three_of_them():
    failures = [finding(f"site.check{number % 10}", host, name=f"tap{number}") for number, host in enumerate(LABELS)]
    [site] = diagram_of(failures).sites
    assert site.box.name == "300 hosts"
    assert len(site.box.parts) == 3
    assert site.box.omitted == 7
    assert site.box.parts[0] == Part("tap0 and 29 more", "site.check0 (30 hosts)", "fault")


def test_neither_a_faulty_nor_an_unchecked_server_looks_healthy():
    """The server zk2 serves but has a full disk, and nothing is known about zk3."""
    labels = {host: {"role": "zookeeper"} for host in ("zk1", "zk2", "zk3")}
    probes = [finding("zookeeper.mode", host, "pass") for host in ("zk1", "zk2")]
    servers = diagram_of([finding("zookeeper.disk", "zk2")], probes=probes, labels=labels).clusters["zookeeper"]
    assert [(server.name, server.status) for server in servers] == [("zk2", "fail"), ("zk3", "unknown"), ("zk1", "pass")]


def test_a_faulty_gateway_is_linked_to_its_bgp_peer_and_other_gateways_sessions_are_listed_apart():
    values = {"session.state": "established"}
    probes = [finding("bgp.session", f"c{number}", "pass", kind="peer", name=f"192.0.2.{number}", values=values) for number in (1, 2)]
    diagram = diagram_of([finding("bgp.routes.advertised", "c1")], probes=probes)
    assert arrows_of(diagram) == [Arrow("c1", "mixed", "192.0.2.1", state="neutral", caption="established")]
    assert [session.name for session in diagram.clusters["bgp"]] == ["c2 to 192.0.2.2"]


def test_the_diagram_of_a_possible_cause_has_another_style_and_caption():
    result = diagnosis(broken_fleet())
    result["causes"][1]["certainty"] = "possible"
    _head, certain, possible = html(result).split("<figure ")
    assert certain.startswith('class="diagram"') and "Where it is" in certain
    assert possible.startswith('class="diagram possible"') and "Where it may be" in possible
