# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse mm-dpctl flows into typed dictionaries.

Runs on any Python from 2.7 on. A flow has

keys, masks_per_key   the match as the kernel's keys, and for each its mask (None where none is printed); None in 5.x
match, mask           the match as FlowMatch's fields, and the keys of its FlowMask; None before 5.x
actions               in order; an empty list drops the packet; None when they could not be read
packets, bytes        numbers since the flow was made
tcp_flags, tcp_flag_names
last_used_ms          milliseconds of the kernel's monotonic clock; 0: never used
unknown               the lines that were not understood
"""

from __future__ import absolute_import, division, print_function

import re

from . import values as v

__metaclass__ = type

_ANSI = re.compile(r"\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b]*(?:\x07|\x1b\\))")
_FLOW = re.compile(r"\s*Flow\s*:?\s*\Z", re.IGNORECASE)
_LABEL = re.compile(r"\s*(match keys|match|mask|actions|stats|tcp ?flags|last ?used ?time)\s*:\s*", re.IGNORECASE)
_DELIMITER = re.compile(r"[{}\[\]]|, ")
# Real dumps nest four levels deep.
_MAX_DEPTH = 16
# The cache size per kind. Masks, ports and tunnel endpoints repeat often.
_CACHE_SIZE = 4096
_MAX_CACHED_LENGTH = 2000


def _inside(text, name, brackets="{}"):
    """The text between the braces of name{...}."""
    start = name + brackets[0]
    if not text.startswith(start) or not text.endswith(brackets[1]):
        raise ValueError("not " + name)
    return text[len(start) : -1]


def _parts(text):
    """Split at commas outside brackets."""
    if not text:
        return []
    if "{" not in text and "[" not in text:
        return text.split(", ")
    parts, depth, start = [], 0, 0
    for matched in _DELIMITER.finditer(text):
        delimiter = matched.group()
        if delimiter in "{[":
            depth += 1
        elif delimiter in "}]":
            depth -= 1
        elif depth == 0:
            parts.append(text[start : matched.start()])
            start = matched.end()
        if not 0 <= depth <= _MAX_DEPTH:
            raise ValueError("brackets do not fit")
    if depth:
        raise ValueError("brackets do not fit")
    parts.append(text[start:])
    return parts


def _list(text):
    return _parts(_inside(text, "", "[]"))


_PAIR = (("src", v.unsigned16), ("dst", v.unsigned16))

# By class: the name in the result, and its fields in order; a class that prints one bare value (InPort{3}) has one field.
_BARE = {
    "InPort": ("InPort", "port", v.signed32),
    "Priority": ("Priority", "priority", v.signed32),
    "EtherType": ("EtherType", "type", v.hexadecimal16),
    "VLAN": ("VLAN", "tci", v.unsigned16),
}
_KEYS = {
    "Ethernet": ("Ethernet", (("src", v.mac), ("dst", v.mac))),
    "KeyIPv4": (
        "IPv4",
        (("src", v.ipv4), ("dst", v.ipv4), ("proto", v.unsigned8), ("tos", v.unsigned8), ("ttl", v.unsigned8), ("frag", v.unsigned8)),
    ),
    "IPv6": (
        "IPv6",
        (
            ("src", v.ipv6),
            ("dst", v.ipv6),
            ("label", v.signed32),
            ("proto", v.unsigned8),
            ("tclass", v.unsigned8),
            ("hlimit", v.unsigned8),
            ("frag", v.unsigned8),
        ),
    ),
    "KeyARP": ("ARP", (("sip", v.ipv4), ("tip", v.ipv4), ("op", v.unsigned16), ("sha", v.mac), ("tha", v.mac))),
    "TCP": ("TCP", _PAIR),
    "UDP": ("UDP", _PAIR),
    "SCTP": ("SCTP", _PAIR),
    "ICMP": ("ICMP", (("type", v.hexadecimal8), ("code", v.unsigned8))),
    "ICMPEcho": ("ICMPEcho", (("type", v.hexadecimal8), ("code", v.unsigned8), ("id", v.unsigned16))),
    "ICMPv6": ("ICMPv6", (("type", v.unsigned8), ("code", v.unsigned8))),
    "ND": ("ND", (("target", v.ipv6), ("sll", v.mac), ("tll", v.mac))),
    "Tunnel": (
        "Tunnel",
        (
            ("tun_id", v.signed64),
            ("ipv4_src", v.ipv4),
            ("ipv4_dst", v.ipv4),
            ("tun_flag", v.unsigned16),
            ("ipv4_tos", v.unsigned8),
            ("ipv4_ttl", v.unsigned8),
        ),
    ),
}
_ACTIONS = {
    "Output": (("port", v.signed32),),
    "PopVLAN": (),
    "PushVLAN": (("tpid", v.unsigned16), ("tci", v.unsigned16)),
    "ToUserspace": (("socket", v.signed32), ("data", lambda text: None if text == "null" else v.signed64(text))),
}
_MATCH = {
    "InputPortNumber": v.signed32,
    "TunnelKey": v.signed64,
    "TunnelSrc": v.ipv4,
    "TunnelDst": v.ipv4,
    "TunnelTOS": v.unsigned8,
    "TunnelTTL": v.unsigned8,
    "EthSrc": v.mac,
    "EthDst": v.mac,
    "EtherType": v.four_digits,
    "VlanId": lambda text: [v.unsigned16(element) for element in _list(text)],
    "NetworkSrc": v.address,
    "NetworkDst": v.address,
    "NetworkProto": v.protocol,
    "ArpOp": v.unsigned8,
    "NetworkTTL": v.unsigned8,
    "NetworkTOS": v.unsigned8,
    "FragmentType": v.fragment,
    "SrcPort": v.unsigned16,
    "DstPort": v.unsigned16,
    "IcmpId": v.unsigned16,
    "IcmpData": lambda text: [v.unsigned8(element) for element in _list(text)],
    "UserspaceMark": v.signed32,
}


def _form(fields):
    """Compile (name, converter) pairs into the form that _fields() takes: (pattern for "a=1, b=2", names, converters)."""
    pattern = re.compile(", ".join(name + "=([^,]*)" for name, _read in fields) + r"\Z")
    return pattern, [name for name, _read in fields], [read for _name, read in fields]


_KEY_FORMS = {printed: (result_name, _form(fields)) for printed, (result_name, fields) in _KEYS.items()}
_ACTION_FORMS = {name: _form(fields) for name, fields in _ACTIONS.items()}
_STATS_FORM = _form((("packets", v.signed64), ("bytes", v.signed64)))
_SAMPLE_FORM = _form((("probability", v.signed32),))
_ICMP_ERROR_FORM = _form((("type", v.hexadecimal8), ("code", v.unsigned8)))


def _fields(text, form):
    pattern, names, readers = form
    matched = pattern.match(text)
    if not matched:
        raise ValueError("other fields")
    return {name: read(value) for name, read, value in zip(names, readers, matched.groups())}


def _cached(read):
    """Cache the function's results for the last few thousand texts. Equal texts share one result object."""
    cache = {}

    def cached_read(text):
        try:
            return cache[text]
        except KeyError:
            value = read(text)
            if len(text) <= _MAX_CACHED_LENGTH:
                if len(cache) >= _CACHE_SIZE:
                    cache.clear()
                cache[text] = value
            return value

    cached_read.__doc__ = read.__doc__
    return cached_read


@_cached
def key(text):
    """One key or mask: KeyIPv4{src=10.0.13.69, ...}. ValueError when it is not understood."""
    name = text.partition("{")[0]
    inside = _inside(text, name)
    if name in _BARE:
        result_name, field, convert = _BARE[name]
        return {"key": result_name, field: convert(inside)}
    if name in _KEY_FORMS:
        result_name, form = _KEY_FORMS[name]
        result = _fields(inside, form)
        result["key"] = result_name
        return result
    if name == "Encap":
        return {"key": "Encap", "keys": [key(element) for element in _list(inside[len("keys=") :] if inside.startswith("keys=") else "")]}
    if name == "ICMPError":
        start, _data, data = inside.partition(", data=")
        return dict(_fields(start, _ICMP_ERROR_FORM), key=name, data=[v.unsigned8(element) for element in _list(data)])
    if name == "TCPFlags":
        if len(inside) < 2 or inside[0] != "'" or inside[-1] != "'":
            raise ValueError("TCP flags are not quoted")
        names = v.flag_names(inside[1:-1])
        return {"key": "TCPFlags", "flags": v.flag_bits(names), "names": names}
    raise ValueError("not a flow key")


@_cached
def action(text):
    """One action. ValueError when it is not understood."""
    name = text.partition("{")[0]
    inside = _inside(text, name)
    if name in _ACTION_FORMS:
        return dict(_fields(inside, _ACTION_FORMS[name]), action=name)
    if name == "SetKey":
        return {"action": "SetKey", "key": key(inside)}
    if name == "Sample":
        number, actions = _parts(inside)
        inner = None if actions == "actions=null" else [action(element) for element in _list(actions.partition("=")[2])]
        return dict(_fields(number, _SAMPLE_FORM), action="Sample", actions=inner)
    raise ValueError("not an action")


def match(text):
    """FlowMatch[InputPortNumber=3, ...]: the fields that are set. ValueError when it is not understood."""
    result = {}
    for part in _parts(_inside(text, "FlowMatch", "[]")):
        name, _equals, value = part.partition("=")
        if name not in _MATCH:
            raise ValueError("not a field of FlowMatch")
        # The operation of ARP is where FlowMatch keeps it.
        result["NetworkProto" if name == "ArpOp" else name] = _MATCH[name](value)
    return result


@_cached
def mask(text):
    """FlowMask[KEY, KEY]: its keys. ValueError when it is not understood."""
    return [key(element) for element in _parts(_inside(text, "FlowMask", "[]"))]


def flows(text):
    """Parse the flows in a text, assuming that all are complete."""
    result = []
    flow = section = None
    for line in text.split("\n"):
        if section is not None and _read_usual(flow, section, line):
            continue
        name, text = _split_label(line)
        if name is None and _FLOW.match(text):
            flow = _new_flow()
            result.append(flow)
            section = None
        elif flow is not None and (name or text):
            section = _read_line(flow, section, name, text, line)
    for flow in result:
        _drop_unread_keys(flow)
    return result


def _read_usual(flow, section, line):
    """Fast path for a key, mask or action at its usual indentation. Returns False for any other line."""
    try:
        if line.startswith("      ") and not line.startswith("       "):
            if section == "actions":
                flow["actions"].append(action(line[6:]))
            else:
                parsed_key = key(line[6:])
                flow["keys"].append(parsed_key)
                flow["masks_per_key"].append(None)
            return True
        if line.startswith("        mask: ") and section == "keys":
            flow["masks_per_key"][-1] = key(line[14:])
            return True
    except (ValueError, TypeError, IndexError, AttributeError):
        pass
    return False


def _new_flow():
    return {
        "keys": None,
        "masks_per_key": None,
        "match": None,
        "mask": None,
        "actions": None,
        "packets": None,
        "bytes": None,
        "tcp_flags": None,
        "tcp_flag_names": None,
        "last_used_ms": None,
        "unknown": [],
    }


@_cached
def _split_label(line):
    """Split a line into its label, if any, and the rest."""
    text = _ANSI.sub("", line).rstrip("\r") if "\x1b" in line or "\r" in line else line
    label = _LABEL.match(text)
    if not label:
        return None, text.strip()
    return label.group(1).lower().replace(" ", ""), text[label.end() :].strip()


def _read_line(flow, section, name, text, line):
    """Read a line, split into its label `name` and `text`, into the flow. Returns the next line's section: "keys", "actions" or None."""
    try:
        if name is None:
            _read_unlabelled(flow, section, text)
        else:
            section = {"matchkeys": "keys", "actions": "actions"}.get(name)
            if text in ("empty", "[]") or (name == "mask" and not text.startswith("FlowMask")):
                section = "keys" if name == "mask" else None
            _read_labelled(flow, name, text)
    except (ValueError, TypeError, IndexError):
        flow["unknown"].append(_ANSI.sub("", line).strip()[:300])
        if name == "actions":
            section = None
    return section


def _read_unlabelled(flow, section, text):
    if section == "keys":
        if flow["keys"] is None:
            flow["keys"], flow["masks_per_key"] = [], []
        # Keep a slot for an unparsed key, so that its mask is not assigned to the previous key.
        flow["keys"].append(None)
        flow["masks_per_key"].append(None)
        flow["keys"][-1] = key(text)
    elif section == "actions":
        flow["actions"].append(action(text))
    else:
        raise ValueError("no line of a flow")


def _read_labelled(flow, name, rest):
    if name == "matchkeys":
        flow["keys"], flow["masks_per_key"] = [], []
        if rest not in ("", "empty"):
            raise ValueError("text after the label")
    elif name == "match":
        flow["match"] = match(rest)
    elif name == "mask" and rest.startswith("FlowMask"):
        flow["mask"] = mask(rest)
    elif name == "mask":
        flow["masks_per_key"][-1] = key(rest)
    elif name == "actions":
        flow["actions"] = []
        if rest not in ("", "empty", "[]"):
            flow["actions"] = None
            raise ValueError("text after the label")
    elif name == "stats":
        flow.update(_fields(_inside(rest, "FlowStats"), _STATS_FORM))
    elif name == "tcpflags":
        names = v.byte_flag_names(rest)
        flow["tcp_flags"], flow["tcp_flag_names"] = v.flag_bits(names), names
    else:  # the only label left is "lastusedtime"
        flow["last_used_ms"] = v.signed64(rest)


def _drop_unread_keys(flow):
    if flow["keys"] is not None and None in flow["keys"]:
        flow["masks_per_key"] = [key_mask for flow_key, key_mask in zip(flow["keys"], flow["masks_per_key"]) if flow_key is not None]
        flow["keys"] = [flow_key for flow_key in flow["keys"] if flow_key is not None]
