# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Declare which of a finding's values are read after the check has run, so that none of them depends on the check's wording.

There are two kinds of readers. Code looks up the fixed names in KNOWN_VALUES, which docs/reference/check-keys.md explains. The keys of a
check, such as an edge's `when` or a proof, name further values. needs_of() collects both for checks/load.py.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator
from typing import Literal

from msgspec import Struct

from ..model import (
    AFFECTED_PORTS,
    BLOCKER,
    CONSEQUENCE,
    LAST_ERROR,
    MAY_BE_OUTAGE,
    OTHER_HOST,
    PLACEHOLDER,
    SAMPLE_ADDRESSES,
    SAMPLE_HOSTS,
    TOLERABLE_LOSS,
    TRANSITIONAL_STATE,
    UNPROBED_RACKS,
)
from . import mechanisms
from .definition import Clause, Definition, EdgeEntry

# How a value gets into a finding:
# - required: it is stored unless it is null, and loading fails if the subject has no such field.
# - if present: likewise, but the subject need not have such a field.
# - if kept: the check decides, with `keeps` or by reading it in a condition.
# - added: the engine computes it.
# - if quoted: it is stored if the message or remedy reads it, because its reader only arranges those texts. They store no other kind.
Storage = Literal["required", "if present", "if kept", "added", "if quoted"]


class KnownValues(Struct, frozen=True):
    """Values that code looks up by name, in the findings of the checks for which `applies_to` is true."""

    names: tuple[str, ...]
    storage: Storage
    applies_to: Callable[[Definition], object] = lambda _check: True


PICTURE_VALUES = {
    "bgp_sessions": ("session.state",),
    "bgp_prefixes": ("session.prefixes_received",),
    "voters": ("mode",),
    "ring": ("down_views", "viewers"),
    "clocks": ("apart_s", "ahead"),
    "fabric": ("part", "place", "racks", "spines"),
}


def _values_of_picture(picture: str) -> KnownValues:
    return KnownValues(PICTURE_VALUES[picture], "required", lambda check: check.report.picture == picture)


KNOWN_VALUES = (
    # causes/joins.py
    KnownValues(("link", "tunnel_link"), "if kept", lambda check: check.subject.kind != "link"),
    KnownValues(("namespace",), "if kept", lambda check: check.subject.kind != "namespace"),
    KnownValues(("port_id", "zone"), "if kept"),
    # the rest of causes/
    KnownValues(("historic", OTHER_HOST), "if kept"),
    KnownValues(("exception", "remedy"), "if kept", lambda check: check.causes.from_log),
    KnownValues(("other_path_answered", "both_ways_loss_ratio", "loss_ratio"), "if kept", lambda check: check.causes.per_path),
    KnownValues(("problem",), "if kept", lambda check: check.causes.needs_confirmation),
    KnownValues(("path_mtu", "full_size_bytes"), "if kept"),
    # diagnosis/ and playbooks/trace/
    KnownValues((AFFECTED_PORTS, TRANSITIONAL_STATE, "server_id"), "if kept"),
    KnownValues(("arrived", "policy_id", "used_for", TOLERABLE_LOSS, UNPROBED_RACKS), "if kept"),
    KnownValues(("kind", "nodes", "condition", "is_simulated"), "if kept", lambda check: check.subject.kind == "object"),
    KnownValues(("scope", "decided_by", "definition"), "if kept", lambda check: check.subject.kind == "expectation"),
    KnownValues(("decider", "repairs", "repaired_with", "text"), "if kept", lambda check: check.subject.kind == "expectation"),
    # confirmation/
    KnownValues(("needs_watch", "needs_counters", "is_presumed", "leftover", "may_linger", "sender", SAMPLE_HOSTS), "if kept"),
    KnownValues((SAMPLE_ADDRESSES,), "required", lambda check: SAMPLE_HOSTS in check.keeps),
    KnownValues(("source", "destination", "traffic", "sampled_at", "outdated_at"), "if kept", lambda check: check.subject.kind == "flow"),
    # report/pictures.py
    *map(_values_of_picture, PICTURE_VALUES),
    # checks/build_finding.py
    KnownValues(("running",), "if kept", lambda check: check.log),
    KnownValues((MAY_BE_OUTAGE,), "if kept"),
    KnownValues((LAST_ERROR, BLOCKER, CONSEQUENCE), "added"),
    # titles, remedies and the screen
    KnownValues(("message", "changed", "others", "vms", "domain"), "if quoted"),
)

# What a condition on a finding can test besides its values: the status, the share of hosts on which the check failed, and the parts of a
# key or name like "tcp/2181" or "10.0.0.1:2181". A stored value of the same name takes precedence.
_DERIVED_VALUES = frozenset({"status", "share", "port", "protocol"})
# The placeholders of a proof that name no field: the subject's name and key, the last logged error, and thresholds.
_SUPPLIED_PLACEHOLDER = re.compile(rf"name|key|{LAST_ERROR}|limit\.\w+")
# The placeholders that a proof computes, each with the value that it starts from.
_COMPUTED_PLACEHOLDERS = {"payload": "full_size_bytes"}


class Need(Struct, frozen=True):
    """A value that is read from the findings of a check.

    Attributes:
        check: The ID of that check.
        key: The YAML key that declares the need, for error messages. For an edge, it may belong to the check at the other end.
    """

    check: str
    name: str
    storage: Storage
    key: str


def known_values_of(check: Definition) -> dict[str, Storage]:
    """Return the names that code looks up in a check's findings, each with the way in which it is stored."""
    return {name: known.storage for known in KNOWN_VALUES if known.applies_to(check) for name in known.names}


def needs_of(check: Definition) -> Iterator[Need]:
    """Yield the values that a check's definition makes readers need: from its own findings, and from those of the checks that it names."""
    for name, storage in known_values_of(check).items():
        yield Need(check.id, name, storage, "keeps" if name == SAMPLE_ADDRESSES else "report.picture")
    yield from _needs_of_report(check)
    yield from _needs_of_traits(check)
    for number, entry in enumerate(check.explains, 1):
        for effect, clauses in _effects_of(entry):
            yield from _needs_of_edge(check.id, effect, clauses, f"explains[{number}]")
    for number, entry in enumerate(check.explained_by, 1):
        for cause in entry.checks:
            yield from _needs_of_edge(cause, check.id, entry.when, f"explained_by[{number}]")


def _needs_of_report(check: Definition) -> Iterator[Need]:
    """Yield the values that decide which functions a failure breaks, and those that fill the placeholders of its proof."""
    for allowed_values in check.report.broken_functions.values():
        yield from (Need(check.id, name, "required", "report.breaks") for name in allowed_values)
    proof = check.report.proof
    templates = [(key, getattr(proof, key)) for key in ("run", "run_legacy", "module", "look_for", "section", "line")]
    host_fields = list(proof.hosts)
    for name, by_value in proof.run_for.items():
        yield Need(check.id, name, "required", "report.proof.run_for")
        for variant in by_value.values():
            templates += [("run_for", variant if isinstance(variant, str) else f"{variant.run} {variant.look_for}")]
            host_fields += [] if isinstance(variant, str) else variant.hosts
    yield from (Need(check.id, name, "required", "report.proof.hosts") for name in host_fields)
    for key, template in templates:
        for placeholder in PLACEHOLDER.findall(template):
            if not _SUPPLIED_PLACEHOLDER.fullmatch(placeholder):
                yield Need(check.id, _COMPUTED_PLACEHOLDERS.get(placeholder, placeholder), "required", f"report.proof.{key}")


def _needs_of_traits(check: Definition) -> Iterator[Need]:
    """Yield the values that the keys under `causes` name."""
    traits = check.causes
    fields_by_key = {
        "other_hosts": [traits.other_hosts],
        "except_hosts": [traits.except_hosts],
        "split_by": [traits.split_by],
        "settings": traits.settings,
        "circumstantial": traits.circumstantial if isinstance(traits.circumstantial, list) else [],
    }
    for key, names in fields_by_key.items():
        yield from (Need(check.id, name, "required", f"causes.{key}") for name in names if name)
    for setting in traits.settings:
        yield Need(check.id, majority_field(setting), "if present", "causes.settings")

    if isinstance(traits.per_path, dict):
        yield from (_tested(check.id, name, "causes.per_path") for name in traits.per_path)
    if traits.shows_partition:
        yield from (_tested(check.id, name, "causes.shows_partition") for name in traits.shows_partition.values)
    if traits.needs_confirmation:
        for witness, allowed_values in traits.needs_confirmation.witnesses.items():
            yield from (_tested(witness, name, "causes.needs_confirmation") for name in allowed_values)


def majority_field(setting: str) -> str:
    """Return the field that holds the majority's value of a setting, such as "nsdb.common_root_key" for "nsdb.root_key"."""
    parent, dot, field = setting.rpartition(".")
    return f"{parent}{dot}common_{field}"


def _effects_of(entry: EdgeEntry) -> Iterator[tuple[str, list[Clause]]]:
    """Yield each check that an entry of `explains` leads to, with the conditions of that edge."""
    for check in entry.checks:
        yield check, entry.when
    for mechanism in entry.through:
        for part in mechanisms().get(mechanism, ()):  # the causes package reports an unknown name
            yield from ((check, entry.when + part.when) for check in part.checks)


def _needs_of_edge(cause: str, effect: str, clauses: Iterable[Clause], key: str, are_alternatives: bool = False) -> Iterator[Need]:
    """Yield the values that an edge's conditions test on the findings of its two checks, which are given by ID."""
    for clause in clauses:
        may_be_missing = clause.or_missing or are_alternatives
        tested = [(cause, clause.cause), (effect, clause.effect), (cause, clause.match), (effect, clause.match)]
        yield from (_tested(check, name, key, may_be_missing) for check, name in tested if name)
        yield from _needs_of_edge(cause, effect, clause.any, key, are_alternatives=True)


def _tested(check: str, name: str, key: str, may_be_missing: bool = False) -> Need:
    """Return the need for a value that a condition of the root cause analysis tests."""
    if name in _DERIVED_VALUES:
        return Need(check, name, "if kept", key)
    return Need(check, name, "if present" if may_be_missing else "required", key)
