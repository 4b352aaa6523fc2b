# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Arrange the drawing of racks below their spines, with the faulty part marked. templates/cause_diagram.html.j2 draws it.

The spines that no lossy flow crosses share one box.
"""

from __future__ import annotations

from collections.abc import Sequence
from itertools import product

from msgspec import Struct

from ..texts import sentence
from ..texts.plain import natural

_COLUMN_PX = 120
_ROW_PX = 72
_MOST_COLUMNS = 4


class Box(Struct, frozen=True):
    """A spine, a rack or a host, with its centre in pixels."""

    name: str
    caption: str
    x: float
    y: float
    is_faulty: bool = False


class Cable(Struct, frozen=True):
    """A line between two boxes."""

    upper: Box
    lower: Box
    is_faulty: bool = False


class FabricDrawing(Struct, frozen=True):
    """The boxes and cables of a drawing, and its size in pixels. Faulty cables come last, so that they lie on top."""

    boxes: Sequence[Box]
    cables: Sequence[Cable]
    width: int
    height: int


def draw_fabric(part: str, place: list[str], lossy_racks: Sequence[str], known_spines: Sequence[str]) -> FabricDrawing:
    """Arrange the drawing from a finding's values `part`, `place`, `racks` and `spines` (fleet/underlay/fabric/parts.py)."""
    spines = _spine_names(known_spines)
    racks = _rack_names(lossy_racks)
    width = _COLUMN_PX * max(len(spines), len(racks), 2)
    upper = _row(0, spines, width, faulty=place if part == "switch" else ())
    lower = _row(1, racks, width, faulty=_faulty_racks(part, place, lossy_racks, known_spines))
    boxes = [*upper, *lower]
    cables = [Cable(spine, rack, part == "link" and place[:2] == [rack.name, spine.name]) for spine, rack in product(upper, lower)]
    if part == "uplink":
        rack = next(rack for rack in lower if rack.name == lossy_racks[0])
        host = Box(place[0], sentence(t"uplink {place[1] or None}", t"host"), rack.x, rack.y + _ROW_PX)
        boxes.append(host)
        cables.append(Cable(rack, host, is_faulty=True))
    height = int(max(box.y for box in boxes)) + _ROW_PX // 3
    return FabricDrawing(boxes, sorted(cables, key=lambda cable: cable.is_faulty), width, height)


def _faulty_racks(part: str, place: Sequence[str], racks: Sequence[str], spines: Sequence[str]) -> Sequence[str]:
    """Return the racks to mark. A switch that is no spine is a leaf of the rack with the most lossy flows."""
    if part == "switch" and place[0] not in spines:
        return racks[:1]
    return place if part in ("rack", "racks") else []


def _spine_names(known: Sequence[str]) -> list[tuple[str, str]]:
    """Return (name, caption) for the spines that lossy flows cross, and one entry for the rest."""
    named = [(address, "spine") for address in sorted(known, key=natural)[: _MOST_COLUMNS - 1]]
    return [*named, ("other spines" if named else "routers", "")]


def _rack_names(racks: Sequence[str]) -> list[tuple[str, str]]:
    """Return (name, caption) for the first racks, and one entry for those that there is no room for."""
    shown = racks if len(racks) <= _MOST_COLUMNS else racks[: _MOST_COLUMNS - 1]
    named = [(rack, "rack") for rack in sorted(shown, key=natural)]
    return named if shown is racks else [*named, (f"{len(racks) - len(shown):,} other racks", "")]


def _row(number: int, names: Sequence[tuple[str, str]], width: int, faulty: Sequence[str]) -> list[Box]:
    """Spread boxes evenly over a row, counted from the top."""
    step = width / len(names)
    y = number * _ROW_PX + _ROW_PX // 3
    return [Box(name, caption, (column + 0.5) * step, y, name in faulty) for column, (name, caption) in enumerate(names)]
