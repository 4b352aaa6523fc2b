# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Playbooks and roles run as many confirmation rounds as a finding needs. The hosts are replayed from a record of such rounds."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record

from tests.support.edits import unresponsive
from tests.support.nova_edits import INACTIVE, NO_DOMAIN, no_tap
from tests.support.records import record_with
from tests.support.runs.in_process import InProcess
from tests.support.runs.replays import replay
from tests.support.runs.runner import EXIT_FAILED, EXIT_OK, AnsibleRunner

# The edits of one reading.
VM_NOT_STARTED = [no_tap(), NO_DOMAIN]
PORT_NOT_ACTIVE = [INACTIVE]
HEALTHY = []


@pytest.mark.representative
def test_smoke_collects_again_until_a_booting_vm_is_up(ansible: AnsibleRunner) -> None:
    """The record has three readings: the first collection, and confirmation rounds 1 and 2."""
    replay(ansible, record_with(ansible.path, VM_NOT_STARTED, PORT_NOT_ACTIVE, HEALTHY).path)
    ended = ansible.play("smoke", "--tags", "midonet_vm,midonet_agent")
    assert ended.code == EXIT_OK, ended.output
    assert [reading.path.name for reading in Record.open(ansible.records()[0]).confirmation_rounds()] == ["1", "2"]


def test_a_role_passes_if_its_finding_is_gone_in_the_confirmation_round(ansible: AnsibleRunner) -> None:
    replay(ansible, record_with(ansible.path, VM_NOT_STARTED, HEALTHY).path)
    ended = ansible.own_playbook(
        [{"hosts": "compute", "roles": [{"role": "midonet.diagnostics.vm", "vm_fail_on": "fail"}]}], "-i", "fleet.yml"
    )
    assert ended.code == EXIT_OK, ended.output
    assert "not confirmed" not in ended.output


def test_a_role_fails_if_its_finding_cannot_be_checked_again(in_process: InProcess) -> None:
    replay(in_process, record_with(in_process.path, VM_NOT_STARTED, [unresponsive("compute1")]).path)
    ended = in_process.guard("vm", "compute1", "-i", "fleet.yml", "-e", "vm_fail_on=fail")
    assert ended.code == EXIT_FAILED, ended.output
    assert "not confirmed" in ended.output


def test_an_agent_on_a_quiet_host_is_watched_until_it_proves_to_hang(in_process: InProcess) -> None:
    replay(in_process, record_with(in_process.path, [], [], name="nova-agent-hung-on-quiet-host").path)
    ended = in_process.play("smoke")
    assert ended.code == EXIT_FAILED, ended.output
    assert "watching compute1" in ended.output
