# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Load a run's options, thresholds, waivers and custom checks."""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

import yaml
from ansible import constants as C
from ansible import context
from ansible.utils.vars import load_extra_vars

from ..checks import Check, load_limits, load_waivers, with_given
from ..record.record import Record
from ..report.confirm import ANSIBLE_OPTIONS
from ..run import pipeline
from ..run.connections import WAIVABLE
from ..texts import count
from . import common, display, layers
from . import options as public
from .base import BaseAction
from .errors import UserError

_BUILTIN_TAGS = {"all", "always", "never", "tagged", "untagged"}


def layers_of_run(task_vars: Mapping[str, Any], options: Mapping[str, Any]) -> list[str]:
    """The roles selected by midonet_layers, --tags and --skip-tags. The report role is always included."""
    tags = set(task_vars.get("ansible_run_tags") or ())
    for tag in sorted(tags - set(layers.LAYERS) - _BUILTIN_TAGS):
        # Unknown tags may belong to an importing playbook, so only likely typos are rejected.
        suggestion = public.did_you_mean(tag, layers.LAYERS)
        if suggestion:
            raise UserError(f"--tags {tag}: there is no such layer{suggestion}")
    chosen = set(options["layers"] or layers.LAYERS)
    tagged_layers = tags & set(layers.LAYERS)
    if tagged_layers:
        chosen &= tagged_layers
    chosen -= set(task_vars.get("ansible_skip_tags") or ())
    return [role for role in layers.ROLES if role in chosen or role == "report"]


# Options that select records and only apply to one run.
_SINGLE_RUN_OPTIONS = (
    *(f"midonet_{name}" for name in ("record", "records", "before", "after", "anonymise", "slice", "handover", "minutes", "wait")),
    public.SECRET,
)


def is_in_worker() -> bool:
    """Whether ansible-runner runs this job. Under AWX, its files are gone when it ends."""
    return "AWX_ISOLATED_DATA_DIR" in os.environ


def command_line_options(extra_vars: Mapping[str, Any]) -> dict[str, Any]:
    """The Ansible connection options and collection options that this run was started with."""
    options = {name: context.CLIARGS.get(name) for name in ANSIBLE_OPTIONS}
    options["inventory"] = _inventory_sources(options["inventory"])
    options |= {name: value for name, value in extra_vars.items() if name in public.OPTIONS and name not in _SINGLE_RUN_OPTIONS}
    short_lived = ("inventory", "private_key_file", *public.OF_FILES) if is_in_worker() else ()
    return {name: value for name, value in options.items() if value and name not in short_lived}


def _inventory_sources(sources: Sequence[str] | None) -> list[str]:
    """The values of -i with short paths; empty for the default inventory. A source with a comma is a list of hosts."""
    if not sources or sources == C.DEFAULT_HOST_LIST:
        return []
    return [source if "," in source else display.short_path(Path(source)) for source in sources]


class Settings:
    """A run's options and the files they refer to."""

    def __init__(self, action: BaseAction, task_vars: Mapping[str, Any]) -> None:
        self._action = action
        self._vars = task_vars
        self.extra_vars: dict[str, Any] = load_extra_vars(action.loader)
        public.refuse_unknown(self.extra_vars, self.default_limits())
        self.options = public.read(task_vars, action.template)

    def default_limits(self) -> dict[str, Any]:
        """The roles' default thresholds."""
        return common.as_user_error(lambda: load_limits(layers.role_files("defaults", "main.yml")))

    def given_limits(self) -> dict[str, Any]:
        """The thresholds set by variables."""
        return public.given(self._vars, self._action.template, self.default_limits())

    def limits(self) -> dict[str, Any]:
        """The effective thresholds."""
        return common.as_user_error(lambda: with_given(self.default_limits(), self.given_limits()))

    def waivers(self) -> list[dict[str, Any]]:
        """The waivers as written, validated before the run."""
        if not self.options["waivers"]:
            return []
        path = common.file_option("midonet_waivers", self.options["waivers"])
        self._validate_waivers(path)
        document: Any = yaml.safe_load(path.read_text("utf-8"))
        waivers: list[dict[str, Any]] = document["waivers"] if isinstance(document, dict) else document
        return [{key: str(value) for key, value in waiver.items()} for waiver in waivers]

    def _validate_waivers(self, path: Path) -> None:
        """Raise UserError if the file is invalid, or if a waiver matches no check."""
        check_ids = [check.id for check in self._load_checks(self._custom_check_files())] + list(WAIVABLE.values())
        waivers = common.as_user_error(lambda: load_waivers(path))
        for number, waiver in enumerate(waivers, 1):
            if not any(fnmatchcase(check_id, waiver.check) for check_id in check_ids):
                suggestion = public.did_you_mean(waiver.check, check_ids)
                raise UserError(f"{path}: waiver {number}: there is no check {waiver.check}{suggestion}")

    def maintenance(self) -> list[str]:
        """The names and patterns of midonet_maintenance, with the hosts of each inventory group in its place."""
        groups = self._vars.get("groups", {})
        return [str(pattern) for name in self.options["maintenance"] for pattern in groups.get(name, [name])]

    def checks(self) -> list[dict[str, Any]]:
        """The custom checks as written, validated before the run."""
        files = self._custom_check_files()
        self._load_checks(files)
        documents: list[dict[str, Any]] = []
        for file in files:
            document = yaml.safe_load(file.read_text("utf-8"))
            if not isinstance(document, dict):
                document = {"checks": document}
            documents.append({"file": file.name, **document})
        return documents

    def _custom_check_files(self) -> list[Path]:
        files: list[Path] = []
        for name in self.options["check_paths"]:
            path = common.file_option("midonet_check_paths", name)
            if path.is_dir():
                files += sorted([*path.glob("*.yml"), *path.glob("*.yaml")])
            else:
                files.append(path)
        return files

    def _load_checks(self, custom_files: Sequence[Path]) -> Sequence[Check]:
        """Load the roles' checks and the given files. Raises UserError at the first error."""
        checks, _edges = common.as_user_error(lambda: pipeline.with_own_checks(custom_files))
        return checks

    def rules(self) -> dict[str, Any]:
        """This run's rules, in manifest format."""
        return {
            "limits": self.limits(),
            "waivers": self.waivers(),
            "maintenance": self.maintenance(),
            "checks": self.checks(),
            "roles": layers_of_run(self._vars, self.options),
            "options": {"layers": self.options["layers"]},
            **self._exit_code_rules(),
        }

    def rules_for(self, record: Record) -> tuple[dict[str, Any], str]:
        """The rules for an existing record, and a note if its own rules differ from ours.

        A record's own waivers could hide findings, so its rules only apply with midonet_rules=record. Explicit options still override them.
        """
        current = self.rules()
        differences = _describe_differences(record.manifest, current)
        if self.options["rules"] == "record":
            rules = self._overrides(record.manifest, current)
            note = f"used: {differences} that came with the record"
        else:
            rules = current
            note = f"not used: {differences} that came with the record; -e midonet_rules=record uses them"
        return rules, note if differences else ""

    def _overrides(self, manifest: Mapping[str, Any], current: Mapping[str, Any]) -> dict[str, Any]:
        """The rules to apply on top of a record's own: only what the user has set for this run."""
        limits = {**_recorded_limits(manifest), **self.given_limits()}
        rules = {"limits": common.as_user_error(lambda: with_given(self.default_limits(), limits)), **self._exit_code_rules()}
        for name in ("waivers", "maintenance", "checks"):
            if current[name]:
                rules[name] = current[name]
        layers_were_chosen = current["roles"] != list(layers.ROLES)
        if layers_were_chosen:
            rules["roles"] = current["roles"]
            rules["options"] = current["options"]
        return rules

    def _exit_code_rules(self) -> dict[str, Any]:
        """Exit code options, which are never taken from a record."""
        options = self.options
        return {"threshold": options["fail_on"], "accept_incomplete": options["accept_incomplete"], "require": options["require"]}


def _recorded_limits(manifest: Mapping[str, Any]) -> dict[str, Any]:
    limits = manifest.get("limits")
    return limits if isinstance(limits, dict) else {}


def _count_only_recorded(recorded: Any, current: list[Any]) -> int:
    """How many of a record's waivers or checks this run does not have."""
    if not isinstance(recorded, list):
        return 0
    return sum(entry not in current for entry in recorded)


def _describe_differences(manifest: Mapping[str, Any], current: Mapping[str, Any]) -> str:
    """The record's rules that differ from the current ones, such as "2 waivers, 1 threshold"; empty if none do."""
    limits = current["limits"]
    changed_limits = [name for name, value in _recorded_limits(manifest).items() if name in limits and value != limits[name]]
    differences = {
        "waiver": _count_only_recorded(manifest.get("waivers"), current["waivers"]),
        "maintenance declaration": _count_only_recorded(manifest.get("maintenance"), current["maintenance"]),
        "check": _count_only_recorded(manifest.get("checks"), current["checks"]),
        "threshold": len(changed_limits),
    }
    return ", ".join(count(number, noun) for noun, number in differences.items() if number)
