# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The checks, thresholds and waivers that apply to a record."""

from __future__ import annotations

import datetime
import re
from collections.abc import Collection, Mapping, Sequence
from fnmatch import fnmatchcase, translate
from functools import cached_property, lru_cache
from pathlib import Path
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from .. import causes
from ..check_files import role_files, role_of_file
from ..checks import Check, CheckError, compile_checks, load_checks
from ..diagnosis.check_details import CheckDetails
from ..diagnosis.waivers import WaiverRule, load_waivers
from ..expectations.file import Expectation, load_expectations
from ..grouping import group_by
from ..model import EXPECTATIONS_CHECK, Finding
from ..record.commands import only_for_other_layers
from ..record.record import Record
from ..report.pictures import checks_drawn
from ..schema import FileError
from . import cache_keys
from .gc_tuning import without_garbage_collection

# This role checks the run itself, and takes the checks that no other role claims.
_REPORT_ROLE = "report"
# This role needs every command to run, because it searches all their error messages for signs of broken files.
# These belong to no host, so a run that reads only the part of the topology around its hosts leaves their checks out.
_FACTS_OF_WHOLE_CLOUD = frozenset(
    f"fleet.{name}"
    for name in (
        "broken_nodes",
        "container_scheduling",
        "full_networks",
        "load_balancers",
        "peering_tables",
        "peering_tunnels",
        "test_networks",
        "topology_coverage",
        "vpns",
    )
)
_ROLE_NEEDING_ALL_COMMANDS = "underlay"
HOST_RESPONDED = "meta.host.answered"
# These facts are slow to build, because they decode every rule in the topology.
_FACTS_DECODING_ALL_CHAIN_RULES = frozenset({"fleet.broken_nodes", "fleet.topology_coverage"})


class CheckConfig(Struct, frozen=True, dict=True):
    """The configuration that turns a record's facts into findings.

    Attributes:
        checks: The applicable checks: the collection's, then the operator's own.
        edges: The cause-and-effect relations between checks.
        details: The checks' labels, proofs and other report settings.
        maintenance: Glob patterns for the hosts that the operator has put into maintenance or disabled in Nova.
        today: The day of the run, against which waivers expire.
        unselected: The IDs of the checks that midonet_checks leaves out.
    """

    checks: Sequence[Check]
    edges: causes.Edges
    details: CheckDetails
    thresholds: Mapping[str, Any]
    waivers: Sequence[WaiverRule]
    maintenance: Sequence[str]
    today: datetime.date
    unselected: frozenset[str] = frozenset()
    expectations: Sequence[Expectation] = ()

    @classmethod
    def of(cls, record: Record) -> CheckConfig:
        """Build the configuration that a record's manifest asks for.

        Raises:
            FileError: The operator's checks, waivers or expectations in the record are invalid.
        """
        run = record.run
        checks, edges = record.memo("checks", run.checks, lambda: with_stored_checks(run.checks, str(record.path)))
        operator_checks = checks[len(collection_checks()) :]
        return cls(
            checks=_assigned_to_roles(_applicable(checks, record), record),
            edges=edges,
            details=CheckDetails.with_custom_checks(check.definition for check in operator_checks),
            thresholds=thresholds_of(record),
            waivers=load_waivers(run.waivers),
            maintenance=[*run.maintenance, *sorted(set(run.nova.disabled).intersection(record.hosts()))],
            today=day_of(record),
            unselected=_unselected(checks, run.options.checks),
            expectations=load_expectations(run.expectations),
        )

    def is_in_maintenance(self, host: str) -> bool:
        """Return whether the host matches a maintenance pattern or is disabled in Nova."""
        return self._maintenance_pattern.fullmatch(host) is not None

    @cached_property
    def _maintenance_pattern(self) -> re.Pattern[str]:
        """All maintenance patterns as one regex, because a group or Nova may name a thousand hosts. "(?!)" matches nothing."""
        return re.compile("|".join(map(translate, self.maintenance)) or "(?!)")

    def is_out_of_service(self, host: str) -> bool:
        """Return whether the host is in maintenance, or has an unexpired waiver for all its checks."""
        waivers = (waiver for waiver in self.waivers if waiver.is_for_whole_hosts and not waiver.expired(self.today))
        return self.is_in_maintenance(host) or any(fnmatchcase(host, waiver.host) for waiver in waivers)

    def may_suppress(self, finding: Finding) -> bool:
        """Return whether maintenance or a waiver matches the finding, so that the diagnosis might suppress it."""
        return self.is_in_maintenance(finding.subject.host) or any(waiver.covers(finding) for waiver in self.waivers)

    @cached_property
    def checks_with_unreported_subjects(self) -> set[str]:
        """The IDs of the checks whose passed and skipped subjects are always stored individually, rather than just counted.

        These subjects are needed to rule out root causes, to show that cloud functions work, and to draw the report's pictures.
        """
        traits = self.edges.traits
        for_causes = causes.required_passing_checks(self.edges, ()).union(
            *traits.having("ruled_out_by").values(), traits.having("shows_partition")
        )
        peer_probes = self.details.having("probes_peer")
        proofs_that_functions_work = self.details.having("shows")
        substitutes = self.details.having("covered_by").values()
        return for_causes.union(checks_drawn(self.details), peer_probes, proofs_that_functions_work, *substitutes)

    def values_of_unreported_subjects(self, check: str) -> Collection[str]:
        """Return the names of the values that root causes and pictures need from a check's passed and skipped subjects."""
        for_causes = causes.required_passing_values(self.edges, check)
        for_pictures = checks_drawn(self.details).get(check, ())
        return for_causes.union(for_pictures)

    def without_cloud_simulation(self) -> CheckConfig:
        """Return a copy without the checks that simulate the whole cloud."""
        return replace(self, checks=_without_cloud_simulation(self.checks))

    def without_slow_checks(self) -> CheckConfig:
        """Return a copy without the checks that simulate the whole cloud or decode every rule of MidoNet's chains."""
        checks = _without_cloud_simulation(self.checks)
        return replace(self, checks=[check for check in checks if ".".join(check.subjects_path) not in _FACTS_DECODING_ALL_CHAIN_RULES])

    def checks_of(self, *wanted_roles: str) -> list[Check]:
        """Return the selected checks that these roles evaluate, in the order of the roles."""
        return [check for role in wanted_roles for check in self._selected_by_role.get(role, ())]

    @cached_property
    def _selected_by_role(self) -> Mapping[str, Sequence[Check]]:
        return group_by((check for check in self.checks if check.id not in self.unselected), role_of)


@lru_cache(maxsize=1)
def roles() -> tuple[str, ...]:
    """Return the names of the Ansible roles that have checks, with the report role last."""
    return tuple(dict.fromkeys(map(role_of_file, _check_files())))


def roles_of(record: Record) -> list[str]:
    """Return the known roles that the record's manifest lists, in its order, or all roles if it lists none."""
    requested = dict.fromkeys(record.run.roles)
    return [role for role in requested if role in roles()] or list(roles())


def checks_left_out(record: Record, check_config: CheckConfig) -> dict[str, str]:
    """Return the checks that a partial run does not evaluate, as {check ID: role}.

    A run is partial with midonet_checks, midonet_layers or tags, and if a role is used alone.
    """
    evaluated = {check.id for check in check_config.checks_of(*roles_of(record))}
    return {check.id: role_of(check) for check in check_config.checks if check.id not in evaluated}


def unneeded_commands(record: Record) -> set[str]:
    """Return the IDs of the commands that can be skipped because the run is limited to certain layers (roles).

    Only a plain diagnosis of the fleet skips any: a watch, a connectivity test, the operator's own checks and the underlay role may all
    need other layers' output. A caller that skips commands must pass their IDs to Record.write_host_output().
    """
    run = record.run
    layers = roles_of(record)
    only_checks_layers = run.playbook.diagnoses and run.playbook.collects_from_fleet and not run.watch_s and not run.connectivity
    if only_checks_layers and not run.checks and _ROLE_NEEDING_ALL_COMMANDS not in layers:
        return only_for_other_layers(layers)
    return set()


def role_of(check: Check) -> str:
    """Return the role that evaluates a check, which is the report role unless the check names a known one."""
    return check.role if check.role in roles() else _REPORT_ROLE


@lru_cache(maxsize=1)
@without_garbage_collection()
def collection_checks() -> tuple[Check, ...]:
    """Load the checks of the collection's own roles.

    Compiling them takes 100 ms and is done once per process, so a parent process may call this before it forks.
    """
    cache_keys.code_version()  # fill this cache before a fork, too
    return tuple(load_checks(_check_files()))


@lru_cache(maxsize=1)
@without_garbage_collection()
def collection_edges() -> causes.Edges:
    """Return the cause-and-effect relations (edges) and traits that the collection's own checks declare."""
    return causes.read_edges(collection_checks())


def with_own_checks(files: Sequence[tuple[Path, Any]]) -> tuple[Sequence[Check], causes.Edges]:
    """Return the collection's checks followed by the operator's checks from `files`, and the cause-and-effect edges of them all.

    Args:
        files: The path and the content of each.

    Raises:
        FileError: A file is invalid. The message is one line.
    """
    if not files:
        return collection_checks(), collection_edges()
    checks = compile_checks(files, loaded=collection_checks())
    return checks, causes.read_edges(checks)


def thresholds_of(record: Record) -> dict[str, Any]:
    """Return the checks' thresholds by name: the roles' defaults, overridden by the record's manifest."""
    defaults = collection_checks()[-1].thresholds  # thresholds accumulate from file to file, so the last check has them all
    return {**defaults, **record.run.limits}


def day_of(record: Record) -> datetime.date:
    """Return the day on which the run started, or today in UTC if the record has no valid start time.

    Waivers expire relative to this day, so that an old record keeps its diagnosis.
    """
    try:
        return datetime.date.fromisoformat(str(record.run.started)[:10])
    except ValueError:
        return datetime.datetime.now(datetime.UTC).date()


def with_stored_checks(files: Sequence[Mapping[str, Any]], source: str) -> tuple[Sequence[Check], causes.Edges]:
    """Load the collection's checks plus the operator's check files as a manifest stores them, and return them with their edges.

    Raises:
        CheckError: The stored checks are invalid. The message names their `source`.
    """
    contents = [dict(entry) for entry in files]
    try:
        return with_own_checks([(Path(str(content.pop("file", None) or "checks.yml")), content) for content in contents])
    except FileError as error:
        raise CheckError(f"{source}: its own checks cannot be used; analyse it with midonet_rules=ours: {error}") from None


def _unselected(checks: Sequence[Check], patterns: Sequence[str]) -> frozenset[str]:
    """Return the IDs of the checks that the patterns leave out. As with layers, the checks about the run itself are always evaluated."""
    if not patterns:
        return frozenset()
    return frozenset(check.id for check in checks if check.role != _REPORT_ROLE and not check.matches(*patterns))


def _applicable(checks: Sequence[Check], record: Record) -> Sequence[Check]:
    """Filter out the checks that do not apply to this kind of run."""
    if record.run.slices:  # slices are collected separately, so their evidence may differ in age
        checks = [check for check in checks if check.id != "meta.evidence.age"]
    if record.run.left_out or record.run.hosts_of_missing_slices:  # uncollected hosts would look like agents missing from the inventory
        checks = [check for check in checks if check.id != "meta.inventory.matches"]
    if not record.run.expectations:
        checks = [check for check in checks if check.id != EXPECTATIONS_CHECK]
    if record.run.focus_hosts:
        checks = _for_part_of_topology(checks, has_vms_to_verify=bool(record.run.focus))
    return checks if record.run.playbook.simulates_cloud else _without_cloud_simulation(checks)


def _for_part_of_topology(checks: Sequence[Check], has_vms_to_verify: bool) -> Sequence[Check]:
    """Return the checks that a run evaluates on the part of the topology around its hosts."""
    checks = [check for check in checks if check.definition.subjects not in _FACTS_OF_WHOLE_CLOUD]
    return checks if has_vms_to_verify else _without_cloud_simulation(checks)


def _without_cloud_simulation(checks: Sequence[Check]) -> Sequence[Check]:
    """Return the checks that a trace evaluates: all except the ones that simulate the whole cloud."""
    return [check for check in checks if not check.definition.not_in_trace]


def _assigned_to_roles(checks: Sequence[Check], record: Record) -> Sequence[Check]:
    """Return the checks, reassigning some to the run's first role if it is a role in the user's playbook.

    The report role does not run in that case, so the standalone role takes over the checks without a known role, and the check that each
    host responded.
    """
    if not record.run.playbook.is_role:
        return checks
    role = roles_of(record)[0]
    assigned = []
    for check in checks:
        needs_role = check.role not in roles() or check.id == HOST_RESPONDED
        assigned.append(replace(check, role=role) if needs_role else check)
    return assigned


@lru_cache(maxsize=1)
def _check_files() -> list[Path]:
    """Return the paths of the roles' check files, sorted, with the report role's last."""
    return sorted(role_files(), key=lambda path: (role_of_file(path) == _REPORT_ROLE, path))
