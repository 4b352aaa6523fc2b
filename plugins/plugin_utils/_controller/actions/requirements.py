# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check the controller's Python packages against meta/requirements.txt.

Ansible imports a plugin even to show its documentation, so the import must work without these packages. A plugin therefore imports the
rest of this package only if missing_packages() is empty, and no other code has to expect an ImportError.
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

_REQUIREMENTS_FILE = COLLECTION / "meta" / "requirements.txt"
_REQUIREMENT = re.compile(r"^([\w-]+)>=([\d.]+)", re.MULTILINE)


@cache
def missing_packages() -> str:
    """Return a one-line message that names the missing or outdated packages and the pip command to install them.

    The result is empty if all requirements are met.
    """
    required = _REQUIREMENT.findall(_REQUIREMENTS_FILE.read_text("utf-8"))
    missing = [f"{name}>={minimum_version}" for name, minimum_version in required if not _is_installed(name, minimum_version)]
    if not missing:
        return ""
    command = shlex.join([sys.executable, "-m", "pip", "install", "-r", str(_REQUIREMENTS_FILE)])
    return f"{NAME} needs {', '.join(missing)} on the controller: {command}"


def exit_if_packages_are_missing() -> None:
    """Print the missing packages, if there are any, and exit Ansible with code 4.

    This is for plugins that have no task to fail.
    """
    if missing_packages():
        Display().display(missing_packages(), stderr=True)
        raise SystemExit(RUN_FAILED)


def _is_installed(name: str, minimum_version: str) -> bool:
    try:
        return _parse_version(metadata.version(name)) >= _parse_version(minimum_version)
    except metadata.PackageNotFoundError:
        return False


def _parse_version(version: str) -> list[int]:
    """Split a version into numbers that can be compared: "0.18.6" becomes [0, 18, 6]."""
    return list(map(int, re.findall(r"\d+", version)))
