# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The layers in the order in which they are checked, and their host groups.

playbooks/troubleshoot.yml repeats the groups in its `hosts` lines, and a test keeps the two in sync.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from pathlib import Path

from .. import COLLECTION

# The five node groups of a cloud. Users map their own names with midonet_<group>_group.
GROUPS: tuple[str, ...] = ("compute", "gateway", "zookeeper", "cassandra", "api")

# The groups whose members can take over from each other. A member may only be stopped if enough others are healthy.
REDUNDANT_GROUPS = frozenset(GROUPS) - {"compute"}

# The groups that each role checks, lowest layer first. The report role checks the run itself.
ROLES: dict[str, tuple[str, ...]] = {
    "underlay": GROUPS,
    "zookeeper": ("zookeeper",),
    "cassandra": ("cassandra",),
    "nsdb": ("compute", "gateway", "api"),
    "overlay": ("compute", "gateway", "api"),
    "agent": ("compute", "gateway"),
    "bgp": ("gateway",),
    "api": ("api",),
    "topology": ("api",),
    "vm": ("compute",),
    "connectivity": ("compute", "gateway"),
    "report": (),
}

# The roles that midonet_layers and --tags can select.
LAYERS: tuple[str, ...] = tuple(name for name in ROLES if name != "report")

# The layer whose checks need the connectivity test.
CONNECTIVITY = "connectivity"

# The role that checks the layers in midonet_layers from one collection.
SEVERAL = "layers"

# A layer's tag is its name with this prefix, so that the tags of a playbook that imports ours do not select layers.
TAG_PREFIX = "midonet_"

# With a role's own host, these make enough agents for a majority, and for telling a fault of the host from one of a peer.
_COMPUTE_PEERS = 3

# These layers check no compute host, but use their evidence. This many hosts sample nearly as many flows as a whole fleet does.
_LAYERS_OF_SERVERS = frozenset({"api", "bgp", "cassandra"})
_COMPUTE_SAMPLE = 24


def hosts_needed(batch: Collection[str], groups_by_host: Mapping[str, Collection[str]]) -> list[str]:
    """Return the hosts whose evidence a role needs in order to check the hosts in `batch`, sorted.

    The checks of every layer compare a host with its servers, its clients or its peers. So a role needs all servers and gateways, and some
    other compute hosts. It takes only the next few of those, because all of them in every batch would take quadratic time. The previous
    ones may have just been restarted.

    Args:
        groups_by_host: The MidoNet groups of each host that may be collected from, in the inventory's order.
    """
    needed = {host for host, groups in groups_by_host.items() if host in batch or REDUNDANT_GROUPS.intersection(groups)}
    fleet = list(groups_by_host)
    position = max(index for index, host in enumerate(fleet) if host in batch)
    peers = [host for host in fleet[position:] + fleet[:position] if host not in needed]
    return sorted(needed.union(peers[:_COMPUTE_PEERS]))


def compute_hosts_to_leave_out(selected: Collection[str], groups_by_host: Mapping[str, Collection[str]]) -> set[str]:
    """Return the compute hosts that a run on these layers does not need. It keeps some from all over the inventory."""
    computes = [host for host, groups in groups_by_host.items() if not REDUNDANT_GROUPS.intersection(groups)]
    if not _LAYERS_OF_SERVERS.issuperset(set(selected) & set(LAYERS)) or len(computes) <= _COMPUTE_SAMPLE:
        return set()
    return set(computes) - {computes[number * len(computes) // _COMPUTE_SAMPLE] for number in range(_COMPUTE_SAMPLE)}


def role_file(role: str, *parts: str) -> Path:
    """Return the path of a file in one of our roles, wherever the collection is installed."""
    return COLLECTION.joinpath("roles", role, *parts)


def role_files(*parts: str) -> list[Path]:
    """Return the path of a file, such as "commands.yml", in every role that has it, in layer order."""
    paths = (role_file(role, *parts) for role in ROLES)
    return [path for path in paths if path.exists()]
