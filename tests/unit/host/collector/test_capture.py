# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Genuine tcpdump output is reduced to header fields on the host, and the controller finds the same packets in two captures."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe import capture

from tests.support.hosts.shells import Run, available_shells

ROOT = Path(__file__).parents[4]
RECORDED = ROOT / "tests/recorded/tcpdump-4.99.3"
(UNDO,) = [one for one in load_commands([ROOT / "roles/vm/commands.yml"]) if one.id == "vm.undo"]


@pytest.mark.parametrize("shell", [one for one in available_shells() if one in ("dash", "busybox")])
def test_headers_of_genuine_captures(shell: str, tmp_path: Path) -> None:
    directory = tmp_path / "midonet-undo.r1.capture"
    directory.mkdir()
    # The tap's capture is still running, so it has no summary yet.
    (directory / "from:tap0").write_text((RECORDED / "tap.txt").read_text().partition("\n\n")[0] + "\n")
    # The first line is what tcpdump 4.99 prints for `-i any`.
    (directory / "tunnel:172.16.2.44").write_text("tcpdump: data link type LINUX_SLL2\n" + (RECORDED / "tunnel.txt").read_text())
    text = UNDO.commands["any"].replace("/var/run", str(tmp_path)).replace("sleep 1", ":")
    output = Run([replace(UNDO, commands={"any": text})], shell, params={"tool_run": "r1"}).outputs["vm.undo"]
    captures, errors = capture.parse_captures(output.stdout.partition("### left")[0])
    tap, tunnel = captures["from:tap0"], captures["tunnel:172.16.2.44"]
    assert (errors, output.stderr, tap.hit_limit, tunnel.hit_limit, directory.exists()) == ({}, "", False, True, False)

    sent = [one for one in tap.packets if one.source == "10.0.0.41" and not one.is_arp]
    assert [(one.protocol, one.size, one.ports[1]) for one in sent] == [
        (1, 84, 126),
        (17, 30, 53),
        (1, 1444, 129),
        (1, 604, 0),
        (6, 60, 81),
    ]
    assert {(one.from_mac, one.to_mac) for one in sent} == {("fa:16:3e:00:00:29", "fa:16:3e:00:00:2c")}
    assert [(one.header_words[0], one.destination) for one in tap.packets if one.is_arp] == [(1, "10.0.0.44"), (2, "10.0.0.41")]

    window = (sent[0].time, sent[-1].time)
    assert [one and (one.size, one.tunnel_to) for one in tunnel.find_copies(sent, window)] == [(one.size, "172.16.2.44") for one in sent]
    ping, error, large, reset = tap.find_replies([one for one in sent if one.expects_reply], window)
    assert ping and error and large and reset
    assert (ping.is_echo_reply, error.icmp_type_and_code, large.size, reset.is_reset) == (True, (3, 3), 1444, True)
