"""The command that lets blocked traffic pass is for the chain that blocks it, and opens no more than it must."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.firewall import accept_command
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.packet_matches import FirstPacket

VXLAN = FirstPacket("udp", 6677)
RACKS = ["10.0.2.0/24", "10.0.1.0/24"]


@pytest.mark.parametrize(
    ("chain", "packet", "networks", "command"),
    [
        ("raw PREROUTING", VXLAN, RACKS, "iptables -t raw -I PREROUTING -s 10.0.1.0/24,10.0.2.0/24 -p udp --dport 6677 -j ACCEPT"),
        ("inet site in", FirstPacket("gre"), RACKS[:1], "nft 'insert rule inet site in ip saddr { 10.0.2.0/24 } ip protocol gre accept'"),
        ("INPUT", VXLAN, [], None),
        ("INPUT", VXLAN, [f"10.0.{rack}.0/24" for rack in range(7)], None),
        ("inet firewalld filter_INPUT", VXLAN, RACKS, None),
        ("x;reboot", VXLAN, RACKS, None),
        ("", VXLAN, RACKS, None),
    ],
)
def test_accept_command(chain: str, packet: FirstPacket, networks: list[str], command: str | None) -> None:
    assert accept_command(chain, packet, networks) == command
