# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Inventories whose hosts replay a record, so that a run contacts no host.

The "test fleet" is the lab's fleet of 14 hosts in tests/inventories. The "demo" is the real cloud of the README: controller, compute1, gw1.
"""

from __future__ import annotations

import shutil
from pathlib import Path

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from real_records import DEMO

from tests.support import ROOT, TESTS, records
from tests.support.runs.runner import AnsibleRunner

HEALTHY_RECORD = TESTS / "inventories/demo-healthy"
# eth1 of compute2 has no carrier, and a full disk has stopped the ZooKeeper server zk2.
BROKEN_RECORD = TESTS / "inventories/demo-record"

# Arguments for Ansible that select the test fleet.
BROKEN_FLEET = ("-i", str(TESTS / "inventories/demo"))  # this inventory replays BROKEN_RECORD by itself
HEALTHY_FLEET = (*BROKEN_FLEET, "-e", f"midonet_replay={HEALTHY_RECORD}")


def fleet_replaying(record: Path) -> tuple[str, ...]:
    """Return the arguments that let the test fleet replay this record."""
    return *BROKEN_FLEET, "-e", f"midonet_replay={record}"


def demo_replaying(record: Path) -> tuple[str, ...]:
    """Return the arguments that let the demo's hosts replay this record."""
    return "-i", str(ROOT / "inventories/real.yml"), "-e", f"midonet_replay={record}"


def replay(runner: AnsibleRunner, record: Path | str, without: str = "") -> Record:
    """Replace the runner's fleet.yml with the hosts of a record, which they then replay, and return the record.

    Args:
        record: Its path, or the name of a real record.
        without: A host to leave out.
    """
    opened = Record.open(records.unpack(record, runner.path) if isinstance(record, str) else record)
    groups = ("api", "zookeeper", "cassandra", "gateway", "compute")
    children = {group: {"hosts": {host: None for host in opened.hosts_in(group) if host != without}} for group in groups}
    runner.write("fleet.yml", {"all": {"children": children, "vars": {"midonet_replay": str(opened.path), "ansible_connection": "local"}}})
    return opened


def set_up_clone(runner: AnsibleRunner) -> None:
    """Give the runner's directory the inventories and the demo's records, as a clone has them after `make setup`."""
    shutil.copytree(ROOT / "inventories", runner.path / "inventories")
    for name, recorded in DEMO.items():
        records.copy(recorded, runner.path / "records/demo" / name)
