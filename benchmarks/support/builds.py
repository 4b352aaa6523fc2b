# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Install a commit or the working tree in a directory of its own, so that later edits do not disturb a benchmark."""

from __future__ import annotations

import os
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
ANSIBLE_PLAYBOOK = str(Path(sys.executable).with_name("ansible-playbook"))
_EXPORTED = ("ansible.cfg", "galaxy.yml", "meta", "playbooks", "plugins", "roles", "testbed")


@dataclass(frozen=True)
class Build:
    """A copy of the collection. `directory` is its collections path."""

    name: str
    directory: Path

    @property
    def tree(self) -> Path:
        """The root of the collection."""
        return self.directory / "ansible_collections/midonet/diagnostics"

    @property
    def environment(self) -> dict[str, str]:
        """The environment in which Ansible uses this build, without the user's OpenStack credentials."""
        return {
            **{name: value for name, value in os.environ.items() if not name.startswith("OS_")},
            "LC_ALL": "C.UTF-8",
            "PYTHONPATH": str(self.directory),
            "PYTHONDONTWRITEBYTECODE": "",
            "ANSIBLE_CONFIG": str(self.tree / "ansible.cfg"),
            "ANSIBLE_COLLECTIONS_PATH": str(self.directory),
            "ANSIBLE_HOME": str(self.directory),
        }


def export_commit(commit: str, directory: Path) -> Build:
    """Copy a commit into a new directory. Exit if git does not know the commit."""
    build = Build(commit, directory)
    build.tree.mkdir(parents=True)
    archive = subprocess.run(["git", "archive", commit, *_EXPORTED], cwd=ROOT, stdout=subprocess.PIPE, check=False)
    if archive.returncode:
        raise SystemExit(f"cannot export {commit}")
    subprocess.run(["tar", "-x", "-C", build.tree], input=archive.stdout, check=True)
    return build


def export_working_tree(directory: Path) -> Build:
    """Copy the working tree into a new directory, with its uncommitted changes."""
    build = Build("this tree", directory)
    subprocess.run(["tools/export.sh", build.tree, *_EXPORTED], cwd=ROOT, check=True)
    return build
