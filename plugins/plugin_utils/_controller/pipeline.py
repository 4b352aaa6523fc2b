# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""From a record to its reports: facts, findings, diagnosis. The same for a run that is under way and for a record of old.

    fleet_of    facts of all hosts → what exists only between them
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
import tempfile
import traceback
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import lru_cache
from pathlib import Path
from typing import Any, NamedTuple

from ...module_utils._host.facts import HostFacts
from . import COLLECTION, causes, fleet, texts
from .checks import Check, Quiet, WaiverRule, judged, judged_in_short, load_checks, load_limits, load_waivers
from .host_facts import each as each_host
from .host_facts import facts_of, with_shared_parts
from .model import Cause, Finding, Subject
from .record.findings import CheckResults, FindingsWriter
from .record.findings import read as read_findings
from .record.names import safe_name
from .record.record import Record, RecordError
from .report.comparison import Side, comparison
from .report.confirm import as_given
from .report.diagnosis import REACHABILITY, THRESHOLDS, HostSummary, Material, diagnosis
from .report.html import comparison_html, html
from .report.junit import junit
from .report.markdown import markdown
from .report.pictures import PICTURE_CHECKS
from .report.quotes import Quote
from .report.screen import screen
from .report.types import Threshold, Times
from .report.verdict import scope

# The role that judges the run itself, and what no other role claims.
_REPORT = "report"

# Where the controller half keeps what failed in our own code while hosts were asked.
_ERRORS = "errors.log"
_ERROR_HEAD = "==== "

_SCREEN_WIDTH = 100

# The code that facts come from.
_ROOMS_OF_FACTS = (*(f"module_utils/_host/{room}" for room in ("facts", "flows", "parsers")), "plugin_utils/_controller/fleet")

# Causes for which hosts are compared: as many as the screen shows in full.
_COMPARED_CAUSES = 3

# What of a host's own facts tells its place among others.
_LABELS = ("kernel", "os_version", "generation")


# ---- facts


class _Kept(NamedTuple):
    """What is kept of a host's facts once all of them were seen.

    host   for the facts of the fleet
    parts  what the checks of single hosts look at
    known  of its place ("kernel", …), and the items that it did not answer ("missing")
    """

    host: fleet.Host
    parts: dict[str, Any]
    known: dict[str, Any]
    crashes: list[str]


def _keep(facts: HostFacts, parts: Collection[str]) -> _Kept:
    facts = with_shared_parts(facts)
    info: Mapping[str, Any] = facts["host"] or {}
    about = facts["about"]
    return _Kept(
        fleet.read_host(facts),
        {name: value for name, value in facts.items() if name in parts},
        {name: info[name] for name in (*_LABELS, "missing", "uid") if info.get(name) not in (None, "", [])},
        [f"facts of {info.get('name')}, {subsystem}: {one['crash']}" for subsystem, one in about.items() if one["crash"]],
    )


@dataclass
class _HostSummaries:
    """What the diagnosis needs to know of the facts of hosts, apart from findings: kept so that they need not be made for it.

    known    host → what is known of its place ("kernel", …), and the items that it did not answer ("missing")
    crashes  which facts broke our own code, one line each
    unread   what could not be read of the record
    errors   what else broke: facts of a host or of the fleet
    """

    known: dict[str, dict[str, Any]] = field(default_factory=dict)
    crashes: list[str] = field(default_factory=list)
    unread: list[str] = field(default_factory=list)
    errors: list[str] = field(default_factory=list)


class _Facts(NamedTuple):
    """hosts: what checks of single hosts look at; fleet: what exists only between hosts; told: what was seen of the hosts on the way."""

    hosts: list[dict[str, Any]]
    fleet: dict[str, Any]
    told: _HostSummaries


def fleet_of(record: Record) -> dict[str, Any]:
    """The facts that exist only between hosts."""
    return _facts(record, ()).fleet


def _facts(record: Record, checks: Iterable[Check]) -> _Facts:
    """Everything that these checks look at. What cannot be made is left out and remembered: the rest is judged nevertheless."""
    parts = frozenset({"about", "host"}.union(*(check.parts for check in checks)))
    told = _HostSummaries()
    hosts: list[fleet.Host] = []
    looked_at: list[dict[str, Any]] = []
    for name, kept in each_host(record, lambda facts: _keep(facts, parts)):
        if isinstance(kept, RecordError):
            raise kept
        if isinstance(kept, Exception):
            told.errors.append(f"facts of {name}: {_reason(kept)}")
            continue
        hosts.append(kept.host)
        looked_at.append(kept.parts)
        told.known[name] = kept.known
        told.crashes += kept.crashes
    told.unread = list(record.problems)
    try:
        between = fleet.of_hosts(hosts)
    except Exception as error:  # the checks of single hosts can still be judged
        between = fleet.of_hosts([])
        told.errors.append(f"facts of the fleet: {_reason(error)}")
    return _Facts(looked_at, between, told)


def _read_told(record: Record, stamp: str) -> _HostSummaries | None:
    """What was seen of the hosts when they were judged, if it still holds."""
    kept = record.read_json("hosts.json", derived=True)
    if not isinstance(kept, dict) or kept.get("stamp") != stamp or not isinstance(kept.get("known"), dict):
        return None
    return _HostSummaries(kept["known"], *([str(line) for line in _list(kept.get(name))] for name in ("crashes", "unread", "errors")))


def _stamp_of_facts(record: Record) -> str:
    """Changes when the evidence does, or the code that reads it."""
    total = hashlib.sha256(_version_of_code(*_ROOMS_OF_FACTS).encode())
    for host in record.hosts():
        total.update(f"\n{host!r} {record.stamp(host)}".encode("utf-8", "surrogatepass"))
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


def judge(
    record: Record,
    role: str,
    limits: Mapping[str, Any] | None = None,
    waivers: Sequence[WaiverRule] | None = None,
    checks: Sequence[Check] | None = None,
) -> CheckResults:
    """Judge the whole fleet by the checks of `role`, and keep the findings in the record.

    limits, waivers and checks are those of the record's manifest. Others can be given to try them out: then nothing is
    kept, because a diagnosis is always made by what the manifest says. Raises CheckError when a file of checks,
    thresholds or waivers is wrong.
    """
    rules = _Rules.of(record)
    if limits is None and waivers is None and checks is None:
        return _judgement(record, role, rules)
    given = _Rules(
        checks=rules.checks if checks is None else checks,
        limits=rules.limits if limits is None else limits,
        waivers=rules.waivers if waivers is None else waivers,
        today=rules.today,
        stamp="",
        stamp_of_facts=rules.stamp_of_facts,
    )
    return _judged_anew(record, [role], given, keep=False)[role]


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
    def of(cls, record: Record) -> _Rules:
        manifest = record.rules
        limits, today = _limits_of(record), _day_of(record)
        written = [path.read_text("utf-8") for path in _check_files()] + [texts.t("word.language")]
        facts = _stamp_of_facts(record)
        given = (manifest.get("checks"), manifest.get("waivers"))
        used = (facts, _version_of_code("plugin_utils/_controller/checks"), written, given, limits, str(today))
        return cls(
            checks=checks_for(record),
            limits=limits,
            waivers=load_waivers(_list(manifest.get("waivers"))),
            today=today,
            stamp=hashlib.sha256(json.dumps(used, sort_keys=True, default=str).encode()).hexdigest(),
            stamp_of_facts=facts,
        )


def _judgement(record: Record, role: str, rules: _Rules) -> CheckResults:
    return _judgements(record, [role], rules)[role]


def _judgements(record: Record, wanted: Sequence[str], rules: _Rules, every: bool = False) -> dict[str, CheckResults]:
    """Judgements by role: as kept in the record, or made anew and kept. every: with a finding of each subject that passed.

    When one has to be made, all roles of the record are judged: the facts of every host are then made once, and not once
    for each role.
    """
    found = {role: read_findings(record, role, rules.stamp, every) for role in wanted}
    kept = {role: one for role, one in found.items() if one is not None}
    if len(kept) == len(found):
        return kept
    made = _judged_anew(record, list(dict.fromkeys([*wanted, *_roles_of(record)])), rules, every=every)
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
            gc.enable()


@_without_collector()
def _judged_anew(record: Record, wanted: Sequence[str], rules: _Rules, keep: bool = True, every: bool = False) -> dict[str, CheckResults]:
    checks = {role: _checks_of(role, rules.checks) for role in wanted}
    role_of = {check.id: role for role in wanted for check in checks[role]}
    facts = _facts(record, rules.checks)
    if keep:
        with contextlib.suppress(RecordError):
            record.write_json("hosts.json", {"stamp": rules.stamp_of_facts, **vars(facts.told)}, derived=True)

    def attempt(kept: bool, judge: _Judge) -> dict[str, CheckResults]:
        asserts = {role: {check.id: check.asserts for check in checks[role]} for role in wanted}
        writing = {role: FindingsWriter(role, rules.stamp, asserts[role], judge is not _in_short) for role in wanted}
        try:
            for one in writing.values() if kept else ():
                one.open(record)
            for told in judge([check for role in wanted for check in checks[role]], facts, rules):
                writer = writing[role_of.get(told.check, wanted[-1])]
                if isinstance(told, Finding):
                    writer.add(told)
                else:
                    writer.add_quiet(told.check, told.counts, told.hosts, told.findings)
            return {role: one.close(record, facts.told.errors) for role, one in writing.items()}
        except BaseException as error:
            for one in writing.values():
                one.abort(error)
            raise

    for judge in (_at_once if every else _in_short, _one_by_one):
        for kept in (True, False) if keep else (False,):
            try:
                return attempt(kept, judge)
            except RecordError:
                raise
            except OSError:  # a record that cannot be written can still be judged
                if not kept:
                    raise
            except Exception:  # whatever it is: find out which check's it is
                if judge is _one_by_one:
                    raise
                break
    raise AssertionError("unreachable")


_Judge = Callable[[Sequence[Check], _Facts, _Rules], Iterator[Finding | Quiet]]


def _in_short(checks: Sequence[Check], facts: _Facts, rules: _Rules) -> Iterator[Finding | Quiet]:
    """The findings of what did not pass; whom the rest is about only where causes and pictures look at it."""
    edges = causes.load_edges()
    always = causes.checks_to_know(edges, [check.id for check in checks]) | {*PICTURE_CHECKS, *REACHABILITY}

    def asked(check: str, quiet: bool) -> Collection[str] | None:
        return causes.values_to_know(edges, check).union(PICTURE_CHECKS.get(check, ())) if not quiet or check in always else None

    return judged_in_short(checks, facts.hosts, facts.fleet, rules.limits, rules.waivers, rules.today, asked)


def _at_once(checks: Sequence[Check], facts: _Facts, rules: _Rules) -> Iterator[Finding]:
    return judged(checks, facts.hosts, facts.fleet, rules.limits, rules.waivers, today=rules.today)


def _one_by_one(checks: Sequence[Check], facts: _Facts, rules: _Rules) -> Iterator[Finding]:
    """Evaluate the checks one by one, so that only the one that breaks is lost."""
    for check in checks:
        try:
            yield from list(_at_once([check], facts, rules))
        except Exception as error:
            reason = f"the check crashed: {_reason(error)}"
            yield Finding(check.id, Subject(check.naming.kind), "error", check.layer, check.asserts, reason=reason)


def roles() -> list[str]:
    """The roles that have checks, the report last."""
    found = sorted(path.parent.name for path in (COLLECTION / "roles").glob("*/checks.yml"))
    return sorted(found, key=lambda role: role == _REPORT)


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
def collection_checks() -> tuple[Check, ...]:
    """The checks of the collection's own roles, compiled once per process (100 ms): a parent may do it before it forks."""
    return tuple(load_checks(_check_files()))


def _check_files() -> list[Path]:
    return [COLLECTION / "roles" / role / "checks.yml" for role in roles()]


def _checks_of(role: str, checks: Sequence[Check]) -> list[Check]:
    claimed = set(roles())
    return [check for check in checks if check.role == role or (role == _REPORT and check.role not in claimed)]


def _limits_of(record: Record) -> dict[str, Any]:
    """The thresholds: the defaults of the roles, and over them what the manifest says."""
    defaults = load_limits(sorted((COLLECTION / "roles").glob("*/defaults/main.yml")))
    given = record.rules.get("limits")
    return {**defaults, **given} if isinstance(given, dict) else defaults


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
def plan(record: Record, servers: Record | None = None) -> Plan:
    """Plan round 2 from the answers of round 1.

    servers  for a slice: a record with the server hosts that the slice lacks
    """
    kind = record.manifest.get("kind")
    if kind == "gather":
        found = (one for source in (servers, record) if source for one in each_host(source, fleet.read_host))
        params = fleet.plan_slice({name: host for name, host in found if isinstance(host, fleet.Host)}.values())
        with contextlib.suppress(RecordError):
            record.update_manifest({"fleet_probes": any("tunnel_peers" in one for one in params.values())})
        return Plan(params)
    rules = _Rules.of(record)
    checks = [check for role in _roles_of(record) for check in _checks_of(role, rules.checks)] if kind == "troubleshoot" else []
    facts = _facts(record, checks)
    certain: list[str] = []
    with contextlib.suppress(Exception):  # the diagnosis will meet the same error and report it; round 2 must not be lost
        certain = _certain(checks, facts, rules)
    return Plan(facts.fleet["round_two"], certain)


def _certain(checks: Sequence[Check], facts: _Facts, rules: _Rules) -> list[str]:
    """Titles of the conclusive causes. Only these checks are evaluated, and those that could explain them."""
    edges = causes.load_edges()
    conclusive = edges.rules.conclusive
    needed = {*conclusive, *(edge.cause for edge in edges if edge.effect in conclusive)}
    findings = [one for one in _in_short([check for check in checks if check.id in needed], facts, rules) if isinstance(one, Finding)]
    roots = causes.find(findings, edges, {}).causes
    return [one.title for one in roots if one.fails and one.certainty == "direct evidence" and one.findings[0].check in conclusive]


# ---- diagnosis


def diagnose(record: Record) -> dict[str, Any]:
    """Name the causes of everything that was found, and keep the diagnosis in the record.

    Roles that have not been judged yet, or from something that has changed since, are judged now.
    """
    result = _diagnosed(record)
    with contextlib.suppress(RecordError):
        record.write_json("diagnosis.json", result)
    return result


def _diagnosed(record: Record) -> dict[str, Any]:
    result: dict[str, Any] = json.loads(json.dumps(diagnosis(_material(record))))
    return result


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
        return (finding for judgement in judgements for finding in judgement.findings)

    return Side(str(record.path), _diagnosed(record), findings, record.hosts(), _limits_of(record))


def _material(record: Record) -> Material:
    rules = _Rules.of(record)
    judgements = _judgements(record, _roles_of(record), rules).values()
    edges = causes.load_edges()
    counts = {check: told for judgement in judgements for check, told in judgement.counts.items()}
    # A check that passed everywhere has nothing to explain, but for the few by which edges and the report tell who is who.
    telling = {check for check, told in counts.items() if set(told) - {"pass", "skipped"}}
    telling |= causes.checks_to_know(edges, [check for check, told in counts.items() if "unknown" in told or "error" in told])
    telling |= {*REACHABILITY}
    findings = [finding for judgement in judgements for finding in judgement.findings.of(telling.__contains__)]
    hosts, labels, told = _summaries(record, rules)
    errors = [*_errors_while_asking(record), *(error for judgement in judgements for error in judgement.tool_errors)]
    errors += [crash for crash in told.crashes if not any(error.startswith(crash.partition(": ")[0]) for error in errors)]
    try:
        naming = causes.find(findings, edges, labels)
    except Exception as error:  # then each failure stands for itself, and the reader is told
        naming = causes.RootCauses(())
        errors.append(f"naming the causes: {_reason(error)}")
    try:
        named = _with_differences(record, naming.causes, {check.id for check in rules.checks if check.effect})
    except Exception as error:  # the causes stand without them
        named = naming.causes
        errors.append(f"comparing hosts: {_reason(error)}")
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
        findings=findings,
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
    sources = [one for one in _list(given.get("inventory")) if isinstance(one, str) and one.isprintable()]
    return {**given, "inventory": [one for one in sources if not Path(os.path.realpath(one)).is_relative_to(inside)]}


def _with_differences(record: Record, named: Sequence[Cause], effects: Collection[str]) -> tuple[Cause, ...]:
    """The causes; the first ones that may only be effects with what sets their hosts apart. Facts are read again only for these."""
    groups = {host: entry.groups for host in record.hosts() if (entry := record.host(host)).state in ("complete", "partial")}

    def features_of(host: str, with_evidence: bool, source: Record = record) -> causes.Features:
        outputs = source.outputs(host) if with_evidence else {}
        return causes.features(facts_of(source, host), {item: output.stdout for (item, _round), output in outputs.items()})

    earlier = _last_healthy(record)

    def once_of(host: str) -> causes.Features:
        return features_of(host, True, earlier) if earlier is not None and host in earlier.hosts() else {}

    found = list(named)
    for number, cause in enumerate(named[:_COMPARED_CAUSES]):
        suspected = [host for host in causes.suspected(cause, effects) if host in groups]
        if suspected:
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


def _summaries(record: Record, rules: _Rules) -> tuple[list[HostSummary], dict[str, dict[str, str]], _HostSummaries]:
    """How each host answered, what is known of its place, and what its facts had to tell about themselves."""
    told = _read_told(record, rules.stamp_of_facts) or _facts(record, ()).told
    hosts: list[HostSummary] = []
    labels: dict[str, dict[str, str]] = {}
    for name in record.hosts():
        entry, known = record.host(name), _dict(told.known.get(name))
        missing = tuple(str(item) for item in _list(known.get("missing")))
        hosts.append(HostSummary(name, entry.groups, entry.state, entry.reason, missing if entry.state == "partial" else ()))
        shared = {label: str(known[label]) for label in _LABELS if known.get(label)}
        labels[name] = {**shared, "role": "+".join(entry.groups), **entry.labels}
    return hosts, labels, told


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


def render(record: Record, result: Mapping[str, Any], width: int = _SCREEN_WIDTH) -> list[str]:
    """Write the reports of a diagnosis into its record. Raises RecordError when it cannot be written.

    A report that breaks is left out and named in the diagnosis, which is then written again, and in the list that is returned: the
    others must not be lost.
    """
    rules = _Rules.of(record)
    judgements = _judgements(record, _roles_of(record), rules).values()
    labels = _summaries(record, rules)[1]
    quote = _quotes(record)

    def page() -> list[str]:
        probes = (finding for judgement in judgements for finding in judgement.findings.of(PICTURE_CHECKS.__contains__))
        return [html(result, quote, labels, probes)]

    def cases() -> Iterable[str]:
        findings = (finding for judgement in judgements for finding in judgement.findings)
        return junit(result, findings, {host: known["role"] for host, known in labels.items()})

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
            errors.append(f"{name}: {_reason(error)}")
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
        return f"hosts/{record.host(host).directory}/{safe_name(item.partition('.')[0])}.evidence", outputs(host).get(item, "")

    return quote


# ---- small things


def _reason(error: Exception) -> str:
    """What failed and where, in one line."""
    frames = traceback.extract_tb(error.__traceback__)
    place = f" ({Path(frames[-1].filename).name} line {frames[-1].lineno})" if frames else ""
    return " ".join(f"{type(error).__name__}: {error}".split())[:300] + place


def _dict(value: Any) -> dict[str, Any]:
    return value if isinstance(value, dict) else {}


def _list(value: Any) -> list[Any]:
    return value if isinstance(value, list) else []
