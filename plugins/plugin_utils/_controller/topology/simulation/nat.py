# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Static NAT swaps one address for another. Dynamic NAT leaves a binding on its device, which a reverse rule there undoes.

Source: StaticForwardNatRule and NatState.
"""

from __future__ import annotations

from msgspec.structs import replace

from ...network.ip import contains
from ...network.packet import ECHO_REPLY, ECHO_REQUEST, Packet
from ..model import NatTarget, NotSimulated, Rule
from .outcome import Binding, NatKey
from .packet_context import PacketContext

TYPES = ("dnat", "snat", "rev_dnat", "rev_snat")


def is_static(rule: Rule) -> bool:
    return rule.type in ("dnat", "snat") and not any(target.first_port or target.last_port for target in rule.nat_targets)


def apply(context: PacketContext, rule: Rule) -> bool:
    """Rewrite the packet as a matching NAT rule says. False if the rule cannot be applied to it.

    Raises NotSimulated or MalformedAddress.
    """
    if rule.type == "rev_snat":
        return reverse_snat(context)
    if rule.type == "rev_dnat":
        return reverse_dnat(context, context.device)
    require_targets(rule)
    if is_static(rule):
        rewrite = _apply_static_dnat if rule.type == "dnat" else _apply_static_snat
        rewrite(context, rule, rule.nat_targets[0].first_address)
        return True
    if not _supports_dynamic_nat(context.packet):
        return False
    address, ports = _choose_target(context, rule)
    if rule.type == "dnat":
        apply_dynamic_dnat(context, context.device, address, context.choose(ports, "DNAT picks port {}".format))
    else:
        _apply_dynamic_snat(context, address, ports)
    return True


def require_targets(rule: Rule) -> None:
    """Raises NotSimulated without one. The API of 2015.06 shows none for any DNAT rule (RuleDataConverter.fromData)."""
    if not rule.nat_targets:
        raise NotSimulated(f"the API shows no target for NAT rule {rule.id}")


def ports_of(target: NatTarget) -> range:
    return range(target.first_port, max(target.first_port, target.last_port) + 1)


def _choose_target(context: PacketContext, rule: Rule) -> tuple[str, range]:
    target = context.choose(rule.nat_targets, lambda target: f"NAT picks {target.addresses}")
    if target.addresses != target.first_address:
        context.assume(f"NAT picks the first address of {target.addresses}")
    return target.first_address, ports_of(target)


def _supports_dynamic_nat(packet: Packet) -> bool:
    """Only TCP, UDP, pings and ICMP errors (NatState.isNatSupported), so GRE cannot use a router's SNAT (case healthy/44)."""
    if packet.is_icmp:
        return packet.source_port in (ECHO_REQUEST, ECHO_REPLY) or packet.quoted is not None
    return packet.is_trackable


def _apply_static_dnat(context: PacketContext, rule: Rule, address: str) -> None:
    """A rule that matches on the quoted packet rewrites only that (StaticForwardNatRule.applyDnat)."""
    if not rule.condition.quoted_source and not rule.condition.quoted_destination:
        context.rewrite(destination=address)
        context.destination_rewritten = True
    if rule.condition.quoted_destination:
        _rewrite_quoted(context, "destination", rule.condition.quoted_destination, address)
    else:
        _rewrite_quoted(context, "source", rule.condition.destination, address)


def _apply_static_snat(context: PacketContext, rule: Rule, address: str) -> None:
    context.rewrite(source=address)
    _rewrite_quoted(context, "destination", rule.condition.source, address)


def _rewrite_quoted(context: PacketContext, field: str, old: str | None, new: str) -> None:
    """In the packet that an ICMP error quotes, change the "source" or "destination" from `old` to `new`.

    The quoted address must equal the rule's own: the prefix length is ignored (StaticForwardNatRule, NatState.snatOnICMPData).
    """
    quoted = context.packet.quoted
    if quoted is not None and old and contains(old.partition("/")[0], getattr(quoted, field)):
        context.rewrite(quoted=_with_end(quoted, field, Binding(new, getattr(quoted, f"{field}_port"))))


def _with_end(packet: Packet, field: str, end: Binding) -> Packet:
    """A packet with another source or destination. ICMP has no ports, and pings keep their identifier (case healthy/13)."""
    if field == "source":
        return replace(packet, source=end.address, source_port=packet.source_port if packet.is_icmp else end.port)
    return replace(packet, destination=end.address, destination_port=packet.destination_port if packet.is_icmp else end.port)


def apply_dynamic_dnat(context: PacketContext, device: str, address: str, port: int) -> None:
    """Rewrite the destination, and store a binding for the reply. device: the binding's owner, a load balancer or the current device."""
    original = Binding(context.packet.destination, context.packet.destination_port)
    context.packet = _with_end(context.packet, "destination", Binding(address, port))
    context.destination_rewritten = True
    _bind(context, NatKey("rev_dnat", device, context.packet.flow.reversed()), original)


def _apply_dynamic_snat(context: PacketContext, address: str, ports: range) -> None:
    original = Binding(context.packet.source, context.packet.source_port)
    wanted = context.assumptions.snat_port
    port = wanted if wanted is not None and wanted in ports else ports[0]
    context.packet = _with_end(context.packet, "source", Binding(address, port))
    if context.assumptions.snat_port is None and not context.packet.is_icmp:
        context.any_ports = ports
    _bind(context, NatKey("rev_snat", context.device, context.packet.flow.reversed()), original)


def _bind(context: PacketContext, key: NatKey, original: Binding) -> None:
    context.remember(bindings={**context.state.bindings, key: original})


def reverse_snat(context: PacketContext) -> bool:
    """Undo the current device's SNAT; False without a binding. That counts as a new destination (NatState.reverseSnatTransformation)."""
    was_reversed = _reverse(context, "rev_snat", context.device, "destination", "source")
    context.destination_rewritten |= was_reversed
    return was_reversed


def reverse_dnat(context: PacketContext, device: str) -> bool:
    """Undo the DNAT of a device or load balancer; False without a binding."""
    return _reverse(context, "rev_dnat", device, "source", "destination")


def _reverse(context: PacketContext, kind: str, device: str, field: str, quoted_field: str) -> bool:
    """Give a reply its original `field`. An ICMP error belongs to the connection of the packet that it quotes (NatKey.processIcmp)."""
    packet = context.packet
    if not _supports_dynamic_nat(packet):
        return False
    flow = packet.quoted.flow.reversed() if packet.quoted else packet.flow
    original = context.state.bindings.get(NatKey(kind, device, flow))
    if original is None:
        return False
    # An error can come from a router on the path, whose address was never translated (NatState.reverseDnatTransformation).
    if getattr(packet, field) == getattr(flow, field):
        context.packet = _with_end(packet, field, original)
    if packet.quoted:
        context.rewrite(quoted=_with_end(packet.quoted, quoted_field, original))
    return True
