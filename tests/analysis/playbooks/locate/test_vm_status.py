# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stages that locate shows for a VM in a real cluster's topology, and whose problem each one is."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY, parse_service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.locate.faults import Faults
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.locate.network import Network
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.locate.replies import reply_stage
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.locate.verdict import (
    PortEvidence,
    evaluate_vm_status,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.locate.vm_stage import Status
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.attachment import find_attachments
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.probes import VmProbe
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.tool_plan import plan_vm_probes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.resolve import resolve_endpoint
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.vm_prerequisites import (
    simulate_prerequisites,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import DropExplainer

from tests.support.clouds import recorded_cloud

pytestmark = pytest.mark.representative

NO_FINDINGS = {"functions": [], "causes": [], "warnings": [], "unknown": [], "provisional": []}
WEB1, GATEWAY, OUTSIDE = "10.0.1.11", "10.0.1.1", "192.0.2.200"


def first_problem(topology: Topology, vm: str, service: str = "") -> tuple[str, Status, str] | None:
    """Return the name, status and owner of the first stage at which somebody has to act, with no evidence from hosts."""
    port = PortEvidence(resolve_endpoint(topology, vm), None, [], None, None, [])
    [stages] = evaluate_vm_status(topology, NO_FINDINGS, [port], parse_service(service) if service else ANY).stages
    return next(((stage.name, stage.status, stage.owner) for stage in stages if stage.owner), None)


def editable_topology() -> Topology:
    """Return a copy of the healthy topology that no other test shares."""
    return recorded_cloud.topology_of(recorded_cloud.listings())


@pytest.mark.parametrize(
    ("variant", "vm", "service", "expected"),
    [
        ("healthy", "web1", "tcp/80", None),
        ("healthy", "web1", "tcp/25", ("ingress", Status.BROKEN, "tenant")),  # no security group admits it
        ("rule-missing", "web1", "", ("ingress", Status.BROKEN, "operator")),  # MidoNet lacks a rule that Neutron has
        ("port-down", "db1", "", ("binding", Status.BROKEN, "tenant")),
        ("router-down", "web1", "", ("gateway", Status.BROKEN, "tenant")),
        ("dhcp-disabled", "web1", "", ("dhcp", Status.LIMITED, "tenant")),
        ("snat-disabled", "web2", "", ("egress", Status.LIMITED, "tenant")),
        ("blackhole-route", "db1", "", ("egress", Status.BROKEN, "operator")),  # a route made in MidoNet drops traffic to db1
        ("chains-by-hand", "web1", "", ("ingress", Status.LIMITED, "operator")),  # hand-made chains filter web1's network
    ],
)
def test_a_problem_is_the_tenants_only_if_it_was_configured_in_neutron(variant: str, vm: str, service: str, expected: tuple | None) -> None:
    assert first_problem(recorded_cloud.topology(variant), vm, service) == expected


def test_a_port_that_is_down_in_midonet_only_is_the_operators_problem() -> None:
    topology = editable_topology()
    topology.ports[recorded_cloud.uuid("port:db1")].admin_up = False
    assert first_problem(topology, "db1") == ("binding", Status.BROKEN, "operator")


@pytest.mark.parametrize(("is_in_neutron", "owner"), [(True, "tenant"), (False, "operator")])
def test_a_dead_route_is_the_tenants_problem_if_neutron_has_it(is_in_neutron: bool, owner: str) -> None:
    topology = editable_topology()
    router = recorded_cloud.uuid("router:r-alpha")
    route = topology.routers[router].routes.known[0]
    topology.neutron.routers[router].routes = [route] if is_in_neutron else []
    vm = resolve_endpoint(topology, "web1")
    subject = {"kind": "object", "host": "", "name": "route", "key": route.id}
    dead_route = {"check": "topology.promises", "subject": subject, "values": {"vm_ports": [vm["port"]]}, "message": "", "remedy": ""}
    diagnosis = {**NO_FINDINGS, "causes": [{"findings": [dead_route]}]}

    [stage] = Faults(topology, diagnosis, vm, None, []).port_problem_stages("topology")

    assert (stage.status, stage.owner) == (Status.BROKEN, owner)


@pytest.mark.parametrize(
    ("reply_to_gateway", "reply_to_outside", "unanswered_arp_for", "status", "owner", "explanation"),
    [
        ("accepted", "accepted", None, Status.WORKS, None, "answers tcp/80"),
        ("forwarded", "forwarded", None, Status.WORKS, None, "passes tcp/80 on"),
        ("refused", "refused", None, Status.SUSPECT, "guest", "nothing listens"),
        (None, None, None, Status.SUSPECT, "guest", "firewall"),
        ("accepted", None, None, Status.SUSPECT, "guest", "no default route"),
        ("accepted", None, "10.0.1.254", Status.SUSPECT, "guest", "no ARP reply for 10.0.1.254"),  # a wrong default gateway
        (None, None, GATEWAY, Status.SUSPECT, "operator", "MidoNet does not answer"),
    ],
)
def test_a_vms_replies_to_probes_explain_why_it_cannot_be_reached(
    reply_to_gateway, reply_to_outside, unanswered_arp_for, status, owner, explanation
) -> None:
    """web1 is probed in the name of its gateway and of an outside host. None means no reply."""
    topology = recorded_cloud.topology()
    vm = resolve_endpoint(topology, "web1")
    network = Network(topology, vm, None, simulate_prerequisites(topology, vm, ANY, DropExplainer(topology)), ANY)
    probes = [
        VmProbe("tap", GATEWAY, WEB1, "tcp/80", 6, 12, reply_to_gateway),
        VmProbe("tap", OUTSIDE, WEB1, "tcp/80", 6, 12, reply_to_outside),
    ]
    if unanswered_arp_for:
        probes.append(VmProbe("tap", WEB1, unanswered_arp_for, "arp", 3, 12, None))

    stage = reply_stage(network, probes)

    assert (stage.status, stage.owner) == (status, owner)
    assert explanation in stage.text


@pytest.mark.parametrize("is_active", [True, False])
def test_only_an_active_port_is_probed(is_active: bool) -> None:
    topology = recorded_cloud.topology()
    ports = find_attachments(topology, {}, {**resolve_endpoint(topology, "web1"), "active": is_active}, "compute1")
    assert any(plan_vm_probes(topology, ports, ANY)) == is_active
