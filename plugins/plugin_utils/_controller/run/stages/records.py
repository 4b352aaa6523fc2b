# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Create, open, merge and close the record of a run."""

from __future__ import annotations

import contextlib
import fnmatch
import os
from collections.abc import Collection
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from msgspec import structs

from ... import COLLECTION, NAME
from ...analysis import layers
from ...analysis.check_config import unneeded_commands
from ...analysis.scope import collection_time
from ...checks import default_thresholds, override_thresholds
from ...diagnosis.commands import analyse as analyse_command
from ...record import archive
from ...record import merge as merging
from ...record.manifest import Criteria, Tool
from ...record.names import records_in
from ...record.original_reports import keep_original_reports, original_name
from ...record.playbooks import DRY_RUN, playbook_named
from ...record.record import Record, RecordError
from ...schema import did_you_mean
from ...texts import count, plain, sentence
from ...topology import progress
from ...yaml_file import read_yaml
from .. import loaders, nova_lookup, retention, selection
from .. import options as run_options
from ..anonymised_copy import anonymise
from ..delivery import textfile, unfinished
from ..errors import UserError
from ..incident_store import IncidentStore
from ..record_dir import (
    LATEST,
    UNPACKED,
    fallback_dirs,
    has_free_space,
    is_in_memory,
    last_healthy,
    latest_record,
    link_latest,
    new_fallback_dir,
    newest_record,
    reserve_record_path,
    short_path,
)
from ..scripts import raise_if_collector_is_broken, write_scripts
from ..state import Hosts, Invocation, RunState, SliceJob

# Servers take longest, and an interrupted run needs them most.
_SERVERS_FIRST = ("api", "zookeeper", "cassandra", "gateway", "compute")
_FOR_EVER_S = 1e9
_LARGE_RECORD_HOSTS = 200  # print a progress message above this size

_FILES_OF_CRITERIA = ("midonet_expectations", "midonet_waivers", "midonet_check_paths")


def create(run: RunState) -> None:
    """Create the run's record with the scripts that the hosts will run, and order the hosts for collection.

    A dry run only prints the list of scripts.
    """
    invocation, options = run.invocation, run.options
    if invocation.playbook.vm_options:
        names = plain.plain(", ".join(options.question(invocation.playbook)))
        progress.announce(f"looking up {names}")
    selection.validate(invocation, invocation.criteria, _groups_of(invocation.hosts), invocation.tests_connectivity)
    textfile.validate(invocation)
    commands = loaders.commands_of_run(options)
    if not commands:
        raise UserError("this run would check nothing: midonet_skip_evidence excludes every command")
    _make_room(run)
    manifest = _manifest(invocation, run.slice_job)
    record = Record.create(new_record_path(run, len(manifest["hosts"])), manifest)
    run.skipped_commands = unneeded_commands(record) if invocation.playbook.diagnoses else ()
    commands = [command for command in commands if command.id not in run.skipped_commands]
    script_lines = write_scripts(record, commands, record.run.hosts.values(), options.host_deadline)
    open_new(run, record)
    if options.dry_run:
        text = "Nothing was run. Each host reads its script from standard input, with its own values filled in."
        run.say("\n".join([*script_lines, text]))
        run.outcome.fails = False
        return
    if invocation.playbook.collects_from_fleet:
        run.hosts = list(dict.fromkeys(host for group in _SERVERS_FIRST for host in record.hosts_in(group)))
    _find_maintenance(run)


def _groups_of(hosts: Hosts) -> set[str]:
    """Return the groups that have one of these hosts."""
    return {group for host in hosts.values() for group in host.groups}


def open_new(run: RunState, record: Record) -> None:
    """Make a new record the run's own, and prepare for an early end.

    If the run is to write a JUnit report, "latest" leads to a failing one from now on, because a killed run cannot move the link.
    """
    run.held_records.enter_context(retention.hold(record.path))
    run.incidents = _incident_store(run, record)
    run.open(record)
    outcome = run.outcome
    if record.run.playbook.becomes_latest or record.run.playbook.is_role:
        outcome.analyse_command = analyse_command(short_path(record.path))
    if not outcome.latest_in:
        return
    unfinished.write_placeholder(outcome)
    if not run.invocation.replays_latest:
        link_latest(Path(outcome.latest_in), record.path)


def _incident_store(run: RunState, record: Record) -> IncidentStore | None:
    """Return the incidents that a run follows up, or None unless it collects from the live cloud as a whole."""
    invocation = run.invocation
    is_live = not (record.run.replayed or run.options.is_offline(invocation.playbook))
    if not (is_live and record.run.playbook.collects and record.run.plan is None):
        return None
    textfile_dir = textfile.directory_of(invocation)
    return IncidentStore(run_options.record_dir(run.options.record_dir), Path(textfile_dir) if textfile_dir else None)


def _manifest(invocation: Invocation, slice_job: SliceJob | None) -> dict[str, Any]:
    """Return the initial content of manifest.json for a new record. A job of a sliced run lists only its own hosts."""
    options, criteria = invocation.options, invocation.criteria
    playbook = DRY_RUN if options.dry_run else invocation.playbook
    unneeded = _unneeded_hosts(invocation)
    hosts = {name: host for name, host in invocation.hosts.items() if name not in unneeded}
    plan = None
    if slice_job:
        hosts, plan = slice_job.hosts, slice_job.plan
        playbook = playbook_named("gather")  # the split job also just collects from its hosts, as gather does
    if options.wait and "wait" in playbook.options:  # waiting collects from hosts at different times, so do not warn about that
        criteria = structs.replace(criteria, limits={**criteria.limits, "report_evidence_apart_s": _FOR_EVER_S})
    return {
        **structs.asdict(criteria),
        "tool": Tool(NAME, version()),
        "kind": playbook.name,
        "started": now(),
        "finished": None,
        "given": invocation.given,
        "replayed": invocation.is_replay,
        "question": options.question_variables(playbook),
        "options": {**structs.asdict(criteria.options), "host_deadline": options.host_deadline},
        "last_healthy": last_healthy(run_options.record_dir(options.record_dir)),
        "hosts": hosts,
        **hosts_left_out(invocation, invocation.hosts.keys() - unneeded),
        "plan": plan,
        "connectivity": invocation.tests_connectivity and not invocation.is_check_mode,
        "turns": invocation.fork_batches(len(hosts)),
        "watch_s": _watch_seconds_per_host(invocation),
    }


def _unneeded_hosts(invocation: Invocation) -> set[str]:
    """Return the compute hosts that a plain diagnosis of only the servers' layers leaves out."""
    playbook, criteria = invocation.playbook, invocation.criteria
    is_plain = playbook.collects and playbook.diagnoses and not (criteria.checks or invocation.tests_connectivity or invocation.is_replay)
    if not is_plain or _watch_seconds_per_host(invocation) or not criteria.roles:
        return set()
    return layers.compute_hosts_to_leave_out(criteria.roles, {name: host.groups for name, host in invocation.hosts.items()})


def hosts_left_out(invocation: Invocation, collected: Collection[str]) -> dict[str, Any]:
    """Return what the manifest says about the inventory's hosts that a run does not collect from."""
    return {
        "left_out": len(invocation.left_out(collected)),
        "groups_left_out": [group for group in layers.GROUPS if invocation.left_out(collected, [group])],
        "is_sample": len(collected) < len(invocation.hosts),
    }


def _find_maintenance(run: RunState) -> None:
    """Print a note for each midonet_maintenance pattern that matches no host, and query Nova for disabled hosts in a live run.

    An unmatched pattern is not an error, because a slice has only part of the inventory.
    """
    inventory_hosts = run.invocation.members.get("all", ())
    for pattern in run.record.run.maintenance:
        if not fnmatch.filter(inventory_hosts, pattern):
            text = f"midonet_maintenance: no host of the inventory matches {pattern}"
            run.note(text + did_you_mean(pattern, inventory_hosts, lists_known=False))
    if run.record.run.playbook.collects_from_fleet and not run.invocation.is_replay:
        nova_lookup.fetch_maintenance_state(run.analysis, run.invocation.cloud, run.note)
        nova_lookup.fetch_vms_of_expectations(run.analysis, run.invocation.cloud, run.note)


def open_unchanged(run: RunState) -> None:
    """Open an existing record, and keep the thresholds, waivers and other criteria of its last analysis."""
    if not run.options.record:
        raise UserError("no record specified: set report_record to a path, or to latest")
    record = open_requested(run, run.options.record)
    with contextlib.suppress(RecordError):  # a read-only record keeps its reports anyway
        _keep_reports(run, record)
    run.open(record)


def _keep_reports(run: RunState, record: Record) -> None:
    if keep_original_reports(record):
        run.note(f"the original reports are kept as {original_name('*')}")


def reopen(run: RunState) -> None:
    """Open midonet_record or the latest record for a new analysis, and save the thresholds, waivers and other settings to use in it.

    The run works on a copy if the user asked for an anonymised record, or if the original's disk is read-only or full.
    """
    record = open_requested(run, run.options.record)
    if len(record.hosts()) > _LARGE_RECORD_HOSTS:
        progress.announce(sentence(t"analysing {len(record.hosts()):host}"))
    settings = criteria_for(run, record)
    writable_directory = _usable_directory(run, record.path, len(record.hosts()))  # the record's own, or else a temporary one
    can_write_in_place = writable_directory == record.path
    if run.options.anonymise:
        parent_of_copy = record.path.parent if can_write_in_place else writable_directory
        run.open(anonymise(run, record, settings, parent_of_copy))
        return
    if not can_write_in_place:
        record = merging.copied(record, reserve_record_path(writable_directory))
    elif record.run.is_interrupted and record.path in records_in(record.path.parent)[-1:]:
        run.latest_in = record.path.parent  # after Ctrl-C, this analysis is the end of the run
    _keep_reports(run, record)
    _save_analysis_settings(run, record, settings)
    run.open(Record.open(record.path))  # a fresh Record forgets any errors in the settings that were just replaced


def judged_by(run: RunState, settings: Criteria) -> dict[str, Any]:
    """Return what a manifest stores of an analysis: its settings, and under "given" the options with which a live run has the same."""
    repeated = {*_FILES_OF_CRITERIA, *settings.limits}
    return structs.asdict(settings) | {"given": {name: value for name, value in run.invocation.given.items() if name in repeated}}


def _save_analysis_settings(run: RunState, record: Record, settings: Criteria) -> None:
    """Save the thresholds, waivers and other settings of an analysis under "judged_by" in the record's manifest.

    If the record is not in the default directory, its directory is saved too. Suggested commands pass it on as midonet_record_dir, so that
    the run which verifies a fix finds this record.
    """
    stored_settings = judged_by(run, settings)
    default_directory = run_options.record_dir(configured="")
    directory = record.path.parent
    if directory.name == UNPACKED:
        directory = directory.parent
    if directory.resolve() != default_directory.resolve():
        stored_settings["record_dir"] = short_path(directory)
    record.update_manifest({"judged_by": stored_settings})


def close(run: RunState) -> None:
    """Mark the run as finished in the manifest. Raises RuntimeError if the collector script itself is broken."""
    raise_if_collector_is_broken(run.record)
    with contextlib.suppress(RecordError):
        run.record.update_manifest({"finished": now()})


def update_latest(run: RunState) -> None:
    """Point the link "latest" at the run's own record, even after an error, unless a later run has taken it."""
    if not run.latest_in or not run.outcome.record or not run.record.run.becomes_latest:
        return
    link_latest(run.latest_in, run.record.path)
    link = run.latest_in / LATEST
    if os.path.lexists(link) and not link.is_symlink():
        run.note(f"{short_path(link)} is not a link, so it was left alone and does not lead to this run")


def criteria_for(run: RunState, record: Record, note_prefix: str = "") -> Criteria:
    """Return the thresholds, waivers and other criteria for analysing an existing record, and print a note if the record's differ.

    A record's waivers could hide findings, so its criteria only apply with midonet_rules=record. The user's settings for this run still
    override them, and the options for the exit code are never taken from a record. Unless the user selects layers, a record that was
    collected for only some layers is analysed for those.
    """
    criteria = structs.replace(run.invocation.criteria)  # a copy
    recorded = record.original_run
    differences = _describe_differences(recorded, criteria)
    note = f"not used: {differences} that came with the record; -e midonet_rules=record uses them"
    if run.options.rules == "record":
        note = f"used: {differences} that came with the record"
        defaults = {**recorded.limits, **criteria.limits, **default_thresholds()}  # the first two add those of custom checks
        criteria.limits = override_thresholds(defaults, {**recorded.limits, **run.invocation.thresholds})
        criteria.waivers = criteria.waivers or recorded.waivers
        criteria.expectations = criteria.expectations or recorded.expectations
        criteria.maintenance = criteria.maintenance or recorded.maintenance
        criteria.checks = criteria.checks or recorded.checks
        if "checks" in run.invocation.playbook.options and not criteria.options.checks:
            criteria.options = structs.replace(criteria.options, checks=recorded.options.checks)
    selects_all_layers = criteria.roles == list(layers.ROLES)  # the default
    if selects_all_layers and (run.options.rules == "record" or _has_only_its_layers(record)):
        criteria.roles = recorded.roles
        criteria.options = structs.replace(criteria.options, layers=recorded.options.layers)
    selection.validate(run.invocation, criteria, _groups_of(record.run.hosts), record.run.connectivity)
    if differences:
        run.note(note_prefix + note)
    return criteria


def _has_only_its_layers(record: Record) -> bool:
    """Return whether the record has output only for the layers that its run selected: every responding host skipped commands.

    The checks of the other layers would then lack evidence, and could mistake a symptom for a cause.
    """
    responsive = [host for host in map(record.host, record.hosts()) if host.rounds]
    return bool(responsive) and all(host.skipped for host in responsive)


def _describe_differences(recorded: Criteria, current: Criteria) -> str:
    """Count the record's settings that differ from the current ones, as in "2 waivers, 1 threshold"; return "" if none do."""
    differences = {
        "waiver": sum(waiver not in current.waivers for waiver in recorded.waivers),
        "expectation": sum(entry not in current.expectations for entry in recorded.expectations),
        "maintenance declaration": sum(pattern not in current.maintenance for pattern in recorded.maintenance),
        "check": sum(file not in current.checks for file in recorded.checks),
        "threshold": sum(current.limits.get(name, value) != value for name, value in recorded.limits.items()),
    }
    return ", ".join(count(number, noun) for noun, number in differences.items() if number)


def new_record_path(run: RunState, host_count: int) -> Path:
    """Reserve the directory for a new record of that many hosts, which becomes the latest when the run ends."""
    run.latest_in = run_options.record_dir(run.options.record_dir)
    return reserve_record_path(_usable_directory(run, run.latest_in, host_count))


def _make_room(run: RunState) -> None:
    """Prune before a run of the whole fleet, so that its record fits on a full disk. A replay may still need any record."""
    invocation, options = run.invocation, run.options
    is_diagnosis = invocation.playbook.collects and invocation.playbook.diagnoses and not options.dry_run
    if options.keep_records and is_diagnosis and not invocation.is_replay:
        retention.prune(run_options.record_dir(options.record_dir), options.keep_records - 1)


def _usable_directory(run: RunState, directory: Path, host_count: int) -> Path:
    """Return `directory`, or else a fallback if it is read-only or too full for a record of that many hosts.

    The fallback may be in memory, so it keeps only one record. If it has no space either, `directory` is returned anyway.
    """
    if has_free_space(directory, host_count):
        return directory
    record_dir = run_options.record_dir(run.options.record_dir)
    if not run.invocation.is_replay:  # it may be reading the last one
        retention.prune_fallback(record_dir)
    fallback = new_fallback_dir(record_dir, host_count)
    if fallback is None:
        return directory
    run.note(
        f"{directory} is full or read-only; the record is kept in {fallback} (in memory) until the next run needs that place"
        if is_in_memory(fallback)
        else f"{directory} is full or read-only; the record is kept in {fallback} until the next run needs that place"
    )
    return fallback


def release(run: RunState) -> None:
    """Let other runs delete or compress the records that this one has used. Of those in a fallback, only its own remains."""
    record_dir = run_options.record_dir(run.options.record_dir)
    if Path(run.outcome.record).parent in fallback_dirs(record_dir):
        retention.prune_fallback(record_dir)
    run.held_records.close()


def open_requested(run: RunState, name: str) -> Record:
    """Open the record that an option names, or the latest if `name` is empty, and print which it is and when it was collected.

    An archive is unpacked into the record directory, so that its reports outlive the run. Raises UserError or RecordError.
    """
    path = find_record(run, name)
    directory = run_options.record_dir(run.options.record_dir)
    if path.is_file():
        directory = _usable_directory(run, directory, host_count=0)
    record = archive.open_record(path, directory / UNPACKED)
    run.held_records.enter_context(retention.hold(record.path))
    run.note(describe_record(record), "record")
    wants_latest = Path(name or LATEST).name == LATEST
    newest = newest_record(record.path.parent) if wants_latest else None
    if newest and newest.path != record.path:
        run.note(f"a later run has its own record: {describe_record(newest)}")
    return record


def find_record(run: RunState, name: str) -> Path:
    """Return the path of a record that is given as a path, as a name in the record directory, or not at all."""
    directory = run_options.record_dir(run.options.record_dir)
    if not name:
        return latest_record(directory)
    for path in (Path(name), directory / name):
        if path.exists():
            return path
    if Path(name).name == LATEST:  # the file system may have no symbolic links
        return latest_record(directory if name == LATEST else Path(name).parent)
    return Path(name)


def describe_record(record: Record) -> str:
    """Return a record's path with the time of its collection and its age."""
    path = plain.plain(short_path(record.path))
    collected = collection_time(record.run, map(record.host, record.hosts()))
    try:
        age = datetime.now(UTC) - datetime.fromisoformat(collected or "")
    except ValueError, TypeError:
        return f"{path}, collected at an unknown time"
    minutes = max(0, int(age.total_seconds() // 60))
    hours = minutes // 60
    time = plain.moment(collected)
    return sentence(
        t"{path}, collected {time}, {hours // 24:day} ago",
        t"{path}, collected {time}, {hours:hour} ago",
        t"{path}, collected {time}, {minutes:minute} ago",
        t"{path}, collected {time}",
    )


def now() -> str:
    """Return the current UTC time in the manifest's format, such as "2026-11-22T03:00:00+00:00"."""
    return datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%S+00:00")


def version() -> str:
    """Return the collection's version from MANIFEST.json or galaxy.yml, or "" if neither can be read."""
    for name in ("MANIFEST.json", "galaxy.yml"):
        file = COLLECTION / name
        with contextlib.suppress(ValueError, KeyError, TypeError):
            data = read_yaml(file)
            if name == "MANIFEST.json":
                data = data["collection_info"]
            return str(data["version"])
    return ""


_DEFAULT_WATCH_S = 600
_MIN_WATCH_BATCH_S = 30


def _watch_seconds_per_host(invocation: Invocation) -> int:
    """Return how many seconds each host is watched, or 0 if the run includes no watch.

    With more hosts than forks, Ansible runs the hosts in batches, and the batches have to share the total time.

    Raises:
        UserError: There are so few forks that a batch would be too short to be useful.
    """
    total_s = _DEFAULT_WATCH_S if invocation.playbook.watches else 0
    if invocation.options.minutes and "minutes" in invocation.playbook.options:
        total_s = round(invocation.options.minutes * 60)
    if not total_s:
        return 0
    host_count = len(invocation.hosts)
    fork_batches = invocation.fork_batches(host_count)
    if fork_batches > 1 and total_s < fork_batches * _MIN_WATCH_BATCH_S:
        advice = "raise --forks or midonet_minutes, or use --limit"
        raise UserError(f"{total_s} s is too short to watch {host_count} hosts in {fork_batches} batches: {advice}")
    return total_s // fork_batches


def apply_retention(run: RunState) -> None:
    """Delete and compress old records if midonet_keep_records asks for it. This comes last, so that it delays no result."""
    keep = run.options.keep_records
    if not keep:
        return
    directory = run_options.record_dir(run.options.record_dir)
    retention.prune(directory, keep, run.record.path)
    retention.compress(directory, run.record.path)
