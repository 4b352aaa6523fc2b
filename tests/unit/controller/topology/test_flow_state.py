# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test replies through another gateway on variants of a real cloud (tests/recorded/gateways/NOTES.md), and on generated ones."""

from __future__ import annotations

import subprocess

import printed_commands
import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import host_facts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.endpoint import outside
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import diff, intent
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.audit import Kind
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.show_object import object_by_source
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Condition, PortGroup, Rule
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.gaps import gaps
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.running_vms import RunningVms
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import Question, ask
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace import diagnose
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.conclude.result import render_result
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.endpoints.resolve import resolve_vm
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.tool_results import read_tool_results
from real_records import extract_recording
from simulator import generate
from simulator.printers import nsdb, rest
from simulator.topology import api

from tests.support.clouds import recorded_cloud
from tests.support.clouds.small_neutron_cloud import HTTP

GROUP = "68283e59-e9ca-4888-b265-4dfeceee61d9"
GW1, GW2 = "6a437695-c596-4871-9d28-3ea59a942e37", "bddcd50f-ce22-402d-aef9-e363399072a3"
EVERY_VM = {"web1", "app1", "shop1", "db1"}
ADD_GW2 = f"`midonet-cli -e port-group {GROUP} add member port {GW2}`"


@pytest.fixture(name="record", scope="module")
def record_fixture(tmp_path_factory):
    root = tmp_path_factory.mktemp("gateways")

    def opened(name):
        if not (root / name).exists():
            extract_recording(recorded_cloud.RECORDED.parent / f"gateways/records/ha-{name}.tar.xz", root / name)
        return Record.open(next((root / name).rglob("hosts")).parent)

    return opened


@pytest.fixture(name="cloud")
def cloud_fixture(record):
    """Return the topology in which the uplink of gw2 is outside the group."""
    return host_facts.topology_of(record("uplink-not-in-group"))


def faults(topology):
    return [problem for problem in intent.problems(topology) if problem.kind in (Kind.BROKEN, Kind.NOT_COMPUTED)]


def affected(topology):
    """Return the VMs that lose some connections, after checking that header space analysis and the simulator agree."""
    vms = RunningVms(topology).running
    by_sets = {vm.name for fault in faults(topology) for vm in vms if vm.port_id in fault.vms}
    verdicts = {vm.name: ask(topology, Question(vm.endpoint(), outside(), HTTP)).verdict.value for vm in vms}
    assert verdicts == {name: "depends" if name in by_sets else "reaches" for name in EVERY_VM}
    return by_sets


def port_of(topology, name):
    return next(topology.ports[port.id] for port in topology.neutron.ports.values() if port.name == name)


def withdraw(topology, uplink):
    port = topology.ports[uplink]
    port.bgp_sessions = None
    port.device.routes.fill(route for route in port.device.routes.known if not (route.learned and route.port_id == uplink))


def test_the_healthy_cloud_loses_nothing(record):
    assert not affected(host_facts.topology_of(record("healthy")))


@pytest.mark.parametrize(("members", "named"), [([GW1], ["gw2"]), ([GW2], ["gw1"]), ([], ["gw1", "gw2"])])
def test_uplinks_outside_the_group_are_one_fault(cloud, members, named):
    cloud.port_groups[GROUP].members.fill(members)
    [fault] = faults(cloud)
    assert [host for host in ("gw1", "gw2") if f"uplink eth1 on {host}" in fault.text] == named
    assert {port for port in (GW1, GW2) if f"port-group {GROUP} add member port {port}" in fault.fix} == {GW1, GW2} - set(members)
    assert "some connections" in fault.text
    assert (fault.function, affected(cloud)) == ("outside", EVERY_VM)


@pytest.mark.parametrize("exists", [True, False])
def test_without_a_stateful_group_the_fix_creates_one(cloud, exists, tmp_path):
    cloud.port_groups[GROUP].members.fill([GW1, GW2])
    cloud.port_groups[GROUP].stateful = False
    if not exists:
        del cloud.port_groups[GROUP]
    [fault] = faults(cloud)
    assert not list(printed_commands.flaws_of_fix(fault.fix))
    (tmp_path / "midonet-cli").write_text('#!/bin/sh\ncase $3 in create) echo NEW ;; *) echo "$*" ;; esac\n')
    (tmp_path / "midonet-cli").chmod(0o755)
    calls = subprocess.check_output(["sh", "-c", fault.fix.split("`")[1]], env={"PATH": f"{tmp_path}:/usr/bin:/bin"}, text=True)
    assert calls.splitlines() == [f"-e port-group NEW add member port {port}" for port in (GW1, GW2)]


def test_the_proof_shows_the_groups_of_both_uplinks(cloud):
    assert object_by_source(cloud, GW2)["midonet"]["stateful_groups"] == {"eth1 on gw1": [GROUP], "eth1 on gw2": ["none"]}


def test_connections_from_outside_work(cloud):
    web = next(vm for vm in RunningVms(cloud).running if vm.name == "web1")
    assert ask(cloud, Question(outside(), web.endpoint("203.0.113.21"), HTTP)).verdict.value == "reaches"


def test_uplinks_on_one_host_need_no_group(cloud):
    cloud.ports[GW2].host_id = cloud.ports[GW1].host_id
    assert not affected(cloud)


@pytest.mark.parametrize("uplink", [GW1, GW2])
def test_a_withdrawn_uplink_gets_no_replies(cloud, uplink):
    withdraw(cloud, uplink)
    assert not affected(cloud)


@pytest.mark.parametrize("field", ["active", "admin_up"])
def test_an_uplink_that_is_down_gets_no_replies(cloud, field):
    setattr(cloud.ports[GW2], field, False)
    assert not faults(cloud)


def test_a_gateway_has_the_state_of_its_own_vms(cloud):
    sessions = cloud.ports[GW1].bgp_sessions
    withdraw(cloud, GW1)
    cloud.ports[GW1].bgp_sessions = sessions  # it announces, but has learned no route
    assert affected(cloud) == EVERY_VM - {"db1"}


def test_without_port_security_only_snat_needs_state(cloud):
    for name in ("web1", "app1"):
        port_of(cloud, name).in_filter = port_of(cloud, name).out_filter = None
    assert affected(cloud) == EVERY_VM - {"web1"}


@pytest.mark.parametrize(("extra_weight", "expected"), [(0, EVERY_VM), (1, set())])
def test_static_uplinks_share_replies_only_with_equal_routes(cloud, extra_weight, expected):
    edge = cloud.ports[GW2].device
    edge.bgp_peers.fill([])
    vars(cloud).pop("bgp_peers", None)
    for route in edge.routes.known:
        route.learned = False
        route.weight += extra_weight * (route.port_id == GW2)
    assert affected(cloud) == expected


def test_a_deliberate_filter_of_replies_does_not_take_the_blame(cloud):
    rules = cloud.rules_of(chain := cloud.ports[GW1].device.in_filter)
    rules.fill([Rule(id="filter", chain_id=chain, position=1, type="drop", condition=Condition(protocol=6, source_ports=[1, 500]))])
    [fault] = faults(cloud)
    assert ADD_GW2 in fault.fix


def test_compare_names_the_group(record, cloud):
    found = diff.changes(host_facts.topology_of(record("healthy")), cloud)
    assert not found.contradicted
    assert {source.name for change in found.changes for source in change.sources} == EVERY_VM
    assert {(change.kind, change.on_some_paths, change.cause.edit.text.partition(";")[0]) for change in found.changes} == {
        ("lost", True, "the stateful port group of router edge lacks uplink eth1 on gw2")
    }


@pytest.mark.parametrize(("has_groups", "has_captures"), [(False, True), (True, True), (True, False)])
def test_a_trace_does_not_blame_the_tunnels(record, has_groups, has_captures):
    traced = record("uplink-not-in-group-trace")
    topology = host_facts.topology_of(traced)
    if has_groups:  # the record has none
        topology.port_groups.fill([PortGroup(GROUP, stateful=True)])
        topology.port_groups[GROUP].members.fill([GW1])
    ends = [resolve_vm(topology, name)[0] for name in ("10.0.2.12", "external")]
    facts = {host: host_facts.facts_of(traced, host) for host in ("compute1", "gw1", "gw2")}
    tools = {host: read_tool_results(traced.outputs(host), ends, {}) for host in facts if has_captures}
    result = render_result(diagnose.diagnose_trace(topology, facts, (ends[0], "compute1"), (ends[1], None), HTTP, tools))
    assert result["outcome"] == "broken"
    assert "tunnel" not in result["answer"] + result["fix"]
    assert (ADD_GW2 if has_groups else "stateful port group") in result["fix"]


def generated(generation):
    return api(generate.fleet(8, generation, 1, ("S79",), laid=())[0])


def read(server, source, edit=str):
    if source == "api":
        texts = {"topology.rest": rest.lists(server), "topology.rules": rest.rules(server), "topology.subnets": rest.subnets(server)}
    else:
        names = [server.objects["dhcp_hosts"][0]["ipAddr"]] if source == "part" else []
        texts = {"topology.nsdb": nsdb.snapshot(nsdb.tree(server.objects, server.generation), names=names)[0]}
    outputs = [Output(command, exit_code=0, stdout=edit(text)) for command, text in texts.items()]
    return recorded_cloud.from_outputs(list(Pseudonymiser(b"key").scrub_all(outputs, recorded_cloud.COMMANDS, 30)))


@pytest.mark.parametrize("stateful", [True, False])
@pytest.mark.parametrize(("generation", "source"), [("legacy", "nsdb"), ("legacy", "api"), ("v5", "nsdb"), ("v5", "api"), ("v5", "part")])
def test_each_source_reads_the_flag(generation, source, stateful):
    server = generated(generation)
    [group] = server.objects["port_groups"]
    group["stateful"] = stateful
    uplinks = [port for port in server.objects["ports"] if "bgpStatus" in port]
    server.objects["group_ports"] = [{"portGroupId": group["id"], "portId": port["id"]} for port in uplinks]
    assert ["has no stateful port group" in fault.text for fault in faults(read(server, source))] == ([] if stateful else [True])


def test_a_session_of_2015_06_attracts_only_its_own_networks():
    topology = read(generated("legacy"), "nsdb")
    [fault] = faults(topology)
    gateway = topology.ports[fault.subject.id].host_id
    for peer in topology.bgp_peers.known:
        if topology.ports[peer.port_id].host_id == gateway:
            peer.bgp_networks.known[0].network = "192.0.2.0/24"
            withdraw(topology, peer.port_id)
    assert not faults(topology)


@pytest.mark.parametrize(("path", "gap"), [("/port_groups", "the list of port groups"), ("/ports", "the members of 1 of 1 groups")])
def test_a_failed_request_is_a_gap_and_no_fault(path, gap):
    server = generated("v5")
    path = path.replace("/ports", f"/port_groups/{server.objects['port_groups'][0]['id']}/ports")
    topology = read(server, "api", lambda text: text.replace(f"{path}\nHTTP/1.1 200", f"{path}\nHTTP/1.1 500"))
    assert (gaps(topology), faults(topology)) == ([gap], [])
