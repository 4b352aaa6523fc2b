# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Load the commands in roles/<role>/commands.yml, and select the ones that a host runs."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator
from functools import lru_cache
from pathlib import Path
from typing import Annotated, Any, Literal

from msgspec import Meta, field
from msgspec.structs import asdict

from ....module_utils._host.collector.command import GROUPS, Command, Group, Params, Redaction
from ....module_utils._host.collector.sources import expand_includes, read_program
from .. import COLLECTION
from ..check_files import read_yaml
from ..schema import NOT_EMPTY, FileError, Strict, Text, convert, name_of_entry

_Words = Annotated[str, Meta(pattern=r"\S", description="a text")]
_CommandId = Annotated[str, Meta(pattern=r"^[a-z][a-z0-9_]*\.[a-z][a-z0-9_]*$", max_length=80, description="role.name")]
_ScriptName = Annotated[str, Meta(pattern=r"^[a-z][a-z0-9_]*\.sh$", description="the name of a shell file in roles/<role>/files")]
_Variable = Annotated[str, Meta(pattern="^[a-z][a-z0-9_]*$", description="the name of a shell variable")]
_Seconds = Annotated[int, Meta(ge=1, le=600)] | Annotated[float, Meta(ge=1, le=600)]
_ScrubRule = Literal["quagga_secrets", "ini_secrets", "config_secrets", "xml_secrets", "process_arguments"]

# The field that holds the allowlist of a kind of redaction.
_ALLOWLISTS = {"config": "settings", "processes": "arguments"}
# A reason starts with the ID of its command. Lists of either are joined by punctuation.
_LEADING_ID = re.compile(r"(?:^|(?<=[:;,] ))[a-z]+\.[a-z_]+(?![\w.])")


class CommandError(FileError):
    """An invalid command file. The message is one line with the file, the command and the problem."""


class _ByGeneration(Strict, frozen=True):
    legacy: _Words  # up to 2015.06
    v5: _Words


class _Entry(Strict, frozen=True):
    """One command in commands.yml. Fields that Command has too are passed on by name."""

    id: _CommandId  # unique over all roles
    describes: _Words  # one sentence for people: what its output shows
    redact: Redaction  # the kind of output, which decides how it is redacted (docs/internals/redaction.md)
    label: _Words = ""  # its name in a sentence, in the singular: "the kernel log"
    example: str = ""  # output of a healthy host, for simulated fleets and the parser tests
    command: _Words | _ByGeneration = ""  # run by /bin/sh with standard input from /dev/null, as the user that the task became
    script: _ScriptName = ""
    groups: Annotated[tuple[Group, ...], NOT_EMPTY] = GROUPS  # of the hosts that run it
    rounds: Annotated[tuple[Literal[1, 2, 3], ...], NOT_EMPTY] = (1,)
    timeout_s: _Seconds = field(default=Command.timeout_s, name="timeout")
    cap_bytes: Annotated[int, Meta(ge=1, le=64 * 1024 * 1024)] = field(default=Command.cap_bytes, name="cap")  # of standard output
    lane: Literal["serial", "slow"] = "serial"  # slow: in the background, beside the others
    needs: tuple[_Variable, ...] = ()  # parameters that the controller supplies; without one of them the command is left out
    only_for: tuple[Text, ...] = ()  # the layers that need it; empty for all
    scrub: tuple[_ScrubRule, ...] = ()  # rules that take secrets out before the output leaves the host
    settings: tuple[Text, ...] | None = None  # patterns of the only settings whose values are kept, because facts read them
    arguments: tuple[Text, ...] | None = None  # the Java properties that are kept, besides the class and the heap
    after: str = ""  # an earlier command of the same lane, which must have ended with 0
    java: bool = False  # it starts a Java program, so it is not run on a host that is short of memory
    priority: Literal["low", "normal"] = "low"  # normal: it measures times, so it does not give way to other programs
    cost: Literal["light", "heavy"] = "light"  # heavy: only run by a module that asks one host for just this
    effect: Literal["reads", "changes"] = "reads"  # changes: only run by playbooks that ask for it

    def __post_init__(self) -> None:
        if bool(self.command) == bool(self.script):
            raise ValueError('needs either "command" or "script"')
        for kind, allowlist in _ALLOWLISTS.items():
            if (self.redact == kind) != (getattr(self, allowlist) is not None):
                raise ValueError(f'"redact: {kind}" and "{allowlist}" need each other')


class _CommandFile(Strict, frozen=True):
    commands: list[Any]  # validated one by one, so that an error can name the ID


def load_commands(paths: Iterable[Path | str]) -> list[Command]:
    """Load command files in order. Raises CommandError at the first problem, including a duplicate ID.

    A command's role is the name of its file's directory.
    """
    commands = []
    origin: dict[str, Path] = {}
    for path in map(Path, paths):
        for entry in _read_entries(path):
            if entry.id in origin:
                raise CommandError(f"{path}: {entry.id}: declared twice, first in {origin[entry.id]}")
            commands.append(_command(entry, path))
            origin[entry.id] = path
    return commands


def with_labels(reason: str) -> str:
    """A reason for missing data, with each command's label in place of its ID."""
    return _LEADING_ID.sub(lambda match: _labels().get(match[0], match[0]), reason)


@lru_cache(maxsize=1)
def _labels() -> dict[str, str]:
    return {entry.id: entry.label for entry in _own_entries() if entry.label}


def only_for_other_layers(layers: Collection[str]) -> set[str]:
    """Return the IDs of the commands whose `only_for` names none of these layers."""
    return {entry.id for entry in _own_entries() if entry.only_for and set(entry.only_for).isdisjoint(layers)}


@lru_cache(maxsize=1)
def _own_entries() -> list[_Entry]:
    return [entry for path in COLLECTION.glob("roles/*/commands.yml") for entry in _read_entries(path)]


def _read_entries(path: Path) -> Iterator[_Entry]:
    document = read_yaml(path, CommandError)
    if document is None:
        raise CommandError(f"{path}: is empty; a role without commands needs 'commands: []'")
    for number, entry in enumerate(convert(document, _CommandFile, str(path), CommandError).commands, 1):
        name = name_of_entry(entry, f"command {number}")
        yield convert(entry, _Entry, f"{path}: {name}", CommandError)


def _command(entry: _Entry, path: Path) -> Command:
    role = path.resolve().parent
    try:
        texts = _shell_texts(entry, role / "files")
    except (OSError, UnicodeDecodeError) as error:
        raise CommandError(f"{path}: {entry.id}: a program cannot be read: {error}") from error
    shared_fields = {name: value for name, value in asdict(entry).items() if name in Command.__dataclass_fields__}
    shared_fields["describes"] = " ".join(entry.describes.split())
    return Command(role=role.name, commands=texts, **shared_fields)


def _shell_texts(entry: _Entry, files: Path) -> dict[str, str]:
    """An entry's shell text by generation. Scripts and included programs are read from the role's files."""
    if entry.script:
        return {"any": read_program(files / entry.script)}
    texts = {"any": entry.command} if isinstance(entry.command, str) else asdict(entry.command)
    return {generation: expand_includes(text, files) for generation, text in texts.items()}


def select(commands: Iterable[Command], groups: Iterable[str], round: int = 1, params: Params | None = None) -> list[Command]:
    """The commands that a host in these groups runs in one round of a fleet run: none that is heavy or changes the host.

    params  what the controller can supply; a command that needs something empty or absent is left out
    """
    host_groups = set(groups)
    supplied = {name for name, value in (params or {}).items() if value not in ("", [], (), None)}
    of_round = [command for command in commands if round in command.rounds and not host_groups.isdisjoint(command.groups)]
    return [command for command in of_round if command.effect == "reads" and command.cost == "light" and supplied.issuperset(command.needs)]
