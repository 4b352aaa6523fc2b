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
OF_TRACES = ("playbooks/trace/", "playbooks/locate/")


def test_python_code_names_no_check_outside_the_report_role() -> None:
    commands = set(re.findall(r"- id: (\S+)", "".join(path.read_text() for path in ROOT.glob("roles/*/commands.yml"))))
    check_ids = [check.id for check in collection_checks() if check.role != "report"]

    def names_checks(text: str) -> bool:
        """Return whether the text is a check ID or a prefix of one; commands and facts have names of the same form."""
        return any(f"{check}.".startswith(f"{text.rstrip('.')}.") for check in check_ids) and not any(
            command.startswith(text) for command in commands
        )

    named = set()
    for path in CONTROLLER.rglob("*.py"):
        file = str(path.relative_to(CONTROLLER))
        if not file.startswith(OF_TRACES):
            named.update((file, text) for text in re.findall(r'"([a-z]+\.[a-z_.]+)"', path.read_text()) if names_checks(text))
    assert named == {
        ("actions/info_tables.py", "cassandra.ring"),  # the fact of that name
        ("causes/titles.py", "overlay.tunnel.large"),  # these two have their own title for a whole path
        ("causes/titles.py", "underlay.mtu.path"),
        ("model.py", "topology.expectations"),  # like the checks of the report role, it belongs to an option of the run
    }


def test_the_guides_explain_every_key_of_a_check() -> None:
    keys = (*Definition.__struct_fields__, *Traits.__struct_fields__, *Reporting.__struct_fields__)
    guides = (ROOT / "docs/reference/check-keys.md").read_text()
    undocumented = [key for key in keys if not re.search(f"`{key}[`:]", guides)]
    assert undocumented == []


def test_the_check_files_of_the_roles_have_only_known_keys() -> None:
    for file in role_files().values():
        assert file.keys() <= set(CheckFile.__struct_fields__)
        for check in file["checks"]:
            assert check.keys() <= set(Definition.__struct_fields__), check["id"]


def test_log_messages_are_declared_for_exactly_the_logs_that_are_read() -> None:
    assert signatures.SIGNATURES.keys() == {"agent", "api", "bgp", "cassandra", "zookeeper", "underlay"}


def test_a_known_message_without_a_pattern_of_its_own_has_one_in_the_parser_of_the_kernel_log() -> None:
    parser_source = Path(kernel_log.__file__).read_text()
    for message in known_messages():
        if message.id and not (message.pattern or message.exception):
            assert f'("{message.id}", r"' in parser_source


def test_edges_and_traits_name_only_known_messages() -> None:
    edges = collection_edges()
    on_signature = [
        condition for edge in edges for condition in (*edge.on_cause, *edge.on_effect) if getattr(condition, "name", "") == "signature"
    ]
    named_signatures = {signature for condition in on_signature for signature in condition.operand}
    named_signatures.update(*(trait.values.get("signature", ()) for trait in edges.traits.having("shows_partition").values()))
    assert named_signatures
    assert named_signatures - {message.id for message in known_messages()} == set()
