# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Each step in the index of MidoNet's guide has a command that our modules and playbooks accept, or says why it has none."""

from __future__ import annotations

import shlex
from fnmatch import filter as matching

import pytest
import yaml
from ansible.parsing.splitter import parse_kv
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import midonet_facts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.query import Query, documented_schema
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import collection_checks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.options import OPTIONS
from generate_info_modules import document

from tests.support import ROOT

PARTS = yaml.safe_load((ROOT / "tools/manual/guide_steps.yml").read_text())
STEPS = {number: step for steps in PARTS.values() for number, step in steps.items()}


def values_of(option: str, words: list[str]) -> list[str]:
    return [words[index + 1] for index, word in enumerate(words) if word == option]


def test_a_step_has_either_a_command_or_a_reason():
    assert [number for number, step in STEPS.items() if ("command" in step) == ("why_none" in step)] == []


@pytest.mark.parametrize("command", sorted({line for step in STEPS.values() for line in step.get("command", "").splitlines()}))
def test_the_options_and_fields_of_a_command_exist(command):
    match shlex.split(command, comments=True):
        case ["ansible-playbook", playbook, *words]:
            assert (ROOT / f"playbooks/{playbook.removeprefix('midonet.diagnostics.')}.yml").exists()
            variables = parse_kv(" ".join(values_of("-e", words)))
            assert set(variables) <= set(OPTIONS)
            check_ids = [check.id for check in collection_checks()]
            assert all(matching(check_ids, pattern) for pattern in variables.get("midonet_checks", "*").split(","))
        case ["ansible", _hosts, *words]:
            module = values_of("-m", words)[0].removeprefix("midonet.diagnostics.")
            arguments = parse_kv(" ".join(values_of("-a", words)))
            assert set(arguments) <= {"query", *document(module, "DOCUMENTATION").get("options", ())}
            schema = midonet_facts.schema() if module == "midonet_facts" else documented_schema(module)
            Query(arguments.get("query", "@"), schema)
        case _:
            pytest.fail("not a command of Ansible")
