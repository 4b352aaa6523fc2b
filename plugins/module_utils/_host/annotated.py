# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Provide typing.Annotated, with which record types attach a description to each field.

Python 3.8 lacks it. A placeholder is enough there, because annotations are never evaluated on hosts.
"""

from __future__ import annotations

import sys

if sys.version_info >= (3, 9):
    from typing import Annotated
else:
    Annotated = None

__all__ = ["Annotated"]
