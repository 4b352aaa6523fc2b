# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A command that the collector runs on a host, and its output."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from typing import List, Literal, Mapping, Tuple, Union, get_args

Group = Literal["compute", "gateway", "zookeeper", "cassandra", "api"]
GROUPS: tuple[Group, ...] = get_args(Group)

State = Literal["ok", "failed", "timeout", "killed", "abandoned", "not_run"]
# Prefix of the reason of a command that only needed more time.
DEADLINE_PASSED = "the host deadline passed"

# The kinds of output. redaction/outputs.py has the filters of each, and docs/internals/redaction.md describes them.
Redaction = Literal[
    "api",
    "bgp_sessions",
    "config",
    "denials",
    "fields",
    "firewall",
    "java_tool",
    "kernel_log",
    "log",
    "mounts",
    "processes",
    "programs",
    "routing",
    "table",
]

Params = Mapping[str, Union[str, int, List[str], Tuple[str, ...]]]


@dataclass(frozen=True)
class Command:
    """A command as roles/<role>/commands.yml declares it; times in seconds, cap in bytes.

    commands   its shell text, with scripts and included programs already read
    redact     the kind of output, which decides how it is redacted
    scrub      the rules that replace secrets on the host
    settings   for the kind "config": the settings to keep
    arguments  for the kind "processes": the Java properties to keep
    """

    id: str
    role: str
    describes: str
    commands: Mapping[str, str]  # {"any": …} or {"legacy": …, "v5": …}
    groups: tuple[str, ...] = GROUPS
    rounds: tuple[int, ...] = (1,)
    timeout_s: float = 5
    cap_bytes: int = 65536
    lane: Literal["serial", "slow"] = "serial"
    needs: tuple[str, ...] = ()
    redact: Redaction = "table"
    scrub: tuple[str, ...] = ()
    settings: tuple[str, ...] | None = None
    arguments: tuple[str, ...] | None = None
    after: str = ""
    java: bool = False
    priority: Literal["low", "normal"] = "low"
    effect: Literal["reads", "changes"] = "reads"
    cost: Literal["light", "heavy"] = "light"


@dataclass
class Output:
    """The output of one command in one round.

    state      ok         the command ended with 0, or was cut by its size cap
               failed     it ended with another exit code
               timeout    it reached its timeout or the host deadline
               killed     something else stopped it, or the stream was cut off
               abandoned  it could not be ended (uninterruptible sleep) and was left behind
               not_run    it never started; `reason` says why
    stdout     bytes outside UTF-8 are kept as lone surrogates (surrogateescape)
    truncated  stdout was cut at the size limit
    started    ISO 8601 in UTC by the clock of the host, empty when not known
    """

    command_id: str
    round: int = 1
    state: State = "ok"
    exit_code: int | None = None
    duration_ms: int = 0
    stdout: str = ""
    stderr: str = ""
    truncated: bool = False
    reason: str = ""
    started: str = field(default="", compare=False)


_WORD = re.compile(r"[0-9A-Za-z\[:][0-9A-Za-z.:_\[\]%@-]*")


def is_word(value: object) -> bool:
    """Whether a script accepts the value as a parameter: an address, host:port, integer or interface name."""
    return _WORD.fullmatch(str(value)) is not None
