# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide what an interface's queueing disciplines (qdiscs) and tc filters do to the packets that must pass it.

The functions yield what is known to drop the packets, and what only may. tests/recorded/BEHAVIOUR.md has the behaviour that this rests on.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Annotated, Literal

from msgspec import Struct
from msgspec.structs import replace

from ....module_utils._host.underlay.links import Link
from ....module_utils._host.underlay.tc_filter import Filter
from ....module_utils._host.underlay.tc_qdisc import DEFAULT_KINDS, FILTER_KINDS, Queue
from ..texts import sentence
from ..texts.shell import quoted
from .netfilter.matches import FirstPacket, meets_conditions, names_service
from .tc_options import harm_of_options

_EFFECT_OF_REWRITE = {
    "source": "overwrites the source address of the packets",
    "source_port": "overwrites the source port of the packets",
    "destination": "overwrites the destination address of the packets",
    "port": "overwrites the destination port of the packets",
    "source_mac": "overwrites the source MAC address of the packets, which port security then drops",
    "destination_mac": "overwrites the destination MAC address of the packets",
    "checksum": "changes the IP header of the packets without correcting its checksum",
    "tunnel": "replaces the tunnel key and addresses of the packets",
}


class Obstacle(Struct, frozen=True):
    """A setting of an interface that drops packets, or may do so."""

    name: Annotated[str, "The setting, in words."]
    effect: Annotated[str, "Which packets it is known to drop, in words; empty for a suspect."] = ""
    removal: Annotated[str | None, "The command that removes it; null if none is known."] = None
    is_uncounted: Annotated[bool, "It is a suspect only because it has no counter to show whether such packets occur."] = False
    is_unread: Annotated[bool, "It is a suspect that rewrites ARP, and its listing does not show whether that does harm."] = False
    counted: Annotated[str, "What its counters show, as a clause; empty if its settings alone show the effect."] = ""
    tool: Annotated[Literal["tc", "nft"], "The program that lists it."] = "tc"
    rule: Annotated[str, "If it is an nftables rule that is known to drop packets, its text."] = ""


class Demand(Struct, frozen=True):
    """The traffic that must pass an interface.

    Attributes:
        packets: Examples of it, in both directions.
        packet_bytes: The size of the largest IP packet.
        sends_only_ours: Whether every packet that the interface sends is the cloud's, so that a counter proves a loss.
        receives_only_ours: The same for the packets that it receives. An uplink also receives scans.
        has_bandwidth_limit: Whether a QoS policy limits it, so that any rate is intended.
    """

    packets: Sequence[FirstPacket]
    packet_bytes: int
    sends_only_ours: bool = False
    receives_only_ours: bool = False
    has_bandwidth_limit: bool = False

    def sees_only_ours(self, packet: FirstPacket) -> bool:
        """Return whether all packets in this one's direction are the cloud's."""
        return self.sends_only_ours if packet.outgoing else self.receives_only_ours


_KINDS_WITHOUT_DEFAULT_CLASS = ("drr", "qfq")
_KINDS_WITH_ONE_CLASS = ("tbf", "netem")
_RATE_LIMITERS = ("tbf", "htb", "hfsc", "cbq", "cake")
_DEFAULT_CLASS = re.compile(r"\bdefault (?:0x)?([0-9a-f]{1,4})\b")
_REDIRECT_TARGET = re.compile(r"Redirect to device ([^ )]+)")
DROPS_SOME = "drops some of the cloud's packets"

_RECENT_S = 3600
_TELLING_DROP_COUNT = 10


# --- queues


def queue_obstacles(queues: Sequence[Queue], filters: Sequence[Filter] | None, demand: Demand) -> Iterator[Obstacle]:
    """Yield an obstacle for each qdisc or class that somebody has added to an interface, unless it is a default kind that does no harm.

    Args:
        queues: The qdiscs and classes of one interface.
        filters: Its filters, or None if they are unknown.
    """
    added = [queue for queue in queues if queue["kind"] not in FILTER_KINDS and (queue["is_added"] or queue["kind"] not in DEFAULT_KINDS)]
    root = next((queue for queue in added if queue["parent"] == "root"), None)
    is_unclassified = filters is not None and _escapes_filters(filters, demand)
    is_limited = any(queue["kind"] in _RATE_LIMITERS for queue in added)
    for queue in added:
        obstacle = _queue_obstacle(queue)
        if _gets_our_packets(queue, root, is_unclassified, demand):
            obstacle = _with_effect(obstacle, _effect_of_settings(queue, is_unclassified, demand), _loss_in_counters(queue, is_limited))
        if obstacle.effect or queue["kind"] not in (*DEFAULT_KINDS, "class"):
            yield obstacle


def _with_effect(obstacle: Obstacle, effect_of_settings: str, loss_in_counters: str) -> Obstacle:
    if effect_of_settings or not loss_in_counters:
        return replace(obstacle, effect=effect_of_settings)
    return replace(obstacle, effect="passes few packets or none", counted=f"it {loss_in_counters}")


def tap_queue_obstacles(link: Link) -> Iterator[Obstacle]:
    """Yield the obstacle of a tap that has no room for the packets to its VM."""
    if link["kind"] == "tun" and not link["queue_length"]:
        yield Obstacle("the txqueuelen of 0", "drops every packet", f"ip link set {quoted(link['name'])} txqueuelen 1000")


def _escapes_filters(filters: Sequence[Filter], demand: Demand) -> bool:
    """Return whether some of the outgoing packets are known to match none of the root qdisc's filters."""
    classifiers = [tc_filter for tc_filter in filters if tc_filter["hook"] == "root"]
    outgoing = (packet for packet in demand.packets if packet.outgoing)
    return not classifiers or any(_matches_none(classifiers, packet) for packet in outgoing)


def _matches_none(filters: Sequence[Filter], packet: FirstPacket) -> bool:
    return all(meets_conditions(tc_filter["matches"], packet) is False for tc_filter in filters)


def _gets_our_packets(queue: Queue, root: Queue | None, is_unclassified: bool, demand: Demand) -> bool:
    """Return whether some of the traffic is known to pass a qdisc or class. The kernel's own root spreads it over all its children."""
    if root is None or queue is root or root["kind"] in (*_KINDS_WITH_ONE_CLASS, *DEFAULT_KINDS):
        return True
    if demand.sends_only_ours and (queue["total_sent"] or queue["total_dropped"]):
        return True
    default_class = _DEFAULT_CLASS.search(root["options"])
    return is_unclassified and default_class is not None and queue["parent"].partition(":")[2] == default_class[1]


def _effect_of_settings(queue: Queue, is_unclassified: bool, demand: Demand) -> str:
    """Describe the packets that a qdisc is set to drop, or return "" if there are none."""
    if queue["kind"] in _KINDS_WITHOUT_DEFAULT_CLASS and is_unclassified:
        return "drops the packets for which it has no filter"
    if queue["kind"] == "blackhole":
        return "drops every packet"
    return harm_of_options(queue["kind"], queue["options"], demand.packet_bytes, demand.has_bandwidth_limit)


def _loss_in_counters(queue: Queue, is_limited: bool) -> str:
    """Describe a qdisc that has dropped all or most of its packets, or return "". Below a rate limit, dropping most is ordinary."""
    sent, dropped = queue["total_sent"], queue["total_dropped"] or 0
    if sent == 0 and (dropped or queue["kind"] == "plug"):
        return sentence(t"has dropped {dropped:packet} and has never sent one", t"has never sent a packet")
    has_recovered = queue["passed"] > 0 and queue["dropped"] == 0
    if sent is None or is_limited or has_recovered or dropped < max(sent, _TELLING_DROP_COUNT):
        return ""
    return sentence(t"has dropped {str(dropped)} of {dropped + sent:packet}")


def _queue_obstacle(queue: Queue) -> Obstacle:
    is_class = queue["kind"] == "class"
    name = f"the htb class {queue['parent']}" if is_class else f"the queueing discipline {queue['kind']}"
    place = "root" if is_class or queue["parent"] == "root" else f"parent {quoted(queue['parent'])}"
    return Obstacle(name, removal=f"tc qdisc del dev {quoted(queue['link'])} {place}")


# --- filters


def filter_obstacles(filters: Sequence[Filter], links: Mapping[str, Link], demand: Demand) -> Iterator[Obstacle]:
    """Yield an obstacle for each tc filter of an interface that drops one of the packets, or may do so.

    Args:
        links: The host's interfaces by name.
    """
    for packet in demand.packets:
        for hook in ("egress", "root") if packet.outgoing else ("ingress",):
            yield from _obstacles_on_hook([tc_filter for tc_filter in filters if tc_filter["hook"] == hook], links, packet, demand)


def _obstacles_on_hook(filters: Sequence[Filter], links: Mapping[str, Link], packet: FirstPacket, demand: Demand) -> Iterator[Obstacle]:
    """Run a packet through the filters of one hook. The first that matches decides."""
    is_sure_to_arrive = True
    for tc_filter in filters:
        matches = meets_conditions(tc_filter["matches"], packet)
        effect = tc_filter["effect"]
        if matches is False:
            continue
        if effect not in ("pass", "continue") or tc_filter["rewrites"]:
            is_met = bool(matches and is_sure_to_arrive)
            counts_only_ours = demand.sees_only_ours(packet) or (is_sure_to_arrive and names_service(tc_filter["matches"], packet))
            is_known_to_apply = is_met or (counts_only_ours and _was_used_recently(tc_filter))
            harm = _effect_of_filter(tc_filter, links, packet if is_met else None, demand) or _effect_of_rewrites(tc_filter, packet)
            yield _filter_obstacle(tc_filter, harm if is_known_to_apply else "", is_met)
        if effect == "continue":
            continue
        if matches:
            return
        is_sure_to_arrive &= effect == "drop"


def _was_used_recently(tc_filter: Filter) -> bool:
    return bool(tc_filter["packets"]) and tc_filter["idle_s"] is not None and tc_filter["idle_s"] <= _RECENT_S


def _effect_of_filter(tc_filter: Filter, links: Mapping[str, Link], packet: FirstPacket | None, demand: Demand) -> str:
    """Describe what a filter is known to do to the packets that it matches, or return "" if that is unknown.

    Args:
        packet: An example of them, or None if only the filter's counter shows that there are any.
    """
    if tc_filter["effect"] == "drop":
        return dropped_packets(packet) if packet else DROPS_SOME
    if tc_filter["effect"] == "divert":
        return "" if _returns_packets(tc_filter, links) else f"sends the packets elsewhere: {' '.join(tc_filter['action'].split())}"
    if packet and packet.protocol == "arp":
        return ""
    kind, _space, options = tc_filter["action"].partition(" ")
    return harm_of_options(kind, options, demand.packet_bytes, demand.has_bandwidth_limit)


def _effect_of_rewrites(tc_filter: Filter, packet: FirstPacket) -> str:
    """Describe the first field that a filter overwrites although the packet needs it, or return "" if there is none."""
    needed = (field for field in tc_filter["rewrites"] if packet.survives_rewrite(field) is False)
    return next((_EFFECT_OF_REWRITE[field] for field in needed), "")


def _returns_packets(tc_filter: Filter, links: Mapping[str, Link]) -> bool:
    """Return whether a filter redirects packets to an ifb device, which shapes them and hands them back."""
    redirect = _REDIRECT_TARGET.search(tc_filter["action"])
    target = links.get(redirect[1]) if redirect else None
    return target is not None and target["kind"] == "ifb" and target["admin_up"]


def _filter_obstacle(tc_filter: Filter, effect: str, is_met: bool) -> Obstacle:
    hook, preference = tc_filter["hook"], str(tc_filter["preference"])
    name = f"the {tc_filter['classifier']} filter {preference} ({hook})"
    place = "" if hook == "root" else f" {hook}"
    obstacle = Obstacle(name, effect, f"tc filter del dev {quoted(tc_filter['link'])}{place} pref {preference}")
    if is_met or not effect or tc_filter["effect"] != "drop":
        return obstacle
    text = sentence(t"has dropped {tc_filter['packets']:packet} of the cloud, the last one {str(tc_filter['idle_s'])} s ago")
    return replace(obstacle, counted="it " + text)


def dropped_packets(packet: FirstPacket) -> str:
    """Say that packets of this kind are dropped, as in "drops outgoing udp/6677"."""
    service = f"{packet.protocol}/{packet.port}" if packet.port else packet.protocol
    return f"drops outgoing {service}" if packet.outgoing else f"drops incoming {service}"
