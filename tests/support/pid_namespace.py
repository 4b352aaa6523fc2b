# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A pytest plugin that gives each process that runs tests its own PID namespace.

The collector looks for services among all processes, so it would take a lab's agent or another test's ZooKeeper for this host's. Only root
can make the namespace, and only root can look into those processes.
"""

from __future__ import annotations

import os
import shlex
import subprocess
import sys

import pytest

from tests.support import TESTS

_IS_INSIDE = "MIDONET_TESTS_IN_PID_NAMESPACE"
# The shell stays, as process 1, to reap orphans.
_UNSHARE = ["unshare", "--pid", "--kill-child", "--mount-proc", "env", f"{_IS_INSIDE}=1", "sh", "-c", '"$@"; exit $?', "init"]
# These make their own namespaces, and name them after their process, which must be unique on the machine.
_ON_THE_MACHINE = (TESTS / "live", TESTS / "kernel")


def is_inside() -> bool:
    return _IS_INSIDE in os.environ


def _is_needed(config: pytest.Config) -> bool:
    paths = [config.invocation_params.dir / argument for argument in config.args]
    if is_inside() or any(path.is_relative_to(folder) for path in paths for folder in _ON_THE_MACHINE):
        return False
    return subprocess.run(shlex.join([*_UNSHARE, "true"]), shell=True, capture_output=True, check=False).returncode == 0


def pytest_configure(config: pytest.Config) -> None:
    """Start this pytest again in a namespace, unless it leaves the tests to workers."""
    if not config.getoption("numprocesses", None) and not hasattr(config, "workerinput") and _is_needed(config):
        os.execvp(_UNSHARE[0], [*_UNSHARE, *sys.orig_argv])


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_setupnodes(config: pytest.Config, specs: list) -> None:
    for spec in specs if _is_needed(config) else ():
        spec.python = shlex.join([*_UNSHARE, sys.executable])
