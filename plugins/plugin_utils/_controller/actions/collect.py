# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run one round of commands on one host.

Host problems are recorded and never fail the task. The output goes to the record, and only the status is returned to Ansible.
"""

from __future__ import annotations

import contextlib
import fnmatch
import secrets
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Any

from ....module_utils._host.collector import script, sources
from ....module_utils._host.collector.command import Command, Output
from ....module_utils._host.redaction.outputs import TOO_MUCH, Pseudonymiser
from .. import pipeline
from ..commands import CommandError, select
from ..record.names import safe_name
from ..record.record import AnswerState, Record, RecordError
from ..speed.garbage import freeze_before_forking
from ..speed.packed import LARGE_FLEET
from ..speed.prepared import prepare
from . import common, layers
from . import options as public
from .base import BaseAction, HostAction
from .errors import UserError, one_line
from .transport import HostSlow, NotReached, Transport

# Made in the parent process, so that all workers of a run give the same secret the same pseudonym.
_RUN_KEY = secrets.token_bytes(32)

# Also loaded in the parent process. Errors surface when the record is opened.
with contextlib.suppress(CommandError):
    for _command in common.commands():
        for _pattern in (*(_command.settings or ()), *(_command.arguments or ())):
            fnmatch.fnmatchcase("", _pattern)  # compiled here once, not in every worker
sources.sections()

freeze_before_forking()

# An API is slow if its lists take longer than this, and a further second for each megabyte.
_SLOW_API_MS, _BYTES_PER_MS = 5000, 1000

# By playbook, the commands that it changes or (None) leaves out. On a host that is cut off, each would run into its timeout.
_ADAPTED: dict[str, dict[str, dict[str, Any] | None]] = {
    "locate": {"underlay.names": None, "agent.settings": None},
    "trace": {
        "underlay.names": None,
        "underlay.ping_servers": None,
        "agent.settings": {"timeout_s": 4},
        "underlay.ping_full_size": {"lane": "serial"},
        "overlay.path": {"priority": "normal"},
    },
}
_OPTIONS = (
    "midonet_host_deadline",
    "midonet_replay",
    "midonet_pseudonym_key",
    "midonet_skip_evidence",
    "midonet_api_bytes",
    *public.OF_LOGS,
    *(f"midonet_{group}_group" for group in layers.GROUPS),
)


@dataclass(frozen=True)
class HostAnswer:
    """One host's answer in one collection round."""

    state: AnswerState
    reason: str = ""
    outputs: tuple[Output, ...] = ()
    clock: Mapping[str, Any] | None = None
    generation: str | None = None  # as the collector saw it; "legacy" or "v5"


class ActionModule(HostAction):
    """Runs the commands of one round and records what they print."""

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        if arguments.get("problem"):
            raise UserError(str(arguments["problem"]))
        path, number = str(arguments.get("record") or ""), int(arguments.get("round") or 1)
        if not path:
            raise UserError("collect: record is empty: open one with midonet.diagnostics.record first")
        options = public.read(task_vars, self.template, _OPTIONS)
        host = str(task_vars["inventory_hostname"])
        groups = common.groups_of(task_vars.get("group_names", ()), common.group_names(options)) or common.groups_without_inventory(
            arguments
        )
        record = Record.for_writing(path)
        if number > 1 and not (before := record.host(host)).rounds:
            # Don't wait for its deadline a second time.
            return {"state": before.state, "reason": before.reason, "asked": 0, "answered": 0}
        params = record.read_json(f"plan/params/{safe_name(host)}.json") if number > 1 else None
        params = arguments.get("params") or params
        commands = [one for one in common.commands_of_run(options) if one.effect == "reads" or not self._task.check_mode]
        only = arguments.get("commands")
        if only:
            wanted = [one for one in commands if one.id in only and set(one.groups) & set(groups)]
        else:
            wanted = adapted(select(commands, groups, number, params=params or {}), arguments.get("kind") or "")
        listing = record.outputs(host).get(("topology.rest", 1)) if number > 1 and "api" in groups else None
        wanted, spared = sparing_the_api(wanted, listing)
        pseudonymiser = Pseudonymiser(key_of(options["pseudonym_key"]))
        answer = ask(self, task_vars, host, wanted, number, params or {}, options) if wanted else HostAnswer("complete")
        state, reason = answer.state, pseudonymiser.scrub_text(answer.reason)
        if wanted or spared:
            clean = pseudonymiser.scrub_all(answer.outputs, wanted, options["host_deadline"])
            if any(output.reason == TOO_MUCH for output in clean):
                state, reason = "partial", unanswered(clean)
            try:
                record.write_answer(host, groups, number, state, reason, [*clean, *spared], answer.clock, answer.generation)
            except RecordError as error:
                return {
                    "state": "failed",
                    "reason": one_line(f"its output could not be saved: {error}"),
                    "asked": len(wanted),
                    "answered": 0,
                }
        if len(task_vars.get("ansible_play_hosts_all") or ()) > LARGE_FLEET:
            with contextlib.suppress(Exception):  # the analysis makes whatever is missing, and reports errors
                parts = pipeline.parts_of(pipeline.collection_checks())
                prepare(record.path, host, parts, common.prepared_facts(number), alone="api" in groups)
        return {
            "state": state,
            "reason": reason,
            "asked": len(wanted),
            "answered": sum(output.state in ("ok", "failed") for output in answer.outputs),
        }


def adapted(wanted: list[Command], kind: str) -> list[Command]:
    """The commands as this kind of run needs them. A trace's flows come first, so that all hosts sample them at the same time."""
    changes = _ADAPTED.get(kind)
    if not changes:
        return wanted
    kept = [replace(one, **change) for one in wanted if (change := changes.get(one.id, {})) is not None]
    return sorted(kept, key=lambda one: one.id != "overlay.path")


def sparing_the_api(wanted: list[Command], listing: Output | None) -> tuple[list[Command], list[Output]]:
    """The commands of round 2, without those that would log in again to an API whose `listing` in round 1 failed or was slow.

    Also returns an output for each command that is left out, which says why.
    """
    if listing is None or (listing.state == "ok" and listing.duration_ms <= _SLOW_API_MS + len(listing.stdout) / _BYTES_PER_MS):
        return wanted, []
    spared = [one for one in wanted if any("rest_login" in text for text in one.commands.values())]
    reason = "MidoNet's API failed or was slow, so it was not asked again for the comparison with Neutron"
    return [one for one in wanted if one not in spared], [Output(one.id, 2, "not_run", reason=reason) for one in spared]


def key_of(given: str) -> bytes:
    """The pseudonym key: the user's, or a random one for this run."""
    return given.encode() if given else _RUN_KEY


def ask(
    action: BaseAction,
    task_vars: Mapping[str, Any],
    host: str,
    wanted: list[Command],
    number: int,
    params: Mapping[str, Any],
    options: Mapping[str, Any],
) -> HostAnswer:
    """The host's answer, over its connection or from the record that midonet_replay names."""
    if options["replay"]:
        return replay(options["replay"], host, wanted, number)
    params = {**params, **{name: options[name] for name in script.OPTIONAL if options[name] is not None}}
    try:
        token_key = Pseudonymiser(key_of(options["pseudonym_key"])).host_key
        answer = Transport(action, task_vars).run(wanted, params, options["host_deadline"], number, token_key)
    except NotReached as error:
        return HostAnswer("not_reached", one_line(error))
    except HostSlow as error:
        return HostAnswer("failed", one_line(error))
    reason = one_line(answer.reason) if not answer.complete else unanswered(answer.outputs)
    return HostAnswer(
        "partial" if reason or not answer.complete else "complete", reason, tuple(answer.outputs), answer.clock, answer.generation
    )


def unanswered(outputs: Iterable[Output]) -> str:
    """List the unfinished commands in one line; empty if all finished."""
    outputs = list(outputs)
    wanting = sorted((output.state == "not_run", output.item) for output in outputs if output.state not in ("ok", "failed"))
    if not wanting:
        return ""
    names = [item for _never_run, item in wanting]
    more = f" and {len(names) - 3} more" if len(names) > 3 else ""
    return f"{len(names)} of {len(outputs)} commands timed out or were not run: {', '.join(names[:3])}{more}"


def replay(source: str, host: str, wanted: Iterable[Command], number: int) -> HostAnswer:
    """Read the host's answer from an earlier record, with its original status and clock."""
    record = common.open_record(source)
    if host not in record.hosts():
        return HostAnswer("not_reached", f"{source} does not contain this host")
    entry = record.host(host)
    recorded = record.outputs(host)
    outputs = tuple(recorded[item.id, number] for item in wanted if (item.id, number) in recorded)
    state: AnswerState = entry.state
    reason = entry.rounds.get(number, entry.reason)
    if state == "partial" and number in entry.rounds and not reason:
        state = "complete"
    return HostAnswer(state, reason, outputs, dict(entry.clock) or None, entry.generation)
