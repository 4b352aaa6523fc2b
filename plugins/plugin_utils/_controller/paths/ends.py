# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find a VM by whatever a person knows of it. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

import ipaddress
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from functools import cache, lru_cache
from typing import Literal, TypedDict

from ....module_utils._host.facts import HostFacts
from ....module_utils._host.facts.datapath import Port as DatapathPort
from ....module_utils._host.facts.links import Link
from ....module_utils._host.facts.path_flows import Counters, PathFlow
from ....module_utils._host.facts.routes import Route
from ....module_utils._host.facts.topology import Host, NeutronObjects, NeutronPort, Port, Topology
from ..texts import t
from . import vm_macs

# Any address outside.
EXTERNAL = "external"

ICMP, TCP, UDP = 1, 6, 17
_ANSWERED = (53, 123, 161)  # UDP ports of DNS, NTP and SNMP

Way = Literal["there", "back"]
Side = Literal["received", "sent"]  # as the host counts: it receives what the VM sends


class End(TypedDict):
    """One end of a path. Of an address outside of the cloud everything but asked and addresses is empty."""

    asked: str  # as the person wrote it
    outside: bool  # no VM of this cloud
    port: str  # UUID of the virtual port
    names: list[str]  # of the port in Neutron, of the VM in DHCP
    mac: str | None
    addresses: list[str]  # those of the VM itself
    floating: list[str]  # those that lead to it from outside
    interface: str | None  # the tap
    host_id: str | None  # UUID of the host that the port is bound to
    host: str | None  # that host's name, as it told NSDB
    alive: bool | None  # whether that host's agent has a session
    network: str  # UUID of the bridge
    network_name: str | None
    routers: list[str]  # names of the routers on the network
    admin_up: bool | None
    active: bool | None  # its agent has plugged it
    status: str | None  # in Neutron
    security_groups: list[str] | None  # their UUIDs; None when Neutron was not asked, or does not tell
    security_group_names: list[str]
    filtered: bool  # the port has a chain of rules
    troubles: list[str]  # why it has no network as far as MidoNet tells, and what Neutron says differently


@dataclass(frozen=True)
class Service:
    """What of the traffic is followed: everything, or one protocol (its number), or one port of the goal."""

    protocol: int | None = None
    port: int | None = None

    @property
    def may_be_one_way(self) -> bool:
        """Whether it is normal for the receiver to send nothing back."""
        return self.protocol not in (None, ICMP, TCP) and self.port not in _ANSWERED

    def has(self, flow: PathFlow, way: Way) -> bool:
        """Whether packets of a flow belong to it. ARP goes before everything."""
        if flow["arp"]:
            return True
        port = flow["to_port"] if way == "there" else flow["from_port"]
        return flow["protocol"] in (None, self.protocol or flow["protocol"]) and port in (None, self.port or port)


@dataclass(eq=False)
class Site:
    """Where an end's traffic enters and leaves the cloud: a tap or an uplink, with the facts of its host."""

    end: End
    host: str
    facts: HostFacts | None
    tunnel_addresses: frozenset[str]

    @property
    def name(self) -> str:
        return t("hop.outside") if self.end["asked"] == EXTERNAL else self.end["asked"]

    @property
    def where(self) -> str:
        return self.host or self.end["host"] or t("hop.unknown_host")

    @property
    def port(self) -> DatapathPort | None:
        """The tap in the datapath."""
        datapath = self.facts and self.facts["datapath"]
        return next((port for port in (datapath and datapath["ports"]) or () if port["name"] == self.end["interface"]), None)

    @property
    def link(self) -> Link | None:
        """The tap as an interface."""
        return next((one for one in (self.facts and self.facts["links"]) or () if one["name"] == self.end["interface"]), None)

    @property
    def seconds(self) -> float:
        """Time between the two samples of flows."""
        sampled = self.facts and self.facts["path_flows"]
        return max(1.0, sampled["seconds"] if sampled else 0)

    @property
    def counters(self) -> Counters | None:
        """What the host's side of the tap counted while flows were sampled: it receives what the VM sends."""
        sampled = self.facts and self.facts["path_flows"]
        return next((one for one in (sampled["counters"] if sampled else ()) if one["link"] == self.end["interface"]), None)

    @property
    def window(self) -> list[float]:
        """When the counters were read, by the host's clock: two times, or none. All captures were running meanwhile."""
        sampled = self.facts and self.facts["path_flows"]
        return sampled["window"] if sampled and len(sampled["window"]) == 2 else []

    def in_flows(self, side: Side) -> int:
        """The tap's packets that flows counted between the samples, whoever they were for; a lower bound."""
        sampled, number = self.facts and self.facts["path_flows"], self.port["number"] if self.port else None
        total = next((one[side] for one in (sampled["ports"] if sampled else ()) if one["number"] == number), 0)
        listed = (one for one in self.flows() or () if number in ([one["in_port"]] if side == "received" else one["out_ports"]))
        return max(total, sum(one["more"] for one in listed))

    def outside_flows(self, side: Side) -> int | None:
        """The tap's packets that no flow counted; an upper bound, and negative if the tap lost some. None without counters."""
        return self.counters[side] - self.in_flows(side) if self.counters else None

    def without_flow(self) -> float:
        """An estimate of the packets from the VM that left no flow, with the counter scaled to the time between the samples."""
        return self._scaled(self.counters["received"]) - self.in_flows("received") if self.counters else 0

    def forwarded_by_agent(self) -> float:
        """The same estimate for all VMs and uplinks of the host together."""
        sampled, datapath = (self.facts["path_flows"], self.facts["datapath"]) if self.facts else (None, None)
        if not sampled or not datapath:
            return 0
        received = {counters["link"]: counters["received"] for counters in sampled["counters"]}
        in_flows = {totals["number"]: totals["received"] for totals in sampled["ports"]}
        ports = [port for port in datapath["ports"] or () if port["kind"] == "netdev"]
        return max(0, sum(self._scaled(received.get(port["name"], 0)) - in_flows.get(port["number"], 0) for port in ports))

    def _scaled(self, packets: int) -> float:
        """A count over the window of the counters, scaled down to the shorter time between the samples of flows."""
        longer = (self.window[1] - self.window[0]) / self.seconds if self.window else 1
        return packets / max(1, longer)

    def sent_along_with(self, flows: Iterable[PathFlow]) -> int | None:
        """Packets that all of the host's flows sent to the same virtual port as these; None if flows were not totalled.

        Records without totals by tunnel key only show what went into the same tunnel port, for any destination.
        """
        sampled = self.facts and self.facts["path_flows"]
        if not sampled or not sampled["ports"]:
            return None
        if sampled["tunnel_keys"]:
            keys = {key for flow in flows for key in flow["tunnel_keys"]}
            return sum(totals["sent"] for totals in sampled["tunnel_keys"] if totals["key"] in keys)
        ports = {port for flow in flows for port in flow["out_ports"]}
        return sum(totals["sent"] for totals in sampled["ports"] if totals["number"] in ports)

    @property
    def pinged(self) -> bool:
        """Whether its host tested the path MTU."""
        return bool(self.facts and self.facts["probes"] and self.facts["probes"]["ping_full_size"])

    def flows(self) -> list[PathFlow] | None:
        told = self.facts and self.facts["path_flows"]
        return told["flows"] if told else None

    def passes_small_only(self, peers: frozenset[str]) -> bool:
        """Whether pings to a tunnel address get through, and full-size ones do not."""
        probes = self.facts and self.facts["probes"]
        small = [one["received"] for one in (probes and probes["ping"]) or () if one["peer"] in peers]
        full = [one["received"] for one in (probes and probes["ping_full_size"]) or () if one["peer"] in peers]
        return any(small) and bool(full) and not any(full)

    def _routes(self, peers: frozenset[str]) -> list[Route]:
        routes = (self.facts and self.facts["routes"]) or ()
        return [one for one in routes for peer in peers if one["destination"] == "default" or holds(one["destination"], peer)]

    def route_to(self, other: Site) -> Route | None:
        """The host's route to the other's tunnel address; None if it has no unicast route, or policy rules may choose another."""
        if not self.facts or len(other.tunnel_addresses) != 1 or not all(one["usual"] for one in self.facts["routing_rules"] or ()):
            return None
        routes = self._routes(other.tunnel_addresses)
        best = max(routes, key=lambda one: (int(one["destination"].partition("/")[2] or 0), -one["metric"]), default=None)
        return best if best and best["type"] == "unicast" else None

    def static_neighbours(self, peers: frozenset[str]) -> list[str]:
        """The peers, and the routers towards them, for which the host has a permanent ARP entry."""
        neighbours = self.facts["neighbours"] if self.facts else None
        hops = {*peers, *(one["gateway"] for one in self._routes(peers))}
        return [one["address"] for one in neighbours or () if one["state"] == "PERMANENT" and one["address"] in hops]

    def why(self, subsystem: str) -> str:
        if self.facts is None:
            return t("unseen.silent", host=self.where) if self.host or self.end["outside"] else t("unseen.inventory", host=self.where)
        about, datapath, sampled = self.facts["about"].get(subsystem), self.facts["datapath"], self.facts["path_flows"]
        if subsystem == "path_flows" and datapath is None:
            return self.why("datapath")
        if subsystem == "path_flows" and datapath and (sampled or (about and about["state"] == "not_applicable")):
            unread = sampled and sampled["unread"]
            return f"{self.where}: {unread}" if unread else t("unseen.flows", n=datapath["flows"] or 0, host=self.where)
        return f"{self.where}: {about['reason']}" if about and about["reason"] else t("unseen.other", host=self.where)


class NotFound(Exception):
    """Nothing, or more than one thing, is called so. One line."""


def find(topology: Topology, asked: str) -> End:
    """The VM, or the address outside, that is called so.

    asked  an address, a floating address, a MAC address, the UUID of a port, a tap, a name; "external" for any address outside

    Raises NotFound.
    """
    text = asked.strip().lower()
    if text == EXTERNAL:
        return _outside(asked, [])
    machines, neutron = _machines(topology), _neutron(topology)
    found = [one for one in machines if text in _names_of(one)]
    if len(found) == 1:
        groups = {one["id"]: one["name"] for side in (topology["neutron_copy"], neutron) if side for one in side["security_groups"] or ()}
        return {**found[0], "asked": asked, "security_group_names": [groups.get(one) or one for one in found[0]["security_groups"] or ()]}
    if found:
        shown = "; ".join(t("locate.candidate", port=one["port"], network=one["network_name"] or one["network"]) for one in found[:4])
        raise NotFound(t("locate.ambiguous", vm=asked, n=len(found), ports=shown))
    if any(one["address"] == text and not one["port"] for one in (neutron and neutron["floating_ips"]) or ()):
        raise NotFound(t("locate.not_attached", vm=asked))
    for one in (neutron and neutron["ports"]) or ():
        if text in {one["id"], one["mac"], (one["name"] or "").lower(), *(one["addresses"] or ())} - {"", None}:
            raise NotFound(t("locate.only_neutron", vm=asked, port=one["id"]))
    for lease in topology["leases"] or ():
        if text in {lease["address"], lease["mac"], (lease["name"] or "").lower()} - {"", None}:
            raise NotFound(t("locate.only_lease", vm=asked, mac=lease["mac"]))
    try:
        address = ipaddress.ip_address(text)
    except ValueError:
        raise NotFound(t("locate.no_port", vm=asked) + _doubt(topology)) from None
    inside = next((one for one in topology["subnets"] or () if holds(one["network"], text)), None)
    if inside or not machines or topology["leases"] is None:
        raise NotFound(t("locate.no_address", vm=asked, network=inside and inside["network"]) + _doubt(topology))
    return _outside(asked, [str(address)])


def names_by_id(topology: Topology) -> dict[str, str]:
    """What a person calls each host, network, router and chain, by UUID. A port is "of" its VM, router or network."""
    routers = {router["id"]: router["name"] or router["id"] for router in topology["routers"] or ()}
    networks = {bridge["id"]: bridge["name"] or bridge["id"] for bridge in topology["bridges"] or ()}
    names = {**routers, **networks}
    names.update({host["id"]: host["name"] for host in topology["hosts"] or () if host["name"]})
    names.update({chain["id"]: chain["name"] for chain in topology["chains"] or () if chain["name"]})
    for port in topology["all_ports"] or ():
        device = port["device"] or ""
        if device in routers:
            names[port["id"]] = t("owner.router", name=routers[device], address=port["address"])
        elif device in networks:
            names[port["id"]] = t("owner.network", name=networks[device])
    linked = {port["id"] for port in topology["all_ports"] or () if port["peer"]}
    for machine in _machines(topology):
        # The port of a network that leads to a router has a Neutron port too, but no VM.
        if machine["port"] in linked:
            continue
        if known := _known([*machine["addresses"], *machine["names"], machine["interface"]]):
            names[machine["port"]] = t("owner.vm", name=known[0])
    return names


def inventory_name(end: End, topology: Topology, addresses: Mapping[str, str | None]) -> str | None:
    """The inventory's name of the host that an end is bound to; None when it cannot be told.

    addresses  of each host of the inventory, the address that Ansible uses, if it is told
    """
    host = next((one for one in topology["hosts"] or () if one["id"] == end["host_id"]), None)
    if host is None:
        return None
    short = _short(host["name"])
    named = [name for name in addresses if _short(name) == short]
    same = [name for name, address in addresses.items() if address and address in host["addresses"]]
    return next(iter(named or same), None)


def sites(topology: Topology, facts: Mapping[str, HostFacts], end: End, host: str | None) -> list[Site]:
    """The tap of a VM; for the outside every uplink, also on gateways that did not answer."""

    def site(at: End, name: str | None) -> Site:
        addresses = (one["address"] for one in topology["members"] or () if at["host_id"] and one["host_id"] == at["host_id"])
        return Site(at, name or "", facts.get(name or ""), frozenset(address for address in addresses if address))

    if not end["outside"]:
        return [site(end, host)]
    asked = {agent["host_id"]: name for name, told in facts.items() if (agent := told["agent"])}
    hosts = {one["id"]: one for one in topology["hosts"] or ()}
    return [
        site(
            {
                **end, "port": port["id"], "interface": port["interface"], "host_id": owner["id"], "host": owner["name"],
                "alive": owner["alive"], "admin_up": port["admin_up"],
            },
            asked.get(owner["id"]),
        )
        for port in topology["all_ports"] or ()
        if port["kind"] == "router" and (owner := hosts.get(port["host_id"] or ""))
    ]  # fmt: skip


def _neutron(topology: Topology) -> NeutronObjects | None:
    """Neutron's own lists, else MidoNet's copy, whose status of a port is not kept up to date."""
    neutron, copy = topology["neutron"], topology["neutron_copy"]
    if neutron and neutron["ports"]:
        return neutron
    return copy and {**copy, "ports": [{**port, "status": None} for port in copy["ports"] or ()]}


def _short(name: str | None) -> str:
    return (name or "").partition(".")[0].lower()


def _outside(asked: str, addresses: list[str]) -> End:
    return {
        "asked": asked, "outside": True, "port": "", "names": [], "mac": None, "addresses": addresses, "floating": [], "interface": None,
        "host_id": None, "host": None, "alive": None, "network": "", "network_name": None, "routers": [], "admin_up": None, "active": None,
        "status": None, "security_groups": None, "security_group_names": [], "filtered": False, "troubles": [],
    }  # fmt: skip


def _machines(topology: Topology) -> list[End]:
    """The VMs behind all ports of bridges that are bound, belong to a port of Neutron, or have a tap."""
    ports = {port["id"]: port for port in topology["all_ports"] or ()}
    macs = vm_macs.by_port(topology)
    leases: dict[tuple[str, str], list[tuple[str | None, str | None]]] = {}
    for lease in topology["leases"] or ():
        leases.setdefault((lease["bridge"], lease["mac"]), []).append((lease["address"], lease["name"]))
    neutron = _neutron(topology)
    of_neutron = {one["id"]: one for one in (neutron and neutron["ports"]) or ()}
    floating: dict[str, list[str]] = {}
    # Where the two disagree, packets go where MidoNet's copy says.
    attached = (one for side in (neutron, topology["neutron_copy"]) if side for one in side["floating_ips"] or ())
    for address, owner in {one["address"]: one["port"] for one in attached if one["port"] and one["address"]}.items():
        floating.setdefault(owner, []).append(address)
    hosts = {one["id"]: one for one in topology["hosts"] or ()}
    networks = {one["id"]: one["name"] for one in topology["bridges"] or ()}
    routers = _routers(topology, ports)
    found = []
    for port in ports.values():
        if port["kind"] != "bridge" or not (port["host_id"] or port["vif"] or port["id"] in macs):
            continue
        twin = of_neutron.get(port["vif"] or port["id"])
        mac = macs.get(port["id"]) or (twin and twin["mac"]) or None
        given = leases.get((port["device"] or "", mac or ""), [])
        found.append(_machine(port, twin, mac, given, hosts.get(port["host_id"] or ""), floating, networks, routers))
    return found


def _machine(
    port: Port,
    twin: NeutronPort | None,
    mac: str | None,
    given: list[tuple[str | None, str | None]],
    host: Host | None,
    floating: Mapping[str, list[str]],
    networks: Mapping[str, str | None],
    routers: Mapping[str, list[str]],
) -> End:
    network = port["device"] or ""
    return {
        "asked": "",
        "outside": False,
        "port": port["id"],
        "names": _known([twin and twin["name"], *(name for _address, name in given)]),
        "mac": mac,
        "addresses": _known([*((twin and twin["addresses"]) or ()), *(address for address, _name in given)]),
        "floating": floating.get(port["vif"] or port["id"], []),
        "interface": port["interface"],
        "host_id": port["host_id"],
        "host": host and host["name"],
        "alive": host and host["alive"],
        "network": network,
        "network_name": networks.get(network),
        "routers": routers.get(network, []),
        "admin_up": port["admin_up"],
        "active": port["active"],
        "status": twin and twin["status"],
        "security_groups": twin and twin["security_groups"],
        "security_group_names": [],
        "filtered": bool(port.get("in_filter") or port.get("out_filter")),
        "troubles": [
            *_troubles(port, host),
            *(_disagreements(port, twin, mac, [address for address, _name in given if address]) if twin else ()),
        ],
    }


def _troubles(port: Port, host: Host | None) -> list[str]:
    """Why a VM has no network, by MidoNet's own word."""
    found = [t("locate.port_down")] if port["admin_up"] is False else []
    if not port["host_id"]:
        found.append(t("locate.unbound"))
    elif host is not None and host["alive"] is False:
        found.append(t("locate.no_session", host=host["name"] or host["id"]))
    elif port["active"] is False:
        found.append(t("locate.not_plugged"))
    return found


def _disagreements(port: Port, twin: NeutronPort, mac: str | None, given: list[str]) -> list[str]:
    """What Neutron has otherwise than MidoNet. What either does not tell is no disagreement."""
    found = []
    if twin["mac"] and mac and twin["mac"] != mac:
        found.append(t("locate.other_mac", neutron=twin["mac"], midonet=mac))
    missing = [address for address in twin["addresses"] or () if ":" not in address and given and address not in given]
    if missing:
        found.append(t("locate.other_address", neutron=", ".join(missing), midonet=", ".join(given)))
    if twin["status"] == "active" and not port["host_id"]:
        found.append(t("locate.active_in_neutron"))
    elif twin["status"] == "down" and port["active"]:
        found.append(t("locate.down_in_neutron"))
    return found


def _routers(topology: Topology, ports: Mapping[str, Port]) -> dict[str, list[str]]:
    """By network, the routers that it is linked to."""
    names = {one["id"]: one["name"] or one["id"] for one in topology["routers"] or ()}
    found: dict[str, list[str]] = {}
    for port in ports.values():
        peer = ports.get(port["peer"] or "")
        if port["kind"] == "bridge" and peer is not None and peer["kind"] == "router":
            found.setdefault(port["device"] or "", []).append(names.get(peer["device"] or "", peer["device"] or ""))
    return {network: sorted(set(some)) for network, some in found.items()}


def _known(values: Iterable[str | None]) -> list[str]:
    return list(dict.fromkeys(value for value in values if value))


def _names_of(end: End) -> set[str]:
    named = [end["port"], end["mac"], end["interface"], *end["names"], *end["addresses"], *end["floating"]]
    return {name.lower() for name in named if name}


def holds(network: str | None, address: str) -> bool:
    """Whether a network (address/length) contains an address; false when either is malformed."""
    try:
        return ipaddress.ip_address(address) in ipaddress.ip_network(network or "", strict=False)
    except ValueError:
        return False


def held_by(networks: Iterable[str | None]) -> Callable[[str], bool]:
    """A test whether one of many IPv4 networks contains an address. Malformed networks and addresses match nothing."""
    prefixes = {(one.prefixlen, one.network_address) for text in set(networks) if (one := _ipv4_network(text or ""))}
    lengths = {length for length, _first in prefixes}

    @cache
    def test(address: str) -> bool:
        return any((one := _ipv4_network(f"{address}/{length}")) and (length, one.network_address) in prefixes for length in lengths)

    return test


@lru_cache(maxsize=16384)
def _ipv4_network(text: str) -> ipaddress.IPv4Network | None:
    try:
        return ipaddress.IPv4Network(text, strict=False)
    except ValueError:
        return None


def _doubt(topology: Topology) -> str:
    """What was not asked, so that the answer may be elsewhere."""
    missing = [
        text
        for text, rows in (
            (t("locate.no_ports"), topology["all_ports"]),
            (t("locate.no_leases"), topology["leases"]),
            (t("locate.no_neutron"), _neutron(topology)),
        )
        if rows is None
    ]
    return f" ({'; '.join(missing)})" if missing else ""
