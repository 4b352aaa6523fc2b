# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate the hosts' firewall rules against the tunnel packets of a trace.

The firewall check does not fail for a rate limit, or while other hosts get through. Its findings are therefore evaluated again for this
particular pair of hosts.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from ....model import Finding
from ..localize.loss_reason import SENDER_SILENT, LossReason
from ..observe.attachment import Attachment
from ..observe.observation import Direction
from .result import TraceResult

# (firewall, packet) → the rule that may stop the packet, and whether it certainly does.
HostRule = Callable[[Mapping[str, Any], Mapping[str, Any]], tuple[str, bool]]

# The losses that an outgoing rule on the sender's host, or an incoming rule on the receiver's host, can explain.
_EITHER_HOST = (LossReason.SOME_LOST_IN_TUNNEL, LossReason.ALL_LOST_IN_TUNNEL, LossReason.UNLOCATED_EITHER_DIRECTION, LossReason.UNLOCATED)
_BY_OUTGOING_RULE = (LossReason.NOT_ON_WIRE, LossReason.LOST_IN_SENDER_HOST, *_EITHER_HOST)
_BY_INCOMING_RULE = (LossReason.LOST_IN_RECEIVER_HOST, *_EITHER_HOST)


class _FirewallRule(Struct, frozen=True):
    """A host firewall rule that may drop tunnel packets, or is known to drop them if `certain` is set."""

    host: str
    outgoing: bool
    text: str
    certain: bool
    remedy: str

    @property
    def sentence(self) -> str:
        return (
            f"The firewall of {self.host} stops these tunnel packets: {self.text}"
            if self.certain
            else f"The firewall of {self.host} may be stopping these tunnel packets: {self.text}"
        )

    def explains(self, reason: LossReason | None) -> bool:
        """Return whether a rule in this direction, outgoing or incoming, can cause this kind of loss."""
        return reason in (_BY_OUTGOING_RULE if self.outgoing else _BY_INCOMING_RULE)


def add_firewall_rule(
    result: TraceResult, endpoints: Sequence[Sequence[Attachment]], findings: Iterable[Finding], find_blocking_rule: HostRule
) -> TraceResult:
    """Add the host firewall rule that drops the tunnel packets to a trace's result, if there is such a rule.

    The rule is reported as the cause if it explains the loss, or as a second fault if the packets are lost earlier.

    Args:
        endpoints: Two lists, with the taps or uplinks of the source and of the destination.
        findings: The findings of the firewall check, including those that did not fail.
        find_blocking_rule: Evaluates a host's firewall for one packet.
    """
    findings = list(findings)
    failing_direction = _failing_direction(result)
    source, destination = (_attachment_in_use(attachments, result, failing_direction) for attachments in endpoints)
    if result.reason is None or source is None or destination is None or source.host == destination.host:
        return result
    rules = {
        Direction.FORWARD: list(_find_tunnel_rules(source, destination, findings, find_blocking_rule)),
        Direction.RETURN: list(_find_tunnel_rules(destination, source, findings, find_blocking_rule)),
    }
    for rule in rules[failing_direction]:
        if rule.explains(result.reason):
            return replace(result.with_sentence(rule.sentence), fix=rule.remedy or result.fix)
    for direction, receiver in ((Direction.FORWARD, destination), (Direction.RETURN, source)):
        dropping_rules = [rule for rule in rules[direction] if rule.certain]
        if dropping_rules and not _packets_reach(receiver, direction, result):
            return _add_rule_as_second_fault(result, dropping_rules[0])
    return result


def _failing_direction(result: TraceResult) -> Direction:
    """Return the direction of the first hop that did not see the packets, or FORWARD if there is no such hop."""
    return next((observation.direction for observation in result.observations if observation.seen is False), Direction.FORWARD)


def _attachment_in_use(attachments: Sequence[Attachment], result: TraceResult, direction: Direction) -> Attachment | None:
    """Return an endpoint's only tap or uplink, or else the uplink on a host that the packets pass in this direction, or None."""
    if len(attachments) == 1:
        return attachments[0]
    hosts = {*result.hosts, *(observation.host for observation in result.observations if observation.direction == direction)}
    return next((attachment for attachment in attachments if attachment.host_label in hosts), None)


def _packets_reach(receiver: Attachment, direction: Direction, result: TraceResult) -> bool:
    """Return whether packets travelling in this direction were seen on the receiver's host."""
    return any(
        observation.seen and (observation.direction, observation.host) == (direction, receiver.host_label)
        for observation in result.observations
    )


def _add_rule_as_second_fault(result: TraceResult, rule: _FirewallRule) -> TraceResult:
    """Add a firewall rule to the result as a second fault.

    If the result blames a silent sender, the rule becomes the main fault, because senders back off when all packets are lost.
    """
    if result.reason not in SENDER_SILENT:
        return result.with_sentence(f"There is a second fault: {rule.sentence}")
    answer = f"{rule.sentence}. No traffic was seen meanwhile, as when a sender has given up: {result.fault}"
    return replace(result, answer=answer, fix=rule.remedy or result.fix, hosts=(rule.host,))


def _find_tunnel_rules(
    sender: Attachment, receiver: Attachment, findings: Iterable[Finding], find_blocking_rule: HostRule
) -> Iterator[_FirewallRule]:
    """Yield the firewall rules on either host that may drop tunnel packets from the sender to the receiver.

    The findings' subject keys, such as "udp/6677" or "udp/6677 out", give the packets to test. Only a rule that certainly drops them gets a
    remedy.
    """
    addresses = {"source": min(sender.tunnel_addresses, default=""), "destination": min(receiver.tunnel_addresses, default="")}
    for finding in findings:
        outgoing = finding.subject.key.endswith(" out")
        attachment = sender if outgoing else receiver
        firewall = attachment.facts["firewall"] if attachment.facts else None
        if (finding.subject.name, finding.subject.host) != ("tunnel", attachment.host) or not firewall:
            continue
        protocol, _slash, port = finding.subject.key.removesuffix(" out").partition("/")
        packet = {**addresses, "protocol": protocol, "port": int(port) if port else None, "outgoing": outgoing}
        text, certain = find_blocking_rule(firewall, packet)
        if text:
            yield _FirewallRule(attachment.host, outgoing, text, certain, finding.remedy if certain else "")
