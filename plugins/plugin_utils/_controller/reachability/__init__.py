# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The reachability matrix of reachability_info: which senders can reach each destination. Start at builder.build_matrix().

schema.py has the types of the result. page.py, spreadsheet.py and exposure.py show it, and draft.py writes a first file of expectations.
"""

from __future__ import annotations

from .builder import build_matrix
from .schema import Matrix

__all__ = ["Matrix", "build_matrix"]
