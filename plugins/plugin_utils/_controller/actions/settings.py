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
from ansible.module_utils.parsing.convert_bool import BOOLEANS_TRUE
from ansible.playbook.task import Task
from ansible.utils.vars import load_extra_vars

from ..checks import load_limits, with_given
from ..diagnosis.commands import ANSIBLE_OPTIONS
from ..diagnosis.waivers import load_waivers
from ..record.manifest import Criteria, RecordedOptions
from ..record.playbooks import PLAYBOOKS, Playbook
from ..record.record import Record
from ..run.connections import WAIVABLE
from ..run.rules import with_own_checks
from ..schema import did_you_mean
from ..texts import count
from . import common, display, layers
from . import options as public
from .base import BaseAction
from .errors import UserError
from .inventory import Inventory
from .options import Options

_BUILTIN_TAGS = {"all", "always", "never", "tagged", "untagged"}


def layers_of_run(task_vars: Mapping[str, Any], options: Options) -> list[str]:
    """The roles selected by midonet_layers, --tags and --skip-tags. The report role is always included."""
    tags = set(task_vars.get("ansible_run_tags") or ())
    for tag in sorted(tags - set(layers.LAYERS) - _BUILTIN_TAGS):
        # Unknown tags may belong to an importing playbook, so only likely typos are rejected.
        suggestion = did_you_mean(tag, layers.LAYERS, lists_known=False)
        if suggestion:
            raise UserError(f"--tags {tag}: there is no such layer{suggestion}")
    chosen = set(options.layers or layers.LAYERS)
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


def command_line_options(extra_vars: Mapping[str, Any], task: Task) -> dict[str, Any]:
    """Return the connection and collection options of this run, including a login that the user's play or -e sets."""
    options = {name: context.CLIARGS.get(name) for name in ANSIBLE_OPTIONS}
    variables = {**task.get_play().vars, **extra_vars}
    # Our tasks on the controller turn become off, so ask what they would inherit from the play or role.
    becomes = (options["become"], task.become, task._get_parent_attribute("become", omit=True), variables.get("ansible_become"))
    options["become"] = any(str(value).lower() in BOOLEANS_TRUE for value in becomes)
    options["remote_user"] = variables.get("ansible_user") or task.remote_user or options["remote_user"]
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
    """A run's options and the files they refer to. Methods raise UserError, or FileError for an invalid file."""

    def __init__(self, action: BaseAction, task_vars: Mapping[str, Any]) -> None:
        self._action = action
        self._vars = task_vars
        self.extra_vars: dict[str, Any] = load_extra_vars(action.loader)
        self._default_limits = load_limits(layers.role_files("defaults", "main.yml"))
        public.refuse_unknown(self.extra_vars, self._default_limits)
        self.options = public.read(Options, task_vars, action.template)
        self.inventory = Inventory(task_vars, self.options, action.template)

    def is_asked_for(self, field: str) -> bool:
        """Whether -e sets this option to something other than its default. An inventory's value may be meant for other playbooks."""
        return public.variable_of(field) in self.extra_vars and getattr(self.options, field) != getattr(Options(), field)

    def refuse_unused(self, playbook: Playbook, fields: Sequence[str], ending: str = "") -> None:
        """Raise UserError if -e sets one of these options and the playbook would ignore it. `ending` is appended to the message."""
        for field in fields:
            if self.is_asked_for(field) and field not in playbook.options:
                takers = " and ".join(other.name for other in PLAYBOOKS if field in other.options)
                raise UserError(f"{public.variable_of(field)} only works with {takers}{ending}")

    def given_limits(self) -> dict[str, Any]:
        """Return the thresholds that -e sets, as written."""
        return {name: value for name, value in self.extra_vars.items() if name in self._default_limits}

    def _limits(self, recorded: Mapping[str, Any]) -> dict[str, Any]:
        """The thresholds: from variables, else from a record, else the roles' defaults."""
        given = public.given(self._vars, self._action.template, self._default_limits)
        return with_given(self._default_limits, {**recorded, **given})

    def waivers(self) -> list[dict[str, Any]]:
        """The waivers as written, validated before the run."""
        if not self.options.waivers:
            return []
        path = common.file_option("midonet_waivers", self.options.waivers)
        self._validate_waivers(path)
        document: Any = yaml.safe_load(path.read_text("utf-8"))
        waivers: list[dict[str, Any]] = document["waivers"] if isinstance(document, dict) else document
        return [{**waiver, "until": str(waiver["until"])} for waiver in waivers]

    def _validate_waivers(self, path: Path) -> None:
        """Raise UserError if the file is invalid, or if a waiver matches no check."""
        checks, _edges = with_own_checks(self._custom_check_files())
        check_ids = [check.id for check in checks] + list(WAIVABLE.values())
        waivers = load_waivers(path)
        for number, waiver in enumerate(waivers, 1):
            if not any(fnmatchcase(check_id, waiver.check) for check_id in check_ids):
                suggestion = did_you_mean(waiver.check, check_ids)
                raise UserError(f"{path}: waiver {number}: there is no check {waiver.check}{suggestion}")

    def maintenance(self) -> list[str]:
        """The names and patterns of midonet_maintenance, with the hosts of each inventory group in its place."""
        groups = self._vars.get("groups", {})
        return [str(pattern) for name in self.options.maintenance for pattern in groups.get(name, [name])]

    def checks(self) -> list[dict[str, Any]]:
        """The custom checks as written, validated before the run."""
        files = self._custom_check_files()
        with_own_checks(files)
        return [{"file": file.name, **yaml.safe_load(file.read_text("utf-8"))} for file in files]

    def _custom_check_files(self) -> list[Path]:
        files: list[Path] = []
        for name in self.options.check_paths:
            path = common.file_option("midonet_check_paths", name)
            if path.is_dir():
                files += sorted([*path.glob("*.yml"), *path.glob("*.yaml")])
            else:
                files.append(path)
        return files

    def criteria(self) -> Criteria:
        """The criteria from this run's options and files, ignoring any record."""
        return Criteria(
            limits=self._limits({}),
            waivers=self.waivers(),
            maintenance=self.maintenance(),
            checks=self.checks(),
            roles=layers_of_run(self._vars, self.options),
            options=RecordedOptions(self.options.layers),
            threshold=self.options.fail_on,
            accept_incomplete=self.options.accept_incomplete,
            require=self.options.require,
        )

    def criteria_for(self, record: Record, note_prefix: str = "") -> Criteria:
        """The criteria for an existing record. Prints a note if its own differ from ours.

        A record's waivers could hide findings, so its criteria only apply with midonet_rules=record. What the user has set for this run
        still overrides them, and the options for the exit code are never taken from a record.
        """
        criteria = self.criteria()
        recorded = record.original_run
        differences = _describe_differences(recorded, criteria)
        note = f"not used: {differences} that came with the record; -e midonet_rules=record uses them"
        if self.options.rules == "record":
            note = f"used: {differences} that came with the record"
            criteria.limits = self._limits(recorded.limits)
            criteria.waivers = criteria.waivers or recorded.waivers
            criteria.maintenance = criteria.maintenance or recorded.maintenance
            criteria.checks = criteria.checks or recorded.checks
            if criteria.roles == list(layers.ROLES):
                criteria.roles = recorded.roles
                criteria.options = recorded.options
        if differences:
            self._action.note(note_prefix + note)
        return criteria


def _describe_differences(recorded: Criteria, current: Criteria) -> str:
    """The record's criteria that differ from the current ones, such as "2 waivers, 1 threshold"; empty if none do."""
    differences = {
        "waiver": sum(waiver not in current.waivers for waiver in recorded.waivers),
        "maintenance declaration": sum(pattern not in current.maintenance for pattern in recorded.maintenance),
        "check": sum(file not in current.checks for file in recorded.checks),
        "threshold": sum(current.limits.get(name, value) != value for name, value in recorded.limits.items()),
    }
    return ", ".join(count(number, noun) for noun, number in differences.items() if number)
