"""What is said in several places is the same everywhere: playbooks, roles, vocabulary, documentation, generated files."""

from __future__ import annotations

import importlib
from pathlib import Path

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import layers, options

ROOT = Path(__file__).resolve().parents[4]
PLAYBOOKS = {path.stem: yaml.safe_load(path.read_text()) for path in (ROOT / "playbooks").glob("*.yml")}


def groups_in(hosts):
    return tuple(group for group in layers.GROUPS if f"midonet_{group}_group | default('{group}')" in hosts)


@pytest.mark.parametrize("name", ["troubleshoot", "_check_layers"])
def test_each_layer_is_a_role_on_its_groups_in_order(name):
    plays = [play for play in PLAYBOOKS[name] if "hosts" in play]
    assert [play["tags"] for play in plays] == [[role] for role in layers.LAYERS]
    for play in plays:
        (role,), (task,), hosts = play["tags"], play["tasks"], play["hosts"]
        assert task["ansible.builtin.import_role"]["name"] == f"midonet.diagnostics.{role}"
        if role == "connectivity":
            assert "['tested']" in hosts
        else:
            assert groups_in(hosts) == tuple(group for group in layers.GROUPS if group in layers.ROLES[role])


@pytest.mark.parametrize("name", sorted(PLAYBOOKS))
def test_what_runs_once_stops_the_playbook_when_it_fails(name):
    for play in PLAYBOOKS[name]:
        if play.get("hosts") == "localhost:all":
            assert play["serial"] == 1
            assert play["tasks"][-1]["ansible.builtin.meta"] == "end_play"


@pytest.mark.parametrize("name", [name for name in sorted(PLAYBOOKS) if not name.startswith("_") and name != "compare"])
def test_every_playbook_begins_by_opening_the_record(name):
    """So the refusals that tests/playbooks tries with one playbook hold for all. Only the files of slices are fetched before."""

    def first_play(playbook):
        return next(play for play in PLAYBOOKS[playbook] if play.get("ansible.builtin.import_playbook") != "_handover.yml")

    while "ansible.builtin.import_playbook" in (first := first_play(name)):
        assert "when" not in first
        name = first["ansible.builtin.import_playbook"].removesuffix(".yml")
    assert name == "_open"


@pytest.mark.parametrize("name", ["_collect_round_1", "_collect_round_2"])
def test_every_group_is_asked(name):
    assert groups_in(PLAYBOOKS[name][-1]["hosts"]) == layers.GROUPS


def test_there_is_no_other_role():
    assert sorted(path.name for path in (ROOT / "roles").iterdir()) == sorted(["_common", *layers.ROLES])


def test_the_module_judge_knows_all_roles():
    module = importlib.import_module("ansible_collections.midonet.diagnostics.plugins.modules.judge")
    assert yaml.safe_load(module.DOCUMENTATION)["options"]["role"]["choices"] == list(layers.ROLES)


def test_the_example_inventory_names_only_options_that_exist():
    text = (ROOT / "inventories" / "example" / "group_vars" / "all.yml").read_text()
    named = {word.strip("# ").partition(":")[0] for word in text.splitlines() if word.startswith("# midonet_")}
    assert named
    assert named <= set(options.OPTIONS)
