#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What it costs to read and judge a large virtual topology, with another commit and with this tree, in turns.

    benchmarks/topology.py b722533f [--hosts 300] [--ports 10000] [--read-ports 1000] [--repeat 3] [--classpath ARCHIVES]

The generator of fleets makes its public cloud. A real ZooKeeper holds it, and a stand-in for the API lists it. Each build runs its own
playbooks: the commands that read the topology really run, on this machine, and all others are replayed.

share     of the chains, those whose rules a `troubleshoot` with default settings has. The API answers at once: the best case for a budget
read all  the call that reads a smaller cloud, with 37 ms for each request to the API, and the other build's budget and time-outs raised
cost      of a `troubleshoot` that replays the first one, so that only the controller works
trace     from one tenant's VM to another tenant's floating IP. Another client times ZooKeeper's answers before and during the reading

Figures are medians. It needs Java, and Debian's zookeeper or --classpath.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import re
import shutil
import statistics
import sys
import tarfile
import tempfile
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from pathlib import Path
from typing import NamedTuple

import whole
from whole import Build, Figures

sys.path[:0] = [str(whole.ROOT / ".build"), str(whole.ROOT / "testbed")]

import zookeeper_server  # noqa: E402
from formats import nsdb  # noqa: E402
from simulator import api_server, generate, simulate, tenants, topology, write  # noqa: E402
from simulator.model import Fleet  # noqa: E402

KEYSTONE_S = 0.037
HOSTS_WITH_ONE_API = 12
IDLE_S = 3
LONGEST_S = 600  # that a command may be given
RAISED_BUDGET = {"midonet_api_requests": 1_000_000, "midonet_api_seconds": 3 * LONGEST_S, "midonet_host_deadline": LONGEST_S}

# Appended to a build's actions/collect.py. There is no Neutron and no midonet-cli here, and a host of 5.x does not ask for bindings.
REAL_READING = """
import dataclasses, json, os, time, msgspec
_ask_as_usual = ask
_NOT_HERE = ("topology.neutron", "topology.routers", "topology.host_bindings")
def ask(action, task_vars, host, commands, round_number, params, options):
    if "READINGS" in os.environ and "readers" in globals() and any(one.id == "api.http" for one in commands):
        commands = readers.without_api_details(commands)  # as in any run that is no replay
    real = [one for one in commands if "READINGS" in os.environ and one.id.startswith("topology.") and one.id not in _NOT_HERE]
    replayed = _ask_as_usual(action, task_vars, host, [one for one in commands if one not in real], round_number, params, options)
    if not real:
        return replayed
    began = time.time()
    live = {**options, "replay": None} if isinstance(options, dict) else msgspec.structs.replace(options, replay=None)
    answer = _ask_as_usual(action, task_vars, host, real, round_number, params, live)
    succeeded = bool(answer.outputs) and all(one.state == "ok" and not one.truncated for one in answer.outputs)
    with open(os.environ["READINGS"], "a") as log:
        print(json.dumps([host, [one.id for one in real], began, time.time(), succeeded]), file=log)
    return dataclasses.replace(replayed, outputs=(*replayed.outputs, *answer.outputs))
"""
# Prints how many chains' rules the facts of a record's host have.
CHAINS_READ = """
import sys
try:
    from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import host_facts
except ImportError:  # in earlier commits
    from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import host_facts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
record, host = Record.open(sys.argv[1]), sys.argv[2]
if hasattr(host_facts, "topology_of"):
    print(sum(chain.rules.is_whole for chain in host_facts.topology_of(record).chains.values()))
else:  # the earlier commit
    topology = host_facts.facts_of(record, host)["topology"]
    print(sum(path.endswith("/rules") for path in (topology or {}).get("complete_lists") or ()))
"""
# Runs a command and prints what it used. The kernel counts a parent's memory in its child's peak, so the parent must be small.
MEASURED = """
import json, resource, subprocess, sys, time
began = time.monotonic()
with open(sys.argv[1], "w") as log:
    subprocess.run(sys.argv[3:], cwd=sys.argv[2], stdin=subprocess.DEVNULL, stdout=log, stderr=log)
used = resource.getrusage(resource.RUSAGE_CHILDREN)
print(json.dumps([time.monotonic() - began, used.ru_utime + used.ru_stime, used.ru_maxrss * 1024 / 1e6]))
"""

TARGETS = {
    "share judged, %": "100",
    "causes": "0",
    "read all, s": "ratio at most 0.05",
    "  share read then, %": "100",
    "controller, processor s": "ratio at most 1.3",
    "largest process, MB": "at most 600",
    "compressed record, MB": "at most 20 more",
    "trace, wall s": "ratio at most 1",
    "  delivered (1: yes)": "1",
    "round trip, idle, ms": "",
    "round trip, reading, ms": "at most twice the idle one",
}


class Reading(NamedTuple):
    """One call to a host with commands that really ran."""

    host: str
    commands: list[str]
    began: float
    ended: float
    succeeded: bool


class Run(NamedTuple):
    record: Path
    screen: str
    wall_s: float
    processor_s: float
    largest_mb: float


@dataclass
class Cloud:
    directory: Path  # also the home in which .midonetrc lies
    chains: int
    fleet: Fleet
    zookeeper: zookeeper_server.Session

    def run(self, build: Build, playbook: str, variables: dict[str, object]) -> tuple[Run, Reading]:
        """Also returns the call that read the topology: the one to ZooKeeper, or else the longest one to the API."""
        log = self.directory / "readings"
        log.write_text("")
        environment = {"HOME": str(self.directory), "READINGS": str(log), "MIDO_ZOOKEEPER_HOSTS": f"127.0.0.1:{self.zookeeper.port}"}
        run = run_playbook(build, playbook, self.directory / "fleet", variables, environment)
        return run, max(self.readings(), key=lambda one: ("topology.nsdb" in one.commands, one.ended - one.began))

    def readings(self) -> list[Reading]:
        """Those of the last run."""
        return [Reading(*json.loads(line)) for line in (self.directory / "readings").read_text().splitlines()]

    def percent_read(self, build: Build, run: Run, reading: Reading) -> float:
        return 100 * int(build.python("-c", CHAINS_READ, run.record, reading.host)) / self.chains


@contextlib.contextmanager
def running_cloud(directory: Path, hosts: int, ports: int, request_s: float, classpath: str) -> Iterator[Cloud]:
    directory.mkdir()
    world, _expected = generate.fleet(hosts, "v5", seed=1, laid=(), ports=ports)
    # The hosts' record is without the tenants' topology. Each replay would load it, and that would count as a build's time.
    write.write(simulate.world(replace(world.fleet, neutron={})), directory / "fleet")
    api = topology.api(world)
    nodes = nsdb.nodes(api.things)
    chains, neutron = len(api.things["chains"]), api.things["neutron"]
    objects = sum(path.startswith(f"{nsdb.ROOT}/models/") for path in nodes)
    print(f"{hosts} hosts, {len(neutron['ports']):,} of Neutron's ports, {chains:,} chains, {objects:,} objects", flush=True)
    with zookeeper_server.filled(nodes, directory / "zookeeper", classpath) as session, api_server.served(api, directory, request_s):
        yield Cloud(directory, chains, world.fleet, session)


def run_playbook(build: Build, playbook: str, replayed: Path, variables: dict[str, object], environment: dict[str, str]) -> Run:
    work = Path(tempfile.mkdtemp(dir=build.directory))
    program = Path(sys.executable).with_name("ansible-playbook")
    command = [program, f"midonet.diagnostics.{playbook}", "-i", whole.replaying(replayed), "-e", json.dumps(variables)]
    used = json.loads(build.python("-c", MEASURED, work / "log", work, *command, **environment))
    results = list(work.glob("records/*/trace.html" if playbook == "trace" else "records/*/diagnosis.json"))
    screen = (work / "log").read_text("utf-8")
    if not results:
        raise SystemExit(f"{playbook} of {build.name} gave no result:\n{screen[-2000:]}")
    return Run(results[0].parent.resolve(), screen, *used)


def compressed_mb(record: Path) -> float:
    archive = record.with_name("record.tar.gz")
    with tarfile.open(archive, "w:gz", compresslevel=6) as packed:
        packed.add(record, "record")
    return archive.stat().st_size / 1e6


def troubleshoot(build: Build, cloud: Cloud) -> Figures:
    real, reading = cloud.run(build, "troubleshoot", {})
    replayed = run_playbook(build, "troubleshoot", real.record, {}, {})
    if "Healthy" not in real.screen:
        print(f"troubleshoot of {build.name} did not find the cloud healthy:\n{real.screen[-2000:]}", flush=True)
    figures = {
        "share judged, %": cloud.percent_read(build, replayed, reading),
        "causes": len(json.loads((replayed.record / "diagnosis.json").read_text("utf-8"))["causes"]),
        "controller, processor s": replayed.processor_s,
        "largest process, MB": replayed.largest_mb,
        "compressed record, MB": compressed_mb(replayed.record),
    }
    for run in (real, replayed):
        shutil.rmtree(run.record)
    return figures


def allowed_connection(fleet: Fleet) -> dict[str, object]:
    """The variables of a trace from the first VM to the last floating IP whose tcp/80 is open to all. Every VM may send to that port."""
    rules = (rule for group in fleet.neutron["security_groups"] for rule in group["security_group_rules"] if rule["direction"] == "ingress")
    open_groups = {rule["security_group_id"] for rule in rules if (rule["port_range_min"], rule["remote_ip_prefix"]) == (80, "0.0.0.0/0")}
    vms = tenants.vm_ports(fleet)
    servers = {vm["id"] for vm in vms if open_groups.intersection(vm["security_groups"])}
    addresses = [floating["floating_ip_address"] for floating in fleet.neutron["floating_ips"] if floating["port_id"] in servers]
    return {"midonet_from": vms[0]["name"], "midonet_to": addresses[-1], "midonet_service": "tcp/80"}


def trace(build: Build, cloud: Cloud) -> Figures:
    with cloud.zookeeper.round_trips() as idle:
        time.sleep(IDLE_S)
    with cloud.zookeeper.round_trips() as meanwhile:
        run, reading = cloud.run(build, "trace", allowed_connection(cloud.fleet))
    return {
        "trace, wall s": run.wall_s,
        "  delivered (1: yes)": "The virtual topology delivers" in run.screen,
        "round trip, idle, ms": statistics.median(ms for _at, ms in idle),
        "round trip, reading, ms": statistics.median(ms for at, ms in meanwhile if reading.began < at < reading.ended),
    }


def read_all(build: Build, cloud: Cloud) -> Figures:
    commands = build.tree / "roles/topology/commands.yml"
    usual = commands.read_text()
    has_budget = "rest_budget" in usual
    if has_budget:
        commands.write_text(re.sub(r"timeout: \d+", f"timeout: {LONGEST_S}", usual))
    run, reading = cloud.run(build, "troubleshoot", RAISED_BUDGET if has_budget else {})
    commands.write_text(usual)
    return {"read all, s": reading.ended - reading.began, "  share read then, %": cloud.percent_read(build, run, reading)}


def in_turns(measure: Callable[[Build, Cloud], Figures], builds: list[Build], cloud: Cloud, repeat: int) -> dict[str, list[float]]:
    """The median of each figure for each build."""
    turns = [[measure(build, cloud) for build in builds] for _turn in range(repeat)]
    return {figure: [statistics.median(turn[side][figure] for turn in turns) for side in (0, 1)] for figure in turns[0][0]}


def print_table(builds: list[Build], figures: dict[str, list[float]]) -> None:
    print(f"{'':<26}" + "".join(f"{build.name:>12}" for build in builds) + f"{'ratio':>8}   target")
    for figure, target in TARGETS.items():
        old, new = figures[figure]
        ratio = f"{new / old:.3f}" if old else ""
        print(f"{figure:<26}{old:>12.2f}{new:>12.2f}{ratio:>8}   {target}".rstrip())


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("commit", help="the other build")
    parser.add_argument("--hosts", type=int, default=300)
    parser.add_argument("--ports", type=int, default=10_000)
    parser.add_argument("--read-ports", type=int, default=1000, help="the size of the cloud that both builds read to the end")
    parser.add_argument("--repeat", type=int, default=3, help="how many turns each build gets")
    parser.add_argument("--classpath", default=zookeeper_server.DEBIAN_CLASSPATH, help="ZooKeeper's Java archives")
    given = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="topology-") as name:
        directory = Path(name)
        builds = whole.both_builds(given.commit, directory, REAL_READING)
        with running_cloud(directory / "small", HOSTS_WITH_ONE_API, given.read_ports, KEYSTONE_S, given.classpath) as cloud:
            figures = in_turns(read_all, builds, cloud, given.repeat)
        with running_cloud(directory / "large", given.hosts, given.ports, 0, given.classpath) as cloud:
            figures |= in_turns(troubleshoot, builds, cloud, given.repeat)
            figures |= in_turns(trace, builds, cloud, given.repeat)
    print_table(builds, figures)


if __name__ == "__main__":
    main()
