# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that the screen and the HTML report stay small, however large the fleet is."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.inputs import DiagnosisInput
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.html import html
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.screen import screen
from rich.cells import cell_len

from tests.support.reports.report_cases import finding, fleet_without_carrier, lines_that_must_fit, symptoms


@pytest.mark.parametrize(
    ("host_count", "cause_count", "most_lines"), [(1, 1, 45), (10, 3, 45), (10, 12, 60), (1000, 1, 45), (1000, 12, 60), (3000, 3, 45)]
)
def test_the_diagnosis_fits_on_one_screen(host_count: int, cause_count: int, most_lines: int) -> None:
    result = diagnosis(fleet_without_carrier(host_count, cause_count))
    for width in (60, 80, 120):
        text = screen(result, width, report="records/2026-11-22T03-14-07/report.html")
        assert len(text.splitlines()) <= most_lines
        assert max(map(cell_len, lines_that_must_fit(text))) <= width


@pytest.mark.parametrize("cause_count", [1, 2000])
def test_the_page_of_ten_thousand_broken_hosts_shows_each_host_in_five_megabytes(cause_count: int) -> None:
    labels = {f"compute{number}.rack{number // 40}.example.net": {"rack": f"rack{number // 40}"} for number in range(10_000)}
    findings = [finding(f"site.check{number % 19}", host, message="a long message " * 10) for number, host in enumerate(labels)]
    roots, effects = findings[:cause_count], findings[cause_count:]
    causes = [Cause("title", (root,), symptoms(effects[index::cause_count], "site.root")) for index, root in enumerate(roots)]
    page = html(diagnosis(DiagnosisInput(hosts=[], findings=findings, causes=causes)), None, labels)
    assert len(page.encode()) < 5_000_000
    assert page.count('<a class="cell') == len(labels)
    assert "more in diagnosis.json" in page
