# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test how a run with only NSDB reports changes and partly unreadable trees. The trees are real, with edits."""

from __future__ import annotations

import base64
import time
from functools import cache

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ICMP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.html import html
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.markdown import markdown
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.screen import screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import traceroute
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain import changes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from formats import nsdb

from tests.support.clouds import partial_reads, real_neutron, recorded_cloud, recorded_nsdb
from tests.support.clouds.known_clouds import real_analysis
from tests.support.clouds.recorded_nsdb import MODELS, in_protobuf

BY_HAND = "12 min ago, through MidoNet's API and not by Neutron"
WEB1_FLOATING_IP = "203.0.113.21"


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


def snapshot_of(tree: dict) -> Output:
    """Run the NSDB reader on a tree, at the present time."""
    return partial_reads.output_of(tree, now_s=time.time())


def load(tree: dict) -> Topology:
    return recorded_cloud.from_outputs(recorded_nsdb.redacted(snapshot_of(tree)))


@cache
def unchanged(version: str) -> Topology:
    return load(old_tree(version))


def ping_web1_from_outside(topology: Topology) -> traceroute.Answer:
    return real_neutron.ask(topology, "external", WEB1_FLOATING_IP, "icmp")


def diagnose(output: Output, path, *others: Output) -> dict:
    """Diagnose a record that has only this snapshot, and any other outputs of the same host."""
    record = Record.create(path, {"kind": "troubleshoot", "roles": ["topology"], "hosts": {"nsdb1": {"groups": ["api"]}}})
    record.write_host_output("nsdb1", ["api"], 1, "complete", "", [*recorded_nsdb.redacted(output), *others], generation="v5")
    return Analysis(record).diagnosis


def screen_text(diagnosis: dict) -> str:
    """Render the screen without its line breaks."""
    return " ".join(screen(diagnosis).split())


def ping_rule(version: str):
    """Return the security group rule that lets pings reach web1 from outside."""
    steps = ping_web1_from_outside(unchanged(version)).round_trip.request.steps
    return [step.rule for step in steps if step.rule and step.rule.condition.protocol == ICMP and step.rule.type == "accept"][-1]


def test_a_trace_says_when_and_by_whom_the_dropping_rule_was_changed():
    tree = old_tree("5.6.0")
    edit(tree, f"{MODELS}/Rule/{ping_rule('5.6.0').id}", "action: ACCEPT", "action: DROP")
    assert ping_web1_from_outside(load(tree)).summary.endswith(f"; the rule last changed {BY_HAND}")


def test_on_2015_06_a_trace_says_only_when_the_dropping_rule_was_changed():
    tree = old_tree("2015.06")
    edit(tree, f"/midonet/v1/rules/{ping_rule('2015.06').id}", '"ACCEPT"', '"DROP"')
    assert ping_web1_from_outside(load(tree)).summary.endswith("; the rule last changed 12 min ago")


def test_nsdb_has_the_targets_that_the_api_of_2015_06_hides():
    """A trace to a floating IP needs the target of its DNAT rule. From the API, its verdict is unknown."""
    assert ping_web1_from_outside(unchanged("2015.06")).verdict is traceroute.Reachability.REACHES


def test_a_chain_that_lost_a_rule_is_named_with_its_last_change(tmp_path):
    tree = old_tree("5.6.0")
    rule = ping_rule("5.6.0")
    del tree[f"{MODELS}/Rule/{rule.id}"]
    edit(tree, f"{MODELS}/Chain/{rule.chain_id}", f"rule_ids {in_protobuf(rule.id)}", "")
    diagnosis = diagnose(snapshot_of(tree), tmp_path)
    [cause], [change] = diagnosis["causes"], diagnosis["changes"]
    assert change["text"] == f"the ingress chain of security group {change['name']} last changed {BY_HAND}"
    assert rule.id in cause["description"]
    assert change["text"] in cause["description"]
    assert screen_text(diagnosis).count(change["text"]) == 1
    assert "Changed in the topology in the last hour" in markdown(diagnosis)
    assert "Changed in the topology in the last hour" in html(diagnosis)


@pytest.mark.parametrize(("record", "shown"), [("cloud-path-mtu-1400", set()), ("cloud-wrong-half-announced", {"edge"})])
def test_the_screen_shows_only_the_changes_that_touch_a_cause(record, shown):
    """Both records have recent changes by a connectivity test, which only the full report lists.

    The cause of the first is in the underlay. In the second, the router edge was changed to announce the wrong network.
    """
    diagnosis = real_analysis(record).diagnosis
    on_screen = screen_text(diagnosis)
    assert {change["name"] for change in diagnosis["changes"] if change["text"] in on_screen} == shown
    assert "perhaps by a connectivity test" in markdown(diagnosis)


@pytest.mark.parametrize("name", ["5.6.0-every-kind", "2015.06-every-kind"])
def test_the_writes_to_single_nodes_are_grouped_by_the_object_that_owns_them(name):
    """A port, for example, has a dozen rules and chains. "object" is the kind of a node whose owner was not found."""
    topology = load(recorded_nsdb.recording(name)["tree"])
    since_ever_s = 10**10
    grouped = changes.recent(topology, since_ever_s)
    assert len(grouped) < len(topology.changes) / 3
    assert "object" not in {change.owner.kind for change in grouped}


def test_a_healthy_old_tree_has_no_gap_cause_or_recent_change(tmp_path):
    diagnosis = diagnose(snapshot_of(old_tree("5.6.0")), tmp_path)
    assert diagnosis["verdict"]["not_checked"] == []
    assert diagnosis["causes"] == []
    assert diagnosis["changes"] == []


@pytest.mark.parametrize("kind", ["Rule", "Chain", "Route", "Port", "Network", "Router", "IPAddrGroup", "Dhcp", "Host", "NeutronPort"])
def test_a_malformed_node_is_the_only_thing_that_is_blamed(kind, tmp_path):
    tree = old_tree("5.6.0")
    path = next(path for path in tree if path.startswith(f"{MODELS}/{kind}/"))
    tree[path]["text"] = "id {\n"
    diagnosis = diagnose(snapshot_of(tree), tmp_path)
    [cause] = diagnosis["causes"]
    assert f"{path.rpartition('/')[2]} in NSDB is cut or malformed" in cause["description"]
    gaps = diagnosis["verdict"]["not_checked"]
    assert len(gaps) <= 1
    for gap in gaps:  # a gap may only be about that one node
        assert " 1 of " in gap["text"]
        assert "topology.nodes" in gap["fix"]


def test_a_route_that_is_cut_between_two_fields_is_malformed(tmp_path):
    tree = old_tree("5.6.0")
    path = next(path for path in tree if path.startswith(f"{MODELS}/Route/"))
    tree[path]["text"] = tree[path]["text"].partition("dst_subnet")[0]
    [cause] = diagnose(snapshot_of(tree), tmp_path)["causes"]
    assert f"Route {path.rpartition('/')[2]} in NSDB is cut or malformed" in cause["description"]


@pytest.mark.parametrize(
    ("kind", "name", "phrase"),
    [
        ("IPAddrGroup", "web", "list of the members of security group web is gone"),
        ("Network", "net2", "network net2 is gone from NSDB"),
        ("Router", "r-alpha", "router r-alpha is gone from NSDB"),
    ],
)
def test_an_object_that_is_gone_while_others_refer_to_it_is_the_cause(kind, name, phrase, tmp_path):
    tree = old_tree("5.6.0")
    topology = unchanged("5.6.0")
    named = (*topology.bridges.all(), *topology.routers.all(), *topology.neutron.security_groups.all())
    del tree[next(f"{MODELS}/{kind}/{listed.id}" for listed in named if listed.name == name)]
    [cause] = diagnose(snapshot_of(tree), tmp_path)["causes"]
    assert phrase in cause["description"]
    assert "changed" not in cause["description"]


def test_a_lost_route_has_the_change_of_its_port_and_not_a_later_one_of_the_router(tmp_path):
    """Deleting a route writes its port. The router and one of its chains were written since, for another reason."""
    tree = old_tree("5.6.0")
    topology = unchanged("5.6.0")
    route = next(route for route in topology.routes.all() if route.type == "normal" and route.destination.startswith("10.0.1."))
    del tree[f"{MODELS}/Route/{route.id}"]
    edit(tree, f"{MODELS}/Port/{route.port_id}", f"route_ids {in_protobuf(route.id)}", "")
    for later in (f"Router/{route.router_id}", f"Chain/{topology.routers[route.router_id].in_filters[-1]}"):
        tree[f"{MODELS}/{later}"]["mtime"] = int(time.time()) * 1000
    [cause] = diagnose(snapshot_of(tree), tmp_path)["causes"]
    assert cause["description"].endswith(f"; port 10.0.1.1 of router r-alpha last changed {BY_HAND}")


def test_a_chain_that_lists_a_lost_rule_is_a_cause(tmp_path):
    tree = old_tree("5.6.0")
    rule = ping_rule("5.6.0")
    del tree[f"{MODELS}/Rule/{rule.id}"]
    [cause] = diagnose(snapshot_of(tree), tmp_path)["causes"]
    assert f"lists {rule.id}, which does not exist" in cause["description"]


@pytest.mark.parametrize("share", [0.001, 0.1, 0.3, 0.5, 0.7])
def test_a_snapshot_that_was_cut_off_makes_the_run_incomplete_without_a_cause(share, tmp_path):
    whole = snapshot_of(old_tree("5.6.0")).stdout
    diagnosis = diagnose(Output("topology.nsdb", state="timeout", stdout=whole[: int(len(whole) * share)]), tmp_path)
    assert diagnosis["verdict"]["outcome"] == "incomplete"
    assert diagnosis["causes"] == []
    assert diagnosis["tool_errors"] == []


FAILED_LOGIN = Output("topology.rest", state="failed", exit_code=1, stdout="### login\nHTTP/1.1 503 No\n")


@pytest.mark.parametrize("api_outputs", [[], [FAILED_LOGIN]], ids=["API not asked", "API fails too"])
def test_an_ensemble_without_a_quorum_is_given_as_the_reason_for_an_incomplete_run(api_outputs, tmp_path):
    with recorded_nsdb.served(old_tree("5.6.0"), mode="") as server_without_quorum:
        diagnosis = diagnose(recorded_nsdb.read(server_without_quorum), tmp_path, *api_outputs)
    assert (diagnosis["verdict"]["outcome"], diagnosis["causes"]) == ("incomplete", [])
    assert "without a quorum" in diagnosis["verdict"]["not_checked"][0]["text"]
