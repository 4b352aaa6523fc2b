# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Make the reader of NSDB start from the ends of a question. needs_whole() then says whether that was enough."""

from __future__ import annotations

from collections.abc import Iterable

from ....module_utils._host.collector import nsdb_journal
from ....module_utils._host.collector.command import Command, Output
from ..trace.partial_read import UserQuery
from .nsdb_files import preceded_by
from .topology_readers import NSDB_COMMAND

# The names must fit into a command line. The part for more would be much of the cloud anyway.
_MAX_QUESTION_LENGTH = 4000


def narrowed(command: Command, user_queries: Iterable[UserQuery], with_copies: bool = False) -> Command:
    """The reader of NSDB for these questions only. Any other command, or one without questions, stays as it is.

    with_copies  it also reads all copies of Neutron's objects, for a comparison with Neutron
    """
    names = {name for user_query in user_queries for name in (*user_query.names, *user_query.vm_ids) if name}
    if command.id != NSDB_COMMAND or not can_search(names):
        return command
    question = _encoded(names)
    if with_copies:
        question += " +copies"
    return preceded_by(f"nsdb_question='{question}'", command)


def can_search(names: Iterable[str]) -> bool:
    """Tell whether there are any names, and few enough for a part."""
    return 0 < len(_encoded(names)) <= _MAX_QUESTION_LENGTH


def _encoded(names: Iterable[str]) -> str:
    return " ".join(name.encode("utf-8", "replace").hex() for name in sorted(names))


def has_part(outputs: Iterable[Output]) -> bool:
    """Whether only a part of NSDB was read. An old release or a replay returns all of it, which would take seconds to load."""
    return any("part" in nsdb_journal.header_of(output) for output in outputs if output.command_id == NSDB_COMMAND)
