# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide which state a diagnosis shows for each VM."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence

from msgspec.structs import replace

from ..grouping import group_by
from ..model import SUSPECTED, Finding, Vm
from ..record.diagnosis import NumberedCause, VmState
from .entries import finding_key
from .finding_index import FindingIndex
from .impact import affected_ports
from .inputs import DiagnosisInput


def vms_by_state(inputs: DiagnosisInput, index: FindingIndex, causes: Sequence[NumberedCause]) -> dict[VmState, list[Vm]]:
    """Group the VMs by the state that the report shows for them.

    A run that is limited to some hosts omits the VMs on other hosts, unless a cause affects them.
    """
    affected = {port for cause in causes for port in affected_ports(cause)}
    changing = {info.subject.key for info in index.with_status("info") if _is_about_changing_subject(info)}
    unchecked = _unchecked_ports(inputs, index.with_status("unknown"))
    vms = inputs.impact.vms
    if inputs.impact.is_limited:
        vms = [vm for vm in vms if vm.attachment != "left_out" or vm.port in affected]
    return group_by(vms, lambda vm: _vm_state(vm, affected=affected, changing=changing, waived=inputs.waived_ports, unchecked=unchecked))


def _is_about_changing_subject(finding: Finding) -> bool:
    """Return whether a finding is about a VM in a transitional state, or the cloud changed before the finding could be confirmed."""
    return finding.state in ("transitional", "overtaken")


def _vm_state(vm: Vm, *, affected: set[str], changing: set[str], waived: Collection[str], unchecked: set[str]) -> VmState:
    """Return the state that the report shows for a VM's port.

    Args:
        affected: The UUIDs of the ports that a root cause affects.
        changing: The ports that were changing during the run, for example because their VM was booting or migrating.
        waived: The ports whose outage the operator has accepted.
        unchecked: The ports that cannot be called healthy because a check's result is unknown.
    """
    if vm.port in affected:
        return "affected"
    if vm.port in changing or vm.attachment == "in_transition":
        return "transitional"
    if vm.attachment == "stopped":
        return "not_running"
    if vm.port in waived:
        return "waived"
    if vm.attachment != "plugged" or vm.port in unchecked:
        return "unknown"
    return "fine" if vm.is_simulated else "not_tested"


def _unchecked_ports(inputs: DiagnosisInput, unknown: Iterable[Finding]) -> set[str]:
    """Return the UUIDs of the VM ports that cannot be called healthy because a check's result is unknown.

    These are the ports that would be affected if the unknown findings were failures. A finding counts only if it is a suspected fault,
    or if new connections depend on its check. A run with midonet_checks calls no port healthy.
    """
    if inputs.run.options.checks:
        return set(inputs.impact.by_port)

    def is_relevant(finding: Finding) -> bool:
        is_suspected = finding.state in SUSPECTED and finding_key(finding) not in inputs.covered_unknowns
        return is_suspected or "connections" in inputs.details[finding.check].needed_for

    losses = inputs.impact.losses(replace(finding, status="fail") for finding in filter(is_relevant, unknown))
    return {vm.port for loss in losses for vm in loss.vms}
