"""Build the manual in DIRECTORY/html, from docs/ and the generated reference.

usage: python -m manual.build DIRECTORY
"""

from __future__ import annotations

import gc
import shutil
import sys
from pathlib import Path

from sphinx.cmd.build import build_main

from . import ansible_pages, checks, guide_steps, guides, reference


def write_sources(source: Path) -> None:
    """Copy the guides, and append the generated text to the pages that introduce it."""
    guides.copy(source)
    ansible_pages.write(source / "reference/ansible")
    checks.write_pages(source / "reference/checks")
    generated = {
        "reference/checks.md": checks.index(),
        "reference/diagnosis.md": reference.diagnosis(),
        "reference/fleet-facts.md": reference.fleet_facts(),
        "reference/guide.md": guide_steps.index(),
        "reference/modules.md": ansible_pages.index(source / "reference/ansible"),
        "reference/playbooks.md": reference.playbooks(),
    }
    for name, blocks in generated.items():
        page = source / name
        page.write_text("\n\n".join([page.read_text("utf-8"), *blocks]), "utf-8")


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
