"""ebtables with the nftables back end, after ebtables-nft(8). The context has the table and the built-in chain."""

from collections.abc import Iterable
from dataclasses import dataclass

from hypothesis import strategies as st

from tests.support.netfilter.grammar import Grammar, hoist
from tests.support.netfilter.iptables_grammar import restorable
from tests.support.netfilter.values import VALUES

_GRAMMAR = Grammar(
    VALUES,
    """
    place:
        6 filter INPUT
        4 filter OUTPUT
        1 filter FORWARD
        2 nat PREROUTING
        1 nat OUTPUT
        1 nat POSTROUTING
    policy:
        5 ACCEPT
        1 DROP
    rule:
        1 <match> <target>
    not:
        6
        1 !
    match:
        4 -p IPv4 --ip-proto udp --ip-dport <not> <udp_port>
        4 -p IPv4 --ip-proto tcp --ip-dport <not> <tcp_port>
        1 -p IPv4 --ip-proto tcp --ip-sport 1024:65535
        2 -p IPv4 --ip-proto <not> 47
        1 -p IPv4 --ip-proto icmp --ip-icmp-type echo-request
        3 -p IPv4 --ip-src <not> <address_or_network>
        2 -p IPv4 --ip-dst <not> <address_or_network>
        2 -p <not> IPv4
        1 -p IPv6
        1 -p ARP --arp-op Request
        1 -p 802_1Q --vlan-id 7
        2 -s <not> <mac>
        1 -d <not> <mac>
        1 -d Multicast
        1 --among-src <mac>
        1 --pkttype-type <not> host
        1 --mark <masked_mark>
        1 --limit 100/sec --limit-burst 1000
        2 (PREROUTING|INPUT|FORWARD) -i <not> eth1
        2 (OUTPUT|POSTROUTING) -o <not> eth+
    target:
        10 -j DROP
        7 -j ACCEPT
        1 -j CONTINUE
        1 --log --log-prefix seen -j CONTINUE
        2 -j mark --mark-set <mark> --mark-target <afterwards>
        2 -j [[chain <own_policy> ;; <rule 0-2 lines>]]
        3 (nat PREROUTING|OUTPUT) -j dnat --to-destination <mac>
        3 (nat PREROUTING) -j redirect
        3 (nat POSTROUTING) -j snat --to-source 02:00:00:00:00:07
    afterwards:
        2 CONTINUE
        2 ACCEPT
        1 DROP
    own_policy:
        2 RETURN
        1 ACCEPT
        1 DROP
    """,
)


@dataclass(frozen=True)
class BridgeChain:
    table: str
    name: str
    policy: str
    rules: str


@st.composite
def bridge_chains(draw: st.DrawFn, layout: frozenset[str]) -> BridgeChain:
    table, name, policy = _GRAMMAR.expand(draw, "<place> <policy>", layout).split()
    return BridgeChain(table, name, policy, _GRAMMAR.expand(draw, "<rule 1-3 lines>", layout | {table, name}))


def script(chains: Iterable[BridgeChain]) -> str:
    """Return the input of `ebtables-restore`."""
    tables: dict[str, list[BridgeChain]] = {}
    for chain in chains:
        tables.setdefault(chain.table, []).append(chain)
    return "".join(_table(name, members) for name, members in tables.items())


def _table(table: str, chains: list[BridgeChain]) -> str:
    own_chains: dict[str, str] = {}

    def declare(_kind: str, body: str) -> str:
        return own_chains.setdefault(body, f"USER-{len(own_chains) + 1}")

    policies = {chain.name: chain.policy for chain in chains}
    rules = [(chain.name, hoist(chain.rules, declare)) for chain in chains]
    for body, name in own_chains.items():
        policies[name], _, lines = body.partition("\n")
        rules.append((name, lines))
    return restorable(table, policies, rules)
