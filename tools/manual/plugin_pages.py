"""The reference of modules, plugins and roles in plain Markdown, from ansible-doc. The site has ansible_pages.py in its place."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any

from generated import ROOT

from .markup import table

INTRODUCTION = """\
# Modules, plugins and roles

`ansible-doc midonet.diagnostics.NAME` shows the same text, with `-t filter`, `-t role`, `-t inventory` or `-t callback` where needed.
Internal modules are only for our playbooks and roles, and may change in any release."""

_HEADINGS = {"module": "Modules", "filter": "Filters", "inventory": "Inventory plugin", "callback": "Callbacks"}
# Ansible's markup, such as O(name). A backslash escapes a parenthesis.
_MARKUP = re.compile(r"\b(RV|[BCEILMOPRUV])\(((?:\\.|[^\\)])*)\)")


def pages() -> dict[str, Iterable[str]]:
    """Return the blocks of the index and of each public plugin's page, by their paths below docs/reference."""
    documented = _metadata()
    index = [INTRODUCTION]
    found: dict[str, Iterable[str]] = {"modules.md": index}
    for kind, heading in _HEADINGS.items():
        rows = []
        for full_name, plugin in sorted(documented[kind].items()):
            summary = plugin["doc"]["short_description"]
            if not summary.endswith("(internal)"):
                name = full_name.rpartition(".")[2]
                found[f"modules/{name}.md"] = _page(full_name, kind, plugin)
                rows.append((f"[{name}](modules/{name}.md)", summary))
        index += [f"## {heading}", table(("name", "purpose"), rows)]
    roles = {name.rpartition(".")[2]: role["entry_points"]["main"]["short_description"] for name, role in documented["role"].items()}
    rows = [(f"[{name}](../../roles/{name}/README.md)", text) for name, text in sorted(roles.items())]
    index += ["## Roles", table(("name", "purpose"), rows)]
    return found


def _metadata() -> dict[str, Any]:
    """Return the documentation of all plugins by kind and name, with the fragments merged in."""
    command = [str(Path(sys.executable).with_name("ansible-doc")), "--metadata-dump", "midonet.diagnostics"]
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".build")}
    dumped = subprocess.run(command, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if dumped.returncode:
        raise SystemExit(dumped.stderr)
    return dict(json.loads(dumped.stdout)["all"])


def _page(name: str, kind: str, plugin: Mapping[str, Any]) -> Iterator[str]:
    doc = plugin["doc"]
    yield f"# {name} ({kind})"
    yield f"{doc['short_description']}."
    yield _bullets(doc["description"])
    if doc.get("requirements"):
        yield from ("## Requirements", _bullets(doc["requirements"]))
    if doc.get("options"):
        yield from ("## Options", table(("option", "type", "meaning"), _rows(doc["options"])))
    if doc.get("notes"):
        yield from ("## Notes", _bullets(doc["notes"]))
    if plugin.get("examples"):
        yield from ("## Examples", f"```yaml\n{plugin['examples'].strip()}\n```")
    if plugin.get("return"):
        yield from ("## Return values", table(("key", "type", "meaning"), _rows(plugin["return"])))


def _rows(entries: Mapping[str, Any], prefix: str = "") -> Iterator[tuple[str, str, str]]:
    """Yield the path, type and description of each option or return value, recursively."""
    for name, entry in sorted(entries.items()):
        kind = entry.get("type", "str") + (f" of {entry['elements']}" if "elements" in entry else "")
        yield f"`{prefix}{name}`", kind, " ".join([*_paragraphs(entry["description"]), *_constraints(entry)])
        nested = entry.get("contains") or entry.get("suboptions") or {}
        yield from _rows(nested, f"{prefix}{name}{'[]' if entry.get('type') == 'list' else ''}.")


def _constraints(option: Mapping[str, Any]) -> Iterator[str]:
    if option.get("required"):
        yield "Required."
    if option.get("default") is not None:
        yield f"Default: `{json.dumps(option['default'])}`."
    listed = {
        "Choices": list(option.get("choices", ())),
        "Aliases": option.get("aliases", ()),
        "Environment": [variable["name"] for variable in option.get("env", ())],
        "In ansible.cfg": [f"[{setting['section']}] {setting['key']}" for setting in option.get("ini", ())],
    }
    for label, values in listed.items():
        if values:
            yield f"{label}: {', '.join(f'`{value}`' for value in values)}."


def _bullets(text: str | list[str]) -> str:
    return "\n".join(f"- {paragraph}" for paragraph in _paragraphs(text))


def _paragraphs(text: str | list[str]) -> list[str]:
    return [to_markdown(paragraph) for paragraph in ([text] if isinstance(text, str) else text)]


def to_markdown(text: str) -> str:
    """Convert a paragraph in Ansible's markup to one line of Markdown."""
    return _MARKUP.sub(_replacement, " ".join(text.split()))


def _replacement(match: re.Match[str]) -> str:
    kind, content = match[1], re.sub(r"\\(.)", r"\1", match[2])
    label, _comma, target = content.partition(",")
    if kind in ("O", "RV"):
        content = re.sub(r"^(?:ignore|[\w.]+#\w+):", "", content)
    elif kind == "P":
        content = content.partition("#")[0]
    prose = {"B": f"**{content}**", "I": f"*{content}*", "L": f"[{label}]({target.strip()})", "R": label, "U": f"<{content}>"}
    return prose.get(kind, f"`` {content} ``" if "`" in content else f"`{content}`")
