# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The first stage at which a service fails, where the facts say more than that it fails.

A service is installed, has its port, listens, is reachable, and is accepted by the others. Whether it runs and answers is for the checks
to decide, and so is the network. What is found here only changes their message and remedy.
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
from ..texts import t
from .builders import fleet_fact
from .entry import Built, about
from .hosts import Host
from .index import Fleet
from .known_messages import lookup_signature
from .server_ports import api_port, cassandra_port, zookeeper_port

Service = Literal["agent", "api", "bgp", "cassandra", "zookeeper"]


class Blocker(Struct, kw_only=True):
    """What stops a service."""

    reason: Annotated[str, "A clause for the message."]
    remedy: Annotated[str | None, "What to do; null if the facts leave that open."] = None
    host: Annotated[str, "The host whose evidence shows it."]
    item: Annotated[str, "The command whose output shows it."]


class BlockedService(Struct, kw_only=True):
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
# The server itself under another main class, or what forwards to its container.
_MAYBE_THE_SERVER = ("java", "jsvc", "docker-proxy")
_ANY_ADDRESS = ("*", "0.0.0.0", "::")
_COMPARED_AGENTS = 10  # enough agents to tell how they are installed
_RECENT_S = 600
# These only repeat that the other end is gone.
_ECHO = re.compile(r"(?i)\bdown\b|\bdead\b|timed? ?out|cannot open channel|connection (?:refused|reset|broken)|no route|broken pipe|eof")
# An address, a host's name or its ID in NSDB.
_NAME = re.compile(r"(?:[0-9a-f]{1,4}:){7}[0-9a-f]{1,4}|\w[\w.-]*\w")


@fleet_fact("obstacles")
def build_obstacles(fleet: Fleet) -> Built[Iterable[BlockedService]]:
    """Services that are not installed, do not listen, or are not accepted by the others."""
    complaints = _complaints(fleet)
    blocked = []
    for host in fleet.hosts:
        for service in _services(host):
            stages = (_not_installed(fleet, host, service), _not_listening(host, service), complaints.get((host.name, service)))
            # A node that is turned away never opens its client port, so a stage with a remedy goes first.
            blockers = sorted(filter(None, stages), key=lambda blocker: blocker.remedy is None)
            if blockers:
                blocked.append(BlockedService(host=host.name, service=service, obstacle=blockers[0]))
    return blocked, about()


def _services(host: Host) -> list[Service]:
    return [service for service in PROGRAMS if service in host.groups or (service == "agent" and host.is_agent)]


def _not_installed(fleet: Fleet, host: Host, service: Service) -> Blocker | None:
    """An obstacle if a stopped service lacks its package, although other hosts have it."""
    state = host.agent if service == "agent" else host.api
    if service not in _PACKAGES or state["running"] is not False:
        return None
    if host.agent["packages"] is None or not host.is_complete("agent", "agent.packages") or _package(host, service):
        return None
    # A cloud that was built from source has no packages anywhere.
    other_hosts = fleet.agents[:_COMPARED_AGENTS] if service == "agent" else fleet.hosts
    package = next(filter(None, (_package(other, service) for other in other_hosts)), None)
    return _blocker("installed", host, "agent.packages", package=package) if package else None


def _package(host: Host, service: Service) -> str | None:
    return next((package["name"] for package in host.agent["packages"] or () if package["name"] in _PACKAGES[service]), None)


def _not_listening(host: Host, service: Service) -> Blocker | None:
    """An obstacle if another program holds the client port, or if the server runs but has not opened it."""
    if service not in _CLIENT_PORTS or not host.facts[service] or not host.sockets("tcp") or not host.is_complete("sockets"):
        return None
    port = _CLIENT_PORTS[service](host)
    sockets = _sockets(host, port)
    if listener := _conflicting_listener(host, service, sockets):
        return _blocker("has_port", host, "underlay.sockets", port=str(port), program=listener)
    age_s = host.process_age_s(*PROGRAMS[service])
    if sockets or age_s is None or _responds(host, service):
        return None
    reason = t("blocker.listening", port=str(port), age=duration(age_s))
    return Blocker(reason=reason, host=host.name, item="underlay.sockets")


def _responds(host: Host, service: Service) -> bool:
    """Whether the server responds locally. In a container or on another port, it does so without the expected socket."""
    responds = {"api": host.api["answers"], "cassandra": host.cassandra["native_answers"], "zookeeper": host.zookeeper["ruok"] != "refused"}
    return bool(responds[service])


def _sockets(host: Host, port: int) -> list[NamespaceSocket]:
    return [socket for socket in host.sockets("tcp") if socket["port"] == port]


def _conflicting_listener(host: Host, service: Service, sockets: list[NamespaceSocket]) -> str | None:
    """Another program that holds the server's port, as "name (PID n)". One on an unrelated address may be a load balancer: ignored."""
    own_pids = {process["pid"] for process in host.processes if process["program"] in PROGRAMS[service]}
    # An API that runs may be behind a proxy, on a port that is not collected.
    if service == "api" and own_pids:
        return None
    addresses = (*_ANY_ADDRESS, host.cassandra_config["rpc_address"])
    owners = [owner for socket in sockets if socket["address"] in addresses for owner in socket["owners"]]
    for owner in owners:
        if owner["pid"] not in own_pids and owner["name"] not in _MAYBE_THE_SERVER:
            return f"{owner['name']} (PID {owner['pid']})"
    return None


def _blocker(stage: str, host: Host, command_id: str, **values: object) -> Blocker:
    remedy = t(f"blocker.fix_{stage}", host=host.name, **values)
    return Blocker(reason=t(f"blocker.{stage}", **values), remedy=remedy, host=host.name, item=command_id)


def listens_elsewhere(host: Host, service: Service, address: str, port: str) -> str | None:
    """Where a server listens, if not where a client looks for it. Empty if it listens there, and None if that is unknown."""
    sockets = _sockets(host, _CLIENT_PORTS[service](host))
    if not sockets:
        return None
    for socket in sockets:
        may_be_its_name = ip.address_or_none(address) is None and not ip.is_loopback(socket["address"])
        if str(socket["port"]) == port and (may_be_its_name or socket["address"] in (address, *_ANY_ADDRESS)):
            return ""
    return ", ".join(f"{socket['address']}:{socket['port']}" for socket in sockets)


def _complaints(fleet: Fleet) -> dict[tuple[str, Service], Blocker]:
    """By host and service, what a server has lately logged about it. A known refusal takes precedence."""
    found: dict[tuple[str, Service], Blocker] = {}
    for server, service, group in _logged_complaints(fleet):
        suspected_host = fleet.by_name.get(other_host(fleet, server, group))
        if suspected_host is None:
            continue
        known_message = lookup_signature(group["signature"])
        remedy = t("blocker.fix_accepted", host=suspected_host.name, fix=known_message.remedy) if known_message.refuses else None
        reason = t("blocker.accepted", peer=server.name, line=group["message"].rstrip(".:"), exception=group["exception"] or "")
        services: tuple[Service, ...] = ("agent", "api") if known_message.refuses == "client" else (service,)
        for refused in services:
            if remedy or (suspected_host.name, refused) not in found:
                found[suspected_host.name, refused] = Blocker(reason=reason, remedy=remedy, host=server.name, item=f"{service}.log")
    return found


def _logged_complaints(fleet: Fleet) -> Iterator[tuple[Host, Service, MessageGroup]]:
    services: tuple[Literal["cassandra", "zookeeper"], ...] = ("cassandra", "zookeeper")
    for host in fleet.hosts:
        for service in services:
            server = host.facts[service] if host.is_in(service) else None
            if server and server["log"]:
                yield from ((host, service, group) for group in server["log"]["messages"] if _is_complaint(group))


def _is_complaint(group: MessageGroup) -> bool:
    """Whether a recent message is a known refusal, or an ongoing error that says more than that the other end is gone."""
    if group["age_s"] is None or group["age_s"] > _RECENT_S:
        return False
    known_message = lookup_signature(group["signature"])
    if known_message.refuses:
        return True
    return group["ongoing"] and not known_message.routine and not _ECHO.search(f"{group['message']} {group['exception']}")


def other_host(fleet: Fleet, host: Host, group: MessageGroup) -> str:
    """The first other host of the inventory that a message names."""
    texts = filter(None, (group["message"], group["exception"], group["thread"]))
    words = _NAME.findall(" ".join(texts))
    named = (fleet.named(word) or fleet.member(word) for word in words)
    return next((name for name in named if name in fleet.by_name and name != host.name), "")
