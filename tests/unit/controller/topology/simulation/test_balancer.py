# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Load balancers. Source: LoadBalancer, Vip, Pool and PoolMember."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import (
    TCP,
    UDP,
    Flow,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation import (
    StepKind,
)

from tests.support.clouds.small_cloud import (
    DB,
    OUTSIDE,
    WEB,
    WEB2,
    delivered,
    drop_reason,
    dropping_rule,
    receivers,
    routed,
    rule,
)

VIP = "203.0.113.50"


@pytest.fixture
def balancer(cloud):
    """Give router r a load balancer from port 80 of the VIP to port 8080 of db, and return its objects by kind."""
    objects = {
        "balancers": {"id": "lb", "admin_up": True},
        "pools": {"id": "pool", "admin_up": True, "balancer": "lb"},
        "vips": {"id": "vip", "admin_up": True, "pool": "pool", "address": VIP, "port": 80},
        "pool_members": {"id": "member", "admin_up": True, "pool": "pool", "address": DB, "port": 8080, "weight": 1, "status": "active"},
    }
    cloud.routers["r"]["balancer"] = "lb"
    cloud.other_lists |= {kind: [entry] for kind, entry in objects.items()}
    return objects


def test_tcp_to_the_vip_goes_to_a_member(cloud, balancer):
    outcome = cloud.send("web", routed(VIP))
    assert delivered(outcome, "db").flow == Flow(TCP, WEB, 40000, DB, 8080)
    assert StepKind.BALANCE in [step.kind for step in outcome.steps]


def test_the_reply_comes_from_the_vip(cloud, balancer):
    request = cloud.send("web", routed(VIP))
    reply = cloud.send("db", delivered(request, "db").reply(), request.state)
    assert delivered(reply, "web").flow == Flow(TCP, VIP, 80, WEB, 40000)
    assert StepKind.BALANCE in [step.kind for step in reply.steps]


def test_only_a_balanced_connection_bypasses_the_routers_chains(cloud, balancer):
    cloud.filter_in("r", rule("drop", source=WEB))
    cloud.filter_out("r", rule("drop", destination=WEB))
    request = cloud.send("web", routed(VIP))
    reply = delivered(request, "db").reply()
    assert receivers(cloud.send("db", reply, request.state)) == ["web"]
    # The chains do drop the same reply without the connection's state, and a request that goes directly to the member.
    assert dropping_rule(cloud.send("db", reply)) == "r-out/1"
    assert dropping_rule(cloud.send("web", routed(DB))) == "r-in/1"


@pytest.mark.parametrize(
    "packet", [routed(VIP, protocol=UDP), routed(VIP, destination_port=81), routed(OUTSIDE)], ids=["protocol", "port", "address"]
)
def test_another_protocol_port_or_address_is_routed(cloud, balancer, packet):
    assert delivered(cloud.send("web", packet), "uplink").flow == packet.flow


@pytest.mark.parametrize(
    ("kind", "fields"),
    [
        ("balancers", {"admin_up": False}),
        ("balancers", {"id": "other"}),
        ("vips", {"admin_up": False}),
        ("pools", {"balancer": "other"}),
    ],
)
def test_a_disabled_or_foreign_vip_is_an_ordinary_address(cloud, balancer, kind, fields):
    """The router then sends the packet along its default route. "other" is a load balancer that is not this router's."""
    balancer[kind] |= fields
    assert delivered(cloud.send("web", routed(VIP)), "uplink").destination == VIP


@pytest.mark.parametrize(
    ("kind", "fields"),
    [
        ("pools", {"admin_up": False}),
        ("pool_members", {"admin_up": False}),
        ("pool_members", {"weight": 0}),
        ("pool_members", {"weight": None}),
        ("pool_members", {"status": "inactive"}),
        ("pool_members", {"pool": "other"}),
    ],
)
def test_a_pool_without_a_member_that_is_up_drops(cloud, balancer, kind, fields):
    cloud.other_lists["pools"].append({"id": "other", "admin_up": True, "balancer": "lb"})
    balancer[kind] |= fields
    outcome = cloud.send("web", routed(VIP))
    assert (drop_reason(outcome), outcome.terminations[0].detail) == ("no pool member", "pool")


def test_each_member_is_an_outcome(cloud, balancer):
    cloud.other_lists["pool_members"].append(balancer["pool_members"] | {"id": "second", "address": WEB2})
    assert [(receivers(outcome), outcome.conditions) for outcome in cloud.outcomes("web", routed(VIP))] == [
        (["db"], (f"the load balancer picks {DB}",)),
        (["web2"], (f"the load balancer picks {WEB2}",)),
    ]


def test_a_router_whose_load_balancer_was_not_read_is_not_simulated(cloud):
    cloud.routers["r"]["balancer"] = "lb"
    assert "load balancers could not be read" in cloud.send("web", routed()).terminations[0].detail
