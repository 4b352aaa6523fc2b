# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The IPsec policies that apply to a host's tunnel packets."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Annotated

from .....module_utils._host.underlay.ipsec import Policy
from ...network import ip
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..overlay.tunnels import Endpoint
from .packet_matches import FirstPacket
from .required_traffic import tunnel_packet


class TunnelPolicies(HostEntry, kw_only=True):
    blocked: Annotated[list[str] | None, "Peers to or from which a policy blocks tunnel packets."] = None
    one_sided: Annotated[list[str] | None, "Peers whose tunnel packets this host protects by IPsec, while they have no such policy."] = None


@fleet_fact("tunnel_policies")
def build_tunnel_policies(
    fleet: Fleet, endpoint_by_host: Mapping[str, Endpoint], probed_peers: Mapping[str, list[str]]
) -> Built[Iterable[TunnelPolicies]]:
    """For each agent host that was asked for its IPsec policies, what they do to tunnels."""
    collected = [host for host in fleet.agents if host.state("ipsec") != "not_applicable"]
    policies = [_policies_of(fleet, host, probed_peers.get(host.name, []), endpoint_by_host) for host in collected]
    return policies, about(evidence=["underlay.ipsec"])


def _policies_of(fleet: Fleet, host: Host, peer_names: list[str], endpoints: Mapping[str, Endpoint]) -> TunnelPolicies:
    if host.state("ipsec") != "known":
        return TunnelPolicies(host=host.name, reason=host.why("ipsec"))
    peers = [fleet.by_name[name] for name in peer_names] if host.facts["ipsec"] else []
    blocked = []
    one_sided = []
    for peer in peers:
        own_actions = _actions(host, peer, endpoints)
        if "block" in own_actions:
            blocked.append(peer.name)
        elif "protect" in own_actions and peer.state("ipsec") == "known" and "protect" not in _actions(peer, host, endpoints):
            one_sided.append(peer.name)
    return TunnelPolicies(host=host.name, blocked=blocked, one_sided=one_sided)


def _actions(sender: Host, receiver: Host, endpoints: Mapping[str, Endpoint]) -> set[str]:
    """The sender's IPsec actions (protect, block, bypass) on its tunnel packets to the receiver, and on the replies."""
    own = endpoints[sender.name]
    sent = tunnel_packet(sender, own.zone_type, str(own.address), str(endpoints[receiver.name].address))
    policies = sender.facts["ipsec"] or []
    return {_action(policies, "out", sent), _action(policies, "in", sent.reversed())}


def _action(policies: list[Policy], direction: str, packet: FirstPacket) -> str:
    selecting = [policy for policy in policies if policy["direction"] == direction and _selects(policy, packet)]
    if not selecting:
        return "bypass"
    return min(selecting, key=lambda policy: policy["priority"])["action"]


def _selects(policy: Policy, packet: FirstPacket) -> bool:
    if policy["narrowed"] or policy["protocol"] not in (None, packet.protocol) or policy["port"] not in (None, packet.port):
        return False
    return bool(ip.is_in_range(packet.source, policy["source"]) and ip.is_in_range(packet.destination, policy["destination"]))
