#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run the whole `troubleshoot` of another commit and of this tree in turns, with Ansible, SSH and redaction, and print the ratios.

    benchmarks/whole.py COMMIT [--only demo,replayed,ssh,lab,waves] [--repeat 3]

demo      each build's own demo
replayed  300 hosts from each build's fleet generator
ssh       100 hosts that are all this machine, behind one sshd (root). It has no datapath, so the Java tools' stand-ins run in both builds
lab       the running lab (`make lab ARGS=up`), in which each stand-in for a Java tool takes 2 s to start
waves     500 replayed hosts that answer after the time that the build's commands took on an agent host of the lab; needs `lab`

Figures are medians. Memory is the peak of the proportional set size of ansible-playbook and all its descendants.
"""

from __future__ import annotations

import argparse
import contextlib
import ctypes
import json
import os
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[1]
LAB_INVENTORY = Path("/run/midonet-lab", os.environ.get("MIDONET_LAB", "default"), "inventory.yml")
JAVA_TOOLS = ("mm-dpctl", "mn-conf")
JAVA_START_S = 2
SET_CHILD_SUBREAPER = 36

# Appended to the module that has replay(), so that a replayed host takes its time.
SLOW_REPLAY = """
import json, os, time
_replay_at_once = replay
def replay(source, host, commands, round_number):
    time.sleep(json.loads(os.environ.get("ROUND_SECONDS", "[0, 0]"))[round_number - 1])
    return _replay_at_once(source, host, commands, round_number)
"""
# Prints how long the commands of each round took on a host of a record.
ROUND_SECONDS = """
import json, sys
from datetime import datetime
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
outputs = [output for output in Record.open(sys.argv[1]).outputs(sys.argv[2]).values() if output.started]
def seconds(round_number):
    lanes = [(datetime.fromisoformat(o.started).timestamp(), o.duration_ms / 1000) for o in outputs if o.round == round_number]
    return max(map(sum, lanes)) - min(lanes)[0]
print(json.dumps([seconds(1), seconds(2)]))
"""

Figures = dict[str, float]


@dataclass
class Build:
    """A copy of the collection. `round_seconds` is known once it has run in the lab."""

    name: str
    directory: Path
    round_seconds: list[float] = field(default_factory=list)

    @property
    def tree(self) -> Path:
        return self.directory / "ansible_collections/midonet/diagnostics"

    @property
    def environment(self) -> dict[str, str]:
        return {
            **os.environ,
            "LC_ALL": "C.UTF-8",
            "PYTHONPATH": str(self.directory),
            "PYTHONDONTWRITEBYTECODE": "",
            "ANSIBLE_CONFIG": str(self.tree / "ansible.cfg"),
            "ANSIBLE_COLLECTIONS_PATH": str(self.directory),
            "ANSIBLE_HOME": str(self.directory),
        }

    def python(self, *arguments: object) -> str:
        return subprocess.check_output([sys.executable, *map(str, arguments)], env=self.environment, text=True)


def export(name: str, commit: str, directory: Path, appended: Mapping[str, str]) -> Build:
    build = Build(name, directory)
    build.tree.mkdir(parents=True)
    archive = subprocess.check_output(["git", "-C", ROOT, "archive", commit])
    subprocess.run(["tar", "-x", "-C", build.tree], input=archive, check=True)
    (build.tree / ".build").symlink_to(directory)
    for definition, code in appended.items():
        (module,) = (file for file in build.tree.glob("plugins/plugin_utils/**/*.py") if f"\n{definition}" in file.read_text())
        module.write_text(module.read_text() + code)
    return build


def both_builds(commit: str, directory: Path, appended: Mapping[str, str]) -> list[Build]:
    """Export the commit and this tree. appended: code for the end of a module, by a definition that only it has."""
    working_tree = subprocess.check_output(["git", "-C", ROOT, "stash", "create"], text=True).strip() or "HEAD"
    builds = [export(commit, commit, directory / "old", appended), export("this tree", working_tree, directory / "new", appended)]
    for build in builds:
        demo(build)  # compiles the bytecode
    return builds


def memory_kib(pid: int | str) -> int:
    """Of a process and its descendants."""
    try:
        lines = Path(f"/proc/{pid}/smaps_rollup").read_text().splitlines()
        children = [child for path in Path(f"/proc/{pid}/task").glob("*/children") for child in path.read_text().split()]
    except OSError:  # it has ended
        return 0
    return sum(int(line.split()[1]) for line in lines if line.startswith("Pss:")) + sum(map(memory_kib, children))


def peak_mib(process: subprocess.Popen[Any]) -> float:
    """Wait for a process, and return the peak memory of it and its descendants. It is sampled once a second."""
    peak_kib = 0
    while process.poll() is None:
        peak_kib = max(peak_kib, memory_kib(process.pid))
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(1)
    return peak_kib / 1024


def children_seconds() -> float:
    """Processor time of the children that were waited for."""
    return sum(os.times()[2:4])


def troubleshoot(build: Build, inventory: Path, **environment: str) -> Figures:
    shutil.rmtree(build.directory / "records", ignore_errors=True)
    command = [Path(sys.executable).with_name("ansible-playbook"), "midonet.diagnostics.troubleshoot", "-i", inventory]
    log = build.directory / "log"
    seconds_before = children_seconds()
    started = time.monotonic()
    with log.open("w") as output:
        streams = {"stdin": subprocess.DEVNULL, "stdout": output, "stderr": output}
        process = subprocess.Popen(command, cwd=build.directory, env=build.environment | environment, **streams)
        memory_mib = peak_mib(process)
    wall_s = time.monotonic() - started
    if not list(build.directory.glob("records/*/diagnosis.json")):
        raise SystemExit(f"{build.name} gave no diagnosis:\n{log.read_text()[-2000:]}")
    causes = json.loads((last_record(build) / "diagnosis.json").read_text("utf-8"))["causes"]
    processor_s = children_seconds() - seconds_before
    return {"wall time, s": wall_s, "controller, processor s": processor_s, "peak memory, MiB": memory_mib, "causes": len(causes)}


def last_record(build: Build) -> Path:
    return max(build.directory.glob("records/*/diagnosis.json")).parent


def write_inventory(path: Path, groups_by_host: Mapping[str, list[str]], variables: Mapping[str, object]) -> Path:
    groups: dict[str, dict[str, dict[str, None]]] = {}
    for host, names in groups_by_host.items():
        for name in names:
            groups.setdefault(name, {"hosts": {}})["hosts"][host] = None
    path.write_text(json.dumps({"all": {"children": groups, "vars": variables}}))
    return path


def generated(build: Build, hosts: int) -> Path:
    """The inventory of a healthy fleet that is replayed."""
    record = build.directory / f"fleet-{hosts}"
    if not record.exists():
        build.python(build.tree / "testbed/simulator/generate.py", "--hosts", hosts, "--out", record)
    return replaying(record)


def replaying(record: Path) -> Path:
    """An inventory that replays the record."""
    entries = json.loads((record / "manifest.json").read_text())["hosts"]
    groups_by_host = {host: entry["groups"] for host, entry in entries.items()}
    return write_inventory(record.with_suffix(".json"), groups_by_host, {"ansible_connection": "local", "midonet_replay": str(record)})


def demo(build: Build) -> Figures:
    return troubleshoot(build, build.tree / "tests/inventories/demo")


def replayed(build: Build) -> Figures:
    return troubleshoot(build, generated(build, 300))


def waves(build: Build) -> Figures:
    if not build.round_seconds:
        raise SystemExit("waves needs the times that lab measures")
    return troubleshoot(build, generated(build, 500), ROUND_SECONDS=json.dumps(build.round_seconds))


def start_sshd(directory: Path) -> tuple[subprocess.Popen[bytes], int]:
    """Sessions get an empty home, so that shell start-up files are not measured, and Java tools that print nothing."""
    for name in ("host", "key"):
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", directory / name], check=True)
    for tool in JAVA_TOOLS:
        (directory / tool).symlink_to("/bin/true")
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        port = free.getsockname()[1]
    (directory / "config").write_text(
        f"ListenAddress 127.0.0.1\nPort {port}\nHostKey {directory}/host\nAuthorizedKeysFile {directory}/key.pub\nStrictModes no\n"
        "PermitRootLogin yes\nPidFile none\nUsePAM no\nMaxStartups 500\n"
        f"SetEnv HOME={directory} PATH={directory}:/usr/sbin:/usr/bin:/sbin:/bin\n"
    )
    Path("/run/sshd").mkdir(exist_ok=True)
    daemon = subprocess.Popen([shutil.which("sshd") or "/usr/sbin/sshd", "-D", "-f", directory / "config"], stderr=subprocess.DEVNULL)
    time.sleep(1)
    return daemon, port


def ssh(build: Build) -> Figures:
    hosts = 100
    directory = Path(tempfile.mkdtemp(dir=build.directory))
    daemon, port = start_sshd(directory)
    variables = {
        "ansible_host": "127.0.0.1",
        "ansible_port": port,
        "ansible_user": "root",
        "ansible_ssh_private_key_file": str(directory / "key"),
        # A master connection would outlive the run, and its time would count as the hosts'.
        "ansible_ssh_args": "-C -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR",
        "midonet_host_deadline": 300,
    }
    inventory = write_inventory(directory / "hosts.json", {f"compute{number}": ["compute"] for number in range(hosts)}, variables)
    try:
        # The same for both builds: these hosts share one process table, so each costs more when more of them run at once.
        figures = troubleshoot(build, inventory, ANSIBLE_TIMEOUT="120", ANSIBLE_FORKS="50")
    finally:
        daemon.terminate()
    seconds_before = children_seconds()
    with contextlib.suppress(ChildProcessError):
        while True:
            os.wait()
    del figures["causes"]  # this machine is no MidoNet host
    return figures | {"a host, processor s": (children_seconds() - seconds_before) / hosts}


def in_lab(host: str, script: str) -> str:
    return subprocess.check_output([sys.executable, ROOT / "testbed/lab/lab.py", "exec", host, "sh", "-c", script], text=True)


@contextlib.contextmanager
def slow_java(hosts: list[str]) -> Iterator[None]:
    """The stand-ins take as long to start as a JVM, and note each start."""
    wrapper = f'#!/bin/sh\\necho >>/run/java-starts\\nsleep {JAVA_START_S}\\nexec /usr/bin/${{0##*/}} "$@"\\n'
    paths = " ".join(f"/usr/local/bin/{tool}" for tool in JAVA_TOOLS)
    install = f"for path in {paths}; do [ ! -e /usr/bin/${{path##*/}} ] || {{ printf '{wrapper}' >$path; chmod +x $path; }}; done"
    try:
        for host in hosts:
            in_lab(host, f": >/run/java-starts; {install}")
        yield
    finally:
        for host in hosts:
            in_lab(host, f"rm -f {paths}")


def lab(build: Build) -> Figures:
    if not LAB_INVENTORY.exists():
        raise SystemExit("the lab is not running: make lab ARGS=up")
    listing = json.loads(build.python(Path(sys.executable).with_name("ansible-inventory"), "-i", LAB_INVENTORY, "--list"))
    compute = listing["compute"]["hosts"][0]
    with slow_java(sorted({host for group in ("compute", "gateway", "api") for host in listing[group]["hosts"]})):
        figures = troubleshoot(build, LAB_INVENTORY)
    build.round_seconds = json.loads(build.python("-c", ROUND_SECONDS, last_record(build), compute))
    return figures | {
        "JVM starts on an agent": int(in_lab(compute, "wc -l </run/java-starts")),
        "an agent's commands, s": sum(build.round_seconds),
    }


# ssh comes first, because it waits for every child.
SCENARIOS: Mapping[str, Callable[[Build], Figures]] = {"ssh": ssh, "demo": demo, "replayed": replayed, "lab": lab, "waves": waves}


def compare(name: str, builds: list[Build], repeat: int) -> None:
    turns = [[SCENARIOS[name](build) for build in builds] for _turn in range(repeat)]
    print(f"{name:<28}" + "".join(f"{build.name:>12}" for build in builds) + f"{'ratio':>8}")
    for figure in turns[0][0]:
        old, new = (statistics.median(turn[side][figure] for turn in turns) for side in (0, 1))
        print(f"  {figure:<26}{old:>12.2f}{new:>12.2f}" + (f"{new / old:>8.2f}" if old else ""), flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("commit", help="the other build")
    parser.add_argument("--only", default=",".join(SCENARIOS), help="scenarios, with commas between them")
    parser.add_argument("--repeat", type=int, default=3, help="how many turns each build gets")
    given = parser.parse_args()
    chosen = given.only.split(",")
    if unknown := set(chosen) - set(SCENARIOS):
        parser.error(f"there is no scenario {unknown.pop()}")
    # The sessions of an sshd that has ended become our children, so that their processor time can be read.
    ctypes.CDLL(None).prctl(SET_CHILD_SUBREAPER, 1)
    with tempfile.TemporaryDirectory(prefix="whole-") as directory:
        builds = both_builds(given.commit, Path(directory), {"def replay(source": SLOW_REPLAY})
        for name in filter(chosen.__contains__, SCENARIOS):
            compare(name, builds, given.repeat)


if __name__ == "__main__":
    main()
