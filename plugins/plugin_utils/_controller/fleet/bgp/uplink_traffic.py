# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell for each uplink whether what leaves through it is answered, through any uplink (docs/internals/replies.md)."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from itertools import filterfalse
from math import exp, lgamma, prod
from typing import Annotated

from msgspec import Struct

from ...topology.announcements import is_peer_of
from ...topology.flow_state import FlowState
from ...topology.model import Port, group_by
from ..agent.conversations import Conversation, addresses_of, has_whole_sample, is_searched
from ..agent.flows import from_samples
from ..builders import fleet_fact
from ..entry import Built, HostEntry
from ..hosts import Host
from ..index import Fleet


class UplinkTraffic(HostEntry, kw_only=True):
    interface: Annotated[str, "Name of the uplink."]
    key: Annotated[str, "Id of the virtual port."]
    completed: Annotated[int, "Sampled TCP connections that left through it and got a reply (count)."]
    failed: Annotated[int, "Those that got none (count)."]
    answered_requests: Annotated[int, "The completed connections that a VM opened (count)."]
    silent_addresses: Annotated[int, "Addresses outside with which all connections through it failed (count)."]
    silent_servers: Annotated[int, "The same for the connections that a VM opened (count)."]
    failing_vms: Annotated[int, "VMs that opened a connection through it that failed (count)."]
    lossy_servers: Annotated[int, "Servers that the same VMs reach more often through other uplinks; 0 if that may be chance (count)."]
    is_worse: Annotated[bool, "Far more addresses are silent than through other uplinks, and one VM's own behaviour cannot explain that."]
    shows_dropped_replies: Annotated[bool, "The samples of all gateways would show the replies that they drop."]
    loses_some: Annotated[bool, "Several VMs lose many of their connections with addresses that answer their other ones."]
    working: Annotated[list[str], "The gateways whose other uplinks of this router get replies."]
    p_value: Annotated[float, "The chance of so many failures if it were as good as those, as a ratio."]
    sample_hosts: Annotated[list[str], "The hosts whose flows can tell more."]
    sample_addresses: Annotated[list[str], "The addresses of those flows."]
    shares_state: Annotated[bool, "Every gateway at which its replies may enter is sent their flow state."] = True
    has_dropped_replies: Annotated[bool, "A gateway drops replies to what left through it."] = False
    has_bgp: Annotated[bool, "It has a BGP session, so the upstream router notices when it is shut down."] = False
    sent_one_way: Annotated[int, "Packets that left between the samples, if only keepalives came in and no flow has a reply (count)."] = 0
    sent_mean_bytes: Annotated[int, "Their mean size, in bytes."] = 0


class _Results(Struct, frozen=True):
    successes: int
    failures: int

    @property
    def total(self) -> int:
        return self.successes + self.failures


_MIN_LOST = 3  # connections
_LOSSY_RATIO = 0.25
_MIN_CONTROLS = 10  # a path that loses every second connection passes so many once in a thousand times
# Healthy uplinks have some failures in every run, so chance must be far less likely than for a total loss.
_PARTIAL_LOSS_SIGNIFICANCE = 0.001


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
            entry = _uplink_traffic(fleet, uplink, own, others, list(gateways.values()))
            entry.shares_state = all(path.shares_state for path in return_paths.get(uplink.id, ()))
            entry.has_dropped_replies = _has_dropped_replies(own)
            entry.has_bgp = _has_bgp(fleet, uplink)
            entries.append(entry)
    return from_samples(fleet, entries)


def _has_dropped_replies(conversations: Sequence[Conversation]) -> bool:
    return any(reply.flow.sent is None for conversation in conversations for reply in conversation.replies)


def _has_bgp(fleet: Fleet, uplink: Port) -> bool:
    return any(is_peer_of(uplink, peer) for peer in fleet.topology.bgp_peers.known)


def _uplink_traffic(
    fleet: Fleet, uplink: Port, own: Sequence[Conversation], others: Sequence[Conversation], gateways: Sequence[str]
) -> UplinkTraffic:
    host = fleet.by_name[fleet.member(uplink.host_id or "")]
    worst_first = sorted(own, key=lambda conversation: -conversation.failed)
    comparable = list(filterfalse(_is_dropped_on_return, own))
    requests, _responses = _by_direction(comparable)
    failing_vms = {request.port_id for request in requests if request.failed}
    succeeding = [conversation for conversation in others if conversation.completed]
    has_control = len(failing_vms) > 1 or any(conversation.port_id in failing_vms for conversation in succeeding)
    by_address = _compare_addresses(comparable, others)
    entry = UplinkTraffic(
        host=host.name,
        interface=str(uplink.interface),
        key=uplink.id,
        completed=_count_connections(own).successes,
        failed=_count_connections(own).failures,
        answered_requests=_count_connections(requests).successes,
        silent_addresses=_count_addresses(comparable).failures,
        silent_servers=_count_addresses(requests).failures,
        failing_vms=len(failing_vms),
        lossy_servers=_lossy_servers(requests, others),
        is_worse=has_control and by_address <= _PARTIAL_LOSS_SIGNIFICANCE,
        shows_dropped_replies=all(is_searched(fleet, fleet.by_name[gateway]) for gateway in gateways),
        loses_some=_loses_some(own, others),
        working=sorted({conversation.egress for conversation in succeeding}),
        p_value=min(by_address, _compare_connections(comparable, others)),
        sample_hosts=list(dict.fromkeys([*gateways, *(conversation.host for conversation in worst_first)])),
        sample_addresses=addresses_of(worst_first),
    )
    if _may_lack_replies(fleet, own):
        _add_one_way_traffic(entry, host)
    return entry


def _add_one_way_traffic(entry: UplinkTraffic, host: Host) -> None:
    link = host.link(entry.interface)
    if not link or not (delta := link["delta"]):
        return
    gets_only_keepalives = delta["rx_packets"] is not None and delta["rx_packets"] <= delta["seconds"]
    if gets_only_keepalives and delta["tx_packets"]:
        entry.sent_one_way = delta["tx_packets"]
        entry.sent_mean_bytes = (delta["tx_bytes"] or 0) // delta["tx_packets"]


def _service(conversation: Conversation) -> tuple[str, str, bool, int]:
    """Identify a conversation regardless of its uplink: the VM, the address outside, the direction and the server's port."""
    sent = conversation.sent
    server_port = sent.destination_port if conversation.is_request else sent.source_port
    return conversation.port_id, sent.destination, conversation.is_request, server_port


def _may_lack_replies(fleet: Fleet, own: Sequence[Conversation]) -> bool:
    """Tell whether the sampled flows leave it open that the packets on an uplink are unanswered requests."""
    if not own:
        return not all(has_whole_sample(fleet, agent) for agent in fleet.agents)
    has_handshakes = any(conversation.is_request or conversation.failed for conversation in own)
    return has_handshakes or not any(conversation.replies for conversation in own)


def _is_dropped_on_return(conversation: Conversation) -> bool:
    """Tell whether the replies that gateways drop account for its failures. The hosts count at slightly different times."""
    dropped = sum(reply.handshakes["failed"] for reply in conversation.replies if reply.handshakes and reply.flow.sent is None)
    return 0 < conversation.failed <= 2 * dropped


def _loses_some(own: Sequence[Conversation], others: Sequence[Conversation]) -> bool:
    """Tell whether connections fail that could have worked, as they do if a fault is new, or affects only one way back."""
    alive = {_service(conversation) for conversation in (*own, *others) if conversation.completed}
    viable = [conversation for conversation in own if _service(conversation) in alive]
    results = _count_connections(viable)
    losers = {conversation.port_id for conversation in viable if conversation.failed}
    is_lossy = len(losers) > 1 and results.failures >= max(_MIN_LOST, _LOSSY_RATIO * results.total)
    return is_lossy and not _is_one_servers_fault(viable)


def _is_one_servers_fault(conversations: Sequence[Conversation]) -> bool:
    """Tell whether all failures are with one address, while enough connections with others succeed."""
    failing = {conversation.sent.destination for conversation in conversations if conversation.failed}
    controls = sum(conversation.completed for conversation in conversations if conversation.sent.destination not in failing)
    return len(failing) == 1 and controls >= _MIN_CONTROLS


def _lossy_servers(requests: Sequence[Conversation], others: Sequence[Conversation]) -> int:
    """Count the servers that the same VMs reach less often through this uplink, as with a filter or a broken link of a bundle."""
    shared = set(map(_service, requests)).intersection(map(_service, others))
    here = [request for request in requests if _service(request) in shared]
    there = [request for request in others if _service(request) in shared]
    if _fisher_exact(_count_connections(here), _count_connections(there)) > _PARTIAL_LOSS_SIGNIFICANCE:
        return 0
    alive = {_service(request) for request in there if request.completed}
    return len({request.sent.destination for request in here if request.failed and _service(request) in alive})


def _by_direction(conversations: Sequence[Conversation]) -> tuple[list[Conversation], list[Conversation]]:
    """Separate the VMs' requests from their responses, which scanners often leave unanswered."""
    requests = [conversation for conversation in conversations if conversation.is_request]
    responses = [conversation for conversation in conversations if not conversation.is_request]
    return requests, responses


def _count_connections(conversations: Sequence[Conversation]) -> _Results:
    completed = sum(conversation.completed for conversation in conversations)
    return _Results(completed, sum(conversation.failed for conversation in conversations))


def _count_addresses(conversations: Sequence[Conversation]) -> _Results:
    answering = {conversation.sent.destination for conversation in conversations if conversation.completed}
    silent = {conversation.sent.destination for conversation in conversations if conversation.failed} - answering
    return _Results(len(answering), len(silent))


def _compare_addresses(own: Sequence[Conversation], others: Sequence[Conversation]) -> float:
    """Count each address outside once, because all connections to a dead server may be hashed to one uplink."""
    directions = zip(_by_direction(own), _by_direction(others), strict=True)
    return prod(_fisher_exact(_count_addresses(here), _count_addresses(there)) for here, there in directions)


def _compare_connections(own: Sequence[Conversation], others: Sequence[Conversation]) -> float:
    """Count each connection with the addresses that one VM uses through this uplink, and reaches through another."""
    alive = {_service(conversation) for conversation in others if conversation.completed}
    addresses = {conversation.sent.destination for conversation in own if _service(conversation) in alive}
    here = [conversation for conversation in own if conversation.sent.destination in addresses]
    there = [conversation for conversation in others if conversation.sent.destination in addresses]
    return _fisher_exact(_count_connections(here), _count_connections(there))


def _fisher_exact(own: _Results, others: _Results) -> float:
    """Return the chance that a group has at least as many failures as it does, if all results were dealt out at random."""
    successes = own.successes + others.successes
    failures = own.failures + others.failures
    size = own.total
    all_deals = _log_combinations(successes + failures, size)
    probability = sum(
        exp(_log_combinations(failures, dealt) + _log_combinations(successes, size - dealt) - all_deals)
        for dealt in range(own.failures, min(size, failures) + 1)
    )
    return round(probability, 9)  # or rounding errors would put an exact 1/20 above 0.05


def _log_combinations(total: int, chosen: int) -> float:
    return lgamma(total + 1) - lgamma(chosen + 1) - lgamma(total - chosen + 1)
