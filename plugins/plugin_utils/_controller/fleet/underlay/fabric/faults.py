# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name the parts of a fabric whose flows lose packets significantly more often than the flows that avoid them (docs/internals/verdict.md).

The part that best separates the lossy flows from the clean ones is a fault, and the flows that avoid it are then compared again.
"""

from __future__ import annotations

import math
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from itertools import product
from typing import Literal, get_args

from msgspec import Struct
from msgspec.structs import replace

from .paths import Flow, Path, resolve_paths

# Of two parts that fit the flows equally well, the earlier is named. A spine precedes its links, because its name covers them.
PartKind = Literal["uplink", "host", "switch", "link", "racks", "rack", "network"]

_TRACED_KINDS = ("uplink", "switch", "link")
_HEAVY_LOSS_RATIO = 0.1  # no background loss gives one flow this much
# The chance that a flow loses one of its first 16 packets and then four of 300, if every path loses 0.1 %.
_CHANCE_OF_FALSE_FLOW = 4.3e-6
_CHANCE_OF_FALSE_ALARM = 0.006
_CHANCE_OF_FALSE_PART = 0.02  # for all parts together
_LEAST_ODDS_RATIO = 5
_NEARLY_ALL = 0.9
_SEVERAL_PEERS = 2  # the sample gives each host two
_MOST_FAULTS = 3  # more are likelier to be one that we cannot see


class Part(Struct, frozen=True, order=True):
    """A part of the network.

    Attributes:
        names: By kind: uplink (host, interface, leaf), host, switch (address), link (rack, spine, leaf), racks (both), and rack for the
            network between it and all others. An interface or a leaf is empty if it is unknown, or the rack's only one.
        rack: The rack that all its flows touch; empty if there is none.
    """

    kind: PartKind
    names: tuple[str, ...] = ()
    rack: str = ""

    def is_crossed_by(self, path: Path) -> bool | None:
        """Return whether a flow crosses it, or None if the trace does not show that."""
        flow = path.flow
        match self.kind:
            case "uplink":
                return self._is_uplink_of(path)
            case "host":
                return self.names[0] in flow.pair
            case "switch":
                return _is_among(self.names[0], path.leaves_in(self.rack) if self.rack else path.spines)
            case "link":
                return self._is_link_of(path)
            case "racks":
                return flow.racks == frozenset(self.names)
            case "rack":
                return self.rack in flow.racks and len(flow.racks) > 1
        return True

    def _is_link_of(self, path: Path) -> bool | None:
        rack, spine, leaf = self.names
        takes_other_leaf = bool(leaf) and _is_among(leaf, path.leaves_in(rack)) is False
        if rack not in path.flow.racks or not path.spines or takes_other_leaf:
            return False
        return _is_among(spine, [path.spine_next_to(rack)])

    def _is_uplink_of(self, path: Path) -> bool | None:
        host, link, leaf = self.names
        if host not in path.flow.pair:
            return False
        own, taken = (link, path.link) if host == path.flow.sender.host else (leaf, path.last_leaf)
        return _is_among(own, [taken]) if own else None


class Fault(Struct, frozen=True):
    """A part, and the lossy flows that it explains.

    Attributes:
        is_total: No clean flow is known to cross it.
    """

    part: Part
    paths: Sequence[Path]
    is_total: bool

    @property
    def flows(self) -> list[Flow]:
        """The flows of its paths."""
        return [path.flow for path in self.paths]

    @property
    def pairs(self) -> set[tuple[str, str]]:
        """The (sender, receiver) of each of its flows."""
        return {path.flow.pair for path in self.paths}


# The number of flows by (whether they cross a part, whether they are lossy).
_Table = Counter[tuple[bool | None, bool]]


def locate_faults(flows: Sequence[Flow], flow_count: int) -> list[Fault]:
    """Return the faults that explain the lossy flows. Flows that background loss may have produced belong to none.

    Args:
        flows: The lossy and the clean ones.
        flow_count: How many were sent, including those that were not repeated.
    """
    if not any(flow.is_lossy for flow in flows):
        return []
    least = least_flows(flow_count)
    paths = resolve_paths(flows)
    is_spread = _are_spread(paths)
    parts = _faulty_parts(paths if is_spread else _one_of_each(paths), least, is_spread)
    if len(parts) > _MOST_FAULTS:
        return [_fault(Part("network"), paths)]
    faults = [_fault(part, _avoiding(parts[:position], paths)) for position, part in enumerate(parts)]
    remaining = _avoiding(parts, paths)
    if _exceeds_background([path.flow for path in remaining if path.flow.is_lossy], least):
        # With a hash of addresses, all pairs of a host may take the bad path by chance.
        has_path_per_pair = not is_spread and _count_spines(paths) > 1
        host = None if has_path_per_pair else _failing_host([path.flow for path in remaining])
        faults.append(_fault(host or Part("network"), remaining))
    return [fault for fault in faults if fault.paths]


def _exceeds_background(lossy: Sequence[Flow], least: int) -> bool:
    return len(lossy) >= least or any(flow.lost >= _HEAVY_LOSS_RATIO * 2 * flow.sent for flow in lossy)


def _count_spines(paths: Iterable[Path]) -> int:
    return len({path.spines[0] for path in paths if path.spines} - {None})


def _faulty_parts(paths: Sequence[Path], least: int, is_spread: bool) -> list[Part]:
    """Return the parts that stand out, and one more than _MOST_FAULTS at most.

    While the later ones are unknown, their flows may favour a part that is too large. So each is chosen again without those.
    """
    parts: list[Part] = []
    while len(parts) <= _MOST_FAULTS and (part := _best_part(_avoiding(parts, paths), least, is_spread)):
        parts.append(part)
    for position in range(len(parts) - 1):
        others = [*parts[:position], *parts[position + 1 :]]
        parts[position] = _best_part(_avoiding(others, paths), least, is_spread) or parts[position]
    return parts


def _avoiding(parts: Sequence[Part], paths: Iterable[Path]) -> list[Path]:
    return [path for path in paths if not any(_is_explained_by(part, path) for part in parts)]


def _failing_host(flows: Sequence[Flow]) -> Part | None:
    """Return the host of all lossy flows, if it loses packets with all its peers, or with several and in all pairs of one direction.

    A few pairs cannot be significant, but the checks of pairs may add pings and other probes.
    """
    lossy = {flow.pair for flow in flows if flow.is_lossy}
    for host in sorted(set.intersection(*map(set, lossy))):
        directions = [{flow.pair for flow in flows if flow.pair[end] == host} for end in (0, 1)]
        failing = [pairs for pairs in directions if pairs <= lossy]
        if failing == directions or any(len(pairs) >= _SEVERAL_PEERS for pairs in failing):
            return Part("host", (host,))
    return None


def least_flows(flow_count: int) -> int:
    """Return how many flows must agree on a fault, so that background loss rarely gives that many among all that were sent."""
    expected = flow_count * _CHANCE_OF_FALSE_FLOW
    least = 2
    while 1 - sum(math.exp(-expected) * expected**count / math.factorial(count) for count in range(least)) > _CHANCE_OF_FALSE_ALARM:
        least += 1
    return least


def _fault(part: Part, paths: Sequence[Path]) -> Fault:
    lossy = [path for path in paths if path.flow.is_lossy and _is_explained_by(part, path)]
    return Fault(part, lossy, is_total=not any(part.is_crossed_by(path) for path in paths if not path.flow.is_lossy))


def _is_explained_by(part: Part, path: Path) -> bool:
    """Return whether a flow crosses a faulty part, or is lossy and may cross it."""
    is_crossed = part.is_crossed_by(path)
    return path.flow.is_lossy if is_crossed is None else is_crossed


def _is_among(device: str, devices: Collection[str | None]) -> bool | None:
    if device in devices:
        return True
    return None if None in devices else False


# --- independent samples


def _are_spread(paths: Iterable[Path]) -> bool:
    """Return whether two flows between the same hosts were seen to take different paths, or one to arrive while another is dead."""
    seen: dict[tuple[object, ...], set[object]] = defaultdict(set)
    for path in paths:
        flow = path.flow
        if path.spines and path.spines[0]:
            seen[flow.pair, "spine"].add(path.spines[0])
        if not flow.is_lossy or flow.large_lost == flow.sent:
            seen[flow.pair, flow.is_slow].add(flow.is_lossy)
    return any(len(values) > 1 for values in seen.values())


def _one_of_each(paths: Iterable[Path]) -> list[Path]:
    """Return one lossy and one clean flow of each pair, because switches that hash only addresses give all its flows the same path."""
    best_traced_last = sorted(paths, key=lambda path: sum(map(bool, (path.first_leaf, *path.spines, path.last_leaf))))
    return list({(path.flow.pair, path.flow.is_lossy): path for path in best_traced_last}.values())


# --- the candidates


def _candidates(lossy: Sequence[Path], paths: Sequence[Path]) -> set[Part]:
    """Return the parts that some lossy flow crosses."""
    parts = {part for path in lossy for part in _parts_of(path)}
    leaves = [part for part in parts if part.kind == "switch" and part.rack]
    links = [part for part in parts if part.kind == "link"]
    # A dead cable hides its spine from the flows that leave the rack, and its leaf from those that enter it.
    parts |= {replace(link, names=(*link.names[:2], *leaf.names)) for link, leaf in product(links, leaves) if link.rack == leaf.rack}
    ends = {end for path in lossy for end in (path.flow.sender, path.flow.receiver) if end.has_several_uplinks}
    by_host = _by_host(paths)
    return parts | {Part("uplink", (end.host, *uplink), end.rack) for end in ends for uplink in _uplinks(end.host, by_host[end.host])}


def _parts_of(path: Path) -> Iterator[Part]:
    flow = path.flow
    yield from (Part("switch", (spine,)) for spine in path.spines if spine)
    for end, leaf in ((flow.sender, path.first_leaf), (flow.receiver, path.last_leaf)):
        yield Part("host", (end.host,), end.rack)
        if leaf and end.has_several_uplinks:  # a rack's only leaf is the rack
            yield Part("switch", (leaf,), end.rack)
        if spine := path.spine_next_to(end.rack):
            yield Part("link", (end.rack, spine, ""), end.rack)
        if len(flow.racks) > 1:
            yield Part("rack", (end.rack,), end.rack)
    if len(flow.racks) > 1:
        yield Part("racks", tuple(sorted(flow.racks)), min(flow.racks))


def _uplinks(host: str, paths: Sequence[Path]) -> set[tuple[str, str]]:
    """Return (interface, leaf) for a host's uplinks. Its outgoing flows show the interfaces, and its incoming ones only the leaves."""
    outgoing = [path for path in paths if path.flow.sender.host == host]
    leaf_by_link = {path.link: path.first_leaf for path in outgoing if path.link and path.first_leaf}
    links = [link for link in {path.link for path in outgoing} - leaf_by_link.keys() if link]
    leaves = [leaf for leaf in {path.last_leaf for path in paths if path.flow.receiver.host == host} - set(leaf_by_link.values()) if leaf]
    if len(links) == len(leaves) == 1:
        return {*leaf_by_link.items(), (links[0], leaves[0])}
    return {*leaf_by_link.items(), *product(links, [""]), *product([""], leaves)}


def _by_host(paths: Iterable[Path]) -> dict[str, list[Path]]:
    by_host = defaultdict(list)
    for path in paths:
        for host in path.flow.pair:
            by_host[host].append(path)
    return by_host


# --- the contrast


class _Sample:
    """Some flows, indexed so that a part is compared only with those that touch its host or rack."""

    def __init__(self, paths: Sequence[Path]) -> None:
        self._paths = paths
        self._totals = Counter(path.flow.is_lossy for path in paths)
        self._by_host = _by_host(paths)
        self._by_rack = defaultdict(list)
        self._totals_by_rack: dict[str, Counter[bool]] = defaultdict(Counter)
        for path in paths:
            for rack in path.flow.racks:
                self._by_rack[rack].append(path)
                self._totals_by_rack[rack][path.flow.is_lossy] += 1
        self._host_counts = Counter(end.rack for end in {end for path in paths for end in (path.flow.sender, path.flow.receiver)})

    def is_inside_rack(self, part: Part) -> bool:
        """Return whether a part belongs to a rack, and is less than all of it."""
        is_whole_rack = part.kind in ("racks", "rack") or (part.kind == "host" and self._host_counts[part.rack] == 1)
        return bool(part.rack) and not is_whole_rack

    def table_of(self, part: Part, within_rack: bool = False) -> _Table:
        """Count the flows by whether they cross a part, and whether they are lossy. Those that touch its rack may be enough."""
        if part.kind in ("uplink", "host"):
            nearby: Sequence[Path] = self._by_host[part.names[0]]
        else:
            nearby = self._by_rack[part.rack] if part.rack else self._paths
        table = Counter((part.is_crossed_by(path), path.flow.is_lossy) for path in nearby)
        totals = self._totals_by_rack[part.rack] if within_rack else self._totals
        for is_lossy, total in totals.items():
            table[False, is_lossy] = total - table[True, is_lossy] - table[None, is_lossy]
        return table


def _best_part(paths: Sequence[Path], least: int, is_spread: bool) -> Part | None:
    """Return the part that best separates the lossy flows from the clean ones, or None if none stands out."""
    sample = _Sample(paths)
    traced = _Sample(_of_repeated_pairs(paths))
    lossy = [path for path in paths if path.flow.is_lossy]
    tables = {part: table for part in _candidates(lossy, paths) if (table := sample.table_of(part))[True, True] >= least}
    for part in sorted(tables, key=lambda part: _rank(part, tables[part], is_spread)):
        compared = traced if part.kind in _TRACED_KINDS else sample
        # A fault of a whole rack makes each of its parts stand out, so those are compared with the rest of that rack.
        if _is_significant(compared.table_of(part, within_rack=sample.is_inside_rack(part)), len(tables)):
            return _link_or_spine(part, tables)
    return None


def _of_repeated_pairs(paths: Sequence[Path]) -> list[Path]:
    """Return the traced flows of the pairs of the confirmation round. Without its clean ones, every hop of a lossy flow looks guilty."""
    repeated = {path.flow.pair for path in paths if path.flow.is_slow}
    return [path for path in paths if path.flow.pair in repeated and path.flow.sent]


def _rank(part: Part, table: _Table, is_spread: bool) -> tuple[object, ...]:
    """Return a sort key that puts the part first which fits the flows best."""
    cleared = table[False, False] if is_spread else 0  # with one path for each pair, a few clean pairs may be luck
    return round(_misfit(table), 6), -table[True, True], -cleared, get_args(PartKind).index(part.kind), part


def _is_significant(table: _Table, part_count: int) -> bool:
    """Return whether the flows that cross a part are lossy much more often than the others, and not by chance among so many parts."""
    has_higher_odds = table[True, True] * table[False, False] > _LEAST_ODDS_RATIO * table[True, False] * table[False, True]
    return has_higher_odds and _chance_of(table) * part_count <= _CHANCE_OF_FALSE_PART


def _link_or_spine(part: Part, tables: Mapping[Part, _Table]) -> Part:
    """Return the spine of a link if its link to another rack carries nearly all the same lossy flows, or else the part itself."""
    if part.kind != "link":
        return part
    rivals = (other for other in tables if other.kind == "link" and other.names[1] == part.names[1] and other.rack != part.rack)
    is_close = any(tables[rival][True, True] >= _NEARLY_ALL * _lossy_count(tables[part]) for rival in rivals)
    return Part("switch", (part.names[1],)) if is_close else part


def _lossy_count(table: _Table) -> int:
    return table[True, True] + table[None, True]


def _misfit(table: _Table) -> float:
    """Return the negative log-likelihood of the flows, if those that cross a part, avoid it, and may cross it each have their own odds."""
    totals = {crosses: table[crosses, True] + table[crosses, False] for crosses in (True, False, None)}
    return -sum(count * math.log(count / totals[crosses]) for (crosses, _is_lossy), count in table.items() if count)


def _chance_of(table: _Table) -> float:
    """Return the chance that so many of the lossy flows cross a part that makes no difference: Fisher's exact test, one-sided."""
    lossy = table[True, True] + table[False, True]
    clean = table[True, False] + table[False, False]
    crossing = table[True, True] + table[True, False]
    ways = sum(math.comb(lossy, count) * math.comb(clean, crossing - count) for count in range(table[True, True], min(lossy, crossing) + 1))
    return ways / math.comb(lossy + clean, crossing)
