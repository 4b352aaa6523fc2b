# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The place where an end's traffic enters and leaves the cloud, with its host's facts. PRIVATE to the collection."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from functools import cached_property
from itertools import chain
from typing import Literal

from .....module_utils._host.facts import HostFacts
from .....module_utils._host.facts.bgp import Router
from .....module_utils._host.facts.datapath import Port as DatapathPort
from .....module_utils._host.facts.links import Link
from .....module_utils._host.facts.path_flows import Counters, PathFlow, PathFlows
from .....module_utils._host.facts.routes import Route
from .....module_utils._host.facts.topology import Host, Port, Topology
from ...commands import with_labels
from ...network.ip import is_in_network
from ...texts import t
from ...topology.links import is_uplink
from ..observe.flows import Flows, packets_in
from ..phrases import Text, phrase
from .resolve import EXTERNAL, End

Side = Literal["received", "sent"]  # as the host counts: it receives what the VM sends

_UNSAMPLED = PathFlows(seconds=0, window=[], counters=[], flows=None, unread="", ports=[], tunnel_keys=[])


@dataclass(frozen=True, eq=False)
class Site:
    """A tap or an uplink."""

    end: End
    host: str  # inventory name; empty if the host is not in the inventory
    facts: HostFacts | None  # None if the host did not answer
    tunnel_addresses: frozenset[str]

    @property
    def name(self) -> str:
        return t("hop.outside") if self.end["asked"] == EXTERNAL else self.end["asked"]

    @property
    def where(self) -> str:
        """The best known name of its host."""
        return self.host or self.end["host"] or t("hop.unknown_host")

    @property
    def outside(self) -> bool:
        return self.end["outside"]

    @property
    def interface(self) -> str:
        return self.end["interface"] or ""

    @property
    def addresses(self) -> set[str]:
        """Fixed and floating ones."""
        return {*self.end["addresses"], *self.end["floating"]}

    @property
    def has_no_agent(self) -> bool:
        return self.end["alive"] is False

    @property
    def is_unplugged(self) -> bool:
        """Whether its port is enabled, and yet not bound or not active."""
        return self.end["admin_up"] is not False and (not self.end["host_id"] or self.end["active"] is False)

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
        """0 if it is not known."""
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

    def takes_from_tap(self, flow: PathFlow) -> bool:
        """Whether a flow is for packets from the tap. If its port is not known, every flow for local packets may be."""
        return flow["in_port"] == self.port["number"] if self.port else not flow["tunnel_from"]

    def to_tap(self, flows: Iterable[PathFlow]) -> Flows:
        """The flows that output to the tap."""
        if self.port is None:
            return []
        return [flow for flow in flows if self.port["number"] in flow["out_ports"]]

    # Flows and counters

    @cached_property
    def sample(self) -> PathFlows:
        return (self.facts and self.facts["path_flows"]) or _UNSAMPLED

    @property
    def flows(self) -> Flows | None:
        """The host's flows between the two ends; None if they are not known."""
        return self.sample["flows"]

    @property
    def seconds(self) -> float:
        """Time between the two samples of flows."""
        return max(1.0, self.sample["seconds"])

    @property
    def window(self) -> list[float]:
        """When the counters were read, by the host's clock: two times, or none. All captures were running meanwhile."""
        return self.sample["window"] if len(self.sample["window"]) == 2 else []

    @cached_property
    def _counters_by_link(self) -> dict[str, Counters]:
        return {counters["link"]: counters for counters in self.sample["counters"]}

    @property
    def counters(self) -> Counters | None:
        """What the host's side of the tap counted while flows were sampled."""
        return self._counters_by_link.get(self.interface)

    def _received_on(self, port: DatapathPort) -> int:
        counters = self._counters_by_link.get(port["name"])
        return counters["received"] if counters else 0

    def _total(self, port: DatapathPort, side: Side) -> int:
        """Packets of all flows of a port; 0 if flows were not totalled."""
        return sum(totals[side] for totals in self.sample["ports"] if totals["number"] == port["number"])

    def in_flows(self, side: Side) -> int:
        """The tap's packets that flows counted between the samples, whoever they were for; a lower bound."""
        if self.port is None:
            return 0
        flows = self.flows or []
        listed = self.to_tap(flows) if side == "sent" else filter(self.takes_from_tap, flows)
        return max(self._total(self.port, side), packets_in(listed))

    def outside_flows(self, side: Side) -> int:
        """The tap's packets that no flow counted; an upper bound, negative if the tap lost some, and 0 without counters."""
        return self.counters[side] - self.in_flows(side) if self.counters else 0

    def without_flow(self) -> float:
        """An estimate of the packets from the VM that left no flow."""
        return self._scaled(self.counters["received"]) - self.in_flows("received") if self.counters else 0

    def forwarded_by_agent(self) -> float:
        """The same estimate for all VMs and uplinks of the host together."""
        return max(0, sum(self._scaled(self._received_on(tap)) - self._total(tap, "received") for tap in self.taps))

    def received_on_other_taps(self) -> int:
        return sum(self._received_on(tap) for tap in self.taps if tap is not self.port)

    def _scaled(self, packets: int) -> float:
        """A count over the window of the counters, scaled down to the shorter time between the samples of flows."""
        if not self.window:
            return packets
        start, end = self.window
        return packets / max(1, (end - start) / self.seconds)

    def sent_along_with(self, flows: Flows) -> int | None:
        """Packets that all of the host's flows sent to the same virtual port as these; None if flows were not totalled.

        Records without totals by tunnel key only show what went into the same tunnel port, for any destination.
        """
        if not self.sample["ports"]:
            return None
        if self.sample["tunnel_keys"]:
            keys = set(chain.from_iterable(flow["tunnel_keys"] for flow in flows))
            return sum(totals["sent"] for totals in self.sample["tunnel_keys"] if totals["key"] in keys)
        ports = set(chain.from_iterable(flow["out_ports"] for flow in flows))
        return sum(totals["sent"] for totals in self.sample["ports"] if totals["number"] in ports)

    # The underlay

    def _pings(self, kind: Literal["ping", "ping_full_size"]) -> list[tuple[str | None, bool]]:
        """The peers that the host pinged, each with whether it replied."""
        probes = self.facts and self.facts["probes"]
        if not probes:
            return []
        return [(ping["peer"], bool(ping["received"])) for ping in probes[kind] or ()]

    @property
    def tested_mtu(self) -> bool:
        return bool(self._pings("ping_full_size"))

    def passes_small_only(self, other: Site) -> bool:
        """Whether pings to the other's tunnel address get through, and full-size ones do not."""
        small = {replied for peer, replied in self._pings("ping") if peer in other.tunnel_addresses}
        full = {replied for peer, replied in self._pings("ping_full_size") if peer in other.tunnel_addresses}
        return True in small and full == {False}

    def _routes_to(self, other: Site) -> list[Route]:
        routes = self.facts and self.facts["routes"]
        return [route for route in routes or () if _leads_to(route, other.tunnel_addresses)]

    def route_to(self, other: Site) -> Route | None:
        """The host's route to the other's tunnel address; None if it has no unicast route, or policy rules may choose another."""
        routes = self._routes_to(other)
        if self.facts is None or not routes or len(other.tunnel_addresses) != 1:
            return None
        if not all(rule["usual"] for rule in self.facts["routing_rules"] or ()):
            return None
        best = max(routes, key=_precedence)
        return best if best["type"] == "unicast" else None

    def static_neighbour(self, other: Site) -> str:
        """The other's tunnel address, or a router towards it, for which the host has a permanent ARP entry; else empty."""
        neighbours = self.facts and self.facts["neighbours"]
        next_hops = other.tunnel_addresses.union(route["gateway"] for route in self._routes_to(other))
        for neighbour in neighbours or ():
            if neighbour["state"] == "PERMANENT" and neighbour["address"] in next_hops:
                return neighbour["address"]
        return ""

    @property
    def drops_by_reverse_path(self) -> bool:
        stack = self.facts and self.facts["stack"]
        growth = stack and stack["delta"]
        return bool(growth and growth["reverse_path_drops"])

    @property
    def bgp_routers(self) -> list[Router]:
        bgp = self.facts and self.facts.get("bgp")
        return bgp["routers"] if bgp else []

    # Missing evidence

    def why_unknown(self, subsystem: str) -> Text:
        """Why a part of the host's facts is missing."""
        if self.facts is None:
            was_asked = self.host or self.outside
            return phrase("unseen.silent" if was_asked else "unseen.inventory", host=self.where)
        about = self.facts["about"].get(subsystem)
        if about and about["reason"]:
            return f"{self.where}: {with_labels(about['reason'])}"
        return phrase("unseen.other", host=self.where)

    def why_no_flows(self) -> Text:
        if self.facts is None or self.facts["datapath"] is None:
            return self.why_unknown("datapath")
        if self.sample["unread"]:
            return f"{self.where}: {self.sample['unread']}"
        about = self.facts["about"].get("path_flows")
        was_skipped = about is not None and about["state"] == "not_applicable"
        if was_skipped or self.sample is not _UNSAMPLED:
            return phrase("unseen.flows", n=self.facts["datapath"]["flows"] or 0, host=self.where)
        return self.why_unknown("path_flows")


def _leads_to(route: Route, addresses: Iterable[str]) -> bool:
    return any(route["destination"] == "default" or is_in_network(route["destination"], address) for address in addresses)


def _precedence(route: Route) -> tuple[int, int]:
    _network, _slash, length = route["destination"].partition("/")
    return int(length or 0), -route["metric"]


def sites(topology: Topology, facts: Mapping[str, HostFacts], end: End, host: str | None) -> list[Site]:
    """The tap of a VM; for the outside every uplink, also on gateways that did not answer.

    facts  of the hosts that answered, by inventory name
    host   the inventory name of the VM's host
    """
    if not end["outside"]:
        return [_site(topology, facts, end, host or "")]
    names = inventory_names(facts)
    hosts = {host["id"]: host for host in topology["hosts"] or ()}
    found = []
    for port in topology["all_ports"] or ():
        if is_uplink(port) and port["host_id"] in hosts:
            gateway = hosts[port["host_id"]]
            found.append(_site(topology, facts, _at_uplink(end, port, gateway), names.get(gateway["id"], "")))
    return found


def inventory_names(facts: Mapping[str, HostFacts]) -> dict[str | None, str]:
    """The inventory names of the hosts that answered, by the UUIDs of their agents."""
    return {host["agent"]["host_id"]: name for name, host in facts.items() if host["agent"]}


def _site(topology: Topology, facts: Mapping[str, HostFacts], end: End, host: str) -> Site:
    members = topology["members"] if end["host_id"] else None
    addresses = (member["address"] for member in members or () if member["host_id"] == end["host_id"])
    return Site(end, host, facts.get(host), frozenset(filter(None, addresses)))


def _at_uplink(outside: End, uplink: Port, gateway: Host) -> End:
    return {
        **outside,
        "port": uplink["id"],
        "interface": uplink["interface"],
        "admin_up": uplink["admin_up"],
        "host_id": gateway["id"],
        "host": gateway["name"],
        "alive": gateway["alive"],
    }
