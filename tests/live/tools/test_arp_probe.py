# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The ARP probe against the kernel. A bridge stands in for the datapath: it too takes a port's frames before ARP sockets see them."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.arp_probes import parse_arp_probes

PROGRAM = Path(__file__).resolve().parents[3] / "roles/vm/files/ask_by_arp.py"
MAC = "fa:16:3e:11:22:33"
SCRIPT = f"""
ip link add switch type bridge
ip link add tap0 master switch type veth peer name guest address {MAC}
ip address add 10.0.1.11/24 dev guest
for link in lo switch tap0 guest; do ip link set $link up; done
"$0" "$1" "$2"
ip -4 neighbour show
"""


def probe(targets: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        ["unshare", "--net", "sh", "-ec", SCRIPT, sys.executable, PROGRAM, targets], capture_output=True, text=True, check=False
    )


def test_only_the_guests_own_address_is_answered_and_nothing_is_learned():
    ended = probe("tap0 10.0.1.11 tap0 10.0.1.12")
    own, other = parse_arp_probes(ended.stdout)
    assert (own.mac, other.mac, other.sent) == (MAC, None, 6)
    assert other.taken >= other.sent
    assert "lladdr" not in ended.stdout


def test_a_missing_tap_is_an_error_and_not_silence():
    ended = probe("tap1 10.0.1.11")
    assert (ended.returncode, ended.stdout, ended.stderr.count("\n")) == (1, "", 1)
