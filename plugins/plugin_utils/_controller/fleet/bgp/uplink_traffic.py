# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell for each uplink whether what leaves through it is answered, through any uplink (docs/internals/replies.md)."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from math import prod
from typing import Annotated

from .....module_utils._host.underlay.links import Growth
from ...topology.flow_state import FlowState
from ...topology.model import Port, group_by
from ..agent.conversations import Conversation, addresses_of, has_whole_sample
from ..agent.flows import from_samples
from ..builders import fleet_fact
from ..entry import Built, HostEntry
from ..index import Fleet


class UplinkTraffic(HostEntry, kw_only=True):
    interface: Annotated[str, "Name of the uplink."]
    key: Annotated[str, "Id of the virtual port."]
    completed: Annotated[int, "Sampled TCP connections that left through it and got a reply (count)."]
    failed: Annotated[int, "Those that got none (count)."]
    silent_servers: Annotated[int, "Addresses that answer no connection that a VM opened through it (count)."]
    failing_vms: Annotated[int, "VMs that opened such connections (count)."]
    loses_some: Annotated[bool, "Several VMs lose many of their connections to servers that answer their other ones."]
    working: Annotated[list[str], "The gateways whose other uplinks of this router get replies."]
    p_value: Annotated[float, "The chance that it gets no reply although it is as good as those, as a ratio."]
    sample_hosts: Annotated[list[str], "The hosts whose flows can tell more."]
    sample_addresses: Annotated[list[str], "The addresses of those flows."]
    shares_state: Annotated[bool, "Every gateway at which its replies may enter is sent their flow state."] = True
    sent_one_way: Annotated[int, "Packets that left between the samples, if only keepalives came in and no flow has a reply (count)."] = 0
    sent_mean_bytes: Annotated[int, "Their mean size, in bytes."] = 0


_LEAST_LOST = 3  # connections
_LOSSY_RATIO = 0.25


@fleet_fact("uplink_traffic")
def build_uplink_traffic(fleet: Fleet, conversations: list[Conversation]) -> Built[Iterable[UplinkTraffic] | None]:
    """The sampled connections that leave through each active uplink, and its counters."""
    if not any(host.facts["flow_sample"] for host in fleet.agents):
        return from_samples(fleet, [])
    by_exit = group_by(conversations, lambda conversation: (conversation.egress, conversation.sent.source_mac))
    return_paths = FlowState(fleet.topology).return_paths
    entries = []
    for uplinks in fleet.topology.uplinks.values():
        gateways = {port: host for port in uplinks if port.is_active and (host := fleet.member(port.host_id or ""))}
        traffic = {port: by_exit.get((host, port.mac or ""), []) for port, host in gateways.items()}
        for uplink, own in traffic.items():
            others = [conversation for port in traffic if port is not uplink for conversation in traffic[port]]
            entry = _uplink_traffic(fleet, uplink, own, others, gateways.values())
            entry.shares_state = all(path.shares_state for path in return_paths.get(uplink.id, ()))
            entries.append(entry)
    return from_samples(fleet, entries)


def _uplink_traffic(
    fleet: Fleet, uplink: Port, own: Sequence[Conversation], others: Sequence[Conversation], gateways: Iterable[str]
) -> UplinkTraffic:
    host = fleet.by_name[fleet.member(uplink.host_id or "")]
    link = host.link(str(uplink.interface))
    worst_first = sorted(own, key=lambda conversation: -conversation.failed)
    unanswered = list(filter(_is_lost_outside, own))
    lost_requests = [conversation for conversation in unanswered if conversation.is_request]
    may_have_flows = bool(own) or not all(has_whole_sample(fleet, agent) for agent in fleet.agents)
    entry = UplinkTraffic(
        host=host.name,
        interface=str(uplink.interface),
        key=uplink.id,
        completed=sum(conversation.completed for conversation in own),
        failed=sum(conversation.failed for conversation in own),
        silent_servers=len({request.sent.destination for request in lost_requests}),
        failing_vms=len({request.port_id for request in lost_requests}),
        loses_some=_loses_some(own, others),
        working=sorted({conversation.egress for conversation in others if conversation.completed}),
        p_value=min(_compare_addresses(unanswered, others), _compare_connections(unanswered, others)),
        sample_hosts=list(dict.fromkeys([*gateways, *(conversation.host for conversation in worst_first)])),
        sample_addresses=addresses_of(worst_first),
    )
    if link and link["delta"] and may_have_flows and not _has_reply(own):
        _add_one_way_traffic(entry, link["delta"])
    return entry


def _add_one_way_traffic(entry: UplinkTraffic, growth: Growth) -> None:
    gets_only_keepalives = growth["rx_packets"] is not None and growth["rx_packets"] <= growth["seconds"]
    if gets_only_keepalives and growth["tx_packets"]:
        entry.sent_one_way = growth["tx_packets"]
        entry.sent_mean_bytes = (growth["tx_bytes"] or 0) // growth["tx_packets"]


def _service(conversation: Conversation) -> tuple[str, str, int]:
    return conversation.port_id, conversation.sent.destination, conversation.sent.destination_port


def _has_reply(own: Sequence[Conversation]) -> bool:
    """Tell whether it carries only older connections, and a gateway has a flow for their other direction."""
    return any(conversation.replies for conversation in own) and not any(
        conversation.is_request or conversation.failed for conversation in own
    )


def _is_lost_outside(conversation: Conversation) -> bool:
    """Tell whether it has failed, and not because a gateway drops its replies."""
    return conversation.is_unanswered and not any(reply.handshakes and reply.flow.sent is None for reply in conversation.replies)


def _loses_some(own: Sequence[Conversation], others: Sequence[Conversation]) -> bool:
    """Tell whether connections fail that could have worked, as they do if only the way back through some uplink is broken."""
    alive = {_service(conversation) for conversation in (*own, *others) if conversation.is_request and conversation.completed}
    requests = [conversation for conversation in own if _service(conversation) in alive]
    lost = sum(request.failed for request in requests)
    opened = lost + sum(request.completed for request in requests)
    losers = {request.port_id for request in requests if request.failed}
    return len(losers) > 1 and lost >= max(_LEAST_LOST, _LOSSY_RATIO * opened)


def _compare_addresses(unanswered: Sequence[Conversation], others: Sequence[Conversation]) -> float:
    """Count each address outside once, because all connections to a dead server may be hashed to one uplink."""
    answering = {conversation.sent.destination for conversation in others if conversation.completed}
    silent = {conversation.sent.destination for conversation in others if conversation.failed} - answering
    return _fisher_exact(len({conversation.sent.destination for conversation in unanswered}), len(answering), len(silent))


def _compare_connections(unanswered: Sequence[Conversation], others: Sequence[Conversation]) -> float:
    """Count each connection with the addresses that some VM reaches through another uplink, but not through this one."""
    alive = {_service(conversation) for conversation in others if conversation.completed}
    addresses = {conversation.sent.destination for conversation in unanswered if _service(conversation) in alive}
    lost = sum(conversation.failed for conversation in unanswered if conversation.sent.destination in addresses)
    controls = [conversation for conversation in others if conversation.sent.destination in addresses]
    return _fisher_exact(lost, sum(control.completed for control in controls), sum(control.failed for control in controls))


def _fisher_exact(failures: int, other_successes: int, other_failures: int) -> float:
    """Return the chance that a group has only failures, if all results were dealt out to it and another group at random."""
    others = other_successes + other_failures
    return prod((others - dealt) / (others + failures - dealt) for dealt in range(other_successes))
