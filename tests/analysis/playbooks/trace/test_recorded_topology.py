# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test comparing the hosts' observations with the simulation of a real cluster's topology.

In that cloud, db1 admits PostgreSQL from web1's security group, but no SSH. web1 admits HTTP, and SSH only from 192.0.2.0/28.
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Mapping
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import TCP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace import diagnose
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.conclude.causes import match_causes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.conclude.result import (
    RenderedResult,
    TraceResult,
    render_result,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.attachment import find_attachments
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.page import path_html
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.resolve import (
    EndpointNotFound,
    ResolvedEndpoint,
    resolve_endpoint,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology

from tests.support.clouds import recorded_cloud
from tests.support.clouds.recorded_cloud import uuid
from tests.support.traces.flows import DROPPING
from tests.support.traces.layout import HTTP
from tests.support.traces.two_vms import EXTERNAL, VM_B, TwoHosts, VmOnHost, tool_results

pytestmark = pytest.mark.representative

POSTGRES, SSH = Service(TCP, 5432), Service(TCP, 22)
FLOATING_IP_OF_WEB1, FLOATING_IP_OF_DB1 = "203.0.113.21", "203.0.113.22"
LOAD_BALANCER = "10.0.1.50"


class Connection(TwoHosts):
    """The facts of a working TCP connection between two endpoints of the recorded cloud, whose hosts are called c1 and c2.

    The outside is behind the first uplink. With `has_far_host=False`, the destination is on no host, as DHCP is.
    """

    def __init__(
        self, service: Service, source: str = "web1", destination: str = "db1", topology: Topology | None = None, has_far_host: bool = True
    ) -> None:
        self.service = service
        self.topology = topology or recorded_cloud.topology()
        self.endpoints = [resolve_endpoint(self.topology, name) for name in (source, destination)]
        self._hosts = ["c1", "c2" if has_far_host else None]
        super().__init__(self._placed(self.endpoints[0]), self._placed(self.endpoints[1]) if has_far_host else VM_B)
        self.update_requests(protocol=TCP, from_port=40000, to_port=service.port, mean_bytes=200)
        self.update_replies(protocol=TCP, from_port=service.port, to_port=40000, mean_bytes=200)
        for host in self.facts:
            self.set_tap_counters(host, from_vm=5, to_vm=5)

    def _placed(self, endpoint: ResolvedEndpoint) -> VmOnHost:
        attachment = find_attachments(self.topology, {}, endpoint, None)[0]
        address = next(iter(endpoint["addresses"]), "192.0.2.77")
        return VmOnHost(address, attachment.interface, attachment.endpoint["host_id"], min(attachment.tunnel_addresses))

    def drop_on_senders_host(self) -> None:
        """Leave only one flow, in which the sender's agent drops the requests."""
        self.sent_requests.update(DROPPING)
        self.remove(self.arrived_requests, self.sent_replies, self.arrived_replies)

    def stop_all_traffic(self) -> None:
        for host in self.facts:
            self.flows_on(host).clear()
            self.set_tap_counters(host, from_vm=0, to_vm=0)

    def diagnose(self, service: Service | None = None, tools: Mapping[str, Any] | None = None) -> TraceResult:
        """Trace a service: by default, that of the connection."""
        source, destination = zip(self.endpoints, self._hosts, strict=True)
        return diagnose.diagnose_trace(self.topology, self.facts, source, destination, service or self.service, tools)

    def trace(self, service: Service | None = None, **options: Any) -> RenderedResult:
        return render_result(self.diagnose(service, **options))


def trace_without_hosts(topology: Topology, source: str, destination: str, service: Service = ANY) -> TraceResult:
    """Trace by the topology alone, as if no host had responded."""
    start, goal = ((resolve_endpoint(topology, name), None) for name in (source, destination))
    return diagnose.diagnose_trace(topology, {}, start, goal, service)


def cause_on(host: str, check: str) -> dict[str, Any]:
    return {"findings": [{"check": check, "subject": {"kind": "host", "host": host, "peer": "", "name": "", "key": ""}}]}


# ---- the topology delivers the traffic


def test_a_connection_works_if_the_hosts_and_the_topology_agree() -> None:
    path = Connection(POSTGRES).trace()
    assert (path["outcome"], path["simulation"]["verdict"]) == ("works", "reaches")
    assert any(step["text"].startswith("security group db lets it in") for step in path["simulation"]["steps"])


def test_the_answer_about_a_dead_tunnel_first_clears_the_topology() -> None:
    connection = Connection(POSTGRES)
    connection.flows_on("c2").clear()
    path = connection.trace()
    assert (path["kind"], path["hosts"]) == ("lost_between", ["c1", "c2"])
    assert re.match("The virtual topology delivers tcp/5432.*none comes out at c2", path["answer"])


def test_an_agent_that_drops_what_the_topology_delivers_should_be_restarted() -> None:
    connection = Connection(POSTGRES)
    connection.drop_on_senders_host()
    path = connection.trace()
    assert path["kind"] == "dropped"
    assert "the agent does not follow the topology" in path["answer"]
    assert "restart" in path["fix"]


def test_an_agent_is_not_blamed_for_dropping_packets_to_a_host_in_no_tunnel_zone() -> None:
    connection = Connection(POSTGRES)
    connection.drop_on_senders_host()
    bodies = recorded_cloud.listings()
    members = next(body for path, body in bodies.items() if re.fullmatch("/tunnel_zones/.*/hosts", path))
    members[:] = [member for member in members if member["hostId"] != connection.endpoints[1]["host_id"]]
    connection.topology = recorded_cloud.parse(bodies)
    answer = connection.trace()["answer"]
    assert "c2 is in no tunnel zone" in answer
    assert "does not follow" not in answer


def test_replies_to_the_receivers_own_connection_are_not_simulated_as_requests() -> None:
    """The trace is from db1 to web1, but web1 has opened the connection."""
    connection = Connection(POSTGRES, source="db1", destination="web1")
    connection.update_requests(from_port=5432, to_port=40000)
    connection.update_replies(from_port=40000, to_port=5432)
    assert connection.trace(ANY)["outcome"] == "works"


def test_a_stray_dropped_packet_does_not_spoil_traffic_that_works() -> None:
    """Beside the working connection, one SSH packet is dropped: its flow has no output port, and "more" counts its new packets."""
    connection = Connection(POSTGRES)
    connection.flows_on("c1").append(connection.sent_requests | {"to_port": 22, "out_ports": [], "more": 1})
    assert connection.trace(ANY)["outcome"] == "works"


@pytest.mark.parametrize(
    ("destination", "carrier", "outcome", "kind"),
    [
        ("dhcp", True, "works", ""),
        ("dhcp", False, "broken", "tap_down"),
        ("metadata", True, "unknown", ""),
        (LOAD_BALANCER, True, "unknown", ""),
    ],
)
def test_of_the_destinations_without_a_tap_only_dhcp_is_proven_by_the_topology(
    destination: str, carrier: bool, outcome: str, kind: str
) -> None:
    connection = Connection(HTTP, destination=destination, has_far_host=False)
    connection.tap_on("c1")["carrier"] = carrier
    path = connection.trace()
    assert path["simulation"]["verdict"] == "reaches"
    assert (path["outcome"], path["kind"]) == (outcome, kind)


# ---- a security group blocks the traffic


@pytest.mark.parametrize("traced", [SSH, ANY], ids=["ssh", "any"])
def test_a_drop_flow_confirms_the_blocking_group_and_the_fix_is_a_rule(traced: Service) -> None:
    connection = Connection(SSH)
    connection.drop_on_senders_host()
    path = connection.trace(traced)
    assert (path["kind"], path["simulation"]["decided_by"]["id"]) == ("dropped", uuid("sg:db"))
    assert re.search("no rule .*db.* lets tcp/22 in.*has a drop flow", path["answer"])
    assert "openstack security group rule create --ingress --protocol tcp --dst-port 22" in path["fix"]


def test_a_blocking_group_is_found_without_any_traffic() -> None:
    connection = Connection(SSH)
    connection.stop_all_traffic()
    path = connection.trace()
    assert (path["outcome"], path["kind"]) == ("broken", "blocked")
    assert "lets tcp/22 in" in path["answer"]
    assert "sends nothing" not in path["answer"]


def test_the_answer_says_so_if_the_blocked_service_had_to_be_guessed() -> None:
    """No service is given and no traffic shows one, so the trace falls back to a ping."""
    connection = Connection(POSTGRES, source="db1", destination="tool1")
    connection.stop_all_traffic()
    assert "icmp was simulated because" in connection.trace(ANY)["answer"]


@pytest.mark.parametrize("traced", [SSH, ANY], ids=["ssh", "any"])
def test_an_agent_that_forwards_what_a_group_blocks_is_named(traced: Service) -> None:
    path = Connection(SSH).trace(traced)
    assert path["outcome"] == "unknown"
    assert re.match("The agent on c1 does not follow the virtual topology.*lets tcp/22 in", path["answer"])


def test_probes_that_get_through_do_not_hide_a_blocking_group() -> None:
    path = Connection(SSH).trace(tools={"c1": tool_results("probe")})
    assert (path["outcome"], path["kind"]) == ("broken", "blocked")


def test_probes_prove_nothing_about_groups_whose_rules_were_not_read() -> None:
    without_rules = recorded_cloud.parse({path: body for path, body in recorded_cloud.listings().items() if "/rules" not in path})
    path = Connection(SSH, topology=without_rules).trace(tools={"c1": tool_results("probe")})
    assert path["outcome"] == "unknown"
    assert "was not simulated" in path["answer"]


def test_a_rule_that_only_neutron_has_is_never_said_to_let_traffic_in() -> None:
    """In this variant, MidoNet has lost the rule of group web for tcp/80."""
    connection = Connection(HTTP, source=EXTERNAL, destination="web1", topology=recorded_cloud.topology("rule-missing"))
    connection.drop_on_senders_host()
    path = connection.trace()
    assert path["simulation"]["is_fault"]
    assert "lets it in" not in json.dumps(path)


@pytest.mark.parametrize(
    ("source", "words"),
    [("192.0.2.77", "lets tcp/22 in from 192.0.2.77"), ("192.0.2.7", "does not follow the topology")],
    ids=["outside 192.0.2.0/28", "admitted"],
)
def test_groups_are_tried_on_the_external_address_of_the_dropped_packets(source: str, words: str) -> None:
    connection = Connection(SSH, source=EXTERNAL, destination="web1")
    connection.drop_on_senders_host()
    connection.sent_requests.update(sources=[source], destinations=[FLOATING_IP_OF_WEB1])
    assert words in connection.trace()["answer"]


def test_the_address_that_the_sender_uses_is_simulated() -> None:
    """Traffic to a floating IP comes from the sender's floating IP, which is not in the remote group."""
    connection = Connection(POSTGRES)
    connection.drop_on_senders_host()
    connection.sent_requests["destinations"] = [FLOATING_IP_OF_DB1]
    assert f"lets tcp/5432 in from {FLOATING_IP_OF_WEB1}" in connection.trace()["answer"]


# ---- the topology has a fault


def test_a_disabled_router_is_a_second_fault_beside_a_broken_tap() -> None:
    connection = Connection(POSTGRES, topology=recorded_cloud.topology("router-down"))
    connection.tap_on("c1")["carrier"] = False
    path = connection.trace()
    assert path["kind"] == "tap_down"
    assert re.search("second fault: .*router r-alpha is administratively down", path["answer"])


def test_a_working_connection_despite_a_deleted_chain_is_unknown_because_agents_may_not_have_noticed() -> None:
    path = Connection(POSTGRES, topology=recorded_cloud.topology("chain-deleted")).trace()
    assert path["outcome"] == "unknown"
    assert re.match("The virtual topology may stop this traffic.*security group web has lost a chain", path["answer"])


def with_port_of_db1(**fields: Any) -> Topology:
    """Return the topology with db1's port changed and its bridge's MAC table empty, as when the port has lost its host."""
    bodies = recorded_cloud.listings()
    recorded_cloud.midonet_port(bodies, "db1").update(fields)
    bodies[f"/bridges/{uuid('net:alpha-db')}/mac_table"] = []
    return recorded_cloud.parse(bodies)


def test_an_unbound_port_is_one_fault_although_the_topology_shows_it_too() -> None:
    topology = with_port_of_db1(hostId=None, interfaceName=None, active=False)
    path = render_result(trace_without_hosts(topology, "web1", "db1", POSTGRES))
    assert path["answer"] == "The port of db1 is not bound to any host."
    assert path["simulation"]["decided_by"]["id"] == uuid("port:db1")


@pytest.mark.parametrize("symptom", [Connection.drop_on_senders_host, Connection.stop_all_traffic])
def test_a_dead_agent_on_its_host_explains_an_inactive_port(symptom: Callable[[Connection], None]) -> None:
    connection = Connection(POSTGRES, topology=with_port_of_db1(active=False))
    symptom(connection)
    dead_agent = cause_on("c2", "agent.process.midolman")
    result, matching = match_causes(connection.diagnose(), connection.endpoints, [dead_agent])
    assert "port db1 is not active" in render_result(result)["answer"]
    assert matching == [dead_agent]


def test_a_bgp_session_on_a_gateway_explains_why_the_edge_router_has_no_route() -> None:
    bodies = recorded_cloud.listings()
    routes = bodies[f"/routers/{uuid('router:edge')}/routes"]
    routes[:] = [route for route in routes if not route["learned"]]
    topology = recorded_cloud.parse(bodies)
    endpoints = [resolve_endpoint(topology, name) for name in ("web1", EXTERNAL)]
    session_down = cause_on("gw2", "bgp.session.state")
    result, matching = match_causes(trace_without_hosts(topology, "web1", EXTERNAL), endpoints, [session_down])
    assert "router edge has no route" in render_result(result)["answer"]
    assert matching == [session_down]


# ---- endpoints and the drawing


def test_no_neutron_port_of_the_healthy_cloud_is_said_to_be_missing_in_midonet() -> None:
    """Some cannot be an endpoint for another reason, such as an address that several projects use."""
    for port in recorded_cloud.listings()["/neutron/ports"]:
        for name in (port["id"], port["fixed_ips"][0]["ip_address"]):
            try:
                resolve_endpoint(recorded_cloud.topology(), name)
            except EndpointNotFound as error:
                assert "no such port" not in str(error)


def test_the_address_of_a_load_balancer_is_an_endpoint() -> None:
    balancer = resolve_endpoint(recorded_cloud.topology(), LOAD_BALANCER)
    assert balancer["role"].startswith("an address of load balancer")
    assert balancer["troubles"] == []


def test_the_router_of_a_load_balancer_is_no_router_of_a_vm_and_its_port_no_uplink() -> None:
    topology = recorded_cloud.topology()
    assert resolve_endpoint(topology, "web1")["routers"] == ["r-alpha"]
    uplinks = find_attachments(topology, {}, resolve_endpoint(topology, EXTERNAL), None)
    assert {uplink.host_label for uplink in uplinks} == {"gw1", "gw2"}


def test_the_drawing_has_the_virtual_devices_above_the_hosts() -> None:
    connection = Connection(POSTGRES)
    connection.flows_on("c2").clear()
    page = path_html(connection.endpoints, connection.trace(), [], [])
    headings_of_boxes = re.findall("<h4>(.*?)</h4>", page)
    assert headings_of_boxes[:5] == ["network alpha-web", "router r-alpha", "network alpha-db", "c1", "c2"]
