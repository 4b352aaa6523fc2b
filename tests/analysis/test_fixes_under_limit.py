"""Fixes cover the whole cloud, although the run covers one host. docs/behaviour.md has their results on real hosts."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

import printed_commands
import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay import firewall_fixes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.cases.test_cases import ROOT, Fleets, fleets, write_record

__all__ = ["fleets"]

Edit = dict[str, Any]
Fixes = Callable[..., dict[str, str]]

FIREWALL = "underlay.firewall.ports"
RACK_1 = "172.16.1.31 172.16.1.41 172.16.1.42 172.16.1.43"
RACK_2 = "172.16.2.32 172.16.2.44 172.16.2.45 172.16.2.46"
ZONE = "80162ae9-8198-5698-99d7-22e44bcac9c4"
COMPUTE1 = "ce4cf993-fd6d-5378-b9f7-560b8225e504"


@pytest.fixture
def fixes(tmp_path: Path, fleets: Fleets) -> Fixes:
    def by_key(check: str, host: str, *edits: Edit, reader: str = "api1") -> dict[str, str]:
        """Return a check's fixes from a run that is limited to one host and the NSDB reader."""
        others = set(Record.open(fleets.get("healthy", "v5")[0]).hosts()) - {host, reader}
        case = {"base": "healthy", "not_in_inventory": others, "edits": [{"hosts": [host], **edit} for edit in edits]}
        write_record(ROOT / "tests/recorded/firewalls", case, tmp_path / "record", fleets)
        record = Record.open(tmp_path / "record")
        record.update_manifest({"left_out": len(others)})
        findings = Analysis(record, keeps_passes=True).findings.by_role[check.partition(".")[0]]
        remedies = {finding.subject.key: finding.remedy for finding in findings if finding.check == check and finding.remedy}
        assert not list(printed_commands.flaws_of_fix(" ".join(remedies.values())))
        return remedies

    return by_key


def rules(name: str, *replacements: tuple[str, str]) -> Edit:
    return {"item": "underlay.firewall", "file": f"{name}.txt", "replace": replacements}


def nsdb(**change: Any) -> Edit:
    return {"hosts": ["api1"], "item": "topology.nsdb", **change}


@pytest.mark.parametrize("backend", ["nftables", "iptables"])
def test_firewalld_admits_each_peer_in_its_zone_now_and_permanently(fixes: Fixes, backend: str) -> None:
    rule = "family=ipv4 source address=PEER port port=6677 protocol=udp accept"
    internal = f"printf '%s\\n' {RACK_1} | xargs -I PEER firewall-cmd --zone=internal --add-rich-rule='rule {rule}'"
    dmz = f"printf '%s\\n' {RACK_2} | xargs -I PEER firewall-cmd --zone=dmz --add-rich-rule='rule priority=-32768 {rule}'"
    fix = fixes(FIREWALL, "compute1", rules(f"firewalld-1.3-{backend}"))["udp/6677"]
    assert f"`{internal} && {internal} --permanent && {dmz} && {dmz} --permanent`" in fix


def test_the_run_after_the_fix_is_clean(fixes: Fixes) -> None:
    assert fixes(FIREWALL, "compute1", rules("firewalld-1.3-nftables-fixed")) == {}


@pytest.mark.parametrize(
    ("listing", "words"),
    [
        (rules("firewalld-1.3-nftables"), "source address=PEER protocol value=gre accept"),
        (rules("ufw"), f"{RACK_1} {RACK_2} | xargs -I PEER ufw allow from PEER to any proto gre`"),
        (rules("ufw", ("ufw-", "site-")), f"`iptables -I INPUT -s {RACK_1.replace(' ', ',')},172.16.2.32,"),
        (rules("firewalld-1.3-nftables", ("firewalld", "site")), "172.16.2.46 } ip protocol gre accept'`"),
    ],
)
def test_each_tool_admits_gre(fixes: Fixes, listing: Edit, words: str) -> None:
    assert words in fixes(FIREWALL, "compute1", listing, nsdb(replace=[('"VXLAN"', '"GRE"')]))["gre"]


def test_one_denied_peer_outside_the_run_is_found_and_admitted(fixes: Fixes) -> None:
    fix = fixes(FIREWALL, "compute1", rules("ufw-deny-peer"))["udp/6677"]
    assert all(f"' 172.16.2.44 | xargs -I PEER ufw {form} from PEER" in fix for form in ("insert 1 allow", "allow"))


def test_a_host_cannot_choose_the_command(fixes: Fixes) -> None:
    assert "`" not in fixes(FIREWALL, "compute1", rules("ufw-deny-peer", ("ufw-user-input", "x;reboot")))["udp/6677"]


@pytest.mark.parametrize(("most", "words"), [(6, "172.16.1.42/31 172.16.2.32 172.16.2.44/31 172.16.2.46 |"), (5, "8 peers are too many")])
def test_many_peers_are_merged_but_never_widened(fixes: Fixes, monkeypatch: pytest.MonkeyPatch, most: int, words: str) -> None:
    monkeypatch.setattr(firewall_fixes, "_MAX_ADDRESSES", 2)
    monkeypatch.setattr(firewall_fixes, "_MAX_NETWORKS", most)
    assert words in fixes(FIREWALL, "compute1", rules("ufw"))["udp/6677"]


def test_zookeeper_admits_its_ensemble_and_the_agents_in_nsdb(fixes: Fixes) -> None:
    by_name = {"item": "zookeeper.config", "regex": [(r"^server.([23])=[\d.]+", r"server.\1=zk\1")]}
    lookup = {"item": "underlay.names", "regex": [(r"\Z", "### zk2\n172.16.9.12     zk2\n")]}
    by_port = fixes(FIREWALL, "zk1", rules("ufw"), by_name, lookup)
    assert "' 172.16.1.11 172.16.9.12 |" in by_port["tcp/3888"]
    assert "no address is known for zk3" in by_port["tcp/3888"]
    assert "172.16.2.32 172.16.2.44/31 172.16.2.46" in by_port["tcp/2181"]
    assert "API hosts outside --limit" in by_port["tcp/2181"]


def test_a_node_that_is_cut_off_admits_the_ring_and_does_not_guess_its_clients(fixes: Fixes) -> None:
    alone = {"item": "cassandra.nodetool_status", "regex": [(r"^UN(?= +172\.16\.2\.)", "DN")]}
    by_port = fixes(FIREWALL, "cas1", rules("ufw"), alone, reader="")
    assert "' 172.16.1.16 172.16.2.17 |" in by_port["tcp/7000"]
    assert "' ADDRESSES |" in by_port["tcp/9042"]
    assert "list of agents was not read" in by_port["tcp/9042"]


def test_a_wrong_zone_address_is_replaced_by_the_one_beside_the_members(fixes: Fixes) -> None:
    [fix] = fixes("underlay.addr.tunnel_ip", "compute1", nsdb(replace=[('"ip":"172.16.1.41"', '"ip":"172.16.1.99"')])).values()
    assert f"tunnel-zone {ZONE} add member host {COMPUTE1} address 172.16.1.41`" in fix


def test_a_host_leaves_the_zone_that_it_does_not_need(fixes: Fixes) -> None:
    spare = ZONE.replace("8", "1")
    zone = {"name": "old", "type": "GRE", "hosts": [{"host_id": COMPUTE1, "ip": "172.16.1.41"}], "at": [spare]}
    [fix] = fixes("overlay.zone.member", "compute1", nsdb(nodes=[{"kind": "TunnelZone", "add": zone}])).values()
    assert f"`midonet-cli -e tunnel-zone {spare} delete member host {COMPUTE1}`" in fix


@pytest.mark.parametrize(("management", "words"), [("127.0.0.", "address 172.16.2.46"), ("10.99.0.", "host HOST address ADDRESS")])
def test_a_new_zone_gets_all_agents_unless_their_addresses_are_ambiguous(fixes: Fixes, management: str, words: str) -> None:
    no_zone = nsdb(nodes=[{"kind": "TunnelZone", "remove": True}], replace=[("10.99.0.", management)])
    [fix] = fixes("overlay.zone.exists", "compute1", no_zone).values()
    assert words in fix


def test_a_host_in_a_zone_of_its_own_joins_that_of_the_hosts_outside_the_run(fixes: Fixes) -> None:
    zone = {"name": "own", "type": "VXLAN", "hosts": [{"host_id": COMPUTE1, "ip": "172.16.1.41"}], "at": [ZONE.replace("8", "1")]}
    moved = nsdb(replace=[(f'{{"host_id":"{COMPUTE1}","ip":"172.16.1.41"}},', "")], nodes=[{"kind": "TunnelZone", "add": zone}])
    [fix] = fixes("overlay.zone.shared", "compute1", moved).values()
    assert f"tunnel-zone {ZONE} add member host {COMPUTE1} address 172.16.1.41`" in fix
