# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that no fix advises deleting a database's files by hand, or moving them without a backup."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).resolve().parents[4]
SOURCES = [*ROOT.glob("roles/*/checks/*.yml"), *ROOT.glob("roles/*/log_messages.yml"), *ROOT.glob("plugins/**/*.yml")]

FILES = r"version-2|data(?:Log)?Dir|data director|snapshot|(?:commit|transaction) ?log|sstable|/var/lib/(?:zookeeper|cassandra)"
IN_ONE_CLAUSE = r"(?:(?![.;:] ).)*?"
DELETES = re.compile(rf"(?i)(?<!never )\b(?:rm|delete|remove|wipe|empty|clear|purge) {IN_ONE_CLAUSE}(?:{FILES})")
MOVES = re.compile(rf"(?i)\b(?:mv|move) (?!the \*\.hprof){IN_ONE_CLAUSE}(?:{FILES})")
BACKUP = re.compile(r"(?i)\bback ?up\b")


def strings_in(node: object) -> Iterator[str]:
    """Yield every string in a YAML document."""
    if isinstance(node, str):
        yield node
    elif isinstance(node, dict):
        yield from strings_in(list(node.values()))
    elif isinstance(node, list):
        for child in node:
            yield from strings_in(child)


def risks_data(text: str) -> bool:
    """Return whether a text advises deleting a database's files, or moving them without a backup."""
    by_hand = text.replace("remove snapshots with nodetool", "")
    if DELETES.search(by_hand):
        return True
    return bool(MOVES.search(by_hand)) and not BACKUP.search(by_hand)


def test_no_text_of_the_collection_gives_advice_that_risks_data() -> None:
    documents = [yaml.safe_load(source.read_text("utf-8")) for source in SOURCES]
    assert list(filter(risks_data, strings_in(documents))) == []


@pytest.mark.parametrize("text", ["Run `rm -r /var/lib/zookeeper`.", "Delete the commit log.", "Move dataDir/version-2 away"])
def test_risky_advice_is_recognised(text: str) -> None:
    assert risks_data(text)
