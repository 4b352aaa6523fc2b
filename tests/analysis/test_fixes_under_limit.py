# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fixes cover the whole cloud, although the run covers one host. See tests/recorded/neutron-fixes/RESULTS.md."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import printed_commands
import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.firewall import (
    fixes as firewall_fixes,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator.output_edits import NodeEdit

from tests.support import RECORDED, records
from tests.support.edits import ChangeOutput, Edit, NotInInventory, replaced

FIREWALL = "underlay.firewall.ports"
VXLAN_PORT = "udp/6677"
# The tunnel addresses of the lab's agents.
RACK_1 = "172.16.1.31 172.16.1.41 172.16.1.42 172.16.1.43"
RACK_2 = "172.16.2.32 172.16.2.44 172.16.2.45 172.16.2.46"
ZONE_ID = "80162ae9-8198-5698-99d7-22e44bcac9c4"
OTHER_ZONE_ID = "10162ae9-1191-5691-99d7-22e44bcac9c4"
COMPUTE1_ID = "ce4cf993-fd6d-5378-b9f7-560b8225e504"
COMPUTE1_JOINS_THE_ZONE = f"tunnel-zone {ZONE_ID} add member host {COMPUTE1_ID} address 172.16.1.41`"


def limited_run(directory: Path, *edits: Edit, hosts: tuple[str, ...] = ("compute1", "api1")) -> Record:
    """Return an edited run of the lab's healthy fleet that is limited to these hosts. api1 reads NSDB."""
    record = records.copy(records.LAB, directory / "record")
    left_out = [host for host in record.hosts() if host not in hosts]
    for edit in (NotInInventory(left_out), *edits):
        edit(record)
    for host in hosts:
        records.redact(record, host)
    record.update_manifest({"left_out": len(left_out)})
    return Record.open(record.path)


def fixes_of(check: str, record: Record) -> dict[str, str]:
    """Return a check's fixes by the key of their subject, and assert that their commands can be pasted."""
    findings = Analysis(record, keeps_passes=True).findings
    fixes = {finding.subject.key: finding.remedy for finding in findings if finding.check == check and finding.remedy}
    assert list(printed_commands.flaws_of_fix(" ".join(fixes.values()))) == []
    return fixes


def firewall(name: str, host: str = "compute1", renamed: tuple[str, str] | None = None) -> Edit:
    """Return an edit that gives a host the recorded rules of a real firewall, optionally with its chains renamed."""
    rules = (RECORDED / f"firewalls/{name}.txt").read_text("utf-8")
    return ChangeOutput(hosts=[host], command="underlay.firewall", stdout=rules, replace=[renamed] if renamed else [])


def in_nsdb(**change: Any) -> Edit:
    return ChangeOutput(hosts=["api1"], command="topology.nsdb", **change)


def other_zone_with_compute1(name: str, kind: str) -> Edit:
    zone = {"name": name, "type": kind, "hosts": [{"host_id": COMPUTE1_ID, "ip": "172.16.1.41"}], "at": [OTHER_ZONE_ID]}
    return in_nsdb(nodes=[NodeEdit("TunnelZone", add=zone)])


# ---- firewalls


@pytest.mark.parametrize("backend", ["nftables", "iptables"])
def test_firewalld_admits_each_peer_in_its_zone_now_and_permanently(backend: str, tmp_path: Path) -> None:
    """In the recorded rules, eth1 is in the zone internal, but rack 2's subnet is in dmz.

    There a rich rule drops VXLAN, so the new rule needs the first priority.
    """
    rule = "family=ipv4 source address=PEER port port=6677 protocol=udp accept"
    internal = f"printf '%s\\n' {RACK_1} | xargs -I PEER firewall-cmd --zone=internal --add-rich-rule='rule {rule}'"
    dmz = f"printf '%s\\n' {RACK_2} | xargs -I PEER firewall-cmd --zone=dmz --add-rich-rule='rule priority=-32768 {rule}'"
    fix = fixes_of(FIREWALL, limited_run(tmp_path, firewall(f"firewalld-1.3-{backend}")))[VXLAN_PORT]
    assert f"`{internal} && {internal} --permanent && {dmz} && {dmz} --permanent`" in fix


def test_the_rules_that_firewalld_has_after_that_fix_need_no_further_one(tmp_path: Path) -> None:
    assert fixes_of(FIREWALL, limited_run(tmp_path, firewall("firewalld-1.3-nftables-fixed"))) == {}


@pytest.mark.parametrize(
    ("rules", "command"),
    [
        pytest.param(firewall("firewalld-1.3-nftables"), "source address=PEER protocol value=gre accept", id="firewalld"),
        pytest.param(firewall("ufw"), f"{RACK_1} {RACK_2} | xargs -I PEER ufw allow from PEER to any proto gre`", id="ufw"),
        pytest.param(
            firewall("ufw", renamed=("ufw-", "site-")), f"`iptables -I INPUT -s {RACK_1.replace(' ', ',')},172.16.2.32,", id="iptables"
        ),
        pytest.param(firewall("firewalld-1.3-nftables", renamed=("firewalld", "site")), "172.16.2.46 } ip protocol gre accept'`", id="nft"),
    ],
)
def test_the_fix_for_dropped_gre_uses_the_tool_that_manages_the_firewall(rules: Edit, command: str, tmp_path: Path) -> None:
    """With their chains renamed, the rules no longer look like those of ufw or firewalld, so the fix uses iptables or nft."""
    record = limited_run(tmp_path, rules, in_nsdb(replace=[('"VXLAN"', '"GRE"')]))
    assert command in fixes_of(FIREWALL, record)["gre"]


def test_one_denied_peer_outside_the_run_is_found_and_admitted(tmp_path: Path) -> None:
    """Only 172.16.2.44 is denied. The fix also has the plain form, because ufw skips the insertion if a rule denies exactly that."""
    fix = fixes_of(FIREWALL, limited_run(tmp_path, firewall("ufw-deny-peer")))[VXLAN_PORT]
    assert "' 172.16.2.44 | xargs -I PEER ufw insert 1 allow from PEER" in fix
    assert "' 172.16.2.44 | xargs -I PEER ufw allow from PEER" in fix


def test_a_chain_name_with_shell_code_gets_no_command_to_paste(tmp_path: Path) -> None:
    record = limited_run(tmp_path, firewall("ufw-deny-peer", renamed=("ufw-user-input", "x;reboot")))
    assert "`" not in fixes_of(FIREWALL, record)[VXLAN_PORT]


@pytest.mark.parametrize(
    ("max_networks", "text"), [(6, "172.16.1.42/31 172.16.2.32 172.16.2.44/31 172.16.2.46 |"), (5, "8 peers are too many")]
)
def test_many_peers_are_merged_into_networks_that_admit_no_other_address(max_networks: int, text: str, tmp_path: Path, monkeypatch) -> None:
    """The eight peers need six networks."""
    monkeypatch.setattr(firewall_fixes, "_MAX_ADDRESSES", 2)
    monkeypatch.setattr(firewall_fixes, "_MAX_NETWORKS", max_networks)
    assert text in fixes_of(FIREWALL, limited_run(tmp_path, firewall("ufw")))[VXLAN_PORT]


def test_zookeeper_admits_its_ensemble_and_the_agents_in_nsdb(tmp_path: Path) -> None:
    """zk1 is 172.16.1.11, and its firewall has no rule that admits anybody. The clients in the assertion are the agents of rack 2."""
    peers_by_name = replaced("zk1", "zookeeper.config", r"^server.([23])=[\d.]+", r"server.\1=zk\1")
    only_zk2_resolves = ChangeOutput(hosts=["zk1"], command="underlay.names", append="### zk2\n172.16.9.12     zk2\n")
    fixes = fixes_of(FIREWALL, limited_run(tmp_path, firewall("ufw", "zk1"), peers_by_name, only_zk2_resolves, hosts=("zk1", "api1")))

    for_elections, for_clients = fixes["tcp/3888"], fixes["tcp/2181"]
    assert "' 172.16.1.11 172.16.9.12 |" in for_elections
    assert "no address is known for zk3" in for_elections
    assert "172.16.2.32 172.16.2.44/31 172.16.2.46" in for_clients
    assert "API hosts outside --limit" in for_clients


def test_a_cassandra_node_that_is_cut_off_admits_the_ring_and_does_not_guess_its_clients(tmp_path: Path) -> None:
    """The ring is 172.16.1.16 and 172.16.2.17. Without api1, the run cannot list the agents, so the fix has a placeholder for them."""
    sees_its_peer_down = replaced("cas1", "cassandra.nodetool_status", r"^UN(?= +172\.16\.2\.)", "DN")
    fixes = fixes_of(FIREWALL, limited_run(tmp_path, firewall("ufw", "cas1"), sees_its_peer_down, hosts=("cas1",)))

    for_the_ring, for_clients = fixes["tcp/7000"], fixes["tcp/9042"]
    assert "' 172.16.1.16 172.16.2.17 |" in for_the_ring
    assert "' ADDRESSES |" in for_clients
    assert "list of agents was not read" in for_clients


# ---- tunnel zones


def test_a_wrong_zone_address_is_replaced_by_the_hosts_address_in_the_other_members_network(tmp_path: Path) -> None:
    record = limited_run(tmp_path, in_nsdb(replace=[('"ip":"172.16.1.41"', '"ip":"172.16.1.99"')]))
    [fix] = fixes_of("underlay.addr.tunnel_ip", record).values()
    assert COMPUTE1_JOINS_THE_ZONE in fix


def test_a_host_in_two_zones_leaves_the_one_that_it_does_not_need(tmp_path: Path) -> None:
    """compute1 is the only member of the zone "old"."""
    [fix] = fixes_of("overlay.zone.member", limited_run(tmp_path, other_zone_with_compute1("old", "GRE"))).values()
    assert f"`midonet-cli -e tunnel-zone {OTHER_ZONE_ID} delete member host {COMPUTE1_ID}`" in fix


@pytest.mark.parametrize(
    ("management_network", "text"),
    [("127.0.0.", "address 172.16.2.46"), ("10.99.0.", "host HOST address ADDRESS")],
    ids=["one usable address each", "two"],
)
def test_a_new_zone_gets_all_agents_unless_their_addresses_are_ambiguous(management_network: str, text: str, tmp_path: Path) -> None:
    """Each agent has a tunnel address, and a management address in 10.99.0.0/24. Moved to the loopback range, that is no candidate."""
    no_zone = in_nsdb(nodes=[NodeEdit("TunnelZone", remove=True)], replace=[("10.99.0.", management_network)])
    [fix] = fixes_of("overlay.zone.exists", limited_run(tmp_path, no_zone)).values()
    assert text in fix


def test_a_host_in_a_zone_of_its_own_joins_that_of_the_hosts_outside_the_run(tmp_path: Path) -> None:
    leaves_the_zone = in_nsdb(replace=[(f'{{"host_id":"{COMPUTE1_ID}","ip":"172.16.1.41"}},', "")])
    [fix] = fixes_of("overlay.zone.shared", limited_run(tmp_path, leaves_the_zone, other_zone_with_compute1("own", "VXLAN"))).values()
    assert COMPUTE1_JOINS_THE_ZONE in fix
