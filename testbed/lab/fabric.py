"""The cables and switches. One namespace holds every switch, another is the controller's; the machine's own gets nothing."""

from __future__ import annotations

from collections.abc import Iterator

from lab.commands import ip, run
from lab.fleet import CONTROLLER_NUMBER, Fleet, Host
from lab.names import CONTROLLER, FABRIC

JUMBO_MTU = 9000
# With policy 1, Linux would reuse the hash that a packet brings through a veth, and equal headers would take different paths.
_SWITCH_SETTINGS = ("ip_forward=1", "fib_multipath_hash_policy=3", "fib_multipath_hash_fields=0x37")


def switch(network: str) -> str:
    """Return the name of the bridge that is a network's switch."""
    return f"br-{network}"


def cable(owner: str, nic: str) -> str:
    """Return the name of a NIC's veth peer in the fabric. It is named after its host, so that a fault can unplug it."""
    return f"{owner}-{nic}"


def _plug(fleet: Fleet, owner: str, namespace: str, nic: str, network: str) -> str:
    mtu = JUMBO_MTU if fleet.spines and network not in ("management", "uplink") else 1500
    return f"link add {cable(owner, nic)} mtu {mtu} master {switch(network)} up type veth peer name {nic} mtu {mtu} netns {namespace}"


def build(fleet: Fleet) -> None:
    for namespace in (FABRIC, CONTROLLER):
        run("ip", "netns", "add", namespace)
    networks = {*fleet.networks, *(network for host in fleet.hosts.values() for network in host.nics.values())}
    ip(FABRIC, ["link set lo up", *(f"link add {switch(network)} up type bridge" for network in sorted(networks))])
    ip(FABRIC, [_plug(fleet, "controller", CONTROLLER, "eth0", "management")])
    management = fleet.networks["management"]
    address = f"{management[CONTROLLER_NUMBER]}/{management.prefixlen}"
    # Fixed hardware addresses: a neighbour table that outlives a host must still be right when the host comes back.
    ip(CONTROLLER, ["link set lo up", "link set eth0 address 02:6d:00:00:00:fe up", f"addr add {address} dev eth0"])
    # An inventory from the API names the servers by their underlay addresses.
    ip(CONTROLLER, [f"route add {fleet.networks[rack]} via {fleet.router_of(rack).address('management')}" for rack in fleet.racks])


def connect(host: Host) -> None:
    """Give a host its network namespace with its NICs, addresses and routes."""
    run("ip", "netns", "add", host.namespace)
    ip(FABRIC, [_plug(host.fleet, host.name, host.namespace, nic, network) for nic, network in host.nics.items()])
    ip(host.namespace, ["link set lo up", *_addresses(host)])
    # Kernels before 6.11 have no seed, so -e.
    if settings := _settings(host):
        run("ip", "netns", "exec", host.namespace, "sysctl", "-eqw", *(f"net.ipv4.{setting}" for setting in settings))


def _settings(host: Host) -> tuple[str, ...]:
    if host.role == "switch":
        # With one seed for all, a flow's choice at one tier would decide that at the next.
        return (*_SWITCH_SETTINGS, f"fib_multipath_hash_seed={host.number}")
    if host.role == "router":
        return ("ip_forward=1",)
    return ("fib_multipath_hash_policy=1",) if host.fabric_nics else ()


def _addresses(host: Host) -> Iterator[str]:
    if host.fabric_nics:
        yield f"addr add {host.underlay_address}/32 dev lo"
    for nic, network in host.nics.items():
        yield f"link set {nic} address {host.mac(nic)} up"
        # A gateway's uplink NIC belongs to the datapath: its address lives in the namespace of bgpd.
        if nic not in host.fabric_nics and not (host.role == "gateway" and network == "uplink"):
            yield f"addr add {host.interface(network)} dev {nic}"
    if host.role != "router" and not host.fabric_nics and host.underlay in host.fleet.racks:
        yield f"route add default via {host.fleet.router_of(host.underlay).address(host.underlay)} dev eth1"
