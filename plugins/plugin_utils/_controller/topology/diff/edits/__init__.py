# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which edit of the topology changed a packet's disposition. It needs only the simulator's two walks of that packet.

path      where to look, and in which order
rules     rules, their order, and the members of groups
devices   ports, bridges, routers, routes, tables, balancers and announcements
neutron   whether Neutron's objects account for a difference
"""

from __future__ import annotations

from .devices import presence_edits
from .path import LocatedEdit, PathSegment, find_edit
from .versions import Edit, Versions

__all__ = ["Edit", "LocatedEdit", "PathSegment", "Versions", "find_edit", "presence_edits"]
