# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Try the hosts' firewalls on the tunnel of a trace. PRIVATE to the collection: may change without notice.

The firewall check does not fail for a rate limit, or while other hosts get through. So its findings are tried on this pair of hosts.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any

from ..model import Finding
from ..texts import t
from .answer import MUTE, Path, with_another
from .ends import Site

# (firewall, packet) → the rule that may stop the packet, and whether it certainly does.
HostRule = Callable[[Mapping[str, Any], Mapping[str, Any]], tuple[str, bool]]

# The places that a rule can explain, with the hosts whose rules can: 0 is the sender's, 1 the receiver's.
_SIDES = {
    "not_sent": (0,),
    "stuck": (0,),
    "not_delivered": (1,),
    **dict.fromkeys(("lossy", "lost_between", "no_replies", "hidden"), (0, 1)),
}


def with_tunnel_rule(path: Path, ends: Sequence[Sequence[Site]], findings: Iterable[Finding], host_rule: HostRule) -> Path:
    """The path with the rule that stops its tunnel packets: as the reason, or as a second fault if packets end earlier.

    ends      the sites of the sender and of the receiver
    findings  of the firewall check, including those that did not fail
    """
    tunnel = [one for one in findings if one.subject.name == "tunnel"]
    failing = next((hop["way"] for hop in path["hops"] if hop["seen"] is False), "there")
    hosts = {*path["hosts"], *(hop["host"] for hop in path["hops"] if hop["way"] == failing)}
    a, b = (next((site for site in sites if len(sites) == 1 or site.where in hosts), None) for sites in ends)
    if not path["kind"] or not a or not b or a.host == b.host:
        return path
    for side, host, rule, certain, remedy in _rules(*((b, a) if failing == "back" else (a, b)), tunnel, host_rule):
        if side in _SIDES.get(path["kind"], ()):
            sentence = t("trace_answer.rule_drops" if certain else "trace_answer.rule_may_drop", host=host, rule=rule)
            return {**path, "answer": f"{path['answer']} {sentence}", "fix": (certain and remedy) or path["fix"]}
    passed = {hop["way"] for hop in path["hops"] if hop["seen"] and hop["host"] == (b if hop["way"] == "there" else a).where}
    for way, pair in (("there", (a, b)), ("back", (b, a))):
        for _side, host, rule, certain, remedy in _rules(*pair, tunnel, host_rule) if way not in passed else ():
            if certain:
                return _with_rule_further_on(path, t("trace_answer.rule_drops", host=host, rule=rule), host, remedy)
    return path


def _with_rule_further_on(path: Path, sentence: str, host: str, remedy: str) -> Path:
    """A sender whose packets are all lost soon backs off, so its silence is no fault beside a rule that stops them."""
    if path["kind"] not in MUTE:
        return with_another(path, sentence)
    answer = t("trace_answer.backed_off", rule=sentence, silence=path["fault"])
    return {**path, "answer": answer, "fix": remedy or path["fix"], "hosts": [host]}


def _rules(sender: Site, receiver: Site, findings: Iterable[Finding], host_rule: HostRule) -> Iterator[tuple[int, str, str, bool, str]]:
    """(side, host, rule, whether it is certain, remedy) of each rule that may stop tunnel packets in this direction."""
    source, destination = (min(site.tunnel_addresses, default="") for site in (sender, receiver))
    for one in findings:
        protocol, _slash, port = one.subject.key.removesuffix(" out").partition("/")
        outgoing = one.subject.key.endswith(" out")
        site = sender if outgoing else receiver
        if one.subject.host == site.host and site.facts and (firewall := site.facts["firewall"]):
            packet = {"protocol": protocol, "port": int(port) if port else None, "source": source, "destination": destination}
            rule, certain = host_rule(firewall, {**packet, "outgoing": outgoing})
            if rule:
                yield int(not outgoing), site.host, rule, certain, one.remedy
