# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test each principle of root cause analysis in isolation, on small sets of findings."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import NamedTuple

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import collection_edges
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes import find
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause, Finding
from msgspec.structs import replace

from tests.support.checks.broken_fleet import finding, names

EDGES = collection_edges()
Labels = dict[str, dict[str, str]]
TWO_RACKS = {"a": {"rack": "r1"}, "b": {"rack": "r1"}, "c": {"rack": "r2"}, "d": {"rack": "r2"}}


def causes_of(findings: Iterable[Finding], labels: Labels | None = None) -> list[Cause]:
    """Return the causes among these findings, in the order of the report."""
    return list(find(findings, EDGES, labels).causes)


def roots(findings: list[Finding]) -> list[list[str]]:
    """Return the findings of each cause, as check@host."""
    return [names_of(cause.findings) for cause in causes_of(findings)]


def agent_process(status: str = "fail", host: str = "a", **values: object) -> Finding:
    """Return the finding whether a host's agent runs. By default it does not."""
    return finding("agent.process.midolman", status, host=host, **values)


def alive_in_nsdb(status: str = "fail", host: str = "a") -> Finding:
    """Return the finding whether NSDB lists a host as alive. By default it does not."""
    return finding("overlay.host.alive", status, host=host)


def connection(host: str, server: str, result: str = "timeout", status: str = "warn") -> Finding:
    """Return the finding of a client's attempt to connect to a ZooKeeper server. It passes if the result is "open"."""
    return finding(
        "nsdb.zookeeper.connect",
        "pass" if result == "open" else status,
        kind="connection",
        host=host,
        peer=server,
        name=f"{server}:2181",
        result=result,
    )


def ping(host: str, peer: str, status: str = "fail") -> Finding:
    """Return the finding of a ping. By default it was lost."""
    return finding("underlay.ping.peer", status, kind="pair", host=host, peer=peer, name=f"address of {peer}")


def ping_mesh(hosts: Sequence[str], unreachable: set[str], status: str = "fail") -> list[Finding]:
    """Return a ping from each host to each other one. Those from or to an unreachable host have this status."""
    return [ping(host, peer, status if {host, peer} & unreachable else "pass") for host in hosts for peer in hosts if host != peer]


def session(status: str = "fail", host: str = "a") -> Finding:
    """Return the finding whether a host has a ZooKeeper session. By default it has none."""
    return finding("nsdb.zookeeper.session", status, host=host)


def firewall_rule(port: str) -> Finding:
    """Return the finding that the firewall of the ZooKeeper server z1 blocks this port."""
    return finding("underlay.firewall.ports", "fail", kind="service", host="z1", name="zookeeper", key=port)


def link_failure(check: str, interface: str = "eth1", host: str = "a", status: str = "fail") -> Finding:
    return finding(check, status, kind="link", host=host, name=interface)


def names_of(findings: Iterable[Finding]) -> list[str]:
    return [f"{entry.check}@{entry.subject.host}" for entry in findings]


def symptoms_of(cause: Cause) -> list[str]:
    return names_of(symptom.finding for symptom in cause.symptoms)


def suspects_of(cause: Cause) -> list[str]:
    """Return the findings that lacked evidence and might explain this cause, as check@host."""
    return names_of(suspect.finding for suspect in cause.suspects)


STOPPED_Z1 = finding("zookeeper.process", "fail", kind="server", host="z1")
NO_QUORUM = finding("zookeeper.quorum", "fail", kind="ensemble")


# --- which finding explains which


def test_a_stopped_agent_explains_only_why_its_own_host_is_not_alive() -> None:
    assert roots([agent_process(), alive_in_nsdb(), alive_in_nsdb(host="b")]) == [["agent.process.midolman@a"], ["overlay.host.alive@b"]]


@pytest.mark.parametrize(
    ("ending", "is_explained"),
    [({"ended_by": "exit"}, True), ({"ended_by": "request"}, False), ({"ended_by": "signal"}, False), ({"running": True}, False)],
    ids=str,
)
def test_a_lost_quorum_explains_only_an_agent_that_has_shut_itself_down(ending: dict[str, object], is_explained: bool) -> None:
    other_agents = [agent_process("pass", host) for host in ("b", "c")]
    causes = roots([NO_QUORUM, agent_process(session_lost=True, **ending), *other_agents])
    assert (["agent.process.midolman@a"] not in causes) == is_explained


@pytest.mark.parametrize(("ratio_on_healthy_host", "cause"), [(0.301, "zookeeper.latency@a"), (0.6, "underlay.resource.iowait@a")])
def test_an_unusual_value_explains_nothing_if_a_healthy_host_has_nearly_the_same(ratio_on_healthy_host: float, cause: str) -> None:
    """ZooKeeper is slow on host a, whose I/O wait is 0.302. Ratios are compared in whole percents."""
    ratios = {"a": 0.302, "b": ratio_on_healthy_host}
    waiting = [finding("underlay.resource.iowait", "info", host=host, **{"delta.iowait_ratio": ratio}) for host, ratio in ratios.items()]
    assert roots([finding("zookeeper.latency", "fail", host="a"), *waiting]) == [[cause]]


@pytest.mark.parametrize("status", ["pass", "info", "unknown", "skipped", "error"])
def test_a_finding_that_is_no_problem_explains_nothing(status: str) -> None:
    assert roots([agent_process(status), alive_in_nsdb()]) == [["overlay.host.alive@a"]]


def test_a_warning_does_not_explain_a_failure() -> None:
    assert roots([agent_process("warn"), alive_in_nsdb("fail")]) == [["overlay.host.alive@a"], ["agent.process.midolman@a"]]


@pytest.mark.parametrize("status_of_cause", ["warn", "fail"])
def test_a_warning_is_explained_by_a_warning_or_a_failure(status_of_cause: str) -> None:
    assert roots([agent_process(status_of_cause), alive_in_nsdb("warn")]) == [["agent.process.midolman@a"]]


UNUSUAL_ROUTE_FROM_A_TO_B = finding("underlay.route.peers", "warn", kind="route", host="a", peer="b", name="10.0.0.2")


def test_an_unusual_route_alone_is_only_a_warning() -> None:
    [cause] = causes_of([UNUSUAL_ROUTE_FROM_A_TO_B])
    assert not cause.fails


def test_an_unusual_route_becomes_the_cause_of_a_lost_ping_that_nothing_else_explains() -> None:
    [cause] = causes_of([UNUSUAL_ROUTE_FROM_A_TO_B, ping("a", "b")])
    assert names_of(cause.findings) == ["underlay.route.peers@a"]
    assert symptoms_of(cause) == ["underlay.ping.peer@a"]
    assert cause.fails


def test_an_unusual_route_stays_behind_a_failure_that_explains_the_lost_ping() -> None:
    link_down = link_failure("underlay.link.oper_up", host="b")
    assert roots([UNUSUAL_ROUTE_FROM_A_TO_B, ping("a", "b"), link_down]) == [["underlay.link.oper_up@b"], ["underlay.route.peers@a"]]


@pytest.mark.parametrize(
    ("middle_status", "expected"),
    [
        ("fail", [["underlay.link.carrier@a"]]),
        ("pass", [["underlay.link.carrier@a"], ["underlay.ping.peer@a"]]),
        ("unknown", [["underlay.link.carrier@a"], ["underlay.ping.peer@a"]]),
    ],
)
def test_a_chain_of_explanations_holds_only_if_its_middle_has_failed_too(middle_status: str, expected: list[list[str]]) -> None:
    """A lost carrier explains a link that is down, and that explains a lost ping."""
    findings = [link_failure("underlay.link.carrier"), link_failure("underlay.link.oper_up", status=middle_status), ping("a", "b")]
    assert sorted(roots(findings)) == expected


def test_a_symptom_names_the_check_that_directly_explains_it_and_gives_the_reason() -> None:
    bgp_session = finding("bgp.session", "fail", kind="peer", host="a", name="p", key="p")
    bgp_prefixes = finding("bgp.prefixes", "fail", kind="peer", host="a", name="p", key="p")
    [cause] = causes_of([session(), bgp_session, bgp_prefixes])
    explained_by = [(symptom.finding.check, symptom.explained_by) for symptom in cause.symptoms]
    assert explained_by == [("bgp.session", "nsdb.zookeeper.session"), ("bgp.prefixes", "bgp.session")]
    assert all(symptom.because.endswith(".") for symptom in cause.symptoms)


def test_a_symptom_of_two_causes_is_listed_under_both() -> None:
    wrong_servers = finding("agent.config.zk_hosts", "fail", host="a")
    first, second = causes_of([agent_process(), wrong_servers, alive_in_nsdb()])
    assert symptoms_of(first) == symptoms_of(second) == ["overlay.host.alive@a"]


def test_a_fault_of_one_link_does_not_explain_that_of_another() -> None:
    assert len(causes_of([link_failure("underlay.link.carrier", "eth0"), link_failure("underlay.link.oper_up", "eth1")])) == 2


def test_a_fault_of_a_link_explains_a_finding_that_names_no_link() -> None:
    missing_address = finding("underlay.addr.tunnel_ip", "fail", kind="address", host="a", name="10.0.0.1")
    assert roots([link_failure("underlay.link.carrier", "eth0"), missing_address]) == [["underlay.link.carrier@a"]]


def test_a_lost_ping_explains_lost_large_packets_in_either_direction_of_the_same_pair_only() -> None:
    large_packets_lost = finding("underlay.mtu.path", "fail", kind="pair", host="b", peer="a")
    assert roots([ping("a", "b"), large_packets_lost]) == [["underlay.ping.peer@a"]]
    assert len(causes_of([ping("a", "c"), large_packets_lost])) == 2


def test_a_fault_of_a_host_explains_only_the_lost_pings_from_and_to_it() -> None:
    missing_address = finding("underlay.addr.tunnel_ip", "fail", kind="address", host="b", name="10.0.0.2")
    findings = [missing_address, ping("a", "b"), ping("b", "a"), ping("c", "d")]
    assert roots(findings) == [["underlay.addr.tunnel_ip@b"], ["underlay.ping.peer@c"]]


def test_a_stopped_server_does_not_explain_a_refusal_by_another_server() -> None:
    """The remaining cause on host a is the refusal by z2."""
    findings = [STOPPED_Z1, connection("a", "z1", "refused"), connection("a", "z2", "refused"), connection("b", "z2", "open")]
    assert roots(findings) == [["zookeeper.process@z1"], ["nsdb.zookeeper.connect@a"]]


@pytest.mark.parametrize(("other_port", "cause_count"), [("p1", 1), ("p2", 2)])
def test_a_missing_tap_explains_only_findings_about_the_same_port(other_port: str, cause_count: int) -> None:
    missing_tap = finding("vm.tap.name", "fail", kind="port", host="a", name="tap", key="p1")
    not_in_datapath = finding("vm.tap.datapath", "fail", kind="port", host="a", name="tap", key=other_port)
    assert len(causes_of([missing_tap, not_in_datapath])) == cause_count


def test_a_missing_bgp_namespace_explains_only_the_daemon_of_its_own_gateway() -> None:
    missing_namespace = finding("bgp.namespace", "fail", host="g1")
    missing_daemons = [finding("bgp.process", "fail", kind="namespace", host=host, name="ns1") for host in ("g1", "g2")]
    assert roots([missing_namespace, *missing_daemons]) == [["bgp.namespace@g1"], ["bgp.process@g2"]]


# --- the hops of a loss


def setting(check: str, used_for: str, host: str = "b", status: str = "info") -> Finding:
    found = finding(check, status, "eth1 is odd", kind="link", host=host, name="eth1", used_for=[used_for], taken_by="br0")
    return replace(found, remedy="Mend eth1.")


def unanswered_arp(used_for: str) -> Finding:
    return finding("underlay.neigh.peers", "fail", kind="neighbour", host="a", peer="b", link="eth7", used_for=[used_for])


LOSSES = [
    (unanswered_arp("tunnel"), "tunnel"),
    (unanswered_arp("zookeeper"), "zookeeper"),
    (ping("a", "b"), "tunnel"),
    (finding("overlay.tunnel.delivery", "fail", kind="pair", host="a", peer="b"), "tunnel"),
    (finding("connectivity.tunnel.delivery", "fail", kind="pair", host="a", peer="b"), "tunnel"),
    (connection("a", "b", status="fail"), "zookeeper"),
    (finding("nsdb.cassandra.connect", "fail", kind="connection", host="a", peer="b", result="timeout"), "cassandra"),
]


@pytest.mark.parametrize("check", ["underlay.link.arp", "underlay.link.standalone"])
@pytest.mark.parametrize("end", ["a", "b"])
@pytest.mark.parametrize(("loss", "traffic"), LOSSES)
def test_a_setting_at_either_end_explains_only_the_loss_of_its_own_traffic(check: str, end: str, loss: Finding, traffic: str) -> None:
    assert roots([loss, setting(check, traffic, end)]) == [[f"{check}@{end}"]]
    other_traffic = "zookeeper" if traffic == "tunnel" else "tunnel"
    [cause] = causes_of([loss, setting(check, other_traffic, end)])
    assert (cause.findings, cause.remedy) == ((loss,), "")


@pytest.mark.parametrize(("loss", "traffic"), LOSSES)
def test_a_loss_shows_a_warning_on_its_way_that_has_no_edge_to_it(loss: Finding, traffic: str) -> None:
    cause, _warning = causes_of([loss, setting("underlay.mtu.port", traffic, status="warn")])
    assert cause.findings == (loss,)
    assert "On b, eth1 is odd. Mend eth1." in cause.remedy


def test_a_loss_shows_no_setting_of_a_third_host() -> None:
    cause, _warning = causes_of([ping("a", "b"), setting("underlay.mtu.port", "tunnel", "c", "warn")])
    assert not cause.remedy


def test_a_setting_of_one_peer_is_shown_but_not_blamed_if_a_host_loses_all_its_peers() -> None:
    [cause] = causes_of([ping("a", "b"), ping("a", "c"), ping("a", "d"), setting("underlay.link.arp", "tunnel")])
    assert {root.check for root in cause.findings} == {"underlay.ping.peer"}
    assert "On b, eth1 is odd." in cause.remedy


def test_a_setting_that_a_healthy_host_has_too_is_not_shown() -> None:
    [cause] = causes_of([ping("a", "b"), setting("underlay.link.arp", "tunnel"), setting("underlay.link.arp", "tunnel", "c")])
    assert not cause.remedy


# --- corroboration


@pytest.mark.parametrize(("result", "cause_count"), [("refused", 1), ("timeout", 2)])
def test_a_stopped_server_explains_a_refused_connection_but_not_a_timeout(result: str, cause_count: int) -> None:
    assert len(causes_of([STOPPED_Z1, connection("a", "z1", result)])) == cause_count


def test_a_firewall_rule_explains_only_connections_to_the_port_that_it_blocks() -> None:
    timeout_on_port_2181 = connection("a", "z1", "timeout")
    assert roots([firewall_rule("tcp/2181"), timeout_on_port_2181]) == [["underlay.firewall.ports@z1"]]
    assert len(causes_of([firewall_rule("tcp/9042"), timeout_on_port_2181])) == 2


def test_a_blocking_rule_without_a_symptom_is_only_inferred_and_comes_last() -> None:
    unrelated, rule = causes_of([firewall_rule("tcp/2181"), alive_in_nsdb()])
    assert names_of(unrelated.findings) == ["overlay.host.alive@a"]
    assert names_of(rule.findings) == ["underlay.firewall.ports@z1"]
    assert rule.certainty == "inferred"


def test_refused_connections_explain_a_lost_session_only_if_all_servers_refuse() -> None:
    one_refuses = [connection("a", "z1", "refused"), connection("a", "z2", "open")]
    all_refuse = [connection("a", "z1", "refused", "fail"), connection("a", "z2", "refused", "fail")]
    assert ["nsdb.zookeeper.session@a"] in roots([*one_refuses, session()])
    assert ["nsdb.zookeeper.session@a"] not in roots([*all_refuse, session()])


STOPPED_Z2 = finding("zookeeper.process", "fail", kind="server", host="z2")
RUNNING_Z2, RUNNING_Z3 = (finding("zookeeper.process", "pass", kind="server", host=host) for host in ("z2", "z3"))
QUORUM_AT_RISK = finding("zookeeper.quorum", "warn", kind="ensemble")
TWO_OF_THREE_SERVERS_STOPPED = [STOPPED_Z1, STOPPED_Z2, RUNNING_Z3, NO_QUORUM]
STOPPED_SERVERS = ["zookeeper.process@z1", "zookeeper.process@z2"]


def test_a_lost_quorum_does_not_explain_why_only_one_agent_of_many_has_stopped() -> None:
    agents = [agent_process("fail", "a"), *(agent_process("pass", host) for host in "bcde")]
    assert roots([*TWO_OF_THREE_SERVERS_STOPPED, *agents]) == [STOPPED_SERVERS, ["agent.process.midolman@a"]]


def test_a_lost_quorum_explains_a_single_stopped_agent_that_logged_a_lost_session() -> None:
    agents = [agent_process("fail", "a", session_lost=True), *(agent_process("pass", host) for host in "bcde")]
    assert roots([*TWO_OF_THREE_SERVERS_STOPPED, *agents]) == [STOPPED_SERVERS]


def test_a_lost_quorum_explains_why_all_agents_have_stopped() -> None:
    agents = [agent_process("fail", host) for host in "abcde"]
    assert roots([*TWO_OF_THREE_SERVERS_STOPPED, *agents]) == [STOPPED_SERVERS]


@pytest.mark.parametrize(("exit_code", "is_own_cause"), [(114, True), (0, False)])
def test_a_lost_quorum_does_not_explain_restarts_whose_exit_code_gives_another_reason(exit_code: int, is_own_cause: bool) -> None:
    """The agent exits with 114 if its packet thread has died."""
    restarts = finding("agent.process.uptime", "fail", host="a", last_exit_code=exit_code)
    assert (["agent.process.uptime@a"] in roots([*TWO_OF_THREE_SERVERS_STOPPED, restarts])) == is_own_cause


# --- quorum


def test_a_lost_quorum_is_one_cause_that_has_the_root_of_each_stopped_voter() -> None:
    full_disk = finding("underlay.resource.disk", "fail", "/var is full", kind="filesystem", host="z1", name="/var", used_for=["zookeeper"])
    [cause] = causes_of([*TWO_OF_THREE_SERVERS_STOPPED, full_disk, session()])
    assert names_of(cause.findings) == ["underlay.resource.disk@z1", "zookeeper.process@z2"]
    assert cause.description == "ZooKeeper has no quorum: z1 and z2 are not serving"
    assert (cause.grouped_by, cause.group) == ("set", "zookeeper.quorum")
    assert set(symptoms_of(cause)) == {"zookeeper.process@z1", "zookeeper.quorum@", "nsdb.zookeeper.session@a"}


def test_a_full_disk_that_keeps_a_running_voter_from_serving_is_a_root_of_the_lost_quorum() -> None:
    full_disk = finding("zookeeper.disk", "fail", kind="filesystem", host="z2", name="/var")
    not_serving = finding("zookeeper.mode", "fail", kind="server", host="z2")
    findings = [STOPPED_Z1, RUNNING_Z2, RUNNING_Z3, NO_QUORUM, full_disk, not_serving]
    assert roots(findings) == [["zookeeper.disk@z2", "zookeeper.process@z1"]]


def test_one_stopped_server_of_three_does_not_explain_a_lost_session() -> None:
    findings = [STOPPED_Z1, RUNNING_Z2, RUNNING_Z3, QUORUM_AT_RISK, session()]
    assert sorted(roots(findings)) == [["nsdb.zookeeper.session@a"], ["zookeeper.process@z1"]]


def test_a_full_disk_on_a_host_that_is_no_voter_is_not_part_of_the_lost_quorum() -> None:
    full_disk = finding("underlay.resource.disk", "fail", kind="filesystem", host="a", name="/", used_for=["log"])
    assert ["underlay.resource.disk@a"] in roots([*TWO_OF_THREE_SERVERS_STOPPED, full_disk])


# --- an unresponsive host


def unresponsive(host: str) -> Finding:
    """Return the finding that the controller could not collect from a host."""
    return finding("meta.host.answered", "fail", f"{host} gave no evidence", host=host)


def test_an_unresponsive_host_that_is_alive_in_nsdb_is_unconfirmed_and_no_cause() -> None:
    result = find([unresponsive("b"), alive_in_nsdb("pass", "b")], EDGES)
    assert result.causes == ()
    assert names_of(result.unconfirmed) == ["meta.host.answered@b"]


def test_an_unresponsive_host_is_down_if_one_peer_and_nsdb_confirm_it() -> None:
    assert roots([unresponsive("b"), ping("a", "b"), alive_in_nsdb("fail", "b")]) == [["meta.host.answered@b"]]


def test_an_unresponsive_host_is_only_suspected_if_nothing_but_one_lost_ping_confirms_it() -> None:
    [cause] = causes_of([unresponsive("b"), ping("a", "b")])
    assert names_of(cause.findings) == ["underlay.ping.peer@a"]
    assert cause.certainty == "possible"
    assert suspects_of(cause) == ["meta.host.answered@b"]


@pytest.mark.parametrize(("status_in_nsdb", "certainty"), [("fail", "direct evidence"), ("unknown", "inferred")])
def test_an_unresponsive_host_that_two_peers_miss_is_down_and_nsdb_makes_it_certain(status_in_nsdb: str, certainty: str) -> None:
    [cause] = causes_of([unresponsive("b"), ping("a", "b"), ping("c", "b"), alive_in_nsdb(status_in_nsdb, "b")])
    assert cause.description == "b is down: it does not respond, and a and c cannot reach it"
    assert cause.certainty == certainty


@pytest.mark.parametrize("sign_of_life", [ping("d", "b", "pass"), alive_in_nsdb("pass", "b")], ids=["answers a ping", "alive in NSDB"])
def test_an_unresponsive_host_with_a_sign_of_life_is_not_down(sign_of_life: Finding) -> None:
    assert ["meta.host.answered@b"] not in roots([unresponsive("b"), ping("a", "b"), ping("c", "b"), sign_of_life])


def test_an_unresponsive_server_is_down_if_its_clients_time_out() -> None:
    ensemble = [replace(STOPPED_Z1, status="unknown"), RUNNING_Z2, RUNNING_Z3, QUORUM_AT_RISK]
    timeouts = [connection(client, "z1", "timeout") for client in ("a", "c")]
    assert roots([unresponsive("z1"), *timeouts, *ensemble]) == [["meta.host.answered@z1"]]


# --- configuration, history, doubt


def test_a_wrong_address_in_the_zone_explains_why_the_host_lacks_it_although_that_is_a_lower_layer() -> None:
    wrong_in_zone = finding("overlay.zone.address", "fail", kind="address", host="a", name="10.0.0.9", key="zone")
    missing_on_host = finding("underlay.addr.tunnel_ip", "fail", kind="address", host="a", name="10.0.0.9", key="zone")
    assert roots([missing_on_host, wrong_in_zone]) == [["overlay.zone.address@a"]]


def test_a_past_failure_is_no_cause_and_explains_nothing() -> None:
    past_failure = agent_process(historic=True)
    result = find([past_failure, alive_in_nsdb()], EDGES)
    [cause] = result.causes
    assert names_of(cause.findings) == ["overlay.host.alive@a"]
    assert result.unconfirmed == (past_failure,)


def test_a_past_log_message_may_be_a_symptom_of_a_present_failure() -> None:
    logged = finding("agent.log.errors", "warn", host="a", historic=True, signature="cassandra_unreachable")
    no_connection = finding("nsdb.cassandra.connect", "fail", kind="connection", host="a", peer="c", name="c:9042")
    [cause] = causes_of([no_connection, logged])
    assert [symptom.finding for symptom in cause.symptoms] == [logged]


@pytest.mark.parametrize(
    ("agent", "certainty", "suspects"),
    [
        pytest.param(agent_process("pass"), "direct evidence", [], id="its agent runs"),
        pytest.param(agent_process("unknown"), "possible", ["agent.process.midolman@a"], id="its agent was not checked"),
        pytest.param(agent_process("unknown", "b"), "direct evidence", [], id="another host's agent was not checked"),
    ],
)
def test_a_cause_is_only_possible_if_a_check_without_evidence_could_explain_it(agent: Finding, certainty: str, suspects: list[str]) -> None:
    [cause] = causes_of([alive_in_nsdb("fail", "a"), agent])
    assert cause.certainty == certainty
    assert suspects_of(cause) == suspects


def test_a_certain_cause_comes_before_a_possible_one_that_explains_more() -> None:
    missing_tap = finding("vm.tap.name", "fail", kind="port", host="z", name="tap1", key="p")
    first, second = causes_of([alive_in_nsdb(), session(), agent_process("unknown"), missing_tap])
    assert names_of(first.findings) == ["vm.tap.name@z"]
    assert (first.certainty, second.certainty) == ("direct evidence", "possible")


def test_failures_that_one_unchecked_link_could_explain_are_one_possible_cause() -> None:
    unchecked_link = finding("underlay.link.oper_up", "unknown", kind="link", host="b")
    [cause] = causes_of([ping("a", "b"), connection("b", "zk1", status="fail"), unchecked_link])
    assert cause.grouped_by == "suspect"
    assert len(cause.findings) == 2
    assert cause.certainty == "possible"
    assert cause.description.endswith("(and 1 more)")


def test_an_answered_ping_rules_out_that_an_unchecked_link_is_down() -> None:
    findings = [ping("a", "b"), finding("underlay.link.oper_up", "unknown", kind="link", host="a")]
    [in_doubt] = causes_of(findings)
    [ruled_out] = causes_of([*findings, ping("a", "c", "pass")])
    assert (in_doubt.certainty, ruled_out.certainty) == ("possible", "direct evidence")


def test_an_answer_to_ruok_rules_out_that_an_unchecked_server_is_stopped() -> None:
    refusals = [connection(client, "zk1", "refused", "fail") for client in ("a", "b")]
    findings = [*refusals, finding("zookeeper.process", "unknown", kind="server", host="zk1")]
    [in_doubt] = causes_of(findings)
    [ruled_out] = causes_of([*findings, finding("zookeeper.ruok", "pass", kind="server", host="zk1")])
    assert (in_doubt.certainty, ruled_out.certainty) == ("possible", "inferred")


@pytest.mark.parametrize(
    ("session_lost", "certainty", "suspects"), [(None, "possible", ["zookeeper.quorum@"]), (False, "direct evidence", [])]
)
def test_a_lost_quorum_may_explain_a_stopped_agent_whose_log_was_not_read(
    session_lost: bool | None, certainty: str, suspects: list
) -> None:
    agents = [agent_process(session_lost=session_lost), agent_process("pass", "b"), agent_process("pass", "c")]
    _lost_quorum, stopped_agent = causes_of([NO_QUORUM, *agents])
    assert stopped_agent.certainty == certainty
    assert suspects_of(stopped_agent) == suspects


def test_without_a_failure_or_warning_there_is_no_cause() -> None:
    assert causes_of([]) == []
    assert causes_of([agent_process("unknown"), alive_in_nsdb("skipped"), ping("a", "b", "error")]) == []


# --- grouping


class Grouping(NamedTuple):
    """How the findings of one cause were grouped."""

    rule: str
    in_common: str
    finding_count: int


def groupings(findings: list[Finding], labels: Labels | None = None) -> list[Grouping]:
    """Find the causes of these findings, and return the grouping of each."""
    return [Grouping(cause.grouped_by, cause.group, len(cause.findings)) for cause in causes_of(findings, labels)]


def test_clients_that_miss_one_server_are_one_cause() -> None:
    clients = [connection(host, server, "timeout" if server == "z1" else "open") for host in "abc" for server in ("z1", "z2", "z3")]
    assert groupings(clients) == [Grouping("server", "z1", finding_count=3)]
    [cause] = causes_of(clients)
    assert cause.description.startswith("z1 is unreachable from a, b and c; ")
    assert cause.certainty == "inferred"


def test_a_server_that_only_one_rack_misses_is_blamed_on_the_path_between_them() -> None:
    clients = [
        connection(host, server, "timeout" if server == "z1" and host in "ab" else "open") for host in "abcd" for server in ("z1", "z2")
    ]
    assert groupings(clients, TWO_RACKS) == [Grouping("path", "between r1 and z1", finding_count=2)]


def test_a_client_that_reaches_nothing_is_its_own_cause() -> None:
    clients = [connection(host, server, "timeout" if host == "a" else "open") for host in "abc" for server in ("z1", "z2", "z3")]
    assert groupings(clients) == [Grouping("host", "a", finding_count=3)]


def test_a_rack_whose_clients_reach_nothing_is_one_cause() -> None:
    clients = [connection(host, server, "timeout" if host in "ab" else "open") for host in "abcd" for server in ("z1", "z2")]
    assert groupings(clients, TWO_RACKS) == [Grouping("partition", "between r1 and the rest", finding_count=4)]


def test_clients_that_all_reach_nothing_are_one_cause() -> None:
    clients = [connection(host, server) for host in "abcd" for server in ("z1", "z2")]
    assert [grouping.rule for grouping in groupings(clients)] == ["fleet"]


def test_a_host_that_loses_all_its_pings_is_isolated() -> None:
    """The ten findings are the five pings from c and the five to it."""
    pings = ping_mesh(hosts="abcdef", unreachable={"c"})
    assert groupings(pings) == [Grouping("isolated", "c", finding_count=10)]


def test_a_lost_ping_between_two_other_hosts_is_a_cause_of_its_own() -> None:
    others = [result for result in ping_mesh(hosts="abcdef", unreachable={"c"}) if (result.subject.host, result.subject.peer) != ("a", "b")]
    pings = [*others, ping("a", "b", "fail")]
    assert sorted(groupings(pings)) == [Grouping("", "", finding_count=1), Grouping("isolated", "c", finding_count=10)]


def test_two_unreachable_hosts_are_isolated_separately() -> None:
    found = groupings(ping_mesh(hosts="abcdefgh", unreachable={"c", "e"}))
    assert [grouping.rule for grouping in found] == ["isolated", "isolated"]
    assert {grouping.in_common for grouping in found} == {"c", "e"}


def test_both_directions_of_a_pair_are_one_cause() -> None:
    pair = [ping(host, peer, "fail" if {host, peer} == {"a", "b"} else "pass") for host in "abcd" for peer in "abcd" if host != peer]
    assert groupings(pair) == [Grouping("path", "between a and b", finding_count=2)]


def test_a_low_path_mtu_in_both_directions_is_one_sentence_with_one_fix() -> None:
    values = {"path_mtu": 1400, "full_size_bytes": 1500}
    findings = [replace(ping(host, peer), check="underlay.mtu.path", values=values) for host, peer in (("a", "b"), ("b", "a"))]
    [cause] = causes_of(findings)
    assert cause.description == "traffic between a and b is limited to 1400 bytes; tunnels need 1500 (1 host pair)"
    assert cause.remedy.startswith("Raise the MTU on the switches and routers between a and b")


def test_losing_all_pings_between_two_racks_is_one_partition() -> None:
    labels = {host: {"rack": "r1" if host in "abc" else "r2", "kernel": "5.4"} for host in "abcdef"}
    pings = [ping(host, peer, "fail" if labels[host] != labels[peer] else "pass") for host in "abcdef" for peer in "abcdef" if host != peer]
    assert groupings(pings, labels) == [Grouping("partition", "between r1 and r2", finding_count=18)]


@pytest.mark.parametrize("step", [1, 3])
def test_a_rack_that_is_cut_off_is_one_cause_though_few_pairs_are_probed(step: int) -> None:
    """Rack r0 has a third of the compute hosts, and the server z0. Each host pings all its peers, or every third one."""
    hosts = names("compute", 12)
    labels = {host: {"rack": f"r{index % 3}"} for index, host in enumerate([*hosts, "z0", "z1", "z2"])}

    def is_cut(host: str, peer: str) -> bool:
        return (labels[host]["rack"] == "r0") != (labels[peer]["rack"] == "r0")

    pairs = [(host, hosts[(index + distance) % 12]) for index, host in enumerate(hosts) for distance in range(1, 12, step)]
    pings = [ping(host, peer, "fail" if is_cut(host, peer) else "pass") for host, peer in pairs]
    clients = [connection(host, server, "timeout" if is_cut(host, server) else "open") for host in hosts for server in ("z0", "z1", "z2")]
    servers = [finding("zookeeper.mode", "fail" if server == "z0" else "pass", kind="server", host=server) for server in ("z0", "z1", "z2")]
    ports = [
        finding("zookeeper.peer_ports", "fail" if server.subject.host == "z0" else "warn", host=server.subject.host) for server in servers
    ]
    sessions = [session("fail" if labels[host]["rack"] == "r0" else "pass", host) for host in hosts]
    [cause] = causes_of([*pings, *clients, *servers, *ports, *sessions], labels)
    assert (cause.grouped_by, cause.group) == ("partition", "between r0 and the rest")
    assert {server.check for server in cause.findings} == {"underlay.ping.peer"}


RACK_R1_IS_ABC = {host: {"rack": "r1" if host in "abc" else "r2"} for host in "abcdef"}


def agents(hosts: str, stopped: str) -> list[Finding]:
    """Return a finding for the agent of each host. A host's name is one letter."""
    return [agent_process("fail" if host in stopped else "pass", host) for host in hosts]


def test_the_same_failure_on_exactly_the_hosts_of_a_rack_is_one_cause() -> None:
    assert groupings(agents("abcdef", stopped="abc"), RACK_R1_IS_ABC) == [Grouping("group", "r1", finding_count=3)]


def test_failures_on_a_part_of_a_rack_stay_separate() -> None:
    assert len(causes_of(agents("abcdef", stopped="ab"), RACK_R1_IS_ABC)) == 2


def test_a_failure_outside_a_failed_rack_is_a_second_cause() -> None:
    """All of rack r1 (a, b and c) is one cause, and d is the other."""
    assert len(causes_of(agents("abcdefghi", stopped="abcd"), RACK_R1_IS_ABC)) == 2


def test_the_same_failure_on_exactly_the_hosts_with_one_kernel_is_one_cause() -> None:
    upgraded = "abf"
    labels = {host: {"rack": "r1" if host in "ace" else "r2", "kernel": "6.8" if host in upgraded else "5.4"} for host in "abcdef"}
    modules = [finding("underlay.kernel.ovs_matches", "fail" if host in upgraded else "pass", host=host) for host in "abcdef"]
    assert groupings(modules, labels) == [Grouping("group", "6.8", finding_count=3)]


def test_hosts_with_the_same_wrong_setting_are_one_cause() -> None:
    mtus = {"a": 1400, "b": 1400, "c": 1300, "d": 1500, "e": 1500}
    findings = [
        finding("underlay.mtu.consistent", "pass" if mtu == 1500 else "fail", kind="link", host=host, name="eth1", mtu=mtu)
        for host, mtu in mtus.items()
    ]
    assert sorted(groupings(findings)) == [Grouping("", "", finding_count=1), Grouping("value", "mtu 1400", finding_count=2)]


THREE_OF_SIX_CLOCKS_FAIL = [finding("underlay.time.synced", "fail" if host in "abc" else "pass", host=host) for host in "abcdef"]


def test_the_same_failure_on_half_of_the_fleet_is_one_inferred_cause() -> None:
    [cause] = causes_of(THREE_OF_SIX_CLOCKS_FAIL)
    assert (cause.grouped_by, cause.group, cause.certainty) == ("fleet", "3 of 6 hosts", "inferred")
    assert "look for a common cause or a false alarm" in cause.description


def test_the_same_failure_on_a_third_of_the_fleet_is_a_cause_on_each_host() -> None:
    three_more_hosts = agents("ghi", stopped="")
    assert len(causes_of([*THREE_OF_SIX_CLOCKS_FAIL, *three_more_hosts])) == 3


def test_the_same_failure_several_times_on_one_host_is_one_cause() -> None:
    taps = [finding("vm.tap.name", "fail", f"tap{n} is missing", kind="port", host="a", name=f"tap{n}", key=f"p{n}") for n in range(5)]
    [cause] = causes_of(taps)
    assert (cause.grouped_by, cause.description) == ("host", "a: tap0 is missing (and 4 more)")


def test_a_failure_and_a_warning_of_one_check_are_separate_causes() -> None:
    disks = [finding("underlay.resource.disk", status, kind="filesystem", host="a", name=f"/{status}") for status in ("fail", "warn")]
    assert len(causes_of(disks)) == 2


# --- ranking and wording


def test_the_cause_with_most_symptoms_comes_first_and_a_warning_last() -> None:
    warning = finding("underlay.time.timezone", "warn", host="c")
    without_symptoms = finding("underlay.time.synced", "fail", host="b")
    causes = causes_of([warning, without_symptoms, agent_process(), alive_in_nsdb(), finding("nsdb.zookeeper.session", "fail", host="a")])
    assert [cause.findings[0].check for cause in causes] == ["agent.process.midolman", "underlay.time.synced", "underlay.time.timezone"]


def test_of_two_otherwise_equal_causes_that_of_the_lower_layer_comes_first() -> None:
    causes = causes_of([finding("api.process", "fail", kind="server", host="x"), finding("underlay.time.synced", "fail", host="b")])
    assert [cause.findings[0].check for cause in causes] == ["underlay.time.synced", "api.process"]


@pytest.mark.parametrize(
    ("message", "title"),
    [
        ("no agent runs on compute1.", "no agent runs on compute1"),
        ("no agent runs", "compute1: no agent runs"),
        ("as on compute10", "compute1: as on compute10"),
    ],
)
def test_a_title_begins_with_the_host_unless_the_message_names_it(message: str, title: str) -> None:
    [cause] = causes_of([finding("agent.process.midolman", "fail", message, host="compute1")])
    assert cause.description == title


def test_the_fix_of_a_grouped_cause_says_what_to_do_on_each_host() -> None:
    stopped = [replace(STOPPED_Z1, remedy="Free space."), replace(STOPPED_Z2, remedy="Start ZooKeeper.")]
    [cause] = causes_of([*stopped, RUNNING_Z3, NO_QUORUM])
    assert cause.remedy == "On z1: Free space. On z2: Start ZooKeeper."
