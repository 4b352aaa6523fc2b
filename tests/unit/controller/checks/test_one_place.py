# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that knowledge about a check or a log message is kept in its role, not in Python."""

from __future__ import annotations

import re
from pathlib import Path

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.services import signatures
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.underlay import kernel_log
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import (
    collection_checks,
    collection_edges,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.check_files import role_files
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.check_files.definition import (
    CheckFile,
    Definition,
    Reporting,
    Traits,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.known_messages import known_messages

ROOT = Path(__file__).parents[4]
CONTROLLER = ROOT / "plugins" / "plugin_utils" / "_controller"
# trace and locate are exempt: they read the findings of particular checks, and know which can explain a loss at each place.
OF_TRACES = ("trace/", "run/steps/vms.py", "trace/vm_status/faults.py")


def test_python_names_only_the_checks_of_the_run_itself() -> None:
    commands = set(re.findall(r"- id: (\S+)", "".join(path.read_text() for path in ROOT.glob("roles/*/commands.yml"))))
    ids = [check.id for check in collection_checks() if check.role != "report"]

    def names_checks(text: str) -> bool:
        """Return whether the text is a check ID or a prefix of one; commands and facts have names of the same form."""
        return any(f"{check}.".startswith(f"{text.rstrip('.')}.") for check in ids) and not any(one.startswith(text) for one in commands)

    named = set()
    for path in CONTROLLER.rglob("*.py"):
        place = str(path.relative_to(CONTROLLER))
        if not place.startswith(OF_TRACES):
            named.update((place, text) for text in re.findall(r'"([a-z]+\.[a-z_.]+)"', path.read_text()) if names_checks(text))
    assert named == {("report/tables.py", "cassandra.ring")}  # the fact of that name


def test_the_guides_explain_every_key_of_a_check() -> None:
    keys = (*Definition.__struct_fields__, *Traits.__struct_fields__, *Reporting.__struct_fields__)
    guides = (ROOT / "docs/reference/check-keys.md").read_text() + (ROOT / "docs/reference/cause-edges.md").read_text()
    assert [key for key in keys if not re.search(f"`{key}[`:]", guides)] == []


def test_the_roles_keep_each_key_in_its_section() -> None:
    for file in role_files().values():
        assert file.keys() <= set(CheckFile.__struct_fields__)
        assert [(check["id"], key) for check in file["checks"] for key in check if key not in Definition.__struct_fields__] == []


def test_every_known_message_can_be_recognised() -> None:
    assert signatures.SIGNATURES.keys() == {"agent", "api", "bgp", "cassandra", "zookeeper", "underlay"}  # those that logs.py reads
    kernel_parser = Path(kernel_log.__file__).read_text()
    without_pattern = [row.id for row in known_messages() if row.id and not (row.pattern or row.exception)]
    assert [signature for signature in without_pattern if f'("{signature}", r"' not in kernel_parser] == []


def test_edges_and_traits_name_only_known_messages() -> None:
    edges = collection_edges()
    tests = [test for edge in edges for test in (*edge.on_cause, *edge.on_effect) if getattr(test, "name", "") == "signature"]
    named = {signature for test in tests for signature in test.operand}
    named.update(*(sign.values.get("signature", ()) for sign in edges.traits.having("shows_partition").values()))
    assert named
    assert named - {row.id for row in known_messages()} == set()
