# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What sets suspected hosts apart from their peers, and from their own last healthy run. Facts are built again only for these hosts."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from ....module_utils._host.facts import SUBSYSTEMS
from .. import causes
from ..checks import Check
from ..host_facts import facts_of
from ..model import Cause
from ..record.record import Record, RecordError

_COMPARED_CAUSES = 3  # as many as the screen shows in full
_MIDONET_GROUPS = frozenset({"compute", "gateway", "api"})

_NEVER_COMPARED = ("probes", "tunnels", "neighbours")
_ONLY_WITH_MIDONET = ("agent", "datapath")
_WITH_OWN_NAMES = ("host", "links", "addresses", "routes")  # where causes.features() finds a host's own names


def with_differences(
    record: Record, groups: Mapping[str, tuple[str, ...]], root_causes: Sequence[Cause], checks: Sequence[Check]
) -> tuple[Cause, ...]:
    """The causes, with differences added to the first ones if they may only be effects. groups: by host that answered."""
    effects = {check.id for check in checks if check.effect}
    definitions = {check.id: check.definition for check in checks}
    last_healthy = _last_healthy(record)
    result = list(root_causes)
    for position, cause in enumerate(root_causes[:_COMPARED_CAUSES]):
        suspects = [host for host in causes.suspected(cause, effects) if host in groups]
        if not suspects:
            continue
        reader = _FeatureReader(record, last_healthy, _subsystems_to_skip(suspects, groups))
        definition = definitions.get(cause.findings[0].check, {})
        quotes_log = bool(cause.quotes or definition.get("from_log"))
        effect = causes.Effect(definition.get("depends_on", ()), quotes_log)
        differences = causes.differences(suspects, *causes.peers(suspects, groups), reader.current, reader.when_healthy, effect)
        result[position] = replace(cause, differences=differences)
    return tuple(result)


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
