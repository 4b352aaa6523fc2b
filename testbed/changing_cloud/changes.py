# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What tenants and Nova do to a cloud. A change is a generator: it makes one step, and yields the stage that it has reached.

The order of the stages is that of Nova 18 on MidoNet 5.4.6. Delays with a name were measured there; the others are assumed.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from formats import nsdb
from simulator import layout, tenants
from simulator.model import Counters, Host, Vm
from simulator.tenants import Row

from changing_cloud.cloud import Cloud

_UNTIL_PLUGGED_S = (13, 49)  # with the stages around it, 15 to 55 from a port's creation to its binding
_UNTIL_AGENT_REPORTS_S = (0.3, 2.2)
_INACTIVE_BEFORE_DELETION_S = (9, 22)
_COPY_S = (15, 35)  # a real VM was cut off for 39 s in all


class Stage(NamedTuple):
    """The state between two steps of a change, with its minimum and maximum duration."""

    name: str
    lasts_s: tuple[float, float] = (1, 3)


Change = Iterator[Stage]


def advance(change: Change, to: str = "") -> None:
    """Run a change up to the stage `to`, or to its end, without waiting. Raises LookupError if there is no such stage."""
    reached = any(stage.name == to for stage in change)
    if to and not reached:
        raise LookupError(f"the change has no stage {to}")


# ---- VMs


def boot(cloud: Cloud, example: Row, port: Row | None = None) -> Change:
    """Boot a VM like the one on the port `example`. `port` is the port to create for it."""
    port = port or cloud.port_like(example)
    host = cloud.rng.choice(cloud.computes)
    _host, sibling = cloud.place_of(example)
    cloud.taken.add(port["id"])
    with cloud.in_neutron(port):
        cloud.fleet.neutron["ports"].append(port)
    yield Stage("port made")
    _update_port(cloud, port, host, "ACTIVE")
    yield Stage("scheduled", _UNTIL_PLUGGED_S)
    vm = _add_tap(cloud, port, host, replace(sibling, uuid=port["device_id"], name=f"new-{port['device_id'][:4]}"))
    yield Stage("tap made")
    with cloud.on_host(port):
        vm.bound = True
    yield Stage("bound", _UNTIL_AGENT_REPORTS_S)
    yield from _plug_and_run(cloud, port, vm)
    cloud.taken.remove(port["id"])


def stop(cloud: Cloud, port: Row, state: str = "stopped") -> Change:
    """Stop a VM's QEMU process. Its tap disappears, and its port stays bound."""
    _host, vm = cloud.place_of(port)
    with cloud.on_host(port):
        vm.guest = state
        vm.exists = vm.carrier = vm.in_datapath = False
        vm.active = True
    yield Stage("tap gone", _UNTIL_AGENT_REPORTS_S)
    with cloud.on_host(port):
        vm.active = None


def stop_and_start(cloud: Cloud, port: Row) -> Change:
    """Stop a VM, and start it again after a while."""
    _host, vm = cloud.place_of(port)
    yield from stop(cloud, port)
    yield Stage("stopped", (5, 120))
    with cloud.on_host(port):
        vm.exists = True
        vm.number = next(cloud.tap_numbers)
        vm.rx, vm.tx = Counters(), Counters()
    yield Stage("tap made", _UNTIL_AGENT_REPORTS_S)
    yield from _plug_and_run(cloud, port, vm)


def delete(cloud: Cloud, port: Row) -> Change:
    """Delete a VM with its port and its floating IP."""
    host, vm = cloud.place_of(port)
    yield from stop(cloud, port, "destroyed")
    yield Stage("inactive", _INACTIVE_BEFORE_DELETION_S)
    with cloud.on_host(port):
        host.vms.remove(vm)
    yield Stage("unbound")
    with cloud.in_neutron(port):
        tenants.delete_port(cloud.fleet, port)
        if not cloud.keeps_addresses:
            cloud.fleet.left_addresses.clear()


def migrate(cloud: Cloud, port: Row, fails: bool = False) -> Change:
    """Live-migrate a VM.

    The port is bound on the target before the copy, and Neutron names the source until the end. With `fails`, the copy is aborted, which
    leaves the VM running on the source with its port unbound.
    """
    source, old = cloud.place_of(port)
    target = cloud.rng.choice([host for host in cloud.computes if host is not source])
    new = _add_tap(cloud, port, target, old)
    yield Stage("tap made")
    with cloud.on_host(port):
        old.bound, new.bound = False, True
    yield Stage("bound", _UNTIL_AGENT_REPORTS_S)
    with cloud.on_host(port):
        new.in_datapath = True
    yield Stage("active", (2, 10))
    start_qemu(cloud, port, new, "arriving")
    yield Stage("copying", _COPY_S)
    if fails:
        with cloud.on_host(port):
            target.vms.remove(new)
        return
    old.guest = "leaving"
    yield Stage("paused", (0.1, 1))
    with cloud.on_host(port):
        new.guest = "migrated"
        source.vms.remove(old)
    yield Stage("resumed", (2, 10))
    _update_port(cloud, port, target, "DOWN")


def start_qemu(cloud: Cloud, port: Row, vm: Vm, state: str) -> None:
    """Start a VM's QEMU process, which opens the tap and so gives it a carrier."""
    with cloud.on_host(port):
        vm.guest = state
        vm.carrier = True


def _plug_and_run(cloud: Cloud, port: Row, vm: Vm) -> Change:
    with cloud.on_host(port):
        vm.in_datapath = True
    yield Stage("active")
    start_qemu(cloud, port, vm, "starting")
    yield Stage("starting")
    vm.guest = "running"


def _add_tap(cloud: Cloud, port: Row, host: Host, template: Vm) -> Vm:
    """Add a tap that has no binding or libvirt domain yet."""
    vm = replace(template, port=port["id"], tap=f"tap{port['id'][:11]}", address=tenants.address_of(port), guest="")
    vm.number = next(cloud.tap_numbers)
    vm.rx, vm.tx = Counters(), Counters()
    vm.carrier = vm.bound = vm.in_datapath = False
    with cloud.on_host(port):
        host.vms.append(vm)
    return vm


def _update_port(cloud: Cloud, port: Row, host: Host, status: str) -> None:
    """Set a port's host and status in Neutron, which makes MidoNet replace the rules of the port's chains."""
    with cloud.in_neutron(port):
        port["binding:host_id"] = host.name
        port["status"] = status
        port["revision_number"] = port.get("revision_number", 0) + 1


# ---- rules and floating IPs


def add_rule(cloud: Cloud, port: Row, udp_port: int) -> Row:
    """Open a UDP port to all in the port's first group."""
    rules = cloud.find("security_groups", port["security_groups"][0])["security_group_rules"]
    rule = rules[0] | {
        "id": layout.identity(cloud.rng),
        "direction": "ingress",
        "protocol": "udp",
        "port_range_min": udp_port,
        "port_range_max": udp_port,
        "remote_ip_prefix": "0.0.0.0/0",
    }
    with cloud.in_neutron(port):
        rules.append(rule)
    return rule


def add_black_hole_at_edge(cloud: Cloud, address: str) -> None:
    """Have the edge router discard the traffic to one external address."""
    objects = cloud.objects_of(cloud.fleet)
    example = next(route for route in objects["routes"] if route["routerId"] == cloud.fleet.router_id and not route["learned"])
    discarding = {"type": "BlackHole", "nextHopPort": None, "nextHopGateway": None}
    route = example | discarding | {"id": layout.identity(cloud.rng), "dstNetworkAddr": address, "dstNetworkLength": 32}
    cloud.tree.merge(cloud.nodes_of(objects), cloud.nodes_of(objects | {"routes": [*objects["routes"], route]}), nsdb.BY_API)


def open_and_close(cloud: Cloud, port: Row, open_s: tuple[float, float] = (5, 60)) -> Change:
    """Add a rule to the port's first group, and delete it again."""
    rule = add_rule(cloud, port, cloud.rng.randint(1024, 65535))
    yield Stage("open", open_s)
    with cloud.in_neutron(port):
        cloud.find("security_groups", rule["security_group_id"])["security_group_rules"].remove(rule)


def add_floating_ip(cloud: Cloud, port: Row) -> Row:
    """Create a floating IP that leads to the port."""
    router = cloud.router_of(port)
    holder = cloud.port_like(cloud.find("ports", router["gw_port_id"])) | {"device_owner": "network:floatingip"}
    floating = {
        "id": holder["device_id"],
        "tenant_id": port["tenant_id"],
        "router_id": router["id"],
        "port_id": port["id"],
        "fixed_ip_address": tenants.address_of(port),
        "floating_ip_address": tenants.address_of(holder),
        "floating_network_id": holder["network_id"],
    }
    with cloud.in_neutron(port):
        cloud.fleet.neutron["ports"].append(holder)
        cloud.fleet.neutron["floating_ips"].append(floating)
    return floating


def toggle_floating_ip(cloud: Cloud, port: Row) -> Change:
    """Release the port's floating IP, or give it one."""
    if tenants.floating_ips_of(cloud.fleet, port):
        with cloud.in_neutron(port):
            tenants.release_floating_ips(cloud.fleet, port)
    else:
        add_floating_ip(cloud, port)
    yield Stage("toggled")
