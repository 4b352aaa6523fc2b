# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test faults that only a what-if simulation can locate, and deliberate routes, in the recorded Neutron cloud."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import TCP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import intent
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Condition, NatTarget, Route, Rule
from msgspec.structs import replace

from tests.support.clouds import recorded_cloud
from tests.support.clouds.problems import without_choices
from tests.support.clouds.recorded_cloud import uuid

ALPHA, EDGE = uuid("router:r-alpha"), uuid("router:edge")


@pytest.fixture
def topology():
    """Return a fresh topology of the healthy cloud."""
    return recorded_cloud.parse(recorded_cloud.listings())


def rules_of(topology, role):
    """Return the rules in a chain of router r-alpha, for the caller to change in place."""
    return topology.rules_of(topology.chain_for(role, ALPHA)).all()


def add_route(topology, router, destination, port_address, gateway):
    """Add a route by the router's port that has `port_address`, and return the route's ID."""
    [port] = [port for port in topology.routers[router].ports.all() if port.address == port_address]
    topology.routers[router].routes.all().append(Route(router, "normal", destination, id="added", gateway=gateway, port_id=port.id))
    return "added"


# Each of these damages the topology, and returns the ID of the route or rule that is at fault.


def floating_ips_go_to_another_tenant(topology):
    return add_route(topology, EDGE, "203.0.113.20/30", "203.0.113.1", "203.0.113.11")


def a_part_of_the_internet_goes_to_a_database(topology):
    return add_route(topology, ALPHA, "64.0.0.0/2", "10.0.2.1", "10.0.2.11")


def one_port_is_diverted(topology):
    rules = rules_of(topology, "OS_PRE_ROUTING")
    condition = Condition(protocol=TCP, destination="10.0.2.11/32", destination_ports=[5432, 5432])
    rules.insert(0, Rule("added", rules[0].chain_id, 1, "dnat", condition, nat_targets=[NatTarget("10.0.2.99")], action="accept"))
    return "added"


def the_drop_comes_before_reverse_snat(topology):
    rules = rules_of(topology, "OS_PRE_ROUTING")
    rules.sort(key=lambda rule: rule.type != "drop")
    return rules[0].id


def snat_is_only_for_tcp(topology):
    rule = next(rule for rule in rules_of(topology, "OS_POST_ROUTING") if rule.type == "snat")
    rule.condition = replace(rule.condition, protocol=TCP)
    return rule.id


@pytest.mark.parametrize(
    "fault",
    [
        floating_ips_go_to_another_tenant,
        a_part_of_the_internet_goes_to_a_database,
        one_port_is_diverted,
        the_drop_comes_before_reverse_snat,
        snat_is_only_for_tcp,
    ],
)
def test_a_harmful_route_or_rule_is_the_subject_of_the_only_problem(topology, fault):
    culprit = fault(topology)
    [problem] = without_choices(intent.problems(topology))
    assert problem.subject.id == culprit
    assert "midonet-cli" in problem.fix


def test_a_black_hole_for_some_sources_is_a_block_list_and_no_fault(topology):
    topology.routers[EDGE].routes.all().append(Route(EDGE, "blackhole", "203.0.113.0/24", source="185.1.0.0/16", id="added"))
    vars(topology).pop("routes", None)  # loading has cached them
    assert without_choices(intent.problems(topology)) == []


def test_a_forwarded_port_within_the_range_of_snat_is_no_fault(topology):
    """Port 8080 of r-alpha's own SNAT address, 203.0.113.10, is forwarded to port 80 of web2."""
    inbound, outbound = rules_of(topology, "OS_PRE_ROUTING"), rules_of(topology, "OS_POST_ROUTING")
    condition = Condition(protocol=TCP, destination="203.0.113.10/32", destination_ports=[8080, 8080])
    target = NatTarget("10.0.1.12", None, 80, 80)
    inbound.insert(0, Rule("forward", inbound[0].chain_id, 1, "dnat", condition, nat_targets=[target], action="accept"))
    outbound.insert(0, Rule("reverse", outbound[0].chain_id, 1, "rev_dnat", Condition(), action="accept"))
    assert without_choices(intent.problems(topology)) == []
