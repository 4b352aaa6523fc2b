# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that any address that answers packets can be an endpoint of a trace. tests/recorded/ovn/NOTES.md describes the cloud."""

from __future__ import annotations

import json
from functools import cache

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.resolve import (
    EndpointNotFound,
    resolve_endpoint,
)

from tests.support.clouds import edge_cloud, recorded_cloud
from tests.support.clouds.real_neutron import ask

# The listings do not show the disabled objects, pub1's own route, or that box2 lacks the dead next hop's address.
NOT_RECORDED = (" down: ", "routed to a fixed address", "dead next hop")


@cache
def topology_with_virtual_mac_at_ha1():
    """Return the topology before the failover. The tables were only listed at the end, when ha2 had the virtual MAC address."""
    listings = edge_cloud.listings(announced=True)
    ha1 = resolve_endpoint(edge_cloud.topology(announced=True), "ha1")
    virtual = next(entry for entry in listings[f"/bridges/{ha1['network']}/mac_table"] if entry["macAddr"].startswith("00:00:5e"))
    virtual["portId"] = ha1["port"]
    return recorded_cloud.parse(listings)


def topology_during(title):
    """Return the topology as it was during the recorded case with this title."""
    if "held by ha1" in title:
        return topology_with_virtual_mac_at_ha1()
    return edge_cloud.topology(announced="ARP reply" in title or "held by ha2" in title)


def can_be_asked(case):
    """Return whether a user can ask about a recorded case: it needs no special size or TTL, and the listings show its state."""
    is_plain_unicast = case["midonet"] != "arrives" and not {"bytes", "ttl"} & set(case)
    return is_plain_unicast and not any(words in case["case"] for words in NOT_RECORDED)


@pytest.mark.parametrize("case", list(filter(can_be_asked, edge_cloud.CASES)), ids=lambda case: case["case"])
def test_the_answer_is_what_the_real_agent_did(case):
    """Each case is a packet that was sent in the real cloud. Its key `midonet` says what happened to it."""
    source = f"{case['source']}@{case['from']}" if "source" in case else case["from"]
    destinations = [case["to"], f"{case['to']}@any"] if "to" in case else ["dhcp"]
    service = case["service"].removeprefix("ip/").replace("dhcp", "udp")
    expected = "blocked" if case["midonet"] == "no reply" else case["midonet"]
    for destination in destinations:
        answer = ask(topology_during(case["case"]), source, destination, service)
        assert answer.verdict.value == expected, answer.summary
        if "midonet_seen_from" in case:
            assert answer.round_trip.arrival.packet.source == case["midonet_seen_from"]


@pytest.mark.parametrize(
    ("asked", "port_before", "port_after"),
    [
        ("10.20.1.210", "vip-pair", "ha2"),  # an allowed address pair of ha1 and ha2
        ("203.0.113.77", "vip-nosec", "box"),  # the floating IP of an address held by box, which has no port security
        ("vip-range", "vip-range", "range1"),  # its address is in a network that range1 has as an allowed address pair
        ("10.20.1.230", "range1", "range1"),  # in that network too, but no port reserves it
    ],
)
def test_a_shared_address_resolves_to_the_port_that_reserves_it_until_a_vm_announces_it(asked, port_before, port_after):
    before = resolve_endpoint(edge_cloud.topology(announced=False), asked)
    after = resolve_endpoint(edge_cloud.topology(announced=True), asked)
    assert (before["names"][0], after["names"][0]) == (port_before, port_after)
    assert after["troubles"] == []


@pytest.mark.parametrize(("source", "address"), [("srv", "10.20.1.210"), ("external", "203.0.113.75")])
def test_a_port_that_reserves_a_shared_address_is_reached_at_its_fixed_ip_from_inside_and_its_floating_ip_from_outside(source, address):
    """The VM srv is inside the cloud. The port vip-pair has the fixed IP 10.20.1.210 and the floating IP 203.0.113.75."""
    request = ask(edge_cloud.topology(announced=True), source, "vip-pair", "tcp/80").round_trip.request
    assert request.steps[0].packet.destination == address


@pytest.mark.parametrize(
    ("ha2_has_announced", "vm", "verdict"),
    [(False, "ha1", "reaches"), (False, "ha2", "reaches"), (True, "ha1", "blocked"), (True, "ha2", "reaches")],
)
def test_either_vm_may_hold_a_shared_address_until_one_announces_it(ha2_has_announced, vm, verdict):
    """Both ha1 and ha2 have 10.20.1.200 as an allowed address pair."""
    answer = ask(edge_cloud.topology(announced=ha2_has_announced), "srv", f"10.20.1.200@{vm}", "tcp/80")
    assert answer.verdict.value == verdict


def test_snat_uses_the_source_port_that_the_service_names():
    answer = ask(edge_cloud.topology(announced=False), "cli", "external", "tcp/80,snat=4444")
    assert answer.round_trip.arrival.packet.source_port == 4444


def test_an_address_can_be_placed_at_a_vm_but_not_at_a_router():
    router = "10.20.1.1"
    with pytest.raises(EndpointNotFound, match="ADDRESS@VM"):
        resolve_endpoint(edge_cloud.topology(announced=False), f"10.0.0.1@{router}")


@pytest.mark.parametrize("address", ["10.20.1.210", "10.20.1.226", "10.20.1.212"], ids=["pair", "pair is a network", "no port security"])
def test_the_fix_for_a_failover_address_that_no_vm_has_announced_is_a_gratuitous_arp_reply(address):
    answer = ask(edge_cloud.topology(announced=False), "srv", address, "tcp/80")
    assert "gratuitous ARP reply" in answer.round_trip.explanation.fix


# A cloud of Eucalyptus, without Neutron: a DNAT rule leads the elastic IP to an instance.
ELASTIC_IP, INSTANCE, OTHER_INSTANCE = "203.0.113.21", "i-11aa22bb", "i-33cc44dd"


def eucalyptus_listings():
    return {path: body for path, body in json.loads(recorded_cloud.EUCALYPTUS.read_text()).items() if body is not None}


@pytest.mark.parametrize("asked", [ELASTIC_IP, INSTANCE])
def test_an_elastic_ip_is_the_floating_ip_of_its_instance(asked):
    topology = recorded_cloud.parse(eucalyptus_listings())
    assert resolve_endpoint(topology, asked)["floating"] == [ELASTIC_IP]
    answer = ask(topology, "external", asked, "tcp/22")
    assert answer.verdict.value == "reaches", answer.summary
    assert answer.round_trip.request.steps[0].packet.destination == ELASTIC_IP


def test_an_address_of_which_only_ssh_is_forwarded_leads_only_ssh_to_its_instance():
    listings = eucalyptus_listings()
    for dnat_rule in recorded_cloud.rules(listings, "vc_vpc-1a2b3c4d_preelip"):
        dnat_rule.update(nwProto=6, tpDst={"start": 22, "end": 22})
    topology = recorded_cloud.parse(listings)
    assert ask(topology, "external", ELASTIC_IP, "tcp/22").verdict.value == "reaches"
    assert ask(topology, "external", f"{ELASTIC_IP}@{INSTANCE}", "tcp/22").verdict.value == "reaches"
    assert ask(topology, "external", f"{ELASTIC_IP}@{OTHER_INSTANCE}", "tcp/22").verdict.value == "blocked"
    assert ask(topology, "external", ELASTIC_IP, "tcp/80").verdict.value == "blocked"
