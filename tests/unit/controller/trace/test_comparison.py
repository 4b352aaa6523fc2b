# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test comparing the hosts' observations with the simulation of a real cluster's topology."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.html import path_html
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace import diagnose
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.conclude.causes import match_causes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.conclude.result import RenderedResult, render_result
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.endpoints.resolve import (
    EndpointNotFound,
    ResolvedEndpoint,
    resolve_endpoint,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.attachment import find_attachments

from tests.support.clouds import recorded_cloud
from tests.support.clouds.recorded_cloud import uuid
from tests.support.traces.two_vms import count, flows_of, follow, healthy, results

POSTGRES, SSH, ANY = Service(6, 5432), Service(6, 22), Service()


def connection(topology: Topology, ends: list[ResolvedEndpoint], port: int) -> dict[str, Any]:
    """Return the facts of hosts c1 and c2 during a TCP connection between the endpoints. The outside is behind the first uplink."""
    text = json.dumps(healthy())
    for number, end in enumerate(ends, start=1):
        attachment = find_attachments(topology, {}, end, None)[0]
        address = next(iter(end["addresses"]), "192.0.2.77")
        real = {
            "tap-c": attachment.interface,
            "id-c": attachment.endpoint["host_id"],
            "10.0.0.": address,
            "172.16.0.": min(attachment.tunnel_addresses),
        }
        for prefix, value in real.items():
            text = text.replace(f'"{prefix}{number}"', f'"{value}"')
    facts = json.loads(text)
    for host in facts:
        count(facts, host, received=5, sent=5)
    for request in (flows_of(facts, "c1")[0], flows_of(facts, "c2")[1]):
        request.update(protocol=6, from_port=40000, to_port=port, mean_bytes=200)
    for reply in (flows_of(facts, "c2")[0], flows_of(facts, "c1")[1]):
        reply.update(protocol=6, from_port=port, to_port=40000, mean_bytes=200)
    return facts


def traced(
    change: Callable[[Any], object] = lambda _facts: None,
    service: Service = POSTGRES,
    variant: str = "healthy",
    names: tuple[str, str] = ("web1", "db1"),
    port: int = 0,
    **tools: Any,
) -> RenderedResult:
    topology = recorded_cloud.topology(variant)
    start, goal = (resolve_endpoint(topology, name) for name in names)
    facts = connection(topology, [start, goal], port or service.port or 0)
    change(facts)
    return follow(topology, facts, (start, "c1"), (goal, "c2"), service, tools)


def drop_flow(facts: Any) -> None:
    flows_of(facts, "c1")[:] = [{**flows_of(facts, "c1")[0], "out_ports": [], "tunnel_to": []}]
    flows_of(facts, "c2").clear()


def no_traffic(facts: Any) -> None:
    for host in facts:
        flows_of(facts, host).clear()
        count(facts, host, received=0, sent=0)


def lost_in_tunnel(facts: Any) -> None:
    flows_of(facts, "c2").clear()


def test_both_agree_that_it_works() -> None:
    path = traced()
    assert (path["outcome"], path["simulation"]["verdict"]) == ("works", "reaches")
    assert any(step["text"].startswith("security group db lets it in") for step in path["simulation"]["steps"])


def test_the_topology_delivers_it_and_the_tunnel_loses_it() -> None:
    path = traced(lost_in_tunnel)
    assert (path["kind"], path["hosts"]) == ("lost_between", ["c1", "c2"])
    assert re.match("The virtual topology delivers tcp/5432.*none comes out at c2", path["answer"])


@pytest.mark.parametrize("service", [SSH, ANY])
def test_the_topology_drops_it_and_the_drop_flow_is_there(service: Service) -> None:
    path = traced(drop_flow, service, port=22)
    assert (path["kind"], path["simulation"]["decided_by"]["id"]) == ("dropped", uuid("sg:db"))
    assert re.search("no rule .*db.* lets tcp/22 in.*has a drop flow", path["answer"])
    assert "openstack security group rule create --ingress --protocol tcp --dst-port 22" in path["fix"]


def test_the_topology_drops_it_and_no_traffic_is_needed() -> None:
    path = traced(no_traffic, SSH)
    assert (path["outcome"], path["kind"]) == ("broken", "blocked")
    assert "lets tcp/22 in" in path["answer"] and "sends nothing" not in path["answer"]


def test_the_agent_drops_what_the_topology_delivers() -> None:
    path = traced(drop_flow)
    assert path["kind"] == "dropped"
    assert "the agent does not follow the topology" in path["answer"]
    assert "restart" in path["fix"]


def test_a_host_without_a_tunnel_zone_is_no_disagreement() -> None:
    bodies = recorded_cloud.listings()
    whole = recorded_cloud.topology()
    start, goal = (resolve_endpoint(whole, name) for name in ("web1", "db1"))
    facts = connection(whole, [start, goal], 5432)
    drop_flow(facts)
    members = next(body for path, body in bodies.items() if re.fullmatch("/tunnel_zones/.*/hosts", path))
    members[:] = [member for member in members if member["hostId"] != goal["host_id"]]
    answer = follow(recorded_cloud.topology_of(bodies), facts, (start, "c1"), (goal, "c2"), POSTGRES)["answer"]
    assert "c2 is in no tunnel zone" in answer and "does not follow" not in answer


@pytest.mark.parametrize("service", [SSH, ANY])
def test_the_agent_forwards_what_the_topology_drops(service: Service) -> None:
    path = traced(service=service, port=22)
    assert path["outcome"] == "unknown"
    assert re.match("The agent on c1 does not follow the virtual topology.*lets tcp/22 in", path["answer"])


def test_replies_to_the_receivers_own_connection_are_no_disagreement() -> None:
    def turned_round(facts: Any) -> None:
        for flow in flows_of(facts, "c1") + flows_of(facts, "c2"):
            flow.update(from_port=flow["to_port"], to_port=flow["from_port"])

    assert traced(turned_round, ANY, names=("db1", "web1"), port=5432)["outcome"] == "works"


def test_a_stray_dropped_packet_does_not_spoil_traffic_that_works() -> None:
    def stray(facts: Any) -> None:
        flows_of(facts, "c1").append({**flows_of(facts, "c1")[0], "to_port": 22, "out_ports": [], "more": 1})

    assert traced(stray, ANY, port=5432)["outcome"] == "works"


def test_probes_do_not_hide_a_refusing_group() -> None:
    path = traced(service=SSH, c1=results("probe", ""))
    assert (path["outcome"], path["kind"]) == ("broken", "blocked")


def test_probes_prove_nothing_about_groups_that_were_not_read() -> None:
    topology = recorded_cloud.topology_of({path: body for path, body in recorded_cloud.listings().items() if "/rules" not in path})
    start, goal = (resolve_endpoint(topology, name) for name in ("web1", "db1"))
    path = follow(topology, connection(topology, [start, goal], 22), (start, "c1"), (goal, "c2"), SSH, {"c1": results("probe", "")})
    assert (path["outcome"], "was not simulated" in path["answer"]) == ("unknown", True)


def test_a_rule_that_only_neutron_has_is_never_said_to_let_traffic_in() -> None:
    path = traced(drop_flow, Service(6, 80), "rule-missing", ("external", "web1"))
    assert path["simulation"]["is_fault"]
    assert "lets it in" not in json.dumps(path)


def test_groups_are_tried_on_the_outside_address_of_the_dropped_packets() -> None:
    def dropped_from(address: str) -> str:
        def change(facts: Any) -> None:
            drop_flow(facts)
            flows_of(facts, "c1")[0].update(sources=[address], destinations=["203.0.113.21"])

        return traced(change, SSH, names=("external", "web1"))["answer"]

    assert "lets tcp/22 in from 192.0.2.77" in dropped_from("192.0.2.77")
    assert "does not follow the topology" in dropped_from("192.0.2.7")  # a rule admits 192.0.2.0/28


def test_the_address_that_the_sender_uses_is_simulated() -> None:
    """Traffic to a floating IP comes from another address, which is not in the remote group."""

    def to_floating(facts: Any) -> None:
        drop_flow(facts)
        flows_of(facts, "c1")[0]["destinations"] = ["203.0.113.22"]

    assert "lets tcp/5432 in from 203.0.113.21" in traced(to_floating)["answer"]


def test_a_fault_of_a_host_is_named_beside_one_of_the_topology() -> None:
    path = traced(lambda facts: facts["c1"]["links"][0].update(carrier=False), variant="router-down")
    assert path["kind"] == "tap_down"
    assert re.search("second fault: .*router r-alpha is administratively down", path["answer"])


def with_port_of_db1(**fields: Any) -> Topology:
    """Return the topology with db1's port changed and its bridge's MAC table empty, as when the port has lost its host."""
    bodies = recorded_cloud.listings()
    next(port for port in bodies["/ports"] if port["id"] == uuid("port:db1")).update(fields)
    bodies[f"/bridges/{uuid('net:alpha-db')}/mac_table"] = []
    return recorded_cloud.topology_of(bodies)


def test_an_unbound_port_is_one_fault() -> None:
    topology = with_port_of_db1(hostId=None, interfaceName=None, active=False)
    path = follow(topology, {}, *((resolve_endpoint(topology, name), None) for name in ("web1", "db1")), POSTGRES)
    assert path["answer"] == "The port of db1 is not bound to any host."
    assert path["simulation"]["decided_by"]["id"] == uuid("port:db1")


@pytest.mark.parametrize("change", [drop_flow, no_traffic])
def test_the_hosts_facts_show_why_a_port_is_not_active(change: Callable[[Any], None]) -> None:
    topology = with_port_of_db1(active=False)
    ends = [resolve_endpoint(topology, name) for name in ("web1", "db1")]
    facts = connection(topology, ends, 5432)
    change(facts)
    subject = {"kind": "host", "host": "c2", "peer": "", "name": "", "key": ""}
    cause = {"findings": [{"check": "agent.process.midolman", "subject": subject}]}
    verdict, causes = match_causes(diagnose.diagnose_trace(topology, facts, (ends[0], "c1"), (ends[1], "c2"), POSTGRES), ends, [cause])
    assert "port db1 is not active" in render_result(verdict)["answer"]
    assert causes == [cause]


def test_running_agents_may_not_have_noticed_a_deleted_chain() -> None:
    path = traced(variant="chain-deleted")
    assert path["outcome"] == "unknown"
    assert re.match("The virtual topology may stop this traffic.*security group web has lost a chain", path["answer"])


def test_an_assumed_service_is_said_to_be_one() -> None:
    assert "icmp was simulated because" in traced(no_traffic, ANY, names=("db1", "tool1"))["answer"]


def test_the_gateways_facts_show_why_their_router_has_no_route() -> None:
    bodies = recorded_cloud.listings()
    routes = bodies[f"/routers/{uuid('router:edge')}/routes"]
    routes[:] = [route for route in routes if not route["learned"]]
    topology = recorded_cloud.topology_of(bodies)
    ends = [resolve_endpoint(topology, name) for name in ("web1", "external")]
    subject = {"kind": "host", "host": "gw2", "peer": "", "name": "", "key": ""}
    cause = {"findings": [{"check": "bgp.session.state", "subject": subject}]}
    verdict, causes = match_causes(diagnose.diagnose_trace(topology, {}, (ends[0], None), (ends[1], None)), ends, [cause])
    assert "router edge has no route" in render_result(verdict)["answer"]
    assert causes == [cause]


@pytest.mark.parametrize(
    ("goal", "carrier", "outcome", "kind"),
    [
        ("dhcp", True, "works", ""),
        ("dhcp", False, "broken", "tap_down"),
        ("metadata", True, "unknown", ""),
        ("10.0.1.50", True, "unknown", ""),
    ],
)
def test_far_ends_without_a_tap(goal: str, carrier: bool, outcome: str, kind: str) -> None:
    topology = recorded_cloud.topology()
    start = resolve_endpoint(topology, "web1")
    facts = connection(topology, [start], 80)
    facts["c1"]["links"][0]["carrier"] = carrier
    path = follow(topology, facts, (start, "c1"), (resolve_endpoint(topology, goal), None), Service(6, 80))
    assert (path["outcome"], path["kind"], path["simulation"]["verdict"]) == (outcome, kind, "reaches")


def test_no_port_of_the_healthy_cloud_is_said_to_be_missing() -> None:
    topology = recorded_cloud.topology()
    for port in recorded_cloud.listings()["/neutron/ports"]:
        for name in (port["id"], port["fixed_ips"][0]["ip_address"]):
            try:
                resolve_endpoint(topology, name)
            except EndpointNotFound as error:
                assert "no such port" not in str(error)


def test_a_load_balancer_is_no_router_and_no_uplink() -> None:
    topology = recorded_cloud.topology()
    assert resolve_endpoint(topology, "web1")["routers"] == ["r-alpha"]
    balancer = resolve_endpoint(topology, "10.0.1.50")
    assert (balancer["role"].startswith("an address of load balancer"), balancer["troubles"]) == (True, [])
    assert {attachment.host_label for attachment in find_attachments(topology, {}, resolve_endpoint(topology, "external"), None)} == {
        "gw1",
        "gw2",
    }


def test_the_drawing_has_the_virtual_devices_above_the_hosts() -> None:
    page = path_html([resolve_endpoint(recorded_cloud.topology(), name) for name in ("web1", "db1")], traced(lost_in_tunnel), [], [])
    boxes = re.findall("<h4>(.*?)</h4>", page)
    assert boxes[:5] == ["network alpha-web", "router r-alpha", "network alpha-db", "c1", "c2"]
