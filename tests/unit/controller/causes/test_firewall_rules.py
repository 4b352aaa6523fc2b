# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the search for firewall rules that only a suspected host has."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes import firewall_rules
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.checks.broken_fleet import finding
from tests.support.records import unpack

IPTABLES_LIMIT = "-A INPUT -p udp -m limit --limit 1/sec -j DROP"
NFT_LIMIT = "udp dport 6677 limit rate over 1/second counter drop"


def iptables(rule: str = "", packets: int = 0) -> str:
    line = f"[{packets}:0] {rule}\n" if rule else ""
    return f"*filter\n:INPUT ACCEPT [0:0]\n:FORWARD ACCEPT [0:0]\n:OUTPUT ACCEPT [0:0]\n{line}COMMIT\n"


def nft(rule: str = "", packets: int = 0) -> str:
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
def test_a_rule_is_shown_only_if_no_peer_has_it(listing, rule: str) -> None:
    assert remarks(listing(rule, 7), listing(), listing()) == [f"an {listing.__name__} rule that 2 other hosts don't have: {rule}"]
    assert remarks(listing(rule, 7), listing(), listing(rule, 9)) == []


@pytest.mark.parametrize("rule", ["-A INPUT -d 10.0.0.{}/32 -j DROP", "-A INPUT -i tap0a1b2c3{}-4e -j DROP", "-A INPUT -i eth{} -j ACCEPT"])
def test_own_addresses_ports_and_rules_that_accept_are_no_difference(rule: str) -> None:
    assert remarks(*(iptables(rule.format(host)) for host in "123")) == []


def test_it_takes_two_peers_whose_rules_were_read_and_one_of_the_same_groups() -> None:
    assert remarks(iptables(IPTABLES_LIMIT), iptables()) == []
    assert remarks(iptables(IPTABLES_LIMIT), iptables(), "iptables-save: Permission denied\n") == []
    assert remarks(nft(NFT_LIMIT), nft(), iptables()) == []
    assert remarks(iptables(IPTABLES_LIMIT), iptables(), iptables(), group="gateway") == []


def test_only_a_host_with_nothing_but_an_effect_is_compared() -> None:
    effects = {"underlay.ping.peer"}
    lost = [finding("underlay.ping.peer", "fail", kind="pair", host=host, peer="a") for host in "bc"]
    assert firewall_rules.suspected_hosts(Cause("", tuple(lost)), effects) == ["a"]
    assert firewall_rules.suspected_hosts(Cause("", tuple(lost), grouped_by="partition"), effects) == []
    assert firewall_rules.suspected_hosts(Cause("", (finding("underlay.link.carrier", "fail", host="a"),)), effects) == []


def test_the_rate_limit_of_a_real_record_is_shown(tmp_path: Path) -> None:
    record = Record.open(unpack("connectivity-udp-rate-limit", tmp_path / "record"))
    [remark] = Analysis(record).diagnosis["causes"][0]["differences"]
    assert (remark["host"], remark["weight"]) == ("compute2", "remark")
    assert remark["text"].endswith("--hashlimit-name udpflood -j DROP")
