# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that a partial snapshot of a real tree gives the same result as the full one, or requests a full read.

A partial snapshot must never be mistaken for the whole cloud.
"""

from __future__ import annotations

import base64
import re

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import PING
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare.connection_changes import connection_changes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import intent
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.resolve import (
    EndpointNotFound,
    all_port_endpoints,
    resolve_endpoint,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import NeutronResponse
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.partial_read import UserQuery, needs_whole
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from msgspec.structs import replace

from tests.support.clouds.partial_reads import answer, output_of, read
from tests.support.clouds.recorded_nsdb import MODELS, in_protobuf, recording

WEB1, WEB2 = "10.0.0.11", "10.0.0.12"
OUTWARDS = UserQuery((WEB1, "external"), PING)  # a trace from web1 to the outside


@pytest.fixture
def tree():
    """Return a fresh copy of a real ZooKeeper tree. read(tree) takes a full snapshot, and read(tree, names) a partial one."""
    return recording("5.6.0-agents")["tree"]


def vms_with_floating_ips(topology):
    return [endpoint for endpoint in all_port_endpoints(topology) if endpoint["kind"] == "vm" and endpoint["floating"]]


@pytest.mark.parametrize("name", ["5.6.0-agents", "5.6.0-neutron-tree"])
def test_a_partial_snapshot_gives_the_same_answer_as_the_full_one_for_every_kind_of_name(name):
    recorded = recording(name)
    tree = recorded.get("tree", recorded)
    whole = read(tree)
    vms = vms_with_floating_ips(whole)
    source, peer = vms[0]["port"], vms[-1]
    destinations = ["external", "8.8.8.8", "dhcp", "nobody", peer["mac"], peer["interface"], *peer["addresses"], *peer["floating"]]
    locate, traces = (source,), [(source, destination) for destination in destinations if destination]
    for names in [locate, *traces]:
        user_query = UserQuery(names, PING)
        assert answer(read(tree, names), user_query) == answer(whole, user_query), names


def test_a_partial_snapshot_is_enough_until_a_chain_on_the_path_is_missing(tree):
    healthy = read(tree, OUTWARDS.names)
    assert healthy.is_partial_read
    assert not needs_whole(healthy, [OUTWARDS])

    port = healthy.ports[resolve_endpoint(healthy, WEB1)["port"]]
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


def faults_of(topology, port_id):
    """Return the kind and text of each problem that affects the VM on a port."""
    return {(problem.kind, problem.text) for problem in intent.problems(topology, [port_id]) if problem.vms}


def test_a_partial_snapshot_finds_each_deleted_rule_and_floating_ip_of_a_vm_or_asks_for_the_full_one(tree):
    healthy = read(tree)
    vm = vms_with_floating_ips(healthy)[0]["port"]
    usual_faults = faults_of(healthy, vm)
    deletions = [("Rule", rule.id) for chain in healthy.ports[vm].filters for rule in healthy.rules_of(chain).all()]
    deletions += [("FloatingIp", floating.id) for floating in healthy.neutron.floating_ips_by_port[vm]]

    harmful = 0
    for kind, uuid in deletions:
        damaged = without(tree, kind, uuid)
        part, in_whole = read(damaged, [vm]), faults_of(read(damaged), vm)
        assert needs_whole(part, [UserQuery((vm,), PING)]) or faults_of(part, vm) == in_whole, (kind, uuid)
        harmful += in_whole != usual_faults
    assert harmful > len(deletions) / 2, "the test proves little if most deletions are harmless"


def test_the_full_snapshot_is_needed_if_neutron_has_another_port_with_the_same_address(tree):
    part = read(tree, OUTWARDS.names)
    in_neutron = read(tree).neutron
    web1 = in_neutron.ports[resolve_endpoint(part, WEB1)["port"]]
    in_neutron.ports["other"] = replace(web1, id="other")
    part.neutron_answers.append(NeutronResponse("api1", in_neutron, part.neutron))
    assert needs_whole(part, [OUTWARDS])


def test_a_partial_snapshot_refuses_a_name_that_it_was_not_taken_for(tree):
    with pytest.raises(EndpointNotFound, match="only the part of the topology"):
        resolve_endpoint(read(tree, OUTWARDS.names), "192.168.7.7")


def test_a_record_with_a_partial_snapshot_leaves_the_checks_of_the_whole_cloud_unknown_and_is_not_compared(tree, tmp_path):
    record = Record.create(tmp_path / "record", {"hosts": {"api1": {"groups": ["api"]}}})
    record.write_host_output("api1", ["api"], 1, "complete", "", [output_of(tree, names=OUTWARDS.names)])
    counts_by_status = Analysis(record).findings.by_role["topology"].counts
    for check in ("sg.chains", "translation", "promises", "disabled", "dead_ends", "coverage", "nodes", "test.left"):
        assert set(counts_by_status[f"topology.{check}"]) == {"unknown"}, check
    assert connection_changes(record, record)["not_compared"]


def test_a_partial_snapshot_is_enough_for_names_of_the_form_address_at_place(tree):
    whole = read(tree)
    web1_at_its_port, web2_at_its_port = (f"{address}@{resolve_endpoint(whole, address)['port']}" for address in (WEB1, WEB2))
    for destination in (web2_at_its_port, f"{WEB2}@any", "8.8.8.8@external"):
        user_query = UserQuery((web1_at_its_port, destination), PING)
        part = read(tree, user_query.names)
        assert not needs_whole(part, [user_query]), destination
        assert answer(part, user_query) == answer(whole, user_query), destination


@pytest.mark.parametrize(("name", "expected"), [("10.0.0.250", True), ("nobody", False)])
def test_an_unknown_address_needs_the_full_snapshot_but_an_unknown_name_does_not(tree, name, expected):
    """An address that no port has as its own may still be one that several ports share."""
    assert needs_whole(read(tree, [name]), [UserQuery((name,), PING)]) == expected
