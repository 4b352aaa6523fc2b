# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The one account of the VMs: whom a failure hurts, which hosts can be spared, and what has become of each running VM.

PRIVATE to the collection: may change without notice.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, cast

from ..model import AFFECTED_PORTS, Cause, Finding, Function, RedundancyGroup, Subject, Vm
from ..texts import t
from ..texts.plain import natural
from ..topology.model import group_by
from .check_details import CheckDetails
from .entries import subject_of
from .types import AffectedProject, AffectedVm, Impact, VmState

_MOST_LISTED = 1000
_BETWEEN_HOSTS = ("pair", "neighbour")  # kinds of subject
# Causes that are grouped by these rules lie in a switch or router.
_FAULTS_BETWEEN_HOSTS = ("partition", "path")


@dataclass(frozen=True)
class Account:
    """The cloud's VMs and redundant hosts. unknown_hosts: those that may have VMs that `vms` lacks; None if any host may."""

    vms: Sequence[Vm] = ()
    groups: Sequence[RedundancyGroup] = ()
    unknown_hosts: Collection[str] | None = None
    details: CheckDetails = field(default_factory=CheckDetails)

    @cached_property
    def _running(self) -> list[Vm]:
        return [vm for vm in self.vms if vm.attachment != "stopped" and (vm.interface or vm.host)]

    @cached_property
    def _by_host(self) -> dict[str, list[Vm]]:
        return group_by((vm for vm in self._running if vm.host), lambda vm: vm.host)

    @cached_property
    def by_port(self) -> dict[str, Vm]:
        return {vm.port: vm for vm in self.vms}

    @cached_property
    def _by_tap(self) -> dict[tuple[str, str], Vm]:
        return {(vm.host, vm.interface): vm for vm in self.vms if vm.host and vm.interface}

    @cached_property
    def _with_way_out(self) -> list[Vm]:
        return [vm for vm in self._running if vm.has_way_out]

    # Hosts

    def on_host(self, host: str) -> list[Vm]:
        """The VMs that run there, or should."""
        return self._by_host.get(host, [])

    def has_handed_over(self, host: str) -> bool:
        """Whether the cloud can do without the host as a server and as a gateway. It may still run VMs."""
        return self._is_dispensable(host) and not self._is_gateway_in_use(host)

    def is_spare(self, host: str) -> bool:
        """Whether it is certain that nothing depends on the host."""
        return self.has_handed_over(host) and self._knows_vms_of(host) and not self.on_host(host)

    def provides(self, host: str, function: Function) -> bool:
        """Whether a VM may get this function from the host's agent."""
        if self.on_host(host) or not self._knows_vms_of(host):
            return True
        if function == "outside":
            return self._holds_way_out(host)
        return function in ("tunnels", "connections") and self._is_gateway_in_use(host)

    def members_short_of(self, hosts: Collection[str]) -> set[str]:
        """The members of the groups in which too few would serve without these hosts."""
        return {member for group in self.groups if not _does_without(group, *hosts) for member in group.members}

    def what_is_left(self, hosts: Collection[str]) -> list[str]:
        """Such as "1 of 2 gateways is left", for each kind of server that one of these hosts has ceased to be."""
        phrases: dict[str, str] = {}
        for group in self.groups:
            if set(group.members).difference(group.serving).intersection(hosts):
                members = t(f"members.{group.kind}", n=len(group.members))
                phrases[group.kind] = t("members.left" if group.serving[1:] else "members.one_left", n=len(group.serving), members=members)
        return list(phrases.values())

    def _knows_vms_of(self, host: str) -> bool:
        return self.unknown_hosts is not None and host not in self.unknown_hosts

    def _is_dispensable(self, host: str) -> bool:
        return all(_does_without(group, host) for group in self.groups if host in group.members)

    def _gateway_groups(self, host: str) -> list[RedundancyGroup]:
        return [group for group in self.groups if group.kind == "gateway" and host in group.members]

    def _is_gateway_in_use(self, host: str) -> bool:
        return any(host not in group.down for group in self._gateway_groups(host))

    def _holds_way_out(self, host: str) -> bool:
        """Whether outside traffic depends on the host: it is a gateway that is not down, or no gateway of its group is serving."""
        return self._is_gateway_in_use(host) or not all(group.serving for group in self._gateway_groups(host))

    # Failures

    def behind(self, failures: Collection[Finding]) -> list[Vm]:
        """The VMs that these failures hurt."""
        hurt: list[Vm] = []
        of_hosts = []
        gateways = set()
        # A fault of a server hurts only through the agents that it makes fail, even on a host that has VMs too.
        for failure in (failure for failure in failures if self._scope(failure) != "server"):
            if self._scope(failure) == "gateway":
                gateways.add(failure.subject.host)
            elif self._scope(failure) == "outside":
                hurt += self._with_way_out
            elif (named := self._named_by(failure)) is not None:
                hurt += named
            else:
                of_hosts.append(failure.subject)
        for host in blamed_hosts(of_hosts):
            hurt += self.on_host(host)
            gateways.add(host)
        if "" in gateways or any(map(self._holds_way_out, gateways)):  # "" is a failure of the gateways as a whole
            hurt += self._with_way_out
        return list({vm.port: vm for vm in hurt}.values())

    def only_cost_capacity(self, failures: Collection[Finding]) -> bool:
        """Whether it is certain that these failures hurt no VM, and that the cloud can do without their hosts."""
        if not all(failure.subject.host for failure in failures) or self.behind(failures):
            return False
        of_hosts = []
        for failure in failures:
            group = self._service_group(failure)
            if group is None:
                of_hosts.append(failure.subject)
            elif not _does_without(group, failure.subject.host):
                return False
        return all(self._knows_vms_of(host) and self.has_handed_over(host) for host in blamed_hosts(of_hosts))

    def _service_group(self, finding: Finding) -> RedundancyGroup | None:
        """The group of the one server that the finding is about, if any. The other services of its host go on."""
        role, _dot, _name = finding.check.partition(".")
        return next((group for group in self.groups if group.kind == role and finding.subject.host in group.members), None)

    def _scope(self, finding: Finding) -> str:
        return self.details[finding.check].impact

    def _named_by(self, finding: Finding) -> list[Vm] | None:
        """The VMs that a finding names by port or tap; all running VMs for a fleet-wide one. None if it is about a whole host."""
        subject = finding.subject
        if subject.kind == "fleet":
            return self._running
        ports = finding.values.get(AFFECTED_PORTS) or [subject.key]
        if named := [self.by_port[port] for port in ports if port in self.by_port]:
            return named
        if vm := self._by_tap.get((subject.host, subject.name)):
            return [vm]
        is_other_port = subject.kind == "port" and subject.key
        return [] if is_other_port or not subject.host else None

    def impact(self, cause: Cause) -> Impact:
        """The VMs, networks and projects that a cause affects. Symptoms with a peer are ignored, because probes only sample the hosts."""
        symptoms = [symptom.finding for symptom in cause.symptoms]
        failures = [*cause.findings, *(finding for finding in symptoms if finding.status == "fail" and not finding.subject.peer)]
        vms = sorted(self.behind(failures), key=lambda vm: (natural(vm.host), natural(vm.name)))
        hosts = blamed_hosts(root.subject for root in cause.findings)
        # A server that goes on serving may do harm in ways that no check follows, and so may a port that is no VM's.
        is_contained = self.what_is_left(hosts) or all(self._is_about_agent(root) for root in cause.findings)
        return {
            "vm_count": count_servers(vms),
            "network_count": len({vm.network_id for vm in vms}),
            "floating_ip_count": sum(len(vm.floating_ips) for vm in vms),
            "hosts": sorted({vm.host for vm in vms} - {""}, key=natural),
            "projects": _projects(vms),
            "vms": list(map(_listed, vms[:_MOST_LISTED])),
            "more_ports": [vm.port for vm in vms[_MOST_LISTED:]],
            "only_capacity": bool(is_contained) and self.only_cost_capacity(failures),
            "left": self.what_is_left(hosts),
        }

    def _is_about_agent(self, finding: Finding) -> bool:
        is_server = any(finding.subject.host in group.serving for group in self.groups if group.kind != "gateway")
        return not is_server and finding.subject.kind != "port"

    # Each VM

    def states(self, hurt: Collection[str], waived: Collection[str], findings: Collection[Finding]) -> dict[str, list[Vm]]:
        """The VMs of the run by state. hurt, waived: ports. findings: all that did not pass."""
        unchecked = self._unchecked_ports(findings)
        in_flux = _keys_in_flux(findings)
        with_note_or_warning = {finding.subject.key for finding in findings if finding.status in ("info", "warn")}

        def state(vm: Vm) -> VmState:
            if vm.port in hurt:
                return "hurt"
            if vm.port in waived:
                return "waived"
            if vm.port in in_flux:
                return "on_its_way"
            if vm.attachment == "stopped" or (vm.attachment == "unproven" and vm.port in with_note_or_warning):
                return "not_running"
            return "fine" if vm.attachment == "plugged" and vm.port not in unchecked else "unknown"

        return group_by((vm for vm in self.vms if vm.attachment != "left_out" or vm.port in hurt), state)

    def _unchecked_ports(self, findings: Iterable[Finding]) -> set[str]:
        undecided = [finding for finding in findings if finding.status == "unknown" and self._is_needed(finding)]
        return {vm.port for vm in self.behind(undecided)}

    def _is_needed(self, undecided: Finding) -> bool:
        return undecided.is_unsettled or "connections" in self.details[undecided.check].needed_for


def _keys_in_flux(findings: Iterable[Finding]) -> set[str]:
    return {finding.subject.key for finding in findings if finding.status == "info" and finding.is_in_flux}


def _does_without(group: RedundancyGroup, *hosts: str) -> bool:
    return len(set(group.serving).difference(hosts)) >= group.needed


def hosts_at_fault(cause: Mapping[str, Any]) -> set[str]:
    """The hosts that a cause of the diagnosis blames."""
    return set() if cause["folded"] in _FAULTS_BETWEEN_HOSTS else blamed_hosts(map(subject_of, cause["findings"]))


def blamed_hosts(subjects: Iterable[Subject]) -> set[str]:
    """The hosts at fault for these failed subjects.

    Every host fails towards one that is cut off. So a pair is ignored if one end has a failure of its own.
    Otherwise the end in more failed pairs is blamed, or both in a tie.
    """
    pairs = set()
    blamed = set()
    for subject in subjects:
        if subject.kind in _BETWEEN_HOSTS and subject.peer:
            pairs.add(frozenset((subject.host, subject.peer)))
        else:
            blamed.add(subject.host)
    unexplained = [pair for pair in pairs if blamed.isdisjoint(pair)]
    counts = Counter(host for pair in unexplained for host in pair)
    for pair in unexplained:
        most = max(counts[host] for host in pair)
        blamed.update(host for host in pair if counts[host] == most)
    return blamed - {""}


def affected_ports(cause: Mapping[str, Any]) -> list[str]:
    """The UUIDs of all ports behind a cause of the diagnosis."""
    return [*(vm["port"] for vm in cause["impact"]["vms"]), *cause["impact"]["more_ports"]]


def count_servers(vms: Iterable[Vm]) -> int:
    return len({vm.server or vm.port for vm in vms})


def _projects(vms: Iterable[Vm]) -> list[AffectedProject]:
    by_project = group_by((vm for vm in vms if vm.project), lambda vm: vm.project)
    projects = [AffectedProject(id=project, name=own[0].project_name, vm_count=count_servers(own)) for project, own in by_project.items()]
    return sorted(projects, key=lambda project: (-project["vm_count"], project["name"] or project["id"]))


def _listed(vm: Vm) -> AffectedVm:
    """The fields of a VM that the diagnosis shows."""
    shown = {name: getattr(vm, name) for name in AffectedVm.__annotations__}
    return cast("AffectedVm", {**shown, "floating_ips": list(vm.floating_ips)})
