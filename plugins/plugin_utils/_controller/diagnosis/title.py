# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Split a cause's description into a short title and details, using VM names instead of UUIDs."""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import partial

from ..model import LAST_ERROR, UUID, Cause, Vm
from ..texts.clauses import main_clauses, split_details, without_parentheses
from ..texts.plain import with_short_ids
from ..topology.explain import names
from ..topology.model import Owner

MAX_TITLE_LENGTH = 120  # characters

_PORT = re.compile(rf"(?<![\w/=@])(?:the VM of port )?({UUID.pattern})")
# A port as findings describe it before Nova has named its VM.
_UNNAMED_VM = re.compile(
    rf'(?P<addresses>\b[\da-f.:]+(?:, [\da-f.:]+)*) of VM (?P<vm_id>{UUID.pattern}) in project (?:"(?:\\.|[^"\\])*"|[\w.-]*\w)'
)
# The values of a finding that its message may quote.
_QUOTING_VALUES = (LAST_ERROR, "message", "changed")


def title_and_details(cause: Cause, vms: Mapping[str, Vm]) -> list[str]:
    """Return a cause's title, followed by its lines of detail.

    A long title is shortened by moving a trailing clause to the details, or else by removing its parentheses and repeating the whole
    statement as a detail. Text is never truncated: if neither helps, the title stays long.

    Args:
        vms: The VMs by port UUID, used to replace UUIDs with names.
    """
    with_names = partial(_with_vm_names, vms)
    # Text that the first finding quotes, such as a log line, must not be split.
    quotations = [str(root.values.get(name) or "") for root in cause.findings[:1] for name in _QUOTING_VALUES]
    statement, *details = map(with_names, split_details(cause.description, quotations))
    if len(statement) <= MAX_TITLE_LENGTH:
        return [statement, *details]
    messages = [with_names(split_details(root.message)[0]) for root in cause.findings[:1]]
    # Do not split off the finding's own message, or the title would consist of host names only.
    splits = [(title, rest) for title, rest in main_clauses(statement) if not any(message in rest for message in messages)]
    splits_without_parentheses = [(without_parentheses(title), statement) for title, _rest in [(statement, ""), *splits]]
    for title, rest in splits + splits_without_parentheses:
        if len(title) <= MAX_TITLE_LENGTH:
            return [title, rest, *details]
    return [statement, *details]


def _with_vm_names(vms: Mapping[str, Vm], text: str) -> str:
    """Replace port and VM UUIDs in the text with VM names where `vms` (by port UUID) has them, and shorten the other IDs."""

    def name_for_port(match: re.Match[str]) -> str:
        """Return the VM's name for a matched port UUID, or the match itself if the name is only that UUID or the interface."""
        vm = vms.get(match[1])
        return vm.name if vm and vm.name not in (vm.port, vm.interface) else match[0]

    def name_for_vm_id(match: re.Match[str]) -> str:
        """Rewrite "ADDRESSES of VM UUID in project P" if the VM's name is known by now. An ambiguous name keeps the addresses."""
        for vm in vms.values():
            if vm.server == match["vm_id"] and vm.server_name:
                name = names.vm(Owner(vm.server, vm.server_name, vm.project, vm.project_name))
                return name if name == vm.name else names.at_address(name, match["addresses"])
        return match[0]

    return with_short_ids(_PORT.sub(name_for_port, _UNNAMED_VM.sub(name_for_vm_id, text)))
