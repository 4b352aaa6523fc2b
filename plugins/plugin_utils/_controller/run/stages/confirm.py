# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate the checks, and collect again where a finding needs confirmation (docs/internals/verdict.md#confirmation)."""

from __future__ import annotations

import gc
import time
from collections.abc import Callable, Collection, Iterator, Mapping
from typing import Any

from msgspec import structs

from ...analysis import intent_verification
from ...analysis.check_config import roles_of
from ...analysis.confirmation.coordinator import Confirmation
from ...analysis.confirmation.mechanism import RoundPlan
from ...analysis.scope import wants_neutron
from ...fleet.agent.packet_processing import FLOW_LIFETIME_S, WATCH_LIMIT_S
from ...record.record import CONFIRMATION_DIR, Record
from ...record.secret_numbering import number_secrets
from ...schema import FileError
from ...texts import plain, sentence
from ...topology import progress
from .. import nova_lookup, nsdb_partial_read, topology_readers
from ..early_causes import EarlyCauses
from ..errors import one_line
from ..jobs import Round, Step, WatchAgent, snapshot_jobs
from ..state import RunState
from ..verification import Verification
from .collect import non_empty_params, round_1_jobs
from .path_probes import repeat_probes
from .planning import plan_probes

# A real agent took up to 2.2 s to activate a port. Two collections within that time would wrongly confirm that it is inactive.
_MIN_COLLECTION_INTERVAL_S = 3


def start_verifying_intents(run: RunState) -> None:
    """Start simulating a large cloud in a background process, to verify that its topology behaves as intended.

    Nothing is started in the jobs of a sliced run, if no selected check needs the simulation, or if its result is already cached.
    """
    record, analysis = run.record, run.analysis
    if record.run.plan or record.run.focus_hosts or not intent_verification.is_large_run(record, analysis.topology):
        return
    checks = analysis.config.checks_of(*roles_of(record))
    needs_simulation = any(check.definition.not_in_trace for check in checks)
    if needs_simulation and not intent_verification.is_verified(record):
        run.verification = Verification(analysis)


def check_and_confirm(run: RunState) -> Iterator[Step]:
    """Evaluate all checks, run the confirmation rounds that their findings need, and save the final findings in the record."""
    record = run.record
    if record.run.plan:  # a job of a sliced run: merge confirms the findings of all slices
        return
    available = set(run.invocation.available).intersection(record.hosts())
    can_collect = not topology_readers.Progress.of(record).is_final
    collected_at = time.monotonic()
    number_secrets(record)  # this rewrites evidence, so doing it later would outdate the findings
    try:
        for plan in plan_rounds(run, available if can_collect else None):
            _announce(plan, run.note)
            _pause(run, plan, collected_at)
            yield from _run_confirmation_round(run, plan, available)
            collected_at = time.monotonic()
        run.analysis.save_findings()
    except FileError as error:  # a full disk must not prevent the diagnosis, which also reports any invalid file itself
        run.note(f"findings could not be confirmed: {one_line(error)}")


def plan_rounds(run: RunState, available: Collection[str] | None) -> Iterator[RoundPlan]:
    """Evaluate all checks, and yield the plan of each confirmation round. The caller must collect that round before resuming.

    Verifying the intents of a large cloud takes longer than everything else, and most causes do not depend on it. So a large run evaluates
    the quick checks first, takes a round if a failure needs one, and shows the causes so far. The order never changes the results.

    Args:
        available: The hosts that may be collected from again; None if no round is possible, as in some replays.

    Raises:
        FileError: A file of checks, thresholds or waivers is invalid.
    """
    record = run.record

    def next_plan(confirmation: Confirmation) -> RoundPlan | None:
        return None if available is None else confirmation.plan_next_round(available)

    def show_early_causes(confirmation: Confirmation) -> None:
        if not record.run.playbook.collects:
            return
        if available is None:  # there is no round to wait for
            confirmation = confirmation.concluded()
        EarlyCauses(record, run.say).show_confirmed(confirmation, run.analysis)

    if intent_verification.is_large_run(record, run.analysis.topology):
        preliminary = run.analysis.confirmation(is_preliminary=True)
        plan = next_plan(preliminary)
        if plan and _is_urgent(preliminary, plan):
            show_early_causes(preliminary)
            yield plan
            preliminary = run.analysis.confirmation(is_preliminary=True)
        show_early_causes(preliminary)
        if run.verification:
            run.analysis.facts.fleet_facts.get("expectations")  # verified here, while the other process is still at work
            run.verification.finish(run.analysis, progress.announce)

    confirmation = run.analysis.confirmation()
    while plan := next_plan(confirmation):
        show_early_causes(confirmation)
        if confirmation.rounds_done:
            gc.collect()  # free the previous round's topology
        yield plan
        confirmation = run.analysis.confirmation()


def _is_urgent(confirmation: Confirmation, plan: RoundPlan) -> bool:
    """Return whether the planned confirmation round should be collected before the intents are verified.

    Verifying the intents (simulating all configured connectivity) is slow, so a failure that awaits its first confirmation round goes
    ahead of it. That round must also read the topology, because it will later be used to confirm intent violations too.
    """
    has_unconfirmed_failure = any(
        finding.status == "fail" for problem in confirmation.problems.open.values() for finding in problem.findings
    )
    return has_unconfirmed_failure and not confirmation.rounds_done and plan.reads_topology


def _run_confirmation_round(run: RunState, plan: RoundPlan, available: Collection[str]) -> Iterator[Step]:
    """Yield the steps of one confirmation round, which writes to a record of its own inside the run's record.

    The round queries Nova, collects from the planned hosts, and reads the topology last, so that the hosts' output lies between two
    snapshots.
    """
    record = run.record
    round_2_params = _round_2_params(run, plan)
    partial_read_ids = plan.partial_read_ids if nsdb_partial_read.can_search(plan.partial_read_ids) else []
    topology_attempts = (
        topology_readers.confirmation_attempts(record, available, reads_part=bool(partial_read_ids)) if plan.reads_topology else []
    )
    hosts = {host: record.planned(host) for host in (*plan.hosts, *(attempt["host"] for attempt in topology_attempts))}
    number = len(record.confirmation_rounds()) + 1
    # A run that began with the part around its hosts reads that again, unless less will do.
    question = "" if partial_read_ids else topology_readers.Progress.of(record).question
    manifest: dict[str, Any] = {"hosts": hosts, "lookup": structs.replace(record.run.lookup, states={})}
    if question:
        manifest["focus_hosts"] = record.run.focus_hosts
    round_record = Record.create(record.path / CONFIRMATION_DIR / str(number), manifest)
    # Reuse what the run knows about the ZooKeeper ensemble, but forget any earlier failure.
    ensemble = structs.replace(topology_readers.Progress.of(record).ensemble, failure="")
    topology_readers.Progress(wants_neutron=wants_neutron(record.run), part=partial_read_ids, question=question, ensemble=ensemble).save(
        round_record
    )
    if not topology_readers.Progress.of(record).is_replayed:  # a replay gets the recorded states with the topology
        nova_lookup.fetch_vm_states(round_record, plan.vm_ids, run.analysis.topology, run.invocation.cloud, run.note)

    title = f"Confirmation round {number}"
    jobs = round_1_jobs(run, plan.hosts, plan.addresses)
    if plan.reads_counters:  # counters must be read twice, so the hosts that respond get a second job
        yield Step(title, jobs, confirmation=number)
        params_by_responsive_host = {
            host: non_empty_params(round_2_params.get(host, {})) for host in plan.hosts if round_record.host(host).rounds
        }
        jobs = {
            host: WatchAgent(host_params) if host in plan.watched_hosts else Round(2, host_params)
            for host, host_params in params_by_responsive_host.items()
        }
    yield Step(title, jobs, then=snapshot_jobs(topology_attempts), confirmation=number)
    if plan.repeats_path_probes:  # last, so that the counters lie between the two series of probes, and do not count them
        yield from repeat_probes(run, plan.hosts, number)
    number_secrets(Record.open(round_record.path))  # opened again, because a replay adds to the manifest


def _round_2_params(run: RunState, plan: RoundPlan) -> Mapping[str, Mapping[str, Any]]:
    """Return the parameters of the probes to repeat, by host: all of them in a sliced run, and otherwise those of the sampled hosts."""
    if run.record.run.slices:
        return plan_probes(run.analysis).params
    return {host: run.round_2.get(host, {}) for host in plan.sampled_hosts}


def _announce(plan: RoundPlan, note: Callable[[str], None]) -> None:
    """Print which hosts a confirmation round is about to collect from, and which possibly hung agents it will watch."""
    only_watches_agents = not plan.reads_topology
    if plan.repeats_path_probes:
        progress.announce(f"some path probes were lost; probing and collecting from {plain.hosts(plan.hosts)} again")
    elif not only_watches_agents:
        difference_count = plan.problem_count - len(plan.watched_hosts)
        progress.announce(
            sentence(
                t"{difference_count:difference} between sources; collecting from NSDB and {plain.hosts(plan.hosts)} again",
                t"{difference_count:difference} between sources; reading NSDB again",
            )
        )
    if plan.watched_hosts:
        note(f"watching {plain.hosts(plan.watched_hosts)} for up to {WATCH_LIMIT_S:,} s, until the agent shows that it handles packets")


def _pause(run: RunState, plan: RoundPlan, collected_at: float) -> None:
    """Sleep before a confirmation round, so that ports can become active and flows from before the first such round can expire.

    `collected_at` is the time.monotonic() at which the previous collection ended. A replay does not wait, because its data cannot change.
    """
    if topology_readers.Progress.of(run.record).is_replayed:
        return
    if plan.waits_for_flow_expiry:
        first_round_began_s = (run.record.confirmation_rounds()[0].path / "manifest.json").stat().st_mtime
        seconds = round(first_round_began_s + FLOW_LIFETIME_S + _MIN_COLLECTION_INTERVAL_S - time.time())
        if seconds > 0:
            run.note(f"waiting {seconds:,} s for older flows to expire")
            progress.expect_wait(seconds)
            time.sleep(seconds)
    time.sleep(max(0, collected_at + _MIN_COLLECTION_INTERVAL_S - time.monotonic()))
