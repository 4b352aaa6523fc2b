# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Resolve midonet_down into the services that are assumed to be down on each host."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from fnmatch import fnmatchcase
from typing import Literal

from msgspec import Struct

from ...record.manifest import PlannedHost
from ...run.errors import UserError
from ...schema import did_you_mean
from ...texts.plain import listed

type Service = Literal["host", "agent", "bgp", "zookeeper", "cassandra", "api"]

_GROUPS_BY_SERVICE: Mapping[Service, Sequence[str]] = {
    "agent": ("compute", "gateway"),
    "bgp": ("gateway",),
    "zookeeper": ("zookeeper",),
    "cassandra": ("cassandra",),
    "api": ("api",),
}
_SERVICES_BY_NAME: Mapping[str, Service] = {**{service: service for service in _GROUPS_BY_SERVICE}, "midolman": "agent"}


class Outage(Struct, frozen=True):
    """What is assumed to be down.

    Attributes:
        name: The operator's words for it, such as "gw1" or "rack=rack2".
        stopped: For each service, the hosts on which it is named. "host" stands for the whole machine.
        unlabelled: The hosts that lack a label which the operator has named, and so may be meant too.
    """

    name: str
    stopped: Mapping[Service, Collection[str]]
    unlabelled: Collection[str] = ()

    @property
    def hosts(self) -> set[str]:
        return set[str]().union(*self.stopped.values())

    def without(self, service: Service) -> set[str]:
        """Return the hosts that lose a service, by itself or with the machine."""
        return {*self.stopped.get(service, ()), *self.stopped.get("host", ())}


def parse_outage(names: Sequence[str], hosts: Mapping[str, PlannedHost], groups: Mapping[str, Collection[str]]) -> Outage:
    """Resolve the entries of midonet_down.

    Args:
        hosts: The hosts of the run or record.
        groups: The members of the inventory's groups.

    Raises:
        UserError: An entry matches no host, or names a service that its hosts do not have.
    """
    stopped: dict[Service, set[str]] = {}
    unlabelled: set[str] = set()
    for name in names:
        service, place = _split(name, hosts)
        matching = _hosts_named(place, hosts, groups)
        if service != "host":
            matching = [host for host in matching if set(_GROUPS_BY_SERVICE[service]).intersection(hosts[host].groups)]
        if not matching:
            raise UserError(
                f"midonet_down={name}: only hosts of the group {' or '.join(_GROUPS_BY_SERVICE[service])} have the service {service}"
            )
        stopped.setdefault(service, set()).update(matching)
        if "=" in place:
            unlabelled.update(host for host in hosts if place.partition("=")[0] not in hosts[host].labels)
    return Outage(", ".join(names), stopped, unlabelled)


def single_outages(hosts: Mapping[str, PlannedHost]) -> list[Outage]:
    """Return the loss of each rack and of each host."""
    racks = sorted({host.labels["rack"] for host in hosts.values() if "rack" in host.labels})
    of_racks = (Outage(f"rack={rack}", {"host": _labelled(hosts, "rack", rack)}) for rack in racks)
    return [*of_racks, *(Outage(host, {"host": [host]}) for host in hosts)]


def _split(name: str, hosts: Collection[str]) -> tuple[Service, str]:
    """Split SERVICE@PLACE, in which the service is optional. Raises UserError."""
    written, at, place = name.partition("@")
    if not at or name in hosts:
        return "host", name
    if written.lower() not in _SERVICES_BY_NAME:
        raise UserError(f"midonet_down={name}: write SERVICE@HOST, where the services are {listed(list(_GROUPS_BY_SERVICE))}")
    return _SERVICES_BY_NAME[written.lower()], place


def _hosts_named(place: str, hosts: Mapping[str, PlannedHost], groups: Mapping[str, Collection[str]]) -> list[str]:
    """Return the hosts that a name, a label, a group or a pattern stands for. Raises UserError if there are none."""
    label, equals, value = place.partition("=")
    if place in hosts:
        return [place]
    if re.search(r"^[!&~]|[:\[]", label):
        raise UserError(f"midonet_down: {place} has one of Ansible's operators; separate names with commas, and use only * and ? in them")
    if equals:
        found = _labelled(hosts, label, value)
        known: Iterable[str] = {f"{key}={text}" for host in hosts.values() for key, text in host.labels.items()}
        reason = f"no host has the label {place} in midonet_labels"
    elif place == "all":
        return list(hosts)
    else:
        members = groups.get(place, ())
        found = [name for name, host in hosts.items() if name in members or place in host.groups or fnmatchcase(name, place)]
        known = {*hosts, *groups, *(group for host in hosts.values() for group in host.groups)}
        reason = f"{place} matches no host or group that the run has collected from"
    if not found:
        raise UserError(f"midonet_down: {reason}{did_you_mean(place, known, lists_known=False)}")
    return found


def _labelled(hosts: Mapping[str, PlannedHost], label: str, value: str) -> list[str]:
    return [name for name, host in hosts.items() if host.labels.get(label) == value]
