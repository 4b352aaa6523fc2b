# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write the reports of a diagnosis into its record."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from functools import lru_cache
from itertools import chain
from typing import Any

from ..model import Finding, Vm, crash_text
from ..record.findings import CheckResults
from ..record.record import Record, RecordError, evidence_file_of
from ..report.account import affected_csv
from ..report.check_details import CheckDetails
from ..report.html import html
from ..report.hurt_projects import hurt_projects
from ..report.junit import junit
from ..report.markdown import markdown
from ..report.pictures import checks_drawn
from ..report.quotes import Quote
from ..report.screen import screen
from .facts import HostOverview
from .host_facts import topology_of
from .meanings import meanings
from .results import results_by_role
from .rules import Rules, roles_of


def write_reports(record: Record, diagnosis: Mapping[str, Any], width: int) -> list[str]:
    """Returns one line for each report that crashed. Raises RecordError when the record cannot be written."""
    rules = Rules.of(record, same_run=True)
    results = results_by_role(record, roles_of(record), rules).values()
    hosts = HostOverview.of(record, rules)
    quote = _quotes_from(record)
    to_draw = _findings_to_draw(results, rules.details)

    def page() -> str:
        # A large topology takes seconds to load, so a run that hurts nobody does without it.
        hurting = [cause for cause in diagnosis["causes"] if cause["impact"]["vm_count"]]
        projects = hurt_projects(topology_of(record), hurting) if hurting else None
        return html(diagnosis, quote, hosts.labels, to_draw, meanings(rules.checks), projects)

    renderers: dict[str, Callable[[], str]] = {
        "screen.txt": lambda: screen(diagnosis, width, report="report.html"),
        "junit.xml": lambda: _junit_report(diagnosis, results, hosts),
        "affected.csv": lambda: affected_csv(diagnosis["causes"], (Vm(*fields) for fields in hosts.vms)),
        "report.md": lambda: markdown(diagnosis, quote),
        "report.html": page,
    }
    errors = []
    for name, render in renderers.items():
        try:
            record.write_stream(name, [render()])
        except RecordError:
            raise
        except Exception as error:
            errors.append(f"{name}: {crash_text(error)}")
    return errors


def _junit_report(diagnosis: Mapping[str, Any], results: Collection[CheckResults], hosts: HostOverview) -> str:
    findings = chain.from_iterable(role_results.not_quiet() for role_results in results)
    quiet_counts = chain.from_iterable(role_results.quiet_counts for role_results in results)
    return junit(diagnosis, findings, hosts.roles, quiet_counts)


def _findings_to_draw(results: Iterable[CheckResults], details: CheckDetails) -> Iterator[Finding]:
    """The findings for the pictures, including those that passed."""
    for role_results in results:
        for check in checks_drawn(details):
            yield from role_results.not_quiet(check)
            yield from role_results.quiet_of(check)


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
