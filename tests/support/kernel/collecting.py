# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run the collection's read-only commands in the guest."""

from __future__ import annotations

import secrets
from dataclasses import replace

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Command, Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.script import compile_script, invocation
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.stream import decode
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands

from tests.support import ROOT
from tests.support.kernel.guest import Guest

READS = [command for command in load_commands(sorted(ROOT.glob("roles/*/commands.yml"))) if command.effect == "reads"]

# Nothing answers at this address, so the commands go on to arping and tracepath.
SILENT_PEER = "192.0.2.99"
PARAMETERS = {
    "bgp_prefix": ["0.0.0.0", "0"],
    "cassandra_servers": "192.0.2.10:9042",
    "path_dump": "yes",
    "sample_size": 200,
    "path_from": "10.0.0.11",
    "path_peers": "192.0.2.12",
    "path_to": "10.0.0.12",
    "probe_slow_packets": 0,
    "probe_zones": f"192.0.2.11:6677:1:1500:{SILENT_PEER}",
    "test_lifetime": 1,
    "nova_server": "192.0.2.10:8775",
    "server_addresses": "192.0.2.10",
    "server_payload": 1472,
    "remote_probes": ["zookeeper@127.0.0.1:2181"],
    "tunnel_address": "192.0.2.11",
    "tunnel_payload": 1472,
    "tunnel_peers": SILENT_PEER,
    "watch_address": "192.0.2.11",
    "watch_groups": ["api", "cassandra", "gateway", "zookeeper"],
    "watch_links": "lo",
    "watch_peers": SILENT_PEER,
    "watch_seconds": 10,  # a busy guest needs seconds to begin all series
    "watch_servers": "192.0.2.10",
    "watch_zookeeper_ports": 2181,
    "zookeeper_peers": "192.0.2.10:3888",
    "zookeeper_servers": "192.0.2.10:2181",
}


def collect(guest: Guest, commands: list[Command]) -> dict[str, Output]:
    """Run the collector in the guest, with timeouts so long that a busy machine cuts nothing short."""
    patient = [replace(command, timeout_s=120) for command in commands]
    nonce = secrets.token_hex(16)
    result = guest.run(invocation(nonce), stdin=compile_script(patient, nonce, 500, PARAMETERS))
    return {output.command_id: output for output in decode(result, nonce, patient).outputs}
