# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Connections in the comparison of two records, and the matrix as CSV."""

from __future__ import annotations

import csv
import io
import json
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import connection_changes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.comparison import compare_records
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.change_tables import change_tables
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.comparison_screen import comparison_screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.html import comparison_html
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.matrix import matrix_csv
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import diff
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.matrix import Matrix, build_matrix
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.symbolic import space
from markupsafe import Markup
from oxidd.util import DDMemoryError

from tests.support.clouds import cloud_cases, recorded_cloud
from tests.support.clouds.recorded_cloud import uuid

POSTGRES = "a43b3343-db98-4e99-ab2b-09df544dfe7d"
# Delete the rule as Neutron does: from the copy, and from the chain along with its duplicate for later fragments.
NO_POSTGRES = {
    "changes": json.loads((Path(cloud_cases.__file__).parent / "topology/rule-never-reached-midonet/case.json").read_text())["changes"]
}
WEB2_STOPPED = {"changes": [{"path": "/ports", "where": {"id": uuid("port:web2")}, "set": {"active": False, "hostId": None}}]}


def compared(tmp_path: Path, before: dict[str, Any], after: dict[str, Any], *waivers: dict[str, str]) -> dict[str, Any]:
    records = [cloud_cases.write_record(case, tmp_path / name) for name, case in (("before", before), ("after", after))]
    records[1].update_manifest({"waivers": [{"reason": "planned", "until": "2999-01-01", **waiver} for waiver in waivers]})
    return compare_records(*records)


@pytest.fixture(name="deleted_rule", scope="module")
def compared_without_postgres(tmp_path_factory) -> dict[str, Any]:
    return compared(tmp_path_factory.mktemp("records"), {}, NO_POSTGRES)


def with_changes(comparison: dict[str, Any], *variants: dict[str, Any]) -> dict[str, Any]:
    [change] = comparison["connections"]["changes"]
    return comparison | {"connections": comparison["connections"] | {"changes": [change | variant for variant in variants]}}


def test_only_connections_with_the_same_changed_object_share_a_table(deleted_rule):
    unexplained = ({"object": "", "events": [{"text": text}]} for text in ("one write", "another write"))
    comparison = with_changes(deleted_rule, {"accepted": True}, {"kind": "opened"}, {"object": "a namesake"}, *unexplained)
    tables = change_tables(comparison["connections"]["changes"])
    assert [[row.effect for row in table.rows] for table in tables] == [["lost"], ["lost"], ["lost"], ["exposed", "lost, accepted"]]
    assert [table.title.startswith("no changed object was found") for table in tables] == [False, True, True, False]
    assert tables[-1].fails


def test_whatever_is_cut_is_counted_and_losses_do_not_hide_an_exposure(deleted_rule):
    block = {"sources": [f"<vm{n}>\x1b" for n in range(9)], "destinations": ["db1"], "services": ["tcp/22"], "uniform": True}
    losses = ({"object": str(n), "command": ""} for n in range(120))
    exposure = {"kind": "opened", "object": "door", "reason": "a door is open"}
    comparison = with_changes(deleted_rule, {"blocks": [block] * 7, "command": ""}, *losses, exposure)
    screen, page = comparison_screen(comparison), comparison_html(comparison)
    for words in ("and 7 more", "3 more rows", "119 more changes", "108 more: 108 lost", "exposed: a door is open"):
        assert words in screen
    assert len(screen.splitlines()) <= 40
    assert max(len(line) for line in comparison_screen(comparison, 50).splitlines()) <= 50
    assert "a door is open" in page and "121 changes cut connections" in page
    assert "<vm" not in page and "\x1b" not in screen + page


def test_the_first_rows_show_each_direction_and_pings_come_last(deleted_rule):
    def direction(*services: str) -> dict[str, Any]:
        return {"blocks": [{"sources": ["a"], "destinations": ["b"], "services": [service], "uniform": True} for service in services]}

    comparison = with_changes(deleted_rule, direction("tcp/1", "icmp", "tcp/2"), direction("udp"))
    [table] = change_tables(comparison["connections"]["changes"])
    assert [row.services[0] for row in table.rows] == ["tcp/1", "udp", "tcp/2", "icmp"]


def test_sources_beyond_the_limit_still_get_a_row(tmp_path, monkeypatch):
    monkeypatch.setattr(diff.change, "_MAX_SOURCE_GROUPS", 1)
    changes = compared(tmp_path, {}, {"variant": "rule-missing"})["connections"]["changes"]
    [table] = change_tables(changes)
    vms = {source["name"] for change in changes for source in change["sources"] if source["id"]}
    assert vms <= {source for row in table.rows for source in row.sources}
    assert {row.effect for row in table.rows} == {"lost", "partly lost"}


def test_a_deleted_rule_is_the_first_thing_on_the_screen_and_on_the_page(deleted_rule):
    comparison = deleted_rule
    title = f"rule {POSTGRES[:8]} of security group db is gone"
    assert comparison_screen(comparison, 200).splitlines()[2:5] == [
        f" !  {title}",
        "    effect  from        to   services",
        "    lost    web1, web2  db1  tcp/5432",
    ]
    assert comparison_screen(comparison).count(f"-e midonet_to=10.0.2.11@{uuid('port:db1')} -e midonet_service=tcp/5432") == 1
    assert "Nothing new" not in comparison_screen(comparison)
    page = Markup(Path(comparison["after"]["record"], "comparison.html").read_text()).striptags()
    assert title in page and POSTGRES in page and "lost web1, web2 db1 tcp/5432" in page
    assert "no causes in either run" not in page
    assert comparison["verdict"]["exceeded"]


def test_a_connection_that_is_gained_inside_the_cloud_is_reported_and_passes(tmp_path):
    comparison = compared(tmp_path, NO_POSTGRES, {})
    [change] = comparison["connections"]["changes"]
    assert change["text"] == f"web1, web2 can now reach db1 on tcp/5432: rule {POSTGRES} of security group db is new"
    assert not comparison["verdict"]["exceeded"]


def test_one_that_is_newly_open_to_the_outside_does_not_pass(tmp_path):
    comparison = compared(tmp_path, {"variant": "rule-missing"}, {})
    opened = [change["text"] for change in comparison["connections"]["changes"] if change["kind"] == "opened"]
    assert [text.startswith("external hosts can now reach web1 at 203.0.113.21 on tcp/80") for text in opened] == [True], opened
    assert comparison["verdict"]["exceeded"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("waiver", "exceeded"),
    [
        ({"check": "compare.connection.lost", "subject": "db1 tcp/5432"}, False),
        ({"check": "compare.connection.lost", "subject": "db1 tcp/22"}, True),
        ({"check": "compare.connection.opened"}, True),
        ({"check": "compare.connection.lost", "until": "2001-01-01"}, True),
    ],
)
def test_a_waiver(waiver, exceeded, tmp_path):
    assert compared(tmp_path, {}, NO_POSTGRES, waiver)["verdict"]["exceeded"] is exceeded


def test_a_removed_vm_is_no_change(tmp_path):
    comparison = compared(tmp_path, {}, WEB2_STOPPED)
    connections = comparison["connections"]
    assert connections["removed_vms"] == ["web2"]
    # The topology does not show whether the VM itself still runs.
    assert "VMs whose port is gone or no longer active: web2" in comparison_screen(comparison)
    # The VM was a member of the load balancer's pool, and losing a member does count as a change.
    assert {(change["on_some_paths"], change["reason"]) for change in connections["changes"]} == {(True, "port web2 is no longer active")}


def test_a_topology_that_can_no_longer_be_read_is_not_unchanged(tmp_path):
    before = cloud_cases.write_record({}, tmp_path / "before")
    after = Record.create(tmp_path / "after", {"kind": "troubleshoot", "hosts": {}})
    comparison = compare_records(before, after)
    assert "connections were not compared" in comparison_screen(comparison, 200)
    assert comparison["verdict"]["exceeded"]


def test_out_of_memory_the_comparison_is_incomplete(tmp_path, monkeypatch):
    monkeypatch.setattr(space, "Space", Mock(side_effect=DDMemoryError))
    comparison = compared(tmp_path, {}, {})
    screen = comparison_screen(comparison, 200)
    assert comparison["verdict"]["exceeded"]
    assert screen.count("its sets need more") == 1 and " ok " not in screen


def test_a_difference_that_the_simulator_denies_is_a_gap_and_no_change(tmp_path, monkeypatch):
    monkeypatch.setattr(diff.witness, "round_trips", lambda *_arguments: ())
    comparison = compared(tmp_path, {}, NO_POSTGRES)
    assert comparison["connections"]["changes"] == []
    assert comparison["verdict"]["exceeded"] and "disagree about tcp/5432" in comparison["verdict"]["gaps"][0]


@pytest.mark.slow
@pytest.mark.parametrize(("case", "counts"), [(NO_POSTGRES, False), ({"variant": "rule-missing"}, True)])
def test_only_changes_through_neutron_can_be_accepted(case, counts, tmp_path):
    records = cloud_cases.write_record({}, tmp_path / "before"), cloud_cases.write_record(case, tmp_path / "after")
    comparison = compare_records(*records, accepts_neutron_changes=True)
    assert comparison["connections"]["has_regression"] is counts
    assert ("accepted: it was changed through Neutron" in comparison_screen(comparison)) is not counts


def test_the_vms_of_a_failed_host_have_lost_their_connections(tmp_path):
    host = next(port["hostId"] for port in recorded_cloud.listings()["/ports"] if port["id"] == uuid("port:web2"))
    dead = {"path": "/hosts", "where": {"id": host}, "set": {"alive": False}}
    connections = compared(tmp_path, {}, {"changes": [dead]})["connections"]
    assert connections["removed_vms"] == []
    assert connections["changes"][0]["text"].startswith("all connections of app2, db1, tool1, web2 are lost: the agent on")
    assert [row.sources[0] for row in change_tables(connections["changes"])[0].rows] == ["app2", "anywhere"]


def described(**names: str) -> Matrix:
    bodies = recorded_cloud.listings()
    for port in bodies["/neutron/ports"]:
        port["name"] = names.get(port["name"], port["name"])
    return build_matrix(recorded_cloud.topology_of(bodies))


def test_the_csv_file_begins_with_what_is_open_to_the_outside():
    rows = list(csv.DictReader(io.StringIO(matrix_csv(described()))))
    assert list(rows[0].values())[:7] == ["app1", uuid("port:app1"), "203.0.113.31", "outside", "all", "answered", "icmp, tcp/22"]
    assert (rows[0]["server_id"], rows[0]["project_id"]) == ("0c8776e7-287f-4d78-b6dd-69f2f16fab95", "987bcab01b929eb2c07877b224215c92")
    assert any(row["address"] == "10.0.2.11" and "web1" in row["sources"] and "tcp/5432" in row["services"] for row in rows)


def test_a_tenants_name_is_no_formula():
    matrix = described(web1="=1+1")
    assert not any(cell.startswith("=") for row in csv.reader(io.StringIO(matrix_csv(matrix))) for cell in row)


def test_a_change_is_waived_until_its_first_waiver_expires(monkeypatch):
    def rule(subject, until):
        return Mock(expired=lambda _today: False, covers=lambda finding: finding.subject.name == subject, waiver=Mock(until=until))

    monkeypatch.setattr(connection_changes, "_waiver_subjects", lambda *_: [["web1 tcp/80"], ["web2 tcp/80"]])
    config = Mock(waivers=[rule("web1 tcp/80", "2998-01-01"), rule("web2 tcp/80", "2999-01-01")])
    assert connection_changes._find_waiver("compare.connection.lost", Mock(), config, Mock()).until == "2998-01-01"
