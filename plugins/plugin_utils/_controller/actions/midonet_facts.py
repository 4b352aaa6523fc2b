# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The midonet_facts action, which returns all facts about one host."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from ....module_utils._host.facts import SUBSYSTEMS, CollectionStatus, HostFacts
from ....module_utils._host.subsets import ARGUMENTS, BINDINGS, names_subsystems, result, wanted_subsystems
from ..run.errors import UserError, internal_error_result
from ..schema import Schema, schema_of
from ..texts import sentence
from .base import BaseAction, InfoAction
from .info import QUERIES, run_query, validate_arguments, with_reason
from .info_query import InfoQuery, host_facts_of
from .query import Query, documented_schema


class ActionModule(InfoAction):
    """The action that collects facts from the controller. Under gather_facts, the module runs on the host instead."""

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Return the host's facts or, if the `query` option is set, the value of that JMESPath expression on them."""
        arguments = validate_arguments(self, "midonet_facts", arguments, ARGUMENTS)
        query = Query(arguments["query"], schema()) if arguments["query"] else None
        task_result = run_module(self, arguments, task_vars, query.fields() if query else None)
        if "unreachable" in task_result:
            return task_result
        gathered = task_result["ansible_facts"]["midonet"]
        if query is not None:
            return query.result(gathered)
        return {"ansible_facts": {"midonet": _merged(self._earlier_fact(task_vars), gathered)}}

    def _earlier_fact(self, task_vars: Mapping[str, Any]) -> object:
        """Return the fact `midonet` of the host that gets this task's facts, or None if it has none yet."""
        if self._task.delegate_to and self._task.delegate_facts:
            task_vars = task_vars["ansible_delegated_vars"][self._task.delegate_to]
        return task_vars.get("ansible_facts", {}).get("midonet")


def schema() -> Schema:
    """Return the JSON Schema of the fact `midonet`."""
    facts = schema_of(HostFacts)
    return {**facts, "properties": {**facts["properties"], BINDINGS: documented_schema("host_bindings_info")["properties"][BINDINGS]}}


def _merged(earlier: object, gathered: dict[str, Any]) -> dict[str, Any]:
    """Add the subsystems of an earlier fact that were not gathered again, because Ansible replaces a fact as a whole."""
    if not isinstance(earlier, Mapping) or not isinstance(earlier.get("about"), Mapping):
        return gathered
    return {**earlier, **gathered, "about": {**earlier["about"], **gathered["about"]}}


def run_module(
    action: BaseAction, arguments: Mapping[str, Any], task_vars: Mapping[str, Any], used: Collection[str] | None = None
) -> dict[str, Any]:
    """Collect the subsystems in `gather_subset`, and return a task result that sets the fact `midonet`.

    If the host could not be queried, the result marks it as unreachable.

    Args:
        used: The only facts that a query uses; None for all.

    Raises:
        UserError: `gather_subset` or a midonet_* variable is invalid.
    """
    try:
        subsystems = wanted_subsystems(arguments["gather_subset"], SUBSYSTEMS)
    except ValueError as error:
        raise UserError(str(error)) from error
    if used and "about" not in used:
        subsystems = [name for name in subsystems if name in used]
    is_explicit = names_subsystems(arguments["gather_subset"])
    own_subsystems = tuple(name for name in subsystems if name != BINDINGS)
    facts = host_facts_of(action, task_vars, InfoQuery(own_subsystems), {}, is_explicit=is_explicit)
    if isinstance(facts, str):  # why the host could not be queried
        return internal_error_result(facts)
    gathered = result(facts, own_subsystems)
    if BINDINGS in subsystems:
        found = run_query(action, QUERIES["host_bindings_info"], {}, task_vars)
        if "unreachable" in found:
            return found
        gathered[BINDINGS], gathered["about"][BINDINGS] = _own_bindings(found)
    return {"ansible_facts": {"midonet": gathered}}


def _own_bindings(found: Mapping[str, Any]) -> tuple[list[dict[str, Any]] | None, CollectionStatus]:
    """Return the host's bindings in a result of host_bindings_info, and one collection status for them."""
    statuses: dict[str, CollectionStatus] = found["about"]
    if found["host_id"] is None:
        agent = statuses["agent"]
        return None, {**agent, "state": "unknown", "reason": sentence(t"no host ID was found: {agent['reason']}", t"no host ID was found")}
    about = statuses["topology"]
    if found[BINDINGS] is None:
        return None, {**about, "state": "unknown"}
    for status in (statuses["links"], statuses["datapath"]):
        if status["state"] != "known":
            about = with_reason(about, status["reason"])
    return found[BINDINGS], about
