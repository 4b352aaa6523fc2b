# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the summary of what is open to the internet, as an ad hoc command prints it."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import info_tables


def vm(name: str, *services: str, clients: str = "all", result: str = "answered") -> dict[str, Any]:
    """Return the matrix's entry for one port of a VM, which these external clients reach on these services."""
    entry = {"addresses": [clients], "result": result, "services": services}
    return {"name": name, "id": f"port of {name} for {services}", "server": name, "kind": "vm", "from_outside": [entry]}


def summary_of(*destinations: dict[str, Any], about: dict[str, str] | None = None, **gaps: Any) -> list[str]:
    """Return the lines that are printed for a matrix with these entries and gaps, with single spaces between the columns."""
    result = {"matrix": {"vms": [], "destinations": destinations, "not_simulated": [], "left_out": [], "unaddressed": [], **gaps}}
    result["about"] = about
    text = info_tables.render(info_tables.table_for("reachability_info", result), {"api1": result, "api2": result})
    return [" ".join(line.split()) for line in text.splitlines()]


def test_other_protocols_include_all_but_their_exceptions():
    """The VM "wide" is open to protocol 47, but not to 50."""
    lines = summary_of(vm("gre", "protocol 47"), vm("esp", "protocol 50"), vm("wide", "other protocols but 50"))
    assert {"protocol 47 gre, wide -", "protocol 50 esp -"} <= set(lines)


def test_a_vm_counts_once_and_for_every_service_in_its_ranges():
    """The VM "web" has two ports, "wide" is open on all TCP ports, and "db" receives only an ICMP error, which is no connection.

    "mute" counts as restricted, because it cannot reply. A required source port is no restriction, because a client can choose its own.
    """
    assert summary_of(
        vm("web", "tcp/22", clients="192.0.2.0/24"),
        vm("web", "tcp/80 from port 53"),
        vm("wide", "tcp"),
        vm("mute", "tcp/22", result="without_reply"),
        vm("db", "icmp/3/4", result="one_way"),
    ) == [
        "The internet can reach 3 of 4 VMs.",
        "service open to anyone restricted",
        "all tcp ports wide -",
        "tcp/22 wide mute, web",
        "tcp/80 web, wide -",
    ]


def test_caveats_follow_the_summary():
    assert summary_of(about={"state": "partial", "reason": "an uplink is down"})[-1].endswith(": an uplink is down")


def test_omitted_services_are_counted():
    """The table shows ten of the 120 services."""
    assert summary_of(vm("web", *(f"tcp/{port}" for port in range(1, 121))))[-1] == "… and 110 more"


@pytest.mark.parametrize(
    "gap", [{"left_out": ["no uplink"]}, {"unaddressed": ["db"]}, {"not_simulated": [{"sources": ["external hosts"]}]}]
)
def test_with_a_gap_the_summary_does_not_claim_that_nothing_is_reachable(gap):
    assert summary_of() == ["The internet cannot reach any VM over IPv4."]
    assert summary_of(**gap) == ["It is unknown whether the internet can reach any VM."]
