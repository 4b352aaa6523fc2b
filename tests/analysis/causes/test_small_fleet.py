# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the causes, titles and symptoms that all checks together give for the edited output of the small fleet."""

from __future__ import annotations

import re
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import collection_edges
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes import find
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause
from simulator import healthy
from simulator.output_edits import NodeEdit

from tests.support import RECORDED
from tests.support.checks.check_cases import CaseEdit
from tests.support.checks.small_fleet import CHECKS, evaluate, hosts_with

pytestmark = pytest.mark.representative

LABELS = {host: {"role": healthy.host(host)["groups"][0]} for host in healthy.NAMES}
ZOOKEEPER_CLIENTS = (*healthy.AGENTS, "a1")
PEERS_OF_C1 = [host for host in healthy.AGENTS if host != "c1"]


def api_error(name: str) -> str:
    """Return an error response recorded from a real MidoNet 5.6.0 API."""
    return (RECORDED / "midonet-5.6.0/errors" / f"{name}.txt").read_bytes().decode().replace("\r", "")


def tunnel_address(host: str) -> str:
    return healthy.host(host)["address"].replace("10.0.", "172.16.")


class Fleet:
    """The evidence of the small fleet, with methods that inject faults."""

    def __init__(self) -> None:
        self.evidence = healthy.fleet()
        self.hosts = {name: healthy.host(name) for name in healthy.NAMES}

    def edit(self, host: str, command: str | list[str], **keys: Any) -> None:
        """Change a command's output, with the keys of OutputEdit."""
        CaseEdit(hosts=[host], command=command, **keys).apply(host, self.evidence[host])

    def lose_pings(self, sender: str, receiver: str) -> None:
        answered = rf"(--- {re.escape(tunnel_address(receiver))} ping.*\n.*), \d+ received, 0% packet loss.*\nrtt.*\nrc=0"
        for command in ("underlay.ping", "underlay.ping_full_size"):
            self.edit(sender, command, regex=[(answered, r"\1, 0 received, 100% packet loss, time 2002ms\nrc=1")])

    def take_tunnel_link_of_c1_down(self, flags: str) -> None:
        self.edit("c1", "underlay.ip_link", regex=[(r"eth1: <\S+>(.*)state UP", rf"eth1: <{flags}>\1state DOWN")])
        for peer in PEERS_OF_C1:
            self.lose_pings("c1", peer)
            self.lose_pings(peer, "c1")

    def fail_connections_to(self, server: str, result: str) -> None:
        address = healthy.host(server)["address"]
        for client in ZOOKEEPER_CLIENTS:
            self.edit(client, "nsdb.zookeeper_connect", replace=[(f"{address} 2181 open", f"{address} 2181 {result}")])

    def stop_zookeeper(self, server: str) -> None:
        self.edit(server, ["agent.processes", "zookeeper.ruok", "zookeeper.srvr", "zookeeper.mntr", "zookeeper.isro"], stdout="")
        self.fail_connections_to(server, "refused")

    def lose_quorum(self) -> None:
        """Stop z1, and z3 with a full disk. All clients lose their sessions, and the gateways stop their BGP daemons."""
        self.stop_zookeeper("z1")
        self.stop_zookeeper("z3")
        self.edit("z3", "underlay.filesystems", regex=[(r"\d+ +\d\d%(?= /var/lib)", "0     100%")])
        self.edit("z2", ["zookeeper.srvr", "zookeeper.mntr"], stdout="This ZooKeeper instance is not currently serving requests\n")
        for client in ZOOKEEPER_CLIENTS:
            self.edit(client, "nsdb.sessions", stdout="")
        for gateway in ("g1", "g2"):
            self.edit(gateway, "bgp.namespaces", regex=[(r"\d+ /usr/lib/quagga.*\n", "")])
            self.edit(gateway, "bgp.summary", replace=[("01:55:33        2", "00:00:12 Active")])
            self.edit(gateway, "bgp.sessions", replace=[("reset never", "reset 00:00:12,  Notification sent (Hold Timer Expired)")])

    def lose_ssh_to(self, host: str) -> None:
        self.evidence[host] = {}
        self.hosts[host] |= {"state": "not_reached", "reason": "ssh: connection timed out", "clock": None}

    def power_off(self, agent: str) -> None:
        host_id = self.evidence[agent]["agent.host_id", 1].stdout.partition("host_uuid=")[2].strip()
        self.edit("a1", "topology.nsdb", rounds=[1], nodes=[NodeEdit("HostAlive", id=host_id, remove=True)])
        self.lose_ssh_to(agent)
        for peer in set(healthy.AGENTS) - {agent}:
            self.lose_pings(peer, agent)

    def causes(self) -> list[Cause]:
        """Evaluate all checks, and return the causes, including those that only warn."""
        hosts = hosts_with({name: (self.evidence[name], self.hosts[name]) for name in healthy.NAMES})
        return list(find(evaluate(CHECKS, hosts), collection_edges(), LABELS).causes)


def roots_of(cause: Cause) -> list[str]:
    return sorted(f"{finding.check}@{finding.subject.host}" for finding in cause.findings)


def failing(causes: list[Cause]) -> list[Cause]:
    return [cause for cause in causes if any(finding.status == "fail" for finding in cause.findings)]


def symptoms_of(cause: Cause) -> set[str]:
    return {symptom.finding.check for symptom in cause.symptoms}


@pytest.fixture
def fleet() -> Fleet:
    return Fleet()


def test_a_disabled_tunnel_link_explains_the_lost_route_pings_and_neighbours(fleet: Fleet) -> None:
    fleet.take_tunnel_link_of_c1_down(flags="BROADCAST,MULTICAST")
    fleet.edit("c1", "underlay.ip_route", remove_lines=r"172\.16\.0\.0")
    for peer in PEERS_OF_C1:
        fleet.edit(peer, "underlay.ip_neigh", regex=[(rf"({tunnel_address('c1')} dev eth1) lladdr \S+ STALE", r"\1  FAILED")])
    [cause] = fleet.causes()
    assert roots_of(cause) == ["underlay.link.admin_up@c1"]
    assert {finding.status for finding in cause.findings} == {"fail"}


def test_a_pulled_cable_explains_the_state_of_the_link_and_its_routes(fleet: Fleet) -> None:
    fleet.take_tunnel_link_of_c1_down(flags="NO-CARRIER,BROADCAST,MULTICAST,UP")
    fleet.edit("c1", "underlay.ip_route", regex=[(r"(172\.16\.0\.0.*)\n", r"\1 linkdown\n")])
    [cause] = fleet.causes()
    assert failing([cause])
    assert roots_of(cause) == ["underlay.link.carrier@c1"]
    assert symptoms_of(cause) >= {"underlay.link.oper_up", "underlay.route.peers"}


def test_a_lost_quorum_is_one_cause_that_explains_sessions_bgp_and_the_api(fleet: Fleet) -> None:
    fleet.lose_quorum()
    fleet.edit("a1", "api.http", replace=[("401 Unauthorized", "503 Service Unavailable")])
    [cause] = fleet.causes()
    assert roots_of(cause) == ["zookeeper.disk@z3", "zookeeper.process@z1"]
    assert {finding.status for finding in cause.findings} == {"fail"}
    assert cause.description == "ZooKeeper has no quorum: z1 and z3 are not serving"
    assert symptoms_of(cause) >= {"zookeeper.quorum", "zookeeper.mode", "nsdb.zookeeper.session", "bgp.session", "bgp.process", "api.http"}


def test_a_lost_quorum_explains_an_api_that_responds_but_cannot_list_the_hosts(fleet: Fleet) -> None:
    fleet.lose_quorum()
    fleet.edit("a1", "topology.rest", rounds=[1], stdout=f"### login\nHTTP/1.1 200 OK\n### /hosts\n{api_error('zk-frozen-hosts')}")
    [cause] = failing(fleet.causes())
    assert roots_of(cause) == ["zookeeper.disk@z3", "zookeeper.process@z1"]


@pytest.mark.parametrize(
    ("response", "certainty"),
    [("ks-login-wrong", "direct evidence"), ("ks-dead-login", "direct evidence"), ("ks-hosts-bogus-token", "possible")],
    ids=["wrong password", "Keystone is down", "refused token"],
)
def test_an_unmeasured_clock_casts_doubt_only_on_a_refused_token(fleet: Fleet, response: str, certainty: str) -> None:
    """A wrong clock makes tokens look expired, but cannot explain the other failures to log in."""
    fleet.hosts["a1"]["clock"] = None
    fleet.edit("a1", "topology.rest", rounds=[1], stdout=f"### login\n{api_error(response)}")
    [cause] = fleet.causes()
    assert failing([cause])
    assert roots_of(cause) == ["api.auth@a1"]
    assert cause.certainty == certainty


def test_a_server_that_looks_healthy_but_that_no_client_reaches_is_one_cause(fleet: Fleet) -> None:
    fleet.fail_connections_to("z2", "timeout")
    [cause] = fleet.causes()
    assert (cause.grouped_by, cause.group) == ("server", "z2")
    assert len(cause.findings) == len(ZOOKEEPER_CLIENTS)


def test_a_host_that_neither_we_nor_its_peers_reach_is_down(fleet: Fleet) -> None:
    fleet.power_off("c2")
    [cause] = fleet.causes()
    assert failing([cause])
    assert roots_of(cause) == ["meta.host.answered@c2"]
    assert cause.description == "c2 is down: it does not respond, and c1, c3, g1 and g2 cannot reach it"


def test_a_host_that_only_the_controller_cannot_reach_is_no_cause(fleet: Fleet) -> None:
    fleet.lose_ssh_to("c2")
    assert failing(fleet.causes()) == []
