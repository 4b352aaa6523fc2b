# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decode rules and their conditions.

An unknown field might affect what a rule matches, so its name is kept, and the simulation reports the rule as not modelled.
"""

from __future__ import annotations

from typing import Any

from ..model import Condition, Rule
from ..model.chains import INVERTS_ALL, MAC_MASKS
from ..model.fields import Dialect, InvertedBy, declared_fields
from .decoding import Malformed, Raw, decode, readers_by_key, require_type

_ALL_MAC_BITS = 2**48 - 1
_NO_MASK = (None, "", -1)


class RuleDecoder:
    """A decoder for the rules of one source. Half of a cloud's rules repeat another rule's condition, so equal conditions are shared."""

    def __init__(self, dialect: Dialect) -> None:
        """Collect the condition keys of one source format: match fields, prefix lengths, inversion flags and MAC masks."""
        self._dialect: Dialect = dialect
        self._fields_by_inversion_flag = _inversions_by_flag(dialect)
        self._mask_keys = {field: getattr(keys, dialect) for field, keys in MAC_MASKS.items()}
        readers = readers_by_key(Condition, dialect)
        length_keys = [reader.length_key for key_readers in readers.values() for reader in key_readers]
        self._known_keys = {*readers, *length_keys, *self._fields_by_inversion_flag, *self._mask_keys.values()}
        self._conditions: dict[str, Condition] = {}

    def decode_rule(self, raw: Raw, rule_type: object, condition_fields: Raw, **extra_fields: Any) -> Rule:
        """Decode a rule and its condition.

        Args:
            rule_type: The type as the API names it, such as "accept" or "rev_snat", in either case.
            condition_fields: The raw fields of the rule's condition, plus any unknown fields of the rule.
            extra_fields: Fields of Rule that the caller knows from elsewhere, such as chain_id.

        Raises:
            Malformed: A field is missing or invalid, or a jump or NAT rule has no target.
        """
        kind = require_type(str, rule_type).lower()
        # The first version of the API's media type leaves flowAction empty.
        action = raw.get("flowAction") or raw.get("action")
        action_after_nat = require_type(str, action).lower() if action and kind.endswith("nat") else None
        rule = decode(
            Rule, self._dialect, raw, type=kind, action=action_after_nat, condition=self._shared_condition(condition_fields), **extra_fields
        )
        if self._lacks_target(rule):
            raise Malformed(f"a {kind} rule without a target")
        return rule

    def _lacks_target(self, rule: Rule) -> bool:
        """Return whether a jump or NAT rule has no target. NAT rules from the API are exempt, because the 2015.06 API omits targets."""
        if rule.type in ("dnat", "snat"):
            return not rule.nat_targets and self._dialect != "api"
        return rule.type == "jump" and rule.jump_chain is None

    def _shared_condition(self, condition_fields: Raw) -> Condition:
        """Decode a condition, or reuse the Condition of an earlier rule that has identical fields."""
        cache_key = repr(condition_fields)
        if cache_key not in self._conditions:
            self._conditions[cache_key] = self._decode_condition(condition_fields)
        return self._conditions[cache_key]

    def _decode_condition(self, condition_fields: Raw) -> Condition:
        """Decode a rule's condition, recording which fields are inverted and which are unknown, and appending masks to MAC addresses."""
        set_keys = [key for key, value in condition_fields.items() if value]
        inverted = sorted(
            self._fields_by_inversion_flag[key]
            for key in set_keys
            if key in self._fields_by_inversion_flag and require_type(bool, condition_fields[key])
        )
        unknown = tuple(sorted(key for key in set_keys if key not in self._known_keys))
        condition = decode(Condition, self._dialect, condition_fields, inverted=inverted, unknown_fields=unknown)
        condition.source_mac = _with_mask(condition.source_mac, condition_fields.get(self._mask_keys["source_mac"]))
        condition.destination_mac = _with_mask(condition.destination_mac, condition_fields.get(self._mask_keys["destination_mac"]))
        return condition


def raw_condition_fields(node: Raw, known_keys: frozenset[str]) -> Raw:
    """Return the raw condition fields of a rule's NSDB node, for RuleDecoder.decode_rule().

    Each top-level key that is not in `known_keys` is added with the value True, so that the decoder records it as an unknown field.

    Raises:
        Malformed: The node's condition is not a dict.
    """
    unknown_keys = node.keys() - known_keys
    return {**require_type(dict, node.get("condition", {})), **dict.fromkeys(unknown_keys, True)}


def _inversions_by_flag(dialect: Dialect) -> dict[str, str]:
    """Map each inversion flag of a source format to the Condition field that it negates, or to "all" for the whole condition."""
    inversions = {getattr(INVERTS_ALL, dialect): "all"}
    for field, declaration in declared_fields(Condition).items():
        last_annotation = declaration[-1]
        if isinstance(last_annotation, InvertedBy):
            inversions[getattr(last_annotation, dialect)] = field
    return inversions


def _with_mask(mac: str | None, mask: object) -> str | None:
    """Append the mask, if there is one, to a MAC address, as in "01:00:00:00:00:00/ff00.0000.0000".

    The API already gives the mask in this form, whereas NSDB stores it as a number.
    """
    if mac is None or mask in _NO_MASK:
        return mac
    if isinstance(mask, str):
        return f"{mac}/{mask.lower()}"
    digits = f"{require_type(int, mask) & _ALL_MAC_BITS:012x}"
    return f"{mac}/{digits[:4]}.{digits[4:8]}.{digits[8:]}"
