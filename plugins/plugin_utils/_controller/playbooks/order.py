# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The order of a run: the stages of each playbook, and the loop that runs them.

A stage is a function in a playbook's stages.py, or in run/stages. It works on the controller, and yields a Step whenever hosts
have to do something. A stage whose option is not set does nothing. actions/planner.py runs the stages in one process, and the task verdict
then sets the exit code.

Round 1 runs the commands that depend on no other host. Round 2 probes peers and servers, and reads the counters again.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence

from ..run import errors
from ..run.jobs import LAYER_PLAYS, Step
from ..run.stages import collect, confirm, handover, narrow, path_probes, planning, records, speakers
from ..run.state import Invocation, RunState
from ..schema import FileError
from .analyse import stages as analyse
from .compare import stages as compare
from .connectivity import stages as connectivity
from .gather import stages as gather
from .incidents import stages as incidents
from .list_checks import stages as list_checks
from .locate import stages as locate
from .merge import stages as merge
from .repair import stages as repair
from .roles import stages as roles
from .smoke import stages as smoke
from .split import stages as split
from .trace import host_choice, tools, vm_search
from .trace import stages as trace
from .troubleshoot import stages as troubleshoot
from .watch import stages as watch
from .what_if import stages as what_if

Stage = Callable[[RunState], Iterable[Step] | None]

_ROUND_1: Sequence[Stage] = (
    records.create,
    collect.round_1_and_topology,  # a large fleet collects from its servers first, and from the rest while reading the topology
    speakers.collect_bgp,  # if a compute host runs a BGP speaker
    collect.nova_states,
)
_MEASURE_AND_CHECK: Sequence[Stage] = (
    confirm.start_verifying_intents,  # a large cloud is simulated in the background, until check_and_confirm needs the result
    planning.plan_round_2,  # also shows the causes that are certain already
    connectivity.begin_test,  # with midonet_connectivity
    watch.watch,  # with midonet_minutes, and in the playbook watch
    connectivity.end_test,
    collect.round_2,  # its counters cover the test and the watch, and neither round sees the objects of the test
    path_probes.probe_paths,  # in a routed underlay
    narrow.read_whole_for_faults,  # if only a part of the topology was read
    confirm.check_and_confirm,  # evaluates all checks, and collects again where a finding is unconfirmed
)
_REPORT: Sequence[Stage] = (
    records.close,  # before the diagnosis, which would otherwise treat the run as interrupted
    roles.show_layers,  # the plays of the layers in troubleshoot.yml run here
    troubleshoot.diagnose,  # prints the causes, updates the incidents, and writes the reports
)
_TROUBLESHOOT: Sequence[Stage] = (*_ROUND_1, *_MEASURE_AND_CHECK, *_REPORT)
# With midonet_wait, these are repeated until the cloud is healthy.
_ATTEMPT: Sequence[Stage] = (smoke.wait_for_round_1, *_MEASURE_AND_CHECK, smoke.end_or_start_over)
_INSPECT_VMS: Sequence[Stage] = (
    records.create,
    vm_search.resolve_names,  # with Nova, or else with libvirt on all compute hosts
    collect.topology,  # only the part around the VMs, if that is enough
    host_choice.choose_hosts,
    collect.round_1,
    tools.start_tools,  # with midonet_capture and the other opt-in tools
    planning.plan_round_2,
    collect.round_2,  # samples the flows of the VMs
    tools.undo_tools,
    confirm.check_and_confirm,
    records.close,
)

STAGES: dict[str, Sequence[Stage]] = {
    "troubleshoot": _TROUBLESHOOT,  # the playbook connectivity only sets its option
    "watch": _TROUBLESHOOT,
    "smoke": (*_ROUND_1, *_ATTEMPT, *_REPORT),
    "role": (  # a role in the user's own playbook, for one layer or several
        *_ROUND_1,
        planning.plan_round_2,
        connectivity.begin_test,
        connectivity.end_test,
        collect.round_2,
        narrow.read_whole_for_faults,
        confirm.check_and_confirm,
        roles.show_role,
    ),
    "locate": (*_INSPECT_VMS, locate.show_status),
    "trace": (*_INSPECT_VMS, trace.show_trace),
    "compare": (records.create, collect.topology, records.close, compare.compare),
    "what_if": (what_if.check_question, *_ROUND_1, *_MEASURE_AND_CHECK, records.close, what_if.predict_live),
    "repair": (records.create, collect.round_1, collect.topology, repair.repair),
    "split": (
        split.take_servers,
        records.create,
        collect.round_1_and_topology,
        planning.plan_round_2,
        collect.round_2,
        records.close,
        gather.summarize_collection,
        handover.store,
    ),
    "gather": (
        handover.fetch,  # with midonet_handover
        gather.join_plan,
        *_ROUND_1,
        confirm.start_verifying_intents,
        planning.plan_round_2,
        collect.round_2,
        confirm.check_and_confirm,  # a slice leaves this to merge
        records.close,
        gather.summarize_collection,
        handover.store,
    ),
    "merge": (
        handover.fetch,
        merge.merge,
        collect.nova_states,
        confirm.check_and_confirm,
        records.close,
        troubleshoot.diagnose,
        handover.store,
    ),
}

# If the options name existing records, no host is contacted.
OFFLINE_STAGES: dict[str, Sequence[Stage]] = {
    "analyse": (records.reopen, analyse.analyse),
    "list_checks": (list_checks.list_checks,),
    "incidents": (incidents.close, incidents.show),
    "report": (records.open_unchanged, troubleshoot.diagnose),  # the role
    "locate": (records.reopen, locate.show_status),
    "trace": (records.reopen, trace.show_trace),
    "compare": (compare.compare,),
    "what_if": (what_if.predict_from_record,),
    "merge": (merge.merge, troubleshoot.diagnose),
}

# These also run after an error that ends the run.
_CLEANUP: Sequence[Stage] = (connectivity.end_test, tools.undo_tools, records.update_latest, records.release)


def stages_of(invocation: Invocation) -> Sequence[Stage]:
    """Return the stages to run for a playbook and its options. A dry run only creates the record."""
    if invocation.options.dry_run:
        return (records.create, records.release)
    table = OFFLINE_STAGES if invocation.options.is_offline(invocation.playbook) else STAGES
    return (*table[invocation.playbook.name], records.update_latest, records.release)


def _with_further_attempts(stages: Iterable[Stage], run: RunState) -> Iterator[Stage]:
    """Yield the stages, and those of an attempt again whenever midonet_wait has started over."""
    for stage in stages:
        yield stage
        while run.wait.starts_over:
            run.wait.starts_over = False
            yield from _ATTEMPT


def steps_of(run: RunState, on_stage: Callable[[], None] = lambda: None) -> Iterator[Step]:
    """Run the stages in order, and yield the steps that have work for Ansible. Errors are stored in run.outcome instead of raised.

    After a user error or a full disk, only the cleanup stages still run. After a crash in our own code the run continues and reports what
    it can, unless it has no record yet.

    Args:
        on_stage: Called before each stage, once the outcome names it.
    """
    outcome = run.outcome
    for stage in _with_further_attempts(stages_of(run.invocation), run):
        if outcome.error and stage not in _CLEANUP:
            continue
        outcome.stage = stage.__name__
        on_stage()
        try:
            for step in stage(run) or ():
                if step.jobs or step.then or step is LAYER_PLAYS:
                    yield step
                    run.step_count += 1
        except (errors.UserError, FileError) as error:
            outcome.error = outcome.error or errors.refused(error)
        except (Exception, SystemExit) as error:
            if not outcome.record:
                outcome.error = errors.crashed(error)
                break
            outcome.tool_errors.append(f"{stage.__name__}: {errors.reason_of(error)}")
            errors.log_internal_error(outcome.record, stage.__name__, error)
    outcome.is_final = True
