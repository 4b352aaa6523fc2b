# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reduce configuration files and command lines to an allowlist, because no keyword list catches every secret.

Each command declares its allowlist in roles/*/commands.yml. Switches, sizes and timeouts also stay, so that hosts can be compared.
Other values become ***, comments are emptied, and the line count is preserved.
"""

from __future__ import annotations

import re
from fnmatch import fnmatchcase
from typing import Sequence

HIDDEN = "***"

# The heading that a command prints before each file. Any other line that starts like this is a comment.
_HEADING = re.compile(r"(?m)^(### (?:/.+|myid|environment|default|local)\r?)$")
_SECTION = re.compile(r"\[\s*[^\]\s]*\s*\]")
_COMMENT = re.compile(r"(\s*)(#|;|!|//)")
_SETTING = re.compile(r"""(\s*(?:-\s+)*(?:export\s+)?["']?([A-Za-z_$][\w.$/-]*)["']?\s*\+?[=:]\s*)([^\s=].*|(?<!=))""", re.DOTALL)
# A pasted password that happens to contain ":" or "=".
_PASTED = re.compile(r"[A-Za-z]+[0-9][A-Za-z0-9/]+")
_OBJECT = re.compile(r"""\s*["']?[\w.$/-]+["']?\s*(?:[=:]\s*)?[\[{]\s*""")
# A command, or a Java property without "=": it does not continue the value above it.
_STATEMENT = re.compile(r"\s*[A-Za-z/.$][\w./-]*\s+[^\s,\\]")
_END_OF_NAME = re.compile(r"""[\s=:"']""")
_NAME_BEFORE_BREAK = re.compile(r"\s*[A-Za-z][\w.-]*\s+\\\s*")
_TRAILER = re.compile(
    r""""[^"]*"|'[^']*'|(?P<rest>#|\s;|(?<![:/])(?<![A-Za-z])//|&&|(?<=["']);(?=\s*[A-Za-z])|;(?=\s+[a-z]+\s)|(?<=[\w"'])(?<!export)\s(?=\w+=))"""
)
# A line that can continue a value: indented, a list item, or an address.
_CONTINUATION = re.compile(r"""[\s"',-]|[\w.-]+[:.]\d""")
# A further setting on the same line. Unlike the port of an address, its value does not start with a digit right after a colon.
_INLINE_SETTING = re.compile(
    r"""([{\[,;]\s*(?:export\s+)?["']?([A-Za-z_][\w.-]*)["']?\s*(?:\+?=|:(?![\d/]|[0-9a-fA-F]*:))\s*)"""
    r"""("{3}.*|"(?:\\.|[^"\\])*"|'.*'|["'].*|\[[^{\]]*(?:\]|$)|[^\s,{}\[][^,}]*|$)"""
)
# A setting whose name has blanks or unusual characters.
_ODD_SETTING = re.compile(r"""=|:\s|["']\s*:""")
_QUOTED = re.compile(r"""(?s)"{3}.*?"{3}|"(?!"")(?:\\.|[^"\\])*"|'[^']*'""")
# The password before a host name, and the query of a URL.
_LOGIN = re.compile(r"(?<=\w[:%])(?!//|\*\*\*)[^\s,\"']{1,200}(?=@)|(?<=[\w/]\?)[^\s\"'<]+|(?<=[/ =])[^\s/:@]{1,200}(?=@)")
# Punctuation, or a number by itself such as that of a ZooKeeper server.
_WORDLESS = re.compile(r"\W*|\s*[0-9]{1,3}\s*")
# Values that only open a block.
_OPENING = re.compile(r"[\[{]?\s*")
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
    first, *rest = _HEADING.split(text)
    masked = [_Lines(names).mask(first)]
    for heading, content in zip(rest[::2], rest[1::2]):
        is_xml = heading.rstrip().endswith(".xml")
        masked += [heading, _Xml(names).mask(content) if is_xml else _Lines(names).mask(content)]
    return without_logins("".join(masked))


def without_logins(text: str) -> str:
    """Mask the credentials and queries in URLs and other addresses."""
    return _LOGIN.sub(HIDDEN, text) if "@" in text or "?" in text else text


class _Lines:
    """Masks a file of any format but XML."""

    def __init__(self, names: Sequence[str]) -> None:
        self.names = names
        self.in_allowed = False  # the current setting is on the allowlist
        self.hidden = ""  # the masked value so far, which the next line may continue
        self.indent = 0  # of that value's name
        self.awaits_hidden = False  # the last setting is not allowed, and its value may follow below it

    def mask(self, text: str) -> str:
        return "\n".join(map(self._mask_line, text.split("\n")))

    def _mask_line(self, line: str) -> str:
        """The line as it may be recorded. A line that must be hidden entirely becomes an empty comment, "#"."""
        comment = _COMMENT.match(line)
        if comment is not None:
            return comment.group()
        if not line.strip():
            return line
        if self._continues_hidden(line):
            self.hidden += "\n" + line
            return "#"
        self.hidden = ""

        setting = _SETTING.fullmatch(line)
        if setting is not None and not _PASTED.fullmatch(setting.group(2)):
            return self._mask_setting(setting)
        is_list = self.awaits_hidden and line[0].isspace() and _SECTION.fullmatch(line.strip())
        if is_list:
            return "#"
        self.in_allowed = self._belongs_to_allowed(line)
        return self._keep(line) if self.in_allowed or _is_structure(line) else "#"

    def _continues_hidden(self, line: str) -> bool:
        """Whether a line is part of a masked value, even if it looks like a name or a section."""
        if not self.hidden:
            return False
        # The format is not known, so a stray quote or indent must not hide a setting that facts need.
        first_word = _END_OF_NAME.split(line.lstrip(" \t\"'-"), maxsplit=1)[0]
        setting = _SETTING.fullmatch(line)
        if _is_allowed(setting.group(2) if setting else first_word, self.names):
            return False
        is_in_quotes = self.hidden[0] in "\"'" and not _QUOTED.match(self.hidden) and HIDDEN not in self.hidden
        if is_in_quotes or self.hidden.rstrip().endswith("\\"):
            return True
        is_indented = len(line) - len(line.lstrip()) > self.indent
        if self.hidden[0] in "|>":  # a YAML block scalar
            return is_indented
        is_tuning = setting is not None and bool(setting.group(3)) and _is_harmless(setting.group(2), setting.group(3))
        return is_indented and not is_tuning and not _OBJECT.fullmatch(line) and not _WORDLESS.fullmatch(line)

    def _mask_setting(self, setting: re.Match[str]) -> str:
        before_value, name, value = setting.groups()
        self.in_allowed = _is_allowed(name, self.names)
        self.indent = setting.start(2)
        self.awaits_hidden = not self.in_allowed and not value.strip()
        if self.in_allowed or _is_harmless(name, value):
            return self._keep(setting.group())
        self.hidden = value
        return before_value + HIDDEN

    def _belongs_to_allowed(self, line: str) -> bool:
        """Whether a line that is no assignment may stay: it starts with an allowed name, or continues the allowed value above it."""
        if _STATEMENT.match(line) or _NAME_BEFORE_BREAK.fullmatch(line):
            return _is_allowed(line.split(maxsplit=1)[0], self.names)
        if _ODD_SETTING.search(_INLINE_SETTING.sub("", _without_trailer(line))) or _OBJECT.fullmatch(line):
            return False
        return self.in_allowed and bool(_CONTINUATION.match(line) or _WORDLESS.fullmatch(line))

    def _keep(self, line: str) -> str:
        """The line without its comment, and without the values of other settings on it."""
        return _INLINE_SETTING.sub(self._mask_inline, _without_trailer(line))

    def _mask_inline(self, setting: re.Match[str]) -> str:
        before_value, name, value = setting.groups()
        self.in_allowed = _is_allowed(name, self.names)
        if self.in_allowed or _is_harmless(name, value):
            return setting.group()
        return before_value + HIDDEN


def _is_structure(line: str) -> bool:
    """Whether a line only opens or closes a section or block."""
    return bool(_SECTION.fullmatch(line.strip()) or _OBJECT.fullmatch(line) or _WORDLESS.fullmatch(line))


def _is_harmless(name: str, value: str) -> bool:
    """Whether a value opens a block, or is a switch, a size or a timeout."""
    if _OPENING.fullmatch(value) or _SWITCH.fullmatch(value):
        return True
    return bool(_QUANTITY.fullmatch(value) and _QUANTITY_NAME.search(name))


def _without_trailer(line: str) -> str:
    """The line without the text of a trailing comment, or a shell command that follows the value."""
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


_XML_TOKEN = re.compile(
    r"<!--(?P<comment>.*?)(?:-->|\Z)"
    r"|<!\[CDATA\[(?P<data>.*?)(?:\]\]>|\Z)"
    r"""|(?P<start><[/?]?(?P<tag>[\w:.-]+))(?P<attributes>(?:\s+[\w:.-]+\s*=\s*(?:"[^"<]*"|'[^'<]*'))*)(?P<end>\s*[/?]?>)"""
    r"|<?[^<]+",
    re.DOTALL,
)
_ATTRIBUTE = re.compile(r"""([\w:.-]+)(\s*=\s*)("[^"]*"|'[^']*')""")
_ALWAYS_ALLOWED = ("param-name", "name", "level")


class _Xml:
    """Masks XML comments, text and attributes. A <param-value> is identified by the preceding <param-name>."""

    def __init__(self, names: Sequence[str]) -> None:
        self.names = names
        self.parameter = ""
        self.element = ""  # empty after a closing tag

    def mask(self, text: str) -> str:
        return _XML_TOKEN.sub(self._mask_token, text)

    def _mask_token(self, token: re.Match[str]) -> str:
        if token["comment"] is not None:
            return "<!--" + "\n" * token["comment"].count("\n") + "-->"
        if token["data"] is not None:
            return self._mask_text(token["data"])
        if token["tag"]:
            return self._mask_tag(token)
        if token.group().startswith("<"):  # a declaration, or a malformed tag
            self.element = ""
        return self._mask_text(token.group())

    def _mask_tag(self, token: re.Match[str]) -> str:
        self.element = token["tag"]
        attributes = _ATTRIBUTE.sub(self._mask_attribute, token["attributes"])
        is_between_name_and_value = token["start"] in ("</param-name", "<param-value") or token["tag"] == "description"
        if not is_between_name_and_value:
            self.parameter = ""
        if "/" in token["start"] + token["end"]:
            self.element = ""
        return token["start"] + attributes + token["end"]

    def _mask_attribute(self, attribute: re.Match[str]) -> str:
        name, equals, value = attribute.groups()
        setting_name = self.element if name == "value" else name  # <level value="INFO"/> sets "level"
        if setting_name in _ALWAYS_ALLOWED:
            return attribute.group()
        return f'{name}{equals}"{HIDDEN}"' + "\n" * value.count("\n")

    def _mask_text(self, text: str) -> str:
        if self.element == "param-name":
            self.parameter += text.strip()
        name = self.parameter if self.element == "param-value" else self.element
        if name in _ALWAYS_ALLOWED or _is_allowed(name, self.names):
            return text
        return re.sub(r"\S[^\r\n]*", HIDDEN, text)
