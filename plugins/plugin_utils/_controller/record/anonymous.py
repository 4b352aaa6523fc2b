# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Replace identifying values in a record with consistent aliases, without changing its diagnosis.

Names of hosts, VMs, tenants, users and domains become "host07" or "name12". Words that the parsers depend on are never replaced.
A name that software generated, such as OS_SG_<uuid>_INGRESS, keeps everything but its UUID.

Two IPv4 aliases share as many leading bits as the original addresses. The last octet, the class and network boundaries are preserved, and
no alias begins like an address in the record.

IPv6 addresses, UUIDs and MAC addresses keep common prefixes in the same way, by hexadecimal digit. A MAC address keeps its vendor, and an
IPv6 address its first group.

Public AS numbers become private ones (as_numbers.py).

Special addresses (loopback, link-local, multicast, netmasks) are kept.
"""

from __future__ import annotations

import hashlib
import ipaddress  # not netaddr, which would write some IPv6 pseudonyms with an IPv4 address at their end
import random
import re
import secrets
from collections.abc import Iterable, Iterator
from functools import cache, lru_cache, partial
from itertools import count, groupby, takewhile

from ....module_utils._host.connectivity.probe_resources import ID_PREFIX
from .. import COLLECTION
from .as_numbers import AsAliases

# No name or address contains it. So a text is split there, and each of the strings that JSON repeats is searched only once.
_QUOTE = '"'
_HEX = "[0-9a-fA-F]"
# The start of a word, including after an escape in JSON, such as that of a newline.
_BEGIN = rf"(?:(?<![^\W_])|(?<=\\[nrt])|(?<=\\u{_HEX}{{4}}))"
_END = r"(?![^\W_])"
# A fifth number is a port, as tcpdump prints it.
_IPV4 = rf"{_BEGIN}(?P<ipv4>(?:[0-9]{{1,3}}\.){{3}}[0-9]{{1,3}}){_END}(?!\.[0-9]+\.[0-9])"
# A colon beside a MAC or IPv6 address may be punctuation, as in "addr:ADDRESS: no answer", or continue a longer value.
_MAC = (
    rf"{_BEGIN}(?<!::)(?<!\b{_HEX}{{2}}:)(?P<mac>(?:{_HEX}{{2}}:){{5}}(?:(?:{_HEX}{{2}}:){{14}})?{_HEX}{{2}})"
    rf"{_END}(?!:{_HEX}{{0,4}}:|:{_HEX}{{2}}\b)"
)
_IPV6 = (
    rf"{_BEGIN}(?<!\.)(?<![0-9a-fA-F:]:)(?P<ipv6>(?:{_HEX}{{1,4}}:){{7}}{_HEX}{{1,4}}(?=:[0-9]+{_END}(?!:\w))"  # Java appends the port
    rf"|(?:{_HEX}{{0,4}}:){{2,7}}(?:{_HEX}{{1,4}}|(?<=::))(?!:[:\w]|\.[0-9])){_END}"
)
_UUID = (
    rf"(?:(?<!{_HEX})|{_BEGIN})(?P<uuid>{_HEX}{{8}}(?:-{_HEX}{{4}}){{3}}-{_HEX}{{12}}|{_HEX}{{32}})(?!{_HEX})"
    # interfaces are named after the first digits of a port's UUID
    rf"|(?:(?<=tap|qvo|qvb|qbr|qr-|qg-|ns-)(?P<port>{_HEX}{{8}}-{_HEX}{{2}})|(?<=bgp-)(?P<router>{_HEX}{{7,8}})){_END}"
)
_ADDRESS = f"{_IPV4}|{_MAC}|{_UUID}|{_IPV6}"
# The first group of a UUID, as in the namespace "hm-26403ec6". It is replaced only if the record has a UUID that begins with it.
_SHORT_ID = rf"{_BEGIN}(?!0000)(?P<short>{_HEX}{{8}})(?!{_HEX})"
# The analysis reads an object's role from a name that software generated: Neutron's chains, and the objects of a connectivity test.
_GENERATED_NAME = re.compile(
    rf"{_BEGIN}(?P<generated>OS_[A-Z0-9_]{{1,40}}_{_HEX}{{8}}(?:-{_HEX}{{4}}){{3}}-{_HEX}{{12}}"
    r"(?:_INBOUND|_OUTBOUND|_INGRESS|_EGRESS|_ANTI_SPOOF)?"
    rf"|midonet-diagnostics-{_HEX}{{7}}-until-[0-9]{{8}}T[0-9]{{6}}Z){_END}"
)
_KINDS = ("generated", "ipv4", "mac", "uuid", "port", "router", "ipv6", "short", "name")  # the groups of these patterns, and of names
_ANY_UUID = re.compile(_UUID)
_ANY_ADDRESS = re.compile(_ADDRESS)
_NETWORK = re.compile(rf"{_IPV4}(?:[/_](?P<length>[0-9]{{1,2}}){_END})?")
# chrony prints its source's address in hexadecimal too.
_CHRONY_REFERENCE_ID = re.compile(rf"(?<=^Reference ID    : ){_HEX}{{8}}(?= \(((?:[0-9]{{1,3}}\.){{3}}[0-9]{{1,3}})\))", re.MULTILINE)

# Contexts in which names appear. Each alternative captures the name in its only group.
_NAME_IN_CONTEXT = re.compile(
    r'"(?:[Nn]ame|[Hh]ost|host[Nn]ame|user(?:[Nn]ame)?|login|[Dd]escription|(?:tenant|project)_?[Ii]d|[Pp]roject|lastShutdownDescription'
    r'|fault)" *: *"((?:[^"\\]|\\.)*)"'
    r"|^(?:midonet> )?[a-z-]+ \S+ name (.+?)(?: (?:state|alive|type|addresses|infilter|outfilter) .*)?$"
    r"|^Linux (\S+) [0-9].*$"
    r"|[Hh]ostname:? (\S+?)(?=\\n|\s|$)"
    r"|\bdescription (.+)"
    r"|\b[Uu]ser(?:name)?(?:[=:] ?| )[\"']?([\w.@-]+)"
    r"|://([^\s/:@\"'<>\[\]]+)"
    # the owners of files, and names that were resolved
    r"|^-?[0-9]+ [0-9]+ [0-7]+ (\S+) /"
    r"|^==== underlay\.names [^\n]*\n((?:(?!====)[^\n]*\n)*)",
    re.MULTILINE,
)
_EMAIL_ADDRESS = re.compile(r"[\w.+-]+@[\w-]+\.[\w.-]+")
_LINK = re.compile(r'^[0-9]+: ([^\s:@]+)|"interfaceName" *: *"([^"]*)"|\b(mbgp\w+)', re.MULTILINE)
_WORD = re.compile(r"[^\W_][\w-]*")
_WORD_CHARACTER = re.compile(r"[\w-]")
_LONGEST_RESERVED_WORD = 200  # an upper bound
_TOP_LEVEL_DOMAIN = re.compile(r"(?<=\w)\.[a-zA-Z]{2,}(?=$|[\s,;:/])")
_ALPHANUMERIC_RUN = re.compile(r"[^\W_]+")
_BETWEEN_COLUMNS = re.compile(r"(?:/[0-9]+)? ?")
_ESCAPED = re.compile(r"\\u(00[a-f][0-9a-f]|0[1-9a-f][0-9a-f]{2}|[1-9a-c][0-9a-f]{3})", re.IGNORECASE)

# Not replaced: "this network", loopback, link-local, multicast and netmasks; and where the agent reaches its BGP daemons.
_SPECIAL_NETWORKS = list(map(ipaddress.ip_network, ("0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "172.23.0.0/16", "224.0.0.0/3")))
# First octets by address class. An alias keeps its class, because old routing daemons omit classful prefix lengths.
_CLASSES = (range(1, 127), range(128, 192), range(192, 224))
_WELL_KNOWN_OCTETS = {10, 169, 172, 192}
_MAX_NESTING = 20  # of the groups in the pattern of names; `re` parses them recursively
_HEX_DIGITS = "0123456789abcdef"
_FLIPPED = {"0": "1", "1": "0"}
# The words of a copy's file names, and of the keys that its manifest gets after it was rewritten.
_RECORD_WORDS = (
    "by directory errors evidence format given healthy host hosts json judged last log looks maintenance manifest question recheck"
)
_DESCRIPTIONS = {"ipv4": "an IPv4 address", "ipv6": "an IPv6 address", "mac": "a MAC address", "name": "a name"}


class Aliases:
    """The anonymiser for one record. Call scan() on every text first, and then rewrite() on each.

    Attributes:
        originals_by_alias: The original value of each alias that has been used so far.
    """

    def __init__(self, hosts: Iterable[str], places: Iterable[str] = ()) -> None:
        """Register the names that the inventory provides.

        Args:
            hosts: The inventory host names. The first label of each gets a "host" alias, and its domain gets "name" aliases.
            places: The inventory's names for racks and similar locations.
        """
        self.originals_by_alias: dict[str, str] = {}
        self._kinds_by_original: dict[str, str] = {}
        self._written: set[str] = set()
        self._address_aliases = _AddressAliases()
        self._as_aliases = AsAliases()
        self._alias_of_address = cache(self._address_aliases.alias_of)
        self._host_names: set[str] = set()
        self._other_names: set[str] = set()
        self._interface_names: set[str] = set()
        self._short_ids: set[str] = set()
        self._alias_by_name: dict[str, str] = {}
        self._are_aliases_assigned = False
        self._names_by_first_piece: dict[str, list[str]] = {}
        for host in hosts:
            words = list(_identifying_words(host))
            self._host_names.update(words[:1])
            self._other_names.update(words[1:])
        for place in places:
            self._other_names.update(_identifying_words(place))

    def scan(self, text: str) -> None:
        """Collect the names, short IDs and IPv4 networks to replace in a text, and the interface names, which must be kept."""
        text = _unescaped(text)
        self._as_aliases.scan(text)
        for alternatives in _LINK.findall(text):
            self._interface_names.update(filter(None, alternatives))
        pieces = set(text.split(_QUOTE))
        names = {match[match.lastindex or 0] for match in _NAME_IN_CONTEXT.finditer(text)}  # each alternative has one group
        names.update(address for piece in pieces if "@" in piece for address in _EMAIL_ADDRESS.findall(piece))
        for name in names:
            self._other_names.update(_identifying_words(name))
        text = _QUOTE.join(pieces)
        self._short_ids.update(match[0][:8].lower() for match in _ANY_UUID.finditer(text))
        for address, length in set(_NETWORK.findall(text)):
            self._address_aliases.note_network(address, length)

    def rewrite(self, text: str) -> str:
        """Return the text with names, addresses and IDs replaced by their aliases, keeping columns aligned.

        The first call assigns the aliases, so all texts must have been scanned by then.
        """
        if not self._are_aliases_assigned:
            self._assign_names()
            self._address_aliases.assign_first_octets()
            self._as_aliases.assign()
            self.originals_by_alias |= {f"AS{alias}": f"AS{number}" for number, alias in self._as_aliases.aliases.items()}
            self._are_aliases_assigned = True
        pieces = _unescaped(text).split(_QUOTE)
        distinct = dict.fromkeys(pieces)
        pattern = re.compile(self._pattern_for(_QUOTE.join(distinct)))
        rewritten = {piece: pattern.sub(partial(self._replace, _Columns()), piece) for piece in distinct}
        text = self._as_aliases.rewrite(_QUOTE.join(map(rewritten.__getitem__, pieces)))  # after the names, which may contain one
        # chrony repeats its source's address in hexadecimal, so derive that again from the alias.
        return _CHRONY_REFERENCE_ID.sub(_address_in_hex, text)

    def hidden_values(self) -> dict[str, str]:
        """Return each name, address and ID that has an alias, with its kind in words, such as "a MAC address".

        A short ID without letters is left out, because a counter may equal it.
        """
        kinds = dict.fromkeys(self._alias_by_name, "name") | self._kinds_by_original
        return {original: _DESCRIPTIONS.get(kind, "a UUID") for original, kind in kinds.items() if not original.isdigit()}

    def written_values(self) -> set[str]:
        """Return the aliases that have been used so far, and the values that were kept on purpose, such as special addresses."""
        return set(self._written)

    def _assign_names(self) -> None:
        """Assign an alias such as "host07" or "name12" to each scanned name, except interface names and words that parsers need.

        Names are numbered in sorted order, so that the diagnosis still breaks ties the same way. An alias that equals a real name is
        skipped.
        """
        real_names = set(map(_casefold, self._host_names | self._other_names))
        reserved = _reserved_words().union(map(_casefold, self._interface_names))
        for prefix, names in (("host", self._host_names), ("name", self._other_names - self._host_names)):
            to_replace = sorted(set(map(_casefold, names)) - reserved - self._alias_by_name.keys())
            width = len(str(len(to_replace)))
            candidates = (f"{prefix}{number:0{width}}" for number in count(1))
            free = (alias for alias in candidates if alias not in real_names)
            self._alias_by_name.update(zip(to_replace, free, strict=False))

        # Index the names by their first alphanumeric run ("web" for "web-01"), to find quickly which ones a text may contain.
        for name in self._alias_by_name:
            first_piece = _ALPHANUMERIC_RUN.search(name)
            if first_piece:
                self._names_by_first_piece.setdefault(first_piece[0], []).append(name)

    def _pattern_for(self, text: str) -> str:
        """Build a regular expression that matches any address, and the known names that may occur in this text.

        It also captures any padding that follows, and a prefix length before that, so that columns can be realigned. Without padding, a
        number after a slash is left for the next match: it may begin an address or a UUID, as in Java's NAME/ADDRESS.
        """
        names: set[str] = set()
        for piece in set(_ALPHANUMERIC_RUN.findall(_casefold(text))):
            names.update(self._names_by_first_piece.get(piece, ()))
        value = _ADDRESS
        if names:
            any_name = _any_of(names)
            # A host "c2" must not take the first byte of a MAC address. The pattern of IPv6 is too loose to go before the names.
            value = rf"{_IPV4}|{_MAC}|{_UUID}|{_BEGIN}(?P<name>(?i:{any_name})){_END}|{_IPV6}"
        return rf"(?:{_GENERATED_NAME.pattern}|{value}|{_SHORT_ID})(?:(?P<length>/[0-9]+)?(?P<blanks>  +))?"

    def _replace(self, columns: _Columns, match: re.Match[str]) -> str:
        """Return the alias for a matched name or address, adjusting any padding after it so that the next column stays aligned."""
        groups = match.groupdict()
        kind = next(kind for kind in _KINDS if groups.get(kind) is not None)
        original = match[kind]
        if kind == "short" and original.lower() not in self._short_ids:
            return match[0]
        if kind == "name" and (word := _word_around(match, kind).lower()) in _reserved_words():
            self._written.add(word)  # such as the key "local_redirect_chain_id", if something is named "local_redirect"
            return match[0]
        alias = self._alias_of(kind, original)
        return alias + (match["length"] or "") + columns.padding_after(match, len(alias) - len(original))

    def _alias_of(self, kind: str, original: str) -> str:
        """Return the alias of a value of one of the _KINDS, and remember both. In a generated name, only the UUID changes."""
        if kind == "generated":
            alias = _ANY_UUID.sub(lambda uuid: self._alias_of("uuid", uuid[0]), original)
            self._written.add(alias)
            return alias
        alias = self._alias_by_name[_casefold(original)] if kind == "name" else self._alias_of_address(kind, original)
        if alias != original:
            self.originals_by_alias[alias] = original
            self._kinds_by_original[original] = kind
        self._written.add(alias)
        return alias


class _Columns:
    """The alignment of the columns in one text. A value without enough padding borrows from that of the value next to it."""

    def __init__(self) -> None:
        self._previous_end = 0
        self._shift = 0  # characters by which the text after the previous value has moved to the right

    def padding_after(self, match: re.Match[str], growth: int) -> str:
        """Return the blanks to put after the next value, whose alias is `growth` characters longer (or shorter, if negative)."""
        is_adjacent = _BETWEEN_COLUMNS.fullmatch(match.string, self._previous_end, match.start())
        shift = growth + (self._shift if is_adjacent else 0)
        old_width = len(match["blanks"] or "")
        new_width = max(old_width - shift, 1) if old_width else 0
        self._previous_end, self._shift = match.end(), shift + new_width - old_width
        return " " * new_width


class _AddressAliases:
    """Aliases of addresses and IDs. Each digit or bit changes depending on those before it, so common prefixes stay common."""

    def __init__(self) -> None:
        self._secret_key = secrets.token_bytes(16)
        self._first_octet_aliases: dict[int, int] = {}
        # Prefixes, as (first octet, following bits), whose next bit must not flip. This preserves network and broadcast addresses.
        self._prefixes_with_fixed_next_bit: set[tuple[int, str]] = set()

    def note_network(self, address: str, length: str) -> None:
        """Register an IPv4 address from the record, so that the aliases preserve the boundaries of its network.

        For a /8 to /23, the host bits of the network and broadcast addresses are marked as fixed. Longer prefixes need no such care,
        because the last octet never changes.

        Args:
            length: The prefix length that followed the address, or "" to guess it.
        """
        first, second, third, last = map(int, address.split("."))
        self._first_octet_aliases[first] = first  # a placeholder until assign_first_octets() picks the alias
        prefix_length = int(length) if length else _implied_prefix_length(second, third, last)
        if not 8 <= prefix_length < 24:
            return
        network_bits = _middle_bits(second, third)[: prefix_length - 8]
        for host_bit in "01":  # the network address, and the broadcast address
            bits = network_bits.ljust(16, host_bit)
            self._prefixes_with_fixed_next_bit.update((first, bits[:depth]) for depth in range(len(network_bits), 16))

    def assign_first_octets(self) -> None:
        """Map each first octet in the record to a random one in the same address class, an unused one while any are left."""
        for octets in _CLASSES:
            used = [octet for octet in octets if octet in self._first_octet_aliases]
            aliases = random.SystemRandom().sample(octets, len(octets))
            # Unused octets come first. Well-known ones, such as 10 and 192, are the last resort.
            aliases.sort(key=lambda octet: (octet in _WELL_KNOWN_OCTETS, octet in self._first_octet_aliases))
            self._first_octet_aliases.update(zip(used, aliases, strict=False))

    def alias_of(self, kind: str, original: str) -> str:
        """Return the alias of an "ipv4", "ipv6" or "mac" address; any other kind is a UUID or the start of one."""
        if kind == "ipv4":
            return self._ipv4_alias(original)
        if kind == "ipv6":
            return self._ipv6_alias(original)
        if kind == "mac":
            return self._mac_alias(original)
        return self._uuid_alias(original)

    def _ipv4_alias(self, original: str) -> str:
        """Return the alias of an IPv4 address, leaving special and invalid addresses unchanged.

        The first octet is substituted and the last is kept. Each bit in between is flipped or not according to a keyed hash of the bits
        before it, so that addresses in one subnet stay in one subnet. The host bits of network and broadcast addresses never flip.
        """
        octets = [int(octet) for octet in original.split(".")]
        if max(octets) > 255:
            return original
        address = ipaddress.IPv4Address(bytes(octets))
        if any(address in network for network in _SPECIAL_NETWORKS):
            return original

        first, second, third, last = octets
        bits = _middle_bits(second, third)
        new_bits = ""
        for depth, bit in enumerate(bits):
            leading_bits = bits[:depth]
            is_fixed = (first, leading_bits) in self._prefixes_with_fixed_next_bit
            flips = not is_fixed and self._keyed_hash(f"{first} {leading_bits}").digest()[0] % 2 == 1
            new_bits += _FLIPPED[bit] if flips else bit
        return f"{self._first_octet_aliases.get(first, first)}.{int(new_bits[:8], 2)}.{int(new_bits[8:], 2)}.{last}"

    def _ipv6_alias(self, original: str) -> str:
        """Return the alias of an IPv6 address, which keeps its first group and its zeros; special addresses are unchanged."""
        try:
            address = ipaddress.IPv6Address(original)
        except ValueError:  # such as a time of day, which also has colons
            return original
        if address.is_loopback or address.is_multicast or address.is_unspecified:
            return original
        digits = address.packed.hex()
        new_digits = digits[:4] + self._shift_digits(digits[4:], keep_zeros=True)
        return str(ipaddress.IPv6Address(bytes.fromhex(new_digits)))

    def _mac_alias(self, original: str) -> str:
        """Return a MAC address with its last three bytes scrambled, unless it is multicast or all zeros."""
        digits = original.replace(":", "").lower()
        is_multicast = int(digits[1], 16) % 2 == 1
        is_unset = not digits.strip("0")
        if is_multicast or is_unset:
            return original
        new_digits = digits[:-6] + self._shift_digits(digits[-6:])
        return bytes.fromhex(new_digits).hex(":")

    def _uuid_alias(self, original: str) -> str:
        """Return the alias of a UUID, or of the start of one as in a tap name, keeping its dashes and zeros in place."""
        if original.startswith(ID_PREFIX):  # a connectivity test made up this ID, and the analysis recognises its objects by it
            return original
        new_digits = iter(self._shift_digits(original.replace("-", "").lower(), keep_zeros=True))
        return "".join("-" if character == "-" else next(new_digits) for character in original)

    def _shift_digits(self, digits: str, keep_zeros: bool = False) -> str:
        """Scramble hexadecimal digits so that inputs with a common prefix still have a common prefix.

        Each digit is rotated by a keyed hash of the digits before it. With `keep_zeros`, zeros stay, and no other digit becomes zero.
        """
        alphabet = _HEX_DIGITS[1:] if keep_zeros else _HEX_DIGITS
        shifted = ""
        hash_so_far = self._keyed_hash()
        for digit in digits:
            if digit in alphabet:
                distance = hash_so_far.digest()[0]
                shifted += alphabet[(alphabet.index(digit) + distance) % len(alphabet)]
            else:
                shifted += digit
            hash_so_far.update(digit.encode())
        return shifted

    def _keyed_hash(self, text: str = "") -> hashlib.blake2b:
        """Return a hash of one byte that cannot be predicted without this instance's secret key."""
        return hashlib.blake2b(text.encode(), key=self._secret_key, digest_size=1)


def _middle_bits(second_octet: int, third_octet: int) -> str:
    """Format the two middle octets of an IPv4 address as a string of 16 bits."""
    return f"{second_octet:08b}{third_octet:08b}"


def _implied_prefix_length(second: int, third: int, last: int) -> int:
    """Guess the prefix length of an address from its last three octets: trailing zero octets are the host part."""
    if third or last:
        return 24
    return 16 if second else 8


def _address_in_hex(match: re.Match[str]) -> str:
    """Format the IPv4 address in the match's first group as eight hexadecimal digits, like chrony's reference ID."""
    return "".join(f"{int(octet):02X}" for octet in match[1].split("."))


def _identifying_words(text: str) -> Iterator[str]:
    """Yield the words in a name that need an alias, skipping generated names, addresses, numbers and top-level domains.

    For example, "web-01.acme.com" yields "web-01" and "acme".
    """
    text = _GENERATED_NAME.sub(" ", text)
    for word in _WORD.findall(_TOP_LEVEL_DOMAIN.sub(" ", _ANY_ADDRESS.sub(" ", text))):
        if not word.isdigit():
            yield word.rstrip("-_")


def _any_of(words: Iterable[str], depth: int = 0) -> str:
    """Build a regular expression that matches any of the words, and tries the longest first.

    Words with a common start share a branch, because `re` would otherwise try thousands of alternatives at each position.
    """
    ordered = sorted(words, reverse=True)  # a word comes after the longer ones that begin with it
    if len(ordered) == 1 or depth == _MAX_NESTING:
        return "|".join(map(re.escape, ordered))
    branches = []
    for _first_character, group in groupby(ordered, key=lambda word: word[:1]):
        similar = list(group)
        start = _common_start(similar[0], similar[-1])  # they are sorted
        branches.append(f"{re.escape(start)}(?:{_any_of((word[len(start) :] for word in similar), depth + 1)})")
    return "|".join(branches)


def _common_start(first: str, second: str) -> str:
    pairs = zip(first, second, strict=False)
    return "".join(character for character, _same in takewhile(lambda pair: pair[0] == pair[1], pairs))


def _word_around(match: re.Match[str], group: str) -> str:
    """Return the text of a group, extended on both sides over letters, digits, underscores and dashes."""
    text = match.string
    start, end = match.span(group)
    while start > 0 and _WORD_CHARACTER.match(text, start - 1) and end - start < _LONGEST_RESERVED_WORD:
        start -= 1
    while _WORD_CHARACTER.match(text, end) and end - start < _LONGEST_RESERVED_WORD:
        end += 1
    return text[start:end]


def _casefold(text: str) -> str:
    """Fold case as case-insensitive regular expressions do; lower() differs from them for Turkish and Greek."""
    if text.isascii():
        return text.lower()
    return "".join(map(_casefold_character, text))


def _casefold_character(character: str) -> str:
    """Fold one character to exactly one lower-case character, by way of upper case so that variants such as final sigma agree."""
    upper = character.upper()
    single = upper if len(upper) == 1 else character
    return single.lower()[0]


def _unescaped(text: str) -> str:
    """Decode JSON's escapes of non-ASCII characters, so that a name has the same spelling in JSON and in plain text."""
    return _ESCAPED.sub(lambda match: chr(int(match[1], 16)), text)


@lru_cache(maxsize=1)
def _reserved_words() -> frozenset[str]:
    """Return the words in the collection's host code and roles, which must not be replaced because parsers may depend on them."""
    files = [*(COLLECTION / "plugins/module_utils/_host").rglob("*.*"), *(COLLECTION / "roles").glob("*/*.yml")]
    files += (COLLECTION / "roles").glob("*/checks/*.yml")
    files += (COLLECTION / "roles").glob("*/files/*.*")
    words = set(_RECORD_WORDS.split())
    for file in files:
        if file.suffix in (".awk", ".py", ".sh", ".yml"):
            words.update(re.findall(r"(?<![a-z0-9])[a-z][a-z_-]*(?![a-z0-9])", file.read_text("utf-8").lower()))
    return frozenset(words)
