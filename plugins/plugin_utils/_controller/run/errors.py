# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A crash of our own code must not look like a finding.

`ansible-playbook` exits with 2 both for a failed task (our verdict) and for a plugin that raises, so our plugins must never raise. A result
with `unreachable: true` gives exit code 4 in ansible-core 2.16 to 2.21, unless the task is run_once or bypasses the host loop.
"""

from __future__ import annotations

import os
import traceback
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

NAME = "midonet.diagnostics"
RUN_FAILED = 4  # the exit code

# The file in a record that holds tracebacks of internal errors.
ERRORS = "errors.log"

_ENTRY_PREFIX = "==== "
_MAX_LINE_LENGTH = 300
_MAX_REFUSAL_LENGTH = 2500  # it may list the servers that share a name
_MAX_LOG_BYTES = 16 * 1024 * 1024


class UserError(Exception):
    """An invalid option, inventory or file. The message is one line for the user."""


def one_line(text: object, longest: int = _MAX_LINE_LENGTH) -> str:
    """Any text as one readable line, without escape codes."""
    line = printable(" ".join(str(text).split()))
    if len(line) > longest:
        return line[: longest - 1] + "…"
    return line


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
    """What failed and where, in one line: "ValueError: … (checks/evaluate.py line 12)"."""
    frames = traceback.extract_tb(error.__traceback__)
    own_frames = [frame for frame in frames if "midonet" in frame.filename] or frames
    place = ""
    if own_frames:
        innermost = own_frames[-1]
        file = Path(innermost.filename)
        place = f" ({file.parent.name}/{file.name} line {innermost.lineno})"
    return one_line(f"{type(error).__name__}: {without_secrets(str(error))}") + place


def full_text(error: BaseException) -> str:
    """The whole traceback, causes included."""
    return without_secrets("".join(traceback.format_exception(type(error), error, error.__traceback__)))


def internal_error_result(message: str, **more: Any) -> dict[str, Any]:
    """Task result that makes ansible-playbook print `message` and exit with 4."""
    return {"changed": False, "unreachable": True, "msg": message, **more}


def as_failure(result: dict[str, Any]) -> dict[str, Any]:
    """The result of an error as an ordinary failed task."""
    return {"failed": True, "changed": False, "msg": result["msg"]}


def refused(error: Exception) -> dict[str, Any]:
    """Task result for a user error."""
    return internal_error_result(one_line(without_secrets(str(error)), _MAX_REFUSAL_LENGTH), midonet_error="refused")


def lacks_packages(line: str) -> dict[str, Any]:
    """Task result for missing packages. The line quotes no evidence, and redaction might change the paths in its command."""
    return internal_error_result(line, midonet_error="refused")


def crashed(error: BaseException) -> dict[str, Any]:
    """Task result for an internal error that prevents a report."""
    return crash_result(reason_of(error))


def crash_result(reason: str) -> dict[str, Any]:
    """Task result that reports an internal error with this reason."""
    return internal_error_result(f"{NAME} hit an internal error: {reason}", midonet_error="crashed")


def log_internal_error(record: str, where: str, error: BaseException) -> None:
    """Append a crash to the record for the final verdict. Never raises.

    One write per crash: several worker processes append to the same file.
    """
    try:
        now = datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
        entry = f"{_ENTRY_PREFIX}{now} {one_line(where)}: {reason_of(error)}\n{full_text(error)}\n"
        descriptor = os.open(Path(record) / ERRORS, os.O_WRONLY | os.O_APPEND | os.O_CREAT | os.O_NOFOLLOW | os.O_NONBLOCK, 0o600)
        try:
            os.write(descriptor, entry.encode("utf-8", "backslashreplace"))
        finally:
            os.close(descriptor)
    except OSError:
        pass


def logged_internal_errors(record: str) -> list[str]:
    """The internal errors of this run, one line each."""
    try:
        from ..record.files import Directory  # noqa: PLC0415 (as above)

        content, _truncated = Directory(Path(record)).read(ERRORS, cap=_MAX_LOG_BYTES)
    except OSError:
        return []
    messages = []
    for line in content.decode("utf-8", "replace").splitlines():
        if line.startswith(_ENTRY_PREFIX):
            _timestamp, _space, message = line.removeprefix(_ENTRY_PREFIX).partition(" ")
            messages.append(message)
    return messages
