# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A broken expectation is a symptom of the fault that decides it, and a cause of its own beside any other fault."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.analysis import Analysis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.entries import broken_expectations, certainty_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.diagnosis import Diagnosis

from tests.support import records
from tests.support.clouds.edited_cloud import Change, EditedCloud
from tests.support.clouds.known_clouds import real_analysis
from tests.support.scenarios.schema import in_file

CHECK = "topology.expectations"
R_ALPHA = "81f62772-fe44-4537-a45a-f50689f13904"
OF_DB1 = "7feb084c-8814-44ba-8d00-8b98409ad948"  # its floating IP


def only_in_neutron(kind: str, uuid: str, **fields: Any) -> EditedCloud:
    return EditedCloud(neutron=[Change(kind, where={"id": uuid}, set=fields)])


def entry(words: str) -> dict[str, Any]:
    """Convert words such as "web1,web2 reaches db1 tcp/22" to an entry, which has them as its name."""
    sources, expect, destinations, services = words.split()
    return {"name": words, "from": sources.split(","), "to": destinations.split(","), "service": services.split(","), "expect": expect}


def diagnose(cloud: str | EditedCloud, path: Path, *expectations: str) -> Diagnosis:
    """Diagnose a real record, the base of one of the topology's scenarios, or an edited cloud."""
    base = in_file("topology")[cloud].base if isinstance(cloud, str) and cloud in in_file("topology") else cloud
    record = records.copy(base, path / "record") if isinstance(base, str) else base.write_record(path / "record")
    record.update_manifest({"expectations": list(map(entry, expectations)), "roles": ["topology"]})
    return Analysis(record).diagnosis


@pytest.mark.parametrize(
    ("cloud", "symptoms", "causes"),
    [
        (
            "group-taken-away-only-in-neutron",
            ["internet blocked web1 tcp/80", "web1 blocked db1 tcp/5432"],
            ["web1 reaches db1 tcp/23", "internet reaches web1 tcp/443", "tool1 blocked web1 tcp/22"],
        ),
        ("port-security-on-only-in-neutron", ["db1 blocked vpn1 tcp/443"], ["db1 reaches vpn1 tcp/80"]),
        ("port-enabled-only-in-neutron", ["app2 reaches internet tcp/443"], ["internet reaches app2 tcp/80"]),
        (
            "rule-never-reached-midonet",
            ["web1 reaches db1 tcp/5432"],
            ["tool1 reaches db1 tcp/5432", "web1 reaches db1 tcp/5432-5433", "web1,tool1 reaches db1 tcp/5432"],
        ),
        ("rule-wider-than-in-neutron", ["web1 blocked db1 tcp/22"], ["web1 blocked db1 tcp/5432"]),
        ("interface-only-in-neutron", ["web1 reaches db1 tcp/5432", "db1 reaches internet tcp/443"], ["internet reaches web1 tcp/443"]),
        ("default-halves-removed-only-in-neutron", ["app1 reaches internet tcp/443"], ["db1 reaches internet tcp/80"]),
        ("snat-refused-by-midonet", ["web2 reaches internet tcp/443"], ["web1 reaches db1 tcp/23"]),
        ("cloud-changed-while-cluster-down", ["internet blocked web2 tcp/80", "internet reaches db1 tcp/80"], ["web1 reaches db1 tcp/23"]),
        ("cloud2-no-as-number", ["web1 reaches internet tcp/443", "internet reaches web1 tcp/80"], ["web1 reaches db1 tcp/23"]),
        ("past-five-faults", ["web1 reaches db1 tcp/3306"], ["web2 reaches web1 tcp/443", "internet reaches app2 tcp/80"]),
        (
            EditedCloud("router-interface-missing"),
            ["web1 reaches db1 tcp/5432", "db1 reaches internet tcp/443"],
            ["internet reaches web2 tcp/80"],
        ),
        (only_in_neutron("routers", R_ALPHA, admin_state_up=False), ["web1 blocked db1 tcp/5432"], ["web1 blocked web2 tcp/80"]),
        (only_in_neutron("floating_ips", OF_DB1, port_id=None), [], ["db1 blocked internet tcp/443"]),
        ("balancer-lost-its-reverse-nat", ["tool1 reaches 10.0.1.50 tcp/80"], ["tool1 reaches 10.0.1.50 tcp/81"]),
        (EditedCloud("port-down"), ["web1 reaches db1 tcp/5432"], ["internet reaches web2 tcp/80"]),
    ],
    ids=lambda value: "" if isinstance(value, list) else getattr(value, "cloud", value),
)
def test_only_a_fault_that_decides_explains_an_expectation(cloud, symptoms, causes, tmp_path):
    found_symptoms, found_causes = set(), set()
    for cause in diagnose(cloud, tmp_path, *symptoms, *causes)["causes"]:
        checks = {finding["check"] for finding in cause["findings"]}
        assert CHECK not in checks or checks == {CHECK}, "an expectation shares its cause with no other check"
        (found_causes if CHECK in checks else found_symptoms).update(broken_expectations(cause))
    assert (found_symptoms, found_causes) == (set(symptoms), set(causes))


@pytest.mark.parametrize(
    ("expectation", "change"),
    [("db1 reaches db2 tcp/3306", "16:28:09 UTC"), ("web2 reaches web1 tcp/80", "16:30:05 UTC")],
    ids=["the port has left a group", "an older chain was attached"],
)
def test_the_change_that_made_the_rule_decide_is_named(expectation, change, tmp_path):
    [result] = diagnose("past-five-faults", tmp_path, expectation)["expectations"]
    assert change in result["message"]


def test_expectations_are_one_cause_only_if_one_rule_or_setting_breaks_them(tmp_path):
    expected = [
        {"app2 reaches internet icmp", "app2 reaches db1 icmp", "network:app reaches 198.18.0.0/15 tcp/443"},  # SNAT is disabled
        {"app1 reaches db2 icmp"},  # the same router has no interface there
        {"web1 reaches db2 tcp/5432", "db1 reaches db2 tcp/5432"},
        {"web1 reaches db2 tcp/22"},  # the same group lacks another rule
        {"internet blocked db1 tcp/80", "198.18.0.0/15 blocked web2,db1 tcp"},
        {"internet blocked web1 tcp/80"},  # the same service, by the rule of another group
    ]
    causes = diagnose("cloud-changed-2", tmp_path, *sorted(set().union(*expected)))["causes"]
    assert sorted(sorted(broken_expectations(cause)) for cause in causes) == sorted(map(sorted, expected))


def test_a_cause_proposes_no_rule_that_a_wider_one_of_its_fix_includes(tmp_path):
    entries = ["acme/web2 reaches acme/db1 tcp/5432", "acme/web* reaches network:db tcp/5432"]
    diagnosis = diagnose("demo-after-change", tmp_path / "same", *entries)
    assert diagnosis["causes"][0]["remedy"].count("rule create") == 1
    assert "--remote-ip 10.0.1.12/32" in diagnosis["expectations"][0]["remedy"]
    [cause] = diagnose("demo-after-change", tmp_path / "more", entries[0] + "-5433", entries[1])["causes"]
    assert ("--dst-port 5432:5433" in cause["remedy"], "--remote-group" in cause["remedy"]) == (True, True)


def test_only_a_cause_that_a_simulated_connection_shows_is_called_simulated():
    causes = real_analysis("past-five-faults").diagnosis["causes"]
    labels = {(cause["findings"][0]["check"], certainty_of(cause)) for cause in causes}
    assert labels >= {("topology.promises", "simulated"), ("topology.port.bound", "direct evidence")}


def test_a_leftover_address_is_to_be_deleted_and_not_the_rule_that_it_slips_through(tmp_path):
    diagnosis = diagnose("old-address-stays-in-a-group", tmp_path, "tool1 blocked db1 tcp/5432", "web1 blocked db1 tcp/5432")
    stale, member = diagnosis["expectations"]
    assert "a deleted port has left 10.0.1.30" in stale["message"]
    assert ("rule delete" in stale["remedy"], "rule delete" in member["remedy"]) == (False, True)
