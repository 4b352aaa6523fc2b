# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Diagnose the records of three voters and an observer, zk4, of ZooKeeper 3.10.0. See ../recorded/zookeeper-3.10/NOTES.md."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from real_records import extract_recording

from tests.support import RECORDED
from tests.support.analyses import diagnose
from tests.support.edits import NotInInventory
from tests.support.scenarios.truth import findings_of


@pytest.fixture(scope="module")
def records(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return the directory that has the records, by their names."""
    directory = tmp_path_factory.mktemp("zookeeper")
    extract_recording(RECORDED / "zookeeper-3.10/records.tar.xz", directory)
    return directory


@pytest.mark.parametrize(
    ("name", "causes", "phrase"),
    [
        ("healthy", set(), "purgeInterval=720 overflows"),  # the servers have that setting, which is no cause
        ("sasl-required", set(), '"outcome": "partial"'),  # like all these runs, it checks only the layer zookeeper
        ("log-disk-full", {"zookeeper.disk@zk1"}, "/srv is 100% full"),  # /srv has the transaction log
        ("quorum-lost", {"zookeeper.process@zk1", "zookeeper.process@zk2"}, "ZooKeeper has no quorum"),  # zk1 and zk2 are stopped
        # zk1 and zk2 have no network, and zk4 is stopped.
        ("voters-cut-off", {"zookeeper.peer_ports@zk1", "zookeeper.peer_ports@zk2", "zookeeper.process@zk4"}, "no quorum: zk1 and zk2 are"),
    ],
)
def test_each_state_of_an_ensemble_with_an_observer_gets_its_causes(name, causes, phrase, records):
    diagnosis = diagnose(Record.open(records / name))
    assert findings_of(diagnosis["causes"]) == causes
    assert phrase in json.dumps(diagnosis)


@pytest.mark.parametrize("left_out", [[], ["zk2", "zk3"]], ids=["all servers", "only one voter in the inventory"])
def test_a_stopped_observer_is_no_lost_voter(left_out, records, tmp_path):
    path = shutil.copytree(records / "observer-stopped", tmp_path / "record")
    NotInInventory(left_out)(Record.open(path))
    diagnosis = diagnose(Record.open(path))
    assert findings_of(diagnosis["causes"]) == {"zookeeper.process@zk4"}
    assert "1 of 3 voters" not in json.dumps(diagnosis)
