# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Virtual bridges. Source: Bridge."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import (
    ARP,
    ARP_REPLY,
    ARP_REQUEST,
    BROADCAST_MAC,
    Packet,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation import (
    Disposition,
    StepKind,
)

from tests.support.clouds.small_cloud import (
    DB,
    FRONT_GATEWAY,
    MAC,
    WEB,
    WEB2,
    arp,
    delivered,
    drop_reason,
    dropping_rule,
    receivers,
    routed,
    rule,
    switched,
    why_not_simulated,
)

MULTICAST_MAC = "01:00:5e:00:00:12"


def test_a_frame_for_a_known_mac_is_not_flooded(cloud):
    cloud.add_port("third", "front", host_id="compute2", interface="tap3")
    assert receivers(cloud.send("web", switched())) == ["web2"]


@pytest.mark.parametrize("mac", [MAC["unknown"], BROADCAST_MAC, MULTICAST_MAC])
def test_a_flood_reaches_all_other_bound_ports_and_no_router(cloud, mac):
    cloud.add_port("third", "front", host_id="compute2", interface="tap3")
    cloud.add_port("unbound", "front")
    outcome = cloud.send("web", switched(destination_mac=mac))
    assert [termination.port for termination in outcome.terminations] == receivers(outcome) == ["third", "web2"]
    assert StepKind.FLOOD in [step.kind for step in outcome.steps]


def test_multicast_is_flooded_without_the_mac_table(cloud):
    cloud.unread.add("front.mac_table")
    assert receivers(cloud.send("web", switched(destination_mac=MULTICAST_MAC))) == ["web2"]


def test_each_copy_of_a_flood_passes_its_own_ports_chain(cloud):
    """The chain of web2 rewrites its copy and drops it. The copy for web3 keeps its destination."""
    cloud.add_port("web3", "front", host_id="compute2", interface="tap3")
    cloud.filter_out("web2", rule("dnat", targets=[DB], target_ports=[[0, 0]], action="continue"), rule("drop"))
    outcome = cloud.send("web", switched(destination_mac=BROADCAST_MAC))
    assert [termination.disposition for termination in outcome.terminations] == [Disposition.DROPPED, Disposition.DELIVERED]
    assert (outcome.disposition, delivered(outcome, "web3").destination) == (Disposition.DELIVERED, WEB2)


def test_a_flood_without_another_port_is_dropped(cloud):
    """The VM db is the only one on its network."""
    assert drop_reason(cloud.send("db", switched(source_mac=MAC["db"], destination_mac=BROADCAST_MAC))) == "no other port"


def test_a_flood_between_linked_bridges_is_not_simulated(cloud):
    cloud.add_port("to-back", "front")
    cloud.add_port("to-front", "back")
    cloud.link("to-back", "to-front")
    assert "linked bridges" in why_not_simulated(cloud.send("web", switched(destination_mac=BROADCAST_MAC)))


def test_a_multicast_source_is_dropped(cloud):
    assert drop_reason(cloud.send("web", switched(source_mac=MULTICAST_MAC))) == "multicast source"


def test_a_disabled_bridge_drops_silently(cloud):
    cloud.bridges["front"]["admin_up"] = False
    outcome = cloud.send("web", switched())
    assert (drop_reason(outcome), outcome.answer) == ("bridge down", None)


def test_a_frame_is_not_sent_back_to_its_own_port(cloud):
    assert drop_reason(cloud.send("web", switched(source_mac=MAC["unknown"], destination_mac=MAC["web"]))) == "same port"


def test_a_learned_mac_replaces_the_tables_entry(cloud):
    """Port third sends a frame with the MAC address of web2 as its source."""
    cloud.add_port("third", "front", host_id="compute2", interface="tap3")
    moved = cloud.send("third", switched().reply())
    assert receivers(cloud.send("web", switched(), moved.state)) == ["third"]


def test_the_source_mac_is_learned_even_if_the_inbound_chain_drops(cloud):
    cloud.filter_in("front", rule("drop"))
    assert cloud.send("web", switched()).state.learned_macs == {("front", MAC["web"]): "web"}


def test_a_routers_mac_cannot_be_taken_over(cloud):
    spoofed = cloud.send("web2", switched(source_mac=MAC["r-front"], destination_mac=MAC["web"]))
    assert receivers(cloud.send("web", routed(), spoofed.state)) == ["db"]


def test_only_the_outbound_chain_knows_the_out_port(cloud):
    cloud.filter_in("front", rule("drop", out_ports=["web2"]))
    cloud.filter_out("front", rule("drop", out_ports=["web2"]))
    outcome = cloud.send("web", switched())
    assert (dropping_rule(outcome), outcome.terminations[0].port) == ("front-out/1", None)


def test_reject_on_a_bridge_is_a_plain_drop(cloud):
    cloud.filter_in("front", rule("reject"))
    outcome = cloud.send("web", switched())
    assert (dropping_rule(outcome), outcome.answer) == ("front-in/1", None)


def test_a_tagged_frame_skips_both_chains(cloud):
    cloud.filter_in("front", rule("drop"))
    cloud.filter_out("front", rule("drop"))
    assert receivers(cloud.send("web", switched(vlan=7))) == ["web2"]


def test_without_the_mac_table_neutrons_port_is_assumed(cloud):
    cloud.unread.add("front.mac_table")
    cloud.add_neutron_port("web", WEB)
    cloud.add_neutron_port("web2", WEB2)
    outcome = cloud.send("web", switched())
    assert (receivers(outcome), outcome.conditions) == (["web2"], (f"the network's MAC table has {MAC['web2']} on its own port",))


def test_without_the_mac_table_or_neutron_nothing_is_assumed(cloud):
    cloud.unread.add("front.mac_table")
    assert "MAC table" in why_not_simulated(cloud.send("web", switched()))


@pytest.mark.parametrize(("address", "owner"), [(WEB2, "web2"), (FRONT_GATEWAY, "r-front")])
def test_the_bridge_answers_arp_for_its_table_and_for_routers(cloud, address, owner):
    outcome = cloud.send("web", arp(address))
    assert (outcome.disposition, outcome.terminations[0].device) == (Disposition.ANSWERED, "front")
    assert delivered(outcome.answer, "web") == Packet(MAC[owner], MAC["web"], address, WEB, ARP_REPLY, ether_type=ARP)


def test_the_bridge_answers_arp_for_a_disabled_router(cloud):
    cloud.routers["r"]["admin_up"] = False
    assert delivered(cloud.send("web", arp(FRONT_GATEWAY)).answer, "web").source_mac == MAC["r-front"]


@pytest.mark.parametrize(
    "request_", [arp("10.0.1.99"), arp(WEB2, vlan=7), arp(WEB2, destination_mac=MAC["web2"])], ids=["unknown", "tagged", "unicast"]
)
def test_other_arp_requests_go_to_the_vms(cloud, request_):
    outcome = cloud.send("web", request_)
    assert (receivers(outcome), outcome.answer, outcome.state.learned_arp) == (["web2"], None, {})


def test_a_broadcast_arp_reply_for_a_router_goes_only_to_it(cloud):
    assert [termination.device for termination in cloud.send("web", arp(FRONT_GATEWAY, protocol=ARP_REPLY)).terminations] == ["r"]


@pytest.mark.parametrize(("opcode", "owner"), [(ARP_REPLY, "web"), (ARP_REQUEST, "web2")], ids=["reply", "request"])
def test_only_a_gratuitous_reply_replaces_a_known_address(cloud, opcode, owner):
    """The VM web claims the address of web2, and then asks the bridge who has it."""
    announced = cloud.send("web", arp(WEB2, source=WEB2, protocol=opcode))
    answer = cloud.send("web", arp(WEB2), announced.state).answer
    assert delivered(answer, "web").source_mac == MAC[owner]
