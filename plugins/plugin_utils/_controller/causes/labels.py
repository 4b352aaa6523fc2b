# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What hosts have in common: their rack, kernel, role and other labels."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from itertools import chain

from ..texts import t

Labels = Mapping[str, Mapping[str, str]]
# Host labels that say where in the network a host is. A group of such hosts can be cut off from the rest.
LOCATION_LABELS = ("rack", "switch", "subnet", "vlan", "zone")
# From the most to the least telling.
_LABELS_BY_PRIORITY = (*LOCATION_LABELS, "kernel", "os", "version", "role")


def hosts_by_label(hosts: Iterable[str], label: str, labels: Labels) -> dict[str, set[str]]:
    """The hosts by their value of a label. Hosts without the label have the empty value."""
    members: dict[str, set[str]] = {}
    for host in hosts:
        value = labels.get(host, {}).get(label, "")
        members.setdefault(value, set()).add(host)
    return members


def other_side(value: str, all_values: Iterable[str]) -> str:
    """A name for the hosts that have another value of a label: that value if there is only one, otherwise "the rest"."""
    others = set(all_values) - {value}
    if len(others) == 1 and "" not in others:
        return others.pop()
    return t("title.rest")


def distinguishing_label(hosts: set[str], among: set[str], labels: Labels) -> str | None:
    """The label value that these hosts have and the others don't."""
    for label in label_order(labels):
        for value, members in hosts_by_label(among, label, labels).items():
            if value and members == hosts:
                return value
    return None


def label_order(labels: Labels) -> list[str]:
    """The labels in use: the most telling first, then the others by name."""
    names = set(chain.from_iterable(labels.values()))
    ranked = [name for name in _LABELS_BY_PRIORITY if name in names]
    return ranked + sorted(names.difference(ranked))
