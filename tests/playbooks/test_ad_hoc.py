"""The modules that query one host, run ad hoc, in playbooks, and as their documentation shows."""

from __future__ import annotations

import gzip
import json
import re
import shlex
import shutil
from pathlib import Path

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows.source import module_is_loaded
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import info
from generate_info_modules import SAMPLE_ARGUMENTS, SAMPLE_HOSTS, document

from tests.support.runs.runner import ROOT, AnsibleRunner, RunResult, variants

MODULES = sorted(info.QUERIES)
PAGE = (ROOT / "docs/tasks/one-question.md").read_text()
DEMO = ROOT / "tests/inventories/demo"
HEALTHY = ROOT / "tests/inventories/demo-healthy"
RECORD = ROOT / "tests/inventories/demo-record"
DUMP = ROOT / "tests" / "golden" / "data" / "v5" / "dump-06.txt"
GROUPS = {"compute1": "compute", "gw1": "gateway", "zk1": "zookeeper", "cas2": "cassandra", "api1": "api"}
SHOWN = {"ANSIBLE_STDOUT_CALLBACK": "default", "ANSIBLE_NOCOLOR": "1", "ANSIBLE_GATHERING": "explicit"}


def demo(ansible: AnsibleRunner, program: str, *arguments: str, record: Path = HEALTHY, **environment: str) -> RunResult:
    given = [*arguments, "-i", str(DEMO), "-e", f"midonet_replay={record}"]
    return ansible.run(program, *given, **{**SHOWN, **environment})


def play(ansible: AnsibleRunner, plays: list[dict], *arguments: str, **more) -> RunResult:
    (ansible.path / "play.yml").write_text(yaml.safe_dump(plays, sort_keys=False))
    return demo(ansible, "ansible-playbook", "play.yml", *arguments, **more)


def test_examples(ansible: AnsibleRunner) -> None:
    """Run every module's examples on suitable hosts, and check that each play reaches its last task."""
    plays = []
    for name in MODULES:
        done = {"name": "Done", "ansible.builtin.debug": {"msg": f"done {name} {{{{ result.changed }}}} {{{{ result.about is defined }}}}"}}
        plays.append(
            {"name": name, "hosts": GROUPS[SAMPLE_HOSTS[name]], "gather_facts": False, "tasks": [*document(name, "EXAMPLES"), done]}
        )
    ended = play(ansible, plays)
    assert ended.code == 0, ended.output[-3000:]
    assert re.findall(r"failed=[1-9]|unreachable=[1-9]|rescued=[1-9]|ignored=[1-9]", ended.output) == []
    for name in MODULES:
        assert f"done {name} False True" in ended.output


def test_examples_of_facts(ansible: AnsibleRunner) -> None:
    """The last example has Ansible run the module on the host, which is this machine."""
    tasks = document("midonet_facts", "EXAMPLES")
    variables = {"ansible_python_interpreter": "{{ ansible_playbook_python }}", "ansible_become": False}
    last = {"ansible.builtin.debug": {"msg": "done {{ ansible_facts.midonet | length }} {{ ansible_facts.system }}"}}
    ended = play(ansible, [{"hosts": "compute1", "gather_facts": False, "vars": variables, "tasks": [*tasks, last]}])
    assert ended.code == 0, ended.output[-3000:]
    assert re.search(r"done \d\d+ Linux", ended.output)


def mm_dpctl(ansible: AnsibleRunner) -> Path:
    """Write a fake mm-dpctl that prints a genuine dump, and return its path."""
    tool = ansible.path / "bin" / "mm-dpctl"
    tool.parent.mkdir()
    show = DUMP.with_name("show-01.txt")
    tool.write_text(f"#!/bin/sh\ncase $* in\n*--show*) cat {show} ;;\n*--dump*) cat {DUMP} ;;\n*) exit 1 ;;\nesac\n")
    tool.chmod(0o755)
    return tool


@pytest.mark.skipif(not module_is_loaded("openvswitch"), reason="flows_info starts mm-dpctl only if openvswitch is loaded")
def test_examples_of_flows(ansible: AnsibleRunner) -> None:
    """flows_info is an ordinary module: it runs on the host (this machine), where a fake mm-dpctl prints a genuine dump."""
    tool = mm_dpctl(ansible)
    (ansible.path / "flows.txt.gz").write_bytes(gzip.compress(DUMP.read_bytes()))
    variables = {"ansible_python_interpreter": "{{ ansible_playbook_python }}", "ansible_become": False}
    last = {"ansible.builtin.debug": {"msg": "done {{ result.dump.flows }} {{ path.dump.matched }} {{ kept.dump.flows }}"}}
    keywords = {"hosts": "compute1", "gather_facts": False, "environment": {"PATH": f"{tool.parent}:/usr/bin:/bin"}}
    tasks = [*document("flows_info", "EXAMPLES"), last]
    ended = play(ansible, [{**keywords, "vars": variables, "tasks": tasks}])
    assert ended.code == 0, ended.output[-3000:]
    assert re.search(r"done 200 [1-9]\d* 200", ended.output), ended.output[-3000:]


PLAYBOOKS = sorted(path.name for path in (ROOT / "docs" / "examples").glob("*.yml"))


def shown(ansible: AnsibleRunner, playbook: str, *arguments: str, **more) -> RunResult:
    return demo(ansible, "ansible-playbook", str(ROOT / "docs" / "examples" / playbook), *arguments, **more)


def test_every_playbook_of_the_page_is_tried() -> None:
    assert PLAYBOOKS == ["bgp_not_established.yml", "facts.yml", "small_mtu.yml", "zookeeper_leader.yml"]
    assert all(f"(../examples/{name})" in PAGE for name in PLAYBOOKS)


def copy(ansible: AnsibleRunner, host: str, file: str, old: str, new: str) -> Path:
    """Copy the healthy record, and replace a text in one evidence file."""
    record = ansible.path / "record"
    shutil.copytree(HEALTHY, record)
    evidence = record / "hosts" / host / file
    text = evidence.read_text()
    assert old in text
    evidence.write_text(text.replace(old, new))
    return record


def test_small_mtu(ansible: AnsibleRunner) -> None:
    healthy = shown(ansible, "small_mtu.yml")
    assert healthy.code == 0, healthy.output
    assert '"msg"' not in healthy.output
    wrong = copy(ansible, "compute5", "underlay.evidence", "UP,LOWER_UP> mtu 1500", "UP,LOWER_UP> mtu 1400")
    ended = shown(ansible, "small_mtu.yml", record=wrong)
    assert ended.code == 0, ended.output
    assert re.findall(r"ok: \[(\w+)\] => \{\s+\"msg\": \"([^\"]*)\"", ended.output) == [("compute5", "eth0, eth1")]


def test_bgp_not_established(ansible: AnsibleRunner) -> None:
    healthy = shown(ansible, "bgp_not_established.yml")
    assert healthy.code == 0, healthy.output
    assert '"msg"' not in healthy.output
    # The last columns of the summary: time in this state, and the prefixes or the state.
    record = copy(ansible, "gw1", "bgp.evidence", "", "")
    evidence = record / "hosts" / "gw1" / "bgp.evidence"
    text, count = re.subn(r"(?m)^(203\.0\.113\.\d+ .* \d\d:\d\d:\d\d +)2( +\d+)( N/A)?$", r"\g<1>Active\g<2>\g<3>", evidence.read_text())
    assert count
    evidence.write_text(text)
    ended = shown(ansible, "bgp_not_established.yml", record=record)
    assert ended.code == 0, ended.output
    assert re.search(r'"msg": "bgp-\w+: 203\.0\.113\.\d+ is active"', ended.output), ended.output


def test_zookeeper_leader(ansible: AnsibleRunner) -> None:
    assert shown(ansible, "zookeeper_leader.yml").code == 0
    leader = next(host for host in ("zk1", "zk2", "zk3") if "Mode: leader" in (HEALTHY / "hosts" / host / "zookeeper.evidence").read_text())
    ended = shown(ansible, "zookeeper_leader.yml", "--limit", f"zookeeper,!{leader}")
    assert ended.code == 2, ended.output
    assert "The servers are follower, follower" in ended.output


@pytest.mark.representative
def test_facts(ansible: AnsibleRunner) -> None:
    ended = shown(ansible, "facts.yml", "--limit", "compute1", "-e", "ansible_python_interpreter={{ansible_playbook_python}}")
    assert ended.code == 0, ended.output
    assert ended.output.count("ok: [compute1]") == 1 + ('"msg"' in ended.output)


COMMANDS = [
    [shlex.split(line) for line in block.splitlines()] for block in re.findall(r"^```sh\n(.*?)^```", PAGE, re.DOTALL | re.MULTILINE)
]


def test_flows_of_a_host_without_python(ansible: AnsibleRunner) -> None:
    """The host dumps its flows, and the controller parses them."""
    ad_hoc, read = COMMANDS[1]
    assert ad_hoc[-2:] == [">", "flows.txt"]
    host = [
        "-i",
        "compute1,",
        "-e",
        '{"ansible_connection": "local", "ansible_become": false, "ansible_python_interpreter": "/nowhere/python3"}',
    ]
    found = {"PATH": f"{mm_dpctl(ansible).parent}:/usr/bin:/bin"}
    ended = ansible.run(ad_hoc[0], *ad_hoc[1:-2], *host, **SHOWN, **found)
    assert ended.code == 0, ended.output
    (ansible.path / "flows.txt").write_text(ended.output)
    ended = ansible.run(read[0], *read[1:], **SHOWN)
    assert ended.code == 0, ended.output
    dump = json.loads(ended.output[ended.output.index("{") :])["dump"]
    shown = dump["matched"] - dump["matched_by_wildcard"]
    assert (dump["flows"], dump["complete"], shown, dump["unknown_lines"] < 3) == (200, True, 1, True)
    ended = ansible.run(ad_hoc[0], "compute1", "-m", "midonet.diagnostics.flows_info", *host, **SHOWN, **found)
    assert ended.code == 2, ended.output
    assert "flows_info needs Python on the host, and /nowhere/python3 cannot be run there" in ended.output


def test_commands_of_the_page(ansible: AnsibleRunner) -> None:
    assert [len(block) for block in COMMANDS] == [4, 2]
    commands = COMMANDS[0]
    for program, *words in commands:
        ended = demo(ansible, program, *words)
        assert ended.code == 0, ended.output
        assert "SUCCESS" in ended.output
        assert "FAILED!" not in ended.output


@pytest.mark.parametrize(
    ("module", "arguments", "words"),
    variants(
        [
            ("datapath_info", "host=compute1", "host is not an option of datapath_info"),
            ("midonet_facts", "gather_subsets=all", 'gather_subsets is not an option of midonet_facts (did you mean "gather_subset"?)'),
            ("midonet_facts", "gather_subset=lnks", "gather_subset: lnks is not a subset; did you mean links?"),
            ("ping_info", "", "ping_info: missing required arguments: peers"),
            ("ping_info", "peers=gw1", "ping_info: peers: 'gw1' is not an IPv4 address"),
            ("midonet_facts", "gather_timeout=long", "midonet_facts: argument 'gather_timeout'"),
        ]
    ),
)
def test_a_mistake_is_one_clear_line(ansible: AnsibleRunner, module: str, arguments: str, words: str) -> None:
    ended = demo(ansible, "ansible", "compute1", "-m", f"midonet.diagnostics.{module}", "-a", arguments)
    assert ended.code == 2, ended.output
    assert "compute1 | FAILED!" in ended.output
    (message,) = map(json.loads, re.findall(r'"msg": (".*")', ended.output))
    assert message.startswith(words)
    assert len(message) < 300


def test_a_host_that_is_not_reached(ansible: AnsibleRunner) -> None:
    given = ["-i", "nobody,", "-e", "ansible_host=127.0.0.1 ansible_port=1 ansible_ssh_common_args='-F /dev/null'"]
    ended = ansible.run("ansible", "nobody", "-m", "midonet.diagnostics.datapath_info", *given, **SHOWN)
    assert ended.code == 4, ended.output
    assert "nobody | UNREACHABLE!" in ended.output
    (message,) = re.findall(r'"msg": "(.*)"', ended.output)
    assert "refused" in message


def test_all_modules_on_this_host_without_a_group_or_python(ansible: AnsibleRunner) -> None:
    """This machine is queried over the local connection. It has interfaces, but no MidoNet."""
    tasks = []
    for name in MODULES:
        told = f"told {name} {{{{ result.about.state | default('several') }}}} {{{{ result | length > 3 }}}}"
        tasks += [
            {f"midonet.diagnostics.{name}": SAMPLE_ARGUMENTS.get(name), "register": "result"},
            {"ansible.builtin.debug": {"msg": told}},
        ]
    tasks += [
        {"midonet.diagnostics.midonet_facts": {"gather_subset": "links"}},
        {"ansible.builtin.assert": {"that": "'lo' in ansible_facts.midonet.links | map(attribute='name')"}},
        {"midonet.diagnostics.datapath_info": None, "register": "result"},
        {"ansible.builtin.assert": {"that": ["result.datapath is none", "'command not found' in result.about.datapath.reason"]}},
    ]
    (ansible.path / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
    given = ["-i", "somehost,", "-e", '{"ansible_connection": "local", "ansible_python_interpreter": "/nonexistent"}', "--check"]
    ended = ansible.run("ansible-playbook", "play.yml", *given, **SHOWN, PATH="/usr/sbin:/usr/bin:/sbin:/bin")
    assert ended.code == 0, ended.output[-3000:]
    assert re.findall(r"told (\w+) (?:known|partial|unknown|several) True", ended.output) == MODULES


def test_a_subset_keeps_the_other_subsystems_of_a_cached_fact(ansible: AnsibleRunner) -> None:
    cache = {"ANSIBLE_CACHE_PLUGIN": "jsonfile", "ANSIBLE_CACHE_PLUGIN_CONNECTION": str(ansible.path / "facts")}
    first = demo(ansible, "ansible", "compute1:gw1", "-m", "midonet.diagnostics.midonet_facts", "-a", "gather_subset=links", **cache)
    assert first.code == 0, first.output[-3000:]
    expected = [
        "ansible_facts.midonet.keys() | sort == ['about', 'clock', 'links']",
        "ansible_facts.midonet.about.keys() | sort == ['clock', 'links']",
        "hostvars.gw1.ansible_facts.midonet.keys() | sort == ['about', 'links', 'routes']",
    ]
    tasks = [
        {"midonet.diagnostics.midonet_facts": {"gather_subset": "clock"}},
        {"midonet.diagnostics.midonet_facts": {"gather_subset": "routes"}, "delegate_to": "gw1", "delegate_facts": True},
        {"ansible.builtin.assert": {"that": expected}},
    ]
    ended = play(ansible, [{"hosts": "compute1", "gather_facts": False, "tasks": tasks}], **cache)
    assert ended.code == 0, ended.output[-3000:]


def test_defaults_of_one_module_are_not_those_of_another(ansible: AnsibleRunner) -> None:
    defaults = {
        "midonet.diagnostics.midonet_facts": {"gather_subset": ["clock"]},
        "midonet.diagnostics.datapath_info": {"nonsense": 1},
    }
    tasks = [
        {"midonet.diagnostics.midonet_facts": None},
        {"ansible.builtin.assert": {"that": "ansible_facts.midonet.keys() | sort == ['about', 'clock']"}},
        {"midonet.diagnostics.firewall_info": None},
        {"midonet.diagnostics.datapath_info": None, "register": "result", "ignore_errors": True},
        {"ansible.builtin.assert": {"that": "'nonsense' in result.msg"}},
    ]
    ended = play(ansible, [{"hosts": "compute1", "gather_facts": False, "module_defaults": defaults, "tasks": tasks}])
    assert ended.code == 0, ended.output[-3000:]
    group = {"group/midonet.diagnostics.info": {"gather_subset": ["clock"]}}
    ended = play(ansible, [{"hosts": "compute1", "gather_facts": False, "module_defaults": group, "tasks": tasks[:2]}])
    assert ended.code == 0, ended.output[-3000:]
    short = [{"datapath_info": None, "register": "result"}, {"ansible.builtin.assert": {"that": "result.datapath.exists"}}]
    ended = play(ansible, [{"hosts": "compute1", "gather_facts": False, "collections": ["midonet.diagnostics"], "tasks": short}])
    assert ended.code == 0, ended.output[-3000:]
