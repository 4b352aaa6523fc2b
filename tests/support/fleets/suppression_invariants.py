# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check that no waiver, maintenance, earlier record or confirmation hides an affected VM."""

from __future__ import annotations

import datetime
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import CheckConfig
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.diagnosis_input import gather_input
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.findings import with_suppression
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.root_causes import find_causes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.waivers import WaiverRule
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import (
    CONFIRMATION_DIR,
    CONFIRMATION_ROUNDS,
    Record,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.spreadsheet import affected_csv
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from msgspec.structs import replace
from simulator import generate, write

from tests.support.fleets.generated import smallest


def assert_nothing_hides(fault: str, generation: Any, directory: Path) -> None:
    """Assert that, if the fault affects a VM, only a suppression that accepts it changes the verdict or affected.csv."""
    fleet_state, _expected = generate.fleet(smallest((fault,), generation), generation, 1, (fault,))
    record = write.write(fleet_state, directory / "2027-01-01T00-00-00")
    analysis = Analysis(record)
    rules, facts = analysis.config, analysis.facts

    def under(rules: CheckConfig) -> Any:
        """Diagnose with other waivers or maintenance, without evaluating the checks again."""
        suppressed = with_suppression(analysis.findings, record, rules)
        return diagnosis(gather_input(suppressed, find_causes(suppressed, record, rules), record, rules))

    plain = under(rules)
    if "affected" not in plain["vms"]:
        return
    record.write_json("diagnosis.json", plain)
    findings = [finding for results in analysis.confirmation().results.values() for finding in results.reported()]
    results = {name: under(replace(rules, **options)) for name, options in _suppressions(findings, record.hosts())}
    confirmed = Analysis(_confirmed_copy(record, directory / "2027-01-02T00-00-00")).save_diagnosis()
    if analysis.confirmation().to_sample_again:  # more samples may narrow a lossy pair of hosts down to one of them
        assert confirmed["affected_vm_count"]
    else:
        results["an earlier record, and a confirmation"] = confirmed
    expected = affected_csv(plain["causes"], facts.overview.vms)
    for name, result in results.items():
        assert result["verdict"]["exceeded"] and not result["tool_errors"], name
        assert affected_csv(result["causes"], facts.overview.vms) == expected, name


def _suppressions(findings: list[Any], hosts: list[str]) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield a waiver of each check that has a finding, the fault's own included, and maintenance of each host."""
    places = sorted({(finding.check, finding.subject.host or "*") for finding in findings if finding.status != "unknown"})
    for check, host in [*places, ("*", "*")]:
        yield f"a waiver of {check} on {host}", {"waivers": [WaiverRule(check=check, host=host, reason="known", until=datetime.date.max)]}
    for host in hosts:
        yield f"maintenance of {host}", {"maintenance": [host]}


def _confirmed_copy(record: Record, path: Path) -> Record:
    shutil.copytree(record.path, path)
    confirmation = Record.create(path / CONFIRMATION_DIR / CONFIRMATION_ROUNDS[0], {"hosts": record.manifest["hosts"]})
    shutil.copytree(path / "hosts", confirmation.path / "hosts", dirs_exist_ok=True)
    return Record.open(path)
