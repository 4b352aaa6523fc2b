# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Match sampled datapath flows with their replies, to show which connections work (docs/internals/verdict.md#replies)."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from math import ceil
from typing import Annotated

from msgspec import Struct
from msgspec.structs import replace

from ...grouping import group_by
from ...network.packet import TCP, UDP, Packet
from ...topology.simulation import Disposition
from ..builders import fleet_fact, intermediate
from ..entry import Built, HostEntry
from ..hosts import Host
from ..index import Fleet
from .flows import MAX_FLOWS, FlowReplay, sample_size, with_sample_provenance

_NAT_BLOCK_PORTS = 64  # SNAT leases its ports to the agents in blocks of this size
_MAX_FLOWS_READ = 20_000  # the most flows that roles/overlay/files/sample_flows.py reads


EvidenceAge = Annotated[int | None, "How long before the run the completed ones last carried a packet, in seconds; 0 if during the run."]


class Conversation(Struct, frozen=True):
    """The flows from one virtual port to one address and service that take the same path.

    Attributes:
        replay: A representative flow, with the result of simulating it.
        sent: That flow's first packet, after NAT.
        egress_host: The inventory name of the host that delivers the packet; empty if that host is not in the inventory.
        replies: The sampled flows in the opposite direction, on any host.
        completed: The number of connections whose SYN was answered.
        failed: The number of connections whose SYN is known to be unanswered.
    """

    replay: FlowReplay
    sent: Packet
    egress_host: str
    replies: Sequence[FlowReplay]
    completed: int = 0
    failed: int = 0

    @property
    def host(self) -> str:
        """The inventory name of the host on which the flows were sampled."""
        return self.replay.host.name

    @property
    def port_id(self) -> str:
        """The UUID of the virtual port at which the packets enter."""
        return self.replay.flow.port_id

    @property
    def is_request(self) -> bool:
        """Whether the sender is known to have opened the connections."""
        return self.replay.flow.is_opening

    @property
    def is_unanswered(self) -> bool:
        """Whether at least one connection failed and none was completed."""
        return self.failed > 0 and not self.completed


class NewConnections(HostEntry, kw_only=True):
    """The results of the TCP connections that one host's VMs opened."""

    completed: Annotated[int, "Sampled TCP connections that its VMs opened, and that got a reply (count)."]
    failed: Annotated[int, "Those that got none (count)."]
    evidence_age_s: EvidenceAge = None


def has_whole_sample(fleet: Fleet, host: Host) -> bool:
    """Return whether the host's flow sample covers all its conversations, because it hit no size limit and was not truncated."""
    sample = host.facts["flow_sample"]
    if not sample or not host.is_complete("flow_sample"):
        return False
    reached_limit = len(sample["flows"]) in (sample_size(len(fleet.hosts)), MAX_FLOWS)
    return not reached_limit and sample["installed"] <= _MAX_FLOWS_READ


def has_conclusive_sample(fleet: Fleet, host: Host) -> bool:
    """Return whether the host's flow sample would contain the flows under investigation if they existed.

    It would if it covers all conversations, or if it comes from a confirmation round, which samples the addresses in question.
    """
    return has_whole_sample(fleet, host) or (host.is_collected_again and host.is_complete("flow_sample"))


def evidence_age_s(conversations: Iterable[Conversation]) -> int | None:
    """Return how long before the run the completed connections last carried a packet: 0 if during the run, and None if that is unknown.

    A flow stays in the datapath for a minute, so a handshake can be older than a fault.
    """
    ages = []
    for replay in (conversation.replay for conversation in conversations):
        sample = replay.host.facts["flow_sample"]
        if sample and replay.handshakes and replay.handshakes["idle_s"] is not None:
            ages.append(max(0, replay.handshakes["idle_s"] - ceil(sample["offset_s"] or 0)))
    return min(ages, default=None)


def addresses_of(conversations: Iterable[Conversation]) -> list[str]:
    """Return the conversations' distinct addresses before and after NAT, so that another sample can find them and their replies."""
    addresses = []
    for conversation in conversations:
        for packet in (conversation.replay.flow.received, conversation.sent):
            addresses += [packet.source, packet.destination]
    return list(dict.fromkeys(addresses))


@intermediate("conversations")
def build_conversations(fleet: Fleet, replays: list[FlowReplay]) -> list[Conversation]:
    """Build a conversation for each forwarded TCP or UDP flow, with its replies from the flow samples of all hosts."""
    flows = [replay for replay in replays if replay.flow.received.protocol in (TCP, UDP)]
    flows_by_addresses = group_by(flows, lambda replay: _protocol_and_addresses(replay.flow.received))
    live_hosts = {binding.host for binding in fleet.bindings if not fleet.is_agent_dead(binding.host_id)}
    has_host_outside_inventory = "" in live_hosts  # such a host has no inventory name
    # A missing reply proves nothing unless all flows were sampled.
    sees_all_flows = not has_host_outside_inventory and all(has_whole_sample(fleet, host) for host in fleet.agents)
    conversations = []
    for replay in flows:
        sent = replay.flow.sent
        revalidator = replay.revalidator
        # Skip drops, and requests that the topology would not deliver: the agent itself diverts BGP and metadata traffic.
        if sent is None or (replay.flow.is_opening and replay.outcome.disposition is not Disposition.DELIVERED):
            continue
        is_delivered_locally = replay.flow.output in revalidator.interfaces
        egress_id = revalidator.host_id if is_delivered_locally else revalidator.tunnel_hosts.get(replay.flow.output, "")
        reverse_flows = flows_by_addresses.get(_protocol_and_addresses(sent.reply()), [])
        replies = [other for other in reverse_flows if _is_reply(other, replay, sent)]
        conversation = Conversation(replay, sent, fleet.name_by_host_id(egress_id), replies)
        conversations.append(_with_handshake_counts(conversation, has_no_reply=sees_all_flows and not reverse_flows))
    return conversations


def _protocol_and_addresses(packet: Packet) -> tuple[int, str, str]:
    return packet.protocol, packet.source, packet.destination


def _is_reply(candidate: FlowReplay, request: FlowReplay, sent: Packet) -> bool:
    """Return whether a flow between the reversed addresses is a reply within the request's conversation.

    Two hosts rarely sample the same connection, so the client's port need not match. With SNAT, however, many VMs share one address, and
    the reply must go to the same block of leased ports.

    Args:
        sent: The request's packet after NAT.
    """
    packet = candidate.flow.received
    if candidate.flow.is_opening or packet.source_port != sent.destination_port:
        return False
    is_port_translated = sent.source_port != request.flow.received.source_port
    return not is_port_translated or packet.destination_port // _NAT_BLOCK_PORTS == sent.source_port // _NAT_BLOCK_PORTS


def _with_handshake_counts(conversation: Conversation, has_no_reply: bool) -> Conversation:
    """Return the conversation with its counts of completed and failed TCP handshakes.

    Flow samples from older runs lack these counts. The one sampled connection then counts as completed if a reply to it is forwarded.

    Args:
        has_no_reply: All flows of all hosts were sampled, and none runs in the opposite direction.
    """
    if handshakes := conversation.replay.handshakes:
        return replace(conversation, completed=handshakes["completed"], failed=handshakes["failed"])
    if not conversation.is_request:
        return conversation
    answered_ports = {reply.flow.received.destination_port for reply in conversation.replies if reply.flow.sent}
    return replace(conversation, completed=int(conversation.sent.source_port in answered_ports), failed=int(has_no_reply))


@fleet_fact("new_connections")
def build_new_connections(fleet: Fleet, conversations: list[Conversation]) -> Built[Iterable[NewConnections] | None]:
    """Count the connections that each host's VMs opened, by result. Connections within a host count only in a single-host cloud."""

    def is_counted(conversation: Conversation) -> bool:
        """Return whether a VM opened the conversation, and it is representative of the cloud's traffic."""
        # A connection within one host needs no flow state, so it proves little unless the cloud has no other host.
        is_representative = conversation.egress_host != conversation.host or len(fleet.topology.hosts) == 1
        return conversation.is_request and is_representative and not fleet.topology.port(conversation.port_id).is_uplink

    by_host = group_by(filter(is_counted, conversations), lambda conversation: conversation.host)
    entries = [
        NewConnections(
            host=host,
            completed=sum(request.completed for request in requests),
            failed=sum(request.failed for request in requests),
            evidence_age_s=evidence_age_s(requests),
        )
        for host, requests in by_host.items()
    ]
    return with_sample_provenance(fleet, entries)
