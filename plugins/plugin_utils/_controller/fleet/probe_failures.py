# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Distinguish a failure of our own probe from an outage of the server.

A running server that does not respond on its own host is probed again from a client in round 2. It then counts as:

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

from ....module_utils._host.bgp.model import VRF_PREFIX, Router
from ....module_utils._host.bgp.routers import clear_daemon_facts
from ....module_utils._host.facts import HostFacts
from ....module_utils._host.services.daemons import NO_RESPONSE_CLAUSES
from ..network import ip
from ..topology.model import Topology
from .bgp.daemons import works_in_nsdb
from .hosts import Host
from .index import Fleet, index_hosts
from .server_ports import api_port, cassandra_port, zookeeper_port
from .underlay.routing import egress
from .zookeeper.config import count_voters, is_observer

_BGP_PORT = 179
_URL_HOST = re.compile(r"//(?:[^/@]*@)?\[?([^/\]]*?)\]?(?::[0-9]+)?(?:/|$)")
_SERVICE_NAMES = {"zookeeper": "ZooKeeper", "cassandra": "Cassandra", "api": "the API"}


class _Service(Struct, frozen=True):
    """A service that we probe, and the ways to cross-check a failed probe.

    Attributes:
        state_field: The fact that records whether the server is serving.
        probed_fields: Other facts that are meaningless after a failed probe.
        port: Returns the server's client port.
        indication: Returns indirect evidence that the server works as a clause, or "" if there is none.
        proof: Returns direct evidence that it served a client in this run as a clause, or "" if there is none.
        is_lost_by_others: Returns whether its peers or clients have lost contact with it too.
    """

    name: Literal["zookeeper", "cassandra", "api"]
    state_field: str
    probed_fields: tuple[str, ...]
    port: Callable[[Host], int]
    indication: Callable[[Fleet, Host], str]
    proof: Callable[[Fleet, Host], str] = lambda _fleet, _host: ""
    is_lost_by_others: Callable[[Fleet, Host], bool] = lambda _fleet, _host: False

    def facts(self, host: Host) -> dict[str, Any]:
        """Return the host's facts about this service, or an empty dict if they are unknown."""
        return cast(dict[str, Any], host.facts[self.name] or {})

    def has_responded(self, host: Host) -> bool:
        """Return whether the probe on the server's own host succeeded and found it serving."""
        return bool(self.facts(host).get(self.state_field)) and not self.probe_failure(host)

    def probe_failure(self, host: Host) -> str:
        """Return why the probe on the server's own host failed, or "" if it did not fail."""
        return self.facts(host).get("probe_failure") or ""


def correct(hosts: list[Host], topology: Callable[[], Topology]) -> list[Host]:
    """Correct the facts of servers that look down only because our own probe failed.

    Args:
        topology: Loads the virtual topology. It is called only if a probe has failed.

    Returns:
        All hosts. A corrected host is a copy in which the service is marked as serving or unknown, with the reason.
    """
    if not any(map(_has_failed_probe, hosts)):
        return hosts
    fleet = index_hosts(hosts, topology())
    corrected = {host.name: _correct_bgp(fleet, host) for host in hosts}
    for service in _SERVICES:
        for host, serves, evidence in _find_false_outages(fleet, service):
            reason = f"could not query {_SERVICE_NAMES[service.name]}, because {service.probe_failure(host)}, although {evidence}"
            changes = {**dict.fromkeys(service.probed_fields), service.state_field: serves}
            corrected[host.name] = _with_facts(corrected[host.name], service.name, changes, reason)
    return list(corrected.values())


def plan_remote_probes(fleet: Fleet) -> dict[str, list[str]]:
    """Assign each server whose local probe failed to an agent, which probes it again in the second round.

    The agents are used in rotation. They must have a ZooKeeper session and no failed server probe of their own.

    Returns:
        The targets as "service@address:port", by the agent's inventory name.
    """
    failed = [(service, host) for service in _SERVICES for host in fleet.in_group(service.name) if service.probe_failure(host)]
    servers = {host.name for _service, host in failed}
    clients = [host for host in fleet.agents if host.nsdb["sessions"] and host.name not in servers]
    targets: dict[str, list[str]] = {}
    for (service, host), client in zip(failed, cycle(clients)):
        endpoint = _endpoint(fleet, service, host, client)
        if endpoint:
            targets.setdefault(client.name, []).append(f"{service.name}@{endpoint}")
    return targets


def keep_probes(host: Host, earlier: Host) -> Host:
    """Return the host with its first path probes, and with the remote probes from its earlier facts unless it has newer ones.

    A confirmation round does not repeat the remote probes. If it repeats the path probes, those are compared with the first.
    """
    facts = host.facts
    if earlier.nsdb["remote_probes"] and not host.nsdb["remote_probes"]:
        facts = {**facts, "nsdb": {**host.nsdb, "remote_probes": earlier.nsdb["remote_probes"]}}
    if earlier.facts["path_probes"] is not None:
        facts = {**facts, "path_probes": earlier.facts["path_probes"]}
        facts["about"] = {**facts["about"], "path_probes": earlier.facts["about"]["path_probes"]}
    return host if facts is host.facts else Host(facts, host.is_collected_again)


def _endpoint(fleet: Fleet, service: _Service, host: Host, client: Host) -> str:
    """Return the "address:port" at which `client` should probe the server on `host`, or "" if none is known.

    Prefer the endpoint in the client's configuration. Otherwise use the server's address on the NSDB network, which is its source address
    towards the client's ZooKeeper server.
    """
    configured = [] if service.name == "api" else client.configured_servers(service.name)
    for endpoint in configured:
        if fleet.resolve_host(ip.host_of(endpoint)) == host.name:
            return endpoint
    for session in client.nsdb["sessions"] or ():
        if address := egress(host, ip.host_of(session["server"])).source:
            return f"{address}:{service.port(host)}"
    return ""


def _has_failed_probe(host: Host) -> bool:
    """Return whether a local probe of ZooKeeper, Cassandra or the API failed, or vtysh may have reached the wrong bgpd."""
    return any(service.probe_failure(host) for service in _SERVICES) or bool(_daemons_without_router(host) or _daemons_in_doubt(host))


def _find_false_outages(fleet: Fleet, service: _Service) -> Iterator[tuple[Host, bool | None, str]]:
    """Find the servers of a service that may be working although their local probe failed.

    Proof that a server served a client outweighs everything else. Without proof, the outage is real if the connection was refused, if peers
    or clients have lost the server too, or if a client's probe also failed while the probe works on another server. A server with no
    evidence either way is unknown only if the probe also failed on a peer that seems to work.

    Yields:
        (host, True if it is serving or None if that is unknown, the evidence as a clause).
    """
    servers = fleet.in_group(service.name)
    remote_results = _remote_results(fleet, service)
    probe_works = any(map(service.has_responded, servers)) or any(remote_results.values())
    without_evidence = []
    working_peer = ""
    for host in filter(service.probe_failure, servers):
        proof = "it responds to the same request from another host" if remote_results.get(host.name) else service.proof(fleet, host)
        fails_for_client = probe_works and remote_results.get(host.name) is False
        is_refused = service.probe_failure(host) == NO_RESPONSE_CLAUSES["refused"]
        if proof:
            working_peer = host.name
            yield host, True, proof
        elif fails_for_client or is_refused or service.is_lost_by_others(fleet, host):
            continue  # a real outage
        elif indication := service.indication(fleet, host):
            working_peer = host.name
            yield host, None, indication
        else:
            without_evidence.append(host)
    if working_peer:
        yield from ((host, None, f"it may be serving, like {working_peer}, where the same happened") for host in without_evidence)


def _remote_results(fleet: Fleet, service: _Service) -> dict[str | None, bool]:
    """Return whether each server responded to an agent's probe in the second round, by the server's inventory name."""
    results = {}
    for client in fleet.agents:
        for probe in client.nsdb["remote_probes"] or ():
            name, _at, endpoint = probe["target"].partition("@")
            if name == service.name:
                results[fleet.resolve_host(ip.host_of(endpoint))] = probe["served"]
    return results


def _with_facts(host: Host, subsystem: str, changes: dict[str, Any], reason: str) -> Host:
    """Return a copy of the host with changes to one subsystem's facts, marking that subsystem as partial for this reason."""
    facts: dict[str, Any] = dict(host.facts)
    facts[subsystem] = {**facts[subsystem], **changes}
    facts["about"] = {**host.about, subsystem: {**host.about[subsystem], "state": "partial", "reason": reason, "gaps": []}}
    return Host(cast(HostFacts, facts), host.is_collected_again)


# --- ZooKeeper


def _zookeeper_proof(fleet: Fleet, host: Host) -> str:
    """Return a clause that proves the ZooKeeper server served a request in this run, or "" if there is no proof.

    Either it responded at the second sample, or the topology snapshot was read from it.
    """
    if host.zookeeper["later_mode"] in ("leader", "follower", "observer") or host.zookeeper["current_latency_ms"] is not None:
        return "it responded to a later request"
    origin = fleet.topology.origin
    if origin.reading is None or not fleet.topology.hosts.was_read:
        return ""
    source = fleet.resolve_host(ip.host_of(origin.reading.server or ""), seen_from=origin.host)
    return "the topology was read from it" if source == host.name else ""


def _zookeeper_indication(fleet: Fleet, host: Host) -> str:
    """Return a clause with indirect evidence that the ZooKeeper server works, or "" if there is none."""
    return _session_evidence(fleet, host) or _quorum_evidence(fleet, host)


def _session_evidence(fleet: Fleet, host: Host) -> str:
    """Return a clause naming a live agent that is connected only to this ZooKeeper server, or "" if there is none.

    This is not proof that the server works, because a session outlives the server's last reply.
    """
    for agent in fleet.agents:
        registered = fleet.topology.hosts.get(agent.host_id or "")
        used_servers = {fleet.resolve_host(ip.host_of(session["server"]), seen_from=agent.name) for session in agent.nsdb["sessions"] or ()}
        if registered and registered.alive and used_servers == {host.name}:
            return f"the live agent on {agent.name} is connected to it"
    return ""


def _quorum_evidence(fleet: Fleet, host: Host) -> str:
    """Describe the other ZooKeeper servers' evidence that this one is in the quorum, or return "" if there is none.

    Either the leader counts it as a synced follower, or the others follow a leader that did not respond to us. This is weak evidence,
    because a server whose client threads have died stays in the quorum. It is therefore used only if no agent tested its ZooKeeper
    connections in the second round.
    """
    if is_observer(fleet, host) or any(agent.nsdb["zookeeper"] for agent in fleet.agents):
        return ""
    if _leader_counts_unresponsive_followers(fleet):
        return "the leader has it in sync"
    servers = fleet.in_group("zookeeper")
    modes = [server.zookeeper["mode"] for server in servers]
    may_be_leader = "follower" in modes and "leader" not in modes and len(servers) >= count_voters(fleet, servers)
    return "it may be the leader that the others follow" if may_be_leader else ""


def _is_lost_by_leader(fleet: Fleet, host: Host) -> bool:
    """Return whether this ZooKeeper server is a voter and the leader reports fewer synced followers than expected."""
    return not is_observer(fleet, host) and _leader_counts_unresponsive_followers(fleet) is False


def _leader_counts_unresponsive_followers(fleet: Fleet) -> bool | None:
    """Return whether the ZooKeeper leader's count of synced followers includes the servers whose probe failed.

    It does if it covers all voters except those known to be down. The result is None if no leader reported a count.
    """
    servers = [server for server in fleet.in_group("zookeeper") if not is_observer(fleet, server)]
    down = sum(server.zookeeper["serving"] is False and not server.zookeeper["probe_failure"] for server in servers)
    for server in servers:
        if server.zookeeper["followers_synced"] is not None:
            expected_followers = count_voters(fleet, servers) - 1 - down  # the leader is a voter too
            return server.zookeeper["followers_synced"] >= expected_followers
    return None


# --- Cassandra


def _is_lost_by_clients(fleet: Fleet, host: Host) -> bool:
    """Return whether agents tried to connect to this Cassandra node and every attempt timed out."""
    attempts = (attempt for agent in fleet.agents for attempt in agent.nsdb["cassandra"] or ())
    return {attempt["result"] for attempt in attempts if fleet.resolve_host(attempt["address"]) == host.name} == {"timeout"}


def _cassandra_indication(fleet: Fleet, host: Host) -> str:
    """Return a clause with indirect evidence that the Cassandra node works, or "" if there is none.

    Use nodetool's report on the native transport (CQL) if there is one. Otherwise all other nodes that list this node must see it as up.
    """
    if host.cassandra["native_transport"] is not None:
        return "nodetool shows CQL as enabled" if host.cassandra["native_transport"] else ""
    other_nodes = [node for node in fleet.in_group("cassandra") if node is not host]
    members = (member for node in other_nodes for member in node.cassandra["ring"] or ())
    views = {member["up"] for member in members if fleet.name_by_address(member["address"]) == host.name}
    return "the other nodes see it as up" if views == {True} else ""


# --- the API


def _api_proof(fleet: Fleet, host: Host) -> str:
    """Describe the proof that this host's API server works (it served authenticated requests), or return "" without proof.

    The client URL must point to the host itself, because a load balancer could have sent the requests to another server.
    """
    config = host.api["config"]
    url_host = _URL_HOST.search(config["client_api_url"] or "") if config else None
    is_own_url = url_host is not None and fleet.resolve_host(url_host[1], seen_from=host.name) == host.name
    return _api_indication(fleet, host) if is_own_url else ""


def _api_indication(_fleet: Fleet, host: Host) -> str:
    """Return a phrase for the report if authenticated API requests from this host could read NSDB, otherwise ""."""
    return "the requests with a login got a response" if host.api["reads_database"] else ""


_SERVICES = (
    _Service("zookeeper", "serving", ("ruok",), zookeeper_port, _zookeeper_indication, _zookeeper_proof, _is_lost_by_leader),
    _Service("cassandra", "native_answers", (), cassandra_port, _cassandra_indication, is_lost_by_others=_is_lost_by_clients),
    _Service("api", "answers", ("http_status", "http_json", "open", "trouble"), api_port, _api_indication, _api_proof),
)


# --- bgpd: without a reply its sessions are unknown anyway, but vtysh can also reach the host's own daemon


def _daemons_without_router(host: Host) -> list[Router]:
    """Return the host's running BGP daemons for which vtysh showed no configured router."""
    bgp = host.facts["bgp"]
    return [daemon for daemon in bgp["routers"] if daemon["daemon_pids"] and daemon["has_router"] is False] if bgp else []


def _daemons_in_doubt(host: Host) -> list[Router]:
    """Return the agent's BGP daemons for which the host's own may have answered, because nothing in the answer shows the namespace."""
    bgp = host.facts["bgp"]
    if not bgp or not host.is_listening(_BGP_PORT):
        return []
    answered = (daemon for daemon in bgp["routers"] if daemon["has_router"] and not daemon["namespace"].startswith(VRF_PREFIX))
    return [daemon for daemon in answered if not _fits_namespace(daemon)]


def _fits_namespace(daemon: Router) -> bool:
    """Return whether the router ID or a peer of a BGP daemon is in one of the networks of the namespace that was asked."""
    addresses = [daemon["router_id"], *(peer["address"] for peer in daemon["peers"] or ())]
    networks = (network for network in daemon["addresses"] or () if not ip.is_loopback(network.partition("/")[0]))
    return any(ip.is_in_network(network, address) for network in networks for address in addresses)


def _correct_bgp(fleet: Fleet, host: Host) -> Host:
    """Return the host with vtysh's results discarded where they may come from the host's own daemon instead of the agent's.

    That is so if a daemon appears unconfigured but evidently works, or if the host runs its own and the answer does not fit the namespace.
    """
    bgp = host.facts["bgp"]
    working = [daemon for daemon in _daemons_without_router(host) if _speaks_bgp(fleet, host, daemon)]
    doubted = working + _daemons_in_doubt(host)
    if bgp is None or not doubted:
        return host
    daemons = [daemon.copy() for daemon in bgp["routers"]]
    for daemon in daemons:
        if daemon in doubted:
            clear_daemon_facts(daemon)
    text = (
        (
            "could not query bgpd, because vtysh reached a daemon without a BGP router, "
            "although NSDB has routes or sessions of the agent's daemon"
        )
        if working
        else "could not query the agent's bgpd, because vtysh seems to reach the host's own, which needs another directory for its sockets"
    )
    return _with_facts(host, "bgp", {"routers": daemons}, text)


def _speaks_bgp(fleet: Fleet, host: Host, daemon: Router) -> bool:
    """Return whether NSDB shows the BGP daemon working and the daemon listens on the BGP port.

    NSDB alone is not enough, because learned routes can outlast the daemon. bgpd listens only once a router is configured.
    """
    return bool(works_in_nsdb(fleet, host, daemon) and host.is_listening(_BGP_PORT, daemon["namespace"]))
