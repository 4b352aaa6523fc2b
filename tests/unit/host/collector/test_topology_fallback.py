# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The commands that read the virtual topology from the API, in a real shell against the recorded Neutron cloud."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import replace

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import audit
from support import PATIENCE_S, Run, available_shells, make_command

from tests.support.clouds import recorded_cloud
from tests.support.clouds.recorded_cloud import uuid
from tests.support.hosts import recorded_api

COMMANDS = {command.id: command for command in recorded_cloud.COMMANDS}
FALLBACK = ("topology.rest", "topology.neutron_copy", "topology.subnets", "topology.rules")


@contextmanager
def serving(home, bodies: dict, request_s: float = 0) -> Iterator[list]:
    """Serve the listings from a fake API, and yield the list in which it records requests."""
    with recorded_api.api("midonet-5.6.0", home) as server:
        server.request_s = request_s
        for path, body in bodies.items():
            server.responses[path] = (200, "application/json", json.dumps(body, separators=(",", ":")).encode())
        yield server.requests


def cloud(home, variant: str = "healthy") -> AbstractContextManager[list]:
    return serving(home, recorded_cloud.listings(variant))


def run(home, command_ids, timeout_s=PATIENCE_S, **options) -> list:
    commands = [replace(COMMANDS[command_id], role="test", timeout_s=timeout_s, after="") for command_id in command_ids]
    outputs = Run(commands, env={"HOME": str(home)}, **options).collected.outputs
    assert [(output.state, output.stderr) for output in outputs] == [("ok", "")] * len(outputs)
    return list(Pseudonymiser(b"key").scrub_all(outputs, COMMANDS.values(), 30))


@pytest.mark.parametrize("shell", available_shells())
def test_all_that_the_audit_needs_is_read_and_no_path_twice(tmp_path, shell):
    with cloud(tmp_path, "rule-missing") as asked:
        topology = recorded_cloud.from_outputs(run(tmp_path, FALLBACK, shell=shell))
    assert audit.problems(topology) == audit.problems(recorded_cloud.topology("rule-missing"))
    assert all(chain.rules.is_whole for chain in topology.chains.all())
    details = [path for _method, path, _accept in asked if path.endswith(("/rules", "/ip_addrs", "_table"))]
    assert len(details) == len(set(details))


@pytest.mark.slow
def test_a_chain_that_was_made_after_the_listing_is_not_missing(tmp_path):
    bodies = recorded_cloud.listings()
    new = next(chain for chain in bodies["/chains"] if chain["name"] == f"OS_SG_{uuid('sg:db')}_INGRESS")
    bodies["/chains"].remove(new)
    with serving(tmp_path, bodies):
        topology = recorded_cloud.from_outputs(run(tmp_path, FALLBACK))
    assert not topology.is_missing_chain(new["id"])


@pytest.mark.slow
def test_a_cloud_that_is_too_large_is_read_until_the_deadline(tmp_path):
    """At the 37 ms that a request takes behind Keystone, no machine is fast enough to read all."""
    bodies = recorded_cloud.listings()
    bodies["/chains"] += [{"id": f"{number:08x}-0000-4000-8000-000000000000", "name": "more"} for number in range(3000)]
    with serving(tmp_path, bodies, request_s=0.037) as asked:
        [output] = run(tmp_path, ["topology.rules"], timeout_s=20)
    chains_requested = sum(path.endswith("/rules") for _method, path, _accept in asked)
    assert 0 < chains_requested < 3000
    assert output.stdout.count("/rules\n") == chains_requested
    assert not any(path.endswith("_table") for _method, path, _accept in asked)


@pytest.mark.parametrize("shell", available_shells())
def test_the_rest_of_a_list_is_dropped_at_once_when_time_is_up(tmp_path, shell):
    """Skipping it batch by batch made a busy host miss the deadline, and lose all that it had read."""
    command = "c_in_time() { echo late; false; }; rest_login && seq 30000 | rest_each /chains/ID/rules collection.Rule-v2"
    with cloud(tmp_path):
        [output] = Run([make_command("late", command)], shell, env={"HOME": str(tmp_path)}).collected.outputs
    assert (output.state, output.stderr) == ("ok", "")
    assert output.stdout.splitlines().count("late") == 1


def test_no_time_means_no_requests(tmp_path):
    with cloud(tmp_path) as asked:
        run(tmp_path, ["topology.subnets", "topology.rules"], timeout_s=8)
    assert [path for method, path, _accept in asked if method == "GET"] == []
