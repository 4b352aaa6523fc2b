# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run one query on a partial and a full snapshot of a tree, without Ansible or a server."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.conclude.result import render_expectation
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.attachment import find_attachments
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.expected import PathSimulator, Traffic
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.resolve import (
    EndpointNotFound,
    resolve_endpoint,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.vm_prerequisites import (
    simulate_prerequisites,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.partial_read import UserQuery
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import DropExplainer
from simulator.printers import nsdb

from tests.support.clouds import recorded_cloud, recorded_nsdb


def output_of(tree: nsdb.Tree, **options: Any) -> Output:
    """Run the NSDB reader on a tree in this process, and return its unredacted output. The options are those of nsdb.snapshot()."""
    stdout, stderr, exit_code = nsdb.snapshot(tree, **options)
    assert exit_code == 0, stderr
    return Output("topology.nsdb", exit_code=0, stdout=stdout)


def read(tree: nsdb.Tree, names: Iterable[str] = (), question: str = "") -> Topology:
    """Read a partial snapshot for these names or this question, or else a full snapshot."""
    return recorded_cloud.from_outputs(recorded_nsdb.redacted(output_of(tree, names=names, words=question)))


def answer(topology: Topology, user_query: UserQuery) -> object:
    """Return everything that the screen takes from the topology, or the error message if the query is refused."""
    try:
        ends = [resolve_endpoint(topology, name) for name in user_query.names]
    except EndpointNotFound as error:
        return str(error)
    if len(ends) == 1:
        answers = (
            simulate_prerequisites(topology, ends[0], user_query.service, DropExplainer(topology)).answers
            if ends[0]["kind"] == "vm"
            else []
        )
        simulated: list[object] = [
            (answer.summary, answer.round_trip.explanation and answer.round_trip.explanation.fix) for answer in answers
        ]
    else:
        simulated = [render_expectation(PathSimulator(topology, *ends).simulate(Traffic(user_query.service)))]
    attachments = [found for end in ends for found in find_attachments(topology, {}, end, None)]
    return [*simulated, *ends, *((found.endpoint, found.tunnel_addresses) for found in attachments)]
