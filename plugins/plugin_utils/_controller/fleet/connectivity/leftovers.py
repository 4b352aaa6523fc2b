# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The objects of connectivity tests that are still in MidoNet."""

from __future__ import annotations

import re
from datetime import datetime, timezone
from typing import Annotated

from msgspec import Struct

from ..builders import fleet_fact
from ..entry import Built, about
from ..index import Fleet

_CHAIN_NAME = re.compile(r"(midonet-diagnostics-[0-9a-f]{7})-until-([0-9]{8}T[0-9]{6}Z)-filter")


class OwnNetwork(Struct, kw_only=True):
    name: Annotated[str, "How the names of its objects begin."]
    expired_s: Annotated[float | None, "Seconds since it should have been removed; negative while its test may be running."] = None


@fleet_fact("test_networks")
def build_test_networks(fleet: Fleet) -> Built[list[OwnNetwork] | None]:
    """The virtual networks of other connectivity tests, running or killed; null if the API did not list its chains."""
    shared = fleet.shared("topology.rest")
    if fleet.topology.is_part:
        return None, about("unknown", fleet.topology.origin.reason, shared=shared)
    if not fleet.topology.chains.was_read:
        return None, about("not_applicable", f"{fleet.topology.origin.source_name} did not list its chains", shared=shared)
    now_s = fleet.readers_time_s
    names = (_CHAIN_NAME.fullmatch(chain.name or "") for chain in fleet.topology.test_chains)
    networks = [OwnNetwork(name=name[1], expired_s=_seconds_since(name[2], now_s)) for name in names if name]
    if fleet.test_hosts:  # the list is from before this run's test, which has dealt with the expired ones
        networks = [network for network in networks if (network.expired_s or 0) <= 0]
    return networks, about(shared=shared)


def _seconds_since(timestamp: str, now_s: float | None) -> float | None:
    try:
        expiry = datetime.strptime(timestamp, "%Y%m%dT%H%M%SZ").replace(tzinfo=timezone.utc)
    except ValueError:
        return None
    return None if now_s is None else now_s - expiry.timestamp()
