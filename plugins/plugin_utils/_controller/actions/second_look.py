# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Prepare the next look of a run. roles/_common/tasks/look.yml takes it."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Collection
from typing import Any

from msgspec import structs

from ..fleet.agent.processing import FLOW_LIFETIME_S, WATCH_LIMIT_S
from ..record.names import safe_name
from ..record.numbers import number_secrets
from ..record.record import LOOKS, Record
from ..run import pipeline, stages
from ..run.confirmation.review import Questions
from ..texts import plain, t
from . import lookup, readers
from .current_run import private_file
from .focus import Focus

# A real agent took up to 2.2 s to activate a port. Two looks within that time would confirm that it is inactive.
_LEAST_APART_S = 3


def prepare(record: Record, available: Collection[str], note: Callable[[str], None], say: Callable[[str], None]) -> dict[str, Any]:
    """The look's "number", "hosts", "play_hosts", "rounds" and "readers"; {} if the run needs no further one. Raises FileError."""
    if record.run.plan:  # merge looks for all slices
        return {}
    progress = readers.Progress.of(record)
    available = _hosts_of_run(record, available)
    earliest = time.monotonic() + _LEAST_APART_S
    looks = record.looks()
    number_secrets(looks[-1] if looks else record)  # it rewrites evidence, which would outdate the findings
    questions = stages.plan_look(record, None if progress.is_final else available, private_file("review"), say)
    if questions is None:
        return {}
    _announce(questions, note)
    if questions.outwaits_flows:
        _outwait_flows(record, note)

    attempts = readers.attempts_again(record, available) if questions.reads_topology else []
    hosts = {host: record.planned(host) for host in (*questions.hosts, *(attempt["host"] for attempt in attempts))}
    number = len(looks) + 1
    look = Record.create(record.path / LOOKS / str(number), {"hosts": hosts, "lookup": structs.replace(record.run.lookup, states={})})
    readers.Progress(wants_neutron=readers.wants_neutron(record), ensemble=structs.replace(progress.ensemble, failure="")).save(look)
    Focus(questions.addresses, questions.watched).save(look)
    if record.run.slices:
        params = pipeline.plan(record).params
        for host in questions.hosts:
            look.write_json(f"plan/params/{safe_name(host)}.json", {name: value for name, value in params.get(host, {}).items() if value})

    if not progress.is_replayed:
        time.sleep(max(0, earliest - time.monotonic()))
    lookup.ask_for_states(look, questions.servers, note)
    # Ansible forks for each host of the play and each task, even to skip it. Any other host is asked by delegation.
    play_hosts = sorted(set(questions.suspected_hosts).intersection(available)) or sorted(available)[:1]
    return {"number": number, "hosts": questions.hosts, "play_hosts": play_hosts, "rounds": questions.rounds, "readers": attempts}


def _announce(questions: Questions, note: Callable[[str], None]) -> None:
    if questions.reads_topology:
        note(t("progress.looking", n=questions.suspicions - len(questions.watched), hosts=plain.hosts(questions.hosts)))
    if questions.watched:
        note(t("progress.watching_agents", hosts=plain.hosts(questions.watched), seconds=WATCH_LIMIT_S))


def _hosts_of_run(record: Record, play_hosts: Collection[str]) -> set[str]:
    """The hosts of the play that prepares the first look. The play of the looks has only some of them."""
    file = private_file("hosts.json")
    if not record.looks():
        file.write_text(json.dumps(list(play_hosts)), encoding="utf-8")
    return set(json.loads(file.read_text(encoding="utf-8")))


def _outwait_flows(record: Record, note: Callable[[str], None]) -> None:
    """Wait until all flows that were installed before the first look have expired."""
    began_s = (record.looks()[0].path / "manifest.json").stat().st_mtime
    seconds = round(began_s + FLOW_LIFETIME_S + _LEAST_APART_S - time.time())
    if seconds > 0 and not readers.Progress.of(record).is_replayed:
        note(t("progress.outwaiting", seconds=seconds))
        time.sleep(seconds)
