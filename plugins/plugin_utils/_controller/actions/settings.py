# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Load a run's options, thresholds, waivers and custom checks."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

import yaml
from ansible import constants as C
from ansible import context
from ansible.utils.vars import load_extra_vars

from .. import pipeline
from ..checks import Check, load_checks, load_limits, load_waivers, with_given
from ..record.record import Record
from ..report.confirm import ANSIBLE_OPTIONS
from ..texts import count
from . import common, display, layers
from . import options as public
from .base import BaseAction
from .errors import UserError

_TAGS_OF_ANSIBLE = {"all", "always", "never", "tagged", "untagged"}


def layers_of_run(task_vars: Mapping[str, Any], options: Mapping[str, Any]) -> list[str]:
    """The roles selected by midonet_layers, --tags and --skip-tags. The report role is always included."""
    chosen = set(options["layers"] or layers.LAYERS)
    given = set(task_vars.get("ansible_run_tags") or ())
    for tag in sorted(given - set(layers.LAYERS) - _TAGS_OF_ANSIBLE):
        # Unknown tags may belong to an importing playbook, so only likely typos are rejected.
        if near := public.did_you_mean(tag, layers.LAYERS):
            raise UserError(f"--tags {tag}: there is no such layer{near}")
    tags = given & set(layers.LAYERS)
    if tags:
        chosen &= tags
    chosen -= set(task_vars.get("ansible_skip_tags") or ())
    return [role for role in layers.ROLES if role in chosen or role == "report"]


# Options that select records and only apply to one run.
_OF_ONE_RUN = (*(f"midonet_{name}" for name in ("record", "records", "before", "after", "anonymise", "slice", "plan")), public.SECRET)


def given(extra_vars: Mapping[str, Any]) -> dict[str, Any]:
    """The Ansible connection options and collection options that this run was started with."""
    found = {name: context.CLIARGS.get(name) for name in ANSIBLE_OPTIONS}
    files = found["inventory"] if found["inventory"] != C.DEFAULT_HOST_LIST else ()
    found["inventory"] = [one if "," in one else display.short_path(Path(one)) for one in files or ()]
    ours = {name: value for name, value in extra_vars.items() if name in public.OPTIONS and name not in _OF_ONE_RUN}
    return {name: value for name, value in {**found, **ours}.items() if value}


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
        known = [check.id for check in self.load_own_checks(self._own_check_files())]
        for number, rule in enumerate(common.as_user_error(lambda: load_waivers(path)), 1):
            if not any(fnmatchcase(check, rule.check) for check in known):
                near = public.did_you_mean(rule.check, known)
                raise UserError(f"{path}: waiver {number}: there is no check {rule.check}{near}")
        data: Any = yaml.safe_load(path.read_text("utf-8"))
        raw: list[dict[str, Any]] = data["waivers"] if isinstance(data, dict) else data
        return [{key: value if isinstance(value, str) else str(value) for key, value in entry.items()} for entry in raw]

    def checks(self) -> list[dict[str, Any]]:
        """The custom checks as written, validated before the run."""
        files = self._own_check_files()
        self.load_own_checks(files)
        found: list[dict[str, Any]] = []
        for file in files:
            data = yaml.safe_load(file.read_text("utf-8"))
            found.append({"file": file.name, **data} if isinstance(data, dict) else {"file": file.name, "checks": data})
        return found

    def _own_check_files(self) -> list[Path]:
        files: list[Path] = []
        for name in self.options["check_paths"]:
            path = common.file_option("midonet_check_paths", name)
            files += sorted([*path.glob("*.yml"), *path.glob("*.yaml")]) if path.is_dir() else [path]
        return files

    def load_own_checks(self, more: Iterable[Path] = ()) -> Sequence[Check]:
        """Load the roles' checks and the given files. Raises UserError at the first error."""
        files = list(more)
        own = layers.role_files("checks.yml")
        return common.as_user_error(lambda: load_checks([*own, *files]) if files else pipeline.collection_checks())

    def rules(self) -> dict[str, Any]:
        """This run's rules, in manifest format."""
        return {
            "limits": self.limits(),
            "waivers": self.waivers(),
            "checks": self.checks(),
            "roles": layers_of_run(self._vars, self.options),
            "options": {"layers": self.options["layers"]},
            **self._of_the_exit_code(),
        }

    def rules_for(self, record: Record) -> tuple[dict[str, Any], str]:
        """The rules for an existing record, and a note if its own rules differ from ours.

        A record's own waivers could hide findings, so its rules only apply with midonet_rules=record. Explicit options still override them.
        """
        then, ours = record.manifest, self.rules()
        own = _own_rules(then, ours)
        if self.options["rules"] == "record":
            limits = then.get("limits")
            given = {**(limits if isinstance(limits, dict) else {}), **self.given_limits()}
            rules = {"limits": common.as_user_error(lambda: with_given(self.default_limits(), given)), **self._of_the_exit_code()}
            rules.update({name: ours[name] for name in ("waivers", "checks") if ours[name]})
            if ours["roles"] != list(layers.ROLES):
                rules.update({name: ours[name] for name in ("roles", "options")})
            return rules, f"used: {own} that came with the record" if own else ""
        return ours, f"not used: {own} that came with the record; -e midonet_rules=record uses them" if own else ""

    def _of_the_exit_code(self) -> dict[str, Any]:
        """Exit code options, which are never taken from a record."""
        return {"threshold": self.options["fail_on"], "accept_incomplete": self.options["accept_incomplete"]}


def _list(value: Any) -> list[Any]:
    return value if isinstance(value, list) else []


def _own_rules(then: Mapping[str, Any], ours: Mapping[str, Any]) -> str:
    limits = then.get("limits")
    theirs = {name: value for name, value in (limits if isinstance(limits, dict) else {}).items() if name in ours["limits"]}
    several = {
        "waiver": len([one for one in _list(then.get("waivers")) if one not in ours["waivers"]]),
        "check": len([one for one in _list(then.get("checks")) if one not in ours["checks"]]),
        "threshold": len([name for name, value in theirs.items() if value != ours["limits"][name]]),
    }
    return ", ".join(count(number, word) for word, number in several.items() if number)
