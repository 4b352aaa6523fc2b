# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A record gives the content of older files in the current format."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import CheckConfig
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.host_access import access_problem
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.merge import anonymised, merge
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.upgrade import commands_of_skipped_round

HOST = "api1"
NEUTRON = "topology.neutron"


@pytest.fixture
def record(tmp_path: Path) -> Record:
    return Record.create(tmp_path / "record", {"hosts": {HOST: {"groups": ["api"]}}})


# ---- manifest.json


def stored_in_format_1(record: Record, content: dict[str, Any]) -> Record:
    record.write_json("manifest.json", {**record.manifest, **content, "format": 1})
    return Record.open(record.path)


def test_an_old_record_takes_its_question_from_the_command_line_except_for_midonet_since(record: Record) -> None:
    record = stored_in_format_1(record, {"given": {"midonet_vm": "web", "midonet_since": "03:00", "inventory": ["hosts.ini"]}})
    assert record.run.question == {"midonet_vm": "web"}


def test_a_stored_question_wins_over_the_command_line(record: Record) -> None:
    record = stored_in_format_1(record, {"given": {"midonet_vm": "web"}, "question": {"midonet_vm": "db"}})
    assert record.run.question == {"midonet_vm": "db"}


def test_flat_checks_get_their_sections(record: Record) -> None:
    flat_check = {"id": "site.quota", "label": "over quota", "conclusive": True, "depends_on": ["network"], "generations": ["A"]}
    file = {"file": "site.yml", "proof": {"output": "underlay.filesystems"}, "checks": [flat_check]}
    record = stored_in_format_1(record, {"checks": [file]})
    check = {"id": "site.quota", "report": {"label": "over quota"}, "causes": {"conclusive": True}, "generations": ["legacy"]}
    assert record.run.checks == [{"file": "site.yml", "report": {"proof": {"output": "underlay.filesystems"}}, "checks": [check]}]


@pytest.mark.parametrize("checks", [7, [7], [{"generations": 7}], [{"generations": [[]]}]])
def test_invalid_checks_are_left_for_their_loader_to_report(checks: Any, record: Record) -> None:
    record = stored_in_format_1(record, {"checks": [{"checks": checks}]})
    assert record.run.checks == [{"checks": checks}]


@pytest.mark.parametrize(
    ("stored", "service"),
    [
        (22, "ip/22"),
        ("47", "ip/47"),
        (" 022 ", "ip/22"),
        ("0", "ip/0"),
        ("22,fragment=later", "ip/22,fragment=later"),
        (["icmp", 99], ["icmp", "ip/99"]),
        ("tcp/22", "tcp/22"),
        ("6/22", "6/22"),
        (True, True),
    ],
)
def test_a_bare_number_in_an_old_expectation_stays_a_protocol(stored: Any, service: Any, record: Record) -> None:
    settings = {"expectations": [{"name": "22", "service": stored, "except_service": stored}]}
    record = stored_in_format_1(record, {**settings, "judged_by": settings})
    assert record.run.expectations == record.original_run.expectations == [{"name": "22", "service": service, "except_service": service}]


@pytest.mark.parametrize("key", ["question", "given"])
def test_a_bare_number_in_an_old_question_stays_a_protocol(key: str, record: Record) -> None:
    record = stored_in_format_1(record, {key: {"midonet_service": "22"}})
    assert record.run.question == getattr(record.run, key) == {"midonet_service": "ip/22"}


def test_a_current_manifest_is_not_changed(record: Record) -> None:
    record.update_manifest({"question": {"midonet_service": "47"}})
    assert Record.open(record.path).manifest == record.manifest


def test_a_manifest_is_upgraded_before_it_gets_the_current_format(record: Record, tmp_path: Path) -> None:
    record = stored_in_format_1(record, {"expectations": [{"service": 22}], "limits": {"underlay_link_error_least": 20}})
    copy, _notes = merge({"old": record}, tmp_path / "copy")
    record.update_manifest({"secrets": "numbered"})
    for run in (Record.open(copy.path).run, Record.open(record.path).run):
        assert (run.format, run.expectations, run.limits) == (2, [{"service": "ip/22"}], {"underlay_loss_least": 20})


def test_an_anonymised_copy_lacks_the_local_paths_of_an_old_manifest(record: Record, tmp_path: Path) -> None:
    copy, _aliases = anonymised(stored_in_format_1(record, {"recheck": "/home/alice/records"}), tmp_path / "copy")
    assert "alice" not in copy.read_text("manifest.json")


@pytest.mark.parametrize(("host", "hosts"), [("name", ["name"]), ("", [])])
def test_the_host_of_a_proof_becomes_a_list_in_a_file_and_in_a_check(host: str, hosts: list[str], record: Record) -> None:
    old, new = ({"report": {"proof": {"run": "true", **proof}}} for proof in ({"host": host}, {"hosts": hosts}))
    record = stored_in_format_1(record, {"judged_by": {"checks": [{**old, "checks": [old]}]}})
    assert record.run.checks == [{**new, "checks": [new]}]


def own_check(**keys: Any) -> dict[str, Any]:
    usual = {"asserts": "It has no errors.", "subjects": "fleet.used_links", "subject": {"kind": "link"}, "message": "it has errors"}
    return {"id": "site.old", **usual, "fails_when": "name == 'errors'", **keys}


@pytest.mark.parametrize(
    "keys",
    [
        {"fails_when": "errors > 0"},
        {"message": [{"when": "known(name)", "text": "held by {taken_by}"}]},
        {"keeps": ["errors"]},
        {"subjects": "fleet", "fails_when": "any(link.errors > 0 for link in fleet.used_links)"},
        {"subjects": "facts.path_probes.peers", "fails_when": "dead_flows > 0"},
    ],
)
def test_a_check_that_reads_a_removed_fact_gives_way_to_one_that_says_so_and_stays_stored(keys: dict[str, Any], record: Record) -> None:
    when = [{"cause": "name", "in": ["eth0"]}]
    edge = {"because": "it is", "checks": ["site.old", "underlay.link.carrier"], "join": "same", "when": when}
    other = own_check(id="site.other", explained_by=[edge])
    files = [{"report": {"proof": {"run": "ip link show {name}"}}, "checks": [own_check(**keys), other]}]
    record = stored_in_format_1(record, {"checks": files})
    record.update_manifest({"secrets": "numbered"})
    checks = {check.id: check.definition for check in CheckConfig.of(Record.open(record.path)).checks}
    assert "which no longer exists" in str(checks["site.old"].message) and checks["site.old"].unknown_when
    assert checks["site.other"].fails_when and checks["site.other"].explained_by[0].checks == ["underlay.link.carrier"]
    assert record.read_json("manifest.json")["checks"] == files


# ---- host.json


@pytest.mark.parametrize(
    ("kind", "finished", "rounds", "is_excused"),
    [("smoke", "", [1], True), ("smoke", "", [1, 2], False), ("smoke", None, [1], False), ("troubleshoot", "", [1], False)],
)
def test_only_smoke_may_lack_round_2(kind: str, finished: str | None, rounds: list[int], is_excused: bool, record: Record) -> None:
    run = stored_in_format_1(record, {"kind": kind, "finished": finished}).run
    assert ("underlay.ping" in commands_of_skipped_round(run, rounds)) == is_excused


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
