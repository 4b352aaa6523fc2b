# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that wording carries no data: a record has the same result if every message and remedy is replaced by a constant."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path
from typing import Any
from unittest import mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.reports import _findings_to_draw
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.template import Template
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.entries import entry_key, symptoms_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report import pictures
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator import generate, write

from tests.support import ROOT
from tests.support.fleets.generated import smallest
from tests.support.records import unpack

# These reach edges, traits and pictures that read values. In the first of each list, a cause depends on a value that no condition reads.
REAL_RECORDS = (
    "udp-6677-dropped",
    "past-zookeeper-stopped",
    "demo-broken",
    "neutron-datapath-deleted",
    "neutron-quorum-lost",
    "ha-bgp-session-down",
    "ha-cassandra-down",
    "cloud-announcement-filtered",
    "cloud-path-mtu-1400",
    "stale-rule-deleted",
)
# IDs of testbed/faults.
FAULTS = ("S13", "C04", "C07", "C15", "S12", "S24", "S26b", "S28", "S29", "S35", "S02", "C02", "S49", "S72", "S78")


def result_of(path: Path) -> dict[str, Any]:
    """Analyse a record, and return the parts of its result that are not text.

    The causes are keyed by their findings, because equally urgent causes are numbered in the order of their descriptions.
    """
    analysis = Analysis.open(path)
    diagnosis = analysis.diagnosis
    to_draw = _findings_to_draw(analysis.findings.by_role.values(), analysis.config.details)
    causes = {
        frozenset(map(entry_key, cause["findings"])): {
            "symptoms": set(map(entry_key, symptoms_of(cause))),
            "certainty": cause["certainty"],
            "impact": cause["impact"],
        }
        for cause in diagnosis["causes"]
    }
    return {
        "causes": causes,
        "functions": {function["name"]: function["state"] for function in diagnosis["functions"]},
        "verdict": diagnosis["verdict"]["outcome"],
        "pictures": pictures.draw(diagnosis, to_draw, analysis.findings.overview.labels),
    }


def result_without_wording(path: Path) -> dict[str, Any]:
    """Analyse a record while every message and remedy of a check is the same word."""
    with mock.patch.object(Template, "render", lambda _template, _frame: "constant"):
        return result_of(path)


@pytest.mark.parametrize("name", REAL_RECORDS)
def test_a_real_record_has_the_same_result_without_wording(name: str, tmp_path: Path) -> None:
    worded, wordless = (unpack(name, tmp_path / copy) for copy in ("worded", "wordless"))
    assert result_without_wording(wordless) == result_of(worded)


@pytest.mark.parametrize("fault", FAULTS)
def test_a_generated_fault_has_the_same_result_without_wording(fault: str, tmp_path: Path) -> None:
    fleet_state, _expected = generate.fleet(smallest((fault,), "v5"), "v5", 1, (fault,))
    for copy in ("worded", "wordless"):
        write.write(fleet_state, tmp_path / copy)
    assert result_without_wording(tmp_path / "wordless") == result_of(tmp_path / "worded")


# Each depends on which command or host a reason blames.
WITH_REASONS = (
    "timeouts/firewall-listing-fails-after-its-heading",
    "timeouts/first-sample-of-a-hung-agent",
    "releases-2026/zookeeper-3.10-asked-on-its-tls-port",
    "recorded/agent-5.6.0/healthy-trace-bridged",
    "suppression/accepted-only-edge-is-down",
)


def test_scenarios_keep_their_verdicts_if_the_code_s_own_sentences_are_reworded() -> None:
    """`make reworded` does this for all of them."""
    environment = {**os.environ, "PYTHONPATH": ".:.build:testbed:tools"}
    command = [sys.executable, "-m", "tests.support.rewording", *WITH_REASONS]
    ended = subprocess.run(command, cwd=ROOT, env=environment, capture_output=True, text=True, check=False)
    assert ended.stdout == f"0 of {len(WITH_REASONS)} verdicts have changed\n", ended.stderr
