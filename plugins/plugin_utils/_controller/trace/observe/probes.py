# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The frames that trace (vm.probe) and locate (vm.ask) write into taps, and a guest's answers.

A host cannot send as one of its VMs. It can, however, hand a VM a request that seems to come from the other VM, and the reply then
travels the real path.
"""

from __future__ import annotations

import re
import struct

from msgspec import Struct
from netaddr import IPAddress

from ...network.endpoint import outside
from ...network.ip import is_ipv4
from ...network.packet import ARP, ARP_REQUEST, ECHO_REQUEST, ICMP, IPV4, TCP
from ...network.service import PING, Service
from ..endpoints.resolve import ResolvedEndpoint
from ..vm_prerequisites import VmPrerequisites

_RESULT = re.compile(
    r"^(\S+) ([0-9.]+) ([0-9.]+) (arp|icmp|tcp/[0-9]+) sent ([0-9]{1,9}) taken ([0-9]{1,19}) "
    r"answer (?:none|(accepted|refused|rejected|forwarded|[0-9a-f:]{17}))$",
    re.MULTILINE,
)

PROBE_ID = 0x4D44  # "MD": the IP identification, ICMP identifier and TCP source port of probes

_SOURCE_MAC = "020000004d44"
_IP_HEADER = _TCP_HEADER = 20  # bytes
_TTL = 1  # so that a VM that routes does not pass a probe on
# Where each header has its checksum, in bytes from its start.
_IP_CHECKSUM_AT, _TCP_CHECKSUM_AT, _ICMP_CHECKSUM_AT = 10, 16, 2


def can_probe(source: ResolvedEndpoint, destination: ResolvedEndpoint, service: Service) -> bool:
    """Whether probes can stand in for this traffic: pings or one TCP port, between the fixed addresses of two VMs."""
    for endpoint in (source, destination):
        if endpoint["kind"] != "vm" or endpoint["asked"] in endpoint["floating"]:
            return False
    if service.is_narrower_than_port:
        return False
    return service.protocol in (None, ICMP) or (service.protocol == TCP and bool(service.port))


def build_probe_frame(to_mac: str, source: str, destination: str, tcp_ports: tuple[int, int] | None) -> str:
    """An Ethernet frame in hexadecimal: a TCP SYN from one port to the other, or without ports an echo request. `to_mac` has no colons."""
    addresses = IPAddress(source, version=4).packed + IPAddress(destination, version=4).packed
    if tcp_ports:
        packet = _build_ipv4(TCP, addresses, _build_syn(addresses, tcp_ports))
    else:
        packet = _build_ipv4(ICMP, addresses, _build_echo_request())
    return f"{to_mac}{_SOURCE_MAC}{IPV4:04x}{packet.hex()}"


def build_arp_probe(address: str) -> str:
    """An ARP request from 0.0.0.0 (RFC 5227) in hexadecimal. It leaves no entry in the ARP table of whoever answers."""
    ethernet, mac_bytes, address_bytes = 1, 6, 4
    header = struct.pack("!HHBBH", ethernet, IPV4, mac_bytes, address_bytes, ARP_REQUEST)
    addresses = struct.pack("!6s4x6x4s", bytes.fromhex(_SOURCE_MAC), IPAddress(address, version=4).packed)
    return f"{'ff' * mac_bytes}{_SOURCE_MAC}{ARP:04x}{header.hex()}{addresses.hex()}"


def _build_ipv4(protocol: int, addresses: bytes, payload: bytes) -> bytes:
    """An IPv4 packet (RFC 791). `addresses` is the source followed by the destination."""
    version_and_header_length = 0x45
    header = struct.pack("!BxHH2xBB2x", version_and_header_length, _IP_HEADER + len(payload), PROBE_ID, _TTL, protocol) + addresses
    return _insert_checksum(header, _IP_CHECKSUM_AT) + payload


def _build_syn(addresses: bytes, ports: tuple[int, int]) -> bytes:
    """A TCP SYN without options (RFC 9293)."""
    sequence, acknowledged, data_offset, syn_flag, window = 1, 0, 0x50, 0x02, 1024
    header = struct.pack("!HHIIBBH4x", *ports, sequence, acknowledged, data_offset, syn_flag, window)
    pseudo_header = addresses + struct.pack("!HH", TCP, _TCP_HEADER)
    return _insert_checksum(header, _TCP_CHECKSUM_AT, pseudo_header)


def _build_echo_request() -> bytes:
    """An echo request with the sequence number 1 and 24 bytes of zeros (RFC 792)."""
    return _insert_checksum(struct.pack("!B3xHH24x", ECHO_REQUEST, PROBE_ID, 1), _ICMP_CHECKSUM_AT)


def _insert_checksum(data: bytes, offset: int, pseudo_header: bytes = b"") -> bytes:
    """The data with its Internet checksum (RFC 1071) at the offset."""
    # The one's complement sum of 16-bit words equals the whole number modulo 0xFFFF.
    checksum = -int.from_bytes(pseudo_header + data, "big") % 0xFFFF
    return data[:offset] + checksum.to_bytes(2, "big") + data[offset + 2 :]


class VmProbe(Struct, frozen=True):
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


def build_vm_probes(vm: ResolvedEndpoint, needs: VmPrerequisites) -> list[str]:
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


def parse_vm_probes(text: str) -> list[VmProbe]:
    """Parse the output of vm.ask. Cut or malformed lines are skipped, so that they are not mistaken for unanswered probes."""
    return [
        VmProbe(tap, source, destination, service, int(sent), int(taken), answer or None)
        for tap, source, destination, service, sent, taken, answer in _RESULT.findall(text)
    ]
