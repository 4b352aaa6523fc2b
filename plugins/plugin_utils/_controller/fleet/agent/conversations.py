# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell which of the sampled conversations get replies (docs/internals/replies.md)."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Annotated

from msgspec import Struct
from msgspec.structs import replace

from ...network.packet import TCP, UDP, Packet
from ...topology.model import group_by
from ...topology.simulation import Disposition
from ..builders import fleet_fact, intermediate
from ..entry import Built, HostEntry
from ..hosts import Host
from ..index import Fleet
from .flows import MAX_FLOWS, FlowReplay, from_samples, sample_size

_NAT_BLOCK_PORTS = 64  # SNAT leases its ports to the agents in blocks of this size
_FLOWS_READ = 20_000  # by roles/overlay/files/sample_flows.py


class Conversation(Struct, frozen=True):
    """The flows from one port to one address and service that take the same path.

    replay     one of these flows
    sent       its first packet after NAT
    egress     the host that delivers it; empty if that is not in the inventory
    replies    the sampled flows in the other direction, on any host
    completed  the connections that got an answer to their SYN
    failed     those that are known to have got none
    """

    replay: FlowReplay
    sent: Packet
    egress: str
    replies: Sequence[FlowReplay]
    completed: int = 0
    failed: int = 0

    @property
    def host(self) -> str:
        return self.replay.host.name

    @property
    def port_id(self) -> str:
        return self.replay.flow.port_id

    @property
    def is_request(self) -> bool:
        return self.replay.flow.is_opening

    @property
    def is_unanswered(self) -> bool:
        return self.failed > 0 and not self.completed


class NewConnections(HostEntry, kw_only=True):
    completed: Annotated[int, "Sampled TCP connections that its VMs opened, and that got a reply (count)."]
    failed: Annotated[int, "Those that got none (count)."]


def has_whole_sample(fleet: Fleet, host: Host) -> bool:
    """Tell whether the host's sample lists all of its conversations."""
    sample = host.facts["flow_sample"]
    if not sample or not host.is_complete("flow_sample"):
        return False
    is_full = len(sample["flows"]) in (sample_size(len(fleet.hosts)), MAX_FLOWS)
    return not is_full and sample["installed"] <= _FLOWS_READ


def is_searched(fleet: Fleet, host: Host) -> bool:
    """Tell whether the host's sample would show the flows in question, because it is whole or was taken for them."""
    return has_whole_sample(fleet, host) or (host.is_collected_again and host.is_complete("flow_sample"))


def addresses_of(conversations: Iterable[Conversation]) -> list[str]:
    """Return the addresses by which another sample finds these conversations and their replies."""
    packets = (packet for conversation in conversations for packet in (conversation.replay.flow.received, conversation.sent))
    return list(dict.fromkeys(address for packet in packets for address in (packet.source, packet.destination)))


@intermediate("conversations")
def build_conversations(fleet: Fleet, replays: list[FlowReplay]) -> list[Conversation]:
    """Pair the forwarded TCP and UDP flows with those in the other direction."""
    flows = [replay for replay in replays if replay.flow.received.protocol in (TCP, UDP)]
    by_ends = group_by(flows, lambda replay: _ends(replay.flow.received))
    agents_in_nsdb = {binding.host for binding in fleet.bindings if not fleet.is_dead(binding.host_id)}
    sees_all_flows = "" not in agents_in_nsdb and all(has_whole_sample(fleet, host) for host in fleet.agents)
    conversations = []
    for replay in flows:
        sent, agent = replay.flow.sent, replay.revalidator
        # The agent itself diverts BGP and metadata, which say nothing about connections through the topology.
        if sent is None or (replay.flow.is_opening and replay.outcome.disposition is not Disposition.DELIVERED):
            continue
        egress_id = agent.host_id if replay.flow.output in agent.interfaces else agent.tunnel_hosts.get(replay.flow.output, "")
        opposite = by_ends.get(_ends(sent.reply()), [])
        replies = [other for other in opposite if _is_reply(other, replay, sent)]
        conversation = Conversation(replay, sent, fleet.member(egress_id), replies)
        conversations.append(_with_results(conversation, has_no_reply=sees_all_flows and not opposite))
    return conversations


def _ends(packet: Packet) -> tuple[int, str, str]:
    return packet.protocol, packet.source, packet.destination


def _is_reply(candidate: FlowReplay, request: FlowReplay, sent: Packet) -> bool:
    """Tell whether a flow answers the request's conversation. Two hosts rarely sample the same connection of it."""
    packet = candidate.flow.received
    if candidate.flow.is_opening or packet.source_port != sent.destination_port:
        return False
    shares_its_address = sent.source_port != request.flow.received.source_port
    return not shares_its_address or packet.destination_port // _NAT_BLOCK_PORTS == sent.source_port // _NAT_BLOCK_PORTS


def _with_results(conversation: Conversation, has_no_reply: bool) -> Conversation:
    """Add the results of the handshakes. Older records lack them, and show only whether the one sampled connection has a reply."""
    if handshakes := conversation.replay.handshakes:
        return replace(conversation, completed=handshakes["completed"], failed=handshakes["failed"])
    if not conversation.is_request:
        return conversation
    answered_ports = {reply.flow.received.destination_port for reply in conversation.replies if reply.flow.sent}
    return replace(conversation, completed=int(conversation.sent.source_port in answered_ports), failed=int(has_no_reply))


@fleet_fact("new_connections")
def build_new_connections(fleet: Fleet, conversations: list[Conversation]) -> Built[Iterable[NewConnections] | None]:
    """What became of the connections that each host's VMs opened. Those within a host need no flow state, and count only without peers."""

    def counts(conversation: Conversation) -> bool:
        is_representative = conversation.egress != conversation.host or len(fleet.topology.hosts) == 1
        return conversation.is_request and is_representative and not fleet.topology.port(conversation.port_id).is_uplink

    by_host = group_by(filter(counts, conversations), lambda conversation: conversation.host)
    entries = [
        NewConnections(host=host, completed=sum(request.completed for request in own), failed=sum(request.failed for request in own))
        for host, own in by_host.items()
    ]
    return from_samples(fleet, entries)
