"""List what can be changed on a healthy host. Nothing here comes from the collection's checks."""

from __future__ import annotations

import json
import re
import socket
import struct
from collections.abc import Iterator
from fnmatch import fnmatch
from typing import Any

import msgspec

from random_faults.channel import Channel
from random_faults.cloud import Cloud
from random_faults.state import FIREWALL_TOOLS, State

PROTOCOLS = {socket.IPPROTO_ICMP: "icmp", socket.IPPROTO_TCP: "tcp", socket.IPPROTO_UDP: "udp"}
ETHERTYPE_IP = b"\x08\x00"
ETHERTYPE_ARP = b"\x08\x06"
SHORTEST_FRAME = 42
FIRST_EPHEMERAL_PORT = 32768
TUNNEL_KINDS = ("vxlan", "gre", "gretap", "geneve")


class Header(msgspec.Struct, frozen=True, order=True):
    """A packet's header. A client's port is 0, because it will not occur again."""

    outgoing: bool
    protocol: str
    source_mac: str
    destination_mac: str
    source: str
    destination: str
    source_port: int = 0
    destination_port: int = 0


class Link(msgspec.Struct, frozen=True):
    name: str
    # The class of interface: loopback, tap, tunnel, port (of the datapath or a bridge) or host interface.
    role: str
    # Its entry in `ip -details -json address`.
    attributes: dict[str, Any]
    offloads: dict[str, bool]
    headers: tuple[Header, ...]

    @property
    def reaches_ip_stack(self) -> bool:
        return "master" not in self.attributes


class Process(msgspec.Struct, frozen=True, order=True):
    name: str
    words: tuple[str, ...]
    unit: str


class Space(msgspec.Struct, frozen=True):
    host: str
    links: tuple[Link, ...]
    state: State
    firewall_tools: tuple[str, ...]
    processes: tuple[Process, ...]
    settings: dict[str, str]
    # The settings that are stored for this host alone.
    own_settings: dict[str, str]
    restart_agent: str


def _service_ports(segment: bytes) -> tuple[int, int]:
    source, destination = struct.unpack("!HH", segment[:4])
    if min(source, destination) >= FIRST_EPHEMERAL_PORT:
        return 0, 0
    return (source, 0) if source < destination else (0, destination)


def parse_header(frame: bytes, outgoing: bool) -> Header | None:
    """Parse an Ethernet frame with ARP, ICMP, TCP or UDP over IPv4."""
    if len(frame) < SHORTEST_FRAME:
        return None
    macs = frame[6:12].hex(":"), frame[:6].hex(":")
    ethertype, packet = frame[12:14], frame[14:]
    if ethertype == ETHERTYPE_ARP:
        return Header(outgoing, "arp", *macs, socket.inet_ntoa(packet[14:18]), socket.inet_ntoa(packet[24:28]))
    protocol = PROTOCOLS.get(packet[9])
    if ethertype != ETHERTYPE_IP or protocol is None:
        return None
    ports = (0, 0) if protocol == "icmp" else _service_ports(packet[20:])
    return Header(outgoing, protocol, *macs, socket.inet_ntoa(packet[12:16]), socket.inet_ntoa(packet[16:20]), *ports)


def parse_offloads(listing: str) -> dict[str, bool]:
    """Parse `ethtool -k`, without fixed features and the headings of groups."""
    features = re.findall(r"(?m)^\t?([\w-]+): (on|off)$(?!\n\t)", listing) + re.findall(r"(?m)^\t([\w-]+): (on|off)$", listing)
    return {name: value == "on" for name, value in features}


def parse_settings(dump: str) -> Iterator[tuple[str, str]]:
    """Yield the keys and values of `mn-conf dump`, which prints nested HOCON."""
    path: list[str] = []
    for line in map(str.strip, dump.splitlines()):
        if section := re.fullmatch(r'"?([\w-]+)"? \{', line):
            path.append(section[1])
        elif line == "}" and path:
            path.pop()
        elif setting := re.fullmatch(r'"?([\w-]+)"?=(.*[^[])', line):
            yield ".".join([*path, setting[1]]), setting[2]


def _role(attributes: dict[str, Any]) -> str:
    if "LOOPBACK" in attributes["flags"]:
        return "loopback"
    if attributes["ifname"].startswith("tap"):
        return "tap"
    if attributes.get("linkinfo", {}).get("info_kind") in TUNNEL_KINDS:
        return "tunnel"
    return "port" if "master" in attributes else "host interface"


def _list_links(channel: Channel) -> Iterator[Link]:
    packets = channel.request("end_capture")
    (listing,) = channel.run(["ip -details -json address"])
    links = sorted(json.loads(listing.text), key=lambda link: link["ifname"])
    offloads = channel.run([f"ethtool -k {link['ifname']}" for link in links])
    for attributes, features in zip(links, offloads, strict=True):
        name = attributes["ifname"]
        headers = {parse_header(bytes.fromhex(frame), outgoing) for link, outgoing, frame in packets if link == name}
        yield Link(name, _role(attributes), attributes, parse_offloads(features.text), tuple(sorted(filter(None, headers))))


def _list_processes(channel: Channel, spare_units: tuple[str, ...]) -> Iterator[Process]:
    for process in msgspec.convert(channel.request("processes"), list[Process]):
        if not any(fnmatch(process.unit, pattern) for pattern in spare_units):
            yield process


def list_space(channel: Channel, state: State, cloud: Cloud) -> Space:
    """List a host's space. This ends the capture, which must have run during some rounds of the oracle."""
    links = tuple(_list_links(channel))
    tools = (*FIREWALL_TOOLS, "nft")
    dump, own_dump, *lookups = channel.run(["mn-conf dump", "mn-conf dump --host-only", *(f"command -v {tool}" for tool in tools)])
    return Space(
        host=channel.host,
        links=links,
        state=state,
        firewall_tools=tuple(tool for tool, lookup in zip(tools, lookups, strict=True) if lookup.succeeded),
        processes=tuple(sorted(_list_processes(channel, cloud.spare_units))),
        settings=dict(parse_settings(dump.text)),
        own_settings=dict(parse_settings(own_dump.text)),
        restart_agent=cloud.restart_agent,
    )
