# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The audit of the whole recorded Neutron cloud: its real variants, and further damage."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import intent
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.audit import Kind
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain import drops, names
from msgspec.structs import replace

from tests.support.clouds import recorded_cloud
from tests.support.clouds.recorded_cloud import rules, uuid

ALPHA_WEB = ["tool1", "vpn1", "web1", "web2"]
BEHIND_ALPHA = ["db1", *ALPHA_WEB]
ROUTER = uuid("router:r-alpha")
NETWORK = uuid("net:alpha-web")


def found(topology) -> list[tuple[Kind, str, list[str]]]:
    """Return (kind, text, VM names) for each problem that is more than a note."""
    problems = [problem for problem in intent.problems(topology) if problem.kind not in (Kind.CHOICE, Kind.NOT_SIMULATED)]
    return [(problem.kind, problem.text, sorted(names.port(topology, vm).name for vm in problem.vms)) for problem in problems]


@pytest.mark.parametrize("variant", ["healthy", "snat-disabled", "routes-by-hand", "uplink-inactive"])
def test_a_tenants_choice_is_at_most_a_note(variant):
    assert found(recorded_cloud.topology(variant)) == []


@pytest.mark.parametrize(
    ("variant", "kind", "words", "vms"),
    [
        ("rule-missing", Kind.NOT_MADE, "security group web (ingress tcp/80 from 0.0.0.0/0)", ["web1", "web2"]),
        ("no-default-route", Kind.NOT_MADE, "no default route", BEHIND_ALPHA),
        ("router-interface-missing", Kind.NOT_MADE, "203.0.113.22 of port db1 leads nowhere", ["db1"]),
        ("floating-ip-without-dnat", Kind.NOT_MADE, "203.0.113.21 of port web1 has no DNAT rule", ["web1"]),
        ("remote-group-stale", Kind.NOT_MADE, "lacks 10.0.1.11", ["web1"]),
        ("blackhole-route", Kind.BROKEN, "blackhole route for 10.0.2.0/25", ["db1", "vpn1"]),
        ("chain-deleted", Kind.MISSING_CHAIN, "security group web has lost a chain", ALPHA_WEB),
        ("dhcp-disabled", Kind.DISABLED, "DHCP is disabled on subnet alpha-web", ALPHA_WEB),
        ("router-down", Kind.DISABLED, "router r-alpha is administratively down", BEHIND_ALPHA),
    ],
)
def test_a_real_fault_is_one_problem_with_its_vms(variant, kind, words, vms):
    [(found_kind, text, found_vms)] = found(recorded_cloud.topology(variant))
    assert (found_kind, found_vms) == (kind, vms)
    assert words in text


def remove(listing: list[dict], **fields) -> None:
    kept = [entry for entry in listing if not fields.items() <= entry.items()]
    assert len(kept) < len(listing)
    listing[:] = kept


def port(bodies, name: str) -> dict:
    return next(listed for listed in bodies["/ports"] if listed["id"] == uuid(f"port:{name}"))


def first(bodies, chain: str, **rule) -> None:
    rules(bodies, chain).insert(0, {"id": "1", "position": 0, **rule})


def jump_to_web(bodies) -> str:
    return next(chain["id"] for chain in bodies["/chains"] if chain["name"] == f"OS_SG_{uuid('sg:web')}_INGRESS")


WEB1 = uuid("port:web1")
LEASES = f"/bridges/{NETWORK}/dhcp/10.0.1.0_24/hosts"
ROUTES = f"/routers/{ROUTER}/routes"
DAMAGE = {
    "no SNAT rule for 203.0.113.10": lambda bodies: remove(rules(bodies, f"OS_POST_ROUTING_{ROUTER}"), type="snat"),
    "translates replies to 203.0.113.10 back": lambda bodies: remove(rules(bodies, f"OS_PRE_ROUTING_{ROUTER}"), type="rev_snat"),
    "has lost its route to 10.0.2.0/24": lambda bodies: remove(bodies[ROUTES], dstNetworkAddr="10.0.2.1", type="Normal"),
    "192.168.50.0/24 via 10.0.1.20 exists in Neutron": lambda bodies: remove(bodies[ROUTES], dstNetworkAddr="192.168.50.0"),
    "has no ARP entry": lambda bodies: remove(bodies[f"/bridges/{uuid('net:public')}/arp_table"], ip="203.0.113.21"),
    "do not give port web1 the address": lambda bodies: remove(bodies[LEASES], ipAddr="10.0.1.11"),
    "has DHCP in Neutron, but not in MidoNet": lambda bodies: bodies[f"/bridges/{NETWORK}/dhcp"][0].update(enabled=False),
    "announces the gateway 10.0.1.9": lambda bodies: bodies[f"/bridges/{NETWORK}/dhcp"][0].update(defaultGateway="10.0.1.9"),
    "does not apply the group's ingress": lambda bodies: remove(rules(bodies, f"OS_PORT_{WEB1}_OUTBOUND"), jumpChainId=jump_to_web(bodies)),
    "has no ingress filter": lambda bodies: port(bodies, "web1").update(outboundFilterId=None),
    "although these are its own": lambda bodies: remove(rules(bodies, f"OS_PORT_{WEB1}_ANTI_SPOOF"), nwSrcAddress="10.0.1.11"),
    "Neutron does not know: drop everything": lambda bodies: first(bodies, f"OS_SG_{uuid('sg:web')}_INGRESS", type="drop"),
    "drops to 203.0.113.22/32": lambda bodies: first(
        bodies, f"OS_PRE_ROUTING_{ROUTER}", type="drop", nwDstAddress="203.0.113.22", nwDstLength=32
    ),
    "router r-beta is administratively down, and drops": lambda bodies: first(bodies, f"OS_FW_FORWARD_{uuid('fw:beta')}", type="drop"),
    "whose port vpn1 is not active": lambda bodies: port(bodies, "vpn1").update(active=False),
    "fetch their metadata via 10.0.1.2": lambda bodies: port(bodies, "dhcp:alpha-web").update(active=False),
    "has fa:16:3e:00:00:01 for 10.0.1.11": lambda bodies: bodies[f"/bridges/{NETWORK}/arp_table"][1].update(mac="fa:16:3e:00:00:01"),
}


@pytest.mark.sweep
@pytest.mark.parametrize("words", DAMAGE)
def test_further_damage(words):
    bodies = recorded_cloud.listings()
    DAMAGE[words](bodies)
    problems = found(recorded_cloud.topology_of(bodies))
    assert any(words in text and vms for _kind, text, vms in problems), problems


@pytest.mark.slow
def test_what_was_not_read_is_not_missing():
    complete = recorded_cloud.listings()
    for ending in ("/rules", "/routes", "/ip_addrs", "/arp_table", "/mac_table", "/dhcp", "/hosts", "/chains", "/pool_members", "/ports"):
        bodies = {path: body for path, body in complete.items() if not path.endswith(ending)}
        assert found(recorded_cloud.topology_of(bodies)) == [], ending


def test_a_port_that_is_deleted_between_two_listings_is_no_fault():
    bodies = recorded_cloud.listings()
    port(bodies, "web1").update(hostId=None, active=False)
    for chain in [chain for chain in bodies["/chains"] if WEB1 in chain["name"]]:
        bodies["/chains"].remove(chain)
        del bodies[f"/chains/{chain['id']}/rules"]
    assert found(recorded_cloud.topology_of(bodies)) == []


def test_a_rule_that_accepts_is_no_default_deny():
    topology = recorded_cloud.topology()
    rule = topology.rules_of(topology.ports[WEB1].out_filter).all()[-1]
    assert drops.is_default_deny(topology, rule)
    assert not drops.is_default_deny(topology, replace(rule, type="accept"))
