# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test whether a recorded topology counts as fully read when one of the API's lists is withheld."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output

from tests.support.checks.collected_hosts import CollectedHost, fleet_facts
from tests.support.clouds import recorded_cloud, recorded_nsdb

PAIRS = ("2015.06-agents", "2015.06-every-kind", "5.6.0-agents", "5.6.0-every-kind")
WHOLE = {"complete": True, "reason": None, "has_broken_nodes": False, "nsdb_failure": ""}


def coverage(outputs: list[Output]) -> dict[str, Any]:
    api = CollectedHost({(output.command_id, 1): output for output in outputs}, {"name": "api1", "groups": ["api"], "state": "complete"})
    return fleet_facts([api])["topology_coverage"]


def through_api(bodies: recorded_cloud.Listings) -> dict[str, Any]:
    lists, copy = recorded_cloud.outputs_of(bodies)
    return coverage([lists, copy, replace(lists, command_id="topology.rules")])


def without(bodies: recorded_cloud.Listings, path_pattern: str) -> recorded_cloud.Listings:
    return {path: body for path, body in bodies.items() if not re.fullmatch(path_pattern, path)}


@pytest.mark.parametrize("name", PAIRS)
def test_a_real_tree_is_whole(name: str) -> None:
    output = recorded_nsdb.output_of(recorded_nsdb.recording(name)["tree"])
    assert coverage(recorded_nsdb.redacted(output)) == WHOLE


@pytest.mark.parametrize("name", PAIRS)
def test_real_listings_are_whole(name: str) -> None:
    assert through_api(recorded_nsdb.recording(name)["api"]) == WHOLE


@pytest.mark.parametrize(
    ("withheld", "told"),
    [
        ("/bridges/.*/dhcp/.*/hosts", r"the DHCP entries of (\d+) of \1 subnets"),
        ("/bridges/.*/arp_table", r"the ARP tables of (\d+) of \1 networks"),
        ("/bridges/.*/mac_table", r"the MAC tables of (\d+) of \1 networks"),
        ("/ip_addr_groups/.*", r"the members of \d+ of \d+ groups"),
        ("/port_groups/.*", r"the members of \d+ of \d+ groups"),
        ("/vips", "the lists of load balancers"),
    ],
)
def test_a_list_that_was_not_read_is_named(withheld: str, told: str) -> None:
    found = through_api(without(recorded_nsdb.recording("5.6.0-every-kind")["api"], withheld))
    assert not found["complete"]
    assert re.match(f"{told} could not be read through the API", found["reason"])


def test_the_list_of_containers_counts_only_if_a_port_has_one() -> None:
    with_container = without(recorded_cloud.listings(), "/service_containers")
    assert through_api(with_container)["reason"].startswith("the list of service containers could not be read")
    assert through_api(without(recorded_nsdb.recording("5.6.0-agents")["api"], "/service_containers")) == WHOLE


def test_a_deleted_group_is_not_an_unread_one() -> None:
    bodies = recorded_cloud.listings()
    bodies.update({path: recorded_cloud.NOT_FOUND for path in bodies if path.startswith("/ip_addr_groups/")})
    assert through_api(bodies) == WHOLE


@pytest.mark.sweep
@pytest.mark.parametrize(
    "damage",
    [
        lambda copy: replace(copy, state="timeout", exit_code=None, stdout=copy.stdout.partition("### /neutron/routers")[0]),
        lambda copy: replace(copy, state="failed", exit_code=1, stdout=""),
        lambda copy: replace(copy, stdout=copy.stdout.replace("ports\nHTTP/1.1 200 OK", "ports\nHTTP/1.1 500 Server Error")),
        lambda copy: replace(copy, stdout=copy.stdout.partition("device_owner")[0]),
        lambda copy: replace(copy, stdout=copy.stdout[: copy.stdout.index("]", copy.stdout.index("fixed_ips")) + 1]),
    ],
    ids=["timeout", "no login", "server error", "cut", "cut after an inner list"],
)
def test_a_failed_request_for_neutrons_copy_is_named(damage: Callable[[Output], Output]) -> None:
    lists, copy = recorded_cloud.outputs_of(recorded_cloud.listings())
    found = coverage([lists, damage(copy), replace(lists, command_id="topology.rules")])
    assert found["reason"].startswith("MidoNet's copy of Neutron's objects could not be read")


def test_an_api_without_neutrons_lists_has_not_failed() -> None:
    bodies = recorded_cloud.listings()
    bodies.update({path: recorded_cloud.NOT_FOUND for path in bodies if path.startswith("/neutron/")})
    assert through_api(bodies) == WHOLE
