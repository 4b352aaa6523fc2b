"""Single queries over real SSH return facts and leak no secrets."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import info

from tests.live.fleet.conftest import AnsibleRunner, ansible_bin_dirs
from tests.live.fleet.ssh_fleet import NETWORK

WRITES = {"ANSIBLE_CALLBACKS_ENABLED": "junit,tree", "ANSIBLE_LOG_PATH": "ansible.log"}


def writing(ansible: AnsibleRunner) -> dict[str, str]:
    return {**WRITES, "ANSIBLE_CALLBACK_TREE_DIR": str(ansible.path / "tree"), "JUNIT_OUTPUT_DIR": str(ansible.path / "junit")}


# The host that runs the service that each module queries. The default is compute1.
FITTING = {"bgp_info": "gateway1", "cassandra_info": "cassandra1", "zookeeper_info": "zookeeper1"}
FITTING.update(dict.fromkeys(("host_bindings_info", "topology_info", "tunnel_zone_info"), "api1"))
ARGUMENTS = {"ping_info": {"peers": f"{NETWORK}.31"}}
KNOWN = {
    "bgp_info": "bgp.routers[0].peers | length > 0",
    "cassandra_info": "cassandra.native_answers",
    "datapath_info": "datapath.hits > 0",
    "firewall_info": "firewall.loaded is defined",
    # This host has no usable credentials for the API.
    "host_bindings_info": "about.topology.reason is search('midonetrc cannot be read')",
    "nsdb_info": "nsdb.zookeeper[0].result == 'open'",
    "ping_info": "probes.ping[0].peer.endswith('.31')",
    "topology_info": "about.reason is search('midonetrc cannot be read')",
    "tunnel_zone_info": "about.reason is search('midonetrc cannot be read')",
    "zookeeper_info": "zookeeper.mode is string",
}


def queries(hosts: str) -> dict[str, object]:
    """Build a play that runs every query on these hosts, asserts the form of each result, and prints its collection status."""
    tasks: list[dict[str, object]] = []
    for name in sorted(info.QUERIES):
        fits = FITTING.get(name, "compute1")
        demand = {"that": f"result.{KNOWN[name]}", "success_msg": f"known: {name}", "fail_msg": "got {{ result | to_json }}"}
        tasks += [
            {f"midonet.diagnostics.{name}": ARGUMENTS.get(name, {}), "register": "result"},
            {
                "ansible.builtin.assert": {"that": ["not result.changed", "result.about is mapping"]},
                "name": f"{name} on {{{{ inventory_hostname }}}}",
            },
            {"ansible.builtin.assert": demand, "when": f"inventory_hostname == '{fits}'"},
        ]
    return {"hosts": hosts, "gather_facts": False, "tasks": tasks}


@pytest.mark.parametrize("bin_dir", ansible_bin_dirs(), ids=lambda path: path.parent.name)
def test_every_query(ansible: AnsibleRunner, bin_dir: Path) -> None:
    (ansible.path / "play.yml").write_text(json.dumps([queries("compute1:bare:gateway1:api1:cassandra1:zookeeper1:chatty")]))
    ended = ansible.run("ansible-playbook", "play.yml", bin_dir=bin_dir, **writing(ansible), ANSIBLE_STDOUT_CALLBACK="default")
    assert ended.code == 0, ended.output[-3000:]
    for name in info.QUERIES:
        assert f'"msg": "known: {name}"' in ended.output
    assert ansible.leaks() == []


def test_check_mode_with_and_without_python(ansible: AnsibleRunner) -> None:
    """Every module runs in check mode with Python and with only busybox, where flows_info explains what to do instead."""
    python, bare = "inventory_hostname == 'compute1'", "inventory_hostname == 'bare'"
    subset = {"gather_subset": ["!datapath", "!agent"]}
    tasks = [
        {"midonet.diagnostics.midonet_facts": subset},
        {"ansible.builtin.assert": {"that": ["'datapath' not in ansible_facts.midonet", "ansible_facts.midonet.links | length > 0"]}},
        {"midonet.diagnostics.midonet_facts": {"gather_subset": "lnks"}, "register": "wrong", "ignore_errors": True},
        {"ansible.builtin.assert": {"that": ["wrong is failed", "'did you mean links?' in wrong.msg"]}},
        {"midonet.diagnostics.flows_info": {"path": "/opt/dump.txt"}, "register": "flows", "ignore_errors": True},
        {"ansible.builtin.assert": {"that": ["flows.dump.flows == 200", "not flows.changed"]}, "when": python},
        {"ansible.builtin.assert": {"that": ["flows is failed", "'needs Python on the host' in flows.msg"]}, "when": bare},
        {"ansible.builtin.debug": {"msg": "through on {{ inventory_hostname }}"}},
    ]
    plays = [queries("compute1:bare"), {"hosts": "compute1:bare", "gather_facts": False, "tasks": tasks}]
    (ansible.path / "play.yml").write_text(json.dumps(plays))
    ended = ansible.run("ansible-playbook", "play.yml", "--check", ANSIBLE_STDOUT_CALLBACK="default")
    assert ended.code == 0, ended.output[-3000:]
    assert '"msg": "through on compute1"' in ended.output
    assert '"msg": "through on bare"' in ended.output
    assert "changed=0" in ended.output
    assert "changed=1" not in ended.output


@pytest.mark.parametrize("bin_dir", ansible_bin_dirs(), ids=lambda path: path.parent.name)
@pytest.mark.parametrize(
    ("module", "hosts", "words"),
    [
        ("datapath_info", "compute1:bare:swallowed", '"datapath"'),
        ("midonet_facts", "compute1:gateway1:api1:cassandra1:zookeeper1:chatty:bare", '"zookeeper"'),
    ],
)
def test_modules(ansible: AnsibleRunner, bin_dir: Path, module: str, hosts: str, words: str) -> None:
    ended = ansible.run("ansible", hosts, "-m", f"midonet.diagnostics.{module}", "-vvvv", bin_dir=bin_dir, **writing(ansible))
    assert ended.code == (4 if "swallowed" in hosts else 0), ended.output[-3000:]
    assert words in ended.output
    assert ansible.leaks() == []


@pytest.mark.parametrize("bin_dir", ansible_bin_dirs(), ids=lambda path: path.parent.name)
def test_gather_facts(ansible: AnsibleRunner, bin_dir: Path) -> None:
    """With gather_facts, the module itself runs on the host, and Ansible prints all of its output.

    Ansible then also prints a login shell's own output, for any module, so the host with the noisy shell is left out.
    """
    (ansible.path / "play.yml").write_text(
        json.dumps(
            [
                {
                    "hosts": "compute1:gateway1:api1:cassandra1:zookeeper1",
                    "gather_facts": False,
                    "vars": {"ansible_facts_modules": ["midonet.diagnostics.midonet_facts"]},
                    "tasks": [
                        {"ansible.builtin.gather_facts": {}},
                        # Both texts contain secrets, which are redacted on the host.
                        {
                            "ansible.builtin.assert": {
                                "that": ["ansible_facts.midonet.agent.running", "ansible_facts.midonet.agent.config.root_key == '/midonet'"]
                            },
                            "when": "inventory_hostname == 'compute1'",
                        },
                        {"ansible.builtin.debug": {"var": "ansible_facts"}},
                    ],
                }
            ]
        )
    )
    ended = ansible.run("ansible-playbook", "play.yml", "-vvvv", bin_dir=bin_dir, **writing(ansible), ANSIBLE_STDOUT_CALLBACK="default")
    assert ended.code == 0, ended.output[-3000:]
    assert '"midonet"' in ended.output
    assert ansible.leaks() == []
