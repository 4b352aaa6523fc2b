# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Wait for a cloud to come up (midonet_wait)."""

from __future__ import annotations

import gc
import time
from collections.abc import Iterable, Iterator, Mapping
from datetime import datetime

from ...analysis.layers import GROUPS
from ...diagnosis.check_details import CheckDetails
from ...diagnosis.entries import findings_of
from ...diagnosis.verdict import FAULTS, INCOMPLETE
from ...host_access import REFUSALS, access_problem
from ...record.diagnosis import Diagnosis, FindingEntry
from ...record.record import Record
from ...run import topology_readers
from ...run.jobs import Step, snapshot_jobs
from ...run.stages.collect import nova_states, round_1_jobs
from ...run.stages.records import now
from ...run.stages.speakers import collect_bgp
from ...run.state import RunState
from ...run.topology_readers import SNAPSHOT_COMMANDS
from ...texts import and_more, plain, sentence
from ...topology import progress

# Steps are limited, because each nests Ansible's includes one level deeper.
MAX_STEPS = 60
_MIN_PAUSE_S = 2
# ZooKeeper or the API should spend at most a tenth of the time on our snapshots.
_PAUSE_TO_SNAPSHOT_RATIO = 9


def wait_for_round_1(run: RunState) -> Iterator[Step]:
    """Repeat round 1 on the hosts on which something fails, until nothing does or the wait is over.

    If any host was collected again, all are at the end: their counters must cover the same time, and not the outage.
    """
    if not run.options.wait:
        return
    has_repeated = False
    # The connectivity test comes later, so do not wait for results that only the test can provide.
    while hosts := _hosts_to_wait_for(run, diagnosis := _diagnosis_so_far(run, connectivity=False)):
        last_read = topology_readers.Progress.of(run.record)
        reads_topology = last_read.source != "nsdb" or waits_for_topology(run.record, diagnosis)
        _pause(run, next_steps=1, snapshot_s=last_read.reading_s if reads_topology else 0)
        yield from _collect_again(run, hosts, reads_topology)
        has_repeated = True
    if has_repeated:
        yield from _collect_again(run, run.hosts, reads_topology=True)
    run.wait.steps_before_round_2 = run.step_count


def end_or_start_over(run: RunState) -> Iterator[Step]:
    """End the wait, or begin the collection anew if a fault or a gap has shown after round 1 and there is time left."""
    if not run.options.wait:
        return
    diagnosis = _diagnosis_so_far(run, connectivity=run.record.run.connectivity)
    if not _hosts_to_wait_for(run, diagnosis):
        run.note(_closing_line(run, diagnosis), "wait")
        return
    _pause(run, 1 + run.step_count - run.wait.steps_before_round_2, topology_readers.Progress.of(run.record).reading_s)
    run.record.forget_confirmation_rounds()
    run.test = run.verification = None
    yield from _collect_again(run, run.hosts, reads_topology=True)
    run.wait.starts_over = True


def _hosts_to_wait_for(run: RunState, diagnosis: Diagnosis) -> list[str]:
    """Return the hosts on which something fails, and say so. There are none once the time is up, or if all of them refuse access."""
    hosts = hosts_to_collect(run.record, diagnosis)
    elapsed_s = _elapsed_s(run)
    run.wait.up_after_s = seconds_until_healthy(run.record, diagnosis, run.wait.up_after_s, elapsed_s)
    if elapsed_s >= (run.options.wait or 0) or _all_refuse_access(run.record, hosts):
        return []
    run.note(sentence(t"{elapsed_s} s of {run.options.wait} s, collecting from {plain.hosts(hosts)} again: {reason(diagnosis)}"), "wait")
    return hosts


def _closing_line(run: RunState, diagnosis: Diagnosis) -> str:
    hosts = hosts_to_collect(run.record, diagnosis)
    if hosts and _all_refuse_access(run.record, hosts):
        return f"not waiting for {plain.hosts(hosts)}, where the login or become was refused"
    elapsed, parts = _elapsed_s(run), summary(run.wait.up_after_s)
    if hosts:
        return f"time is up after {elapsed:,} s: {parts}"
    match diagnosis["verdict"]["outcome"]:
        case "healthy":
            return f"healthy after {elapsed:,} s: {parts}"
        case "unexplained" | "partial" | "degraded":
            return f"up after {elapsed:,} s: {parts}"
        case _:
            return f"stopped waiting after {elapsed:,} s because of an internal error"


def _elapsed_s(run: RunState) -> int:
    return round(time.time() - datetime.fromisoformat(str(run.record.run.started)).timestamp())


def _all_refuse_access(record: Record, hosts: Iterable[str]) -> bool:
    """Return whether none of these hosts may merely not be up yet. Waiting does not change a refusal."""
    return all(access_problem(entry.state, entry.reason) in REFUSALS for entry in map(record.host, hosts))


def _pause(run: RunState, next_steps: int, snapshot_s: float) -> None:
    attempts_left = (MAX_STEPS - run.step_count) // next_steps
    seconds = pause_s(max(0, (run.options.wait or 0) - _elapsed_s(run)), attempts_left, snapshot_s)
    progress.expect_wait(seconds)
    time.sleep(seconds)


def _collect_again(run: RunState, hosts: list[str], reads_topology: bool) -> Iterator[Step]:
    """Repeat round 1 on these hosts, replacing their output, and then optionally read the topology again."""
    gc.collect()  # free the facts and the topology of earlier attempts
    jobs = round_1_jobs(run, run.hosts, addresses={}, replaces_earlier=True)
    attempts = topology_readers.plan(run.record, set(run.hosts), hosts) if reads_topology else []
    yield Step("Wait for the cloud", {host: jobs[host] for host in hosts}, then=snapshot_jobs(attempts))
    yield from collect_bgp(run, among=hosts)
    nova_states(run)


def _diagnosis_so_far(run: RunState, connectivity: bool) -> Diagnosis:
    """Return the diagnosis that the run would have if it finished now. Waiting brings no traffic, so midonet_require is left out."""
    record = run.record
    manifest = record.manifest
    record.override_manifest({"finished": now(), "connectivity": connectivity, "require": []})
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


def pause_s(remaining_s: float, attempts_left: int, snapshot_s: float) -> float:
    """Return how many seconds to sleep before the next attempt, so that the remaining attempts last until the time is up.

    Args:
        snapshot_s: How long the next attempt will take to read the topology, or 0 if it does not. A slow read lengthens the pause, to limit
            the load on the servers.
    """
    return min(remaining_s, max(_MIN_PAUSE_S, remaining_s / max(1, attempts_left), snapshot_s * _PAUSE_TO_SNAPSHOT_RATIO))


def reason(diagnosis: Diagnosis) -> str:
    """Describe what the run is waiting for: the first cause, gap or warning, and how many more there are."""
    texts = [cause["title"] for cause in diagnosis["causes"]]
    texts += [gap["text"] for gap in diagnosis["verdict"]["not_checked"]]
    texts = texts or [warning["title"] for warning in diagnosis["warnings"]]
    first = plain.plain(texts[0]) if texts else ""
    return and_more(first, len(texts[1:]))


def summary(times: Mapping[str, int | None]) -> str:
    """Describe when each group came up, as in "zookeeper after 4 s, api after 21 s; not up: gateway"."""
    up = sorted((seconds, group) for group, seconds in times.items() if seconds is not None)
    parts = [", ".join(f"{group} up after {seconds:,} s" for seconds, group in up)]
    down = [group for group, seconds in times.items() if seconds is None]
    if down:
        parts.append(f"not up: {', '.join(down)}")
    return "; ".join(filter(None, parts))
