"""One fleet for all tests of this directory."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.live.host_profiles import host_profiles
from tests.support.live.runner import AnsibleRunner
from tests.support.live.ssh_fleet import SshFleet, missing

PYTHON = str(Path(sys.executable).resolve())


@pytest.fixture(scope="session")
def fleet() -> Iterator[SshFleet]:
    if reason := missing():
        pytest.skip(f"NOT RUN: {reason}")
    fleet = SshFleet(host_profiles(PYTHON))
    try:
        fleet.up()
        yield fleet
    finally:
        fleet.down()


@pytest.fixture
def ansible(fleet: SshFleet, tmp_path: Path) -> AnsibleRunner:
    return AnsibleRunner(fleet, tmp_path)
