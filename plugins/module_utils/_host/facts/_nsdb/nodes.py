# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""ZooKeeper's nodes by kind and ID, and what the views of both generations share."""

from __future__ import annotations

from typing import Any, Callable, Dict, Iterable, Iterator, List, Mapping, NamedTuple, Sequence, Tuple, TypedDict

from ...annotated import Annotated
from ...parsers.nsdb_nodes import Node, Tree

Record = Dict[str, Any]  # an object with the API's field names
Lists = Iterator[Tuple[str, List[Record]]]  # each with its path in the API

_PERSISTENT = 2**31 - 1
_WHOLE_MAC = 2**48 - 1


class BrokenNode(TypedDict):
    kind: Annotated[str, "Its class in NSDB, such as Chain."]
    id: Annotated[str, "Its UUID, or that of the object that it belongs to."]
    missing: Annotated[str | None, "UUID of the rule or route that it lists in vain; null if the node itself is malformed."]


class Nodes:
    """The well-formed nodes. `broken` has the others, and grows as references are followed."""

    def __init__(self, tree: Tree) -> None:
        self._tree = tree
        self._by_kind = {kind: [node for node in nodes if not _is_malformed(kind, node)] for kind, nodes in tree.nodes.items()}
        self._by_id: dict[str, dict[str, Node]] = {}
        self.broken = [
            BrokenNode(kind=kind, id=node["at"][0], missing=None)
            for kind, nodes in tree.nodes.items()
            for node in nodes
            if _is_malformed(kind, node)
        ]
        self._excused = {node["id"] for node in self.broken}.union(tree.changing)

    def count_unread(self, kind: str) -> int:
        return max(0, self._tree.listed.get(kind, 0) - len(self._tree.nodes.get(kind, ())))

    def are_all_read(self, kind: str) -> bool:
        return kind in self._tree.listed and not self.count_unread(kind)

    def has_malformed(self, kind: str) -> bool:
        return len(self.of(kind)) < len(self._tree.nodes.get(kind, ()))

    def of(self, kind: str) -> list[Node]:
        return self._by_kind.get(kind, [])

    def by_id(self, kind: str) -> dict[str, Node]:
        if kind not in self._by_id:
            self._by_id[kind] = {node["at"][0]: node for node in self.of(kind)}
        return self._by_id[kind]

    def listed_by(self, owner_kind: str, owner: str, kind: str, ids: Sequence[str]) -> list[Node] | None:
        """The nodes that an object lists, in its order; None if one of them is not at hand."""
        known = self.by_id(kind)
        absent = [identity for identity in ids if identity not in known]
        if not absent:
            return [known[identity] for identity in ids]
        if self.are_all_read(kind) and owner not in self._excused:
            self.broken += [BrokenNode(kind=owner_kind, id=owner, missing=lost) for lost in absent if lost not in self._excused]
        return None


def _is_malformed(kind: str, node: Node) -> bool:
    """A node of 5.x that is cut between two fields can still be decoded. An agent fails on a route that leads to no port."""
    is_cut_route = kind == "Route" and node.get("next_hop", "PORT") == "PORT" and not {"next_hop_port_id", "nextHop"} & node.keys()
    return "malformed" in node or is_cut_route


class View(NamedTuple):
    """Some of the API's lists, and the kinds of node that must all have been read for them."""

    lists: Callable[[Nodes], Lists]
    kinds: tuple[str, ...]


def plain_list(path: str, kind: str, convert: Callable[[Node], Record]) -> View:
    """The list of all objects of one kind."""

    def lists(nodes: Nodes) -> Lists:
        yield path, [{**convert(node), "id": node["at"][0]} for node in nodes.of(kind)]

    return View(lists, (kind,))


def lists_by_parent(path: str, parents: Iterable[str], children: Iterable[tuple[str, Record]]) -> Lists:
    """One list for each parent, even an empty one. `path` has {} for the parent."""
    lists: dict[str, list[Record]] = {parent: [] for parent in parents}
    for parent, record in children:
        if parent in lists:
            lists[parent].append(record)
    for parent, records in lists.items():
        yield path.format(parent), records


def renamed(node: Node, names: Mapping[str, str]) -> Record:
    """Those of the named fields that are set, under the API's names."""
    return {names[name]: value for name, value in node.items() if name in names}


def split_network(network: str | None, address_field: str, length_field: str) -> Record:
    if network is None:
        return {}
    address, _slash, length = network.partition("/")
    if address == "::":
        address = "0:0:0:0:0:0:0:0"  # the API never abbreviates
    return {address_field: address, length_field: int(length or 0)}


def condition(fields: Node, names: Mapping[str, str]) -> Record:
    """A rule's matches. Unknown ones keep their names, so that the rule is not simulated."""
    record = {names.get(name, name): value for name, value in fields.items()}
    for name in record.keys() & {"nwSrc", "nwDst", "icmpDataSrcIp", "icmpDataDstIp"}:
        record.update(split_network(record.pop(name), name + "Address", name + "Length"))
    for name in record.keys() & {"dlSrcMask", "dlDstMask"}:
        mask = record.pop(name)
        if mask != -1:
            digits = f"{mask & _WHOLE_MAC:012x}"
            record[name] = f"{digits[:4]}.{digits[4:8]}.{digits[8:]}"
    return record


def table_lists(nodes: Nodes, mac_entries: Iterable[Node]) -> Lists:
    """The MAC and ARP tables of all bridges."""
    macs = ((bridge, {"macAddr": mac, "portId": port, "vlanId": vlan}) for (bridge, vlan, mac), port in _current(mac_entries).items())
    yield from lists_by_parent("/bridges/{}/mac_table", nodes.by_id("Network"), macs)
    addresses = ((bridge, {"ip": address, "mac": mac}) for (bridge, _vlan, address), mac in _current(nodes.of("ArpEntry")).items())
    yield from lists_by_parent("/bridges/{}/arp_table", nodes.by_id("Network"), addresses)


def _current(entries: Iterable[Node]) -> dict[tuple[str, int, str], str]:
    """The values by bridge, VLAN and key. A key can have several entries: the last that was learned wins, over a persistent one too."""
    values = {}
    for entry in sorted(entries, key=lambda entry: (entry["version"] != _PERSISTENT, entry["version"])):
        bridge, *vlan = entry["at"]
        key, value = entry["entry"]
        values[bridge, vlan[0] if vlan else 0, key] = value
    return values
