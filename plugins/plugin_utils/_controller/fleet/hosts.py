# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Host facts reduced to what cross-host checks need. PRIVATE to the collection.

A compute host has hundreds of taps. Their counters are never compared across hosts, so they are dropped to save memory.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any, Literal, NamedTuple, cast

from ....module_utils._host.agent.facts import Agent
from ....module_utils._host.agent.facts import Config as AgentConfig
from ....module_utils._host.agent.facts import Settings as AgentSettings
from ....module_utils._host.agent.processes import Process
from ....module_utils._host.api.facts import Api
from ....module_utils._host.cassandra.facts import Cassandra
from ....module_utils._host.cassandra.facts import Config as CassandraConfig
from ....module_utils._host.facts import About, HostFacts
from ....module_utils._host.nsdb.facts import Nsdb
from ....module_utils._host.overlay.datapath import Datapath, Port, Sample
from ....module_utils._host.overlay.datapath import Growth as DatapathGrowth
from ....module_utils._host.overlay.tunnels import KeyDrops, Peer, Tunnels
from ....module_utils._host.parsing.parsed import blank
from ....module_utils._host.underlay.addresses import Address
from ....module_utils._host.underlay.clock import Clock
from ....module_utils._host.underlay.host import Host as HostInfo
from ....module_utils._host.underlay.links import Growth as LinkGrowth
from ....module_utils._host.underlay.links import Link
from ....module_utils._host.underlay.neighbours import Neighbour
from ....module_utils._host.underlay.probes import Probes
from ....module_utils._host.underlay.routes import Route
from ....module_utils._host.underlay.routing_rules import RoutingRule
from ....module_utils._host.underlay.sockets import Socket
from ....module_utils._host.underlay.stack import CarrierChanges, Discard, ProxyArp, Stack
from ....module_utils._host.zookeeper.facts import Config as ZookeeperConfig
from ....module_utils._host.zookeeper.facts import Zookeeper
from ..network import ip
from ..network.addresses import host_of, is_everywhere
from ..speed.packed import Packer
from ..speed.sharing import shared, shared_by_key

# Subsystems that are kept whole.
_KEPT_SUBSYSTEMS = frozenset(
    "about host routes routing_rules neighbours filesystems clock firewall agent nsdb zookeeper cassandra api bgp probes "
    "server_pings security link_settings kernel_log names metadata libvirt bonds ipsec queues connectivity watch".split()
)
_NEVER_PACKED = ("about", "flows", "has_nftables", "tunnel_seconds")
_PER_HOST_FIELDS = ("name", "hostname", "address", "uptime_s")
_AGENT_FIELDS = ("running", "uptime_s", "starting", "packages", "jvm_error", "last_output", "ended_by", "ended_age_s", "pipeline")
_LINK_FIELDS = ("name", "kind", "admin_up", "carrier", "mtu", "master", "parent", "mac", "flags")
_LINK_DETAILS = ("oper_state", "qdisc", "rx_packets", "rx_errors", "tx_errors", "delta")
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
    datapath_growth: DatapathGrowth | None
    tunnel_ports: dict[str, Port]
    tunnel_seconds: float | None  # between the two samples of the flows
    datapath_samples: list[Sample]
    sent_to: list[Peer] | None  # the peers of "tunnels", by direction
    received_from: list[Peer] | None
    key_drops: list[KeyDrops] | None
    has_nftables: bool
    namespace_ports: dict[str, frozenset[int]]  # listening TCP ports by BGP namespace; "" is the host's own
    listeners: list[Socket] | None  # a server's TCP sockets in its own namespace; None on other hosts
    udp_owners: dict[int, tuple[str, ...]] | None  # programs that hold UDP ports
    kernel_udp_ports: frozenset[int]  # UDP ports that no program holds
    log_ages: dict[str, int]  # by service, the seconds since it last wrote to any of its logs
    carrier_changes: dict[str, int]  # between the two samples, of the interfaces that had any
    member_failures: dict[str, int]  # likewise, the link failures that bonds counted for their members
    ip_forward: bool | None
    proxy_arp: ProxyArp | None
    stack_discards: list[Discard] | None
    stack_seconds: float | None  # between the two samples
    tap_drops: dict[str, LinkGrowth]  # of the taps that dropped packets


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

    def address_beside(self, other: str) -> str | None:
        """The host's own address in the network of another address; None if it has none there."""
        for own in self.addresses:
            if ip.is_in_network(f"{own['address']}/{own['prefix_length']}", other):
                return own["address"]
        return None

    def lacks_link(self, name: str) -> bool:
        """Whether an interface is known not to exist."""
        return self.links is not None and self.is_complete("links") and self.link(name) is None

    @property
    def port_names(self) -> frozenset[str] | None:
        return self.facts["port_names"]

    @property
    def tunnel_ports(self) -> Mapping[str, Port]:
        return self.facts["tunnel_ports"]

    def tunnels_are_idle(self, counter: Literal["rx_packets", "tx_packets"]) -> bool:
        """Whether no tunnel port counted a packet between the samples. Counters that were reset prove nothing."""
        deltas = [port["delta"] for port in self.tunnel_ports.values()]
        return bool(deltas) and all(delta and delta[counter] == 0 for delta in deltas)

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
        """The "zookeeper" or "cassandra" servers that the host's agent or API server is configured with."""
        if service == "zookeeper":
            api_config = self.api["config"]
            return self.agent_config["zookeeper_servers"] or (api_config and api_config["zookeeper_servers"]) or []
        settings = self.facts["agent_settings"]
        central = (settings["cassandra_servers"] or []) if settings and self.is_agent else []
        # Where nobody has set the servers, mn-conf gives a loopback address.
        return self.agent_config["cassandra_servers"] or [server for server in central if not ip.is_loopback(host_of(server))]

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
        "listeners": _listeners(facts),
        **_udp_summaries(facts["sockets"]),
        **_stack_summaries(facts["stack"]),
        "log_ages": _log_ages(facts),
        "processes": [process for process in facts["processes"] or () if process["program"] != "qemu"],
        "addresses": _without_local_ipv6(facts["addresses"]),
    }


def _link_summaries(links: list[Link] | None) -> dict[str, Any]:
    if links is None:
        return {"own_links": None, "link_counters": {}, "taps": {}, "tap_drops": {}, "macs": []}
    taps = {link["name"]: _slim_tap(link) for link in links if _is_tap(link)}
    others = {link["name"]: link for link in links if link["name"] not in taps}
    return {
        "own_links": {name: _pick(link, _LINK_FIELDS) for name, link in others.items()},
        "link_counters": {name: _pick(link, _LINK_DETAILS) for name, link in others.items()},
        "taps": taps,
        "tap_drops": {link["name"]: link["delta"] for link in links if _has_drops(link) and link["name"] in taps},
        "macs": [link["mac"] for name, link in others.items() if link["mac"] and name != "lo"],
    }


def _has_drops(link: Link) -> bool:
    return link["delta"] is not None and bool(link["delta"]["drop_ratio"])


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
        return {"tunnel_seconds": None, "sent_to": None, "received_from": None, "key_drops": None}
    return {
        "tunnel_seconds": tunnels["seconds"],
        "sent_to": [peer for peer in tunnels["peers"] if peer["direction"] == "to"],
        "received_from": [peer for peer in tunnels["peers"] if peer["direction"] == "from"],
        "key_drops": tunnels["key_drops"],
    }


def _datapath_summaries(datapath: Datapath | None) -> dict[str, Any]:
    if datapath is None:
        return {"port_names": None, "flows": None, "datapath_growth": None, "datapath_samples": [], "tunnel_ports": {}}
    ports = datapath["ports"] or ()
    return {
        "port_names": _port_names(datapath),
        "flows": datapath["flows"],
        "datapath_growth": datapath["delta"],
        "datapath_samples": datapath["samples"],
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


def _listeners(facts: HostFacts) -> list[Socket] | None:
    is_server = facts["zookeeper"] or facts["cassandra"] or facts["api"]
    if not is_server or facts["sockets"] is None:
        return None
    return [socket for socket in facts["sockets"] if socket["protocol"] == "tcp" and not socket["namespace"]]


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


def _log_ages(facts: HostFacts) -> dict[str, int]:
    ages: dict[str, int] = {}
    for file in facts["files"]["found"] if facts["files"] else ():
        if file["kind"] == "log" and file["service"] and file["age_s"] is not None:
            ages[file["service"]] = min(file["age_s"], ages.get(file["service"], file["age_s"]))
    return ages


def _stack_summaries(stack: Stack | None) -> dict[str, Any]:
    if stack is None:
        unknown = dict.fromkeys(("ip_forward", "proxy_arp", "stack_discards", "stack_seconds"))
        return {"carrier_changes": {}, "member_failures": {}, **unknown}
    return {
        "carrier_changes": _growth_by_link(stack["carrier_changes"]),
        "member_failures": _growth_by_link(stack["member_failures"]),
        "ip_forward": stack["ip_forward"],
        "proxy_arp": stack["proxy_arp"],
        "stack_discards": stack["discards"],
        "stack_seconds": stack["delta"]["seconds"] if stack["delta"] else None,
    }


def _growth_by_link(counters: Iterable[CarrierChanges] | None) -> dict[str, int]:
    return {counter["link"]: counter["delta"] for counter in counters or () if counter["delta"]}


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
