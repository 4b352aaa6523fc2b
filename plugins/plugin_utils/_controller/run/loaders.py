# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Load the commands and the records that the options name."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import replace
from fnmatch import fnmatchcase
from functools import lru_cache
from pathlib import Path
from typing import Any

from ....module_utils._host.collector.command import Command
from ..checks import load_thresholds
from ..record.commands import load_commands
from ..record.record import Record
from ..schema import FileError, did_you_mean
from ..topology.diff.history_window import HistoryUnavailable, HistoryWindow
from ..topology.model.history import Since
from . import layers, topology_readers
from .errors import UserError
from .host_facts import topology_of
from .options import CommandOptions


@contextmanager
def as_user_error() -> Iterator[None]:
    """In this block or function, an invalid or unwritable file is the user's to fix, and no crash."""
    try:
        yield
    except FileError as error:
        raise UserError(str(error)) from error


@lru_cache(maxsize=1)
@as_user_error()
def commands() -> tuple[Command, ...]:
    """All commands of our roles, read once per process. Raises UserError when a file is wrong."""
    return tuple(load_commands(layers.role_files("commands.yml")))


def commands_of_run(options: CommandOptions) -> list[Command]:
    """All commands except those in midonet_skip_evidence. Raises UserError if a pattern matches nothing."""
    all_commands = commands()
    known_ids = [command.id for command in all_commands]
    skipped_ids: set[str] = set()
    for pattern in options.skip_evidence:
        matching = {command_id for command_id in known_ids if fnmatchcase(command_id, pattern)}
        if not matching:
            raise UserError(f"midonet_skip_evidence={pattern}: there is no such command{did_you_mean(pattern, known_ids)}")
        skipped_ids |= matching
    return [with_limits(command, options) for command in all_commands if command.id not in skipped_ids]


def runs_on(command: Command, groups: Iterable[str]) -> bool:
    """Whether a command is meant for a host in these groups."""
    return not set(command.groups).isdisjoint(groups)


_LONG_LISTINGS = tuple(f"topology.{name}" for name in ("nsdb", "nsdb_files", "rest", "subnets", "neutron", "neutron_copy", "rules"))


def with_limits(command: Command, options: CommandOptions) -> Command:
    """Apply the user's limits to the commands that read the API's lists: midonet_api_bytes, and two thirds of a longer host deadline."""
    if command.id not in _LONG_LISTINGS:
        return command
    timeout_s = max(command.timeout_s, options.host_deadline * 2 // 3)
    return replace(command, cap_bytes=options.api_bytes or command.cap_bytes, timeout_s=timeout_s)


@as_user_error()
def open_record(path: object) -> Record:
    """The record at `path`. Raises UserError when there is none."""
    if not path:
        raise UserError("no record specified: use -e midonet_record=PATH")
    return Record.open(str(path))


def history_window_of(record: Record, since: Since) -> HistoryWindow:
    """The time since midonet_since. Raises UserError if the reading does not reach back so far."""
    try:
        return HistoryWindow(topology_of(record), since, topology_readers.Progress.of(record).ensemble.failure)
    except HistoryUnavailable as error:
        raise UserError(f"midonet_since: {error}") from None


def file_option(name: str, value: str) -> Path:
    """Resolve a file option against the working directory. Raises UserError if it cannot be read."""
    path = Path(value).expanduser()
    if not path.exists():
        raise UserError(f"{name}={value}: there is no such file")
    return path


@lru_cache(maxsize=1)
def default_thresholds() -> Mapping[str, Any]:
    """Return the thresholds in the defaults of our roles."""
    return load_thresholds(layers.role_files("defaults", "main.yml"))
