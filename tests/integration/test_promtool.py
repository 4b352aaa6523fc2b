# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Prometheus's own tool accepts metrics.prom and the example rules."""

from __future__ import annotations

import shutil
import subprocess

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.metrics import metrics
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support import ROOT, records

pytestmark = pytest.mark.skipif(not shutil.which("promtool"), reason="needs promtool, from Debian's package prometheus")

MONITORING = ROOT / "docs/examples/monitoring"


def test_promtool_accepts_the_metrics_of_a_cloud_with_faults(tmp_path) -> None:
    diagnosis = Analysis(records.copy("demo-broken", tmp_path / "record")).diagnosis
    subprocess.run(["promtool", "check", "metrics"], input=metrics(diagnosis, {}), text=True, check=True)


def test_the_example_rules_are_valid_and_pass_their_own_tests() -> None:
    subprocess.run(["promtool", "check", "rules", "--lint-fatal", "midonet.rules.yml"], cwd=MONITORING, check=True)
    subprocess.run(["promtool", "test", "rules", "midonet.rules.test.yml"], cwd=MONITORING, check=True)
