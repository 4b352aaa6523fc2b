# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compile commands into one POSIX shell script for `sh -s`.

This module selects the required sections of collector.sh and adds the commands. stream.py decodes the output. PRIVATE to the collection:
may change without notice.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache
from pathlib import Path

from .command import Command, Params, is_word
from .scrub import CLOSE, HOST_RULES, OPEN

# A host accepts a longer argument, but every level of sh -c, sudo and ssh quotes it once more.
ARGUMENT_LIMIT = 30_000

# Environment variable that marks the collector's processes. It is set before the shell starts, so that subshells have it too.
MARK = "MIDONET_COLLECTOR"

# Optional parameters.
OPTIONAL = ("log_bytes", "log_age_s")

_COLLECTOR = Path(__file__).parent / "collector.sh"
# Python programs beside this file. A command that mentions c_NAME_py gets the text of NAME.py in that variable.
_PROGRAMS = ("datapath_features",)
_TOKEN_KEY = re.compile(r"[0-9a-f]{64}")
_NONCE = re.compile(r"[0-9a-f]{16,64}")
_NAME = re.compile(r"[a-z][a-z0-9_]*")
# Addresses, host:port, integers and interface names. Leading dashes and shell metacharacters are not allowed.
_IN_WORD = re.compile(r"\w")
_SECTION = re.compile(r"^#:: (\w+)\n", re.MULTILINE)

# Escapes for double quotes. $q replaces a single quote, which would grow fivefold each time sudo or ssh quotes it.
_IN_QUOTES = str.maketrans({"'": "${q}", **{char: f"\\{char}" for char in '\\"$`'}})


class ScriptError(ValueError):
    """The commands or parameters are invalid. The message is one line."""


def process_key(nonce: str) -> str:
    """The marker in the environment of the collector's processes. It must not reveal the nonce."""
    return hashlib.sha256(b"process " + nonce.encode()).hexdigest()[:16]


def invocation(nonce: str) -> str:
    """The command that reads a script from standard input."""
    return f"{MARK}={process_key(nonce)}/ /bin/sh -s"


def soft_deadline_s(deadline_s: float) -> float:
    """When the script must start stopping commands to finish by the deadline."""
    return deadline_s - min(3.0, deadline_s / 3)


def compile_script(
    items: Sequence[Command],
    nonce: str,
    deadline_s: float,
    params: Params | None = None,
    *,
    numbers: Sequence[int] | None = None,
    terminal: bool = False,
    token_key: str = "",
) -> str:
    """One script for standard input.

    nonce       16 to 64 hexadecimal digits, fresh for every call
    deadline_s  seconds for the whole call
    params      what items need: words (addresses, host:port, integers) or lists of them; becomes shell variables
    numbers     the number of each item in its frames; its position by default
    terminal    the answer goes through a terminal
    token_key   64 hexadecimal digits (Pseudonymiser.host_key), by which equal secrets stay equal; without it they are only taken out
    """
    if not _NONCE.fullmatch(nonce):
        raise ScriptError("a nonce is 16 to 64 hexadecimal digits")
    if token_key and not _TOKEN_KEY.fullmatch(token_key):
        raise ScriptError("a token key is 64 hexadecimal digits")
    numbers = range(len(items)) if numbers is None else numbers
    numbered = list(zip(numbers, items))
    own = "\n".join(_variables(numbered, nonce, deadline_s, params or {}, token_key))
    lanes = "\n".join((_lane("c_serial", numbered, "serial"), _lane("c_slow", numbered, "slow")))
    parts = sections()
    helpers = "".join(parts[name] for name in _needed(own + lanes, parts))
    go = parts["go_terminal" if terminal else "go_raw"]
    return f"{own}\n{parts['core']}{helpers}\n{lanes}\n{go}"


def compile_argument(
    items: Sequence[Command], nonce: str, deadline_s: float, params: Params | None = None, numbers: Sequence[int] | None = None
) -> str:
    """Compile the script as one shell command, for connections without standard input. Its output is terminal-safe.

    It stays plain text so that security tools can inspect it. An encoded script would look like malware.
    """
    script = compile_script(items, nonce, deadline_s, params, numbers=numbers, terminal=True)
    return f"{MARK}={process_key(nonce)}/ q=\\' /bin/sh -c 'exec /bin/sh -c \"{script.translate(_IN_QUOTES)}\"'"


def split(items: Sequence[Command], params: Params | None = None, limit: int = ARGUMENT_LIMIT) -> list[list[int]]:
    """Split the command indexes into groups that each fit in one argument.

    Dependent commands (`after`, `instead_of`) go in the last group, because calls share no state. Raises ScriptError if they, or a single
    command, are too long.
    """
    awaited = {name for item in items for name in (item.after, item.instead_of)}
    linked = [position for position, item in enumerate(items) if item.after or item.instead_of or item.id in awaited]
    alone = [[position] for position in range(len(items)) if position not in linked]
    groups: list[list[int]] = []
    for unit in filter(None, [*alone, linked]):
        if groups and _fits([items[i] for i in groups[-1] + unit], params, limit):
            groups[-1] += unit
        elif _fits([items[i] for i in unit], params, limit):
            groups.append(unit)
        else:
            raise ScriptError(f"{items[unit[0]].id}: its command does not fit into an argument of {limit} bytes")
    return groups


def _fits(items: Sequence[Command], params: Params | None, limit: int) -> bool:
    longest = "f" * 64
    return len(compile_argument(items, longest, 9999.0, params, numbers=[99999] * len(items)).encode()) <= limit


def quote(text: str) -> str:
    """Quote any text as one POSIX shell word."""
    return "'" + text.replace("'", "'\\''") + "'"


def _variables(numbered: Iterable[tuple[int, Command]], nonce: str, deadline_s: float, params: Params, token_key: str) -> Iterable[str]:
    numbered = list(numbered)
    slow = [item for _number, item in numbered if item.lane == "slow"]
    yield f"nonce={nonce} key={process_key(nonce)} soft={round(soft_deadline_s(deadline_s) * 100)} token_key={token_key}"
    # The maximum total output of the slow lane; empty if there is none.
    yield f"buffer={sum(item.cap_bytes + 20_000 for item in slow) or ''}"
    rules = {rule: item.id for _number, item in numbered for rule in item.scrub}
    if rules:
        yield f"open='{OPEN}' close='{CLOSE}'"
    for rule in sorted(rules):
        if rule not in HOST_RULES:
            raise ScriptError(f"{rules[rule]}: there is no scrub rule {rule}")
        yield f"c_sed_{rule}={quote(HOST_RULES[rule])}"
    needed = sorted({name for _number, item in numbered for name in item.needs})
    needed += [name for name in OPTIONAL if name in params]
    for name in needed:
        if name not in params:
            raise ScriptError(f"parameter {name} is needed and was not given")
        yield f"{name}={quote(_words(name, params[name]))}"
    for number, item in numbered:
        if "any" in item.commands:
            yield f"c_{number}={quote(item.commands['any'].strip())}"
        else:
            yield f"c_{number}_legacy={quote(item.commands['legacy'].strip())}"
            yield f"c_{number}_v5={quote(item.commands['v5'].strip())}"
            yield f'c_{number}=\'c_either "$c_{number}_legacy" "$c_{number}_v5"\''


def _words(name: str, value: object) -> str:
    if not _NAME.fullmatch(name) or name.startswith("c_"):
        raise ScriptError(f"parameter {name!r} is not a name")
    words = [str(word) for word in value] if isinstance(value, (list, tuple)) else [str(value)]
    for word in words:
        if not is_word(word):
            raise ScriptError(f"parameter {name} holds {word[:80]!r}, which is not an address, host:port or integer")
    return " ".join(words)


def _lane(function: str, numbered: Iterable[tuple[int, Command]], lane: str) -> str:
    numbered = list(numbered)
    # Prerequisites and their dependants run first, and fallbacks last.
    awaited = {item.after for _number, item in numbered}
    numbered.sort(key=lambda pair: 2 + bool(pair[1].after) if pair[1].instead_of else 0 if pair[1].after or pair[1].id in awaited else 1)
    numbers = {item.id: number for number, item in numbered if item.lane == lane}
    lines: dict[str, list[str]] = {"normal": [], "low": ["c_low"]}
    for number, item in numbered:
        if item.lane == lane:
            run = f"c_run {number} {max(1, round(item.timeout_s * 100))} {item.cap_bytes + 1} {_filter_of(item)}".rstrip()
            lines[item.priority].append(_condition(number, item, numbers) + run)
    return "\n".join([f"{function}() {{", *lines["normal"], *lines["low"], "}"])


def _condition(number: int, item: Command, numbers: Mapping[str, int]) -> str:
    """A command's precondition; see `after`, `instead_of` and `java` in command.schema.json."""
    room = f"c_room {number} && " if item.java else ""
    if item.after in numbers:
        return f"c_ended {numbers[item.after]} 0 {number} && {room}"
    if item.instead_of in numbers:
        return f"c_ended {numbers[item.instead_of]} 69 {number} && {room}"
    return room


def _filter_of(item: Command) -> str:
    """The filter for a command's output as one shell word; empty if there is none."""
    if not item.scrub:
        return ""
    programs = "$nl".join(f"$c_sed_{rule}" for rule in item.scrub)
    return quote(f'c_scrub "{programs}"')


@lru_cache(maxsize=1)
def sections() -> Mapping[str, str]:
    """collector.sh cut at its "#:: name" lines, without comments and indentation, and a section for each Python program."""
    parts = _SECTION.split(_COLLECTOR.read_text(encoding="utf-8"))
    shell = {name: _bare(text) for name, text in zip(parts[1::2], parts[2::2])}
    programs = {f"c_{name}_py": f"c_{name}_py={quote(_program(name))}\n" for name in _PROGRAMS}
    return {**shell, **programs}


def _program(name: str) -> str:
    """The text of a Python program, without comment lines and blank lines."""
    lines = _COLLECTOR.with_name(f"{name}.py").read_text(encoding="utf-8").splitlines()
    return "".join(f"{line}\n" for line in lines if line and not line.startswith("#"))


def _bare(text: str) -> str:
    lines = (line.strip() for line in text.splitlines())
    return "".join(f"{line}\n" for line in lines if line and not line.startswith("#"))


def _needed(text: str, sections: Mapping[str, str]) -> list[str]:
    """The helper sections that the text uses, with their dependencies, in file order."""
    helpers = [name for name in sections if name != "core" and not name.startswith("go_")]
    found: set[str] = set()
    texts = [text]
    while texts:
        text = texts.pop()
        new = [name for name in helpers if name not in found and _mentions(text, name)]
        found.update(new)
        texts.extend(sections[name] for name in new)
    return [name for name in helpers if name in found]


def _mentions(text: str, name: str) -> bool:
    """Whether the text contains the name as a whole word."""
    place = text.find(name)
    while place >= 0:
        end = place + len(name)
        if not _IN_WORD.search(text[max(place - 1, 0) : place] + text[end : end + 1]):
            return True
        place = text.find(name, end)
    return False
