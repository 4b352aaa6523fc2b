"""Test that the documentation matches the code: quotations, links and the table of options."""

import configparser
import re
import subprocess
from fnmatch import fnmatch
from pathlib import Path

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.options import OPTIONS

from tests.support.scenarios import schema

ROOT = Path(__file__).resolve().parents[3]
PAGES = sorted([*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md"), *ROOT.glob("roles/*/README.md")])
IDS = [str(page.relative_to(ROOT)) for page in PAGES]

QUOTATION = re.compile(r"^( *)<!-- from (\S+) -->\n\1```\w*\n(.*?)\n\1```$", re.MULTILINE | re.DOTALL)
LINK = re.compile(r"\]\((?!https?:)([^)#]+)(#[^)]*)?\)")
FENCE = re.compile(r"^ *```.*?^ *```$", re.MULTILINE | re.DOTALL)


@pytest.mark.parametrize("page", PAGES, ids=IDS)
def test_quotations_stand_in_the_file_they_name(page: Path) -> None:
    for indent, source, quotation in QUOTATION.findall(page.read_text()):
        lines = "\n".join(line.removeprefix(indent) for line in quotation.split("\n"))
        assert lines in (ROOT / source).read_text(), f"{page.name} quotes {source} wrongly:\n{lines}"


def test_quotations_are_found_at_all() -> None:
    assert sum(len(QUOTATION.findall(page.read_text())) for page in PAGES) >= 6


@pytest.mark.parametrize("page", PAGES, ids=IDS)
def test_links_lead_somewhere(page: Path) -> None:
    missing = [target for target, _anchor in LINK.findall(FENCE.sub("", page.read_text())) if not (page.parent / target).exists()]
    assert not missing


def test_the_pages_that_code_and_messages_name_exist() -> None:
    search = ["git", "grep", "-I", "--untracked", "--only-matching", "--extended-regexp", r"docs/[a-zA-Z0-9/_-]+\.md"]
    mentions = subprocess.run(search, cwd=ROOT, capture_output=True, text=True, check=False)
    if "not a git repository" in mentions.stderr:
        pytest.skip("this tree is not a git checkout")
    assert "plugins/" in mentions.stdout
    assert [line for line in mentions.stdout.splitlines() if not (ROOT / line.partition(":")[2]).exists()] == []


def is_in_the_tarball(path: Path) -> bool:
    ignored = yaml.safe_load((ROOT / "galaxy.yml").read_text())["build_ignore"]
    relative = path.resolve().relative_to(ROOT)
    return not any(fnmatch(str(part), pattern) for part in (relative, *relative.parents[:-1]) for pattern in ignored)


def test_the_tarball_links_to_nothing_that_it_lacks() -> None:
    shipped = filter(is_in_the_tarball, PAGES)
    targets = [page.parent / target for page in shipped for target, _anchor in LINK.findall(FENCE.sub("", page.read_text()))]
    assert targets
    assert [target for target in targets if not is_in_the_tarball(target)] == []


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


def test_each_row_of_behaviour_is_held_by_a_test() -> None:
    surprises, _heading, _fixes = (ROOT / "docs/behaviour.md").read_text().partition("\n## ")
    rows = [line for line in surprises.splitlines() if line.startswith("| ")][2:]
    tests = {name for path in (ROOT / "tests").rglob("test_*.py") for name in re.findall(r"def (test_\w+)", path.read_text())}
    tests |= {name.rpartition("/")[2] for name in schema.load_all()}
    named = [re.findall(r"`([\w-]+)` \|$", row) for row in rows]
    assert len(named) > 10
    assert all(len(names) == 1 and names[0] in tests for names in named), named
