# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Static NAT swaps one address for another. Dynamic NAT leaves a binding on its device, which a reverse rule there undoes.

Source: StaticForwardNatRule and NatState.
"""

from __future__ import annotations

from dataclasses import replace

from ...network.ip import contains
from ...network.packet import ECHO_REPLY, ECHO_REQUEST, Packet
from ..model import NatTarget, NotSimulated, Rule
from .outcome import Binding, NatKey
from .packet_context import Walk

TYPES = ("dnat", "snat", "rev_dnat", "rev_snat")


def is_static(rule: Rule) -> bool:
    return rule.type in ("dnat", "snat") and not any(target.first_port or target.last_port for target in rule.nat_targets)


def apply(walk: Walk, rule: Rule) -> bool:
    """Rewrite the packet as a matching NAT rule says. False if the rule cannot be applied to it.

    Raises NotSimulated or MalformedAddress.
    """
    if rule.type == "rev_snat":
        return reverse_snat(walk)
    if rule.type == "rev_dnat":
        return reverse_dnat(walk, walk.device)
    require_targets(rule)
    if is_static(rule):
        rewrite = _apply_static_dnat if rule.type == "dnat" else _apply_static_snat
        rewrite(walk, rule, rule.nat_targets[0].first_address)
        return True
    if not _supports_dynamic_nat(walk.packet):
        return False
    address, ports = _choose_target(walk, rule)
    if rule.type == "dnat":
        apply_dynamic_dnat(walk, walk.device, address, walk.choose(ports, "DNAT picks port {}".format))
    else:
        _apply_dynamic_snat(walk, address, ports)
    return True


def require_targets(rule: Rule) -> None:
    """Raises NotSimulated without one. The API of 2015.06 shows none for any DNAT rule (RuleDataConverter.fromData)."""
    if not rule.nat_targets:
        raise NotSimulated(f"the API shows no target for NAT rule {rule.id}")


def ports_of(target: NatTarget) -> range:
    return range(target.first_port, max(target.first_port, target.last_port) + 1)


def _choose_target(walk: Walk, rule: Rule) -> tuple[str, range]:
    target = walk.choose(rule.nat_targets, lambda target: f"NAT picks {target.addresses}")
    if target.addresses != target.first_address:
        walk.assume(f"NAT picks the first address of {target.addresses}")
    return target.first_address, ports_of(target)


def _supports_dynamic_nat(packet: Packet) -> bool:
    """Only TCP, UDP, pings and ICMP errors (NatState.isNatSupported), so GRE cannot use a router's SNAT (case healthy/44)."""
    if packet.is_icmp:
        return packet.source_port in (ECHO_REQUEST, ECHO_REPLY) or packet.quoted is not None
    return packet.is_trackable


def _apply_static_dnat(walk: Walk, rule: Rule, address: str) -> None:
    """A rule that matches on the quoted packet rewrites only that (StaticForwardNatRule.applyDnat)."""
    if not rule.condition.quoted_source and not rule.condition.quoted_destination:
        walk.rewrite(destination=address)
        walk.destination_rewritten = True
    if rule.condition.quoted_destination:
        _rewrite_quoted(walk, "destination", rule.condition.quoted_destination, address)
    else:
        _rewrite_quoted(walk, "source", rule.condition.destination, address)


def _apply_static_snat(walk: Walk, rule: Rule, address: str) -> None:
    walk.rewrite(source=address)
    _rewrite_quoted(walk, "destination", rule.condition.source, address)


def _rewrite_quoted(walk: Walk, field: str, old: str | None, new: str) -> None:
    """In the packet that an ICMP error quotes, change the "source" or "destination" from `old` to `new`.

    The quoted address must equal the rule's own: the prefix length is ignored (StaticForwardNatRule, NatState.snatOnICMPData).
    """
    quoted = walk.packet.quoted
    if quoted is not None and old and contains(old.partition("/")[0], getattr(quoted, field)):
        walk.rewrite(quoted=_with_end(quoted, field, Binding(new, getattr(quoted, f"{field}_port"))))


def _with_end(packet: Packet, field: str, end: Binding) -> Packet:
    """A packet with another source or destination. ICMP has no ports, and pings keep their identifier (case healthy/13)."""
    if field == "source":
        return replace(packet, source=end.address, source_port=packet.source_port if packet.is_icmp else end.port)
    return replace(packet, destination=end.address, destination_port=packet.destination_port if packet.is_icmp else end.port)


def apply_dynamic_dnat(walk: Walk, device: str, address: str, port: int) -> None:
    """Rewrite the destination, and store a binding for the reply. device: the binding's owner, a load balancer or the current device."""
    original = Binding(walk.packet.destination, walk.packet.destination_port)
    walk.packet = _with_end(walk.packet, "destination", Binding(address, port))
    walk.destination_rewritten = True
    _bind(walk, NatKey("rev_dnat", device, walk.packet.flow.reversed()), original)


def _apply_dynamic_snat(walk: Walk, address: str, ports: range) -> None:
    original = Binding(walk.packet.source, walk.packet.source_port)
    wanted = walk.assumptions.snat_port
    port = wanted if wanted is not None and wanted in ports else ports[0]
    walk.packet = _with_end(walk.packet, "source", Binding(address, port))
    if walk.assumptions.snat_port is None and not walk.packet.is_icmp:
        walk.any_ports = ports
    _bind(walk, NatKey("rev_snat", walk.device, walk.packet.flow.reversed()), original)


def _bind(walk: Walk, key: NatKey, original: Binding) -> None:
    walk.remember(bindings={**walk.state.bindings, key: original})


def reverse_snat(walk: Walk) -> bool:
    """Undo the current device's SNAT; False without a binding. That counts as a new destination (NatState.reverseSnatTransformation)."""
    was_reversed = _reverse(walk, "rev_snat", walk.device, "destination", "source")
    walk.destination_rewritten |= was_reversed
    return was_reversed


def reverse_dnat(walk: Walk, device: str) -> bool:
    """Undo the DNAT of a device or load balancer; False without a binding."""
    return _reverse(walk, "rev_dnat", device, "source", "destination")


def _reverse(walk: Walk, kind: str, device: str, field: str, quoted_field: str) -> bool:
    """Give a reply its original `field`. An ICMP error belongs to the connection of the packet that it quotes (NatKey.processIcmp)."""
    packet = walk.packet
    if not _supports_dynamic_nat(packet):
        return False
    flow = packet.quoted.flow.reversed() if packet.quoted else packet.flow
    original = walk.state.bindings.get(NatKey(kind, device, flow))
    if original is None:
        return False
    # An error can come from a router on the path, whose address was never translated (NatState.reverseDnatTransformation).
    if getattr(packet, field) == getattr(flow, field):
        walk.packet = _with_end(packet, field, original)
    if packet.quoted:
        walk.rewrite(quoted=_with_end(packet.quoted, quoted_field, original))
    return True
