# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Slices of a lab on AWX's engine, `ansible-runner transmit | worker | process`. `make live SUITE=slices` runs these.

Each worker has its home, its temporary files and its job on a tmpfs in a mount namespace of its own, which is gone when it ends.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, NamedTuple

import pytest
import yaml

pytestmark = pytest.mark.long

ROOT = Path(__file__).resolve().parents[3]
NAME = f"slices{os.getpid()}"
SLICES = 3
WORKER = "/mnt"
HANDOVER_HOST = "10.99.0.21"  # api1, under a name that is in no inventory
ENVIRONMENT = {
    "PATH": f"{ROOT / '.venv-molecule/bin'}:{Path(sys.executable).parent}:{os.environ['PATH']}",
    "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".build"),
    "ANSIBLE_FORKS": "20",
    "LC_ALL": "C.UTF-8",
}
PIPELINE = f"""
ansible-runner transmit sent --playbook job.yml |
    HOME={WORKER} TMPDIR={WORKER} unshare --mount sh -c 'mount -t tmpfs worker {WORKER} && ansible-runner worker' |
    ansible-runner process received
"""


class Job(NamedTuple):
    """The result of a job as AWX would store it. `message` comes from the job's last task."""

    failed: bool
    output: str
    message: str
    artifacts: dict[str, Any]

    @property
    def outcome_and_causes(self) -> tuple[str, list[str]]:
        assert self.artifacts, self.output
        return self.artifacts["midonet_outcome"], sorted(cause["title"] for cause in self.artifacts["midonet_causes"])


def lab(*words: str) -> str:
    command = [sys.executable, str(ROOT / "testbed/lab/lab.py"), *words]
    environment = {**os.environ, "MIDONET_LAB": NAME}
    return subprocess.run(command, env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True, check=True).stdout


def on(host: str, shell: str) -> str:
    """Run a shell command on a host of the lab, and return its output."""
    return lab("exec", host, "sh", "-c", shell)


def inventory(number: int) -> dict[str, Any]:
    """Return the inventory of a slice, or the whole inventory for number 0.

    AWX gives a slice every nth host in name order, and no information about the other hosts.
    """
    everything = yaml.safe_load((Path("/run/midonet-lab") / NAME / "inventory.yml").read_text())["all"]
    del everything["vars"]["ansible_control_path_dir"]
    groups = everything["children"].values()
    names = sorted({name for group in groups for name in group["hosts"]})
    kept = names[number - 1 :: SLICES] if number else names
    for group in groups:
        group["hosts"] = {name: variables for name, variables in group["hosts"].items() if name in kept}
    return {"all": everything}


def job(playbook: str, number: int = 0, **variables: str) -> Job:
    """Run a playbook on an isolated worker, with the inventory of this slice; by default, with the whole inventory."""
    files = {
        "project/job.yml": [{"import_playbook": f"midonet.diagnostics.{playbook}"}],
        "inventory/hosts.yml": inventory(number),
        "env/extravars": variables,
    }
    with tempfile.TemporaryDirectory() as directory:
        for name, content in files.items():
            file = Path(directory, "sent", name)
            file.parent.mkdir(parents=True)
            file.write_text(json.dumps(content))
        ran = subprocess.run(["sh", "-c", PIPELINE], cwd=directory, env=ENVIRONMENT, capture_output=True, text=True, check=False)
        events = [json.loads(file.read_text()) for file in Path(directory, "received").rglob("job_events/*.json")]
    events.sort(key=lambda event: event["counter"])
    details = [event.get("event_data", {}) for event in events]
    results = [detail["res"] for detail in details if "res" in detail]
    assert results, ran.stdout + ran.stderr
    recap = next(detail for detail in details if "artifact_data" in detail)
    return Job(bool(recap["failures"] or recap["dark"]), ran.stdout, results[-1].get("msg", ""), recap["artifact_data"])


class Workflow:
    """The jobs of docs/tasks/large-fleet.md, which share one directory as in a nightly run. The constructor runs split."""

    place = f"{HANDOVER_HOST}:/root/nightly"

    def __init__(self) -> None:
        split = job("split", midonet_handover=self.place)
        assert not split.failed, split.output

    def gather(self, *numbers: int) -> None:
        """Run gather for these slices, side by side."""
        with ThreadPoolExecutor() as pool:
            for gathered in pool.map(lambda number: job("gather", number, midonet_handover=self.place), numbers):
                assert not gathered.failed and "Read the topology" not in gathered.output, gathered.output

    def merge(self) -> Job:
        merged = job("merge", midonet_handover=self.place)
        print(merged.output)
        assert all(title in merged.message for title in merged.outcome_and_causes[1])
        assert merged.artifacts["midonet_report"] == f"{self.place}/report.html"
        assert WORKER not in json.dumps(merged.artifacts)
        return merged


@pytest.fixture(scope="module", autouse=True)
def running_lab() -> Iterator[None]:
    try:
        lab("up", "--without", "cassandra")
        yield
    finally:
        lab("down")


def assert_same_causes(outcome: str) -> Job:
    """Assert that a whole run has this outcome, and that a sliced run agrees with it. Return the job that merged the slices."""
    whole = job("troubleshoot")
    assert whole.outcome_and_causes[0] == outcome, whole.output
    assert WORKER not in json.dumps(whole.artifacts)
    workflow = Workflow()
    workflow.gather(1, 2, 3)
    merged = workflow.merge()
    assert merged.outcome_and_causes == whole.outcome_and_causes
    return merged


def test_slices_of_a_healthy_lab_are_healthy_without_a_confirmation_round() -> None:
    merged = assert_same_causes("healthy")
    assert "Confirmation round 1" not in merged.output


def test_a_merge_is_incomplete_until_the_missing_slice_arrives() -> None:
    on("compute1", "/opt/lab/service overlay talk")
    try:
        workflow = Workflow()
        workflow.gather(1, 2)
        assert workflow.merge().outcome_and_causes == ("incomplete", [])
        workflow.gather(3, 1)  # a repeated slice does no harm
        assert workflow.merge().outcome_and_causes == ("healthy", [])
    finally:
        on("compute1", "/opt/lab/service overlay hush")


def test_bindings_that_change_between_the_jobs_are_no_cause() -> None:
    """One VM gets its port between plan and slices, and another loses its port between slices and merge."""

    def change(command: str) -> None:
        on("api1", f"/opt/lab/nsdb {command}")
        time.sleep(5)  # the agents take 2 seconds

    first, second = (on(host, "ls /sys/class/net | grep ^tap").strip() for host in ("compute1", "compute2"))
    try:
        change(f"drop bindings interface={first}")
        workflow = Workflow()
        change("restore")
        workflow.gather(1, 2, 3)
        change(f"drop bindings interface={second}")
        merged = workflow.merge()
    finally:
        change("restore")
    assert merged.outcome_and_causes == ("healthy", [])
    assert "Confirmation round 1" in merged.output


def test_a_sliced_connectivity_test_is_refused() -> None:
    for number in range(1, SLICES + 1):
        refused = job("connectivity", number)
        assert refused.failed, refused.output
        assert "job slicing 1" in refused.message, refused.output


def test_a_fault_between_hosts_of_different_slices_is_named() -> None:
    """compute1 and compute3 are in different slices, and only pings show that the router keeps them apart."""
    rule = "FORWARD -s 172.16.1.41 -d 172.16.2.43 -j DROP"
    on("spine1", f"iptables -I {rule}")
    try:
        assert_same_causes("faults")
    finally:
        on("spine1", f"iptables -D {rule}")


@pytest.mark.parametrize("fault", ["S10", "S29", "S22", "S25", "S34"])
def test_slices_name_the_same_causes_as_a_whole_run(fault: str) -> None:
    """The faults: a rack's small MTU, a tap outside the datapath, a host in no tunnel zone, a stopped agent, a stopped ZooKeeper."""
    lab("inject", fault)
    try:
        assert_same_causes("faults")
    finally:
        lab("undo")
