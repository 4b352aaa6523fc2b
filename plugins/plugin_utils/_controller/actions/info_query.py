# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run the commands that an info module needs on the task's host, and build facts from their output."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from msgspec import Struct, field
from msgspec.structs import asdict, replace

from ....module_utils._host import facts as host_facts
from ....module_utils._host.collector.command import Command, Output
from ....module_utils._host.evidence import DECLARED_SUBSYSTEMS, Missing, describe
from ....module_utils._host.facts import CollectionStatus, HostFacts
from ..analysis.gc_tuning import without_garbage_collection
from ..record.record import COLLECTED
from ..run import loaders, nsdb_partial_read, topology_readers
from ..run.options import HostOptions
from ..topology import progress, sources
from ..topology.model import Topology
from . import before_fork, neutron
from .base import BaseAction
from .host import HostOutput, TaskHost, list_neutron_on_controller

before_fork.fill_caches()

# Commands that a subsystem reads in addition to its COMMANDS.
EXTRA_COMMANDS: dict[str, tuple[str, ...]] = {
    "api": ("agent.processes",),
    "cassandra": ("agent.processes",),
    "host": ("agent.packages",),
    "kernel": ("underlay.system",),
    "nsdb": ("agent.config",),
    "topology": ("api.http",),
    "zookeeper": ("agent.processes",),
}


class QueryFacts(HostFacts):
    """A host's facts, the topology as read from that host, and the start time of its first command (ISO 8601, or empty)."""

    topology: Topology | None
    started: str


class InfoQuery(Struct, frozen=True):
    """The definition of an info module: which facts it returns, and how it collects them.

    Attributes:
        subsystems: The sections of the host's facts to collect. Each is a key of the result, unless there is a `view`.
        excluded_commands: IDs of commands of these subsystems that the result does not need.
        view: Builds the result, except `about`, from the facts.
        arguments: The module's options, as an Ansible argument spec.
        second_round_params: Computes the parameters of a second remote call (see Command.needs) from the first call's facts and the
            module's arguments.
        preparatory_commands: IDs of commands that run only to provide facts for `second_round_params`.
        nsdb_question: What to read of NSDB (run/nsdb_partial_read.py); empty for everything.
        reads_own_part: Instead, read the hosts, the tunnel zones and this host's bindings.
        neutron_names: If not empty, Neutron lists only the projects of these objects.
    """

    subsystems: tuple[str, ...]
    excluded_commands: tuple[str, ...] = ()
    view: Callable[[QueryFacts], dict[str, Any]] | None = None
    arguments: Mapping[str, Any] = field(default_factory=dict)
    second_round_params: Callable[[HostFacts, Mapping[str, Any]], dict[str, Any]] | None = None
    preparatory_commands: tuple[str, ...] = ()
    nsdb_question: str = ""
    reads_own_part: bool = False
    neutron_names: tuple[str, ...] = ()


def host_id_of(facts: HostFacts) -> str | None:
    """Return the host's UUID in NSDB, if it has one."""
    return facts["agent"]["host_id"] if facts["agent"] else None


def host_facts_of(
    action: BaseAction, task_vars: Mapping[str, Any], query: InfoQuery, arguments: Mapping[str, Any], is_explicit: bool = True
) -> QueryFacts | str:
    """Run an info module's commands on the task's host, and build facts from their output.

    Commands that depend on the first results run in a second round. If their parameters cannot be determined, the reason is put into
    facts["about"], which holds the collection status of each subsystem.

    Args:
        is_explicit: The user requested these subsystems by name, so all their commands run, whatever their cost and the host's groups.

    Returns:
        The facts, or an error message if the host could not be queried.

    Raises:
        UserError: An option is invalid.
        RuntimeError: The code that builds a requested subsystem's facts crashed.
    """
    run = QueryRun(action, task_vars, query, is_explicit)
    collected = run.collect_first_round()
    if collected.state in ("not_reached", "failed"):
        return collected.reason
    facts = run.build_facts(collected)
    why_no_second_round = ""
    try:
        params = query.second_round_params(facts, arguments) if query.second_round_params else None
        if params:
            run.collect_second_round(params)
            facts = run.build_facts(collected)
    except Missing as missing:
        why_no_second_round = str(missing)
    for name in query.subsystems:
        about = facts["about"][name]
        if about["crash"]:
            raise RuntimeError(about["crash"])
        if query.nsdb_question or query.reads_own_part:
            about = _ignore_partial_read(about)
        about = _ignore_left_out(about, query.excluded_commands)
        if why_no_second_round:
            about["state"] = "unknown" if facts.get(name) is None else "partial"
            about["reason"] = why_no_second_round
        facts["about"][name] = about
    return facts


class QueryRun:
    """One execution of an InfoQuery on the task's host, with the redacted output collected so far."""

    def __init__(self, action: BaseAction, task_vars: Mapping[str, Any], query: InfoQuery, is_explicit: bool) -> None:
        """Select the commands to run for the query.

        Args:
            is_explicit: The user requested the subsystems by name, so all their commands run. Otherwise only the cheap commands for the
                host's groups do.
        """
        self._host = TaskHost.of(action, task_vars)
        self._address = str(action.template(task_vars.get("ansible_host") or "")) or None
        self._outputs: dict[tuple[str, int], Output] = {}
        self._query = query
        self._api_fallback_ids = _api_fallback_command_ids(query)
        commands = [_restricted(command, query) for command in _read_only_commands(query, self._host.options)]
        if is_explicit:
            self._groups = _groups_to_collect(self._host.groups, commands)
            self._commands = commands
        else:
            self._groups = self._host.groups
            self._commands = [command for command in commands if _runs_by_default(command, self._host.groups)]

    def collect_first_round(self) -> HostOutput:
        """Run the commands that need no parameters, and return the output of the first remote call.

        The commands that fetch the topology from the API are held back, and run in another call only if NSDB could not be read.
        """
        commands = []
        self._announce_whole_read()
        for command in self._commands:
            if command.needs:
                continue
            ran_on_controller = self._collect_on_controller(command)
            if not ran_on_controller:
                commands.append(command)
        readers = [command for command in commands if command.id == topology_readers.NSDB_COMMAND]
        fallback = [command for command in commands if readers and command.id in self._api_fallback_ids]
        needs_host_id = readers if self._query.reads_own_part else []
        collected = self._run([command for command in commands if command not in fallback + needs_host_id], round_number=1, params={})
        if collected.state in COLLECTED:
            self._read_own_part(needs_host_id, collected)
            if not topology_readers.has_read_nsdb(self._outputs.values()):
                self._run(fallback, round_number=1, params={})
        return collected

    def _announce_whole_read(self) -> None:
        reads_nsdb = any(command.id == topology_readers.NSDB_COMMAND for command in self._commands)
        if reads_nsdb and not (self._query.nsdb_question or self._query.reads_own_part or self._host.options.replay):
            progress.announce(f"{self._host.name} reads the whole topology, which takes minutes in a large cloud")

    def _read_own_part(self, readers: list[Command], first_round: HostOutput) -> None:
        """Run the NSDB command, if there is one, for the host whose ID the first call has read."""
        for reader in readers:
            question = nsdb_partial_read.of_host(host_id_of(self.build_facts(first_round)))
            self._run([nsdb_partial_read.restrict(reader, question)], round_number=1, params={})

    def collect_second_round(self, params: Mapping[str, Any]) -> None:
        """Run the commands of round 2 that need parameters, if `params` has all that they need."""
        waiting = [command for command in self._commands if command.needs and 2 in command.rounds]
        self._run([command for command in waiting if set(command.needs) <= set(params)], round_number=2, params=params)

    def _collect_on_controller(self, command: Command) -> bool:
        """Try to run a command on the controller, and return whether it succeeded, so that the host need not run it.

        Only the command that lists Neutron's objects can run there, and not in a replay.
        """
        if command.id != topology_readers.NEUTRON_COMMAND or self._host.options.replay:
            return False
        output = list_neutron_on_controller(command, self._host.options, self._query.neutron_names)
        self._outputs[output.command_id, output.round] = output
        return neutron.is_complete_listing(output)

    def _run(self, commands: list[Command], round_number: int, params: Mapping[str, Any]) -> HostOutput:
        """Run commands on the host, and keep their output for build_facts().

        A call that reads NSDB gets twice the deadline. In any other call, commands that miss the deadline are retried.
        """
        reads_nsdb = any(command.id == topology_readers.NSDB_COMMAND for command in commands)
        run = self._host.with_double_deadline().run if reads_nsdb else self._host.run_with_retry
        collected = run(commands, round_number, params)
        for output in collected.outputs:
            self._outputs[output.command_id, output.round] = output
        return collected

    @without_garbage_collection()
    def build_facts(self, first_round: HostOutput) -> QueryFacts:
        """Build the host's facts and the topology from all output collected so far.

        Args:
            first_round: Provides the host's collection state, clock offset and MidoNet generation.
        """
        host = {**asdict(first_round), "name": self._host.name, "groups": self._groups, "address": self._address}
        facts = host_facts.build(self._outputs, host)
        if facts["host"]:
            # Report only the host's real groups, not those that were added for the query.
            facts["host"]["groups"] = [group for group in facts["host"]["groups"] if group in self._host.groups]
        topology, facts["about"]["topology"] = host_facts.build_subsystem(sources.SUBSYSTEM, self._outputs, host)
        started = min((output.started for output in self._outputs.values() if output.started), default="")
        return {**facts, "topology": topology, "started": started}


def _restricted(command: Command, query: InfoQuery) -> Command:
    """Return a command as the query needs it: the readers of NSDB and Neutron get its question."""
    if command.id == topology_readers.NEUTRON_COMMAND:
        return nsdb_partial_read.restrict_listing(command, query.neutron_names)
    return nsdb_partial_read.restrict(command, query.nsdb_question)


def _read_only_commands(query: InfoQuery, options: HostOptions) -> list[Command]:
    """Return the query's commands that change nothing on the host, with the limits and exclusions in `options` applied."""
    command_ids = commands_of(query)
    return [command for command in loaders.commands_of_run(options) if command.id in command_ids and command.effect == "reads"]


def _api_fallback_command_ids(query: InfoQuery) -> set[str]:
    """Return the IDs of the query's commands that are needed only to get the topology from the API when NSDB cannot be read."""
    other_subsystems = tuple(name for name in query.subsystems if name != "topology")
    needed_anyway = commands_of(replace(query, subsystems=other_subsystems))
    return commands_of(query) - needed_anyway - {topology_readers.NSDB_COMMAND, topology_readers.NEUTRON_COMMAND}


def _runs_by_default(command: Command, host_groups: list[str]) -> bool:
    """Return whether a command runs even if the user did not request its subsystem by name.

    It must be cheap, belong to round 1 unless it waits for parameters, and apply to one of the host's groups. A host without groups counts
    as a member of all.
    """
    if command.cost != "light":
        return False
    if 1 not in command.rounds and not command.needs:
        return False
    return not host_groups or loaders.runs_on(command, host_groups)


def _groups_to_collect(host_groups: list[str], commands: Iterable[Command]) -> list[str]:
    """Return the groups that the host must be treated as a member of for all the commands to apply to it.

    A host without groups already counts as a member of all, so its list stays empty.
    """
    if not host_groups:
        return []
    groups = set(host_groups)
    for command in commands:
        if not loaders.runs_on(command, host_groups):
            groups.update(command.groups)
    return sorted(groups)


def commands_of(query: InfoQuery) -> set[str]:
    """Return the IDs of the commands that an info module runs: all that its subsystems need, except `excluded_commands`."""
    command_ids = set(query.preparatory_commands)
    for name in query.subsystems:
        command_ids.update(DECLARED_SUBSYSTEMS[name].commands, EXTRA_COMMANDS.get(name, ()))
    return command_ids - set(query.excluded_commands)


def _ignore_partial_read(about: CollectionStatus) -> CollectionStatus:
    """Return a subsystem's collection status without the gap that a partial read of NSDB leaves on purpose."""
    gaps = [gap for gap in about["gaps"] if gap["text"] != sources.nsdb.ONLY_A_PART]
    if gaps == about["gaps"]:
        return about
    return {**about, "gaps": gaps, "reason": describe(gaps), "cut": about["cut"] if gaps else []}


def _ignore_left_out(about: CollectionStatus, left_out: tuple[str, ...]) -> CollectionStatus:
    """Return a subsystem's collection status without any mention of the commands that the module skipped on purpose.

    The state changes from "partial" to "known" if nothing else is missing and there are no unparsed lines (`unread`).

    Args:
        left_out: The IDs of the skipped commands.
    """
    gaps = [gap for gap in about["gaps"] if gap["kind"] != "not_collected" or gap["command_id"] not in left_out]
    state = about["state"]
    if state == "partial" and not gaps and not about["unread"]:
        state = "known"
    return {
        **about,
        "state": state,
        "reason": describe(gaps) if about["gaps"] else about["reason"],
        "gaps": gaps,
        "evidence": [command_id for command_id in about["evidence"] if command_id not in left_out],
    }
