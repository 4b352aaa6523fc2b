# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Load the commands in roles/<role>/commands.yml, and select the ones that a host runs.

Unknown keys in a file are errors, so that a misspelt key cannot become a silent default on a thousand hosts.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Mapping
from functools import lru_cache
from pathlib import Path
from typing import Any, cast

import yaml

from ....module_utils._host.collector.command import GROUPS, Command, Params
from ....module_utils._host.collector.sources import expand_includes, read_program
from .. import COLLECTION
from ..schema import FileError, Schema, problem

_SCHEMA = Path(__file__).parents[1] / "schemas" / "command.schema.json"
_Loader: Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)

# The field that holds the allowlist of a kind of redaction.
_ALLOWLISTS = {"config": "settings", "processes": "arguments"}
# A reason starts with the ID of its command. Lists of either are joined by punctuation.
_LEADING_ID = re.compile(r"(?:^|(?<=[:;,] ))[a-z]+\.[a-z_]+(?![\w.])")


class CommandError(FileError):
    """An invalid command file. The message is one line with the file, the command and the problem."""


@lru_cache(maxsize=1)
def _schema() -> Schema:
    return cast(Schema, json.loads(_SCHEMA.read_text(encoding="utf-8")))


def load_commands(paths: Iterable[Path | str]) -> list[Command]:
    """Load command files in order. Raises CommandError at the first problem, including a duplicate ID.

    A command's role is the name of its file's directory.
    """
    commands = []
    origin: dict[str, Path] = {}
    for path in map(Path, paths):
        for command in _load(path):
            if command.id in origin:
                raise CommandError(f"{path}: {command.id}: declared twice, first in {origin[command.id]}")
            commands.append(command)
            origin[command.id] = path
    return commands


def with_labels(reason: str) -> str:
    """A reason for missing data, with each command's label in place of its ID."""
    return _LEADING_ID.sub(lambda match: _labels().get(match[0], match[0]), reason)


@lru_cache(maxsize=1)
def _labels() -> dict[str, str]:
    files = [yaml.load(path.read_bytes(), Loader=_Loader) for path in COLLECTION.glob("roles/*/commands.yml")]
    return {entry["id"]: entry["label"] for file in files for entry in file["commands"] if "label" in entry}


def _load(path: Path) -> Iterator[Command]:
    try:
        # The loader is yaml.CSafeLoader or yaml.SafeLoader: neither makes objects.
        data = yaml.load(path.read_text(encoding="utf-8"), Loader=_Loader)
    except (OSError, UnicodeDecodeError) as error:
        raise CommandError(f"{path}: cannot be read: {error}") from error
    except yaml.YAMLError as error:
        raise CommandError(f"{path}: invalid YAML: {' '.join(str(error).split())}") from error
    if data is None:
        raise CommandError(f"{path}: is empty; a role without commands needs 'commands: []'")
    mistake = _file_problem(data)
    if mistake:
        raise CommandError(f"{path}: {mistake}")
    role = path.resolve().parent
    for entry in data["commands"]:
        try:
            texts = _shell_texts(entry, role / "files")
        except (OSError, UnicodeDecodeError) as error:
            raise CommandError(f"{path}: {entry['id']}: a program cannot be read: {error}") from error
        yield _command(role.name, entry, texts)


def _file_problem(data: Any) -> str | None:
    """The first problem in a command file."""
    schema = _schema()
    outline = {**schema, "properties": {"commands": {"type": "array"}}}
    mistake = problem(data, outline)
    if mistake:
        return mistake
    for position, entry in enumerate(data["commands"], 1):
        mistake = problem(entry, schema["$defs"]["entry"], schema) or _conflict(entry)
        if mistake:
            return f"{_label(entry, position)}: {mistake}"
    return None


def _conflict(entry: Mapping[str, Any]) -> str | None:
    """The first problem between two fields of an entry, which the schema cannot express."""
    if ("command" in entry) == ("script" in entry):
        return 'needs either "command" or "script"'
    for kind, allowlist in _ALLOWLISTS.items():
        if (entry["redact"] == kind) != (allowlist in entry):
            return f'"redact: {kind}" and "{allowlist}" need each other'
    return None


def _label(entry: Any, position: int) -> str:
    """An entry's ID, or else its position."""
    if isinstance(entry, dict) and isinstance(entry.get("id"), str):
        return str(entry["id"])
    return f"command {position}"


def _shell_texts(entry: Mapping[str, Any], files: Path) -> dict[str, str]:
    """An entry's shell text by generation. Scripts and included programs are read from the role's files."""
    if "script" in entry:
        return {"any": read_program(files / entry["script"])}
    texts = entry["command"]
    if isinstance(texts, str):
        texts = {"any": texts}
    return {generation: expand_includes(text, files) for generation, text in texts.items()}


def _command(role: str, entry: Mapping[str, Any], texts: Mapping[str, str]) -> Command:
    return Command(
        id=entry["id"],
        role=role,
        describes=" ".join(entry["describes"].split()),
        commands=texts,
        groups=tuple(entry.get("groups", GROUPS)),
        rounds=tuple(entry.get("rounds", (1,))),
        timeout_s=entry.get("timeout", 5),
        cap_bytes=entry.get("cap", 65536),
        lane=entry.get("lane", "serial"),
        needs=tuple(entry.get("needs", ())),
        redact=entry["redact"],
        scrub=tuple(entry.get("scrub", ())),
        settings=tuple(entry["settings"]) if "settings" in entry else None,
        arguments=tuple(entry["arguments"]) if "arguments" in entry else None,
        after=entry.get("after", ""),
        java=entry.get("java", False),
        priority=entry.get("priority", "low"),
        effect=entry.get("effect", "reads"),
        cost=entry.get("cost", "light"),
    )


def select(
    commands: Iterable[Command],
    groups: Iterable[str],
    round: int = 1,
    roles: Iterable[str] | None = None,
    params: Params | None = None,
    changes: bool = False,
) -> list[Command]:
    """The commands that a host in these groups runs in one round of a fleet run. Heavy commands are excluded.

    roles    only commands of these roles; None for all
    params   what the controller can supply; a command that needs something empty or absent is left out
    changes  also commands that change something on the host; never in a fleet playbook
    """
    host_groups = set(groups)
    wanted_roles = None if roles is None else set(roles)
    supplied = {name for name, value in (params or {}).items() if value not in ("", [], (), None)}

    def applies(command: Command) -> bool:
        if wanted_roles is not None and command.role not in wanted_roles:
            return False
        return round in command.rounds and not host_groups.isdisjoint(command.groups)

    def may_run(command: Command) -> bool:
        if command.effect != "reads" and not changes:
            return False
        return command.cost == "light" and supplied.issuperset(command.needs)

    return [command for command in commands if applies(command) and may_run(command)]
