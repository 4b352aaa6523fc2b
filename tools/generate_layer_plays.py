#!/usr/bin/env python3
"""Copy the plays of the layers from troubleshoot.yml, where readers look for them, to the file that smoke.yml imports."""

from __future__ import annotations

from generated import ROOT, update

HEAD = "---\n# Check layer by layer, bottom to top. `make generate` copies these plays from troubleshoot.yml.\n"


def layer_plays() -> str:
    """The plays that run a role, as they are written."""
    _head, *plays = (ROOT / "playbooks/troubleshoot.yml").read_text("utf-8").split("\n- name: ")
    return HEAD + "".join(f"\n- name: {play}" for play in plays if "import_role" in play)


if __name__ == "__main__":
    raise SystemExit(update({ROOT / "playbooks/_check_layers.yml": layer_plays()}))
