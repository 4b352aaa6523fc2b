# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the hosts to recheck after a fix, and summarise the result. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..texts import t
from .entries import symptoms_of
from .plain import plain


def hosts_to_ask(diagnosis: Mapping[str, Any]) -> set[str]:
    """Hosts with causes, symptoms or their evidence, plus hosts with missing essential checks."""
    findings = list(diagnosis["unconfirmed"])
    for cause in diagnosis["causes"]:
        findings += cause["findings"]
        findings += symptoms_of(cause)
    hosts = set()
    for finding in findings:
        hosts.add(finding["subject"]["host"])
        hosts.update(source["host"] for source in finding["evidence"])
    for gap in diagnosis["verdict"]["not_checked"]:
        hosts.update(gap["hosts"])
    return hosts - {""}


def changes(compared: Mapping[str, Any]) -> tuple[list[str], str]:
    """Return (one line per fixed cause, a one-line summary) for a comparison with the earlier record."""
    causes = compared["causes"]
    fixed = [cause for cause in causes["gone"] if cause["judged"]]
    cleared_with_cause = sum(change["cause"] != "" for change in compared["findings"]["cleared"])
    fixed_roots = sum(len(cause["findings"]) for cause in fixed)
    cleared_symptoms = max(cleared_with_cause - fixed_roots, 0)
    counts = {
        "fixed": len(fixed),
        "still": len(causes["still"]),
        "new": len(causes["new"]),
        "unsure": len(causes["gone"]) - len(fixed),
    }
    parts = [t(f"recheck.{kind}", n=number, gone=cleared_symptoms) for kind, number in counts.items() if number]
    summary = "; ".join(parts) or t("recheck.same")
    return [plain(cause["title"]) for cause in fixed], summary
