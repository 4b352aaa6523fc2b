# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read trees of 5.6.0 that were rewritten to what the sources of 5.0 and 5.1 store. No such release was run."""

from __future__ import annotations

import base64
import re
from pathlib import Path, PurePosixPath
from types import SimpleNamespace

import nsdb_from_files
import pytest
import zookeeper_server
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import audit
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.fields import as_data
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.gaps import gaps
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from formats.nsdb import Node
from simulator.generate import fleet
from simulator.printers import nsdb
from simulator.write import StoredTopology, write
from zookeeper_server import DELETE, Write

from tests.support.clouds import recorded_cloud, recorded_nsdb
from tests.support.clouds.recorded_nsdb import recording

TABLES = "/midonet/zoom/0/tables"
MOVES_OF_5_1 = {
    rf"{TABLES}/Network/([^/]+)/mac_table/0\b": r"/midonet/bridges/\1/mac_ports",
    rf"{TABLES}/Network/([^/]+)/mac_table/(\d+)": r"/midonet/bridges/\1/vlans/\2/mac_ports",
    rf"{TABLES}/Network/([^/]+)/mac_table$": r"/midonet/bridges/\1/mac_ports",
    rf"{TABLES}/Router/([^/]+)/arp_table": r"/midonet/routers/\1/arp_table",
    r"(/routes/[0-9a-f]{68})[0-9a-f]{32}$": r"\1",
}
MOVES_OF_5_0 = MOVES_OF_5_1 | {rf"{TABLES}/Network/([^/]+)/ip4_mac_table": r"/midonet/bridges/\1/ip4_mac_map"}


def moved(tree: nsdb.Tree, moves: dict[str, str]) -> nsdb.Tree:
    """Return a tree with its paths rewritten, and with the folders that they then need."""
    nodes = {}
    for old_path, node in tree.items():
        path = old_path
        for pattern, replacement in moves.items():
            path = re.sub(pattern, replacement, path)
        nodes[path] = node
    folder = tree[TABLES]
    return {str(parent): folder for path in nodes for parent in reversed(PurePosixPath(path).parents[:-1])} | nodes


def as_in_5_0(tree: nsdb.Tree) -> nsdb.Tree:
    return {path: node for path, node in moved(tree, MOVES_OF_5_0).items() if not path.startswith((TABLES, "/midonet/zoom/0/objects"))}


def topology_of(tree: nsdb.Tree):
    return recorded_cloud.from_outputs(recorded_cloud.snapshot_of(tree))


def tables_of(topology) -> dict[str, list[str]]:
    tables = {f"mac {uuid}": bridge.mac_table for uuid, bridge in topology.bridges.items()}
    tables |= {f"arp {uuid}": device.arp_table for uuid, device in (topology.bridges | topology.routers).items()}
    return {name: sorted(str(as_data(entry)) for entry in table.all()) for name, table in tables.items()}


def problems_of(tree: nsdb.Tree) -> set[str]:
    return {problem.text for problem in audit.problems(topology_of(tree))}


@pytest.fixture(scope="module")
def tree():
    return recording("5.6.0-agents")["tree"]


@pytest.fixture(scope="module")
def floating_entry(tree):
    return next(path for path in tree if "/ip4_mac_table/203.0.113.21," in path)


@pytest.mark.skipif(not zookeeper_server.is_installed(), reason="NOT RUN: needs Java and Debian's ZooKeeper")
def test_a_healthy_cloud_in_the_layout_of_5_0_gets_the_same_diagnosis_from_a_real_server(tmp_path: Path):
    fleet_state, _expected = fleet(8, "v5", 1, laid=(), ports=12)
    stored = StoredTopology(fleet_state)

    def diagnosis_with(name: str, text: str | None) -> dict[str, object]:
        if text:
            stored.snapshot = lambda *_arguments: (text, "", 0)
        analysis = Analysis(write(fleet_state, tmp_path / name, stored=stored))
        assert analysis.topology.neutron.floating_ips
        findings = sorted((finding.check, str(finding.subject), finding.status) for finding in analysis.findings)
        return {"findings": findings, **{key: analysis.diagnosis[key] for key in ("causes", "warnings", "functions", "vms")}}

    expected = diagnosis_with("current", None)
    assert expected["causes"] == []
    old_tree = as_in_5_0(nsdb.tree(stored.api.objects))
    nodes = {path: Node(base64.b64decode(node["base64"])) for path, node in sorted(old_tree.items())}
    (tmp_path / "zookeeper").mkdir()
    with zookeeper_server.filled(nodes, tmp_path / "zookeeper", zookeeper_server.DEBIAN_CLASSPATH) as session:
        member = nsdb_from_files.Member(tmp_path / "zookeeper/zoo.cfg", session.port)
        by_client = recorded_nsdb.read(SimpleNamespace(address=f"127.0.0.1:{session.port}")).stdout
        from_files = nsdb_from_files.read({"zk1": member})
        session.multi([Write(DELETE, next(path for path in nodes if "/ip4_mac_map/" in path))])
        changed = recorded_cloud.from_outputs([nsdb_from_files.read({"zk1": member}).output])
    assert diagnosis_with("client", by_client) == expected
    assert diagnosis_with("files", from_files.text) == expected

    before = changed.history.topology_before(changed.history.transactions[-1].zxid)
    assert tables_of(changed) != tables_of(before) == tables_of(recorded_cloud.from_outputs([from_files.output]))


@pytest.mark.parametrize("moves", [MOVES_OF_5_0, MOVES_OF_5_1], ids=["5.0", "5.1"])
@pytest.mark.parametrize("name", ["5.6.0-agents", "5.6.0-every-kind"])
def test_the_tables_are_the_same_at_the_old_paths(name, moves):
    tree = recording(name)["tree"]
    assert tables_of(topology_of(moved(tree, moves))) == tables_of(topology_of(tree))


def test_a_partial_read_follows_the_tables_at_the_old_paths(tree):
    def part_of(nodes):
        text, _complaint, _code = nsdb.snapshot(nodes, names=["203.0.113.21"])
        return recorded_cloud.from_outputs([recorded_cloud.Output("topology.nsdb", exit_code=0, stdout=text)])

    old, new = part_of(as_in_5_0(tree)), part_of(tree)
    assert set(old.ports) == set(new.ports) != set()
    assert tables_of(old) == tables_of(new)


@pytest.mark.parametrize("has_later_path", [False, True])
def test_an_entry_that_the_old_table_lacks_is_a_fault_whatever_the_later_path_has(tree, floating_entry, has_later_path):
    without_entry = as_in_5_0({path: node for path, node in tree.items() if path != floating_entry})
    [new] = problems_of((tree if has_later_path else {}) | without_entry) - problems_of(tree)
    assert "has no ARP entry" in new


def test_an_arp_table_at_both_paths_is_not_read_if_the_cloud_may_run_5_1_0(tree, floating_entry):
    """That release ignores the table which 5.0 has left behind, so what it lacks is no fault."""
    left_behind = as_in_5_0({path: node for path, node in tree.items() if path != floating_entry})
    upgraded = moved(tree, MOVES_OF_5_1) | left_behind
    assert gaps(topology_of(upgraded)) == ["the ARP tables of 3 of 3 networks"]
    assert problems_of(upgraded) <= problems_of(tree)


def test_a_table_that_is_nowhere_is_not_read_and_one_that_is_there_is_empty(tree):
    nowhere = {path: node for path, node in tree.items() if not path.startswith(TABLES)}
    assert gaps(topology_of(nowhere)) == ["the ARP tables of 3 of 3 networks", "the MAC tables of 3 of 3 networks"]
    assert problems_of(nowhere) <= problems_of(tree)

    empty = {path: node for path, node in tree.items() if not (path.startswith(TABLES) and "," in path)}
    assert gaps(topology_of(empty)) == []
    assert any("has no ARP entry" in problem for problem in problems_of(empty))


def test_a_learned_route_without_a_port_leaves_by_the_port_that_has_learned_it():
    tree = nsdb.tree(StoredTopology(fleet(8, "v5", 1, laid=())[0]).api.objects)
    old, new = ([as_data(route) for route in topology_of(nodes).routes.all() if route.learned] for nodes in (as_in_5_0(tree), tree))
    assert old == new != []


def test_the_misspelt_chain_of_5_0_0_is_the_routers_outbound_chain(tree):
    renamed = {path: node | {"text": node["text"].replace("OS_POST_", "OS_PORT_")} for path, node in tree.items() if "text" in node}
    topology = topology_of(tree | renamed)
    assert any(str(chain.name).startswith("OS_PORT_ROUTING_") for chain in topology.chains.values())
    assert all(topology.chain_for("OS_POST_ROUTING", router) for router in topology.neutron.routers)
