"""The oracle for random firewalls gives the right verdict where that is obvious."""

import os
from contextlib import suppress
from pathlib import Path

import pytest
from hypothesis import given

from tests.support.netfilter.kernel import NEEDS_NETFILTER, RefusedError, loaded
from tests.support.netfilter.setup import Setup
from tests.support.netfilter.setups import setups
from tests.support.netfilter.traffic import BYSTANDERS, CLOUD, ECHO, HOST, PEER, ROUTED_PEER, TO_ITSELF, Traffic, both_ways

pytestmark = NEEDS_NETFILTER

TUNNEL_IN = Traffic("udp", 6677, PEER, "in")
DROP_TUNNEL = f"*filter\n-A INPUT -s {PEER} -p udp --dport 6677 -j DROP\nCOMMIT"


def chain(rule: str, hook: str = "input", kind: str = "filter", family: str = "inet") -> str:
    return f"table {family} t {{\nchain c {{\ntype {kind} hook {hook} priority 0\n{rule}\n}}\n}}"


def blocked(setup: Setup) -> set[Traffic]:
    with loaded(setup) as kernel:
        return {traffic for traffic in CLOUD + BYSTANDERS if not kernel.works(traffic)}


@pytest.mark.parametrize("setup", [Setup(), Setup(bridged=True), Setup(static_neighbours=False)], ids=["plain", "bridged", "arp"])
def test_everything_works_without_rules(setup):
    assert not blocked(setup)


CASES = {
    "nft": (Setup(nft=chain(f"ip saddr {PEER} udp dport 6677 drop")), {TUNNEL_IN}),
    "iptables-legacy": (Setup(iptables_legacy=DROP_TUNNEL), {TUNNEL_IN}),
    "iptables-nft": (Setup(iptables_nft=DROP_TUNNEL), {TUNNEL_IN}),
    "bridge": (Setup(bridged=True, nft=chain(f"ip saddr {PEER} udp dport 6677 drop", family="bridge")), {TUNNEL_IN}),
    "second datagram": (Setup(nft=chain(f"ip saddr {PEER} udp dport 6677 ct status confirmed drop")), {TUNNEL_IN}),
    "other port": (Setup(nft=chain(f"ip saddr {PEER} udp dport 6677 redirect to :53", "prerouting", "nat")), {TUNNEL_IN}),
    "gre": (Setup(nft=chain(f"ip daddr {PEER} ip protocol gre drop", "output")), {Traffic("gre", None, PEER, "out")}),
    "data": (Setup(nft=chain("iif lo tcp flags psh drop")), {TO_ITSELF}),
    "echo reply": (Setup(nft=chain("icmp type echo-reply drop", "output")), {ECHO}),
    "wrong way": (
        Setup(routing=f"route add {ROUTED_PEER} via 10.99.0.1"),
        {traffic for traffic in both_ways(ROUTED_PEER) if traffic.direction == "out" or traffic.protocol == "tcp"},
    ),
}


@pytest.mark.parametrize(("setup", "expected"), CASES.values(), ids=CASES)
def test_a_rule_blocks_only_its_traffic(setup, expected):
    assert blocked(setup) == expected


def test_earlier_connections_do_not_decide():
    with loaded(Setup(nft=chain("ct state new drop"))) as kernel:
        assert kernel.works(Traffic("gre", None, PEER, "out"))
        assert not kernel.works(Traffic("gre", None, PEER, "in"))


def test_commands_run_on_the_host():
    with loaded(Setup(iptables_legacy=DROP_TUNNEL)) as kernel:
        assert kernel.run("ls /sys/class/net; cat /proc/net/ip_tables_names").stdout.split() == b"eth0 eth1 eth2 lo filter".split()
        assert HOST in kernel.run("ip address").stdout.decode()
        kernel.run("iptables-legacy-restore", b"*filter\nCOMMIT\n").check_returncode()
        assert kernel.works(TUNNEL_IN)


def test_a_refused_setup_leaves_nothing_behind():
    def state() -> tuple:
        return Path("/proc/thread-self/ns/net").readlink(), len(list(Path("/proc/self/fd").iterdir())), os.sched_getaffinity(0)

    before = state()
    with pytest.raises(RefusedError, match="syntax error"), loaded(Setup(nft="nonsense")):
        pass
    assert state() == before


@given(setups())
def test_a_drawn_setup_gives_the_same_verdicts_again(setup):
    with suppress(RefusedError):
        assert blocked(setup) == blocked(setup)
