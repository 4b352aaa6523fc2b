# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The words for a way in which a host stands out. PRIVATE to the collection."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Any

from ..texts import catalogue, t
from .conditions import is_number
from .features import Features, Place, is_same


def difference_text(place: Place, value: Any, values_of_peers: Mapping[Place, Sequence[Any]]) -> str:
    """For example "link settings eth1: duplex Half (42 others: Full)". A value of None means that the host lacks it."""
    peer_values = values_of_peers.get(place, ())
    total = len(values_of_peers.get(place.parent, ()))
    path, name = _readable(place)
    if not name:
        what = value if isinstance(value, str) else place.row
        key = "outlier.no_row" if value is None else "outlier.row"
        return t(key, where=path, what=what, n=len(peer_values), total=total)
    lacking = [None] * (total - len(peer_values))
    others = _summary([*peer_values, *lacking], place)
    return t("outlier.value", where=f"{path} {place.row}".strip(), name=name, value=_value_text(value, place), n=total, others=others)


def history_text(place: Place, earlier: Features, now: Features) -> str:
    """A property's value in the last healthy run, if it has changed."""
    if place.parent not in earlier or is_same(place, earlier, now):
        return ""
    if not place.name:
        return t("outlier.new" if place in now else "outlier.gone")
    return t("outlier.was", value=_value_text(earlier.get(place), place))


def _readable(place: Place) -> tuple[str, str]:
    """A place's path and property in words."""
    if place.is_raw:  # a command's ID, and a setting as the host prints it
        return place.path.removesuffix(":"), place.name
    name = _as_words(place.name)
    if _unit(place):
        name = name.removesuffix(" " + place.name.rpartition("_")[2])
    return _as_words(place.path), name


def _as_words(identifier: str) -> str:
    return re.sub("[._]", " ", identifier.replace("delta.", ""))


def _summary(peer_values: Sequence[Any], place: Place) -> str:
    """The range of the peers' numbers, or their two most common values."""
    common = Counter(peer_values).most_common()
    if len(common) > 2 and all(map(is_number, peer_values)):
        return t("outlier.range", low=f"{min(peer_values):,}", high=_value_text(max(peer_values), place))
    return ", ".join(_value_text(value, place) for value, _count in common[:2])


def _unit(place: Place) -> str:
    return str(catalogue()["unit"].get(place.name.rpartition("_")[2], ""))


def _value_text(value: Any, place: Place) -> str:
    if is_number(value):
        return f"{value:,} {_unit(place)}".strip()
    if isinstance(value, bool):
        return t("word.yes" if value else "word.no")
    return str(value) if value else t("word.none")
