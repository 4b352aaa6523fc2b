# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The content of what_if.json, from which the screen, the page and the verdict's variables are made."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from typing import TypedDict

from ...diagnosis.impact import count_vms, vm_entry
from ...grouping import group_by
from ...model import FUNCTIONS, Function, Vm
from ...record.diagnosis import AffectedVm, ImpactEntry, NotChecked
from ...texts import sentence
from ...texts.plain import hosts, listed, natural, natural_order, shorten
from ...texts.terms import FUNCTION_NAMES
from ...topology import service_health
from ...topology.model import NotSimulated
from ...topology.running_vms import RunningVms
from .cloud import Cloud
from .duty import EffectState
from .expectations import ExpectationEntry, Required, broken_by
from .outage import Outage
from .prediction import OUTCOMES, Outcome, Prediction

FORMAT = 1
_MAX_REASONS = 4
_MAX_REASON_WIDTH = 160
STATE_NAMES: dict[str, str] = {"broken": "lost", "degraded": "degraded", "unknown": "not known", "interrupted": "interrupted"}
EXPECTATION_NAMES: dict[str, str] = {"broken": "breaks", "unknown": "may break", "own_vms": "breaks only for the VMs that are down"}


class EffectEntry(TypedDict):
    """One consequence of an outage, with the VMs on other hosts that it concerns."""

    state: EffectState
    text: str
    functions: list[Function]
    vm_count: int


class OutageEntry(TypedDict):
    """The prediction for one outage. `impact` counts only the VMs on other hosts."""

    name: str
    hosts: list[str]
    outcome: Outcome
    functions: dict[Function, EffectState]
    effects: list[EffectEntry]
    impact: ImpactEntry
    own_vm_count: int
    own_vms: list[AffectedVm]
    expectations: list[ExpectationEntry]
    balancers: list[str]


class Answer(TypedDict):
    """The answer to midonet_down, or without it, the outages of one host or rack that are not safe, the worst first."""

    format: int
    kind: str
    down: list[str]
    collected: str | None
    outcome: Outcome
    exceeded: bool
    summary: str
    outages: list[OutageEntry]
    not_checked: list[NotChecked]
    notes: list[str]


def outage_entry(prediction: Prediction, required: Sequence[Required], balancers: Sequence[str]) -> OutageEntry:
    """Describe a prediction as plain data. `balancers` are those that have members among its own VMs."""
    worst = {function: effect.state for effect in reversed(prediction.effects) for function in effect.users}
    effects = [
        EffectEntry(
            state=effect.state,
            text=effect.text,
            functions=list(effect.users),
            vm_count=count_vms(vm for vms in effect.users.values() for vm in vms),
        )
        for effect in prediction.effects
    ]
    return {
        "name": prediction.outage.name,
        "hosts": natural_order(prediction.outage.hosts),
        "outcome": prediction.outcome,
        "functions": {function: worst[function] for function in FUNCTIONS if function in worst},
        "effects": effects,
        "impact": prediction.impact_entry(),
        "own_vm_count": count_vms(prediction.own_vms),
        "own_vms": list(map(vm_entry, prediction.own_vms)),
        "expectations": list(broken_by(prediction, required, has_members=bool(balancers))),
        "balancers": list(balancers),
    }


def severity(outage: OutageEntry) -> tuple[object, ...]:
    """Return a sort key that puts certain losses first, and of those the one with most VMs and functions."""
    lost = outage["impact"]["functions"]
    return OUTCOMES.index(outage["outcome"]), -outage["impact"]["vm_count"], -len(lost), len(outage["hosts"]), natural(outage["name"])


def functions_in(outage: OutageEntry, state: EffectState) -> str:
    """List the functions that an outage leaves in this state."""
    return listed([FUNCTION_NAMES[function] for function, worst in outage["functions"].items() if worst == state])


def cost_of(outage: OutageEntry) -> str:
    """Say in a few words what an outage costs, such as "external connectivity would be lost"."""
    parts = [f"{names} would be {STATE_NAMES[state]}" for state in ("broken", "degraded") if (names := functions_in(outage, state))]
    if outage["outcome"] == "incomplete":
        return STATE_NAMES["unknown"]
    return "; ".join(parts) or ("a service would be lost" if outage["outcome"] == "faults" else "an agent would stop")


def summary_of_outage(outage: OutageEntry, gaps: Sequence[NotChecked]) -> str:
    """Return the last line of the answer to one question."""
    name, own = outage["name"], outage["own_vm_count"]
    if outage["outcome"] == "faults":
        others = outage["impact"]["vm_count"]
        return sentence(t"without {name}: {cost_of(outage)}; this affects {others:other VM}", t"without {name}: {cost_of(outage)}")
    if reasons := [*(gap["text"] for gap in gaps), *(effect["text"] for effect in outage["effects"] if effect["state"] == "unknown")]:
        return f"without {name}: not known, because {reasons[0]}"
    if outage["outcome"] == "degraded":
        return f"without {name}: {cost_of(outage)}, but no other VM loses a connection"
    result = sentence(t"safe for all but {own:VM} there", t"safe")
    return f"without {name}: {result}{', after an interruption' if outage['effects'] else ''}"


def summary_of_list(outages: Sequence[OutageEntry], gaps: Sequence[NotChecked]) -> str:
    """Return the last line of the list of single points of failure."""
    by_outcome = group_by(outages, lambda outage: outage["outcome"])
    certain = len(by_outcome.get("faults", ()))
    parts = [f"{certain:,} single {'point' if certain == 1 else 'points'} of failure"] if certain else []
    if doubtful := by_outcome.get("incomplete"):
        parts.append(f"not known for {hosts(outage['name'] for outage in doubtful)}")
    if degrading := by_outcome.get("degraded"):
        parts.append(f"degraded without {hosts(outage['name'] for outage in degrading)}")
    if gaps:
        parts.append(f"the list may be incomplete, because {gaps[0]['text']}")
    return "; ".join(parts) or "no single point of failure"


def notes_on_cloud(cloud: Cloud, asked: Outage | None) -> Iterator[str]:
    """Yield what the prediction counts as broken already, and what it takes on trust."""
    groups = cloud.impact.redundancy_groups
    yield from _notes_on_unfit(cloud, asked.hosts if asked else ())
    gateways = {host for group in groups if group.kind == "gateway" for host in group.serving}
    unseen = cloud.fitness.unseen_gateways.difference(asked.hosts if asked else ())
    if unseen and len(gateways) > 1 and (asked is None or asked.hosts & gateways):
        yield f"no traffic was seen through {hosts(unseen)}; the playbook connectivity can test that the upstream routers use each gateway"
    if cloud.impact.failures:
        yield "the cloud has faults already, which troubleshoot names; this shows only what the outage adds"


def _notes_on_unfit(cloud: Cloud, named: Collection[str]) -> Iterator[str]:
    groups = cloud.impact.redundancy_groups
    unfit = {host for group in groups for host in group.members if host in cloud.unfit(group.kind) or host not in group.serving}
    others = natural_order(unfit.difference(named))
    for host in others[:_MAX_REASONS]:
        yield f"{host} is not relied on: {_why_unfit(cloud, host)}"
    if others[_MAX_REASONS:]:
        yield f"also not relied on: {hosts(others[_MAX_REASONS:])}"


def _why_unfit(cloud: Cloud, host: str) -> str:
    about_it = (failure for failure in cloud.impact.failures if host in (failure.subject.host, failure.subject.peer))
    own = (failure.message for failure in sorted(about_it, key=lambda failure: bool(failure.subject.peer)))
    reason = cloud.fitness.reasons.get(host) if cloud.fitness.hosts.get(host) is False else None
    return shorten(reason or next(own, "") or cloud.fitness.reasons.get(host) or "it is not known to be serving", _MAX_REASON_WIDTH)


def balancers_behind(cloud: Cloud, vms: Sequence[Vm]) -> list[str]:
    """Describe the load balancers that have members among these VMs."""
    topology = cloud.fleet.topology
    members = {member.address for member in topology.pool_members.values()}
    addresses = RunningVms(topology).by_port if members and vms else {}
    found: set[str] = set()
    for vm in vms:
        if own := [entry.address for entry in addresses.get(vm.port, ()) if entry.address in members]:
            with suppress(NotSimulated):  # the gaps of the cloud say so
                services = service_health.services_of(topology, topology.ports[vm.port], own)
                found.update(service.description for service in services if service.subject.kind == "load balancer")
    return sorted(found)
