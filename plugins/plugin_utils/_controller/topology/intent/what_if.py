# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the route or rule that causes an intent violation, by simulating the failed connection again with one of them changed.

The first change along the path that makes the connection work identifies the culprit. This needs no knowledge of how the cloud is built,
but only makes sense for a connection that is known to be intended. It cannot find an object that was deleted without a trace.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache, partial

from msgspec import Struct
from msgspec.structs import replace

from ...network.ip import contains
from ...texts.shell import advice
from ..explain import drops, names
from ..explain.drops import DropExplanation
from ..explain.remedies import delete_rule, midonet_cli, rules_query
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
    """One hypothetical change to a route or rule.

    Attributes:
        assumptions: The simulator's settings, including the change.
        explanation: The cause to report if the change makes the connection work.
    """

    assumptions: Assumptions
    explanation: DropExplanation


class Experiments:
    """A what-if search for the causes of lost connections in one topology. Unsuccessful searches are remembered and not repeated."""

    def __init__(self, topology: Topology) -> None:
        self._topology = topology
        self._nat_rules = cache(partial(nat_rules, topology))
        self._failed_searches: set[tuple[str, str]] = set()
        self._explanation_by_blamed_route: dict[str | None, DropExplanation] = {}

    def culprit_of(self, loss: BlockedRoundTrip, assumptions: Assumptions) -> DropExplanation:
        """Return the most precise explanation of a lost connection: a route or rule found by experiment, or else loss.explanation.

        Raises:
            NotSimulated: A required part of the topology was not read or cannot be simulated.
            MalformedAddress: An address in the topology is invalid.
        """
        route_ids = (step.route.id for outcome in loss.round_trip.outcomes for step in outcome.steps if step.route)
        # One wrong route loses packets in many places, so first check whether this packet took a route that was already blamed.
        earlier_explanations = (
            self._explanation_by_blamed_route[route_id] for route_id in route_ids if route_id in self._explanation_by_blamed_route
        )
        explanation = next(earlier_explanations, None) or self._search(loss, assumptions)
        if explanation.subject.kind == "route":
            self._explanation_by_blamed_route[explanation.subject.id] = explanation
        return explanation

    def _search(self, loss: BlockedRoundTrip, assumptions: Assumptions) -> DropExplanation:
        """Simulate a lost connection with one change at a time, and return the explanation for the first change that fixes it.

        The original explanation is returned if no change helps. The search is skipped if that explanation already identifies a fault, route
        or rule, or if an earlier search for the same symptom failed.
        """
        original = loss.explanation
        symptom = original.subject.id, original.text
        if original.is_fault or original.subject.kind in ("route", "rule") or symptom in self._failed_searches:
            return original
        for experiment in self._experiments(loss, assumptions):
            trips = round_trips(self._topology, loss.question, NullExplainer(self._topology), experiment.assumptions)
            if verdict_of(trips) is Reachability.REACHES:
                return experiment.explanation
        self._failed_searches.add(symptom)
        return original

    def _experiments(self, loss: BlockedRoundTrip, assumptions: Assumptions) -> Iterator[_Experiment]:
        """Yield the changes to try at the routers on a lost connection's path: first removing a route or rule, then relaxing a NAT rule.

        Adding a route is never tried, because a detour could bypass any fault without identifying it.
        """
        steps = [step for outcome in loss.round_trip.outcomes for step in outcome.steps if step.device in self._topology.routers]
        addresses = {address for step in steps for address in (step.packet.source, step.packet.destination)}
        for step in steps:
            yield from self._removal_experiments(step, assumptions)
        for router in dict.fromkeys(step.device for step in steps):
            for rule in self._nat_rules(router):
                if self._is_relevant_nat_rule(rule, addresses):
                    yield from self._relaxation_experiments(router, rule, assumptions)

    def _removal_experiments(self, step: Step, assumptions: Assumptions) -> Iterator[_Experiment]:
        """Yield an experiment that ignores the route or rule used at this simulation step, if it is a plausible culprit.

        The candidates are static routes with a next hop, DNAT rules, and the drop rules that Neutron adds with SNAT.
        """
        route, rule = step.route, step.rule
        if route and route.type == "normal" and route.gateway and not route.learned:
            yield _Experiment(replace(assumptions, treated_as_deleted=route), self._explain_stray_route(route))
        if rule and rule.type == "dnat":
            yield _Experiment(replace(assumptions, treated_as_deleted=rule), self._explain_stray_dnat(step.device, rule))
        if rule and drops.guards_snat(self._topology, rule):
            yield _Experiment(replace(assumptions, treated_as_deleted=rule), self._explain_early_drop(step.device, rule))

    def _is_relevant_nat_rule(self, rule: Rule, addresses: set[str]) -> bool:
        """Return whether a NAT rule is relevant to a connection: it has no target, or translates from or to one of these addresses.

        This skips the rules of unrelated floating IPs.
        """
        prefixes = [*translated_prefixes(self._topology, rule), *(target.first_address for target in rule.nat_targets)]
        return not rule.nat_targets or any(contains(prefix, address) for prefix in prefixes for address in addresses)

    def _relaxation_experiments(self, router: str, rule: Rule, assumptions: Assumptions) -> Iterator[_Experiment]:
        """Yield one experiment for each match field that may make a NAT rule too narrow, with that field removed.

        Fields that define the rule's purpose are kept. So are its addresses, if a rule for the opposite direction confirms them.
        """
        unset = Condition()
        kept_fields = (*_DEFINING_FIELDS, *_ADDRESS_FIELDS) if self._has_counterpart(router, rule) else _DEFINING_FIELDS
        for field, value in set_fields(rule.condition).items():
            if field not in kept_fields:
                relaxed = replace(rule.condition, **{field: getattr(unset, field)})
                unmet = replace(unset, inverted=rule.condition.inverted, **{field: value})
                yield _Experiment(replace(assumptions, condition_overrides={rule: relaxed}), self._explain_narrow_rule(router, rule, unmet))

    def _has_counterpart(self, router: str, rule: Rule) -> bool:
        """Return whether a NAT rule of another type translates to the address that `rule` matches, which confirms that address."""
        matched = {prefix.removesuffix("/32") for prefix in translated_prefixes(self._topology, rule)}
        return any(matched.intersection(other.targets) for other in self._nat_rules(router) if other.type != rule.type)

    # Explanations

    def _explain_stray_route(self, route: Route) -> DropExplanation:
        """Build the explanation to report if the connection works without this route."""
        command = midonet_cli(("router", route.router_id, "delete", "route", route.id))
        fix = advice(t"In the simulation it works without this route. If it is not wanted, delete it: `{command}` on an API host.")
        subject = names.of_route(route)
        text = f"{names.device(self._topology, route.router_id)} routes {subject.name}, which sends packets the wrong way"
        return DropExplanation(subject, text, fix, nodes=[route.id])

    def _explain_stray_dnat(self, router: str, rule: Rule) -> DropExplanation:
        """Build the explanation to report if the connection works without this DNAT rule."""
        complaint = f"diverts packets ({names.conditions(self._topology, rule)}) to {names.listing(rule.targets)}"
        fix = delete_rule(rule, "In the simulation it works without this rule. If it is not wanted, delete it")
        return self._blame_rule(router, rule, complaint, fix)

    def _explain_early_drop(self, router: str, rule: Rule) -> DropExplanation:
        """Build the explanation for a drop rule that runs before the router's NAT rules instead of after them."""
        complaint = f"drops packets ({names.conditions(self._topology, rule)}) before NAT has translated them"
        return self._blame_rule(
            router, rule, complaint, delete_rule(rule, "Add the same rule behind the NAT rules, and then delete this one")
        )

    def _explain_narrow_rule(self, router: str, rule: Rule, unmet: Condition) -> DropExplanation:
        """Build the explanation for a NAT rule that misses the packet. `unmet` holds only the match field that the packet fails."""
        condition = names.conditions(self._topology, replace(rule, condition=unmet))
        complaint = f"would translate the packet ({rule.type}), but matches only: {condition}"
        fix = advice(
            t"In the simulation it works without that condition. Correct it, or the group that it names, "
            t"or add a rule for what it leaves out. To see the rules, run `{midonet_cli(rules_query(rule.chain_id))}` on an API host."
        )
        return self._blame_rule(router, rule, complaint, fix)

    def _blame_rule(self, router: str, rule: Rule, complaint: str, fix: str) -> DropExplanation:
        """Build an explanation that reads "rule <position> of <chain> on <router> <complaint>"."""
        place = f"{names.chain(self._topology, rule.chain_id)} on {names.device(self._topology, router)}"
        text = f"rule {rule.position} of {place} {complaint} (rule {rule.id})"
        return DropExplanation(names.NamedObject("rule", rule.id, rule.id), text, fix, nodes=[rule.id])
