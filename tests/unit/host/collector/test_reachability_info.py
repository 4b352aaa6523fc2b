# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the reachability_info module, running its commands in a real shell against the recorded Neutron cloud."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.modules import reachability_info as module
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import host as task_host
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import reachability_info
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.host import HostOutput
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.errors import UserError
from support import Run

from tests.unit.host.collector.test_topology_fallback import cloud


@pytest.fixture
def ask(tmp_path, monkeypatch):
    def in_a_local_shell(_action, _task_vars, _host, commands, round_number, params, _options):
        commands = [replace(command, after="") for command in commands if command.id != "api.http"]
        outputs = Run(commands, env={"HOME": str(tmp_path)}, params=params).collected.outputs
        return HostOutput("complete", outputs=tuple(replace(output, round=round_number) for output in outputs))

    def ask_module(*questions, variant="healthy"):
        task_vars = {"inventory_hostname": "api1", "group_names": ["api"]}
        given = [dict(zip(("from", "to", "service"), question, strict=True)) for question in questions]
        with cloud(tmp_path, variant):
            return reachability_info.run_module(SimpleNamespace(template=lambda value: value), {"questions": given}, task_vars)["questions"]

    monkeypatch.setattr(task_host, "collect_or_replay", in_a_local_shell)
    return ask_module


@pytest.mark.slow
def test_web_reaches_db_and_nothing_else_does(ask):
    database, public, balanced = ask(("all", "db1", "tcp/5432"), ("external", "web1", "tcp/80"), ("tool1", "10.0.1.50", "tcp/80"))
    assert database["reaching"] == ["web1", "web2"]
    assert database["blocked"] == ["app1", "app2", "pub1", "tool1", "vpn1"]
    assert (public["reaching"], balanced["reaching"]) == (["an external host"], ["tool1"])

    documented = yaml.safe_load(module.RETURN)["questions"]["contains"]
    blocked = database["answers"][0]
    assert set(database) == set(documented)
    assert set(blocked) == set(documented["answers"]["contains"])
    assert set(blocked["decision"]) == set(documented["answers"]["contains"]["decision"]["contains"])


@pytest.mark.slow
def test_a_lost_rule_is_named(ask):
    [question] = ask(("external", "203.0.113.21", "tcp/80"), variant="rule-missing")
    explanation = question["answers"][0]["decision"]
    assert (explanation["kind"], explanation["is_fault"]) == ("security group rule", True)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("question", "message"),
    [
        (("web9", "db1", "icmp"), "web9"),
        (("web1", "db1", "http"), "service=http is not a protocol"),
        (("web1", "db1", "tcp"), "needs a port"),
    ],
)
def test_a_bad_question_gets_one_line(ask, question, message):
    with pytest.raises(UserError, match=message):
        ask(question)
