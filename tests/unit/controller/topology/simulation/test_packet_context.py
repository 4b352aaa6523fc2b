# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choices, ICMP errors and the loading of devices. Source: Icmp.IPv4Icmp, and the recorded cases chain-deleted/1 to 3."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import (
    BROADCAST_MAC,
    ICMP,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation import (
    Assumptions,
    Disposition,
    State,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation.packet_context import (
    Choices,
    PacketContext,
)

from tests.support.clouds.small_cloud import (
    MAC,
    PROHIBITED,
    UPLINK,
    WEB,
    arp,
    drop_reason,
    icmp_error,
    incoming,
    receivers,
    routed,
    rule,
    switched,
    why_not_simulated,
)

STARTED_LATER = "the agent started after the chain was deleted"
STARTED_EARLIER = "the agent has run since before the chain was deleted"


def new_context(cloud, given=()):
    """Start the simulation of a packet. `given` has the index of the option that it takes at each choice."""
    return PacketContext(cloud.topology(), Assumptions(), Choices(given), State(), switched())


def test_replaying_the_alternatives_visits_every_combination_of_choices_once():
    """The simulated path picks one of three options, and then one of two unless the first pick was option 1."""
    pending, visited = [[]], []
    while pending:
        choices = Choices(pending.pop())
        first = choices.pick(3)
        visited.append((first,) if first == 1 else (first, choices.pick(2)))
        pending += choices.alternatives()
    assert sorted(visited) == [(0, 0), (0, 1), (1,), (2, 0), (2, 1)]


def test_choosing_from_a_single_option_adds_no_assumption(cloud):
    context = new_context(cloud)
    assert context.choose(["only"], str) == "only"
    assert context.assumed_clauses == []


@pytest.mark.parametrize(("option", "is_up", "assumption"), [(0, True, "it is up"), (1, False, "it is down")])
def test_a_choice_holds_for_the_rest_of_the_simulation(cloud, option, is_up, assumption):
    context = new_context(cloud, given=[option])
    first_answer = context.branch_on("it is up", "it is down")
    second_answer = context.branch_on("it is up", "it is down")
    assert first_answer == second_answer == is_up
    assert context.assumed_clauses == [assumption]
    assert context.choices.alternatives() == []


def test_a_repeated_assumption_is_listed_once(cloud):
    context = new_context(cloud)
    context.assume("this")
    context.assume("this")
    assert context.assumed_clauses == ["this"]


@pytest.mark.parametrize(
    "packet",
    [
        incoming(WEB, protocol=ICMP, source_port=3, destination_port=1),
        incoming(WEB, fragment="later"),
        incoming(WEB, destination_mac=BROADCAST_MAC),
        incoming("224.0.0.5"),
        incoming("203.0.113.255"),
        incoming("255.255.255.255"),
        incoming(WEB, source="255.255.255.255"),
        arp(UPLINK, destination_mac=MAC["uplink"]),
    ],
    ids=["error", "later fragment", "broadcast frame", "multicast", "subnet broadcast", "broadcast", "broadcast source", "arp"],
)
def test_some_packets_never_get_an_icmp_error(cloud, packet):
    cloud.routers["r"]["admin_up"] = False
    assert icmp_error(cloud.send("uplink", incoming(WEB)), "uplink") == PROHIBITED, "an ordinary packet does get one"
    assert icmp_error(cloud.send("uplink", packet), "uplink") is None


def test_a_port_without_an_address_sends_no_icmp_error(cloud):
    cloud.routers["r"]["admin_up"] = False
    cloud.ports["uplink"]["address"] = None
    assert cloud.send("uplink", incoming(WEB)).answer is None


@pytest.mark.parametrize(("network", "packet"), [("front", switched()), ("back", routed())], ids=["sender's network", "receiver's network"])
def test_a_deleted_chain_stops_the_whole_network_on_an_agent_that_starts_later(cloud, network, packet):
    cloud.add_port("third", network, host_id="compute2", interface="tap3")
    cloud.filter_in("third", rule("jump", jump_chain="deleted"))
    later, earlier = cloud.outcomes("web", packet)
    assert (later.conditions, drop_reason(later)) == ((STARTED_LATER,), "missing chain")
    assert (later.terminations[0].device, later.terminations[0].detail) == (network, "deleted")
    assert "back" not in [step.device for step in later.steps]
    assert (earlier.conditions, earlier.disposition) == ((STARTED_EARLIER,), Disposition.DELIVERED)


def test_a_deleted_chain_spares_other_networks(cloud):
    """The packet goes from web to web2, and never enters the network of db."""
    cloud.filter_in("db", rule("jump", jump_chain="deleted"))
    assert receivers(cloud.send("web", switched())) == ["web2"]


def test_the_copy_of_a_deleted_chain_in_a_running_agent_is_unknown(cloud):
    cloud.filter_in("web", rule("jump", jump_chain="deleted"))
    _later, earlier = cloud.outcomes("web", switched())
    assert "chain deleted was deleted" in why_not_simulated(earlier)
