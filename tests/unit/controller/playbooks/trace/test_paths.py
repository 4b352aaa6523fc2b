# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test whole traces between two VMs by their flows and counters. TwoVms describes the healthy state that each test changes."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any, NamedTuple

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.underlay import nft
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.linux.netfilter.packet_filter import host_rule
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Finding, Subject
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ICMP, TCP, UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY, PING, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.conclude.causes import match_causes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.conclude.conclusion import (
    downgrade_silence_without_probes,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.conclude.firewall import add_firewall_rule
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.conclude.result import (
    RenderedResult,
    render_result,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.attachment import find_attachments
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.tool_plan import plan_tools
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.page import path_html

from tests.support import RECORDED
from tests.support.clouds.topology_sketch import built
from tests.support.traces.flows import ANY_ADDRESS, flow
from tests.support.traces.layout import HTTP, IP_A, IP_B, IP_C1, IP_C3, OTHER_TAP, TUNNEL_PORT
from tests.support.traces.measurements import bgp_state, route
from tests.support.traces.two_vms import EXTERNAL, PORT_A, PORT_B, TAP_PORT, TwoVms, tool_results

SSH = Service(TCP, 22)
STALE_MAC = "02:00:00:00:00:09"
SYN_SIZE = 74


@pytest.fixture
def cloud() -> TwoVms:
    return TwoVms()


def test_working_pings_are_followed_there_and_back(cloud: TwoVms) -> None:
    path = cloud.trace()
    assert path["outcome"] == "works"
    assert path["answer"].startswith("Packets get from 10.0.0.1 to 10.0.0.2 and back as far as tap-c1")
    assert all(hop["seen"] is True for hop in path["hops"])
    hosts_of_requests = [hop["host"] for hop in path["hops"] if hop["way"] == "there"]
    assert list(dict.fromkeys(hosts_of_requests)) == ["c1", "c2"]


class Fault(NamedTuple):
    """A change to the healthy facts, the hosts that the trace must blame, and words of its answer."""

    apply: Callable[[TwoVms], object]
    hosts: list[str]
    words: str


def silence_a(cloud: TwoVms) -> None:
    cloud.set_tap_counters("c1", from_vm=0)
    cloud.sent_requests["more"] = 0


def silence_b(cloud: TwoVms) -> None:
    """Let b's tap show that all five requests go in, and that nothing comes out."""
    cloud.remove(cloud.sent_replies)
    cloud.set_tap_counters("c2", to_vm=5, from_vm=0)


# By the kind of loss that the trace must report.
FAULTS = {
    "no_tap": Fault(lambda cloud: cloud.facts["c1"].update(links=[]), ["c1"], "c1 has no interface tap-c1"),
    "not_plugged": Fault(lambda cloud: cloud.facts["c1"]["datapath"].update(ports=[]), ["c1"], "not in the datapath of c1"),
    "tap_down": Fault(lambda cloud: cloud.tap_on("c1").update(carrier=False), ["c1"], "no VM behind it"),
    "silent": Fault(silence_a, ["c1"], "sends nothing at all"),
    "never_left": Fault(lambda cloud: cloud.flows_on("c1").clear(), ["c1"], "but none to 10.0.0.2"),
    "no_answer_to_arp": Fault(lambda cloud: cloud.sent_requests.update(arp=True, out_ports=[]), ["c1"], "sends ARP requests"),
    "wrong_address": Fault(lambda cloud: cloud.sent_requests.update(sources=["10.0.0.7"]), ["c1"], "with the address 10.0.0.7"),
    "dropped": Fault(lambda cloud: cloud.sent_requests.update(out_ports=[]), ["c1"], "The agent on c1 drops"),
    "wrong_host": Fault(lambda cloud: cloud.sent_requests.update(tunnel_to=[IP_C3]), ["c1"], "to c3.example.org, but 10.0.0.2 is on c2"),
    "lost_between": Fault(lambda cloud: cloud.remove(cloud.arrived_requests), ["c1", "c2"], "none comes out at c2"),
    "too_large": Fault(lambda cloud: cloud.sent_requests.update(mean_bytes=1400), ["c1", "c2"], "the path MTU is too low"),
    "lossy": Fault(lambda cloud: cloud.sent_requests.update(more=10), ["c1", "c2"], "50% of the packets from 10.0.0.1"),
    "tap_drops": Fault(lambda cloud: cloud.set_tap_counters("c2", to_vm=2), ["c2"], "not delivered through tap-c2"),
    "wrong_mac": Fault(lambda cloud: cloud.sent_requests.update(out_ports=[], to_mac=STALE_MAC), ["c1"], STALE_MAC),
    "dropped_there": Fault(lambda cloud: cloud.arrived_requests.update(out_ports=[]), ["c2"], "whose agent drops them"),
    "wrong_port": Fault(lambda cloud: cloud.arrived_requests.update(out_ports=[OTHER_TAP]), ["c2"], "another port"),
    "no_answer": Fault(silence_b, ["c2"], "which does not answer"),
    "no_answer_seen": Fault(lambda cloud: cloud.remove(cloud.sent_replies), ["c2"], "cannot rule out a filter"),
    "tap_filter": Fault(lambda cloud: cloud.set_tap_counters("c1", dropped_in=45), ["c1"], "dropped 45 of 50"),
    "rejected": Fault(lambda cloud: cloud.sent_replies.update(mean_bytes=98 + 28), ["c2"], "rejects them"),  # the size of an ICMP error
}


@pytest.mark.parametrize("kind", FAULTS)
def test_each_fault_is_located_explained_and_has_a_fix(cloud: TwoVms, kind: str) -> None:
    fault = FAULTS[kind]
    fault.apply(cloud)
    path = cloud.trace()
    assert (path["outcome"], path["kind"], path["hosts"]) == ("broken", kind, fault.hosts)
    assert fault.words in path["answer"]
    assert path["fix"]
    assert "None" not in path["answer"] + path["fix"]


@pytest.mark.parametrize("host", ["c1", "c2"])
@pytest.mark.parametrize("missing", ["links", "datapath", "path_flows", "everything"])
def test_missing_facts_may_hide_a_fault_but_never_lead_to_a_wrong_one(host: str, missing: str) -> None:
    for kind in ["", *FAULTS]:
        cloud = TwoVms()
        if kind:
            FAULTS[kind].apply(cloud)
        if missing == "everything":
            del cloud.facts[host]
        else:
            cloud.facts[host][missing] = None
        path = cloud.trace()

        vaguer_kinds = ["", "hidden", "no_replies", *(["some_lost"] if kind == "lossy" else [])]  # no loss, or one whose place is unknown
        assert path["kind"] in (kind, *vaguer_kinds), kind
        if path["outcome"] == "works":
            assert all(hop["seen"] for hop in path["hops"]), kind
        if kind and path["outcome"] != "broken" and missing != "links":
            assert any(hop["seen"] is None for hop in path["hops"]), f"{kind} is hidden, but no hop is marked as unchecked"


# ---- hosts and ports


def test_a_dead_agent_explains_missing_flows(cloud: TwoVms) -> None:
    cloud.sketch["hosts"][0]["alive"] = False
    cloud.flows_on("c1").clear()
    assert cloud.trace()["kind"] == "no_agent"


def test_the_answer_says_so_if_the_receivers_host_is_not_in_the_inventory(cloud: TwoVms) -> None:
    del cloud.facts["c2"], cloud.inventory[IP_B]
    path = cloud.trace()
    assert path["outcome"] == "unknown"
    assert "c2.example.org is not among the hosts" in path["answer"]


def test_the_api_shows_an_inactive_port_on_an_unresponsive_host(cloud: TwoVms) -> None:
    cloud.port_b["active"] = False
    del cloud.facts["c2"]
    assert cloud.trace()["kind"] == "inactive"


def test_the_receivers_host_suffices_to_tell_that_it_does_not_answer(cloud: TwoVms) -> None:
    silence_b(cloud)
    del cloud.facts["c1"]
    assert cloud.trace()["kind"] == "no_answer"


def test_flows_suffice_when_the_rounds_were_too_close_for_the_datapaths_counters(cloud: TwoVms) -> None:
    cloud.facts["c2"]["datapath"]["ports"][0]["delta"] = None
    assert cloud.trace()["outcome"] == "works"


def test_a_host_in_no_tunnel_zone_explains_a_drop_and_the_fix_has_its_address_in_the_zones_subnet(cloud: TwoVms) -> None:
    """Of c2's two addresses, 192.0.2.77 is in the same subnet as c1's address in the zone."""
    c1_in_zone, c2_in_zone, _c3_in_zone = cloud.sketch["members"]
    cloud.sketch["members"].remove(c2_in_zone)
    c1_in_zone["address"] = "192.0.2.1"
    cloud.facts["c2"]["addresses"] = [{"address": "203.0.113.2", "prefix_length": 24}, {"address": "192.0.2.77", "prefix_length": 24}]
    cloud.sent_requests["out_ports"] = []
    path = cloud.trace()
    assert "c2 is in no tunnel zone" in path["answer"]
    assert "address 192.0.2.77`" in path["fix"]


@pytest.mark.parametrize("consequence", ["no_answer_to_arp", "silent", "no_answer", "dropped"])
@pytest.mark.parametrize(("vm", "port", "host"), [(IP_A, PORT_A, "c1"), (IP_B, PORT_B, "c2")], ids=["a", "b"])
def test_a_disabled_port_is_named_whatever_follows_from_it(cloud: TwoVms, consequence: str, vm: str, port: str, host: str) -> None:
    disabled = cloud.port_a if port == PORT_A else cloud.port_b
    disabled["admin_up"] = False
    FAULTS[consequence].apply(cloud)
    path = cloud.trace()
    assert (path["kind"], path["hosts"]) == ("port_down", [host])
    assert f"The port of {vm} " in path["answer"]
    uuids_in_fix = re.findall(r"[0-9a-f-]{36}", path["fix"])
    assert set(uuids_in_fix) == {port}


# ---- taps


def test_the_answer_about_the_receivers_tap_says_that_the_packets_reach_its_host(cloud: TwoVms) -> None:
    cloud.tap_on("c2")["carrier"] = False
    path = cloud.trace()
    assert (path["kind"], path["hosts"]) == ("tap_down", ["c2"])
    assert path["answer"] == "Packets from 10.0.0.1 reach c2. tap-c2 of 10.0.0.2 on c2 is down, or has no VM behind it."


def test_a_broken_tap_behind_a_dead_tunnel_is_named_as_a_second_fault(cloud: TwoVms) -> None:
    cloud.flows_on("c2").clear()
    cloud.tap_on("c2")["carrier"] = False
    assert re.search("none comes out at c2.*second fault: tap-c2 of 10.0.0.2 on c2 is down", cloud.trace()["answer"])


def test_a_vm_is_not_blamed_for_packets_that_are_too_large_for_its_tap(cloud: TwoVms) -> None:
    cloud.remove(cloud.sent_replies)
    cloud.tap_on("c2")["mtu"] = 68
    assert cloud.trace()["kind"] == "tap_mtu"


def test_replies_that_the_senders_tap_does_not_count_are_not_delivered(cloud: TwoVms) -> None:
    cloud.set_tap_counters("c1", to_vm=0)
    path = cloud.trace()
    assert (path["kind"], path["hosts"]) == ("tap_drops", ["c1"])


@pytest.mark.parametrize(
    ("missing", "outcome", "words"), [(0, "works", "and back. If"), (5, "broken", "tap-c1"), (20, "unknown", "may be")]
)
def test_packets_missing_on_a_busy_tap_are_the_five_replies_only_if_the_number_fits(
    cloud: TwoVms, missing: int, outcome: str, words: str
) -> None:
    """The flows output 50 packets to a's tap, of which five are the traced replies. The tap counts `missing` fewer."""
    cloud.set_flow_totals("c1", from_vm=50, to_vm=50)
    cloud.set_tap_counters("c1", to_vm=50 - missing)
    path = cloud.trace()
    assert path["outcome"] == outcome
    assert words in path["answer"]


def firewall_that_drops(match: str, hook: str, family: str = "netdev") -> dict[str, Any]:
    """Return the facts of an nftables firewall with one rule."""
    text = f"table {family} x {{\nchain c {{\ntype filter hook {hook} priority filter; policy accept;\n{match} drop\n}}\n}}\n"
    return {"chains": [], "rules": [], "nftables": nft.parse(text).data, "has_queue_listener": None, "new_drops": None}


@pytest.mark.parametrize(
    ("hook", "match", "kind", "is_quoted"),
    [
        pytest.param('egress device "tap-c2"', "ip saddr 10.0.0.1", "tap_drops", True, id="drops the requests"),
        pytest.param('ingress device "tap-c2"', "ip daddr 10.0.0.1", "tap_filter", True, id="drops the replies"),
        pytest.param('egress device "tap-c2"', "limit rate over 9/second", "no_answer_seen", True, id="may drop them"),
        pytest.param('egress device "tap-c2"', "ip saddr 10.0.0.9", "no_answer_seen", False, id="is for another sender"),
        pytest.param('egress device "tap-other"', "ip saddr 10.0.0.1", "no_answer_seen", False, id="is on another tap"),
    ],
)
def test_a_rule_on_the_receivers_tap_explains_missing_replies_if_it_matches(
    cloud: TwoVms, hook: str, match: str, kind: str, is_quoted: bool
) -> None:
    """A tap's egress leads to its VM, and its ingress comes from it. Without a rule that certainly drops, the kind is no_answer_seen."""
    cloud.remove(cloud.sent_replies)
    cloud.facts["c2"]["firewall"] = firewall_that_drops(match, hook)
    path = cloud.trace()
    assert path["kind"] == kind
    assert (match in path["answer"]) == is_quoted


def test_a_rule_for_the_servers_port_on_the_clients_tap_explains_missing_requests(cloud: TwoVms) -> None:
    cloud.update_replies(protocol=TCP)
    cloud.remove(cloud.sent_requests, cloud.arrived_requests)
    cloud.facts["c1"]["firewall"] = firewall_that_drops("tcp dport 80", 'ingress device "tap-c1"')
    assert cloud.trace(HTTP)["kind"] == "tap_filter"


def test_a_rule_for_the_servers_port_on_its_own_tap_does_not_explain_missing_replies(cloud: TwoVms) -> None:
    cloud.update_requests(protocol=TCP)
    cloud.remove(cloud.sent_replies, cloud.arrived_replies)
    cloud.facts["c2"]["firewall"] = firewall_that_drops("tcp dport 80", 'ingress device "tap-c2"')
    assert cloud.trace(HTTP)["kind"] != "tap_filter"


# ---- addresses


def test_replies_that_are_flooded_to_a_stale_mac_address_are_not_delivered(cloud: TwoVms) -> None:
    cloud.sent_replies["to_mac"] = STALE_MAC
    path = cloud.trace()
    assert (path["kind"], path["hosts"]) == ("wrong_mac", ["c2"])


@pytest.mark.parametrize("has_filter", [True, False])
def test_allowing_a_foreign_mac_address_is_only_advised_for_a_port_with_filters(cloud: TwoVms, has_filter: bool) -> None:
    cloud.port_a["in_filter"] = "chain" if has_filter else None
    cloud.sent_requests.update(out_ports=[], from_mac=STALE_MAC)
    path = cloud.trace()
    assert f"sends from the MAC address {STALE_MAC}" in path["answer"]
    assert ("--allowed-address" in path["fix"]) == has_filter


def allow_address_pair_on_a(cloud: TwoVms, network: str) -> None:
    cloud.port_a["in_filter"] = "chain"
    cloud.sketch["neutron_copy"] = {"ports": [{"id": PORT_A, "addresses": [IP_A], "address_pairs": [network]}]}


@pytest.mark.parametrize(
    ("source", "outcome", "words"), [("10.0.0.7", "unknown", "allowed address pair"), ("10.0.0.99", "broken", "does not belong")]
)
def test_only_a_source_outside_the_address_pairs_is_a_fault(cloud: TwoVms, source: str, outcome: str, words: str) -> None:
    allow_address_pair_on_a(cloud, "10.0.0.0/28")
    cloud.sent_requests["sources"] = [source]
    path = cloud.trace()
    assert path["outcome"] == outcome
    assert words in path["answer"]


def test_an_existing_address_pair_is_not_advised_again(cloud: TwoVms) -> None:
    allow_address_pair_on_a(cloud, "10.0.0.0/28")
    cloud.sent_requests.update(out_ports=[], from_mac=STALE_MAC)
    fix = cloud.trace()["fix"]
    assert "allowed address pair" in fix
    assert "--allowed-address" not in fix


# ---- the tunnel


@pytest.mark.parametrize(("missing", "kind"), [(["links"], "lost_between"), (["links", "path_flows"], "hidden")])
def test_a_dead_tunnel_is_located_without_the_senders_interfaces_but_not_without_its_flows(
    cloud: TwoVms, missing: list[str], kind: str
) -> None:
    cloud.remove(cloud.arrived_requests)
    cloud.facts["c1"].update(dict.fromkeys(missing))
    assert cloud.trace()["kind"] == kind


def test_the_answer_says_so_if_only_the_return_path_is_broken(cloud: TwoVms) -> None:
    cloud.remove(cloud.arrived_replies)
    path = cloud.trace()
    assert path["kind"] == "lost_between"
    assert path["answer"].startswith("Packets from 10.0.0.1 reach 10.0.0.2. Only the return path is broken. c2 sends packets")


@pytest.mark.parametrize(("gateway_of_c2", "is_mentioned"), [("172.16.0.9", True), (None, False)])
def test_a_direct_route_is_mentioned_if_the_other_host_goes_through_a_router(
    cloud: TwoVms, gateway_of_c2: str | None, is_mentioned: bool
) -> None:
    cloud.remove(cloud.arrived_requests)
    cloud.facts["c1"]["routes"] = [route("172.16.0.0/16", link="eth1", gateway=None)]
    cloud.facts["c2"]["routes"] = [route("172.16.0.0/16", link="eth1", gateway=gateway_of_c2)]
    assert ("c1 treats c2 as directly connected (172.16.0.0/16 dev eth1)" in cloud.trace()["answer"]) == is_mentioned


@pytest.mark.parametrize(("size", "kind"), [(1464, "lost_between"), (1514, "too_large")])
def test_the_hosts_own_mtu_is_blamed_if_the_lost_frames_exceed_it_in_the_tunnel(cloud: TwoVms, size: int, kind: str) -> None:
    """With the tunnel's headers, a frame of 1464 bytes still fits the MTU of 1500."""
    cloud.remove(cloud.arrived_requests)
    cloud.sent_requests["mean_bytes"] = size
    cloud.facts["c1"]["links"].append({"name": "eth1", "mtu": 1500})
    cloud.facts["c1"]["routes"] = [route("default", gateway="172.16.0.9", link="eth1")]
    assert cloud.trace()["kind"] == kind


def test_a_vm_is_not_blamed_when_only_the_last_fragments_arrive(cloud: TwoVms) -> None:
    """Eight pings are split into fragments of 1458 and 218 bytes, whose mean is 838."""
    cloud.remove(cloud.sent_replies)
    cloud.sent_requests.update(more=16, mean_bytes=838)
    cloud.arrived_requests.update(more=8, mean_bytes=218)
    assert cloud.trace()["kind"] == "too_large"


@pytest.mark.parametrize(("network_of_b", "kind"), [("net", "wrong_host"), ("other", "")], ids=["bridged", "routed"])
def test_only_routed_packets_may_be_tunnelled_to_a_gateway(cloud: TwoVms, network_of_b: str, kind: str) -> None:
    """The requests go to c3, which has an uplink. They are routed if b is not in a's network, "net"."""
    cloud.sketch["ports"].append({**cloud.port_a, "id": "uplink", "kind": "router", "host_id": "id-c3"})
    cloud.endpoint_changes[IP_B] = {"network": network_of_b}
    cloud.sent_requests["tunnel_to"] = [IP_C3]
    path = cloud.trace()
    assert path["kind"] == kind
    assert "c3.example.org" in path["answer"]


def test_a_host_that_counts_more_in_both_directions_has_only_sampled_longer(cloud: TwoVms) -> None:
    cloud.sent_requests["more"] = cloud.arrived_replies["more"] = 20
    assert cloud.trace()["outcome"] == "works"


def test_twice_as_many_segments_of_half_the_size_are_offloading_and_no_loss(cloud: TwoVms) -> None:
    cloud.update_requests(protocol=TCP)
    cloud.update_replies(protocol=TCP)
    cloud.arrived_replies["more"] = 20
    cloud.sent_requests.update(more=2 * 20, mean_bytes=98 // 2)
    assert cloud.trace()["outcome"] == "works"


def test_a_loss_rate_comes_with_its_sample_size(cloud: TwoVms) -> None:
    cloud.sent_requests["more"] = 14
    assert "in a sample of 14." in cloud.trace()["answer"]


def test_a_small_loss_of_pings_is_reported_without_a_direction(cloud: TwoVms) -> None:
    """Two hosts never sample at the same instant, so 36 of 40 proves no loss in the tunnel. But c1 alone counts four replies too few."""
    cloud.update_replies(more=36)
    cloud.sent_requests["more"], cloud.arrived_requests["more"] = 40, 36
    assert cloud.trace()["kind"] == "some_lost"


def test_a_burst_before_the_receivers_first_sample_is_not_lost(cloud: TwoVms) -> None:
    cloud.arrived_requests.update(more=0, active=False)  # its lifetime total still equals the sender's
    assert cloud.trace()["outcome"] == "unknown"


# ---- what the receiver answers


def test_a_vm_is_blamed_if_it_answers_only_five_of_twenty_pings(cloud: TwoVms) -> None:
    cloud.update_requests(more=20)
    assert cloud.trace()["kind"] == "few_answers"


def test_udp_from_the_receiver_is_no_answer_to_pings(cloud: TwoVms) -> None:
    cloud.update_replies(protocol=UDP)
    assert cloud.trace()["kind"] == "no_answer_seen"


@pytest.mark.parametrize(
    ("reply_size", "kind"), [(54, "refused"), (SYN_SIZE, "no_handshake"), (200, "")], ids=["resets", "SYN-ACKs", "data"]
)
def test_resets_and_unfinished_handshakes_are_not_a_working_service(cloud: TwoVms, reply_size: int, kind: str) -> None:
    """The kind of reply is inferred from its mean size."""
    cloud.update_requests(protocol=TCP, mean_bytes=SYN_SIZE)
    cloud.update_replies(protocol=TCP, mean_bytes=reply_size)
    assert cloud.trace(SSH)["kind"] == kind


def test_an_icmp_error_quotes_only_the_start_of_a_large_packet(cloud: TwoVms) -> None:
    cloud.update_requests(protocol=UDP, mean_bytes=900)
    cloud.update_replies(protocol=ICMP, mean_bytes=590)  # the most that RFC 1812 allows
    assert cloud.trace()["kind"] == "rejected"


def test_unanswered_udp_is_a_certain_fault_only_for_a_service_that_needs_replies(cloud: TwoVms) -> None:
    """UDP in general may be one-way, but DNS on port 53 is not."""
    silence_b(cloud)
    cloud.update_requests(protocol=UDP)
    cloud.update_replies(protocol=UDP)
    path = cloud.trace()
    assert (path["outcome"], path["kind"]) == ("unknown", "no_answer")
    assert cloud.trace(Service(UDP, 53))["outcome"] == "broken"


def test_working_pings_and_unanswered_ssh_are_told_apart(cloud: TwoVms) -> None:
    """SSH has flows for its requests only, and nothing at all is sent to port 23."""
    ssh = {"protocol": TCP, "from_port": 40000, "to_port": 22}
    cloud.flows_on("c1").append(cloud.sent_requests | ssh)
    cloud.flows_on("c2").append(cloud.arrived_requests | ssh)
    assert cloud.trace(ANY)["answer"].startswith("Other traffic gets through, but tcp/22 does not.")
    assert cloud.trace(PING)["outcome"] == "works"
    assert cloud.trace(SSH)["kind"] == "no_answer_seen"
    assert cloud.trace(Service(TCP, 23))["kind"] == "never_left"


@pytest.mark.parametrize("replies", [5, 10])
def test_flows_for_any_port_do_not_prove_that_one_port_works(cloud: TwoVms, replies: int) -> None:
    """The flows name no port, so their packets need not be SSH."""
    cloud.update_requests(protocol=TCP, more=10)
    cloud.update_replies(protocol=TCP, more=replies)
    assert cloud.trace(Service(TCP))["outcome"] == "works"
    assert cloud.trace(SSH)["outcome"] == "unknown"


@pytest.mark.parametrize(
    ("is_forwarded", "is_answered", "kind"), [(True, True, ""), (True, False, "no_new_connections"), (False, False, "dropped")]
)
def test_an_established_connection_does_not_hide_new_ones_that_fail(
    cloud: TwoVms, is_forwarded: bool, is_answered: bool, kind: str
) -> None:
    cloud.update_requests(protocol=TCP, from_port=30000, to_port=80, more=50, packets=500)
    cloud.update_replies(protocol=TCP, from_port=80, to_port=30000, more=50, packets=500)
    just_created = {"packets": 0, "more": 0, "mean_bytes": 0}
    for port in range(40000, 40004):
        cloud.flows_on("c1").append(
            cloud.sent_requests | just_created | {"from_port": port, "out_ports": [TUNNEL_PORT] if is_forwarded else []}
        )
        if is_answered:
            cloud.flows_on("c2").append(cloud.sent_replies | just_created | {"to_port": port})
    assert cloud.trace(HTTP)["kind"] == kind


# ---- probes


@pytest.mark.parametrize(
    ("from_a", "from_b", "size", "outcome", "words"),
    [
        # Replies to probes have 66 bytes, and ordinary pings 98.
        pytest.param(20, 20, 82, "works", "This includes probes", id="both kinds"),
        pytest.param(10, 10, 66, "works", "only probes were seen", id="only probes"),
        pytest.param(10, 20, 98, "unknown", "10.0.0.1 does not reply to probes", id="a sends only its own pings"),
    ],
)
def test_probes_are_distinguished_from_the_senders_own_pings(
    cloud: TwoVms, from_a: int, from_b: int, size: int, outcome: str, words: str
) -> None:
    cloud.update_requests(more=from_a, mean_bytes=size)
    cloud.update_replies(more=from_b, mean_bytes=size)
    path = cloud.trace(tools={"c1": tool_results("probe")})
    assert path["outcome"] == outcome
    assert words in path["answer"]


@pytest.mark.parametrize(("silent_vm", "outcome"), [("a", "unknown"), ("b", "broken")])
def test_only_the_receiver_has_to_reply_to_probes(cloud: TwoVms, silent_vm: str, outcome: str) -> None:
    cloud.remove(cloud.sent_requests if silent_vm == "a" else cloud.sent_replies)
    assert cloud.trace(tools={"c1": tool_results("probe")})["outcome"] == outcome


def test_silence_proves_nothing_if_probes_could_not_be_sent(cloud: TwoVms) -> None:
    cloud.flows_on("c1").clear()
    assert downgrade_silence_without_probes(cloud.diagnose()).outcome == "unknown"


def attachments_of(cloud: TwoVms, facts: dict[str, Any]) -> list[Any]:
    return [find_attachments(built(cloud.sketch), facts, cloud.endpoint(vm), host) for vm, host in cloud.inventory.items()]


def test_tools_run_only_on_request_and_probe_only_taps(cloud: TwoVms) -> None:
    cloud.port_b["interface"] = "tnvxlan-overlay"
    attachments = attachments_of(cloud, facts={})
    all_off = dict.fromkeys(("probe", "capture", "mm_trace", "debug_minutes"))
    assert plan_tools(attachments, ANY, all_off) == []
    [task] = plan_tools(attachments, ANY, all_off | {"probe": True})
    assert task.params["probe_packets"][0] == "tap-c1"


# ---- mm-trace


def agent_log(case: str) -> str:
    """Return what a real agent's tracer logged for one packet from a to b."""
    return (RECORDED / f"midonet-5.6.0/agent/mm-trace.log.{case}").read_text()


@pytest.mark.parametrize(
    ("case", "is_dropped", "stage"),
    [
        ("tcp", False, "output: to local port 8"),
        ("ping", False, "flow: none is installed"),
        ("unknown-mac", False, "bridge: MAC address fa:16:3e:00:00:02 is unknown"),
        ("filter", True, "filter: chain OS_PORT stops it by the rule DROP"),
        ("port-down", True, "is administratively down"),
        ("no-route", True, "router: there is no route to 10.0.0.2"),
    ],
)
def test_a_real_log_of_mm_trace_is_explained_without_the_packets_of_other_vms(case: str, is_dropped: bool, stage: str) -> None:
    drop_of_another_vm = agent_log("filter").replace("cookie:0", "cookie:1").replace(IP_A, "10.0.0.11")
    results = tool_results("mm_trace", agent_log(case) + drop_of_another_vm)
    assert bool(results.drop_reason) == is_dropped
    assert any(stage in line for _tool, line in results.lines)


@pytest.mark.parametrize(("second_packet", "has_reason"), [("filter", True), ("no-route", False), ("tcp", False)])
def test_mm_trace_gives_a_reason_only_if_all_packets_are_dropped_for_it(second_packet: str, has_reason: bool) -> None:
    results = tool_results("mm_trace", agent_log("filter") + agent_log(second_packet).replace("cookie:0", "cookie:1"))
    assert bool(results.drop_reason) == has_reason


# ---- security groups


def test_pings_under_security_groups_leave_no_flow(cloud: TwoVms) -> None:
    """The missing flow is therefore no fault, and only mm-trace can show a drop."""
    cloud.port_b["out_filter"] = "chain"
    cloud.remove(cloud.sent_requests, cloud.sent_replies)
    assert cloud.trace()["outcome"] == "unknown"
    assert "no route" in cloud.trace(tools={"c1": tool_results("mm_trace", agent_log("no-route"))})["answer"]


@pytest.mark.parametrize(
    ("from_a", "from_other_vm", "reply_size", "outcome"),
    [
        pytest.param(6, 0, 98, "works", id="about the five that arrive"),
        pytest.param(9, 0, 98, "unknown", id="four more than arrive"),
        pytest.param(5, 5, 98, "unknown", id="another VM may have sent those that arrive"),
        pytest.param(5, 0, 126, "broken", id="ICMP errors come back"),
    ],
)
def test_tap_counters_stand_in_for_the_flows_of_pings(
    cloud: TwoVms, from_a: int, from_other_vm: int, reply_size: int, outcome: str
) -> None:
    """Five packets arrive on c2. A ping has 98 bytes, and an ICMP error that quotes it has 126."""
    cloud.use_security_groups()
    cloud.set_tap_counters("c1", from_vm=from_a)
    cloud.arrived_replies["mean_bytes"] = reply_size
    cloud.facts["c1"]["datapath"]["ports"].append({"name": "tap-other", "kind": "netdev"})
    cloud.sample("c1")["counters"].append({"link": "tap-other", "received": from_other_vm})
    assert cloud.trace()["outcome"] == outcome


@pytest.mark.parametrize("service", [PING, ANY], ids=["ping", "any"])
def test_udp_from_the_receiver_in_a_shared_flow_is_not_taken_for_ping_replies(cloud: TwoVms, service: Service) -> None:
    cloud.use_security_groups()
    cloud.flows_on("c2").append(cloud.sent_replies | {"protocol": UDP})
    assert cloud.trace(service)["outcome"] == "unknown"


@pytest.mark.parametrize("service", [PING, ANY], ids=["ping", "any"])
def test_the_topology_explains_lost_pings_that_left_no_flow(cloud: TwoVms, service: Service) -> None:
    cloud.use_security_groups()
    cloud.port_b["admin_up"] = False
    cloud.flows_on("c2").clear()
    path = cloud.trace(service)
    assert path["kind"] == "port_down"
    assert "administratively down" in path["answer"]


@pytest.mark.parametrize(("pings", "kind"), [(5, "no_replies"), (0, "no_answer_seen")])
def test_five_arrivals_in_a_shared_flow_are_the_syns_only_if_the_vm_sent_no_pings(cloud: TwoVms, pings: int, kind: str) -> None:
    """The kind no_replies leaves open whether the SYNs arrived, while no_answer_seen says that they did."""
    cloud.use_security_groups()
    cloud.flows_on("c1").append(cloud.sent_requests | {"protocol": TCP, "mean_bytes": SYN_SIZE, "more": 5})
    cloud.set_tap_counters("c1", from_vm=5 + pings)
    assert cloud.trace(HTTP)["kind"] == kind


@pytest.mark.parametrize(("replies", "outcome"), [(9, "works"), (6, "unknown")])
def test_a_busy_vm_answers_flowless_pings_if_every_one_has_a_reply(cloud: TwoVms, replies: int, outcome: str) -> None:
    cloud.use_security_groups()
    cloud.arrived_requests["more"], cloud.arrived_replies["more"] = 9, replies
    cloud.set_tap_counters("c1", from_vm=9, to_vm=replies)
    cloud.set_tap_counters("c2", from_vm=30, to_vm=30)
    assert cloud.trace()["outcome"] == outcome


def test_a_busy_vm_ignores_flowless_pings_if_flows_account_for_all_that_it_sends(cloud: TwoVms) -> None:
    """The tap of a counts five packets more than its flows: the pings. That of b counts none more, so b sent no reply."""
    cloud.use_security_groups()
    cloud.remove(cloud.arrived_replies)
    cloud.set_flow_totals("c1", from_vm=40, to_vm=0)
    cloud.set_tap_counters("c1", from_vm=40 + 5)
    cloud.set_flow_totals("c2", from_vm=40, to_vm=0)
    cloud.set_tap_counters("c2", from_vm=40)
    assert cloud.trace()["kind"] == "no_answer"


def test_a_drop_flow_shows_a_foreign_address_under_security_groups(cloud: TwoVms) -> None:
    cloud.use_security_groups()
    cloud.remove(cloud.arrived_requests, cloud.arrived_replies)
    cloud.flows_on("c1").append(flow("10.0.0.99", IP_B, in_port=TAP_PORT, out_ports=[]))
    assert cloud.trace()["kind"] == "wrong_address"


def test_large_replies_in_a_shared_flow_are_not_large_requests(cloud: TwoVms) -> None:
    cloud.use_security_groups()
    cloud.flows_on("c1").append(cloud.sent_requests | {"protocol": TCP, "mean_bytes": 70})
    cloud.flows_on("c2").append(cloud.sent_replies | {"protocol": TCP, "mean_bytes": 900})
    cloud.arrived_requests["mean_bytes"], cloud.arrived_replies["mean_bytes"] = 70, 900
    assert cloud.trace()["outcome"] == "works"


# ---- flows out of the tunnel that all VMs of the sending host share


def test_small_frames_in_a_shared_flow_suggest_a_low_mtu_only_while_bytes_are_missing(cloud: TwoVms) -> None:
    """Five frames of 1400 bytes are sent, and the arrivals average 98 bytes. Five of those cannot include them, but 200 can."""
    cloud.sent_requests["mean_bytes"] = 1400
    cloud.arrived_requests.update(ANY_ADDRESS, protocol=None)
    assert "MTU may be too low" in cloud.trace()["answer"]
    cloud.arrived_requests["more"] = 200
    cloud.set_tap_counters("c2", to_vm=200)
    assert cloud.trace()["outcome"] == "works"


def test_a_shared_flow_to_another_tap_does_not_count(cloud: TwoVms) -> None:
    cloud.sent_requests["mean_bytes"] = 1400
    cloud.arrived_requests.update(ANY_ADDRESS, protocol=None, more=200, out_ports=[OTHER_TAP])
    cloud.set_tap_counters("c2", to_vm=200)
    assert cloud.trace()["kind"] == "lost_between"


def share_the_flow_of_replies(cloud: TwoVms, *, sent_to_a: int, arrived: int) -> None:
    """Let the five replies be part of the packets that c2 sends to a's port, and that one flow counts on c1. VM b sends 1000 in all."""
    key_of_a, other_key = 77, 78
    cloud.arrived_replies.update(ANY_ADDRESS, protocol=None, more=arrived)
    cloud.set_tap_counters("c1", to_vm=arrived)
    cloud.sent_replies["tunnel_keys"] = [key_of_a]
    cloud.set_tap_counters("c2", from_vm=1000)
    cloud.set_flow_totals("c2", from_vm=1000, to_vm=5)
    cloud.sample("c2")["ports"].append({"number": TUNNEL_PORT, "received": 5, "sent": 1000})
    cloud.sample("c2")["tunnel_keys"] = [{"key": key_of_a, "sent": sent_to_a}, {"key": other_key, "sent": 1000 - sent_to_a}]


@pytest.mark.parametrize(
    ("sent_to_a", "arrived", "flowless", "outcome"),
    [
        (15, 15, 0, "works"),
        (15, 10, 0, "unknown"),  # the shortfall equals the number of traced packets
        (15, 15, 5, "unknown"),  # pings that left no flow may have taken their place
        (500, 500, 0, "unknown"),  # the traced packets are too few for their loss to show
    ],
)
def test_a_shared_flow_proves_delivery_only_if_the_counts_agree(
    cloud: TwoVms, sent_to_a: int, arrived: int, flowless: int, outcome: str
) -> None:
    share_the_flow_of_replies(cloud, sent_to_a=sent_to_a, arrived=arrived)
    cloud.set_tap_counters("c2", from_vm=1000 + flowless)
    assert cloud.trace()["outcome"] == outcome


@pytest.mark.parametrize(("arrived", "outcome"), [(30, "works"), (15, "unknown")])
def test_the_counts_of_a_shared_flow_are_compared_over_the_same_time(cloud: TwoVms, arrived: int, outcome: str) -> None:
    share_the_flow_of_replies(cloud, sent_to_a=15, arrived=arrived)
    cloud.sample("c1").update(seconds=10.0, window=[100.0, 110.0])  # twice as long as on c2
    assert cloud.trace()["outcome"] == outcome


# ---- external traffic


def announce_floating_ips(cloud: TwoVms, **state: Any) -> None:
    """Give c2 a BGP daemon that has a route for the floating IPs, and the peer 203.0.113.2."""
    cloud.facts["c2"]["bgp"] = bgp_state(network="198.51.100.0/24", address="203.0.113.2", **state)


@pytest.mark.parametrize(("from_outside", "kind"), [(50, "hidden"), (2, "never_came")], ids=["busy uplink", "quiet uplink"])
def test_pings_unanswered_from_outside_point_to_the_upstream_router(cloud: TwoVms, from_outside: int, kind: str) -> None:
    """On a busy uplink the replies may be among the other packets, so the place of the loss is unknown ("hidden")."""
    cloud.make_c2_a_gateway()
    cloud.give_floating_ip(IP_A)
    cloud.remove(cloud.sent_replies, cloud.arrived_replies)
    cloud.set_tap_counters("c2", from_vm=from_outside)
    path = cloud.trace(destination=EXTERNAL)
    assert path["kind"] == kind
    assert "upstream router" in path["fix"]


@pytest.fixture
def two_uplinks(cloud: TwoVms) -> TwoVms:
    """Put b's address outside the cloud, and add uplinks on c2, which carries the pings, and on c3, which has not responded."""
    for host in ("c2", "c3"):
        cloud.sketch["ports"].append(
            {**cloud.port_a, "id": f"uplink-{host}", "kind": "router", "host_id": f"id-{host}", "interface": f"tap-{host}"}
        )
    cloud.sketch["subnets"][0]["network"] = "10.0.0.0/31"
    return cloud


def test_external_traffic_is_followed_through_the_uplink_that_carries_it(two_uplinks: TwoVms) -> None:
    assert two_uplinks.trace(destination=EXTERNAL)["outcome"] == "works"


def test_a_missing_flow_on_the_gateway_proves_a_loss_only_for_a_vm_with_a_floating_ip(two_uplinks: TwoVms) -> None:
    """Without one, the VM's packets leave with a router's address, which the trace does not search for."""
    two_uplinks.remove(two_uplinks.arrived_requests)
    path = two_uplinks.trace(destination=EXTERNAL)
    assert (path["outcome"], path["kind"]) == ("unknown", "")
    two_uplinks.give_floating_ip(IP_A)
    assert two_uplinks.trace(destination=EXTERNAL)["kind"] == "lost_between"


@pytest.mark.parametrize(
    ("state", "prefixes_sent", "filters_out", "kind", "announcement_seen"),
    [
        ("established", 1, False, "never_came", [True]),
        ("established", 1, True, "never_came", []),  # the filter may hold it back, so there is no hop
        ("established", 0, True, "not_announced", [False]),
        ("active", None, False, "not_announced", [False]),
        ("idle_admin", None, False, "not_announced", [False]),
    ],
)
def test_bgp_is_blamed_for_missing_inbound_packets_if_the_floating_ip_is_not_announced(
    cloud: TwoVms, state: str, prefixes_sent: int | None, filters_out: bool, kind: str, announcement_seen: list[bool]
) -> None:
    cloud.port_b["kind"] = "router"
    cloud.give_floating_ip(IP_A)
    cloud.flows_on("c2").clear()
    announce_floating_ips(cloud, state=state, prefixes_sent=prefixes_sent, filters_out=filters_out)
    path = cloud.trace(SSH, source=EXTERNAL, destination=IP_A)
    assert path["kind"] == kind
    assert ("203.0.113.2 is administratively shut down" in path["answer"]) == (state == "idle_admin")
    assert ("filters its announcements" in path["answer"]) == filters_out
    assert [hop["seen"] for hop in path["hops"] if hop["evidence"] == "bgp.routes"] == announcement_seen


@pytest.mark.parametrize(("refused", "kind"), [(1, "never_came"), (9, "at_uplink")])
def test_the_outside_is_not_blamed_while_the_uplink_drops_packets(cloud: TwoVms, refused: int, kind: str) -> None:
    """`refused` counts the uplink's incoming drops and errors. It takes five to blame the uplink."""
    cloud.port_b["kind"] = "router"
    cloud.flows_on("c2").clear()
    cloud.set_tap_counters("c2", refused=refused)
    assert cloud.trace(Service(UDP), source=EXTERNAL, destination=IP_A)["kind"] == kind


@pytest.mark.parametrize(("learnt_routes", "dropped", "kind"), [(0, 0, "no_prefixes"), (1, 0, "not_out"), (1, 5, "uplink_drops")])
def test_an_uplink_that_sends_nothing_is_only_blamed_for_drops_that_it_counted(
    cloud: TwoVms, learnt_routes: int, dropped: int, kind: str
) -> None:
    cloud.make_c2_a_gateway()
    announce_floating_ips(cloud, prefixes_received=learnt_routes)
    cloud.set_tap_counters("c2", to_vm=0, dropped_out=dropped)
    assert cloud.trace(destination=EXTERNAL)["kind"] == kind


@pytest.mark.parametrize("uses_snat", [True, False])
def test_only_replies_to_snat_need_its_state_on_the_other_gateway(cloud: TwoVms, uses_snat: bool) -> None:
    cloud.make_c2_a_gateway()
    announce_floating_ips(cloud)
    cloud.add_gateway_c3()
    if not uses_snat:
        cloud.give_floating_ip(IP_A)
    # The requests leave through c2. The replies enter at c3, which drops them.
    cloud.remove(cloud.sent_replies, cloud.arrived_replies)
    cloud.flows_on("c3")[:] = [flow(IP_B, IP_A, in_port=TAP_PORT, out_ports=[])]
    path = cloud.trace(destination=EXTERNAL)
    assert (path["kind"], path["hosts"]) == ("dropped", ["c3"])
    assert ("c3 may lack the NAT state" in path["answer"]) == uses_snat


@pytest.mark.parametrize(("carrier", "words"), [(True, "tap-c3 of c3 dropped 9 incoming"), (False, "tap-c3 of c3 is down")])
def test_the_other_uplink_is_checked_before_the_outside_is_blamed(cloud: TwoVms, carrier: bool, words: str) -> None:
    """Nothing arrives at either gateway. The uplink of c3 drops incoming packets, or is down as well."""
    cloud.make_c2_a_gateway()
    announce_floating_ips(cloud)
    cloud.flows_on("c2").clear()
    cloud.add_gateway_c3()
    cloud.set_tap_counters("c3", refused=9)
    cloud.tap_on("c3")["carrier"] = carrier
    assert words in cloud.trace(SSH, source=EXTERNAL, destination=IP_A)["answer"]


# ---- the causes of a diagnosis, and firewalls


def cause(check: str, host: str, peer: str = "", name: str = "", key: str = "") -> dict[str, Any]:
    """Build a cause with one finding, about a host or a pair of hosts."""
    subject = {"kind": "pair" if peer else "host", "host": host, "peer": peer, "name": name, "key": key}
    return {"title": check, "findings": [{"check": check, "subject": subject}]}


LOSSY_UNDERLAY = cause("underlay.ping.quality", "c1", peer="c2")
NO_TIME_SOURCE = cause("underlay.time.sources", "c1")
AGENT_DOWN_ON_C2 = cause("agent.process.midolman", "c2")
C2_BLOCKS_TUNNELS = cause("underlay.firewall.ports", "c2", name="tunnel", key="udp/6677")


def trace_with_causes(cloud: TwoVms, *causes: Any) -> tuple[RenderedResult, list[Any]]:
    """Return the trace as the causes amend it, and the causes that explain it."""
    amended, matching = match_causes(cloud.diagnose(), cloud.endpoints(), causes)
    return render_result(amended), matching


def test_loss_between_the_two_hosts_impairs_a_path_that_works(cloud: TwoVms) -> None:
    path, matching = trace_with_causes(cloud, LOSSY_UNDERLAY, NO_TIME_SOURCE, AGENT_DOWN_ON_C2)
    assert matching == [LOSSY_UNDERLAY]
    assert path["outcome"] == "broken"
    assert "may affect some of them" in path["answer"]


def test_filtered_underlay_pings_and_faults_of_one_host_do_not_impair_a_path_that_works(cloud: TwoVms) -> None:
    path, _matching = trace_with_causes(cloud, NO_TIME_SOURCE, AGENT_DOWN_ON_C2, cause("underlay.ping.peer", "c1", peer="c2"))
    assert path["outcome"] == "works"


def test_a_drop_on_the_receivers_host_is_explained_by_its_agent(cloud: TwoVms) -> None:
    cloud.arrived_requests["out_ports"] = []
    _path, matching = trace_with_causes(cloud, LOSSY_UNDERLAY, NO_TIME_SOURCE, AGENT_DOWN_ON_C2)
    assert matching == [AGENT_DOWN_ON_C2]


def test_a_dead_tunnel_is_explained_only_by_a_cause_that_stops_its_packets(cloud: TwoVms) -> None:
    cloud.remove(cloud.arrived_requests)
    unrelated = [
        cause("underlay.firewall.ports", "c1", name="tunnel", key="udp/6677"),  # the other direction
        cause("underlay.firewall.ports", "c1", name="cassandra", key="tcp/9042 out"),
        cause("underlay.mtu.consistent", "c2"),  # the pings are small
        cause("underlay.ping.peer", "c1", peer="c3"),
        cause("overlay.datapath.bound_ports", "c2", name="tap-other"),
    ]
    _path, matching = trace_with_causes(cloud, *unrelated, C2_BLOCKS_TUNNELS)
    assert matching == [C2_BLOCKS_TUNNELS]


def test_a_firewall_makes_a_loss_probable_in_a_tunnel_that_could_not_be_checked(cloud: TwoVms) -> None:
    cloud.facts["c2"]["path_flows"] = None
    path, matching = trace_with_causes(cloud, LOSSY_UNDERLAY, NO_TIME_SOURCE, AGENT_DOWN_ON_C2, C2_BLOCKS_TUNNELS)
    assert matching == [C2_BLOCKS_TUNNELS]
    assert path["outcome"] == "unknown"
    assert "probably lost" in path["answer"]


@pytest.mark.parametrize(("host", "explains"), [("c1", True), ("c2", False)])
def test_an_outgoing_rule_explains_a_loss_in_the_tunnel_only_on_the_sending_host(cloud: TwoVms, host: str, explains: bool) -> None:
    cloud.remove(cloud.arrived_requests)
    outgoing_rule = cause("underlay.firewall.ports", host, name="tunnel", key="udp/6677 out")
    _path, matching = trace_with_causes(cloud, outgoing_rule)
    assert matching == ([outgoing_rule] if explains else [])


FROM_C1, RATE_LIMIT, FROM_C3 = f"ip saddr {IP_C1}", "limit rate over 9/second", f"ip saddr {IP_C3}"


def answer_with_tunnel_rule(cloud: TwoVms, match: str) -> str:
    """Return the answer of the trace if c2 drops the tunnel packets that match."""
    cloud.facts["c2"]["firewall"] = firewall_that_drops(f"udp dport 6677 {match}", hook="input", family="inet")
    finding = Finding("underlay.firewall.ports", Subject("service", "c2", "tunnel", "", "udp/6677"), "info", "underlay", "")
    return render_result(add_firewall_rule(cloud.diagnose(), attachments_of(cloud, cloud.facts), [finding], host_rule))["answer"]


@pytest.mark.parametrize("loss", ["lost_between", "lossy"])
@pytest.mark.parametrize(("match", "words"), [(FROM_C1, "c2 stops"), (RATE_LIMIT, "c2 may be stopping"), (FROM_C3, "")])
def test_a_firewall_rule_explains_a_loss_in_the_tunnel_if_it_may_match_this_pair_of_hosts(
    cloud: TwoVms, loss: str, match: str, words: str
) -> None:
    FAULTS[loss].apply(cloud)
    answer = answer_with_tunnel_rule(cloud, match)
    assert words in answer
    assert (match in answer) == (match != FROM_C3)
    assert "second fault" not in answer


@pytest.mark.parametrize(("match", "is_reported"), [(FROM_C1, True), (RATE_LIMIT, False), (FROM_C3, False)])
def test_only_a_certain_firewall_rule_is_reported_if_the_packets_are_lost_before_the_tunnel(
    cloud: TwoVms, match: str, is_reported: bool
) -> None:
    cloud.flows_on("c1").clear()
    cloud.remove(cloud.arrived_requests)
    assert ("c2 stops" in answer_with_tunnel_rule(cloud, match)) == is_reported


# ---- the report


def test_the_drawing_marks_the_dead_tunnel_and_escapes_the_output_of_tools(cloud: TwoVms) -> None:
    cloud.remove(cloud.arrived_requests)
    page = path_html(cloud.endpoints(), cloud.trace(), [], [("c1 capture", "<img>")])
    assert page.index("<h4>c1") < page.index('class="wire is-fail"') < page.index("<h4>c2")
    assert "<img>" not in page
