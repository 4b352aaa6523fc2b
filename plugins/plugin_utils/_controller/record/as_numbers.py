# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Replace public AS numbers with private ones, because a public one names its owner.

An AS number looks like any counter, so it is recognised by its place. Private and reserved numbers stay, and no alias equals one of them.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from itertools import chain

_PRIVATE = (range(64512, 65535), range(4_200_000_000, 2**32 - 1))
_PUBLIC = (range(1, 23456), range(23457, 64496), range(65552, 4_200_000_000))  # 23456 stands in for an AS number of four bytes

_AS = r"[0-9]{1,10}(?:\.[0-9]{1,5})?"  # plain or dotted
_NUMBER = re.compile(rf"(?<![0-9.]){_AS}(?![0-9]|\.[0-9])")

# In each of these patterns, the group that matches has only AS numbers.
_DECLARED = re.compile(
    rf"\"(?i:as_?number|asn|(?:local|peer|remote)_?as)\\?\" *: *(?:\\?\")?({_AS})"
    rf"|\b(?:AS(?: number)?|router bgp|(?:remote|local|peer)-(?:as|AS)(?: is)?|aggregator as|confederation identifier) ({_AS})\b(?!\.[0-9])"
)
_IN_BGP_OUTPUT = re.compile(
    rf"^\S* +4 +({_AS})(?=(?: +[0-9]+){{5}} )"  # a row of the summary
    r"|(?<=  )[0-9]{1,5}((?: [0-9,.{}()\[\]]+)+) [ie?]\r?$"  # a route's weight, path and origin
    r"|\b(?:as-path (?:prepend|exclude|replace)|confederation peers)((?: [0-9.]+)+)"
    r"|\bas-path access-list \S+ (?:seq [0-9]+ )?(?:permit|deny) (.+)"
    rf"|\b(?:AS|as) (?:is )?{_AS}, expected ({_AS})",
    re.MULTILINE,
)
# These may be something else, so they are only replaced if the record has such an AS: a name like AS3320-IN, and a community.
_POSSIBLE = re.compile(r"(?i:(?<![^\W_])asn?[-_]?([0-9]{1,10})(?![^\W_]))")
_COMMUNITY_LINE = re.compile(r"^.*\b(?:ext|large-)?community\b.*", re.MULTILINE)
_COMMUNITY = re.compile(r"(?<![0-9:.])([0-9]{1,10})(?=:[0-9])")
# FRR and Quagga dump the message that they refused. An OPEN has the peer's AS number and router ID.
_DUMP = re.compile(r"^ +(?:[0-9A-F]{8} )*[0-9A-F]{2,8} ?\r?$|(?<=Bad Peer AS\) [24] bytes)(?: [0-9a-f]{2})+", re.MULTILINE)
_BGP_OUTPUT = re.compile(r"^==== bgp\.(?:config|files|log|paths|routes|sessions|summary) .*\n(?:(?!==== ).*\n?)*", re.MULTILINE)


class AsAliases:
    """The aliases of one record's AS numbers. Call scan() on every text first, and then rewrite() on each.

    Attributes:
        aliases: The alias of each public AS number.
    """

    def __init__(self) -> None:
        self.aliases: dict[int, int] = {}
        self._declared: set[int] = set()
        self._seen: set[int] = set()

    def scan(self, text: str) -> None:
        """Collect the AS numbers in a text."""
        self._declared.update(_numbers_in(_DECLARED, text))
        for output in _BGP_OUTPUT.findall(text):
            self._seen.update(_numbers_in(_IN_BGP_OUTPUT, output))

    def assign(self) -> None:
        """Choose the aliases. The routers' own numbers come first, so that they get two bytes even beside a long table."""
        numbers = dict.fromkeys([*sorted(self._declared), *sorted(self._seen)])
        public = (number for number in numbers if any(number in span for span in _PUBLIC))
        free = (alias for alias in chain(*_PRIVATE) if alias not in numbers)
        self.aliases = dict(zip(public, free, strict=False))

    def rewrite(self, text: str) -> str:
        """Return the text with aliases in place of its public AS numbers."""
        if not self.aliases:
            return text
        text = _BGP_OUTPUT.sub(self._rewrite_bgp_output, text)
        return _POSSIBLE.sub(self._replace, _DECLARED.sub(self._replace, text))

    def _rewrite_bgp_output(self, output: re.Match[str]) -> str:
        text = _IN_BGP_OUTPUT.sub(self._replace, output[0])
        text = _COMMUNITY_LINE.sub(lambda line: _COMMUNITY.sub(self._replace, line[0]), text)
        return _DUMP.sub(lambda dump: re.sub(r"\w", "0", dump[0]), text)

    def _replace(self, match: re.Match[str]) -> str:
        """Return a match with aliases for the numbers in its group."""
        start, end = match.span(match.lastindex or 0)
        replaced = _NUMBER.sub(lambda number: str(self.aliases.get(_value(number[0]), number[0])), match.string[start:end])
        return match.string[match.start() : start] + replaced + match.string[end : match.end()]


def _numbers_in(pattern: re.Pattern[str], text: str) -> Iterator[int]:
    for match in pattern.finditer(text):
        yield from map(_value, _NUMBER.findall(match[match.lastindex or 0]))


def _value(number: str) -> int:
    high, _dot, low = number.rpartition(".")
    return (int(high or 0) << 16) + int(low)
