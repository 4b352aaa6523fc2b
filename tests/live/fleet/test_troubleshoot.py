"""Run troubleshoot over real SSH, against healthy hosts and one of every kind of broken host.

Needs root, namespaces and sshd. Run: pytest tests/live/fleet
"""

from __future__ import annotations

import json
import os
import re
import shutil
import signal
import time
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.host_facts import facts_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record

from tests.support.live.runner import AnsibleRunner, RunResult
from tests.support.live.ssh_fleet import SshFleet

# All hosts share the processors of this machine. On two cores, the healthy ones sometimes miss a deadline of 6 s.
DEADLINE_S = 15
OPTIONS = ("-e", f"midonet_host_deadline={DEADLINE_S}")

# Host → its expected collection state, and a part of the reason.
STATES = {
    "compute1": ("complete", ""),
    "bare": ("complete", ""),
    "full": ("complete", ""),
    "garbage": ("complete", ""),
    "chatty": ("complete", ""),
    "gateway1": ("complete", ""),
    "zookeeper1": ("complete", ""),
    "cassandra1": ("complete", ""),
    "api1": ("complete", ""),
    "hung": ("partial", "commands timed out"),
    "mute": ("failed", "no response within"),
    "refused": ("not_reached", "Connection refused"),
    "silent": ("not_reached", "timed out"),
    "swallowed": ("not_reached", "timed out"),
}
HEALTHY = ("compute1", "bare", "full", "chatty", "gateway1", "zookeeper1", "cassandra1", "api1")

# The facts that these test hosts really cannot provide.
UNAVAILABLE = {"time_daemon", "kernel", "clock", "probes", "link_settings", "sockets"}


class TroubleshootRun:
    """One run over the whole fleet, at the highest verbosity and with every callback that writes, and its side effects on hosts."""

    def __init__(self, fleet: SshFleet, ansible: AnsibleRunner) -> None:
        self.fleet, self.ansible = fleet, ansible
        self.running = [name for name, host in fleet.hosts.items() if host.runs]
        self.files = {name: fleet.files_of(name) for name in self.running}
        self.processes = {name: fleet.processes_of(name) for name in self.running}
        self.ended = ansible.play(
            "troubleshoot",
            "-vvvv",
            *OPTIONS,
            "-e",
            "midonet_pseudonym_key=tweety7q-the-key",
            ANSIBLE_LOG_PATH="ansible.log",
            ANSIBLE_CALLBACKS_ENABLED="junit,tree,midonet.diagnostics.screen",
            ANSIBLE_CALLBACK_TREE_DIR=str(ansible.path / "tree"),
            JUNIT_OUTPUT_DIR=str(ansible.path / "junit"),
        )

    @property
    def record(self) -> Path:
        (record,) = self.ansible.records()[:1]
        return record

    @property
    def diagnosis(self) -> dict:
        return json.loads((self.record / "diagnosis.json").read_text())

    def facts(self, host: str) -> dict:
        return facts_of(Record.open(self.record), host)

    def changed_files(self) -> dict[str, list[str]]:
        """Return the files that were created, deleted or changed since the run began, keyed by host."""
        changed = {}
        for name, before in self.files.items():
            after = self.fleet.files_of(name)
            changed[name] = sorted(path for path in {*before, *after} if before.get(path) != after.get(path))
        return {name: paths for name, paths in changed.items() if paths}

    def new_processes(self) -> dict[str, list[str]]:
        """Return the processes that did not exist before the run, keyed by host."""
        found = {name: [f"{pid} {line}" for pid, line in self.fleet.processes_of(name).items() if pid not in self.processes[name]]
                 for name in self.running}  # fmt: skip
        # A hanging login shell never ran any of our code, and no SSH client can terminate it.
        found["mute"] = [line for line in found["mute"] if "/usr/local/bin/mute" not in line and "sleep 100005" not in line]
        return {name: lines for name, lines in found.items() if lines}

    def new_processes_after(self, seconds: float) -> dict[str, list[str]]:
        """Wait up to `seconds` for leftover processes to exit, and return those that remain."""
        end = time.monotonic() + seconds
        while (left := self.new_processes()) and time.monotonic() < end:
            time.sleep(0.2)
        return left


@pytest.fixture(scope="module")
def first_run(fleet: SshFleet, tmp_path_factory: pytest.TempPathFactory) -> TroubleshootRun:
    return TroubleshootRun(fleet, AnsibleRunner(fleet, tmp_path_factory.mktemp("first_run")))


def test_the_run_reports_faults_and_the_collection_state_of_every_host(first_run: TroubleshootRun) -> None:
    assert first_run.ended.code == 2, first_run.ended.output[-3000:]
    coverage = first_run.diagnosis["coverage"]["hosts"]
    reported = dict.fromkeys(first_run.fleet.hosts, ("complete", ""))
    reported.update({entry["host"]: (entry["state"], entry["reason"]) for entry in coverage["incomplete"]})
    assert set(reported) == set(STATES)
    for host, (expected_state, part_of_reason) in STATES.items():
        state, reason = reported[host]
        assert state == expected_state, (host, reason)
        assert part_of_reason in reason, host
    assert first_run.diagnosis["tool_errors"] == []
    assert first_run.diagnosis["crashed"] == []
    assert not (first_run.record / "errors.log").exists()


@pytest.mark.parametrize("host", HEALTHY)
def test_a_healthy_host_is_fully_checked(first_run: TroubleshootRun, host: str) -> None:
    """All output from a healthy host is parsed, whatever is broken elsewhere."""
    about = first_run.facts(host)["about"]
    unknown = {
        name: entry["reason"] for name, entry in about.items() if entry["state"] in ("unknown", "partial") and name not in UNAVAILABLE
    }
    if host in ("bare", "zookeeper1", "cassandra1"):  # these run no agent
        unknown = {name: reason for name, reason in unknown.items() if name not in ("datapath", "tunnels", "agent")}
    if host == "bare":
        assert "command not found: python3" in unknown.pop("upcalls")
        assert "command not found: python3" in unknown.pop("flow_sample")
        assert "command not found: getent" in unknown.pop("names")
    if host == "cassandra1":  # its nodetool only supports status
        unknown.pop("cassandra", None)
    if host == "api1":  # nobody can log in to its API
        assert ".midonetrc cannot be read" in unknown.pop("api")
    # The fake daemons write no logs, and one secret is planted in a configuration line that bgpd does not support.
    # These are the only gaps that may be reported.
    known = re.compile(r"(bgp|zookeeper)\.log: no log: .*|bgp\.config was only partly understood at line \d+, column 1: 'snmp-server .*")
    unknown = {name: reason for name, reason in unknown.items() if not all(map(known.fullmatch, reason.split("; ")))}
    assert unknown == {}


def test_a_host_whose_ip_command_hangs_still_gives_its_other_facts(first_run: TroubleshootRun) -> None:
    about = first_run.facts("hung")["about"]
    assert about["links"]["state"] == "unknown"
    assert "time" in about["links"]["reason"]
    assert about["host"]["state"] == "known"


def test_hanging_hosts_delay_the_run_only_by_their_deadlines(first_run: TroubleshootRun, ansible: AnsibleRunner) -> None:
    """Allow two rounds and the controller's own work. In each round, the host with hung commands gets a second, longer call."""
    copy = shutil.copytree(first_run.record, ansible.path / "copy")
    grace_s, own_work_s = 5, 10 * analyse(ansible, copy).seconds
    round_s = (DEADLINE_S + grace_s) + (3 * DEADLINE_S + grace_s)
    assert first_run.ended.seconds < 2 * round_s + own_work_s


def test_only_a_host_that_has_sent_something_gets_more_time(first_run: TroubleshootRun) -> None:
    """The host "hung" responds, but some of its commands hang. The other four never send any output."""
    extended = set(re.findall(r"(\w+) overran midonet_host_deadline", first_run.ended.output))
    assert "hung" in extended
    assert extended.isdisjoint(("mute", "refused", "silent", "swallowed"))


def test_no_process_or_file_is_left_on_the_hosts(first_run: TroubleshootRun) -> None:
    assert first_run.new_processes_after(seconds=5) == {}
    assert first_run.changed_files() == {}


def test_no_planted_secret_is_seen_or_kept(first_run: TroubleshootRun) -> None:
    for name in ("ansible.log", "junit", "tree"):
        assert (first_run.ansible.path / name).exists()
    assert first_run.ansible.leaks() == []
    # The redaction markers prove that the secrets were collected.
    evidence = (first_run.record / "hosts" / "compute1" / "agent.evidence").read_text(errors="replace")
    assert evidence.count("***REDACTED") > 5


def analyse(ansible: AnsibleRunner, record: Path) -> RunResult:
    return ansible.play("analyse", "-e", f"midonet_record={record}")


def test_analyse_gives_the_same_diagnosis(first_run: TroubleshootRun, ansible: AnsibleRunner) -> None:
    # Commands to paste contain the name of the record, and its directory unless that is the default.
    copy = ansible.path / "records" / first_run.record.name
    shutil.copytree(first_run.record, copy)
    first = (copy / "diagnosis.json").read_bytes()
    # Derived files are thrown away: everything follows from the evidence.
    for path in [*copy.glob("*.json"), *copy.glob("findings/*")]:
        if path.name not in ("manifest.json", "host.json"):
            path.unlink()
    ended = analyse(ansible, copy)
    assert ended.code == 2, ended.output
    assert (copy / "diagnosis.json").read_bytes() == first
    assert ansible.leaks() == []


@pytest.mark.parametrize("cut", ["evidence", "host", "manifest", "half"])
def test_analyse_does_not_crash_on_a_damaged_record(first_run: TroubleshootRun, ansible: AnsibleRunner, cut: str) -> None:
    """One kind of file is cut in half, or every second file is deleted. Only a damaged manifest may be refused, with exit code 4."""
    copy = ansible.path / "copy"
    shutil.copytree(first_run.record, copy)
    if cut == "evidence":
        for path in copy.glob("hosts/*/*.evidence"):
            os.truncate(path, path.stat().st_size // 2)
    elif cut == "host":
        for path in copy.glob("hosts/*/host.json"):
            os.truncate(path, path.stat().st_size // 2)
    elif cut == "manifest":
        os.truncate(copy / "manifest.json", (copy / "manifest.json").stat().st_size // 2)
    else:
        for path in sorted(copy.rglob("*"))[::2]:
            if path.is_file():
                path.unlink()
    ended = analyse(ansible, copy)
    if cut == "manifest":
        assert ended.code in (2, 4), ended.output
        assert "hit an internal error" not in ended.output
        assert "Traceback" not in ended.output
    else:
        assert ended.code in (0, 2), ended.output


def test_a_killed_run_leaves_clean_hosts_and_a_usable_record(first_run: TroubleshootRun, ansible: AnsibleRunner) -> None:
    """If the controller is killed, the hosts' processes exit by themselves, and the record can still be analysed."""
    process = ansible.start("ansible-playbook", "midonet.diagnostics.troubleshoot", *OPTIONS)
    try:
        end = time.monotonic() + 60
        while time.monotonic() < end and len(list(ansible.path.glob("records/2*/hosts/*/*.evidence"))) < 8:
            time.sleep(0.1)
    finally:
        os.killpg(process.pid, signal.SIGKILL)
        process.communicate()
    (record,) = ansible.records()
    assert not (record / "diagnosis.json").exists()
    ended = analyse(ansible, record)
    assert ended.code == 2, ended.output
    diagnosis = json.loads((record / "diagnosis.json").read_text())
    assert diagnosis["coverage"]["hosts"]["total"] == len(STATES)
    assert diagnosis["tool_errors"] == []
    assert diagnosis["coverage"]["hosts"]["complete"] + diagnosis["coverage"]["hosts"]["partial"] >= 1
    assert first_run.new_processes_after(DEADLINE_S + 5) == {}
    assert first_run.changed_files() == {}


def test_other_callbacks_keep_secrets_too(ansible: AnsibleRunner) -> None:
    """Callbacks that print raw results leak no secrets either. Only hosts that respond promptly are used."""
    ended = ansible.play(
        "gather",
        "-vvvv",
        "--limit",
        "compute1,gateway1,api1,cassandra1,chatty",
        ANSIBLE_STDOUT_CALLBACK="default",
        ANSIBLE_CALLBACKS_ENABLED="junit,tree",
        ANSIBLE_LOG_PATH="ansible.log",
        ANSIBLE_CALLBACK_TREE_DIR=str(ansible.path / "tree"),
        JUNIT_OUTPUT_DIR=str(ansible.path / "junit"),
    )
    assert ended.code == 0, ended.output[-2000:]
    assert ansible.leaks() == []
