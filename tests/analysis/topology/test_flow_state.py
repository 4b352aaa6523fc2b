# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test replies through another gateway on variants of a real cloud (tests/recorded/gateways/NOTES.md), and on generated ones.

A reply may enter by another gateway than the one by which its request left. That gateway has the connection's state only if both uplinks
are in a stateful port group. db1 runs on gw1, and the other VMs on a compute host. web1 has a floating IP, and app1 uses SNAT.
"""

from __future__ import annotations

import subprocess

import printed_commands
import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import host_facts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.endpoint import outside
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import TCP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare import topology_diff
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace import diagnose
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.conclude.result import render_result
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.tool_results import read_tool_results
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import intent
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.audit import Kind
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.resolve import resolve_vm
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.show_object import object_by_source
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Condition, PortGroup, Rule
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.gaps import gaps
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.running_vms import RunningVms
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import Question, ask
from simulator import generate
from simulator.printers import nsdb, rest
from simulator.topology import api

from tests.support.clouds import recorded_cloud
from tests.support.clouds.known_clouds import editable_topology, real_analysis, real_topology
from tests.support.clouds.small_neutron_cloud import HTTP

GROUP = "68283e59-e9ca-4888-b265-4dfeceee61d9"  # the edge router's stateful port group
GW1, GW2 = "6a437695-c596-4871-9d28-3ea59a942e37", "bddcd50f-ce22-402d-aef9-e363399072a3"  # the uplinks' ports
EVERY_VM = {"web1", "app1", "shop1", "db1"}
ADD_GW2 = f"`midonet-cli -e port-group {GROUP} add member port {GW2}`"


@pytest.fixture
def cloud():
    """Return a fresh topology in which the uplink of gw2 is outside the group."""
    return editable_topology("ha-uplink-not-in-group")


def faults(topology):
    return [problem for problem in intent.problems(topology) if problem.kind in (Kind.BROKEN, Kind.NOT_COMPUTED)]


def vms_that_lose_replies(topology):
    """Return the VMs that lose some connections, after checking that header space analysis and the simulator agree."""
    vms = RunningVms(topology).running
    by_sets = {vm.name for fault in faults(topology) for vm in vms if vm.port_id in fault.vms}
    verdicts = {vm.name: ask(topology, Question(vm.endpoint(), outside(), HTTP)).verdict.value for vm in vms}
    assert verdicts == {name: "depends" if name in by_sets else "reaches" for name in EVERY_VM}
    return by_sets


def port_of(topology, name):
    return next(topology.ports[port.id] for port in topology.neutron.ports.values() if port.name == name)


def withdraw(topology, uplink):
    """End the BGP sessions of an uplink, and remove the routes that it has learned."""
    port = topology.ports[uplink]
    port.bgp_sessions = None
    port.device.routes.fill(route for route in port.device.routes.known if not (route.learned and route.port_id == uplink))


def test_the_healthy_cloud_loses_no_replies():
    assert not vms_that_lose_replies(real_topology("ha-healthy"))


@pytest.mark.parametrize("left_out", [["gw2"], ["gw1"], ["gw1", "gw2"]], ids=" and ".join)
def test_uplinks_outside_the_group_are_one_fault_that_names_them(cloud, left_out):
    uplinks = {"gw1": GW1, "gw2": GW2}
    cloud.port_groups[GROUP].members.fill([port for host, port in uplinks.items() if host not in left_out])
    [fault] = faults(cloud)
    for host, port in uplinks.items():
        assert (f"uplink eth1 on {host}" in fault.text) == (host in left_out)
        assert (f"port-group {GROUP} add member port {port}" in fault.fix) == (host in left_out)
    assert "some connections" in fault.text
    assert list(fault.functions) == ["outside"]
    assert vms_that_lose_replies(cloud) == EVERY_VM


def run_with_fake_cli(command, directory):
    """Run a command with a midonet-cli that creates objects with the ID NEW, and return the arguments of its other calls."""
    (directory / "midonet-cli").write_text('#!/bin/sh\ncase $3 in create) echo NEW ;; *) echo "$*" ;; esac\n')
    (directory / "midonet-cli").chmod(0o755)
    return subprocess.check_output(["sh", "-c", command], env={"PATH": f"{directory}:/usr/bin:/bin"}, text=True).splitlines()


@pytest.mark.parametrize("group", ["stateless", "missing"])
def test_without_a_stateful_group_the_fix_creates_one_with_both_uplinks(cloud, group, tmp_path):
    cloud.port_groups[GROUP].members.fill([GW1, GW2])
    cloud.port_groups[GROUP].stateful = False
    if group == "missing":
        del cloud.port_groups[GROUP]
    [fault] = faults(cloud)
    assert not list(printed_commands.flaws_of_fix(fault.fix))
    command = fault.fix.split("`")[1]
    assert run_with_fake_cli(command, tmp_path) == [f"-e port-group NEW add member port {GW1}", f"-e port-group NEW add member port {GW2}"]


def test_the_proof_shows_the_groups_of_both_uplinks(cloud):
    assert object_by_source(cloud, GW2)["midonet"]["stateful_groups"] == {"eth1 on gw1": [GROUP], "eth1 on gw2": ["none"]}


def test_connections_from_outside_work_although_an_uplink_is_outside_the_group(cloud):
    """203.0.113.21 is the floating IP of web1."""
    web = next(vm for vm in RunningVms(cloud).running if vm.name == "web1")
    assert ask(cloud, Question(outside(), web.endpoint("203.0.113.21"), HTTP)).verdict.value == "reaches"


def test_uplinks_on_one_host_need_no_group(cloud):
    cloud.ports[GW2].host_id = cloud.ports[GW1].host_id
    assert not vms_that_lose_replies(cloud)


@pytest.mark.parametrize("uplink", [GW1, GW2])
def test_a_withdrawn_uplink_gets_no_replies(cloud, uplink):
    withdraw(cloud, uplink)
    assert not vms_that_lose_replies(cloud)


@pytest.mark.parametrize("field", ["active", "admin_up"])
def test_an_uplink_that_is_down_gets_no_replies(cloud, field):
    setattr(cloud.ports[GW2], field, False)
    assert not faults(cloud)


def test_a_vm_on_the_gateway_that_gets_all_stray_replies_loses_none(cloud):
    """All requests leave by gw2, and replies may enter by gw1, which has the state of its own VM db1."""
    sessions = cloud.ports[GW1].bgp_sessions
    withdraw(cloud, GW1)
    cloud.ports[GW1].bgp_sessions = sessions  # it announces, but has learned no route
    assert vms_that_lose_replies(cloud) == EVERY_VM - {"db1"}


def test_without_port_security_only_snat_needs_state(cloud):
    """Without its filters, web1 needs no state, because its floating IP is static NAT. app1 still needs it for SNAT."""
    for name in ("web1", "app1"):
        port_of(cloud, name).in_filter = port_of(cloud, name).out_filter = None
    assert vms_that_lose_replies(cloud) == EVERY_VM - {"web1"}


@pytest.mark.parametrize(("extra_weight", "expected"), [(0, EVERY_VM), (1, set())])
def test_static_uplinks_need_the_group_only_if_their_routes_have_equal_weights(cloud, extra_weight, expected):
    """With a higher weight, gw2 is a standby, and is taken to get no replies."""
    edge = cloud.ports[GW2].device
    edge.bgp_peers.fill([])
    vars(cloud).pop("bgp_peers", None)  # loading has cached them
    for route in edge.routes.known:
        route.learned = False
        if route.port_id == GW2:
            route.weight += extra_weight
    assert vms_that_lose_replies(cloud) == expected


def test_a_deliberate_filter_of_replies_does_not_take_the_blame(cloud):
    rules = cloud.rules_of(chain := cloud.ports[GW1].device.in_filter)
    rules.fill([Rule(id="filter", chain_id=chain, position=1, type="drop", condition=Condition(protocol=TCP, source_ports=[1, 500]))])
    [fault] = faults(cloud)
    assert ADD_GW2 in fault.fix


def test_compare_names_the_uplink_that_left_the_group(cloud):
    comparison = topology_diff.changes(real_topology("ha-healthy"), cloud)
    assert not comparison.contradicted
    assert {source.name for change in comparison.changes for source in change.sources} == EVERY_VM
    for change in comparison.changes:
        assert change.kind == "lost"
        assert change.on_some_paths
        assert change.cause.edit.text.partition(";")[0] == "the stateful port group of router edge lacks uplink eth1 on gw2"


@pytest.mark.parametrize(
    ("knows_the_group", "has_captures", "fix"),
    [
        pytest.param(False, True, "stateful port group", id="only captures"),
        pytest.param(True, True, ADD_GW2, id="the group and captures"),
        pytest.param(True, False, ADD_GW2, id="only the group"),
    ],
)
def test_a_real_trace_whose_replies_are_lost_blames_the_group_and_not_the_tunnels(knows_the_group, has_captures, fix):
    record = real_analysis("ha-uplink-not-in-group-trace").record
    topology = editable_topology("ha-uplink-not-in-group-trace")
    if knows_the_group:  # the record has no port groups
        topology.port_groups.fill([PortGroup(GROUP, stateful=True)])
        topology.port_groups[GROUP].members.fill([GW1])
    app1, external = (resolve_vm(topology, name)[0] for name in ("10.0.2.12", "external"))  # 10.0.2.12 is app1
    facts = {host: host_facts.facts_of(record, host) for host in ("compute1", "gw1", "gw2")}
    captures = {host: read_tool_results(record.outputs(host), [app1, external], {}) for host in facts} if has_captures else {}

    result = render_result(diagnose.diagnose_trace(topology, facts, (app1, "compute1"), (external, None), HTTP, captures))
    assert result["outcome"] == "broken"
    assert "tunnel" not in result["answer"] + result["fix"]
    assert fix in result["fix"]


def generated(generation):
    """Return the API of a generated fleet that has an uplink outside its stateful group."""
    return api(generate.fleet(8, generation, 1, ("S79",), laid=())[0])


def read(server, source, edit=str):
    """Load a generated topology from "nsdb", a "part" of NSDB, or the "api". `edit` may change the text of each output."""
    if source == "api":
        texts = {"topology.rest": rest.lists(server), "topology.rules": rest.rules(server), "topology.subnets": rest.subnets(server)}
    else:
        names = [server.objects["dhcp_hosts"][0]["ipAddr"]] if source == "part" else []
        texts = {"topology.nsdb": nsdb.snapshot(nsdb.tree(server.objects, server.generation), names=names)[0]}
    outputs = [Output(command, exit_code=0, stdout=edit(text)) for command, text in texts.items()]
    return recorded_cloud.from_outputs(list(Pseudonymiser(b"key").scrub_all(outputs, recorded_cloud.COMMANDS, 30)))


@pytest.mark.parametrize("stateful", [True, False])
@pytest.mark.parametrize(("generation", "source"), [("legacy", "nsdb"), ("legacy", "api"), ("v5", "nsdb"), ("v5", "api"), ("v5", "part")])
def test_each_source_reads_whether_the_group_of_the_uplinks_is_stateful(generation, source, stateful):
    server = generated(generation)
    [group] = server.objects["port_groups"]
    group["stateful"] = stateful
    uplinks = [port for port in server.objects["ports"] if "bgpStatus" in port]
    server.objects["group_ports"] = [{"portGroupId": group["id"], "portId": port["id"]} for port in uplinks]
    found = faults(read(server, source))
    assert len(found) == (0 if stateful else 1)
    assert all("has no stateful port group" in fault.text for fault in found)


def test_on_2015_06_an_uplink_that_announces_only_other_networks_needs_no_group():
    """In that release each BGP session has its own networks. This uplink then gets no replies, and has no routes for requests."""
    topology = read(generated("legacy"), "nsdb")
    [fault] = faults(topology)
    gateway = topology.ports[fault.subject.id].host_id
    for peer in topology.bgp_peers.known:
        if topology.ports[peer.port_id].host_id == gateway:
            peer.bgp_networks.known[0].network = "192.0.2.0/24"
            withdraw(topology, peer.port_id)
    assert not faults(topology)


@pytest.mark.parametrize(
    ("failed_request", "gap"), [("/port_groups", "the list of port groups"), ("/port_groups/{id}/ports", "the members of 1 of 1 groups")]
)
def test_a_failed_request_for_port_groups_is_a_gap_and_no_fault(failed_request, gap):
    server = generated("v5")
    path = failed_request.format(id=server.objects["port_groups"][0]["id"])
    topology = read(server, "api", edit=lambda text: text.replace(f"{path}\nHTTP/1.1 200", f"{path}\nHTTP/1.1 500"))
    assert gaps(topology) == [gap]
    assert faults(topology) == []
