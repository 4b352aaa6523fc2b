# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Wait for a cloud to come up (midonet_wait)."""

from __future__ import annotations

import gc
import itertools
import time
from collections.abc import Iterator, Mapping
from datetime import datetime

from ...diagnosis.check_details import CheckDetails
from ...diagnosis.entries import findings_of
from ...diagnosis.types import Diagnosis, FindingEntry
from ...diagnosis.verdict import HEALTHY, UNEXPLAINED
from ...host_access import REFUSALS, access_problem
from ...record.record import Record
from ...texts import plain, t
from .. import pipeline, topology_readers
from ..jobs import Step
from ..layers import GROUPS
from ..state import RunState
from ..topology_readers import SNAPSHOT_COMMANDS
from .collect import first_round, snapshot_jobs
from .records import now

# Each attempt nests Ansible's includes one level deeper.
ATTEMPTS = 60
_MIN_PAUSE_S = 2
# ZooKeeper or the API should spend at most a tenth of the time on our readings.
_PAUSE_TO_SNAPSHOT_RATIO = 9


def wait_until_healthy(run: RunState) -> Iterator[Step]:
    """Collect again from the hosts on which something fails, until the cloud is healthy or the time is up."""
    record, limit_s = run.record, run.options.wait
    if not limit_s:
        return
    since_s = datetime.fromisoformat(str(record.run.started)).timestamp()
    up_s: dict[str, int | None] = {}
    newer_than_topology: list[str] = []
    for attempt in itertools.count():
        elapsed_s = round(time.time() - since_s)
        left_s = limit_s - elapsed_s
        diagnosis = _diagnosis_so_far(record)
        hosts = hosts_to_collect(record, diagnosis)
        up_s = times_up(record, diagnosis, up_s, elapsed_s)
        if hosts and all(_has_refused(record, host) for host in hosts):
            run.note(t("wait.refused", hosts=plain.hosts(hosts)), "wait")
            return
        if not hosts and newer_than_topology:  # the topology may have broken during the wait
            hosts, reads_topology = newer_than_topology, True
        elif not hosts or left_s <= 0:
            ending = "time_up" if hosts else diagnosis["verdict"]["outcome"]
            run.note(t(f"wait.{ending}", elapsed=elapsed_s, parts=summary(up_s)), "wait")
            return
        else:
            run.note(t("wait.line", elapsed=elapsed_s, limit=limit_s, hosts=plain.hosts(hosts), reason=reason(diagnosis)), "wait")
            reads_topology = _pause(record, diagnosis, left_s, attempt)
        newer_than_topology = [] if reads_topology else hosts
        yield _collect_again(run, hosts, reads_topology)


def _has_refused(record: Record, host: str) -> bool:
    entry = record.host(host)
    return access_problem(entry.state, entry.reason) in REFUSALS


def _pause(record: Record, diagnosis: Diagnosis, left_s: int, attempt: int) -> bool:
    """Sleep until the next attempt, and return whether it must read the topology."""
    progress = topology_readers.Progress.of(record)
    needs_snapshot = progress.source != "nsdb" or waits_for_topology(record, diagnosis)
    seconds = pause_s(left_s, attempt, progress.reading_s if needs_snapshot else 0)
    time.sleep(seconds)
    # The last attempt decides the verdict, so it must not compare new output with an old topology.
    return needs_snapshot or seconds >= left_s


def _collect_again(run: RunState, hosts: list[str], reads_topology: bool) -> Step:
    gc.collect()  # the facts and the topology of earlier attempts
    jobs = first_round(run, run.hosts, {}, replaces_earlier=True)
    attempts = topology_readers.plan(run.record, set(run.hosts), hosts) if reads_topology else []
    return Step("Wait for the cloud", {host: jobs[host] for host in hosts}, then=snapshot_jobs(attempts))


def _diagnosis_so_far(record: Record) -> Diagnosis:
    """Return the diagnosis that the run would have if it finished now."""
    manifest = record.manifest
    # The connectivity test comes after the wait, so nothing that only it can show is waited for.
    record.assume({"finished": now(), "connectivity": False, "require": []})
    try:
        return pipeline.diagnose(record)
    finally:
        record.assume(manifest)


def hosts_to_collect(record: Record, diagnosis: Diagnosis) -> list[str]:
    """The hosts with faults or gaps; all of them if the diagnosis names none. Unexplained messages are not waited for."""
    verdict = diagnosis["verdict"]
    if verdict["outcome"] in (HEALTHY, UNEXPLAINED):
        return []
    hosts = _hosts_of_failures(diagnosis)
    hosts.update(host for gap in verdict["not_checked"] for host in gap["hosts"])
    hosts.update(entry["host"] for entry in diagnosis["coverage"]["hosts"]["incomplete"])
    if record.run.threshold == "warn":
        hosts.update(host for warning in diagnosis["warnings"] for host in warning["hosts"])
    return sorted(hosts.intersection(record.hosts())) or record.hosts()


def _failures(diagnosis: Diagnosis) -> list[FindingEntry]:
    """Return the findings of the causes and their symptoms, and the failures that nothing confirms."""
    findings = list(diagnosis["unconfirmed"])
    for cause in diagnosis["causes"]:
        findings += findings_of(cause)
    return findings


def _hosts_of_failures(diagnosis: Diagnosis) -> set[str]:
    """Return the hosts that have a failure, or the evidence for one."""
    details = CheckDetails.of(diagnosis)
    hosts = set()
    for finding in _failures(diagnosis):
        hosts.add(finding["subject"]["host"])
        if details[finding["check"]].rate:  # the far end's counters may hold the reason
            hosts.add(finding["subject"]["peer"])
        hosts.update(source["host"] for source in finding["evidence"])
    return hosts


def waits_for_topology(record: Record, diagnosis: Diagnosis) -> bool:
    """Whether something that the run is waiting for rests on its reading of NSDB and Neutron."""
    findings = _failures(diagnosis)
    if record.run.threshold == "warn":
        findings += [finding for warning in diagnosis["warnings"] for finding in warning["findings"]]
    has_gap_of_fleet = any(not gap["hosts"] for gap in diagnosis["verdict"]["not_checked"])
    return has_gap_of_fleet or any(source["item"] in SNAPSHOT_COMMANDS for finding in findings for source in finding["evidence"])


def times_up(record: Record, diagnosis: Diagnosis, earlier: Mapping[str, int | None], elapsed_s: int) -> dict[str, int | None]:
    """By group of hosts, the seconds after which nothing failed there any more; None while something does."""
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


def pause_s(left_s: float, attempt: int, snapshot_s: float) -> float:
    """How long to sleep before the next attempt, so that the attempts last until the time is up.

    reading_s  how long it will take to read the topology; 0 if the attempt does not
    """
    attempts_left = max(1, ATTEMPTS - attempt)
    return min(left_s, max(_MIN_PAUSE_S, left_s / attempts_left, snapshot_s * _PAUSE_TO_SNAPSHOT_RATIO))


def reason(diagnosis: Diagnosis) -> str:
    """What the run is waiting for: the first cause, gap or warning."""
    texts = [cause["title"] for cause in diagnosis["causes"]]
    texts += [gap["text"] for gap in diagnosis["verdict"]["not_checked"]]
    texts = texts or [warning["title"] for warning in diagnosis["warnings"]]
    return t("wait.reason", first=plain.plain(texts[0]) if texts else "", more=len(texts[1:]))


def summary(times: Mapping[str, int | None]) -> str:
    """When each group came up, such as "zookeeper after 4 s, api after 21 s; not up: gateway"."""
    up = sorted((seconds, group) for group, seconds in times.items() if seconds is not None)
    parts = [", ".join(t("wait.up_after", group=group, seconds=seconds) for seconds, group in up)]
    down = [group for group, seconds in times.items() if seconds is None]
    if down:
        parts.append(t("wait.not_up", groups=", ".join(down)))
    return "; ".join(filter(None, parts))
