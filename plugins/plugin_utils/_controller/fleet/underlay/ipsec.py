# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the IPsec policies that block tunnel packets, or that only one end of a tunnel has."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Annotated

from .....module_utils._host.underlay.ipsec import Policy
from ...linux.netfilter.matches import FirstPacket
from ...network import ip
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..overlay.tunnels import Endpoint
from .required_traffic import tunnel_packet


class TunnelPolicies(HostEntry, kw_only=True):
    """The peers whose tunnels a host's IPsec policies break."""

    blocked: Annotated[list[str] | None, "Peers to or from which a policy blocks tunnel packets."] = None
    one_sided: Annotated[list[str] | None, "Peers whose tunnel packets this host protects by IPsec, while they have no such policy."] = None


@fleet_fact("tunnel_policies")
def build_tunnel_policies(
    fleet: Fleet, endpoint_by_host: Mapping[str, Endpoint], probed_peers: Mapping[str, list[str]]
) -> Built[Iterable[TunnelPolicies]]:
    """List the tunnels that IPsec policies block or protect at only one end, for each agent host where policies are collected."""
    collected = [host for host in fleet.agents if host.collection_state("ipsec") != "not_applicable"]
    policies = [_policies_entry(fleet, host, probed_peers.get(host.name, []), endpoint_by_host) for host in collected]
    return policies, about(evidence=["underlay.ipsec"])


def _policies_entry(fleet: Fleet, host: Host, peer_names: list[str], endpoints: Mapping[str, Endpoint]) -> TunnelPolicies:
    """Find the peers whose tunnel packets the host's IPsec policies block, or protect although the peer's policies do not."""
    if host.collection_state("ipsec") != "known":
        return TunnelPolicies(host=host.name, reason=host.why_missing("ipsec"))
    peers = [fleet.by_name[name] for name in peer_names] if host.facts["ipsec"] else []
    blocked = []
    one_sided = []
    for peer in peers:
        host_actions = _tunnel_actions(host, peer, endpoints)
        if "block" in host_actions:
            blocked.append(peer.name)
        elif (
            "protect" in host_actions
            and peer.collection_state("ipsec") == "known"
            and "protect" not in _tunnel_actions(peer, host, endpoints)
        ):
            one_sided.append(peer.name)
    return TunnelPolicies(host=host.name, blocked=blocked, one_sided=one_sided)


def _tunnel_actions(sender: Host, receiver: Host, endpoints: Mapping[str, Endpoint]) -> set[str]:
    """Return the sender's IPsec actions ("protect", "block" or "bypass") for tunnel packets to and from the receiver."""
    endpoint = endpoints[sender.name]
    packet = tunnel_packet(sender, endpoint.zone_type, str(endpoint.address), str(endpoints[receiver.name].address))
    policies = sender.facts["ipsec"] or []
    return {_policy_action(policies, "out", packet), _policy_action(policies, "in", packet.reversed())}


def _policy_action(policies: list[Policy], direction: str, packet: FirstPacket) -> str:
    """Return the action of the matching IPsec policy with the lowest priority number, or "bypass" if none matches the packet.

    Args:
        direction: "in" or "out".
    """
    matching = [policy for policy in policies if policy["direction"] == direction and _selects(policy, packet)]
    if not matching:
        return "bypass"
    return min(matching, key=lambda policy: policy["priority"])["action"]


def _selects(policy: Policy, packet: FirstPacket) -> bool:
    """Return whether an IPsec policy's selector matches a packet.

    A "narrowed" policy also selects by something that is not modelled, such as a mark or a source port, and is taken not to match.
    """
    if policy["narrowed"]:
        return False
    if policy["protocol"] not in (None, packet.protocol) or policy["port"] not in (None, packet.port):
        return False
    return bool(ip.is_in_range(packet.source, policy["source"]) and ip.is_in_range(packet.destination, policy["destination"]))
