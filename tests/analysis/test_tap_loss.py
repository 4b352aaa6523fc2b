# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""More loss at the taps of a host never gives a milder verdict. The cases are edits of a real host with three running guests."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.edits import Edit, replaced
from tests.support.records import record_with

TAPS = ("tapfa8ea9d7-41", "tap9a56d4f9-e1", "tap458a3563-3d")  # the first is web1's
OFFERED = 1000  # packets for each guest between the two samples
HALF, ALL = 0.5, 1


def losing(shares: list[float], sent_by_guest: int = 0) -> list[Edit]:
    """Return the edits after which each of the first taps discards its share of the packets for its guest."""

    def sample(tap: str, round_number: int, received: int, passed: int, dropped: int) -> Edit:
        rx_and_tx_counters = rf"(\d+: {tap}[:@].*\n(?: .*\n)*?    RX:.*\n).*\n((?: .*\n)*?    TX:.*\n).*\n"
        new = rf"\1 9000 {100 + received} 0 0 0 0\n\2 9000 {100 + passed} 0 {dropped} 0 0\n"
        return replaced("compute1", "underlay.ip_link", rx_and_tx_counters, new, rounds=[round_number])

    edits = []
    for tap, share in zip(TAPS, shares, strict=False):
        dropped = round(share * OFFERED)
        edits.append(sample(tap, 1, received=0, passed=0, dropped=0))
        edits.append(sample(tap, 2, received=sent_by_guest, passed=OFFERED - dropped, dropped=dropped))
    return edits


def statuses_of_discards(directory: Path, edits: list[Edit]) -> set[str]:
    """Return the statuses of compute1's findings about discarded packets."""
    findings = Analysis(record_with(directory, edits, name="demo-healthy")).findings
    return {finding.status for finding in findings.reported("underlay.packets.discarded") if finding.subject.host == "compute1"}


@pytest.mark.parametrize(("share", "sent_by_guest"), [(HALF, 0), (ALL, 0), (ALL, 200)])
@pytest.mark.parametrize(("tap_count", "status"), [(2, "warn"), (3, "fail")])
def test_the_number_of_lossy_taps_decides_the_status_whether_they_lose_half_or_all(tap_count, status, share, sent_by_guest, tmp_path):
    """Two lossy taps may be the fault of their guests. From three on, the host is blamed."""
    assert statuses_of_discards(tmp_path, losing([share] * tap_count, sent_by_guest)) == {status}


def test_stalled_taps_and_slow_ones_are_counted_together(tmp_path):
    assert statuses_of_discards(tmp_path, losing([HALF, ALL, ALL])) == {"fail"}


def test_one_halted_guest_is_only_a_note(tmp_path):
    """If only one tap passes nothing while its QEMU runs, the guest has halted or has its interface down."""
    assert statuses_of_discards(tmp_path, losing([ALL])) == {"info"}


def test_the_tap_of_a_paused_guest_does_not_count_against_its_host(tmp_path):
    """Two stalled taps would fail while no other passes packets; one is a note."""
    web1_is_paused = replaced("compute1", "vm.libvirt", '"name":"web1"', '"status":"paused","reason":"user","name":"web1"')
    assert statuses_of_discards(tmp_path, [web1_is_paused, *losing([ALL, ALL])]) == {"info"}
