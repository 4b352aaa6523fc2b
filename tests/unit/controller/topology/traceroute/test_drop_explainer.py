# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test which object is blamed for a round trip that fails."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.endpoint import address
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.audit import Kind
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import vm
from msgspec.structs import replace

from tests.support.clouds.small_cloud import DB, MAC, WEB, rule
from tests.support.clouds.small_neutron_cloud import FLOATING, OUTSIDE, UUID, NeutronCloud, nat

DENY = rule("drop", ether_type=0x806, inverted=["ether_type"])


def without_route(*destinations):
    cloud = NeutronCloud()
    cloud.routes = [route for route in cloud.routes if route["destination"] not in destinations]
    return cloud


def behind_default_deny(role="OUTBOUND", *rules):
    """Build a cloud in which db has one security group, and a UUID as its port ID, which Neutron's chain names require."""
    cloud = NeutronCloud()
    cloud.ports[UUID] = cloud.ports.pop("db") | {"id": UUID}
    cloud.table_entries = [entry | {"port": UUID} if entry.get("port") == "db" else entry for entry in cloud.table_entries]
    cloud.neutron_ports[2].update(id=UUID, security_groups=["group"])
    cloud.neutron_ports[0].update(security_groups=["clients"])
    (cloud.filter_out if role == "OUTBOUND" else cloud.filter_in)(UUID, *rules, DENY)
    cloud.chain_names = dict.fromkeys(cloud.chains, f"OS_PORT_{UUID}_{role}")
    return cloud


def allow(cloud, **fields):
    usual = {"id": "allow", "group": "group", "direction": "ingress", "ether_type": "ipv4", "protocol": "tcp", "ports": "80:80"}
    cloud.neutron["security_group_rules"] = [usual | {"remote": None, "remote_group": None} | fields]


def test_a_problem_counts_if_the_packet_met_its_place_and_one_of_its_prefixes():
    def counts(*prefixes, **fields):
        cloud = without_route("0.0.0.0/0", "10.0.2.0/24")
        cloud.add_problem("audited", *prefixes, **fields)
        return cloud.why("web", "db") == "audited"

    assert [counts(DB), counts(WEB, place="r"), counts(FLOATING, DB, place="web")] == [True] * 3
    assert [counts(), counts(FLOATING), counts(DB, place="back"), counts("nonsense")] == [False] * 4


def test_a_fault_comes_before_a_choice_and_a_specific_problem_before_a_general_one():
    cloud = without_route("0.0.0.0/0", "10.0.2.0/24")
    for text, prefix, kind in (("choice", DB, Kind.CHOICE), ("general", "0.0.0.0/0", Kind.NOT_MADE), ("specific", DB, Kind.MISSING_CHAIN)):
        cloud.add_problem(text, prefix, kind=kind)
        explanation = cloud.ask("web", "db").round_trip.explanation
        assert (explanation.text, explanation.is_fault) == (text, text != "choice")


def test_a_problem_explains_drops_that_may_be_its_effect_but_not_a_rule():
    def blamed(damage, destination="db"):
        cloud = NeutronCloud()
        cloud.add_problem("audited", WEB)
        damage(cloud)
        return cloud.why("web", destination) == "audited"

    def guard_snat(cloud):
        cloud.filter_out("r", rule("drop", out_ports=["r-back"], source="192.0.2.1/32", inverted=["source"]))
        cloud.chain_names["r-out"] = f"OS_POST_ROUTING_{UUID}"

    def loop(cloud):
        cloud.add_router("other")
        cloud.add_router_port("there", "r", "169.254.255.1")
        cloud.add_router_port("here", "other", "169.254.255.2")
        cloud.link("there", "here")
        cloud.add_route(f"{DB}/32", port="there", gateway="169.254.255.2")
        cloud.add_route(f"{DB}/32", router="other", port="here", gateway="169.254.255.1")

    assert blamed(guard_snat)
    assert blamed(loop)
    assert blamed(lambda cloud: cloud.ports["db"].update(host_id=None))
    assert blamed(lambda cloud: None, address("10.0.2.1"))
    assert blamed(lambda cloud: None, address("10.0.2.99"))
    assert blamed(lambda cloud: cloud.add_route(f"{DB}/32", port="uplink", gateway="203.0.113.254"))
    assert not blamed(lambda cloud: cloud.filter_out("db", rule("drop")))
    assert not blamed(lambda cloud: cloud.routers["r"].update(admin_up=False))


def test_a_missing_chain_is_a_fault():
    cloud = NeutronCloud()
    cloud.ports["db"]["out_filter"] = "gone"
    explanation = cloud.ask("web", "db").round_trip.explanation
    assert ("has lost a chain" in explanation.text, explanation.is_fault) == (True, True)


def test_a_default_deny_is_a_fault_if_neutron_has_a_rule_for_the_packet():
    def is_fault(role="OUTBOUND", ends=("web", UUID), **fields):
        cloud = behind_default_deny(role)
        allow(cloud, **fields)
        return cloud.ask(*ends).round_trip.explanation.is_fault

    assert [is_fault(), is_fault("INBOUND", (UUID, "web"), direction="egress"), is_fault(ends=("web", address(DB)))] == [True] * 3
    assert [is_fault(direction="egress"), is_fault(ports="22:22"), is_fault(remote="nonsense"), is_fault("INBOUND", (UUID, "web"))] == [
        False
    ] * 4


def test_the_audit_says_why_a_rule_has_no_effect():
    def found(subject, kind=Kind.NOT_MADE):
        cloud = behind_default_deny()
        allow(cloud, remote_group="clients")
        cloud.add_problem("audited", subject=("port", subject), kind=kind)
        return cloud.why("web", UUID) == "audited"

    assert [found("allow"), found("clients"), found(UUID), found("web"), found("allow", Kind.TOO_OPEN)] == [True, True, True, False, False]


def test_a_default_deny_of_a_bystander_points_to_the_path():
    cloud = behind_default_deny()
    allow(cloud)
    cloud.add_route("198.51.100.0/24", port="r-back", gateway=DB)
    cloud.add_problem("audited", WEB)
    assert cloud.why("web", OUTSIDE) == "audited"


def test_a_reply_needs_the_rule_that_accepts_replies():
    assert behind_default_deny("INBOUND").why("web", UUID).endswith("has lost the rule that accepts replies")
    assert "accepts replies" not in behind_default_deny().why("web", UUID)


def test_a_private_address_is_not_reached_from_outside():
    cloud = NeutronCloud()
    cloud.add_bridge("far")
    cloud.add_port("hidden", "far", host_id="compute1", interface="tap")
    cloud.add_neutron_port("hidden", "10.0.9.9", mac=MAC["unknown"])
    assert "--port hidden --fixed-ip-address 10.0.9.9" in cloud.ask(OUTSIDE, "hidden").round_trip.explanation.fix
    assert "floating" not in cloud.why("web", "hidden")
    cloud.routes.remove(cloud.default_route)
    assert "has no floating IP" in cloud.why(OUTSIDE, "hidden")
    assert cloud.why(OUTSIDE, address("10.0.9.9")) == "router r has no route to 10.0.9.9"
    cloud.add_floating_ip("hidden", "10.0.9.9")
    assert "private" not in cloud.why(OUTSIDE, "hidden")
    assert cloud.why(OUTSIDE, vm(cloud.topology(), "hidden", "10.0.9.9")) == f"10.0.9.9 is private: from outside, port hidden is {FLOATING}"
    assert without_route("0.0.0.0/0", "10.0.2.0/24").why(OUTSIDE, "db") == "router r has no route to 10.0.2.0/24"


def test_a_router_that_takes_its_default_route_lacks_an_interface_or_a_route():
    cloud = without_route("10.0.2.0/24")
    explanation = cloud.ask("web", "db").round_trip.explanation
    assert explanation.text == "router r has no route to 10.0.2.0/24"
    assert "10.0.2.0/24" in explanation.fix
    del cloud.ports["r-back"], cloud.ports["r-back-peer"]
    cloud.add_subnet("back", "10.0.2.0/24")
    explanation = cloud.ask("web", "db").round_trip.explanation
    assert (explanation.text.startswith("router r has no interface on network back"), "add subnet r subnet-back" in explanation.fix) == (
        True,
        True,
    )
    cloud.add_floating_ip("db", DB)
    cloud.filter_in("r", nat("dnat", OUTSIDE.address, destination=f"{FLOATING}/32"))
    assert cloud.why("web", vm(cloud.topology(), "db", FLOATING)).startswith("the packet (")


def test_a_router_that_has_the_route_is_not_said_to_lack_it():
    cloud = NeutronCloud()
    cloud.add_route(f"{DB}/32", port="uplink", gateway="203.0.113.254")
    assert cloud.why("web", "db") == f"router r routes {DB}/32 via 203.0.113.254, which leads away from db"


def test_only_a_fault_explains_a_next_hop():
    cloud = NeutronCloud()
    cloud.add_subnet("back", "10.0.2.0/24", "10.0.2.99")
    cloud.add_problem("a choice", "10.0.2.99", vms=["db"], kind=Kind.CHOICE)
    assert cloud.verdict("web", "db") == "reaches"


def test_the_missing_route_is_one_through_the_routers_own_port():
    cloud = without_route("10.0.2.0/24")
    cloud.add_router("other")
    cloud.add_router_port("other-back", "other", "10.0.2.2", bridge="back")
    cloud.ports = {"other-back": cloud.ports["other-back"]} | cloud.ports
    assert "other-back" not in cloud.ask("web", "db").round_trip.explanation.fix


def test_a_packet_that_no_router_saw_is_not_blamed_on_one():
    cloud = NeutronCloud()
    cloud.add_subnet(gateway="10.0.1.12")
    assert cloud.why("web", "db").startswith("the packet (")


@pytest.mark.parametrize(("pair", "exists"), [("10.0.2.96/28", True), ("10.0.2.200", False)])
def test_an_allowed_address_pair_is_suggested_only_if_it_is_missing(pair, exists):
    cloud = behind_default_deny("INBOUND")
    cloud.chain_names = dict.fromkeys(cloud.chains, f"OS_PORT_{UUID}_ANTI_SPOOF")
    cloud.neutron_ports[2].update(address_pairs=[pair])
    sender = replace(vm(cloud.topology(), UUID), address="10.0.2.99")
    fix = cloud.ask(sender, "web").round_trip.explanation.fix
    assert ("already has" in fix, "--allowed-address" in fix) == (exists, not exists)
