# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check the controller's Python packages against meta/requirements.txt.

Ansible imports a plugin even to show its documentation, so that must work without them. A plugin therefore imports the rest of this
package only if missing_packages() is empty, and no other code has to expect an ImportError.
"""

from __future__ import annotations

import re
import shlex
import sys
from functools import cache
from importlib import metadata

from ansible.utils.display import Display

from .. import COLLECTION
from ..run.errors import NAME, RUN_FAILED

_FILE = COLLECTION / "meta" / "requirements.txt"
_REQUIREMENT = re.compile(r"^([\w-]+)>=([\d.]+)", re.MULTILINE)


@cache
def missing_packages() -> str:
    """One line that names the packages that are missing or too old, and how to install them; empty if there are none."""
    required = _REQUIREMENT.findall(_FILE.read_text("utf-8"))
    missing = [f"{name}>={oldest}" for name, oldest in required if not _is_installed(name, oldest)]
    if not missing:
        return ""
    command = shlex.join([sys.executable, "-m", "pip", "install", "-r", str(_FILE)])
    return f"{NAME} needs {', '.join(missing)} on the controller: {command}"


def exit_if_packages_are_missing() -> None:
    """For plugins that have no task to fail: print that line, and end Ansible with exit code 4."""
    if missing_packages():
        Display().display(missing_packages(), stderr=True)
        raise SystemExit(RUN_FAILED)


def _is_installed(name: str, oldest: str) -> bool:
    try:
        return _numbers(metadata.version(name)) >= _numbers(oldest)
    except metadata.PackageNotFoundError:
        return False


def _numbers(version: str) -> list[int]:
    return list(map(int, re.findall(r"\d+", version)))
