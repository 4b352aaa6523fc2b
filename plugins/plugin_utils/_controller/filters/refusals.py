# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Refuse text that a parser has not understood in full.

A module can return a part of the facts and say so in `about`. A filter's result goes straight into an expression, where a list that
lacks the one broken entry would look healthy.
"""

from __future__ import annotations

import re

from ....module_utils._host.parsing.errors import error_message
from ....module_utils._host.parsing.parsed import OK, Parsed
from ..run.errors import UserError, one_line, without_secrets


def whole[T](text: str, parsed: Parsed[T], command: str) -> T:
    """Return the data that was parsed from `text`, or raise UserError unless that is the whole output of `command`."""
    if parsed.error:
        raise error_instead(parsed.error, command)
    if parsed.unparsed:
        raise not_understood(text, parsed.unparsed[0].line, command)
    if parsed.state != OK:
        raise incomplete(text, command)
    return parsed.data


def require_one_output(text: str, heading: str) -> None:
    """Raise UserError if a `heading`, a pattern for the start of a line, is repeated. The parsers would merge the two outputs."""
    seen = set()
    for found in re.finditer(rf"^ *({heading})", text, re.MULTILINE):
        if found[1] in seen:
            raise second_output(text, found.start())
        seen.add(found[1])


def second_output(text: str, offset: int) -> UserError:
    """Return the error for the output of a further command, whose heading is at this offset."""
    number = text.count("\n", 0, offset) + 1
    return UserError(f"line {number} belongs to a second output; parse each on its own: {_quoted_line(text, number)}")


def error_instead(message: str, command: str) -> UserError:
    """Return the error for a text in which the tool has printed an error message."""
    return UserError(f"the text has an error message in place of the output of {command}: {one_line(without_secrets(message))}")


def not_understood(text: str, number: int, command: str) -> UserError:
    """Return the error for a line, counted from 1."""
    if message := error_message(text):
        return error_instead(message, command)
    return UserError(f"line {number} is not output of {command}: {_quoted_line(text, number)}")


def incomplete(text: str, command: str) -> UserError:
    """Return the error for a text that lacks something that the tool always prints."""
    number = text.count("\n")
    return UserError(f"a part of the output of {command} is missing; it ends with line {number}: {_quoted_line(text, number)}")


def _quoted_line(text: str, number: int) -> str:
    # The wrong text may be a configuration file, and the message goes into logs.
    return one_line(without_secrets(text.split("\n", number)[number - 1]))
