# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The ways in which the agents of MidoNet's two generations treat the same topology differently (docs/reference/topology.md)."""

from __future__ import annotations

from msgspec import Struct


class AgentBehaviour(Struct, frozen=True):
    """What both the simulator and the symbolic engine must know about the release that runs.

    Attributes:
        port_filters_see_ports: Whether the rules in a port's chains see the packet's input and output port. If not, a condition on
            them never matches, and its inversion always does (MidoNet's Condition.matches).
        dhcp_needs_gateway: Whether a DHCP subnet is served only if it has a gateway and a server address (Subnet.isReplyReady).
        max_nested_jumps: The most jumps that can lead to a chain; a further one loses the packet (Chain.apply). None means any number.
        portless_nat_is_static: Whether NAT to a range without ports always takes the first address (NatRule.NatRuleFactory).
        routers_read_bridge_tables: Whether a router needs no ARP for an address in a bridge's ARP table (Router.getPeerMac).
        bridges_answer_for_routers: Whether a bridge answers ARP for a linked router, rather than passing it on (Bridge.handleArpRequest).
    """

    port_filters_see_ports: bool
    dhcp_needs_gateway: bool
    max_nested_jumps: int | None
    portless_nat_is_static: bool
    routers_read_bridge_tables: bool
    bridges_answer_for_routers: bool


UP_TO_2015 = AgentBehaviour(
    port_filters_see_ports=False,
    dhcp_needs_gateway=True,
    max_nested_jumps=10,
    portless_nat_is_static=False,
    routers_read_bridge_tables=False,
    bridges_answer_for_routers=False,
)
SINCE_5 = AgentBehaviour(
    port_filters_see_ports=True,
    dhcp_needs_gateway=False,
    max_nested_jumps=None,
    portless_nat_is_static=True,
    routers_read_bridge_tables=True,
    bridges_answer_for_routers=True,
)
