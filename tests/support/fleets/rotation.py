# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the share of a long sweep that one run of `make accuracy` takes. Consecutive seeds take turns, so none is left out for good."""

from __future__ import annotations

import os
from collections.abc import Iterable

# make accuracy sets and prints it.
SEED = int(os.environ.get("ACCURACY_SEED", "0"))


def in_turn[T](cases: Iterable[T], one_in: int) -> list[T]:
    """Return one case in so many. That many consecutive seeds cover all of them."""
    return list(cases)[SEED % one_in :: one_in]
