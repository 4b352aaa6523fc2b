# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the forms of midonet_since, the time from which the topology's history is shown."""

from __future__ import annotations

import time
from datetime import datetime

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import options
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.errors import UserError
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.history import Since


def read_since(value: str) -> Since:
    return options.read_one("midonet_since", {"midonet_since": value}, lambda untemplated: untemplated)


@pytest.mark.parametrize("value", ["2h", "120 min"])
def test_a_duration_counts_back_from_now(value):
    assert read_since(value) == Since(ago_s=2 * 3600)


@pytest.mark.parametrize("value", ["2020-01-01T03:00", "2020-01-01 05:00+02:00", "2020-01-01 03:00 UTC"])
def test_a_date_is_in_utc_unless_it_has_an_offset(value):
    assert read_since(value) == Since(since_s=datetime.fromisoformat("2020-01-01T03:00+00:00").timestamp())


def test_a_time_of_day_lies_within_the_last_day():
    since_s = read_since("23:59").since_s
    assert 0 <= time.time() - since_s <= 24 * 3600


@pytest.mark.parametrize("value", ["2", "0h", "yesterday", "2999-01-01T03:00", ""])
def test_any_other_value_is_refused_with_an_example(value):
    """A duration needs a unit and must not be zero, and a date must not lie in the future."""
    with pytest.raises(UserError, match="such as 2h"):
        read_since(value)
