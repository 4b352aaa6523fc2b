# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The midonet_facts action, which returns all facts about one host."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ....module_utils._host.facts import SUBSYSTEMS, HostFacts
from ....module_utils._host.subsets import ARGUMENTS, names_subsystems, result, wanted_subsystems
from ..run.errors import UserError, internal_error_result
from ..schema import schema_of
from .base import BaseAction, InfoAction
from .info import InfoQuery, host_facts_of, validate_arguments
from .query import Query


class ActionModule(InfoAction):
    """The action that collects facts from the controller. Under gather_facts, the module runs on the host instead."""

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Return the host's facts or, if the `query` option is set, the value of that JMESPath expression on them."""
        arguments = validate_arguments(self, "midonet_facts", arguments, ARGUMENTS)
        query = Query(arguments["query"], schema_of(HostFacts)) if arguments["query"] else None
        task_result = run_module(self, arguments, task_vars)
        if query is None or "unreachable" in task_result:
            return task_result
        return query.result(task_result["ansible_facts"]["midonet"])


def run_module(action: BaseAction, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """Collect the subsystems in `gather_subset`, and return a task result that sets the fact `midonet`.

    If the host could not be queried, the result marks it as unreachable.

    Raises:
        UserError: `gather_subset` or a midonet_* variable is invalid.
    """
    try:
        subsystems = wanted_subsystems(arguments["gather_subset"], SUBSYSTEMS)
    except ValueError as error:
        raise UserError(str(error)) from error
    is_explicit = names_subsystems(arguments["gather_subset"])
    facts = host_facts_of(action, task_vars, InfoQuery(tuple(subsystems)), {}, is_explicit=is_explicit)
    if isinstance(facts, str):  # why the host could not be queried
        return internal_error_result(facts)
    return {"ansible_facts": {"midonet": result(facts, subsystems)}}
