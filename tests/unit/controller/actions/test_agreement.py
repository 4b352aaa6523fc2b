"""Test that playbooks, roles, vocabulary, documentation and generated files agree with each other."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import layers
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import options

ROOT = Path(__file__).resolve().parents[4]
PLAYBOOKS = {path.stem: yaml.safe_load(path.read_text()) for path in (ROOT / "playbooks").glob("*.yml")}


def groups_in(hosts):
    return tuple(group for group in layers.GROUPS if f"midonet_{group}_group | default('{group}')" in hosts)


def test_each_layer_is_a_role_on_its_groups_in_order():
    plays = [play for play in PLAYBOOKS["troubleshoot"] if "hosts" in play]
    assert [play["tags"] for play in plays] == [[layers.TAG_PREFIX + role] for role in layers.LAYERS]
    for play in plays:
        role = play["tags"][0].removeprefix(layers.TAG_PREFIX)
        (task,), hosts = play["tasks"], play["hosts"]
        assert task["ansible.builtin.import_role"]["name"] == f"midonet.diagnostics.{role}"
        assert groups_in(hosts) == tuple(group for group in layers.GROUPS if group in layers.ROLES[role])


@pytest.mark.parametrize("name", sorted(PLAYBOOKS))
def test_what_runs_once_stops_the_playbook_when_it_fails(name):
    for play in PLAYBOOKS[name]:
        if play.get("hosts") == "localhost:all":
            assert play["serial"] == 1
            assert play["tasks"][-1]["ansible.builtin.meta"] == "end_play"


@pytest.mark.parametrize("name", [name for name in sorted(PLAYBOOKS) if not name.startswith("_")])
def test_every_playbook_begins_with_the_same_play(name):
    """The refusals that tests/playbooks tests with one playbook therefore apply to all playbooks."""
    while "ansible.builtin.import_playbook" in (first := PLAYBOOKS[name][0]):
        assert "when" not in first
        name = first["ansible.builtin.import_playbook"].removesuffix(".yml")
    assert name == "_plan"


def test_there_is_no_other_role():
    assert sorted(path.name for path in (ROOT / "roles").iterdir()) == sorted(["_common", *layers.ROLES])


@pytest.mark.parametrize("file", ["main.yml", "check.yml"])
def test_each_role_passes_its_own_name(file):
    for role in layers.LAYERS:
        (task,) = yaml.safe_load((ROOT / "roles" / role / "tasks" / file).read_text())
        assert task["vars"]["_common_layer"] == role


def test_the_example_inventory_names_only_options_that_exist():
    text = (ROOT / "inventories" / "example" / "group_vars" / "all.yml").read_text()
    named = {word.strip("# ").partition(":")[0] for word in text.splitlines() if word.startswith("# midonet_")}
    assert named
    assert named <= set(options.OPTIONS)
