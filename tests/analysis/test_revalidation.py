# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Replay real agents' flows against their topology, both as dumped and after edits.

Each potential false alarm is paired with a real fault.
"""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet import Host
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.agent import flows
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.merge import anonymised
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.stages.collect import round_1_jobs
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from msgspec.structs import replace
from run_states import state_of

from tests.support import RECORDED, records
from tests.support.analyses import diagnose, function_named, next_confirmation_round, outcome_of
from tests.support.edits import Edit, replaced, unresponsive
from tests.support.hosts.dumped_flows import sample_of
from tests.support.nova_edits import READER, nodes

# On compute1, port 8 is web1's and port 11 is a1's. web2 and db1 are on gw1. The group web admits tcp/80, and db no longer tcp/5432.
STALE = "nova-stale-rule"
WEB1 = "fa:16:3e:46:92:64 10.0.1.11"
WEB2 = "fa:16:3e:93:bd:80 10.0.1.12"
ROUTER = "fa:16:3e:08:e3:4e"
FLOATING_IP, ANOTHER_FLOATING_IP = "203.0.113.21", "203.0.113.22"
# The headers of web1's packets, and what a flow does with them.
HTTP_TO_WEB2 = f"{WEB1} 40000 > {WEB2} 80"
HTTP_TO_INTERNET = f"{WEB1} 40000 > {ROUTER} 100.64.9.9 80"
TO_GW1, TO_ANOTHER_TAP, DROP = "tunnel 192.0.2.21", "out 11", "drop"


def tcp_flow(received: str, action: str, sent: str = "", packets: str = "new") -> str:
    """Return the line of a flow for web1's packets. `packets` is "new" if it has seen a SYN, and otherwise "any"."""
    headers_sent = "" if action == DROP else sent or received
    return f"in 8 {packets} tcp tos 0 ttl 64 {received} {action} {headers_sent}".rstrip()


def flow_to_db1(source_port: int = 40000, port: int = 5432, packets: str = "new") -> str:
    """Return a flow that routes web1's packets to db1."""
    sent = f"fa:16:3e:b3:76:ac 10.0.1.11 {source_port} > fa:16:3e:90:c7:fb 10.0.2.11 {port}"
    return tcp_flow(f"{WEB1} {source_port} > {ROUTER} 10.0.2.11 {port}", TO_GW1, sent, packets)


def flow_with_nat_to(address: str, packets: str = "new", server: str = "100.64.9.9") -> str:
    """Return a flow that sends web1's packets to the internet with this source address."""
    sent = f"fa:16:3e:02:4a:2d {address} 40000 > 36:18:92:90:a0:e7 {server} 80"
    return tcp_flow(f"{WEB1} 40000 > {ROUTER} {server} 80", TO_GW1, sent, packets)


def flow_dropping_arp_for(address: str) -> str:
    return f"in 8 new arp tos 0 ttl 0 {WEB1} 0 > ff:ff:ff:ff:ff:ff {address} 0 drop"


def sample_text(text: str, host: str = "compute1") -> Edit:
    """Return an edit that adds a flow sample. These records are older than that command."""
    return lambda record: record.add_evidence(host, [Output("overlay.flow_sample", exit_code=0, stdout=text)])


def sampled(*lines: str) -> Edit:
    """Return an edit that gives compute1 a sample of these flows."""
    return sample_text("\n".join([f"{len(lines)} of 40 flows", *lines, ""]))


def dump(name: str) -> str:
    return (RECORDED / f"{name}.txt").read_text("utf-8")


def record_with(directory: Path, *readings: list[Edit], name: str = STALE) -> Record:
    return records.record_with(directory, *readings, name=name)


def replays_of(record: Record) -> list[flows.FlowReplay]:
    """Return the result of simulating each sampled flow."""
    return list(flows.build_replays(Analysis(record).facts.build_fleet_index()))


CORRECT_FLOW = tcp_flow(HTTP_TO_WEB2, TO_GW1)
WRONG_DROP = tcp_flow(HTTP_TO_WEB2, DROP)
STALE_FLOW = flow_to_db1()  # it forwards what the deleted rule allowed
NO_FLOWS = sampled()
HIGH_PORTS_OPEN = replaced(READER, "topology.nsdb", '"end":80}', '"end":65535}')

# ---- the verdict on a flow


@pytest.mark.parametrize(
    ("name", "file", "host", "wrong_count"),
    [
        ("nova-healthy-with-flows", "nova/flows/healthy-with-flows.compute1", "compute1", 0),
        ("nova-healthy-with-flows", "nova/flows/healthy-with-flows.gw1", "gw1", 0),
        (STALE, "nova/flows/stale-rule.gw1", "gw1", 0),
        (STALE, "nova/flows/stale-rule.compute1", "compute1", 1),
        ("2015.06-healthy", "agent-2015.06/dpctl/dump.pings", "compute1", 0),
        ("2015.06-chain-drops-icmp", "agent-2015.06/dpctl/dump.chain-drops-icmp", "compute1", 0),
        ("2015.06-not-in-zone", "agent-2015.06/dpctl/dump.flow-without-output", "compute1", 0),
        ("healthy-trace-bridged", "agent-5.6.0/dpctl/dump.pings", "compute1", 0),
        ("healthy-trace-bridged", "agent-5.6.0/dpctl/flows.bridged", "compute1", 0),
        ("chain-drops-ssh", "agent-5.6.0/dpctl/dump.chain-drops-ssh", "compute1", 0),
    ],
)
def test_of_all_real_dumps_only_that_of_the_stale_agent_disagrees_with_its_topology(name, file, host, wrong_count, tmp_path):
    record = record_with(tmp_path, [sample_text(sample_of(dump(file)), host)], name=name)
    verdicts = [replay.verdict for replay in replays_of(record)]
    assert verdicts
    assert verdicts.count("disagrees") == wrong_count


# A flow is "undecided" if the right action depends on what the snapshot lacks, such as the state of a connection or an ARP reply.
VERDICTS = {
    "an allowed request is forwarded": (CORRECT_FLOW, "agrees"),
    "it is dropped": (WRONG_DROP, "disagrees"),
    "it goes to another tap": (tcp_flow(HTTP_TO_WEB2, TO_ANOTHER_TAP), "disagrees"),
    "it goes to another host": (tcp_flow(HTTP_TO_WEB2, "tunnel 192.0.2.99"), "disagrees"),
    "it goes to another MAC address": (tcp_flow(HTTP_TO_WEB2, TO_GW1, sent=HTTP_TO_WEB2.replace("bd:80", "bd:81")), "disagrees"),
    "a reply, whose request is unknown": (flow_to_db1(source_port=80, port=40000, packets="any"), "undecided"),
    "a SYN with the ports of a reply": (flow_to_db1(source_port=80, port=40000), "disagrees"),
    "a reply that goes to another tap": (tcp_flow(f"{WEB1} 80 > {WEB2} 40000", TO_ANOTHER_TAP, packets="any"), "disagrees"),
    "a long connection that is now denied": (flow_to_db1(packets="any"), "disagrees"),
    "NAT to the floating IP": (flow_with_nat_to(FLOATING_IP), "agrees"),
    "NAT to another floating IP": (flow_with_nat_to(ANOTHER_FLOATING_IP), "disagrees"),
    "NAT that an earlier packet may have chosen": (flow_with_nat_to(ANOTHER_FLOATING_IP, packets="any"), "undecided"),
    "a drop while the upstream router may not answer ARP": (tcp_flow(HTTP_TO_INTERNET, DROP), "undecided"),
    "ARP for the gateway is dropped": (flow_dropping_arp_for("10.0.1.1"), "disagrees"),
    "ARP for an unused address is dropped": (flow_dropping_arp_for("10.0.1.250"), "undecided"),
    "a damaged address": (tcp_flow(HTTP_TO_INTERNET.replace("100.64", "999.64"), TO_ANOTHER_TAP), "undecided"),
}


@pytest.mark.parametrize(("flow", "verdict"), VERDICTS.values(), ids=VERDICTS)
def test_a_flow_is_compared_with_the_simulation_of_its_packet(flow, verdict, tmp_path):
    [replay] = replays_of(record_with(tmp_path, [sampled(flow)]))
    assert replay.verdict == verdict


MIRRORED = nodes({"kind": "Network", "set": {"inbound_mirror_ids": "019d0892-d0b2-4ac1-9859-56f018569200"}})


@pytest.mark.parametrize(
    ("flow", "explanation"),
    [
        pytest.param(WRONG_DROP, nodes({"kind": "PortActive", "remove": True}), id="a drop on the way to an inactive port"),
        pytest.param(WRONG_DROP, nodes({"kind": "TunnelZone", "set": {"hosts": None}}), id="a drop for lack of a tunnel"),
        pytest.param(flow_to_db1(packets="any"), HIGH_PORTS_OPEN, id="the reply of a server on a high port"),
        pytest.param(STALE_FLOW, MIRRORED, id="a mirror's copy of a denied request"),
    ],
)
def test_a_flow_that_seems_wrong_is_undecided_if_the_topology_may_explain_it(flow, explanation, tmp_path):
    [replay] = replays_of(record_with(tmp_path, [sampled(flow), explanation]))
    assert replay.verdict == "undecided"


@pytest.mark.parametrize(
    ("handshakes", "is_seen_working"), [("", False), (" completed 0 failed 1", False), (" completed 1 failed 0", True)]
)
def test_a_correct_flow_shows_connections_working_only_with_a_completed_handshake(handshakes, is_seen_working, tmp_path):
    diagnosis = diagnose(record_with(tmp_path, [sampled(CORRECT_FLOW + handshakes)]))
    assert (function_named("connections", diagnosis)["state"] == "seen_working") == is_seen_working


# ---- confirmation

CHANGED_LONG_AGO = nodes({"kind": "changes", "set": {"mtime": 1}})  # in the record, the rule was deleted less than a minute ago
TO_CLOSED_PORT = sampled(tcp_flow(f"{WEB1} 40000 > {WEB2} 8080", TO_GW1))
PORT_IS_OPENED = [HIGH_PORTS_OPEN, *(replaced(READER, f"topology.{source}", '_max":80', '_max":65535') for source in ("nsdb", "neutron"))]
STALE_SAMPLE = [sampled(STALE_FLOW)]

# The edits to the first collection and to each confirmation round, and the outcome.
CONFIRMATION_CASES = {
    "there was no confirmation": ([STALE_SAMPLE], "incomplete"),
    "it is gone within a minute of the change": ([STALE_SAMPLE, [NO_FLOWS]], "incomplete"),
    "it expires": ([STALE_SAMPLE, STALE_SAMPLE, [NO_FLOWS]], "incomplete"),
    "a new connection gets a wrong flow too": ([STALE_SAMPLE, STALE_SAMPLE, [sampled(flow_to_db1(source_port=50000))]], "faults"),
    "the NAT is wrong for another server in each round": (
        [[sampled(flow_with_nat_to(ANOTHER_FLOATING_IP, server=f"100.64.9.{number}"))] for number in (1, 2, 3)],
        "faults",
    ),
    "another flow is wrong in the last round": ([STALE_SAMPLE, [sampled(WRONG_DROP)]], "incomplete"),
    "its traffic pauses long after the change": ([[*STALE_SAMPLE, CHANGED_LONG_AGO], [NO_FLOWS, CHANGED_LONG_AGO]], "incomplete"),
    "only other traffic agrees": ([[*STALE_SAMPLE, CHANGED_LONG_AGO], [sampled(CORRECT_FLOW), CHANGED_LONG_AGO]], "incomplete"),
    "the same traffic now agrees": ([[sampled(WRONG_DROP), CHANGED_LONG_AGO], [sampled(CORRECT_FLOW), CHANGED_LONG_AGO]], "healthy"),
    "the next snapshot allows it": ([[TO_CLOSED_PORT, CHANGED_LONG_AGO], [NO_FLOWS, CHANGED_LONG_AGO, *PORT_IS_OPENED]], "healthy"),
    "the next snapshot denies it too": ([[TO_CLOSED_PORT, CHANGED_LONG_AGO], [NO_FLOWS, CHANGED_LONG_AGO]], "incomplete"),
    "the host does not respond again": ([STALE_SAMPLE, [unresponsive("compute1")]], "incomplete"),
    "the second sample is empty": ([STALE_SAMPLE, [sample_text("")]], "incomplete"),
    "the second sample is cut": ([STALE_SAMPLE, [sample_text("2 of 40 flows\nin 8 ne")]], "incomplete"),
}


@pytest.mark.parametrize(("readings", "outcome"), CONFIRMATION_CASES.values(), ids=CONFIRMATION_CASES)
def test_a_wrong_flow_is_a_fault_if_it_recurs_and_harmless_only_with_evidence(readings, outcome, tmp_path):
    assert outcome_of(diagnose(record_with(tmp_path, *readings))) == outcome


@pytest.mark.parametrize("first_idle_round", [1, 2])
def test_a_stale_agent_is_not_healthy_once_its_client_gives_up(first_idle_round, tmp_path):
    # Of the 15 sampled flows, the wrong one is the drop on port 7.
    without_wrong_flow = replaced("compute1", "overlay.flow_sample", r"\A15( of (?s:.*))in 7 .* drop\n", r"14\1")
    record = records.copy("stale-rule-added", tmp_path / "record")
    for confirmation_round in record.confirmation_rounds()[first_idle_round - 1 :]:
        without_wrong_flow(confirmation_round)

    verdict = diagnose(record)["verdict"]
    assert verdict["outcome"] == "incomplete"
    assert "its traffic has stopped" in verdict["not_checked"][0]["text"]


@pytest.mark.parametrize(("sampled_after_change_s", "outcome"), [(-5, "healthy"), (2, "healthy"), (10, "incomplete")])
def test_a_wrong_flow_that_is_gone_is_harmless_only_if_the_change_was_still_on_its_way(
    sampled_after_change_s, outcome, tmp_path, monkeypatch
):
    """A change takes up to three seconds to reach an agent."""
    monkeypatch.setattr(flows, "_outdated_at", lambda _window, replay, _path: replay.host.collected_at - sampled_after_change_s)
    assert outcome_of(diagnose(record_with(tmp_path, STALE_SAMPLE, [NO_FLOWS]))) == outcome


def test_a_confirmation_round_samples_the_wrong_flows_first_even_in_a_large_fleet(tmp_path):
    """The wrong flow leads to db1, 10.0.2.11, on tcp/5432. Even a sample of three flows must have it."""
    record = record_with(tmp_path, STALE_SAMPLE)
    plan = next_confirmation_round(record)
    assert not plan.waits_for_flow_expiry

    large_fleet = [f"compute{number}" for number in range(3000)]
    params = round_1_jobs(state_of(record), large_fleet, plan.addresses)["compute1"].params
    assert params["sample_size"] == 200  # the other hosts get 10
    three_flows = sample_of(dump("nova/flows/stale-rule.compute1"), 3, params["sample_addresses"])
    assert " 10.0.2.11 5432 " in three_flows


def test_several_wrong_flows_are_one_cause_also_in_an_anonymised_copy(tmp_path):
    two_wrong_of_three = [sampled(STALE_FLOW, flow_with_nat_to(ANOTHER_FLOATING_IP), CORRECT_FLOW)]
    copy, _aliases = anonymised(record_with(tmp_path, *[two_wrong_of_three] * 3), tmp_path / "copy")

    diagnosis = diagnose(copy)
    [cause] = diagnosis["causes"]
    assert len(cause["findings"]) == 2
    assert any("Replayed 3 of 40 flows" in note["message"] for note in diagnosis["notes"])
    assert [path for path in copy.path.rglob("*") if path.is_file() and "100.64.9.9" in path.read_text()] == []


# ---- when the simulator may be wrong


@pytest.mark.parametrize(("disagreeing", "agreeing", "is_outvoted"), [(2, 0, False), (3, 0, True), (3, 1, False)])
def test_three_agents_outvote_the_simulator_unless_one_agrees_with_it(disagreeing, agreeing, is_outvoted, tmp_path):
    correct_drop = tcp_flow(f"{WEB1} 40000 > {ROUTER} 10.0.2.11 5432", DROP)
    wrong, right = replays_of(record_with(tmp_path, [sampled(STALE_FLOW, correct_drop)]))
    on_different_hosts = [replace(replay, host=Host(replay.host.facts)) for replay in [wrong] * disagreeing + [right] * agreeing]
    assert bool(flows._outvoted_decisions(on_different_hosts)) is is_outvoted


def test_an_outvoted_simulator_makes_the_run_incomplete_and_advises_no_restart(tmp_path, monkeypatch):
    monkeypatch.setattr(flows, "_MIN_AGENTS_TO_OUTVOTE", 1)
    verdict = diagnose(record_with(tmp_path, *[STALE_SAMPLE] * 3))["verdict"]
    assert verdict["outcome"] == "incomplete"
    assert verdict["exceeded"]
    assert "simulator may be wrong" in verdict["not_checked"][0]["text"]
    assert "restart" not in str(verdict)
