# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A pytest plugin that gives each process that runs tests its own PID namespace, and keeps temporary files in memory.

The collector looks for services among all processes, so it would take a lab's agent or another test's ZooKeeper for this host's. Only root
can make the namespace, and only root can look into those processes.

The tests write and delete gigabytes of small files, which is slow on a disk.
"""

from __future__ import annotations

import os
import shlex
import subprocess
import sys
import tempfile

import pytest

from tests.support import TESTS

_IS_INSIDE = "MIDONET_TESTS_IN_PID_NAMESPACE"
# The shell stays, as process 1, to reap orphans.
_UNSHARE = ["unshare", "--pid", "--kill-child", "--mount-proc", "env", f"{_IS_INSIDE}=1", "sh", "-c", '"$@"; exit $?', "init"]
_MEMORY = "/dev/shm"
_NEEDED_BYTES = 4 << 30
# These build hosts with their own mounts, and name them after their process, which must be unique on the machine.
_WITH_HOSTS = (TESTS / "live", TESTS / "kernel")


def _builds_hosts(config: pytest.Config) -> bool:
    paths = [config.invocation_params.dir / argument for argument in config.args]
    return any(path.is_relative_to(folder) for path in paths for folder in _WITH_HOSTS)


def _memory_has_room() -> bool:
    if not os.access(_MEMORY, os.W_OK):
        return False
    status = os.statvfs(_MEMORY)
    return status.f_bavail * status.f_frsize > _NEEDED_BYTES and not status.f_flag & os.ST_NOEXEC


def _needs_namespace(config: pytest.Config) -> bool:
    if _IS_INSIDE in os.environ or _builds_hosts(config):
        return False
    return subprocess.run(shlex.join([*_UNSHARE, "true"]), shell=True, capture_output=True, check=False).returncode == 0


def pytest_configure(config: pytest.Config) -> None:
    """Choose the temporary directory. Start this pytest again in a namespace, unless it leaves the tests to workers."""
    if "TMPDIR" not in os.environ and not _builds_hosts(config) and _memory_has_room():
        os.environ["TMPDIR"] = tempfile.tempdir = _MEMORY
    if not config.getoption("numprocesses", None) and not hasattr(config, "workerinput") and _needs_namespace(config):
        os.execvp(_UNSHARE[0], [*_UNSHARE, *sys.orig_argv])


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_setupnodes(config: pytest.Config, specs: list) -> None:
    for spec in specs if _needs_namespace(config) else ():
        spec.python = shlex.join([*_UNSHARE, sys.executable])
