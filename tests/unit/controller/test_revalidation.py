# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test real agents' flows against their topology, both as dumped and after edits.

Each potential false alarm is paired with a real fault.
"""

from __future__ import annotations

from collections import Counter
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet import Host
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.agent import flows
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.merge import anonymised
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps.collect import round_1_jobs
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps.confirm import plan_rounds
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from msgspec.structs import replace
from run_states import state_of

from tests.support.edits import Edit, replaced, unresponsive
from tests.support.hosts.dumped_flows import sample_of
from tests.support.nova_edits import nodes
from tests.support.records import record_with, unpack

RECORDED = Path(__file__).parents[2] / "recorded"
COMMAND = "overlay.flow_sample"
STALE = "nova-stale-rule"

# On compute1, port 8 is web1's and port 11 is a1's. web2 and db1 are on gw1. The group web admits tcp/80, and db no longer tcp/5432.
WEB1 = "fa:16:3e:46:92:64 10.0.1.11"
WEB2 = "fa:16:3e:93:bd:80 10.0.1.12"
ROUTER = "fa:16:3e:08:e3:4e"
TO_GW1 = "tunnel 192.0.2.21"
OUT = f"{WEB1} 40000 > {ROUTER} 100.64.9.9 80"
HTTP = f"{WEB1} 40000 > {WEB2} 80"
ARP = f"in 8 new arp tos 0 ttl 0 {WEB1} 0 > ff:ff:ff:ff:ff:ff"


def tcp(state: str, received: str, action: str, sent: str = "") -> str:
    return f"in 8 {state} tcp tos 0 ttl 64 {received} {action} {'' if action == 'drop' else sent or received}".rstrip()


def to_db(state: str, source_port: int, port: int = 5432) -> str:
    sent = f"fa:16:3e:b3:76:ac 10.0.1.11 {source_port} > fa:16:3e:90:c7:fb 10.0.2.11 {port}"
    return tcp(state, f"{WEB1} {source_port} > {ROUTER} 10.0.2.11 {port}", TO_GW1, sent)


def leaves_as(state: str, address: str, port: int = 40000) -> str:
    return tcp(state, OUT, TO_GW1, f"fa:16:3e:02:4a:2d {address} {port} > 36:18:92:90:a0:e7 100.64.9.9 80")


def printed(text: str, host: str = "compute1") -> Edit:
    return lambda record: record.add_evidence(host, [Output(COMMAND, exit_code=0, stdout=text)])


def sampled(*lines: str) -> Edit:
    return printed("\n".join([f"{len(lines)} of 40 flows", *lines, ""]))


def dump(name: str) -> str:
    return (RECORDED / f"{name}.txt").read_text("utf-8")


def replays_of(record) -> list[flows.FlowReplay]:
    return list(flows.build_replays(Analysis(record).facts.build_fleet_index()))


DENIED = sampled(to_db("new", 40000))
ALSO_IN_NEUTRON = [replaced("192.0.2.10", f"topology.{source}", '_max":80', '_max":65535') for source in ("nsdb", "neutron")]
TO_8080 = sampled(tcp("new", f"{WEB1} 40000 > {WEB2} 8080", TO_GW1))
MIRRORED = nodes({"kind": "Network", "set": {"inbound_mirror_ids": "019d0892-d0b2-4ac1-9859-56f018569200"}})
LONG_AGO = nodes({"kind": "changes", "set": {"mtime": 1}})
ALL_INACTIVE = nodes({"kind": "PortActive", "remove": True})
NO_ZONE = nodes({"kind": "TunnelZone", "set": {"hosts": None}})
HIGH_PORTS_OPEN = replaced("192.0.2.10", "topology.nsdb", '"end":80}', '"end":65535}')


@pytest.mark.parametrize(
    ("name", "file", "host", "wrong"),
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
def test_of_the_real_dumps_only_the_stale_agents_disagrees(name, file, host, wrong, tmp_path):
    verdicts = [replay.verdict for replay in replays_of(record_with(tmp_path, [printed(sample_of(dump(file)), host)], name=name))]
    assert verdicts
    assert verdicts.count("disagrees") == wrong


VERDICTS = {
    "an allowed request": (tcp("new", HTTP, TO_GW1), "agrees"),
    "it is dropped": (tcp("new", HTTP, "drop"), "disagrees"),
    "it is dropped on its way to an inactive port": (tcp("new", HTTP, "drop"), ALL_INACTIVE, "undecided"),
    "it is dropped for want of a tunnel": (tcp("new", HTTP, "drop"), NO_ZONE, "undecided"),
    "it goes to another tap": (tcp("new", HTTP, "out 11"), "disagrees"),
    "it goes to another host": (tcp("new", HTTP, "tunnel 192.0.2.99"), "disagrees"),
    "it goes to another next hop": (tcp("new", HTTP, TO_GW1, HTTP.replace("bd:80", "bd:81")), "disagrees"),
    "a reply": (to_db("any", 80, 40000), "undecided"),
    "a SYN with the ports of a reply": (to_db("new", 80, 40000), "disagrees"),
    "a reply that goes to another tap": (tcp("any", f"{WEB1} 80 > {WEB2} 40000", "out 11"), "disagrees"),
    "a long connection that is denied": (to_db("any", 40000), "disagrees"),
    "the reply of a server on a high port": (to_db("any", 40000), HIGH_PORTS_OPEN, "undecided"),
    "a mirror's copy of a denied request": (to_db("new", 40000), MIRRORED, "undecided"),
    "the floating IP": (leaves_as("new", "203.0.113.21"), "agrees"),
    "another floating IP": (leaves_as("new", "203.0.113.22"), "disagrees"),
    "a NAT binding of an earlier packet": (leaves_as("any", "203.0.113.22"), "undecided"),
    "the upstream router may not answer ARP": (tcp("new", OUT, "drop"), "undecided"),
    "ARP for the gateway is dropped": (f"{ARP} 10.0.1.1 0 drop", "disagrees"),
    "ARP for a stranger is dropped": (f"{ARP} 10.0.1.250 0 drop", "undecided"),
    "a damaged address": (tcp("new", OUT.replace("100.64", "999.64"), "out 11"), "undecided"),
}


@pytest.mark.parametrize("name", VERDICTS)
def test_the_verdict_on_one_flow(name, tmp_path):
    line, *edits, verdict = VERDICTS[name]
    (replay,) = replays_of(record_with(tmp_path, [sampled(line), *edits], name=STALE))
    assert replay.verdict == verdict


# The edits for the first collection and for each confirmation round, then the outcome.
CONFIRMATION_CASES = {
    "it is gone within a minute of the change": ([DENIED], [sampled()], "incomplete"),
    "it expires": ([DENIED], [DENIED], [sampled()], "incomplete"),
    "it outlives every flow": ([DENIED], [DENIED], [sampled(to_db("new", 50000))], "faults"),
    "its peers come and go": (*[[sampled(leaves_as("new", "203.0.113.22").replace("9.9", f"9.{last}"))] for last in "123"], "faults"),
    "another flow is wrong in the last round": ([DENIED], [sampled(tcp("new", HTTP, "drop"))], "incomplete"),
    "its traffic pauses long after the change": ([DENIED, LONG_AGO], [sampled(), LONG_AGO], "incomplete"),
    "only other traffic agrees": ([DENIED, LONG_AGO], [sampled(tcp("new", HTTP, TO_GW1)), LONG_AGO], "incomplete"),
    "the same traffic now agrees": (
        [sampled(tcp("new", HTTP, "drop")), LONG_AGO],
        [sampled(tcp("new", HTTP, TO_GW1)), LONG_AGO],
        "healthy",
    ),
    "it was newer than the first snapshot": ([TO_8080, LONG_AGO], [sampled(), LONG_AGO, HIGH_PORTS_OPEN, *ALSO_IN_NEUTRON], "healthy"),
    "the next snapshot denies it too": ([TO_8080, LONG_AGO], [sampled(), LONG_AGO], "incomplete"),
    "the host does not respond again": ([DENIED], [unresponsive("compute1")], "incomplete"),
    "the second sample fails": ([DENIED], [printed("")], "incomplete"),
    "the second sample is cut": ([DENIED], [printed("2 of 40 flows\nin 8 ne")], "incomplete"),
    "there was no confirmation": ([DENIED], "incomplete"),
}


@pytest.mark.parametrize("name", CONFIRMATION_CASES)
def test_a_disagreement_counts_only_if_it_stays(name, tmp_path):
    *snapshots, outcome = CONFIRMATION_CASES[name]
    diagnosis = Analysis(record_with(tmp_path, *snapshots, name=STALE)).diagnosis
    assert (diagnosis["verdict"]["outcome"], diagnosis["tool_errors"]) == (outcome, [])


@pytest.mark.parametrize("first_idle_round", [1, 2])
def test_a_stale_agent_is_not_healthy_once_its_client_gives_up(first_idle_round, tmp_path):
    record = Record.open(unpack("stale-rule-added", tmp_path))
    for later in record.confirmation_rounds()[first_idle_round - 1 :]:
        replaced("compute1", COMMAND, r"\A15( of (?s:.*))in 7 .* drop\n", r"14\1")(later)
    verdict = Analysis(record).diagnosis["verdict"]
    assert verdict["outcome"] == "incomplete"
    assert "its traffic has stopped" in verdict["not_checked"][0]["text"]


@pytest.mark.parametrize(("age_s", "outcome"), [(-5, "healthy"), (2, "healthy"), (10, "incomplete")])
def test_a_flow_that_is_gone_is_harmless_only_if_the_change_was_still_on_its_way(age_s, outcome, tmp_path, monkeypatch):
    monkeypatch.setattr(flows, "_outdated_at", lambda _window, replay, _path: replay.host.collected_at - age_s)
    assert Analysis(record_with(tmp_path, [DENIED], [sampled()], name=STALE)).diagnosis["verdict"]["outcome"] == outcome


def sample_params(record: Record, host_count: int, addresses: dict[str, list[str]]) -> dict:
    hosts = [f"compute{number}" for number in range(host_count)]
    return round_1_jobs(state_of(record), hosts, addresses)["compute1"].params


def test_confirmation_samples_the_unconfirmed_flows_first(tmp_path):
    record = record_with(tmp_path, [DENIED], name=STALE)
    plan = next(plan_rounds(state_of(record), record.hosts()), None)
    params = sample_params(record, 3000, plan.addresses)
    assert (params["sample_size"], plan.waits_for_flow_expiry) == (200, False)
    assert " 10.0.2.11 5432 " in sample_of(dump("nova/flows/stale-rule.compute1"), 3, params["sample_addresses"])


def test_several_wrong_flows_are_one_cause_also_when_anonymised(tmp_path):
    edit = sampled(to_db("new", 40000), leaves_as("new", "203.0.113.22"), tcp("new", HTTP, TO_GW1))
    copy, _aliases = anonymised(record_with(tmp_path, *[[edit]] * 3, name=STALE), tmp_path / "copy")
    diagnosis = Analysis(copy).diagnosis
    assert [len(cause["findings"]) for cause in diagnosis["causes"]] == [2]
    assert any("Replayed 3 of 40 flows" in note["message"] for note in diagnosis["notes"])
    assert not [path for path in copy.path.rglob("*") if path.is_file() and "100.64.9.9" in path.read_text()]


@pytest.mark.parametrize(("handshakes", "is_seen"), [("", False), (" completed 0 failed 1", False), (" completed 1 failed 0", True)])
def test_a_flow_that_agrees_shows_connections_working_only_with_a_reply(handshakes, is_seen, tmp_path):
    functions = Analysis(record_with(tmp_path, [sampled(tcp("new", HTTP, TO_GW1) + handshakes)], name=STALE)).diagnosis["functions"]
    assert any(function["name"] == "connections" and function["state"] == "seen_working" for function in functions) == is_seen


@pytest.mark.parametrize(("against", "in_favour", "is_outvoted"), [(2, 0, False), (3, 0, True), (3, 1, False)])
def test_three_agents_outvote_the_simulator_unless_one_agrees(against, in_favour, is_outvoted, tmp_path):
    dropped = tcp("new", f"{WEB1} 40000 > {ROUTER} 10.0.2.11 5432", "drop")
    wrong, right = replays_of(record_with(tmp_path, [sampled(to_db("new", 40000), dropped)], name=STALE))
    replays = [replace(replay, host=Host(replay.host.facts)) for replay in [wrong] * against + [right] * in_favour]
    assert bool(flows._outvoted_decisions(replays)) is is_outvoted


def test_an_outvoted_simulator_makes_the_run_incomplete_and_advises_no_restart(tmp_path, monkeypatch):
    monkeypatch.setattr(flows, "_MIN_AGENTS_TO_OUTVOTE", 1)
    verdict = Analysis(record_with(tmp_path, *[[DENIED]] * 3, name=STALE)).diagnosis["verdict"]
    assert (verdict["outcome"], verdict["exceeded"]) == ("incomplete", True)
    assert "simulator may be wrong" in verdict["not_checked"][0]["text"]
    assert "restart" not in str(verdict)


def test_the_ports_take_turns_in_a_small_sample():
    _heading, *lines = sample_of(dump("nova/flows/healthy-with-flows.compute1"), 3).splitlines()
    assert Counter(line.split()[1] for line in lines) == {"8": 1, "9": 1, "11": 1}


def test_idle_flows_that_an_agent_has_left_behind_are_not_sampled():
    assert " tcp " not in sample_of(dump("nova/flows/stale-rule.compute1"), age_s=61)


@pytest.mark.parametrize(("kind", "hosts", "size"), [("smoke", 3, 200), ("smoke", 300, 20), ("smoke", 3000, 10), ("gather", 3, 10)])
def test_the_hosts_share_a_budget(kind, hosts, size, tmp_path):
    assert sample_params(Record.create(tmp_path / "record", {"kind": kind}), hosts, {}) == {"sample_size": size}
