# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test parsing headers, and finding a packet or its reply in another capture. Sources: RFC 791, 792, 768 and 9293."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ICMP, TCP, UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import PING, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe import packet_traces
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.capture import (
    Capture,
    CapturedPacket,
    parse_captures,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.observation import Direction
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.packet_traces import (
    PacketTrace,
    Point,
    is_traced_packet,
    trace_packets,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.probes import PROBE_ID
from msgspec.structs import replace

from tests.support.traces.measurements import (
    C1,
    C2,
    FLOATING,
    HTTP,
    REMOTE,
    A,
    B,
    Seen,
    answers,
    arp,
    back,
    datagrams,
    errors,
    forward,
    packet,
    pings,
    segment,
    syns,
    turned,
)

WINDOW = (100, 105)
[ECHO] = pings(1)
[DATAGRAM] = datagrams(1)
KINDS = {
    "ping": ECHO,
    "pong": answers([ECHO])[0],
    "unreachable": errors([ECHO])[0],
    "expired": errors([ECHO], 11, 0)[0],
    "redirect": errors([ECHO], 5)[0],
    "syn": segment(1, "S"),
    "syn-ack": segment(1, "SA"),
    "ack": segment(1, "A"),
    "data": segment(1, "A", data=1),
    "reset": segment(1, "R"),
    "udp": DATAGRAM,
    "who-has": arp(1),
    "is-at": arp(2),
    "from port 1": packet(1, UDP, 1, 2, later_fragment=True),
    "from port 2": packet(1, 47, 2),
    "icmp fragment": replace(ECHO, later_fragment=True),
    "tcp fragment": segment(1, "SR", data=9, later_fragment=True),
}


def kinds_with(attribute):
    return {name for name, one in KINDS.items() if getattr(one, attribute)}


def is_answer(reply, request):
    return Capture([reply]).find_replies([request], WINDOW) == [reply]


def followed(*paths):
    return [(traced.last_seen, traced.missed_at) for traced in trace_packets(paths, is_traced_packet)]


def test_packets_are_classified_by_their_headers():
    assert (kinds_with("is_arp_request"), kinds_with("is_arp_reply")) == ({"who-has"}, {"is-at"})
    assert (kinds_with("is_echo_request"), kinds_with("is_echo_reply")) == ({"ping"}, {"pong"})
    assert kinds_with("is_icmp_error") == {"unreachable", "expired"}
    assert (kinds_with("is_syn"), kinds_with("has_syn_flag"), kinds_with("is_reset")) == ({"syn"}, {"syn", "syn-ack"}, {"reset"})
    assert kinds_with("expects_reply") == {"ping", "syn", "data", "udp"}
    assert kinds_with("is_reply_or_established") == {"pong", "syn-ack", "ack", "data", "reset", "tcp fragment"}
    assert [KINDS[name].ports for name in ("ping", "pong", "udp", "syn", "unreachable")] == [
        (7, 7),
        (7, 7),
        (40001, 5000),
        (40000, 80),
        (0, 0),
    ]
    assert [segment(1, "S", ports=ports).is_probe for ports in ((PROBE_ID, 80), (80, PROBE_ID), (80, 80))] == [True, True, False]


def test_sizes_allow_for_options_and_offloading():
    assert packet(1, TCP, 0, 0, 0, 0, 0, 0, 8 << 12, size=152).payload_size == 100
    assert packet(1, TCP, 0, 0, 0, 0, 0, 0, 8 << 12, size=40).payload_size == 0
    assert (segment(1, "A", data=9000).wire_size, replace(ECHO, size=9000).wire_size) == (1450, 9000)


def test_sequence_numbers_wrap_around():
    last = segment(1, "A", seq=2**32 - 5, data=10)
    assert [last.contains_start_of(segment(2, "A", seq=seq)) for seq in (2**32 - 5, 2**32 - 4, 4, 5)] == [False, True, True, False]
    assert [segment(2, "A", ack=ack).acknowledges(last) for ack in (2**32 - 6, 2**32 - 5, 2**32 - 4, 5)] == [False, False, True, True]


def test_identity_survives_nat_and_tells_packets_apart():
    assert segment(1, "A", ack=1, data=5).identity == segment(1, "A", ack=2, data=5, ports=(1, 2), source=FLOATING).identity
    assert ECHO.identity == pings(1, identifier=9)[0].identity
    assert packet(1, UDP, 0, 0, 1, later_fragment=True).identity == packet(1, UDP, 0, 0, 2, later_fragment=True).identity
    distinct = [segment(1, "A"), segment(2, "A"), segment(1, "A", seq=1), segment(1, "A", ack=1), segment(1, "S"), segment(1, "R")]
    distinct += [ECHO, KINDS["pong"], pings(1, 2, ip_id=1)[0], replace(ECHO, ip_id=2), DATAGRAM, packet(1, UDP, 40001, 5000, 65)]
    distinct += [packet(1, UDP, later_fragment=True), packet(2, UDP, later_fragment=True)]
    assert len({one.identity for one in distinct}) == len(distinct)


def test_later_fragments_follow_their_first():
    later = packet(1, UDP, later_fragment=True)
    strangers = [replace(later, **change) for change in ({"ip_id": 2}, {"source": REMOTE}, {"destination": REMOTE}, {"protocol": TCP})]
    capture = Capture([DATAGRAM, ECHO, *strangers, later, replace(DATAGRAM, header_words=(1,) * 7)])
    assert capture.select_with_fragments(lambda one: one.later_fragment or one == DATAGRAM) == [
        DATAGRAM,
        replace(later, header_words=DATAGRAM.header_words),
    ]
    assert Capture([ECHO], hit_limit=True).filter(lambda one: False) == Capture([], hit_limit=True)


def test_a_packet_is_missed_only_while_the_capture_provably_ran():
    timed = [pings(1, number, time=time)[0] for number, time in enumerate((98, 99, 100, 105, 106, 107))]
    assert Capture().find_copies(timed, WINDOW) == [None, None, False, False, None, None]
    assert Capture([timed[0], timed[5]]).find_copies(timed, WINDOW) == [timed[0], False, False, False, False, timed[5]]
    assert Capture([timed[3]], hit_limit=True).find_copies(timed, (100, 110)) == [None, None, False, timed[3], None, None]
    assert Capture([timed[0], timed[2]], hit_limit=True).find_copies(timed, WINDOW) == [timed[0], False, timed[2], None, None, None]
    assert Capture(hit_limit=True).find_copies(timed, WINDOW) == [None] * 6


def test_identical_packets_share_no_copy_and_prove_no_running_time():
    early = replace(ECHO, time=90)
    assert Capture([ECHO]).find_copies([early, ECHO, ECHO], WINDOW) == [None, ECHO, False]
    assert Capture([ECHO, ECHO]).find_copies([early, ECHO, *pings(1, 2, time=95)], WINDOW) == [ECHO, ECHO, None]


def test_data_is_found_in_a_merged_segment():
    merged = segment(1, "A", data=200)
    assert Capture([merged]).find_copies([segment(2, "A", seq=100, data=100), segment(3, "A", seq=100)], WINDOW) == [merged, False]


def test_a_reply_answers_one_request():
    syn, data = segment(1, "S"), segment(1, "A", seq=50, data=10)
    assert [is_answer(*answers([syn], flags), syn) for flags in ("SA", "R", "A")] == [True, True, False]
    flagged = [turned(segment(2, flags, ack=ack, ports=(80, 40000))) for flags, ack in (("A", 60), ("R", 0), ("A", 50))]
    assert [is_answer(reply, data) for reply in flagged] == [True, True, False]
    assert [is_answer(reply, ECHO) for reply in (*answers(pings(2)), turned(ECHO))] == [True, False, False]
    assert [is_answer(reply, DATAGRAM) for reply in answers(datagrams(2))] == [True, False]
    assert [is_answer(reply, ECHO) for reply in (*errors(pings(2)), replace(KINDS["unreachable"], destination=REMOTE))] == [
        True,
        False,
        False,
    ]


def test_captures_are_parsed_without_failed_points_and_injected_probes():
    def row(point, ip_id, fragment, words, tunnel=""):
        return f"{point} 101.5 m1 m2 {A} {B} 17 84,{ip_id},{fragment} {words}{tunnel}"

    rows = [row("x", 1, 8192, "5,6", f" {C1} {C2} 8192"), row("x", PROBE_ID, 185, "5", f" {C1} {C2} 16384"), row("x", 3, 16384, PROBE_ID)]
    rows += [row("x", PROBE_ID, 0, PROBE_ID), row("z", 1, 0, "5")]
    captures, failed = parse_captures("\n".join(["x ready", "y ready", "y full", "z ready", "z tcpdump: no device", *rows]))
    assert (failed, {point: one.hit_limit for point, one in captures.items()}) == ({"z": "tcpdump: no device"}, {"x": False, "y": True})
    assert [(one.later_fragment, one.outer_fragmented) for one in captures["x"].packets] == [(False, True), (True, False), (False, False)]
    assert captures["x"].packets[0] == CapturedPacket(101.5, "m1", "m2", A, B, UDP, 84, 1, False, (5, 6, 0, 0, 0, 0, 0), C1, C2, True)


def test_a_packet_is_lost_at_the_first_point_that_missed_it_after_the_last_that_saw_it():
    assert PacketTrace(None, (ECHO, None, False, False)).missed_at is Point.TUNNEL_EXIT
    assert not PacketTrace(None, (ECHO, False, ECHO, None)).is_lost


def test_traced_packets_are_of_the_service_and_between_the_endpoints():
    assert is_traced_packet(forward(service=HTTP), segment(1, "S"))
    assert is_traced_packet(back(service=HTTP), *answers(syns(1)))
    assert not is_traced_packet(forward(service=HTTP), segment(1, "S", ports=(80, 22)))
    for stranger in (arp(1), packet(1, ICMP, 3 << 8), replace(ECHO, source=REMOTE), replace(ECHO, destination=REMOTE)):
        assert not is_traced_packet(forward(), stranger)
    assert [packet_traces.service_of(one, forward()) for one in (ECHO, packet(1, UDP))] == [PING, Service(UDP)]


def test_a_capture_needs_a_window_and_the_right_label():
    measured = forward(Seen([]), b_window=[])
    assert packet_traces.tap_capture(measured, measured.receiver) is None
    measured.context.tools["c1"].captures = {"bgp:tap-a": Capture(), "from:tap-x": Capture(), "uplink:tap-a": Capture([ECHO])}
    assert packet_traces.tap_capture(measured, measured.sender) == Capture([ECHO])
    assert packet_traces.tunnel_capture(measured, measured.sender) is None


def test_scanners_are_left_out_only_if_the_source_is_anyone_outside():
    def count(number, direction=Direction.FORWARD, **options):
        measured = forward(Seen(pings(number, source=REMOTE)), **{"a_outside": True, "a_addresses": []} | options)
        return len(packet_traces.captured_at_sender(replace(measured, direction=direction), is_traced_packet))

    assert [count(3), count(4), count(3, Direction.RETURN), count(3, a_outside=False), count(3, a_addresses=[REMOTE])] == [0, 4, 3, 3, 3]


def test_only_the_furthest_and_the_provably_lost_packets_are_kept():
    assert followed(forward(Seen(pings(1)), Seen(pings(1, 2), 2), Seen(pings(1, 3, time=90), 2))) == [(3, None), (1, 2)]
    assert followed(forward(Seen(pings(1, time=90), 1))) == []
    assert followed(forward(Seen(pings(1), 3), b_on="c1")) == [(0, 3)]
    assert followed(forward(Seen(pings(1), 1), b_window=[200, 205])) == [(0, 1)]


def test_a_lookalike_in_the_other_direction_is_no_copy():
    assert followed(forward(Seen([ECHO], 1), Seen([turned(ECHO)]))) == [(0, 1)]
    assert followed(forward(Seen(pings(1, destination=REMOTE)), b_outside=True, b_addresses=[])) == [(3, None)]


def test_a_packet_takes_the_uplink_on_which_it_got_furthest_or_may_have():
    used = forward(Seen(pings(1)), Seen(pings(1, 2), 1))
    idle = replace(used, receiver=forward(b_on="c3").receiver)
    assert [traced.measured for traced in trace_packets([idle, used], is_traced_packet)] == [used, used]
    used = forward(Seen(pings(1), 2))
    assert followed(used, replace(used, receiver=forward(b_on="c3", b_tunnel=[C2]).receiver)) == [(1, None)]


def test_only_an_icmp_error_quotes_a_packet():
    assert not is_answer(turned(segment(5, "A", ack=ECHO.ip_id << 16)), ECHO)


def test_packets_at_the_ends_of_the_window_get_their_copy_first():
    for time in WINDOW:
        assert Capture([ECHO]).find_copies([replace(ECHO, time=90), replace(ECHO, time=time)], WINDOW) == [None, ECHO]


def test_packets_are_selected_by_their_path():
    traces = [PacketTrace(forward(), ()), PacketTrace(forward(), ())]
    assert packet_traces.traces_via(traces, traces[1].measured) == traces[1:]
