# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the connections that differ between two snapshots of the topology, and the edit that caused each difference.

Start with changes(earlier, later), which may raise NotComputed. docs/internals/architecture.md describes its coverage and terms. A
"labelled" set of connections also records who receives each connection: a port, a router or the outside.

- changed_objects, bound: find the objects that differ, and the connections that can meet them.
- comparison: computes the connections that each sender has lost or gained. ipv6 does so for the IPv6 filters of ports.
- attribution: splits a difference by the edits that caused it, with topology/witness.py and topology/edits.
- change: describes the effect of each edit for the operator.
"""

from __future__ import annotations

from ....topology.edits import Edit
from ....topology.witness import Cause
from .change import Change, NamedEndpoint
from .comparison import Changes, changes

__all__ = ["Cause", "Change", "Changes", "Edit", "NamedEndpoint", "changes"]
