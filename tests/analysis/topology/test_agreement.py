# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare header-space analysis with the single-packet simulator on random clouds, and with the traffic of a real cloud."""

from __future__ import annotations

import json
import lzma
import os
from collections import Counter
from random import Random
from unittest import mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.endpoint import address, outside
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import parse_service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare import topology_diff
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import intent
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

from tests.support.clouds.known_clouds import CLOUDS, WHOLE_CLOUD, real_topology
from tests.support.clouds.random_clouds import FAR_ADDRESSES, TopologyMutator, random_service

SEEDS = int(os.environ.get("RANDOM_CLOUDS", "9"))  # for each of CLOUDS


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


def disagreements(topology, addresses, random, tally):
    """Yield the random packets on which the two engines differ, and count in `tally` how many pass, are lost or are unknown."""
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
    """Return a known cloud with up to eight random changes, the addresses in it, and the random generator."""
    random = Random(seed)
    mutator = TopologyMutator(CLOUDS[name](), original, random)
    for _ in range(seed % 9):
        mutator.change()
    return mutator.topology, mutator.addresses, random


@pytest.mark.parametrize("name", CLOUDS)
def test_header_space_analysis_agrees_with_the_simulator_on_random_packets(name):
    original, tally = CLOUDS[name](), Counter()
    for seed in range(SEEDS):
        topology, addresses, random = random_cloud(name, original, seed)
        assert list(disagreements(topology, addresses, random, tally)) == [], f"seed {seed}"
    # The comparison proves something only if many packets pass and many are lost.
    assert min(tally["passes"], tally["lost"]) > tally["unknown"], tally


@pytest.mark.parametrize("name", ["5.6.0", "2015.06", "Eucalyptus"])
def test_the_simulator_confirms_each_example_of_compare_and_of_the_intents(name):
    """Both take an example packet from each of their sets, simulate it, and report it if the simulator disagrees."""
    original = CLOUDS[name]()
    for seed in range(1, SEEDS // 2):
        changed, _addresses, _random = random_cloud(name, original, seed)
        internal_errors = [problem.text for problem in intent.problems(changed) if "internal error" in problem.text]
        assert internal_errors == [], f"seed {seed}"
        assert topology_diff.changes(original, changed).contradicted == [], f"seed {seed}"


def test_the_random_rules_use_every_field_of_a_condition():
    topology = CLOUDS["by hand"]()
    generated = set(TopologyMutator(topology, topology, Random(0)).field_values())
    handled_separately = {"fragments", "inverted", "unknown_fields"}
    assert generated | handled_separately == {field.name for field in fields(Condition)}


REAL_OUTSIDE_HOSTS = {"outside": "100.64.9.9", "office": "100.64.7.7"}


def senders_of_real_cloud(topology, engine):
    """Return the address and the computed reach of each VM and each outside host, by name."""
    [edge] = topology.uplinks
    vms = {vm.name: (vm.address, engine.reach(vm)) for vm in RunningVms(topology).running}
    return vms | {name: (host, engine.reach_from_outside(edge)) for name, host in REAL_OUTSIDE_HOSTS.items()}


@pytest.mark.parametrize("state", ["healthy", "changed-1", "changed-2"])
def test_header_space_analysis_has_exactly_the_connections_that_worked_in_a_real_cloud(state):
    """The recording maps "SENDER ADDRESS SERVICE" to the real answer: none, "pong", or a text that begins with the server's name."""
    real_answers = json.loads(lzma.decompress((WHOLE_CLOUD / "packets.json.xz").read_bytes()))[state]
    assert len(real_answers) == 390  # the recording is complete
    topology = real_topology(f"cloud-{state}")
    vm_names = {vm.port_id: vm.name for vm in RunningVms(topology).running}
    with header_space(topology) as space:
        senders = senders_of_real_cloud(topology, Engine(topology, space))
        for connection, real_answer in real_answers.items():
            sender, server, service = connection.split()
            client, reach = senders[sender]
            packet = space.client.equal_to(client) & space.server.equal_to(server) & space.of_service(parse_service(service)) & space.valid
            receivers, on_every_path = computed(space, reach, packet, is_one_way=False)
            if not server.startswith("100.64."):
                receivers.discard(OUTSIDE)  # another tenant's private address leaves by the default route, where nobody had it
            assert bool(receivers) == bool(real_answer), connection
            if real_answer:
                assert on_every_path, connection
            if real_answer and real_answer != "pong":
                assert [vm_names.get(receiver, receiver) for receiver in receivers] == real_answer.split()[:1], connection


@pytest.mark.parametrize("name", ["5.6.0", "real Neutron", "2015.06", "cloud-healthy"])
def test_at_most_two_percent_of_the_packets_between_the_vms_of_a_real_cloud_are_unknown(name):
    topology = CLOUDS[name]() if name in CLOUDS else real_topology(name)
    vms = RunningVms(topology).running
    addresses = sorted(owner.address for owner in (*vms, *topology.neutron.floating_ips.values()))
    random, packets_per_vm, unknown = Random(0), 200, 0
    with header_space(topology) as space:
        engine = Engine(topology, space)
        for reach in map(engine.reach, vms):
            for _ in range(packets_per_vm):
                packet = space.server.equal_to(random.choice(addresses)) & space.of_service(random_service(random))
                packet &= space.snat_port.equal_to(random.randint(1024, 65535))
                unknown += bool(reach.connections(Disposition.UNKNOWN, packet))
    assert unknown / (packets_per_vm * len(vms)) <= 0.02


def results_by_receiver(reach, among):
    """Return which of these connections arrive at each receiver, and which it answers."""
    known = among - reach.connections(Disposition.UNKNOWN)
    return {disposition: reach.by_location(disposition, known) for disposition in (Disposition.ARRIVED, Disposition.ANSWERED)}


def reach_without_caches(topology, space, vm):
    """Compute a VM's reach with a fresh engine that uses neither summaries of devices nor cached matches of rules."""
    with mock.patch.object(_Requests, "cross", RequestLeg.cross), mock.patch.object(Matcher, "matched", Matcher._evaluate):
        return Engine(topology, space).reach(vm)


@pytest.mark.parametrize("name", CLOUDS)
def test_an_engine_that_all_vms_share_gives_the_same_results_as_one_without_caches(name):
    original, any_vm_was_answered = CLOUDS[name](), False
    for seed in range(SEEDS):
        topology, _addresses, random = random_cloud(name, original, seed)
        with header_space(topology) as space:
            engine = Engine(topology, space)
            among = space.valid if seed % 2 else None  # both ways to call it
            shared = {vm: engine.reach(vm, among) for vm in RunningVms(topology).running}
            for vm in random.sample(list(shared), min(2, len(shared))):
                alone = reach_without_caches(topology, space, vm)
                known = space.valid - alone.connections(Disposition.UNKNOWN)
                answered = alone.connections(Disposition.ANSWERED)
                assert results_by_receiver(shared[vm], known) == results_by_receiver(alone, known), f"seed {seed}"
                assert shared[vm].lacking(Disposition.ANSWERED, known) == known - answered, f"seed {seed}"
                any_vm_was_answered |= bool(answered)
    assert any_vm_was_answered


def test_snat_to_an_ipv6_address_is_reported_as_a_problem_and_does_not_crash():
    topology = CLOUDS["5.6.0"]()
    for rule in topology.rules.known:
        if rule.type == "snat":
            rule.nat_targets = [NatTarget("2001:db8::1")]
    assert len(intent.problems(topology)) > len(intent.problems(CLOUDS["5.6.0"]()))
