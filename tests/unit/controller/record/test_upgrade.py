# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A record gives the content of older files in the current format."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.host_access import access_problem
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record

HOST = "api1"
NEUTRON = "topology.neutron"


@pytest.fixture
def record(tmp_path: Path) -> Record:
    return Record.create(tmp_path / "record", {"hosts": {HOST: {"groups": ["api"]}}})


# ---- manifest.json


def test_an_old_record_takes_its_question_from_the_command_line_except_for_midonet_since(record: Record) -> None:
    record.update_manifest({"given": {"midonet_vm": "web", "midonet_since": "03:00", "inventory": ["hosts.ini"]}})
    assert record.run.question == {"midonet_vm": "web"}


def test_a_stored_question_wins_over_the_command_line(record: Record) -> None:
    record.update_manifest({"given": {"midonet_vm": "web"}, "question": {"midonet_vm": "db"}})
    assert record.run.question == {"midonet_vm": "db"}


def test_flat_checks_get_their_sections(record: Record) -> None:
    flat_check = {"id": "site.quota", "label": "over quota", "conclusive": True, "depends_on": ["network"], "generations": ["A"]}
    record.update_manifest({"checks": [{"file": "site.yml", "proof": {"output": "underlay.filesystems"}, "checks": [flat_check]}]})
    check = {"id": "site.quota", "report": {"label": "over quota"}, "causes": {"conclusive": True}, "generations": ["legacy"]}
    assert record.run.checks == [{"file": "site.yml", "report": {"proof": {"output": "underlay.filesystems"}}, "checks": [check]}]


@pytest.mark.parametrize("checks", [7, [7], [{"generations": 7}], [{"generations": [[]]}]])
def test_invalid_checks_are_left_for_their_loader_to_report(checks: Any, record: Record) -> None:
    record.update_manifest({"checks": [{"checks": checks}]})
    assert record.run.checks == [{"checks": checks}]


# ---- host.json


@pytest.mark.parametrize(("stored", "generation"), [("A", "legacy"), ("B", "v5"), ("v5", "v5"), ([], None)])
def test_a_generation_has_its_current_name(stored: Any, generation: str | None, record: Record) -> None:
    record.write_json(f"hosts/{HOST}/host.json", {"state": "complete", "generation": stored})
    assert record.host(HOST).generation == generation


def test_the_older_words_for_a_timeout_are_recognised(record: Record) -> None:
    record.write_json(f"hosts/{HOST}/host.json", {"state": "not_reached", "reason": "no answer within 30 s"})
    host = record.host(HOST)
    assert access_problem(host.state, host.reason) == "unresponsive"


# ---- evidence


def test_neutrons_listing_moves_to_round_1(record: Record) -> None:
    record.add_evidence(HOST, [Output(NEUTRON, round=2, stdout="### networks\n[]\n")])
    assert record.outputs(HOST) == {(NEUTRON, 1): Output(NEUTRON, round=1, stdout="### networks\n[]\n")}


def test_an_old_error_message_of_neutron_is_reworded(record: Record) -> None:
    record.add_evidence(HOST, [Output(NEUTRON, stderr="Neutron answered HTTP 503\n")])
    assert record.outputs(HOST)[NEUTRON, 1].stderr == "Neutron returned HTTP 503\n"


@pytest.mark.parametrize(("tool", "last_section"), [("vm.probe", "### end\n"), ("vm.debug", "### undone\n")])
def test_the_old_section_undone_becomes_end_except_after_debug_logging_which_stays_on(tool: str, last_section: str, record: Record) -> None:
    record.add_evidence(HOST, [Output(tool, round=2), Output("vm.undo", round=3, stdout="### undone\n")])
    assert record.outputs(HOST)["vm.undo", 3].stdout == last_section
