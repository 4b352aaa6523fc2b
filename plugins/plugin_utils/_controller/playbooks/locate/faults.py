# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Select the root causes, warnings and unevaluated checks of a diagnosis that concern one VM port, and turn them into stages."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import cast

from ...diagnosis.check_descriptions import not_checked
from ...diagnosis.check_details import CheckDetails
from ...diagnosis.entries import symptoms_of
from ...diagnosis.impact import affected_ports
from ...model import AFFECTED_PORTS, TRANSITIONAL_STATE, Function
from ...record.diagnosis import Diagnosis, FindingEntry, NumberedCause, WarningGroup
from ...topology.endpoints.resolve import ResolvedEndpoint
from ...topology.model import Topology
from ...topology.vm_state import ActionOwner
from ..trace.conclude.causes import NEUTRON_SYNC_CHECK
from .drop_owners import is_extra_route, object_owner
from .vm_stage import Stage, Status

# Findings of these checks are left out: the "server", "guest" and "binding" stages report the same, and also who has to act.
_CHECKS_COVERED_BY_STAGES = ("vm.guest.state", "vm.port.leftover", "topology.port.vm_admin")


class Faults:
    """The parts of the fleet's diagnosis that concern one VM port, as stages.

    A `function` in these methods is a service that the cloud provides to VMs, such as "dhcp" or "outside" (external connectivity).

    Args:
        host: The inventory name of the port's host, if known.
        gateways: The inventory names of the hosts whose uplinks the port uses.
    """

    def __init__(self, topology: Topology, diagnosis: Diagnosis, vm: ResolvedEndpoint, host: str | None, gateways: Collection[str]) -> None:
        self._topology = topology
        self._diagnosis = diagnosis
        self._check_details = CheckDetails.of(diagnosis)
        self._functions = {function["name"]: function for function in diagnosis["functions"]}
        self._vm = vm
        self._host = host
        self._gateways = gateways

    @property
    def has_remote_gateway(self) -> bool:
        """Whether the port uses a gateway other than its own host, and so needs a tunnel to reach it."""
        return any(gateway != self._host for gateway in self._gateways)

    def is_offered(self, function: Function) -> bool:
        """Return whether the cloud offers a function such as "metadata". It is assumed to unless the diagnosis says otherwise."""
        return function not in self._functions or self._functions[function]["state"] != "not_offered"

    def broken_stages(self, stage_name: str, function: Function) -> list[Stage]:
        """Return a broken stage for each root cause on the providing hosts that breaks a function, such as "dhcp", for this port."""
        causes = [cause for cause in self._causes_on_providers(function) if self._is_broken_for_port(function, cause)]
        return [Stage(stage_name, Status.BROKEN, cause["description"], owner="operator", fix=cause["remedy"]) for cause in causes]

    def _is_broken_for_port(self, function: Function, cause: NumberedCause) -> bool:
        """Return whether a root cause breaks a cloud function, such as "dhcp", for this port.

        If the cause's affected VMs are not known, it is assumed to affect every port.
        """
        if not cause["impact"]["vm_count"]:
            return function in cause["impact"]["functions"]
        return self._vm["port"] in affected_ports(cause, function)

    def doubts_or_working(self, working: Stage, function: Function) -> list[Stage]:
        """Return stages for the unevaluated checks and the warnings that concern a cloud function, or `[working]` if there are none."""
        doubts = [*self._unchecked_stages(working.name, function), *self._warning_stages(working.name, function)]
        return doubts or [working]

    def _unchecked_stages(self, stage_name: str, function: Function) -> list[Stage]:
        """Return one UNKNOWN stage if a check that confirms a cloud function, such as "dhcp", could not run, or if it is unknown.

        Only the hosts that provide the function to this port count. The list is empty if all such checks ran there.
        """
        for gap in self._diagnosis["unknown"]:
            hosts = sorted(self._hosts_providing(function).intersection(gap["hosts"]))
            needed_checks = [check for check in gap["checks"] if function in self._check_details[check].needed_for]
            if hosts and needed_checks:
                text = not_checked(needed_checks[:1], ", ".join(hosts), gap["reason"])
                return [Stage(stage_name, Status.UNKNOWN, text, fix="Run troubleshoot, which queries all hosts.")]
        for status in self._diagnosis["functions"]:
            is_unknown = status["name"] == function and status["state"] == "unknown"
            if is_unknown and self._hosts_providing(function).intersection(status["hosts"]):
                return [Stage(stage_name, Status.UNKNOWN, status["detail"], fix=status["fix"])]
        return []

    def _warning_stages(self, stage_name: str, function: Function) -> list[Stage]:
        """Return a stage for each group of warnings on the hosts that provide a cloud function.

        A warning only counts if its check is needed to confirm the function, or detects faults that can break it.
        """
        hosts = self._hosts_providing(function)
        stages = []
        for group in self._diagnosis["warnings"]:
            functions = {*self._check_details[group["check"]].broken_functions, *self._check_details[group["check"]].needed_for}
            finding = next((finding for finding in group["findings"] if self._concerns_hosts(hosts, function, finding)), None)
            if finding and function in functions:
                stages.append(Stage(stage_name, Status.WARNING, finding["message"], owner="operator", fix=finding["remedy"]))
        return stages

    def transitional_stage(self) -> Stage | None:
        """Return a "server" stage if the port is in a transitional state or changed during the run, or None if it is stable.

        The usual stages cannot be checked for such a port, so this one replaces them. Its status follows the finding: BROKEN for "fail",
        PROVISIONAL for "info", and otherwise UNKNOWN. Differences between Neutron and MidoNet are ignored here.
        """
        return self._provisional_stage("server", self._vm["port"])

    def after_confirmation(self, stage: Stage) -> Stage:
        """Return a stage that was simulated on the first snapshot, or a provisional one if later snapshots did not confirm its fault."""
        blames_object = stage.status is Status.BROKEN and bool(stage.subject)
        provisional = self._provisional_stage(stage.name, stage.subject) if blames_object else None
        return provisional or stage

    def _provisional_stage(self, stage_name: str, uuid: str) -> Stage | None:
        for finding in self._diagnosis["provisional"]:
            if finding["subject"]["key"] != uuid or finding["check"] == NEUTRON_SYNC_CHECK:
                continue
            if finding["status"] == "fail":
                return Stage(stage_name, Status.BROKEN, finding["message"], owner="operator", fix=finding["remedy"])
            is_waiting = finding["values"].get(TRANSITIONAL_STATE) == "waiting to migrate"  # that explains no fault
            if is_waiting and any(uuid in affected_ports(cause) for cause in self._diagnosis["causes"]):
                continue
            status = Status.PROVISIONAL if finding["status"] == "info" else Status.UNKNOWN
            return Stage(stage_name, status, finding["message"], fix=finding["remedy"])
        return None

    def host_problem_stages(self) -> list[Stage]:
        """Return a broken "host" stage for each host-level cause that affects the port, and a warning for other causes on its host."""
        causes_on_host = self._causes_on_providers(function="connections")  # provided by the port's own host alone
        stages = []
        for cause in self._diagnosis["causes"]:
            # A cause with a finding about the port itself is not host-level: port_problem_stages() reports it.
            is_affected = self._vm["port"] in affected_ports(cause) and not self._finding_concerning_port(cause)
            if is_affected or cause in causes_on_host:
                status = Status.BROKEN if is_affected else Status.WARNING
                stages.append(Stage("host", status, cause["description"], owner="operator", fix=cause["remedy"]))
        return stages

    def port_problem_stages(self, stage_name: str) -> list[Stage]:
        """Return stages for the root causes and warnings about the port itself or the virtual objects that it uses.

        Args:
            stage_name: "tap", "tunnels", "binding" or "topology". Only findings that belong to this stage are included.
        """
        stages = []
        for status, groups in ((Status.BROKEN, self._diagnosis["causes"]), (Status.WARNING, self._diagnosis["warnings"])):
            for group in groups:
                finding = self._finding_concerning_port(group)
                if finding and finding["check"] not in _CHECKS_COVERED_BY_STAGES and _stage_name_for(finding) == stage_name:
                    stages.append(self._as_stage(stage_name, status, finding))
        return stages

    def _as_stage(self, stage_name: str, status: Status, finding: FindingEntry) -> Stage:
        """Convert a finding to a stage.

        A warning about a tenant's setting or a bandwidth limit becomes LIMITED: it is harmless to the fleet, but restricts this VM.
        """
        uuid = finding["subject"]["key"]
        owner = self._owner(finding["check"], uuid)
        is_setting = owner == "tenant" or bool(finding["values"].get("policy_id"))
        if is_setting and status is Status.WARNING:
            status = Status.LIMITED
        return Stage(stage_name, status, finding["message"].replace(f"the VM of port {uuid}", "the VM"), owner, finding["remedy"], uuid)

    def _owner(self, check: str, uuid: str) -> ActionOwner | None:
        """Return who has to fix a check's finding about the virtual object with this UUID.

        The result is None if that is not known. For example, either the tenant or the operator may have caused a dead end, such as a pool
        member that leads nowhere.
        """
        if is_extra_route(self._topology, self._vm, uuid):
            return "tenant"
        if check == "topology.disabled":
            return object_owner(self._topology, self._vm, uuid)
        return None if check == "topology.dead_ends" else "operator"

    def _finding_concerning_port(self, group: NumberedCause | WarningGroup) -> FindingEntry | None:
        """Return the finding through which a root cause or a group of warnings concerns this port, or None if it does not.

        A finding about the port itself is preferred. If the port only appears among a cause's symptoms, the cause's first finding is used.
        """
        port_finding = next(filter(self._is_about_port, group["findings"]), None)
        is_warning_group = "symptoms" not in group
        if port_finding or is_warning_group:
            return port_finding
        port_symptoms = (symptom for symptom in symptoms_of(cast("NumberedCause", group)) if symptom["subject"]["kind"] == "port")
        return group["findings"][0] if any(map(self._is_about_port, port_symptoms)) else None

    def _causes_on_providers(self, function: Function) -> list[NumberedCause]:
        """Return the root causes that have a failure on a host that provides this cloud function to the port."""
        hosts = self._hosts_providing(function)

        def fails_on_provider(cause: NumberedCause) -> bool:
            return any(self._concerns_hosts(hosts, function, finding) for finding in _failures(cause))

        return [cause for cause in self._diagnosis["causes"] if fails_on_provider(cause)]

    def _hosts_providing(self, function: Function) -> set[str]:
        """Return the hosts that provide a cloud function to this port: its own host, plus its gateways for "outside" and "tunnels"."""
        port_host = {self._host} if self._host else set()
        return port_host.union(self._gateways) if function in ("outside", "tunnels") else port_host

    def _concerns_hosts(self, hosts: set[str], function: Function, finding: FindingEntry) -> bool:
        """Return whether a finding is about one of these hosts or the whole fleet, rather than about a single port or virtual object.

        Findings about gateways or external connectivity count on any host, but only for the function "outside". A finding about a pair of
        hosts counts if the port's host is one of the two.
        """
        subject = finding["subject"]
        if self._check_details[finding["check"]].impact in ("gateway", "outside"):
            return function == "outside"
        if subject["kind"] == "object" or (subject["kind"] == "port" and subject["key"]):
            return False
        if subject["kind"] == "pair":
            return self._host in (subject["host"], subject["peer"])
        return subject["kind"] == "fleet" or subject["host"] in hosts

    def _is_about_port(self, finding: FindingEntry) -> bool:
        """Return whether a finding is about this port or its tap, or reports its floating IP or security group as out of sync."""
        vm = self._vm
        subject = finding["subject"]
        is_about_tap = (subject["host"], subject["name"]) == (self._host, vm["interface"])
        if is_about_tap or vm["port"] in (subject["key"], subject["name"], *(finding["values"].get(AFFECTED_PORTS) or ())):
            return True
        neutron_objects = {*vm["floating"], *(vm["security_groups"] or ()), *vm["security_group_names"]}
        # The last word of a sync finding's subject is the object's address, name or UUID.
        return finding["check"] == NEUTRON_SYNC_CHECK and subject["name"].split()[-1] in neutron_objects


def _failures(cause: NumberedCause) -> Iterable[FindingEntry]:
    """Return a root cause's own findings and its failed symptoms.

    Symptoms about pairs of hosts are left out, because every healthy host fails to reach a host that is cut off.
    """
    symptoms = (symptom for symptom in symptoms_of(cause) if symptom["status"] == "fail" and symptom["subject"]["kind"] != "pair")
    return (*cause["findings"], *symptoms)


def _stage_name_for(finding: FindingEntry) -> str:
    """Return the stage that a finding about a port is shown under: "tap", "tunnels", "topology" or "binding"."""
    is_about_fabric = finding["check"].startswith("underlay.") and not finding["subject"]["host"]
    if is_about_fabric:
        return "tunnels"
    if finding["check"].startswith(("vm.", "underlay.", "overlay.")):
        return "tap"
    is_about_object = finding["subject"]["kind"] == "object" or finding["check"] == NEUTRON_SYNC_CHECK
    return "topology" if is_about_object else "binding"
