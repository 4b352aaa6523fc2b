# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""States of interfaces that no output shows by itself, in the form of settings."""

from __future__ import annotations

from .....module_utils._host.facts import HostFacts
from .....module_utils._host.underlay.links import Growth, Link
from .settings import Sections

SOURCE = "links"
SUBSYSTEMS = ("links", "addresses", "bonds")

_BUSY_PACKETS = 20  # between the samples; LACP and LLDP alone send fewer
_LOSSY_RATIO = 0.01
# In these modes a member may send without ever receiving.
_ONE_WAY_MODES = ("transmit load balancing", "adaptive load balancing")


def link_states(facts: HostFacts) -> Sections:
    """By interface: how a member of a bond carries its traffic, and the bridge that takes the frames from an interface's address."""
    links = facts["links"] or []
    kinds = {link["name"]: link["kind"] for link in links}
    with_address = _links_with_address(facts)
    one_way_bonds = {bond["name"] for bond in facts["bonds"] or () if bond["mode"] in _ONE_WAY_MODES}
    states: dict[str, dict[str, str]] = {link["name"]: {} for link in links}
    for name, kind in kinds.items():
        if kind in ("bond", "team"):
            states |= _member_states(name, links, may_only_send=name in one_way_bonds)
    for link in links:
        master = link["master"] or ""
        if kinds.get(master) in ("bridge", "openvswitch") and link["name"] in with_address:
            states[link["name"]]["an address and the master"] = master
    return states


def _member_states(bond: str, links: list[Link], may_only_send: bool) -> dict[str, dict[str, str]]:
    """{"traffic": state} by member with a carrier. Empty if none is normal or idle: the whole bond is at fault, and none can take over."""
    members = [link for link in links if link["master"] == bond and link["carrier"]]
    traffic = {member["name"]: _traffic(member["delta"], may_only_send) for member in members if member["delta"]}
    if {"normal", "idle"}.isdisjoint(traffic.values()):
        return {}
    return {name: {"traffic": state} for name, state in traffic.items()}


def _links_with_address(facts: HostFacts) -> set[str | None]:
    return {address["link"] for address in facts["addresses"] or () if address["family"] == "inet"}


def _traffic(growth: Growth, may_only_send: bool) -> str:
    """The state of a bond member from its counter deltas: "normal", "idle", or a phrase that follows the word "traffic" in a title.

    A member that sends little is idle unless its sends fail: a standby sends nothing, and may count what it receives as dropped.
    """
    sent = growth["tx_packets"] or 0
    unsent = (growth["tx_dropped"] or 0) + (growth["tx_errors"] or 0)
    if sent < _BUSY_PACKETS:
        return "that it cannot send" if unsent >= _BUSY_PACKETS else "idle"
    if (growth["error_ratio"] or 0) >= _LOSSY_RATIO:
        return "with errors"
    if growth["rx_packets"] == 0 and not may_only_send:
        return "outwards only"
    has_drops = (growth["rx_dropped"] or 0) + unsent >= _BUSY_PACKETS and (growth["drop_ratio"] or 0) >= _LOSSY_RATIO
    return "with drops" if has_drops else "normal"
