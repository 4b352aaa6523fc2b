#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Time whole commands beside Ansible's floor, and optionally beside another commit.

    make bench [BASE=main] [ARGS="--repeat 1 demo small:troubleshoot,trace"]

demo    the README's recording of three real hosts
small   50 generated hosts with 2,000 ports
large   300 generated hosts with 10,000 ports

In a generated cloud, locate and trace ask about a VM that is out of its datapath. locate-nat asks about one that has lost a NAT rule, and
locate-working and trace-working about a healthy one. During troubleshoot-in-use, a tenant adds rules and boots VMs.
compare finds no change, compare-one a new rule, and compare-twenty ten more rules, five new VMs and five floating IPs as well.
compare-unbounded also finds a new route of the edge router, so that it has to compare all connections.
In troubleshoot-expecting, only this tree gets fifty expectations, so BASE=HEAD shows what they cost.
In troubleshoot-slow, Cassandra's tools and Neutron's listing take as long as real ones.

The floor is a playbook with one task that does nothing, on the same inventory. The ratio is this tree's median divided by BASE's.
The exit code is 1 if two runs of a command differ in their exit code or causes.

It needs Linux, and for generated clouds Java and Debian's libzookeeper-java. docs/internals/performance.md says what is measured.
"""

from __future__ import annotations

import argparse
import contextlib
import hashlib
import json
import os
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from support.builds import ANSIBLE_PLAYBOOK, ROOT, WORKING_TREE, Build, export_commit, export_working_tree, patch_build
from support.resource_usage import Measurement, cpu_seconds, measure

sys.path += [str(ROOT / name) for name in (".build", "testbed", "tools")]

from changing_cloud import calls, hosts, injected_faults
from changing_cloud.cloud import Cloud
from changing_cloud.expectations import write_expectations
from changing_cloud.in_use import Changes, Deployment, Tenant
from real_records import unpack_demo
from simulator import generate

SIZES = {"small": (50, 2_000), "large": (300, 10_000)}  # hosts and ports
CLOUDS = ("demo", *SIZES)
FAULTS = ("C14", "C14", "C14", "S29")  # three hosts are off, and a VM is missing from its datapath
ROUTES_TO_NOWHERE = 3
LOG_AGE_S = 600  # the faults are older
PLAYBOOKS = ("troubleshoot", "smoke", "locate", "trace", "compare")
QUIET_COMMANDS = (*PLAYBOOKS, "locate-nat", "locate-working", "trace-working", "troubleshoot-expecting", "troubleshoot-slow")
COMMANDS = (*QUIET_COMMANDS, "compare-one", "compare-twenty", "compare-unbounded", "troubleshoot-in-use")  # these four change the cloud
CHANGES = {  # since the cloud was generated
    "one": Changes(rules=1),
    "twenty": Changes(rules=11, vms=5, floating_ips=5),
    "unbounded": Changes(rules=11, vms=5, floating_ips=5, edge_routes=1),
}
DELAYS_S = {"cassandra.nodetool_status": 5, "topology.neutron": 10}  # by command; a real Neutron needs that for 10,000 ports
FLOOR_PLAYBOOK = "- {hosts: all, gather_facts: false, tasks: [ansible.builtin.debug: {msg: ''}]}\n"
DIAGNOSIS_EXIT_CODES = (0, 2)
WALL_TIME, CPU_TIME = "wall time, s", "CPU time, s"


@dataclass(frozen=True)
class Run:
    """The result of one playbook run."""

    figures: dict[str, float]  # by the label of their row
    exit_code: int
    causes: frozenset[tuple[str, str]]  # check ID and host, or for compare the kind of each change and a hash of its connections


class DemoCloud:
    """The recording that the README's examples use."""

    def __init__(self, directory: Path) -> None:
        """Unpack the records and their inventory into the directory."""
        self.directory = directory
        self._records = directory / "records/demo"
        unpack_demo(self._records)
        (directory / "inventories").mkdir()
        self.inventory = Path(shutil.copy(ROOT / "inventories/real.yml", directory / "inventories"))

    def run(self, build: Build, playbook: str) -> Run:
        """Run a playbook with the options of its example in the README."""
        options = {
            "locate": "midonet_vm=db2",
            "trace": "midonet_from=web1 midonet_to=db1 midonet_service=tcp/22",
            "compare": f"midonet_before={self._records}/before midonet_after={self._records}/after",
        }
        return summarize(*run_playbook(self, playbook, options.get(playbook, ""), build.environment))


class GeneratedCloud:
    """A cloud whose topology is read from a real ZooKeeper. All other output of its hosts is replayed."""

    def __init__(self, directory: Path, cloud: Cloud, port_without_nat: str, zookeeper_port: int) -> None:
        """Generate the output of all hosts, and write their inventory into the directory."""
        self.directory = directory
        self.inventory = hosts.write_inventory(cloud.fleet, directory / "inventory.json")
        self._hosts = hosts.ReplayedHosts(cloud)
        self._tenant = Tenant(cloud, self._hosts)
        self._deployment = Deployment(cloud, self._hosts)
        self._since_s = time.time() - LOG_AGE_S / 2
        zookeeper_config = directory / "zookeeper/zoo.cfg"
        self._zookeeper_pid = int(subprocess.check_output(["pgrep", "-f", f"ServerMain {zookeeper_config}"]))
        self._zookeeper_variables = {"MIDO_ZOOKEEPER_HOSTS": f"127.0.0.1:{zookeeper_port}", "ZOO_CFG": str(zookeeper_config)}
        unplugged = next(vm.port for host in cloud.computes for vm in host.vms if not vm.in_datapath)
        self._port_by_variant = {"": unplugged, "nat": port_without_nat, "working": cloud.take()["id"]}
        self._expectations = write_expectations(cloud, directory / "expectations.yml")

    def run(self, build: Build, command: str) -> Run:
        """Run one of COMMANDS."""
        playbook, _dash, variant = command.partition("-")
        port = self._port_by_variant.get(variant, "")
        self._deployment.advance_to(CHANGES.get(variant, Changes()))
        since = f"midonet_since={time.time() - self._since_s:.0f}s"
        options = {"locate": f"midonet_vm={port}", "trace": f"midonet_from={port} midonet_to=external", "compare": since}
        if variant == "expecting" and build.name == WORKING_TREE:
            options[playbook] = f"midonet_expectations={self._expectations}"
        respond = self._respond_slowly if variant == "slow" else self._hosts.respond
        with self._tenant.at_work() if variant == "in-use" else contextlib.nullcontext(respond) as listener:
            measurement, causes = self._run_with_replayed_hosts(build, playbook, options.get(playbook, ""), listener)
        if playbook in ("locate", "trace"):  # their answer is about one VM, whatever else they have seen
            causes = [cause for cause in causes if any(vm["port"] == port for vm in cause["impact"]["vms"])]
        run = summarize(measurement, [cause for cause in causes if cause["findings"][0]["check"] != "topology.expectations"])
        if command == "troubleshoot":
            vm_cause = next((cause for cause in causes if cause["findings"][0]["subject"]["key"] == port), None)
            if vm_cause is None:
                raise SystemExit(f"{build.name} did not find the broken VM; --keep saves its screen")
            run.figures["VM shown after, s"] = next(seconds for seconds, line in measurement.lines if vm_cause["title"][:40] in line)
        return run

    def _respond_slowly(self, call: calls.Call) -> calls.Reply:
        time.sleep(sum(DELAYS_S.get(command, 0) for command in call.commands))
        return self._hosts.respond(call)

    def _run_with_replayed_hosts(
        self, build: Build, playbook: str, options: str, listener: calls.Listener
    ) -> tuple[Measurement, list[dict[str, Any]]]:
        # The callback that intercepts calls to hosts imports private code, so each build needs its own.
        (callbacks,) = build.tree.glob("testbed/*/callback_plugins")
        self._hosts.rewind()
        zookeeper_before_s = cpu_seconds(self._zookeeper_pid)
        with calls.received(listener) as call_variables:
            environment = build.environment | self._zookeeper_variables | call_variables | {"ANSIBLE_CALLBACK_PLUGINS": str(callbacks)}
            measurement, causes = run_playbook(self, playbook, options, environment)
        zookeeper_s = cpu_seconds(self._zookeeper_pid) - zookeeper_before_s
        return replace(measurement, cpu_s=measurement.cpu_s + zookeeper_s), causes


AnyCloud = DemoCloud | GeneratedCloud


@contextlib.contextmanager
def start_cloud(name: str, parent: Path) -> Iterator[AnyCloud]:
    """Provide one of CLOUDS, with its files in a new directory under `parent`."""
    directory = Path(tempfile.mkdtemp(prefix=f"{name}-", dir=parent))
    if name == "demo":
        yield DemoCloud(directory)
        return
    host_count, port_count = SIZES[name]
    fleet_state, _expected = generate.fleet(host_count, "v5", 1, FAULTS, laid=(), ports=port_count)
    cloud = Cloud(fleet_state, keeps_addresses=False)
    port_without_nat = injected_faults.lose_nat_rule(cloud)["id"]
    for _tenant in range(ROUTES_TO_NOWHERE):
        injected_faults.add_route_to_nowhere(cloud)
    with cloud.tree.served(directory / "zookeeper") as port:
        for snapshot in directory.glob("zookeeper/version-2/snapshot.*"):  # the log's history begins at the time of this file
            os.utime(snapshot, (time.time() - LOG_AGE_S,) * 2)
        yield GeneratedCloud(directory, cloud, port_without_nat, port)


def run_playbook(cloud: AnyCloud, playbook: str, options: str, environment: dict[str, str]) -> tuple[Measurement, list[dict[str, Any]]]:
    """Run a playbook in a new directory, so that it finds no earlier records. Exit if it ends with an error.

    Returns:
        The measurement, and the causes from diagnosis.json if the playbook wrote one. Changed connections follow in the form of causes.
    """
    home = Path(tempfile.mkdtemp(prefix=f"{playbook}-", dir=cloud.directory))
    command = [ANSIBLE_PLAYBOOK, f"midonet.diagnostics.{playbook}", "-i", str(cloud.inventory), "-e", options]
    measurement = measure(command, home, environment | {"HOME": str(home)})
    screen = "".join(f"{seconds:6.1f}  {line}" for seconds, line in measurement.lines)
    (home / "screen.txt").write_text(screen, "utf-8")
    has_error = any(line.startswith(("ERROR", "error")) for _seconds, line in measurement.lines)
    if has_error or measurement.exit_code not in DIAGNOSIS_EXIT_CODES:
        raise SystemExit(f"{playbook} failed with exit code {measurement.exit_code}:\n{screen[-2000:]}")
    causes = [cause for file in home.glob("records/2*/diagnosis.json") for cause in json.loads(file.read_text("utf-8"))["causes"]]
    return measurement, causes + [_as_cause(change) for file in home.glob("records/**/comparison.json") for change in _changes_in(file)]


def _changes_in(file: Path) -> list[dict[str, Any]]:
    changes: list[dict[str, Any]] = json.loads(file.read_text("utf-8"))["connections"]["changes"]
    return changes


def _as_cause(change: dict[str, Any]) -> dict[str, Any]:
    """Describe a changed connection like a cause, so that two runs agree only if its sources, destinations and services do."""
    connections = json.dumps([change[key] for key in ("reason", "sources", "destinations", "services")], sort_keys=True)
    return {"findings": [{"check": change["kind"], "subject": {"host": hashlib.sha256(connections.encode()).hexdigest()[:12]}}]}


def summarize(measurement: Measurement, causes: Sequence[dict[str, Any]]) -> Run:
    """Keep the figures that are printed, and the results that all runs must share."""
    figures = {WALL_TIME: measurement.wall_s, CPU_TIME: measurement.cpu_s, "memory, MiB": measurement.peak_mib}
    root_findings = frozenset((finding["check"], finding["subject"]["host"]) for cause in causes for finding in cause["findings"])
    return Run(figures, measurement.exit_code, root_findings)


def measure_floor(cloud: AnyCloud, build: Build, repeat: int) -> dict[str, float]:
    """Return the median times of a playbook that does nothing, with the build's ansible.cfg but none of its code."""
    (cloud.directory / "floor.yml").write_text(FLOOR_PLAYBOOK)
    command = [ANSIBLE_PLAYBOOK, "floor.yml", "-i", str(cloud.inventory)]
    runs = [measure(command, cloud.directory, build.environment | {"ANSIBLE_STDOUT_CALLBACK": "default"}) for _ in range(repeat)]
    if any(run.exit_code for run in runs):
        raise SystemExit("the floor's playbook failed")
    return {WALL_TIME: statistics.median(run.wall_s for run in runs), CPU_TIME: statistics.median(run.cpu_s for run in runs)}


def benchmark_playbook(cloud: AnyCloud, playbook: str, builds: Sequence[Build], floor: dict[str, float], repeat: int) -> bool:
    """Run a playbook with each build in turn and print the medians. Return whether all runs had the same result."""
    runs: dict[Build, list[Run]] = {build: [] for build in builds}
    for _ in range(repeat):
        for build in builds:
            runs[build].append(cloud.run(build, playbook))

    for label in runs[builds[0]][0].figures:
        medians = [statistics.median(run.figures[label] for run in runs[build]) for build in builds]
        cells = [f"{floor[label]:.1f}" if label in floor else "", *(f"{median:.1f}" for median in medians)]
        if len(builds) == 2:
            cells.append(f"{medians[0] / medians[1]:.2f}")
        print_row(f"  {playbook:<24}{label}", cells)

    results = {(run.exit_code, run.causes): build.name for build in builds for run in runs[build]}
    if len(results) > 1:
        for (exit_code, causes), name in results.items():
            print(f"  RESULTS DIFFER: {name} exited with {exit_code} and named {sorted(causes, key=str)}")
    return len(results) == 1


def print_row(title: str, cells: Sequence[str]) -> None:
    """Print one row of the table without buffering."""
    print(f"{title:<44}" + "".join(f"{cell:>12.11}" for cell in cells), flush=True)


def commands_of(cloud: str) -> Sequence[str]:
    """Return the commands that can be run on one of CLOUDS."""
    return PLAYBOOKS if cloud == "demo" else COMMANDS


def parse_selection(text: str) -> tuple[str, Sequence[str]]:
    """Split `small:locate,trace` into the cloud and its commands. A cloud alone selects all of them."""
    cloud, _colon, names = text.partition(":")
    chosen = set(names.split(",") if names else commands_of(cloud))
    if cloud not in CLOUDS or not chosen <= set(commands_of(cloud)):
        raise argparse.ArgumentTypeError(f"the clouds are {', '.join(CLOUDS)}; the commands are {', '.join(commands_of(cloud))}")
    return cloud, [command for command in COMMANDS if command in chosen]


def parse_arguments() -> argparse.Namespace:
    """Parse the command line."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    everything = [(cloud, commands_of(cloud)) for cloud in CLOUDS]
    parser.add_argument("selection", nargs="*", type=parse_selection, default=everything, metavar="CLOUD[:COMMAND,…]", help="default: all")
    parser.add_argument("--base", metavar="COMMIT", help="also run this commit, and print the ratios")
    parser.add_argument("--repeat", type=int, default=3, help="runs of each command with each build (default: %(default)s)")
    parser.add_argument("--keep", type=Path, metavar="DIRECTORY", help="keep the records, and the screens with the time of each line")
    return parser.parse_args()


def main() -> int:
    """Print a table for each selected cloud, and return the exit code."""
    arguments = parse_arguments()
    results_agree = True
    with tempfile.TemporaryDirectory(prefix="bench-") as temporary:
        builds = [export_working_tree(Path(temporary, "tree"))]
        columns = ["floor", builds[0].name]
        if arguments.base:
            builds.append(export_commit(arguments.base, Path(temporary, "base")))
            columns += [arguments.base, "ratio"]
        with start_cloud("demo", Path(temporary)) as demo:
            for build in builds:
                patch_build(build)
                demo.run(build, "troubleshoot")  # compiles the bytecode

        output = Path(arguments.keep or temporary).resolve()
        output.mkdir(parents=True, exist_ok=True)
        for name, playbooks in arguments.selection:
            print_row(name, columns)
            with start_cloud(name, output) as cloud:
                floor = measure_floor(cloud, builds[0], arguments.repeat)
                for playbook in playbooks:
                    results_agree &= benchmark_playbook(cloud, playbook, builds, floor, arguments.repeat)
    return 0 if results_agree else 1


if __name__ == "__main__":
    sys.exit(main())
