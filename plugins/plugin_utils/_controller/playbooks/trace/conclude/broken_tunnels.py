# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name the cause that breaks the tunnel on a trace's path, even if the trace has followed no packet that far."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from ....model import AFFECTED_PORTS
from ....record.diagnosis import FindingEntry, NumberedCause
from ..localize.loss_reason import MTU_CHECKS, SENDER_SILENT, TUNNEL_CHECKS, LossReason
from .result import TraceResult


def with_broken_tunnel(result: TraceResult, causes: Sequence[NumberedCause]) -> tuple[TraceResult, list[NumberedCause]]:
    """Add to a result that the tunnels of all its possible paths are broken, if the diagnosis says so.

    Returns:
        (the result, the causes that explain it). Beside another fault, the tunnel is only mentioned, and the list is empty.
    """
    has_seen_the_loss = result.reason is not None and set(TUNNEL_CHECKS) <= set(result.reason.checks)
    if has_seen_the_loss:  # the causes of these checks were already found not to fit it, as by their direction
        causes = [cause for cause in causes if not cause["findings"][0]["check"].startswith(TUNNEL_CHECKS + MTU_CHECKS)]
    by_pair = [[cause for cause in causes if _breaks_tunnel(cause, set(pair))] for pair in result.host_pairs]
    if not by_pair or not all(by_pair):
        return result, []
    sender, receiver = hosts = result.host_pairs[0]
    if has_seen_the_loss:
        return result, by_pair[0]
    tunnel = f"The tunnel between {sender} and {receiver}, which this traffic needs,"
    # A sender backs off when nothing gets through.
    if result.outcome == "broken" and result.reason not in SENDER_SILENT:
        return result.with_sentence(f"{tunnel} has a fault too: {by_pair[0][0]['title']}."), []
    fault = f"{tunnel} has a fault."
    return replace(result, outcome="broken", reason=LossReason.TUNNEL_IMPAIRED, answer=fault, fault=fault, hosts=hosts, fix=""), by_pair[0]


def _breaks_tunnel(cause: NumberedCause, ends: set[str]) -> bool:
    """Return whether a cause breaks the tunnel between two hosts. In a large zone, not every pair is measured."""
    if len(ends) < 2 or "tunnels" not in cause["impact"]["functions"]:
        return False
    symptoms = (symptom for group in cause["symptoms"] for symptom in group["findings"])
    failures = [finding["subject"] for finding in (*cause["findings"], *symptoms) if finding["status"] == "fail"]
    pairs = {frozenset((subject["host"], subject["peer"])) for subject in failures if subject["peer"]}
    if ends in pairs:
        return True
    is_about_one_other_pair = len(pairs) == 1
    return not is_about_one_other_pair and any(_is_about_whole_host(finding, ends) for finding in cause["findings"])


def _is_about_whole_host(finding: FindingEntry, hosts: set[str]) -> bool:
    subject = finding["subject"]
    is_about_one_port = (subject["kind"] == "port" and subject["key"]) or finding["values"].get(AFFECTED_PORTS)
    return subject["host"] in hosts and not subject["peer"] and not is_about_one_port
