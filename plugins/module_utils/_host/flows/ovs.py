# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Saved dumps in the format of Open vSwitch (dump-flows, with or without -m), one flow a line:

    recirc_id(0),in_port(2),eth(src=00:00:00:00:00:01,dst=...),eth_type(0x0800),ipv4(src=10.0.0.1,dst=10.0.0.2/255.255.255.0,proto=6,
    tos=0/0,ttl=64,frag=no),tcp(src=1,dst=80), packets:10, bytes:980, used:1.2s, flags:SP., actions:set(tunnel(tun_id=0x64,...)),3

Keys use the same names and fields as mm-dpctl's. A key that MidoNet lacks keeps its name, with its text as "value".
"""

from __future__ import absolute_import, division, print_function

import re
import socket

from . import values as v
from .flow_fields import View, row

__metaclass__ = type

_LINE = re.compile(
    br"\s*(?:ufid:[-0-9a-fA-F]+,\s*)?([^ ]+),\s*packets:([0-9]{1,20}), bytes:([0-9]{1,20}), used:(never|[0-9.]{1,20})s?,"
    br"(?: flags:([^,\s]*),)?(?: [a-z_]+:[^,\s]*,)* actions:(.*)\Z",
    re.DOTALL,
)
# Headings printed between the flows of different threads and datapaths.
_HEADING = re.compile(br"\s*(?:flow-dump from .*|[\w-]+@[\w-]+:|)\s*\Z")
_DELIMITER = re.compile(r"[(){},]")
_BRACKET = re.compile(r"[(){}]")
_FLAGS = {"F": "FIN", "S": "SYN", "R": "RST", "P": "PSH", ".": "ACK", "U": "URG", "E": "ECE", "C": "CWR", "N": "NS"}
_MAX_DEPTH = 16
# A part and its trailing comma, with brackets up to three deep. This covers most lines, but can take quadratic time on long ones.
_INSIDE = r"[^(){}]*"
_DEEPER = _INSIDE + r"(?:\(" + _INSIDE + r"\)" + _INSIDE + r")*"
_PART = re.compile(r"([^(){},]+(?:\(" + _INSIDE + r"(?:\(" + _DEEPER + r"\)" + _INSIDE + r")*\)[^(){},]*)*)(?:,|\Z)")
_USUAL_LENGTH = 2000
# Keys one after the other, with brackets in them one deep: all of each but the last bracket.
_KEYS_IN_A_ROW = re.compile(r"(?<![0-9a-z_])([a-z_][0-9a-z_]*\([^(){}]*(?:\([^(){}]*\)[^(){}]*)*)\)(?:,|\Z)")
_PAIR_INSIDE = re.compile(r"[a-z_]*\([^()]*\([^()]*\)[^()]*\Z")
# The number of parsed texts to cache per kind.
_CACHE_SIZE = 4096
_MAX_CACHED_LENGTH = 200
_MAX_REST_LENGTH = 60


def _number(text):
    return int(text, 0)


_FRAGMENTS = {"no": 0, "first": 1, "later": 2}
# By key: the name and, by field, the name and how it is read. A key without fields has one bare value.
_KEYS = {
    "in_port": ("InPort", {"": ("port", lambda text: int(text) if text.isdigit() else text)}),
    "skb_priority": ("Priority", {"": ("priority", _number)}),
    "eth": ("Ethernet", {"src": ("src", v.mac), "dst": ("dst", v.mac)}),
    "eth_type": ("EtherType", {"": ("type", v.hexadecimal16)}),
    "ipv4": (
        "IPv4",
        {
            "src": ("src", v.ipv4),
            "dst": ("dst", v.ipv4),
            "proto": ("proto", _number),
            "tos": ("tos", _number),
            "ttl": ("ttl", _number),
            "frag": ("frag", lambda text: _FRAGMENTS[text] if text in _FRAGMENTS else _number(text)),
        },
    ),
    "ipv6": (
        "IPv6",
        {
            "src": ("src", v.any_ipv6),
            "dst": ("dst", v.any_ipv6),
            "label": ("label", _number),
            "proto": ("proto", _number),
            "tclass": ("tclass", _number),
            "hlimit": ("hlimit", _number),
            "frag": ("frag", lambda text: _FRAGMENTS[text] if text in _FRAGMENTS else _number(text)),
        },
    ),
    "arp": ("ARP", {"sip": ("sip", v.ipv4), "tip": ("tip", v.ipv4), "op": ("op", _number), "sha": ("sha", v.mac), "tha": ("tha", v.mac)}),
    "tcp": ("TCP", {"src": ("src", _number), "dst": ("dst", _number)}),
    "udp": ("UDP", {"src": ("src", _number), "dst": ("dst", _number)}),
    "sctp": ("SCTP", {"src": ("src", _number), "dst": ("dst", _number)}),
    "icmp": ("ICMP", {"type": ("type", _number), "code": ("code", _number)}),
    "icmpv6": ("ICMPv6", {"type": ("type", _number), "code": ("code", _number)}),
    "nd": ("ND", {"target": ("target", v.any_ipv6), "sll": ("sll", v.mac), "tll": ("tll", v.mac)}),
    "tunnel": (
        "Tunnel",
        {
            "tun_id": ("tun_id", _number),
            "src": ("ipv4_src", v.ipv4),
            "dst": ("ipv4_dst", v.ipv4),
            "ipv6_src": ("ipv6_src", v.any_ipv6),
            "ipv6_dst": ("ipv6_dst", v.any_ipv6),
            "tos": ("ipv4_tos", _number),
            "ttl": ("ipv4_ttl", _number),
            "tp_src": ("tp_src", _number),
            "tp_dst": ("tp_dst", _number),
        },
    ),
}


def _parts(text):
    """Split at commas outside brackets."""
    if len(text) <= _USUAL_LENGTH:
        if not _BRACKET.search(text):
            return [part.strip() for part in text.split(",") if part.strip()]
        parts = _PART.findall(text)
        if sum([len(part) for part in parts]) + len(parts) - 1 == len(text):
            return [part.strip() for part in parts if part.strip()]
    return _unusual_parts(text)


def _unusual_parts(text):
    """Like _parts(), for arbitrary text."""
    parts, depth, start = [], 0, 0
    for match in _DELIMITER.finditer(text):
        delimiter = match.group()
        if delimiter in "({":
            depth += 1
        elif delimiter in ")}":
            depth -= 1
        elif depth == 0:
            parts.append(text[start : match.start()])
            start = match.end()
        if not 0 <= depth <= _MAX_DEPTH:
            raise ValueError("brackets do not fit")
    if depth:
        raise ValueError("brackets do not fit")
    parts.append(text[start:])
    return [part.strip() for part in parts if part.strip()]


class _Cache(dict):  # type: ignore[type-arg]  # Python 2.7 has no annotations
    """A cache of parsed texts. Flows share its values, so do not modify them."""

    def __init__(self, read):
        dict.__init__(self)
        self.read = read

    def __missing__(self, text):
        value = self.read(text)
        if len(text) <= _MAX_CACHED_LENGTH:
            if len(self) >= _CACHE_SIZE:
                self.clear()
            self[text] = value
        return value


# The text of a key is here everything but its last bracket.


def _texts_of_keys(text):
    texts = text.split("),")
    texts[-1] = texts[-1][:-1]
    if text.endswith(")") and "{" not in text and "}" not in text:
        # With one bracket in each this is all; but for flags(...) at the end of a tunnel.
        nested = [key_text for key_text in texts if ")" in key_text]
        if text.count("(") == len(texts) + len(nested) and all(_PAIR_INSIDE.match(key_text) for key_text in nested):
            return texts
    texts = _KEYS_IN_A_ROW.findall(text) if len(text) <= _USUAL_LENGTH else []
    if sum([len(key_text) for key_text in texts]) + 2 * len(texts) - 1 == len(text):
        return texts
    return [_without_last_bracket(part) for part in _parts(text)]


def _without_last_bracket(text):
    if not text.endswith(")"):
        raise ValueError("not a key")
    return text[:-1]


def _keys(text):
    """Keys, their masks (None where there is none), and the texts of keys that could not be read."""
    unread, cached = [], _cached_keys.get
    pairs = [cached(key_text) or _new_key(key_text, unread) for key_text in _texts_of_keys(text)]
    return [key for key, _mask in pairs], [mask for _key, mask in pairs], unread


def _readable_keys(text):
    """Keys and masks in a text that nearly all flows of a port have, all of which can be read."""
    keys, masks, unread = _keys(text.rstrip(","))
    if unread:
        raise ValueError("unread keys")
    return keys, masks


def _usual_flow(
    head, tun_id, tunnel, port,
    src_mac, src_mac_mask, dst_mac, dst_mac_mask, ethertype,
    src, src_mask, dst, dst_mask, network,
    transport, src_port, src_port_mask, dst_port, dst_port_mask, rest,
    packets, size, used, flags, actions,
    pton=socket.inet_pton, inet=socket.AF_INET,
):  # fmt: skip
    """Build a flow from the groups of _USUAL; unmatched groups are None."""
    unread = []
    keys, masks = _cached_key_lists[head] if head else ([], [])
    if tun_id is not None:
        key, mask = _tunnel_key(tun_id, tunnel)
        keys, masks = keys + [key], masks + [mask]  # noqa: RUF005 (Python 2.7)
    more_keys, more_masks = _cached_key_lists[port]
    key, mask = _cached_keys[ethertype]
    keys = keys + more_keys + [{"key": "Ethernet", "src": src_mac, "dst": dst_mac}, key]
    masks = masks + more_masks + [_cached_masks["eth", src_mac_mask, dst_mac_mask, None], mask]
    if src is not None:
        pton(inet, src)
        pton(inet, dst)
        key = {"key": "IPv4", "src": src, "dst": dst}
        key.update(_cached_keys["ipv4(" + network][0])
        keys.append(key)
        masks.append(_cached_masks["ipv4", src_mask, dst_mask, network])
        if transport is not None:
            keys.append({"key": _KEYS[transport][0], "src": int(src_port), "dst": int(dst_port)})
            masks.append(_cached_masks[transport, src_port_mask, dst_port_mask, None])
    if rest is not None:
        if len(rest) <= _MAX_REST_LENGTH:
            more_keys, more_masks = _cached_key_lists[rest]
        else:
            more_keys, more_masks, unread = _keys(rest)
        keys += more_keys
        masks += more_masks
    return _flow(keys, masks, unread, packets, size, used, flags, actions)


def _read_mask(name_and_texts):
    """The mask of a key, from its name, the masks of its first two fields (None where there is none), and the text of the others."""
    name, src, dst, others = name_and_texts
    result_name, fields = _KEYS[name]
    mask = {"key": result_name}
    for field, text in (("src", src), ("dst", dst)):
        if text is not None:
            mask[field] = fields[field][1](text)
    if others is not None:
        mask.update(_cached_keys[name + "(" + others][1] or {})
    return mask if len(mask) > 1 else None


def _new_key(text, unread):
    name, bracket, inside = text.partition("(")
    if not bracket:
        raise ValueError("not a key")
    try:
        return _UNCACHED_KEYS[name](text, inside) if name in _UNCACHED_KEYS else _cached_keys[text]
    except (ValueError, KeyError, TypeError):
        unread.append(text + ")")
        return {"key": name, "value": inside}, None


def _key(text):
    """One key and its mask, from the text of them."""
    name, _bracket, inside = text.partition("(")
    return _UNCACHED_KEYS[name](text, inside) if name in _UNCACHED_KEYS else _cached_keys[text]


def _read_key(text):
    """The slow path of _key()."""
    name, bracket, inside = text.partition("(")
    if not bracket:
        raise ValueError("not a key")
    if name == "encap":
        return _encap(text, inside)
    if name == "vlan":
        return {"key": "VLAN", "tci": _tci(inside)}, None
    if name not in _KEYS:
        return {"key": name, "value": inside}, None
    result_name, fields = _KEYS[name]
    bare = "" in fields
    key, mask = {"key": result_name}, {"key": result_name}
    for part in _parts(inside):
        field, equals, text = ("", "", part) if bare else part.partition("=")
        value, slash, mask_text = text.partition("/")
        if field in fields:
            result_field, read = fields[field]
            key[result_field] = read(value)
            if slash:
                mask[result_field] = read(mask_text)
        else:
            # geneve({...}), flags(df|key): kept as text
            key[field.partition("(")[0]] = text if equals else field.partition("(")[2].rstrip(")")
    return key, (mask if len(mask) > 1 else None)


_cached_keys = _Cache(_read_key)


def _pair_parser(name, first, second, value, read):
    """Return a parser for keys that start with two rarely repeated values of this pattern.

    The rest of the key is usually cached. Other keys take the slow path.
    """
    result_name = _KEYS[name][0]
    value += "(?:/" + value + "|)"
    match = re.compile(first + "=" + value + "," + second + "=" + value + r"(?:,(.*)|)\Z").match
    begin = name + "("

    def read_key(text, inside):
        values = match(inside)
        if values is None:
            return _cached_keys[text]
        first_value, first_mask, second_value, second_mask, rest = values.groups()
        key, mask = {"key": result_name, first: read(first_value), second: read(second_value)}, None
        if first_mask is not None:
            mask = {"key": result_name, first: read(first_mask)}
        if second_mask is not None:
            mask = mask or {"key": result_name}
            mask[second] = read(second_mask)
        if rest is not None:
            other_fields, other_masks = _cached_keys[begin + rest]
            key.update(other_fields)
            if other_masks is not None:
                mask = dict(mask, **other_masks) if mask else other_masks
        return key, mask

    return read_key


def _tunnel(text, inside):
    """Parse a tunnel key. The endpoints are cached, and the ID is not."""
    match = _TUNNEL.match(inside)
    if match is None:
        return _cached_keys[text]
    return _tunnel_key(*match.groups())


def _tunnel_key(number, rest):
    key = {"key": "Tunnel", "tun_id": int(number, 0)}
    other_fields, mask = _cached_keys["tunnel(" + rest]
    key.update(other_fields)
    return key, mask


def _arp(text, inside):
    """Parse an ARP key. Only the operation is cached."""
    match = _ARP.match(inside)
    if match is None:
        return _cached_keys[text]
    sip, sip_mask, tip, tip_mask, operation, sha, sha_mask, tha, tha_mask = match.groups()
    key = {"key": "ARP", "sip": v.quick_ipv4(sip), "tip": v.quick_ipv4(tip), "sha": sha, "tha": tha}
    other_fields, operation_mask = _cached_keys["arp(" + operation]
    key.update(other_fields)
    masks = (("sip", sip_mask and v.ipv4(sip_mask)), ("tip", tip_mask and v.ipv4(tip_mask)), ("sha", sha_mask), ("tha", tha_mask))
    mask = dict([(field, bits) for field, bits in masks if bits is not None], **(operation_mask or {}))
    return key, dict(mask, key="ARP") if mask else None


def _encap(_text, inside):
    """The keys in a VLAN's tag."""
    keys, masks, unread = _keys(inside)
    if unread:
        raise ValueError("unread keys inside")
    masks = [mask for mask in masks if mask]
    return {"key": "Encap", "keys": keys}, ({"key": "Encap", "keys": masks} if masks else None)


_NUMBER = r"(0x[0-9a-f]{1,16}|0|[1-9][0-9]{0,19})"
_ARP = re.compile(
    "sip=([0-9.]{7,15})(?:/([0-9.]{7,15})|),tip=([0-9.]{7,15})(?:/([0-9.]{7,15})|),(op=[^,]*)"
    ",sha=" + v.MAC_TEXT + "(?:/" + v.MAC_TEXT + "|),tha=" + v.MAC_TEXT + "(?:/" + v.MAC_TEXT + r"|)\Z"
)
_TUNNEL = re.compile(r"tun_id=" + _NUMBER + r",(.*)\Z")
# Parsers for keys that rarely repeat.
_UNCACHED_KEYS = {
    "eth": _pair_parser("eth", "src", "dst", v.MAC_TEXT, str),
    "ipv4": _pair_parser("ipv4", "src", "dst", "([^,/]*)", v.quick_ipv4),
    "ipv6": _pair_parser("ipv6", "src", "dst", "([^,/]*)", v.any_ipv6),
    "arp": _arp,
    "tcp": _pair_parser("tcp", "src", "dst", _NUMBER, _number),
    "udp": _pair_parser("udp", "src", "dst", _NUMBER, _number),
    "sctp": _pair_parser("sctp", "src", "dst", _NUMBER, _number),
    "tunnel": _tunnel,
    "encap": _encap,
}


# A common flow: repeating parts are captured as a whole, and varying values one by one.
_DECIMAL = "(0|[1-9][0-9]{0,4})"
_PORT_PAIR = "src=" + _DECIMAL + "(?:/" + _NUMBER + "|),dst=" + _DECIMAL + "(?:/" + _NUMBER + "|)"
_ADDRESS = "([0-9.]{7,15})"
_ADDRESS_PAIR = "src=" + _ADDRESS + "(?:/" + _ADDRESS + "|),dst=" + _ADDRESS + "(?:/" + _ADDRESS + "|)"
_USUAL = re.compile(
    "(?:ufid:[-0-9a-f]+, |)"
    r"((?:(?:skb_[a-z]+|ct_[a-z]+|recirc_id|dp_hash)\([^(),]*\),)*)"
    r"(?:tunnel\(tun_id=" + _NUMBER + r",([^(){}]{1,200}(?:\([^(){}]{1,100}\)|))\),|)"
    r"(in_port\([^(),]*\)(?:,packet_type\([^()]*\)|))"
    r",eth\(src=" + v.MAC_TEXT + "(?:/" + v.MAC_TEXT + "|),dst=" + v.MAC_TEXT + "(?:/" + v.MAC_TEXT + r"|)\)"
    r",(eth_type\([^(),]*)\)"
    r"(?:,ipv4\(" + _ADDRESS_PAIR + r",([^()]{1,200})\)(?:,(tcp|udp|sctp)\(" + _PORT_PAIR + r"\)|)|)"
    "(?:,([^ ]*)|), packets:([0-9]{1,20}), bytes:([0-9]{1,20}), used:(never|[0-9.]{1,20})s?,"
    "(?: flags:([^,\\s]*),|)(?: [a-z_]+:[^,\\s]*,)* actions:([^\\n]*)\\n?\\Z"
)
# What most flows to another host do.
_SENT = re.compile(r"set\(tunnel\(tun_id=" + _NUMBER + r",([^(){}]{1,200}(?:\([^(){}]{1,100}\)|))\)\),(.*)\Z")
_cached_key_lists = _Cache(_readable_keys)
_cached_masks = _Cache(_read_mask)


def _tci(text):
    fields = dict(part.partition("=")[0::2] for part in _parts(text))
    values = {name: _number(printed.partition("/")[0]) for name, printed in fields.items()}
    return values["tci"] if "tci" in values else values.get("vid", 0) | values.get("pcp", 0) << 13


def _action(text):
    """Parse one action. Actions that MidoNet lacks are kept as text."""
    name, bracket, inside = text.partition("(")
    if name == "set" and inside.endswith("))"):
        return {"action": "SetKey", "key": _key(inside[:-2])[0]}
    if name in ("pop_vlan", "push_vlan"):
        return {"action": "PopVLAN" if name == "pop_vlan" else "PushVLAN", "text": inside[:-1]}
    if bracket or name in ("drop", "ct_clear", "push_eth", "pop_eth", "pop_nsh", "ct", "recirc"):
        return {"action": name, "text": inside[:-1]}
    return {"action": "Output", "port": int(name) if name.isdigit() else name}


def _actions(text):
    """Return the parsed actions and the texts that could not be parsed."""
    actions, unread = [], []
    match = _SENT.match(text)
    if match is not None:
        number, tunnel, rest = match.groups()
        try:
            actions, text = [{"action": "SetKey", "key": _tunnel_key(number, tunnel)[0]}], rest
        except (ValueError, KeyError, TypeError):
            pass  # found out below
    while "(" in text and " " not in text and len(text) <= _USUAL_LENGTH:
        # Set actions rarely repeat, but the others do.
        head, _comma, rest = text.partition(",")
        if "(" in head:
            head, _comma, rest = text.partition(")),")
            if not head.startswith("set(") or head.count("(") != head.count(")") + 2 or "{" in head:
                break
            actions.append(_read_action(head + "))", unread))
        elif head:
            actions.append(_read_action(head, unread))
        text = rest
    more, unread_more = _cached_actions[text]
    return actions + more, unread + unread_more


def _read_actions(text):
    """The slow path of _actions()."""
    # Userspace datapaths print extra fields after the actions.
    text = text.partition(", dp-extra-info:")[0].rstrip()
    if " " in text:
        # The end of this line is missing, and it goes on with the next one.
        raise ValueError("not actions")
    unread = []
    return [_read_action(action, unread) for action in (_parts(text) if text not in ("drop", "") else ())], unread


def _read_action(text, unread):
    try:
        return _action(text)
    except (ValueError, KeyError, TypeError):
        unread.append(text)
        name, _bracket, inside = text.partition("(")
        return {"action": name, "text": inside[:-1]}


_cached_actions = _Cache(_read_actions)


def _tcp_flags(text):
    names = [_FLAGS[flag] for flag in text if flag in _FLAGS] if text else []
    return v.flag_bits(names), names


_cached_tcp_flags = _Cache(_tcp_flags)


def _flow(keys, masks, unread, packets, size, used, flags, actions):
    actions, unread_actions = _actions(actions)
    flags, names = _cached_tcp_flags[flags or ""]
    return {
        "keys": keys,
        "masks_per_key": masks,
        "match": None,
        "mask": None,
        "actions": actions,
        "packets": int(packets),
        "bytes": int(size),
        "tcp_flags": flags,
        "tcp_flag_names": names,
        # The tool prints an age, not a timestamp.
        "last_used_ms": 0 if used == "never" else None,
        "idle_s": None if used == "never" else float(used),
        "unknown": unread + unread_actions,
    }


def flow(line):
    """Parse the flow in a line. Raises ValueError if there is none."""
    match = _USUAL.match(line.decode("utf-8", "replace"))
    if match is not None:
        try:
            return _usual_flow(*match.groups())
        except (ValueError, KeyError, TypeError, socket.error):
            pass  # parse each key to find the invalid one
    match = _LINE.match(line)
    if match is None:
        raise ValueError("not a flow")
    groups = [None if group is None else group.decode("utf-8", "replace") for group in match.groups()]
    try:
        keys, masks, unread = _keys(groups[0])
        return _flow(keys, masks, unread, *groups[1:])
    except (ValueError, KeyError, TypeError) as problem:
        raise ValueError(str(problem))


def flows(data):
    """The flow in one line, as a list."""
    try:
        return [flow(data)]
    except ValueError:
        return []


class Reader:
    """Reads regions of lines, and passes each flow to `sink(row, line)`."""

    def __init__(self, sink, unknown):
        self.sink = sink
        self.unknown = unknown
        self.flows = 0
        self.layout = None

    def read(self, data, match=None):
        """Read complete lines. If there is a filter, only the filter inspects the flows."""
        for line in data.split(b"\n"):
            try:
                parsed = flow(line)
            except ValueError:
                if not _HEADING.match(line):
                    self.unknown.add(line)
                continue
            self.flows += 1
            if parsed["unknown"]:
                self.unknown.flows += 1
                for text in parsed["unknown"]:
                    self.unknown.add(text.encode("utf-8"))
            view = View(parsed)
            if not match or match.accepts(view):
                self.sink(row(parsed, view), line)

    def end(self, rest):
        """Handle the text after the last newline; returns True if there is none."""
        return not rest.strip()
