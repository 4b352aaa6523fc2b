# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the hosts to recheck after a fix, and summarise the result. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..texts import t
from .plain import plain


def hosts_to_ask(diagnosis: Mapping[str, Any]) -> set[str]:
    """Hosts with causes, symptoms or their evidence, plus hosts with missing essential checks."""
    groups = [group for cause in diagnosis["causes"] for group in (cause, *cause["symptoms"])]
    findings = [*diagnosis["unconfirmed"], *(one for group in groups for one in group["findings"])]
    found = {host for gap in diagnosis["verdict"]["not_checked"] for host in gap["hosts"]}
    for one in findings:
        found |= {one["subject"]["host"], *(place["host"] for place in one["evidence"])}
    return found - {""}


def changes(compared: Mapping[str, Any]) -> tuple[list[str], str]:
    """Return (one line per fixed cause, a one-line summary) for a comparison with the earlier record."""
    causes, cleared = compared["causes"], compared["findings"]["cleared"]
    fixed = [cause for cause in causes["gone"] if cause["judged"]]
    gone = sum(one["cause"] != "" for one in cleared) - sum(len(cause["findings"]) for cause in fixed)
    kinds = {"fixed": len(fixed), "still": len(causes["still"]), "new": len(causes["new"]), "unsure": len(causes["gone"]) - len(fixed)}
    parts = [t(f"recheck.{kind}", n=number, gone=max(gone, 0)) for kind, number in kinds.items() if number]
    return [plain(cause["title"]) for cause in fixed], "; ".join(parts) or t("recheck.same")
