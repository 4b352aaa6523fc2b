# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decode rules. An unknown field may decide what a rule matches, so it is kept by name, and the rule is then not simulated."""

from __future__ import annotations

from typing import Any

from ..model import Condition, Rule
from ..model.chains import INVERTS_ALL, MAC_MASKS
from ..model.fields import Dialect, InvertedBy, declared_fields
from .decoding import Malformed, Raw, checked, decode, readers_by_key

_WHOLE_MAC = 2**48 - 1
_NO_MASK = (None, "", -1)


class RuleDecoder:
    """Decodes the rules of one source. Half of a cloud's rules have the condition of another, and share it."""

    def __init__(self, dialect: Dialect) -> None:
        self._dialect: Dialect = dialect
        self._inversions = _inversions_by_flag(dialect)
        self._masks = {field: getattr(keys, dialect) for field, keys in MAC_MASKS.items()}
        readers = readers_by_key(Condition, dialect)
        length_keys = [reader.length_key for of_key in readers.values() for reader in of_key]
        self._known_keys = {*readers, *length_keys, *self._inversions, *self._masks.values()}
        self._conditions: dict[str, Condition] = {}

    def rule(self, raw: Raw, rule_type: object, matches: Raw, **given: Any) -> Rule:
        """Decode a rule. matches: the fields of its condition, plus any unknown fields. given: as for decode(). Raises Malformed."""
        kind = checked(str, rule_type).lower()
        # The first version of the API's media type leaves flowAction empty.
        action = raw.get("flowAction") or raw.get("action")
        after_nat = checked(str, action).lower() if action and kind.endswith("nat") else None
        rule = decode(Rule, self._dialect, raw, type=kind, action=after_nat, condition=self._shared_condition(matches), **given)
        if self._lacks_target(rule):
            raise Malformed(f"a {kind} rule without a target")
        return rule

    def _lacks_target(self, rule: Rule) -> bool:
        """Whether a jump or NAT rule has no target. NAT rules from the API are exempt, because that of 2015.06 hides their targets."""
        if rule.type in ("dnat", "snat"):
            return not rule.nat_targets and self._dialect != "api"
        return rule.type == "jump" and rule.jump_chain is None

    def _shared_condition(self, matches: Raw) -> Condition:
        text = repr(matches)
        if text not in self._conditions:
            self._conditions[text] = self._condition(matches)
        return self._conditions[text]

    def _condition(self, matches: Raw) -> Condition:
        set_keys = [key for key, value in matches.items() if value]
        inverted = sorted(self._inversions[key] for key in set_keys if key in self._inversions and checked(bool, matches[key]))
        unknown = tuple(sorted(key for key in set_keys if key not in self._known_keys))
        condition = decode(Condition, self._dialect, matches, inverted=inverted, unknown_fields=unknown)
        condition.source_mac = _with_mask(condition.source_mac, matches.get(self._masks["source_mac"]))
        condition.destination_mac = _with_mask(condition.destination_mac, matches.get(self._masks["destination_mac"]))
        return condition


def matches_of_node(node: Raw, known_keys: frozenset[str]) -> Raw:
    """For RuleDecoder.rule(): the condition of a rule in NSDB, with the keys beside it that are not known. Raises Malformed."""
    unknown_keys = node.keys() - known_keys
    return {**checked(dict, node.get("condition", {})), **dict.fromkeys(unknown_keys, True)}


def _inversions_by_flag(dialect: Dialect) -> dict[str, str]:
    """By the source's name for a flag, the field of Condition that it negates."""
    inversions = {getattr(INVERTS_ALL, dialect): "all"}
    for field, declaration in declared_fields(Condition).items():
        if isinstance(declaration[-1], InvertedBy):
            inversions[getattr(declaration[-1], dialect)] = field
    return inversions


def _with_mask(mac: str | None, mask: object) -> str | None:
    """Such as "01:00:00:00:00:00/ff00.0000.0000". The API has the mask in this form, and NSDB as a number."""
    if mac is None or mask in _NO_MASK:
        return mac
    if isinstance(mask, str):
        return f"{mac}/{mask.lower()}"
    digits = f"{checked(int, mask) & _WHOLE_MAC:012x}"
    return f"{mac}/{digits[:4]}.{digits[4:8]}.{digits[8:]}"
