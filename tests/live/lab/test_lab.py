# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A quick test of the lab: a small fleet starts, is found healthy over SSH, and leaves nothing behind, even if killed half way.

molecule/default builds the lab, queries each service with its own client, and runs the playbooks.
"""

from __future__ import annotations

import json
import os
import re
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from functools import partial
from pathlib import Path

import pytest
from changing_cloud import calls
from changing_cloud.triggers import BEFORE_ROUND_2, BEFORE_SNAPSHOT, Triggers

ROOT = Path(__file__).resolve().parents[3]
# A unique name, so that other labs on this machine are left alone.
NAME = f"live{os.getpid()}"
STATE = Path("/run/midonet-lab") / NAME
FLEET = ["--fleet", "small"]


def command(*words: str) -> list[str]:
    return [sys.executable, str(ROOT / "testbed" / "lab" / "lab.py"), *words]


def lab(*words: str) -> subprocess.CompletedProcess[str]:
    """Run a command of lab.py."""
    return subprocess.run(command(*words), env=environment(), capture_output=True, text=True, check=False)


def environment() -> dict[str, str]:
    settings = {"ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".build"), "LC_ALL": "C.UTF-8"}
    return {**os.environ, "MIDONET_LAB": NAME, **settings}


@pytest.fixture(scope="module")
def prepared() -> None:
    """Build the hosts' shared root, or skip these tests with the reason."""
    result = lab("prepare", *FLEET)
    if result.returncode:
        pytest.skip(f"NOT RUN: {result.stderr.strip()}")


@pytest.fixture
def clean(prepared: None) -> Iterator[None]:
    """Take the lab down after the test."""
    yield
    lab("down")


def test_a_fleet_is_verified_and_found_healthy_by_molecule(clean: None) -> None:
    scenario = [str(ROOT / "tools" / "molecule.sh"), ".venv-molecule", "default"]
    settings = {**environment(), "LAB_UP": " ".join(FLEET)}
    ended = subprocess.run(scenario, env=settings, cwd=ROOT, capture_output=True, text=True, check=False)
    assert ended.returncode == 0, ended.stdout + ended.stderr
    assert lab("leftovers").stdout == ""
    assert not STATE.exists()


@pytest.mark.parametrize("generation", ["v5", "legacy"])
def test_trace_names_a_dropping_rule_while_the_api_is_stopped(clean: None, generation: str, tmp_path: Path) -> None:
    """The VM 10.0.0.42 gets a security group that admits only tcp/80, and the trace asks about tcp/22."""
    for words in (
        ("up", *FLEET, "--generation", generation),
        ("exec", "api1", "/opt/lab/service", "api", "stop"),
        ("exec", "compute1", "/opt/lab/nsdb", "groups", "10.0.0.42", "in:tcp/80", "out:any"),
    ):
        done = lab(*words)
        assert done.returncode == 0, done.stdout + done.stderr
    options = f"midonet_from=10.0.0.41 midonet_to=10.0.0.42 midonet_service=tcp/22 midonet_record_dir={tmp_path}"
    playbook = [str(Path(sys.executable).with_name("ansible-playbook")), "midonet.diagnostics.trace"]
    traced = lab("run", *playbook, "-i", str(STATE / "inventory.yml"), "-e", options)
    assert "no rule in the security groups of port 10.0.0.42 (group-10.0.0.42) lets tcp/22 in" in " ".join(traced.stdout.split())


def on_host(host: str, line: str) -> None:
    """Run a shell command on a host of the lab. It must succeed."""
    done = lab("exec", host, "sh", "-ec", line)
    assert done.returncode == 0, done.stdout + done.stderr


def test_vms_that_change_during_a_run_are_no_cause_but_one_outside_the_datapath_is(clean: None, tmp_path: Path) -> None:
    """VMs boot, stop, migrate and are deleted while troubleshoot runs. Only the tap of VM 104, which is unplugged, may be named.

    The gateway's agent runs in a container, which saves a separate run to show that such a gateway is found healthy.
    """
    assert lab("up", "--fleet", "container").returncode == 0
    on_host("compute1", "/opt/lab/vm boot 101; /opt/lab/vm boot 102")
    on_host("compute2", "/opt/lab/vm boot 103; /opt/lab/vm boot 104; /opt/lab/plug out tap00000104-00")
    triggers = Triggers()
    for moment, host, line in (
        (BEFORE_SNAPSHOT, "compute1", "/opt/lab/vm boot 105; /opt/lab/vm stop 101"),
        (BEFORE_SNAPSHOT, "compute2", "/opt/lab/vm arrive 102; /opt/lab/vm delete 103"),
        (BEFORE_ROUND_2, "compute1", "/opt/lab/vm leave 102"),
        (BEFORE_ROUND_2, "api1", "/opt/lab/nsdb groups 10.0.0.105 in:tcp/22 out:any; /opt/lab/nsdb unfloat 10.0.0.102"),
    ):
        triggers.at(moment, partial(on_host, host, line))
    playbook = [str(Path(sys.executable).with_name("ansible-playbook")), "midonet.diagnostics.troubleshoot"]
    with calls.received(triggers.before_call) as variables:
        settings = [f"{name}={value}" for name, value in variables.items()]
        ended = lab("run", "env", *settings, *playbook, "-i", str(STATE / "inventory.yml"), "-e", f"midonet_record_dir={tmp_path}")
    assert not triggers.waiting, ended.stdout + ended.stderr
    diagnosis = json.loads(next(tmp_path.glob("*/diagnosis.json")).read_text("utf-8"))
    assert diagnosis["counts"]["by_check"]["bgp.session"]["pass"] == 1
    causes = diagnosis["causes"]
    assert {finding["subject"]["text"] for cause in causes for finding in cause["findings"]} == {"compute2:tap00000104-00"}, ended.stdout


def test_a_dead_bgp_session_in_a_container_is_named_and_its_proof_runs(clean: None, tmp_path: Path) -> None:
    assert lab("up", "--fleet", "container").returncode == 0
    on_host("gw1", 'test -z "$(ip netns list)"')  # the host itself does not see the namespace of the BGP daemon
    on_host("rtr1", "/opt/lab/service frr stop")
    path = f"PATH={Path(sys.executable).parent}:{os.environ['PATH']}"
    options = ["-i", str(STATE / "inventory.yml"), "--limit", "gw1,localhost", "-e", f"midonet_record_dir={tmp_path}"]
    options += ["-e", "bgp_session_settle_s=0"]
    ended = lab("run", "env", path, "ansible-playbook", "midonet.diagnostics.troubleshoot", *options)
    causes = json.loads(next(tmp_path.glob("*/diagnosis.json")).read_text("utf-8"))["causes"]
    assert [cause["findings"][0]["check"] for cause in causes] == ["bgp.session"], ended.stdout
    proved = lab("run", "env", path, "sh", "-c", causes[0]["proof"][0])
    assert re.search(r'"state": "(active|connect|idle)"', proved.stdout), proved.stdout + proved.stderr


@pytest.mark.parametrize("seconds", [0.6, 1.5])
def test_a_build_that_is_killed_leaves_nothing_after_down(clean: None, seconds: float) -> None:
    build = subprocess.Popen(
        command("up", *FLEET), env=environment(), start_new_session=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
    )
    time.sleep(seconds)
    build.send_signal(signal.SIGKILL)
    build.wait()
    assert lab("down").returncode == 0
    assert lab("leftovers").stdout == ""
