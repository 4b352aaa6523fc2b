# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Sets of services. There are 131,000 services, so a set is the bits of one number: each IP protocol, each TCP port, each UDP port."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from functools import lru_cache

from .packet import ICMP, TCP, UDP
from .service import PROTOCOL_NAMES, Service

HIGHEST_PORT = 65535
_HIGHEST_PROTOCOL = 255
# The bit of port 0. These bits are never set, so no run of bits spans two protocols.
_FIRST_BIT = {TCP: _HIGHEST_PROTOCOL + 1, UDP: _HIGHEST_PROTOCOL + HIGHEST_PORT + 2}


@dataclass(frozen=True, slots=True)
class Services:
    """A set of services. ICMP stands for pings."""

    bits: int = 0

    def __bool__(self) -> bool:
        return bool(self.bits)

    def __and__(self, other: Services) -> Services:
        return Services(self.bits & other.bits)

    def __or__(self, other: Services) -> Services:
        return Services(self.bits | other.bits)

    def __sub__(self, other: Services) -> Services:
        return Services(self.bits ^ (self.bits & other.bits))

    def __contains__(self, service: Service) -> bool:
        bit = _FIRST_BIT.get(service.protocol or ICMP)
        return bool(self.bits >> (bit + (service.port or 0) if bit else service.protocol or ICMP) & 1)

    def __repr__(self) -> str:
        return f"Services({self})"

    def __str__(self) -> str:
        return ", ".join(self.words())

    def words(self) -> list[str]:
        """Such as ["icmp", "tcp/22", "tcp/8000-8080", "udp"], or ["all"]."""
        return list(_words(self))

    def first(self) -> Service:
        """Of a set that is not empty."""
        bit = _lowest(self.bits)
        for protocol in (UDP, TCP):
            if bit > _FIRST_BIT[protocol]:
                return Service(protocol, bit - _FIRST_BIT[protocol])
        return Service(bit)

    def alike(self, service: Service, tests: Iterable[Services]) -> Services:
        """Those of these services that each of the sets holds if it holds `service`, and lacks if it lacks it."""
        alike = self
        for test in tests:
            alike = alike & test if service in test else alike - test
        return alike


@lru_cache(maxsize=1024)
def services(protocol: int, first_port: int = 1, last_port: int = HIGHEST_PORT) -> Services:
    """One protocol, or a range of its ports if it is TCP or UDP. Numbers that no packet can have are left out."""
    if protocol not in _FIRST_BIT:
        return Services(1 << protocol if 0 < protocol <= _HIGHEST_PROTOCOL else 0)
    first, last = max(first_port, 1), min(last_port, HIGHEST_PORT)
    if first > last:
        return NO_SERVICE
    return Services((1 << last - first + 1) - 1 << _FIRST_BIT[protocol] + first)


def union(sets: Iterable[Services]) -> Services:
    united = NO_SERVICE
    for one in sets:
        united |= one
    return united


NO_SERVICE = Services()
EVERY_SERVICE = union(map(services, range(1, _HIGHEST_PROTOCOL + 1)))
# Agents track, and translate with a router's address, only these.
TRACKED = (services(ICMP), services(TCP), services(UDP))
_UNTRACKED = EVERY_SERVICE - union(TRACKED)


def _lowest(bits: int) -> int:
    return (bits & -bits).bit_length() - 1


@lru_cache(maxsize=256)
def _words(of: Services) -> tuple[str, ...]:
    if of == EVERY_SERVICE:
        return ("all",)
    ping = ["icmp"] if of & services(ICMP) else []
    return (*ping, *_port_words(of, TCP), *_port_words(of, UDP), *_protocol_words(of))


def _port_words(of: Services, protocol: int) -> Iterator[str]:
    name = PROTOCOL_NAMES[protocol]
    ports = (of & services(protocol)).bits >> _FIRST_BIT[protocol]
    while ports:
        first = _lowest(ports)
        last = first + _lowest(~(ports >> first)) - 1
        ports = ports >> last + 1 << last + 1
        if (first, last) == (1, HIGHEST_PORT):
            yield name
        else:
            yield f"{name}/{first}" if first == last else f"{name}/{first}-{last}"


def _protocol_words(of: Services) -> list[str]:
    present, absent = _numbers(of & _UNTRACKED), _numbers(_UNTRACKED - of)
    if len(present) <= len(absent):
        return [f"protocol {number}" for number in present]
    return [f"other protocols but {' and '.join(map(str, absent))}" if absent else "other protocols"]


def _numbers(protocols: Services) -> list[int]:
    return [number for number in range(_HIGHEST_PROTOCOL + 1) if protocols.bits >> number & 1]
