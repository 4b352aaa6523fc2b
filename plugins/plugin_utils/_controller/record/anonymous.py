# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Replace identifying values in a record with consistent aliases, without changing its diagnosis.

    names        of hosts, VMs, tenants, users, domains: host07, name12. A word that our parsers know is no name.
    IPv4         two addresses share as many leading bits as before; the last number stays, and so do networks and the class.
                 No alias begins like an address of the record.
    IPv6, UUID, MAC   the same by hexadecimal digits; of a MAC the maker stays, of an IPv6 address the first group.

Special addresses (loopback, link-local, multicast, netmasks) are kept. PRIVATE to the collection: may change without notice.
"""

from __future__ import annotations

import hashlib
import ipaddress
import random
import re
import secrets
from collections.abc import Iterable, Iterator
from functools import lru_cache

from .. import COLLECTION

# The start of a word, including after an escaped newline in JSON.
_BEGIN = r"(?:(?<![^\W_])|(?<=\\[nrt]))"
_END = r"(?![^\W_])"
_HEX = "[0-9a-fA-F]"
_IPV4 = rf"{_BEGIN}(?P<ipv4>(?:[0-9]{{1,3}}\.){{3}}[0-9]{{1,3}}){_END}(?!\.[0-9])"
_ADDRESS = (
    rf"{_IPV4}"
    rf"|(?<![:\w])(?P<mac>(?:{_HEX}{{2}}:){{5}}(?:(?:{_HEX}{{2}}:){{14}})?{_HEX}{{2}})(?![:\w])"
    rf"|(?<!{_HEX})(?P<uuid>{_HEX}{{8}}(?:-{_HEX}{{4}}){{3}}-{_HEX}{{12}}|{_HEX}{{32}})(?!{_HEX})"
    # interfaces are named after the first digits of a port's UUID
    rf"|(?:(?<=tap|qvo|qvb|qbr|qr-|qg-)(?P<port>{_HEX}{{8}}-{_HEX}{{2}})|(?<=bgp-)(?P<router>{_HEX}{{7,8}})){_END}"
    rf"|(?<![:\w.])(?P<ipv6>(?:{_HEX}{{0,4}}:){{2,7}}{_HEX}{{0,4}})(?![:\w]|\.[0-9])"
)
_ANY_ADDRESS = re.compile(_ADDRESS)
_NETWORK = re.compile(rf"{_IPV4}(?:[/_](?P<length>[0-9]{{1,2}}){_END})?")
# chrony prints its source's address in hexadecimal too.
_IN_HEX = re.compile(rf"(?<=^Reference ID    : ){_HEX}{{8}}(?= \(((?:[0-9]{{1,3}}\.){{3}}[0-9]{{1,3}})\))", re.MULTILINE)

# Contexts in which names appear.
_NAMED = re.compile(
    r'"(?:[Nn]ame|[Hh]ost|host[Nn]ame|user(?:[Nn]ame)?|login|[Dd]escription|(?:tenant|project)_?[Ii]d|[Pp]roject|lastShutdownDescription)"'
    r' *: *"((?:[^"\\]|\\.)*)"'
    r"|^(?:midonet> )?[a-z-]+ \S+ name (.+?)(?: (?:state|alive|type|addresses|infilter|outfilter) .*)?$"
    r"|^Linux (\S+) [0-9].*$"
    r"|[Hh]ostname:? (\S+?)(?=\\n|\s|$)"
    r"|\bdescription (.+)"
    r"|\b[Uu]ser(?:name)?(?:[=:] ?| )[\"']?([\w.@-]+)"
    r"|([\w.+-]+@[\w-]+\.[\w.-]+)"
    r"|://([^\s/:@\"'<>\[\]]+)"
    # the owners of files, and names that were resolved
    r"|^-?[0-9]+ [0-9]+ [0-7]+ (\S+) /"
    r"|^==== underlay\.names [^\n]*\n((?:(?!====)[^\n]*\n)*)",
    re.MULTILINE,
)
_LINK = re.compile(r'^[0-9]+: ([^\s:@]+)|"interfaceName" *: *"([^"]*)"|\b(mbgp\w+)', re.MULTILINE)
_UNIT = re.compile(r"[^\W_][\w-]*")
_LAST_OF_DOMAIN = re.compile(r"(?<=\w)\.[a-zA-Z]{2,}(?=$|[\s,;:/])")
_PIECE = re.compile(r"[^\W_]+")
_ESCAPED = re.compile(r"\\u(00[a-f][0-9a-f]|0[1-9a-f][0-9a-f]{2}|[1-9a-c][0-9a-f]{3})", re.IGNORECASE)

# Not replaced: "this network", loopback, link-local, multicast and netmasks; and where the agent reaches its BGP daemons.
_MEANT = [ipaddress.ip_network(one) for one in ("0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "172.23.0.0/16", "224.0.0.0/3")]
# First octets by address class. Old routing daemons omit classful prefix lengths.
_CLASSES = (range(1, 127), range(128, 192), range(192, 224))
_WELL_KNOWN = {10, 169, 172, 192}


class Aliases:
    """First look() at every text, then rewrite() each. `given` has what was replaced so far, by its alias."""

    def __init__(self, hosts: Iterable[str], places: Iterable[str] = ()) -> None:
        """hosts: the inventory names; places: what the inventory calls racks and the like."""
        self.given: dict[str, str] = {}
        self._key = secrets.token_bytes(16)
        names = [list(_units(host)) for host in hosts]
        self._hosts = {unit for name in names for unit in name[:1]}
        self._names = {unit for name in names for unit in name[1:]} | {unit for place in places for unit in _units(place)}
        self._links: set[str] = set()
        self._first: dict[int, int] = {}
        self._steady: set[tuple[int, int, int]] = set()
        self._aliases: dict[str, str] = {}
        self._by_piece: dict[str, list[str]] = {}

    def look(self, text: str) -> None:
        """Collect the names and networks in a text."""
        text = _unescaped(text)
        self._links.update(link for match in _LINK.findall(text) for link in match if link)
        for match in _NAMED.finditer(text):
            self._names.update(_units(match[match.lastindex or 0]))
        for address, length in set(_NETWORK.findall(text)):
            self._see_network(address, length)

    def rewrite(self, text: str) -> str:
        """Apply the aliases, keeping columns aligned."""
        if not self._aliases:
            self._name_all()
        text = _unescaped(text)
        here = {name for piece in set(_PIECE.findall(_folded(text))) for name in self._by_piece.get(piece, ())}
        names = "|".join(re.escape(name) for name in sorted(here, key=lambda name: (-len(name), name)))
        pattern = rf"(?:{_BEGIN}(?P<name>(?i:{names})){_END}|{_ADDRESS})" if names else f"(?:{_ADDRESS})"
        text = re.sub(rf"{pattern}(?P<length>/[0-9]+)?(?P<blanks>  +)?", self._replaced, text)
        return _IN_HEX.sub(lambda match: "".join(f"{int(number):02X}" for number in match[1].split(".")), text)

    def _see_network(self, address: str, length: str) -> None:
        first, second, third, last = map(int, address.split("."))
        self._first[first] = first
        # Without a prefix length, trailing zero octets are the host part.
        bits = int(length) if length else 24 if last or third else 16 if second else 8
        if not 8 <= bits < 24:
            return
        hosts = (1 << (24 - bits)) - 1
        middle = second << 8 | third
        for end in (middle & ~hosts, middle | hosts):
            self._steady.update((first, depth, end >> (16 - depth)) for depth in range(bits - 8, 16))

    def _name_all(self) -> None:
        """Number hosts in name order, so that ties are still broken the same way."""
        taken = {_folded(name) for name in self._hosts | self._names}
        ordinary = _ordinary_words() | {_folded(link) for link in self._links}
        for word, names in (("host", self._hosts), ("name", self._names - self._hosts)):
            wanted = sorted({_folded(name) for name in names} - ordinary - self._aliases.keys())
            width = len(str(len(wanted)))
            free = (alias for number in range(1, 10**9) if (alias := f"{word}{number:0{width}}") not in taken)
            self._aliases.update(zip(wanted, free, strict=False))
        self._aliases.setdefault("", "")
        for name in self._aliases:
            for piece in _PIECE.findall(name)[:1]:
                self._by_piece.setdefault(piece, []).append(name)
        for numbers in _CLASSES:
            unused = [number for number in numbers if number not in self._first and number not in _WELL_KNOWN]
            random.SystemRandom().shuffle(unused)
            self._first.update(zip([number for number in numbers if number in self._first], unused, strict=False))

    def _replaced(self, match: re.Match[str]) -> str:
        kind = next(kind for kind in ("ipv4", "mac", "uuid", "port", "router", "ipv6", "name") if match.groupdict().get(kind) is not None)
        old = match[kind]
        new = self._aliases[_folded(old)] if kind == "name" else self._address(kind, old)
        if new != old:
            self.given[new] = old
        blanks = match["blanks"] and " " * max(len(old) + len(match["blanks"]) - len(new), 1)
        return new + (match["length"] or "") + (blanks or "")

    def _address(self, kind: str, old: str) -> str:
        if kind == "ipv4":
            return self._ipv4(old)
        if kind == "ipv6":
            return self._ipv6(old)
        if kind == "mac":
            digits = old.replace(":", "").lower()
            if int(digits[1], 16) % 2 or not digits.strip("0"):  # to several, or none
                return old
            digits = digits[:-6] + self._turned(digits[-6:])
            return ":".join(digits[place : place + 2] for place in range(0, len(digits), 2))
        turned = iter(self._turned(old.replace("-", "").lower(), zeros=True))
        return "".join(digit if digit == "-" else next(turned) for digit in old)

    def _ipv4(self, old: str) -> str:
        first, second, third, last = numbers = [int(number) for number in old.split(".")]
        if max(numbers) > 255 or any(ipaddress.IPv4Address(bytes(numbers)) in network for network in _MEANT):
            return old
        middle, made = second << 8 | third, 0
        for depth in range(16):
            before = middle >> (16 - depth)
            turn = (first, depth, before) not in self._steady and self._chance(f"{first} {depth} {before}") & 1
            made = made << 1 | ((middle >> (15 - depth) & 1) ^ turn)
        return f"{self._first.get(first, first)}.{made >> 8}.{made & 255}.{last}"

    def _ipv6(self, old: str) -> str:
        try:
            address = ipaddress.IPv6Address(old)
        except ValueError:  # a time
            return old
        if address.is_loopback or address.is_multicast or address.is_unspecified:
            return old
        digits = f"{int(address):032x}"
        return str(ipaddress.IPv6Address(int(digits[:4] + self._turned(digits[4:], zeros=True), 16)))

    def _turned(self, digits: str, zeros: bool = False) -> str:
        """Shift each hex digit by an amount derived from the preceding ones. With `zeros`, only zero maps to zero."""
        made = ""
        for place, digit in enumerate(digits):
            number, by = int(digit, 16), self._chance(digits[:place])
            made += f"{(number + by) % 16:x}" if not zeros else f"{(number - 1 + by) % 15 + 1:x}" if number else "0"
        return made

    def _chance(self, of: str) -> int:
        return hashlib.blake2b(of.encode(), key=self._key, digest_size=1).digest()[0]


def _units(text: str) -> Iterator[str]:
    """The identifying words in a name, excluding addresses, numbers and domain suffixes."""
    for unit in _UNIT.findall(_LAST_OF_DOMAIN.sub(" ", _ANY_ADDRESS.sub(" ", text))):
        if not unit.isdigit():
            yield unit.rstrip("-_")


def _folded(text: str) -> str:
    """Fold case as regular expressions do. lower() is not enough for Turkish and Greek."""
    return text.lower() if text.isascii() else "".join((char.upper() if len(char.upper()) == 1 else char).lower()[0] for char in text)


def _unescaped(text: str) -> str:
    """Decode JSON's Unicode escapes."""
    return _ESCAPED.sub(lambda match: chr(int(match[1], 16)), text)


@lru_cache(maxsize=1)
def _ordinary_words() -> frozenset[str]:
    """Words that the parsers depend on, which must not be replaced."""
    files = [*(COLLECTION / "plugins/module_utils/_host").rglob("*.*"), *(COLLECTION / "roles").glob("*/*.yml")]
    texts = (file.read_text("utf-8").lower() for file in files if file.suffix in (".py", ".sh", ".yml"))
    return frozenset(word for text in texts for word in re.findall(r"(?<![a-z0-9])[a-z][a-z_-]*(?![a-z0-9])", text))
