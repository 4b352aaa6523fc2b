# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Who has to act, according to locate: on records of a full real cloud, on a real cluster's topology, and with generated VMs."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.host_facts import topology_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY, parse_service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import DropExplainer
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.endpoints.resolve import resolve_endpoint
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.attachment import find_attachments
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.probes import VmProbe
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.tool_plan import plan_vm_probes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.vm_prerequisites import simulate_prerequisites
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.vm_status.faults import Faults
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.vm_status.network import Network
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.vm_status.replies import reply_stage
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.vm_status.stage import Stage, Status
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.vm_status.verdict import (
    PortEvidence,
    decide,
    evaluate_vm_status,
)
from simulator import generate, simulate

from tests.support.clouds import recorded_cloud
from tests.support.records import unpack

pytestmark = pytest.mark.newest_only

OPERATOR, TENANT, INSIDE_VM = "operator", "tenant", "inside the VM"


def locate(in_process, record, vm: str) -> tuple[int, str, str]:
    """Run locate on a record, and return the exit code, the text of the stages and the verdict."""
    ended = in_process.read_record("locate", {"midonet_record": str(record), "midonet_vm": vm})
    assert "Action: " in ended.lines[-1]
    stages, _found, verdict = " ".join(ended.output.split()).partition("Action: ")
    return ended.code, stages, verdict


@pytest.mark.parametrize(
    ("name", "vm", "code", "action", "stage", "reason"),
    [
        ("cloud-healthy", "db2", 2, f"{TENANT}, unless", "- egress restricted; see the reason below", "no egress rule"),
        (
            "cloud-guest-without-address",
            "db1",
            2,
            f"probably {INSIDE_VM}",
            "! address probably at fault",
            "19 frames went to the VM in 23 s, and none came back",
        ),
        ("cloud-migration-half-done", "db2", 2, OPERATOR, "!! port binding at fault", "Reason: the VM runs on gw1"),
        ("cloud-agent-handles-no-packets", "web1", 2, OPERATOR, "!! agent at fault", "Reason: the agent on compute1 handles no packets"),
        ("cloud-metadata-rejected-by-firewall", "web1", 2, OPERATOR, "!! metadata at fault", "Reason: compute1: the firewall"),
        ("cloud-metadata-rejected-by-firewall", "web2", 2, "not known yet; no fault", "ok metadata", "Reason: the VM"),
        ("cloud-path-mtu-1400", "web1", 2, OPERATOR, "!! tunnels at fault", "Reason: full-size packets"),
        ("cloud2-uplink-unbound", "web1", 2, OPERATOR, "!! egress at fault", "Reason: gw1 has no uplink binding"),
        ("cloud2-tunnel-one-way", "web1", 2, "not known yet", "? tunnels unknown", "Reason: not checked: whether"),
    ],
)
def test_the_whole_real_cloud(name, vm, code, action, stage, reason, in_process):
    record = unpack(name, in_process.path / name)
    ended, stages, verdict = locate(in_process, record, vm)
    assert (ended, verdict[: len(action)]) == (code, action), verdict
    assert stage in stages
    assert reason in verdict
    assert "r-alpha" in (record / "locate.html").read_text("utf-8").partition("</section>")[0].partition('class="drawing"')[2]


def test_a_working_vm_is_not_healthy_after_an_undo_that_was_not_confirmed():
    verdict = decide([Stage("tap", Status.WORKS, "it is up")])
    assert verdict.outcome == "healthy"
    verdict = verdict.with_unconfirmed_undo("compute1")
    assert (verdict.outcome, verdict.owner, "in place on compute1" in verdict.summary) == ("incomplete", OPERATOR, True)


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("variant", "vm", "service", "expected"),
    [
        ("healthy", "web1", "tcp/80", None),
        ("healthy", "web1", "tcp/25", ("ingress", Status.BROKEN, "tenant")),
        ("rule-missing", "web1", "", ("ingress", Status.BROKEN, "operator")),
        ("port-down", "db1", "", ("binding", Status.BROKEN, "tenant")),
        ("router-down", "web1", "", ("gateway", Status.BROKEN, "tenant")),
        ("dhcp-disabled", "web1", "", ("dhcp", Status.LIMITED, "tenant")),
        ("snat-disabled", "web2", "", ("egress", Status.LIMITED, "tenant")),
        ("blackhole-route", "db1", "", ("egress", Status.BROKEN, "operator")),
        ("chains-by-hand", "web1", "", ("ingress", Status.LIMITED, "operator")),
    ],
)
def test_only_what_neutron_was_told_is_the_tenants(variant, vm, service, expected):
    assert first_problem(recorded_cloud.topology(variant), vm, service) == expected


def test_a_port_that_is_down_in_midonet_only_is_the_operators():
    topology = recorded_cloud.topology_of(recorded_cloud.listings())
    topology.ports[recorded_cloud.uuid("port:db1")].admin_up = False
    assert first_problem(topology, "db1", "") == ("binding", Status.BROKEN, "operator")


@pytest.mark.parametrize(("is_in_neutron", "owner"), [(True, "tenant"), (False, "operator")])
def test_a_dead_route_is_the_tenants_if_neutron_has_it(is_in_neutron, owner):
    topology = recorded_cloud.topology_of(recorded_cloud.listings())
    router = recorded_cloud.uuid("router:r-alpha")
    route = topology.routers[router].routes.known[0]
    topology.neutron.routers[router].routes = [route] if is_in_neutron else []
    vm = resolve_endpoint(topology, "web1")
    subject = {"kind": "object", "host": "", "name": "route", "key": route.id}
    finding = {"check": "topology.promises", "subject": subject, "values": {"vm_ports": [vm["port"]]}, "message": "", "remedy": ""}
    diagnosis = {"functions": [], "causes": [{"findings": [finding]}], "warnings": [], "unknown": [], "provisional": []}
    [stage] = Faults(topology, diagnosis, vm, None, []).port_problem_stages("topology")
    assert (stage.status, stage.owner) == (Status.BROKEN, owner)


def first_problem(topology, vm: str, service: str):
    port = PortEvidence(resolve_endpoint(topology, vm), None, [], None, None, [])
    no_findings = {"functions": [], "causes": [], "warnings": [], "unknown": [], "provisional": []}
    [stages] = evaluate_vm_status(topology, no_findings, [port], parse_service(service) if service else ANY).stages
    return next(((stage.name, stage.status, stage.owner) for stage in stages if stage.owner), None)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("state", "probe", "code", "action", "words"),
    [
        ("running", "sent 1 taken 1 answer {mac}", 0, "none", "has its address"),
        ("running", "sent 6 taken 6 answer none", 2, INSIDE_VM, "does not have that address"),
        ("running", "sent 6 taken 1 answer none", 2, INSIDE_VM, "does not read"),
        ("running", "sent 1 taken 1 answer 02:00:00:00:00:01", 2, INSIDE_VM, "back to {mac}"),
        ("running", "sent 6 taken 6 answer no", 2, "not known yet", "midonet_probe=true"),
        ("paused", "sent 6 taken 1 answer none", 2, TENANT, "is paused"),
        ("link_down", "sent 6 taken 6 answer none", 2, OPERATOR, "domif-setlink"),
    ],
)
def test_silence_is_the_vms_matter_only_if_it_runs(state, probe, code, action, words, in_process):
    fleet_state, _expected = generate.fleet(10, "v5", 1, laid=(), ports=20, nameless=True)
    for host in fleet_state.fleet.of("compute"):
        for simulated in host.vms:
            simulated.guest = state
    generate.write(simulate.fleet_state(fleet_state.fleet), in_process.path / "record")
    record = Record.open(in_process.path / "record")
    vm = resolve_endpoint(topology_of(record), "t0/web1")
    printed = f"{vm['interface']} 0.0.0.0 {vm['addresses'][0]} arp {probe.format_map(vm)}\n"
    record.add_evidence("compute01", [Output("vm.ask", 3, exit_code=0, stdout=printed)])
    ended, stages, verdict = locate(in_process, record.path, "t0/web1")
    assert (ended, verdict[: len(action)]) == (code, action), verdict
    assert words.format_map(vm) in stages + verdict


@pytest.mark.parametrize(
    ("to_gateway", "to_outside", "arp_target", "expected"),
    [
        ("accepted", "accepted", None, (Status.WORKS, None, "answers tcp/80")),
        ("forwarded", "forwarded", None, (Status.WORKS, None, "passes tcp/80 on")),
        ("refused", "refused", None, (Status.SUSPECT, "guest", "nothing listens")),
        (None, None, None, (Status.SUSPECT, "guest", "firewall")),
        ("accepted", None, None, (Status.SUSPECT, "guest", "no default route")),
        ("accepted", None, "10.0.1.254", (Status.SUSPECT, "guest", "no ARP reply for 10.0.1.254")),
        (None, None, "10.0.1.1", (Status.SUSPECT, "operator", "MidoNet does not answer")),
    ],
)
def test_what_a_vms_replies_show(to_gateway, to_outside, arp_target, expected):
    topology = recorded_cloud.topology()
    vm = resolve_endpoint(topology, "web1")
    answers = {"10.0.1.1": to_gateway, "192.0.2.200": to_outside}
    probes = [VmProbe("tap", source, "10.0.1.11", "tcp/80", 6, 12, answer) for source, answer in answers.items()]
    probes += [VmProbe("tap", "10.0.1.11", arp_target, "arp", 3, 12, None)] if arp_target else []
    stage = reply_stage(Network(topology, vm, None, simulate_prerequisites(topology, vm, ANY, DropExplainer(topology)), ANY), probes)
    assert (stage.status, stage.owner) == expected[:2]
    assert expected[2] in stage.text


def test_a_tenants_mistake_does_not_hide_an_outage():
    owners = ("tenant", "tenant", "operator")
    verdict = decide([Stage("gateway", Status.BROKEN, "", owner) for owner in owners])
    assert [stage.owner for stage in verdict.deciding] == ["tenant", "operator"]


@pytest.mark.parametrize("status", Status)
def test_what_is_limited_or_unconfirmed_is_not_healthy(status):
    is_healthy = decide([Stage("ingress", status, "", "tenant")]).outcome == "healthy"
    assert is_healthy == (status in (Status.WORKS, Status.SKIPPED, Status.WARNING))


@pytest.mark.parametrize("active", [True, False])
def test_an_inactive_port_is_not_probed(active):
    topology = recorded_cloud.topology()
    ports = find_attachments(topology, {}, {**resolve_endpoint(topology, "web1"), "active": active}, "compute1")
    assert any(plan_vm_probes(topology, ports, ANY)) == active


def test_a_vm_without_an_egress_rule_still_has_its_replies_checked(in_process):
    record = Record.open(unpack("cloud-healthy", in_process.path / "record"))
    vm = resolve_endpoint(topology_of(record), "db2")
    answers = [("0.0.0.0", "arp", vm["mac"]), ("192.0.2.200", "icmp", "accepted")]
    lines = [f"{vm['interface']} {source} {vm['addresses'][0]} {kind} sent 1 taken 1 answer {answer}\n" for source, kind, answer in answers]
    record.add_evidence(vm["host"], [Output("vm.ask", 3, exit_code=0, stdout="".join(lines))])
    _code, stages, verdict = locate(in_process, record.path, "db2")
    assert "ok replies" in stages
    assert f"NETWORK {vm['security_groups'][0]}`" in verdict


def test_one_port_with_a_floating_ip_is_enough():
    private, public = Stage("ingress", Status.LIMITED, "", "tenant"), Stage("ingress", Status.WORKS, "")
    assert [decide(stages).owner for stages in ([private], [private, public])] == ["tenant", None]


@pytest.mark.parametrize(
    ("vm", "heading"), [("9a56d4f9-e1b1-4f3c-93df-267e56e16a02", "acme/db2"), ("10.0.2.12", "acme/db2 at 10.0.2.12")], ids=["ID", "address"]
)
def test_the_pages_name_the_vm_and_set_the_fix_apart(vm, heading, in_process):
    record = unpack("demo-broken", in_process.path)
    locate(in_process, record, vm)
    page = (record / "locate.html").read_text("utf-8")
    assert f"<h1>{heading}</h1>" in page
    assert "<dt>fix</dt><dd>Run " in page
    in_process.read_record("trace", {"midonet_record": str(record), "midonet_from": "web1", "midonet_to": vm})
    assert f"acme/web1 → {heading}</h1>" in (record / "trace.html").read_text("utf-8")
