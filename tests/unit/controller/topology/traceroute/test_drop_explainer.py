# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test which object is blamed for a round trip that fails."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.endpoint import address
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ARP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.audit import Kind
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import vm
from msgspec.structs import replace

from tests.support.clouds.small_cloud import DB, MAC, UPSTREAM, WEB, WEB2, nat, rule
from tests.support.clouds.small_neutron_cloud import FLOATING, OUTSIDE, UUID, NeutronCloud

AUDITED = "the text of a problem that the audit has found"
DB_PORT = UUID  # the ID of db's port behind a default deny, because the names of Neutron's chains need a UUID


@pytest.fixture
def cloud():
    return NeutronCloud()


# ---- problems that the audit has found


@pytest.mark.parametrize(
    ("prefixes", "place", "is_blamed"),
    [
        pytest.param([DB], "", True, id="the destination"),
        pytest.param([WEB], "r", True, id="the source, at a router on the path"),
        pytest.param([FLOATING, DB], "web", True, id="one of two prefixes, at a port on the path"),
        pytest.param([], "", False, id="no prefix"),
        pytest.param([FLOATING], "", False, id="another address"),
        pytest.param([DB], "back", False, id="a network that the packet never reached"),
        pytest.param(["nonsense"], "", False, id="a malformed prefix"),
    ],
)
def test_a_problem_is_blamed_only_if_the_packet_met_its_place_and_one_of_its_prefixes(cloud, prefixes, place, is_blamed):
    """Without these routes, the packet from web to db ends at router r. A problem without a place applies everywhere."""
    cloud.remove_routes("0.0.0.0/0", "10.0.2.0/24")
    cloud.add_problem(AUDITED, *prefixes, place=place)
    assert (cloud.explain("web", "db").text == AUDITED) == is_blamed


CHOICE = ("a tenant's choice", DB, Kind.CHOICE)
GENERAL_FAULT = ("a general fault", "0.0.0.0/0", Kind.NOT_MADE)
SPECIFIC_FAULT = ("a specific fault", DB, Kind.MISSING_CHAIN)


@pytest.mark.parametrize(
    ("problems", "blamed", "is_fault"),
    [
        ([CHOICE], "a tenant's choice", False),
        ([CHOICE, GENERAL_FAULT], "a general fault", True),
        ([CHOICE, GENERAL_FAULT, SPECIFIC_FAULT], "a specific fault", True),
    ],
)
def test_a_fault_comes_before_a_choice_and_a_specific_problem_before_a_general_one(cloud, problems, blamed, is_fault):
    cloud.remove_routes("0.0.0.0/0", "10.0.2.0/24")
    for text, prefix, kind in problems:
        cloud.add_problem(text, prefix, kind=kind)
    explanation = cloud.explain("web", "db")
    assert explanation.text == blamed
    assert explanation.is_fault == is_fault


def drop_what_snat_has_not_translated(cloud):
    cloud.filter_out("r", rule("drop", out_ports=["r-back"], source="192.0.2.1/32", inverted=["source"]))
    cloud.chain_names["r-out"] = f"OS_POST_ROUTING_{UUID}"


def route_db_in_a_loop(cloud):
    cloud.add_router("other")
    cloud.add_router_port("there", "r", "169.254.255.1")
    cloud.add_router_port("here", "other", "169.254.255.2")
    cloud.link("there", "here")
    cloud.add_route(f"{DB}/32", port="there", gateway="169.254.255.2")
    cloud.add_route(f"{DB}/32", router="other", port="here", gateway="169.254.255.1")


def unbind_db(cloud):
    cloud.ports["db"]["host_id"] = None


def route_db_to_the_uplink(cloud):
    cloud.add_route(f"{DB}/32", port="uplink", gateway=UPSTREAM)


def add_a_drop_rule(cloud):
    cloud.filter_out("db", rule("drop"))


def disable_the_router(cloud):
    cloud.routers["r"]["admin_up"] = False


@pytest.mark.parametrize("damage", [drop_what_snat_has_not_translated, route_db_in_a_loop, unbind_db, route_db_to_the_uplink])
def test_a_problem_is_blamed_for_a_drop_that_may_be_its_effect(cloud, damage):
    cloud.add_problem(AUDITED, WEB)
    damage(cloud)
    assert cloud.explain("web", "db").text == AUDITED


@pytest.mark.parametrize("destination", ["10.0.2.1", "10.0.2.99"], ids=["the router", "an unused address"])
def test_a_problem_is_blamed_for_a_packet_that_nobody_accepts(cloud, destination):
    cloud.add_problem(AUDITED, WEB)
    assert cloud.explain("web", address(destination)).text == AUDITED


@pytest.mark.parametrize("damage", [add_a_drop_rule, disable_the_router])
def test_a_problem_is_not_blamed_for_a_deliberate_drop(cloud, damage):
    cloud.add_problem(AUDITED, WEB)
    damage(cloud)
    assert cloud.explain("web", "db").text != AUDITED


def test_a_note_about_a_gateway_does_not_block_the_reply(cloud):
    """A fault with the same address and VM would block it."""
    cloud.add_subnet("back", "10.0.2.0/24", gateway="10.0.2.99")
    cloud.add_problem("a choice", "10.0.2.99", vms=["db"], kind=Kind.CHOICE)
    assert cloud.verdict("web", "db") == "reaches"


def test_a_missing_chain_is_a_fault(cloud):
    cloud.ports["db"]["out_filter"] = "gone"
    explanation = cloud.explain("web", "db")
    assert "has lost a chain" in explanation.text
    assert explanation.is_fault


# ---- security groups


def behind_default_deny(direction="ingress"):
    """Build a cloud in which db's filter for this direction drops all but ARP. db is in the security group "group", web in "clients"."""
    cloud = NeutronCloud()
    cloud.ports[DB_PORT] = cloud.ports.pop("db") | {"id": DB_PORT}
    cloud.table_entries = [entry | {"port": DB_PORT} if entry.get("port") == "db" else entry for entry in cloud.table_entries]
    cloud.neutron_port("db").update(id=DB_PORT, security_groups=["group"])
    cloud.neutron_port("web").update(security_groups=["clients"])
    add_filter, suffix = (cloud.filter_out, "OUTBOUND") if direction == "ingress" else (cloud.filter_in, "INBOUND")
    add_filter(DB_PORT, rule("drop", ether_type=ARP, inverted=["ether_type"]))
    cloud.chain_names = dict.fromkeys(cloud.chains, f"OS_PORT_{DB_PORT}_{suffix}")
    return cloud


def allow_in_neutron(cloud, **fields):
    """Give db's group the rule "allow" in Neutron alone; by default, it admits HTTP from anywhere."""
    usual = {"id": "allow", "group": "group", "direction": "ingress", "ether_type": "ipv4", "protocol": "tcp", "ports": "80:80"}
    cloud.neutron["security_group_rules"] = [usual | {"remote": None, "remote_group": None} | fields]


@pytest.mark.parametrize(
    ("direction", "source", "destination", "neutron_rule", "is_fault"),
    [
        pytest.param("ingress", "web", DB_PORT, {}, True, id="ingress is allowed"),
        pytest.param("ingress", "web", address(DB), {}, True, id="ingress is allowed, and db is named by its address"),
        pytest.param("egress", DB_PORT, "web", {"direction": "egress"}, True, id="egress is allowed"),
        pytest.param("ingress", "web", DB_PORT, {"direction": "egress"}, False, id="only egress is allowed"),
        pytest.param("egress", DB_PORT, "web", {}, False, id="only ingress is allowed"),
        pytest.param("ingress", "web", DB_PORT, {"ports": "22:22"}, False, id="another port is allowed"),
        pytest.param("ingress", "web", DB_PORT, {"remote": "nonsense"}, False, id="the rule's prefix is malformed"),
    ],
)
def test_a_default_deny_is_a_fault_only_if_neutron_allows_the_packet(direction, source, destination, neutron_rule, is_fault):
    cloud = behind_default_deny(direction)
    allow_in_neutron(cloud, **neutron_rule)
    assert cloud.explain(source, destination).is_fault == is_fault


@pytest.mark.parametrize(
    ("subject", "kind", "is_blamed"),
    [
        pytest.param("allow", Kind.NOT_MADE, True, id="the rule"),
        pytest.param("clients", Kind.NOT_MADE, True, id="the rule's remote group"),
        pytest.param(DB_PORT, Kind.NOT_MADE, True, id="the receiver's port"),
        pytest.param("web", Kind.NOT_MADE, False, id="the sender's port"),
        pytest.param("allow", Kind.TOO_OPEN, False, id="the rule, but it is too open"),
    ],
)
def test_a_rule_without_effect_is_explained_by_a_problem_of_an_object_that_it_needs(subject, kind, is_blamed):
    cloud = behind_default_deny()
    allow_in_neutron(cloud, remote_group="clients")
    cloud.add_problem(AUDITED, subject=("port", subject), kind=kind)
    assert (cloud.explain("web", DB_PORT).text == AUDITED) == is_blamed


def test_a_misrouted_packet_is_not_blamed_on_the_security_group_of_the_vm_that_gets_it():
    cloud = behind_default_deny()
    allow_in_neutron(cloud)
    cloud.add_route("198.51.100.0/24", port="r-back", gateway=DB)
    cloud.add_problem(AUDITED, WEB)
    assert cloud.explain("web", OUTSIDE).text == AUDITED


def test_a_reply_that_meets_the_default_deny_shows_that_the_rule_for_replies_is_lost():
    assert behind_default_deny("egress").explain("web", DB_PORT).text.endswith("has lost the rule that accepts replies")


def test_a_request_that_meets_the_default_deny_is_not_blamed_on_the_rule_for_replies():
    assert "accepts replies" not in behind_default_deny("ingress").explain("web", DB_PORT).text


@pytest.mark.parametrize(
    ("pair", "advice", "wrong_advice"),
    [("10.0.2.96/28", "already has", "--allowed-address"), ("10.0.2.200", "--allowed-address", "already has")],
    ids=["covers the source", "another address"],
)
def test_an_allowed_address_pair_is_suggested_only_if_it_is_missing(pair, advice, wrong_advice):
    cloud = behind_default_deny("egress")
    cloud.chain_names = dict.fromkeys(cloud.chains, f"OS_PORT_{DB_PORT}_ANTI_SPOOF")
    cloud.neutron_port(DB_PORT)["address_pairs"] = [pair]
    sender = replace(vm(cloud.topology(), DB_PORT), address="10.0.2.99")
    fix = cloud.explain(sender, "web").fix
    assert advice in fix
    assert wrong_advice not in fix


# ---- private addresses

HIDDEN = "10.0.9.9"


@pytest.fixture
def isolated(cloud):
    """Return the cloud with one more VM, hidden, on a network that has no router."""
    cloud.add_bridge("far")
    cloud.add_port("hidden", "far", host_id="compute1", interface="tap")
    cloud.add_neutron_port("hidden", HIDDEN, mac=MAC["unknown"])
    return cloud


def test_a_floating_ip_is_suggested_only_for_a_trace_from_outside(isolated):
    assert f"--port hidden --fixed-ip-address {HIDDEN}" in isolated.explain(OUTSIDE, "hidden").fix
    assert "floating" not in isolated.explain("web", "hidden").text


def test_a_vm_is_said_to_lack_a_floating_ip_but_a_bare_address_to_lack_a_route(isolated):
    isolated.remove_routes("0.0.0.0/0")
    assert "has no floating IP" in isolated.explain(OUTSIDE, "hidden").text
    assert isolated.explain(OUTSIDE, address(HIDDEN)).text == f"router r has no route to {HIDDEN}"


def test_a_trace_from_outside_to_the_fixed_address_points_to_the_floating_ip(isolated):
    isolated.remove_routes("0.0.0.0/0")
    isolated.add_floating_ip("hidden", HIDDEN)
    at_fixed_address = vm(isolated.topology(), "hidden", HIDDEN)
    assert isolated.explain(OUTSIDE, at_fixed_address).text == f"{HIDDEN} is private: from outside, port hidden is {FLOATING}"
    assert "private" not in isolated.explain(OUTSIDE, "hidden").text


def test_a_vm_on_a_network_of_the_edge_router_lacks_a_route_and_not_a_floating_ip(cloud):
    """Router r has the uplink itself, so db needs no floating IP."""
    cloud.remove_routes("0.0.0.0/0", "10.0.2.0/24")
    assert cloud.explain(OUTSIDE, "db").text == "router r has no route to 10.0.2.0/24"


# ---- routes


def detach_the_router_from_dbs_network(cloud):
    cloud.remove_routes("10.0.2.0/24")
    del cloud.ports["r-back"], cloud.ports["r-back-peer"]
    cloud.add_subnet("back", "10.0.2.0/24")


def test_a_missing_subnet_route_is_named_although_the_default_route_takes_the_packet(cloud):
    cloud.remove_routes("10.0.2.0/24")
    explanation = cloud.explain("web", "db")
    assert explanation.text == "router r has no route to 10.0.2.0/24"
    assert "10.0.2.0/24" in explanation.fix


def test_a_missing_router_interface_is_named_although_the_default_route_takes_the_packet(cloud):
    detach_the_router_from_dbs_network(cloud)
    explanation = cloud.explain("web", "db")
    assert explanation.text.startswith("router r has no interface on network back")
    assert "add subnet r subnet-back" in explanation.fix


def test_a_missing_interface_is_not_blamed_for_a_packet_that_dnat_sends_elsewhere(cloud):
    """A text that begins with "the packet" only says where it went, and blames no object."""
    detach_the_router_from_dbs_network(cloud)
    cloud.add_floating_ip("db", DB)
    cloud.filter_in("r", nat("dnat", OUTSIDE.address, destination=f"{FLOATING}/32"))
    assert cloud.explain("web", vm(cloud.topology(), "db", FLOATING)).text.startswith("the packet (")


def test_a_route_that_leads_away_from_the_vm_is_named(cloud):
    route_db_to_the_uplink(cloud)
    assert cloud.explain("web", "db").text == f"router r routes {DB}/32 via {UPSTREAM}, which leads away from db"


def test_the_fix_for_a_missing_route_does_not_use_another_routers_port(cloud):
    cloud.remove_routes("10.0.2.0/24")
    cloud.add_router("other")
    cloud.add_router_port("other-back", "other", "10.0.2.2", bridge="back")
    cloud.ports = {"other-back": cloud.ports["other-back"]} | cloud.ports  # listed first
    assert "other-back" not in cloud.explain("web", "db").fix


def test_a_packet_that_no_router_saw_is_not_blamed_on_one(cloud):
    """The gateway of web is web2. A text that begins with "the packet" only says where it went."""
    cloud.add_subnet(gateway=WEB2)
    assert cloud.explain("web", "db").text.startswith("the packet (")
