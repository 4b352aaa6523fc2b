# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A sample of mutations.py. tests/accuracy has all of them."""

from __future__ import annotations

import pytest

from tests.support.clouds import mutations

_SAMPLE_SIZE = 15


@pytest.mark.slow
@pytest.mark.parametrize("name", mutations.VARIANTS)
def test_changes_that_lose_a_connection_are_reported(name):
    cloud = mutations.cloud(name)
    every = list(cloud.mutations())
    losing = list(filter(None, map(cloud.result_of, every[:: len(every) // _SAMPLE_SIZE])))
    assert any(result.names_the_object for result in losing)
    assert [result.description for result in losing if not result.reported and not result.is_tenants] == []
