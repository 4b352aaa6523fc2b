# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""typing.Annotated for record types: a field's type with its description.

Python 3.8 has none and needs none, because annotations are never evaluated on hosts.
"""

from __future__ import annotations

import sys

if sys.version_info >= (3, 9):
    from typing import Annotated
else:
    Annotated = None

__all__ = ["Annotated"]
