# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that the fix for a disabled object goes through the side that disabled it."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain import admin_state

from tests.support.clouds import real_fixes
from tests.support.clouds.topology_sketch import built

UP, DOWN, NOT_READ = True, False, None
ENABLE_IN_NEUTRON, RESEND_FROM_NEUTRON, ENABLE_IN_MIDONET, DISABLE_IN_MIDONET = "--enable", "repair=update", "state up", "state down"


def topology_with(noun, in_neutron, in_copy):
    """Build a topology whose port, network or router "a" has these states in Neutron and in MidoNet's copy of Neutron's data."""

    def lists(state):
        return {} if state is NOT_READ else {"ports": [], f"{noun}s": [{"id": "a", "admin_up": state}]}

    topology = built({"neutron": lists(in_neutron), "neutron_copy": lists(in_copy), "ports": []})
    topology.neutron_copy_failed = in_copy is NOT_READ
    return topology


def assert_commands(fix, phrases):
    """Assert that a fix has one command for each phrase, which contains it."""
    for command, phrase in zip(real_fixes.commands(fix), phrases, strict=True):
        assert phrase in command


@pytest.mark.parametrize("noun", ["port", "network", "router"])
@pytest.mark.parametrize(
    ("in_neutron", "in_copy", "commands"),
    [
        (DOWN, DOWN, [ENABLE_IN_NEUTRON]),
        (NOT_READ, DOWN, [ENABLE_IN_NEUTRON]),
        (UP, DOWN, [RESEND_FROM_NEUTRON]),  # the copy is out of date
        (UP, UP, [ENABLE_IN_MIDONET]),  # it was disabled in MidoNet alone
        (NOT_READ, NOT_READ, [ENABLE_IN_NEUTRON, ENABLE_IN_MIDONET]),  # either side may have disabled it
    ],
)
def test_an_object_that_is_down_in_midonet_is_enabled_on_the_side_that_disabled_it(noun, in_neutron, in_copy, commands):
    fix = admin_state.enable(topology_with(noun, in_neutron, in_copy), noun, "a")
    assert_commands(fix, commands)


@pytest.mark.parametrize("noun", ["port", "network", "router"])
@pytest.mark.parametrize(("in_neutron", "commands"), [(DOWN, [ENABLE_IN_NEUTRON, DISABLE_IN_MIDONET]), (UP, [RESEND_FROM_NEUTRON])])
def test_an_object_that_is_up_in_midonet_but_down_in_its_copy_gets_both_choices_unless_neutron_has_it_up(noun, in_neutron, commands):
    fix = admin_state.reconcile(topology_with(noun, in_neutron, in_copy=DOWN), noun, "a")
    assert_commands(fix, commands)
