# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Change objects in the output of topology.nsdb, and keep its counts right.

A change has a `kind`, such as Port or HostAlive, and:

add      a new object, with its `at`
id       the ID prefix of the objects to change; by default, all objects of the kind
set      their new fields; null removes a field
remove   true to remove them
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from typing import Any

Node = dict[str, Any]


def edited(text: str, changes: Iterable[Mapping[str, Any]]) -> str:
    """Apply the changes to the output of topology.nsdb, or raise LookupError if a change matches no object."""
    about: dict[str, Any] = {}
    kinds: dict[str, list[Node]] = {}
    for section in text.split("### ")[1:]:
        name, *lines = section.splitlines()
        for line in lines:
            if name == "reading":
                about.update(json.loads(line))
            else:
                kinds.setdefault(name, []).extend(json.loads(line))
    for change in changes:
        nodes = kinds.setdefault(change["kind"], [])
        _apply(nodes, change)
        about["listed"][change["kind"]] = len(nodes)
    sections = {"reading": about, **kinds}
    return "".join(f"### {name}\n{json.dumps(value, separators=(',', ':'))}\n" for name, value in sections.items())


def _apply(nodes: list[Node], change: Mapping[str, Any]) -> None:
    if "add" in change:
        nodes.append(dict(change["add"]))
        return
    chosen = [node for node in nodes if str(node["at"][-1]).startswith(change.get("id", ""))]
    if not chosen:
        raise LookupError(f"no object fits {change}")
    for node in chosen:
        if change.get("remove"):
            nodes.remove(node)
        for field, value in change.get("set", {}).items():
            if value is None:
                del node[field]
            else:
                node[field] = value
