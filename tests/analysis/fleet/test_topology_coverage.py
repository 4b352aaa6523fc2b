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
from msgspec import to_builtins

from tests.support.checks.collected_hosts import CollectedHost, fleet_views
from tests.support.clouds import recorded_cloud, recorded_nsdb

RECORDINGS = ("2015.06-agents", "2015.06-every-kind", "5.6.0-agents", "5.6.0-every-kind")
FULLY_READ = {"complete": True, "reason": None, "has_broken_nodes": False, "nsdb_failure": ""}


def coverage(outputs: list[Output]) -> dict[str, Any]:
    """Return the fact topology_coverage for one API host with these outputs."""
    api = CollectedHost({(output.command_id, 1): output for output in outputs}, {"name": "api1", "groups": ["api"], "state": "complete"})
    return to_builtins(fleet_views([api])["topology_coverage"])


def coverage_through_api(bodies: recorded_cloud.Listings) -> dict[str, Any]:
    """Return that fact for a topology that was read from these responses of the API."""
    lists, copy = recorded_cloud.outputs_of(bodies)
    return coverage([lists, copy, replace(lists, command_id="topology.rules")])


def without(bodies: recorded_cloud.Listings, path_pattern: str) -> recorded_cloud.Listings:
    """Return the API's responses, except those whose path matches a regular expression."""
    return {path: body for path, body in bodies.items() if not re.fullmatch(path_pattern, path)}


@pytest.mark.parametrize("name", RECORDINGS)
def test_a_real_zookeeper_tree_counts_as_fully_read(name: str) -> None:
    output = recorded_nsdb.output_of(recorded_nsdb.recording(name)["tree"])
    assert coverage(recorded_nsdb.redacted(output)) == FULLY_READ


@pytest.mark.parametrize("name", RECORDINGS)
def test_the_responses_of_a_real_api_count_as_fully_read(name: str) -> None:
    assert coverage_through_api(recorded_nsdb.recording(name)["api"]) == FULLY_READ


@pytest.mark.parametrize(
    ("withheld", "unread_part"),
    [
        ("/bridges/.*/dhcp/.*/hosts", r"the DHCP entries of (\d+) of \1 subnets"),
        ("/bridges/.*/arp_table", r"the ARP tables of (\d+) of \1 networks"),
        ("/bridges/.*/mac_table", r"the MAC tables of (\d+) of \1 networks"),
        ("/ip_addr_groups/.*", r"the members of \d+ of \d+ groups"),
        ("/port_groups/.*", r"the members of \d+ of \d+ groups"),
        ("/vips", "the lists of load balancers"),
    ],
)
def test_a_list_that_was_not_read_is_named(withheld: str, unread_part: str) -> None:
    found = coverage_through_api(without(recorded_nsdb.recording("5.6.0-every-kind")["api"], withheld))
    assert not found["complete"]
    assert re.match(f"{unread_part} could not be read through the API", found["reason"])


def test_the_list_of_containers_is_missed_only_if_a_port_has_a_container() -> None:
    """The first cloud has a port with a service container, and 5.6.0-agents has none."""
    with_container = without(recorded_cloud.listings(), "/service_containers")
    assert coverage_through_api(with_container)["reason"].startswith("the list of service containers could not be read")
    assert coverage_through_api(without(recorded_nsdb.recording("5.6.0-agents")["api"], "/service_containers")) == FULLY_READ


def test_an_address_group_that_was_deleted_while_it_was_listed_is_no_gap() -> None:
    bodies = recorded_cloud.listings()
    bodies.update({path: recorded_cloud.NOT_FOUND for path in bodies if path.startswith("/ip_addr_groups/")})
    assert coverage_through_api(bodies) == FULLY_READ


def test_a_404_from_a_web_server_is_a_gap_and_no_deleted_group() -> None:
    bodies = recorded_cloud.listings()
    bodies.update({path: recorded_cloud.NOT_FOUND for path in bodies if path.startswith("/ip_addr_groups/")})
    lists, copy = recorded_cloud.unredacted_outputs_of(bodies)
    from_proxy = replace(lists, stdout=lists.stdout.replace('{"message":"The resource was not found.","code":404}', "<h1>Not Found</h1>"))
    assert recorded_cloud.from_outputs([lists, copy]).address_groups.absent
    assert not recorded_cloud.from_outputs([from_proxy, copy]).address_groups.absent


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


def test_an_api_that_has_no_copy_of_neutron_s_objects_counts_as_fully_read() -> None:
    bodies = recorded_cloud.listings()
    bodies.update({path: recorded_cloud.NOT_FOUND for path in bodies if path.startswith("/neutron/")})
    assert coverage_through_api(bodies) == FULLY_READ
