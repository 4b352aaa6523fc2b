# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Host facts reduced to what cross-host checks need. PRIVATE to the collection.

A compute host has hundreds of taps. Their counters are never compared across hosts, so they are dropped to save memory.
"""

from __future__ import annotations

import ipaddress
import textwrap
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import cached_property, lru_cache
from sys import intern
from typing import Any, NamedTuple, TypeVar, cast

from ....module_utils._host.facts import About, HostFacts
from ....module_utils._host.facts.addresses import Address
from ....module_utils._host.facts.agent import Agent
from ....module_utils._host.facts.agent import Config as AgentConfig
from ....module_utils._host.facts.agent import Settings as AgentSettings
from ....module_utils._host.facts.api import Api
from ....module_utils._host.facts.cassandra import Cassandra
from ....module_utils._host.facts.cassandra import Config as CassandraConfig
from ....module_utils._host.facts.clock import Clock
from ....module_utils._host.facts.datapath import Datapath, Port
from ....module_utils._host.facts.host import Host as HostInfo
from ....module_utils._host.facts.links import Link
from ....module_utils._host.facts.neighbours import Neighbour
from ....module_utils._host.facts.nsdb import Nsdb
from ....module_utils._host.facts.probes import Probes
from ....module_utils._host.facts.processes import Process
from ....module_utils._host.facts.routes import Route
from ....module_utils._host.facts.routing_rules import RoutingRule
from ....module_utils._host.facts.sockets import Socket
from ....module_utils._host.facts.topology import Host as NsdbHost
from ....module_utils._host.facts.topology import Topology
from ....module_utils._host.facts.tunnels import Peer, Tunnels
from ....module_utils._host.facts.zookeeper import Config as ZookeeperConfig
from ....module_utils._host.facts.zookeeper import Zookeeper
from ....module_utils._host.parsers._parsed import blank
from ..packed import PackedList, Packer
from ..speed.sharing import shared, shared_by_key
from . import ip

Facts = Mapping[str, Any]
Entry = dict[str, Any]
Lists = dict[str, tuple[Any, Entry]]  # a builder's result: each list and its status, by name
T = TypeVar("T")

# Links that come with software and carry the same address on every host.
LOCAL_LINKS = ("lo", "virbr", "docker", "lxcbr", "lxdbr", "br-int", "metadata", "veth", "cni", "flannel", "podman")
# Every gateway's agent reaches the terminal of its Nth BGP daemon at 172.23.0.(2+4N), from 172.23.0.(1+4N): MidoNet's
# RoutingHandler, with links named mbgpN… up to 5.0 and bgp-XXXXXXX… from 5.2.
TERMINAL_LINKS = ("mbgp", "bgp-")
TERMINALS = ipaddress.ip_network("172.23.0.0/16")
_ORDINARY_FIRST_BYTES = frozenset(range(1, 224)) - {127, 169}  # of IPv4 addresses that have no special meaning
# A smoke run has only one round, so it has no results for individual pairs and servers.
NO_SECOND_ROUND = "needs the second round, which did not run"
_LONGEST_REASON = 240  # characters for each API host: the reason is repeated in findings about every host
_REST_COMMAND = "topology.rest"

# Subsystems that are kept whole.
_KEPT_SUBSYSTEMS = frozenset(
    "about host routes routing_rules neighbours filesystems clock firewall agent nsdb zookeeper cassandra api bgp topology probes "
    "server_pings security link_settings kernel_log names".split()
)
_NEVER_PACKED = ("about", "topology", "flows", "has_nftables", "tunnel_seconds")
_PER_HOST_FIELDS = ("name", "hostname", "address", "uptime_s")
_AGENT_FIELDS = ("running", "uptime_s", "packages", "jvm_error", "ended_by", "ended_age_s")
_LINK_FIELDS = ("name", "kind", "admin_up", "carrier", "mtu", "master", "parent", "mac", "flags")
_LINK_DETAILS = ("oper_state", "qdisc", "rx_errors", "tx_errors", "delta")
_TAP_FIELDS = ("name", "kind", "admin_up", "carrier", "oper_state", "mtu", "master", "mac")
# Interface types that lead to local VMs and containers.
_GUEST_KINDS = ("veth", "tun", "dummy", "macvtap")

# Stand-ins for subsystems without data.
_NO_INFO = blank(HostInfo)
_NO_AGENT = blank(Agent)
_NO_AGENT_CONFIG = blank(AgentConfig)
_NO_API = blank(Api)
_NO_CASSANDRA = blank(Cassandra)
_NO_CASSANDRA_CONFIG = blank(CassandraConfig)
_NO_CLOCK = blank(Clock)
_NO_NSDB = blank(Nsdb)
_NO_PROBES = blank(Probes)
_NO_ZOOKEEPER = blank(Zookeeper)
_NO_ZOOKEEPER_CONFIG = blank(ZookeeperConfig)


class SourceAddress(NamedTuple):
    """An IPv4 address that a host can send from."""

    address: str
    link: str
    number: int  # the address as a number
    prefix_length: int
    has_default_route: bool  # a default route uses its interface


class OwnAddress(NamedTuple):
    """An address that no other host may have."""

    address: str
    link: str
    prefix_length: int | None
    mac: str | None


class KeptFacts(HostFacts):
    """The retained part of a host's facts: the _KEPT_SUBSYSTEMS, those that checks use, and these summaries of the rest."""

    agent_config: AgentConfig | None  # apart from "agent", because it is read often and is the same on most hosts
    agent_state: Agent  # only the _AGENT_FIELDS: the fleet reads them often, and the log is large
    agent_settings: AgentSettings | None
    own_links: dict[str, Link] | None  # the _LINK_FIELDS of all interfaces but taps
    link_counters: dict[str, Link]  # their _LINK_DETAILS
    taps: dict[str, Link]
    own_addresses: list[OwnAddress]
    routed_addresses: list[str]  # global ones on lo and dummy interfaces
    macs: list[str]
    port_names: frozenset[str] | None
    flows: int | None
    tunnel_ports: dict[str, Port]
    tunnel_seconds: float | None  # between the two samples of the flows
    sent_to: list[Peer] | None  # the peers of "tunnels", by direction
    received_from: list[Peer] | None
    has_nftables: bool
    namespace_ports: dict[str, frozenset[int]]  # listening TCP ports by BGP namespace; "" is the host's own
    udp_owners: dict[int, tuple[str, ...]] | None  # programs that hold UDP ports
    kernel_udp_ports: frozenset[int]  # UDP ports that no program holds
    carrier_changes: dict[str, int]  # between the two samples, of the interfaces that had any


@dataclass(slots=True)
class Host:
    """One host as the fleet sees it. Whatever its facts do not show is None."""

    name: str
    groups: tuple[str, ...]
    facts: KeptFacts = field(repr=False)
    # The remaining fields are read for every host again and again, and so are never compressed.
    sources: tuple[SourceAddress, ...]
    host_id: str | None
    hostname: str | None
    asked_at: float | None  # in seconds since 1970, by the controller's clock
    info: HostInfo  # without the fields that differ from host to host
    about: Mapping[str, About]

    # --- roles

    def is_in(self, *groups: str) -> bool:
        """Whether the host is in any of these inventory groups."""
        if len(groups) == 1:
            return groups[0] in self.groups
        return not set(groups).isdisjoint(self.groups)

    @property
    def is_agent(self) -> bool:
        return "compute" in self.groups or "gateway" in self.groups

    @property
    def is_plain_router(self) -> bool:
        """Whether the host is a gateway without an agent, which speaks BGP with its own FRR or Quagga."""
        return not self.is_agent and "gateway" in (self.info["without_agent"] or ())

    # --- subsystems: an unknown record has None in every field, and an unknown list is empty. `facts` tells the difference.

    @property
    def own_info(self) -> HostInfo:
        return self.facts["host"] or _NO_INFO

    @property
    def agent(self) -> Agent:
        return self.facts["agent_state"]

    @property
    def agent_config(self) -> AgentConfig:
        return self.facts["agent_config"] or _NO_AGENT_CONFIG

    @property
    def api(self) -> Api:
        return self.facts["api"] or _NO_API

    @property
    def cassandra(self) -> Cassandra:
        return self.facts["cassandra"] or _NO_CASSANDRA

    @property
    def cassandra_config(self) -> CassandraConfig:
        return self.cassandra["config"] or _NO_CASSANDRA_CONFIG

    @property
    def clock(self) -> Clock:
        return self.facts["clock"] or _NO_CLOCK

    @property
    def nsdb(self) -> Nsdb:
        return self.facts["nsdb"] or _NO_NSDB

    @property
    def probes(self) -> Probes:
        return self.facts["probes"] or _NO_PROBES

    @property
    def zookeeper(self) -> Zookeeper:
        return self.facts["zookeeper"] or _NO_ZOOKEEPER

    @property
    def zookeeper_config(self) -> ZookeeperConfig:
        return self.zookeeper["config"] or _NO_ZOOKEEPER_CONFIG

    @property
    def addresses(self) -> list[Address]:
        return self.facts["addresses"] or []

    @property
    def neighbours(self) -> list[Neighbour]:
        return self.facts["neighbours"] or []

    @property
    def processes(self) -> list[Process]:
        return self.facts["processes"] or []

    @property
    def routes(self) -> list[Route]:
        return self.facts["routes"] or []

    @property
    def routing_rules(self) -> list[RoutingRule]:
        return self.facts["routing_rules"] or []

    # --- interfaces and ports

    @property
    def links(self) -> Mapping[str, Link] | None:
        """The interfaces other than taps."""
        return self.facts["own_links"]

    @property
    def all_links(self) -> Mapping[str, Link]:
        return {**(self.links or {}), **self.facts["taps"]}

    def link(self, name: str | None) -> Link | None:
        """An interface by name; None if it does not exist or the interfaces are unknown."""
        name = name or ""
        if not name.startswith("tap"):
            links = self.links
            if links and name in links:
                return links[name]
        return self.facts["taps"].get(name)

    def lacks_link(self, name: str) -> bool:
        """Whether an interface is known not to exist."""
        return self.links is not None and self.is_complete("links") and self.link(name) is None

    @property
    def port_names(self) -> frozenset[str] | None:
        return self.facts["port_names"]

    @property
    def tunnel_ports(self) -> Mapping[str, Port]:
        return self.facts["tunnel_ports"]

    # --- services

    def process_age_s(self, *programs: str) -> int | None:
        """How long the oldest process of these programs has been running; None if none runs."""
        ages = [process["age_s"] or 0 for process in self.processes if process["program"] in programs]
        return max(ages, default=None)

    @property
    def bgpd_age_s(self) -> int | None:
        """How long the host's oldest BGP daemon has been running."""
        return self.process_age_s("bgpd")

    def servers(self, service: str) -> list[str]:
        """The "zookeeper" or "cassandra" servers in the agent's configuration."""
        if service == "zookeeper":
            return self.agent_config["zookeeper_servers"] or []
        return self.agent_config["cassandra_servers"] or []

    # --- what is missing, and why

    def reason(self, subsystem: str) -> str:
        """Why a subsystem's data is missing or partial; empty if there is no reason."""
        status = self.about.get(subsystem)
        return status["reason"] if status else ""

    def why(self, subsystem: str) -> str:
        """Why a subsystem is not known."""
        return self.reason(subsystem) or f"no {subsystem} data from {self.name}"

    def state(self, subsystem: str) -> str:
        """How well a subsystem is known: known, partial, unknown or not_applicable."""
        status = self.about.get(subsystem)
        return status["state"] if status else "unknown"

    def is_complete(self, subsystem: str, *command_ids: str) -> bool:
        """Whether the subsystem's lists are complete: none of its commands (or of the given ones) was truncated."""
        status = self.about.get(subsystem)
        if not status or not status["cut"]:
            return True
        return bool(command_ids) and set(command_ids).isdisjoint(status["cut"])


def read_host(facts: HostFacts, also: Collection[str] = (), packer: Packer | None = None) -> Host:
    """Keep what the fleet needs of one host's facts. also: what checks need (Check.parts); packer: compresses what is kept."""
    info = facts["host"] or _NO_INFO
    agent = facts["agent"] or _NO_AGENT
    common_info = cast(HostInfo, {key: value for key, value in info.items() if key not in _PER_HOST_FIELDS})
    kept = {**_summaries(facts), **_kept_subsystems(facts, also)}
    # Hosts with equal statuses have the same objects (see facts/), so their identities make a cheap key.
    status_ids = tuple(map(id, facts["about"].values()))
    kept["about"] = shared_by_key(("about", status_ids), facts["about"])
    host = Host(
        name=info["name"] or "",
        groups=shared(tuple(info["groups"] or ())),
        facts=cast(KeptFacts, kept),
        sources=tuple(_source_addresses(facts)),
        host_id=agent["host_id"],
        hostname=info["hostname"],
        asked_at=_asked_at(facts["clock"] or _NO_CLOCK),
        info=shared_by_key(repr(common_info), common_info),
        about=kept["about"],
    )
    host.facts["own_addresses"] = list(_own_addresses(host))
    host.facts["routed_addresses"] = list(_routed_addresses(host))
    if packer:
        host.facts = cast(KeptFacts, packer.pack(kept, plain=_NEVER_PACKED))
    return host


def _asked_at(clock: Clock) -> float | None:
    if clock["epoch_s"] is None or clock["skew_s"] is None:
        return None
    return float(clock["epoch_s"] - clock["skew_s"])


def _kept_subsystems(facts: HostFacts, parts: Collection[str]) -> dict[str, object]:
    """The subsystems that the fleet needs, and the parts ("kernel", "kernel.modules") of others that checks need."""
    kept: dict[str, object] = {}
    for name, subsystem in facts.items():
        if name in _KEPT_SUBSYSTEMS:
            kept[name] = subsystem
        elif name in parts:
            kept[name] = _select_fields(name, subsystem, parts)
    return kept


def _select_fields(name: str, subsystem: object, parts: Collection[str]) -> object:
    if not isinstance(subsystem, dict):
        return subsystem
    return {key: value for key, value in subsystem.items() if f"{name}.{key}" in parts}


def _summaries(facts: HostFacts) -> dict[str, Any]:
    """The fields that KeptFacts adds to the facts, and the two lists that it shortens."""
    agent = facts["agent"] or _NO_AGENT
    kernel = facts["kernel"]
    return {
        "agent_config": agent["config"],
        "agent_state": {key: agent.get(key) for key in _AGENT_FIELDS},
        "agent_settings": agent["settings"],
        **_link_summaries(facts["links"]),
        **_tunnel_summaries(facts["tunnels"]),
        **_datapath_summaries(facts["datapath"]),
        "has_nftables": bool(kernel and kernel["nftables_in_use"]),
        "namespace_ports": _namespace_ports(facts["sockets"] or ()),
        **_udp_summaries(facts["sockets"]),
        "carrier_changes": _carrier_changes(facts),
        "processes": [process for process in facts["processes"] or () if process["program"] != "qemu"],
        "addresses": _without_local_ipv6(facts["addresses"]),
    }


def _link_summaries(links: list[Link] | None) -> dict[str, Any]:
    if links is None:
        return {"own_links": None, "link_counters": {}, "taps": {}, "macs": []}
    taps = {link["name"]: _slim_tap(link) for link in links if _is_tap(link)}
    others = {link["name"]: link for link in links if link["name"] not in taps}
    return {
        "own_links": {name: _pick(link, _LINK_FIELDS) for name, link in others.items()},
        "link_counters": {name: _pick(link, _LINK_DETAILS) for name, link in others.items()},
        "taps": taps,
        "macs": [link["mac"] for name, link in others.items() if link["mac"] and name != "lo"],
    }


def _is_tap(link: Link) -> bool:
    return link["kind"] == "tun" or link["name"].startswith("tap")


def _pick(link: Link, fields: tuple[str, ...]) -> dict[str, object]:
    return {name: link.get(name) for name in fields}


class _SlimLink(dict[str, Any]):
    """A link with few of its fields; the others read as null."""

    def __missing__(self, name: str) -> None:
        return None


def _slim_tap(link: Link) -> Link:
    values = map(link.get, _TAP_FIELDS)
    return cast(Link, _SlimLink(zip(_TAP_FIELDS, values, strict=True)))


def _tunnel_summaries(tunnels: Tunnels | None) -> dict[str, Any]:
    if tunnels is None:
        return {"tunnel_seconds": None, "sent_to": None, "received_from": None}
    return {
        "tunnel_seconds": tunnels["seconds"],
        "sent_to": [peer for peer in tunnels["peers"] if peer["direction"] == "to"],
        "received_from": [peer for peer in tunnels["peers"] if peer["direction"] == "from"],
    }


def _datapath_summaries(datapath: Datapath | None) -> dict[str, Any]:
    if datapath is None:
        return {"port_names": None, "flows": None, "tunnel_ports": {}}
    ports = datapath["ports"] or ()
    return {
        "port_names": _port_names(datapath),
        "flows": datapath["flows"],
        "tunnel_ports": {port["name"]: port for port in ports if port["name"].startswith(("tngre", "tnvxlan"))},
    }


def _port_names(datapath: Datapath) -> frozenset[str] | None:
    if not datapath["exists"]:
        return frozenset()
    if datapath["ports"] is None:
        return None
    return frozenset(port["name"].strip() for port in datapath["ports"])


def _namespace_ports(sockets: Iterable[Socket]) -> dict[str, frozenset[int]]:
    by_namespace: dict[str, set[int]] = {}
    for socket in sockets:
        if socket["protocol"] == "tcp":
            by_namespace.setdefault(socket["namespace"] or "", set()).add(socket["port"])
    return {namespace: frozenset(ports) for namespace, ports in by_namespace.items()}


def _udp_summaries(sockets: list[Socket] | None) -> dict[str, Any]:
    if sockets is None:
        return {"udp_owners": None, "kernel_udp_ports": frozenset()}
    owners: dict[int, tuple[str, ...]] = {}
    ownerless: set[int] = set()
    for socket in sockets:
        if socket["protocol"] != "udp" or socket["namespace"]:
            continue
        if socket["owners"]:
            owners[socket["port"]] = tuple(str(owner["name"]) for owner in socket["owners"])
        else:
            ownerless.add(socket["port"])
    # Only root can see who owns a port, so a missing owner means nothing if all are missing.
    return {"udp_owners": owners, "kernel_udp_ports": frozenset(ownerless if owners else ())}


def _carrier_changes(facts: HostFacts) -> dict[str, int]:
    stack = facts["stack"]
    if stack is None:
        return {}
    return {counter["link"]: counter["delta"] for counter in stack["carrier_changes"] or () if counter["delta"]}


def _without_local_ipv6(addresses: list[Address] | None) -> list[Address] | None:
    if addresses is None:
        return None
    return [assigned for assigned in addresses if not assigned["address"].startswith(("fe80:", "::1"))]


def _source_addresses(facts: HostFacts) -> Iterator[SourceAddress]:
    routes = facts["routes"] or ()
    default_links = {route["link"] or "" for route in routes if route["destination"] == "default"}
    for assigned in facts["addresses"] or ():
        if assigned["family"] != "inet":
            continue
        number = ip.ipv4(assigned["address"])
        length = assigned["prefix_length"]
        if number is None or length is None or not 0 <= length <= ip.IPV4_BITS:
            continue
        link = assigned["link"] or ""
        yield shared(SourceAddress(assigned["address"], link, number, length, link in default_links))


def _own_addresses(host: Host) -> Iterator[OwnAddress]:
    links = host.links or {}
    for assigned in host.addresses:
        name = assigned["link"] or ""
        if not is_shared(host, assigned["address"], name):
            mac = links[name]["mac"] if name in links else None
            yield OwnAddress(assigned["address"], name, assigned["prefix_length"], mac)


def _routed_addresses(host: Host) -> Iterator[str]:
    links = host.links or {}
    for assigned in host.addresses:
        if not assigned["address"] or assigned["scope"] != "global":
            continue
        name = assigned["link"]
        is_dummy = name in links and links[name]["kind"] == "dummy"
        if name == "lo" or is_dummy:
            yield assigned["address"]


def is_shared(host: Host, address: str, link_name: str) -> bool:
    """Whether other hosts may also have this address, because it is not reachable from outside.

    That applies to interfaces without ARP (service addresses on dummies), bridges without an uplink (containers), and interfaces that
    disappeared during collection.
    """
    if is_everywhere(address, link_name):
        return True
    links = host.links
    if links is None:
        return False
    link = links.get(link_name) or host.link(link_name)
    if link is None:
        return host.is_complete("links")
    if link["kind"] == "dummy" or "NOARP" in (link["flags"] or ()):
        return True
    return link["kind"] == "bridge" and _has_only_guests(link_name, links.values())


def _has_only_guests(bridge: str, links: Iterable[Link]) -> bool:
    """Whether all ports of a bridge lead to local VMs and containers."""
    return all(link["kind"] in _GUEST_KINDS for link in links if link["master"] == bridge)


def is_address(text: str) -> bool:
    """Whether text is an IP address, and not a name."""
    return ip.ipv4(text) is not None or ip.address(text) is not None


def is_ipv4(text: str) -> bool:
    """Whether text is an IPv4 address."""
    return ip.ipv4(text) is not None


@lru_cache(maxsize=256)
def is_local(address: str) -> bool:
    """Whether an address means the host that uses it: loopback, or every address."""
    parsed = ip.address(address)
    return parsed is not None and (parsed.is_loopback or parsed.is_unspecified)


def lower(word: Any) -> str | None:
    """Convert to lower case, passing None through."""
    return None if word is None else str(word).lower()


@lru_cache(maxsize=256)
def host_of(server: str) -> str:
    """The host part of "10.0.0.1:2181", "zk1:2181" or "[fd00::1]:2181"."""
    if server.startswith("["):
        return server[1:].split("]", 1)[0]
    return server.rsplit(":", 1)[0] if server.count(":") == 1 else server


def short_name(name: str) -> str:
    """A host name without its domain."""
    return name.split(".", 1)[0]


def most_common(values: Iterable[T]) -> T | None:
    """The most frequent value. The greatest wins a tie, so that the result does not depend on order."""
    counts = Counter(values)
    if not counts:
        return None
    highest = max(counts.values())
    tied = [value for value, count in counts.items() if count == highest]
    return max(tied, key=lambda value: (str(type(value)), value))


@lru_cache(maxsize=4096)
def is_everywhere(address: str, link: str) -> bool:
    """Whether any host may have this address: loopback, link-local, libvirt and container bridges, or MidoNet's BGP vty links."""
    if link.startswith(LOCAL_LINKS):
        return True
    on_terminal_link = link.startswith(TERMINAL_LINKS)
    number = ip.ipv4(address)
    # Most addresses are decided here, without the slower ipaddress module.
    if number and ip.prefix(number, 8) in _ORDINARY_FIRST_BYTES and not on_terminal_link:
        return False
    parsed = ip.address(address)
    if parsed is None:
        return True
    if on_terminal_link and parsed in TERMINALS:
        return True
    return parsed.is_loopback or parsed.is_link_local or parsed.is_multicast or parsed.is_unspecified


class NsdbBinding(NamedTuple):
    """A virtual port that NSDB binds to an interface of a host."""

    host: str  # inventory name; empty when no single host has the ID
    interface: str
    port: str
    host_id: str


class FleetAddress(NamedTuple):
    """An IPv4 address of a host."""

    position: int  # in the order of the hosts and of their addresses
    host: Host
    address: str


@dataclass
class Fleet:
    """All hosts and their lookup indexes. Read-only once built."""

    hosts: list[Host]
    by_name: dict[str, Host] = field(default_factory=dict)
    by_address: dict[str, list[str]] = field(default_factory=dict)
    by_id: dict[str, list[str]] = field(default_factory=dict)
    topology: Topology = field(default_factory=lambda: blank(Topology))  # from the API
    topology_host: str = ""
    topology_reason: str = ""
    _by_prefix: dict[int, dict[int, list[FleetAddress]]] = field(default_factory=dict)  # by prefix length, then by prefix

    @cached_property
    def agents(self) -> list[Host]:
        return [host for host in self.hosts if host.is_agent]

    def in_group(self, group: str) -> list[Host]:
        return [host for host in self.hosts if group in host.groups]

    @cached_property
    def identities(self) -> dict[str, list[str]]:
        """The inverse of by_id: each host's IDs in NSDB."""
        ids_by_host: dict[str, list[str]] = {}
        for host_id, names in self.by_id.items():
            for name in names:
                ids_by_host.setdefault(name, []).append(host_id)
        return ids_by_host

    @cached_property
    def bindings(self) -> Iterable[NsdbBinding]:
        """NSDB's bindings, sorted and without repetitions."""
        bindings = set()
        for binding in self.topology["bindings"] or ():
            host_id = binding["host_id"]
            interface = (binding["interface"] or "").strip()
            port = (binding["port"] or "").strip()
            if host_id and interface:
                bindings.add(NsdbBinding(self.member(host_id), interface, port, intern(host_id)))
        return self.new_list(sorted(bindings))

    def new_list(self, entries: Iterable[Any] = ()) -> PackedList[Any]:
        """A list for many entries per host, which is compressed if the hosts are."""
        hosts_are_packed = bool(self.hosts) and not isinstance(self.hosts[-1].facts, dict)
        return PackedList(entries, compress=hosts_are_packed)

    def is_complete(self, *command_ids: str) -> bool:
        """Whether the topology lists from these commands are complete."""
        host = self.by_name.get(self.topology_host)
        return host is None or host.is_complete("topology", *command_ids)

    def shared(self, command_id: str) -> list[Entry]:
        """The API host's evidence, which applies to the whole fleet. midonet-cli is only a fallback for the REST API."""
        if not self.topology_host:
            return []
        status = self.by_name[self.topology_host].about.get("topology")
        evidence = status["evidence"] if status else ()
        if _REST_COMMAND in evidence and command_id not in evidence:
            command_id = _REST_COMMAND
        return [{"host": self.topology_host, "item": command_id}]

    def inside(self, network: str) -> list[FleetAddress]:
        """The IPv4 addresses in a network (address/length), in the order of the hosts and of their addresses.

        Each prefix length gets an index on first use, because scanning the fleet for every host would be quadratic.
        """
        address, _slash, digits = network.partition("/")
        number = ip.ipv4(address)
        if number is None or not digits.isdecimal() or int(digits) > ip.IPV4_BITS:
            return []
        length = int(digits)
        if length not in self._by_prefix:
            self._by_prefix[length] = self._group_by_prefix(length)
        return self._by_prefix[length].get(ip.prefix(number, length), [])

    def _group_by_prefix(self, length: int) -> dict[int, list[FleetAddress]]:
        by_prefix: dict[int, list[FleetAddress]] = {}
        sources = ((host, source) for host in self.hosts for source in host.sources)
        for position, (host, source) in enumerate(sources):
            prefix = ip.prefix(source.number, length)
            by_prefix.setdefault(prefix, []).append(FleetAddress(position, host, source.address))
        return by_prefix

    def named(self, address: str) -> str:
        """The inventory host that has an address or name; empty when none or several have it."""
        holders = self.by_address.get(address, ())
        return holders[0] if len(holders) == 1 else ""

    def whose(self, address: str, says: str = "") -> str | None:
        """The inventory host that owns an address or name, or else the address itself. None for an unresolved name.

        says   the host that uses the name; loopback and wildcard addresses refer to it
        """
        if says and (address == "localhost" or is_local(address)):
            return says
        owner = self.named(address)
        if owner:
            return owner
        if is_address(address):
            return address
        return self.named(short_name(address)) or None

    def member(self, host_id: str) -> str:
        """The inventory host with an identity in NSDB; empty when none or several have it."""
        holders = self.by_id.get(host_id, ())
        return holders[0] if len(holders) == 1 else ""


def index_hosts(hosts: Iterable[Host]) -> Fleet:
    """Sort the hosts by name, and map addresses, names and NSDB IDs to inventory names."""
    ordered = sorted(hosts, key=lambda host: host.name)
    fleet = Fleet(ordered, {host.name: host for host in ordered})
    _read_topology(fleet)
    for host in fleet.hosts:
        _add_host(fleet, host)
    _add_routed_addresses(fleet)
    for registered in fleet.topology["hosts"] or ():
        _add_unreachable_host(fleet, registered)
    _add_resolved_names(fleet)
    _add_last_zookeeper_server(fleet)
    return fleet


def _read_topology(fleet: Fleet) -> None:
    """Take the topology from the first API host that returned all of it, or else from the first that returned a part."""
    reasons = []
    for host in fleet.in_group("api"):
        topology = host.facts["topology"]
        is_whole = host.state("topology") == "known"
        if topology and (is_whole or not fleet.topology_host):
            fleet.topology = topology
            fleet.topology_host = host.name
            if is_whole:
                return
        reason = textwrap.shorten(host.why("topology"), _LONGEST_REASON, placeholder=" …")
        reasons.append(f"{host.name}: {reason}")
    if not reasons:
        fleet.topology_reason = "the inventory has no API host"
        return
    summary = "the API returned partial data" if fleet.topology_host else "the API returned nothing"
    fleet.topology_reason = f"{summary} ({'; '.join(reasons[:3])})"


def _add_host(fleet: Fleet, host: Host) -> None:
    """Index the names, addresses and ID that a host reports for itself."""
    addresses = [own.address for own in host.facts["own_addresses"]]
    for name in dict.fromkeys([host.name, host.hostname, host.own_info["address"], *addresses]):
        # An inventory name means that host, whoever else uses it.
        if name and fleet.by_name.get(name, host) is host:
            fleet.by_address.setdefault(name, []).append(host.name)
    if host.host_id:
        fleet.by_id.setdefault(host.host_id, []).append(host.name)


def _add_routed_addresses(fleet: Fleet) -> None:
    """Assign addresses on lo and dummy interfaces to a host if they are unique. Routing protocols announce such addresses."""
    owners_by_address: dict[str, list[str]] = {}
    for host in fleet.hosts:
        for address in host.facts["routed_addresses"]:
            owners_by_address.setdefault(address, []).append(host.name)
    for address, owners in owners_by_address.items():
        if len(owners) == 1:
            fleet.by_address.setdefault(address, owners)


def _add_unreachable_host(fleet: Fleet, registered: NsdbHost) -> None:
    """Fill in a host's ID and addresses from NSDB, if it did not report them itself."""
    name = registered["name"] or ""
    host_id = registered["id"]
    host = fleet.by_name.get(fleet.named(name) or fleet.named(short_name(name)))
    if host is None or not host_id or host.host_id:
        return
    if host_id in fleet.by_id:
        # Another host, possibly a clone, claims this ID, so the NSDB entry is ambiguous.
        if host.name not in fleet.by_id[host_id]:
            fleet.by_id[host_id].append(host.name)
        return
    fleet.by_id[host_id] = [host.name]
    if host.facts["addresses"] is not None:
        return
    for address in registered["addresses"]:
        if not is_everywhere(address, ""):
            fleet.by_address.setdefault(address, []).append(host.name)


def _add_resolved_names(fleet: Fleet) -> None:
    """Index the names of servers, as hosts resolve them."""
    owners_by_name: dict[str, set[str]] = {}
    for host in fleet.hosts:
        for lookup in host.facts["names"] or ():
            owners = set(map(fleet.named, lookup["addresses"])) - {""}
            owners_by_name.setdefault(lookup["name"], set()).update(owners)
    for name, owners in owners_by_name.items():
        if owners:
            fleet.by_address.setdefault(name, sorted(owners))


def _add_last_zookeeper_server(fleet: Fleet) -> None:
    """If exactly one server has no known address and one server address has no owner, match them up."""
    silent = [host.name for host in fleet.in_group("zookeeper") if host.facts["addresses"] is None]
    if len(silent) != 1:
        return
    configured: set[str] = set()
    for host in fleet.hosts:
        configured.update(server["host"] for server in host.zookeeper_config["servers"] or ())
    ownerless = [address for address in configured if address and address not in fleet.by_address]
    if len(ownerless) == 1:
        fleet.by_address[ownerless[0]] = silent


def about(state: str = "known", reason: str = "", evidence: Iterable[str] = (), shared: Iterable[Entry] = ()) -> Entry:
    """Where a list came from: commands that ran on each entry's own host, and commands that ran elsewhere."""
    return {"state": state, "reason": reason or None, "evidence": list(evidence), "shared": list(shared)}
