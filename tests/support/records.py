# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Unpack real records, and add edits and confirmation rounds to them."""

from __future__ import annotations

import shutil
import tempfile
from collections.abc import Iterable
from functools import cache
from pathlib import Path

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import CONFIRMATION_DIR, Record
from real_records import archives, extract_recording

from tests.support import ROOT, TESTS
from tests.support.edits import Edit

# The name of the lab's healthy fleet of 15 hosts, which tests/cases/README.md describes.
LAB = "lab"

_UNPACKED = tempfile.TemporaryDirectory(prefix="records-")


def unpack(name: str, directory: Path) -> Path:
    """Copy a real record into a directory, over any earlier copy, and return its path."""
    original = _unpacked(name)
    return shutil.copytree(original, directory / original.name, dirs_exist_ok=True)


def copy(name: str, path: Path) -> Record:
    """Write a fresh copy of a real record to this path, and open it."""
    return Record.open(shutil.copytree(_unpacked(name), path))


@cache
def _unpacked(name: str) -> Path:
    directory = Path(tempfile.mkdtemp(dir=_UNPACKED.name)) / name
    if name == LAB:
        extract_recording(TESTS / "cases/healthy-fleet.tar.xz", directory)
        return directory
    return directory / Path(extract_recording(archives()[name], directory)[0]).parts[0]


def record_with(directory: Path, first: Iterable[Edit], *confirmation_rounds: Iterable[Edit], name: str = "nova-healthy") -> Record:
    """Return an edited real record, with a confirmation round on all hosts for each additional list of edits."""
    record = copy(name, directory / "record")
    readings = [record, *(add_confirmation_round(record) for _edits in confirmation_rounds)]
    for reading, edits in zip(readings, [first, *confirmation_rounds], strict=True):
        for edit in edits:
            edit(Record.open(reading.path))
    return Record.open(record.path)


def add_confirmation_round(record: Record) -> Record:
    """Add a confirmation round in which every host repeats its first output, and return it."""
    number = len(Record.open(record.path).confirmation_rounds()) + 1
    manifest = {key: record.manifest[key] for key in ("hosts", "lookup") if key in record.manifest}
    reading = Record.create(record.path / CONFIRMATION_DIR / str(number), manifest)
    shutil.copytree(record.path / "hosts", reading.path / "hosts", dirs_exist_ok=True)
    return Record.open(reading.path)


def redact(reading: Record, host: str) -> None:
    """Pass all of a host's output through the redaction, one round at a time, as a run does."""
    outputs = list(reading.outputs(host).values())
    reading.forget_outputs(host, {output.command_id for output in outputs})
    for number in sorted({output.round for output in outputs}):
        of_round = [output for output in outputs if output.round == number]
        reading.add_evidence(host, Pseudonymiser(b"key").scrub_all(of_round, _commands(), 60))


@cache
def _commands() -> list:
    return load_commands(sorted(ROOT.glob("roles/*/commands.yml")))
