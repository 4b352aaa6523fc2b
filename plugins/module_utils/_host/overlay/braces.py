# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read Java's toString texts: ``SetKey{Tunnel{tun_id=-1, ipv4_src=10.0.3.1}}``, ``FlowMask[InPort{-1}, ...]``.

Every part carries its position in the text, so that a caller can point at what it did not understand.
"""

from __future__ import annotations

import re
from typing import NamedTuple

_DELIMITER = re.compile(r"[{}\[\],=]")
_CLOSER = {"{": "}", "[": "]"}
# Real texts nest four levels deep (FlowMask[Encap{keys=[IPv4{...}]}]). The limit keeps hostile input linear.
_MAX_DEPTH = 16


class BraceError(ValueError):
    """The text is not well-formed; position is the offset of the first character that does not fit."""

    def __init__(self, message: str, position: int) -> None:
        super().__init__(message)
        self.position = position


class Field(NamedTuple):
    """One part between commas: ``key=value``, or a value alone (key None). A value is text or a node."""

    key: str | None
    value: str | Node
    position: int


class Node(NamedTuple):
    """``name{fields}`` or ``name[fields]``; a bare list has the empty name."""

    name: str
    fields: list[Field]
    position: int


class _OpenNode:
    """A node whose closing bracket has not come yet."""

    __slots__ = ("closer", "fields", "key", "name", "node", "position", "start")

    def __init__(self, name: str, position: int, closer: str, start: int) -> None:
        self.name = name
        self.position = position
        self.closer = closer
        self.fields: list[Field] = []
        self.start = start  # where the text of the current field's value (or key) begins
        self.key: str | None = None
        self.node: Node | None = None  # the current field's value, when it is a node

    def finish_field(self, text: str, end: int, last: bool) -> None:
        chunk = text[self.start : end]
        value = chunk.strip()
        position = self.start + len(chunk) - len(chunk.lstrip())
        if self.node is not None:
            if value:
                raise BraceError("text after a closing bracket", position)
            self.fields.append(Field(self.key, self.node, self.node.position))
        elif value or self.key is not None:
            self.fields.append(Field(self.key, value, position))
        elif not last or self.fields:
            raise BraceError("an empty part", end)
        self.key = None
        self.node = None


def read(text: str, start: int = 0) -> Node:
    """Parse the single node at `start` in linear time. Raises BraceError if the text contains anything else."""
    node, end = _read_node(text, start)
    rest = text[end:]
    if rest.strip():
        raise BraceError("text after the last bracket", end + len(rest) - len(rest.lstrip()))
    return node


def _read_node(text: str, start: int) -> tuple[Node, int]:
    stack: list[_OpenNode] = []
    for match in _DELIMITER.finditer(text, start):
        offset = match.start()
        delimiter = match.group()
        if delimiter in _CLOSER:
            name_start = stack[-1].start if stack else start
            name = text[name_start:offset]
            if len(stack) >= _MAX_DEPTH:
                raise BraceError("nested too deep", offset)
            if stack and stack[-1].node is not None:
                raise BraceError("a bracket after a closing bracket", offset)
            stack.append(_OpenNode(name.strip(), name_start + len(name) - len(name.lstrip()), _CLOSER[delimiter], offset + 1))
            continue
        if not stack:
            raise BraceError("no opening bracket", offset)
        current = stack[-1]
        if delimiter == "=":
            if current.key is None and current.node is None:
                current.key = text[current.start : offset].strip()
                current.start = offset + 1
        elif delimiter == ",":
            current.finish_field(text, offset, last=False)
            current.start = offset + 1
        else:
            if delimiter != current.closer:
                raise BraceError("the wrong closing bracket", offset)
            current.finish_field(text, offset, last=True)
            stack.pop()
            node = Node(current.name, current.fields, current.position)
            if not stack:
                return node, offset + 1
            stack[-1].node = node
            stack[-1].start = offset + 1
    raise BraceError("a bracket is not closed" if stack else "no bracket", len(text))
