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
_ARGUMENT = re.compile(
    r"-jar|(?:org|com|net|io|sun)\.(?:[a-z][\w-]*\.)+[A-Z]\w*|-X(?:m[sxn]|ss|X:[A-Za-z]+Size=)[0-9]+[kKmMgG]?|-XX:[+-]\w+"
)
_PROPERTY = re.compile(r"-D([\w.-]+)=\S*")


def settings(text: str, names: Sequence[str]) -> str:
    """Mask all values in a configuration file, except settings whose last name component matches one of the patterns.

    Reads `name = value`, `name: value`, shell variables, YAML and HOCON, and XML; a list below a setting belongs to it.
    """
    lines: List[str] = []
    in_allowed = False
    xml = None
    for line in text.split("\n"):
        if line.startswith("### "):  # the next file
            in_allowed = False
            xml = _Xml(names) if line.rstrip().endswith(".xml") else None
            lines.append(line)
        elif xml is not None:
            lines.append(xml.mask_line(line))
        else:
            masked, in_allowed = _mask_line(line, in_allowed, names)
            lines.append(masked)
    return without_logins("\n".join(lines))


def without_logins(text: str) -> str:
    """Mask the credentials and queries in URLs and other addresses."""
    return _LOGIN.sub(HIDDEN, text) if "@" in text or "?" in text else text


def _mask_line(line: str, in_allowed: bool, names: Sequence[str]) -> Tuple[str, bool]:
    """Return the masked line, and whether the following lines belong to an allowed setting."""
    comment = _COMMENT.match(line)
    if comment is not None:
        return comment.group(), in_allowed

    setting = _SETTING.fullmatch(line)
    if setting is not None and not _PASTED.fullmatch(setting.group(2)):
        before_value, name, value = setting.groups()
        is_allowed = _is_allowed(name, names)
        if is_allowed or _is_harmless(name, value):
            return _without_trailer(line), is_allowed
        return before_value + HIDDEN, False

    if _STATEMENT.match(line):
        in_allowed = _is_allowed(line.split(maxsplit=1)[0], names)
    elif not _CONTINUATION.match(line) and not _WORDLESS.fullmatch(line):
        in_allowed = False
    if in_allowed or _is_structure(line):
        return _without_trailer(line), in_allowed
    return "#", False


def _is_structure(line: str) -> bool:
    """Whether a line only opens or closes a section or block."""
    return bool(_SECTION.fullmatch(line.strip()) or _OBJECT.fullmatch(line) or _WORDLESS.fullmatch(line))


def _is_harmless(name: str, value: str) -> bool:
    """Whether a value opens a block, or is a switch, a size or a timeout."""
    if _OPENING.fullmatch(value) or _SWITCH.fullmatch(value):
        return True
    return bool(_QUANTITY.fullmatch(value) and _QUANTITY_NAME.search(name))


def _without_trailer(line: str) -> str:
    """Without the text of a trailing comment, or a shell command after a quoted value."""
    for match in _TRAILER.finditer(line):
        if match["rest"]:
            return line[: match.end()]
    return line


def arguments(text: str, names: Sequence[str]) -> str:
    """Reduce a process list to program names and, for Java, the class, memory sizes, -XX switches and allowed -D properties."""
    return "\n".join(_reduce_process(line, names) for line in text.split("\n"))


def programs(text: str) -> str:
    """Reduce lines of "PID COMMAND ARGUMENT…" to the PID and the command."""
    return re.sub(r"(?m)^(\d+ [^\s(]\S*) .*", r"\1", text)


def _reduce_process(line: str, names: Sequence[str]) -> str:
    match = _PROCESS.fullmatch(line)
    if match is None:
        return line
    columns, command_line = match.groups()
    program, *words = command_line.split()
    kept = [program]
    runs_script = _INTERPRETER.fullmatch(program) and words and "=" not in words[0]
    if runs_script:
        kept.append(words.pop(0))
    kept += [word for word in words if _is_allowed_argument(word, names)]
    return columns + " ".join(kept)


def _is_allowed_argument(word: str, names: Sequence[str]) -> bool:
    java_property = _PROPERTY.fullmatch(word)
    if java_property:
        return _is_allowed(java_property.group(1), names)
    return _ARGUMENT.fullmatch(word) is not None


def _is_allowed(name: str, names: Sequence[str]) -> bool:
    """Whether a name, or its last component, matches one of the patterns."""
    last_component = name.rsplit(".", 1)[-1]
    return any(fnmatchcase(name, pattern) or fnmatchcase(last_component, pattern) for pattern in names)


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

    def mask_line(self, line: str) -> str:
        pieces = []
        for piece in re.split(r"(<!--|-->)", _CDATA.sub("", line)):
            if piece in ("<!--", "-->"):
                self.in_comment = piece == "<!--"
                pieces.append(piece)
            elif not self.in_comment:
                pieces.append(_XML_VALUE.sub(self._mask, piece))
        return "".join(pieces)

    def _mask(self, match: re.Match[str]) -> str:
        last_opening = max(0, match.string.rfind("<", 0, match.start()))
        tag = _TAG.match(match.string, last_opening, match.start())
        if tag:
            self.tag = tag.group(1)
        if match["name"]:
            return self._mask_attribute(match)
        return self._mask_text(match["text"])

    def _mask_attribute(self, match: re.Match[str]) -> str:
        name = self.tag if match["name"] == "value" else match["name"]
        if name in _ALWAYS:
            return match.group()
        return f'{match["name"]}{match["is"]}"{HIDDEN}"'

    def _mask_text(self, text: str) -> str:
        if self.tag == "param-name":
            self.parameter = text.strip()
        name = self.parameter if self.tag == "param-value" else self.tag
        if name in _ALWAYS or _is_allowed(name, self.names):
            return text
        return HIDDEN
