"""Routes and routing rules, after ip-route(8) and ip-rule(8).

Only the gateway serves as a next hop on the underlay, because the world would deliver through any of its addresses.
"""

from collections.abc import Iterable
from dataclasses import dataclass

from hypothesis import strategies as st

from tests.support.netfilter.grammar import Grammar, tidy
from tests.support.netfilter.values import VALUES

_GRAMMAR = Grammar(
    VALUES,
    """
    change:
        8 route replace <route>
        2 route replace <route> ;; route replace <route>
        8 <rule_with_table>
        3 rule add <preference> <selectors> <action>
        1 route del default
        1 route del default ;; route replace table default <route>
        1 route del default ;; route replace default <next_hop> metric 100 ;; route replace default <next_hop> metric 200
        2 route replace 172.16.2.0/24 via 10.98.0.1 metric 10 ;; route replace 172.16.2.0/24 <next_hop> metric 20
        1 rule add pref 50 <selectors> goto 32766 ;; <rule_with_table>
        1 rule add pref 50 <selectors> goto 60 ;; rule add pref 55 <selectors> <action>
        2 rule add pref 90 lookup main suppress_prefixlength <suppressed> ;; <rule_with_table>
        1 rule add pref 1000 lookup local ;; rule del pref 0 ;; <rule_with_table>
        1 rule del pref 32766 ;; rule add pref 32766 <selectors> lookup main
    rule_with_table:
        3 route replace table 100 <table_route> ;; rule add <preference> <selectors> lookup 100
        1 route replace table 7 <table_route> ;; route replace table 7 <route> ;; rule add <preference> <selectors> lookup 7
    change_by_mark:
        4 route replace table 100 <table_route> ;; rule add <preference> fwmark <masked_mark> lookup 100
        1 route replace table 100 <table_route> ;; rule add <preference> not fwmark <masked_mark> lookup 100
        1 rule add <preference> fwmark <masked_mark> <action>
    suppressed:
        3 0
        1 23
        1 24
    preference:
        3 pref 100
        2 pref 200
        1
        1 pref 32765
        1 pref 40000
    selectors:
        12 <selector>
        2 <address_selector> <other_selector>
        2 not <selector>
        1 not <address_selector> <other_selector>
        1 from all
    selector:
        1 <address_selector>
        1 <other_selector>
    address_selector:
        3 to <address_or_network>
        2 from <address_or_network>
        2 from 172.16.1.41
        1 from 10.99.0.41
    other_selector:
        4 fwmark <masked_mark>
        1 ipproto udp
        1 ipproto tcp
        1 ipproto 47
        2 ipproto udp dport <udp_port>
        2 ipproto tcp dport <tcp_port>
        1 dport <high_range>
        1 ipproto tcp sport 2181
        1 sport <high_range>
        2 iif <link_name>
        1 oif <link_name>
        1 tos 0x10
        1 uidrange 0-0
        1 uidrange 1000-2000
    high_range:
        1 2000-3000
        1 6000-7000
        1 32768-60999
    action:
        2 blackhole
        2 unreachable
        2 prohibit
        2 lookup main
        1 lookup 100
        1 lookup default
        1 nop
    table_route:
        3 default <next_hop>
        3 <route>
        1 <rejecting> default
        1 local default dev lo
    route:
        12 <destination> <next_hop> <attribute>
        4 <rejecting> <destination> <metric>
        1 throw <destination>
        1 local <destination> dev lo
        2 <destination> <metric> nexthop via <gateway> nexthop via <gateway> weight 2
    destination:
        4 172.16.1.42
        2 172.16.2.44
        4 172.16.2.0/24
        1 172.16.1.42/31
        1 172.16.1.32/27
        2 172.16.0.0/16
        2 default
        1 128.0.0.0/1
        1 192.0.2.0/24
    rejecting:
        2 blackhole
        1 unreachable
        1 prohibit
    next_hop:
        8 via <gateway>
        1 dev eth0
        1 dev eth2
        1 (!bridged) dev eth1
        1 (bridged) dev br0
        1 via 172.16.1.1 dev eth0 onlink
    gateway:
        4 10.99.0.1
        4 172.16.1.1
        2 10.98.0.1
    metric:
        3
        1 metric 100
    attribute:
        12 <metric>
        1 src 172.16.1.41
        1 src 10.99.0.41
        1 mtu 1400
        1 proto static
        1 tos 0x10
    """,
)


@dataclass(frozen=True)
class Change:
    commands: str
    ignores_linkdown_on: str


def _change(draw: st.DrawFn, layout: frozenset[str], template: str) -> Change:
    commands = _GRAMMAR.expand(draw, template, layout)
    lacks_carrier = "10.98.0.1" in commands or "eth2" in commands
    return Change(commands, draw(st.sampled_from(["", "", "all", "eth2"])) if lacks_carrier else "")


@st.composite
def changes(draw: st.DrawFn, layout: frozenset[str]) -> Change:
    return _change(draw, layout, "<change>")


@st.composite
def changes_by_mark(draw: st.DrawFn, layout: frozenset[str]) -> Change:
    return _change(draw, layout, "<change_by_mark>")


def script(drawn: Iterable[Change]) -> str:
    """Return the input of `ip -batch`. Routes come first, since a rule could hide their gateways."""
    lines = dict.fromkeys(line for change in drawn for line in tidy(change.commands))
    return "".join(f"{line}\n" for line in sorted(lines, key=lambda line: (line.startswith("rule"), not line.startswith("route del"))))


def settings(drawn: Iterable[Change]) -> str:
    """Return the shell commands that set kernel parameters."""
    scopes = sorted({change.ignores_linkdown_on for change in drawn} - {""})
    return "".join(f"echo 1 >/proc/sys/net/ipv4/conf/{scope}/ignore_routes_with_linkdown\n" for scope in scopes)
