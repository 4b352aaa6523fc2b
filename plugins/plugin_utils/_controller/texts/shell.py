# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write advice with commands that are safe to paste into a shell.

Values come from hosts, tenants and other people's records. They are quoted so that none can start a command or span several arguments.
"""

from __future__ import annotations

import shlex
from string.templatelib import Template

from . import first_complete, value_in_words

REMEDY_FORMAT = "remedy"
_VERBATIM_FORMAT = "verbatim"


class Command(str):
    """A command line, or part of one, that is already shell-quoted and must not be quoted again."""

    @classmethod
    def of(cls, *words: object) -> Command:
        """Shell-quote each word, and join the words with spaces."""
        return cls(" ".join(map(quoted, words)))


def advice(*alternatives: Template) -> str:
    """Render a template like sentence(), but shell-quote each value that stands between backticks.

    A value with the format `remedy`, as in t"{fix:remedy}", is advice already and keeps its commands. The format `verbatim` is for
    code that no shell reads, such as a firewall rule.
    """
    text = ""
    for part in first_complete(alternatives):
        if isinstance(part, str):
            text += part
        elif part.format_spec == REMEDY_FORMAT:
            text += str(part.value)
        elif part.format_spec == _VERBATIM_FORMAT:
            text += _without_backticks(part.value)
        else:
            text = with_value(text, part.value if _ends_in_command(text) else value_in_words(part))
    return text


def with_value(text: str, value: object) -> str:
    """Append a value to the beginning of some advice, so that the value can neither add a command nor change the one that it is in."""
    return text + (quoted(value) if _ends_in_command(text) else _without_backticks(value))


def quoted(value: object) -> str:
    """Shell-quote a value for a command in backticks, unless it is a Command."""
    return value if isinstance(value, Command) else shlex.quote(_without_backticks(value))


def _ends_in_command(text: str) -> bool:
    return text.count("`") % 2 == 1


def _without_backticks(value: object) -> str:
    return str(value).replace("`", "'")
