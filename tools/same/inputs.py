#!/usr/bin/env python3
"""Write the records that `make same` analyses, and print their paths.

usage: inputs.py DIRECTORY KIND…

records  every record that is kept in the repository, and one for each real tree of NSDB
faults   the smallest generated fleet with each fault, and healthy ones, of both generations
cases    the edited records of tests/cases
checks   the small fleets in which each check fails, warns or cannot decide

The name of a record ends with a digest of what it was made from, so that it and its snapshots can be used again.
"""

from __future__ import annotations

import hashlib
import json
import shutil
import sys
import tarfile
import tempfile
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / name) for name in (".build", "testbed", "tests/accuracy", "tests/cases", "tests/recorded", "tools")]
sys.path += [str(ROOT / "tests/unit" / name) for name in ("controller/causes", "controller/checks", "host/parsers")]

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from simulator import generate, healthy, healthy_variants, write
from simulator.model import Generation

from tests.cases import test_cases
from tests.support.checks import check_cases
from tests.support.clouds import (
    cloud_cases,
    real_neutron,
    recorded_cloud,
    recorded_nsdb,
)
from tests.support.fleets.generated import GENERATIONS, faults_of, smallest

_HEALTHY_HOSTS = 14


class Input(NamedTuple):
    """A record to analyse, with the digest of its sources and a function that writes it to a path."""

    name: str
    digest: str
    write: Callable[[Path], object]


def digest_of(*sources: Path) -> str:
    """Return a short hash of the given files and of all files in the given directories."""
    digest = hashlib.sha256()
    for source in sources:
        for file in sorted([source, *source.rglob("*")]):
            if file.is_file() and file.suffix != ".pyc":
                digest.update(file.read_bytes())
    return digest.hexdigest()[:8]


def generator_digest() -> str:
    """Hash the sources that generated fleets depend on."""
    testbed = [ROOT / "testbed" / name for name in ("simulator", "faults", "formats")]
    return digest_of(*testbed, recorded_nsdb.READER.parent, *sorted(ROOT.glob("roles/*/commands.yml")))


def committed_records() -> Iterator[Input]:
    """Yield the records in the repository, and one for each recorded NSDB tree."""
    for manifest in sorted(ROOT.glob("tests/inventories/*/manifest.json")):
        yield Input(manifest.parent.name, digest_of(manifest.parent), partial(shutil.copytree, manifest.parent))
    for archive in sorted(ROOT.glob("tests/recorded/**/*.tar.xz")):
        if _holds_record(archive):
            yield Input(archive.name.removesuffix(".tar.xz"), digest_of(archive), partial(_unpack, archive))
    for file in sorted(ROOT.glob("tests/recorded/nsdb-and-api/*.json.xz")):
        name = file.name.removesuffix(".json.xz")
        yield Input(f"nsdb-{name}", digest_of(file, recorded_nsdb.READER.parent), partial(_write_real_tree, name))


def _write_real_tree(name: str, target: Path) -> None:
    recording = recorded_nsdb.recording(name)
    if "api" in recording:
        tree, cloud = recording["tree"], real_neutron.Cloud(recording["api"], {})
    else:
        tree, cloud = recording, real_neutron.cloud()
    real_neutron.write_record(cloud, target, recorded_cloud.snapshot_of(tree), "legacy" if name.startswith("2015") else "v5")


def _holds_record(archive: Path) -> bool:
    """Return whether an archive holds a record. Others hold, for example, a ZooKeeper data directory."""
    with tarfile.open(archive) as tar:
        return any(Path(member.name).name == "manifest.json" for member in tar)


def _unpack(archive: Path, target: Path) -> None:
    with tempfile.TemporaryDirectory() as directory, tarfile.open(archive) as tar:
        tar.extraction_filter = getattr(tarfile, "data_filter", None)  # since Python 3.11.4
        tar.extractall(directory)
        manifest = min(Path(directory).rglob("manifest.json"), key=lambda path: len(path.parts))  # confirmation rounds have their own
        shutil.copytree(manifest.parent, target)


def generated_fleets() -> Iterator[Input]:
    """Yield a fleet for each fault and each healthy variant, in both MidoNet generations."""
    digest = generator_digest()
    for generation in GENERATIONS:
        for fault in faults_of(generation):
            yield Input(f"{fault}-{generation}", digest, partial(_write_faulty, fault, generation))
        for variant in ("", *healthy_variants.names(generation)):
            yield Input(f"{variant or 'healthy'}-{generation}", digest, partial(_write_healthy, variant, generation))


def _write_faulty(fault: str, generation: Generation, target: Path) -> None:
    fleet_state, _expected = generate.fleet(smallest((fault,), generation), generation, 1, (fault,))
    write.write(fleet_state, target)


def _write_healthy(variant: str, generation: Generation, target: Path) -> None:
    fleet_state, _expected = generate.fleet(_HEALTHY_HOSTS, generation, 1, (), variant=variant)
    write.write(fleet_state, target)


def edited_records() -> Iterator[Input]:
    """Yield the records of the cases in tests/cases."""
    bases = generator_digest() + digest_of(test_cases.HERE / "healthy-fleet.tar.xz", recorded_cloud.RECORDED)
    with tempfile.TemporaryDirectory() as scratch:
        fleets = test_cases.Fleets(Path(scratch))
        for name in test_cases.NAMES:
            directory = test_cases.HERE / name
            case = json.loads((directory / "case.json").read_text("utf-8"))
            has_record = case["base"] not in ("parser", "shell") and "trace" not in case
            if not has_record:
                continue
            if case["base"] == "cloud":
                writer = partial(cloud_cases.write_record, case)
            else:
                writer = partial(test_cases.write_record, directory, case, fleets=fleets)
            yield Input(name.replace("/", "-"), bases + digest_of(directory), writer)


def check_case_fleets() -> Iterator[Input]:
    """Yield a small fleet for each test case of a check."""
    digest = generator_digest()
    for case in check_cases.CASES:
        if case.get("host_state", "complete"):  # a record cannot hold a host without a state
            yield Input(f"{case['check']}-{case['expect']}-{_digest_of_case(case)}", digest, partial(_write_case_of_check, case))


def _digest_of_case(case: dict[str, Any]) -> str:
    return hashlib.sha256(repr(case).encode()).hexdigest()[:6]


def _write_case_of_check(case: dict[str, Any], target: Path) -> None:
    by_host = {name: (healthy.evidence(name), healthy.host(name)) for name in healthy.NAMES} | check_cases.changed_outputs(case)
    hosts = {name: {"groups": host["groups"], "address": host["address"]} for name, (_evidence, host) in by_host.items()}
    record = Record.create(target, {"kind": "troubleshoot", "started": "2026-11-22T03:14:07+00:00", "hosts": hosts})
    for name, (evidence, host) in by_host.items():
        for number in sorted({output.round for output in evidence.values()} | {1}):
            outputs = [output for output in evidence.values() if output.round == number]
            record.write_host_output(name, host["groups"], number, host["state"], host["reason"], outputs, host["clock"])


def main(directory: str, *kinds: str) -> None:
    """Write the records of these kinds that are not cached yet, and print the paths of all."""
    sources = {
        "records": committed_records,
        "faults": generated_fleets,
        "cases": edited_records,
        "checks": check_case_fleets,
    }
    Path(directory).mkdir(parents=True, exist_ok=True)
    for kind in kinds:
        for record in sources[kind]():
            target = Path(directory) / f"{record.name}@{record.digest}"
            if not target.exists():
                with tempfile.TemporaryDirectory(dir=directory) as unfinished:
                    record.write(Path(unfinished) / "record")
                    (Path(unfinished) / "record").rename(target)
            print(target)


if __name__ == "__main__":
    main(*sys.argv[1:])
