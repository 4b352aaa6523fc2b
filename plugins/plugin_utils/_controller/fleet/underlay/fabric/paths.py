# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The flows of the path probes, and the switches that their traces show (docs/internals/verdict.md#path-probes).

A trace shows addresses. A switch may reply from one address, or from another on each link, so they are first resolved to devices.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence

from msgspec import Struct
from msgspec.structs import replace

CONFIRMING_LOSS = 4  # packets, of those that repeat a flow
_USUAL_HOPS = 3  # a leaf, a spine and a leaf
_LINK_MASKS = (0b01, 0b11)  # the bits in which the two ends of a /31 and of a /30 differ


class End(Struct, frozen=True):
    """The sender or receiver of a flow."""

    host: str
    rack: str
    has_several_uplinks: bool = False


class Flow(Struct, frozen=True):
    """A flow that was repeated and traced. With the defaults, it stands for the clean flows of a pair that had none traced.

    Attributes:
        link: The sender's interface, if it is known.
        hops: The routers on the way, with None for those that were silent.
        sent: The packets of each size.
        is_cut_off: The sender got no report from the receiver, so either direction may be dead.
        is_slow: It was sent in the confirmation round.
    """

    sender: End
    receiver: End
    source_port: int | None = None
    link: str | None = None
    hops: tuple[str | None, ...] = ()
    sent: int = 0
    small_lost: int = 0
    large_lost: int = 0
    is_cut_off: bool = False
    is_slow: bool = False

    @property
    def lost(self) -> int:
        """The lost packets of both sizes."""
        return self.small_lost + self.large_lost

    @property
    def is_lossy(self) -> bool:
        """Whether it lost more than a slight loss on all paths would explain."""
        return self.lost >= CONFIRMING_LOSS

    @property
    def pair(self) -> tuple[str, str]:
        """The names of the sender and the receiver."""
        return self.sender.host, self.receiver.host

    @property
    def racks(self) -> frozenset[str]:
        """The one or two racks of its ends."""
        return frozenset((self.sender.rack, self.receiver.rack))

    def hop(self, number: int) -> str | None:
        """Return the router at a hop, counted from 1."""
        return self.hops[number - 1] if 0 < number <= len(self.hops) else None


class Path(Struct, frozen=True):
    """The devices that a flow crosses, each named by one of its addresses. None stands for one that is unknown.

    Attributes:
        link: The sender's interface.
        spines: The routers between the two leaves: none within a rack, and more than one in a fabric with more tiers.
        spine_ports: The spines' addresses on the links by which it leaves the sender's rack and enters the receiver's.
    """

    flow: Flow
    link: str | None
    first_leaf: str | None
    spines: tuple[str | None, ...]
    last_leaf: str | None
    spine_ports: tuple[str | None, str | None] = (None, None)

    def leaves_in(self, rack: str) -> list[str | None]:
        """Return the leaves that it crosses in a rack."""
        ends = ((self.flow.sender, self.first_leaf), (self.flow.receiver, self.last_leaf))
        return [leaf for end, leaf in ends if end.rack == rack]

    def spine_next_to(self, rack: str) -> str | None:
        """Return the spine at the far end of the link by which it leaves or enters a rack."""
        return self.spines[0 if rack == self.flow.sender.rack else -1] if self.spines else None


def resolve_paths(flows: Sequence[Flow]) -> list[Path]:
    """Return the path of each flow."""
    crossing = [flow for flow in flows if len(flow.racks) > 1]
    far_ends = _numbered_links(crossing)
    device_by_address = _resolve_aliases(crossing, far_ends)
    resolved = [replace(flow, hops=tuple(device_by_address.get(hop or "", hop) for hop in flow.hops)) for flow in flows]
    # A leaf answers only a few traces in a burst, but all flows that leave by one interface reach the same leaf.
    leaf_by_uplink = {(flow.sender.host, flow.link): flow.hop(1) for flow in resolved if flow.link and flow.hop(1)}
    lengths: dict[frozenset[str], int] = {}
    for flow in flows:
        usual = _USUAL_HOPS if len(flow.racks) > 1 else 1
        lengths[flow.racks] = max(lengths.get(flow.racks, usual), hops_reached(flow))

    def path_of(flow: Flow, devices: Flow) -> Path:
        length = lengths[flow.racks]
        last_leaf = devices.hop(length)
        if flow.is_cut_off and last_leaf:  # perhaps only the reports are lost, on a way back that we cannot see
            return Path(flow, None, None, (None,) * (length - 2), None)
        first_leaf = devices.hop(1) or leaf_by_uplink.get((flow.sender.host, flow.link or ""))
        spines = tuple(map(devices.hop, range(2, length)))
        return Path(flow, flow.link, first_leaf, spines, last_leaf, spine_ports=(flow.hop(2), far_ends.get(flow.hop(length))))

    return list(map(path_of, flows, resolved, strict=False))


def hops_reached(flow: Flow) -> int:
    """Return the number of the last hop that replied, or 0."""
    return max((number for number, hop in enumerate(flow.hops, start=1) if hop), default=0)


class _Devices:
    """Sets of addresses that belong to one device, each named by the one that hosts know, or else by its lowest."""

    def __init__(self, first_hops: Collection[str | None]) -> None:
        self._first_hops = first_hops
        self.name_by_address: dict[str, str] = {}

    def name_of(self, address: str) -> str:
        """Return the name of the device that has an address."""
        return self.name_by_address.get(address, address)

    def merge(self, *addresses: str) -> None:
        """Record that these addresses belong to one device."""
        names = set(map(self.name_of, addresses))
        if len(names) > 1:
            members = [*addresses, *(address for address, name in self.name_by_address.items() if name in names)]
            self.name_by_address.update(dict.fromkeys(members, min(names, key=self._rank)))

    def _rank(self, address: str) -> tuple[bool, int, str]:
        return address not in self._first_hops, len(address), address


def _resolve_aliases(crossing: Sequence[Flow], far_ends: Mapping[str | None, str]) -> dict[str, str]:
    """Return the device of each address that is not its only one.

    On a numbered link, each switch replies from its own end. So the link's other address belongs to the hop before.
    """
    devices = _Devices({flow.hop(1) for flow in crossing})
    for flow in crossing:
        for number in (2, 3):
            before, hop = flow.hop(number - 1), flow.hop(number)
            if before and hop in far_ends:
                devices.merge(before, far_ends[hop])
    devices.merge(*_one_dead_end(crossing, devices))
    return devices.name_by_address


def _numbered_links(flows: Sequence[Flow]) -> Mapping[str | None, str]:
    """Map each end of a numbered link to the other; empty if the switches reply from one address each.

    The links are numbered if many addresses that lead out of one rack share a /31 or a /30 with one that leads into it.
    """
    left: dict[str, set[str]] = defaultdict(set)
    entered: dict[str, set[str]] = defaultdict(set)
    for flow in flows:
        left[flow.hop(2) or ""].add(flow.sender.rack)
        entered[flow.hop(3) or ""].add(flow.receiver.rack)
    spine_ends = [address for address, racks in left.items() if address and len(racks) == 1]
    is_shared_by_racks = len(spine_ends) < len(left.keys() - {""}) / 2
    for mask in () if is_shared_by_racks else _LINK_MASKS:
        matches = sum(entered.get(_flipped(address, mask)) == left[address] for address in spine_ends)
        if matches > 1:
            ends = (*spine_ends, *filter(None, entered))
            return {end: _flipped(end, mask) for end in ends}
    return {}


def _flipped(address: str, mask: int) -> str:
    """Return an address with some of its last bits inverted."""
    network, _dot, last = address.rpartition(".")
    return f"{network}.{int(last) ^ mask}"


def _one_dead_end(flows: Sequence[Flow], devices: _Devices) -> list[str]:
    """Return the second hops that nothing gets past, if each leaf reaches only one of them.

    No trace can show that these are one spine, but that is likelier than a dead spine of its own for each leaf.
    """
    leaves: dict[str, set[tuple[str, str | None]]] = defaultdict(set)
    passable = set()
    for flow in flows:
        if spine := devices.name_of(flow.hop(2) or ""):
            leaf = flow.hop(1) if flow.sender.has_several_uplinks else None
            leaves[spine].add((flow.sender.rack, leaf))
            if flow.hop(3) or not flow.is_lossy:
                passable.add(spine)
    dead_ends = sorted(leaves.keys() - passable)
    viewpoints = [leaf for spine in dead_ends for leaf in leaves[spine]]
    return dead_ends if len(viewpoints) == len(set(viewpoints)) else []
