# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lines of evidence that show a finding."""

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
from ..diagnosis.types import CauseEntry, FindingEntry
from ..model import PLACEHOLDER, UUID
from ..texts.plain import plain, shorten, with_short_ids

# (host, command) → (file in the record, output); both empty if there is no output
Quote = Callable[[str, str], tuple[str, str]]

_STATE_FIELD = re.compile("name|host_?id|interface_?name|admin_?state_?up", re.IGNORECASE)
_WITHOUT_JSON = str.maketrans("{}", "()", '"')
_PRESENT = re.compile("^### (?!history)")
_HOSTS = re.compile(" Host$")
_NAME_AND_ID = re.compile(r'\{"name":"([^"]+)"[^{}]*"at":\["([^"]+)"\]')
_PLACES = 3  # outputs searched per finding
_MARKED = 6
_KEY_LINES = 3
_MAX_LINE_LENGTH = 240
_SEARCHED = 1000  # characters of each line


def quotes_of(finding: FindingEntry, quote: Quote, details: CheckDetails) -> list[dict[str, Any]]:
    """The output that shows a finding, as its check's proof describes it: at most one {"host", "item", "file", "lines"}.

    Each line is {"text", "marked"}. No line is marked on a guess: without a pattern, the start of the output is quoted.
    """
    values = proof_values(finding)
    proof, sources = _where_to_look(finding, details)
    line_pattern = _pattern(proof.line, values)
    section_pattern = _pattern(proof.section, values)
    unmarked = []
    for host, command_id in sources[:_PLACES]:
        file, output = quote(host, command_id)
        section = _sections(output, section_pattern)
        if command_id.startswith("topology."):
            lines = _excerpt_of_topology(_sections(section, _PRESENT) or section, line_pattern, _sections(output, _HOSTS))
        else:
            lines = _excerpt(section, line_pattern)
        if not lines:
            continue
        quotation = {"host": host, "item": command_id, "file": file, "lines": lines}
        if line_pattern is None or any(line["marked"] for line in lines):
            return [quotation]
        unmarked.append(quotation)
    return unmarked[:1]


def _excerpt_of_topology(output: str, wanted: re.Pattern[str] | None, hosts: str) -> list[dict[str, Any]]:
    host_names = {uuid: name for name, uuid in _NAME_AND_ID.findall(hosts)}
    lines = [{"text": text, "marked": wanted is not None} for text in islice(_objects(output, wanted, host_names), _MARKED)]
    return lines or _excerpt(output, wanted)


def _objects(output: str, wanted: re.Pattern[str] | None, host_names: Mapping[str, str]) -> Iterator[str]:
    """A line for each wanted object in the JSON lists of NSDB or the API. It has the object's state, and the fields that match."""

    def is_wanted(value: object) -> bool:
        return wanted is None or wanted.search(json.dumps(value, separators=(",", ":"))) is not None

    def fields_of(entry: Mapping[str, Any]) -> Iterator[str]:
        for name, value in entry.items():
            for part in value if isinstance(value, list) else [value]:
                if part not in (None, "") and (_STATE_FIELD.fullmatch(name) or is_wanted({name: part})):
                    yield f"{'id' if name == 'at' else name} {json.dumps(part, ensure_ascii=False).translate(_WITHOUT_JSON)}"

    section = ""
    for line in output.splitlines():
        if line.startswith("### "):
            section = line.split()[-1]
        elif wanted is None or wanted.search(line):
            with contextlib.suppress(ValueError, msgspec.DecodeError, RecursionError):
                for entry in filter(is_wanted, msgspec.json.decode(line, type=list[dict[str, Any]])):
                    text = UUID.sub(lambda uuid: host_names.get(uuid[0], uuid[0]), " · ".join(fields_of(entry)))
                    yield shorten(with_short_ids(plain(f"{section}: {text}")), _MAX_LINE_LENGTH)


def _where_to_look(finding: FindingEntry, details: CheckDetails) -> tuple[Proof, list[tuple[str, str]]]:
    """A finding's proof, and the outputs (host, command ID) that may show it, the most likely first."""
    sources = [(evidence["host"], evidence["item"]) for evidence in finding["evidence"]]
    if finding["values"].get("log"):  # the service's own log gave the reason
        return Proof(line="{log}"), [(host, command_id) for host, command_id in reversed(sources) if command_id.endswith("log")]
    proof = details[finding["check"]].proof
    if not proof.output:
        return proof, sources
    own = (finding["subject"]["host"], proof.output)
    elsewhere = [(host, command_id) for host, command_id in sources if command_id == proof.output]
    return proof, [own, *(source for source in elsewhere if source != own)]


def key_lines(cause: CauseEntry, quote: Quote, details: CheckDetails) -> tuple[str, list[str]] | None:
    """(host, lines) that prove a cause; None if the fault is not visible in any line."""
    for finding in cause["findings"][:3]:
        for quotation in quotes_of(finding, quote, details):
            marked = [line["text"].strip() for line in quotation["lines"] if line["marked"]]
            if marked:
                return quotation["host"], marked[-_KEY_LINES:]
    return None


def _pattern(template: str, values: Mapping[str, Any]) -> re.Pattern[str] | None:
    """Compile a pattern with its {fields} filled in; None if it is empty.

    A value matches as a whole word, a list matches by any of its entries, and a missing value never matches.
    """

    def filled(field: re.Match[str]) -> str:
        value = values.get(field[1])
        entries = value if isinstance(value, list) else [value]
        words = [re.escape(str(entry)) for entry in entries if entry]
        if not words:
            return "(?!)"
        return rf"(?<![\w.])(?:{'|'.join(words)})(?!\w)"

    if not template:
        return None
    return re.compile(PLACEHOLDER.sub(filled, template))


def _sections(output: str, heading: re.Pattern[str] | None) -> str:
    """The "### sections" with a matching heading; without a pattern, everything."""
    if heading is None:
        return output
    starts = [0, *(match.start() + 1 for match in re.finditer("\n### ", output)), len(output)]
    wanted = ((start, end) for start, end in pairwise(starts) if heading.search(output[start : start + _SEARCHED].partition("\n")[0]))
    return "".join(output[start:end] for start, end in wanted)


def _excerpt(output: str, wanted: re.Pattern[str] | None) -> list[dict[str, Any]]:
    """The wanted lines with their neighbours, else the first lines; "…" stands for lines left out."""
    lines = output.rstrip().splitlines()
    marked = _matching_lines(lines, wanted)
    neighbours = {number + offset for number in marked for offset in (-1, 0, 1)}
    shown = neighbours or set(range(2 * _MARKED))
    quoted = []
    for number in sorted(shown.intersection(range(len(lines)))):
        quoted.append({"text": shorten(_verbatim(lines[number][:_SEARCHED]), _MAX_LINE_LENGTH), "marked": number in marked})
        if number + 1 not in shown and number + 1 < len(lines):
            quoted.append({"text": "…", "marked": False})
    return quoted


def _matching_lines(lines: list[str], wanted: re.Pattern[str] | None) -> list[int]:
    if wanted is None:
        return []
    numbers = (number for number, line in enumerate(lines) if wanted.search(line, 0, _SEARCHED))
    return list(islice(numbers, _MARKED))


def _verbatim(line: str) -> str:
    """A line of evidence with its columns kept and everything harmful shown as an escape."""
    line = line.expandtabs()
    indent = len(line) - len(line.lstrip(" "))
    return " " * indent + "  ".join(plain(part) if part.strip() else part for part in line[indent:].split("  "))
