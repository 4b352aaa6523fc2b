# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compile commands into one POSIX shell script for `sh -s`.

This module selects the required sections of shell/*.sh and adds the commands. stream.py decodes the output. PRIVATE to the collection:
may change without notice.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from ..redaction.sed_rules import CLOSE, HOST_RULES, OPEN
from .command import Command, Params, is_word
from .sources import quote, sections

# Linux accepts 128 KiB, but every level of sh -c, sudo and ssh quotes the argument once more.
ARGUMENT_LIMIT = 40_000

# Environment variable that marks the collector's processes. It is set before the shell starts, so that subshells have it too.
MARK = "MIDONET_COLLECTOR"

# Optional parameters.
OPTIONAL = ("log_bytes", "log_age_s", "sample_addresses")

# Room in the slow lane's buffer for one command's markers and standard error.
_FRAME_BYTES = 20_000

_TOKEN_KEY = re.compile(r"[0-9a-f]{64}")
_NONCE = re.compile(r"[0-9a-f]{16,64}")
_NAME = re.compile(r"[a-z][a-z0-9_]*")
_WORD_CHARACTER = re.compile(r"\w")

# Escapes for double quotes. $q replaces a single quote, which would grow fivefold each time sudo or ssh quotes it.
_IN_QUOTES = str.maketrans({"'": "${q}", **{char: f"\\{char}" for char in '\\"$`'}})


class ScriptError(ValueError):
    """The commands or parameters are invalid. The message is one line."""


class TooLong(ScriptError):
    """A command and its parameters do not fit into one argument."""


class _Step(NamedTuple):
    """A command and its number in the script and in the output stream."""

    number: int
    command: Command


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
    commands: Sequence[Command],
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
    params      what commands need: words (addresses, host:port, integers) or lists of them; becomes shell variables
    numbers     the number that marks each command in the output; its position by default
    terminal    the answer goes through a terminal
    token_key   64 hexadecimal digits (Pseudonymiser.host_key), to give equal secrets equal pseudonyms; without it, all get the same mask
    """
    if not _NONCE.fullmatch(nonce):
        raise ScriptError("a nonce is 16 to 64 hexadecimal digits")
    if token_key and not _TOKEN_KEY.fullmatch(token_key):
        raise ScriptError("a token key is 64 hexadecimal digits")
    if numbers is None:
        numbers = range(len(commands))
    steps = [_Step(number, command) for number, command in zip(numbers, commands)]
    soft_deadline_cs = round(soft_deadline_s(deadline_s) * 100)
    variables = "\n".join(
        [
            f"nonce={nonce} key={process_key(nonce)} soft={soft_deadline_cs} token_key={token_key}",
            _buffer_variable(commands),
            *_scrub_variables(commands),
            *_parameter_variables(commands, params or {}),
            *_command_variables(steps),
        ]
    )
    lanes = "\n".join((_lane_function("serial", steps), _lane_function("slow", steps)))
    core = sections()["core"]
    helpers = _helpers_for(variables + lanes)
    start = sections()["go_terminal" if terminal else "go_raw"]
    return f"{variables}\n{core}{helpers}\n{lanes}\n{start}"


def compile_argument(
    commands: Sequence[Command], nonce: str, deadline_s: float, params: Params | None = None, numbers: Sequence[int] | None = None
) -> str:
    """Compile the script as one shell command, for connections without standard input. Its output is terminal-safe.

    It stays plain text so that security tools can inspect it. An encoded script would look like malware.
    """
    script = compile_script(commands, nonce, deadline_s, params, numbers=numbers, terminal=True)
    return f"{MARK}={process_key(nonce)}/ q=\\' /bin/sh -c 'exec /bin/sh -c \"{script.translate(_IN_QUOTES)}\"'"


def split(commands: Sequence[Command], params: Params | None = None, limit: int = ARGUMENT_LIMIT) -> list[list[int]]:
    """Split the command indexes into groups that each fit in one argument.

    Dependent commands (`after`) go in the last group, because calls share no state. They, or a single command, may take
    twice the limit, because they cannot be split. Raises ScriptError beyond that.
    """
    groups: list[list[int]] = []
    for unit in _inseparable(commands):
        if groups and _fits([commands[index] for index in groups[-1] + unit], params, limit):
            groups[-1] += unit
        elif _fits([commands[index] for index in unit], params, 2 * limit):
            groups.append(unit)
        else:
            raise TooLong(f"{commands[unit[0]].id}: its command does not fit into an argument of {2 * limit} bytes")
    return groups


def _inseparable(commands: Sequence[Command]) -> list[list[int]]:
    """The indexes of commands that must share a call: each independent command alone, then all dependent ones together."""
    prerequisites = {command.after for command in commands}
    units = []
    dependent = []
    for index, command in enumerate(commands):
        if command.after or command.id in prerequisites:
            dependent.append(index)
        else:
            units.append([index])
    if dependent:
        units.append(dependent)
    return units


def _fits(commands: Sequence[Command], params: Params | None, limit: int) -> bool:
    """Whether the commands fit in one argument, even with the longest nonce, deadline and numbers."""
    argument = compile_argument(commands, "f" * 64, 9999.0, params, numbers=[99999] * len(commands))
    return len(argument.encode()) <= limit


def _buffer_variable(commands: Sequence[Command]) -> str:
    """The maximum total output of the slow lane; empty if there is none."""
    size = sum(command.cap_bytes + _FRAME_BYTES for command in commands if command.lane == "slow")
    return f"buffer={size or ''}"


def _scrub_variables(commands: Sequence[Command]) -> Iterator[str]:
    """The sed programs of the scrub rules that the commands use."""
    used_by = {rule: command.id for command in commands for rule in command.scrub}
    if used_by:
        yield f"open='{OPEN}' close='{CLOSE}'"
    for rule in sorted(used_by):
        if rule not in HOST_RULES:
            raise ScriptError(f"{used_by[rule]}: there is no scrub rule {rule}")
        yield f"c_sed_{rule}={quote(HOST_RULES[rule])}"


def _parameter_variables(commands: Sequence[Command], params: Params) -> Iterator[str]:
    """The parameters that the commands need, and the optional ones that were given."""
    names = sorted({name for command in commands for name in command.needs})
    names += [name for name in OPTIONAL if name in params]
    for name in names:
        if name not in params:
            raise ScriptError(f"parameter {name} is needed and was not given")
        yield f"{name}={quote(_checked_words(name, params[name]))}"


def _checked_words(name: str, value: object) -> str:
    """A parameter's words, separated by spaces. Raises ScriptError if the name or a word is unsafe in a shell."""
    if not _NAME.fullmatch(name) or name.startswith("c_"):
        raise ScriptError(f"parameter {name!r} is not a name")
    values = value if isinstance(value, (list, tuple)) else [value]
    words = [str(word) for word in values]
    for word in words:
        if not is_word(word):
            raise ScriptError(f"parameter {name} holds {word[:80]!r}, which is not an address, host:port or integer")
    return " ".join(words)


def _command_variables(steps: Sequence[_Step]) -> Iterator[str]:
    """The shell text of each command, as c_NUMBER."""
    for number, command in steps:
        texts = {generation: quote(text.strip()) for generation, text in command.commands.items()}
        if "any" in texts:
            yield f"c_{number}={texts['any']}"
        else:
            yield f"c_{number}_legacy={texts['legacy']}"
            yield f"c_{number}_v5={texts['v5']}"
            yield f'c_{number}=\'c_either "$c_{number}_legacy" "$c_{number}_v5"\''


def _lane_function(lane: str, steps: Sequence[_Step]) -> str:
    """The shell function that runs a lane's commands: those of normal priority first, because it cannot be raised again."""
    in_lane = [step for step in _in_running_order(steps) if step.command.lane == lane]
    numbers = {command.id: number for number, command in in_lane}
    lines: dict[str, list[str]] = {"normal": [], "low": []}
    for step in in_lane:
        lines[step.command.priority].append(_precondition(step, numbers) + _call_of_command(step))
    return "\n".join([f"c_{lane}() {{", *lines["normal"], "c_low", *lines["low"], "}"])


def _in_running_order(steps: Sequence[_Step]) -> list[_Step]:
    """Prerequisites and their dependants run first, then independent commands."""
    prerequisites = {step.command.after for step in steps}

    def is_independent(step: _Step) -> bool:
        return not step.command.after and step.command.id not in prerequisites

    return sorted(steps, key=is_independent)


def _precondition(step: _Step, numbers: Mapping[str, int]) -> str:
    """Shell tests that skip a command unless its prerequisite (`after`) exited with 0 and, with `java`, there is memory for a JVM."""
    number, command = step
    tests = ""
    if command.after in numbers:
        tests = f"c_ended {numbers[command.after]} 0 {number} && "
    if command.java:
        tests += f"c_room {number} && "
    return tests


def _call_of_command(step: _Step) -> str:
    """The call of c_run for a command, with the filter that scrubs its output if it has one."""
    number, command = step
    centiseconds = max(1, round(command.timeout_s * 100))
    line = f"c_run {number} {centiseconds} {command.cap_bytes + 1}"
    if not command.scrub:
        return line
    programs = "$nl".join(f"$c_sed_{rule}" for rule in command.scrub)
    scrub = quote(f'c_scrub "{programs}"')
    return f"{line} {scrub}"


def _helpers_for(shell: str) -> str:
    """The code of the helper sections of shell/*.sh that the shell text uses, directly or through other helpers."""
    helpers = {name: text for name, text in sections().items() if name != "core" and not name.startswith("go_")}
    used: set[str] = set()
    unsearched = [shell]
    while unsearched:
        text = unsearched.pop()
        mentioned = [name for name in helpers if name not in used and _mentions(text, name)]
        used.update(mentioned)
        unsearched.extend(helpers[name] for name in mentioned)
    return "".join(text for name, text in helpers.items() if name in used)


def _mentions(text: str, name: str) -> bool:
    """Whether the text contains the name as a whole word."""
    start = text.find(name)
    while start >= 0:
        end = start + len(name)
        neighbours = text[max(start - 1, 0) : start] + text[end : end + 1]
        if not _WORD_CHARACTER.search(neighbours):
            return True
        start = text.find(name, end)
    return False
