"""Proofs and fixes for a host whose services run in containers."""

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.containers import command_for, remedy_for
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.inputs import HostSummary

DOCKER = "docker exec 0123456789ab"
NSENTER = "nsenter -t 7 -m -p"


def gateway(entry: str) -> HostSummary:
    """Return the host gw1, whose agent is process 7 in a container that this command enters."""
    return HostSummary("gw1", containers=(("agent", 7, entry),))


@pytest.mark.parametrize(
    ("command", "adapted"),
    [
        ("mm-ctl -u a && sleep 5 && mm-ctl -b a", f"{DOCKER} mm-ctl -u a && sleep 5 && {DOCKER} mm-ctl -b a"),
        ("ip netns exec a ip neigh | tail", f"{DOCKER} ip netns exec a ip neigh | tail"),
        ("tail /var/log/midolman/*.log", "tail /proc/7/root/var/log/midolman/*.log"),
        ("service midolman restart", "docker restart 0123456789ab"),
        ("ip link; nodetool status; ls /etc/cassandra", "ip link; nodetool status; ls /etc/cassandra"),
    ],
)
def test_only_the_tools_and_files_of_the_service_in_the_container_are_redirected_there(command, adapted):
    assert command_for(gateway(DOCKER), command) == adapted


@pytest.mark.parametrize(
    ("remedy", "adapted"),
    [
        ("Run `mm-trace list` on gw1, and `mm-trace list` on gw10.", f"Run `{NSENTER} mm-trace list` on gw1, and `mm-trace list` on gw10."),
        ("Run `service midolman restart` on gw1.", "Restart the container of midolman on gw1."),
        ("See /etc/midolman.", "See /etc/midolman. The files are in a container: while it runs, gw1 has them under /proc/7/root."),
    ],
)
def test_a_fix_is_reworded_for_the_container_on_that_host_only(remedy, adapted):
    assert remedy_for(gateway(NSENTER), remedy) == adapted


def test_a_host_cannot_inject_a_command_through_the_way_to_enter_its_container():
    assert command_for(gateway(f"{DOCKER}; reboot"), "mm-trace list") == "mm-trace list"


def test_a_command_that_extends_the_path_runs_in_a_shell_inside_the_container():
    cleanup = "PATH=$PATH:/usr/share/zookeeper/bin zkCleanup.sh -n 3"
    host = HostSummary("zk1", containers=(("zookeeper", 7, DOCKER),))
    assert remedy_for(host, f"`{cleanup}` deletes them.") == f"`{DOCKER} sh -c '{cleanup}'` deletes them."
