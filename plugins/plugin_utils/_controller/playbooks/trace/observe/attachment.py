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

from ......module_utils._host.bgp.model import Router
from ......module_utils._host.facts import HostFacts
from ......module_utils._host.overlay.mm_dpctl import Port as DatapathPort
from ......module_utils._host.overlay.path_flows import Counters, PathFlow, PathFlows
from ......module_utils._host.underlay.links import Link
from ......module_utils._host.underlay.routes import Route
from ....network.endpoint import EXTERNAL
from ....network.ip import is_in_network
from ....record.commands import with_labels
from ....topology.endpoints.resolve import ResolvedEndpoint
from ....topology.model import Host, Port, Topology
from ....topology.vm_condition import HostAges, PortOnHost, is_live, traffic_of, uncollected_hosts
from ....topology.vm_state import VmState, find_vm_state
from .flows import Flows, count_packets

# The counters are those of the host's side of a tap: it receives what the VM sends. On an uplink, the outside is the "VM".
Side = Literal["received", "sent"]
FROM_VM: Final = "received"
TO_VM: Final = "sent"

_UNSAMPLED = PathFlows(seconds=0, window=[], counters=[], flows=None, unread="", ports=[], tunnel_keys=[])
_UNKNOWN_HOST = "an unknown host"  # also stands among the hosts of a result


class Attachment(Struct, frozen=True, eq=False, dict=True):
    """The point where an endpoint attaches to the cloud: a VM's tap, or a gateway's uplink for an external endpoint.

    In the members' names and descriptions, "tap" covers both.
    """

    endpoint: ResolvedEndpoint
    host: str  # inventory name; empty if the host is not in the inventory
    facts: HostFacts | None  # None if the host did not respond
    tunnel_addresses: frozenset[str]
    vm_state: VmState | None = None  # None for an uplink, or if libvirt shows no such VM

    @property
    def name(self) -> str:
        """The endpoint's name in the report: its VM's name, or what the user typed if that is unknown or would say less."""
        endpoint = self.endpoint
        typed = endpoint["asked"]
        if typed == EXTERNAL:
            return "an external host"
        is_about_address = endpoint["role"] or typed in (*endpoint["floating"], *endpoint["addresses"][1:])
        return typed if is_about_address else endpoint["label"] or typed

    @property
    def host_label(self) -> str:
        """The host's name in the report: its inventory name, else its name in NSDB, else a placeholder."""
        return self.host or self.endpoint["host"] or _UNKNOWN_HOST

    @property
    def is_external(self) -> bool:
        """Whether the endpoint is outside the cloud, so that this attachment is an uplink."""
        return self.endpoint["outside"]

    @property
    def interface(self) -> str:
        """The name of the tap or uplink interface; empty if it is unknown."""
        return self.endpoint["interface"] or ""

    @property
    def addresses(self) -> set[str]:
        """The endpoint's fixed and floating addresses."""
        return {*self.endpoint["addresses"], *self.endpoint["floating"]}

    @property
    def has_no_agent(self) -> bool:
        """Whether the host's MidoNet agent is known to have no NSDB session."""
        return self.endpoint["alive"] is False

    @property
    def is_unplugged(self) -> bool:
        """Whether the virtual port is unbound or inactive although it is not administratively down."""
        if self.endpoint["admin_up"] is False:
            return False
        return not self.endpoint["host_id"] or self.endpoint["active"] is False

    # Interfaces

    @cached_property
    def links(self) -> dict[str, Link] | None:
        """The host's interfaces by name; None if they are not known."""
        if self.facts is None or self.facts["links"] is None:
            return None
        return {link["name"]: link for link in self.facts["links"]}

    @property
    def link(self) -> Link | None:
        """The tap's entry among the host's interfaces; None if it is missing or the interfaces are unknown."""
        return self.links.get(self.interface) if self.links else None

    def mtu_of(self, interface: str) -> int:
        """Return the MTU of one of the host's interfaces, or 0 if it is unknown."""
        if not self.links or interface not in self.links:
            return 0
        return self.links[interface]["mtu"] or 0

    @cached_property
    def datapath_ports(self) -> dict[str, DatapathPort]:
        """The ports of the host's kernel datapath by interface name; empty if they are unknown."""
        datapath = self.facts["datapath"] if self.facts else None
        if not datapath:
            return {}
        return {port["name"]: port for port in datapath["ports"] or ()}

    @property
    def datapath_port(self) -> DatapathPort | None:
        """The tap's port in the kernel datapath; None if it is missing or the ports are unknown."""
        return self.datapath_ports.get(self.interface)

    @property
    def taps(self) -> list[DatapathPort]:
        """All taps and uplinks in the host's datapath."""
        return [port for port in self.datapath_ports.values() if port["kind"] == "netdev"]

    def is_flow_from_tap(self, flow: PathFlow) -> bool:
        """Return whether a datapath flow matches packets that enter from this tap.

        If the tap's port number is unknown, any flow whose packets do not come from a tunnel is accepted.
        """
        if self.datapath_port:
            return flow["in_port"] == self.datapath_port["number"]
        return not flow["tunnel_from"]

    def flows_to_tap(self, flows: Iterable[PathFlow]) -> Flows:
        """Return the flows that output to this tap; an empty list if its datapath port is unknown."""
        if self.datapath_port is None:
            return []
        return [flow for flow in flows if self.datapath_port["number"] in flow["out_ports"]]

    # Flows and counters

    @cached_property
    def flow_sample(self) -> PathFlows:
        """The host's flows and counters, read twice a few seconds apart; empty if they were not read."""
        sample = self.facts["path_flows"] if self.facts else None
        return sample or _UNSAMPLED

    @property
    def flows(self) -> Flows | None:
        """The host's flows between the two endpoints; None if they are not known."""
        return self.flow_sample["flows"]

    @property
    def flow_interval_s(self) -> float:
        """The time between the two samples of the host's flows, in seconds; at least 1."""
        return max(1.0, self.flow_sample["seconds"])

    @property
    def sampling_window(self) -> list[float]:
        """The [start, end] times at which the interface counters were sampled; empty if they are unknown.

        The times are seconds since 1970 by the host's clock. All captures were running between them.
        """
        return self.flow_sample["window"] if len(self.flow_sample["window"]) == 2 else []

    def was_sampled_apart_from(self, other: Attachment) -> bool:
        """Return whether the two hosts' sampling windows do not overlap, after correcting for clock skew; False if unknown."""
        if not self.sampling_window or not other.sampling_window:
            return False
        start, end = (time - self._skew_s for time in self.sampling_window)
        other_start, other_end = (time - other._skew_s for time in other.sampling_window)
        return end < other_start or other_end < start

    @property
    def _skew_s(self) -> float:
        """The offset of the host's clock in seconds; 0 if it is unknown."""
        clock = self.facts["clock"] if self.facts else None
        return (clock["skew_s"] or 0.0) if clock else 0.0

    def is_in_window(self, time: float) -> bool:
        """Return whether a timestamp from the host's clock lies between the two samples of the interface counters.

        Raises:
            ValueError: The sampling window is unknown.
        """
        start, end = self.sampling_window
        return start <= time <= end

    @cached_property
    def _counters_by_link(self) -> dict[str, Counters]:
        return {counters["link"]: counters for counters in self.flow_sample["counters"]}

    @property
    def counters(self) -> Counters | None:
        """The deltas of the tap's counters over the sampling window, from the host's point of view; None if not sampled."""
        return self._counters_by_link.get(self.interface)

    def _packets_received_on(self, port: DatapathPort) -> int:
        """Return how many packets the host received on a port's interface during the sampling window; 0 without counters."""
        counters = self._counters_by_link.get(port["name"])
        return counters[FROM_VM] if counters else 0

    def _flow_packets_of_port(self, port: DatapathPort, side: Side) -> int:
        """Return how many packets all flows received from, or sent to, a datapath port; 0 if the sample has no per-port totals."""
        return sum(totals[side] for totals in self.flow_sample["ports"] if totals["number"] == port["number"])

    def tap_packets_in_flows(self, side: Side) -> int:
        """Return a lower bound on the packets from or to this tap that datapath flows counted between the two samples.

        The per-port total covers all of the tap's flows, but is not always available. The flows between the two traced endpoints are
        therefore counted too, and the higher count is used.

        Args:
            side: The direction, FROM_VM or TO_VM.
        """
        if self.datapath_port is None:
            return 0
        flows = self.flows or []
        endpoint_flows = self.flows_to_tap(flows) if side == TO_VM else filter(self.is_flow_from_tap, flows)
        return max(self._flow_packets_of_port(self.datapath_port, side), count_packets(endpoint_flows))

    def tap_count_minus_flows(self, side: Side) -> int:
        """Return an upper bound on how many more packets the tap's interface counter saw than its datapath flows.

        The result is negative if the tap lost packets that flows sent to it, and 0 without counters.

        Args:
            side: The direction, FROM_VM or TO_VM.
        """
        return self.counters[side] - self.tap_packets_in_flows(side) if self.counters else 0

    def estimate_flowless_packets(self) -> float:
        """Estimate how many packets the VM sent that no datapath flow counted, such as pings that the agent forwards itself.

        The estimate covers the time between the two flow samples, and is 0 without counters.
        """
        if not self.counters:
            return 0
        return self._scale_to_flow_interval(self.counters[FROM_VM]) - self.tap_packets_in_flows(FROM_VM)

    def estimate_flowless_on_host(self) -> float:
        """Estimate how many packets the host received on all its taps and uplinks that no datapath flow counted."""
        flowless = 0.0
        for tap in self.taps:
            flowless += self._scale_to_flow_interval(self._packets_received_on(tap)) - self._flow_packets_of_port(tap, FROM_VM)
        return max(0, flowless)

    def received_on_other_taps(self) -> int:
        """Return how many packets the host received from its other VMs and uplinks during the sampling window."""
        return sum(self._packets_received_on(tap) for tap in self.taps if tap is not self.datapath_port)

    def _scale_to_flow_interval(self, packets: int) -> float:
        """Scale down the delta of an interface counter so that it can be compared with flow counters.

        Interface counters are read before the first flow sample and after the second, so they cover a longer time.
        """
        if not self.sampling_window:
            return packets
        start, stop = self.sampling_window
        return packets / max(1, (stop - start) / self.flow_interval_s)

    def packets_to_same_virtual_port(self, flows: Flows) -> int | None:
        """Count the packets that all flows on this host sent to the same virtual ports as the given flows.

        A tunnel key identifies the destination's virtual port. If the sample has no totals by tunnel key, the count includes everything
        that went into the same tunnel port, whatever its destination.

        Returns:
            The number of packets between the two samples, or None if the sample has no totals.
        """
        if not self.flow_sample["ports"]:
            return None
        if self.flow_sample["tunnel_keys"]:
            keys = set(chain.from_iterable(flow["tunnel_keys"] for flow in flows))
            return sum(totals["sent"] for totals in self.flow_sample["tunnel_keys"] if totals["key"] in keys)
        ports = set(chain.from_iterable(flow["out_ports"] for flow in flows))
        return sum(totals["sent"] for totals in self.flow_sample["ports"] if totals["number"] in ports)

    # The underlay

    def _ping_results(self, kind: Literal["ping", "ping_full_size"]) -> list[tuple[str | None, bool]]:
        """Return (peer address, whether it replied) for each of the host's small or full-size underlay pings."""
        probes = self.facts["probes"] if self.facts else None
        if not probes:
            return []
        return [(ping["peer"], bool(ping["received"])) for ping in probes[kind] or ()]

    @property
    def sent_full_size_pings(self) -> bool:
        """Whether the host sent full-size pings to its peers."""
        return bool(self._ping_results("ping_full_size"))

    def underlay_drops_large_pings_to(self, other: Attachment) -> bool:
        """Return whether small pings to the other host's tunnel address get through while all full-size pings fail."""
        small_replied = {replied for peer, replied in self._ping_results("ping") if peer in other.tunnel_addresses}
        full_size_replied = {replied for peer, replied in self._ping_results("ping_full_size") if peer in other.tunnel_addresses}
        return True in small_replied and full_size_replied == {False}

    def _routes_to(self, other: Attachment) -> list[Route]:
        """Return this host's routes that cover a tunnel address of the other attachment's host."""
        routes = self.facts["routes"] if self.facts else None
        return [route for route in routes or () if _route_covers(route, other.tunnel_addresses)]

    def route_to(self, other: Attachment) -> Route | None:
        """Return the route that this host uses to reach the other host's tunnel address.

        Returns:
            None if there is no route or the best one is not unicast. Also None if the choice is uncertain, because the other host has
            several tunnel addresses or this host has custom policy routing rules.
        """
        routes = self._routes_to(other)
        if self.facts is None or not routes or len(other.tunnel_addresses) != 1:
            return None
        has_custom_policy_rules = not all(rule["usual"] for rule in self.facts["routing_rules"] or ())
        if has_custom_policy_rules:
            return None
        best = max(routes, key=_route_precedence)
        return best if best["type"] == "unicast" else None

    def permanent_arp_entry_for(self, other: Attachment) -> str:
        """Return a next hop towards the other host for which this host has a permanent ARP entry, or an empty string.

        The next hop is either the other host's tunnel address or the gateway of a route to it.
        """
        neighbours = self.facts["neighbours"] if self.facts else None
        next_hops = other.tunnel_addresses.union(route["gateway"] for route in self._routes_to(other))
        for neighbour in neighbours or ():
            if neighbour["state"] == "PERMANENT" and neighbour["address"] in next_hops:
                return neighbour["address"]
        return ""

    @property
    def drops_by_reverse_path(self) -> bool:
        """Whether the host's reverse path filter (rp_filter) dropped packets during the run."""
        stack = self.facts["stack"] if self.facts else None
        delta = stack["delta"] if stack else None
        return bool(delta and delta["reverse_path_drops"])

    @property
    def bgp_routers(self) -> list[Router]:
        """The state of each BGP daemon on the host; empty if there are none or they are unknown."""
        bgp = self.facts.get("bgp") if self.facts else None
        return bgp["routers"] if bgp else []

    # Missing evidence

    def why_unknown(self, subsystem: str) -> str:
        """Explain to the user why one of the host's facts, such as "links" or "datapath", is missing.

        The host may not have responded or may not be in the inventory, or the fact's collection status may give a reason.
        """
        if self.facts is None:
            should_have_responded = bool(self.host) or self.is_external
            return (
                f"{self.host_label} did not respond" if should_have_responded else f"{self.host_label} is not among the hosts of this run"
            )
        collection_status = self.facts["about"].get(subsystem)
        if collection_status and collection_status["reason"]:
            return f"{self.host_label}: {with_labels(collection_status['reason'])}"
        return f"{self.host_label} did not report this"

    def why_no_flows(self) -> str:
        """Explain to the user why the host's datapath flows are unknown.

        Either the datapath or its flows could not be read, or the flow dump was skipped. In the last case the message gives the number of
        flows.
        """
        if self.facts is None or self.facts["datapath"] is None:
            return self.why_unknown("datapath")
        if read_error := self.flow_sample["unread"]:
            return f"{self.host_label}: {with_labels(read_error)}"
        if not (self.endpoint["addresses"] or self.endpoint["mac"]):
            return "no table has the VM's address, so give it as ADDRESS@VM"
        collection_status = self.facts["about"].get("path_flows")
        was_skipped = collection_status is not None and collection_status["state"] == "not_applicable"
        was_sampled_without_flows = self.flow_sample is not _UNSAMPLED
        if was_skipped or was_sampled_without_flows:
            flow_count = self.facts["datapath"]["flows"] or 0
            return f"the flows of {self.host_label} ({flow_count:,}) were not read; only a live trace reads them, unless there are too many"
        return self.why_unknown("path_flows")


def _route_covers(route: Route, addresses: Iterable[str]) -> bool:
    return any(route["destination"] == "default" or is_in_network(route["destination"], address) for address in addresses)


def _route_precedence(route: Route) -> tuple[int, int]:
    """Return a sort key that is greatest for the preferred route: longest prefix first, then lowest metric."""
    _network, _slash, length = route["destination"].partition("/")
    return int(length or 0), -route["metric"]


def find_attachments(topology: Topology, facts: Mapping[str, HostFacts], endpoint: ResolvedEndpoint, host: str | None) -> list[Attachment]:
    """Return the points where an endpoint attaches to the cloud: a VM's tap, or every uplink for an external endpoint.

    Uplinks on gateways that did not respond are included.

    Args:
        facts: The facts of the hosts that responded, by inventory name.
        host: The inventory name of the VM's host, or None if it has none. Ignored for an external endpoint.
    """
    if not endpoint["outside"]:
        return [_build_attachment(topology, facts, endpoint, host or "")]
    names = inventory_names_by_host_id(facts)
    hosts = topology.hosts
    uplinks = []
    for port in topology.ports.values():
        if port.is_uplink and port.host_id and port.host_id in hosts:
            gateway = hosts[port.host_id]
            uplinks.append(_build_attachment(topology, facts, _endpoint_at_uplink(endpoint, port, gateway), names.get(gateway.id, "")))
    return uplinks


def inventory_names_by_host_id(facts: Mapping[str, HostFacts]) -> dict[str | None, str]:
    """Map the agents' MidoNet host UUIDs to inventory names, given the hosts' facts by inventory name."""
    return {host["agent"]["host_id"]: name for name, host in facts.items() if host["agent"]}


def _build_attachment(topology: Topology, facts: Mapping[str, HostFacts], endpoint: ResolvedEndpoint, host: str) -> Attachment:
    """Combine an endpoint with its VM's state and its host's facts and tunnel addresses; `host` is the inventory name, or empty."""
    addresses = (member.address for member in topology.zone_members.known if member.host_id == endpoint["host_id"])
    attachment = Attachment(endpoint, host, facts.get(host), frozenset(filter(None, addresses)))
    return replace(attachment, vm_state=_state_of_vm(attachment, topology, facts))


def _state_of_vm(attachment: Attachment, topology: Topology, facts: Mapping[str, HostFacts]) -> VmState | None:
    """Return the state of the VM behind a tap according to libvirt; None for an uplink, or if libvirt shows no such VM.

    Args:
        facts: The facts of all hosts by inventory name, which show whether the VM runs on another host.
    """
    if attachment.is_external or attachment.facts is None or attachment.facts["libvirt"] is None:
        return None
    link = attachment.link
    hosts_with_known_vms = {name: host for name, host in facts.items() if host["about"]["libvirt"]["state"] in ("known", "not_applicable")}
    port = PortOnHost(
        host=attachment.host,
        tap=attachment.interface,
        tap_exists=None if attachment.links is None else link is not None,
        carrier=link["carrier"] if link and link["admin_up"] else None,
        vm_id=attachment.endpoint["server"],
        mac=attachment.endpoint["mac"],
        runs_on=[name for name, host in facts.items() if _runs_vm(host, attachment.endpoint["server"])],
        unchecked_hosts=uncollected_hosts(topology, inventory_names_by_host_id(hosts_with_known_vms)),
        nova=topology.nova_state(attachment.endpoint["port"]),
        host_ages=HostAges.of(attachment.facts),
        traffic=traffic_of(link) if link else None,
        nova_states=topology.directory.states,
        unanswered=topology.directory.unanswered,
    )
    return find_vm_state(attachment.facts["libvirt"], port)


def _runs_vm(host: HostFacts, vm_id: str | None) -> bool:
    """Return whether libvirt on the host has a live domain with this Nova UUID."""
    domains = host["libvirt"]["domains"] if host["libvirt"] else []
    return any(domain["uuid"] == vm_id and is_live(domain) for domain in domains)


def _endpoint_at_uplink(outside: ResolvedEndpoint, uplink: Port, gateway: Host) -> ResolvedEndpoint:
    """Return a copy of an external endpoint with the port and host of one uplink filled in."""
    return {
        **outside,
        "port": uplink.id,
        "interface": uplink.interface,
        "admin_up": uplink.admin_up,
        "host_id": gateway.id,
        "host": gateway.name,
        "alive": gateway.alive,
    }
