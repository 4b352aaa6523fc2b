# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A process that only mentions a server's class is not that server."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction import allowlists

CLASSES = [
    ("agent", "org.midonet.midolman.Midolman"),
    ("api", "org.midonet.cluster.ClusterNode"),
    ("api", "org.apache.catalina.startup.Bootstrap"),
    ("cassandra", "org.apache.cassandra.service.CassandraDaemon"),
    ("zookeeper", "org.apache.zookeeper.server.quorum.QuorumPeerMain"),
]
LAUNCHERS = ["/usr/bin/java -Xmx1g -cp a.jar", "java8", "jsvc.exec -user nobody"]
MONITORS = ["/bin/sh /opt/monitor.sh", "pgrep -f", "sudo java -Xmx1g", "java -jar monitor.jar", "java com.example.Monitor"]


def facts_of(processes: str) -> dict:
    """Build the facts of a host in all groups from this output of ps, after redaction."""
    output = Output("agent.processes", exit_code=0, stdout=allowlists.filter_arguments(processes, []))
    return facts.build(
        {(output.command_id, 1): output}, {"name": "h", "groups": ["compute", "api", "cassandra", "zookeeper"], "state": "complete"}
    )


@pytest.mark.parametrize(("service", "main_class"), CLASSES)
def test_a_service_runs_only_if_java_has_its_class_as_the_main_class(service: str, main_class: str) -> None:
    running = [command for command in LAUNCHERS + MONITORS if facts_of(f"7 1 10:00 {command} {main_class}\n")[service]["running"]]
    assert running == LAUNCHERS


@pytest.mark.parametrize(("parent", "count"), [(1, 2), (7, 1)])
def test_a_fork_of_the_agent_is_no_second_agent(parent: int, count: int) -> None:
    """The agent is process 7. Process 8 is its fork if 7 is its parent, and a second agent if init is."""
    command = "java org.midonet.midolman.Midolman"
    assert facts_of(f"7 1 10:00 {command}\n8 {parent} 00:00 {command}\n")["agent"]["count"] == count
