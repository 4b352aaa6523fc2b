# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The modules that query one host, run ad hoc, in playbooks, and as their documentation shows."""

from __future__ import annotations

import gzip
import json
import re
import shlex
import shutil

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows.source import module_is_loaded
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import info
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from generate_info_modules import SAMPLE_ARGUMENTS, SAMPLE_HOSTS, document

from tests.support import ROOT
from tests.support.edits import replaced
from tests.support.runs.in_process import InProcess
from tests.support.runs.replays import HEALTHY_FLEET, HEALTHY_RECORD, fleet_replaying
from tests.support.runs.runner import DEFAULT_CALLBACK, EXIT_ERROR, EXIT_FAILED, EXIT_OK, AnsibleRunner, RunResult

MODULES = sorted(info.QUERIES)
GROUP_OF_HOST = {"compute1": "compute", "gw1": "gateway", "zk1": "zookeeper", "cas2": "cassandra", "api1": "api"}
FLOW_DUMP = ROOT / "tests/golden/data/v5/dump-06.txt"
FLOWS_IN_DUMP = 200
WITH_LOCAL_PYTHON = {"ansible_python_interpreter": "{{ ansible_playbook_python }}", "ansible_become": False}

EXAMPLES = ROOT / "docs/examples"
PAGE = (ROOT / "docs/tasks/one-question.md").read_text()
# The tests give their own inventory. test_manual_commands.py runs the page's last block.
BLOCKS = re.findall(r"(?ms)^```sh\n(.*?)^```", PAGE.replace(" -i hosts.ini", ""))
QUERY_COMMANDS, FLOW_COMMANDS, _FILTER_COMMANDS = (list(map(shlex.split, block.splitlines())) for block in BLOCKS)


def run_plays(ansible: AnsibleRunner, *plays: dict, **environment: str) -> RunResult:
    """Run these plays on the healthy test fleet, and assert that no task fails."""
    ended = ansible.own_playbook(list(plays), *HEALTHY_FLEET, **DEFAULT_CALLBACK, **environment)
    assert ended.code == EXIT_OK, ended.output[-3000:]
    return ended


def run_example(ansible: AnsibleRunner, playbook: str, *arguments: str) -> RunResult:
    """Run a playbook of docs/examples."""
    return ansible.run("ansible-playbook", str(EXAMPLES / playbook), *arguments, **DEFAULT_CALLBACK)


def print_task(message: str) -> dict:
    return {"ansible.builtin.debug": {"msg": message}}


def assert_task(*conditions: str) -> dict:
    return {"ansible.builtin.assert": {"that": list(conditions)}}


def path_with_fake_mm_dpctl(ansible: AnsibleRunner) -> str:
    """Write an mm-dpctl that prints a genuine dump, and return a PATH that has it."""
    tool = ansible.path / "bin/mm-dpctl"
    tool.parent.mkdir()
    show = FLOW_DUMP.with_name("show-01.txt")
    tool.write_text(f"#!/bin/sh\ncase $* in\n*--show*) cat {show} ;;\n*--dump*) cat {FLOW_DUMP} ;;\n*) exit 1 ;;\nesac\n")
    tool.chmod(0o755)
    return f"{tool.parent}:/usr/bin:/bin"


# ---- the examples in the modules' documentation


def test_the_examples_of_every_info_module_run_to_their_end(ansible: AnsibleRunner) -> None:
    plays = []
    for name in MODULES:
        last_task = print_task(f"done {name}: " + "changed={{ result.changed }} has_about={{ result.about is defined }}")
        plays.append({"name": name, "hosts": GROUP_OF_HOST[SAMPLE_HOSTS[name]], "tasks": [*document(name, "EXAMPLES"), last_task]})
    ended = run_plays(ansible, *plays)
    assert re.findall(r"(?:failed|unreachable|rescued|ignored)=[1-9]", ended.output) == []
    for name in MODULES:
        assert f"done {name}: changed=False has_about=True" in ended.output


def test_the_examples_of_midonet_facts_run_to_their_end(ansible: AnsibleRunner) -> None:
    """The last example has Ansible run the module on the host, which is this machine."""
    tasks = [
        *document("midonet_facts", "EXAMPLES"),
        print_task("{{ ansible_facts.midonet | length }} subsystems on {{ ansible_facts.system }}"),
    ]
    ended = run_plays(ansible, {"hosts": "compute1", "vars": WITH_LOCAL_PYTHON, "tasks": tasks})
    assert re.search(r"\d\d+ subsystems on Linux", ended.output)


@pytest.mark.skipif(not module_is_loaded("openvswitch"), reason="flows_info starts mm-dpctl only if openvswitch is loaded")
def test_the_examples_of_flows_info_run_to_their_end(ansible: AnsibleRunner) -> None:
    """flows_info is an ordinary module: it runs on the host, which is this machine."""
    (ansible.path / "flows.txt.gz").write_bytes(gzip.compress(FLOW_DUMP.read_bytes()))
    last_task = print_task("live={{ result.dump.flows }} matched={{ path.dump.matched }} saved={{ kept.dump.flows }}")
    play = {"hosts": "compute1", "vars": WITH_LOCAL_PYTHON, "environment": {"PATH": path_with_fake_mm_dpctl(ansible)}}
    ended = run_plays(ansible, {**play, "tasks": [*document("flows_info", "EXAMPLES"), last_task]})
    assert re.search(rf"live={FLOWS_IN_DUMP} matched=[1-9]\d* saved={FLOWS_IN_DUMP}", ended.output), ended.output[-3000:]


# ---- the playbooks and commands of docs/tasks/one-question.md


def test_every_example_playbook_is_linked_and_has_a_test_below() -> None:
    playbooks = sorted(path.name for path in EXAMPLES.glob("*.yml") if not (ROOT / "molecule" / path.stem).exists())
    assert playbooks == ["bgp_not_established.yml", "facts.yml", "small_mtu.yml", "zookeeper_leader.yml"]
    assert all(f"(../examples/{name})" in PAGE for name in playbooks)


def test_the_example_playbooks_find_nothing_in_a_healthy_fleet(ansible: AnsibleRunner) -> None:
    ended = run_example(ansible, "small_mtu.yml", str(EXAMPLES / "bgp_not_established.yml"), *HEALTHY_FLEET)
    assert ended.code == EXIT_OK, ended.output
    assert '"msg"' not in ended.output


def test_the_example_small_mtu_lists_the_links_of_only_the_wrong_host(ansible: AnsibleRunner) -> None:
    record = Record.open(shutil.copytree(HEALTHY_RECORD, ansible.path / "record"))
    replaced("compute5", "underlay.ip_link", "UP,LOWER_UP> mtu 1500", "UP,LOWER_UP> mtu 1400")(record)
    ended = run_example(ansible, "small_mtu.yml", *fleet_replaying(record.path))
    messages_by_host = re.findall(r'ok: \[(\w+)\] => \{ "msg": "([^"]*)"', ended.text)
    assert (ended.code, messages_by_host) == (EXIT_OK, [("compute5", "eth0, eth1")]), ended.output


def test_the_example_bgp_not_established_names_the_peer(ansible: AnsibleRunner) -> None:
    record = Record.open(shutil.copytree(HEALTHY_RECORD, ansible.path / "record"))
    # After a peer's uptime, the summary shows its number of prefixes, or else the state of its session.
    replaced("gw1", "bgp.summary", r"^(203\.0\.113\.\d+ .* \d\d:\d\d:\d\d +)2\b", r"\1Active")(record)
    ended = run_example(ansible, "bgp_not_established.yml", *fleet_replaying(record.path))
    assert ended.code == EXIT_OK, ended.output
    assert re.search(r'"msg": "bgp-\w+: 203\.0\.113\.\d+ is active"', ended.output), ended.output


def test_the_example_zookeeper_leader_fails_only_without_the_leader(ansible: AnsibleRunner) -> None:
    assert run_example(ansible, "zookeeper_leader.yml", *HEALTHY_FLEET).code == EXIT_OK
    [leader] = [file.parent.name for file in HEALTHY_RECORD.glob("hosts/zk*/zookeeper.evidence") if "Mode: leader" in file.read_text()]
    ended = run_example(ansible, "zookeeper_leader.yml", *HEALTHY_FLEET, "--limit", f"zookeeper,!{leader}")
    assert ended.code == EXIT_FAILED, ended.output
    assert "The servers are follower, follower" in ended.output


def test_the_example_facts_gathers_them_in_one_task(ansible: AnsibleRunner) -> None:
    """One "ok" is for gathering both Ansible's and MidoNet's facts. The only other task prints "msg", if the host has facts of an agent.

    Nothing is replayed: gather_facts bypasses the action plugin, which does that, and runs the module on compute1, which is this machine.
    """
    local_python = ("-e", "ansible_python_interpreter={{ansible_playbook_python}}")
    ended = run_example(ansible, "facts.yml", *HEALTHY_FLEET, "--limit", "compute1", *local_python)
    assert ended.code == EXIT_OK, ended.output
    tasks_that_printed = 1 if '"msg"' in ended.output else 0  # the debug task may be skipped on this machine
    assert ended.output.count("ok: [compute1]") == 1 + tasks_that_printed


def test_the_ad_hoc_commands_of_the_page_succeed(ansible: AnsibleRunner) -> None:
    assert len(QUERY_COMMANDS) == 4
    for command in QUERY_COMMANDS:
        ended = ansible.run(*command, *HEALTHY_FLEET, **DEFAULT_CALLBACK)
        assert ended.code == EXIT_OK, ended.output
        assert "SUCCESS" in ended.output
        assert "FAILED!" not in ended.output


def run_on_host_without_python(ansible: AnsibleRunner, *command: str) -> RunResult:
    """Run an ad hoc command on compute1, which is this machine with a fake mm-dpctl."""
    variables = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": "/nowhere/python3"}
    return ansible.run(*command, "-i", "compute1,", "-e", json.dumps(variables), **DEFAULT_CALLBACK, PATH=path_with_fake_mm_dpctl(ansible))


def test_a_host_without_python_dumps_its_flows_and_the_controller_parses_them(ansible: AnsibleRunner) -> None:
    dump_command, parse_command = FLOW_COMMANDS
    assert dump_command[-2:] == [">", "flows.txt"]
    dumped = run_on_host_without_python(ansible, *dump_command[:-2])
    assert dumped.code == EXIT_OK, dumped.output
    ansible.write("flows.txt", dumped.output)

    parsed = ansible.run(*parse_command, **DEFAULT_CALLBACK)
    assert parsed.code == EXIT_OK, parsed.output
    dump = json.loads(parsed.output[parsed.output.index("{") :])["dump"]
    assert (dump["flows"], dump["complete"]) == (FLOWS_IN_DUMP, True)
    assert dump["matched"] - dump["matched_by_wildcard"] == 1
    assert dump["unknown_lines"] < 3  # Ansible adds lines of its own


def test_flows_info_explains_that_the_host_lacks_python(ansible: AnsibleRunner) -> None:
    ended = run_on_host_without_python(ansible, "ansible", "compute1", "-m", "midonet.diagnostics.flows_info")
    assert ended.code == EXIT_FAILED, ended.output
    assert "flows_info needs Python on the host, and /nowhere/python3 cannot be run there" in ended.output


# ---- mistakes, and Ansible's own features


@pytest.mark.parametrize(
    ("module", "arguments", "message"),
    [
        ("datapath_info", {"host": "compute1"}, "host is not an option of datapath_info"),
        ("midonet_facts", {"gather_subsets": "all"}, 'gather_subsets is not an option of midonet_facts (did you mean "gather_subset"?)'),
        ("midonet_facts", {"gather_subset": "lnks"}, "gather_subset: lnks is not a subset; did you mean links?"),
        ("ping_info", {}, "ping_info: missing required arguments: peers"),
        ("ping_info", {"peers": "gw9"}, "ping_info: peers: 'gw9' is not an IPv4 address"),
        ("midonet_facts", {"gather_timeout": "long"}, "midonet_facts: argument 'gather_timeout'"),
    ],
)
def test_a_wrong_argument_fails_the_task_with_a_short_message(in_process: InProcess, module: str, arguments: dict, message: str) -> None:
    result = in_process.module(module, "compute1", arguments, *HEALTHY_FLEET)
    assert result["failed"]
    assert result["msg"].startswith(message)
    assert len(result["msg"]) < 300


def test_ansible_shows_a_wrong_argument_as_a_failed_task(ansible: AnsibleRunner) -> None:
    module = ("-m", "midonet.diagnostics.midonet_facts", "-a", "gather_timeout=long")
    ended = ansible.run("ansible", "compute1", *module, *HEALTHY_FLEET, **DEFAULT_CALLBACK)
    assert ended.code == EXIT_FAILED, ended.output
    assert "compute1 | FAILED!" in ended.output
    [message] = re.findall(r'"msg": "(.*)"', ended.output)
    assert message.startswith("midonet_facts: argument 'gather_timeout'")


def test_a_host_that_refuses_ssh_is_unreachable(ansible: AnsibleRunner) -> None:
    closed_port = ("-i", "nobody,", "-e", "ansible_host=127.0.0.1 ansible_port=1 ansible_ssh_common_args='-F /dev/null'")
    ended = ansible.run("ansible", "nobody", "-m", "midonet.diagnostics.datapath_info", *closed_port, **DEFAULT_CALLBACK)
    assert ended.code == EXIT_ERROR, ended.output
    assert "nobody | UNREACHABLE!" in ended.output
    [message] = re.findall(r'"msg": "(.*)"', ended.output)
    assert "refused" in message


def test_all_modules_work_on_a_host_without_a_group_or_python(ansible: AnsibleRunner) -> None:
    """This machine is queried over the local connection. It has interfaces, but no MidoNet."""
    tasks = []
    for name in MODULES:
        tasks += [
            {f"midonet.diagnostics.{name}": SAMPLE_ARGUMENTS.get(name), "register": "result"},
            assert_task("result | length > 3", "result.about.state | default('known') in ['known', 'partial', 'unknown']"),
        ]
    tasks += [
        {"midonet.diagnostics.midonet_facts": {"gather_subset": "links"}},
        assert_task("'lo' in ansible_facts.midonet.links | map(attribute='name')"),
        {"midonet.diagnostics.datapath_info": None, "register": "result"},
        assert_task("result.datapath is none", "'command not found' in result.about.datapath.reason"),
        print_task("all modules have run"),
    ]
    host = ("-i", "somehost,", "-e", "ansible_connection=local ansible_python_interpreter=/nonexistent")
    ended = ansible.own_playbook(
        [{"hosts": "all", "tasks": tasks}], *host, "--check", **DEFAULT_CALLBACK, PATH="/usr/sbin:/usr/bin:/sbin:/bin"
    )
    assert ended.code == EXIT_OK, ended.output[-3000:]
    assert "all modules have run" in ended.output


def test_a_subset_keeps_the_other_subsystems_of_a_cached_fact(ansible: AnsibleRunner) -> None:
    cache = {"ANSIBLE_CACHE_PLUGIN": "jsonfile", "ANSIBLE_CACHE_PLUGIN_CONNECTION": str(ansible.path / "facts")}
    gather_links = ("-m", "midonet.diagnostics.midonet_facts", "-a", "gather_subset=links")
    cached = ansible.run("ansible", "compute1:gw1", *gather_links, *HEALTHY_FLEET, **DEFAULT_CALLBACK, **cache)
    assert cached.code == EXIT_OK, cached.output[-3000:]
    tasks = [
        {"midonet.diagnostics.midonet_facts": {"gather_subset": "clock"}},
        {"midonet.diagnostics.midonet_facts": {"gather_subset": "routes"}, "delegate_to": "gw1", "delegate_facts": True},
        assert_task(
            "ansible_facts.midonet.keys() | sort == ['about', 'clock', 'links']",
            "ansible_facts.midonet.about.keys() | sort == ['clock', 'links']",
            "hostvars.gw1.ansible_facts.midonet.keys() | sort == ['about', 'links', 'routes']",
        ),
    ]
    run_plays(ansible, {"hosts": "compute1", "tasks": tasks}, **cache)


def test_module_defaults_reach_only_their_module_or_its_group(ansible: AnsibleRunner) -> None:
    """Each play has its own host, so that it cannot pass with the facts of an earlier one."""
    only_clock = {"gather_subset": ["clock"]}
    gathers_only_clock = [
        {"midonet.diagnostics.midonet_facts": None},
        assert_task("ansible_facts.midonet.keys() | sort == ['about', 'clock']"),
    ]
    by_module = {
        "hosts": "compute1",
        "module_defaults": {"midonet.diagnostics.midonet_facts": only_clock, "midonet.diagnostics.datapath_info": {"nonsense": 1}},
        "tasks": [
            *gathers_only_clock,
            {"midonet.diagnostics.firewall_info": None},
            {"midonet.diagnostics.datapath_info": None, "register": "result", "ignore_errors": True},
            assert_task("'nonsense' in result.msg"),
        ],
    }
    by_group = {"hosts": "compute2", "module_defaults": {"group/midonet.diagnostics.info": only_clock}, "tasks": gathers_only_clock}
    run_plays(ansible, by_module, by_group)


def test_a_play_that_lists_the_collection_can_use_short_names(ansible: AnsibleRunner) -> None:
    tasks = [{"datapath_info": None, "register": "result"}, assert_task("result.datapath.exists")]
    run_plays(ansible, {"hosts": "compute1", "collections": ["midonet.diagnostics"], "tasks": tasks})
