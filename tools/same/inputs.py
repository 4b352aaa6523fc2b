#!/usr/bin/env python3
"""Write the real records that `make same` analyses, and print their paths.

usage: inputs.py DIRECTORY REGEX

There is one for each record that is kept in the repository, and one for each recorded tree of NSDB. REGEX selects them by name.
The name of a record ends with a digest of what it was made from, so that it and its snapshots can be used again.
"""

from __future__ import annotations

import hashlib
import re
import shutil
import sys
import tarfile
import tempfile
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / name) for name in (".", ".build", "testbed", "tools")]

from tests.support.clouds import real_neutron, recorded_cloud, recorded_nsdb  # noqa: E402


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


def real_records(pattern: str = "") -> Iterator[Input]:
    """Yield the records in the repository and one for each recorded NSDB tree, if their names match a regular expression."""
    for manifest in sorted(ROOT.glob("tests/inventories/*/manifest.json")):
        if re.search(pattern, manifest.parent.name):
            yield Input(manifest.parent.name, digest_of(manifest.parent), partial(shutil.copytree, manifest.parent))
    for archive in [*sorted(ROOT.glob("tests/recorded/**/*.tar.xz")), ROOT / "tests/cases/healthy-fleet.tar.xz"]:
        name = archive.name.removesuffix(".tar.xz")
        if re.search(pattern, name) and _holds_record(archive):
            yield Input(name, digest_of(archive), partial(_unpack, archive))
    for file in sorted(ROOT.glob("tests/recorded/nsdb-and-api/*.json.xz")):
        tree = file.name.removesuffix(".json.xz")
        if re.search(pattern, f"nsdb-{tree}"):
            yield Input(f"nsdb-{tree}", digest_of(file, recorded_nsdb.READER.parent), partial(_write_real_tree, tree))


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
        tar.extractall(directory)
        manifest = min(Path(directory).rglob("manifest.json"), key=lambda path: len(path.parts))  # confirmation rounds have their own
        shutil.copytree(manifest.parent, target)


def main(directory: str, pattern: str) -> None:
    """Write the matching records that are not cached yet, and print the paths of all that match."""
    Path(directory).mkdir(parents=True, exist_ok=True)
    for record in real_records(pattern):
        target = Path(directory) / f"{record.name}@{record.digest}"
        if not target.exists():
            with tempfile.TemporaryDirectory(dir=directory) as unfinished:
                record.write(Path(unfinished) / "record")
                (Path(unfinished) / "record").rename(target)
        print(target)


if __name__ == "__main__":
    main(*sys.argv[1:])
