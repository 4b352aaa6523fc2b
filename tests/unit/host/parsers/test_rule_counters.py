# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A firewall rule is quoted in the same way in every run."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.underlay.packet_filter import without_counters


@pytest.mark.parametrize(
    ("printed", "quoted"),
    [
        ("[59:7626] -A INPUT -p udp --dport 6677 -j DROP", "-A INPUT -p udp --dport 6677 -j DROP"),
        ("-A INPUT -p udp -c 59 7626 -j DROP", "-A INPUT -p udp -j DROP"),
        ("12K 7626K DROP udp -- * * 0.0.0.0/0 0.0.0.0/0 udp dpt:6677", "DROP udp -- * * 0.0.0.0/0 0.0.0.0/0 udp dpt:6677"),
        ("udp dport 6677 counter packets 9 bytes 378 drop # handle 4", "udp dport 6677 counter drop"),
        ("quota over 5 mbytes used 378 bytes last used 2s5ms drop", "quota over 5 mbytes last drop"),
    ],
)
def test_counters_are_left_out(printed: str, quoted: str) -> None:
    assert without_counters(printed) == quoted
