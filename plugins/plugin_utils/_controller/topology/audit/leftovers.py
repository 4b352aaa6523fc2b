# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find objects that MidoNet still has, or leaves enabled, after Neutron has deleted or disabled them.

Objects that Neutron never created do not count as leftovers.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping

from ...grouping import group_by
from ...network.ip import is_ipv4
from ..explain import admin_state, api_repairs, names
from ..explain.api_repairs import Request, repair
from ..explain.names import NamedObject
from ..model import FloatingAddress, NeutronNetwork, NeutronPort, NeutronRouter, Port, Rule, Topology
from ..relations import neighbours
from ..simulation.nat import is_static
from .cloud import Cloud, Kind, Problem


def translations(cloud: Cloud, neutron_router: NeutronRouter) -> Iterator[Problem]:
    """Yield a problem for each floating IP whose NAT rules remain on a router after it was released or moved.

    Static NAT that Neutron did not create is ignored. Nothing is reported unless all of Neutron's floating IPs were read.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    topology = cloud.topology
    router = neutron_router.id
    if not topology.neutron.floating_ips.is_intact:
        return
    rules = [rule for rule in topology.rules_reached(topology.device(router).filters) if is_static(rule) and rule.targets]
    by_pair = group_by(rules, lambda rule: " ".join(_address_pair(rule)))
    for pair_rules in by_pair.values():
        public, fixed = _address_pair(pair_rules[0])
        floating = cloud.floating_ips.get(public)
        chain_owners = (topology.chain_owner(rule.chain_id) for rule in pair_rules)
        is_from_neutron = floating is not None or any(role.startswith("OS_FLOAT_") for role, _owner_id in chain_owners)
        if is_ipv4(public) and is_ipv4(fixed) and is_from_neutron and not _is_accounted_for(floating, router, fixed, by_pair):
            yield _stale_translation(cloud, router, pair_rules)


def _is_accounted_for(floating: FloatingAddress | None, router: str, fixed: str, rules_by_pair: Mapping[str, list[Rule]]) -> bool:
    """Return whether a router's NAT between a floating IP and the address `fixed` should not be reported as a leftover.

    That is the case if Neutron has this association. It is also the case if the rules for Neutron's actual association are incomplete,
    because routers.floating_ip() reports that.

    Args:
        floating: Neutron's floating IP, or None if it was released.
        rules_by_pair: The router's static NAT rules, by "<public address> <fixed address>".
    """
    if floating is None or not floating.fixed_address or floating.router_id not in (None, router):
        return False
    rule_types = {rule.type for rule in rules_by_pair.get(f"{floating.address} {floating.fixed_address}", ())}
    return floating.fixed_address == fixed or rule_types != {"dnat", "snat"}


def _address_pair(rule: Rule) -> tuple[str, str]:
    """Return (public address, fixed address) for one of a floating IP's NAT rules.

    The rules for ICMP errors match on the packet that the error quotes, and not on the outer header.
    """
    target = rule.targets[0]
    if rule.type == "snat":
        return target, str(rule.condition.source).removesuffix("/32")
    if rule.condition.quoted_destination:
        return target, rule.condition.quoted_destination.removesuffix("/32")
    return str(rule.condition.quoted_source or rule.condition.destination).removesuffix("/32"), target


def _stale_translation(cloud: Cloud, router: str, rules: list[Rule]) -> Problem:
    """Build the problem for the NAT rules of a floating IP association that Neutron no longer has.

    The fix deletes the rules, and also the ARP entry if the floating IP has left this router. If no running VM is affected, the problem is
    only drift.
    """
    topology = cloud.topology
    public, fixed = _address_pair(rules[0])
    ports = [port for bridge in neighbours(topology, router) for port in cloud.neutron_ports_on(bridge)]
    holders = [port.id for port in ports if fixed in (port.addresses or ())]
    floating = cloud.floating_ips.get(public)
    subject = NamedObject("floating IP", floating.id if floating else public, public)
    holder = f"{fixed} of {names.port(topology, holders[0])}" if holders else fixed
    text = f"{names.device(topology, router)} still translates {subject} to {holder}, which Neutron does not associate with it"
    requests = list(map(api_repairs.delete_rule, rules))
    if floating is None or floating.router_id != router:
        requests += _arp_entry_deletions(topology, _router_macs(topology, router), public)
    fix = repair("nat", [subject.id], "Delete what is left of that translation.", requests)
    # The floating IP's new VM on the same router is affected too, because the old rule may match first.
    vms = cloud.vms_among([*holders, floating.port_id if floating and floating.router_id == router else None])
    kind = Kind.NOT_MADE if vms else Kind.DRIFT
    return Problem(kind, subject, text, fix, vms, prefixes=[public], nodes=[rule.id for rule in rules])


def _router_macs(topology: Topology, router: str) -> set[str | None]:
    return {port.mac for port in topology.device(router).ports.known}


def _arp_entry_deletions(topology: Topology, macs: Collection[str | None], address: str = "") -> list[Request]:
    """Build the requests that delete the ARP entries with these MAC addresses, optionally only for one IP address.

    MidoNet leaves such entries behind, and their IP addresses would not work when reused.
    """
    entries = [entry for entry in topology.arp_entries.known if entry.mac in macs and address in ("", entry.address)]
    return [api_repairs.delete_arp_entry(entry.bridge_id, entry.address, entry.mac) for entry in entries]


def _deletion_fix(topology: Topology, kind: str, uuid: str, macs: Collection[str | None]) -> str:
    """Write the fix that deletes a leftover object and the ARP entries for `macs`, provided that Neutron still lacks the object.

    Args:
        kind: "router" or "port".
    """
    path = f"{kind}s/{uuid}"
    requests = [Request("DELETE", path, unless=(path, uuid)), *_arp_entry_deletions(topology, macs)]
    return repair("delete", [uuid], "If no VM uses it, delete it with its ARP entries.", requests)


def routers(cloud: Cloud, router: str) -> Iterator[Problem]:
    """Yield a problem if Neutron created a router and no longer has it, while MidoNet still does.

    An OS_PRE_ROUTING chain shows that Neutron created the router. Load balancers, which have such chains too, and unnamed routers are
    skipped.
    """
    topology = cloud.topology
    subject = names.device(topology, router)
    is_gone_from_neutron = topology.neutron.routers and topology.neutron.routers.lacks(router)
    is_named_router = subject.name != router and subject.kind == "router"
    if is_gone_from_neutron and is_named_router and topology.chain_for("OS_PRE_ROUTING", router):
        addresses = names.listing(port.address for port in topology.device(router).ports.known if port.address) or "no address"
        text = f"{subject} was made by Neutron, which no longer has it; MidoNet keeps it with {addresses}"
        fix = _deletion_fix(topology, "router", router, _router_macs(topology, router))
        yield Problem(Kind.DRIFT, subject, text, fix, [], nodes=[router])


def ports(cloud: Cloud, port: Port) -> Iterator[Problem]:
    """Yield a problem if Neutron created a VM's port and no longer has it, while MidoNet still does.

    An OS_PORT_INBOUND chain shows that Neutron created the port.
    """
    topology = cloud.topology
    is_gone_from_neutron = topology.neutron.ports and topology.neutron.ports.lacks(port.id)
    if is_gone_from_neutron and topology.chain_owner(port.in_filter) == ("OS_PORT_INBOUND", port.id):
        subject = names.port(topology, port.id)
        text = f"{subject} on {names.device(topology, port.device_id)} was made by Neutron, which no longer has it"
        fix = _deletion_fix(topology, "port", port.id, _stored_macs(topology, port))
        yield Problem(Kind.DRIFT, subject, text, fix, cloud.vms_among([port.id]), nodes=[port.id])


def _stored_macs(topology: Topology, port: Port) -> set[str]:
    """Return the MAC addresses that the MAC table maps to a port, except addresses that a Neutron port still uses."""
    macs = {entry.mac for entry in topology.mac_entries.known if entry.port_id == port.id}
    return macs - topology.neutron.port_macs


def enabled(cloud: Cloud, neutron_object: NeutronPort | NeutronRouter | NeutronNetwork) -> Iterator[Problem]:
    """Yield a problem if a port, router or network is disabled in Neutron, but still enabled in MidoNet.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    topology = cloud.topology
    uuid = neutron_object.id
    midonet_object = topology.ports.get(uuid) or topology.routers.get(uuid) or topology.bridges.get(uuid)
    if neutron_object.admin_up is not False or midonet_object is None or midonet_object.admin_up is False:
        return
    is_port = uuid in topology.ports
    subject = names.port(topology, uuid) if is_port else names.device(topology, uuid)
    noun: admin_state.Noun = "network" if uuid in topology.bridges else "router"
    fix = admin_state.reconcile(topology, "port" if is_port else noun, uuid)
    vms = cloud.vms_among([uuid]) if is_port else cloud.vms_behind(uuid)
    yield Problem(Kind.TOO_OPEN, subject, f"{subject} is administratively down in Neutron, but up in MidoNet", fix, vms, nodes=[uuid])
