# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The directory on another host through which the jobs of a sliced run pass their files. That host needs only a shell."""

from __future__ import annotations

import re
import secrets
import shlex
from pathlib import Path

from ansible.errors import AnsibleError

from .base import BaseAction


class SharedDirectory:
    """place: HOST:/DIRECTORY. The action's task must be delegated to that host. Methods raise AnsibleError or OSError."""

    def __init__(self, action: BaseAction, place: str) -> None:
        self._action = action
        self._directory = place.partition(":")[2]

    def fetch(self, wanted: re.Pattern[str], inbox: Path) -> None:
        """Copy the files with such names to the inbox."""
        names = self._run("ls", "-1", f"{self._directory}/").splitlines()
        for name in filter(wanted.fullmatch, names):
            self._action._connection.fetch_file(f"{self._directory}/{name}", str(inbox / name))

    def store(self, file: Path) -> None:
        """Add or replace a file. No other job sees a part of it, and no other account can read it."""
        scratch = f"{self._directory}/.part-{secrets.token_hex(8)}"
        part = f"{scratch}/{file.name}"
        self._run("mkdir", "-p", "-m", "700", scratch)
        try:
            self._action._connection.put_file(str(file), part)
            self._run("chmod", "600", part)
            self._run("mv", "-f", part, f"{self._directory}/{file.name}")
        finally:
            self._run("rm", "-rf", scratch)

    def _run(self, *words: str) -> str:
        # Ansible transfers files as the account that logs in, even with --become.
        result = self._action._low_level_execute_command(shlex.join(words), sudoable=False)
        if result["rc"]:
            raise AnsibleError(result["stderr"] or f"{words[0]} ended with {result['rc']}")
        return str(result["stdout"])
