# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Load the commands in roles/<role>/commands.yml, and select the ones that a host runs.

Unknown keys in a file are errors, so that a misspelt key cannot become a silent default on a thousand hosts.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping
from functools import lru_cache
from pathlib import Path
from typing import Any, cast

import yaml

from ...module_utils._host.collector.command import GROUPS, Command, Params
from .schema import FileError, Schema, problem

_SCHEMA = Path(__file__).parent / "schemas" / "command.schema.json"
_Loader: Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)


class CommandError(FileError):
    """An invalid command file. The message is one line with the file, the command and the problem."""


@lru_cache(maxsize=1)
def _schema() -> Schema:
    return cast(Schema, json.loads(_SCHEMA.read_text(encoding="utf-8")))


def load_commands(paths: Iterable[Path | str]) -> list[Command]:
    """Load command files in order. Raises CommandError at the first problem, including a duplicate ID.

    A command's role is the name of its file's directory.
    """
    items: dict[str, Command] = {}
    origin: dict[str, Path] = {}
    for path in map(Path, paths):
        for item in _load(path):
            if item.id in items:
                raise CommandError(f"{path}: {item.id}: declared twice, first in {origin[item.id]}")
            items[item.id] = item
            origin[item.id] = path
    return list(items.values())


def _load(path: Path) -> Iterator[Command]:
    try:
        # The loader is yaml.CSafeLoader or yaml.SafeLoader: neither makes objects.
        data = yaml.load(path.read_text(encoding="utf-8"), Loader=_Loader)
    except (OSError, UnicodeDecodeError) as error:
        raise CommandError(f"{path}: cannot be read: {error}") from error
    except yaml.YAMLError as error:
        raise CommandError(f"{path}: invalid YAML: {' '.join(str(error).split())}") from error
    if data is None:
        raise CommandError(f"{path}: is empty; a role without commands needs 'items: []'")
    wrong = _problem(data)
    if wrong:
        raise CommandError(f"{path}: {wrong}")
    role = path.resolve().parent.name
    for raw in data["commands"]:
        yield _item(role, raw)


def _problem(data: Any) -> str | None:
    """The first problem in a command file. Commands are identified by ID, or else by position."""
    schema = _schema()
    outline = {**schema, "properties": {"commands": {"type": "array"}}}
    wrong = problem(data, outline)
    if wrong:
        return wrong
    for number, raw in enumerate(data["commands"], 1):
        wrong = problem(raw, schema["$defs"]["item"], schema)
        if wrong:
            name = raw.get("id") if isinstance(raw, dict) else None
            return f"{name if isinstance(name, str) else f'item {number}'}: {wrong}"
    return None


def _item(role: str, raw: Mapping[str, Any]) -> Command:
    command = raw["command"]
    return Command(
        id=raw["id"],
        role=role,
        describes=" ".join(raw["describes"].split()),
        commands=dict(command) if isinstance(command, dict) else {"any": command},
        groups=tuple(raw.get("groups", GROUPS)),
        rounds=tuple(raw.get("rounds", (1,))),
        timeout_s=raw.get("timeout", 5),
        cap_bytes=raw.get("cap", 65536),
        lane=raw.get("lane", "serial"),
        needs=tuple(raw.get("needs", ())),
        scrub=tuple(raw.get("scrub", ())),
        settings=tuple(raw["settings"]) if "settings" in raw else None,
        arguments=tuple(raw["arguments"]) if "arguments" in raw else None,
        after=raw.get("after", ""),
        instead_of=raw.get("instead_of", ""),
        java=raw.get("java", False),
        priority=raw.get("priority", "low"),
        effect=raw.get("effect", "reads"),
        cost=raw.get("cost", "light"),
    )


def select(
    items: Iterable[Command],
    groups: Iterable[str],
    round: int = 1,
    roles: Iterable[str] | None = None,
    params: Params | None = None,
    changes: bool = False,
) -> list[Command]:
    """The commands that a host in these groups runs in one round of a fleet run. Heavy commands are excluded.

    roles    only items of these roles; None for all
    params   what the controller can supply; an item that needs something empty or absent is left out
    changes  also items that change something on the host; never in a fleet playbook
    """
    of_host = set(groups)
    of_roles = None if roles is None else set(roles)
    supplied = {name for name, value in (params or {}).items() if value not in ("", [], (), None)}
    return [
        item
        for item in items
        if of_host.intersection(item.groups)
        and round in item.rounds
        and (of_roles is None or item.role in of_roles)
        and item.cost == "light"
        and supplied.issuperset(item.needs)
        and (changes or item.effect == "reads")
    ]
