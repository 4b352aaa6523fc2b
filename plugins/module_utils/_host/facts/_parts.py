# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read sections of a command's output."""

from __future__ import annotations

import re
from typing import Callable, Dict, Optional, TypeVar

from ..parsers._grep import files
from ..parsers._memo import memoised
from ..parsers._parsed import Parsed
from ..parsers._sections import Section, placed, sections
from ._context import Evidence, Missing

T = TypeVar("T")

RESOURCES = "underlay.resources"
ACTIVITY = "underlay.activity"

_WITHOUT_PATH = re.compile(r"\n(?!/)[^\S\n]*\S.*\n")


def parts(evidence: Evidence, item: str) -> Dict[str, Section]:
    """Sections by name, with "" for the text before the first. Ignores the exit code, which only reflects the last command."""
    return _by_name(evidence.text(item, accept=None))


@memoised
def _by_name(text: str) -> Dict[str, Section]:
    return {part.name: part for part in sections(text)}


@memoised
def _lacks_path(text: str) -> bool:
    return _WITHOUT_PATH.search("\n" + text) is not None


def read(evidence: Evidence, item: str, part: Optional[Section], parse: Callable[[str], Parsed[T]]) -> Optional[T]:
    """Parse one section. Returns None if it is absent or unparsable, and notes a gap in the latter case."""
    return evidence.try_take(item, placed(parse(part.text), part)) if part is not None and part.text.strip() else None


def resources(evidence: Evidence) -> Dict[str, str]:
    """The kernel's files that underlay.resources printed, by path."""
    first = parts(evidence, RESOURCES).get("")
    printed = _files(evidence, RESOURCES, first.text if first else "")
    if not printed:
        raise Missing(f"{RESOURCES} contains no kernel files")
    return printed


def _files(evidence: Evidence, item: str, text: str) -> Dict[str, str]:
    """Group lines by path. Lines without a path are reported, because they may hold missing data."""
    if _lacks_path(text):
        evidence.note_missing(f"{item}: a line has no file name")
    return files(text)


def activity(evidence: Evidence, number: int = 1) -> Dict[str, str]:
    """The kernel's files that underlay.activity printed in one round, by path."""
    printed = _files(evidence, ACTIVITY, evidence.text(ACTIVITY, number, accept=(0, 1, 2)))
    if not printed:
        raise Missing(f"{ACTIVITY} contains no kernel files")
    return printed


def activity_again(evidence: Evidence) -> Optional[Dict[str, str]]:
    """Like activity(), for round 2. Returns None, without noting a gap, if there was no second round."""
    if evidence.output(ACTIVITY, 2) is None:
        return None
    try:
        return activity(evidence, 2)
    except Missing as missing:
        evidence.note_missing(str(missing))
        return None
