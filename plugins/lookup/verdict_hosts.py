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
"""

RETURN = r"""
_raw:
  description: A host pattern that begins with the host that a failed verdict counts against.
  type: list
  elements: str
"""

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible import context
from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

from ..plugin_utils._controller import COLLECTION
from ..plugin_utils._controller.actions.current_run import forget_latest, load_outcome
from ..plugin_utils._controller.run.errors import NAME, UserError

_OPTIONS_THAT_RUN_NOTHING = ("syntax", "listhosts", "listtasks", "listtags")


class LookupModule(LookupBase):  # type: ignore[misc]  # Ansible has no types
    """The lookup midonet.diagnostics.verdict_hosts."""

    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[str]:
        """Return the host pattern. Raises AnsibleError if the operator has asked for a verdict and no run has begun."""
        try:
            first_host = load_outcome().affected_host
        except UserError as error:
            if _is_verdict_expected():
                forget_latest(_variables_of_controller(variables or {}), self._templar.template)
                raise AnsibleError(str(error)) from None
            first_host = ""
        return [f"{first_host or 'localhost'}:all"]


def _variables_of_controller(play_variables: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return the variables that a run reads its options from. A play's own lack those of the inventory."""
    return {**play_variables["hostvars"].raw_get("localhost"), **play_variables}


def _is_verdict_expected() -> bool:
    """Return whether the command line runs one of our playbooks by name. A playbook that imports one may skip it on purpose."""
    if any(map(context.CLIARGS.get, _OPTIONS_THAT_RUN_NOTHING)):
        return False
    return any(map(_is_our_playbook, context.CLIARGS.get("args") or ()))


def _is_our_playbook(name: str) -> bool:
    return name.startswith(f"{NAME}.") or Path(name).resolve().parent == (COLLECTION / "playbooks").resolve()
