# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finding and entering a service's container, with real namespaces.

Each test has a process namespace as its host, so that it sees no other test's service.
"""

from __future__ import annotations

import shutil
import subprocess

import pytest

from tests.support.hosts.shells import SHELLS, Run, available_shells, make_command, run_command

CONTAINER = "unshare --pid --fork --mount-proc"
AGENT = "org.midonet.midolman.Midolman"
AS_USER = "setpriv --reuid 1234 --regid 1234 --clear-groups"

SERVICE = """
mount -t tmpfs none /mnt
cp /usr/bin/env /mnt/tool
export PATH=/mnt:$PATH JAVA_HOME=/jvm
exec {owner} sh -c 'printf java >/proc/$$/comm; echo ready; sleep 600; :' {main_class}
"""
HOST = """
({isolation} sh {directory}/service </dev/null &) | read -r _ready
{shell} "$@"
"""


@pytest.fixture
def collect(tmp_path, monkeypatch):
    """Provide a function that runs a command on a host with one service. Only the service can see /mnt/tool, a copy of env."""
    if subprocess.run(f"{CONTAINER} {AS_USER} unshare -Ur true", shell=True, check=False, capture_output=True).returncode:
        pytest.skip("needs root and namespaces")

    def run(command, isolation=CONTAINER, owner="", main_class=AGENT, shell="dash", before=()):
        (tmp_path / "service").write_text(SERVICE.format(owner=owner, main_class=main_class))
        (tmp_path / "host").write_text(HOST.format(isolation=isolation, directory=tmp_path, shell=" ".join(SHELLS[shell])))
        monkeypatch.setitem(SHELLS, "host", [*CONTAINER.split(), "sh", str(tmp_path / "host")])
        return Run([*before, make_command("last", command)], "host", env={"OS_PASSWORD": "secret"}).outputs["last"]

    return run


@pytest.mark.parametrize("shell", available_shells())
def test_a_tool_runs_with_the_environment_of_the_container(collect, shell):
    variables = collect("in_service agent tool", shell=shell).stdout
    assert "JAVA_HOME=/jvm" in variables
    assert "secret" not in variables


def test_an_undo_script_finds_the_container_again(collect):
    assert "JAVA_HOME=/jvm" in collect('sh -c "$c_services in_service agent tool"').stdout


def test_the_agents_container_is_listed_once_and_can_be_entered(collect):
    assert collect("find_service agent; list_containers | grep -c .; $service_entry ls /mnt").stdout == "1\ntool\n"


@pytest.mark.parametrize(
    "service",
    [{"isolation": "unshare --mount"}, {"isolation": f"{CONTAINER} -Ur"}, {"isolation": f"{CONTAINER} --net"}, {"owner": AS_USER}],
    ids=["PrivateTmp", "user namespace", "own network", "not root"],
)
def test_an_agent_that_is_isolated_in_another_way_is_not_treated_as_a_container(collect, service):
    """The agent runs (1), but it gets neither a root directory nor a command to enter it ([])."""
    assert collect('find_service agent; pgrep -cx java; echo "[$service_root$service_entry]"', **service).stdout == "1\n[]\n"


@pytest.mark.parametrize(("owner", "uid"), [(AS_USER, "1234"), ("setpriv --bounding-set -sys_admin", "65534")])
def test_a_command_in_an_unprivileged_container_does_not_run_as_root(collect, owner, uid):
    """It runs as the service's user, or as nobody if the service is root with fewer capabilities."""
    status = collect("in_service cassandra cat /proc/self/status", owner=owner, main_class="CassandraDaemon").stdout
    assert f"Uid:\t{uid}\t{uid}" in status
    assert "NoNewPrivs:\t1" in status


def test_a_container_with_its_own_network_is_read_but_not_entered(collect):
    command = 'find_service cluster; ls "$service_root/mnt"; echo "[$service_entry]"'
    assert collect(command, isolation=f"{CONTAINER} --net", main_class="ClusterNode").stdout == "tool\n[]\n"


def test_a_timeout_ends_what_was_started_inside(collect):
    hanging = make_command("hanging", "in_service agent sh -c '(sleep 777 &); sleep 777'", timeout_s=1)
    assert collect("pgrep -cf '^sleep 777'", before=[hanging]).stdout == "0\n"


def test_without_nsenter_the_reason_is_given(collect, tmp_path):
    (tmp_path / "grep").symlink_to(shutil.which("grep"))
    assert "command not found: nsenter" in collect(f"PATH={tmp_path}; in_service agent tool").stderr


@pytest.mark.parametrize(("engine", "group"), [("podman", "/libpod_parent/libpod-"), ("docker", "/docker/")])
def test_the_engine_is_known_by_the_control_group(engine, group):
    """The groups are those of Podman 4.3.1 and Docker 20.10.24."""
    stand_ins = f"""
        find_service() {{ service_pid=7; }}
        {engine}() {{ :; }}
        sed() {{ echo 9:name=systemd:{group}{"a" * 64} | command sed "$1" "$2" "$3"; }}
    """
    short_id = "a" * 12
    assert run_command(stand_ins + "list_containers").stdout.startswith(f"7 {engine} exec {short_id}\n")
