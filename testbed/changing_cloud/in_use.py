# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The everyday use of a cloud while one run reads it: a tenant adds a rule every ten seconds and after each listing, and two VMs boot."""

from __future__ import annotations

import contextlib
import itertools
import threading
from collections.abc import Iterator
from typing import NamedTuple

from simulator.tenants import Row

from changing_cloud import changes
from changing_cloud.calls import Call, Listener, Reply
from changing_cloud.cloud import Cloud
from changing_cloud.hosts import ReplayedHosts

_RULE_INTERVAL_S = 10
_BOOTS = 2
_FIRST_DEPLOYED_PORT = 30_000
_FIRST_BLACK_HOLE = 200
_CALLS_BEFORE_BOOTS = 20  # so they fall into round 1


class Changes(NamedTuple):
    """The numbers of objects that have been added to a cloud."""

    rules: int = 0
    vms: int = 0
    floating_ips: int = 0
    edge_routes: int = 0


class Deployment:
    """Changes to a quiet cloud, each at another VM or at the edge router."""

    def __init__(self, cloud: Cloud, hosts: ReplayedHosts) -> None:
        self._cloud = cloud
        self._hosts = hosts
        self._made = Changes()

    def advance_to(self, wanted: Changes) -> None:
        """Make those of the wanted changes that have not been made yet."""
        cloud, made = self._cloud, self._made
        with cloud.lock:
            for number in range(made.rules, wanted.rules):
                changes.add_rule(cloud, cloud.take(self._has_floating_ip), _FIRST_DEPLOYED_PORT + number)
                self._hosts.forget()
            for _vm in range(made.vms, wanted.vms):
                port = cloud.port_like(example := cloud.take())
                changes.advance(changes.boot(cloud, example, port))
                self._hosts.forget(port["binding:host_id"])
            for _address in range(made.floating_ips, wanted.floating_ips):
                changes.add_floating_ip(cloud, cloud.take(lambda port: not self._has_floating_ip(port) and self._has_gateway(port)))
                self._hosts.forget()
            for number in range(made.edge_routes, wanted.edge_routes):
                changes.add_black_hole_at_edge(cloud, f"198.51.100.{_FIRST_BLACK_HOLE + number}")
        self._made = Changes(*map(max, made, wanted, strict=True))

    def _has_floating_ip(self, port: Row) -> bool:
        return any(floating["port_id"] == port["id"] for floating in self._cloud.fleet.neutron["floating_ips"])

    def _has_gateway(self, port: Row) -> bool:
        with contextlib.suppress(StopIteration):  # its network has no router
            return bool(self._cloud.router_of(port)["gw_port_id"])
        return False


class Tenant:
    """The owner of one VM, who keeps the cloud in use."""

    def __init__(self, cloud: Cloud, hosts: ReplayedHosts) -> None:
        self._cloud = cloud
        self._hosts = hosts
        self._port = cloud.take()
        self._udp_ports = itertools.count(20_000)
        self._calls = itertools.count()

    @contextlib.contextmanager
    def at_work(self) -> Iterator[Listener]:
        """Use the cloud while the block lasts, and yield the listener for the run's calls."""
        self._calls = itertools.count()
        done = threading.Event()
        self._add_rule()
        writer = threading.Thread(target=self._add_rules_until, args=(done,))
        writer.start()
        try:
            yield self._respond
        finally:
            done.set()
            writer.join()

    def _respond(self, call: Call) -> Reply:
        reply = self._hosts.respond(call)
        if "topology.neutron" in call.commands:
            self._add_rule()
        if next(self._calls) == _CALLS_BEFORE_BOOTS:
            for _boot in range(_BOOTS):
                self._boot()
        return reply

    def _add_rules_until(self, done: threading.Event) -> None:
        while not done.wait(_RULE_INTERVAL_S):
            self._add_rule()

    def _add_rule(self) -> None:
        with self._cloud.lock:
            changes.add_rule(self._cloud, self._port, next(self._udp_ports))
            self._hosts.forget()

    def _boot(self) -> None:
        with self._cloud.lock:
            port = self._cloud.port_like(self._port)
            changes.advance(changes.boot(self._cloud, self._port, port))
            self._hosts.forget(port["binding:host_id"])
