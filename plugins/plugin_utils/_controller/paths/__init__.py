# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Where a VM is, and where its traffic to another one ends. PRIVATE to the collection: may change without notice.

find     what a person calls a VM → its port, host, network and addresses
follow   the facts of the hosts between two VMs → each hop, and the place where packets end
         by flows and counters in walk.py, by captures in captured.py; edge.py adds the gateways, and answer.py the wording
         blocked.py overrules them where the topology alone stops the traffic
tools    the opt-in tools: what to run where, and what they saw; tracer.py reads the agent's own account
"""

from __future__ import annotations

from . import security, tools
from .answer import AGENT_CHECKS, PLACES, Path, explained, without_probes
from .ends import End, NotFound, Service, Site, find, inventory_name, names_by_id, sites
from .firewall import with_tunnel_rule
from .follow import follow
from .walk import Hop

__all__ = [
    "AGENT_CHECKS",
    "PLACES",
    "End",
    "Hop",
    "NotFound",
    "Path",
    "Service",
    "Site",
    "explained",
    "find",
    "follow",
    "inventory_name",
    "names_by_id",
    "security",
    "sites",
    "tools",
    "with_tunnel_rule",
    "without_probes",
]
