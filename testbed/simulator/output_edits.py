# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Edit the output of a command. Scenarios, the cases of checks, fault files and healthy variants all use these keys."""

from __future__ import annotations

import dataclasses
import json
import re
from collections.abc import Iterable, Mapping
from fnmatch import fnmatchcase
from typing import Any, Literal

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import NO_MEMORY_FOR_JVM, Output, State
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import Strict
from msgspec import UNSET, UnsetType, convert

Node = dict[str, Any]
CommandResult = tuple[str, str, int]  # standard output, standard error, exit code
LinkCounter = Literal["rx_bytes", "rx_packets", "rx_errors", "rx_dropped", "rx_mcast", "tx_bytes", "tx_packets", "tx_errors", "tx_dropped"]

_LINK_COLUMNS = ("bytes", "packets", "errors", "dropped", "missed", "mcast")
_FAILURES: dict[str, dict[str, Any]] = {
    "refused": {"state": "failed", "exit_code": 1, "stdout": "", "stderr": "bash: connect: Connection refused\n"},
    "timeout": {"state": "timeout", "exit_code": 143, "stdout": "", "stderr": "", "reason": "still running after 5 s"},
    "no_memory": {
        "state": "not_run",
        "exit_code": None,
        "stdout": "",
        "stderr": "",
        "reason": f"{NO_MEMORY_FOR_JVM}, and the host has only 90 MB of memory left",
    },
}


class NodeEdit(Strict, frozen=True):
    """A change to the objects of one kind in the output of topology.nsdb. Without `id` and `where`, it applies to all of them."""

    kind: str  # such as Port or HostAlive
    add: Node = {}  # a new object, with its `at`
    id: str = ""  # the beginning of the IDs of the objects to change
    where: Node = {}  # fields that the objects to change have
    set: Node = {}  # their new fields; null removes a field
    remove: bool = False

    def apply(self, nodes: list[Node]) -> None:
        """Change a kind's objects in place, or raise LookupError if none matches."""
        if self.add:
            nodes.append(dict(self.add))
            return
        chosen = [node for node in nodes if str(node["at"][-1]).startswith(self.id) and self.where.items() <= node.items()]
        if not chosen:
            raise LookupError(f"no object matches {self}")
        for node in chosen:
            if self.remove:
                nodes.remove(node)
            for field, value in self.set.items():
                if value is None:
                    del node[field]
                else:
                    node[field] = value


class OutputEdit(Strict, frozen=True, kw_only=True):
    """A change to what a command printed, or to how it ended. The keys take effect in the order below."""

    command: str | list[str]  # IDs of commands, or glob patterns
    rounds: list[int] = []  # by default, both rounds
    failure: Literal["refused", "timeout", "no_memory"] | UnsetType = UNSET  # it could not connect, timed out, or was not started
    stdout: str | UnsetType = UNSET  # the whole new output
    replace: list[tuple[str, str]] = []  # pairs of an old and a new text
    remove_lines: str = ""  # a regular expression: the lines in which it is found are removed
    regex: list[tuple[str, str]] = []  # pairs of a regular expression (^ and $ match at each line) and its replacement
    remove_link: str = ""  # the name of an interface to remove from the output of ip link or ip addr
    link_counters: dict[str, dict[LinkCounter, int]] = {}  # in the output of ip link: by interface, its new counters
    port_counters: dict[str, dict[str, int]] = {}  # in the listing of the datapath: by port, its new counters, such as rxPackets
    lost_pings: dict[str, int] = {}  # in the output of ping: by address, how many got no reply, where all had one
    nodes: list[NodeEdit] = []
    append: str = ""
    stderr: str | UnsetType = UNSET
    exit_code: int | UnsetType | None = UNSET
    state: State | UnsetType = UNSET
    started: str | UnsetType = UNSET  # when the command began, by the host's clock

    @property
    def commands(self) -> list[str]:
        return [self.command] if isinstance(self.command, str) else self.command

    def applies_to(self, command_id: str, round_number: int) -> bool:
        is_in_round = not self.rounds or round_number in self.rounds
        return is_in_round and any(fnmatchcase(command_id, pattern) for pattern in self.commands)

    @property
    def patterns(self) -> set[str]:
        """The texts and regular expressions that `replace`, `remove_lines` and `regex` look for."""
        return {old for old, _new in (*self.replace, *self.regex)} | {self.remove_lines} - {""}

    def edited(self, output: Output, matched: set[str] | None = None) -> Output:
        """Return the output after this edit. That of another command or round is returned as it is.

        Args:
            matched: A set to which those of `patterns` are added that were found.
        """
        if not self.applies_to(output.command_id, output.round):
            return output
        if self.failure:
            output = dataclasses.replace(output, **_FAILURES[self.failure])
        ending = {"stderr": self.stderr, "exit_code": self.exit_code, "state": self.state, "started": self.started}
        given = {name: value for name, value in ending.items() if value is not UNSET}
        text = self._after_patterns(output.stdout if self.stdout is UNSET else self.stdout, set() if matched is None else matched)
        return dataclasses.replace(output, stdout=self._after_named_edits(text) + self.append, **given)

    def _after_patterns(self, text: str, matched: set[str]) -> str:
        for old, new in self.replace:
            if old in text:
                matched.add(old)
            text = text.replace(old, new)
        if self.remove_lines:
            kept = "".join(line for line in text.splitlines(keepends=True) if not re.search(self.remove_lines, line))
            if kept != text:
                matched.add(self.remove_lines)
            text = kept
        for pattern, new in self.regex:
            text, count = re.subn(pattern, new, text, flags=re.MULTILINE)
            if count:
                matched.add(pattern)
        return text

    def _after_named_edits(self, text: str) -> str:
        if self.remove_link:
            text = re.sub(rf"(?m)^\d+: {re.escape(self.remove_link)}[:@].*\n(?: .*\n)*", "", text)
        for link, counters in self.link_counters.items():
            text = _with_link_counters(text, link, counters)
        for port, counters in self.port_counters.items():
            text = _with_port_counters(text, port, counters)
        for address, lost in self.lost_pings.items():
            text = _with_lost_pings(text, address, lost)
        if self.nodes:
            text = with_nodes(text, self.nodes)
        return text


def _with_link_counters(text: str, link: str, counters: Mapping[LinkCounter, int]) -> str:
    for name, value in counters.items():
        direction, _underscore, column = name.partition("_")
        heading = rf"^\d+: {re.escape(link)}[:@].*\n(?: .*\n)*?    {direction.upper()}: +bytes.*\n"
        earlier_columns = r" *\d+ +" * _LINK_COLUMNS.index(column)
        text = _replaced_once(rf"({heading}{earlier_columns} *)\d+", rf"\g<1>{value}", text)
    return text


def _with_port_counters(text: str, port: str, counters: Mapping[str, int]) -> str:
    for name, value in counters.items():
        text = _replaced_once(rf"({re.escape(port)}.*\b{name}=)\d+", rf"\g<1>{value}", text)
    return text


def _with_lost_pings(text: str, address: str, lost: int) -> str:
    def with_loss(match: re.Match[str]) -> str:
        sent = int(match["sent"])
        return f"{match['heading']}{sent} packets transmitted, {sent - lost} received, {100 * lost / sent:g}%"

    heading = rf"(?P<heading>--- {re.escape(address)} ping statistics ---\n)"
    return re.sub(rf"{heading}(?P<sent>\d+) packets transmitted, (?P=sent) received, 0%", with_loss, text)


def _replaced_once(pattern: str, new: str, text: str) -> str:
    text, count = re.subn(pattern, new, text, count=1, flags=re.MULTILINE)
    if not count:
        raise LookupError(f"nothing matches {pattern}")
    return text


def with_nodes(text: str, edits: Iterable[NodeEdit | Mapping[str, Any]]) -> str:
    """Change objects in the output of topology.nsdb, and keep its counts right.

    Raises:
        LookupError: An edit matches no object.
    """
    about: dict[str, Any] = {}
    kinds: dict[str, list[Node]] = {}
    for section in text.split("### ")[1:]:
        name, *lines = section.splitlines()
        for line in lines:
            if name == "reading":
                about.update(json.loads(line))
            else:
                kinds.setdefault(name, []).extend(json.loads(line))
    for edit in convert(list(edits), list[NodeEdit]):
        nodes = kinds.setdefault(edit.kind, [])
        edit.apply(nodes)
        about["listed"][edit.kind] = len(nodes)
    sections = {"reading": about, **kinds}
    return "".join(f"### {name}\n{json.dumps(value, separators=(',', ':'))}\n" for name, value in sections.items())


def edited(command_id: str, result: CommandResult, edits: Iterable[OutputEdit], round_number: int) -> CommandResult:
    """Apply a simulated host's edits to the result of one of its commands."""
    stdout, stderr, exit_code = result
    for edit in edits:
        output = edit.edited(Output(command_id, round_number, stdout=stdout, stderr=stderr, exit_code=exit_code))
        stdout, stderr, exit_code = output.stdout, output.stderr, output.exit_code
    return stdout, stderr, exit_code
