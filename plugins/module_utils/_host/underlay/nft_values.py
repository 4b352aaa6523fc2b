# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the values in nft's output, such as lists, sets and maps, and convert a comparison with them into a rule's condition."""

from __future__ import annotations

import re
from typing import NamedTuple

from .packet_filter import PROTOCOLS, UNLISTED, Match, new_condition, undecidable_condition

CONCATENATION = " . "
CATCH_ALL = "*"
INEQUALITIES = ("<", "<=", ">", ">=")
_TOKEN = re.compile(r'"[^"]*"|\*{3}REDACTED\([\w=,]+\)\*{3}|[{},()|&]|[^\s{},"()|&]+')
_DEPTH_CHANGE = {"{": 1, "}": -1}
_MAX_ELEMENTS = 5000
_HARMLESS_ELEMENT_OPTIONS = ("timeout", "expires", "comment", "counter", "last")
_STATEFUL_ELEMENT_OPTIONS = ("limit", "quota", "ct")
_HIGHEST_PORT = 65535
_NUMBERS = ("port", "source_port", "length", "udp_length")
_MARKS = ("mark", "connection_mark")
_MASKABLE = (*_MARKS, "fragment", "flags")
_BIT_FIELDS = ("flags", "state", "status")


class Element(NamedTuple):
    """An element of a set or map."""

    key: str
    value: list[str]  # the words of a map's value, such as a verdict


class Elements(NamedTuple):
    """The elements of a set or map."""

    listed: list[Element]
    are_known: bool = True  # False if they are too many, or match only within a limit
    may_change: bool = False  # rules add or delete some


class Tokens:
    """The words and punctuation of a rule or set, to be consumed from left to right."""

    def __init__(self, text: str) -> None:
        self._remaining: list[str] = _TOKEN.findall(text)[::-1]

    def peek(self) -> str:
        """Return the next token without consuming it, or "" at the end."""
        return self._remaining[-1] if self._remaining else ""

    def take(self) -> str:
        """Consume and return the next token, or "" at the end."""
        return self._remaining.pop() if self._remaining else ""

    def take_if(self, *tokens: str) -> str:
        """Consume and return the next token if it is one of `tokens`, and otherwise return ""."""
        return self._remaining.pop() if self._remaining and self._remaining[-1] in tokens else ""

    def rest(self) -> list[str]:
        """Consume and return the tokens up to the end or the rule's comment."""
        words = []
        while self.peek() not in ("", "comment"):
            words.append(self.take())
        return words

    def braces(self) -> list[str]:
        """Consume a "{" and everything up to the matching "}", and return what is between them."""
        words = []
        depth = 0
        while self._remaining:
            words.append(self._remaining.pop())
            depth += _DEPTH_CHANGE.get(words[-1], 0)
            if depth == 0:
                break
        return words[1:-1]

    def elements(self) -> Elements:
        """Consume a set or map in braces. An element is "KEY [OPTIONS] [: VALUE]", such as "10.0.0.1 . 22 timeout 1h : accept"."""
        groups: list[list[str]] = [[]]
        for token in self.braces():
            if token == ",":
                groups.append([])
            else:
                groups[-1].append(token)
        are_known = len(groups) <= _MAX_ELEMENTS and not any(word in _STATEFUL_ELEMENT_OPTIONS for words in groups for word in words)
        return Elements([_element(words) for words in groups if words], are_known)

    def value(self) -> str:
        """Consume a value such as "22", "established,related", "(syn | ack)" or "10.0.0.1 . 22", and return it without quotes."""
        words = []
        while True:
            self.take_if("(")
            words.append(self.take().strip('"'))
            self.take_if(")")
            separator = self.take_if(",", "|", ".", "-")
            if not separator:
                return "".join(words)
            words.append(separator if separator in ",-" else f" {separator} ")


def _element(words: list[str]) -> Element:
    if len(words) == 1:
        return Element(words[0].strip('"'), [])
    colon = words.index(":") if ":" in words else len(words)
    end = next((index for index, word in enumerate(words[:colon]) if word in _HARMLESS_ELEMENT_OPTIONS), colon)
    return Element(" ".join(word.strip('"') for word in words[:end]), words[colon + 1 :])


def interface_pattern(name: str) -> str:
    """Convert an nftables interface wildcard (eth*) to the iptables form (eth+)."""
    return name[:-1] + "+" if name.endswith("*") and "***" not in name else name


class Operand(NamedTuple):
    """The left side of a comparison."""

    field: str | None  # as in Match
    mask: str = ""


def set_condition(operand: Operand, operator: str, elements: Elements | None) -> Match:
    """Return the condition that a field is, or with "!=" is not, in a set. `elements` is None for an unknown set."""
    if elements is None or not elements.are_known or operand.field in (None, "status") or operator in INEQUALITIES:
        return undecidable_condition("set")
    keys = [element.key for element in elements.listed]
    if CATCH_ALL in keys or (operand.mask and operand.field not in _MASKABLE):
        return undecidable_condition("set")
    values = [_exact_value(operand, key) for key in keys] + [UNLISTED] * elements.may_change
    if not values:
        return Match(field=operand.field, one_of=[], negated=operator == "!=")
    return new_condition(operand.field, values, negated=operator == "!=")


def value_condition(operand: Operand, operator: str, value: str) -> Match:
    """Return the condition for a comparison with one value. `operator` is "" where nft prints none."""
    field, mask = operand
    if operator == ">" and not value.strip("0x"):
        operator = "!="
    if operator in INEQUALITIES:
        is_port_range = field in _NUMBERS and not mask and value.isdecimal()
        return new_condition(field, [_port_range(operator, int(value))]) if is_port_range else new_condition(None, [value])
    if field in _BIT_FIELDS and operator in ("", "!") and not mask and "|" not in value:
        return new_condition(field, value.split(","), negated=operator == "!")  # any of these bits is set
    if operator == "!" or field == "status" or (mask and field not in _MASKABLE):
        return new_condition(None, [value])
    return new_condition(field, [_exact_value(operand, value)], negated=operator == "!=")


def _exact_value(operand: Operand, value: str) -> str:
    """Convert a value that a field must equal into the form that Match has."""
    fields = str(operand.field).split(CONCATENATION)
    if len(fields) == 1:
        return _exact_part(fields[0], value, operand.mask)
    parts = value.split(CONCATENATION)
    if len(parts) != len(fields):
        return UNLISTED
    return CONCATENATION.join(_exact_part(field, part, operand.mask) for field, part in zip(fields, parts))


def _exact_part(field: str, value: str, mask: str) -> str:
    if field in ("in_link", "out_link"):
        return interface_pattern(value)
    if field == "protocol":
        return PROTOCOLS.get(value, value)
    if field == "flags":
        return f"{_bit_names(value)}/{_bit_names(mask) or 'all'}"
    if field in _MARKS and "/" in value:  # nft prints some masks as a prefix length
        number, _slash, length = value.partition("/")
        return f"{number}/{_prefix_mask(int(length)):#x}" if length.isdecimal() and int(length) <= 32 and not mask else UNLISTED
    return f"{value}/{mask}" if mask else value


def _bit_names(value: str) -> str:
    return ",".join(re.findall(r"[^\s,|()]+", value))


def _prefix_mask(length: int) -> int:
    return (0xFFFFFFFF << (32 - length)) & 0xFFFFFFFF


def _port_range(operator: str, bound: int) -> str:
    """Return the range of ports that satisfies an inequality, such as "0-1023" for "< 1024"."""
    if operator == "<":
        return f"0-{bound - 1}"
    if operator == "<=":
        return f"0-{bound}"
    lowest = bound + 1 if operator == ">" else bound
    return f"{lowest}-{_HIGHEST_PORT}"
