# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""More loss never gives a milder verdict. tests/accuracy/test_more_loss.py climbs every scale of loss in all its steps."""

from __future__ import annotations

import re
from typing import Any

import pytest
import yaml

from tests.support import ROOT
from tests.support.fleets.loss_scales import SCALES, climb, milder_steps

_ABOUT_LOSS = re.compile(r"loss|(?<!')lost|drop|deliver|bad_ratio")  # 'lost' is the weight of a log message
# The checks that look like a rate of lost packets, and why they have no scale.
WITHOUT_SCALE = {
    "they count events, time or load": """
        agent.process.uptime bgp.session.stable nsdb.events.expired underlay.link.flaps underlay.link.bond underlay.ping.duplicates
        underlay.resource.cpu underlay.resource.iowait zookeeper.latency zookeeper.outstanding zookeeper.replica.data
        zookeeper.replica.progress zookeeper.ruok
    """,
    "they find a reason for loss, and not its rate": """
        agent.metadata.nova bgp.config overlay.tunnel.destination overlay.tunnel.suspect underlay.kernel.messages
    """,
    "the generated fleets have no fabric; test_fabric_faults.py has a model of one": "underlay.paths.delivery underlay.paths.fabric",
    "the generated fleets have no router peering": "overlay.peering.errors",
    "they watch a state": """
        bgp.watch.session nsdb.watch.session underlay.watch.link underlay.watch.process zookeeper.watch.answers zookeeper.watch.serving
    """,
    "they fail only if everything is lost": """
        bgp.uplink.admission bgp.uplink.replies connectivity.gateway.replies
    """,
}


def is_about_a_rate(check: dict[str, Any]) -> bool:
    """Return whether a check's definition looks as if it measured a share of lost packets."""
    conditions = " ".join(str(check.get(key, "")) for key in ("fails_when", "warns_when"))
    return "sample" in check or check.get("report", {}).get("rate", False) or bool(_ABOUT_LOSS.search(conditions))


def test_every_check_of_a_loss_rate_has_a_scale_or_a_reason_for_having_none() -> None:
    checks = [check for path in ROOT.glob("roles/*/checks/*.yml") for check in yaml.safe_load(path.read_text("utf-8"))["checks"]]
    about_a_rate = {check["id"] for check in checks if is_about_a_rate(check)}
    sampled_again = {check["id"] for check in checks if "sample" in check}
    with_scale = {check for scale in SCALES.values() for check in scale.checks}
    exempt = {check for names in WITHOUT_SCALE.values() for check in names.split()}
    assert about_a_rate - with_scale == exempt
    assert sampled_again - with_scale == {"overlay.peering.errors"}


@pytest.mark.parametrize("place", ["one path to a ZooKeeper server", "a watched path", "the taps of a host", "a path, one way"])
def test_losing_all_packets_is_no_milder_than_losing_half(place: str) -> None:
    half, total = climb(SCALES[place], shares=(0.5, 1))
    assert half.outcome == "faults"
    assert milder_steps([half, total]) == []
