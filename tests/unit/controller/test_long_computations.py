# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The progress of long computations."""

from __future__ import annotations

from itertools import count

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.progress import shown_by, tracked


def clock_that_ticks_a_second_per_reading():
    return count().__next__


def test_a_computation_of_less_than_five_seconds_shows_no_progress():
    lines = []
    with shown_by(lines.append, clock=clock_that_ticks_a_second_per_reading()):
        assert list(tracked("abcd", "short")) == list("abcd")
    assert lines == []


def test_progress_is_shown_every_five_seconds_and_only_inside_the_block():
    lines = []
    with shown_by(lines.append, clock=clock_that_ticks_a_second_per_reading()):
        list(tracked(range(4), "short"))  # takes the first four seconds
        list(tracked(range(7), "long"))
    list(tracked(range(20), "afterwards"))
    assert lines == ["long: 0 of 7", "long: 5 of 7"]
