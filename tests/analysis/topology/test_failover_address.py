# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test a trace to a floating IP whose fixed address is shared with VRRP."""

from __future__ import annotations

import printed_commands

from tests.support.clouds import real_neutron, recorded_cloud
from tests.support.clouds.edited_cloud import Change, EditedCloud, snapshot
from tests.support.clouds.recorded_cloud import uuid

FLOATING_IP = "203.0.113.23"  # unassociated in the healthy cloud
SHARED = "10.0.1.100"  # the unbound port web-vip reserves it, and web2 has it as an allowed address pair
ROUTER = uuid("router:r-alpha")
GATEWAY_PORT, GATEWAY_MAC = "d24cca3a-4fbf-4f0d-a698-de50f4c235c0", "fa:16:3e:d4:f4:f8"  # of that router


def new_rule(chain_name: str, number: int, at: int | None = 0, **fields) -> Change:
    """Build the change that adds a rule to a chain of the router; by default, at its top."""
    chain = recorded_cloud.chain_id(recorded_cloud.listings(), f"{chain_name}_{ROUTER}")
    rule = {"id": f"00000000-0000-4000-8000-{number:012}", "chainId": chain, "fragmentPolicy": "any", **fields}
    return Change(f"/chains/{chain}/rules", add=rule, at=at)


def static_nat(kind: str, target: str) -> dict:
    return {"type": kind, "natTargets": [{"addressFrom": target, "addressTo": target, "portFrom": 0, "portTo": 0}], "flowAction": "accept"}


def with_floating_ip_on_the_shared_address() -> EditedCloud:
    """Associate the floating IP with port web-vip, as MidoNet's translator does."""
    association = {"port_id": uuid("port:web-vip"), "router_id": ROUTER, "fixed_ip_address": SHARED}
    snat = {"nwSrcAddress": SHARED, "nwSrcLength": 32, **static_nat("snat", FLOATING_IP)}
    return EditedCloud(
        changes=[
            Change("/neutron/floating_ips", where={"floating_ip_address": FLOATING_IP}, set=association),
            Change(f"/bridges/{uuid('net:public')}/arp_table", add={"ip": FLOATING_IP, "mac": GATEWAY_MAC}),
            new_rule("OS_PRE_ROUTING", 1, nwDstAddress=FLOATING_IP, nwDstLength=32, **static_nat("dnat", SHARED)),
            new_rule("OS_FLOAT_SNAT_EXACT", 2, outPorts=[GATEWAY_PORT], **snat),
            new_rule("OS_FLOAT_SNAT", 3, **snat),
            new_rule("OS_SKIP_SNAT", 4, type="return", outPorts=[GATEWAY_PORT]),
            new_rule("OS_SKIP_SNAT", 5, at=None, type="accept", inPorts=[GATEWAY_PORT]),
        ]
    )


def test_a_trace_to_an_unannounced_vrrp_address_points_to_the_vm_that_may_use_it():
    """The answer is that web2 must announce the address, and not that the port which reserves it must be bound."""
    topology = recorded_cloud.from_outputs(snapshot(with_floating_ip_on_the_shared_address().listings()))
    answer = real_neutron.ask(topology, "external", FLOATING_IP, "tcp/80")
    text = f"{answer.summary}. {answer.round_trip.explanation.fix}"
    assert "web2" in text
    assert "topology delivers" not in text
    assert list(printed_commands.nested_brackets(text)) == []
