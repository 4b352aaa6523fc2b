"""Run one of the collection's playbooks, and keep its screen and record."""

from __future__ import annotations

import json
import shutil
import subprocess
from pathlib import Path
from typing import Any

import msgspec

from random_faults.cloud import Playbooks
from random_faults.journal import Run

RUN_SECONDS = 1800
TIMED_OUT = 124


def _exit_code(command: list[str], working_directory: str, screen: Path) -> int:
    with screen.open("w") as output:
        process = subprocess.Popen(command, cwd=working_directory, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
    try:
        return process.wait(RUN_SECONDS)
    except subprocess.TimeoutExpired:
        return TIMED_OUT
    finally:
        process.terminate()


def with_first_cause(run: Run, diagnosis: dict[str, Any]) -> Run:
    """Add the first cause of a diagnosis.json to a run."""
    if not diagnosis["causes"]:
        return run
    cause = diagnosis["causes"][0]
    messages = [finding["message"] for finding in cause["findings"]]
    hosts = {finding["subject"][end] for finding in cause["findings"] for end in ("host", "peer")} - {""}
    text = "\n".join([cause["title"], cause["description"], *messages])
    return msgspec.structs.replace(run, first_cause=cause["title"], cause_text=text, cause_hosts=tuple(sorted(hosts)))


def run_playbook(playbooks: Playbooks, playbook: str, output: Path, label: str) -> Run:
    """Run a playbook in a fresh record directory, so that it cannot compare with the run of another draw."""
    directory = output / "runs" / label
    shutil.rmtree(directory, ignore_errors=True)
    directory.mkdir(parents=True)
    command = [*playbooks.command, f"midonet.diagnostics.{playbook}", "-i", playbooks.inventory]
    command += ["-e", json.dumps({"midonet_record_dir": str(directory)})]
    if playbook == "connectivity":
        command += playbooks.connectivity_options
    run = Run(_exit_code(command, playbooks.directory, directory / "screen.txt"), str(directory.relative_to(output)))
    diagnosis = next(directory.glob("*/diagnosis.json"), None)
    return with_first_cause(run, json.loads(diagnosis.read_bytes())) if diagnosis else run
