# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Add what a large, old cloud has without being broken: leftover ports, and failures by chance."""

from __future__ import annotations

import itertools
import random
from dataclasses import replace
from ipaddress import IPv4Network

from simulator import tenants
from simulator.layout import identity
from simulator.model import MISHAPS, Fleet, Host, Noise, Vm

_WEEK_S = 7 * 86400
# By kind of leftover: its state in libvirt (`Vm.guest`) and its status in Nova.
_LEFTOVERS = {
    "deleted": ("", "DELETED"),
    "stopped": ("", "SHUTOFF"),
    "crashed": ("crashed", "SHUTOFF"),
    "shut down": ("stopped", "SHUTOFF"),
}
_STATUS_OF_GUEST = {"stopped": "SHUTOFF", "paused": "PAUSED"}
_METADATA_URL = "http://192.0.2.10:8775/latest/meta-data/instance-id"


def let_nova_answer(fleet: Fleet) -> None:
    """Give every VM a state in Nova. Nova means to run it, unless its owner has stopped or paused it."""
    for host in fleet.agents:
        for vm in host.vms:
            vm.in_nova = vm.in_nova or {"status": _STATUS_OF_GUEST.get(vm.guest, "ACTIVE"), "host": host.name, "unchanged_s": 60 * 60}


def stop_by_owners(fleet: Fleet, share: float) -> list[Vm]:
    """Let the owners stop this share of the running VMs, and return those."""
    running = [vm for host in fleet.of("compute") for vm in host.vms if vm.exists and vm.carrier and not vm.guest]
    stopped = random.Random(f"stopped {fleet.seed}").sample(running, round(share * len(running)))
    for vm in stopped:
        vm.guest, vm.exists, vm.carrier = "stopped", False, False
    return stopped


def add_leftovers(fleet: Fleet, count: int) -> list[Vm]:
    """Add bound ports whose VMs were deleted, were stopped or crashed a week ago, to random compute hosts.

    A host that is switched off gets none, because only its own answer can show that a VM does not run there.
    Only Neutron's port names the VM that Nova must be asked about. So a fleet without tenants gets only VMs that libvirt has shut down.
    """
    rng = random.Random(f"leftovers {fleet.seed}")
    kinds = ["deleted", "stopped", "crashed"] if fleet.neutron else ["shut down"]
    leftovers = []
    for kind in itertools.islice(itertools.cycle(kinds), count):
        host = rng.choice([host for host in fleet.of("compute") if host.powered])
        vm = _add_port(fleet, host, rng)
        vm.guest, status = _LEFTOVERS[kind]
        vm.in_nova = {"status": status} if kind == "deleted" else {"status": status, "host": host.name, "unchanged_s": _WEEK_S}
        leftovers.append(vm)
    return leftovers


def _add_port(fleet: Fleet, host: Host, rng: random.Random) -> Vm:
    """Add a port that is bound to the host and has no tap. Among tenants, it is the sibling of a random VM's port."""
    port_id = identity(rng)
    vm = Vm(port_id, f"tap{port_id[:11]}", exists=False, carrier=False)
    if fleet.neutron:
        sibling = rng.choice(tenants.vm_ports(fleet))
        subnet = next(subnet for subnet in fleet.neutron["subnets"] if subnet["network_id"] == sibling["network_id"])
        vm.address = _free_address(subnet["cidr"], set(map(tenants.address_of, fleet.neutron["ports"])))
        vm.is_of_tenant, vm.uuid, vm.project = True, identity(rng), sibling["tenant_id"]
        own = {"id": port_id, "name": "", "device_id": vm.uuid, "mac_address": vm.mac, "allowed_address_pairs": []}
        fleet.neutron["ports"].append(sibling | own | {"fixed_ips": [{"ip_address": vm.address, "subnet_id": subnet["id"]}]})
    else:
        taken = {other.address for agent in fleet.agents for other in agent.vms}
        vm.address = _free_address(f"{min(taken)}/24", taken)
    host.vms.append(vm)
    return vm


def _free_address(network: str, taken: set[str]) -> str:
    """Return the highest address of a network that is not taken, leaving the last few to routers."""
    addresses = IPv4Network(network, strict=False)
    return next(address for offset in itertools.count(5) if (address := str(addresses[-offset])) not in taken)


def add_noise(fleet: Fleet, noise: Noise) -> None:
    """Add the noise, each of the MISHAPS on a random agent, and one failed metadata request."""
    rng = random.Random(f"noise {fleet.seed} {noise.seed}")
    fleet.noise = replace(noise, mishaps=frozenset((rng.choice(fleet.agents).name, mishap) for mishap in MISHAPS))
    if fleet.generation == "v5":
        fail_metadata_requests(rng.choice(fleet.of("compute")), 1)


def fail_metadata_requests(host: Host, count: int) -> None:
    """Log that Nova has failed so many of the host's metadata requests in the last minute."""
    error = f"UniformInterfaceException: GET {_METADATA_URL} returned a response status of 500 Internal Server Error"
    message = f"Unexpected HTTP response: com.sun.jersey.api.client.{error} for request: {_METADATA_URL}"
    if host.agent:
        host.agent.log += [(5 + number % 40, "ERROR", "metadata", message) for number in range(count)]
