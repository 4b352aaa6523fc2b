# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the root causes among a record's findings."""

from __future__ import annotations

from collections.abc import Mapping

from msgspec import Struct
from msgspec.structs import replace

from .. import causes
from ..model import Cause, Finding, Message, PossibleCause, Subject, crash_text
from ..record.record import Record
from ..texts import sentence
from ..texts.plain import listed
from .check_config import CheckConfig, checks_left_out
from .findings import FindingIndex, Findings
from .firewall_diff import with_firewall_differences
from .layers import LAYERS


class Causes(Struct, frozen=True):
    """The result of root cause analysis.

    Attributes:
        roots: The root causes, the most urgent first. Those that only warn come last.
        unconfirmed: The failures that are neither symptoms nor causes by themselves, such as old ones.
        unexplained: The recurring log messages that have no known effect and belong to no cause.
        waived: The root causes of the waived findings.
        errors: One line for each crash of our own code.
    """

    roots: tuple[Cause, ...]
    unconfirmed: tuple[Finding, ...]
    unexplained: tuple[Message, ...]
    waived: tuple[Cause, ...]
    errors: list[str]


def find_causes(findings: Findings, record: Record, check_config: CheckConfig) -> Causes:
    """Reduce the findings to root causes. Waived findings are analysed separately, so that they cannot explain other failures."""
    results = FindingIndex(findings, check_config)
    edges = check_config.edges
    effects = edges.traits.having("effect")
    errors = []
    try:
        found = causes.find(map(_skipped_if_waived, results.findings), edges, findings.overview.labels, results.unreported_of, effects)
        waived = causes.find([finding for finding in results.findings if finding.waiver], edges)
    except Exception as error:  # without causes, each failure is reported on its own
        found = waived = causes.RootCauses(())
        errors.append(f"naming the causes: {crash_text(error)}")

    root_causes = found.causes
    try:
        root_causes = with_firewall_differences(record, findings.overview.responsive, root_causes, effects)
    except Exception as error:  # the firewall differences are only hints, so the causes remain valid
        errors.append(f"comparing hosts: {crash_text(error)}")

    if left_out := checks_left_out(record, check_config):
        root_causes = tuple(with_unselected_suspect(cause, edges, left_out) for cause in root_causes)
    return Causes(root_causes, found.unconfirmed, found.unexplained, waived.causes, errors)


def _skipped_if_waived(finding: Finding) -> Finding:
    """Return the finding as "skipped" if it is waived, so that it cannot become a root cause or explain other failures."""
    return replace(finding, status="skipped") if finding.waiver else finding


def with_unselected_suspect(cause: Cause, edges: causes.Edges, left_out: Mapping[str, str]) -> Cause:
    """Mark a cause as only possible if one of the checks in `left_out`, {check ID: role}, could have explained it.

    Dozens of checks may qualify, and nothing favours any of them, so a single suspect without a check ID stands for all.
    """
    root_checks = {root.check for root in cause.findings}
    explainers = {explainer for check in root_checks for explainer in causes.possible_explainers(edges, check)}
    unselected = sorted(explainers.intersection(left_out))
    if not unselected:
        return cause
    layers = sorted({left_out[check] for check in unselected} & set(LAYERS), key=LAYERS.index)
    reason = sentence(
        t"may be a symptom: this partial run leaves out {len(unselected):check} that could explain it ({', '.join(layers)})",
        t"may be a symptom: this partial run leaves out {len(unselected):check} that could explain it",
    )
    finding = Finding("", Subject("fleet"), "unknown", cause.findings[0].layer, "", reason=reason, state="no_evidence")
    suspect = PossibleCause(finding, f"The results of {listed(unselected)} could explain it.")
    return replace(cause, certainty="possible", suspects=(*cause.suspects, suspect))
