# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read and validate what Ansible knows about a run: its options, inventory, thresholds, waivers and custom checks."""

from __future__ import annotations

import contextlib
import re
import tempfile
from collections.abc import Collection, Iterable, Mapping, Sequence
from functools import cached_property
from pathlib import Path
from typing import Any

from ansible import constants as C
from ansible.module_utils.parsing.convert_bool import BOOLEANS_TRUE
from ansible.utils.display import Display
from msgspec import to_builtins

from ..analysis import layers
from ..analysis.check_config import collection_checks, with_own_checks
from ..checks import default_thresholds, override_thresholds, refuse_out_of_range
from ..diagnosis.commands import ANSIBLE_OPTIONS
from ..diagnosis.waivers import read_waivers
from ..expectations.file import read_expectations
from ..model import Function
from ..playbooks.compare.connection_changes import WAIVABLE
from ..playbooks.roles import guard
from ..record.manifest import Criteria, RecordedOptions
from ..record.playbooks import PLAYBOOKS, RECORD_OPTIONS, RESTRICTED_OPTIONS, TOOL_OPTIONS, Playbook, playbook_named
from ..run import loaders
from ..run import options as run_options
from ..run.errors import UserError
from ..run.options import Options
from ..run.record_dir import short_path
from ..run.stages import handover
from ..run.state import Hosts, Invocation
from ..schema import is_typo
from ..texts import sentence
from ..texts.plain import listed
from ..yaml_file import read_yaml
from . import api_access, display, dry_run
from .base import BaseAction
from .current_run import chosen_cloud, inventory_error
from .internals import context
from .inventory import Inventory

_LARGE_INVENTORY_HOSTS = 200  # a larger inventory is slow to read, so a progress message is printed
_TAGS_OF_ALL_LAYERS = frozenset({"all", "tagged"})


@loaders.as_user_error()
def read_invocation(action: BaseAction, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> Invocation:
    """Gather the options, hosts and Ansible settings that the planner needs to start a run.

    Args:
        arguments: The arguments of the `plan` action: "playbook", "role" for a standalone role, and optionally "record".

    Raises:
        UserError: For any mistake that can be detected without contacting a host.
    """
    playbook = playbook_named(str(arguments["playbook"]))
    if "record" in arguments:
        task_vars = {**task_vars, "midonet_record": arguments["record"]}
    settings = Settings(action, task_vars)
    options = settings.options
    inventory = settings.inventory
    task = action._task
    _validate_options(playbook, settings)
    if not playbook.is_role and not playbook.vm_options:  # there, tags select no layers
        _reject_misspelt_tags(task_vars)
    criteria = settings.criteria(playbook)
    default_groups: Sequence[str] = ()
    fails_on_warnings = options.fail_on == "warn"
    if playbook.is_role:
        role = arguments["role"]
        criteria.roles = guard.layers_of(role, task_vars, action.template)
        default_groups = layers.ROLES[criteria.roles[0]][:1]  # the first of the inventory groups that the role checks
        # This refuses a mistake before any host is contacted.
        policies = guard.read_policies(role, task_vars, action.template, action.own_variables_of(role))
        fails_on_warnings = guard.fails_on_warnings(policies)
    hosts = {}
    tests_connectivity = False
    if not options.is_offline(playbook) and not playbook.merges:
        if reason := inventory_error():
            raise UserError(f"the inventory is incomplete: {reason}")
        if len(inventory.play_hosts) > _LARGE_INVENTORY_HOSTS:
            action.show_progress(sentence(t"reading the variables of {len(inventory.play_hosts):host}"))
        hosts = _hosts_to_collect(playbook, settings, criteria, default_groups)
        tests_connectivity = _wants_connectivity(playbook, settings, criteria)
    # An importing playbook may have set the file of expectations. A command without it could not fail for them.
    repeated = settings.extra_vars | ({"midonet_expectations": options.expectations} if criteria.expectations else {})
    command_options = command_line_options(repeated, task) | settings.command_line_thresholds()
    if tests_connectivity and not task.check_mode:  # suggested commands must repeat the test, if it really ran
        command_options["midonet_connectivity"] = "true"
    return Invocation(
        playbook=playbook,
        options=options,
        criteria=criteria,
        scratch=Path(tempfile.mkdtemp(dir=C.DEFAULT_LOCAL_TMP)),
        log_in=api_access.log_in,
        hosts=hosts,
        default_groups=default_groups,
        available=set(hosts) if playbook.is_role else inventory.play_hosts,
        batch=inventory.batch if playbook.is_role else (),
        active=inventory.active_hosts,
        members={**settings.groups_named("all", *options.down), **inventory.hosts_by_group},
        given=command_options,
        thresholds=settings.thresholds,
        cloud=chosen_cloud(),
        forks=int(task_vars.get("ansible_forks") or C.DEFAULT_FORKS),
        width=display.width(),
        is_coloured=display.coloured(options.color),
        is_verbose=Display().verbosity > 0,
        tests_connectivity=tests_connectivity,
        fails_on_warnings=fails_on_warnings,
        is_check_mode=bool(task.check_mode),
        is_diff_mode=bool(task.diff),
        is_replay=inventory.is_replay,
        replays_latest=inventory.replays_latest,
        has_live_host=inventory.has_live_host,
        is_under_runner=display.is_under_runner(),
    )


def directory_of_latest(playbook: Playbook, task_vars: Mapping[str, Any], template: run_options.Template) -> str:
    """Return the directory whose link "latest" is to lead to this run's JUnit report, or "" if the run writes none into a new record.

    This is read before all other options, because a run that is refused must not leave an earlier report there.
    """
    with contextlib.suppress(Exception):  # read_invocation() reports invalid values
        if playbook.collects and playbook.diagnoses and not dry_run.is_set(task_vars, template):
            return str(run_options.record_dir(run_options.read_one("midonet_record_dir", task_vars, template) or ""))
    return ""


def _reject_untestable(required: Collection[Function]) -> None:
    """Raise UserError if midonet_require names a function that no check can show working."""
    if not required:  # spare most runs the loading of the checks
        return
    testable = {function for check in collection_checks() for function in check.definition.report.shows}
    for function in required:
        if function not in testable:
            raise UserError(f"midonet_require={function} can never be met, because no run sends traffic to test it: leave it out")


def _validate_options(playbook: Playbook, settings: Settings) -> None:
    """Raise UserError if an option is set that the playbook would ignore, or if a required option is missing.

    A run that only analyses an existing record rejects the opt-in tools that `analyse` lacks, and options such as midonet_since unless
    its playbook supports them. A dry run cannot be split into slices (midonet_handover).
    """
    options = settings.options
    if options.dry_run and ("dry_run" not in playbook.options or options.handover):
        raise UserError(dry_run.UNSUPPORTED)
    _reject_untestable(options.require)
    settings.reject_unsupported_options(playbook, RECORD_OPTIONS)
    if playbook.predicts:
        settings.reject_empty("record", "name a record, or leave the option out to ask the live cloud")
        settings.reject_empty("down", "name a host, or leave the option out to list the single points of failure")
    if options.is_offline(playbook) and not playbook.merges:
        settings.reject_unsupported_options(playbook_named("analyse"), TOOL_OPTIONS, message_suffix=", and not on a record")
        settings.reject_unsupported_options(playbook, ["since", "checks", "textfile_dir", "close", "down"])
        settings.reject_empty("after" if playbook.reads_only_topology else "record")
        return
    handover.validate_options(playbook, options, settings.extra_vars)
    # The playbook that uses a role may also import smoke, and -e reaches both.
    of_smoke = ("wait", "textfile_dir") if playbook.is_role else ()
    settings.reject_unsupported_options(playbook, [name for name in RESTRICTED_OPTIONS if name not in of_smoke])
    if "repair" in playbook.options and not (options.repair and options.object):
        raise UserError("repair needs midonet_repair and midonet_object: copy the command from the fix of a diagnosis")


def _hosts_to_collect(playbook: Playbook, settings: Settings, criteria: Criteria, default_groups: Sequence[str]) -> Hosts:
    """Return the hosts to collect from: all hosts of the run, this job's slice, or those that a standalone role needs."""
    options = settings.options
    inventory = settings.inventory
    if options.handover and not playbook.splits:
        # This job is one slice of a run. AWX slices the inventory without regard to groups, so any group may be empty.
        number, total = options.slice or (1, 1)
        return handover.slice_of(inventory.hosts_of_play(), number, total)
    if playbook.is_role:
        return inventory.hosts_of_role(settings.extra_vars, default_groups, changes_agents=criteria.roles == [layers.CONNECTIVITY])
    return inventory.hosts_of_run(settings.extra_vars)


def _wants_connectivity(playbook: Playbook, settings: Settings, criteria: Criteria) -> bool:
    """Return whether the run includes a connectivity test.

    Raises:
        UserError: If the test's options conflict, or are set for a playbook run that has no test.
    """
    options = settings.options
    is_connectivity_role = playbook.is_role and criteria.roles == ["connectivity"]
    is_wanted = (playbook.can_test_connectivity and options.connectivity) or is_connectivity_role
    for name in ("connectivity", "external_address", "external_target"):
        if settings.is_set_on_command_line(name) and not is_wanted and not playbook.is_role:
            raise UserError(f"midonet_{name} needs the playbook connectivity, or midonet_connectivity=true in smoke, troubleshoot or watch")
    if is_wanted:
        _validate_connectivity(playbook, settings, criteria)
    return is_wanted


def _validate_connectivity(playbook: Playbook, settings: Settings, criteria: Criteria) -> None:
    """Raise UserError if the connectivity test cannot run with these settings, or if its results would not be checked."""
    options = settings.options
    if playbook.is_role and settings.inventory.has_other_batches:
        raise UserError("the role connectivity needs all of its hosts at once: use it in a play without serial")
    if options.dry_run:
        raise UserError("midonet_dry_run does not cover the connectivity test; --check reads the hosts and shows what it would create")
    if bool(options.external_address) != bool(options.external_target):
        raise UserError("the test of the gateways needs both midonet_external_address and midonet_external_target")
    if criteria.roles and "connectivity" not in criteria.roles:
        raise UserError("the connectivity test would not be evaluated: add connectivity to the layers or tags")


def layers_of_run(task_vars: Mapping[str, Any], options: Options) -> list[str]:
    """Return the roles selected by midonet_layers, --tags and --skip-tags. The report role is always included."""
    chosen = set(options.layers or layers.LAYERS)
    if tagged_layers := _tagged_layers(task_vars):
        chosen &= tagged_layers
    chosen -= _without_prefix(task_vars.get("ansible_skip_tags") or ())
    return [role for role in layers.ROLES if role in chosen or role == "report"]


def _tagged_layers(task_vars: Mapping[str, Any]) -> set[str]:
    """Return the layers that --tags selects; none if it does not narrow the run."""
    tags = task_vars.get("ansible_run_tags") or ()
    return _without_prefix(tags).intersection(layers.LAYERS) if _TAGS_OF_ALL_LAYERS.isdisjoint(tags) else set()


def _reject_misspelt_tags(task_vars: Mapping[str, Any]) -> None:
    """Raise UserError for a near miss of a layer's tag. Other tags may belong to an importing playbook, even with our prefix."""
    for option, variable in (("--tags", "ansible_run_tags"), ("--skip-tags", "ansible_skip_tags")):
        for tag in sorted(task_vars.get(variable) or ()):
            if intended := _intended_tag(tag):
                raise UserError(sentence(t"{option} {tag}: there is no such layer (did you mean {intended}?)"))


def _intended_tag(tag: str) -> str:
    """Return the layer's tag that `tag` misspells, or "" if it is spelt correctly or resembles none."""
    our_tags = {layer: layers.TAG_PREFIX + layer for layer in layers.LAYERS}
    with_separator = re.sub(r"\W|(?<=^midonet)(?=[a-z])", "_", tag.lower())
    prefix, _separator, name = with_separator.partition("_")
    if tag in our_tags.values() or not is_typo(prefix, layers.TAG_PREFIX.rstrip("_")):
        return ""
    return next((our_tag for layer, our_tag in our_tags.items() if is_typo(name, layer)), "")


def _without_prefix(tags: Iterable[str]) -> set[str]:
    """Return the tags that have our prefix, without it."""
    return {tag.removeprefix(layers.TAG_PREFIX) for tag in tags if tag.startswith(layers.TAG_PREFIX)}


# Options that apply to one run only, such as the choice of record. Suggested commands do not repeat them.
_SINGLE_RUN_OPTIONS = (
    *(f"midonet_{name}" for name in (*RECORD_OPTIONS, "anonymise", "slice", "handover", "minutes", "wait")),
    run_options.SECRET,
)


def command_line_options(extra_vars: Mapping[str, Any], task: Any) -> dict[str, Any]:
    """Return the options of this run that a suggested follow-up command has to repeat.

    Returns:
        The non-empty values by name, both of Ansible's options ("inventory", "become", ...) and of the midonet_* options set with -e.
        "remote_user" and "become" also reflect the user's play and -e.
    """
    options = {name: context.command_line_option(name) for name in ANSIBLE_OPTIONS}
    variables = {**context.play_variables(task), **extra_vars}
    # Our tasks on the controller turn become off, so look up what they would inherit from the play or role.
    become_settings = (options["become"], task.become, context.inherited_become(task), variables.get("ansible_become"))
    options["become"] = any(str(value).lower() in BOOLEANS_TRUE for value in become_settings)
    options["remote_user"] = variables.get("ansible_user") or task.remote_user or options["remote_user"]
    options["inventory"] = _inventory_sources(options["inventory"])
    options |= {name: value for name, value in extra_vars.items() if name in run_options.OPTIONS and name not in _SINGLE_RUN_OPTIONS}
    # Under AWX, files are deleted when the job ends, so a later command cannot use their paths.
    short_lived = ("inventory", "private_key_file", *run_options.FILE_OPTIONS) if display.is_under_runner() else ()
    return {name: value for name, value in options.items() if value and name not in short_lived}


def _inventory_sources(sources: Sequence[str] | None) -> list[str]:
    """Return the values of -i with shortened paths, or an empty list for the default inventory.

    A value with a comma is a list of hosts rather than a path, and is left as it is.
    """
    if not sources or list(sources) == C.DEFAULT_HOST_LIST:
        return []
    return [source if "," in source else short_path(Path(source)) for source in sources]


class Settings:
    """A run's options and the files they refer to. Methods raise UserError, or FileError for an invalid file."""

    def __init__(self, action: BaseAction, task_vars: Mapping[str, Any]) -> None:
        """Read the options, thresholds and inventory from the task's variables, and reject unknown options in -e."""
        self._task_vars = task_vars
        self.extra_vars: dict[str, Any] = context.extra_vars(action.loader)
        self.options = run_options.read(Options, task_vars, action.template)
        self._default_thresholds = (
            with_own_checks(self._custom_check_files)[0][-1].thresholds if self.options.check_paths else default_thresholds()
        )
        run_options.refuse_unknown(self.extra_vars, self._default_thresholds)
        if dry_run.is_set(task_vars, action.template) and not self.options.dry_run:
            raise UserError(dry_run.PARTIAL)
        self.thresholds = run_options.read_variables(task_vars, action.template, self._default_thresholds)
        self.inventory = Inventory(task_vars, self.options, action.template)

    def is_set_on_command_line(self, field: str) -> bool:
        """Return whether -e sets this field of Options to something other than its default.

        Values from the inventory do not count, because they may be meant for other playbooks.
        """
        return run_options.variable_of(field) in self.extra_vars and getattr(self.options, field) != getattr(Options(), field)

    def reject_unsupported_options(self, playbook: Playbook, fields: Sequence[str], message_suffix: str = "") -> None:
        """Raise UserError if -e sets one of these fields of Options although the playbook would ignore it."""
        for field in fields:
            if self.is_set_on_command_line(field) and field not in playbook.options:
                supporting_playbooks = listed(["roles" if other.is_role else other.name for other in PLAYBOOKS if field in other.options])
                raise UserError(f"{run_options.variable_of(field)} only works with {supporting_playbooks}{message_suffix}")

    def reject_empty(self, field: str, advice: str = "name a record, or leave the option out to use the latest") -> None:
        """Raise UserError if -e leaves this option empty. A script's unset variable must not select the default."""
        name = run_options.variable_of(field)
        if name in self.extra_vars and not getattr(self.options, field):
            raise UserError(f"{name} is empty: {advice}")

    def command_line_thresholds(self) -> dict[str, Any]:
        """Return the thresholds that -e sets, as written."""
        return {name: value for name, value in self.extra_vars.items() if name in self._default_thresholds}

    def waivers(self) -> list[dict[str, Any]]:
        """Validate the file in midonet_waivers and return its entries as written."""
        if not self.options.waivers:
            return []
        checks, _edges = with_own_checks(self._custom_check_files)
        check_ids = [check.id for check in checks] + list(WAIVABLE.values())
        return read_waivers(loaders.file_option("midonet_waivers", self.options.waivers), check_ids)

    def expectations(self) -> list[dict[str, Any]]:
        """Validate the file in midonet_expectations and return its entries as written."""
        path = self.options.expectations
        return read_expectations(loaders.file_option("midonet_expectations", path)) if path else []

    def maintenance(self) -> list[str]:
        """Return the host names and patterns in midonet_maintenance, with inventory groups expanded to their hosts."""
        groups = self._task_vars.get("groups", {})
        patterns: list[str] = []
        for name in self.options.maintenance:
            patterns.extend(map(str, groups.get(name, [name])))
        return patterns

    def groups_named(self, *names: str) -> dict[str, set[str]]:
        """Return the hosts of those names that are inventory groups. A name may follow a service and "@", as in midonet_down."""
        groups = self._task_vars.get("groups", {})
        return {group: set(groups[group]) for group in (name.rpartition("@")[2] for name in names) if group in groups}

    def checks(self) -> list[dict[str, Any]]:
        """Return the content of each custom check file, with its file name added under "file"."""
        return [{"file": path.name, **to_builtins(content)} for path, content in self._custom_check_files]

    @cached_property
    def _custom_check_files(self) -> list[tuple[Path, Any]]:
        """The path and content of each file in midonet_check_paths. In a directory, hidden files are those of editors and of macOS."""
        files: list[Path] = []
        for name in self.options.check_paths:
            path = loaders.file_option("midonet_check_paths", name)
            if path.is_dir():
                files += sorted(file for file in path.glob("[!.]*") if file.suffix.lower() in (".yml", ".yaml"))
            else:
                files.append(path)
        return [(file, read_yaml(file)) for file in files]

    def criteria(self, playbook: Playbook) -> Criteria:
        """Build the criteria for evaluating this run (thresholds, waivers, custom checks, ...) from its options and files.

        Criteria that are stored in an existing record are not taken into account.
        """
        roles = list(layers.ROLES)
        named_layers = []
        if not playbook.vm_options:  # only all layers can show that a VM works
            roles = layers_of_run(self._task_vars, self.options)
            named_layers = [role for role in roles if role in self.options.layers or role in _tagged_layers(self._task_vars)]
        overridden = {name: self._default_thresholds[name] for name in self.thresholds}  # a custom check's defaults stay in its file
        limits = override_thresholds({**default_thresholds(), **overridden}, self.thresholds)
        refuse_out_of_range(limits)
        return Criteria(
            limits=limits,
            waivers=self.waivers(),
            expectations=self.expectations() if playbook.collects_from_fleet else [],
            maintenance=self.maintenance(),
            checks=self.checks(),
            roles=roles,
            options=RecordedOptions(named_layers, self.options.checks if "checks" in playbook.options else []),
            threshold=self.options.fail_on,
            accept_incomplete=self.options.accept_incomplete,
            require=self.options.require,
        )
