# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The nodes of a varied cloud in NSDB, sound and with random damage."""

from __future__ import annotations

import base64
import random
import re
from functools import cache

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from simulator import generate, topology
from simulator.printers import nsdb

from tests.support.clouds.partial_reads import read
from tests.support.clouds.recorded_nsdb import MODELS, in_protobuf

PORTS = 1000
DAMAGED = {"Rule": 60, "Route": 15, "Chain": 4, "Port": 6, "IPAddrGroup": 3, "Dhcp": 3, "Router": 2, "NeutronPort": 4, "FloatingIp": 3}
LARGE_BRIDGE = 100  # ports


@cache
def healthy_tree() -> nsdb.Tree:
    fleet_state, _expected = generate.fleet(30, "v5", 1, laid=(), ports=PORTS)
    return nsdb.tree(topology.api(fleet_state).objects)


def large_bridge_filters(whole: Topology) -> set[str]:
    """Return the chains and groups whose loss stops an entire large bridge.

    A partial snapshot only shows such a loss for the ports that use them (docs/internals/architecture.md).
    """
    ports = [port for port in whole.ports.values() if len(port.device.ports.known) > LARGE_BRIDGE]
    chains = whole.reachable_chains(chain for port in ports for chain in port.filters)
    return {*chains, *(group for rule in whole.rules_reached(chains) for group in rule.condition.groups)}


def damaged_tree(rng: random.Random) -> nsdb.Tree:
    """Return a tree in which random objects are truncated, deleted, or deleted and unlisted as the API would do it.

    Some table and state entries are removed too.
    """
    tree = dict(healthy_tree())
    spared = large_bridge_filters(read(tree))
    unlisted = []
    for kind, count in DAMAGED.items():
        for path in rng.sample([path for path in tree if path.startswith(f"{MODELS}/{kind}/") and path[-36:] not in spared], count):
            node = tree.pop(path)
            damage = rng.choice(["cut", "deleted", "unlisted", "unlisted"])
            if damage == "cut":
                tree[path] = {**node, "text": "id {\n  msb"}
            elif damage == "unlisted":
                unlisted.append(re.escape(in_protobuf(path[-36:])))
    reference = re.compile(rf"(?m)^\w+_ids (?:{'|'.join(unlisted)})")
    for path, node in tree.items():
        if path.startswith(MODELS) and "text" not in node:
            tree[path] = {**node, "text": reference.sub("", base64.b64decode(node["base64"]).decode())}
    for path in rng.sample([path for path in tree if "," in path or path.endswith("/active")], 40):
        del tree[path]
    return tree
