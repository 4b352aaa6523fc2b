# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recover the options of a run's command line from its record."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any

from ..record.playbooks import RESTRICTED_OPTIONS
from ..record.record import Record


def command_line(record: Record) -> dict[str, Any]:
    """Return the options that the run was started with, by name, for use in the commands that reports suggest.

    Options that other playbooks would reject are dropped, and a later analysis ("judged_by") adds the files and thresholds that it was
    given, and may override the record directory. Inventories inside the record are dropped too, because a record is untrusted and an
    inventory can be a program.
    """
    record_directory = record.path.resolve()

    def is_trusted(inventory: object) -> bool:
        """Return whether the inventory is a printable path that leads outside the record, after resolving symbolic links."""
        if not isinstance(inventory, str) or not inventory.isprintable():
            return False
        return not Path(os.path.realpath(inventory)).is_relative_to(record_directory)

    of_analysis = record.run.judged_by.get("given")
    given = record.run.given | (of_analysis if isinstance(of_analysis, dict) else {})
    options = {name: value for name, value in given.items() if name.removeprefix("midonet_") not in RESTRICTED_OPTIONS}
    if record.original_run.options.checks and "midonet_checks" not in record.run.given:
        options["midonet_checks"] = []  # overrides the inventory's selection
    if "record_dir" in record.run.judged_by:
        options["midonet_record_dir"] = record.run.judged_by["record_dir"]
    inventories = options.get("inventory")
    options["inventory"] = list(filter(is_trusted, inventories)) if isinstance(inventories, list) else []
    return options
