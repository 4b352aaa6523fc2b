# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Load the commands, files and thresholds that a run's options refer to."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import replace
from fnmatch import fnmatchcase
from functools import lru_cache
from pathlib import Path
from typing import Any

from ....module_utils._host.collector.command import Command
from ..analysis import layers
from ..analysis.analysis import Analysis
from ..record.commands import load_commands
from ..schema import FileError, did_you_mean
from ..topology.history_window import HistoryUnavailable, HistoryWindow
from ..topology.model.history import Since
from . import topology_readers
from .errors import UserError
from .options import DEFAULT_HOST_DEADLINE_S, CommandOptions


@contextmanager
def as_user_error() -> Iterator[None]:
    """Convert FileError to UserError within a block or function, so that an invalid or unwritable file is not reported as a crash."""
    try:
        yield
    except FileError as error:
        raise UserError(str(error)) from error


@lru_cache(maxsize=1)
@as_user_error()
def commands() -> tuple[Command, ...]:
    """Load the commands of all roles, once per process. Raises UserError if a commands.yml is invalid."""
    return tuple(load_commands(layers.role_files("commands.yml")))


def commands_of_run(options: CommandOptions, changes: Mapping[str, Mapping[str, Any]] | None = None) -> list[Command]:
    """Return all commands except those in midonet_skip_evidence, with the user's size and time limits applied.

    Args:
        changes: A playbook's own settings for some commands, as {command ID: {setting: value}}. The user's limits apply on top.

    Raises:
        UserError: A pattern in midonet_skip_evidence matches no command.
    """
    all_commands = commands()
    known_ids = [command.id for command in all_commands]
    skipped_ids: set[str] = set()
    for pattern in options.skip_evidence:
        matching = {command_id for command_id in known_ids if fnmatchcase(command_id, pattern)}
        if not matching:
            raise UserError(f"midonet_skip_evidence={pattern}: there is no such command{did_you_mean(pattern, known_ids)}")
        skipped_ids |= matching
    changes = changes or {}
    adapted = (replace(command, **changes[command.id]) if command.id in changes else command for command in all_commands)
    return [with_limits(command, options) for command in adapted if command.id not in skipped_ids]


def excluded_commands(options: CommandOptions, groups: Collection[str]) -> list[str]:
    """Return the IDs of the commands for a host in these groups that midonet_skip_evidence excludes."""
    excluded = (command for command in commands() if any(fnmatchcase(command.id, pattern) for pattern in options.skip_evidence))
    return [command.id for command in excluded if runs_on(command, groups)]


def runs_on(command: Command, groups: Iterable[str]) -> bool:
    """Return whether a command applies to a host that is in these groups."""
    return not set(command.groups).isdisjoint(groups)


_TOPOLOGY_LISTING_COMMANDS = tuple(
    f"topology.{name}" for name in ("nsdb", "nsdb_files", "rest", "subnets", "neutron", "neutron_copy", "rules")
)


def with_limits(command: Command, options: CommandOptions) -> Command:
    """Apply the user's size and time limits to a command.

    A read-only command's timeout grows in proportion to a midonet_host_deadline above the default. A listing of the topology instead gets
    at least two thirds of the deadline, and midonet_api_bytes replaces the cap on its output.
    """
    if command.id not in _TOPOLOGY_LISTING_COMMANDS:
        scale = options.host_deadline / DEFAULT_HOST_DEADLINE_S
        is_scaled = scale > 1 and command.effect == "reads"
        return replace(command, timeout_s=command.timeout_s * scale) if is_scaled else command
    timeout_s = max(command.timeout_s, options.host_deadline * 2 // 3)
    return replace(command, cap_bytes=options.api_bytes or command.cap_bytes, timeout_s=timeout_s)


def history_window_of(analysis: Analysis, since: Since) -> HistoryWindow:
    """Return the topology's history from midonet_since until the record's snapshot.

    Raises:
        UserError: The recorded history does not reach back that far.
    """
    try:
        return HistoryWindow(analysis.topology, since, topology_readers.Progress.of(analysis.record).ensemble.failure)
    except HistoryUnavailable as error:
        raise UserError(f"midonet_since: {error}") from None


def file_option(name: str, value: str) -> Path:
    """Return the path in the option `name`, with "~" expanded. Raises UserError if the file does not exist."""
    path = Path(value).expanduser()
    if not path.exists():
        raise UserError(f"{name}={value}: there is no such file")
    return path
