# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What sets suspected hosts apart from their peers, and from their own last healthy run. Facts are built again only for these hosts."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from functools import cache, lru_cache, partial
from pathlib import Path

from ....module_utils._host.facts import SUBSYSTEMS
from .. import causes
from ..causes import firewall_rules
from ..causes.twins import link_states
from ..causes.twins.failures import Reader
from ..causes.twins.settings import Sections, lasting_settings
from ..model import Cause, Finding
from ..record.record import Record, RecordError
from ..texts import t
from .host_facts import facts_of
from .rules import Rules

_COMPARED_CAUSES = 3  # as many as the screen shows in full
_CACHED_OUTPUTS = 256


def with_differences(
    record: Record,
    groups: Mapping[str, tuple[str, ...]],
    root_causes: Sequence[Cause],
    rules: Rules,
    findings_of: Callable[[str], Iterable[Finding]],
) -> tuple[Cause, ...]:
    """The causes, with their differences if they may only be effects.

    groups       by host that answered
    findings_of  all findings of a check, also those that passed
    """
    traits = rules.edges.traits
    interfaces = cache(lambda: _interfaces_by_host(map(findings_of, traits.having("lists_interfaces"))))
    surroundings = causes.Surroundings(
        groups,
        interfaces=lambda host: interfaces().get(host, {}),
        read=_settings_reader(record),
        read_healthy=_settings_reader(_last_healthy(record)),
    )
    result = causes.with_contrasts(root_causes, traits.having("failure"), surroundings)
    effects = traits.having("effect")
    firewall_facts = partial(facts_of, record, skip=SUBSYSTEMS.keys() - firewall_rules.SUBSYSTEMS)
    for position, cause in enumerate(result[:_COMPARED_CAUSES]):
        suspects = [host for host in firewall_rules.suspected_hosts(cause, effects) if host in groups]
        remarks = firewall_rules.remarks(suspects, groups, firewall_facts)
        is_between_hosts = all(root.subject.peer for root in cause.findings)
        remedy = t("cause.rule_first", host=remarks[0].host, fix=cause.remedy) if remarks and is_between_hosts else cause.remedy
        result[position] = replace(cause, differences=cause.differences + remarks, remedy=remedy)
    return tuple(result)


def _interfaces_by_host(findings_by_check: Iterable[Iterable[Finding]]) -> dict[str, dict[str, list[str]]]:
    interfaces: dict[str, dict[str, list[str]]] = defaultdict(dict)
    for findings in findings_by_check:
        for finding in findings:
            interfaces[finding.subject.host][finding.subject.name] = finding.values.get("used_for") or []
    return interfaces


def _settings_reader(record: Record | None) -> Reader:
    if record is None:
        return lambda _host, _source, _interfaces: {}
    return lru_cache(_CACHED_OUTPUTS)(partial(_read_settings, record, set(record.hosts())))


def _read_settings(record: Record, hosts: Collection[str], host: str, source: str, interfaces: Sequence[str]) -> Sections:
    """A host's settings from one source. Truncated output is ignored, because a missing setting would pass for its default."""
    if host not in hosts:
        return {}
    if source == link_states.SOURCE:
        return link_states.link_states(facts_of(record, host, SUBSYSTEMS.keys() - link_states.SUBSYSTEMS))
    outputs = (output for output in record.outputs_beside(host, source).values() if output.item == source)
    samples = [output.stdout for output in outputs if output.state in ("ok", "failed") and not output.truncated]
    return lasting_settings(source, samples, interfaces)


def _last_healthy(record: Record) -> Record | None:
    """The record of the last healthy run, if it is still beside this one: a manifest may name any path."""
    path = record.run.last_healthy
    if not path:
        return None
    try:
        return Record.open(record.path.parent / Path(path).name)
    except RecordError:
        return None
