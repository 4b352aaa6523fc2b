# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compute which functions each failure breaks, and for which VMs (docs/internals/impact.md).

The lines of the functions, affected.csv, the order of causes and the limits of suppression all come from Impact.losses().
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from typing import Any, cast

from msgspec import Struct, field

from ..model import AFFECTED_PORTS, FUNCTIONS, Cause, Finding, Function, RedundancyGroup, Subject, Vm
from ..texts import t
from ..texts.plain import natural
from ..topology.model import group_by
from .check_details import CheckDetails
from .entries import subject_of
from .types import AffectedProject, AffectedVm, CauseEntry, ImpactEntry, NumberedCause

_MAX_LISTED = 1000
_BETWEEN_HOSTS = ("pair", "neighbour")  # kinds of subject
# Causes that are grouped by these rules lie in a switch or router.
_FAULTS_BETWEEN_HOSTS = ("partition", "path")
# A gateway needs all of these to carry external traffic.
_FORWARDING: frozenset[Function] = frozenset({"tunnels", "connections", "outside"})


class FunctionLoss(Struct, frozen=True):
    """A broken function.

    host  where it fails; empty for the cloud as a whole
    vms   the VMs that have lost it; empty if they are not known
    """

    function: Function
    host: str
    vms: Sequence[Vm] = ()


class Impact(Struct, frozen=True, dict=True):
    """The cloud's VMs and redundant hosts, and what failures mean for them.

    unknown_hosts  the hosts that may have VMs that `vms` lacks; None if any host may
    providers      by function, its hosts in this run; None if the cloud does not offer it
    failures       all findings of the run that failed
    counts         by check, how many subjects have each status
    is_limited     the run has left hosts out
    """

    vms: Sequence[Vm] = ()
    groups: Sequence[RedundancyGroup] = ()
    unknown_hosts: Collection[str] | None = None
    details: CheckDetails = field(default_factory=CheckDetails)
    providers: Mapping[Function, Collection[str] | None] = field(default_factory=dict)
    failures: Sequence[Finding] = ()
    counts: Mapping[str, Mapping[str, int]] = field(default_factory=dict)
    is_limited: bool = False

    @cached_property
    def by_port(self) -> dict[str, Vm]:
        return {vm.port: vm for vm in self.vms}

    @cached_property
    def _running(self) -> list[Vm]:
        return [vm for vm in self.vms if vm.attachment != "stopped" and (vm.interface or vm.host)]

    @cached_property
    def _by_host(self) -> dict[str, list[Vm]]:
        return group_by((vm for vm in self._running if vm.host), lambda vm: vm.host)

    @cached_property
    def _by_tap(self) -> dict[tuple[str, str], Vm]:
        return {(vm.host, vm.interface): vm for vm in self.vms if vm.host and vm.interface}

    # Hosts and groups

    def on_host(self, host: str) -> list[Vm]:
        """Return the VMs that run there, or should."""
        return self._by_host.get(host, [])

    def has_handed_over(self, host: str) -> bool:
        """Tell whether the cloud can do without the host as a server and as a gateway. It may still run VMs."""
        return all(group.can_spare(host) for group in self.groups_of(host))

    def is_spare(self, host: str) -> bool:
        """Tell whether it is certain that nothing depends on the host."""
        return self.has_handed_over(host) and self._knows_vms_of(host) and not self.on_host(host)

    def groups_of(self, host: str, kind: str = "") -> list[RedundancyGroup]:
        """Return the host's groups of one kind, or of all kinds."""
        return [group for group in self.groups if host in group.members and kind in ("", group.kind)]

    def service_groups(self, finding: Finding) -> list[RedundancyGroup]:
        """Return the groups of the one service that a finding is about; empty if it is about its host in general."""
        role, _dot, _name = finding.check.partition(".")
        is_about_uplink = self.details[finding.check].impact == "gateway" or self.functions_of(finding) == ["outside"]
        return self.groups_of(finding.subject.host, "gateway" if is_about_uplink else role)

    def is_last_gateway(self, host: str) -> bool:
        """Tell whether the host is a gateway, and no other one of its group works."""
        failing = [self.failing_hosts[function] for function in _FORWARDING]
        return any(not set(group.serving).difference({host}, *failing) for group in self.groups_of(host, "gateway"))

    def what_is_left(self, hosts: Collection[str]) -> list[str]:
        """Return a phrase such as "1 of 2 gateways is left", for each kind of server that one of these hosts has ceased to be."""
        phrases: dict[str, str] = {}
        for group in self.groups:
            if set(group.members).difference(group.serving).intersection(hosts):
                members = t(f"members.{group.kind}", n=len(group.members))
                phrases[group.kind] = t("members.left" if group.serving[1:] else "members.one_left", n=len(group.serving), members=members)
        return list(phrases.values())

    def _knows_vms_of(self, host: str) -> bool:
        return self.unknown_hosts is not None and host not in self.unknown_hosts

    @cached_property
    def failing_hosts(self) -> dict[Function, set[str]]:
        """By function, the hosts on which it fails as a whole, whether or not a VM depends on it there."""
        subjects = defaultdict(list)
        for failure in filter(self._breaks_anything, self.failures):
            if self.named_by(failure) is None:
                for function in self.functions_of(failure):
                    subjects[function].append(failure.subject)
        return {function: blamed_hosts(subjects[function]) for function in FUNCTIONS}

    @cached_property
    def _lost_everywhere(self) -> set[Function]:
        providers = {} if self.is_limited else self.providers
        return {function for function, hosts in providers.items() if self.failing_hosts[function].issuperset(hosts or ())}

    # Failures

    def functions_of(self, finding: Finding) -> list[Function]:
        """Return the functions that a finding breaks on its subject, going by its check's `breaks`. Only a failure breaks any."""
        breaks = self.details[finding.check].broken_functions if finding.status == "fail" else {}
        return [function for function, allowed in breaks.items() if _has_values(finding, allowed)]

    def named_by(self, finding: Finding) -> list[Vm] | None:
        """Return the VMs that a finding names by port or tap, and all for one about the fleet. None if it is about a whole host."""
        subject = finding.subject
        if subject.kind == "fleet" or self.details[finding.check].impact == "outside":
            return self._running
        if self.details[finding.check].impact == "gateway":
            return None if subject.host else self._running
        ports = finding.values.get(AFFECTED_PORTS) or [subject.key]
        if named := [self.by_port[port] for port in ports if port in self.by_port]:
            return named
        if vm := self._by_tap.get((subject.host, subject.name)):
            return [vm]
        is_other_port = subject.kind == "port" and subject.key
        return [] if is_other_port or not subject.host else None

    def losses(self, findings: Iterable[Finding], at_fault: Collection[str] = ()) -> list[FunctionLoss]:
        """Return what these findings break. A failure between two hosts is charged to the end in `at_fault`, if there is one."""
        losses: list[FunctionLoss] = []
        by_host: dict[str, set[Function]] = defaultdict(set)
        pairs = []
        for failure in filter(self._breaks_anything, findings):
            scope = self.details[failure.check].impact
            if scope == "server":  # it reaches VMs only through the agents that it makes fail
                losses += [FunctionLoss(function, failure.subject.host) for function in self.functions_of(failure)]
            elif (named := self.named_by(failure)) is not None:
                losses += self._losses_of_named(failure, named)
            elif _is_pair(failure.subject) and scope != "sender":
                pairs.append(failure)
            else:
                by_host[failure.subject.host].update(self._with_dependents(failure))
        blamed = blamed_hosts((pair.subject for pair in pairs), {*at_fault, *by_host})
        for pair in pairs:
            host, peer = pair.subject.host, pair.subject.peer
            if blamed.issuperset((host, peer)):
                losses += [*self._losses_towards(host, peer, pair), *self._losses_towards(peer, host, pair)]
            else:
                by_host[host if host in blamed else peer].update(self._with_dependents(pair))
        return losses + [loss for host, functions in by_host.items() for loss in self._losses_on_host(host, functions)]

    def _losses_towards(self, host: str, peer: str, failure: Finding) -> list[FunctionLoss]:
        """Return what a host's own VMs lose with the path to one peer. The VMs of other hosts do not use it."""
        peer_is_gateway = any(peer not in group.down for group in self.groups_of(peer, "gateway"))
        return list(self._losses_of_own_vms(host, self._with_dependents(failure) if peer_is_gateway else self.functions_of(failure)))

    def _with_dependents(self, failure: Finding) -> list[Function]:
        """Return the functions that a failure breaks. External connectivity needs the tunnels to the gateways."""
        functions, subject = self.functions_of(failure), failure.subject
        may_lead_to_gateway = not _is_pair(subject) or any(self.groups_of(end, "gateway") for end in (subject.host, subject.peer))
        return [*functions, "outside"] if "tunnels" in functions and may_lead_to_gateway else functions

    def _breaks_anything(self, finding: Finding) -> bool:
        """Tell whether a finding breaks a function that no other subject of its check may still provide."""
        if not self.functions_of(finding):
            return False
        others_may_work = any(map(self.counts.get(finding.check, {}).get, ("pass", "warn", "unknown")))
        if not (self.details[finding.check].redundant and others_may_work):
            return True
        return any(group.is_down for group in self.service_groups(finding))

    def _losses_of_named(self, failure: Finding, vms: Sequence[Vm]) -> list[FunctionLoss]:
        host = "" if vms is self._running else failure.subject.host
        functions = self.functions_of(failure)
        if not vms:
            is_no_vms_port = failure.subject.kind == "port" and host and self._knows_vms_of(host)
            return [] if is_no_vms_port else [FunctionLoss(function, host) for function in functions]
        if functions[1:]:  # it cuts the VMs off, and they lose whatever they had
            return [FunctionLoss(function, host, users) for function in functions if (users := self._users(function, vms))]
        return [FunctionLoss(functions[0], host, self._users(functions[0], vms) if vms is self._running else vms)]

    def _losses_on_host(self, host: str, functions: set[Function]) -> Iterator[FunctionLoss]:
        if self.groups_of(host, "gateway") and functions & _FORWARDING:
            yield from self._losses_through_gateway(host, functions)
            if functions == {"outside"}:  # its own VMs use the uplinks like any others
                return
        yield from self._losses_of_own_vms(host, functions)

    def _losses_of_own_vms(self, host: str, functions: Iterable[Function]) -> Iterator[FunctionLoss]:
        for function in functions:
            users = self._users(function, self.on_host(host))
            providers = self.providers.get(function) or ()
            may_have_users = function in self._lost_everywhere or not self._knows_vms_of(host)
            if users or (may_have_users and host in providers):
                yield FunctionLoss(function, host, users)

    def _losses_through_gateway(self, host: str, functions: set[Function]) -> list[FunctionLoss]:
        """Return what the VMs of all hosts lose. A gateway that has withdrawn costs them nothing while another serves."""
        groups, users = self.groups_of(host, "gateway"), self._users("outside", self._running)
        if any(host not in group.down for group in groups):
            return [FunctionLoss(function, host, users) for function in _FORWARDING if function in {"outside", *functions}]
        return [] if all(group.serving for group in groups) else [FunctionLoss("outside", host, users)]

    def _users(self, function: Function, vms: Sequence[Vm]) -> Sequence[Vm]:
        """Return those of the VMs that have the function while the cloud works."""
        if function == "outside":
            return [vm for vm in vms if vm.has_external_connectivity or vm.floating_ips]
        return [] if self.providers.get(function, ()) is None else vms

    # Causes

    def losses_of(self, cause: Cause) -> list[FunctionLoss]:
        """Return what a cause and its symptoms break."""
        symptoms = [symptom.finding for symptom in cause.symptoms]
        if all(_is_pair(root.subject) and "outside" in self._with_dependents(root) for root in cause.findings):
            # A measurement from end to end cannot tell whose connections fail, but the broken tunnels can.
            symptoms = [symptom for symptom in symptoms if "outside" not in self.details[symptom.check].shows]
        return self.losses([*cause.findings, *symptoms], blamed_hosts(root.subject for root in cause.findings))

    def entry(self, cause: Cause) -> ImpactEntry:
        """Describe the impact of a cause for the diagnosis."""
        losses = self.losses_of(cause)
        lost: dict[str, set[Function]] = defaultdict(set)
        for loss in losses:
            for vm in loss.vms:
                lost[vm.port].add(loss.function)
        vms = sorted(map(self.by_port.__getitem__, lost), key=lambda vm: (natural(vm.host), natural(vm.name), vm.port))
        by_functions = group_by((vm.port for vm in vms), lambda port: frozenset(lost[port]))
        return {
            "functions": _failing_hosts_by_function(losses),
            "losses": [{"functions": sorted(functions, key=FUNCTIONS.index), "ports": ports} for functions, ports in by_functions.items()],
            "vm_count": count_vms(vms),
            "network_count": len({vm.network_id for vm in vms}),
            "floating_ip_count": sum(len(vm.floating_ips) for vm in vms),
            "hosts": sorted({vm.host for vm in vms} - {""}, key=natural),
            "projects": _projects(vms),
            "vms": list(map(_listed, vms[:_MAX_LISTED])),
            "more_ports": [vm.port for vm in vms[_MAX_LISTED:]],
            "only_capacity": not losses and self._only_costs_capacity(cause),
            "left": self.what_is_left(blamed_hosts(root.subject for root in cause.findings)),
        }

    def _only_costs_capacity(self, cause: Cause) -> bool:
        """Tell whether the cloud does without all that fails. A server that goes on serving may do harm that no check follows."""
        hosts = blamed_hosts(root.subject for root in cause.findings)
        serves = any(host in group.serving for host in hosts for group in self.groups_of(host))
        if not hosts or (serves and not self.what_is_left(hosts)):
            return False
        return all(self.can_do_without(root) for root in cause.findings if root.subject.host in hosts)

    def can_do_without(self, finding: Finding) -> bool:
        """Tell whether nothing depends on the service that a finding is about, or else on its whole host."""
        host = finding.subject.host
        groups = self.service_groups(finding)
        return all(group.can_spare(host) for group in groups) if groups else self.is_spare(host)


def _failing_hosts_by_function(losses: Iterable[FunctionLoss]) -> dict[str, list[str]]:
    by_function = group_by(losses, lambda loss: loss.function)
    return {function: sorted({loss.host for loss in by_function[function]} - {""}) for function in FUNCTIONS if function in by_function}


def _is_pair(subject: Subject) -> bool:
    return subject.kind in _BETWEEN_HOSTS and bool(subject.peer)


def _has_values(finding: Finding, allowed: Mapping[str, Sequence[Any]]) -> bool:
    """Tell whether the finding has an allowed value for each name. For a list, one allowed element is enough."""
    for name, options in allowed.items():
        value = finding.values.get(name)
        elements = value if isinstance(value, list) else [value]
        if not any(element in options for element in elements):
            return False
    return True


def hosts_at_fault(cause: CauseEntry) -> set[str]:
    """Return the hosts that a cause of the diagnosis blames."""
    return set() if cause["folded"] in _FAULTS_BETWEEN_HOSTS else blamed_hosts(map(subject_of, cause["findings"]))


def blamed_hosts(subjects: Iterable[Subject], known: Collection[str] = ()) -> set[str]:
    """Return the hosts at fault for these failed subjects, including those that are `known` to be.

    Every host fails towards one that is cut off. So a pair is ignored if one end has a failure of its own.
    Otherwise the end in more failed pairs is blamed, or both in a tie.
    """
    pairs = set()
    blamed = set(known)
    for subject in subjects:
        if _is_pair(subject):
            pairs.add(frozenset((subject.host, subject.peer)))
        else:
            blamed.add(subject.host)
    unexplained = [pair for pair in pairs if blamed.isdisjoint(pair)]
    counts = Counter(host for pair in unexplained for host in pair)
    for pair in unexplained:
        most = max(counts[host] for host in pair)
        blamed.update(host for host in pair if counts[host] == most)
    return blamed - {""}


def affected_ports(cause: NumberedCause, function: Function | None = None) -> list[str]:
    """Return the UUIDs of the ports that have lost this function to a cause, or any function."""
    losses = (loss for loss in cause["impact"]["losses"] if function is None or function in loss["functions"])
    return [port for loss in losses for port in loss["ports"]]


def count_vms(vms: Iterable[Vm]) -> int:
    return len({vm.server or vm.port for vm in vms})


def _projects(vms: Iterable[Vm]) -> list[AffectedProject]:
    by_project = group_by((vm for vm in vms if vm.project), lambda vm: vm.project)
    projects = [AffectedProject(id=project, name=own[0].project_name, vm_count=count_vms(own)) for project, own in by_project.items()]
    return sorted(projects, key=lambda project: (-project["vm_count"], project["name"] or project["id"]))


def _listed(vm: Vm) -> AffectedVm:
    """Select the fields of a VM that the diagnosis shows."""
    shown = {name: getattr(vm, name) for name in AffectedVm.__annotations__}
    return cast("AffectedVm", {**shown, "floating_ips": list(vm.floating_ips)})
