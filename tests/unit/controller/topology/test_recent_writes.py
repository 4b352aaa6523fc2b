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

from tests.support.clouds import ten_cuts
from tests.support.clouds.ten_cuts import at

CLOUD = ten_cuts.load()  # web1 and db2 belong to one project, app1 and app2 to another
PORTS = {port.name: port for port in CLOUD.neutron.ports.values()}


def with_only_the_writes_of(clock: str, age_s: int = 5) -> Topology:
    """Return the cloud as if its snapshot had been taken a while after the writes of one second, and there had been no others."""
    time_ms = CLOUD.history.to_epoch_ms(at(clock))
    transactions = [logged for logged in CLOUD.history.transactions if time_ms <= logged.time_ms < time_ms + 1000]
    assert transactions
    return replace(CLOUD, history=replace(CLOUD.history, transactions=transactions, since_ms=0, until_ms=time_ms + 1000 * age_s))


def finding_about(*vms: str, key: str = "a route") -> Finding:
    """Build a finding that affects these VMs. `key` identifies its subject."""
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
def test_a_recent_write_may_explain_only_the_findings_of_its_own_project(clock: str, doubted: list[str]) -> None:
    """The updated ports are db2 and then app2. A finding is doubted if the write at `clock` may explain it."""
    writes = RecentWrites.before(with_only_the_writes_of(clock))
    in_doubt = [vm for vm in ("web1", "app1") if writes.may_affect(finding_about(vm))]
    assert in_doubt == doubted


DB2_UPDATED = "16:28:09"
BLACK_HOLE_ADDED = "16:28:30"


def test_a_recent_write_may_explain_a_finding_about_the_written_object_in_any_project() -> None:
    writes = RecentWrites.before(with_only_the_writes_of(DB2_UPDATED))
    assert writes.may_affect(finding_about("app1", key=PORTS["db2"].id))


def test_any_recent_write_may_explain_a_finding_that_names_no_vm() -> None:
    writes = RecentWrites.before(with_only_the_writes_of(DB2_UPDATED))
    assert writes.may_affect(finding_about())


WEB1_BRIDGE = CLOUD.ports[PORTS["web1"].id].device_id


@pytest.mark.parametrize(
    ("table", "device", "subject", "is_changed"),
    [
        pytest.param("MacEntry", WEB1_BRIDGE, PORTS["web1"].id, True, id="a port of that bridge"),
        pytest.param("MacEntry", WEB1_BRIDGE, PORTS["app1"].id, False, id="a port of another bridge"),
        pytest.param("RouterArpEntry", "router-1", "router-1 10.0.1.11", True, id="an entry of that router"),
        pytest.param("RouterArpEntry", "router-1", "router-2 10.0.1.11", False, id="an entry of another router"),
    ],
)
def test_a_new_table_entry_concerns_only_findings_about_that_table(table: str, device: str, subject: str, is_changed: bool) -> None:
    entry = {"at": [device]}
    write = Write(table, old=None, new=entry, node=entry)
    transaction = Transaction(zxid=1, time_ms=CLOUD.history.until_ms, writer=None, session_end="", writes=[write])
    writes = RecentWrites.before(replace(CLOUD, history=replace(CLOUD.history, transactions=[transaction], since_ms=0)))
    finding = finding_about("web1", key=subject)
    assert writes.changed_table_of(finding) == is_changed
    assert not writes.may_affect(finding)


def test_a_write_of_40_seconds_ago_is_too_old_to_explain_a_finding() -> None:
    writes = RecentWrites.before(with_only_the_writes_of(BLACK_HOLE_ADDED, age_s=40))
    assert not writes.may_affect(finding_about("web1"))


def test_a_log_of_only_ten_seconds_is_too_short_to_know_the_recent_writes() -> None:
    short_log = replace(CLOUD.history, since_ms=CLOUD.history.until_ms - 10_000)
    assert RecentWrites.before(replace(CLOUD, history=short_log)) is None


@pytest.mark.parametrize(
    ("in_neutron", "listed_at", "is_excused"),
    [
        pytest.param({"admin_up": True}, "16:30:35", True, id="listed before the port was disabled"),
        pytest.param({"admin_up": True}, "16:30:50", False, id="listed afterwards"),
        pytest.param({"admin_up": True, "mac": "fa:16:3e:00:00:01"}, "16:30:35", False, id="the copy never had that version"),
        pytest.param(None, "16:30:35", False, id="the copy existed before"),
    ],
)
def test_a_drift_is_excused_if_midonets_copy_matched_when_neutron_was_listed(
    in_neutron: dict | None, listed_at: str, is_excused: bool
) -> None:
    """Port app2 was disabled at 16:30:38. `in_neutron` has the fields in which Neutron's listing differs; None if it lacks the port."""
    in_copy = PORTS["app2"]
    drift = Drift(kinds.PORTS, in_neutron and replace(in_copy, **in_neutron), in_copy)
    assert had_neutrons_version(CLOUD, drift, at(listed_at).since_s) == is_excused


def test_a_port_that_neutrons_listing_lacks_is_excused_only_if_it_is_known_to_be_newer() -> None:
    created_during_the_log = Drift(kinds.PORTS, None, PORTS["worker91"])
    listed_before_s, unknown_time = CLOUD.history.since_ms / 1000, None
    assert had_neutrons_version(CLOUD, created_during_the_log, listed_before_s)
    assert not had_neutrons_version(CLOUD, created_during_the_log, unknown_time)
