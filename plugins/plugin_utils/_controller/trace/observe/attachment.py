# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The tap or uplink at which an endpoint's traffic enters and leaves the cloud, with the facts of its host."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from functools import cached_property
from itertools import chain
from typing import Final, Literal

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.bgp.model import Router
from .....module_utils._host.facts import HostFacts
from .....module_utils._host.overlay.mm_dpctl import Port as DatapathPort
from .....module_utils._host.overlay.path_flows import Counters, PathFlow, PathFlows
from .....module_utils._host.underlay.links import Link
from .....module_utils._host.underlay.routes import Route
from ...network.endpoint import EXTERNAL
from ...network.ip import is_in_network
from ...record.commands import with_labels
from ...texts import t
from ...topology.model import Host, Port, Topology
from ...topology.vm_state import PortOnHost, VmState, find_vm_state, is_live, uncollected_hosts
from ..endpoints.resolve import ResolvedEndpoint
from ..phrases import Text, phrase
from .flows import Flows, count_packets

# The counters are those of the host's side of a tap: it receives what the VM sends. On an uplink, the outside is the "VM".
Side = Literal["received", "sent"]
FROM_VM: Final = "received"
TO_VM: Final = "sent"

_UNSAMPLED = PathFlows(seconds=0, window=[], counters=[], flows=None, unread="", ports=[], tunnel_keys=[])


class Attachment(Struct, frozen=True, eq=False, dict=True):
    """A tap or an uplink."""

    endpoint: ResolvedEndpoint
    host: str  # inventory name; empty if the host is not in the inventory
    facts: HostFacts | None  # None if the host did not answer
    tunnel_addresses: frozenset[str]
    vm_state: VmState | None = None  # None if libvirt shows none

    @property
    def name(self) -> str:
        """What the screen calls the endpoint."""
        return t("hop.outside") if self.endpoint["asked"] == EXTERNAL else self.endpoint["asked"]

    @property
    def host_label(self) -> str:
        """The best known name of its host."""
        return self.host or self.endpoint["host"] or t("hop.unknown_host")

    @property
    def outside(self) -> bool:
        return self.endpoint["outside"]

    @property
    def interface(self) -> str:
        return self.endpoint["interface"] or ""

    @property
    def addresses(self) -> set[str]:
        """The endpoint's fixed and floating addresses."""
        return {*self.endpoint["addresses"], *self.endpoint["floating"]}

    @property
    def has_no_agent(self) -> bool:
        return self.endpoint["alive"] is False

    @property
    def is_unplugged(self) -> bool:
        """Whether its port is enabled, and yet not bound or not active."""
        return self.endpoint["admin_up"] is not False and (not self.endpoint["host_id"] or self.endpoint["active"] is False)

    # Interfaces

    @cached_property
    def links(self) -> dict[str, Link] | None:
        """The host's interfaces by name; None if they are not known."""
        if self.facts is None or self.facts["links"] is None:
            return None
        return {link["name"]: link for link in self.facts["links"]}

    @property
    def link(self) -> Link | None:
        """The tap as an interface."""
        return self.links.get(self.interface) if self.links else None

    def mtu_of(self, interface: str) -> int:
        """The MTU of one of the host's interfaces; 0 if it is not known."""
        if not self.links or interface not in self.links:
            return 0
        return self.links[interface]["mtu"] or 0

    @cached_property
    def datapath_ports(self) -> dict[str, DatapathPort]:
        datapath = self.facts and self.facts["datapath"]
        if not datapath:
            return {}
        return {port["name"]: port for port in datapath["ports"] or ()}

    @property
    def port(self) -> DatapathPort | None:
        """The tap in the datapath."""
        return self.datapath_ports.get(self.interface)

    @property
    def taps(self) -> list[DatapathPort]:
        """All taps and uplinks in the host's datapath."""
        return [port for port in self.datapath_ports.values() if port["kind"] == "netdev"]

    def is_flow_from_tap(self, flow: PathFlow) -> bool:
        """Whether a flow is for packets from the tap. If its port is not known, every flow for local packets may be."""
        return flow["in_port"] == self.port["number"] if self.port else not flow["tunnel_from"]

    def flows_to_tap(self, flows: Iterable[PathFlow]) -> Flows:
        """The flows that output to the tap."""
        if self.port is None:
            return []
        return [flow for flow in flows if self.port["number"] in flow["out_ports"]]

    # Flows and counters

    @cached_property
    def flow_sample(self) -> PathFlows:
        """The host's flows and counters, read twice a few seconds apart; empty if they were not read."""
        return (self.facts and self.facts["path_flows"]) or _UNSAMPLED

    @property
    def flows(self) -> Flows | None:
        """The host's flows between the two endpoints; None if they are not known."""
        return self.flow_sample["flows"]

    @property
    def seconds(self) -> float:
        """Time between the two samples of flows."""
        return max(1.0, self.flow_sample["seconds"])

    @property
    def window(self) -> list[float]:
        """When the counters were read, by the host's clock: two times, or none. All captures were running meanwhile."""
        return self.flow_sample["window"] if len(self.flow_sample["window"]) == 2 else []

    def was_sampled_apart_from(self, other: Attachment) -> bool:
        """Whether one host had finished counting before the other began."""
        if not self.window or not other.window:
            return False
        start, end = (time - self._skew_s for time in self.window)
        other_start, other_end = (time - other._skew_s for time in other.window)
        return end < other_start or other_end < start

    @property
    def _skew_s(self) -> float:
        clock = self.facts["clock"] if self.facts else None
        return (clock["skew_s"] or 0.0) if clock else 0.0

    def is_in_window(self, time: float) -> bool:
        """Whether a time, by the host's clock, lies within `window`."""
        start, end = self.window
        return start <= time <= end

    @cached_property
    def _counters_by_link(self) -> dict[str, Counters]:
        return {counters["link"]: counters for counters in self.flow_sample["counters"]}

    @property
    def counters(self) -> Counters | None:
        """What the host's side of the tap counted while flows were sampled."""
        return self._counters_by_link.get(self.interface)

    def _packets_received_on(self, port: DatapathPort) -> int:
        counters = self._counters_by_link.get(port["name"])
        return counters[FROM_VM] if counters else 0

    def _flow_packets_of_port(self, port: DatapathPort, side: Side) -> int:
        """Packets of all flows of a port; 0 if flows were not totalled."""
        return sum(totals[side] for totals in self.flow_sample["ports"] if totals["number"] == port["number"])

    def tap_packets_in_flows(self, side: Side) -> int:
        """How many of the tap's packets any flow counted between the two samples; a lower bound."""
        if self.port is None:
            return 0
        flows = self.flows or []
        listed = self.flows_to_tap(flows) if side == TO_VM else filter(self.is_flow_from_tap, flows)
        return max(self._flow_packets_of_port(self.port, side), count_packets(listed))

    def tap_count_minus_flows(self, side: Side) -> int:
        """How many packets the tap counted beyond those of its flows; an upper bound. Negative if the tap lost some, 0 without counters."""
        return self.counters[side] - self.tap_packets_in_flows(side) if self.counters else 0

    def estimate_flowless_packets(self) -> float:
        """An estimate of the packets from the VM that left no flow."""
        return self._scale_to_flow_interval(self.counters[FROM_VM]) - self.tap_packets_in_flows(FROM_VM) if self.counters else 0

    def estimate_flowless_on_host(self) -> float:
        """An estimate of the packets from all VMs and uplinks of the host that left no flow."""
        flowless = 0.0
        for tap in self.taps:
            flowless += self._scale_to_flow_interval(self._packets_received_on(tap)) - self._flow_packets_of_port(tap, FROM_VM)
        return max(0, flowless)

    def received_on_other_taps(self) -> int:
        """How many packets the host's other VMs and uplinks sent while flows were sampled."""
        return sum(self._packets_received_on(tap) for tap in self.taps if tap is not self.port)

    def _scale_to_flow_interval(self, packets: int) -> float:
        """A count over the window of the counters, scaled down to the shorter time between the samples of flows."""
        if not self.window:
            return packets
        start, stop = self.window
        return packets / max(1, (stop - start) / self.seconds)

    def packets_to_same_virtual_port(self, flows: Flows) -> int | None:
        """Packets that all of the host's flows sent to the same virtual port as these; None if flows were not totalled.

        Records without totals by tunnel key only show what went into the same tunnel port, for any destination.
        """
        if not self.flow_sample["ports"]:
            return None
        if self.flow_sample["tunnel_keys"]:
            keys = set(chain.from_iterable(flow["tunnel_keys"] for flow in flows))
            return sum(totals["sent"] for totals in self.flow_sample["tunnel_keys"] if totals["key"] in keys)
        ports = set(chain.from_iterable(flow["out_ports"] for flow in flows))
        return sum(totals["sent"] for totals in self.flow_sample["ports"] if totals["number"] in ports)

    # The underlay

    def _pings(self, kind: Literal["ping", "ping_full_size"]) -> list[tuple[str | None, bool]]:
        """The peers that the host pinged, each with whether it replied."""
        probes = self.facts and self.facts["probes"]
        if not probes:
            return []
        return [(ping["peer"], bool(ping["received"])) for ping in probes[kind] or ()]

    @property
    def sent_full_size_pings(self) -> bool:
        """Whether the host sent full-size pings to its peers."""
        return bool(self._pings("ping_full_size"))

    def underlay_drops_large_pings_to(self, other: Attachment) -> bool:
        """Whether pings to the other's tunnel address get through, and full-size ones do not."""
        small = {replied for peer, replied in self._pings("ping") if peer in other.tunnel_addresses}
        full = {replied for peer, replied in self._pings("ping_full_size") if peer in other.tunnel_addresses}
        return True in small and full == {False}

    def _routes_to(self, other: Attachment) -> list[Route]:
        """The host's routes that cover the tunnel address of the other attachment's host."""
        routes = self.facts and self.facts["routes"]
        return [route for route in routes or () if _route_covers(route, other.tunnel_addresses)]

    def route_to(self, other: Attachment) -> Route | None:
        """The host's unicast route to the other's tunnel address. None if there is none, if that host has several, or with policy rules."""
        routes = self._routes_to(other)
        if self.facts is None or not routes or len(other.tunnel_addresses) != 1:
            return None
        if not all(rule["usual"] for rule in self.facts["routing_rules"] or ()):
            return None
        best = max(routes, key=_route_precedence)
        return best if best["type"] == "unicast" else None

    def permanent_arp_entry_for(self, other: Attachment) -> str:
        """The other's tunnel address, or a router towards it, for which the host has a permanent ARP entry; else empty."""
        neighbours = self.facts and self.facts["neighbours"]
        next_hops = other.tunnel_addresses.union(route["gateway"] for route in self._routes_to(other))
        for neighbour in neighbours or ():
            if neighbour["state"] == "PERMANENT" and neighbour["address"] in next_hops:
                return neighbour["address"]
        return ""

    @property
    def drops_by_reverse_path(self) -> bool:
        """Whether the host's reverse path filter (rp_filter) dropped packets during the run."""
        stack = self.facts and self.facts["stack"]
        delta = stack and stack["delta"]
        return bool(delta and delta["reverse_path_drops"])

    @property
    def bgp_routers(self) -> list[Router]:
        bgp = self.facts and self.facts.get("bgp")
        return bgp["routers"] if bgp else []

    # Missing evidence

    def why_unknown(self, subsystem: str) -> Text:
        """Why a part of the host's facts is missing."""
        if self.facts is None:
            was_collected = self.host or self.outside
            return phrase("unseen.silent" if was_collected else "unseen.inventory", host=self.host_label)
        about = self.facts["about"].get(subsystem)
        if about and about["reason"]:
            return f"{self.host_label}: {with_labels(about['reason'])}"
        return phrase("unseen.other", host=self.host_label)

    def why_no_flows(self) -> Text:
        """Why the host's flows are not known."""
        if self.facts is None or self.facts["datapath"] is None:
            return self.why_unknown("datapath")
        if self.flow_sample["unread"]:
            return f"{self.host_label}: {self.flow_sample['unread']}"
        about = self.facts["about"].get("path_flows")
        was_skipped = about is not None and about["state"] == "not_applicable"
        if was_skipped or self.flow_sample is not _UNSAMPLED:
            return phrase("unseen.flows", n=self.facts["datapath"]["flows"] or 0, host=self.host_label)
        return self.why_unknown("path_flows")


def _route_covers(route: Route, addresses: Iterable[str]) -> bool:
    return any(route["destination"] == "default" or is_in_network(route["destination"], address) for address in addresses)


def _route_precedence(route: Route) -> tuple[int, int]:
    """A sort key for routes: the longest prefix is greatest, then the lowest metric."""
    _network, _slash, length = route["destination"].partition("/")
    return int(length or 0), -route["metric"]


def find_attachments(topology: Topology, facts: Mapping[str, HostFacts], endpoint: ResolvedEndpoint, host: str | None) -> list[Attachment]:
    """The tap of a VM; for the outside every uplink, also on gateways that did not answer.

    facts  of the hosts that answered, by inventory name
    host   the inventory name of the VM's host
    """
    if not endpoint["outside"]:
        return [_build_attachment(topology, facts, endpoint, host or "")]
    names = inventory_names_by_host_id(facts)
    hosts = topology.hosts
    found = []
    for port in topology.ports.values():
        if port.is_uplink and port.host_id and port.host_id in hosts:
            gateway = hosts[port.host_id]
            found.append(_build_attachment(topology, facts, _endpoint_at_uplink(endpoint, port, gateway), names.get(gateway.id, "")))
    return found


def inventory_names_by_host_id(facts: Mapping[str, HostFacts]) -> dict[str | None, str]:
    """The inventory names of the hosts that answered, by the UUIDs of their agents."""
    return {host["agent"]["host_id"]: name for name, host in facts.items() if host["agent"]}


def _build_attachment(topology: Topology, facts: Mapping[str, HostFacts], endpoint: ResolvedEndpoint, host: str) -> Attachment:
    addresses = (member.address for member in topology.zone_members.known if member.host_id == endpoint["host_id"])
    attachment = Attachment(endpoint, host, facts.get(host), frozenset(filter(None, addresses)))
    return replace(attachment, vm_state=_state_of_vm(attachment, topology, facts))


def _state_of_vm(attachment: Attachment, topology: Topology, facts: Mapping[str, HostFacts]) -> VmState | None:
    if attachment.outside or attachment.facts is None or attachment.facts["libvirt"] is None:
        return None
    link = attachment.link
    seen = {name: host for name, host in facts.items() if host["about"]["libvirt"]["state"] in ("known", "not_applicable")}
    port = PortOnHost(
        host=attachment.host,
        tap=attachment.interface,
        tap_exists=None if attachment.links is None else link is not None,
        carrier=link["carrier"] if link and link["admin_up"] else None,
        vm_id=attachment.endpoint["server"],
        mac=attachment.endpoint["mac"],
        runs_on=[name for name, host in facts.items() if _runs_vm(host, attachment.endpoint["server"])],
        unseen=uncollected_hosts(topology, inventory_names_by_host_id(seen)),
    )
    return find_vm_state(attachment.facts["libvirt"], port)


def _runs_vm(host: HostFacts, vm_id: str | None) -> bool:
    domains = host["libvirt"]["domains"] if host["libvirt"] else []
    return any(domain["uuid"] == vm_id and is_live(domain) for domain in domains)


def _endpoint_at_uplink(outside: ResolvedEndpoint, uplink: Port, gateway: Host) -> ResolvedEndpoint:
    """The outside endpoint, with the port and host of one uplink."""
    return {
        **outside,
        "port": uplink.id,
        "interface": uplink.interface,
        "admin_up": uplink.admin_up,
        "host_id": gateway.id,
        "host": gateway.name,
        "alive": gateway.alive,
    }
