# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The search of an anonymised copy finds every hidden value, and mistakes no alias for one."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.leaks import Leak, find_leak
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.merge import anonymised
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record

HIDDEN = {"10.0.0.1": "address", "10.0.0.2": "address", "2001:db8::": "address", "26403ec6-5b": "ID", "c2": "name", "jörg": "name"}
ALIASES = {"10.0.0.2", "fa:16:3e:c2:00:01", "91d5a7b3-c2"}


@pytest.mark.parametrize(
    ("text", "kind"),
    [
        ("host1/10.0.0.1:2181", "address"),
        ("10.0.0.2:10.0.0.1.", "address"),
        ("2001:DB8::/32", "address"),
        ("tap26403ec6-5b", "ID"),
        (r'"up\nc2"', "name"),
        (r'"J\u00f6rg"', "name"),
        ("old_c2.log", "name"),
        ("110.0.0.1 10.0.0.12 ec2 c22", None),
        ("10.0.0.2:2181 mac:fa:16:3e:c2:00:01 tap91d5a7b3-c2", None),
    ],
)
def test_a_value_is_found_as_a_whole_word_outside_the_aliases(text: str, kind: str | None, tmp_path: Path) -> None:
    (tmp_path / "looks/1").mkdir(parents=True)
    (tmp_path / "looks/1/manifest.json").write_text(text, "utf-8")
    assert find_leak(tmp_path, HIDDEN, ALIASES) == (kind and Leak("looks/1/manifest.json", kind))


def test_a_value_is_found_in_the_escaped_name_of_a_directory(tmp_path: Path) -> None:
    (tmp_path / "hosts/%432").mkdir(parents=True)
    assert find_leak(tmp_path, HIDDEN, ALIASES) == Leak("hosts/%432", "name")


@pytest.mark.parametrize("name", ["manifest", "evidence", "looks", "directory", "recheck", "judged", "format", "underlay"])
def test_a_name_that_is_also_a_word_of_the_record_format_is_no_leak(name: str, tmp_path: Path) -> None:
    record = Record.create(tmp_path / "record", {"hosts": {"node-7": {}}})
    record.write_text("hosts/node-7/underlay.evidence", f'{{"name": "{name}"}}')
    Record.create(record.path / "looks/1", {})
    copy, aliases = anonymised(record, tmp_path / "copy")
    copy.update_manifest({"judged_by": {}})
    assert find_leak(copy.path, aliases.hidden_values(), aliases.written_values()) is None
