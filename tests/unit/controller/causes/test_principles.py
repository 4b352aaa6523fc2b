# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test each principle of root cause analysis in isolation, on small sets of findings."""

from __future__ import annotations

import time
from collections.abc import Iterable, Sequence
from typing import NamedTuple

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import collection_edges
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes import Edges, find
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes.finding_index import FindingIndex
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes.graph import Graph, sorted_failures
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause, Finding
from msgspec.structs import replace

from tests.support.checks.broken_fleet import finding, healthy, names, with_statuses

EDGES = collection_edges()


def name(findings: Iterable[Finding], edges: Edges, labels: dict[str, dict[str, str]] | None = None) -> list[Cause]:
    return list(find(findings, edges, labels).causes)


def roots(findings: list[Finding], edges: Edges = EDGES, labels: dict[str, dict[str, str]] | None = None) -> list[list[str]]:
    return [[f"{one.check}@{one.subject.host}" for one in cause.findings] for cause in name(findings, edges, labels)]


def agent(status: str = "fail", host: str = "a", **values: object) -> Finding:
    return finding("agent.process.midolman", status, host=host, **values)


def alive(status: str = "fail", host: str = "a") -> Finding:
    return finding("overlay.host.alive", status, host=host)


def connect(host: str, server: str, result: str = "timeout", status: str = "warn") -> Finding:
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
    return finding("underlay.ping.peer", status, kind="pair", host=host, peer=peer, name=f"address of {peer}")


def ping_mesh(hosts: Sequence[str], unreachable: set[str], status: str = "fail") -> list[Finding]:
    """Return a ping from each host to each other one. Those from or to an unreachable host have this status."""
    return [ping(host, peer, status if {host, peer} & unreachable else "pass") for host in hosts for peer in hosts if host != peer]


def placed(findings: Iterable[Finding]) -> list[str]:
    return [f"{one.check}@{one.subject.host}" for one in findings]


# --- which finding explains which


def test_a_failed_check_explains_on_its_own_host_only() -> None:
    assert roots([agent(), alive(), alive(host="b")]) == [["agent.process.midolman@a"], ["overlay.host.alive@b"]]


@pytest.mark.parametrize(
    ("ending", "is_explained"),
    [({"ended_by": "exit"}, True), ({"ended_by": "request"}, False), ({"ended_by": "signal"}, False), ({"running": True}, False)],
    ids=str,
)
def test_a_lost_quorum_explains_only_an_agent_that_has_shut_itself_down(ending: dict[str, object], is_explained: bool) -> None:
    lost_quorum = finding("zookeeper.quorum", "fail", kind="ensemble")
    other_agents = [agent("pass", host) for host in ("b", "c")]
    causes = roots([lost_quorum, agent(session_lost=True, **ending), *other_agents])
    assert (["agent.process.midolman@a"] not in causes) == is_explained


@pytest.mark.parametrize(("ratio_on_healthy_host", "cause"), [(0.301, "zookeeper.latency@a"), (0.6, "underlay.resource.iowait@a")])
def test_an_unusual_value_explains_nothing_if_a_healthy_host_has_it_too(ratio_on_healthy_host: float, cause: str) -> None:
    ratios = {"a": 0.302, "b": ratio_on_healthy_host}
    waiting = [finding("underlay.resource.iowait", "info", host=host, **{"delta.iowait_ratio": ratio}) for host, ratio in ratios.items()]
    assert roots([finding("zookeeper.latency", "fail", host="a"), *waiting]) == [[cause]]


@pytest.mark.parametrize("status", ["pass", "info", "unknown", "skipped", "error"])
def test_only_what_failed_explains(status: str) -> None:
    assert roots([agent(status), alive()]) == [["overlay.host.alive@a"]]


def test_a_warning_explains_warnings_only() -> None:
    assert roots([agent("warn"), alive("fail")]) == [["overlay.host.alive@a"], ["agent.process.midolman@a"]]
    assert roots([agent("warn"), alive("warn")]) == [["agent.process.midolman@a"]]
    assert roots([agent("fail"), alive("warn")]) == [["agent.process.midolman@a"]]


def test_a_warning_with_a_failure_that_nothing_else_explains_is_its_cause() -> None:
    way = finding("underlay.route.peers", "warn", kind="route", host="a", peer="b", name="10.0.0.2")
    [cause] = name([way, ping("a", "b")], EDGES)
    assert (placed(cause.findings), placed(one.finding for one in cause.symptoms)) == (["underlay.route.peers@a"], ["underlay.ping.peer@a"])
    assert cause.fails
    [alone] = name([way], EDGES)
    assert not alone.fails
    cable = finding("underlay.link.oper_up", "fail", kind="link", host="b", name="eth1")
    assert roots([way, ping("a", "b"), cable]) == [["underlay.link.oper_up@b"], ["underlay.route.peers@a"]]


def test_every_step_of_a_path_must_have_failed() -> None:
    carrier = finding("underlay.link.carrier", "fail", kind="link", host="a", name="eth1")
    oper = finding("underlay.link.oper_up", "fail", kind="link", host="a", name="eth1")
    assert roots([carrier, oper, ping("a", "b")]) == [["underlay.link.carrier@a"]]
    assert len(roots([carrier, replace(oper, status="pass"), ping("a", "b")])) == 2
    assert len(roots([carrier, replace(oper, status="unknown"), ping("a", "b")])) == 2


def test_a_symptom_tells_its_own_explainer_and_why() -> None:
    session = finding("nsdb.zookeeper.session", "fail", host="a")
    bgp = finding("bgp.session", "fail", kind="peer", host="a", name="p", key="p")
    prefixes = finding("bgp.prefixes", "fail", kind="peer", host="a", name="p", key="p")
    [cause] = name([session, bgp, prefixes], EDGES)
    assert [(one.finding.check, one.explained_by) for one in cause.symptoms] == [
        ("bgp.session", "nsdb.zookeeper.session"),
        ("bgp.prefixes", "bgp.session"),
    ]
    assert all(one.because.endswith(".") for one in cause.symptoms)


def test_an_effect_of_two_causes_is_under_both() -> None:
    config = finding("agent.config.zk_hosts", "fail", host="a")
    causes = name([agent(), config, alive()], EDGES)
    assert [[one.finding.check for one in cause.symptoms] for cause in causes] == [["overlay.host.alive"]] * 2


def test_links_must_be_the_same_where_both_name_one() -> None:
    def link(check: str, interface: str) -> Finding:
        return finding(check, "fail", kind="link", host="a", name=interface)

    assert len(roots([link("underlay.link.carrier", "eth0"), link("underlay.link.oper_up", "eth1")])) == 2
    address = finding("underlay.addr.tunnel_ip", "fail", kind="address", host="a", name="10.0.0.1")
    assert len(roots([link("underlay.link.carrier", "eth0"), address])) == 1


def test_a_pair_explains_the_same_pair_in_either_direction() -> None:
    path = finding("underlay.mtu.path", "fail", kind="pair", host="b", peer="a")
    assert roots([ping("a", "b"), path]) == [["underlay.ping.peer@a"]]
    assert len(roots([ping("a", "c"), path])) == 2


def test_a_host_explains_pairs_that_touch_it() -> None:
    address = finding("underlay.addr.tunnel_ip", "fail", kind="address", host="b", name="10.0.0.2")
    assert roots([address, ping("a", "b"), ping("b", "a"), ping("c", "d")]) == [["underlay.addr.tunnel_ip@b"], ["underlay.ping.peer@c"]]


def test_a_server_explains_its_clients() -> None:
    server = finding("zookeeper.process", "fail", kind="server", host="z1")
    assert roots([server, connect("a", "z1", "refused"), connect("a", "z2", "refused"), connect("b", "z2", "open")]) == [
        ["zookeeper.process@z1"],
        ["nsdb.zookeeper.connect@a"],
    ]


def test_the_same_object_or_the_same_host() -> None:
    def tap(check: str, key: str) -> Finding:
        return finding(check, "fail", kind="port", host="a", name="tap", key=key)

    assert len(roots([tap("vm.tap.name", "p1"), tap("vm.tap.datapath", "p1")])) == 1
    assert len(roots([tap("vm.tap.name", "p1"), tap("vm.tap.datapath", "p2")])) == 2
    namespace = finding("bgp.namespace", "fail", host="g1")
    process = finding("bgp.process", "fail", kind="namespace", host="g1", name="ns1")
    assert roots([namespace, process, replace(process, subject=replace(process.subject, host="g2"))]) == [
        ["bgp.namespace@g1"],
        ["bgp.process@g2"],
    ]


# --- corroboration


def test_a_stopped_server_refuses_and_does_not_time_out() -> None:
    server = finding("zookeeper.process", "fail", kind="server", host="z1")
    assert len(roots([server, connect("a", "z1", "refused")])) == 1
    assert len(roots([server, connect("a", "z1", "timeout")])) == 2


def test_a_packet_filter_explains_its_own_port_only() -> None:
    rule = finding("underlay.firewall.ports", "fail", kind="service", host="z1", name="zookeeper", key="tcp/2181")
    other = replace(rule, subject=replace(rule.subject, key="tcp/9042"))
    assert roots([rule, connect("a", "z1")]) == [["underlay.firewall.ports@z1"]]
    assert len(roots([other, connect("a", "z1")])) == 2


def test_a_blocking_rule_without_a_failing_effect_is_a_candidate_only() -> None:
    rule = finding("underlay.firewall.ports", "fail", kind="service", host="z1", name="zookeeper", key="tcp/2181")
    causes = name([rule, alive()], EDGES)
    assert [cause.findings[0].check for cause in causes] == ["overlay.host.alive", "underlay.firewall.ports"]
    assert causes[1].certainty == "inferred"


def test_losing_one_server_of_three_does_not_explain_a_lost_session() -> None:
    session = finding("nsdb.zookeeper.session", "fail", host="a")
    some = [connect("a", "z1", "refused"), connect("a", "z2", "open")]
    assert ["nsdb.zookeeper.session@a"] in roots([*some, session])
    every = [connect("a", "z1", "refused", "fail"), connect("a", "z2", "refused", "fail")]
    assert ["nsdb.zookeeper.session@a"] not in roots([*every, session])


def quorum(status: str = "fail") -> list[Finding]:
    return [
        finding("zookeeper.process", "fail", kind="server", host="z1"),
        finding("zookeeper.process", "fail" if status == "fail" else "pass", kind="server", host="z2"),
        finding("zookeeper.process", "pass", kind="server", host="z3"),
        finding("zookeeper.quorum", status, kind="ensemble"),
    ]


def test_one_stopped_agent_among_many_is_a_second_root_when_the_quorum_is_lost() -> None:
    agents = [agent("fail", "a"), *(agent("pass", host) for host in "bcde")]
    assert roots([*quorum(), *agents]) == [["zookeeper.process@z1", "zookeeper.process@z2"], ["agent.process.midolman@a"]]
    proven = [agent("fail", "a", session_lost=True), *agents[1:]]
    assert roots([*quorum(), *proven]) == [["zookeeper.process@z1", "zookeeper.process@z2"]]
    assert roots([*quorum(), *(agent("fail", host) for host in "abcde")]) == [["zookeeper.process@z1", "zookeeper.process@z2"]]


def test_an_exit_code_of_another_reason_is_not_blamed_on_the_quorum() -> None:
    restarts = finding("agent.process.uptime", "fail", host="a", last_exit_code=114)
    assert ["agent.process.uptime@a"] in roots([*quorum(), restarts])
    assert ["agent.process.uptime@a"] not in roots([*quorum(), replace(restarts, values={"last_exit_code": 0})])


# --- quorum


def test_a_lost_quorum_is_one_cause_with_each_voters_own_root() -> None:
    disk = finding("underlay.resource.disk", "fail", "/var is full", kind="filesystem", host="z1", name="/var", used_for=["zookeeper"])
    [cause] = name([*quorum(), disk, finding("nsdb.zookeeper.session", "fail", host="a")], EDGES)
    assert [one.check for one in cause.findings] == ["underlay.resource.disk", "zookeeper.process"]
    assert cause.description == "ZooKeeper has no quorum: z1 and z2 are not serving"
    assert (cause.grouped_by, cause.group) == ("set", "zookeeper.quorum")
    assert {one.finding.check for one in cause.symptoms} == {"zookeeper.process", "zookeeper.quorum", "nsdb.zookeeper.session"}


def test_a_disk_that_keeps_a_running_voter_from_serving_counts() -> None:
    disk = finding("zookeeper.disk", "fail", kind="filesystem", host="z2", name="/var")
    mode = finding("zookeeper.mode", "fail", kind="server", host="z2")
    findings = quorum()
    findings[1] = replace(findings[1], status="pass")
    assert roots([*findings, disk, mode]) == [["zookeeper.disk@z2", "zookeeper.process@z1"]]


def test_a_thinner_quorum_explains_no_lost_session() -> None:
    session = finding("nsdb.zookeeper.session", "fail", host="a")
    assert sorted(roots([*quorum("warn"), session])) == [["nsdb.zookeeper.session@a"], ["zookeeper.process@z1"]]


def test_a_host_that_is_no_voter_does_not_take_the_quorum_down() -> None:
    disk = finding("underlay.resource.disk", "fail", kind="filesystem", host="a", name="/", used_for=["log"])
    assert ["underlay.resource.disk@a"] in roots([*quorum(), disk])


# --- an unresponsive host


def unresponsive(host: str = "b") -> Finding:
    return finding("meta.host.answered", "fail", "b gave no evidence", host=host)


def test_a_host_that_only_we_cannot_reach_is_no_cause() -> None:
    naming = find([unresponsive(), alive("pass", "b")], EDGES)
    assert naming.causes == ()
    assert [one.check for one in naming.unconfirmed] == ["meta.host.answered"]


def test_one_observer_and_nsdb_make_it_down() -> None:
    [cause] = name([unresponsive(), ping("a", "b"), alive(host="b")], EDGES)
    assert placed(cause.findings) == ["meta.host.answered@b"]


def test_one_observer_is_not_enough() -> None:
    [cause] = name([unresponsive(), ping("a", "b")], EDGES)
    assert placed(cause.findings) == ["underlay.ping.peer@a"]
    assert (cause.certainty, placed([one.finding for one in cause.suspects])) == ("possible", ["meta.host.answered@b"])


def test_two_observers_and_nsdb_make_it_down() -> None:
    findings = [unresponsive(), ping("a", "b"), ping("c", "b"), alive(host="b")]
    [cause] = name(findings, EDGES)
    assert cause.description == "b is down: it does not respond, and a and c cannot reach it"
    assert cause.certainty == "direct evidence"
    [unproven] = name([replace(one, status="unknown") if one.check == "overlay.host.alive" else one for one in findings], EDGES)
    assert unproven.certainty == "inferred"


def test_a_host_that_somebody_reaches_is_not_down() -> None:
    assert ["meta.host.answered@b"] not in roots([unresponsive(), ping("a", "b"), ping("c", "b"), ping("d", "b", "pass")])
    assert ["meta.host.answered@b"] not in roots([unresponsive(), ping("a", "b"), ping("c", "b"), alive("pass", "b")])


def test_servers_are_missed_by_their_clients() -> None:
    process, *others = quorum("warn")
    findings = [unresponsive("z1"), connect("a", "z1"), connect("c", "z1"), replace(process, status="unknown"), *others]
    assert roots(findings) == [["meta.host.answered@z1"]]


# --- configuration, history, doubt


def test_configuration_beats_what_it_makes_fail_below_it() -> None:
    zone = finding("overlay.zone.address", "fail", kind="address", host="a", name="10.0.0.9", key="zone")
    address = finding("underlay.addr.tunnel_ip", "fail", kind="address", host="a", name="10.0.0.9", key="zone")
    assert roots([address, zone]) == [["overlay.zone.address@a"]]


def test_history_is_no_root_and_explains_nothing() -> None:
    old = finding("agent.process.midolman", "fail", host="a", historic=True)
    naming = find([old, alive()], EDGES)
    assert [cause.findings[0].check for cause in naming.causes] == ["overlay.host.alive"]
    assert naming.unconfirmed == (old,)


def test_history_may_be_a_symptom() -> None:
    errors = finding("agent.log.errors", "warn", host="a", historic=True, signature="cassandra_unreachable")
    [cause] = name([finding("nsdb.cassandra.connect", "fail", kind="connection", host="a", peer="c", name="c:9042"), errors], EDGES)
    assert [one.finding for one in cause.symptoms] == [errors]


def session(status: str = "fail", host: str = "a") -> Finding:
    return finding("nsdb.zookeeper.session", status, host=host)


def no_quorum() -> Finding:
    return finding("zookeeper.quorum", "fail", kind="ensemble")


def test_what_could_explain_a_root_and_was_not_checked_makes_it_only_possible() -> None:
    [sure] = name([alive(), agent("pass")], EDGES)
    [doubted] = name([alive(), agent("unknown")], EDGES)
    [elsewhere] = name([alive(), agent("unknown", "b")], EDGES)
    assert (sure.certainty, doubted.certainty, elsewhere.certainty) == ("direct evidence", "possible", "direct evidence")
    assert (sure.suspects, placed([one.finding for one in doubted.suspects])) == ((), ["agent.process.midolman@a"])


def test_what_is_possible_comes_behind_what_is_certain() -> None:
    tap = finding("vm.tap.name", "fail", kind="port", host="z", name="tap1", key="p")
    certain, doubted = name([alive(), session(), agent("unknown"), tap], EDGES)
    assert placed(certain.findings) == ["vm.tap.name@z"]
    assert (certain.certainty, doubted.certainty) == ("direct evidence", "possible")


def test_what_one_unchecked_subject_would_explain_is_one_cause() -> None:
    link = finding("underlay.link.oper_up", "unknown", kind="link", host="b")
    [cause] = name([ping("a", "b"), connect("b", "zk1", status="fail"), link], EDGES)
    assert (cause.grouped_by, len(cause.findings), cause.certainty) == ("suspect", 2, "possible")
    assert cause.description.endswith("(and 1 more)")


def test_what_passed_clears_what_was_not_checked() -> None:
    dead = finding("underlay.link.oper_up", "unknown", kind="link", host="a")
    [doubted] = name([ping("a", "b"), dead], EDGES)
    [cleared] = name([ping("a", "b"), ping("a", "c", "pass"), dead], EDGES)
    assert (doubted.certainty, cleared.certainty) == ("possible", "direct evidence")
    stopped = finding("zookeeper.process", "unknown", kind="server", host="zk1")
    refused = [connect(client, "zk1", "refused", "fail") for client in ("a", "b")]
    [doubted] = name([*refused, stopped], EDGES)
    [cleared] = name([*refused, stopped, finding("zookeeper.ruok", "pass", kind="server", host="zk1")], EDGES)
    assert (doubted.certainty, cleared.certainty) == ("possible", "inferred")


def test_a_failure_whose_connection_could_not_be_read_is_a_suspect_too() -> None:
    [_lost, stopped] = name([no_quorum(), agent(session_lost=None), agent("pass", "b"), agent("pass", "c")], EDGES)
    assert (stopped.certainty, [one.finding.check for one in stopped.suspects]) == ("possible", ["zookeeper.quorum"])
    [_lost, stopped] = name([no_quorum(), agent(session_lost=False), agent("pass", "b"), agent("pass", "c")], EDGES)
    assert (stopped.certainty, stopped.suspects) == ("direct evidence", ())


def test_nothing_is_invented() -> None:
    assert name([], EDGES) == []
    assert name([agent("unknown"), alive("skipped"), ping("a", "b", "error")], EDGES) == []


# --- grouping


class Grouping(NamedTuple):
    """How the findings of one cause were grouped."""

    rule: str
    in_common: str
    finding_count: int


def groupings(findings: list[Finding], labels: dict[str, dict[str, str]] | None = None) -> list[Grouping]:
    """Find the causes of these findings, and return the grouping of each."""
    return [Grouping(cause.grouped_by, cause.group, len(cause.findings)) for cause in name(findings, EDGES, labels)]


def test_clients_that_miss_one_server_are_one_cause() -> None:
    clients = [connect(host, server, "timeout" if server == "z1" else "open") for host in "abc" for server in ("z1", "z2", "z3")]
    assert groupings(clients) == [Grouping("server", "z1", finding_count=3)]
    [cause] = name(clients, EDGES)
    assert cause.description.startswith("z1 is unreachable from a, b and c; ")
    assert cause.certainty == "inferred"


def test_a_server_that_one_rack_misses_is_a_path() -> None:
    labels = {"a": {"rack": "r1"}, "b": {"rack": "r1"}, "c": {"rack": "r2"}, "d": {"rack": "r2"}}
    clients = [
        connect(host, server, "timeout" if server == "z1" and host in "ab" else "open") for host in "abcd" for server in ("z1", "z2")
    ]
    assert groupings(clients, labels) == [Grouping("path", "between r1 and z1", finding_count=2)]


def test_a_client_that_reaches_nothing_is_its_own_cause() -> None:
    clients = [connect(host, server, "timeout" if host == "a" else "open") for host in "abc" for server in ("z1", "z2", "z3")]
    assert groupings(clients) == [Grouping("host", "a", finding_count=3)]


def test_a_rack_whose_clients_reach_nothing_is_one_cause() -> None:
    labels = {"a": {"rack": "r1"}, "b": {"rack": "r1"}, "c": {"rack": "r2"}, "d": {"rack": "r2"}}
    clients = [connect(host, server, "timeout" if host in "ab" else "open") for host in "abcd" for server in ("z1", "z2")]
    assert groupings(clients, labels) == [Grouping("partition", "between r1 and the rest", finding_count=4)]


def test_clients_that_all_reach_nothing_are_one_cause() -> None:
    clients = [connect(host, server) for host in "abcd" for server in ("z1", "z2")]
    assert [grouping.rule for grouping in groupings(clients)] == ["fleet"]


def test_a_host_that_loses_all_its_pings_is_isolated() -> None:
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


def test_a_low_path_mtu_is_one_sentence_with_one_fix() -> None:
    values = {"path_mtu": 1400, "full_size_bytes": 1500}
    [cause] = name([replace(ping(*ends, "fail"), check="underlay.mtu.path", values=values) for ends in ("ab", "ba")], EDGES)
    assert cause.description == "traffic between a and b is limited to 1400 bytes; tunnels need 1500 (1 host pair)"
    assert cause.remedy.startswith("Raise the MTU on the switches and routers between a and b")


def test_the_path_between_two_racks() -> None:
    labels = {host: {"rack": "r1" if host in "abc" else "r2", "kernel": "5.4"} for host in "abcdef"}
    cut = [ping(host, peer, "fail" if labels[host] != labels[peer] else "pass") for host in "abcdef" for peer in "abcdef" if host != peer]
    assert groupings(cut, labels) == [Grouping("partition", "between r1 and r2", finding_count=18)]


@pytest.mark.parametrize("step", [1, 3])
def test_a_rack_that_is_cut_off_is_one_cause_though_few_pairs_are_probed(step: int) -> None:
    hosts = names("compute", 12)
    labels = {host: {"rack": f"r{index % 3}"} for index, host in enumerate([*hosts, "z0", "z1", "z2"])}

    def between(host: str, peer: str) -> bool:
        return (labels[host]["rack"] == "r0") != (labels[peer]["rack"] == "r0")

    pairs = [(host, hosts[(index + far) % 12]) for index, host in enumerate(hosts) for far in range(1, 12, step)]
    pings = [ping(host, peer, "fail" if between(host, peer) else "pass") for host, peer in pairs]
    clients = [connect(host, server, "timeout" if between(host, server) else "open") for host in hosts for server in ("z0", "z1", "z2")]
    servers = [finding("zookeeper.mode", "fail" if server == "z0" else "pass", kind="server", host=server) for server in ("z0", "z1", "z2")]
    ports = [finding("zookeeper.peer_ports", "fail" if one.subject.host == "z0" else "warn", host=one.subject.host) for one in servers]
    sessions = [session("fail" if labels[host]["rack"] == "r0" else "pass", host) for host in hosts]
    [cause] = name([*pings, *clients, *servers, *ports, *sessions], EDGES, labels)
    assert (cause.grouped_by, cause.group) == ("partition", "between r0 and the rest")
    assert {one.check for one in cause.findings} == {"underlay.ping.peer"}


def test_exactly_the_hosts_of_a_rack() -> None:
    labels = {host: {"rack": "r1" if host in "abc" else "r2"} for host in "abcdef"}
    assert groupings([agent("fail" if host in "abc" else "pass", host) for host in "abcdef"], labels) == [
        Grouping("group", "r1", finding_count=3)
    ]
    assert len(groupings([agent("fail" if host in "ab" else "pass", host) for host in "abcdef"], labels)) == 2
    assert len(groupings([agent("fail" if host in "abcd" else "pass", host) for host in "abcdefghi"], labels)) == 2


def test_a_new_kernel_is_a_group_too() -> None:
    labels = {host: {"rack": "r1" if host in "ace" else "r2", "kernel": "6.8" if host in "abf" else "5.4"} for host in "abcdef"}
    modules = [finding("underlay.kernel.ovs_matches", "fail" if host in "abf" else "pass", host=host) for host in "abcdef"]
    assert groupings(modules, labels) == [Grouping("group", "6.8", finding_count=3)]


def test_the_same_configured_value() -> None:
    def mtu(host: str, value: int) -> Finding:
        return finding("underlay.mtu.consistent", "pass" if value == 1500 else "fail", kind="link", host=host, name="eth1", mtu=value)

    assert sorted(groupings([mtu("a", 1400), mtu("b", 1400), mtu("c", 1300), mtu("d", 1500), mtu("e", 1500)])) == [
        ("", "", 1),
        ("value", "mtu 1400", 2),
    ]


def test_half_of_the_fleet_alike_is_suspect() -> None:
    findings = [finding("underlay.time.synced", "fail" if host in "abc" else "pass", host=host) for host in "abcdef"]
    [cause] = name(findings, EDGES)
    assert (cause.grouped_by, cause.group, cause.certainty) == ("fleet", "3 of 6 hosts", "inferred")
    assert "suspect something they share, or the check itself" in cause.description
    assert len(name([*findings, *(agent("pass", host) for host in "ghi")], EDGES)) == 3


def test_the_same_failure_several_times_on_one_host() -> None:
    taps = [finding("vm.tap.name", "fail", f"tap{n} is missing", kind="port", host="a", name=f"tap{n}", key=f"p{n}") for n in range(5)]
    [cause] = name(taps, EDGES)
    assert (cause.grouped_by, cause.description) == ("host", "a: tap0 is missing (and 4 more)")


def test_fails_and_warnings_are_not_folded_together() -> None:
    disks = [finding("underlay.resource.disk", status, kind="filesystem", host="a", name=f"/{status}") for status in ("fail", "warn")]
    assert len(name(disks, EDGES)) == 2


# --- ranking and wording


def test_what_explains_more_comes_first_and_warnings_last() -> None:
    warned = finding("underlay.time.timezone", "warn", host="c")
    lone = finding("underlay.time.synced", "fail", host="b")
    causes = name([warned, lone, agent(), alive(), finding("nsdb.zookeeper.session", "fail", host="a")], EDGES)
    assert [cause.findings[0].check for cause in causes] == ["agent.process.midolman", "underlay.time.synced", "underlay.time.timezone"]


def test_of_equals_the_lower_layer_comes_first_and_both_are_shown() -> None:
    causes = name([finding("api.process", "fail", kind="server", host="x"), finding("underlay.time.synced", "fail", host="b")], EDGES)
    assert [cause.findings[0].check for cause in causes] == ["underlay.time.synced", "api.process"]


def test_a_title_has_the_host_once() -> None:
    def title(message: str) -> str:
        [cause] = name([finding("agent.process.midolman", "fail", message, host="compute1")], EDGES)
        return cause.description

    assert title("no agent runs on compute1.") == "no agent runs on compute1"
    assert title("no agent runs") == "compute1: no agent runs"
    assert title("as on compute10") == "compute1: as on compute10"


def test_remedies_are_listed_once_with_their_hosts() -> None:
    findings = quorum()
    findings[0] = replace(findings[0], remedy="Free space.")
    findings[1] = replace(findings[1], remedy="Start ZooKeeper.")
    [cause] = name(findings, EDGES)
    assert cause.remedy == "On z1: Free space. On z2: Start ZooKeeper."


# --- scale


def work(computes: int) -> tuple[int, int]:
    findings = with_statuses(
        healthy(computes=computes),
        fail=[
            "zookeeper.process@zk[12]",
            "zookeeper.quorum",
            "nsdb.zookeeper.session",
            "overlay.host.alive",
            "underlay.ping.peer@compute1*",
        ],
        warn=["underlay.link.errors", "overlay.tunnel.dropped"],
    )
    fleet = FindingIndex(findings, EDGES.traits)
    return Graph(sorted_failures(findings), EDGES, fleet, lambda _: True).operation_count, len(findings)


def test_work_grows_with_the_findings_and_not_with_their_pairs() -> None:
    small, few = work(100)
    large, many = work(400)
    assert large / small < 1.3 * many / few
    assert large < 10 * many


@pytest.mark.slow
def test_a_hundred_thousand_findings_take_seconds() -> None:
    findings = [replace(one, status="fail") if number % 10 == 0 else one for number, one in enumerate(healthy(1000, 20, taps=10))]
    assert len(findings) > 100_000
    began = time.process_time()
    causes: list[Cause] = name(findings, EDGES, {host: {"rack": f"r{index % 30}"} for index, host in enumerate(names("compute", 1000))})
    assert time.process_time() - began < 20  # about 2 s on an idle machine
    assert causes


@pytest.mark.slow
def test_everything_failing_at_once_is_no_worse() -> None:
    findings = [replace(one, status="fail") for one in healthy(200, 10, taps=5)]
    fleet = FindingIndex(findings, EDGES.traits)
    graph = Graph(sorted_failures(findings), EDGES, fleet, lambda _: True)
    assert graph.operation_count < 30 * len(findings)
    assert sum(map(len, graph.groups_explained_by)) < 30 * len(findings)
