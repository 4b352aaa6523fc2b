# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The clouds on which benchmarks/commands.py runs its cases, and what each run measured and answered."""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from .builds import ANSIBLE_PLAYBOOK, ROOT, WORKING_TREE, Build
from .cases import DEMO, FILTER, FILTERED, GENERATED, GUARD, GUARDED, Case
from .resource_usage import Measurement, cpu_seconds, measure

sys.path += [str(ROOT / name) for name in (".build", "testbed", "tools")]

from changing_cloud import calls, hosts, injected_faults
from changing_cloud.cloud import Cloud
from changing_cloud.expectations import write_expectations
from changing_cloud.in_use import Changes, Deployment, Tenant
from real_records import unpack_demo
from simulator import generate

SIZES = {"small": (50, 2_000), "large": (300, 10_000)}  # hosts and ports
FAULTS = ("C14", "C14", "C14", "S29")  # three hosts are off, and a VM is missing from its datapath
ROUTES_TO_NOWHERE = 3
LOG_AGE_S = 600  # the faults are older
CHANGES = {  # since the cloud was generated
    "compare-one": Changes(rules=1),
    "compare-twenty": Changes(rules=11, vms=5, floating_ips=5),
    "compare-unbounded": Changes(rules=11, vms=5, floating_ips=5, edge_routes=1),
}
DELAYS_S = {"cassandra.nodetool_status": 5, "topology.neutron": 10}  # by command; a real Neutron needs that for 10,000 ports
EXIT_CODES = {"ansible-playbook": (0, 2), "ansible": (0, 4)}  # 4: some hosts are off
WALL_TIME, CPU_TIME = "wall time, s", "CPU time, s"
# What differs between two runs of a module, although its answer is the same.
_VOLATILE_KEYS = ("about", "invocation", "origin", "changes", "neutron_answers")

Cause = Mapping[str, Any]


@dataclass(frozen=True)
class Run:
    """The result of one command.

    Attributes:
        figures: By the label of their row.
        answers: The check ID and host of each cause, the kind and hash of each changed connection, or the hash of each host's result.
    """

    figures: dict[str, float]
    answers: frozenset[tuple[str, str]]


class DemoCloud:
    """The recording that the README's examples use."""

    cases = DEMO

    def __init__(self, directory: Path) -> None:
        """Unpack the records and their inventory into the directory."""
        self.directory = directory
        self.values = {"records": str(directory / "records/demo")}
        unpack_demo(directory / "records/demo")
        (directory / "inventories").mkdir()
        self.inventory = Path(shutil.copy(ROOT / "inventories/real.yml", directory / "inventories"))

    def run(self, build: Build, name: str) -> Run:
        """Run one of its cases."""
        measurement, home = _run_command(self, name, self.values, build.environment)
        return _summarize(measurement, home, _causes_in(home))


class GeneratedCloud:
    """A cloud whose topology is read from a real ZooKeeper. All other output of its hosts is replayed."""

    cases = GENERATED

    def __init__(self, directory: Path, cloud: Cloud, port_without_nat: str, zookeeper_port: int) -> None:
        """Generate the output of all hosts, and write their inventory and the cases' playbooks into the directory."""
        self.directory = directory
        self.inventory = hosts.write_inventory(cloud.fleet, directory / "inventory.json")
        self._hosts = hosts.ReplayedHosts(cloud)
        self._tenant = Tenant(cloud, self._hosts)
        self._deployment = Deployment(cloud, self._hosts)
        self._since_s = time.time() - LOG_AGE_S / 2
        zookeeper_config = directory / "zookeeper/zoo.cfg"
        self._zookeeper_pid = int(subprocess.check_output(["pgrep", "-f", f"ServerMain {zookeeper_config}"]))
        self._zookeeper_variables = {"MIDO_ZOOKEEPER_HOSTS": f"127.0.0.1:{zookeeper_port}", "ZOO_CFG": str(zookeeper_config)}
        self._records: dict[Build, Path] = {}
        self.values = {"directory": str(directory), "without_nat": port_without_nat, "nothing": "", **_values_of(cloud)}
        self._expectations = write_expectations(cloud, directory / "expectations.yml")
        for role, guarded in GUARDED.items():
            (directory / f"guard-{role}.yml").write_text(GUARD.format(role=role, hosts=self.values[guarded]))
        for name, file in FILTERED.items():
            (directory / f"{name}.yml").write_text(FILTER.format(name=name, file=ROOT / "tests" / file))

    def run(self, build: Build, name: str) -> Run:
        """Run one of its cases."""
        case = self.cases[name]
        self._deployment.advance_to(CHANGES.get(name, Changes()))
        values = self.values | {
            "since": f"{time.time() - self._since_s:.0f}s",
            "expectations": f"-e midonet_expectations={self._expectations}" if build.name == WORKING_TREE else "",
            "record": str(self._copy_of_record(build)) if "{record}" in case.line else "",
        }
        respond = self._respond_slowly if name.endswith("-slow") else self._hosts.respond
        with self._tenant.at_work() if name.endswith("-in-use") else contextlib.nullcontext(respond) as listener:
            measurement, home = self._run_with_replayed_hosts(build, name, values, listener)
        causes = _causes_in(Path(values["record"]).parent.parent if values["record"] else home)
        if case.about:
            causes = [cause for cause in causes if _concerns(cause, values[case.about].split(","))]
        run = _summarize(measurement, home, [cause for cause in causes if cause["findings"][0]["check"] != "topology.expectations"])
        if name == "troubleshoot":
            self._records[build] = (home / "records/latest").resolve()
            vm_cause = next((cause for cause in causes if cause["findings"][0]["subject"]["key"] == values["unplugged"]), None)
            if vm_cause is None:
                raise SystemExit(f"{build.name} did not find the broken VM; --keep saves its screen")
            run.figures["VM shown after, s"] = next(seconds for seconds, line in measurement.lines if vm_cause["title"][:40] in line)
        return run

    def _copy_of_record(self, build: Build) -> Path:
        """Return a record that the build's troubleshoot has written, in a new copy of its directory."""
        if build not in self._records:
            self.run(build, "troubleshoot")
        record = self._records[build]
        copy = Path(tempfile.mkdtemp(prefix="record-", dir=self.directory), "records")
        return shutil.copytree(record.parent, copy, symlinks=True) / record.name

    def _respond_slowly(self, call: calls.Call) -> calls.Reply:
        time.sleep(sum(DELAYS_S.get(command, 0) for command in call.commands))
        return self._hosts.respond(call)

    def _run_with_replayed_hosts(
        self, build: Build, name: str, values: Mapping[str, str], listener: calls.Listener
    ) -> tuple[Measurement, Path]:
        # The callback that intercepts calls to hosts imports private code, so each build needs its own.
        (callbacks,) = build.tree.glob("testbed/*/callback_plugins")
        self._hosts.rewind()
        zookeeper_before_s = cpu_seconds(self._zookeeper_pid)
        with calls.received(listener) as call_variables:
            environment = build.environment | self._zookeeper_variables | call_variables | {"ANSIBLE_CALLBACK_PLUGINS": str(callbacks)}
            measurement, home = _run_command(self, name, values, environment)
        zookeeper_s = cpu_seconds(self._zookeeper_pid) - zookeeper_before_s
        return replace(measurement, cpu_s=measurement.cpu_s + zookeeper_s), home


AnyCloud = DemoCloud | GeneratedCloud


def cases_of(cloud: str) -> Mapping[str, Case]:
    """Return the cases of "demo", or of one of SIZES."""
    return DEMO if cloud == "demo" else GENERATED


@contextlib.contextmanager
def start_cloud(name: str, parent: Path, seed: int = 1) -> Iterator[AnyCloud]:
    """Provide "demo" or one of SIZES, with its files in a new directory under `parent`."""
    directory = Path(tempfile.mkdtemp(prefix=f"{name}-", dir=parent))
    if name == "demo":
        yield DemoCloud(directory)
        return
    host_count, port_count = SIZES[name]
    fleet_state, _expected = generate.fleet(host_count, "v5", seed, FAULTS, laid=(), ports=port_count)
    cloud = Cloud(fleet_state, keeps_addresses=False)
    port_without_nat = injected_faults.lose_nat_rule(cloud)["id"]
    for _tenant in range(ROUTES_TO_NOWHERE):
        injected_faults.add_route_to_nowhere(cloud)
    with cloud.tree.served(directory / "zookeeper") as port:
        for snapshot in directory.glob("zookeeper/version-2/snapshot.*"):  # the log's history begins at the time of this file
            os.utime(snapshot, (time.time() - LOG_AGE_S,) * 2)
        yield GeneratedCloud(directory, cloud, port_without_nat, port)


def _values_of(cloud: Cloud) -> dict[str, str]:
    """Choose the hosts and objects that the cases ask about. Lists of hosts are separated by commas."""
    broken_host, unplugged = next((host.name, vm.port) for host in cloud.computes for vm in host.vms if not vm.in_datapath)
    sound_hosts = [host.name for host in cloud.computes if host.name != broken_host]
    floating_ips = {entry["port_id"]: entry for entry in cloud.fleet.neutron["floating_ips"]}
    port = cloud.take(lambda port: port["id"] in floating_ips and port["security_groups"])
    groups = {group: ",".join(host.name for host in cloud.fleet.of(group)) for group in ("gateway", "zookeeper", "cassandra", "api")}
    return groups | {
        "host": cloud.rng.choice(sound_hosts),
        "broken_host": broken_host,
        "three_hosts": ",".join(sound_hosts[:3]),
        "five_hosts": ",".join(sound_hosts[:5]),
        "unplugged": unplugged,
        "port": port["id"],
        "project": port["tenant_id"],
        "network": port["network_id"],
        "group": port["security_groups"][0],
        "floating_ip": floating_ips[port["id"]]["id"],
        "router": floating_ips[port["id"]]["router_id"],
    }


def _run_command(cloud: AnyCloud, name: str, values: Mapping[str, str], environment: dict[str, str]) -> tuple[Measurement, Path]:
    """Run a case in a new directory, so that it finds no earlier records, and return that too. Exit if it ends with an error."""
    home = Path(tempfile.mkdtemp(prefix=f"{name}-", dir=cloud.directory))
    program, *arguments = shlex.split(cloud.cases[name].line.format_map(values))
    command = [str(Path(ANSIBLE_PLAYBOOK).with_name(program)), *arguments, "-i", str(cloud.inventory)]
    measurement = measure(command, home, environment | {"HOME": str(home)})
    screen = "".join(f"{seconds:6.1f}  {line}" for seconds, line in measurement.lines)
    (home / "screen.txt").write_text(screen, "utf-8")
    has_error = any(line.startswith(("ERROR", "error")) for _seconds, line in measurement.lines)
    if has_error or measurement.exit_code not in EXIT_CODES[program]:
        raise SystemExit(f"{name} failed with exit code {measurement.exit_code}:\n{screen[-2000:]}")
    return measurement, home


def _causes_in(home: Path) -> list[Cause]:
    return [cause for file in home.glob("records/2*/diagnosis.json") for cause in json.loads(file.read_bytes())["causes"]]


def _concerns(cause: Cause, names: Sequence[str]) -> bool:
    """Return whether a cause is on one of these hosts, or affects one of these hosts or ports."""
    on_hosts = [finding["subject"]["host"] for finding in cause["findings"]]
    affected = [name for vm in cause["impact"]["vms"] for name in (vm["port"], vm["host"])]
    return any(name in names for name in on_hosts + affected if name)


def _summarize(measurement: Measurement, home: Path, causes: Sequence[Cause]) -> Run:
    """Keep the figures that are printed, and the answers that all runs must share."""
    figures = {WALL_TIME: measurement.wall_s, CPU_TIME: measurement.cpu_s, "memory, MiB": measurement.peak_mib}
    answers = {(finding["check"], finding["subject"]["host"]) for cause in causes for finding in cause["findings"]}
    for file in home.glob("records/**/comparison.json"):
        for change in json.loads(file.read_bytes())["connections"]["changes"]:
            answers.add((change["kind"], _digest([change[key] for key in ("reason", "sources", "destinations", "services")])))
    for file in home.glob("results/*"):
        answers.add((file.name, _digest(json.loads(file.read_bytes(), object_hook=_without_volatile_keys))))
    return Run(figures, frozenset(answers))


def _without_volatile_keys(fields: dict[str, Any]) -> dict[str, Any]:
    return {key: value for key, value in fields.items() if key not in _VOLATILE_KEYS}


def _digest(data: object) -> str:
    return hashlib.sha256(json.dumps(data, sort_keys=True).encode()).hexdigest()[:12]
