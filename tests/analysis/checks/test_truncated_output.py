# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that a healthy host's output raises no alarm when it is cut at its size limit, or by a timeout."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import checks
from simulator import healthy

from tests.support.checks.collected_hosts import CollectedHost, fleet_views
from tests.support.checks.small_fleet import CHECKS, THRESHOLDS, healthy_hosts


def commands_of(*hosts: str) -> list[tuple[str, str]]:
    """Return each command of these hosts' first round once, as (the last host that runs it, its ID)."""
    host_by_command = {command_id: host for host in hosts for command_id, number in healthy.evidence(host) if number == 1}
    return [(host, command_id) for command_id, host in host_by_command.items()]


def truncations(text: str) -> set[str]:
    """Return the text cut after its first line, inside its middle line, after two thirds of its lines, and inside its last line."""
    ends = [index + 1 for index, character in enumerate(text) if character == "\n"]
    lengths = (ends[0], ends[len(ends) // 2] - 2, ends[len(ends) * 2 // 3], ends[-1] - 2) if ends else ()
    return {text[: max(length, 0)] for length in lengths}


def alarms_with(name: str, facts: CollectedHost) -> set[tuple[str, str]]:
    """Return the failures, warnings and crashes of all checks, after replacing the facts of one healthy host."""
    hosts = list((healthy_hosts() | {name: facts}).values())
    findings = checks.evaluate(list(CHECKS.values()), hosts, fleet_views(hosts), THRESHOLDS, with_unreported=False)
    return {(finding.check, finding.message) for finding in findings if finding.status in ("fail", "warn", "error")}


@pytest.mark.parametrize("ending", [{"truncated": True}, {"state": "killed", "exit_code": None}], ids=["size limit", "killed"])
@pytest.mark.parametrize(("host", "command_id"), [*commands_of("c1", "g1"), *commands_of("a1", "k1", "z1")])
def test_truncated_output_raises_no_alarm(host: str, command_id: str, ending: dict[str, object]) -> None:
    evidence = healthy.evidence(host)
    whole = evidence[command_id, 1]
    already_checked = [healthy_hosts()[host]]
    for text in truncations(whole.stdout):
        evidence[command_id, 1] = replace(whole, stdout=text, **ending)
        facts = CollectedHost(evidence, healthy.host(host))
        # The topology is not among a host's facts, so it may differ although they are equal.
        if facts not in already_checked or command_id.startswith("topology."):
            already_checked.append(facts)
            assert alarms_with(host, facts) == set(), f"cut at {len(text)} of {len(whole.stdout)}"
