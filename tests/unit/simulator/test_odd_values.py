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

NUMBERS = ("\u00b2", "1e999", "-1", "9" * 23, "NaN", "0x", "", "\u0663", "1_000", "007", "1.5.6", "null", "0")
ADDRESSES = ("999.1.1.1", "10.0.0.1/33", "fe80::1%eth0", "::1", "10.0.0.01", "10.0.0.0/0", "host.", "-", "1.1", "ff02::1", "10.0.0.1;2")


def corrupt(line: str, rng: random.Random) -> str:
    """Corrupt the line in a randomly chosen way."""
    return rng.choice(
        (
            lambda: line.replace(",", ";"),
            lambda: re.sub(r"[0-9]+", lambda _: rng.choice(NUMBERS), line),
            lambda: re.sub(r"(?:[0-9]+\.){3}[0-9]+", lambda _: rng.choice(ADDRESSES), line),
            lambda: re.sub(r"(?<=[=: ])[0-9]+", lambda _: rng.choice(NUMBERS), line, count=1),
            lambda: line[: rng.randrange(len(line) + 1)],
            lambda: line.replace('"', "").replace("{", "["),
            lambda: re.sub(r"[A-Za-z]{3,}", lambda word: rng.choice(("", "None", "\u202e", "x" * 300, word[0].upper())), line, count=1),
        )
    )()


@pytest.mark.parametrize("seed", range(4))
def test_nothing_breaks(seed: int, tmp_path: Path) -> None:
    rng = random.Random(seed)
    made, _expected = fleet(7, ("legacy", "v5")[seed % 2], seed, ())
    record = write(made, tmp_path / "record", heavy=True)
    for path in record.path.rglob("*.evidence"):
        lines = path.read_text(errors="surrogateescape").split("\n")
        changed = [corrupt(line, rng) if line[:4] != "====" and rng.random() < 0.1 else line for line in lines]
        path.write_text("\n".join(changed), errors="surrogateescape")
    analysis = Analysis(record)
    told = analysis.diagnosis
    assert told["tool_errors"] + analysis.write_reports() == []
