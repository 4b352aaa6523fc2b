"""Check bonds that were recorded from a real kernel (kernel-6.1/NOTES.md), when one of them carries a host's tunnels."""

from __future__ import annotations

import re
from dataclasses import replace

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import checks
from simulator import healthy

from tests.support import RECORDED, ROOT
from tests.support.checks.collected_hosts import CollectedHost, fleet_views

BONDS = RECORDED / "kernel-6.1" / "bond"
UNDERLAY = sorted(ROOT.glob("roles/underlay/checks/*.yml"))
BOND_CHECKS = [check for check in checks.load_checks(UNDERLAY) if check.definition.subject.kind == "bond"]

DEGRADED = {"underlay.link.bond": "warn"}
UNBUNDLED = {"underlay.link.aggregation": "warn"}
# By the name of the recorded status, the checks that do not pass.
EXPECTED = {
    "healthy": {},
    "healthy-not-root": {},
    "both-passive": {},
    "active-backup-against-lacp": {},  # the switch falls back to one port, so traffic passes
    "arp-target-unreachable": DEGRADED,
    "second-no-carrier": DEGRADED,
    "miimon-not-given-second-no-carrier": DEGRADED,
    "updelay-running": DEGRADED,
    "min-links-not-met": {"underlay.link.failover": "fail"},
    "active-backup-no-monitor-active-dead": {"underlay.link.failover": "fail", **DEGRADED},
    "partner-never-speaks": UNBUNDLED,
    "partner-never-speaks-not-root": {"underlay.link.aggregation": "info"},  # only root sees the partner, so a member seems on standby
    "static-port-channel": UNBUNDLED,
    "partner-fell-silent": UNBUNDLED,
    "partner-silent-on-first": UNBUNDLED,
    "partner-silent-on-first-not-root": {"underlay.link.aggregation": "info"},
    "partner-silent-on-second": UNBUNDLED,
    "first-cannot-receive": UNBUNDLED,
    "second-cannot-send": UNBUNDLED,
    "two-port-channels": UNBUNDLED,  # of one switch, which should have bundled the members
    "two-switches": {"underlay.link.aggregation": "info"},  # a standby on a second switch may be intended
}


def facts_with_bond(status: str) -> facts.HostFacts:
    """Return the facts of host c1 an hour after boot, with the recorded bond as its tunnel interface."""
    number = re.findall(r"Slave Interface: e(\d+)", status)[0]
    links = (BONDS / "ip-link.txt").read_text()
    bond_and_members = "".join(re.findall(rf"^\d+: (?:e{number}[ab]@|bond{number}:).*\n(?: .*\n)*", links, re.MULTILINE))
    evidence = healthy.evidence("c1")
    for key, output in evidence.items():
        text = output.stdout
        if output.command_id == "underlay.ip_link" and bond_and_members:
            without_eth1 = re.sub(r"(?m)^\d+: eth1: .*\n(?: .*\n)*", "", text)
            text = without_eth1 + bond_and_members.replace(f"bond{number}", "eth1")
        elif output.command_id == "underlay.resources":
            text += f"### bond eth1\n{status}"
        elif output.command_id == "underlay.system":
            text = re.sub(r"(?m)^[\d.]+ [\d.]+$", "3600.00 3000.00", text)  # the uptime
        evidence[key] = replace(output, stdout=text)
    return CollectedHost(evidence, healthy.host("c1"))


@pytest.mark.parametrize("name", EXPECTED)
def test_a_recorded_bond_gets_its_expected_findings(name: str) -> None:
    host = facts_with_bond((BONDS / f"{name}.txt").read_text())
    api_host = CollectedHost(healthy.evidence("a1"), healthy.host("a1"))  # its topology shows which interface has the tunnels
    findings = checks.evaluate(BOND_CHECKS, [host], fleet_views([host, api_host]))
    not_passed = {finding.check: finding.status for finding in findings if finding.status not in ("pass", "skipped")}
    assert not_passed == EXPECTED[name]


def test_every_recorded_bond_has_an_expectation() -> None:
    assert {path.stem for path in BONDS.glob("*.txt")} == {*EXPECTED, "ip-link"}
