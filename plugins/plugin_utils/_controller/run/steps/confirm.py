# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate the checks, and collect again where a finding needs confirmation (docs/internals/confirmation.md)."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Iterator

from msgspec import structs

from ...fleet.agent.processing import FLOW_LIFETIME_S, WATCH_LIMIT_S
from ...record.numbers import number_secrets
from ...record.record import LOOKS, Record
from ...schema import FileError
from ...texts import plain, t
from .. import evaluation, lookup, nsdb_part, pipeline, intent_verification, readers
from ..confirmation.rounds import Questions
from ..errors import one_line
from ..host_facts import topology_of
from ..jobs import Round, Step, WatchAgent
from ..rules import Rules, roles_of
from ..state import RunState
from .collect import first_round, known_params, reading_jobs

# A real agent took up to 2.2 s to activate a port. Two looks within that time would confirm that it is inactive.
_LEAST_APART_S = 3


def start_verifying_intents(run: RunState) -> None:
    """Verify the intents of a large cloud in a second process, while the run goes on."""
    record = run.record
    if record.run.plan or not intent_verification.is_large_run(record, topology_of(record)):
        return
    checks = Rules.of(record).checks_of(*roles_of(record))
    if any(check.definition.not_in_trace for check in checks) and not intent_verification.is_verified(record):
        run.verification = intent_verification.Verification(record)


def check_and_confirm(run: RunState) -> Iterator[Step]:
    """Evaluate all checks, take the confirmation passes that their findings need, and keep the final findings in the record."""
    record = run.record
    if record.run.plan:  # merge confirms for all slices
        return
    available = set(run.invocation.available).intersection(record.hosts())
    can_collect = not readers.Progress.of(record).is_final
    collected_at = time.monotonic()
    number_secrets(record)  # it rewrites evidence, which would outdate the findings
    try:
        for questions in evaluation.evaluate(record, available if can_collect else None, run.say, run.verification):
            _announce(questions, run.note)
            _pause(run, questions, collected_at)
            yield from _confirmation_pass(run, questions, available)
            collected_at = time.monotonic()
    except FileError as error:  # a full disk must not cost the diagnosis, which reports a wrong file itself
        run.note(f"there is no second look: {one_line(error)}")


def _confirmation_pass(run: RunState, questions: Questions, available: Collection[str]) -> Iterator[Step]:
    """Collect from the hosts in question. The topology comes last, so that their output lies between two snapshots."""
    record = run.record
    part = questions.part if nsdb_part.can_search(questions.part) else []
    attempts = readers.attempts_again(record, available, reads_part=bool(part)) if questions.reads_topology else []
    hosts = {host: record.planned(host) for host in (*questions.hosts, *(attempt["host"] for attempt in attempts))}
    number = len(record.looks()) + 1
    look = Record.create(record.path / LOOKS / str(number), {"hosts": hosts, "lookup": structs.replace(record.run.lookup, states={})})
    ensemble = structs.replace(readers.Progress.of(record).ensemble, failure="")
    readers.Progress(wants_neutron=readers.wants_neutron(record), part=part, ensemble=ensemble).save(look)
    lookup.ask_for_states(look, questions.servers, run.invocation.cloud, run.note)
    params = pipeline.plan(record).params if record.run.slices else {}

    title = f"Confirm, pass {number}"
    jobs = first_round(run, questions.hosts, questions.addresses)
    if 2 in questions.rounds:
        yield Step(title, jobs, confirmation=number)
        answering = {host: known_params(params.get(host, {})) for host in questions.hosts if look.host(host).rounds}
        jobs = {host: WatchAgent(own) if host in questions.watched else Round(2, own) for host, own in answering.items()}
    yield Step(title, jobs, then=reading_jobs(attempts), confirmation=number)
    number_secrets(look)


def _announce(questions: Questions, note: Callable[[str], None]) -> None:
    if questions.reads_topology:
        note(t("progress.looking", n=questions.suspicions - len(questions.watched), hosts=plain.hosts(questions.hosts)))
    if questions.watched:
        note(t("progress.watching_agents", hosts=plain.hosts(questions.watched), seconds=WATCH_LIMIT_S))


def _pause(run: RunState, questions: Questions, collected_at: float) -> None:
    """Give ports the time to become active, and flows from before the first pass the time to expire. A replay does not change."""
    if readers.Progress.of(run.record).is_replayed:
        return
    if questions.outwaits_flows:
        began_s = (run.record.looks()[0].path / "manifest.json").stat().st_mtime
        seconds = round(began_s + FLOW_LIFETIME_S + _LEAST_APART_S - time.time())
        if seconds > 0:
            run.note(t("progress.outwaiting", seconds=seconds))
            time.sleep(seconds)
    time.sleep(max(0, collected_at + _LEAST_APART_S - time.monotonic()))
