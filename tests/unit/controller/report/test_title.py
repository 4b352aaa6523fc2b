# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test titles and the names in them. printed_commands.flaws() checks the length of titles for real records and generated faults."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.title import title_and_details
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause, Finding, Subject, Vm
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import nova_lookup
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.texts.plain import with_short_ids
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.records import unpack
from tests.support.runs.nova_stand_in import openstack

PORT = "4e7b5493-7453-4f43-8795-37ff1155f2a6"
LONG = "a " * 55 + "fault"


def title_of(message: str, where: str = "", vm_name: str = PORT, **values: str) -> list[str]:
    root = Finding("a.b", Subject("fleet"), "fail", "topology", message, values=values)
    return title_and_details(Cause(where + message, (root,)), {PORT: Vm(PORT, vm_name, "", "", "", "", [])})


@pytest.mark.parametrize(
    ("message", "expected"),
    [
        ("it is down, so all is lost; since noon", ["it is down, so all is lost", "since noon"]),
        ('VM "a; b" is down (x; y)', ['VM "a; b" is down (x; y)']),
        (f"{LONG}, so all is lost; since noon", [LONG, "so all is lost", "since noon"]),
        (f"{LONG} (state (idle)), because of this", [LONG, "(state (idle)), because of this"]),
        (f"{LONG} (a remark) y", [f"{LONG} y", f"{LONG} (a remark) y"]),
        (f"{LONG}, but this is the point", [f"{LONG}, but this is the point"]),
        (f"the VM of port {PORT} is down", ["the VM of port 4e7b5493 is down"]),
    ],
)
def test_a_title_ends_with_a_clause_and_nothing_is_lost(message, expected):
    assert title_of(message) == expected


def test_a_title_is_more_than_its_hosts():
    assert title_of(LONG, where="compute1 and compute2: ") == [f"compute1 and compute2: {LONG}"]


def test_a_title_drops_what_its_hosts_have_in_common_rather_than_the_fault():
    setting = f"(servers {'192.0.2.1:2181;' * 7})"
    title, *_details = title_of("the servers are separated by semicolons", where=f"compute1 and compute2 {setting}: ")
    assert title == "compute1 and compute2: the servers are separated by semicolons"


def test_a_log_message_stays_in_one_piece():
    assert title_of("it is down; its log says: a; b", log="a; b") == ["it is down", "its log says: a; b"]


def test_a_vm_has_its_name_whatever_that_is():
    assert title_of(f"the VM of port {PORT} is down", vm_name=r"a; \1") == [r"a; \1 is down"]


def test_commands_keep_whole_ids():
    assert with_short_ids(f"{PORT}: `show {PORT}` -e midonet_vm={PORT}") == f"4e7b5493: `show {PORT}` -e midonet_vm={PORT}"


def test_nova_names_the_affected_vms_that_no_host_has_named(tmp_path, monkeypatch):
    record = Record.open(unpack("cloud-migration-half-done", tmp_path))
    diagnosis = Analysis(record).diagnosis
    [cause] = diagnosis["causes"]
    assert cause["title"] == "db2 runs on gw1, but its port is bound to compute1"
    [vm] = cause["impact"]["vms"]
    with openstack({vm["project"]: "acme"}, [{"id": vm["vm_id"], "name": "billing", "tenant_id": vm["project"]}]) as nova:
        for name, value in nova.environment.items():
            monkeypatch.setenv(name, value)
        assert nova_lookup.fetch_vm_names(record, diagnosis, "", pytest.fail)
    [cause] = Analysis(record).diagnosis["causes"]
    assert cause["title"] == "acme/billing runs on gw1, but its port is bound to compute1"
    assert cause["impact"]["projects"][0]["name"] == "acme"


def test_evidence_from_the_topology_is_a_few_fields_with_names(tmp_path):
    record = Record.open(unpack("demo-broken", tmp_path))
    Analysis(record).write_reports()
    assert "<samp>Port: host_id compute1 · interface_name tap9a56d4f9-e1 · admin_state_up true" in record.read_text("report.html")


@pytest.mark.parametrize("project", ["acme", r'"a \" b"', "1e09f3b0604f428cbae09bacb2fc269c"])
@pytest.mark.parametrize(("name", "shown"), [("acme/db", "acme/db"), ("acme/db on port 9a56d4f9", "acme/db at 10.0.3.12, fd00::c")])
def test_a_port_gets_the_name_that_nova_returned_after_the_checks(project, name, shown):
    vm_id = "9ea5663c-c713-45a6-a161-b3df9c79b19b"
    vm = Vm(PORT, name, "", "", "", "", [], server=vm_id, server_name="db", project_name="acme")
    cause = Cause(f"port 10.0.3.12, fd00::c of VM {vm_id} in project {project} is down", ())
    assert title_and_details(cause, {PORT: vm}) == [f"port {shown} is down"]
