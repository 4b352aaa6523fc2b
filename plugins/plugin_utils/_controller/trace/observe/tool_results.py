# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the opt-in tools of a trace saw, and whether they were undone."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Mapping, Sequence

from msgspec import Struct, field

from .....module_utils._host.collector.command import Output
from ...texts import t
from ..endpoints.resolve import ResolvedEndpoint, ipv4_addresses
from . import mm_trace
from .capture import Capture, CapturedPacket, parse_captures
from .probes import VmProbe, parse_vm_probes
from .tool_plan import label_capture_point

# The rounds under which a record keeps the start of the tools and their undo. The start comes before round 2.
START_ROUND, UNDO_ROUND = 3, 4


class _Leftover(Struct, frozen=True):
    """A tool that was still in place when vm.undo ended."""

    directory: str
    has_timer: bool  # seen running, in a later call than the one that armed it


class ToolResults(Struct):
    """What the tools saw on one host."""

    lines: list[tuple[str, str]] = field(default_factory=list)  # (tool, text for people)
    captures: dict[str, Capture] = field(default_factory=dict)  # by point, which is KIND:INTERFACE or tunnel:PEER
    drop_reason: str = ""  # why the agent dropped the traced packets
    fix: str = ""  # what to do about that, if the tracer's log shows it
    captured: bool = False  # captures were asked for
    probed: bool = False  # probes were asked for
    vm_probes: list[VmProbe] = field(default_factory=list)

    @property
    def a_capture_hit_its_limit(self) -> bool:
        """Whether a capture stopped early."""
        return any(capture.hit_limit for capture in self.captures.values())


def read_tool_results(
    outputs: Mapping[tuple[str, int], Output], endpoints: Sequence[ResolvedEndpoint], names: Mapping[str, str]
) -> ToolResults:
    """The results in the evidence of one host; empty if no tool was started there. `names` replace UUIDs in the tracer's log."""
    # The command vm.undo stops all tools, and prints a section with the output of each.
    undo = outputs.get(("vm.undo", UNDO_ROUND))
    sections = _split_sections(undo.stdout if undo else "")
    started = {command_id.removeprefix("vm."): output for (command_id, number), output in sorted(outputs.items()) if number == START_ROUND}
    results = ToolResults(captured="capture" in started, probed="probe" in started)
    leftovers = _parse_leftovers(sections, started)
    for tool, output in started.items():
        if output.state != "ok":
            lines = [t("tool.not_started", why=_first_error(output))]
        elif tool == "debug":
            lines = [_describe_debug_logging(leftovers)]
        elif tool == "ask":
            results.vm_probes, lines = parse_vm_probes(output.stdout), []
        elif tool not in sections:
            lines = [t("tool.no_result")]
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
    results.lines += [("undo", line) for line in _undo_lines(leftovers, started.keys() - {"ask"})]
    return results


def _split_sections(text: str) -> dict[str, str]:
    """The text after each line "### NAME", by that name."""
    _before, *names_and_texts = re.split(r"^### (\w+)\n", text, flags=re.MULTILINE)
    return dict(zip(names_and_texts[::2], names_and_texts[1::2], strict=True))


def _parse_leftovers(sections: Mapping[str, str], started: Collection[str]) -> dict[str, _Leftover] | None:
    """By tool, what vm.undo found still in place when it ended. None if it was cut off before that."""
    if "end" not in sections:
        # Older records only confirm that the other tools were undone.
        return {} if "undone" in sections and "debug" not in started else None
    lines = re.findall(r"^(timer|abandoned) (\S+\.(\w+))$", sections.get("left", ""), flags=re.MULTILINE)
    return {tool: _Leftover(directory, state == "timer") for state, directory, tool in lines if tool in started}


def _describe_debug_logging(leftovers: Mapping[str, _Leftover] | None) -> str:
    """Whether debug logging has ended, is running with its timer, or was only switched on."""
    if leftovers is None:
        return t("tool.debug_set")
    if "debug" not in leftovers:
        return t("tool.debug_ended")
    return t("tool.debugging" if leftovers["debug"].has_timer else "tool.debug_set")


def _undo_lines(leftovers: Mapping[str, _Leftover] | None, started: Collection[str]) -> list[str]:
    """How the undo went. Debug logging is meant to outlast the run, so it only gets a line if its timer was not seen."""
    if leftovers is None:
        return [t("tool.not_undone")] if started else []
    lines = []
    for tool, leftover in leftovers.items():
        if not leftover.has_timer:
            lines.append(t("tool.abandoned", tool=tool, directory=leftover.directory))
        elif tool != "debug":
            lines.append(t("tool.undoing", tool=tool))
    if not lines and set(started) - {"debug"}:
        return [t("tool.undone")]
    return lines


def _first_error(output: Output) -> str:
    """The first line of a command's error output, apart from Java's logging noise."""
    errors = (line for line in output.stderr.splitlines() if line and not line.startswith("log4j:"))
    return next(errors, output.reason or output.state)


def _describe_probe(error: str) -> str:
    return t("tool.failed", why=error) if error else t("tool.sent")


def _read_captures(text: str) -> tuple[dict[str, Capture], list[str]]:
    """The captures that ran without an error, and a line about every capture."""
    captures, errors = parse_captures(text)
    summaries = {point: _summarize_capture(capture) for point, capture in captures.items()}
    return captures, [f"{label_capture_point(point)}: {text}" for point, text in {**summaries, **errors}.items()]


def _summarize_capture(capture: Capture) -> str:
    """One line with the packet counts of the busiest address pairs."""
    pairs = Counter(_outer_addresses(packet) for packet in capture.packets if not packet.is_arp)
    parts = [t("tool.packets", n=count, a=source, b=destination) for (source, destination), count in pairs.most_common(4)]
    if not parts:
        parts.append(t("tool.no_packets"))
    if capture.hit_limit:
        parts.append(t("tool.full"))
    return ", ".join(parts)


def _outer_addresses(packet: CapturedPacket) -> tuple[str, str]:
    """Source and destination of the tunnel packet around it, or its own if there is none."""
    return (packet.tunnel_from, packet.tunnel_to) if packet.tunnel_from else (packet.source, packet.destination)
