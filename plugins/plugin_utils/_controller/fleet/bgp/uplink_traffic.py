# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate whether the traffic that leaves through each uplink gets replies, through any uplink (docs/internals/verdict.md#replies).

Some connections always fail, so the conversations through one uplink (via_uplink) are compared with those through the other uplinks of the
same router (via_others).
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from itertools import filterfalse
from math import exp, lgamma, prod
from typing import Annotated

from msgspec import Struct

from ...grouping import group_by
from ...topology.announcements import is_peer_of
from ...topology.flow_state import FlowState
from ...topology.model import Port
from ..agent.conversations import Conversation, EvidenceAge, addresses_of, evidence_age_s, has_conclusive_sample, has_whole_sample
from ..agent.flows import with_sample_provenance
from ..builders import fleet_fact, intermediate
from ..entry import Built, HostEntry
from ..hosts import Host
from ..index import Fleet


class UplinkTraffic(HostEntry, kw_only=True):
    """The results of the connections that leave through one uplink."""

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
    p_value: Annotated[float, "The probability of this many failures if it were as good as the other uplinks, as a ratio."]
    sample_hosts: Annotated[list[str], "The hosts whose flows can tell more."]
    sample_addresses: Annotated[list[str], "The addresses of those flows."]
    evidence_age_s: EvidenceAge = None
    shares_state: Annotated[bool, "Every gateway at which its replies may enter is sent their flow state."] = True
    has_dropped_replies: Annotated[bool, "A gateway drops replies to what left through it."] = False
    has_bgp: Annotated[bool, "It has a BGP session, so the upstream router notices when it is shut down."] = False
    sent_one_way: Annotated[int, "Packets that left between the samples, if only keepalives came in and no flow has a reply (count)."] = 0
    sent_mean_bytes: Annotated[int, "Their mean size, in bytes."] = 0


class _OutcomeCounts(Struct, frozen=True):
    """The numbers of connections, or of remote addresses, that succeeded and failed."""

    successes: int
    failures: int

    @property
    def total(self) -> int:
        return self.successes + self.failures


# An uplink counts as lossy from this number and this share of failed connections.
_MIN_LOST = 3
_LOSSY_RATIO = 0.25
_MIN_OTHER_SUCCESSES = 10  # on a path that loses half of all connections, this many succeed in a row only once in a thousand times
# Healthy uplinks have some failures in every run, so a partial loss needs a far lower p-value than a total loss.
_PARTIAL_LOSS_SIGNIFICANCE = 0.001


# By the UUID of an edge router, and then by uplink.
ConversationsByUplink = dict[str, dict[Port, list[Conversation]]]


@intermediate("conversations_by_uplink")
def group_by_uplink(fleet: Fleet, conversations: list[Conversation]) -> ConversationsByUplink:
    """Find the sampled conversations that leave through each active uplink of an inventory host. Empty without a sample of flows."""
    if not any(host.facts["flow_sample"] for host in fleet.agents):
        return {}
    # A packet that leaves through an uplink has that router port's MAC address as its source.
    by_exit = group_by(conversations, lambda conversation: (conversation.egress_host, conversation.sent.source_mac))
    by_router = {}
    for router, uplinks in fleet.topology.uplinks.items():
        gateways = {port: host for port in uplinks if port.is_active and (host := fleet.name_by_host_id(port.host_id or ""))}
        by_router[router] = {port: by_exit.get((host, port.mac or ""), []) for port, host in gateways.items()}
    return by_router


@fleet_fact("uplink_traffic")
def build_uplink_traffic(fleet: Fleet, conversations_by_uplink: ConversationsByUplink) -> Built[Iterable[UplinkTraffic] | None]:
    """Summarise the sampled connections that leave through each active uplink, and its counters."""
    if not conversations_by_uplink:
        return with_sample_provenance(fleet, [])
    return_paths = FlowState(fleet.topology).return_paths
    entries = []
    for traffic in conversations_by_uplink.values():
        gateways = [fleet.name_by_host_id(port.host_id or "") for port in traffic]
        for uplink, via_uplink in traffic.items():
            via_others = [conversation for port in traffic if port is not uplink for conversation in traffic[port]]
            entry = _traffic_entry(fleet, uplink, via_uplink, via_others, gateways)
            entry.shares_state = all(path.shares_state for path in return_paths.get(uplink.id, ()))
            entry.has_dropped_replies = _has_dropped_replies(via_uplink)
            entry.has_bgp = _has_bgp(fleet, uplink)
            entries.append(entry)
    return with_sample_provenance(fleet, entries)


def _has_dropped_replies(conversations: Sequence[Conversation]) -> bool:
    """Return whether any reply to these conversations matches a datapath flow that drops it."""
    return any(reply.flow.sent is None for conversation in conversations for reply in conversation.replies)


def _has_bgp(fleet: Fleet, uplink: Port) -> bool:
    """Return whether NSDB has a BGP peer for this uplink."""
    return any(is_peer_of(uplink, peer) for peer in fleet.topology.bgp_peers.known)


def _traffic_entry(
    fleet: Fleet, uplink: Port, via_uplink: Sequence[Conversation], via_others: Sequence[Conversation], gateways: Sequence[str]
) -> UplinkTraffic:
    """Build the entry that counts an uplink's completed and failed connections, and compares them with the router's other uplinks.

    Conversations whose replies a gateway drops are left out of the significance tests, because this uplink did deliver their requests.

    Args:
        via_uplink: The sampled conversations that leave through this uplink.
        via_others: The sampled conversations that leave through the router's other active uplinks.
        gateways: The inventory names of the hosts with an active uplink of this router.
    """
    host = fleet.by_name[fleet.name_by_host_id(uplink.host_id or "")]
    worst_first = sorted(via_uplink, key=lambda conversation: -conversation.failed)
    comparable = list(filterfalse(_is_dropped_on_return, via_uplink))
    requests, _responses = _by_direction(comparable)
    failing_vms = {request.port_id for request in requests if request.failed}
    succeeding = [conversation for conversation in via_others if conversation.completed]
    # Rule out a fault of one VM: several VMs must fail here, or the failing VM must succeed through another uplink.
    is_vm_fault_ruled_out = len(failing_vms) > 1 or any(conversation.port_id in failing_vms for conversation in succeeding)
    address_p_value = _p_value_by_address(comparable, via_others)
    entry = UplinkTraffic(
        host=host.name,
        interface=str(uplink.interface),
        key=uplink.id,
        completed=_count_connections(via_uplink).successes,
        failed=_count_connections(via_uplink).failures,
        evidence_age_s=evidence_age_s(via_uplink),
        answered_requests=_count_connections(requests).successes,
        silent_addresses=_count_addresses(comparable).failures,
        silent_servers=_count_addresses(requests).failures,
        failing_vms=len(failing_vms),
        lossy_servers=_count_lossy_servers(requests, via_others),
        is_worse=is_vm_fault_ruled_out and address_p_value <= _PARTIAL_LOSS_SIGNIFICANCE,
        shows_dropped_replies=all(has_conclusive_sample(fleet, fleet.by_name[gateway]) for gateway in gateways),
        loses_some=_has_partial_loss(via_uplink, via_others),
        working=sorted({conversation.egress_host for conversation in succeeding}),
        p_value=min(address_p_value, _p_value_by_connection(comparable, via_others)),
        sample_hosts=list(dict.fromkeys([*gateways, *(conversation.host for conversation in worst_first)])),
        sample_addresses=addresses_of(worst_first),
    )
    if _may_lack_replies(fleet, via_uplink):
        _add_one_way_traffic(entry, host)
    return entry


def _add_one_way_traffic(entry: UplinkTraffic, host: Host) -> None:
    """Fill in the number and mean size of the packets that the uplink sent, if it received at most one packet a second."""
    link = host.link(entry.interface)
    if not link or not (delta := link["delta"]):
        return
    gets_only_keepalives = delta["rx_packets"] is not None and delta["rx_packets"] <= delta["seconds"]
    if gets_only_keepalives and delta["tx_packets"]:
        entry.sent_one_way = delta["tx_packets"]
        entry.sent_mean_bytes = (delta["tx_bytes"] or 0) // delta["tx_packets"]


def _service_key(conversation: Conversation) -> tuple[str, str, bool, int]:
    """Identify a conversation regardless of its uplink, as (VM's port UUID, remote address, opened by the VM, server's port)."""
    sent = conversation.sent
    server_port = sent.destination_port if conversation.is_request else sent.source_port
    return conversation.port_id, sent.destination, conversation.is_request, server_port


def _may_lack_replies(fleet: Fleet, via_uplink: Sequence[Conversation]) -> bool:
    """Return whether, given the sampled flows, the packets that an uplink sends could be unanswered requests.

    Two cases rule that out. Complete samples show no conversation through the uplink. Or its conversations include neither a new nor a
    failed connection, and at least one has replies, which may return through another uplink.
    """
    if not via_uplink:
        return not all(has_whole_sample(fleet, agent) for agent in fleet.agents)
    has_handshakes = any(conversation.is_request or conversation.failed for conversation in via_uplink)
    return has_handshakes or not any(conversation.replies for conversation in via_uplink)


def _is_dropped_on_return(conversation: Conversation) -> bool:
    """Return whether a conversation failed because a gateway drops its replies.

    The drops need to cover only half of the failures, because the hosts are sampled at slightly different times.
    """
    dropped = sum(reply.handshakes["failed"] for reply in conversation.replies if reply.handshakes and reply.flow.sent is None)
    return 0 < conversation.failed <= 2 * dropped


def _has_partial_loss(via_uplink: Sequence[Conversation], via_others: Sequence[Conversation]) -> bool:
    """Return whether several VMs lose many connections through this uplink to services that they otherwise reach.

    This happens if a fault is new, or affects only one return path. Losses that a single remote server explains do not count.
    """
    working_services = {_service_key(conversation) for conversation in (*via_uplink, *via_others) if conversation.completed}
    to_working_services = [conversation for conversation in via_uplink if _service_key(conversation) in working_services]
    results = _count_connections(to_working_services)
    failing_vms = {conversation.port_id for conversation in to_working_services if conversation.failed}
    is_lossy = len(failing_vms) > 1 and results.failures >= max(_MIN_LOST, _LOSSY_RATIO * results.total)
    return is_lossy and not _is_one_servers_fault(to_working_services)


def _is_one_servers_fault(conversations: Sequence[Conversation]) -> bool:
    """Return whether all failed connections go to one remote address, while enough connections to other addresses succeed."""
    failing_addresses = {conversation.sent.destination for conversation in conversations if conversation.failed}
    other_successes = sum(
        conversation.completed for conversation in conversations if conversation.sent.destination not in failing_addresses
    )
    return len(failing_addresses) == 1 and other_successes >= _MIN_OTHER_SUCCESSES


def _count_lossy_servers(requests: Sequence[Conversation], via_others: Sequence[Conversation]) -> int:
    """Count the remote servers to which a VM's connections fail through this uplink but succeed through another.

    A filter or a broken member of a link aggregation has this effect. Return 0 unless the difference is statistically significant.

    Args:
        requests: The conversations that VMs opened through this uplink.
        via_others: The conversations through the router's other uplinks.
    """
    shared_services = set(map(_service_key, requests)).intersection(map(_service_key, via_others))
    tested = [request for request in requests if _service_key(request) in shared_services]
    control = [request for request in via_others if _service_key(request) in shared_services]
    if _fisher_exact(_count_connections(tested), _count_connections(control)) > _PARTIAL_LOSS_SIGNIFICANCE:
        return 0
    working_services = {_service_key(request) for request in control if request.completed}
    return len({request.sent.destination for request in tested if request.failed and _service_key(request) in working_services})


def _by_direction(conversations: Sequence[Conversation]) -> tuple[list[Conversation], list[Conversation]]:
    """Split conversations into (those that a VM is known to have opened, the rest).

    The two fail at different rates even on a healthy uplink, because port scanners often leave a VM's response unanswered.
    """
    requests = [conversation for conversation in conversations if conversation.is_request]
    responses = [conversation for conversation in conversations if not conversation.is_request]
    return requests, responses


def _count_connections(conversations: Sequence[Conversation]) -> _OutcomeCounts:
    completed = sum(conversation.completed for conversation in conversations)
    return _OutcomeCounts(completed, sum(conversation.failed for conversation in conversations))


def _count_addresses(conversations: Sequence[Conversation]) -> _OutcomeCounts:
    """Count the remote addresses with a completed connection (successes), and those with only failed connections (failures)."""
    answering = {conversation.sent.destination for conversation in conversations if conversation.completed}
    silent = {conversation.sent.destination for conversation in conversations if conversation.failed} - answering
    return _OutcomeCounts(len(answering), len(silent))


def _p_value_by_address(via_uplink: Sequence[Conversation], via_others: Sequence[Conversation]) -> float:
    """Return the p-value for more remote addresses being unreachable through this uplink than through the others.

    Each address counts once, because all connections to a dead server may be hashed to one uplink. Requests and responses are tested
    separately, and the two p-values are multiplied.
    """
    directions = zip(_by_direction(via_uplink), _by_direction(via_others), strict=True)
    return prod(_fisher_exact(_count_addresses(tested), _count_addresses(control)) for tested, control in directions)


def _p_value_by_connection(via_uplink: Sequence[Conversation], via_others: Sequence[Conversation]) -> float:
    """Return the p-value for more connections failing through this uplink than through the others.

    To exclude dead servers, an address counts only if a VM that uses it through this uplink reaches the same service through another.
    """
    working_services = {_service_key(conversation) for conversation in via_others if conversation.completed}
    addresses = {conversation.sent.destination for conversation in via_uplink if _service_key(conversation) in working_services}
    tested = [conversation for conversation in via_uplink if conversation.sent.destination in addresses]
    control = [conversation for conversation in via_others if conversation.sent.destination in addresses]
    return _fisher_exact(_count_connections(tested), _count_connections(control))


def _fisher_exact(group: _OutcomeCounts, control: _OutcomeCounts) -> float:
    """Return the one-sided p-value of Fisher's exact test for `group` failing more often than `control`.

    This is the probability that the group would have at least as many failures if all results were distributed at random.
    """
    successes = group.successes + control.successes
    failures = group.failures + control.failures
    size = group.total
    log_all_draws = _log_combinations(successes + failures, size)
    probability = sum(
        exp(_log_combinations(failures, drawn_failures) + _log_combinations(successes, size - drawn_failures) - log_all_draws)
        for drawn_failures in range(group.failures, min(size, failures) + 1)
    )
    return round(probability, 9)  # otherwise floating-point errors would put an exact 1/20 above 0.05


def _log_combinations(total: int, chosen: int) -> float:
    """Return the natural logarithm of the binomial coefficient C(total, chosen)."""
    return lgamma(total + 1) - lgamma(chosen + 1) - lgamma(total - chosen + 1)
