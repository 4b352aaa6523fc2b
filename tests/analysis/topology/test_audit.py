# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the audit of the recorded Neutron cloud: its real variants, and further damage."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import intent
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.audit import Kind
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain import drops
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from msgspec.structs import replace

from tests.support.clouds import recorded_cloud
from tests.support.clouds.problems import Summary, summarise
from tests.support.clouds.recorded_cloud import chain_id, ingress_chain, midonet_port, parse, prepend_rule, rules, uuid

ALPHA_WEB = ["tool1", "vpn1", "web1", "web2"]  # the VMs on the network alpha-web
BEHIND_ALPHA = ["db1", *ALPHA_WEB]  # the VMs behind the router r-alpha
ROUTER, NETWORK, WEB1 = uuid("router:r-alpha"), uuid("net:alpha-web"), uuid("port:web1")
ROUTES = f"/routers/{ROUTER}/routes"
DHCP = f"/bridges/{NETWORK}/dhcp"


def faults_and_warnings(topology: Topology) -> list[Summary]:
    """Return each problem that is more than a note."""
    return summarise(topology, (problem for problem in intent.problems(topology) if problem.kind not in (Kind.CHOICE, Kind.NOT_SIMULATED)))


@pytest.mark.parametrize("variant", ["healthy", "snat-disabled", "routes-by-hand", "uplink-inactive"])
def test_a_tenants_choice_is_at_most_a_note(variant):
    assert faults_and_warnings(recorded_cloud.topology(variant)) == []


@pytest.mark.parametrize(
    ("variant", "kind", "phrase", "vms"),
    [
        ("rule-missing", Kind.NOT_MADE, "security group web (ingress tcp/80 from 0.0.0.0/0)", ["web1", "web2"]),
        ("no-default-route", Kind.NOT_MADE, "no default route", BEHIND_ALPHA),
        ("router-interface-missing", Kind.NOT_MADE, "203.0.113.22 of port db1 leads nowhere", ["db1"]),
        ("floating-ip-without-dnat", Kind.NOT_MADE, "203.0.113.21 of port web1 has no DNAT rule", ["web1"]),
        ("remote-group-stale", Kind.NOT_MADE, "lacks 10.0.1.11", ["web1"]),
        ("blackhole-route", Kind.BROKEN, "blackhole route for 10.0.2.0/25", ["db1", "vpn1"]),
        ("chain-deleted", Kind.MISSING_CHAIN, "security group web has lost a chain", ALPHA_WEB),
        ("dhcp-disabled", Kind.DISABLED, "DHCP is disabled on subnet alpha-web", ALPHA_WEB),
        ("router-down", Kind.DISABLED, "router r-alpha is administratively down", BEHIND_ALPHA),
    ],
)
def test_a_real_fault_is_one_problem_with_its_vms(variant, kind, phrase, vms):
    [problem] = faults_and_warnings(recorded_cloud.topology(variant))
    assert (problem.kind, problem.vms) == (kind, vms)
    assert phrase in problem.text


def remove(listing: list[dict], **fields) -> None:
    """Remove the entries with these fields from a list of the API."""
    kept = [entry for entry in listing if not fields.items() <= entry.items()]
    assert len(kept) < len(listing)
    listing[:] = kept


# By a phrase of the problem that it must cause: a function that damages the API's listings.
DAMAGE = {
    "no SNAT rule for 203.0.113.10": lambda bodies: remove(rules(bodies, f"OS_POST_ROUTING_{ROUTER}"), type="snat"),
    "translates replies to 203.0.113.10 back": lambda bodies: remove(rules(bodies, f"OS_PRE_ROUTING_{ROUTER}"), type="rev_snat"),
    "has lost its route to 10.0.2.0/24": lambda bodies: remove(bodies[ROUTES], dstNetworkAddr="10.0.2.1", type="Normal"),
    "192.168.50.0/24 via 10.0.1.20 exists in Neutron": lambda bodies: remove(bodies[ROUTES], dstNetworkAddr="192.168.50.0"),
    "has no ARP entry": lambda bodies: remove(bodies[f"/bridges/{uuid('net:public')}/arp_table"], ip="203.0.113.21"),
    "do not give port web1 the address": lambda bodies: remove(bodies[f"{DHCP}/10.0.1.0_24/hosts"], ipAddr="10.0.1.11"),
    "has DHCP in Neutron, but not in MidoNet": lambda bodies: bodies[DHCP][0].update(enabled=False),
    "announces the gateway 10.0.1.9": lambda bodies: bodies[DHCP][0].update(defaultGateway="10.0.1.9"),
    "does not apply the group's ingress": lambda bodies: remove(
        rules(bodies, f"OS_PORT_{WEB1}_OUTBOUND"), jumpChainId=chain_id(bodies, ingress_chain("web"))
    ),
    "has no ingress filter": lambda bodies: midonet_port(bodies, "web1").update(outboundFilterId=None),
    "although these are its own": lambda bodies: remove(rules(bodies, f"OS_PORT_{WEB1}_ANTI_SPOOF"), nwSrcAddress="10.0.1.11"),
    "Neutron does not know: drop everything": lambda bodies: prepend_rule(bodies, ingress_chain("web"), type="drop"),
    "drops to 203.0.113.22/32": lambda bodies: prepend_rule(
        bodies, f"OS_PRE_ROUTING_{ROUTER}", type="drop", nwDstAddress="203.0.113.22", nwDstLength=32
    ),
    "router r-beta is administratively down, and drops": lambda bodies: prepend_rule(
        bodies, f"OS_FW_FORWARD_{uuid('fw:beta')}", type="drop"
    ),
    "whose port vpn1 is not active": lambda bodies: midonet_port(bodies, "vpn1").update(active=False),
    "fetch their metadata via 10.0.1.2": lambda bodies: midonet_port(bodies, "dhcp:alpha-web").update(active=False),
    "has fa:16:3e:00:00:01 for 10.0.1.11": lambda bodies: bodies[f"/bridges/{NETWORK}/arp_table"][1].update(mac="fa:16:3e:00:00:01"),
}


@pytest.mark.parametrize(("phrase", "damage"), DAMAGE.items(), ids=list(DAMAGE))
def test_a_damaged_object_is_reported_with_the_vms_that_it_affects(phrase, damage):
    bodies = recorded_cloud.listings()
    damage(bodies)
    problems = faults_and_warnings(parse(bodies))
    assert any(phrase in problem.text and problem.vms for problem in problems), problems


@pytest.mark.parametrize(
    "unread", ["/rules", "/routes", "/ip_addrs", "/arp_table", "/mac_table", "/dhcp", "/hosts", "/chains", "/pool_members", "/ports"]
)
def test_objects_whose_list_was_not_read_are_not_reported_as_missing(unread):
    bodies = {path: body for path, body in recorded_cloud.listings().items() if not path.endswith(unread)}
    assert faults_and_warnings(parse(bodies)) == []


def test_a_port_that_is_deleted_between_two_listings_is_no_fault():
    """The list of ports still has web1, unbound; its chains are gone from the list that was fetched later."""
    bodies = recorded_cloud.listings()
    midonet_port(bodies, "web1").update(hostId=None, active=False)
    for chain in [chain for chain in bodies["/chains"] if WEB1 in chain["name"]]:
        bodies["/chains"].remove(chain)
        del bodies[f"/chains/{chain['id']}/rules"]
    assert faults_and_warnings(parse(bodies)) == []


def test_the_last_rule_of_a_ports_filter_is_its_default_deny_only_if_it_drops():
    topology = recorded_cloud.topology()
    last_rule = topology.rules_of(topology.ports[WEB1].out_filter).all()[-1]
    assert drops.is_default_deny(topology, last_rule)
    assert not drops.is_default_deny(topology, replace(last_rule, type="accept"))
