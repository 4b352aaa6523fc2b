# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Random queries on a varied cloud: a partial snapshot that is accepted must give the same answer as a full one.

Run with -s to see the counts.
"""

from __future__ import annotations

import random
from collections import Counter

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import intent
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.audit import Kind, Problem
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.resolve import (
    ResolvedEndpoint,
    all_port_endpoints,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.partial_read import UserQuery, needs_whole

from tests.support.clouds.damaged_tree import damaged_tree, healthy_tree
from tests.support.clouds.partial_reads import answer, read

QUESTIONS = 200
SERVICES = [Service(1), Service(6, 22), Service(6, 80), Service(6, 443), Service(6, 5432), Service(17, 53)]


def names_of(vm: ResolvedEndpoint) -> list[str]:
    """Return everything by which a user can name a VM."""
    return list(filter(None, [vm["port"], vm["mac"], vm["interface"], *vm["names"], *vm["addresses"], *vm["floating"]]))


def questions(whole: Topology, rng: random.Random) -> tuple[list[UserQuery], list[UserQuery]]:
    """Generate two lists of random queries: those that get an answer, and some that are refused."""
    ends = all_port_endpoints(whole)
    uses = Counter(name for end in ends for name in names_of(end))
    vms = [end for end in ends if end["kind"] == "vm" and whole.ports[end["port"]].server]

    def name(candidates: list[ResolvedEndpoint]) -> str:
        return rng.choice([name for name in names_of(rng.choice(candidates)) if uses[name] == 1])

    def pair() -> tuple[str, ...]:
        vm = rng.choice(vms)
        others = [other for other in vms if other is not vm]
        colleagues = [other for other in others if whole.ports[other["port"]].project == whole.ports[vm["port"]].project]
        public = [other for other in others if other["floating"]]
        goals = [name(others), name(colleagues or others), name(public), rng.choice(["external", "8.8.8.8", "dhcp", "metadata"])]
        return rng.choice([*((name([vm]), goal) for goal in goals), ("external", name([vm])), (name([vm]),)])

    refused = [*rng.sample([name for name, count in uses.items() if count > 1], 8), "nobody", "172.20.255.200"]
    answered = [UserQuery(pair(), rng.choice(SERVICES)) for _number in range(QUESTIONS)]
    return answered, [UserQuery((name(vms), goal), SERVICES[0]) for goal in refused]


@pytest.mark.parametrize(("state", "most_read_whole"), [("healthy", 10), ("damaged", 100)])
def test_a_partial_snapshot_gives_the_answer_of_the_full_one(state: str, most_read_whole: int) -> None:
    """A query may fall back to the full snapshot instead, but at most `most_read_whole` of them may."""
    rng = random.Random(1)
    tree = healthy_tree() if state == "healthy" else damaged_tree(rng)
    whole = read(tree)
    answered, refused = questions(whole, rng)
    read_whole = 0
    for user_query in answered + refused:
        part = read(tree, user_query.names)
        assert part.is_partial_read
        if needs_whole(part, [user_query]):
            read_whole += 1
            continue
        # A partial snapshot has change times for all its objects, and a full one only for the newest.
        part.last_changes = {uuid: change for uuid, change in part.last_changes.items() if uuid in whole.last_changes}
        expected = answer(whole, user_query)
        is_refusal = isinstance(expected, str)
        assert is_refusal == (user_query in refused), user_query
        assert answer(part, user_query) == expected, user_query
    print(f"\n{state}: {read_whole} of {len(answered + refused)} questions fell back to the whole")
    assert read_whole <= most_read_whole


def faults_of(port: str, problems: list[Problem]) -> set[tuple[Kind, str, str]]:
    """Return the problems that affect a port, without the note about what was not simulated, whose example is arbitrary."""
    return {
        (problem.kind, problem.subject.id, problem.text)
        for problem in problems
        if port in problem.vms and problem.kind is not Kind.NOT_SIMULATED
    }


def seen_by_other_projects(whole: Topology, port: str, problems: list[Problem]) -> set[str]:
    """Return the UUIDs of the objects whose problem was first met by a connection from another project than a port's."""
    return {
        problem.subject.id for problem in problems if problem.sender and whole.ports[problem.sender].project != whole.ports[port].project
    }


@pytest.mark.parametrize("seed", [1, 3, 4, 5, 7, 12])  # each has shown a kind of difference
def test_a_broken_vm_gets_the_same_faults_from_a_partial_snapshot(seed: int) -> None:
    """Verifying one VM differs from verifying the whole cloud only in problems that another project meets first."""
    rng = random.Random(seed)
    tree = damaged_tree(rng)
    whole = read(tree)
    problems = intent.problems(whole)
    affected = {rng.choice(problem.vms) for problem in problems if problem.vms}
    unplugged = {end["port"] for end in all_port_endpoints(whole) if end["kind"] == "vm" and end["troubles"]}
    ports = sorted(affected | unplugged)
    read_whole = 0
    for port in ports:
        expected = faults_of(port, intent.problems(whole, [port]))
        differing = {subject for _kind, subject, _text in expected ^ faults_of(port, problems)}
        assert differing <= seen_by_other_projects(whole, port, problems)
        user_query = UserQuery((port,), ANY)
        part = read(tree, user_query.names)
        if needs_whole(part, [user_query]):
            read_whole += 1
            continue
        part.last_changes = {uuid: change for uuid, change in part.last_changes.items() if uuid in whole.last_changes}
        assert faults_of(port, intent.problems(part, [port])) == expected, port
        whole_answer = answer(whole, user_query)
        if "could not be read in full" not in str(whole_answer):  # a part does not meet a malformed port far away
            assert answer(part, user_query) == whole_answer, port
    print(f"\nseed {seed}: {read_whole} of {len(ports)} broken VMs fell back to the whole")
    assert len(ports) - read_whole >= 10
