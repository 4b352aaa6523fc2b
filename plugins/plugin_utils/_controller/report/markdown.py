# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The diagnosis as Markdown, short enough for a ticket.

Text from hosts is escaped so that it cannot create markup, links or mentions.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from ..diagnosis.check_details import CheckDetails
from ..diagnosis.entries import age_of, context_lines, impact_of
from ..diagnosis.impact import hosts_at_fault
from ..diagnosis.types import Diagnosis, NumberedCause
from ..diagnosis.verdict import describe_function
from ..texts import count, t
from ..texts.plain import hosts, moment, plain, with_commands
from .evidence_quotes import Quote, key_lines

_CAUSES = 10
_GAPS = 5
_MESSAGES = 6
_MARKUP = re.compile(r"([\\`*_\[\]<>|~&$!])")
# Trackers detect links and mentions after parsing Markdown. An invisible word joiner prevents that.
_LINKS = re.compile(r"(@|#|://|www\.)")


def markdown(diagnosis: Diagnosis, quote: Quote | None = None) -> str:
    """The verdict, and each cause with its commands, fix, evidence and hosts."""
    return "\n".join(_lines(diagnosis, quote)) + "\n"


def _lines(diagnosis: Diagnosis, quote: Quote | None) -> Iterator[str]:
    causes = diagnosis["causes"]
    verdict = diagnosis["verdict"]
    result = count(len(causes), "cause") if causes else t(f"outcome.{verdict['outcome']}")
    yield f"## {t('word.diagnosis')}: {result}\n"
    yield _subtitle(diagnosis)
    yield from (f"\n{_text(line)}" for line in context_lines(diagnosis))
    if diagnosis["tool_errors"]:
        yield f"\n{t('page.tool_failed')}: {_text(diagnosis['tool_errors'][0])}"
    for cause in causes[:_CAUSES]:
        yield f"\n### {cause['number']}. {_text(cause['title'])}\n"
        yield from (f"- {line}" for line in _cause(cause, quote, CheckDetails.of(diagnosis)))
    if len(causes) > _CAUSES:
        yield "\n" + t("markdown.more_causes", n=len(causes) - _CAUSES)
    if causes:
        yield from _section(t("page.changes"), [change["text"] for change in diagnosis.get("changes", ())])
    yield from _section(t("page.functions"), list(map(describe_function, diagnosis["functions"])))
    yield from _section(t("page.unexplained"), [message["title"] for message in diagnosis["unexplained"]])
    if verdict["not_checked"]:
        yield f"\n### {t('page.not_checked')}\n"
        for gap in verdict["not_checked"][:_GAPS]:
            fix = f" {_fix(gap['fix'])}" if gap["fix"] else ""
            yield f"- {_text(gap['text'])}{fix}"


def _section(title: str, items: Sequence[str]) -> Iterator[str]:
    if items:
        yield f"\n### {title}\n"
    for item in items[:_MESSAGES]:
        yield f"- {_text(item)}"
    if len(items) > _MESSAGES:
        yield f"- {t('word.more', n=len(items) - _MESSAGES)}"


def _subtitle(diagnosis: Diagnosis) -> str:
    """When the run began, and what it covered."""
    started = diagnosis["times"].get("started")
    coverage = diagnosis["coverage"]["hosts"]
    parts = [
        moment(started) if started else "",
        t("markdown.coverage", n=coverage["total"], complete=coverage["complete"]),
        diagnosis["verdict"]["scope"],
    ]
    return " · ".join(map(_text, filter(None, parts)))


def _cause(cause: NumberedCause, quote: Quote | None, details: CheckDetails) -> Iterator[str]:
    yield from map(_text, cause["details"])
    yield from (t("markdown.prove", command=_code(command)) for command in cause["prove"])
    if cause["prove"] and cause["look_for"]:
        yield t("markdown.look_for", what=_text(cause["look_for"]))
    if cause["remedy"]:
        yield _fix(cause["remedy"])
    yield from (t("markdown.confirm", command=_code(command)) for command in cause["confirm"])
    evidence = key_lines(cause, quote, details) if quote else None
    if evidence:
        host, lines = evidence
        yield t("markdown.evidence", host=_text(host), line=" ".join(map(_code, lines)))
    yield from (t("markdown.log", title=_text(message["title"])) for message in cause["quotes"][:_MESSAGES])
    if age := age_of(cause):
        yield _text(age)
    yield t("markdown.impact", impact=_text(impact_of(cause)))
    at_fault = hosts_at_fault(cause)
    if at_fault:
        yield t("markdown.hosts", hosts=_text(hosts(at_fault, 12)))
    if cause["explains"]["findings"]:
        yield t("markdown.explains", n=cause["explains"]["findings"], hosts=_text(hosts(cause["explains"]["hosts"], 12)))
    yield t("markdown.certainty", certainty=t(f"certainty.{cause['certainty']}"))


def _fix(remedy: str) -> str:
    pieces = [_code(piece) if is_command else _escaped(piece) for piece, is_command in with_commands(remedy)]
    return t("markdown.fix", fix="".join(pieces))


def _text(value: object) -> str:
    return _escaped(plain(value))


def _escaped(text: str) -> str:
    return _LINKS.sub("\\1\u2060", _MARKUP.sub(r"\\\1", text))


def _code(value: object) -> str:
    """An inline code span, fenced with more backticks than the text contains."""
    text = plain(value)
    fence = "`" * (max(map(len, re.findall("`+", text)), default=0) + 1)
    return f"{fence} {text} {fence}" if fence != "`" else f"`{text}`"
