# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Where a VM is, and where its traffic to another endpoint is lost. PRIVATE to the collection: may change without notice.

The caller resolves the endpoints, calls diagnose_trace(), adds causes, and renders the result. Each part imports only those above it:

endpoints  from a name to a port, a host and a tap
expected   what the virtual topology should do with the traffic
observe    what flows, counters, captures and mm-trace show
localize   from those measurements to the point of a loss and its reason
conclude   the outcome, its comparison with the topology, its causes, and its wording
inquiry    whether a part of the topology is enough for a question

A path is one direction between one tap or uplink and another, and Measurements holds what is known of it. A Trace is the Observations
along one path, and a PacketTrace follows a single captured packet.
"""

from __future__ import annotations

from .conclude.causes import match_causes, unless_in_flux
from .conclude.conclusion import downgrade_silence_without_probes
from .conclude.firewall import add_firewall_rule
from .conclude.rendering import RenderedResult, render_expectation, render_result
from .conclude.result import TraceResult
from .diagnose import diagnose_trace
from .endpoints.pairs import choose_pair
from .endpoints.resolve import (
    EndpointNotFound,
    PortlessServer,
    ResolvedEndpoint,
    all_port_endpoints,
    find_inventory_name,
    has_attachment,
    labels_by_id,
    resolve_endpoint,
    resolve_server,
    with_missing_ports,
)
from .inquiry import Inquiry, needs_whole
from .localize.loss_reason import AGENT_CHECKS, LossReason
from .needs import Needs, group_rules, simulate_needs
from .observe.attachment import Attachment, find_attachments
from .observe.guest_probes import GuestProbe
from .observe.probes import can_probe
from .observe.tool_plan import ToolTask, plan_guest_probes, plan_tools
from .observe.tool_results import ToolResults, read_tool_results

__all__ = [
    "AGENT_CHECKS",
    "Attachment",
    "EndpointNotFound",
    "GuestProbe",
    "Inquiry",
    "LossReason",
    "Needs",
    "PortlessServer",
    "RenderedResult",
    "ResolvedEndpoint",
    "ToolResults",
    "ToolTask",
    "TraceResult",
    "add_firewall_rule",
    "all_port_endpoints",
    "can_probe",
    "choose_pair",
    "diagnose_trace",
    "downgrade_silence_without_probes",
    "find_attachments",
    "find_inventory_name",
    "group_rules",
    "has_attachment",
    "labels_by_id",
    "match_causes",
    "needs_whole",
    "plan_guest_probes",
    "plan_tools",
    "read_tool_results",
    "render_expectation",
    "render_result",
    "resolve_endpoint",
    "resolve_server",
    "simulate_needs",
    "unless_in_flux",
    "with_missing_ports",
]
