# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the ZooKeeper nodes that roles/topology/files/read_nsdb.py prints.

### reading
{"host": "192.0.2.10:2181", "state": "follower", "type": "v5", "time": 1798398114, "listed": {"Port": 45, …}, "changing": []}
### Port
[{"network_id": "b1f0…", "admin_state_up": true, "at": ["0df2…"]}, {"malformed": true, "at": ["77e1…"]}, …]
### changes
[{"type": "Rule", "at": ["d7e2…"], "mtime": 1798397394, "created": true, "owner": 257, "change": 1}, …]

"at" has the parts of a node's path that distinguish it from other nodes of its kind: for an object, its ID.
"""

from __future__ import annotations

import contextlib
import json

import msgspec
from msgspec import Struct

from .....module_utils._host.parsing.json_text import get_int, get_object, get_objects, get_str, get_strings
from .....module_utils._host.parsing.lines import outcome
from .....module_utils._host.parsing.parsed import Parsed, UnparsedLine
from .....module_utils._host.parsing.sections import Section, sections
from ..model.history import Node


class ReadScope(Struct, frozen=True):
    """The scope of a partial read of NSDB, which starts from the ports that one query is about.

    Attributes:
        complete_kinds: The kinds of node that were read completely.
        absent_ids: The IDs that were looked up but do not exist.
        devices_with_all_ports: The IDs of the bridges and routers whose ports were all read.
        searched_names: The names that were searched for, in lower case.
    """

    complete_kinds: frozenset[str]
    absent_ids: frozenset[str]
    devices_with_all_ports: frozenset[str]
    searched_names: frozenset[str]


class Tree(Struct, frozen=True):
    """The nodes that were read from ZooKeeper, with details of the read.

    Attributes:
        server: The ZooKeeper server that was read.
        mode: That server's mode, such as "follower".
        generation: The MidoNet generation, "legacy" or "v5".
        time_s: When the read ended, in epoch seconds by the clock of the host that ran it.
        node_counts: The number of nodes that exist, by kind.
        changing_ids: The IDs of the objects that had changed again each time they were read.
        nodes: The nodes by kind. The kind "changes" lists the most recently written objects.
        partial_scope: The scope of a partial read; None if everything was to be read.
        overlaps_writes: Objects were written during the read, so the snapshot may be inconsistent.
        history: The period that the section "history" covers. Only a read of ZooKeeper's data files has one.
    """

    server: str | None
    mode: str | None
    generation: str | None
    time_s: int | None
    node_counts: dict[str, int]
    changing_ids: list[str]
    nodes: dict[str, list[Node]]
    partial_scope: ReadScope | None = None
    overlaps_writes: bool = False
    history: Node | None = None


_EMPTY_TREE = Tree(server=None, mode=None, generation=None, time_s=None, node_counts={}, changing_ids=[], nodes={})


def parse(text: str) -> Parsed[Tree]:
    """Parse an NSDB dump: a JSON header in the section "reading", and one section for each kind of node.

    Without a valid header, nothing is parsed. A truncated text gives the nodes on its complete lines.
    """
    sections_by_name = {section.name: section for section in sections(text)}
    header = _decode(sections_by_name.pop("reading").text) if "reading" in sections_by_name else None
    if not isinstance(header, dict):
        return outcome(text, _EMPTY_TREE, understood=False, unparsed=[])
    unparsed: list[UnparsedLine] = []
    counts = get_object(header, "listed")
    tree = Tree(
        server=get_str(header, "host"),
        mode=get_str(header, "state"),
        generation=get_str(header, "type"),
        time_s=get_int(header, "time"),
        node_counts={kind: count for kind, count in counts.items() if isinstance(count, int)},
        changing_ids=get_strings(header, "changing"),
        nodes={kind: _parse_nodes(section, unparsed) for kind, section in sections_by_name.items()},
        partial_scope=_parse_scope(get_object(header, "part")) if "part" in header else None,
        overlaps_writes=header.get("overlaps_writes") is True,
        history=get_object(header, "history") or None,
    )
    return outcome(text, tree, understood=True, unparsed=unparsed)


def _parse_scope(scope: Node) -> ReadScope:
    """Parse the header's "part" object, which describes what a partial read of NSDB covered.

    Kinds and names are wrapped in objects, as in {"type": "Host"}, because redaction only keeps text under known keys.
    """

    def unwrap(list_key: str, value_key: str) -> frozenset[str]:
        """Return the non-empty strings under `value_key` in the objects of the list `scope[list_key]`."""
        values = [get_str(entry, value_key) for entry in get_objects(scope, list_key)]
        return frozenset(value for value in values if value)

    return ReadScope(
        complete_kinds=unwrap("whole", "type"),
        absent_ids=frozenset(get_strings(scope, "absent")),
        devices_with_all_ports=frozenset(get_strings(scope, "opened")),
        searched_names=unwrap("question", "name"),
    )


def _parse_nodes(section: Section, unparsed: list[UnparsedLine]) -> list[Node]:
    """Parse a section that has a JSON list of ZooKeeper nodes on each line, and append malformed lines to `unparsed`."""
    nodes: list[Node] = []
    for number, line in enumerate(section.text.split("\n"), section.first_line):
        decoded = _decode(line)
        if isinstance(decoded, list) and all(map(_is_node, decoded)):
            nodes += decoded
        elif line.strip():
            unparsed.append(UnparsedLine(line=number, column=1, text=line[:200]))
    return nodes


def _is_node(value: object) -> bool:
    """Return whether a JSON value is a dumped ZooKeeper node: an object whose path components, "at", start with a string."""
    if not isinstance(value, dict) or not isinstance(value.get("at"), list):
        return False
    return bool(value["at"]) and isinstance(value["at"][0], str)


def _decode(text: str) -> object:
    """Decode a JSON text, or return None if it is malformed or nests too deeply."""
    with contextlib.suppress(ValueError, RecursionError):
        return msgspec.json.decode(text)
    with contextlib.suppress(ValueError, RecursionError):
        return json.loads(text)  # slower, but it accepts the lone surrogates that a name may have
    return None
