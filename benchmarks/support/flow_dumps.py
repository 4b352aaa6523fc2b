# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Expand a small flow dump into a large one in which no two flows are alike.

Plain repetition would favour a reader that caches text, so each copy gets its own addresses, TCP and UDP ports, counters and times. Values
that also repeat in a real cloud stay: datapath ports, tunnel endpoints, tunnel keys and masks. One flow in twelve has no packets.
"""

from __future__ import annotations

import gzip
import lzma
import re
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

# The address of one flow near the middle of each dump.
RARE = "10.253.251.249"

# What differs between flows; addresses and ports that are masks do not. The text before each is the group "before".
_CHANGING = re.compile(
    rb"(?P<before>fa:16:3e:)(?P<mac>[0-9a-f]{2})"
    rb"|(?P<before_address>(?:KeyIPv4\{src|(?<=[0-9], )dst|KeyARP\{sip|tip|NetworkSrc|NetworkDst)=(?!255\.|0\.)[0-9]+\.[0-9]+\.)"
    rb"(?P<address>[0-9]+\.[0-9]+)(?=, )"
    rb"|(?P<before_port>(?:TCP\{src|UDP\{src|SrcPort)=)(?P<port>(?!65535)[0-9]{4,5})(?=, )"
    rb"|(?P<before_packets>packets=)(?P<packets>-?[0-9]+)"
    rb"|(?P<before_size>bytes=)(?P<size>-?[0-9]+)"
    rb"|(?P<before_used>(?:lastUsedTime|Last used time): )(?P<used>[0-9]+)"
)


def open_dump(path: Path):
    """Open a plain, .gz or .xz dump for reading bytes."""
    return {".xz": lzma.open, ".gz": gzip.open}.get(path.suffix, open)(path, "rb")


def flows_of(path: Path) -> list[bytes]:
    """Return the complete flows of a dump."""
    with open_dump(path) as stream:
        data = stream.read()
    mark = b"\n  Flow:\n" if b"\n  Flow:\n" in data else b"\n  Flow\n"
    pieces = data.split(mark)[1:]
    # The last one may have been cut.
    return [mark[1:] + piece + b"\n" for piece in pieces[:-1]]


def template(flow: bytes) -> bytes:
    """Turn a flow into a format string with a placeholder for each value that varies."""
    assert b"%" not in flow
    seen: Counter[str] = Counter()

    def name(found: re.Match[bytes]) -> bytes:
        assert found.lastgroup
        # The second address is another one than the first.
        seen[found.lastgroup] += 1
        again = b"2" if found.lastgroup in ("mac", "address") and seen[found.lastgroup] % 2 == 0 else b""
        return found.group().removesuffix(found[found.lastgroup]) + b"%%(%s%s)s" % (found.lastgroup.encode(), again)

    return _CHANGING.sub(name, flow)


def template_values(number: int) -> dict[bytes, bytes]:
    """Derive the values for a template from the flow's number."""
    # Knuth's multiplicative hash: neighbours differ in all digits.
    mixed = number * 2654435761 & 0xFFFFFFFF
    packets = 0 if number % 12 == 0 else 1 + mixed % 10 ** (1 + number % 5)
    return {
        b"mac": b"%02x" % (mixed >> 7 & 0xFF),
        b"mac2": b"%02x" % (mixed >> 21 & 0xFF),
        b"address": b"%d.%d" % (mixed >> 11 & 0xFF, mixed >> 19 & 0xFF),
        b"address2": b"%d.%d" % (mixed >> 3 & 0xFF, mixed >> 23 & 0xFF),
        b"port": b"%d" % (1024 + mixed % 60000),
        b"packets": b"%d" % packets,
        b"size": b"%d" % (packets * (60 + mixed % 1400)),
        b"used": b"%d" % (0 if packets == 0 else 4000000 + mixed % 90000000),
    }


def with_rare_address(flow: bytes) -> bytes | None:
    """Return the flow with RARE as its inner source address, or None if it has no IPv4 address."""
    # The names of keys also stand in the mask of 5.x, after its match.
    for before in (b"NetworkSrc=", b"KeyIPv4{src=", b"KeyARP{sip="):
        head, found, tail = flow.partition(before)
        if found and b":" not in tail[: tail.index(b",")]:
            return head + found + RARE.encode() + tail[tail.index(b",") :]
    return None


def generate_dump(flows: list[bytes], count: int) -> Iterator[bytes]:
    """Yield the header and `count` flows, of which one near the middle has the address RARE."""
    yield b"%d flows\n" % count
    place = next(at for at in range(count // 2, count) if with_rare_address(flows[at % len(flows)]))
    templates = [template(flow) for flow in flows[:count]]
    for at in range(count):
        flow = templates[at % len(templates)] % template_values(at)
        yield (with_rare_address(flow) or flow) if at == place else flow


def write(flows: list[bytes], count: int, path: Path) -> None:
    """Write a dump of `count` flows that are modelled on the given ones."""
    with path.open("wb", buffering=1 << 20) as stream:
        stream.writelines(generate_dump(flows, count))
