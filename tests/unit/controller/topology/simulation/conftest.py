# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The topology that each test starts from."""

from __future__ import annotations

import pytest

from tests.support.clouds.small_cloud import Cloud


@pytest.fixture
def cloud() -> Cloud:
    """Return a fresh topology: the VMs web and web2 on bridge front, db on bridge back, and router r with an uplink."""
    return Cloud()
