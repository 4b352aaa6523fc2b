# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A real snapshot whose transaction log has ten changes that each cut a connection (see past/NOTES.md)."""

from __future__ import annotations

import lzma
from datetime import datetime

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.history import Since

from tests.support import RECORDED
from tests.support.clouds import recorded_cloud

SNAPSHOT = lzma.decompress((RECORDED / "past/ten-cuts.nsdb.txt.xz").read_bytes()).decode()


def at(clock: str) -> Since:
    """Return a time of day in UTC, such as 16:28:09, on the day of the recording."""
    return Since(since_s=datetime.fromisoformat(f"2026-12-31T{clock}+00:00").timestamp())


def load(snapshot: str = SNAPSHOT) -> Topology:
    """Load a fresh topology from the snapshot, or from an edited copy of it."""
    return recorded_cloud.from_outputs([Output("topology.nsdb", exit_code=0, stdout=snapshot)])
