# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The manual's reference is complete. tests/integration/docs/test_manual_build.py builds its pages."""

from __future__ import annotations

import re

import pytest
import yaml
from manual import checks, guides, plugin_pages, reference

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
    _introduction, *blocks = reference.playbooks()
    assert "## troubleshoot" in blocks
    for heading, text in zip(blocks[::2], blocks[1::2], strict=True):
        assert f"{'import_playbook:' if heading == '## verdict' else 'ansible-playbook'} midonet.diagnostics.{heading[3:]}" in text


def test_each_page_is_in_a_menu() -> None:
    indexes = [guides.DOCS / name for name in ("README.md", "reference/checks.md", "reference/modules.md")]
    listed = {index.parent / name for index in indexes for name in re.findall(r"\]\((\S+?\.md)\)", index.read_text())}
    assert set(guides.DOCS.rglob("*.md")) - listed == {guides.DOCS / "README.md"}


def test_every_public_module_filter_and_role_has_a_committed_page() -> None:
    internal = yaml.safe_load((ROOT / "meta/runtime.yml").read_text())["action_groups"]["run"]
    sources = [*ROOT.glob("plugins/modules/*.py"), *ROOT.glob("plugins/filter/*.yml"), *ROOT.glob("roles/[!_]*")]
    index = (guides.DOCS / "reference/modules.md").read_text()
    assert [source.stem for source in sources if source.stem not in internal and f"| [{source.stem}](" not in index] == []


@pytest.mark.parametrize(
    ("markup", "markdown"),
    [
        ("O(prefix) or V(a\\)b),\n see M(midonet.diagnostics.bgp_info)", "`prefix` or `a)b`, see `midonet.diagnostics.bgp_info`"),
        ("RV(midonet.diagnostics.bgp_info#module:bgp.routers)", "`bgp.routers`"),
        ("L(JMESPath, https://jmespath.org), as in C(a > `0`)", "[JMESPath](https://jmespath.org), as in `` a > `0` ``"),
    ],
)
def test_ansibles_markup_becomes_markdown(markup: str, markdown: str) -> None:
    assert plugin_pages.to_markdown(markup) == markdown


def test_exactly_the_modules_of_our_playbooks_are_marked_internal() -> None:
    modules = ROOT.glob("plugins/modules/*.py")
    marked = {path.stem for path in modules if re.search(r"(?m)^short_description: .* \(internal\)$", path.read_text())}
    assert marked == set(yaml.safe_load((ROOT / "meta/runtime.yml").read_text())["action_groups"]["run"])


def test_a_computed_fix_is_not_shown_as_a_bare_placeholder() -> None:
    assert re.findall(r"(?m)\*\*Fix:\*\* \S+\}\.?$", sections("*")) == []


def test_a_check_shows_the_fix_of_each_status_as_prose() -> None:
    assert "On *fail*: " in sections("meta.host.answered")
    assert "'fail'" not in sections("zookeeper.quorum")  # as Python would print a mapping
