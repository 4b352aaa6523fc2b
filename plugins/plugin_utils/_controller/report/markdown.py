# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render the diagnosis as Markdown that is short enough to paste into a bug tracker.

Text from hosts is escaped so that it cannot create markup, links or mentions.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from ..diagnosis.check_details import CheckDetails
from ..diagnosis.entries import age_of, certainty_of, context_lines, describe_function, impact_of, is_excluded, unresponsive_hosts
from ..diagnosis.impact import hosts_at_fault
from ..diagnosis.verdict import describe_evidence
from ..record.diagnosis import Diagnosis, NumberedCause
from ..texts import count, sentence
from ..texts.plain import hosts, plain, with_commands
from .evidence_quotes import Quote, key_lines

_MAX_CAUSES = 10
_MAX_GAPS = 5
_MAX_MESSAGES = 6
_MARKUP = re.compile(r"([\\`*_\[\]<>|~&$!])")
# Trackers detect links and mentions after parsing Markdown. An invisible word joiner prevents that.
_LINKS = re.compile(r"(@|#|://|www\.)")


def markdown(diagnosis: Diagnosis, quote: Quote | None = None) -> str:
    """Render the verdict and the main causes, each with its commands, fix, evidence and hosts.

    Args:
        quote: Returns (path in the record, output) for a host and a command ID. Without it, no evidence is quoted.
    """
    return "\n".join(_lines(diagnosis, quote)) + "\n"


def _lines(diagnosis: Diagnosis, quote: Quote | None) -> Iterator[str]:
    """Yield the lines of the Markdown report: verdict, causes, recent changes, cloud functions, log messages and coverage gaps."""
    causes = diagnosis["causes"]
    verdict = diagnosis["verdict"]
    result = count(len(causes), "cause") if causes else verdict["outcome"]
    yield f"## Diagnosis: {result}\n"
    yield _subtitle(diagnosis)
    yield from (f"\n{_escaped_line(line)}" for line in context_lines(diagnosis))
    if diagnosis["tool_errors"]:
        yield f"\nInternal errors: {_escaped_line(diagnosis['tool_errors'][0])}"
    for cause in causes[:_MAX_CAUSES]:
        yield f"\n### {cause['number']}. {_escaped_line(cause['title'])}\n"
        yield from (f"- {line}" for line in _cause_bullets(cause, quote, CheckDetails.of(diagnosis)))
    if len(causes) > _MAX_CAUSES:
        yield "\n" + sentence(t"{len(causes) - _MAX_CAUSES:more cause} in report.html.")
    if causes:
        yield from _section("Changed in the topology in the last hour", [change["text"] for change in diagnosis["changes"]])
    yield from _section("What works", list(map(describe_function, diagnosis["functions"])))
    yield from _section("Unexplained messages", [message["title"] for message in diagnosis["unexplained"]])
    if verdict["not_checked"]:
        yield "\n### Not checked\n"
        for gap in verdict["not_checked"][:_MAX_GAPS]:
            fix = f" {_format_fix(gap['fix'])}" if gap["fix"] else ""
            yield f"- {_escaped_line(gap['text'])}{fix}"
        yield from _first_access_error(diagnosis)


def _first_access_error(diagnosis: Diagnosis) -> Iterator[str]:
    """Yield a bullet with the error of the first host that did not respond, if there is one."""
    with_errors = [host for host in unresponsive_hosts(diagnosis) if not is_excluded(host)]
    for host in with_errors[:1]:
        yield f"- {f'**Error** on {_escaped_line(host["host"])}: {_escaped_line(host["reason"])}'}"


def _section(title: str, items: Sequence[str]) -> Iterator[str]:
    """Yield a heading and a bullet list of the first few items, or nothing if there are no items."""
    if items:
        yield f"\n### {title}\n"
    for item in items[:_MAX_MESSAGES]:
        yield f"- {_escaped_line(item)}"
    if len(items) > _MAX_MESSAGES:
        yield f"- {f'… and {len(items) - _MAX_MESSAGES:,} more'}"


def _subtitle(diagnosis: Diagnosis) -> str:
    """Return a line with the time and source of the evidence, host coverage and scope."""
    coverage = diagnosis["coverage"]["hosts"]
    parts = [
        describe_evidence(diagnosis),
        sentence(t"{coverage['total']:host}, {coverage['complete']} with complete output"),
        diagnosis["verdict"]["scope"],
    ]
    return " · ".join(map(_escaped_line, filter(None, parts)))


def _cause_bullets(cause: NumberedCause, quote: Quote | None, details: CheckDetails) -> Iterator[str]:
    """Yield the text of each bullet point under a cause: details, commands, fix, evidence, impact and certainty."""
    yield from map(_escaped_line, cause["details"])
    yield from (f"**Prove:** {_inline_code(command)}" for command in cause["proof"])
    if cause["proof"] and cause["look_for"]:
        yield f"**Look for** {_escaped_line(cause['look_for'])}"
    if cause["remedy"]:
        yield _format_fix(cause["remedy"])
    yield from (f"**Confirm:** {_inline_code(command)}" for command in cause["confirm"])
    evidence = key_lines(cause, quote, details) if quote else None
    if evidence:
        host, lines = evidence
        yield f"**Evidence** on {_escaped_line(host)}: {' '.join(map(_inline_code, lines))}"
    yield from (f"**Log:** {_escaped_line(message['title'])}" for message in cause["quotes"][:_MAX_MESSAGES])
    if age := age_of(cause):
        yield _escaped_line(age)
    yield f"**Impact:** {_escaped_line(impact_of(cause))}"
    at_fault = hosts_at_fault(cause)
    if at_fault:
        yield f"**Hosts:** {_escaped_line(hosts(at_fault, 12))}"
    if cause["explains"]["findings"]:
        host_list = _escaped_line(hosts(cause["explains"]["hosts"], 12))
        yield sentence(
            t"**Explains** {cause['explains']['findings']:failure} on {host_list}",
            t"**Explains** {cause['explains']['findings']:failure}",
        )
    yield f"**Certainty:** {certainty_of(cause)}"


def _format_fix(remedy: str) -> str:
    """Format a remedy as Markdown, with its commands as inline code."""
    pieces = [_inline_code(piece) if is_command else _escaped(piece) for piece, is_command in with_commands(remedy)]
    return f"**Fix:** {''.join(pieces)}"


def _escaped_line(value: object) -> str:
    """Convert an untrusted value to one line of escaped Markdown."""
    return _escaped(plain(value))


def _escaped(text: str) -> str:
    """Escape Markdown's special characters, and break links and mentions with an invisible word joiner."""
    return _LINKS.sub("\\1\u2060", _MARKUP.sub(r"\\\1", text))


def _inline_code(value: object) -> str:
    """Format a value as inline code, fenced with more backticks than any run of them in the text."""
    text = plain(value)
    longest_run = max(map(len, re.findall("`+", text)), default=0)
    fence = "`" * (longest_run + 1)
    return f"{fence} {text} {fence}" if fence != "`" else f"`{text}`"
