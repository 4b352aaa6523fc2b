# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check the controller's Python, ansible-core and packages.

Ansible imports a plugin even to show its documentation, so the import must work without them. A plugin therefore imports the rest of this
package only if missing_requirements() is empty, and no other code has to expect an ImportError or a SyntaxError. The plugins and this file
are written for Python 3.9.
"""

from __future__ import annotations

import platform
import re
import shlex
import sys
import sysconfig
from functools import cache
from importlib import metadata
from importlib.util import find_spec
from pathlib import Path

from ansible.release import __version__ as ansible_version
from ansible.utils.display import Display

from .. import COLLECTION, NAME, RUN_FAILED

_PYTHON = "3.15"
_ANSIBLE_CORE = "2.22"
_REQUIREMENTS_FILE = COLLECTION / "meta" / "requirements.txt"
_REQUIREMENT = re.compile(r"^([\w-]+)>=([\d.]+)(\S*)", re.MULTILINE)
_NEW_VENV = "~/.venvs/midonet"


@cache
def missing_requirements() -> str:
    """Return one line that names what is missing or too old, and the command that installs it; empty if all requirements are met."""
    python_version = platform.python_version()
    if _parse_version(python_version) < _parse_version(_PYTHON) or _parse_version(ansible_version) < _parse_version(_ANSIBLE_CORE):
        return (
            f"{NAME} needs Python {_PYTHON} and ansible-core {_ANSIBLE_CORE} or newer on the controller, which has Python "
            f"{python_version} and ansible-core {ansible_version}. Run: {_new_environment_command(f'python{_PYTHON}')}"
        )
    required = _REQUIREMENT.findall(_REQUIREMENTS_FILE.read_text("utf-8"))
    missing = [f"{name}>={minimum}{upper_limit}" for name, minimum, upper_limit in required if not _is_installed(name, minimum)]
    if not missing:
        return ""
    return f"{NAME} needs {', '.join(missing)} on the controller. Run: {_install_command(missing)}"


def refusal() -> dict[str, object]:
    """Return the result of a task that cannot run on this controller. It gives exit code 4."""
    return {"changed": False, "unreachable": True, "msg": missing_requirements(), "midonet_error": "refused"}


def exit_if_requirements_are_missing() -> None:
    """Print what the controller lacks, if anything, and exit Ansible with code 4.

    This is for plugins that have no task to fail.
    """
    if missing_requirements():
        Display().display(missing_requirements(), stderr=True)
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
    return _new_environment_command(python)


def _new_environment_command(python: str) -> str:
    requirements = shlex.quote(str(_REQUIREMENTS_FILE))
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
