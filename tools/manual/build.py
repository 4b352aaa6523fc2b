"""Build the manual in DIRECTORY/html, from docs/.

usage: python -m manual.build DIRECTORY
"""

from __future__ import annotations

import gc
import shutil
import sys
from pathlib import Path

from sphinx.cmd.build import build_main

from . import ansible_pages, checks, guides, plugin_pages


def write_sources(source: Path) -> None:
    """Copy the pages, and replace those of the plugins with antsibull-docs' richer ones."""
    guides.copy(source)
    reference = source / "reference"
    shutil.rmtree(reference / "modules")
    ansible_pages.write(reference / "ansible")
    (reference / "modules.md").write_text("\n\n".join([plugin_pages.INTRODUCTION, *ansible_pages.index(reference / "ansible")]), "utf-8")
    with (reference / "checks.md").open("a", encoding="utf-8") as index:
        index.write(checks.role_menu())


def render(source: Path, html: Path) -> int:
    """Run Sphinx and return its exit code. A dead link is a warning, and any warning is an error."""
    options = ["--quiet", "--fail-on-warning", "--nitpicky"]
    folders = ["--conf-dir", str(Path(__file__).parent), "--doctree-dir", str(source / ".doctrees")]
    return build_main([*options, *folders, str(source), str(html)])


def main(directory: Path) -> int:
    """Build from scratch, because an incremental build does not repeat its warnings."""
    gc.set_threshold(200_000)  # by default, Python keeps scanning the trees of the large pages
    source = directory / "source"
    html = directory / "html"
    for folder in (source, html):
        shutil.rmtree(folder, ignore_errors=True)
    write_sources(source)
    exit_code = render(source, html)
    if exit_code == 0:
        print(f"The manual: {(html / 'index.html').as_uri()}")
    return exit_code


if __name__ == "__main__":
    raise SystemExit(main(Path(sys.argv[1]).resolve()))
