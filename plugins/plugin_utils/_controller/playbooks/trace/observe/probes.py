# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the probe frames that trace (vm.probe) and locate (vm.ask) write into taps, and parse the VMs' replies.

A host cannot send packets on behalf of its VMs. It can, however, hand a VM a request that seems to come from the other VM, and the reply
then travels the real path.
"""

from __future__ import annotations

import re
import struct

from msgspec import Struct
from netaddr import IPAddress

from ....network.endpoint import outside
from ....network.ip import is_ipv4
from ....network.packet import ARP, ARP_REQUEST, ECHO_REQUEST, ICMP, IPV4, TCP
from ....network.service import PING, Service
from ....topology.endpoints.resolve import ResolvedEndpoint
from ....topology.endpoints.vm_prerequisites import VmPrerequisites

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
    """Return whether injected probes can imitate this traffic: pings or one TCP port, between the fixed IPs of two VMs.

    They cannot if the user specified an endpoint by its floating IP, or specified further headers such as a source port.
    """
    for endpoint in (source, destination):
        if endpoint["kind"] != "vm" or endpoint["asked"] in endpoint["floating"]:
            return False
    if service.is_narrower_than_port:
        return False
    return service.protocol in (None, ICMP) or (service.protocol == TCP and bool(service.port))


def build_probe_frame(to_mac: str, source: str, destination: str, tcp_ports: tuple[int, int] | None) -> str:
    """Build an Ethernet frame with a TCP SYN or an ICMP echo request, as a hexadecimal string.

    Args:
        to_mac: The destination MAC address without colons, such as "fa163e010203".
        source: The IPv4 address that the probe seems to come from.
        destination: The IPv4 address of the probed VM.
        tcp_ports: The (source, destination) ports of the SYN, or None for an echo request.
    """
    addresses = IPAddress(source, version=4).packed + IPAddress(destination, version=4).packed
    if tcp_ports:
        packet = _build_ipv4(TCP, addresses, _build_syn(addresses, tcp_ports))
    else:
        packet = _build_ipv4(ICMP, addresses, _build_echo_request())
    return f"{to_mac}{_SOURCE_MAC}{IPV4:04x}{packet.hex()}"


def build_arp_probe(address: str) -> str:
    """Build a broadcast frame with an ARP request for an IPv4 address, as a hexadecimal string.

    The sender address is 0.0.0.0 (RFC 5227), so the probe leaves no entry in the VM's ARP table.
    """
    hardware_type_ethernet = 1
    mac_bytes = 6
    address_bytes = 4
    header = struct.pack("!HHBBH", hardware_type_ethernet, IPV4, mac_bytes, address_bytes, ARP_REQUEST)
    addresses = struct.pack("!6s4x6x4s", bytes.fromhex(_SOURCE_MAC), IPAddress(address, version=4).packed)
    return f"{'ff' * mac_bytes}{_SOURCE_MAC}{ARP:04x}{header.hex()}{addresses.hex()}"


def _build_ipv4(protocol: int, addresses: bytes, payload: bytes) -> bytes:
    """Wrap a payload in an IPv4 header (RFC 791); `addresses` is the packed source followed by the packed destination."""
    version_and_header_length = 0x45
    header = struct.pack("!BxHH2xBB2x", version_and_header_length, _IP_HEADER + len(payload), PROBE_ID, _TTL, protocol) + addresses
    return _insert_checksum(header, _IP_CHECKSUM_AT) + payload


def _build_syn(addresses: bytes, ports: tuple[int, int]) -> bytes:
    """Build a TCP SYN without options (RFC 9293).

    Args:
        addresses: The packed source and destination IPv4 addresses, which the checksum covers.
        ports: The (source, destination) ports.
    """
    sequence = 1
    ack_number = 0
    data_offset = 0x50  # five 32-bit words, in the upper four bits
    syn_flag = 0x02
    window = 1024
    header = struct.pack("!HHIIBBH4x", *ports, sequence, ack_number, data_offset, syn_flag, window)
    pseudo_header = addresses + struct.pack("!HH", TCP, _TCP_HEADER)
    return _insert_checksum(header, _TCP_CHECKSUM_AT, pseudo_header)


def _build_echo_request() -> bytes:
    """Build an ICMP echo request with sequence number 1 and a payload of 24 zero bytes (RFC 792)."""
    return _insert_checksum(struct.pack("!B3xHH24x", ECHO_REQUEST, PROBE_ID, 1), _ICMP_CHECKSUM_AT)


def _insert_checksum(data: bytes, offset: int, pseudo_header: bytes = b"") -> bytes:
    """Return the data with its Internet checksum (RFC 1071) written into the two zero bytes at `offset`.

    The checksum also covers `pseudo_header`, which is not part of the result.
    """
    # The one's complement sum of 16-bit words equals the whole number modulo 0xFFFF.
    checksum = -int.from_bytes(pseudo_header + data, "big") % 0xFFFF
    return data[:offset] + checksum.to_bytes(2, "big") + data[offset + 2 :]


class VmProbe(Struct, frozen=True):
    """The result of one probe to a VM, or an ARP request from the VM that went unanswered.

    Attributes:
        service: "arp", "icmp" or "tcp/PORT".
        frames_read_by_vm: The number of frames of any kind that the VM read from its tap in the meantime.
        answer: A MAC address, "accepted", "refused" (TCP reset), "rejected" (ICMP error), "forwarded" (to a container, for example), or
            None if there was no reply.
    """

    tap: str
    source: str
    destination: str
    service: str
    sent: int
    frames_read_by_vm: int
    answer: str | None


def build_vm_probes(vm: ResolvedEndpoint, prerequisites: VmPrerequisites) -> list[str]:
    """Build the frames that test whether a VM responds, as hexadecimal strings.

    Each IPv4 address gets an ARP probe. If the VM's MAC address and gateway are known, there is also a ping and a probe for each published
    service, each once from the gateway's address and once from an external address.
    """
    addresses = list(filter(is_ipv4, vm["addresses"]))
    frames = list(map(build_arp_probe, addresses))
    mac = (vm["mac"] or "").replace(":", "")
    if not addresses or not is_ipv4(prerequisites.gateway or "") or not re.fullmatch(r"[0-9a-f]{12}", mac):
        return frames
    targets = dict.fromkeys([(addresses[0], PING), *prerequisites.published])
    for address, service in targets:
        ports = (PROBE_ID, service.port) if service.port else None
        frames += [build_probe_frame(mac, str(source), address, ports) for source in (prerequisites.gateway, outside().address)]
    return frames


def parse_vm_probes(text: str) -> list[VmProbe]:
    """Parse the output of the command vm.ask, which probes VMs through their taps.

    A line looks like "tap0 10.0.0.1 10.0.0.5 tcp/22 sent 1 taken 4 answer accepted". Truncated or malformed lines are skipped, so that they
    are not mistaken for unanswered probes.
    """
    return [
        VmProbe(tap, source, destination, service, int(sent), int(taken), answer or None)
        for tap, source, destination, service, sent, taken, answer in _RESULT.findall(text)
    ]
