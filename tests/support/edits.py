# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Edits to a record. Each class is an entry of a scenario's `edits`, and tests in Python use the same ones.

An edit is called with one reading: the record itself, or one of its confirmation rounds.
"""

from __future__ import annotations

import dataclasses
import shutil
from collections.abc import Callable, Collection, Mapping
from fnmatch import fnmatchcase
from functools import partial
from typing import Any, Literal

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import Strict
from msgspec import to_builtins
from simulator.output_edits import OutputEdit

from tests.support import strict

Edit = Callable[[Record], None]


class ChangeOutput(OutputEdit, frozen=True, kw_only=True):
    """Change a command's output on some hosts. OutputEdit has the other keys.

    It is an error if a host's output does not change, or if a pattern is found on none of the hosts.
    """

    hosts: list[str] | Literal["all"]
    readings: list[int] = []  # 0 is the first collection, and the others are the confirmation rounds; by default, all

    def hosts_in(self, reading: Record) -> list[str]:
        return reading.hosts() if self.hosts == "all" else self.hosts

    def __call__(self, reading: Record) -> None:
        matched: set[str] = set()
        for host in self.hosts_in(reading):
            for command in self.commands:
                if not change_outputs(reading, host, command, partial(self.edited, matched=matched)):
                    raise LookupError(f"{host}: the edit changes nothing in {command}")
            if self.failure == "timeout":
                mark_partial(reading, host)
        if self.patterns - matched:
            raise LookupError(f"no output of {self.command} has {sorted(self.patterns - matched)}")


class _RecordEdit(Strict, frozen=True, kw_only=True):
    readings: list[int] = []  # as in ChangeOutput


class Unreachable(_RecordEdit, frozen=True):
    """Remove all output of these hosts, as if Ansible had not reached them. With the state `failed`, it could not use them."""

    unreachable: list[str]
    state: Literal["not_reached", "failed"] = "not_reached"
    reason: str = "ssh: connect to host: Connection timed out"

    def __call__(self, reading: Record) -> None:
        for host in set(self.unreachable).intersection(reading.hosts()):
            reading.forget_host_output(host)
            reading.write_host_output(host, reading.planned(host).groups, 1, self.state, self.reason, ())


class NotInInventory(_RecordEdit, frozen=True):
    """Remove these hosts from the run altogether."""

    not_in_inventory: list[str]

    def __call__(self, reading: Record) -> None:
        for host in self.not_in_inventory:
            shutil.rmtree(reading.path / "hosts" / reading.directory(host))
        reading.update_manifest(
            {"hosts": {name: host for name, host in reading.manifest["hosts"].items() if name not in self.not_in_inventory}}
        )


class VmInNova(Strict, frozen=True):
    """What Nova says about a VM."""

    status: str
    task: str = ""
    fault: str = ""
    host: str = ""  # only administrators see it
    unchanged_s: int | None = None
    stopped_by: Literal["user", "nova", ""] = ""


class NovaStates(_RecordEdit, frozen=True):
    """Set Nova's answers, by the UUID of the VM.

    By default the confirmation rounds are edited. The first collection, reading 0, only has answers about VMs that do not run.
    """

    nova: dict[str, VmInNova]

    def __call__(self, reading: Record) -> None:
        reading.update_manifest({"lookup": {**reading.manifest.get("lookup", {}), "states": to_builtins(self.nova)}})


class DisabledInNova(_RecordEdit, frozen=True):
    """Let Nova report the compute service of these hosts as disabled."""

    disabled_in_nova: list[str]

    def __call__(self, reading: Record) -> None:
        reading.update_manifest({"nova": {"disabled": self.disabled_in_nova}})


class Maintenance(_RecordEdit, frozen=True):
    """Declare these hosts in maintenance, as midonet_maintenance does."""

    maintenance: list[str]

    def __call__(self, reading: Record) -> None:
        reading.update_manifest({"maintenance": self.maintenance})


class Waivers(_RecordEdit, frozen=True):
    """Give the run these waivers, as midonet_waivers does."""

    waivers: list[dict[str, Any]]

    def __call__(self, reading: Record) -> None:
        reading.update_manifest({"waivers": self.waivers})


ScenarioEdit = ChangeOutput | Unreachable | NotInInventory | NovaStates | DisabledInNova | Maintenance | Waivers

_BY_KEY: dict[str, type[ScenarioEdit]] = {
    "command": ChangeOutput,
    "unreachable": Unreachable,
    "not_in_inventory": NotInInventory,
    "nova": NovaStates,
    "disabled_in_nova": DisabledInNova,
    "maintenance": Maintenance,
    "waivers": Waivers,
}


def parse(entry: Mapping[str, Any]) -> ScenarioEdit:
    """Convert an entry of a scenario's `edits`, or raise ValueError if it has an unknown key."""
    for key, kind in _BY_KEY.items():
        if key in entry:
            return strict.convert(entry, kind, f"the edit with {key}")
    raise ValueError(f"an edit needs one of the keys {', '.join(_BY_KEY)}, but has {', '.join(entry)}")


def applies_to_reading(edit: ScenarioEdit, number: int) -> bool:
    """Return whether a scenario's edit changes this reading, where 0 is the first collection."""
    if edit.readings:
        return number in edit.readings
    return number > 0 or not isinstance(edit, NovaStates)


def change_outputs(reading: Record, host: str, command: str, change: Callable[[Output], Output]) -> bool:
    """Pass a host's outputs of a command through a function, and return whether that changed any.

    Args:
        command: The ID of a command, or a glob pattern that begins with its role.
    """
    outputs = [output for output in reading.outputs_in_file_of(host, command).values() if fnmatchcase(output.command_id, command)]
    changed = list(map(change, outputs))
    if changed == outputs:
        return False
    reading.forget_outputs(host, {output.command_id for output in outputs})
    reading.add_evidence(host, changed)
    return True


def mark_partial(reading: Record, host: str) -> None:
    """Give a host the state that it has after a command did not finish."""
    file = f"hosts/{reading.directory(host)}/host.json"
    reading.write_json(file, reading.read_json(file) | {"state": "partial", "reason": "a command timed out"})


# ---- short forms for tests in Python


def replaced(host: str, command: str, pattern: str, new: str, rounds: Collection[int] = ()) -> Edit:
    """Return an edit that replaces the matches of a regular expression in a command's output."""
    return ChangeOutput(hosts=[host], command=command, regex=[(pattern, new)], rounds=list(rounds))


def timed_out(host: str, command: str, rounds: Collection[int] = ()) -> Edit:
    return ChangeOutput(hosts=[host], command=command, failure="timeout", rounds=list(rounds))


def unresponsive(host: str) -> Edit:
    return Unreachable([host], reason="timed out")


def rewritten(host: str, command: str, rewrite: Callable[[str], str], rounds: Collection[int] = (1, 2)) -> Edit:
    """Return an edit that passes the text of a command's output through a function, for changes that no key can express."""

    def change(output: Output) -> Output:
        return dataclasses.replace(output, stdout=rewrite(output.stdout)) if output.round in rounds else output

    def edit(reading: Record) -> None:
        assert change_outputs(reading, host, command, change), f"{host}: the edit changes nothing in {command}"

    return edit
