# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compute which cloud functions each failure breaks, and which VMs it affects (docs/internals/verdict.md#impact).

The reported state of each function, affected.csv, the order of causes and the limits of suppression all come from Impact.losses().
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from typing import Any

from msgspec import Struct, field

from ..grouping import group_by
from ..model import FEATURES, FUNCTIONS, Cause, Finding, Function, RedundancyGroup, Subject, Vm
from ..record.diagnosis import AffectedProject, AffectedVm, CauseEntry, ImpactEntry, NumberedCause
from ..texts import sentence
from ..texts.plain import natural
from .check_details import CheckDetails
from .entries import subject_of

_MAX_LISTED_VMS = 1000  # VM ports described in full for each cause
_PAIR_KINDS = ("pair", "neighbour")  # kinds of subject
# A cause whose findings were grouped by one of these rules is in a switch or router, not on a host.
_FAULTS_BETWEEN_HOSTS = ("partition", "path", "route")
# A gateway needs all of these to carry external traffic.
FORWARDING_FUNCTIONS: frozenset[Function] = frozenset({"tunnels", "connections", "outside"})
_MEMBERS = {
    "zookeeper": "ZooKeeper servers",
    "cassandra": "Cassandra nodes",
    "api": "API servers",
    "gateway": "gateways",
}


class FunctionLoss(Struct, frozen=True):
    """A cloud function, such as tunnels or DHCP, that is broken in one place.

    Attributes:
        host: The host on which it fails; empty for the cloud as a whole.
        vms: The VMs that have lost the function; empty if they are not known.
    """

    function: Function
    host: str
    vms: Sequence[Vm] = ()


class Impact(Struct, frozen=True, dict=True):
    """A model of how failures affect the cloud's VMs and redundant hosts.

    Attributes:
        vms: One entry for each VM port.
        redundancy_groups: The sets of hosts that back each other up: ZooKeeper, Cassandra and API servers, and gateways.
        hosts_with_unlisted_vms: The hosts that may run VMs missing from `vms`; None if any host may.
        providers: The hosts of this run that provide each cloud function; None for a function that the cloud does not offer.
        failures: All failed findings of the run.
        counts: The number of subjects with each status, by check ID.
        is_limited: Whether the run left out some hosts.
        groups_left_out: The groups of those hosts.
    """

    vms: Sequence[Vm] = ()
    redundancy_groups: Sequence[RedundancyGroup] = ()
    hosts_with_unlisted_vms: Collection[str] | None = None
    details: CheckDetails = field(default_factory=CheckDetails)
    providers: Mapping[Function, Collection[str] | None] = field(default_factory=dict)
    failures: Sequence[Finding] = ()
    counts: Mapping[str, Mapping[str, int]] = field(default_factory=dict)
    is_limited: bool = False
    groups_left_out: Collection[str] = ()

    @cached_property
    def by_port(self) -> dict[str, Vm]:
        """The VMs by port UUID."""
        return {vm.port: vm for vm in self.vms}

    @cached_property
    def running_vms(self) -> list[Vm]:
        """The VMs that have a host or a bound interface and are not known to be stopped."""
        return [vm for vm in self.vms if vm.attachment != "stopped" and (vm.interface or vm.host)]

    @cached_property
    def _running_vms_by_host(self) -> dict[str, list[Vm]]:
        return group_by((vm for vm in self.running_vms if vm.host), lambda vm: vm.host)

    @cached_property
    def _vm_by_tap(self) -> dict[tuple[str, str], Vm]:
        """The VMs by (host, tap interface)."""
        return {(vm.host, vm.interface): vm for vm in self.vms if vm.host and vm.interface}

    def _vms_behind_trunk(self, subject: Subject) -> list[Vm]:
        """Return the running VMs whose network reaches physical machines through this port or interface."""
        return self._vms_by_trunk.get(subject.key) or self._vms_by_trunk.get((subject.host, subject.name), [])

    @cached_property
    def _vms_by_trunk(self) -> dict[str | tuple[str, str], list[Vm]]:
        """The running VMs by the port UUID of each of their trunks, and by its (host, interface)."""
        vms: dict[str | tuple[str, str], list[Vm]] = defaultdict(list)
        for vm in self.running_vms:
            for trunk in vm.trunks:
                vms[trunk.port].append(vm)
                vms[trunk.host, trunk.interface].append(vm)
        return dict(vms)

    # Hosts and groups

    def vms_on_host(self, host: str) -> list[Vm]:
        """Return the VMs that run, or should be running, on the host."""
        return self._running_vms_by_host.get(host, [])

    def is_covered_by_others(self, host: str) -> bool:
        """Return whether other hosts cover all of this host's duties as a server and gateway.

        The host may still run VMs.
        """
        return all(group.can_spare(host) for group in self.redundancy_groups_of(host))

    def is_spare(self, host: str) -> bool:
        """Return whether the cloud certainly works without the host: others cover its duties, and it is known to run no VMs."""
        return self.is_covered_by_others(host) and self._knows_vms_of(host) and not self.vms_on_host(host)

    def redundancy_groups_of(self, host: str, kind: str = "") -> list[RedundancyGroup]:
        """Return the host's redundancy groups, optionally only those of one kind, such as "gateway" or "zookeeper"."""
        return [group for group in self.redundancy_groups if host in group.members and kind in ("", group.kind)]

    def service_groups(self, finding: Finding) -> list[RedundancyGroup]:
        """Return the host's redundancy groups for the service that a finding is about.

        The service is the gateway for a finding about external connectivity, and otherwise the role that begins the check ID. The result is
        empty for a finding about the host in general.
        """
        role, _dot, _name = finding.check.partition(".")
        is_about_uplink = self.details[finding.check].impact == "gateway" or self.functions_broken_by(finding) == ["outside"]
        return self.redundancy_groups_of(finding.subject.host, "gateway" if is_about_uplink else role)

    def is_last_gateway(self, host: str) -> bool:
        """Return whether the host is a gateway and no other gateway of its redundancy group works."""
        failing = [self.failing_hosts[function] for function in FORWARDING_FUNCTIONS]
        for group in self.redundancy_groups_of(host, "gateway"):
            working_others = set(group.serving).difference({host}, *failing)
            if not working_others:
                return True
        return False

    def describe_redundancy(self, hosts: Collection[str]) -> list[str]:
        """Describe the remaining redundancy of each service that one of these hosts no longer provides.

        Returns:
            One phrase for each kind of service, such as "1 of 2 gateways is left".
        """
        phrases: dict[str, str] = {}
        for group in self.redundancy_groups:
            not_serving = set(group.members).difference(group.serving)
            if not_serving.intersection(hosts):
                members = f"{len(group.members):,} {_MEMBERS[group.kind]}"
                serving = len(group.serving)
                phrases[group.kind] = (
                    f"{serving:,} of {members} are left"
                    if serving > 1
                    else sentence(t"{serving} of {members} is left", t"no {_MEMBERS[group.kind].removesuffix('s')} is known to work")
                )
        return list(phrases.values())

    def _knows_vms_of(self, host: str) -> bool:
        """Return whether the list of the host's VMs is known to be complete."""
        if self.hosts_with_unlisted_vms is None:  # any host may run unlisted VMs
            return False
        return host not in self.hosts_with_unlisted_vms

    @cached_property
    def failing_hosts(self) -> dict[Function, set[str]]:
        """For each cloud function, the hosts on which it fails host-wide, even if no VM there depends on it."""
        subjects = defaultdict(list)
        for failure in filter(self._breaks_anything, self.failures):
            if self.vms_named_by(failure) is None:  # about a whole host, not particular VMs
                for function in self.functions_broken_by(failure):
                    subjects[function].append(failure.subject)
        return {function: blamed_hosts(subjects[function]) for function in FUNCTIONS}

    @cached_property
    def _lost_everywhere(self) -> set[Function]:
        """The cloud functions that fail on every host that provides them; empty if the run left out hosts, which may still work."""
        providers = {} if self.is_limited else self.providers
        return {function for function, hosts in providers.items() if self.failing_hosts[function].issuperset(hosts or ())}

    # Failures

    def functions_broken_by(self, finding: Finding) -> list[Function]:
        """Return the cloud functions that a finding breaks on its subject, as its check declares in `breaks`.

        Only a failure breaks anything. A check can make a function depend on the finding's values.
        """
        breaks = self.details[finding.check].broken_functions if finding.status == "fail" else {}
        functions = [function for function, allowed in breaks.items() if _has_values(finding, allowed)]
        return ["connections"] if functions and self._is_about_trunk(finding) else functions

    def _is_about_trunk(self, finding: Finding) -> bool:
        """Return whether a finding is about a trunk's port, or an interface that is only a trunk. Its VMs keep all other functions."""
        has_other_use = any(use != "trunk" for use in finding.used_for)
        return bool(self._vms_behind_trunk(finding.subject)) and not has_other_use

    def _is_about_speaker(self, finding: Finding) -> bool:
        """Return whether a finding is about BGP on a host that is no gateway. A speaker runs there for all VMs, not for that host's."""
        gateways = [host for group in self.redundancy_groups if group.kind == "gateway" for host in group.members]
        return finding.check.startswith("bgp.") and bool(gateways) and finding.subject.host not in gateways

    def vms_named_by(self, finding: Finding) -> list[Vm] | None:
        """Return the VMs that a finding points to directly, rather than through their host.

        Returns:
            All running VMs for a finding about the fleet or about external connectivity as a whole. Otherwise the VMs that it identifies by
            port UUID or tap. Failing that, an empty list for a port or virtual object without a known VM, and None for a finding about a
            whole host.
        """
        subject = finding.subject
        if subject.kind == "fleet" or self.details[finding.check].impact == "outside":
            return self.running_vms
        if self.details[finding.check].impact == "gateway":
            is_about_one_gateway = bool(subject.host) and not self._is_about_speaker(finding)
            return None if is_about_one_gateway else self.running_vms
        ports = finding.affected_ports or [subject.key]
        if named_vms := [self.by_port[port] for port in ports if port in self.by_port]:
            return _without_stopped(named_vms, own_port=subject.key)
        if vm := self._vm_by_tap.get((subject.host, subject.name)):
            return [vm]
        if self._is_about_trunk(finding):
            return self._vms_behind_trunk(subject)
        is_port_without_vm = subject.kind == "port" and subject.key
        return [] if is_port_without_vm or not subject.host else None

    def losses(self, findings: Iterable[Finding], at_fault: Collection[str] = ()) -> list[FunctionLoss]:
        """Compute which cloud functions these findings break, on which hosts and for which VMs.

        A failure concerns a server, particular VMs, a pair of hosts or a whole host. A failed pair counts against the end that is to blame.
        If both ends are, each end's VMs lose only the path to the other.

        Args:
            at_fault: Hosts already known to be faulty. They take the blame for failed pairs that they are part of.
        """
        losses: list[FunctionLoss] = []
        broken_by_host: dict[str, set[Function]] = defaultdict(set)
        failed_pairs = []
        for failure in filter(self._breaks_anything, findings):
            scope = self.details[failure.check].impact
            if scope == "server":  # a server affects VMs only through agents, which have failures of their own
                losses += [FunctionLoss(function, failure.subject.host) for function in self.functions_broken_by(failure)]
            elif (named_vms := self.vms_named_by(failure)) is not None:
                losses += self._losses_of_named_vms(failure, named_vms)
            elif _is_pair(failure.subject) and scope != "sender":  # with "sender", the finding's own host is always to blame
                failed_pairs.append(failure)
            else:
                broken_by_host[failure.subject.host].update(self._functions_with_dependents(failure))
        blamed = blamed_hosts((pair.subject for pair in failed_pairs), {*at_fault, *broken_by_host})
        for pair in failed_pairs:
            host, peer = pair.subject.host, pair.subject.peer
            if blamed.issuperset((host, peer)):
                losses += [*self._losses_towards(host, peer, pair), *self._losses_towards(peer, host, pair)]
            else:
                broken_by_host[host if host in blamed else peer].update(self._functions_with_dependents(pair))
        return losses + [loss for host, functions in broken_by_host.items() for loss in self._losses_on_host(host, functions)]

    def _losses_towards(self, host: str, peer: str, failure: Finding) -> list[FunctionLoss]:
        """Return the losses of a host's own VMs when its path to one peer fails.

        VMs on other hosts do not use that path. Broken tunnels also cost external connectivity if the peer is a gateway that is not down.
        """
        peer_is_gateway = any(peer not in group.down for group in self.redundancy_groups_of(peer, "gateway"))
        functions = self._functions_with_dependents(failure) if peer_is_gateway else self.functions_broken_by(failure)
        return list(self._losses_of_local_vms(host, functions))

    def _functions_with_dependents(self, failure: Finding) -> list[Function]:
        """Return the cloud functions that a failure breaks, directly or indirectly.

        External connectivity ("outside") needs the tunnels to the gateways, so it is added if a broken tunnel may lead to one.
        """
        functions = self.functions_broken_by(failure)
        subject = failure.subject
        may_lead_to_gateway = not _is_pair(subject) or any(
            self.redundancy_groups_of(end, "gateway") for end in (subject.host, subject.peer)
        )
        return [*functions, "outside"] if "tunnels" in functions and may_lead_to_gateway else functions

    def _breaks_anything(self, finding: Finding) -> bool:
        """Return whether a finding breaks a cloud function once redundancy is taken into account.

        The subjects of a `redundant` check back each other up. While another subject may work, the failure counts only if its host's whole
        redundancy group is down. So it never does if the run has left out members of that group.
        """
        if not self.functions_broken_by(finding):
            return False
        status_counts = self.counts.get(finding.check, {})
        groups = self.service_groups(finding)
        lacks_members = any(group.kind in self.groups_left_out for group in groups)
        others_may_work = lacks_members or any(map(status_counts.get, ("pass", "warn", "unknown")))
        if not (self.details[finding.check].redundant and others_may_work):
            return True
        return not lacks_members and any(group.is_down for group in groups)

    def _losses_of_named_vms(self, failure: Finding, vms: Sequence[Vm]) -> list[FunctionLoss]:
        """Return the losses from a failure that points to particular VMs, or to all running VMs.

        If `vms` is empty, the functions still count as broken for unknown VMs, unless the failure is about a port that is known to belong
        to no VM.
        """
        is_cloud_wide = vms is self.running_vms  # vms_named_by() returns this very list for a failure of the whole cloud
        host = "" if is_cloud_wide else failure.subject.host
        functions = self.functions_broken_by(failure)
        if not vms:
            is_port_without_vm = failure.subject.kind == "port" and host and self._knows_vms_of(host)
            return [] if is_port_without_vm else [FunctionLoss(function, host) for function in functions]
        if len(functions) > 1:  # the VMs are cut off, but each loses only the functions that it had
            return [FunctionLoss(function, host, users) for function in functions if (users := self.vms_using(function, vms))]
        return [FunctionLoss(functions[0], host, self.vms_using(functions[0], vms) if is_cloud_wide else vms)]

    def _losses_on_host(self, host: str, functions: set[Function]) -> Iterator[FunctionLoss]:
        """Yield the losses when these cloud functions fail on a whole host: for its own VMs and, on a gateway, for all VMs behind it."""
        if self.redundancy_groups_of(host, "gateway") and functions & FORWARDING_FUNCTIONS:
            yield from self._losses_through_gateway(host, functions)
            if functions == {"outside"}:  # the gateway's own VMs use the uplinks like all other VMs
                return
        yield from self._losses_of_local_vms(host, functions)

    def _losses_of_local_vms(self, host: str, functions: Iterable[Function]) -> Iterator[FunctionLoss]:
        """Yield a loss for each of these failing cloud functions that a VM on the host uses.

        Without such a VM, a function that the host provides still counts as lost if the host may run unknown VMs, or if the function fails
        on every host.
        """
        for function in functions:
            users = self.vms_using(function, self.vms_on_host(host))
            providers = self.providers.get(function) or ()
            may_have_users = function in self._lost_everywhere or not self._knows_vms_of(host)
            if users or (may_have_users and host in providers):
                yield FunctionLoss(function, host, users)

    def _losses_through_gateway(self, host: str, functions: set[Function]) -> list[FunctionLoss]:
        """Return the losses of VMs across the cloud when these functions fail on a gateway.

        A gateway that may still attract traffic affects every VM with external connectivity ("outside"). A gateway that is down has
        withdrawn its routes, and affects no VM as long as another gateway serves.
        """
        groups = self.redundancy_groups_of(host, "gateway")
        users = self.vms_using("outside", self.running_vms)
        if any(host not in group.down for group in groups):
            return [FunctionLoss(function, host, users) for function in FORWARDING_FUNCTIONS if function in {"outside", *functions}]
        return [] if all(group.serving for group in groups) else [FunctionLoss("outside", host, users)]

    def vms_using(self, function: Function, vms: Sequence[Vm]) -> Sequence[Vm]:
        """Select the VMs that have this function when the cloud is healthy; "outside" is external connectivity."""
        if function == "outside":
            return [vm for vm in vms if vm.has_external_connectivity or vm.floating_ips]
        if function in FEATURES:
            return [vm for vm in vms if function in vm.features]
        return vms if self.is_offered(function) else []

    def users_of(self, feature: Function) -> Sequence[Vm]:
        """Return the running VMs that use a feature, such as "peering"."""
        return self.vms_using(feature, self.running_vms)

    def is_offered(self, function: Function) -> bool:
        """Return whether the cloud offers a function such as metadata, which is assumed unless `providers` has None for it."""
        return self.providers.get(function, ()) is not None

    # Causes

    def losses_of(self, cause: Cause) -> list[FunctionLoss]:
        """Return the cloud functions that a cause and its symptoms break, with the affected hosts and VMs."""
        symptoms = [symptom.finding for symptom in cause.symptoms]
        only_paths_to_gateways_fail = all(
            _is_pair(root.subject) and "outside" in self._functions_with_dependents(root) for root in cause.findings
        )
        if only_paths_to_gateways_fail:
            # The broken tunnels show which VMs lose external connectivity. A failed end-to-end test would count all VMs.
            symptoms = [symptom for symptom in symptoms if "outside" not in self.details[symptom.check].shows]
        subjects = [root.subject for root in cause.findings]
        both_sides = {end for subject in subjects for end in (subject.host, subject.peer)} if cause.grouped_by == "route" else ()
        return self.losses([*cause.findings, *symptoms], at_fault=blamed_hosts(subjects, both_sides))

    def entry(self, cause: Cause) -> ImpactEntry:
        """Summarise a cause's impact for diagnosis.json: the broken cloud functions, the affected VMs and the remaining redundancy."""
        losses = self.losses_of(cause)
        entry = self.summarise(losses, blamed_hosts(root.subject for root in cause.findings))
        return {**entry, "only_capacity": not losses and self._only_costs_capacity(cause)}

    def summarise(self, losses: Sequence[FunctionLoss], failed_hosts: Collection[str]) -> ImpactEntry:
        """Count the VMs and projects behind these losses, and the redundancy that is left without these hosts."""
        lost_by_port: dict[str, set[Function]] = defaultdict(set)
        for loss in losses:
            for vm in loss.vms:
                lost_by_port[vm.port].add(loss.function)
        vms = sorted(map(self.by_port.__getitem__, lost_by_port), key=lambda vm: (natural(vm.host), natural(vm.name), vm.port))
        by_functions = group_by((vm.port for vm in vms), lambda port: frozenset(lost_by_port[port]))
        return {
            "functions": _failing_hosts_by_function(losses),
            "losses": [{"functions": sorted(functions, key=FUNCTIONS.index), "ports": ports} for functions, ports in by_functions.items()],
            "vm_count": count_vms(vms),
            "network_count": len({vm.network_id for vm in vms}),
            "floating_ip_count": sum(len(vm.floating_ips) for vm in vms),
            "hosts": sorted({vm.host for vm in vms} - {""}, key=natural),
            "projects": _affected_projects(vms),
            "vms": list(map(vm_entry, vms[:_MAX_LISTED_VMS])),
            "more_ports": [vm.port for vm in vms[_MAX_LISTED_VMS:]],
            "only_capacity": False,
            "remaining_redundancy": self.describe_redundancy(failed_hosts),
        }

    def _only_costs_capacity(self, cause: Cause) -> bool:
        """Return whether the cloud can do without every host or service that the cause blames.

        The result is False if the blamed servers all keep serving, because a faulty server may harm its clients in ways that no check
        detects.
        """
        hosts = blamed_hosts(root.subject for root in cause.findings)
        is_still_serving = any(host in group.serving for host in hosts for group in self.redundancy_groups_of(host))
        has_lost_member = bool(self.describe_redundancy(hosts))
        if not hosts or (is_still_serving and not has_lost_member):
            return False
        return all(self.can_do_without(root) for root in cause.findings if root.subject.host in hosts)

    def can_do_without(self, finding: Finding) -> bool:
        """Return whether the cloud works without the subject of a finding.

        For a redundant service, the other members must cover for it. For any other finding, nothing may depend on the whole host.
        """
        host = finding.subject.host
        groups = self.service_groups(finding)
        return all(group.can_spare(host) for group in groups) if groups else self.is_spare(host)


def _failing_hosts_by_function(losses: Iterable[FunctionLoss]) -> dict[str, list[str]]:
    """Return the sorted hosts on which each lost cloud function fails. A cloud-wide loss has the host "", which is left out."""
    by_function = group_by(losses, lambda loss: loss.function)
    return {function: sorted({loss.host for loss in by_function[function]} - {""}) for function in FUNCTIONS if function in by_function}


def _without_stopped(vms: Iterable[Vm], own_port: str) -> list[Vm]:
    """Leave out the stopped VMs, which lose nothing, except the one on a finding's own port, which may have crashed."""
    return [vm for vm in vms if vm.attachment != "stopped" or vm.port == own_port]


def _is_pair(subject: Subject) -> bool:
    """Return whether the subject is a path between two inventory hosts."""
    return subject.kind in _PAIR_KINDS and bool(subject.peer)


def _has_values(finding: Finding, allowed: Mapping[str, Sequence[Any]]) -> bool:
    """Return whether the finding has one of the allowed values for every name in `allowed`.

    If the finding's value is a list, one allowed element is enough.
    """
    for name, options in allowed.items():
        value = finding.values.get(name)
        elements = value if isinstance(value, list) else [value]
        if not any(element in options for element in elements):
            return False
    return True


def hosts_at_fault(cause: CauseEntry) -> set[str]:
    """Return the hosts that a cause blames, or an empty set if the fault is in the network between them or in the virtual topology."""
    is_in_topology = all(finding["check"].startswith("topology.") for finding in cause["findings"])
    if is_in_topology or cause["grouped_by"] == "rack" or is_on_shared_path(cause):
        return set()
    is_unreachable_server = cause["grouped_by"] == "server"
    return {cause["group"]} if is_unreachable_server else failing_hosts(cause)


def is_on_shared_path(cause: CauseEntry) -> bool:
    """Return whether a cause is one bad path of several that belongs to no host, so that all its hosts are victims."""
    pairs = [{subject.host, subject.peer} for subject in map(subject_of, cause["findings"]) if subject.peer]
    return cause["grouped_by"] == "multipath" and bool(pairs) and not set.intersection(*pairs)


def failing_hosts(cause: CauseEntry) -> set[str]:
    """Return the hosts that a cause's findings count against, such as the clients of an unreachable server."""
    grouping_rule = cause["grouped_by"]
    return set() if grouping_rule in _FAULTS_BETWEEN_HOSTS else blamed_hosts(map(subject_of, cause["findings"]))


def blamed_hosts(subjects: Iterable[Subject], known: Collection[str] = ()) -> set[str]:
    """Return the hosts at fault for these failed subjects, plus the hosts already `known` to be at fault.

    When one host is cut off, every other host fails to reach it. A failed pair is therefore ignored if one end has a failure of its own.
    Otherwise the end that appears in more failed pairs is blamed, or both ends in a tie.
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
        max_count = max(counts[host] for host in pair)
        blamed.update(host for host in pair if counts[host] == max_count)
    return blamed - {""}


def affected_ports(cause: NumberedCause, function: Function | None = None) -> list[str]:
    """Return the UUIDs of the VM ports that a cause affects, optionally only those that lost one particular cloud function."""
    losses = (loss for loss in cause["impact"]["losses"] if function is None or function in loss["functions"])
    return [port for loss in losses for port in loss["ports"]]


def count_vms(vms: Iterable[Vm]) -> int:
    """Count the distinct VMs behind these ports, treating a port without a Nova UUID (`server`) as a VM of its own."""
    return len({vm.server or vm.port for vm in vms})


def _affected_projects(vms: Iterable[Vm]) -> list[AffectedProject]:
    """Count the VMs of each OpenStack project, listing the project with the most VMs first."""
    by_project = group_by((vm for vm in vms if vm.project), lambda vm: vm.project)
    projects = [
        AffectedProject(id=project, name=project_vms[0].project_name, vm_count=count_vms(project_vms))
        for project, project_vms in by_project.items()
    ]
    return sorted(projects, key=lambda project: (-project["vm_count"], project["name"] or project["id"]))


def vm_entry(vm: Vm) -> AffectedVm:
    """Select the fields of a VM that the diagnosis shows."""
    return AffectedVm(
        name=vm.name,
        port=vm.port,
        vm_id=vm.server,
        vm_name=vm.server_name,
        project=vm.project,
        host=vm.host,
        network=vm.network,
        floating_ips=list(vm.floating_ips),
    )
