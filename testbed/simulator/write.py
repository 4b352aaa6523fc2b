# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write a fleet's record, with printed output for every command in roles/*/commands.yml."""

from __future__ import annotations

import math
import random
from collections import defaultdict
from collections.abc import Collection, Iterator
from copy import deepcopy
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from functools import cache, cached_property
from itertools import zip_longest
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from formats import mm_tools
from formats.rest import Api

from simulator import devices, topology
from simulator.model import BETWEEN_ROUNDS, STARTED, Agent, Datapath, Fleet, Host, Noise, Speaker, drawn, drawn_between
from simulator.output_edits import edited
from simulator.printers import (
    bgp,
    ethtool,
    files,
    flows,
    kernel,
    libvirt,
    logs,
    midonet,
    network,
    neutron,
    nsdb,
    ping,
    rest,
    sampled_flows,
    security,
    servers,
    sockets,
    system,
)
from simulator.simulate import FleetState, PacketPath, client_servers, probe_peers
from simulator.topology import carried

CommandResult = tuple[str, str, int]
CommandOutputs = list[tuple[str, CommandResult]]  # (command ID, (stdout, stderr, exit code))

# The number of small packets per ping, and the fraction that a lossy interface loses.
_SMALL_PACKETS = 20
_ONE_WAY_PACKETS = 60  # in a zone of more than 30 members
_LOST_ON_LOSSY = 0.05
_LOST_IN_MISHAP = 2
_TRACE_PROBES = 3  # tracepath tries each hop three times

_MAX_RETRIED = 2  # a host on which more commands time out is taken to hang
_FLOWS_ADDED_IN_WATCH = 3

_NSDB_READERS = 4
_API_IN_FULL = {
    "topology.rest": rest.lists,
    "topology.host_bindings": rest.host_bindings,
    "topology.subnets": rest.subnets,
    "topology.neutron_copy": rest.neutron_copy,
    "topology.rules": rest.rules,
}

NOT_REACHED = "ssh: connect to host {address} port 22: Connection timed out"


@dataclass(frozen=True)
class Look:
    """One collection: by default the first, and otherwise a confirmation round.

    Attributes:
        hosts: The hosts to collect from; None for all. The readers of the topology are added.
        watched: The hosts whose agent is watched until it shows that it works.
        partial_read_ids: The objects to read from NSDB; empty for all.
    """

    number: int = 0
    hosts: Collection[str] | None = None
    watched: Collection[str] = ()
    reads_topology: bool = True
    partial_read_ids: tuple[str, ...] = ()


FIRST_LOOK = Look()


class StoredTopology:
    """A fleet's topology as the API and NSDB have it. It is slow to render, so the collections from an unchanged fleet can share one."""

    def __init__(self, fleet_state: FleetState) -> None:
        self._fleet_state = fleet_state
        self._snapshots: dict[tuple[str, str, tuple[str, ...]], CommandResult] = {}

    @cached_property
    def api(self) -> Api:
        return topology.api(self._fleet_state)

    @cached_property
    def _tree(self) -> nsdb.Tree:
        return nsdb.tree(self.api.objects, self._fleet_state.fleet.generation)

    def snapshot(self, server: str, mode: str, names: tuple[str, ...]) -> CommandResult:
        """Return the result of reading the named objects from a ZooKeeper server, or all objects if there are no names."""
        key = server, mode, names
        if key not in self._snapshots:
            self._snapshots[key] = nsdb.snapshot(self._tree, server, mode, names=names)
        return self._snapshots[key]


def write(
    fleet_state: FleetState,
    path: Path,
    lose: float = 0.0,
    heavy: bool = False,
    tries_nsdb: bool = True,
    stored: StoredTopology | None = None,
) -> Record:
    """Write the record into an empty or new directory.

    Args:
        lose: The fraction of commands that time out in every attempt, chosen by the seed.
        heavy: Whether to include the commands that only modules run, and a fleet run omits.
        tries_nsdb: See host_outputs().
    """
    fleet = fleet_state.fleet
    record = Record.create(path, manifest(fleet))
    for name, (first, second) in host_outputs(fleet_state, lose, heavy, tries_nsdb, stored=stored):
        write_host(record, fleet, name, first, second)
    return record


def write_host(record: Record, fleet: Fleet, name: str, first: list[Output], second: list[Output]) -> None:
    """Write a host's outputs of both rounds, or that it was not reached."""
    host = fleet.hosts[name]
    if not host.powered:
        record.write_host_output(name, host.groups, 1, "not_reached", NOT_REACHED.format(address=host.management), [])
        return
    clock = {"skew_s": host.clock.skew_s, "skew_error_s": host.clock.skew_error_s}
    for number, outputs in ((1, first), (2, second)):
        if not outputs:
            continue
        unfinished = [output.command_id for output in outputs if output.state == "timeout"] if fleet.noise.timeouts else []
        reason = f"{len(unfinished)} of {len(outputs)} commands timed out or were not run: {', '.join(unfinished)}" if unfinished else ""
        record.write_host_output(
            name, host.groups, number, "partial" if reason else "complete", reason, outputs, clock if number == 1 else None
        )


def write_flows(fleet: Fleet, directory: Path) -> None:
    """Write each agent's mm-dpctl flow dump to a file named after the host. Fleet runs don't collect these."""
    directory.mkdir(parents=True, exist_ok=True)
    for host in fleet.agents:
        if host.powered:
            with (directory / f"{host.name}.txt").open("w", encoding="utf-8") as file:
                file.writelines(flows.dump(host))


def manifest(fleet: Fleet) -> dict[str, object]:
    """Return the manifest of a simulated run."""
    return {
        "tool": {"name": "midonet.diagnostics", "version": "1.0.0"},
        "kind": "troubleshoot",
        "started": _instant(STARTED, "+00:00"),
        "finished": _instant(STARTED + 60, "+00:00"),
        "hosts": {
            name: {"groups": list(host.groups), "address": host.management, "labels": {"rack": f"rack{host.rack + 1}"}}
            for name, host in sorted(fleet.hosts.items())
        },
    }


def _instant(seconds: float, zone: str) -> str:
    return datetime.fromtimestamp(seconds, UTC).strftime("%Y-%m-%dT%H:%M:%S") + zone


def host_outputs(
    fleet_state: FleetState,
    lose: float = 0.0,
    heavy: bool = False,
    tries_nsdb: bool = True,
    look: Look = FIRST_LOOK,
    stored: StoredTopology | None = None,
) -> Iterator[tuple[str, tuple[list[Output], list[Output]]]]:
    """Yield each host's name with its outputs of both rounds.

    Without `tries_nsdb`, simulate a run with midonet_skip_evidence=topology.nsdb.
    """
    fleet = fleet_state.fleet
    of_topology = (
        _topology(fleet_state, lose, heavy, tries_nsdb, look, stored or StoredTopology(fleet_state)) if look.reads_topology else {}
    )
    peers, pinged = probe_peers(fleet_state), _pinged_servers(fleet)
    clients, extra_connections = _clients(fleet_state), _extra_connections(fleet)
    for name in sorted(fleet.hosts):
        host = fleet.hosts[name]
        rng = random.Random(f"answers {fleet.seed} {name}{look.number or ''}")
        if look.hosts is not None and name not in look.hosts:
            if name in of_topology:
                yield name, (_outputs(_edited(of_topology[name], host, 1), 1, fleet, name, lose, look.number), [])
            continue
        if not host.powered:
            yield name, ([], [])
            continue
        first = _round_one(fleet_state, host, clients.get(name, []), extra_connections.get(host.address, []), of_topology.get(name, []))
        first += _heavy(fleet_state, host) if heavy else []
        later = _after_watch(host) if name in look.watched else _after_mishaps(host, _mishaps(fleet, host, look.number))
        second = _round_two(fleet_state, later, peers.get(name), pinged.get(name, []), rng, look=look.number)
        # ZooKeeper's request queue is sampled in both rounds.
        second += [one for one in _zookeeper(fleet_state, host, clients.get(name, []), 2) if one[0] == "zookeeper.srvr"]
        first, second = first + _examples(host, 1, heavy), second + _examples(host, 2, heavy)
        first, second = _edited(first, host, 1), _edited(second, host, 2)
        yield name, (_outputs(first, 1, fleet, name, lose, look.number), _outputs(second, 2, fleet, name, lose, look.number))


def _edited(results: CommandOutputs, host: Host, round: int) -> CommandOutputs:
    return [(command_id, edited(command_id, result, host.edits, round)) for command_id, result in results]


def _mishaps(fleet: Fleet, host: Host, look: int) -> set[str]:
    return set() if look else {mishap for name, mishap in fleet.noise.mishaps if name == host.name}


def _after_mishaps(host: Host, mishaps: set[str]) -> Host:
    """Return the host with one more lost packet in each counter that has a mishap."""
    if not mishaps:
        return host
    host = deepcopy(host)
    for prefix, counters in (("link", host.links[host.underlay].rx), ("tunnel", host.tunnel_rx)):
        counters.more_errors += f"{prefix}_error" in mishaps
        counters.more_dropped += f"{prefix}_drop" in mishaps
    if host.datapath:
        host.datapath.more_lost += "upcall" in mishaps
    return host


def _after_watch(host: Host) -> Host:
    """Return the host as a watch leaves it. No generated agent hangs, so sooner or later the number of its flows changes."""
    return replace(host, datapath=host.datapath and replace(host.datapath, more_flows=_FLOWS_ADDED_IN_WATCH))


def state_of(fleet_state: FleetState, host: Host) -> dict[str, CommandResult]:
    """Return a host's round 1 results by command ID, without the topology."""
    clients = _clients(fleet_state).get(host.name, [])
    extra_connections = _extra_connections(fleet_state.fleet).get(host.address, [])
    return dict(_round_one(fleet_state, host, clients, extra_connections, []) + _examples(host, 1, heavy=False))


def sample_of(fleet_state: FleetState, host: Host, number: int) -> dict[str, CommandResult]:
    """Return a host's round 2 results by command ID, with the counters of sample `number`."""
    rng = random.Random(f"answers {fleet_state.fleet.seed} {host.name}")
    peers = probe_peers(fleet_state).get(host.name)
    pinged = _pinged_servers(fleet_state.fleet).get(host.name, [])
    result = _round_two(fleet_state, host, peers, pinged, rng, number)
    result += [one for one in _zookeeper(fleet_state, host, _clients(fleet_state).get(host.name, []), number) if one[0] == "zookeeper.srvr"]
    return dict(result + _examples(host, 2, heavy=False))


def _clients(fleet_state: FleetState) -> dict[str, list[Host]]:
    """Map each ZooKeeper server's name to the hosts that have a session with it."""
    clients: dict[str, list[Host]] = {}
    for name, server in fleet_state.sessions.items():
        client = fleet_state.fleet.hosts[name]
        clients.setdefault(fleet_state.path_to(client, server.rpartition(":")[0]).to, []).append(client)
    return clients


def _extra_connections(fleet: Fleet) -> dict[str, list[str]]:
    """Map each client address to the ZooKeeper servers that programs other than MidoNet connect to from there."""
    extra_connections: dict[str, list[str]] = {}
    for server_host in fleet.of("zookeeper"):
        for visitor in server_host.zookeeper.more_connections if server_host.zookeeper else ():
            extra_connections.setdefault(visitor, []).append(f"{server_host.address}:2181")
    return extra_connections


def _round_one(
    fleet_state: FleetState, host: Host, clients: list[Host], extra_connections: list[str], of_topology: CommandOutputs
) -> CommandOutputs:
    pids: dict[str, int] = {}
    return [
        *_agent(fleet_state, host, pids),
        *_underlay(fleet_state, host, pids, 1),
        *_sessions(fleet_state, host, pids, extra_connections),
        *_overlay(fleet_state, host),
        *of_topology,
        *_bgp(fleet_state, host),
        *_zookeeper(fleet_state, host, clients),
        *_cassandra(fleet_state, host),
        *_api(fleet_state, host),
    ]


def pings(fleet_state: FleetState, name: str, source: str, peers: list[str], size: int) -> list[Output]:
    """Return the outputs of a host's tunnel pings to `peers`, with `size` in bytes on the wire."""
    rng = random.Random(f"answers {fleet_state.fleet.seed} {name}")
    return _outputs(_pings(fleet_state, fleet_state.fleet.hosts[name], (source, peers, size), rng, 0), 2, fleet_state.fleet, name, 0.0, 0)


@cache
def commands_with_examples() -> list[dict[str, Any]]:
    """Return the entries of roles/*/commands.yml that have an `example` instead of a printer."""
    paths = sorted(Path(__file__).resolve().parents[2].glob("roles/*/commands.yml"))
    return [one for file in paths for one in yaml.safe_load(file.read_text("utf-8"))["commands"] if "example" in one]


def _examples(host: Host, round: int, heavy: bool) -> CommandOutputs:
    return [
        (one["id"], _ok(one["example"]))
        for one in commands_with_examples()
        if round in one.get("rounds", [1])
        and set(host.groups) & set(one.get("groups", host.groups))
        and (heavy or one.get("cost") != "heavy")
    ]


def _heavy(fleet_state: FleetState, host: Host) -> CommandOutputs:
    """Return the results of the commands that only modules run."""
    found: CommandOutputs = []
    if host.agent:
        found += [
            ("agent.tracers", midonet.tracers(host.agent)),
            ("agent.meters", midonet.meters(fleet_state.fleet, host, host.agent)),
        ]
    if "gateway" in host.groups:
        found.append(("bgp.files", _ok(bgp.files(host))))
    if host.cassandra:
        found.append(("cassandra.compactions", servers.compactions(host.cassandra)))
    if host.zookeeper:
        found.append(("zookeeper.tree", servers.tree(host.zookeeper, _mode(fleet_state, host), host.generation)))
    return found


def _outputs(result: CommandOutputs, round: int, fleet: Fleet, name: str, lose: float, look: int) -> list[Output]:
    """Convert command results to Output records, timing out the fraction `lose` of them.

    Each command is randomised independently, so that adding a command does not change the others.
    """
    outputs = []
    whose = (fleet.seed, name)
    by_chance = timed_out_by_chance(fleet.noise, [command_id for command_id, _result in result], look, name, round)
    # A record holds the time by the host's clock.
    moment = int(system.local_time(fleet.hosts[name].clock).timestamp()) + (round - 1) * BETWEEN_ROUNDS
    for command_id, (text, stderr, code) in result:
        output = Output(
            command_id=command_id,
            round=round,
            state="failed" if code else "ok",
            exit_code=code,
            duration_ms=drawn_between(4, 400, "duration", *whose, command_id, round),
            stdout=text,
            stderr=stderr,
            reason="" if not code else stderr.rstrip("\n").rpartition("\n")[2] or f"exit code {code}",
            started=_instant(moment, "Z"),
        )
        if command_id in by_chance or _is_lost(fleet, name, command_id, round, lose):
            output = replace(output, state="timeout", exit_code=None, stdout="", stderr="", reason="still running after 5 s")
        outputs.append(output)
    return outputs


def timed_out_by_chance(noise: Noise, command_ids: list[str], *call: object) -> list[str]:
    """Return the commands of one call to a host that are left without output after a run's retry.

    A run retries a command once, unless it reads the topology or the host seems to hang. `call` tells the calls apart.
    """
    timed_out = [command_id for command_id in command_ids if noise.times_out(command_id, 1, *call)]
    retried = [command_id for command_id in timed_out if not command_id.startswith("topology.")]
    if len(retried) > _MAX_RETRIED:
        return timed_out
    return [command_id for command_id in timed_out if command_id not in retried or noise.times_out(command_id, 2, *call)]


def _is_lost(fleet: Fleet, name: str, command_id: str, round: int, share: float) -> bool:
    return drawn("lost", fleet.seed, name, command_id, round) < share


def _ok(text: str) -> CommandResult:
    return text, "", 0


def _underlay(fleet_state: FleetState, host: Host, pids: dict[str, int], round: int) -> CommandOutputs:
    links = devices.links(host)
    modules = system.kernel_modules(host.kernel)
    found: CommandOutputs = [
        ("underlay.system", system.system(host)),
        ("underlay.ip_link", _ok(network.ip_link(links, host.generation, round))),
        ("underlay.ip_addr", _ok(network.ip_addr(links, host.generation))),
        ("underlay.ip_route", _ok(network.ip_route(host.table(links), {link.name: link for link in links}))),
        ("underlay.ip_neigh", _ok(network.ip_neigh(host.neighbours))),
        ("underlay.filesystems", _ok(system.filesystems(host.filesystems.values()))),
        ("underlay.clock", _ok(system.clock(host.clock))),
        ("underlay.time_daemon", system.time_daemon(host.clock)),
        ("underlay.firewall", _ok(system.firewall(host.firewall))),
        ("underlay.link_settings", ethtool.settings(host)),
        ("underlay.security", _ok(security.security(host))),
        ("underlay.sockets", _ok(sockets.listening(host, pids, _namespaces(host), host.name == fleet_state.leader))),
        ("underlay.resources", _ok(kernel.resources(host, links, pids))),
        ("underlay.activity", _ok(kernel.activity(host, links, round))),
        ("underlay.kernel_log", kernel.log(host, fleet_state.fleet.age_s)),
        ("underlay.names", _ok(kernel.names(host))),
    ]
    if host.is_agent:
        found.insert(6, ("underlay.kernel_modules", modules))
    return found


def _namespaces(host: Host) -> list[Speaker]:
    """Return the BGP speakers that have a namespace.

    An agent that loses its session stops the daemon, but leaves the namespace in place.
    """
    return [speaker for speaker in host.speakers if speaker.bound]


def _agent(fleet_state: FleetState, host: Host, pids: dict[str, int]) -> CommandOutputs:
    found = servers.processes(host, pids)
    result: CommandOutputs = [
        ("agent.processes", _ok(found)),
        ("agent.packages", midonet.packages(host)),
        ("agent.files", _ok(files.files(host))),
    ]
    agent = host.agent
    if agent:
        result += [
            ("agent.config", _ok(_configuration(host, agent))),
            ("agent.settings", _settings(fleet_state, host)),
            ("agent.host_id", _ok(midonet.host_id(agent))),
            ("agent.watchdog_log", _ok(midonet.watchdog_log(agent, host.clock, host.generation))),
            ("agent.log", _ok(logs.agent(host))),
            ("agent.metrics", _ok(midonet.metrics(host, agent))),
        ]
    if "compute" in host.groups:
        result.append(("vm.libvirt", _ok(libvirt.domains(host))))
    return result


def _configuration(host: Host, agent: Agent) -> str:
    path = "/etc/midolman/midolman.conf"
    main = "" if path in host.missing_files else midonet.config(agent.zookeeper, agent.cassandra, agent.root_key, path)
    return main + midonet.environment(agent)


def _settings(fleet_state: FleetState, host: Host) -> CommandResult:
    """Return the result of mn-conf, which reads the settings from the NSDB servers in the host's configuration."""
    servers_ = client_servers(fleet_state.fleet, host)
    if not any(fleet_state.serves(host, server) for server in servers_):
        return f"### {'local' if host.agent else 'default'}\n", mm_tools.no_zookeeper(servers_), 0
    cassandra = host.agent.cassandra if host.agent else [node.address for node in fleet_state.fleet.of("cassandra")]
    return _ok(midonet.settings("local" if host.agent else "default", host.agent, servers_, cassandra, host.generation))


def _sessions(fleet_state: FleetState, host: Host, pids: dict[str, int], extra_connections: list[str]) -> CommandOutputs:
    """Return the result of nsdb.sessions and, on an API host without an agent, the NSDB client's configuration.

    `extra_connections` lists the ZooKeeper servers that other programs on this host are connected to.
    """
    if not (host.agent or host.api):
        return []
    result: CommandOutputs = []
    if host.agent is None:
        root_key = "/midonet/v1" if host.generation == "legacy" else "/midonet"
        result.append(
            ("agent.config", _ok(midonet.config(client_servers(fleet_state.fleet, host), [], root_key, "/etc/midonet/midonet.conf")))
        )
        result.append(("agent.settings", _settings(fleet_state, host)))
    mine = []
    server = fleet_state.sessions.get(host.name)
    if server:
        mine = [(server, "java", pids[program]) for program in ("agent", "api") if program in pids]
    mine += [(visited, "python", 30_000 + place) for place, visited in enumerate(extra_connections)]
    return [*result, ("nsdb.sessions", _ok(servers.sessions(host.address, mine)))]


def _overlay(fleet_state: FleetState, host: Host) -> CommandOutputs:
    found: CommandOutputs = []
    if host.datapath:
        found.append(("overlay.datapath", _datapath(host, host.datapath, 1)))
        found.append(("overlay.upcalls", _ok(_datapath_features(host, host.datapath))))
    if host.segments is not None:
        found.append(("overlay.flow_sample", _ok(sampled_flows.flow_sample(host, sampled_flows.size_for(len(fleet_state.fleet.hosts))))))
    return found


def _datapath(host: Host, datapath: Datapath, round: int) -> CommandResult:
    text, stderr, code = midonet.show(host, datapath, round)
    printer = flows if host.segments is None else sampled_flows
    return text + printer.tunnels(host, round), stderr, code


def _datapath_features(host: Host, datapath: Datapath) -> str:
    if not (host.kernel.ovs_loaded or host.kernel.ovs_built_in):
        return "no module\n"
    if not datapath.exists:
        return "no datapath\n"
    return f"datapath midonet features {datapath.user_features} masks_cache yes\n"


def _listens(fleet_state: FleetState, host: Host) -> bool:
    """Return whether the API accepts connections.

    In 5.x it exits when it loses ZooKeeper, and waits for ZooKeeper after a restart.
    """
    return host.api is not None and host.api.running and (host.generation == "legacy" or fleet_state.api_works(host))


def _api_failure(fleet_state: FleetState, host: Host) -> CommandResult | None:
    """Return the result of topology.rest if the API fails, or None if it works.

    After a failure, the collector sends no further requests.
    """
    assert host.api is not None
    if not _listens(fleet_state, host):
        return rest.unreachable(servers.api_port(host.generation))
    if not host.api.accepts_login:
        return rest.refused(host.generation)
    return None if fleet_state.api_works(host) else rest.no_database()


def _topology(
    fleet_state: FleetState, lose: float, heavy: bool, tries_nsdb: bool, look: Look, stored: StoredTopology
) -> dict[str, CommandOutputs]:
    """Return the results of the topology commands by host.

    As in run/topology_readers.py, a few hosts try NSDB in turn. The whole topology is fetched from the API only if they all fail.
    """
    fleet = fleet_state.fleet
    found: dict[str, CommandOutputs] = defaultdict(list)
    is_read = False
    for host in _nsdb_readers(fleet) if tries_nsdb else ():
        text, stderr, code = _nsdb(fleet_state, host, stored, look.partial_read_ids)
        found[host.name].append(("topology.nsdb", (text, stderr, code)))
        by_chance = timed_out_by_chance(fleet.noise, ["topology.nsdb"], look.number, host.name, 1)
        is_read = code == 0 and not by_chance and not _is_lost(fleet, host.name, "topology.nsdb", 1, lose)
        if is_read:
            break
    if is_read and look.number:
        return found
    for host in fleet.of("api"):
        printers = {"topology.rest": rest.brief_lists} if is_read else _API_IN_FULL
        if heavy:
            printers = {**_API_IN_FULL, "topology.rest_details": rest.details}
            found[host.name].append(("topology.neutron", _ok(neutron.lists(fleet))))
        failure = _api_failure(fleet_state, host)
        if failure:
            found[host.name].append(("topology.rest", failure))
        else:
            found[host.name] += [(command_id, _ok(printer(stored.api))) for command_id, printer in printers.items()]
            is_read = True
    return found


def _nsdb_readers(fleet: Fleet) -> list[Host]:
    """Return the hosts that try to read NSDB: the first host of each group, then the second of each, and so on."""
    groups = ([host.name for host in fleet.of(group) if host.powered] for group in ("api", "zookeeper", "gateway", "compute"))
    in_turn = dict.fromkeys(name for turn in zip_longest(*groups) for name in turn if name)
    return [fleet.hosts[name] for name in in_turn][:_NSDB_READERS]


def _nsdb(fleet_state: FleetState, host: Host, stored: StoredTopology, names: tuple[str, ...]) -> CommandResult:
    fleet = fleet_state.fleet
    known = client_servers(fleet, host) if host.agent or host.api else [f"{host.address}:2181"]
    owners = {server: fleet_state.path_to(host, server.rpartition(":")[0]).to for server in known if fleet_state.serves(host, server)}
    if not owners:
        return nsdb.unreachable(known)
    server = min(owners, key=lambda server: owners[server] == fleet_state.leader)
    mode = _mode(fleet_state, fleet.hosts[owners[server]])
    return stored.snapshot(server, mode, names)


def _bgp(fleet_state: FleetState, host: Host) -> CommandOutputs:
    if "gateway" not in host.groups:
        return []
    up = _namespaces(host)
    daemons = all(speaker.daemon for speaker in up)
    stderr = "" if daemons else "".join(bgp.NOT_RUNNING[speaker.software] for speaker in up if not speaker.daemon)
    return [
        ("bgp.namespaces", _ok(bgp.namespaces(host, up))),
        ("bgp.links", _ok(bgp.every(up, lambda one: bgp.ip_link(host, one)))),
        ("bgp.addresses", _ok(bgp.every(up, lambda one: bgp.ip_addr(host, one)))),
        ("bgp.neighbours", _ok(bgp.every(up, lambda one: bgp.neighbours(one, carried(host, one))))),
        (
            "bgp.summary",
            (bgp.every(up, lambda one: bgp.summary(one, carried(host, one)) if one.daemon else ""), stderr, 1 if stderr else 0),
        ),
        ("bgp.config", (bgp.every(up, lambda one: bgp.config(one, host) if one.daemon else ""), stderr, 1 if stderr else 0)),
        (
            "bgp.sessions",
            (bgp.every(up, lambda one: bgp.sessions(one, carried(host, one)) if one.daemon else ""), stderr, 1 if stderr else 0),
        ),
        # Its exit code is that of awk.
        ("bgp.routes", (bgp.every(up, lambda one: bgp.routes(one, carried(host, one)) if one.daemon else ""), stderr, 0)),
        ("bgp.log", _ok(logs.bgp(host, host.speakers))),
    ]


def _mode(fleet_state: FleetState, host: Host) -> str:
    """Return a ZooKeeper server's mode, or "" if it is not serving."""
    server = host.zookeeper
    if server is None or host.name not in fleet_state.serving:
        return ""
    observer = any(one[0] == server.my_id and one[2] for one in server.servers)
    return "standalone" if not server.servers else "leader" if host.name == fleet_state.leader else "observer" if observer else "follower"


def _zookeeper(fleet_state: FleetState, host: Host, clients: list[Host], round: int = 1) -> CommandOutputs:
    server = host.zookeeper
    if server is None:
        return []
    mode = _mode(fleet_state, host) if fleet_state.takes_clients(host.name) else ""
    connections = len(clients) + len(server.more_connections)
    sessions = [(one.address, 39000 + one.number % 20000, one.agent.uptime_s if one.agent else one.uptime_s - 60) for one in clients]
    sessions += [(address, 41000 + place, 900 + place) for place, address in enumerate(server.more_connections)]
    observers = {name for name in fleet_state.serving if _mode(fleet_state, fleet_state.fleet.hosts[name]) == "observer"}
    followers = (len(fleet_state.serving - {fleet_state.leader}), len(fleet_state.serving - {fleet_state.leader} - observers))
    return [
        ("zookeeper.config", _ok(servers.zoo_cfg(server))),
        ("zookeeper.ruok", servers.ruok(server)),
        ("zookeeper.srvr", servers.srvr(server, mode, connections + 1, round)),
        ("zookeeper.mntr", servers.mntr(server, mode, connections + 1, followers)),
        ("zookeeper.isro", servers.isro(server, mode)),
        ("zookeeper.cons", servers.cons(server, mode, sessions, host.clock.now_s)),
        ("zookeeper.conf", servers.conf(server, mode)),
        ("zookeeper.request", servers.timed_request(server, mode)),
        ("zookeeper.log", _ok(logs.zookeeper(host))),
    ]


def _cassandra(fleet_state: FleetState, host: Host) -> CommandOutputs:
    node = host.cassandra
    if node is None:
        return []
    ring = [(one.cassandra, fleet_state.gossips(host, one)) for one in fleet_state.fleet.of("cassandra") if one.cassandra]
    return [
        ("cassandra.config", _ok(servers.cassandra_yaml(node))),
        ("cassandra.native_handshake", servers.handshake(node)),
        ("cassandra.nodetool_status", servers.nodetool_status(node, ring)),
        ("cassandra.nodetool_details", servers.nodetool_details(node, ring)),
        ("cassandra.log", _ok(logs.cassandra(host))),
    ]


def _api(fleet_state: FleetState, host: Host) -> CommandOutputs:
    if host.api is None:
        return []
    return [
        ("api.http", servers.api_http(_listens(fleet_state, host), host.generation)),
        ("api.config", _ok(midonet.api_config(host.generation, client_servers(fleet_state.fleet, host)))),
        ("api.log", _ok(logs.api(host))),
    ]


def _round_two(
    fleet_state: FleetState,
    host: Host,
    probes: tuple[str, list[str], int] | None,
    servers_: list[str],
    rng: random.Random,
    sample: int = 2,
    look: int = 0,
) -> CommandOutputs:
    links = devices.links(host)
    found: CommandOutputs = [
        ("underlay.ip_link", _ok(network.ip_link(links, host.generation, sample))),
        ("underlay.firewall", _ok(system.firewall(host.firewall))),
        ("underlay.activity", _ok(kernel.activity(host, links, sample))),
    ]
    if host.datapath:
        found.append(("overlay.datapath", _datapath(host, host.datapath, sample)))
    if probes and host.is_agent:
        found += _pings(fleet_state, host, probes, rng, look)
    if servers_:
        found.append(("underlay.ping_servers", _ok("".join(_ping_server(fleet_state, host, address, rng, look) for address in servers_))))
    if host.zookeeper:
        voters = [
            f"{address}:3888" for number, address, observer in host.zookeeper.servers if number != host.zookeeper.my_id and not observer
        ]
        found += [("zookeeper.peers", _ok("".join(_connect(fleet_state, host, server) for server in voters)))] if voters else []
    if host.agent or host.api:
        found.append(
            (
                "nsdb.zookeeper_connect",
                _ok("".join(_connect(fleet_state, host, server) for server in client_servers(fleet_state.fleet, host))),
            )
        )
    if host.agent:
        wanted = [f"{address}:9042" for address in host.agent.cassandra]
        if wanted:
            found.append(("nsdb.cassandra_connect", _ok("".join(_connect(fleet_state, host, server) for server in wanted))))
    return found


def _pings(fleet_state: FleetState, host: Host, probes: tuple[str, list[str], int], rng: random.Random, look: int) -> CommandOutputs:
    source, peers, usual = probes
    unlucky = peers[:1] if "pings" in _mishaps(fleet_state.fleet, host, look) else []
    return [
        ("underlay.ping", _ok("".join(_ping_small(fleet_state, host, source, peer, rng, look, peer in unlucky) for peer in peers))),
        ("underlay.ping_full_size", _ok(_ping_full_size(fleet_state, host, source, peers, usual, rng, look))),
    ]


def _pinged_servers(fleet: Fleet) -> dict[str, list[str]]:
    """Map each of the first eight hosts to the server addresses that it pings."""
    pinged = [*fleet.of("zookeeper"), *fleet.of("cassandra"), *fleet.of("api")]
    return {host.name: [one.address for one in pinged if one is not host] for host in [*fleet.agents, *pinged][:8]}


def _replies(fleet: Fleet, host: Host, packet_path: PacketPath, size: int, sent: int, *series: object) -> int:
    """Count the replies to `sent` pings of `size` bytes, after the path's loss in both directions and the noise.

    `series` tells a host's series of pings apart. With the same one, more loss never gives more replies.
    """
    if packet_path.disposition != "arrives":
        return 0
    there, back = fleet.loss(host.name, packet_path.to, size), fleet.loss(packet_path.to, host.name, size)
    # Noise on top of a mishap could make it recur, and a loss that recurs is a fault.
    has_mishap = any((end, "pings") in fleet.noise.mishaps for end in (host.name, packet_path.to))
    share = 1 - (1 - there) * (1 - back) * (1 if has_mishap else 1 - fleet.noise.ping_loss)
    if not share:
        return sent
    return sent - _lost_packet_count(drawn("ping", fleet.noise.seed, host.name, packet_path.to, size, *series), sent, share)


def _ping_server(fleet_state: FleetState, host: Host, address: str, rng: random.Random, look: int) -> str:
    """Render full-size pings to a server, followed by small pings if none is answered."""
    size = min(1500, host.links[host.underlay].mtu)
    text = ""
    for number, bytes_ in enumerate((size, 84)):
        packet_path = fleet_state.pings(host, host.address, address, bytes_)
        share = fleet_state.fleet.loss_to.get(packet_path.to, fleet_state.fleet.loss_to.get(host.name, 0.0))
        lost = sum(rng.random() < share for _ in range(_SMALL_PACKETS)) if share else 0
        received = _replies(fleet_state.fleet, host, packet_path, bytes_, _SMALL_PACKETS - lost, "server", look)
        result = ping.ping(host.address, address, bytes_ - 28, _SMALL_PACKETS, received, packet_path, rng.uniform(0.1, 0.9))
        text += result.replace(f"### {address}", f"### {address} small", 1) if number else result
        if received:
            break
    return text


def _ping_small(fleet_state: FleetState, host: Host, source: str, peer: str, rng: random.Random, look: int, has_mishap: bool) -> str:
    packet_path = fleet_state.pings(host, source, peer, 84)
    # Draw a number for every pair, so that making one pair lossy does not change the others.
    dice = rng.random()
    is_one_way = any(len(zone.members) > 30 and source in dict(zone.members).values() for zone in fleet_state.fleet.zones)
    sent = _ONE_WAY_PACKETS if is_one_way else _SMALL_PACKETS
    lost = (
        _lost_packet_count(dice, sent, _LOST_ON_LOSSY)
        if _is_lossy(fleet_state, host, packet_path)
        else int(not look and (host.name, peer) in fleet_state.fleet.lone_lost)
    )
    lost = max(lost, _LOST_IN_MISHAP * has_mishap)
    received = _replies(fleet_state.fleet, host, packet_path, 84, sent - lost, "peer", look)
    return ping.ping(source, peer, 56, sent, received, packet_path, rng.uniform(0.1, 0.9))


def _lost_packet_count(dice: float, sent: int, loss: float) -> int:
    """Convert a random number in [0, 1) to the number of packets that a ping loses, if each is lost with the chance `loss`.

    Packets are lost independently, so the distribution is binomial.
    """
    number, left = 0, dice
    while number < sent:
        share = math.comb(sent, number) * loss**number * (1 - loss) ** (sent - number)
        if left < share:
            break
        number, left = number + 1, left - share
    return number


def _is_lossy(fleet_state: FleetState, host: Host, packet_path: PacketPath) -> bool:
    return host.lossy or (packet_path.to in fleet_state.fleet.hosts and fleet_state.fleet.hosts[packet_path.to].lossy)


def _ping_full_size(fleet_state: FleetState, host: Host, source: str, peers: list[str], usual: int, rng: random.Random, look: int) -> str:
    """Render full-size pings to all peers, then a tracepath to each peer that did not reply."""
    fleet = fleet_state.fleet
    text = traces = ""
    for peer in dict.fromkeys(peers):
        packet_path = fleet_state.pings(host, source, peer, usual)
        received = _replies(fleet, host, packet_path, usual, 2, "peer", look)
        text += ping.ping(source, peer, usual - 28, 2, received, packet_path, rng.uniform(0.1, 0.9), quiet=False)
        if received:
            continue
        is_trace_lost = packet_path.disposition == "arrives" and not _replies(fleet, host, packet_path, usual, _TRACE_PROBES, "trace", look)
        traces += ping.tracepath(source, peer, usual, replace(packet_path, disposition="lost") if is_trace_lost else packet_path)
    return text + traces


def _connect(fleet_state: FleetState, host: Host, server: str) -> str:
    address, _unused, port = server.rpartition(":")
    return ping.connect(address, int(port), *fleet_state.connects(host, address, int(port)))
