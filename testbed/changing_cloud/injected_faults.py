# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Faults that resemble a change, or hide among changes. Inject them before NSDB is served, so that they can be backdated."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from functools import partial
from ipaddress import IPv4Address
from typing import Any, NamedTuple

from formats import nsdb
from simulator import layout, tenants
from simulator.tenants import Row
from zookeeper_server import CREATE, DELETE, SET_DATA, Write

from changing_cloud import changes
from changing_cloud.changes import Change, Stage, advance
from changing_cloud.cloud import Cloud
from changing_cloud.tree import MODELS

# On either side of Nova's limit for plugging a port, which is 300 s.
_YOUNG_S = 60
_OLD_S = 660
_UNUSED_UDP_PORT = 987
_FAR_FROM_USED = 30_000  # addresses


class InjectedFault(NamedTuple):
    """A fault in a changing cloud.

    Attributes:
        marks: Strings that identify its findings by subject, message or remedy: a name of the faulty object, or "check@host".
        meanwhile: An endless change that accompanies the fault.
    """

    marks: tuple[str, ...]
    meanwhile: Change = iter(())

    def is_named_by(self, cause: Mapping[str, Any]) -> bool:
        """Return whether all of a cause's findings are about this fault, as a false finding may be merged into a true cause."""
        return all(map(self.is_subject_of, cause["findings"]))

    def is_subject_of(self, finding: Mapping[str, Any]) -> bool:
        """Return whether a finding is about this fault."""
        subject = finding["subject"]
        text = f"{finding['check']}@{subject['host']} {subject['key']} {subject['name']} {finding['message']} {finding['remedy']}"
        return any(mark in text for mark in self.marks)


def inject(cloud: Cloud, name: str) -> InjectedFault:
    """Inject one of FAULTS, backdated by its age."""
    make, age_s = FAULTS[name]
    cloud.tree.past_s = time.time() - age_s
    return make(cloud)


def _about(port: Row, *more: str) -> InjectedFault:
    in_name_of_tap = port["id"][:11]
    return InjectedFault((in_name_of_tap, port["device_id"], *more))


def _failed_migration(cloud: Cloud) -> InjectedFault:
    port = cloud.take()
    advance(changes.migrate(cloud, port, fails=True))
    return _about(port)


def _stuck_migration(cloud: Cloud) -> InjectedFault:
    port = cloud.take()
    advance(changes.migrate(cloud, port), "copying")
    return _about(port)


def _broken_boot(cloud: Cloud, last_stage: str) -> InjectedFault:
    """Start a VM although plugging its port got no further than `last_stage`."""
    example = cloud.take()
    port = cloud.port_like(example)
    advance(changes.boot(cloud, example, port), last_stage)
    _host, vm = cloud.place_of(port)
    changes.start_qemu(cloud, port, vm, "running")
    return _about(port)


def _crashed_vm(cloud: Cloud) -> InjectedFault:
    port = cloud.take()
    advance(changes.stop(cloud, port, "crashed"))
    return _about(port)


def _inactive_after_restart(cloud: Cloud) -> InjectedFault:
    """Restart an agent, whose new session recreates all its nodes except that of one port."""
    port = cloud.take()
    host, vm = cloud.place_of(port)
    assert host.agent is not None
    host.agent.uptime_s = round(cloud.began_s - cloud.tree.past_s)
    with cloud.on_host(port):
        vm.active = False
    folder = f"{nsdb.ROOT}/state/{host.agent.host_id}"
    of_session = {path: node for path, node in cloud.tree.nodes.items() if node.is_ephemeral and path.startswith(folder)}
    cloud.tree.commit([Write(DELETE, path) for path in of_session])
    cloud.tree.commit([Write(CREATE, path, node) for path, node in of_session.items()])
    return _about(port)


def _wrong_rule_in_busy_group(cloud: Cloud) -> InjectedFault:
    """Give MidoNet's rule a different port number from Neutron's, in a group whose other rules change every second."""
    port = cloud.take(partial(tenants.floating_ips_of, cloud.fleet))
    rule = changes.add_rule(cloud, port, _UNUSED_UDP_PORT)
    path = f"{MODELS}/Rule/{rule['id']}"
    wrong = cloud.tree.nodes[path].data.replace(b": %d\n" % _UNUSED_UDP_PORT, b": %d\n" % (_UNUSED_UDP_PORT + 1))
    cloud.tree.commit([Write(SET_DATA, path, nsdb.Node(wrong))])
    return InjectedFault((rule["id"],), _keep_writing(cloud, port))


def _keep_writing(cloud: Cloud, port: Row) -> Change:
    while True:
        yield from changes.open_and_close(cloud, port, open_s=(1, 1))
        yield Stage("closed", (1, 1))


def _floating_ip_without_nat(cloud: Cloud) -> InjectedFault:
    port = cloud.take(lambda port: not tenants.floating_ips_of(cloud.fleet, port))
    changes.add_rule(cloud, port, _UNUSED_UDP_PORT)  # so that a connection is lost
    floating = changes.add_floating_ip(cloud, port)
    _lose(cloud, port, "rules", lambda rule: rule["type"] == "dnat")
    return _about(port, floating["id"], floating["floating_ip_address"])


def lose_nat_rule(cloud: Cloud) -> Row:
    """Delete the DNAT rule of a VM's floating IP long ago, and return the VM's port."""
    cloud.tree.past_s = time.time() - _OLD_S
    port = cloud.take(partial(tenants.floating_ips_of, cloud.fleet))
    _lose(cloud, port, "rules", lambda rule: rule["type"] == "dnat")
    return port


def lose_nat_rule_briefly(cloud: Cloud, port: Row) -> Change:
    """Delete the DNAT rule of a VM's floating IP now, and return the change that restores it."""
    objects = cloud.objects_around(port)
    intact = cloud.nodes_of(objects)
    damaged = cloud.nodes_of(objects | {"rules": [rule for rule in objects["rules"] if rule["type"] != "dnat"]})
    cloud.tree.merge(intact, damaged, nsdb.BY_API)

    def restore() -> Change:
        cloud.tree.merge(damaged, intact, nsdb.BY_API)
        yield Stage("restored")

    return restore()


def add_route_to_nowhere(cloud: Cloud) -> None:
    """Give a tenant's router an old route whose next hop no port has."""
    cloud.tree.past_s = time.time() - _OLD_S
    port = cloud.take(lambda port: not cloud.find("networks", port["network_id"])["shared"])
    objects = cloud.objects_around(port)
    router = cloud.router_of(port)["id"]
    default = next(route for route in objects["routes"] if route["routerId"] == router and route["dstNetworkLength"] == 0)
    unused = str(IPv4Address(default["nextHopGateway"]) + _FAR_FROM_USED)
    route = default | {"id": layout.identity(cloud.rng), "dstNetworkAddr": "172.31.0.0", "dstNetworkLength": 24, "nextHopGateway": unused}
    cloud.tree.merge(cloud.nodes_of(objects), cloud.nodes_of(objects | {"routes": [*objects["routes"], route]}), nsdb.BY_API)


def _no_lease_in_busy_network(cloud: Cloud) -> InjectedFault:
    """Delete a VM's DHCP entry in the shared network, whose DHCP object is rewritten by every boot and deletion."""
    port = cloud.take(lambda port: cloud.find("networks", port["network_id"])["shared"])
    _lose(cloud, port, "dhcp_hosts", lambda lease: lease["macAddr"] == port["mac_address"])
    return _about(port)


def _lose(cloud: Cloud, port: Row, kind: str, is_lost: Callable[[Row], bool]) -> None:
    """Delete some of a port's objects through MidoNet's API, behind Neutron's back."""
    objects = cloud.objects_around(port)
    kept = [row for row in objects[kind] if not is_lost(row)]
    cloud.tree.merge(cloud.nodes_of(objects), cloud.nodes_of(objects | {kind: kept}), nsdb.BY_API)


# By name: how it is made, and how many seconds ago.
FAULTS: dict[str, tuple[Callable[[Cloud], InjectedFault], int]] = {
    "failed-migration": (_failed_migration, _YOUNG_S),
    "stuck-migration": (_stuck_migration, _OLD_S),
    "failed-plug": (partial(_broken_boot, last_stage="tap made"), _OLD_S),
    "new-failed-plug": (partial(_broken_boot, last_stage="tap made"), _YOUNG_S),
    "new-vm-outside-datapath": (partial(_broken_boot, last_stage="bound"), _YOUNG_S),
    "crashed-vm": (_crashed_vm, _YOUNG_S),
    "inactive-after-restart": (_inactive_after_restart, _YOUNG_S),
    "wrong-rule-in-busy-group": (_wrong_rule_in_busy_group, _OLD_S),
    "floating-ip-without-nat": (_floating_ip_without_nat, _OLD_S),
    "new-floating-ip-without-nat": (_floating_ip_without_nat, _YOUNG_S),
    "no-lease-in-busy-network": (_no_lease_in_busy_network, _OLD_S),
}
