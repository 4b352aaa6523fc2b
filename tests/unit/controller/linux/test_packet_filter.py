"""Test how firewall rules, written as iptables and nft print them, treat a packet."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.underlay import nft
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.underlay.iptables import parse_iptables_list, parse_iptables_save
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.hosts import Host
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.firewall.stopped_pings import (
    stopped_pings,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.linux.netfilter.matches import FirstPacket
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.linux.netfilter.packet_filter import (
    FilterResult,
    PacketFilter,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.linux.netfilter.targets import HostNetwork

from tests.support.hosts.host_facts import build_facts

TUNNEL_PACKET = FirstPacket("udp", 6677, "172.16.0.12", "172.16.0.11", "eth1")
ZOOKEEPER_SYN = FirstPacket("tcp", 2181, "172.16.0.12", "172.16.0.11", "eth1")
NETWORKS = [("172.16.0.0/24", "eth1"), ("172.17.0.0/16", "docker0")]
NO_OTHER_FACTS = {"chains": [], "rules": [], "nftables": None, "has_queue_listener": None, "new_drops": None, "counted_at_s": None}


def verdict_of(firewall: dict[str, Any], packet: FirstPacket, networks=()) -> FilterResult:
    return PacketFilter(NO_OTHER_FACTS | firewall, HostNetwork(networks)).packet_verdict(packet)


def iptables(rules: str, policy: str = "ACCEPT") -> dict[str, Any]:
    """Parse rules of the filter table; a line that begins with * starts another table."""
    text = f"*filter\n:INPUT {policy} [9:900]\n:FORWARD DROP [9:900]\n:OUTPUT ACCEPT [9:900]\n{rules}\nCOMMIT\n"
    parsed = parse_iptables_save(text)
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    return {**parsed.data, "nftables": None}


def nftables(rules: str, hook: str = "input", policy: str = "accept", objects: str = "") -> dict[str, Any]:
    """Parse a table with one base chain of these rules, and with `objects` such as sets and other chains."""
    chain = f"chain {hook} {{\n type filter hook {hook} priority filter; policy {policy};\n{rules}\n}}"
    parsed = nft.parse(f"table inet site {{\n{objects}\n{chain}\n}}\n")
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    return {"loaded": False, "chains": [], "rules": [], "nftables": parsed.data}


@pytest.mark.parametrize(
    ("rules", "policy", "outcome"),
    [
        ("", "ACCEPT", "accept"),
        ("", "DROP", "drop"),
        ("-A INPUT -p tcp -j DROP", "ACCEPT", "accept"),
        ("-A INPUT -j REJECT --reject-with icmp-host-prohibited", "ACCEPT", "reject"),
        ("-A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT\n-A INPUT -j DROP", "ACCEPT", "drop"),
        ("-A INPUT -p udp -m udp --dport 6000:7000 -j ACCEPT", "DROP", "accept"),
        ("-A INPUT -s 192.0.2.0/24 -j DROP", "ACCEPT", "accept"),
        ("-A INPUT ! -s 192.0.2.0/24 -j DROP", "ACCEPT", "drop"),
        ("-A INPUT -m iprange --src-range 172.16.0.10-172.16.0.20 -j DROP", "ACCEPT", "drop"),
        ("-A INPUT -i eth0 -j DROP", "ACCEPT", "accept"),
        ("-A INPUT -i eth+ -j DROP", "ACCEPT", "drop"),
        ("-A INPUT -j own\n-A own -p udp -j ACCEPT\n-A INPUT -j DROP", "DROP", "accept"),
        ("-A INPUT -j own\n-A own -j RETURN\n-A own -j DROP\n-A INPUT -j ACCEPT", "DROP", "accept"),
        # After a goto, reaching the end of the chain also ends the calling chain.
        ("-A INPUT -g own\n-A own -p tcp -j ACCEPT\n-A INPUT -j ACCEPT", "DROP", "drop"),
        ("-A INPUT -j zones\n-A zones -g own\n-A own -p tcp -j ACCEPT\n-A zones -j ACCEPT\n-A INPUT -j REJECT", "ACCEPT", "reject"),
        # The members of a set are unknown, and so is whether a rate limit is reached.
        ("-A INPUT -m set --match-set own src -j DROP\n-A INPUT -j ACCEPT", "DROP", "undecidable"),
        ("-A INPUT -m set --match-set own src -j ACCEPT", "DROP", "undecidable"),
        ("-A INPUT -m set --match-set own src -j RETURN\n-A INPUT -j DROP", "ACCEPT", "undecidable"),
        ("-A INPUT -m limit --limit 5/s -j ACCEPT\n-A INPUT -j ACCEPT", "DROP", "accept"),
        ("-A INPUT -m limit --limit 5/s -j DROP\n-A INPUT -j DROP", "ACCEPT", "drop"),
        ("[0:0] -A INPUT -m set --match-set own src -j DROP", "ACCEPT", "accept"),  # the counter shows that it has never matched
        ("-A INPUT -j a\n-A a -j b\n-A b -j a", "ACCEPT", "undecidable"),  # a loop
        ("-A INPUT -j LOG\n-A INPUT -j NFQUEUE --queue-num 0", "DROP", "undecidable"),
        # A new packet from the wire has no mark, is not a fragment, and does not arrive on a tap.
        ("-A INPUT -m mark --mark 0x8000/0x8000 -j DROP", "ACCEPT", "accept"),
        ("-A INPUT -j MARK --set-xmark 0x8000/0x8000\n-A INPUT -m mark --mark 0x8000/0x8000 -j DROP", "ACCEPT", "drop"),
        ("-A INPUT -f -j DROP\n-A INPUT -m physdev --physdev-in tap1234 --physdev-is-bridged -j DROP", "ACCEPT", "accept"),
        ("-A INPUT -m addrtype --dst-type LOCAL -j RETURN\n-A INPUT -j DROP", "ACCEPT", "accept"),
        ("-A INPUT -m addrtype --dst-type BROADCAST -j DROP\n-A INPUT -m pkttype --pkt-type multicast -j DROP", "ACCEPT", "accept"),
        # Other tables are evaluated, too.
        ("*raw\n:PREROUTING ACCEPT [0:0]\n-A PREROUTING -p udp -m udp --dport 6677 -j DROP", "ACCEPT", "drop"),
        ("*mangle\n:INPUT ACCEPT [0:0]\n-A INPUT -p udp -m udp --dport 6677 -j DROP", "ACCEPT", "drop"),
        # Untracked packets are not new.
        ("-A INPUT -m state --state NEW -j ACCEPT\n*raw\n:PREROUTING ACCEPT [0:0]\n-A PREROUTING -j CT --notrack", "DROP", "drop"),
        ("*raw\n:PREROUTING ACCEPT [0:0]\n-A PREROUTING -m rpfilter --invert -j DROP", "ACCEPT", "accept"),
    ],
)
def test_iptables_rules_and_policy_decide_about_a_tunnel_packet(rules: str, policy: str, outcome: str) -> None:
    assert verdict_of(iptables(rules, policy), TUNNEL_PACKET).outcome == outcome


@pytest.mark.parametrize(
    ("rules", "outcome"),
    [
        ("-A INPUT -p tcp -m tcp ! --tcp-flags FIN,SYN,RST,ACK SYN -m state --state NEW -j DROP", "accept"),
        ("-A INPUT -p tcp -m tcp --tcp-flags FIN,SYN,RST,PSH,ACK,URG NONE -j DROP", "accept"),
        ("-A INPUT -p tcp -m tcp --tcp-flags FIN,SYN FIN,SYN -j DROP", "accept"),
        ("-A INPUT -p tcp -m tcp --tcp-flags SYN,RST SYN -j DROP", "drop"),
        ("-A INPUT -p tcp --syn -j DROP", "drop"),
        ("-A INPUT -p tcp -m multiport --dports 22,2181:2190 -j DROP", "drop"),
        ("-A INPUT -p tcp -m multiport ! --dports 22,2181 -j DROP", "accept"),
        ("-A INPUT -p tcp -m tcp --sport 53 -j DROP", "accept"),
    ],
)
def test_tcp_flags_and_ports_are_matched_against_the_syn_of_a_zookeeper_client(rules: str, outcome: str) -> None:
    assert verdict_of(iptables(rules), ZOOKEEPER_SYN).outcome == outcome


DNAT = "*nat\n:PREROUTING ACCEPT [0:0]\n-A PREROUTING -p tcp -m tcp --dport 2181 -j DNAT --to-destination 172.17.0.2:2182\n*filter\n"
REDIRECT = """*nat
:PREROUTING ACCEPT [0:0]
-A PREROUTING -p tcp --dport 2181 -j REDIRECT --to-ports 99
*filter
-A INPUT -p tcp --dport 99 -j ACCEPT"""


@pytest.mark.parametrize(
    ("rules", "outcome"),
    [
        (DNAT, "drop"),
        (DNAT + "-A FORWARD -d 172.17.0.2/32 ! -i docker0 -o docker0 -p tcp -m tcp --dport 2182 -j ACCEPT", "accept"),
        (REDIRECT, "accept"),
    ],
)
def test_a_packet_is_filtered_with_the_address_and_port_that_nat_gives_it(rules: str, outcome: str) -> None:
    """After DNAT to a container, the packet passes FORWARD instead of INPUT. Both have the policy DROP."""
    assert verdict_of(iptables(rules, "DROP"), ZOOKEEPER_SYN, NETWORKS).outcome == outcome


@pytest.mark.parametrize(
    ("rules", "hook", "outcome"),
    [
        ("drop", "input", "drop"),
        ("drop", "forward", "accept"),  # a packet for the host itself is not forwarded
        ("drop", "prerouting", "drop"),
        ("meta l4proto { tcp, udp } th dport { 22, 6677 } drop", "input", "drop"),
        ('iifname { "lo", "eth*" } ip saddr 172.16.0.0/16 drop', "input", "drop"),
        ("ip saddr != { 172.16.0.0/16, 10.0.0.0/8 } drop", "input", "accept"),
        ("ip saddr . udp dport { 172.16.0.12 . 6677, 172.16.0.13 . 1-99 } drop", "input", "drop"),
        ("udp dport vmap { 53 : accept, 6677 : goto own }\ndrop", "input", "accept"),  # the goto skips the drop
        ("udp dport @ports drop", "input", "drop"),
        ("ip saddr . udp dport vmap @pairs", "input", "drop"),
        ("ip saddr @unknown drop", "input", "undecidable"),
        ("fib daddr type local accept\ndrop", "input", "accept"),
        ("fib saddr . mark . iif oif missing drop", "prerouting", "accept"),
        ("meta mark & 0x4000 == 0x4000 drop\nct mark != 0x0 drop", "input", "accept"),
        ("ip frag-off & 0x1fff != 0x0 drop\nip6 saddr ::/0 drop\nct status dnat drop", "input", "accept"),
        ("limit rate over 10/second drop", "input", "undecidable"),
        ('udp dport 6677 counter packets 3 bytes 300 xt target "REJECT"', "input", "reject"),
        ("udp dport 6677 counter packets 3 bytes 300 # xt_REJECT", "input", "reject"),
    ],
)
def test_nftables_rules_decide_about_a_tunnel_packet(rules: str, hook: str, outcome: str) -> None:
    objects = """ set ports {
  type inet_service
  elements = { 53, 6000-7000 comment "a } b",
               9042 }
 }
 map pairs {
  type ipv4_addr . inet_service : verdict
  elements = { 172.16.0.12 . 6677 timeout 1h expires 5m : drop }
 }
 chain own {
 }"""
    assert verdict_of(nftables(rules, hook, objects=objects), TUNNEL_PACKET).outcome == outcome


def test_a_packet_must_pass_iptables_and_nftables() -> None:
    both = {**iptables("-A INPUT -j ACCEPT"), "nftables": nftables("reject")["nftables"]}
    assert verdict_of(both, TUNNEL_PACKET).outcome == "reject"


def test_thirty_undecidable_marks_do_not_make_the_evaluation_exponential() -> None:
    """Trying each of the 2**30 combinations would never end."""
    marks = "\n".join(f"-A INPUT -m set --match-set s{n} src -j MARK --set-xmark {1 << n:#x}/{1 << n:#x}" for n in range(30))
    assert verdict_of(iptables(f"{marks}\n-A INPUT -m mark --mark 0x1/0x1 -j DROP"), TUNNEL_PACKET).outcome == "undecidable"


def iptables_list(rule: str) -> dict[str, Any]:
    """Parse one rule of INPUT, as `iptables -L -n -v` prints it."""
    parsed = parse_iptables_list(f"Chain INPUT (policy ACCEPT)\ntarget prot opt in out source destination\n{rule}\n")
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    return {**parsed.data, "nftables": None}


@pytest.mark.parametrize("mask", ["***", "***REDACTED(7)***", "***REDACTED(len=9,sha8=1a2b3c4d)***"])
@pytest.mark.parametrize(
    ("parse", "rule"),
    [
        (iptables, "-A INPUT -i MASK -j DROP"),
        (iptables, "-A INPUT -m state ! --state MASK -j DROP"),
        (iptables_list, "DROP all -- MASK * 0.0.0.0/0 0.0.0.0/0"),
        (iptables_list, "DROP all -- * * 0.0.0.0/0 0.0.0.0/0 state !MASK"),
        (iptables_list, "DROP udp -- * * 0.0.0.0/0 0.0.0.0/0 udp dpt:MASK"),
        (nftables, 'iifname != "MASK" drop'),
        (nftables, "udp dport MASK drop"),
        (nftables, "udp dport { 53, MASK } drop"),
        (nftables, "ct state vmap { MASK : drop }"),
        (nftables, 'iifname vmap { "eth1" : "MASK" }'),
    ],
)
def test_a_rule_with_a_redacted_value_is_undecidable(parse: Any, rule: str, mask: str) -> None:
    assert verdict_of(parse(rule.replace("MASK", mask)), TUNNEL_PACKET).outcome == "undecidable"


@pytest.mark.parametrize(
    ("icmp_type", "state", "stopped"), [(8, "NEW", "all"), (0, "NEW", "none"), (8, "ESTABLISHED", "none"), (0, "ESTABLISHED", "all")]
)
def test_an_untracked_ping_is_stopped_only_by_a_rule_for_its_icmp_type(icmp_type: int, state: str, stopped: str) -> None:
    """The state NEW asks about the request, which has type 8, and ESTABLISHED about the reply, which has type 0."""
    untracked = "*raw\n:PREROUTING ACCEPT [0:0]\n-A PREROUTING -j NOTRACK"
    firewall = iptables(f"-A INPUT -p icmp -m icmp --icmp-type {icmp_type} -j DROP\nCOMMIT\n{untracked}")
    host = Host(build_facts("compute") | {"firewall": NO_OTHER_FACTS | firewall})
    assert stopped_pings(host, "172.16.0.12", "172.16.0.11", None, are_own=state == "ESTABLISHED") == stopped


@pytest.mark.parametrize(
    "statement",
    [
        'log prefix "x"',
        "log flags tcp sequence,options flags ip options flags ether",
        "update @seen { ip saddr }",
        "meta mark set 0x00000001",
        "meta mark set ct mark & 0x000001ff | 0x00000100",
        "meta mark set jhash ip saddr . ip daddr mod 2",
    ],
)
def test_a_condition_after_an_nft_statement_applies(statement: str) -> None:
    """Only ZOOKEEPER_SYN matches the port. Whether a quota is used up cannot be known."""
    firewall = nftables(f"{statement} tcp dport 2181 drop")
    assert verdict_of(firewall, TUNNEL_PACKET).outcome == "accept"
    assert verdict_of(firewall, ZOOKEEPER_SYN).outcome == "drop"
    assert verdict_of(nftables(f"{statement} quota 5 mbytes drop"), ZOOKEEPER_SYN).outcome == "undecidable"


@pytest.mark.parametrize(
    ("rule", "for_udp", "for_tcp"),
    [
        ("ip dscp set cs1 accept", "accept", "accept"),
        ("ct mark set meta mark accept", "accept", "accept"),
        ("meta nftrace set 1 drop\naccept", "drop", "drop"),
        ("meta priority set 1:2 tcp dport 2181 accept", "drop", "accept"),
        ("tcp option maxseg size set 1400 accept", "drop", "accept"),
        ("tcp option maxseg size set rt mtu accept", "drop", "accept"),
        ("tcp option sack-perm exists accept", "drop", "undecidable"),
    ],
)
def test_the_verdict_after_an_nft_assignment_or_option_applies(rule: str, for_udp: str, for_tcp: str) -> None:
    firewall = nftables(rule, policy="drop")
    assert verdict_of(firewall, TUNNEL_PACKET).outcome == for_udp
    assert verdict_of(firewall, ZOOKEEPER_SYN).outcome == for_tcp


@pytest.mark.parametrize(("option", "outcome"), [("-f", "accept"), ("!f", "drop")])
def test_a_listed_fragment_option_may_be_negated(option: str, outcome: str) -> None:
    """A first packet is no later fragment, so only the negated option drops it."""
    parsed = parse_iptables_list(
        "Chain INPUT (policy ACCEPT 0 packets, 0 bytes)\n"
        " pkts bytes target     prot opt in     out     source               destination\n"
        f"    9   900 DROP       0    {option}  *      *       0.0.0.0/0            0.0.0.0/0\n"
    )
    assert verdict_of({**parsed.data, "nftables": None}, TUNNEL_PACKET).outcome == outcome
