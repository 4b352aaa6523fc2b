# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Genuine tcpdump output is reduced to header fields on the host, and the controller finds the same packets in two captures."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe import capture

from tests.support import ROOT
from tests.support.hosts.commands import COMMANDS
from tests.support.hosts.shells import available_shells, run_command

RECORDED = ROOT / "tests/recorded/tcpdump-4.99.3"
UNDO = COMMANDS["vm.undo"]


SENDER, RECEIVER, RECEIVERS_HOST = "10.0.0.41", "10.0.0.44", "172.16.2.44"
ICMP, TCP, UDP = 1, 6, 17
ARP_REQUEST, ARP_REPLY = 1, 2
PORT_UNREACHABLE = (3, 3)


@pytest.fixture(scope="module", params=[shell for shell in available_shells() if shell in ("dash", "busybox")])
def captures(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> dict:
    """Let vm.undo collect and remove two genuine captures of the same traffic, and return them as "tap" and "tunnel"."""
    run_directory = tmp_path_factory.mktemp("run")
    directory = run_directory / "midonet-undo.r1.capture"
    directory.mkdir()
    # The tap's capture is still running, so it has no summary yet.
    (directory / "from:tap0").write_text((RECORDED / "tap.txt").read_text().partition("\n\n")[0] + "\n")
    # The first line is what tcpdump 4.99 prints for `-i any`.
    (directory / f"tunnel:{RECEIVERS_HOST}").write_text("tcpdump: data link type LINUX_SLL2\n" + (RECORDED / "tunnel.txt").read_text())
    text = UNDO.commands["any"].replace("/var/run", str(run_directory)).replace("sleep 1", ":")
    output = run_command(replace(UNDO, commands={"any": text}), request.param, params={"tool_run": "r1"})
    by_name, errors = capture.parse_captures(output.stdout.partition("### left")[0])
    assert (errors, output.stderr) == ({}, "")
    assert not directory.exists()
    return {"tap": by_name["from:tap0"], "tunnel": by_name[f"tunnel:{RECEIVERS_HOST}"]}


@pytest.fixture
def sent(captures: dict) -> list:
    """Return the IP packets that the VM sent into its tap."""
    return [packet for packet in captures["tap"].packets if packet.source == SENDER and not packet.is_arp]


def test_only_a_capture_that_ended_by_itself_has_hit_its_limit(captures: dict) -> None:
    assert captures["tunnel"].hit_limit is True
    assert captures["tap"].hit_limit is False


def test_the_headers_of_ip_packets_are_kept(sent: list) -> None:
    """For ICMP, the second port is the sequence number. The fourth packet is a later fragment, which has none."""
    expected = [(ICMP, 84, 126), (UDP, 30, 53), (ICMP, 1444, 129), (ICMP, 604, 0), (TCP, 60, 81)]
    assert [(packet.protocol, packet.size, packet.ports[1]) for packet in sent] == expected
    assert {(packet.from_mac, packet.to_mac) for packet in sent} == {("fa:16:3e:00:00:29", "fa:16:3e:00:00:2c")}


def test_arp_requests_and_replies_are_kept(captures: dict) -> None:
    arp = [(packet.header_words[0], packet.destination) for packet in captures["tap"].packets if packet.is_arp]
    assert arp == [(ARP_REQUEST, RECEIVER), (ARP_REPLY, SENDER)]


def test_each_packet_of_the_tap_is_found_again_in_the_tunnel(captures: dict, sent: list) -> None:
    copies = captures["tunnel"].find_copies(sent, (sent[0].time, sent[-1].time))
    assert [(copy.size, copy.tunnel_to) for copy in copies] == [(packet.size, RECEIVERS_HOST) for packet in sent]


def test_each_request_is_paired_with_its_reply(captures: dict, sent: list) -> None:
    requests = [packet for packet in sent if packet.expects_reply]
    to_ping, to_udp, to_large_ping, to_syn = captures["tap"].find_replies(requests, (sent[0].time, sent[-1].time))
    assert to_ping.is_echo_reply
    assert to_udp.icmp_type_and_code == PORT_UNREACHABLE
    assert to_large_ping.size == 1444
    assert to_syn.is_reset
