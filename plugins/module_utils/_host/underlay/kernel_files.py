# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The files under /proc and /sys that two commands print, each line prefixed with its path."""

from __future__ import annotations

import re

from ..evidence import Evidence, Missing
from ..parsing.grep import files

# Settings and sizes, which are read once.
RESOURCES = "underlay.resources"
# Counters, which are read in both rounds.
ACTIVITY = "underlay.activity"

_LINE_WITHOUT_PATH = re.compile(r"\n(?!/)[^\S\n]*\S.*\n")


def read_resources(evidence: Evidence) -> dict[str, str]:
    """The files that underlay.resources printed, by path. Raises Missing."""
    section = evidence.sections(RESOURCES).get("")
    text = section.text if section else ""
    return _by_path(evidence, RESOURCES, text)


def read_activity(evidence: Evidence, round_number: int = 1) -> dict[str, str]:
    """The files that underlay.activity printed in one round, by path. Raises Missing."""
    text = evidence.text(ACTIVITY, round_number, accept=(0, 1, 2))
    return _by_path(evidence, ACTIVITY, text)


def read_second_activity(evidence: Evidence) -> dict[str, str] | None:
    """Like read_activity(), for round 2, but returns None instead of raising. It is no gap if there was no second round."""
    if evidence.output(ACTIVITY, 2) is None:
        return None
    return evidence.optional(lambda: read_activity(evidence, 2))


def _by_path(evidence: Evidence, command_id: str, text: str) -> dict[str, str]:
    """Group lines by path. Lines without a path are reported, because they may hold missing data."""
    if _LINE_WITHOUT_PATH.search("\n" + text):
        evidence.note_gap(f"{command_id}: a line has no file name")
    contents = files(text)
    if not contents:
        raise Missing(f"{command_id} contains no kernel files")
    return contents
