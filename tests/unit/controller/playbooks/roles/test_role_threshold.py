# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test how a role that is used alone reads its threshold."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.layers import LAYERS
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks import default_thresholds
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.roles import guard
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import options
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.errors import UserError


def fail_on(role: str, variables: dict[str, Any]) -> str:
    return guard.read_policy(role, variables, template=lambda value: value).fail_on


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({}, "never"),
        ({"midonet_fail_on": "fail"}, "fail"),
        ({"midonet_fail_on": "fail", "bgp_fail_on": "never"}, "never"),
        ({"midonet_fail_on": "never", "bgp_fail_on": "warn"}, "warn"),
        ({"midonet_fail_on": "warn", "bgp_fail_on": None}, "warn"),
        ({"bgp_fail_on": " FAIL"}, "fail"),
        ({"agent_fail_on": "fail"}, "never"),
        ({"bgp_fail_on": "warn", "fail_on": "warn"}, "warn"),
    ],
)
def test_a_roles_own_threshold_overrides_midonet_fail_on(variables: dict[str, Any], expected: str) -> None:
    assert fail_on("bgp", variables) == expected


@pytest.mark.parametrize(
    "name",
    [
        *("bgp_failon", "bgp_fail_onn", "bgp_fial_on", "bgp_fails_on", "bgp_failed_on", "bgp_fail_in", "bgp_fail", "bgp-fail-on"),
        *("BGP_FAIL_ON", "bpg_fail_on", "bgpd_fail_on", "bbgp_fail_on", "fail_on", "midonet_failon"),
        *("midonet_bgp_fail_on", "midnet_fail_on"),
    ],
)
def test_a_misspelt_threshold_is_refused_so_that_the_role_cannot_pass_by_mistake(name: str) -> None:
    with pytest.raises(UserError, match=f'{name} is not an option of the role bgp .did you mean "bgp_fail_on"'):
        fail_on("bgp", {name: "fail"})


def test_a_misspelt_threshold_is_refused_even_beside_the_right_one_and_with_any_value() -> None:
    with pytest.raises(UserError, match="bgp_failon"):
        fail_on("bgp", {"bgp_fail_on": "never", "bgp_failon": True})


@pytest.mark.parametrize("role", LAYERS)
def test_similar_variables_of_the_operator_or_of_other_roles_are_not_taken_for_typos(role: str) -> None:
    operators = {"failover": "warn", "fail_open": True, "fail_ok": True, "fail_count": 3, "fail_on_error": True, "log_level": "warn"}
    variables = {f"{role}_{name}": value for name, value in operators.items()}
    variables |= {f"{prefix}_fail_on": "fail" for prefix in (*LAYERS, "lvm", "app") if prefix != role}
    options.refuse_unknown(variables, default_thresholds())
    assert fail_on(role, {**variables, **default_thresholds(), **dict.fromkeys(options.OPTIONS)}) == "never"
