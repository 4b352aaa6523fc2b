# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The evidence file: one host's output for one role's commands, as text that you can grep and edit.

    # midonet.diagnostics evidence 1
    # host "compute1"
    ==== underlay.ip_link round=1 state=ok rc=0 ms=4 at=2026-11-22T03:14:07Z
    1: lo: <LOOPBACK,UP,LOWER_UP> mtu 65536
    ==== stderr
    ip: something went wrong
    ==== underlay.routes round=1 state=timeout ms=5000 truncated reason=still running after 5 s
    ==== end

A section begins with a header line: "==== ", the command ID, and attributes. All attributes are optional, so that a file is easy to
write by hand. The lines up to the next header are the verbatim output. An output line that looks like a header ("====" at its start,
with or without backslashes before it) is stored with one more backslash. There are no byte counts, so lines can be edited, added or
removed.

Lines beginning with "#" before the first header are comments. The two in the example are special: the first marks a generated file,
which counts as truncated unless it ends with "==== end", and the second gives the host's inventory name.

Text is str decoded from UTF-8 with surrogateescape, so that any bytes survive.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from typing import cast, get_args

from msgspec import Struct, field

from ....module_utils._host.collector.command import Output, State

FORMAT = 1
END = "==== end\n"

_STATES: frozenset[str] = frozenset(get_args(State))
_TITLE = "# midonet.diagnostics evidence "
_HOST = "# host "
_HEADER_LIKE = re.compile(r"^(\\*====)", re.MULTILINE)
_ESCAPED = re.compile(r"^\\(\\*====)", re.MULTILINE)
# With ^ in place of the lookbehind, `re` would try the pattern at every character instead of searching for its literal start.
_HEADER = re.compile(r"(?m)====(?<![^\n]====)[ \t]+(stderr|end|[A-Za-z][A-Za-z0-9_]*(?:\.[A-Za-z0-9_-]+)+)([ \t].*|[ \t\r]*)$\n?")
_BLANKS = re.compile(r"\s+")
_NO_FINAL_NEWLINE = "no-final-newline"
# For the fast parser: the most common forms of the lines that append() writes.
_WRITTEN_PREAMBLE = re.compile(rf'{re.escape(_TITLE)}{FORMAT}\n{_HOST}"([\w.-]+)"\n')
_WRITTEN_HEADER = re.compile(
    r"==== stderr\n|==== ([a-z]+\.[a-z0-9_]+) round=([1-9]) state=(ok|failed) rc=([0-9]{1,3}) ms=([0-9]{1,9}) at=([0-9TZ:.-]+)"
    r"(?: reason=([^\\\n]*[^\\\s]))?\n"
)


class EvidenceText(Struct, frozen=True):
    """A parsed evidence file: its outputs in order, its host name (or ""), and any parse errors."""

    outputs: tuple[Output, ...]
    host: str = ""
    problems: tuple[str, ...] = ()


def preamble(host: str) -> str:
    """Return the two comment lines that start an evidence file, giving the format version and the host's name."""
    return f"{_TITLE}{FORMAT}\n{_HOST}{json.dumps(host)}\n"


def dump(outputs: Iterable[Output]) -> str:
    """Format outputs as sections of an evidence file, without the preamble and the end line."""
    return "".join(_format_section(output) for output in outputs)


def append(existing: str, outputs: Iterable[Output], host: str) -> str:
    """Return the text of an evidence file with `outputs` added before the end line; `existing` is "" for a new file."""
    body = existing.removesuffix(END) if existing else preamble(host)
    if not body.endswith("\n"):
        body += "\n"
    return body + dump(outputs) + END


def has_section(content: str, command_id: str) -> bool:
    """Return whether the text of an evidence file has a section for this command, much faster than load() could."""
    return f"\n==== {command_id} " in content


def load(text: str) -> EvidenceText:
    """Parse the text of an evidence file, listing any errors in the result's `problems` instead of raising."""
    return _load_as_written(text) or _load_any(text)


def _load_as_written(text: str) -> EvidenceText | None:
    """Parse an evidence file that is exactly as append() wrote it, several times faster than the general parser.

    Returns:
        None on meeting anything unusual, such as an edited header, a timeout or a missing end line. Use _load_any() then.
    """
    preamble_match = _WRITTEN_PREAMBLE.match(text)
    if preamble_match is None or not text.endswith(f"\n{END}"):
        return None

    outputs: list[Output] = []
    has_escapes = "\\" in text
    position = preamble_match.end()
    end = len(text) - len(END)
    while position < end:
        header = _WRITTEN_HEADER.match(text, position)
        if header is None:
            return None
        position = text.find("\n====", header.end() - 1) + 1  # the start of the next header or the end line
        content = text[header.end() : position]
        if has_escapes:
            content = _unescaped(content)

        command_id, round_number, state_word, exit_code, duration_ms, started, reason = header.groups("")
        if command_id:
            state: State = "ok" if state_word == "ok" else "failed"
            outputs.append(
                Output(
                    command_id, int(round_number), state, int(exit_code), int(duration_ms), stdout=content, reason=reason, started=started
                )
            )
        elif content and outputs and not outputs[-1].stderr:  # the stderr section of the previous command
            outputs[-1].stderr = content
        else:
            return None
    return EvidenceText(tuple(outputs), host=preamble_match[1])


def _load_any(text: str) -> EvidenceText:
    """Parse any evidence file, even a handwritten or damaged one."""
    reader = _Reader()
    start, *parts = _HEADER.split(text)  # three parts for each section: name, attributes and body
    reader.check_lines(start, is_output=False)
    for name, attributes, body in zip(parts[::3], parts[1::3], parts[2::3], strict=True):
        reader.read_section(name, attributes.strip(" \t\r"), body)
    return reader.finish()


def _format_section(output: Output) -> str:
    """Format one command's output for an evidence file: a header line, stdout, and a stderr section if there is any stderr.

    Each section ends with a newline, so a flag in the header records when the original output did not.
    """
    words = [f"==== {output.command_id}", f"round={output.round}", f"state={output.state}"]
    if output.exit_code is not None:
        words.append(f"rc={output.exit_code}")
    words.append(f"ms={output.duration_ms}")
    if output.started:
        words.append(f"at={_BLANKS.sub('_', output.started)}")
    if output.truncated:
        words.append("truncated")
    if output.stdout and not output.stdout.endswith("\n"):
        words.append(_NO_FINAL_NEWLINE)
    if output.reason:
        words.append(f"reason={_escape_line(output.reason)}")
    text = " ".join(words) + "\n" + _escape_content(output.stdout)
    if output.stderr:
        flag = "" if output.stderr.endswith("\n") else f" {_NO_FINAL_NEWLINE}"
        text += f"==== stderr{flag}\n" + _escape_content(output.stderr)
    return text


def _escape_content(content: str) -> str:
    """Put a backslash before output lines that look like section headers, and terminate the last line."""
    escaped = _HEADER_LIKE.sub(r"\\\1", content) if "====" in content else content
    return _with_final_newline(escaped)


def _original_output(body: str, header_words: list[str]) -> str:
    """Restore a command's output from a section's body, unescaping it and dropping the last newline if the header says so."""
    content = _unescaped(body)
    return content.removesuffix("\n") if _NO_FINAL_NEWLINE in header_words else _with_final_newline(content)


def _with_final_newline(text: str) -> str:
    return text + "\n" if text and not text.endswith("\n") else text


def _unescaped(content: str) -> str:
    """Remove the backslash that _escape_content() put before output lines that look like section headers."""
    may_be_escaped = "\\" in content and "\\====" in content  # one character is found much faster than five
    return _ESCAPED.sub(r"\1", content) if may_be_escaped else content


def _escape_line(text: str) -> str:
    """Escape backslashes and line breaks, so that the text fits on a header line."""
    return text.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r")


def _unescape_line(text: str) -> str:
    """Restore the backslashes and line breaks that _escape_line() escaped."""
    plain = {"\\n": "\n", "\\r": "\r", "\\\\": "\\"}
    return re.sub(r"\\[nr\\]", lambda match: plain[match.group()], text)


class _Reader(Struct):
    """The state of the general parser, which reads an evidence file section by section.

    Attributes:
        is_generated: The file has the title that append() writes, so it must also have the end line.
        saw_end_line: The end line has been seen since the last command.
        stderr_may_follow: The last section was a command's stdout, so a stderr section may follow.
    """

    outputs: list[Output] = field(default_factory=list)
    problems: list[str] = field(default_factory=list)
    host: str = ""
    is_generated: bool = False
    saw_end_line: bool = False
    stderr_may_follow: bool = False
    line_number: int = 1

    def read_section(self, name: str, attributes: str, body: str) -> None:
        """Parse one section, adding its content to `outputs` and any errors to `problems`.

        Args:
            name: The word after "====" in the header: a command ID, "stderr" or "end".
            attributes: The rest of the header line.
            body: The lines up to the next header.
        """
        is_command = name not in ("stderr", "end")
        is_stderr = name == "stderr" and self.stderr_may_follow
        if is_command:
            self.outputs.append(self._parse_output(name, attributes, body))
            self.saw_end_line = False
        elif is_stderr:
            self.outputs[-1].stderr = _original_output(body, attributes.split())
        elif name == "end":
            self.saw_end_line = True
        else:
            self.problems.append(f"line {self.line_number}: a stderr section that follows no command")
        self.stderr_may_follow = is_command
        self.line_number += 1
        self.check_lines(body, is_output=is_command or is_stderr)

    def check_lines(self, body: str, is_output: bool) -> None:
        """Report malformed headers and stray lines in the text between two headers, and advance the line count.

        Comments before the first command's section are parsed here too.

        Args:
            is_output: Whether `body` is a command's stdout or stderr, where arbitrary lines are allowed.
        """
        is_plain_output = is_output and not body.startswith("====") and "\n====" not in body
        lines_to_check = [] if is_plain_output else body.split("\n")
        for line_number, line in enumerate(lines_to_check, start=self.line_number):
            if line.startswith("===="):
                self.problems.append(f"line {line_number}: not understood as a header, taken as output: {line[:60]!r}")
            if not self.outputs and line.startswith("#"):
                self._read_comment(line)
            elif not is_output and line.strip():
                self.problems.append(f"line {line_number}: outside of any section: {line[:60]!r}")
        self.line_number += body.count("\n")

    def finish(self) -> EvidenceText:
        """Return the parsed file, dropping the last output if a generated file lacks its end line and so was truncated."""
        if self.is_generated and not self.saw_end_line:
            # Truncated output would make the lost ports or processes appear to be missing.
            lost = self.outputs.pop().command_id if self.outputs else "nothing"
            self.problems.append(f"the end line is missing: the file was cut off; left out: {lost}")
        return EvidenceText(tuple(self.outputs), self.host, tuple(self.problems))

    def _read_comment(self, line: str) -> None:
        """Parse the comment that gives the format version or the host's name, and ignore any other comment."""
        if line.startswith(_TITLE):
            self.is_generated = True
            version = line.removeprefix(_TITLE).strip()
            if version != str(FORMAT):
                self.problems.append(f"format {version[:20]!r} is not {FORMAT}; some data may be missing")
        elif line.startswith(_HOST):
            try:
                name = json.loads(line.removeprefix(_HOST))
            except (ValueError, RecursionError):
                name = None
            if isinstance(name, str):
                self.host = name
            else:
                self.problems.append("the line that names the host is not understood")

    def _parse_output(self, command_id: str, attributes: str, body: str) -> Output:
        """Build a command's Output from its section's body and header attributes, such as "round=1 state=ok rc=0 ms=4".

        All attributes are optional. Without a valid state, the exit code decides, and that defaults to 0.
        """
        words, reason = _split_off_reason(attributes)
        values = dict(word.split("=", 1) for word in words if "=" in word)
        round_number = self._parse_number("round", values)
        exit_code = self._parse_number("rc", values)
        duration_ms = self._parse_number("ms", values)
        state = self._parse_state(values)
        if state is None:  # a header that was written by hand
            state = "failed" if exit_code else "ok"
            if "rc" not in values:
                exit_code = 0

        return Output(
            command_id=command_id,
            round=round_number or 1,
            state=state,
            exit_code=exit_code,
            duration_ms=duration_ms or 0,
            stdout=_original_output(body, words),
            truncated="truncated" in words,
            reason=reason,
            started=values.get("at", ""),
        )

    def _parse_number(self, key: str, values: Mapping[str, str]) -> int | None:
        """Return the header attribute `key` as an integer, or None if it is absent or invalid, reporting the latter."""
        text = values.get(key)
        if text is None:
            return None
        if re.fullmatch(r"-?[0-9]{1,12}", text):
            return int(text)
        self.problems.append(f"line {self.line_number}: {key} is not a number: {text[:30]!r}")
        return None

    def _parse_state(self, values: Mapping[str, str]) -> State | None:
        """Return the state from a header's attributes, or None if it is absent or invalid, reporting the latter."""
        word = values.get("state")
        if word in _STATES:
            return cast(State, word)
        if word is not None:
            self.problems.append(f"line {self.line_number}: no such state: {word[:30]!r}")
        return None


def _split_off_reason(attributes: str) -> tuple[list[str], str]:
    """Split a header's attributes into words and the reason, which runs to the end of the line.

    For example, "rc=1 reason=no such file" gives (["rc=1"], "no such file"). The reason is "" if there is none.
    """
    before, separator, reason = attributes.partition("reason=")
    begins_word = not before or before[-1].isspace()
    if separator and begins_word:
        return before.split(), _unescape_line(reason)
    return attributes.split(), ""
