# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the /proc and /sys files that underlay.resources and underlay.activity print as "PATH:LINE"."""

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
    """Return the contents of the collected files with kernel settings and sizes, such as sysctls and /proc/meminfo, by path.

    Raises:
        Missing: The command printed no files.
    """
    section = evidence.sections(RESOURCES).get("")  # the files come first, without a section header
    text = section.text if section else ""
    return _contents_by_path(evidence, RESOURCES, text)


def read_activity(evidence: Evidence, round_number: int = 1) -> dict[str, str]:
    """Return the contents of the kernel's counter files, such as /proc/stat, by path. Each collection round takes one sample.

    Raises:
        Missing: The command printed no files in that round.
    """
    # grep exits with 1 if nothing matches, and with 2 if this host lacks one of the files.
    text = evidence.text(ACTIVITY, round_number, accept=(0, 1, 2))
    return _contents_by_path(evidence, ACTIVITY, text)


def read_second_activity(evidence: Evidence) -> dict[str, str] | None:
    """Return the second sample of the kernel's counter files by path, or None if there is none.

    Unusable output also gives None, and marks the facts as incomplete. A run that took no second sample leaves them complete.
    """
    if evidence.output(ACTIVITY, round_number=2) is None:
        return None
    return evidence.optional(lambda: read_activity(evidence, round_number=2))


def _contents_by_path(evidence: Evidence, command_id: str, text: str) -> dict[str, str]:
    """Group "PATH:LINE" output into the contents of each file, and raise Missing if there are no files.

    A line without a path may belong to any file, so the facts are then marked as incomplete.
    """
    if _LINE_WITHOUT_PATH.search("\n" + text):
        evidence.note_gap(f"{command_id}: a line has no file name", command_id)
    contents = files(text)
    if not contents:
        raise Missing(f"{command_id} contains no kernel files", command_id)
    return contents
