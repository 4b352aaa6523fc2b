# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""midonet_expectations in whole runs: the exit code, the reports, the alerts, waivers, records and mistakes in the file."""

from __future__ import annotations

import json
import re
import shlex
from pathlib import Path
from typing import Any

import jsonschema
import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from junitparser import JUnitXml

from tests.support import ROOT, records
from tests.support.reports.metric_values import alerts_in
from tests.support.runs.in_process import InProcess
from tests.support.runs.live_runs import count_replays_as_live
from tests.support.runs.replays import replay
from tests.support.runs.runner import EXIT_ERROR, EXIT_FAILED, EXIT_OK, RunResult, read_json

OPTION = ("-e", "midonet_expectations=expectations.yml")
SHOP = {"name": "the shop is public", "from": "internet", "to": "shop1", "service": "tcp/80", "expect": "reaches"}
PRIVATE = {"name": "the database is private", "from": "internet", "to": "db1", "expect": "blocked"}
UPDATES = {"name": "web1 gets updates", "from": "web1", "to": "internet", "service": "tcp/443", "expect": "reaches"}
TYPO = {**PRIVATE, "name": "typo", "to": "bd1"}


def analyse(runner: InProcess, record: str | Path, *entries: dict[str, Any], **variables: str) -> tuple[RunResult, Path]:
    """Analyse a real record, with a file of these expectations if there are any."""
    path = records.unpack(record, runner.path) if isinstance(record, str) else record
    if entries:
        runner.write("expectations.yml", {"expectations": list(entries)})
        variables["midonet_expectations"] = "expectations.yml"
    return runner.read_record("analyse", {"midonet_record": str(path), **variables}), path


def junit_outcomes(record: Path) -> dict[str, str]:
    [suite] = (suite for suite in JUnitXml.fromfile(str(record / "junit.xml")) if suite.name == "expectations")
    return {case.name: type(case.result[0]).__name__ if case.result else "passed" for case in suite}


def test_a_broken_expectation_is_a_cause_that_breaks_no_function(in_process: InProcess) -> None:
    ended, record = analyse(in_process, "ha-healthy-2", SHOP, PRIVATE)
    assert ended.code == EXIT_FAILED
    diagnosis = read_json(record / "diagnosis.json")
    [cause] = diagnosis["causes"]
    assert cause["title"].startswith('expectation "the shop is public" failed (simulated): an external host cannot reach shop1')
    assert cause["impact"]["functions"] == {}
    assert junit_outcomes(record) == {SHOP["name"]: "Failure", PRIVATE["name"]: "passed"}
    for report in ("screen.txt", "report.md", "report.html"):
        assert "simulated without sending packets: 1 met, 1 broken" in " ".join((record / report).read_text().split()), report
    jsonschema.validate(diagnosis, read_json(ROOT / "docs/reference/diagnosis.schema.json"))


def test_the_printed_trace_shows_the_same_reason(in_process: InProcess) -> None:
    _ended, record = analyse(in_process, "cloud-changed-2", PRIVATE)
    [cause] = read_json(record / "diagnosis.json")["causes"]
    variables = dict(re.findall(r"(midonet_(?:from|to|service))=([^ `]+)", cause["remedy"]))
    traced = in_process.read_record("trace", {"midonet_record": str(record), **variables})
    assert "The virtual topology delivers tcp/80 and its replies" in traced.text, traced.output


def test_the_report_draws_the_path_and_does_not_call_a_simulation_direct_evidence(in_process: InProcess) -> None:
    _ended, record = analyse(in_process, "ha-healthy-2", SHOP)
    page = (record / "report.html").read_text()
    places = re.findall(r'(?s)<li><div class="place as-(\w+)">.*?<p><b>(.*?)</b>', page)
    assert places == [*(("neutral", name) for name in ("an external host", "edge", "public", "r-globex", "shop")), ("fault", "shop1")]
    assert "<b>security group servers:</b> stops the connection" in page
    assert "connections of shop1 are not as expected" in page
    for report in (page, (record / "report.md").read_text()):
        assert "direct evidence" not in report
    assert read_json(record / "diagnosis.json")["causes"][0]["certainty"] == "direct evidence"


@pytest.mark.parametrize("source", ["analyse", "a variable"])
def test_the_command_to_confirm_fails_until_the_expectation_is_met(in_process: InProcess, source: str) -> None:
    in_process.write("expectations.yml", {"expectations": [SHOP]})
    record = replay(in_process, "ha-healthy-2").path
    if source == "analyse":
        in_process.play("troubleshoot")
        [record] = in_process.records()
        analyse(in_process, record, SHOP)
    else:
        in_process.write("more.yml", {"all": {"vars": {"midonet_expectations": "expectations.yml"}}})
        in_process.play("troubleshoot", "-i", "more.yml")
        [record] = in_process.records()
        in_process.write("more.yml", {"all": {}})
    [cause] = read_json(record / "diagnosis.json")["causes"]
    confirm = shlex.split(cause["confirm"][0])
    ended = in_process.run(*confirm)
    assert (ended.code, "1 expectation broken" in ended.text) == (EXIT_FAILED, True), ended.output
    replay(in_process, "ha-healthy")
    assert "packets: 1 met" in in_process.run(*confirm).text


def test_entries_that_one_rule_breaks_are_one_cause_but_keep_their_cases_and_waivers(in_process: InProcess) -> None:
    entries = [{**SHOP, "name": f"partner {number}", "from": f"198.18.{2 * number}.0/24"} for number in range(7)]
    in_process.write("waivers.yml", [{"check": "topology.expectations", "subject": "partner 3", "reason": "left", "until": "2099-01-01"}])
    _ended, record = analyse(in_process, "ha-healthy-2", *entries, midonet_waivers="waivers.yml")
    [cause] = read_json(record / "diagnosis.json")["causes"]
    assert cause["title"] == "6 expectations failed (simulated) at security group servers"
    assert sorted(re.findall(r"--remote-ip (\S+)", cause["remedy"])) == sorted(one["from"] for one in entries if one["name"] != "partner 3")
    assert junit_outcomes(record) == {entry["name"]: "Failure" for entry in entries} | {"partner 3": "Skipped"}


def test_expectations_that_are_met_leave_the_run_healthy(in_process: InProcess) -> None:
    ended, record = analyse(in_process, "ha-healthy", SHOP, PRIVATE)
    assert (ended.code, set(junit_outcomes(record).values())) == (EXIT_OK, {"passed"})


def test_a_name_that_matches_nothing_makes_the_run_incomplete(in_process: InProcess) -> None:
    ended, record = analyse(in_process, "ha-healthy", SHOP, TYPO)
    assert (ended.code, read_json(record / "diagnosis.json")["verdict"]["outcome"]) == (EXIT_FAILED, "incomplete")
    assert 'expectation "typo" was not verified: no VM is called bd1 (did you mean "db1"?)' in ended.text
    assert junit_outcomes(record)["typo"] == "Skipped"


def test_a_narrowed_run_says_that_it_left_the_expectations_out(in_process: InProcess) -> None:
    ended, record = analyse(in_process, "ha-healthy-2", SHOP, midonet_layers="bgp")
    assert "1 not checked" in ended.text
    assert junit_outcomes(record) == {SHOP["name"]: "Skipped"}


@pytest.mark.parametrize(
    ("record", "check"),
    [
        ("cloud-edge-disabled-in-neutron", "topology.router.state"),
        ("cloud-nothing-announced", "topology.promises"),
        ("cloud-default-route-withdrawn", "bgp.prefixes"),
    ],
)
def test_an_expectation_that_a_named_cause_explains_is_its_symptom(in_process: InProcess, record: str, check: str) -> None:
    unrelated = {"name": "unrelated", "from": "db1", "to": "db2", "service": "tcp/23", "expect": "reaches"}
    _ended, path = analyse(in_process, record, UPDATES, unrelated)
    fault, other = read_json(path / "diagnosis.json")["causes"]
    assert fault["findings"][0]["check"] == check
    assert "topology.expectations" in {group["check"] for group in fault["symptoms"]}
    assert other["findings"][0]["subject"]["name"] == "unrelated"
    assert junit_outcomes(path)[UPDATES["name"]] == "Failure"


def test_a_waiver_accepts_only_the_expectation_that_it_names(in_process: InProcess) -> None:
    waiver = {"check": "topology.expectations", "subject": SHOP["name"], "reason": "closed", "until": "2099-01-01"}
    in_process.write("waivers.yml", [waiver])
    ended, _record = analyse(in_process, "ha-healthy-2", SHOP, midonet_waivers="waivers.yml")
    assert (ended.code, "1 broken but waived" in ended.text) == (EXIT_OK, True)
    ended, _record = analyse(in_process, "ha-healthy-2", SHOP, {**SHOP, "name": "again"}, midonet_waivers="waivers.yml")
    assert ended.code == EXIT_FAILED


def test_a_record_brings_its_expectations_only_on_request_and_never_into_an_anonymised_copy(in_process: InProcess) -> None:
    record = records.copy("ha-healthy-2", in_process.path / "record")
    record.update_manifest({"expectations": [{**SHOP, "name": "Zenobia sells"}], "lookup": {"names": [{"name": "zenobia/sh*"}]}})
    ignored, _path = analyse(in_process, record.path)
    assert (ignored.code, "not used: 1 expectation" in ignored.text) == (EXIT_OK, True)
    assert analyse(in_process, record.path, midonet_rules="record")[0].code == EXIT_FAILED

    anonymised, _path = analyse(in_process, record.path, midonet_rules="record", midonet_anonymise="true")
    assert "the copy has no expectations" in anonymised.text
    [copy] = (path for path in in_process.path.rglob("*-anonymised") if path.is_dir())
    assert "zenobia" not in Record.open(copy).read_text("manifest.json").lower()


def test_the_alert_is_critical_and_ends_only_when_the_expectation_is_met(in_process: InProcess, monkeypatch: pytest.MonkeyPatch) -> None:
    count_replays_as_live(monkeypatch)
    (in_process.path / "textfiles").mkdir()

    def alerts_after(record: str, *entries: dict[str, Any]) -> set[str]:
        replay(in_process, record)
        in_process.write("expectations.yml", {"expectations": list(entries)})
        in_process.play("troubleshoot", "-e", "midonet_textfile_dir=textfiles", *(OPTION if entries else ()))
        return {severity for _incident, _check, severity in alerts_in((in_process.path / "textfiles/midonet.prom").read_text())}

    both = {"warning", "critical"}
    assert alerts_after("ha-healthy-2", SHOP) == both
    assert alerts_after("ha-healthy") == both, "a run without the file has not verified it"
    assert alerts_after("ha-healthy", {**SHOP, "to": "shop9"}) == both
    assert alerts_after("ha-healthy", SHOP) == set()
    assert alerts_after("ha-healthy-2", SHOP, PRIVATE) == both
    assert alerts_after("ha-healthy-2", PRIVATE) == set(), "the operator has deleted it from the file"


class Timer:
    """Runs on real records that count as live, and publish their alerts unless they are started by hand."""

    def __init__(self, runner: InProcess) -> None:
        self._runner = runner
        self._metrics = runner.path / "textfiles/midonet.prom"
        self._metrics.parent.mkdir()
        self.screen = ""

    def run(self, record: str, *entries: dict[str, Any], by_hand: bool = False) -> set[str]:
        """Return the IDs of the published incidents of expectations afterwards."""
        replay(self._runner, record)
        self._runner.write("expectations.yml", {"expectations": list(entries)})
        self.screen = self._runner.play("troubleshoot", *OPTION, *(() if by_hand else ("-e", "midonet_textfile_dir=textfiles"))).text
        return {incident for incident, check, _severity in alerts_in(self._metrics.read_text()) if check == "topology.expectations"}


@pytest.fixture
def timer(in_process: InProcess, monkeypatch: pytest.MonkeyPatch) -> Timer:
    count_replays_as_live(monkeypatch)
    return Timer(in_process)


def test_an_incident_lasts_while_its_expectation_is_broken_whatever_the_reason(timer: Timer) -> None:
    telnet = {"name": "telnet", "from": "internet", "to": "web1", "service": "tcp/23", "expect": "reaches"}
    first = timer.run("cloud-healthy", telnet)
    assert len(first) == 1
    assert timer.run("cloud-edge-disabled-in-neutron", telnet) == first
    assert timer.run("cloud-healthy", {**telnet, "name": "renamed"}) == first


def test_two_expectations_that_lack_different_rules_of_one_group_have_an_incident_each(timer: Timer) -> None:
    telnet = {**SHOP, "name": "telnet", "service": "tcp/23"}
    of_shop = timer.run("ha-healthy-2", SHOP)
    of_both = timer.run("ha-healthy-2", SHOP, telnet)
    assert of_shop < of_both
    assert timer.run("ha-healthy", SHOP, telnet) == of_both - of_shop
    assert 'fixed: expectation "the shop is public"' in timer.screen


def test_entries_that_one_rule_breaks_share_an_incident_until_the_last_is_met_or_given_up(timer: Timer) -> None:
    partner = {**SHOP, "name": "partner", "from": "198.18.0.0/24"}
    shared = timer.run("ha-healthy-2", SHOP, partner)
    assert len(shared) == 1
    assert timer.run("ha-healthy-2", partner) == shared
    assert timer.run("ha-healthy", SHOP, partner) == set()


def test_a_shared_incident_is_not_fixed_by_meeting_one_entry_and_deleting_the_other(timer: Timer) -> None:
    timer.run("ha-healthy-2", SHOP, {**SHOP, "name": "partner", "from": "198.18.0.0/24"})
    assert timer.run("ha-healthy", SHOP) == set()
    assert "gone: 2 expectations" in timer.screen and "fixed: " not in timer.screen, timer.screen


@pytest.mark.parametrize("other", [PRIVATE, {**SHOP, "expect": "blocked"}], ids=["deleted", "edited"])
def test_only_the_timers_own_file_can_give_up_an_expectation(timer: Timer, other: dict[str, Any]) -> None:
    first = timer.run("ha-healthy-2", SHOP)
    timer.run("ha-healthy-2", other, by_hand=True)
    assert timer.run("ha-healthy-2", SHOP) == first
    assert timer.run("ha-healthy-2", other) == set()
    assert "fixed: " not in timer.screen


def test_smoke_fails_for_a_broken_expectation(in_process: InProcess) -> None:
    replay(in_process, "ha-healthy-2")
    in_process.write("expectations.yml", {"expectations": [SHOP]})
    ended = in_process.play("smoke", *OPTION)
    assert (ended.code, ended.lines[-1].split(";")[0]) == (EXIT_FAILED, "faults: 1 expectation broken")


def test_a_project_gets_a_file_that_passes_and_does_not_replace_it(in_process: InProcess) -> None:
    record = replay(in_process, "demo-healthy")
    arguments = {"dest": str(in_process.path / "acme"), "project": "acme"}
    options = ("-i", "fleet.yml", "-e", f"midonet_record={record.path}")
    assert "matrix" not in in_process.module("reachability_info", "controller", arguments, *options)
    assert [file.name for file in (in_process.path / "acme").iterdir()] == ["expectations.yml"]
    assert analyse(in_process, record.path, midonet_expectations="acme/expectations.yml")[0].code == EXIT_OK
    assert "may have your edits" in json.dumps(in_process.module("reachability_info", "controller", arguments, *options))


VALID = "expectations:\n  - name: a\n    from: web1\n    to: db1\n    service: tcp/22\n    expect: reaches\n"


@pytest.mark.parametrize(
    ("text", "error"),
    [
        (VALID.replace("tcp/22", "tcp/70000"), ':5: service: "tcp/70000" is not a service'),
        (VALID.replace("tcp/22", "[icmp, tcp/90-80]"), ':5: service: "tcp/90-80" is not a service'),
        (VALID.replace("service:", "services:"), ':5: unknown key "services" (did you mean "service"?)'),
        (VALID.replace("reaches", "reach"), ':6: expect: "reach" is not one of'),
        (VALID.replace("    service: tcp/22\n", ""), ":5: expect: reaches needs a service"),
        (VALID.replace("    to: db1\n", ""), ':2: "to" is missing'),
        (VALID.replace("db1", "{project: acme}"), "write project:NAME, network:NAME and group:NAME without a space"),
        (VALID.replace("db1", "projects:acme"), ':4: to: unknown word "projects" (did you mean "project"?)'),
        (VALID.replace("db1", "security_group:db"), ':4: to: unknown word "security_group" (did you mean "group"?)'),
        (VALID.replace("db1", "metadata"), ':4: to: "metadata" cannot be an end'),
        (VALID.replace("db1", "2001:db8::/32"), "only IPv4 is simulated"),
        (VALID.replace("web1", "10.0.0.0/33"), ':3: from: "10.0.0.0/33" is not a valid prefix'),
        (VALID.replace("web1", "*web"), ":3: invalid YAML"),
        (VALID + VALID.partition("\n")[2], ':7: the expectation on line 2 is called "a" too'),
        ("expectations: []\n", ":1: expectations: is empty"),
        ("", ':1: the file must have the key "expectations"'),
    ],
)
def test_a_mistake_in_the_file_ends_the_run_before_any_host_is_contacted(in_process: InProcess, text: str, error: str) -> None:
    replay(in_process, "demo-healthy")
    in_process.write("expectations.yml", text)
    ended = in_process.play("troubleshoot", *OPTION)
    assert (ended.code, error in ended.text, in_process.steps) == (EXIT_ERROR, True, []), ended.output


def test_the_schema_accepts_the_example_and_rejects_a_wrong_key() -> None:
    validator = jsonschema.Draft202012Validator(read_json(ROOT / "docs/reference/expectations.schema.json"))
    validator.validate(yaml.safe_load((ROOT / "docs/examples/rules/expectations.yml").read_text()))
    for wrong in (VALID.replace("service:", "services:"), VALID.replace("    service: tcp/22\n", "")):
        assert not validator.is_valid(yaml.safe_load(wrong))
