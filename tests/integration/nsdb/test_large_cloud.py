# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read a cloud that is too large for the usual deadline, through the collector in a real shell."""

from __future__ import annotations

import secrets
import subprocess
from dataclasses import replace

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import script, stream
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import nsdb_call
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import loaders

from tests.support.clouds import recorded_nsdb


def test_a_large_cloud_gets_more_time_and_a_higher_cap(monkeypatch):
    """The server claims 900,000 rules. The small tree exceeds the cap of 2,000 bytes, so it only arrives whole if the cap is raised."""

    def call(commands, deadline_s):
        nonce = secrets.token_hex(16)
        ended = subprocess.run(script.compile_argument(commands, nonce, deadline_s), shell=True, capture_output=True, check=True)
        return stream.decode(ended.stdout, nonce, commands)

    tree = recorded_nsdb.recording("5.6.0-agents")["tree"]
    (reader,) = [replace(command, cap_bytes=2000) for command in loaders.commands() if command.id == "topology.nsdb"]
    messages = []
    with recorded_nsdb.served(tree) as server:
        respond = server.respond

        def claim_many_rules(operation, path):
            error, body = respond(operation, path)
            is_count = (operation, path) == (recorded_nsdb.GET_DATA, f"{recorded_nsdb.MODELS}/Rule")
            return error, body[:-12] + (900_000).to_bytes(4, "big") + body[-8:] if is_count else body

        server.respond = claim_many_rules
        monkeypatch.setenv("MIDO_ZOOKEEPER_HOSTS", server.address)
        (output,) = nsdb_call.run(call, [reader], 60, messages.append).outputs
    assert (output.state, output.truncated) == ("ok", False)
    assert messages[0].startswith("reading 900,")
