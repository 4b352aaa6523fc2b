# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reduce configuration files and command lines to an allowlist, because no keyword list catches every secret.

Each command declares its allowlist in roles/*/commands.yml. Switches, sizes and timeouts also stay, so that hosts can be compared.
Other values become ***, comments are emptied, and the line count is preserved.
PRIVATE to the collection: may change without notice.
"""

from __future__ import annotations

import re
from fnmatch import fnmatchcase
from typing import List, Sequence, Tuple

HIDDEN = "***"

_SECTION = re.compile(r"### .*|\[\s*[^\]\s]*\s*\]")
_COMMENT = re.compile(r"(\s*)(#|;|//)")
_SETTING = re.compile(r"""(\s*(?:-\s+)*(?:export\s+)?["']?([A-Za-z_$][\w.$/-]*)["']?\s*\+?[=:]\s*)([^\s=].*|(?<!=))""", re.DOTALL)
# A pasted password that happens to contain ":" or "=".
_PASTED = re.compile(r"[A-Za-z]+[0-9][A-Za-z0-9/]+")
_OBJECT = re.compile(r"""\s*["']?[\w.$/-]+["']?\s*(?:[=:]\s*)?[\[{]\s*""")
# A command, or a Java property without "=": it does not continue the value above it.
_STATEMENT = re.compile(r"\s*[A-Za-z/.][\w./-]*\s+[^\s,\\]")
_TRAILER = re.compile(
    r""""[^"]*"|'[^']*'|(?P<rest>\s[#;]|\s//|&&|(?<=["']);(?=\s*[A-Za-z])|;(?=\s+[a-z]+\s)|(?<=[\w"'])(?<!export)\s(?=\w+=))"""
)
# A line that can continue a value: indented, a list item, or an address.
_CONTINUATION = re.compile(r"""[\s"',-]|[\w.-]+[:.]\d""")
# The password before a host name, and the query of a URL.
_LOGIN = re.compile(r"(?<=\w[:%])(?!//|\*\*\*)[^\s,\"']{1,200}(?=@)|(?<=[\w/]\?)[^\s\"'<]+|(?<=[/ =])[^\s/:@]{1,200}(?=@)")
# Punctuation, or a number by itself such as that of a ZooKeeper server.
_WORDLESS = re.compile(r"\W*|\s*[0-9]{1,3}\s*")
# Values that only open a block.
_OPENING = re.compile(r"(?:[\[{|>][-+]?)?\s*")
_SWITCH = re.compile(r"""(?:true|false|"?(?i:TRACE|DEBUG|INFO|WARN|ERROR|OFF)"?),?\s*(?:\s#.*)?""")
# A number may be a PIN, so the setting's name must say that it is a quantity.
_QUANTITY_NAME = re.compile(r"(?i)(?:time|timeout|interval|keepalive|retry|size|buffer|_count|limit|threads|threshold|_ms|_[km]b)$")
_QUANTITY = re.compile(r""""?[0-9]{1,10} ?(?:ms|[smh]|[kKMG]i?B?)?"?\s*""")

# The PID, parent PID and age precede the command line.
_PROCESS = re.compile(r"(\s*[0-9]+\s+[0-9]+\s+[0-9:-]+\s+)(\S.*)", re.DOTALL)
_INTERPRETER = re.compile(r"(?:\S*/)?(?:python[0-9.]*|sh|bash|dash|env)")
_ARGUMENT = re.compile(r"(?:org|com)\.(?:[a-z][\w-]*\.)+[A-Z]\w*|-X(?:m[sxn]|ss|X:[A-Za-z]+Size=)[0-9]+[kKmMgG]?|-XX:[+-]\w+")
_PROPERTY = re.compile(r"-D([\w.-]+)=\S*")


def settings(text: str, names: Sequence[str]) -> str:
    """Mask all values in a configuration file, except settings whose last name component matches one of the patterns.

    Reads `name = value`, `name: value`, shell variables, YAML and HOCON, and XML; a list below a setting belongs to it.
    """
    made: List[str] = []
    kept, xml = False, None
    for line in text.split("\n"):
        if line.startswith("### "):
            kept, xml = False, _Xml(names) if line.rstrip().endswith(".xml") else None
            made.append(line)
        elif xml is not None:
            made.append(xml.line(line))
        else:
            shown, kept = _setting(line, kept, names)
            made.append(shown)
    return without_logins("\n".join(made))


def without_logins(text: str) -> str:
    """Mask the credentials and queries in URLs and other addresses."""
    return _LOGIN.sub(HIDDEN, text) if "@" in text or "?" in text else text


def _setting(line: str, kept: bool, names: Sequence[str]) -> Tuple[str, bool]:
    """Return the masked line, and whether the following lines belong to an allowed setting."""
    comment, setting = _COMMENT.match(line), _SETTING.fullmatch(line)
    if comment is not None:
        return comment.group(), kept
    if setting is not None and not _PASTED.fullmatch(setting.group(2)):
        kept = _is_wanted(setting.group(2), names)
        return (_value_only(line) if kept or _is_harmless(*setting.group(2, 3)) else setting.group(1) + HIDDEN), kept
    if _STATEMENT.match(line):
        kept = _is_wanted(line.split(maxsplit=1)[0], names)
    elif not _CONTINUATION.match(line) and not _WORDLESS.fullmatch(line):
        kept = False
    whole = kept or _SECTION.fullmatch(line.strip()) or _OBJECT.fullmatch(line) or _WORDLESS.fullmatch(line)
    return (_value_only(line) if whole else "#"), kept


def _is_harmless(name: str, value: str) -> bool:
    return bool(_OPENING.fullmatch(value) or _SWITCH.fullmatch(value) or (_QUANTITY.fullmatch(value) and _QUANTITY_NAME.search(name)))


def _value_only(line: str) -> str:
    """Without the text of a trailing comment, or a shell command after a quoted value."""
    for found in _TRAILER.finditer(line):
        if found["rest"]:
            return line[: found.end()]
    return line


def arguments(text: str, names: Sequence[str]) -> str:
    """Reduce a process list to program names and, for Java, the class, memory sizes, -XX switches and allowed -D properties."""
    return "\n".join(_process(line, names) for line in text.split("\n"))


def programs(text: str) -> str:
    """Reduce lines of "PID COMMAND ARGUMENT…" to the PID and the command."""
    return re.sub(r"(?m)^(\d+ [^\s(]\S*) .*", r"\1", text)


def _process(line: str, names: Sequence[str]) -> str:
    match = _PROCESS.fullmatch(line)
    if match is None:
        return line
    words = match.group(2).split()
    first = 2 if _INTERPRETER.fullmatch(words[0]) and "=" not in "".join(words[1:2]) else 1
    return match.group(1) + " ".join([*words[:first], *(word for word in words[first:] if _is_wanted_argument(word, names))])


def _is_wanted_argument(word: str, names: Sequence[str]) -> bool:
    found = _PROPERTY.fullmatch(word)
    return _is_wanted(found.group(1), names) if found else _ARGUMENT.fullmatch(word) is not None


def _is_wanted(name: str, names: Sequence[str]) -> bool:
    return any(fnmatchcase(part, pattern) for part in (name, name.rsplit(".", 1)[-1]) for pattern in names)


# Text between tags, or the value of an attribute.
_XML_VALUE = re.compile(
    r"""(?P<text>(?:(?<=>)|^)[^<>\w]*\w[^<>]*(?=<|$))|\b(?P<name>[\w:.-]{1,200})(?P<is>\s*=\s*)(?P<value>"[^"]*"|'[^']*')"""
)
_TAG = re.compile(r"<([\w:.-]+)")
_CDATA = re.compile(r"<!\[CDATA\[|\]\]>")
_ALWAYS = ("param-name", "name", "level")


class _Xml:
    """Masks XML comments, text and attributes. A <param-value> is identified by the preceding <param-name>."""

    def __init__(self, names: Sequence[str]) -> None:
        self.names = names
        self.parameter = ""
        self.tag = ""
        self.in_comment = False

    def line(self, line: str) -> str:
        pieces = []
        for piece in re.split(r"(<!--|-->)", _CDATA.sub("", line)):
            if piece in ("<!--", "-->"):
                self.in_comment = piece == "<!--"
                pieces.append(piece)
            elif not self.in_comment:
                pieces.append(_XML_VALUE.sub(self._shown, piece))
        return "".join(pieces)

    def _shown(self, match: re.Match[str]) -> str:
        before = _TAG.match(match.string, max(0, match.string.rfind("<", 0, match.start())), match.start())
        self.tag = before.group(1) if before else self.tag
        if match["name"]:
            name = match["name"] if match["name"] != "value" else self.tag
            return match.group() if name in _ALWAYS else f'{match["name"]}{match["is"]}"{HIDDEN}"'
        if self.tag == "param-name":
            self.parameter = match["text"].strip()
        name = self.parameter if self.tag == "param-value" else self.tag
        return match.group() if name in _ALWAYS or _is_wanted(name, self.names) else HIDDEN
