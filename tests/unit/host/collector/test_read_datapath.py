# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the datapath reader with kernel replies that tests/kernel cannot provoke."""

from __future__ import annotations

import errno
import struct

import pytest
import read_datapath
import sample_flows
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows import flow_parser

FAMILY = 33  # the netlink family of datapaths; the kernel may choose any number


NLMSG_ERROR, NLMSG_DONE, GENL_ID_CTRL = 2, 3, 16
DATAPATH_NAME, DATAPATH_FEATURES = 1, 5
FLOW_KEY, FLOW_ACTIONS, FLOW_STATS, FLOW_TCP_FLAGS, FLOW_MASK = 1, 2, 3, 4, 7
KEY_ETHERNET, KEY_TCP, KEY_TUNNEL, KEY_TCP_FLAGS = 4, 9, 16, 18
TUNNEL_ID, TUNNEL_SOURCE = 0, 1
ACTION_SET = 3
FIN, SYN, PSH, ACK, ECN = 0x01, 0x02, 0x08, 0x10, 0xC0
PEER = bytes([192, 0, 2, 11])
THREE_PACKETS = struct.pack("=2Q", 3, 180)  # packets and bytes


def attribute(kind: int, value: bytes) -> bytes:
    """Encode a netlink attribute."""
    return struct.pack("=HH", 4 + len(value), kind) + value + bytes(-len(value) % 4)


def message(kind: int, payload: bytes) -> bytes:
    """Encode a netlink message."""
    return struct.pack("=IHHII", 16 + len(payload), kind, 0, 0, 0) + payload


def done(code: int = 0) -> bytes:
    """Encode the end of a dump, with an errno if it failed."""
    return message(NLMSG_DONE, struct.pack("=i", -code))


def datapath(name: bytes, attributes: bytes = b"") -> bytes:
    """Encode the kernel's description of a datapath."""
    return message(FAMILY, bytes(8) + attribute(DATAPATH_NAME, name + b"\0") + attributes)


class Kernel:
    """A netlink socket that lists the datapath family, and then returns the given replies."""

    def __init__(self, *replies: bytes) -> None:
        family = message(GENL_ID_CTRL, bytes(4) + attribute(2, b"ovs_datapath\0") + attribute(1, struct.pack("=H", FAMILY)))
        self.replies = [family + done(), *replies]

    def send(self, _request: bytes) -> None:
        """Accept any request."""

    def recv(self, _size: int) -> bytes:
        return self.replies.pop(0)


def test_datapaths_are_read_from_several_replies_and_missing_attributes_get_defaults() -> None:
    kernel = Kernel(datapath(b"midonet"), datapath(b"\xff\x1b", attribute(DATAPATH_FEATURES, struct.pack("=I", 11))), done())
    assert read_datapath.features(kernel) == ["datapath midonet features 0 masks_cache no", "datapath ?? features 11 masks_cache no"]


@pytest.mark.parametrize(
    "reply",
    [done(errno.ENODEV), message(NLMSG_ERROR, struct.pack("=i", -errno.EPERM)), datapath(b"midonet")[:-3], bytes(16)],
    ids=["error at the end", "error message", "truncated", "zeros"],
)
def test_a_failed_dump_is_not_an_empty_one(reply: bytes, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    monkeypatch.setattr(read_datapath.socket, "socket", lambda *_arguments: Kernel(reply))
    assert read_datapath.main(read_datapath.features) == 1
    printed = capsys.readouterr()
    assert printed.out == ""
    assert printed.err.startswith("cannot read the datapaths: ")


@pytest.mark.parametrize(("mac", "peer_lines"), [("fa163e000011", 1), ("d2a67e010002", 0)], ids=["VM", "our connectivity test"])
def test_only_the_flows_of_vms_are_summed(mac: str, peer_lines: int) -> None:
    """A flow of our own connectivity test is recognised by its MAC address."""
    key = attribute(KEY_ETHERNET, bytes.fromhex(mac) + bytes(6)) + attribute(KEY_TUNNEL, attribute(TUNNEL_SOURCE, PEER))
    flow = read_datapath.read_flow({FLOW_KEY: key, FLOW_ACTIONS: b""}, set())
    _heading, *totals = read_datapath.totals([flow], [], 0)
    assert len(totals) == peer_lines


def test_dropped_tunnel_packets_are_summed_by_key() -> None:
    key = attribute(KEY_TUNNEL, attribute(TUNNEL_ID, struct.pack(">q", 41)) + attribute(TUNNEL_SOURCE, PEER))
    drop_flow = read_datapath.read_flow({FLOW_KEY: key, FLOW_ACTIONS: b"", FLOW_STATS: THREE_PACKETS}, set())
    assert read_datapath.totals([drop_flow, drop_flow], [], 0)[-1] == "192.0.2.11 key 41 drops 6"


@pytest.mark.parametrize("kind", read_datapath.KEY_FORMS)
def test_every_key_is_printed_as_the_reader_of_dumps_expects(kind: int) -> None:
    key, mask = attribute(kind, bytes(range(40))), attribute(kind, b"\xff" * 40)
    printed = read_datapath.describe_flow(
        {FLOW_KEY: key, FLOW_MASK: mask, FLOW_ACTIONS: attribute(ACTION_SET, key), FLOW_STATS: THREE_PACKETS}
    )
    (flow,) = flow_parser.flows(printed)
    assert (flow["unknown"], flow["packets"], flow["bytes"]) == ([], 3, 180)
    assert flow["actions"] == [{"action": "SetKey", "key": flow["keys"][0]}]
    assert flow["masks_per_key"][0]["key"] == flow["keys"][0]["key"]


@pytest.mark.parametrize(("flags", "is_opening"), [(SYN, True), (SYN | ECN, True), (SYN | ACK, False), (ACK, False)])
def test_only_a_syn_without_ack_opens_a_connection(flags: int, is_opening: bool) -> None:
    keys = {KEY_TCP: struct.pack(">2H", 800, 2049), KEY_TCP_FLAGS: struct.pack(">H", flags)}
    assert sample_flows.read_transport(keys) == ("tcp", (800, 2049), is_opening)


@pytest.mark.parametrize(
    ("first", "later", "result"),
    [
        pytest.param(SYN, 0, "undecided", id="a client that was refused, or has just begun"),
        pytest.param(SYN | ECN, SYN, "failed", id="a client repeats its SYN"),
        pytest.param(SYN, SYN | ACK, "completed", id="its second SYN was answered"),
        pytest.param(SYN | ACK, SYN | ACK, "failed", id="a server repeats its answer"),
        pytest.param(SYN | ACK, ACK, "completed", id="a server takes an upload"),
        pytest.param(SYN | ACK, SYN | ACK | PSH | FIN, "completed", id="a server sends data"),
        pytest.param(ACK, ACK | PSH, None, id="an older connection"),
    ],
)
def test_the_flags_of_one_direction_show_how_a_handshake_went(first: int, later: int, result: str | None) -> None:
    """`first` has the TCP flags of a flow's first packet, and `later` those of all later packets together."""
    flow = {FLOW_TCP_FLAGS: bytes([later])} if later else {}
    assert sample_flows.read_handshake(flow, {KEY_TCP_FLAGS: struct.pack(">H", first)}) == result
