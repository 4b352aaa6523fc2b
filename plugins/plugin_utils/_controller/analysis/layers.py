# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The layers in the order in which they are checked, and their host groups.

playbooks/troubleshoot.yml repeats the groups in its `hosts` lines, and a test keeps the two in sync.
"""

from __future__ import annotations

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

# A layer's tag is its name with this prefix, so that the tags of a playbook that imports ours do not select layers.
TAG_PREFIX = "midonet_"


def role_file(role: str, *parts: str) -> Path:
    """Return the path of a file in one of our roles, wherever the collection is installed."""
    return COLLECTION.joinpath("roles", role, *parts)


def role_files(*parts: str) -> list[Path]:
    """Return the path of a file, such as "commands.yml", in every role that has it, in layer order."""
    paths = (role_file(role, *parts) for role in ROLES)
    return [path for path in paths if path.exists()]
