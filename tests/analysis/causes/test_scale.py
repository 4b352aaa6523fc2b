# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that the search for causes scales to large fleets."""

from __future__ import annotations

import time

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import collection_edges
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes import find
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes.finding_index import FindingIndex
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes.graph import Graph, sorted_failures
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Finding
from msgspec.structs import replace

from tests.support.checks.broken_fleet import healthy, names, with_statuses

EDGES = collection_edges()


def graph_of(findings: list[Finding]) -> Graph:
    return Graph(sorted_failures(findings), EDGES, FindingIndex(findings, EDGES.traits), lambda _finding: True)


def operations_per_finding(computes: int) -> float:
    """Build the graph of a fleet in which a lost quorum and lossy links affect every host, and return its cost."""
    lost_quorum = ["zookeeper.process@zk[12]", "zookeeper.quorum", "nsdb.zookeeper.session", "overlay.host.alive"]
    findings = with_statuses(
        healthy(computes=computes),
        fail=[*lost_quorum, "underlay.ping.peer@compute1*"],
        warn=["underlay.link.errors", "overlay.tunnel.dropped"],
    )
    return graph_of(findings).operation_count / len(findings)


def test_the_work_grows_with_the_number_of_findings_and_not_of_their_pairs() -> None:
    in_small_fleet, in_large_fleet = operations_per_finding(computes=100), operations_per_finding(computes=400)
    assert in_large_fleet < 1.3 * in_small_fleet
    assert in_large_fleet < 10


def test_the_graph_stays_linear_in_size_when_every_check_fails() -> None:
    findings = [replace(finding, status="fail") for finding in healthy(computes=200, gateways=10, taps=5)]
    graph = graph_of(findings)
    assert graph.operation_count < 30 * len(findings)
    assert sum(map(len, graph.groups_explained_by)) < 30 * len(findings)


def processor_seconds_per_finding(computes: int) -> float:
    findings = healthy(computes=computes, gateways=computes // 50, taps=10)
    findings[::10] = [replace(finding, status="fail") for finding in findings[::10]]
    assert len(findings) > 100 * computes
    racks = {host: {"rack": f"r{index % 30}"} for index, host in enumerate(names("compute", computes))}
    began = time.process_time()
    assert find(findings, EDGES, racks).causes
    return (time.process_time() - began) / len(findings)


def test_the_search_stays_linear_up_to_a_hundred_thousand_findings() -> None:
    """Unlike the count of operations, this sees a search through a list. A quadratic search would give a ratio of 20."""
    assert processor_seconds_per_finding(computes=1000) < 8 * processor_seconds_per_finding(computes=50)
