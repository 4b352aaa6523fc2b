# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Verify expectations on real clouds and on small hand-made ones, and compare the results with real packets."""

from __future__ import annotations

import json
import lzma
from collections import Counter
from random import Random

import msgspec
import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.expectations.file import Expectation
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.expectations.undecided import Undecided
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.expectations.verifier import verify
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.reachability.draft import draft

from tests.support.clouds.known_clouds import CLOUDS, WHOLE_CLOUD, editable_topology, real_topology
from tests.support.clouds.random_clouds import TopologyMutator
from tests.support.clouds.small_cloud import DB, WEB, Cloud, nat, rule
from tests.support.clouds.small_neutron_cloud import UUID, NeutronCloud

PUBLIC = "203.0.113.21"
REAL_OUTSIDE_HOSTS = {"outside": "100.64.9.9@external", "office": "100.64.7.7@external"}


def expectation(source, destination, expect, service=None, name="it", **exceptions) -> Expectation:
    services = {"service": service} if service else {}
    return msgspec.convert({"name": name, "from": source, "to": destination, "expect": expect, **services, **exceptions}, Expectation)


def result(cloud, *arguments, **exceptions):
    """Verify one expectation in a real record, a hand-made cloud or a topology."""
    topology = real_topology(cloud) if isinstance(cloud, str) else cloud.topology() if isinstance(cloud, Cloud) else cloud
    [only] = verify(topology, [expectation(*arguments, **exceptions)])
    return only


def states(cloud, source, destination, service) -> tuple[str, str]:
    """Return the states of "reaches" and of "blocked" for the same connections."""
    reaches, blocked = (result(cloud, source, destination, expect, service).state for expect in ("reaches", "blocked"))
    return reaches, blocked


# ---- real clouds


@pytest.mark.parametrize(
    ("twin", "changed", "entry", "reason"),
    [
        ("cloud-healthy", "cloud-changed-2", ("network:app", "internet", "reaches", "tcp/443"), "SNAT is disabled on router r-beta"),
        ("cloud-healthy", "cloud-changed-2", ("web?", "db2", "reaches", "tcp/5432"), "security groups of port db2 (locked) lets tcp/5432"),
        ("cloud-healthy", "cloud-changed-2", ("web1", "db2", "reaches", "tcp/5432"), "group locked was changed 85 s before this run"),
        ("cloud-healthy", "cloud-changed-2", ("internet", "pub1", "blocked", "tcp"), "port pub1 has no port security"),
        (
            "cloud-healthy",
            "cloud-changed-2",
            ("internet", "network:db", "blocked"),
            "db1 at 203.0.113.22 on tcp/80: security group db lets",
        ),
        ("ha-healthy", "ha-healthy-2", ("internet", "shop1", "reaches", "tcp/80"), "UTC by Neutron (before: an ingress rule for tcp/80)"),
    ],
)
def test_a_real_change_breaks_an_expectation_that_its_twin_meets(twin, changed, entry, reason):
    assert result(twin, *entry).state == "holds"
    broken = result(changed, *entry)
    assert broken.state == "broken"
    assert reason in f"{broken.text}; {broken.changed}"
    assert "midonet.diagnostics.trace -e midonet_from=" in broken.fix


@pytest.mark.parametrize("state", ["healthy", "changed-1", "changed-2"])
def test_expectations_agree_with_real_packets(state):
    """A connection that nobody can be asked about, such as one to the sender itself or to an unused address, is unknown."""
    real_answers = json.loads(lzma.decompress((WHOLE_CLOUD / "packets.json.xz").read_bytes()))[state]
    expectations = []
    for connection in real_answers:
        sender, server, service = connection.split()
        ends = REAL_OUTSIDE_HOSTS.get(sender, sender), server
        expectations += [expectation(*ends, expect, service, name=connection) for expect in ("reaches", "blocked")]
    results = verify(real_topology(f"cloud-{state}"), expectations)
    decided = [entry for entry in results if entry.state != "unknown"]
    wrong = [entry for entry in decided if (entry.state == "holds") != (bool(real_answers[entry.name]) == (entry.expect == "reaches"))]
    assert wrong == []
    assert len(decided) > 0.85 * len(results), Counter(entry.text for entry in results if entry.state == "unknown")


def test_an_exception_leaves_out_only_what_it_names():
    only_web = ("cloud-healthy", ["all", "internet"], "db1", "blocked", "tcp/5432")
    assert result(*only_web, except_from=["web1", "web2"]).state == "holds"
    assert result(*only_web, except_from="web1").text.startswith("web2 reaches db1 on tcp/5432")


@pytest.mark.parametrize(
    ("entry", "pairs"),
    [
        (("web*", "network:db", "reaches", "tcp/5432"), "3 pairs break it: from web1 to db2, from web2 to db1 and db2"),
        (("web*", "network:db", "blocked", "tcp/5432"), ""),
        ((["web1", "db1", "db2"], "db?", "reaches", "tcp/99"), "4 pairs break it: from db1, db2 and web1 to db1 and db2"),
        (("db?", "db?", "reaches", "tcp/99"), "2 pairs break it: among db1 and db2"),
        (("app?", ["pub1", "db1"], "blocked", "tcp/22"), ""),
        (("db2", ["internet", "10.0.2.1"], "reaches", "icmp"), "2 pairs break it: from db2 to 10.0.2.1 and external hosts"),
        (("internet", ["db2", "web1", "app2"], "reaches", "tcp/80"), "2 pairs break it: from external hosts to app2 and db2"),
    ],
)
def test_only_the_pairs_that_break_an_expectation_are_named(entry, pairs):
    broken = result("cloud-changed-2", *entry)
    assert (broken.state, broken.extent) == ("broken", pairs)


@pytest.mark.parametrize("expect", ["reaches", "blocked"])
def test_many_pairs_are_counted_exactly_and_described_briefly(expect):
    vms = ["app1", "app2", "db1", "db2", "pub1", "web1", "web2"]
    singly = [expectation(source, destination, expect, "icmp") for source in vms for destination in vms if source != destination]
    *singles, whole = verify(real_topology("cloud-changed-2"), [*singly, expectation("all", "all", expect, "icmp")])
    assert whole.extent.startswith(f"{sum(single.state == 'broken' for single in singles)} pairs break it: from ")
    assert whole.extent.count("from ") == 3


def test_a_security_group_stands_for_its_members_in_one_project():
    topology = real_topology("ha-healthy-2")
    shop = next(port for port in topology.neutron.ports.values() if port.name == "shop1")
    for name in (f"{shop.project}/servers", *shop.security_groups):
        assert result(topology, "internet", f"group:{name}", "reaches", "tcp/80").vm_names == ["shop1"]
    assert result("cloud-changed-2", "group:db", "db2", "reaches", "tcp/99").vm_names == ["db1", "db2", "web2"]
    assert result("cloud-changed-2", "web?", "db1", "reaches", "tcp/5432", except_from="group:db").state == "holds"


def test_a_floating_ip_that_leads_to_the_wrong_vm_is_not_blocked():
    topology = editable_topology("cloud-healthy")
    assert states(topology, "internet", "203.0.113.22", "tcp/80") == ("holds", "broken")
    for dnat in (entry for entry in topology.rules.known if entry.type == "dnat" and entry.targets == ["10.0.1.12"]):
        dnat.nat_targets = [msgspec.structs.replace(dnat.nat_targets[0], first_address="10.0.1.11", last_address="10.0.1.11")]
    assert states(topology, "internet", "203.0.113.22", "tcp/80") == ("broken", "broken")


def test_a_stopped_or_shelved_vm_neither_fails_reaches_nor_satisfies_blocked():
    topology = editable_topology("nova-ordinary-states")
    for vm in ("globex/b1", "d48dc9b8-4453-40e7-a0c1-f63ff1b5d943"):
        assert states(topology, "internet", vm, "tcp/80") == ("holds", "broken")
        assert states(topology, vm, "internet", "tcp/80") == ("holds", "broken")
    assert sum(port.role == "vm" and not port.is_active for port in topology.ports.values()) == 2, "the real state is restored"


def test_a_pool_member_that_fails_its_monitor_is_still_exposed():
    topology = real_topology("services-all-members-down")
    vip = next(vip for vip in topology.vips.values() if vip.port == 80)
    assert {member.status for member in topology.pool_members.values() if member.pool_id == vip.pool_id} == {"inactive"}
    assert states(topology, "app1", vip.address, "tcp/80") == ("holds", "broken")


def test_a_withdrawn_default_route_does_not_satisfy_blocked():
    assert states("cloud-default-route-withdrawn", "web1", "198.18.0.0/15", "tcp/80") == ("broken", "unknown")


@pytest.mark.parametrize(
    ("record", "entry", "exceptions", "reason"),
    [
        ("cloud-healthy", ("mail", "db1"), {}, "no virtual port has mail"),
        ("demo-healthy", ("internet", "acme/wbe1"), {}, 'no VM is called acme/wbe1 (did you mean "acme/web1"?)'),
        ("demo-healthy", ("internet", "acme/mail"), {}, "give the VM's UUID"),
        ("demo-healthy", ("internet", "project:acne"), {}, '(did you mean "project:acme"?)'),
        ("demo-healthy", ("internet", "group:acme/wbe"), {}, '(did you mean "group:acme/web"?)'),
        ("ha-healthy", ("internet", "group:servers"), {}, "group:servers is ambiguous"),
        ("cloud-healthy", ("mail*", "db1"), {}, "mail* matches no VM"),
        ("cloud-healthy", ("project:acme", "db1"), {}, "project:acme matches no VM"),
        ("cloud-healthy", ("app1", "network:dmz"), {}, "network:dmz matches no VM"),
        ("cloud-healthy", ("app1", "db*"), {"except_to": "db9"}, "no virtual port has db9"),
        ("cloud-healthy", ("app1", "db*"), {"except_to": "network:db"}, "leave no source or no destination"),
        ("cloud-healthy", ("db1", "db1"), {}, "covers no connection"),
        ("cloud-healthy", ("internet", "198.18.0.0/15"), {}, "covers no connection"),
        ("cloud-healthy", ("10.0.3.0/24", "db1"), {}, "overlaps the cloud's subnet"),
        ("cloud-healthy", ("10.0.3.1", "db1"), {}, "cannot be a source"),
        ("nova-ordinary-states", ("globex/app1", "acme/db*"), {}, "may miss 1 VM whose name is unknown"),
        ("static-healthy-idle", ("tap-web1", "tap-db1"), {}, "address of tap-web1 is unknown"),
        ("ha-quorum-lost", ("internet", "db1"), {}, "not read in full"),
        ("peering2-working", ("internet", "all"), {"except_service": ["icmp", "tcp"]}, "not modelled"),
    ],
)
def test_what_cannot_be_verified_does_not_pass(record, entry, exceptions, reason):
    unknown = result(record, *entry, "blocked", **exceptions)
    assert (unknown.state, reason in unknown.text) == ("unknown", True), unknown


def test_a_pattern_is_not_in_doubt_for_an_unnamed_vm_of_another_project():
    assert result("nova-ordinary-states", "globex/app*", "acme/db1", "blocked").state == "holds"


def test_the_file_can_give_the_addresses_of_idle_vms():
    assert states("static-healthy-idle", "10.40.1.11@tap-web1", "10.40.1.12@tap-web2", "tcp/80") == ("holds", "broken")


def test_the_private_address_of_a_public_vm_does_not_pass_for_blocked():
    topology = real_topology("ha-healthy")
    private = next(port.addresses[0] for port in topology.neutron.ports.values() if port.name == "shop1")
    assert states(topology, "internet", "shop1", "tcp/80") == ("holds", "broken")
    assert states(topology, "internet", private, "tcp/80") == ("unknown", "unknown")
    assert "Name the VM, or " in result(topology, "internet", private, "blocked").fix


# ---- hand-made clouds


def test_a_black_hole_for_a_part_of_the_internet_is_named_and_can_be_excepted():
    cloud = Cloud()
    assert result(cloud, "tap-web", "internet", "reaches", "tcp/443").state == "holds"
    cloud.add_route("198.18.0.0/15", type="blackhole")
    assert "has a blackhole route for 198.18.0.0/15" in result(cloud, "tap-web", "internet", "reaches", "tcp/443").text
    assert result(cloud, "tap-web", "internet", "reaches", "tcp/443", except_to="198.18.0.0/15").state == "holds"


def test_a_firewall_without_rules_is_named():
    cloud = Cloud()
    cloud.filter_in("r", rule("drop", destination=f"{DB}/32", protocol=6))
    assert result(cloud, "internet", "tap-db", "blocked", "tcp/5432").state == "holds"
    cloud.chains["r-in"] = []
    assert "no rule of chain r-in drops it" in result(cloud, "internet", "tap-db", "blocked", "tcp/5432").text


def test_a_firewall_of_neutron_that_has_lost_its_rules_decides_and_not_the_last_filter():
    cloud = NeutronCloud()
    cloud.filter_out("db", rule("accept"))
    cloud.filter_in("r")
    cloud.chain_names["r-in"] = f"OS_FW_FORWARD_{UUID}"
    assert result(cloud, "internet", "db", "blocked", "tcp/22").text.endswith("firewall 00000000 has no rules, so it drops nothing")


@pytest.mark.parametrize("has_entry", [True, False])
def test_a_failover_address_that_nobody_has_announced_counts_as_held(has_entry):
    cloud, shared, mac = NeutronCloud(), "10.0.1.100", "fa:16:3e:00:00:64"
    cloud.add_port("shared", "front")
    cloud.add_neutron_port("shared", shared, mac=mac)
    for vm in ("web", "web2"):
        cloud.neutron_port(vm)["address_pairs"] = [shared]
    if has_entry:
        cloud.table_entries += [{"bridge": "front", "mac": mac, "port": "shared"}, {"bridge": "front", "mac": mac, "address": shared}]
    topology = cloud.topology()
    assert states(topology, "db", shared, "tcp/80") == ("holds", "broken")
    assert topology.bridges["front"].mac_of_address(shared) == (mac if has_entry else None), "the real state is restored"


def test_the_removal_of_a_floating_ip_is_named_as_the_change():
    broken = result("demo-after-change", "internet", "acme/web2", "reaches", "tcp/80")
    assert broken.changed.startswith("floating IP 203.0.113.22 was deleted at 04:34:50 UTC by Neutron")


def test_a_connection_that_works_on_some_paths_fails_both():
    cloud = Cloud()
    cloud.add_route("10.0.2.0/24", type="blackhole")
    assert states(cloud, "tap-web", "tap-db", "tcp/22") == ("broken", "broken")


def test_a_forwarded_port_counts_as_asked_for_and_as_it_arrives_unless_it_is_excepted():
    cloud = NeutronCloud()
    forward = nat("dnat", DB, (22, 22), destination=f"{PUBLIC}/32", protocol=6, destination_ports=[2222, 2222])
    cloud.filter_in("r", forward, rule("drop", in_ports=["uplink"]))
    assert f"db at {PUBLIC} on tcp/2222" in result(cloud, "internet", "db", "blocked", "tcp/22").text
    assert result(cloud, "internet", "db", "blocked", "tcp/2222").state == "broken"
    assert result(cloud, "internet", "db", "blocked", except_service="tcp/22").state == "broken"
    assert result(cloud, "internet", "db", "blocked", "tcp/80").state == "holds"
    assert result(cloud, "internet", "db", "blocked", except_service="tcp/2222").state == "holds"


def test_a_datagram_gets_through_without_a_reply_but_a_connection_does_not():
    cloud = Cloud()
    cloud.filter_out("web", rule("drop", source=f"{DB}/32", ether_type=0x0800))
    assert states(cloud, "tap-web", "tap-db", "udp/514") == ("broken", "broken")
    assert states(cloud, "tap-web", "tap-db", "tcp/22") == ("broken", "holds")


def test_a_range_of_ports_is_verified_to_its_last():
    cloud = Cloud()
    cloud.filter_out("db", rule("drop", protocol=6, destination_ports=[8010, 8010], source=f"{WEB}/32"))
    assert result(cloud, "tap-web", "tap-db", "reaches", "tcp/8000-8009").state == "holds"
    assert "on tcp/8010" in result(cloud, "tap-web", "tap-db", "reaches", "tcp/8000-8010").text


def test_an_end_with_ipv6_is_said_to_be_verified_for_ipv4_only():
    cloud = NeutronCloud()
    cloud.neutron_port("db")["addresses"].append("2001:db8::5")
    assert result(cloud, "web", "db", "reaches", "icmp").scope == "IPv4 only"
    assert result(cloud, "web", "web2", "reaches", "icmp").scope == ""


def test_without_an_uplink_nothing_is_known_about_the_internet():
    cloud = Cloud()
    cloud.remove_routes("0.0.0.0/0")
    del cloud.ports["uplink"]
    assert states(cloud, "internet", "tap-db", "tcp/22") == ("unknown", "unknown")


# ---- the first file


def drafted(topology, project) -> list[Expectation]:
    text = draft(topology, project, "today")
    assert "Left out" not in text
    return msgspec.convert(yaml.safe_load(text)["expectations"], list[Expectation])


def projects_of(topology) -> list[str]:
    return sorted({port.project for port in topology.ports.values() if port.role == "vm" and port.project})


@pytest.mark.parametrize("record", ["cloud-healthy", "cloud-changed-2", "ha-healthy", "nova-ordinary-states", "services-healthy"])
def test_a_drafted_file_is_short_and_passes_on_its_cloud(record):
    topology = real_topology(record)
    for project in projects_of(topology):
        expectations = drafted(topology, project)
        assert 1 < len(expectations) <= 12
        assert {entry.state for entry in verify(topology, expectations)} == {"holds"}


def test_a_drafted_file_notices_what_is_lost_and_what_is_opened():
    before, after = real_topology("cloud-healthy"), real_topology("cloud-changed-2")
    expectations = [entry for project in projects_of(before) for entry in drafted(before, project)]
    broken = {entry.name for entry in verify(after, expectations) if entry.state == "broken"}
    assert broken >= {"web1 and web2 to db2", "no other VM of the project is open to the internet"}


def test_a_drafted_entry_is_named_for_what_it_says():
    names = {entry.name for entry in drafted(real_topology("demo-healthy"), "acme")}
    assert names >= {"db1 and db2 reach each other", "tcp/22 to web1 and web2 is restricted"}


def test_an_unknown_project_gets_no_file():
    with pytest.raises(Undecided, match="project:acme matches no VM"):
        draft(real_topology("cloud-healthy"), "acme", "today")


@pytest.mark.parametrize("name", ["5.6.0", "Eucalyptus"])
def test_the_simulator_confirms_each_example_in_randomly_changed_clouds(name):
    original, tally = CLOUDS[name](), Counter()
    ends = [("all", "all"), ("internet", "all"), ("all", "internet")]
    expectations = [
        expectation(*pair, expect, service) for pair in ends for expect in ("reaches", "blocked") for service in ("icmp", "tcp")
    ]
    for seed in range(1, 6):
        mutator = TopologyMutator(CLOUDS[name](), original, Random(seed))
        for _change in range(seed):
            mutator.change()
        results = verify(mutator.topology, expectations)
        assert [entry for entry in results if "disagree" in entry.text] == [], f"seed {seed}"
        tally.update(entry.state for entry in results)
    assert tally["broken"] > tally["unknown"], tally
