# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""More loss at the taps of a host never gives a milder verdict. The cases are edits of a real host with three running guests."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.edits import Edit, replaced, rewritten
from tests.support.records import record_with

CHECK = "underlay.packets.discarded"
TAPS = ("tapfa8ea9d7-41", "tap9a56d4f9-e1", "tap458a3563-3d")
OFFERED = 1000


def losing(tap: str, share: float, sent: int = 0) -> Edit:
    """Return an edit after which the tap discards this share of the packets for its guest, and the guest sends `sent` packets."""
    dropped = round(share * OFFERED)
    counters = re.compile(rf"(\d+: {tap}[:@].*\n(?: .*\n)*?    RX:.*\n).*\n((?: .*\n)*?    TX:.*\n).*\n")

    def sample(number: int, received: int, passed: int, lost: int) -> Edit:
        lines = rf"\1 9000 {100 + received} 0 0 0 0\n\2 9000 {100 + passed} 0 {lost} 0 0\n"
        return rewritten("compute1", "underlay.ip_link", lambda text: counters.sub(lines, text), rounds=(number,))

    def edit(record: Record) -> None:
        sample(1, 0, 0, 0)(record)
        sample(2, sent, OFFERED - dropped, dropped)(record)

    return edit


def statuses(directory: Path, edits: list[Edit]) -> set[str]:
    findings = Analysis(record_with(directory, edits, name="demo-healthy")).findings
    return {finding.status for finding in findings.reported(CHECK) if finding.subject.host == "compute1"}


@pytest.mark.parametrize(("share", "sent"), [(0.5, 0), (1, 0), (1, 200)])
@pytest.mark.parametrize(("taps", "status"), [(2, "warn"), (3, "fail")])
def test_total_loss_counts_like_partial_loss(taps, status, share, sent, tmp_path):
    assert statuses(tmp_path, [losing(tap, share, sent) for tap in TAPS[:taps]]) == {status}


def test_stalled_taps_count_with_slow_ones(tmp_path):
    assert statuses(tmp_path, [losing(TAPS[0], 0.5), losing(TAPS[1], 1), losing(TAPS[2], 1)]) == {"fail"}


def test_one_halted_guest_is_only_a_note(tmp_path):
    assert statuses(tmp_path, [losing(TAPS[0], 1)]) == {"info"}


def test_the_tap_of_a_paused_guest_does_not_count_against_its_host(tmp_path):
    paused = replaced("compute1", "vm.libvirt", '"name":"web1"', '"status":"paused","reason":"user","name":"web1"')
    assert statuses(tmp_path, [paused, *(losing(tap, 1) for tap in TAPS)]) == {"warn"}
