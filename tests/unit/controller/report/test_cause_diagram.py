"""Test that the diagram of a cause shows what its findings show, and no more."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import DiagnosisInput, HostSummary, diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report import pictures
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.cause_diagram import Diagram, DiagramBuilder, Part
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.html import html

from tests.support.reports.report_cases import broken_fleet, finding, symptoms

LABELS = {f"c{number}": {"rack": f"rack{number // 100}", "role": "compute"} for number in range(300)}


def ping(host: str, peer: str):
    return finding("underlay.ping.peer", host, kind="pair", peer=peer)


def diagram_of(roots, effects=(), group="", probes=(), labels=None) -> Diagram:
    labels = labels or LABELS
    cause = Cause("title", tuple(roots), symptoms(effects, roots[0].check), group=group)
    result = diagnosis(DiagnosisInput(hosts=[HostSummary("c299", (), "not_reached")], findings=[*roots, *effects], causes=[cause]))
    return DiagramBuilder(result, result["causes"][0], labels, pictures.draw(result, probes, labels)).build()


def links_of(diagram: Diagram) -> list[tuple]:
    return [(site.box.name, link.state, link.direction, link.end.name, link.caption) for site in diagram.sites for link in site.links]


def test_a_fault_on_a_host_has_only_the_links_that_failed():
    diagram = diagram_of([finding("underlay.link.admin_up", "c1", kind="link", name="eth1")], [ping("c2", "c1"), ping("c3", "c1")])
    assert diagram.sites[0].box.parts == [Part("eth1", "disabled", "fault")]
    assert links_of(diagram) == [("c1", "effect", "inward", "2 hosts in rack0", "2 paths")]
    assert [(box.name, box.caption, box.state) for box in diagram.others] == [("297 other hosts", "1 not fully checked", "neutral")]


def test_a_symptom_on_another_host_is_not_a_link():
    diagram = diagram_of([finding("agent.process.midolman", "c1")], [finding("site.check", "c2")])
    assert links_of(diagram) == []
    assert (diagram.others[0].name, diagram.others[0].parts) == ("c2", [Part("", "site.check", "effect")])


@pytest.mark.parametrize(
    ("pairs", "group", "state", "links"),
    [
        ("c1-c2", "", "neutral", [("c1", "fault", "outward", "c2", "")]),
        ("c1-c2 c2-c1", "between c1 and c2", "neutral", [("c1", "fault", "mixed", "c2", "")]),
        ("c1-c2 c101-c2", "c2", "fault", [("c2", "fault", "inward", "2 hosts", "2 paths")]),
        ("c1-c2 c3-c4", "", "neutral", [("c1", "fault", "outward", "c2", ""), ("c3", "fault", "outward", "c4", "")]),
        (
            "c1-c101 c2-c102",
            "between rack1 and the rest",
            "neutral",
            [("2 hosts in rack1", "fault", "inward", "2 hosts in rack0", "2 paths")],
        ),
    ],
)
def test_a_failed_path_blames_an_end_only_if_the_cause_does(pairs, group, state, links):
    diagram = diagram_of([ping(*pair.split("-")) for pair in pairs.split()], group=group)
    assert (diagram.sites[0].box.state, links_of(diagram)) == (state, links)


def test_a_warning_does_not_get_the_caption_of_a_failure():
    diagram = diagram_of([finding("meta.host.answered", "c1")], [finding("meta.host.answered", "c2", "warn")])
    assert [box.parts[0].text for box in (diagram.sites[0].box, diagram.others[0])] == ["no response", "incomplete collections"]


def test_a_faulty_host_is_not_drawn_again_among_its_peers():
    diagram = diagram_of([finding("underlay.addr.unique", host) for host in ("c1", "c2")], [ping("c1", "c2"), ping("c1", "c3")])
    assert links_of(diagram) == [("2 hosts in rack0", "effect", "outward", "c3", "1 path")]


def test_a_diagram_does_not_grow_with_the_fleet():
    [site] = diagram_of([finding(f"site.check{number % 10}", host, name=f"tap{number}") for number, host in enumerate(LABELS)]).sites
    assert (site.box.name, len(site.box.parts), site.box.omitted) == ("300 hosts", 3, 7)
    assert site.box.parts[0] == Part("tap0 and 29 more", "site.check0 (30 hosts)", "fault")


def test_neither_a_faulty_nor_an_unchecked_server_looks_healthy():
    labels = {host: {"role": "zookeeper"} for host in ("zk1", "zk2", "zk3")}
    probes = [finding("zookeeper.mode", host, "pass") for host in ("zk1", "zk2")]
    servers = diagram_of([finding("zookeeper.disk", "zk2")], probes=probes, labels=labels).clusters["zookeeper"]
    assert [(server.name, server.status) for server in servers] == [("zk2", "fail"), ("zk3", "unknown"), ("zk1", "pass")]


def test_a_gateway_is_drawn_with_its_own_peers():
    values = {"session.state": "established"}
    probes = [finding("bgp.session", f"c{number}", "pass", kind="peer", name=f"192.0.2.{number}", values=values) for number in (1, 2)]
    diagram = diagram_of([finding("bgp.routes.advertised", "c1")], probes=probes)
    assert links_of(diagram) == [("c1", "neutral", "mixed", "192.0.2.1", "established")]
    assert [session.name for session in diagram.clusters["bgp"]] == ["c2 to 192.0.2.2"]


def test_a_possible_cause_looks_different():
    result = diagnosis(broken_fleet())
    result["causes"][1]["certainty"] = "possible"
    _head, certain, possible = html(result).split("<figure ")
    assert certain.startswith('class="diagram"') and "Where it is" in certain
    assert possible.startswith('class="diagram possible"') and "Where it may be" in possible
