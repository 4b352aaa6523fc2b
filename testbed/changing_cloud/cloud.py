# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A public cloud whose NSDB follows its model. Only the objects around one port are translated for a change, which keeps it cheap."""

from __future__ import annotations

import contextlib
import itertools
import random
import threading
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import replace
from ipaddress import IPv4Address
from typing import Any

from formats import nsdb
from simulator import layout, tenants, topology
from simulator.model import Fleet, Host, Vm
from simulator.simulate import FleetState
from simulator.tenants import Row

from changing_cloud.tree import Nodes, Tree

_FIRST_TAP_NUMBER = 100
_INTERFACE = "network:router_interface"


class Cloud:
    """A fleet's model and its NSDB. Threads must hold `lock` to read or change it.

    Attributes:
        taken: The IDs of the ports that a change or a fault is using.
        keeps_addresses: Whether a deleted port's address stays in its groups, as it does in MidoNet.
    """

    def __init__(self, fleet_state: FleetState, keeps_addresses: bool = True) -> None:
        self.fleet_state = fleet_state
        self.fleet = fleet_state.fleet
        self.keeps_addresses = keeps_addresses
        self.began_s = int(time.time())
        self.rng = random.Random(f"moving {self.fleet.seed}")
        self.lock = threading.RLock()
        self.tap_numbers = itertools.count(_FIRST_TAP_NUMBER)
        self.computes = [host for host in self.fleet.of("compute") if fleet_state.alive(host)]
        # The faults of testbed/faults fall on a host's first VM.
        self.taken = {host.vms[0].port for host in self.computes}
        self._tunnel_keys: dict[str, int] = defaultdict(itertools.count(1).__next__)
        self._used_addresses = set(_addresses_in_use(self.fleet))
        self._note_places()
        self.tree = Tree(self.nodes_of(self.objects_of(self.fleet)))

    def _note_places(self) -> None:
        ports = {port["id"]: port for port in tenants.vm_ports(self.fleet)}
        for host in self.fleet.of("compute"):
            for vm in host.vms:
                vm.number = next(self.tap_numbers)
                ports[vm.port].update({"binding:host_id": host.name, "admin_state_up": vm.port_admin_up})

    # ---- finding and drawing

    def take(self, fits: Callable[[Row], object] = bool) -> Row:
        """Reserve the port of a random working VM that nothing else is using. Raises LookupError if none fits."""
        hosts = {host.name for host in self.computes}
        ports = tenants.vm_ports(self.fleet)
        self.rng.shuffle(ports)
        for port in ports:
            is_free = port["id"] not in self.taken and port["binding:host_id"] in hosts
            if is_free and fits(port):
                self.taken.add(port["id"])
                return port
        raise LookupError("no free VM fits: the cloud needs more ports")

    def place_of(self, port: Row) -> tuple[Host, Vm]:
        """Return the host that Neutron names for a port, and the port's VM on that host."""
        host = self.fleet.hosts[port["binding:host_id"]]
        return host, next(vm for vm in host.vms if vm.port == port["id"])

    def find(self, kind: str, identity: str) -> Row:
        """Return a Neutron object by its kind and ID."""
        return next(row for row in self.fleet.neutron[kind] if row["id"] == identity)

    def router_of(self, port: Row) -> Row:
        """Return the router of a port's network."""
        neighbours = (other for other in self.fleet.neutron["ports"] if other["network_id"] == port["network_id"])
        interface = next(other for other in neighbours if other["device_owner"] == _INTERFACE)
        return self.find("routers", interface["device_id"])

    def port_like(self, example: Row) -> Row:
        """Build a port for a new device in the example's network and security groups, without adding it to Neutron."""
        identity = self._draw_port_id()
        return example | {
            "id": identity,
            "mac_address": Vm(identity, tap="").mac,
            "fixed_ips": [example["fixed_ips"][0] | {"ip_address": self._next_address(example)}],
            "allowed_address_pairs": [],
            "device_id": layout.identity(self.rng),
            "binding:host_id": "",
            "status": "ACTIVE",
        }

    def _draw_port_id(self) -> str:
        macs = {port["mac_address"] for port in self.fleet.neutron["ports"]}
        while True:
            identity = layout.identity(self.rng)
            if Vm(identity, tap="").mac not in macs:
                return identity

    def _next_address(self, example: Row) -> str:
        """Allocate the next free address after the example's.

        A deleted port's address is never reused, because reuse in another project would be a fault.
        """
        network = example["network_id"]
        left = {address for _group, address in self.fleet.left_addresses}
        address = IPv4Address(tenants.address_of(example))
        while (network, str(address)) in self._used_addresses or str(address) in left:
            address += 1
        self._used_addresses.add((network, str(address)))
        return str(address)

    # ---- NSDB

    @contextlib.contextmanager
    def in_neutron(self, port: Row) -> Iterator[None]:
        """Write the block's changes to a port, its groups or its floating IP to NSDB in one multi."""
        before = self.nodes_of(self.objects_around(port))
        yield
        self.tree.merge(before, self.nodes_of(self.objects_around(port)), nsdb.BY_NEUTRON)

    @contextlib.contextmanager
    def on_host(self, port: Row) -> Iterator[None]:
        """Write the block's changes to a port's tap, binding or state to NSDB in one multi."""
        before = self._nodes_of_hosts(port)
        yield
        self.tree.merge(before, self._nodes_of_hosts(port), nsdb.BY_BINDING)

    def _nodes_of_hosts(self, port: Row) -> Nodes:
        objects = self.objects_around(port)
        return self.nodes_of({kind: objects[kind] for kind in ("hosts", "interfaces", "ports")})

    def nodes_of(self, objects: dict[str, Any]) -> Nodes:
        """Convert objects to NSDB nodes. A port keeps its tunnel key while other ports come and go."""
        ports = [port | {"tunnelKey": self._tunnel_keys[port["id"]]} if "tunnelKey" in port else port for port in objects["ports"]]
        return nsdb.nodes(objects | {"ports": ports})

    def objects_of(self, fleet: Fleet) -> dict[str, Any]:
        """Return the objects of a whole or partial fleet. Neutron's ports name Nova's host, wherever they are bound."""
        return {**topology.api(replace(self.fleet_state, fleet=fleet)).objects, "neutron": fleet.neutron}

    def objects_around(self, port: Row) -> dict[str, Any]:
        """Return the objects that the cloud would have if this port's VM were its only one."""
        hosts = {host.name: replace(host, vms=[vm for vm in host.vms if vm.port == port["id"]]) for host in self.computes}
        return self.objects_of(replace(self.fleet, hosts=hosts, neutron=self._neutron_around(port)))

    def _neutron_around(self, port: Row) -> dict[str, list[Row]]:
        router = self.router_of(port)
        floating = {row["id"] for row in tenants.floating_ips_of(self.fleet, port)}
        holders = [other for other in self.fleet.neutron["ports"] if other["device_id"] in floating]
        wanted = {router["id"], *floating, *port["security_groups"]}
        for one in (port, self.find("ports", router["gw_port_id"]), *holders):
            wanted |= {one["id"], one["network_id"], one["fixed_ips"][0]["subnet_id"]}
        return {kind: [row for row in rows if row["id"] in wanted] for kind, rows in self.fleet.neutron.items()}


def _addresses_in_use(fleet: Fleet) -> Iterator[tuple[str, str]]:
    """Yield (network ID, address) for every fixed IP and allowed address pair."""
    for port in fleet.neutron["ports"]:
        for entry in (*port["fixed_ips"], *port["allowed_address_pairs"]):
            yield port["network_id"], entry["ip_address"].removesuffix("/32")
