#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What it costs a ZooKeeper host to read a large topology from its files, against an earlier commit's reading as a client.

    benchmarks/files.py 35c90b8f [--ports 10000] [--transactions 100000]

A real ZooKeeper holds a generated cloud, and logs the transactions: of each 1,000, twenty rewrite 39 rules, as a port's creation does in
size, one rewrites the largest network, and the others add or remove a learned MAC address. The times include the server's.
"""

from __future__ import annotations

import argparse
import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping
from itertools import cycle, islice
from pathlib import Path
from typing import NamedTuple

from nsdb_client import MEASURED_PYTHON, ROOT, cloud

# isort: split
import zookeeper_server
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import nsdb_journal
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.sources import read_program
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.topology import nsdb_nodes
from formats.nsdb import Node
from zookeeper_server import CREATE, DELETE, SET_DATA, Write

REQUEST = {"generation": "v5", "root": None, "ago_s": 3600, "since_s": 0, "members": 1, "crossings": [], "accepts": "shorter"}


class Cost(NamedTuple):
    processor_s: float
    peak_mb: float
    text: str


def transactions(nodes: Mapping[str, Node], count: int) -> Iterator[list[Write]]:
    rules = cycle(path for path in nodes if "/models/Rule/" in path)
    network = max((path for path in nodes if "/models/Network/" in path), key=lambda path: len(nodes[path].data))
    entry = next(path for path in nodes if "/mac_table/" in path and "," in path).rpartition(",")[0]
    learning = (Write(operation, f"{entry},{version:010}") for version in range(10**6, 10**9) for operation in (CREATE, DELETE))
    for number in range(count):
        if number % 50 == 0:
            yield [Write(SET_DATA, path, nodes[path]) for path in islice(rules, 39)]
        elif number % 1000 == 1:
            yield [Write(SET_DATA, network, nodes[network])]
        else:
            yield [next(learning)]


def server_s(config: Path) -> float:
    pid = int(subprocess.check_output(["pgrep", "-f", f"ServerMain {config}"]))
    user, system = Path(f"/proc/{pid}/stat").read_text().split()[13:15]
    return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


def measure(program: Path, argument: str, config: Path, is_asked: bool = False) -> Cost:
    wrapper = config.with_name("measured")
    wrapper.write_text(MEASURED_PYTHON)
    environment = {**os.environ, "NSDB_REQUEST": json.dumps({**REQUEST, "is_asked": is_asked})}
    before_s = server_s(config)
    command = [sys.executable, wrapper, "-S", "-", argument]
    journal = subprocess.check_output(command, input=read_program(program), env=environment, text=True)
    used = json.loads(wrapper.with_suffix(".json").read_text())
    return Cost(used["processor_s"] + server_s(config) - before_s, used["peak_mb"], nsdb_journal.unpack(Output("", stdout=journal)).stdout)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("commit")
    parser.add_argument("--ports", type=int, default=10_000)
    parser.add_argument("--transactions", type=int, default=100_000)
    given = parser.parse_args()
    nodes = cloud(300, given.ports)
    with tempfile.TemporaryDirectory(prefix="files-") as name:
        archive = subprocess.check_output(["git", "-C", ROOT, "archive", given.commit, "roles"])
        subprocess.run(["tar", "-x", "-C", name], input=archive, check=True)
        config = Path(name, "zookeeper/zoo.cfg")
        with zookeeper_server.filled(nodes, config.parent, zookeeper_server.DEBIAN_CLASSPATH) as session:
            for writes in transactions(nodes, given.transactions):
                session.multi(writes)
            from_files = ROOT / "roles/topology/files/read_nsdb_files.py", f"3600 127.0.0.1 {session.port} {config}", config
            costs = {"files": measure(*from_files), "with midonet_since": measure(*from_files, is_asked=True)}
            client = measure(Path(name, "roles/topology/files/read_nsdb.py"), f"3600 127.0.0.1:{session.port} v5", config)

    expected = nsdb_nodes.parse(client.text).data
    print(f"{given.commit:20}{client.processor_s:5.1f} s {client.peak_mb:4.0f} MB  {sum(expected.listed.values()):,} nodes")
    for label, cost in costs.items():
        tree = nsdb_nodes.parse(cost.text).data
        # The other commit may read other fields.
        differing = [kind for kind in expected.listed if tree.nodes[kind] != expected.nodes[kind]]
        if tree.listed != expected.listed:
            raise SystemExit(f"{label}: the number of nodes differs from the client's snapshot")
        ratio, in_history = cost.processor_s / client.processor_s, tree.history["zxid"] - tree.history["after"]
        print(f"{label:20}{cost.processor_s:5.1f} s {cost.peak_mb:4.0f} MB  {ratio:.2f} of the time, {in_history:,} zxids of history")
        print(f"{'':20}classes with other fields than the client's: {', '.join(differing) or 'none'}")
    return 0


if __name__ == "__main__":
    raise SystemExit(main())
