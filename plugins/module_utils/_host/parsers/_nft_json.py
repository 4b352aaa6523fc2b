# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`nft -j list ruleset` as the text that `nft list ruleset` prints."""

from __future__ import annotations

import re
from typing import Any, Dict, List, NamedTuple, Tuple

from . import _json
from ._parsed import Unread

_PLAIN = re.compile(r"[\w.:/+*@%-]{1,256}")
_UNSAFE = re.compile(r"[^\w.:/+*@% -]")
_FIELD_KINDS = ("payload", "meta", "ct", "fib", "rt", "socket")
_OPERATORS = {"range": "-", "concat": " . ", "&": " & ", "|": " | ", "^": " ^ "}


class _Table(NamedTuple):
    family: str
    name: str


class _Ruleset:
    """Sorts the flat list of JSON objects into the tables and chains of the text form."""

    def __init__(self) -> None:
        self._sets: Dict[_Table, List[str]] = {}  # has every table, even without sets
        self._chains: Dict[_Table, Dict[str, List[str]]] = {}

    def add(self, kind: str, body: Dict[str, Any]) -> None:
        """Add a table, set, map, chain or rule, and ignore other objects."""
        family = _name(body, "family")
        name = _name(body, "name")
        table = _Table(family, name if kind == "table" else _name(body, "table"))
        chains = self._chains.setdefault(table, {})
        if kind == "table":
            self._sets.setdefault(table, [])
        elif kind in ("set", "map"):
            elements = _set(body["elem"]) if isinstance(body.get("elem"), list) else "{ }"
            self._sets.setdefault(table, []).append(f"{kind} {name} {{ elements = {elements} }}")
        elif kind == "chain":
            self._sets.setdefault(table, [])
            chains[name] = [_hook(body)] if "hook" in body else []
        elif kind == "rule":
            statements = map(_statement, _json.get_objects(body, "expr"))
            chains.setdefault(_name(body, "chain"), []).append(" ".join(filter(None, statements)))

    def text(self) -> str:
        """The rule set as nft prints it."""
        lines = []
        for table, sets in self._sets.items():
            lines += [f"table {table.family} {table.name} {{", *sets]
            for name, rules in self._chains[table].items():
                lines += [f"chain {name} {{", *rules, "}"]
            lines.append("}")
        return "\n".join([*lines, ""])


def as_text(text: str) -> Tuple[str, List[Unread]]:
    """Return the rule set in nft's text form, and the parts that could not be parsed."""
    content = _json.read(text)
    ruleset = _Ruleset()
    foreign: List[Unread] = []
    for document in content.documents:
        objects = _json.get(document.part, "nftables")
        if objects is None and not foreign:
            foreign.append(_json.position(content.text, document.begin))
        for kind, body in map(_kind_and_body, _json.objects_in(objects)):
            if isinstance(body, dict):
                ruleset.add(kind, body)
    return ruleset.text(), foreign + content.unread


def _kind_and_body(tagged: Dict[str, Any]) -> Tuple[str, Any]:
    """nft wraps everything in an object with a single member: {"jump": {"target": "input"}}."""
    return next(iter(tagged.items()), ("", None))


def _name(body: Dict[str, Any], field: str) -> str:
    return _json.get_str(body, field) or ""


def _hook(chain: Dict[str, Any]) -> str:
    device = f" device {_expression(chain['dev'])}" if chain.get("dev") else ""
    policy = chain.get("policy") or "accept"
    return f"type {chain.get('type')} hook {chain['hook']}{device} priority {chain.get('prio', 0)}; policy {policy};"


def _statement(statement: Dict[str, Any]) -> str:
    """Format one statement of a rule."""
    kind, body = _kind_and_body(statement)
    if not isinstance(body, dict):
        return kind
    if kind == "match":
        return _comparison(body)
    if kind in ("jump", "goto"):
        return f"{kind} {body.get('target')}"
    if kind == "vmap":
        return f"{_expression(body.get('key'))} vmap {_expression(body.get('data'))}"
    if kind == "mangle":
        return f"{_expression(body.get('key'))} set {_expression(body.get('value'))}"
    if kind == "counter":
        return f"counter packets {body.get('packets')} bytes {body.get('bytes')}"
    if kind == "xt":
        return f'xt {body.get("type")} "{body.get("name")}"'
    if kind in ("dnat", "redirect"):
        address = _expression(body["addr"]) if "addr" in body else ""
        port = f":{_expression(body['port'])}" if "port" in body else ""
        return f"{kind} to {address}{port}"
    return f"{kind} limit" if "'limit'" in str(body) else kind


def _comparison(body: Dict[str, Any]) -> str:
    left = _expression(body.get("left"))
    right = _expression(body.get("right"))
    operator = body.get("op")
    if operator in ("==", "in"):
        return f"{left} {right}"
    return f"{left} {operator} {right}"


def _expression(value: Any) -> str:
    """Format an expression; "?" if it is not supported."""
    if isinstance(value, str):
        return value if _PLAIN.fullmatch(value) else '"' + _UNSAFE.sub("?", value) + '"'
    if isinstance(value, int):
        return str(value)
    if isinstance(value, list):
        return ", ".join(map(_expression, value))
    if isinstance(value, dict):
        return _tagged_expression(value)
    return "?"


def _tagged_expression(expression: Dict[str, Any]) -> str:
    kind, body = _kind_and_body(expression)
    if kind in ("accept", "drop", "return", "reject"):
        return kind
    if kind in ("jump", "goto"):
        return _statement(expression)
    if isinstance(body, list):
        if kind == "set":
            return _set(body)
        if kind in _OPERATORS:
            return _OPERATORS[kind].join(map(_expression, body))
    if isinstance(body, dict):
        if kind == "elem":
            return _expression(body.get("val"))
        if kind == "prefix":
            return f"{body.get('addr')}/{body.get('len')}"
        if kind in _FIELD_KINDS:
            return _field(kind, body)
    return "?"


def _field(kind: str, body: Dict[str, Any]) -> str:
    """Format the packet or connection field that a rule looks at: "tcp dport", "ct state"."""
    if kind == "fib":
        flags = body.get("flags")
        if isinstance(flags, list):
            flags = " . ".join(flags)
        return f"fib {flags} {body.get('result')}"
    if kind == "payload":
        return f"{body.get('protocol', '@raw')} {body.get('field', '')}"
    return " ".join(str(word) for word in (kind, body.get("dir"), body.get("key")) if word)


def _set(elements: List[Any]) -> str:
    return f"{{ {', '.join(map(_element, elements))} }}"


def _element(element: Any) -> str:
    """Format an element of a set, or a key with its verdict."""
    if isinstance(element, list) and len(element) == 2:
        key, verdict = element
        return f"{_expression(key)} : {_expression(verdict)}"
    return _expression(element)
