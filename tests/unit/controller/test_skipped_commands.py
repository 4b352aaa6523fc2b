# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which runs skip the commands that only other layers need. tests/analysis/test_unneeded_commands.py shows that they find the same."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import roles, unneeded_commands
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import commands
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record

RUN_OF_BGP_LAYER = {"kind": "troubleshoot", "roles": ["bgp", "report"]}
OWN_CHECK = {
    "id": "site.clock",
    "asserts": "The clock is synchronised.",
    "layer": "underlay",
    "subjects": "facts.clock",
    "subject": {"kind": "host"},
    "fails_when": "not synced",
    "message": "{host} is not synchronised",
    "remedy": "Start the time daemon.",
}


def test_the_key_only_for_names_existing_layers() -> None:
    assert {layer for entry in commands._builtin_entries() for layer in entry.only_for} <= set(roles())


def test_no_command_runs_after_one_that_may_be_skipped() -> None:
    skippable = commands.only_for_other_layers([])
    assert skippable.isdisjoint(entry.after for entry in commands._builtin_entries())


@pytest.mark.parametrize("manifest", [RUN_OF_BGP_LAYER, {"kind": "role", "roles": ["bgp"]}], ids=["playbook", "role"])
def test_a_run_of_one_layer_skips_commands(manifest: dict[str, Any], tmp_path: Path) -> None:
    assert unneeded_commands(Record.create(tmp_path, manifest))


@pytest.mark.parametrize(
    "difference",
    [
        pytest.param({"roles": []}, id="all layers"),
        pytest.param({"roles": ["underlay", "report"]}, id="the underlay"),
        pytest.param({"kind": "trace"}, id="trace"),
        pytest.param({"kind": "gather"}, id="gather"),
        pytest.param({"watch_s": 60}, id="a watch"),
        pytest.param({"connectivity": True}, id="a connectivity test"),
        pytest.param({"checks": [{"checks": [OWN_CHECK]}]}, id="an operator's own check"),
    ],
)
def test_a_run_that_may_need_any_command_skips_none(difference: dict[str, Any], tmp_path: Path) -> None:
    assert not unneeded_commands(Record.create(tmp_path, RUN_OF_BGP_LAYER | difference))
