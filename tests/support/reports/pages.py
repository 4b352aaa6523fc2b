# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Inputs for the HTML pages: hosts' labels, probes and quoted evidence, with texts that try to inject markup."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.inputs import DiagnosisInput, HostSummary
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.manifest import Run, Tool

from tests.support.reports.report_cases import HOSTS, finding, symptoms

HOSTILE = "\"'><script>alert(1)</script><img src=x onerror=alert(2)>{{ 7*7 }}{% raw %}<!--]]>\x1b[2J\u202e\udcff\x00&amp;</style></pre>"


LABELS = {**{host: {"rack": "rack1", "role": "compute"} for host in (*HOSTS, "b")}, HOSTILE: {"rack": HOSTILE, "role": HOSTILE}}


PROBES = [
    finding("underlay.ping.peer", host, status, kind="pair", peer=peer, name="192.0.2.1")
    for host, peer, status in (("compute1", "compute4", "pass"), ("compute4", "compute1", "fail"), (HOSTILE, "b", "warn"))
] + [
    finding(check, host, status, name=host, values={"state": host, "mode": host, "apart_s": 2.5})
    for check in ("bgp.session", "zookeeper.mode", "cassandra.ring", "underlay.time.fleet")
    for host, status in (("zk1", "pass"), ("zk2", "unknown"), ("zk3", "warn"), (HOSTILE, "fail"))
]


FULL_DISK = "Filesystem Size Used Avail Use% Mounted on\n/dev/sda1 40G 9G 31G 24% /\n/dev/sdb1 10G 10G 0 100% /var/lib/zookeeper\n"


def quote_full_disk(host: str, command_id: str) -> tuple[str, str]:
    """Return the file and text of a command's output. Only that of `df` has any text."""
    return f"hosts/{host}/{command_id.partition('.')[0]}.evidence", FULL_DISK if command_id == "underlay.filesystems" else ""


def hostile_fleet() -> DiagnosisInput:
    """Return a fleet in which every text that a host or an operator can influence is HOSTILE."""
    texts = dict.fromkeys(("message", "kind", "name", "peer", "key", "remedy", "reason"), HOSTILE)
    findings = [
        finding("underlay.link.carrier", HOSTILE, status, values={HOSTILE: HOSTILE}, command_ids=(HOSTILE,), **texts)
        for status in ("fail", "warn", "unknown", "error")
    ]
    effect = finding("operator.check", HOSTILE, message=HOSTILE, command_ids=(HOSTILE,))
    return DiagnosisInput(
        hosts=[HostSummary(HOSTILE, (HOSTILE,), "not_reached", HOSTILE, (HOSTILE,)), HostSummary("b", (), "partial", HOSTILE, (HOSTILE,))],
        findings=[*findings, effect],
        causes=[Cause(HOSTILE, (findings[0],), symptoms([effect], HOSTILE, HOSTILE), remedy=HOSTILE, group=HOSTILE, grouped_by=HOSTILE)],
        assertion_by_check={"underlay.link.carrier": HOSTILE},
        tool_errors=[HOSTILE],
        unread=[HOSTILE],
        run=Run(kind=HOSTILE, tool=Tool(version=HOSTILE)),
        times={"started": HOSTILE, "finished": None, "seconds": 48},
    )


def quote_hostile_text(_host: str, _command_id: str) -> tuple[str, str]:
    return HOSTILE, HOSTILE * 3
