# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The steps of a trace, in order: observe, localize, conclude, compare with the virtual topology."""

from __future__ import annotations

from collections.abc import Mapping
from itertools import product

from ....module_utils._host.facts import HostFacts
from ..network.service import ANY, Service
from ..topology.model import Topology
from .conclude.comparison import compare_with_topology, diagnose_by_topology
from .conclude.conclusion import conclude
from .conclude.result import TraceResult, unknown_result
from .endpoints.resolve import ResolvedEndpoint, has_attachment
from .expected import PathSimulator
from .localize.combine import localize_loss
from .observe.attachment import find_attachments, inventory_names_by_host_id
from .observe.measurements import LinkRule, Measurements, TraceContext
from .observe.observation import Direction
from .observe.tool_results import ToolResults
from .phrases import phrase


def diagnose_trace(
    topology: Topology,
    facts: Mapping[str, HostFacts],
    source: tuple[ResolvedEndpoint, str | None],
    destination: tuple[ResolvedEndpoint, str | None],
    service: Service = ANY,
    tools: Mapping[str, ToolResults] | None = None,
    link_rule: LinkRule | None = None,
) -> TraceResult:
    """Where packets from one endpoint to another are lost, or their replies: by what the hosts saw, and by the virtual topology.

    facts                of the hosts that answered, by inventory name
    source, destination  each endpoint with the inventory name of its host; the outside is behind any uplink, in each direction
    tools                results of the opt-in tools, by inventory name
    link_rule            evaluates the firewall rules on taps; without it they are ignored

    Missing evidence gives the outcome "unknown", and raises nothing.
    """
    sources, destinations = find_attachments(topology, facts, *source), find_attachments(topology, facts, *destination)
    if not sources or not destinations:
        return unknown_result(phrase("trace_answer.no_uplink"), ())
    simulator = PathSimulator(topology, source[0], destination[0])
    context = TraceContext(topology, simulator, _host_names_by_id(topology, facts), tools or {}, link_rule)
    forward_paths = [Measurements(Direction.FORWARD, *pair, service, context) for pair in product(sources, destinations)]
    return_paths = [Measurements(Direction.RETURN, *pair, service, context) for pair in product(destinations, sources)]
    returns_to_sender = source[0]["port"] == destination[0]["port"]
    if not has_attachment(destination[0]) or returns_to_sender or service.is_narrower_than_port:
        return diagnose_by_topology(forward_paths[0])

    measured_result = conclude(localize_loss(forward_paths, return_paths))
    busiest_path = max(forward_paths, key=lambda path: len(path.active_sender_flows))
    return compare_with_topology(measured_result, busiest_path)


def _host_names_by_id(topology: Topology, facts: Mapping[str, HostFacts]) -> dict[str | None, str]:
    """The inventory name of each host that answered, and the name in NSDB of the others."""
    names: dict[str | None, str] = {host.id: host.name or host.id for host in topology.hosts.values()}
    return names | inventory_names_by_host_id(facts)
