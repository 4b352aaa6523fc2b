# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Give a cause the title and fix of the one difference that can produce it, or list the differences if several can."""

from __future__ import annotations

import shlex
from collections import Counter, defaultdict
from collections.abc import Hashable, Mapping, Sequence
from dataclasses import replace

from ...check_files.definition import FailureMode
from ...model import LAST_ERROR, LAYERS, OBSTACLE, Cause, Difference, Finding, Symptom
from ...texts import t
from ..fleet import Fleet
from ..titles import listed
from .contrast import Contrast, contrasts
from .failures import Failure, Surroundings
from .settings import PRESENT

_MOST_SETTINGS = 3  # of one factor, in a title


def with_contrasts(causes: Sequence[Cause], modes: Mapping[str, FailureMode], surroundings: Surroundings) -> list[Cause]:
    """Add to each cause the settings in which its failing parts differ from working ones. modes: by check, its trait `failure`.

    A single difference becomes the title, unless a finding states a reason, and causes with the same one are merged.
    Otherwise the differences are listed as candidates.
    """
    differences_by_cause = _differences_by_cause(causes, modes, surroundings)
    result: dict[Hashable, Cause] = {}
    for cause in causes:
        differences = differences_by_cause.get(id(cause), [])
        if len(differences) != 1 or _states_reason(cause, modes):
            result[id(cause)] = _with_candidates(cause, differences)
            continue
        [difference] = differences
        key = (difference[0].name, difference[0].value, *difference[0].hosts)
        result[key] = _merged(result[key], cause) if key in result else _named_after(cause, difference)
    return list(result.values())


def _differences_by_cause(
    causes: Sequence[Cause], modes: Mapping[str, FailureMode], surroundings: Surroundings
) -> dict[int, list[list[Contrast]]]:
    """The differences by id() of the cause. Causes with the same effect are compared together: a difference must hold for all of them."""
    by_effect: dict[tuple[str, bool], list[Cause]] = defaultdict(list)
    for cause in causes:
        check = _lowest(cause).check
        if check in modes and cause.folded != "partition":  # the two sides of a partition differ by design
            by_effect[check, cause.fails].append(cause)
    if not by_effect:
        return {}

    troubled = _blamed_hosts(causes)
    differences: dict[int, list[list[Contrast]]] = {}
    for (check, _fails), same_effect in by_effect.items():
        findings = [finding for cause in same_effect for finding in cause.findings if finding.check == check]
        failure = Failure(findings, modes[check], troubled, surroundings)
        differences |= dict.fromkeys(map(id, same_effect), contrasts(failure))
    return differences


def _lowest(cause: Cause) -> Finding:
    return min(cause.findings, key=lambda finding: LAYERS.index(finding.layer))


def _blamed_hosts(causes: Sequence[Cause]) -> set[str]:
    roots = [finding for cause in causes if cause.fails for finding in cause.findings if finding.subject.host]
    fleet = Fleet(roots)
    return {host for root in roots for host in fleet.centres(root)}


def _states_reason(cause: Cause, modes: Mapping[str, FailureMode]) -> bool:
    """Whether the record says why it fails, which outweighs any difference."""
    for finding in cause.findings:
        if LAST_ERROR in finding.values or OBSTACLE in finding.values:
            return True
        if finding.check in modes and modes[finding.check].has_reason(finding.values):
            return True
    return False


def _with_candidates(cause: Cause, differences: Sequence[Sequence[Contrast]]) -> Cause:
    candidates = (Difference(listed(difference[0].hosts), _describe(difference), "candidate") for difference in differences)
    return replace(cause, differences=tuple(candidates))


def _named_after(cause: Cause, difference: Sequence[Contrast]) -> Cause:
    first = difference[0]
    hosts = listed(first.hosts)
    text = _describe(difference)
    remedy = t("twin.remedy", test=_advice(first.factor.test, first), fix=_advice(first.factor.fix, first))
    further_settings = [_short_name(contrast) for contrast in difference[1:]]
    remedy = t("title.fix_likewise", fix=remedy, hosts=listed(first.hosts[1:]), names=listed(further_settings), n=0)
    return replace(
        cause,
        description=t("twin.title", hosts=hosts, difference=text),
        certainty="possible" if cause.suspects else "inferred",
        remedy=t("twin.otherwise", fix=remedy, of_effect=cause.remedy),
        differences=(Difference(hosts, text, "cause"),),
    )


def _merged(cause: Cause, other: Cause) -> Cause:
    """Add `other`, which is another effect of the same difference, to `cause`."""
    known = {id(symptom.finding) for symptom in cause.symptoms}
    symptoms: list[Symptom] = [symptom for symptom in other.symptoms if id(symptom.finding) not in known]
    return replace(
        cause,
        findings=(*cause.findings, *other.findings),
        symptoms=(*cause.symptoms, *symptoms),
        quotes=(*cause.quotes, *other.quotes),
        folded=cause.folded or "difference",
    )


# ---- words


def _describe(difference: Sequence[Contrast]) -> str:
    """For example "eth1 has qdisc netem; 6 working hosts have mq"."""
    first = difference[0]
    shown = difference[:_MOST_SETTINGS]
    place = (first.factor.place or "{section}").format(section=first.failing[0].section)
    settings = listed(list(map(_describe_setting, shown)))
    values = listed(list(dict.fromkeys(map(_usual_value, shown))))
    return t("twin.difference", place=place, settings=settings, values=values, twins=_describe_twins(first))


def _describe_setting(contrast: Contrast) -> str:
    name = _short_name(contrast)
    return name if contrast.value == PRESENT else f"{name} {contrast.value}"


def _describe_twins(contrast: Contrast) -> str:
    """Name what works for comparison: other parts of the failing host, else other hosts, else the host in its last healthy run."""
    present = [twin for twin in contrast.working if not twin.is_past]
    failing_hosts = contrast.hosts
    usual_value = _usual_value(contrast)
    with_usual_value = [twin for twin in present if twin.settings.get(contrast.name) == usual_value] or present
    siblings = [twin.section for twin in with_usual_value if twin.host == failing_hosts[0] and twin.section]
    other_hosts = sorted({twin.host for twin in with_usual_value}.difference(failing_hosts))
    if siblings and contrast.factor.of != "host":
        return t("twin.named", names=listed(siblings))
    if len(other_hosts) > 2:
        return t("twin.counted", n=len(other_hosts))
    return t("twin.named", names=listed(other_hosts)) if other_hosts else t("twin.when_healthy")


def _usual_value(contrast: Contrast) -> str:
    counts = Counter(contrast.working_values)
    return max(counts, key=counts.__getitem__, default=t("twin.unset"))


def _short_name(contrast: Contrast) -> str:
    """The setting's name, with a path below /proc/sys written as for sysctl."""
    if contrast.name.startswith("/proc/sys/"):
        return contrast.name.removeprefix("/proc/sys/").replace("/", ".")
    return contrast.name


def _advice(template: str, contrast: Contrast) -> str:
    """Fill in a factor's test or fix. Values come from hosts, so their backticks are replaced, and in a `command` they are quoted."""
    twin = min(contrast.failing, key=lambda twin: twin.host)
    values = {"host": twin.host, "section": twin.section, "name": _short_name(contrast), "usual": _usual_value(contrast)}
    in_text = {key: value.replace("`", "'") for key, value in values.items()}
    in_command = {key: shlex.quote(value) for key, value in in_text.items()}
    pieces = template.split("`")
    return "`".join(piece.format_map(in_command if position % 2 else in_text) for position, piece in enumerate(pieces))
