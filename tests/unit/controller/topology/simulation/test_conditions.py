# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rule matching. Source: Condition and FragmentPolicy."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import (
    ARP,
    ARP_REQUEST,
    BROADCAST_MAC,
    ECHO_REQUEST,
    ICMP,
    IPV4,
    TCP,
    UDP,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation import (
    Disposition,
)

from tests.support.clouds.small_cloud import (
    DB,
    MAC,
    OUTSIDE,
    UPLINK,
    WEB,
    WEB2,
    arp,
    dropping_rule,
    ping,
    receivers,
    routed,
    rule,
    switched,
    why_not_simulated,
)


def matches(cloud, packet, **fields):
    """Return whether a rule with these fields, in the bridge's outbound chain, matches a packet from web."""
    cloud.filter_out("front", rule("drop", **fields))
    outcome = cloud.send("web", packet)
    assert outcome.disposition is not Disposition.NOT_SIMULATED
    return outcome.disposition is Disposition.DROPPED


# A field, a value that matches web's packet to web2, and one that does not.
FIELDS = [
    ("ether_type", IPV4, ARP),
    ("source_mac", MAC["web"], MAC["web2"]),
    ("destination_mac", MAC["web2"], MAC["web"]),
    ("source_mac", "fa:16:3e:00:01:ff/ffff.ffff.ff00", "fa:16:3e:00:02:11/ffff.ffff.ff00"),
    ("tos", 0, 16),
    ("protocol", TCP, UDP),
    ("protocol", TCP, 0),
    ("source", "10.0.1.8/30", "10.0.1.12/30"),
    ("destination", "10.0.1.12/30", "10.0.1.8/30"),
    ("source_ports", [40000, 40000], [80, 80]),
    ("source_ports", [40000, None], [40001, None]),
    ("source_ports", [None, 40000], [None, 39999]),
    ("destination_ports", [80, 80], [40000, 40000]),
    ("destination_ports", [80, 90], [81, 90]),
    ("destination_ports", [70, 80], [70, 79]),
    ("source_group", "sender", "receiver"),
    ("destination_group", "receiver", "sender"),
    ("in_ports", ["db", "web"], ["web2"]),
    ("out_ports", ["db", "web2"], ["web"]),
    ("port_group", "sender", "receiver"),
    ("in_port_group", "sender", "receiver"),
    ("out_port_group", "receiver", "sender"),
    ("traversed_device", "front", "back"),
    ("traversed_device", "web", "web2"),
]


@pytest.mark.parametrize("is_inverted", [False, True], ids=["plain", "inverted"])
@pytest.mark.parametrize(("field", "matching_value", "other_value"), FIELDS, ids=[row[0] for row in FIELDS])
def test_each_field_matches_its_own_header(cloud, field, matching_value, other_value, is_inverted):
    cloud.groups = {"sender": [WEB, "web"], "receiver": [WEB2, "web2"]}
    inverted = [field] if is_inverted else []
    assert matches(cloud, switched(), inverted=inverted, **{field: matching_value}) != is_inverted
    assert matches(cloud, switched(), inverted=inverted, **{field: other_value}) == is_inverted


@pytest.mark.parametrize("port", [0, 65535])
def test_an_open_range_reaches_the_first_and_last_port(cloud, port):
    assert matches(cloud, switched(destination_port=port), destination_ports=[None, None])


def test_all_fields_must_match(cloud):
    assert not matches(cloud, switched(), protocol=TCP, destination_ports=[22, 22])


def test_a_flag_that_is_false_does_not_restrict_the_rule(cloud):
    assert matches(cloud, switched(), return_flow=False, destination_rewritten=False)


def test_the_inversion_of_an_empty_field_means_nothing(cloud):
    assert matches(cloud, switched(), inverted=["source"])


@pytest.mark.parametrize(("fields", "expected"), [({}, False), ({"protocol": TCP}, False), ({"protocol": UDP}, True)])
def test_the_whole_condition_can_be_inverted(cloud, fields, expected):
    """The packet is TCP, so only the condition for UDP fails, and matches once it is inverted."""
    assert matches(cloud, switched(), inverted=["all"], **fields) is expected


@pytest.mark.parametrize(
    ("fields", "admitted"),
    [
        ({"fragments": "any"}, [None, "first", "later"]),
        ({"fragments": "header"}, [None, "first"]),
        ({"fragments": "nonheader"}, ["later"]),
        ({"fragments": "unfragmented"}, [None]),
        ({}, [None, "first", "later"]),
        ({"protocol": TCP}, [None]),
        ({"fragments": "header", "protocol": UDP, "inverted": ["all"]}, [None, "first"]),
    ],
    ids=["any", "header", "nonheader", "unfragmented", "no condition", "default", "never inverted"],
)
def test_the_fragment_policy_admits_its_fragments(cloud, fields, admitted):
    kinds = (None, "first", "later")  # None is a packet that is not fragmented
    matched = [kind for kind in kinds if matches(cloud, switched(fragment=kind), **fields)]
    assert matched == admitted


def test_an_unknown_fragment_policy_is_not_simulated(cloud):
    cloud.filter_in("web", rule("drop", fragments="some"))
    assert "fragment policy some" in why_not_simulated(cloud.send("web", switched()))


def test_an_unknown_field_matters_only_if_the_others_match(cloud):
    cloud.filter_in("web", rule("drop", protocol=UDP, unknown_fields=["newField"]))
    assert receivers(cloud.send("web", switched())) == ["web2"]
    assert "uses newField" in why_not_simulated(cloud.send("web", switched(protocol=UDP)))


def test_the_ports_of_icmp_are_its_type_and_code(cloud):
    assert matches(cloud, ping(DB), source_ports=[ECHO_REQUEST, ECHO_REQUEST], destination_ports=[0, 0])


def test_the_addresses_and_protocol_of_arp_are_its_sender_target_and_opcode(cloud):
    assert matches(cloud, arp("10.0.1.99"), source=WEB, destination="10.0.1.99", protocol=ARP_REQUEST)


@pytest.mark.parametrize("tag", [None, 7, 8])
@pytest.mark.parametrize(("condition", "dropped_tag"), [({"vlan": 7}, 7), ({"untagged": True}, None)], ids=["vlan", "untagged"])
def test_a_ports_chain_sees_the_vlan_tag(cloud, condition, dropped_tag, tag):
    cloud.filter_in("web", rule("drop", **condition))
    assert receivers(cloud.send("web", switched(vlan=tag))) == ([] if tag == dropped_tag else ["web2"])


@pytest.mark.parametrize(("field", "right", "wrong"), [("quoted_source", WEB2, WEB), ("quoted_destination", WEB, WEB2)])
def test_quoted_addresses_match_only_inside_an_icmp_error(cloud, field, right, wrong):
    error = switched(protocol=ICMP, source_port=3, destination_port=3, quoted=switched().reply())
    assert matches(cloud, error, **{field: right})
    assert not matches(cloud, error, **{field: wrong})
    assert not matches(cloud, switched(), **{field: "0.0.0.0/0"})


def test_a_packet_without_state_is_a_forward_flow(cloud):
    assert matches(cloud, switched(), forward_flow=True)
    assert not matches(cloud, switched(), return_flow=True)


def test_a_reply_is_no_forward_flow(cloud):
    cloud.filter_in("web", rule("accept", forward_flow=True))
    cloud.filter_out("web", rule("drop", forward_flow=True))
    request = cloud.send("web", switched())
    assert receivers(cloud.send("web2", switched().reply(), request.state)) == ["web"]


def test_a_rule_with_a_direction_tracks_the_connection_even_if_it_does_not_match(cloud):
    """The agent evaluates the direction before any other field. The packet is TCP."""
    cloud.filter_in("web", rule("drop", protocol=UDP, forward_flow=True))
    assert cloud.send("web", switched()).state.connections


def test_port_group_is_about_the_first_port_and_in_port_group_about_the_current_device(cloud):
    cloud.groups = {"vms": ["web"]}
    cloud.filter_in("r", rule("drop", in_port_group="vms"), rule("drop", in_ports=["web"]), rule("drop", port_group="vms"))
    assert dropping_rule(cloud.send("web", routed())) == "r-in/3"


def test_a_ports_outbound_chain_sees_that_port_as_the_out_port_of_a_flood(cloud):
    cloud.filter_out("web2", rule("drop", out_ports=["web2"]))
    assert dropping_rule(cloud.send("web", switched(destination_mac=BROADCAST_MAC))) == "web2-out/1"


def test_a_rewritten_destination_counts_only_on_the_device_that_rewrote_it(cloud):
    cloud.filter_in("r", rule("dnat", destination=OUTSIDE, targets=[DB], target_ports=[[0, 0]], action="accept"))
    cloud.filter_out("db", rule("drop", destination_rewritten=True))
    assert receivers(cloud.send("web", routed(OUTSIDE))) == ["db"]
    cloud.filter_out("r", rule("drop", destination_rewritten=True))
    assert dropping_rule(cloud.send("web", routed(OUTSIDE))) == "r-out/1"
    assert receivers(cloud.send("web", routed())) == ["db"]


@pytest.mark.parametrize(
    ("dropped_ports", "receivers_by_outcome"),
    [
        pytest.param([1024, 2047], [[]], id="the whole range"),
        pytest.param([1, 1023], [["db"]], id="below the range"),
        pytest.param([2048, None], [["db"]], id="above the range"),
        pytest.param([1, 1024], [[], ["db"]], id="its first port"),
        pytest.param([2047, None], [[], ["db"]], id="its last port"),
    ],
)
def test_snat_has_two_outcomes_only_if_a_rule_splits_its_range_of_ports(cloud, dropped_ports, receivers_by_outcome):
    """An outcome without receivers is a drop."""
    cloud.filter_out("r", rule("snat", targets=[UPLINK], target_ports=[[1024, 2047]], action="accept"))
    cloud.filter_out("db", rule("drop", source_ports=dropped_ports))
    assert [receivers(outcome) for outcome in cloud.outcomes("web", routed())] == receivers_by_outcome


def test_the_conditions_name_the_range_that_splits_the_ports_of_snat(cloud):
    cloud.filter_out("r", rule("snat", targets=[UPLINK], target_ports=[[1024, 65535]], action="accept"))
    cloud.filter_out("db", rule("drop", source_ports=[2048, None]))
    assert [outcome.conditions for outcome in cloud.outcomes("web", routed())] == [
        ("SNAT picks a source port from 2048 to 65535",),
        ("SNAT picks a source port outside 2048 to 65535",),
    ]


@pytest.mark.parametrize(
    ("last_accepted", "receivers_by_outcome"),
    [
        pytest.param(65535, [["db"], ["db"]], id="two rules cover the range"),
        pytest.param(65534, [["db"], ["db"], []], id="one port is left for the drop"),
    ],
)
def test_all_rules_see_the_same_port_that_snat_has_picked(cloud, last_accepted, receivers_by_outcome):
    cloud.filter_out("r", rule("snat", targets=[UPLINK], target_ports=[[1024, 65535]], action="accept"))
    cloud.filter_out(
        "db",
        rule("accept", source_ports=[1024, 2047]),
        rule("accept", source_ports=[2048, last_accepted]),
        rule("drop", source=f"{UPLINK}/32"),
    )
    assert [receivers(outcome) for outcome in cloud.outcomes("web", routed())] == receivers_by_outcome
