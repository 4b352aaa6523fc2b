# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that a partial snapshot of a real tree gives the same result as the full one, or requests a full read.

A partial snapshot must never be mistaken for the whole cloud.
"""

from __future__ import annotations

import base64
import re

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.connection_changes import connection_changes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import intent
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import NeutronResponse
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.endpoints.resolve import (
    EndpointNotFound,
    all_port_endpoints,
    resolve_endpoint,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.partial_read import UserQuery, needs_whole
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from msgspec.structs import replace
from simulator.printers import nsdb

from tests.support.clouds.partial_reads import answer, read
from tests.support.clouds.recorded_nsdb import MODELS, in_protobuf, recording

PING = Service(1)
OUTWARDS = UserQuery(("10.0.0.11", "external"), PING)


@pytest.fixture
def tree():
    return recording("5.6.0-agents")["tree"]


@pytest.mark.slow
@pytest.mark.parametrize("name", ["5.6.0-agents", "5.6.0-neutron-tree"])
def test_a_part_gives_the_answer_of_the_whole(name):
    recorded = recording(name)
    tree = recorded.get("tree", recorded)
    whole = read(tree)
    vms = [end for end in all_port_endpoints(whole) if end["kind"] == "vm" and end["floating"]]
    first, last = vms[0], vms[-1]
    goals = ["external", "8.8.8.8", "dhcp", "nobody", last["mac"], last["interface"], *last["addresses"], *last["floating"]]
    for names in [(first["port"],), *((first["port"], goal) for goal in goals if goal)]:
        user_query = UserQuery(names, PING)
        assert answer(read(tree, names), user_query) == answer(whole, user_query), names


def test_a_fault_on_the_path_needs_the_whole(tree):
    part = read(tree, OUTWARDS.names)
    assert part.is_partial_read and not needs_whole(part, [OUTWARDS])
    port = part.ports[resolve_endpoint(part, "10.0.0.11")["port"]]
    del tree[f"{MODELS}/Chain/{port.in_filter}"]
    assert needs_whole(read(tree, OUTWARDS.names), [OUTWARDS])


def without(tree, kind, uuid):
    """Return a tree in which an object is deleted, and no list has its UUID any more."""
    reference = re.compile(rf"(?m)^\w+_ids {re.escape(in_protobuf(uuid))}")
    remaining = {path: node for path, node in tree.items() if path != f"{MODELS}/{kind}/{uuid}"}
    for path, node in remaining.items():
        if path.startswith(MODELS) and (text := node.get("text") or base64.b64decode(node.get("base64", "")).decode()):
            remaining[path] = {**node, "text": reference.sub("", text)}
    return remaining


def test_a_part_that_is_accepted_misses_no_loss_of_a_rule_or_a_floating_ip(tree):
    healthy = read(tree)
    vm = next(end for end in all_port_endpoints(healthy) if end["kind"] == "vm" and end["floating"])["port"]
    losses = [("Rule", rule.id) for chain in healthy.ports[vm].filters for rule in healthy.rules_of(chain).all()]
    losses += [("FloatingIp", floating.id) for floating in healthy.neutron.floating_ips_by_port[vm]]

    def faults(topology):
        return {(problem.kind, problem.text) for problem in intent.problems(topology, [vm]) if problem.vms}

    noticed = 0
    for kind, uuid in losses:
        damaged = without(tree, kind, uuid)
        part, expected = read(damaged, [vm]), faults(read(damaged))
        noticed += expected != faults(healthy)
        assert needs_whole(part, [UserQuery((vm,), PING)]) or faults(part) == expected, (kind, uuid)
    assert noticed > len(losses) / 2


def test_a_namesake_that_only_neutron_knows_needs_the_whole(tree):
    part = read(tree, OUTWARDS.names)
    own = read(tree).neutron
    own.ports["other"] = replace(own.ports[resolve_endpoint(part, "10.0.0.11")["port"]], id="other")
    part.neutron_answers.append(NeutronResponse("api1", own, part.neutron))
    assert needs_whole(part, [OUTWARDS])


def test_a_part_refuses_other_names(tree):
    with pytest.raises(EndpointNotFound, match="only the part of the topology"):
        resolve_endpoint(read(tree, OUTWARDS.names), "192.168.7.7")


def test_a_record_of_a_part_passes_no_check_of_the_whole_cloud(tree, tmp_path):
    record = Record.create(tmp_path / "record", {"hosts": {"api1": {"groups": ["api"]}}})
    output = Output("topology.nsdb", exit_code=0, stdout=nsdb.snapshot(tree, names=OUTWARDS.names)[0])
    record.write_host_output("api1", ["api"], 1, "complete", "", [output])
    counts = Analysis(record).findings.by_role["topology"].counts
    of_the_cloud = ("sg.chains", "translation", "promises", "disabled", "dead_ends", "coverage", "nodes", "test.left")
    assert {check: set(counts[f"topology.{check}"]) for check in of_the_cloud} == {check: {"unknown"} for check in of_the_cloud}
    assert connection_changes(record, record)["not_compared"]


def test_a_part_is_enough_for_addresses_with_their_places(tree):
    whole = read(tree)
    source, goal = (f"{address}@{resolve_endpoint(whole, address)['port']}" for address in ("10.0.0.11", "10.0.0.12"))
    for destination in (goal, "10.0.0.12@any", "8.8.8.8@external"):
        user_query = UserQuery((source, destination), PING)
        part = read(tree, user_query.names)
        assert not needs_whole(part, [user_query])
        assert answer(part, user_query) == answer(whole, user_query)


def test_an_address_that_no_port_has_may_be_shared_and_needs_the_whole(tree):
    user_queries = [UserQuery((name,), PING) for name in ("10.0.0.250", "nobody")]
    assert [needs_whole(read(tree, user_query.names), [user_query]) for user_query in user_queries] == [True, False]
