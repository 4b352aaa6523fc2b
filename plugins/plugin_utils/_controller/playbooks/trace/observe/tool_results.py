# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the results of a trace's opt-in tools, and check that the tools were cleaned up afterwards."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Mapping, Sequence

from msgspec import Struct, field

from ......module_utils._host.collector.command import Output
from ....texts.shell import advice
from ....topology.endpoints.resolve import ResolvedEndpoint, ipv4_addresses
from . import mm_trace
from .capture import Capture, CapturedPacket, parse_captures
from .probes import VmProbe, parse_vm_probes
from .tool_plan import label_capture_point

# The round numbers under which a record stores the output of starting and of undoing the tools.
# Despite its number, the start runs before round 2.
START_ROUND, UNDO_ROUND = 3, 4


class _Leftover(Struct, frozen=True):
    """A tool that was still in place when vm.undo ended."""

    directory: str
    has_timer: bool  # its undo timer was seen running, in a later call than the one that armed it


class ToolResults(Struct):
    """The results of the opt-in tools on one host: captures, mm-trace, probes and debug logging."""

    lines: list[tuple[str, str]] = field(default_factory=list)  # (tool, line for the report)
    captures: dict[str, Capture] = field(default_factory=dict)  # by point, which is KIND:INTERFACE or tunnel:PEER
    drop_reason: str = ""  # why the agent dropped the traced packets
    fix: str = ""  # the remedy for the drop, if the tracer's log shows it
    capture_requested: bool = False  # captures were requested
    probes_requested: bool = False  # probes were requested
    vm_probes: list[VmProbe] = field(default_factory=list)
    may_be_left: bool = False  # a tool may still be in place, and no timer was seen that would undo it

    @property
    def a_capture_hit_its_limit(self) -> bool:
        """Whether any capture reached its packet limit and stopped early."""
        return any(capture.hit_limit for capture in self.captures.values())


def read_tool_results(
    outputs: Mapping[tuple[str, int], Output], endpoints: Sequence[ResolvedEndpoint], names: Mapping[str, str]
) -> ToolResults:
    """Parse the results of the opt-in tools from one host's output; they are empty if no tool was started there.

    Args:
        outputs: The host's command outputs, by (command ID, round number).
        endpoints: The source and the destination, whose addresses select the packets in mm-trace's log.
        names: Display names by UUID, for the objects in mm-trace's log.
    """
    # The command vm.undo stops all tools, and prints a section with the output of each.
    undo = outputs.get(("vm.undo", UNDO_ROUND))
    sections = _split_sections(undo.stdout if undo else "")
    started_tools = {
        command_id.removeprefix("vm."): output
        for (command_id, round_number), output in sorted(outputs.items())
        if round_number == START_ROUND
    }
    results = ToolResults(capture_requested="capture" in started_tools, probes_requested="probe" in started_tools)
    leftovers = _parse_leftovers(sections, started_tools)
    for tool, output in started_tools.items():
        if output.state != "ok":
            lines = [f"failed to start: {_first_error(output)}"]
        elif tool == "debug":
            lines = [_describe_debug_logging(leftovers)]
        elif tool == "ask":  # probes whether VMs respond; it prints its results at once and leaves nothing to undo
            results.vm_probes = parse_vm_probes(output.stdout)
            lines = []
        elif tool not in sections:
            lines = ["no result: the host did not respond, or the 60 s had passed"]
        elif tool == "capture":
            results.captures, lines = _read_captures(sections[tool])
        elif tool == "mm_trace":
            addresses = list(map(ipv4_addresses, endpoints))
            agent_trace = mm_trace.parse_agent_trace(sections[tool], addresses, names)
            lines = agent_trace.lines
            results.drop_reason = agent_trace.drop_reason
            results.fix = agent_trace.fix
        else:  # "probe"
            lines = [_describe_probe(sections[tool].strip())]
        results.lines += [(tool, line) for line in lines]
    tools_to_undo = started_tools.keys() - {"ask"}
    results.lines += [("undo", line) for line in _describe_cleanup(leftovers, tools_to_undo)]
    results.may_be_left = bool(tools_to_undo) if leftovers is None else not all(leftover.has_timer for leftover in leftovers.values())
    return results


def _split_sections(text: str) -> dict[str, str]:
    """Split text at lines of the form "### NAME", and return each section's text by its name."""
    _before, *names_and_texts = re.split(r"^### (\w+)\n", text, flags=re.MULTILINE)
    return dict(zip(names_and_texts[::2], names_and_texts[1::2], strict=True))


def _parse_leftovers(sections: Mapping[str, str], started_tools: Collection[str]) -> dict[str, _Leftover] | None:
    """Find the started tools that were still in place when the cleanup command, vm.undo, ended.

    Args:
        sections: The sections of that command's output, by name. In "left", each line is "timer" (a timer will undo the tool) or
            "abandoned", followed by the tool's directory, which ends in ".TOOL".

    Returns:
        The leftovers by tool name, or None if the output was cut off, so that they are unknown.
    """
    if "end" not in sections:
        return None
    lines = re.findall(r"^(timer|abandoned) (\S+\.(\w+))$", sections.get("left", ""), flags=re.MULTILINE)
    return {tool: _Leftover(directory, state == "timer") for state, directory, tool in lines if tool in started_tools}


def _describe_debug_logging(leftovers: Mapping[str, _Leftover] | None) -> str:
    """Describe the agent's debug logging: already ended, running with a timer to end it, or enabled with no confirmed timer.

    Args:
        leftovers: The tools that were still in place after the cleanup, by name, or None if that is unknown.
    """
    if leftovers is None:
        return "the log level was set to DEBUG"
    if "debug" not in leftovers:
        return "the log level is already restored: the time was up, or the timer had been killed"
    return (
        "the agent logs at DEBUG to /var/log/midolman/midolman.log; to end that early: touch /var/run/midonet-undo.debug/stop"
        if leftovers["debug"].has_timer
        else "the log level was set to DEBUG"
    )


def _describe_cleanup(leftovers: Mapping[str, _Leftover] | None, started_tools: Collection[str]) -> list[str]:
    """Return the report lines that say whether the started tools were cleaned up.

    Debug logging is meant to outlast the run, so it gets a line only if the timer that ends it was not seen.

    Args:
        leftovers: The tools that were still in place after the cleanup, by name, or None if that is unknown.
    """
    if leftovers is None:
        return ["not confirmed, and no timer was seen: run troubleshoot to list leftover tools"] if started_tools else []
    lines = []
    for tool, leftover in leftovers.items():
        if not leftover.has_timer:
            lines.append(advice(t"{tool} could not be undone: run `sh {leftover.directory}/undo` on this host"))
        elif tool != "debug":
            lines.append(f"{tool} is not undone yet; its timer is running and will finish that")
    if not lines and set(started_tools) - {"debug"}:
        return ["done"]
    return lines


def _first_error(output: Output) -> str:
    """Return the first line of a command's stderr that is not log4j noise, or else the command's failure reason or state."""
    errors = (line for line in output.stderr.splitlines() if line and not line.startswith("log4j:"))
    return next(errors, output.reason or output.state)


def _describe_probe(error: str) -> str:
    """Return the report line for probe injection, which succeeded if `error` is empty."""
    return f"failed: {error}" if error else "sent"


def _read_captures(text: str) -> tuple[dict[str, Capture], list[str]]:
    """Parse one host's capture output into (successful captures by capture point, a report line for every capture)."""
    captures, errors = parse_captures(text)
    summaries = {point: _summarize_capture(capture) for point, capture in captures.items()}
    return captures, [f"{label_capture_point(point)}: {text}" for point, text in {**summaries, **errors}.items()]


def _summarize_capture(capture: Capture) -> str:
    """Summarise a capture in one line: the packet counts of the four busiest address pairs, and whether it stopped early."""
    pairs = Counter(_outer_addresses(packet) for packet in capture.packets if not packet.is_arp)
    parts = [f"{count:,} from {source} to {destination}" for (source, destination), count in pairs.most_common(4)]
    if not parts:
        parts.append("no packets")
    if capture.hit_limit:
        parts.append("then it was full")
    return ", ".join(parts)


def _outer_addresses(packet: CapturedPacket) -> tuple[str, str]:
    """Return a packet's outermost (source, destination) addresses: the tunnel's if it is encapsulated, else its own."""
    return (packet.tunnel_from, packet.tunnel_to) if packet.tunnel_from else (packet.source, packet.destination)
