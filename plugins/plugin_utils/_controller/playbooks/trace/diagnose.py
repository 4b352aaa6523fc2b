# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run the steps of a trace in order: observe, localize, conclude, and compare with the virtual topology."""

from __future__ import annotations

from collections.abc import Mapping
from itertools import product

from msgspec.structs import replace

from .....module_utils._host.facts import HostFacts
from ...network.service import ANY, Service
from ...topology.endpoints.expected import PathSimulator
from ...topology.endpoints.resolve import ResolvedEndpoint, has_attachment
from ...topology.model import Topology
from .conclude.comparison import compare_with_topology, diagnose_by_topology
from .conclude.conclusion import conclude
from .conclude.result import TraceResult, unknown_result
from .localize.combine import localize_loss
from .observe.attachment import find_attachments, inventory_names_by_host_id
from .observe.measurements import LinkRule, Measurements, TraceContext
from .observe.observation import Direction
from .observe.tool_results import ToolResults


def diagnose_trace(
    topology: Topology,
    facts: Mapping[str, HostFacts],
    source: tuple[ResolvedEndpoint, str | None],
    destination: tuple[ResolvedEndpoint, str | None],
    service: Service = ANY,
    tools: Mapping[str, ToolResults] | None = None,
    link_rule: LinkRule | None = None,
) -> TraceResult:
    """Find where packets between two endpoints, or their replies, are lost, using the hosts' evidence and the virtual topology.

    Traffic is simulated but not measured if its destination has no tap or uplink, if it returns to the sender's own port, or if the
    service specifies more than a protocol and a port. Missing evidence gives the outcome "unknown" rather than an exception.

    Args:
        facts: The facts of the hosts that responded, by inventory name.
        source: (endpoint, the inventory name of its host). An external endpoint may use any uplink, in each direction.
        destination: The same for the other endpoint.
        tools: The results of the opt-in tools, by inventory name.
        link_rule: Evaluates the firewall rules on taps. If None, they are ignored.
    """
    source_endpoint, _source_host = source
    destination_endpoint, _destination_host = destination
    sources, destinations = find_attachments(topology, facts, *source), find_attachments(topology, facts, *destination)
    if not sources or not destinations:
        return unknown_result("The virtual topology has no uplink: no router port is bound to a host.", observations=())
    simulator = PathSimulator(topology, source_endpoint, destination_endpoint)
    context = TraceContext(topology, simulator, _host_names_by_id(topology, facts), tools or {}, link_rule)
    forward_paths = [Measurements(Direction.FORWARD, *pair, service, context) for pair in product(sources, destinations)]
    return_paths = [Measurements(Direction.RETURN, *pair, service, context) for pair in product(destinations, sources)]
    returns_to_sender = source_endpoint["port"] == destination_endpoint["port"]
    if not has_attachment(destination_endpoint) or returns_to_sender:
        return diagnose_by_topology(forward_paths[0])
    host_pairs = tuple((path.sender.host_label, path.receiver.host_label) for path in forward_paths)
    if service.is_narrower_than_port:
        return replace(diagnose_by_topology(forward_paths[0]), host_pairs=host_pairs)

    measured_result = conclude(localize_loss(forward_paths, return_paths))
    busiest_path = max(forward_paths, key=lambda path: len(path.active_sender_flows))
    return replace(compare_with_topology(measured_result, busiest_path), host_pairs=host_pairs)


def _host_names_by_id(topology: Topology, facts: Mapping[str, HostFacts]) -> dict[str | None, str]:
    """Map each host's UUID to its inventory name if the host responded, and otherwise to its name in NSDB."""
    names: dict[str | None, str] = {host.id: host.name or host.id for host in topology.hosts.values()}
    return names | inventory_names_by_host_id(facts)
