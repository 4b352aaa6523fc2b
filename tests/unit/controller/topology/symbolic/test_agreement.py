# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare header-space analysis with the single-packet simulator on random clouds, and with the traffic of a real cloud."""

from __future__ import annotations

import json
import lzma
import os
from collections import Counter
from functools import cache
from random import Random
from unittest import mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import host_facts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.endpoint import address, outside
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import parse_service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import diff, intent
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Condition, NatTarget
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.running_vms import RunningVms
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation import Assumptions
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.symbolic import (
    OUTSIDE,
    Disposition,
    Engine,
    header_space,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.symbolic.engine import _Requests
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.symbolic.matcher import Matcher
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.symbolic.round_trip import RequestLeg
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import (
    NullExplainer,
    Question,
    Reachability,
    round_trips,
)
from msgspec.structs import fields
from real_records import extract_recording

from tests.support.clouds import cloud_cases, edge_cloud, real_neutron, recorded_cloud, recorded_nsdb
from tests.support.clouds.random_clouds import FAR_ADDRESSES, TopologyMutator, random_service
from tests.support.clouds.small_neutron_cloud import NeutronCloud

SEEDS = int(os.environ.get("RANDOM_CLOUDS", "9"))  # for each of CLOUDS
EUCALYPTUS = json.loads((recorded_cloud.RECORDED.parents[1] / "cases/topology/eucalyptus-vpc/case.json").read_text())
WHOLE_CLOUD = recorded_cloud.RECORDED.parent / "whole-cloud"


def loader(outputs_of):
    """Return a function that builds a fresh topology on each call, from outputs that are generated only once."""
    outputs = cache(outputs_of)
    return lambda: recorded_cloud.from_outputs(outputs())


CLOUDS = {
    "by hand": lambda: NeutronCloud().topology(),
    "5.6.0": loader(lambda: recorded_cloud.outputs_of(recorded_cloud.listings())),
    "real Neutron": loader(lambda: recorded_cloud.outputs_of(real_neutron.cloud()[0])),
    "5.4.6 with failover addresses": lambda: edge_cloud.topology.__wrapped__(announced=True),
    "Eucalyptus": loader(lambda: recorded_cloud.outputs_of(cloud_cases.listings(EUCALYPTUS))),
    "2015.06": loader(lambda: recorded_nsdb.redacted(recorded_nsdb.output_of(recorded_nsdb.recording("2015.06-agents")["tree"]))),
}


def computed(space, reach, packet, is_one_way):
    """Return a packet's receivers according to header-space analysis, and whether it always reaches one; None if unknown."""
    if reach.connections(Disposition.UNKNOWN, packet):
        return None
    by_receiver = reach.by_location(Disposition.ARRIVED if is_one_way else Disposition.ANSWERED, packet)
    return set(by_receiver), space.union(by_receiver.values()) == packet


def simulated(topology, source, server, service, snat_port):
    """Return the simulator's equivalent of computed().

    The simulator needs to know whether the destination is outside the cloud, so both cases are tried.
    """
    assumptions = Assumptions(agent_metadata=False, snat_port=snat_port)
    inside, beyond = (
        round_trips(topology, Question(source, end(server), service), NullExplainer(topology), assumptions) for end in (address, outside)
    )
    if any(trip.verdict is Reachability.UNKNOWN for trip in (*inside, *beyond)):
        return None
    leaving = [trip for trip in beyond if trip.arrival and topology.ports[trip.arrival.port].is_uplink]
    trips = leaving + [trip for trip in inside if trip.request not in [other.request for other in leaving]]
    reaching = [trip for trip in trips if trip.verdict is Reachability.REACHES]
    return {receiver_of(topology, trip) for trip in reaching}, len(reaching) == len(trips)


def receiver_of(topology, trip):
    if trip.arrival is None:
        return trip.request.terminations[0].device
    return OUTSIDE if topology.ports[trip.arrival.port].is_uplink else trip.arrival.port


def probes(space, reach, addresses, random):
    """Yield random (address, service) pairs, most of which are unreachable, and then some reachable ones."""
    for _ in range(6):
        yield random.choice(addresses), random_service(random)
    known = space.server.within(frozenset(addresses)) & space.valid
    for _ in range(3):
        service = random_service(random)
        for arriving in reach.by_location(Disposition.ARRIVED, known & space.of_service(service)).values():
            yield random.choice([server for server in addresses if arriving & space.server.equal_to(server)]), service


def compare(topology, addresses, random, tally):
    with header_space(topology) as space:
        engine = Engine(topology, space)
        vms = RunningVms(topology).running
        reaches = [(vm.endpoint(), engine.reach(vm)) for vm in random.sample(vms, min(3, len(vms)))]
        reaches += [(outside(random.choice(FAR_ADDRESSES)), engine.reach_from_outside(edge)) for edge in topology.uplinks]
        for source, reach in reaches:
            client = space.client.equal_to(source.address)
            if source.kind == "outside" and not client & engine.outside_addresses:
                continue
            for server, service in probes(space, reach, [other for other in addresses if other != source.address], random):
                snat_port = random.choice([1025, 45000, 60000])
                packet = client & space.server.equal_to(server) & space.of_service(service) & space.snat_port.equal_to(snat_port)
                by_sets = computed(space, reach, packet, service.is_one_way)
                by_simulator = simulated(topology, source, server, service, snat_port)
                if by_sets is None or by_simulator is None:
                    tally["unknown"] += 1
                    continue
                tally["passes" if by_sets[0] else "lost"] += 1
                if by_sets != by_simulator:
                    yield source, server, service, snat_port, by_sets, by_simulator


def random_cloud(name, original, seed):
    random = Random(seed)
    mutator = TopologyMutator(CLOUDS[name](), original, random)
    for _ in range(seed % 9):
        mutator.change()
    return mutator.topology, mutator.addresses, random


@pytest.mark.slow
@pytest.mark.parametrize("name", CLOUDS)
def test_the_sets_agree_with_the_simulator(name):
    original, tally = CLOUDS[name](), Counter()
    for seed in range(SEEDS):
        assert list(compare(*random_cloud(name, original, seed), tally)) == [], f"seed {seed}"
    print(name, dict(tally))
    assert min(tally["passes"], tally["lost"]) > tally["unknown"]


@pytest.mark.slow
@pytest.mark.parametrize("name", ["5.6.0", "2015.06", "Eucalyptus"])
def test_the_simulator_confirms_each_example_of_compare_and_of_the_intents(name):
    original = CLOUDS[name]()
    for seed in range(1, SEEDS // 2):
        assert contradictions(original, random_cloud(name, original, seed)[0]) == [], f"seed {seed}"


def contradictions(original, changed):
    of_intents = [problem.text for problem in intent.problems(changed) if "internal error" in problem.text]
    return of_intents + diff.changes(original, changed).contradicted


def test_random_rules_have_every_condition():
    topology = CLOUDS["by hand"]()
    made = {*TopologyMutator(topology, topology, Random(0)).field_values(), "fragments", "inverted", "unknown_fields"}
    assert made == {field.name for field in fields(Condition)}


def whole_cloud(name, folder):
    extract_recording(WHOLE_CLOUD / f"records/cloud-{name}.tar.xz", folder)
    return host_facts.topology_of(Record.open(next(folder.rglob("hosts")).parent))


@pytest.mark.parametrize("name", ["healthy", "changed-1", "changed-2"])
def test_the_sets_have_each_real_connection_and_no_other(name, tmp_path):
    answers = json.loads(lzma.decompress((WHOLE_CLOUD / "packets.json.xz").read_bytes()))[name]
    topology = whole_cloud(name, tmp_path)
    [edge] = topology.uplinks
    vms = RunningVms(topology).running
    names = {vm.port_id: vm.name for vm in vms}
    assert len(answers) == 390
    with header_space(topology) as space:
        engine = Engine(topology, space)
        reaches = {vm.name: (vm.address, engine.reach(vm)) for vm in vms}
        reaches |= {"outside": ("100.64.9.9", engine.reach_from_outside(edge)), "office": ("100.64.7.7", engine.reach_from_outside(edge))}
        for connection, answer in answers.items():
            sender, server, service = connection.split()
            client, reach = reaches[sender]
            packet = space.client.equal_to(client) & space.server.equal_to(server) & space.of_service(parse_service(service)) & space.valid
            receivers, always = computed(space, reach, packet, is_one_way=False)
            # Another tenant's private address falls to the default route. Outside, only two hosts existed.
            found = [names.get(receiver, receiver) for receiver in receivers if receiver != OUTSIDE or server.startswith("100.64.")]
            assert bool(found) == bool(answer), connection
            assert not answer or (always and (answer == "pong" or found == answer.split()[:1])), connection


@pytest.mark.slow
@pytest.mark.parametrize("name", ["5.6.0", "real Neutron", "2015.06", "whole"])
def test_hardly_any_packet_between_the_vms_of_a_real_cloud_is_unknown(name, tmp_path):
    topology = CLOUDS[name]() if name in CLOUDS else whole_cloud("healthy", tmp_path)
    vms = RunningVms(topology).running
    addresses = sorted(end.address for end in (*vms, *topology.neutron.floating_ips.values()))
    random = Random(0)
    unknown = 0
    with header_space(topology) as space:
        engine = Engine(topology, space)
        for reach in map(engine.reach, vms):
            for _ in range(200):
                packet = space.server.equal_to(random.choice(addresses)) & space.of_service(random_service(random))
                unknown += bool(reach.connections(Disposition.UNKNOWN, packet & space.snat_port.equal_to(random.randint(1024, 65535))))
    print(name, unknown, "of", 200 * len(vms))
    assert unknown / (200 * len(vms)) <= 0.02


def by_location(reach, among):
    known = among - reach.connections(Disposition.UNKNOWN)
    return {disposition: reach.by_location(disposition, known) for disposition in (Disposition.ARRIVED, Disposition.ANSWERED)}


@pytest.mark.slow
@pytest.mark.parametrize("name", CLOUDS)
def test_what_senders_share_changes_no_result(name):
    """One engine shared by all VMs gives the same results as a fresh engine for each, without summaries or cached matches."""
    original, answered = CLOUDS[name](), 0
    for seed in range(SEEDS):
        topology, _addresses, random = random_cloud(name, original, seed)
        with header_space(topology) as space:
            engine = Engine(topology, space)
            shared = {vm: engine.reach(vm, space.valid if seed % 2 else None) for vm in RunningVms(topology).running}
            for vm in random.sample(list(shared), min(2, len(shared))):
                with (
                    mock.patch.object(_Requests, "cross", RequestLeg.cross),
                    mock.patch.object(Matcher, "matched", Matcher._evaluate),
                ):
                    alone = Engine(topology, space).reach(vm)
                known = space.valid - alone.connections(Disposition.UNKNOWN)
                assert by_location(shared[vm], known) == by_location(alone, known), f"seed {seed}"
                passing = alone.connections(Disposition.ANSWERED)
                assert shared[vm].lacking(Disposition.ANSWERED, known) == known - passing, f"seed {seed}"
                answered += bool(passing)
    assert answered


def test_snat_to_an_ipv6_address_is_a_problem_and_no_error():
    topology = CLOUDS["5.6.0"]()
    for rule in topology.rules.known:
        if rule.type == "snat":
            rule.nat_targets = [NatTarget("2001:db8::1")]
    assert len(intent.problems(topology)) > len(intent.problems(CLOUDS["5.6.0"]()))
