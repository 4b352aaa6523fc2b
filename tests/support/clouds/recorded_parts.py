# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Give the NSDB reader a recorded snapshot in place of ZooKeeper, to get the part that it would have read of that cloud."""

from __future__ import annotations

import contextlib
import io
import json
from collections import defaultdict
from dataclasses import replace
from functools import cache
from types import SimpleNamespace

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import nsdb_journal
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.sources import read_program
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.sources import nsdb_nodes

from tests.support.clouds.recorded_nsdb import READER

# Older records lack these lists, so they are derived: (kind, its list, the kind of the entries, their reference to it).
_BACK_REFERENCES = (
    ("Host", "port_ids", "Port", "host_id"),
    ("Network", "port_ids", "Port", "network_id"),
    ("Router", "port_ids", "Port", "router_id"),
    ("Network", "dhcp_ids", "Dhcp", "network_id"),
    ("Router", "bgp_peer_ids", "BgpPeer", "router_id"),
    ("Router", "bgp_network_ids", "BgpNetwork", "router_id"),
    ("NeutronPort", "floating_ip_ids", "FloatingIp", "port_id"),
)


@cache
def _program():
    return compile(read_program(READER), READER.name, "exec")


def can_be_cut(snapshot: Output) -> bool:
    """Return whether a snapshot is a whole one of 5.x."""
    header = nsdb_journal.header_of(snapshot)
    return snapshot.state == "ok" and not snapshot.truncated and header.get("type") == "v5" and "part" not in header


class _RecordedTree:
    """What the reader needs of its class Tree. A node's data is its decoded fields as JSON."""

    generation = "v5"

    def __init__(self, recorded, reader):
        self.kinds = reader["V5"]
        self.zookeeper = SimpleNamespace(zxid=float("inf"))
        self._node_class = reader["Node"]
        self._changes = {(change.get("type"), change["at"][0]): change for change in recorded.nodes.get("changes", ())}
        self._nodes = defaultdict(dict)
        for kind in self.kinds:
            for number, node in enumerate(recorded.nodes.get(kind.name, ())):
                has_name = len(node["at"]) < len(kind.open_steps)
                name = [",".join([*node.get("entry", ()), str(number)])] if has_name else []
                self._nodes[kind.name]["/".join([*map(str, node["at"]), *name])] = node
        for kind, field, entry_kind, reference in _BACK_REFERENCES:
            if not any(field in node for node in self._nodes[kind].values()):
                for uuid, entry in self._nodes[entry_kind].items():
                    self._nodes[kind].get(entry.get(reference), {}).setdefault(field, []).append(uuid)

    def keys(self, kind, owners=((),), _listings=None):
        owners = set(owners)
        length = len(next(iter(owners), ()))
        return [key for key in self._nodes[kind.name] if tuple(key.split("/")[:length]) in owners]

    def nodes(self, kind, keys):
        for key in keys:
            node, change = self._nodes[kind.name].get(key), self._changes.get((kind.name, key), {})
            written_ms = change.get("mtime", 0) * 1000
            yield key, node and self._node_class(json.dumps(node).encode(), written_ms, written_ms, int(not change.get("created")), 0)

    def writers(self, objects):
        changes = (self._changes.get((kind.name, key), {}) for kind, key in objects)
        return [{name: change[name] for name in ("owner", "change") if name in change} for change in changes]


def part_of(snapshot: Output, question: str) -> Output:
    """Return the reader's output for a question, on the cloud of a whole snapshot."""
    recorded = nsdb_nodes.parse(snapshot.stdout).data
    reader = {"__name__": "read_nsdb"}
    exec(_program(), reader)
    tree = _RecordedTree(recorded, reader)
    reader.update(
        ZooKeeper=lambda *_arguments: io.StringIO(),
        Tree=lambda *_arguments: tree,
        decode_node=lambda _kind, _key, data: json.loads(data),
        status_of=lambda address: reader["Server"](address, recorded.mode, 0),
        setting=lambda _name: None,
        time=SimpleNamespace(time=lambda: recorded.time_s or 0),
    )
    with contextlib.redirect_stdout(io.StringIO()) as journal:
        assert reader["main"]("60", recorded.server or "192.0.2.1:2181", "v5", *question.split()) == 0
    part = nsdb_journal.unpack(replace(snapshot, stdout=journal.getvalue()))
    # A kind that the record's reader did not know is unread, and not empty.
    header = nsdb_journal.header_of(part)
    header["listed"] = {kind: count for kind, count in header["listed"].items() if kind in recorded.node_counts}
    _heading, _header, nodes = part.stdout.split("\n", 2)
    return replace(part, stdout=f"### reading\n{json.dumps(header)}\n{nodes}")
