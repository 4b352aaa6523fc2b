"""Turn the traffic that the lab counts into the flows that a real agent would have installed.

The lab counts each pair of addresses and protocol. The agent's masks are wider, so several of these streams share a flow, which
shows the first packet of one of them. A ledger remembers that packet, and keeps the flow's counters from falling when a stream ends.
"""

import json
import os
import zlib
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from formats import flow_masks
from formats.flow_masks import Handling, Packet, Tunnel

from standin.policy import DROPPED, ROUTER, TUNNEL

LEDGER = Path("/run/midonet-flows.json")
UPLINK = "eth2"
ARP_OPERATIONS = {"request": 1, "reply": 2}
PROTOCOLS = {"icmp": flow_masks.ICMP, "tcp": flow_masks.TCP, "udp": flow_masks.UDP}
UNKNOWN_PROTOCOL = 255
TUNNEL_KEY_BITS = 21


class Stream(NamedTuple):
    """The packets that are counted together. `protocol` is nftables' name or a number; for ARP it is the operation."""

    interface: str
    source_mac: str
    destination_mac: str
    source: str
    destination: str
    protocol: str | int
    mark: int = 0
    source_port: int | None = None
    destination_port: int | None = None

    @property
    def is_arp(self):
        return self.protocol in ARP_OPERATIONS


class Count(NamedTuple):
    packets: int
    bytes: int
    idle_s: float


class Switch(NamedTuple):
    """The port number of each interface, and the (interface, tunnel address or None) behind each MAC address."""

    numbers: dict
    places: dict


def tunnel_key(mac):
    """Return the key of the virtual port behind a MAC address. Every host derives the same one."""
    return zlib.crc32(mac.encode()) % 2**TUNNEL_KEY_BITS


def installed(lab, switch, counts, ledger, now_ms):
    """Return the flows for {Stream: Count}, least recently used first, and the ledger for the next call."""
    shared = {}
    for stream, count in counts.items():
        if not stream.is_arp or stream.destination_mac in switch.places:
            shared.setdefault(_flow_name(lab, stream), {})[stream] = count
    entries = {name: _updated(ledger.get(name), members) for name, members in shared.items()}
    flows = []
    for name, entry in entries.items():
        first = Stream(*entry["first"])
        idle_s = min(count.idle_s for count in shared[name].values())
        flow = flow_masks.describe(_packet(lab, switch, first), _handling(lab, first), lab["version"])
        flow.update(actions=_actions(lab, switch, first), packets=entry["packets"], bytes=entry["bytes"])
        flow.update(tcp_flag_names=[], last_used_ms=now_ms - int(1000 * idle_s))
        flows.append(flow)
    return sorted(flows, key=lambda flow: flow["last_used_ms"]), entries


def read_ledger():
    try:
        return json.loads(LEDGER.read_text())
    except (OSError, ValueError):
        return {}


def write_ledger(ledger):
    """Replace the ledger in one step, because several mm-dpctl may run at once."""
    draft = LEDGER.with_suffix(f".{os.getpid()}")
    with suppress(OSError):
        draft.write_text(json.dumps(ledger))
        draft.replace(LEDGER)


def _peer(lab, stream):
    """Return the tunnel address of the host that sent the stream; None if it did not come out of the tunnel."""
    return lab["senders"].get(stream.source_mac) if stream.interface == TUNNEL else None


def _handling(lab, stream):
    if _peer(lab, stream):
        return Handling.FROM_TUNNEL
    if stream.mark:
        return Handling.FILTERED
    crosses_router = stream.interface in (ROUTER, UPLINK) or stream.destination_mac in lab["router_macs"]
    return Handling.ROUTED if crosses_router else Handling.BRIDGED


def _flow_name(lab, stream):
    """Return the fields that the stream's flow matches, as text."""
    handling = _handling(lab, stream)
    if handling is Handling.FROM_TUNNEL:
        return json.dumps([_peer(lab, stream), stream.destination_mac])
    if handling is Handling.BRIDGED and not stream.is_arp:
        return json.dumps([stream.interface, stream.source_mac, stream.destination_mac, stream.protocol])
    return json.dumps(stream)


def _updated(entry, members):
    """Return a flow's ledger entry, increased by its streams' deltas since the last call."""
    if entry is None:
        # The order of arrival is not recorded. ARP precedes the traffic that needs it; otherwise take the stream that paused longest.
        first = max(members, key=lambda stream: (stream.is_arp, members[stream].idle_s))
        entry = {"first": first, "packets": 0, "bytes": 0, "counted": {}}
    updated = {**entry, "counted": {}}
    for stream, count in members.items():
        name = json.dumps(stream)
        old_packets, old_bytes = entry["counted"].get(name, (0, 0))
        has_restarted = count.packets < old_packets
        if has_restarted:
            old_packets = old_bytes = 0
        updated["packets"] += count.packets - old_packets
        updated["bytes"] += count.bytes - old_bytes
        updated["counted"][name] = (count.packets, count.bytes)
    return updated


def _protocol_number(stream):
    if isinstance(stream.protocol, int):
        return stream.protocol
    return {**PROTOCOLS, **ARP_OPERATIONS}.get(stream.protocol, UNKNOWN_PROTOCOL)


def _packet(lab, switch, stream):
    peer = _peer(lab, stream)
    return Packet(
        in_port=switch.numbers[stream.interface],
        source_mac=stream.source_mac,
        destination_mac=stream.destination_mac,
        ether_type=flow_masks.ARP if stream.is_arp else flow_masks.IPV4,
        source=stream.source,
        destination=stream.destination,
        protocol=_protocol_number(stream),
        ports=None if stream.source_port is None else (stream.source_port, stream.destination_port),
        tunnel=Tunnel(tunnel_key(stream.destination_mac), peer, lab["underlay"]) if peer else None,
    )


def _actions(lab, switch, stream):
    """Return a flow's actions: output to a local device or a tunnel, or none to drop. Tunnel packets for another host are dropped."""
    interface, remote = switch.places.get(stream.destination_mac, (None, None))
    if stream.mark & DROPPED or interface not in switch.numbers:
        return []
    if remote is None:
        return [flow_masks.output(switch.numbers[interface])]
    if _peer(lab, stream):
        return []
    return flow_masks.into_tunnel(Tunnel(tunnel_key(stream.destination_mac), lab["underlay"], remote), switch.numbers[interface])
