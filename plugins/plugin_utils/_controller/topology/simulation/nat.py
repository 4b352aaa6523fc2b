# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Apply NAT rules to one packet.

Static NAT replaces one address with another. Dynamic NAT also stores a binding on its device, which a reverse NAT rule there uses to
translate replies back. Source: MidoNet's StaticForwardNatRule and NatState.
"""

from __future__ import annotations

from msgspec.structs import replace
from netaddr import IPAddress

from ...network.ip import contains, parse_network
from ...network.packet import ECHO_REPLY, ECHO_REQUEST, Packet
from ..model import NatTarget, NotSimulated, Rule, Topology
from .outcome import Binding, NatKey
from .packet_context import PacketContext

TYPES = ("dnat", "snat", "rev_dnat", "rev_snat")
_MAX_ADDRESSES = 256  # in one target


def is_static(rule: Rule) -> bool:
    """Return whether a rule does static NAT, which means DNAT or SNAT to targets without a port range."""
    return rule.type in ("dnat", "snat") and not any(target.first_port or target.last_port for target in rule.nat_targets)


def picks_without_ports(rule: Rule) -> bool:
    """Return whether a NAT rule has several addresses to pick from, and no ports."""
    return is_static(rule) and bool(rule.nat_targets) and rule.targets != [rule.nat_targets[0].first_address]


def apply(context: PacketContext, rule: Rule) -> bool:
    """Translate the packet according to a NAT rule that has matched, and return whether the rule could be applied.

    Dynamic NAT does not apply to unsupported protocols, and reverse NAT needs a binding from an earlier request.

    Raises:
        NotSimulated: The result depends on something that was not read or is not modelled.
        MalformedAddress: An address cannot be parsed.
    """
    if rule.type == "rev_snat":
        return reverse_snat(context)
    if rule.type == "rev_dnat":
        return reverse_dnat(context, context.device)
    require_targets(context.topology, rule)
    if is_static(rule):
        rewrite = _apply_static_dnat if rule.type == "dnat" else _apply_static_snat
        rewrite(context, rule, rule.nat_targets[0].first_address)
        return True
    if not _supports_dynamic_nat(context.packet):
        return False
    address, ports = context.choose(translations_of(rule), lambda translation: f"NAT picks {translation[0]}")
    if rule.type == "dnat":
        apply_dynamic_dnat(context, context.device, address, context.choose(ports, "DNAT picks port {}".format))
    else:
        _apply_dynamic_snat(context, address, ports)
    return True


def require_targets(topology: Topology, rule: Rule) -> None:
    """Raise NotSimulated if a NAT rule has no target, or if the agent picks among targets that have no ports.

    The API of MidoNet 2015.06 omits the targets of all DNAT rules (RuleDataConverter.fromData).
    """
    if not rule.nat_targets:
        raise NotSimulated(f"the API shows no target for NAT rule {rule.id}")
    if picks_without_ports(rule) and not topology.agents.portless_nat_is_static:
        raise NotSimulated(_without_ports(rule))


def _without_ports(rule: Rule) -> str:
    return f"NAT rule {rule.id} picks among addresses without ports, which is not modelled"


def ports_of(target: NatTarget) -> range:
    """Return a NAT target's port range, which always includes at least its first port."""
    return range(target.first_port, max(target.first_port, target.last_port) + 1)


def translations_of(rule: Rule) -> list[tuple[str, range]]:
    """Return (address, port range) for each address that a dynamic NAT rule may pick.

    DNAT picks at random, and so does SNAT for pings. For TCP and UDP, SNAT takes a further address when the ports of the earlier ones are
    used up (MidoNet's NatState and NatLeaser).

    Raises:
        NotSimulated: The rule has a target without ports, or too many addresses.
        MalformedAddress: An address cannot be parsed.
    """
    translations = []
    for target in rule.nat_targets:
        first, last = (parse_network(address).first for address in (target.first_address, target.last_address or target.first_address))
        if not target.last_port and not target.first_port:
            raise NotSimulated(_without_ports(rule))
        if not 0 <= last - first < _MAX_ADDRESSES:
            raise NotSimulated(f"NAT rule {rule.id} picks from {target.addresses}, but at most {_MAX_ADDRESSES} addresses are modelled")
        translations += [(str(IPAddress(number)), ports_of(target)) for number in range(first, last + 1)]
    return translations


def _supports_dynamic_nat(packet: Packet) -> bool:
    """Return whether dynamic NAT can translate a packet.

    MidoNet supports only TCP, UDP, pings and ICMP errors (NatState.isNatSupported), so GRE cannot use a router's SNAT (case healthy/44).
    For ICMP, `source_port` holds the type, and `quoted` the packet embedded in an error.
    """
    if packet.is_icmp:
        return packet.source_port in (ECHO_REQUEST, ECHO_REPLY) or packet.quoted is not None
    return packet.is_trackable


def _apply_static_dnat(context: PacketContext, rule: Rule, address: str) -> None:
    """Rewrite the packet's destination to `address`, and translate the original packet that an ICMP error quotes.

    The quoted packet travelled in the opposite direction, so its source is translated, unless the rule matches on its destination. A rule
    that matches on the quoted packet leaves the outer header unchanged (MidoNet's StaticForwardNatRule.applyDnat).
    """
    if not rule.condition.quoted_source and not rule.condition.quoted_destination:
        context.rewrite(destination=address)
        context.destination_rewritten = True
    if rule.condition.quoted_destination:
        _rewrite_quoted(context, "destination", rule.condition.quoted_destination, address)
    else:
        _rewrite_quoted(context, "source", rule.condition.destination, address)


def _apply_static_snat(context: PacketContext, rule: Rule, address: str) -> None:
    """Rewrite the packet's source to `address`. In an ICMP error, also translate the destination of the quoted original packet."""
    context.rewrite(source=address)
    _rewrite_quoted(context, "destination", rule.condition.source, address)


def _rewrite_quoted(context: PacketContext, field: str, rule_prefix: str | None, new_address: str) -> None:
    """Replace an address in the original packet that an ICMP error quotes. Other packets are left unchanged.

    Args:
        field: "source" or "destination".
        rule_prefix: The prefix that the NAT rule matches, if any. The quoted address is replaced only if it equals the address before the
            slash, because MidoNet ignores the prefix length here (StaticForwardNatRule, NatState.snatOnICMPData).
    """
    quoted = context.packet.quoted
    if quoted is not None and rule_prefix and contains(rule_prefix.partition("/")[0], getattr(quoted, field)):
        context.rewrite(quoted=_with_endpoint(quoted, field, Binding(new_address, getattr(quoted, f"{field}_port"))))


def _with_endpoint(packet: Packet, field: str, endpoint: Binding) -> Packet:
    """Return a copy of a packet with the address and port of `field` ("source" or "destination") replaced.

    For ICMP only the address changes: there are no ports, and pings keep their identifier (case healthy/13).
    """
    if field == "source":
        return replace(packet, source=endpoint.address, source_port=packet.source_port if packet.is_icmp else endpoint.port)
    return replace(packet, destination=endpoint.address, destination_port=packet.destination_port if packet.is_icmp else endpoint.port)


def apply_dynamic_dnat(context: PacketContext, device: str, address: str, port: int) -> None:
    """Rewrite the packet's destination address and port, and store a NAT binding for the reply.

    Args:
        device: The UUID of the binding's owner, which is a load balancer or the current device.
    """
    original = Binding(context.packet.destination, context.packet.destination_port)
    context.packet = _with_endpoint(context.packet, "destination", Binding(address, port))
    context.destination_rewritten = True
    _store_binding(context, NatKey("rev_dnat", device, context.packet.flow.reversed()), original)


def _apply_dynamic_snat(context: PacketContext, address: str, ports: range) -> None:
    """Rewrite the packet's source to `address` and one of `ports`, and store a NAT binding for the reply.

    The port is the one in the simulation's assumptions if that is in range, and otherwise the first. If no port is assumed, the range is
    saved in `context.possible_snat_ports`, so that later rules are tested against every port that SNAT might pick.
    """
    original = Binding(context.packet.source, context.packet.source_port)
    assumed_port = context.assumptions.snat_port
    port = assumed_port if assumed_port is not None and assumed_port in ports else ports[0]
    context.packet = _with_endpoint(context.packet, "source", Binding(address, port))
    if context.assumptions.snat_port is None and not context.packet.is_icmp:
        context.possible_snat_ports = ports
    _store_binding(context, NatKey("rev_snat", context.device, context.packet.flow.reversed()), original)


def _store_binding(context: PacketContext, key: NatKey, original: Binding) -> None:
    """Store the address and port from before NAT, so that a reply that matches `key` can be translated back."""
    context.update_agent_state(bindings={**context.state.bindings, key: original})


def reverse_snat(context: PacketContext) -> bool:
    """Undo the current device's SNAT on a reply, and return whether a NAT binding was found.

    Later rules then see the destination as rewritten (MidoNet's NatState.reverseSnatTransformation).
    """
    was_reversed = _reverse_nat(context, "rev_snat", context.device, field="destination", quoted_field="source")
    context.destination_rewritten |= was_reversed
    return was_reversed


def reverse_dnat(context: PacketContext, device: str) -> bool:
    """Undo the DNAT of a device or load balancer on a reply, and return whether a NAT binding was found."""
    return _reverse_nat(context, "rev_dnat", device, field="source", quoted_field="destination")


def _reverse_nat(context: PacketContext, kind: str, device: str, field: str, quoted_field: str) -> bool:
    """Restore the pre-NAT address and port in a reply, and return whether a NAT binding was found.

    An ICMP error is looked up by the connection of the packet that it quotes (MidoNet's NatKey.processIcmp).

    Args:
        kind: "rev_snat" or "rev_dnat".
        device: The UUID of the device or load balancer that owns the binding.
        field: The side of the reply to restore, "source" or "destination".
        quoted_field: The opposite side, which is restored in the packet that an ICMP error quotes.
    """
    packet = context.packet
    if not _supports_dynamic_nat(packet):
        return False
    flow = packet.quoted.flow.reversed() if packet.quoted else packet.flow
    original = context.state.bindings.get(NatKey(kind, device, flow))
    if original is None:
        return False
    # An error can come from a router on the path, whose address was never translated (NatState.reverseDnatTransformation).
    if getattr(packet, field) == getattr(flow, field):
        context.packet = _with_endpoint(packet, field, original)
    if packet.quoted:
        context.rewrite(quoted=_with_endpoint(packet.quoted, quoted_field, original))
    return True
