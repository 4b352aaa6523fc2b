# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Explain to the operator why the simulation dropped a packet, which object is responsible, and how to fix it."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec import Struct

from ...network.ip import is_in_network, parse_network
from ...network.packet import ARP, Packet
from ...texts.shell import Command, advice
from ..model import NeutronPort, Port, Rule, Subnet, Topology, Vip
from ..relations import external_network, has_static_uplinks, is_from_neutron, sharing_ports
from ..simulation import DropReason, Step, StepKind, Termination, dhcp
from ..simulation.conditions import set_fields
from . import admin_state, names, security_groups
from .api_repairs import resend
from .changes import nodes_dating_loss, nodes_dating_lost_group, nodes_dating_missing_rule
from .names import NamedObject
from .remedies import delete_route, delete_rule, midonet_cli, route_addition


class MissingRule(Struct, frozen=True):
    """A packet that no security group of a VM's port admits.

    Attributes:
        direction: "ingress" or "egress", from the VM's point of view.
        default_deny: The rule that drops it for that reason.
    """

    port: str
    direction: str
    packet: Packet
    default_deny: Rule


class DropExplanation(Struct, frozen=True):
    """The reason why a packet is dropped, with the responsible object and a fix.

    Attributes:
        text: A clause that gives the reason and names the subject.
        fix: Advice in whole sentences, with commands in backticks. Empty if there is nothing to change.
        is_fault: True if MidoNet deviates from Neutron's configuration, and False if somebody configured the drop.
        nodes: The UUIDs of the objects whose last change may have caused the drop.
        missing_rule: Set if the reason is only that the port's security groups have no rule for the packet.
    """

    subject: NamedObject
    text: str
    fix: str = ""
    is_fault: bool = False
    nodes: Sequence[str | None] = ()
    missing_rule: MissingRule | None = None


# Texts for the drop reasons that need no further analysis. {device} is the device's name, and {detail} is Termination.detail.
_TEXT_BY_REASON = {
    DropReason.TOO_MANY_DEVICES: "the packet circles at {device} until it has entered twelve devices",
    DropReason.MULTICAST_SOURCE: "{device} drops frames from a multicast address",
    DropReason.SAME_PORT: "{device} has the destination's MAC address on the sender's own port",
    DropReason.NO_OTHER_PORT: "{device} has no other bound port",
    DropReason.NOT_IPV4: "{device} routes only untagged IPv4",
    DropReason.WRONG_MAC: "the frame is not addressed to the port of {device}",
    DropReason.ARP_IGNORED: "{device} does not answer this ARP request",
    DropReason.FOR_ROUTER: "{destination} belongs to {device}, which answers only pings",
    DropReason.TTL: "the packet's TTL runs out at {device}",
    DropReason.NEXT_HOP_OFF_LINK: "{device} routes the packet to {detail}, which is outside the subnet of its port",
    DropReason.NO_ARP_ANSWER: "{device} asks for {detail} by ARP, and no active port has that address",
    DropReason.MISSING_CHAIN: "agents that have started since chain {detail} was deleted cannot load {device}",
    DropReason.MISSING_GROUP: "agents that have started since group {detail} was deleted cannot load {device}",
}


def explain(topology: Topology, termination: Termination, steps: Sequence[Step]) -> DropExplanation:
    """Explain why a simulated packet was dropped, from the agent's point of view.

    Whether Neutron intended the drop is left to traceroute/drop_explainer.py.

    Args:
        termination: Where and why the simulation ended.
        steps: The packet's path up to that point.

    Raises:
        NotSimulated: A required part of the topology was not read.
        MalformedAddress: An address or prefix cannot be parsed.
    """
    reason = termination.reason
    device = names.device(topology, termination.device)
    if reason is DropReason.PORT_DOWN:
        return disabled_port(topology, str(termination.port))
    if leads_nowhere(topology, termination):
        return _explain_unbound_port(topology, termination)
    if termination.rule is not None:
        return _explain_rule_drop(topology, termination, termination.rule)
    if reason in (DropReason.BRIDGE_DOWN, DropReason.ROUTER_DOWN):
        return disabled_device(topology, termination.device)
    if reason is DropReason.NO_POOL_MEMBER:
        return empty_pool(topology, termination.detail, f"{termination.packet.destination}:{termination.packet.destination_port}")
    if reason is DropReason.DHCP_BESIDE_IPV6:
        return dhcp_beside_ipv6(topology, termination.device)
    if reason is DropReason.FOR_ROUTER and device.kind == "load balancer":
        return DropExplanation(
            device, f"{termination.packet.destination} belongs to {device}, which answers only its listeners' ports, and no pings"
        )
    if reason in _TEXT_BY_REASON:
        return DropExplanation(
            device, _TEXT_BY_REASON[reason].format(device=device, detail=termination.detail, destination=termination.packet.destination)
        )
    return _explain_routing_drop(topology, termination, steps)


def _explain_unbound_port(topology: Topology, termination: Termination) -> DropExplanation:
    """Explain a drop at a port that is not bound to any host.

    A port that only reserves a shared address, as with VRRP, should stay unbound, and gets a different fix.
    """
    port = names.port(topology, str(termination.port))
    address = termination.packet.destination
    if holders := sharing_ports(topology, port.id, address):
        return unclaimed_address(topology, port.id, address, holders)
    text = f"packets for {address} go to {port}, which is not bound to any host"
    if not is_from_neutron(topology, termination.device):
        return DropExplanation(port, text, "Bind it to its VM's interface, or link it to a router.")
    return DropExplanation(port, text, advice(t"Check its VM and binding: `openstack port show {port.id}`."))


def unclaimed_address(topology: Topology, reserving: str, address: str, holders: Sequence[str]) -> DropExplanation:
    """Explain that a shared failover address is unreachable because the ARP table still points to the port that reserves it.

    Args:
        reserving: The UUID of the unbound port that reserves the address.
        holders: The UUIDs of the VM ports that may use the address.
    """
    port = names.port(topology, reserving)
    listed = names.listing(names.port(topology, holder).name for holder in holders)
    text = f"{address} is shared by {listed}, but the network's ARP table leads to {port}, which only reserves it"
    fix = f"Have the VM that holds {address} announce it with a gratuitous ARP reply: MidoNet ignores such requests. Do not bind {port}."
    return DropExplanation(port, text, fix)


def leads_nowhere(topology: Topology, termination: Termination) -> bool:
    """Return whether a packet was dropped while leaving a port that is neither bound nor linked.

    A drop by the port's outbound filter counts too, because the packet would have been lost anyway.
    """
    port = topology.ports.get(termination.port or "")
    if port is None or port.is_bound or port.peer_id:
        return False
    if termination.reason is DropReason.PORT_UNPLUGGED:
        return True
    return termination.rule is not None and termination.rule.chain_id == port.out_filter


def _explain_routing_drop(topology: Topology, termination: Termination, steps: Sequence[Step]) -> DropExplanation:
    """Explain a drop by routing: either no route matches, or the matching route does not forward, such as a blackhole."""
    router = names.device(topology, termination.device)
    route = steps[-1].route if steps and steps[-1].kind is StepKind.ROUTE else None
    if route is None:
        fix = _missing_route_fix(topology, termination.device)
        if has_static_uplinks(topology, termination.device):
            return _explain_missing_static_route(topology, termination)
        return DropExplanation(router, f"{router} has no route to {termination.packet.destination}", fix)
    subject = names.of_route(route)
    fix = delete_route(route)
    return DropExplanation(subject, f"{router} has a {route.type} route for {subject.name} (route {route.id})", fix, nodes=[subject.id])


def _missing_route_fix(topology: Topology, router: str) -> str:
    """Write the fix for a missing route on an edge router with uplinks, an edge router without any, or a tenant's router."""
    if any(port.is_uplink for port in topology.device(router).ports.all()):
        return "Check its uplinks and BGP sessions: the routes of a port that is not active do not count."
    if router in topology.neutron.edge_routers:
        return "It is the edge router of an external network, but has no uplink. Bind one of its ports to an interface of a gateway host."
    if not is_from_neutron(topology, router):
        return "Add a route through the port that leads there. A route counts only while its port is linked, or bound and active."
    command = Command.of("openstack", "router", "set", "--external-gateway", external_network(topology), router)
    return advice(t"Attach the destination's subnet, or set a gateway: `{command}`.")


def _explain_missing_static_route(topology: Topology, termination: Termination) -> DropExplanation:
    """Explain a missing route on an edge router that does not use BGP, and suggest a default route through its first uplink."""
    router = names.device(topology, termination.device)
    uplinks = [uplink.id for uplink in topology.uplinks[termination.device]]
    text = f"{router} has no route to {termination.packet.destination}, and no BGP peer to learn one from"
    fix = _default_route_fix(topology, router.id, uplinks[0])
    return DropExplanation(router, text, fix, nodes=nodes_dating_loss(topology, *uplinks))


def _default_route_fix(topology: Topology, router: str, uplink: str) -> str:
    """Write the fix that adds a default route through an uplink.

    The route is added in Neutron if Neutron created the uplink. Otherwise Neutron would refuse the next hop, so midonet-cli is used.
    """
    address = topology.ports[uplink].address
    is_neutron_uplink = any(port.device_id == router and address in (port.addresses or ()) for port in topology.neutron.ports.values())
    purpose = "Make sure that the upstream router has a route back. Add a default route, with the upstream router's address"
    if is_neutron_uplink:
        return purpose + advice(t": `openstack router set --route destination=0.0.0.0/0,gateway=ADDRESS {router}`.")
    command = midonet_cli(route_addition(router, "0.0.0.0/0", uplink, "ADDRESS"))
    return purpose + advice(t": `{command}` on an API host.")


def disabled_device(topology: Topology, device_id: str) -> DropExplanation:
    """Explain a drop at a network or router that is administratively down. It is a fault if Neutron has the device up."""
    device = names.device(topology, device_id)
    noun: admin_state.Noun = "router" if device_id in topology.routers else "network"
    is_fault = admin_state.is_up_in(topology.neutron, noun, device_id) is True
    text = f"{device} is administratively down"
    if is_fault:
        text += " in MidoNet, but up in Neutron"
    fix = admin_state.enable(topology, noun, device_id)
    return DropExplanation(device, text, fix, is_fault=is_fault, nodes=[device_id])


def disabled_port(topology: Topology, port_id: str) -> DropExplanation:
    """Explain a drop at a port that is administratively down."""
    port = names.port(topology, port_id)
    device = names.device(topology, topology.ports[port_id].device_id)
    fix = admin_state.enable(topology, "port", port_id)
    return DropExplanation(port, f"{port} of {device} is administratively down", fix, nodes=[port_id])


def dhcp_beside_ipv6(topology: Topology, bridge: str) -> DropExplanation:
    """Explain that agents answer no DHCP request on a network because it also has an IPv6 subnet.

    Raises:
        NotSimulated: A required part of the topology was not read.
        MalformedAddress: An address or prefix cannot be parsed.
    """
    network = names.device(topology, bridge)
    prefixes = names.listing(str(parse_network(subnet.network)) for subnet in topology.bridges.resolve(bridge).ipv6_subnets())
    text = f"agents answer no DHCP request on {network}, because it has an IPv6 subnet ({prefixes})"
    fix = "Configure its VMs' IPv4 addresses statically, or move the IPv6 subnet to a network of its own, which interrupts its traffic."
    return DropExplanation(network, text, fix, is_fault=True)


def unanswered_dhcp(topology: Topology, bridge: str, mac: str) -> DropExplanation:
    """Explain why MidoNet does not answer the DHCP requests from a MAC address.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    network = names.device(topology, bridge)
    for subnet in topology.bridges.resolve(bridge).subnets.all():
        if mac in subnet.leases_by_mac and dhcp.lacks_gateway(topology, subnet):
            return dhcp_without_gateway(topology, subnet)
    return DropExplanation(network, f"{network} has no enabled DHCP entry for {mac}")


def dhcp_without_gateway(topology: Topology, subnet: Subnet) -> DropExplanation:
    """Explain that the agents of an old release do not serve a DHCP subnet."""
    network = names.device(topology, subnet.bridge_id)
    setting = "server address" if subnet.gateway else "gateway"
    text = f"the DHCP subnet {subnet.network} of {network} has no {setting}, and this release serves no subnet without one"
    return DropExplanation(network, text, f"Give the subnet a {setting}. On an isolated network, an unused address will do.")


def empty_pool(topology: Topology, pool: str, vip: str) -> DropExplanation:
    """Explain a drop at a load balancer pool that is disabled or has no member that is up.

    Args:
        pool: The pool's UUID.
        vip: The VIP, as "address:port".
    """
    subject = NamedObject("pool", pool, pool)
    members = [member for member in topology.pool_members.values() if member.pool_id == pool]
    down = sorted(f"{member.address}:{member.port}" for member in members if member.admin_up and member.status == "inactive")
    if pool in topology.pools and not topology.pools[pool].admin_up:
        problem, fix = "is disabled", "Enable the pool."
    elif down:
        problem, fix = f"has no member that is up: its monitor gets no answer from {names.listing(down)}", "Start the service on a member."
    else:
        problem, fix = "has no member that is up", "Enable a member, with a weight above 0."
    if is_from_neutron(topology, topology.pool_routers.get(pool)):
        fix += advice(t" See `neutron lbaas-member-list {pool}`.")
    return DropExplanation(subject, f"{subject} behind {vip} {problem}", fix)


def unserved_vip(topology: Topology, vip: Vip) -> DropExplanation | None:
    """Explain why no router balances the connections to a VIP, or return None if one does or its objects are unknown."""
    pool = topology.pools.get(vip.pool_id or "")
    balancer = topology.balancers.get(pool.balancer_id or "") if pool else None
    if balancer is None:
        return None
    socket = f"{vip.address}:{vip.port}"
    if not vip.admin_up:
        text = f"the VIP {socket} is administratively down"
        return DropExplanation(NamedObject("VIP", vip.id, socket), text, "Enable it, unless it was disabled on purpose.", nodes=[vip.id])
    subject = NamedObject("load balancer", balancer.id, balancer.id)
    if not balancer.admin_up:
        text = f"the load balancer of the VIP {socket} is administratively down"
        return DropExplanation(subject, text, "Enable it, unless it was disabled on purpose.", nodes=[balancer.id])
    if vip.pool_id not in topology.pool_routers and topology.routers.is_intact:
        return DropExplanation(subject, f"the load balancer of the VIP {socket} is on no router", "Attach it to its router.")
    return None


def is_disabled_firewall(topology: Topology, chain: str) -> bool:
    """Return whether a chain belongs to a disabled firewall, which has an unconditional drop in front of its other rules.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    role, _owner = topology.chain_owner(chain)
    if not role.startswith("OS_FW_"):
        return False
    rules = topology.rules_of(chain).all()
    return len(rules) > 1 and rules[0].type == "drop" and not set_fields(rules[0].condition)


def disabled_firewall(topology: Topology, chain: str, router: str) -> DropExplanation:
    """Explain a drop by a firewall that is administratively down, given the UUIDs of its chain and its router."""
    firewall = names.chain(topology, chain)
    text = f"{firewall} of {names.device(topology, router)} is administratively down, and drops everything"
    command = Command.of("neutron", "firewall-update", "--admin-state-up", "True", firewall.id)
    return DropExplanation(firewall, text, advice(t"Unless it was disabled on purpose, run `{command}`."), nodes=[chain])


def _explain_rule_drop(topology: Topology, termination: Termination, rule: Rule) -> DropExplanation:
    """Explain a drop by a rule in terms of the Neutron feature that the rule implements, or else by quoting the rule.

    The chain's name gives its role, in which OS_ means OpenStack. A port's OUTBOUND chain filters the VM's ingress.
    """
    if rule.type == "jump":
        return _explain_deep_jump(topology, rule)
    role, owner = topology.chain_owner(rule.chain_id)
    neutron_port = topology.neutron.ports.get(owner)
    if neutron_port and neutron_port.kind in ("network:router_interface", "network:router_gateway"):
        return _explain_filtered_interface(topology, neutron_port)
    if role == "OS_PORT_ANTI_SPOOF":
        return _explain_anti_spoofing_drop(topology, termination, owner)
    if is_default_deny(topology, rule):
        return _explain_security_group_drop(topology, termination, rule)
    if role.startswith("OS_FW_"):
        return _explain_firewall_drop(topology, termination, rule)
    if guards_snat(topology, rule):
        return _explain_snat_drop(topology, termination, role)
    chain = names.chain(topology, rule.chain_id)
    place = names.port(topology, termination.port) if termination.port else names.device(topology, termination.device)
    text = f"rule {rule.position} of {chain} on {place} {rule.type}s {names.conditions(topology, rule)} (rule {rule.id})"
    fix = delete_rule(rule, "If it is not wanted, delete it")
    return DropExplanation(NamedObject("rule", rule.id, rule.id), text, fix, nodes=[rule.id])


def _explain_deep_jump(topology: Topology, rule: Rule) -> DropExplanation:
    """Explain that the agent gives a packet up because a filter has too many nested jumps."""
    limit = topology.agents.max_nested_jumps
    jump = f"rule {rule.position} of {names.chain(topology, rule.chain_id)}"
    text = f"{jump} jumps deeper than the {limit} nested jumps that this release allows, which loses the packet (rule {rule.id})"
    return DropExplanation(NamedObject("rule", rule.id, rule.id), text, "Move the rules of the deepest chains up.", nodes=[rule.id])


def _explain_filtered_interface(topology: Topology, interface: NeutronPort) -> DropExplanation:
    """Explain a drop at a router interface that used to be a VM's port, and on which MidoNet has left the VM's filters."""
    port = names.port(topology, interface.id)
    router = names.device(topology, str(interface.device_id))
    network = names.device(topology, str(interface.network_id))
    text = f"{port} of {router} on {network} has the filters of a VM's port, which drop routed traffic"
    command = midonet_cli(("port", port.id, "clear", "infilter"), ("port", port.id, "clear", "outfilter"))
    fix = advice(t"Detach them: `{command}` on an API host.")
    return DropExplanation(port, text, fix, is_fault=True, nodes=[port.id])


def lost_tracking(topology: Topology, port: Port) -> DropExplanation | None:
    """Explain broken connection tracking if only one of a port's two filters accepts replies, otherwise return None.

    Agents need such a rule in both filters to track connections.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    chains_without_rule = [chain for chain in port.filters if not any(map(accepts_replies, topology.rules_reached([chain])))]
    is_stateless = chains_without_rule == port.filters
    if len(chains_without_rule) != 1 or is_stateless:
        return None
    subject = names.port(topology, port.id)
    text = f"{names.chain(topology, chains_without_rule[0])} of {subject} has no rule that accepts replies"
    fix = "Add a rule that accepts return flow to that chain, behind its anti-spoofing and in front of its other drops."
    return DropExplanation(subject, text, fix, nodes=chains_without_rule)


def accepts_replies(rule: Rule) -> bool:
    """Return whether a rule accepts the return flow of tracked connections."""
    return rule.type == "accept" and rule.condition.return_flow


def _explain_snat_drop(topology: Topology, termination: Termination, role: str) -> DropExplanation:
    """Explain a drop by one of the rules that Neutron adds to a router with SNAT.

    Args:
        role: The role of the rule's chain: OS_PRE_ROUTING for incoming packets, or OS_POST_ROUTING for outgoing packets.
    """
    router = names.device(topology, termination.device)
    text = f"{router} drops what its SNAT does not translate, which is all but unfragmented TCP, UDP and pings"
    if role == "OS_PRE_ROUTING":
        text = f"{termination.packet.destination} is the SNAT address of {router}, which accepts only replies and pings"
    return DropExplanation(router, text, "Give the VM a floating IP, and use that.")


def guards_snat(topology: Topology, rule: Rule) -> bool:
    """Return whether a rule has the conditions of one of the two drop rules that Neutron adds with SNAT.

    After routing, one drops outgoing packets whose source was not translated. Before routing, the other drops unsolicited packets to the
    SNAT address, except ICMP. Each is recognised by the condition that it negates.
    """
    role, _owner = topology.chain_owner(rule.chain_id)
    if role == "OS_POST_ROUTING":
        return bool(rule.condition.out_ports) and rule.condition.inverted == ["source"]
    return role == "OS_PRE_ROUTING" and rule.condition.inverted == ["protocol"]


def is_default_deny(topology: Topology, rule: Rule) -> bool:
    """Return whether a rule is the "drop everything but ARP" that ends each filter of a Neutron port.

    The rule is recognised by its only condition, a negated EtherType.
    """
    if rule.type not in ("drop", "reject"):
        return False
    role, _owner = topology.chain_owner(rule.chain_id)
    return role in ("OS_PORT_INBOUND", "OS_PORT_OUTBOUND") and list(set_fields(rule.condition)) == rule.condition.inverted == ["ether_type"]


def _explain_anti_spoofing_drop(topology: Topology, termination: Termination, port_id: str) -> DropExplanation:
    """Explain a drop by a port's anti-spoofing chain.

    It is a fault if the packet has the port's own IP and MAC address, or if it is an ARP packet from any address that Neutron allows the
    port.
    """
    port = names.port(topology, port_id)
    packet = termination.packet
    text = f"anti-spoofing of {port} does not allow the source {packet.source} with {packet.source_mac}"
    neutron_port = topology.neutron.ports.get(port_id)
    # An allowed address pair may have its own MAC address, so pairs count only for ARP, whose MAC address MidoNet does not check.
    is_own_address = neutron_port is not None and packet.source in (neutron_port.addresses or ()) and packet.source_mac == neutron_port.mac
    if is_own_address or (neutron_port and packet.ether_type == ARP and neutron_port.may_use(packet.source)):
        fix = resend("port", [port_id])
        chain = topology.chain_for("OS_PORT_ANTI_SPOOF", port_id)
        return DropExplanation(port, f"{text}, although these are its own", fix, is_fault=True, nodes=[chain])
    add_pair = advice(t"To allow it, run `openstack port set --allowed-address ip-address={packet.source} {port_id}`.")
    return DropExplanation(port, text, fix_for_existing_pair(topology, port_id, packet.source) or add_pair)


def has_address_pair(topology: Topology, port_id: str, address: str) -> bool:
    """Return whether one of a port's allowed address pairs covers an IP address.

    Neutron's own list takes precedence, because MidoNet's copy may have missed an update.
    """
    sources = [*(response.objects for response in topology.neutron_answers), topology.neutron]
    pairs = next((source.ports[port_id].address_pairs for source in sources if port_id in source.ports), None)
    return any(is_in_network(prefix, address) for prefix in pairs or ())


def fix_for_existing_pair(topology: Topology, port_id: str, address: str) -> str:
    """Write the fix for a source address that is dropped despite an allowed address pair, or return "" if the port has no such pair."""
    if not has_address_pair(topology, port_id, address):
        return ""
    return advice(
        t"The port already has an allowed address pair for {address}. Check that the VM sends from that pair's MAC address: "
        t"`openstack port show {port_id}`. If it does, run troubleshoot, which compares the port in Neutron and MidoNet."
    )


def _explain_security_group_drop(topology: Topology, termination: Termination, rule: Rule) -> DropExplanation:
    """Explain that no security group rule of a port allows a packet, and suggest a rule or group to add. `rule` is the default deny."""
    role, port_id = topology.chain_owner(rule.chain_id)
    direction = "ingress" if role == "OS_PORT_OUTBOUND" else "egress"  # from the VM's point of view
    port = names.port(topology, port_id)
    packet = termination.packet
    groups = [names.group(topology, group) for group in security_groups.groups_of(topology, port_id)]
    traffic = f"{names.service(packet)} in from {packet.source}"
    if direction == "egress":
        traffic = f"{names.service(packet)} out to {packet.destination}"
    missing = MissingRule(port_id, direction, packet, rule)
    if not groups:
        fix = advice(t"Run `openstack port set --security-group GROUP {port_id}`.")
        return DropExplanation(port, f"no security group of {port} lets {traffic}", fix, missing_rule=missing)
    # The default group is shared by most of a tenant's VMs, so another is the better place for a new rule.
    group = min(groups, key=lambda group: group.name == "default")
    command = security_groups.create_command(security_groups.rule_for(group.id, direction, packet))
    listed = names.listing(group.name for group in groups)
    text = f"no rule in the security groups of {port} ({listed}) lets {traffic}"
    chains = [topology.chain_for(f"OS_SG_{direction.upper()}", group.id) for group in groups]
    nodes = [*nodes_dating_missing_rule(topology, chains, packet), *nodes_dating_lost_group(topology, rule.chain_id, direction, packet)]
    return DropExplanation(group, text, advice(t"To allow it, run `{command}`."), nodes=nodes, missing_rule=missing)


def _explain_firewall_drop(topology: Topology, termination: Termination, rule: Rule) -> DropExplanation:
    """Explain a drop by a Neutron firewall: it is disabled, the packet reached its final default drop, or a rule denies the packet."""
    chain = rule.chain_id
    if is_disabled_firewall(topology, chain):
        return disabled_firewall(topology, chain, termination.device)
    firewall = names.chain(topology, chain)
    firewall_name = f"{firewall} of {names.device(topology, termination.device)}"
    fix = advice(t"To allow it, add a rule to the firewall's policy: see `neutron firewall-show {firewall.id}`.")
    if rule == topology.rules_of(chain).all()[-1]:
        return DropExplanation(firewall, f"no rule of {firewall_name} allows {names.headers(termination.packet)}", fix, nodes=[chain])
    return DropExplanation(firewall, f"{firewall_name} denies {names.conditions(topology, rule)} (rule {rule.id})", fix, nodes=[rule.id])
