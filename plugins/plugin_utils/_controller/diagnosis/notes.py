# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Select the findings that a diagnosis shows as notes."""

from __future__ import annotations

from collections.abc import Sequence

from ..model import PROVISIONAL, STATUSES, TRANSITIONAL_STATE, Finding
from ..record.diagnosis import FindingEntry, Note
from ..texts import sentence
from ..texts.plain import hosts as host_list
from .entries import finding_dict
from .finding_index import FindingIndex
from .inputs import DiagnosisInput

_NOTES_PER_CHECK = 3


def notes_of(infos: Sequence[Finding], inputs: DiagnosisInput) -> list[Note]:
    """Select the info findings to show as notes.

    The notes cover changes during the run, hosts without an agent, fleet-wide findings, and the first few findings of each check that sets
    `note` or that midonet_checks selects.
    """
    notes = _provisional_notes(infos) + _note_on_thin_samples(infos)
    infos = [info for info in infos if info.state == "definite"]
    without_agent = {info.subject.host for info in infos if info.check == "meta.inventory.agent"}
    if without_agent:
        notes.append(
            {
                "check": "meta.inventory.agent",
                "message": f"No MidoNet agent is installed on {host_list(without_agent)}, so MidoNet was not checked there",
                "remedy": "",
            }
        )
    fleet_wide = [info for info in infos if info.subject.kind == "fleet"]
    notes += map(note_of, fleet_wide)
    for check in dict.fromkeys([*inputs.details.having("note"), *sorted(inputs.selected_checks)]):
        host_infos = [info for info in infos if info.check == check and info.subject.kind not in ("fleet", "expectation")]
        notes += map(note_of, host_infos[:_NOTES_PER_CHECK])
    return notes


def _note_on_thin_samples(infos: Sequence[Finding]) -> list[Note]:
    """Return one note for all the small losses that further samples did not show."""
    thin = [info for info in infos if info.state == "thin"]
    if not thin:
        return []
    first = thin[0]
    message = sentence(
        t"A small loss on {first.subject.host} did not go on when sampled again: {first.message}; and {len(thin) - 1} more",
        t"A small loss on {first.subject.host} did not go on when sampled again: {first.message}",
    )
    return [{"check": first.check, "message": message, "remedy": ""}]


def note_on_stale_topology(inputs: DiagnosisInput) -> list[Note]:
    """Return a note if the VMs and changes come from a topology snapshot taken without a ZooKeeper quorum."""
    return [{"check": "", "message": inputs.stale_topology_note, "remedy": ""}] if inputs.stale_topology_note else []


def provisional_entries(index: FindingIndex) -> list[FindingEntry]:
    """List the findings that are about VMs in a transitional state, or that a confirmation round did not confirm."""
    return [finding_dict(finding) for status in STATUSES for finding in index.with_status(status) if finding.state in PROVISIONAL]


def _provisional_notes(infos: Sequence[Finding]) -> list[Note]:
    """Return at most one note about changes in the cloud during the run.

    The note names the VMs in a transitional state, migrating VMs first. If there are none, it counts the findings that did not persist in a
    confirmation round.
    """
    transitional = [info for info in infos if info.state == "transitional"]
    transitional.sort(key=lambda info: info.values[TRANSITIONAL_STATE] != "migrating")
    message_by_vm = {info.values.get("server_id") or info.subject.key: info.message for info in transitional}
    vm_messages = list(message_by_vm.values())
    if vm_messages:
        vms = "; ".join(vm_messages[:_NOTES_PER_CHECK])
        message = sentence(
            t"In a transitional state (not a fault): {vms}; and {len(vm_messages[_NOTES_PER_CHECK:])} more",
            t"In a transitional state (not a fault): {vms}",
        )
        return [{"check": transitional[0].check, "message": message, "remedy": ""}]
    vanished = [info for info in infos if info.state in ("gone", "overtaken")]
    if not vanished:
        return []
    return [
        {
            "check": vanished[0].check,
            "message": sentence(t"The cloud changed during the run: {len(vanished):difference} between sources did not last"),
            "remedy": "",
        }
    ]


def note_of(finding: Finding) -> Note:
    return {"check": finding.check, "message": finding.message, "remedy": finding.remedy}
