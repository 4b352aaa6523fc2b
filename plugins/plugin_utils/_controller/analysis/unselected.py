# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Doubt the causes that a check which the run left out could explain."""

from __future__ import annotations

from collections.abc import Mapping

from msgspec.structs import replace

from .. import causes
from ..model import Cause, Finding, PossibleCause, Subject
from ..texts import t
from ..texts.plain import listed
from .layers import LAYERS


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
    reason = t("selection.suspect", n=len(unselected), layers=", ".join(layers))
    finding = Finding("", Subject("fleet"), "unknown", cause.findings[0].layer, "", reason=reason)
    suspect = PossibleCause(finding, t("selection.because", checks=listed(unselected)))
    return replace(cause, certainty="possible", suspects=(*cause.suspects, suspect))
