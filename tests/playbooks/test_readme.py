# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The README's examples run as printed, with the clone's configuration, on the records that `make setup` unpacks."""

from __future__ import annotations

import re
import shlex

import pytest
import terminal_picture
import yaml

from tests.support import ROOT
from tests.support.runs.in_process import InProcess
from tests.support.runs.replays import set_up_clone
from tests.support.runs.runner import CLONE_CONFIG, EXIT_FAILED, EXIT_OK, AnsibleRunner, RunResult, read_json

README = (ROOT / "README.md").read_text()
# Getting started ends with further examples for the demo.
MORE_EXAMPLES = (ROOT / "docs/start/getting-started.md").read_text().partition("\n## Try the other commands")[2]
EXAMPLES = re.findall(r"(?m)^ansible(?:-playbook)? .*", README + MORE_EXAMPLES)


def run(runner: AnsibleRunner, command: str) -> RunResult:
    """Run a command as in a clone after `make setup`."""
    if not (runner.path / "records").exists():
        set_up_clone(runner)
    return runner.run(*shlex.split(command), **CLONE_CONFIG)


def example_of(playbook_or_module: str) -> str:
    [example] = [example for example in EXAMPLES if f"diagnostics.{playbook_or_module}" in example]
    return example


def test_each_example_has_a_test_below() -> None:
    tested = ["troubleshoot", "locate", "trace", "what_if", "compare", "smoke", "analyse", "bgp_info", "reachability_info", "list_checks"]
    assert list(map(example_of, tested)) == EXAMPLES


def test_the_sample_inventory_has_every_group_of_the_healthy_cloud() -> None:
    healthy = yaml.safe_load((ROOT / "inventories/healthy.yml").read_text())
    assert re.findall(r"(?m)^\[(\w+)\]$", README) == list(healthy["all"]["children"])


def test_the_collection_is_installed_from_outside_the_clones_root() -> None:
    """In the root, ansible-galaxy would find the linked clone and install nothing."""
    page = (ROOT / "docs/start/install.md").read_text()
    assert re.findall(r"(?m)^(.*)ansible-galaxy collection install --offline", page) == ["(cd releases && "]


def test_the_picture_shows_the_first_example_and_loads_nothing_from_the_web() -> None:
    assert EXAMPLES[0] == terminal_picture.COMMAND
    picture = terminal_picture.draw("\x1b[31mfaults\x1b[0m")
    assert ">faults</text>" in picture
    assert "https:" not in picture


def test_the_example_of_troubleshoot_finds_the_wrong_binding_in_a_replay(ansible: AnsibleRunner) -> None:
    ended = run(ansible, example_of("troubleshoot"))
    assert ended.code == EXIT_FAILED and "is bound to compute1" in ended.text, ended.output
    assert read_json(ansible.path / "records/latest/manifest.json")["replayed"]


def test_the_example_of_locate_gives_the_reason_once(in_process: InProcess) -> None:
    ended = run(in_process, example_of("locate"))
    assert ended.code == EXIT_FAILED, ended.output
    assert ended.text.count("runs on gw1, but its port is bound to compute1") == 1


def test_the_example_of_trace_gives_the_reason_once_in_24_lines(ansible: AnsibleRunner) -> None:
    ended = run(ansible, example_of("trace"))
    assert ended.code == EXIT_FAILED, ended.output
    assert ended.text.count("lets tcp/22 in from 10.0.1.11") == 1
    assert len(ended.output.splitlines()) <= 24


def test_the_example_of_what_if_tells_the_gateways_own_vms_from_the_others(in_process: InProcess) -> None:
    ended = run(in_process, example_of("what_if"))
    assert ended.code == EXIT_FAILED, ended.output
    assert "external connectivity would be lost; this affects 3 other VMs" in ended.text
    assert "their VMs 3" in ended.text


def test_the_example_of_compare_shows_a_lost_connection_and_a_command_that_proves_it(in_process: InProcess) -> None:
    ended = run(in_process, example_of("compare"))
    assert ended.code == EXIT_FAILED, ended.output
    assert "db is gone effect from to services lost acme/web1, acme/web2 acme/db1, acme/db2 tcp/5432" in ended.text
    assert ended.output.count("floating IP 203.0.113.22") == 1
    assert ended.lines[-1].startswith("2 changes affected connections since")

    proof = re.search(r" prove (.*diagnostics\.trace.*)", ended.output)[1]
    traced = run(in_process, proof)
    assert traced.code == EXIT_FAILED and "cannot reach" in traced.text, traced.output


def test_the_example_of_expectations_is_met_before_the_change_and_broken_after_it(in_process: InProcess) -> None:
    command = example_of("analyse").replace("=docs/", f"={ROOT}/docs/")
    after = run(in_process, command)
    assert after.code == EXIT_FAILED and "acme/web1 cannot reach acme/db1 on tcp/5432" in after.text, after.output
    assert after.lines[-1].startswith("faults: 1 expectation broken; 1 cause;")
    before = run(in_process, command.replace("demo/after", "demo/before"))
    assert before.code == EXIT_OK and "simulated without sending packets: 3 met" in before.text, before.output


@pytest.mark.parametrize(("playbook", "expected"), [("smoke", "report records/healthy/"), ("list_checks", "underlay.mtu.path")])
def test_the_examples_of_the_other_playbooks_pass(in_process: InProcess, playbook: str, expected: str) -> None:
    ended = run(in_process, example_of(playbook))
    assert ended.code == EXIT_OK and expected in ended.text, ended.output


@pytest.mark.parametrize(
    ("module", "table"),
    [
        ("bgp_info", "gw1 bgp-0413b6b 198.51.100.1 64513 established"),
        ("reachability_info", "The internet can reach 3 of 6 VMs. service open to anyone restricted"),
    ],
)
def test_the_examples_of_modules_print_a_table(ansible: AnsibleRunner, module: str, table: str) -> None:
    ended = run(ansible, example_of(module))
    assert ended.code == EXIT_OK and table in ended.text, ended.output


def test_one_table_has_all_hosts_and_a_footnote_for_those_without_an_answer(ansible: AnsibleRunner) -> None:
    """Of the three hosts, only controller runs ZooKeeper."""
    ended = run(ansible, "ansible all -i inventories/real.yml -m midonet.diagnostics.zookeeper_info")
    assert [line.split()[0] for line in ended.lines] == ["queried", "compute1", "controller", "gw1", "?", "-v"]
    _heading, _compute1, controller, _gw1, footnote, _hint = ended.lines
    assert "standalone" in controller
    assert footnote.startswith("? compute1, gw1: ")


def test_verbose_results_queries_and_other_modules_are_shown_as_without_our_callback(ansible: AnsibleRunner) -> None:
    ad_hoc = "ansible api -i inventories/real.yml -m"
    assert '"mode": "standalone"' in run(ansible, f"{ad_hoc} midonet.diagnostics.zookeeper_info -v").output
    assert '"standalone"' in run(ansible, f"{ad_hoc} midonet.diagnostics.zookeeper_info -a query=zookeeper.mode").output
    assert "rc=3 >>\nproof" in run(ansible, f"{ad_hoc} raw -a 'echo proof; exit 3'").output
