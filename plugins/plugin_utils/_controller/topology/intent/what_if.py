# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The route or rule behind a broken promise, found by experiment: the simulator walks the example again with one of them changed.

The first change along the path after which the connection works names the culprit. That needs no knowledge of how a cloud is built,
but it makes sense only for a connection that is known to be wanted. It cannot find what has been deleted without a trace.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache, partial

from msgspec import Struct
from msgspec.structs import replace

from ...network.ip import contains
from ..explain import drops, names
from ..explain.drops import DropExplanation
from ..explain.remedies import delete_rule, midonet_cli, remedy, rules_query
from ..model import Condition, Route, Rule, Topology
from ..relations import nat_rules, translated_prefixes
from ..simulation import Assumptions, Step
from ..simulation.conditions import set_fields
from ..traceroute import NullExplainer, Reachability, round_trips, verdict_of
from .exemptions import BlockedRoundTrip

# These conditions are never removed: that would change a rule's purpose instead of widening it.
_DEFINING_FIELDS = ("forward_flow", "return_flow", "destination_rewritten", "out_ports")
_ADDRESS_FIELDS = ("source", "source_group", "destination", "destination_group")


class _Experiment(Struct, frozen=True):
    """world: with the change. decision: what it shows if the connection then works."""

    assumptions: Assumptions
    explanation: DropExplanation


class Experiments:
    """Finds the culprits of one topology's losses, and remembers the searches that found none."""

    def __init__(self, topology: Topology) -> None:
        self._topology = topology
        self._nat_rules = cache(partial(nat_rules, topology))
        self._fruitless: set[tuple[str, str]] = set()
        self._wrong_routes: dict[str | None, DropExplanation] = {}

    def culprit_of(self, loss: BlockedRoundTrip, assumptions: Assumptions) -> DropExplanation:
        """The loss's own decision, unless an experiment names a more exact one. Raises NotSimulated or MalformedAddress."""
        taken = (step.route.id for outcome in loss.round_trip.outcomes for step in outcome.steps if step.route)
        # Packets that one wrong route has sent astray end in many places.
        explanation = next(filter(None, map(self._wrong_routes.get, taken)), None) or self._search(loss, assumptions)
        if explanation.subject.kind == "route":
            self._wrong_routes[explanation.subject.id] = explanation
        return explanation

    def _search(self, loss: BlockedRoundTrip, assumptions: Assumptions) -> DropExplanation:
        known = loss.explanation
        symptom = known.subject.id, known.text
        if known.is_fault or known.subject.kind in ("route", "rule") or symptom in self._fruitless:
            return known
        for experiment in self._experiments(loss, assumptions):
            if (
                verdict_of(round_trips(self._topology, loss.question, NullExplainer(self._topology), experiment.assumptions))
                is Reachability.REACHES
            ):
                return experiment.explanation
        self._fruitless.add(symptom)
        return known

    def _experiments(self, loss: BlockedRoundTrip, assumptions: Assumptions) -> Iterator[_Experiment]:
        """The changes to try: remove a route or rule, then relax a NAT rule. No route is added, since a detour can bypass any fault."""
        steps = [step for outcome in loss.round_trip.outcomes for step in outcome.steps if step.device in self._topology.routers]
        addresses = {address for step in steps for address in (step.packet.source, step.packet.destination)}
        for step in steps:
            yield from self._removals(step, assumptions)
        for router in dict.fromkeys(step.device for step in steps):
            for rule in self._nat_rules(router):
                if self._concerns(rule, addresses):
                    yield from self._relaxations(router, rule, assumptions)

    def _removals(self, step: Step, assumptions: Assumptions) -> Iterator[_Experiment]:
        route, rule = step.route, step.rule
        if route and route.type == "normal" and route.gateway and not route.learned:
            yield _Experiment(replace(assumptions, ignored=route), self._stray_route(route))
        if rule and rule.type == "dnat":
            yield _Experiment(replace(assumptions, ignored=rule), self._stray_translation(step.device, rule))
        if rule and drops.guards_snat(self._topology, rule):
            yield _Experiment(replace(assumptions, ignored=rule), self._early_drop(step.device, rule))

    def _concerns(self, rule: Rule, addresses: set[str]) -> bool:
        """Whether a NAT rule has no target or names one of the connection's addresses. This skips the rules of other floating IPs."""
        prefixes = [*translated_prefixes(self._topology, rule), *(target.first_address for target in rule.nat_targets)]
        return not rule.nat_targets or any(contains(prefix, address) for prefix in prefixes for address in addresses)

    def _relaxations(self, router: str, rule: Rule, assumptions: Assumptions) -> Iterator[_Experiment]:
        """One experiment for each condition that may make a NAT rule too narrow, with that condition removed."""
        unset = Condition()
        kept = (*_DEFINING_FIELDS, *_ADDRESS_FIELDS) if self._has_counterpart(router, rule) else _DEFINING_FIELDS
        for field, value in set_fields(rule.condition).items():
            if field not in kept:
                relaxed = replace(rule.condition, **{field: getattr(unset, field)})
                unmet = replace(unset, inverted=rule.condition.inverted, **{field: value})
                yield _Experiment(replace(assumptions, conditions={rule: relaxed}), self._narrow_rule(router, rule, unmet))

    def _has_counterpart(self, router: str, rule: Rule) -> bool:
        """Whether another rule translates to the address that this one matches, which shows that address to be right."""
        matched = {prefix.removesuffix("/32") for prefix in translated_prefixes(self._topology, rule)}
        return any(matched.intersection(other.targets) for other in self._nat_rules(router) if other.type != rule.type)

    # The decisions

    def _stray_route(self, route: Route) -> DropExplanation:
        command = midonet_cli(("router", route.router_id, "delete", "route", route.id))
        fix = remedy("In the simulation it works without this route. If it is not wanted, delete it: `{}` on an API host.", command)
        subject = names.of_route(route)
        text = f"{names.device(self._topology, route.router_id)} routes {subject.name}, which sends packets the wrong way"
        return DropExplanation(subject, text, fix, nodes=[route.id])

    def _stray_translation(self, router: str, rule: Rule) -> DropExplanation:
        what = f"diverts packets ({names.conditions(self._topology, rule)}) to {names.listing(rule.targets)}"
        fix = delete_rule(rule, "In the simulation it works without this rule. If it is not wanted, delete it")
        return self._of_rule(router, rule, what, fix)

    def _early_drop(self, router: str, rule: Rule) -> DropExplanation:
        what = f"drops packets ({names.conditions(self._topology, rule)}) before NAT has translated them"
        return self._of_rule(router, rule, what, delete_rule(rule, "Add the same rule behind the NAT rules, and then delete this one"))

    def _narrow_rule(self, router: str, rule: Rule, unmet: Condition) -> DropExplanation:
        condition = names.conditions(self._topology, replace(rule, condition=unmet))
        what = f"would translate the packet ({rule.type}), but matches only: {condition}"
        fix = remedy(
            "In the simulation it works without that condition. Correct it, or the group that it names, or add a rule for what it "
            "leaves out. To see the rules, run `{}` on an API host.",
            midonet_cli(rules_query(rule.chain_id)),
        )
        return self._of_rule(router, rule, what, fix)

    def _of_rule(self, router: str, rule: Rule, what: str, fix: str) -> DropExplanation:
        place = f"{names.chain(self._topology, rule.chain_id)} on {names.device(self._topology, router)}"
        text = f"rule {rule.position} of {place} {what} (rule {rule.id})"
        return DropExplanation(names.NamedObject("rule", rule.id, rule.id), text, fix, nodes=[rule.id])
