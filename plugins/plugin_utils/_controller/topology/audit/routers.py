# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Routers: their state, interfaces, gateways, routes and floating IPs."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from uuid import UUID

from ...network.ip import contains, is_ipv4, parse_network
from ...network.packet import METADATA_ADDRESS
from ..explain import api_repairs, drops, names
from ..explain.api_repairs import rebuild
from ..explain.changes import listed_in
from ..explain.names import NamedObject
from ..explain.remedies import Command, add_route, associate_again, delete_route, midonet_cli, remedy
from ..explain.wrong_routes import replace_route
from ..model import FloatingAddress, NeutronPort, NeutronRouter, Port, Route, Router, Rule, Topology
from ..relations import is_default_route, subnet_of
from ..simulation import balancer
from ..simulation.nat import is_static
from ..simulation.router import is_plugged
from .cloud import Cloud, Kind, Problem

_ANYWHERE = "0.0.0.0/0"
_NO_COMMAND = "No safe command is known, because MidoNet has lost more of this router. Search Neutron's log for the call that failed."
_ROUTING_CHAINS = ("OS_PRE_ROUTING", "OS_POST_ROUTING")
_SNAT_PORTS_BEFORE_5 = "1-65535"
_EXEMPTION_MASKS = (0x6F90386F458E02FF2EC14164BDE7CEE6, 0x6A68EACAEC7E0075221D868B7315973B)


def disabled(cloud: Cloud, router: Router) -> Iterator[Problem]:
    """Report the router, and each of its links, if it is administratively down. Raises NotSimulated."""
    topology = cloud.topology
    # The state of an edge router is checked with its gateways.
    if router.admin_up is False and router.id not in topology.uplinks:
        yield Problem.of(drops.disabled_device(topology, router.id), cloud.affected_by(router.id), Kind.DISABLED)
    for port in router.ports.all():
        peer = port.peer
        down = [end for end in (peer, port) if peer and end and end.admin_up is False]
        if peer and down:
            is_gateway = peer.id == cloud.gateway_ports.get(router.id)
            cut_off = router.id if is_gateway else peer.device_id
            yield Problem.of(drops.disabled_port(topology, down[0].id), cloud.affected_by(cut_off), Kind.DISABLED)


def disabled_firewall(cloud: Cloud, router: Router) -> Iterator[Problem]:
    """A firewall that is down on the router. Raises NotSimulated."""
    topology = cloud.topology
    for chain in topology.reachable_chains(router.out_filters):
        if drops.is_disabled_firewall(topology, chain):
            yield Problem.of(drops.disabled_firewall(topology, chain, router.id), cloud.affected_by(router.id), Kind.DISABLED)


def _router_side(topology: Topology, neutron_port: str | None, router: str) -> Port | None:
    """The router's own port for one of Neutron's, whose ID belongs to the other end of the link. None if they are not linked.

    Raises NotRead if either end may exist, and was not read.
    """
    if neutron_port is None or topology.ports.lacks(neutron_port):
        return None
    peer_id = topology.port(neutron_port).peer_id
    if peer_id is None or topology.ports.lacks(peer_id):
        return None
    peer = topology.port(peer_id)
    return peer if peer.device_id == router else None


def _has_route(routes: Sequence[Route], destination: str | None, gateway: str | None = None) -> bool:
    fitting = [route for route in routes if route.type == "normal" and parse_network(route.destination) == parse_network(str(destination))]
    return any(gateway in (None, route.gateway) for route in fitting)


def interfaces(cloud: Cloud, wanted: NeutronPort) -> Iterator[Problem]:
    """Report a Neutron router interface that is not linked in MidoNet, or has lost the route to its subnet.

    An interface on an uplink network has no bridge, and is left to the gateway checks. Raises NotSimulated or MalformedAddress.
    """
    topology = cloud.topology
    router = str(wanted.device_id)
    addresses = list(filter(is_ipv4, wanted.addresses or ()))
    if wanted.kind != "network:router_interface" or wanted.network_id not in topology.bridges or not addresses:
        return
    bridge = str(wanted.network_id)
    subject = names.device(topology, router)
    interface = f"the interface {addresses[0]} of {subject} on {names.device(topology, bridge)}"
    port = _router_side(topology, wanted.id, router)
    if port is None:
        text = f"{interface} exists in Neutron, but is not linked in MidoNet"
        prefixes = [subnet.prefix for subnet in topology.neutron.subnets.values() if subnet.network_id == bridge]
        fix = _relink(topology, wanted, router) or _restore_interface(topology, wanted, addresses[0])
        yield Problem(Kind.NOT_MADE, subject, text, fix, cloud.affected_by(bridge), router, prefixes, far_side=bridge)
    elif not _has_route(topology.routers.resolve(router).routes.all(), port.network):
        text = f"{interface} has lost its route to {port.network}"
        fix = add_route(router, str(port.network), port.id)
        nodes = listed_in(topology, port.id)
        yield Problem(Kind.NOT_MADE, subject, text, fix, cloud.affected_by(bridge), router, [port.network], nodes)


def _relink(topology: Topology, wanted: NeutronPort, router: str) -> str:
    """The fix for a link whose two ports still exist; empty if one is gone."""
    unplugged = [port for port in topology.device(router).ports.all() if not is_plugged(port)]
    loose = [port.id for port in unplugged if port.address in (wanted.addresses or ())]
    if not loose or wanted.id not in topology.ports:
        return ""
    return remedy("Link its ports again: `midonet-cli -e port {} set peer {}` on an API host.", wanted.id, loose[0])


def _restore_interface(topology: Topology, wanted: NeutronPort, address: str) -> str:
    """The fix that recreates an interface in MidoNet only. Neutron refuses to remove one that floating IPs or routes need."""
    subnet = subnet_of(topology, wanted.network_id, address)
    if subnet is None:
        return _NO_COMMAND
    requests = api_repairs.recreate(api_repairs.PORTS, wanted.id)
    requests.append(api_repairs.add_interface(str(wanted.device_id), wanted.id, subnet.id))
    purpose = "Delete what MidoNet has left of the interface, and copy it from Neutron again. Then check for extra routes that used it."
    return rebuild(topology, wanted.id, purpose, requests)


def gateway(cloud: Cloud, wanted: NeutronRouter) -> Iterator[Problem]:
    """A router's gateway must be linked, and have its routes and SNAT rules. Raises NotSimulated or MalformedAddress."""
    topology = cloud.topology
    router = wanted.id
    if not wanted.gateway_port_id or router not in topology.routers:
        return
    port = _router_side(topology, wanted.gateway_port_id, router)
    neutron_port = topology.neutron.ports.get(wanted.gateway_port_id)
    subject = names.device(topology, router)
    made = topology.routers[router]

    def lacks(what: str, fix: str, vms: list[str], nodes: Sequence[str | None] = ()) -> Problem:
        text = f"{subject} has a gateway in Neutron, but {what} in MidoNet"
        return Problem(Kind.NOT_MADE, subject, text, fix, vms, router, [_ANYWHERE], nodes)

    if port is None:
        fix = _restore_gateway(topology, router, neutron_port) if neutron_port else _NO_COMMAND
        yield lacks("no port on the external network", fix, cloud.affected_by(router))
    elif not _has_route(made.routes.all(), _ANYWHERE):
        upstream = cloud.upstream_address(port)
        fix = add_route(router, _ANYWHERE, port.id, upstream) if upstream else "Add a default route via the external subnet's gateway."
        yield lacks("no default route", fix, cloud.affected_by(router), listed_in(topology, port.id))
    elif wanted.snat is False:
        yield _disabled_snat(cloud, router, port, neutron_port)
    elif wanted.snat and not _has_snat(_rules(topology, made.out_filters), port):
        fix = _restore_snat(topology, router, port)
        yield lacks(f"no SNAT rule for {port.address}", fix, cloud.using_snat(router), made.out_filters)
    elif wanted.snat and not _has_reverse_snat(_rules(topology, made.in_filters), port):
        fix = _restore_snat(topology, router, port)
        yield lacks(f"no rule that translates replies to {port.address} back", fix, cloud.using_snat(router), made.in_filters)


def default_next_hop(cloud: Cloud, wanted: NeutronRouter) -> Iterator[Problem]:
    """The default route must not lead through another tenant's router, whose firewall would hide the loss.

    Raises NotSimulated or MalformedAddress.
    """
    topology = cloud.topology
    port = _router_side(topology, wanted.gateway_port_id, wanted.id)
    upstream = port and cloud.upstream_address(port)
    if port is None or port.peer is None or not upstream:
        return
    intended = {None, upstream, *(extra.gateway for extra in wanted.routes or ())}
    for route in topology.routers.resolve(wanted.id).routes.all():
        if route.destination != _ANYWHERE or route.port_id != port.id or route.gateway in intended:
            continue
        other = topology.bridges.resolve(port.peer.device_id).router_port_with(route.gateway)
        if other and other.device_id not in topology.uplinks:
            text = f"{names.device(topology, wanted.id)} routes {names.route(route)} instead of the external subnet's gateway {upstream}"
            fix, vms = replace_route(route, port, upstream), cloud.affected_by(wanted.id)
            yield Problem(Kind.NOT_MADE, names.of_route(route), text, fix, vms, wanted.id, [_ANYWHERE], [route.id])


def _disabled_snat(cloud: Cloud, router: str, port: Port, neutron_port: NeutronPort | None) -> Problem:
    """A gateway without SNAT is a choice, unless MidoNet still translates. port: the router's end of the link."""
    topology = cloud.topology
    subject = names.device(topology, router)
    if _has_snat(_rules(topology, topology.routers[router].out_filters), port):
        text = (
            f"SNAT is disabled on {subject} in Neutron, but MidoNet still translates, so its VMs cannot be reached at their own addresses"
        )
        purpose = "Delete the rules of its SNAT, which interrupts the connections that use it."
        fix = api_repairs.repair("nat", [router], purpose, _snat_deletions(topology, router, port))
        return Problem(Kind.NOT_MADE, subject, text, fix, cloud.using_snat(router), router, [_ANYWHERE])
    text = f"SNAT is disabled on {subject}, so VMs without a floating IP leave with their private addresses"
    external = neutron_port.network_id if neutron_port else "NETWORK"
    command = Command.of("openstack", "router", "set", "--external-gateway", external, "--enable-snat", router)
    fix = remedy("Unless these are routed outside, run `{}`.", command)
    return Problem(Kind.CHOICE, subject, text, fix, cloud.using_snat(router), router, [_ANYWHERE])


def _restore_gateway(topology: Topology, router: str, port: NeutronPort) -> str:
    """The fix that restores a gateway in MidoNet only. A new one in Neutron would have a port that the NAT rules do not match."""
    purpose = "Delete what MidoNet has left of the gateway, and copy it from Neutron again. Then check for extra routes that used it."
    return _relink(topology, port, router) or rebuild(topology, port.id, purpose, api_repairs.recreate_gateway(router, port.id))


def _restore_snat(topology: Topology, router: str, port: Port) -> str:
    """The fix that has MidoNet make all SNAT rules again. It refuses to while some of them remain."""
    if not all(topology.chain_for(role, router) for role in _ROUTING_CHAINS):
        return _NO_COMMAND
    if topology.is_before_5:
        return _add_snat_rules(topology, router, port)
    requests = [*_snat_deletions(topology, router, port), *api_repairs.switch_snat_off_and_on(router, str(port.peer_id))]
    return rebuild(topology, router, "Delete what is left of its SNAT rules, and have MidoNet make them again.", requests)


def _add_snat_rules(topology: Topology, router: str, port: Port) -> str:
    """Write the fix that adds the missing rules as MidoNet before 5.0 makes them. It later recognises them by content, not by ID."""
    made = topology.routers[router]
    inbound, outbound = (str(topology.chain_for(role, router)) for role in _ROUTING_CHAINS)
    if inbound not in made.in_filters or outbound not in made.out_filters:
        return _NO_COMMAND
    additions = []
    if not _has_snat(_rules(topology, made.out_filters), port):
        leaving = ("src", f"!{port.address}/32", "out-ports", port.id)
        additions.append(_nat_addition(topology, outbound, *leaving, "type", "snat", "target", f"{port.address}:{_SNAT_PORTS_BEFORE_5}"))
    if not _has_reverse_snat(_rules(topology, made.in_filters), port):
        additions.append(_nat_addition(topology, inbound, "dst", f"{port.address}/32", "in-ports", port.id, "type", "rev_snat"))
    return remedy("Add what is missing: `{}` on an API host.", midonet_cli(*additions))


def _nat_addition(topology: Topology, chain: str, *fields: str) -> tuple[object, ...]:
    """Return the words with which midonet-cli adds a rule after those of floating IPs, and before the drop of untranslated packets."""
    rules = topology.rules_of(chain).all()
    position = next((number for number, rule in enumerate(rules, 1) if drops.guards_snat(topology, rule)), len(rules) + 1)
    return ("chain", chain, "add", "rule", *fields, "fragment-policy", "unfragmented", "action", "accept", "pos", position)


def _snat_deletions(topology: Topology, router: str, port: Port) -> list[api_repairs.Request]:
    """Other rules for the gateway's address stay, such as a firewall's or a forwarded port's."""
    rules = _rules(topology, topology.device(router).filters)
    guards = [rule for rule in rules if rule.type == "drop" and drops.guards_snat(topology, rule)]
    translations = [rule for rule in rules if rule.type == "snat" and rule.targets == [port.address]]
    reversals = [rule for rule in rules if _has_reverse_snat([rule], port)]
    exemptions = [rule for rule in rules if _is_gateway_exemption(rule, router)]
    return list(map(api_repairs.delete_rule, [*guards, *translations, *reversals, *exemptions]))


def _is_gateway_exemption(rule: Rule, router: str) -> bool:
    """SNAT's two rules in OS_SKIP_SNAT differ from a floating IP's only by their IDs, which MidoNet derives from the router's."""
    try:
        return (UUID(rule.id).int ^ UUID(router).int) in _EXEMPTION_MASKS
    except ValueError:
        return False


def _has_snat(rules: Sequence[Rule], port: Port) -> bool:
    return any(rule.type == "snat" and rule.targets == [port.address] and port.id in rule.condition.out_ports for rule in rules)


def _has_reverse_snat(rules: Sequence[Rule], port: Port) -> bool:
    return any(rule.type == "rev_snat" and rule.condition.destination == f"{port.address}/32" for rule in rules)


def _rules(topology: Topology, filters: Sequence[str]) -> list[Rule]:
    return [rule for chain in topology.reachable_chains(filters) for rule in topology.rules_of(chain).all()]


def extra_routes(cloud: Cloud, wanted: NeutronRouter) -> Iterator[Problem]:
    """Each of Neutron's extra routes must exist on the router. Raises NotSimulated or MalformedAddress."""
    router = wanted.id
    for route in wanted.routes or ():
        if not is_ipv4(route.destination):
            continue
        if not _has_route(cloud.topology.routers.resolve(router).routes.all(), route.destination, route.gateway):
            subject = names.device(cloud.topology, router)
            option = Command.of("--route", f"destination={route.destination},gateway={route.gateway}", router)
            text = f"the route of {subject} to {route.destination} via {route.gateway} exists in Neutron, but not in MidoNet"
            fix = remedy("Delete it in Neutron, and add it again: `openstack router unset {} && openstack router set {}`.", option, option)
            yield Problem(Kind.NOT_MADE, subject, text, fix, cloud.affected_by(router), router, [route.destination])


def floating_ip(cloud: Cloud, floating: FloatingAddress) -> Iterator[Problem]:
    """A floating IP needs its NAT rules and its ARP entry. Raises NotSimulated or MalformedAddress."""
    topology = cloud.topology
    router = str(floating.router_id)
    address = floating.address
    if router not in topology.routers or not is_ipv4(address) or not is_ipv4(floating.fixed_address):
        return
    subject = NamedObject("floating IP", floating.id, address)
    vms = cloud.among([floating.port_id])
    about = f"{subject} of {names.port(topology, str(floating.port_id))}"
    lack, chains = _floating_lack(cloud, floating)
    if lack:
        fix = associate_again(subject.id, floating.port_id, floating.fixed_address)
        # Packets miss a NAT rule on the router itself, but an ARP entry before they get there.
        place, prefixes = (router, [address, floating.fixed_address]) if chains else ("", [address])
        yield Problem(Kind.NOT_MADE, subject, f"{about} {lack}", fix, vms, place, prefixes, nodes=chains)
    elif not _is_attached(topology, router, str(floating.fixed_address)) and not _has_lost_interface(cloud, floating):
        text = f"{about} leads nowhere: {names.device(topology, router)} has no interface on the network of {floating.fixed_address}"
        fix = remedy("See whether Neutron has that interface, which MidoNet has then lost: `openstack port list --router {}`.", router)
        yield Problem(Kind.NOT_MADE, subject, text, fix, vms, router, [address])


def _has_lost_interface(cloud: Cloud, floating: FloatingAddress) -> bool:
    """Tell whether interfaces() already reports that the floating IP's router has lost its link to the VM."""
    of_router = (port for port in cloud.topology.neutron.ports.values() if port.device_id == floating.router_id)
    return any(floating.port_id in problem.vms for port in of_router for problem in interfaces(cloud, port))


def _floating_lack(cloud: Cloud, floating: FloatingAddress) -> tuple[str, Sequence[str]]:
    """A phrase for the NAT rule or ARP entry that a floating IP lacks, or ""; and for a rule, the chains that should hold it."""
    topology = cloud.topology
    router = str(floating.router_id)
    address = floating.address
    fixed = str(floating.fixed_address)
    translations = _static_nat(cloud, router)
    # The API of 2015.06 hides the target of every DNAT rule, so a wrong one cannot be told from the right one.
    has_dnat = any(("dnat", f"{address}/32", target) in translations for target in (fixed, None))
    named = names.device(topology, router)
    if not has_dnat:
        return f"has no DNAT rule to {fixed} on {named}, so nothing from outside arrives", topology.routers[router].in_filters
    if ("snat", f"{fixed}/32", address) not in translations:
        return f"has no SNAT rule on {named}, so replies leave with another address", topology.routers[router].out_filters
    port = _floating_port(cloud, floating)
    upstream = port.peer if port else None
    if port and upstream and upstream.kind == "bridge" and topology.bridges.resolve(upstream.device_id).mac_of_address(address) != port.mac:
        return f"has no ARP entry for its router on {names.device(topology, upstream.device_id)}, so nothing from outside arrives", ()
    return "", ()


def _static_nat(cloud: Cloud, router: str) -> set[tuple[str, str | None, str | None]]:
    """(type, matched network, target) of a router's static NAT rules. The target is None if the API does not show it."""
    if router not in cloud.static_nat:
        rules = filter(is_static, _rules(cloud.topology, cloud.topology.device(router).filters))
        cloud.static_nat[router] = {(rule.type, _matched_network(rule), next(iter(rule.targets), None)) for rule in rules}
    return cloud.static_nat[router]


def _matched_network(rule: Rule) -> str | None:
    return rule.condition.destination if rule.type == "dnat" else rule.condition.source


def _floating_port(cloud: Cloud, floating: FloatingAddress) -> Port | None:
    """The router's port on the floating IP's network: an interface whose subnet holds the address, or else its gateway."""
    router = str(floating.router_id)
    gateway_port = _router_side(cloud.topology, cloud.gateway_ports.get(router), router)
    linked = [port for port in (gateway_port, *cloud.topology.device(router).ports.all()) if port and port.peer_id and port.network]
    return next((port for port in linked if contains(str(port.network), floating.address)), gateway_port)


def _is_attached(topology: Topology, router: str, address: str) -> bool:
    """Whether a port's subnet or a non-default route of the router covers the address. interfaces() reports a lost subnet route."""
    networks = [port.network for port in topology.device(router).ports.all()]
    networks += [route.destination for route in topology.routers.resolve(router).routes.all() if route.destination != _ANYWHERE]
    return any(contains(str(prefix), address) for prefix in filter(None, networks))


def dead_ends(cloud: Cloud, router: str) -> Iterator[Problem]:
    """Report routes with a dead next hop, and note blackhole and reject routes as intended. Raises NotSimulated or MalformedAddress."""
    topology = cloud.topology
    subject = names.device(topology, router)
    if subject.kind != "router":
        return
    for route in topology.routers.resolve(router).routes.all():
        if router in topology.uplinks and not _leads_inwards(topology, route):
            continue
        if route.type in ("blackhole", "reject"):
            kind, text, fix = Kind.CHOICE, f"{subject} has a {route.type} route for {names.route(route)}", delete_route(route)
        elif why := _why_dead(cloud, route):
            kind, text, fix = Kind.DEAD_END, f"{subject} routes {names.route(route)}, {why}", _fix_dead_route(cloud, route)
        else:
            continue
        yield Problem(kind, names.of_route(route), text, fix, cloud.affected_by(router), router, [route.destination], nodes=[route.id])


def _fix_dead_route(cloud: Cloud, route: Route) -> str:
    """The fix for a dead next hop: in Neutron for its extra routes; else replace the route if the right hop is known, or delete it."""
    wanted = cloud.topology.neutron.routers.get(route.router_id)
    if wanted and any(extra.gateway == route.gateway for extra in wanted.routes or ()):
        return remedy("Bring the next hop back, or correct the route: `openstack router show -c routes {}`.", wanted.id)
    port = cloud.topology.port(route.port_id)
    if port.network and parse_network(port.network) == parse_network(route.destination):
        return replace_route(route, port, None)
    upstream = cloud.upstream_address(port)
    if is_default_route(route) and upstream not in (None, route.gateway, port.address):
        return replace_route(route, port, upstream)
    deletion = midonet_cli(("router", route.router_id, "delete", "route", route.id))
    return remedy("Bring the next hop back. If the route is not wanted, delete it: `{}` on an API host.", deletion)


def _leads_inwards(topology: Topology, route: Route) -> bool:
    """Whether a route leads to another virtual device. An edge router's other routes are left to the gateway checks."""
    return route.type == "normal" and bool(topology.port(route.port_id).peer_id)


def _why_dead(cloud: Cloud, route: Route) -> str:
    """Why a route's next hop is dead, as a clause; else empty. The metadata route is skipped: the DHCP audit checks the same hop."""
    if route.type != "normal" or not route.gateway or route.destination == f"{METADATA_ADDRESS}/32":
        return ""
    port = cloud.topology.port(route.port_id)
    if not is_plugged(port):
        return "through a port that is not connected"
    peer = port.peer
    return cloud.why_nobody_answers(peer.device_id, route.gateway) if peer and peer.kind == "bridge" else ""


def empty_pools(cloud: Cloud, router: Router) -> Iterator[Problem]:
    """A pool that has members, and none that is up. Raises NotSimulated."""
    topology = cloud.topology
    for vip in balancer.enabled_vips(topology, router.balancer_id) if router.balancer_id else ():
        pool = str(vip.pool_id)
        has_members = any(member.pool_id == pool for member in topology.pool_members.all())
        if has_members and not balancer.members_up(topology, pool):
            yield Problem.of(drops.empty_pool(pool, f"{vip.address}:{vip.port}"), cloud.affected_by(router.id), Kind.DEAD_END)
