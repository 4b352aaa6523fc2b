# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Update the incidents with a run's results, list those of a period, and close one by hand."""

from __future__ import annotations

import contextlib
import os
from datetime import UTC, datetime
from pathlib import Path

from msgspec.structs import replace

from ...analysis.incidents import period
from ...analysis.incidents.history import cloud_of
from ...analysis.incidents.matching import RunResults, is_overtaken, updated
from ...analysis.incidents.period import History
from ...diagnosis.commands import close_incident
from ...record import incidents
from ...record.diagnosis import Diagnosis
from ...record.incidents import Damage, Incident, IncidentLog
from ...run import errors
from ...run import options as run_options
from ...run.delivery import textfile
from ...run.errors import UserError
from ...run.incident_store import Contents, IncidentStore, set_aside
from ...run.record_dir import short_path
from ...run.state import RunState
from ...schema import did_you_mean
from ...texts import sentence
from ...texts.plain import plain
from . import screen


def update(run: RunState, diagnosis: Diagnosis) -> IncidentLog | None:
    """Open, continue and end incidents with the results of a live run, and return them; None if the run has none or that fails.

    A failure is printed, and changes neither the verdict nor the exit code. The published metrics then become overdue.
    """
    if run.incidents is None or run.invocation.is_check_mode:
        return None
    try:
        with run.incidents.locked():
            return _update(run, run.incidents, diagnosis)
    except Exception as error:
        run.note(f"the incidents and their alerts were not updated: {errors.reason_of(error)}")
        return None


def _update(run: RunState, store: IncidentStore, diagnosis: Diagnosis) -> IncidentLog:
    analysis, record = run.analysis, run.record
    contents = store.load()
    log = _with_losses(contents.log_of(cloud_of(record, analysis.findings.overview)), contents, store)
    started = datetime.fromisoformat(record.run.started or "")
    finished = datetime.fromisoformat(record.run.finished) if record.run.finished else _now()
    if log.damage and log.damage.time >= finished:
        run.note(log.damage.text)

    results = RunResults(
        diagnosis=diagnosis,
        started=started,
        finished=finished,
        record=str(record.path),
        hosts=set(record.hosts()),
        has_watched=bool(record.run.watch_s),
        baseline=analysis.baseline.incidents,
        follow_ups=analysis.follow_ups,
    )
    # A watch and a connectivity test see faults that a later run without them cannot.
    if is_overtaken(log, started, _now()) and not (record.run.watch_s or record.run.connectivity):
        run.note("a run that began later has already ended, so this one opens and ends no incident")
    else:
        log = _with_kept_records(updated(log, results), results)
    publishes = store.textfile_dir is not None and not contents.publishes_other_cloud(log)
    log = replace(
        log,
        published=_now() if publishes else log.published,
        fallback_dir="" if record.path.parent == store.record_dir else str(record.path.parent),
    )
    try:
        store.save(log)
    except OSError as error:  # the published copy may still take them
        run.note(f"the incidents could not be saved in {short_path(store.record_dir)}: {error.strerror}")
    with contextlib.suppress(OSError):
        incidents.write(record.files, log.file_name, log)
    return log


def _with_kept_records(log: IncidentLog, results: RunResults) -> IncidentLog:
    """Give this run's record to each incident that it has found, if the first one is gone, as it soon is from a fallback directory."""

    def with_record(incident: Incident) -> Incident:
        needs_record = incident.last_seen == results.finished and not os.path.lexists(incident.first_record)
        return replace(incident, first_record=results.record) if needs_record else incident

    return replace(log, incidents=list(map(with_record, log.incidents)))


def _with_losses(log: IncidentLog, contents: Contents, store: IncidentStore) -> IncidentLog:
    """Mark a log as damaged if there are signs of incidents of which no copy is left."""
    is_new = all(known.id != log.id for known in contents.logs)
    if is_new and contents.unreadable:
        for file in contents.unreadable:
            set_aside(file)
        text = (
            f"{short_path(contents.unreadable[0])} was damaged or unreadable, and there is no copy. "
            "Earlier incidents are lost, and their alerts end without a fix"
        )
        return replace(log, damage=Damage(_now(), text))
    if store.textfile_dir is None or contents.publishes_other_cloud(log):
        return log
    if lost := textfile.published_incidents(store.textfile_dir).difference(incident.id for incident in log.incidents):
        text = sentence(
            t"the file of incidents in {short_path(store.record_dir)} lacks {len(lost):published incident}, and there is no copy. "
            t"Their alerts end without a fix"
        )
        return replace(log, damage=Damage(_now(), text))
    return log


def close(run: RunState) -> None:
    """End the open incidents that midonet_close names. Raises UserError if one is not open, or if the file cannot be written."""
    wanted = run.options.close
    if not wanted:
        return
    store = _store(run)
    with store.locked():
        logs = store.load().logs
        open_ids = [incident.id for log in logs for incident in log.open_incidents]
        for incident_id in wanted:
            if incident_id not in open_ids:
                text = f"midonet_close: there is no open incident {plain(incident_id)}"
                raise UserError(text + did_you_mean(incident_id, open_ids, lists_known=False))
        run.outcome.changed = True
        if run.invocation.is_check_mode:
            run.note(sentence(t"without --check, this closes {len(wanted):incident}"))
            return
        for log in logs:
            _close_in(log, wanted, store)
    run.note(
        sentence(
            t"closed {len(wanted):incident}. Alerts follow with the timer's next run, "
            t"which opens a new incident if it finds the cause again"
        )
    )


def _close_in(log: IncidentLog, wanted: list[str], store: IncidentStore) -> None:
    ended = [incident.end("closed", _now()) if incident.id in wanted else incident for incident in log.incidents]
    if ended == log.incidents:
        return
    try:
        store.save(replace(log, incidents=ended))
    except OSError as error:
        raise UserError(f"the incidents could not be saved in {short_path(store.record_dir)}: {error.strerror}") from error


def show(run: RunState) -> None:
    """Print the incidents of each cloud and the periods without runs. Raises UserError if no run has left any that can be read."""
    store, invocation = _store(run), run.invocation
    contents = store.load()
    damaged = [
        f"{short_path(file)} is damaged or unreadable, and there is no copy, so its incidents are not shown" for file in contents.unreadable
    ]
    if not contents.logs:
        raise UserError(
            damaged[0]
            if damaged
            else (
                f"no live run has left a file of incidents in {short_path(store.record_dir)}: "
                "run troubleshoot first, or set midonet_record_dir"
            )
        )
    for line in damaged:
        run.note(line)

    end = _now()
    histories = [History(log, _start(run, end), end) for log in contents.logs]
    first_records = {incident.first_record for history in histories for incident in history.incidents}
    kept_records = {path: short_path(Path(path)) for path in first_records if os.path.lexists(path)}
    command = close_incident(run.options.record_dir)
    screens = (screen.screen(history, kept_records, command, invocation.width, invocation.is_coloured) for history in histories)
    run.say("\n".join(screens))

    outcome = run.outcome
    clouds = [screen.entry(history, set(kept_records)) for history in histories]
    outcome.result = {"since": _start(run, end).isoformat(), "clouds": clouds, "unreadable": list(map(str, contents.unreadable))}
    outcome.summary = outcome.message = _summary(histories)
    outcome.fails = False


def _summary(histories: list[History]) -> str:
    """Count the incidents and the gaps in one line."""
    shown = [incident for history in histories for incident in history.incidents]
    open_count = sum(not incident.ended for incident in shown)
    counts = sentence(
        t"{len(shown):incident}, {open_count} still open", t"{len(shown):incident}, none still open", t"no incident was recorded"
    )
    gaps = sum(len(history.gaps) for history in histories)
    return sentence(t"{counts}; {gaps:period} with missing or incomplete runs", t"{counts}")


def _start(run: RunState, end: datetime) -> datetime:
    """Return the start of the period that midonet_since asks for."""
    since = run.options.since
    if since is None:
        return end - period.DEFAULT_PERIOD
    start_s = since.since_s or max(0, end.timestamp() - since.ago_s)
    return datetime.fromtimestamp(round(start_s), UTC)


def _store(run: RunState) -> IncidentStore:
    return IncidentStore(run_options.record_dir(run.options.record_dir))


def _now() -> datetime:
    return datetime.now(UTC).replace(microsecond=0)
