"""Compare our model of a host's firewall and routes with the kernel (docs/internals/verdict.md#the-firewall-model)."""

from functools import cache

import pytest
from hypothesis import HealthCheck, given, settings

from tests.support.netfilter.comparison import compare
from tests.support.netfilter.kernel import NEEDS_NETFILTER
from tests.support.netfilter.setup import Setup
from tests.support.netfilter.setups import setups

pytestmark = NEEDS_NETFILTER

# Hypothesis draws many set-ups more than once, above all while it shrinks one.
compare_once = cache(compare)


@settings(max_examples=400, suppress_health_check=list(HealthCheck))
@given(setups())
def test_the_kernel_contradicts_no_certain_verdict_and_each_fix_admits_only_its_traffic(setup):
    result = compare_once(setup)
    assert result.contradictions + result.bad_fixes == []


def nft(*rules, hook="input", priority=0, policy="accept", family="inet", kind="filter", name="c"):
    """Return a table with one base chain."""
    lines = [f"table {family} site {{", f"chain {name} {{", f"type {kind} hook {hook} priority {priority}; policy {policy};", *rules]
    return "\n".join([*lines, "}", "}", ""])


def iptables(*rules, table="filter"):
    return "\n".join([f"*{table}", *rules, "COMMIT", ""])


DROP_TUNNEL = "udp dport 6677 drop"
MARK_TUNNEL = "udp dport 6677 meta mark set 1"
BY_MARK = "route add default via 10.99.0.1 table 100\nrule add fwmark 1 lookup 100"
NAT_DROPS_MARKED = nft("ct state new meta mark 1 drop", kind="nat", name="translate")
FAILOVER = "route add 172.16.2.0/24 via 10.98.0.1 metric 10\nroute add 172.16.2.0/24 via 172.16.1.1 metric 20"

# Each with the number of the cloud's 20 flows that it blocks.
DECIDED = {
    "a native chain in the table of iptables": (Setup(nft=nft(DROP_TUNNEL, family="ip").replace("site", "filter")), 3),
    "one back end admits what the other drops": (
        Setup(iptables_legacy=iptables("-A INPUT -p udp -j DROP"), iptables_nft=iptables("-A INPUT -p udp -j ACCEPT")),
        3,
    ),
    "iptables-save does not show that its table is dormant": (
        Setup(iptables_nft=iptables(":INPUT DROP [0:0]"), nft="add table ip filter { flags dormant; }"),
        0,
    ),
    "a packet is invalid before connection tracking": (
        Setup(nft=nft("ct state invalid " + DROP_TUNNEL, hook="prerouting", priority=-300)),
        3,
    ),
    "and is new there only on lo": (Setup(nft=nft("ct state new drop", hook="prerouting", priority=-300)), 1),
    "the answers have no rule": (Setup(nft=nft("tcp sport 2181 drop", hook="output")), 4),
    "only the first packet has a rule": (Setup(nft=nft("ct state new accept", "tcp dport 2181 drop")), 4),
    "a statement does not change the conditions before it": (Setup(nft=nft("meta mark 0 udp dport 6677 meta mark set 1 drop")), 3),
    "the second datagram has the connection's mark": (Setup(nft=nft("ct mark 7 drop", "udp dport 6677 ct mark set 7")), 3),
    "a bridge filters its own address": (Setup(bridged=True, nft=nft(DROP_TUNNEL, family="bridge")), 3),
    "a bridge does not hide the state from later packets": (
        Setup(bridged=True, nft=nft("ct state established accept", "tcp sport 2181 drop")),
        0,
    ),
    "a chain has the name INPUT and no hook": (Setup(nft="table ip filter {\nchain INPUT {\ncounter drop\n}\n}"), 0),
    "UDP's length is without the IP header": (Setup(nft=nft("udp length 80 drop")), 3),
    "iptables-save leaves a set out of a native rule": (
        Setup(nft=nft("meta l4proto { udp, sctp } counter drop", family="ip", name="INPUT").replace("site", "filter")),
        3,
    ),
    "DNAT spares one peer": (Setup(iptables_nft=iptables("-A OUTPUT -p udp -j DNAT --to-destination 172.16.1.42", table="nat")), 2),
    "NAT at input follows priority 99, whatever its chain has": (Setup(nft=NAT_DROPS_MARKED + nft(MARK_TUNNEL, priority=99)), 3),
    "and precedes priority 101": (Setup(nft=NAT_DROPS_MARKED + nft(MARK_TUNNEL, priority=101)), 0),
    "a wildcard in a concatenation": (Setup(nft=nft('iifname . udp dport { "eth*" . 6677 } accept', DROP_TUNNEL)), 0),
    "a fragment's offset is 0": (Setup(nft=nft("ip frag-off & 0x1fff > 0 drop")), 0),
    "a comment has a line break": (Setup(nft=nft('udp dport 6677 drop comment "one\ntwo"')), 3),
    "a chain of the type route routes by its mark": (Setup(routing=BY_MARK, nft=nft(MARK_TUNNEL, hook="output", kind="route")), 3),
    "a chain of the type filter does not": (Setup(routing=BY_MARK, nft=nft(MARK_TUNNEL, hook="output")), 0),
    "a route without a carrier is used": (Setup(routing=FAILOVER), 4),
    "unless it is dead": (Setup(routing=FAILOVER, shell="echo 1 >/proc/sys/net/ipv4/conf/all/ignore_routes_with_linkdown"), 0),
    "the table default is read": (Setup(routing="route del default\nroute add default via 172.16.1.1 table default"), 0),
}


@pytest.mark.parametrize("name", DECIDED)
def test_the_model_decides_every_flow_as_the_kernel_does(name):
    setup, blocked = DECIDED[name]
    result = compare(setup)
    assert result.contradictions + result.bad_fixes == []
    assert (result.counts["decided flows"], result.counts["blocked flows"]) == (20, blocked)


@pytest.mark.parametrize(
    "setup",
    [
        pytest.param(Setup(nft=nft("ip saddr > 172.16.1.0 accept", DROP_TUNNEL)), id="an inequality of addresses"),
        pytest.param(Setup(nft=nft("tcp option timestamp missing " + DROP_TUNNEL)), id="a TCP option is missing from UDP too"),
        pytest.param(Setup(nft=nft("udp dport 6677 ip ttl set 0", hook="output")), id="an assignment"),
        pytest.param(Setup(nft=nft(DROP_TUNNEL, hook="prerouting", kind="nat")), id="a NAT chain without connection tracking"),
        pytest.param(Setup(nft=nft(MARK_TUNNEL, name="a") + nft("meta mark 1 drop", name="b")), id="two chains with one priority"),
    ],
)
def test_what_the_listing_leaves_open_is_unknown_only_for_its_flows(setup):
    result = compare(setup)
    assert (result.contradictions, result.counts["decided flows"]) == ([], 17)


LOCAL_UNLESS_MARKED = "route add local default dev lo table 100\nrule add not fwmark 1 lookup 100"
SOURCE_BY_HASH = """route add table 7 172.16.2.44 nexthop via 172.16.1.1 nexthop via 10.99.0.1 weight 99
rule add pref 5 from 172.16.1.41 lookup main
rule add pref 9 lookup 7"""
BRIDGE_DNAT = nft("udp dport 6677 ether daddr set 02:00:00:00:01:01", family="bridge", hook="prerouting")


@pytest.mark.parametrize(
    "setup",
    [
        pytest.param(Setup(bridged=True, nft=BRIDGE_DNAT), id="a bridge gives a frame another address"),
        pytest.param(Setup(nft=nft("tcp flags psh drop", family="netdev", hook='egress device "eth1"')), id="an interface drops only data"),
        pytest.param(
            Setup(iptables_nft=iptables("-A OUTPUT -j CT --ctevents new", "-A OUTPUT -m state --state NEW -j DROP", table="raw")),
            id="the template of CT passes for a new connection",
        ),
        pytest.param(
            Setup(routing="route add 172.16.2.0/24 nexthop via 10.98.0.1 nexthop via 172.16.1.1 weight 99", nft=nft('iifname "eth2" drop')),
            id="a route has two next hops",
        ),
        pytest.param(
            Setup(
                iptables_nft=iptables("-A PREROUTING -p tcp --dport 2181 -j CT --notrack", table="raw"),
                nft=nft("tcp sport 2181 snat ip to 172.16.1.50:8080", hook="postrouting", priority=100, kind="nat"),
            ),
            id="an answer to an untracked request passes for a new connection",
        ),
        pytest.param(
            Setup(
                iptables_nft=iptables("-A OUTPUT -o eth1 -p udp -m multiport ! --ports 6677 -j REJECT"),
                nft="add rule ip filter OUTPUT ct state established accept",
            ),
            id="nft lists multiport without its negation",
        ),
        pytest.param(Setup(routing=SOURCE_BY_HASH), id="the next hop that gives the source is unknown"),
        pytest.param(Setup(routing="route add local default dev lo"), id="the tables local and main are searched as one"),
        pytest.param(Setup(routing="rule add pref 9 lookup local\nrule del pref 0\nrule add pref 5 prohibit"), id="a rule precedes local"),
        pytest.param(
            Setup(routing=LOCAL_UNLESS_MARKED, nft=nft('oifname "eth1" drop', MARK_TUNNEL, hook="output", kind="route")),
            id="the output hook sees the interface of the first route",
        ),
    ],
)
def test_a_surprise_of_the_kernel_gets_no_wrong_verdict(setup):
    result = compare(setup)
    assert result.contradictions == []
    assert result.counts["flows"] == 20
