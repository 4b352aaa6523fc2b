# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the firewalls of suspected hosts with those of their peers."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from functools import partial

from msgspec.structs import replace

from ....module_utils._host.facts import SUBSYSTEMS
from ..causes import firewall_rules
from ..model import Cause
from ..record.record import Record
from .host_facts import facts_of

_COMPARED_CAUSES = 3  # as many as the screen shows in full


def with_firewall_differences(
    record: Record, groups: Mapping[str, tuple[str, ...]], root_causes: Sequence[Cause], effect_checks: Collection[str]
) -> tuple[Cause, ...]:
    """Return the causes, with notes on how the firewalls of the suspected hosts differ from those of their peers.

    Only the first few causes are examined. If a cause is about traffic between hosts and a difference is found, its fix is changed to point
    at the firewall first.

    Args:
        groups: The groups of each host that responded.
        effect_checks: The IDs of the checks that detect only an effect, such as packet loss, which a firewall rule could explain.
    """
    result = list(root_causes)
    firewall_facts = partial(facts_of, record, skip=SUBSYSTEMS.keys() - firewall_rules.SUBSYSTEMS)
    for position, cause in enumerate(result[:_COMPARED_CAUSES]):
        suspects = [host for host in firewall_rules.suspected_hosts(cause, effect_checks) if host in groups]
        remarks = firewall_rules.remarks(suspects, groups, firewall_facts)
        is_between_hosts = all(root.subject.peer for root in cause.findings)
        remedy = (
            f"Check first whether the firewall rules that only {remarks[0].host} has are to blame. {cause.remedy}"
            if remarks and is_between_hosts
            else cause.remedy
        )
        result[position] = replace(cause, differences=remarks, remedy=remedy)
    return tuple(result)
