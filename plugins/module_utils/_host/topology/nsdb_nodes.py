# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The nodes that roles/topology/files/read_nsdb.py prints from ZooKeeper.

### reading
{"host": "192.0.2.10:2181", "state": "follower", "type": "v5", "time": 1798398114, "listed": {"Port": 45, …}, "changing": []}
### Port
[{"network_id": "b1f0…", "admin_state_up": true, "at": ["0df2…"]}, {"malformed": true, "at": ["77e1…"]}, …]
### changes
[{"type": "Rule", "at": ["d7e2…"], "mtime": 1798397394, "created": true, "owner": 257, "change": 1}, …]

"at" has the parts of a node's path that tell it from others of its kind: for an object, its ID.
"""

from __future__ import annotations

import json
import sys
from typing import Any, Dict, NamedTuple

from ..parsing.json_text import get_int, get_object, get_objects, get_str, get_strings
from ..parsing.lines import outcome
from ..parsing.parsed import Parsed, UnparsedLine
from ..parsing.sections import Section, sections

Node = Dict[str, Any]


class ReadScope(NamedTuple):
    """The scope of a partial read of NSDB, which starts from the ports that one query is about."""

    whole: frozenset[str]  # the kinds of which it has every node
    absent: frozenset[str]  # IDs that it asked for, and that do not exist
    opened: frozenset[str]  # IDs of the bridges and routers of which it has every port
    names: frozenset[str]  # those that it searched for, in lower case


class Tree(NamedTuple):
    """What was read of ZooKeeper's tree."""

    server: str | None
    mode: str | None  # of the server, such as follower
    generation: str | None  # legacy or v5
    time_s: int | None  # when the reading ended, by the reader's clock
    listed: dict[str, int]  # how many nodes of each kind there are
    changing: list[str]  # IDs of the objects that changed each time that they were read
    nodes: dict[str, list[Node]]  # by kind; "changes" has the newest objects
    part: ReadScope | None = None  # None: it set out to read everything
    overlaps_writes: bool = False  # objects were written during the reading, so it may be no snapshot
    history: Node | None = None  # the span of the section "history", which only a reading of the files has


_NOTHING = Tree(None, None, None, None, {}, [], {})


def parse(text: str) -> Parsed[Tree]:
    """The header and the nodes by kind. A truncated text gives the nodes of its complete lines."""
    parts = {section.name: section for section in sections(text)}
    about = _decode(parts.pop("reading").text) if "reading" in parts else None
    if not isinstance(about, dict):
        return outcome(text, _NOTHING, False, [])
    unparsed: list[UnparsedLine] = []
    counts = get_object(about, "listed")
    tree = Tree(
        server=get_str(about, "host"),
        mode=get_str(about, "state"),
        generation=get_str(about, "type"),
        time_s=get_int(about, "time"),
        listed={kind: count for kind, count in counts.items() if isinstance(count, int)},
        changing=get_strings(about, "changing"),
        nodes={kind: _nodes(section, unparsed) for kind, section in parts.items()},
        part=_part(get_object(about, "part")) if "part" in about else None,
        overlaps_writes=about.get("overlaps_writes") is True,
        history=get_object(about, "history") or None,
    )
    return outcome(text, tree, True, unparsed)


def _part(about: Node) -> ReadScope:
    """Read the header's "part". Words are wrapped, as in {"type": "Host"}, because redaction only keeps text under known keys."""

    def words(list_key: str, word_key: str) -> frozenset[str]:
        return frozenset(filter(None, (get_str(entry, word_key) for entry in get_objects(about, list_key))))

    absent, opened = (frozenset(get_strings(about, key)) for key in ("absent", "opened"))
    return ReadScope(words("whole", "type"), absent, opened, words("question", "name"))


def _nodes(section: Section, unparsed: list[UnparsedLine]) -> list[Node]:
    nodes: list[Node] = []
    for number, line in enumerate(section.text.split("\n"), section.first_line):
        listed = _decode(line)
        if isinstance(listed, list) and all(map(_is_node, listed)):
            nodes += listed
        elif line.strip():
            unparsed.append(UnparsedLine(number, 1, line[:200]))
    return nodes


def _is_node(value: object) -> bool:
    if not isinstance(value, dict) or not isinstance(value.get("at"), list):
        return False
    return bool(value["at"]) and isinstance(value["at"][0], str)


def _decode(text: str) -> object:
    try:
        return json.loads(text, object_hook=_with_shared_strings)
    except (ValueError, RecursionError):
        return None


def _with_shared_strings(node: Node) -> Node:
    """Keep one copy of each word and UUID, which saves a seventh of a large topology's memory."""
    for key, value in node.items():
        if isinstance(value, str):
            node[key] = sys.intern(value)
        elif isinstance(value, list):
            node[key] = [sys.intern(entry) if isinstance(entry, str) else entry for entry in value]
    return node
