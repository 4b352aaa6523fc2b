# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The causes, warnings and gaps of a diagnosis, as far as they concern one port."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import cast

from ...diagnosis.check_details import CheckDetails
from ...diagnosis.entries import symptoms_of
from ...diagnosis.impact import affected_ports
from ...diagnosis.types import Diagnosis, FindingEntry, NumberedCause, WarningGroup
from ...model import AFFECTED_PORTS, Function
from ...texts import t
from ...topology.model import Topology
from ...topology.vm_state import ActionOwner
from ..endpoints.resolve import ResolvedEndpoint
from .owners import is_extra_route, object_owner
from .stage import Stage, Status

NEUTRON_SYNC_CHECK = "topology.sync"
# The stages "guest" and "binding" say the same as these checks, and also whose matter it is.
_TOLD_BY_STAGES = ("vm.guest.state", "topology.port.vm_admin")


class Faults:
    """Sorts a diagnosis into stages. host, gateways: inventory names of the port's host, and of those with its uplinks."""

    def __init__(self, topology: Topology, diagnosis: Diagnosis, vm: ResolvedEndpoint, host: str | None, gateways: Collection[str]) -> None:
        self._topology = topology
        self._diagnosis = diagnosis
        self._details = CheckDetails.of(diagnosis)
        self._functions = {function["name"]: function for function in diagnosis["functions"]}
        self._vm = vm
        self._host = host
        self._gateways = gateways

    @property
    def has_remote_gateway(self) -> bool:
        return any(gateway != self._host for gateway in self._gateways)

    def is_offered(self, function: Function) -> bool:
        return function not in self._functions or self._functions[function]["state"] != "not_offered"

    def breaking(self, name: str, function: Function) -> list[Stage]:
        """Return a broken stage `name` for each cause on the port's hosts that has cost it `function`, such as "dhcp"."""
        causes = [cause for cause in self._causes_on_providers(function) if self._has_lost(function, cause)]
        return [Stage(name, Status.BROKEN, cause["description"], "operator", cause["remedy"]) for cause in causes]

    def _has_lost(self, function: Function, cause: NumberedCause) -> bool:
        """Tell whether the port has lost a function to a cause. One whose VMs are not known may have broken it for any."""
        if not cause["impact"]["vm_count"]:
            return function in cause["impact"]["functions"]
        return self._vm["port"] in affected_ports(cause, function)

    def unless_doubted(self, working: Stage, function: Function) -> list[Stage]:
        """The stages for the function's missed checks and warnings; if there are none, just `working`."""
        return [*self._unchecked(working.name, function), *self._warnings(working.name, function)] or [working]

    def _unchecked(self, name: str, function: Function) -> list[Stage]:
        """An unknown stage for the first check that the function needs, and that could not run on the hosts that provide it; else empty."""
        for gap in self._diagnosis["unknown"]:
            hosts = sorted(self._providers(function).intersection(gap["hosts"]))
            needed = [check for check in gap["checks"] if function in self._details[check].needed_for]
            if hosts and needed:
                text = t("stage_text.unchecked", check=needed[0], hosts=", ".join(hosts), reason=gap["reason"])
                return [Stage(name, Status.UNKNOWN, text, fix=t("stage_fix.troubleshoot"))]
        return []

    def _warnings(self, name: str, function: Function) -> list[Stage]:
        """A stage for each warning on the function's hosts, from checks that it needs or that can break it."""
        hosts = self._providers(function)
        stages = []
        for group in self._diagnosis["warnings"]:
            functions = {*self._details[group["check"]].broken_functions, *self._details[group["check"]].needed_for}
            finding = next((finding for finding in group["findings"] if self._is_on(hosts, function, finding)), None)
            if finding and function in functions:
                stages.append(Stage(name, Status.WARNING, finding["message"], "operator", finding["remedy"]))
        return stages

    def provisional(self) -> Stage | None:
        """The stage "server" if the port is in transition or changed during the run, so that its own stages cannot be checked."""
        for finding in self._diagnosis["in_flux"]:
            if finding["subject"]["key"] != self._vm["port"] or finding["check"] == NEUTRON_SYNC_CHECK:
                continue
            if finding["status"] == "fail":
                return Stage("server", Status.BROKEN, finding["message"], "operator", finding["remedy"])
            status = Status.PROVISIONAL if finding["status"] == "info" else Status.UNKNOWN
            return Stage("server", status, finding["message"], fix=finding["remedy"])
        return None

    def of_host(self) -> list[Stage]:
        """Return a stage for each cause on hosts that affects the port, and a warning for each other cause on its own host."""
        on_own_host = self._causes_on_providers("connections")
        stages = []
        for cause in self._diagnosis["causes"]:
            is_affected = self._vm["port"] in affected_ports(cause) and not self._root_for_port(cause)
            if is_affected or cause in on_own_host:
                stages.append(
                    Stage("host", Status.BROKEN if is_affected else Status.WARNING, cause["description"], "operator", cause["remedy"])
                )
        return stages

    def of_port(self, name: str) -> list[Stage]:
        """The causes and warnings about the port and its objects that belong to the stage "tap", "binding" or "topology"."""
        stages = []
        for status, groups in ((Status.BROKEN, self._diagnosis["causes"]), (Status.WARNING, self._diagnosis["warnings"])):
            for group in groups:
                finding = self._root_for_port(group)
                if finding and finding["check"] not in _TOLD_BY_STAGES and _stage_of(finding) == name:
                    stages.append(self._as_stage(name, status, finding))
        return stages

    def _as_stage(self, name: str, status: Status, finding: FindingEntry) -> Stage:
        """The stage for a finding. A warning about a tenant's setting becomes LIMITED: harmless to the fleet, it restricts this server."""
        uuid = finding["subject"]["key"]
        owner = self._owner(finding["check"], uuid)
        if owner == "tenant" and status is Status.WARNING:
            status = Status.LIMITED
        return Stage(name, status, finding["message"].replace(f"the VM of port {uuid}", "the VM"), owner, finding["remedy"], uuid)

    def _owner(self, check: str, uuid: str) -> ActionOwner | None:
        """Who must fix a finding about an object. None for a dead end, such as a pool member, that either side may have caused."""
        if is_extra_route(self._topology, self._vm, uuid):
            return "tenant"
        if check == "topology.disabled":
            return object_owner(self._topology, self._vm, uuid)
        return None if check == "topology.dead_ends" else "operator"

    def _root_for_port(self, group: NumberedCause | WarningGroup) -> FindingEntry | None:
        """The group's finding about this port, or the one that explains a symptom of this port."""
        own = next(filter(self._is_about_port, group["findings"]), None)
        if own or "symptoms" not in group:
            return own
        of_ports = (symptom for symptom in symptoms_of(cast("NumberedCause", group)) if symptom["subject"]["kind"] == "port")
        return group["findings"][0] if any(map(self._is_about_port, of_ports)) else None

    def _causes_on_providers(self, function: Function) -> list[NumberedCause]:
        hosts = self._providers(function)
        return [cause for cause in self._diagnosis["causes"] if any(self._is_on(hosts, function, found) for found in _failures(cause))]

    def _providers(self, function: Function) -> set[str]:
        """The hosts that provide a function to this port: its own, plus the gateways for "outside" and "tunnels"."""
        own = {self._host} if self._host else set()
        return own.union(self._gateways) if function in ("outside", "tunnels") else own

    def _is_on(self, hosts: set[str], function: Function, finding: FindingEntry) -> bool:
        """Whether a finding is about one of these hosts as a whole, or about the fleet."""
        subject = finding["subject"]
        if self._details[finding["check"]].impact in ("gateway", "outside"):
            return function == "outside"
        if subject["kind"] == "object" or (subject["kind"] == "port" and subject["key"]):
            return False
        if subject["kind"] == "pair":
            return self._host in (subject["host"], subject["peer"])
        return subject["kind"] == "fleet" or subject["host"] in hosts

    def _is_about_port(self, finding: FindingEntry) -> bool:
        vm, subject = self._vm, finding["subject"]
        is_its_tap = (subject["host"], subject["name"]) == (self._host, vm["interface"])
        if is_its_tap or vm["port"] in (subject["key"], subject["name"], *(finding["values"].get(AFFECTED_PORTS) or ())):
            return True
        neutron_objects = {*vm["floating"], *(vm["security_groups"] or ()), *vm["security_group_names"]}
        return finding["check"] == NEUTRON_SYNC_CHECK and subject["name"].split()[-1] in neutron_objects


def _failures(cause: NumberedCause) -> Iterable[FindingEntry]:
    """A cause's findings and failed symptoms. Pairs are left out: every host fails towards one that is cut off."""
    symptoms = (symptom for symptom in symptoms_of(cause) if symptom["status"] == "fail" and symptom["subject"]["kind"] != "pair")
    return (*cause["findings"], *symptoms)


def _stage_of(finding: FindingEntry) -> str:
    if finding["check"].startswith(("vm.", "underlay.", "overlay.")):
        return "tap"
    is_about_object = finding["subject"]["kind"] == "object" or finding["check"] == NEUTRON_SYNC_CHECK
    return "topology" if is_about_object else "binding"
