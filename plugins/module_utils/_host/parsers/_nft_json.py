# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`nft -j list ruleset` as the text that `nft list ruleset` prints."""

from __future__ import annotations

import re
from typing import Any, Dict, List, Tuple

from . import _json
from ._parsed import Unread

_PLAIN = re.compile(r"[\w.:/+*@%-]{1,256}")
_STRANGE = re.compile(r"[^\w.:/+*@% -]")
_ONE_FIELD = ("payload", "meta", "ct", "fib", "rt", "socket")


def as_text(text: str) -> Tuple[str, List[Unread]]:
    """Return the rule set in nft's text form, and the parts that could not be parsed."""
    found = _json.read(text)
    listed = [_json.get(document.part, "nftables") for document in found.documents]
    records = [record for rules in listed for record in _json.elements(rules) if isinstance(record, dict)]
    strange = [document.begin for document, rules in zip(found.documents, listed) if rules is None]
    tables: Dict[Tuple[str, str], List[str]] = {}
    chains: Dict[Tuple[str, str, str], List[str]] = {}
    for record in records:
        kind, value = next(iter(record.items()), ("", None))
        if not isinstance(value, dict):
            continue
        family, name = _json.word(value, "family") or "", _json.word(value, "name") or ""
        table = _json.word(value, "table") or ""
        if kind == "table":
            tables.setdefault((family, name), [])
        elif kind in ("set", "map"):
            elements = _text({"set": value["elem"]}) if isinstance(value.get("elem"), list) else "{ }"
            tables.setdefault((family, table), []).append(f"{kind} {name} {{ elements = {elements} }}")
        elif kind == "chain":
            tables.setdefault((family, table), [])
            chains[family, table, name] = [_hook(value)] if "hook" in value else []
        elif kind == "rule":
            chain = chains.setdefault((family, table, _json.word(value, "chain") or ""), [])
            chain.append(" ".join(filter(None, map(_statement, _json.parts(value, "expr")))))
    said = []
    for (family, table), objects in tables.items():
        said += [f"table {family} {table} {{", *objects]
        for (own, inside, name), rules in chains.items():
            if (own, inside) == (family, table):
                said += [f"chain {name} {{", *rules, "}"]
        said.append("}")
    return "\n".join([*said, ""]), [*[_json.place(found.text, at) for at in strange[:1]], *found.unread]


def _hook(chain: Dict[str, Any]) -> str:
    device = f" device {_text(chain['dev'])}" if chain.get("dev") else ""
    policy = chain.get("policy") or "accept"
    return f"type {chain.get('type')} hook {chain['hook']}{device} priority {chain.get('prio', 0)}; policy {policy};"


def _statement(statement: Dict[str, Any]) -> str:
    """One statement of a rule in words."""
    kind, value = next(iter(statement.items()), ("", None))
    if not isinstance(value, dict):
        return kind
    if kind == "match":
        operator = value.get("op")
        return f"{_text(value.get('left'))} {'' if operator in ('==', 'in') else f'{operator} '}{_text(value.get('right'))}"
    if kind in ("jump", "goto"):
        return f"{kind} {value.get('target')}"
    if kind == "vmap":
        return f"{_text(value.get('key'))} vmap {_text(value.get('data'))}"
    if kind == "mangle":
        return f"{_text(value.get('key'))} set {_text(value.get('value'))}"
    if kind == "counter":
        return f"counter packets {value.get('packets')} bytes {value.get('bytes')}"
    if kind == "xt":
        return f'xt {value.get("type")} "{value.get("name")}"'
    if kind in ("dnat", "redirect"):
        port = f":{_text(value['port'])}" if "port" in value else ""
        return f"{kind} to {_text(value['addr']) if 'addr' in value else ''}{port}"
    return f"{kind} limit" if "'limit'" in str(value) else kind


def _text(value: Any) -> str:
    """Format an expression as text; "?" if it is not supported."""
    if isinstance(value, str):
        return value if _PLAIN.fullmatch(value) else '"' + _STRANGE.sub("?", value) + '"'
    if isinstance(value, int):
        return str(value)
    if isinstance(value, list):
        return ", ".join(map(_text, value))
    kind, inner = next(iter(value.items()), ("", None)) if isinstance(value, dict) else ("", None)
    if kind == "set" and isinstance(inner, list):
        return f"{{ {', '.join(map(_element, inner))} }}"
    if kind == "elem" and isinstance(inner, dict):
        return _text(inner.get("val"))
    if kind == "prefix" and isinstance(inner, dict):
        return f"{inner.get('addr')}/{inner.get('len')}"
    if isinstance(inner, list) and kind in ("range", "concat", "&", "|", "^"):
        return {"range": "-", "concat": " . "}.get(kind, f" {kind} ").join(map(_text, inner))
    if kind in _ONE_FIELD and isinstance(inner, dict):
        if kind == "fib":
            flags = inner.get("flags")
            return f"fib {' . '.join(flags) if isinstance(flags, list) else flags} {inner.get('result')}"
        if kind == "payload":
            return f"{inner.get('protocol', '@raw')} {inner.get('field', '')}"
        return " ".join(str(word) for word in (kind, inner.get("dir"), inner.get("key")) if word)
    return kind if kind in ("accept", "drop", "return", "reject") else _statement(value) if kind in ("jump", "goto") else "?"


def _element(value: Any) -> str:
    """An element of a set, or a key with its verdict."""
    if isinstance(value, list) and len(value) == 2:
        return f"{_text(value[0])} : {_text(value[1])}"
    return _text(value)
