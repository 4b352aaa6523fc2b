# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Try the hosts' firewalls on the tunnel of a trace. PRIVATE to the collection: may change without notice.

The firewall check does not fail for a rate limit, or while other hosts get through. So its findings are tried on this pair of hosts.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from ...model import Finding
from ..direction import Way
from ..endpoints.attachment import Site
from ..localize.drop_reason import MUTE, Place
from ..phrases import Text, phrase
from .result import Verdict

# (firewall, packet) → the rule that may stop the packet, and whether it certainly does.
HostRule = Callable[[Mapping[str, Any], Mapping[str, Any]], tuple[str, bool]]

# The places that a rule on the sender's host can explain, and those that one on the receiver's can.
_EITHER_HOST = (Place.LOSSY, Place.LOST_BETWEEN, Place.NO_REPLIES, Place.HIDDEN)
_BY_OUTGOING_RULE = (Place.NOT_SENT, Place.STUCK, *_EITHER_HOST)
_BY_INCOMING_RULE = (Place.NOT_DELIVERED, *_EITHER_HOST)


class _Rule(NamedTuple):
    """A rule that may stop tunnel packets."""

    host: str
    outgoing: bool
    text: str
    certain: bool
    remedy: str

    @property
    def sentence(self) -> Text:
        return phrase("trace_answer.rule_drops" if self.certain else "trace_answer.rule_may_drop", host=self.host, rule=self.text)

    def explains(self, place: Place | None) -> bool:
        return place in (_BY_OUTGOING_RULE if self.outgoing else _BY_INCOMING_RULE)


def with_tunnel_rule(verdict: Verdict, ends: Sequence[Sequence[Site]], findings: Iterable[Finding], host_rule: HostRule) -> Verdict:
    """The verdict with the rule that stops its tunnel packets: as the reason, or as a second fault if packets end earlier.

    ends      the sites of the sender and of the receiver
    findings  of the firewall check, including those that did not fail
    """
    findings = list(findings)
    failing = _failing_way(verdict)
    start, goal = (_site_taken(sites, verdict, failing) for sites in ends)
    if verdict.place is None or start is None or goal is None or start.host == goal.host:
        return verdict
    rules = {
        "there": list(_rules(start, goal, findings, host_rule)),
        "back": list(_rules(goal, start, findings, host_rule)),
    }
    for rule in rules[failing]:
        if rule.explains(verdict.place):
            return replace(verdict.adding(rule.sentence), fix=rule.remedy or verdict.fix)
    for way, receiver in (("there", goal), ("back", start)):
        certain = [rule for rule in rules[way] if rule.certain]
        if certain and not _gets_to(receiver, way, verdict):
            return _with_rule_further_on(verdict, certain[0])
    return verdict


def _failing_way(verdict: Verdict) -> Way:
    return next((hop.way for hop in verdict.hops if hop.seen is False), "there")


def _site_taken(sites: Sequence[Site], verdict: Verdict, way: Way) -> Site | None:
    """A VM's only site, or the uplink that the packets take."""
    if len(sites) == 1:
        return sites[0]
    hosts = {*verdict.hosts, *(hop.host for hop in verdict.hops if hop.way == way)}
    return next((site for site in sites if site.where in hosts), None)


def _gets_to(receiver: Site, way: str, verdict: Verdict) -> bool:
    return any(hop.seen and (hop.way, hop.host) == (way, receiver.where) for hop in verdict.hops)


def _with_rule_further_on(verdict: Verdict, rule: _Rule) -> Verdict:
    """A sender whose packets are all lost soon backs off, so its silence is no fault beside a rule that stops them."""
    if verdict.place not in MUTE:
        return verdict.within("also", other=rule.sentence)
    answer = phrase("trace_answer.backed_off", rule=rule.sentence, silence=verdict.fault)
    return replace(verdict, answer=answer, fix=rule.remedy or verdict.fix, hosts=(rule.host,))


def _rules(sender: Site, receiver: Site, findings: Iterable[Finding], host_rule: HostRule) -> Iterator[_Rule]:
    """The rules that may stop tunnel packets in this direction. Only a certain one has a remedy."""
    addresses = {"source": min(sender.tunnel_addresses, default=""), "destination": min(receiver.tunnel_addresses, default="")}
    for finding in findings:
        outgoing = finding.subject.key.endswith(" out")
        site = sender if outgoing else receiver
        firewall = site.facts and site.facts["firewall"]
        if (finding.subject.name, finding.subject.host) != ("tunnel", site.host) or not firewall:
            continue
        protocol, _slash, port = finding.subject.key.removesuffix(" out").partition("/")
        text, certain = host_rule(firewall, {**addresses, "protocol": protocol, "port": int(port) if port else None, "outgoing": outgoing})
        if text:
            yield _Rule(site.host, outgoing, text, certain, finding.remedy if certain else "")
