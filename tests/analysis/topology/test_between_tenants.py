# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that the intents find faults on the external network, and those that one tenant causes for another."""

from __future__ import annotations

from functools import cache
from random import Random
from unittest import mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import TCP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import intent
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import ArpEntry, Condition, MacEntry, Route
from changing_cloud.cloud import Cloud
from simulator import generate, tenants
from simulator.printers import nsdb

from tests.support.clouds import recorded_cloud
from tests.support.clouds.random_clouds import TopologyMutator

NO_OBJECT = "00000000-0000-0000-0000-00000000dead"


@cache
def snapshot() -> list[Output]:
    """Return the NSDB snapshot of a generated cloud in which several tenants have floating IPs."""
    with mock.patch.multiple(tenants, _MAX_VMS=4, _WITH_FLOATING_IP=0.6):
        cloud = Cloud(generate.fleet(6, "v5", 1, laid=(), ports=45)[0])
    text = nsdb.snapshot(nsdb.tree(cloud.objects_of(cloud.fleet)))[0]
    return [Output("topology.nsdb", state="ok", exit_code=0, stdout=text)]


@cache
def problems_after(*edits):
    """Apply these edits to a fresh topology, and return the problems that the intents find."""
    topology = recorded_cloud.from_outputs(snapshot())
    mutator = TopologyMutator(topology, recorded_cloud.from_outputs(snapshot()), Random(0))
    for edit in edits:
        edit(mutator)
    return intent.problems(topology)


def gateways(mutator: TopologyMutator):
    """Return the gateway ports of two tenants' routers: the victim and the culprit."""
    topology = mutator.topology
    routers = sorted({floating.router_id for floating in topology.neutron.floating_ips.values()})
    return [topology.ports[topology.neutron.routers[router].gateway_port_id].peer for router in routers[:2]]


def steal_gateway_address(mutator):
    victim, culprit = gateways(mutator)
    first, second = sorted((victim, culprit), key=victim.peer.device.router_ports.known.index)
    first.address = second.address


def steal_floating_ips(mutator):
    victim, culprit = gateways(mutator)
    entries = victim.peer.device.arp_table.known
    entries += [ArpEntry(entry.bridge_id, entry.address, culprit.mac) for entry in entries if entry.mac == victim.mac]


def forget_floating_ips(mutator):
    victim, _culprit = gateways(mutator)
    table = victim.peer.device.arp_table
    table.fill([entry for entry in table.known if entry.mac != victim.mac])


def drop_other_tenants(mutator):
    for gateway in gateways(mutator):
        mutator.insert(gateway, "in_filter", "drop", Condition(source=tenants.PUBLIC, forward_flow=True))


def filter_public_network(mutator):
    mutator.insert(gateways(mutator)[0].peer.device, "in_filter", "drop", Condition(protocol=TCP))


def filter_edge(mutator):
    (edge,) = mutator.topology.uplinks
    mutator.insert(mutator.topology.routers[edge], "in_filter", "drop", Condition(source=tenants.PUBLIC))


def lose_chain_on_public_network(mutator):
    gateways(mutator)[1].peer.out_filter = NO_OBJECT


def list_missing_port(mutator):
    """Send the frames for the victim's floating IPs to a port that does not exist."""
    victim, _culprit = gateways(mutator)
    hub = victim.peer.device
    hub.mac_table.known.append(MacEntry(hub.id, "02:00:00:00:00:01", NO_OBJECT))
    entries = hub.arp_table.known
    entries += [ArpEntry(hub.id, entry.address, "02:00:00:00:00:01") for entry in entries if entry.mac == victim.mac]


@pytest.mark.parametrize(
    "fault",
    [
        steal_gateway_address,
        steal_floating_ips,
        forget_floating_ips,
        drop_other_tenants,
        filter_public_network,
        filter_edge,
        lose_chain_on_public_network,
        list_missing_port,
    ],
)
def test_a_fault_on_the_external_network_changes_the_reported_problems(fault):
    in_healthy_cloud = problems_after()
    assert problems_after(fault) != in_healthy_cloud


def test_a_drop_is_found_in_a_router_that_forwards_for_another_tenant():
    def route_through_culprit(mutator):
        victim, culprit = gateways(mutator)
        victim.device.routes.known.append(Route(victim.device_id, "normal", "8.0.0.0/8", gateway=culprit.address, port_id=victim.id))
        for side in ("in_filter", "out_filter"):
            mutator.insert(culprit.device, side, "accept", Condition(destination="8.0.0.0/8", source=tenants.PUBLIC, fragments="any"))

    def stop_forwarding(mutator):
        mutator.insert(gateways(mutator)[1], "in_filter", "drop", Condition(destination="8.0.0.0/8"))

    assert problems_after(route_through_culprit, stop_forwarding) != problems_after(route_through_culprit)
