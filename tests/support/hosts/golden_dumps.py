# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Genuine flow dumps with their expected JSON (tests/golden), and the reducer's result in the format of flow_reference."""

from __future__ import annotations

import io
import json
import os
import re
from pathlib import Path

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows import summary
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows.matching import CRITERIA, FlowFilter

from tests.support import TESTS

GOLDEN_DATA = TESTS / "golden/data"
GOLDEN = Path(os.environ.get("GOLDEN_DIR") or GOLDEN_DATA)
DUMPS = sorted(path for path in GOLDEN.rglob("dump-*.txt") if path.with_suffix(".json").exists())
TABLES = {"in_ports": "port", "out_ports": "port", "tunnel_peers": ("address", "direction"), "ethertypes": "ethertype", "drops": "port"}


def reduced(data: bytes, size: int = 1 << 18, **options) -> dict:
    """Run the reducer, which reads `size` bytes at a time, and convert its result to the reference's format."""
    return in_reference_format(summary.reduce(io.BytesIO(data), keep=10**9, size=size, **options))


def in_reference_format(result: dict) -> dict:
    """Convert the reducer's result to the format of flow_reference.summary()."""
    converted = {name: result[name] for name in ("announced", "flows", "packets", "bytes", "never_used", "unknown_lines", "unknown_flows")}
    converted["top"] = [flow["bytes"] for flow in result["top"]]
    assert result["others"] == {}
    for table, key in TABLES.items():
        converted[table] = {}
        for entry in result[table]:
            name = tuple(entry[field] for field in key) if isinstance(key, tuple) else entry[key]
            if table == "ethertypes" and name is not None:
                name = int(name, 16)
            converted[table][name] = {field: entry[field] for field in ("flows", "packets", "bytes")}
    return converted


def without_masks(data: bytes) -> bytes:
    """Convert a 2015 dump to the 2014.11 layout, which omits masks and unknown values."""
    data = re.sub(rb"        mask: [^\n]*\n", b"", data)
    data = data.replace(b"    stats: FlowStats{packets=0, bytes=0}\n", b"").replace(b"    tcpFlags: \n", b"")
    return data.replace(b"    lastUsedTime: 0\n", b"")


def dump_id(path: Path) -> str:
    return str(path.relative_to(GOLDEN))


def truth_of(path: Path) -> dict:
    """Load the expected JSON of a dump."""
    return json.loads(path.with_suffix(".json").read_text(encoding="utf-8"))


SMALL_DUMPS = [
    (GOLDEN_DATA / generation / f"dump-{number}.txt").read_bytes() for generation in ("2015.06", "v5") for number in ("04", "08")
]
SMALL_DUMPS += [without_masks(dump) for dump in SMALL_DUMPS[:2]]


def flattened(keys):
    """Yield a flow's keys, including those inside a VLAN's encapsulation."""
    for key in keys:
        yield from flattened(key["keys"]) if key["key"] == "Encap" else (key,)


def searchable_values(flow, shows_sctp):
    """Return an expected flow's searchable values, by filter criterion."""
    found = {name: set() for name, _kind, _sides in CRITERIA}

    def pair(kind, source, destination):
        found["src" + kind].add(source)
        found["dst" + kind].add(destination)

    for key in flattened(flow["keys"]):
        name = key["key"]
        if name in ("IPv4", "IPv6"):
            pair("", key["src"], key["dst"])
        elif name == "ARP":
            pair("", key["sip"], key["tip"])
        elif name == "Ethernet":
            pair("_mac", key["src"], key["dst"])
        elif name in ("TCP", "UDP") or (name == "SCTP" and shows_sctp):
            pair("_port", key["src"], key["dst"])
        elif name == "Tunnel":
            found["tunnel_key"].add(key["tun_id"])
        elif name == "InPort":
            found["in_port"].add(key["port"])
    for action in flow["actions"]:
        if action["action"] == "Output":
            found["out_port"].add(action["port"])
        elif action["action"] == "SetKey" and action["key"]["key"] == "Tunnel":
            found["tunnel_key"].add(action["key"]["tun_id"])
    found["address"] = found["src"] | found["dst"]
    found["mac"] = found["src_mac"] | found["dst_mac"]
    found["port"] = found["src_port"] | found["dst_port"]
    return found


def counters_of(flow):
    """Return a flow's counters, which identify it in a dump."""
    return (flow["packets"], flow["bytes"], flow["last_used_ms"])


def filtered(data, size=1 << 18, **wanted):
    """Run the reducer with a filter for these criteria."""
    return summary.reduce(io.BytesIO(data), top=10**6, size=size, match=FlowFilter(**wanted))
