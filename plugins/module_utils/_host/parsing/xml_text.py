# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A minimal tokeniser for XML configuration files.

logback.xml and web.xml use no custom entities, CDATA or processing instructions that matter. A full XML library would expose us to
entity expansion and external entities.
"""

from __future__ import annotations

import re
from typing import Iterator, NamedTuple

from .sections import without_codes

_TAG = re.compile(r"<(?P<end>/?)(?P<name>[A-Za-z_][\w:.-]{0,80}(?![\w:.-]))(?P<rest>(?:[^<>\"']|\"[^\"<]*\"|'[^'<]*')*)>")
_ATTRIBUTE = re.compile(r"([A-Za-z_][\w:.-]{0,80})\s{0,20}=\s{0,20}(?:\"([^\"<]{0,2000})\"|'([^'<]{0,2000})')")
_COMMENT = re.compile(r"<!--.*?(?:-->|\Z)", re.DOTALL)
_ENTITIES = (("&lt;", "<"), ("&gt;", ">"), ("&quot;", '"'), ("&apos;", "'"), ("&amp;", "&"))


class Tag(NamedTuple):
    """One XML tag.

    Attributes:
        closes: It is a closing tag, such as </root>.
        self_closing: It ends in "/>".
        attributes: The unescaped attribute values by name.
        text: The stripped, unescaped text up to the next tag, limited to 4096 characters.
        line: The line on which the tag starts, counted from 1.
    """

    name: str
    closes: bool
    self_closing: bool
    attributes: dict[str, str]
    text: str
    line: int


def tags(text: str) -> Iterator[Tag]:
    """Yield the opening and closing tags of an XML text in order, skipping comments. Nesting is not checked."""
    text = _without_comments(without_codes(text).replace("\r", ""))
    line = 1
    previous_start = 0
    for match in _TAG.finditer(text):
        line += text.count("\n", previous_start, match.start())
        previous_start = match.start()
        next_tag = text.find("<", match.end())
        if next_tag < 0:
            next_tag = len(text)
        closes = bool(match["end"])
        yield Tag(
            name=match["name"],
            closes=closes,
            self_closing=match["rest"].endswith("/"),
            attributes={} if closes else _parse_attributes(match["rest"]),
            text=_unescape(text[match.end() : next_tag].strip()[:4096]),
            line=line,
        )


def _parse_attributes(text: str) -> dict[str, str]:
    """Parse the `name="value"` pairs inside a tag into a dict. Values may be in single or double quotes."""
    return {name: _unescape(double_quoted or single_quoted) for name, double_quoted, single_quoted in _ATTRIBUTE.findall(text)}


def _without_comments(text: str) -> str:
    """Blank out comments, keeping line numbers. An unterminated comment runs to the end of the text."""
    return _COMMENT.sub(lambda comment: "\n" * comment.group().count("\n"), text)


def _unescape(text: str) -> str:
    """Replace XML's five predefined entities, such as "&lt;", with their characters."""
    for entity, char in _ENTITIES:
        text = text.replace(entity, char)
    return text
