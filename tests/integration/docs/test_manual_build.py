# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Sphinx builds the manual's pages, and refuses dead links. `make docs` builds the whole site."""

from __future__ import annotations

import re
import shutil
from pathlib import Path

import pytest
from manual import build, checks, guides

pytestmark = pytest.mark.filterwarnings("ignore::PendingDeprecationWarning:myst_parser")


def render(folder: Path, index: str) -> int:
    """Build a site of this index and of other.md, which has the section Limits, and return the exit code."""
    (folder / "index.md").write_text(f"# Index\n\n{index}\n")
    (folder / "other.md").write_text("---\norphan: true\n---\n# Other\n\n## Limits\n")
    return build.render(folder, folder / "html")


@pytest.mark.parametrize(("target", "exit_code"), [("other.md#limits", 0), ("other.md#gone", 1), ("gone.md", 1), ("#gone", 1)])
def test_a_dead_link_fails_the_build(tmp_path: Path, target: str, exit_code: int) -> None:
    assert render(tmp_path, f"[link]({target})") == exit_code


def test_the_index_has_an_anchor_for_each_check_that_links_to_its_section(tmp_path: Path) -> None:
    shutil.copytree(guides.DOCS / "reference/checks", tmp_path / "checks")
    _introduction, *tables = checks.index()
    assert render(tmp_path, "\n\n".join([*tables, checks.role_menu()])) == 0
    links = re.findall(r'<span id="([\w.]+)"></span><a [^>]*href="(.+?)#(.+?)"', (tmp_path / "html/index.html").read_text())
    assert {check for check, _page, _anchor in links} == {check["id"] for role in checks.roles() for check in role.checks}
    for check, page, anchor in links:
        section = (tmp_path / "html" / page).read_text().partition(f'<section id="{check}">')[2].partition("</section>")[0]
        assert section and (anchor == check or f'id="{anchor}"' in section), check
