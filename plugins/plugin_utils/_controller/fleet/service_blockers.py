# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find what blocks a failing service, where the facts show a specific reason.

To work, a service must be installed, find its port free, listen on it, be reachable, and be accepted by its peers. The checks decide
whether it runs, responds and is reachable. A blocker only makes their message and remedy more specific.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from typing import Annotated, Literal

from msgspec import Struct

from ....module_utils._host.services.messages import MessageGroup
from ....module_utils._host.underlay.listening import NamespaceSocket
from ..model import duration
from ..network import ip
from ..texts import sentence
from .builders import fleet_fact
from .entry import Built, about
from .hosts import Host
from .index import Fleet
from .known_messages import lookup_signature
from .server_ports import api_port, cassandra_port, zookeeper_port

Service = Literal["agent", "api", "bgp", "cassandra", "zookeeper"]


class Blocker(Struct, kw_only=True):
    """The reason why a service cannot work."""

    reason: Annotated[str, "A clause for the message."]
    remedy: Annotated[str | None, "What to do; null if the facts leave that open."] = None
    host: Annotated[str, "The host whose evidence shows it."]
    item: Annotated[str, "The command whose output shows it."]


class BlockedService(Struct, kw_only=True):
    """A service on one host, and what blocks it."""

    host: Annotated[str, "Inventory name of the host the entry is about."]
    service: Annotated[Service, "The service."]
    obstacle: Blocker


PROGRAMS: dict[Service, tuple[str, ...]] = {
    "agent": ("agent",),
    "api": ("cluster", "tomcat"),
    "bgp": ("bgpd",),
    "cassandra": ("cassandra",),
    "zookeeper": ("zookeeper",),
}
_PACKAGES = {"agent": {"midolman"}, "api": {"midonet-cluster", "midonet-api"}}
_CLIENT_PORTS = {"api": api_port, "cassandra": cassandra_port, "zookeeper": zookeeper_port}
# A process with one of these names may be the server under another main class, or a proxy for its container.
_MAYBE_THE_SERVER = ("java", "jsvc", "docker-proxy")
_ANY_ADDRESS = ("*", "0.0.0.0", "::")
_COMPARED_AGENTS = 10  # a large enough sample to show whether agents are installed from packages
_RECENT_S = 600
# Log messages that only report that the peer is unreachable, without giving a cause.
_PEER_UNREACHABLE = re.compile(
    r"(?i)\bdown\b|\bdead\b|timed? ?out|cannot open channel|connection (?:refused|reset|broken)|no route|broken pipe|eof"
)
# An address, a host's name or its ID in NSDB.
_HOST_IDENTIFIER = re.compile(r"(?:[0-9a-f]{1,4}:){7}[0-9a-f]{1,4}|\w[\w.-]*\w")


@fleet_fact("obstacles")
def build_obstacles(fleet: Fleet) -> Built[Iterable[BlockedService]]:
    """List the services that are not installed, do not listen, or are rejected by other servers."""
    complaints = _blockers_from_logs(fleet)
    blocked = []
    for host in fleet.hosts:
        for service in _services(host):
            candidates = (
                _missing_package_blocker(fleet, host, service),
                _client_port_blocker(host, service),
                complaints.get((host.name, service)),
            )
            # Prefer a blocker with a remedy: a node that its peers reject never opens its client port, which is only a symptom.
            blockers = sorted(filter(None, candidates), key=lambda blocker: blocker.remedy is None)
            if blockers:
                blocked.append(BlockedService(host=host.name, service=service, obstacle=blockers[0]))
    return blocked, about()


def _services(host: Host) -> list[Service]:
    """Return the services that the host should run, according to its inventory groups."""
    return [service for service in PROGRAMS if service in host.groups or (service == "agent" and host.is_agent)]


def _missing_package_blocker(fleet: Fleet, host: Host, service: Service) -> Blocker | None:
    """Return a blocker if the agent or API is stopped and its package is missing, although another host has that package."""
    state = host.agent if service == "agent" else host.api
    if service not in _PACKAGES or state["running"] is not False:
        return None
    if host.agent["packages"] is None or not host.is_complete("agent", "agent.packages") or _installed_package(host, service):
        return None
    # A cloud that was built from source has no packages anywhere.
    other_hosts = fleet.agents[:_COMPARED_AGENTS] if service == "agent" else fleet.hosts
    for other in other_hosts:
        if package := _installed_package(other, service):
            fix = f"Install {package} on {host.name}, in the version that the other hosts have, then start it."
            return Blocker(reason=f"the package {package} is not installed", remedy=fix, host=host.name, item="agent.packages")
    return None


def _installed_package(host: Host, service: Service) -> str | None:
    """Return the name of the service's package on this host, or None if none is known to be installed."""
    for package in host.agent["packages"] or ():
        if package["name"] in _PACKAGES[service]:
            return package["name"]
    return None


def _client_port_blocker(host: Host, service: Service) -> Blocker | None:
    """Return a blocker if another program holds the service's client port, or if the server runs but has not opened the port."""
    if service not in _CLIENT_PORTS or not host.facts[service]:
        return None
    if not host.sockets("tcp") or not host.is_complete("sockets"):
        return None
    port = _CLIENT_PORTS[service](host)
    sockets = _sockets_on_port(host, port)
    if listener := _conflicting_listener(host, service, sockets):
        fix = f"Stop {listener} on {host.name}, or move it off port {port}. Then restart the service."
        return Blocker(reason=f"{listener} has taken its port {port}", remedy=fix, host=host.name, item="underlay.sockets")
    age_s = host.process_age_s(*PROGRAMS[service])
    if sockets or age_s is None or _responds(host, service):
        return None
    reason = f"it has been running for {duration(age_s)}, but does not listen on port {port}"
    return Blocker(reason=reason, host=host.name, item="underlay.sockets")


def _responds(host: Host, service: Service) -> bool:
    """Return whether the server responds on its own host. For ZooKeeper, anything but a refused connection counts.

    A server in a container or on another port can respond although the expected socket is missing.
    """
    responds = {"api": host.api["answers"], "cassandra": host.cassandra["native_answers"], "zookeeper": host.zookeeper["ruok"] != "refused"}
    return bool(responds[service])


def _sockets_on_port(host: Host, port: int) -> list[NamespaceSocket]:
    return [socket for socket in host.sockets("tcp") if socket["port"] == port]


def _conflicting_listener(host: Host, service: Service, sockets: list[NamespaceSocket]) -> str | None:
    """Return the other program that holds the service's port, as "name (PID n)", or None.

    Only sockets on a wildcard address or on Cassandra's rpc_address count. A listener on any other address may be a load balancer.

    Args:
        sockets: The sockets that listen on the service's client port.
    """
    service_pids = {process["pid"] for process in host.processes if process["program"] in PROGRAMS[service]}
    # An API that runs may be behind a proxy, on a port that is not collected.
    if service == "api" and service_pids:
        return None
    addresses = (*_ANY_ADDRESS, host.cassandra_config["rpc_address"])
    owners = [owner for socket in sockets if socket["address"] in addresses for owner in socket["owners"]]
    for owner in owners:
        if owner["pid"] not in service_pids and owner["name"] not in _MAYBE_THE_SERVER:
            return f"{owner['name']} (PID {owner['pid']})"
    return None


def listens_elsewhere(host: Host, service: Service, address: str, port: str) -> str | None:
    """Return where a server listens, if that differs from the address and port that a client uses.

    Args:
        host: The server's host.
        address: The IP address or host name that the client connects to. A name matches any socket that is not on loopback.

    Returns:
        The server's sockets, such as "127.0.0.1:2181". "" if one of them matches, and None if no socket is known on its client port.
    """
    sockets = _sockets_on_port(host, _CLIENT_PORTS[service](host))
    if not sockets:
        return None
    for socket in sockets:
        name_may_resolve_here = ip.address_or_none(address) is None and not ip.is_loopback(socket["address"])
        if str(socket["port"]) == port and (name_may_resolve_here or socket["address"] in (address, *_ANY_ADDRESS)):
            return ""
    return ", ".join(f"{socket['address']}:{socket['port']}" for socket in sockets)


def _blockers_from_logs(fleet: Fleet) -> dict[tuple[str, Service], Blocker]:
    """Turn recent ZooKeeper and Cassandra log messages that name another host into blockers for that host.

    A known refusal, which has a remedy, replaces any other message. If a client was refused, it applies to the host's agent and API.

    Returns:
        The blockers by (inventory name of the host in the message, service).
    """
    blockers: dict[tuple[str, Service], Blocker] = {}
    for server, service, group in _logged_complaints(fleet):
        suspected_host = fleet.by_name.get(other_host(fleet, server, group))
        if suspected_host is None:
            continue
        known_message = lookup_signature(group["signature"])
        remedy = f"For {suspected_host.name}: {known_message.remedy}." if known_message.refuses else None
        line = group["message"].rstrip(".:")
        reason = sentence(t"{server.name} logs: {line}; {group['exception'] or ''}", t"{server.name} logs: {line}")
        services: tuple[Service, ...] = ("agent", "api") if known_message.refuses == "client" else (service,)
        for blocked_service in services:
            if remedy or (suspected_host.name, blocked_service) not in blockers:
                blockers[suspected_host.name, blocked_service] = Blocker(
                    reason=reason, remedy=remedy, host=server.name, item=f"{service}.log"
                )
    return blockers


def _logged_complaints(fleet: Fleet) -> Iterator[tuple[Host, Service, MessageGroup]]:
    """Yield (host, service, message group) for each recent refusal or ongoing error in the Cassandra and ZooKeeper logs."""
    services: tuple[Literal["cassandra", "zookeeper"], ...] = ("cassandra", "zookeeper")
    for host in fleet.hosts:
        for service in services:
            server = host.facts[service] if host.is_in(service) else None
            if server and server["log"]:
                yield from ((host, service, group) for group in server["log"]["messages"] if _is_complaint(group))


def _is_complaint(group: MessageGroup) -> bool:
    """Return whether a log message is recent and may explain another host's failure.

    It must be a known refusal, or an ongoing message that is not routine and reports more than that the peer is unreachable.
    """
    if group["age_s"] is None or group["age_s"] > _RECENT_S:
        return False
    known_message = lookup_signature(group["signature"])
    if known_message.refuses:
        return True
    return group["ongoing"] and not known_message.routine and not _PEER_UNREACHABLE.search(f"{group['message']} {group['exception']}")


def other_host(fleet: Fleet, host: Host, group: MessageGroup) -> str:
    """Return the first inventory host besides `host` that a log message mentions by address, name or NSDB ID, or ""."""
    texts = filter(None, (group["message"], group["exception"], group["thread"]))
    words = _HOST_IDENTIFIER.findall(" ".join(texts))
    for word in words:
        name = fleet.name_by_address(word) or fleet.name_by_host_id(word)
        if name in fleet.by_name and name != host.name:
            return name
    return ""
