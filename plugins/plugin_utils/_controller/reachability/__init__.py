# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The reachability matrix: which senders can reach each destination. Start at builder.build_matrix().

builder          computes the matrix
schema           the types of the result
outages          the links, agents and BGP sessions that the matrix assumes to be up
symbolic_cloud   a topology with its symbolic engine (also used by topology.diff)
receivers        the kinds, names and addresses of receivers (also used by topology.diff)
"""

from __future__ import annotations

from .builder import build_matrix
from .schema import Matrix

__all__ = ["Matrix", "build_matrix"]
