# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run a command line over a task's connection without a module, as the action `raw` does."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from typing import Any


def execute(action: Any, command_line: str, stdin: bytes | None) -> dict[str, Any]:
    """Run a command with the task's environment and become settings, and return its "rc", "stdout" and "stderr". Raises AnsibleError."""
    command_line = f"{action._compute_environment_string()} {command_line}".strip()
    return dict(action._low_level_execute_command(command_line, in_data=stdin, sudoable=True, encoding_errors="surrogateescape"))


def execute_as_login_user(action: Any, command_line: str) -> dict[str, Any]:
    """Run a command without become, and return its "rc", "stdout" and "stderr". Raises AnsibleError."""
    return dict(action._low_level_execute_command(command_line, sudoable=False))


@contextlib.contextmanager
def output_hidden(action: Any) -> Iterator[None]:
    """Keep what the connection receives out of -vvv."""
    with contextlib.ExitStack() as restore:
        for context in filter(None, (getattr(action._connection, "_play_context", None), action._play_context)):
            restore.callback(setattr, context, "no_log", context.no_log)
            context.no_log = True
        yield
