# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Summarise which VMs the internet can reach according to the reachability matrix, by service."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from typing import Any

from msgspec import Struct

from ..texts import count, sentence
from ..texts.plain import natural, plain
from ..topology.symbolic.receivers import EXTERNAL_HOSTS

Entry = Mapping[str, Any]
_MAX_NAMES = 3
_MAX_SERVICES = 100  # each is compared with every other, and tenants can open any number


class ExposedService(Struct, frozen=True):
    """A service that enters by the uplinks, with the names of the VMs that it reaches, also as part of a wider range of ports.

    Attributes:
        service: As the matrix writes it, such as "tcp/22", or "tcp" for all ports.
        public: The VMs that answer any address, apart from listed exceptions.
        restricted: The VMs that only some addresses reach, or whose replies do not come back.
    """

    service: str
    public: Sequence[str]
    restricted: Sequence[str]

    @property
    def label(self) -> str:
        """The service in words."""
        return f"all {self.service} ports" if self.service in ("tcp", "udp", "sctp") else self.service


class Exposure(Struct, frozen=True):
    """A cloud's exposure to the internet.

    Attributes:
        exposed: The number of VMs that the internet reaches.
        total: The number of VMs in the matrix.
        devices: The number of routers and service ports that it reaches.
        services: The first of the services: whole protocols, and then those that reach the most VMs.
        service_count: The number of all services.
        is_complete: False if more may be exposed, because something was not read or simulated.
    """

    exposed: int
    total: int
    devices: int
    services: Sequence[ExposedService]
    service_count: int
    is_complete: bool

    @property
    def headline(self) -> str:
        """The summary in one sentence, which gives no all-clear unless the simulation was complete."""
        return (
            sentence(t"The internet can reach {self.exposed} of {self.total:VM}.", t"The internet cannot reach any VM over IPv4.")
            if self.is_complete
            else sentence(
                t"The internet can reach at least {self.exposed} of {self.total:simulated VM}.",
                t"It is unknown whether the internet can reach any VM.",
            )
        )


def exposure_of(matrix: Entry) -> Exposure:
    """Summarise the requests that arrive from outside. A VM with several ports or addresses counts once."""
    receivers = [destination for destination in matrix["destinations"] if destination["kind"] == "vm"]
    names = {_vm_id(receiver): receiver["name"] for receiver in receivers}
    reached, public = _vms_by_service(receivers)

    def describe(service: str) -> ExposedService:
        open_to_all = _vms_with(service, public)
        open_to_some = _vms_with(service, reached) - open_to_all
        return ExposedService(service, sorted(names[vm] for vm in open_to_all), sorted(names[vm] for vm in open_to_some))

    most_common = sorted(reached, key=lambda service: _rank(service, len(reached[service])))[:_MAX_SERVICES]
    is_outside_simulated = all(EXTERNAL_HOSTS not in entry["sources"] for entry in matrix["not_simulated"])
    return Exposure(
        exposed=len(set().union(*reached.values())),
        total=len(names.keys() | {vm["server"] or vm["port"] for vm in matrix["vms"]}),
        devices=len({end["id"] for end in matrix["destinations"] if end["kind"] != "vm" and _requests(end)}),
        services=sorted(map(describe, most_common), key=lambda row: _rank(row.service, len(row.public) + len(row.restricted))),
        service_count=len(reached),
        is_complete=is_outside_simulated and not matrix["left_out"] and not matrix["unaddressed"],
    )


def vm_list(names: Sequence[str]) -> str:
    """Name a few VMs, or count them if there are more."""
    return count(len(names), "VM") if len(names) > _MAX_NAMES else plain(", ".join(names))


def _vms_by_service(receivers: Sequence[Entry]) -> tuple[dict[str, set[str]], dict[str, set[str]]]:
    """Return the IDs of the VMs by service: (all that the outside reaches, those that answer any address)."""
    reached = defaultdict(set)
    public = defaultdict(set)
    for receiver in receivers:
        for entry in _requests(receiver):
            for word in entry["services"]:
                service = word.partition(" from port ")[0]  # a client can choose its port, so that protects nothing
                reached[service].add(_vm_id(receiver))
                if entry["addresses"] == ["all"] and entry["result"] != "without_reply":
                    public[service].add(_vm_id(receiver))
    return reached, public


def _requests(destination: Entry) -> list[Entry]:
    return [entry for entry in destination["from_outside"] if entry["result"] != "one_way"]


def _vm_id(destination: Entry) -> str:
    return str(destination["server"] or destination["id"])


def _rank(service: str, vm_count: int) -> tuple[object, ...]:
    return service not in ("tcp", "udp"), -vm_count, natural(service)


def _vms_with(service: str, vms_by_service: Mapping[str, set[str]]) -> set[str]:
    """Return the VMs that have a service, or a wider one that includes it."""
    return {vm for other, vms in vms_by_service.items() if _includes(other, service) for vm in vms}


def _includes(wider: str, service: str) -> bool:
    """Return whether a range of ports, or a label such as "other protocols but 47 and sctp", covers a service."""
    protocol, first, last = _port_range(service)
    if wider.startswith("other protocols") and protocol.startswith(("sctp", "protocol ")):
        return protocol.removeprefix("protocol ") not in wider.split()
    wider_protocol, wider_first, wider_last = _port_range(wider)
    return wider_protocol == protocol and wider_first <= first and last <= wider_last


def _port_range(service: str) -> tuple[str, int, int]:
    """Split a service such as "tcp", "tcp/22" or "udp/5-9" into its protocol, first port and last port."""
    protocol, _slash, ports = service.partition("/")
    limits = (ports or "0-65535").split("-")
    return protocol, int(limits[0]), int(limits[-1])
