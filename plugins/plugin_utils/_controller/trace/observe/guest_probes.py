# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The requests that locate writes into a guest's tap (vm.ask), and what the guest answered."""

from __future__ import annotations

import re
from typing import NamedTuple

from ...network.endpoint import outside
from ...network.ip import is_ipv4
from ...network.service import PING
from ..endpoints.resolve import ResolvedEndpoint
from ..needs import Needs
from .probes import PROBE_ID, build_arp_probe, build_probe_frame

_RESULT = re.compile(
    r"^(\S+) ([0-9.]+) ([0-9.]+) (arp|icmp|tcp/[0-9]+) sent ([0-9]{1,9}) taken ([0-9]{1,19}) "
    r"answer (?:none|(accepted|refused|rejected|forwarded|[0-9a-f:]{17}))$",
    re.MULTILINE,
)


class GuestProbe(NamedTuple):
    """One request to a guest, or an ARP request of the guest that nobody answered.

    service  arp, icmp or tcp/PORT
    taken    frames of any kind that the guest read meanwhile
    answer   a MAC address; accepted; refused (TCP reset); rejected (ICMP error); forwarded (as to a container); None
    """

    tap: str
    source: str
    destination: str
    service: str
    sent: int
    taken: int
    answer: str | None


def build_guest_probes(vm: ResolvedEndpoint, needs: Needs) -> list[str]:
    """Frames in hexadecimal: ARP for each address, and a ping and the published ports, both from the gateway and from outside."""
    addresses = list(filter(is_ipv4, vm["addresses"]))
    frames = list(map(build_arp_probe, addresses))
    mac = (vm["mac"] or "").replace(":", "")
    if not addresses or not is_ipv4(needs.gateway or "") or not re.fullmatch(r"[0-9a-f]{12}", mac):
        return frames
    targets = dict.fromkeys([(addresses[0], PING), *needs.published])
    for address, service in targets:
        ports = (PROBE_ID, service.port) if service.port else None
        frames += [build_probe_frame(mac, str(source), address, ports) for source in (needs.gateway, outside().address)]
    return frames


def parse_guest_probes(text: str) -> list[GuestProbe]:
    """Lines that are cut or malformed are left out, so that they count as no probe and not as silence."""
    return [
        GuestProbe(tap, source, destination, service, int(sent), int(taken), answer or None)
        for tap, source, destination, service, sent, taken, answer in _RESULT.findall(text)
    ]
