# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the comparison of a cloud with its own past, which is rebuilt from ZooKeeper's log (tests/recorded/past/NOTES.md)."""

from __future__ import annotations

import re

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY, parse_service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare import topology_diff
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare.records import compare_records
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace import topology_history
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import merge
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.expected import Traffic
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.resolve import resolve_endpoint
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain import events
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.history_window import (
    HistoryUnavailable,
    HistoryWindow,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.history import Since, Transaction, Write
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.sources.nodes import LaterTopology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from msgspec.structs import replace

from tests.support import records
from tests.support.clouds import ten_cuts
from tests.support.clouds.ten_cuts import SNAPSHOT, at

START = "16:28:03"  # of the changes, and of the part of the log that the snapshot has
# By time of change: whether it went through Neutron or MidoNet's own API, and the value that it removed or added.
CUTS = {
    "16:28:09": ("neutron", "before: security groups db-locked"),
    "16:28:30": ("midonet", "next hop BLACKHOLE"),
    "16:28:41": ("neutron", "an ingress rule for tcp/443"),
    "16:28:57": ("midonet", "host compute1"),
    "16:29:15": ("neutron", "port web2"),
    "16:29:31": ("midonet", "before: dnat to 203.0.113.23/32, as 10.0.3.11"),
    "16:29:49": ("neutron", "nexthop 10.0.1.99"),
    "16:30:05": ("midonet", "after: inbound filter web-policy"),
    "16:30:20": ("midonet", "before: members with IP address 10.0.1.11"),
    "16:30:38": ("neutron", "before: admin state up"),
}


@pytest.fixture(scope="module")
def window() -> HistoryWindow:
    """Return the cloud's history from the start of the changes until the snapshot."""
    return HistoryWindow(ten_cuts.load(), at(START))


@pytest.fixture
def record(tmp_path) -> Record:
    """Return a later record of the same cloud."""
    return records.copy("past-five-faults", tmp_path / "record")


@pytest.fixture(scope="module")
def comparison(window, tmp_path_factory) -> dict:
    """Return the result of compare for the whole window."""
    return compare_records(window, records.copy("past-five-faults", tmp_path_factory.mktemp("past") / "record"))


def test_each_cut_is_named_with_its_time_and_value_and_no_harmless_change_is(comparison):
    losses = [change for change in comparison["connections"]["changes"] if change["kind"] == "lost"]
    events_by_clock = {event["time"].partition("T")[2][:8]: event for change in losses for event in change["events"]}
    assert comparison["verdict"]["exceeded"]
    assert events_by_clock.keys() == CUTS.keys()
    for clock, (made_in, value) in CUTS.items():
        event = events_by_clock[clock]
        assert (event["writer"] == "neutron") == (made_in == "neutron"), clock
        assert value in event["text"], clock


def test_a_loss_is_blamed_on_the_new_route_and_not_on_a_floating_ip_that_it_did_not_need(comparison):
    """The VM web2 also lost its floating IP, but would still get there through the router's SNAT."""
    rerouted = [change for change in comparison["connections"]["changes"] if "100.64.7.0/24" in str(change["destinations"])]
    assert {change["reason"] for change in rerouted} == {"the route to 100.64.7.0/24 via 10.0.1.99 of router r-alpha is new"}
    assert "web2" in {source["name"] for change in rerouted for source in change["sources"]}


@pytest.mark.parametrize(
    ("nova_states", "reasons_end_with"),
    [
        pytest.param({"a-vm": {"status": "SHELVED_OFFLOADED"}}, [], id="shelved: no loss"),
        pytest.param({"a-vm": {"status": "ACTIVE"}}, ["host"], id="active: a loss"),
        pytest.param({}, ["shelved"], id="unknown: a loss, with a hint"),
    ],
)
def test_an_unbound_vm_is_a_loss_unless_nova_has_shelved_it(record, nova_states, reasons_end_with):
    window = HistoryWindow(ten_cuts.load(), at("16:28:50"))  # just before the port was unbound
    [vm] = window.unbound_vms()
    window.now.ports[vm.port_id].server = "a-vm"
    record.override_manifest({"lookup": {"states": nova_states}})
    changes = compare_records(window, record)["connections"]["changes"]
    reasons = [change["reason"] for change in changes if change["object"] == vm.port_id]
    assert [reason.split()[-1] for reason in reasons] == reasons_end_with


def test_a_host_that_died_and_came_back_is_no_change(window, record):
    """After the last of the changes, gw1 hung at 16:32 and was started again."""
    comparison = compare_records(HistoryWindow(window.now, at("16:31:30")), record)
    assert not comparison["connections"]["changes"]
    assert not comparison["verdict"]["exceeded"]


def test_a_cloud_that_loses_its_only_uplink_can_be_compared(window):
    binding_of_uplink = r'"host_id":"[^"]+","interface_name":"eth1",'
    without_uplink = ten_cuts.load(re.sub(binding_of_uplink, "", SNAPSHOT))
    assert not without_uplink.uplinks
    comparison = topology_diff.changes(window.now, without_uplink)
    assert not comparison.contradicted
    assert "uplink eth1" in comparison.changes[0].cause.edit.text


@pytest.mark.parametrize("since", [at("16:28:02"), at("18:00:00"), Since(ago_s=86400)], ids=["too early", "too late", "a day ago"])
def test_a_time_outside_the_snapshot_is_refused(window, since):
    """The error gives both limits: ZooKeeper's files reach back to 16:14, but the snapshot has their log only from START."""
    with pytest.raises(HistoryUnavailable, match=rf"reach back to 16:14:\d\d UTC.*from {START}"):
        HistoryWindow(window.now, since)


@pytest.mark.parametrize(
    ("pattern", "replacement"),
    [
        pytest.param(r"(### history\n).*\n", r"\1", id="its first line is lost"),
        pytest.param(r'"time":\d{13}', '"time":-1', id="a time is negative"),
        pytest.param(r'"kept":\{"', '"kept":{"x', id="a kind is unknown"),
        pytest.param(r'"until": \d', '"until": 9999999', id="it ends in the far future"),
    ],
)
def test_a_damaged_history_is_refused_although_the_topology_can_be_read(pattern, replacement):
    topology = ten_cuts.load(re.sub(pattern, replacement, SNAPSHOT, count=1))
    assert topology.ports.is_whole
    with pytest.raises(HistoryUnavailable):
        HistoryWindow(topology, at("16:35:00"))


@pytest.mark.parametrize(
    ("service", "phrase"),
    [
        pytest.param("tcp/443", "was changed at 16:28:41", id="cut since"),
        pytest.param("tcp/80", "still does", id="always passed"),
        pytest.param("tcp/5432", "cannot reach", id="never passed"),
    ],
)
def test_a_trace_says_whether_the_connection_passed_at_the_start_of_the_window(window, service, phrase):
    endpoints = [resolve_endpoint(window.now, name) for name in ("external", "web1")]
    [clause] = topology_history.describe_connection_history(window, endpoints, Traffic(parse_service(service)))
    assert phrase in clause


def test_the_history_of_a_vm_names_the_floating_ip_that_it_lost(window):
    history = topology_history.describe_vm_history(window, [resolve_endpoint(window.now, "web2")], ANY)
    assert "203.0.113.22 was changed at 16:29:15" in str(history)


def test_the_timeline_has_the_real_expiry_of_an_agents_session(window):
    assert "the session of the agent on gw1 expired at 16:32:36 UTC" in [event.text for event in events.timeline(window.now)]


def test_sessions_that_expired_together_are_one_event():
    """Sessions that end in the same way within 30 s are merged, here those of seconds 1 and 9. The timeline is newest first."""

    def session_end(host: str, how: str, second: int) -> Transaction:
        node = {"at": [host, host]}
        write = Write("HostAlive", old=node, new=None, node=node)
        return Transaction(zxid=second, time_ms=second * 1000, writer=None, session_end=how, writes=[write])

    topology = ten_cuts.load()
    host, other_host = topology.hosts
    log = [
        session_end(host, "expired", second=1),
        session_end(other_host, "expired", second=9),
        session_end(host, "closed", second=10),
        session_end(other_host, "expired", second=300),
    ]
    topology.history = replace(topology.history, transactions=log)
    late_expiry, closing, joint_expiry = events.timeline(topology)
    assert joint_expiry.text.startswith("the sessions ")
    assert closing.text.startswith("the session ")
    assert late_expiry.text.startswith("the session ")


@pytest.mark.parametrize(("is_created", "event_count"), [(True, 0), (False, 1)], ids=["created", "deleted"])
def test_the_timeline_leaves_out_the_creation_of_a_host_but_not_its_deletion(is_created: bool, event_count: int):
    topology = ten_cuts.load()
    node = {"at": [next(iter(topology.hosts))], "name": "compute2"}
    write = Write("Host", None, node, node) if is_created else Write("Host", node, None, node)
    topology.history = replace(topology.history, transactions=[Transaction(1, 1000, None, "", [write])])
    assert len(events.timeline(topology)) == event_count


def test_an_anonymised_record_keeps_its_history_without_former_names(record, tmp_path):
    anonymised, _aliases = merge.anonymised(record, tmp_path / "anonymised")
    original_events = events.timeline(Analysis(record).topology)
    anonymised_events = events.timeline(Analysis(anonymised).topology)
    assert len(anonymised_events) == len(original_events)
    assert "pub1-prod" in str(original_events)
    assert "pub1-prod" not in str(anonymised_events)


def test_a_change_is_not_blamed_because_the_problem_mentions_the_address_in_its_ports_name():
    """A port without a name is called by its address. That is no value that the change overwrote, so the newer change is blamed."""

    def disabling(kind: str, uuid: str, second: int) -> Transaction:
        up, down = ({"at": [uuid], "id": uuid, "admin_state_up": state} for state in (True, False))
        return Transaction(zxid=second, time_ms=second * 1000, writer="api", session_end=None, writes=[Write(kind, up, down, up)])

    topology = ten_cuts.load(SNAPSHOT.replace('"name":"web1"', '"name":""'))
    port = next(port.id for port in topology.neutron.ports.values() if port.addresses == ["10.0.1.11"])
    bridge = topology.ports[port].device_id
    topology.history = replace(topology.history, transactions=[disabling("Port", port, second=1), disabling("Network", bridge, second=2)])
    assert events.likeliest_change(topology, [port]).former.startswith("port 10.0.1.11")
    assert events.likeliest_change(topology, [port, bridge], problem="10.0.1.11 is cut off").owner.id == bridge


def test_an_earlier_topology_shares_only_the_rules_that_have_not_changed(monkeypatch):
    def rules_of(topology) -> dict:
        return {rule.id: repr(rule) for rule in topology.rules.known}

    shared = HistoryWindow(ten_cuts.load(), at(START))
    earlier, later = set(shared.at_start.rules.known), set(shared.now.rules.known)
    assert len(earlier & later) > len(earlier - later) > 0

    monkeypatch.setattr(LaterTopology, "unchanged_rules", lambda *_arguments: None)
    assert rules_of(shared.at_start) == rules_of(HistoryWindow(ten_cuts.load(), at(START)).at_start)
