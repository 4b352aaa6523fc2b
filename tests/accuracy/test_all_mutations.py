# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every mutation of tests/support/clouds/mutations.py. With `-s`, this prints the figures and what was missed."""

from __future__ import annotations

import pytest

from tests.support.clouds import mutations


@pytest.mark.parametrize("name", mutations.VARIANTS)
def test_changes_that_lose_a_connection_are_reported(name):
    """Only a change that a tenant could have made on purpose may go unreported."""
    cloud = mutations.cloud(name)
    losing = list(filter(None, map(cloud.result_of, cloud.mutations())))
    reported = [result for result in losing if result.reported]
    named = [result for result in reported if result.names_the_object]
    for result in losing:
        if not result.names_the_object:
            print(result.description, *(problem.text for problem in result.reported), sep="\n    ")
    print(f"{name}: {len(losing)} changes lose a connection, {len(reported)} are reported, {len(named)} as one finding that names them")
    assert [result.description for result in losing if not result.reported and not result.is_tenants] == []
    assert len(reported) >= 0.6 * len(losing)
    assert len(named) >= 0.9 * len(reported)
