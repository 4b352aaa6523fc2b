# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Healthy fleets that are set up in another way than the simulator's own. healthy_variants.yml holds them, by name:

title       what is unusual
generation  legacy or v5, when it exists in one only
changes     hosts: "all", "agent", a group or the name of a host, and what changes on each of them, H:
              set, to, append, value    the model, as in ../faults
              item                      what hosts print (a pattern takes several items):
                says                      instead
                adds                      in addition
                regex                     pairs of a pattern (^ and $ are ends of lines) and its replacement
                nodes                     changes to the objects of topology.nsdb (nsdb_edits.py)
                fails                     nothing but this complaint
                round                     only in this round
"""

from __future__ import annotations

import random
import re
from collections.abc import Iterable, Mapping
from fnmatch import fnmatchcase
from functools import cache
from pathlib import Path
from typing import Any

import yaml

from simulator import inject, nsdb_edits
from simulator.model import Fleet, Generation, Host


@cache
def every() -> dict[str, dict[str, Any]]:
    found: dict[str, dict[str, Any]] = yaml.safe_load(Path(__file__).with_suffix(".yml").read_text("utf-8"))
    return found


def names(generation: Generation) -> list[str]:
    """Those that exist in a generation."""
    return [name for name, one in every().items() if one.get("generation", generation) == generation]


def lay(fleet: Fleet, name: str) -> None:
    """Apply the variant to the fleet."""
    rng = random.Random(f"peculiar {fleet.seed} {name}")
    for change in every()[name]["changes"]:
        if change["hosts"] == "fleet":
            setattr(fleet, change["set"], change["to"])
            continue
        for host in _hosts(fleet, change["hosts"]):
            inject.apply(fleet, {**change, "host": "H"}, {"H": host}, rng)


def _hosts(fleet: Fleet, group: str) -> Iterable[Host]:
    if group in fleet.hosts:
        return [fleet.hosts[group]]
    return list(fleet.hosts.values()) if group == "all" else fleet.agents if group == "agent" else fleet.of(group)


def edited(command_id: str, said: tuple[str, str, int], edits: Iterable[Mapping[str, Any]], round: int) -> tuple[str, str, int]:
    """Apply a host's edits to a command's output."""
    text, complaint, code = said
    for edit in edits:
        if fnmatchcase(command_id, edit["item"]) and edit.get("round", round) == round:
            if "fails" in edit:
                text, complaint, code = "", edit["fails"], 1
            if "says" in edit:
                text, complaint, code = edit["says"], "", 0
            for pattern, new in edit.get("regex", ()):
                text = re.sub(pattern, new, text, flags=re.MULTILINE)
            if "nodes" in edit:
                text = nsdb_edits.edited(text, edit["nodes"])
            text += edit.get("adds", "")
    return text, complaint, code
