# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Upgrade the content of older records to the current format, so that the rest of the code knows only that one.

Record calls these functions as it reads a file, and the file stays as it is. They take untrusted data and leave its validation to the
caller. Current content is returned unchanged.

The manifest's `format` is that of the whole record:

1. Its evidence may be compressed, although the first versions that wrote this format cannot read that.
2. An unnamed protocol is "ip/N", a check's proof has `hosts`, and a missing program is reported in one way.

A manifest that is written again gets the current format. The hosts' files never are, so they are upgraded whatever the format.
"""

from __future__ import annotations

import dataclasses
import json
import os
import re
from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ....module_utils._host.collector.command import COMMAND_NOT_FOUND, NOT_FOUND, Output
from ..check_files.definition import Reporting, Traits
from ..host_access import NO_OUTPUT
from .commands import only_in_round_2
from .manifest import FORMAT, Run
from .untrusted import as_dict

# A host's outputs, by (command ID, round).
Outputs = dict[tuple[str, int], Output]

_GENERATIONS = {"A": "legacy", "B": "v5"}


# ---- manifest.json

# midonet_since is left out, because a time such as 03:00 would now mean another day.
_VARIABLES_OF_QUESTION = ("midonet_vm", "midonet_from", "midonet_to", "midonet_service")
_KEYS_BY_SECTION = {"causes": Traits.__struct_fields__, "report": Reporting.__struct_fields__}
_RENAMED_THRESHOLDS = {"underlay_link_error_least": "underlay_loss_least"}
_BARE_PROTOCOL = re.compile(r"\s*0*([0-9]{1,3})(,fragment=\w+)?\s*", re.IGNORECASE)


def upgrade_manifest(manifest: Mapping[str, Any]) -> dict[str, Any]:
    """Return the content of manifest.json in the current layout. Its `format` still says how the file is stored."""
    stored_format = manifest.get("format")
    if not manifest or (isinstance(stored_format, int) and stored_format >= FORMAT):
        return dict(manifest)
    upgraded = _upgrade_settings(manifest)
    upgraded.pop("recheck", None)  # nothing reads it, and its local paths must not get into an anonymised copy
    if isinstance(manifest.get("judged_by"), dict):
        upgraded["judged_by"] = _upgrade_settings(manifest["judged_by"])
    if not manifest.get("question"):
        upgraded["question"] = _question_from_command_line(as_dict(manifest.get("given")))
    for key in ("given", "question"):
        if "midonet_service" in as_dict(upgraded.get(key)):
            upgraded[key] = _with_explicit_protocols(upgraded[key], "midonet_service")
    return upgraded


def _upgrade_settings(settings: Mapping[str, Any]) -> dict[str, Any]:
    """Upgrade the operator's thresholds, checks and expectations, of the run or of a later analysis."""
    upgraded = dict(settings)
    for key in settings.keys() & {"limits", "checks", "given"}:
        upgraded[key] = _with_current_thresholds(settings[key])
    if isinstance(upgraded.get("checks"), list):
        upgraded["checks"] = list(map(_upgrade_check_file, upgraded["checks"]))
    if isinstance(upgraded.get("expectations"), list):
        upgraded["expectations"] = [_with_explicit_protocols(entry, "service", "except_service") for entry in upgraded["expectations"]]
    return upgraded


def _with_current_thresholds(content: Any) -> Any:
    """Rename thresholds wherever they occur: as keys, and within a check's expressions and texts."""
    text = json.dumps(content)
    for old_name, name in _RENAMED_THRESHOLDS.items():
        text = re.sub(rf"\b{old_name}\b", name, text)
    return json.loads(text)


def _with_explicit_protocols(entry: Any, *keys: str) -> Any:
    """Write each bare protocol number under these keys as "ip/N". A key has one service, or a list of them."""
    if not isinstance(entry, dict):
        return entry
    upgraded = dict(entry)
    for key in entry.keys() & keys:
        upgraded[key] = list(map(_explicit_protocol, entry[key])) if isinstance(entry[key], list) else _explicit_protocol(entry[key])
    return upgraded


def _explicit_protocol(service: Any) -> Any:
    match = _BARE_PROTOCOL.fullmatch(str(service))
    return f"ip/{match[1]}{match[2] or ''}" if match else service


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
    """Give a check or check file its sections `causes` and `report` in the current layout, and drop the obsolete `depends_on`."""
    upgraded = dict(entry)
    upgraded.pop("depends_on", None)
    for section, keys in _KEYS_BY_SECTION.items():
        moved = {key: upgraded.pop(key) for key in keys if key in entry}
        if moved:
            upgraded[section] = moved | as_dict(entry.get(section))
    proof = dict(as_dict(as_dict(upgraded.get("report")).get("proof")))
    if "host" in proof:
        host = proof.pop("host")
        upgraded["report"] = {**upgraded["report"], "proof": {**proof, "hosts": [host] if host else []}}
    return upgraded


def _upgrade_generation(name: Any) -> Any:
    return _GENERATIONS.get(name, name) if isinstance(name, str) else name


# ---- the operator's checks that read a removed fact

# The fields that no other field can stand in for, by the list whose entries had them.
_REMOVED_FIELDS = {
    "facts.path_probes": ("protocol",),
    "fleet.agent_settings": ("taken_udp_ports",),
    "fleet.fabric_parts": ("reason",),
    "fleet.probe_coverage": ("reason", "tcp_hosts"),
    "fleet.probed_pairs": ("by_tcp",),
    "fleet.used_links": ("errors", "taken_by"),
}
_FIELD_OF_NEW_LIST = re.compile(r"(?:facts\.path_probes|fleet\.path_probe_plan)\.\w+")  # each was one object
_KEYS_OF_EXPRESSIONS = frozenset({
    "subjects", "name", "peer", "key", "where", "skip_when", "fails_when", "warns_when", "info_when", "unknown_when", "and", "when", "lost",
    "total", "minimum", "keeps", "rests_on", "cause", "effect", "match", "circumstantial", "except_hosts", "other_hosts", "settings",
    "split_by", "volatile", "hosts",
})  # fmt: skip
_IN_BRACES = re.compile(r"\{([^{}]*)\}")
_QUOTED = re.compile(r"""'[^']*'|"[^"]*\"""")


def with_usable_checks(manifest: Mapping[str, Any]) -> dict[str, Any]:
    """Return a manifest in which each check that reads a removed fact gives way to one that reports this.

    One such check would keep the whole record from being analysed. The result is not for storing, because it lacks the operator's text.
    """
    files = manifest.get("checks")
    if not isinstance(files, list):
        return dict(manifest)
    checks = (as_dict(check) for file in files for check in _as_list(as_dict(file).get("checks")))
    stand_ins = [_stand_in(check, fact) for check in checks if (fact := _removed_fact_in(check))]
    if not stand_ins:
        return dict(manifest)
    replaced = [check["id"] for check in stand_ins]
    # They get a file of their own, because the defaults of the operator's file may name fields that they lack.
    return {**manifest, "checks": [*(_without_checks(file, replaced) for file in files), {"checks": stand_ins}]}


def _removed_fact_in(check: Mapping[str, Any]) -> str:
    """Return the path of a removed fact that a check reads, or ""."""
    code = " ".join(_QUOTED.sub("", expression) for expression in _expressions_in(check))
    for path, fields in _REMOVED_FIELDS.items():
        before_field = r"(?<![\w.])" if check.get("subjects") == path else r"(?<![\w.])\w+\."  # the subject's, or that of a loop's item
        if path in code and (match := re.search(rf"{before_field}({'|'.join(fields)})\b", code)):
            return f"{path}.{match[1]}"
    return match[0] if (match := _FIELD_OF_NEW_LIST.search(code)) else ""


def _expressions_in(check: Mapping[str, Any]) -> Iterator[str]:
    """Yield the parts of a check that can name a field. In prose, those are in braces."""
    pending = list(check.items())
    while pending:
        key, value = pending.pop()
        if isinstance(value, dict):
            pending += value.items()
        elif isinstance(value, list):
            pending += [(key, element) for element in value]
        elif isinstance(value, str):
            yield from [value] if key in _KEYS_OF_EXPRESSIONS else _IN_BRACES.findall(value)


def _stand_in(check: Mapping[str, Any], fact: str) -> dict[str, Any]:
    return {
        **{key: check[key] for key in ("asserts", "role", "layer") if key in check},
        "id": check.get("id"),
        "subjects": "fleet",
        "subject": {"kind": "fleet"},
        "unknown_when": "True",
        "message": f"this check came with the record and reads {fact}, which no longer exists: see docs/start/install.md#upgrade",
    }


def _without_checks(file: Any, ids: Collection[Any]) -> Any:
    """Return a check file without these checks, and without the edges to them, which may ask for their values."""
    if not isinstance(as_dict(file).get("checks"), list):
        return file
    return {**file, "checks": [_without_edges(check, ids) for check in file["checks"] if as_dict(check).get("id") not in ids]}


def _without_edges(check: Any, ids: Collection[Any]) -> Any:
    for key in as_dict(check).keys() & {"explains", "explained_by"}:
        edges = []
        for edge in _as_list(check[key]):
            named = _as_list(as_dict(edge).get("checks"))
            if others := [name for name in named if name not in ids]:
                edges.append({**edge, "checks": others})
            elif not named:
                edges.append(edge)
        check = {**check, key: edges}
    return check


def _as_list(value: Any) -> list[Any]:
    return value if isinstance(value, list) else []


# ---- host.json


def upgrade_host_file(content: Mapping[str, Any]) -> dict[str, Any]:
    """Return the content of host.json with the current name of its MidoNet generation, and the current words for a timeout."""
    upgraded = dict(content)
    if "generation" in content:
        upgraded["generation"] = _upgrade_generation(content["generation"])
    if isinstance(content.get("reason"), str):
        upgraded["reason"] = re.sub("^no answer within", NO_OUTPUT, content["reason"])
    return upgraded


def commands_of_skipped_round(run: Run, rounds: Collection[int]) -> set[str]:
    """Return the IDs of the probes that an older record of smoke lacks, because it has only round 1."""
    is_finished_smoke = run.kind == "smoke" and not run.is_interrupted
    return only_in_round_2() if is_finished_smoke and set(rounds) == {1} else set()


# ---- evidence

_RULES = "topology.rules"
_FORMER_RULES = ("topology.machines", "topology.way")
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


def upgrade_for_replay(outputs: Mapping[tuple[str, int], Output]) -> Mapping[tuple[str, int], Output]:
    """Add an output for the command that lists chain rules, by joining those of the commands that locate and trace once ran instead.

    upgrade_outputs() leaves this out, because the findings of an analysis must cite the commands that the record has.
    """
    retired = [output for output in outputs.values() if output.command_id in _FORMER_RULES]
    if not retired or (_RULES, 1) in outputs:
        return outputs
    rules = dataclasses.replace(retired[0], command_id=_RULES, round=1, stdout="\n".join(output.stdout for output in retired))
    return {**outputs, (_RULES, 1): rules}
