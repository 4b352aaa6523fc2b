# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Open, merge, plan and close the record of a run.

Opening a record validates all user input before any host is contacted.
"""

from __future__ import annotations

import contextlib
import json
import re
import secrets
import subprocess
import tempfile
import time
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime, timezone
from fnmatch import filter as fnfilter
from pathlib import Path
from typing import Any

import yaml
from msgspec import structs

from ....module_utils._host.collector.command import Command
from ....module_utils._host.collector.script import compile_script
from ....module_utils._host.collector.stream import NOT_RUN, decode
from ....module_utils._host.underlay.watch import COMMAND as WATCH_COMMAND
from .. import COLLECTION
from ..diagnosis.types import Diagnosis
from ..record import merge
from ..record.commands import select
from ..record.files import Directory
from ..record.manifest import Criteria, PlannedHost, Tool, Wait
from ..record.names import records_in, safe_name
from ..record.playbooks import DRY_RUN, RESTRICTED_OPTIONS, TOOL_OPTIONS, Playbook, playbook_named
from ..record.record import Record, RecordError
from ..record.untrusted import as_dict
from ..run import pipeline
from ..run.host_facts import facts_of
from ..run.rules import collection_edges
from ..schema import FileError, did_you_mean
from ..texts import count, plain, t
from . import common, current_run, display, dry_run, lookup, readers, second_look, slices, waiting, watch
from . import options as public
from .base import FleetAction
from .errors import NAME, UserError, one_line
from .handover import Handover
from .inventory import Hosts
from .options import Options
from .record_dir import free_path, has_room, last_healthy, prune, unused_path
from .settings import Settings, command_line_options, is_in_worker

# In the parent process, so that no worker repeats it. Errors surface when the record is opened.
with contextlib.suppress(FileError):
    collection_edges()

_FOR_EVER_S = 1e9
_MAX_FLOWS = 200_000  # that a host is asked to print for a trace
_SLOW_HOSTS = 200  # print a progress message above this size
_MAX_NOTES = 5  # lines to print about a merge


class ActionModule(FleetAction):
    """One method for each state of the module."""

    is_skipped_in_dry_run = True

    @common.as_user_error()
    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        state = arguments.get("state", "open")
        states = {
            "open": self._open,
            "reopen": self._reopen,
            "merge": self._merge,
            "readers": self._readers,
            "plan": self._plan,
            "wait": self._wait,
            "look": self._look,
            "close": self._close,
            "fetch": self._fetch,
            "store": self._store,
        }
        if state not in states:
            raise UserError(f"record: state={state} is not one of {', '.join(states)}{did_you_mean(str(state), states, lists_known=False)}")
        return states[state](arguments, task_vars)

    def act_in_dry_run(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Write the scripts if the playbook supports a dry run, and skip its later steps."""
        state = arguments.get("state", "open")
        if state in ("readers", "plan", "look", "close"):
            return super().act_in_dry_run(arguments, task_vars)
        if state != "open" or "dry_run" not in playbook_named(str(arguments.get("kind"))).options:
            raise UserError(dry_run.UNSUPPORTED)
        if not public.read_one(dry_run.OPTION, task_vars, self.template):
            raise UserError(dry_run.PARTIAL)
        return self.act(arguments, task_vars)

    def _open(self, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Validate options, inventory, commands and checks, then create the record."""
        play_size = len(common.play_hosts(task_vars))
        if play_size > _SLOW_HOSTS:
            self.say(t("progress.inventory", n=play_size))
        playbook = playbook_named(str(arguments.get("kind", "troubleshoot")))
        settings = Settings(self, task_vars)
        options = settings.options
        slices.validate_options(playbook, options, settings.extra_vars)
        hosts = _hosts_to_ask(playbook, settings, task_vars, arguments)
        manifest: dict[str, Any] = {"left_out": len(settings.inventory.left_out(hosts))}
        if options.handover:
            hosts, manifest["plan"] = slices.share_of(playbook, hosts)
            playbook = playbook_named("gather")  # from here on, split only gathers its share
        commands = common.commands_of_run(options)
        criteria = settings.criteria()
        criteria.roles = list(arguments.get("roles") or criteria.roles)
        if playbook.is_role:
            public.validate_fail_on(task_vars, self.template, criteria.roles)
        settings.refuse_unused(playbook, RESTRICTED_OPTIONS)
        if "repair" in playbook.options and not (options.repair and options.object):
            raise UserError("repair needs midonet_repair and midonet_object: copy the command from the fix of a diagnosis")
        if playbook.question:
            self.say(t("progress.looking_up", names=plain.plain(", ".join(options.question(playbook)))))
        if total_s := watch.total_seconds(playbook, options.minutes):
            manifest["watch_s"] = watch.seconds_per_host(total_s, len(hosts), task_vars)
        if options.wait and "wait" in playbook.options:
            manifest["wait"] = Wait(since_s=time.time(), limit_s=options.wait)
            criteria.limits["report_evidence_apart_s"] = _FOR_EVER_S  # hosts are asked at different times on purpose
        is_tested = _wants_connectivity(playbook, settings, criteria)

        manifest |= {
            **structs.asdict(criteria),
            **self._how_started(settings, is_tested),
            "tool": Tool(NAME, version()),
            "kind": DRY_RUN.name if options.dry_run else playbook.name,
            "started": _now(),
            "finished": None,
            "options": {"layers": options.layers, "host_deadline": options.host_deadline},
            "last_healthy": last_healthy(public.record_dir(options.record_dir)),
            "hosts": hosts,
            "turns": watch.turns(len(hosts), task_vars),
        }
        record = Record.create(self._new_path(options, len(hosts)), manifest)
        script_lines = write_scripts(record, commands, hosts.values(), options.host_deadline)
        if options.dry_run:
            current_run.begin(record.path, DRY_RUN)
            self.say("\n".join([*script_lines, t("progress.planned")]))
            return _result(record)
        return self._begin(record, playbook, settings, is_tested, task_vars)

    def _begin(
        self, record: Record, playbook: Playbook, settings: Settings, is_tested: bool, task_vars: Mapping[str, Any]
    ) -> dict[str, Any]:
        """Make a new record the current run. Returns the task's result, whose fact names the hosts of the next plays."""
        current_run.begin(record.path, playbook)
        self._find_maintenance(record, task_vars)
        run = record.run
        options = settings.options
        hosts = list(run.hosts)
        facts: dict[str, Any] = {"record": str(record.path)}
        result = {**facts, "hosts": len(hosts), "kind": playbook.name, "deadline": options.host_deadline, "watch_s": run.watch_s}
        if playbook.is_role:
            return {**result, "others": sorted(set(hosts) - settings.inventory.batch)}

        if run.plan:
            facts["hosts"] = hosts
        elif not playbook.diagnoses:
            facts["hosts"] = list(options.group_names.values())
        if is_tested:
            facts["tested"] = hosts
        if run.watch_s:
            facts["watched"] = hosts
        if run.wait.limit_s:
            facts.update(awaited=hosts, attempts=waiting.ATTEMPTS + 1)
        if playbook.question:
            facts["searched"] = lookup.begin(record, options.question(playbook), _is_replay(task_vars), self.note)
        return {**result, "ansible_facts": {"midonet_run": facts}}

    def _find_maintenance(self, record: Record, task_vars: Mapping[str, Any]) -> None:
        """Ask Nova for disabled hosts. A maintenance pattern without a match only gets a note, as a slice has a partial inventory."""
        known = task_vars.get("groups", {}).get("all", ())
        for pattern in record.run.maintenance:
            if not fnfilter(known, pattern):
                self.note(t("service.no_host", pattern=pattern) + did_you_mean(pattern, known, lists_known=False))
        if record.run.playbook.asks_fleet and not _is_replay(task_vars):
            lookup.ask_for_maintenance(record, self.note)

    def _how_started(self, settings: Settings, is_tested: bool) -> dict[str, Any]:
        """Return the manifest entries from which the run can be repeated. is_tested: it has a connectivity test."""
        given = command_line_options(settings.extra_vars, self._task) | settings.given_limits()
        if not is_tested or self._task.check_mode:
            return {"given": given}
        return {"given": {**given, "midonet_connectivity": "true"}, "connectivity": True}

    def _reopen(self, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Open an existing record for analysis. Uses a copy if it is read-only or must be anonymised."""
        settings = Settings(self, task_vars)
        settings.refuse_unused(playbook_named("analyse"), TOOL_OPTIONS, ", and not on a record")
        settings.refuse_unused(playbook_named(str(arguments.get("kind"))), ["since"])
        record = record_named(settings.options)
        if len(record.hosts()) > _SLOW_HOSTS:
            self.say(t("progress.analysing", n=len(record.hosts())))
        criteria = settings.criteria_for(record)
        directory = self._with_room(record.path, len(record.hosts()))
        if settings.options.anonymise:
            parent = directory.parent if directory == record.path else directory
            return _result(self._anonymise(record, criteria, parent))
        if directory != record.path:
            record = merge.copied(record, free_path(directory))
        judged_by = structs.asdict(criteria)
        if record.path.parent.resolve() != public.record_dir("").resolve():
            # The run after a fix must find this record beside its own.
            judged_by["record_dir"] = display.short_path(record.path.parent)
        record.update_manifest({"judged_by": judged_by})
        return _result(record)

    def _anonymise(self, record: Record, criteria: Criteria, directory: Path) -> Record:
        """Return an anonymised copy, to be analysed by these criteria. The aliases are saved next to it."""
        target = unused_path(directory, f"{record.path.name}-anonymised")
        copy, aliases = merge.anonymised(record, target)
        aliases_file = f"{target.name}.aliases.json"
        with contextlib.suppress(OSError):
            Directory(directory).write(aliases_file, data=json.dumps(aliases.given, indent=1, sort_keys=True).encode())
        self.note(f"{display.short_path(target)} contains none of your names or addresses", "record")
        self.note(f"{display.short_path(directory / aliases_file)} maps the aliases back: keep it private")
        # Host name patterns would not match the aliases.
        waivers = []
        for waiver in criteria.waivers or record.original_run.waivers:
            hosts = fnfilter(record.hosts(), waiver["host"]) if "host" in waiver else ["*"]
            waivers += [{**waiver, "host": host} for host in hosts]
        maintenance = [host for pattern in criteria.maintenance for host in fnfilter(record.hosts(), pattern)]
        criteria = structs.replace(criteria, waivers=waivers, maintenance=maintenance)
        copy.update_manifest({"judged_by": merge.rewrite_json(criteria, aliases.rewrite)})
        return copy

    def _new_path(self, options: Options, hosts: int) -> Path:
        """Reserve the directory for a new record of that many hosts."""
        return free_path(self._with_room(public.record_dir(options.record_dir), hosts))

    def _with_room(self, directory: Path, hosts: int) -> Path:
        """The directory, or a fallback if its disk is full or read-only."""
        if has_room(directory, hosts):
            return directory
        for parent in ("/dev/shm", tempfile.gettempdir()):
            if has_room(Path(parent), hosts):
                fallback = Path(tempfile.mkdtemp(prefix="midonet-", dir=parent))
                in_memory = " (in memory)" if "shm" in parent else ""
                self.note(f"{directory} is full or read-only; the record is kept in {fallback}{in_memory}")
                return fallback
        return directory

    def _merge(self, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Merge what was handed over, or records given as directories, tar archives or directories of records."""
        settings = Settings(self, task_vars)
        options = settings.options
        playbook = playbook_named("merge")
        slices.validate_options(playbook, options, settings.extra_vars)
        if options.handover and options.records:
            raise UserError("merge takes either midonet_records or midonet_handover")
        if options.handover:
            record, notes = slices.merge_fetched(self._new_path(options, 0), _now(), self.note)
            record.update_manifest(self._how_started(settings, is_tested=False))
            current_run.begin(record.path, playbook)
        else:
            with merge.opened(_expand_record_paths(arguments.get("records") or options.records)) as records:
                record, notes = merge.merge(records, self._new_path(options, 0))

        for note in notes[:_MAX_NOTES]:
            self.note(one_line(note))
        if len(notes) > _MAX_NOTES:
            self.note(f"… and {len(notes) - _MAX_NOTES} more")
        self.note(display.short_path(record.path), "record")
        record.update_manifest({"judged_by": settings.criteria_for(record)})
        return _result(record)

    def _fetch(self, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Fetch what earlier jobs have handed over."""
        playbook = playbook_named(str(arguments.get("kind")))
        settings = Settings(self, task_vars)
        slices.validate_options(playbook, settings.options, settings.extra_vars)
        Handover(self, settings.options.handover).fetch(re.compile(playbook.fetches))
        return {"record": ""}

    def _store(self, _arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Hand over the run's record."""
        record = common.open_record(current_run.current_run().record)
        place = public.read_one("midonet_handover", task_vars, self.template)
        for file in slices.files_to_store(record):
            Handover(self, place).store(file)
            self.note(f"{place}/{file.name}", "stored")
        return {"record": str(record.path)}

    def _readers(self, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Choose the hosts that try to read the topology."""
        record = common.open_record(arguments.get("record"))
        record_ansible_errors(record, task_vars)
        if current_run.current_run().playbook.question:  # the readers start from the UUIDs of servers
            lookup.finish(record, task_vars, self.note)
        attempts = []
        if not record.run.is_slice:
            attempts = readers.plan(record, set(common.play_hosts(task_vars)))
        result = {"record": str(record.path), "readers": attempts}
        if record.run.playbook.is_role:
            return result
        return {**result, "ansible_facts": {"midonet_readers": attempts}}

    def _plan(self, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Write each host's parameters for round 2, based on the answers from round 1."""
        record = common.open_record(arguments.get("record"))
        record_ansible_errors(record, task_vars)
        self._refuse_test_of_a_slice(record, task_vars)
        servers = slices.fetched_plan()[0] if record.run.is_slice else None
        plan = pipeline.plan(record, servers, self.say)
        if plan.watch:
            self._plan_watch(record, plan.watch)
        # A trace only watches, unless probes were asked for.
        only_watches = record.run.path is not None and not record.run.probe
        probes = {} if only_watches else plan.params
        hosts_with_params = 0
        for host in record.hosts():
            all_params = {**probes.get(host, {}), **flows_to_follow(record, host)}
            params = {name: value for name, value in all_params.items() if value not in ("", [], (), None)}
            with contextlib.suppress(RecordError):
                record.write_json(f"plan/params/{safe_name(host)}.json", params)
                hosts_with_params += bool(params)
        return {"record": str(record.path), "hosts": hosts_with_params}

    def _refuse_test_of_a_slice(self, record: Record, task_vars: Mapping[str, Any]) -> None:
        """Raise UserError for a connectivity test in a sliced job. AWX does not say that a job is one: it only cuts the inventory."""
        if not record.run.connectivity or record.run.playbook.is_role or not is_in_worker():
            return
        absent = pipeline.absent_agents(record)
        # Hosts that were not asked cannot be matched with NSDB's, whose names may differ, so they are only counted.
        excluded = Settings(self, task_vars).inventory.left_out(record.hosts(), ("compute", "gateway"))
        if len(absent) > len(excluded):
            why = "which is more than its limit excludes" if excluded else "as a slice does"
            raise UserError(f"this job lacks {plain.hosts(absent)}, {why}; {slices.NO_CONNECTIVITY}")

    def _plan_watch(self, record: Record, params: Mapping[str, Mapping[str, Any]]) -> None:
        """Keep the parameters of the watch, and say how long it will take."""
        seconds = record.run.watch_s
        hosts = len(record.hosts())
        record.write_json(watch.PLAN_FILE, {"seconds": seconds, "hosts": params})
        turns = record.run.turns
        self.note(t("watch.turns" if turns > 1 else "watch.plan", n=hosts, seconds=seconds, turns=turns), "watch")

    def _wait(self, arguments: Mapping[str, Any], _task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Diagnose the answers so far. Returns the hosts to ask again after a pause: none when all is healthy or the time is up."""
        record = common.open_record(arguments.get("record"))
        state = record.run.wait
        elapsed_s = round(time.time() - state.since_s)
        diagnosis = _diagnosis_so_far(record)
        hosts = waiting.hosts_to_ask(record, diagnosis)
        up_s = waiting.times_up(record, diagnosis, state.up_s, elapsed_s)
        record.update_manifest({"wait": structs.replace(state, up_s=up_s, attempts=state.attempts + 1)})

        left_s = state.limit_s - elapsed_s
        # Read the topology once more before ending as healthy: it may have broken during the wait.
        if not hosts and state.asked_without_topology:
            return self._ask_again(record, state.asked_without_topology, reads_topology=True)
        if not hosts or left_s <= 0:
            ending = "time_up" if hosts else diagnosis["verdict"]["outcome"]
            self.note(t(f"wait.{ending}", elapsed=elapsed_s, parts=waiting.summary(up_s)), "wait")
            return {"record": str(record.path), "ask": []}
        line = t("wait.line", elapsed=elapsed_s, limit=state.limit_s, hosts=plain.hosts(hosts), reason=waiting.reason(diagnosis))
        self.note(line, "wait")
        progress = readers.Progress.of(record)
        needs_reading = progress.source != "nsdb" or waiting.waits_for_topology(record, diagnosis)
        pause_s = waiting.pause_s(left_s, state.attempts, progress.reading_s if needs_reading else 0)
        time.sleep(pause_s)
        # The last attempt decides the verdict, so it must not compare new answers with an old topology.
        is_last = pause_s >= left_s
        return self._ask_again(record, hosts, reads_topology=needs_reading or is_last)

    @staticmethod
    def _ask_again(record: Record, hosts: list[str], reads_topology: bool) -> dict[str, Any]:
        state = structs.replace(record.run.wait, asked_without_topology=[] if reads_topology else hosts)
        record.update_manifest({"wait": state})
        attempts = readers.plan(record, set(record.hosts()), hosts) if reads_topology else []
        return {"record": str(record.path), "ask": hosts, "readers": attempts}

    def _look(self, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Evaluate what is known, and prepare a further look if something is only suspected."""
        record = common.open_record(arguments.get("record"))
        record_ansible_errors(record, task_vars)
        available = set(common.play_hosts(task_vars)).intersection(record.hosts())
        try:
            look = second_look.prepare(record, available, self.note, self.say)
        except FileError as error:  # a full disk must not cost the diagnosis, which reports a wrong file itself
            self.note(f"there is no second look: {one_line(error)}")
            look = {}
        result = {"record": str(record.path), "look": look}
        if self._task.run_once:  # it is registered for all hosts
            return result
        return {**result, "ansible_facts": {"midonet_look": {**result, "hosts": look.get("play_hosts", [])}}}

    def _close(self, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Mark the run as finished in the manifest."""
        record = common.open_record(arguments.get("record"))
        record_ansible_errors(record, task_vars)
        raise_if_collector_is_broken(record)
        with contextlib.suppress(RecordError):
            record.update_manifest({"finished": _now()})
        # The parts of a fleet must not delete each other.
        is_part = record.run.left_out or record.run.plan
        if not record.run.playbook.diagnoses and not is_part:
            prune(record.path, public.read_one("midonet_keep_records", task_vars, self.template))
        if arguments.get("tell"):
            self.note(display.short_path(record.path), "record")
        return {"record": str(record.path)}


def _hosts_to_ask(playbook: Playbook, settings: Settings, task_vars: Mapping[str, Any], arguments: Mapping[str, Any]) -> Hosts:
    """The manifest entries of a new record's hosts: the play's, or a slice or a role's batch of them."""
    options = settings.options
    inventory = settings.inventory
    if options.handover and not playbook.splits:
        # AWX cuts the inventory without regard to groups, so any of them may be empty.
        number, total = options.slice or (1, 1)
        return slices.slice_of(inventory.hosts_of_play(), number, total)
    hosts = inventory.hosts_of_run(settings.extra_vars, common.groups_without_inventory(arguments))
    if arguments.get("roles") == ["connectivity"] and set(task_vars["ansible_play_hosts"]) - inventory.batch:
        raise UserError("the role connectivity needs all of its hosts at once: use it in a play without serial")
    return inventory.hosts_of_batch(hosts) if playbook.is_role else hosts


def _wants_connectivity(playbook: Playbook, settings: Settings, criteria: Criteria) -> bool:
    """Whether the run includes a connectivity test. Raises UserError if its options do not fit together or would be ignored."""
    options = settings.options
    is_wanted = (playbook.can_test and options.connectivity) or (playbook.is_role and criteria.roles == ["connectivity"])
    for name in ("connectivity", "external_address", "external_target"):
        if settings.is_asked_for(name) and not is_wanted and not playbook.is_role:
            raise UserError(f"midonet_{name} needs the playbook connectivity, or midonet_connectivity=true in smoke, troubleshoot or watch")
    if not is_wanted:
        return False
    if options.dry_run:
        raise UserError("midonet_dry_run does not cover the connectivity test; --check reads the hosts and shows what it would create")
    if bool(options.external_address) != bool(options.external_target):
        raise UserError("the test of the gateways needs both midonet_external_address and midonet_external_target")
    if criteria.roles and "connectivity" not in criteria.roles:
        raise UserError("the connectivity test would not be evaluated: add connectivity to the layers or tags")
    return True


def _diagnosis_so_far(record: Record) -> Diagnosis:
    """The diagnosis that the run would have if it finished now. The manifest on disk still shows it as unfinished."""
    finished = common.open_record(record.path)
    # The connectivity test comes after the wait, so nothing that only it can show is waited for.
    finished.assume({"finished": _now(), "connectivity": False, "require": []})
    return pipeline.diagnose(finished)


def _is_replay(task_vars: Mapping[str, Any]) -> bool:
    """Whether midonet_replay is set. It is not templated, because it may use variables that the implicit localhost lacks."""
    return bool(task_vars.get("midonet_replay"))


def _expand_record_paths(paths: Iterable[str]) -> list[str]:
    """Replace each directory of records with its records. Raises UserError if there is none, or if one is named twice."""
    expanded: list[str] = []
    for path in paths:
        records = [str(record) for record in records_in(Path(path))]
        expanded += records or [str(path)]
    if not expanded:
        raise UserError("no records specified: use -e midonet_records=PATH,PATH,…")
    for path in expanded:
        if expanded.count(path) > 1:
            raise UserError(f"midonet_records: {path} is named twice")
    return expanded


def flows_to_follow(record: Record, host: str) -> dict[str, Any]:
    """The addresses to search a host's flows for, and whether it has few enough to print them."""
    if not record.run.path:
        return {}
    datapath = facts_of(record, host)["datapath"]
    can_dump = datapath and (datapath["flows"] or 0) <= _MAX_FLOWS
    return {**record.run.path, "path_dump": "yes" if can_dump else "no"}


def record_named(options: Options) -> Record:
    """Resolve midonet_record as a path, or as a name in the record directory."""
    path = options.record
    in_record_dir = public.record_dir(options.record_dir) / path
    if path and not Path(path).exists() and in_record_dir.is_dir():
        return common.open_record(in_record_dir)
    return common.open_record(path)


def record_ansible_errors(record: Record, task_vars: Mapping[str, Any]) -> None:
    """Record Ansible's error for each host that failed before it could be queried.

    Raises UserError if all hosts failed, which points to an option, the inventory or Ansible itself.
    """
    hosts = record.run.hosts
    unasked = (host for host in hosts if not record.was_asked(host))
    reasons = {host: reason for host in unasked if (reason := _ansible_error(task_vars, host)) is not None}
    if reasons and len(reasons) == len(hosts):
        raise UserError(f"Ansible could not query any host: {next(iter(reasons.values()))}")
    for host, reason in reasons.items():
        with contextlib.suppress(RecordError):
            record.write_answer(host, hosts[host].groups, 1, "not_reached", f"Ansible could not query it: {reason}", ())


def _ansible_error(task_vars: Mapping[str, Any], host: str) -> str | None:
    """Ansible's message if the collect task failed for this host."""
    task_result = {}
    with contextlib.suppress(Exception):  # this host's variables are invalid
        task_result = as_dict(task_vars["hostvars"].raw_get(host).get("midonet_collected"))
    if task_result.get("failed") or task_result.get("unreachable"):
        return one_line(task_result.get("msg") or "Ansible gave no reason")
    return None


def raise_if_collector_is_broken(record: Record) -> None:
    """Raise RuntimeError if the collector ran on no host and also fails locally."""
    answers = map(record.host, record.hosts())
    ran_nowhere = all(answer.state == "failed" and answer.reason.startswith(NOT_RUN) for answer in answers)
    if not record.hosts() or not ran_nowhere:
        return
    local_error = try_collector()
    if local_error:
        raise RuntimeError(f"the collector does not run on the controller either: {local_error}")


def try_collector() -> str:
    """Run the collector locally with no commands. Returns a one-line error, or an empty string."""
    nonce = secrets.token_hex(16)
    script = compile_script((), nonce, 5.0, {})
    try:
        process = subprocess.run(
            ["/bin/sh", "-s"], input=script.encode("utf-8", "surrogateescape"), capture_output=True, timeout=10, check=False
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        return one_line(error)
    if decode(process.stdout, nonce, ()).complete:
        return ""
    return one_line(process.stderr.decode("utf-8", "replace")) or f"exit code {process.returncode} and no output"


def _now() -> str:
    return datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%S+00:00")


def write_scripts(record: Record, commands: Sequence[Command], hosts: Iterable[PlannedHost], deadline_s: float) -> list[str]:
    """Save the script of each round and group combination, and those that read the topology, for auditing.

    Returns one line per script. Per-host values, such as ping targets, appear as upper-case placeholders.
    """
    lines = []
    placeholders = {name: name.upper() for command in commands for name in command.needs}

    def write(name: str, selected: Sequence[Command], host_count: int) -> None:
        file = f"plan/{name}.sh"
        record.write_text(file, compile_script(selected, "0" * 32, deadline_s, placeholders))
        counts = f"{count(host_count, 'host'):>10}  {count(len(selected), 'command'):>12}"
        lines.append(f"{counts}  {display.short_path(record.path / file)}")

    hosts_per_combination = Counter(tuple(sorted(host.groups)) for host in hosts)
    for groups, host_count in sorted(hosts_per_combination.items()):
        for round_number in (1, 2):
            selected = readers.without_api_details(select(commands, groups, round_number, params=placeholders))
            write(f"round-{round_number}-{'-'.join(groups)}", selected, host_count)
    if record.run.watch_s:
        write("watch", [command for command in commands if command.id == WATCH_COMMAND], hosts_per_combination.total())
    by_source = {
        "nsdb": (readers.NSDB_COMMAND,),
        "files": (readers.FILES_COMMAND,),
        "api": readers.API_DETAILS,
        "neutron": (readers.NEUTRON_COMMAND,),
    }
    for source, command_ids in by_source.items():
        selected = [command for command in commands if command.id in command_ids]
        if any(common.runs_on(command, groups) for command in selected for groups in hosts_per_combination):
            write(f"topology-{source}", selected, 1)
    return lines


def version() -> str:
    """The installed version of the collection; empty in a working tree."""
    for name in ("MANIFEST.json", "galaxy.yml"):
        file = COLLECTION / name
        with contextlib.suppress(OSError, ValueError, KeyError, TypeError, yaml.YAMLError):
            data = yaml.safe_load(file.read_text("utf-8"))
            if name == "MANIFEST.json":
                data = data["collection_info"]
            return str(data["version"])
    return ""


def _result(record: Record) -> dict[str, Any]:
    """The task result for a record that already has its answers, with the fact that tells the next plays where it is."""
    return {"record": str(record.path), "hosts": len(record.hosts()), "ansible_facts": {"midonet_run": {"record": str(record.path)}}}
