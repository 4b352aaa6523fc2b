# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that any address that answers packets can be an endpoint of a trace."""

from __future__ import annotations

import json

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.endpoints.resolve import (
    EndpointNotFound,
    resolve_endpoint,
)

from tests.support.clouds import edge_cloud, recorded_cloud
from tests.support.clouds.real_neutron import ask

# The listings do not show the disabled objects, pub1's own route, or that box2 lacks the dead next hop's address.
NOT_RECORDED = (" down: ", "routed to a fixed address", "dead next hop")


def topology_during(title):
    """Return the topology as it was during the recorded case with this title.

    The tables were only listed at the end, when ha2 had the virtual MAC address.
    """
    if "held by ha1" not in title:
        return edge_cloud.topology("ARP reply" in title or "held by ha2" in title)
    listings = edge_cloud.listings(announced=True)
    ha1 = resolve_endpoint(edge_cloud.topology(True), "ha1")
    virtual = next(entry for entry in listings[f"/bridges/{ha1['network']}/mac_table"] if entry["macAddr"].startswith("00:00:5e"))
    virtual["portId"] = ha1["port"]
    return recorded_cloud.topology_of(listings)


def can_be_asked(case):
    is_plain_unicast = case["midonet"] != "arrives" and not {"bytes", "ttl"} & set(case)
    return is_plain_unicast and not any(words in case["case"] for words in NOT_RECORDED)


@pytest.mark.parametrize("case", list(filter(can_be_asked, edge_cloud.CASES)), ids=lambda case: case["case"])
def test_the_answer_is_what_the_real_agent_did(case):
    topology = topology_during(case["case"])
    source = f"{case['source']}@{case['from']}" if "source" in case else case["from"]
    service = case["service"].removeprefix("ip/").replace("dhcp", "udp")
    for destination in (case["to"], f"{case['to']}@any") if "to" in case else ("dhcp",):
        answer = ask(topology, source, destination, service)
        assert answer.verdict.value == case["midonet"].replace("no reply", "blocked"), answer.summary
        if "midonet_seen_from" in case:
            assert answer.round_trip.arrival.packet.source == case["midonet_seen_from"]


@pytest.mark.parametrize(
    ("name", "before", "after"),
    [
        ("10.20.1.210", "vip-pair", "ha2"),
        ("203.0.113.77", "vip-nosec", "box"),
        ("vip-range", "vip-range", "range1"),
        ("10.20.1.230", "range1", "range1"),
    ],
)
def test_a_shared_address_is_where_the_tables_lead_it(name, before, after):
    ends = [resolve_endpoint(edge_cloud.topology(announced), name) for announced in (False, True)]
    assert [end["names"][0] for end in ends] == [before, after]
    assert ends[1]["troubles"] == []


def test_the_reserving_port_is_reached_at_its_own_addresses():
    requests = [ask(edge_cloud.topology(True), source, "vip-pair", "tcp/80").round_trip.request for source in ("srv", "external")]
    assert [request.steps[0].packet.destination for request in requests] == ["10.20.1.210", "203.0.113.75"]


def test_either_vm_may_hold_a_pair_until_one_announces_it():
    for announced, expected in ((False, ["reaches", "reaches"]), (True, ["blocked", "reaches"])):
        answers = [ask(edge_cloud.topology(announced), "srv", f"10.20.1.200@{vm}", "tcp/80") for vm in ("ha1", "ha2")]
        assert [answer.verdict.value for answer in answers] == expected


def test_snat_picks_the_port_that_is_named():
    assert ask(edge_cloud.topology(False), "cli", "external", "tcp/80,snat=4444").round_trip.arrival.packet.source_port == 4444


def test_an_address_cannot_be_located_at_a_router():
    with pytest.raises(EndpointNotFound, match="ADDRESS@VM"):
        resolve_endpoint(edge_cloud.topology(False), "10.0.0.1@10.20.1.1")


@pytest.mark.parametrize("address", ["10.20.1.210", "10.20.1.226", "10.20.1.212"])
def test_a_dead_failover_address_needs_an_announcement(address):
    assert "gratuitous ARP reply" in ask(edge_cloud.topology(False), "srv", address, "tcp/80").round_trip.explanation.fix


def eucalyptus():
    listings = json.loads((edge_cloud.FOLDER.parents[1] / "cases/topology/eucalyptus.json").read_text())
    return {path: body for path, body in listings.items() if body is not None}


@pytest.mark.parametrize("name", ["203.0.113.21", "i-11aa22bb"])
def test_an_elastic_address_is_its_vms(name):
    topology = recorded_cloud.topology_of(eucalyptus())
    assert resolve_endpoint(topology, name)["floating"] == ["203.0.113.21"]
    answer = ask(topology, "external", name, "tcp/22")
    assert (answer.verdict.value, answer.round_trip.request.steps[0].packet.destination) == ("reaches", "203.0.113.21"), answer.summary


def test_a_forwarded_port_leads_to_its_vm():
    listings = eucalyptus()
    for rule in recorded_cloud.rules(listings, "vc_vpc-1a2b3c4d_preelip"):
        rule.update(nwProto=6, tpDst={"start": 22, "end": 22})
    topology = recorded_cloud.topology_of(listings)
    names = ("203.0.113.21", "203.0.113.21@i-11aa22bb", "203.0.113.21@i-33cc44dd")
    assert [ask(topology, "external", name, "tcp/22").verdict.value for name in names] == ["reaches", "reaches", "blocked"]
    assert ask(topology, "external", "203.0.113.21", "tcp/80").verdict.value == "blocked"
