# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Host facts reduced to what cross-host checks need. PRIVATE to the collection.

A compute host has hundreds of taps. Their counters are never compared across hosts, so they are dropped to save memory.
"""

from __future__ import annotations

import ipaddress
import textwrap
from collections import Counter
from collections.abc import Collection, Hashable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import cached_property, lru_cache
from sys import intern
from typing import Any, TypeVar, cast

from ....module_utils._host.facts import About, HostFacts
from ....module_utils._host.facts.agent import Agent
from ....module_utils._host.facts.agent import Config as AgentConfig
from ....module_utils._host.facts.agent import Settings as AgentSettings
from ....module_utils._host.facts.cassandra import Cassandra
from ....module_utils._host.facts.cassandra import Config as CassandraConfig
from ....module_utils._host.facts.clock import Clock
from ....module_utils._host.facts.datapath import Datapath, Port
from ....module_utils._host.facts.host import Host as HostInfo
from ....module_utils._host.facts.links import Link
from ....module_utils._host.facts.nsdb import Nsdb
from ....module_utils._host.facts.probes import Probes
from ....module_utils._host.facts.sockets import Socket
from ....module_utils._host.facts.topology import Topology
from ....module_utils._host.facts.tunnels import Peer
from ....module_utils._host.facts.zookeeper import Config as ZookeeperConfig
from ....module_utils._host.facts.zookeeper import Zookeeper
from ....module_utils._host.parsers._parsed import blank
from ..packed import PackedList, Packer
from . import ip

Facts = Mapping[str, Any]
Entry = dict[str, Any]
T = TypeVar("T")

# Links that come with software and carry the same address on every host.
LOCAL_LINKS = ("lo", "virbr", "docker", "lxcbr", "lxdbr", "br-int", "metadata", "veth", "cni", "flannel", "podman")
# Every gateway's agent reaches the terminal of its Nth BGP daemon at 172.23.0.(2+4N), from 172.23.0.(1+4N): MidoNet's
# RoutingHandler, with links named mbgpN… up to 5.0 and bgp-XXXXXXX… from 5.2.
TERMINAL_LINKS = ("mbgp", "bgp-")
TERMINALS = ipaddress.ip_network("172.23.0.0/16")
# A smoke run has only one round, so it has no results for individual pairs and servers.
NO_SECOND_ROUND = "needs the second round, which did not run"
_LONGEST_REASON = 240  # characters for each API host: the reason is repeated in findings about every host
_ORDINARY = frozenset(range(1, 224)) - {127, 169}  # first bytes of IPv4 addresses that have no special meaning
_OWN = ("name", "hostname", "address", "uptime_s")
_REST = "topology.rest"
# Interface types that lead to local VMs and containers.
_GUESTS = ("veth", "tun", "dummy", "macvtap")
_LINK_FIELDS = ("name", "kind", "admin_up", "carrier", "mtu", "master", "parent", "mac", "flags")
_LINK_DETAILS = ("oper_state", "qdisc", "rx_errors", "tx_errors", "delta")
_AGENT_FIELDS = ("running", "uptime_s", "packages", "jvm_error", "ended_by", "ended_age_s")
_TAP_FIELDS = ("name", "kind", "admin_up", "carrier", "oper_state", "mtu", "master", "mac")


# Subsystems without data.
_INFO, _AGENT, _AGENT_CONFIG = blank(HostInfo), blank(Agent), blank(AgentConfig)
_CASSANDRA, _CLOCK, _NSDB = blank(Cassandra), blank(Clock), blank(Nsdb)
_PROBES, _ZOOKEEPER = blank(Probes), blank(Zookeeper)
_CASSANDRA_CONFIG, _ZOOKEEPER_CONFIG = blank(CassandraConfig), blank(ZookeeperConfig)


class Share(HostFacts):
    """The retained part of a host's facts: the subsystems in _KEPT, those that checks use, and these summaries of the rest."""

    agent_config: AgentConfig | None  # apart from "agent", because it is read often and is the same on most hosts
    agent_state: Agent  # only the _AGENT_FIELDS: the fleet reads them often, and the log is large
    agent_settings: AgentSettings | None
    own_links: dict[str, Link] | None  # the _LINK_FIELDS of all interfaces but taps
    link_counters: dict[str, Link]  # their _LINK_DETAILS
    taps: dict[str, Link]
    own_addresses: list[tuple[str, str, int | None, str | None]]  # those that no other host may have: address, link, prefix length, MAC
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
    facts: Share = field(repr=False)
    # Its IPv4 addresses, which every server asks for: address, link, address as a number, prefix length, whether a default route uses it.
    sources: tuple[tuple[str, str, int, int, bool], ...]
    host_id: str | None
    # Also read for every host again and again, and so never compressed.
    hostname: str | None
    asked_at: float | None  # in seconds since 1970, by the controller's clock
    info: HostInfo  # without the fields that differ from host to host
    about: Mapping[str, About]

    @property
    def own_info(self) -> HostInfo:
        return self.facts["host"] or _INFO

    @property
    def links(self) -> Mapping[str, Link] | None:
        """The interfaces other than taps."""
        return self.facts["own_links"]

    @property
    def all_links(self) -> Mapping[str, Link]:
        return {**(self.links or {}), **self.facts["taps"]}

    @property
    def port_names(self) -> frozenset[str] | None:
        return self.facts["port_names"]

    @property
    def tunnel_ports(self) -> Mapping[str, Port]:
        return self.facts["tunnel_ports"]

    @property
    def bgpd_age_s(self) -> int | None:
        """How long the host's oldest BGP daemon has been running."""
        return max((one["age_s"] or 0 for one in self.facts["processes"] or () if one["program"] == "bgpd"), default=None)

    @property
    def agent(self) -> Agent:
        return self.facts["agent_state"]

    @property
    def agent_config(self) -> AgentConfig:
        return self.facts["agent_config"] or _AGENT_CONFIG

    @property
    def cassandra(self) -> Cassandra:
        return self.facts["cassandra"] or _CASSANDRA

    @property
    def cassandra_config(self) -> CassandraConfig:
        return self.cassandra["config"] or _CASSANDRA_CONFIG

    @property
    def clock(self) -> Clock:
        return self.facts["clock"] or _CLOCK

    @property
    def nsdb(self) -> Nsdb:
        return self.facts["nsdb"] or _NSDB

    @property
    def probes(self) -> Probes:
        return self.facts["probes"] or _PROBES

    @property
    def zookeeper(self) -> Zookeeper:
        return self.facts["zookeeper"] or _ZOOKEEPER

    @property
    def zookeeper_config(self) -> ZookeeperConfig:
        return self.zookeeper["config"] or _ZOOKEEPER_CONFIG

    def servers(self, service: str) -> list[str]:
        """The "zookeeper" or "cassandra" servers in the agent's configuration."""
        return self.agent_config["zookeeper_servers" if service == "zookeeper" else "cassandra_servers"] or []

    def get(self, subsystem: str) -> Any:
        return self.facts.get(subsystem)

    def section(self, subsystem: str) -> Facts:
        """A subsystem that is a mapping; empty when it is not known."""
        value = self.facts.get(subsystem)
        return value if isinstance(value, dict) else {}

    def rows(self, subsystem: str) -> list[Facts]:
        """A subsystem that is a list; empty when it is not known."""
        value = self.facts.get(subsystem)
        return value if isinstance(value, list) else []

    def link(self, name: str | None) -> Link | None:
        """An interface by name; None if it does not exist or the interfaces are unknown."""
        if name and name.startswith("tap"):
            return self.facts["taps"].get(name)
        return (self.links or {}).get(name or "") or self.facts["taps"].get(name or "")

    def reason(self, subsystem: str) -> str:
        """Why a subsystem's data is missing or partial; empty if there is no reason."""
        about = self.about.get(subsystem)
        return about["reason"] if about else ""

    def why(self, subsystem: str) -> str:
        """Why a subsystem is not known."""
        return self.reason(subsystem) or f"no {subsystem} data from {self.name}"

    def state(self, subsystem: str) -> str:
        """How well a subsystem is known: known, partial, unknown or not_applicable."""
        about = self.about.get(subsystem)
        return about["state"] if about else "unknown"

    def is_complete(self, subsystem: str, *items: str) -> bool:
        """Whether the subsystem's lists are complete: none of its commands (or of the given ones) was truncated."""
        about = self.about.get(subsystem)
        if not about or not about["cut"]:
            return True
        return bool(items) and set(items).isdisjoint(about["cut"])

    def is_in(self, *groups: str) -> bool:
        return groups[0] in self.groups if len(groups) == 1 else not set(groups).isdisjoint(self.groups)

    @property
    def is_plain_router(self) -> bool:
        """Whether the host is a gateway without an agent, which speaks BGP with its own FRR or Quagga."""
        return not self.is_agent and "gateway" in (self.info["without_agent"] or ())

    @property
    def is_agent(self) -> bool:
        return "compute" in self.groups or "gateway" in self.groups


_KEPT = {
    "about", "host", "routes", "routing_rules", "neighbours", "filesystems", "clock", "firewall", "agent", "nsdb", "zookeeper", "cassandra",
    "api", "bgp", "topology", "probes", "server_pings", "security", "link_settings", "kernel_log", "names",
}  # fmt: skip


def read_host(facts: HostFacts, also: Collection[str] = (), packer: Packer | None = None) -> Host:
    """Keep what the fleet needs of one host's facts. also: what checks need (Check.parts); packer: compresses what is kept."""
    info, agent = facts["host"] or _INFO, facts["agent"]
    links, datapath, kernel, sockets = facts["links"], facts["datapath"], facts["kernel"], facts["sockets"]
    ports, stack, tunnels = datapath and datapath["ports"], facts["stack"], facts["tunnels"]
    taps = {link["name"]: _slim(link) for link in links or () if link["kind"] == "tun" or link["name"].startswith("tap")}
    own = {link["name"]: link for link in links or () if link["name"] not in taps}
    share: dict[str, Any] = {
        "agent_config": agent and agent["config"],
        "agent_state": {key: (agent or _AGENT).get(key) for key in _AGENT_FIELDS},
        "agent_settings": agent and agent["settings"],
        "own_links": None if links is None else {name: {key: link.get(key) for key in _LINK_FIELDS} for name, link in own.items()},
        "link_counters": {name: {key: link.get(key) for key in _LINK_DETAILS} for name, link in own.items()},
        "taps": taps,
        "tunnel_seconds": tunnels and tunnels["seconds"],
        "sent_to": tunnels and [row for row in tunnels["peers"] if row["direction"] == "to"],
        "received_from": tunnels and [row for row in tunnels["peers"] if row["direction"] == "from"],
        "macs": [link["mac"] for name, link in own.items() if link["mac"] and name != "lo"],
        "port_names": _port_names(datapath),
        "flows": datapath and datapath["flows"],
        "tunnel_ports": {port["name"]: port for port in ports or () if port["name"].startswith(("tngre", "tnvxlan"))},
        "has_nftables": bool(kernel and kernel["nftables_in_use"]),
        "namespace_ports": _namespace_ports(sockets),
        "udp_owners": _udp_owners(sockets),
        "kernel_udp_ports": _kernel_udp_ports(sockets),
        "carrier_changes": {one["link"]: one["delta"] for one in (stack and stack["carrier_changes"]) or () if one["delta"]},
        "processes": [process for process in facts["processes"] or () if process["program"] != "qemu"],
        "addresses": facts["addresses"] and [row for row in facts["addresses"] if not str(row["address"]).startswith(("fe80:", "::1"))],
        **{name: value if name in _KEPT else _wanted(name, value, also) for name, value in facts.items() if name in _KEPT or name in also},
    }
    groups = tuple(map(intern, info["groups"] or ()))
    clock = facts["clock"] or _CLOCK
    share["about"] = _same(tuple(map(id, facts["about"].values())), facts["about"])
    common = {key: value for key, value in info.items() if key not in _OWN}
    host = Host(
        name=info["name"] or "",
        groups=_once(groups),
        facts=cast(Share, share),
        sources=tuple(_sources(facts)),
        host_id=agent and agent["host_id"],
        hostname=info["hostname"],
        asked_at=None if clock["epoch_s"] is None or clock["skew_s"] is None else float(clock["epoch_s"] - clock["skew_s"]),
        info=_same(repr(common), common),
        about=share["about"],
    )
    rows: list[tuple[Facts, Facts]] = [(row, own.get(row["link"]) or {}) for row in share["addresses"] or () if row["address"]]
    share["own_addresses"] = [
        (row["address"], row["link"] or "", row["prefix_length"], link.get("mac")) for row, link in rows if not is_shared(host, row)
    ]
    share["routed_addresses"] = [
        row["address"] for row, link in rows if row["scope"] == "global" and (row["link"] == "lo" or link.get("kind") == "dummy")
    ]
    if packer:
        host.facts = cast(Share, packer.pack(share, plain=("about", "topology", "flows", "has_nftables", "tunnel_seconds")))
    return host


def _wanted(name: str, subsystem: object, parts: Collection[str]) -> object:
    return {key: value for key, value in subsystem.items() if f"{name}.{key}" in parts} if isinstance(subsystem, dict) else subsystem


@lru_cache(maxsize=64)
def _once(value: Any) -> Any:
    """One object for values that every host has."""
    return value


@lru_cache(maxsize=256)
def _box(_key: Hashable) -> list[Any]:
    return []


def _same(key: Hashable, value: Any) -> Any:
    """Like _once() for values that cannot be hashed: the first one that came with this key."""
    box = _box(key)
    box[:] = box or [value]
    return box[0]


def _sources(facts: HostFacts) -> Iterator[tuple[str, str, int, int, bool]]:
    default = {route["link"] or "" for route in facts["routes"] or () if route["destination"] == "default"}
    for row in facts["addresses"] or ():
        link, length = intern(row["link"] or ""), row["prefix_length"]
        if row["family"] == "inet" and length is not None and 0 <= length <= 32 and (number := ip.ipv4(row["address"])) is not None:
            yield _once((row["address"], link, number, length, link in default))


def _port_names(datapath: Datapath | None) -> frozenset[str] | None:
    if datapath is None:
        return None
    if not datapath["exists"]:
        return frozenset()
    return None if datapath["ports"] is None else frozenset(port["name"].strip() for port in datapath["ports"])


def _namespace_ports(sockets: list[Socket] | None) -> dict[str, frozenset[int]]:
    found: dict[str, set[int]] = {}
    for row in sockets or ():
        if row["protocol"] == "tcp":
            found.setdefault(row["namespace"] or "", set()).add(row["port"])
    return {namespace: frozenset(ports) for namespace, ports in found.items()}


def _udp_owners(sockets: list[Socket] | None) -> dict[int, tuple[str, ...]] | None:
    if sockets is None:
        return None
    rows = (row for row in sockets if row["protocol"] == "udp" and not row["namespace"] and row["owners"])
    return {row["port"]: tuple(str(owner["name"]) for owner in row["owners"]) for row in rows}


def _kernel_udp_ports(sockets: list[Socket] | None) -> frozenset[int]:
    rows = [row for row in sockets or () if row["protocol"] == "udp" and not row["namespace"]]
    # Only root can see who owns a port.
    told = any(row["owners"] for row in rows)
    return frozenset(row["port"] for row in rows if told and not row["owners"])


class _SlimLink(dict[str, Any]):
    """A link with few of its fields; the others read as null."""

    def __missing__(self, name: str) -> None:
        return None


def _slim(link: Facts) -> Link:
    return cast(Link, _SlimLink(zip(_TAP_FIELDS, map(link.get, _TAP_FIELDS), strict=True)))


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


def most_common(values: Iterable[T]) -> T | None:
    """The most frequent value. The greatest wins a tie, so that the result does not depend on order."""
    counted = Counter(values)
    if not counted:
        return None
    most = max(counted.values())
    return max((value for value, number in counted.items() if number == most), key=lambda value: (str(type(value)), value))


@lru_cache(maxsize=4096)
def is_everywhere(address: str, link: str) -> bool:
    """Whether any host may have this address: loopback, link-local, libvirt and container bridges, or MidoNet's BGP vty links."""
    if link.startswith(LOCAL_LINKS):
        return True
    number = ip.ipv4(address)
    if number and number >> 24 in _ORDINARY and not link.startswith(TERMINAL_LINKS):
        return False
    parsed = ip.address(address)
    if parsed is None:
        return True
    if parsed in TERMINALS and link.startswith(TERMINAL_LINKS):
        return True
    return parsed.is_loopback or parsed.is_link_local or parsed.is_multicast or parsed.is_unspecified


def is_shared(host: Host, row: Facts) -> bool:
    """Whether other hosts may also have this address, because it is not reachable from outside.

    That applies to interfaces without ARP (service addresses on dummies), bridges without an uplink (containers), and interfaces that
    disappeared during collection.
    """
    name = str(row.get("link") or "")
    if is_everywhere(str(row.get("address") or ""), name):
        return True
    links = host.links
    if links is None:
        return False
    link = links.get(name) or host.link(name)
    if link is None:
        return host.is_complete("links")
    if link.get("kind") == "dummy" or "NOARP" in (link.get("flags") or ()):
        return True
    return link.get("kind") == "bridge" and all(
        one.get("kind") in _GUESTS or str(one["name"]).startswith("tap") for one in links.values() if one.get("master") == name
    )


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
    _inside: dict[int, dict[int, list[tuple[int, Host, str]]]] = field(default_factory=dict)

    @cached_property
    def agents(self) -> list[Host]:
        return [host for host in self.hosts if host.is_agent]

    @cached_property
    def identities(self) -> dict[str, list[str]]:
        """The inverse of by_id: each host's IDs in NSDB."""
        found: dict[str, list[str]] = {}
        for identity, holders in self.by_id.items():
            for holder in holders:
                found.setdefault(holder, []).append(identity)
        return found

    @cached_property
    def bindings(self) -> Iterable[tuple[str, str, str, str]]:
        """NSDB's bindings, sorted: (inventory host or "", interface, virtual port, ID of the host)."""
        rows = (((row["interface"] or "").strip(), (row["port"] or "").strip(), row["host_id"]) for row in self.topology["bindings"] or ())
        return self.new_list(sorted({(self.member(host), name, port, intern(host)) for name, port, host in rows if host and name}))

    def new_list(self, entries: Iterable[Any] = ()) -> PackedList[Any]:
        """A list for many entries per host, which is compressed if the hosts are."""
        return PackedList(entries, compress=bool(self.hosts) and not isinstance(self.hosts[-1].facts, dict))

    def rows(self, name: str) -> Iterable[Facts] | None:
        """A list from the virtual topology; None if no API host returned it."""
        value = self.topology.get(name)
        return value if isinstance(value, (list, PackedList)) else None

    def is_complete(self, *items: str) -> bool:
        """Whether the topology lists from these commands are complete."""
        host = self.by_name.get(self.topology_host)
        return host is None or host.is_complete("topology", *items)

    def shared(self, item: str) -> list[Entry]:
        """The API host's evidence, which applies to the whole fleet. midonet-cli is only a fallback for the REST API."""
        host = self.by_name.get(self.topology_host)
        told = host.about.get("topology") if host is not None else None
        if told is not None and _REST in told["evidence"] and item not in told["evidence"]:
            item = _REST
        return [{"host": self.topology_host, "item": item}] if self.topology_host else []

    def inside(self, network: str) -> list[tuple[int, Host, str]]:
        """The IPv4 addresses in a network (address/length), with their hosts, numbered in the order of hosts and of their addresses.

        Each prefix length gets an index on first use, because scanning the fleet for every host would be quadratic.
        """
        address, _slash, prefix = network.partition("/")
        asked, length = ip.ipv4(address), int(prefix) if prefix.isdecimal() else -1
        if asked is None or not 0 <= length <= 32:
            return []
        if length not in self._inside:
            index: dict[int, list[tuple[int, Host, str]]] = {}
            for number, (host, source) in enumerate((one, own) for one in self.hosts for own in one.sources):
                index.setdefault(source[2] >> (32 - length), []).append((number, host, source[0]))
            self._inside[length] = index
        return self._inside[length].get(asked >> (32 - length), [])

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
        owner = self.named(address) or ("" if is_address(address) else self.named(address.split(".", 1)[0]))
        return owner or (address if is_address(address) else None)

    def member(self, host_id: str) -> str:
        """The inventory host with an identity in NSDB; empty when none or several have it."""
        holders = self.by_id.get(host_id, ())
        return holders[0] if len(holders) == 1 else ""


def index(hosts: list[Host]) -> Fleet:
    """Map addresses, names and NSDB IDs to inventory names."""
    fleet = Fleet(hosts, {host.name: host for host in hosts})
    _read_topology(fleet)
    for host in hosts:
        names = [host.name, host.hostname or "", host.own_info["address"] or ""]
        own = [one[0] for one in host.facts["own_addresses"]]
        for name in dict.fromkeys([*names, *own]):
            if name and fleet.by_name.get(name, host) is host:  # an inventory name means that host, whoever else uses it
                fleet.by_address.setdefault(name, []).append(host.name)
        identity = host.host_id
        if identity:
            fleet.by_id.setdefault(identity, []).append(host.name)
    _add_routed_addresses(fleet)
    _add_unreachable_hosts(fleet)
    _add_names(fleet)
    _know_the_last_server(fleet, "zookeeper", _zookeeper_addresses(fleet))
    return fleet


def _add_routed_addresses(fleet: Fleet) -> None:
    """Assign addresses on lo and dummy interfaces to a host if they are unique. Routing protocols announce such addresses."""
    found: dict[str, list[str]] = {}
    for host in fleet.hosts:
        for address in host.facts["routed_addresses"]:
            found.setdefault(address, []).append(host.name)
    for address, owners in found.items():
        if len(owners) == 1 and address not in fleet.by_address:
            fleet.by_address[address] = owners


def _read_topology(fleet: Fleet) -> None:
    reasons = []
    for host in fleet.hosts:
        if not host.is_in("api"):
            continue
        told, state = host.facts["topology"], host.state("topology")
        if told and (state == "known" or not fleet.topology_host):
            fleet.topology, fleet.topology_host = told, host.name
            if state == "known":
                return
        reasons.append(f"{host.name}: {textwrap.shorten(host.why('topology'), _LONGEST_REASON, placeholder=' …')}")
    words = "the API returned partial data" if fleet.topology_host else "the API returned nothing"
    fleet.topology_reason = f"{words} ({'; '.join(reasons[:3])})" if reasons else "the inventory has no API host"


def _add_unreachable_hosts(fleet: Fleet) -> None:
    """Fill in the IDs and addresses of unreachable hosts from NSDB."""
    for row in fleet.rows("hosts") or ():
        name, identity = str(row.get("name") or ""), row.get("id")
        found = fleet.named(name) or fleet.named(name.split(".", 1)[0])
        host = fleet.by_name.get(found)
        if host is None or not identity or host.host_id:
            continue
        if identity in fleet.by_id:
            # Another host, possibly a clone, claims this ID, so the NSDB entry is ambiguous.
            if found not in fleet.by_id[identity]:
                fleet.by_id[identity].append(found)
            continue
        fleet.by_id[identity] = [found]
        if host.get("addresses") is None:
            for address in row.get("addresses") or ():
                if not is_everywhere(address, ""):
                    fleet.by_address.setdefault(address, []).append(found)


def _add_names(fleet: Fleet) -> None:
    """Names of servers, as hosts resolve them."""
    found: dict[str, set[str]] = {}
    for host in fleet.hosts:
        for row in host.rows("names"):
            owners = {owner for address in row.get("addresses") or () if (owner := fleet.named(address))}
            found.setdefault(str(row.get("name")), set()).update(owners)
    for name, owners in found.items():
        if name not in fleet.by_address and owners:
            fleet.by_address[name] = sorted(owners)


def _zookeeper_addresses(fleet: Fleet) -> set[str]:
    configs = (host.section("zookeeper").get("config") or {} for host in fleet.hosts)
    return {str(server["host"]) for config in configs for server in config.get("servers") or () if server.get("host")}


def _know_the_last_server(fleet: Fleet, group: str, addresses: set[str]) -> None:
    """If exactly one server has no known address and one server address has no owner, match them up."""
    silent = [host.name for host in fleet.hosts if host.is_in(group) and host.get("addresses") is None]
    free = [address for address in addresses if address not in fleet.by_address]
    if len(silent) == 1 and len(free) == 1:
        fleet.by_address[free[0]] = [silent[0]]


def about(state: str = "known", reason: str = "", evidence: Iterable[str] = (), shared: Iterable[Entry] = ()) -> Entry:
    """Where a list came from: items read on each entry's own host, and items read elsewhere."""
    return {"state": state, "reason": reason or None, "evidence": list(evidence), "shared": list(shared)}


Lists = dict[str, tuple[Any, Entry]]  # a builder's result: each list and its status, by name
