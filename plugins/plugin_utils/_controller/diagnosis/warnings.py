# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Group the warnings that no cause explains."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import chain

from ..grouping import group_by
from ..model import AFFECTED_PORTS, LAYERS, Cause, Finding
from ..record.diagnosis import WarningGroup
from ..texts.plain import hosts as host_list
from .entries import finding_dict
from .finding_index import FindingIndex, host_names, roots_of, symptoms_of, without
from .inputs import DiagnosisInput
from .title import title_and_details


def warning_groups(index: FindingIndex, inputs: DiagnosisInput) -> list[WarningGroup]:
    """Group the warnings by check, omitting those already shown as a symptom or as part of a failed cause."""
    all_causes = inputs.causes
    explained = chain(symptoms_of(all_causes), roots_of(cause for cause in all_causes if cause.fails))
    causes_by_check = group_by((cause for cause in all_causes if not cause.fails), lambda cause: cause.findings[0].check)
    by_check = group_by(without(index.with_status("warn"), explained), lambda warning: warning.check)
    groups = (_warning_group(warnings, causes_by_check.get(check, ()), inputs) for check, warnings in by_check.items())
    return sorted(groups, key=_warning_rank)


def _warning_group(warnings: Sequence[Finding], causes: Sequence[Cause], inputs: DiagnosisInput) -> WarningGroup:
    """Build the entry for the warnings of one check.

    Args:
        causes: The causes that root cause analysis built from these warnings; may be empty. If a cause lists firewall differences between a
            host and its peers, its remedy replaces the check's general one.
    """
    first = warnings[0]
    summary = Cause(_warning_summary(warnings, causes), causes[0].findings if causes else (first,))
    title, *details = title_and_details(summary, inputs.impact.by_port)
    specific_remedies = [cause.remedy for cause in causes if cause.differences]
    return {
        "check": first.check,
        "layer": first.layer,
        "title": title,
        "details": details,
        "count": len(warnings),
        "hosts": host_names(warnings),
        "remedy": specific_remedies[-1] if specific_remedies else first.remedy,
        "findings": list(map(finding_dict, warnings)),
    }


def _warning_rank(group: WarningGroup) -> tuple[bool, bool, int, str]:
    """Return a sort key that puts warnings about virtual ports and objects first, then those that name VMs, and the rest by layer.

    The screen shows only a few warnings, and those about the virtual topology explain why VMs have no network.
    """
    is_about_virtual_port = group["findings"][0]["subject"]["kind"] in ("port", "object") and group["layer"] == "topology"
    names_vms = not is_about_virtual_port and bool(group["findings"][0]["values"].get(AFFECTED_PORTS))
    return not is_about_virtual_port, not names_vms, LAYERS.index(group["layer"]), group["check"]


def _warning_summary(warnings: Sequence[Finding], causes: Sequence[Cause]) -> str:
    """Summarise one check's warnings in a line.

    If they form a single cause, use its description. Otherwise use their common message with the hosts' names, or a count and an example if
    the messages differ.
    """
    if len(causes) == 1:
        return causes[0].description
    message = warnings[0].message
    if any(warning.message != message for warning in warnings):
        example = causes[0].description if causes else message
        return f"{len(warnings):,} similar warnings, such as: {example}"
    hosts = host_names(warnings)
    if all(host in message for host in hosts):
        return message
    return f"{host_list(hosts)}: {message}"
