# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Audit routers: their administrative state, interfaces, gateways, routes and floating IPs."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from uuid import UUID

from ...network.ip import contains, is_in_network, is_ipv4, parse_network
from ...network.packet import METADATA_ADDRESS
from ...texts.shell import Command, advice
from ..explain import api_repairs, drops, names
from ..explain.api_repairs import rebuild
from ..explain.changes import nodes_dating_loss
from ..explain.drops import DropExplanation
from ..explain.names import NamedObject
from ..explain.remedies import add_extra_route, add_route, associate_again, delete_route, midonet_cli
from ..explain.wrong_routes import replace_route
from ..model import Bridge, FloatingAddress, NeutronPort, NeutronRouter, Port, Route, Router, Rule, Topology, Vip
from ..model.vm_addresses import ports_with_any_of
from ..relations import is_default_route, subnet_of
from ..simulation.nat import is_static
from ..simulation.router import is_plugged
from .cloud import Cloud, Kind, Problem

_ANYWHERE = "0.0.0.0/0"
_NO_SAFE_FIX = "No safe command is known, because MidoNet has lost more of this router. Search Neutron's log for the call that failed."
_ROUTING_CHAINS = ("OS_PRE_ROUTING", "OS_POST_ROUTING")
_SNAT_PORTS_BEFORE_5 = "1-65535"
# MidoNet XORs a router's UUID with these masks to derive the UUIDs of its two SNAT rules in OS_SKIP_SNAT.
_EXEMPTION_MASKS = (0x6F90386F458E02FF2EC14164BDE7CEE6, 0x6A68EACAEC7E0075221D868B7315973B)


def disabled(cloud: Cloud, router: Router) -> Iterator[Problem]:
    """Yield a problem if a router is administratively down, and one for each of its links that is down at either end.

    A disabled gateway link affects all VMs behind the router. Any other link affects the VMs behind the linked device.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    topology = cloud.topology
    # The state of an edge router is left to the gateway checks.
    if router.admin_up is False and router.id not in topology.uplinks:
        yield Problem.of(drops.disabled_device(topology, router.id), cloud.vms_behind(router.id), Kind.DISABLED)
    for port in router.ports.all():
        peer = port.peer
        if not peer:
            continue
        disabled_ends = [end for end in (peer, port) if end.admin_up is False]
        if disabled_ends:
            is_gateway = peer.id == cloud.gateway_ports.get(router.id)
            cut_off = router.id if is_gateway else peer.device_id
            yield Problem.of(drops.disabled_port(topology, disabled_ends[0].id), cloud.vms_behind(cut_off), Kind.DISABLED)


def disabled_firewall(cloud: Cloud, router: Router) -> Iterator[Problem]:
    """Yield a problem for each firewall on a router that is administratively down, and therefore drops everything.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    topology = cloud.topology
    for chain in topology.reachable_chains(router.out_filters):
        if drops.is_disabled_firewall(topology, chain):
            yield Problem.of(drops.disabled_firewall(topology, chain, router.id), cloud.vms_behind(router.id), Kind.DISABLED)


def _linked_router_port(topology: Topology, neutron_port_id: str | None, router: str) -> Port | None:
    """Return the MidoNet router port that is linked to a Neutron port, or None if the port is not linked to this router.

    In MidoNet, a Neutron interface or gateway is a link between two ports. Neutron's UUID belongs to the network's end.

    Raises:
        NotRead: Either end may exist, but was not read.
    """
    if neutron_port_id is None or topology.ports.lacks(neutron_port_id):
        return None
    peer_id = topology.port(neutron_port_id).peer_id
    if peer_id is None or topology.ports.lacks(peer_id):
        return None
    peer = topology.port(peer_id)
    return peer if peer.device_id == router else None


def _has_route(routes: Sequence[Route], destination: str | None, gateway: str | None = None) -> bool:
    """Return whether there is a forwarding route for exactly this destination prefix, via `gateway` if one is given."""
    matching = [route for route in routes if route.type == "normal" and parse_network(route.destination) == parse_network(str(destination))]
    return any(gateway in (None, route.gateway) for route in matching)


def interfaces(cloud: Cloud, neutron_port: NeutronPort) -> Iterator[Problem]:
    """Yield a problem if a Neutron router interface is not linked in MidoNet, has no address there, or has lost the route to its subnet.

    Other kinds of port are ignored. An interface on an uplink network has no bridge, and is left to the gateway checks.

    Raises:
        NotSimulated: A required part of the topology was not read.
        MalformedAddress: An address or prefix cannot be parsed.
    """
    topology = cloud.topology
    router = str(neutron_port.device_id)
    addresses = list(filter(is_ipv4, neutron_port.addresses or ()))
    if neutron_port.kind != "network:router_interface" or neutron_port.network_id not in topology.bridges or not addresses:
        return
    bridge = str(neutron_port.network_id)
    subject = names.device(topology, router)
    interface = f"the interface {addresses[0]} of {subject} on {names.device(topology, bridge)}"
    port = _linked_router_port(topology, neutron_port.id, router)
    if port is None or port.network is None:
        text = f"{interface} exists in Neutron, but {'has no address' if port else 'is not linked'} in MidoNet"
        prefixes = [subnet.prefix for subnet in topology.neutron.subnets.values() if subnet.network_id == bridge]
        fix = _relink_fix(topology, neutron_port, router) or _missing_interface_fix(topology, neutron_port, addresses[0])
        yield Problem(Kind.NOT_MADE, subject, text, fix, cloud.vms_behind(bridge), place=router, prefixes=prefixes, far_side=bridge)
    elif not _has_route(topology.routers.resolve(router).routes.all(), port.network):
        text = f"{interface} has lost its route to {port.network}"
        fix = add_route(router, port.network, port.id)
        nodes = nodes_dating_loss(topology, port.id)
        yield Problem(Kind.NOT_MADE, subject, text, fix, cloud.vms_behind(bridge), place=router, prefixes=[port.network], nodes=nodes)


def _relink_fix(topology: Topology, neutron_port: NeutronPort, router: str) -> str:
    """Write the fix that links a Neutron port to the unplugged router port with the same address, or "" if either port is gone."""
    unplugged = [port for port in topology.device(router).ports.all() if not is_plugged(port)]
    candidate_ids = [port.id for port in unplugged if port.address in (neutron_port.addresses or ())]
    if not candidate_ids or neutron_port.id not in topology.ports:
        return ""
    return advice(t"Link its ports again: `midonet-cli -e port {neutron_port.id} set peer {candidate_ids[0]}` on an API host.")


def _missing_interface_fix(topology: Topology, neutron_port: NeutronPort, address: str) -> str:
    """Write the fix that recreates a router interface in MidoNet only.

    Neutron refuses to remove an interface that floating IPs or routes depend on, so it cannot be recreated there.
    """
    subnet = subnet_of(topology, neutron_port.network_id, address)
    if subnet is None:
        return _NO_SAFE_FIX
    requests = api_repairs.recreate(api_repairs.PORTS, neutron_port.id)
    requests.append(api_repairs.add_interface(str(neutron_port.device_id), neutron_port.id, subnet.id))
    purpose = "Delete what MidoNet has left of the interface, and copy it from Neutron again. Then check for extra routes that used it."
    return rebuild(topology, neutron_port.id, purpose, requests)


def gateway(cloud: Cloud, neutron_router: NeutronRouter) -> Iterator[Problem]:
    """Yield the first problem with a router's external gateway: a missing link, default route, SNAT rule or reverse SNAT rule.

    A gateway that has SNAT disabled in Neutron is reported too.

    Raises:
        NotSimulated: A required part of the topology was not read.
        MalformedAddress: An address or prefix cannot be parsed.
    """
    topology = cloud.topology
    router = neutron_router.id
    if not neutron_router.gateway_port_id or router not in topology.routers:
        return
    port = _linked_router_port(topology, neutron_router.gateway_port_id, router)
    neutron_port = topology.neutron.ports.get(neutron_router.gateway_port_id)
    subject = names.device(topology, router)
    midonet_router = topology.routers[router]

    def gateway_problem(defect: str, fix: str, vms: list[str], nodes: Sequence[str | None] = ()) -> Problem:
        """Build the problem for a missing part of the gateway. `defect` is a phrase such as "no default route"."""
        text = f"{subject} has a gateway in Neutron, but {defect} in MidoNet"
        return Problem(Kind.NOT_MADE, subject, text, fix, vms, place=router, prefixes=[_ANYWHERE], nodes=nodes)

    if port is None:
        fix = _missing_gateway_fix(topology, router, neutron_port) if neutron_port else _NO_SAFE_FIX
        yield gateway_problem("no port on the external network", fix, cloud.vms_behind(router))
    elif not _has_route(midonet_router.routes.all(), _ANYWHERE):
        upstream = cloud.upstream_address(port)
        fix = add_route(router, _ANYWHERE, port.id, upstream) if upstream else "Add a default route via the external subnet's gateway."
        yield gateway_problem("no default route", fix, cloud.vms_behind(router), nodes_dating_loss(topology, port.id))
    elif neutron_router.snat is False:
        yield _disabled_snat(cloud, router, port, neutron_port)
    elif neutron_router.snat and not _has_snat(_reachable_rules(topology, midonet_router.out_filters), port):
        fix = _missing_snat_fix(topology, router, port)
        yield gateway_problem(f"no SNAT rule for {port.address}", fix, cloud.vms_using_snat(router), midonet_router.out_filters)
    elif neutron_router.snat and not _has_reverse_snat(_reachable_rules(topology, midonet_router.in_filters), port):
        fix = _missing_snat_fix(topology, router, port)
        yield gateway_problem(
            f"no rule that translates replies to {port.address} back", fix, cloud.vms_using_snat(router), midonet_router.in_filters
        )


def default_next_hop(cloud: Cloud, neutron_router: NeutronRouter) -> Iterator[Problem]:
    """Yield a problem if a router's default route leads to another tenant's router instead of the external subnet's gateway.

    This needs its own inspection, because the other router's firewall would hide the loss. Edge routers and the next hops of Neutron's
    extra routes are accepted.

    Raises:
        NotSimulated: A required part of the topology was not read.
        MalformedAddress: An address or prefix cannot be parsed.
    """
    topology = cloud.topology
    port = _linked_router_port(topology, neutron_router.gateway_port_id, neutron_router.id)
    upstream = cloud.upstream_address(port) if port else None
    if port is None or port.peer is None or not upstream:
        return
    intended_next_hops = {None, upstream, *(extra.gateway for extra in neutron_router.routes or ())}
    for route in topology.routers.resolve(neutron_router.id).routes.all():
        if route.destination != _ANYWHERE or route.port_id != port.id or route.gateway in intended_next_hops:
            continue
        next_hop_port = topology.bridges.resolve(port.peer.device_id).router_port_with(route.gateway)
        if next_hop_port and next_hop_port.device_id not in topology.uplinks:
            router_name = names.device(topology, neutron_router.id)
            text = f"{router_name} routes {names.route(route)} instead of the external subnet's gateway {upstream}"
            fix = replace_route(route, port, upstream)
            vms = cloud.vms_behind(neutron_router.id)
            yield Problem(
                Kind.NOT_MADE, names.of_route(route), text, fix, vms, place=neutron_router.id, prefixes=[_ANYWHERE], nodes=[route.id]
            )


def _disabled_snat(cloud: Cloud, router: str, port: Port, neutron_port: NeutronPort | None) -> Problem:
    """Build the problem for a gateway with SNAT disabled in Neutron: a fault if MidoNet still translates, else a tenant's choice.

    Args:
        port: The router's end of the gateway link.
        neutron_port: Neutron's gateway port, if known.
    """
    topology = cloud.topology
    subject = names.device(topology, router)
    if _has_snat(_reachable_rules(topology, topology.routers[router].out_filters), port):
        text = (
            f"SNAT is disabled on {subject} in Neutron, but MidoNet still translates, so its VMs cannot be reached at their own addresses"
        )
        purpose = "Delete the rules of its SNAT, which interrupts the connections that use it."
        fix = api_repairs.repair("nat", [router], purpose, _snat_deletions(topology, router, port))
        return Problem(Kind.NOT_MADE, subject, text, fix, cloud.vms_using_snat(router), place=router, prefixes=[_ANYWHERE])
    text = f"SNAT is disabled on {subject}, so VMs without a floating IP leave with their private addresses"
    external = neutron_port.network_id if neutron_port else "NETWORK"
    command = Command.of("openstack", "router", "set", "--external-gateway", external, "--enable-snat", router)
    fix = advice(t"Unless these are routed outside, run `{command}`.")
    return Problem(Kind.CHOICE, subject, text, fix, cloud.vms_using_snat(router), place=router, prefixes=[_ANYWHERE])


def _missing_gateway_fix(topology: Topology, router: str, port: NeutronPort) -> str:
    """Write the fix that relinks or recreates a router's gateway in MidoNet only.

    Setting a new gateway in Neutron would create a new port, which the existing NAT rules do not match.
    """
    purpose = "Delete what MidoNet has left of the gateway, and copy it from Neutron again. Then check for extra routes that used it."
    return _relink_fix(topology, port, router) or rebuild(topology, port.id, purpose, api_repairs.recreate_gateway(router, port.id))


def _missing_snat_fix(topology: Topology, router: str, port: Port) -> str:
    """Write the fix for a router that lacks SNAT rules for its gateway port.

    MidoNet 5 refuses to recreate the rules while some remain, so the fix deletes them and then switches SNAT off and on. Before 5.0, the
    missing rules are added by hand. There is no safe command if the router has lost a routing chain.
    """
    if not all(topology.chain_for(role, router) for role in _ROUTING_CHAINS):
        return _NO_SAFE_FIX
    if topology.is_before_5:
        return _missing_snat_fix_before_5(topology, router, port)
    requests = [*_snat_deletions(topology, router, port), *api_repairs.switch_snat_off_and_on(router, str(port.peer_id))]
    return rebuild(topology, router, "Delete what is left of its SNAT rules, and have MidoNet make them again.", requests)


def _missing_snat_fix_before_5(topology: Topology, router: str, port: Port) -> str:
    """Write the fix that adds the missing SNAT rules for a gateway port, exactly as MidoNet before 5.0 creates them.

    Those versions later recognise the rules by content and not by UUID. Both routing chains must still be attached to the router.
    """
    midonet_router = topology.routers[router]
    inbound, outbound = (str(topology.chain_for(role, router)) for role in _ROUTING_CHAINS)
    if inbound not in midonet_router.in_filters or outbound not in midonet_router.out_filters:
        return _NO_SAFE_FIX
    additions = []
    if not _has_snat(_reachable_rules(topology, midonet_router.out_filters), port):
        conditions = ("src", f"!{port.address}/32", "out-ports", port.id)
        additions.append(_nat_addition(topology, outbound, *conditions, "type", "snat", "target", f"{port.address}:{_SNAT_PORTS_BEFORE_5}"))
    if not _has_reverse_snat(_reachable_rules(topology, midonet_router.in_filters), port):
        additions.append(_nat_addition(topology, inbound, "dst", f"{port.address}/32", "in-ports", port.id, "type", "rev_snat"))
    return advice(t"Add what is missing: `{midonet_cli(*additions)}` on an API host.")


def _nat_addition(topology: Topology, chain: str, *fields: str) -> tuple[object, ...]:
    """Return the midonet-cli arguments that add a NAT rule with the conditions and target in `fields` to a chain.

    The rule goes after the rules of floating IPs, and before the rule that drops untranslated packets.
    """
    rules = topology.rules_of(chain).all()
    position = next((number for number, rule in enumerate(rules, 1) if drops.guards_snat(topology, rule)), len(rules) + 1)
    return ("chain", chain, "add", "rule", *fields, "fragment-policy", "unfragmented", "action", "accept", "pos", position)


def _snat_deletions(topology: Topology, router: str, port: Port) -> list[api_repairs.Request]:
    """Build the requests that delete all rules that implement SNAT for a router's gateway port.

    Other rules for the gateway's address are kept, such as firewall or port forwarding rules.
    """
    rules = _reachable_rules(topology, topology.device(router).filters)
    guards = [rule for rule in rules if rule.type == "drop" and drops.guards_snat(topology, rule)]
    translations = [rule for rule in rules if rule.type == "snat" and rule.targets == [port.address]]
    reversals = [rule for rule in rules if _has_reverse_snat([rule], port)]
    exemptions = [rule for rule in rules if _is_gateway_exemption(rule, router)]
    return list(map(api_repairs.delete_rule, [*guards, *translations, *reversals, *exemptions]))


def _is_gateway_exemption(rule: Rule, router: str) -> bool:
    """Return whether a rule is one of the two that a router's SNAT adds to the OS_SKIP_SNAT chain.

    They differ from a floating IP's rules only in their UUIDs, which MidoNet derives from the router's UUID by XOR with fixed masks.
    """
    try:
        return (UUID(rule.id).int ^ UUID(router).int) in _EXEMPTION_MASKS
    except ValueError:
        return False


def _has_snat(rules: Sequence[Rule], port: Port) -> bool:
    """Return whether any rule translates the source of packets that leave by a gateway port to that port's address."""
    return any(rule.type == "snat" and rule.targets == [port.address] and port.id in rule.condition.out_ports for rule in rules)


def _has_reverse_snat(rules: Sequence[Rule], port: Port) -> bool:
    """Return whether any rule reverses SNAT for replies to a gateway port's address."""
    return any(rule.type == "rev_snat" and rule.condition.destination == f"{port.address}/32" for rule in rules)


def _reachable_rules(topology: Topology, filters: Sequence[str]) -> list[Rule]:
    """Return the rules of the chains in `filters`, and of all chains that they jump to."""
    return [rule for chain in topology.reachable_chains(filters) for rule in topology.rules_of(chain).all()]


def extra_routes(cloud: Cloud, neutron_router: NeutronRouter) -> Iterator[Problem]:
    """Yield a problem for each IPv4 extra route of a Neutron router that is missing in MidoNet.

    Raises:
        NotSimulated: A required part of the topology was not read.
        MalformedAddress: An address or prefix cannot be parsed.
    """
    router = neutron_router.id
    for route in neutron_router.routes or ():
        if not is_ipv4(route.destination):
            continue
        if not _has_route(cloud.topology.routers.resolve(router).routes.all(), route.destination, route.gateway):
            subject = names.device(cloud.topology, router)
            text = f"the route of {subject} to {route.destination} via {route.gateway} exists in Neutron, but not in MidoNet"
            fix = add_extra_route(router, route.destination, route.gateway, is_in_neutron=True)
            yield Problem(Kind.NOT_MADE, subject, text, fix, cloud.vms_behind(router), place=router, prefixes=[route.destination])


def floating_ip(cloud: Cloud, floating: FloatingAddress) -> Iterator[Problem]:
    """Yield a problem if an associated floating IP lacks a NAT rule or its ARP entry, or its router has no route to the VM.

    Raises:
        NotSimulated: A required part of the topology was not read.
        MalformedAddress: An address or prefix cannot be parsed.
    """
    topology = cloud.topology
    router = str(floating.router_id)
    address = floating.address
    if router not in topology.routers or not is_ipv4(address) or not is_ipv4(floating.fixed_address):
        return
    subject = NamedObject("floating IP", floating.id, address)
    vms = cloud.vms_among([floating.port_id])
    label = f"{subject} of {names.port(topology, str(floating.port_id))}"
    defect, chains = _floating_ip_defect(cloud, floating)
    if defect:
        fix = associate_again(subject.id, floating.port_id, floating.fixed_address)
        # A missing NAT rule affects packets at the router. A missing ARP entry stops them before they get there.
        place, prefixes = (router, [address, floating.fixed_address]) if chains else ("", [address])
        yield Problem(Kind.NOT_MADE, subject, f"{label} {defect}", fix, vms, place=place, prefixes=prefixes, nodes=chains)
    elif not _has_subnet_or_route_for(topology, router, str(floating.fixed_address)) and not _has_lost_interface(cloud, floating):
        text = f"{label} leads nowhere: {names.device(topology, router)} has no interface on the network of {floating.fixed_address}"
        fix = advice(t"See whether Neutron has that interface, which MidoNet has then lost: `openstack port list --router {router}`.")
        port = topology.ports.get(floating.port_id or "")
        yield Problem(Kind.NOT_MADE, subject, text, fix, vms, place=router, prefixes=[address], far_side=port.device_id if port else "")


def _has_lost_interface(cloud: Cloud, floating: FloatingAddress) -> bool:
    """Return whether interfaces() already reports that a floating IP's router has lost its interface to the VM's network."""
    router_ports = (port for port in cloud.topology.neutron.ports.values() if port.device_id == floating.router_id)
    return any(floating.port_id in problem.vms for port in router_ports for problem in interfaces(cloud, port))


def _floating_ip_defect(cloud: Cloud, floating: FloatingAddress) -> tuple[str, Sequence[str]]:
    """Find the first missing part of a floating IP: its DNAT rule, its SNAT rule, or its ARP entry on the external network.

    Returns:
        (a phrase that describes the defect, the UUIDs of the chains that should hold the missing rule). There are no chains for an ARP
        entry, and both are empty if nothing is missing.
    """
    topology = cloud.topology
    router = str(floating.router_id)
    address = floating.address
    fixed = str(floating.fixed_address)
    translations = _static_nat(cloud, router)
    # The API of 2015.06 hides the target of every DNAT rule, so an unknown target is assumed to be right.
    has_dnat = any(("dnat", f"{address}/32", target) in translations for target in (fixed, None))
    router_name = names.device(topology, router)
    if not has_dnat:
        return f"has no DNAT rule to {fixed} on {router_name}, so nothing from outside arrives", topology.routers[router].in_filters
    if ("snat", f"{fixed}/32", address) not in translations:
        return f"has no SNAT rule on {router_name}, so replies leave with another address", topology.routers[router].out_filters
    port = _floating_port(cloud, floating)
    upstream = port.peer if port else None
    if not port or not upstream or upstream.kind != "bridge":
        return "", ()
    if topology.bridges.resolve(upstream.device_id).mac_of_address(address) != port.mac:
        return f"has no ARP entry for its router on {names.device(topology, upstream.device_id)}, so nothing from outside arrives", ()
    return "", ()


def _static_nat(cloud: Cloud, router: str) -> set[tuple[str, str | None, str | None]]:
    """Return (type, matched prefix, target address) for each static NAT rule of a router. The target is None if the API hides it."""
    if router not in cloud.static_nat:
        rules = filter(is_static, _reachable_rules(cloud.topology, cloud.topology.device(router).filters))
        cloud.static_nat[router] = {(rule.type, _matched_network(rule), next(iter(rule.targets), None)) for rule in rules}
    return cloud.static_nat[router]


def _matched_network(rule: Rule) -> str | None:
    """Return the prefix that a static NAT rule translates: the destination for DNAT, otherwise the source."""
    return rule.condition.destination if rule.type == "dnat" else rule.condition.source


def _floating_port(cloud: Cloud, floating: FloatingAddress) -> Port | None:
    """Return the router's port on a floating IP's network: a linked port whose subnet contains the address, or else the gateway."""
    router = str(floating.router_id)
    gateway_port = _linked_router_port(cloud.topology, cloud.gateway_ports.get(router), router)
    linked = [port for port in (gateway_port, *cloud.topology.device(router).ports.all()) if port and port.peer_id and port.network]
    return next((port for port in linked if contains(str(port.network), floating.address)), gateway_port)


def _has_subnet_or_route_for(topology: Topology, router: str, address: str) -> bool:
    """Return whether an address is in the subnet of one of a router's ports, or is covered by a non-default route.

    A port's subnet counts even if the route to it is missing, because interfaces() reports that.
    """
    networks = [port.network for port in topology.device(router).ports.all()]
    networks += [route.destination for route in topology.routers.resolve(router).routes.all() if route.destination != _ANYWHERE]
    return any(contains(str(prefix), address) for prefix in filter(None, networks))


def dead_ends(cloud: Cloud, router: str) -> Iterator[Problem]:
    """Yield a problem for each route of a router whose next hop is dead, and a note for each blackhole or reject route.

    Load balancers are skipped. On an edge router, only routes into the cloud are inspected; the gateway checks cover the rest.

    Raises:
        NotSimulated: A required part of the topology was not read.
        MalformedAddress: An address or prefix cannot be parsed.
    """
    topology = cloud.topology
    subject = names.device(topology, router)
    if subject.kind != "router":
        return
    for route in topology.routers.resolve(router).routes.all():
        if router in topology.uplinks and not _leads_inwards(topology, route):
            continue
        if route.type in ("blackhole", "reject"):
            kind = Kind.CHOICE
            text = f"{subject} has a {route.type} route for {names.route(route)}"
            fix = delete_route(route)
        elif reason := _why_dead(cloud, route):
            kind = Kind.DEAD_END
            text = f"{subject} routes {names.route(route)}, {reason}"
            fix = _dead_route_fix(cloud, route)
        else:
            continue
        yield Problem(
            kind, names.of_route(route), text, fix, cloud.vms_behind(router), place=router, prefixes=[route.destination], nodes=[route.id]
        )


def _dead_route_fix(cloud: Cloud, route: Route) -> str:
    """Write the fix for a route whose next hop is dead.

    An extra route has to be corrected in Neutron. Any other route is replaced if the right next hop is known: none for the port's own
    subnet, and the external subnet's gateway for a default route. Otherwise the fix offers to delete the route.
    """
    neutron_router = cloud.topology.neutron.routers.get(route.router_id)
    if neutron_router and any(extra.gateway == route.gateway for extra in neutron_router.routes or ()):
        return advice(t"Bring the next hop back, or correct the route: `openstack router show -c routes {neutron_router.id}`.")
    port = cloud.topology.port(route.port_id)
    if port.network and parse_network(port.network) == parse_network(route.destination):
        return replace_route(route, port, None)
    upstream = cloud.upstream_address(port)
    if is_default_route(route) and upstream not in (None, route.gateway, port.address):
        return replace_route(route, port, upstream)
    deletion = midonet_cli(("router", route.router_id, "delete", "route", route.id))
    return advice(t"Bring the next hop back. If the route is not wanted, delete it: `{deletion}` on an API host.")


def _leads_inwards(topology: Topology, route: Route) -> bool:
    """Return whether a route forwards to another virtual device, as opposed to an uplink."""
    return route.type == "normal" and bool(topology.port(route.port_id).peer_id)


def _why_dead(cloud: Cloud, route: Route) -> str:
    """Return a clause that explains why a route's next hop is dead, or "" if it is not known to be dead.

    The metadata route is skipped, because the DHCP audit checks the same next hop.
    """
    if route.type != "normal" or not route.gateway or route.destination == f"{METADATA_ADDRESS}/32":
        return ""
    port = cloud.topology.port(route.port_id)
    if port.role in ("container", "monitor"):  # the service's own state tells, and a dead host leaves its monitor's port behind
        return ""
    if not is_plugged(port):
        return "through a port that is not connected"
    peer = port.peer
    return cloud.why_nobody_answers(peer.device_id, route.gateway) if peer and peer.kind == "bridge" else ""


def _explain_unresolved_vip(cloud: Cloud, vip: Vip) -> DropExplanation | None:
    """Explain that nothing answers ARP for a VIP on an external network of its router, or return None. The router itself does not."""
    topology = cloud.topology
    router = topology.routers.get(topology.pool_routers.get(vip.pool_id) or "")
    ports = (port for port in router.ports.known if is_in_network(port.network, vip.address)) if router else ()
    networks = {port.peer.device_id for port in ports if port.peer}
    for bridge in map(topology.bridges.resolve, sorted(networks.intersection(topology.neutron.external_networks))):
        has_entry = any(entry.address == vip.address for entry in bridge.arp_table.all())
        if not has_entry and not _is_routed_to(bridge, vip, router) and cloud.why_nobody_answers(bridge.id, str(vip.address)):
            subject = NamedObject("VIP", vip.id, f"{vip.address}:{vip.port}")
            text = f"nothing answers ARP for {subject}, because {names.device(topology, bridge.id)} has no entry for it"
            return DropExplanation(subject, text, "Delete the VIP, and create it again with a port on that network.")
    return None


def _is_routed_to(bridge: Bridge, vip: Vip, router: Router | None) -> bool:
    """Return whether another router on a bridge has a route to a VIP via the VIP's router, and so needs no ARP for it."""
    linked = [port.peer for port in bridge.ports.known if port.peer]
    gateways = {port.address for port in linked if port.device is router}
    routes = (route for port in linked if isinstance(port.device, Router) for route in port.device.routes.all())
    return any(route.gateway in gateways and is_in_network(route.destination, vip.address) for route in routes)


def unserved_vip(cloud: Cloud, vip: Vip) -> Iterator[Problem]:
    """Yield a problem if a VIP with members or its load balancer is disabled or on no router, or if ARP cannot find it."""
    topology = cloud.topology
    explanation = drops.unserved_vip(topology, vip) or _explain_unresolved_vip(cloud, vip)
    members = {member.address for member in topology.pool_members.values() if member.pool_id == vip.pool_id}
    if explanation is None or not members:
        return
    router = topology.pool_routers.get(vip.pool_id)
    serving = ports_with_any_of(topology, members)
    yield Problem.of(explanation, cloud.vms_behind(router) if router else cloud.vms_among(serving), Kind.DEAD_END)
