# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The manual's reference is complete. tests/integration/docs/test_manual_build.py builds its pages."""

from __future__ import annotations

import re

import pytest
import yaml
from manual import checks, guides, reference

from tests.support import ROOT

pytestmark = pytest.mark.filterwarnings("ignore::PendingDeprecationWarning:myst_parser")


def sections(pattern: str) -> str:
    """Return the manual's Markdown for the checks that match a glob pattern."""
    return "\n".join(block for check in checks.collection_checks() if check.matches(pattern) for block in checks.section(check))


def test_a_check_shows_its_own_thresholds_and_folds_its_expressions() -> None:
    """The threshold nsdb_disconnects_warn belongs to another check."""
    prose, folded = sections("zookeeper.disk").split("<details>")
    assert "`zookeeper_disk_fail_ratio` = `0.95`" in prose
    assert "nsdb_disconnects_warn" not in prose
    assert "used_ratio >=" in folded and "used_ratio >=" not in prose


def test_each_playbook_shows_its_command() -> None:
    blocks = list(reference.playbooks())
    assert "## troubleshoot" in blocks
    for heading, text in zip(blocks[::2], blocks[1::2], strict=True):
        assert f"{'import_playbook:' if heading == '## verdict' else 'ansible-playbook'} midonet.diagnostics.{heading[3:]}" in text


def test_each_page_is_in_a_menu() -> None:
    indexes = guides.DOCS.rglob("README.md")
    listed = {index.parent / name for index in indexes for name in re.findall(r"\]\((\S+\.md)\)", index.read_text())}
    assert set(guides.DOCS.rglob("*.md")) - listed == {guides.DOCS / "README.md"}


def test_exactly_the_modules_of_our_playbooks_are_marked_internal() -> None:
    modules = ROOT.glob("plugins/modules/*.py")
    marked = {path.stem for path in modules if re.search(r"(?m)^short_description: .* \(internal\)$", path.read_text())}
    assert marked == set(yaml.safe_load((ROOT / "meta/runtime.yml").read_text())["action_groups"]["run"])


def test_a_computed_fix_is_not_shown_as_a_bare_placeholder() -> None:
    assert re.findall(r"(?m)\*\*Fix:\*\* \S+\}\.?$", sections("*")) == []


def test_a_check_shows_the_fix_of_each_status_as_prose() -> None:
    assert "On *fail*: " in sections("meta.host.answered")
    assert "'fail'" not in sections("zookeeper.quorum")  # as Python would print a mapping
