# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Without the packages of meta/requirements.txt, every entry point exits with 4 and one line that says what to install."""

from __future__ import annotations

import os
import re
import subprocess
import sysconfig
import venv
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import requirements

from tests.support import ROOT
from tests.support.runs.replays import BROKEN_FLEET
from tests.support.runs.runner import COLLECTIONS, EXIT_ERROR

REQUIREMENTS = re.findall(r"(?m)^[^#\n].*", (ROOT / "meta/requirements.txt").read_text())
PACKAGES = tuple(line.partition(">=")[0] for line in REQUIREMENTS)
PLAYBOOK = ("playbook", "midonet.diagnostics.troubleshoot", *BROKEN_FLEET)
AD_HOC = ("adhoc", "localhost", "-m")


@pytest.fixture(scope="module")
def bare_python(tmp_path_factory):
    """Create a Python environment with all installed packages except the collection's requirements."""
    directory = tmp_path_factory.mktemp("bare")
    venv.create(directory, symlinks=True)
    [packages] = directory.glob("lib/*/site-packages")
    for installed in Path(sysconfig.get_path("purelib")).iterdir():
        if not installed.name.replace("_", "-").startswith((*PACKAGES, "openstack")):
            (packages / installed.name).symlink_to(installed)
    return directory / "bin/python"


@pytest.mark.parametrize(
    ("command", "callback"),
    [
        pytest.param(PLAYBOOK, "default", id="action"),
        pytest.param(PLAYBOOK, "midonet.diagnostics.quiet", id="callback"),
        pytest.param((*AD_HOC, "midonet.diagnostics.bgp_info"), "default", id="info"),
        pytest.param((*AD_HOC, "midonet.diagnostics.flows_info"), "default", id="flows"),
        pytest.param(("inventory", "--list", "-i", str(ROOT / "inventories/cloud.midonet.yml")), "default", id="inventory"),
    ],
)
def test_missing_packages_are_named_in_one_line_with_the_command_that_installs_them(bare_python, tmp_path, command, callback):
    settings = {"ANSIBLE_COLLECTIONS_PATH": str(COLLECTIONS), "ANSIBLE_STDOUT_CALLBACK": callback, "ANSIBLE_HOME": str(tmp_path)}
    environment = {"PATH": os.environ["PATH"], "LC_ALL": "C.UTF-8", "PYTHONWARNINGS": "ignore:DSA is deprecated", **settings}
    ended = subprocess.run(
        [bare_python, "-m", "ansible", *command], cwd=tmp_path, env=environment, input="", capture_output=True, text=True, check=False
    )
    output = ended.stdout + ended.stderr
    assert ended.returncode == EXIT_ERROR, output
    line = next(line for line in output.splitlines() if f"{bare_python} -m pip install -r {ROOT}/meta/requirements.txt" in line)
    assert all(name in line for name in PACKAGES)
    assert "Traceback" not in output and "internal error" not in output
    if callback != "default":
        assert output.strip() == line


def test_a_package_that_is_too_old_counts_as_missing(monkeypatch):
    monkeypatch.setattr(requirements.metadata, "version", lambda name: "0.10.1" if name == "netaddr" else "100.0rc1")
    assert " needs netaddr>=1.3 on the controller. Run: " in requirements.missing_requirements.__wrapped__()


PIP = "'/my env/python' -m pip install -r /"
NEW_VENV = "'/my env/python' -m venv ~/.venvs/midonet && . ~/.venvs/midonet/bin/activate && pip install ansible-core -r /"
UV_VENV = {"pyvenv.cfg": "home = /usr/bin\nimplementation = CPython\nuv = 0.14.0\n"}


@pytest.mark.parametrize(
    ("files", "has_pip", "command"),
    [
        pytest.param({}, True, PIP, id="plain Python"),
        pytest.param({}, False, NEW_VENV, id="no pip"),
        pytest.param({"EXTERNALLY-MANAGED": ""}, True, NEW_VENV, id="distribution"),
        pytest.param({"EXTERNALLY-MANAGED": "", "pyvenv.cfg": "home = /usr/bin\n"}, True, PIP, id="venv"),
        pytest.param(UV_VENV, False, "uv pip install --python '/my env/python' -r /", id="uv"),
        pytest.param({**UV_VENV, "pipx_metadata.json": "{}"}, False, "pipx inject --force ansible 'oxidd>=0.13,<0.14'", id="pipx"),
    ],
)
def test_the_install_command_suits_the_kind_of_python_environment(monkeypatch, tmp_path, files, has_pip, command):
    """`files` are those by which the kind is recognised. The package oxidd is too old."""
    prefix = tmp_path / "ansible"
    prefix.mkdir()
    for name, text in files.items():
        (prefix / name).write_text(text)
    base_prefix = "/usr" if "pyvenv.cfg" in files else prefix
    monkeypatch.setattr(requirements, "sys", SimpleNamespace(prefix=prefix, base_prefix=base_prefix, executable="/my env/python"))
    monkeypatch.setattr(requirements, "sysconfig", SimpleNamespace(get_path={"stdlib": prefix}.get))
    monkeypatch.setattr(requirements, "find_spec", {"pip": has_pip}.get)
    monkeypatch.setattr(requirements.metadata, "version", lambda name: "0.1" if name == "oxidd" else "100")
    assert f"Run: {command}" in requirements.missing_requirements.__wrapped__()


def test_every_package_is_locked():
    assert set(PACKAGES) <= set(re.findall(r"(?m)^([\w-]+)==", (ROOT / "requirements/base.txt").read_text()))
