"""Native nftables, after nft(8).

No verdict may depend on chance or on the clock. So a limit is either too high to be reached, or too slow to refill during a test.
The context has the family, the chain's type and its hook.
"""

from collections.abc import Iterable
from dataclasses import dataclass

from hypothesis import strategies as st

from tests.support.netfilter.grammar import Grammar, hoist, tidy
from tests.support.netfilter.values import VALUES

# Each is the family, the table, the chain's name, its type and its hook. A chain without a name is numbered.
_PLACES = """
    place:
        40 <ip_family> <table> - filter <hook>
        9 <ip_family> <table> - nat <nat_hook>
        3 <ip_family> <table> - route output
        4 ip filter INPUT filter input
        2 ip filter OUTPUT filter output
        2 ip filter - filter <hook>
        1 ip nat PREROUTING nat prerouting
        1 ip mangle - filter prerouting
        2 ip6 <table> - filter <hook>
        1 inet <table> - filter ingress
        3 netdev <table> - filter ingress
        2 netdev <table> - filter egress
        1 arp <table> - filter input
        1 arp <table> - filter output
        1 (!bridged) bridge <table> - filter <hook>
        16 (bridged) bridge <table> - filter <hook>
    ip_family:
        3 inet
        2 ip
    table:
        14 fw
        4 site-rules
        1 parked
    hook:
        10 input
        5 output
        4 prerouting
        2 postrouting
        1 forward
    nat_hook:
        4 prerouting
        3 output
        3 postrouting
        1 input
    device:
        1 (!ingress|egress)
        6 (ingress|egress) device "<underlay>"
        1 (ingress|egress) device "<link>"
        1 (netdev) devices = { eth0, eth1 }
    priority:
        12 0
        3 (!nat) -300
        2 (!nat) -200
        1 (!nat) -201
        1 -199
        2 -150
        1 -101
        2 -100
        1 -99
        1 -10
        1 filter + 10
        1 50
        1 99
        2 100
        1 101
        1 300
        20 (nat prerouting) dstnat
        20 (nat output) -100
        20 (nat postrouting) srcnat
    policy:
        3 accept
        3 (filter input) drop
        1 (filter) drop
        12 (nat|route) accept
        2 (filter !input) accept
        1 (nat|route) drop
    opening:
        6
        3 (ip|inet filter input|output) ct state established,related accept
        2 (ip|inet filter input) ct state established,related accept ;; iif lo accept
        1 (ip|inet filter input) ct state vmap { established : accept, related : accept, invalid : drop }
"""

_RULES = """
    rule:
        45 (!arp|ip6) <match> <extra> <verdict> <comment>
        16 (!arp|ip6) <other_match> <match> <extra> <verdict> <comment>
        2 <extra> <verdict> <comment>
        8 (!arp|ip6) <match> <statement> <comment>
        1 (!arp|ip6) <statement> <statement>
        5 (!arp|ip6) <verdict_map>
        3 (!arp|ip6) <match> meta mark set <mark> ;; <mark_match> <verdict>
        2 (ip|inet !ingress) <match> ct mark set <mark> ;; meta mark set ct mark ;; <mark_match> <verdict>
        1 (ip|inet !ingress|postrouting) <tcp> reject with tcp reset
        2 (!arp|ip6) <rare_rule>
        3 (ip|inet prerouting|output !nat) <match> notrack
        30 (route) <match> <mark_statement>
        170 (nat) <translation> <comment>
        9 (arp) <arp_match> <simple_verdict>
        9 (ip6) <ip6_match> <simple_verdict>
    verdict:
        36 <simple_verdict>
        3 (ip|inet !ingress|postrouting) reject
        1 (ip|inet !ingress|postrouting) reject with icmp type <reject_code>
        1 (inet !ingress|postrouting) reject with icmpx type admin-prohibited
        1 (netdev ingress) reject
        3 jump <chain>
        2 goto <chain>
        1 jump { ;; <inline_rule 1-2 lines> ;; }
    inline_rule:
        3 (!arp|ip6) <match> <extra> <simple_verdict>
        1 <simple_verdict>
    simple_verdict:
        18 drop
        8 accept
        1 return
    reject_code:
        1 port-unreachable
        1 host-unreachable
        1 host-prohibited
        1 admin-prohibited
    chain:
        4 [[chain ;; <rule 1-2 lines>]]
        2 [[chain ;; <rule> ;; <simple_verdict>]]
        1 [[chain ;; log prefix "denied: " ;; drop]]
        1 [[chain ]]
    extra:
        24
        10 counter
        1 counter packets 12 bytes 3456
        1 counter name [[counter packets 0 bytes 0]]
        2 (!arp) log prefix "<words>"
        1 (!arp) counter log level warn flags all
        1 log group 2
        2 <limit>
    limit:
        3 limit rate 100/second burst 1000 packets
        2 limit rate over 100/second burst 1000 packets
        1 limit rate 3/hour
        1 limit rate 1/day burst 1 packets
        1 limit rate over 1/hour burst 2 packets
        1 limit rate over 10 mbytes/second
        1 limit name [[limit rate 100/second burst 1000 packets]]
        1 quota until 10 mbytes
        1 quota over 10 mbytes
        1 quota over 150 bytes
        1 quota name [[quota over 1 kbytes used 1 kbytes]]
    comment:
        24
        4 comment "<words>"
        1 comment "two\\nlines"
        1 comment "x\\n\\t}\\n\\tchain fake {\\n\\t\\tdrop"
    verdict_map:
        3 tcp dport vmap { <port_verdict 1-3 commas> }
        3 udp dport vmap { <port_verdict 1-3 commas> }
        2 th dport vmap { <port_verdict 1-2 commas>, * : <mapped_verdict> }
        2 ip <side> vmap { <network_verdict 1-3 commas> }
        2 <link_key>name vmap { "<underlay>" : <mapped_verdict>, "lo" : accept }
        1 <link_key>name vmap { "eth0" : accept, * : <mapped_verdict> }
        2 meta l4proto vmap { tcp : <mapped_verdict>, udp : <mapped_verdict> }
        1 meta mark vmap { 0x0 : <mapped_verdict>, 0x1 : <mapped_verdict> }
        2 (ip|inet !ingress) ct state vmap { new : <mapped_verdict>, established : accept, untracked : <mapped_verdict> }
        1 ip saddr . th dport vmap { <address> . <port> : <mapped_verdict> }
        2 th dport vmap @[[map type inet_service : verdict ;; elements = { <port_verdict 1-3 commas> }]]
        1 ip <side> vmap @[[map type ipv4_addr : verdict ;; elements = { <address> : <mapped_verdict>, * : <mapped_verdict> }]]
        1 ip <side> vmap @[[map type ipv4_addr : verdict ;; flags interval ;; elements = { <network_verdict 1-2 commas> }]]
    port_verdict:
        1 <port> : <mapped_verdict>
    network_verdict:
        1 <disjoint_network> : <mapped_verdict>
    mapped_verdict:
        14 <simple_verdict>
        1 continue
        1 jump <chain>
        1 goto <chain>
    statement:
        8 <mark_statement>
        3 counter
        2 log prefix "<words>"
        1 limit rate 5/minute log
        1 ip dscp set <dscp>
        1 ip ttl set <ttl>
        1 meta priority set 1:10
        1 meta nftrace set 1
        1 continue
        2 (ip|inet !ingress) ct mark set <mark>
        1 (ip|inet !ingress) ct mark set meta mark
        1 (ip|inet !ingress) ct mark set ct mark or <mark>
        1 (ip|inet !ingress) ct event set new,destroy
        1 (ip|inet !ingress) ct label set 3
        1 (ip|inet prerouting|output) ct zone set <zone>
        1 (ip|inet prerouting|output) ct original zone set <zone>
        1 (ip|inet !ingress) notrack
    mark_statement:
        8 meta mark set <mark>
        2 meta mark set meta mark or <mark>
        1 meta mark set meta mark and <mask>
        1 meta mark set meta mark xor <mark>
        1 meta mark set meta mark and 0xffffff00 or 0x1
        1 meta mark set meta mark << 1
        1 meta mark set ip daddr map { <address> : <mark> }
        1 meta mark set ip saddr map @[[map type ipv4_addr : mark ;; elements = { <address> : <mark>, * : <mark> }]]
        2 (ip|inet !ingress) meta mark set ct mark
    rare_rule:
        2 udp dport <udp_port> udp dport set <new_port>
        1 tcp dport <tcp_port> tcp dport set <new_port>
        1 <udp> udp sport set 6677
        1 <udp> udp checksum set 0
        2 <match> ip daddr set <new_destination>
        1 <match> ip saddr set <new_source>
        1 <match> ip ecn set ect0
        1 tcp flags syn tcp option maxseg size set 1400
        1 (ip|inet output|postrouting) tcp flags syn tcp option maxseg size set rt mtu
        1 tcp flags syn reset tcp option sack-perm
        1 (bridge|netdev) <match> ether daddr set <mac>
        1 (bridge|netdev|prerouting !output|postrouting|egress|forward|input) <match> meta pkttype set other
        1 (netdev ingress) <transport> fwd to "eth0"
        1 (netdev ingress) <transport> dup to "eth0"
        1 (ip) <transport> dup to 10.99.0.1 device "eth0"
        2 (ip prerouting) <ported> tproxy to :<new_port>
        1 (inet prerouting) <ported> tproxy ip to 127.0.0.1:<new_port> meta mark set 0x1 accept
        1 (ip|inet input) tcp dport <tcp_port> ct state invalid,untracked synproxy mss 1460 wscale 7 timestamp sack-perm
        1 (ip|inet prerouting|output) tcp dport <tcp_port> ct helper set [[ct_helper type "ftp" protocol tcp]]
        1 (ip|inet prerouting|output) <udp> ct timeout set [[ct_timeout protocol udp ;; l3proto ip ;; policy = { unreplied: 120 }]]
        3 <match> add @<seen> { ip saddr } ;; ip <side> <not> @<seen> <verdict>
        2 ip saddr @<seen> <verdict> ;; <match> update @<seen> { ip saddr timeout 1h }
        1 <match> delete @<seen> { ip saddr }
        2 <match> add @[[set type ipv4_addr ;; flags dynamic]] { ip saddr limit rate over 100/second burst 1000 packets } drop
        1 <match> meter [[meter ]] { ip saddr limit rate 2/hour burst 1 packets } <simple_verdict>
        1 (ip|inet !ingress) ct state new add @[[set type ipv4_addr ;; size 100 ;; flags dynamic]] { ip saddr ct count over 5 } drop
    seen:
        1 [[set type ipv4_addr ;; size 65535 ;; flags dynamic,timeout]]
    translation:
        4 (prerouting|output) <match> dnat <ip> to <new_destination>
        6 (prerouting|output) <ported> dnat <ip> to <new_destination>:<new_port>
        2 (prerouting|output) <other_match> <ported> dnat <ip> to <new_destination>
        3 (prerouting|output) <ported> redirect to :<new_port>
        2 (prerouting|output) <match> redirect
        1 (prerouting|output) <ported> dnat to :<new_port>
        1 (prerouting|output) dnat <ip> to tcp dport map { <tcp_port> : <new_destination> }
        1 (prerouting|output) dnat <ip> to udp dport map { <udp_port> : <new_destination> . <new_port> }
        1 (prerouting|output) dnat ip prefix to ip daddr map { 172.16.1.0/24 : 172.17.0.0/24 }
        1 (prerouting|output) fib daddr type local jump [[chain ;; <translation 1-2 lines>]]
        5 (postrouting) <match> masquerade <nat_flags>
        1 (postrouting) masquerade
        1 (postrouting) <ported> masquerade to :20000-30000
        5 (postrouting|input) <match> snat <ip> to <new_source> <nat_flags>
        2 (postrouting|input) <ported> snat <ip> to <new_source>:<new_port>
        1 (postrouting|input) snat <ip> to ip daddr map { <address> : <new_source> }
    ip:
        1 (!inet)
        1 (inet) ip
    nat_flags:
        8
        1 persistent
"""

# A rule has at most one match on the transport header, because nft refuses a rule with two protocols.
_MATCHES = """
    match:
        6 <transport>
        4 <other_match>
    not:
        6
        1 !=
    comparison:
        2 ==
        2 !=
        2 <
        2 >
        1 <=
        1 >=
    side:
        3 saddr
        2 daddr
        2 (output|postrouting|egress) daddr
    link_key:
        1 (!output|postrouting|egress) iif
        1 (output|postrouting|egress) oif
    transport:
        24 <ported>
        5 meta l4proto <not> <protocol>
        3 ip protocol <not> <protocol>
        1 meta l4proto <not> { <protocol 2-3 commas> }
        2 meta l4proto { tcp, udp } th dport <ports>
        2 icmp type <not> <icmp_type>
        1 icmp type { <icmp_type 2-3 commas> }
        2 <tcp_flags>
        2 <concatenation>
        2 <rare_transport>
    ported:
        1 <tcp>
        1 <udp>
    protocol:
        4 udp
        4 tcp
        3 gre
        2 icmp
        1 esp
    tcp:
        10 tcp dport <not> <tcp_port>
        5 tcp dport <ports>
        2 tcp sport <not> <tcp_port>
        1 tcp sport <ports>
        1 tcp dport <tcp_port> <tcp_flags>
    udp:
        10 udp dport <not> <udp_port>
        5 udp dport <ports>
        1 udp sport <ports>
    ports:
        5 <not> { <port 2-3 commas> }
        3 <not> <dash_range>
        1 { 22, <dash_range> }
        2 <comparison> <port>
        2 <not> @[[set type inet_service ;; elements = { <port 1-3 commas> }]]
        1 <not> @[[set type inet_service ;; flags interval ;; auto-merge ;; elements = { <dash_range 1-2 commas> }]]
        1 & 0xff00 == 0x1a00
    icmp_type:
        5 echo-request
        2 echo-reply
        1 destination-unreachable
    tcp_flags:
        2 tcp flags syn
        2 tcp flags & (fin | syn | rst | ack) <equality> syn
        1 tcp flags syn / syn,ack
        1 tcp flags & (syn | ack) == syn | ack
        1 tcp flags & (fin | syn) == fin | syn
        1 tcp flags & (fin | syn | rst | psh | ack | urg) == 0x0
        1 tcp flags == ack
        1 tcp flags != syn
        1 tcp flags psh,urg
        1 tcp flags ! ack
        1 tcp flags { syn, ack }
    equality:
        2 ==
        1 !=
    concatenation:
        2 ip <side> . tcp dport <not> { <address_and_port 1-3 commas> }
        2 ip <side> . udp dport <not> { <address_and_port 1-3 commas> }
        2 meta l4proto . th dport <not> { udp . <udp_port>, tcp . <tcp_port> }
        1 ip <side> . th dport @[[set type ipv4_addr . inet_service ;; elements = { <address_and_port 1-3 commas> }]]
        1 ip <side> . th dport @[[set type ipv4_addr . inet_service ;; flags interval ;; elements = { <network> . <dash_range> }]]
        1 <link_key>name . meta l4proto { "<link>" . <protocol> }
    address_and_port:
        1 <address> . <port>
    rare_transport:
        2 @th,16,16 <comparison> <port>
        1 @nh,72,8 <not> 17
        1 meta l4proto udp @th,96,24 7
        1 meta l4proto gre @nh,176,16 0x6558
        1 meta l4proto udp @ih,0,8 0x8
        1 udp length <comparison> <length>
        1 udp checksum 0
        1 tcp window <comparison> 100
        1 tcp doff > 8
        1 tcp option maxseg size <comparison> 536
        1 tcp option sack-perm exists
        1 tcp option timestamp missing
        1 icmp code 0
        1 icmp sequence 1
        1 icmpv6 type echo-request
        1 sctp dport <port>
        1 udplite dport <port>
        1 esp spi 1
    other_match:
        16 ip <side> <addresses>
        9 <link_match>
        8 (ip|inet !ingress) ct state <states>
        3 <mark_match>
        2 (ip|inet !ingress) <connection>
        2 (ip|inet prerouting|input|output) <fib>
        3 <header>
        3 <rare_match>
        6 (bridge|netdev) <ethernet>
    addresses:
        8 <not> <address>
        8 <not> <network>
        1 <not> <address_range>
        3 <not> { <address 2-3 commas> }
        2 <not> { <disjoint_network 2-3 commas> }
        2 <not> @[[set type ipv4_addr ;; elements = { <address 1-3 commas> }]]
        2 <not> @[[set type ipv4_addr ;; flags interval ;; elements = { <disjoint_network 1-3 commas> }]]
        1 <not> @<rare_address_set>
        1 <comparison> <address>
        1 & 255.255.0.255 <equality> 172.16.0.42
    rare_address_set:
        1 [[set type ipv4_addr]]
        1 [[set typeof ip saddr ;; counter ;; elements = { <address> comment "<words>" }]]
        1 [[set type ipv4_addr ;; flags timeout ;; elements = { <address> timeout 1h }]]
        1 [[set type ipv4_addr ;; elements = { <address>, * }]]
        1 [[set type ipv4_addr ;; flags constant,interval ;; comment "<words>" ;; elements = { <address_range> }]]
    link_match:
        8 <link_key>name <not> "<link_name>"
        4 <link_key> <not> "<link>"
        2 <link_key>name <not> "<link_pattern>"
        2 <link_key>name <not> { "<underlay>", "docker0" }
        1 <link_key>name <not> @[[set type ifname ;; elements = { "<link>" }]]
        1 <link_key>name @[[set type ifname ;; flags interval ;; elements = { "<link_pattern>" }]]
        1 iifname <not> "<link>"
        1 oifname <not> "<link>"
    link_pattern:
        3 eth*
        1 br*
        1 eth1*
        1 tap*
    states:
        5 new
        4 established,related
        3 invalid
        1 established
        1 untracked
        1 new,untracked
        1 { new, established }
        1 != new
        1 != { established, related }
        1 ! established,related
        1 & (new | invalid) == 0
    mark_match:
        5 meta mark <not> <mark>
        2 meta mark & <mask> <equality> <mark>
        1 meta mark { <mark 2-3 commas> }
        1 meta mark <comparison> <mark>
        2 (ip|inet !ingress) ct mark <not> <mark>
        1 (ip|inet !ingress) ct mark & <mask> <equality> <mark>
    connection:
        3 ct direction <direction>
        2 ct status dnat
        1 ct status snat
        1 ct status ! dnat
        1 ct status confirmed
        1 ct status seen-reply,assured
        1 ct zone <not> <zone>
        2 ct <direction> ip <side> <not> <address_or_network>
        1 ct <direction> protocol <protocol>
        1 ct <direction> packets > 1
        1 ct bytes <comparison> 100000
        1 ct count over 5
        1 ct helper "ftp"
        1 ct label 3
        1 ct expiration > 30d
    direction:
        1 original
        1 reply
    fib:
        4 fib daddr type <not> local
        1 fib saddr type <not> <address_type>
        1 fib daddr type { broadcast, multicast }
        2 (prerouting) fib saddr . iif oif missing
        1 (prerouting) fib saddr . mark . iif oif exists
        1 (prerouting) fib saddr oifname <not> "<link>"
        1 (prerouting|input) fib daddr . iif type != { local, broadcast, multicast }
        1 (output) fib daddr . mark type <address_type>
    address_type:
        2 unicast
        2 local
        1 blackhole
    header:
        2 meta length <comparison> <length>
        2 ip length <comparison> <length>
        1 ip length 60-100
        3 ip ttl <comparison> <ttl>
        2 ip dscp <not> <dscp>
        2 ip frag-off & 0x1fff != 0
        1 ip frag-off & 0x4000 <equality> 0
        1 ip ecn <not> not-ect
        1 ip hdrlength <comparison> 5
        1 ip version 4
        1 ip option rr exists
    rare_match:
        2 meta pkttype <not> host
        1 meta pkttype { broadcast, multicast }
        2 (inet) meta nfproto ipv4
        1 (inet) meta nfproto ipv6
        1 meta protocol <not> ip
        1 meta <link_key>type <not> ether
        1 meta <link_key>type loopback
        1 meta <link_key>group <not> 0
        1 meta priority <not> none
        2 (output|postrouting) meta skuid <not> 0
        1 (output|postrouting) meta skgid > 999
        1 (ip|inet output|postrouting) meta cgroup <not> 17
        1 meta time > "2001-01-01 00:00:00"
        1 meta cpu 4095
        1 (ip|inet prerouting|input) meta ipsec missing
        1 (ip|inet prerouting|input) ipsec in reqid 1
        1 (ip|inet prerouting|input) ether saddr <not> <mac>
        1 (ip|inet output|postrouting) rt ip nexthop <not> <address>
        1 (ip|inet output|postrouting) rt mtu > 1400
        1 (ip|inet output|postrouting) rt classid 0
        1 (ip|inet prerouting) socket transparent 0
        1 (ip|inet prerouting) socket wildcard 0
        1 (ip|inet prerouting|input) osf name "Linux"
        1 numgen inc mod 2 0
        1 numgen random mod 1 0
        1 jhash ip saddr mod 2 seed 0x1 0
        1 @nh,96,32 <not> 0xac10012a
        1 @nh,128,24 0xac1001
        1 ip saddr . ip daddr <not> { <address> . 172.16.1.41, 172.16.1.41 . 172.16.1.42 }
    ethernet:
        3 ether <side> <not> <mac>
        2 ether type ip
        1 meta protocol <not> arp
        1 meta protocol { ip, arp }
        1 @ll,0,8 0x2
        1 (bridge) meta <link_key>kind "veth"
    arp_match:
        2 arp operation request
        1 arp operation reply
        2 arp <side> ip <not> <address>
        1 arp saddr ether <mac>
        1 <link_key>name "<link>"
    ip6_match:
        3 <ported>
        1 ip6 saddr <not> fe80::/10
        1 icmpv6 type { nd-neighbor-solicit, echo-request }
        1 <link_match>
"""

_GRAMMAR = Grammar(VALUES, _PLACES, _RULES, _MATCHES)
_PRIORITIES_OF_IPTABLES = {"INPUT": "filter", "OUTPUT": "filter", "PREROUTING": "dstnat"}
_DORMANT_TABLE = "parked"


@dataclass(frozen=True)
class BaseChain:
    table: str
    name: str | None
    body: str


def _base_chain(draw: st.DrawFn, layout: frozenset[str], place: str, rules: str) -> BaseChain:
    family, table, name, kind, hook = _GRAMMAR.expand(draw, place, layout).split()
    priority = _PRIORITIES_OF_IPTABLES.get(name, "<priority>")
    template = f"type {kind} hook {hook} <device> priority {priority}; policy <policy>;\n{rules}"
    return BaseChain(f"{family} {table}", None if name == "-" else name, _GRAMMAR.expand(draw, template, layout | {family, kind, hook}))


@st.composite
def base_chains(draw: st.DrawFn, layout: frozenset[str]) -> BaseChain:
    return _base_chain(draw, layout, "<place>", "<opening>\n<rule 1-3 lines>")


@st.composite
def marking_chains(draw: st.DrawFn, layout: frozenset[str]) -> BaseChain:
    """Draw a chain that marks outgoing packets. Only the type route has them routed again."""
    kind = draw(st.sampled_from(["route", "route", "route", "filter"]))
    return _base_chain(draw, layout, f"<ip_family> <table> - {kind} output", "<match> <mark_statement>")


def script(chains: Iterable[BaseChain]) -> str:
    """Return the input of `nft -f`."""
    tables: dict[str, list[BaseChain]] = {}
    for chain in chains:
        tables.setdefault(chain.table, []).append(chain)
    return "".join(_table(name, members) for name, members in tables.items())


def _table(table: str, chains: list[BaseChain]) -> str:
    names: dict[tuple[str, str], str] = {}

    def declare(kind: str, body: str) -> str:
        return names.setdefault((kind, body), f"{kind}{len(names) + 1}")

    blocks = [(f"chain {chain.name or f'base{number}'}", hoist(chain.body, declare)) for number, chain in enumerate(chains, 1)]
    # A meter declares itself.
    declarations = [(f"{kind.replace('_', ' ')} {name}", body) for (kind, body), name in names.items() if kind != "meter"]
    flags = "flags dormant\n" if table.endswith(_DORMANT_TABLE) else ""
    contents = "".join(f"{heading} {{\n{body}\n}}\n" for heading, body in declarations + blocks)
    return _indented(tidy(f"table {table} {{\n{flags}{contents}}}")).replace("\\n", "\n").replace("\\t", "\t")


def _indented(lines: list[str]) -> str:
    text, depth = "", 0
    for line in lines:
        depth -= line.startswith("}")
        text += f"{'    ' * depth}{line}\n"
        depth += line.endswith("{")
    return text
