# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The diagnosis as Markdown, short enough for a ticket. PRIVATE to the collection: may change without notice.

Text from hosts is escaped so that it cannot create markup, links or mentions.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ..texts import count, t
from .pictures import hosts_at_fault
from .plain import hosts, moment, plain, with_commands
from .quotes import Quote, key_lines

_CAUSES = 10
_GAPS = 5
_MARKUP = re.compile(r"([\\`*_\[\]<>|~&$!])")
# Trackers detect links and mentions after parsing Markdown. An invisible word joiner prevents that.
_LINKS = re.compile(r"(@|#|://|www\.)")


def markdown(diagnosis: Mapping[str, Any], quote: Quote | None = None) -> str:
    """The verdict, and each cause with its commands, fix, evidence and hosts."""
    return "\n".join(_lines(diagnosis, quote)) + "\n"


def _lines(diagnosis: Mapping[str, Any], quote: Quote | None) -> Iterator[str]:
    causes, verdict, coverage = diagnosis["causes"], diagnosis["verdict"], diagnosis["coverage"]["hosts"]
    yield f"## {t('word.diagnosis')}: {count(len(causes), 'cause') if causes else t('outcome.' + verdict['outcome'])}\n"
    started, seen = diagnosis["times"].get("started"), t("ticket.coverage", n=coverage["total"], complete=coverage["complete"])
    yield " · ".join(_text(part) for part in (started and moment(started), seen, verdict["scope"]) if part)
    if diagnosis["tool_errors"]:
        yield f"\n{t('page.tool_failed')}: {_text(diagnosis['tool_errors'][0])}"
    for cause in causes[:_CAUSES]:
        yield f"\n### {cause['number']}. {_text(cause['title'])}\n"
        yield from (f"- {line}" for line in _cause(cause, quote))
    if len(causes) > _CAUSES:
        yield "\n" + t("ticket.more_causes", n=len(causes) - _CAUSES)
    if verdict["not_checked"]:
        yield f"\n### {t('page.not_checked')}\n"
        for gap in verdict["not_checked"][:_GAPS]:
            yield f"- {_text(gap['text'])}" + (f" {_fix(gap['fix'])}" if gap["fix"] else "")


def _cause(cause: Mapping[str, Any], quote: Quote | None) -> Iterator[str]:
    yield from (t("ticket.prove", command=_code(command)) for command in cause["prove"])
    if cause["remedy"]:
        yield _fix(cause["remedy"])
    yield from (t("ticket.confirm", command=_code(command)) for command in cause["confirm"])
    if quote and (shown := key_lines(cause, quote)):
        yield t("ticket.evidence", host=_text(shown[0]), line=" ".join(map(_code, shown[1])))
    if at_fault := hosts_at_fault(cause["findings"]):
        yield t("ticket.hosts", hosts=_text(hosts(at_fault, 12)))
    if cause["explains"]["findings"]:
        yield t("ticket.explains", n=cause["explains"]["findings"], hosts=_text(hosts(cause["explains"]["hosts"], 12)))
    yield t("ticket.certainty", certainty=t(f"certainty.{cause['certainty']}"))


def _fix(remedy: str) -> str:
    return t("ticket.fix", fix="".join(_code(piece) if is_command else _escaped(piece) for piece, is_command in with_commands(remedy)))


def _text(value: object) -> str:
    return _escaped(plain(value))


def _escaped(text: str) -> str:
    return _LINKS.sub("\\1\u2060", _MARKUP.sub(r"\\\1", text))


def _code(value: object) -> str:
    """An inline code span, fenced with more backticks than the text contains."""
    text = plain(value)
    fence = "`" * (max(map(len, re.findall("`+", text)), default=0) + 1)
    return f"{fence} {text} {fence}" if fence != "`" else f"`{text}`"
