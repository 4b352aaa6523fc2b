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
import sysconfig
from functools import cache
from importlib import metadata
from importlib.util import find_spec
from pathlib import Path

from ansible.utils.display import Display

from .. import COLLECTION
from ..run.errors import NAME, RUN_FAILED

_REQUIREMENTS_FILE = COLLECTION / "meta" / "requirements.txt"
_REQUIREMENT = re.compile(r"^([\w-]+)>=([\d.]+)(\S*)", re.MULTILINE)
_NEW_VENV = "~/.venvs/midonet"


@cache
def missing_packages() -> str:
    """Return a one-line message that names the missing or outdated packages and the command to install them.

    The result is empty if all requirements are met.
    """
    required = _REQUIREMENT.findall(_REQUIREMENTS_FILE.read_text("utf-8"))
    missing = [f"{name}>={minimum}{upper_limit}" for name, minimum, upper_limit in required if not _is_installed(name, minimum)]
    if not missing:
        return ""
    return f"{NAME} needs {', '.join(missing)} on the controller. Run: {_install_command(missing)}"


def exit_if_packages_are_missing() -> None:
    """Print the missing packages, if there are any, and exit Ansible with code 4.

    This is for plugins that have no task to fail.
    """
    if missing_packages():
        Display().display(missing_packages(), stderr=True)
        raise SystemExit(RUN_FAILED)


def _install_command(missing: list[str]) -> str:
    """Return the shell command that installs the requirements, using the tool that manages Ansible's Python environment."""
    environment = Path(sys.prefix)
    python = shlex.quote(sys.executable)
    requirements = shlex.quote(str(_REQUIREMENTS_FILE))
    if (environment / "pipx_metadata.json").exists():
        # Older releases of pipx take no requirements file. Without --force, newer ones skip a package that is installed but too old.
        return shlex.join(["pipx", "inject", "--force", environment.name, *missing])
    if find_spec("pip") and not _is_externally_managed():
        return f"{python} -m pip install -r {requirements}"
    if _is_created_by_uv(environment):
        # `uv tool install --with` would replace the tool's version constraints and its other extra packages.
        return f"uv pip install --python {python} -r {requirements}"
    # Forcing newer packages on a distribution's Python could break its other programs, such as the OpenStack client.
    return f"{python} -m venv {_NEW_VENV} && . {_NEW_VENV}/bin/activate && pip install ansible-core -r {requirements}"


def _is_externally_managed() -> bool:
    """Return whether pip refuses to install into this Python (PEP 668)."""
    is_virtual = sys.prefix != sys.base_prefix
    return not is_virtual and Path(sysconfig.get_path("stdlib"), "EXTERNALLY-MANAGED").exists()


def _is_created_by_uv(environment: Path) -> bool:
    settings = environment / "pyvenv.cfg"
    return settings.exists() and b"\nuv = " in settings.read_bytes()


def _is_installed(name: str, minimum_version: str) -> bool:
    try:
        return _parse_version(metadata.version(name)) >= _parse_version(minimum_version)
    except metadata.PackageNotFoundError:
        return False


def _parse_version(version: str) -> list[int]:
    """Split a version into numbers that can be compared: "0.18.6" becomes [0, 18, 6]."""
    return list(map(int, re.findall(r"\d+", version)))
