# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What Ansible knows about its command line, a task and other hosts, and does not pass to a plugin."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible import context
from ansible.utils.vars import load_extra_vars

from ... import COLLECTION, NAME

_OPTIONS_THAT_RUN_NOTHING = ("syntax", "listhosts", "listtasks", "listtags")


def command_line_option(name: str) -> Any:
    """Return the value of one of Ansible's own options, such as "inventory"; None if the program has no such option."""
    return context.CLIARGS.get(name)


def extra_vars(loader: Any) -> dict[str, Any]:
    """Return the variables that were passed with -e."""
    return dict(load_extra_vars(loader))


def runs_our_playbook() -> bool:
    """Return whether the command line runs one of our playbooks by name, and not only one that imports it."""
    if any(map(command_line_option, _OPTIONS_THAT_RUN_NOTHING)):
        return False
    return any(map(_is_our_playbook, command_line_option("args") or ()))


def _is_our_playbook(name: str) -> bool:
    return name.startswith(f"{NAME}.") or Path(name).resolve().parent == (COLLECTION / "playbooks").resolve()


def is_ad_hoc(playbook: Any) -> bool:
    """Return whether a playbook is the one that the command `ansible` makes up."""
    return bool(playbook._file_name == "__adhoc_playbook__")


def raw_variables(variables: Mapping[str, Any], host: str) -> Mapping[str, Any]:
    """Return another host's variables without evaluating them, which is slow and may fail."""
    of_host: Mapping[str, Any] = variables["hostvars"].raw_get(host)
    return of_host


def task_id(task: Any) -> str:
    """Return what tells two tasks of the same name apart."""
    return str(task._uuid)


def inherited_become(task: Any) -> Any:
    """Return the keyword `become` that a task would have from its role or play, if it did not set its own."""
    return task._get_parent_attribute("become", omit=True)


def play_variables(task: Any) -> Mapping[str, Any]:
    """Return the `vars` of a task's play."""
    return dict(task.get_play().vars)


def play_strategy(task: Any) -> str:
    """Return the name of the strategy of a task's play."""
    return str(task.get_play().strategy)


def role_variable_names(task: Any, role_name: str) -> set[str]:
    """Return the names in the `vars` with which the playbook uses this role, to which the task must belong."""
    roles = [role for role in task.get_dep_chain() or () if role.get_name(include_role_fqcn=False) == role_name]
    return set(roles[-1].vars) if roles else set()
