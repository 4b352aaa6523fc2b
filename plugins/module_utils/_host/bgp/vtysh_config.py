# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the running configuration of Quagga's or FRR's BGP daemon.

router bgp 64513
 bgp router-id 203.0.113.10
 neighbor 203.0.113.1 remote-as 64512
 neighbor 203.0.113.1 shutdown
 address-family ipv4 unicast
  network 192.0.2.0/24
"""

from __future__ import annotations

import re
from collections import defaultdict
from dataclasses import dataclass
from typing import Iterator, TypedDict

from ..parsing.lines import Scan, nonblank, strip_ansi
from ..parsing.parsed import Parsed
from .model import Configured, ConfiguredNeighbour, Denial, Software
from .route_filters import RouteFilters
from .vtysh import ERROR, as_number


class Config(TypedDict):
    """The parsed running configuration, with one router for each "router bgp" section."""

    software: Software | None
    routers: list[Configured]


_CONFIG_BANNER = re.compile(r"(?:Building configuration\.\.\.|Current configuration:)")
_FRR_BANNER = re.compile(r"frr (?:version|defaults) \S.*")
_ROUTER = re.compile(r"router bgp ([0-9.]{1,12})(?: (?:vrf|view) (\S+))?(?: as-notation \S+)?")
# A configuration command, without its indentation. Descriptions may be in any language, but control characters are rejected.
_COMMAND = re.compile(r"[!-~][^\x00-\x1f\x7f-\x9f]*")
# Keywords that start a command outside and inside BGP sections, in Quagga 0.99 to 1.2 and FRR 3 to 10.
_GENERAL_KEYWORDS = frozenset(
    """
    accept-lifetime access-class access-list address address-family admin-grp affinity affinity-map affinity-mode agentx
    allow-external-route-update allow-reserved-ranges area authentication auto-cost ava-bw babel bandwidth banner behavior bfd bgp
    call candidate-path capability color compatible control-word controller count cryptographic-algorithm dampening debug default
    default-information default-metric delay delay-variation description destination detect-multiplier discovery distance
    distribute-list domainname dump echo-interval echo-mode enable evpn exec-timeout exit exit-address-family exit-link-params
    exit-vnc exit-vrf fabricd facility flood format fpm frr graceful-restart group hello-interval hostname import index interface
    ip ipv6 is-type isis key key-chain key-string l2vpn label label-pool label_pool lcp line link-detect link-params local locator
    log log-adjacency-changes logical-router login lsp-gen-interval mac mac-address macvlan match max-bw max-lsp-lifetime
    max-metric max-rsv-bw maximum-paths member metric min-bw mpls mpls-te msdp multicast neighbor net netns network nexthop
    nexthop-group nht no offset-list on-match opaque ospf ospf6 output packet-loss passive passive-interface password pbr pbr-map
    pce peer pim policy prefix prefix-list priority privacy profile pseudowire ptm-enable range receive-interval redistribute
    refresh res-bw rip ripng rmap route route-map router router-id rpki sbfd segment-list segment-routing send-lifetime service
    set shutdown sid sid-space smux snmp-server spf-delay-ietf spf-interval srlg srv6 stream structured-data sub-tlv summary-address table
    timers timestamp traffic-eng transmit-interval tunnel unrsv-bw use-bw username vni vrf vrrp write-multiplier zebra
    """.split()
)
_BGP_KEYWORDS = frozenset(
    """
    address-family advertise advertise-all-vni advertise-default-gw advertise-pip advertise-subnet advertise-svi-ip
    advertisement-delay aggregate-address auto-route-target auto-summary autort bgp bmp coalesce-time dampening default
    default-originate disable-ead-evi-rx disable-ead-evi-tx distance distribute dup-addr-detection ead-es-frag ead-es-route-target
    enable-resolve-overlay-index encap-behavior exclude-lower-ad-families exit exit-address-family exit-vnc exit-vni
    exit-vrf-policy export flooding graceful-restart group import l2vpn label labels local-install locator logical-network-id
    mac-vrf maximum-paths mpls multicast neighbor netns network nexthop no prefix rd read-quanta redistribute response-lifetime
    rfp route-map route-target rt segment-routing set sid srv6 srv6-only srv6-only-route synchronization table-map timers unicast
    update-delay use-es-l3nhg use-underlays-nexthop-weight vnc vni vrf vrf-policy write-quanta
    """.split()
)


def parse_running_config(text: str) -> Parsed[Config]:
    """Parse the BGP routers in the output of ``show running-config``.

    The result is partial if the closing "end" is missing. Error messages are only recognised before the configuration starts.
    """
    scan = Scan(text)
    reader = _ConfigReader()
    has_end = False
    for line, stripped in nonblank(text):
        if stripped == "end":
            has_end = True
        elif stripped.startswith("!") or not line.terminated:
            continue
        elif not reader.has_seen_config and ERROR.match(stripped):
            scan.note_error(stripped)
        else:
            try:
                reader.read(stripped, indented=line.text.startswith(" "))
            except ValueError:
                scan.reject(line)
    if not reader.has_seen_config and not scan.error:
        # The text is not recognisable as a configuration, so none of its lines count as parsed.
        scan.reject_all()
    filters = RouteFilters(strip_ansi(text))
    config = Config(software=reader.software, routers=[section.build_config(filters) for section in reader.sections])
    return scan.result(config, understood=reader.has_seen_config, incomplete=not has_end)


class _ConfigReader:
    """The parser's state, which detects the software and groups commands into "router bgp" sections."""

    def __init__(self) -> None:
        self.software: Software | None = None  # None until the text is recognisable as a configuration
        self.sections: list[_RouterSection] = []
        self._section: _RouterSection | None = None  # the section that indented commands belong to

    @property
    def has_seen_config(self) -> bool:
        """Whether a banner or a "router bgp" line has been read; either one also sets `software`."""
        return self.software is not None

    def read(self, command: str, indented: bool) -> None:
        """Read one configuration command, and pass it to the current "router bgp" section if it is indented below one.

        The software is assumed to be Quagga unless a line identifies FRR.

        Raises:
            ValueError: The command is not understood.
        """
        if not _COMMAND.fullmatch(command):
            raise ValueError("not a command")
        words = command.split()
        if _CONFIG_BANNER.fullmatch(command):
            self.software = self.software or "quagga"
        elif _FRR_BANNER.fullmatch(command):
            self.software = "frr"
            self._section = None
        elif command.startswith("router bgp"):
            self._start_section(command)
        elif self._section is not None and indented:
            _require_keyword(words, _BGP_KEYWORDS)
            self._section.read(words)
        else:
            _require_keyword(words, _GENERAL_KEYWORDS)
            self._section = None

    def _start_section(self, command: str) -> None:
        """Start a section for a "router bgp AS [vrf NAME]" command, and raise ValueError if the command is malformed."""
        heading = _ROUTER.fullmatch(command)
        if heading is None:
            raise ValueError("not a BGP router")
        local_as, vrf = heading.groups()
        self._section = _RouterSection(as_number(local_as), vrf)
        self.sections.append(self._section)
        self.software = self.software or "quagga"


def _require_keyword(words: list[str], keywords: frozenset[str]) -> None:
    """Raise ValueError unless the command's first word, after any "no", is one of the keywords."""
    is_negation = words[0] == "no" and len(words) > 1
    keyword = words[1] if is_negation else words[0]
    if keyword not in keywords:
        raise ValueError("not a command of a known release")


@dataclass
class _Peer:
    """The settings of a neighbour or a peer group. A neighbour inherits unset (None) settings from its group."""

    remote_as: int | None = None
    shutdown: bool = False
    group: str | None = None
    is_group: bool = False
    exchanges_ipv4: bool | None = None

    def read_option(self, option: str, *values: str) -> None:
        """Apply the option and values of a "neighbor NAME OPTION VALUES…" command, ignoring options that are not needed.

        "peer-group" with a value joins that group. Without a value, it declares NAME itself to be a group.
        """
        if option == "remote-as" and len(values) == 1:
            self.remote_as = None if values[0] in ("external", "internal", "auto") else as_number(values[0])
        # "shutdown rtt 150 count 5" shuts the session down only when it gets slow.
        elif option == "shutdown" and values[:1] != ("rtt",):
            self.shutdown = True
        elif option == "peer-group":
            self.group = values[0] if values else None
            self.is_group = not values

    def inherit(self, group: _Peer) -> None:
        """Fill in unset settings from the peer group; a group that is shut down also shuts down its members."""
        if self.remote_as is None:
            self.remote_as = group.remote_as
        if self.exchanges_ipv4 is None:
            self.exchanges_ipv4 = group.exchanges_ipv4
        self.shutdown = self.shutdown or group.shutdown


class _RouterSection:
    """The settings in one "router bgp" section."""

    def __init__(self, local_as: int, vrf: str | None) -> None:
        self._local_as = local_as
        self._vrf = vrf
        self._networks: list[str] = []
        self._ipv4_by_default = True
        self._in_ipv4_unicast = True
        self._peers: dict[str, _Peer] = defaultdict(_Peer)  # neighbours and peer groups, by name

    def read(self, words: list[str]) -> None:
        """Apply one command of a "router bgp" section, ignoring all but neighbours, networks and address families.

        Raises:
            ValueError: A neighbour's AS number is invalid.
        """
        enabled = words[0] != "no"
        if not enabled:
            words = words[1:]
        if not words:
            return
        keyword, *arguments = words
        if words[:3] == ["bgp", "default", "ipv4-unicast"]:
            self._ipv4_by_default = enabled
        elif keyword == "address-family":
            self._in_ipv4_unicast = arguments[:2] in (["ipv4"], ["ipv4", "unicast"])
        elif keyword == "exit-address-family":
            self._in_ipv4_unicast = True
        elif keyword == "network" and enabled and arguments:
            if arguments[0] not in self._networks:
                self._networks.append(arguments[0])
        elif keyword == "neighbor" and len(arguments) >= 2:
            self._read_neighbour(arguments[0], arguments[1:], enabled)

    def _read_neighbour(self, name: str, words: list[str], enabled: bool) -> None:
        """Apply a "neighbor NAME …" command to the neighbour or peer group.

        Args:
            words: The words after the name. The word "interface", as in "neighbor eth0 interface remote-as 64512", is skipped.
            enabled: False if the command starts with "no". Of such commands, only "activate" has an effect.
        """
        if words == ["activate"]:
            if self._in_ipv4_unicast:
                self._peers[name].exchanges_ipv4 = enabled
        elif enabled:
            peer = self._peers[name]
            words = [word for word in words if word != "interface"]
            if words:
                peer.read_option(*words)

    def build_config(self, filters: RouteFilters) -> Configured:
        """Return the router's configuration, with its IPv4 neighbours and the routes that its filters deny."""
        neighbours = self._resolve_neighbours()
        ipv4_neighbours = []
        for address, peer in neighbours.items():
            exchanges_ipv4 = self._ipv4_by_default if peer.exchanges_ipv4 is None else peer.exchanges_ipv4
            if exchanges_ipv4:
                ipv4_neighbours.append(ConfiguredNeighbour(address=address, remote_as=peer.remote_as, shutdown=peer.shutdown))
        denials = list(self._find_denials(neighbours, filters))
        return Configured(vrf=self._vrf, local_as=self._local_as, neighbours=ipv4_neighbours, networks=self._networks, denials=denials)

    def _resolve_neighbours(self) -> dict[str, _Peer]:
        """Apply each peer group's settings to its members, and return the neighbours by address, without the groups."""
        for peer in self._peers.values():
            if peer.group in self._peers:
                group = self._peers[peer.group]
                group.is_group = True
                peer.inherit(group)
        return {address: peer for address, peer in self._peers.items() if not peer.is_group}

    def _find_denials(self, neighbours: dict[str, _Peer], filters: RouteFilters) -> Iterator[Denial]:
        """Yield each case in which a neighbour's filter is certain to block the incoming default route or an announced network."""
        routes = [("in", "0.0.0.0/0"), *(("out", network) for network in self._networks)]
        for address, peer in neighbours.items():
            for direction, network in routes:
                if denying_filter := filters.find_denying_filter((address, peer.group or ""), direction, network):
                    yield Denial(peer=address, direction=direction, network=network, filter=denying_filter)
