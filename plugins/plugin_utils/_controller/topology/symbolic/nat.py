# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Apply NAT to sets of connections. simulation/nat.py documents the agent's behaviour."""

from __future__ import annotations

from ..model import Rule
from ..simulation.nat import is_static, require_targets, translations_of
from .context import Context
from .flow import Binding, Flow, Socket
from .tables import TRANSLATED_FIELD, CompiledRule


def apply(context: Context, device: str, compiled: CompiledRule, flow: Flow) -> list[Flow]:
    """Apply a NAT or reverse NAT rule to a flow that matches its condition, and return the translated parts.

    Connections that the rule cannot translate are left out. `device` is the UUID of the device that the flow is in. Raises NotSimulated.
    """
    rule = compiled.rule
    is_reverse_nat = rule.type not in TRANSLATED_FIELD
    if is_reverse_nat:
        return reverse(context, rule.type, device, flow)
    require_targets(context.topology, rule)
    if is_static(rule):
        return _apply_static(compiled, flow)
    flow = flow.only(context.space.translatable)
    return _apply_dynamic(context, device, rule, flow) if flow else []


def _apply_static(compiled: CompiledRule, flow: Flow) -> list[Flow]:
    """Rewrite the source or destination address by a static NAT rule, or by a table of such rules.

    Returns:
        The translated flow as the only element, or an empty list if no connection is translated.
    """
    rule, table = compiled.rule, compiled.table
    if table:
        in_table, address = table.translate(getattr(flow.state, TRANSLATED_FIELD[rule.type]))
        flow = flow.only(in_table)
    else:
        address = rule.nat_targets[0].first_address
    if not flow:
        return []
    if rule.type == "snat":
        return [flow.rewrite(source=address)]
    return [flow.rewrite(destination=address, destination_rewritten=True)]


def _apply_dynamic(context: Context, device: str, rule: Rule, flow: Flow) -> list[Flow]:
    """Translate a flow by a dynamic NAT rule, and store the bindings that its replies need.

    Every pick that the agent could make is explored: the result has one flow for each address and, for DNAT, for each of its
    ports. Raises NotSimulated.
    """
    translated = []
    for (address, ports), via_address in context.explore_options(flow, translations_of(rule)):
        if rule.type == "snat":
            source = Socket(address, context.picked_port(ports))
            translated.append(_add_binding(context.with_source(via_address, source), "rev_snat", device, flow.state.source_socket))
            continue
        for port, to_port in context.explore_options(via_address, ports):
            translated.append(apply_dynamic_dnat(context, device, to_port, Socket(address, port)))
    return translated


def apply_dynamic_dnat(context: Context, device: str, flow: Flow, destination: Socket) -> Flow:
    """Return the flow with a new destination, and with a binding that translates the replies back.

    Args:
        device: The UUID of the binding's owner, which is a load balancer or the current device.
    """
    return _add_binding(context.with_destination(flow, destination), "rev_dnat", device, flow.state.destination_socket)


def _add_binding(translated: Flow, kind: str, device: str, original: Socket) -> Flow:
    """Return a translated flow with a NAT binding that lets a rule of type `kind` restore `original` in its replies."""
    state = translated.state
    binding = Binding(kind, device, state.source_socket, state.destination_socket, original)
    return translated.rewrite(bindings=(binding, *state.bindings))


def reverse(context: Context, kind: str, device: str, flow: Flow) -> list[Flow]:
    """Undo a device's dynamic NAT, and return the parts of the flow that were translated back.

    Connections that are not replies to one of the device's bindings are left out.

    Args:
        kind: "rev_snat", which restores the destination, or "rev_dnat", which restores the source.
        device: The UUID of the device or load balancer that owns the bindings.
    """
    restore = context.with_destination if kind == "rev_snat" else context.with_source
    restored = []
    for binding in flow.state.bindings:
        if (binding.kind, binding.device) != (kind, device):
            continue
        replies = flow.only(flow.state.where_reply_to(context.space, binding.source, binding.destination))
        if replies:
            restored.append(restore(replies, binding.original))
            flow = flow.without(replies.connections)
    return restored
