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
from .internals.connection import execute_as_login_user


class SharedDirectory:
    """A remote directory that is accessed over a task's connection. Methods raise AnsibleError or OSError.

    Args:
        action: The running action plugin. Its task must be delegated to the directory's host.
        location: "HOST:/DIRECTORY".
    """

    def __init__(self, action: BaseAction, location: str) -> None:
        self._action = action
        self._directory = location.partition(":")[2]

    def fetch(self, name_pattern: re.Pattern[str], inbox: Path) -> None:
        """Download the files whose whole name matches the pattern into the local directory `inbox`."""
        names = self._run("ls", "-1", f"{self._directory}/").splitlines()
        for name in filter(name_pattern.fullmatch, names):
            self._action._connection.fetch_file(f"{self._directory}/{name}", str(inbox / name))

    def store(self, file: Path) -> None:
        """Upload a file, replacing any file of the same name.

        The file is moved into place once it is complete, so other jobs never see a partial upload. Only its owner can read it.
        """
        scratch = f"{self._directory}/.part-{secrets.token_hex(8)}"
        partial_file = f"{scratch}/{file.name}"
        self._run("mkdir", "-p", "-m", "700", scratch)
        try:
            self._action._connection.put_file(str(file), partial_file)
            self._run("chmod", "600", partial_file)
            self._run("mv", "-f", partial_file, f"{self._directory}/{file.name}")
        finally:
            self._run("rm", "-rf", scratch)

    def _run(self, *argv: str) -> str:
        """Run a command on the directory's host and return its standard output. Raise AnsibleError if it fails."""
        # Ansible transfers files as the account that logs in, even with --become.
        result = execute_as_login_user(self._action, shlex.join(argv))
        if result["rc"]:
            raise AnsibleError(result["stderr"] or f"{argv[0]} ended with {result['rc']}")
        return str(result["stdout"])
