#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Measure what it costs the host, ZooKeeper and the controller to read all of a large topology, with default options.

    make bench NAME=nsdb_client [ARGS="--ports 50000 --hosts 300 --classpath ARCHIVES"]

A real ZooKeeper holds a generated cloud, and another client measures its latency. Ansible runs the plays that read the topology, over a
local connection. It exits with 1 unless the record has every node. It needs Java and Debian's zookeeper or --classpath.
"""

from __future__ import annotations

import argparse
import gc
import json
import os
import re
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections import Counter
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(ROOT / ".build"), str(ROOT / "testbed")]

import zookeeper_server  # noqa: E402
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis  # noqa: E402
from formats import nsdb  # noqa: E402
from simulator import generate, topology  # noqa: E402

IDLE_S = 5
# No playbook only reads the topology, so this ansible-playbook has a gather without its other stages.
READER_ONLY = """
from ansible.cli import playbook
run = playbook.PlaybookExecutor.run
def only_read(executor):
    from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import playbooks, steps
    playbooks.STAGES["gather"] = (steps.records.create, steps.collect.topology, steps.report.summarize_collection)
    return run(executor)
playbook.PlaybookExecutor.run = only_read
playbook.main(["ansible-playbook", "-i", "hosts.ini", "midonet.diagnostics.gather"])
"""
# Takes the place of the host's Python, and notes what the last program used.
MEASURED_PYTHON = f"""#!{sys.executable} -S
import json, resource, subprocess, sys, time
began = time.time()
code = subprocess.call([sys.executable, *sys.argv[1:]])
used = resource.getrusage(resource.RUSAGE_CHILDREN)
with open(sys.argv[0] + ".json", "w") as log:
    json.dump(dict(began=began, ended=time.time(), processor_s=used.ru_utime + used.ru_stime, peak_mb=used.ru_maxrss / 1000), log)
sys.exit(code)
"""


def generate_nodes(hosts: int, ports: int) -> dict[str, nsdb.Node]:
    """Generate a cloud, and return its ZooKeeper nodes by path."""
    fleet_state, _expected = generate.fleet(hosts, "v5", seed=1, laid=(), ports=ports)
    return nsdb.nodes(topology.api(fleet_state).objects)


def count_requests(port: int) -> int:
    """Return the number of requests that ZooKeeper has received since it started."""
    with socket.create_connection(("127.0.0.1", port)) as connection:
        connection.sendall(b"srvr")
        return int(re.findall(r"Received: (\d+)", connection.makefile().read())[0])


def read_topology(directory: Path, port: int) -> None:
    """Read the topology with Ansible, leaving the record in records/ and the reader's resource usage in python3.json."""
    (directory / "python3").write_text(MEASURED_PYTHON)
    (directory / "python3").chmod(0o755)
    (directory / "hosts.ini").write_text("[zookeeper]\nzk1 ansible_connection=local\n")
    environment = {
        **os.environ,
        "PATH": f"{directory}:{os.environ['PATH']}",
        "MIDO_ZOOKEEPER_HOSTS": f"127.0.0.1:{port}",
        "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".build"),
        "ANSIBLE_STDOUT_CALLBACK": "midonet.diagnostics.quiet",
    }
    command = [sys.executable, "-c", READER_ONLY]
    subprocess.run(command, cwd=directory, env=environment, stdin=subprocess.DEVNULL, check=True)


def count_missing(text: str, stored: Counter[str]) -> int:
    """Count the nodes that a snapshot lacks.

    Args:
        text: The reader's output.
        stored: The number of objects of each class that were written to ZooKeeper.
    """
    sections = dict(section.split("\n", 1) for section in re.split(r"(?m)^### ", text)[1:])
    listed = json.loads(sections["reading"])["listed"]
    return sum(max(count, stored[kind]) - sections[kind].count('"at":') for kind, count in listed.items())


def main() -> int:
    """Print the measurements, and return 1 if the snapshot is incomplete."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--ports", type=int, default=50_000)
    parser.add_argument("--hosts", type=int, default=300)
    parser.add_argument("--classpath", default=zookeeper_server.DEBIAN_CLASSPATH, help="ZooKeeper's Java archives")
    options = parser.parse_args()
    gc.disable()  # its pauses would count as round trips
    nodes = generate_nodes(options.hosts, options.ports)
    stored = Counter(path.split("/")[-2] for path in nodes if path.startswith(f"{nsdb.ROOT}/models/"))
    with tempfile.TemporaryDirectory(prefix="nsdb-client-") as name:
        directory = Path(name)
        with zookeeper_server.filled(nodes, directory / "zookeeper", options.classpath) as session:
            requests_before = count_requests(session.port)
            began = time.monotonic()
            with session.round_trips() as busy:
                read_topology(directory, session.port)
            wall_s = time.monotonic() - began
            requests = count_requests(session.port) - requests_before - len(busy)
            # Afterwards, because a server that has not warmed up is slower, which would flatter the ratio.
            with session.round_trips() as idle:
                time.sleep(IDLE_S)
        reader = json.loads((directory / "python3.json").read_text())
        output = Analysis.open(next(directory.glob("records/2*"))).record.outputs("zk1")["topology.nsdb", 1]
    if output.state != "ok" or output.truncated:
        raise SystemExit(f"the snapshot is incomplete: {output.reason or 'it was cut'}")

    idle_ms = statistics.median(ms for _at, ms in idle)
    busy_ms = statistics.median(ms for at, ms in busy if reader["began"] < at < reader["ended"])
    missing = count_missing(output.stdout, stored)
    print(f"cloud       {stored['NeutronPort']:,} ports, read with {requests:,} requests")
    print(f"reader      {reader['ended'] - reader['began']:.0f} s, {reader['processor_s']:.0f} s of processor, {reader['peak_mb']:.0f} MB")
    print(f"round trip  {idle_ms:.3f} ms idle, {busy_ms:.3f} ms meanwhile: {busy_ms / idle_ms:.2f} times (target: at most 2)")
    print(f"record      {len(output.stdout) / 1e6:.0f} MB after {wall_s:.0f} s, {missing:,} nodes missing")
    return 1 if missing else 0


if __name__ == "__main__":
    raise SystemExit(main())
