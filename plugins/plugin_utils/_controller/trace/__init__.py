# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Where a VM is, and where its traffic to another one ends. PRIVATE to the collection: may change without notice.

A trace is observations, then a verdict, then text:

ends, sites     what a person calls a VM → its port, host and addresses → its tap, with the facts of that host
expected        what the virtual topology should do with their traffic, from the package reachability
direction       what flows, counters and captures show of one direction; frozen
hops            one function for each hop, Direction → Step (the hops seen, and a Loss at a Place); taps and tunnels hold some of them
counted         the verdict from the flows and counters of both directions; edge chooses among the uplinks
captured        the verdict from single packets, where there are captures
follow          chooses between the two; comparison holds that against the topology; causes and firewall add the diagnosis
verdict         the conclusion, whose sentences are phrases until `worded` turns them into English
tools           the opt-in tools: what to run where, and what they saw; tracer reads the agent's own account
"""

from __future__ import annotations

from ..network.service import Service
from .conclude.causes import explained
from .conclude.firewall import with_tunnel_rule
from .conclude.result import Path, Verdict, without_probes, worded, worded_simulation
from .diagnose import follow
from .endpoints.attachment import Site, sites
from .endpoints.resolve import End, NotFound, all_vms, find, has_site, inventory_name, names_by_id, needs_search
from .expected import basic_answers, further_params, way_params
from .localize.drop_reason import AGENT_CHECKS, Place
from .observe import tools

__all__ = [
    "AGENT_CHECKS",
    "End",
    "NotFound",
    "Path",
    "Place",
    "Service",
    "Site",
    "Verdict",
    "all_vms",
    "basic_answers",
    "explained",
    "find",
    "follow",
    "further_params",
    "has_site",
    "inventory_name",
    "names_by_id",
    "needs_search",
    "sites",
    "tools",
    "way_params",
    "with_tunnel_rule",
    "without_probes",
    "worded",
    "worded_simulation",
]
