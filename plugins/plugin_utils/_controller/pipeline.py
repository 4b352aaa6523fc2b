# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""From a record to its reports: facts, findings, diagnosis. The same for a run that is under way and for a record of old.

    plan        the answers of round 1 → the parameters of round 2
    judge       one role's checks → findings/<role>.json
    diagnose    all findings → diagnosis.json
    render      the diagnosis → report.html, report.md, junit.xml, screen.txt
    compare     two records → comparison.json, comparison.html

Findings and what follows them are kept in the record and made again only when something that they were made from has changed,
so steps can run in different processes, or be left to `diagnose`. Facts live in the memory of the process that judges. What breaks
in our own code is caught where it breaks and told in the diagnosis; the rest goes on. No Ansible here.
PRIVATE to the collection: may change without notice.
"""

from __future__ import annotations

import contextlib
import datetime
import gc
import hashlib
import json
import os
import sys
import tempfile
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, lru_cache
from itertools import chain
from operator import attrgetter
from pathlib import Path
from typing import Any, NamedTuple

from ...module_utils._host.facts import SUBSYSTEMS
from . import COLLECTION, causes, fleet, host_facts, texts
from .checks import Check, WaiverRule, Wanted, judged, judged_in_short, load_checks, load_waivers
from .host_facts import facts_of
from .model import QUIET, STATUSES, Cause, Finding, Quiet, Subject, crash_text
from .record import findings as stored
from .record.findings import CheckResults
from .record.names import safe_name
from .record.record import Record, RecordError
from .report.comparison import Side, comparison
from .report.confirm import as_given
from .report.diagnosis import REACHABILITY, THRESHOLDS, HostSummary, Material, diagnosis
from .report.html import comparison_html, html
from .report.junit import junit
from .report.markdown import markdown
from .report.pictures import PICTURE_CHECKS, TUNNEL_CHECKS
from .report.quotes import Quote
from .report.screen import screen
from .report.types import Threshold, Times
from .report.verdict import scope

# The role that judges the run itself, and what no other role claims.
_REPORT = "report"

# Where the controller half keeps what failed in our own code while hosts were asked.
_ERRORS = "errors.log"
_ERROR_HEAD = "==== "

_STAMP = "findings/stamp"
_SCREEN_WIDTH = 100
_INDENTED_HOSTS = 200  # above this, diagnosis.json is not indented, which would double its size

# The code that facts come from.
_ROOMS_OF_FACTS = (*(f"module_utils/_host/{room}" for room in ("facts", "flows", "parsers")), "plugin_utils/_controller/fleet")
_ROOMS_OF_FINDINGS = ("plugin_utils/_controller/checks", "plugin_utils/_controller/record")

# Causes for which hosts are compared: as many as the screen shows in full.
_COMPARED_CAUSES = 3
_NAMING = ("host", "links", "addresses", "routes")  # the subsystems in which causes.features() finds a host's own names

# What of a host's own facts tells its place among others.
_LABELS = ("kernel", "os_version", "generation")


# ---- facts


@dataclass
class _Hosts:
    """What the diagnosis needs to know about the hosts besides findings. Kept in hosts.json, so that it needs no facts.

    known    by host: "groups", "state", "reason", "labels", "uid", and the commands without an answer ("missing")
    crashes  one line for each subsystem whose facts broke our own code
    unread   what could not be read of the record
    """

    known: dict[str, dict[str, Any]]
    crashes: list[str]
    unread: list[str]

    @property
    def labels(self) -> dict[str, dict[str, str]]:
        return {name: one["labels"] for name, one in self.known.items()}

    @property
    def roles(self) -> dict[str, str]:
        return {name: sys.intern(one["labels"]["role"]) for name, one in self.known.items()}


class _Facts:
    """Everything that some checks look at. What cannot be made is left out and noted in `errors`; the rest is still checked."""

    def __init__(self, record: Record, checks: Iterable[Check], prepared: Path | None = None) -> None:
        self.hosts: list[fleet.Host] = []
        self.errors: list[str] = []
        for batch in host_facts.batches(record, parts_of(checks), prepared):
            self.hosts += batch.hosts
            self.errors += batch.errors
            record.note(batch.problems)
        for host in self.hosts:
            host.name = sys.intern(host.name)
        self.hosts.sort(key=lambda host: host.name)

    @cached_property
    def of_fleet(self) -> dict[str, Any]:
        try:
            return fleet.of_hosts(self.hosts)
        except Exception as error:  # the checks of single hosts can still be evaluated
            self.errors.append(f"facts of the fleet: {crash_text(error)}")
            return fleet.of_hosts([])

    def summary(self, record: Record) -> _Hosts:
        known, by_name = {}, {host.name: host for host in self.hosts}
        for name in record.hosts():
            info: Mapping[str, Any] = by_name[name].info if name in by_name else {}
            if info.get("answer"):
                groups, state, reason = sorted([*info["groups"], *info["without_agent"]]), info["answer"], info["answer_reason"]
            else:
                groups, state, reason = attrgetter("groups", "state", "reason")(record.host(name))
            labels = {**{label: str(info[label]) for label in _LABELS if info.get(label)}, "role": "+".join(groups), **record.labels(name)}
            known[name] = {"groups": groups, "state": state, "reason": reason, "labels": labels, "uid": info.get("uid")}
            if state == "partial":
                known[name]["missing"] = info.get("missing") or []
        crashes = [
            f"facts of {host.name}, {part}: {one['crash']}" for host in self.hosts for part, one in host.about.items() if one["crash"]
        ]
        return _Hosts(known, crashes, record.problems)


def parts_of(checks: Iterable[Check]) -> frozenset[str]:
    """The parts of a host's facts that these checks look at."""
    return frozenset(part for check in checks for part in check.parts)


def _hosts_of(record: Record, rules: _Rules) -> _Hosts:
    kept = _dict(record.read_json("hosts.json", derived=True))
    with contextlib.suppress(TypeError):
        if kept.pop("stamp", None) == rules.stamp_of_facts:
            return _Hosts(**kept)
    return _Facts(record, ()).summary(record)


def _stamp_of_facts(record: Record, same_run: bool) -> str:
    """Changes when the evidence does, or the code that reads it. same_run: do not look at every file again if this run already has."""
    run = f"{_version_of_code(*_ROOMS_OF_FACTS)} {record.stamp_of_run()}"
    if same_run and (known := _dict(record.read_json(_STAMP, derived=True)).get(run)):
        return str(known)
    total = hashlib.sha256(_version_of_code(*_ROOMS_OF_FACTS).encode())
    total.update(json.dumps(record.manifest.get("hosts")).encode())
    with record.files.holding("hosts"):
        for host in record.hosts():
            total.update(f"\n{host!r} {record.stamp(host)}".encode("utf-8", "surrogatepass"))
    with contextlib.suppress(RecordError):
        record.write_json(_STAMP, {run: total.hexdigest()})
    return total.hexdigest()


@lru_cache(maxsize=8)
def _version_of_code(*rooms: str) -> str:
    """Changes whenever the code of these rooms does: what is kept in a record must not outlive the code that made it."""
    total = hashlib.sha256()
    for room in rooms:
        for path in sorted((COLLECTION / "plugins" / room).rglob("*.py")):
            found = path.stat()
            total.update(f"{path.name} {found.st_size} {found.st_mtime_ns}\n".encode())
    return total.hexdigest()[:16]


# ---- findings


def judge(record: Record, role: str, prepared: Path | None = None) -> CheckResults:
    """Evaluate the checks of `role` for the whole fleet, and keep the findings in the record.

    prepared  where the run's workers left facts (host_facts.prepare)
    Raises CheckError when a file of checks, thresholds or waivers is wrong.
    """
    return _judgements(record, [role], _Rules.of(record, same_run=True), prepared=prepared)[role]


@dataclass(frozen=True)
class _Rules:
    """What a record is judged by, facts included; `stamp` changes when anything of it does, `stamp_of_facts` when facts do."""

    checks: Sequence[Check]
    limits: Mapping[str, Any]
    waivers: Sequence[WaiverRule]
    today: datetime.date
    stamp: str
    stamp_of_facts: str

    @classmethod
    def of(cls, record: Record, same_run: bool = False) -> _Rules:
        manifest = record.rules
        limits, today = _limits_of(record), _day_of(record)
        written = [path.read_text("utf-8") for path in _check_files()] + [str(texts.catalogue())]
        facts = _stamp_of_facts(record, same_run)
        given = (manifest.get("checks"), manifest.get("waivers"))
        used = (
            facts,
            _version_of_code(*_ROOMS_OF_FINDINGS),
            written,
            given,
            limits,
            str(today),
        )
        return cls(
            checks=checks_for(record),
            limits=limits,
            waivers=load_waivers(_list(manifest.get("waivers"))),
            today=today,
            stamp=hashlib.sha256(json.dumps(used, sort_keys=True, default=str).encode()).hexdigest(),
            stamp_of_facts=facts,
        )


def _judgements(
    record: Record, wanted: Sequence[str], rules: _Rules, every: bool = False, prepared: Path | None = None
) -> dict[str, CheckResults]:
    """Judgements by role: as kept in the record, or made anew and kept. every: with a finding of each subject that passed.

    When one has to be made, all roles of the record are judged: the facts of every host are then made once, and not once
    for each role.
    """
    found = {role: stored.read(record, role, rules.stamp) for role in wanted}
    kept = {role: one for role, one in found.items() if one is not None and (one.every or not every)}
    if len(kept) == len(found):
        return kept
    made = _judged_anew(record, list(dict.fromkeys([*wanted, *_roles_of(record)])), rules, every, prepared)
    return {role: made[role] for role in wanted}


@contextlib.contextmanager
def _without_collector() -> Iterator[None]:
    """Facts and findings hold no cycles, and looking for some takes an eighth of the time."""
    enabled = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if enabled:
            gc.freeze()  # together, these two move what was made to the oldest generation, unexamined
            gc.unfreeze()
            gc.enable()


@_without_collector()
def _judged_anew(record: Record, wanted: Sequence[str], rules: _Rules, every: bool, prepared: Path | None) -> dict[str, CheckResults]:
    by_role = {role: _checks_of(role, rules.checks) for role in wanted}
    role_of = {check.id: role for role in wanted for check in by_role[role]}
    checks = [check for role in wanted for check in by_role[role]]
    facts = _Facts(record, rules.checks, prepared)
    summary = facts.summary(record)
    with contextlib.suppress(RecordError):  # a record that cannot be written can still be judged
        record.write_json("hosts.json", {"stamp": rules.stamp_of_facts, **vars(summary)}, derived=True)
    host_roles = summary.roles
    del summary
    edges = causes.load_edges()
    drawn = causes.checks_to_know(edges, ()).union(*edges.rules.refuted_by.values(), PICTURE_CHECKS, REACHABILITY)

    def collect(found: Iterable[Finding | Quiet], in_full: bool) -> dict[str, CheckResults]:
        empty = (CheckResults(role, {check.id: check.asserts for check in by_role[role]}, in_full, facts.errors) for role in wanted)
        collectors = {one.role: stored.Collector(one, host_roles) for one in empty}
        for one in found:
            collector = collectors[role_of.get(one.check, wanted[-1])]
            if isinstance(one, Finding):
                collector.add(one)
            else:
                counts = collector.results.counts[one.check]
                needed = one.check in drawn or (counts.keys() - QUIET and one.check in _telling({one.check: counts}))
                collector.add_quiet(one, one.tables if needed else ())
        return {role: one.finish() for role, one in collectors.items()}

    try:
        found = _at_once(checks, facts, rules) if every else _in_short(checks, facts, fleet.lists(facts.hosts), rules, host_roles)
        results = collect(found, every)
    except Exception:  # whatever it is: find out which check's it is
        results = collect(_one_by_one(checks, facts, rules), True)
    facts.hosts.clear()
    with contextlib.suppress(RecordError):
        for one in results.values():
            stored.write(record, one, rules.stamp)
    return results


def _telling(counts: Mapping[str, Collection[str]]) -> set[str]:
    """The checks whose quiet subjects matter for naming causes, given the statuses that each check came to."""
    unjudged = [check for check, statuses in counts.items() if "unknown" in statuses or "error" in statuses]
    found = {check for check, statuses in counts.items() if set(statuses) - {*QUIET, "unknown", "error"}}
    return found.union(REACHABILITY, causes.checks_to_know(causes.load_edges(), unjudged))


def _in_short(
    checks: Sequence[Check], facts: _Facts, lists: Iterable[tuple[str, Any, Any]], rules: _Rules, host_roles: Mapping[str, str]
) -> Iterator[Finding | Quiet]:
    edges = causes.load_edges()
    wanted = Wanted(host_roles, lambda check: causes.values_to_know(edges, check).union(PICTURE_CHECKS.get(check, ())))
    return judged_in_short(checks, [host.facts for host in facts.hosts], lists, rules.limits, rules.waivers, rules.today, wanted)


def _at_once(checks: Sequence[Check], facts: _Facts, rules: _Rules) -> Iterator[Finding]:
    return judged(checks, [host.facts for host in facts.hosts], facts.of_fleet, rules.limits, rules.waivers, today=rules.today)


def _one_by_one(checks: Sequence[Check], facts: _Facts, rules: _Rules) -> Iterator[Finding]:
    """Evaluate the checks one by one, so that only the one that breaks is lost."""
    for check in checks:
        try:
            yield from list(_at_once([check], facts, rules))
        except Exception as error:
            reason = f"the check crashed: {crash_text(error)}"
            yield Finding(check.id, Subject(check.naming.kind), "error", check.layer, check.asserts, reason=reason)


def roles() -> list[str]:
    """The roles that have checks, the report last."""
    return [path.parent.name for path in _check_files()]


def checks_for(record: Record) -> list[Check]:
    """All checks that a record is judged by: the collection's, and the operator's own that its manifest keeps."""
    own = [entry for entry in _list(record.rules.get("checks")) if isinstance(entry, dict)]
    if not own:
        return list(collection_checks())
    with tempfile.TemporaryDirectory() as directory:
        paths = []
        for number, entry in enumerate(own, start=1):
            path = Path(directory) / f"{number}-{safe_name(str(entry.get('file') or 'checks.yml'))}"
            path.write_text(json.dumps({key: value for key, value in entry.items() if key != "file"}), "utf-8")
            paths.append(path)
        return load_checks([*_check_files(), *paths])


@lru_cache(maxsize=1)
@_without_collector()
def collection_checks() -> tuple[Check, ...]:
    """The checks of the collection's own roles, compiled once per process (100 ms): a parent may do it before it forks."""
    # These are cached too.
    causes.load_edges()
    _version_of_code(*_ROOMS_OF_FACTS)
    _version_of_code(*_ROOMS_OF_FINDINGS)
    return tuple(load_checks(_check_files()))


@lru_cache(maxsize=1)
def _check_files() -> list[Path]:
    return sorted((COLLECTION / "roles").glob("*/checks.yml"), key=lambda path: (path.parent.name == _REPORT, path))


def _checks_of(role: str, checks: Sequence[Check]) -> list[Check]:
    claimed = set(roles())
    return [check for check in checks if check.role == role or (role == _REPORT and check.role not in claimed)]


def _limits_of(record: Record) -> dict[str, Any]:
    """The thresholds: the defaults of the roles, and over them what the manifest says."""
    return {**collection_checks()[-1].limits, **_dict(record.rules.get("limits"))}  # a check knows those of all files before it


def _day_of(record: Record) -> datetime.date:
    """The day of the run, which decides what waivers still hold: judging an old record again must not change it."""
    with contextlib.suppress(ValueError):
        return datetime.date.fromisoformat(str(record.manifest.get("started"))[:10])
    return datetime.datetime.now(datetime.timezone.utc).date()


# ---- between the rounds


class Plan(NamedTuple):
    """params: by host, what its commands of round 2 need; certain: titles of the causes that round 2 cannot change."""

    params: Mapping[str, Mapping[str, Any]]
    certain: Sequence[str] = ()


@_without_collector()
def plan(record: Record, servers: Record | None = None, prepared: Path | None = None) -> Plan:
    """Plan round 2 from the answers of round 1.

    servers   for a slice: a record with the server hosts that the slice lacks
    prepared  as for judge()
    """
    kind = record.manifest.get("kind")
    if kind == "gather":
        found = [*(_Facts(servers, ()).hosts if servers else ()), *_Facts(record, (), prepared).hosts]
        params = fleet.plan_slice({host.name: host for host in found}.values())
        with contextlib.suppress(RecordError):
            record.update_manifest({"fleet_probes": any("tunnel_peers" in one for one in params.values())})
        return Plan(params)
    rules = _Rules.of(record)
    checks = [check for role in _roles_of(record) for check in _checks_of(role, rules.checks)] if kind == "troubleshoot" else []
    facts = _Facts(record, checks, prepared)
    params = {}
    certain: list[str] = []
    with contextlib.suppress(Exception):  # the diagnosis will meet the same error and report it; round 2 must not be lost
        params = fleet.plan_whole(facts.hosts)
        certain = _certain(checks, facts, rules) if checks else []
    return Plan(params, certain)


def _certain(checks: Sequence[Check], facts: _Facts, rules: _Rules) -> list[str]:
    """Titles of the conclusive causes. Only these checks are evaluated, and those that could explain them."""
    edges = causes.load_edges()
    conclusive = edges.rules.conclusive
    needed = {*conclusive, *(edge.cause for edge in edges if edge.effect in conclusive)}
    found = _in_short([check for check in checks if check.id in needed], facts, fleet.lists(facts.hosts), rules, {})
    findings = [one for one in found if isinstance(one, Finding)]
    roots = causes.find(findings, edges, {}).causes
    return [one.title for one in roots if one.fails and one.certainty == "direct evidence" and one.findings[0].check in conclusive]


# ---- diagnosis


@_without_collector()
def diagnose(record: Record) -> dict[str, Any]:
    """Name the causes of everything that was found, and keep the diagnosis in the record.

    Roles that have not been judged yet, or from something that has changed since, are judged now.
    """
    result = _diagnosed(record)
    with contextlib.suppress(RecordError):
        if len(record.hosts()) <= _INDENTED_HOSTS:
            record.write_json("diagnosis.json", result)
        else:
            record.write_stream("diagnosis.json", chain(stored.json_pieces(result), "\n"))
    return result


@_without_collector()
def _diagnosed(record: Record) -> dict[str, Any]:
    return dict(diagnosis(_material(record)))


def compare(before: Record, after: Record, threshold: Threshold = "fail") -> dict[str, Any]:
    """What changed between two records, each judged by its rules; kept in the later one where that can be written.

    Raises RecordError and CheckError as diagnose() does.
    """
    result: dict[str, Any] = json.loads(json.dumps(comparison(_side(before), _side(after), threshold)))
    with contextlib.suppress(RecordError):
        after.write_json("comparison.json", result)
        after.write_text("comparison.html", comparison_html(result))
    return result


def every_finding(record: Record) -> dict[str, CheckResults]:
    """By role the findings of all checks, with those of checks that passed everywhere."""
    return _judgements(record, _roles_of(record), _Rules.of(record), every=True)


def _side(record: Record) -> Side:
    judgements = every_finding(record).values()

    def findings() -> Iterator[Finding]:
        return (finding for judgement in judgements for finding in judgement)

    return Side(str(record.path), _diagnosed(record), findings, record.hosts(), _limits_of(record))


def _material(record: Record) -> Material:
    rules = _Rules.of(record)
    judgements = _judgements(record, _roles_of(record), rules).values()
    edges = causes.load_edges()
    counts = {check: told for judgement in judgements for check, told in judgement.counts.items()}
    telling = _telling(counts)

    def quiet(check: str) -> Iterator[Finding]:
        for judgement in judgements if check in telling else ():
            yield from judgement.quiet_of(check)

    findings = [finding for judgement in judgements for finding in judgement.not_quiet(with_evidence={*STATUSES} - {"unknown"})]
    told = _hosts_of(record, rules)
    hosts = [
        HostSummary(name, tuple(one["groups"]), one["state"], one["reason"], tuple(one.get("missing", ())))
        for name, one in told.known.items()
    ]
    answered = {host.name: tuple(host.groups) for host in hosts if host.state in ("complete", "partial")}
    silent = told.known.keys() - answered.keys()
    errors = [*_errors_while_asking(record), *(error for judgement in judgements for error in judgement.tool_errors)]
    errors += [crash for crash in told.crashes if not any(error.startswith(crash.partition(": ")[0]) for error in errors)]
    try:
        naming = causes.find(findings, edges, told.labels, quiet)
    except Exception as error:  # then each failure stands for itself, and the reader is told
        naming = causes.RootCauses(())
        errors.append(f"naming the causes: {crash_text(error)}")
    try:
        named = _with_differences(record, answered, naming.causes, {check.id for check in rules.checks if check.effect})
    except Exception as error:  # the causes stand without them
        named = naming.causes
        errors.append(f"comparing hosts: {crash_text(error)}")
    manifest = record.rules
    threshold: Threshold = manifest["threshold"] if manifest.get("threshold") in THRESHOLDS else "fail"
    kind, left_out = str(manifest.get("kind") or ""), int(manifest.get("left_out") or 0)
    essential = {check.id for check in rules.checks if check.essential}
    if left_out:  # agents outside the inventory cannot be told from hosts that --limit left out
        essential.discard("meta.inventory.matches")
    layer_of = {check.id: check.layer for check in rules.checks} | {finding.check: finding.layer for finding in findings}
    login, options = as_given(_given(record))
    return Material(
        hosts=hosts,
        findings=[*findings, *(one for check in REACHABILITY if silent for one in quiet(check) if one.subject.peer in silent)],
        counts={(layer_of[check], check): told for check, told in counts.items() if check in layer_of},
        causes=named,
        waived=naming.waived,
        unconfirmed=naming.unconfirmed,
        asserts={check: text for judgement in judgements for check, text in judgement.asserts.items()},
        tool_errors=list(dict.fromkeys(errors)),
        unread=sorted({*record.problems, *told.unread}),
        essential=essential,
        uids={host: one["uid"] for host, one in told.known.items() if isinstance(one.get("uid"), int)},
        threshold=threshold,
        accept_incomplete=bool(manifest.get("accept_incomplete")),
        scope=scope(kind, _list(_dict(manifest.get("options")).get("layers")), left_out),
        interrupted=kind in ("troubleshoot", "smoke", "gather") and manifest.get("finished", "") is None,
        login=login,
        options=options,
        record="" if kind == "role" else record.path.name,
        kind=kind,
        version=str(_dict(manifest.get("tool")).get("version") or ""),
        times=_times(manifest),
    )


def _given(record: Record) -> dict[str, Any]:
    """How the run was started, without inventories that came inside the record: an inventory can be a program."""
    given, inside = _dict(record.manifest.get("given")), record.path.resolve()
    if "record_dir" in record.rules:
        given = {**given, "midonet_record_dir": record.rules["record_dir"]}
    sources = [one for one in _list(given.get("inventory")) if isinstance(one, str) and one.isprintable()]
    return {**given, "inventory": [one for one in sources if not Path(os.path.realpath(one)).is_relative_to(inside)]}


def _with_differences(
    record: Record, groups: Mapping[str, tuple[str, ...]], named: Sequence[Cause], effects: Collection[str]
) -> tuple[Cause, ...]:
    """The causes; the first ones that may only be effects with what sets their hosts apart. Facts are read again only for these."""

    skip: tuple[str, ...] = ()  # subsystems that are never compared, or that the suspects do not have

    def features_of(host: str, only: Collection[str] | None, source: Record = record) -> causes.Features:
        if only is not None:
            return causes.features(facts_of(source, host, SUBSYSTEMS.keys() - {*only, *_NAMING}), {}, only)
        evidence = {item: output.stdout for (item, _round), output in source.outputs(host).items()}
        return causes.features(facts_of(source, host, skip), evidence)

    earlier = _last_healthy(record)

    def once_of(host: str) -> causes.Features:
        return features_of(host, None, earlier) if earlier is not None and host in earlier.hosts() else {}

    found = list(named)
    for number, cause in enumerate(named[:_COMPARED_CAUSES]):
        suspected = [host for host in causes.suspected(cause, effects) if host in groups]
        if suspected:
            has_midonet = any({"compute", "gateway", "api"}.intersection(groups[host]) for host in suspected)
            skip = ("topology", "probes", "tunnels", "neighbours", *(() if has_midonet else ("agent", "datapath")))
            unlike = causes.differences(suspected, *causes.peers(suspected, groups), features_of, once_of)
            found[number] = replace(cause, differences=unlike)
    return tuple(found)


def _last_healthy(record: Record) -> Record | None:
    """The record of the last run in which all was well, if it is still beside this one: a manifest may name any path."""
    with contextlib.suppress(RecordError):
        path = record.manifest.get("last_healthy")
        return Record.open(record.path.parent / Path(path).name) if isinstance(path, str) and path else None
    return None


def _roles_of(record: Record) -> list[str]:
    """The roles that judge this record: those of its manifest, in the order of the walk."""
    named = _list(record.rules.get("roles"))
    existing = roles()
    return [role for role in dict.fromkeys(named) if role in existing] or existing


def _times(manifest: Mapping[str, Any]) -> Times:
    started, finished = manifest.get("started"), manifest.get("finished")
    seconds = None
    with contextlib.suppress(ValueError, TypeError):
        seconds = (datetime.datetime.fromisoformat(str(finished)) - datetime.datetime.fromisoformat(str(started))).total_seconds()
    return {"started": str(started) if started else None, "finished": str(finished) if finished else None, "seconds": seconds}


def _errors_while_asking(record: Record) -> list[str]:
    if _ERRORS not in record.files.names():
        return []
    lines = record.read_text(_ERRORS).splitlines()
    return [line[len(_ERROR_HEAD) :].partition(" ")[2] for line in lines if line.startswith(_ERROR_HEAD)]


# ---- reports


@_without_collector()
def render(record: Record, result: Mapping[str, Any], width: int = _SCREEN_WIDTH) -> list[str]:
    """Write the reports of a diagnosis into its record. Raises RecordError when it cannot be written.

    A report that breaks is left out and named in the diagnosis, which is then written again, and in the list that is returned: the
    others must not be lost.
    """
    rules = _Rules.of(record, same_run=True)
    judgements = _judgements(record, _roles_of(record), rules).values()
    hosts = _hosts_of(record, rules)
    quote = _quotes(record)

    def page() -> list[str]:
        probes = (
            chain(one.not_quiet(check, with_evidence=()), () if check in TUNNEL_CHECKS else one.quiet_of(check))
            for one in judgements
            for check in PICTURE_CHECKS
        )
        fine = (one.passed_pairs(check) for one in judgements for check in TUNNEL_CHECKS)
        return [html(result, quote, hosts.labels, chain.from_iterable(probes), chain.from_iterable(fine))]

    def cases() -> Iterable[str]:
        findings = (finding for judgement in judgements for finding in judgement.not_quiet(with_evidence=()))
        return junit(result, findings, hosts.roles, (some for judgement in judgements for some in judgement.quiet_counts()))

    makers: dict[str, Callable[[], Iterable[str]]] = {
        "screen.txt": lambda: [screen(result, width, report="report.html")],
        "junit.xml": cases,
        "report.md": lambda: [markdown(result, quote)],
        "report.html": page,
    }
    errors = []
    for name, make in makers.items():
        try:
            record.write_stream(name, make())
        except RecordError:
            raise
        except Exception as error:
            errors.append(f"{name}: {crash_text(error)}")
    if errors:
        told = {**result, "tool_errors": [*result["tool_errors"], *errors], "verdict": {**result["verdict"], "tool_failed": True}}
        record.write_json("diagnosis.json", told)
    return errors


def _quotes(record: Record) -> Quote:
    """Command output for the report to quote: (file in the record, output of the first round that has one)."""
    known = set(record.hosts())

    @lru_cache(maxsize=16)  # many findings also quote the same few servers
    def outputs(host: str) -> dict[str, str]:
        rounds = sorted(record.outputs(host).items(), reverse=True)
        return {item: text for (item, _round), output in rounds if (text := output.stdout + output.stderr)}

    def quote(host: str, item: str) -> tuple[str, str]:
        if host not in known:
            return "", ""
        return f"hosts/{record.directory(host)}/{safe_name(item.partition('.')[0])}.evidence", outputs(host).get(item, "")

    return quote


# ---- small things


def _dict(value: Any) -> dict[str, Any]:
    return value if isinstance(value, dict) else {}


def _list(value: Any) -> list[Any]:
    return value if isinstance(value, list) else []
