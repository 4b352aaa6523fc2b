# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that a filter is blamed only if it is certain to deny the network. On FRR 8.4.4, undefined filters were seen to deny."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.bgp.route_filters import RouteFilters

LIST = "neighbor UP prefix-list L out\n"
MAP = "neighbor 203.0.113.2 route-map M out\n"


@pytest.mark.parametrize(
    ("config", "denying_filter"),
    [
        (LIST, "prefix-list L"),  # an undefined list denies
        ("neighbor UP prefix-list L in", None),  # the other direction
        ("address-family ipv6 unicast\n" + LIST, None),
        (LIST + "ip prefix-list L seq 5 permit any", None),
        (LIST + "ip prefix-list L seq 5 permit 198.51.0.0/16", "prefix-list L"),  # permits only the /16 itself
        (LIST + "ip prefix-list L seq 5 permit 198.51.0.0/16 le 24", None),
        (LIST + "ip prefix-list L seq 5 permit 198.51.0.0/16 ge 25", "prefix-list L"),
        (LIST + "ip prefix-list L seq 5 permit ***", None),  # redacted, so unknown
        ("neighbor UP filter-list 1 out\nip as-path access-list 1 permit ^64512$", "filter-list 1"),  # our own route has an empty AS path
        ("neighbor UP filter-list 1 out\nbgp as-path access-list 1 seq 5 permit ^$", None),
        (MAP, "route-map M"),  # an undefined map denies
        (MAP + "route-map M permit 10\n match ip address prefix-list L", "route-map M"),  # L is undefined, so nothing matches
        (MAP + "route-map M deny 10\nroute-map M permit 20", "route-map M"),
        (MAP + "route-map M deny 10\n match community C\nroute-map M permit 20", None),  # the match cannot be evaluated
    ],
)
def test_a_filter_is_named_only_if_it_certainly_denies_the_announcement(config: str, denying_filter: str | None) -> None:
    """The router announces 198.51.100.0/24 to 203.0.113.2, a member of the peer group UP. LIST and MAP only attach a filter."""
    assert RouteFilters(config).find_denying_filter(("203.0.113.2", "UP"), "out", "198.51.100.0/24") == denying_filter
