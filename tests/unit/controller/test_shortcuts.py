# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Some parsers have a fast path for the usual form of their input. It never changes their result."""

from __future__ import annotations

import random
import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.parsing import grep
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.services import logs
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import text

from tests.support import TESTS

NEVER_MATCHES = re.compile("(?!)")


def texts_of(paths: Iterator[Path]) -> list[str]:
    return [path.read_text("utf-8", "surrogateescape") for path in sorted(paths)]


def with_damaged_copies(originals: list[str]) -> list[str]:
    """Return each text, and copies of it in which one random character is removed or replaced."""
    rng, texts = random.Random(1), []
    for original in originals:
        texts.append(original)
        for damage in ("", "\n", " ", "\r", "9", "\n==== stderr\n"):
            position = rng.randint(0, len(original))
            texts.append(original[:position] + damage + original[position + 1 :])
    return texts


@pytest.fixture(scope="module")
def evidence_files() -> list[str]:
    return texts_of(TESTS.glob("inventories/*/hosts/*/*.evidence"))


def test_evidence_files_load_the_same_without_the_fast_path(evidence_files: list[str], monkeypatch: pytest.MonkeyPatch) -> None:
    assert any(map(text._WRITTEN_PREAMBLE.search, evidence_files)), "no real file takes the fast path"
    files = with_damaged_copies(evidence_files)
    with_fast_path = list(map(text.load, files))

    monkeypatch.setattr(text, "_WRITTEN_PREAMBLE", NEVER_MATCHES)
    assert list(map(text.load, files)) == with_fast_path


def test_logs_parse_the_same_without_the_fast_path(evidence_files: list[str], monkeypatch: pytest.MonkeyPatch) -> None:
    outputs = (output for file in evidence_files for output in text.load(file).outputs)
    real_logs = [output.stdout for output in outputs if output.command_id.startswith("zookeeper.log")]
    assert any(map(logs._COMMON_TIMESTAMP.search, real_logs)), "no real log takes the fast path"
    all_logs = with_damaged_copies(real_logs + texts_of((TESTS / "fixtures/logs").rglob("*.txt")))
    parse_uncached = logs.parse.__wrapped__
    with_fast_path = list(map(parse_uncached, all_logs))

    monkeypatch.setattr(logs, "_COMMON_TIMESTAMP", NEVER_MATCHES)
    assert list(map(parse_uncached, all_logs)) == with_fast_path


def test_the_output_of_grep_is_split_into_files_with_their_whole_lines_in_order() -> None:
    """Each line is PATH:TEXT. The last one has no newline, so it was cut and is left out."""
    output = "/a:1\r\n/a:/a:2\n/ab:3\nnoise\n/a:4\n/a:cut"
    assert grep.files(output) == {"/a": "1\n/a:2\n4\n", "/ab": "3\n"}
