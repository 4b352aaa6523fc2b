# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""In the changing cloud, NSDB follows the model and VMs pass through the states that a real Nova showed."""

from __future__ import annotations

import json
from typing import NamedTuple

import pytest
from changing_cloud import changes, injected_faults
from changing_cloud.calls import Call
from changing_cloud.changes import advance
from changing_cloud.cloud import Cloud
from changing_cloud.hosts import Hosts
from changing_cloud.schedule import Schedule
from changing_cloud.tree import MODELS, Nodes, fields_of
from formats import nsdb
from simulator import generate, tenants
from simulator.model import Host
from simulator.tenants import Row


class PortState(NamedTuple):
    """What exists of a port on one host: its tap, its binding and active flag in NSDB, and a running VM."""

    tap: bool = False
    bound: bool = False
    active: bool = False
    runs: bool = False


WORKING = PortState(tap=True, bound=True, active=True, runs=True)


@pytest.fixture
def cloud() -> Cloud:
    fleet_state, _expected = generate.fleet(4, "v5", seed=1, laid=(), ports=80)
    return Cloud(fleet_state)


def state_on(cloud: Cloud, port: Row, host: Host) -> PortState:
    """Read a port's state from the output of a host and from NSDB."""
    reply = Hosts(cloud).respond(Call(host.name, 3, ["underlay.ip_link", "vm.libvirt"]))
    links, vms = (output["stdout"] for output in reply["outputs"])
    tap = f"tap{port['id'][:11]}"
    binding = nsdb.text("Port", {"host_id": host.agent.host_id}).encode()
    return PortState(
        tap=tap in links,
        bound=binding in cloud.tree.nodes[f"{MODELS}/Port/{port['id']}"].data,
        active=f"{nsdb.ROOT}/state/{host.agent.host_id}/Port/{port['id']}/active" in cloud.tree.nodes,
        runs=any(json.loads(line)["status"] == "running" for line in vms.splitlines() if tap in line),
    )


def contents(nodes: Nodes) -> dict[str, list[bytes]]:
    """Return each node's sorted fields by path, omitting the nodes that record an object's writers."""
    return {path: sorted(fields_of(node.data)) for path, node in nodes.items() if "/objects/" not in path}


def test_after_many_changes_nsdb_equals_a_fresh_translation_of_the_cloud(cloud: Cloud) -> None:
    schedule = Schedule(cloud, interval_s=3)
    schedule.catch_up()
    assert schedule.begun > 10
    translated_afresh = cloud.nodes_of(cloud.objects_of(cloud.fleet))
    assert contents(cloud.tree.nodes) == contents(translated_afresh)


def test_a_boot_makes_the_tap_then_the_binding_then_the_domain(cloud: Cloud) -> None:
    example = cloud.take()
    port = cloud.port_like(example)
    boot = changes.boot(cloud, example, port)
    advance(boot, "tap made")
    host, _vm = cloud.place_of(port)
    assert state_on(cloud, port, host) == PortState(tap=True)
    advance(boot, "bound")
    assert state_on(cloud, port, host) == PortState(tap=True, bound=True)
    advance(boot)
    assert state_on(cloud, port, host) == WORKING


def test_a_migration_binds_on_the_target_first_and_leaves_the_port_down(cloud: Cloud) -> None:
    source, target = cloud.computes
    port = cloud.take(lambda port: port["binding:host_id"] == source.name)
    migration = changes.migrate(cloud, port)
    advance(migration, "copying")
    assert state_on(cloud, port, source) == PortState(tap=True, runs=True)
    assert state_on(cloud, port, target) == PortState(tap=True, bound=True, active=True)
    assert port["binding:host_id"] == source.name
    advance(migration)
    assert state_on(cloud, port, source) == PortState()
    assert state_on(cloud, port, target) == WORKING
    assert (port["binding:host_id"], port["status"]) == (target.name, "DOWN")


def test_a_failed_migration_leaves_the_vm_running_and_unbound(cloud: Cloud) -> None:
    port = cloud.take()
    advance(changes.migrate(cloud, port, fails=True))
    on_source, on_target = PortState(tap=True, runs=True), PortState()
    assert {state_on(cloud, port, host) for host in cloud.computes} == {on_source, on_target}


def test_a_deleted_port_is_inactive_first_and_leaves_its_address_in_its_security_groups(cloud: Cloud) -> None:
    port = cloud.take()
    host, _vm = cloud.place_of(port)
    deletion = changes.delete(cloud, port)
    advance(deletion, "inactive")
    assert state_on(cloud, port, host) == PortState(bound=True)
    advance(deletion)
    assert not [path for path in cloud.tree.nodes if port["id"] in path]
    address_without_port = nsdb.text("IPAddrGroup", {"ipAddrPorts": [{"ipAddress": tenants.address_of(port)}]}).encode()
    for group in port["security_groups"]:
        assert address_without_port in fields_of(cloud.tree.nodes[f"{MODELS}/IPAddrGroup/{group}"].data)


@pytest.mark.parametrize("name", injected_faults.FAULTS)
def test_an_injected_fault_changes_nsdb(cloud: Cloud, name: str) -> None:
    before = dict(cloud.tree.nodes)
    assert injected_faults.inject(cloud, name).marks
    assert cloud.tree.nodes != before
