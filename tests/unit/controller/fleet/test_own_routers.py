# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test hosts without an agent that peer with each other through their own FRR, so that both ends of a BGP session are known."""

from __future__ import annotations

from typing import Any

import pytest

from tests.support.checks.collected_hosts import fleet_facts
from tests.support.checks.partial_facts import complete

Facts = dict[str, Any]
ADDRESSES = {"left": "192.0.2.1", "right": "192.0.2.2"}


def router(vrf: str, address: str, state: str, local_as: int, remote_as: int) -> Facts:
    """Return the facts of a BGP router with one session."""
    session = {"address": address, "state": state}
    peers, sessions = [{**session, "remote_as": remote_as}], [{**session, "local_as": local_as}]
    return {"namespace": f"vrf:{vrf}", "local_as": local_as, "peers": peers, "sessions": sessions}


def host(name: str, *routers: Facts) -> Facts:
    return {
        "host": {"name": name, "groups": [], "without_agent": ["gateway"], "answer": "complete"},
        "about": {"bgp": {"state": "known"}},
        "addresses": [{"link": "eth0", "address": ADDRESSES[name], "prefix_length": 30, "family": "inet"}],
        "bgp": {"routers": list(routers)},
    }


def built(*hosts: Facts) -> dict[str, Any]:
    told: dict[str, Any] = fleet_facts(complete(one) for one in hosts)
    return told


def test_a_session_has_one_name_at_both_ends() -> None:
    left, right = (host(name, router("default", ADDRESSES[peer], "active", 1, 2)) for name, peer in (("left", "right"), ("right", "left")))
    told = built(left, right)["bgp_peers"]
    assert [(one["host"], one["peer"], one["key"]) for one in told] == [
        ("left", "right", "left and right"),
        ("right", "left", "left and right"),
    ]
    assert [one["key"] for one in built(left)["bgp_peers"]] == ["192.0.2.2 in VRF default"]


@pytest.mark.parametrize(
    ("state", "routers", "wrong"),
    [
        ("active", [("red", 65002)], []),
        ("active", [("red", 65003)], ["192.0.2.2"]),
        ("established", [("red", 65003)], []),
        ("active", [("red", 65002), ("blue", 65003)], []),
    ],
    ids=["right", "wrong", "it works", "two VRFs"],
)
def test_the_peer_knows_its_own_as_number(state: str, routers: list[tuple[str, int]], wrong: list[str]) -> None:
    left = host("left", router("red", ADDRESSES["right"], state, 65001, 65002))
    right = host("right", *(router(vrf, ADDRESSES["left"], state, number, 65001) for vrf, number in routers))
    assert next(one["listed_as_peers"] for one in built(left, right)["bgp_routers"] if one["host"] == "left") == wrong
