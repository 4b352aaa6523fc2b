# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compile commands into one POSIX shell script for `sh -s`.

This module selects the required sections of shell/*.sh and adds the commands. stream.py decodes the script's output.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from ..redaction.sed_rules import CLOSE, HOST_RULES, OPEN
from .command import Command, Params, is_word
from .sources import quote, sections

# A single command may take twice this. Linux accepts 128 KiB, but quoting adds up to a third, as `sudo -i` escapes every sign.
ARGUMENT_LIMIT = 45_000

# Environment variable that marks the collector's processes. It is set before the shell starts, so that subshells have it too.
MARK = "MIDONET_COLLECTOR"

# Parameters that are passed to the script whenever they are given, even if no command lists them in `needs`.
OPTIONAL = ("log_bytes", "log_age_s", "sample_addresses", "tunnel_pings")

# Space in the slow lane's buffer for one command's markers and standard error.
_MARKERS_AND_STDERR_BYTES = 20_000

_TOKEN_KEY = re.compile(r"[0-9a-f]{64}")
_NONCE = re.compile(r"[0-9a-f]{16,64}")
_NAME = re.compile(r"[a-z][a-z0-9_]*")
_WORD_CHARACTER = re.compile(r"\w")

# Escapes for double quotes. $q replaces a single quote, which would grow fivefold each time sudo or ssh quotes it.
_DOUBLE_QUOTE_ESCAPES = str.maketrans({"'": "${q}", **{char: f"\\{char}" for char in '\\"$`'}})


class ScriptError(ValueError):
    """The commands or parameters are invalid. The message is one line."""


class TooLong(ScriptError):
    """A command and its parameters do not fit into one argument."""


class _NumberedCommand(NamedTuple):
    """A command and its number in the script and in the output stream."""

    number: int
    command: Command


def process_key(nonce: str) -> str:
    """Derive the value that marks the collector's processes in their environment.

    The value is a hash so that it does not reveal the nonce, which authenticates the markers in the output stream.
    """
    return hashlib.sha256(b"process " + nonce.encode()).hexdigest()[:16]


def invocation(nonce: str) -> str:
    """Return the shell command that runs a collector script from standard input, with its processes marked in their environment."""
    return f"{MARK}={process_key(nonce)}/ /bin/sh -s"


def soft_deadline_s(deadline_s: float) -> float:
    """Return after how many seconds the script must begin to stop commands in order to finish within `deadline_s`."""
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
    """Compile commands into one shell script, to be sent to a host's standard input.

    Args:
        commands: The commands to run.
        nonce: 16 to 64 hexadecimal digits, new for every call, which identify the markers between the commands' outputs.
        deadline_s: The time allowed for the whole script.
        params: The commands' parameters, which become shell variables. Each is an address, host:port or integer, or a list of them.
        numbers: The number that identifies each command in the output; by default its position.
        terminal: The output will pass through a terminal.
        token_key: 64 hexadecimal digits (Pseudonymiser.host_key), used to give equal secrets equal pseudonyms. Without a key, all secrets
            get the same mask.

    Raises:
        ScriptError: The nonce or key is malformed, a parameter is missing or unsafe, or a scrub rule does not exist.
    """
    if not _NONCE.fullmatch(nonce):
        raise ScriptError("a nonce is 16 to 64 hexadecimal digits")
    if token_key and not _TOKEN_KEY.fullmatch(token_key):
        raise ScriptError("a token key is 64 hexadecimal digits")
    if numbers is None:
        numbers = range(len(commands))
    steps = [_NumberedCommand(number, command) for number, command in zip(numbers, commands)]
    soft_deadline_centiseconds = round(soft_deadline_s(deadline_s) * 100)
    variables = "\n".join(
        [
            f"nonce={nonce} key={process_key(nonce)} soft={soft_deadline_centiseconds} token_key={token_key}",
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
    """Compile the collector script as a single shell command, for connections without standard input.

    The arguments and errors are those of compile_script(), and the output can pass through a terminal. The script stays plain text so that
    security tools can inspect it; an encoded script would look like malware.
    """
    script = compile_script(commands, nonce, deadline_s, params, numbers=numbers, terminal=True)
    # The script's single quotes are sent as ${q}, because each would grow fivefold whenever sudo or ssh quotes the command. The outer
    # shell expands them again.
    return f"{MARK}={process_key(nonce)}/ q=\\' /bin/sh -c 'exec /bin/sh -c \"{script.translate(_DOUBLE_QUOTE_ESCAPES)}\"'"


def split(commands: Sequence[Command], params: Params | None = None, limit: int = ARGUMENT_LIMIT) -> list[list[int]]:
    """Split commands into groups whose scripts each fit into one command-line argument of `limit` bytes.

    Commands that are linked by `after` all go into the last group, because separate calls share no state. Those commands, or a single large
    one, cannot be split further and may take twice the limit.

    Returns:
        The groups, as lists of indexes into `commands`.

    Raises:
        TooLong: Commands that cannot be split need more than twice the limit.
    """
    groups: list[list[int]] = []
    for unit in _indivisible_units(commands):
        if groups and _fits_in_argument([commands[index] for index in groups[-1] + unit], params, limit):
            groups[-1] += unit
        elif _fits_in_argument([commands[index] for index in unit], params, 2 * limit):
            groups.append(unit)
        else:
            raise TooLong(f"{commands[unit[0]].id}: its command does not fit into an argument of {2 * limit} bytes")
    return groups


def _indivisible_units(commands: Sequence[Command]) -> list[list[int]]:
    """Group the commands' indexes into the smallest units that can run in separate scripts.

    Each independent command is a unit of its own. All commands that have a prerequisite (`after`), or are one, form the last unit.
    """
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


def _fits_in_argument(commands: Sequence[Command], params: Params | None, limit: int) -> bool:
    """Return whether the commands compile to at most `limit` bytes, even with the longest nonce, deadline and command numbers."""
    argument = compile_argument(commands, nonce="f" * 64, deadline_s=9999.0, params=params, numbers=[99999] * len(commands))
    return len(argument.encode()) <= limit


def _buffer_variable(commands: Sequence[Command]) -> str:
    """Return the shell assignment of the buffer size for the slow lane, the commands that run in parallel with the others.

    The size is the most that these commands can print, in bytes. It is empty if there are none.
    """
    size = sum(command.cap_bytes + _MARKERS_AND_STDERR_BYTES for command in commands if command.lane == "slow")
    return f"buffer={size or ''}"


def _scrub_variables(commands: Sequence[Command]) -> Iterator[str]:
    """Yield shell assignments for the sed programs that remove secrets from these commands' output.

    Raises:
        ScriptError: A command names a rule that does not exist.
    """
    command_by_rule = {rule: command.id for command in commands for rule in command.scrub}
    if command_by_rule:
        # The delimiters with which the sed programs mark a secret.
        yield f"open='{OPEN}' close='{CLOSE}'"
    for rule in sorted(command_by_rule):
        if rule not in HOST_RULES:
            raise ScriptError(f"{command_by_rule[rule]}: there is no scrub rule {rule}")
        yield f"c_sed_{rule}={quote(HOST_RULES[rule])}"


def _parameter_variables(commands: Sequence[Command], params: Params) -> Iterator[str]:
    """Yield a shell assignment for each parameter that the commands need, and for each optional parameter in `params`.

    Raises:
        ScriptError: A required parameter is missing, or a parameter is unsafe in a shell.
    """
    names = sorted({name for command in commands for name in command.needs})
    names += [name for name in OPTIONAL if name in params]
    for name in names:
        if name not in params:
            raise ScriptError(f"parameter {name} is needed and was not given")
        yield f"{name}={quote(_format_parameter(name, params[name]))}"


def _format_parameter(name: str, value: object) -> str:
    """Validate a script parameter and return its value, or its list of values, as space-separated text.

    Raises:
        ScriptError: The name or a value is unsafe in a shell, or the name has the prefix "c_", which the collector reserves for itself.
    """
    if not _NAME.fullmatch(name) or name.startswith("c_"):
        raise ScriptError(f"parameter {name!r} is not a name")
    values = value if isinstance(value, (list, tuple)) else [value]
    words = [str(word) for word in values]
    for word in words:
        if not is_word(word):
            raise ScriptError(f"parameter {name} holds {word[:80]!r}, which is not an address, host:port or integer")
    return " ".join(words)


def _command_variables(steps: Sequence[_NumberedCommand]) -> Iterator[str]:
    """Yield the shell assignments that store each command's text in the variable c_<number>.

    If the text depends on the MidoNet generation, both versions are stored, and the shell function c_either chooses on the host.
    """
    for number, command in steps:
        texts = {generation: quote(text.strip()) for generation, text in command.commands.items()}
        if "any" in texts:
            yield f"c_{number}={texts['any']}"
        else:
            yield f"c_{number}_legacy={texts['legacy']}"
            yield f"c_{number}_v5={texts['v5']}"
            yield f'c_{number}=\'c_either "$c_{number}_legacy" "$c_{number}_v5"\''


def _lane_function(lane: str, steps: Sequence[_NumberedCommand]) -> str:
    """Return the definition of the shell function that runs the commands of one lane, "serial" or "slow".

    Commands of normal priority come first. c_low then lowers the shell's priority, which cannot be raised again.
    """
    lane_steps = [step for step in _in_running_order(steps) if step.command.lane == lane]
    numbers_by_id = {command.id: number for number, command in lane_steps}
    lines_by_priority: dict[str, list[str]] = {"normal": [], "low": []}
    for step in lane_steps:
        lines_by_priority[step.command.priority].append(_precondition(step, numbers_by_id) + _run_statement(step))
    return "\n".join([f"c_{lane}() {{", *lines_by_priority["normal"], "c_low", *lines_by_priority["low"], "}"])


def _in_running_order(steps: Sequence[_NumberedCommand]) -> list[_NumberedCommand]:
    """Move the commands that have a prerequisite (`after`), or are one, to the front, and keep the order otherwise."""
    prerequisites = {step.command.after for step in steps}

    def is_independent(step: _NumberedCommand) -> bool:
        """Return whether the command neither has a prerequisite nor is one."""
        return not step.command.after and step.command.id not in prerequisites

    return sorted(steps, key=is_independent)


def _precondition(step: _NumberedCommand, numbers_by_id: Mapping[str, int]) -> str:
    """Return the shell tests that guard a command, each followed by "&&", or "" if it needs none.

    c_ended tests that the prerequisite (`after`) exited with 0, and c_room that there is enough free memory for a JVM. `numbers_by_id` maps
    the IDs of the commands in the same lane to their numbers in the script.
    """
    number, command = step
    tests = ""
    if command.after in numbers_by_id:
        tests = f"c_ended {numbers_by_id[command.after]} 0 {number} && "
    if command.java:
        tests += f"c_room {number} && "
    return tests


def _run_statement(step: _NumberedCommand) -> str:
    """Return the shell statement that runs a command: "c_run NUMBER TIMEOUT MAX_BYTES [FILTER]".

    MAX_BYTES is one above the command's size limit, so that truncation can be detected. FILTER removes secrets from the output.
    """
    number, command = step
    centiseconds = max(1, round(command.timeout_s * 100))
    line = f"c_run {number} {centiseconds} {command.cap_bytes + 1}"
    if not command.scrub:
        return line
    # In the script, $c_sed_RULE holds a sed program and $nl a newline.
    programs = "$nl".join(f"$c_sed_{rule}" for rule in command.scrub)
    scrub = quote(f'c_scrub "{programs}"')
    return f"{line} {scrub}"


def _helpers_for(shell: str) -> str:
    """Return the code of the helpers in shell/*.sh that the shell text uses, directly or through other helpers.

    The section "core" and the entry points "go_*" are left out, because compile_script() adds them itself.
    """
    helpers = {name: text for name, text in sections().items() if name != "core" and not name.startswith("go_")}
    used: set[str] = set()
    unsearched = [shell]
    while unsearched:
        text = unsearched.pop()
        mentioned = [name for name in helpers if name not in used and _contains_word(text, name)]
        used.update(mentioned)
        unsearched.extend(helpers[name] for name in mentioned)
    return "".join(text for name, text in helpers.items() if name in used)


def _contains_word(text: str, name: str) -> bool:
    """Return whether the text contains the name as a whole word."""
    start = text.find(name)
    while start >= 0:
        end = start + len(name)
        neighbours = text[max(start - 1, 0) : start] + text[end : end + 1]
        if not _WORD_CHARACTER.search(neighbours):
            return True
        start = text.find(name, end)
    return False
