# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe checks that failed or could not run."""

from __future__ import annotations

from collections.abc import Collection

from ..record.commands import with_labels
from ..texts import count, t
from ..texts.plain import hosts, plain
from .check_details import CheckDetails, assertion_of
from .types import PossibleCause

_PLAIN_NAMES = ("Cassandra", "Neutron", "Nova")  # the names whose only capital is the first letter


def label(check: str, details: CheckDetails) -> str:
    """A short name for the failures of `check`."""
    return plain(details.label(check))


def why(reason: str) -> str:
    """The reason for missing data, as a person reads it."""
    return plain(with_labels(reason))


def not_checked(checks: Collection[str], host_names: str, reason: str) -> str:
    """A sentence about checks that could not run. One is named by what it asserts, because its label would read as an alarm."""
    if len(checks) > 1:
        return t("gap.not_checked", what=count(len(checks), "check"), hosts=host_names, reason=why(reason))
    return t("gap.one_not_checked", what=_question(*checks), hosts=host_names, reason=why(reason))


def _question(check: str) -> str:
    """ "whether the datapath exists", or the ID of an operator's own check."""
    first_word, space, rest = assertion_of(check).rstrip(".").partition(" ")
    if not first_word:
        return plain(check)
    is_name = first_word.startswith(_PLAIN_NAMES) or first_word[1:] != first_word[1:].lower()
    return t("gap.whether", assertion=f"{first_word if is_name else first_word.lower()}{space}{rest}")


def perhaps_from(suspect: PossibleCause, details: CheckDetails) -> str:
    """A sentence about a check that may explain a possible cause (one entry of may_follow_from)."""
    if not suspect["judged"]:
        return t("cause.unchecked", gap=not_checked([suspect["check"]], hosts(suspect["hosts"]), suspect["reason"]))
    return t("cause.unlinked", check=label(suspect["check"], details), hosts=hosts(suspect["hosts"]), reason=why(suspect["reason"]))
