# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Advice with commands to paste. Values come from tenants and foreign records: none may start a command, or be more than one word of it."""

from __future__ import annotations

import shlex


class Command(str):
    """Words that are already quoted for a shell."""

    @classmethod
    def of(cls, *words: object) -> Command:
        return cls(" ".join(map(_quoted, words)))


def remedy(template: str, *values: object) -> str:
    """Whole sentences with commands in backticks. Each {} stands for a value."""
    return template.format(*map(_quoted, values))


def _quoted(value: object) -> str:
    if isinstance(value, Command):
        return value
    return shlex.quote(str(value).replace("`", "'"))
