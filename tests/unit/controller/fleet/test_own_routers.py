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
    """Return the facts of the host "left" or "right", with these BGP routers."""
    return {
        "host": {"name": name, "groups": [], "without_agent": ["gateway"], "answer": "complete"},
        "about": {"bgp": {"state": "known"}},
        "addresses": [{"link": "eth0", "address": ADDRESSES[name], "prefix_length": 30, "family": "inet"}],
        "bgp": {"routers": list(routers)},
    }


def facts_of(*hosts: Facts) -> Facts:
    """Build the fleet facts of these hosts."""
    return fleet_facts(map(complete, hosts))


LEFT = host("left", router("default", ADDRESSES["right"], "active", local_as=1, remote_as=2))
RIGHT = host("right", router("default", ADDRESSES["left"], "active", local_as=1, remote_as=2))


def test_a_session_between_two_hosts_has_the_same_key_at_both_ends() -> None:
    sessions = facts_of(LEFT, RIGHT)["bgp_peers"]
    assert [(session["host"], session["peer"]) for session in sessions] == [("left", "right"), ("right", "left")]
    assert {session["key"] for session in sessions} == {"left and right"}


def test_a_session_with_an_unknown_peer_is_named_by_its_address_and_vrf() -> None:
    [session] = facts_of(LEFT)["bgp_peers"]
    assert session["key"] == "192.0.2.2 in VRF default"


@pytest.mark.parametrize(
    ("state", "peer_s_as_by_vrf", "mismatched_peers"),
    [
        pytest.param("active", {"red": 65002}, [], id="the numbers match"),
        pytest.param("active", {"red": 65003}, ["192.0.2.2"], id="they differ"),
        pytest.param("established", {"red": 65003}, [], id="they differ, but the session works"),
        pytest.param("active", {"red": 65002, "blue": 65003}, [], id="one of two VRFs matches"),
    ],
)
def test_the_expected_as_number_is_compared_with_the_peer_s_own(
    state: str, peer_s_as_by_vrf: dict[str, int], mismatched_peers: list
) -> None:
    left = host("left", router("red", ADDRESSES["right"], state, local_as=65001, remote_as=65002))
    peers = [router(vrf, ADDRESSES["left"], state, local_as=number, remote_as=65001) for vrf, number in peer_s_as_by_vrf.items()]
    [of_left] = [entry for entry in facts_of(left, host("right", *peers))["bgp_routers"] if entry["host"] == "left"]
    assert of_left["listed_as_peers"] == mismatched_peers
