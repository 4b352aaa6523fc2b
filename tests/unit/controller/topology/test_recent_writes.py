# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A real cloud's log (tests/recorded/past/NOTES.md) tells which findings and differences a change in progress can explain."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.confirmation.recent_writes import RecentWrites
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.topology import neutron_kinds as kinds
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.topology.neutron_drift_impact import Drift
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.topology.neutron_scope import had_neutrons_version
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Finding, Subject
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.history import Transaction, Write
from msgspec.structs import replace

from tests.unit.controller.topology.test_history_window import at, cloud

CLOUD = cloud()
PORTS = {port.name: port for port in CLOUD.neutron.ports.values()}


def with_only_the_writes_of(clock: str, age_s: int = 5) -> Topology:
    """Return the cloud as if its snapshot had been taken a while after the writes of one second, and there had been no others."""
    time_ms = CLOUD.history.to_epoch_ms(at(clock))
    transactions = [one for one in CLOUD.history.transactions if time_ms <= one.time_ms < time_ms + 1000]
    assert transactions
    return replace(CLOUD, history=replace(CLOUD.history, transactions=transactions, since_ms=0, until_ms=time_ms + 1000 * age_s))


def finding_about(*vms: str, key: str = "a route") -> Finding:
    values = {"vm_ports": [PORTS[vm].id for vm in vms]}
    return Finding("topology.dead_ends", Subject("object", "", key=key), "warn", "topology", "", values=values)


@pytest.mark.parametrize(
    ("clock", "doubted"),
    [
        pytest.param("16:28:09", ["web1"], id="a port of its project is updated"),
        pytest.param("16:30:38", ["app1"], id="a port of the other project is"),
        pytest.param("16:28:57", ["app1"], id="a port is unbound"),
        pytest.param("16:28:30", ["web1", "app1"], id="a route is added through MidoNet's API"),
    ],
)
def test_a_write_puts_only_its_own_project_in_doubt(clock: str, doubted: list[str]) -> None:
    writes = RecentWrites.before(with_only_the_writes_of(clock))
    assert [vm for vm in ("web1", "app1") if writes.may_affect(finding_about(vm))] == doubted


def test_a_written_object_is_in_doubt_whoever_uses_it() -> None:
    writes = RecentWrites.before(with_only_the_writes_of("16:28:09"))
    assert writes.may_affect(finding_about("app1", key=PORTS["db2"].id))
    assert writes.may_affect(finding_about())


@pytest.mark.parametrize(
    ("kind", "device", "key", "is_doubted"),
    [
        ("MacEntry", CLOUD.ports[PORTS["web1"].id].device_id, PORTS["web1"].id, True),
        ("MacEntry", CLOUD.ports[PORTS["web1"].id].device_id, PORTS["app1"].id, False),
        ("RouterArpEntry", "router-1", "router-1 10.0.1.11", True),
        ("RouterArpEntry", "router-1", "router-2 10.0.1.11", False),
    ],
)
def test_a_written_table_puts_only_its_own_entries_in_doubt(kind: str, device: str, key: str, is_doubted: bool) -> None:
    row = {"at": [device]}
    transaction = Transaction(1, CLOUD.history.until_ms, None, "", [Write(kind, None, row, row)])
    writes = RecentWrites.before(replace(CLOUD, history=replace(CLOUD.history, transactions=[transaction], since_ms=0)))
    assert writes.changed_table_of(finding_about("web1", key=key)) == is_doubted
    assert not writes.may_affect(finding_about("web1", key=key))


def test_an_older_write_is_finished() -> None:
    assert not RecentWrites.before(with_only_the_writes_of("16:28:30", age_s=40)).may_affect(finding_about("web1"))


def test_a_log_that_began_too_late_tells_nothing() -> None:
    assert RecentWrites.before(replace(CLOUD, history=replace(CLOUD.history, since_ms=CLOUD.history.until_ms - 10_000))) is None


@pytest.mark.parametrize(
    ("in_neutron", "listed_at", "is_excused"),
    [
        pytest.param({"admin_up": True}, "16:30:35", True, id="listed before the port was disabled"),
        pytest.param({"admin_up": True}, "16:30:50", False, id="listed afterwards"),
        pytest.param({"admin_up": True, "mac": "fa:16:3e:00:00:01"}, "16:30:35", False, id="the copy never had that version"),
        pytest.param(None, "16:30:35", False, id="the copy existed before"),
    ],
)
def test_a_difference_is_none_if_the_copy_had_neutrons_version(in_neutron: dict | None, listed_at: str, is_excused: bool) -> None:
    drift = Drift(kinds.PORTS, in_neutron and replace(PORTS["app2"], **in_neutron), PORTS["app2"])
    assert had_neutrons_version(CLOUD, drift, at(listed_at).since_s) == is_excused


def test_an_object_that_was_created_after_the_listing_began_is_no_difference() -> None:
    drift = Drift(kinds.PORTS, None, PORTS["worker91"])
    assert had_neutrons_version(CLOUD, drift, CLOUD.history.since_ms / 1000)
    assert not had_neutrons_version(CLOUD, drift, None)
