# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test parsing headers, and finding a packet or its reply in another capture. Sources: RFC 791, 792, 768 and 9293."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ICMP, TCP, UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import PING, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe import packet_traces
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.capture import (
    Capture,
    CapturedPacket,
    parse_captures,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.observation import Direction
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.packet_traces import (
    PacketTrace,
    Point,
    is_traced_packet,
    trace_packets,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.probes import PROBE_ID
from msgspec.structs import replace

from tests.support.traces.layout import FLOATING_IP, FOREIGN_IP, HTTP, IP_A, IP_B, IP_C1, IP_C2
from tests.support.traces.measurements import a_to_b, b_to_a
from tests.support.traces.packets import (
    ACK,
    BEFORE_WINDOW,
    RECEIVER_TAP,
    RST,
    SENDER_TAP,
    SYN,
    TUNNEL_ENTRY,
    TUNNEL_EXIT,
    Captured,
    arp_reply,
    arp_request,
    datagrams,
    from_b,
    icmp_errors_about,
    packet,
    pings,
    replies_to,
    segment,
    syns,
)

WINDOW = (100, 105)  # all captures are known to be running between these times
# The results of searching a capture, other than the packet itself.
ABSENT, UNKNOWN = False, None

[ECHO] = pings(1, identifier=7)
[DATAGRAM] = datagrams(1)
PACKETS = {
    "ping": ECHO,
    "pong": replies_to([ECHO])[0],
    "unreachable": icmp_errors_about([ECHO])[0],
    "expired": icmp_errors_about([ECHO], icmp_type=11, code=0)[0],
    "redirect": icmp_errors_about([ECHO], icmp_type=5)[0],
    "syn": segment(1, SYN),
    "syn-ack": segment(1, SYN | ACK),
    "ack": segment(1, ACK),
    "data": segment(1, ACK, data=1),
    "reset": segment(1, RST),
    "udp": DATAGRAM,
    "who-has": arp_request(),
    "is-at": arp_reply(),
    # These begin with bytes that would mean something in another header.
    "udp fragment like who-has": packet(1, UDP, 1, 2, later_fragment=True),
    "gre like is-at": packet(1, 47, 2),
    "icmp fragment": replace(ECHO, later_fragment=True),
    "tcp fragment": segment(1, SYN | RST, data=9, later_fragment=True),
}


# ---- headers


@pytest.mark.parametrize(
    ("attribute", "expected"),
    [
        ("is_arp_request", {"who-has"}),
        ("is_arp_reply", {"is-at"}),
        ("is_echo_request", {"ping"}),
        ("is_echo_reply", {"pong"}),
        ("is_icmp_error", {"unreachable", "expired"}),
        ("is_syn", {"syn"}),
        ("has_syn_flag", {"syn", "syn-ack"}),
        ("is_reset", {"reset"}),
        ("expects_reply", {"ping", "syn", "data", "udp"}),
        ("is_reply_or_established", {"pong", "syn-ack", "ack", "data", "reset", "tcp fragment"}),
    ],
)
def test_packets_are_classified_by_their_headers(attribute, expected):
    assert {name for name, captured in PACKETS.items() if getattr(captured, attribute)} == expected


@pytest.mark.parametrize(
    ("name", "ports"), [("udp", (40001, 5000)), ("syn", (40000, 80)), ("ping", (7, 7)), ("pong", (7, 7)), ("unreachable", (0, 0))]
)
def test_a_packet_has_its_ports_and_a_ping_has_its_identifier_instead(name, ports):
    assert PACKETS[name].ports == ports


@pytest.mark.parametrize(("ports", "is_probe"), [((PROBE_ID, 80), True), ((80, PROBE_ID), True), ((80, 80), False)])
def test_a_probe_is_recognised_by_either_port(ports, is_probe):
    assert segment(1, SYN, ports=ports).is_probe == is_probe


@pytest.mark.parametrize(("size", "payload"), [(20 + 32 + 100, 100), (40, 0)])
def test_the_payload_size_allows_for_tcp_options_and_is_never_negative(size, payload):
    tcp_header_of_32_bytes = (0, 0, 0, 0, 0, 0, 8 << 12)
    assert packet(1, TCP, *tcp_header_of_32_bytes, size=size).payload_size == payload


def test_offloading_splits_only_tcp_into_full_segments():
    """A full segment is taken to have 1450 bytes, the usual MTU of a VM behind VXLAN."""
    assert segment(1, ACK, data=9000).wire_size == 1450
    assert replace(ECHO, size=9000).wire_size == 9000


WRAPPING_SEGMENT = segment(1, ACK, seq=2**32 - 5, data=10)


@pytest.mark.parametrize(("seq", "expected"), [(2**32 - 5, False), (2**32 - 4, True), (4, True), (5, False)])
def test_a_segment_contains_the_start_of_a_later_one_across_the_wrap_of_sequence_numbers(seq, expected):
    """The ten bytes of WRAPPING_SEGMENT are numbered from 2**32 - 5 to 4. A segment that starts with the same byte is not a later one."""
    assert WRAPPING_SEGMENT.contains_start_of(segment(2, ACK, seq=seq)) == expected


@pytest.mark.parametrize(("ack", "expected"), [(2**32 - 6, False), (2**32 - 5, False), (2**32 - 4, True), (5, True)])
def test_an_ack_must_cover_the_first_byte_across_the_wrap_of_sequence_numbers(ack, expected):
    assert segment(2, ACK, ack=ack).acknowledges(WRAPPING_SEGMENT) == expected


def test_a_packets_identity_survives_nat():
    translated = segment(1, ACK, ack=2, data=5, ports=(1, 2), source=FLOATING_IP)
    assert segment(1, ACK, ack=1, data=5).identity == translated.identity
    assert ECHO.identity == pings(1, identifier=9)[0].identity


def test_the_identity_of_a_later_fragment_does_not_depend_on_its_data():
    assert packet(1, UDP, 0, 0, 1, later_fragment=True).identity == packet(1, UDP, 0, 0, 2, later_fragment=True).identity


def test_packets_that_differ_in_a_field_that_nat_keeps_have_different_identities():
    tcp = [segment(1, ACK), segment(2, ACK), segment(1, ACK, seq=1), segment(1, ACK, ack=1), segment(1, SYN), segment(1, RST)]
    icmp = [ECHO, PACKETS["pong"], *pings(1, first=2, ip_id=1), replace(ECHO, ip_id=2)]
    udp = [DATAGRAM, packet(1, UDP, 40001, 5000, 65), packet(1, UDP, later_fragment=True), packet(2, UDP, later_fragment=True)]
    distinct = tcp + icmp + udp
    assert len({captured.identity for captured in distinct}) == len(distinct)


# ---- searching a capture


def test_a_later_fragment_is_selected_with_its_first_and_gets_its_header():
    fragment = packet(1, UDP, later_fragment=True)
    unrelated = [
        replace(fragment, **change) for change in ({"ip_id": 2}, {"source": FOREIGN_IP}, {"destination": FOREIGN_IP}, {"protocol": TCP})
    ]
    unwanted_with_same_id = replace(DATAGRAM, header_words=(1,) * 7)
    capture = Capture([DATAGRAM, ECHO, *unrelated, fragment, unwanted_with_same_id])
    selected = capture.select_with_fragments(lambda captured: captured.later_fragment or captured == DATAGRAM)
    assert selected == [DATAGRAM, replace(fragment, header_words=DATAGRAM.header_words)]


def test_a_filtered_capture_remembers_that_it_hit_its_limit():
    assert Capture([ECHO], hit_limit=True).filter(lambda _packet: False) == Capture([], hit_limit=True)


PING_AT = {time: pings(1, first=number, time=time)[0] for number, time in enumerate((98, 99, 100, 105, 106, 107))}


@pytest.mark.parametrize(
    ("captured_at", "hit_limit", "window", "absent_at"),
    [
        pytest.param([], False, WINDOW, [100, 105], id="during the window"),
        pytest.param([98, 107], False, WINDOW, [99, 100, 105, 106], id="between packets that it captured"),
        pytest.param([105], True, (100, 110), [100], id="a full capture ends with its last packet"),
        pytest.param([98, 100], True, WINDOW, [99], id="a capture that was full early"),
        pytest.param([], True, WINDOW, [], id="a capture full of other packets"),
    ],
)
def test_a_packet_is_absent_only_if_the_capture_provably_ran_when_it_was_sent(captured_at, hit_limit, window, absent_at):
    """Pings are sent at the six times in PING_AT. Those that are neither captured nor in `absent_at` are unknown."""
    copies = {time: PING_AT[time] for time in captured_at}
    matches = Capture(list(copies.values()), hit_limit).find_copies(list(PING_AT.values()), window)
    assert dict(zip(PING_AT, matches, strict=True)) == dict.fromkeys(PING_AT, UNKNOWN) | dict.fromkeys(absent_at, ABSENT) | copies


EARLY_ECHO = replace(ECHO, time=BEFORE_WINDOW)


def test_identical_packets_do_not_share_one_copy():
    """The first packet inside the window gets the only copy. For the early one, the capture may not have been running."""
    assert Capture([ECHO]).find_copies([EARLY_ECHO, ECHO, ECHO], WINDOW) == [UNKNOWN, ECHO, ABSENT]


def test_the_copy_of_an_ambiguous_packet_does_not_prove_that_the_capture_ran_early():
    [other_early_ping] = pings(1, first=2, time=95)
    assert Capture([ECHO, ECHO]).find_copies([EARLY_ECHO, ECHO, other_early_ping], WINDOW) == [ECHO, ECHO, UNKNOWN]


@pytest.mark.parametrize("time", WINDOW)
def test_a_packet_at_either_end_of_the_window_gets_the_copy_before_an_identical_one_outside(time):
    assert Capture([ECHO]).find_copies([EARLY_ECHO, replace(ECHO, time=time)], WINDOW) == [UNKNOWN, ECHO]


def test_data_is_found_in_a_merged_segment_but_a_plain_ack_is_not():
    merged = segment(1, ACK, data=200)
    second_half, plain_ack = segment(2, ACK, seq=100, data=100), segment(3, ACK, seq=100)
    assert Capture([merged]).find_copies([second_half, plain_ack], WINDOW) == [merged, ABSENT]


def is_reply(candidate, request):
    """Return whether a capture with only this packet has a reply to the request."""
    return Capture([candidate]).find_replies([request], WINDOW) == [candidate]


@pytest.mark.parametrize(("flags", "expected"), [(SYN | ACK, True), (RST, True), (ACK, False)], ids=["SYN-ACK", "RST", "ACK"])
def test_a_syn_is_answered_by_a_syn_ack_or_a_reset(flags, expected):
    [candidate] = replies_to([PACKETS["syn"]], flags)
    assert is_reply(candidate, PACKETS["syn"]) == expected


@pytest.mark.parametrize(("flags", "ack", "expected"), [(ACK, 60, True), (RST, 0, True), (ACK, 50, False)], ids=["ACK", "RST", "old ACK"])
def test_data_is_answered_by_its_ack_or_a_reset(flags, ack, expected):
    candidate = from_b(segment(2, flags, ack=ack, ports=(80, 40000)))
    assert is_reply(candidate, segment(1, ACK, seq=50, data=10)) == expected


def test_a_ping_is_answered_only_by_the_echo_reply_with_its_sequence_number():
    own_reply, next_reply = replies_to(pings(2))
    assert is_reply(own_reply, ECHO)
    assert not is_reply(next_reply, ECHO)
    assert not is_reply(from_b(ECHO), ECHO)


def test_a_datagram_is_answered_only_on_its_own_ports():
    own_reply, reply_to_another_port = replies_to(datagrams(2))
    assert is_reply(own_reply, DATAGRAM)
    assert not is_reply(reply_to_another_port, DATAGRAM)


def test_an_icmp_error_answers_the_packet_that_it_quotes_if_it_goes_to_the_sender():
    own_error, next_error = icmp_errors_about(pings(2))
    assert is_reply(own_error, ECHO)
    assert not is_reply(next_error, ECHO)
    assert not is_reply(replace(own_error, destination=FOREIGN_IP), ECHO)


def test_a_tcp_segment_that_has_the_ip_id_where_an_error_would_quote_it_is_no_reply():
    assert not is_reply(from_b(segment(5, ACK, ack=ECHO.ip_id << 16)), ECHO)


# ---- parsing

# Values of the IP header's fragment field.
MORE_FRAGMENTS, DONT_FRAGMENT, LATER_OFFSET = 0x2000, 0x4000, 185


def udp_row(point, *, ip_id, ports, fragment=0, outer_fragment=None):
    """Format a captured UDP packet as the collector prints it. With `outer_fragment`, it is in a tunnel."""
    tunnel = "" if outer_fragment is None else f" {IP_C1} {IP_C2} {outer_fragment}"
    return f"{point} 101.5 m1 m2 {IP_A} {IP_B} 17 84,{ip_id},{fragment} {ports}{tunnel}"


def parse_rows(*rows):
    """Return the packets that are parsed from the rows of the capture point x."""
    captures, _failed = parse_captures("\n".join(["x ready", *rows]))
    return captures["x"].packets


def test_a_capture_point_is_complete_full_or_failed():
    lines = ["x ready", "y ready", "y full", "z ready", "z tcpdump: no device", udp_row("z", ip_id=1, ports="5")]
    captures, failed = parse_captures("\n".join(lines))
    assert {point: capture.hit_limit for point, capture in captures.items()} == {"x": False, "y": True}
    assert failed == {"z": "tcpdump: no device"}


def test_every_field_of_a_row_is_parsed():
    [parsed] = parse_rows(udp_row("x", ip_id=1, ports="5,6", fragment=MORE_FRAGMENTS, outer_fragment=MORE_FRAGMENTS))
    words = (5, 6, 0, 0, 0, 0, 0)
    assert parsed == CapturedPacket(
        101.5,
        "m1",
        "m2",
        IP_A,
        IP_B,
        UDP,
        84,
        ip_id=1,
        later_fragment=False,
        header_words=words,
        tunnel_from=IP_C1,
        tunnel_to=IP_C2,
        outer_fragmented=True,
    )


def test_an_offset_marks_a_later_fragment_and_dont_fragment_marks_none():
    later, whole = parse_rows(
        udp_row("x", ip_id=2, ports="5", fragment=LATER_OFFSET, outer_fragment=DONT_FRAGMENT),
        udp_row("x", ip_id=3, ports="5", fragment=DONT_FRAGMENT),
    )
    assert (later.later_fragment, later.outer_fragmented) == (True, False)
    assert (whole.later_fragment, whole.outer_fragmented) == (False, False)


def test_an_injected_probe_is_left_out_and_known_by_both_its_ip_id_and_its_port():
    assert parse_rows(udp_row("x", ip_id=PROBE_ID, ports=PROBE_ID)) == []
    assert len(parse_rows(udp_row("x", ip_id=PROBE_ID, ports="5"), udp_row("x", ip_id=3, ports=PROBE_ID))) == 2


# ---- following packets along the path


def last_seen_and_missed(*paths):
    """Follow the traced packets, and return for each the last point that saw it and the first that provably missed it."""
    return [(traced.last_seen, traced.missed_at) for traced in trace_packets(paths, is_traced_packet)]


def test_a_packet_is_lost_at_the_first_point_that_missed_it_after_the_last_that_saw_it():
    """The four points are the sender's tap, the tunnel's entry, its exit and the receiver's tap."""
    assert PacketTrace(None, (ECHO, UNKNOWN, ABSENT, ABSENT)).missed_at is Point.TUNNEL_EXIT
    assert not PacketTrace(None, (ECHO, ABSENT, ECHO, UNKNOWN)).is_lost


def test_traced_packets_have_the_services_port_at_the_destination():
    assert is_traced_packet(a_to_b(service=HTTP), segment(1, SYN))
    assert is_traced_packet(b_to_a(service=HTTP), *replies_to(syns(1)))
    assert not is_traced_packet(a_to_b(service=HTTP), segment(1, SYN, ports=(80, 22)))


@pytest.mark.parametrize(
    "other",
    [arp_request(), packet(1, ICMP, 3 << 8), replace(ECHO, source=FOREIGN_IP), replace(ECHO, destination=FOREIGN_IP)],
    ids=["ARP", "ICMP error", "another source", "another destination"],
)
def test_arp_errors_and_packets_of_other_endpoints_are_not_traced(other):
    assert not is_traced_packet(a_to_b(), other)


def test_the_service_of_a_packet_without_ports_is_its_protocol():
    assert packet_traces.service_of(ECHO, a_to_b()) == PING
    assert packet_traces.service_of(packet(1, UDP), a_to_b()) == Service(UDP)


def test_a_capture_is_unusable_without_a_sampling_window():
    measured = a_to_b(Captured([]), b_window=[])
    assert packet_traces.tap_capture(measured, measured.receiver) is None


def test_the_capture_of_a_tap_is_chosen_by_its_label():
    measured = a_to_b(Captured([]))
    measured.context.tools["c1"].captures = {"bgp:tap-a": Capture(), "from:tap-x": Capture(), "uplink:tap-a": Capture([ECHO])}
    assert packet_traces.tap_capture(measured, measured.sender) == Capture([ECHO])
    assert packet_traces.tunnel_capture(measured, measured.sender) is None


def pings_kept_of(count, direction=Direction.FORWARD, **options):
    """Return how many pings from one foreign address are kept. By default, the source of the trace is any external host."""
    measured = a_to_b(Captured(pings(count, source=FOREIGN_IP)), **{"a_external": True, "a_addresses": []} | options)
    return len(packet_traces.captured_at_sender(replace(measured, direction=direction), is_traced_packet))


def test_an_external_address_with_at_most_three_packets_is_left_out_as_a_scanner():
    assert pings_kept_of(3) == 0
    assert pings_kept_of(4) == 4


def test_replies_a_vm_and_a_named_address_are_never_taken_for_a_scanner():
    assert pings_kept_of(3, Direction.RETURN) == 3
    assert pings_kept_of(3, a_external=False) == 3
    assert pings_kept_of(3, a_addresses=[FOREIGN_IP]) == 3


def test_a_packet_that_is_not_proven_lost_is_left_out_if_others_got_further_or_it_never_left_the_tap():
    delivered, lost, too_early = (
        Captured(pings(1)),
        Captured(pings(1, first=2), up_to=TUNNEL_ENTRY),
        Captured(pings(1, first=3, time=BEFORE_WINDOW), up_to=TUNNEL_ENTRY),
    )
    assert last_seen_and_missed(a_to_b(delivered, lost, too_early)) == [(RECEIVER_TAP, None), (TUNNEL_ENTRY, TUNNEL_EXIT)]
    assert last_seen_and_missed(a_to_b(Captured(pings(1, time=BEFORE_WINDOW), up_to=SENDER_TAP))) == []


def test_within_one_host_the_captures_of_the_tunnel_are_ignored():
    assert last_seen_and_missed(a_to_b(Captured(pings(1), up_to=TUNNEL_EXIT), b_runs_on="c1")) == [(SENDER_TAP, RECEIVER_TAP)]


def test_packets_are_timed_by_the_window_of_the_senders_host():
    assert last_seen_and_missed(a_to_b(Captured(pings(1), up_to=SENDER_TAP), b_window=[200, 205])) == [(SENDER_TAP, TUNNEL_ENTRY)]


def test_a_lookalike_in_the_other_direction_is_no_copy():
    assert last_seen_and_missed(a_to_b(Captured([ECHO], up_to=SENDER_TAP), Captured([from_b(ECHO)]))) == [(SENDER_TAP, TUNNEL_ENTRY)]


def test_a_packet_to_any_external_address_is_followed_to_the_uplink():
    assert last_seen_and_missed(a_to_b(Captured(pings(1, destination=FOREIGN_IP)), b_external=True, b_addresses=[])) == [
        (RECEIVER_TAP, None)
    ]


def test_a_packet_that_shows_no_uplink_is_assigned_to_the_one_that_the_others_take():
    used = a_to_b(Captured(pings(1)), Captured(pings(1, first=2), up_to=SENDER_TAP))
    idle = replace(used, receiver=a_to_b(b_runs_on="c3").receiver)
    assert [traced.measured for traced in trace_packets([idle, used], is_traced_packet)] == [used, used]


def test_a_packet_is_not_lost_if_it_may_have_taken_an_uplink_without_a_capture():
    captured = a_to_b(Captured(pings(1), up_to=TUNNEL_ENTRY))
    without_capture = replace(captured, receiver=a_to_b(b_runs_on="c3", b_tunnel_addresses=[IP_C2]).receiver)
    assert last_seen_and_missed(captured, without_capture) == [(TUNNEL_ENTRY, None)]


def test_packets_are_selected_by_their_path():
    first, second = PacketTrace(a_to_b(), ()), PacketTrace(a_to_b(), ())
    assert packet_traces.traces_via([first, second], second.measured) == [second]
