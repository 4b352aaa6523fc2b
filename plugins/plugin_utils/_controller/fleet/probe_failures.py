# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell a failure of our own probe from an outage of the server.

A running server that does not answer on its own host is probed again from a client in round 2. It then counts as:

- serving, if it has served a client during this run. An open socket does not show that;
- not serving, if its peers or clients have lost it too, or the client's probe has failed although it works on another server;
- unknown, if indirect evidence says that it works, or the probe has also failed on a peer that seems to work;
- otherwise not serving.

The facts of its host are corrected accordingly, before any check reads them.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from itertools import cycle
from typing import Any, Literal, cast

from msgspec import Struct

from ....module_utils._host.bgp.model import Router
from ....module_utils._host.bgp.routers import forget_daemon
from ....module_utils._host.facts import HostFacts
from ....module_utils._host.services.daemons import NO_RESPONSE_CLAUSES
from ..network import ip
from ..texts import t
from ..topology.model import Topology
from .bgp.daemons import works_in_nsdb
from .hosts import Host
from .index import Fleet, index_hosts
from .server_ports import api_port, cassandra_port, zookeeper_port
from .underlay.routing import egress
from .zookeeper.config import count_voters, is_observer

_BGP_PORT = 179
_URL_HOST = re.compile(r"//(?:[^/@]*@)?\[?([^/\]]*?)\]?(?::[0-9]+)?(?:/|$)")


class _Service(Struct, frozen=True):
    """A service with a probe. Its functions return evidence as a clause, or an empty string if there is none."""

    name: Literal["zookeeper", "cassandra", "api"]
    state_field: str  # the fact that says whether it serves
    probed_fields: tuple[str, ...]  # other facts that a failed probe has made up
    port: Callable[[Host], int]
    indication: Callable[[Fleet, Host], str]
    proof: Callable[[Fleet, Host], str] = lambda _fleet, _host: ""
    is_missed: Callable[[Fleet, Host], bool] = lambda _fleet, _host: False  # its peers or clients have lost it too

    def facts(self, host: Host) -> dict[str, Any]:
        return cast(dict[str, Any], host.facts[self.name] or {})

    def has_responded(self, host: Host) -> bool:
        return bool(self.facts(host).get(self.state_field)) and not self.failure(host)

    def failure(self, host: Host) -> str:
        return self.facts(host).get("probe_failure") or ""


def correct(hosts: list[Host], topology: Callable[[], Topology]) -> list[Host]:
    """Return the hosts, with copies of those whose facts rest on a failed probe. The topology is only loaded if there are any."""
    if not any(map(_has_failed_probe, hosts)):
        return hosts
    fleet = index_hosts(hosts, topology())
    corrected = {host.name: _correct_bgp(fleet, host) for host in hosts}
    for service in _SERVICES:
        for host, serves, evidence in _assess(fleet, service):
            reason = t("probe.failed", service=t(f"probe.{service.name}"), why=service.failure(host), evidence=evidence)
            changes = {**dict.fromkeys(service.probed_fields), service.state_field: serves}
            corrected[host.name] = _with_facts(corrected[host.name], service.name, changes, reason)
    return list(corrected.values())


def plan_remote_probes(fleet: Fleet) -> dict[str, list[str]]:
    """Return the targets, as service@address:port, by the agent that probes them in round 2."""
    failed = [(service, host) for service in _SERVICES for host in fleet.in_group(service.name) if service.failure(host)]
    servers = {host.name for _service, host in failed}
    clients = [host for host in fleet.agents if host.nsdb["sessions"] and host.name not in servers]
    targets: dict[str, list[str]] = {}
    for (service, host), client in zip(failed, cycle(clients)):
        endpoint = _endpoint(fleet, service, host, client)
        if endpoint:
            targets.setdefault(client.name, []).append(f"{service.name}@{endpoint}")
    return targets


def keep_remote_probes(host: Host, earlier: Host) -> Host:
    """Add the results of a host's earlier remote probes to its newer facts. A confirmation does not repeat them."""
    if not earlier.nsdb["remote_probes"] or host.nsdb["remote_probes"]:
        return host
    return Host({**host.facts, "nsdb": {**host.nsdb, "remote_probes": earlier.nsdb["remote_probes"]}}, host.is_collected_again)


def _endpoint(fleet: Fleet, service: _Service, host: Host, client: Host) -> str:
    """Return address:port as the client is configured, or else the server's address on the network of NSDB."""
    configured = [] if service.name == "api" else client.servers(service.name)
    for endpoint in configured:
        if fleet.whose(ip.host_of(endpoint)) == host.name:
            return endpoint
    for session in client.nsdb["sessions"] or ():
        if address := egress(host, ip.host_of(session["server"])).source:
            return f"{address}:{service.port(host)}"
    return ""


def _has_failed_probe(host: Host) -> bool:
    return any(service.failure(host) for service in _SERVICES) or bool(_daemons_without_router(host))


def _assess(fleet: Fleet, service: _Service) -> Iterator[tuple[Host, bool | None, str]]:
    """Yield each server whose failed probe does not show an outage, with True if it serves or None if unknown, and the evidence."""
    servers = fleet.in_group(service.name)
    remote_results = _remote_results(fleet, service)
    probe_works = any(map(service.has_responded, servers)) or any(remote_results.values())
    without_evidence = []
    working_peer = ""
    for host in filter(service.failure, servers):
        proof = t("probe.client") if remote_results.get(host.name) else service.proof(fleet, host)
        fails_for_client = probe_works and remote_results.get(host.name) is False
        is_refused = service.failure(host) == NO_RESPONSE_CLAUSES["refused"]
        if proof:
            yield host, True, proof
        elif fails_for_client or is_refused or service.is_missed(fleet, host):
            continue
        elif indication := service.indication(fleet, host):
            yield host, None, indication
        else:
            without_evidence.append(host)
            continue
        working_peer = host.name
    if working_peer:
        yield from ((host, None, t("probe.also_on", host=working_peer)) for host in without_evidence)


def _remote_results(fleet: Fleet, service: _Service) -> dict[str | None, bool]:
    results = {}
    for client in fleet.agents:
        for probe in client.nsdb["remote_probes"] or ():
            name, _at, endpoint = probe["target"].partition("@")
            if name == service.name:
                results[fleet.whose(ip.host_of(endpoint))] = probe["served"]
    return results


def _with_facts(host: Host, subsystem: str, changes: dict[str, Any], reason: str) -> Host:
    facts: dict[str, Any] = dict(host.facts)
    facts[subsystem] = {**facts[subsystem], **changes}
    facts["about"] = {**host.about, subsystem: {**host.about[subsystem], "state": "partial", "reason": reason}}
    return Host(cast(HostFacts, facts), host.is_collected_again)


# --- ZooKeeper


def _zookeeper_proof(fleet: Fleet, host: Host) -> str:
    if host.zookeeper["later_mode"] in ("leader", "follower", "observer") or host.zookeeper["current_latency_ms"] is not None:
        return t("probe.later")
    origin = fleet.topology.origin
    if origin.reading is None or not fleet.topology.hosts.was_read:
        return ""
    source = fleet.whose(ip.host_of(origin.reading.server or ""), says=origin.host)
    return t("probe.topology") if source == host.name else ""


def _zookeeper_indication(fleet: Fleet, host: Host) -> str:
    return _live_session(fleet, host) or _place_in_quorum(fleet, host)


def _live_session(fleet: Fleet, host: Host) -> str:
    """Find a live agent that is connected to no other server. That is no proof, because a session outlives the last reply."""
    for agent in fleet.agents:
        registered = fleet.topology.hosts.get(agent.host_id or "")
        used_servers = {fleet.whose(ip.host_of(session["server"]), says=agent.name) for session in agent.nsdb["sessions"] or ()}
        if registered and registered.alive and used_servers == {host.name}:
            return t("probe.session", host=agent.name)
    return ""


def _place_in_quorum(fleet: Fleet, host: Host) -> str:
    """Accept a place in the quorum only if no client has run round 2. A server whose client threads have died keeps its place."""
    if is_observer(fleet, host) or any(agent.nsdb["zookeeper"] for agent in fleet.agents):
        return ""
    if _leader_counts_unresponsive_followers(fleet):
        return t("probe.in_sync")
    servers = fleet.in_group("zookeeper")
    modes = [server.zookeeper["mode"] for server in servers]
    may_be_leader = "follower" in modes and "leader" not in modes and len(servers) >= count_voters(fleet, servers)
    return t("probe.followed") if may_be_leader else ""


def _is_missed_by_leader(fleet: Fleet, host: Host) -> bool:
    return not is_observer(fleet, host) and _leader_counts_unresponsive_followers(fleet) is False


def _leader_counts_unresponsive_followers(fleet: Fleet) -> bool | None:
    """Tell whether the leader has all voters in sync, except those that are known not to serve. Return None without its count."""
    servers = [server for server in fleet.in_group("zookeeper") if not is_observer(fleet, server)]
    down = sum(server.zookeeper["serving"] is False and not server.zookeeper["probe_failure"] for server in servers)
    for server in servers:
        if server.zookeeper["followers_synced"] is not None:
            return server.zookeeper["followers_synced"] >= count_voters(fleet, servers) - 1 - down
    return None


# --- Cassandra


def _is_missed_by_clients(fleet: Fleet, host: Host) -> bool:
    attempts = (attempt for agent in fleet.agents for attempt in agent.nsdb["cassandra"] or ())
    return {attempt["result"] for attempt in attempts if fleet.whose(attempt["address"]) == host.name} == {"timeout"}


def _cassandra_indication(fleet: Fleet, host: Host) -> str:
    if host.cassandra["native_transport"] is not None:
        return t("probe.nodetool") if host.cassandra["native_transport"] else ""
    members = (member for other in fleet.in_group("cassandra") if other is not host for member in other.cassandra["ring"] or ())
    views = {member["up"] for member in members if fleet.named(member["address"]) == host.name}
    return t("probe.ring") if views == {True} else ""


# --- the API


def _api_proof(fleet: Fleet, host: Host) -> str:
    """Accept the requests with a login, unless they may have gone through a load balancer to another server."""
    config = host.api["config"]
    url_host = _URL_HOST.search(config["client_api_url"] or "") if config else None
    is_own_url = url_host is not None and fleet.whose(url_host[1], says=host.name) == host.name
    return _api_indication(fleet, host) if is_own_url else ""


def _api_indication(_fleet: Fleet, host: Host) -> str:
    return t("probe.login") if host.api["reads_database"] else ""


_SERVICES = (
    _Service("zookeeper", "serving", ("ruok",), zookeeper_port, _zookeeper_indication, _zookeeper_proof, _is_missed_by_leader),
    _Service("cassandra", "native_answers", (), cassandra_port, _cassandra_indication, is_missed=_is_missed_by_clients),
    _Service("api", "answers", ("http_status", "http_json", "open", "trouble"), api_port, _api_indication, _api_proof),
)


# --- bgpd: without a reply its sessions are unknown anyway, but vtysh can also reach the host's own, unconfigured daemon


def _daemons_without_router(host: Host) -> list[Router]:
    bgp = host.facts["bgp"]
    return [daemon for daemon in bgp["routers"] if daemon["daemon_pids"] and daemon["has_router"] is False] if bgp else []


def _correct_bgp(fleet: Fleet, host: Host) -> Host:
    bgp = host.facts["bgp"]
    working = [daemon for daemon in _daemons_without_router(host) if _speaks_bgp(fleet, host, daemon)]
    if bgp is None or not working:
        return host
    daemons = [daemon.copy() for daemon in bgp["routers"]]
    for daemon in daemons:
        if daemon in working:
            forget_daemon(daemon)
    return _with_facts(host, "bgp", {"routers": daemons}, t("probe.bgpd"))


def _speaks_bgp(fleet: Fleet, host: Host, daemon: Router) -> bool:
    """Tell whether NSDB shows the daemon at work. Its routes can outlast it, so it must also listen, which it only does with a router."""
    return bool(works_in_nsdb(fleet, daemon) and host.is_listening(_BGP_PORT, daemon["namespace"]))
