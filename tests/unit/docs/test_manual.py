"""The manual's reference is complete, and its build refuses dead links. `make docs` builds the whole site."""

import re
from pathlib import Path

import pytest
import yaml
from generated import ROOT
from manual import build, checks, guides, reference

pytestmark = pytest.mark.filterwarnings("ignore::PendingDeprecationWarning:myst_parser")


def render(folder: Path, index: str) -> int:
    """Build a site of this index and one more page, and return the exit code."""
    (folder / "index.md").write_text(f"# Index\n\n{index}\n")
    (folder / "other.md").write_text("---\norphan: true\n---\n# Other\n\n## Limits\n")
    return build.render(folder, folder / "html")


@pytest.mark.slow
@pytest.mark.parametrize(("target", "exit_code"), [("other.md#limits", 0), ("other.md#gone", 1), ("gone.md", 1), ("#gone", 1)])
def test_a_dead_link_fails_the_build(tmp_path: Path, target: str, exit_code: int) -> None:
    assert render(tmp_path, f"[link]({target})") == exit_code


@pytest.mark.slow
def test_each_checks_address_leads_to_its_section(tmp_path: Path) -> None:
    checks.write_pages(tmp_path / "checks")
    assert render(tmp_path, "\n\n".join(checks.index())) == 0
    rows = re.findall(r'<span id="([\w.]+)"></span><a [^>]*href="(.+?)#(.+?)"', (tmp_path / "html/index.html").read_text())
    assert {check for check, _page, _anchor in rows} == {check["id"] for role in checks.roles() for check in role.checks}
    for check, page, anchor in rows:
        section = (tmp_path / "html" / page).read_text().partition(f'<section id="{check}">')[2].partition("</section>")[0]
        assert section and (anchor == check or f'id="{anchor}"' in section), check


def sections(pattern: str) -> str:
    return "\n".join(block for check in checks.collection_checks() if check.matches(pattern) for block in checks.section(check))


def test_a_check_shows_its_own_thresholds_and_folds_its_expressions() -> None:
    prose, folded = sections("zookeeper.disk").split("<details>")
    assert "`zookeeper_disk_fail_ratio` = `0.95`" in prose
    assert "nsdb_disconnects_warn" not in prose
    assert "used_ratio >=" in folded and "used_ratio >=" not in prose


def test_each_playbook_shows_its_command() -> None:
    blocks = list(reference.playbooks())
    assert "## troubleshoot" in blocks
    for heading, text in zip(blocks[::2], blocks[1::2], strict=True):
        assert f"ansible-playbook midonet.diagnostics.{heading.removeprefix('## ')}" in text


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


def test_a_check_shows_the_fix_of_each_status() -> None:
    assert "On *fail*: " in sections("meta.host.answered") and "'fail'" not in sections("zookeeper.quorum")
