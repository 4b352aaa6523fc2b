# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the causes found in edited evidence: titles, symptoms and cases that testbed/faults does not cover."""

from __future__ import annotations

import re
from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import checks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import collection_edges
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes import find
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause, Finding
from simulator import healthy, output_edits

from tests.support.checks.collected_hosts import CollectedHost, fleet_views

ROOT = Path(__file__).resolve().parents[4]

Hosts = dict[str, dict[tuple[str, int], Any]]
EDGES = collection_edges()


def recorded(name: str) -> str:
    """Return an error response recorded from a real MidoNet 5.6.0 API."""
    return (ROOT / "tests/recorded/midonet-5.6.0/errors" / f"{name}.txt").read_bytes().decode()


def tunnel(host: str) -> str:
    return healthy.host(host)["address"].replace("10.0.", "172.16.")


class Broken:
    """A fleet's evidence, with methods that inject faults."""

    def __init__(self) -> None:
        self.evidence: Hosts = healthy.fleet()
        self.unresponsive: set[str] = set()
        self.without_clock: set[str] = set()

    def edit(self, host: str, command_id: str, old: str, new: str) -> None:
        """Replace a pattern in a command's output in every round; it must match at least once."""
        keys = [key for key in self.evidence[host] if key[0] == command_id]
        assert any(re.search(old, self.evidence[host][key].stdout) for key in keys), f"{old} is not in {command_id} of {host}"
        for key in keys:
            output = self.evidence[host][key]
            self.evidence[host][key] = replace(output, stdout=re.sub(old, new, output.stdout))

    def lose_pings(self, host: str, peer: str) -> None:
        self._lose("underlay.ping", 20, host, peer)
        self._lose("underlay.ping_full_size", 2, host, peer)

    def _lose(self, command_id: str, sent: int, host: str, peer: str) -> None:
        address = re.escape(tunnel(peer))
        answered = rf"(--- {address} ping.*\n.*), {sent} received, 0% packet loss.*\nrtt.*\nrc=0"
        self.edit(host, command_id, answered, r"\1, 0 received, 100% packet loss, time 2002ms\nrc=1")

    def set_link(self, host: str, link: str, flags: str) -> None:
        self.edit(host, "underlay.ip_link", rf"{link}: <\S+>(.*)state UP", rf"{link}: <{flags}>\1state DOWN")

    def connects(self, host: str, server: str, result: str) -> None:
        service = "cassandra" if server.startswith("k") else "zookeeper"
        self.edit(host, f"nsdb.{service}_connect", rf"(connect {re.escape(healthy.host(server)['address'])} \d+) open", rf"\1 {result}")

    def end_session(self, gateway: str) -> None:
        """End the gateway's BGP session as if its hold timer had expired."""
        self.edit(gateway, "bgp.summary", "01:55:33        2", "00:00:12 Active")
        self.edit(gateway, "bgp.sessions", "reset never", "reset 00:00:12,  Notification sent (Hold Timer Expired)")

    def stop_zookeeper(self, server: str) -> None:
        self.edit(server, "agent.processes", "(?s).+", "")
        for word in ("ruok", "srvr", "mntr", "isro"):
            self.edit(server, f"zookeeper.{word}", "(?s).+", "")
        for client in (*healthy.AGENTS, "a1"):
            self.connects(client, server, "refused")

    def lose_sessions(self) -> None:
        for host in (*healthy.AGENTS, "a1"):
            self.edit(host, "nsdb.sessions", "(?s).+", "")

    def switch_off(self, host: str) -> None:
        self.unresponsive.add(host)
        self.evidence[host] = {}
        for other in healthy.AGENTS:
            if other != host and host in healthy.AGENTS:
                self.lose_pings(other, host)
        if host in healthy.AGENTS:
            snapshot = self.evidence["a1"]["topology.nsdb", 1]
            host_id = healthy.evidence(host)["agent.host_id", 1].stdout.partition("host_uuid=")[2].strip()
            not_alive = output_edits.with_nodes(snapshot.stdout, [{"kind": "HostAlive", "id": host_id, "remove": True}])
            self.evidence["a1"]["topology.nsdb", 1] = replace(snapshot, stdout=not_alive)

    def findings(self) -> list[Finding]:
        hosts = [self._facts(host) for host in self.evidence]
        shipped, thresholds = _shipped()
        return list(checks.evaluate(shipped, hosts, fleet_views(hosts), thresholds))

    def _facts(self, host: str) -> dict[str, Any]:
        about = healthy.host(host)
        if host in self.unresponsive:
            about |= {"state": "not_reached", "reason": "ssh: connection timed out", "clock": None}
        if host in self.without_clock:
            about |= {"clock": None}
        return CollectedHost(self.evidence[host], about)


@cache
def _shipped() -> tuple[list[Any], dict[str, Any]]:
    return (
        checks.load_checks(sorted(ROOT.glob("roles/*/checks.yml"))),
        checks.load_thresholds(sorted(ROOT.glob("roles/*/defaults/main.yml"))),
    )


LABELS = {host: {"role": healthy.host(host)["groups"][0]} for host in healthy.NAMES}


def causes(broken: Broken) -> list[Cause]:
    return list(find(broken.findings(), EDGES, LABELS).causes)


def cards(found: list[Cause], status: str = "fail") -> list[list[str]]:
    return sorted(
        sorted(f"{one.check}@{one.subject.host}" for one in cause.findings)
        for cause in found
        if any(one.status == status for one in cause.findings)
    )


@pytest.fixture
def broken() -> Broken:
    return Broken()


def test_a_switched_off_tunnel_link(broken: Broken) -> None:
    broken.set_link("c1", "eth1", "BROADCAST,MULTICAST")
    broken.edit("c1", "underlay.ip_route", r"172\.16\.0\.0.*\n", "")
    for other in healthy.AGENTS:
        if other != "c1":
            broken.lose_pings("c1", other)
            broken.lose_pings(other, "c1")
            broken.edit(
                other,
                "underlay.ip_neigh",
                rf"{re.escape(tunnel('c1'))} dev eth1 lladdr \S+ STALE",
                f"{tunnel('c1')} dev eth1  FAILED",
            )
    found = causes(broken)
    assert cards(found) == [["underlay.link.admin_up@c1"]]
    assert cards(found, "warn") == []


def test_a_pulled_cable(broken: Broken) -> None:
    broken.set_link("c1", "eth1", "NO-CARRIER,BROADCAST,MULTICAST,UP")
    broken.edit("c1", "underlay.ip_route", r"(172\.16\.0\.0.*)\n", r"\1 linkdown\n")
    for other in healthy.AGENTS:
        if other != "c1":
            broken.lose_pings("c1", other)
            broken.lose_pings(other, "c1")
    [cause] = causes(broken)
    assert cards([cause]) == [["underlay.link.carrier@c1"]]
    assert {one.finding.check for one in cause.symptoms} >= {"underlay.link.oper_up", "underlay.route.peers"}


def lose_quorum(broken: Broken) -> None:
    broken.stop_zookeeper("z1")
    broken.stop_zookeeper("z3")
    broken.edit("z3", "underlay.filesystems", r"\d+ +\d\d%(?= /var/lib)", "0     100%")
    for word, text in (
        ("srvr", "This ZooKeeper instance is not currently serving requests\n"),
        ("mntr", "This ZooKeeper instance is not currently serving requests\n"),
    ):
        broken.edit("z2", f"zookeeper.{word}", "(?s).+", text)
    broken.lose_sessions()
    for host in ("g1", "g2"):
        broken.edit(host, "bgp.namespaces", r"\d+ /usr/lib/quagga.*\n", "")
        broken.end_session(host)
    broken.edit("a1", "api.http", "401 Unauthorized", "503 Service Unavailable")


def test_a_lost_quorum(broken: Broken) -> None:
    lose_quorum(broken)
    found = causes(broken)
    assert cards(found) == [["zookeeper.disk@z3", "zookeeper.process@z1"]]
    assert found[0].description == "ZooKeeper has no quorum: z1 and z3 are not serving"
    checks_below = {one.finding.check for one in found[0].symptoms}
    assert checks_below >= {"zookeeper.quorum", "zookeeper.mode", "nsdb.zookeeper.session", "bgp.session", "bgp.process", "api.http"}
    assert cards(found, "warn") == []


def api_says(broken: Broken, text: str) -> None:
    broken.evidence["a1"]["topology.rest", 1] = replace(broken.evidence["a1"]["topology.rest", 1], stdout=text.replace("\r", ""))


def test_an_api_that_responds_and_cannot_read_zookeeper(broken: Broken) -> None:
    lose_quorum(broken)
    broken.edit("a1", "api.http", "503 Service Unavailable", "401 Unauthorized")
    api_says(broken, f"### login\nHTTP/1.1 200 OK\n### /hosts\n{recorded('zk-frozen-hosts')}")
    assert cards(causes(broken)) == [["zookeeper.disk@z3", "zookeeper.process@z1"]]


@pytest.mark.parametrize(
    ("said", "certainty"),
    [("ks-login-wrong", "direct evidence"), ("ks-dead-login", "direct evidence"), ("ks-hosts-bogus-token", "possible")],
)
def test_only_a_refused_token_may_be_the_fault_of_a_clock(broken: Broken, said: str, certainty: str) -> None:
    broken.without_clock.add("a1")
    api_says(broken, f"### login\n{recorded(said)}")
    [cause] = causes(broken)
    assert (cards([cause]), cause.certainty) == ([["api.auth@a1"]], certainty)


def test_a_server_that_its_clients_miss_without_a_reason_on_it(broken: Broken) -> None:
    for client in (*healthy.AGENTS, "a1"):
        broken.connects(client, "z2", "timeout")
    [cause] = causes(broken)
    assert (cause.grouped_by, cause.group, len(cause.findings)) == ("server", "z2", 6)


def test_a_host_that_is_down(broken: Broken) -> None:
    broken.switch_off("c2")
    [cause] = causes(broken)
    assert cards([cause]) == [["meta.host.answered@c2"]]
    assert cause.description == "c2 is down: it does not respond, and c1, c3, g1 and g2 cannot reach it"


def test_a_host_that_only_the_controller_misses(broken: Broken) -> None:
    broken.unresponsive.add("c2")
    broken.evidence["c2"] = {}
    assert cards(causes(broken)) == []
