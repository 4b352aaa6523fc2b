"""A query reads only the relevant part of ZooKeeper's tree, and the whole tree only if that is not enough."""

from __future__ import annotations

import json

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.host_facts import topology_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record

from tests.support.clouds.recorded_nsdb import GET_CHILDREN, MODELS, recording, served

pytestmark = pytest.mark.newest_only

TRACE = ("ansible-playbook", "midonet.diagnostics.trace", "-e", "midonet_from=10.0.0.11 midonet_to=dhcp")
QUESTIONS = json.dumps({"questions": [{"from": "10.0.0.11", "to": "dhcp"}]})
MODULE = ("ansible", "z1", "-m", "midonet.diagnostics.reachability_info", "-a", QUESTIONS)


@pytest.mark.parametrize("command", [TRACE, MODULE], ids=["trace", "module"])
def test_the_whole_is_read_only_for_a_fault(ansible, command):
    inventory = ansible.path / "hosts.ini"
    inventory.write_text("[zookeeper]\nz1 ansible_connection=local\n")
    lists_all_rules = (GET_CHILDREN, f"{MODELS}/Rule", False)
    with served(recording("5.6.0-agents")["tree"]) as server:
        ended = ansible.run(*command, "-i", str(inventory), MIDO_ZOOKEEPER_HOSTS=server.address)
        assert "DHCP" in ended.output and lists_all_rules not in server.requests, ended.output
        for path in [path for path in server.tree if path.startswith(f"{MODELS}/Chain/")]:
            server.delete(path)
        ended = ansible.run(*command, "-i", str(inventory), MIDO_ZOOKEEPER_HOSTS=server.address)
        assert "lost a chain" in " ".join(ended.output.split()) and lists_all_rules in server.requests, ended.output
    if command is TRACE:
        assert [topology_of(Record.open(path)).is_partial_read for path in ansible.records()] == [True, False]
