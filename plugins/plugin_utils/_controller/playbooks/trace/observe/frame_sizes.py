# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Infer the kind of packets in a datapath flow from the mean size of its frames.

Flows count packets and bytes, and often do not match the ICMP type or TCP flags. Everything here is therefore a heuristic that unusual
traffic can defeat. Captures show the real headers, and take precedence where they exist. All sizes are in bytes, including the Ethernet
header.
"""

from __future__ import annotations

from ......module_utils._host.overlay.path_flows import PathFlow
from ....network.packet import ICMP, TCP
from .flows import Flows, flows_of_protocol, mean_frame_sizes, protocols_in
from .measurements import Measurements

# An ICMP error quotes the start of the packet (RFC 792), or as much of it as fits (RFC 1812).
_ERROR_OVERHEAD = 28
_MIN_ERROR_LENGTH = 70
_MAX_ERROR_LENGTH = 590

_SYN_SIZE = 74
_SYN_SIZE_WITHOUT_TIMESTAMPS = 66
_RESET_SIZES = {54, 60}  # without and with padding
# Protocol and size of what a VM sends in reply to our probes: an echo reply, or a reset.
_PROBE_REPLIES = {(ICMP, 66), *((TCP, size) for size in _RESET_SIZES)}


def is_connection_attempt(flow: PathFlow) -> bool:
    """Return whether a flow matches a single TCP connection and, going by frame size, has carried only SYNs.

    A flow with no packets qualifies too, because the packet that creates a flow is not counted in it.
    """
    is_one_connection = flow["protocol"] == TCP and bool(flow["from_port"])
    return is_one_connection and (flow["mean_bytes"] == _SYN_SIZE or flow["packets"] == 0)


def _tcp_sizes(measured: Measurements) -> set[int]:
    """Return the mean frame size in bytes of each TCP flow that forwarded packets from the sender."""
    return mean_frame_sizes(flows_of_protocol(measured.sent_flows, TCP))


def sends_only_syn_sized(measured: Measurements) -> bool:
    """Return whether the sender has TCP traffic, and all of it has the size of a SYN or SYN-ACK."""
    return _tcp_sizes(measured) == {_SYN_SIZE}


def may_send_only_syns(measured: Measurements) -> bool:
    """Return whether the sender has TCP traffic, and its frame sizes allow that all of it is SYNs.

    This is not certain, because a SYN without the timestamp option has the same size as a bare ACK.
    """
    sizes = _tcp_sizes(measured)
    return bool(sizes) and sizes <= {_SYN_SIZE, _SYN_SIZE_WITHOUT_TIMESTAMPS}


def has_established_connection(measured: Measurements) -> bool:
    """Return whether the sender has a TCP flow whose frames are not SYN-sized, which suggests a completed handshake."""
    return bool(_tcp_sizes(measured) - {_SYN_SIZE})


def sends_only_resets(measured: Measurements) -> bool:
    """Return whether the sender has TCP traffic, and all of it has the size of a reset."""
    sizes = _tcp_sizes(measured)
    return bool(sizes) and sizes <= _RESET_SIZES


def sends_only_probe_replies(measured: Measurements) -> bool:
    """Return whether probes were injected and, going by protocol and size, the sender's only traffic is its replies to them."""
    protocols_and_sizes = {(flow["protocol"], flow["mean_bytes"]) for flow in measured.sent_flows}
    return measured.context.probes_requested and bool(protocols_and_sizes) and protocols_and_sizes <= _PROBE_REPLIES


def icmp_sizes(measured: Measurements) -> set[int]:
    """Return the mean frame size in bytes of each active ICMP flow in this direction, whichever service is traced.

    Pings that the agent forwards itself have no flow on the sender's host. For them, `sent_flows` can supply the receiver's flows.
    """
    flows = measured.sent_flows if measured.some_flowless_pings_arrive else measured.active_sender_flows_of_any_service
    return mean_frame_sizes(flows_of_protocol(flows, ICMP))


def gets_only_icmp_errors(requests: Measurements, replies: Measurements) -> bool:
    """Return whether, going by frame sizes, the sender gets ICMP errors and nothing else in response to its requests."""
    return protocols_in(replies.sent_flows) <= {ICMP} and gets_icmp_errors(requests, replies)


def gets_icmp_errors(requests: Measurements, replies: Measurements) -> bool:
    """Return whether ICMP packets come back, and all of them have the size of an error about the requests.

    An error quotes the request behind its own headers, whereas an echo reply has exactly the size of its request.
    """
    returned_sizes = icmp_sizes(replies)
    request_sizes = mean_frame_sizes(_request_flows(requests))
    return bool(returned_sizes) and returned_sizes <= _possible_error_sizes(request_sizes, icmp_sizes(requests))


def _request_flows(requests: Measurements) -> Flows:
    """Return the flows that carry the requests on the sender's host or, if those are unknown, the receiver's non-ICMP flows."""
    if requests.sender.flows is not None:
        return requests.sent_flows
    return [flow for flow in requests.arrived_flows if flow["protocol"] not in (None, ICMP)]


def _possible_error_sizes(request_sizes: set[int], ping_sizes: set[int]) -> set[int]:
    """Return the mean frame sizes that identify a returning ICMP flow as errors rather than echo replies.

    An error either has the minimum length, or quotes the whole request up to a maximum length.

    Args:
        request_sizes: The mean frame sizes of the request flows, in bytes.
        ping_sizes: The same for the sender's ICMP flows. Echo replies have these sizes too, so they are excluded.
    """
    if not request_sizes:
        return set()
    error_sizes = {_MIN_ERROR_LENGTH, *(min(size + _ERROR_OVERHEAD, _MAX_ERROR_LENGTH) for size in request_sizes)}
    # Errors about packets of several sizes share one flow, whose mean lies between them.
    lowest_mean = max(ping_sizes, default=min(request_sizes)) + _ERROR_OVERHEAD
    mixed_sizes = set(range(lowest_mean, max(error_sizes)))
    return (error_sizes | mixed_sizes) - ping_sizes
