# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Upgrade the content of older records to the current format, so that the rest of the code knows only that one.

Record calls these functions as it reads a file, and the file stays as it is. They take untrusted data and leave its validation to the
caller. Current content is returned unchanged.
"""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Mapping
from functools import cache
from typing import Any, get_args, get_origin, get_type_hints, is_typeddict

from ....module_utils._host.collector.command import Output
from ..check_files.definition import Reporting, Traits
from ..host_access import NO_OUTPUT
from . import diagnosis as types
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


def upgrade_outputs(outputs: Outputs) -> Outputs:
    """Return a host's outputs as the current commands would have given them."""
    return _with_end_of_cleanup(_with_current_neutron_listing(outputs))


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


# ---- diagnosis.json

# The keys that format 3 renamed. A key is renamed only in the types that declare its new name.
_RENAMED_KEYS = {
    "asserts": "assertions",
    "bad": "outages",
    "broken": "crashed",
    "do": "action",
    "excused": "suppressed",
    "folded": "grouped_by",
    "former": "previous_value",
    "in_flux": "provisional",
    "item": "command_id",
    "judged": "checked",
    "left": "remaining_redundancy",
    "missed_by": "not_reached_by",
    "no_answer": "unresponsive",
    "not_judged": "not_checked",
    "partly_judged": "partly_checked",
    "prove": "proof",
    "server": "vm_id",
    "server_name": "vm_name",
    "zones": "tunnel_zones",
}
# The words that format 3 renamed, by the field that has them as its value or as its keys.
_RENAMED_WORDS = {
    "grouped_by": {"datum": "configured_value"},
    "state": {"configured": "not_tested"},
    "values": {"second_look": "confirmation"},
    "vms": {"hurt": "affected", "on_its_way": "transitional"},
}
_ADDED_TO_CAUSES: dict[str, Any] = {"details": [], "description": "", "quotes": []}
# The keys that were added within a format, with values that claim nothing. A cause's `impact` has no such value.
_ADDED_KEYS: dict[type, dict[str, Any]] = {
    types.Diagnosis: {
        "affected_vm_count": 0,
        "changes": [],
        "changes_source": "",
        "functions": [],
        "history": [],
        "ignored_waivers": [],
        "out_of_service": [],
        "provisional": [],
        "timeline": [],
        "tunnel_zones": [],
        "unexplained": [],
        "vms": {},
    },
    types.Coverage: {"scope": {"layers": [], "checks": [], "skipped_commands": [], "hosts_left_out": 0}},
    types.CauseEntry: _ADDED_TO_CAUSES,
    types.NumberedCause: {**_ADDED_TO_CAUSES, "is_new": False, "since": None, "look_for": ""},
    types.ImpactEntry: {
        "functions": {},
        "losses": [],
        "more_ports": [],
        "only_capacity": False,
        "projects": [],
        "remaining_redundancy": [],
    },
    types.AffectedVm: {"project": None, "vm_id": None, "vm_name": None},
    types.DifferenceEntry: {"weight": "remark"},
    types.RecentChange: {"previous_value": "", "time": None},
    types.UnknownGroup: {"missing_fields": {}},
    types.Verdict: {"tested_pairs": 0, "source": "live"},
    types.WarningGroup: {"details": []},
}

_field_types = cache(get_type_hints)


def upgrade_diagnosis(diagnosis: dict[str, Any]) -> dict[str, Any]:
    """Return the content of diagnosis.json in the current format. A diagnosis of an unknown format is returned unchanged."""
    version = diagnosis.get("format")
    lacks_added_key = not diagnosis.keys() >= _ADDED_KEYS[types.Diagnosis].keys()  # a new key does not change the format
    is_outdated = version in (1, 2, 3) or (version == types.FORMAT and lacks_added_key)
    if not is_outdated:
        return diagnosis
    return {**_upgrade_value(diagnosis, types.Diagnosis), "format": types.FORMAT}


def _upgrade_value(value: Any, declared_type: Any) -> Any:
    """Upgrade every entry within a part of a diagnosis. Following the types keeps free-form parts, such as facts, as they are."""
    if isinstance(value, list) and get_origin(declared_type) is list:
        [element_type] = get_args(declared_type)
        return [_upgrade_value(element, element_type) for element in value]
    if isinstance(value, dict) and is_typeddict(declared_type):
        return _upgrade_entry(value, declared_type)
    return value


def _upgrade_entry(entry: Mapping[str, Any], entry_type: type) -> dict[str, Any]:
    field_types = _field_types(entry_type)
    upgraded = dict(_ADDED_KEYS.get(entry_type, {}))
    for old_key, value in entry.items():
        key = _RENAMED_KEYS[old_key] if _RENAMED_KEYS.get(old_key) in field_types else old_key
        upgraded[key] = _upgrade_value(_with_renamed_words(key, value), field_types.get(key))
    lacks_state = entry_type is types.FindingEntry and "state" not in upgraded
    return _with_state(upgraded) if lacks_state else upgraded


def _with_state(finding: Mapping[str, Any]) -> dict[str, Any]:
    """Add the `state` of format 4 to an older finding, and remove the values that it replaces."""
    upgraded = {**finding, "state": _state_of(finding)}
    if isinstance(finding.get("values"), dict):
        upgraded["values"] = {name: value for name, value in finding["values"].items() if name not in ("confirmation", "thin_sample")}
    return upgraded


def _state_of(finding: Mapping[str, Any]) -> Any:
    """Work out a finding's state from the marks that it had before format 4."""
    values = as_dict(finding.get("values"))
    if "confirmation" in values:
        return values["confirmation"]
    if "thin_sample" in values:
        return "thin"
    if finding.get("status") != "unknown":
        return "transitional" if "transit" in values else "definite"
    if finding.get("message") != finding.get("reason"):
        return "no_evidence"
    is_about_traffic = "sample_hosts" in values or as_dict(finding.get("subject")).get("kind") == "flow"
    return "inconclusive" if is_about_traffic else "doubtful"


def _with_renamed_words(key: str, value: Any) -> Any:
    renamed = _RENAMED_WORDS.get(key)
    if renamed and isinstance(value, str):
        return renamed.get(value, value)
    if renamed and isinstance(value, dict):
        return {renamed.get(word, word): part for word, part in value.items()}
    return value
