# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Restore a tool's output from text that was registered in a playbook, or copied from a terminal or a manual."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Mapping, Sequence
from typing import Any

from msgspec import Struct

from ....module_utils._host.parsing.lines import strip_ansi
from ..run.errors import UserError

# Byte order marks, zero-width spaces, and the non-breaking spaces of web pages.
_INVISIBLE = str.maketrans("\u00a0\u2007\u202f", "   ", "\ufeff\u200b")
_LINE_END = re.compile(r"\r*\n|\r")
# As in "[root@gw1 ~]#", "(venv) me@gw1:~$", "bgpd>" and "$". A bare "%" begins an error of vtysh, and a bare ">" a quotation.
_PROMPT = re.compile(r"(?:\(\S+\) )?(?:\[[^\]]+\] ?[#$]|[\w.-]+@\S+?(?: \S+)? ?[#$%>]|(?:[\w.()-]+[#$>]|[#$])(?= |$))")
_ELISION = re.compile(r"\[?(?:\.\.\.|…)\]?")
_SURROUNDINGS = re.compile(
    r"```\w*|\[sudo\] password for .*"
    # an ad hoc command of Ansible
    r"|\S+ \| (?:CHANGED|SUCCESS) \| rc=0 >>|(?:Shared c|C)onnection to \S+ closed\."
    # telnet, and the word that was typed into it
    r"|Trying \S+\.\.\.|Connected to \S+\.|Escape character is .*|Connection closed by foreign host\.|ruok|isro|srvr|stat|mntr|cons|conf"
    # vtysh
    r"|Hello, this is (?:Quagga|FRRouting) .*|Copyright 1996-\d+ Kunihiro Ishiguro.*"
)


class Pasted(Struct, frozen=True):
    """A tool's output.

    Attributes:
        text: The output, with a final newline. Each line has the number that it has in the user's text.
        is_shortened: It ended with a mark such as "[...]".
    """

    text: str
    is_shortened: bool


def restore(value: object) -> Pasted:
    """Return the output in a text or a list of lines, without indentation and the prompts around it.

    Raises:
        UserError: The value is not text, or has no output.
    """
    lines = _LINE_END.split(strip_ansi(_as_text(value)).translate(_INVISIBLE).rstrip())
    _remove_repeated_prompt(lines)
    output = [number for number, line in enumerate(lines) if not _surrounds_output(line.strip())]
    if not output:
        raise UserError("the text has only prompts or comments, and no output" if any(lines) else "the text is empty")
    first, end = output[0], output[-1] + 1
    text = "\n" * first + textwrap.dedent("\n".join(lines[first:end])) + "\n"
    return Pasted(text, is_shortened=any(_ELISION.fullmatch(line.strip()) for line in lines[end:]))


def _as_text(value: object) -> str:
    if isinstance(value, Mapping) and "stdout" in value:
        raise UserError("this is a task's whole result: pass its stdout")
    lines: Sequence[Any] = value if isinstance(value, Sequence) and not isinstance(value, (str, bytes)) else [value]
    for line in lines:
        if not isinstance(line, str):
            raise UserError(f"it takes text or a list of lines, not {'null' if line is None else repr(line)[:40]}")
    text = "\n".join(line.removesuffix("\n") for line in lines)
    if "\0" in text:
        raise UserError("the text has null bytes: if its file is compressed or in UTF-16, save it as UTF-8")
    return text


def _remove_repeated_prompt(lines: list[str]) -> None:
    """Remove the first line's prompt from the end of the last. It stands there after a reply without a newline, such as "imok"."""
    if prompt := _PROMPT.match(next(filter(None, map(str.strip, lines)), "")):
        before = lines[-1].removesuffix(prompt[0])
        if not _PROMPT.fullmatch(lines[-1].strip()) or before.strip().isalpha():
            lines[-1] = before


def _surrounds_output(line: str) -> bool:
    return not line or bool(_PROMPT.match(line) or _ELISION.fullmatch(line) or _SURROUNDINGS.fullmatch(line))
