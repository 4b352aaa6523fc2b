# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The input of a whole trace: the facts of two hosts while VM a pings VM b, and a topology. A test changes them, and calls trace()."""

from __future__ import annotations

import json
from collections.abc import Mapping
from functools import cache
from typing import Any, NamedTuple

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.linux.netfilter.packet_filter import link_rule
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace import diagnose
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.conclude.result import (
    RenderedResult,
    TraceResult,
    render_result,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.tool_results import (
    START_ROUND,
    UNDO_ROUND,
    ToolResults,
    read_tool_results,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.resolve import (
    ResolvedEndpoint,
    labels_by_id,
    resolve_endpoint,
)

from tests.support.clouds.topology_sketch import Sketch, built
from tests.support.traces.flows import ANY_ADDRESS, Flow, flow
from tests.support.traces.layout import IP_A, IP_B, IP_C1, IP_C2, MAC_A, MAC_B, TUNNEL_PORT

TAP_PORT = 7  # the datapath port of the VM's tap, on both hosts
PORT_A, PORT_B = "00000001-0000-0000-0000-000000000000", "00000002-0000-0000-0000-000000000000"
EXTERNAL = "external"


class VmOnHost(NamedTuple):
    address: str
    tap: str
    host_id: str
    tunnel_address: str


VM_A, VM_B = VmOnHost(IP_A, "tap-c1", "id-c1", IP_C1), VmOnHost(IP_B, "tap-c2", "id-c2", IP_C2)


class TwoHosts:
    """The facts of c1 and c2. Each of four flows has counted five pings, and each tap 50 packets in both directions.

    on c1: sent_requests    --> tunnel -->  on c2: arrived_requests
    on c1: arrived_replies  <-- tunnel <--  on c2: sent_replies
    """

    def __init__(self, a: VmOnHost = VM_A, b: VmOnHost = VM_B) -> None:
        self.sent_requests = flow(a.address, b.address, TAP_PORT, [TUNNEL_PORT], tunnel_to=[b.tunnel_address])
        self.arrived_requests = flow(a.address, b.address, TUNNEL_PORT, [TAP_PORT], tunnel_from=a.tunnel_address)
        self.sent_replies = flow(b.address, a.address, TAP_PORT, [TUNNEL_PORT], tunnel_to=[a.tunnel_address])
        self.arrived_replies = flow(b.address, a.address, TUNNEL_PORT, [TAP_PORT], tunnel_from=b.tunnel_address)
        self.facts: dict[str, Any] = {
            "c1": _host_facts(a, [self.sent_requests, self.arrived_replies]),
            "c2": _host_facts(b, [self.sent_replies, self.arrived_requests]),
        }

    def sample(self, host: str) -> dict[str, Any]:
        """Return a host's sample of flows and counters."""
        return self.facts[host]["path_flows"]

    def flows_on(self, host: str) -> list[Flow]:
        return self.sample(host)["flows"]

    def tap_on(self, host: str) -> dict[str, Any]:
        """Return the entry of the VM's tap among a host's interfaces."""
        return self.facts[host]["links"][0]

    def remove(self, *flows: Flow) -> None:
        """Remove flows from their hosts, as if no packet had created them."""
        for host in self.facts:
            self.flows_on(host)[:] = [kept for kept in self.flows_on(host) if not any(kept is removed for removed in flows)]

    def update_requests(self, **fields: Any) -> None:
        """Change the flows of the requests on both hosts. `more` is the number of packets between the two samples."""
        self.sent_requests.update(fields)
        self.arrived_requests.update(fields)

    def update_replies(self, **fields: Any) -> None:
        """Change the flows of the replies on both hosts."""
        self.sent_replies.update(fields)
        self.arrived_replies.update(fields)

    def set_tap_counters(self, host: str, **counters: int) -> None:
        """Set any of from_vm, to_vm, refused, dropped_in (from the VM) and dropped_out (to the VM)."""
        names_in_facts = {"from_vm": "received", "to_vm": "sent"}
        self.sample(host)["counters"][0].update({names_in_facts.get(name, name): count for name, count in counters.items()})

    def set_flow_totals(self, host: str, *, from_vm: int, to_vm: int) -> None:
        """Set how many packets of the tap all flows have counted, including flows to other VMs."""
        self.sample(host)["ports"] = [{"number": TAP_PORT, "received": from_vm, "sent": to_vm}]


class TwoVms(TwoHosts):
    """VM a (10.0.0.1) on c1 pings VM b (10.0.0.2) on c2, in one network, and everything works. A third host, c3, has no VM."""

    def __init__(self) -> None:
        super().__init__()
        self.sketch = _sketch()
        self.port_a, self.port_b = self.sketch["ports"]
        self.inventory = {IP_A: "c1", IP_B: "c2"}  # the host of each VM
        self.endpoint_changes: dict[str, dict[str, Any]] = {}  # by the name that is resolved

    def endpoint(self, name: str) -> ResolvedEndpoint:
        """Resolve a name or address in the topology as it is now."""
        return resolve_endpoint(built(self.sketch), name) | self.endpoint_changes.get(name, {})

    def endpoints(self) -> list[ResolvedEndpoint]:
        return [self.endpoint(IP_A), self.endpoint(IP_B)]

    def diagnose(
        self, service: Service = ANY, *, source: str = IP_A, destination: str = IP_B, tools: Mapping[str, ToolResults] | None = None
    ) -> TraceResult:
        """Trace a service, by default from a to b. `tools` has the results of the opt-in tools by host."""
        topology = built(self.sketch)
        start, goal = (
            (resolve_endpoint(topology, name) | self.endpoint_changes.get(name, {}), self.inventory.get(name))
            for name in (source, destination)
        )
        # make same replaces this attribute of the module, so the function must not be imported by name.
        return diagnose.diagnose_trace(topology, self.facts, start, goal, service, tools, link_rule)

    def trace(self, service: Service = ANY, **options: Any) -> RenderedResult:
        """Return the result of diagnose() as the report gets it. Its `kind` names the loss, and is empty if there is none."""
        return render_result(self.diagnose(service, **options))

    def use_security_groups(self) -> None:
        """Give b a security group. The five pings then leave no flow from the taps, and the flows from the tunnels match any packet."""
        self.port_b["out_filter"] = "chain"
        self.remove(self.sent_requests, self.sent_replies)
        for arrivals in (self.arrived_requests, self.arrived_replies):
            arrivals.update(ANY_ADDRESS, protocol=None)
        for host in self.facts:
            self.set_tap_counters(host, from_vm=5, to_vm=5)

    def give_floating_ip(self, vm: str, address: str = "198.51.100.7") -> None:
        self.endpoint_changes[vm] = {"floating": [address]}

    def make_c2_a_gateway(self) -> None:
        """Turn b's port into an uplink, and shrink the subnet so that b's address is outside the cloud."""
        self.port_b["kind"] = "router"
        self.sketch["subnets"][0]["network"] = "10.0.0.0/31"

    def add_gateway_c3(self, *, responds: bool = True) -> None:
        """Give c3 an uplink like that of c2 and, if it responds, a copy of the facts that c2 has now."""
        self.sketch["ports"].append({**self.port_b, "id": "uplink", "host_id": "id-c3", "interface": "tap-c3"})
        if responds:
            self.facts["c3"] = json.loads(json.dumps(self.facts["c2"]).replace("c2", "c3"))


def tool_results(tool: str, output: str = "") -> ToolResults:
    """Read the results of a tool (probe, capture or mm_trace) that ran for a trace from a to b, and printed this output."""
    outputs = {
        (f"vm.{tool}", START_ROUND): Output(f"vm.{tool}"),
        ("vm.undo", UNDO_ROUND): Output("vm.undo", stdout=f"### {tool}\n{output}### left\n### end\n"),
    }
    return read_tool_results(outputs, *_endpoints_and_labels())


@cache
def _endpoints_and_labels() -> tuple[list[ResolvedEndpoint], Any]:
    return TwoVms().endpoints(), labels_by_id(built(_sketch()))


def _sketch() -> Sketch:
    port = {"kind": "bridge", "device": "net", "admin_up": True, "active": True}
    vms = [("c1", IP_A, MAC_A, PORT_A), ("c2", IP_B, MAC_B, PORT_B)]
    return {
        "hosts": [{"id": f"id-{host}", "name": f"{host}.example.org", "alive": True, "addresses": []} for host in ("c1", "c2", "c3")],
        "members": [{"zone": "z", "host_id": f"id-c{number}", "address": f"172.16.0.{number}"} for number in (1, 2, 3)],
        "ports": [{**port, "id": uuid, "host_id": f"id-{host}", "interface": f"tap-{host}"} for host, _ip, _mac, uuid in vms],
        "bridges": [{"id": "net", "name": "blue", "admin_up": True, "in_filter": None, "out_filter": None}],
        "subnets": [{"bridge": "net", "network": "10.0.0.0/24", "gateway": None}],
        "leases": [{"bridge": "net", "mac": mac, "address": ip, "name": f"vm-{host}"} for host, ip, mac, _uuid in vms],
        "table_entries": [{"bridge": "net", "mac": mac, "port": uuid, "address": None} for _host, _ip, mac, uuid in vms],
    }


def _host_facts(vm: VmOnHost, flows: list[Flow]) -> dict[str, Any]:
    datapath_port = {"name": vm.tap, "number": TAP_PORT, "kind": "netdev", "delta": {"rx_packets": 9, "tx_packets": 9, "tx_dropped": 0}}
    return {
        "about": {},
        "firewall": None,
        "stack": None,
        "routes": [],
        "routing_rules": [],
        "neighbours": [],
        "clock": None,
        "probes": {"ping": [], "ping_full_size": []},
        "agent": {"host_id": vm.host_id},
        "links": [{"name": vm.tap, "admin_up": True, "carrier": True, "mtu": 1450}],
        "datapath": {"exists": True, "delta": {"seconds": 9.0}, "ports": [datapath_port]},
        "libvirt": None,
        "path_flows": {
            "seconds": 5.0,
            "window": [100.0, 105.0],
            "unread": "",
            "ports": [],
            "tunnel_keys": [],
            "counters": [{"link": vm.tap, "received": 50, "sent": 50, "refused": 0, "dropped_in": 0, "dropped_out": 0, "filtered": 0}],
            "flows": flows,
        },
    }
