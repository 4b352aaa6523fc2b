# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the topology edit that changed a packet's fate, from the packet's simulated path in each of two snapshots.

Start with path.find_edit().

- versions: the pair of snapshots, and the Edit record.
- path: decides where on the paths to look, and in which order.
- rules: compares rules, their order, and the members of groups.
- devices: compares ports, bridges, routers, routes, tables, load balancers and BGP announcements.
- neutron: decides whether a change in Neutron explains a difference.
"""

from __future__ import annotations

from .devices import presence_edits
from .path import LocatedEdit, PathSegment, find_edit
from .versions import Edit, TopologyVersions

__all__ = ["Edit", "LocatedEdit", "PathSegment", "TopologyVersions", "find_edit", "presence_edits"]
