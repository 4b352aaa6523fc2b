# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Diagnose generated fleets whose VMs are stopped, paused or crashed. ../integration/test_libvirt_command.py tests the command."""

from __future__ import annotations

from copy import deepcopy
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.host_facts import facts_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare.records import compare_records
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.conclude.result import render_result
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.diagnose import diagnose_trace
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.resolve import resolve_endpoint
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator import generate, simulate, write
from simulator.model import Counters, Fleet
from simulator.printers import flows

from tests.support.analyses import checks_of_causes, diagnose, outcome_of
from tests.support.edits import NotInInventory
from tests.support.hosts.libvirt_host import SECRETS, TAP, VM_ID, collect, files_in, recorded


def set_state(vm, in_libvirt: str, *, has_tap: bool, has_carrier: bool = False) -> None:
    """Give a simulated VM this state, and no traffic."""
    vm.guest, vm.exists, vm.carrier = in_libvirt, has_tap, has_carrier
    vm.rx, vm.tx = Counters(), Counters()


def stopped_vm_of(fleet: Fleet):
    return fleet.of("compute")[0].vms[0]


@pytest.fixture
def fleet() -> Fleet:
    """Return a fleet with three compute hosts, whose first VM is stopped."""
    fleet = generate.fleet(12, "v5", seed=1, laid=(), ports=12, nameless=True)[0].fleet
    set_state(stopped_vm_of(fleet), "stopped", has_tap=False)
    return fleet


def record_of(fleet: Fleet, path: Path) -> Record:
    return write.write(simulate.fleet_state(fleet), path)


def statuses_of(vm, record: Record) -> dict[str, str]:
    """Return the status of each check of the role vm that reports something about a VM."""
    findings = Analysis(record).findings.by_role["vm"].reported()
    return {finding.check: finding.status for finding in findings if finding.subject.key == vm.port and finding.status != "skipped"}


def test_vms_as_libvirt_7_leaves_them_are_healthy_and_the_record_has_no_secret(fleet, tmp_path, monkeypatch):
    """Every VM is stopped or paused, apart from those on one host, where one has halted. The taps of all these drop their packets."""
    first, second, third = fleet.of("compute")
    state_by_host = {first.name: "7.0/powered-off", second.name: "7.0/paused", third.name: "7.0/halted"}
    for host, vms in ((first, first.vms), (second, second.vms), (third, third.vms[:1])):
        observed = recorded(f"{state_by_host[host.name]}.txt")
        for vm in vms:
            set_state(vm, "", has_tap="does not exist" not in observed, has_carrier="carrier:1" in observed)
            vm.tx = Counters(more_dropped=500)

    def real_output_for(host) -> str:
        domain, last_line = collect(tmp_path / host.name, files_in(state_by_host[host.name])).stdout.splitlines(keepends=True)
        return "".join(domain.replace(TAP, vm.tap).replace(VM_ID, vm.uuid) for vm in host.vms) + last_line

    monkeypatch.setattr(write.libvirt, "domains", real_output_for)
    analysis = Analysis(record_of(fleet, tmp_path / "record"))
    assert outcome_of(analysis.diagnosis) == "healthy"
    assert analysis.diagnosis["causes"] == []

    analysis.write_reports()
    whole_record = b"".join(path.read_bytes() for path in analysis.record.path.rglob("*") if path.is_file())
    assert b"shop-prod" in whole_record, "the project's name shows that the real output was used"
    assert [secret for secret in SECRETS if secret.encode() in whole_record] == []


@pytest.mark.parametrize(
    ("other_host", "status"), [("responds", "info"), ("is dead", "unknown"), ("is left out", "unknown"), ("runs the VM", "fail")]
)
def test_a_vm_counts_as_stopped_only_if_every_other_host_shows_that_it_does_not_run_it(other_host, status, fleet, tmp_path):
    vm, other = stopped_vm_of(fleet), fleet.of("compute")[1]
    other.powered = other_host != "is dead"
    if other_host == "runs the VM":
        other.vms.append(replace(vm, guest="running", exists=True, carrier=True, bound=False))
    record = record_of(fleet, tmp_path)
    if other_host == "is left out":
        NotInInventory([other.name])(record)
    assert statuses_of(vm, record) == {"vm.guest.state": status}


@pytest.mark.parametrize(
    ("libvirt_output", "status"),
    [('{"installed":false}\n', "fail"), ('{"installed":true}\n', "fail"), ("", "unknown")],
    ids=["no libvirt", "libvirt has no such VM", "libvirt could not be read"],
)
def test_a_missing_tap_is_a_failure_unless_its_vm_may_be_stopped(libvirt_output, status, fleet, tmp_path, monkeypatch):
    monkeypatch.setattr(write.libvirt, "domains", lambda _host: libvirt_output)
    assert statuses_of(stopped_vm_of(fleet), record_of(fleet, tmp_path))["vm.tap.name"] == status


@pytest.mark.parametrize(("tunnel_key_of", "causes"), [("the stopped VM", []), ("another port", ["overlay.tunnel.destination"])])
def test_packets_that_a_host_drops_are_misdirected_unless_they_are_for_its_stopped_vm(tunnel_key_of, causes, fleet, tmp_path, monkeypatch):
    """A sender tunnels packets to the wrong host, which drops them. FOREIGN_KEY is their tunnel key, which names the port they are for."""
    receiver, sender, intended = fleet.of("compute")
    if tunnel_key_of == "the stopped VM":
        topology = Analysis(record_of(deepcopy(fleet), tmp_path / "before")).topology
        monkeypatch.setattr(flows, "FOREIGN_KEY", topology.ports[stopped_vm_of(fleet).port].tunnel_key)
    for host in fleet.agents:
        host.conversations.clear()
    fleet.misled_tunnels[sender.name, intended.name] = receiver.name

    diagnosis = diagnose(record_of(fleet, tmp_path / "record"))
    assert checks_of_causes(diagnosis) == causes
    assert not any("overlay.tunnel.destination" in gap["checks"] for gap in diagnosis["unknown"])


def test_a_crashed_vm_and_one_that_is_cut_off_on_the_same_host_are_two_causes(fleet, tmp_path):
    _stopped, crashed, cut_off, *_others = fleet.of("compute")[0].vms
    set_state(crashed, "crashed", has_tap=False)
    set_state(cut_off, "running", has_tap=True, has_carrier=False)
    causes = diagnose(record_of(fleet, tmp_path))["causes"]
    assert [{finding["check"] for finding in cause["findings"]} for cause in causes] == [{"vm.guest.state"}] * 2


def test_stopping_a_vm_is_not_even_a_warning_in_a_comparison(fleet, tmp_path):
    before = record_of(fleet, tmp_path / "before")
    set_state(fleet.of("compute")[1].vms[0], "stopped", has_tap=False)
    comparison = compare_records(before, record_of(fleet, tmp_path / "after"), "warn")
    assert not comparison["verdict"]["exceeded"]


@pytest.mark.parametrize(("state", "kind", "phrase"), [("stopped", "guest_idle", "no fault"), ("crashed", "guest_broken", "has crashed")])
def test_a_trace_names_a_vm_that_does_not_run_at_either_end(state, kind, phrase, fleet, tmp_path):
    _first, host, peer = fleet.of("compute")
    set_state(host.vms[0], state, has_tap=False)
    record = record_of(fleet, tmp_path)
    topology = Analysis(record).topology
    facts_by_host = {name: facts_of(record, name) for name in (host.name, peer.name)}
    down = (resolve_endpoint(topology, host.vms[0].port), host.name)
    running = (resolve_endpoint(topology, peer.vms[0].port), peer.name)

    for source, destination in ((down, running), (running, down)):
        result = render_result(diagnose_trace(topology, facts_by_host, source, destination))
        assert result["kind"] == kind
        assert result["hosts"] == [host.name]
        assert phrase in result["answer"]
        assert ("was not checked" in result["answer"]) == (state == "stopped")  # a stopped VM may run on another host
