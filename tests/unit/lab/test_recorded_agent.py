# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lab's agent has the links and flows of a real one (tests/recorded/agent-5.6.0)."""

from __future__ import annotations

import re
import socket
from typing import Any

import pytest
from formats import mm_dpctl
from standin import flows, links, policy
from standin.flows import Count, Stream
from standin.mac_table import MacTable

from tests.support import RECORDED

RECORDING = RECORDED / "agent-5.6.0"
ARP_ETHER_TYPE = 0x0806
PING_BYTES = 98
LOCAL, REMOTE, NEIGHBOUR, ROUTER = "fa:16:3e:00:00:11", "fa:16:3e:00:00:12", "fa:16:3e:00:00:13", "ac:ca:ba:74:f6:02"
# The recorded compute1.
LAB = {
    "version": "5.6.0",
    "tunnels": "kernel",
    "underlay": "192.0.2.11",
    "router_macs": [ROUTER],
    "senders": {REMOTE: "192.0.2.12", NEIGHBOUR: "192.0.2.12", ROUTER: "192.0.2.21"},
}
SWITCH = flows.Switch(
    numbers={policy.TUNNEL: 2, "tap": 7},
    places={LOCAL: ("tap", None), REMOTE: (policy.TUNNEL, "192.0.2.12"), ROUTER: (policy.TUNNEL, "192.0.2.21")},
)
PING = Stream("tap", LOCAL, REMOTE, "10.0.0.11", "10.0.0.12", "icmp")
REPLY = Stream(policy.TUNNEL, REMOTE, LOCAL, "10.0.0.12", "10.0.0.11", "icmp")


def installed(counts: dict[Stream, int], ledger: dict[str, Any] | None = None) -> tuple[list[dict[str, Any]], dict[str, Any]]:
    """Return the flows for streams with these packet counts, and the ledger in which the agent remembers them for the next call."""
    counted = {stream: Count(packets, PING_BYTES * packets, 0) for stream, packets in counts.items()}
    dump, new_ledger = flows.installed(LAB, SWITCH, counted, ledger or {}, 0)
    return dump, new_ledger


@pytest.mark.parametrize(
    ("stream", "file"),
    [
        pytest.param(PING, "flows.bridged", id="bridged"),
        pytest.param(REPLY, "flows.bridged", id="out of the tunnel"),
        pytest.param(PING._replace(destination_mac=ROUTER, destination="10.0.1.13"), "dump.pings", id="routed"),
        pytest.param(PING._replace(protocol="reply"), "dump.chain-drops-ssh", id="ARP"),
        pytest.param(
            PING._replace(protocol="tcp", mark=policy.TRACKED | policy.DROPPED, source_port=48180, destination_port=22),
            "dump.chain-drops-ssh",
            id="dropped by a chain",
        ),
    ],
)
def test_a_flow_has_the_recorded_match_and_mask(stream: Stream, file: str) -> None:
    def comparable(text: str) -> str:
        """Remove tunnel keys, which the lab derives itself, and the ICMP type and code, which it does not record."""
        return re.sub(r"TunnelKey=\d+|, SrcPort=[08], DstPort=0", "", text)

    [flow], _ledger = installed({stream: 1})
    match_and_mask = mm_dpctl.flow_b(flow).partition("    Actions")[0]
    assert comparable(match_and_mask) in comparable((RECORDING / "dpctl" / f"{file}.txt").read_text("utf-8"))


def test_a_flow_out_of_a_tunnel_shows_its_first_packet_and_counts_all_from_that_peer() -> None:
    arp = REPLY._replace(source_mac=NEIGHBOUR, source="10.0.0.13", protocol="request")
    _dump, ledger = installed({arp: 1})
    [flow], _ledger = installed({REPLY: 20, REPLY._replace(protocol="tcp"): 5}, ledger)
    assert (flow["match"]["EtherType"], flow["match"]["NetworkSrc"]) == (ARP_ETHER_TYPE, "10.0.0.13")
    assert flow["packets"] == 1 + 20 + 5


def test_each_peer_has_its_own_flow_out_of_the_tunnel() -> None:
    from_gateway = REPLY._replace(source_mac=ROUTER, source="203.0.113.9")
    dump, _ledger = installed({REPLY: 2, from_gateway: 3})
    assert {flow["match"]["TunnelSrc"]: flow["packets"] for flow in dump} == {"192.0.2.12": 2, "192.0.2.21": 3}


def test_bridged_flows_differ_by_protocol_and_not_by_address() -> None:
    dump, _ledger = installed({PING: 2, PING._replace(source="10.0.0.99"): 3, PING._replace(protocol="tcp"): 4})
    assert {flow["match"]["NetworkProto"]: flow["packets"] for flow in dump} == {socket.IPPROTO_ICMP: 2 + 3, socket.IPPROTO_TCP: 4}


def test_a_flow_keeps_counting_when_a_stream_starts_again() -> None:
    """A count that falls from 20 to 3 means that the stream has started again."""
    _dump, ledger = installed({REPLY: 20})
    [flow], _ledger = installed({REPLY: 3}, ledger)
    assert flow["packets"] == 20 + 3


def test_the_links_that_the_agent_creates_have_the_recorded_names_and_mtus() -> None:
    ip_link = (RECORDING / "ip" / "link.compute1.txt").read_text("utf-8")
    recorded_mtus = dict(re.findall(r"^\d+: (?P<name>[^:@]+)\S*: \S+ mtu (?P<mtu>\d+)", ip_link, re.MULTILINE))
    ip_commands = "\n".join([*links.add_fallback(set()), *links.add(LAB, set())])
    created_mtus = dict(re.findall(r"^link \w+ (?P<name>\S+) .*?mtu (?P<mtu>\d+)", ip_commands, re.MULTILINE))
    created_elsewhere = ("lo", "eth", "tap", policy.TUNNEL)  # these carry the lab's traffic
    assert created_mtus == {name: mtu for name, mtu in recorded_mtus.items() if not name.startswith(created_elsewhere)}


def test_the_mac_table_forgets_a_silent_vm_until_it_sends_again() -> None:
    """The numbers are the packets that each VM has sent so far. An entry lasts 30 seconds."""
    table = MacTable()
    assert table.learned({"talking": 1, "silent": 1, "never heard": 0}, now=0) == ["silent", "talking"]
    assert table.learned({"talking": 9, "silent": 1, "never heard": 0}, now=31) == ["talking"]
    assert table.learned({"talking": 9, "silent": 2, "never heard": 0}, now=33) == ["silent", "talking"]
