"""Two ways to run a playbook: with Ansible as a user does, and without it, which is much quicker."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.runs.in_process import InProcess
from tests.support.runs.runner import AnsibleRunner, ForkServers


@pytest.fixture(autouse=True, scope="session")
def _quick_java() -> Iterator[None]:
    """Spare the ZooKeeper servers the optimising compiler and the parallel garbage collector. They end too soon to gain from them."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
        yield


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
