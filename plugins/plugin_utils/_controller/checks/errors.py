# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The exceptions for invalid check files."""

from __future__ import annotations

from ..schema import FileError


class CheckError(FileError):
    """An invalid check, threshold or waiver file. The message is one line with the file, the check ID and the problem."""


class ExpressionError(ValueError):
    """An invalid expression or message template. `column` counts from 1, and is 0 if the position is unknown."""

    def __init__(self, message: str, column: int = 0) -> None:
        super().__init__(message)
        self.column = column
