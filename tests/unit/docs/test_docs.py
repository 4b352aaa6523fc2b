# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that the documentation matches the code: quotations, links and the table of options."""

from __future__ import annotations

import configparser
import re
import subprocess
from fnmatch import translate
from pathlib import Path

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.options import OPTIONS

from tests.support import ROOT

PAGES = sorted([*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md"), *ROOT.glob("roles/*/README.md")])
NOTES = sorted(page for folder in ("tests", "testbed", "tools") for page in ROOT.glob(f"{folder}/**/*.md"))
IDS = [str(page.relative_to(ROOT)) for page in PAGES]

# A code block after the comment <!-- from FILE -->.
QUOTATION = re.compile(r"^( *)<!-- from (\S+) -->\n\1```\w*\n(.*?)\n\1```$", re.MULTILINE | re.DOTALL)
LINK = re.compile(r"\]\((?!https?:)([^)#]+)(#[^)]*)?\)")
CODE_BLOCK = re.compile(r"^ *```.*?^ *```$", re.MULTILINE | re.DOTALL)
NOT_IN_TARBALL = re.compile("|".join(map(translate, yaml.safe_load((ROOT / "galaxy.yml").read_text())["build_ignore"])))


def linked_files(page: Path) -> list[Path]:
    """Return the targets of a page's relative links."""
    return [page.parent / target for target, _anchor in LINK.findall(CODE_BLOCK.sub("", page.read_text()))]


@pytest.mark.parametrize("page", PAGES, ids=IDS)
def test_each_quotation_matches_the_file_that_it_names(page: Path) -> None:
    for indent, source, quotation in QUOTATION.findall(page.read_text()):
        lines = "\n".join(line.removeprefix(indent) for line in quotation.split("\n"))
        assert lines in (ROOT / source).read_text(), f"{page.name} quotes {source} wrongly:\n{lines}"


def test_the_pattern_for_quotations_finds_some() -> None:
    assert sum(len(QUOTATION.findall(page.read_text())) for page in PAGES) >= 6


@pytest.mark.parametrize("page", PAGES, ids=IDS)
def test_each_linked_file_exists(page: Path) -> None:
    assert [file for file in linked_files(page) if not file.exists()] == []


def test_the_pages_and_tests_that_code_and_messages_name_exist() -> None:
    paths = ["-e", r"docs/[a-zA-Z0-9/_-]+\.md", "-e", r"tests/[a-z/_]+/test_\w+\.py", "--", ":!tests/unit/tools"]
    search = ["git", "grep", "-I", "--untracked", "--only-matching", "--extended-regexp", *paths]
    mentions = subprocess.run(search, cwd=ROOT, capture_output=True, text=True, check=False)
    if "not a git repository" in mentions.stderr:
        pytest.skip("this tree is not a git checkout")
    assert "plugins/" in mentions.stdout
    assert [line for line in mentions.stdout.splitlines() if not (ROOT / line.partition(":")[2]).exists()] == []


def is_in_the_tarball(path: Path) -> bool:
    relative = path.resolve().relative_to(ROOT)
    return not any(NOT_IN_TARBALL.match(str(file_or_folder)) for file_or_folder in (relative, *relative.parents[:-1]))


def test_the_tarball_links_to_nothing_that_it_lacks() -> None:
    shipped = filter(is_in_the_tarball, PAGES)
    targets = [file for page in shipped for file in linked_files(page)]
    assert targets
    assert [target for target in targets if not is_in_the_tarball(target)] == []


@pytest.mark.parametrize("page", NOTES, ids=[str(page.relative_to(ROOT)) for page in NOTES])
def test_the_links_and_quotations_of_the_developers_notes_hold(page: Path) -> None:
    test_each_linked_file_exists(page)
    test_each_quotation_matches_the_file_that_it_names(page)


def test_the_table_of_options_is_complete() -> None:
    table = (ROOT / "docs/reference/options.md").read_text()
    first_cells = [row.split("|")[1] for row in table.splitlines() if row.startswith("| `")]
    assert {name for cell in first_cells for name in re.findall(r"`(midonet_\w+)`", cell)} == set(OPTIONS)


def test_the_installed_collection_has_the_settings_of_the_clone() -> None:
    def settings(path: str) -> dict[str, dict[str, str]]:
        parser = configparser.ConfigParser(interpolation=None)
        parser.read(ROOT / path)
        return {section: dict(parser[section]) for section in parser.sections()}

    of_clone = settings("ansible.cfg")
    del of_clone["defaults"]["collections_path"]
    assert settings("docs/examples/ansible.cfg") == of_clone
    assert is_in_the_tarball(ROOT / "docs/examples/ansible.cfg")


def test_the_service_has_its_own_directory_for_shared_ssh_connections() -> None:
    unit = (ROOT / "docs/examples/monitoring/midonet-diagnostics.service").read_text()
    assert re.search(r"(?m)^Environment=ANSIBLE_SSH_CONTROL_PATH_DIR=%t/", unit)


def test_each_row_of_the_notes_on_behaviour_names_a_test_or_scenario_that_exists() -> None:
    first_section = (ROOT / "tests/recorded/BEHAVIOUR.md").read_text().partition("\n## ")[0]
    _heading, _rule, *rows = (line for line in first_section.splitlines() if line.startswith("| "))
    last_cells = {row.rsplit("|", 2)[1].strip(" `") for row in rows}
    tests = {name for path in ROOT.glob("tests/**/test_*.py") for name in re.findall(r"def (test_\w+)", path.read_text())}
    scenario_files = [*ROOT.glob("tests/scenarios/*.yml"), *ROOT.glob("tests/scenarios/recorded/*.yml")]
    scenarios = {name for path in scenario_files for name in re.findall(r"(?m)^([\w.-]+):", path.read_text())}
    assert len(rows) > 10
    assert last_cells - tests - scenarios == set()
