# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A lookup that chooses the hosts of the last play, and stops a playbook whose tasks were all skipped."""

from __future__ import annotations

DOCUMENTATION = r"""
name: verdict_hosts
short_description: Choose the hosts of the play that sets the exit code (internal)
version_added: 1.0.0
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
description:
  - Internal to this collection's playbooks.
  - Fails if one of them was named on the command line and none of its tasks has run, as with a C(--start-at-task) that matches no task.
    Ansible would end with exit code 0 then, but it evaluates the hosts of a play even if it skips all tasks.
options:
  deferred:
    description: Choose those of the run that has deferred its failure.
    type: bool
    default: false
"""

RETURN = r"""
_raw:
  description: A host pattern with the hosts that a failed verdict counts against, or else with one host.
  type: list
  elements: str
"""

from collections.abc import Iterable, Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

from ..plugin_utils._controller.actions.requirements import exit_if_requirements_are_missing, missing_requirements

if not missing_requirements():
    from ..plugin_utils._controller.actions.current_run import forget_latest, load_deferred, load_outcome
    from ..plugin_utils._controller.actions.host_patterns import is_plain, pattern_of
    from ..plugin_utils._controller.actions.internals import context
    from ..plugin_utils._controller.run.errors import UserError
    from ..plugin_utils._controller.run.outcome import RunOutcome


_ANY_HOST = "localhost:all"


class LookupModule(LookupBase):  # type: ignore[misc]  # Ansible has no types
    """The lookup midonet.diagnostics.verdict_hosts."""

    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[str]:
        """Return the host pattern. Raises AnsibleError if the operator has asked for a verdict and no run has begun."""
        exit_if_requirements_are_missing()
        self.set_options(direct=kwargs)
        deferred = load_deferred() if self.get_option("deferred") else None
        try:
            outcome = deferred or load_outcome()
        except UserError as error:
            if context.runs_our_playbook():
                forget_latest(_variables_of_controller(variables or {}), self._templar.template)
                raise AnsibleError(str(error)) from None
            return [_ANY_HOST]
        failing_hosts = _failing_hosts(outcome, inventory=(variables or {})["groups"]["all"])
        return [",".join(failing_hosts) or pattern_of(outcome.planning_host) or _ANY_HOST]


def _failing_hosts(outcome: RunOutcome, inventory: Iterable[str]) -> list[str]:
    """Return the hosts that the verdict is to fail now. The inventory may have been refreshed since a deferred run."""
    if not outcome.fails or outcome.defers_failure or outcome.error or outcome.tool_errors:
        return []
    known_hosts = {"localhost", *inventory}
    return [host for host in outcome.failing_hosts if is_plain(host) and host in known_hosts]


def _variables_of_controller(play_variables: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return the variables that a run reads its options from. A play's own lack those of the inventory."""
    return {**context.raw_variables(play_variables, "localhost"), **play_variables}
