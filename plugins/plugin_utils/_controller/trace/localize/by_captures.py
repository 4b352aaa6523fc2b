# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Follow single packets through the captures of a trace. PRIVATE to the collection: may change without notice.

Captures say exactly which packets were lost between which two points, whatever else is on the path. trails.py finds each packet in
them, losses.py names where packets are lost, answers.py what the receiver does with the others, and silences.py why there are none.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace

from ...network.packet import TCP, UDP
from ..conclude.loss import broken
from ..conclude.result import Verdict
from ..observe.capture import ECHO, ECHO_REPLY, RST, SYN, Capture, Packet
from ..observe.flows import SOME
from ..observe.measurements import Direction
from ..observe.packet_traces import DELIVERED, LEFT, Trail, delivered, is_between, packets_of, sent_on, trails_of, walk_of
from ..phrases import Text, phrase
from .capture_losses import LEAST, Sample, losses_of
from .capture_replies import device_drops, unanswered
from .capture_silence import nothing_sent, nothing_sent_back
from .dead_ends import works
from .drop_reason import Loss, Place
from .hops import walk_flows
from .trace import Walk

_SINGLE_SHARE = 0.05  # of its service, from which a single lost packet is worth a doubt
_RETRY_S = 0.5  # a packet that is sent this long after its acknowledgement did not cross it


def by_captures(forward: Sequence[Direction], backward: Sequence[Direction]) -> Verdict | None:
    """Where packets end according to the captures; None if they cannot tell. Each sequence has one direction for every uplink."""
    there = trails_of(forward, is_between)
    back = _trails_back(there, backward)
    if not there:
        return next(losses_of(back), None) or nothing_sent(forward)
    walk, arrived = walk_of(there), delivered(there)
    faults = [*losses_of(there), *unanswered(there, backward), *losses_of(back, walk.hops if arrived else ())]
    if faults:
        return faults[0].with_second(faults[1]) if len(faults) > 1 else faults[0]
    if not arrived:
        return _lost_after_leaving(there, walk)
    if delivered(back):
        return _there_and_back(there, back)
    only_probes = all(packet.is_probe for packet in packets_of(arrived, DELIVERED))
    return nothing_sent_back(walk, backward, walk.direction.service) if only_probes and not back else None


def are_exact(forward: Sequence[Direction]) -> bool:
    """Whether the captures ran to the end, and their packets can be told apart."""
    if any(results.is_cut_short for results in forward[0].context.tools.values()):
        return False
    identities = [packet.identity for direction in forward for packet in sent_on(direction, is_between)]
    return 2 * len(set(identities)) > len(identities)


def _trails_back(there: Sequence[Trail], backward: Sequence[Direction]) -> list[Trail]:
    """The trails of the packets that answer those of the forward path."""
    awaited = {packet.reverse_flow for packet in packets_of(delivered(there), DELIVERED)}
    sender_asks = any(packet.asks for packet in packets_of(there))

    def is_answer(direction: Direction, packet: Packet) -> bool:
        # The receiver's own pings only count as the way back if the sender does nothing but answer them.
        if packet.is_error or (sender_asks and packet.icmp_type == ECHO):
            return False
        return packet.flow in awaited or (packet.continues and is_between(direction, packet))

    return trails_of(backward, is_answer)


def _lost_after_leaving(there: Sequence[Trail], captured: Walk) -> Verdict | None:
    """Without captures on the receiver's host, its flows can show that nothing arrives."""
    if {trail.last for trail in there} != {LEFT}:
        return None
    walk = walk_flows(there[0].direction)
    if walk.loss is None or walk.place is not Place.LOST_BETWEEN:
        return None
    at_sender = tuple(hop for hop in captured.hops if hop.host == walk.direction.sender.where)
    return broken(replace(walk, hops=at_sender + walk.hops[-1:]), walk.loss)


def _there_and_back(there: Sequence[Trail], back: Sequence[Trail]) -> Verdict:
    """The verdict when packets and their answers pass every point."""
    forward, backward = walk_of(delivered(there)), walk_of(delivered(back))
    sent, home = packets_of(there), packets_of(delivered(back), DELIVERED)
    backward = backward.then(device_drops(backward.direction, 0))
    hops = forward.hops + backward.hops
    if loss := backward.loss or _discarded_by_sender(forward.direction, backward.direction, sent, home):
        return broken(backward, loss, hops)
    own = [packet for packet in sent if not packet.is_probe]
    if not own and forward.direction.service.port and all(packet.flags & RST for packet in home):
        return broken(forward, Loss(Place.REFUSED), hops)
    doubts = [*_few_lost(there), *_few_lost(back), *_one_way(there, back), *_only_replies(forward.direction, own)]
    return works(forward, backward, doubts, "works" if own else "works_probes_only")


def _discarded_by_sender(forward: Direction, backward: Direction, sent: Sequence[Packet], home: Sequence[Packet]) -> Loss | None:
    """The loss of answers that pass the sender's tap."""
    if not forward.sender.outside and (mac := _flooded_to(sent, home)):
        return Loss(Place.WRONG_MAC, address=mac)
    tcp = [packet for packet in sent if packet.protocol == TCP and not packet.is_probe]
    same_clock = forward.sender.host == backward.receiver.host
    if _leaves_handshakes_open(tcp, home) or (same_clock and _repeats_acknowledged_data(tcp, home)):
        return Loss(Place.REPLIES_IGNORED)
    return None


def _flooded_to(sent: Sequence[Packet], home: Sequence[Packet]) -> str:
    """A bridge floods packets for an unknown MAC address, so they reach the tap, and the VM discards them. Returns that address."""
    macs, own_macs = {packet.to_mac for packet in home}, {packet.from_mac for packet in sent}
    if "-" in macs | own_macs or macs & own_macs or any(packet.data for packet in sent):
        return ""
    return min(macs)


def _leaves_handshakes_open(tcp: Sequence[Packet], home: Sequence[Packet]) -> bool:
    accepted = {packet.ports[::-1] for packet in home if packet.flags & SYN}
    continued = {packet.ports for packet in tcp if not packet.opens}
    finished = [packet.ports in continued for packet in tcp if packet.opens and packet.ports in accepted]
    return finished.count(False) >= max(SOME, len(finished) / 2)


def _repeats_acknowledged_data(tcp: Sequence[Packet], home: Sequence[Packet]) -> bool:
    # A keep-alive repeats one byte.
    data = [packet for packet in tcp if packet.data > 1]
    acknowledgements = Capture(list(home)).answers(data, (0, 0))
    delays = [packet.time - reply.time for packet, reply in zip(data, acknowledgements, strict=True) if reply]
    return sum(delay > _RETRY_S for delay in delays) >= LEAST


def _few_lost(trails: Sequence[Trail]) -> Iterator[Text]:
    """A sentence about a loss that is too small to count."""
    lost = packets_of(trail for trail in trails if trail.missed)
    passed = packets_of(trail for trail in trails if not trail.missed)
    direction = trails[0].direction
    if Sample(direction, lost, passed).share(least=1) >= _SINGLE_SHARE:
        yield phrase("trace_answer.few_lost", n=len(lost), total=len(trails), a=direction.sender.name)


def _one_way(there: Sequence[Trail], back: Sequence[Trail]) -> Iterator[Text]:
    """A sentence about the busiest UDP service that gets no answer."""
    answered = {trail.service for trail in back}
    requests = (trail for trail in there if trail.packet.protocol == UDP and trail.packet.asks)
    in_vain = Counter(trail.service for trail in requests if trail.service not in answered)
    for service, count in in_vain.most_common(1):
        if count >= SOME:
            yield phrase("trace_answer.maybe_one_way", traffic=str(service))


def _only_replies(forward: Direction, own: Sequence[Packet]) -> Iterator[Text]:
    """A sentence if the sender's own packets are all replies."""
    if {packet.icmp_type for packet in own} == {ECHO_REPLY}:
        yield phrase("trace_answer.only_replies", a=forward.sender.name, b=forward.receiver.name)
