# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build time series from the samples of a watch."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts

from tests.support.hosts.host_facts import command_output

START = 1798269300


def series_of(runs: str, **host: Any) -> dict[str, Any]:
    """Return a watch's series by kind. A run is "PROBE TARGET FROM TO SAMPLES STATE", with times in hundredths of a second."""
    outputs = {("underlay.watch", 1): command_output(f"start {START}\n{runs}\n")}
    found = facts.build(outputs, {"name": "zk1", "groups": ["zookeeper"], "state": "complete", "reason": "", **host})
    return {series["kind"]: series for series in found["watch"]}


@pytest.mark.parametrize(
    ("host", "skew_s"),
    [({}, 0), ({"clock": None}, 0), ({"clock": {"skew_s": None}}, 0), ({"clock": {"skew_s": 40}}, 40)],
    ids=["no clock", "null", "not measured", "ahead"],
)
def test_times_are_the_controllers_or_without_a_clock_the_hosts_own(host: dict[str, Any], skew_s: int) -> None:
    path = series_of("ping 10.0.0.2 0 700 7 up\nping 10.0.0.2 700 1000 3 lost", **host)["path"]
    start_s = START - skew_s
    assert (path["start_s"], path["end_s"]) == (start_s, start_s + 10)
    assert path["episodes"] == [{"start_s": start_s + 7, "end_s": start_s + 10, "samples": 3, "state": "lost"}]


def test_an_unresponsive_zookeeper_is_no_lost_quorum() -> None:
    series = series_of("zookeeper - 0 500 5 silent")
    assert (series["zookeeper"]["bad_samples"], series["quorum"]["bad_samples"]) == (5, 0)


def test_a_zookeeper_that_responds_without_serving_has_lost_its_quorum() -> None:
    series = series_of("zookeeper - 0 500 5 not_serving")
    assert (series["zookeeper"]["bad_samples"], series["quorum"]["bad_samples"]) == (0, 5)
