# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""For a host's bindings and the tunnel addresses, the modules read only a small part of NSDB, in both of its layouts."""

from __future__ import annotations

import re

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import host as task_host
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import midonet_facts

from tests.support.clouds.recorded_nsdb import read, recording, served, topology_of
from tests.support.runs.info_modules import ACTION, run_module, variables_of


@pytest.mark.parametrize("name", ["5.6.0-agents", "2015.06-agents"])
def test_a_part_gives_the_bindings_and_the_tunnel_address_of_the_whole(name, monkeypatch):
    tree = recording(name)["tree"]
    whole = topology_of(tree)
    host = whole.hosts[whole.bindings.known[0].host_id]
    replay = task_host.collect_or_replay

    def collect(action, variables, host_name, commands, *more):
        outputs = {output.command_id: output for output in replay(action, variables, host_name, commands, *more).outputs}
        for command in commands:
            if command.id == "agent.host_id":
                outputs[command.id] = Output(command.id, state="ok", exit_code=0, stdout=f"host_uuid={host.id}\n")
            elif command.id == "topology.nsdb":
                outputs[command.id] = read(server, more=re.search(r"nsdb_question='(.*?)'", " ".join(command.commands.values()))[1])
        return task_host.HostOutput("complete", outputs=tuple(outputs.values()))

    monkeypatch.setattr(task_host, "collect_or_replay", collect)
    variables = variables_of("compute1", groups={"all": [host.name]}, hostvars={host.name: {"ansible_host": "192.0.2.1"}})
    with served(tree) as server:
        facts = midonet_facts.run_module(ACTION, {"gather_subset": ["bindings"]}, variables)["ansible_facts"]["midonet"]
        [peer] = run_module("ping_info", variables, peers=[host.name])["peers"]
    own = {(binding.port_id, binding.interface) for binding in whole.bindings.known if binding.host_id == host.id}
    assert {(binding["port"], binding["interface"]) for binding in facts["bindings"]} == own
    assert (facts["about"]["bindings"]["state"], facts["about"]["bindings"]["reason"]) == ("known", "")
    assert peer["address"] in [member.address for member in whole.zone_members.known if member.host_id == host.id]
    assert not [path for _operation, path, _watch in server.requests if re.search(r"/(?:Rule|rules)/", path)]
