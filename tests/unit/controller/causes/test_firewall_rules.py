# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the search for firewall rules that only a suspected host has."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes import firewall_rules
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause

from tests.support.checks.broken_fleet import finding

IPTABLES_LIMIT = "-A INPUT -p udp -m limit --limit 1/sec -j DROP"
NFT_LIMIT = "udp dport 6677 limit rate over 1/second counter drop"


def iptables(rule: str = "", packets: int = 0) -> str:
    """Return the output of iptables-save with at most one rule, which has counted so many packets."""
    line = f"[{packets}:0] {rule}\n" if rule else ""
    return f"*filter\n:INPUT ACCEPT [0:0]\n:FORWARD ACCEPT [0:0]\n:OUTPUT ACCEPT [0:0]\n{line}COMMIT\n"


def nft(rule: str = "", packets: int = 0) -> str:
    """Return the same for nftables."""
    line = rule.replace("counter", f"counter packets {packets} bytes 0")
    chain = f"\tchain input {{\n\t\ttype filter hook input priority 0; policy accept;\n\t\t{line}\n\t}}\n"
    return f"{iptables()}### nft\ntable inet site {{\n{chain}}}\n# these are all rules\n"


def remarks(*listings: str, group: str = "compute") -> list[str]:
    """Return the remarks on the suspected host, which has the first listing and is in `group`. Host N has the address 10.0.0.N."""
    by_host = {str(number): listing for number, listing in enumerate(listings, 1)}
    groups = {**dict.fromkeys(by_host, ("compute",)), "1": (group,)}

    def facts_of(host: str) -> facts.HostFacts:
        address = f"2: eth0: <UP> mtu 1500\n    inet 10.0.0.{host}/24 scope global eth0\n"
        texts = {"underlay.firewall": by_host[host], "underlay.ip_addr": address}
        outputs = {(command, 1): Output(command, exit_code=0, stdout=text) for command, text in texts.items()}
        return facts.build(outputs, {"name": host, "groups": list(groups[host])})

    return [remark.text for remark in firewall_rules.remarks(["1"], groups, facts_of)]


@pytest.mark.parametrize(("listing", "rule"), [(iptables, IPTABLES_LIMIT), (nft, NFT_LIMIT)])
def test_a_rule_that_only_the_suspected_host_has_is_shown(listing, rule: str) -> None:
    assert remarks(listing(rule, packets=7), listing(), listing()) == [f"an {listing.__name__} rule that 2 other hosts don't have: {rule}"]


@pytest.mark.parametrize(("listing", "rule"), [(iptables, IPTABLES_LIMIT), (nft, NFT_LIMIT)])
def test_a_rule_that_a_peer_has_too_is_not_shown_although_the_counters_differ(listing, rule: str) -> None:
    assert remarks(listing(rule, packets=7), listing(), listing(rule, packets=9)) == []


@pytest.mark.parametrize(
    "rule",
    ["-A INPUT -d 10.0.0.{host}/32 -j DROP", "-A INPUT -i tap0a1b2c3{host}-4e -j DROP", "-A INPUT -i eth{host} -j ACCEPT"],
    ids=["it names the host's own address", "it names a VM's tap", "it accepts"],
)
def test_a_rule_that_is_expected_to_differ_between_hosts_is_not_shown(rule: str) -> None:
    listings = [iptables(rule.format(host=number)) for number in (1, 2, 3)]
    assert remarks(*listings) == []


@pytest.mark.parametrize(
    "listings",
    [
        pytest.param([iptables(IPTABLES_LIMIT), iptables()], id="there is only one peer"),
        pytest.param([iptables(IPTABLES_LIMIT), iptables(), "iptables-save: Permission denied\n"], id="one peer's rules were not read"),
        pytest.param([nft(NFT_LIMIT), nft(), iptables()], id="only one peer listed nftables"),
    ],
)
def test_no_rule_is_shown_without_two_peers_to_compare_with(listings: list[str]) -> None:
    assert remarks(*listings) == []


def test_a_gateway_is_not_compared_with_compute_hosts_alone() -> None:
    assert remarks(iptables(IPTABLES_LIMIT), iptables(), iptables(), group="gateway") == []


PINGS_TO_A_ARE_LOST = tuple(finding("underlay.ping.peer", "fail", kind="pair", host=host, peer="a") for host in "bc")


@pytest.mark.parametrize(
    ("cause", "suspected"),
    [
        pytest.param(Cause("", PINGS_TO_A_ARE_LOST), ["a"], id="unexplained loss at one host"),
        pytest.param(Cause("", PINGS_TO_A_ARE_LOST, grouped_by="partition"), [], id="the network is partitioned"),
        pytest.param(Cause("", (finding("underlay.link.carrier", "fail", host="a"),)), [], id="the reason is known"),
    ],
)
def test_a_host_s_firewall_is_suspected_only_if_packets_are_lost_there_for_no_known_reason(cause: Cause, suspected: list[str]) -> None:
    checks_of_effects = {"underlay.ping.peer"}
    assert firewall_rules.suspected_hosts(cause, checks_of_effects) == suspected
