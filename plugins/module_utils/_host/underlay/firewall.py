# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the facts about the host's firewall: its iptables and nftables rules, and firewalld's configuration."""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, Missing, first_line, sections_by_name, subsystem, with_detail
from ..parsing.lines import Scan, nonblank, outcome
from ..parsing.parsed import Parsed
from ..parsing.sections import Section, with_absolute_lines
from . import nft
from .iptables import NF_TABLES_HEADING, PacketFilter, parse_iptables_list, parse_iptables_save
from .packet_filter import LEGACY, NF_TABLES, Chain, Rule, kernel_name, new_rule, policy_text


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
    """The state of firewalld and its zones."""

    running: Annotated[bool | None, "The daemon is running."]
    zones: Annotated[list[Zone], "Active zones."]


_ZONE = re.compile(r"([\w.-]{1,64})(?: \(((?:active|default|permanent)(?:, (?:active|default|permanent))*)\))?")
_FIELD = re.compile(r" {2}([a-z][a-z -]{1,40}):(?: (.*))?")
_LIST_FIELDS = ("interfaces", "sources", "services", "ports", "protocols")
_IGNORED_FIELDS = frozenset(
    "icmp-block-inversion forward masquerade forward-ports source-ports icmp-blocks summary description version short egress-priority"
    " ingress-priority".split()
)
_IS_RUNNING_BY_MESSAGE = {"running": True, "not running": False, "FirewallD is not running": False}
_RULE = re.compile(r"\s+((?:rule |port=)\S.*)")


def parse_firewall_cmd(text: str) -> Parsed[Firewalld]:
    """Parse firewalld's state and zones, in order, from `firewall-cmd --list-all` or `--list-all-zones`.

    A last line without a newline may be truncated, so it is rejected unless it is the state. The zones do not decide whether traffic counts
    as blocked: that comes from the rules that firewalld generates, which underlay.firewall collects.

    Example:
        public (active)
          target: default
          icmp-block-inversion: no
          interfaces: eno1
          sources:
          services: dhcpv6-client ssh
          ports: 6677/udp 2181/tcp
          rich rules:
                rule family="ipv4" source address="10.0.0.0/24" port port="9042" protocol="tcp" accept
    """
    scan = Scan(text)
    reader = _ZoneReader()
    for line, stripped in nonblank(text):
        if stripped in _IS_RUNNING_BY_MESSAGE:
            reader.running = _IS_RUNNING_BY_MESSAGE[stripped]
        elif not line.terminated or not reader.read(line.text.rstrip()):
            scan.reject(line)
    # Any single word looks like a zone's heading. If no zone has a "target:" line, the text is not a list of zones.
    if reader.zones and all(zone["target"] is None for zone in reader.zones):
        return outcome(text, Firewalld(running=None, zones=[]), understood=False, unparsed=[])
    return scan.result(Firewalld(running=reader.running, zones=reader.zones), understood=reader.running is not None)


class _ZoneReader:
    """A line-by-line parser for the zones that firewall-cmd lists."""

    def __init__(self) -> None:
        self.running: bool | None = None
        self.zones: list[Zone] = []
        self._current_field = ""  # the name of the last field, which any indented rules belong to

    def read(self, line: str) -> bool:
        """Parse a line as a zone's field, rule or heading, and return whether it was recognised."""
        return self._read_field(line) or self._read_rule(line) or self._start_zone(line)

    def _start_zone(self, line: str) -> bool:
        """Start a new zone if the line is a heading such as "public (active)", and return whether it is.

        A listed zone also shows that firewalld is running.
        """
        match = _ZONE.fullmatch(line)
        if match is None:
            return False
        name, flags = match.groups("")
        active = "active" in flags.split(", ")
        zone = Zone(name=name, active=active, target=None, interfaces=[], sources=[], services=[], ports=[], protocols=[], rich_rules=[])
        self.zones.append(zone)
        self.running = True
        self._current_field = ""
        return True

    def _read_field(self, line: str) -> bool:
        """Store a line such as "  ports: 6677/udp" in the current zone, and return whether it is a known field."""
        match = _FIELD.fullmatch(line)
        if match is None or not self.zones:
            return False
        name, value = match.groups("")
        zone = self.zones[-1]
        if name == "target":
            zone["target"] = value.strip() or None
        elif name in _LIST_FIELDS:
            zone[name] = value.split()  # type: ignore[literal-required]
        elif name != "rich rules" and name not in _IGNORED_FIELDS:
            return False
        self._current_field = name
        return True

    def _read_rule(self, line: str) -> bool:
        """Parse an indented line below "rich rules:" or "forward-ports:", and return whether it is one. Only rich rules are stored."""
        match = _RULE.fullmatch(line)
        if match is None:
            return False
        if self._current_field == "rich rules":
            self.zones[-1]["rich_rules"].append(match.group(1)[:500])
        return self._current_field in ("rich rules", "forward-ports")


class Nftables(TypedDict):
    """IPv4 nftables rules, except those already listed by iptables; null if unknown."""

    chains: Annotated[list[Chain], "Chains. A packet must pass every chain of its hook."]
    rules: Annotated[list[Rule], "Rules. Verdict maps are expanded to one rule per entry."]


class NewDrops(TypedDict):
    """A rule that dropped or rejected packets between the two samples."""

    rule: Annotated[str, "The rule as it was printed in the first sample, or the policy of a chain."]
    packets: Annotated[int, "Packets that it dropped or rejected between the samples (count)."]


class Firewall(TypedDict):
    """The firewall: iptables and nftables rules."""

    loaded: Annotated[bool, "Legacy iptables tables are loaded. There may be nftables rules either way."]
    uses_nftables: Annotated[bool, "iptables keeps its rules in nftables."]
    has_legacy_command: Annotated[bool, "The legacy tables have their own command, iptables-legacy."]
    unlisted: Annotated[str | None, "Why some tables are missing from these rules; null if none is."]
    chains: Annotated[list[Chain], "iptables chains, of both back ends."]
    rules: Annotated[list[Rule], "iptables rules."]
    firewalld: Annotated[Firewalld | None, "The firewalld configuration; null if it is not installed or was not queried."]
    nftables: Nftables | None
    has_queue_listener: Annotated[bool | None, "A program takes packets from a netfilter queue (NFQUEUE); null if unknown."]
    new_drops: Annotated[list[NewDrops] | None, "Rules that stopped packets between the two samples; null without a second sample."]
    counted_at_s: Annotated[float | None, "When the counters were last read, in seconds since 1970 by the host's clock."]


_RULES_COMMAND = "underlay.firewall"
_FIREWALLD_COMMAND = "underlay.firewalld"


# The nftables families that see IPv4 packets or their ARP.
_IPV4_FAMILIES = ("ip ", "inet ", "netdev ", "bridge ", "arp ")
_LISTED_BY_LEGACY_COMMAND = "# iptables-legacy\n"
# Output of `iptables -L`, the fallback for iptables-save.
_IPTABLES_LIST = re.compile(r"^Chain \S{1,64} \(", re.MULTILINE)
_NFT_NOT_LOADED = "# nf_tables is not loaded"
_QUEUE_LISTENERS = re.compile(r"^# netfilter queues in use: ([0-9]+)$", re.MULTILINE)
_EXTENSION = re.compile(r"(?:^| )(?:xt |#)")
_SAVED_AS: dict[str | None, str] = {"status": "state"}
_DROP_TARGETS = ("DROP", "REJECT")


@subsystem("firewall", [_RULES_COMMAND, _FIREWALLD_COMMAND])
def build(evidence: Evidence) -> Firewall:
    """Build the firewall facts from iptables and, where they exist, nftables and firewalld.

    Raises:
        Missing: No rules are available.
    """
    firewall = _read_rules(evidence, round_number=1)
    firewall["firewalld"] = _read_firewalld(evidence)
    firewall["new_drops"] = _new_drops(evidence, firewall)
    firewall["counted_at_s"] = evidence.started_s(_RULES_COMMAND, round_number=1 if firewall["new_drops"] is None else 2)
    return firewall


def _read_rules(evidence: Evidence, round_number: int) -> Firewall:
    """Parse the iptables and nftables rules of one collection round, leaving `firewalld`, `new_drops` and `counted_at_s` unset.

    The output has the iptables rules first, then optional sections. With the section "### nft", the exit code says nothing about
    iptables and is ignored.

    Raises:
        Missing: Neither iptables nor nft has listed anything that can be used.
    """
    exit_code_is_from_nft = "### nft" in evidence.stdout(_RULES_COMMAND, round_number)
    accepted_exit_codes = None if exit_code_is_from_nft else (0,)
    listings = sections_by_name(evidence.text(_RULES_COMMAND, round_number, accepted_exit_codes))
    iptables_listing = listings.get("", Section(name="", first_line=1, text=""))
    iptables = _read_iptables(evidence, iptables_listing)
    nftables = _read_nftables(evidence, listings.get("nft"))
    unlisted = iptables["hidden"].get(LEGACY) or (None if nftables else iptables["hidden"].get(NF_TABLES))
    if unlisted:
        unlisted = with_detail(unlisted, evidence.error_line(_RULES_COMMAND))
        if not iptables["chains"] and not iptables["rules"] and not (nftables and nftables["chains"]):
            raise Missing(unlisted, _RULES_COMMAND)
        evidence.note_gap(unlisted, _RULES_COMMAND)
    if nftables:
        iptables, nftables = _with_each_chain_once(iptables, nftables)
    uses_nftables = bool(NF_TABLES_HEADING.search(iptables_listing.text))
    return Firewall(
        loaded=iptables["loaded"],
        uses_nftables=uses_nftables,
        has_legacy_command=uses_nftables or _LISTED_BY_LEGACY_COMMAND in iptables_listing.text,
        unlisted=unlisted,
        chains=iptables["chains"],
        rules=iptables["rules"],
        nftables=nftables,
        has_queue_listener=_has_queue_listener(evidence.stdout(_RULES_COMMAND, round_number)),
        firewalld=None,
        new_drops=None,
        counted_at_s=None,
    )


def _has_queue_listener(listing: str) -> bool | None:
    listeners = _QUEUE_LISTENERS.search(listing)
    return listeners[1] != "0" if listeners else None


def _new_drops(evidence: Evidence, first_sample: Firewall) -> list[NewDrops] | None:
    """Return the DROP and REJECT rules and policies whose packet counters rose between the two collection rounds.

    The result is None if there is no usable second sample, or if these rules changed in between.
    """
    if evidence.output(_RULES_COMMAND, round_number=2) is None:
        return None
    before = _drop_rules(first_sample)
    if not before:
        return []
    try:
        # The rules are known from the first sample, so a problem with the second must not mark the facts as incomplete.
        after = _drop_rules(_read_rules(evidence.untracked_copy(), round_number=2))
    except Missing:
        return None
    if [rule["matches"] for rule in before] != [rule["matches"] for rule in after]:
        return None
    drops = []
    for old_rule, later_rule in zip(before, after):
        packets = (later_rule["packets"] or 0) - (old_rule["packets"] or 0)
        if packets > 0:
            drops.append(NewDrops(rule=old_rule["text"], packets=packets))
    return drops


def _drop_rules(firewall: Firewall) -> list[Rule]:
    """Return the iptables and nftables rules that drop or reject packets, and a rule for each such policy that has a counter."""
    nftables_rules = firewall["nftables"]["rules"] if firewall["nftables"] else []
    policies = map(_policy_as_rule, firewall["chains"])
    return [rule for rule in (*firewall["rules"], *nftables_rules, *policies) if rule["target"] in _DROP_TARGETS]


def _policy_as_rule(chain: Chain) -> Rule:
    return {
        **new_rule(chain["name"], policy_text(chain), chain["backend"], number=0),
        "target": chain["policy"],
        "packets": chain["packets"],
    }


def _read_iptables(evidence: Evidence, listing: Section) -> PacketFilter:
    """Parse the output of iptables-save or `iptables -L`. Without any, the legacy tables count as hidden.

    Raises:
        Missing: The output is unusable.
    """
    if not listing.text.replace(_LISTED_BY_LEGACY_COMMAND, "").strip():
        return PacketFilter(loaded=False, hidden={LEGACY: f"{_RULES_COMMAND} printed nothing"}, chains=[], rules=[])
    parse = parse_iptables_list if _IPTABLES_LIST.search(listing.text) else parse_iptables_save
    iptables = evidence.unwrap(_RULES_COMMAND, with_absolute_lines(parse(listing.text), listing), allow_empty=False)
    return {**iptables, "hidden": {backend: f"{_RULES_COMMAND}: {warning}" for backend, warning in iptables["hidden"].items()}}


def _read_nftables(evidence: Evidence, listing: Section | None) -> Nftables | None:
    """Parse the nftables chains and rules that see IPv4 packets, or return None if they could not be listed."""
    if listing is not None and _NFT_NOT_LOADED in listing.text:
        return Nftables(chains=[], rules=[])
    ruleset = evidence.parse_nonblank_section(_RULES_COMMAND, listing, nft.parse)
    if ruleset is None:
        return None
    return Nftables(
        chains=[chain for chain in ruleset["chains"] if chain["name"].startswith(_IPV4_FAMILIES)],
        rules=[rule for rule in ruleset["rules"] if rule["chain"].startswith(_IPV4_FAMILIES)],
    )


def _with_each_chain_once(iptables: PacketFilter, nftables: Nftables) -> tuple[PacketFilter, Nftables]:
    """Keep one listing of each chain that both tools show.

    Only iptables shows the options of its extensions. But it does not show that a table is dormant, and may silently leave out parts of a
    rule that nft has added.
    """
    native = {chain["name"] for chain in nftables["chains"] if chain["dormant"]}
    saved = {(kernel_name(rule["backend"], rule["chain"]), rule["number"]): rule for rule in iptables["rules"]}
    native.update(rule["chain"] for rule in nftables["rules"] if not _is_shown_whole(rule, saved.get((rule["chain"], rule["number"]))))
    chains = [chain for chain in iptables["chains"] if kernel_name(chain["backend"], chain["name"]) not in native]
    rules = [rule for rule in iptables["rules"] if kernel_name(rule["backend"], rule["chain"]) not in native]
    listed = {kernel_name(chain["backend"], chain["name"]) for chain in chains}
    remainder = Nftables(
        chains=[chain for chain in nftables["chains"] if chain["name"] not in listed],
        rules=[rule for rule in nftables["rules"] if rule["chain"] not in listed],
    )
    return {**iptables, "chains": chains, "rules": rules}, remainder


def _is_shown_whole(native: Rule, saved: Rule | None) -> bool:
    """Return whether iptables shows all that nft shows of a rule. Only its own rules have extensions, and they all have a counter."""
    if saved is None or "counter packets " not in native["text"]:
        return False
    if _EXTENSION.search(native["text"]):
        return True
    shown = {match["field"] for match in saved["matches"]}
    tested = {_SAVED_AS.get(match["field"], match["field"]) for match in native["matches"] if match["one_of"] != ["0/0"]}
    return (None in shown or tested <= shown) and (saved["target"] is not None or native["target"] is None)


def _read_firewalld(evidence: Evidence) -> Firewalld | None:
    """Return firewalld's state and the zones in use, or None if they are unavailable.

    The facts still count as complete if the command was not collected, or printed nothing because firewalld is not installed.
    """
    if not evidence.was_collected(_FIREWALLD_COMMAND):
        return None
    # firewall-cmd exits with 252 if the daemon is stopped, and may print that on either stream.
    status_line = first_line(evidence.stdout(_FIREWALLD_COMMAND) + evidence.stderr(_FIREWALLD_COMMAND))
    if not status_line:
        return None
    if "not running" in status_line:
        return Firewalld(running=False, zones=[])
    firewalld = evidence.read_optional(_FIREWALLD_COMMAND, parse_firewall_cmd)
    if firewalld is None:
        return None
    used_zones = [zone for zone in firewalld["zones"] if _is_used(zone)]
    return Firewalld(running=firewalld["running"], zones=used_zones)


def _is_used(zone: Zone) -> bool:
    """Return whether a firewalld zone receives traffic. Most predefined zones don't."""
    return bool(zone["active"] or zone["interfaces"] or zone["sources"])
