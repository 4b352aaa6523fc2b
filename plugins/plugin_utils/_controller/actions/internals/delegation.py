# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Make a delegated job connect with the variables of the host that it goes to.

Ansible evaluates a delegate's connection variables with the inventory_hostname of the host that delegates, and some of them with all
of that host's variables. It does so before an action runs, so the action cannot correct them. A task variable could replace
inventory_hostname, but would also change the meaning of a role's `when`. So the method that gathers a delegate's variables is wrapped.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from itertools import chain
from typing import Any

from ansible import constants
from ansible.playbook.task import Task
from ansible.template import Templar
from ansible.vars.manager import VariableManager

_COLLECT = "midonet.diagnostics.collect"
# Ansible copies these into the play context, which it evaluates with the variables of the host that delegates.
_CONTEXT_VARIABLES = frozenset(chain.from_iterable(constants.MAGIC_VARIABLE_MAPPING.values()))


@contextlib.contextmanager
def own_variables_for_delegates() -> Iterator[None]:
    """Wrap Ansible's method for the workers that are forked meanwhile. Only the tasks of our action `collect` are affected."""
    ansibles_method = VariableManager.get_delegated_vars_and_hostname

    def wrapper(manager: VariableManager, templar: Any, task: Task, variables: Any) -> tuple[Any, str | None]:
        delegated, host = ansibles_method(manager, templar, task, variables)
        if delegated and task.action == _COLLECT:
            own_variables = delegated["ansible_delegated_vars"][host]
            own_variables["inventory_hostname"] = host
            own_variables.update(_evaluate_context_variables(task, own_variables))
        return delegated, host

    VariableManager.get_delegated_vars_and_hostname = wrapper
    try:
        yield
    finally:
        VariableManager.get_delegated_vars_and_hostname = ansibles_method


def _evaluate_context_variables(task: Task, variables: dict[str, Any]) -> dict[str, Any]:
    """Return the values of a host's connection variables. One that cannot be evaluated is left for Ansible to report."""
    templar = Templar(loader=task.get_loader(), variables=variables)
    values = {}
    for name in _CONTEXT_VARIABLES.intersection(variables):
        with contextlib.suppress(Exception):
            values[name] = templar.template(variables[name])
    return values
