# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Open, merge, plan and close the record of a run.

Opening a record validates all user input before any host is contacted.
"""

from __future__ import annotations

import contextlib
import json
import secrets
import subprocess
import tempfile
from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import datetime, timezone
from fnmatch import filter as fnfilter
from pathlib import Path
from typing import Any

import yaml

from ....module_utils._host.collector.command import Command
from ....module_utils._host.collector.script import compile_script
from ....module_utils._host.collector.stream import NOT_RUN, decode
from .. import COLLECTION, pipeline
from ..checks.errors import CheckError
from ..commands import select
from ..host_facts import facts_of
from ..model import SERVERS
from ..record import merge
from ..record.files import Directory
from ..record.names import safe_name
from ..record.record import Record, RecordError
from ..report import plain, recheck
from ..texts import count, t
from . import common, display
from . import options as public
from .base import FleetAction
from .errors import NAME, UserError, one_line
from .path import named, refuse_unused_tools
from .record_dir import free_path, has_room, last_healthy, prune, records_in, unused_path
from .settings import Settings, given

# In the parent process, so that no worker repeats it. Errors surface when the record is opened.
with contextlib.suppress(CheckError):
    pipeline.collection_checks()


class ActionModule(FleetAction):
    """One method for each state of the module."""

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        state = arguments.get("state", "open")
        states = {
            "open": self._open,
            "reopen": self._reopen,
            "recheck": self._recheck,
            "merge": self._merge,
            "plan": self._plan,
            "close": self._close,
        }
        if state not in states:
            raise UserError(f"record: state={state} is not one of {', '.join(states)}{public.did_you_mean(str(state), states)}")
        return states[state](arguments, task_vars)

    def _open(self, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Validate options, inventory, commands and checks, then create the record."""
        if (count := len(task_vars.get("ansible_play_hosts_all") or ())) > _SLOW_HOSTS:
            self.say(t("progress.inventory", n=count))
        settings = Settings(self, task_vars)
        options = settings.options
        hosts = hosts_of_run(task_vars, options, settings.extra_vars, arguments)
        if options["slice"] and arguments.get("kind") != "gather":
            raise UserError("midonet_slice only works with midonet.diagnostics.gather: gather every slice, then merge the records")
        if arguments.get("kind") == "gather":
            hosts = slice_of(hosts, *options["slice"]) if options["slice"] else hosts
            record_of_servers(options["plan"])
        commands = common.commands_of_run(options)
        rules = settings.rules()
        rules["options"]["host_deadline"] = options["host_deadline"]
        rules["roles"] = list(arguments.get("roles") or rules["roles"])
        if arguments.get("kind") == "role":
            public.look_at_fail_on(task_vars, self.template, rules["roles"])
        refuse_unused_tools(str(arguments.get("kind")), options, settings.extra_vars)
        if arguments.get("kind") in ("locate", "trace"):
            named(str(arguments["kind"]), options)
        now = datetime.now(timezone.utc)
        record = make(
            self._with_room(public.record_dir(options["record_dir"]), len(hosts)),
            now,
            {
                "tool": {"name": NAME, "version": version()},
                "kind": str(arguments.get("kind", "troubleshoot")),
                "started": now.strftime("%Y-%m-%dT%H:%M:%S+00:00"),
                "finished": None,
                **rules,
                "given": given(settings.extra_vars),
                "last_healthy": last_healthy(public.record_dir(options["record_dir"])),
                "left_out": len(hosts_left_out(task_vars, options, hosts)),
                "hosts": hosts,
            },
        )
        scripts = common.as_user_error(lambda: write_scripts(record, commands, hosts.values(), options["host_deadline"]))
        if arguments.get("kind") == "plan":
            self.say("\n".join([*scripts, t("progress.planned")]))
        result = _result(record.path, len(hosts), facts=arguments.get("kind") != "role")
        if arguments.get("kind") == "gather":
            result["ansible_facts"]["midonet_run"]["hosts"] = list(hosts if options["slice"] else common.group_names(options).values())
        return {**result, "kind": record.manifest["kind"], "deadline": options["host_deadline"]}

    def _reopen(self, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Open an existing record for analysis. Uses a copy if it is read-only or must be anonymised."""
        settings = Settings(self, task_vars)
        refuse_unused_tools("analyse", settings.options, settings.extra_vars)
        record = record_named(settings.options)
        if len(record.hosts()) > _SLOW_HOSTS:
            self.say(t("progress.analysing", n=len(record.hosts())))
        rules = self._rules_for(settings, record)
        directory = self._with_room(record.path, len(record.hosts()))
        if settings.options["anonymise"]:
            record, rules = self._anonymised(record, rules, directory.parent if directory == record.path else directory)
        elif directory != record.path:
            manifest = record.manifest
            path = free_path(directory, datetime.now(timezone.utc))
            record, _notes = common.as_user_error(lambda: merge.merge({str(record.path): record}, path))
            record.update_manifest(manifest)
        if not settings.options["anonymise"] and record.path.parent.resolve() != public.record_dir("").resolve():
            # The suggested recheck command must find the record where it is now.
            rules["record_dir"] = display.short_path(record.path.parent)
        record.update_manifest({"judged_by": rules})
        return _result(record.path, len(record.hosts()))

    def _recheck(self, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Copy a record without the affected hosts' answers, so that they are queried again."""
        settings = Settings(self, task_vars)
        before = record_named(settings.options)
        rules = self._rules_for(settings, before)
        before.manifest["judged_by"] = rules
        concerned = recheck.hosts_to_ask(common.as_user_error(lambda: pipeline.diagnose(before)))
        hosts = sorted(concerned & set(hosts_of_run(task_vars, settings.options, settings.extra_vars, arguments)))
        if not hosts:
            why = "none of the affected hosts is in this run" if concerned else "it has no causes: run troubleshoot"
            raise UserError(f"there is nothing to recheck in {before.path}: {why}")
        now = datetime.now(timezone.utc)
        path = free_path(self._with_room(public.record_dir(settings.options["record_dir"]), len(before.hosts())), now)
        record, _notes = common.as_user_error(lambda: merge.merge({str(before.path): before}, path, without=hosts))
        # A recheck mixes old and new evidence on purpose.
        rules["limits"]["report_evidence_apart_s"] = _FOR_EVER_S
        record.update_manifest(
            {
                **before.manifest,
                "started": now.strftime("%Y-%m-%dT%H:%M:%S+00:00"),
                "finished": None,
                "judged_by": rules,
                "secrets": None,  # new secrets are not numbered yet
                "given": given(settings.extra_vars),
                "recheck": {"record": str(before.path.resolve()), "hosts": hosts},
            }
        )
        commands = common.commands_of_run(settings.options)
        planned = [record.manifest["hosts"][host] for host in hosts]
        common.as_user_error(lambda: write_scripts(record, commands, planned, settings.options["host_deadline"]))
        left = concerned - set(hosts)
        self.say(t("recheck.hosts", n=len(hosts), total=len(before.hosts()), hosts=plain.hosts(hosts), left=plain.hosts(left)))
        result = _result(path, len(hosts))
        result["ansible_facts"]["midonet_run"]["hosts"] = hosts
        return {**result, "kind": "recheck", "deadline": settings.options["host_deadline"]}

    def _anonymised(self, record: Record, rules: dict[str, Any], directory: Path) -> tuple[Record, dict[str, Any]]:
        """Return an anonymised copy and its rules. The aliases are saved next to it."""
        target = unused_path(directory, f"{record.path.name}-anonymised")
        copy, aliases = common.as_user_error(lambda: merge.anonymised(record, target))
        key = f"{target.name}.aliases.json"
        with contextlib.suppress(OSError):
            Directory(directory).write(key, data=json.dumps(aliases.given, indent=1, sort_keys=True).encode())
        self.note(f"{display.short_path(target)} contains none of your names or addresses", "record")
        self.note(f"{display.short_path(directory / key)} maps the aliases back: keep it private")
        # Host name patterns would not match the aliases.
        waivers = [
            {**waiver, "host": host}
            for waiver in rules.get("waivers") or record.manifest.get("waivers") or ()
            for host in (fnfilter(record.hosts(), waiver["host"]) if "host" in waiver else ["*"])
        ]
        return copy, json.loads(aliases.rewrite(json.dumps({**rules, "waivers": waivers})))

    def _rules_for(self, settings: Settings, record: Record) -> dict[str, Any]:
        rules, note = settings.rules_for(record)
        if note:
            self.note(note)
        return rules

    def _with_room(self, directory: Path, hosts: int) -> Path:
        """The directory, or a fallback if its disk is full or read-only."""
        if has_room(directory, hosts):
            return directory
        for other in ("/dev/shm", tempfile.gettempdir()):
            if has_room(Path(other), hosts):
                own = Path(tempfile.mkdtemp(prefix="midonet-", dir=other))
                self.note(f"{directory} is full or read-only; the record is kept in {own}{' (in memory)' if 'shm' in other else ''}")
                return own
        return directory

    def _merge(self, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Merge records given as directories, tar archives or directories of records."""
        settings = Settings(self, task_vars)
        paths = [str(one) for path in arguments.get("records") or settings.options["records"] for one in records_in(Path(path)) or [path]]
        if not paths:
            raise UserError("no records specified: use -e midonet_records=PATH,PATH,…")
        for path in paths:
            if paths.count(path) > 1:
                raise UserError(f"midonet_records: {path} is named twice")
        directory = self._with_room(public.record_dir(settings.options["record_dir"]), 0)

        def work() -> tuple[Record, list[str]]:
            with merge.opened(paths) as records:
                return merge.merge(records, free_path(directory, datetime.now(timezone.utc)))

        record, notes = common.as_user_error(work)
        for note in notes[:_NOTES]:
            self.note(one_line(note))
        if len(notes) > _NOTES:
            self.note(f"… and {len(notes) - _NOTES} more")
        self.note(display.short_path(record.path), "record")
        record.update_manifest({"judged_by": self._rules_for(settings, record)})
        return _result(record.path, len(record.hosts()))

    def _plan(self, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Write each host's parameters for round 2, based on the answers from round 1."""
        record = common.open_record(arguments.get("record"))
        explain_silence(record, task_vars)
        gather = record.manifest.get("kind") == "gather"
        servers = record_of_servers(public.read(task_vars, self.template, ("midonet_plan",))["plan"]) if gather else None
        plan = pipeline.plan(record, servers, common.prepared_facts(1))
        for title in plan.certain[:_NOTES]:
            self.say(f"{t('progress.found'):<10} {plain.plain(one_line(title))}")
        # A trace only watches, unless probes were asked for.
        probes = {} if "path" in record.manifest and not record.manifest.get("probe") else plan.params
        count = 0
        for host in record.hosts():
            asked = {**probes.get(host, {}), **flows_to_follow(record, host)}
            params = {name: value for name, value in asked.items() if value not in ("", [], (), None)}
            with contextlib.suppress(RecordError):
                record.write_json(f"plan/params/{safe_name(host)}.json", params)
                count += bool(params)
        return {"record": str(record.path), "hosts": count}

    def _close(self, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Mark the run as finished in the manifest."""
        record = common.open_record(arguments.get("record"))
        explain_silence(record, task_vars)
        doubt_ourselves(record)
        with contextlib.suppress(RecordError):
            record.update_manifest({"finished": datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%S+00:00")})
        if record.manifest.get("kind") == "gather" and not record.manifest.get("left_out"):
            options = public.read(task_vars, self.template, ("midonet_keep_records", "midonet_plan"))
            if not options["plan"]:  # a slice must not delete the other slices
                prune(record.path, options["keep_records"])
        if arguments.get("tell"):
            self.note(display.short_path(record.path), "record")
        return {"record": str(record.path)}


def flows_to_follow(record: Record, host: str) -> dict[str, Any]:
    """The addresses to search a host's flows for, and whether it has few enough to print them."""
    words = record.manifest.get("path")
    if not words:
        return {}
    datapath = facts_of(record, host)["datapath"]
    return {**words, "path_dump": "yes" if datapath and (datapath["flows"] or 0) <= _MOST_FLOWS else "no"}


def record_named(options: Mapping[str, Any]) -> Record:
    """Resolve midonet_record as a path, or as a name in the record directory."""
    path = options["record"]
    beside = public.record_dir(options["record_dir"]) / path
    return common.open_record(beside if path and not Path(path).exists() and beside.is_dir() else path)


def explain_silence(record: Record, task_vars: Mapping[str, Any]) -> None:
    """Record Ansible's error for each host that failed before it could be queried.

    Raises UserError if all hosts failed, which points to an option, the inventory or Ansible itself.
    """
    hosts = record.manifest.get("hosts", {})
    reasons: dict[str, str] = {}
    for host in hosts:
        if "host.json" in record.files.names("hosts", record.directory(host)):
            continue
        said: Any = None
        with contextlib.suppress(Exception):  # this host's variables are invalid
            said = task_vars["hostvars"].raw_get(host).get("midonet_collected")
        if isinstance(said, dict) and (said.get("failed") or said.get("unreachable")):
            reasons[host] = one_line(said.get("msg") or "Ansible gave no reason")
    if reasons and len(reasons) == len(hosts):
        raise UserError(f"Ansible could not query any host: {next(iter(reasons.values()))}")
    for host, reason in reasons.items():
        with contextlib.suppress(RecordError):
            record.write_answer(host, hosts[host].get("groups", ()), 1, "not_reached", f"Ansible could not query it: {reason}", ())


def doubt_ourselves(record: Record) -> None:
    """Raise RuntimeError if the collector ran on no host and also fails locally."""
    answers = map(record.host, record.hosts())
    if not record.hosts() or not all(one.state == "failed" and one.reason.startswith(NOT_RUN) for one in answers):
        return
    said = try_collector()
    if said:
        raise RuntimeError(f"the collector does not run on the controller either: {said}")


def try_collector() -> str:
    """Run the collector locally with no commands. Returns a one-line error, or an empty string."""
    nonce = secrets.token_hex(16)
    script = compile_script((), nonce, 5.0, {})
    try:
        done = subprocess.run(
            ["/bin/sh", "-s"], input=script.encode("utf-8", "surrogateescape"), capture_output=True, timeout=10, check=False
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        return one_line(error)
    if decode(done.stdout, nonce, ()).complete:
        return ""
    return one_line(done.stderr.decode("utf-8", "replace")) or f"exit code {done.returncode} and no output"


def hosts_of_run(
    task_vars: Mapping[str, Any], options: Mapping[str, Any], extra_vars: Mapping[str, Any], arguments: Mapping[str, Any]
) -> dict[str, dict[str, Any]]:
    """The manifest entries of the hosts to query. Raises UserError if there are none."""
    inventory: Mapping[str, list[str]] = task_vars.get("groups", {})
    names = common.group_names(options)
    for group, name in names.items():
        option = f"midonet_{group}_group"
        if option in extra_vars and not inventory.get(name):
            state = "is empty" if name in inventory else f"is not in the inventory{public.did_you_mean(name, inventory)}"
            raise UserError(f"{option}={name}: the group {name} {state}")
        if name != group and option not in extra_vars:
            raise UserError(
                f"{option}={name} must be given with -e: Ansible chooses the hosts of a play before it reads an inventory's variables"
            )
    of_play = list(task_vars.get("ansible_play_hosts_all") or ())
    members = {group: set(inventory.get(name) or ()) for group, name in names.items()}
    hosts = {host: [group for group in names if host in members[group]] for host in of_play}
    fallback = common.groups_without_inventory(arguments)
    chosen = {host: groups or fallback for host, groups in hosts.items() if groups or fallback}
    if not chosen:
        limit = task_vars.get("ansible_limit")
        if limit and any(members.values()):
            raise UserError(f"--limit {limit} matches no host in the groups {', '.join(names.values())}")
        raise UserError(
            f"the inventory has no host in any of the groups {', '.join(names.values())}: pass -i INVENTORY with these groups, "
            "or map your own with -e midonet_compute_group=… (see inventories/example)"
        )
    return {host: {"groups": groups, **place_of(task_vars, host)} for host, groups in sorted(chosen.items())}


def slice_of(hosts: Mapping[str, dict[str, Any]], number: int, count: int) -> dict[str, dict[str, Any]]:
    """All servers, and every `count`th of the other hosts from the `number`th on."""
    others = [name for name, entry in hosts.items() if not SERVERS.intersection(entry["groups"])]
    left_out = set(others) - set(others[number - 1 :: count])
    return {name: entry for name, entry in hosts.items() if name not in left_out}


def record_of_servers(path: str) -> Record | None:
    """The record that midonet_plan names; in a directory of records, the last finished one with an API host.

    Raises UserError when there is no such record.
    """
    if not path:
        return None
    for record in map(common.open_record, reversed(records_in(Path(path)) or [Path(path)])):
        if record.manifest.get("finished") and any("api" in record.host(name).groups for name in record.hosts()):
            return record
    raise UserError(f"midonet_plan={path} has no finished record with an API host: gather with --limit api,zookeeper,cassandra first")


def hosts_left_out(task_vars: Mapping[str, Any], options: Mapping[str, Any], hosts: Collection[str]) -> set[str]:
    """Hosts of the fleet's groups that --limit left out."""
    inventory: Mapping[str, list[str]] = task_vars.get("groups", {})
    return {host for name in common.group_names(options).values() for host in inventory.get(name) or ()} - set(hosts)


def place_of(task_vars: Mapping[str, Any], host: str) -> dict[str, Any]:
    """A host's address and labels, such as its rack, from the inventory."""
    variables: Mapping[str, Any] = {}
    with contextlib.suppress(Exception):  # an inventory may hold variables that cannot be evaluated; they matter to Ansible, not here
        variables = task_vars["hostvars"].raw_get(host)
    address = variables.get("ansible_host")
    labels = variables.get("midonet_labels")
    return {
        "address": str(address) if isinstance(address, str) and "{{" not in address else None,
        "labels": {str(key): str(value) for key, value in labels.items()} if isinstance(labels, dict) else {},
    }


_FOR_EVER_S = 1e9

_MOST_FLOWS = 200_000  # that a host is asked to print for a trace

_SLOW_HOSTS = 200  # print a progress message above this size
_NOTES = 5  # merge notes to print


def make(directory: Path, now: datetime, manifest: Mapping[str, Any]) -> Record:
    """A new record below `directory`, named after the time; a number is added when two runs begin within a second."""
    path = free_path(directory, now)
    return common.as_user_error(lambda: Record.create(path, manifest))


def write_scripts(record: Record, commands: Sequence[Command], hosts: Iterable[Mapping[str, Any]], deadline_s: float) -> list[str]:
    """Save the script of each round and group combination, for auditing.

    Returns one line per script. Per-host values, such as ping targets, appear as upper-case placeholders.
    """
    told = []
    given = {name: name.upper() for command in commands for name in command.needs}
    for groups, members in sorted(Counter(tuple(sorted(host["groups"])) for host in hosts).items()):
        for number in (1, 2):
            wanted = select(commands, groups, number, params=given)
            name = f"plan/round-{number}-{'-'.join(groups)}.sh"
            record.write_text(name, compile_script(wanted, "0" * 32, deadline_s, given))
            asked = f"{count(members, 'host'):>10}  {count(len(wanted), 'command'):>12}"
            told.append(f"{asked}  {display.short_path(record.path / name)}")
    return told


def version() -> str:
    """The installed version of the collection; empty in a working tree."""
    for name in ("MANIFEST.json", "galaxy.yml"):
        file = COLLECTION / name
        with contextlib.suppress(OSError, ValueError, KeyError, TypeError, yaml.YAMLError):
            data = yaml.safe_load(file.read_text("utf-8"))
            return str((data["collection_info"] if name == "MANIFEST.json" else data)["version"])
    return ""


def _result(path: Path, hosts: int, facts: bool = True) -> dict[str, Any]:
    result: dict[str, Any] = {"record": str(path), "hosts": hosts}
    if facts:
        result["ansible_facts"] = {"midonet_run": {"record": str(path)}}
    return result
