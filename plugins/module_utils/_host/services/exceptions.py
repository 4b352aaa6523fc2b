# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the innermost Java exception of a log record."""

from __future__ import annotations

import re
from typing import Sequence

_PACKAGE = r"(?:[a-z_][\w$]{0,60}\.)"
_CLASS = r"[A-Z][\w$]{0,120}(?:Exception|Error|Throwable)\b"
_STACK_LINE = re.compile(rf"(?:Caused by: )?{_PACKAGE}*({_CLASS}.*)")
_IN_MESSAGE = re.compile(rf"(?<![^ ]){_PACKAGE}+({_CLASS}.*)")
# An exception without a text of its own prints its cause.
_WRAPPER = re.compile(rf"{_CLASS}: {_PACKAGE}+(?={_CLASS})")
_NO_TEXT = re.compile(r": null$")


def innermost_exception(stack: Sequence[str], message: str = "") -> str:
    """The exception at the bottom of a stack trace, or else the one that the message quotes, as "Class: text"; empty if there is none."""
    in_stack = next(filter(None, map(_STACK_LINE.fullmatch, reversed(stack))), None)
    match = in_stack or _IN_MESSAGE.search(message)
    if match is None:
        return ""
    exception = match[1]
    while wrapper := _WRAPPER.match(exception):
        exception = exception[wrapper.end() :]
    return _NO_TEXT.sub("", exception)
