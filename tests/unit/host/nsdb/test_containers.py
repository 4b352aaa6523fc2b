# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Service containers, from a real tree and from the real API's list."""

from __future__ import annotations

import dataclasses
import re

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.fields import as_data

from tests.support.clouds import recorded_cloud, recorded_nsdb

VPN = "25baf019-6e6e-4716-accb-91d1523fab5f"
HOST = "c0ed6263-7f2f-4ed9-a7ca-dd9751289a24"
STATUS = f"/midonet/zoom/0/state/{HOST}/ServiceContainer/{VPN}/status"


@pytest.fixture
def tree():
    return recorded_nsdb.recording("5.6.0-neutron-tree")


def vpn_in(tree):
    """Read the tree, and return the VPN's container."""
    return next(container for container in as_data(recorded_nsdb.topology_of(tree).containers) if container["id"] == VPN)


def test_each_kind_runs_on_its_host(tree):
    containers = as_data(recorded_nsdb.topology_of(tree).containers)
    assert {container["kind"] for container in containers} == {"haproxy", "ipsec", "quagga"}
    assert {(container["status"], container["host_id"], container["message"]) for container in containers} == {("running", HOST, None)}


def test_an_error_keeps_its_message_without_secrets(tree):
    tree[STATUS]["text"] = 'status_code: ERROR\nstatus_message: "connection refused\\npassword=Zq8invented"\n'
    vpn = vpn_in(tree)
    assert vpn["status"] == "error"
    assert vpn["message"].startswith("connection refused") and "Zq8invented" not in vpn["message"]


def test_a_container_that_its_host_does_not_report_is_stopped(tree):
    del tree[STATUS]
    assert vpn_in(tree)["status"] == "stopped"


def test_a_snapshot_of_an_older_release_is_still_whole(tree):
    """Our older releases did not read containers, so both their sections and their counts in the header are removed."""
    output = recorded_nsdb.output_of(tree)
    older = re.sub(r'### (ServiceContainer|ContainerStatus)\n.*\n|"(ServiceContainer|ContainerStatus)": 3, ', "", output.stdout)
    topology = recorded_cloud.from_outputs(recorded_nsdb.redacted(dataclasses.replace(output, stdout=older)))
    assert (topology.containers.was_read, topology.origin.reading.unread, topology.all_broken()) == (False, 0, [])


def test_the_apis_list_passes_the_redaction():
    (container,) = as_data(recorded_cloud.topology().containers)
    assert (container["kind"], container["status"]) == ("haproxy", "running")
