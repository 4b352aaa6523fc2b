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
WORKING_TREE = "this tree"
_EXPORTED = ("ansible.cfg", "galaxy.yml", "meta", "playbooks", "plugins", "roles", "testbed")
# Text replacements in the copy of a build that reads a generated cloud.
_PATCHES = {
    # This tree generates the hosts' output for both builds. Passing its fields by position makes their names irrelevant.
    "[Output(**fields) for fields in reply": "[Output(*fields.values()) for fields in reply",
    # The generated ensemble has three members, but the real ZooKeeper is a standalone server. These let a build read its files.
    "zookeeper_config() {\n": 'zookeeper_config() {\n  echo "$ZOO_CFG"\n  return\n',
    '"members": self.size': '"members": 1',
    " and self.size == 1": "",
}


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
    build = Build(WORKING_TREE, directory)
    subprocess.run(["tools/export.sh", build.tree, *_EXPORTED], cwd=ROOT, check=True)
    return build


def patch_build(build: Build) -> None:
    """Let a build read the files of a standalone ZooKeeper. Exit unless each patch matches exactly one file."""
    patterns = ("plugins/plugin_utils/**/*.py", "plugins/**/*.sh", "testbed/*/callback_plugins/*.py")
    sources = [source for pattern in patterns for source in build.tree.glob(pattern)]
    for old, new in _PATCHES.items():
        matching = [source for source in sources if old in source.read_text("utf-8")]
        if len(matching) != 1:
            raise SystemExit(f"{build.name}: expected one file with {old!r}, found {len(matching)}")
        matching[0].write_text(matching[0].read_text("utf-8").replace(old, new), "utf-8")
