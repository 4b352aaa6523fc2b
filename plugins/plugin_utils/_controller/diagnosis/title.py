# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A cause's description as a short title in the user's names, and its details."""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import partial

from ..model import LAST_ERROR, UUID, Cause, Vm
from ..texts.clauses import main_clauses, split_details, without_parentheses
from ..texts.plain import with_short_ids

MAX_TITLE_LENGTH = 120  # characters

_PORT = re.compile(rf"(?<![\w/=@])(?:the VM of port )?({UUID.pattern})")
# A port as findings describe it before Nova has named its VM. Findings in older records say "server".
_NAMELESS = re.compile(
    rf'(?P<addresses>\b[\da-f.:]+(?:, [\da-f.:]+)*) \((?:VM|server) (?P<vm_id>{UUID.pattern}) of project (?:"[^"]*"|\w+)\)'
)
_QUOTING_VALUES = (LAST_ERROR, "message", "changed")


def title_and_details(cause: Cause, vms: Mapping[str, Vm]) -> list[str]:
    """The title, and then the details. Nothing is cut off: a title that has no clause to spare stays long. vms: by port."""
    in_names = partial(_in_names, vms)
    quotations = [str(root.values.get(name) or "") for root in cause.findings[:1] for name in _QUOTING_VALUES]
    statement, *details = map(in_names, split_details(cause.description, quotations))
    if len(statement) <= MAX_TITLE_LENGTH:
        return [statement, *details]
    messages = tuple(in_names(split_details(root.message)[0]) for root in cause.findings[:1])
    splits = [(title, rest) for title, rest in main_clauses(statement) if not rest.startswith(messages)]  # or only the hosts are left
    bare = [(without_parentheses(title), statement) for title, _rest in [(statement, ""), *splits]]
    fitting = ([title, rest] for title, rest in splits + bare if len(title) <= MAX_TITLE_LENGTH)
    return [*next(fitting, [statement]), *details]


def _in_names(vms: Mapping[str, Vm], text: str) -> str:
    """`text` with the names of its VMs where they are known, and with short IDs."""

    def vm_name(port: re.Match[str]) -> str:
        vm = vms.get(port[1])
        return vm.name if vm and vm.name not in (vm.port, vm.interface) else port[0]

    def late_name(port: re.Match[str]) -> str:
        named = (vm for vm in vms.values() if vm.server == port["vm_id"] and vm.server_name)
        return next((f"{vm.name} ({port['addresses']})" for vm in named), port[0])

    return with_short_ids(_PORT.sub(vm_name, _NAMELESS.sub(late_name, text)))
