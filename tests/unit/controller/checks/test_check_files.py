# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that the files in each role's folder `checks` are loaded in order, with the role's defaults."""

from __future__ import annotations

import re
from pathlib import Path

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import cache_keys
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import (
    collection_checks,
    roles,
    with_own_checks,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.check_files import role_files
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import anonymous

from tests.support import ROOT


def files_of(role: str) -> list[Path]:
    return sorted((ROOT / "roles" / role / "checks").iterdir())


def test_each_role_is_listed_once_with_the_report_last() -> None:
    others = sorted(path.name for path in ROOT.glob("roles/[!_]*") if path.name not in ("layers", "report"))
    assert list(roles()) == [*others, "report"]


def test_all_files_of_a_folder_are_loaded_in_the_order_of_their_names() -> None:
    written = [check for role in roles() for path in files_of(role) for check in re.findall(r"(?m)^  - id: (\S+)", path.read_text())]
    assert len(files_of("underlay")) > 1
    assert [check.id for check in collection_checks()] == written


def test_no_checks_lie_where_they_would_be_ignored_or_sorted_wrongly() -> None:
    assert list(ROOT.glob("roles/*/checks.*")) == []
    assert [path for role in roles() for path in files_of(role) if not re.fullmatch(r"\d\d-[a-z_]+\.yml", path.name)] == []


def test_the_defaults_in_the_first_file_of_a_role_apply_to_its_other_files_and_to_custom_checks() -> None:
    own = {"id": "bgp.own", "asserts": "A.", "subjects": "facts", "subject": {"kind": "host"}, "fails_when": "host == ''", "message": "m"}
    checks, _edges = with_own_checks([(Path("checks.yml"), {"checks": [own]})])
    by_id = {check.id: check for check in checks}
    assert files_of("bgp")[0].name not in by_id["bgp.session"].place
    for check in ("bgp.session", "bgp.own"):
        assert by_id[check].definition.report.impact == "gateway"


def test_the_cache_key_of_findings_covers_all_check_files_and_thresholds() -> None:
    files = cache_keys._files_of_checks()
    assert set(role_files()) <= set(files)
    assert {path.resolve() for path in files} >= set(ROOT.glob("roles/*/defaults/main.yml"))


def test_anonymising_keeps_the_words_of_the_checks() -> None:
    assert "none_reason" in anonymous._reserved_words()
