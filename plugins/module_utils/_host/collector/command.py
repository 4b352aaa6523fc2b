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
# Output.reason starts with this if a command was skipped or stopped only because the host's time ran out.
DEADLINE_PASSED = "the host deadline passed"
# Output.reason starts with this if a command was skipped for lack of memory.
NO_MEMORY_FOR_JVM = "it needs a JVM"
# The shell's exit codes for a command that it could not start.
NOT_EXECUTABLE = 126
COMMAND_NOT_FOUND = 127
# Precedes the name of a missing program, in the collector's not_installed and in first_line().
NOT_FOUND = "command not found: "
# The reason of a host that returned nothing because it was not contacted.
ALL_COMMANDS_EXCLUDED = "midonet_skip_evidence excludes all commands of the host"

# The kinds of output. redaction/outputs.py has the filters of each, and docs/internals/architecture.md#redaction describes them.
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
    """A shell command to run on hosts, as declared in roles/<role>/commands.yml.

    Attributes:
        id: The command ID, such as "overlay.datapath".
        describes: A description of what the command collects.
        commands: The shell text by MidoNet generation, with scripts and included programs already inlined.
        groups: The kinds of host that run it.
        rounds: The collection rounds in which it runs. Counters are sampled in both 1 and 2.
        cap_bytes: The size at which its standard output is truncated.
        lane: The queue that it runs in. The "slow" lane runs in parallel with the "serial" one.
        needs: The names of the parameters that the controller must supply, such as "tunnel_peers".
        redact: The kind of output, which decides how it is redacted.
        scrub: The names of the sed rules that replace secrets before the output leaves the host.
        settings: The settings to keep, if `redact` is "config".
        arguments: The Java properties to keep, if `redact` is "processes".
        after: The ID of a command in the same lane that must succeed first, or "".
        java: It starts a JVM, so it is skipped when memory is low.
        priority: Its scheduling priority; "normal" is for commands that measure time.
        effect: "changes" if it modifies anything, which only opt-in tools and the connectivity test do.
        cost: "heavy" if it runs only on request.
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
    """The output of one command in one collection round.

    Attributes:
        state: How the command ended.
            "ok": It exited with 0, or was stopped by its size limit.
            "failed": It exited with another code.
            "timeout": It reached its timeout or the host deadline.
            "killed": Something else stopped it, or the stream was cut off.
            "abandoned": It could not be killed (uninterruptible sleep) and was left behind.
            "not_run": It never started.
        stdout: Its standard output. Bytes that are not UTF-8 are kept as lone surrogates (surrogateescape).
        truncated: The standard output was cut at the size limit.
        reason: Why the state is not "ok".
        started: The start time by the host's clock, in ISO 8601 and UTC; empty if unknown.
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
    """Return whether a value is safe as a parameter of the collector's shell script.

    Addresses, host:port pairs, integers and interface names are accepted. Spaces, quotes and a leading dash are not.
    """
    return _WORD.fullmatch(str(value)) is not None
