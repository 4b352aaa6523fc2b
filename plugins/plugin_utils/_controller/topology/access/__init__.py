# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Who can reach whom, and what a change did to that. PRIVATE to the collection: may change without notice.

    matrix(topology)            # by destination, as plain data
    changes(earlier, later)     # the connections that were lost or gained, each with the edit that did it

Both raise NotComputed. docs/internals/topology-code.md says what they cover, and explains "The words of the code".

snapshot         one topology's senders with their reach; receivers: their kinds, names and addresses
listing          the matrix; description: its shape; outages: what it assumes to be up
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
from .description import Matrix
from .edits import Edit
from .listing import matrix
from .witness import Cause

__all__ = ["Cause", "Change", "Changes", "Edit", "Matrix", "NamedEndpoint", "changes", "matrix"]
