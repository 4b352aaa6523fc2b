# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A cloud of two VMs on two hosts, for the tests of trace."""

from __future__ import annotations

from typing import Any

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace import diagnose
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.conclude.result import RenderedResult, render_result
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.endpoints.resolve import labels_by_id, resolve_endpoint
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.tool_results import (
    ToolResults,
    read_tool_results,
)

from tests.support.clouds.topology_sketch import Sketch, built

# Two VMs on two hosts; c1 has the tunnel address 172.16.0.1 and so on.
VM_HOSTS = {"10.0.0.1": "c1", "10.0.0.2": "c2"}
TUNNEL = 3  # the tunnel's datapath port on every host; the tap is port 7
TAP = 7


def port_of(address: str) -> str:
    return f"0000000{address[-1]}-0000-0000-0000-000000000000"


def topology() -> Sketch:
    sketch: Sketch = {}
    sketch["hosts"] = [{"id": f"id-{name}", "name": f"{name}.example.org", "alive": True, "addresses": []} for name in ("c1", "c2", "c3")]
    sketch["members"] = [{"zone": "z", "host_id": f"id-c{number}", "address": f"172.16.0.{number}"} for number in (1, 2, 3)]
    port = {"kind": "bridge", "device": "net", "admin_up": True, "active": True}
    sketch["ports"] = [
        {**port, "id": port_of(address), "host_id": f"id-{host}", "interface": f"tap-{host}"} for address, host in VM_HOSTS.items()
    ]
    sketch["bridges"] = [{"id": "net", "name": "blue", "admin_up": True, "in_filter": None, "out_filter": None}]
    sketch["subnets"] = [{"bridge": "net", "network": "10.0.0.0/24", "gateway": None}]
    sketch["leases"] = [
        {"bridge": "net", "mac": f"fa:16:3e:00:00:0{address[-1]}", "address": address, "name": f"vm-{host}"}
        for address, host in VM_HOSTS.items()
    ]
    sketch["table_entries"] = [
        {"bridge": "net", "mac": f"fa:16:3e:00:00:0{address[-1]}", "port": port_of(address), "address": None} for address in VM_HOSTS
    ]
    return sketch


def flow(source: str, destination: str, in_port: int, out_ports: list[int], **more: Any) -> dict[str, Any]:
    usual = {
        "protocol": 1,
        "from_mac": None,
        "to_mac": None,
        "from_port": None,
        "to_port": None,
        "arp": False,
        "tunnel_from": None,
        "tunnel_to": [],
        "tunnel_keys": [],
        "packets": 50,
        "more": 5,
        "mean_bytes": 98,
        "active": True,
    }
    return {"sources": [source], "destinations": [destination], "in_port": in_port, "out_ports": out_ports, **usual, **more}


def healthy() -> dict[str, Any]:
    """Return the facts of both hosts while the VMs ping each other."""
    facts: dict[str, Any] = {}
    for (own, host), (other, peer) in zip(VM_HOSTS.items(), reversed(VM_HOSTS.items()), strict=True):
        counters = {"rx_packets": 9, "tx_packets": 9, "tx_dropped": 0}
        facts[host] = {
            "about": {},
            "firewall": None,
            "stack": None,
            "routes": [],
            "routing_rules": [],
            "neighbours": [],
            "clock": None,
            "probes": {"ping": [], "ping_full_size": []},
            "agent": {"host_id": f"id-{host}"},
            "links": [{"name": f"tap-{host}", "admin_up": True, "carrier": True, "mtu": 1450}],
            "datapath": {
                "exists": True,
                "delta": {"seconds": 9.0},
                "ports": [{"name": f"tap-{host}", "number": TAP, "kind": "netdev", "delta": counters}],
            },
            "libvirt": None,
            "path_flows": {
                "seconds": 5.0,
                "window": [100.0, 105.0],
                "unread": "",
                "ports": [],
                "tunnel_keys": [],
                "counters": [
                    {"link": f"tap-{host}", "received": 50, "sent": 50, "refused": 0, "dropped_in": 0, "dropped_out": 0, "filtered": 0}
                ],
                "flows": [
                    flow(own, other, TAP, [TUNNEL], tunnel_to=[f"172.16.0.{peer[1]}"]),
                    flow(other, own, TUNNEL, [TAP], tunnel_from=f"172.16.0.{peer[1]}"),
                ],
            },
        }
    return facts


def flows_of(facts: Any, host: str) -> list[dict[str, Any]]:
    return facts[host]["path_flows"]["flows"]  # type: ignore[no-any-return]


def count(facts: Any, host: str, **counters: int) -> None:
    facts[host]["path_flows"]["counters"][0].update(counters)


def both(sketch: Sketch) -> list[Any]:
    return [(resolve_endpoint(built(sketch), address), host) for address, host in VM_HOSTS.items()]


def follow(sketch: Any, *arguments: Any, **options: Any) -> RenderedResult:
    return render_result(diagnose.diagnose_trace(built(sketch), *arguments, **options))


def results(tool: str, text: str) -> ToolResults:
    outputs = {(f"vm.{tool}", 3): Output(f"vm.{tool}"), ("vm.undo", 4): Output("vm.undo", stdout=f"### {tool}\n{text}### left\n### end\n")}
    return read_tool_results(outputs, [end for end, _host in both(topology())], labels_by_id(built(topology())))


def under_security_groups() -> tuple[Any, dict[str, Any]]:
    """Return the topology and facts of five pings that leave only the flows from the tunnels, which match any address."""
    sketch: Any = topology()
    sketch["ports"][1]["out_filter"] = "chain"
    facts = healthy()
    for host in facts:
        flows_of(facts, host).pop(0)
        flows_of(facts, host)[0].update(sources=[], destinations=[], protocol=None)
        count(facts, host, received=5, sent=5)
    return sketch, facts
