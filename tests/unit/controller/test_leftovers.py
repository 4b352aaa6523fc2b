# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ports whose VM runs nowhere: a warning if Nova does not mean to run it, and otherwise a fault."""

from __future__ import annotations

from copy import deepcopy

import printed_commands
import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import intent_verification
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.confirmation import rounds
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulated_runs import SimulatedRun
from simulator import generate, simulate, write
from simulator.printers import flows

from tests.support import edits, nova_edits
from tests.support.edits import replaced
from tests.support.nova_edits import CRASHED, INACTIVE, NO_CARRIER, NO_DOMAIN, READER, STOPPED, UNBOUND, in_nova, no_tap, written
from tests.support.records import record_with
from tests.unit.controller.test_confirmation import TAP_ON_GW1, TORN, WRONG_NAT, next_round_of

HOUR, DAY = 3600, 86400
UNPLUGGED = [no_tap(), nova_edits.OUT_OF_DATAPATH, INACTIVE, written(9000)]
GONE = [*UNPLUGGED, NO_DOMAIN]
DEAD = [*UNPLUGGED, CRASHED]
DELETED = in_nova("DELETED", host="")
ATTACHED_ON_GW1 = replaced("gw1", "underlay.ip_link", "<NO-CARRIER,UP> mtu 1500 state DOWN", "<UP,LOWER_UP> mtu 1500 state UP")
NO_LIBVIRT = replaced("compute1", "vm.libvirt", "(?s).+", '{"installed":false}\n')
FAILED_TO_START = nova_edits.in_libvirt('"status":null,"process":"none","ended":"failed"')


def owned_by(device_owner: str) -> edits.Edit:
    return replaced(READER, "topology.neutron", "compute:nova", device_owner)


def diagnosis_of(record: Record):
    diagnosis = Analysis(record).diagnosis
    assert diagnosis["tool_errors"] == printed_commands.flaws(diagnosis) == []
    return diagnosis


def leftover_warnings(diagnosis) -> list:
    return [warning for warning in diagnosis["warnings"] if warning["check"] == "vm.port.leftover"]


def causes_of(diagnosis) -> list[str]:
    return [finding["check"] for cause in diagnosis["causes"] for finding in cause["findings"]]


# The edits to the hosts and NSDB, Nova's answer, and words of the fix.
LEFTOVERS = {
    "deleted": (GONE, DELETED, f"openstack port delete {nova_edits.PORT}"),
    "deleted, and its tap is left": ([NO_DOMAIN, NO_CARRIER, nova_edits.OUT_OF_DATAPATH, written(9000)], DELETED, "port delete"),
    "deleted in another availability zone": ([*GONE, owned_by("compute:east")], DELETED, "port delete"),
    "stopped": (GONE, in_nova("SHUTOFF"), "server start"),
    "stopped, and libvirt is in a container": ([*UNPLUGGED, NO_LIBVIRT], in_nova("SHUTOFF"), "server start"),
    "shelved": (GONE, in_nova("SHELVED_OFFLOADED", host=""), "server unshelve"),
    "soft-deleted after a crash": (DEAD, in_nova("SOFT_DELETED"), "server restore"),
    "stuck deleting": (GONE, in_nova("ACTIVE", "deleting", unchanged_s=HOUR), "nova-compute"),
    "stuck deleting, unbound": ([*GONE, UNBOUND], in_nova("ERROR", "deleting", unchanged_s=HOUR), "nova-compute"),
    "stuck powering off": ([*UNPLUGGED, STOPPED], in_nova("ACTIVE", "powering-off", unchanged_s=HOUR), "nova-compute"),
    "crashed a day ago": (DEAD, in_nova("SHUTOFF", unchanged_s=DAY), "kernel log"),
    "failed to start a day ago": ([*UNPLUGGED, FAILED_TO_START], in_nova("ERROR", unchanged_s=DAY), "nova-compute's log"),
    "in error for a day": (GONE, in_nova("ERROR", unchanged_s=DAY), "server show"),
    "building for a day": (GONE, in_nova("BUILD", "spawning", unchanged_s=DAY), "server delete"),
}

# The edits to the hosts and NSDB, Nova's answer, and the check of the cause.
FAULTS = {
    "active for a week": (GONE, in_nova("ACTIVE", unchanged_s=7 * DAY), "vm.tap.name"),
    "an older record has only other VMs": (GONE, in_nova("ACTIVE", vm_id="another"), "vm.tap.name"),
    "Nova cannot reach its cell": (GONE, in_nova("UNKNOWN", unchanged_s=7 * DAY), "vm.tap.name"),
    "not found, but a container's port": ([*GONE, owned_by("compute:kuryr")], DELETED, "vm.tap.name"),
    "not found, but a trunk's port": ([*GONE, owned_by("trunk:subport")], DELETED, "vm.tap.name"),
    "not found, but running": (UNPLUGGED, DELETED, "vm.tap.name"),
    "not found, but defined": (DEAD, DELETED, "vm.guest.state"),
    "not found, and libvirt is in a container": ([*UNPLUGGED, NO_LIBVIRT], DELETED, "vm.tap.name"),
    "stopped, but running on another host": ([*GONE, TAP_ON_GW1, ATTACHED_ON_GW1], in_nova("SHUTOFF"), "topology.port.bound"),
    "in error for a week, but running": ([INACTIVE], in_nova("ERROR", unchanged_s=7 * DAY), "agent.bindings.port_active"),
    "stuck deleting, and running": ([INACTIVE], in_nova("ACTIVE", "deleting", unchanged_s=7 * DAY), "vm.transit"),
    "crashed today": (DEAD, in_nova("SHUTOFF", unchanged_s=DAY - 1), "vm.guest.state"),
    "crashed at an unknown time": (DEAD, in_nova("SHUTOFF", unchanged_s=None), "vm.guest.state"),
    "crashed, but active for a week": (DEAD, in_nova("ACTIVE", unchanged_s=7 * DAY), "vm.guest.state"),
    "in error since today": (GONE, in_nova("ERROR", unchanged_s=HOUR), "vm.tap.name"),
    "powering on for an hour": (GONE, in_nova("SHUTOFF", "powering-on", unchanged_s=HOUR), "vm.transit"),
}


@pytest.mark.sweep
@pytest.mark.parametrize("name", LEFTOVERS)
def test_a_leftover_is_a_warning_after_one_round(name, tmp_path):
    state, nova, fix = LEFTOVERS[name]
    record = record_with(tmp_path, GONE if UNBOUND in state or STOPPED in state else state, [*state, nova])
    diagnosis = diagnosis_of(record)
    assert (diagnosis["verdict"]["outcome"], causes_of(diagnosis)) == ("healthy", [])
    [warning] = leftover_warnings(diagnosis)
    assert fix in warning["remedy"]
    assert ("port delete" in warning["remedy"]) == (nova is DELETED)
    assert next_round_of(record) is None


@pytest.mark.sweep
@pytest.mark.parametrize("name", FAULTS)
def test_a_vm_that_should_run_is_still_affected(name, tmp_path):
    state, nova, check = FAULTS[name]
    diagnosis = diagnosis_of(record_with(tmp_path, state, *[[*state, nova]] * 2))
    assert causes_of(diagnosis) == [check]
    assert [vm["port"] for vm in diagnosis["causes"][0]["impact"]["vms"]] == [nova_edits.PORT]
    assert not leftover_warnings(diagnosis)


def test_a_host_that_does_not_list_its_vms_confirms_no_deletion(tmp_path):
    state = [*UNPLUGGED, replaced("compute1", "vm.libvirt", "(?s).+", "")]
    diagnosis = diagnosis_of(record_with(tmp_path, GONE, [*state, DELETED]))
    assert diagnosis["verdict"]["exceeded"] and not leftover_warnings(diagnosis)


def test_a_later_round_does_not_forget_a_leftover(tmp_path):
    record = record_with(tmp_path, [*GONE, TORN, WRONG_NAT], [*GONE, DELETED], GONE, GONE)
    assert diagnosis_of(record)["verdict"]["outcome"] == "healthy"


def test_nova_is_not_asked_about_a_container(tmp_path):
    assert next_round_of(record_with(tmp_path, [*GONE, owned_by("compute:kuryr")])).vm_ids == []


@pytest.mark.slow
@pytest.mark.parametrize(("is_for_leftover", "causes"), [(True, []), (False, ["overlay.tunnel.destination"])])
def test_packets_for_a_leftover_are_not_misdirected(is_for_leftover, causes, tmp_path, monkeypatch):
    fleet = generate.fleet(8, "v5", 1, laid=(), ports=50)[0].fleet
    receiver, sender, other = fleet.of("compute")[:3]
    vm = receiver.vms[-1]
    vm.exists, vm.in_nova = False, {"status": "DELETED"}
    port = Analysis(write.write(simulate.fleet_state(deepcopy(fleet)), tmp_path / "before")).topology.ports[vm.port]
    if is_for_leftover:
        monkeypatch.setattr(flows, "FOREIGN_KEY", port.tunnel_key)
    for host in fleet.agents:
        host.conversations.clear()
    fleet.misled_tunnels[sender.name, other.name] = receiver.name
    run = SimulatedRun(simulate.fleet_state(fleet), tmp_path / "record")
    run.confirm()
    assert causes_of(diagnosis_of(run.record)) == causes


@pytest.mark.slow
@pytest.mark.parametrize(("max_hosts", "lost_count", "round_count"), [(100, 0, 1), (1, 0, 1), (1, 1, 2)])
def test_leftovers_on_more_hosts_than_a_round_covers(max_hosts, lost_count, round_count, tmp_path, monkeypatch):
    monkeypatch.setattr(rounds, "MAX_HOSTS", max_hosts)
    monkeypatch.setattr(intent_verification, "LARGE_CLOUD_PORTS", 0)
    fleet = generate.fleet(14, "v5", 1, laid=(), ports=80)[0].fleet
    gone = [host.vms[-1] for host in fleet.of("compute") if host.vms]
    lost = gone[len(gone) - lost_count :]
    for vm in gone:
        vm.exists, vm.in_nova = False, {"status": "ACTIVE" if vm in lost else "DELETED"}
    run = SimulatedRun(simulate.fleet_state(fleet), tmp_path / "record")
    run.confirm()

    assert len(run.plans) == round_count
    diagnosis = diagnosis_of(run.record)
    assert [vm["port"] for cause in diagnosis["causes"] for vm in cause["impact"]["vms"]] == [vm.port for vm in lost]
    assert diagnosis["verdict"]["exceeded"] == bool(lost)
    assert [warning["count"] for warning in leftover_warnings(diagnosis)] == [len(gone) - lost_count]
