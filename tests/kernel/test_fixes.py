"""Run the suggested fixes that change the kernel. They need a guest kernel, because the lab's hosts all share one."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Finding
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from lab.advice import fixes_in

from tests.support.kernel.collecting import READS, collect
from tests.support.kernel.guest import HOST, NEEDS_GUEST, Guest, boot

pytestmark = NEEDS_GUEST

COMMANDS = [command for command in READS if command.id.startswith(("underlay.kernel", "underlay.resources"))]
# Opens 63 connections in a table of 64.
FILL_CONNTRACK = """
iptables-legacy -A OUTPUT -m conntrack --ctstate NEW -j ACCEPT
sysctl -w net.netfilter.nf_conntrack_max=64
python3 -S -c '
import socket
for port in range(1000, 1063):
    socket.socket(socket.AF_INET, socket.SOCK_DGRAM).sendto(b"", ("192.0.2.10", port))
'
"""


def finding_of(check: str, guest: Guest, directory: Path) -> Finding:
    """Collect from the guest into a new record, and return the finding of one check."""
    record = Record.create(directory, {"kind": "troubleshoot", "roles": ["underlay"], "hosts": {HOST: {"groups": ["compute"]}}})
    record.write_host_output(HOST, ["compute"], 1, "complete", "", collect(guest, COMMANDS).values())
    [finding] = [finding for finding in Analysis(record, keeps_passes=True).findings.by_role["underlay"] if finding.check == check]
    return finding


def assert_cured(check: str, guest: Guest, directory: Path) -> None:
    """Assert that a check finds a problem, and passes after the first command of its remedy has run."""
    finding = finding_of(check, guest, directory / "before")
    assert finding.status in ("fail", "warn"), finding
    guest.run(fixes_in(finding.remedy)[0].command)
    assert finding_of(check, guest, directory / "after").status == "pass"


def test_the_printed_fixes_cure_a_missing_module_and_a_full_conntrack_table(
    tmp_path: Path, tmp_path_factory: pytest.TempPathFactory
) -> None:
    with boot(tmp_path_factory.mktemp("guest")) as guest:
        assert_cured("underlay.kernel.ovs_loaded", guest, tmp_path / "module")
        guest.run("sysctl -w net.netfilter.nf_conntrack_udp_timeout=600")
        guest.run(FILL_CONNTRACK)
        assert_cured("underlay.kernel.conntrack", guest, tmp_path / "conntrack")
