# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe checks that failed or could not run."""

from __future__ import annotations

from collections.abc import Collection

from ..record.commands import with_labels
from ..record.diagnosis import PossibleCause
from ..texts import count, sentence
from ..texts.plain import hosts, plain
from .check_details import CheckDetails, assertion_of

_PROPER_NOUNS = ("Cassandra", "Neutron", "Nova")  # names such as ZooKeeper are recognised by their inner capitals
# Shorter forms of what records store if there are no credentials for Neutron.
_NO_LOGIN_ON_API_HOST = "the API host has no credentials for Neutron (clouds.yaml or /root/admin-openrc)"
_NO_NEUTRON_LOGIN = {
    _NO_LOGIN_ON_API_HOST: "no clouds.yaml or /root/admin-openrc on the API host",
    f"the controller has no OS_* or clouds.yaml; {_NO_LOGIN_ON_API_HOST}": "no clouds.yaml or OS_* on the controller or API host",
}


def label(check: str, details: CheckDetails) -> str:
    """Return a short, printable name for a check's failures, such as "full disks"."""
    return plain(details.label(check))


def why(reason: str) -> str:
    """Format the reason for missing data for display, replacing command IDs with their labels."""
    return _NO_NEUTRON_LOGIN.get(reason) or plain(with_labels(reason))


def not_checked(checks: Collection[str], host_names: str, reason: str) -> str:
    """Return a sentence that reports checks that could not be evaluated.

    Several checks are only counted. A single check is named by its assertion, because its label ("full disks") would read as an alarm.

    Args:
        checks: At least one check ID.
        host_names: The hosts, already formatted as text.
    """
    if len(checks) > 1:
        what = count(len(checks), "check")
        return sentence(t"{what} could not run on {host_names}: {why(reason)}", t"{what} could not run: {why(reason)}")
    if reason in _NO_NEUTRON_LOGIN:  # such a cloud has this line on every screen, so it is kept short
        return f"Neutron was not compared with MidoNet: {why(reason)}"
    question = _whether_clause(*checks)
    return sentence(t"could not check {question} ({host_names}): {why(reason)}", t"could not check {question}: {why(reason)}")


def _whether_clause(check: str) -> str:
    """Turn a check's assertion into a clause such as "whether the datapath exists".

    For an operator's custom check, whose assertion is not available here, return the check ID.
    """
    first_word, space, rest = assertion_of(check).rstrip(".").partition(" ")
    if not first_word:
        return plain(check)
    has_inner_capital = first_word[1:] != first_word[1:].lower()
    is_proper_noun = first_word.startswith(_PROPER_NOUNS) or has_inner_capital
    assertion = f"{first_word if is_proper_noun else first_word.lower()}{space}{rest}"
    return f"whether {assertion}"


def perhaps_from(suspect: PossibleCause, details: CheckDetails) -> str:
    """Return a sentence about a check that might explain a cause.

    Args:
        suspect: An entry of the cause's `may_follow_from`. Its check either could not be evaluated, or failed but could not be
            linked to the cause.
    """
    if not suspect["check"]:  # it stands for the checks that midonet_checks leaves out
        return plain(suspect["reason"])
    was_evaluated = suspect["checked"]
    if not was_evaluated:
        gap = not_checked([suspect["check"]], hosts(suspect["hosts"]), suspect["reason"])
        return f"may be only a symptom; {gap}"
    check = label(suspect["check"], details)
    reason = why(suspect["reason"])
    return sentence(
        t"may be a symptom of {check} on {hosts(suspect['hosts'])}, but the evidence to link them is missing: {reason}",
        t"may be a symptom of {check}, but the evidence to link them is missing: {reason}",
    )
