# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tunnel zones, the tunnel ends of each agent host, the ports that carry the tunnels, and probes between them."""

from __future__ import annotations

import math
import statistics
from array import array
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import lru_cache
from typing import Annotated, Literal, TypedDict

from .....module_utils._host.facts.links import Growth as LinkGrowth
from .....module_utils._host.facts.probes import PING_HEADERS
from .. import ip
from ..entry import UNMEASURED, HostEntry, Measured, PairEntry
from ..hosts import NO_SECOND_ROUND, Entry, Facts, Fleet, Host, Lists, about, host_of, is_ipv4, most_common
from ..underlay.packet_filter import Stopped, stopped_pings
from ..underlay.routing import Networks, RouteTable

_OTHER_RUN = "hosts from different runs did not probe each other"


class Overlay(TypedDict):
    zones: Annotated[int | None, "Tunnel zones of any type."]
    overlay_zones: Annotated[int | None, "Tunnel zones of type gre or vxlan, which carry the overlay."]
    zone_names: Annotated[list[str] | None, "Names of the overlay zones."]
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."]


class Endpoint(HostEntry):
    zone: Annotated[str | None, "Id of the tunnel zone."]
    zone_name: Annotated[str | None, "Name of the tunnel zone."]
    zone_type: Annotated[Literal["gre", "vxlan"] | None, "Type of the tunnel zone."]
    address: Annotated[str | None, "The host's zone address in NSDB."]
    address_on_host: Annotated[bool | None, "Whether an interface of the host holds the address."]
    link: Annotated[str | None, "Interface that holds the address; without zones, the one towards the NSDB."]
    link_up: Annotated[bool | None, "Whether that interface is administratively up."]
    mtu: Annotated[int | None, "MTU of that interface, in bytes."]
    overhead: Annotated[int | None, "Bytes that a tunnel of this type adds to a packet: 50 for vxlan, 46 for gre."]
    common_mtu: Annotated[
        int | None,
        "The most frequent MTU of tunnel interfaces in the zone, in bytes; without zones, of the interfaces in its network.",
    ]
    members: Annotated[int | None, "Hosts of the inventory in the zone; without zones, interfaces in the network."]
    same_address: Annotated[int | None, "Members of the zone with this address, this host included."]
    owner: Annotated[str | None, "Another inventory host that holds the address; empty when there is none."]
    in_common_subnet: Annotated[
        bool | None,
        "Whether the address lies in a subnet of several members, or the host has no address that does.",
    ]
    common_subnet: Annotated[str | None, "The subnet of most members; without zones, that of the interface."]


class TunnelPort(HostEntry):
    name: Annotated[str, "Name of the port."]
    zone_type: Annotated[str, "Type of tunnels that it carries."]
    present: Annotated[bool | None, "Whether the datapath has it."]
    rx_packets: Annotated[int | None, "Packets received since the port was made."]
    rx_errors: Annotated[int | None, "Receive errors since the port was made."]
    rx_dropped: Annotated[int | None, "Received packets dropped since the port was made."]
    tx_packets: Annotated[int | None, "Packets sent since the port was made."]
    tx_errors: Annotated[int | None, "Send errors since the port was made."]
    tx_dropped: Annotated[int | None, "Packets to be sent that were dropped since the port was made."]
    delta: Annotated[LinkGrowth | None, "Growth of the counters between the two samples; null without a second sample or after a reset."]
    has_machines: Annotated[bool, "It is a compute host."]


class TunnelPair(PairEntry):
    from_address: Annotated[str, "Tunnel address of host."]
    to_address: Annotated[str, "Tunnel address of peer."]
    link: Annotated[str | None, "Interface with the tunnel address of host."]
    sent: Annotated[int | None, "Small packets sent."]
    received: Annotated[int | None, "Answers to small packets."]
    loss_ratio: Annotated[float | None, "Share of small packets without answer, 0 to 1."]
    rtt_avg_ms: Annotated[float | None, "Average round trip of small packets, in milliseconds."]
    both_ways_sent: Annotated[int | None, "Small packets that either of the two sent to the other, as far as any were answered (count)."]
    both_ways_lost: Annotated[int | None, "Those of them that were not answered (count)."]
    both_ways_loss_ratio: Annotated[float | None, "Their share, 0 to 1; null when nothing was answered."]
    usual_rtt_ms: Annotated[float | None, "Average round trip of small packets between the middle one of all pairs, in milliseconds."]
    full_size_bytes: Annotated[int | None, "Size of the full-size packets on the wire, IP header included, in bytes."]
    full_size_sent: Annotated[int | None, "Full-size packets sent."]
    full_size_traced: Annotated[
        bool,
        "Whether a trace of the way with packets of that size, which is made when no ping was answered, reached the peer.",
    ]
    full_size_received: Annotated[int | None, "Answers to full-size packets."]
    full_size_loss_ratio: Annotated[float | None, "Share of full-size packets without answer, 0 to 1."]
    full_size_error: Annotated[
        str | None,
        "The error for a full-size ping: message_too_long (local) or frag_needed (from a router).",
    ]
    path_mtu: Annotated[int | None, "MTU that a router or the kernel named, in bytes."]
    filtered: Annotated[Stopped, "Which pings between the two a packet filter drops, where any were lost."]
    measured: Annotated[Measured, "Whether tunnel packets get through where pings do not."]


class TunnelFacts(TypedDict):
    overlay: Annotated[Overlay | None, "Tunnel zones as a whole."]
    tunnel_endpoints: Annotated[
        list[Endpoint] | None,
        "The tunnel end of every agent host in every overlay zone; one entry for each agent host when the API returned nothing: with "
        "null leaves, or with the interface towards the NSDB when its MTU is smaller than that of most in its network; null "
        "where no host runs MidoNet.",
    ]
    tunnel_ports: Annotated[
        list[TunnelPort],
        "The datapath ports that carry tunnels: the one of the zone's type for each agent host, both when the type is not known.",
    ]
    tunnel_pairs: Annotated[
        list[TunnelPair] | None,
        "Probes from one tunnel address to another; null when no second round was made: pairs that were planned (sampled in large"
        " fleets) or made.",
    ]


# Bytes that a tunnel adds to a packet of a virtual machine: outer IP, and UDP+VXLAN+Ethernet or GRE with key+Ethernet.
OVERHEAD = {"vxlan": 50, "gre": 46}
PORT_OF_TYPE = {"gre": "tngre-overlay", "vxlan": "tnvxlan-overlay"}
FULL_MESH = 30  # up to this size, every host probes all others
_COUNTERS = ("rx_packets", "rx_errors", "rx_dropped", "tx_packets", "tx_errors", "tx_dropped")


def build(fleet: Fleet, endpoints: list[Entry], plan: dict[str, list[str]]) -> Lists:
    ends = {entry["host"]: entry for entry in endpoints if entry["address"]}
    topology = fleet.shared("overlay.tunnel_zones")
    state = "known" if fleet.rows("members") is not None else "unknown"
    return {
        "overlay": (_overlay(fleet), about(state, fleet.topology_reason, shared=topology)),
        "tunnel_endpoints": (
            endpoints,
            about(state, fleet.topology_reason, ("underlay.ip_addr", "underlay.ip_link"), topology),
        ),
        "tunnel_ports": (_ports(fleet, endpoints), about("known", "", ("overlay.datapath",), topology)),
        "tunnel_pairs": _pairs_with_source(fleet, ends, plan),
    }


def _overlay(fleet: Fleet) -> Entry:
    zones = fleet.topology["zones"]
    if zones is None:
        return {"zones": None, "overlay_zones": None, "zone_names": None, "reason": fleet.topology_reason}
    overlay = [zone for zone in zones if str(zone.get("type") or "").lower() in OVERHEAD]
    if not overlay and not fleet.is_complete("overlay.tunnel_zones", "topology.rest"):
        return {"zones": None, "overlay_zones": None, "zone_names": None, "reason": fleet.topology_reason}
    return {
        "zones": len(zones),
        "overlay_zones": len(overlay),
        "zone_names": sorted(str(zone.get("name") or zone.get("id")) for zone in overlay),
        "reason": None,
    }


def overlay_zones(fleet: Fleet) -> dict[str, Facts]:
    """Zones that carry tunnels between agents, by id; a zone of type vtep does not."""
    return {zone["id"]: zone for zone in fleet.rows("zones") or () if zone.get("id") and str(zone.get("type") or "").lower() in OVERHEAD}


def endpoints_of(fleet: Fleet) -> list[Entry]:
    """The tunnel end of every host in every overlay zone."""
    members = fleet.rows("members")
    if members is None:
        return _without_zones(fleet)
    zones = overlay_zones(fleet)
    entries = []
    for member in members:
        host = fleet.by_name.get(fleet.member(str(member.get("host_id"))))
        zone = zones.get(str(member.get("zone")))
        if host is not None and zone is not None:
            entries.append(_endpoint(fleet, host, zone, member))
    _compare_within_zones(entries)
    return sorted(entries, key=lambda entry: (entry["host"], entry["zone"]))


def _no_endpoint(host: Host, reason: str) -> Entry:
    return {**_EMPTY_ENDPOINT, "host": host.name, "reason": reason}


def _without_zones(fleet: Fleet) -> list[Entry]:
    """Fallback without tunnel zones: find interfaces towards NSDB whose MTU is below the majority's in their network.

    Hosts on one network must agree on the MTU, because no router can report an oversized packet. A matching MTU says nothing about
    tunnels, so all other hosts stay unknown.
    """
    mtus: dict[str, list[int]] = {}
    for host in fleet.hosts:
        for row in host.rows("addresses"):
            mtu, network = _mtu(host, row), _subnet(row.get("address"), row.get("prefix_length"))
            # Every interface has an address in fe80::/64, whatever network it is on.
            if mtu is not None and network and row.get("scope") != "link":
                mtus.setdefault(network, []).append(mtu)
    most = {network: _most_agree(found) for network, found in mtus.items()}
    # Between just two interfaces, other networks break the tie.
    usual = {one[0] for one in most.values() if one}
    most |= {network: (max(found), 2) for network, found in mtus.items() if len(found) == 2 and usual & {*found} == {max(found)}}
    return [{**_no_endpoint(host, fleet.topology_reason), **_below_its_network(host, most)} for host in fleet.agents]


def _most_agree(mtus: list[int]) -> tuple[int, int] | None:
    """The majority MTU and the number of interfaces; None if there is no majority."""
    common = most_common(mtus)
    return None if common is None or 2 * mtus.count(common) <= len(mtus) else (common, len(mtus))


def _below_its_network(host: Host, most: Mapping[str, tuple[int, int] | None]) -> Entry:
    """The interface towards NSDB, if its MTU is smaller than that of more than half of its network."""
    for row in host.rows("addresses"):
        mtu, network = _mtu(host, row), _subnet(row.get("address"), row.get("prefix_length"))
        others = most.get(network)
        if mtu is not None and others is not None and mtu < others[0] and row["link"] == _towards_zookeeper(host):
            return {"link": row["link"], "mtu": mtu, "common_mtu": others[0], "members": others[1], "common_subnet": network}
    return {}


def _towards_zookeeper(host: Host) -> str | None:
    """The first interface that leads to the agent's ZooKeeper servers."""
    table = RouteTable.of(host)
    servers = host.agent_config.get("zookeeper_servers") or ()
    ways = (table.lookup(address) for server in servers if is_ipv4(address := host_of(server)))
    return next((str(way["link"]) for way in ways if way and way.get("link")), None)


def _mtu(host: Host, row: Facts) -> int | None:
    link = host.link(row.get("link"))
    return link and link["mtu"]


_EMPTY_ENDPOINT: Entry = dict.fromkeys(
    ("zone", "zone_name", "zone_type", "address", "address_on_host", "link", "link_up", "mtu", "overhead", "common_mtu", "members",
     "same_address", "owner", "in_common_subnet", "common_subnet", "reason")
)  # fmt: skip


def _endpoint(fleet: Fleet, host: Host, zone: Facts, member: Facts) -> Entry:
    address = str(member.get("address") or "")
    row = next((row for row in host.rows("addresses") if row.get("address") == address), None)
    name = None if row is None else _carrier(host, row)
    link = host.link(name)
    kind = str(zone.get("type") or "").lower()
    owner = fleet.named(address)
    silent = [part for part, known in (("addresses", host.facts["addresses"]), ("links", host.links)) if known is None]
    silent += ["addresses"] if row is None and not host.is_complete("addresses") else []
    return {
        **_EMPTY_ENDPOINT,
        "host": host.name,
        "zone": zone["id"],
        "zone_name": zone.get("name"),
        "zone_type": kind,
        "address": address or None,
        "prefix_length": row.get("prefix_length") if row else None,
        "others": [str(row.get("address")) for row in host.rows("addresses") if row.get("address") != address],
        "address_on_host": True if row else None if host.get("addresses") is None or not host.is_complete("addresses") else False,
        "link": name,
        "link_up": link.get("admin_up") if link else None,
        "mtu": link.get("mtu") if link else None,
        "overhead": OVERHEAD[kind],
        "owner": owner if owner != host.name else "",
        "reason": host.why(silent[0]) if silent else None if row else "the host does not have its tunnel address",
    }


def _carrier(host: Host, row: Facts) -> str | None:
    """The interface that carries an address's tunnels. An address on lo or a dummy can be reached over any route."""
    name: str | None = row.get("link")
    link = host.link(name)
    return _towards_zookeeper(host) or name if name == "lo" or (link and link["kind"] == "dummy") else name


def _compare_within_zones(entries: list[Entry]) -> None:
    by_zone: dict[str, list[Entry]] = {}
    for entry in entries:
        by_zone.setdefault(entry["zone"], []).append(entry)
    for members in by_zone.values():
        mtu = most_common(entry["mtu"] for entry in members if entry["mtu"] is not None)
        subnets = Counter(text for entry in members if (text := _subnet(entry["address"], entry.get("prefix_length"))))
        subnet = most_common(subnets.elements())
        shared = Networks(text for text, number in subnets.items() if number > 1)
        uses = Counter(entry["address"] for entry in members if entry["address"])
        for entry in members:
            entry["common_mtu"] = mtu
            entry["members"] = len(members)
            entry["same_address"] = uses[entry["address"]] if entry["address"] else None
            entry["common_subnet"] = subnet
            entry["in_common_subnet"] = _in_company(entry["address"], entry.pop("others", ()), shared)
            entry.pop("prefix_length", None)


def _in_company(address: str | None, others: Sequence[str], shared: Networks) -> bool | None:
    """Whether the address lies in a subnet of several members (`shared`), or the host has none that does.

    A zone may span racks, and a rack may have only one agent. An address is only suspicious if the host shares a different network with
    other members.
    """
    if not address:
        return None
    return address in shared or not any(other in shared for other in others)


def _subnet(address: str | None, length: int | None) -> str:
    if not address or length is None:
        return ""
    return ip.subnet(address, length)


def _ports(fleet: Fleet, endpoints: list[Entry]) -> Iterator[Entry]:
    types: dict[str, set[str]] = {}
    for entry in endpoints:
        if entry["zone_type"]:
            types.setdefault(entry["host"], set()).add(entry["zone_type"])
    return (_port(host, kind) for host in fleet.agents for kind in sorted(types.get(host.name) or PORT_OF_TYPE))


def _port(host: Host, kind: str) -> Entry:
    name = PORT_OF_TYPE[kind]
    port: Facts = host.tunnel_ports.get(name, {})
    known = host.port_names is not None and (name in host.port_names or host.is_complete("datapath"))
    present = name in (host.port_names or ()) if known else None
    return {
        "host": host.name,
        "name": name,
        "zone_type": kind,
        "present": present,
        "reason": host.why("datapath") if present is None else None,
        "has_machines": host.is_in("compute"),
        **{counter: port.get(counter) for counter in _COUNTERS},
        "delta": port.get("delta"),
    }


# --- probes


def offsets(count: int) -> list[int]:
    """The offsets of the peers that each host probes, in a ring of `count` hosts.

    Up to FULL_MESH hosts all others; beyond that 1, 2, 4, …, max(3, log2 count) of them: every host is probed as often as
    it probes, and any two hosts are within that many steps of each other.
    """
    if count <= FULL_MESH:
        return list(range(1, count))
    return [2**power for power in range(max(3, math.ceil(math.log2(count))))]


def sample(names: Sequence[str]) -> dict[str, list[str]]:
    """The peers that each host probes."""
    steps = offsets(len(names))
    return {name: [names[(place + step) % len(names)] for step in steps] for place, name in enumerate(names)}


def plan_probes(ends: dict[str, Entry]) -> dict[str, list[str]]:
    """The tunnel peers of each host that has a tunnel end, per zone sampled."""
    zones: dict[str, list[str]] = {}
    for name, entry in ends.items():
        zones.setdefault(entry["zone"], []).append(name)
    plan: dict[str, list[str]] = {}
    for members in zones.values():
        plan.update(sample(sorted(members)))
    return plan


def plan_fleet_probes(fleet: Fleet) -> dict[str, list[str]]:
    """The tunnel addresses that each host pings when the fleet is collected in slices.

    The sample is drawn from the zones' members as NSDB lists them, dead ones included, so every slice arrives at the same plan
    whichever hosts it has.
    """
    names = {row["id"]: row["name"] or "" for row in fleet.topology["hosts"] or ()}
    plan = {}
    for zone in sorted(overlay_zones(fleet)):
        members = {str(row["host_id"]): row["address"] for row in fleet.topology["members"] or () if row["zone"] == zone and row["address"]}
        for member, peers in sample(sorted(members, key=lambda one: (names.get(one, ""), one))).items():
            if host := fleet.member(member):
                plan[host] = [members[peer] for peer in peers]
    return plan


def payload(entry: Entry) -> int | None:
    """The ping payload, in bytes, that fills the zone's most common MTU."""
    mtu = entry["common_mtu"] or entry["mtu"]
    return mtu - PING_HEADERS if isinstance(mtu, int) and mtu > PING_HEADERS else None


def _pairs_with_source(fleet: Fleet, ends: dict[str, Entry], plan: dict[str, list[str]]) -> tuple[Iterable[Entry] | None, Entry]:
    evidence = ("underlay.ping", "underlay.ping_full_size")
    if not any(host.facts["probes"] or (plan and host.facts["server_pings"]) for host in fleet.agents):
        return None, about("not_applicable", NO_SECOND_ROUND, evidence)
    return _WithBothWays(fleet, _pairs(fleet, ends, plan)), about("known", "", evidence, fleet.shared("overlay.tunnel_zones"))


def _pairs(fleet: Fleet, ends: dict[str, Entry], plan: dict[str, list[str]]) -> Iterator[Entry]:
    owners = {entry["address"]: name for name, entry in ends.items()}
    shares = plan_fleet_probes(fleet)
    # Slices also ping members that turn out to be in no slice, such as decommissioned hosts.
    outsiders = {address for share in shares.values() for address in share} - owners.keys()
    for host in fleet.agents:
        own = ends.get(host.name)
        if own is None or not plan.get(host.name):
            continue
        probes = host.section("probes")
        small = {row.get("peer"): row for row in probes.get("ping") or ()}
        full = {row.get("peer"): row for row in probes.get("ping_full_size") or ()}
        traced = {row.get("peer"): row for row in probes.get("paths") or () if row.get("reached")}
        planned = {ends[peer]["address"]: peer for peer in plan[host.name]}
        if small and planned.keys() - small.keys() and small.keys() <= set(shares.get(host.name, ())):
            planned = {address: owners.get(address, "") for address in shares[host.name]}
        for address in dict.fromkeys(one for one in (*planned, *small, *full) if one not in outsiders):
            peer = planned.get(address) or fleet.named(str(address))
            path = traced.get(address) or {}
            entry = _pair(host, own, (str(address), peer), small.get(address) or {}, full.get(address) or {}, path)
            entry["filtered"] = _filtered(host, fleet.by_name.get(peer), entry)
            yield entry


def _filtered(host: Host, peer: Host | None, entry: Entry) -> Stopped:
    """Which pings the peer's firewall drops, or which replies the host's firewall drops."""
    if (entry["sent"] or 0) <= (entry["received"] or 0) and (entry["full_size_sent"] or 0) <= (entry["full_size_received"] or 0):
        return "none"
    own, other = str(entry["from_address"]), entry["to_address"]
    found = {stopped_pings(peer, own, other), stopped_pings(host, other, own, "ESTABLISHED")}
    return "all" if "all" in found else "some" if "some" in found else "none"


class _WithBothWays:
    """The pairs, with the packet loss between their two hosts added up over the directions that got any reply.

    Every ping crosses the path in both directions, so both hosts' results can be pooled to detect low loss rates. Total loss is a
    different fault, and filtered pings are ignored.
    """

    def __init__(self, fleet: Fleet, entries: Iterable[Entry]) -> None:
        self._counts: dict[str, dict[str, tuple[int, int]]] = {}  # by the two ends in order: sent and lost
        self._times = array("d")
        self._entries = fleet.new_list(map(self._count, entries))
        self._usual = statistics.median(self._times) if self._times else None

    def _count(self, entry: Entry) -> Entry:
        if entry["rtt_avg_ms"] is not None:
            self._times.append(entry["rtt_avg_ms"])
        if entry["sent"] and entry["received"] and entry["filtered"] == "none":
            one, other = _ends(entry)
            sent, lost = self._counts.setdefault(one, {}).get(other, (0, 0))
            self._counts[one][other] = _shared((sent + entry["sent"], lost + max(0, entry["sent"] - entry["received"])))
        return entry

    def __iter__(self) -> Iterator[Entry]:
        for entry in self._entries:
            one, other = _ends(entry)
            sent, lost = self._counts.get(one, {}).get(other, (0, 0))
            entry.update(
                both_ways_sent=sent, both_ways_lost=lost, both_ways_loss_ratio=lost / sent if sent else None, usual_rtt_ms=self._usual
            )
            yield entry


@lru_cache(maxsize=256)
def _shared(counts: tuple[int, int]) -> tuple[int, int]:
    """One object for equal counts, of which a large fleet has over 100,000."""
    return counts


def _probed_others(host: Host) -> bool:
    return host.state("probes") == "known" and bool(host.probes["ping"])


def _ends(entry: Entry) -> tuple[str, str]:
    one, other = entry["host"], entry["peer"] or entry["to_address"]
    return (one, other) if one < other else (other, one)


def _pair(host: Host, own: Entry, to: tuple[str, str], small: Facts, full: Facts, traced: Facts) -> Entry:
    address, peer = to
    size = full["payload_bytes"] + PING_HEADERS if isinstance(full.get("payload_bytes"), int) else None
    return {
        "host": host.name,
        "peer": peer,
        "from_address": own["address"],
        "to_address": address,
        "link": own["link"],
        "sent": small.get("sent"),
        "received": small.get("received"),
        "loss_ratio": small.get("loss_ratio"),
        "rtt_avg_ms": small.get("rtt_avg_ms"),
        "full_size_bytes": size,
        "full_size_sent": full.get("sent"),
        "full_size_received": full.get("received"),
        "full_size_loss_ratio": full.get("loss_ratio"),
        "full_size_error": full.get("error"),
        "full_size_traced": size is not None and (traced.get("path_mtu_bytes") or 0) >= size,
        "path_mtu": full.get("path_mtu"),
        "measured": UNMEASURED,
        "reason": None if small and full else host.why("probes") if small or full or not _probed_others(host) else _OTHER_RUN,
    }
