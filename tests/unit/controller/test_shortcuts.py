"""The usual forms of large texts are read by one pattern. The general readers are the reference."""

from __future__ import annotations

import random
import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.overlay import mm_dpctl
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.parsing import usual as _usual
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.parsing.grep import files
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.services import logs
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.underlay import ip_link, ip_neigh, ping
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import fleet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import text
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import host_facts, pipeline

ROOT = Path(__file__).parents[3]
EVIDENCE = [path.read_text("utf-8", "surrogateescape") for path in sorted(ROOT.glob("inventories/*/hosts/*/*.evidence"))]


def with_damage(texts: list[str]) -> Iterator[str]:
    chance = random.Random(1)
    for one in texts:
        yield one
        for damage in ("", "\n", " ", "\r", "9", "\n==== stderr\n"):
            at = chance.randint(0, len(one))
            yield one[:at] + damage + one[at + 1 :]


@pytest.mark.parametrize(
    ("module", "pattern", "fast_path", "read", "item"),
    [
        (text, "_WRITTEN_PREAMBLE", None, text.load, ""),
        (_usual, "_PING", _usual.pings, ping.parse, "underlay.ping"),
        (_usual, "_LINK", _usual.links, ip_link.parse, "underlay.ip_link"),
        (_usual, "_DATAPATH", _usual.datapath, mm_dpctl.parse_show, "overlay.datapath"),
        (logs, "_USUAL", None, logs.parse, "zookeeper.log"),
    ],
)
def test_both_read_the_same(monkeypatch: pytest.MonkeyPatch, module, pattern: str, fast_path, read, item: str) -> None:
    recorded = [one.stdout for file in EVIDENCE for one in text.load(file).outputs if one.item.startswith(item)] if item else EVIDENCE
    recorded = [one.partition("### tunnels")[0] for one in recorded] if item else recorded
    assert any(map(fast_path or getattr(module, pattern).search, recorded)), "real hosts never print the usual form"
    fixtures = sorted((ROOT / "tests/fixtures" / read.__module__.rpartition(".")[2]).rglob("*.txt"))
    texts = list(with_damage([*recorded, *(path.read_text("utf-8", "surrogateescape") for path in fixtures)]))
    quickly = list(map(read, texts))
    monkeypatch.setattr(module, pattern, re.compile("(?!)"))
    assert list(map(read, texts)) == quickly


@pytest.mark.parametrize(
    ("read", "fixture", "ignored"),
    [
        (ip_neigh.parse, "ip_neigh/iproute2-6.1.txt", " router"),
    ],
)
def test_usual_lines_read_like_those_with_an_ignored_field(read, fixture: str, ignored: str) -> None:
    usual = (ROOT / "tests/fixtures" / fixture).read_text()
    assert read(usual).data == read("".join(f"{line.rstrip()}{ignored}\n" for line in usual.splitlines())).data != []


def test_nothing_that_is_kept_depends_on_the_counters_of_taps() -> None:
    parts, skipped = pipeline.parts_of(pipeline.collection_checks()), 0
    for record in (Record.open(path.parent) for path in ROOT.glob("inventories/*/manifest.json")):
        for host in record.hosts():
            full, lean = (host_facts.facts_of(record, host, skip) for skip in ((), ["tap counters"]))
            skipped += full != lean
            assert fleet.read_host(full, parts).facts == fleet.read_host(lean, parts).facts
    assert skipped


def test_files_from_grep_keep_their_lines_in_order() -> None:
    assert files("/a:1\r\n/a:/a:2\n/ab:3\nnoise\n/a:4\n/a:cut") == {"/a": "1\n/a:2\n4\n", "/ab": "3\n"}
