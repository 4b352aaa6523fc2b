# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A verification with the proofs of the one before equals one without. RANDOM_SEQUENCES=500 runs the full measure."""

from __future__ import annotations

import os
from functools import cache
from random import Random
from unittest import mock

import pytest
import recorded_cloud
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import intent
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.intent.islands import Islands
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.intent.reuse import Ledger, Proofs
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import ArpEntry, Condition, MacEntry, Route
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.symbolic import Engine
from moving import changes
from moving.cloud import Cloud
from simulator import generate, tenants
from simulator.printers import nsdb

from .random_clouds import Saboteur

SEQUENCES = int(os.environ.get("RANDOM_SEQUENCES", "6"))
TENANTS_CHANGES = (changes.boot, changes.delete, changes.stop, changes.migrate, changes.toggle_floating_ip)
NO_OBJECT = "00000000-0000-0000-0000-00000000dead"


def small_cloud(seed: int) -> Cloud:
    with mock.patch.multiple(tenants, _MOST_VMS=4, _WITH_FLOATING_IP=0.6):
        return Cloud(generate.fleet(6, "v5", seed, laid=(), ports=45)[0])


def reading_of(cloud: Cloud) -> list[Output]:
    text = nsdb.reading(nsdb.tree(cloud.things_of(cloud.fleet)))[0]
    return [Output("topology.nsdb", state="ok", exit_code=0, stdout=text)]


@cache
def fixed_reading() -> list[Output]:
    return reading_of(small_cloud(1))


def edited(reading: list[Output], *edits):
    topology = recorded_cloud.from_outputs(reading)
    saboteur = Saboteur(topology, recorded_cloud.from_outputs(reading), Random(0))
    for edit in edits:
        edit(saboteur)
    return topology


def verified(earlier: Proofs, reading: list[Output], *edits) -> tuple[list, Proofs]:
    """The problems and proofs of a run with reuse, which must equal those of a run without."""
    with_reuse, without = Ledger(earlier), Ledger(Proofs())
    problems = intent.problems(edited(reading, *edits), with_reuse)
    if earlier.senders:
        assert problems == intent.problems(edited(reading, *edits), without)
        assert (with_reuse.current.senders, set(with_reuse.current.failed)) == (without.current.senders, set(without.current.failed))
    return problems, with_reuse.current


def random_fault(seed: float):
    def inject(saboteur: Saboteur) -> None:
        saboteur.random = Random(seed)
        saboteur.change()

    return inject


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(SEQUENCES))
def test_random_changes_and_faults(seed):
    random, cloud = Random(seed), small_cloud(seed + 1)
    proofs, faults = Proofs(), []
    for _step in range(3):
        if random.random() < 0.4:
            changes.advance(random.choice(TENANTS_CHANGES)(cloud, cloud.take()))
        faults = [fault for fault in (*faults, random_fault(random.random())) if random.random() < 0.7]
        _problems, proofs = verified(proofs, reading_of(cloud), *faults)


def test_an_unchanged_cloud_sends_no_packet():
    _problems, proofs = verified(Proofs(), fixed_reading())
    ledger = Ledger(proofs)
    with mock.patch.object(Engine, "reach", autospec=True, side_effect=Engine.reach) as reach:
        intent.problems(edited(fixed_reading()), ledger)
    assert ledger.current.reused == ledger.current.total == reach.call_count
    assert not any(among for (_engine, _guest, among), _keywords in reach.call_args_list)


# Faults by which one island hurts another. The victim and the culprit are the gateway ports of two tenants' routers.


def gateways(saboteur: Saboteur):
    topology = saboteur.topology
    routers = sorted({floating.router_id for floating in topology.neutron.floating_ips.values()})
    return [topology.ports[topology.neutron.routers[router].gateway_port_id].peer for router in routers[:2]]


def steal_gateway_address(saboteur):
    victim, culprit = gateways(saboteur)
    first, second = sorted((victim, culprit), key=victim.peer.device.router_ports.known.index)
    first.address = second.address


def steal_floating_ips(saboteur):
    victim, culprit = gateways(saboteur)
    entries = victim.peer.device.arp_table.known
    entries += [ArpEntry(entry.bridge_id, entry.address, culprit.mac) for entry in entries if entry.mac == victim.mac]


def forget_floating_ips(saboteur):
    victim, _culprit = gateways(saboteur)
    table = victim.peer.device.arp_table
    table.fill([entry for entry in table.known if entry.mac != victim.mac])


def drop_other_tenants(saboteur):
    for gateway in gateways(saboteur):
        saboteur.insert(gateway, "in_filter", "drop", Condition(source=tenants.PUBLIC, forward_flow=True))


def filter_public_network(saboteur):
    saboteur.insert(gateways(saboteur)[0].peer.device, "in_filter", "drop", Condition(protocol=6))


def filter_edge(saboteur):
    (edge,) = saboteur.topology.uplinks
    saboteur.insert(saboteur.topology.routers[edge], "in_filter", "drop", Condition(source=tenants.PUBLIC))


def lose_chain_on_public_network(saboteur):
    gateways(saboteur)[1].peer.out_filter = NO_OBJECT


def list_missing_port(saboteur):
    hub = gateways(saboteur)[0].peer.device
    hub.mac_table.known.append(MacEntry(hub.id, "02:00:00:00:00:01", NO_OBJECT))
    hub.arp_table.known.append(ArpEntry(hub.id, "198.18.200.1", "02:00:00:00:00:01"))


@pytest.mark.slow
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
def test_a_fault_beyond_an_unchanged_island_is_found_for_as_long_as_it_lasts(fault):
    healthy, proofs = verified(Proofs(), fixed_reading())
    for _run in range(2):
        problems, proofs = verified(proofs, fixed_reading(), fault)
        assert problems != healthy


def test_an_island_that_carries_the_packets_of_another_counts_for_that_one():
    def route_through_culprit(saboteur):
        victim, culprit = gateways(saboteur)
        victim.device.routes.known.append(Route(victim.device_id, "normal", "8.0.0.0/8", gateway=culprit.address, port_id=victim.id))
        for side in ("in_filter", "out_filter"):
            saboteur.insert(culprit.device, side, "accept", Condition(destination="8.0.0.0/8", source=tenants.PUBLIC, fragments="any"))

    def stop_forwarding(saboteur):
        saboteur.insert(gateways(saboteur)[1], "in_filter", "drop", Condition(destination="8.0.0.0/8"))

    proofs = Proofs()
    for _run in range(2):
        working, proofs = verified(proofs, fixed_reading(), route_through_culprit)
    assert proofs.reused == proofs.total
    assert verified(proofs, fixed_reading(), route_through_culprit, stop_forwarding)[0] != working


def test_a_mac_address_that_another_tenant_takes_changes_the_island_that_used_it():
    mac = "02:00:00:00:00:01"

    def digest(is_taken: bool) -> str:
        topology = edited(fixed_reading())
        victim, culprit = gateways(mock.Mock(topology=topology))
        bridge = next(port.peer.device for port in victim.device.ports.known if port is not victim)
        bridge.arp_table.known.append(ArpEntry(bridge.id, "10.0.0.99", mac))
        if is_taken:
            topology.neutron.ports[culprit.peer_id].mac = mac
        return Islands(topology, context=None).by_key[bridge.id].digest

    assert digest(False) == digest(False) != digest(True)
