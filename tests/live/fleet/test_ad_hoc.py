"""Single queries over real SSH return facts and leak no secrets."""

from __future__ import annotations

import json

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import info

from tests.support.live.runner import AnsibleRunner
from tests.support.live.ssh_fleet import NETWORK

LOGGING = {"ANSIBLE_CALLBACKS_ENABLED": "junit,tree", "ANSIBLE_LOG_PATH": "ansible.log"}


def all_logs(ansible: AnsibleRunner) -> dict[str, str]:
    """Return the environment that makes Ansible write results into every kind of log, where a secret could leak."""
    return {**LOGGING, "ANSIBLE_CALLBACK_TREE_DIR": str(ansible.path / "tree"), "JUNIT_OUTPUT_DIR": str(ansible.path / "junit")}


# The host that runs the service that each module queries. The default is compute1.
HOST_OF_SERVICE = {"bgp_info": "gateway1", "cassandra_info": "cassandra1", "zookeeper_info": "zookeeper1"}
HOST_OF_SERVICE.update(dict.fromkeys(("host_bindings_info", "topology_info", "tunnel_zone_info"), "api1"))
ARGUMENTS = {"ping_info": {"peers": f"{NETWORK}.31"}}
EXPECTED_ON_THAT_HOST = {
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


def play_of_all_queries(hosts: str) -> dict[str, object]:
    """Build a play that runs every query on these hosts, asserts the form of each result, and prints its collection status."""
    tasks: list[dict[str, object]] = []
    for name in sorted(info.QUERIES):
        host = HOST_OF_SERVICE.get(name, "compute1")
        expectation = {
            "that": f"result.{EXPECTED_ON_THAT_HOST[name]}",
            "success_msg": f"known: {name}",
            "fail_msg": "got {{ result | to_json }}",
        }
        tasks += [
            {f"midonet.diagnostics.{name}": ARGUMENTS.get(name, {}), "register": "result"},
            {
                "ansible.builtin.assert": {"that": ["not result.changed", "result.about is mapping"]},
                "name": f"{name} on {{{{ inventory_hostname }}}}",
            },
            {"ansible.builtin.assert": expectation, "when": f"inventory_hostname == '{host}'"},
        ]
    return {"hosts": hosts, "gather_facts": False, "tasks": tasks}


def test_every_info_module_returns_its_facts_and_leaks_no_secret(ansible: AnsibleRunner) -> None:
    (ansible.path / "play.yml").write_text(json.dumps([play_of_all_queries("compute1:bare:gateway1:api1:cassandra1:zookeeper1:chatty")]))
    ended = ansible.run("ansible-playbook", "play.yml", **all_logs(ansible), ANSIBLE_STDOUT_CALLBACK="default")
    assert ended.code == 0, ended.output[-3000:]
    for name in info.QUERIES:
        assert f'"msg": "known: {name}"' in ended.output
    assert ansible.leaks() == []


def test_modules_run_in_check_mode_with_and_without_python(ansible: AnsibleRunner) -> None:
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
    plays = [play_of_all_queries("compute1:bare"), {"hosts": "compute1:bare", "gather_facts": False, "tasks": tasks}]
    (ansible.path / "play.yml").write_text(json.dumps(plays))
    ended = ansible.run("ansible-playbook", "play.yml", "--check", ANSIBLE_STDOUT_CALLBACK="default")
    assert ended.code == 0, ended.output[-3000:]
    assert '"msg": "through on compute1"' in ended.output
    assert '"msg": "through on bare"' in ended.output
    assert "changed=0" in ended.output
    assert "changed=1" not in ended.output


@pytest.mark.parametrize(
    ("module", "hosts", "key_in_result"),
    [
        ("datapath_info", "compute1:bare:swallowed", '"datapath"'),
        ("midonet_facts", "compute1:gateway1:api1:cassandra1:zookeeper1:chatty:bare", '"zookeeper"'),
    ],
)
def test_an_ad_hoc_command_prints_facts_and_leaks_no_secret(
    ansible: AnsibleRunner, module: str, hosts: str, key_in_result: str
) -> None:
    """Ansible exits with 4 if a host is unreachable, as "swallowed" is."""
    ended = ansible.run("ansible", hosts, "-m", f"midonet.diagnostics.{module}", "-vvvv", **all_logs(ansible))
    assert ended.code == (4 if "swallowed" in hosts else 0), ended.output[-3000:]
    assert key_in_result in ended.output
    assert ansible.leaks() == []


def test_midonet_facts_leaks_no_secret_as_a_facts_module(ansible: AnsibleRunner) -> None:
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
    ended = ansible.run("ansible-playbook", "play.yml", "-vvvv", **all_logs(ansible), ANSIBLE_STDOUT_CALLBACK="default")
    assert ended.code == 0, ended.output[-3000:]
    assert '"midonet"' in ended.output
    assert ansible.leaks() == []
