# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lab, quickly: a small fleet comes up, is found healthy over SSH, and goes without a trace, also when it is killed half way.

molecule/default asks each service in the lab by its own client; this only holds that the lab and the walk through it work.
"""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
# A name of its own: other labs of this machine are left alone.
NAME = f"live{os.getpid()}"
STATE = Path("/run/midonet-lab") / NAME
FLEET = ["--fleet", "small"]
AGENTS = 3
OF_SERVERS = ("run", "var/log", "var/lib/cassandra", "var/lib/chrony", "tmp/hsperfdata")


def command(*words: str) -> list[str]:
    return [sys.executable, str(ROOT / "testbed" / "lab" / "lab.py"), *words]


def lab(*words: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command(*words), env=environment(), capture_output=True, text=True, check=False)


def environment() -> dict[str, str]:
    settings = {"ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".build"), "LC_ALL": "C.UTF-8"}
    return {**os.environ, "MIDONET_LAB": NAME, **settings}


def play(name: str, records: Path, *options: str) -> subprocess.CompletedProcess[str]:
    """Run a playbook of ours over the lab."""
    program = str(Path(sys.executable).with_name("ansible-playbook"))
    usual = ["-i", str(STATE / "inventory.yml"), "-e", f"midonet_record_dir={records}", "-e", "midonet_host_deadline=120"]
    return subprocess.run(
        [program, f"midonet.diagnostics.{name}", *usual, *options], env=environment(), cwd=ROOT, capture_output=True, text=True, check=False
    )


def files() -> dict[Path, tuple[int, int]]:
    """Size and time of every file that a host has written since it booted, except the logs and data of its own servers."""
    found = {}
    for upper in STATE.glob("hosts/*/upper"):
        for directory, _below, names in os.walk(upper):
            if not Path(directory).relative_to(upper).as_posix().startswith(OF_SERVERS):
                paths = [Path(directory, name) for name in names]
                found.update({path: (path.lstat().st_size, path.lstat().st_mtime_ns) for path in paths})
    return found


@pytest.fixture(scope="module")
def prepared() -> None:
    """Build the hosts' shared root, or skip these tests with the reason."""
    made = lab("prepare", *FLEET)
    if made.returncode:
        pytest.skip(f"NOT RUN: {made.stderr.strip()}")


@pytest.fixture
def clean(prepared: None) -> Iterator[None]:
    yield
    lab("down")


def test_a_fleet_comes_up_is_found_healthy_and_goes(clean: None, tmp_path: Path) -> None:
    up = lab("up", *FLEET)
    assert up.returncode == 0, up.stderr
    assert " down" not in lab("list").stdout
    ping = lab("exec", "compute1", "ip", "netns", "exec", "vm0", "ping", "-q", "-c", "3", "-i", "0.2", "-W", "2", "10.0.0.42")
    assert ping.returncode == 0, ping.stdout
    before = files()
    ran = play("troubleshoot", tmp_path)
    assert ran.returncode == 0, ran.stdout + ran.stderr
    assert before and files() == before
    (diagnosis,) = tmp_path.glob("*/diagnosis.json")
    told = json.loads(diagnosis.read_text("utf-8"))
    assert told["causes"] == []
    assert f"{AGENTS + 2} hosts: {AGENTS + 2} complete" in ran.stdout
    traffic = subprocess.Popen(
        command("exec", "compute1", "ip", "netns", "exec", "vm0", "ping", "-q", "-i", "0.5", "-w", "120", "10.0.0.42"),
        env=environment(), stdout=subprocess.DEVNULL,
    )  # fmt: skip
    ends = ("-e", "midonet_from=10.0.0.41", "-e", "midonet_to=10.0.0.42")
    works = play("trace", tmp_path, *ends)
    assert works.returncode == 0, works.stdout + works.stderr
    planned = json.loads(max(tmp_path.glob("*/plan/params/compute1.json")).read_text("utf-8"))
    assert sorted(planned) == ["path_dump", "path_from", "path_peers", "path_to"], "a trace pings nothing unless asked to"
    assert lab("exec", "compute2", "iptables", "-A", "INPUT", "-p", "udp", "--dport", "6677", "-j", "DROP").returncode == 0
    broken = play("trace", tmp_path, *ends)
    traffic.kill()
    traffic.wait()
    assert broken.returncode == 2, broken.stdout + broken.stderr
    assert "into the tunnel, and none comes out at compute2" in " ".join(broken.stdout.split())
    assert "because compute2: the firewall drops udp/6677" in " ".join(broken.stdout.split())
    down = lab("down")
    assert down.returncode == 0, down.stderr
    assert lab("traces").stdout == ""
    assert not STATE.exists()


@pytest.mark.parametrize("seconds", [0.6, 1.5])
def test_a_build_that_is_killed_leaves_nothing_after_down(clean: None, seconds: float) -> None:
    build = subprocess.Popen(
        command("up", *FLEET), env=environment(), start_new_session=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
    )
    time.sleep(seconds)
    build.send_signal(signal.SIGKILL)
    build.wait()
    assert lab("down").returncode == 0
    assert lab("traces").stdout == ""
