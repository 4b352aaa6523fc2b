# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide whether a VM or a router can resolve a next hop, for both the simulator and the symbolic engine.

ARP passes the same chains as any frame, and never counts as return flow. Both engines look at it last, so that it is blamed only for
connections that would otherwise work. Entries that a router has learned do not help for long, and are not counted on.
"""

from __future__ import annotations

from functools import cache

from ...network.ip import contains, is_in_network
from ...network.packet import ARP, ARP_REQUEST, BROADCAST_MAC, IPV4, REMOTE_MAC, Packet
from ...texts.shell import advice
from ..explain import drops, names
from ..explain.drops import DropExplanation
from ..explain.names import NamedObject
from ..explain.remedies import midonet_cli
from ..model import Bridge, Port, RouterArpEntry, Rule, Topology
from ..simulation import Assumptions, Disposition, SimulatedPath, simulate
from ..simulation.bridge import arp_listeners, claimed_addresses, fixed_addresses
from ..simulation.simulator import simulate_arp_request

_NO_METADATA = Assumptions(agent_metadata=False)


class AddressResolution:
    """The ARP exchanges of one topology, each simulated once. The methods may raise NotSimulated or MalformedAddress.

    Attributes:
        may_fail: A cached test of whether any of a port's requests can fail. It is false for the ports of a sound Neutron cloud.
        failure: A cached function of (port, own address, own MAC address, next hop) that explains why the request fails, or returns None.
            The port is a VM's bridge port or a router's port.
        lost_packet: A cached function of the same arguments that returns the request or reply that a rule drops, or None.
    """

    def __init__(self, topology: Topology) -> None:
        self._topology = topology
        self.may_fail = cache(self._may_fail)
        self.failure = cache(self._failure)
        self.lost_packet = cache(self._lost_packet)
        self.has_filters = cache(self._has_filters)
        self.wrong_entries = cache(self._wrong_entries)
        self._claims = cache(self._list_claims)

    def _may_fail(self, port: Port) -> bool:
        bridge = _bridge_of(port)
        if bridge is None:
            return port.is_bound and any(map(self._may_drop_arp, self._topology.rules_reached(port.filters)))
        return self.has_filters(bridge) or bool(self.wrong_entries(port))

    def _has_filters(self, bridge: Bridge) -> bool:
        """Return whether a rule on a bridge, its ports or its routers' ports might drop ARP.

        The inbound chains of Neutron's ports do not count. They guard against spoofing, and each VM's own requests test them.
        """
        chains: list[str | None] = [*bridge.filters, *(chain for port in bridge.router_ports.known for chain in port.filters)]
        for port in bridge.ports.known:
            chains += [port.out_filter] if port.id in self._topology.neutron.ports else port.filters
        return any(map(self._may_drop_arp, self._topology.rules_reached(chains)))

    @staticmethod
    def _may_drop_arp(rule: Rule) -> bool:
        condition = rule.condition
        is_for_all_but_arp = (condition.ether_type, condition.inverted) == (ARP, ["ether_type"])
        is_for_ipv4 = condition.ether_type == IPV4 and not condition.inverted
        return rule.type in ("drop", "reject") and not is_for_all_but_arp and not is_for_ipv4

    def _failure(self, port: Port, address: str, mac: str, next_hop: str) -> DropExplanation | None:
        if not self.may_fail(port) or self._needs_no_request(port, next_hop):
            return None
        if next_hop in self.wrong_entries(port):
            return self.explain_wrong_entry(port, self.wrong_entries(port)[next_hop])
        lost = self.lost_packet(port, address, mac, next_hop)
        return self._explain(port, next_hop, lost) if lost else None

    def _needs_no_request(self, port: Port, next_hop: str) -> bool:
        """Return whether a router takes the next hop's MAC address from the bridge."""
        bridge = _bridge_of(port)
        if port.kind != "router" or bridge is None or not self._topology.agents.routers_read_bridge_tables:
            return False
        return bool(bridge.router_port_with(next_hop) or bridge.mac_of_address(next_hop))

    def _lost_packet(self, port: Port, address: str, mac: str, next_hop: str) -> SimulatedPath | None:
        """Simulate a request and its reply, and return the one that a rule drops. Whatever else loses them also loses IP packets."""
        bridge = _bridge_of(port)
        if bridge is not None and not self.has_filters(bridge):
            return None
        request = Packet(mac, BROADCAST_MAC, address, next_hop, ARP_REQUEST, ether_type=ARP)
        owner, owner_mac = self._owner_of(bridge, next_hop, port) if bridge else (port, REMOTE_MAC)
        asked = simulate_arp_request(self._topology, port, request, Assumptions(agent_metadata=False, followed_copy=owner))
        if asked.disposition is Disposition.ANSWERED:
            return _if_filtered(asked.answer)
        if owner is None or asked.disposition is not Disposition.DELIVERED:
            return _if_filtered(asked)
        return _if_filtered(simulate(self._topology, owner.id, request.arp_reply(owner_mac), asked.state, _NO_METADATA)[0])

    def _owner_of(self, bridge: Bridge, address: str, requester: Port) -> tuple[Port | None, str]:
        """Return the port and MAC address of the VM that answers for an address, preferring one that has it as a fixed IP."""
        claims = [(port, mac) for port, prefix, mac in self._claims(bridge) if port is not requester and contains(prefix, address)]
        return min(claims, key=lambda claim: address not in fixed_addresses(self._topology, claim[0].id), default=(None, ""))

    def _list_claims(self, bridge: Bridge) -> list[tuple[Port, str, str]]:
        return [(port, prefix, mac) for port in arp_listeners(bridge) for prefix, mac in claimed_addresses(self._topology, port)]

    def _explain(self, port: Port, next_hop: str, lost: SimulatedPath) -> DropExplanation:
        termination = lost.terminations[0]
        drop = drops.explain(self._topology, termination, lost.steps)
        requester = names.device(self._topology, port.device_id) if port.kind == "router" else names.port(self._topology, port.id)
        packet = "request" if termination.packet.protocol == ARP_REQUEST else "reply"
        text = f"{requester} cannot resolve {next_hop}, because the ARP {packet} is lost: {drop.text}"
        is_own_rule = drop.subject.kind == "rule"
        fix = _advise_accepting_arp(termination.rule) if is_own_rule and termination.rule else drop.fix
        return DropExplanation(drop.subject, text, fix, drop.is_fault, drop.nodes)

    def _wrong_entries(self, port: Port) -> dict[str, RouterArpEntry]:
        """Return the entries that a router relies on behind its port, but that have another MAC address than the owner, by address."""
        bridge = _bridge_of(port)
        if port.kind != "router" or bridge is None:
            return {}
        table = self._topology.routers.resolve(port.device_id).arp_table.known
        trusted = (entry for entry in table if entry.is_trusted and is_in_network(port.network, entry.address))
        used = (entry for entry in trusted if not self._needs_no_request(port, entry.address))
        return {entry.address: entry for entry in used if self._contradicts_owner(bridge, entry)}

    def _contradicts_owner(self, bridge: Bridge, entry: RouterArpEntry) -> bool:
        if router_port := bridge.router_port_with(entry.address):
            return router_port.mac != entry.mac
        claimants = [(claimant, mac) for claimant, prefix, mac in self._claims(bridge) if contains(prefix, entry.address)]
        # A VM may hold the address under a further MAC address, as with VRRP. The bridge has then learned that on its port.
        is_right = any(mac == entry.mac or bridge.port_of_mac(entry.mac) == claimant.id for claimant, mac in claimants)
        return bool(claimants) and not is_right

    def explain_wrong_entry(self, port: Port, entry: RouterArpEntry) -> DropExplanation:
        """Explain that a router sends to an outdated MAC address."""
        router = names.device(self._topology, port.device_id)
        bridge = _bridge_of(port)
        other_port = bridge.router_port_with(entry.address) if bridge else None
        owner = names.device(self._topology, other_port.device_id) if other_port else "the VM with that address"
        text = f"the ARP table of {router} has {entry.address} at {entry.mac}, which is not the MAC address of {owner}"
        fix = f"Have the VM with {entry.address} send a gratuitous ARP reply, or wait until the router asks again."
        if other_port:
            fix = "Wait until the router asks again: the agents' setting arptable.arp_stale says when."
        return DropExplanation(NamedObject("ARP entry", f"{router.id} {entry.address}", entry.address), text, fix, is_fault=True)


def _advise_accepting_arp(dropping: Rule) -> str:
    words = f"add rule pos {dropping.position} ethertype {ARP} type accept".split()
    command = midonet_cli(("chain", dropping.chain_id, *words))
    return advice(t"ARP is never return flow, so accept it in front of that rule: `{command}` on an API host.")


def _bridge_of(port: Port) -> Bridge | None:
    """Return the bridge on which a VM's or a router's port sends its ARP requests, if any."""
    device = port.peer.device if port.kind == "router" and port.peer else port.device
    return device if isinstance(device, Bridge) else None


def _if_filtered(outcome: SimulatedPath | None) -> SimulatedPath | None:
    """Return the outcome if it is that of a single packet that a rule drops."""
    is_filtered = outcome is not None and len(outcome.terminations) == 1 and outcome.terminations[0].rule is not None
    return outcome if is_filtered else None
