# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The virtual topology, indexed. Asking for something that was not read, or not in full, raises NotSimulated."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping
from functools import cached_property
from typing import TypeVar

from ....module_utils._host.facts._nsdb.listings import Change
from ....module_utils._host.facts.topology import Balancers, Lease, NeutronCopy, NeutronPort, NeutronRouter, Port, Router, Topology
from ....module_utils._host.parsers._parsed import blank
from ....module_utils._host.parsers.neutron_list import FloatingAddress
from ....module_utils._host.parsers.neutron_list import Rule as GroupRule
from ....module_utils._host.parsers.neutron_list import Subnet as NeutronSubnet
from ....module_utils._host.parsers.rest_balancers import Part as BalancerPart
from ....module_utils._host.parsers.rest_bridges import Bridge, Subnet
from ....module_utils._host.parsers.rest_chains import Rule
from ....module_utils._host.parsers.rest_routers import Route
from ..network.prefixes import contains, is_ipv4, network

__all__ = [
    "BalancerPart",
    "Bridge",
    "Change",
    "FloatingAddress",
    "GroupRule",
    "Lease",
    "NeutronPort",
    "NeutronRouter",
    "NeutronSubnet",
    "NotSimulated",
    "Port",
    "Route",
    "Router",
    "Rule",
    "Subnet",
    "VirtualTopology",
    "group_by",
    "is_active",
    "is_bound",
    "is_neutrons_own",
    "is_uplink",
    "may_use",
    "named_groups",
    "own_filters",
]

T = TypeVar("T")
Listed = TypeVar("Listed", Port, Bridge, Router, NeutronPort)

# Neutron's translation names a chain after its object: OS_SG_<id>_INGRESS, OS_PRE_ROUTING_<id>.
_CHAIN_NAME = re.compile(r"(?P<prefix>[A-Z0-9_]+)_(?P<owner>[0-9a-f-]{36})(?P<suffix>_[A-Z_]+)?")
# Agents do not read Neutron's copies, which have the same IDs as the objects that were made of them.
_NEUTRON_CLASSES = ("Neutron", "SecurityGroup", "FloatingIp")


class NotSimulated(Exception):
    """The simulation cannot go on. The message is a clause that says why."""


def group_by(objects: Iterable[T] | None, key: Callable[[T], str | None]) -> dict[str, list[T]]:
    groups: dict[str, list[T]] = defaultdict(list)
    for listed in objects or ():
        groups[key(listed) or ""].append(listed)
    return dict(groups)


def _by_id(objects: Iterable[Listed] | None) -> dict[str, Listed]:
    return {listed["id"]: listed for listed in objects or ()}


def _leases_path(subnet: Subnet) -> str:
    return f"/bridges/{subnet['bridge']}/dhcp/{str(subnet['network']).replace('/', '_')}/hosts"


def is_bound(port: Port) -> bool:
    """Whether packets leave the virtual topology at this port."""
    return bool(port["host_id"] and port["interface"]) or port["kind"] == "vxlan"


def is_active(port: Port) -> bool:
    """Whether a port is bound, and not known to be inactive. Not all releases tell."""
    return is_bound(port) and port["active"] is not False


def is_uplink(port: Port) -> bool:
    """The port of a service container is bound too, but leads nowhere."""
    return port["kind"] == "router" and is_bound(port) and not port["container"]


def is_neutrons_own(port: NeutronPort | None) -> bool:
    """Whether a port belongs to DHCP, a router or a load balancer rather than to a VM."""
    return port is not None and str(port["kind"]).startswith(("network:", "neutron:"))


def may_use(port: NeutronPort, address: str) -> bool:
    """Whether Neutron gave a port this address, or allows it as a pair. Raises MalformedAddress."""
    return address in (port["addresses"] or ()) or any(contains(prefix, address) for prefix in port["address_pairs"] or ())


def named_groups(rule: Rule) -> list[str]:
    """The address groups and port groups that a rule refers to."""
    fields = (rule["source_group"], rule["destination_group"], rule["port_group"], rule["in_port_group"], rule["out_port_group"])
    return list(filter(None, fields))


class VirtualTopology:
    """Bridges, routers, ports and chains, as the agents see them. Read-only.

    `neutron` is what Neutron sent. It gives names and tells who has an address, but it decides no packet's outcome.
    """

    def __init__(self, facts: Topology) -> None:
        self.facts = facts
        self.neutron = facts["neutron_copy"] or blank(NeutronCopy)
        self.ports = _by_id(facts["all_ports"])
        self.bridges = _by_id(facts["bridges"])
        self.routers = _by_id(facts["routers"])
        self.chain_names = {chain["id"]: chain["name"] or chain["id"] for chain in facts["chains"] or ()}
        self.neutron_ports = _by_id(self.neutron["ports"])
        reading = facts.get("reading")
        self.changing = frozenset(reading["changing"] if reading else ())  # whatever seems wrong with these may be an edit under way
        self._complete = frozenset(facts["complete_lists"] or ())
        self._ports = group_by(self.ports.values(), lambda port: port["device"])
        self._routes = group_by(facts["routes"], lambda route: route["router"])
        self._subnets = group_by(facts["subnets"], lambda subnet: subnet["bridge"])
        self._missing_chains: dict[str, list[str]] = {}
        self.conditions: dict[int, tuple[Rule, object]] = {}  # the simulation's cache
        self._missing_groups: dict[str, list[str]] = {}

    @cached_property
    def _rules(self) -> dict[str, list[Rule]]:
        return group_by(sorted(self.facts["rules"] or (), key=lambda rule: rule["position"] or 0), lambda rule: rule["chain"])

    def was_read(self, path: str) -> bool:
        """Whether the list at this path of the API was read in full."""
        return path in self._complete

    def has_rules_of(self, chain: str | None) -> bool:
        return f"/chains/{chain}/rules" in self._complete

    def has_leases_of(self, subnet: Subnet) -> bool:
        return _leases_path(subnet) in self._complete

    def _require(self, path: str, what: str) -> None:
        if not self.was_read(path):
            raise NotSimulated(f"{what} could not be read in full ({path})")

    def port(self, port_id: str | None) -> Port:
        """Raises NotSimulated if the port is not listed."""
        if port_id not in self.ports:
            raise NotSimulated(f"port {port_id} is not in the list of ports")
        return self.ports[port_id]

    def ports_of(self, device: str) -> list[Port]:
        """Raises NotSimulated if the list was not read in full."""
        self._require("/ports", "the list of ports")
        return self._ports.get(device, [])

    def peer(self, port: Port) -> Port | None:
        return self.ports.get(port["peer"] or "")

    def router_ports_on(self, bridge: str) -> list[Port]:
        """The router ports that are linked to a bridge. Raises NotSimulated."""
        self._require("/ports", "the list of ports")
        return self._router_ports_by_bridge.get(bridge, [])

    @cached_property
    def _router_ports_by_bridge(self) -> dict[str, list[Port]]:
        linked = [port for port in self.ports.values() if port["kind"] == "router" and self.peer(port)]
        return group_by(linked, lambda port: self.port(port["peer"])["device"])

    def router_port_with(self, bridge: str, address: str | None) -> Port | None:
        """The router port on a bridge that has this IP or MAC address. Raises NotSimulated."""
        self._require("/ports", "the list of ports")
        return self._router_ports_by_address.get((bridge, address))

    @cached_property
    def _router_ports_by_address(self) -> dict[tuple[str, str | None], Port]:
        by_address: dict[tuple[str, str | None], Port] = {}
        for bridge, ports in self._router_ports_by_bridge.items():
            for port in ports:
                for address in filter(None, (port["address"], port["mac"])):
                    by_address.setdefault((bridge, address), port)
        return by_address

    @cached_property
    def uplinks(self) -> dict[str, list[Port]]:
        """By router."""
        return group_by((port for port in self.ports.values() if is_uplink(port) and port["device"]), lambda port: port["device"])

    def known_rules(self, chain: str) -> list[Rule]:
        """Like rules(), as far as they were read."""
        return self._rules.get(chain, [])

    def known_ports(self, device: str) -> list[Port]:
        """Like ports_of(), as far as they were read."""
        return self._ports.get(device, [])

    def known_addresses(self, group: str) -> list[str]:
        """The IPv4 addresses in a group, as far as they were read."""
        return list(filter(is_ipv4, self._members.get(group, ())))

    def known_routes(self, router: str) -> list[Route]:
        """Like routes(), as far as they were read."""
        return self._routes.get(router, [])

    def rules(self, chain: str) -> list[Rule]:
        """In the order in which they run. Raises NotSimulated."""
        if not self.has_rules_of(chain):
            self._require(f"/chains/{chain}/rules", f"chain {self.chain_names.get(chain, chain)}")
        return self._rules.get(chain, [])

    def routes(self, router: str) -> list[Route]:
        """Raises NotSimulated if the list was not read in full."""
        self._require(f"/routers/{router}/routes", "a router's routes")
        return self._routes.get(router, [])

    def addresses_in(self, group: str) -> frozenset[str]:
        """Raises NotSimulated if the list was not read in full."""
        if self.is_missing_group(group):
            raise NotSimulated(f"address group {group} does not exist, so agents cannot load the rule that names it")
        self._require(f"/ip_addr_groups/{group}/ip_addrs", "an address group")
        return self._members.get(group, frozenset())

    def ports_in(self, group: str) -> frozenset[str]:
        """Raises NotSimulated if the list was not read in full."""
        self._require(f"/port_groups/{group}/ports", "a port group")
        return self._members.get(group, frozenset())

    @cached_property
    def _members(self) -> dict[str, frozenset[str]]:
        groups = group_by(self.facts["group_members"], lambda member: member["group"])
        return {group: frozenset(member["member"] for member in members) for group, members in groups.items()}

    def subnets(self, bridge: str) -> list[Subnet]:
        """Raises NotSimulated if the list was not read in full."""
        self._require(f"/bridges/{bridge}/dhcp", "a network's DHCP settings")
        return self._subnets.get(bridge, [])

    def ipv6_subnets(self, bridge: str) -> list[Subnet]:
        """Those that 5.x keeps among a bridge's DHCP subnets. Raises NotSimulated or MalformedAddress."""
        return [subnet for subnet in self.subnets(bridge) if network(str(subnet["network"])).version == 6]

    def leases(self, subnet: Subnet) -> Mapping[str, Lease]:
        """By MAC address. A port with several addresses in the subnet has several entries, and the agent uses the first.

        Raises NotSimulated.
        """
        path = _leases_path(subnet)
        self._require(path, "a subnet's DHCP entries")
        return self._leases.get(path, {})

    @cached_property
    def _leases(self) -> dict[str, dict[str, Lease]]:
        by_path = group_by(self.facts["leases"], lambda lease: f"/bridges/{lease['bridge']}/dhcp/{lease['subnet']}/hosts")
        return {path: {lease["mac"]: lease for lease in reversed(leases)} for path, leases in by_path.items()}

    def port_of_mac(self, bridge: str, mac: str) -> str | None:
        """From the bridge's MAC table. Raises NotSimulated."""
        self._require(f"/bridges/{bridge}/mac_table", "a network's MAC table")
        return self._tables.get((bridge, mac))

    def mac_of_address(self, bridge: str, address: str) -> str | None:
        """From the bridge's ARP table. Raises NotSimulated."""
        self._require(f"/bridges/{bridge}/arp_table", "a network's ARP table")
        return self._tables.get((bridge, address))

    @cached_property
    def _tables(self) -> dict[tuple[str | None, str | None], str | None]:
        """Both kinds of table: (bridge, IP address) → MAC address, and (bridge, MAC address) → port."""
        tables: dict[tuple[str | None, str | None], str | None] = {}
        for entry in self.facts["table_entries"] or ():
            if entry["address"]:
                tables[entry["bridge"], entry["address"]] = entry["mac"]
            elif not entry["vlan"]:
                tables[entry["bridge"], entry["mac"]] = entry["port"]
        return tables

    @property
    def balancers(self) -> Balancers:
        """Raises NotSimulated if a list was not read in full."""
        if self.facts["load_balancers"] is None:
            raise NotSimulated("the lists of load balancers could not be read in full")
        return self.facts["load_balancers"]

    @cached_property
    def pool_routers(self) -> dict[str, str]:
        """By pool, the router of its load balancer."""
        parts = self.facts["load_balancers"]
        routers = {router["load_balancer"]: router["id"] for router in self.routers.values() if router["load_balancer"]}
        pools = parts["pools"] if parts else []
        return {pool["id"]: routers[pool["balancer"]] for pool in pools if pool["balancer"] in routers}

    @cached_property
    def floating_ips(self) -> dict[str, list[FloatingAddress]]:
        """Neutron's floating IPs by port."""
        return group_by(self.neutron["floating_ips"], lambda floating: floating["port"])

    @cached_property
    def neutron_subnets(self) -> dict[str, list[NeutronSubnet]]:
        """By network."""
        return group_by(self.neutron["subnets"], lambda subnet: subnet["network"])

    @cached_property
    def neutron_routers(self) -> dict[str, NeutronRouter]:
        return {router["id"]: router for router in self.neutron["routers"] or ()}

    @cached_property
    def group_names(self) -> dict[str, str | None]:
        return {group["id"]: group["name"] for group in self.neutron["security_groups"] or ()}

    @cached_property
    def group_rules(self) -> dict[str, list[GroupRule]]:
        """Neutron's rules by security group."""
        return group_by(self.neutron["security_group_rules"], lambda rule: rule["group"])

    @cached_property
    def group_ports(self) -> dict[str, list[NeutronPort]]:
        """Neutron's ports by security group."""
        members: dict[str, list[NeutronPort]] = {}
        for port in self.neutron_ports.values():
            for group in port["security_groups"] or ():
                members.setdefault(group, []).append(port)
        return members

    @cached_property
    def group_addresses(self) -> dict[str, set[str]]:
        """The fixed addresses of Neutron's ports, by security group."""
        return {group: {address for port in ports for address in port["addresses"] or ()} for group, ports in self.group_ports.items()}

    @cached_property
    def external_networks(self) -> set[str | None]:
        """Those on which Neutron's routers have their gateways."""
        return {port["network"] for port in self.neutron_ports.values() if port["kind"] == "network:router_gateway"}

    def chain_owner(self, chain: str | None) -> tuple[str, str]:
        """A chain's role, such as OS_SG_INGRESS, and the UUID of the object that it was made for. Both are empty for other chains."""
        match = _CHAIN_NAME.fullmatch(self.chain_names.get(chain or "", ""))
        if match is None:
            return "", ""
        return match["prefix"] + (match["suffix"] or ""), match["owner"]

    def chain_for(self, role: str, owner: str) -> str | None:
        """The inverse of chain_owner()."""
        return self._chains_by_owner.get((role, owner))

    @cached_property
    def _chains_by_owner(self) -> dict[tuple[str, str], str]:
        return {self.chain_owner(chain): chain for chain in self.chain_names}

    @cached_property
    def rules_by_id(self) -> dict[str | None, Rule]:
        return {rule["id"]: rule for rules in self._rules.values() for rule in rules}

    @cached_property
    def routes_by_id(self) -> dict[str | None, Route]:
        return {route["id"]: route for routes in self._routes.values() for route in routes}

    @cached_property
    def changes(self) -> list[Change]:
        """The last writes to the newest objects, newest first; empty unless the topology comes from NSDB."""
        return [change for change in self.facts.get("changes") or () if not str(change["kind"]).startswith(_NEUTRON_CLASSES)]

    @cached_property
    def last_changes(self) -> dict[str | None, Change]:
        """By the ID of the object."""
        return {change["id"]: change for change in reversed(self.changes)}

    def is_missing(self, chain: str) -> bool:
        """Whether a chain is known not to exist. One that was made after the list was read is not."""
        if chain in self.chain_names:
            return False
        may_be_new = self.has_rules_of(chain) or chain in self.changing
        return self.was_read("/chains") and not may_be_new

    def is_missing_group(self, group: str) -> bool:
        """Whether an address group or port group is known not to exist."""
        if self._has_members_of(group):
            return False
        return group in (self.facts.get("missing_groups") or ()) or self._is_absent_from_nsdb(group)

    def knows_group(self, group: str) -> bool:
        """Whether a group's members were read, or it is known not to exist."""
        return self._has_members_of(group) or self.is_missing_group(group)

    def _has_members_of(self, group: str) -> bool:
        return self.was_read(f"/ip_addr_groups/{group}/ip_addrs") or self.was_read(f"/port_groups/{group}/ports")

    def is_missing_device(self, device: str) -> bool:
        """Whether a bridge or router is known not to exist."""
        return device not in self.bridges and device not in self.routers and self._is_absent_from_nsdb(device)

    def _is_absent_from_nsdb(self, unlisted: str) -> bool:
        """Only a whole reading of NSDB can tell. The API's lists are from different moments."""
        reading = self.facts.get("reading")
        if reading is None or reading["unread"] or reading["broken"]:
            return False
        return self.was_read("/ports") and unlisted not in self.changing

    def filters_of(self, device: str) -> list[str]:
        """The chains of a bridge or router itself."""
        if device in self.routers:
            return [*self.routers[device]["in_filters"], *self.routers[device]["out_filters"]]
        return own_filters(self.bridges[device]) if device in self.bridges else []

    def reachable_chains(self, chains: Iterable[str]) -> list[str]:
        """These chains and all that they jump to, as far as their rules were read."""
        reached = dict.fromkeys(chains)
        pending = list(reached)
        while pending:
            targets = [rule["jump_chain"] for rule in self._rules.get(pending.pop(), ()) if rule["jump_chain"]]
            pending += [chain for chain in targets if chain not in reached]
            reached.update(dict.fromkeys(targets))
        return list(reached)

    def rules_reached(self, chains: Iterable[str | None]) -> list[Rule]:
        """The rules of these chains and of all that they jump to, as far as they were read."""
        return [rule for chain in self.reachable_chains(filter(None, chains)) for rule in self.known_rules(chain)]

    def missing_chains(self, device: str) -> list[str]:
        """The chains that an agent needs to load a device with all its ports, and that do not exist."""
        if device not in self._missing_chains:
            self._missing_chains[device] = self._find_missing_chains(device)
        return self._missing_chains[device]

    def _find_missing_chains(self, device: str) -> list[str]:
        missing = list(filter(self.is_missing, self._chains_to_load(device)))
        presumed = (name for port in self._ports.get(device, ()) for name in self._missing_group_chains(port))
        return missing or list(dict.fromkeys(presumed))

    def missing_groups(self, device: str) -> list[str]:
        """Like missing_chains(), for the groups that any rule of those chains names, whether a packet gets as far as that rule or not."""
        if device not in self._missing_groups:
            rules = (rule for chain in self._chains_to_load(device) for rule in self.known_rules(chain))
            named = dict.fromkeys(group for rule in rules for group in named_groups(rule))
            self._missing_groups[device] = list(filter(self.is_missing_group, named))
        return self._missing_groups[device]

    def _chains_to_load(self, device: str) -> list[str]:
        filters = self.filters_of(device)
        for port in self._ports.get(device, ()):
            # A port that is being deleted loses its binding first. Its chains may be gone by the time that they are listed.
            is_in_use = port["peer"] or is_active(port)
            filters += [chain for chain in own_filters(port) if is_in_use or chain in self.chain_names]
        return self.reachable_chains(filters)

    def _missing_group_chains(self, port: Port) -> list[str]:
        """Names of the chains that a port's unread filters must jump to, and that are gone. Deleting a chain leaves the jumps to it."""
        neutron_port = self.neutron_ports.get(port["id"])
        if neutron_port is None or not self.was_read("/chains") or not is_bound(port):
            return []
        names = []
        for chain, direction in ((port["in_filter"], "EGRESS"), (port["out_filter"], "INGRESS")):
            if not chain or self.has_rules_of(chain):
                continue
            groups = neutron_port["security_groups"] or ()
            names += [f"OS_SG_{group}_{direction}" for group in groups if not self.chain_for(f"OS_SG_{direction}", group)]
        return names


def own_filters(owner: Port | Bridge) -> list[str]:
    """The inbound and the outbound chain, as far as they are set."""
    return list(filter(None, (owner["in_filter"], owner["out_filter"])))
