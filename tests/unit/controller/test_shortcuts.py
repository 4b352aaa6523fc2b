"""Test the fast paths that parse the usual forms of large outputs with one pattern, against the general parsers."""

from __future__ import annotations

import random
import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.parsing.grep import files
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.services import logs
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import text

ROOT = Path(__file__).parents[3]
EVIDENCE = [path.read_text("utf-8", "surrogateescape") for path in sorted(ROOT.glob("tests/inventories/*/hosts/*/*.evidence"))]


def with_damage(texts: list[str]) -> Iterator[str]:
    rng = random.Random(1)
    for one in texts:
        yield one
        for damage in ("", "\n", " ", "\r", "9", "\n==== stderr\n"):
            at = rng.randint(0, len(one))
            yield one[:at] + damage + one[at + 1 :]


@pytest.mark.parametrize(
    ("module", "pattern", "read", "command_id"),
    [
        (text, "_WRITTEN_PREAMBLE", text.load, ""),
        (logs, "_COMMON_TIMESTAMP", logs.parse.__wrapped__, "zookeeper.log"),
    ],
)
def test_both_read_the_same(monkeypatch: pytest.MonkeyPatch, module, pattern: str, read, command_id: str) -> None:
    recorded = (
        [one.stdout for file in EVIDENCE for one in text.load(file).outputs if one.command_id.startswith(command_id)]
        if command_id
        else EVIDENCE
    )
    assert any(map(getattr(module, pattern).search, recorded)), "real hosts never print the usual form"
    fixtures = sorted((ROOT / "tests/fixtures" / read.__module__.rpartition(".")[2]).rglob("*.txt"))
    texts = list(with_damage([*recorded, *(path.read_text("utf-8", "surrogateescape") for path in fixtures)]))
    quickly = list(map(read, texts))
    monkeypatch.setattr(module, pattern, re.compile("(?!)"))
    assert list(map(read, texts)) == quickly


def test_files_from_grep_keep_their_lines_in_order() -> None:
    assert files("/a:1\r\n/a:/a:2\n/ab:3\nnoise\n/a:4\n/a:cut") == {"/a": "1\n/a:2\n4\n", "/ab": "3\n"}
