"""Test that quoted evidence highlights either the line that shows the fault or no line at all."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import COLLECTION
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import collection_checks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.check_details import CheckDetails
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.entries import finding_dict
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.evidence_quotes import quotes_of

from tests.support.reports.report_cases import finding

LOST = "2 packets transmitted, 0 received, 100% packet loss"
HALF = "2 packets transmitted, 1 received, 50% packet loss"
OUTPUT = {
    "underlay.ping": f"### 192.0.2.1\n2 packets transmitted, 2 received, 0% packet loss\n### 192.0.2.10\n{HALF}\n",
    "underlay.ping_full_size": f"### 192.0.2.1\nPING 192.0.2.1\n{LOST}\n",
    "underlay.ip_link": "2: eth10: <UP>\n3: eth1: <NO-CARRIER>\n4: eth1.5@eth1: <UP>\n5: (.*)+[x: <UP>\n",
    "agent.processes": "1 init\n",
    "zookeeper.log": "INFO starting\nERROR No space left on device\n",
}


@pytest.mark.parametrize(
    ("check", "fields", "highlighted"),
    [
        ("underlay.mtu.path", {"name": "192.0.2.1"}, [LOST]),
        ("underlay.ping.peer", {"name": "192.0.2.10"}, [HALF]),
        ("underlay.ping.quality", {"name": "192.0.2.1"}, []),
        ("underlay.link.carrier", {"name": "eth1"}, ["3: eth1: <NO-CARRIER>"]),
        ("underlay.link.carrier", {"name": "(.*)+[x"}, ["5: (.*)+[x: <UP>"]),
        ("underlay.link.carrier", {}, []),
        ("zookeeper.process", {}, []),
        ("zookeeper.process", {"values": {"log": "No space left on device"}}, ["ERROR No space left on device"]),
        ("site.own", {"name": "192.0.2.1"}, []),
    ],
)
def test_only_the_line_that_shows_this_subject_s_fault_is_highlighted(check: str, fields: dict, highlighted: list[str]) -> None:
    """Each finding cites all of OUTPUT. A name must match as a whole, and is never read as a regular expression."""
    failure = finding_dict(finding(check, "a", command_ids=OUTPUT, **fields))
    [quote] = quotes_of(failure, lambda _host, command_id: ("file", OUTPUT[command_id]), CheckDetails())
    assert [line["text"] for line in quote["lines"] if line["marked"]] == highlighted


def test_proofs_name_commands_and_modules_that_exist() -> None:
    commands = "".join(path.read_text() for path in COLLECTION.glob("roles/*/commands.yml"))
    details = CheckDetails()
    for check in collection_checks():
        proof = details[check.id].proof
        module = proof.module.split()[0]
        assert not proof.output or f"id: {proof.output}\n" in commands, check.id
        assert (COLLECTION / "plugins" / "modules" / f"{module}.py").exists(), check.id


def test_a_finding_without_evidence_has_no_quote_whatever_its_check() -> None:
    details = CheckDetails()
    for check in collection_checks():
        assert quotes_of(finding_dict(finding(check.id, "a")), lambda _host, _command_id: ("", ""), details) == [], check.id
