# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse every field of the flows in an mm-dpctl dump into dictionaries. Start at flows().

Runs on Python 2.7 and newer.
"""

from __future__ import absolute_import, division, print_function

import re

from . import values

__metaclass__ = type

_ANSI = re.compile(r"\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b]*(?:\x07|\x1b\\))")
_FLOW_HEADING = re.compile(r"\s*Flow\s*:?\s*\Z", re.IGNORECASE)
_LABEL = re.compile(r"\s*(match keys|match|mask|actions|stats|tcp ?flags|last ?used ?time)\s*:\s*", re.IGNORECASE)
_DELIMITER = re.compile(r"[{}\[\]]|, ")
# Real dumps nest four levels deep.
_MAX_DEPTH = 16
# The number of results that each cached parser keeps. Masks, ports and tunnel endpoints repeat often.
_CACHE_SIZE = 4096
_MAX_CACHED_LENGTH = 2000
_ITEM_INDENT = " " * 6
_DEEPER_INDENT = " " * 7
_KEY_MASK_PREFIX = "        mask: "


def _unwrap(text, name, brackets="{}"):
    """Return the text between the brackets of "name{...}", or raise ValueError if the text has another form."""
    start = name + brackets[0]
    if not text.startswith(start) or not text.endswith(brackets[1]):
        raise ValueError("not " + name)
    return text[len(start) : -1]


def _split_items(text):
    """Split text at the commas outside brackets: "a, b{c, d}" becomes ["a", "b{c, d}"].

    Raises:
        ValueError: The brackets are unbalanced or nested too deeply.
    """
    if not text:
        return []
    if "{" not in text and "[" not in text:
        return text.split(", ")
    parts = []
    depth = 0
    start = 0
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


def _split_list(text):
    """Split a printed Java list such as "[a, b]" into its items, or raise ValueError if it is malformed."""
    return _split_items(_unwrap(text, "", "[]"))


_PORT_FIELDS = (("src", values.unsigned16), ("dst", values.unsigned16))

# Keys that print a single unnamed value, such as InPort{3}. Printed name: (name in the result, field name, converter).
_SINGLE_VALUE_KEYS = {
    "InPort": ("InPort", "port", values.signed32),
    "Priority": ("Priority", "priority", values.signed32),
    "EtherType": ("EtherType", "type", values.hexadecimal16),
    "VLAN": ("VLAN", "tci", values.unsigned16),
}
# Keys with named fields. Printed name: (name in the result, (field name, converter) pairs in the printed order).
_KEYS = {
    "Ethernet": ("Ethernet", (("src", values.mac), ("dst", values.mac))),
    "KeyIPv4": (
        "IPv4",
        (
            ("src", values.ipv4),
            ("dst", values.ipv4),
            ("proto", values.unsigned8),
            ("tos", values.unsigned8),
            ("ttl", values.unsigned8),
            ("frag", values.unsigned8),
        ),
    ),
    "IPv6": (
        "IPv6",
        (
            ("src", values.ipv6),
            ("dst", values.ipv6),
            ("label", values.signed32),
            ("proto", values.unsigned8),
            ("tclass", values.unsigned8),
            ("hlimit", values.unsigned8),
            ("frag", values.unsigned8),
        ),
    ),
    "KeyARP": ("ARP", (("sip", values.ipv4), ("tip", values.ipv4), ("op", values.unsigned16), ("sha", values.mac), ("tha", values.mac))),
    "TCP": ("TCP", _PORT_FIELDS),
    "UDP": ("UDP", _PORT_FIELDS),
    "SCTP": ("SCTP", _PORT_FIELDS),
    "ICMP": ("ICMP", (("type", values.hexadecimal8), ("code", values.unsigned8))),
    "ICMPEcho": ("ICMPEcho", (("type", values.hexadecimal8), ("code", values.unsigned8), ("id", values.unsigned16))),
    "ICMPv6": ("ICMPv6", (("type", values.unsigned8), ("code", values.unsigned8))),
    "ND": ("ND", (("target", values.ipv6), ("sll", values.mac), ("tll", values.mac))),
    "Tunnel": (
        "Tunnel",
        (
            ("tun_id", values.signed64),
            ("ipv4_src", values.ipv4),
            ("ipv4_dst", values.ipv4),
            ("tun_flag", values.unsigned16),
            ("ipv4_tos", values.unsigned8),
            ("ipv4_ttl", values.unsigned8),
        ),
    ),
}
_ACTIONS = {
    "Output": (("port", values.signed32),),
    "PopVLAN": (),
    "PushVLAN": (("tpid", values.unsigned16), ("tci", values.unsigned16)),
    "ToUserspace": (("socket", values.signed32), ("data", lambda text: None if text == "null" else values.signed64(text))),
}
_MATCH_CONVERTERS = {
    "InputPortNumber": values.signed32,
    "TunnelKey": values.signed64,
    "TunnelSrc": values.ipv4,
    "TunnelDst": values.ipv4,
    "TunnelTOS": values.unsigned8,
    "TunnelTTL": values.unsigned8,
    "EthSrc": values.mac,
    "EthDst": values.mac,
    "EtherType": values.four_hex_digits,
    "VlanId": lambda text: [values.unsigned16(element) for element in _split_list(text)],
    "NetworkSrc": values.address,
    "NetworkDst": values.address,
    "NetworkProto": values.protocol,
    "ArpOp": values.unsigned8,
    "NetworkTTL": values.unsigned8,
    "NetworkTOS": values.unsigned8,
    "FragmentType": values.fragment,
    "SrcPort": values.unsigned16,
    "DstPort": values.unsigned16,
    "IcmpId": values.unsigned16,
    "IcmpData": lambda text: [values.unsigned8(element) for element in _split_list(text)],
    "UserspaceMark": values.signed32,
}


def _compile_format(fields):
    """Compile (field name, converter) pairs into a format for _parse_fields(): (pattern for "a=1, b=2", names, converters)."""
    pattern = re.compile(", ".join(name + "=([^,]*)" for name, _convert in fields) + r"\Z")
    return pattern, [name for name, _convert in fields], [convert for _name, convert in fields]


_KEY_FORMATS = {printed: (result_name, _compile_format(fields)) for printed, (result_name, fields) in _KEYS.items()}
_ACTION_FORMATS = {name: _compile_format(fields) for name, fields in _ACTIONS.items()}
_STATS_FORMAT = _compile_format((("packets", values.signed64), ("bytes", values.signed64)))
_SAMPLE_FORMAT = _compile_format((("probability", values.signed32),))
_ICMP_ERROR_FORMAT = _compile_format((("type", values.hexadecimal8), ("code", values.unsigned8)))


def _parse_fields(text, field_format):
    """Parse text such as "src=80, dst=443" into a dict of converted values, using a format from _compile_format().

    Raises:
        ValueError: The text has other fields than the format, or a value is invalid.
    """
    pattern, names, converters = field_format
    matched = pattern.match(text)
    if not matched:
        raise ValueError("other fields")
    return {name: convert(value) for name, convert, value in zip(names, converters, matched.groups())}


def _cached(parse):
    """Decorate a parser of one string with a bounded cache.

    Equal texts share one result object, so callers must not modify it.
    """
    cache = {}

    def cached_parse(text):
        """Return the cached result or parse the text; long texts are not cached, and a full cache is emptied."""
        try:
            return cache[text]
        except KeyError:
            value = parse(text)
            if len(text) <= _MAX_CACHED_LENGTH:
                if len(cache) >= _CACHE_SIZE:
                    cache.clear()
                cache[text] = value
            return value

    cached_parse.__doc__ = parse.__doc__
    return cached_parse


@_cached
def parse_key(text):
    """Parse a flow key, or a key's mask, into a dict of its fields with its name under "key".

    For example, "TCP{src=80, dst=443}" becomes {"key": "TCP", "src": 80, "dst": 443}. "Encap" holds the keys inside a VLAN tag.

    Raises:
        ValueError: The key is unknown or malformed.
    """
    name = text.partition("{")[0]
    body = _unwrap(text, name)
    if name in _SINGLE_VALUE_KEYS:
        result_name, field, convert = _SINGLE_VALUE_KEYS[name]
        return {"key": result_name, field: convert(body)}
    if name in _KEY_FORMATS:
        result_name, field_format = _KEY_FORMATS[name]
        result = _parse_fields(body, field_format)
        result["key"] = result_name
        return result
    if name == "Encap":
        key_list = body[len("keys=") :] if body.startswith("keys=") else ""
        return {"key": "Encap", "keys": [parse_key(element) for element in _split_list(key_list)]}
    if name == "ICMPError":
        type_and_code, _separator, data = body.partition(", data=")
        fields = _parse_fields(type_and_code, _ICMP_ERROR_FORMAT)
        return dict(fields, key=name, data=[values.unsigned8(element) for element in _split_list(data)])
    if name == "TCPFlags":
        if len(body) < 2 or body[0] != "'" or body[-1] != "'":
            raise ValueError("TCP flags are not quoted")
        names = values.flag_names(body[1:-1])
        return {"key": "TCPFlags", "flags": values.flag_bits(names), "names": names}
    raise ValueError("not a flow key")


@_cached
def parse_action(text):
    """Parse a flow action into a dict: "Output{port=3}" becomes {"action": "Output", "port": 3}.

    Raises:
        ValueError: The action is unknown or malformed.
    """
    name = text.partition("{")[0]
    body = _unwrap(text, name)
    if name in _ACTION_FORMATS:
        return dict(_parse_fields(body, _ACTION_FORMATS[name]), action=name)
    if name == "SetKey":
        return {"action": "SetKey", "key": parse_key(body)}
    if name == "Sample":
        probability, actions = _split_items(body)
        nested_actions = None
        if actions != "actions=null":
            nested_actions = [parse_action(element) for element in _split_list(actions.partition("=")[2])]
        return dict(_parse_fields(probability, _SAMPLE_FORMAT), action="Sample", actions=nested_actions)
    raise ValueError("not an action")


def parse_match(text):
    """Parse MidoNet 5.x's "FlowMatch[InputPortNumber=3, ...]" into a dict of the fields that are set.

    Raises:
        ValueError: A field is unknown or malformed.
    """
    result = {}
    for part in _split_items(_unwrap(text, "FlowMatch", "[]")):
        name, _equals, value = part.partition("=")
        if name not in _MATCH_CONVERTERS:
            raise ValueError("not a field of FlowMatch")
        # FlowMatch prints the ARP operation as ArpOp, but stores it in NetworkProto.
        result["NetworkProto" if name == "ArpOp" else name] = _MATCH_CONVERTERS[name](value)
    return result


@_cached
def parse_mask(text):
    """Parse MidoNet 5.x's "FlowMask[KEY, KEY]" into a list of masks in the form that parse_key() returns.

    Raises:
        ValueError: A mask is unknown or malformed.
    """
    return [parse_key(element) for element in _split_items(_unwrap(text, "FlowMask", "[]"))]


def flows(text):
    """Parse the flows in the text of an mm-dpctl dump, assuming that none is truncated.

    Each flow starts at a "Flow" line. Labels such as "actions:" open a section, whose items follow on indented lines.

    Returns:
        A list with a dict for each flow. Values that the dump does not show are None.

        keys, masks_per_key: The match as the kernel's flow keys, and each key's mask (None if not printed). Both are None in 5.x.
        match, mask: The fields of the FlowMatch, and the keys of the FlowMask. Both are None before 5.x.
        actions: The actions in order. An empty list drops the packet; None means that they could not be read.
        packets, bytes: The counters since the flow was created.
        tcp_flags, tcp_flag_names: The TCP flags that the flow has seen, as bits and as names.
        last_used_ms: The time of last use by the kernel's monotonic clock; 0 if the flow was never used.
        unknown: The lines that were not understood.
    """
    result = []
    flow = section = None
    for line in text.split("\n"):
        if section is not None and _try_fast_path(flow, section, line):
            continue
        label, content = _split_label(line)
        if label is None and _FLOW_HEADING.match(content):
            flow = _new_flow()
            result.append(flow)
            section = None
        elif flow is not None and (label or content):
            section = _read_line(flow, section, label, content, line)
    for flow in result:
        _drop_unparsed_keys(flow)
    return result


def _try_fast_path(flow, section, line):
    """Add a key, mask or action to `flow` if the line has mm-dpctl's standard indentation, and return whether it was added.

    Keys and actions are indented by six spaces, and a key's mask by eight. `section` is "keys" or "actions". Errors are ignored here,
    because the caller then passes the line to the slower, general parser.
    """
    try:
        if line.startswith(_ITEM_INDENT) and not line.startswith(_DEEPER_INDENT):
            if section == "actions":
                flow["actions"].append(parse_action(line[len(_ITEM_INDENT) :]))
            else:
                parsed_key = parse_key(line[len(_ITEM_INDENT) :])
                flow["keys"].append(parsed_key)
                flow["masks_per_key"].append(None)
            return True
        if line.startswith(_KEY_MASK_PREFIX) and section == "keys":
            flow["masks_per_key"][-1] = parse_key(line[len(_KEY_MASK_PREFIX) :])
            return True
    except (ValueError, TypeError, IndexError, AttributeError):
        pass
    return False


def _new_flow():
    """Return a flow in which nothing is set yet; flows() describes the fields."""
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
    """Split a line of a dump into (label, remaining text), without terminal escape codes.

    The label is in lower case without spaces: "TCP flags: SYN" gives ("tcpflags", "SYN"). It is None if the line has none.
    """
    text = _ANSI.sub("", line).rstrip("\r") if "\x1b" in line or "\r" in line else line
    label = _LABEL.match(text)
    if not label:
        return None, text.strip()
    return label.group(1).lower().replace(" ", ""), text[label.end() :].strip()


def _read_line(flow, section, label, text, line):
    """Parse one line into `flow`, and return the section that the next line is in.

    Args:
        flow: The flow being built.
        section: The list that unlabelled lines currently belong to: "keys", "actions" or None.
        label: The line's normalised label, such as "stats", or None.
        text: The line without its label.
        line: The original line, which is added to flow["unknown"] if it cannot be parsed.
    """
    try:
        if label is None:
            _read_unlabelled(flow, section, text)
        else:
            if label == "mask" and not text.startswith("FlowMask"):
                section = "keys"  # this is the mask of a single key, so more keys may follow
            elif text in ("empty", "[]"):
                section = None
            else:
                section = {"matchkeys": "keys", "actions": "actions"}.get(label)
            _read_labelled(flow, label, text)
    except (ValueError, TypeError, IndexError):
        flow["unknown"].append(_ANSI.sub("", line).strip()[:300])
        if label == "actions":
            section = None  # the heading was malformed, so there is no list to add actions to
    return section


def _read_unlabelled(flow, section, text):
    """Add a line without a label to the flow's keys or actions, depending on the current section.

    Raises:
        ValueError: The line is malformed, or is in neither section.
    """
    if section == "keys":
        if flow["keys"] is None:
            flow["keys"], flow["masks_per_key"] = [], []
        # Keep a slot for an unparsed key, so that its mask is not assigned to the previous key.
        flow["keys"].append(None)
        flow["masks_per_key"].append(None)
        flow["keys"][-1] = parse_key(text)
    elif section == "actions":
        flow["actions"].append(parse_action(text))
    else:
        raise ValueError("no line of a flow")


def _read_labelled(flow, label, rest):
    """Store a "label: rest" line in `flow`, or raise ValueError if the text after the label is malformed.

    "matchkeys" and "actions" only start a list, whose items follow on later lines. "mask" is either the FlowMask of the whole flow (MidoNet
    5.x) or the mask of the preceding key (2015).
    """
    if label == "matchkeys":
        flow["keys"], flow["masks_per_key"] = [], []
        if rest not in ("", "empty"):
            raise ValueError("text after the label")
    elif label == "match":
        flow["match"] = parse_match(rest)
    elif label == "mask" and rest.startswith("FlowMask"):
        flow["mask"] = parse_mask(rest)
    elif label == "mask":
        flow["masks_per_key"][-1] = parse_key(rest)
    elif label == "actions":
        if rest not in ("", "empty", "[]"):
            flow["actions"] = None  # unknown; an empty list would mean that the flow drops its packets
            raise ValueError("text after the label")
        flow["actions"] = []
    elif label == "stats":
        flow.update(_parse_fields(_unwrap(rest, "FlowStats"), _STATS_FORMAT))
    elif label == "tcpflags":
        names = values.seen_flag_names(rest)
        flow["tcp_flags"], flow["tcp_flag_names"] = values.flag_bits(names), names
    else:  # the only label left is "lastusedtime"
        flow["last_used_ms"] = values.signed64(rest)


def _drop_unparsed_keys(flow):
    """Remove the None placeholders for keys that could not be parsed from a flow, together with their masks."""
    if flow["keys"] is not None and None in flow["keys"]:
        flow["masks_per_key"] = [key_mask for flow_key, key_mask in zip(flow["keys"], flow["masks_per_key"]) if flow_key is not None]
        flow["keys"] = [flow_key for flow_key in flow["keys"] if flow_key is not None]
