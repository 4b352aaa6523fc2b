# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test how a run with only NSDB reports changes and partly unreadable trees. The trees are real, with edits."""

from __future__ import annotations

import base64
import time

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import PING
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.html import html
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.markdown import markdown
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.screen import screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import traceroute
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain import changes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.endpoints.resolve import resolve_endpoint
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.expected import Traffic, build_question
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from formats import nsdb

from tests.support.clouds import recorded_nsdb
from tests.support.clouds.recorded_nsdb import MODELS, in_protobuf
from tests.support.records import unpack

BY_HAND = "12 min ago, through MidoNet's API and not by Neutron"


def old_tree(version: str) -> dict:
    """Return a recorded NSDB tree with every node last modified three days ago."""
    tree = recorded_nsdb.recording(f"{version}-agents")["tree"]
    return {path: {**node, "mtime": int(time.time() - 3 * 86400) * 1000} for path, node in tree.items()}


def edit(tree: dict, path: str, old: str, new: str) -> None:
    """Replace text in a node as if MidoNet's own API had changed it 12 minutes ago."""
    node = tree[path]
    assert old in node["text"]
    node.update(text=node["text"].replace(old, new), version=node["version"] + 1, mtime=int(time.time() - 12 * 60) * 1000)
    if path.startswith(MODELS):
        history = tree[path.replace("/models/", "/objects/")]
        history["base64"] = base64.b64encode(base64.b64decode(history["base64"]) + nsdb.provenance(nsdb.BY_API)).decode()


def ping(tree: dict, source: str, destination: str) -> traceroute.Answer:
    topology = recorded_nsdb.topology_of(tree)
    ends = (resolve_endpoint(topology, name) for name in (source, destination))
    return traceroute.ask(topology, build_question(topology, *ends, Traffic(PING)))


def diagnose(output: Output, path, *others: Output) -> dict:
    record = Record.create(path, {"kind": "troubleshoot", "roles": ["topology"], "hosts": {"nsdb1": {"groups": ["api"]}}})
    record.write_host_output("nsdb1", ["api"], 1, "complete", "", [*recorded_nsdb.redacted(output), *others], generation="v5")
    return Analysis(record).diagnosis


def group_rule(tree: dict):
    """Return the security group rule that lets pings reach web1 from outside."""
    steps = ping(tree, "external", "203.0.113.21").round_trip.request.steps
    return [step.rule for step in steps if step.rule and step.rule.condition.protocol == 1 and step.rule.type == "accept"][-1]


def test_the_deciding_rule_has_its_time_and_writer():
    tree = old_tree("5.6.0")
    edit(tree, f"{MODELS}/Rule/{group_rule(tree).id}", "action: ACCEPT", "action: DROP")
    assert ping(tree, "external", "203.0.113.21").summary.endswith(f"; the rule last changed {BY_HAND}")


def test_2015_06_tells_no_writer():
    tree = old_tree("2015.06")
    edit(tree, f"/midonet/v1/rules/{group_rule(tree).id}", '"ACCEPT"', '"DROP"')
    assert ping(tree, "external", "203.0.113.21").summary.endswith("; the rule last changed 12 min ago")


def test_nsdb_has_the_targets_that_the_api_of_2015_06_hides():
    assert ping(old_tree("2015.06"), "external", "203.0.113.21").verdict is traceroute.Reachability.REACHES


def test_a_chain_that_lost_a_rule_is_named_with_its_last_change(tmp_path):
    tree = old_tree("5.6.0")
    rule = group_rule(tree)
    del tree[f"{MODELS}/Rule/{rule.id}"]
    edit(tree, f"{MODELS}/Chain/{rule.chain_id}", f"rule_ids {in_protobuf(rule.id)}", "")
    diagnosis = diagnose(recorded_nsdb.output_of(tree), tmp_path)
    [cause], [change] = diagnosis["causes"], diagnosis["changes"]
    assert change["text"] == f"the ingress chain of security group {change['name']} last changed {BY_HAND}"
    assert rule.id in cause["description"] and change["text"] in cause["description"]
    assert " ".join(screen(diagnosis).split()).count(change["text"]) == 1
    assert all("Changed in the topology in the last hour" in render(diagnosis) for render in (markdown, html))


@pytest.mark.parametrize(("name", "shown"), [("cloud-path-mtu-1400", set()), ("cloud-wrong-half-announced", {"edge"})])
def test_the_screen_shows_only_the_changes_that_touch_a_cause(name, shown, tmp_path):
    diagnosis = Analysis.open(unpack(name, tmp_path)).diagnosis
    on_screen = " ".join(screen(diagnosis).split())
    assert {change["name"] for change in diagnosis["changes"] if change["text"] in on_screen} == shown
    assert "perhaps by a connectivity test" in markdown(diagnosis)


@pytest.mark.parametrize("name", ["5.6.0-every-kind", "2015.06-every-kind"])
def test_the_dozen_objects_of_a_port_are_one_change(name):
    topology = recorded_nsdb.topology_of(recorded_nsdb.recording(name)["tree"])
    written = changes.recent(topology, 10**10)
    assert len(written) < len(topology.changes) / 3
    assert "object" not in {change.owner.kind for change in written}


def test_a_whole_tree_leaves_no_gap(tmp_path):
    diagnosis = diagnose(recorded_nsdb.output_of(old_tree("5.6.0")), tmp_path)
    assert (diagnosis["verdict"]["not_checked"], diagnosis["causes"], diagnosis["changes"]) == ([], [], [])


@pytest.mark.sweep
@pytest.mark.parametrize("kind", ["Rule", "Chain", "Route", "Port", "Network", "Router", "IPAddrGroup", "Dhcp", "Host", "NeutronPort"])
def test_a_malformed_node_is_the_only_thing_that_is_blamed(kind, tmp_path):
    tree = old_tree("5.6.0")
    path = next(path for path in tree if path.startswith(f"{MODELS}/{kind}/"))
    tree[path]["text"] = "id {\n"
    diagnosis = diagnose(recorded_nsdb.output_of(tree), tmp_path)
    [named] = diagnosis["causes"]
    assert f"{path.rpartition('/')[2]} in NSDB is cut or malformed" in named["description"]
    gaps = diagnosis["verdict"]["not_checked"]
    assert len(gaps) <= 1 and all(" 1 of " in gap["text"] and "topology.nodes" in gap["fix"] for gap in gaps)


def test_a_route_that_is_cut_between_two_fields_is_malformed(tmp_path):
    tree = old_tree("5.6.0")
    path = next(path for path in tree if path.startswith(f"{MODELS}/Route/"))
    tree[path]["text"] = tree[path]["text"].partition("dst_subnet")[0]
    [cause] = diagnose(recorded_nsdb.output_of(tree), tmp_path)["causes"]
    assert f"Route {path.rpartition('/')[2]} in NSDB is cut or malformed" in cause["description"]


@pytest.mark.parametrize(
    ("kind", "name", "says"),
    [
        ("IPAddrGroup", "web", "list of the members of security group web is gone"),
        ("Network", "net2", "network net2 is gone from NSDB"),
        ("Router", "r-alpha", "router r-alpha is gone from NSDB"),
    ],
)
def test_an_object_that_is_gone_while_others_refer_to_it_is_the_cause(kind, name, says, tmp_path):
    tree = old_tree("5.6.0")
    topology = recorded_nsdb.topology_of(tree)
    named = (*topology.bridges.all(), *topology.routers.all(), *topology.neutron.security_groups.all())
    del tree[next(f"{MODELS}/{kind}/{listed.id}" for listed in named if listed.name == name)]
    [cause] = diagnose(recorded_nsdb.output_of(tree), tmp_path)["causes"]
    assert says in cause["description"] and "changed" not in cause["description"]


def test_a_lost_route_has_the_change_of_its_port_and_not_a_later_one_of_the_router(tmp_path):
    tree = old_tree("5.6.0")
    topology = recorded_nsdb.topology_of(tree)
    route = next(route for route in topology.routes.all() if route.type == "normal" and route.destination.startswith("10.0.1."))
    del tree[f"{MODELS}/Route/{route.id}"]
    edit(tree, f"{MODELS}/Port/{route.port_id}", f"route_ids {in_protobuf(route.id)}", "")
    for later in (f"Router/{route.router_id}", f"Chain/{topology.routers[route.router_id].in_filters[-1]}"):
        tree[f"{MODELS}/{later}"]["mtime"] = int(time.time()) * 1000
    [cause] = diagnose(recorded_nsdb.output_of(tree), tmp_path)["causes"]
    assert cause["description"].endswith(f"; port 10.0.1.1 of router r-alpha last changed {BY_HAND}")


def test_a_chain_that_lists_a_lost_rule_is_a_cause(tmp_path):
    tree = old_tree("5.6.0")
    rule = group_rule(tree)
    del tree[f"{MODELS}/Rule/{rule.id}"]
    [cause] = diagnose(recorded_nsdb.output_of(tree), tmp_path)["causes"]
    assert f"lists {rule.id}, which does not exist" in cause["description"]


@pytest.mark.parametrize("share", [0.001, 0.1, 0.3, 0.5, 0.7])
def test_an_output_that_was_cut_gives_neither_healthy_nor_a_cause(share, tmp_path):
    whole = recorded_nsdb.output_of(old_tree("5.6.0")).stdout
    cut = Output("topology.nsdb", state="timeout", stdout=whole[: int(len(whole) * share)])
    diagnosis = diagnose(cut, tmp_path)
    assert (diagnosis["verdict"]["outcome"], diagnosis["causes"], diagnosis["tool_errors"]) == ("incomplete", [], [])


@pytest.mark.parametrize("of_api", [[], [Output("topology.rest", state="failed", exit_code=1, stdout="### login\nHTTP/1.1 503 No\n")]])
def test_an_ensemble_without_a_quorum_is_the_reason(of_api, tmp_path):
    with recorded_nsdb.served(old_tree("5.6.0"), mode="") as server:
        diagnosis = diagnose(recorded_nsdb.read(server), tmp_path, *of_api)
    assert (diagnosis["verdict"]["outcome"], diagnosis["causes"]) == ("incomplete", [])
    assert "without a quorum" in diagnosis["verdict"]["not_checked"][0]["text"]
