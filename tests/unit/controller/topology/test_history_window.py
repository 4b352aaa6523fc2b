"""Test the history read from a real cloud's transaction log (tests/recorded/past/NOTES.md)."""

from __future__ import annotations

import lzma
import re
import time
from datetime import datetime

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.comparison import compare_records
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.host_facts import topology_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import merge
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import options
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.errors import UserError
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import diff
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.diff.history_window import (
    HistoryUnavailable,
    HistoryWindow,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain import events
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.history import Since, Transaction, Write
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace import topology_history
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.endpoints.resolve import resolve_endpoint
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.expected import Traffic
from msgspec.structs import replace

from tests.support.clouds import recorded_cloud
from tests.support.records import unpack

SNAPSHOT = lzma.decompress((recorded_cloud.RECORDED.parent / "past/ten-cuts.nsdb.txt.xz").read_bytes()).decode()
# By time of change: whether it went through Neutron, and the value that it removed or added.
CUTS = {
    "16:28:09": (True, "before: security groups db-locked"),
    "16:28:30": (False, "next hop BLACKHOLE"),
    "16:28:41": (True, "first port 443"),
    "16:28:57": (False, "host compute1"),
    "16:29:15": (True, "port web2"),
    "16:29:31": (False, "before: dnat to 203.0.113.23/32, as 10.0.3.11"),
    "16:29:49": (True, "nexthop 10.0.1.99"),
    "16:30:05": (False, "after: inbound filter web-policy"),
    "16:30:20": (False, "before: members with IP address 10.0.1.11"),
    "16:30:38": (True, "before: admin state up"),
}


def at(clock: str) -> Since:
    return Since(since_s=datetime.fromisoformat(f"2026-12-31T{clock}+00:00").timestamp())


def cloud(text: str = SNAPSHOT):
    return recorded_cloud.from_outputs([Output("topology.nsdb", exit_code=0, stdout=text)])


@pytest.fixture(scope="module")
def window() -> HistoryWindow:
    return HistoryWindow(cloud(), at("16:28:03"))


@pytest.fixture
def record(tmp_path) -> Record:
    return Record.open(unpack("past-five-faults", tmp_path))


def test_each_cut_is_named_with_its_time_and_value_and_no_harmless_change_is(window, record):
    compared = compare_records(window, record)
    lost = (change for change in compared["connections"]["changes"] if change["kind"] == "lost")
    named = {event["time"][11:19]: event for change in lost for event in change["events"]}
    assert named.keys() == CUTS.keys() and compared["verdict"]["exceeded"]
    for clock, (by_neutron, value) in CUTS.items():
        assert (named[clock]["writer"] == "neutron") == by_neutron and value in named[clock]["text"]
    # web2 also lost its floating IP, but would still get there through the router's SNAT.
    rerouted = [change for change in compared["connections"]["changes"] if "100.64.7.0/24" in str(change["destinations"])]
    assert {change["reason"] for change in rerouted} == {"the route to 100.64.7.0/24 via 10.0.1.99 of router r-alpha is new"}
    assert "web2" in {source["name"] for change in rerouted for source in change["sources"]}


@pytest.mark.parametrize(("status", "words"), [("SHELVED_OFFLOADED", []), ("ACTIVE", ["host"]), (None, ["shelved"])])
def test_an_unbound_vm_is_a_loss_unless_nova_has_shelved_it(record, status, words):
    window = HistoryWindow(cloud(), at("16:28:50"))
    [vm] = window.unbound_vms()
    window.now.ports[vm.port_id].server = "a-vm"
    record.override_manifest({"lookup": {"states": {"a-vm": {"status": status}} if status else {}}})
    changes = compare_records(window, record)["connections"]["changes"]
    assert [change["reason"].split()[-1] for change in changes if change["object"] == vm.port_id] == words


def test_a_host_that_died_and_came_back_is_no_change(window, record):
    compared = compare_records(HistoryWindow(window.now, at("16:31:30")), record)
    assert not compared["connections"]["changes"] and not compared["verdict"]["exceeded"]


def test_a_cloud_that_loses_its_only_uplink_can_be_compared(window):
    without_uplink = cloud(re.sub(r'"host_id":"[^"]+","interface_name":"eth1",', "", SNAPSHOT))
    found = diff.changes(window.now, without_uplink)
    assert not without_uplink.uplinks and not found.contradicted
    assert "uplink eth1" in found.changes[0].cause.edit.text


@pytest.mark.parametrize("since", [at("16:28:02"), at("18:00:00"), Since(ago_s=86400)])
def test_a_time_outside_the_snapshot_is_refused(window, since):
    with pytest.raises(HistoryUnavailable, match=r"reach back to 16:14:\d\d UTC.*from 16:28:03"):
        HistoryWindow(window.now, since)


@pytest.mark.parametrize(
    ("pattern", "replacement"),
    [(r"(### history\n).*\n", r"\1"), (r'"time":\d{13}', '"time":-1'), (r'"kept":\{"', '"kept":{"x'), (r'"until": \d', '"until": 9999999')],
)
def test_a_damaged_history_is_never_no_change(pattern, replacement):
    topology = cloud(re.sub(pattern, replacement, SNAPSHOT, count=1))
    assert topology.ports.is_whole
    with pytest.raises(HistoryUnavailable):
        HistoryWindow(topology, at("16:35:00"))


@pytest.mark.parametrize(
    ("service", "words"), [("tcp/443", "was changed at 16:28:41"), ("tcp/80", "still does"), ("tcp/5432", "cannot reach")]
)
def test_a_trace_tells_whether_it_passed_then(window, service, words):
    ends = [resolve_endpoint(window.now, name) for name in ("external", "web1")]
    (clause,) = topology_history.describe_connection_history(window, ends, Traffic(options.service(service)))
    assert words in clause


def test_a_vm_tells_of_the_floating_ip_that_it_had(window):
    assert "203.0.113.22 was changed at 16:29:15" in str(
        topology_history.describe_vm_history(window, [resolve_endpoint(window.now, "web2")], ANY)
    )


def test_sessions_that_expired_together_are_one_event():
    topology = cloud()
    assert "the session of the agent on gw1 expired at 16:32:36 UTC" in [event.text for event in events.timeline(topology)]
    first, second = ({"at": [host, host]} for host in topology.hosts)
    endings = [(1, first, "expired"), (9, second, "expired"), (10, first, "closed"), (300, second, "expired")]
    log = [Transaction(second, second * 1000, None, how, [Write("HostAlive", node, None, node)]) for second, node, how in endings]
    topology.history = replace(topology.history, transactions=log)
    assert [event.text.split()[1] for event in events.timeline(topology)] == ["session", "session", "sessions"]


def test_an_anonymised_record_keeps_its_history_without_former_names(record, tmp_path):
    copy, _aliases = merge.anonymised(record, tmp_path / "anonymised")
    original, anonymous = (events.timeline(topology_of(each)) for each in (record, copy))
    assert len(anonymous) == len(original) and "pub1-prod" in str(original) and "pub1-prod" not in str(anonymous)


def test_the_forms_of_midonet_since():
    def read(value):
        return options.read_one("midonet_since", {"midonet_since": value}, lambda same: same)

    assert read("2h") == read("120 min") == Since(ago_s=7200)
    assert read("2020-01-01T03:00") == read("2020-01-01 05:00+02:00") == read("2020-01-01 03:00 UTC") == Since(since_s=1577847600)
    assert 0 <= time.time() - read("23:59").since_s <= 86400
    for wrong in ("2", "0h", "yesterday", "2999-01-01T03:00", ""):
        with pytest.raises(UserError, match="such as 2h"):
            read(wrong)


def test_a_change_is_not_blamed_for_the_address_in_its_ports_name():
    topology = cloud(SNAPSHOT.replace('"name":"web1"', '"name":""'))
    port = next(port.id for port in topology.neutron.ports.values() if port.addresses == ["10.0.1.11"])
    bridge = topology.ports[port].device_id

    def disabling(second: int, kind: str, uuid: str) -> Transaction:
        up, down = ({"at": [uuid], "id": uuid, "admin_state_up": state} for state in (True, False))
        return Transaction(second, second * 1000, "api", None, [Write(kind, up, down, up)])

    topology.history = replace(topology.history, transactions=[disabling(1, "Port", port), disabling(2, "Network", bridge)])
    assert events.likeliest_change(topology, [port]).former.startswith("port 10.0.1.11")
    assert events.likeliest_change(topology, [port, bridge], "10.0.1.11 is cut off").owner.id == bridge
