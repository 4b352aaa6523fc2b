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
# "name = value" or "name: value". The groups are everything before the value, the name, and the value.
_SETTING = re.compile(r"""(\s*(?:-\s+)*(?:export\s+)?["']?(?P<name>[A-Za-z_$][\w.$/-]*)["']?\s*\+?[=:]\s*)([^\s=].*|(?<!=))""", re.DOTALL)
# A pasted password that happens to contain ":" or "=".
_PASTED_PASSWORD = re.compile(r"[A-Za-z]+[0-9][A-Za-z0-9/]+")
_BLOCK_START = re.compile(r"""\s*["']?[\w.$/-]+["']?\s*(?:[=:]\s*)?[\[{]\s*""")
# A command, or a Java property without "=": it does not continue the value above it.
_NAME_SPACE_VALUE = re.compile(r"\s*[A-Za-z/.$][\w./-]*\s+[^\s,\\]")
_END_OF_NAME = re.compile(r"""[\s=:"']""")
_NAME_BEFORE_BACKSLASH = re.compile(r"\s*[A-Za-z][\w.-]*\s+\\\s*")
# The group "rest" starts a trailing comment or a further shell command. Quoted strings are matched only to skip them.
_TRAILER = re.compile(
    r""""[^"]*"|'[^']*'|(?P<rest>#|\s;|(?<![:/])(?<![A-Za-z])//|&&|(?<=["']);(?=\s*[A-Za-z])|;(?=\s+[a-z]+\s)|(?<=[\w"'])(?<!export)\s(?=\w+=))"""
)
# A line that can continue a value: indented, a list item, or an address.
_CONTINUATION = re.compile(r"""[\s"',-]|[\w.-]+[:.]\d""")
_LIST_GOES_ON = re.compile(r",\s*\\\s*$")
_SERVERS = re.compile(r"(?:\s*[\w.-]+:\d+(?:\s*,|(?=\s|$)))+\s*(?:[#;\\].*)?")
# A further setting on the same line. Unlike the port of an address, its value does not start with a digit right after a colon.
_INLINE_SETTING = re.compile(
    r"""([{\[,;]\s*(?:export\s+)?["']?([A-Za-z_][\w.-]*)["']?\s*(?:\+?=|:(?![\d/]|[0-9a-fA-F]*:))\s*)"""
    r"""("{3}.*|"(?:\\.|[^"\\])*"|'.*'|["'].*|\[[^{\]]*(?:\]|$)|[^\s,{}\[][^,}]*|$)"""
)
# A setting whose name has blanks or unusual characters.
_ANY_ASSIGNMENT = re.compile(r"""=|:\s|["']\s*:""")
_QUOTED = re.compile(r"""(?s)"{3}.*?"{3}|"(?!"")(?:\\.|[^"\\])*"|'[^']*'""")
# The password before a host name, and the query of a URL.
_CREDENTIALS_OR_QUERY = re.compile(r"(?<=\w[:%])(?!//|\*\*\*)[^\s,\"']{1,200}(?=@)|(?<=[\w/]\?)[^\s\"'<]+|(?<=[/ =])[^\s/:@]{1,200}(?=@)")
# Punctuation, or a number by itself such as that of a ZooKeeper server.
_PUNCTUATION_OR_SMALL_NUMBER = re.compile(r"\W*|\s*[0-9]{1,3}\s*")
# Values that only open a block.
_EMPTY_OR_OPENING_BRACKET = re.compile(r"[\[{]?\s*")
_BOOLEAN_OR_LOG_LEVEL = re.compile(r"""(?:true|false|"?(?i:TRACE|DEBUG|INFO|WARN|ERROR|OFF)"?),?\s*(?:\s#.*)?""")
# A number may be a PIN, so the setting's name must say that it is a quantity.
_QUANTITY_NAME = re.compile(r"(?i)(?:time|timeout|interval|keepalive|retry|size|buffer|_count|limit|threads|threshold|_ms|_[km]b)$")
_QUANTITY = re.compile(r""""?[0-9]{1,10} ?(?:ms|[smh]|[kKMG]i?B?)?"?\s*""")

# The PID, parent PID and age precede the command line.
_PROCESS = re.compile(r"(\s*[0-9]+\s+[0-9]+\s+[0-9:-]+\s+)(\S.*)", re.DOTALL)
_INTERPRETER = re.compile(r"(?:\S*/)?(?:python[0-9.]*|sh|bash|dash|env)")
_SAFE_JAVA_ARGUMENT = re.compile(
    r"-jar|(?:org|com|net|io|sun)\.(?:[a-z][\w-]*\.)+[A-Z]\w*|-X(?:m[sxn]|ss|X:[A-Za-z]+Size=)[0-9]+[kKmMgG]?|-XX:[+-]\w+"
)
_PROPERTY = re.compile(r"-D([\w.-]+)=\S*")


def mask_settings(text: str, allowlist: Sequence[str]) -> str:
    """Mask the values in configuration files, except those of allowed settings and harmless ones such as timeouts.

    The supported formats are `name = value`, `name: value`, shell variables, YAML, HOCON and XML. A list below a setting counts as its
    value.

    Args:
        text: One file, or several with a "### /path" heading before each.
        allowlist: Glob patterns for the settings to keep. They match the whole name or its last dotted component.
    """
    first, *rest = _HEADING.split(text)
    masked = [_LineMasker(allowlist).mask(first)]
    for heading, content in zip(rest[::2], rest[1::2]):
        is_xml = heading.rstrip().endswith(".xml")
        masked += [heading, _XmlMasker(allowlist).mask(content) if is_xml else _LineMasker(allowlist).mask(content)]
    return without_logins("".join(masked))


def without_logins(text: str) -> str:
    """Mask the credentials and queries in URLs and other addresses."""
    return _CREDENTIALS_OR_QUERY.sub(HIDDEN, text) if "@" in text or "?" in text else text


class _LineMasker:
    """A masker for one configuration file of any format but XML. It tracks values that span several lines."""

    def __init__(self, allowlist: Sequence[str]) -> None:
        self.allowlist = allowlist
        self.in_allowed_setting = False  # the current setting is on the allowlist
        self.masked_value = ""  # the masked value so far, which the next line may continue
        self.setting_indent = 0  # the column at which the last setting's name starts
        self.expects_masked_value = False  # the last setting is not allowed, and its value may follow below it
        self.expects_list_item = False  # the last line ends with a comma and a backslash

    def mask(self, text: str) -> str:
        """Return the file with its comments emptied and its disallowed values masked."""
        return "\n".join(map(self._mask_line, text.split("\n")))

    def _mask_line(self, line: str) -> str:
        """Redact the next line of the file, and remember which setting the following lines may continue.

        A comment keeps only its marker. A line that must be hidden entirely becomes an empty comment, "#", to preserve the line count.
        """
        comment = _COMMENT.match(line)
        if comment is not None:
            return comment.group()
        if not line.strip():
            return line
        if self._continues_masked_value(line):
            self.masked_value += "\n" + line
            return "#"
        self.masked_value = ""
        continues_list, self.expects_list_item = self.expects_list_item, _LIST_GOES_ON.search(line) is not None

        # In a list of servers, "zk2:2181" is no setting.
        setting = None if continues_list and self.in_allowed_setting and _SERVERS.fullmatch(line) else _SETTING.fullmatch(line)
        # A bare password that contains "=" or ":" looks like a setting, but its first half must not be kept as a name.
        if setting is not None and not _PASTED_PASSWORD.fullmatch(setting["name"]):
            return self._mask_setting(setting)
        # An indented "[word]" below "name =" is that setting's value, not an INI section.
        is_list = self.expects_masked_value and line[0].isspace() and _SECTION.fullmatch(line.strip())
        if is_list:
            return "#"
        self.in_allowed_setting = self._is_part_of_allowed_setting(line)
        return self._clean_kept_line(line) if self.in_allowed_setting or _is_structure(line) else "#"

    def _continues_masked_value(self, line: str) -> bool:
        """Return whether a line continues the masked value above it, even if it looks like a setting or a section.

        A value continues inside an open quote, after a trailing backslash, and on lines that are indented further than its name.
        """
        if not self.masked_value:
            return False
        # The format is not known, so a stray quote or indent must not hide a setting on the allowlist.
        first_word = _END_OF_NAME.split(line.lstrip(" \t\"'-"), maxsplit=1)[0]
        setting = _SETTING.fullmatch(line)
        if _is_allowed(setting["name"] if setting else first_word, self.allowlist):
            return False
        # If the host has already redacted part of the value, the closing quote may have gone with it.
        has_open_quote = self.masked_value[0] in "\"'" and not _QUOTED.match(self.masked_value) and HIDDEN not in self.masked_value
        if has_open_quote or self.masked_value.rstrip().endswith("\\"):
            return True
        is_indented = len(line) - len(line.lstrip()) > self.setting_indent
        if self.masked_value[0] in "|>":  # a YAML block scalar
            return is_indented
        return is_indented and not _is_harmless_line(line, setting)

    def _mask_setting(self, setting: re.Match[str]) -> str:
        """Return a matched "name = value" line with its value masked, unless the setting is allowed or harmless.

        The setting is remembered, because its value may continue on the following lines.
        """
        before_value, name, value = setting.groups()
        self.in_allowed_setting = _is_allowed(name, self.allowlist)
        self.setting_indent = setting.start("name")
        self.expects_masked_value = not self.in_allowed_setting and not value.strip()
        if self.in_allowed_setting or _is_harmless(name, value):
            return self._clean_kept_line(setting.group())
        self.masked_value = value
        return before_value + HIDDEN

    def _is_part_of_allowed_setting(self, line: str) -> bool:
        """Return whether a line that is not "name = value" belongs to a setting on the allowlist.

        The line must either start with an allowed name, as in "name value", or continue the allowed value above it.
        """
        if _NAME_SPACE_VALUE.match(line) or _NAME_BEFORE_BACKSLASH.fullmatch(line):
            return _is_allowed(line.split(maxsplit=1)[0], self.allowlist)
        remainder = _INLINE_SETTING.sub("", _without_trailing_comment(line))
        starts_other_setting = _ANY_ASSIGNMENT.search(remainder) or _BLOCK_START.fullmatch(line)
        if starts_other_setting:
            return False
        return self.in_allowed_setting and bool(_CONTINUATION.match(line) or _PUNCTUATION_OR_SMALL_NUMBER.fullmatch(line))

    def _clean_kept_line(self, line: str) -> str:
        """Remove the trailing comment from a line that is kept, and mask any disallowed settings that share the line."""
        return _INLINE_SETTING.sub(self._mask_inline, _without_trailing_comment(line))

    def _mask_inline(self, setting: re.Match[str]) -> str:
        """Mask the value of a setting in the middle of a line, such as `b` in "{a: 1, b: 2}", unless it is allowed or harmless."""
        before_value, name, value = setting.groups()
        self.in_allowed_setting = _is_allowed(name, self.allowlist)
        if self.in_allowed_setting or _is_harmless(name, value):
            return setting.group()
        return before_value + HIDDEN


def _is_harmless_line(line: str, setting: re.Match[str] | None) -> bool:
    """Return whether a line sets a harmless value, opens a block, or holds only punctuation or a small number.

    `setting` is the line's match as "name = value", or None if it has another form.
    """
    if setting is not None:
        _before_value, name, value = setting.groups()
        if value and _is_harmless(name, value):
            return True
    return bool(_BLOCK_START.fullmatch(line) or _PUNCTUATION_OR_SMALL_NUMBER.fullmatch(line))


def _is_structure(line: str) -> bool:
    """Return whether a line is only a section header, the start of a block, punctuation or a small number."""
    return bool(_SECTION.fullmatch(line.strip()) or _BLOCK_START.fullmatch(line) or _PUNCTUATION_OR_SMALL_NUMBER.fullmatch(line))


def _is_harmless(name: str, value: str) -> bool:
    """Return whether a setting's value is safe to keep without being on the allowlist.

    Empty values, opening brackets, booleans and log levels are safe. A number could be a PIN, so it is only safe if the setting's name
    marks it as a quantity, such as a size or a timeout.
    """
    if _EMPTY_OR_OPENING_BRACKET.fullmatch(value) or _BOOLEAN_OR_LOG_LEVEL.fullmatch(value):
        return True
    return bool(_QUANTITY.fullmatch(value) and _QUANTITY_NAME.search(name))


def _without_trailing_comment(line: str) -> str:
    """Cut off a line's trailing comment, or a shell command that follows the value. The separator, such as "#", stays."""
    for match in _TRAILER.finditer(line):
        if match["rest"]:  # the other matches are quoted strings, in which a separator does not count
            return line[: match.end()]
    return line


def filter_arguments(text: str, allowlist: Sequence[str]) -> str:
    """Remove the arguments that may hold secrets from a process list with lines of "PID PPID AGE COMMAND…".

    Each process keeps its program or script name and, for Java, its class, memory sizes, -XX switches and the -D properties whose names
    match a glob pattern in `allowlist`.
    """
    return "\n".join(_reduce_process(line, allowlist) for line in text.split("\n"))


def drop_arguments(text: str) -> str:
    """Reduce lines of "PID COMMAND ARGUMENT…" to the PID and the command."""
    return re.sub(r"(?m)^(\d+ [^\s(]\S*) .*", r"\1", text)


def _reduce_process(line: str, allowlist: Sequence[str]) -> str:
    """Reduce the command in one line of `ps` output to its program, its script if any, and its allowed arguments.

    A line that does not have the form "PID PPID AGE COMMAND…" is returned unchanged.
    """
    match = _PROCESS.fullmatch(line)
    if match is None:
        return line
    columns, command_line = match.groups()
    program, *words = command_line.split()
    kept = [program]
    runs_script = _INTERPRETER.fullmatch(program) and words and "=" not in words[0]
    if runs_script:
        kept.append(words.pop(0))
    kept += [word for word in words if _is_allowed_argument(word, allowlist)]
    return columns + " ".join(kept)


def _is_allowed_argument(word: str, allowlist: Sequence[str]) -> bool:
    """Return whether an argument is an allowed -D property, or is -jar, a Java class, a memory size or an -XX switch."""
    java_property = _PROPERTY.fullmatch(word)
    if java_property:
        return _is_allowed(java_property.group(1), allowlist)
    return _SAFE_JAVA_ARGUMENT.fullmatch(word) is not None


def _is_allowed(name: str, allowlist: Sequence[str]) -> bool:
    """Return whether a setting's name, or its last dotted component, matches a glob pattern in the allowlist."""
    last_component = name.rsplit(".", 1)[-1]
    return any(fnmatchcase(name, pattern) or fnmatchcase(last_component, pattern) for pattern in allowlist)


_XML_TOKEN = re.compile(
    r"<!--(?P<comment>.*?)(?:-->|\Z)"
    r"|<!\[CDATA\[(?P<data>.*?)(?:\]\]>|\Z)"
    r"""|(?P<start><[/?]?(?P<tag>[\w:.-]+))(?P<attributes>(?:\s+[\w:.-]+\s*=\s*(?:"[^"<]*"|'[^'<]*'))*)(?P<end>\s*[/?]?>)"""
    r"|<?[^<]+",
    re.DOTALL,
)
_ATTRIBUTE = re.compile(r"""([\w:.-]+)(\s*=\s*)("[^"]*"|'[^']*')""")
_ALWAYS_ALLOWED = ("param-name", "name", "level")


class _XmlMasker:
    """A masker for one XML file. A <param-value>, as in web.xml, is identified by the <param-name> before it."""

    def __init__(self, allowlist: Sequence[str]) -> None:
        self.allowlist = allowlist
        self.param_name = ""  # the text of the last <param-name>, until its <param-value> ends
        self.open_element = ""  # the name of the open element; empty after a closing tag

    def mask(self, text: str) -> str:
        """Return the file with its comments emptied and its disallowed text and attributes masked."""
        return _XML_TOKEN.sub(self._mask_token, text)

    def _mask_token(self, token: re.Match[str]) -> str:
        """Redact one comment, CDATA section, tag or run of text. A comment keeps only its line breaks."""
        if token["comment"] is not None:
            return "<!--" + "\n" * token["comment"].count("\n") + "-->"
        if token["data"] is not None:
            return self._mask_text(token["data"])
        if token["tag"]:
            return self._mask_tag(token)
        if token.group().startswith("<"):  # a declaration, or a malformed tag
            self.open_element = ""
        return self._mask_text(token.group())

    def _mask_tag(self, token: re.Match[str]) -> str:
        """Mask a tag's attributes, and track which element and which web.xml parameter the following text belongs to."""
        self.open_element = token["tag"]
        attributes = _ATTRIBUTE.sub(self._mask_attribute, token["attributes"])
        is_between_name_and_value = token["start"] in ("</param-name", "<param-value") or token["tag"] == "description"
        if not is_between_name_and_value:
            self.param_name = ""
        ends_element = "/" in token["start"] + token["end"]
        if ends_element:
            self.open_element = ""
        return token["start"] + attributes + token["end"]

    def _mask_attribute(self, attribute: re.Match[str]) -> str:
        """Mask the value of a matched `name="value"` attribute, unless it holds a name or a log level. Line breaks are kept."""
        name, equals, value = attribute.groups()
        setting_name = self.open_element if name == "value" else name  # <level value="INFO"/> sets "level"
        if setting_name in _ALWAYS_ALLOWED:
            return attribute.group()
        return f'{name}{equals}"{HIDDEN}"' + "\n" * value.count("\n")

    def _mask_text(self, text: str) -> str:
        """Mask each line of the open element's text, unless the element is allowed.

        A <param-value> is looked up in the allowlist under the text of the <param-name> before it.
        """
        if self.open_element == "param-name":
            self.param_name += text.strip()
        name = self.param_name if self.open_element == "param-value" else self.open_element
        if name in _ALWAYS_ALLOWED or _is_allowed(name, self.allowlist):
            return text
        return re.sub(r"\S[^\r\n]*", HIDDEN, text)
