# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A real cloud with failover addresses, allowed address pairs and VMs that route (see ovn/NOTES.md)."""

from __future__ import annotations

import json
import lzma
from functools import cache

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology

from tests.support import RECORDED
from tests.support.clouds import recorded_cloud

FOLDER = RECORDED / "ovn"
CASES = json.loads((FOLDER / "edge-cases.json").read_text())


def listings(announced: bool) -> recorded_cloud.Listings:
    """Load a fresh copy of the listings.

    With `announced`, they show the state after the holders of shared addresses have sent gratuitous ARP replies.
    """
    before, changes = (json.loads(lzma.decompress((FOLDER / f"{name}.json.xz").read_bytes())) for name in ("edge-cloud", "announced"))
    return before["midonet"] | (changes["midonet"] if announced else {})


@cache
def topology(announced: bool) -> Topology:
    return recorded_cloud.topology_of(listings(announced))
