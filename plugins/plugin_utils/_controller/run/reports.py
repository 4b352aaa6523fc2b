# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write the reports of a diagnosis into its record."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from functools import lru_cache
from itertools import chain
from typing import Any

from ..checks.check import Check
from ..checks.load import known_schemas
from ..diagnosis.check_details import CheckDetails
from ..diagnosis.types import Diagnosis
from ..model import Finding, crash_text
from ..record.findings import CheckResults
from ..record.record import Record, RecordError, evidence_file_of
from ..report.affected_projects import AffectedProjects, affected_projects
from ..report.evidence_quotes import Quote
from ..report.html import html
from ..report.junit import junit
from ..report.markdown import markdown
from ..report.pictures import checks_drawn
from ..report.screen import screen
from ..report.spreadsheet import affected_csv
from .check_config import CheckConfig, roles_of
from .check_results import results_by_role
from .diagnosis_input import latest_vms
from .facts import HostOverview
from .host_facts import topology_of

# A description goes on with special values after its first clause.
_FIRST_CLAUSE = re.compile(r"(.*?)(?: \(count\)|, 0 to 1|[;:]|\.$|\. |$)")
_MAX_DESCRIPTION_LENGTH = 90


def write_reports(record: Record, diagnosis: Diagnosis, width: int) -> list[str]:
    """Returns one line for each report that crashed. Raises RecordError when the record cannot be written."""
    check_config = CheckConfig.of(record)
    results = results_by_role(record, roles_of(record), check_config).values()
    hosts = HostOverview.of(record, check_config)
    quote = _quotes_from(record)
    to_draw = _findings_to_draw(results, check_config.details)

    def page() -> str:
        return html(diagnosis, quote, hosts.labels, to_draw, meanings(check_config.checks), _drawings(diagnosis, record))

    renderers: dict[str, Callable[[], str]] = {
        "screen.txt": lambda: screen(diagnosis, width, report="report.html"),
        "junit.xml": lambda: _junit_report(diagnosis, results, hosts),
        "affected.csv": lambda: affected_csv(diagnosis["causes"], latest_vms(record, hosts, next(iter(results)).latest)),
        "report.md": lambda: markdown(diagnosis, quote),
        "report.html": page,
    }
    errors = []
    for name, render in renderers.items():
        try:
            record.write_text(name, render())
        except RecordError:
            raise
        except Exception as error:
            errors.append(f"{name}: {crash_text(error)}")
    return errors


def _drawings(diagnosis: Diagnosis, record: Record) -> AffectedProjects | None:
    """Draw the projects that the causes affect; None if there are none."""
    with_impact = [cause for cause in diagnosis["causes"] if cause["impact"]["vm_count"]]
    return affected_projects(topology_of(record), with_impact) if with_impact else None


def _junit_report(diagnosis: Diagnosis, results: Collection[CheckResults], hosts: HostOverview) -> str:
    findings = chain.from_iterable(role_results.reported() for role_results in results)
    quiet_counts = chain.from_iterable(role_results.quiet_counts for role_results in results)
    return junit(diagnosis, findings, hosts.roles, quiet_counts)


def _findings_to_draw(results: Iterable[CheckResults], details: CheckDetails) -> Iterator[Finding]:
    """The findings for the pictures, including those that passed."""
    for role_results in results:
        for check in checks_drawn(details):
            yield from role_results.reported(check)
            yield from role_results.unreported_of(check)


def _quotes_from(record: Record) -> Quote:
    """A function that gives a command's file in the record, and its output in the first round that has any."""
    hosts = set(record.hosts())

    @lru_cache(maxsize=16)  # many findings also quote the same few servers
    def outputs_of(host: str) -> dict[str, str]:
        texts: dict[str, str] = {}
        for (command_id, _round), output in sorted(record.outputs(host).items()):
            text = output.stdout + output.stderr
            if text:
                texts.setdefault(command_id, text)
        return texts

    def quote(host: str, command_id: str) -> tuple[str, str]:
        if host not in hosts:
            return "", ""
        path = f"hosts/{record.directory(host)}/{evidence_file_of(command_id)}"
        return path, outputs_of(host).get(command_id, "")

    return quote


def meanings(checks: Iterable[Check]) -> dict[str, dict[str, str]]:
    """By check and by path within its subjects, a short description. Paths without one of their own are left out."""
    return {check.id: _describe_paths(check) for check in checks}


def _describe_paths(check: Check) -> dict[str, str]:
    clauses = {path: _first_clause(_description([*check.subjects, *path.split(".")])) for path in check.paths}
    # Two sources of one type, such as two pings, have the same descriptions.
    uses = Counter(clauses.values())
    return {
        path: clause for path, clause in clauses.items() if uses[clause] == 1 and " " in clause and len(clause) <= _MAX_DESCRIPTION_LENGTH
    }


def _description(path: list[str]) -> str:
    """The schema's description of the fact at this path, which begins with "facts" or "fleet"; empty if it has none."""
    schema: Mapping[str, Any] = known_schemas()[path[0]]
    for name in path[1:]:
        record = schema.get("items", schema)
        schema = record.get("properties", {}).get(name, {})
    return str(schema.get("description", ""))


def _first_clause(description: str) -> str:
    match = _FIRST_CLAUSE.match(description)
    return match[1] if match else ""
