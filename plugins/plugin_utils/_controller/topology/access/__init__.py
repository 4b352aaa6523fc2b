# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Who can reach whom, and what a change did to that. PRIVATE to the collection: may change without notice.

    matrix = Matrix(topology_of(record))
    describe(matrix)            # as plain data
    changes(earlier, matrix)    # the connections that were lost or gained

docs/reachability.md says what the matrix covers.
"""

from __future__ import annotations

from .changes import Change, Changes, changes
from .description import Description, describe
from .matrix import Matrix

__all__ = ["Change", "Changes", "Description", "Matrix", "changes", "describe"]
