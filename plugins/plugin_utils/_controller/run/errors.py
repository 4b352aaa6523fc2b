# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Report user errors and internal errors so that they cannot be mistaken for findings.

`ansible-playbook` exits with 2 both for a failed task (our verdict) and for a plugin that raises, so our plugins must never raise. A result
with `unreachable: true` gives exit code 4, unless the task is run_once or bypasses the host loop.
"""

from __future__ import annotations

import os
import traceback
from collections.abc import Sized
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from .. import NAME

# The file in a record that holds tracebacks of internal errors.
ERRORS = "errors.log"

_ENTRY_PREFIX = "==== "
_MAX_LINE_LENGTH = 300
_MAX_REFUSAL_LENGTH = 2500  # the message may list all VMs that share a name
_MAX_LOG_BYTES = 16 * 1024 * 1024


class UserError(Exception):
    """An invalid option, inventory or file. The message is one line for the user."""


class EarlyEnd(UserError):
    """The controller cannot go on with the run, although no option is wrong. The message quotes no evidence."""


class NotBegun(UserError):
    """Ansible has skipped the first task of a run, but not a later one."""


def one_line(text: object, max_length: int = _MAX_LINE_LENGTH) -> str:
    """Convert a value to a single printable line without escape codes, truncated with "…" to `max_length` characters."""
    line = printable(" ".join(str(text).split()))
    if len(line) > max_length:
        return line[: max_length - 1] + "…"
    return line


def and_more(failures: Sized) -> str:
    """Return " (and N more)" for a message that names only the first failure, or "" if there are no others."""
    return f" (and {len(failures) - 1} more)" if len(failures) > 1 else ""


def printable(text: str) -> str:
    """Replace control characters with question marks."""
    return "".join(char if char.isprintable() else "?" for char in text)


def without_secrets(text: str) -> str:
    """Remove secrets from an exception's text, which may quote unscrubbed evidence."""
    try:
        # Imported late, so that a failing import can still be reported.
        from ....module_utils._host.redaction.pseudonyms import Pseudonymiser  # noqa: PLC0415

        return Pseudonymiser(os.urandom(32)).scrub_text(text)
    except Exception:
        return "(hidden because secrets could not be removed)"


def reason_of(error: BaseException) -> str:
    """Summarise an exception in one line without secrets, such as "ValueError: … (checks/evaluate.py line 12)".

    The location is the innermost frame in this collection's code, or else the innermost frame of all.
    """
    frames = traceback.extract_tb(error.__traceback__)
    own_frames = [frame for frame in frames if "midonet" in frame.filename] or frames
    place = ""
    if own_frames:
        innermost = own_frames[-1]
        file = Path(innermost.filename)
        place = f" ({file.parent.name}/{file.name} line {innermost.lineno})"
    return one_line(f"{type(error).__name__}: {without_secrets(str(error))}") + place


def full_text(error: BaseException) -> str:
    """Return an exception's full traceback, including chained exceptions, with secrets removed."""
    return without_secrets("".join(traceback.format_exception(type(error), error, error.__traceback__)))


def internal_error_result(message: str, **extra_keys: Any) -> dict[str, Any]:
    """Return a task result that makes ansible-playbook print `message` and exit with 4.

    The result is "unreachable" because a failed task would exit with 2, which is reserved for the verdict.
    """
    return {"changed": False, "unreachable": True, "msg": message, **extra_keys}


def as_failure(result: dict[str, Any]) -> dict[str, Any]:
    """Convert an error result from this module to an ordinary failed task with the same message."""
    return {"failed": True, "changed": False, "msg": result["msg"]}


def refused(error: Exception) -> dict[str, Any]:
    """Return the task result (exit code 4) for a user error, such as an invalid option, with secrets removed from the message."""
    return internal_error_result(one_line(without_secrets(str(error)), _MAX_REFUSAL_LENGTH), midonet_error="refused")


def ended_early(reason: object) -> dict[str, Any]:
    """Return the task result (exit code 4) for a run that cannot go on. It is not redacted, because that might change its paths."""
    return internal_error_result(one_line(reason, _MAX_REFUSAL_LENGTH), midonet_error="ended early")


def crashed(error: BaseException) -> dict[str, Any]:
    """Return the task result (exit code 4) for an exception that prevents a report."""
    return crash_result(reason_of(error))


def crash_result(reason: str) -> dict[str, Any]:
    """Return the task result (exit code 4) that reports an internal error with this one-line reason."""
    return internal_error_result(f"{NAME} hit an internal error: {reason}", midonet_error="crashed")


def log_internal_error(record: str, where: str, error: BaseException) -> None:
    """Append an exception and its traceback to the record's error log for the final verdict, ignoring write errors.

    Each entry is a single write, because several worker processes append to the same file.

    Args:
        record: The path of the record's directory.
        where: A short description of the work that failed.
    """
    try:
        now = datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
        entry = f"{_ENTRY_PREFIX}{now} {one_line(where)}: {reason_of(error)}\n{full_text(error)}\n"
        descriptor = os.open(Path(record) / ERRORS, os.O_WRONLY | os.O_APPEND | os.O_CREAT | os.O_NOFOLLOW | os.O_NONBLOCK, 0o600)
        try:
            os.write(descriptor, entry.encode("utf-8", "backslashreplace"))
        finally:
            os.close(descriptor)
    except OSError:
        pass


def logged_internal_errors(record: str) -> list[str]:
    """Return a line for each error logged in the record at this path, or an empty list if the log is missing or unreadable."""
    try:
        from ..record.files import Directory  # noqa: PLC0415 (imported late, so that a failing import can still be reported)

        content, _truncated = Directory(Path(record)).read(ERRORS, cap=_MAX_LOG_BYTES)
    except OSError:
        return []
    messages = []
    for line in content.decode("utf-8", "replace").splitlines():
        if line.startswith(_ENTRY_PREFIX):
            _timestamp, _space, message = line.removeprefix(_ENTRY_PREFIX).partition(" ")
            messages.append(message)
    return messages
