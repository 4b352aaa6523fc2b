# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Restrict a read of NSDB to the objects around a query's endpoints.

needs_whole() in trace/partial_read.py then decides whether that part is enough.
"""

from __future__ import annotations

from collections.abc import Iterable

from ....module_utils._host.collector import nsdb_journal
from ....module_utils._host.collector.command import Command, Output
from ..trace.partial_read import UserQuery
from .nsdb_files import with_shell_prefix
from .topology_readers import NSDB_COMMAND

# The names must fit into a command line. With more names, a partial read would cover much of the cloud anyway.
_MAX_QUESTION_LENGTH = 4000


def restrict_to_queries(command: Command, user_queries: Iterable[UserQuery], with_copies: bool = False) -> Command:
    """Return the NSDB command, restricted to the objects around the endpoints of the user's queries.

    The command is returned unchanged if it is not the NSDB command, or if the queries have no names or too many.

    Args:
        with_copies: Whether to also read all of NSDB's copies of Neutron objects, for a comparison with Neutron.
    """
    names = {name for user_query in user_queries for name in (*user_query.names, *user_query.vm_ids) if name}
    if command.id != NSDB_COMMAND or not can_search(names):
        return command
    question = _hex_encode(names)
    if with_copies:
        question += " +copies"
    return with_shell_prefix(f"nsdb_question='{question}'", command)


def can_search(names: Iterable[str]) -> bool:
    """Return whether a partial read can start from these names: there is at least one, and they fit on the command line."""
    return 0 < len(_hex_encode(names)) <= _MAX_QUESTION_LENGTH


def _hex_encode(names: Iterable[str]) -> str:
    """Encode the names as sorted, space-separated hexadecimal words, which are safe in a shell command."""
    return " ".join(name.encode("utf-8", "replace").hex() for name in sorted(names))


def is_partial_read(outputs: Iterable[Output]) -> bool:
    """Return whether the outputs hold a partial read of NSDB.

    An old release or a replay returns everything even if only a part was requested. This looks at the header alone, because loading a full
    topology would take seconds.
    """
    return any("part" in nsdb_journal.header_of(output) for output in outputs if output.command_id == NSDB_COMMAND)
