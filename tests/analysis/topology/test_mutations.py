# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test a sample of the mutations in tests/support/clouds/mutations.py. tests/accuracy has all of them."""

from __future__ import annotations

import pytest

from tests.support.clouds import mutations

SAMPLE_SIZE = 15


@pytest.mark.parametrize("name", mutations.VARIANTS)
def test_an_altered_route_rule_or_table_entry_that_breaks_a_connection_is_reported(name):
    """An entry that a tenant controls is excused, because its intended value cannot be known."""
    cloud = mutations.cloud(name)
    all_mutations = list(cloud.mutations())
    sample = all_mutations[:: len(all_mutations) // SAMPLE_SIZE]
    harmful = [result for result in map(cloud.result_of, sample) if result is not None]
    missed = [result.description for result in harmful if not result.reported and not result.is_tenants]
    assert missed == []
    assert any(result.names_the_object for result in harmful)
