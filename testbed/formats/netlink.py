"""A datapath and its flows as the kernel dumps them over generic netlink, from the plain data that mm_dpctl.py prints.

Only the attributes that the collection reads are exact. The numbers are those of linux/openvswitch.h.
"""

import socket
import struct
import zlib

CONTROLLER, DATAPATH, PORT, FLOW = 16, 33, 34, 35
FAMILIES = {"ovs_datapath": DATAPATH, "ovs_vport": PORT, "ovs_flow": FLOW}
PORT_TYPES = {"NetDev": 1, "Internal": 2, "Gre": 3, "VXLan": 4}
PORT_COUNTERS = ("rxPackets", "txPackets", "rxBytes", "txBytes", "rxErrors", "txErrors", "rxDropped", "txDropped")
KEYS = {
    "InPort": (3, "=i", "port"),
    "Ethernet": (4, "6s6s", "src dst"),
    "EtherType": (6, ">H", "type"),
    "IPv4": (7, "4s4s4B", "src dst proto tos ttl frag"),
    "TCP": (9, ">2H", "src dst"),
    "UDP": (10, ">2H", "src dst"),
    "ICMP": (11, "2B", "type code"),
    "ARP": (13, ">4s4sH6s6s2x", "sip tip op sha tha"),
    "TCPFlags": (18, ">H", "flags"),
}
DONE = 3
UNALIGNED = 1  # the user features that the agent asks for


def _attribute(kind, value):
    return struct.pack("=HH", 4 + len(value), kind) + value + bytes(-len(value) % 4)


def _number(kind, value):
    return _attribute(kind, struct.pack("=I", value))


def _counters(kind, *values):
    return _attribute(kind, struct.pack(f"={len(values)}Q", *values))


def _name(kind, text):
    return _attribute(kind, text.encode() + b"\0")


def _message(kind, payload):
    return struct.pack("=IHHII", 16 + len(payload), kind, 0, 0, 0) + payload


def _datapath(datapath):
    stats = _counters(3, *(datapath["stats"][name] for name in ("hits", "misses", "lost", "flows")))
    return _name(1, datapath["name"]) + stats + _counters(4, 0, 0, 0, 0) + _number(5, UNALIGNED)


def _port(port):
    stats = _counters(6, *(port["stats"][name] for name in PORT_COUNTERS))
    return _number(1, port["no"]) + _number(2, PORT_TYPES[port["type"]]) + _name(3, port["name"]) + stats


def _field(value):
    """Pack a MAC or IPv4 address into bytes, leaving a number unchanged."""
    if not isinstance(value, str):
        return value
    return bytes.fromhex(value.replace(":", "")) if ":" in value else socket.inet_aton(value)


def _key(key):
    if key["key"] == "Tunnel":
        ends = _attribute(1, _field(key["ipv4_src"])) + _attribute(2, _field(key["ipv4_dst"]))
        return _attribute(16, _attribute(0, struct.pack(">q", key["tun_id"])) + ends)
    if key["key"] not in KEYS:
        return b""
    number, layout, fields = KEYS[key["key"]]
    return _attribute(number, struct.pack(layout, *(_field(key[name]) for name in fields.split())))


def _action(action):
    if action["action"] == "ToUserspace":
        return _attribute(2, b"")
    return _number(1, action["port"]) if action["action"] == "Output" else _attribute(3, _key(action["key"]))


def flow_attributes(flow):
    # A packet mark stands for all the other keys, and keeps the flows apart.
    keys = b"".join(map(_key, flow["keys"])) + _number(15, zlib.crc32(repr(flow["keys"]).encode()))
    actions = b"".join(map(_action, flow["actions"]))
    mask = _attribute(7, b"".join(map(_key, flow["mask"]))) if flow["mask"] else b""
    usage = _counters(3, flow["packets"], flow["bytes"]) + _counters(5, flow["last_used_ms"])
    if flow.get("later_tcp_flags"):
        usage += _attribute(4, bytes([flow["later_tcp_flags"]]))
    return _attribute(1, keys) + mask + _attribute(2, actions) + usage


class Socket:
    """A fake netlink socket that serves dumps. `datapath` is None if there is none; `flows` is called for each dump of flows."""

    def __init__(self, datapath, flows):
        self._datapath, self._flows = datapath, flows
        self._replies = iter(())

    def send(self, request):
        family = struct.unpack_from("=IH", request)[1]
        messages = [_message(family, bytes(4) + body) for body in self._objects(family)]
        self._replies = iter([*messages, _message(DONE, bytes(4))])

    def recv(self, _size):
        return next(self._replies)

    def _objects(self, family):
        if family == CONTROLLER:
            return [_attribute(1, struct.pack("=H", number)) + _name(2, name) for name, number in FAMILIES.items()]
        if self._datapath is None:
            return []
        index = struct.pack("=i", self._datapath["index"])
        if family == DATAPATH:
            return [index + _datapath(self._datapath)]
        if family == PORT:
            return [index + _port(port) for port in self._datapath["ports"]]
        return [index + flow_attributes(flow) for flow in self._flows()]
