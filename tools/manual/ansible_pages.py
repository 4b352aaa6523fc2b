"""The pages of modules, plugins and roles, from antsibull-docs."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

from .markup import menu, table

# antsibull-docs assumes a collection on Galaxy with a public repository. Its install command would not install this one.
_GALAXY_NOTE = re.compile(r"^    This [\w ]+ is part of the .*?^    To install it.*?\n", re.MULTILINE | re.DOTALL)
_INSTALL_NOTE = "    :doc:`Install the collection </start/install>` from its tarball.\n"
_REPOSITORY_LINKS = "\n.. Extra links\n"
_COMMON_VALUES = re.compile(r"^Common return values are documented .*", re.MULTILINE)
_TITLE = re.compile(r"^midonet\.diagnostics\.(\w+) (\w+): (.*)", re.MULTILINE)
# The theme has its own table of contents.
_CONTENTS = re.compile(r"^\.\. contents::\n(?: +:.*\n)*", re.MULTILINE)
_HEADINGS = {
    "module": "Modules",
    "filter": "Filters",
    "role": "Roles",
    "inventory": "Inventory plugin",
    "callback": "Callbacks",
    "internal": "Internal modules",
}


def write(folder: Path) -> None:
    """Write one page for each module, plugin and role."""
    folder.mkdir(mode=0o700)  # antsibull-docs refuses a folder that others can write
    options = ["--use-current", "--squash-hierarchy", "--fail-on-error", "--dest-dir", str(folder)]
    subprocess.run(["antsibull-docs", "collection", *options, "midonet.diagnostics"], stdin=subprocess.DEVNULL, check=True)
    (folder / "index.rst").unlink()
    for page in folder.glob("*.rst"):
        text = page.read_text("utf-8").partition(_REPOSITORY_LINKS)[0]
        text = _GALAXY_NOTE.sub(_INSTALL_NOTE, text)
        text = _COMMON_VALUES.sub("", text)
        text = text.replace(" -- ", ": ", 1)  # in the title
        if "galaxy.ansible.com" in text:
            raise SystemExit(f"{page.name} still points to Ansible Galaxy")
        page.write_text(_CONTENTS.sub("", text), "utf-8")


def index(folder: Path) -> Iterator[str]:
    """Yield a table and a menu for each kind of page."""
    groups: dict[str, list[tuple[str, str, str]]] = {group: [] for group in _HEADINGS}
    for page in sorted(folder.glob("*.rst")):
        if title := _TITLE.search(page.read_text("utf-8")):
            name, kind, summary = title.groups()
            group = "internal" if summary.endswith("(internal)") else kind
            groups[group].append((name, f"{folder.name}/{page.name}", summary))
    for group, pages in groups.items():
        yield f"## {_HEADINGS[group]}"
        yield table(("name", "purpose"), [(f"[{name}]({path})", summary) for name, path, summary in pages])
        yield menu(f"{name} ({group}) <{path}>" for name, path, _summary in pages)
