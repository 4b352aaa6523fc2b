# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Healthy fleets that are set up differently from the simulator's default.

healthy_variants.yml defines them by name, with these keys:

title       what is unusual
generation  legacy or v5, if the variant applies to only one
changes     a list; each has `hosts` ("all", "agent", a group or a host's name) and a change to each of these hosts, called H:
              set, to, append, value    changes the model, as in ../faults
              command                   changes the output of this command, with the keys of output_edits.py
"""

from __future__ import annotations

import random
from collections.abc import Iterable
from functools import cache
from pathlib import Path
from typing import Any

import yaml

from simulator import inject
from simulator.model import Fleet, Generation, Host


@cache
def every() -> dict[str, dict[str, Any]]:
    found: dict[str, dict[str, Any]] = yaml.safe_load(Path(__file__).with_suffix(".yml").read_text("utf-8"))
    return found


def names(generation: Generation) -> list[str]:
    """Return the names of the variants that apply to a generation."""
    return [name for name, one in every().items() if one.get("generation", generation) == generation]


def lay(fleet: Fleet, name: str) -> None:
    """Apply the variant to the fleet."""
    rng = random.Random(f"peculiar {fleet.seed} {name}")
    for change in every()[name]["changes"]:
        if change["hosts"] == "fleet":
            setattr(fleet, change["set"], change["to"])
            continue
        for host in hosts_in(fleet, change["hosts"]):
            inject.apply(fleet, {**change, "host": "H"}, {"H": host}, rng)


def hosts_in(fleet: Fleet, group: str) -> Iterable[Host]:
    """Return the hosts that the key `hosts` of a change names."""
    if group in fleet.hosts:
        return [fleet.hosts[group]]
    return list(fleet.hosts.values()) if group == "all" else fleet.agents if group == "agent" else fleet.of(group)
