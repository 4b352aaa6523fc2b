# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Restrict a read of NSDB, and the listing of Neutron before it, to what a question is about.

needs_whole() in topology/partial_read.py then decides whether that part is enough.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence

from ....module_utils._host.collector import nsdb_journal
from ....module_utils._host.collector.command import Command, Output
from ..model import UUID
from ..topology.partial_read import UserQuery
from ..topology.sources.neutron import PROJECTS
from ..topology.sources.nsdb import kinds_of_lists
from .nsdb_files import with_shell_prefix
from .topology_readers import NSDB_COMMAND

# The names must fit into a command line. With more names, a partial read would cover much of the cloud anyway.
_MAX_QUESTION_LENGTH = 4000
_MAX_COPIES = 2500  # Linux allows 128 KiB for one argument
_KIND_OF_COPY = {
    "networks": "NeutronNetwork",
    "subnets": "NeutronSubnet",
    "routers": "NeutronRouter",
    "ports": "NeutronPort",
    "floating_ips": "FloatingIp",
    "security_groups": "SecurityGroup",
}


def restrict(command: Command, question: str) -> Command:
    """Return the NSDB command with a question, in the words of read_nsdb.py. Any other command is returned unchanged."""
    return with_shell_prefix(f"nsdb_question='{question}'", command) if question and command.id == NSDB_COMMAND else command


def around_endpoints(user_queries: Iterable[UserQuery], listed: Mapping[str, Sequence[str]] | None = None) -> str:
    """Return the question for the objects around the endpoints of the user's queries; empty if they have no names or too many.

    Args:
        listed: The UUIDs that Neutron has listed, by list. NSDB's copies of them are read too, for a comparison.
    """
    names = {name for user_query in user_queries for name in (*user_query.names, *user_query.vm_ids) if name}
    return with_copies(_hex_encode(names), listed) if can_search(names) else ""


def around_hosts(host_ids: Collection[str], with_paths: Collection[str], addresses: Collection[str]) -> str:
    """Return the question for the ports of some hosts, and for the paths from those of `with_paths`, also to these addresses."""
    lists = {"paths": with_paths, "to": addresses}
    words = [f"+{word}:{','.join(sorted(entries))}" for word, entries in lists.items() if entries]
    return " ".join([_hex_encode(host_ids), "+fleet", *words]) if can_search(host_ids) else ""


def with_copies(question: str, listed: Mapping[str, Sequence[str]] | None) -> str:
    """Add NSDB's copies of the objects that Neutron has listed, if any, to a question."""
    return " ".join([question, *(_words_for_copies(listed) if listed else ())])


def of_host(host_id: str | None) -> str:
    """Return the question for the list of hosts, the tunnel zones, and the bindings of this host if there is one."""
    # A partial read needs a name, and the reader does not search for this keyword.
    return f"{_hex_encode([host_id or 'external'])} +hosts"


def of_lists(names: Collection[str]) -> str:
    """Return the question for some lists of the topology, such as "zones"; empty if they need everything."""
    kinds = kinds_of_lists(names)
    return "" if kinds is None else f"+only:{','.join(sorted(kinds))}"


def of_object(uuid: str) -> str:
    """Return the question for one object and what refers to it; empty unless `uuid` is one."""
    return f"+object:{uuid}" if UUID.fullmatch(uuid) else ""


def _words_for_copies(listed: Mapping[str, Sequence[str]]) -> list[str]:
    """Return the reader's words for the copies of these objects, or for all copies if Neutron has listed all projects or too much."""
    by_kind = {kind: list(filter(UUID.fullmatch, listed.get(name, ()))) for name, kind in _KIND_OF_COPY.items()}
    if PROJECTS not in listed or sum(map(len, by_kind.values())) > _MAX_COPIES:
        return ["+copies"]
    return [f"+{kind}:{','.join(uuids)}" for kind, uuids in by_kind.items() if uuids]


def restrict_listing(command: Command, names: Sequence[str]) -> Command:
    """Return the command that lists Neutron's objects, restricted to the projects of these endpoints, if there are any."""
    return with_shell_prefix(f"neutron_question='{_hex_encode(names)}'", command) if can_search(names) else command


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
