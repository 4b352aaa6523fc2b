# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A plain Python baseline for the flow reducer: `python_baseline.py every|needed FILE`.

`every` parses each line into a dictionary, and `needed` only the lines that are summed. Both expect undamaged output of mm-dpctl.
"""

from __future__ import annotations

import json
import re
import sys
from pathlib import Path

LINE = re.compile(r"(\w+)\{(.*)\}$")
MATCH = re.compile(r"(\w+)=(\[[^\]]*\]|[^,\]]*)")


def parse_element(text: str) -> dict:
    """Parse text such as `KeyIPv4{src=10.0.0.1, dst=10.0.0.2}` into a dictionary."""
    found = LINE.match(text)
    assert found, text
    name, inside = found.groups()
    fields: dict = {"name": name}
    if "{" in inside:
        fields["value"] = [parse_element(part) for part in re.findall(r"\w+\{[^{}]*\}", inside)]
    elif "=" in inside:
        for pair in inside.split(", "):
            key, value = pair.split("=", 1)
            fields[key] = int(value) if re.match(r"-?\d+$", value) else value
    else:
        fields["value"] = inside
    return fields


def parse_flows(path: str):
    """Yield each flow of a dump as a dictionary."""
    flow: dict = {}
    with Path(path).open(encoding="utf-8") as stream:
        next(stream)
        for line in stream:
            text = line.strip()
            if text in ("Flow:", "Flow"):
                if flow:
                    yield flow
                flow = {"keys": [], "masks": [], "actions": []}
                into = flow["keys"]
            elif text.startswith("mask: "):
                flow["masks"].append(parse_element(text[6:]))
            elif text.startswith(("match keys:", "TCP flags:", "tcpFlags:")):
                flow["flags"] = text.partition(":")[2].strip()
            elif text.startswith("Match: "):
                flow["match"] = dict(MATCH.findall(text))
            elif text.startswith("Mask: "):
                flow["masks"] = parse_element(text[6:].strip().replace("[", "{", 1)[:-1] + "}")
            elif text.startswith(("actions:", "Actions:")):
                into = flow["actions"]
            elif text.startswith(("stats: ", "Stats: ")):
                flow["stats"] = parse_element(text[7:])
            elif text.startswith(("lastUsedTime: ", "Last used time: ")):
                flow["used"] = int(text.partition(": ")[2])
            else:
                into.append(parse_element(text))
    if flow:
        yield flow


def sum_every_line(path: str) -> dict:
    """Compute the sums from fully parsed flows."""
    sums = new_sums()
    for flow in parse_flows(path):
        match = flow.get("match")
        source = None
        if match is not None:
            port, kind, source = match.get("InputPortNumber"), match.get("EtherType"), match.get("TunnelSrc")
        else:
            port = kind = None
            for key in flow["keys"]:
                if key["name"] == "InPort":
                    port = key["value"]
                elif key["name"] == "EtherType":
                    kind = key["value"]
                elif key["name"] == "Encap":
                    kind = next(inner["value"] for inner in key["value"] if inner["name"] == "EtherType")
                elif key["name"] == "Tunnel":
                    source = key["ipv4_src"]
        peers = {act["value"][0]["ipv4_dst"] for act in flow["actions"] if act["name"] == "SetKey" and act["value"][0]["name"] == "Tunnel"}
        outputs = {act["port"] for act in flow["actions"] if act["name"] == "Output"}
        stats = flow["stats"]
        add_flow(sums, port, kind, source, peers, outputs, not flow["actions"], stats["packets"], stats["bytes"], flow["used"] == 0)
    return sums


def sum_needed_lines(path: str) -> dict:
    """Compute the sums, parsing only the lines that contribute to them."""
    sums = new_sums()
    port = kind = source = None
    peers: set = set()
    outputs: set = set()
    packets = size = 0
    dropped = False
    with Path(path).open(encoding="utf-8") as stream:
        for line in stream:
            text = line.lstrip()
            if text.startswith("InPort{"):
                port = text[7:-2]
            elif text.startswith("EtherType{"):
                kind = text[10:-2]
            elif text.startswith("Encap{"):
                kind = text.partition("EtherType{")[2].partition("}")[0]
            elif text.startswith("Tunnel{"):
                source = text.partition("ipv4_src=")[2].partition(",")[0]
            elif text.startswith("Match: "):
                fields = dict(MATCH.findall(text))
                port, kind, source = fields.get("InputPortNumber"), fields.get("EtherType"), fields.get("TunnelSrc")
            elif text.startswith("SetKey{Tunnel{"):
                peers.add(text.partition("ipv4_dst=")[2].partition(",")[0])
            elif text.startswith("Output{port="):
                outputs.add(int(text[12:-2]))
            elif text.startswith(("actions: empty", "Actions: []")):
                dropped = True
            elif text.startswith(("stats: ", "Stats: ")):
                first, _comma, second = text.partition(", ")
                packets, size = int(first.partition("packets=")[2]), int(second[6:-2])
            elif text.startswith(("lastUsedTime: ", "Last used time: ")):
                add_flow(sums, port, kind, source, peers, outputs, dropped, packets, size, int(text.partition(": ")[2]) == 0)
                port = kind = source = None
                peers, outputs, dropped = set(), set(), False
    return sums


def new_sums() -> dict:
    """Return empty sums."""
    return {
        "flows": 0, "packets": 0, "bytes": 0, "never_used": 0, "top": [],
        "in_ports": {}, "out_ports": {}, "tunnel_peers": {}, "ethertypes": {}, "drops": {},
    }  # fmt: skip


def add_flow(sums, port, kind, source, peers, outputs, dropped, packets, size, never_used) -> None:
    """Add one flow to the sums."""
    port = int(port)
    kind = "0x%04x" % (int(kind, 16) & 0xFFFF)
    sums["flows"] += 1
    sums["packets"] += packets
    sums["bytes"] += size
    sums["never_used"] += never_used
    tables = [("in_ports", port), ("ethertypes", kind)]
    tables += [("out_ports", output) for output in outputs] + [("tunnel_peers", peer + " to") for peer in peers]
    if source:
        tables.append(("tunnel_peers", source + " from"))
    if dropped:
        tables.append(("drops", port))
    for table, key in tables:
        entry = sums[table].setdefault(str(key), [0, 0, 0])
        entry[0] += 1
        entry[1] += packets
        entry[2] += size
    if size > 0:
        sums["top"] = sorted([*sums["top"], size], reverse=True)[:10]


if __name__ == "__main__":
    print(json.dumps({"every": sum_every_line, "needed": sum_needed_lines}[sys.argv[1]](sys.argv[2]), sort_keys=True))
    sys.stderr.writelines(line for line in Path("/proc/self/status").read_text().splitlines() if line.startswith("VmHWM"))
