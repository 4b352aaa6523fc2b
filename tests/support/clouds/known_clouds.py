# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One working topology of each kind that we know, for tests that must hold in all of them, and the topologies of real records."""

from __future__ import annotations

import tempfile
from collections.abc import Callable
from functools import cache, lru_cache
from pathlib import Path

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support import RECORDED, records
from tests.support.clouds import edge_cloud, real_neutron, recorded_cloud, recorded_nsdb
from tests.support.clouds.edited_cloud import EditedCloud
from tests.support.clouds.small_neutron_cloud import NeutronCloud

WHOLE_CLOUD = RECORDED / "whole-cloud"

_RECORDS = tempfile.TemporaryDirectory(prefix="topologies-")


def _loader(generate_outputs: Callable[[], list[Output]]) -> Callable[[], Topology]:
    """Return a function that builds a fresh topology on each call, from outputs that are generated only once."""
    outputs = cache(generate_outputs)
    return lambda: recorded_cloud.from_outputs(outputs())


# Each function returns a fresh topology, which a test may change.
CLOUDS: dict[str, Callable[[], Topology]] = {
    "by hand": lambda: NeutronCloud().topology(),
    "5.6.0": _loader(lambda: recorded_cloud.outputs_of(recorded_cloud.listings())),
    "real Neutron": _loader(lambda: recorded_cloud.outputs_of(real_neutron.cloud().midonet)),
    "5.4.6 with failover addresses": _loader(lambda: recorded_cloud.outputs_of(edge_cloud.listings(announced=True))),
    "Eucalyptus": _loader(lambda: recorded_cloud.outputs_of(EditedCloud("eucalyptus").listings())),
    "2015.06": _loader(lambda: recorded_nsdb.redacted(recorded_nsdb.output_of(recorded_nsdb.recording("2015.06-agents")["tree"]))),
}


def whole_cloud(name: str, folder: Path) -> Topology:
    """Unpack the real record cloud-NAME of tests/recorded/whole-cloud into a folder, and return its topology."""
    return Analysis.open(records.unpack(f"cloud-{name}", folder)).topology


@cache
def _record_path(name: str) -> Path:
    return records.copy(name, Path(_RECORDS.name) / name).path


@lru_cache(maxsize=8)
def real_analysis(name: str) -> Analysis:
    """Return the analysis of a real record. Tests share it, and must not change it."""
    return Analysis.open(_record_path(name))


def real_topology(name: str) -> Topology:
    """Return the topology of a real record. Tests share it, and must not change it."""
    return real_analysis(name).topology


def editable_topology(name: str) -> Topology:
    """Load a fresh copy of a real record's topology, which a test may change."""
    return Analysis.open(_record_path(name)).topology
