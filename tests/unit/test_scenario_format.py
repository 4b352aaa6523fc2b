# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A mistake in a scenario is an error. Otherwise the scenario would pass without asserting what its author meant."""

from __future__ import annotations

import pytest

from tests.support import records, strict
from tests.support.edits import ChangeOutput
from tests.support.scenarios import schema

VALID = {"about": "nothing is wrong", "base": "demo-healthy", "truth": {"outcome": "healthy"}}


@pytest.mark.parametrize(
    ("mistake", "message"),
    [
        ({"truth": {"causes": []}}, "missing required field `outcome`"),
        ({"truth": {"outcome": "faults", "hurt": ["fa8ea9d7"]}}, "unknown field `hurt`"),
        ({"looks": 3}, "unknown field `looks`"),
        ({"base": {"fault": "S05"}}, "unknown field `fault`"),
        ({"edits": [{"hosts": ["gw1"], "command": "bgp.summary", "rc": 1}]}, "unknown field `rc`"),
        ({"edits": [{"down": ["gw1"]}]}, "an edit needs one of the keys"),
        ({"vars": {"midonet_vm": "web1"}}, "vars need a playbook"),
    ],
)
def test_a_missing_or_unknown_key_is_refused_with_the_name_of_the_scenario(mistake, message):
    with pytest.raises(ValueError, match=f"^my-scenario: .*{message}"):
        schema.parse(VALID | mistake, "my-scenario")


def test_a_repeated_name_does_not_replace_the_first_scenario(tmp_path):
    file = tmp_path / "subject.yml"
    file.write_text("disk-full: {}\ndisk-full: {}\n")
    with pytest.raises(ValueError, match="line 2: disk-full is repeated"):
        strict.read(file)


def test_a_text_that_is_not_found_is_an_error_even_if_another_is_replaced(tmp_path):
    record = records.copy("demo-healthy", tmp_path / "record")
    edit = ChangeOutput(hosts=["compute1"], command="underlay.ip_link", replace=[("mtu 1500", "mtu 1400"), ("no such text", "")])
    with pytest.raises(LookupError, match="no such text"):
        edit(record)
