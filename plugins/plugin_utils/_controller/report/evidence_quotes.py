# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Select the lines of collected output that reports quote as evidence for a finding."""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Callable, Iterator, Mapping
from itertools import islice, pairwise
from typing import Any

import msgspec

from ..check_files.definition import Proof
from ..diagnosis.check_details import CheckDetails
from ..diagnosis.entries import proof_values
from ..model import PLACEHOLDER, UUID
from ..record.diagnosis import CauseEntry, FindingEntry
from ..texts.plain import plain, shorten, with_short_ids

# Looks up collected output: takes (host, command ID) and returns (path in the record, output), or two empty strings.
Quote = Callable[[str, str], tuple[str, str]]

# The fields of a topology object that are always quoted.
_STATE_FIELD = re.compile("name|host_?id|interface_?name|admin_?state_?up", re.IGNORECASE)
_SIMPLIFY_JSON = str.maketrans("{}", "()", '"')
_NON_HISTORY_HEADING = re.compile("^### (?!history)")
_HOSTS_HEADING = re.compile(" Host$")
_NAME_AND_ID = re.compile(r'\{"name":"([^"]+)"[^{}]*"at":\["([^"]+)"\]')
_MAX_SOURCES = 3  # outputs searched per finding
_MAX_MARKED_LINES = 6
_MAX_KEY_LINES = 3
_MAX_LINE_LENGTH = 240
_MAX_SEARCH_LENGTH = 1000  # characters of each line


def quotes_of(finding: FindingEntry, quote: Quote, details: CheckDetails) -> list[dict[str, Any]]:
    """Find the excerpt of collected output that best shows a finding.

    The `proof` in the check's definition names the output, the section and the lines to highlight ("mark"). An output with a matching line
    is preferred. Nothing is marked on a guess: without a pattern or a match, the start of the output is quoted.

    Args:
        quote: Returns (path in the record, output) for a host and a command ID.

    Returns:
        A list of at most one {"host", "command_id", "file", "lines"}, where each line is {"text", "marked"}.
    """
    values = proof_values(finding)
    proof, sources = _where_to_look(finding, details)
    line_pattern = _compile_pattern(proof.line, values)
    section_pattern = _compile_pattern(proof.section, values)
    unmarked = []
    for host, command_id in sources[:_MAX_SOURCES]:
        file, output = quote(host, command_id)
        section = _matching_sections(output, section_pattern)
        if command_id.startswith("topology."):  # a JSON dump, which is quoted object by object
            current_state = _matching_sections(section, _NON_HISTORY_HEADING) or section
            lines = _excerpt_of_topology(current_state, line_pattern, _matching_sections(output, _HOSTS_HEADING))
        else:
            lines = _excerpt(section, line_pattern)
        if not lines:
            continue
        quotation = {"host": host, "command_id": command_id, "file": file, "lines": lines}
        if line_pattern is None or any(line["marked"] for line in lines):
            return [quotation]
        unmarked.append(quotation)
    return unmarked[:1]


def _excerpt_of_topology(output: str, pattern: re.Pattern[str] | None, hosts_section: str) -> list[dict[str, Any]]:
    """Quote the first matching objects of a topology dump as {"text", "marked"} lines, or its raw lines if no object matches.

    `hosts_section` is the part of the dump that lists MidoNet hosts. It is used to replace host UUIDs with names.
    """
    host_names = {uuid: name for name, uuid in _NAME_AND_ID.findall(hosts_section)}
    lines = [
        {"text": text, "marked": pattern is not None} for text in islice(_describe_objects(output, pattern, host_names), _MAX_MARKED_LINES)
    ]
    return lines or _excerpt(output, pattern)


def _describe_objects(output: str, pattern: re.Pattern[str] | None, host_names: Mapping[str, str]) -> Iterator[str]:
    """Yield a readable line, "Type: field value · field value", for each matching object in a topology dump.

    A line has the object's name, binding and admin state, and the fields that match.

    Args:
        output: A dump from NSDB or the API: "### " headings, each followed by lines with JSON lists. Other lines are skipped.
        pattern: Searched for in each object's compact JSON. None matches everything.
        host_names: The names to show in place of host UUIDs.
    """

    def matches(value: object) -> bool:
        return pattern is None or pattern.search(json.dumps(value, separators=(",", ":"))) is not None

    def fields_of(entry: Mapping[str, Any]) -> Iterator[str]:
        """Yield "name value" for each non-empty field or list element that describes the object's state or matches the pattern."""
        for name, value in entry.items():
            label = "id" if name == "at" else name  # the NSDB dump has an object's ID under "at"
            parts = value if isinstance(value, list) else [value]
            for part in parts:
                if part in (None, ""):
                    continue
                if _STATE_FIELD.fullmatch(name) or matches({name: part}):
                    yield f"{label} {json.dumps(part, ensure_ascii=False).translate(_SIMPLIFY_JSON)}"

    section = ""
    for line in output.splitlines():
        if line.startswith("### "):
            section = line.split()[-1]
        elif pattern is None or pattern.search(line):
            with contextlib.suppress(ValueError, msgspec.DecodeError, RecursionError):
                for entry in filter(matches, msgspec.json.decode(line, type=list[dict[str, Any]])):
                    text = UUID.sub(lambda uuid: host_names.get(uuid[0], uuid[0]), " · ".join(fields_of(entry)))
                    yield shorten(with_short_ids(plain(f"{section}: {text}")), _MAX_LINE_LENGTH)


def _where_to_look(finding: FindingEntry, details: CheckDetails) -> tuple[Proof, list[tuple[str, str]]]:
    """Return the patterns for quoting a finding, and the (host, command ID) of the outputs to search, most likely first.

    A finding that cites a log message is looked up in the logs. Otherwise, if the check's proof names a command, only that command's
    outputs are searched, starting on the finding's own host.
    """
    sources = [(evidence["host"], evidence["command_id"]) for evidence in finding["evidence"]]
    if finding["values"].get("log"):  # the service's own log gave the reason
        return Proof(line="{log}"), [(host, command_id) for host, command_id in reversed(sources) if command_id.endswith("log")]
    proof = details[finding["check"]].proof
    if not proof.output:
        return proof, sources
    on_subject_host = (finding["subject"]["host"], proof.output)
    in_evidence = [(host, command_id) for host, command_id in sources if command_id == proof.output]
    return proof, [on_subject_host, *(source for source in in_evidence if source != on_subject_host)]


def key_lines(cause: CauseEntry, quote: Quote, details: CheckDetails) -> tuple[str, list[str]] | None:
    """Return (host, lines) with the few lines of output that prove a cause, or None if its first three findings have none.

    These are the last lines that the check's proof highlights ("marked") in the first excerpt that has any.

    Args:
        quote: Returns (path in the record, output) for a host and a command ID.
    """
    for finding in cause["findings"][:3]:
        for quotation in quotes_of(finding, quote, details):
            marked = [line["text"].strip() for line in quotation["lines"] if line["marked"]]
            if marked:
                return quotation["host"], marked[-_MAX_KEY_LINES:]
    return None


def _compile_pattern(template: str, values: Mapping[str, Any]) -> re.Pattern[str] | None:
    """Compile a regular expression after filling its {placeholders} from `values`, or return None if the template is empty.

    A value matches as a whole word, a list matches by any of its entries, and a missing value never matches.
    """

    def placeholder_regex(field: re.Match[str]) -> str:
        """Return a regular expression for the placeholder's value as a whole word, or one that never matches if it has none."""
        value = values.get(field[1])
        entries = value if isinstance(value, list) else [value]
        words = [re.escape(str(entry)) for entry in entries if entry]
        if not words:
            return "(?!)"
        return rf"(?<![\w.])(?:{'|'.join(words)})(?!\w)"

    if not template:
        return None
    return re.compile(PLACEHOLDER.sub(placeholder_regex, template))


def _matching_sections(output: str, heading: re.Pattern[str] | None) -> str:
    """Return the sections of an output whose "### " heading matches, or the whole output if `heading` is None."""
    if heading is None:
        return output
    starts = [0, *(match.start() + 1 for match in re.finditer("\n### ", output)), len(output)]
    sections = []
    for start, end in pairwise(starts):
        first_line = output[start : start + _MAX_SEARCH_LENGTH].partition("\n")[0]
        if heading.search(first_line):
            sections.append(output[start:end])
    return "".join(sections)


def _excerpt(output: str, pattern: re.Pattern[str] | None) -> list[dict[str, Any]]:
    """Quote the first matching lines with one line of context on each side, or the start of the output if none match.

    Returns:
        A {"text", "marked"} for each line, where matching lines are marked. A line "…" replaces lines that are left out.
    """
    lines = output.rstrip().splitlines()
    marked = _matching_lines(lines, pattern)
    neighbours = {number + offset for number in marked for offset in (-1, 0, 1)}
    shown = neighbours or set(range(2 * _MAX_MARKED_LINES))
    quoted = []
    for number in sorted(shown.intersection(range(len(lines)))):
        quoted.append(
            {"text": shorten(_escape_keeping_columns(lines[number][:_MAX_SEARCH_LENGTH]), _MAX_LINE_LENGTH), "marked": number in marked}
        )
        if number + 1 not in shown and number + 1 < len(lines):
            quoted.append({"text": "…", "marked": False})
    return quoted


def _matching_lines(lines: list[str], pattern: re.Pattern[str] | None) -> list[int]:
    """Return the indexes of the first few lines that match, or an empty list without a pattern."""
    if pattern is None:
        return []
    numbers = (number for number, line in enumerate(lines) if pattern.search(line, 0, _MAX_SEARCH_LENGTH))
    return list(islice(numbers, _MAX_MARKED_LINES))


def _escape_keeping_columns(line: str) -> str:
    """Escape unsafe characters in a line of output while preserving its indentation and columns.

    plain() may strip surrounding spaces, so it is applied to each column separately.
    """
    line = line.expandtabs()
    indent = len(line) - len(line.lstrip(" "))
    columns = [plain(column) if column.strip() else column for column in line[indent:].split("  ")]
    return " " * indent + "  ".join(columns)
