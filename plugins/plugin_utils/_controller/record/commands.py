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
from ..schema import NOT_EMPTY, FileError, Strict, Text, convert, name_of_entry
from ..yaml_file import read_yaml

_NonBlankText = Annotated[str, Meta(pattern=r"\S", description="a text")]
_CommandId = Annotated[str, Meta(pattern=r"^[a-z][a-z0-9_]*\.[a-z][a-z0-9_]*$", max_length=80, description="role.name")]
_ScriptName = Annotated[str, Meta(pattern=r"^[a-z][a-z0-9_]*\.sh$", description="the name of a shell file in roles/<role>/files")]
_Variable = Annotated[str, Meta(pattern="^[a-z][a-z0-9_]*$", description="the name of a shell variable")]
_Seconds = Annotated[int, Meta(ge=1, le=600)] | Annotated[float, Meta(ge=1, le=600)]
_ScrubRule = Literal["quagga_secrets", "ini_secrets", "config_secrets", "xml_secrets", "process_arguments"]

# The kinds of redaction that need an allowlist, and the field that holds it.
_ALLOWLISTS = {"config": "settings", "processes": "arguments"}
# A command ID at the start of a reason for missing data, or after the punctuation that joins several IDs or reasons.
_LEADING_ID = re.compile(r"(?:^|(?<=[:;,] ))[a-z]+\.[a-z_]+(?![\w.])")


class CommandError(FileError):
    """An invalid command file. The message is one line with the file, the command and the problem."""


class _ByGeneration(Strict, frozen=True):
    """A command's shell text for each generation of MidoNet."""

    legacy: _NonBlankText  # up to 2015.06
    v5: _NonBlankText


class _Entry(Strict, frozen=True):
    """One command in commands.yml. Fields that also exist in Command are copied to it by name."""

    id: _CommandId  # unique over all roles
    describes: _NonBlankText  # one sentence for people: what its output shows
    redact: Redaction  # the kind of output, which decides how it is redacted (docs/internals/architecture.md#redaction)
    label: _NonBlankText = ""  # its name in a sentence, in the singular: "the kernel log"
    example: str = ""  # output of a healthy host, for simulated fleets and the parser tests
    command: _NonBlankText | _ByGeneration = ""  # run by /bin/sh with standard input from /dev/null, as the user that the task became
    script: _ScriptName = ""
    groups: Annotated[tuple[Group, ...], NOT_EMPTY] = GROUPS  # the inventory groups whose hosts run it
    rounds: Annotated[tuple[Literal[1, 2, 3], ...], NOT_EMPTY] = (1,)
    timeout_s: _Seconds = field(default=Command.timeout_s, name="timeout")
    cap_bytes: Annotated[int, Meta(ge=1, le=64 * 1024 * 1024)] = field(default=Command.cap_bytes, name="cap")  # of standard output
    lane: Literal["serial", "slow"] = "serial"  # slow: runs in the background, in parallel with the others
    needs: tuple[_Variable, ...] = ()  # parameters that the controller supplies; without one of them the command is left out
    only_for: tuple[Text, ...] = ()  # the layers that need it; empty for all
    scrub: tuple[_ScrubRule, ...] = ()  # rules that take secrets out before the output leaves the host
    settings: tuple[Text, ...] | None = None  # patterns of the only settings whose values are kept, because facts read them
    arguments: tuple[Text, ...] | None = None  # the Java properties that are kept, besides the class and the heap
    after: str = ""  # an earlier command of the same lane, which must have exited with 0
    java: bool = False  # it starts a Java program, so it is not run on a host that is short of memory
    priority: Literal["low", "normal"] = "low"  # normal: it measures times, so it does not give way to other programs
    cost: Literal["light", "heavy"] = "light"  # heavy: only run by a module that collects just this from one host
    effect: Literal["reads", "changes"] = "reads"  # changes: only run by playbooks that request it

    def __post_init__(self) -> None:
        """Require exactly one of `command` and `script`, and an allowlist exactly when the kind of redaction uses one."""
        if bool(self.command) == bool(self.script):
            raise ValueError('needs either "command" or "script"')
        for kind, allowlist in _ALLOWLISTS.items():
            if (self.redact == kind) != (getattr(self, allowlist) is not None):
                raise ValueError(f'"redact: {kind}" and "{allowlist}" need each other')


class _CommandFile(Strict, frozen=True):
    commands: list[Any]  # validated one by one, so that an error can name the ID


def load_commands(paths: Iterable[Path | str]) -> list[Command]:
    """Load the commands from commands.yml files, in order.

    A command's role is the name of its file's directory.

    Raises:
        CommandError: A file or a command is invalid, or an ID is declared twice.
    """
    commands = []
    file_by_id: dict[str, Path] = {}
    for path in map(Path, paths):
        for entry in _read_entries(path):
            if entry.id in file_by_id:
                raise CommandError(f"{path}: {entry.id}: declared twice, first in {file_by_id[entry.id]}")
            commands.append(_build_command(entry, path))
            file_by_id[entry.id] = path
    return commands


def with_labels(reason: str) -> str:
    """Replace the command IDs in a reason for missing data with readable labels, such as "the kernel log"."""
    return _LEADING_ID.sub(lambda match: _labels_by_id().get(match[0], match[0]), reason)


@lru_cache(maxsize=1)
def _labels_by_id() -> dict[str, str]:
    return {entry.id: entry.label for entry in _builtin_entries() if entry.label}


def only_for_other_layers(layers: Collection[str]) -> set[str]:
    """Return the IDs of the commands that a run on these layers can skip, because their `only_for` lists only other layers."""
    return {entry.id for entry in _builtin_entries() if entry.only_for and set(entry.only_for).isdisjoint(layers)}


def only_in_round_2() -> set[str]:
    """Return the IDs of the commands that probe peers and servers, which round 1 does not run."""
    return {entry.id for entry in _builtin_entries() if entry.rounds == (2,)}


@lru_cache(maxsize=1)
def _builtin_entries() -> list[_Entry]:
    """Return the entries in the commands.yml files of all the collection's roles."""
    return [entry for path in COLLECTION.glob("roles/*/commands.yml") for entry in _read_entries(path)]


def _read_entries(path: Path) -> Iterator[_Entry]:
    """Yield the validated entries of a commands.yml file, raising CommandError at the first problem."""
    document = read_yaml(path, CommandError)
    if document is None:
        raise CommandError(f"{path}: is empty; a role without commands needs 'commands: []'")
    for number, entry in enumerate(convert(document, _CommandFile, str(path), CommandError).commands, 1):
        name = name_of_entry(entry, f"command {number}")
        yield convert(entry, _Entry, f"{path}: {name}", CommandError)


def _build_command(entry: _Entry, path: Path) -> Command:
    """Build a Command from an entry in the commands.yml at `path`, raising CommandError if a script cannot be read."""
    role = path.resolve().parent
    try:
        texts = _shell_texts(entry, role / "files")
    except (OSError, UnicodeDecodeError) as error:
        raise CommandError(f"{path}: {entry.id}: a program cannot be read: {error}") from error
    shared_fields = {name: value for name, value in asdict(entry).items() if name in Command.__dataclass_fields__}
    shared_fields["describes"] = " ".join(entry.describes.split())
    return Command(role=role.name, commands=texts, **shared_fields)


def _shell_texts(entry: _Entry, files: Path) -> dict[str, str]:
    """Return an entry's shell text by MidoNet generation: under "any", or under "legacy" and "v5".

    Scripts and included programs are read from `files`, the role's files directory.
    """
    if entry.script:
        return {"any": read_program(files / entry.script)}
    texts = {"any": entry.command} if isinstance(entry.command, str) else asdict(entry.command)
    return {generation: expand_includes(text, files) for generation, text in texts.items()}


def select(commands: Iterable[Command], groups: Iterable[str], round: int = 1, params: Params | None = None) -> list[Command]:
    """Select the commands that a host in these inventory groups runs in one collection round.

    Heavy commands and commands that change the host are never selected.

    Args:
        params: The parameters that the controller can supply. A command that needs a missing or empty one is left out.
    """
    host_groups = set(groups)
    supplied = {name for name, value in (params or {}).items() if value not in ("", [], (), None)}
    selected = []
    for command in commands:
        if round not in command.rounds or host_groups.isdisjoint(command.groups):
            continue
        is_harmless = command.effect == "reads" and command.cost == "light"
        if is_harmless and supplied.issuperset(command.needs):
            selected.append(command)
    return selected
