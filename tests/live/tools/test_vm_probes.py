# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""locate's probes against the kernel. A namespace stands in for the VM, and a bridge for the datapath and the gateway."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.probes import (
    PROBE_ID,
    build_arp_probe,
    build_probe_frame,
    parse_vm_probes,
)

PROGRAM = Path(__file__).resolve().parents[3] / "roles/vm/files/probe_vm.py"
MAC = "fa:16:3e:11:22:33"
VM_ADDRESS, GATEWAY, OUTSIDE, NOBODY = "10.0.1.11", "10.0.1.1", "192.0.2.200", "10.0.1.254"
SCRIPT = f"""
mount -t tmpfs none /run
ip netns add vm
ip link add switch up type bridge
ip address add {GATEWAY}/24 dev switch
ip link add tap0 up master switch type veth peer name eth0 address {MAC} netns vm
ip -n vm address add {VM_ADDRESS}/24 dev eth0
ip -n vm link set eth0 up
ip -n vm route add default via $3
ip netns exec vm "$0" -c 'import os, signal, socket; server = socket.create_server(("", 80)); os.fork() or signal.pause()'
until bridge link show dev tap0 | grep -q forwarding; do sleep 0.1; done
"$0" "$1" "$2"
"""


def send_probes(tap: str, default_route: str) -> subprocess.CompletedProcess[str]:
    """Start a VM that listens on port 80, and send ARP, pings and connections to ports 80 and 22 into a tap."""
    frames = [build_arp_probe(VM_ADDRESS), build_arp_probe("10.0.1.12")]
    for source in (GATEWAY, OUTSIDE):
        frames += [build_probe_frame(MAC.replace(":", ""), source, VM_ADDRESS, ports) for ports in (None, (PROBE_ID, 80), (PROBE_ID, 22))]
    words = " ".join(f"{tap} {frame}" for frame in frames)
    isolated = ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
    command = [*isolated, "sh", "-ec", SCRIPT, sys.executable, PROGRAM, words, default_route]
    return subprocess.run(command, capture_output=True, text=True, check=False, timeout=120)


@pytest.mark.parametrize("default_route", [GATEWAY, NOBODY])
def test_a_vm_answers_probes_from_outside_only_if_its_default_route_works(default_route):
    """With a wrong default route, the VM asks in vain for its next hop. An answer of None is silence."""
    ended = send_probes("tap0", default_route)
    expected = {("0.0.0.0", VM_ADDRESS, "arp"): MAC, ("0.0.0.0", "10.0.1.12", "arp"): None}
    for service, answer in {"icmp": "accepted", "tcp/80": "accepted", "tcp/22": "refused"}.items():
        expected[GATEWAY, VM_ADDRESS, service] = answer
        expected[OUTSIDE, VM_ADDRESS, service] = answer if default_route == GATEWAY else None
    if default_route == NOBODY:
        expected[VM_ADDRESS, NOBODY, "arp"] = None
    answers = {(probe.source, probe.destination, probe.service): probe.answer for probe in parse_vm_probes(ended.stdout)}
    assert answers == expected, ended.stderr


def test_a_missing_tap_is_an_error_and_not_silence():
    ended = send_probes("tap1", GATEWAY)
    assert (ended.returncode, ended.stdout) == (1, "")
    assert ended.stderr.startswith("a tap is missing")
