# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The checks, thresholds and waivers that apply to a record."""

from __future__ import annotations

import datetime
import json
import re
import tempfile
from collections.abc import Mapping, Sequence
from fnmatch import fnmatchcase, translate
from functools import cached_property, lru_cache
from pathlib import Path
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from .. import causes, texts
from ..check_files import role_files
from ..checks import Check, CheckError, load_checks
from ..diagnosis.check_details import CheckDetails
from ..diagnosis.waivers import WaiverRule, load_waivers
from ..fleet.known_messages import known_messages
from ..model import Finding
from ..record.commands import only_for_other_layers
from ..record.names import safe_name
from ..record.record import Record, to_json
from ..report.pictures import checks_drawn
from ..schema import FileError
from . import cache_keys
from .gc_tuning import without_garbage_collection

# This role checks the run itself, and takes the checks that no other role claims.
_REPORT_ROLE = "report"
# The underlay looks for broken files in the errors of every command.
_ROLE_OF_EVERY_COMMAND = "underlay"
_HOST_RESPONDED = "meta.host.answered"
_FACTS_OF_EVERY_RULE = frozenset({"fleet.broken_nodes", "fleet.topology_coverage"})


class CheckConfig(Struct, frozen=True, dict=True):
    """Everything that decides a record's findings.

    maintenance     patterns of the hosts that the operator has taken out of service, here or in Nova
    stamp           changes when a rule or the facts do
    facts_key  changes when the facts do
    """

    checks: Sequence[Check]
    edges: causes.Edges
    details: CheckDetails
    thresholds: Mapping[str, Any]
    waivers: Sequence[WaiverRule]
    maintenance: Sequence[str]
    today: datetime.date
    findings_key: str
    facts_key: str

    @classmethod
    def of(cls, record: Record) -> CheckConfig:
        """Return the rules of a record. Raises FileError if its own checks or waivers are wrong."""
        facts_key = cache_keys.facts_key(record)
        confirmations = [(cache_keys.facts_key(round_record), round_record.run.lookup) for round_record in record.confirmation_rounds()]
        key = facts_key, confirmations, to_json(record.run)
        return record.memo("rules", key, lambda: cls._load(record, facts_key, confirmations))

    @classmethod
    def _load(cls, record: Record, facts_key: str, confirmations: object) -> CheckConfig:
        run = record.run
        thresholds = thresholds_of(record)
        today = day_of(record)
        maintenance = [*run.maintenance, *sorted(set(run.nova.disabled).intersection(record.hosts()))]
        inputs = (
            facts_key,
            run.lookup,
            confirmations,
            [path.read_text("utf-8") for path in _check_files()],
            known_messages(),
            str(texts.catalogue()),
            run.checks,
            run.waivers,
            maintenance,
            thresholds,
            str(today),
        )
        checks, edges = record.memo("checks", run.checks, lambda: _checks_for(record))
        return cls(
            checks=_assigned_to_roles(_applicable(checks, record), record),
            edges=edges,
            details=CheckDetails.with_own(check.definition for check in checks[len(collection_checks()) :]),
            thresholds=thresholds,
            waivers=load_waivers(run.waivers),
            maintenance=maintenance,
            today=today,
            findings_key=cache_keys.findings_key(inputs),
            facts_key=facts_key,
        )

    def is_in_maintenance(self, host: str) -> bool:
        return self._maintenance_pattern.fullmatch(host) is not None

    @cached_property
    def _maintenance_pattern(self) -> re.Pattern[str]:
        """All maintenance patterns as one regex, because a group or Nova may name a thousand hosts. "(?!)" matches nothing."""
        return re.compile("|".join(map(translate, self.maintenance)) or "(?!)")

    def is_out_of_service(self, host: str) -> bool:
        """Tell whether the host is in maintenance, or waived as a whole."""
        waivers = (rule for rule in self.waivers if rule.is_for_whole_hosts and not rule.expired(self.today))
        return self.is_in_maintenance(host) or any(fnmatchcase(host, rule.host) for rule in waivers)

    def may_suppress(self, finding: Finding) -> bool:
        return self.is_in_maintenance(finding.subject.host) or any(rule.covers(finding) for rule in self.waivers)

    @cached_property
    def checks_with_unreported_subjects(self) -> set[str]:
        """The checks whose passed and skipped subjects are always kept, for root causes, the state of functions or pictures."""
        traits = self.edges.traits
        for_causes = causes.checks_to_know(self.edges, ()).union(*traits.having("ruled_out_by").values(), traits.having("shows_partition"))
        return for_causes.union(checks_drawn(self.details), self.details.having("probes_peer"), self.details.having("shows"))

    def without_slow_checks(self) -> CheckConfig:
        """Without the checks that simulate the whole cloud, or decode every rule."""
        quick = [check for check in checks_of_trace(self.checks) if ".".join(check.subjects) not in _FACTS_OF_EVERY_RULE]
        return replace(self, checks=quick)

    def checks_of(self, *wanted_roles: str) -> list[Check]:
        """The checks that these roles evaluate, role by role."""
        return [check for role in wanted_roles for check in self.checks if role_of(check) == role]


@lru_cache(maxsize=1)
def roles() -> tuple[str, ...]:
    """The roles that have checks, the report last."""
    return tuple(path.parent.name for path in _check_files())


def roles_of(record: Record) -> list[str]:
    """The roles that the record's manifest names, in its order; all roles if it names none."""
    named = dict.fromkeys(record.run.roles)
    return [role for role in named if role in roles()] or list(roles())


def unneeded_commands(record: Record) -> set[str]:
    """Return the IDs of the commands that the run's layers do not need. Whoever skips them must tell Record.write_host_output()."""
    run, layers = record.run, roles_of(record)
    only_checks_layers = run.playbook.diagnoses and run.playbook.collects_from_fleet and not run.watch_s and not run.connectivity
    if only_checks_layers and not run.checks and _ROLE_OF_EVERY_COMMAND not in layers:
        return only_for_other_layers(layers)
    return set()


def role_of(check: Check) -> str:
    """The role that evaluates a check."""
    return check.role if check.role in roles() else _REPORT_ROLE


@lru_cache(maxsize=1)
@without_garbage_collection()
def collection_checks() -> tuple[Check, ...]:
    """The checks of the collection's own roles, compiled once per process (100 ms): a parent may do it before it forks."""
    cache_keys.code_version()  # cached too
    return tuple(load_checks(_check_files()))


@lru_cache(maxsize=1)
@without_garbage_collection()
def collection_edges() -> causes.Edges:
    """The edges and traits of the collection's own checks."""
    return causes.read_edges(collection_checks())


def with_own_checks(files: Sequence[Path]) -> tuple[Sequence[Check], causes.Edges]:
    """The collection's checks followed by those of an operator's files, and the edges of all. Raises FileError, one line."""
    if not files:
        return collection_checks(), collection_edges()
    checks = load_checks(files, loaded=collection_checks())
    return checks, causes.read_edges(checks)


def thresholds_of(record: Record) -> dict[str, Any]:
    """The thresholds: the defaults of the roles, overridden by the manifest."""
    defaults = collection_checks()[-1].thresholds  # a check knows those of all files before it
    return {**defaults, **record.run.limits}


def day_of(record: Record) -> datetime.date:
    """The day of the run. It decides which waivers still hold, so that an old record keeps its diagnosis."""
    try:
        return datetime.date.fromisoformat(str(record.run.started)[:10])
    except ValueError:
        return datetime.datetime.now(datetime.timezone.utc).date()


def _checks_for(record: Record) -> tuple[Sequence[Check], causes.Edges]:
    """The collection's checks, and the operator's own that the manifest keeps."""
    if not record.run.checks:
        return with_own_checks([])

    with tempfile.TemporaryDirectory() as directory:
        paths = []
        for number, entry in enumerate(record.run.checks, start=1):
            content = dict(entry)
            name = str(content.pop("file", None) or "checks.yml")
            path = Path(directory) / f"{number}-{safe_name(name)}"
            path.write_text(json.dumps(content), "utf-8")
            paths.append(path)
        try:
            return with_own_checks(paths)
        except FileError as error:
            mistake = str(error).replace(f"{directory}/", "")
            raise CheckError(f"{record.path}: its own checks cannot be used; analyse it with midonet_rules=ours: {mistake}") from None


def _applicable(checks: Sequence[Check], record: Record) -> Sequence[Check]:
    """The checks that make sense for this kind of run."""
    if record.run.slices:  # they may start at any time
        checks = [check for check in checks if check.id != "meta.evidence.age"]
    if record.run.left_out or record.run.hosts_of_missing_slices:  # those hosts cannot be told from agents outside the inventory
        checks = [check for check in checks if check.id != "meta.inventory.matches"]
    return checks if record.run.playbook.simulates_cloud else checks_of_trace(checks)


def checks_of_trace(checks: Sequence[Check]) -> Sequence[Check]:
    """The checks without those that simulate the whole cloud."""
    return [check for check in checks if not check.definition.not_in_trace]


def _assigned_to_roles(checks: Sequence[Check], record: Record) -> Sequence[Check]:
    """For a role used alone, give it the checks without a role and _HOST_RESPONDED, because the report role does not run after it."""
    if not record.run.playbook.is_role:
        return checks
    role = roles_of(record)[0]
    return [replace(check, role=role) if check.role not in roles() or check.id == _HOST_RESPONDED else check for check in checks]


@lru_cache(maxsize=1)
def _check_files() -> list[Path]:
    return sorted(role_files(), key=lambda path: (path.parent.name == _REPORT_ROLE, path))
