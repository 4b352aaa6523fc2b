# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Predict the effects of one outage: first on the servers, then on their clients, and then on the duties of all hosts that fail."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from ...diagnosis.impact import FunctionLoss, Impact
from ...fleet.zookeeper import quorum
from ...fleet.zookeeper.config import count_voters
from ...fleet.zookeeper.ensemble import ballots_of
from ...model import FUNCTIONS, Function, RedundancyGroup, Vm
from ...record.diagnosis import ImpactEntry
from ...texts.plain import hosts
from .cloud import Cloud
from .duty import Duty, Effect, EffectState, Users, any_known
from .outage import Outage

type Outcome = Literal["faults", "incomplete", "degraded", "safe"]

STATES: Sequence[EffectState] = ("broken", "unknown", "degraded", "interrupted")  # the worst first
OUTCOMES: Sequence[Outcome] = ("faults", "incomplete", "degraded", "safe")  # for each of those states
_OF_AN_AGENT: Sequence[Function] = ("tunnels", "connections", "outside", "dhcp", "metadata")


class Prediction(Struct, frozen=True):
    """The consequences of an outage.

    Attributes:
        own_vms: The VMs on the hosts whose machine or agent is down. No effect counts them.
        effects: The worst first.
        impact: The cloud's impact model, with the redundancy that is left.
        failed: The hosts that lose a service, including those that are cut off from ZooKeeper.
    """

    outage: Outage
    own_vms: Sequence[Vm]
    effects: Sequence[Effect]
    impact: Impact
    failed: set[str]

    @property
    def outcome(self) -> Outcome:
        return OUTCOMES[STATES.index(self.effects[0].state)] if self.effects else "safe"

    def impact_entry(self) -> ImpactEntry:
        """Count the VMs and projects that would lose something, as a diagnosis does for a cause."""
        broken = (effect for effect in self.effects if effect.state == "broken")
        losses = [FunctionLoss(function, "", vms) for effect in broken for function, vms in effect.users.items()]
        return {**self.impact.summarise(losses, self.failed), "only_capacity": self.outcome == "safe" and not self.own_vms}


def predict(cloud: Cloud, outage: Outage) -> Prediction:
    """Predict an outage. It is not safe if it would cost more with the hosts that lack the label which names it."""
    prediction = _Predictor(cloud, outage).prediction()
    if not outage.unlabelled:
        return prediction
    wider = replace(outage, stopped={service: {*named, *outage.unlabelled} for service, named in outage.stopped.items()})
    if _Predictor(cloud, wider).prediction().outcome in ("safe", "degraded") or prediction.outcome == "faults":
        return prediction
    doubt = Effect("unknown", f"it may cost more: midonet_labels does not say where {hosts(outage.unlabelled)} would be", {})
    return replace(prediction, effects=[doubt, *prediction.effects])


class _Predictor:
    """A single-use calculation of one prediction."""

    def __init__(self, cloud: Cloud, outage: Outage) -> None:
        self._cloud = cloud
        self._impact = cloud.impact
        self._outage = outage
        self._own_hosts = outage.without("agent")
        self._failed = {service: outage.without(service) for service in ("host", "agent", "bgp", "zookeeper", "cassandra", "api")}

    def prediction(self) -> Prediction:
        effects = list(self._effects())
        own_vms = [vm for host in sorted(self._own_hosts) for vm in self._impact.vms_on_host(host)]
        groups = list(map(self._group_after, self._impact.redundancy_groups))
        # Of the gateways' groups, only the first has them all. The effects tell of each edge router.
        impact = replace(self._impact, redundancy_groups=list({group.kind: group for group in reversed(groups)}.values())[::-1])
        failed = {host for group in groups for host in self._leaving(group)}
        return Prediction(self._outage, own_vms, sorted(effects, key=lambda effect: STATES.index(effect.state)), impact, failed)

    def _effects(self) -> Iterator[Effect]:
        if self._is_touched("zookeeper"):
            of_quorum = self._quorum()
            yield from filter(None, [of_quorum])
            if of_quorum and of_quorum.state == "broken":
                self._failed["agent"].update(self._cloud.clients["agent"])
                self._failed["api"].update(self._cloud.clients["api"])
                return
            yield from self._clients()
        yield from self._api()
        yield from self._cassandra()
        has_cluster = any_known(self._states_after("api").values())
        for duty in self._cloud.duties:
            failed = self._failed[duty.service] | (self._failed["agent"] if duty.service == "bgp" else set())
            if not failed.isdisjoint(duty.hosts) and (needed := self._for_others(duty)):
                yield from needed.effects_without(failed, has_cluster, self._cloud.fitness.paths)

    # ZooKeeper

    def _quorum(self) -> Effect | None:
        fleet, group = self._cloud.fleet, self._cloud.group("zookeeper")
        states = self._states_after("zookeeper")
        voters = {host: state for host, state in states.items() if host in group.members and state is not None}
        voter_count = max(count_voters(fleet, fleet.in_group("zookeeper")), 1)
        has_quorum = quorum.has_quorum(ballots_of(fleet, voters, voter_count))
        if not has_quorum and self._failed["zookeeper"].intersection(group.members):
            users = self._users([function for function in FUNCTIONS if function in self._impact.providers], self._impact.running_vms)
            if has_quorum is None:
                unsure = hosts(host for host in group.members if host not in voters) or "the voters outside the run"
                return Effect("unknown", f"ZooKeeper's quorum depends on {unsure}, whose state is unknown or faulty", users)
            return Effect("broken", "ZooKeeper loses its quorum, so every agent and API server stops", users)
        return self._election()

    def _election(self) -> Effect | None:
        servers = self._cloud.fleet.in_group("zookeeper")
        leaders = [host.name for host in servers if host.name in self._failed["zookeeper"] and host.zookeeper["mode"] == "leader"]
        text = f"ZooKeeper elects a new leader in place of {hosts(leaders)}, and connections may pause for some seconds"
        return Effect("interrupted", text, {"connections": []}) if leaders else None

    def _clients(self) -> Iterator[Effect]:
        """Yield the effects on the agents that list no other server, and note the clients that fail."""
        cut_off, in_doubt = self._stranded("api")
        self._failed["api"].update(cut_off)
        if in_doubt:
            yield Effect(
                "unknown", f"it is not known whether the API on {hosts(in_doubt)} reaches another ZooKeeper server", {"changes": []}
            )
        cut_off, in_doubt = self._stranded("agent")
        self._failed["agent"].update(cut_off)
        if cut_off:
            text = f"the agent on {hosts(cut_off)} lists no ZooKeeper server that is left and reachable, so it stops"
            users = self._users_on(cut_off)
            yield Effect("broken" if users else "degraded", text, users)
        if in_doubt:
            text = f"it is not known whether the agent on {hosts(in_doubt)} reaches another ZooKeeper server"
            yield Effect("unknown", text, self._users_on(in_doubt))

    def _stranded(self, service: Literal["agent", "api"]) -> tuple[list[str], list[str]]:
        """Return the hosts on which a client would be left without a ZooKeeper server, and those on which it may be."""
        states = self._states_after("zookeeper")
        cut_off, in_doubt = [], []
        for host, servers in self._cloud.clients[service].items():
            is_left = any_known(map(states.get, servers.reached))
            uses_stopped = not self._failed["zookeeper"].isdisjoint(servers.reached)
            if is_left or host in self._failed[service]:
                continue
            if servers.has_others or (uses_stopped and is_left is None):
                in_doubt.append(host)
            elif uses_stopped:
                cut_off.append(host)
        return cut_off, in_doubt

    # The other servers

    def _api(self) -> Iterator[Effect]:
        if not self._is_touched("api"):
            return
        states = self._states_after("api")
        left_out = ["a host outside the run"] if "api" in self._impact.groups_left_out else []
        duty = Duty(
            name="the API",
            users={"changes": []},
            hosts=states,
            spares=[host for host in states if states[host]],
            possible_spares=[*(host for host in states if states[host] is None), *left_out],
            handover="Neutron must use an address that leads there",
        )
        yield from duty.effects_without(self._failed["api"], has_cluster=True, paths={})

    def _cassandra(self) -> Iterator[Effect]:
        group = self._cloud.group("cassandra")
        if not group.needed or not self._is_touched("cassandra"):
            return
        # Agents forward without Cassandra. MidoNet's keyspace has one replica unless replication_factor was raised.
        risk = "so open connections may not survive a migration or an agent's restart"
        if self._group_after(group).works_without():
            yield Effect("interrupted", f"unless its replication factor is 3 or more, Cassandra loses some flow state, {risk}", {})
        else:
            yield Effect("degraded", f"too few Cassandra nodes are known to be left to store flow state, {risk}", {"connections": []})

    # Helpers

    def _is_touched(self, kind: Literal["zookeeper", "cassandra", "api"]) -> bool:
        """Return whether a server of this kind fails. One that is down already counts only if all are."""
        group = self._cloud.group(kind)
        return any(host in self._failed[kind] and (group.is_down or host not in group.down) for host in self._cloud.serves[kind])

    def _states_after(self, kind: Literal["zookeeper", "cassandra", "api"]) -> dict[str, bool | None]:
        return {host: False if host in self._failed[kind] else state for host, state in self._cloud.serves[kind].items()}

    def _leaving(self, group: RedundancyGroup) -> set[str]:
        failed = self._failed["agent"] | self._failed["bgp"] if group.kind == "gateway" else self._failed[group.kind]
        return failed.intersection(group.members)

    def _group_after(self, group: RedundancyGroup) -> RedundancyGroup:
        gone = self._leaving(group) | self._cloud.unfit(group.kind)
        return replace(group, serving=[host for host in group.serving if host not in gone])

    def _for_others(self, duty: Duty) -> Duty | None:
        """Return a duty without the outage's own VMs among its users, or None if nobody else needs it."""
        users = {function: [vm for vm in vms if vm.host not in self._own_hosts] for function, vms in duty.users.items()}
        return None if duty.is_only_for_users and not any(users.values()) else replace(duty, users=users)

    def _users_on(self, agents: Sequence[str]) -> Users:
        users = self._users(_OF_AN_AGENT, [vm for host in agents for vm in self._impact.vms_on_host(host)])
        return {function: vms for function, vms in users.items() if vms}

    def _users(self, functions: Sequence[Function], vms: Sequence[Vm]) -> Users:
        others = [vm for vm in vms if vm.host not in self._own_hosts]
        offered = filter(self._impact.is_offered, functions)
        # The model does not know which VMs are clients of a load balancer or a VPN.
        return {function: [] if function in ("balancers", "vpns") else self._impact.vms_using(function, others) for function in offered}
