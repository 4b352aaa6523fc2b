# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test whole traces by captures, from the text that the collector prints. Security groups keep the traffic out of all flows."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, NamedTuple

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ICMP, TCP, UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.conclude.result import RenderedResult

from tests.support.traces.layout import IP_A, IP_B, IP_C1, IP_C2, IP_C3, MAC_A, MAC_B
from tests.support.traces.packets import ACK, RECEIVER_TAP, RST, SENDER_TAP, SYN, TUNNEL_ENTRY, TUNNEL_EXIT
from tests.support.traces.two_vms import EXTERNAL, TwoVms, tool_results

# The host and label of each capture point, in the order in which a request passes them.
POINTS = [("c1", "from:tap-c1"), ("c1", "tunnel:x"), ("c2", "tunnel:x"), ("c2", "to:tap-c2")]
TCP_HEADER_OF_20_BYTES = 0x5000  # shares a word with the flags
ECHO_REQUEST, ECHO_REPLY, ADMINISTRATIVELY_PROHIBITED = 0x0800, 0x0000, 0x030D  # ICMP type and code
ESTABLISHED_PORT = 30000


class Packet(NamedTuple):
    """A packet between a and b that is captured at every point of its direction up to and including `up_to`."""

    source: str
    protocol: int
    header_words: tuple[int, ...]
    size: int = 84
    up_to: int = RECEIVER_TAP
    time: float = 102.0  # the hosts sample from 100 to 105
    ip_id: int | None = None  # by default, its position in the list
    tunnel_to: str = ""  # by default, the other VM's host
    to_mac: str = ""  # by default, the other VM's

    def row(self, point: str, position: int) -> str:
        """Format the packet as the collector prints it."""
        a, b = (IP_A, MAC_A, IP_C1), (IP_B, MAC_B, IP_C2)
        (source, from_mac, from_host), (destination, to_mac, to_host) = (a, b) if self.source == IP_A else (b, a)
        header = f"{self.protocol} {self.size},{self.ip_id or position},0 {','.join(map(str, self.header_words))}"
        tunnel = f" {from_host} {self.tunnel_to or to_host} 0" if point.startswith("tunnel") else ""
        return f"{point} {self.time} {from_mac} {self.to_mac or to_mac} {source} {destination} {header}{tunnel}\n"


def echo(source: str, kind: int, count: int = 10, first: int = 0, **fields: Any) -> list[Packet]:
    """Build ICMP echo packets. `first` gives a second batch sequence numbers that the first has not used."""
    return [Packet(source, ICMP, (kind, 0, 7, number), **fields) for number in range(first, first + count)]


def unanswered_pings(**fields: Any) -> list[Packet]:
    return echo(IP_A, ECHO_REQUEST, **fields)


def answered_pings(replies_up_to: int = RECEIVER_TAP, **fields: Any) -> list[Packet]:
    return unanswered_pings(**fields) + echo(IP_B, ECHO_REPLY, up_to=replies_up_to, **fields)


def segment(source: str, client_port: int, flags: int, seq: int = 1, ack: int = 0, size: int = 40, **fields: Any) -> Packet:
    """Build a TCP segment of a connection from a to port 80 of b."""
    ports = (client_port, 80) if source == IP_A else (80, client_port)
    return Packet(source, TCP, (*ports, 0, seq, 0, ack, TCP_HEADER_OF_20_BYTES | flags), size, **fields)


def on_five_connections(source: str, flags: int, **fields: Any) -> list[Packet]:
    return [segment(source, port, flags, **fields) for port in range(40000, 40005)]


SYNS, SYN_ACKS = on_five_connections(IP_A, SYN), on_five_connections(IP_B, SYN | ACK, ack=2)
HANDSHAKES = SYNS + SYN_ACKS + on_five_connections(IP_A, ACK, seq=2, ack=2)


def upload(size: int, **fields: Any) -> list[Packet]:
    """Build five segments of this size on the established connection."""
    return [segment(IP_A, ESTABLISHED_PORT, ACK, seq=size * number, size=size, **fields) for number in range(1, 6)]


def acknowledged_upload(size: int) -> list[Packet]:
    return [*upload(size), segment(IP_B, ESTABLISHED_PORT, ACK, ack=size * 6)]


def ntp(source: str, **fields: Any) -> list[Packet]:
    """Build eight NTP packets, whose headers are the same in both directions."""
    return [Packet(source, UDP, (123, 123, 56), ip_id=number, **fields) for number in range(1, 9)]


@pytest.fixture
def cloud() -> TwoVms:
    cloud = TwoVms()
    cloud.use_security_groups()
    cloud.remove(cloud.arrived_requests, cloud.arrived_replies)
    return cloud


def trace(cloud: TwoVms, packets: Iterable[Packet], extra_rows: str = "", failed_point: Any = None, **options: Any) -> RenderedResult:
    """Trace with captures of these packets. `extra_rows` are added to the output of both hosts."""
    output = {"c1": "", "c2": ""}
    for host, point in POINTS:
        if (host, point) != failed_point:
            output[host] += f"{point} ready\n"
    for position, packet in enumerate(packets):
        path = POINTS if packet.source == IP_A else POINTS[::-1]
        for host, point in path[: packet.up_to + 1]:
            output[host] += packet.row(point, position)
    return cloud.trace(tools={host: tool_results("capture", rows + extra_rows) for host, rows in output.items()}, **options)


class Case(NamedTuple):
    """Captured packets, the kind of loss that they show (empty if the path works), and words of the answer."""

    packets: list[Packet]
    kind: str
    words: str


WORKS = {"kind": "", "words": "Packets get from"}
CASES = {
    "works": Case(answered_pings(), **WORKS),
    "nothing": Case([], "never_left", "none to 10.0.0.2"),
    "in the host": Case(unanswered_pings(up_to=SENDER_TAP), "stuck", "lost inside c1"),
    "other host": Case(unanswered_pings(up_to=TUNNEL_ENTRY, tunnel_to=IP_C3), "wrong_host", "to c3.example.org"),
    "in the network": Case(unanswered_pings(up_to=TUNNEL_ENTRY), "lost_between", "none comes out at c2"),
    "at the other host": Case(unanswered_pings(up_to=TUNNEL_EXIT), "not_delivered", "reach the interface of c2"),
    "no answer": Case(unanswered_pings(), "no_answer", "does not answer"),
    "return path": Case(answered_pings(replies_up_to=TUNNEL_ENTRY), "lost_between", "Only the return path is broken. c2 sends"),
    "a few": Case(answered_pings(count=48) + unanswered_pings(up_to=TUNNEL_ENTRY, count=2, first=50), "lossy", "About 4%"),  # 2 of 50
    "large ones": Case(
        answered_pings() + unanswered_pings(up_to=TUNNEL_ENTRY, size=1400, first=20),
        "too_large",
        "1400 bytes and more are affected; those of up to 84",
    ),
    "some answers": Case(answered_pings() + unanswered_pings(count=5, first=20), "few_answers", "15 went out and 10 came back"),
    "rejected": Case(
        unanswered_pings() + [Packet(IP_B, ICMP, (ADMINISTRATIVELY_PROHIBITED, 0, 0, 0, quoted_id), size=112) for quoted_id in range(10)],
        "rejected",
        "administratively prohibited",
    ),
    "both ping in vain": Case(unanswered_pings() + echo(IP_B, ECHO_REQUEST), "no_answer", "does not answer"),
    "two faults": Case(
        unanswered_pings(up_to=TUNNEL_ENTRY, count=5) + unanswered_pings(first=20),
        "lossy",
        "second fault: Packets from 10.0.0.1 are handed to 10.0.0.2",
    ),
    "connections": Case(HANDSHAKES, **WORKS),
    "refused": Case(SYNS + on_five_connections(IP_B, RST | ACK, ack=2), "refused", "refuses the connection"),
    "ignored replies": Case(SYNS + SYN_ACKS, "replies_ignored", "10.0.0.1 acts as if"),
    "one service": Case(
        answered_pings() + on_five_connections(IP_A, SYN, up_to=TUNNEL_ENTRY),
        "lost_between",
        "Other traffic gets through, but tcp/80 does not",
    ),
    "old connection": Case(acknowledged_upload(200) + SYNS, "no_new_connections", "new ones are not accepted"),
    "data after a gap": Case(
        upload(1450, up_to=TUNNEL_ENTRY) + [segment(IP_A, ESTABLISHED_PORT, ACK, seq=9000 + n, size=90) for n in range(5)] + HANDSHAKES,
        "too_large",
        "up to 90 are not.",
    ),
    "stalled upload": Case(HANDSHAKES + upload(1450, up_to=TUNNEL_ENTRY), "too_large", "1450 bytes"),
    "replies that look like requests": Case(ntp(IP_A) + ntp(IP_B, up_to=TUNNEL_ENTRY), "lost_between", "none comes out at c1"),
    "retransmitted": Case(acknowledged_upload(200) * 3, **WORKS),
    "retransmitted too late": Case(acknowledged_upload(200) + upload(200, time=103.0)[:1] * 2, "replies_ignored", "acts as if"),
    "reset": Case([*upload(200), segment(IP_B, ESTABLISHED_PORT, RST | ACK)], "refused", "refuses"),
    "offloaded": Case(
        acknowledged_upload(3000) + [segment(IP_A, 30001, ACK, seq=seq, size=9000, up_to=TUNNEL_ENTRY) for seq in (1, 9000)],
        "lossy",
        "About 29%",  # 2 of 7 segments are lost
    ),
    "flooded replies": Case(unanswered_pings() + echo(IP_B, ECHO_REPLY, to_mac="02:00:00:00:00:09"), "wrong_mac", "02:00:00:00:00:09"),
    "both ways": Case(
        answered_pings()
        + unanswered_pings(up_to=TUNNEL_ENTRY, count=5, first=20)
        + answered_pings(replies_up_to=TUNNEL_ENTRY, count=5, first=30),
        "lossy",
        "return path is affected too: About 33%",  # 5 of 15 replies are lost
    ),
    "before the other capture began": Case(unanswered_pings(up_to=TUNNEL_ENTRY, time=99.5) + answered_pings(first=20), **WORKS),
    "after it ended": Case(answered_pings() + unanswered_pings(up_to=SENDER_TAP, time=105.5, first=20), **WORKS),
}


@pytest.mark.parametrize("name", CASES)
def test_the_captures_show_the_kind_of_loss_and_only_a_loss_has_a_fix(cloud: TwoVms, name: str) -> None:
    case = CASES[name]
    path = trace(cloud, case.packets)
    assert path["kind"] == case.kind
    assert path["outcome"] == ("broken" if case.kind else "works")
    assert case.words in path["answer"]
    assert ("second fault" in path["answer"]) == (name == "two faults")
    assert bool(path["fix"]) == bool(case.kind)
    assert "None" not in path["answer"] + path["fix"]


@pytest.mark.parametrize("failed_point", POINTS, ids=" ".join)
@pytest.mark.parametrize("name", CASES)
def test_a_failed_capture_never_leads_to_a_wrong_loss_or_turns_a_loss_into_works(cloud: TwoVms, name: str, failed_point: Any) -> None:
    case = CASES[name]
    path = trace(cloud, case.packets, failed_point=failed_point)
    vaguer_kinds = ["", "hidden", "no_replies"]  # no loss, or one whose place is unknown
    second_fault = ["no_answer"] if name == "two faults" else []
    assert path["kind"] in (case.kind, *vaguer_kinds, *second_fault)
    if case.kind:
        assert path["outcome"] != "works"


def test_a_capture_that_was_full_proves_no_loss_after_its_last_packet(cloud: TwoVms) -> None:
    later_pings_vanish = answered_pings(time=102.0) + unanswered_pings(up_to=TUNNEL_ENTRY, time=103.0, first=20)
    assert trace(cloud, later_pings_vanish)["kind"] == "lossy"
    assert trace(cloud, later_pings_vanish, extra_rows="tunnel:x full\nto:tap-c2 full\n")["kind"] == ""


def test_segments_that_the_receivers_network_card_merges_are_not_lost(cloud: TwoVms) -> None:
    five_segments = [segment(IP_A, ESTABLISHED_PORT, ACK, seq=1000 * n, size=40 + 1000, up_to=TUNNEL_ENTRY) for n in range(1, 6)]
    merged = segment(IP_A, ESTABLISHED_PORT, ACK, seq=1000, size=40 + 5000)
    rows_of_merged = merged.row("tunnel:x", position=0) + merged.row("to:tap-c2", position=0)
    acknowledgement = segment(IP_B, ESTABLISHED_PORT, ACK, ack=6000)
    assert trace(cloud, [*five_segments, acknowledgement], extra_rows=rows_of_merged)["outcome"] == "works"


@pytest.mark.parametrize(
    ("last_seen_at", "add_fault", "kind"),
    [
        (SENDER_TAP, lambda cloud: cloud.port_b.update(admin_up=False), "port_down"),
        (SENDER_TAP, lambda cloud: cloud.sketch["hosts"][0].update(alive=False), "no_agent"),
        (SENDER_TAP, lambda cloud: cloud.set_tap_counters("c1", from_vm=10, dropped_in=10), "tap_filter"),
        (TUNNEL_EXIT, lambda cloud: cloud.tap_on("c2").update(mtu=68), "tap_mtu"),
        (TUNNEL_EXIT, lambda cloud: cloud.set_tap_counters("c2", to_vm=0, dropped_out=10), "tap_drops"),
        (RECEIVER_TAP, lambda cloud: cloud.set_tap_counters("c2", to_vm=0, dropped_out=10), "tap_drops"),
    ],
)
def test_the_topology_and_the_hosts_facts_explain_a_captured_loss(cloud: TwoVms, last_seen_at: int, add_fault: Any, kind: str) -> None:
    add_fault(cloud)
    assert trace(cloud, unanswered_pings(up_to=last_seen_at))["kind"] == kind


@pytest.mark.parametrize(
    ("addresses_and_header", "kind"),
    [
        pytest.param(f"{IP_A} {IP_B} 2054 28,0,0 1", "no_answer_to_arp", id="ARP for the receiver"),
        pytest.param(f"{IP_A} 10.0.0.9 2054 28,0,0 1", "never_left", id="ARP for another address"),
        pytest.param(f"10.0.0.9 {IP_B} 1 84,1,0 2048,0,7,1", "wrong_address", id="pings from a foreign address"),
    ],
)
def test_what_a_vm_sends_instead_of_requests_explains_their_absence(cloud: TwoVms, addresses_and_header: str, kind: str) -> None:
    cloud.sketch["subnets"][0]["gateway"] = "10.0.0.254"
    row = f"from:tap-c1 102.0 {MAC_A} ff:ff:ff:ff:ff:ff {addresses_and_header}\n"
    assert trace(cloud, [], extra_rows=row * 3)["kind"] == kind


@pytest.mark.parametrize("junk", ["from:tap-c1 1.0 a b 1.2.3.4 1.2.3.4 6 0,0,0 9\n", "from:tap-c1 \0 ready\n", "x full\n" * 9, "\udcff"])
def test_malformed_rows_change_nothing(cloud: TwoVms, junk: str) -> None:
    assert trace(cloud, answered_pings(), extra_rows=junk)["outcome"] == "works"


def test_a_vm_that_sent_packets_only_before_the_sampling_window_is_not_called_silent(cloud: TwoVms) -> None:
    """The hosts sample from 100 to 105."""
    assert trace(cloud, unanswered_pings(up_to=SENDER_TAP, time=99.0))["outcome"] == "unknown"


@pytest.mark.parametrize(("lost_syns", "outcome"), [(3, "works"), (6, "broken")])
def test_a_few_lost_syns_from_an_external_scanner_do_not_break_inbound_traffic(cloud: TwoVms, lost_syns: int, outcome: str) -> None:
    """An external address that sends at most three packets is taken for a scanner, and ignored."""
    # Make c1 a gateway, and put a's address outside the cloud.
    cloud.port_a["kind"] = "router"
    cloud.sketch["subnets"][0]["network"] = f"{IP_B}/32"
    cloud.give_floating_ip(IP_B, address=IP_B)
    syn_to_telnet = f"from:tap-c1 102.0 - - 192.0.2.9 {IP_B} 6 40,1,0 40000,23,0,1,0,0,{TCP_HEADER_OF_20_BYTES | SYN}\n"
    assert trace(cloud, answered_pings(), extra_rows=syn_to_telnet * lost_syns, source=EXTERNAL)["outcome"] == outcome


@pytest.mark.parametrize(("has_second_uplink", "kind"), [(False, "never_came"), (True, "no_replies")])
def test_missing_replies_from_outside_may_have_entered_by_an_uplink_without_a_capture(
    cloud: TwoVms, has_second_uplink: bool, kind: str
) -> None:
    cloud.make_c2_a_gateway()
    del cloud.sketch["leases"][1], cloud.sketch["table_entries"][1]  # those of b
    if has_second_uplink:
        cloud.add_gateway_c3(responds=False)
    assert trace(cloud, unanswered_pings())["kind"] == kind
