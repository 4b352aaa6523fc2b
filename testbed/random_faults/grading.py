"""Grade a run against the draw that was applied."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Literal

from random_faults.cloud import load_yaml
from random_faults.draws import Draw
from random_faults.journal import Run

Grade = Literal["exact", "wider", "wrong", "incomplete", "green"]
Mode = Literal["idle", "traffic", "connectivity"]
# The grades of the runs that no rule decides, by draw and mode.
Overrides = dict[str, dict[Mode, Grade]]


def _has_word(text: str, word: str) -> bool:
    return re.search(rf"(?<![a-z0-9]){re.escape(word)}(?![a-z0-9])", text, re.IGNORECASE) is not None


def grade(draw: Draw, run: Run) -> Grade:
    """Grade by the exit code, and by the host and words of the first cause. Only "green" and "incomplete" are certain."""
    if run.exit_code == 0:
        return "green"
    if not run.first_cause:
        return "incomplete"
    is_on_drawn_host = draw.host in run.cause_hosts or _has_word(run.first_cause, draw.host)
    if not is_on_drawn_host:
        return "wrong"
    names_the_change = all(_has_word(run.cause_text, keyword) for keyword in draw.change.keywords)
    return "exact" if names_the_change else "wider"


def load_overrides(path: Path) -> Overrides:
    return load_yaml(path, Overrides) if path.exists() else {}
