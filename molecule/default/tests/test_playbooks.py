"""The playbooks on the lab, over real SSH: they change no file on any host, and follow real packets."""

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest
import testinfra

LAB = Path("/run/midonet-lab") / (os.environ.get("MIDONET_LAB") or "default")
INVENTORY = LAB / "inventory.yml"
# Where the hosts' own servers write.
SERVER_DIRECTORIES = ("run", "var/log", "var/lib/cassandra", "var/lib/chrony", "tmp/hsperfdata")
DROP_TUNNELS = "INPUT -p udp --dport 6677 -j DROP"


def host(name):
    return testinfra.get_host(f"ansible://{name}", ansible_inventory=str(INVENTORY))


def play(name, records, *options):
    """Run a playbook of ours over the lab, and return its exit code and its output on one line."""
    program = Path(sys.executable).with_name("ansible-playbook")
    usual = ["-i", INVENTORY, "-e", f"midonet_record_dir={records}", "-e", "midonet_host_deadline=120"]
    ended = subprocess.run([program, f"midonet.diagnostics.{name}", *usual, *options], capture_output=True, text=True, check=False)
    return ended.returncode, " ".join((ended.stdout + ended.stderr).split())


def written_files():
    """Return the size and mtime of every file that the hosts have written since boot, except their servers' logs and data."""
    files = {}
    for upper in LAB.glob("hosts/*/upper"):
        for directory, _below, names in os.walk(upper):
            if Path(directory).relative_to(upper).as_posix().startswith(SERVER_DIRECTORIES):
                continue
            for path in (Path(directory, name) for name in names):
                files[path] = (path.lstat().st_size, path.lstat().st_mtime_ns)
    return files


@pytest.fixture
def pings():
    """Keep pinging compute2's VM from compute1's, and yield the options for a trace between them."""
    sender = host("compute1")
    process = sender.check_output("setsid ip netns exec vm0 ping -q -i 0.5 -w 300 10.0.0.42 >/dev/null 2>&1 </dev/null & echo $!")
    yield ("-e", "midonet_from=10.0.0.41", "-e", "midonet_to=10.0.0.42")
    sender.run("kill %s", process)


def test_troubleshoot_collects_everything_and_changes_no_file(tmp_path):
    before = written_files()
    code, output = play("troubleshoot", tmp_path)
    assert code == 0, output
    assert before and written_files() == before
    (diagnosis,) = tmp_path.glob("2*/diagnosis.json")
    assert json.loads(diagnosis.read_text("utf-8"))["coverage"]["hosts"]["incomplete"] == []


def test_trace_follows_pings_and_sends_none(tmp_path, pings):
    code, output = play("trace", tmp_path, *pings)
    assert code == 0, output
    evidence = "".join(file.read_text("utf-8") for file in tmp_path.glob("2*/hosts/compute1/*.evidence"))
    assert "==== overlay.path " in evidence
    assert not re.findall(r"(?m)^==== (underlay\.ping\w*|\S+_connect|vm\.probe|vm\.ask) ", evidence)


def test_trace_names_the_rule_that_drops_the_tunnel(tmp_path, pings):
    receiver = host("compute2")
    receiver.check_output(f"iptables -A {DROP_TUNNELS}")
    try:
        code, output = play("trace", tmp_path, *pings)
    finally:
        receiver.check_output(f"iptables -D {DROP_TUNNELS}")
    assert code == 2, output
    assert "into the tunnel, and none comes out at compute2" in output
    assert "because compute2: the firewall drops udp/6677" in output
