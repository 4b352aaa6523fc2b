# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The commands, return values and documentation of the modules that collect from one host. tests/analysis runs them on whole fleets."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any
from unittest.mock import Mock

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.action.flows_info import missing_python
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts, subsets
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import on_host
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import host as task_host
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import info, info_query, midonet_facts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.host import HostOutput
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import loaders
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.errors import UserError
from generate_info_modules import document
from msgspec.structs import replace

from tests.support import ROOT
from tests.support.clouds.topology_sketch import built
from tests.support.runs.info_modules import ACTION, MODULES, CollectorCall, observe_collector, run_module, variables_of
from tests.support.runs.replays import BROKEN_RECORD


@pytest.fixture
def collector_calls(monkeypatch: pytest.MonkeyPatch) -> list[CollectorCall]:
    return observe_collector(monkeypatch)


def let_host_answer(monkeypatch: pytest.MonkeyPatch, answer: HostOutput) -> None:
    monkeypatch.setattr(task_host, "collect_or_replay", Mock(return_value=answer))


# ---- documentation


def undescribed(values: dict[str, Any], place: str = "") -> Iterator[str]:
    """Yield the return values that lack a description or a type. Those at the top must also say when they are returned."""
    for key, value in values.items():
        if not value.get("description") or not value.get("type") or not (place or value.get("returned")):
            yield f"{place}.{key}"
        yield from undescribed(value.get("contains", {}), f"{place}.{key}")


@pytest.mark.parametrize("name", MODULES)
def test_every_return_value_is_described(name):
    assert list(undescribed(document(name, "RETURN"))) == []


@pytest.mark.parametrize("name", MODULES)
def test_the_first_example_calls_the_module_and_the_others_use_its_result(name):
    first, *others = document(name, "EXAMPLES")
    assert f"midonet.diagnostics.{name}" in first
    assert others
    assert all(first["register"] in str(task) for task in others)


def test_the_action_group_info_has_all_modules_that_collect():
    groups = yaml.safe_load((ROOT / "meta/runtime.yml").read_text())["action_groups"]
    documented_as_members = {path.stem for path in ROOT.glob("plugins/modules/*.py") if "attributes.actiongroup_info" in path.read_text()}
    assert set(groups["info"]) == documented_as_members == {*MODULES, "midonet_facts", "reachability_info"}


# ---- all *_info modules


@pytest.mark.parametrize("name", ["ping_info", "host_bindings_info", "tunnel_zone_info", "zookeeper_info"])
def test_a_quick_module_starts_no_slow_program(name):
    command_ids = info_query.commands_of(info.QUERIES[name])
    scripts = str([command.commands for command in loaders.commands() if command.id in command_ids])
    assert re.findall("mm-dpctl|nodetool|midonet-cli", scripts) == []


def test_a_host_that_was_not_reached_is_unreachable(monkeypatch):
    let_host_answer(monkeypatch, HostOutput("not_reached", "no way"))
    assert run_module("datapath_info", {"inventory_hostname": "a"}) == {"changed": False, "unreachable": True, "msg": "no way"}


def test_a_missing_program_makes_the_facts_unknown_and_does_not_fail_the_task(monkeypatch):
    not_found = Output("overlay.datapath", state="failed", exit_code=127, stderr="sh: mm-dpctl: not found")
    let_host_answer(monkeypatch, HostOutput("complete", outputs=(not_found,)))
    result = run_module("datapath_info", {"inventory_hostname": "a"})
    assert result["datapath"] is None
    assert result["about"]["datapath"]["state"] == "unknown"
    assert "command not found" in result["about"]["datapath"]["reason"]


def test_a_crash_while_building_the_facts_is_raised(monkeypatch):
    monkeypatch.setattr(facts.SUBSYSTEMS["datapath"], "build", Mock(side_effect=ZeroDivisionError("planted")))
    with pytest.raises(RuntimeError, match="ZeroDivisionError: planted"):
        run_module("datapath_info", variables_of("compute1"))


def test_skipping_all_commands_makes_the_facts_unknown():
    assert run_module("zookeeper_info", variables_of("zk1"))["zookeeper"]
    assert run_module("zookeeper_info", variables_of("zk1", midonet_skip_evidence="*"))["about"]["state"] == "unknown"


# The facts have read two commands. The module has left out a.b on purpose, and c.d has failed.
LEFT_OUT = {"kind": "not_collected", "command_id": "a.b", "text": "a.b was not collected"}
FAILED = {"kind": "failed", "command_id": "c.d", "text": "c.d command not found"}
ABOUT = {
    "state": "partial",
    "gaps": [LEFT_OUT, FAILED],
    "reason": "a.b was not collected; c.d command not found",
    "evidence": ["a.b", "c.d"],
    "unread": 0,
    "crash": None,
}


def test_a_command_that_a_module_leaves_out_is_not_listed_as_missing():
    assert info_query._ignore_left_out(ABOUT, ("a.b",)) == {
        **ABOUT,
        "reason": "c.d command not found",
        "gaps": [FAILED],
        "evidence": ["c.d"],
    }


def test_a_failed_command_is_listed_even_if_the_module_could_have_left_it_out():
    about = info_query._ignore_left_out(ABOUT, ("a.b", "c.d"))
    assert (about["state"], about["reason"]) == ("partial", "c.d command not found")


@pytest.mark.parametrize(("other_gap", "state"), [({}, "known"), ({"unread": 1}, "partial"), ({"state": "unknown"}, "unknown")])
def test_facts_are_known_if_their_only_gap_is_a_command_that_was_left_out(other_gap, state):
    about = {**ABOUT, "reason": "a.b was not collected", "gaps": [LEFT_OUT], **other_gap}
    assert info_query._ignore_left_out(about, ("a.b",))["state"] == state


# ---- single modules


def test_nsdb_info_reads_the_configuration_and_then_connects_to_its_servers(collector_calls):
    """The two addresses are the Cassandra servers in the configuration of compute1."""
    run_module("nsdb_info", variables_of("compute1"))
    first, second = collector_calls
    assert first == CollectorCall(1, ["agent.config", "agent.log", "agent.settings", "api.log", "nsdb.sessions"], {})
    assert (second.round, second.command_ids) == (2, ["nsdb.cassandra_connect", "nsdb.zookeeper_connect"])
    assert second.params["cassandra_servers"] == ["172.16.1.16:9042", "172.16.2.17:9042"]


@pytest.mark.parametrize(("in_mn_conf", "tested"), [(["172.16.1.16:9042"], ["172.16.1.16:9042"]), (["127.0.0.1:9042"], None)])
def test_nsdb_info_tests_the_cassandra_servers_of_mn_conf(in_mn_conf, tested):
    agent = {"config": {"zookeeper_servers": ["zk1:2181"], "cassandra_servers": None}, "settings": {"cassandra_servers": in_mn_conf}}
    assert info.QUERIES["nsdb_info"].second_round_params({"agent": agent}, {}).get("cassandra_servers") == tested


def test_nsdb_info_makes_no_second_call_if_it_knows_no_servers(collector_calls, monkeypatch):
    monkeypatch.setitem(info.QUERIES, "nsdb_info", replace(info.QUERIES["nsdb_info"], second_round_params=lambda _facts, _arguments: {}))
    run_module("nsdb_info", variables_of("compute1"))
    assert len(collector_calls) == 1


def test_nsdb_info_explains_that_a_host_without_a_client_has_no_servers_to_test():
    about = run_module("nsdb_info", variables_of("zk1"))["about"]
    assert about["state"] == "unknown"
    assert about["reason"].startswith("no servers to test: ")


# compute1 has the management address 10.99.0.41 and the tunnel address 172.16.1.41, both with an MTU of 1500.
@pytest.mark.parametrize(
    ("arguments", "source", "payload"),
    [
        pytest.param({"peers": ["172.16.2.44"]}, "172.16.1.41", "1472", id="on the tunnel network"),
        pytest.param({"peers": ["10.99.0.44", "172.16.2.44"]}, "10.99.0.41", "1472", id="the first peer decides"),
        pytest.param({"peers": ["172.16.2.44"], "source": "10.99.0.41", "payload_bytes": 99}, "10.99.0.41", "99", id="as given"),
    ],
)
def test_ping_info_takes_source_and_size_from_the_route_to_the_peer(collector_calls, arguments, source, payload):
    run_module("ping_info", variables_of("compute1"), **arguments)
    assert collector_calls[-1].params == {"tunnel_address": source, "tunnel_peers": arguments["peers"], "tunnel_payload": payload}


def test_ping_info_sends_nothing_if_the_route_leads_over_a_link_without_carrier(collector_calls):
    result = run_module("ping_info", variables_of("compute2", BROKEN_RECORD), peers=["172.16.2.44"])
    assert "no usable route to 172.16.2.44" in result["about"]["reason"]
    assert not any(call.params for call in collector_calls)


@pytest.mark.parametrize("arguments", [{"peers": ["gw1; reboot"]}, {"peers": []}, {"peers": ["172.16.2.44"], "source": "-I"}])
def test_ping_info_refuses_what_is_no_address_and_not_in_the_inventory(arguments):
    with pytest.raises(UserError, match=r"^ping_info: "):
        run_module("ping_info", variables_of("compute1"), **arguments)


def test_bgp_info_asks_for_the_paths_to_a_prefix_in_a_second_call(collector_calls):
    run_module("bgp_info", variables_of("gw1"), prefix="198.51.100.0/24")
    first, second = collector_calls
    assert "bgp.paths" not in first.command_ids
    assert second == CollectorCall(2, ["bgp.paths"], {"bgp_prefix": ["198.51.100.0", "24"]})


def test_bgp_info_makes_one_call_without_a_prefix(collector_calls):
    info.run_module(ACTION, "bgp_info", {}, variables_of("gw1"))
    assert len(collector_calls) == 1


@pytest.mark.parametrize("prefix", ["198.51.100.1/24", "gw1", "::/0", "198.51.100.0/24; reboot"])
def test_bgp_info_accepts_only_an_ipv4_network_as_prefix(prefix):
    with pytest.raises(UserError, match=r"^bgp_info: prefix: "):
        run_module("bgp_info", variables_of("gw1"), prefix=prefix)


BINDINGS = [
    {"host_id": "me", "interface": "tap1", "port": "p1"},
    {"host_id": "me", "interface": "tap2", "port": "p2"},
    {"host_id": "other", "interface": "tap1", "port": "p3"},
]


def host_bindings(**other_facts: Any) -> dict[str, Any]:
    """Return the result of host_bindings_info on the host "me", which has only tap1."""
    usual_facts = {
        "agent": {"host_id": "me"},
        "links": [{"name": "tap1", "admin_up": True}],
        "datapath": {"ports": [{"name": "midonet"}, {"name": "tap1"}]},
        "topology": built({"bindings": BINDINGS}),
    }
    return info.QUERIES["host_bindings_info"].view(usual_facts | other_facts)


def test_host_bindings_info_compares_the_hosts_bindings_with_its_interfaces():
    assert host_bindings() == {
        "host_id": "me",
        "bindings": [
            {**BINDINGS[0], "link_exists": True, "link_up": True, "in_datapath": True},
            {**BINDINGS[1], "link_exists": False, "link_up": None, "in_datapath": False},
        ],
        "ports": ["midonet", "tap1"],
    }


def test_host_bindings_info_lists_all_bindings_without_comparing_them_on_a_host_without_an_agent():
    bindings = host_bindings(agent=None, datapath={"ports": None})["bindings"]
    assert [(binding["port"], binding["link_exists"]) for binding in bindings] == [("p1", None), ("p2", None), ("p3", None)]


def test_host_bindings_info_has_no_bindings_without_a_topology():
    assert host_bindings(topology=None)["bindings"] is None


tunnel_zones = info.QUERIES["tunnel_zone_info"].view
ZONES = [{"id": "z", "name": "overlay", "type": "vxlan"}, {"id": "empty", "name": "overlay", "type": "vxlan"}]


def test_tunnel_zone_info_adds_the_name_and_state_of_each_member_that_is_a_known_host():
    topology = {
        "zones": ZONES,
        "members": [{"zone": "z", "host_id": "h", "address": "a"}, {"zone": "z", "host_id": "gone", "address": "b"}],
        "hosts": [{"id": "h", "name": "compute1", "alive": False}],
    }
    zone, empty_zone = tunnel_zones({"topology": built(topology, is_whole=True)})["tunnel_zones"]
    assert zone["members"] == [
        {"host_id": "h", "host": "compute1", "alive": False, "address": "a"},
        {"host_id": "gone", "host": None, "alive": None, "address": "b"},
    ]
    assert empty_zone["members"] == []


def test_tunnel_zone_info_gives_null_for_what_was_not_read():
    only_zones = built({"zones": ZONES, "members": None, "hosts": None})
    assert tunnel_zones({"topology": only_zones})["tunnel_zones"][0]["members"] is None
    assert tunnel_zones({"topology": None}) == {"tunnel_zones": None}


def failed_module(exit_code: int, stderr: str = "", stdout: str = "") -> dict[str, Any]:
    """Return Ansible's result for a module that printed no JSON."""
    return {"failed": True, "module_stdout": stdout, "module_stderr": stderr, "rc": exit_code}


@pytest.mark.parametrize(
    ("result", "python"),
    [
        pytest.param(failed_module(127, "/bin/sh: 1: /usr/bin/python3: not found\n"), "/usr/bin/python3", id="sh"),
        pytest.param(failed_module(1, "sudo: /usr/bin/python3: command not found\n"), "/usr/bin/python3", id="sudo"),
        pytest.param(failed_module(126, stdout="sh: /opt/python: Permission denied\r\n"), "/opt/python", id="over a terminal"),
        pytest.param(failed_module(127, "no words that are known"), "its interpreter", id="only the exit code"),
        pytest.param({"failed": True, "msg": "mm-dpctl is not on this host"}, "", id="the module's own error"),
        pytest.param(failed_module(1, "Traceback: bug.py: not found where expected"), "", id="a crash"),
        pytest.param({"changed": False}, "", id="success"),
    ],
)
def test_flows_info_recognises_that_the_hosts_python_cannot_be_run(result, python):
    assert missing_python(result) == python


# ---- midonet_facts


def gather(subset: list[str], host: str, **variables: Any) -> dict[str, Any]:
    """Return the facts that midonet_facts gathers on a host of the healthy test fleet."""
    return midonet_facts.run_module(ACTION, {"gather_subset": subset}, variables_of(host, **variables))["ansible_facts"]["midonet"]


def test_a_named_subset_is_collected_even_if_it_is_costly_or_foreign_to_the_hosts_groups(collector_calls):
    gather(["agent", "bgp"], "api1")
    [call] = collector_calls
    assert {"agent.log", "agent.host_id", "agent.tracers", "bgp.summary", "bgp.zebra"} <= set(call.command_ids)


@pytest.mark.parametrize("subset", ["all", "!links"])
def test_an_implied_subset_collects_nothing_costly_or_foreign_to_the_hosts_groups(collector_calls, subset):
    gather([subset], "api1")
    [call] = collector_calls
    assert "agent.packages" in call.command_ids
    assert {"agent.log", "agent.tracers", "bgp.summary"}.isdisjoint(call.command_ids)


def test_nothing_is_collected_for_a_subset_of_ansibles_own_facts(collector_calls):
    assert gather(["hardware"], "compute1") == {"about": {}}
    assert collector_calls == []


def test_an_unknown_subset_is_refused_with_a_suggestion():
    with pytest.raises(UserError, match=r"lnks is not a subset; did you mean links\?"):
        gather(["lnks"], "compute1")


def test_the_hosts_groups_are_those_of_the_inventory_whatever_is_gathered():
    gathered = gather(["host", "bgp", "files"], "compute1")
    assert gathered["host"]["groups"] == ["compute"]
    assert gathered["files"]["needed"]
    assert gather(["host"], "compute1", group_names=["mine"])["host"]["groups"] == []  # "mine" is no MidoNet group


def test_the_hosts_address_is_that_of_the_inventory():
    assert gather(["host"], "compute1", ansible_host="192.0.2.7")["host"]["address"] == "192.0.2.7"
    assert gather(["host"], "compute1")["host"]["address"] is None


def test_the_subset_probes_is_not_gathered_and_refers_to_ping_info():
    assert gather(["probes"], "zk1")["about"]["probes"]["state"] in ("unknown", "not_applicable")
    without_pings = {"about": {"probes": {"state": "unknown", "reason": "underlay.ping was not collected in round 2"}}, "probes": None}
    assert "ping_info" in subsets.result(without_pings, ["probes"])["about"]["probes"]["reason"]


def test_the_subset_bindings_is_gathered_only_by_name(collector_calls):
    assert "bindings" not in gather(["all"], "compute1")
    assert not any("topology.nsdb" in call.command_ids for call in collector_calls)
    gathered = gather(["all", "bindings"], "compute1")
    assert gathered["links"] and "bindings" in gathered
    assert ["topology.nsdb"] in [call.command_ids for call in collector_calls]


def test_a_host_without_an_id_has_no_bindings_among_its_facts():
    gathered = gather(["bindings"], "api1")
    assert gathered["bindings"] is None
    assert gathered["about"]["bindings"]["reason"].startswith("no host ID was found")


def test_gather_facts_says_that_the_bindings_need_a_task():
    with pytest.raises(ValueError, match="in a task"):
        on_host.facts(["bindings"], 1)
