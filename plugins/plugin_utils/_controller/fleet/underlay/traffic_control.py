# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide what an interface's queueing disciplines (qdiscs) and tc filters do to the packets that must pass it.

The functions yield what is known to drop the packets, and what only may. docs/behaviour.md has the behaviour that this rests on.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from typing import Annotated

from msgspec import Struct

from .....module_utils._host.underlay.tc_filter import Filter
from .....module_utils._host.underlay.tc_qdisc import FILTER_KINDS, Queue, has_no_room, is_added
from ...texts import t
from .packet_matches import FirstPacket, meets_conditions


class Obstacle(Struct, frozen=True):
    """A setting of an interface that drops packets, or may do so."""

    name: Annotated[str, "The setting, in words."]
    effect: Annotated[str, "Which packets it is known to drop, in words; empty for a suspect."] = ""
    removal: Annotated[str | None, "The command that removes it; null if none is known."] = None


_ETHERNET_HEADER_BYTES = 14
_KINDS_WITHOUT_DEFAULT_CLASS = ("drr", "qfq")
_KINDS_WITH_ONE_CLASS = ("tbf", "netem")
_DEFAULT_CLASS = re.compile(r"\bdefault (?:0x)?([0-9a-f]{1,4})\b")
_RATE = re.compile(r"\brate ([0-9]{1,9})([KMGT]?)bit\b")
_BITS_PER_UNIT = {"": 1, "K": 10**3, "M": 10**6, "G": 10**9, "T": 10**12}
_BYTE_LIMIT = re.compile(r"\b(?:limit|burst) ([0-9]{1,12})(K?)b\b")
_RANDOM_LOSS = re.compile(r"\b(?:loss|corrupt) ([0-9]{1,3}(?:\.[0-9]{1,9})?)%")
_HARMFUL_LOSS_PERCENT = 5


def queue_obstacles(queues: Sequence[Queue], filters: Sequence[Filter] | None, packet_bytes: int) -> Iterator[Obstacle]:
    """Yield an obstacle for each qdisc that somebody has added to an interface.

    Args:
        queues: The qdiscs of one interface.
        filters: Its filters, or None if they are unknown.
        packet_bytes: The size of the largest IP packet that must pass.
    """
    added = [queue for queue in queues if is_added(queue) and queue["kind"] not in FILTER_KINDS]
    root = next((queue for queue in added if queue["parent"] == "root"), None)
    has_no_filter = filters is not None and not any(tc_filter["hook"] == "root" for tc_filter in filters)
    for queue in added:
        # The kernel's own root spreads the flows over all its children.
        gets_our_packets = root is None or queue is root or _is_only_way(queue, root, has_no_filter)
        effect = _known_effect(queue, has_no_filter, packet_bytes) if gets_our_packets else ""
        place = "root" if queue is root else f"parent {queue['parent']}"
        yield Obstacle(t("obstacle.queue", kind=queue["kind"]), effect, f"tc qdisc del dev {queue['link']} {place}")


def _is_only_way(child: Queue, root: Queue, has_no_filter: bool) -> bool:
    """Return whether a root qdisc sends all packets to this child: it has one class, or a default class and no filter."""
    if root["kind"] in _KINDS_WITH_ONE_CLASS:
        return True
    default_class = _DEFAULT_CLASS.search(root["options"])
    return has_no_filter and default_class is not None and child["parent"].partition(":")[2] == default_class[1]


def _known_effect(queue: Queue, has_no_filter: bool, packet_bytes: int) -> str:
    """Describe the packets that a qdisc is known to drop, or return "" if there are none."""
    kind, options = queue["kind"], queue["options"]
    if kind in _KINDS_WITHOUT_DEFAULT_CLASS and has_no_filter:
        return t("obstacle.unclassified")
    if kind == "blackhole" or has_no_room(queue):
        return t("obstacle.drops_all")
    if queue["total_sent"] == 0 and (queue["total_dropped"] or kind == "plug"):
        return t("obstacle.never_sent", n=queue["total_dropped"] or 0)
    return _partial_effect(options, packet_bytes)


def _partial_effect(options: str, packet_bytes: int) -> str:
    """Describe the share or the sizes of packets that a qdisc with these options drops, or return "" if there are none."""
    loss_percent = max(map(float, _RANDOM_LOSS.findall(options)), default=0)
    if loss_percent >= _HARMFUL_LOSS_PERCENT:
        return t("obstacle.random_loss", percent=f"{loss_percent:g}")
    byte_limit = min((int(number) * (1024 if unit else 1) for number, unit in _BYTE_LIMIT.findall(options)), default=None)
    if byte_limit is not None and byte_limit + _rounding_bytes(options) < packet_bytes + _ETHERNET_HEADER_BYTES:
        return t("obstacle.too_large", bytes=str(byte_limit))
    return ""


def _rounding_bytes(options: str) -> float:
    """Return by how much a printed burst may be too small. tc derives it from a time in whole microseconds."""
    rate = _RATE.search(options)
    return int(rate[1]) * _BITS_PER_UNIT[rate[2]] / 8 / 10**6 if rate else 0


def filter_obstacles(filters: Sequence[Filter], packets: Iterable[FirstPacket], packet_bytes: int) -> Iterator[Obstacle]:
    """Yield an obstacle for each tc filter of an interface that drops one of the packets at any size up to `packet_bytes`, or may do so."""
    for packet in packets:
        for hook in ("egress", "root") if packet.outgoing else ("ingress",):
            yield from _obstacles_on_hook([tc_filter for tc_filter in filters if tc_filter["hook"] == hook], packet, packet_bytes)


def _obstacles_on_hook(filters: Sequence[Filter], packet: FirstPacket, packet_bytes: int) -> Iterator[Obstacle]:
    """Run a packet through the filters of one hook. The first that matches decides."""
    is_sure_to_arrive = True
    for tc_filter in filters:
        matches = meets_conditions(tc_filter["matches"], packet)
        effect = tc_filter["effect"]
        if matches is False or effect == "continue":
            continue
        if effect != "pass":
            known_effect = _effect_of_filter(tc_filter, packet, packet_bytes) if matches and is_sure_to_arrive else ""
            yield _filter_obstacle(tc_filter, known_effect)
        if matches:
            return
        is_sure_to_arrive &= effect == "drop"


def _effect_of_filter(tc_filter: Filter, packet: FirstPacket, packet_bytes: int) -> str:
    """Describe what a filter is known to do to a packet that it matches, or return "" if that is unknown."""
    if tc_filter["effect"] == "drop":
        return dropped_packets(packet)
    mtu = tc_filter["mtu"]
    is_too_narrow = mtu is not None and mtu < packet_bytes and packet.protocol != "arp"
    return t("obstacle.too_large", bytes=str(mtu)) if is_too_narrow else ""


def _filter_obstacle(tc_filter: Filter, effect: str) -> Obstacle:
    hook, preference = tc_filter["hook"], str(tc_filter["preference"])
    name = t("obstacle.filter", classifier=tc_filter["classifier"], hook=hook, preference=preference)
    place = "" if hook == "root" else f" {hook}"
    return Obstacle(name, effect, f"tc filter del dev {tc_filter['link']}{place} pref {preference}")


def dropped_packets(packet: FirstPacket) -> str:
    """Say that packets of this kind are dropped, as in "drops outgoing udp/6677"."""
    service = f"{packet.protocol}/{packet.port}" if packet.port else packet.protocol
    return t("obstacle.drops_outgoing" if packet.outgoing else "obstacle.drops_incoming", service=service)
