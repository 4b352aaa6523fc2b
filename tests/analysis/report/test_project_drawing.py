# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the contents of a project's drawing."""

from __future__ import annotations

import re
from itertools import pairwise

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import COLLECTION
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.check_details import CheckDetails
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.affected_projects import affected_projects
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.pages import render
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.project_drawing import Drawing, Drawings, Mark, Node
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Bridge, Port, Router, Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.running_vms import RunningVms
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.clouds.known_clouds import CLOUDS
from tests.support.clouds.recorded_cloud import uuid
from tests.support.scenarios import schema

pytestmark = pytest.mark.representative

WEB1 = uuid("port:web1")


def outline(node: Node) -> str:
    """Return a tree as text, with each node's ports and children in brackets."""
    below = ", ".join(map(outline, (*node.ports, *node.children)))
    name = "balancer" if node.kind == "balancer" else node.name
    return f"{name} ({below})" if below else name


def page_of(drawing: Drawing, *chosen: str) -> str:
    """Return the HTML of locate's page with this drawing, in which these ports are chosen."""
    return render(
        COLLECTION / "plugins/plugin_utils/_controller/playbooks/locate/page.html.j2",
        CheckDetails(),
        title="title",
        date="",
        action="verdict",
        status="pass",
        reasons=[],
        sections=[],
        drawing=drawing,
        excerpt=None,
        chosen=chosen,
    )


def test_a_project_is_drawn_with_its_egress_path_and_without_its_neighbours():
    """web1's project owns the router r-alpha and all below it. Its egress path is the shared network public and the router edge."""
    topology = CLOUDS["5.6.0"]()
    drawing = Drawings(topology, {}).draw_project(topology.ports[WEB1].project)
    [tree] = drawing.trees
    assert outline(tree) == "edge (public (r-alpha (alpha-db (db1), alpha-web (tool1, vpn1, web1, web2, web-vip, balancer))))"
    assert [node.name for node in drawing.nodes() if node.is_foreign] == ["edge", "public"]
    assert {node.name: node.floating for node in drawing.nodes() if node.floating} == {"web1": ["203.0.113.21"], "db1": ["203.0.113.22"]}
    assert "balances 10.0.1.50:80 to 10.0.1.11:80, 10.0.1.12:80" in page_of(drawing)
    assert "Only a part" not in page_of(drawing)


@pytest.mark.parametrize("name", CLOUDS)
def test_each_device_and_running_vm_belongs_to_one_drawing(name):
    topology = CLOUDS[name]()
    cloud = Drawings(topology, {})
    drawn = [node.id for project in cloud.projects() for node in cloud.draw_project(project).nodes() if not node.is_foreign]
    assert len(drawn) == len(set(drawn))
    assert {*topology.routers, *topology.bridges, *RunningVms(topology).by_port} <= set(drawn)


def test_a_crashed_vm_is_marked_as_failed_and_an_inactive_port_only_as_off():
    topology = CLOUDS["5.6.0"]()
    topology.ports[uuid("port:db1")].active = False
    drawing = Drawings(topology, {topology.ports[WEB1].server: "crashed"}).draw_project(topology.ports[WEB1].project)
    marks = {node.name: node.marks for node in drawing.nodes() if node.marks}
    assert marks == {"web1": [Mark("fail", "crashed")], "db1": [Mark("off", "port inactive")]}


def test_a_long_list_is_folded_but_not_what_is_chosen_or_broken():
    """Of 80 ports, 20 are shown. They include the broken p70 and the chosen p60."""
    topology = Topology(is_partial_read=True)
    topology.bridges.fill([Bridge("net")])
    topology.ports.fill(Port(f"p{number}", "bridge", "net", host_id="host", interface=f"tap{number}") for number in range(80))
    topology.link()
    shown, folded = page_of(Drawings(topology, {"p70": "lost"}).draw_project(None), "p60").split("<summary>and 60 more</summary>")
    assert "tap60" in shown and "tap70" in shown
    assert folded.count("<li>") == 60
    assert "Only a part of the topology was read" in shown


def test_a_long_ring_of_routers_is_drawn_in_pieces():
    topology = Topology()
    routers = [f"r{number}" for number in range(300)]
    topology.routers.fill(map(Router, routers))
    links = [ends for pair in pairwise([*routers, "r0"]) for ends in (pair, pair[::-1])]
    topology.ports.fill(Port(f"{near}-{far}", "router", near, peer_id=f"{far}-{near}") for near, far in links)
    topology.link()
    drawing = Drawings(topology, {}).draw_project(None)
    assert len(drawing.trees) > 1
    assert page_of(drawing).count("link to r") == len(links)


def marks_in(html: str) -> dict[str, tuple[str, str]]:
    """Return the style and text of the mark on each marked object of the drawings, by the object's name."""
    marks = re.findall(r'<b>([^<]+)</b>(?: <span[^<]+</span>)* <span class="mark-(\w+)">([^<]+)', html)
    return {name: (style, text) for name, style, text in marks}


def test_the_report_marks_the_faulty_router_and_its_vms_in_the_diagram_and_in_each_affected_project(tmp_path):
    """The edge router's default route is wrong, which affects three projects."""
    record = schema.in_file("topology")["default-route-for-other-sources"].base.write_record(tmp_path / "record")
    assert Analysis(record).write_reports() == []
    diagram_of_cause, projects = record.read_text("report.html").split("</figure>")
    assert diagram_of_cause.count('class="drawing"') == 1
    assert projects.count('class="drawing"') == 3
    for marks in (marks_in(diagram_of_cause), marks_in(projects)):
        assert marks["edge"] == ("fail", "cause 1")
        assert marks["web1"] == ("affected", "affected by cause 1")


def test_an_excerpt_has_at_most_four_of_the_chosen_ports_and_the_devices_above_them():
    topology = CLOUDS["5.6.0"]()
    drawing = Drawings(topology, {}).draw_project(topology.ports[WEB1].project)
    assert outline(*drawing.excerpt(["elsewhere", WEB1]).trees) == "edge (public (r-alpha (alpha-web (web1))))"
    assert sum(len(node.ports) for node in drawing.excerpt(list(topology.ports)).nodes()) == 4


def test_a_router_is_marked_for_its_route_and_for_its_rule():
    """Routes and rules are not drawn. Cause 1 is about a route of r-alpha, cause 2 about one of its rules, and both affect web1."""
    topology = CLOUDS["5.6.0"]()
    router = topology.routers[uuid("router:r-alpha")]
    impact = {"losses": [{"ports": [WEB1]}]}
    causes = [
        {
            "number": number,
            "certainty": "inferred",
            "impact": impact,
            "findings": [{"subject": {"kind": "object", "host": "", "key": part.id}}],
        }
        for number, part in enumerate((router.routes.known[0], topology.rules_of(router.in_filter).known[0]), 1)
    ]
    [drawing] = affected_projects(topology, causes).drawings
    marks = {node.name: node.marks[0].text for node in drawing.nodes() if node.marks}
    assert marks == {"r-alpha": "cause 1 and cause 2", "web1": "affected by cause 1 and affected by cause 2"}


def test_the_report_counts_the_projects_that_it_has_no_room_for():
    """Of 26 affected projects, one is too large to draw, and only 20 of the others are drawn."""
    topology = Topology()
    projects = ["huge"] * 5000 + [f"small{number}" for number in range(25)]
    topology.ports.fill(Port(str(number), "bridge", "net", project=project) for number, project in enumerate(projects))
    topology.link()
    affected = affected_projects(topology, [{"number": 1, "impact": {"losses": [{"ports": topology.ports}]}, "findings": []}])
    assert len(affected.drawings) == 20
    assert affected.undrawn == 6
    assert affected.drawings[0].project == "small0"
