# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the reachability_info module, running its commands in a real shell against the recorded Neutron cloud."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from types import SimpleNamespace

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.modules import reachability_info as module
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import host as task_host
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import reachability_info
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.host import HostOutput
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.errors import UserError

from tests.support.clouds import recorded_cloud
from tests.support.hosts.recorded_api import serving_listings
from tests.support.hosts.shells import Run


@pytest.fixture(scope="module")
def earlier_outputs():
    """Provide a cache of what the commands printed, because most tests read the same cloud."""
    return {}


@pytest.fixture
def ask(tmp_path, monkeypatch, earlier_outputs):
    """Provide a function that asks the module (from, to, service) questions about a variant of the cloud, and returns its answers."""

    def in_a_local_shell(variant, _action, _task_vars, _host, commands, round_number, params, _options):
        commands = [replace(command, after="") for command in commands if command.id != "api.http"]
        key = repr((variant, commands, params))
        if key not in earlier_outputs:
            with serving_listings(tmp_path, recorded_cloud.listings(variant)):
                earlier_outputs[key] = Run(commands, env={"HOME": str(tmp_path)}, params=params).collected.outputs
        return HostOutput("complete", outputs=tuple(replace(output, round=round_number) for output in earlier_outputs[key]))

    def ask_module(*questions, variant="healthy"):
        task_vars = {"inventory_hostname": "api1", "group_names": ["api"]}
        given = [dict(zip(("from", "to", "service"), question, strict=True)) for question in questions]
        monkeypatch.setattr(task_host, "collect_or_replay", partial(in_a_local_shell, variant))
        arguments = {"questions": given, "project": None}
        return reachability_info.run_module(SimpleNamespace(template=lambda value: value), arguments, task_vars)["questions"]

    return ask_module


def test_answers_follow_the_security_groups_and_have_the_documented_keys(ask):
    """Only the web servers may reach the database. web1 is public, and 10.0.1.50 is the VIP of a load balancer."""
    database, public, balanced = ask(("all", "db1", "tcp/5432"), ("external", "web1", "tcp/80"), ("tool1", "10.0.1.50", "tcp/80"))
    assert database["reaching"] == ["web1", "web2"]
    assert database["blocked"] == ["app1", "app2", "pub1", "tool1", "vpn1"]
    assert (public["reaching"], balanced["reaching"]) == (["an external host"], ["tool1"])

    documented = yaml.safe_load(module.RETURN)["questions"]["contains"]
    blocked = database["answers"][0]
    assert set(database) == set(documented)
    assert set(blocked) == set(documented["answers"]["contains"])
    assert set(blocked["decision"]) == set(documented["answers"]["contains"]["decision"]["contains"])


def test_a_rule_that_neutron_has_and_midonet_lacks_is_a_fault(ask):
    [question] = ask(("external", "203.0.113.21", "tcp/80"), variant="rule-missing")
    explanation = question["answers"][0]["decision"]
    assert (explanation["kind"], explanation["is_fault"]) == ("security group rule", True)


@pytest.mark.parametrize(
    ("question", "message"),
    [
        (("web9", "db1", "icmp"), "web9"),
        (("web1", "db1", "http"), "service=http is not a protocol"),
        (("web1", "db1", "tcp"), "needs a port"),
    ],
)
def test_an_invalid_question_is_a_user_error(ask, question, message):
    with pytest.raises(UserError, match=message):
        ask(question)
