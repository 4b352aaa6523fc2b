# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lines of evidence that show a finding. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from itertools import islice
from typing import Any

from .confirm import proof_of
from .plain import plain, shorten

# (host, command) → (file in the record, output); both empty if there is no output
Quote = Callable[[str, str], tuple[str, str]]

_PLACES = 3  # outputs searched per finding
_MARKED = 6
_KEY_LINES = 3
_LONGEST_LINE = 240
_SEARCHED = 1000  # characters of each line


def quotes_of(finding: Mapping[str, Any], quote: Quote) -> list[dict[str, Any]]:
    """The output that shows a finding, as proofs.yml describes it: {"host", "item", "file", "lines"}.

    Each line is {"text", "marked"}. No line is marked on a guess: without a pattern, the start of the output is quoted.
    """
    proof, host = proof_of(finding["check"]), finding["subject"]["host"]
    values = {**finding["values"], "name": finding["subject"]["name"], "key": finding["subject"]["key"]}
    places = [(one["host"], one["item"]) for one in finding["evidence"]]
    if values.get("log"):  # the service's own log gave the reason
        proof, places = {"line": "{log}"}, [one for one in reversed(places) if one[1].endswith("log")]
    elif "item" in proof:
        places = [(host, proof["item"]), *(one for one in places if one[1] == proof["item"] and one[0] != host)]
    line, section = (_pattern(proof[field], values) if field in proof else None for field in ("line", "section"))
    found = []
    for source, item in places[:_PLACES]:
        file, output = quote(source, item)
        lines = _excerpt(output, line, section)
        if lines:
            found.append({"host": source, "item": item, "file": file, "lines": lines})
            if line is None or any(one["marked"] for one in lines):
                return found[-1:]
    return found[:1]


def key_lines(cause: Mapping[str, Any], quote: Quote) -> tuple[str, list[str]] | None:
    """(host, lines) that prove a cause; None if the fault is not visible in any line."""
    for one in (one for finding in cause["findings"][:3] for one in quotes_of(finding, quote)):
        marked = [line["text"].strip() for line in one["lines"] if line["marked"]]
        if marked:
            return one["host"], marked[-_KEY_LINES:]
    return None


def _pattern(template: str, values: Mapping[str, Any]) -> re.Pattern[str]:
    """A value matches as a whole word, a list by any of its entries, and a missing value never."""

    def filled(field: re.Match[str]) -> str:
        value = values.get(field[1])
        words = [re.escape(str(one)) for one in (value if isinstance(value, list) else [value]) if one]
        return rf"(?<![\w.])(?:{'|'.join(words)})(?!\w)" if words else "(?!)"

    return re.compile(re.sub(r"{([a-z_]+)}", filled, template))


def _excerpt(output: str, wanted: re.Pattern[str] | None, section: re.Pattern[str] | None) -> list[dict[str, Any]]:
    """The wanted lines with their neighbours; "…" stands for lines left out."""
    if section:
        parts = re.split(r"(?m)^(?=### )", output)
        output = "".join(part for part in parts if section.search(part.partition("\n")[0]))
    lines = output.rstrip().splitlines()
    marked = list(islice((number for number, line in enumerate(lines) if wanted.search(line, 0, _SEARCHED)), _MARKED)) if wanted else []
    shown = {near for number in marked for near in (number - 1, number, number + 1)} or {*range(2 * _MARKED)}
    quoted = []
    for number in sorted(near for near in shown if 0 <= near < len(lines)):
        quoted.append({"text": shorten(_verbatim(lines[number][:_SEARCHED]), _LONGEST_LINE), "marked": number in marked})
        if number + 1 not in shown and number + 1 < len(lines):
            quoted.append({"text": "…", "marked": False})
    return quoted


def _verbatim(line: str) -> str:
    """A line of evidence with its columns kept and everything harmful shown as an escape."""
    line = line.expandtabs()
    indent = len(line) - len(line.lstrip(" "))
    return " " * indent + "  ".join(plain(part) if part.strip() else part for part in line[indent:].split("  "))
