# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The README's examples run as printed, with the clone's configuration, on the records that `make setup` unpacks."""

from __future__ import annotations

import json
import re
import shlex
import shutil

import pytest
import terminal_picture
import yaml
from real_records import unpack_demo

from tests.support.runs.runner import ROOT, AnsibleRunner, RunResult

README = (ROOT / "README.md").read_text()
EXAMPLES = re.findall(r"(?m)^ansible(?:-playbook)? .*", README)
# Playbook or module → the expected exit code, and a part of the output.
ANSWERS = {
    "troubleshoot": (2, "is bound to compute1"),
    "locate": (2, "runs on gw1, but its port is bound to compute1"),
    "trace": (2, "lets tcp/22 in from 10.0.1.11"),
    "compare": (2, "db is gone effect from to services lost acme/web1, acme/web2 acme/db1, acme/db2 tcp/5432"),
    "smoke": (0, "report records/healthy/"),
    "bgp_info": (0, "gw1 bgp-0413b6b 198.51.100.1 64513 established"),
    "reachability_info": (0, "The internet can reach 3 of 6 VMs. service open to anyone restricted"),
    "list_checks": (0, "underlay.mtu.path"),
}


def run(ansible: AnsibleRunner, command: str) -> RunResult:
    if not (ansible.path / "records").exists():
        unpack_demo(ansible.path / "records/demo")
        shutil.copytree(ROOT / "inventories", ansible.path / "inventories")
    return ansible.run(*shlex.split(command), ANSIBLE_CONFIG=str(ROOT / "ansible.cfg"), COLUMNS="100")


def test_each_example_has_an_answer() -> None:
    assert [re.findall(r"diagnostics\.(\w+)", example)[0] for example in EXAMPLES] == list(ANSWERS)


def test_the_sample_inventory_has_every_group_of_the_healthy_cloud() -> None:
    healthy = yaml.safe_load((ROOT / "inventories/healthy.yml").read_text())
    assert re.findall(r"(?m)^\[(\w+)\]$", README) == list(healthy["all"]["children"])


def test_the_collection_is_installed_where_the_clone_s_configuration_does_not_apply() -> None:
    """There, ansible-galaxy would find the linked clone and install nothing."""
    assert re.findall(r"(?m)^(.*)ansible-galaxy collection install", README) == ["(cd releases && "]


def test_the_picture_shows_the_first_example_and_loads_nothing() -> None:
    assert EXAMPLES[0] == terminal_picture.COMMAND
    picture = terminal_picture.draw("\x1b[31mfaults\x1b[0m")
    assert ">faults</text>" in picture
    assert "https:" not in picture


@pytest.mark.newest_only
@pytest.mark.parametrize("name", ANSWERS)
def test_example(ansible: AnsibleRunner, name: str) -> None:
    [example] = [example for example in EXAMPLES if f"diagnostics.{name}" in example]
    ended = run(ansible, example)
    code, words = ANSWERS[name]
    assert ended.code == code, ended.output
    assert words in " ".join(ended.output.split())
    if name in ("trace", "locate"):
        assert " ".join(ended.output.split()).count(words) == 1
    if name == "troubleshoot":
        assert json.loads((ansible.path / "records/latest/manifest.json").read_text())["replayed"]
    if name == "trace":
        assert len(ended.output.splitlines()) <= 24
    if name == "compare":
        assert ended.output.count("floating IP 203.0.113.22") == 1
        assert ended.lines[-1].startswith("2 changes affected connections since")
        traced = run(ansible, next(line.partition(" prove ")[2] for line in ended.output.splitlines() if "diagnostics.trace" in line))
        assert (traced.code, "cannot reach" in " ".join(traced.output.split())) == (2, True), traced.output


def test_one_table_has_all_hosts_and_says_what_is_missing(ansible: AnsibleRunner) -> None:
    ended = run(ansible, "ansible all -i inventories/real.yml -m midonet.diagnostics.zookeeper_info")
    assert [line.split()[0] for line in ended.lines] == ["queried", "compute1", "controller", "gw1", "?", "-v"]
    assert "standalone" in ended.lines[2]
    assert ended.lines[4].startswith("? compute1, gw1: ")


def test_data_and_other_modules_are_shown_as_without_our_callback(ansible: AnsibleRunner) -> None:
    ad_hoc = "ansible api -i inventories/real.yml -m"
    assert '"mode": "standalone"' in run(ansible, f"{ad_hoc} midonet.diagnostics.zookeeper_info -v").output
    assert '"standalone"' in run(ansible, f"{ad_hoc} midonet.diagnostics.zookeeper_info -a query=zookeeper.mode").output
    assert "rc=3 >>\nproof" in run(ansible, f"{ad_hoc} raw -a 'echo proof; exit 3'").output
