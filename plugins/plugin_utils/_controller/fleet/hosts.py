# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Wrap one host's facts with the lookups that builders of fleet facts need."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import cache, cached_property
from typing import Any, Literal, cast

from msgspec import Struct

from ....module_utils._host.agent.config import Config as AgentConfig
from ....module_utils._host.agent.facts import Agent
from ....module_utils._host.api.server import Api
from ....module_utils._host.cassandra.cassandra_yaml import Config as CassandraConfig
from ....module_utils._host.cassandra.facts import Cassandra
from ....module_utils._host.evidence import describe
from ....module_utils._host.facts import HostFacts
from ....module_utils._host.nsdb.connections import Nsdb
from ....module_utils._host.overlay.datapath import Datapath
from ....module_utils._host.overlay.mm_dpctl import Port
from ....module_utils._host.overlay.tunnels import Peer, Tunnels
from ....module_utils._host.parsing.parsed import blank
from ....module_utils._host.underlay.clock import Clock
from ....module_utils._host.underlay.host import Host as HostInfo
from ....module_utils._host.underlay.ip_addr import Address
from ....module_utils._host.underlay.links import Link
from ....module_utils._host.underlay.listening import NamespaceSocket
from ....module_utils._host.underlay.network_stack import Stack
from ....module_utils._host.underlay.probes import Probes
from ....module_utils._host.zookeeper.facts import Zookeeper
from ....module_utils._host.zookeeper.zoo_cfg import Config as ZookeeperConfig
from ..linux.routing import SourceAddress
from ..network import ip
from ..texts import field_label
from ..three_valued import certain
from .entry import Facts

# Interface types that lead to local VMs and containers.
_VIRTUAL_PORT_KINDS = ("veth", "tun", "dummy", "macvtap")


_blank_record: Callable[[type], Any] = cache(blank)  # all hosts share one blank record of each type


def _or_unknown[Record](facts: Record | None, kind: type[Record]) -> Record:
    """Return a dict of facts, or if it is missing, a dict with None for every key of the TypedDict `kind`."""
    return facts or cast(Record, _blank_record(kind))


class OwnAddress(Struct, frozen=True):
    """An address that no other host may have."""

    host: str
    address: str
    link: str
    prefix_length: int | None
    mac: str | None


class Host:
    """One host's facts, with convenient lookups. Unknown values are None.

    A subsystem is a top-level key of the facts, such as "agent" or "routes". In the attributes named after subsystems, an unknown record
    has None in every field and an unknown list is empty.

    Attributes:
        facts: The original facts, in which an unknown subsystem is None and so differs from an empty one.
        about: The collection status of each subsystem.
        name: The inventory name.
        host_id: The agent's UUID in NSDB.
    """

    def __init__(self, facts: HostFacts, is_collected_again: bool = False) -> None:
        self.facts = facts
        self.is_collected_again = is_collected_again  # the facts are from a confirmation round
        self.about = facts["about"]
        self.info = _or_unknown(facts["host"], HostInfo)
        self.name = self.info["name"] or ""
        self.groups = tuple(self.info["groups"] or ())
        self.lost_samples = self.info["lost_samples"] or []
        self.agent = _or_unknown(facts["agent"], Agent)
        self.agent_config = _or_unknown(self.agent["config"], AgentConfig)
        self.api = _or_unknown(facts["api"], Api)
        self.cassandra = _or_unknown(facts["cassandra"], Cassandra)
        self.cassandra_config = _or_unknown(self.cassandra["config"], CassandraConfig)
        self.clock = _or_unknown(facts["clock"], Clock)
        self.datapath = _or_unknown(facts["datapath"], Datapath)
        self.nsdb = _or_unknown(facts["nsdb"], Nsdb)
        self.probes = _or_unknown(facts["probes"], Probes)
        self.stack = _or_unknown(facts["stack"], Stack)
        self.tunnels = _or_unknown(facts["tunnels"], Tunnels)
        self.zookeeper = _or_unknown(facts["zookeeper"], Zookeeper)
        self.zookeeper_config = _or_unknown(self.zookeeper["config"], ZookeeperConfig)
        self.neighbours = facts["neighbours"] or []
        self.processes = [process for process in facts["processes"] or () if process["program"] != "qemu"]
        self.routes = facts["routes"] or []
        self.routing_rules = facts["routing_rules"] or []
        self.host_id = self.agent["host_id"]
        self.hostname = self.info["hostname"]

    @property
    def collected_at(self) -> float | None:
        """When the host's clock was sampled, in seconds since 1970 by the controller's clock."""
        if self.clock["epoch_s"] is None or self.clock["skew_s"] is None:
            return None
        return float(self.clock["epoch_s"] - self.clock["skew_s"])

    # --- roles

    def is_in(self, *groups: str) -> bool:
        """Return whether the host is in any of these inventory groups."""
        if len(groups) == 1:
            return groups[0] in self.groups
        return not set(groups).isdisjoint(self.groups)

    @property
    def is_agent(self) -> bool:
        """Whether the host is a compute host or gateway that is expected to run a MidoNet agent."""
        return "compute" in self.groups or "gateway" in self.groups

    @property
    def is_plain_router(self) -> bool:
        """Whether the host is a gateway without an agent, which speaks BGP with its own FRR or Quagga."""
        return not self.is_agent and "gateway" in (self.info["without_agent"] or ())

    # --- interfaces and addresses

    @cached_property
    def links(self) -> Mapping[str, Link] | None:
        """The interfaces other than taps, by name; None if the interfaces are unknown."""
        links = self.facts["links"]
        return None if links is None else {link["name"]: link for link in links if link["name"] not in self.taps}

    @cached_property
    def taps(self) -> Mapping[str, Link]:
        """The tun/tap devices and any other interfaces named tap*, by name."""
        return {link["name"]: link for link in self.facts["links"] or () if link["kind"] == "tun" or link["name"].startswith("tap")}

    @cached_property
    def all_links(self) -> Mapping[str, Link]:
        """All interfaces including taps, by name; empty if they are unknown."""
        return {**(self.links or {}), **self.taps}

    def link(self, name: str | None) -> Link | None:
        """Return the interface with this name, or None if it does not exist or the interfaces are unknown."""
        return self.all_links.get(name or "")

    @cached_property
    def macs(self) -> list[str]:
        """The MAC addresses of all interfaces except taps and lo."""
        return [link["mac"] for name, link in (self.links or {}).items() if link["mac"] and name != "lo"]

    @cached_property
    def addresses(self) -> list[Address]:
        """The host's IP addresses, except IPv6 link-local and loopback addresses."""
        return [assigned for assigned in self.facts["addresses"] or () if not assigned["address"].startswith(("fe80:", "::1"))]

    @cached_property
    def source_addresses(self) -> tuple[SourceAddress, ...]:
        """The IPv4 addresses that the host can send from."""
        return tuple(_source_addresses(self.facts))

    @cached_property
    def own_addresses(self) -> list[OwnAddress]:
        """The host's addresses that must be unique in the fleet."""
        return list(_own_addresses(self))

    def address_in_subnet_of(self, other: str) -> str | None:
        """Return the host's first address whose subnet contains the address `other`, or None."""
        for assigned in self.addresses:
            if ip.is_in_network(f"{assigned['address']}/{assigned['prefix_length']}", other):
                return assigned["address"]
        return None

    def lacks_link(self, name: str) -> bool:
        """Return whether an interface is known not to exist, which requires a complete list of interfaces."""
        return self.lists_all("links") and self.link(name) is None

    # --- the datapath

    @cached_property
    def datapath_port_names(self) -> frozenset[str] | None:
        """The names of the datapath's ports; None if they are unknown."""
        if self.datapath["exists"] is False:
            return frozenset()
        if self.datapath["ports"] is None:
            return None
        return frozenset(port["name"].strip() for port in self.datapath["ports"])

    @cached_property
    def tunnel_ports(self) -> Mapping[str, Port]:
        """The datapath's GRE and VXLAN tunnel ports, by name."""
        return {port["name"]: port for port in self.datapath["ports"] or () if port["name"].startswith(("tngre", "tnvxlan"))}

    def tunnel_flows(self, direction: Literal["to", "from"]) -> list[Peer]:
        """Return the totals of the datapath flows to, or from, each tunnel peer."""
        return [peer for peer in self.tunnels["peers"] or () if peer["direction"] == direction]

    def tunnels_are_idle(self, counter: Literal["rx_packets", "tx_packets"]) -> bool:
        """Return whether this counter is known to have stayed the same on every tunnel port between the two samples.

        A port without a delta, for example after a counter reset, proves nothing and makes the result False.
        """
        deltas = [port["delta"] for port in self.tunnel_ports.values()]
        return bool(deltas) and all(delta and delta[counter] == 0 for delta in deltas)

    # --- services

    def sockets(self, protocol: Literal["tcp", "udp"], namespace: str = "") -> list[NamespaceSocket]:
        """Return the listening sockets in a BGP daemon's network namespace, or by default in the host's own."""
        sockets = self.facts["sockets"] or ()
        return [socket for socket in sockets if socket["protocol"] == protocol and (socket["namespace"] or "") == namespace]

    def is_listening(self, port: int, namespace: str = "") -> bool | None:
        """Return whether a TCP port is listening in a network namespace, by default the host's own.

        Return None if the port was not found and the socket list is empty or truncated, for example without root.
        """
        ports = {socket["port"] for socket in self.sockets("tcp", namespace)}
        return certain(port in ports, is_complete=bool(ports) and self.is_complete("sockets"))

    def process_age_s(self, *programs: str) -> int | None:
        """Return the age in seconds of the oldest process of these programs, or None if none is running."""
        ages = [process["age_s"] or 0 for process in self.processes if process["program"] in programs]
        return max(ages, default=None)

    def configured_servers(self, service: str) -> list[str]:
        """Return the "zookeeper" or "cassandra" servers that the host is configured to use.

        The agent's configuration takes precedence. The fallback is the API server's configuration for ZooKeeper, and mn-conf for Cassandra.
        """
        if service == "zookeeper":
            api_config = self.api["config"]
            api_servers = api_config["zookeeper_servers"] if api_config else None
            return self.agent_config["zookeeper_servers"] or api_servers or []
        return self.agent_config["cassandra_servers"] or cassandra_servers_in(self.agent["settings"] if self.is_agent else None)

    # --- what is missing, and why

    def collection_error(self, subsystem: str) -> str:
        """Return why the facts of a subsystem, such as "links", are missing or partial, or "" if no reason was recorded."""
        status = self.about.get(subsystem)
        return status["reason"] if status else ""

    def why_missing(self, subsystem: str) -> str:
        """Return why the facts of a subsystem are missing, with a generic text if no reason was recorded."""
        return self.collection_error(subsystem) or f"no {field_label(subsystem)} data from {self.name}"

    def command_error(self, subsystem: str, command_id: str) -> str:
        """Return the recorded reasons for a subsystem's missing facts that concern one command, or "" if there are none."""
        status = self.about.get(subsystem)
        return describe(gap for gap in status["gaps"] if gap["command_id"] == command_id) if status else ""

    def collection_state(self, subsystem: str) -> str:
        """Return the collection status of a subsystem's facts: "known", "partial", "unknown" or "not_applicable"."""
        status = self.about.get(subsystem)
        return status["state"] if status else "unknown"

    def is_complete(self, subsystem: str, *command_ids: str) -> bool:
        """Return whether none of a subsystem's commands, or none of the given ones, had its output truncated.

        This is also true for a subsystem that was not collected; lists_all() rules that out.
        """
        status = self.about.get(subsystem)
        truncated_commands = status["cut"] if status else None
        if not truncated_commands:
            return True
        return bool(command_ids) and set(command_ids).isdisjoint(truncated_commands)

    def lists_all(self, subsystem: str) -> bool:
        """Return whether a subsystem's list was collected in full, so that anything absent from it does not exist."""
        return cast(Facts, self.facts)[subsystem] is not None and self.is_complete(subsystem)


def _source_addresses(facts: HostFacts) -> Iterator[SourceAddress]:
    """Yield the host's valid IPv4 addresses, noting for each whether a default route uses its interface."""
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
        yield SourceAddress(assigned["address"], link, number, length, has_default_route=link in default_links)


def _own_addresses(host: Host) -> Iterator[OwnAddress]:
    """Yield the host's addresses that no other host may have, each with its interface's MAC address."""
    links = host.links or {}
    for assigned in host.addresses:
        name = assigned["link"] or ""
        if not is_host_internal_address(host, assigned["address"], name):
            mac = links[name]["mac"] if name in links else None
            yield OwnAddress(host.name, assigned["address"], name, assigned["prefix_length"], mac)


def routed_addresses(host: Host) -> Iterator[str]:
    """Yield the global addresses on lo and dummy interfaces, which a routing protocol may announce."""
    links = host.links or {}
    for assigned in host.addresses:
        if not assigned["address"] or assigned["scope"] != "global":
            continue
        name = assigned["link"]
        is_dummy = name in links and links[name]["kind"] == "dummy"
        if name == "lo" or is_dummy:
            yield assigned["address"]


def cassandra_servers_in(settings: Mapping[str, Any] | None) -> list[str]:
    """Return the Cassandra servers in an agent's settings from mn-conf, which reports a loopback address if none was ever configured."""
    servers = (settings["cassandra_servers"] or []) if settings else []
    return [server for server in servers if not ip.is_loopback(ip.host_of(server))]


def is_host_internal_address(host: Host, address: str, link_name: str) -> bool:
    """Return whether other hosts may legitimately have the same address, because it is not reachable from outside the host.

    This applies to addresses that every host has, interfaces without ARP (service addresses on dummies), bridges without an uplink
    (containers), and interfaces that disappeared during collection.
    """
    if ip.is_host_local(address, link_name):
        return True
    links = host.links
    if links is None:
        return False
    link = links.get(link_name) or host.link(link_name)
    if link is None:
        return host.is_complete("links")  # absent from a complete list, so it disappeared
    if link["kind"] == "dummy" or "NOARP" in (link["flags"] or ()):
        return True
    return link["kind"] == "bridge" and _has_only_virtual_ports(link_name, links.values())


def _has_only_virtual_ports(bridge: str, links: Iterable[Link]) -> bool:
    """Return whether all ports of a Linux bridge lead to local VMs and containers."""
    return all(link["kind"] in _VIRTUAL_PORT_KINDS for link in links if link["master"] == bridge)
