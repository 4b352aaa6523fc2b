# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Guesses about what a flow carries, from the mean size of its frames.

Flows count packets and bytes, and often do not match the ICMP type or TCP flags. Everything here is therefore a guess that unusual
traffic can defeat. Where there are captures, they show the headers and overrule it. All sizes are in bytes, with the Ethernet header.
"""

from __future__ import annotations

from .....module_utils._host.overlay.path_flows import PathFlow
from ...network.packet import ICMP, TCP
from .flows import Flows, flows_of_protocol, mean_frame_sizes, protocols_in
from .measurements import Measurements

# An ICMP error quotes the start of the packet (RFC 792), or as much of it as fits (RFC 1812).
_ERROR_OVERHEAD = 28
_MIN_ERROR_LENGTH = 70
_MAX_ERROR_LENGTH = 590

_SYN = 74
_SYN_WITHOUT_TIMESTAMPS = 66
_RESETS = {54, 60}  # without and with padding
# Protocol and size of what a VM sends in reply to our probes: an echo reply, or a reset.
_PROBE_REPLIES = {(ICMP, 66), *((TCP, size) for size in _RESETS)}


def is_connection_attempt(flow: PathFlow) -> bool:
    """Whether a flow matches one TCP connection and has carried only SYNs. The packet that creates a flow is not counted in it."""
    is_one_connection = flow["protocol"] == TCP and bool(flow["from_port"])
    return is_one_connection and (flow["mean_bytes"] == _SYN or flow["packets"] == 0)


def _tcp_sizes(measured: Measurements) -> set[int]:
    return mean_frame_sizes(flows_of_protocol(measured.sent_flows, TCP))


def sends_only_syn_sized(measured: Measurements) -> bool:
    """Whether the sender sends TCP, and all of it has the size of a SYN or SYN-ACK."""
    return _tcp_sizes(measured) == {_SYN}


def may_send_only_syns(measured: Measurements) -> bool:
    """Whether the sender sends TCP, and all of it may be SYNs. Without timestamps, a SYN has the size of a bare ACK."""
    sizes = _tcp_sizes(measured)
    return bool(sizes) and sizes <= {_SYN, _SYN_WITHOUT_TIMESTAMPS}


def has_established_connection(measured: Measurements) -> bool:
    """Whether the sender sends TCP other than SYNs."""
    return bool(_tcp_sizes(measured) - {_SYN})


def sends_only_resets(measured: Measurements) -> bool:
    sizes = _tcp_sizes(measured)
    return bool(sizes) and sizes <= _RESETS


def sends_only_probe_replies(measured: Measurements) -> bool:
    """Whether the sender has no traffic of its own, and only replies to our probes."""
    kinds = {(flow["protocol"], flow["mean_bytes"]) for flow in measured.sent_flows}
    return measured.context.probed and bool(kinds) and kinds <= _PROBE_REPLIES


def icmp_sizes(measured: Measurements) -> set[int]:
    """The mean frame size of each active ICMP flow in this direction, whichever service is traced."""
    flows = measured.sent_flows if measured.some_flowless_pings_arrive else measured.active_sender_flows_of_any_service
    return mean_frame_sizes(flows_of_protocol(flows, ICMP))


def gets_only_icmp_errors(requests: Measurements, replies: Measurements) -> bool:
    """Whether ICMP errors are all that comes back."""
    return protocols_in(replies.sent_flows) <= {ICMP} and gets_icmp_errors(requests, replies)


def gets_icmp_errors(requests: Measurements, replies: Measurements) -> bool:
    """Whether ICMP comes back, and all of it has the size of an error about the requests. An echo reply has the size of its request."""
    returned_sizes = icmp_sizes(replies)
    request_sizes = mean_frame_sizes(_request_flows(requests))
    return bool(returned_sizes) and returned_sizes <= _possible_error_sizes(request_sizes, icmp_sizes(requests))


def _request_flows(requests: Measurements) -> Flows:
    """The sender's flows. If those were not read, the receiver's flows that are known not to carry ICMP."""
    if requests.sender.flows is not None:
        return requests.sent_flows
    return [flow for flow in requests.arrived_flows if flow["protocol"] not in (None, ICMP)]


def _possible_error_sizes(request_sizes: set[int], ping_sizes: set[int]) -> set[int]:
    """The mean sizes that a flow of ICMP errors about these requests can have, and a flow of replies to these pings cannot."""
    if not request_sizes:
        return set()
    error_sizes = {_MIN_ERROR_LENGTH, *(min(size + _ERROR_OVERHEAD, _MAX_ERROR_LENGTH) for size in request_sizes)}
    # Errors about packets of several sizes share one flow, whose mean lies between them.
    lowest_mean = max(ping_sizes, default=min(request_sizes)) + _ERROR_OVERHEAD
    mixed_sizes = set(range(lowest_mean, max(error_sizes)))
    return (error_sizes | mixed_sizes) - ping_sizes
