# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Diagnose the records of three voters and an observer of ZooKeeper 3.10.0. See zookeeper-3.10/NOTES.md."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.zookeeper import purge
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from real_records import extract_recording

from tests.support import RECORDED


def diagnose(name: str, directory: Path, without: tuple[str, ...] = ()) -> tuple[set[str], str]:
    """Return the causes as check@host, and the whole diagnosis as text."""
    extract_recording(RECORDED / "zookeeper-3.10" / "records.tar.xz", directory)
    record = directory / name
    manifest = json.loads((record / "manifest.json").read_text())
    for host in without:
        shutil.rmtree(record / "hosts" / host)
        del manifest["hosts"][host]
    (record / "manifest.json").write_text(json.dumps(manifest))
    diagnosis = Analysis.open(record).diagnosis
    findings = [finding for cause in diagnosis["causes"] for finding in cause["findings"]]
    return {f"{finding['check']}@{finding['subject']['host']}" for finding in findings}, json.dumps(diagnosis)


@pytest.mark.parametrize(
    ("name", "expected", "words"),
    [
        ("healthy", set(), "purgeInterval=720 overflows"),
        ("sasl-required", set(), '"outcome": "partial"'),
        ("log-disk-full", {"zookeeper.disk@zk1"}, "/srv is 100% full"),
        ("quorum-lost", {"zookeeper.process@zk1", "zookeeper.process@zk2"}, "ZooKeeper has no quorum"),
        ("voters-cut-off", {"zookeeper.peer_ports@zk1", "zookeeper.peer_ports@zk2", "zookeeper.process@zk4"}, "no quorum: zk1 and zk2 are"),
    ],
)
def test_an_ensemble_with_an_observer(name, expected, words, tmp_path):
    causes, text = diagnose(name, tmp_path)
    assert causes == expected and words in text


@pytest.mark.parametrize("without", [(), ("zk2", "zk3")])
def test_a_stopped_observer_is_no_lost_voter(without, tmp_path):
    causes, text = diagnose("observer-stopped", tmp_path, without)
    assert causes == {"zookeeper.process@zk4"}
    assert "1 of 3 voters" not in text


@pytest.mark.parametrize(
    ("interval", "version", "effect"),
    [
        ("596", "3.10.0", "on"),
        ("597", "3.10.0", "overflows"),
        ("30d", "3.10.0", "overflows"),
        ("720m", "3.10.0", "on"),
        ("1440", "3.10.0", "on"),  # it wraps around to ten days
        ("720", None, "overflows"),
        ("720", "3.9.4", "overflows_after_upgrade"),
        ("0", "3.4.8", "off"),
        (None, "3.4.8", "unset"),
        ("monthly", "3.10.0", None),
    ],
)
def test_the_effect_of_a_purge_interval(interval, version, effect):
    assert purge.effect_of(interval, version) == effect
