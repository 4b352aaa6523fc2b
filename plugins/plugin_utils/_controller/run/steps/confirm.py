# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate the checks, and collect again where a finding needs confirmation (docs/internals/confirmation.md)."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Iterator

from msgspec import structs

from ...fleet.agent.packet_processing import FLOW_LIFETIME_S, WATCH_LIMIT_S
from ...record.record import CONFIRMATION_DIR, Record
from ...record.secret_numbering import number_secrets
from ...schema import FileError
from ...texts import plain, t
from .. import evaluation, intent_verification, nova_lookup, nsdb_partial_read, pipeline, topology_readers
from ..check_config import CheckConfig, roles_of
from ..confirmation.rounds import RoundPlan
from ..errors import one_line
from ..host_facts import topology_of
from ..jobs import Round, Step, WatchAgent
from ..state import RunState
from .collect import first_round, known_params, snapshot_jobs

# A real agent took up to 2.2 s to activate a port. Two looks within that time would confirm that it is inactive.
_MIN_APART_S = 3


def start_verifying_intents(run: RunState) -> None:
    """Verify the intents of a large cloud in a second process, while the run goes on."""
    record = run.record
    if record.run.plan or not intent_verification.is_large_run(record, topology_of(record)):
        return
    checks = CheckConfig.of(record).checks_of(*roles_of(record))
    if any(check.definition.not_in_trace for check in checks) and not intent_verification.is_verified(record):
        run.verification = intent_verification.Verification(record)


def check_and_confirm(run: RunState) -> Iterator[Step]:
    """Evaluate all checks, take the confirmation passes that their findings need, and keep the final findings in the record."""
    record = run.record
    if record.run.plan:  # merge confirms for all slices
        return
    available = set(run.invocation.available).intersection(record.hosts())
    can_collect = not topology_readers.Progress.of(record).is_final
    collected_at = time.monotonic()
    number_secrets(record)  # it rewrites evidence, which would outdate the findings
    try:
        for plan in evaluation.evaluate(record, available if can_collect else None, run.say, run.verification):
            _announce(plan, run.note)
            _pause(run, plan, collected_at)
            yield from _run_confirmation_round(run, plan, available)
            collected_at = time.monotonic()
    except FileError as error:  # a full disk must not cost the diagnosis, which reports a wrong file itself
        run.note(f"findings could not be confirmed: {one_line(error)}")


def _run_confirmation_round(run: RunState, plan: RoundPlan, available: Collection[str]) -> Iterator[Step]:
    """Collect from the hosts in question. The topology comes last, so that their output lies between two snapshots."""
    record = run.record
    part = plan.part if nsdb_partial_read.can_search(plan.part) else []
    attempts = topology_readers.attempts_again(record, available, reads_part=bool(part)) if plan.reads_topology else []
    hosts = {host: record.planned(host) for host in (*plan.hosts, *(attempt["host"] for attempt in attempts))}
    number = len(record.confirmation_rounds()) + 1
    round_record = Record.create(
        record.path / CONFIRMATION_DIR / str(number), {"hosts": hosts, "lookup": structs.replace(record.run.lookup, states={})}
    )
    ensemble = structs.replace(topology_readers.Progress.of(record).ensemble, failure="")
    topology_readers.Progress(wants_neutron=topology_readers.wants_neutron(record), part=part, ensemble=ensemble).save(round_record)
    nova_lookup.fetch_vm_states(round_record, plan.vm_ids, run.invocation.cloud, run.note)
    params = pipeline.plan(record).params if record.run.slices else {}

    title = f"Confirmation round {number}"
    jobs = first_round(run, plan.hosts, plan.addresses)
    if 2 in plan.rounds:
        yield Step(title, jobs, confirmation=number)
        responsive = {host: known_params(params.get(host, {})) for host in plan.hosts if round_record.host(host).rounds}
        jobs = {host: WatchAgent(own) if host in plan.watched else Round(2, own) for host, own in responsive.items()}
    yield Step(title, jobs, then=snapshot_jobs(attempts), confirmation=number)
    number_secrets(round_record)


def _announce(plan: RoundPlan, note: Callable[[str], None]) -> None:
    if plan.reads_topology:
        note(t("progress.confirming", n=plan.problem_count - len(plan.watched), hosts=plain.hosts(plan.hosts)))
    if plan.watched:
        note(t("progress.watching_agents", hosts=plain.hosts(plan.watched), seconds=WATCH_LIMIT_S))


def _pause(run: RunState, plan: RoundPlan, collected_at: float) -> None:
    """Give ports the time to become active, and flows from before the first pass the time to expire. A replay does not change."""
    if topology_readers.Progress.of(run.record).is_replayed:
        return
    if plan.waits_for_flow_expiry:
        began_s = (run.record.confirmation_rounds()[0].path / "manifest.json").stat().st_mtime
        seconds = round(began_s + FLOW_LIFETIME_S + _MIN_APART_S - time.time())
        if seconds > 0:
            run.note(t("progress.waiting_for_flow_expiry", seconds=seconds))
            time.sleep(seconds)
    time.sleep(max(0, collected_at + _MIN_APART_S - time.monotonic()))
