# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write a diagnosis and its reports into its record."""

from __future__ import annotations

import contextlib
import json
import re
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from functools import lru_cache
from itertools import chain
from typing import Any

from ..checks.check import Check
from ..checks.load import known_schemas
from ..diagnosis.check_details import CheckDetails
from ..diagnosis.verdict import last_line, with_tool_errors
from ..model import Finding, crash_text
from ..record.diagnosis import Diagnosis
from ..record.findings import CheckResults
from ..record.incidents import IncidentLog
from ..record.record import Record, RecordError, evidence_file_of
from ..report.affected_projects import AffectedProjects, affected_projects
from ..report.evidence_quotes import Quote
from ..report.html import html
from ..report.junit import junit
from ..report.markdown import markdown
from ..report.metrics import METRICS_FILE, metrics
from ..report.pictures import checks_drawn
from ..report.screen import screen
from ..report.spreadsheet import affected_csv
from ..texts.plain import plain
from .check_config import CheckConfig
from .facts import HostOverview
from .findings import Findings
from .gc_tuning import without_garbage_collection
from .host_facts import topology_of
from .incidents import timeline

# Only the first clause of a description is a useful label. The rest explains special values.
_FIRST_CLAUSE = re.compile(r"(.*?)(?: \(count\)|, 0 to 1|[;:]|\.$|\. |$)")
_MAX_DESCRIPTION_LENGTH = 90
_SCREEN_WIDTH = 100  # the columns of screen.txt
_MAX_HOSTS_FOR_INDENTED_JSON = 200  # above this, diagnosis.json is not indented, which would double its size


def save_diagnosis(record: Record, diagnosis: Diagnosis) -> None:
    """Write diagnosis.json into the record, unless that is read-only or its disk is full."""
    with contextlib.suppress(RecordError):
        if len(record.hosts()) <= _MAX_HOSTS_FOR_INDENTED_JSON:
            record.write_json("diagnosis.json", diagnosis)
        else:
            record.write_text("diagnosis.json", json.dumps(diagnosis, sort_keys=True, separators=(",", ":")) + "\n")


@without_garbage_collection()
def write_reports(
    record: Record, check_config: CheckConfig, findings: Findings, diagnosis: Diagnosis, log: IncidentLog | None
) -> list[str]:
    """Write all report files into the record, and return one error line for each report that crashed.

    A report that crashes is left out, so that the others are not lost. They and diagnosis.json are then written again with its error,
    because the run will end with exit code 4.

    Args:
        log: The cloud's incidents after the run, if it updated them.

    Raises:
        RecordError: The record cannot be written.
    """
    errors = _render_reports(record, check_config, findings, diagnosis, log)
    if errors:
        with_errors = with_tool_errors(diagnosis, errors)
        save_diagnosis(record, with_errors)
        _render_reports(record, check_config, findings, with_errors, log)
    return errors


def _render_reports(
    record: Record, check_config: CheckConfig, findings: Findings, diagnosis: Diagnosis, log: IncidentLog | None
) -> list[str]:
    """Write each report that does not crash, and return one error line for each that does."""
    results = findings.by_role.values()
    overview = findings.overview
    quote = _evidence_reader(record)
    to_draw = _findings_to_draw(results, check_config.details)

    def render_html() -> str:
        projects = _draw_affected_projects(diagnosis, record)
        return html(diagnosis, quote, overview.labels, to_draw, field_labels(check_config.checks), projects, timeline.drawing(log))

    renderers: dict[str, Callable[[], str]] = {
        "screen.txt": lambda: screen(diagnosis, _SCREEN_WIDTH, report="report.html") + f"{plain(last_line(diagnosis))}\n",
        "junit.xml": lambda: _junit_report(diagnosis, results, overview),
        METRICS_FILE: lambda: metrics(diagnosis, log),
        "affected.csv": lambda: affected_csv(diagnosis["causes"], findings.latest_vms(record)),
        "report.md": lambda: markdown(diagnosis, quote),
        "report.html": render_html,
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


def _draw_affected_projects(diagnosis: Diagnosis, record: Record) -> AffectedProjects | None:
    """Draw the projects whose VMs the causes affect, or return None if no VM is affected."""
    with_impact = [cause for cause in diagnosis["causes"] if cause["impact"]["vm_count"]]
    return affected_projects(topology_of(record), with_impact) if with_impact else None


def _junit_report(diagnosis: Diagnosis, results: Collection[CheckResults], overview: HostOverview) -> str:
    """Render junit.xml from the reported findings of all roles and their counts of passed and skipped subjects."""
    findings = chain.from_iterable(role_results.reported() for role_results in results)
    unreported_counts = chain.from_iterable(role_results.quiet_counts for role_results in results)
    return junit(diagnosis, findings, overview.roles, unreported_counts)


def _findings_to_draw(results: Iterable[CheckResults], details: CheckDetails) -> Iterator[Finding]:
    """Yield the findings of the checks that the HTML report draws as pictures, including those that passed."""
    for role_results in results:
        for check in checks_drawn(details):
            yield from role_results.reported(check)
            yield from role_results.unreported_of(check)


def _evidence_reader(record: Record) -> Quote:
    """Return a function with which reports look up the output of a command, in order to quote it.

    The function takes a host and a command ID. It returns the path of the evidence file in the record and the output of the first round
    that has any, or two empty strings for an unknown host.
    """
    hosts = set(record.hosts())

    @lru_cache(maxsize=16)  # many findings also quote the same few servers
    def outputs_of(host: str) -> dict[str, str]:
        """Return the host's first non-empty output of each command, by command ID."""
        texts: dict[str, str] = {}
        for (command_id, _round), output in sorted(record.outputs(host).items()):
            text = output.stdout + output.stderr
            if text:
                texts.setdefault(command_id, text)
        return texts

    def quote(host: str, command_id: str) -> tuple[str, str]:
        if host not in hosts:
            return "", ""
        path = record.stored_name(f"hosts/{record.directory(host)}/{evidence_file_of(command_id)}")
        return path, outputs_of(host).get(command_id, "")

    return quote


def field_labels(checks: Iterable[Check]) -> dict[str, dict[str, str]]:
    """Return short labels for the values that findings show, as {check ID: {dotted field path: label}}.

    Fields without a distinctive description are left out.
    """
    return {check.id: _field_labels_of_check(check) for check in checks}


def _field_labels_of_check(check: Check) -> dict[str, str]:
    """Return a label for each field that a check reads, by dotted path: the first clause of the field's description in the schema.

    A label is left out if it is ambiguous, a single word or too long.
    """
    clauses = {path: _first_clause(_schema_description([*check.subjects_path, *path.split(".")])) for path in check.paths}
    # Two sources of one type, such as two pings, have the same descriptions.
    uses = Counter(clauses.values())
    return {
        path: clause for path, clause in clauses.items() if uses[clause] == 1 and " " in clause and len(clause) <= _MAX_DESCRIPTION_LENGTH
    }


def _schema_description(path: list[str]) -> str:
    """Return the schema's description of the fact at a path that begins with "facts" or "fleet", or "" if it has none."""
    schema: Mapping[str, Any] = known_schemas()[path[0]]
    for name in path[1:]:
        object_schema = schema.get("items", schema)
        schema = object_schema.get("properties", {}).get(name, {})
    return str(schema.get("description", ""))


def _first_clause(description: str) -> str:
    """Return a field's description up to the first full stop, colon or semicolon, or up to a remark such as "(count)"."""
    match = _FIRST_CLAUSE.match(description)
    return match[1] if match else ""
