"""The connectivity playbook on an idle lab, over real SSH. After every test, the hosts and MidoNet's objects must be as before."""

import json
import os
import subprocess
import sys
import time
from contextlib import contextmanager
from pathlib import Path

import pytest
import yaml

INVENTORY = Path("/run/midonet-lab") / (os.environ.get("MIDONET_LAB") or "default") / "inventory.yml"
LAB_PROGRAM = Path(__file__).resolve().parents[3] / "testbed/lab/lab.py"
GROUPS = yaml.safe_load(INVENTORY.read_text("utf-8"))["all"]["children"]
HOSTS = [name for group in ("api", "compute", "gateway") for name in GROUPS[group]["hosts"]]
DROP_TUNNELS = "FORWARD -p udp --dport 6677 -j DROP"
SETTLE_SECONDS = 20
# Left out: SSH's connections and its message of the day, and the ledger of the lab's mm-dpctl.
HOST_STATE = """
ls /sys/class/net
find /run ! -name 'motd.*' ! -name midonet-flows.json
bridge fdb show | grep ' dst '
ps -eo args= | grep -v '^sshd'
"""
API_OBJECTS = """
url=$(sed -n 's/^api_url = //p' /root/.midonetrc)
token=$(curl -sf -u admin:lab-password -X POST "$url/login" | cut -d'"' -f4)
curl -sf --fail-early -H "X-Auth-Token: $token" -w '\n' "$url/{bridges,chains,ports,routers}"
"""


def run(host, command):
    return subprocess.check_output([sys.executable, LAB_PROGRAM, "exec", host, "sh", "-c", command], stdin=subprocess.DEVNULL, text=True)


def state():
    objects = {("MidoNet", row["uri"]) for line in run("api1", API_OBJECTS).splitlines() for row in json.loads(line)}
    return objects | {(host, line) for host in HOSTS for line in run(host, HOST_STATE).splitlines()}


@pytest.fixture(autouse=True)
def leaves_nothing():
    """Assert that the test leaves the hosts and MidoNet's objects unchanged.

    Only lasting differences count, because the agents keep starting short-lived programs.
    """
    before = state() & state()
    yield
    deadline = time.monotonic() + SETTLE_SECONDS
    differences = before ^ state()
    while differences and time.monotonic() < deadline:
        differences &= before ^ state()
    assert not differences


@contextmanager
def fault(host, inject, undo):
    run(host, inject)
    try:
        yield
    finally:
        run(host, undo)


def play(records):
    """Run the playbook, and return its exit code and its output."""
    program = Path(sys.executable).with_name("ansible-playbook")
    command = [
        program,
        "midonet.diagnostics.connectivity",
        "-i",
        INVENTORY,
        "-e",
        f"midonet_record_dir={records}",
        "-e",
        "midonet_host_deadline=120",
    ]
    ended = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    return ended.returncode, ended.stdout


def last_line(output):
    """Return the last line that the collection printed before Ansible's recap."""
    return output.partition("PLAY RECAP")[0].strip().splitlines()[-1]


def test_a_healthy_cloud_is_tested_with_real_packets(tmp_path):
    code, output = play(tmp_path)
    assert code == 0, output
    assert "network services working" in last_line(output), output
    for function in ("tunnels", "new connections"):
        assert any(line.split()[:1] == ["working"] and function in line for line in output.splitlines()), output


def test_dropped_tunnels_between_the_racks_are_named(tmp_path):
    with fault("spine1", f"iptables -A {DROP_TUNNELS}", f"iptables -D {DROP_TUNNELS}"):
        code, output = play(tmp_path)
    assert code == 2, output
    assert "rack1" in output, output
    assert "rack2" in output, output


def test_a_read_only_api_is_named(tmp_path):
    with fault("api1", "/opt/lab/service api restrict", "/opt/lab/service api unrestrict"):
        _code, output = play(tmp_path)
    assert "the API is in read-only mode" in " ".join(output.split())
