# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The commands that read the virtual topology from the API, in a real shell against the recorded Neutron cloud."""

from __future__ import annotations

from contextlib import AbstractContextManager
from dataclasses import replace

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import audit

from tests.support.clouds import recorded_cloud
from tests.support.clouds.recorded_cloud import uuid
from tests.support.hosts.recorded_api import serving_listings
from tests.support.hosts.shells import PATIENCE_S, Run, available_shells, make_command

COMMANDS = {command.id: command for command in recorded_cloud.COMMANDS}
FALLBACK = ("topology.rest", "topology.neutron_copy", "topology.subnets", "topology.rules")


def serving_cloud(home, variant: str = "healthy") -> AbstractContextManager[list]:
    """Serve a variant of the recorded Neutron cloud, and yield the list of requests."""
    return serving_listings(home, recorded_cloud.listings(variant))


def collect(home, command_ids, timeout_s=PATIENCE_S, **options) -> list:
    """Run these commands, which must succeed, and return their redacted outputs."""
    commands = [replace(COMMANDS[command_id], role="test", timeout_s=timeout_s, after="") for command_id in command_ids]
    outputs = Run(commands, env={"HOME": str(home)}, **options).collected.outputs
    assert [(output.state, output.stderr) for output in outputs] == [("ok", "")] * len(outputs)
    return list(Pseudonymiser(b"key").scrub_all(outputs, COMMANDS.values(), 30))


@pytest.mark.parametrize("shell", available_shells())
def test_all_that_the_audit_needs_is_read_and_no_path_twice(tmp_path, shell):
    with serving_cloud(tmp_path, "rule-missing") as requests:
        topology = recorded_cloud.from_outputs(collect(tmp_path, FALLBACK, shell=shell))
    assert audit.problems(topology) == audit.problems(recorded_cloud.topology("rule-missing"))
    assert all(chain.rules.is_whole for chain in topology.chains.all())
    details = [path for _method, path, _accept in requests if path.endswith(("/rules", "/ip_addrs", "_table"))]
    assert len(details) == len(set(details))


def test_a_chain_that_was_created_after_the_listing_is_not_missing(tmp_path):
    bodies = recorded_cloud.listings()
    new = next(chain for chain in bodies["/chains"] if chain["name"] == f"OS_SG_{uuid('sg:db')}_INGRESS")
    bodies["/chains"].remove(new)
    with serving_listings(tmp_path, bodies):
        topology = recorded_cloud.from_outputs(collect(tmp_path, FALLBACK))
    assert not topology.is_missing_chain(new["id"])


def test_a_cloud_that_is_too_large_is_read_until_the_deadline(tmp_path):
    """At the 37 ms that a request takes behind Keystone, no machine is fast enough to read all."""
    bodies = recorded_cloud.listings()
    bodies["/chains"] += [{"id": f"{number:08x}-0000-4000-8000-000000000000", "name": "more"} for number in range(3000)]
    with serving_listings(tmp_path, bodies, request_s=0.037) as requests:
        [output] = collect(tmp_path, ["topology.rules"], timeout_s=20)
    chains_requested = sum(path.endswith("/rules") for _method, path, _accept in requests)
    assert 0 < chains_requested < 3000
    assert output.stdout.count("/rules\n") == chains_requested
    assert not any(path.endswith("_table") for _method, path, _accept in requests)


@pytest.mark.parametrize("shell", available_shells())
def test_the_rest_of_a_list_is_dropped_at_once_when_time_is_up(tmp_path, shell):
    """Skipping it batch by batch made a busy host miss the deadline, and lose all that it had read."""
    command = "c_in_time() { echo late; false; }; rest_login && seq 30000 | rest_each /chains/ID/rules collection.Rule-v2"
    with serving_cloud(tmp_path):
        [output] = Run([make_command("late", command)], shell, env={"HOME": str(tmp_path)}).collected.outputs
    assert (output.state, output.stderr) == ("ok", "")
    assert output.stdout.splitlines().count("late") == 1


def test_no_time_means_no_requests(tmp_path):
    """The commands keep more than 8 s of their timeout in reserve, so they must not even begin."""
    with serving_cloud(tmp_path) as requests:
        collect(tmp_path, ["topology.subnets", "topology.rules"], timeout_s=8)
    assert [path for method, path, _accept in requests if method == "GET"] == []
