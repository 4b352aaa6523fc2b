# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Small virtual topologies, built in code. Names stand in for UUIDs.

The expected values in this folder come from the sources of MidoNet 5.6.0, whose classes each file names, and from the recorded cases.

    web, web2 -- front -- r-front [r] r-back -- back -- db
    10.0.1.11, .12           uplink 203.0.113.1         10.0.2.11
"""

from __future__ import annotations

from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ARP, BROADCAST_MAC, ICMP, TCP, Packet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation import (
    Assumptions,
    Disposition,
    SimulatedPath,
    State,
    simulate,
)

from tests.support.clouds.topology_sketch import Sketch, built

WEB, WEB2, DB = "10.0.1.11", "10.0.1.12", "10.0.2.11"
FRONT_GATEWAY, BACK_GATEWAY = "10.0.1.1", "10.0.2.1"
UPLINK, UPSTREAM, OUTSIDE = "203.0.113.1", "203.0.113.254", "198.51.100.7"
MAC = {
    "web": "fa:16:3e:00:01:11",
    "web2": "fa:16:3e:00:01:12",
    "db": "fa:16:3e:00:02:11",
    "r-front": "ac:ca:ba:00:01:01",
    "r-back": "ac:ca:ba:00:02:01",
    "uplink": "ac:ca:ba:00:00:01",
    "upstream": "02:00:00:00:00:fe",
    "unknown": "fa:16:3e:99:99:99",
}
# The type and code of ICMP errors (RFC 792, RFC 1812).
NETWORK_UNREACHABLE, HOST_UNREACHABLE, FRAGMENTATION_NEEDED, PROHIBITED, TIME_EXCEEDED = (3, 0), (3, 1), (3, 4), (3, 13), (11, 0)


PING_ID = 7  # the identifier of ping()


def rule(kind: str, **fields: Any) -> Sketch:
    """Build a rule of a type such as drop or jump. The fields are those of the model's Condition and Rule."""
    return {"type": kind, **fields}


def nat(kind: str, target: str, ports: tuple[int, int] = (0, 0), **fields: Any) -> Sketch:
    """Build an snat or dnat rule that accepts. It is static without a range of target ports, and dynamic with one."""
    return rule(kind, targets=[target], target_ports=[list(ports)], action="accept", **fields)


class Cloud:
    """The topology in the picture above, to be changed by a test. Every list counts as read, unless it is in `unread`."""

    def __init__(self) -> None:
        self.ports: dict[str, Any] = {}
        self.bridges: dict[str, Any] = {}
        self.routers: dict[str, Any] = {}
        self.chains: dict[str, list[Sketch]] = {}
        self.routes: list[Sketch] = []
        self.table_entries: list[Sketch] = []
        self.neutron_ports: list[Sketch] = []
        self.groups: dict[str, list[str]] = {}
        self.other_lists: dict[str, Any] = {}
        self.unread: set[str] = set()
        self.add_bridge("front")
        self.add_bridge("back")
        self.add_vm("web", "front", WEB)
        self.add_vm("web2", "front", WEB2)
        self.add_vm("db", "back", DB)
        self.add_router("r")
        self.add_router_port("r-front", "r", FRONT_GATEWAY, bridge="front")
        self.add_router_port("r-back", "r", BACK_GATEWAY, bridge="back")
        self.add_router_port("uplink", "r", UPLINK, host_id="gw1", interface="eth1", active=True)
        self.default_route = self.add_route("0.0.0.0/0", port="uplink", gateway=UPSTREAM)

    def add_bridge(self, name: str) -> None:
        self.bridges[name] = {"id": name, "admin_up": True}

    def add_router(self, name: str) -> None:
        self.routers[name] = {"id": name, "admin_up": True, "in_filters": [], "out_filters": []}

    def add_port(self, name: str, device: str, **fields: Any) -> None:
        kind = "router" if device in self.routers else "bridge"
        self.ports[name] = dict(id=name, kind=kind, device=device, admin_up=True, **fields)

    def add_vm(self, name: str, bridge: str, address: str) -> None:
        """Add a bound port, with the entries that Neutron's translation puts into the bridge's MAC and ARP tables."""
        self.add_port(name, bridge, host_id="compute1", interface=f"tap-{name}", active=True)
        self.table_entries.append({"bridge": bridge, "mac": MAC[name], "port": name})
        self.table_entries.append({"bridge": bridge, "mac": MAC[name], "address": address})

    def add_router_port(self, name: str, router: str, address: str, bridge: str | None = None, **fields: Any) -> None:
        """Add a router port in a /24, with its local route and the route to its network."""
        network = f"{address.rpartition('.')[0]}.0/24"
        mac = MAC.get(name, f"ac:ca:ba:00:ff:{len(self.ports):02x}")
        self.add_port(name, router, mac=mac, address=address, network=network, **fields)
        self.add_route(f"{address}/32", router=router, type="local", port=name)
        self.add_route(network, router=router, port=name)
        if bridge:
            self.add_port(f"{name}-peer", bridge)
            self.link(name, f"{name}-peer")

    def link(self, port: str, peer: str) -> None:
        self.ports[port]["peer"] = peer
        self.ports[peer]["peer"] = port

    def add_route(self, destination: str, **fields: Any) -> Sketch:
        usual = {"id": f"route{len(self.routes)}", "router": "r", "type": "normal", "source": "0.0.0.0/0", "weight": 100}
        self.routes.append(dict(destination=destination, **usual | fields))
        return self.routes[-1]

    def add_chain(self, name: str, *rules: Sketch) -> str:
        """Add a chain and return its name. Its rules get the IDs name/1, name/2 and so on."""
        self.chains[name] = [one | {"id": f"{name}/{number}", "chain": name, "position": number} for number, one in enumerate(rules, 1)]
        return name

    def filter_in(self, owner: str, *rules: Sketch) -> None:
        """Give a port, bridge or router an inbound chain, named like "web-in"."""
        self._attach(owner, "in", rules)

    def filter_out(self, owner: str, *rules: Sketch) -> None:
        """Give a port, bridge or router an outbound chain, named like "web-out". A port's filters what its VM receives."""
        self._attach(owner, "out", rules)

    def _attach(self, owner: str, side: str, rules: tuple[Sketch, ...]) -> None:
        chain = self.add_chain(f"{owner}-{side}", *rules)
        if owner in self.routers:
            self.routers[owner][f"{side}_filters"].append(chain)
        else:
            (self.ports | self.bridges)[owner][f"{side}_filter"] = chain

    def add_neutron_port(self, name: str, *addresses: str, **fields: Any) -> None:
        usual = {"id": name, "mac": MAC.get(name), "addresses": list(addresses), "address_pairs": []}
        self.neutron_ports.append(dict(**usual | fields))

    def remove_routes(self, *destinations: str) -> None:
        self.routes = [route for route in self.routes if route["destination"] not in destinations]

    def remove_from_tables(self, name: str) -> None:
        """Remove a VM from its bridge's MAC and ARP tables."""
        self.table_entries = [entry for entry in self.table_entries if entry["mac"] != MAC[name]]

    def sketch(self) -> Sketch:
        return {
            "ports": list(self.ports.values()),
            "bridges": list(self.bridges.values()),
            "routers": list(self.routers.values()),
            "chains": [{"id": chain, "name": chain} for chain in self.chains],
            "rules": [one for rules in self.chains.values() for one in rules],
            "routes": self.routes,
            "table_entries": self.table_entries,
            "groups": self.groups,
            "neutron_copy": {"ports": self.neutron_ports},
            **self.other_lists,
        }

    def topology(self) -> Topology:
        return built(self.sketch(), self.unread, is_whole=True)

    def outcomes(self, port: str, packet: Packet, state: State | None = None, **assumptions: Any) -> list[SimulatedPath]:
        """Simulate a packet that enters at a port, and return all its possible outcomes."""
        return simulate(self.topology(), port, packet, state, Assumptions(**assumptions))

    def send(self, port: str, packet: Packet, state: State | None = None, **assumptions: Any) -> SimulatedPath:
        """Simulate a packet that must have exactly one outcome, and return that outcome."""
        [outcome] = self.outcomes(port, packet, state, **assumptions)
        return outcome


def switched(**headers: Any) -> Packet:
    """Build a TCP packet from web to port 80 of web2."""
    usual = {"source_mac": MAC["web"], "destination_mac": MAC["web2"], "source": WEB, "destination": WEB2}
    return Packet(**usual | {"protocol": TCP, "source_port": 40000, "destination_port": 80} | headers)


def routed(destination: str = DB, **headers: Any) -> Packet:
    """Build a TCP packet from web to port 80 of an address behind its router."""
    return switched(**{"destination_mac": MAC["r-front"], "destination": destination} | headers)


def ping(destination: str, **headers: Any) -> Packet:
    """Build an echo request from web, through its router."""
    return routed(destination, **{"protocol": ICMP, "source_port": 8, "destination_port": 0, "icmp_id": PING_ID} | headers)


def incoming(destination: str, **headers: Any) -> Packet:
    """Build a TCP packet from outside to port 80, as it arrives at the uplink."""
    return routed(destination, **{"source_mac": MAC["upstream"], "destination_mac": MAC["uplink"], "source": OUTSIDE} | headers)


def arp(target: str, **headers: Any) -> Packet:
    """Build a broadcast ARP request from web."""
    usual = {"destination_mac": BROADCAST_MAC, "ether_type": ARP, "protocol": 1, "source_port": 0, "destination_port": 0}
    return switched(destination=target, **usual | headers)


def receivers(outcome: SimulatedPath) -> list[str | None]:
    """Return the ports to which the packet is delivered."""
    return [termination.port for termination in outcome.deliveries]


def delivered(outcome: SimulatedPath, port: str) -> Packet:
    """Assert that the port is the only receiver, and return the packet as it arrives there."""
    assert receivers(outcome) == [port], outcome.terminations
    return outcome.deliveries[0].packet


def drop_reason(outcome: SimulatedPath) -> str:
    """Assert that the packet is dropped, and return the reason."""
    [termination] = outcome.terminations
    assert termination.disposition is Disposition.DROPPED, termination
    return termination.reason.value


def dropping_rule(outcome: SimulatedPath) -> str:
    """Assert that a rule drops the packet, and return its ID: "r-out/2" is the second rule of the outbound chain of r."""
    assert drop_reason(outcome) == "rule"
    return outcome.terminations[0].rule.id


def why_not_simulated(outcome: SimulatedPath) -> str:
    """Assert that the simulation gave up, and return its explanation."""
    [termination] = outcome.terminations
    assert termination.disposition is Disposition.NOT_SIMULATED, termination
    return termination.detail


def icmp_error(outcome: SimulatedPath, port: str = "web") -> tuple[int, int] | None:
    """Return the type and code of the ICMP error that reaches a port; None if MidoNet sends none."""
    if outcome.answer is None:
        return None
    error = delivered(outcome.answer, port)
    assert error.protocol == ICMP
    return error.source_port, error.destination_port


def source_of(packet: Packet) -> tuple[str, int]:
    return packet.source, packet.source_port


def destination_of(packet: Packet) -> tuple[str, int]:
    return packet.destination, packet.destination_port
