#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Processor time of the checks of the virtual topology, beside another commit's analysis of 1,000 hosts, in turns.

    benchmarks/topology.py 10cda65e [--ports 10000] [--repeat 3]

The cloud is the recorded Neutron cloud, copied with new IDs until it has so many ports. All its routes, rules and tables count as read.
Parsing is included.
"""

from __future__ import annotations

import argparse
import json
import re
import sys
import tempfile
import time
from pathlib import Path
from types import SimpleNamespace

import versus

sys.path[:0] = [str(versus.ROOT / ".build"), str(versus.ROOT / "tests" / "recorded")]

import recorded_cloud  # noqa: E402
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.speed import garbage  # noqa: E402
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import audit  # noqa: E402

UUID_END = re.compile(r"(?<=-)[0-9a-f]{4}(?=[0-9a-f]{8}(?![0-9a-f]))")


def as_collected(path: str, listing: list[dict[str, object]]) -> list[dict[str, object]]:
    """The collector removes links and nulls, and the flags of rules that are not set."""

    def is_kept(value: object) -> bool:
        is_unset_flag = (value is False or value == []) and path.endswith("/rules")
        return value is not None and not is_unset_flag and not str(value).startswith("http")

    return [{field: value for field, value in listed.items() if is_kept(value)} for listed in listing]


def large_cloud(ports: int) -> recorded_cloud.Listings:
    """Each copy lacks one rule, so that there is something to find."""
    original = {path: as_collected(path, listing) for path, listing in recorded_cloud.listings("rule-missing").items()}
    text = json.dumps(original)
    cloud: recorded_cloud.Listings = {}
    for number in range(-(-ports // len(original["/ports"]))):
        for path, listing in json.loads(UUID_END.sub(f"{number:04x}", text)).items():
            cloud.setdefault(path, []).extend(listing)
    return cloud


def main() -> int:
    parser = argparse.ArgumentParser(description="Time the checks of the virtual topology beside another commit's analysis.")
    parser.add_argument("commit", help="the other build")
    parser.add_argument("--ports", type=int, default=10_000)
    parser.add_argument("--repeat", type=int, default=3, help="how many turns each gets (default 3)")
    given = parser.parse_args()
    cloud = large_cloud(given.ports)
    outputs = recorded_cloud.outputs_of(cloud)
    print(f"{len(cloud['/ports']):,} ports, {len(cloud['/chains']):,} chains, {len(cloud):,} lists")
    del cloud
    with tempfile.TemporaryDirectory(prefix="topology-") as name:
        directory = Path(name)
        other = versus.builds(given.commit, directory)[given.commit]
        record = versus.generated_record(directory, 1000, SimpleNamespace(generation="v5", seed=1, fault=[]))
        analyses, checks = [], []
        for _turn in range(given.repeat):
            analyses.append(versus.measure(other, record, directory, live=False)["cpu_s"])
            began = time.process_time()
            with garbage.without_garbage_collection():  # as in a run
                problems = audit.problems(recorded_cloud.from_outputs(outputs))
            checks.append(time.process_time() - began)
    print(f"analysis of 1,000 hosts by {given.commit}: {min(analyses):.1f} s")
    print(f"checks of the topology: {min(checks):.1f} s, {len(problems):,} problems and notes; ratio {min(checks) / min(analyses):.2f}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
