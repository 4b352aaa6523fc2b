# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the few ways in which a suspected host stands out most. They are remarks: twins/ decides whether a difference is the cause.

features.py flattens a host into comparable values, rarity.py scores them, and outlier_text.py words them. The fleet defines what is
normal, so this works for faults that no check covers. PRIVATE to the collection.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from itertools import islice
from operator import attrgetter
from typing import Any, NamedTuple

from ..model import Cause, Difference
from .conditions import is_number
from .features import NETWORK, RESOURCES, Features, Place, is_same
from .outlier_text import difference_text, history_text
from .rarity import Peers
from .titles import mentions

MOST_PEERS = 50
_FEW = 8  # with fewer hosts of its own groups, a host is compared with others, too
_MOST_LINES = 3
_MOST_SUSPECTS = 2
# Scores: a setting that all peers agree on and the host does not is worth about 1.
_WORTH_REPORTING = 0.45
_WORTH_A_LOOK = 0.1  # among the first few peers; below this, more peers would not make it worth telling
_CHANGED = 0.9  # for a setting that was different in the last healthy run
_SAME_SUBSYSTEM = 0.6  # factor for each further line about one subsystem
_UNRELATED = 0.5  # factor for a subsystem that has little to do with the effect
_MASKED = "***"

_DATAPATH = ("datapath", "upcalls", "agent.log", "agent.settings")
_PARTS = {"resources": RESOURCES, "network": NETWORK, "datapath": _DATAPATH}


class Effect(NamedTuple):
    """The traits of the check that failed.

    depends_on  the parts of a host whose differences come first: names of _PARTS, or the starts of paths; all parts if empty
    from_log    its finding quotes the log already
    named       the text of the differences that the cause names already
    """

    depends_on: Sequence[str] = ()
    from_log: bool = False
    named: str = ""


_ANY_EFFECT = Effect()


def suspected(cause: Cause, effects: Collection[str]) -> list[str]:
    """The hosts that a cause names most often. Empty for an identified cause, a partition or a warning."""
    if not cause.fails or cause.folded == "partition":
        return []
    is_clue = cause.certainty == "inferred" and all(finding.status == "warn" for finding in cause.findings)
    is_effect = all(finding.check in effects for finding in cause.findings)
    if not (is_clue or is_effect):
        return []
    mentions: Counter[str] = Counter()
    for finding in cause.findings:
        mentions.update({finding.subject.host, finding.subject.peer} - {""})
    required = len(cause.findings) if cause.folded == "path" else max(mentions.values(), default=0)
    return sorted(host for host, count in mentions.items() if count >= required)


def peers(hosts: Collection[str], groups: Mapping[str, Collection[str]]) -> tuple[list[str], list[str]]:
    """Hosts to compare with: those in the same groups, plus others if there are too few."""
    own_groups: set[str] = set()
    for host in hosts:
        own_groups.update(groups[host])
    candidates = [host for host in groups if host not in hosts]
    same_groups = [host for host in candidates if set(groups[host]) == own_groups]
    if len(same_groups) >= _FEW:
        return _sample(same_groups), []
    others = [host for host in candidates if host not in same_groups]
    related = [host for host in others if own_groups.intersection(groups[host])]
    return same_groups, _sample(related if len(related) >= _FEW else others)


def _sample(hosts: list[str]) -> list[str]:
    """At most MOST_PEERS of the hosts, evenly spread."""
    return hosts[:: len(hosts) // MOST_PEERS + 1]


def differences(
    hosts: Sequence[str],
    same_groups: Sequence[str],
    others: Sequence[str],
    features_of: Callable[[str, Collection[str] | None], Features],
    earlier_features_of: Callable[[str], Features] = lambda _host: {},
    effect: Effect = _ANY_EFFECT,
) -> tuple[Difference, ...]:
    """The main differences from other hosts and from the last healthy run, rarest first.

    features_of          a host's features: at least those of the given subsystems, or for None all, including those of its raw evidence
    earlier_features_of  a host's features in the last healthy run; empty if unknown
    """
    suspects = [_Suspect(host, features_of(host, None), earlier_features_of(host)) for host in hosts[:_MOST_SUSPECTS]]
    compared = [*same_groups, *others]
    closest = same_groups if others else None
    features_by_peer = {host: features_of(host, None) for host in compared[:_FEW]}
    if len(compared) > _FEW:
        candidates = _outliers(suspects, Peers(features_by_peer, closest), _WORTH_A_LOOK, effect)
        subsystems = {outlier.place.path.partition(".")[0] for outlier in candidates}
        features_by_peer |= {host: features_of(host, subsystems) for host in compared[_FEW:]}
    outliers = _outliers(suspects, Peers(features_by_peer, closest), _WORTH_REPORTING, effect)
    if effect.named:
        outliers = [outlier for outlier in outliers if not mentions(effect.named.lower(), outlier.gist.lower())]
    return tuple(islice(_best(outliers), _MOST_LINES))


class _Suspect(NamedTuple):
    """A host with its features now and in the last healthy run."""

    host: str
    now: Features
    earlier: Features


class _Outlier(NamedTuple):
    score: float
    place: Place
    value: Any
    difference: Difference

    @property
    def gist(self) -> str:
        """Equal for one setting that shows in several places."""
        is_flag = self.value is None or isinstance(self.value, bool) or self.value in ("on", "off")
        if is_flag:
            return self.place.name or self.place.row.rpartition(" ")[2]
        return str(self.value).removesuffix("Mb/s").lower()


def _outliers(suspects: Iterable[_Suspect], compared: Peers, threshold: float, effect: Effect) -> list[_Outlier]:
    """The differences that score more than the threshold."""
    outliers = []
    for suspect in suspects:
        for place in dict.fromkeys([*suspect.now, *compared.values, *suspect.earlier]):
            if not _is_comparable(place, suspect.now) or _is_quoted_already(place, effect):
                continue
            score = compared.score(place, suspect.now)
            score = _adjust_for_history(score, place, suspect, has_peers=place.parent in compared.values)
            if not _is_related(place, effect):
                score *= _UNRELATED
            if score > threshold and not _is_masked(place, suspect.now, compared):
                value = suspect.now.get(place)
                text = difference_text(place, value, compared.values) + history_text(place, suspect.earlier, suspect.now)
                outliers.append(_Outlier(score, place, value, Difference(suspect.host, text)))
    return outliers


def _is_related(place: Place, effect: Effect) -> bool:
    return not effect.depends_on or any(place.path.startswith(_PARTS.get(part, part)) for part in effect.depends_on)


def _is_quoted_already(place: Place, effect: Effect) -> bool:
    return place.is_log and effect.from_log


def _is_masked(place: Place, own: Features, compared: Peers) -> bool:
    """Whether the redaction hid a value on any of the hosts, so that a difference may only be one of masking."""
    if place.is_log:
        return False
    if place.is_raw and place not in own:  # it may be among the masked lines of its section
        return any(_MASKED in other.name for other in own if other.parent == place.parent) or _MASKED in place.name
    return any(_MASKED in str(text) for text in (place.row, place.name, own.get(place), *compared.values.get(place, ())))


def _is_comparable(place: Place, own: Features) -> bool:
    """Leaves out section headings, facts that are merely unknown, absent or old log messages, and extra rules that allow traffic."""
    if place.parent not in own:
        return False
    if place.is_log:
        return bool(own.get(place))
    if place.is_raw:
        return bool(place.name)
    if place in own:
        return not place.row.endswith("-j ACCEPT")
    # Another kernel may have the module built in.
    return bool(place.row) and place.path != "kernel.modules"


def _best(outliers: list[_Outlier]) -> Iterator[Difference]:
    """The differences by score, without repetitions."""
    while outliers:
        gist = max(outliers, key=attrgetter("score")).gist
        repetitions = [outlier for outlier in outliers if outlier.gist == gist]
        # "eth1: master br0" says more than that br0 exists.
        best = max(repetitions, key=lambda outlier: (bool(outlier.place.name), outlier.score))
        yield best.difference
        remaining = []
        for outlier in outliers:
            score = outlier.score
            if outlier.place.path == best.place.path:
                score *= _SAME_SUBSYSTEM
            if score > _WORTH_REPORTING and outlier.gist != gist:
                remaining.append(outlier._replace(score=score))
        outliers = remaining


def _adjust_for_history(score: float, place: Place, suspect: _Suspect, has_peers: bool) -> float:
    """Lower the score of a value that is unchanged since the last healthy run, and raise it for a changed setting."""
    if place.parent not in suspect.earlier:
        return score
    if is_same(place, suspect.earlier, suspect.now):
        return score / 2
    kind = place.kind
    is_lasting = kind == "setting" or (kind == "state" and not is_number(suspect.now.get(place)))
    is_common = has_peers and score < _WORTH_REPORTING / 2
    if is_lasting and not is_common:
        return max(score, _CHANGED)
    return score
