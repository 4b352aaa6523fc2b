# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Connections in the comparison of two records, and the matrix as CSV."""

from __future__ import annotations

import csv
import io
import shutil
import tempfile
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare import connection_changes, topology_diff
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare.change_tables import change_tables
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare.page import comparison_html
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare.records import compare_records
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare.screen import comparison_screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.reachability import Matrix, build_matrix
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.reachability.spreadsheet import matrix_csv
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import witness
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.symbolic import space
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from markupsafe import Markup
from oxidd.util import DDMemoryError

from tests.support.clouds import recorded_cloud
from tests.support.clouds.edited_cloud import Change, EditedCloud
from tests.support.clouds.recorded_cloud import uuid
from tests.support.scenarios import schema

POSTGRES_RULE = "a43b3343-db98-4e99-ab2b-09df544dfe7d"
HEALTHY = EditedCloud()
WEB_RULE_MISSING = EditedCloud(cloud="rule-missing")  # the rule for tcp/80 was deleted in MidoNet, behind Neutron's back
# Delete the rule as Neutron does: from the copy, and from the chain along with its duplicate for later fragments.
POSTGRES_RULE_DELETED = EditedCloud(changes=schema.in_file("topology")["rule-never-reached-midonet"].base.changes)
WEB2_STOPPED = EditedCloud(changes=[Change("/ports", where={"id": uuid("port:web2")}, set={"active": False, "hostId": None})])

_RECORDS = tempfile.TemporaryDirectory(prefix="clouds-")
_PATH_BY_CLOUD: dict[str, Path] = {}


def record_of(cloud: EditedCloud) -> Record:
    """Return a fresh copy of a cloud's record, which is written only once."""
    if repr(cloud) not in _PATH_BY_CLOUD:
        record = cloud.write_record(Path(tempfile.mkdtemp(dir=_RECORDS.name)) / "record")
        Analysis(record).diagnosis  # noqa: B018  (the record then holds its facts and findings)
        _PATH_BY_CLOUD[repr(cloud)] = record.path
    return Record.open(shutil.copytree(_PATH_BY_CLOUD[repr(cloud)], Path(tempfile.mkdtemp(dir=_RECORDS.name)) / "record"))


def compared(before: EditedCloud, after: EditedCloud, **options: Any) -> dict[str, Any]:
    return compare_records(record_of(before), record_of(after), **options)


@pytest.fixture(scope="module")
def deleted_rule() -> dict[str, Any]:
    """Return the comparison in which the rule for PostgreSQL is deleted. Its only change is that web1 and web2 lose db1."""
    return compared(HEALTHY, POSTGRES_RULE_DELETED)


def with_changes(comparison: dict[str, Any], *variants: dict[str, Any]) -> dict[str, Any]:
    """Replace the only change of a comparison with several copies, each with other values for some of its keys."""
    [change] = comparison["connections"]["changes"]
    return comparison | {"connections": comparison["connections"] | {"changes": [change | variant for variant in variants]}}


def test_only_connections_with_the_same_changed_object_share_a_table(deleted_rule):
    """Tables and rows are sorted worst first: lost, exposed, accepted. So the three separate losses come before the shared table."""
    of_same_object = [{"accepted": True}, {"kind": "opened"}]
    of_other_object = {"object": "a namesake"}
    of_no_object = [{"object": "", "events": [{"text": text}]} for text in ("one write", "another write")]
    comparison = with_changes(deleted_rule, *of_same_object, of_other_object, *of_no_object)

    *separate, shared = tables = change_tables(comparison["connections"]["changes"])

    assert [row.effect for row in shared.rows] == ["exposed", "lost, accepted"]
    assert shared.fails
    assert [[row.effect for row in table.rows] for table in separate] == [["lost"]] * 3
    assert [table.title.startswith("no changed object was found") for table in tables] == [False, True, True, False]


@pytest.fixture(scope="module")
def many_changes(deleted_rule) -> dict[str, Any]:
    """Return a comparison with one loss of 7 rows that have 9 hostile names each, then 120 other losses, and last an exposure."""
    block = {"sources": [f"<vm{number}>\x1b" for number in range(9)], "destinations": ["db1"], "services": ["tcp/22"], "uniform": True}
    losses = ({"object": str(number), "command": ""} for number in range(120))
    exposure = {"kind": "opened", "object": "door", "reason": "a door is open"}
    return with_changes(deleted_rule, {"blocks": [block] * 7, "command": ""}, *losses, exposure)


def test_many_changes_fit_on_one_screen_that_counts_what_it_leaves_out(many_changes):
    """The screen shows 2 of 9 names, 4 of 7 rows, and tables for 3 of 122 changes. Of the rest, it names 10 losses and the exposure."""
    screen = comparison_screen(many_changes)
    for count_of_omitted in ("and 7 more", "3 more rows", "119 more changes", "108 more: 108 lost"):
        assert count_of_omitted in screen
    assert len(screen.splitlines()) <= 40
    assert max(map(len, comparison_screen(many_changes, width=50).splitlines())) <= 50


def test_many_losses_do_not_hide_an_exposure(many_changes):
    page = comparison_html(many_changes)
    assert "exposed: a door is open" in comparison_screen(many_changes)
    assert "a door is open" in page
    assert "121 changes cut connections" in page  # the first loss and the 120 others


def test_the_name_of_a_vm_cannot_inject_markup_or_control_the_terminal(many_changes):
    page = comparison_html(many_changes)
    assert "<vm" not in page
    assert "\x1b" not in page + comparison_screen(many_changes)


def test_the_first_rows_show_each_direction_and_pings_come_last(deleted_rule):
    """The rows of the two directions take turns."""

    def direction(*services: str) -> dict[str, Any]:
        return {"blocks": [{"sources": ["a"], "destinations": ["b"], "services": [service], "uniform": True} for service in services]}

    comparison = with_changes(deleted_rule, direction("tcp/1", "icmp", "tcp/2"), direction("udp"))
    [table] = change_tables(comparison["connections"]["changes"])
    assert [row.services[0] for row in table.rows] == ["tcp/1", "udp", "tcp/2", "icmp"]


def test_sources_beyond_the_limit_still_get_a_row(monkeypatch):
    """A change is described for only so many groups of sources. The others must appear too, as "partly lost" rows."""
    monkeypatch.setattr(topology_diff.change, "_MAX_SOURCE_GROUPS", 1)
    changes = compared(HEALTHY, WEB_RULE_MISSING)["connections"]["changes"]
    [table] = change_tables(changes)
    vms = {source["name"] for change in changes for source in change["sources"] if source["id"]}
    assert vms <= {source for row in table.rows for source in row.sources}
    assert {row.effect for row in table.rows} == {"lost", "partly lost"}


def test_a_deleted_rule_is_the_first_thing_on_the_screen_and_on_the_page(deleted_rule):
    comparison = deleted_rule
    title = f"rule {POSTGRES_RULE[:8]} of security group db is gone"
    assert comparison_screen(comparison, 200).splitlines()[2:5] == [
        f" !  {title}",
        "    effect  from        to   services",
        "    lost    web1, web2  db1  tcp/5432",
    ]
    assert comparison_screen(comparison).count(f"-e midonet_to=10.0.2.11@{uuid('port:db1')} -e midonet_service=tcp/5432") == 1
    assert "Nothing new" not in comparison_screen(comparison)
    page = Markup(Path(comparison["after"]["record"], "comparison.html").read_text()).striptags()
    assert title in page and POSTGRES_RULE in page and "lost web1, web2 db1 tcp/5432" in page
    assert "no causes in either run" not in page
    assert comparison["verdict"]["exceeded"]


def test_a_connection_that_is_gained_inside_the_cloud_is_reported_and_passes():
    comparison = compared(POSTGRES_RULE_DELETED, HEALTHY)
    [change] = comparison["connections"]["changes"]
    assert change["text"] == f"web1, web2 can now reach db1 on tcp/5432: rule {POSTGRES_RULE} of security group db is new"
    assert not comparison["verdict"]["exceeded"]


def test_a_connection_that_is_newly_open_to_external_hosts_fails_the_comparison():
    comparison = compared(WEB_RULE_MISSING, HEALTHY)
    [opened] = [change for change in comparison["connections"]["changes"] if change["kind"] == "opened"]
    assert opened["text"].startswith("external hosts can now reach web1 at 203.0.113.21 on tcp/80")
    assert comparison["verdict"]["exceeded"]


@pytest.mark.parametrize(
    ("waiver", "exceeded"),
    [
        ({"check": "compare.connection.lost", "subject": "db1 tcp/5432"}, False),
        ({"check": "compare.connection.lost", "subject": "db1 tcp/22"}, True),
        ({"check": "compare.connection.opened"}, True),
        ({"check": "compare.connection.lost", "until": "2001-01-01"}, True),
    ],
)
def test_a_lost_connection_is_waived_only_by_an_unexpired_waiver_of_its_kind_and_service(waiver, exceeded):
    after = record_of(POSTGRES_RULE_DELETED)
    after.update_manifest({"waivers": [{"reason": "planned", "until": "2999-01-01", **waiver}]})
    assert compare_records(record_of(HEALTHY), after)["verdict"]["exceeded"] is exceeded


def test_a_stopped_vm_is_listed_but_its_own_connections_do_not_count_as_lost():
    comparison = compared(HEALTHY, WEB2_STOPPED)
    connections = comparison["connections"]
    assert connections["removed_vms"] == ["web2"]
    # The topology does not show whether the VM itself still runs.
    assert "VMs whose port is gone or no longer active: web2" in comparison_screen(comparison)
    # The VM was a member of the load balancer's pool, and losing a member does count as a change.
    assert {(change["on_some_paths"], change["reason"]) for change in connections["changes"]} == {(True, "port web2 is no longer active")}


def test_the_comparison_fails_if_the_topology_can_no_longer_be_read(tmp_path):
    before = record_of(HEALTHY)
    after = Record.create(tmp_path / "after", {"kind": "troubleshoot", "hosts": {}})
    comparison = compare_records(before, after)
    assert "connections were not compared" in comparison_screen(comparison, 200)
    assert comparison["verdict"]["exceeded"]


def test_out_of_memory_the_comparison_is_incomplete(monkeypatch):
    monkeypatch.setattr(space, "Space", Mock(side_effect=DDMemoryError))
    comparison = compared(HEALTHY, HEALTHY)
    screen = comparison_screen(comparison, 200)
    assert comparison["verdict"]["exceeded"]
    assert screen.count("its sets need more") == 1 and " ok " not in screen


def test_a_difference_that_the_simulator_denies_is_a_gap_and_no_change(monkeypatch):
    """Each difference between the packet sets is verified with one simulated packet. Here that simulation finds nothing."""
    monkeypatch.setattr(witness, "round_trips", lambda *_arguments: ())
    comparison = compared(HEALTHY, POSTGRES_RULE_DELETED)
    assert comparison["connections"]["changes"] == []
    assert comparison["verdict"]["exceeded"] and "disagree about tcp/5432" in comparison["verdict"]["gaps"][0]


@pytest.mark.parametrize(
    ("after", "is_accepted"), [(POSTGRES_RULE_DELETED, True), (WEB_RULE_MISSING, False)], ids=["through Neutron", "only in MidoNet"]
)
def test_only_a_rule_that_was_deleted_through_neutron_can_be_accepted(after, is_accepted):
    comparison = compared(HEALTHY, after, accepts_neutron_changes=True)
    assert comparison["connections"]["has_regression"] is not is_accepted
    assert ("accepted: it was changed through Neutron" in comparison_screen(comparison)) is is_accepted


def test_the_vms_of_a_failed_host_have_lost_their_connections():
    """The host of web2 also runs app2, db1 and tool1."""
    host = next(port["hostId"] for port in recorded_cloud.listings()["/ports"] if port["id"] == uuid("port:web2"))
    dead_agent = Change("/hosts", where={"id": host}, set={"alive": False})
    connections = compared(HEALTHY, EditedCloud(changes=[dead_agent]))["connections"]
    assert connections["removed_vms"] == []
    assert connections["changes"][0]["text"].startswith("all connections of app2, db1, tool1, web2 are lost: the agent on")
    outgoing, incoming = change_tables(connections["changes"])[0].rows
    assert (outgoing.sources[0], incoming.sources[0]) == ("app2", "anywhere")


def matrix_with_renamed_ports(**names: str) -> Matrix:
    """Return the matrix of the recorded cloud, after giving ports new names."""
    bodies = recorded_cloud.listings()
    for port in bodies["/neutron/ports"]:
        port["name"] = names.get(port["name"], port["name"])
    return build_matrix(recorded_cloud.topology_of(bodies))


def test_the_csv_file_begins_with_what_is_open_to_the_outside():
    """The floating IP of app1 answers pings and SSH from anywhere. A later row has the access of web1 to PostgreSQL on db1, 10.0.2.11."""
    rows = list(csv.DictReader(io.StringIO(matrix_csv(matrix_with_renamed_ports()))))
    assert list(rows[0].values())[:7] == ["app1", uuid("port:app1"), "203.0.113.31", "outside", "all", "answered", "icmp, tcp/22"]
    assert (rows[0]["server_id"], rows[0]["project_id"]) == ("0c8776e7-287f-4d78-b6dd-69f2f16fab95", "987bcab01b929eb2c07877b224215c92")
    assert any(row["address"] == "10.0.2.11" and "web1" in row["sources"] and "tcp/5432" in row["services"] for row in rows)


def test_a_name_that_a_tenant_chose_cannot_become_a_formula_in_a_spreadsheet():
    matrix = matrix_with_renamed_ports(web1="=1+1")
    assert not any(cell.startswith("=") for row in csv.reader(io.StringIO(matrix_csv(matrix))) for cell in row)


def test_a_change_is_waived_until_its_first_waiver_expires(monkeypatch):
    """The change concerns two VMs, and each has a waiver of its own."""

    def waiver_rule(subject, until):
        return Mock(expired=lambda _today: False, covers=lambda finding: finding.subject.name == subject, waiver=Mock(until=until))

    monkeypatch.setattr(connection_changes, "_waiver_subjects", lambda *_: [["web1 tcp/80"], ["web2 tcp/80"]])
    config = Mock(waivers=[waiver_rule("web1 tcp/80", "2998-01-01"), waiver_rule("web2 tcp/80", "2999-01-01")])
    assert connection_changes._find_waiver("compare.connection.lost", Mock(), config, Mock()).until == "2998-01-01"
