# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What sets suspected hosts apart from their peers, and from their own last healthy run. Facts are built again only for these hosts."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache, lru_cache, partial
from pathlib import Path

from ....module_utils._host.facts import SUBSYSTEMS
from .. import causes
from ..causes.settings import Sections, lasting_settings
from ..causes.twins import link_states
from ..causes.twins.failures import Reader
from ..model import Cause, Finding
from ..record.record import Record, RecordError
from .host_facts import facts_of
from .rules import Rules

_COMPARED_CAUSES = 3  # as many as the screen shows in full
_CACHED_OUTPUTS = 256
_MIDONET_GROUPS = frozenset({"compute", "gateway", "api"})

_NEVER_COMPARED = ("probes", "tunnels", "neighbours")
_ONLY_WITH_MIDONET = ("agent", "datapath")
_WITH_OWN_NAMES = ("host", "links", "addresses", "routes")  # where causes.features() finds a host's own names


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
    last_healthy = _last_healthy(record)
    traits = rules.edges.traits
    interfaces = cache(lambda: _interfaces_by_host(map(findings_of, traits.lists_interfaces)))
    surroundings = causes.Surroundings(
        groups,
        interfaces=lambda host: interfaces().get(host, {}),
        read=_settings_reader(record),
        read_healthy=_settings_reader(last_healthy),
    )
    result = causes.with_contrasts(root_causes, traits.failure, surroundings)
    effects = {check.id for check in rules.checks if check.effect}
    definitions = {check.id: check.definition for check in rules.checks}
    for position, cause in enumerate(result[:_COMPARED_CAUSES]):
        suspects = [host for host in causes.suspected(cause, effects) if host in groups]
        if not suspects:
            continue
        reader = _FeatureReader(record, last_healthy, _subsystems_to_skip(suspects, groups))
        definition = definitions.get(cause.findings[0].check, {})
        quotes_log = bool(cause.quotes or definition.get("from_log"))
        named = " ".join(difference.text for difference in cause.differences)
        effect = causes.Effect(definition.get("depends_on", ()), quotes_log, named)
        remarks = causes.differences(suspects, *causes.peers(suspects, groups), reader.current, reader.when_healthy, effect)
        result[position] = replace(cause, differences=cause.differences + remarks)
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
    """Output that was cut short is left out, because a setting that is missing from it would pass for its default."""
    if host not in hosts:
        return {}
    if source == link_states.SOURCE:
        return link_states.link_states(facts_of(record, host, SUBSYSTEMS.keys() - link_states.SUBSYSTEMS))
    outputs = (output for output in record.outputs_beside(host, source).values() if output.item == source)
    samples = [output.stdout for output in outputs if output.state in ("ok", "failed") and not output.truncated]
    return lasting_settings(source, samples, interfaces)


def _subsystems_to_skip(suspects: Iterable[str], groups: Mapping[str, tuple[str, ...]]) -> tuple[str, ...]:
    if any(_MIDONET_GROUPS.intersection(groups[host]) for host in suspects):
        return _NEVER_COMPARED
    return _NEVER_COMPARED + _ONLY_WITH_MIDONET


@dataclass(frozen=True)
class _FeatureReader:
    """Reads the features by which hosts are compared. skip: subsystems to leave out."""

    record: Record
    last_healthy: Record | None
    skip: tuple[str, ...]

    def current(self, host: str, only: Collection[str] | None) -> causes.Features:
        """A host's features in this run: of some subsystems, or of all."""
        if only is None:
            return self._all_features(self.record, host)
        others = SUBSYSTEMS.keys() - {*only, *_WITH_OWN_NAMES}
        return causes.features(facts_of(self.record, host, others), {}, only)

    def when_healthy(self, host: str) -> causes.Features:
        if self.last_healthy is None or host not in self.last_healthy.hosts():
            return {}
        return self._all_features(self.last_healthy, host)

    def _all_features(self, record: Record, host: str) -> causes.Features:
        evidence = {command_id: output.stdout for (command_id, _round), output in record.outputs(host).items()}
        return causes.features(facts_of(record, host, self.skip), evidence)


def _last_healthy(record: Record) -> Record | None:
    """The record of the last healthy run, if it is still beside this one: a manifest may name any path."""
    path = record.manifest.get("last_healthy")
    if not isinstance(path, str) or not path:
        return None
    try:
        return Record.open(record.path.parent / Path(path).name)
    except RecordError:
        return None
