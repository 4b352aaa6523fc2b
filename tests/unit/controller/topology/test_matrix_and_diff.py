# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the connectivity matrix and the effects of changes on it, against a simulation of every pair of VMs."""

from __future__ import annotations

import json
import random
from collections.abc import Callable, Iterator
from functools import cache
from itertools import product
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.endpoint import outside
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import diff, traceroute
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.matrix import Matrix, build_matrix, builder
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import NullExplainer, Question
from msgspec.structs import astuple
from simulator import generate, tenants, topology
from simulator.printers import nsdb

from tests.support.clouds import compare_cases, edge_cloud, real_neutron, recorded_cloud, recorded_nsdb
from tests.support.clouds.compare_cases import has_address, has_service
from tests.support.clouds.recorded_cloud import Listings, rules, uuid

SERVICES = [Service(1), Service(6, 22), Service(6, 80), Service(6, 5432), Service(6, 8080), Service(17, 53), Service(47)]
HOSTS_OUTSIDE = ["198.18.7.7", "192.0.2.9"]
Connection = tuple[str, str, str, Service]  # sender's port or address, receiver's port or "", target address, service


def every_pair(listed: Topology, floating: dict[str, set[str]]) -> dict[Connection, str]:
    """Simulate every connection and return the verdicts; `floating` maps each port to the floating IPs to try."""
    vms = [traceroute.vm(listed, port) for port, wanted in listed.neutron.ports.items() if wanted.kind == "compute:nova"]
    vms = [vm for vm in vms if listed.ports[vm.port].active]
    hosts = list(map(outside, HOSTS_OUTSIDE))
    receivers = [traceroute.vm(listed, vm.port, address) for vm in vms for address in (vm.address, *floating.get(vm.port, ()))]
    pairs = [
        (source, destination) for source, destination in product([*vms, *hosts], [*receivers, *hosts]) if source.port != destination.port
    ]
    explainer = NullExplainer(listed)
    verdicts = {}
    for (source, destination), service in product(pairs, SERVICES):
        possible = traceroute.round_trips(listed, Question(source, destination, service), explainer)
        connection = source.port or source.address, destination.port or "", destination.target_address or destination.address, service
        verdicts[connection] = traceroute.verdict_of(possible).value
    return verdicts


def floating_ips(*topologies: Topology) -> dict[str, set[str]]:
    by_port: dict[str, set[str]] = {}
    for floating in (floating for listed in topologies for floating in listed.neutron.floating_ips.values() if floating.port_id):
        by_port.setdefault(floating.port_id, set()).add(floating.address)
    return by_port


def holds(entry: Any, address: str, service: Service) -> bool:
    return has_address(entry["addresses"], entry["excepted"], address) and has_service(entry["services"], service)


def results_in(matrix: Matrix, connection: Connection) -> Iterator[str]:
    """Yield the matrix's results for a connection, reading the matrix as its documentation describes."""
    sender, receiver, address, service = connection
    name = next((vm["name"] for vm in matrix["vms"] if vm["port"] == sender), None)
    for end in matrix["destinations"]:
        if end["id"] != (receiver or "outside") or not has_address(end["addresses"], end["excepted"], address):
            continue
        yield from (entry["result"] for entry in end["from_outside"] if not name and holds(entry, sender, service))
        yield from (entry["result"] for entry in end["from_vms"] if name in entry["vms"] and has_service(entry["services"], service))
        for taken in end["from_transits"]:
            [transit] = (transit for transit in matrix["transits"] if transit["id"] == taken["transit"])
            for sent in (sent for sent in transit["senders"] if name in sent["vms"] and holds(sent, address, service)):
                if holds(taken, sent["seen_as"][sent["vms"].index(name)], service):
                    yield taken["result"] if sent["result"] == "answered" else sent["result"]


def verdict_in(matrix: Matrix, connection: Connection) -> str:
    results = set(results_in(matrix, connection))
    return next((verdict for result, verdict in (("answered", "reaches"), ("on_some_paths", "depends")) if result in results), "blocked")


def with_duplicate_vms(bodies: Listings) -> Listings:
    """Add three copies of tool1 and two of app2, so that several senders have the same differences."""
    for name, hosts in (("tool1", (31, 32, 33)), ("app2", (13, 14))):
        for host in hosts:
            _add_duplicate_vm(bodies, name, host)
    return bodies


def _add_duplicate_vm(bodies: Listings, name: str, host: int) -> None:
    port = next(listed for listed in bodies["/neutron/ports"] if listed["id"] == uuid(f"port:{name}"))
    chains = [chain["id"] for chain in bodies["/chains"] if port["id"] in chain["name"]]
    ids = [port["id"], *chains, *(rule["id"] for chain in chains for rule in bodies[f"/chains/{chain}/rules"])]
    address = port["fixed_ips"][0]["ip_address"]
    swaps = {old: f"{host:08x}{old[8:]}" for old in ids}
    swaps |= {port["mac_address"]: f"fa:16:3e:00:00:{host}", f'"{address}"': f'"10.0.1.{host}"', f'"{name}"': f'"{name}-{host}"'}

    def duplicate(original: Any) -> Any:
        text = json.dumps(original)
        for old, new in swaps.items():
            text = text.replace(old, new)
        return json.loads(text)

    own_lists = (
        "/ports",
        "/neutron/ports",
        "/chains",
        f"/bridges/{port['network_id']}/",
        *(f"/ip_addr_groups/{one}/" for one in port["security_groups"]),
    )
    for path in [path for path in bodies if path.startswith(own_lists) and not path.startswith("/chains/")]:
        bodies[path] += [duplicate(entry) for entry in bodies[path] if duplicate(entry) != entry and "jumpChainId" not in entry]
    bodies.update({f"/chains/{swaps[chain]}/rules": duplicate(bodies[f"/chains/{chain}/rules"]) for chain in chains})


def _some_list(bodies: Listings, rng: random.Random, *endings: str) -> list[Any]:
    return bodies[rng.choice([path for path in sorted(bodies) if path.endswith(endings) and bodies[path] and "neutron" not in path])]


def _delete(*endings: str) -> Callable[[Listings, random.Random], None]:
    def change(bodies: Listings, rng: random.Random) -> None:
        listed = _some_list(bodies, rng, *endings)
        listed.remove(rng.choice(listed))

    return change


def _delete_group_rule(bodies: Listings, rng: random.Random) -> None:
    chains = [rules(bodies, chain["name"]) for chain in bodies["/chains"] if chain["name"].startswith("OS_SG_")]
    listed = rng.choice([listed for listed in chains if listed])
    listed.remove(rng.choice([rule for rule in listed if rule["fragmentPolicy"] != "nonheader"]))


def _add_rule(bodies: Listings, rng: random.Random) -> None:
    rule: dict[str, Any] = {"id": f"added-{rng.random()}", "position": 0, "type": rng.choice(["accept", "drop"]), "dlType": 2048}
    service = rng.choice(SERVICES)
    protocol, port = service.protocol, service.port
    rule.update(rng.choice([{}, {"nwProto": protocol}, {"nwProto": protocol, "tpDst": port and {"start": port, "end": port + 100}}]))
    side = rng.choice(["nwSrc", "nwDst"])
    address, length = rng.choice(
        [("10.0.1.32", 32), ("10.0.1.12", 30), ("192.0.2.0", 24), ("203.0.113.8", 30), ("203.0.113.21", 32), ("0.0.0.0", 0)]
    )
    rule.update({f"{side}Address": address, f"{side}Length": length})
    chain = rng.choice([chain for chain in bodies["/chains"] if chain["name"].startswith(("OS_SG_", "OS_PRE_", "OS_POST_", "OS_FW_"))])
    rules(bodies, chain["name"]).insert(0, {**rule, "chainId": chain["id"]})


def _disable(bodies: Listings, rng: random.Random) -> None:
    rng.choice(bodies[rng.choice(["/ports", "/routers", "/bridges"])])["adminStateUp"] = False


def _move_floating_ip(bodies: Listings, rng: random.Random) -> None:
    """Move the floating IP of web1 to another VM on its network."""
    port = rng.choice([port for port in bodies["/neutron/ports"] if port["name"].startswith(("web2", "tool1"))])
    address = port["fixed_ips"][0]["ip_address"]
    next(one for one in bodies["/neutron/floating_ips"] if one["port_id"] == uuid("port:web1")).update(
        port_id=port["id"], fixed_ip_address=address
    )
    for chain in (chain for chain in bodies["/chains"] if uuid("router:r-alpha") in chain["name"]):
        text = json.dumps(rules(bodies, chain["name"]))
        rules(bodies, chain["name"])[:] = json.loads(text.replace('"10.0.1.11"', f'"{address}"'))


CHANGES = [
    _delete_group_rule,
    _add_rule,
    _delete("/rules"),
    _delete("/routes"),
    _add_rule,
    _delete("/ip_addrs", "_table"),
    _disable,
    _move_floating_ip,
]


@cache
def unchanged() -> Topology:
    return recorded_cloud.topology_of(with_duplicate_vms(recorded_cloud.listings()))


@cache
def unchanged_verdicts(floating: tuple[tuple[str, frozenset[str]], ...]) -> dict[Connection, str]:
    return every_pair(unchanged(), {port: set(addresses) for port, addresses in floating})


def covers(change: diff.Change, connection: Connection) -> bool:
    sender, receiver, address, service = connection
    is_source = any(
        end.id == sender if end.id else sender in HOSTS_OUTSIDE and has_address(*astuple(end.addresses), sender) for end in change.sources
    )
    ends = (end for end in change.destinations if end.id == receiver and has_address(*astuple(end.addresses), address))
    return is_source and any(has_service(end.services, service) for end in ends)


def expected_kind(before: str, after: str) -> list[str]:
    if before in (after, "unknown"):
        return []
    if after == "unknown":
        return ["unknown"]
    order = ["blocked", "depends", "reaches"]
    return ["gained" if order.index(after) > order.index(before) else "lost"]


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(len(CHANGES)))
def test_a_random_change_gives_what_a_simulation_of_every_pair_finds(seed):
    """A change that alters no connection proves little, so changes are added until one does."""
    rng, bodies = random.Random(seed), with_duplicate_vms(recorded_cloud.listings())
    found = diff.Changes([], [], [], [], {}, 0, 0)
    while not found.changes:
        CHANGES[seed % len(CHANGES) if rng.random() < 0.7 else rng.randrange(len(CHANGES) - 1)](bodies, rng)
        changed = recorded_cloud.topology_of(bodies)
        found = diff.changes(unchanged(), changed)
    floating = floating_ips(unchanged(), changed)
    before = unchanged_verdicts(tuple((port, frozenset(addresses)) for port, addresses in sorted(floating.items())))
    after = every_pair(changed, floating)
    assert found.contradicted == []
    for connection, verdict in before.items():
        covering = [(change.kind.replace("opened", "gained"), change.is_uniform) for change in found.changes if covers(change, connection)]
        claimed = {kind for kind, is_uniform in covering if is_uniform}
        in_blocks = (change for change in found.changes if any(covers(block, connection) for block in change.blocks))
        claimed |= {change.kind.replace("opened", "gained") for change in in_blocks}
        assert claimed <= set(expected_kind(verdict, after[connection])) <= {kind for kind, _is_uniform in covering}, connection


@pytest.mark.parametrize("has_transits", [False, True])
def test_the_matrix_is_what_a_simulation_of_every_pair_finds(has_transits, monkeypatch):
    monkeypatch.setattr(builder, "_is_crowded", lambda _senders, _receivers: has_transits)
    matrix = build_matrix(unchanged())
    verdicts = unchanged_verdicts(tuple((port, frozenset(addresses)) for port, addresses in sorted(floating_ips(unchanged()).items())))
    assert {connection: verdict for connection, verdict in verdicts.items() if verdict != verdict_in(matrix, connection)} == {}
    assert bool(matrix["transits"]) is has_transits


def test_the_matrix_has_the_connections_that_the_real_agent_made():
    listed = recorded_cloud.topology_of(real_neutron.cloud().midonet)
    matrix = build_matrix(listed)
    ports = {port.name: port.id for port in listed.neutron.ports.values()}
    between_vms = [asked for asked in real_neutron.CONNECTIONS if asked["from"] in ports and asked["to"] in ports]
    assert len(between_vms) > 10
    for asked in between_vms:
        protocol, _slash, port = asked["service"].partition("/")
        service = Service({"icmp": 1, "tcp": 6, "udp": 17}[protocol], int(port) if port else None)
        question = Question(traceroute.vm(listed, ports[asked["from"]]), traceroute.vm(listed, ports[asked["to"]]), service)
        address = traceroute.question.destination_address(listed, question)
        assert verdict_in(matrix, (ports[asked["from"]], ports[asked["to"]], address, service)) == asked["real"], asked


def public_cloud(ports: int) -> Topology:
    return recorded_nsdb.topology_of(nsdb.tree(topology.api(generate.fleet(6, "v5", 1, laid=(), ports=ports)[0]).objects))


def test_twice_as_many_like_tenants_make_the_matrix_twice_as_large(monkeypatch):
    # Each tenant gets the same four ports: a VM, its floating IP, and two of a router. The operator has three.
    monkeypatch.setattr(tenants, "_MAX_VMS", 1)
    monkeypatch.setattr(tenants._Cloud, "_happens", lambda _cloud, share: share >= tenants._WITH_FLOATING_IP)
    monkeypatch.setattr(tenants._Cloud, "_draw", lambda _cloud, weights: max(weights, key=weights.get))
    monkeypatch.setattr(builder, "_MAX_PAIRS_PER_ENDPOINT", 2)
    small, large = (len(json.dumps(build_matrix(public_cloud(3 + 4 * count)))) for count in (8, 16))
    assert large < 2.1 * small


def from_outside(matrix: Matrix, address: str, result: str = "answered") -> dict[str, list[str]]:
    """Return the services that every external address reaches at `address`, by receiver."""
    entries = ((end["name"], entry) for end in matrix["destinations"] if end["addresses"] == [address] for entry in end["from_outside"])
    return {name: entry["services"] for name, entry in entries if (entry["result"], entry["addresses"]) == (result, ["all"])}


def test_the_floating_ip_of_a_failover_address_is_open_once_a_vm_has_announced_it():
    dead, alive = (build_matrix(edge_cloud.topology(announced)) for announced in (False, True))
    for address in ("203.0.113.75", "203.0.113.76", "203.0.113.77"):
        assert from_outside(alive, address) and not from_outside(dead, address), address


def test_a_forwarded_port_and_a_vms_own_floating_ip_are_destinations():
    case = compare_cases.CASES["port-forwarding-on-the-gateway"]
    matrix = build_matrix(compare_cases.cloud(case["before"], case["after"]))
    assert from_outside(matrix, "198.18.0.10") == {"a-db1": ["tcp/2222"], "router a": ["icmp"]}
    web = next(vm["port"] for vm in matrix["vms"] if vm["name"] == "a-web1")
    assert verdict_in(matrix, (web, web, "198.18.0.11", Service(6, 443))) == "reaches"


def test_a_vip_is_answered_on_all_paths_by_each_of_its_members():
    matrix = build_matrix(recorded_cloud.topology())
    connections = [(uuid("port:tool1"), uuid(f"port:{member}"), "10.0.1.50", Service(6, 80)) for member in ("web1", "web2")]
    assert [verdict_in(matrix, connection) for connection in connections] == ["reaches", "reaches"]


def test_what_arrives_without_a_reply_is_listed_as_that():
    case = compare_cases.CASES["untracked-reply-to-one-network"]
    matrix = build_matrix(compare_cases.cloud(case["before"], case["after"]))
    assert from_outside(matrix, "198.18.0.11", "without_reply") == {"a-web1": ["protocol 47"]}


@pytest.mark.parametrize(("prefix", "is_loss"), [("10.77.0", False), ("100.64.0", False), ("198.18.7", True)])
def test_a_new_subnet_hides_a_part_of_the_outside_only_if_it_is_public(prefix, is_loss):
    def with_subnet(subnet: str) -> Topology:
        return recorded_cloud.topology_of(json.loads(json.dumps(recorded_cloud.listings()).replace("10.0.2.", f"{subnet}.")))

    found = diff.changes(with_subnet("10.0.2"), with_subnet(prefix))
    connection = uuid("port:web1"), "", f"{prefix}.200", Service(6, 80)
    assert any(change.kind == "lost" and covers(change, connection) for change in found.changes) == is_loss
