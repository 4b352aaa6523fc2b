"""Proofs and fixes for a host whose services run in containers."""

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.containers import command_for, remedy_for
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.inputs import HostSummary

DOCKER = "docker exec 0123456789ab"
NSENTER = "nsenter -t 7 -m -p"


def gateway(entry: str) -> HostSummary:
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
def test_only_what_belongs_to_the_service_is_adapted(command, adapted):
    assert command_for(gateway(DOCKER), command) == adapted


@pytest.mark.parametrize(
    ("remedy", "adapted"),
    [
        ("Run `mm-trace list` on gw1, and `mm-trace list` on gw10.", f"Run `{NSENTER} mm-trace list` on gw1, and `mm-trace list` on gw10."),
        ("Run `service midolman restart` on gw1.", "Restart the container of midolman on gw1."),
        ("See /etc/midolman.", "See /etc/midolman. The files are in a container: while it runs, gw1 has them under /proc/7/root."),
    ],
)
def test_remedies(remedy, adapted):
    assert remedy_for(gateway(NSENTER), remedy) == adapted


def test_a_host_cannot_choose_the_command():
    assert command_for(gateway(f"{DOCKER}; reboot"), "mm-trace list") == "mm-trace list"


def test_the_cleanup_searches_the_path_of_the_container():
    cleanup = "PATH=$PATH:/usr/share/zookeeper/bin zkCleanup.sh -n 3"
    host = HostSummary("zk1", containers=(("zookeeper", 7, DOCKER),))
    assert remedy_for(host, f"`{cleanup}` deletes them.") == f"`{DOCKER} sh -c '{cleanup}'` deletes them."
