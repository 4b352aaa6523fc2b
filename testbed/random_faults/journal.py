"""The journal: one JSON line for each result, from which the experiment resumes and reports."""

from __future__ import annotations

import time
from pathlib import Path
from typing import Literal

import msgspec

from random_faults.draws import Draw
from random_faults.errors import ExperimentError

# refused: the host did not accept the draw. lost: the host stopped answering.
# unsteady: the harm did not last through the diagnosis. late: the harm showed only after a while.
Verdict = Literal["harmful", "harmless", "refused", "lost", "unsteady", "late"]


class Run(msgspec.Struct, frozen=True):
    """The result of one playbook."""

    exit_code: int
    # Its screen and record, relative to the output directory.
    directory: str
    first_cause: str = ""
    cause_text: str = ""
    cause_hosts: tuple[str, ...] = ()


class Started(msgspec.Struct, frozen=True, tag=True):
    cloud: str
    seed: int


class Screened(msgspec.Struct, frozen=True, tag=True):
    """A draw's verdict. A later entry replaces an earlier one."""

    draw: Draw
    verdict: Verdict
    broken: tuple[str, ...] = ()


class Diagnosed(msgspec.Struct, frozen=True, tag=True):
    name: str
    idle: Run
    traffic: Run
    connectivity: Run | None


class Stacked(msgspec.Struct, frozen=True, tag=True):
    """A run with these harmless draws applied."""

    names: tuple[str, ...]
    run: Run


Entry = Started | Screened | Diagnosed | Stacked


def say(text: str) -> None:
    print(f"{time.strftime('%H:%M:%S')} {text}", flush=True)


class Journal:
    def __init__(self, path: Path, started: Started) -> None:
        self._path = path
        path.touch()
        # A killed process may have left half a line.
        whole_lines, newline, _ = path.read_bytes().rpartition(b"\n")
        with path.open("r+b") as file:
            file.truncate(len(whole_lines + newline))
        self._entries: list[Entry] = msgspec.json.Decoder(Entry).decode_lines(whole_lines)
        if not self._entries:
            self.add(started)
        if self._entries[0] != started:
            raise ExperimentError(f"{path} belongs to another cloud or seed; choose another --output")

    def add(self, entry: Entry) -> None:
        self._entries.append(entry)
        with self._path.open("ab") as file:
            file.write(msgspec.json.encode(entry) + b"\n")

    def entries[E: Entry](self, kind: type[E]) -> list[E]:
        return [entry for entry in self._entries if isinstance(entry, kind)]

    def screened(self) -> dict[str, Screened]:
        """Return each draw's latest verdict, by name, in the order of screening."""
        return {entry.draw.name: entry for entry in self.entries(Screened)}

    def with_verdict(self, verdict: Verdict) -> list[Draw]:
        return [entry.draw for entry in self.screened().values() if entry.verdict == verdict]

    def diagnosed(self) -> dict[str, Diagnosed]:
        return {entry.name: entry for entry in self.entries(Diagnosed)}
