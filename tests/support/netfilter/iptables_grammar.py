"""iptables with either back end, and its sets, after iptables(8), iptables-extensions(8) and ipset(8).

As in the grammar of nftables, no verdict may depend on chance or on the clock. Targets that act outside the namespace are left out: AUDIT,
IDLETIMER and LED. The context has the table and the built-in chain.
"""

from collections.abc import Iterable
from dataclasses import dataclass

from hypothesis import strategies as st

from tests.support.netfilter.grammar import Grammar, hoist, tidy
from tests.support.netfilter.values import VALUES

_PLACES = """
    place:
        24 filter INPUT
        10 filter OUTPUT
        1 filter FORWARD
        4 nat PREROUTING
        3 nat OUTPUT
        3 nat POSTROUTING
        1 nat INPUT
        3 mangle PREROUTING
        3 mangle OUTPUT
        1 mangle INPUT
        1 mangle POSTROUTING
        3 raw PREROUTING
        2 raw OUTPUT
        1 security INPUT
        1 security OUTPUT
    policy:
        4 ACCEPT
        8 (!filter) ACCEPT
        1 (!nat) DROP
        3 (filter INPUT|FORWARD) DROP
    opening:
        6
        2 (filter) -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
        1 (filter) -m state --state RELATED,ESTABLISHED -j ACCEPT
        3 (filter INPUT) -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT ;; -i lo -j ACCEPT
"""

_RULES = """
    rule:
        60 <matches> <comment> <verdict>
        2 <comment> <verdict>
        8 <matches> <comment> <statement>
        1 <matches>
        3 <match> -j MARK <mark_change> ;; -m mark <not> --mark <masked_mark> <verdict>
        1 <match> -j CONNMARK <mark_change> ;; -m connmark <not> --mark <masked_mark> <verdict>
        1 (mangle) <match> -j CONNMARK <mark_change> ;; -j CONNMARK --restore-mark ;; -m mark --mark <masked_mark> <verdict>
        2 (filter) <tcp> -j REJECT --reject-with tcp-reset
        2 <rare_rule>
        25 (mangle) <matches> -j MARK <mark_change>
        15 (mangle) <mangling>
        40 (raw) <matches> <tracking>
        200 (nat) <translation>
    verdict:
        14 -j ACCEPT
        30 (!nat) -j DROP
        4 (filter) -j REJECT
        2 (filter) -j REJECT --reject-with <reject_code>
        2 -j RETURN
        4 -j <chain>
        2 -g <chain>
        1 -j NFQUEUE <queue>
    reject_code:
        2 icmp-host-prohibited
        1 icmp-admin-prohibited
        1 icmp-net-unreachable
        1 icmp-proto-unreachable
    queue:
        1 --queue-num 1
        1 --queue-num 1 --queue-bypass
        1 --queue-balance 0:3 --queue-bypass
    chain:
        4 [[chain ;; <rule 1-2 lines>]]
        2 [[chain ;; <rule> ;; <verdict>]]
        1 (!nat) [[chain ;; -j LOG --log-prefix "denied: " ;; -j DROP]]
        1 [[chain ]]
    comment:
        24
        4 -m comment --comment "<words>"
        1 -m comment --comment "say \\"-j DROP\\" to it"
        1 -m comment --comment "ends in \\\\"
        1 -c 12 3456
    statement:
        4 -j LOG --log-prefix "<words>"
        2 -m limit --limit 5/min -j LOG --log-level 7 --log-uid
        1 -j NFLOG --nflog-group 2 --nflog-prefix "<words>"
        4 -j MARK <mark_change>
        2 -j CONNMARK <mark_change>
        1 -j CONNMARK --save-mark
        1 -j CONNMARK --restore-mark --nfmask <mask> --ctmask <mask>
    mark_change:
        6 --set-mark <masked_mark>
        2 --set-xmark <masked_mark>
        1 --or-mark <mark>
        1 --and-mark <mask>
        1 --xor-mark <mark>
    tracking:
        4 -j CT --notrack
        3 -j NOTRACK
        2 -j CT --zone <zone>
        1 -j CT --zone-orig <zone>
        1 -j CT --zone mark
        1 -j CT --ctevents new,destroy
        1 -j TRACE
    mangling:
        2 <match> -j DSCP --set-dscp-class <dscp>
        1 <match> -j TOS --set-tos 0x10
        1 <match> -j TTL --ttl-set <ttl>
        1 <match> -j TTL --ttl-dec 1
        1 <udp> -j CHECKSUM --checksum-fill
        1 <tcp> -j ECN --ecn-tcp-remove
        1 <tcp> -j TCPOPTSTRIP --strip-options timestamp
        2 -p tcp --tcp-flags SYN,RST SYN -j TCPMSS --set-mss 1400
        1 (OUTPUT|POSTROUTING) -p tcp --tcp-flags SYN,RST SYN -j TCPMSS --clamp-mss-to-pmtu
        1 (OUTPUT|POSTROUTING) <match> -j CLASSIFY --set-class 1:10
        1 <match> -j HMARK --hmark-tuple src,dst --hmark-mod 2 --hmark-offset 1 --hmark-rnd 1
        1 <match> -j CONNSECMARK --restore
        2 (PREROUTING) <ported> -j TPROXY --on-port <new_port> --tproxy-mark <masked_mark>
    rare_rule:
        3 <match> -m recent --name seen --set ;; -m recent --name seen <recent_test> <verdict>
        2 -m recent --name seen <recent_test> <verdict> ;; <match> -m recent --name seen --set
        2 <match> -j SET --add-set [[ipset hash:ip]] src ;; -m set --match-set [[ipset hash:ip]] src <verdict>
        1 <match> -j SET --del-set [[ipset hash:ip]] src
        1 <transport> -j TEE --gateway 10.99.0.1
        1 (filter INPUT) <tcp> -m conntrack --ctstate INVALID,UNTRACKED -j SYNPROXY --sack-perm --timestamp --wscale 7 --mss 1460
        2 (raw) <tcp> -j CT --helper ftp
    recent_test:
        2 --rcheck
        2 --update --seconds 3600 --hitcount 4
        1 ! --rcheck
        1 --rcheck --rdest
    translation:
        4 (PREROUTING|OUTPUT) <matches> -j DNAT --to-destination <new_destination>
        6 (PREROUTING|OUTPUT) <ported> <comment> -j DNAT --to-destination <new_destination>:<new_port>
        2 (PREROUTING|OUTPUT) <address_match> <ported> -j DNAT --to-destination <new_destination> <nat_flags>
        1 (PREROUTING|OUTPUT) <ported> -j DNAT --to-destination :<new_port>
        3 (PREROUTING|OUTPUT) <ported> -j REDIRECT --to-ports <new_port>
        2 (PREROUTING|OUTPUT) <match> -j REDIRECT
        2 (PREROUTING|OUTPUT) -m addrtype --dst-type LOCAL -j [[chain ;; <translation 1-2 lines>]]
        1 <match> -j NETMAP --to <new_network>
        5 (POSTROUTING) <matches> -j MASQUERADE
        1 (POSTROUTING) -j MASQUERADE
        1 (POSTROUTING) <ported> -j MASQUERADE --to-ports 20000-30000
        5 (POSTROUTING|INPUT) <matches> -j SNAT --to-source <new_source> <nat_flags>
        2 (POSTROUTING|INPUT) <ported> -j SNAT --to-source <new_source>:<new_port>
    new_network:
        1 172.17.0.0/24
        1 172.16.1.0/24
        1 10.99.0.0/24
    nat_flags:
        8
        1 --persistent
"""

# iptables takes each of its basic options only once, so a rule combines matches of different kinds.
_MATCHES = """
    matches:
        14 <match>
        2 <address_match> <transport>
        1 <link_match> <transport>
        2 <transport> <extension>
        1 <address_match> <extension>
    match:
        10 <transport>
        3 <address_match>
        2 <link_match>
        5 <extension>
    not:
        6
        1 !
    address_match:
        8 <not> -s <address_or_network>
        6 <not> -d <address_or_network>
        1 -s <address_or_network> <not> -d <address_or_network>
        1 -s <address 2-2 bare_commas>
        1 <not> -s 172.16.0.42/255.255.0.255
    link_match:
        1 (PREROUTING|INPUT|FORWARD) <not> -i <link_pattern>
        1 (OUTPUT|POSTROUTING) <not> -o <link_pattern>
        1 (PREROUTING|INPUT|FORWARD) -i +
    link_pattern:
        10 <link_name>
        2 eth+
        1 br+
    transport:
        24 <ported>
        8 <not> -p <protocol>
        2 -p icmp -m icmp <not> --icmp-type <icmp_type>
        2 -p tcp <tcp_flags>
        2 <rare_transport>
    ported:
        1 <tcp>
        1 <udp>
    protocol:
        4 udp
        4 tcp
        2 gre
        1 47
        2 icmp
        1 esp
    tcp:
        10 -p tcp <not> --dport <tcp_port>
        5 -p tcp <ports>
        2 -p tcp <not> --sport <tcp_port>
        1 -p tcp --dport <tcp_port> <tcp_flags>
    udp:
        10 -p udp <not> --dport <udp_port>
        5 -p udp <ports>
    ports:
        3 <not> --dport <colon_range>
        1 <not> --sport <colon_range>
        1 --sport <colon_range> --dport <port>
        4 -m multiport <not> --dports <port 1-3 bare_commas>
        1 -m multiport <not> --dports 22,<colon_range>
        1 -m multiport <not> --sports <port 1-3 bare_commas>
        1 -m multiport <not> --ports <port 1-3 bare_commas>
    colon_range:
        3 1024:65535
        2 6000:7000
        2 2000:3000
        1 2181:6677
        1 2182:6676
        1 0:1023
        2 32768:60999
    icmp_type:
        4 echo-request
        2 echo-reply
        1 any
        1 8/0
        1 3/4
    tcp_flags:
        3 --syn
        2 ! --syn
        1 --tcp-flags ALL NONE
        1 --tcp-flags SYN,FIN SYN,FIN
        1 <not> --tcp-flags SYN,ACK SYN,ACK
        1 --tcp-flags ALL ACK
        1 --tcp-flags PSH PSH
    rare_transport:
        1 -p tcp <not> --tcp-option 4
        1 -p tcp -m tcpmss <not> --mss 1:536
        1 -p tcp -m ecn <not> --ecn-tcp-ece
        1 -p sctp --dport <port>
        1 -p dccp --dport <port>
        1 -p udplite
        1 -p esp -m esp --espspi 1
        1 -p ah -m ah --ahspi 1
        1 -p all
    extension:
        10 -m conntrack <not> --ctstate <states>
        5 -m state <not> --state <states>
        4 -m mark <not> --mark <masked_mark>
        2 -m connmark <not> --mark <masked_mark>
        6 -m set <not> --match-set <set_and_sides>
        3 -m addrtype <not> --dst-type <address_type>
        1 -m addrtype <not> --src-type <address_type>
        1 -m iprange <not> --src-range <address_range>
        1 -m iprange <not> --dst-range <address_range>
        3 <limit>
        3 -m conntrack <connection>
        3 <header>
        4 <rare_extension>
        3 (bridged PREROUTING|INPUT) -m physdev <not> --physdev-in eth1
    states:
        5 NEW
        4 RELATED,ESTABLISHED
        3 INVALID
        2 NEW,ESTABLISHED
        1 ESTABLISHED
        1 UNTRACKED
        1 NEW,UNTRACKED
    address_type:
        5 LOCAL
        2 UNICAST
        1 BROADCAST,MULTICAST
        1 BLACKHOLE
    limit:
        3 -m limit --limit 100/sec --limit-burst 1000
        1 -m limit --limit 3/hour
        1 -m limit --limit 1/hour --limit-burst 1
        1 -m hashlimit --hashlimit-above 100/sec --hashlimit-burst 1000 --hashlimit-mode srcip --hashlimit-name fast
        1 -m hashlimit --hashlimit-upto 1/hour --hashlimit-burst 2 --hashlimit-mode srcip,dstport --hashlimit-name slow
        1 -m connlimit --connlimit-above 5
        1 -m connlimit --connlimit-upto 5 --connlimit-mask 24
        1 -m quota <not> --quota 10000000
        1 -m quota --quota 150
    connection:
        2 <not> --ctstate DNAT
        1 --ctstate SNAT,NEW
        2 --ctdir ORIGINAL
        2 --ctdir REPLY
        1 <not> --ctstatus CONFIRMED
        1 <not> --ctstatus SEEN_REPLY,ASSURED
        1 <not> --ctproto <protocol>
        2 <not> --ctorigdstport <port>
        1 <not> --ctreplsrcport <port>
        1 <not> --ctorigsrc <address_or_network>
        1 <not> --ctorigdst <address_or_network>
        1 <not> --ctreplsrc <address_or_network>
        1 --ctexpire 3000000:4000000
    header:
        2 -m length <not> --length 0:<length>
        1 -m length --length <length>:65535
        1 -m ttl <not> --ttl-eq <ttl>
        1 -m ttl --ttl-lt <ttl>
        1 -m ttl --ttl-gt <ttl>
        2 -m dscp <not> --dscp-class <dscp>
        1 -m tos <not> --tos 0x10
        1 -m ecn <not> --ecn-ip-ect 0
        2 <not> -f
    rare_extension:
        2 -m pkttype <not> --pkt-type unicast
        1 -m pkttype --pkt-type multicast
        2 (PREROUTING|INPUT) -m mac <not> --mac-source <mac>
        3 (OUTPUT|POSTROUTING) -m owner <not> --uid-owner 0
        1 (OUTPUT|POSTROUTING) -m owner --gid-owner 1000-2000
        1 (OUTPUT|POSTROUTING) -m owner <not> --socket-exists
        1 (OUTPUT|POSTROUTING) -m cgroup <not> --cgroup 17
        3 (raw|mangle PREROUTING) -m rpfilter
        3 (raw|mangle PREROUTING) -m rpfilter --validmark --invert
        1 (PREROUTING|INPUT) -m socket
        1 (PREROUTING|INPUT) -m socket --transparent
        1 (PREROUTING|INPUT) -m policy --dir in --pol none
        1 (PREROUTING|INPUT) -m policy --dir in --pol ipsec
        1 (OUTPUT|POSTROUTING) -m policy --dir out --pol none
        1 (PREROUTING|INPUT) -m physdev <not> --physdev-is-in
        1 (PREROUTING|INPUT) -m devgroup <not> --src-group 0
        1 (INPUT) -m addrtype --dst-type LOCAL --limit-iface-in
        1 (!PREROUTING) -m realm <not> --realm 0
        1 -m string --algo bm <not> --string "ruok"
        1 -m string --algo kmp --hex-string "|6558|" --from 22 --to 24
        1 -m u32 <not> --u32 "6&0xFF=17"
        1 -m u32 --u32 "0>>22&0x3C@0&0xFFFF=<port>"
        1 -m bpf --bytecode "4,48 0 0 9,21 0 1 6,6 0 0 1,6 0 0 0"
        1 -m statistic --mode nth --every 2 --packet 0
        1 -m statistic --mode random --probability 1
        1 -m time --datestart 2001-01-01
        1 -m time --datestop 2001-01-01
        1 -m cpu <not> --cpu 4095
        1 -m connbytes --connbytes 2: --connbytes-dir original --connbytes-mode packets
        1 -m helper <not> --helper ftp
"""

# The first line of a set is its type, and each further line is an entry.
_SETS = """
    set_and_sides:
        5 [[ipset hash:ip ;; <address 0-3 lines>]] <side>
        5 [[ipset hash:net ;; <address_or_network 1-3 lines>]] <side>
        1 [[ipset hash:net ;; <network> ;; <address> nomatch]] <side>
        1 [[ipset hash:ip timeout 3600 counters comment ;; <address> comment "<words>"]] <side>
        1 [[ipset hash:ip netmask 24 ;; <address>]] <side>
        1 [[ipset bitmap:ip range 172.16.0.0/16 ;; 172.16.1.42-172.16.1.43]] <side>
        2 [[ipset bitmap:port range 0-65535 ;; <port 1-2 lines>]] dst
        2 [[ipset hash:ip,port ;; <address>,udp:<udp_port> ;; <address>,tcp:<tcp_port>]] <side>,dst
        1 [[ipset hash:net,port ;; <network>,udp:<udp_port> ;; <network>,tcp:<tcp_port>]] <side>,dst
        1 [[ipset hash:ip,port,ip ;; <address>,tcp:<tcp_port>,172.16.1.41]] src,dst,dst
        1 [[ipset hash:net,iface ;; <network>,<link>]] <side>,<side>
        1 [[ipset list:set ;; [[ipset hash:net ;; <network>]] ;; [[ipset hash:ip ;; <address>]]]] <side>
    side:
        3 src
        1 dst
        4 (OUTPUT|POSTROUTING) dst
"""

_GRAMMAR = Grammar(VALUES, _PLACES, _RULES, _MATCHES, _SETS)
_BACK_ENDS = st.sampled_from(["nft", "legacy"])


@dataclass(frozen=True)
class BuiltinChain:
    back_end: str
    table: str
    name: str
    policy: str
    rules: str


def _builtin_chain(draw: st.DrawFn, layout: frozenset[str], place: str, rules: str) -> BuiltinChain:
    table, name = _GRAMMAR.expand(draw, place, layout).split()
    context = layout | {table, name}
    return BuiltinChain(draw(_BACK_ENDS), table, name, _GRAMMAR.expand(draw, "<policy>", context), _GRAMMAR.expand(draw, rules, context))


@st.composite
def builtin_chains(draw: st.DrawFn, layout: frozenset[str]) -> BuiltinChain:
    return _builtin_chain(draw, layout, "<place>", "<opening>\n<rule 1-3 lines>")


@st.composite
def marking_chains(draw: st.DrawFn, layout: frozenset[str]) -> BuiltinChain:
    return _builtin_chain(draw, layout, "mangle OUTPUT", "<match> -j MARK <mark_change>")


@st.composite
def commands(draw: st.DrawFn, layout: frozenset[str]) -> str:
    """Draw a command that adds a rule whose comment has line breaks, which the input of iptables-restore cannot express."""
    comment = draw(st.sampled_from(["two\nlines", "x\n-A INPUT -j DROP\n", "x\nCOMMIT\n*raw"]))
    rule = _GRAMMAR.expand(draw, "<ported>", layout | {"filter", "INPUT"})
    target = draw(st.sampled_from(["DROP", "ACCEPT"]))
    return f"iptables-{draw(_BACK_ENDS)} -I INPUT {tidy(rule)[0]} -m comment --comment '{comment}' -j {target}\n"


class Scripts:
    """The input of `iptables-restore` for each back end, and that of `ipset restore`."""

    def __init__(self, chains: Iterable[BuiltinChain]) -> None:
        self._sets: dict[str, str] = {}
        tables: dict[tuple[str, str], list[BuiltinChain]] = {}
        for chain in chains:
            tables.setdefault((chain.back_end, chain.table), []).append(chain)
        self.by_back_end = {"nft": "", "legacy": ""}
        for (back_end, table), members in tables.items():
            self.by_back_end[back_end] += self._table(table, members)
        self.ipset = "".join(_set(name, body) for body, name in self._sets.items())

    def _table(self, table: str, chains: list[BuiltinChain]) -> str:
        own_chains: dict[str, str] = {}

        def declare(kind: str, body: str) -> str:
            names, prefix = (self._sets, "set") if kind == "ipset" else (own_chains, "USER-")
            return names.setdefault(body, f"{prefix}{len(names) + 1}")

        rules = [(chain.name, hoist(chain.rules, declare)) for chain in chains] + [(name, body) for body, name in own_chains.items()]
        policies = {chain.name: chain.policy for chain in chains} | dict.fromkeys(own_chains.values(), "-")
        return restorable(table, {name: f"{policy} [0:0]" for name, policy in policies.items()}, rules) + "COMMIT\n"


def restorable(table: str, policies: dict[str, str], rules: list[tuple[str, str]]) -> str:
    """Return a table in the form that iptables and ebtables restore, from pairs of a chain and its lines."""
    lines = [f"*{table}", *(f":{name} {policy}" for name, policy in policies.items())]
    lines += [f"-A {name} {rule}" for name, body in rules for rule in tidy(body)]
    return "\n".join([*lines, ""])


def _set(name: str, body: str) -> str:
    kind, *entries = tidy(body)
    return f"create {name} {kind}\n" + "".join(f"add {name} {entry} -exist\n" for entry in entries)
