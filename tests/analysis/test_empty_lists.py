# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Empty each list in the facts of a healthy real cloud in turn, on all hosts, and expect the diagnosis to notice.

A check must fail, or one that a function needs must be unknown, unless empty_lists.yml says why the cloud can do without the list.
"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest import mock

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import checks, fleet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import collection_checks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.host_facts import facts_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.sources import nsdb_nodes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from msgspec.structs import replace

from tests.support import strict
from tests.support.records import unpack

FieldPath = tuple[str, ...]


def lists_in(value: Any, path: FieldPath = ()) -> Iterator[FieldPath]:
    """Yield the paths of all non-empty lists in a value."""
    if isinstance(value, dict):
        for name, field in value.items():
            yield from lists_in(field, (*path, name))
    elif isinstance(value, list) and value:
        yield path
        for entry in value:
            yield from lists_in(entry, path)


def emptied(value: Any, path: FieldPath) -> Any:
    """Return a copy of a value in which every list at this path is empty."""
    if isinstance(value, list):
        return [emptied(entry, path) for entry in value] if path else []
    if isinstance(value, dict) and path and path[0] in value:
        return {**value, path[0]: emptied(value[path[0]], path[1:])}
    return value


def seems_healthy(hosts: list[Any], topology: Topology) -> bool:
    """Return whether no check fails on these facts, and none that a function needs is unknown."""
    all_checks = collection_checks()
    needed = {check.id for check in all_checks if check.definition.report.needed_for}
    findings = checks.evaluate(all_checks, hosts, fleet.FleetFacts(map(fleet.Host, hosts), topology), with_unreported=False)
    assert [finding.reason for finding in findings if finding.status == "error"] == []
    return not any(finding.status == "fail" or (finding.status == "unknown" and finding.check in needed) for finding in findings)


def without_each_kind(record: Record) -> Iterator[tuple[str, Topology]]:
    """Yield, for each kind of NSDB node, a label and the topology without any nodes of that kind."""
    parsed = nsdb_nodes.parse(record.outputs(Analysis(record).topology.origin.host)["topology.nsdb", 1].stdout)
    tree = parsed.data
    for kind in filter(tree.nodes.get, tree.nodes):
        without = replace(tree, nodes={**tree.nodes, kind: []}, node_counts={**tree.node_counts, kind: 0})
        with mock.patch.object(nsdb_nodes, "parse", return_value=type(parsed)(parsed.state, without)):
            yield kind, Analysis.open(record.path).topology


def test_an_empty_list_goes_unnoticed_only_if_a_healthy_cloud_can_do_without_it(tmp_path: Path) -> None:
    record = Record.open(unpack("cloud-healthy", tmp_path))
    hosts = [facts_of(record, name) for name in record.hosts()]
    topology = Analysis(record).topology
    assert seems_healthy(hosts, topology)

    paths = {path for host in hosts for path in lists_in(host) if path[0] not in ("about", "host")}  # these describe the run
    unnoticed_in_facts = {".".join(path) for path in paths if seems_healthy(emptied(hosts, path), topology)}
    unnoticed_in_nsdb = {f"nsdb:{kind}" for kind, without in without_each_kind(record) if seems_healthy(hosts, without)}

    allowed_by_reason = strict.load(Path(__file__).with_name("empty_lists.yml"), dict[str, list[str]])
    assert unnoticed_in_facts | unnoticed_in_nsdb == {name for names in allowed_by_reason.values() for name in names}
