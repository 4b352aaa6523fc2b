"""Two ways to run a playbook: with Ansible as a user does, and without it, which is much quicker."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.runs.in_process import InProcess
from tests.support.runs.runner import AnsibleRunner, ForkServers

# These files test what passes through Ansible's templating and its validation of arguments, also where they run in this process.
_DEPEND_ON_ANSIBLE = ("test_ad_hoc.py", "test_refusals.py")


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Function]) -> None:
    """Mark the runs in this process as newest_only, because they test our own logic."""
    for item in items:
        is_ours = item.path.parent == Path(__file__).parent
        if is_ours and "in_process" in item.fixturenames and item.path.name not in _DEPEND_ON_ANSIBLE:
            item.add_marker("newest_only")


@pytest.fixture(scope="session")
def fork_servers(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ForkServers]:
    servers = ForkServers(tmp_path_factory.mktemp("servers"))
    yield servers
    servers.stop()


@pytest.fixture
def ansible(tmp_path: Path, fork_servers: ForkServers) -> AnsibleRunner:
    """Return a runner that starts the real Ansible. Use it once for each path through Ansible."""
    return AnsibleRunner(tmp_path, fork_servers)


@pytest.fixture
def in_process(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> InProcess:
    """Return a runner that calls our actions directly. Use it for all further cases."""
    monkeypatch.chdir(tmp_path)
    return InProcess(tmp_path)
