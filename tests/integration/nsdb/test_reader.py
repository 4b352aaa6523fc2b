# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the topology reader's requests and output, including against servers that fail or change during the read."""

from __future__ import annotations

import itertools
import json
import time
import uuid

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import audit
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import BrokenObject
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.fields import as_data

from tests.support.clouds import recorded_cloud, recorded_nsdb
from tests.support.clouds.recorded_nsdb import MODELS, in_protobuf, read, recording, served
from tests.support.hosts.shells import python_2_7

AUTHENTICATION_REQUIRED = -124
THROTTLED = -127
INCOMPLETE = 75  # the reader's exit code


@pytest.fixture
def tree():
    return recording("5.6.0-agents")["tree"]


def topology_from(output):
    """Redact and parse the reader's output, as a run does."""
    return recorded_cloud.from_outputs(recorded_nsdb.redacted(output))


def without_header(output) -> str:
    return output.stdout.split("\n", 2)[2]


@pytest.fixture(scope="module")
def undisturbed_output():
    """Read the tree once from a server that behaves well."""
    return recorded_nsdb.output_of(recording("5.6.0-agents")["tree"])


@pytest.fixture(scope="module")
def undisturbed(undisturbed_output):
    """Provide the topology of the unchanged tree."""
    return topology_from(undisturbed_output)


@pytest.fixture
def rule(undisturbed):
    """Provide an arbitrary rule of the tree."""
    return undisturbed.rules.all()[0]


def test_it_only_reads_sets_no_watch_and_leaves_the_settings_alone(tree):
    with served(tree) as server:
        assert read(server).exit_code == 0
    assert {(operation, watches) for operation, _path, watches in server.requests} == {
        (recorded_nsdb.GET_DATA, False),
        (recorded_nsdb.GET_CHILDREN, False),
    }
    folders = ("/midonet/zoom/0/", "/midonet/bridges", "/midonet/routers")
    assert all(path.startswith(folders) for _operation, path, _watches in server.requests)


@pytest.mark.parametrize(("name", "secret"), [("5.6.0-every-kind", "invented-bgp-secret"), ("5.6.0-neutron-tree", "invented-psk")])
def test_no_secret_leaves_the_host(name, secret):
    recorded = recording(name)
    tree = recorded.get("tree", recorded)
    assert secret in json.dumps(tree)
    output = recorded_nsdb.output_of(tree)
    assert output.exit_code == 0 and secret not in output.stdout


@pytest.mark.parametrize("name", ["5.6.0-every-kind", "2015.06-every-kind"])
def test_python_2_reads_the_same_topology(name):
    with served(recording(name)["tree"]) as server:
        by_python_2 = as_data(topology_from(read(server, python=str(python_2_7()))))
        by_python_3 = as_data(topology_from(read(server)))
    # The changes have ages, which differ between two readings.
    assert len(by_python_2.pop("changes")) == len(by_python_3.pop("changes"))
    assert by_python_2 == by_python_3


@pytest.mark.parametrize("name", ["5.6.0-agents", "2015.06-agents"])
def test_redaction_keeps_the_project_and_vm_ids_of_ports(name):
    (output,) = recorded_nsdb.redacted(recorded_nsdb.output_of(recording(name)["tree"]))
    ports = json.loads(output.stdout.partition("### NeutronPort\n")[2].partition("\n")[0])
    assert any(port.get("tenant_id", "").strip("*") and port.get("device_id", "").strip("*") for port in ports)


def test_a_follower_is_preferred(tree):
    with served(tree, "leader") as leader, served(tree) as follower:
        assert all(read(leader, follower).exit_code == 0 for _attempt in range(4))
    assert leader.requests == []


def test_a_server_that_was_slow_after_its_start_is_read(tree):
    """Its average latency since the start is high, but it grants a session at once."""
    with served(tree) as server:
        server.latency_ms = 924
        assert read(server).exit_code == 0


def test_a_slow_server_is_spared(tree):
    """A follower that needs over 0.1 s for a session is passed over for the leader. Over 0.5 s, it is not read even as the only server."""
    with served(tree, "leader") as leader, served(tree) as follower:
        follower.latency_ms = 211
        follower.session_delay_s = 0.11
        assert read(leader, follower).exit_code == 0
        follower.session_delay_s = 0.51
        assert "was not queried, because its requests take" in read(follower).stderr
    assert follower.requests == []


@pytest.mark.parametrize(("mode", "reason"), [("", "without a quorum"), ("read-only", "read-only, so it has no quorum")])
def test_no_quorum_is_a_reason_and_not_an_empty_cloud(tree, mode, reason):
    with served(tree, mode) as server:
        output = read(server)
    assert (output.exit_code, output.stdout) == (INCOMPLETE, "")
    assert reason in output.stderr


def test_a_tree_without_midonet_is_a_reason_and_not_an_empty_cloud():
    output = recorded_nsdb.output_of({})
    assert (output.exit_code, output.stdout) == (INCOMPLETE, "")
    assert "no MidoNet topology" in output.stderr


def test_another_server_finishes_what_one_began(tree, undisturbed_output):
    def hang_up(path):
        if "/Rule/" in path:
            raise ConnectionError

    with served(tree) as follower, served(tree, "leader") as leader:
        follower.before = hang_up
        output = read(follower, leader)
    assert output.exit_code == 0
    assert without_header(output) == without_header(undisturbed_output)


def test_a_server_that_pauses_for_seconds_is_waited_for(tree):
    pauses_s = iter([0] * 100 + [3])
    with served(tree) as server:
        server.before = lambda _path: time.sleep(next(pauses_s, 0))
        output = read(server, seconds=40)
    assert (output.exit_code, output.stderr) == (0, "")


def test_a_server_that_stays_silent_leaves_time_for_another(tree):
    with served(tree) as follower, served(tree, "leader") as leader:
        follower.before = lambda path: time.sleep(12) if "/Rule/" in path else None
        assert read(follower, leader, seconds=12).exit_code == 0


def test_a_server_that_requires_authentication_is_passed_over(tree):
    with served(tree) as follower, served(tree, "leader") as leader:
        follower.before = lambda _path: AUTHENTICATION_REQUIRED
        assert read(follower, leader).exit_code == 0


def test_a_throttled_request_is_repeated(tree, undisturbed_output):
    errors = iter([None] * 100 + [THROTTLED] * 2)
    with served(tree) as server:
        server.before = lambda _path: next(errors, None)
        assert without_header(read(server)) == without_header(undisturbed_output)


def test_when_time_runs_out_it_says_how_much_is_missing(tree):
    """Each rule takes half a second, so 3 s are enough for the ports but not for the rules."""
    with served(tree) as server:
        server.before = lambda path: time.sleep(0.5) if "/models/Rule/" in path else None
        output = read(server, seconds=3)
    topology = topology_from(output)
    assert output.exit_code == INCOMPLETE and "the time was up" in output.stderr
    assert topology.origin.reading.unread > 50 and topology.all_broken() == []
    assert topology.ports.is_whole and not topology.rules.is_whole


@pytest.mark.parametrize(
    "damage", [lambda text: text[:70], lambda _text: "", lambda _text: "<html>"], ids=["truncated", "empty", "foreign"]
)
def test_a_malformed_rule_spoils_only_its_chain(tree, rule, damage):
    node = tree[f"{MODELS}/Rule/{rule.id}"]
    node["text"] = damage(node["text"])
    topology = recorded_nsdb.topology_of(tree)
    assert topology.all_broken() == [BrokenObject("Rule", rule.id)]
    assert [chain for chain in topology.chains if not topology.rules_of(chain).is_whole] == [rule.chain_id]


def test_an_unknown_field_of_a_condition_is_named_without_its_value(tree, undisturbed):
    rule = next(rule for rule in undisturbed.rules.all() if rule.condition.protocol)
    node = tree[f"{MODELS}/Rule/{rule.id}"]
    node["text"] = node["text"].replace("condition {\n", 'condition {\n  later_match: "private"\n')
    output = recorded_nsdb.output_of(tree)
    assert "private" not in output.stdout
    assert topology_from(output).rules_by_id[rule.id].condition.unknown_fields == ("later_match",)


def test_a_rule_that_is_deleted_during_the_snapshot_is_not_broken(tree, rule):
    rule_path, chain_path = f"{MODELS}/Rule/{rule.id}", f"{MODELS}/Chain/{rule.chain_id}"

    def delete_after_its_chain_was_read(path):
        if "/models/Rule/" in path and rule_path in server.tree:
            server.delete(rule_path)
            shorter = tree[chain_path]["text"].replace(f"rule_ids {in_protobuf(rule.id)}", "")
            server.write(chain_path, {**tree[chain_path], "text": shorter})

    with served(tree) as server:
        server.before = delete_after_its_chain_was_read
        topology = topology_from(read(server))
    assert (topology.all_broken(), topology.changing) == ([], set())
    assert topology.rules_of(rule.chain_id).is_whole and rule.id not in topology.rules_by_id


def test_a_chain_that_grows_after_every_listing_is_read_whole(tree, undisturbed, rule):
    chain_path = f"{MODELS}/Chain/{rule.chain_id}"
    numbers = itertools.count(1)
    listings = []

    def add_a_rule_after_a_listing(path):
        if path == f"{MODELS}/Rule":
            listings.append(path)
        elif path == chain_path and listings:
            listings.clear()
            added = str(uuid.UUID(int=next(numbers)))
            server.write(f"{MODELS}/Rule/{added}", tree[f"{MODELS}/Rule/{rule.id}"])
            server.write(path, {**tree[path], "text": f"{server.tree[path]['text']}rule_ids {in_protobuf(added)}\n"})

    with served(tree) as server:
        server.before = add_a_rule_after_a_listing
        topology = topology_from(read(server))
    assert topology.rules_of(rule.chain_id).is_whole
    assert (undisturbed.overlaps_writes, topology.overlaps_writes) == (False, True)


def test_a_rule_that_is_added_behind_the_reader_in_its_last_busy_pass_is_read(tree, rule):
    """The reader repeats its passes while nodes change. Six passes see a write, and the sixth also adds a rule to a chain already read."""
    chain_path, rule_path = f"{MODELS}/Chain/{rule.chain_id}", f"{MODELS}/Rule/{rule.id}"
    added = str(uuid.UUID(int=1))
    passes = iter(range(5, -1, -1))

    def add_a_rule_at_the_end_of_a_late_pass(path):
        passes_left = next(passes, None) if path == rule_path else None
        if passes_left is not None:
            server.write(path, tree[path])
        if passes_left == 0:
            server.write(f"{MODELS}/Rule/{added}", tree[path])
            server.write(chain_path, {**tree[chain_path], "text": f"{tree[chain_path]['text']}rule_ids {in_protobuf(added)}\n"})

    with served(tree) as server:
        server.before = add_a_rule_at_the_end_of_a_late_pass
        topology = topology_from(read(server))
    assert topology.all_broken() == []
    assert added in topology.rules_by_id


def test_an_arp_entry_that_is_deleted_in_a_late_pass_is_not_in_the_snapshot(tree, undisturbed):
    """The network is rewritten during six passes of the reader, and loses an entry of its table in the sixth."""
    entry = next(path for path in tree if "/ip4_mac_table/" in path)
    network_path = f"{MODELS}/Network/{entry.split('/')[-3]}"
    passes = iter(range(5, -1, -1))

    def write_until_after_the_last_listing(path):
        passes_left = next(passes, None) if path == network_path else None
        if passes_left is not None:
            server.write(path, tree[path])
        if passes_left == 0:
            server.delete(entry)

    with served(tree) as server:
        server.before = write_until_after_the_last_listing
        topology = topology_from(read(server))
    assert len(topology.arp_entries.all()) == len(undisturbed.arp_entries.all()) - 1


def test_a_port_whose_filter_is_replaced_all_the_time_has_no_missing_chain(tree, undisturbed):
    """Each read of the port gives it a new chain, so the snapshot never has its chain. The audit must not report that."""
    port = next(port for port in undisturbed.ports.values() if port.in_filter and port.active)
    port_path = f"{MODELS}/Port/{port.id}"
    numbers = itertools.count(1)

    def replace_filter(path):
        if path == port_path:
            chain = str(uuid.UUID(int=next(numbers)))
            server.write(f"{MODELS}/Chain/{chain}", {**tree[path], "text": f"id {in_protobuf(chain)}"})
            server.write(path, {**tree[path], "text": tree[path]["text"].replace(in_protobuf(port.in_filter), in_protobuf(chain))})

    with served(tree) as server:
        server.before = replace_filter
        topology = topology_from(read(server))
    assert topology.ports[port.id].in_filter not in topology.chains
    assert [problem.text for problem in audit.problems(topology)] == [problem.text for problem in audit.problems(undisturbed)]
