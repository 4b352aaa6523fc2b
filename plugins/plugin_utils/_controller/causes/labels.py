# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Group hosts by their labels, such as rack, kernel and role, to find what failing hosts have in common."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from itertools import chain

Labels = Mapping[str, Mapping[str, str]]  # {host: {label: value}}
# Host labels that say where in the network a host is. A group of such hosts can be cut off from the rest.
LOCATION_LABELS = ("rack", "switch", "subnet", "vlan", "zone")
# The labels that are most likely to account for a shared failure come first.
_LABELS_BY_PRIORITY = (*LOCATION_LABELS, "kernel", "os", "version", "role")


def hosts_by_label(hosts: Iterable[str], label: str, labels: Labels) -> dict[str, set[str]]:
    """Group hosts by their value for one label, such as "rack". Hosts without the label are under the empty string."""
    members: dict[str, set[str]] = {}
    for host in hosts:
        value = labels.get(host, {}).get(label, "")
        members.setdefault(value, set()).add(host)
    return members


def other_side(value: str, all_values: Iterable[str]) -> str:
    """Name the hosts that do not have this label value, for a title such as "between rack1 and rack2".

    The name is their own value if they all have the same one, and otherwise "the rest". An empty value means unlabelled hosts.
    """
    others = set(all_values) - {value}
    if len(others) == 1 and "" not in others:
        return others.pop()
    return "the rest"


def distinguishing_label(hosts: set[str], among: set[str], labels: Labels) -> str | None:
    """Return a label value, such as "rack1", that all of `hosts` have and no other host in `among` has, or None if there is none."""
    for label in label_order(labels):
        for value, members in hosts_by_label(among, label, labels).items():
            if value and members == hosts:
                return value
    return None


def label_order(labels: Labels) -> list[str]:
    """Return the names of the labels in use: the well-known ones by priority, then the others alphabetically."""
    names = set(chain.from_iterable(labels.values()))
    ranked = [name for name in _LABELS_BY_PRIORITY if name in names]
    return ranked + sorted(names.difference(ranked))
