# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Simulate the rules of iptables and nftables (docs/internals/verdict.md#the-firewall-model). Start at packet_filter.PacketFilter."""
