# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Wait for a cloud to come up (midonet_wait)."""

from __future__ import annotations

import gc
import itertools
import time
from collections.abc import Iterator, Mapping
from datetime import datetime

from ...analysis.layers import GROUPS
from ...diagnosis.check_details import CheckDetails
from ...diagnosis.entries import findings_of
from ...diagnosis.verdict import FAULTS, INCOMPLETE
from ...host_access import REFUSALS, access_problem
from ...record.diagnosis import Diagnosis, FindingEntry
from ...record.record import Record
from ...texts import plain, t
from ...topology import progress
from .. import topology_readers
from ..jobs import Step
from ..state import RunState
from ..topology_readers import SNAPSHOT_COMMANDS
from .collect import nova_states, round_1_jobs, snapshot_jobs
from .records import now

# Attempts are limited, because each nests Ansible's includes one level deeper.
ATTEMPTS = 60
_MIN_PAUSE_S = 2
# ZooKeeper or the API should spend at most a tenth of the time on our snapshots.
_PAUSE_TO_SNAPSHOT_RATIO = 9


def wait_until_healthy(run: RunState) -> Iterator[Step]:
    """Collect again from the hosts on which something fails, until the cloud is healthy or midonet_wait seconds have passed.

    The wait ends early if all remaining hosts refuse access, because waiting will not change that. Before it ends successfully, the
    topology is read again if the last attempt skipped it.
    """
    record = run.record
    limit_s = run.options.wait
    if not limit_s:
        return
    started_s = datetime.fromisoformat(str(record.run.started)).timestamp()
    up_after_s: dict[str, int | None] = {}
    hosts_collected_after_snapshot: list[str] = []
    for attempt in itertools.count():
        elapsed_s = round(time.time() - started_s)
        remaining_s = limit_s - elapsed_s
        diagnosis = _diagnosis_so_far(run)
        hosts = hosts_to_collect(record, diagnosis)
        up_after_s = seconds_until_healthy(record, diagnosis, up_after_s, elapsed_s)
        if hosts and all(_has_refused_access(record, host) for host in hosts):
            run.note(t("wait.refused", hosts=plain.hosts(hosts)), "wait")
            return
        if not hosts and hosts_collected_after_snapshot:  # the topology may have broken during the wait
            hosts = hosts_collected_after_snapshot
            reads_topology = True
        elif not hosts or remaining_s <= 0:
            outcome = "time_up" if hosts else diagnosis["verdict"]["outcome"]
            run.note(t(f"wait.{outcome}", elapsed=elapsed_s, parts=summary(up_after_s)), "wait")
            return
        else:
            run.note(t("wait.line", elapsed=elapsed_s, limit=limit_s, hosts=plain.hosts(hosts), reason=reason(diagnosis)), "wait")
            reads_topology = _pause(record, diagnosis, remaining_s, attempt)
        hosts_collected_after_snapshot = [] if reads_topology else hosts
        yield _collect_again(run, hosts, reads_topology)
        nova_states(run)


def _has_refused_access(record: Record, host: str) -> bool:
    """Return whether collection from the host failed because access was refused, rather than because the host is not up yet."""
    entry = record.host(host)
    return access_problem(entry.state, entry.reason) in REFUSALS


def _pause(record: Record, diagnosis: Diagnosis, remaining_s: int, attempt: int) -> bool:
    """Sleep until the next attempt, and return whether that attempt must read the topology again.

    It must if the last snapshot did not come from NSDB, if a remaining problem depends on the snapshot, or if it is the last attempt.
    """
    last_read = topology_readers.Progress.of(record)
    needs_snapshot = last_read.source != "nsdb" or waits_for_topology(record, diagnosis)
    seconds = pause_s(remaining_s, attempt, last_read.reading_s if needs_snapshot else 0)
    progress.expect_wait(seconds)
    time.sleep(seconds)
    # The last attempt decides the verdict, so it must not compare new output with an old topology.
    return needs_snapshot or seconds >= remaining_s


def _collect_again(run: RunState, hosts: list[str], reads_topology: bool) -> Step:
    """Return the step that repeats round 1 on these hosts, replacing their output, and then optionally reads the topology again."""
    gc.collect()  # free the facts and the topology of earlier attempts
    jobs = round_1_jobs(run, run.hosts, addresses={}, replaces_earlier=True)
    attempts = topology_readers.plan(run.record, set(run.hosts), hosts) if reads_topology else []
    return Step("Wait for the cloud", {host: jobs[host] for host in hosts}, then=snapshot_jobs(attempts))


def _diagnosis_so_far(run: RunState) -> Diagnosis:
    """Return the diagnosis that the run would have if it finished now."""
    record = run.record
    manifest = record.manifest
    # The connectivity test comes after the wait, so do not wait for results that only the test can provide.
    record.override_manifest({"finished": now(), "connectivity": False, "require": []})
    try:
        return run.analysis.save_diagnosis()
    finally:
        record.override_manifest(manifest)


def hosts_to_collect(record: Record, diagnosis: Diagnosis) -> list[str]:
    """Return the hosts to collect from again: those with faults or missing data, and with warnings if those fail the run.

    The list is empty if the run has neither faults nor gaps, or if our own code has failed, which waiting will not change. It has all
    hosts if the problems name none.
    """
    verdict = diagnosis["verdict"]
    if verdict["outcome"] not in (FAULTS, INCOMPLETE) or verdict["tool_failed"]:
        return []
    hosts = _hosts_of_failures(diagnosis)
    hosts.update(host for gap in verdict["not_checked"] for host in gap["hosts"])
    hosts.update(entry["host"] for entry in diagnosis["coverage"]["hosts"]["incomplete"])
    if record.run.threshold == "warn":
        hosts.update(host for warning in diagnosis["warnings"] for host in warning["hosts"])
    return sorted(hosts.intersection(record.hosts())) or record.hosts()


def _failures(diagnosis: Diagnosis) -> list[FindingEntry]:
    """Return the findings of all causes and their symptoms, and the unconfirmed failures."""
    findings = list(diagnosis["unconfirmed"])
    for cause in diagnosis["causes"]:
        findings += findings_of(cause)
    return findings


def _hosts_of_failures(diagnosis: Diagnosis) -> set[str]:
    """Return the hosts that have a failure, or whose output is evidence for one."""
    details = CheckDetails.of(diagnosis)
    hosts = set()
    for finding in _failures(diagnosis):
        hosts.add(finding["subject"]["host"])
        if details[finding["check"]].rate:  # the far end's counters may hold the reason
            hosts.add(finding["subject"]["peer"])
        hosts.update(source["host"] for source in finding["evidence"])
    return hosts


def waits_for_topology(record: Record, diagnosis: Diagnosis) -> bool:
    """Return whether a problem that the run is waiting on can only clear with a new snapshot of NSDB and Neutron.

    That is assumed for a finding that has the snapshot as evidence, and for missing data that belongs to no particular host.
    """
    findings = _failures(diagnosis)
    if record.run.threshold == "warn":
        findings += [finding for warning in diagnosis["warnings"] for finding in warning["findings"]]
    has_fleet_wide_gap = any(not gap["hosts"] for gap in diagnosis["verdict"]["not_checked"])
    return has_fleet_wide_gap or any(source["command_id"] in SNAPSHOT_COMMANDS for finding in findings for source in finding["evidence"])


def seconds_until_healthy(record: Record, diagnosis: Diagnosis, earlier: Mapping[str, int | None], elapsed_s: int) -> dict[str, int | None]:
    """Return, for each group that has hosts, after how many seconds it became healthy, or None while it has a failure or a gap.

    Args:
        earlier: The result for the previous attempt. A group that has stayed healthy keeps its time.
        elapsed_s: The seconds since the run started.
    """
    failing = {finding["subject"]["host"] for finding in _failures(diagnosis)}
    failing.update(host for gap in diagnosis["verdict"]["not_checked"] for host in gap["hosts"])
    times: dict[str, int | None] = {}
    for group in GROUPS:
        members = set(record.hosts_in(group))
        if members & failing:
            times[group] = None
        elif members:
            up_since = earlier.get(group)
            times[group] = elapsed_s if up_since is None else up_since
    return times


def pause_s(remaining_s: float, attempt: int, snapshot_s: float) -> float:
    """Return how many seconds to sleep before the next attempt, so that the remaining attempts last until the time is up.

    Args:
        snapshot_s: How long the next attempt will take to read the topology, or 0 if it does not. A slow read lengthens the pause, to limit
            the load on the servers.
    """
    attempts_left = max(1, ATTEMPTS - attempt)
    return min(remaining_s, max(_MIN_PAUSE_S, remaining_s / attempts_left, snapshot_s * _PAUSE_TO_SNAPSHOT_RATIO))


def reason(diagnosis: Diagnosis) -> str:
    """Describe what the run is waiting for: the first cause, gap or warning, and how many more there are."""
    texts = [cause["title"] for cause in diagnosis["causes"]]
    texts += [gap["text"] for gap in diagnosis["verdict"]["not_checked"]]
    texts = texts or [warning["title"] for warning in diagnosis["warnings"]]
    return t("wait.reason", first=plain.plain(texts[0]) if texts else "", more=len(texts[1:]))


def summary(times: Mapping[str, int | None]) -> str:
    """Describe when each group came up, as in "zookeeper after 4 s, api after 21 s; not up: gateway"."""
    up = sorted((seconds, group) for group, seconds in times.items() if seconds is not None)
    parts = [", ".join(t("wait.up_after", group=group, seconds=seconds) for seconds, group in up)]
    down = [group for group, seconds in times.items() if seconds is None]
    if down:
        parts.append(t("wait.not_up", groups=", ".join(down)))
    return "; ".join(filter(None, parts))
