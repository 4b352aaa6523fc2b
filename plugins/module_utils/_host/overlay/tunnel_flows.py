# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A datapath's flows summed by tunnel peer, as the collector's tunnel_flows prints them.

200 of 200 flows at 400017
10.0.3.8 from 3 2452479 836070274 210627 1234 0 4000129
10.0.3.18 to 5 1254578 1501754941 1076664 1351 0 4000176
10.0.3.9 key 41 drops 12
port 7 drops 310
"""

from __future__ import annotations

import re
from typing import Sequence, TypedDict

from ..parsing.lines import Scan
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed


class Peer(TypedDict):
    """Totals of the flows to or from one tunnel address, since each was created."""

    address: str
    direction: str  # to or from
    flows: int
    packets: int
    bytes: int
    large_packets: int  # of flows with 1200 bytes a packet or more
    largest_mean_bytes: int  # of one flow
    dropped_packets: int
    last_used_ms: int  # since boot


class Loss(TypedDict):
    """Packets of flows that lead nowhere."""

    port: int
    kind: str  # drops: they come from the port and are dropped; gone: they go to the port, which does not exist
    packets: int


class KeyDrops(TypedDict):
    """Dropped packets that came from one tunnel address with one key."""

    address: str
    key: int
    packets: int


class TunnelFlows(TypedDict):
    """seen is less than announced when the dump was cut, and 0 when there were too many flows."""

    seen: int | None
    announced: int | None
    at_ms: int  # since boot
    peers: list[Peer]
    losses: list[Loss]
    key_drops: list[KeyDrops]


_HEAD = re.compile(r"([0-9]{1,12}) of ([0-9]{1,12}|\?) flows at ([0-9]{1,15})")
_LOSS = re.compile(r"port ([0-9]{1,10}) (drops|gone) (-?[0-9]{1,25})")
_KEY_DROPS = re.compile(r"([0-9.]{7,15}) key (-?[0-9]{1,20}) drops (-?[0-9]{1,25})")
_PEER = re.compile(r"([0-9]{1,3}(?:\.[0-9]{1,3}){3}) (to|from)" + r" (-?[0-9]{1,25})" * 7)


def parse(text: str) -> Parsed[TunnelFlows]:
    """Parse the totals."""
    scan = Scan(text)
    data: TunnelFlows = {"seen": None, "announced": None, "at_ms": 0, "peers": [], "losses": [], "key_drops": []}
    for line, _stripped in scan.complete_lines():
        if peer := _PEER.fullmatch(line.text):
            data["peers"].append(_peer(peer.groups()))
        elif head := _HEAD.fullmatch(line.text):
            seen, announced, uptime_cs = head.groups()
            data["seen"] = int(seen)
            data["announced"] = maybe_integer(announced)
            data["at_ms"] = 10 * int(uptime_cs)
        elif loss := _LOSS.fullmatch(line.text):
            port, kind, packets = loss.groups()
            data["losses"].append({"port": int(port), "kind": kind, "packets": int(packets)})
        elif drops := _KEY_DROPS.fullmatch(line.text):
            address, key, packets = drops.groups()
            data["key_drops"].append({"address": address, "key": int(key), "packets": int(packets)})
        else:
            scan.reject(line)
    return scan.result(data, understood=data["seen"] is not None)


def _peer(words: Sequence[str]) -> Peer:
    address, direction, flows, packets, size, large, mean, dropped, used = words
    return {
        "address": address,
        "direction": direction,
        "flows": int(flows),
        "packets": int(packets),
        "bytes": int(size),
        "large_packets": int(large),
        "largest_mean_bytes": int(mean),
        "dropped_packets": int(dropped),
        "last_used_ms": int(used),
    }
