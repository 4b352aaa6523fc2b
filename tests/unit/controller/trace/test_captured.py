# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test following single packets through captures. The VMs have security groups, so their pings leave no flow."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, NamedTuple

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.conclude.result import RenderedResult
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.endpoints.resolve import resolve_endpoint

from tests.support.clouds.topology_sketch import built
from tests.support.traces.two_vms import count, flows_of, follow, results, under_security_groups

A, B = "10.0.0.1", "10.0.0.2"
POINTS = [("c1", "from:tap-c1"), ("c1", "tunnel:x"), ("c2", "tunnel:x"), ("c2", "to:tap-c2")]
SYN, RST, ACK = 0x5002, 0x5014, 0x5010  # with a header of five words


class Sent(NamedTuple):
    """A packet that is seen at the first `reach` of the four capture points."""

    source: str
    protocol: int
    words: tuple[int, ...]
    size: int = 84
    reach: int = 4
    time: float = 102.0
    peer: str = ""
    ident: int | None = None
    to_mac: str = ""


def pings(there: int = 4, back: int = 4, n: int = 10, size: int = 84, first: int = 0, **more: Any) -> list[Sent]:
    numbers = range(first, first + n)
    requests = [Sent(A, 1, (0x800, 0, 7, number), size, there, **more) for number in numbers]
    return requests + [Sent(B, 1, (0, 0, 7, number), size, back, **more) for number in numbers if there == 4 and back]


def segment(source: str, port: int, flags: int, sequence: int = 1, acknowledged: int = 0, size: int = 40, **more: Any) -> Sent:
    return Sent(source, 6, (*((port, 80) if source == A else (80, port)), 0, sequence, 0, acknowledged, flags), size, **more)


def connections(reply: int | None, finished: bool = True, there: int = 4) -> list[Sent]:
    ports = range(40000, 40005)
    syns = [segment(A, port, SYN, reach=there) for port in ports]
    replies = [segment(B, port, reply, acknowledged=2) for port in ports if reply]
    return syns + replies + [segment(A, port, ACK, 2, 2) for port in ports if reply == SYN | ACK and finished]


def transfer(size: int, reach: int = 4) -> list[Sent]:
    data = [segment(A, 30000, ACK, size * number, size=size, reach=reach) for number in range(1, 6)]
    return data + [segment(B, 30000, ACK, acknowledged=size * 6)] * (reach == 4)


def traced(
    sent: Iterable[Sent], change: Any = None, extra: str = "", without: tuple[str, str] | None = None, sender: str = A
) -> RenderedResult:
    sketch, facts = under_security_groups()
    for host in facts:
        flows_of(facts, host).clear()
    text = {host: "".join(f"{point} ready\n" for at, point in POINTS if at == host and (at, point) != without) for host in facts}
    for number, one in enumerate(sent):
        ends = (A, B) if one.source == A else (B, A)
        macs, tunnel = (" ".join(prefix + end[-1] for end in ends) for prefix in ("fa:16:3e:00:00:0", "172.16.0."))
        tunnel = f"{tunnel.split()[0]} {one.peer}" if one.peer else tunnel
        macs = f"{macs.split()[0]} {one.to_mac}" if one.to_mac else macs
        fields = f"{one.protocol} {one.size},{one.ident or number},0 {','.join(map(str, one.words))}"
        for host, point in (POINTS if one.source == A else POINTS[::-1])[: one.reach]:
            text[host] += f"{point} {one.time} {macs} {' '.join(ends)} {fields}{f' {tunnel} 0' if 'tunnel' in point else ''}\n"
    if change:
        change(sketch, facts)
    ends = (
        (resolve_endpoint(built(sketch), sender), "c1"),
        ({**resolve_endpoint(built(sketch), B), "floating": [B] if sender != A else []}, "c2"),
    )
    return follow(sketch, facts, *ends, tools={host: results("capture", text[host] + extra) for host in facts})


def errors(n: int) -> list[Sent]:
    return [Sent(B, 1, (0x30D, 0, 0, 0, number), 112) for number in range(n)]


CASES = {
    "works": (pings(), "", "Packets get from"),
    "nothing": ([], "never_left", "none to 10.0.0.2"),
    "in the host": (pings(1), "stuck", "lost inside c1"),
    "other host": (pings(2, peer="172.16.0.3"), "wrong_host", "to c3.example.org"),
    "in the network": (pings(2), "lost_between", "none comes out at c2"),
    "at the other host": (pings(3), "not_delivered", "reach the interface of c2"),
    "no answer": (pings(back=0), "no_answer", "does not answer"),
    "way back": (pings(back=2), "lost_between", "Only the return path is broken. c2 sends"),
    "a few": (pings(n=48) + pings(2, n=2, first=50), "lossy", "About 4%"),
    "large ones": (pings() + pings(2, size=1400, first=20), "too_large", "1400 bytes and more are affected; those of up to 84"),
    "some answers": (pings() + pings(back=0, n=5, first=20), "few_answers", "15 went out and 10 came back"),
    "rejected": (pings(back=0) + errors(10), "rejected", "administratively prohibited"),
    "both ping in vain": (pings(back=0) + [Sent(B, 1, (0x800, 0, 7, number)) for number in range(10)], "no_answer", "does not answer"),
    "two faults": (pings(2, n=5) + pings(back=0, first=20), "lossy", "second fault: Packets from 10.0.0.1 are handed to 10.0.0.2"),
    "connections": (connections(SYN | ACK), "", "Packets get from"),
    "refused": (connections(RST), "refused", "refuses the connection"),
    "ignored replies": (connections(SYN | ACK, finished=False), "replies_ignored", "10.0.0.1 acts as if"),
    "one service": (pings() + connections(None, there=2), "lost_between", "Other traffic gets through, but tcp/80 does not"),
    "old connection": (transfer(200) + connections(None), "no_new_connections", "new ones are not accepted"),
    "data after a gap": (
        transfer(1450, reach=2) + [segment(A, 30000, ACK, 9000 + n, size=90) for n in range(5)] + connections(SYN | ACK),
        "too_large",
        "up to 90 are not.",
    ),
    "stalled upload": (connections(SYN | ACK) + transfer(1450, reach=2), "too_large", "1450 bytes"),
    "replies that look like requests": (
        [Sent(A, 17, (123, 123, 56), ident=n) for n in range(1, 9)] + [Sent(B, 17, (123, 123, 56), reach=2, ident=n) for n in range(1, 9)],
        "lost_between",
        "none comes out at c1",
    ),
    "retransmitted": (transfer(200) + transfer(200) + transfer(200), "", "Packets get from"),
    "retransmitted too late": (transfer(200) + [segment(A, 30000, ACK, 200, size=200, time=103.0)] * 2, "replies_ignored", "acts as if"),
    "reset": ([*transfer(200)[:5], segment(B, 30000, RST)], "refused", "refuses"),
    "offloaded": (transfer(3000) + [segment(A, 30001, ACK, n, size=9000, reach=2) for n in (1, 9000)], "lossy", "About 29%"),
    "flooded replies": (
        [one._replace(to_mac="02:00:00:00:00:09" * (one.source == B)) for one in pings()],
        "wrong_mac",
        "02:00:00:00:00:09",
    ),
    "both ways": (pings() + pings(2, n=5, first=20) + pings(back=2, n=5, first=30), "lossy", "return path is affected too: About 33%"),
    "before the other capture began": (pings(2, time=99.5) + pings(first=20), "", "Packets get from"),
    "after it ended": (pings() + pings(1, time=105.5, first=20), "", "Packets get from"),
}


@pytest.mark.parametrize("name", CASES)
def test_where_packets_end(name: str) -> None:
    sent, kind, words = CASES[name]
    path = traced(sent)
    assert (path["kind"], path["outcome"]) == (kind, "broken" if kind else "works")
    assert words in path["answer"] and ("second fault" in path["answer"]) == (name == "two faults")
    assert bool(path["fix"]) == bool(kind) and "None" not in path["answer"] + path["fix"]


@pytest.mark.parametrize("point", POINTS)
@pytest.mark.parametrize("name", CASES)
def test_a_missing_capture_names_no_other_place_and_hides_no_loss(name: str, point: tuple[str, str]) -> None:
    sent, kind, _words = CASES[name]
    path = traced(sent, without=point)
    assert path["kind"] in (kind, "hidden", "no_replies", "") or (name, path["kind"]) == ("two faults", "no_answer")
    assert path["outcome"] != "works" or not kind


def test_a_capture_that_was_full_proves_no_loss_after_its_last_packet() -> None:
    sent = pings() + pings(2, time=103.0, first=20)
    assert traced(sent)["kind"] == "lossy"
    assert traced(sent, extra="tunnel:x full\nto:tap-c2 full\n")["kind"] == ""


def test_segments_that_a_card_merges_are_not_lost() -> None:
    small = [segment(A, 30000, ACK, 1000 * number, size=1040, reach=2) for number in range(1, 6)]
    merged = "".join(
        f"{point} 102.0 - - {A} {B} 6 5040,0,0 30000,80,0,1000,0,0,{ACK}{tunnel}\n"
        for point, tunnel in (("tunnel:x", " 172.16.0.1 172.16.0.2 0"), ("to:tap-c2", ""))
    )
    assert traced([*small, segment(B, 30000, ACK, acknowledged=6000)], extra=merged)["outcome"] == "works"


@pytest.mark.parametrize(
    ("reach", "change", "kind"),
    [
        (1, lambda sketch, _facts: sketch["ports"][1].update(admin_up=False), "port_down"),
        (1, lambda sketch, _facts: sketch["hosts"][0].update(alive=False), "no_agent"),
        (1, lambda _sketch, facts: count(facts, "c1", received=10, dropped_in=10), "tap_filter"),
        (3, lambda _sketch, facts: facts["c2"]["links"][0].update(mtu=68), "tap_mtu"),
        (3, lambda _sketch, facts: count(facts, "c2", sent=0, dropped_out=10), "tap_drops"),
        (4, lambda _sketch, facts: count(facts, "c2", sent=0, dropped_out=10), "tap_drops"),
    ],
)
def test_other_evidence_says_why(reach: int, change: Any, kind: str) -> None:
    assert traced(pings(reach, back=0), change)["kind"] == kind


@pytest.mark.parametrize(
    ("row", "kind"),
    [
        (f"{A} {B} 2054 28,0,0 1", "no_answer_to_arp"),
        (f"{A} 10.0.0.9 2054 28,0,0 1", "never_left"),
        (f"10.0.0.9 {B} 1 84,1,0 2048,0,7,1", "wrong_address"),
    ],
)
def test_what_a_vm_sends_instead(row: str, kind: str) -> None:
    extra = f"from:tap-c1 102.0 fa:16:3e:00:00:01 ff:ff:ff:ff:ff:ff {row}\n" * 3
    assert traced([], lambda sketch, _facts: sketch["subnets"][0].update(gateway="10.0.0.254"), extra)["kind"] == kind


@pytest.mark.parametrize("junk", ["from:tap-c1 1.0 a b 1.2.3.4 1.2.3.4 6 0,0,0 9\n", "from:tap-c1 \0 ready\n", "x full\n" * 9, "\udcff"])
def test_malformed_rows_change_nothing(junk: str) -> None:
    assert traced(pings(), extra=junk)["outcome"] == "works"


def test_packets_outside_the_window_are_not_silence() -> None:
    assert traced(pings(1, time=99.0))["outcome"] == "unknown"


@pytest.mark.parametrize(("syns", "outcome"), [(3, "works"), (6, "broken")])
def test_a_passing_scanner_does_not_break_ingress(syns: int, outcome: str) -> None:
    def uplink(sketch: Any, _facts: Any) -> None:
        sketch["ports"][0]["kind"] = "router"
        sketch["subnets"][0]["network"] = "10.0.0.2/32"

    scan = f"from:tap-c1 102.0 - - 192.0.2.9 {B} 6 40,1,0 40000,23,0,1,0,0,{SYN}\n" * syns
    assert traced(pings(), uplink, scan, sender="external")["outcome"] == outcome


@pytest.mark.parametrize(("other_uplink", "kind"), [(False, "never_came"), (True, "no_replies")])
def test_replies_may_enter_by_an_uplink_without_a_capture(other_uplink: bool, kind: str) -> None:
    def uplinks(sketch: Any, _facts: Any) -> None:
        sketch["ports"][1]["kind"] = "router"
        sketch["subnets"][0]["network"] = "10.0.0.0/31"
        del sketch["leases"][1], sketch["table_entries"][1]
        if other_uplink:
            sketch["ports"].append({**sketch["ports"][1], "id": "uplink", "host_id": "id-c3", "interface": "tap-c3"})

    assert traced(pings(back=0), uplinks)["kind"] == kind
