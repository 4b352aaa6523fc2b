# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read and replace single lines of the NSDB snapshot of a recorded tree (see nsdb-and-api/NOTES.md)."""

from __future__ import annotations

import json
import re
from dataclasses import replace
from functools import cache
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology

from tests.support.clouds import recorded_cloud, recorded_nsdb

Nodes = list[dict[str, Any]]

_FIRST_LINE = re.compile(r"^### (.+)\n(\[.*)", re.MULTILINE)


@cache
def snapshot(tree_name: str) -> Output:
    """Return the redacted output of the reader for a recorded tree."""
    recording = recorded_nsdb.recording(tree_name)
    return recorded_cloud.snapshot_of(recording.get("tree", recording))[0]


def nodes_by_kind(tree_name: str) -> dict[str, Nodes]:
    """Return a fresh copy of the nodes on the first line of each section of the snapshot."""
    return {kind: json.loads(line) for kind, line in _FIRST_LINE.findall(snapshot(tree_name).stdout)}


def load_with(tree_name: str, kind: str, nodes: Nodes) -> Topology:
    """Load the topology from the snapshot, with these nodes as the first line of a kind's section."""
    original = snapshot(tree_name)
    text = _FIRST_LINE.sub(lambda match: f"### {kind}\n{json.dumps(nodes)}" if match[1] == kind else match[0], original.stdout)
    return recorded_cloud.from_outputs([replace(original, stdout=text)])
