# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the Diagnosis (record/diagnosis.py) that every report is rendered from.

The output is deterministic: lists are sorted, and timestamps are kept under "times".
"""

from __future__ import annotations

from collections import Counter

from ..model import (
    EVALUATED,
    EXPECTATIONS_CHECK,
    LAYERS,
    STATUSES,
)
from ..record.diagnosis import (
    FORMAT,
    Diagnosis,
)
from .cause_entries import AddAge, cause_entry, failed_causes, message_entry, numbered_causes
from .cloud_functions import Functions
from .commands import waiver_for
from .coverage import check_coverage, host_coverage, unknown_groups
from .entries import absent_hosts, finding_dict
from .expectations import expectation_entries
from .finding_index import (
    add_promoted_warnings,
    checks_with,
    drop_shown_log_messages,
    index_findings,
    sorted_findings,
    with_fleet_if_silent,
)
from .impact import count_vms
from .inputs import DiagnosisInput
from .next_steps import next_steps
from .notes import note_of, note_on_stale_topology, notes_of, provisional_entries
from .verdict import verdict_of, with_tool_errors
from .vm_states import vms_by_state
from .warnings import warning_groups


def diagnosis(inputs: DiagnosisInput, with_age: AddAge = lambda cause: cause) -> Diagnosis:
    """Build the content of diagnosis.json, with the most important results first.

    Args:
        with_age: Returns a cause with `is_new` and `since` filled in from earlier runs. The default leaves it unchanged.
    """
    index = index_findings(inputs.findings, inputs.counts, inputs.details.having("probes_peer"))
    add_promoted_warnings(inputs.causes, index)
    drop_shown_log_messages(inputs, index)
    causes = numbered_causes(failed_causes(inputs, index), inputs, with_age)
    crashes = [f"{finding.check} on {finding.subject}: {finding.reason}" for finding in index.with_status("error")]
    tool_errors = sorted({*inputs.tool_errors, *crashes})
    unresponsive = inputs.unresponsive - absent_hosts(inputs.out_of_service)
    vms = vms_by_state(inputs, index, causes)
    functions = Functions(inputs, index.by_status, causes, vms.get("unknown", [])).statuses()
    expectations = expectation_entries(inputs.run.expectations, inputs.findings, EXPECTATIONS_CHECK in inputs.assertion_by_check)
    result: Diagnosis = {
        "format": FORMAT,
        "tool": {"name": "midonet.diagnostics", "version": inputs.run.tool.version},
        "kind": inputs.run.kind,
        "times": inputs.times,
        "timeline": list(inputs.timeline),
        "changes": list(inputs.changes),
        "changes_source": inputs.changes_source,
        "coverage": {
            "scope": inputs.scope,
            "hosts": host_coverage(inputs.hosts, index),
            "checks": check_coverage(inputs.assertion_by_check, index),
            "unread": list(inputs.unread),
        },
        "counts": {
            "by_layer": {layer: _status_counts(index.by_layer.get(layer, Counter())) for layer in LAYERS},
            "by_check": {check: _status_counts(by_status) for check, by_status in sorted(index.by_check.items())},
        },
        "assertions": dict(sorted(inputs.assertion_by_check.items())),
        "causes": causes,
        "unconfirmed": list(map(finding_dict, sorted_findings(inputs.unconfirmed))),
        "warnings": warning_groups(index, inputs),
        "unexplained": [
            {**message_entry(message), "waiver": waiver_for(message[0], inputs.today)} for message in inputs.unexplained_messages
        ],
        "waived": list(map(finding_dict, index.waived)),
        "waived_causes": [cause_entry(cause, inputs) for cause in inputs.waived_causes],
        "unknown": unknown_groups(index.with_status("unknown"), with_fleet_if_silent(unresponsive, inputs)),
        "notes": [*note_on_stale_topology(inputs), *notes_of(index.with_status("info"), inputs)],
        "vms": {state: len(vms[state]) for state in sorted(vms)},
        "affected_vm_count": count_vms(vms.get("affected", ())),
        "out_of_service": list(inputs.out_of_service),
        "ignored_waivers": [note_of(info) for info in index.with_status("info") if info.subject.kind == "waiver"],
        "history": [],
        "tunnel_zones": list(inputs.zones),
        "provisional": provisional_entries(index),
        "crashed": list(map(finding_dict, index.with_status("error"))),
        "tool_errors": [],
        "functions": functions,
        "verdict": verdict_of(index, inputs, functions, unresponsive, expectations),
        "next": next_steps(bool(tool_errors), causes, functions, unresponsive, inputs),
    }
    if inputs.run.options.checks:
        result["selection"] = {
            "checks": sorted(inputs.selected_checks),
            "without_result": sorted(inputs.selected_checks - checks_with(EVALUATED, index)),
        }
    if expectations:
        result["expectations"] = expectations
    if inputs.details.custom_sections:
        result["own_checks"] = inputs.details.custom_sections
    return with_tool_errors(result, tool_errors)


def _status_counts(counter: Counter[str]) -> dict[str, int]:
    return {status: counter.get(status, 0) for status in STATUSES}
