# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The connections that differ between two snapshots of the topology.

    changes(earlier, later)     # the connections that were lost or gained, each with the edit that did it

It raises NotComputed. docs/internals/topology-code.md says what it covers, and explains "The words of the code".

comparison       each sender's difference; ipv6: that of the ports' filters
witness          one connection of a difference, walked by the simulator in both versions
edits            the object that differs on its path
attribution      which part of a difference goes back to which edit
change           all that one edit did, in words
past             an earlier version from ZooKeeper's log, and the transaction behind an edit
"""

from __future__ import annotations

from .change import Change, NamedEndpoint
from .comparison import Changes, changes
from .edits import Edit
from .witness import Cause

__all__ = ["Cause", "Change", "Changes", "Edit", "NamedEndpoint", "changes"]
