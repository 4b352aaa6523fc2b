# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test resolving VMs by any of their identifiers, and locating where their packets are lost, if anywhere."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.underlay import nft
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import texts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.packet_filter import host_rule, link_rule
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Finding, Subject
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.html import path_html
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace import diagnose
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.conclude.causes import match_causes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.conclude.conclusion import (
    downgrade_silence_without_probes,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.conclude.firewall import add_firewall_rule
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.conclude.result import (
    RenderedResult,
    TraceResult,
    render_result,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.endpoints.resolve import (
    EndpointNotFound,
    ResolvedEndpoint,
    inventory_names,
    resolve_endpoint,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.loss_reason import LossReason
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.attachment import find_attachments
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.tool_plan import plan_tools

from tests.support.clouds.topology_sketch import built
from tests.support.traces.two_vms import (
    TAP,
    TUNNEL,
    VM_HOSTS,
    both,
    count,
    flow,
    flows_of,
    follow,
    healthy,
    port_of,
    results,
    topology,
    under_security_groups,
)


def verdict(facts: dict[str, Any]) -> TraceResult:
    sketch = topology()
    a, b = both(sketch)
    return diagnose.diagnose_trace(built(sketch), facts, a, b, link_rule=link_rule)


def traced(facts: dict[str, Any]) -> RenderedResult:
    return render_result(verdict(facts))


def explained(facts: dict[str, Any], ends: list[ResolvedEndpoint], causes: list[Any]) -> tuple[RenderedResult, list[Any]]:
    amended, fitting = match_causes(verdict(facts), ends, causes)
    return render_result(amended), fitting


def with_tunnel_rule(facts: dict[str, Any], sites: Any, finding: Finding) -> str:
    return render_result(add_firewall_rule(verdict(facts), sites, [finding], host_rule))["answer"]


def test_what_works_is_followed_there_and_back() -> None:
    path = traced(healthy())
    assert path["outcome"] == "works"
    assert path["answer"].startswith("Packets get from 10.0.0.1 to 10.0.0.2 and back as far as tap-c1")
    assert {hop["seen"] for hop in path["hops"]} == {True}
    assert list(dict.fromkeys(hop["host"] for hop in path["hops"] if hop["way"] == "there")) == ["c1", "c2"]


BREAKS: dict[str, tuple[Callable[[Any], object], list[str], str]] = {
    "no_tap": (lambda facts: facts["c1"].update(links=[]), ["c1"], "c1 has no interface tap-c1"),
    "not_plugged": (lambda facts: facts["c1"]["datapath"].update(ports=[]), ["c1"], "not in the datapath of c1"),
    "tap_down": (lambda facts: facts["c1"]["links"][0].update(carrier=False), ["c1"], "no VM behind it"),
    "silent": (
        lambda facts: (count(facts, "c1", received=0), flows_of(facts, "c1")[0].update(more=0)),
        ["c1"],
        "sends nothing at all",
    ),
    "never_left": (lambda facts: flows_of(facts, "c1").clear(), ["c1"], "but none to 10.0.0.2"),
    "no_answer_to_arp": (lambda facts: flows_of(facts, "c1")[0].update(arp=True, out_ports=[]), ["c1"], "sends ARP requests"),
    "wrong_address": (lambda facts: flows_of(facts, "c1")[0].update(sources=["10.0.0.7"]), ["c1"], "with the address 10.0.0.7"),
    "dropped": (lambda facts: flows_of(facts, "c1")[0].update(out_ports=[]), ["c1"], "The agent on c1 drops"),
    "wrong_host": (
        lambda facts: flows_of(facts, "c1")[0].update(tunnel_to=["172.16.0.3"]),
        ["c1"],
        "to c3.example.org, but 10.0.0.2 is on c2",
    ),
    "lost_between": (lambda facts: flows_of(facts, "c2").pop(), ["c1", "c2"], "none comes out at c2"),
    "too_large": (lambda facts: flows_of(facts, "c1")[0].update(mean_bytes=1400), ["c1", "c2"], "the path MTU is too low"),
    "lossy": (lambda facts: flows_of(facts, "c1")[0].update(more=10), ["c1", "c2"], "50% of the packets from 10.0.0.1"),
    "tap_drops": (lambda facts: count(facts, "c2", sent=2), ["c2"], "not delivered through tap-c2"),
    "wrong_mac": (lambda facts: flows_of(facts, "c1")[0].update(out_ports=[], to_mac="02:00:00:00:00:09"), ["c1"], "02:00:00:00:00:09"),
    "dropped_there": (lambda facts: flows_of(facts, "c2")[1].update(out_ports=[]), ["c2"], "whose agent drops them"),
    "wrong_port": (lambda facts: flows_of(facts, "c2")[1].update(out_ports=[9]), ["c2"], "another port"),
    "no_answer": (lambda facts: (flows_of(facts, "c2").pop(0), count(facts, "c2", sent=5, received=0)), ["c2"], "which does not answer"),
    "no_answer_seen": (lambda facts: flows_of(facts, "c2").pop(0), ["c2"], "cannot rule out a filter"),
    "tap_filter": (lambda facts: count(facts, "c1", dropped_in=45), ["c1"], "dropped 45 of 50"),
    "rejected": (lambda facts: flows_of(facts, "c2")[0].update(mean_bytes=126), ["c2"], "rejects them"),
}


@pytest.mark.parametrize("kind", BREAKS)
def test_the_place_where_packets_end(kind: str) -> None:
    breaks, hosts, words = BREAKS[kind]
    facts = healthy()
    breaks(facts)
    path = traced(facts)
    assert (path["outcome"], path["kind"], path["hosts"]) == ("broken", kind, hosts)
    assert words in path["answer"]
    assert path["fix"] and "None" not in path["answer"] + path["fix"]


def test_the_receivers_tap_is_looked_at_when_packets_have_come() -> None:
    facts = healthy()
    facts["c2"]["links"][0]["carrier"] = False
    path = traced(facts)
    assert (path["kind"], path["hosts"]) == ("tap_down", ["c2"])
    assert path["answer"] == "Packets from 10.0.0.1 reach c2. tap-c2 of 10.0.0.2 on c2 is down, or has no VM behind it."


def test_loss_in_the_tunnel_is_named_without_the_state_of_the_taps() -> None:
    facts = healthy()
    flows_of(facts, "c2").pop()
    facts["c1"]["links"] = None
    assert traced(facts)["kind"] == "lost_between"
    facts["c1"]["path_flows"] = None
    assert traced(facts)["kind"] == "hidden"


@pytest.mark.parametrize("gateway", ["172.16.0.9", None])
def test_a_route_that_bypasses_the_router_in_one_direction(gateway: str | None) -> None:
    facts = healthy()
    flows_of(facts, "c2").pop()
    route = {"destination": "172.16.0.0/16", "type": "unicast", "gateway": None, "link": "eth1", "metric": 0}
    facts["c1"]["routes"], facts["c2"]["routes"] = [route], [{**route, "gateway": gateway}]
    assert ("c1 treats c2 as directly connected (172.16.0.0/16 dev eth1)" in traced(facts)["answer"]) == bool(gateway)


def test_a_longer_interval_or_offload_is_not_loss() -> None:
    facts = healthy()
    for one in flows_of(facts, "c1"):
        one["more"] = 20
    assert traced(facts)["outcome"] == "works"
    for one in flows_of(facts, "c1") + flows_of(facts, "c2"):
        one["protocol"] = 6
    flows_of(facts, "c1")[0].update(more=40, mean_bytes=49)
    assert traced(facts)["outcome"] == "works"


def test_a_vm_is_not_blamed_for_packets_that_are_too_large_for_its_tap() -> None:
    facts = healthy()
    flows_of(facts, "c2").pop(0)
    facts["c2"]["links"][0]["mtu"] = 68
    assert traced(facts)["kind"] == "tap_mtu"


def test_replies_that_a_queue_drops_uncounted_do_not_count_as_delivered() -> None:
    facts = healthy()
    count(facts, "c1", sent=0)
    assert (traced(facts)["kind"], traced(facts)["hosts"]) == ("tap_drops", ["c1"])


def test_a_loss_rate_comes_with_its_sample_size() -> None:
    facts = healthy()
    flows_of(facts, "c1")[0]["more"] = 14
    assert "in a sample of 14." in traced(facts)["answer"]


@pytest.mark.parametrize(("received", "kind"), [(50, "hidden"), (2, "never_came")])
def test_pings_unanswered_from_outside_point_to_the_upstream_router(received: int, kind: str) -> None:
    sketch: Any = topology()
    sketch["ports"][1]["kind"] = "router"
    sketch["subnets"][0]["network"] = "10.0.0.0/31"
    facts = healthy()
    del flows_of(facts, "c1")[1], flows_of(facts, "c2")[0]
    count(facts, "c2", received=received)
    vm = resolve_endpoint(built(sketch), "10.0.0.1")
    vm["floating"] = ["198.51.100.7"]
    path = follow(sketch, facts, (vm, "c1"), (resolve_endpoint(built(sketch), "external"), None))
    assert path["kind"] == kind
    assert "upstream router" in path["fix"]


@pytest.mark.parametrize(
    ("out", "home", "size", "outcome", "words"),
    [
        (20, 20, 82, "works", "This includes probes"),
        (10, 10, 66, "works", "only probes were seen"),
        (10, 20, 98, "unknown", "10.0.0.1 does not reply to probes"),
    ],
)
def test_probes_are_distinguished_from_the_senders_own_pings(out: int, home: int, size: int, outcome: str, words: str) -> None:
    facts, sketch = healthy(), topology()
    for one in flows_of(facts, "c1") + flows_of(facts, "c2"):
        one.update(more=out if one["sources"] == ["10.0.0.1"] else home, mean_bytes=size)
    a, b = both(sketch)
    path = follow(sketch, facts, a, b, tools={"c1": results("probe", "")})
    assert (path["outcome"], words in path["answer"]) == (outcome, True)


def test_a_vm_that_answers_some_pings() -> None:
    facts = healthy()
    flows_of(facts, "c1")[0]["more"] = flows_of(facts, "c2")[1]["more"] = 20
    assert traced(facts)["kind"] == "few_answers"


def test_a_small_loss_of_pings_is_reported_without_a_direction() -> None:
    facts = healthy()
    for one in flows_of(facts, "c1") + flows_of(facts, "c2"):
        one["more"] = 36
    flows_of(facts, "c1")[0]["more"] = 40
    assert traced(facts)["kind"] == "some_lost"


def test_a_burst_before_the_receivers_first_sample_is_not_lost() -> None:
    facts = healthy()
    flows_of(facts, "c2")[1].update(more=0, active=False)
    assert traced(facts)["outcome"] == "unknown"


def test_other_traffic_from_the_receiver_is_not_an_answer() -> None:
    facts = healthy()
    flows_of(facts, "c2")[0]["protocol"] = flows_of(facts, "c1")[1]["protocol"] = 17
    assert traced(facts)["kind"] == "no_answer_seen"


@pytest.mark.parametrize(
    ("hook", "match", "kind", "quoted"),
    [
        ('egress device "tap-c2"', "ip saddr 10.0.0.1", "tap_drops", True),
        ('ingress device "tap-c2"', "ip daddr 10.0.0.1", "tap_filter", True),
        ('egress device "tap-c2"', "limit rate over 9/second", "no_answer_seen", True),
        ('egress device "tap-c2"', "ip saddr 10.0.0.9", "no_answer_seen", False),
        ('egress device "tap-other"', "ip saddr 10.0.0.1", "no_answer_seen", False),
    ],
)
def test_a_rule_on_a_busy_tap(hook: str, match: str, kind: str, quoted: bool) -> None:
    facts = healthy()
    flows_of(facts, "c2").pop(0)
    text = f"table netdev x {{\nchain c {{\ntype filter hook {hook} priority filter; policy accept;\n{match} drop\n}}\n}}\n"
    facts["c2"]["firewall"] = {"nftables": nft.parse(text).data}
    path = traced(facts)
    assert (path["kind"], match in path["answer"]) == (kind, quoted)


@pytest.mark.parametrize(("reply", "kind"), [(54, "refused"), (74, "no_handshake"), (200, "")])
def test_resets_and_unfinished_handshakes_are_not_a_working_service(reply: int, kind: str) -> None:
    facts, sketch = healthy(), topology()
    for one in flows_of(facts, "c1") + flows_of(facts, "c2"):
        one.update(protocol=6, mean_bytes=74 if one["sources"] == ["10.0.0.1"] else reply)
    a, b = both(sketch)
    assert follow(sketch, facts, a, b, Service(6, 22))["kind"] == kind


def test_an_icmp_error_quotes_only_the_start_of_a_large_packet() -> None:
    facts = healthy()
    for one in flows_of(facts, "c1") + flows_of(facts, "c2"):
        one.update({"protocol": 17, "mean_bytes": 900} if one["sources"] == ["10.0.0.1"] else {"mean_bytes": 590})
    assert traced(facts)["kind"] == "rejected"


@pytest.mark.parametrize(("host", "blamed"), [("c1", True), ("c2", False)])
def test_a_rule_for_the_servers_port_stops_requests_and_not_replies(host: str, blamed: bool) -> None:
    sketch, facts = topology(), healthy()
    for one in flows_of(facts, "c1") + flows_of(facts, "c2"):
        one["protocol"] = 6
    del flows_of(facts, host)[0], flows_of(facts, "c2" if host == "c1" else "c1")[1]
    hook = f'type filter hook ingress device "tap-{host}" priority filter; policy accept;'
    facts[host]["firewall"] = {"nftables": nft.parse(f"table netdev x {{\nchain c {{\n{hook}\ntcp dport 80 drop\n}}\n}}\n").data}
    path = follow(sketch, facts, *both(sketch), Service(6, 80), link_rule=link_rule)
    assert (path["kind"] == "tap_filter") == blamed


def test_flows_suffice_when_the_rounds_were_too_close_for_counters() -> None:
    facts = healthy()
    facts["c2"]["datapath"]["ports"][0]["delta"] = None
    assert traced(facts)["outcome"] == "works"


def test_every_place_has_an_answer_and_a_fix() -> None:
    faults = {place.key for place in LossReason} - {"blocked", "detour", "impaired"}
    assert faults <= texts.catalogue()["trace_answer"].keys() & texts.catalogue()["trace_fix"].keys()


def test_a_dead_agent_explains_missing_flows() -> None:
    sketch, facts = topology(), healthy()
    assert sketch["hosts"] is not None
    sketch["hosts"][0]["alive"] = False
    flows_of(facts, "c1").clear()
    path = follow(sketch, facts, *((resolve_endpoint(built(sketch), address), host) for address, host in VM_HOSTS.items()))
    assert path["kind"] == "no_agent"


def test_a_host_that_is_not_in_the_inventory() -> None:
    sketch, facts = topology(), healthy()
    del facts["c2"]
    path = follow(sketch, facts, (resolve_endpoint(built(sketch), "10.0.0.1"), "c1"), (resolve_endpoint(built(sketch), "10.0.0.2"), None))
    assert path["outcome"] == "unknown"
    assert "c2.example.org is not among the hosts" in path["answer"]


def test_one_service_of_many() -> None:
    facts = healthy()
    for host, port in (("c1", TAP), ("c2", TUNNEL)):
        flows_of(facts, host).append({**flows_of(facts, host)[port == TUNNEL], "protocol": 6, "from_port": 40000, "to_port": 22})
    sketch = topology()
    one, other = ((resolve_endpoint(built(sketch), address), host) for address, host in VM_HOSTS.items())
    assert follow(sketch, facts, one, other)["answer"].startswith("Other traffic gets through, but tcp/22 does not.")
    assert follow(sketch, facts, one, other, Service(1))["outcome"] == "works"
    assert follow(sketch, facts, one, other, Service(6, 22))["kind"] == "no_answer_seen"
    assert follow(sketch, facts, one, other, Service(6, 23))["kind"] == "never_left"


def test_only_the_return_path_is_broken() -> None:
    facts = healthy()
    flows_of(facts, "c1").pop()
    path = traced(facts)
    assert path["kind"] == "lost_between"
    assert path["answer"].startswith("Packets from 10.0.0.1 reach 10.0.0.2. Only the return path is broken. c2 sends packets")


@pytest.mark.parametrize("host", ["c1", "c2"])
@pytest.mark.parametrize("lost", ["links", "datapath", "path_flows", "everything"])
def test_what_was_not_seen_names_no_wrong_place(host: str, lost: str) -> None:
    for kind, (breaks, _hosts, _words) in {"": (lambda _facts: None, [], ""), **BREAKS}.items():
        facts = healthy()
        breaks(facts)
        if lost == "everything":
            del facts[host]
        else:
            facts[host][lost] = None
        path = traced(facts)
        assert path["kind"] in (kind, "hidden", "no_replies", "some_lost" if kind == "lossy" else "", ""), kind
        assert path["outcome"] != "works" or all(hop["seen"] for hop in path["hops"]), kind
        assert path["outcome"] == "broken" or kind == "" or any(hop["seen"] is None for hop in path["hops"]) or lost == "links", kind


@pytest.mark.parametrize("asked", ["10.0.0.2", port_of("10.0.0.2"), "FA:16:3E:00:00:02", "tap-c2", "vm-c2"])
def test_a_vm_is_found_by_all_its_names(asked: str) -> None:
    sketch = topology()
    end = resolve_endpoint(built(sketch), asked)
    assert (end["port"], end["host"], end["network_name"]) == (port_of("10.0.0.2"), "c2.example.org", "blue")
    assert inventory_names(built(sketch), {"c1": None, "c2": "192.0.2.7"})[end["host_id"]] == "c2"


def test_causes_that_explain_a_path() -> None:
    def cause(check: str, host: str, peer: str = "", name: str = "", key: str = "") -> dict[str, Any]:
        subject = {"kind": "pair" if peer else "host", "host": host, "peer": peer, "name": name, "key": key}
        return {"title": check, "findings": [{"check": check, "subject": subject}]}

    ends = [end for end, _host in both(topology())]
    causes = [cause("underlay.ping.quality", "c1", "c2"), cause("underlay.time.sources", "c1"), cause("agent.process.midolman", "c2")]
    path, why = explained(healthy(), ends, causes)
    assert (path["outcome"], why) == ("broken", causes[:1])
    assert "may affect some of them" in path["answer"]
    assert explained(healthy(), ends, [*causes[1:], cause("underlay.ping.peer", "c1", "c2")])[0]["outcome"] == "works"
    facts = healthy()
    flows_of(facts, "c2")[1].update(out_ports=[])
    assert explained(facts, ends, causes)[1] == causes[2:]
    flows_of(facts, "c2").pop()
    firewall = cause("underlay.firewall.ports", "c2", name="tunnel", key="udp/6677")
    unrelated = [
        cause("underlay.firewall.ports", "c1", name="tunnel", key="udp/6677"),
        cause("underlay.firewall.ports", "c1", name="cassandra", key="tcp/9042 out"),
        cause("underlay.mtu.consistent", "c2"),
        cause("underlay.ping.peer", "c1", "c3"),
        cause("overlay.datapath.bound_ports", "c2", name="tap-other"),
    ]
    assert explained(facts, ends, [*unrelated, firewall])[1] == [firewall]
    facts["c2"]["path_flows"] = None
    path, why = explained(facts, ends, [*causes, firewall])
    assert (path["outcome"], "probably lost" in path["answer"], why) == ("unknown", True, [firewall])


@pytest.mark.parametrize(("host", "explains"), [("c1", True), ("c2", False)])
def test_an_outgoing_rule_explains_a_loss_in_the_tunnel_only_on_the_sending_host(host: str, explains: bool) -> None:
    facts = healthy()
    flows_of(facts, "c2").pop()
    subject = {"kind": "host", "host": host, "peer": "", "name": "tunnel", "key": "udp/6677 out"}
    cause = {"title": "firewall", "findings": [{"check": "underlay.firewall.ports", "subject": subject}]}
    assert explained(facts, [end for end, _host in both(topology())], [cause])[1] == ([cause] if explains else [])


def test_an_address_outside_is_behind_the_uplink_that_carries_it() -> None:
    sketch: Any = topology()
    facts = healthy()
    sketch["ports"] += [
        {**sketch["ports"][0], "id": f"uplink-{number}", "kind": "router", "host_id": f"id-c{number}", "interface": f"tap-c{number}"}
        for number in (2, 3)
    ]
    sketch["subnets"][0]["network"] = "10.0.0.0/31"
    vm, outside = resolve_endpoint(built(sketch), "10.0.0.1"), resolve_endpoint(built(sketch), "external")
    assert follow(sketch, facts, (vm, "c1"), (outside, None))["outcome"] == "works"
    # Without a floating IP, a VM's packets leave with a router's address, which the trace does not search for.
    flows_of(facts, "c2").pop()
    path = follow(sketch, facts, (vm, "c1"), (outside, None))
    assert (path["outcome"], path["kind"]) == ("unknown", "")
    vm["floating"] = ["198.51.100.7"]
    assert follow(sketch, facts, (vm, "c1"), (outside, None))["kind"] == "lost_between"


@pytest.mark.parametrize(
    ("state", "sent", "filters", "kind", "announced"),
    [
        ("established", 1, False, "never_came", [True]),
        ("established", 1, True, "never_came", []),
        ("established", 0, True, "not_announced", [False]),
        ("active", None, False, "not_announced", [False]),
        ("idle_admin", None, False, "not_announced", [False]),
    ],
)
def test_a_floating_address_must_be_announced(state: str, sent: int | None, filters: bool, kind: str, announced: list[bool]) -> None:
    sketch: Any = topology()
    sketch["ports"][1]["kind"] = "router"
    facts = healthy()
    flows_of(facts, "c2").clear()
    routes = {"complete": True, "own": [{"network": "198.51.100.0/24", "best": True}]}
    peer = {"address": "203.0.113.2", "state": state, "prefixes_sent": sent}
    facts["c2"]["bgp"] = {"routers": [{"routes": routes, "peers": [peer], "filters_out": filters}]}
    vm = resolve_endpoint(built(sketch), "10.0.0.1")
    vm["floating"] = ["198.51.100.7"]
    path = follow(sketch, facts, (resolve_endpoint(built(sketch), "external"), None), (vm, "c1"), Service(6, 22))
    assert path["kind"] == kind
    assert ("203.0.113.2 is administratively shut down" in path["answer"]) == (state == "idle_admin")
    assert ("filters its announcements" in path["answer"]) == filters
    assert [hop["seen"] for hop in path["hops"] if hop["evidence"] == "bgp.routes"] == announced


def test_disagreements_with_neutron() -> None:
    sketch: Any = topology()
    port = {
        "id": port_of("10.0.0.2"),
        "name": "db",
        "status": "active",
        "mac": "fa:16:3e:00:00:02",
        "addresses": ["10.0.0.2"],
        "security_groups": None,
        "kind": "compute:nova",
    }
    sketch["neutron"] = {
        "ports": [port, {**port, "id": "lost", "name": "gone", "mac": None, "addresses": ["10.0.0.9"]}],
    }
    assert resolve_endpoint(built(sketch), "db")["troubles"] == []
    port.update(mac="fa:16:3e:00:00:99", addresses=["10.0.0.3"], status="down")
    assert [text.split()[0:4] for text in resolve_endpoint(built(sketch), "tap-c2")["troubles"]] == [
        ["Its", "MAC", "address", "is"],
        ["Its", "address", "is", "10.0.0.3"],
    ]
    with pytest.raises(EndpointNotFound, match=r"10\.0\.0\.9 is port lost in Neutron, but MidoNet has no such port"):
        resolve_endpoint(built(sketch), "10.0.0.9")


def test_why_a_vm_has_no_network() -> None:
    sketch: Any = topology()
    sketch["hosts"][1]["alive"] = False
    assert resolve_endpoint(built(sketch), "10.0.0.2")["troubles"] == ["The agent on c2.example.org has no session with NSDB"]
    sketch["ports"][1].update(host_id=None, vif="v", admin_up=False)
    assert resolve_endpoint(built(sketch), "10.0.0.2")["troubles"] == [
        "The port is administratively down",
        "The port is not bound to any host in MidoNet",
    ]


def test_what_is_not_found() -> None:
    sketch = topology()
    with pytest.raises(EndpointNotFound, match=r"no VM has the address 10\.0\.0\.9 in 10\.0\.0\.0/24"):
        resolve_endpoint(built(sketch), "10.0.0.9")
    with pytest.raises(EndpointNotFound, match="no virtual port has vm-9"):
        resolve_endpoint(built(sketch), "vm-9")
    assert resolve_endpoint(built(sketch), "198.51.100.7")["port"] == ""
    assert sketch["leases"] is not None
    sketch["leases"][0]["address"] = "10.0.0.2"
    with pytest.raises(EndpointNotFound, match="matches 2 VMs"):
        resolve_endpoint(built(sketch), "10.0.0.2")


def agent_log(case: str) -> str:
    return (Path(__file__).parents[3] / f"recorded/midonet-5.6.0/agent/mm-trace.log.{case}").read_text()


@pytest.mark.parametrize(
    ("case", "dropped", "stage"),
    [
        ("tcp", False, "output: to local port 8"),
        ("ping", False, "flow: none is installed"),
        ("unknown-mac", False, "bridge: MAC address fa:16:3e:00:00:02 is unknown"),
        ("filter", True, "filter: chain OS_PORT stops it by the rule DROP"),
        ("port-down", True, "is administratively down"),
        ("no-route", True, "router: there is no route to 10.0.0.2"),
    ],
)
def test_the_log_of_a_tracer_is_explained(case: str, dropped: bool, stage: str) -> None:
    foreign = agent_log("filter").replace("cookie:0", "cookie:1").replace("10.0.0.1", "10.0.0.11")
    found = results("mm_trace", agent_log(case) + foreign)
    assert bool(found.drop_reason) == dropped
    assert any(stage in line for _tool, line in found.lines)


@pytest.mark.parametrize(("second", "has_reason"), [("filter", True), ("no-route", False), ("tcp", False)])
def test_a_tracer_gives_a_reason_only_if_all_packets_are_dropped_for_it(second: str, has_reason: bool) -> None:
    found = results("mm_trace", agent_log("filter") + agent_log(second).replace("cookie:0", "cookie:1"))
    assert bool(found.drop_reason) == has_reason


def test_pings_under_security_groups_leave_no_flow() -> None:
    sketch: Any = topology()
    sketch["ports"][1]["out_filter"] = "chain"
    facts = healthy()
    for host in facts:
        flows_of(facts, host).pop(0)
    a, b = both(sketch)
    assert follow(sketch, facts, a, b)["outcome"] == "unknown"
    assert "no route" in follow(sketch, facts, a, b, tools={"c1": results("mm_trace", agent_log("no-route"))})["answer"]


@pytest.mark.parametrize(
    ("own", "neighbour", "reply", "outcome"), [(6, 0, 98, "works"), (9, 0, 98, "unknown"), (5, 5, 98, "unknown"), (5, 0, 126, "broken")]
)
def test_tap_counters_stand_in_for_the_flows_of_pings(own: int, neighbour: int, reply: int, outcome: str) -> None:
    sketch, facts = under_security_groups()
    count(facts, "c1", received=own)
    flows_of(facts, "c1")[0]["mean_bytes"] = reply
    facts["c1"]["datapath"]["ports"].append({"name": "tap-other", "kind": "netdev"})
    facts["c1"]["path_flows"]["counters"].append({"link": "tap-other", "received": neighbour})
    assert follow(sketch, facts, *both(sketch))["outcome"] == outcome


@pytest.mark.parametrize("protocol", [1, None])
def test_other_traffic_in_a_shared_flow_is_not_a_ping_reply(protocol: int | None) -> None:
    sketch, facts = under_security_groups()
    flows_of(facts, "c2").append(flow("10.0.0.2", "10.0.0.1", TAP, [TUNNEL], tunnel_to=["172.16.0.1"], protocol=17))
    a, b = both(sketch)
    assert follow(sketch, facts, a, b, Service(protocol))["outcome"] == "unknown"


@pytest.mark.parametrize("protocol", [1, None])
def test_the_topology_explains_lost_pings_that_left_no_flow(protocol: int | None) -> None:
    sketch, facts = under_security_groups()
    sketch["ports"][1]["admin_up"] = False
    flows_of(facts, "c2").clear()
    a, b = both(sketch)
    path = follow(sketch, facts, a, b, Service(protocol))
    assert (path["kind"], "administratively down" in path["answer"]) == ("port_down", True)


@pytest.mark.parametrize(("received", "kind"), [(10, "no_replies"), (5, "no_answer_seen")])
def test_pings_in_a_shared_flow_do_not_prove_that_a_connection_arrives(received: int, kind: str) -> None:
    sketch, facts = under_security_groups()
    flows_of(facts, "c1").append(flow("10.0.0.1", "10.0.0.2", TAP, [TUNNEL], tunnel_to=["172.16.0.2"], protocol=6, mean_bytes=74))
    count(facts, "c1", received=received)
    a, b = both(sketch)
    assert follow(sketch, facts, a, b, Service(6, 80))["kind"] == kind


@pytest.mark.parametrize(("size", "kind"), [(1464, "lost_between"), (1514, "too_large")])
def test_packets_that_outgrow_the_hosts_interface_in_the_tunnel(size: int, kind: str) -> None:
    facts = healthy()
    flows_of(facts, "c2").pop()
    flows_of(facts, "c1")[0]["mean_bytes"] = size
    facts["c1"]["links"].append({"name": "eth1", "mtu": 1500})
    route = {"destination": "default", "type": "unicast", "gateway": "172.16.0.9", "link": "eth1", "metric": 0, "linkdown": False}
    facts["c1"]["routes"] = [route]
    assert traced(facts)["kind"] == kind


@pytest.mark.parametrize(
    ("match", "words"),
    [("ip saddr 172.16.0.1", "c2 stops"), ("limit rate over 9/second", "c2 may be stopping"), ("ip saddr 172.16.0.3", "")],
)
def test_a_firewall_rule_is_tried_on_this_pair_of_hosts(match: str, words: str) -> None:
    facts = healthy()
    flows_of(facts, "c2").pop()
    text = f"table inet x {{\nchain c {{\ntype filter hook input priority filter; policy accept;\nudp dport 6677 {match} drop\n}}\n}}\n"
    facts["c2"]["firewall"] = {"nftables": nft.parse(text).data}
    finding = Finding("underlay.firewall.ports", Subject("service", "c2", "tunnel", "", "udp/6677"), "info", "underlay", "")
    sites = [find_attachments(built(topology()), facts, *end) for end in both(topology())]
    answer = with_tunnel_rule(facts, sites, finding)
    assert words in answer and (match in answer) == bool(words) and "second fault" not in answer
    lossy = healthy()
    lossy["c2"]["firewall"], flows_of(lossy, "c1")[0]["more"] = facts["c2"]["firewall"], 10
    assert words in with_tunnel_rule(lossy, sites, finding)
    # If the packets are lost before the tunnel, a rule is only reported if it is certain to match.
    flows_of(facts, "c1").clear()
    assert ("c2 stops" in with_tunnel_rule(facts, sites, finding)) == (words == "c2 stops")


@pytest.mark.parametrize(
    ("out_ports", "answered", "kind"), [([TUNNEL], True, ""), ([TUNNEL], False, "no_new_connections"), ([], False, "dropped")]
)
def test_an_established_connection_does_not_hide_new_ones_that_fail(out_ports: list[int], answered: bool, kind: str) -> None:
    facts, (a, b) = healthy(), both(topology())
    for one in flows_of(facts, "c1") + flows_of(facts, "c2"):
        ports = (30000, 80) if one["sources"] == ["10.0.0.1"] else (80, 30000)
        one.update(protocol=6, from_port=ports[0], to_port=ports[1], more=50, packets=500)
    for port in range(40000, 40004):
        new = {"protocol": 6, "packets": 0, "more": 0, "mean_bytes": 0}
        flows_of(facts, "c1").append(
            flow("10.0.0.1", "10.0.0.2", TAP, out_ports, tunnel_to=["172.16.0.2"], from_port=port, to_port=80, **new)
        )
        if answered:
            flows_of(facts, "c2").append(
                flow("10.0.0.2", "10.0.0.1", TAP, [TUNNEL], tunnel_to=["172.16.0.1"], from_port=80, to_port=port, **new)
            )
    assert follow(topology(), facts, a, b, Service(6, 80))["kind"] == kind


@pytest.mark.parametrize(("sent", "outcome", "words"), [(50, "works", "and back. If"), (45, "broken", "tap-c1"), (30, "unknown", "may be")])
def test_other_flows_are_subtracted_from_a_busy_tap(sent: int, outcome: str, words: str) -> None:
    facts = healthy()
    facts["c1"]["path_flows"]["ports"] = [{"number": TAP, "received": 50, "sent": 50}]
    count(facts, "c1", sent=sent)
    path = traced(facts)
    assert (path["outcome"], words in path["answer"]) == (outcome, True)


@pytest.mark.parametrize(("replies", "outcome"), [(9, "works"), (6, "unknown")])
def test_a_busy_vm_answers_if_every_ping_has_a_reply(replies: int, outcome: str) -> None:
    sketch, facts = under_security_groups()
    flows_of(facts, "c2")[0]["more"], flows_of(facts, "c1")[0]["more"] = 9, replies
    count(facts, "c1", received=9, sent=replies)
    count(facts, "c2", received=30, sent=30)
    assert follow(sketch, facts, *both(sketch))["outcome"] == outcome


def test_a_busy_vm_that_ignores_pings_without_a_flow() -> None:
    sketch, facts = under_security_groups()
    flows_of(facts, "c1").clear()
    for host, received in (("c1", 45), ("c2", 40)):
        facts[host]["path_flows"]["ports"] = [{"number": TAP, "received": 40, "sent": 0}]
        count(facts, host, received=received)
    assert follow(sketch, facts, *both(sketch))["kind"] == "no_answer"


def test_a_second_fault_at_the_receiver_is_named_too() -> None:
    facts = healthy()
    flows_of(facts, "c2").clear()
    facts["c2"]["links"][0]["carrier"] = False
    assert re.search("none comes out at c2.*second fault: tap-c2 of 10.0.0.2 on c2 is down", traced(facts)["answer"])


def traced_with_address_pair(**foreign: Any) -> Any:
    sketch: Any = topology()
    sketch["ports"][0]["in_filter"] = "chain"
    sketch["neutron_copy"] = {"ports": [{"id": sketch["ports"][0]["id"], "addresses": ["10.0.0.1"], "address_pairs": ["10.0.0.0/28"]}]}
    facts = healthy()
    flows_of(facts, "c1")[0].update(foreign)
    return follow(sketch, facts, *both(sketch))


@pytest.mark.parametrize(
    ("source", "outcome", "words"), [("10.0.0.7", "unknown", "allowed address pair"), ("10.0.0.99", "broken", "does not belong")]
)
def test_only_a_source_outside_the_address_pairs_is_a_fault(source: str, outcome: str, words: str) -> None:
    result = traced_with_address_pair(sources=[source])
    assert result["outcome"] == outcome
    assert words in result["answer"]


def test_an_existing_address_pair_is_not_advised_again() -> None:
    fix = traced_with_address_pair(out_ports=[], from_mac="02:00:00:00:00:09")["fix"]
    assert "allowed address pair" in fix
    assert "--allowed-address" not in fix


def test_a_drop_flow_shows_a_foreign_address_under_security_groups() -> None:
    sketch, facts = under_security_groups()
    flows_of(facts, "c2").clear()
    flows_of(facts, "c1")[:] = [flow("10.0.0.99", "10.0.0.2", TAP, [])]
    assert follow(sketch, facts, *both(sketch))["kind"] == "wrong_address"


@pytest.mark.parametrize(("dropped", "kind"), [(1, "never_came"), (9, "at_uplink")])
def test_the_outside_is_not_blamed_while_the_uplink_drops_packets(dropped: int, kind: str) -> None:
    sketch: Any = topology()
    sketch["ports"][1]["kind"] = "router"
    facts = healthy()
    flows_of(facts, "c2").clear()
    count(facts, "c2", refused=dropped)
    assert (
        follow(
            sketch,
            facts,
            (resolve_endpoint(built(sketch), "external"), None),
            (resolve_endpoint(built(sketch), "10.0.0.1"), "c1"),
            Service(17),
        )["kind"]
        == kind
    )


def test_the_receivers_host_suffices_to_tell_that_it_does_not_answer() -> None:
    facts = healthy()
    BREAKS["no_answer"][0](facts)
    del facts["c1"]
    assert traced(facts)["kind"] == "no_answer"


def test_a_vm_is_not_blamed_when_only_the_last_fragments_arrive() -> None:
    facts = healthy()
    flows_of(facts, "c2").pop(0)
    flows_of(facts, "c1")[0].update(more=16, mean_bytes=838)
    flows_of(facts, "c2")[0].update(more=8, mean_bytes=218)
    assert traced(facts)["kind"] == "too_large"


@pytest.mark.parametrize(("network", "kind"), [("net", "wrong_host"), ("other", "")])
def test_routed_packets_may_pass_a_gateway(network: str, kind: str) -> None:
    sketch: Any = topology()
    sketch["ports"].append({**sketch["ports"][0], "id": "uplink", "kind": "router", "host_id": "id-c3"})
    facts, (a, b) = healthy(), both(sketch)
    b[0]["network"] = network
    flows_of(facts, "c1")[0]["tunnel_to"] = ["172.16.0.3"]
    path = follow(sketch, facts, a, b)
    assert (path["kind"], "c3.example.org" in path["answer"]) == (kind, True)


def test_a_shared_flow_counts_only_for_its_own_port() -> None:
    facts = healthy()
    flows_of(facts, "c1")[0].update(mean_bytes=1400)
    flows_of(facts, "c2")[1].update(sources=[], destinations=[], protocol=None)
    assert "MTU may be too low" in traced(facts)["answer"]
    flows_of(facts, "c2")[1].update(more=200)
    count(facts, "c2", sent=200)
    assert traced(facts)["outcome"] == "works"
    flows_of(facts, "c2")[1].update(out_ports=[9])
    assert traced(facts)["kind"] == "lost_between"


def test_tools_run_only_on_request_and_probe_only_taps() -> None:
    sketch: Any = topology()
    sketch["ports"][1]["interface"] = "tnvxlan-overlay"
    ends = [find_attachments(built(sketch), {}, *end) for end in both(sketch)]
    off = dict.fromkeys(("probe", "capture", "mm_trace", "debug_minutes"))
    assert plan_tools(ends, Service(), off) == []
    assert [step.params["probe_packets"][0] for step in plan_tools(ends, Service(), {**off, "probe": True})] == ["tap-c1"]


def test_the_drawing_marks_where_packets_end() -> None:
    facts = healthy()
    flows_of(facts, "c2").pop()
    page = path_html([end for end, _host in both(topology())], traced(facts), [], [("c1 capture", "<img>")])
    assert page.index("<h4>c1") < page.index('class="wire is-fail"') < page.index("<h4>c2")
    assert "<img>" not in page


@pytest.mark.parametrize("replies", [5, 10])
def test_flows_for_any_port_do_not_prove_that_one_port_works(replies: int) -> None:
    sketch, facts = topology(), healthy()
    for one in flows_of(facts, "c1") + flows_of(facts, "c2"):
        one.update(protocol=6, more=10 if one["sources"] == ["10.0.0.1"] else replies)
    assert [follow(sketch, facts, *both(sketch), Service(6, port))["outcome"] for port in (None, 22)] == ["works", "unknown"]


def test_udp_that_is_delivered_and_not_answered_is_no_certain_fault() -> None:
    facts = healthy()
    BREAKS["no_answer"][0](facts)
    for one in flows_of(facts, "c1") + flows_of(facts, "c2"):
        one["protocol"] = 17
    assert (traced(facts)["outcome"], traced(facts)["kind"]) == ("unknown", "no_answer")
    assert follow(topology(), facts, *both(topology()), Service(17, 53))["outcome"] == "broken"


@pytest.mark.parametrize(("host", "outcome"), [("c1", "unknown"), ("c2", "broken")])
def test_only_the_receiver_has_to_reply_to_probes(host: str, outcome: str) -> None:
    sketch, facts = topology(), healthy()
    flows_of(facts, host).pop(0)
    assert follow(sketch, facts, *both(sketch), tools={"c1": results("probe", "")})["outcome"] == outcome


def test_silence_proves_nothing_if_probes_could_not_be_made() -> None:
    facts = healthy()
    flows_of(facts, "c1").clear()
    assert downgrade_silence_without_probes(verdict(facts)).outcome == "unknown"


def test_the_api_stands_in_for_an_unresponsive_host() -> None:
    sketch, facts = topology(), healthy()
    assert sketch["ports"] is not None
    sketch["ports"][1]["active"] = False
    del facts["c2"]
    assert follow(sketch, facts, *both(sketch))["kind"] == "inactive"


def test_large_replies_in_a_shared_flow_are_not_large_requests() -> None:
    sketch, facts = under_security_groups()
    for host, (own, other), size in (("c1", ("10.0.0.1", "10.0.0.2"), 70), ("c2", ("10.0.0.2", "10.0.0.1"), 900)):
        flows_of(facts, host).append(flow(own, other, TAP, [TUNNEL], tunnel_to=[f"172.16.0.{other[-1]}"], protocol=6, mean_bytes=size))
        flows_of(facts, host)[0]["mean_bytes"] = 970 - size
    assert follow(sketch, facts, *both(sketch))["outcome"] == "works"


def behind_a_gateway(received: int) -> tuple[Any, dict[str, Any]]:
    """Return a topology and facts in which c2 is a gateway that announces 198.51.100.0/24 and has `received` prefixes from its peer."""
    sketch, facts = topology(), healthy()
    assert sketch["ports"] and sketch["subnets"]
    sketch["ports"][1]["kind"], sketch["subnets"][0]["network"] = "router", "10.0.0.0/31"
    peer = {"address": "203.0.113.2", "state": "established", "prefixes_sent": 1, "prefixes_received": received}
    routes = {"complete": True, "own": [{"network": "198.51.100.0/24", "best": True}]}
    facts["c2"]["bgp"] = {"routers": [{"routes": routes, "peers": [peer], "filters_out": False}]}
    return sketch, facts


@pytest.mark.parametrize(("received", "dropped", "kind"), [(0, 0, "no_prefixes"), (1, 0, "not_out"), (1, 5, "uplink_drops")])
def test_the_uplink_is_only_blamed_for_drops_that_it_counted(received: int, dropped: int, kind: str) -> None:
    sketch, facts = behind_a_gateway(received)
    count(facts, "c2", sent=0, dropped_out=dropped)
    assert (
        follow(sketch, facts, (resolve_endpoint(built(sketch), "10.0.0.1"), "c1"), (resolve_endpoint(built(sketch), "external"), None))[
            "kind"
        ]
        == kind
    )


def test_replies_that_are_flooded_to_a_stale_mac_address_are_not_delivered() -> None:
    facts = healthy()
    flows_of(facts, "c2")[0]["to_mac"] = "02:00:00:00:00:09"
    assert (traced(facts)["kind"], traced(facts)["hosts"]) == ("wrong_mac", ["c2"])


@pytest.mark.parametrize("chain", ["chain", None])
def test_allowing_a_foreign_mac_address_is_only_advised_for_a_port_with_filters(chain: str | None) -> None:
    sketch: Any = topology()
    sketch["ports"][0]["in_filter"] = chain
    facts = healthy()
    flows_of(facts, "c1")[0].update(out_ports=[], from_mac="02:00:00:00:00:09")
    path = follow(sketch, facts, *both(sketch))
    assert "sends from the MAC address 02:00:00:00:00:09" in path["answer"]
    assert ("--allowed-address" in path["fix"]) == bool(chain)


@pytest.mark.parametrize("floating", [[], ["198.51.100.7"]])
def test_only_replies_to_source_nat_need_its_state_on_the_other_gateway(floating: list[str]) -> None:
    sketch, facts = behind_a_gateway(1)
    sketch["ports"].append({**sketch["ports"][1], "id": "uplink", "host_id": "id-c3", "interface": "tap-c3"})
    facts["c3"] = json.loads(json.dumps(facts["c2"]).replace("c2", "c3"))
    del flows_of(facts, "c1")[1], flows_of(facts, "c2")[0]
    flows_of(facts, "c3")[:] = [flow("10.0.0.2", "10.0.0.1", TAP, [])]
    vm = resolve_endpoint(built(sketch), "10.0.0.1")
    vm["floating"] = floating
    path = follow(sketch, facts, (vm, "c1"), (resolve_endpoint(built(sketch), "external"), None))
    assert (path["kind"], path["hosts"]) == ("dropped", ["c3"])
    assert ("c3 may lack the NAT state" in path["answer"]) == (not floating)


def test_a_host_without_a_tunnel_zone_explains_a_drop() -> None:
    sketch, facts = topology(), healthy()
    assert sketch["members"]
    del sketch["members"][1]
    flows_of(facts, "c1")[0]["out_ports"] = []
    facts["c2"]["addresses"] = [{"address": "203.0.113.2", "prefix_length": 24}, {"address": "192.0.2.77", "prefix_length": 24}]
    sketch["members"][0]["address"] = "192.0.2.1"
    path = follow(sketch, facts, *both(sketch))
    assert "c2 is in no tunnel zone" in path["answer"]
    assert "address 192.0.2.77`" in path["fix"]


@pytest.mark.parametrize(("carrier", "words"), [(True, "tap-c3 of c3 dropped 9 incoming"), (False, "tap-c3 of c3 is down")])
def test_the_other_uplink_is_looked_at_before_the_outside_is_blamed(carrier: bool, words: str) -> None:
    sketch, facts = behind_a_gateway(1)
    sketch["ports"].append({**sketch["ports"][1], "id": "uplink", "host_id": "id-c3", "interface": "tap-c3"})
    flows_of(facts, "c2").clear()
    facts["c3"] = json.loads(json.dumps(facts["c2"]).replace("c2", "c3"))
    count(facts, "c3", refused=9)
    facts["c3"]["links"][0]["carrier"] = carrier
    path = follow(
        sketch,
        facts,
        (resolve_endpoint(built(sketch), "external"), None),
        (resolve_endpoint(built(sketch), "10.0.0.1"), "c1"),
        Service(6, 22),
    )
    assert words in path["answer"]


@pytest.mark.parametrize("consequence", ["no_answer_to_arp", "silent", "no_answer", "dropped"])
@pytest.mark.parametrize("down", ["10.0.0.1", "10.0.0.2"])
def test_a_disabled_port_is_named_whatever_follows_from_it(consequence: str, down: str) -> None:
    sketch: Any = topology()
    facts = healthy()
    next(port for port in sketch["ports"] if port["id"] == port_of(down))["admin_up"] = False
    BREAKS[consequence][0](facts)
    path = follow(sketch, facts, *both(sketch))
    assert (path["kind"], path["hosts"]) == ("port_down", [VM_HOSTS[down]])
    assert f"The port of {down} " in path["answer"]
    assert set(re.findall(r"[0-9a-f-]{36}", path["fix"])) == {port_of(down)}


def silent_vms() -> Any:
    """Return a topology in which both VMs run on c1 and their MAC table entries have expired."""
    sketch: Any = topology()
    sketch["table_entries"] = []
    sketch["ports"][1]["host_id"] = "id-c1"
    sketch["hosts"][0]["addresses"] = ["172.16.0.1", "fe80:0:0:0:fc16:3eff:fe00:1", "fe80:0:0:0:fc16:3eff:fe00:2"]
    return sketch


def test_silent_vms_are_found_by_the_mac_addresses_of_their_taps() -> None:
    sketch = silent_vms()
    sketch["interfaces"] = [{"host": "id-c1", "name": f"tap-c{number}", "mac": f"fe:16:3e:00:00:0{number}"} for number in (1, 2)]
    assert [resolve_endpoint(built(sketch), address)["port"] for address in VM_HOSTS] == [port_of(address) for address in VM_HOSTS]


def test_a_silent_vm_is_found_on_its_unbound_port() -> None:
    sketch = silent_vms()
    sketch["ports"][1].update(host_id=None, interface=None)
    sketch["interfaces"] = [{"host": "id-c1", "name": "tap00000002-00", "mac": "fe:16:3e:00:00:02"}]
    sketch["hosts"][0]["addresses"] = []
    assert resolve_endpoint(built(sketch), "10.0.0.2")["troubles"] == ["The port is not bound to any host in MidoNet"]


def test_the_port_of_a_silent_vm_is_never_guessed() -> None:
    with pytest.raises(EndpointNotFound, match="has a DHCP entry"):
        resolve_endpoint(built(silent_vms()), "10.0.0.2")


@pytest.mark.parametrize(
    ("sent_with_key", "arrived", "without_flow", "outcome"),
    [
        (15, 15, 0, "works"),
        (15, 10, 0, "unknown"),  # the shortfall equals the number of traced packets
        (15, 15, 5, "unknown"),  # pings that left no flow may have taken their place
        (500, 500, 0, "unknown"),  # the traced packets are too few for their loss to show
    ],
)
def test_a_shared_flow_proves_delivery_only_if_the_counts_agree(sent_with_key: int, arrived: int, without_flow: int, outcome: str) -> None:
    facts = healthy()
    flows_of(facts, "c1")[1].update(sources=[], destinations=[], protocol=None, more=arrived)
    count(facts, "c1", sent=arrived)
    flows_of(facts, "c2")[0]["tunnel_keys"] = [77]
    sent = 1000  # most of it to other ports
    count(facts, "c2", received=sent + without_flow)
    facts["c2"]["path_flows"]["ports"] = [{"number": TAP, "received": sent, "sent": 5}, {"number": TUNNEL, "received": 5, "sent": sent}]
    facts["c2"]["path_flows"]["tunnel_keys"] = [{"key": 77, "sent": sent_with_key}, {"key": 78, "sent": sent - sent_with_key}]
    assert traced(facts)["outcome"] == outcome


@pytest.mark.parametrize(("arrived", "outcome"), [(30, "works"), (15, "unknown")])
def test_the_counts_of_a_shared_flow_are_compared_over_the_same_time(arrived: int, outcome: str) -> None:
    facts = healthy()
    facts["c1"]["path_flows"].update(seconds=10.0, window=[100.0, 110.0])  # twice as long as on c2
    flows_of(facts, "c1")[1].update(sources=[], destinations=[], protocol=None, more=arrived)
    count(facts, "c1", sent=arrived)
    flows_of(facts, "c2")[0]["tunnel_keys"] = [77]
    count(facts, "c2", received=1000)
    facts["c2"]["path_flows"]["ports"] = [{"number": TAP, "received": 1000, "sent": 5}]
    facts["c2"]["path_flows"]["tunnel_keys"] = [{"key": 77, "sent": 15}]
    assert traced(facts)["outcome"] == outcome
