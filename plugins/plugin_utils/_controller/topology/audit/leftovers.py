# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What MidoNet still has or allows after Neutron has given it up. What Neutron never made is no left-over."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping

from ...network.ip import is_ipv4
from ..explain import admin_state, api_repairs, names
from ..explain.api_repairs import Request, repair
from ..explain.names import NamedObject
from ..model import FloatingAddress, NeutronNetwork, NeutronPort, NeutronRouter, Port, Rule, Topology, group_by
from ..relations import neighbours
from ..simulation.nat import is_static
from .cloud import Cloud, Kind, Problem


def translations(cloud: Cloud, wanted: NeutronRouter) -> Iterator[Problem]:
    """The NAT rules of a floating IP that was released or has moved. Raises NotSimulated."""
    topology, router = cloud.topology, wanted.id
    if not topology.neutron.floating_ips.is_intact:
        return
    rules = [rule for rule in topology.rules_reached(topology.device(router).filters) if is_static(rule) and rule.targets]
    by_pair = group_by(rules, lambda rule: " ".join(_translation(rule)))
    for of_pair in by_pair.values():
        public, fixed = _translation(of_pair[0])
        floating = cloud.floating_ips.get(public)
        is_neutrons = floating is not None or any(topology.chain_owner(rule.chain_id)[0].startswith("OS_FLOAT_") for rule in of_pair)
        if is_ipv4(public) and is_ipv4(fixed) and is_neutrons and not _is_accounted_for(floating, router, fixed, by_pair):
            yield _stale_translation(cloud, router, of_pair)


def _is_accounted_for(floating: FloatingAddress | None, router: str, fixed: str, rules_by_pair: Mapping[str, list[Rule]]) -> bool:
    """Whether NAT to `fixed` needs no report here: Neutron wants it, or routers.floating_ip() reports the right NAT as missing."""
    if floating is None or not floating.fixed_address or floating.router_id not in (None, router):
        return False
    made = {rule.type for rule in rules_by_pair.get(f"{floating.address} {floating.fixed_address}", ())}
    return floating.fixed_address == fixed or made != {"dnat", "snat"}


def _translation(rule: Rule) -> tuple[str, str]:
    """The public and the fixed address of one of a floating IP's rules. Those for ICMP errors match the packet that is quoted."""
    target = rule.targets[0]
    if rule.type == "snat":
        return target, str(rule.condition.source).removesuffix("/32")
    if rule.condition.quoted_destination:
        return target, rule.condition.quoted_destination.removesuffix("/32")
    return str(rule.condition.quoted_source or rule.condition.destination).removesuffix("/32"), target


def _stale_translation(cloud: Cloud, router: str, rules: list[Rule]) -> Problem:
    topology = cloud.topology
    public, fixed = _translation(rules[0])
    ports = [port for bridge in neighbours(topology, router) for port in cloud.neutron_ports_on(bridge)]
    holders = [port.id for port in ports if fixed in (port.addresses or ())]
    floating = cloud.floating_ips.get(public)
    subject = NamedObject("floating IP", floating.id if floating else public, public)
    holder = f"{fixed} of {names.port(topology, holders[0])}" if holders else fixed
    text = f"{names.device(topology, router)} still translates {subject} to {holder}, which Neutron does not associate with it"
    requests = list(map(api_repairs.delete_rule, rules))
    if floating is None or floating.router_id != router:
        requests += _delete_arp_entries(topology, _macs_of(topology, router), public)
    fix = repair("nat", [subject.id], "Delete what is left of that translation.", requests)
    # The floating IP's new VM on the same router is affected too, because the old rule may match first.
    vms = cloud.among([*holders, floating.port_id if floating and floating.router_id == router else None])
    kind = Kind.NOT_MADE if vms else Kind.DRIFT
    return Problem(kind, subject, text, fix, vms, "", [public], [rule.id for rule in rules])


def _macs_of(topology: Topology, router: str) -> set[str | None]:
    return {port.mac for port in topology.device(router).ports.known}


def _delete_arp_entries(topology: Topology, macs: Collection[str | None], address: str = "") -> list[Request]:
    """MidoNet leaves the ARP entries of these MAC addresses behind, and their IP addresses would not work when reused."""
    entries = [entry for entry in topology.arp_entries.known if entry.mac in macs and address in ("", entry.address)]
    return [api_repairs.delete_arp_entry(entry.bridge_id, entry.address, entry.mac) for entry in entries]


def _delete(topology: Topology, kind: str, uuid: str, macs: Collection[str | None]) -> str:
    """The fix for a router or port that is left over."""
    path = f"{kind}s/{uuid}"
    requests = [Request("DELETE", path, unless=(path, uuid)), *_delete_arp_entries(topology, macs)]
    return repair("delete", [uuid], "If no VM uses it, delete it with its ARP entries.", requests)


def routers(cloud: Cloud, router: str) -> Iterator[Problem]:
    """Report a router that Neutron made, going by its chains, and no longer has. Load balancers have such chains too, and are skipped."""
    topology = cloud.topology
    subject = names.device(topology, router)
    is_unknown = topology.neutron.routers and topology.neutron.routers.lacks(router)
    if is_unknown and subject.name != router and subject.kind == "router" and topology.chain_for("OS_PRE_ROUTING", router):
        addresses = names.listing(port.address for port in topology.device(router).ports.known if port.address) or "no address"
        text = f"{subject} was made by Neutron, which no longer has it; MidoNet keeps it with {addresses}"
        fix = _delete(topology, "router", router, _macs_of(topology, router))
        yield Problem(Kind.DRIFT, subject, text, fix, [], nodes=[router])


def ports(cloud: Cloud, port: Port) -> Iterator[Problem]:
    """A VM's port whose chains show that Neutron made it, and that Neutron no longer has."""
    topology = cloud.topology
    is_unknown = topology.neutron.ports and topology.neutron.ports.lacks(port.id)
    if is_unknown and topology.chain_owner(port.in_filter) == ("OS_PORT_INBOUND", port.id):
        subject = names.port(topology, port.id)
        text = f"{subject} on {names.device(topology, port.device_id)} was made by Neutron, which no longer has it"
        fix = _delete(topology, "port", port.id, _stored_macs(topology, port))
        yield Problem(Kind.DRIFT, subject, text, fix, cloud.among([port.id]), nodes=[port.id])


def _stored_macs(topology: Topology, port: Port) -> set[str]:
    """The MAC addresses that lead to the port, unless one of Neutron's ports has them."""
    macs = {entry.mac for entry in topology.mac_entries.known if entry.port_id == port.id}
    return macs - topology.neutron.port_macs


def enabled(cloud: Cloud, wanted: NeutronPort | NeutronRouter | NeutronNetwork) -> Iterator[Problem]:
    """Report a port, router or network that is disabled in Neutron, but still enabled in MidoNet. Raises NotSimulated."""
    topology, identity = cloud.topology, wanted.id
    made = topology.ports.get(identity) or topology.routers.get(identity) or topology.bridges.get(identity)
    if wanted.admin_up is not False or made is None or made.admin_up is False:
        return
    is_port = identity in topology.ports
    subject = names.port(topology, identity) if is_port else names.device(topology, identity)
    noun: admin_state.Noun = "network" if identity in topology.bridges else "router"
    fix = admin_state.reconcile(topology, "port" if is_port else noun, identity)
    vms = cloud.among([identity]) if is_port else cloud.affected_by(identity)
    yield Problem(Kind.TOO_OPEN, subject, f"{subject} is administratively down in Neutron, but up in MidoNet", fix, vms, nodes=[identity])
