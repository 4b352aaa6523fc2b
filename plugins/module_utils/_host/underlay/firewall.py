# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The firewall: iptables and nftables rules, and firewalld's configuration."""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, Missing, first_line, sections_by_name, subsystem
from ..parsing.lines import Scan, nonblank, outcome
from ..parsing.parsed import Parsed
from ..parsing.sections import Section, placed
from . import nft
from .iptables import PacketFilter, parse_iptables_list, parse_iptables_save
from .packet_filter import Chain, Rule


class Zone(TypedDict):
    """One zone. Its interfaces and sources select the traffic it applies to."""

    name: Annotated[str, "Name."]
    active: Annotated[bool, "The zone is active."]
    target: Annotated[str | None, "The action for unlisted traffic: default, ACCEPT, DROP, %%REJECT%%."]
    interfaces: Annotated[list[str], "Interfaces bound to the zone."]
    sources: Annotated[list[str], "Source networks bound to the zone."]
    services: Annotated[list[str], "Allowed services, by name."]
    ports: Annotated[list[str], "Allowed ports (6677/udp)."]
    protocols: Annotated[list[str], "Allowed IP protocols."]
    rich_rules: Annotated[list[str], "Rich rules, as printed."]


class Firewalld(TypedDict):
    """`running` is None if unknown."""

    running: Annotated[bool | None, "The daemon is running."]
    zones: Annotated[list[Zone], "Active zones."]


_ZONE = re.compile(r"([\w.-]{1,64})(?: \(((?:active|default|permanent)(?:, (?:active|default|permanent))*)\))?")
_FIELD = re.compile(r" {2}([a-z][a-z -]{1,40}):(?: (.*))?")
_LISTS = ("interfaces", "sources", "services", "ports", "protocols")
_IGNORED = frozenset(
    "icmp-block-inversion forward masquerade forward-ports source-ports icmp-blocks summary description version short egress-priority"
    " ingress-priority".split()
)
_STATES = {"running": True, "not running": False, "FirewallD is not running": False}
_RULE = re.compile(r"\s+((?:rule |port=)\S.*)")


def parse_firewall_cmd(text: str) -> Parsed[Firewalld]:
    """Read firewalld's configuration from ``firewall-cmd --list-all`` and ``--list-all-zones``.

    public (active)
      target: default
      icmp-block-inversion: no
      interfaces: eno1
      sources:
      services: dhcpv6-client ssh
      ports: 6677/udp 2181/tcp
      rich rules:
            rule family="ipv4" source address="10.0.0.0/24" port port="9042" protocol="tcp" accept

    Verdicts come from the rules that firewalld generates, which underlay.firewall collects.

    Returns the zones in order. An unterminated last line is rejected unless it is the state.
    """
    scan = Scan(text)
    reader = _ZoneReader()
    for line, stripped in nonblank(text):
        if stripped in _STATES:
            reader.running = _STATES[stripped]
        elif not line.terminated or not reader.read(line.text.rstrip()):
            scan.reject(line)
    # A single word is only a zone name if settings follow it.
    if reader.zones and all(zone["target"] is None for zone in reader.zones):
        return outcome(text, Firewalld(running=None, zones=[]), False, [])
    return scan.result(Firewalld(running=reader.running, zones=reader.zones), understood=reader.running is not None)


class _ZoneReader:
    """Reads zones line by line."""

    def __init__(self) -> None:
        self.running: bool | None = None
        self.zones: list[Zone] = []
        self._field = ""  # the one that indented rules belong to

    def read(self, line: str) -> bool:
        """Read a line. Returns False if it is not recognised."""
        return self._read_field(line) or self._read_rule(line) or self._start_zone(line)

    def _start_zone(self, line: str) -> bool:
        match = _ZONE.fullmatch(line)
        if match is None:
            return False
        name, marks = match.groups("")
        active = "active" in marks.split(", ")
        zone = Zone(name=name, active=active, target=None, interfaces=[], sources=[], services=[], ports=[], protocols=[], rich_rules=[])
        self.zones.append(zone)
        self.running = True
        self._field = ""
        return True

    def _read_field(self, line: str) -> bool:
        match = _FIELD.fullmatch(line)
        if match is None or not self.zones:
            return False
        name, value = match.groups("")
        zone = self.zones[-1]
        if name == "target":
            zone["target"] = value.strip() or None
        elif name in _LISTS:
            zone[name] = value.split()  # type: ignore[literal-required]
        elif name != "rich rules" and name not in _IGNORED:
            return False
        self._field = name
        return True

    def _read_rule(self, line: str) -> bool:
        match = _RULE.fullmatch(line)
        if match is None:
            return False
        if self._field == "rich rules":
            self.zones[-1]["rich_rules"].append(match.group(1)[:500])
        return self._field in ("rich rules", "forward-ports")


class Nftables(TypedDict):
    """IPv4 nftables rules, except those already listed by iptables; null if unknown."""

    chains: Annotated[list[Chain], "Chains. A packet must pass every chain of its hook."]
    rules: Annotated[list[Rule], "Rules. Verdict maps are expanded to one rule per entry."]


class NewDrops(TypedDict):
    rule: Annotated[str, "The rule as it was printed in the first sample."]
    packets: Annotated[int, "Packets that it dropped or rejected between the samples (count)."]


class Firewall(TypedDict):
    """The firewall: iptables and nftables rules."""

    loaded: Annotated[bool, "Legacy iptables tables are loaded. There may be nftables rules either way."]
    chains: Annotated[list[Chain], "iptables chains."]
    rules: Annotated[list[Rule], "iptables rules."]
    firewalld: Annotated[Firewalld | None, "The firewalld configuration; null if it is not installed or was not queried."]
    nftables: Nftables | None
    new_drops: Annotated[list[NewDrops] | None, "Rules that stopped packets between the two samples; null without a second sample."]


_RULES = "underlay.firewall"
_FIREWALLD = "underlay.firewalld"


_IPTABLES_TABLES = ("raw", "mangle", "nat", "filter", "security")
# The nftables families that see IPv4 packets.
_IPV4_FAMILIES = ("ip", "inet", "netdev")
_IPTABLES_USES_NFT = "(nf_tables)"
# Output of `iptables -L`, the fallback for iptables-save.
_IPTABLES_LIST = re.compile(r"^Chain \S{1,64} \(", re.MULTILINE)
_NFT_NOT_LOADED = "# nf_tables is not loaded"
_STOPPING_TARGETS = ("DROP", "REJECT")


@subsystem("firewall", [_RULES, _FIREWALLD])
def build(evidence: Evidence) -> Firewall:
    """The rules of iptables, which are required, and those of nftables and firewalld where they exist."""
    firewall = _read_rules(evidence, round_number=1)
    firewall["firewalld"] = _firewalld(evidence)
    firewall["new_drops"] = _new_drops(evidence, firewall)
    return firewall


def _read_rules(evidence: Evidence, round_number: int) -> Firewall:
    exit_code_is_from_nft = "### nft" in evidence.stdout(_RULES, round_number)
    accept = None if exit_code_is_from_nft else (0,)
    listings = sections_by_name(evidence.text(_RULES, round_number, accept))
    iptables_listing = listings.get("", Section("", 1, ""))
    iptables = _iptables(evidence, iptables_listing)
    return Firewall(
        loaded=iptables["loaded"],
        chains=iptables["chains"],
        rules=iptables["rules"],
        nftables=_nftables(evidence, listings.get("nft"), iptables_uses_nft=_IPTABLES_USES_NFT in iptables_listing.text),
        firewalld=None,
        new_drops=None,
    )


def _new_drops(evidence: Evidence, first_sample: Firewall) -> list[NewDrops] | None:
    """Compare the counters of the rules that stop packets. None if there is no second sample, or if it has other rules."""
    if evidence.output(_RULES, round_number=2) is None:
        return None
    before = _stopping_rules(first_sample)
    if not before:
        return []
    try:
        # Whatever is wrong with the second sample, the rules are known from the first.
        after = _stopping_rules(_read_rules(evidence.without_gaps(), round_number=2))
    except Missing:
        return None
    if [rule["matches"] for rule in before] != [rule["matches"] for rule in after]:
        return None
    deltas = [(old["text"], (new["packets"] or 0) - (old["packets"] or 0)) for old, new in zip(before, after)]
    return [NewDrops(rule=text, packets=packets) for text, packets in deltas if packets > 0]


def _stopping_rules(firewall: Firewall) -> list[Rule]:
    nftables_rules = firewall["nftables"]["rules"] if firewall["nftables"] else []
    return [rule for rule in (*firewall["rules"], *nftables_rules) if rule["target"] in _STOPPING_TARGETS]


def _iptables(evidence: Evidence, listing: Section) -> PacketFilter:
    """Parse the output of iptables-save or `iptables -L`. Raises Missing if it lists nothing but warns of rules that it cannot show."""
    parse = parse_iptables_list if _IPTABLES_LIST.search(listing.text) else parse_iptables_save
    iptables = evidence.take(_RULES, placed(parse(listing.text), listing), empty_is_known=False)
    if iptables["hidden"]:
        reason = f"{_RULES}: {iptables['hidden']}"
        if not iptables["chains"] and not iptables["rules"]:
            raise Missing(reason)
        evidence.note_gap(reason)
    return iptables


def _nftables(evidence: Evidence, listing: Section | None, iptables_uses_nft: bool) -> Nftables | None:
    """The IPv4 nftables rules, without those that iptables has listed in a more readable form. None if they could not be listed."""
    if listing is not None and _NFT_NOT_LOADED in listing.text:
        return Nftables(chains=[], rules=[])
    ruleset = evidence.parse_section_if_any(_RULES, listing, nft.parse)
    if ruleset is None:
        return None

    def is_wanted(chain_name: str) -> bool:
        family, table, _name = chain_name.split(" ", 2)
        listed_by_iptables = iptables_uses_nft and family == "ip" and table in _IPTABLES_TABLES
        return family in _IPV4_FAMILIES and not listed_by_iptables

    return Nftables(
        chains=[chain for chain in ruleset["chains"] if is_wanted(chain["name"])],
        rules=[rule for rule in ruleset["rules"] if is_wanted(rule["chain"])],
    )


def _firewalld(evidence: Evidence) -> Firewalld | None:
    """firewalld's configuration. None, without a gap, if it was not collected or is not installed."""
    if not evidence.was_collected(_FIREWALLD):
        return None
    # It exits with 252 if the daemon is stopped, and may print that on either stream.
    status_line = first_line(evidence.stdout(_FIREWALLD) + evidence.stderr(_FIREWALLD))
    if not status_line:
        return None
    if "not running" in status_line:
        return Firewalld(running=False, zones=[])
    firewalld = evidence.read_optional(_FIREWALLD, parse_firewall_cmd)
    if firewalld is None:
        return None
    used_zones = [zone for zone in firewalld["zones"] if _is_used(zone)]
    return Firewalld(running=firewalld["running"], zones=used_zones)


def _is_used(zone: Zone) -> bool:
    """Whether the zone receives traffic. Most predefined zones don't."""
    return bool(zone["active"] or zone["interfaces"] or zone["sources"])
