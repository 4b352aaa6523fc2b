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

# The file in a record that holds tracebacks of internal errors.
ERRORS = "errors.log"

_HEAD = "==== "
_LONGEST = 300
_LOG_CAP = 16 * 1024 * 1024


class UserError(Exception):
    """An invalid option, inventory or file. The message is one line for the user."""


def one_line(text: object) -> str:
    """Any text as one readable line, without escape codes."""
    line = "".join(char if char.isprintable() else "?" for char in " ".join(str(text).split()))
    return line if len(line) <= _LONGEST else line[: _LONGEST - 1] + "…"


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
    own = [frame for frame in frames if "midonet" in frame.filename] or frames
    place = ""
    if own:
        file = Path(own[-1].filename)
        place = f" ({file.parent.name}/{file.name} line {own[-1].lineno})"
    return one_line(f"{type(error).__name__}: {without_secrets(str(error))}") + place


def full_text(error: BaseException) -> str:
    """The whole traceback, causes included."""
    return without_secrets("".join(traceback.format_exception(type(error), error, error.__traceback__)))


def internal_error_result(message: str, **more: Any) -> dict[str, Any]:
    """Task result that makes ansible-playbook print `message` and exit with 4."""
    return {"changed": False, "unreachable": True, "msg": message, **more}


def refused(error: UserError) -> dict[str, Any]:
    """Task result for a user error."""
    return internal_error_result(one_line(without_secrets(str(error))), midonet_error="refused")


def crashed(error: BaseException) -> dict[str, Any]:
    """Task result for an internal error that prevents a report."""
    return internal_error_result(f"{NAME} hit an internal error: {reason_of(error)}", midonet_error="crashed")


def log_internal_error(record: str, where: str, error: BaseException) -> None:
    """Append a crash to the record for the final verdict. Never raises.

    One write per crash: several worker processes append to the same file.
    """
    try:
        now = datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
        entry = f"{_HEAD}{now} {one_line(where)}: {reason_of(error)}\n{full_text(error)}\n"
        handle = os.open(Path(record) / ERRORS, os.O_WRONLY | os.O_APPEND | os.O_CREAT | os.O_NOFOLLOW | os.O_NONBLOCK, 0o600)
        try:
            os.write(handle, entry.encode("utf-8", "backslashreplace"))
        finally:
            os.close(handle)
    except OSError:
        pass


def logged_internal_errors(record: str) -> list[str]:
    """The internal errors of this run, one line each."""
    try:
        from ..record.files import Directory  # noqa: PLC0415 (as above)

        lines = Directory(Path(record)).read(ERRORS, cap=_LOG_CAP)[0].decode("utf-8", "replace").splitlines()
    except OSError:
        return []
    return [line[len(_HEAD) :].partition(" ")[2] for line in lines if line.startswith(_HEAD)]
