# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every template of a proof or a fix gives a command that one dares to paste."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator

import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report import confirm
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.check_details import CheckDetails
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.texts import catalogue
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.security_groups import create_command
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import GroupRule
from printed_commands import LOGIN, flaws_of_fix, flaws_of_proof
from recorded_cloud import ROLES

FILES = [yaml.load(path.read_bytes(), yaml.CSafeLoader) for path in (*ROLES.glob("*/checks.yml"), *ROLES.glob("*/log_messages.yml"))]


def texts_in(data: object) -> Iterator[str]:
    if isinstance(data, str):
        yield data
    elif isinstance(data, dict | list):
        for part in data.values() if isinstance(data, dict) else data:
            yield from texts_in(part)


def test_every_proof_is_short_and_plain():
    values = defaultdict(lambda: "203.0.113.100", key="0" * 36)
    details = CheckDetails()
    flaws = []
    for check in (check["id"] for file in FILES for check in file.get("checks", ())):
        proof = details[check].proof
        for command in (proof.run, proof.run_legacy):
            flaws += flaws_of_proof(confirm.on_hosts(command.format_map(values), ["compute1"], LOGIN), check)
    assert not flaws, "\n".join(flaws)


def test_every_fix_is_plain():
    assert [flaw for text in texts_in([FILES, catalogue()]) for flaw in flaws_of_fix(text)] == []


def test_a_repair_gets_only_the_options_that_reach_the_hosts():
    given = {"inventory": ["a.ini"], "become": True, "subset": "gw1", "remote_user": "`x`", "midonet_api_group": "ctl", "midonet_wait": 9}
    for playbook in ("ansible-playbook midonet.diagnostics.repair", "ansible-playbook midonet.diagnostics.trace"):
        assert confirm.with_login(f"{playbook} -e a=b", given) == f"{playbook} -i a.ini --become -e midonet_api_group=ctl -e a=b"


def test_the_matrix_s_trace_reads_the_same_source():
    given = {"inventory": ["my hosts.ini"], "become": True, "subset": "api1"}
    assert confirm.trace_options(given) == "-i 'my hosts.ini' --become"
    assert confirm.trace_options({**given, "midonet_record": "records/a"}) == "-e midonet_record=records/a"


def test_an_icmp_rule_has_a_type_under_any_of_its_names():
    for protocol in ("icmp", "58", "icmpv6", "ipv6-icmp"):
        rule = GroupRule(id="", group="g", direction="ingress", protocol=protocol, ports="128")
        assert "--icmp-type 128" in str(create_command(rule))
