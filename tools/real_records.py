#!/usr/bin/env python3
"""Diagnose a record of a cloud with real MidoNet agents: `make demo-real RECORD=NAME`. Without a name, list a selection."""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
import tarfile
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[1]
# The records of the README's examples, by their name in records/demo.
DEMO = {"broken": "demo-broken", "before": "demo-healthy", "after": "demo-after-change"}
# The records that a newcomer is offered: one for each kind of fault or question.
FEATURED = {
    "cloud-healthy": "A healthy cloud with traffic.",
    "neutron-agent-killed": "An agent was killed.",
    "cloud2-agent-stalled": "An agent is running, but handles no packets.",
    "stale-rule-deleted": "An agent has missed the deletion of a security group rule.",
    "neutron-gre-dropped": "A host's firewall drops tunnel packets.",
    "cloud-path-mtu-1400": "A switch drops large packets.",
    "neutron-quorum-lost": "ZooKeeper has lost its quorum.",
    "ha-bgp-session-down": "One of two gateways has lost its BGP session.",
    "cloud-changed-while-cluster-down": "Neutron and MidoNet are out of sync.",
    "nova-migration-failed": "A failed live migration has left a port unbound.",
    "nova-ticket-plug-failed": "locate: Nova shows a VM as ACTIVE, but it has no network.",
    "neutron-group-lacks-ssh": "trace: a security group blocks SSH.",
}


@dataclass(frozen=True)
class RealRecord:
    """What `make demo-real` needs of a scenario in tests/scenarios/recorded."""

    archive: Path
    about: str
    exit_code: int
    playbook: str
    vars: Mapping[str, str]

    def unpack(self, directory: Path) -> Path:
        """Extract the record into a directory, and return its path."""
        return directory / Path(extract_recording(self.archive, directory)[0]).parts[0]

    def arguments(self, record: Path) -> list[str]:
        """Return the ansible-playbook arguments that analyse the unpacked record."""
        return [f"midonet.diagnostics.{self.playbook}", "-e", json.dumps({**self.vars, "midonet_record": str(record)})]


@cache
def archives() -> dict[str, Path]:
    """Return the archive of each real record, by the record's name."""
    return {archive.name.removesuffix(".tar.xz"): archive for archive in sorted(ROOT.glob("tests/recorded/*/records/*.tar.xz"))}


def real_records() -> dict[str, RealRecord]:
    """Load the scenario of each real record, by the record's name."""
    records = {}
    for file in sorted(ROOT.glob("tests/scenarios/recorded/*.yml")):
        for name, scenario in yaml.safe_load(file.read_text("utf-8")).items():
            truth = scenario["truth"]
            exit_code = truth.get("exit_code", 2 if truth["outcome"] in ("faults", "incomplete") else 0)
            records[name] = RealRecord(archives()[name], scenario["about"], exit_code, scenario["playbook"], scenario.get("vars", {}))
    return records


def extract_recording(path: Path, directory: Path) -> list[str]:
    """Extract one of this repository's own archives into a directory, and return the names of its members."""
    with tarfile.open(path) as archive:
        archive.extractall(directory)
        return archive.getnames()


def unpack_demo(directory: Path) -> None:
    """Unpack the records of the README's examples, replacing earlier copies."""
    records = real_records()
    for name, recorded in DEMO.items():
        shutil.rmtree(directory / name, ignore_errors=True)
        records[recorded].unpack(directory).rename(directory / name)


def print_list(descriptions: Mapping[str, str]) -> None:
    """Print each record's name and description."""
    print("Run `make demo-real RECORD=NAME` with one of these recordings:\n")
    width = max(map(len, descriptions))
    for name, description in descriptions.items():
        print(f"  {name:{width}}  {description}")


def main(name: str = "") -> int:
    """Diagnose the named record, and return 0 if the playbook's exit code matches its scenario."""
    if name == "--unpack-demo":
        unpack_demo(ROOT / "records/demo")
        return 0
    records = real_records()
    if name == "--all":
        print_list({known: record.about for known, record in records.items()})
        return 0
    if name not in records:
        if name:
            print(f"There is no recording named {name}.")
        print_list(FEATURED)
        print(f"\n`make demo-real ARGS=--all` lists all {len(records)}.")
        return 1 if name else 0
    record = records[name]
    playbook = str(Path(sys.executable).with_name("ansible-playbook"))
    ended = subprocess.run([playbook, *record.arguments(record.unpack(ROOT / ".cache/real" / name))], check=False)
    print(f"\nmake demo-real: exit code {ended.returncode}, expected {record.exit_code}. The truth: {record.about}.")
    return int(ended.returncode != record.exit_code)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:2]))
