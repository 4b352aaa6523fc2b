"""The lab's view of a fault file: steps to inject and undo it, its evidence and the expected causes."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path
from typing import Any

import faults
import yaml
from faults import FaultError

from lab.collection import ROOT, Command, did_you_mean, load_commands

# From injection until the evidence shows it: an agent without ZooKeeper takes 30 s to notice, 60 s leave room for a busy machine.
WITHIN_SECONDS = 60.0


@dataclass(frozen=True)
class Step:
    """A bash command to run on a host, on every host of a rack or kind, or in the switches' namespace (`on: fabric`)."""

    on: str
    run: str


@dataclass(frozen=True)
class Indicator:
    """A text and two patterns (re.search, MULTILINE) that distinguish a healthy lab from a broken one.

    The text is a host's output for a command ID (`item`) or a shell command. At least one pattern is given. Healthy means that the
    text matches `healthy` and does not match `broken`; broken means the opposite of both.
    """

    on: str
    item: str = ""
    run: str = ""
    healthy: str = ""
    broken: str = ""

    def shows(self, text: str) -> str:
        """Classify a text as "healthy", "broken" or "neither"."""
        well = bool(re.search(self.healthy, text, re.MULTILINE)) if self.healthy else None
        ill = bool(re.search(self.broken, text, re.MULTILINE)) if self.broken else None
        if well is not False and ill is not True:
            return "healthy"
        if well is not True and ill is not False:
            return "broken"
        return "neither"

    def __str__(self) -> str:
        return f"{self.on}: {self.item or self.run}"


@dataclass(frozen=True)
class ExpectedFinding:
    """A finding that a diagnosis names: a check, and as much of its subject as is given."""

    check: str
    host: str = ""
    name: str = ""
    peer: str = ""

    @classmethod
    def parse(cls, text: str, hosts: Mapping[str, str]) -> ExpectedFinding:
        """Read "check@host>peer#name"; letters stand for the hosts of the lab."""
        rest, _hash, name = text.partition("#")
        rest, _arrow, peer = rest.partition(">")
        check, _at, host = rest.partition("@")
        return cls(check, "" if host == "*" else hosts.get(host, host), name, hosts.get(peer, peer))

    def fits(self, finding: Mapping[str, Any]) -> bool:
        """Return whether a finding of diagnosis.json matches this expectation."""
        wanted = {"host": self.host, "name": self.name, "peer": self.peer}
        return finding["check"] == self.check and all(finding["subject"].get(word, "") == value for word, value in wanted.items() if value)

    def __str__(self) -> str:
        subject = ":".join(filter(None, (self.host, self.name, self.peer)))
        return f"{self.check}@{subject or '*'}"


@dataclass(frozen=True)
class Fault:
    """A fault. A compound fault includes the steps and evidence of its parts."""

    id: str
    title: str
    path: Path
    inject: tuple[Step, ...]
    undo: tuple[Step, ...]
    evidence: tuple[Indicator, ...]
    causes: tuple[ExpectedFinding, ...]
    warnings: tuple[ExpectedFinding, ...] = ()
    never: tuple[str, ...] = ()
    generation: str = ""
    tunnels: str = ""
    connectivity: bool = False  # it is diagnosed with the connectivity test
    parts: tuple[str, ...] = ()
    proof_shows: tuple[str, ...] = ()  # patterns for the output of the printed proofs
    within_s: float = WITHIN_SECONDS
    settle_s: float = 0.0
    cards: int | None = None
    waits_for: tuple[str, ...] = field(default=())  # checks that it expects and that do not exist

    @property
    def hosts(self) -> set[str]:
        """Every host that the file speaks of, and every rack and kind."""
        places = {one.on for one in (*self.inject, *self.undo, *self.evidence)} - {"fabric"}
        return places | {one.host for one in (*self.causes, *self.warnings) if one.host}


def load(name: str) -> Fault:
    """Load a fault by its ID or by the path of its file."""
    return read(Path(name) if "/" in name or name.endswith(faults.SUFFIXES) else faults.path_of(name))


def every() -> tuple[list[Fault], list[str]]:
    """Return all faults that the lab can inject, and an error message for each unusable file."""
    found, errors = [], []
    for path in faults.paths().values():
        try:
            raw = faults.read(path)
            if "lab" in raw and "impossible" not in raw["lab"]:
                found.append(_fault(path, raw, ()))
        except FaultError as error:
            errors.append(str(error))
    return found, errors


def read(path: Path) -> Fault:
    """Read a fault file. Raises FaultError for its first error."""
    return _fault(path, faults.read(path), ())


def _fault(path: Path, raw: Mapping[str, Any], above: tuple[str, ...]) -> Fault:
    """Build a Fault from a file's data. `above` holds the IDs of the enclosing compound faults, to detect cycles."""
    lab = raw.get("lab", {"impossible": "the file does not tell how"})
    if "impossible" in lab:
        raise FaultError(f"{path}: lab: impossible: {lab['impossible']}")
    if raw["id"] in above:
        raise FaultError(f"{path}: lab.parts: {' is a part of '.join([*above, raw['id']])}")
    if "parts" not in lab:
        missing = next((key for key in ("inject", "undo", "evidence") if key not in lab), None)
        if missing:
            raise FaultError(f'{path}: lab: "{missing}" is missing (only a fault that names its parts can do without)')
    if ("inject" in lab) != ("undo" in lab):
        raise FaultError(f'{path}: lab: "inject" and "undo" go together')
    parts = [_part(path, name, (*above, raw["id"])) for name in lab.get("parts", ())]
    expect = {**raw["expect"], **lab.get("expect", {})}
    # A compound that names no causes of its own has those of its parts.
    inherits = parts if not expect.keys() & {"causes", "warnings"} else []
    causes = (*_all(inherits, "causes"), *(ExpectedFinding.parse(one, lab.get("hosts", {})) for one in expect.get("causes", ())))
    warnings = (*_all(inherits, "warnings"), *(ExpectedFinding.parse(one, lab.get("hosts", {})) for one in expect.get("warnings", ())))
    generation = lab.get("generation") or raw.get("generation") or next((part.generation for part in parts if part.generation), "")
    return Fault(
        id=raw["id"],
        title=raw["title"],
        path=path,
        inject=(*_all(parts, "inject"), *_steps(lab, "inject")),
        # What was done last is undone first.
        undo=(*_steps(lab, "undo"), *_all(reversed(parts), "undo")),
        evidence=(*_all(parts, "evidence"), *_indicators(path, lab)),
        causes=causes,
        warnings=warnings,
        never=(*_all(inherits, "never"), *expect.get("never", ())),
        generation="" if generation == "any" else generation,
        tunnels=lab.get("tunnels", "") or next((part.tunnels for part in parts if part.tunnels), ""),
        connectivity=lab.get("connectivity", False) or any(part.connectivity for part in parts),
        parts=tuple(lab.get("parts", ())),
        proof_shows=(*_all(parts, "proof_shows"), *filter(None, [lab.get("proof_shows")])),
        within_s=float(max([lab.get("within_seconds", WITHIN_SECONDS), *(part.within_s for part in parts)])),
        settle_s=float(max([lab.get("settle_seconds", 0), *(part.settle_s for part in parts)])),
        cards=expect.get("cards"),
        waits_for=tuple(sorted({one.check for one in (*causes, *warnings)} - checks())),
    )


def _all(parts: Iterable[Fault], word: str) -> list[Any]:
    return [one for part in parts for one in getattr(part, word)]


def _part(path: Path, name: str, above: tuple[str, ...]) -> Fault:
    try:
        part = faults.path_of(name, beside=path)
    except FaultError as error:
        raise FaultError(f"{path}: lab.parts: {error}") from error
    return _fault(part, faults.read(part), above)


def _steps(raw: Mapping[str, Any], key: str) -> list[Step]:
    return [Step(**one) for one in raw.get(key, ())]


def _indicators(path: Path, raw: Mapping[str, Any]) -> list[Indicator]:
    indicators = []
    for number, one in enumerate(raw.get("evidence", ()), 1):
        where = f"{path}: lab.evidence[{number}]"
        if ("item" in one) == ("run" in one):
            raise FaultError(f'{where}: needs either "item" or "run"')
        if "healthy" not in one and "broken" not in one:
            raise FaultError(f'{where}: needs "healthy", "broken" or both')
        if "item" in one and one["item"] not in collection_commands():
            raise FaultError(f"{where}: there is no command ID {one['item']}{did_you_mean(one['item'], collection_commands())}")
        if "item" in one and one["on"] == "fabric":
            raise FaultError(f"{where}: command IDs work only on hosts; on fabric, use run")
        for key in ("healthy", "broken"):
            try:
                re.compile(one.get(key, ""))
            except re.error as error:
                raise FaultError(f"{where}.{key}: is not a regular expression: {error}") from error
        indicators.append(Indicator(**one))
    return indicators


@cache
def collection_commands() -> dict[str, Command]:
    """Return all of the collection's commands by ID."""
    return {command.id: command for command in load_commands(sorted((ROOT / "roles").glob("*/commands.yml")))}


@cache
def checks() -> frozenset[str]:
    """Return the IDs of all checks."""
    files = sorted((ROOT / "roles").glob("*/checks/*.yml"))
    return frozenset(check["id"] for path in files for check in yaml.safe_load(path.read_text("utf-8"))["checks"])
