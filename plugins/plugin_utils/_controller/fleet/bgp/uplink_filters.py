# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the operator's own rule that leaves an uplink without any working connection (docs/internals/verdict.md#replies).

The topology alone cannot tell such a rule from a blocklist, because it does not show whom the VMs talk to. The sampled flows do.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from typing import Annotated

from msgspec import Struct
from msgspec.structs import replace

from ...grouping import group_by
from ...network.endpoint import OUTSIDE_SAMPLES
from ...network.ip import MalformedAddress
from ...network.packet import TCP, Packet
from ...topology.explain import drops
from ...topology.explain.drops import DropExplanation
from ...topology.model import NotSimulated, Port, Topology
from ...topology.simulation import DropReason, SimulatedPath, simulate
from ..agent.conversations import Conversation
from ..agent.flows import FlowReplay, with_sample_provenance
from ..builders import fleet_fact
from ..entry import Built, HostEntry
from ..index import Fleet
from .uplink_traffic import ConversationsByUplink

_DROPPING_ROUTES = (DropReason.BLACKHOLE_ROUTE, DropReason.REJECT_ROUTE)
_USUAL_PORT = 443


class UplinkFilter(HostEntry, kw_only=True):
    """The operator's rule or route that stops the connections through an uplink, if none of them works."""

    interface: Annotated[str, "Name of the uplink."]
    key: Annotated[str, "Id of the virtual port."]
    has_traffic: Annotated[bool, "A sampled connection through it is known to work, or to fail."]
    drop: Annotated[str, "What drops their packets, as a clause; empty if the topology does not, or if some connection works."] = ""
    culprit: Annotated[str, "UUID of that rule or route."] = ""
    nodes: Annotated[str, "UUIDs of the objects that show it, with spaces between them."] = ""
    fix: Annotated[str, "What to do about it."] = ""
    is_widespread: Annotated[bool, "It stops several VMs, several addresses outside, or most of the internet."] = False


class _Blocked(Struct, frozen=True):
    """A sampled flow of a VM, whose packets or replies the operator's device drops."""

    replay: FlowReplay
    explanation: DropExplanation
    stops_most_addresses: bool


@fleet_fact("uplink_filters")
def build_uplink_filters(
    fleet: Fleet, conversations_by_uplink: ConversationsByUplink, replays: list[FlowReplay]
) -> Built[Iterable[UplinkFilter] | None]:
    """List each active uplink, with the operator's rule or route that drops the packets of its connections if none gets a reply."""
    entries = []
    for traffic in conversations_by_uplink.values():
        working = [conversation for conversations in traffic.values() for conversation in conversations if _works(conversation)]
        for uplink, conversations in traffic.items():
            is_working = any(map(_works, conversations))
            blocked = [] if is_working else _Border(fleet.topology, uplink).blocked(conversations, working, replays)
            has_traffic = is_working or bool(blocked) or any(conversation.failed for conversation in conversations)
            host = fleet.name_by_host_id(uplink.host_id or "")
            entry = UplinkFilter(host=host, interface=str(uplink.interface), key=uplink.id, has_traffic=has_traffic)
            entries.append(_with_culprit(entry, blocked) if blocked else entry)
    return with_sample_provenance(fleet, entries)


def _works(conversation: Conversation) -> bool:
    """Return whether a conversation gets replies. UDP and connections older than the sample show no handshake."""
    return conversation.completed > 0 or (not conversation.failed and any(reply.flow.sent for reply in conversation.replies))


def _with_culprit(entry: UplinkFilter, blocked: Sequence[_Blocked]) -> UplinkFilter:
    """Fill in the rule or route that stops most of the flows."""
    by_culprit = group_by(blocked, lambda one: one.explanation.subject.id)
    culprit = max(sorted(by_culprit), key=lambda uuid: len(by_culprit[uuid]))
    explanation = by_culprit[culprit][0].explanation
    ends = {(one.replay.flow.port_id, one.replay.flow.received.destination) for one in blocked}
    return replace(
        entry,
        drop=explanation.text,
        culprit=culprit,
        nodes=" ".join(filter(None, explanation.nodes)),
        fix=explanation.fix,
        is_widespread=len(ends) > 1 or any(one.stops_most_addresses for one in blocked),
    )


class _Border(Struct, frozen=True):
    """An uplink with the devices behind it that belong to the operator: its router and the external networks."""

    topology: Topology
    uplink: Port

    def blocked(
        self, conversations: Sequence[Conversation], working: Sequence[Conversation], replays: Sequence[FlowReplay]
    ) -> list[_Blocked]:
        """Return the failed connections that the border explains, unless it is only a blocklist.

        Args:
            conversations: Those that leave through this uplink, of which none works.
            working: Those that work through the router's other uplinks. A border that would pass them too is a blocklist.
        """
        blocked = [*self._with_dropped_replies(conversations), *(() if working else self._with_dropped_requests(replays))]
        is_blocklist = bool(blocked) and any(self._drop_of_reply(other, self.uplink) is None for other in working)
        return [] if is_blocklist else blocked

    def _with_dropped_replies(self, conversations: Sequence[Conversation]) -> Iterator[_Blocked]:
        for conversation in conversations:
            # The replies may return through another gateway.
            entries = (self.topology.port(reply.flow.port_id) for reply in conversation.replies if reply.flow.sent is None)
            entry = next((port for port in entries if port.is_uplink), self.uplink)
            if conversation.failed and (explanation := self._drop_of_reply(conversation, entry)):
                samples = [self._drop_of_reply_from(address, conversation, entry) for address in OUTSIDE_SAMPLES]
                yield _Blocked(conversation.replay, explanation, _are_most(samples, explanation))

    def _with_dropped_requests(self, replays: Sequence[FlowReplay]) -> Iterator[_Blocked]:
        """Yield the VMs' requests that never leave, if the same rule closes most of the internet. Closing one service is a policy."""
        for replay in replays:
            flow = replay.flow
            is_vms_request = flow.is_opening and flow.received.protocol == TCP and not self.topology.port(flow.port_id).is_uplink
            if is_vms_request and flow.sent is None and (explanation := self._explain([replay.outcome])):
                packets = (_to(flow.received, address) for address in OUTSIDE_SAMPLES)
                if _are_most([self._explain(simulate(self.topology, flow.port_id, packet)) for packet in packets], explanation):
                    yield _Blocked(replay, explanation, stops_most_addresses=True)

    def _drop_of_reply_from(self, address: str, conversation: Conversation, entry: Port) -> DropExplanation | None:
        """Explain the drop of the reply that the same request would get from another address."""
        flow = conversation.replay.flow
        request = simulate(self.topology, flow.port_id, replace(flow.received, destination=address))[0]
        return self._drop_after(request, entry)

    def _drop_of_reply(self, conversation: Conversation, entry: Port) -> DropExplanation | None:
        return self._drop_after(conversation.replay.outcome, entry)

    def _drop_after(self, request: SimulatedPath, entry: Port) -> DropExplanation | None:
        """Simulate the reply to a request as it enters at an uplink, and explain its drop at the border, if any."""
        if not request.deliveries:
            return None
        reply = replace(request.deliveries[0].packet.reply(), destination_mac=str(entry.mac))
        return self._explain(simulate(self.topology, entry.id, reply, request.state))

    def _explain(self, outcomes: Sequence[SimulatedPath]) -> DropExplanation | None:
        """Explain the drop if the border drops the packet on every possible path, and otherwise return None."""
        if all(map(self._is_dropped_here, outcomes)):
            with suppress(NotSimulated, MalformedAddress):
                return drops.explain(self.topology, outcomes[0].terminations[0], outcomes[0].steps)
        return None

    def _is_dropped_here(self, outcome: SimulatedPath) -> bool:
        end = outcome.terminations[0]
        # On an external network, the filter of a port belongs to the tenant who has that port.
        is_own = end.device == self.uplink.device_id or (end.device in self.topology.neutron.external_networks and end.port is None)
        return is_own and not outcome.deliveries and (end.rule is not None or end.reason in _DROPPING_ROUTES)


def _to(request: Packet, address: str) -> Packet:
    return replace(request, destination=address, destination_port=_USUAL_PORT)


def _are_most(explanations: Sequence[DropExplanation | None], wanted: DropExplanation) -> bool:
    return 2 * sum(other is not None and other.subject == wanted.subject for other in explanations) > len(explanations)
