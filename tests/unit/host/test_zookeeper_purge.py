# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What autopurge.purgeInterval does. In ZooKeeper 3.10.0, more than 596 hours overflow a 32-bit number of milliseconds."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.zookeeper import purge


@pytest.mark.parametrize(
    ("interval", "version", "effect"),
    [
        ("596", "3.10.0", "on"),  # without a unit, hours
        ("597", "3.10.0", "overflows"),
        ("30d", "3.10.0", "overflows"),
        ("720m", "3.10.0", "on"),  # minutes
        ("1440", "3.10.0", "on"),  # it wraps around to ten days
        ("720", None, "overflows"),  # an unknown version is taken for 3.10 or later
        ("720", "3.9.4", "overflows_after_upgrade"),
        ("0", "3.4.8", "off"),
        (None, "3.4.8", "unset"),
        ("monthly", "3.10.0", None),
    ],
)
def test_the_effect_of_a_purge_interval(interval, version, effect):
    assert purge.effect_of(interval, version) == effect
