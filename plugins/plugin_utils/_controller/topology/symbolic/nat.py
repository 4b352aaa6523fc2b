# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""NAT on sets. simulation/nat.py says what agents do."""

from __future__ import annotations

from ..model import NotSimulated, Rule
from ..simulation.nat import is_static, ports_of, require_targets
from .context import Context
from .flow import Binding, Flow, Socket
from .tables import TRANSLATED_FIELD, CompiledRule


def apply(context: Context, device: str, compiled: CompiledRule, flow: Flow) -> list[Flow]:
    """The parts of a matching flow that a NAT rule can be applied to, rewritten. Raises NotSimulated."""
    rule = compiled.rule
    if rule.type not in TRANSLATED_FIELD:
        return reverse(context, rule.type, device, flow)
    require_targets(rule)
    if is_static(rule):
        return _apply_static(compiled, flow)
    flow = flow.only(context.space.translatable)
    return _apply_dynamic(context, device, rule, flow) if flow else []


def _apply_static(compiled: CompiledRule, flow: Flow) -> list[Flow]:
    rule, table = compiled.rule, compiled.table
    if table:
        listed, address = table.translate(getattr(flow.state, TRANSLATED_FIELD[rule.type]))
        flow = flow.only(listed)
    else:
        address = rule.nat_targets[0].first_address
    if not flow:
        return []
    if rule.type == "snat":
        return [flow.rewrite(source=address)]
    return [flow.rewrite(destination=address, destination_rewritten=True)]


def _apply_dynamic(context: Context, device: str, rule: Rule, flow: Flow) -> list[Flow]:
    translated = []
    for target, chosen in context.choose(flow, rule.nat_targets):
        if target.addresses != target.first_address:
            raise NotSimulated(f"NAT rule {rule.id} picks from a range of addresses, which is not modelled")
        if rule.type == "snat":
            source = Socket(target.first_address, context.picked_port(ports_of(target)))
            translated.append(_bind(context.with_source(chosen, source), "rev_snat", device, flow.state.source_socket))
            continue
        for port, to_port in context.choose(chosen, ports_of(target)):
            translated.append(apply_dynamic_dnat(context, device, to_port, Socket(target.first_address, port)))
    return translated


def apply_dynamic_dnat(context: Context, device: str, flow: Flow, destination: Socket) -> Flow:
    """Rewrite the destination, and add a binding for the reply. device: the binding's owner, a load balancer or the current device."""
    return _bind(context.with_destination(flow, destination), "rev_dnat", device, flow.state.destination_socket)


def _bind(translated: Flow, kind: str, device: str, original: Socket) -> Flow:
    state = translated.state
    binding = Binding(kind, device, state.source_socket, state.destination_socket, original)
    return translated.rewrite(bindings=(binding, *state.bindings))


def reverse(context: Context, kind: str, device: str, flow: Flow) -> list[Flow]:
    """The parts of a flow that reply to one of a device's bindings, translated back. kind: rev_snat or rev_dnat."""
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
