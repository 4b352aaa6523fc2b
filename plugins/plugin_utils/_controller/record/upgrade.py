# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Upgrade the content of older records to the current format, so that the rest of the code knows only that one.

Record calls these functions as it reads a file, and the file stays as it is. They take untrusted data and leave its validation to the
caller. Current content is returned unchanged.
"""

from __future__ import annotations

import dataclasses
import os
import re
from collections.abc import Mapping
from typing import Any

from ....module_utils._host.collector.command import COMMAND_NOT_FOUND, NOT_FOUND, Output
from ..check_files.definition import Reporting, Traits
from ..host_access import NO_OUTPUT
from .untrusted import as_dict

# A host's outputs, by (command ID, round).
Outputs = dict[tuple[str, int], Output]

_GENERATIONS = {"A": "legacy", "B": "v5"}


# ---- manifest.json

# midonet_since is left out, because a time such as 03:00 would now mean another day.
_VARIABLES_OF_QUESTION = ("midonet_vm", "midonet_from", "midonet_to", "midonet_service")
_KEYS_BY_SECTION = {"causes": Traits.__struct_fields__, "report": Reporting.__struct_fields__}


def upgrade_manifest(manifest: Mapping[str, Any]) -> dict[str, Any]:
    """Return the content of manifest.json with the question of locate or trace, and with the operator's checks in the current layout."""
    upgraded = dict(manifest)
    if not manifest.get("question"):
        upgraded["question"] = _question_from_command_line(as_dict(manifest.get("given")))
    if isinstance(manifest.get("checks"), list):
        upgraded["checks"] = list(map(_upgrade_check_file, manifest["checks"]))
    return upgraded


def _question_from_command_line(given: Mapping[str, Any]) -> dict[str, str]:
    return {name: str(given[name]) for name in _VARIABLES_OF_QUESTION if isinstance(given.get(name), str | int)}


def _upgrade_check_file(file: Any) -> Any:
    if not isinstance(file, dict):
        return file
    upgraded = _with_sections(file)
    if isinstance(file.get("checks"), list):
        upgraded["checks"] = list(map(_upgrade_check, file["checks"]))
    return upgraded


def _upgrade_check(check: Any) -> Any:
    if not isinstance(check, dict):
        return check
    upgraded = _with_sections(check)
    if isinstance(check.get("generations"), list):
        upgraded["generations"] = list(map(_upgrade_generation, check["generations"]))
    return upgraded


def _with_sections(entry: Mapping[str, Any]) -> dict[str, Any]:
    """Move the keys of a flat check or check file under `causes` and `report`, and drop the obsolete `depends_on`."""
    upgraded = dict(entry)
    upgraded.pop("depends_on", None)
    for section, keys in _KEYS_BY_SECTION.items():
        moved = {key: upgraded.pop(key) for key in keys if key in entry}
        if moved:
            upgraded[section] = moved | as_dict(entry.get(section))
    return upgraded


def _upgrade_generation(name: Any) -> Any:
    return _GENERATIONS.get(name, name) if isinstance(name, str) else name


# ---- host.json


def upgrade_host_file(content: Mapping[str, Any]) -> dict[str, Any]:
    """Return the content of host.json with the current name of its MidoNet generation, and the current words for a timeout."""
    upgraded = dict(content)
    if "generation" in content:
        upgraded["generation"] = _upgrade_generation(content["generation"])
    if isinstance(content.get("reason"), str):
        upgraded["reason"] = re.sub("^no answer within", NO_OUTPUT, content["reason"])
    return upgraded


# ---- evidence

_NEUTRON = "topology.neutron"
_NEUTRON_ERRORS = {
    "Neutron does not answer": "Neutron does not respond",
    "Neutron did not answer": "Neutron did not respond",
    "Neutron answered HTTP": "Neutron returned HTTP",
    "Neutron's objects got no answer": "Neutron's objects got no response",
}
_PROGRAM_BY_OLD_ERROR = {
    "Python is not installed": "python3",
    "no tool for TCP here": "nc",
    "curl is not installed": "curl",
    "cannot enter the container without nsenter": "nsenter",
    "cannot enter the container without setpriv": "setpriv",
    "legacy iptables tables are loaded, but": "iptables-legacy-save",
}


def upgrade_outputs(outputs: Outputs) -> Outputs:
    """Return a host's outputs as the current commands would have given them."""
    outputs = _with_end_of_cleanup(_with_current_neutron_listing(outputs))
    return {key: _with_current_missing_program(output) for key, output in outputs.items()}


def _with_current_missing_program(output: Output) -> Output:
    """Report a missing program in the one way that the collector has now."""
    if output.stdout == "# tc is not installed\n":
        return dataclasses.replace(output, state="failed", exit_code=COMMAND_NOT_FOUND, stdout="", stderr=f"{NOT_FOUND}tc\n")
    for old_error, program in _PROGRAM_BY_OLD_ERROR.items():
        if output.stderr.startswith(old_error):
            exit_code = COMMAND_NOT_FOUND if output.exit_code == os.EX_UNAVAILABLE else output.exit_code
            return dataclasses.replace(output, exit_code=exit_code, stderr=f"{NOT_FOUND}{program}\n" + output.stderr.partition("\n")[2])
    return output


def _with_current_neutron_listing(outputs: Outputs) -> Outputs:
    """Move the listing of Neutron's objects from round 2 to round 1, and reword the errors by which an outage is recognised."""
    listing = outputs.get((_NEUTRON, 1)) or outputs.get((_NEUTRON, 2))
    if listing is None:
        return outputs
    error = listing.stderr
    for old_words, new_words in _NEUTRON_ERRORS.items():
        error = error.replace(old_words, new_words)
    others = {key: output for key, output in outputs.items() if output.command_id != _NEUTRON}
    return {**others, (_NEUTRON, 1): dataclasses.replace(listing, round=1, stderr=error)}


def _with_end_of_cleanup(outputs: Outputs) -> Outputs:
    """Rename the last section of vm.undo from "undone" to "end", which confirms that no opt-in tool is left.

    "undone" did not cover debug logging, so the cleanup stays unconfirmed if that tool was started.
    """
    keys_by_command = {command_id: (command_id, round_number) for command_id, round_number in outputs}
    if "vm.undo" not in keys_by_command or "vm.debug" in keys_by_command:
        return outputs
    key = keys_by_command["vm.undo"]
    stdout = re.sub("^### undone$", "### end", outputs[key].stdout, flags=re.MULTILINE)
    return {**outputs, key: dataclasses.replace(outputs[key], stdout=stdout)}
