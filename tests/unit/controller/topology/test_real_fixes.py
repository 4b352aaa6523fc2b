# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The commands that are printed for a fault are the ones that cured it on real servers (tests/recorded/neutron-fixes)."""

from __future__ import annotations

import json
import os
import re
import subprocess
from pathlib import Path

import pytest
import real_fixes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain import api_repairs

TRIALS = json.loads((real_fixes.FOLDER / "trials.json").read_text())
BEHAVIOUR = Path(__file__).resolve().parents[4] / "docs/behaviour.md"
# The API shows these like the addresses of deleted ports, which have their own clean-up.
LIKE_LEFTOVERS = ("member-left", "member-left-port")
SWITCHED_OFF_IN_NEUTRON = re.compile("Neutron has disabled was set up|missed that (a network|a router|a port|DHCP|SNAT) was disabled")


def as_in_the_trials(command: str) -> str:
    """Only the ways of a repair's token and URL to curl have changed since."""
    command = re.sub(r"api=\${MIDO_API_URL:-(.*?) 2>/dev/null\)}; (.*?)\${api:-.*?}", r"\2\1)", command)
    command = re.sub(r"token=(.*?); call\(\) .*?; }", r'auth="X-Auth-Token: \1"', command)
    return re.sub(r"{ call( -o /dev/null)?", r'{ curl -fsS\1 -H "$auth"', command)


@pytest.mark.parametrize("recording", ["listings", "drifts"])
def test_the_healthy_cloud_gets_no_advice(recording, tmp_path):
    assert real_fixes.advice(real_fixes.cloud("healthy", recording), None, tmp_path) == []


@pytest.mark.sweep
@pytest.mark.parametrize("fault", [fault for fault in TRIALS if fault not in LIKE_LEFTOVERS])
def test_the_fix_is_the_one_that_was_run(fault, tmp_path):
    cloud = real_fixes.cloud(fault, TRIALS[fault].get("recording", "listings"))
    [(_finding, fix), *_others] = real_fixes.advice(cloud, TRIALS[fault]["question"], tmp_path)
    commands = real_fixes.commands(fix)
    if fault_is_two_sided := fix.startswith("To keep traffic flowing"):
        assert re.fullmatch(r"openstack \w+ set .*--(enable|dhcp|enable-snat) \S+", commands.pop(0))
    assert fault_is_two_sided == bool(SWITCHED_OFF_IN_NEUTRON.search(TRIALS[fault]["fault"]))
    assert list(map(as_in_the_trials, commands)) == TRIALS[fault]["commands"]
    is_destructive = any(word in command for command in commands for word in (" delete ", " unset ", "send DELETE"))
    prose = " ".join(fix.split("`")[::2]).lower()
    assert not is_destructive or "delete" in prose or "interrupts" in prose


@pytest.mark.parametrize("fault", LIKE_LEFTOVERS)
def test_the_address_that_was_deleted_is_named(fault, tmp_path):
    [(finding, _fix)] = real_fixes.advice(real_fixes.cloud(fault, "drifts"), None, tmp_path)
    assert f"now has {TRIALS[fault]['commands'][0].split()[-1]}" in finding


def test_a_partly_lost_object_gets_no_command_before_5_0(tmp_path):
    cloud = real_fixes.cloud("cli-rule-deleted")
    ports = [{field: value for field, value in port.items() if field != "tunnelKey"} for port in cloud.midonet["/ports"]]
    [(_finding, fix)] = real_fixes.advice(cloud._replace(midonet={**cloud.midonet, "/ports": ports}), None, tmp_path)
    assert fix.startswith("No safe command is known")


def test_the_document_has_the_result_of_each_trial():
    rows = [line.strip("| ").split(" | ") for line in BEHAVIOUR.read_text().splitlines() if line.startswith("| ")]
    assert {(trial["fault"], trial["result"]) for trial in TRIALS.values()} <= {(row[0], row[-1]) for row in rows}


def run_repair(home: Path, **variables: str) -> list[str]:
    """The methods that it sends to MidoNet. curl and openstack are stand-ins, and curl notes its arguments and input."""
    curl = 'echo "$*" >>~/arguments; cat >>~/input; case $* in */v2.0/*) printf %s "$ANSWER" ;; *) echo "$7" ;; esac'
    stand_ins = {"openstack": 'echo "the-$1"', "curl": curl}
    for name, text in stand_ins.items():
        (home / name).write_text(f"#!/bin/sh\n{text}\n")
        (home / name).chmod(0o755)
    [command] = real_fixes.commands(api_repairs.repair("", api_repairs.recreate(api_repairs.PORTS, "a'; echo injected; '")))
    environment = {"PATH": f"{home}:{os.defpath}", "HOME": str(home), **variables}
    return subprocess.run(["/bin/sh", "-c", command], env=environment, input="", capture_output=True, text=True, check=False).stdout.split()


@pytest.mark.parametrize(("answer", "methods"), [('{"port": {"id": "a"}}', ["DELETE", "POST"]), ("", [])])
def test_a_repair_deletes_nothing_that_neutron_does_not_return(answer, methods, tmp_path):
    assert run_repair(tmp_path, ANSWER=answer) == methods
    assert "the-token" in (tmp_path / "input").read_text()
    assert "the-token" not in (tmp_path / "arguments").read_text()


@pytest.mark.parametrize(
    ("variable", "in_file", "used"),
    [("http://a", "http://b", "http://a"), ("", "http://b", "http://b"), ("", "", "http://localhost:8181/midonet-api")],
)
def test_a_repair_finds_the_api(variable, in_file, used, tmp_path):
    if in_file:
        (tmp_path / ".midonetrc").write_text(f"[cli]\napi_url = {in_file}\n")
    run_repair(tmp_path, ANSWER='{"port": {"id": "a"}}', MIDO_API_URL=variable)
    assert (tmp_path / "arguments").read_text().split()[-1] == f"{used}/neutron/ports"
