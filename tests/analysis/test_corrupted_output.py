# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Malformed output never crashes our code: invalid numbers, wrong separators, truncated lines and missing words."""

from __future__ import annotations

import random
import re
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator.generate import fleet
from simulator.write import write

ODD_NUMBERS = ("\u00b2", "1e999", "-1", "9" * 23, "NaN", "0x", "", "\u0663", "1_000", "007", "1.5.6", "null", "0")
ODD_ADDRESSES = ("999.1.1.1", "10.0.0.1/33", "fe80::1%eth0", "::1", "10.0.0.01", "10.0.0.0/0", "host.", "-", "1.1", "ff02::1", "10.0.0.1;2")


def corrupt(line: str, rng: random.Random) -> str:
    """Corrupt the line in a randomly chosen way."""
    return rng.choice(
        (
            lambda: line.replace(",", ";"),
            lambda: re.sub(r"[0-9]+", lambda _: rng.choice(ODD_NUMBERS), line),
            lambda: re.sub(r"(?:[0-9]+\.){3}[0-9]+", lambda _: rng.choice(ODD_ADDRESSES), line),
            lambda: re.sub(r"(?<=[=: ])[0-9]+", lambda _: rng.choice(ODD_NUMBERS), line, count=1),
            lambda: line[: rng.randrange(len(line) + 1)],
            lambda: line.replace('"', "").replace("{", "["),
            lambda: re.sub(r"[A-Za-z]{3,}", lambda word: rng.choice(("", "None", "\u202e", "x" * 300, word[0].upper())), line, count=1),
        )
    )()


def corrupt_a_tenth_of_the_lines(file: Path, rng: random.Random) -> None:
    """Corrupt a file of evidence, except for the headers that separate its commands."""
    lines = file.read_text(errors="surrogateescape").split("\n")
    changed = [corrupt(line, rng) if not line.startswith("====") and rng.random() < 0.1 else line for line in lines]
    file.write_text("\n".join(changed), errors="surrogateescape")


@pytest.mark.parametrize(("seed", "generation"), [(0, "legacy"), (1, "v5"), (2, "legacy"), (3, "v5")])
def test_corrupted_output_crashes_neither_the_diagnosis_nor_the_reports(seed: int, generation: str, tmp_path: Path) -> None:
    fleet_state, _expected = fleet(7, generation, seed)
    record = write(fleet_state, tmp_path / "record", heavy=True)
    rng = random.Random(seed)
    for file in record.path.rglob("*.evidence"):
        corrupt_a_tenth_of_the_lines(file, rng)
    analysis = Analysis(record)
    assert analysis.diagnosis["tool_errors"] == []
    assert analysis.write_reports() == []
