"""Test the commands, return values and documentation of the modules that collect from one host."""

from __future__ import annotations

import importlib
from pathlib import Path
from types import SimpleNamespace

import jsonschema
import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts, subsets
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import host as task_host
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import info, midonet_facts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.host import HostOutput
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.query import return_values
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import loaders
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.errors import UserError
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import schema_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.fields import data_type
from generate_info_modules import SAMPLE_ARGUMENTS, SAMPLE_HOSTS, document
from msgspec.structs import replace

from tests.support.clouds.topology_sketch import built

ROOT = Path(__file__).resolve().parents[4]
COLLECTION = "ansible_collections.midonet.diagnostics.plugins"
MODULES = sorted(info.QUERIES)
RECORDS = [ROOT / "tests/inventories" / name for name in ("demo-healthy", "demo-record")]
SCHEMA = {**schema_of(facts.HostFacts)["properties"], "topology": schema_of(data_type(Topology | None))}
KINDS = {"list": list, "dict": dict, "str": str, "int": int, "float": (int, float), "bool": bool}
ACTION = SimpleNamespace(template=lambda value: value)


def variables(record, host, **more):
    return {
        "inventory_hostname": host,
        "group_names": list(Record.open(record).host(host).groups),
        "midonet_replay": str(record),
        "midonet_pseudonym_key": "documentation",
        **more,
    }


def run_module(name, task_vars):
    return info.run_module(ACTION, name, SAMPLE_ARGUMENTS.get(name, {}), task_vars)


def mismatches(returned, documented, place=""):
    """Yield the differences between a return value and its documentation; null is allowed anywhere."""
    if returned is None:
        return
    kind = documented["type"]
    if not isinstance(returned, KINDS[kind]) or (isinstance(returned, bool) and kind != "bool"):
        yield f"{place}: {returned!r} is no {kind}"
    elif isinstance(returned, list):
        for one in returned[:50]:
            # Ansible's documentation cannot give the type of the elements of an inner list.
            if documented["elements"]:
                yield from mismatches(one, {**documented, "type": documented["elements"], "elements": None}, f"{place}[]")
    elif isinstance(returned, dict) and "contains" in documented:
        if set(returned) != set(documented["contains"]):
            yield f"{place}: {sorted(set(returned) ^ set(documented['contains']))}"
        else:
            for key, value in returned.items():
                yield from mismatches(value, documented["contains"][key], f"{place}.{key}")


@pytest.mark.sweep
@pytest.mark.parametrize("name", MODULES)
@pytest.mark.parametrize("record", RECORDS, ids=lambda path: path.name)
def test_what_is_returned_is_what_is_documented(name, record):
    documented = {"type": "dict", "contains": return_values(name)}
    known = 0
    for host in Record.open(record).hosts():
        result = run_module(name, variables(record, host))
        assert list(mismatches(result, documented)) == [], host
        for subsystem in () if info.QUERIES[name].view else info.QUERIES[name].subsystems:
            jsonschema.Draft202012Validator(SCHEMA[subsystem]).validate(result[subsystem])
            known += result[subsystem] is not None
        known += bool(info.QUERIES[name].view)
    recorded = {command_id for host in Record.open(record).hosts() for command_id, _round in Record.open(record).outputs(host)}
    # A command may be newer than the record.
    assert known or not recorded & info.commands_of(info.QUERIES[name])


@pytest.mark.parametrize("name", MODULES)
def test_every_value_is_described(name):
    def undescribed(values, place=""):
        for key, value in values.items():
            if not value.get("description") or not value.get("type") or not (place or value.get("returned")):
                yield f"{place}.{key}"
            yield from undescribed(value.get("contains", {}), f"{place}.{key}")

    returned = document(name, "RETURN")
    assert list(undescribed(returned)) == []


@pytest.mark.sweep
@pytest.mark.parametrize("name", MODULES)
def test_what_the_facts_look_for_was_collected(name, monkeypatch):
    query = info.QUERIES[name]
    collected = set()
    replay = task_host.collect_or_replay

    def collect(action, task_vars, host, wanted, *rest):
        collected.update(command.id for command in wanted)
        return replay(action, task_vars, host, wanted, *rest)

    monkeypatch.setattr(task_host, "collect_or_replay", collect)
    read = set()
    for record in RECORDS:
        for host in Record.open(record).hosts():
            about = run_module(name, variables(record, host))["about"]
            for one in about.values() if len(query.subsystems) > 1 else [about]:
                read.update(one["evidence"])
    assert read <= collected
    assert collected <= info.commands_of(query)


@pytest.mark.parametrize(
    ("name", "programs"), [("ping_info", 0), ("host_bindings_info", 0), ("tunnel_zone_info", 0), ("zookeeper_info", 0)]
)
def test_slow_programs_are_started_only_where_they_are_needed(name, programs):
    ids = info.commands_of(info.QUERIES[name])
    commands = [str(command.commands) for command in loaders.commands() if command.id in ids]
    slow = [one for one in commands if any(tool in one for tool in ("mm-dpctl", "nodetool", "midonet-cli"))]
    assert len(slow) == programs


@pytest.mark.parametrize("name", MODULES)
def test_a_host_in_no_group_is_collected(name):
    """With `ansible somehost -m …`, the host may be in none of our groups, or in a group that lacks the subsystem."""
    record, host = RECORDS[0], sample_host(name)
    returned = run_module(name, variables(record, host))
    for groups in ([], ["all", "ungrouped"], ["mine"]):
        other = run_module(name, variables(record, host, group_names=groups))
        for key in set(returned) - {"about"}:
            assert other[key] == returned[key]


def sample_host(name):
    return SAMPLE_HOSTS[name]


def test_a_host_that_could_not_be_reached(monkeypatch):
    returned = HostOutput("not_reached", "no way")
    monkeypatch.setattr(task_host, "collect_or_replay", lambda *_arguments: returned)
    result = run_module("datapath_info", {"inventory_hostname": "a"})
    assert result == {"changed": False, "unreachable": True, "msg": "no way"}


def test_a_command_that_is_not_there_is_no_failure(monkeypatch):
    command = next(one for one in loaders.commands() if one.id == "overlay.datapath")
    output = Output(command.id, 1, "failed", 127, 1, "", "sh: mm-dpctl: not found")
    monkeypatch.setattr(task_host, "collect_or_replay", lambda *_arguments: HostOutput("complete", outputs=(output,)))
    result = run_module("datapath_info", {"inventory_hostname": "a"})
    assert result["datapath"] is None
    assert result["about"]["datapath"]["state"] == "unknown"
    assert "command not found" in result["about"]["datapath"]["reason"]


def test_our_own_crash_is_reported(monkeypatch):
    def broken(_evidence):
        raise ZeroDivisionError("oh")

    monkeypatch.setattr(facts.SUBSYSTEMS["datapath"], "build", broken)
    with pytest.raises(RuntimeError, match="ZeroDivisionError: oh"):
        run_module("datapath_info", variables(RECORDS[0], "compute1"))


def test_servers_are_connected_to_only_when_they_are_known(monkeypatch):
    calls = []
    replay = task_host.collect_or_replay

    def collect(action, task_vars, host, wanted, number, params, options):
        calls.append((number, sorted(command.id for command in wanted), params))
        return replay(action, task_vars, host, wanted, number, params, options)

    monkeypatch.setattr(task_host, "collect_or_replay", collect)
    run_module("nsdb_info", variables(RECORDS[0], "compute1"))
    (first, second) = calls
    assert first == (1, ["agent.config", "agent.log", "api.log", "nsdb.sessions"], {})
    assert second[:2] == (2, ["nsdb.cassandra_connect", "nsdb.zookeeper_connect"])
    assert second[2]["cassandra_servers"] == ["172.16.1.16:9042", "172.16.2.17:9042"]
    calls.clear()
    monkeypatch.setitem(info.QUERIES, "nsdb_info", replace(info.QUERIES["nsdb_info"], second_round_params=lambda _facts, _arguments: {}))
    run_module("nsdb_info", variables(RECORDS[0], "compute1"))
    assert len(calls) == 1


def pinged(monkeypatch, record, host, **arguments):
    """Return the parameters of the second collector call, or the reason why there was none."""
    given = {}
    replay = task_host.collect_or_replay

    def collect(action, task_vars, host, wanted, number, params, options):
        given.update(params)
        return replay(action, task_vars, host, wanted, number, params, options)

    monkeypatch.setattr(task_host, "collect_or_replay", collect)
    result = info.run_module(ACTION, "ping_info", arguments, variables(record, host))
    return given or result["about"]["reason"]


def test_servers_that_nobody_names(monkeypatch):
    """The result explains why it is incomplete."""
    found = run_module("nsdb_info", variables(RECORDS[0], "zk1"))
    assert found["about"]["state"] == "unknown"
    assert found["about"]["reason"].startswith("no servers to test: ")


def some_facts(subset, host, **more):
    return midonet_facts.run_module(ACTION, {"gather_subset": subset}, variables(RECORDS[0], host, **more))["ansible_facts"]["midonet"]


def test_named_facts_are_collected_from_any_host_and_at_any_cost(monkeypatch):
    collected = []
    monkeypatch.setattr(
        task_host, "collect_or_replay", lambda *arguments: collected.append({one.id for one in arguments[3]}) or HostOutput("complete")
    )
    some_facts(["agent", "bgp"], "api1")
    some_facts(["all"], "api1")
    some_facts(["!links"], "api1")
    named, *others = collected
    assert {"agent.log", "agent.host_id", "agent.tracers", "bgp.summary", "bgp.zebra"} <= named
    for one in others:
        assert "agent.packages" in one
        assert not one & {"agent.log", "agent.tracers", "bgp.summary"}


def test_the_host_s_groups_are_those_of_the_inventory():
    found = some_facts(["host", "bgp", "files"], "compute1")
    assert found["host"]["groups"] == ["compute"]
    assert found["files"]["needed"]
    assert some_facts(["host"], "compute1", group_names=["mine"])["host"]["groups"] == []


def test_the_address_is_the_one_of_the_inventory():
    assert some_facts(["host"], "compute1", ansible_host="192.0.2.7")["host"]["address"] == "192.0.2.7"
    assert some_facts(["host"], "compute1")["host"]["address"] is None


def test_packets_leave_with_the_address_and_size_of_the_way_to_the_peer(monkeypatch):
    healthy, broken = RECORDS
    usual = {"tunnel_address": "172.16.1.41", "tunnel_peers": ["172.16.2.44"], "tunnel_payload": "1472"}
    assert pinged(monkeypatch, healthy, "compute1", peers=["172.16.2.44"]) == usual
    # On the network of eth0.
    other = pinged(monkeypatch, healthy, "compute1", peers=["10.99.0.44", "172.16.2.44"])
    assert other == {"tunnel_address": "10.99.0.41", "tunnel_peers": ["10.99.0.44", "172.16.2.44"], "tunnel_payload": "1472"}
    given = pinged(monkeypatch, healthy, "compute1", peers=["172.16.2.44"], source="10.99.0.41", payload_bytes=99)
    assert given == {**usual, "tunnel_address": "10.99.0.41", "tunnel_payload": "99"}
    # Its cable was pulled.
    assert "no usable route to 172.16.2.44" in pinged(monkeypatch, broken, "compute2", peers=["172.16.2.44"])


def test_the_paths_to_a_network_are_collected_in_a_second_call(monkeypatch):
    calls = []

    def collect(action, task_vars, host, wanted, number, params, options):
        calls.append((number, [command.id for command in wanted], params))
        return HostOutput("complete")

    monkeypatch.setattr(task_host, "collect_or_replay", collect)
    info.run_module(ACTION, "bgp_info", {"prefix": "198.51.100.0/24"}, variables(RECORDS[0], "gw1"))
    assert calls[1:] == [(2, ["bgp.paths"], {"bgp_prefix": ["198.51.100.0", "24"]})]
    assert "bgp.paths" not in calls[0][1]
    calls.clear()
    info.run_module(ACTION, "bgp_info", {}, variables(RECORDS[0], "gw1"))
    assert len(calls) == 1


@pytest.mark.parametrize("prefix", ["198.51.100.1/24", "gw1", "::/0", "198.51.100.0/24; reboot"])
def test_only_networks_are_looked_for(prefix):
    with pytest.raises(UserError, match=r"^bgp_info: prefix: "):
        info.run_module(ACTION, "bgp_info", {"prefix": prefix}, variables(RECORDS[0], "gw1"))


def test_facts_name_the_module_that_can_tell_what_they_cannot():
    found = midonet_facts.run_module(ACTION, {"gather_subset": ["probes"]}, variables(RECORDS[0], "zk1"))["ansible_facts"]["midonet"]
    assert found["about"]["probes"]["state"] in ("unknown", "not_applicable")
    without = {"about": {"probes": {"state": "unknown", "reason": "underlay.ping was not collected in round 2"}}, "probes": None}
    assert "ping_info" in subsets.result(without, ["probes"])["about"]["probes"]["reason"]


@pytest.mark.parametrize("arguments", [{"peers": ["gw1; reboot"]}, {"peers": []}, {"peers": ["172.16.2.44"], "source": "-I"}])
def test_only_addresses_are_pinged(arguments):
    with pytest.raises(UserError, match=r"^ping_info: "):
        info.run_module(ACTION, "ping_info", arguments, variables(RECORDS[0], "compute1"))


def test_bindings_of_this_host_are_compared_with_its_interfaces():
    bindings = [
        {"host_id": "me", "interface": "tap1", "port": "p1"},
        {"host_id": "me", "interface": "tap2", "port": "p2"},
        {"host_id": "other", "interface": "tap1", "port": "p3"},
    ]
    known = {
        "agent": {"host_id": "me"},
        "links": [{"name": "tap1", "admin_up": True}],
        "datapath": {"ports": [{"name": "midonet"}, {"name": "tap1"}]},
        "topology": built({"bindings": bindings}),
    }
    view = info.QUERIES["host_bindings_info"].view
    assert view(known) == {
        "host_id": "me",
        "bindings": [
            {**bindings[0], "link_exists": True, "link_up": True, "in_datapath": True},
            {**bindings[1], "link_exists": False, "link_up": None, "in_datapath": False},
        ],
        "ports": ["midonet", "tap1"],
    }
    nobody = view({**known, "agent": None, "datapath": {"ports": None}})
    assert [one["port"] for one in nobody["bindings"]] == ["p1", "p2", "p3"]
    assert {one["link_exists"] for one in nobody["bindings"]} == {None}
    assert view({**known, "topology": None})["bindings"] is None


def test_members_of_tunnel_zones_have_names():
    view = info.QUERIES["tunnel_zone_info"].view
    zone = {"id": "z", "name": "overlay", "type": "vxlan"}
    topology = {
        "zones": [zone, {**zone, "id": "empty"}],
        "members": [{"zone": "z", "host_id": "h", "address": "a"}, {"zone": "z", "host_id": "gone", "address": "b"}],
        "hosts": [{"id": "h", "name": "compute1", "alive": False}],
    }
    first, second = view({"topology": built(topology, is_whole=True)})["tunnel_zones"]
    assert first["members"] == [
        {"host_id": "h", "host": "compute1", "alive": False, "address": "a"},
        {"host_id": "gone", "host": None, "alive": None, "address": "b"},
    ]
    assert second["members"] == []
    assert view({"topology": built({**topology, "members": None, "hosts": None})})["tunnel_zones"][0]["members"] is None
    assert view({"topology": None}) == {"tunnel_zones": None}


def test_what_a_module_does_without_is_not_missed():
    reason = "a.b was not collected; c.d command not found"
    about = {"state": "partial", "reason": reason, "evidence": ["a.b", "c.d"], "unread": 0, "crash": None}
    assert info._ignore_left_out(about, ("a.b",)) == {**about, "reason": "c.d command not found", "evidence": ["c.d"]}
    whole = info._ignore_left_out(about, ("a.b", "c.d"))
    assert (whole["state"], whole["reason"]) == ("partial", "c.d command not found")
    assert info._ignore_left_out({**about, "reason": "a.b was not collected"}, ("a.b",))["state"] == "known"
    assert info._ignore_left_out({**about, "reason": "a.b was not collected", "unread": 1}, ("a.b",))["state"] == "partial"
    assert info._ignore_left_out({**about, "reason": "a.b was not collected", "state": "unknown"}, ("a.b",))["state"] == "unknown"


def test_an_unknown_subset():
    with pytest.raises(UserError, match=r"lnks is not a subset; did you mean links\?"):
        midonet_facts.run_module(ACTION, {"gather_subset": ["lnks"]}, variables(RECORDS[0], "compute1"))


def test_nothing_is_collected_for_a_subset_of_nothing(monkeypatch):
    monkeypatch.setattr(task_host, "collect_or_replay", lambda *_arguments: pytest.fail("asked"))
    result = midonet_facts.run_module(ACTION, {"gather_subset": ["hardware"]}, variables(RECORDS[0], "compute1"))
    assert result == {"ansible_facts": {"midonet": {"about": {}}}}


@pytest.mark.parametrize("name", MODULES)
def test_examples_are_tasks_and_the_first_calls_the_module(name):
    first, *others = document(name, "EXAMPLES")
    assert f"midonet.diagnostics.{name}" in first
    assert others
    assert all(first["register"] in str(task) for task in others)


def test_the_group_holds_all_modules_that_collect():
    groups = yaml.safe_load((ROOT / "meta" / "runtime.yml").read_text())["action_groups"]
    collecting = {path.stem for path in (ROOT / "plugins" / "modules").glob("*.py") if "attributes.actiongroup_info" in path.read_text()}
    assert set(groups["info"]) == collecting == {*MODULES, "midonet_facts", "reachability_info"}


def test_what_to_do_about_flows_without_python():
    module = importlib.import_module(f"{COLLECTION}.action.flows_info")
    failed = {"failed": True, "module_stdout": "", "module_stderr": "/bin/sh: 1: /usr/bin/python3: not found\n", "rc": 127}
    assert module.missing_python(failed) == "/usr/bin/python3"
    assert module.missing_python({**failed, "module_stderr": "sudo: /usr/bin/python3: command not found\n", "rc": 1}) == "/usr/bin/python3"
    over_a_terminal = {"module_stderr": "", "module_stdout": "sh: /opt/python: Permission denied\r\n", "rc": 126}
    assert module.missing_python({**failed, **over_a_terminal}) == "/opt/python"
    assert module.missing_python({**failed, "module_stderr": "no words that are known"}) == "its interpreter"
    assert module.missing_python({"failed": True, "msg": "mm-dpctl is not on this host"}) == ""
    assert module.missing_python({**failed, "module_stderr": "Traceback: bug.py: not found where expected", "rc": 1}) == ""
    assert module.missing_python({"changed": False}) == ""


def test_a_skipped_command_is_not_run():
    task_vars = variables(RECORDS[0], SAMPLE_HOSTS["zookeeper_info"])
    assert run_module("zookeeper_info", task_vars)["zookeeper"]
    assert run_module("zookeeper_info", task_vars | {"midonet_skip_evidence": "*"})["about"]["state"] == "unknown"
