# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that playbooks, roles, vocabulary, documentation and generated files agree with each other."""

from __future__ import annotations

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import layers
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import options

from tests.support import ROOT

PLAYBOOKS = {path.stem: yaml.safe_load(path.read_text()) for path in (ROOT / "playbooks").glob("*.yml")}


def groups_in(host_pattern):
    """Return our groups that a play's `hosts` selects."""
    return {group for group in layers.GROUPS if f"midonet_{group}_group | default('{group}')" in host_pattern}


def test_troubleshoot_has_one_play_for_each_layer_with_its_tag_result_and_groups():
    *plays, _diagnosis = [play for play in PLAYBOOKS["troubleshoot"] if "hosts" in play]
    for layer, play in zip(layers.LAYERS, plays, strict=True):
        assert play["tags"] == [layers.TAG_PREFIX + layer]
        assert f"_common_layers.{layer} " in play["name"]
        assert groups_in(play["hosts"]) == set(layers.ROLES[layer])


@pytest.mark.parametrize("name", sorted(PLAYBOOKS))
def test_a_play_on_the_controller_runs_for_its_first_host_only(name):
    """Unlike run_once, this ends the playbook with exit code 4 if the task fails."""
    for play in PLAYBOOKS[name]:
        if play.get("hosts") == "localhost:all" and play["name"] != "Diagnosis":
            assert play["serial"] == 1
            assert play["tasks"][-1]["ansible.builtin.meta"] == "end_play"


@pytest.mark.parametrize("name", [name for name in sorted(PLAYBOOKS) if not name.startswith("_") and name != "verdict"])
def test_every_playbook_begins_with_the_same_play(name):
    """The refusals that tests/playbooks tests with one playbook therefore apply to all playbooks."""
    while "ansible.builtin.import_playbook" in (first := PLAYBOOKS[name][0]):
        assert "when" not in first
        name = first["ansible.builtin.import_playbook"].removesuffix(".yml")
    assert name == "_plan"


def test_the_directory_roles_has_only_the_known_roles():
    assert sorted(path.name for path in (ROOT / "roles").iterdir()) == sorted(["_common", layers.SEVERAL, *layers.ROLES])


def test_each_role_passes_its_own_name():
    for role in (*layers.LAYERS, layers.SEVERAL):
        (task,) = yaml.safe_load((ROOT / "roles" / role / "tasks/main.yml").read_text())
        assert task["vars"]["_common_layer"] == role


def test_the_example_inventory_names_only_options_that_exist():
    text = (ROOT / "inventories" / "example" / "group_vars" / "all.yml").read_text()
    named = {word.strip("# ").partition(":")[0] for word in text.splitlines() if word.startswith("# midonet_")}
    assert named
    assert named <= set(options.OPTIONS)
