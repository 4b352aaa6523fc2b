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
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import TCP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service, parse_service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare import topology_diff
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.reachability import Matrix, build_matrix, builder
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import traceroute
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import NullExplainer, Question
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute.question import destination_address
from msgspec.structs import astuple
from simulator import generate, tenants, topology
from simulator.printers import nsdb

from tests.support.clouds import compare_cases, edge_cloud, partial_reads, real_neutron, recorded_cloud
from tests.support.clouds.compare_cases import has_address, has_service
from tests.support.clouds.recorded_cloud import Listings, parse, rules, uuid

SERVICES = [parse_service(name) for name in ("icmp", "tcp/22", "tcp/80", "tcp/5432", "tcp/8080", "udp/53", "47")]
HOSTS_OUTSIDE = ["198.18.7.7", "192.0.2.9"]
Connection = tuple[str, str, str, Service]  # sender's port or address, receiver's port or "", target address, service


def every_pair(cloud: Topology, floating: frozenset[tuple[str, str]]) -> dict[Connection, str]:
    """Simulate every connection and return the verdicts; `floating` has the ports and floating IPs to try."""
    vms = [traceroute.vm(cloud, port) for port, wanted in cloud.neutron.ports.items() if wanted.kind == "compute:nova"]
    vms = [vm for vm in vms if cloud.ports[vm.port].active]
    hosts = list(map(outside, HOSTS_OUTSIDE))
    receivers = [traceroute.vm(cloud, vm.port, vm.address) for vm in vms]
    receivers += [traceroute.vm(cloud, vm.port, address) for vm in vms for port, address in floating if port == vm.port]
    pairs = [
        (source, destination) for source, destination in product([*vms, *hosts], [*receivers, *hosts]) if source.port != destination.port
    ]
    explainer = NullExplainer(cloud)
    verdicts = {}
    for (source, destination), service in product(pairs, SERVICES):
        possible = traceroute.round_trips(cloud, Question(source, destination, service), explainer)
        connection = source.port or source.address, destination.port or "", destination.target_address or destination.address, service
        verdicts[connection] = traceroute.verdict_of(possible).value
    return verdicts


def floating_ips(*clouds: Topology) -> frozenset[tuple[str, str]]:
    """Return the port and address of each floating IP that is associated in any of these clouds."""
    return frozenset((ip.port_id, ip.address) for cloud in clouds for ip in cloud.neutron.floating_ips.values() if ip.port_id)


def holds(entry: Any, address: str, service: Service) -> bool:
    """Return whether an entry of the matrix includes this address and service."""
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
    """Return the verdict that the matrix gives a connection, in the words of a trace."""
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
    """Return the recorded Neutron cloud with a few more VMs. Tests share it."""
    return parse(with_duplicate_vms(recorded_cloud.listings()))


@cache
def unchanged_verdicts(floating: frozenset[tuple[str, str]]) -> dict[Connection, str]:
    return every_pair(unchanged(), floating)


def covers(change: topology_diff.Change, connection: Connection) -> bool:
    """Return whether a change, or one of its blocks, has the source, destination and service of a connection."""
    sender, receiver, address, service = connection
    is_source = any(
        end.id == sender if end.id else sender in HOSTS_OUTSIDE and has_address(*astuple(end.addresses), sender) for end in change.sources
    )
    ends = (end for end in change.destinations if end.id == receiver and has_address(*astuple(end.addresses), address))
    return is_source and any(has_service(end.services, service) for end in ends)


def expected_kinds(before: str, after: str) -> set[str]:
    """Return the kind of change between two verdicts of a connection, or an empty set if compare must not list it."""
    if before in (after, "unknown"):
        return set()
    if after == "unknown":
        return {"unknown"}
    order = ["blocked", "depends", "reaches"]
    return {"gained" if order.index(after) > order.index(before) else "lost"}


def listed_kinds(changes: list[topology_diff.Change], connection: Connection) -> tuple[set[str], set[str]]:
    """Return the kinds of the changes that certainly include a connection, and of those that may include it.

    A change that is not uniform is certain only about its blocks.
    """
    certain, possible = set(), set()
    for change in changes:
        kind = "gained" if change.kind == "opened" else change.kind
        is_covered = covers(change, connection)
        if is_covered:
            possible.add(kind)
        if (is_covered and change.is_uniform) or any(covers(block, connection) for block in change.blocks):
            certain.add(kind)
    return certain, possible


def randomly_changed(seed: int) -> tuple[Topology, topology_diff.Changes]:
    """Change the cloud until some connection changes, mostly with CHANGES[seed]. Return the result, and what compare finds."""
    rng, bodies = random.Random(seed), with_duplicate_vms(recorded_cloud.listings())
    while True:
        CHANGES[seed if rng.random() < 0.7 else rng.randrange(len(CHANGES) - 1)](bodies, rng)
        changed = parse(bodies)
        comparison = topology_diff.changes(unchanged(), changed)
        if comparison.changes:
            return changed, comparison


@pytest.mark.parametrize("seed", range(len(CHANGES)))
def test_after_a_random_change_compare_lists_what_a_simulation_of_every_pair_finds(seed):
    changed, comparison = randomly_changed(seed)
    floating = floating_ips(unchanged(), changed)
    before, after = unchanged_verdicts(floating), every_pair(changed, floating)
    assert comparison.contradicted == []
    for connection in before:
        certain, possible = listed_kinds(comparison.changes, connection)
        assert certain <= expected_kinds(before[connection], after[connection]) <= possible, connection


@pytest.mark.parametrize("has_transits", [False, True], ids=["pair by pair", "with transits, as in a large cloud"])
def test_the_matrix_is_what_a_simulation_of_every_pair_finds(has_transits, monkeypatch):
    monkeypatch.setattr(builder, "_is_crowded", lambda _senders, _receivers: has_transits)
    matrix = build_matrix(unchanged())
    assert bool(matrix["transits"]) is has_transits
    for connection, simulated in unchanged_verdicts(floating_ips(unchanged())).items():
        assert verdict_in(matrix, connection) == simulated, connection


def test_the_matrix_has_the_connections_that_the_real_agent_made():
    cloud = parse(real_neutron.cloud().midonet)
    matrix = build_matrix(cloud)
    port_ids = {port.name: port.id for port in cloud.neutron.ports.values()}
    between_vms = [tried for tried in real_neutron.CONNECTIONS if tried["from"] in port_ids and tried["to"] in port_ids]
    assert len(between_vms) > 10
    for tried in between_vms:
        sender, receiver, service = port_ids[tried["from"]], port_ids[tried["to"]], parse_service(tried["service"])
        address = destination_address(cloud, Question(traceroute.vm(cloud, sender), traceroute.vm(cloud, receiver), service))
        assert verdict_in(matrix, (sender, receiver, address, service)) == tried["real"], tried


def matrix_size(tenant_count: int) -> int:
    """Generate a cloud, and return the length of its matrix as JSON. A tenant takes four ports, and the operator three."""
    fleet = generate.fleet(6, "v5", 1, laid=(), ports=3 + 4 * tenant_count)[0]
    cloud = partial_reads.read(nsdb.tree(topology.api(fleet).objects))
    return len(json.dumps(build_matrix(cloud)))


def test_twice_as_many_like_tenants_make_the_matrix_twice_as_large(monkeypatch):
    # Each tenant gets the same four ports: a VM, its floating IP, and two of a router.
    monkeypatch.setattr(tenants, "_MAX_VMS", 1)
    monkeypatch.setattr(tenants._Cloud, "_happens", lambda _cloud, share: share >= tenants._WITH_FLOATING_IP)
    monkeypatch.setattr(tenants._Cloud, "_draw", lambda _cloud, weights: max(weights, key=weights.get))
    monkeypatch.setattr(builder, "_MAX_PAIRS_PER_ENDPOINT", 2)
    assert matrix_size(tenant_count=16) < 2.1 * matrix_size(tenant_count=8)


def from_outside(matrix: Matrix, address: str, result: str = "answered") -> dict[str, list[str]]:
    """Return the services that every external address reaches at `address`, by receiver."""
    entries = ((end["name"], entry) for end in matrix["destinations"] if end["addresses"] == [address] for entry in end["from_outside"])
    return {name: entry["services"] for name, entry in entries if (entry["result"], entry["addresses"]) == (result, ["all"])}


def test_the_floating_ip_of_a_failover_address_is_open_once_a_vm_has_announced_it():
    before = build_matrix(edge_cloud.topology(announced=False))
    after = build_matrix(edge_cloud.topology(announced=True))
    for address in ("203.0.113.75", "203.0.113.76", "203.0.113.77"):  # the floating IPs of three failover addresses
        assert not from_outside(before, address), address
        assert from_outside(after, address), address


@pytest.fixture(scope="module")
def with_port_forwarding() -> Matrix:
    """Return the matrix of a cloud in which router a forwards tcp/2222 of its gateway address, 198.18.0.10, to a-db1."""
    return build_matrix(compare_cases.CASES["port-forwarding-on-the-gateway"].later())


def test_a_gateway_address_with_a_forwarded_port_leads_to_the_vm_and_to_the_router(with_port_forwarding):
    assert from_outside(with_port_forwarding, "198.18.0.10") == {"a-db1": ["tcp/2222"], "router a": ["icmp"]}


def test_a_vm_reaches_its_own_floating_ip(with_port_forwarding):
    web = next(vm["port"] for vm in with_port_forwarding["vms"] if vm["name"] == "a-web1")
    its_floating_ip = "198.18.0.11"
    assert verdict_in(with_port_forwarding, (web, web, its_floating_ip, Service(TCP, 443))) == "reaches"


def test_a_vip_is_answered_on_all_paths_by_each_of_its_members():
    matrix, vip = build_matrix(recorded_cloud.topology()), "10.0.1.50"
    for member in ("web1", "web2"):
        assert verdict_in(matrix, (uuid("port:tool1"), uuid(f"port:{member}"), vip, Service(TCP, 80))) == "reaches", member


def test_traffic_that_arrives_but_gets_no_reply_is_listed_separately():
    """GRE is not tracked, so its replies need an egress rule, which a-web1 has for only one outside network."""
    matrix = build_matrix(compare_cases.CASES["untracked-reply-to-one-network"].later())
    assert from_outside(matrix, "198.18.0.11", result="without_reply") == {"a-web1": ["protocol 47"]}


@pytest.mark.parametrize(
    ("prefix", "is_loss"), [("10.77.0", False), ("100.64.0", False), ("198.18.7", True)], ids=["private", "shared address space", "public"]
)
def test_a_new_subnet_counts_as_a_loss_of_outside_addresses_only_if_it_is_public(prefix, is_loss):
    """The subnet 10.0.2.0/24 is renumbered to `prefix`, so web1's packets to that range no longer leave the cloud."""
    renumbered = parse(json.loads(json.dumps(recorded_cloud.listings()).replace("10.0.2.", f"{prefix}.")))
    losses = [change for change in topology_diff.changes(recorded_cloud.topology(), renumbered).changes if change.kind == "lost"]
    from_web1_to_the_outside = uuid("port:web1"), "", f"{prefix}.200", Service(TCP, 80)
    assert any(covers(change, from_web1_to_the_outside) for change in losses) == is_loss
