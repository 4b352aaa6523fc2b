"""Turn docs/ into Sphinx sources. The guides stay plain Markdown, with links that work in a clone."""

from __future__ import annotations

import os
import re
import shutil
from functools import partial
from pathlib import Path

from generated import ROOT

from .markup import menu

DOCS = ROOT / "docs"
_LINK_TARGET = re.compile(r"(?<=\]\()(?!https?:)[^)#]+")
_LISTED_PAGE = re.compile(r"^[-|] \[.*?\]\((\S+)\.md\)", re.MULTILINE)
_LANGUAGES = {".cfg": "ini", ".ini": "ini", ".py": "python", ".sh": "sh", ".yml": "yaml"}


def copy(source: Path) -> None:
    """Copy all pages and pictures. Each README becomes an index, with a menu of the pages that it lists."""
    shutil.copytree(DOCS, source, ignore=shutil.ignore_patterns("*.md", "examples"))
    for page in DOCS.rglob("*.md"):
        text = _LINK_TARGET.sub(partial(_site_link, page, source), page.read_text("utf-8"))
        if page.name == "README.md":
            text += _menus(text)
        (source / _site_path(page)).write_text(text, "utf-8")


def _site_path(file: Path) -> Path:
    path = file.relative_to(DOCS)
    return path.with_name("index.md") if path.name == "README.md" else path


def _menus(index: str) -> str:
    """Render a menu for each section of an index, or a single one if it has no sections."""
    sections = index.split("\n## ")[1:]
    if not sections:
        return menu(_LISTED_PAGE.findall(index))
    return "".join(menu(_LISTED_PAGE.findall(section), caption=section.splitlines()[0]) for section in sections)


def _site_link(page: Path, source: Path, link: re.Match[str]) -> str:
    """Return a link's target in the site. Leave a dead link for Sphinx to report."""
    target = (page.parent / link[0]).resolve()
    if not target.is_file():
        return link[0]
    is_copied = target.is_relative_to(DOCS) and target.suffix in (".md", ".png", ".svg")
    path = _site_path(target) if is_copied else _write_listing(target, source)
    return os.path.relpath(path, _site_path(page).parent)


def _write_listing(file: Path, source: Path) -> Path:
    """Give an example or source file a page, so that the site works away from the clone. Returns its path in the site."""
    name = file.relative_to(ROOT)
    path = Path("files", "-".join(name.parts) + ".md")
    head = f"---\norphan: true\nnosearch: true\n---\n# {file.name}\n\n`{name}`\n\n"
    listing = f"````{_LANGUAGES.get(file.suffix, 'text')}\n{file.read_text('utf-8')}\n````\n"
    (source / path).parent.mkdir(exist_ok=True)
    (source / path).write_text(head + listing, "utf-8")
    return path
