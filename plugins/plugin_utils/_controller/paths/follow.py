# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Follow packets from one VM to another through taps, flows and tunnels, and back. PRIVATE to the collection: may change
without notice.

Each hop is seen, not seen, or could not be looked at (None). Packets end before the first hop that did not see them; a hop that could not
be looked at makes the answer wider and never names a place.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field, replace
from ipaddress import ip_network
from math import prod
from typing import Any, Literal, TypedDict

from ....module_utils._host.facts import HostFacts
from ....module_utils._host.facts.path_flows import PathFlow
from ....module_utils._host.facts.topology import Topology
from ..texts import t
from . import security
from .ends import End, Service, Site, Way, holds, sites
from .tools import MOST_PACKETS, PROBE_REPLIES, Results

# (firewall, hook, packet) → the rule of an interface that may stop the packet, and whether it certainly does.
LinkRule = Callable[[Mapping[str, Any], str, Mapping[str, Any]], tuple[str, bool]]


class Hop(TypedDict):
    way: Way
    host: str  # inventory name; empty where it is not known
    place: str
    seen: bool | None  # None: could not be looked at
    packets: int | None  # between the two samples, at least
    why: str  # why it could not be looked at
    evidence: str  # id of the command that tells


class Path(TypedDict):
    outcome: Literal["works", "broken", "unknown"]
    kind: str  # a key of PLACES; empty when nothing is broken
    answer: str
    fix: str
    hosts: list[str]  # where packets end, or between which hosts
    hops: list[Hop]
    checks: list[str]  # prefixes of the checks whose failures can explain it


# Beginnings of the checks of what a VM's traffic needs on its own host.
AGENT_CHECKS = ("agent.", "nsdb.", "topology.", "vm.", "overlay.datapath", "overlay.flow")
_NETWORK = ("link", "addr", "route", "neigh", "ping.peer", "ping.quality", "firewall", "kernel", "port", "conflict")
_BETWEEN = (*(f"underlay.{one}" for one in _NETWORK), *(f"overlay.{one}" for one in ("zone", "host", "datapath", "tunnel", "flow")))
_MTU = ("underlay.mtu", "overlay.mtu")
_ROUTING = ("bgp.", "topology.router", "topology.port.admin", "agent.process", "underlay.link")

# The places where packets can end, with the checks whose causes can explain each. The wording is in trace_answer and trace_fix of en.yml.
PLACES: dict[str, tuple[str, ...]] = {
    "unbound": AGENT_CHECKS,
    "no_tap": AGENT_CHECKS,
    "tap_down": AGENT_CHECKS,
    "not_plugged": AGENT_CHECKS,
    "silent": (),
    "never_left": ("agent.process.midolman", "overlay.datapath.lost"),
    "tap_filter": (),
    "wrong_address": (),
    "wrong_mac": (),
    "no_agent": AGENT_CHECKS,
    "no_agent_there": _BETWEEN + AGENT_CHECKS,
    "no_answer_to_arp": AGENT_CHECKS,
    "dropped": AGENT_CHECKS,
    "wrong_host": AGENT_CHECKS,
    "lost_between": _BETWEEN,
    "lossy": _BETWEEN,
    "too_large": _BETWEEN,
    "dropped_there": AGENT_CHECKS,
    "wrong_port": AGENT_CHECKS,
    "tap_drops": ("vm.",),
    "tap_mtu": (),
    "no_answer": (),
    "no_answer_seen": (),
    "few_answers": (),
    "pings_ignored": (),
    "rejected": (),
    "refused": (),
    "no_handshake": (),
    "lost_outside": (),
    "some_lost": _BETWEEN,
    "not_delivered": ("underlay.firewall", *AGENT_CHECKS),
    "uplink_down": _ROUTING + AGENT_CHECKS,
    "not_announced": _ROUTING,
    "never_came": _ROUTING,
    "hidden": _BETWEEN,
    "no_replies": _BETWEEN,
}

# Packets get through, and a cause of the diagnosis tells that not all of them do.
IMPAIRED = "impaired"

# These follow from missing packets alone, so every earlier hop must have been seen.
_CONCLUDED = ("silent", "lost_between", "never_came")
_MUTE = ("silent", "never_left")
_DETOUR = "detour"  # packets take a way that is not followed

_LARGE, _SMALL = 1200, 1000  # bytes of a packet
_DATAPATH, _FLOWS, _LINKS = "overlay.datapath", "overlay.path", "underlay.ip_link"
_CAPTURE, _API, _BGP = "vm.undo", "topology.rest", "bgp.routes"
_ICMP, _TCP, _ANY = 1, 6, Service()
_ETHERNET = 18  # bytes of a frame that the MTU does not count, with a VLAN tag
# Hosts don't sample at the same instant, so a smaller loss (share, packets) proves nothing.
_LOSS, _FEW = 0.2, 5
# One host's counts of requests and replies are taken together, so they prove a smaller loss (share, packets).
_PING_LOSS, _SOME = 0.05, 3
# Frame sizes in bytes. An ICMP error quotes the start of the packet (RFC 792), or as much as fits (RFC 1812).
_QUOTE, _SHORTEST_ERROR, _LONGEST_ERROR = 28, 70, 590
_SYN, _SHORT_SYN, _RESET = 74, 66, {54, 60}  # with and without timestamps; without and with padding


@dataclass
class _Walk:
    """One direction."""

    way: Way
    a: Site
    b: Site
    owners: Mapping[str, str]  # tunnel address → host
    topology: Topology
    service: Service
    tools: Mapping[str, Results]
    link_rule: LinkRule | None
    requests: int = 0  # on the way back: how many packets await a reply
    hops: list[Hop] = field(default_factory=list)
    reason: str = ""
    wrong: str = ""
    fix: str = ""  # more exact than that of the place
    stop: str = ""  # the key in PLACES of where packets end
    at_receiver: bool = False  # that is the tap of b
    entered: bool = False  # packets were seen on the host of a
    reached: bool = False  # they reached the host of b, although they left no flow on that of a
    large: bool = False  # the packets that are lost could exceed an MTU
    doubts: list[str] = field(default_factory=list)  # sentences about losses that are possible, but not proven
    sent: list[PathFlow] = field(default_factory=list)  # the flows that forward them there
    arrived: list[PathFlow] = field(default_factory=list)  # the flows that take them on the host of b

    def hop(self, site: Site, place: str, seen: bool | None, evidence: str, packets: int | None = None, why: str = "") -> bool:
        """Note a hop. True when packets are known to end before it."""
        self.hops.append(
            {"way": self.way, "host": site.where, "place": place, "seen": seen, "packets": packets, "why": why, "evidence": evidence}
        )
        return seen is False

    def run(self) -> _Walk:
        """Look at each hop until packets end."""
        self.stop = self._tap(self.a) or self._leaves() or self._forwarded()
        if self.stop in ("dropped", "wrong_host", "dropped_there", "wrong_port") and self.misaddressed():
            self.stop, self.fix = "wrong_mac", ""
        # A capture sees packets before the tap's filters do, a flow after them.
        taken = any(flow["active"] and not flow["arp"] for flow in self.matching(self.a) or ())
        missing = self.stop in ("never_left", "never_came", "dropped") or (self.stop == "lost_between" and not self.entered)
        if missing and not taken and self.held_back(missing=True):
            self.stop, self.fix = "tap_filter", ""
        return self

    def held_back(self, missing: bool) -> bool:
        """Whether the sender's tap drops its packets before the datapath. `missing`: none of them was seen there."""
        counters = self.a.counters
        if not counters or counters["received"] - _sum(self.sent) < (1 if missing else _SOME) or not self._filter(self.a, missing):
            return False
        del self.hops[2:]
        return self.hop(self.a, t("hop.through", tap=self.a.end["interface"]), False, _FLOWS)

    def _filter(self, site: Site, missing: bool) -> bool:
        """Whether a rule or queue of a tap drops these packets. Notes the evidence in `reason`, or in `doubts` if it is weak."""
        inbound, counters = site is self.a, site.counters
        protocols = {flow["protocol"] for flow in self.sent} or {self.service.protocol}
        port = self.service.port if self.way == "there" else None
        source, destination = self._address(self.a, site), self._address(self.b, site)
        packet = {"port": port, "source": source, "destination": destination, "link": site.end["interface"]}
        firewall = site.facts and site.facts["firewall"]
        rules = [
            self.link_rule(firewall, "ingress" if inbound else "egress", {**packet, "protocol": name})
            for number, (name, _alias) in security.PROTOCOLS.items()
            if self.link_rule and firewall and protocols & {number, None}
        ]
        rule = next((text for text, _certain in rules if text), "")
        evidence = rule and t("drop.rule", rule=rule)
        proven = bool(rule) and all(certain for _text, certain in rules) and (missing or not inbound)
        drops = offered = 0
        if counters and inbound:
            # clsact counts both directions together. No more came in than is missing from the flows.
            offered = counters["received"]
            drops = min(counters["dropped_in"] + counters["filtered"], offered - _sum(self.sent))
        elif counters:
            drops, offered = counters["dropped_out"], counters["dropped_out"] + counters["sent"]
        if not proven and drops >= max(_SOME, _PING_LOSS * _sum(self.sent)):
            proven = drops >= _LOSS * offered or (missing and 0 < _sum(self.arrived) <= drops)
            evidence = t("drop.counted", n=drops, total=offered)
        if proven:
            self.reason = evidence
        elif evidence:
            self.doubts.append(t("trace_answer.maybe_tap", tap=site.end["interface"], x=site.where, reason=evidence))
        return proven

    def _address(self, of: Site, at: Site) -> str:
        """The address that an end has in the packets on a tap or uplink; empty if it is not certain."""
        untranslated = of is at or of.end["outside"] or self._is_bridged()
        addresses = of.end["addresses"] if untranslated else of.end["floating"] if at.end["outside"] else []
        return addresses[0] if len(addresses) == 1 else ""

    def misaddressed(self) -> bool:
        """Whether the sender uses another MAC address than the receiver's, although both are in one subnet."""
        addresses = [*self.a.end["addresses"][:1], *self.b.end["addresses"][:1]]
        on_link = any(all(holds(net["network"], one) for one in addresses) for net in self.topology["subnets"] or ())
        mac = self._other_mac("to_mac", self.b) if self._is_bridged() and len(addresses) == 2 and on_link else ""
        self.wrong = mac or self.wrong
        return bool(mac)

    def _other_mac(self, side: Literal["from_mac", "to_mac"], site: Site) -> str:
        """The MAC address that the sender's packets have in place of the site's own; empty if there is none."""
        macs = {flow[side] for flow in self.matching(self.a) or () if flow["active"] and not flow["arp"] and not flow["tunnel_from"]}
        return min(map(str, macs), default="") if site.end["mac"] and macs.isdisjoint((site.end["mac"], None)) else ""

    def undelivered(self, answered: bool) -> str:
        """Why packets that a flow sends to the receiver's tap don't get through it. The tap also counts other traffic."""
        link, port, passed = self.b.link, self.b.port, self.b.counters["sent"] if self.b.counters else None
        if port is None:
            return ""
        mtu = link and link["mtu"]
        ours = _sum(flow for flow in self.arrived if port["number"] in flow["out_ports"])
        # Some network cards update their counters only every two seconds.
        lost = passed is not None and passed <= min(ours - 3, ours * (0.5 if self.b.end["outside"] else 1 - _LOSS))
        if self._keeps_known_addresses() and ours >= _SOME and all(flow["sources"] for flow in self.arrived) and self.captured(self.a):
            lost = lost or self.captured(self.b) == 0
        # With segmentation offload, TCP packets may exceed the MTU.
        whole = [flow for flow in self.sent if flow["protocol"] not in (None, _TCP)]
        too_large = (lost or not answered) and mtu and _largest(whole) > mtu + _ETHERNET
        filtered = (ours or self.a.host == self.b.host) and self._filter(self.b, missing=not answered)
        if not (lost or too_large or filtered):
            return ""
        self.hop(self.b, t("hop.through", tap=port["name"]), False, _FLOWS, passed)
        self.wrong = str(mtu)
        if self.b.end["outside"] and not too_large:
            self.fix = t("trace_fix.uplink_drops", x=self.b.where, tap=port["name"])
        return "tap_mtu" if too_large else "tap_drops"

    def is_delivered(self) -> bool:
        """Whether packets provably pass the receiver's tap: they were captured there, or it sent little else."""
        counters = self.b.counters
        return bool(self.captured(self.b) or (counters and 0 < counters["sent"] <= 2 * _sum(self.arrived) + _SOME))

    def _forwarded(self) -> str:
        flows = self.matching(self.a, lambda flow: flow["in_port"] == self.a.port["number"] if self.a.port else not flow["tunnel_from"])
        if not any(flow["active"] and not flow["arp"] for flow in flows or ()):
            captured = self.captured(self.a)
            # Captures start moments apart, so another one may have missed a packet or two.
            if captured and captured > 2:
                return self._by_capture(captured)
            if flows is None or (captured != 0 and self._may_leave_no_flow() and not self._is_quiet()):
                self.hop(self.a, t("hop.datapath_in"), None, _FLOWS, why=self.a.why("path_flows") if flows is None else t("unseen.no_flow"))
                if self._traced():
                    self.hop(self.a, t("hop.simulation"), False, _CAPTURE)
                    return self._dropped([])
                return self._in() if flows is None else self._without_flow()
        return self._out(flows or []) or self._in()

    def _without_flow(self) -> str:
        """Follow pings that left no flow on the sender's host, by what arrives at the other one."""
        unseen, stop = self.hops[-1], self._in()
        counters, arrived = self.a.counters, _sum(self.arrived)
        other_traffic = replace(self, service=_ANY).matching(
            self.a, lambda flow: flow["active"] and not (flow["arp"] or flow["tunnel_from"])
        )
        if arrived > _SOME and not other_traffic and self._is_only_sender():
            self.reached = True
            # Unless the tap's counter agrees, some of the pings may be lost.
            if counters and abs(counters["received"] - arrived) < _SOME:
                unseen.update({"seen": True, "packets": arrived, "why": ""})
                self.sent = self.arrived = [{**flow, "protocol": _ICMP} for flow in self.arrived]
        elif stop == "lost_between" and self.way == "there":
            pings = replace(self, doubts=[])
            reason = pings._why_dropped([Service(_ICMP)])
            if pings.fix and self.service.protocol:
                self.hops[-1].update({"host": self.a.where, "place": t("hop.simulation"), "evidence": _API})
                return self._dropped([self.service])
            if pings.fix:
                self.doubts.append(t("trace_answer.maybe_pings", x=self.a.where, reason=reason))
        return stop

    def _is_only_sender(self) -> bool:
        """Whether the packets that arrived are the sender's: their flows say so, or its host's other ports received too few."""
        if all(flow["sources"] for flow in self.arrived):
            return True
        datapath, sampled = (self.a.facts["datapath"], self.a.facts["path_flows"]) if self.a.facts else (None, None)
        if not datapath or not sampled or not self.a.counters or self.a.end["outside"]:
            return False
        others = {port["name"] for port in datapath["ports"] or () if port["kind"] == "netdev"} - {self.a.end["interface"]}
        return 2 * sum(one["received"] for one in sampled["counters"] if one["link"] in others) < _sum(self.arrived)

    def _may_leave_no_flow(self) -> bool:
        """Connection tracking and NAT read the ICMP identifier, which the kernel cannot match: the agent forwards each ping itself."""
        a, b = self.a.end, self.b.end
        if self.matching(
            self.a, lambda flow: flow["protocol"] == _ICMP and bool(flow["out_ports"]) and not (flow["arp"] or flow["tunnel_from"])
        ):
            return False  # earlier pings did leave one
        return self.service.protocol in (None, _ICMP) and (a["filtered"] or b["filtered"] or not self._is_bridged())

    def _is_quiet(self) -> bool:
        """Whether the sender's tap or uplink received too little for the packets to be among it, and none reached the other host."""
        counters, arrived = self.a.counters, self.matching(self.b, self._arrives)
        if not counters or any(flow["active"] and not flow["arp"] for flow in arrived or ()):
            return False
        return counters["received"] <= (self.requests / 2 if self.requests >= _FEW else 0)

    def _is_bridged(self) -> bool:
        """Whether packets pass no router, which might translate their addresses."""
        a, b = self.a.end, self.b.end
        return a["network"] == b["network"] and not any(end["asked"] in end["floating"] for end in (a, b))

    def _keeps_known_addresses(self) -> bool:
        """Whether packets match the captures' filter all the way. Behind a router's address they don't."""
        return self._is_bridged() or all(end["floating"] or end["outside"] for end in (self.a.end, self.b.end))

    def _traced(self) -> str:
        return self.tools[self.a.host].dropped if self.way == "there" and self.a.host in self.tools else ""

    def _capture(self, site: Site, point: str) -> Mapping[tuple[str, str], int] | None:
        captures = self.tools[site.host].captures if site.host in self.tools else {}
        return next((pairs for name, pairs in captures.items() if point in (name, name.partition(":")[0])), None)

    def captured(self, site: Site, icmp: str = "") -> int | None:
        """Packets from a to b that tcpdump saw on a tap or uplink; None when it cannot tell. icmp: only "request", "reply" or "error"."""
        point = f"port:{site.end['interface']}"
        pairs = self._capture(site, point)
        if pairs is None or (site.end["outside"] and not (self.a.end["floating"] or self.b.end["floating"])):
            return None
        some = self.tools[site.host].icmp.get((point, icmp), {}) if icmp else pairs
        count = sum(n for (source, goal), n in some.items() if self._is_of([source], self.a.end) and self._is_of([goal], self.b.end))
        return count if count or sum(pairs.values()) < MOST_PACKETS else None

    def _by_capture(self, sent: int) -> str:
        """Follow packets that left no flow through the captures."""
        a, b, self.entered = self.a, self.b, True
        self.hop(a, t("hop.datapath_for", vm=b.name), True, _CAPTURE, sent)
        delivered = self.captured(b)
        if delivered:
            self.hop(b, t("hop.to", vm=b.name), True, _CAPTURE, delivered)
            return ""
        if stop := self._tap(b):
            return stop
        out, into = (self._capture(site, "tunnel") for site in (a, b))
        peers = {goal: n for (source, goal), n in (out or {}).items() if source in a.tunnel_addresses}
        watched = delivered == 0 if a.host == b.host else out is not None and bool(a.tunnel_addresses)
        if not peers and ((self._keeps_known_addresses() and watched) or self._traced()):
            self.hop(a, t("hop.datapath_out"), False, _CAPTURE, 0)
            return self._dropped([self.service if self.service.protocol or a.flows() is None else Service(_ICMP)])
        if peers and (stop := self._into_tunnel(set(peers), _CAPTURE)):
            return stop
        if not peers or into is None or delivered is None:
            self.hop(b, t("hop.to", vm=b.name), None, _CAPTURE, why=t("unseen.capture"))
            return ""
        arrived = sum(n for (source, _goal), n in into.items() if source in a.tunnel_addresses)
        if self.hop(b, t("hop.wire", host=a.where), arrived > 0, _CAPTURE, arrived):
            return "too_large" if a.passes_small_only(b.tunnel_addresses) else "lost_between"
        self.hop(b, t("hop.to", vm=b.name), False, _CAPTURE, 0)
        return "not_delivered"

    def _tap(self, site: Site) -> str:
        """What is wrong with a tap or uplink."""
        stop = self._tap_fault(site)
        self.at_receiver = bool(stop) and site is self.b
        return "uplink_down" if stop and site.end["outside"] else stop

    def _tap_fault(self, site: Site) -> str:
        if not site.end["host_id"]:
            self.hop(site, t("hop.binding", vm=site.name), False, _API)
            return "unbound"
        tap = site.end["interface"] or ""
        if site.facts is None or site.facts["links"] is None:
            self.hop(site, tap, None, _LINKS, why=site.why("links"))
            return ""
        link = site.link
        works = link is not None and link["admin_up"] is not False and link["carrier"] is not False
        if self.hop(site, tap, works, _LINKS):
            return "tap_down" if link else "no_tap"
        datapath = site.facts["datapath"]
        if datapath is None or (datapath["exists"] and datapath["ports"] is None):
            self.hop(site, t("hop.plugged", tap=tap), None, _DATAPATH, why=site.why("datapath"))
            return ""
        return "not_plugged" if self.hop(site, t("hop.plugged", tap=tap), site.port is not None, _DATAPATH) else ""

    def _leaves(self) -> str:
        """Whether the VM sends anything. The counters are those of the host's side: what it receives comes from the VM."""
        if self.a.port is None or self.a.end["outside"]:
            return ""
        sent = self.a.counters["received"] if self.a.counters else self.a.port["delta"] and self.a.port["delta"]["rx_packets"]
        # The readings of the two rounds can be a second apart, which proves no silence.
        if sent is None or (sent == 0 and not self.a.counters):
            return ""
        return "silent" if self.hop(self.a, t("hop.from", vm=self.a.name), sent > 0, _FLOWS if self.a.counters else _DATAPATH, sent) else ""

    def _out(self, flows: list[PathFlow]) -> str:
        """What the host of the sender does with the packets."""
        used = [flow for flow in flows if flow["active"]]
        sent = [flow for flow in used if not flow["arp"]]
        if self.hop(self.a, t("hop.datapath_for", vm=self.b.name), bool(sent), _FLOWS, _sum(sent)):
            return "never_came" if self.a.end["outside"] else "no_answer_to_arp" if used else self._why_nothing()
        self.entered = True
        going = self.sent = [flow for flow in sent if flow["out_ports"]]
        # The agent also drops packets for a port that is not active.
        if not going and not self.b.end["outside"] and replace(self, hops=[])._tap(self.b):
            return self._tap(self.b)
        if self.hop(self.a, t("hop.datapath_out"), bool(going), _FLOWS, _sum(going)):
            return self._dropped(
                [Service(flow["protocol"] or self.service.protocol, flow["to_port"] or self.service.port) for flow in sent]
            )
        if self.a.host == self.b.host:
            return ""
        return self._into_tunnel({address for flow in going for address in flow["tunnel_to"]}, _FLOWS)

    def _into_tunnel(self, peers: set[str], evidence: str) -> str:
        right = peers & self.b.tunnel_addresses
        if not right and not self.b.end["outside"] and replace(self, hops=[])._tap(self.b):
            return self._tap(self.b)
        if not right and (gateway := self._detour(peers)):
            self.hop(self.a, t("hop.tunnel_in", host=gateway), True, evidence)
            self.wrong = gateway
            return _DETOUR
        if not self.b.tunnel_addresses:
            self.hop(self.a, t("hop.tunnel_in", host=self.b.where), None, evidence, why=t("unseen.zone", host=self.b.where))
        elif self.hop(self.a, t("hop.tunnel_in", host=self.b.where), bool(right), evidence):
            self.wrong = ", ".join(sorted(self.owners.get(address, address) for address in peers)) or t("hop.nowhere")
            return "wrong_host"
        return ""

    def _detour(self, peers: set[str]) -> str:
        """The gateway among the peers, if routed packets between two VMs go there. They may leave the cloud and come back."""
        if self._is_bridged() or self.a.end["outside"] or self.b.end["outside"]:
            return ""
        gateways = {port["host_id"] for port in self.topology["all_ports"] or () if port["kind"] == "router"}
        found = peers.intersection(one["address"] for one in self.topology["members"] or () if one["host_id"] in gateways)
        return min((self.owners[address] for address in found), default="")

    def _arrives(self, flow: PathFlow) -> bool:
        """Whether a flow of the receiver's host takes packets from the tunnel. One for any address serves one host and one port."""
        if flow["sources"] or flow["destinations"]:
            return flow["tunnel_from"] is not None and (not self.a.end["outside"] or flow["tunnel_from"] in self.a.tunnel_addresses)
        to_port = not flow["out_ports"] or self.b.port is None or self.b.port["number"] in flow["out_ports"]
        return to_port and flow["tunnel_from"] in self.a.tunnel_addresses

    def _in(self) -> str:
        """What the host of the receiver does with them."""
        here = self.a.host == self.b.host
        flows = self.matching(self.b, (lambda flow: not flow["tunnel_from"]) if here else self._arrives)
        if flows is None:
            self.hop(self.b, t("hop.tunnel_out"), None, _FLOWS, why=self.b.why("path_flows"))
            return self._tap(self.b)
        come = self.arrived = [flow for flow in flows if flow["active"] and not flow["arp"]]
        if not here:
            if not come and self.b.end["outside"] and not self.a.end["floating"]:
                self.hop(self.b, t("hop.tunnel_out"), None, _FLOWS, why=t("unseen.nat", vm=self.a.name))
                return self._tap(self.b)
            sent = [flow for flow in self.matching(self.a) or () if flow["active"] and not flow["arp"]]
            large = _largest(sent) >= _LARGE
            self.large = large and all(flow["mean_bytes"] >= _LARGE for flow in sent)
            if not come and not self.entered and replace(self, hops=[])._tap(self.b):
                return self._tap(self.b)
            # The hosts don't sample at the same instant: the receiver may have counted these packets earlier, or just after.
            if not come and sent and abs(_total(sent) - _total(flows)) <= 1:
                self.hop(self.b, t("hop.tunnel_from", host=self.a.where), None, _FLOWS, why=t("unseen.sparse"))
                return self._tap(self.b)
            if self.hop(self.b, t("hop.tunnel_from", host=self.a.where), bool(come), _FLOWS, _sum(come)):
                return (
                    "too_large"
                    if large and self.a.passes_small_only(self.b.tunnel_addresses)
                    else "no_agent_there"
                    if self.b.end["alive"] is False
                    else "lost_between"
                )
            # A flow for any address also counts the packets of other VMs.
            exact = all(flow["sources"] for flow in come) or self.a.passes_small_only(self.b.tunnel_addresses)
            if large and exact and 0 < _largest(come) < _SMALL:
                self.hop(self.b, t("hop.large", host=self.a.where), False, _FLOWS)
                return "too_large"
            # Retransmissions are too rare to make the mean of a stalled connection large.
            if 0 < 2 * _largest(come) < min(_largest(sent), _SMALL) and _bytes(sent) - _bytes(come) >= 2 * _LARGE:
                missing = _sum(sent) - _sum(come)
                only_large = exact and missing >= _SOME and _bytes(sent) - _bytes(come) >= missing * _LARGE
                if only_large or self.a.passes_small_only(self.b.tunnel_addresses):
                    self.hop(self.b, t("hop.large", host=self.a.where), False, _FLOWS)
                    return "too_large"
                self.doubts.append(t("trace_answer.maybe_large", x=self.a.where, y=self.b.where))
        stop = self._tap(self.b)
        if stop or not come:
            return stop
        going = [flow for flow in come if flow["out_ports"]]
        if self.hop(self.b, t("hop.datapath_out"), bool(going), _FLOWS, _sum(going)):
            return "dropped_there"
        if self.b.port is None:
            return ""
        right = [flow for flow in going if self.b.port["number"] in flow["out_ports"]]
        return "wrong_port" if self.hop(self.b, t("hop.to", vm=self.b.name), bool(right), _FLOWS, _sum(right)) else ""

    def matching(self, site: Site, fits: Callable[[PathFlow], bool] = lambda _flow: True) -> list[PathFlow] | None:
        """The host's flows from the sender to the receiver; None when they are not known."""
        flows = site.flows()
        if flows is None:
            return None
        ours = [flow for flow in flows if self._is_of(flow["sources"], self.a.end) and self._is_of(flow["destinations"], self.b.end)]
        return [flow for flow in ours if fits(flow) and self.service.has(flow, self.way)]

    def _why_nothing(self) -> str:
        """Why no flow of the sender's host is for packets from its address."""
        port, own = self.a.port, {*self.a.end["addresses"], *self.a.end["floating"]}
        others = [
            address
            for flow in self.a.flows() or ()
            if (flow["in_port"] == port["number"] if port else flow["tunnel_from"] is None)
            and flow["active"]
            and not flow["arp"]
            and self._is_of(flow["destinations"], self.b.end)
            and own.isdisjoint(flow["sources"])
            for address in flow["sources"]
        ]
        if others:
            self.wrong = others[0]
            return "wrong_address"
        return "no_agent" if self.a.end["alive"] is False else "never_left"

    def _dropped(self, services: list[Service]) -> str:
        self.reason = self._why_dropped(services)
        return "dropped"

    def _why_dropped(self, services: list[Service]) -> str:
        a, b, topology = self.a.end, self.b.end, self.topology
        for site in (self.a, self.b):
            if site.end["admin_up"] is False:
                self.fix = t("trace_fix.port_down", port=site.end["port"])
                return t("drop.port_down", vm=site.name)
        for bridge in topology["bridges"] or ():
            if bridge["id"] in (a["network"], b["network"]) and bridge["admin_up"] is False:
                self.fix = t("trace_fix.network_down", network=bridge["id"])
                return t("drop.network_down", network=bridge["name"] or bridge["id"])
        # Security groups let replies through.
        verdicts = [security.verdict(topology, a, b, service) for service in services if self.way == "there"]
        refused = verdicts[0][1] if verdicts and all(allowed is False for allowed, _words in verdicts) else ""
        if refused:
            self.fix = t("trace_fix.rule")
        if refused or self._traced():
            return "; ".join(filter(None, (self._traced(), refused)))
        if b["outside"] and (_best_route(topology, self.b) or (None,))[0] is False:
            self.fix = t("trace_fix.no_route")
            return t("drop.no_route")
        if a["network"] and b["network"] and a["network"] != b["network"] and not (a["routers"] and b["routers"]):
            return t("drop.no_router")
        if mac := self._other_mac("from_mac", self.a):
            return t("drop.foreign_mac", mac=mac)
        ports = {one["port"] for one in topology["table_entries"] or () if one["bridge"] == b["network"]}
        if ports and b["port"] not in ports:
            return t("drop.unknown_mac", vm=self.b.name)
        macs = {flow["to_mac"] for flow in self.matching(self.a) or () if flow["active"] and flow["to_mac"] and not flow["arp"]}
        if macs - {b["mac"]} and not self._is_bridged() and macs.isdisjoint(port["mac"] for port in topology["all_ports"] or ()):
            self.doubts.append(t("trace_answer.no_router_mac", a=self.a.name, mac=min(macs)))
        return t("drop.unknown")

    def _is_of(self, addresses: list[str], end: End) -> bool:
        """Whether the addresses of a flow mean an end. A flow for any address does, and so does each when a VM's own are not known."""
        known = {*end["addresses"], *end["floating"]}
        if end["outside"] and not known:
            vm = {*self.a.end["floating"], *self.b.end["floating"]}
            return not any(one in vm or any(holds(net["network"], one) for net in self.topology["subnets"] or ()) for one in addresses)
        return not addresses or not known or not known.isdisjoint(addresses)


def follow(
    topology: Topology,
    facts: Mapping[str, HostFacts],
    start: tuple[End, str | None],
    goal: tuple[End, str | None],
    service: Service = _ANY,
    tools: Mapping[str, Results] | None = None,
    link_rule: LinkRule | None = None,
) -> Path:
    """Where packets from one VM to another end, and where the replies do.

    facts        of the hosts that answered, by inventory name
    start, goal  the ends, each with the inventory name of its host; an outside address is behind any uplink, each way behind its own
    tools        results of the opt-in tools, by inventory name
    link_rule    evaluates the firewall rules on taps; without it they are ignored
    """
    starts, goals, owners = sites(topology, facts, *start), sites(topology, facts, *goal), _owners(topology, facts)
    if not starts or not goals:
        return _unknown(t("trace_answer.no_uplink"), [])

    def walk(way: Way, senders: list[Site], receivers: list[Site], requests: int = 0) -> _Walk:
        given = (owners, topology, service, tools or {}, link_rule, requests)
        return _taken([_Walk(way, a, b, *given).run() for a in senders for b in receivers])

    there = walk("there", starts, goals)
    if there.stop:
        return _stopped(there, there)
    # A flow for any address also counts the packets of other VMs.
    back = walk("back", goals, starts, _sum(there.sent) or _sum(flow for flow in there.arrived if flow["sources"]))
    back.doubts = there.doubts = there.doubts + back.doubts
    mute = back.stop in _MUTE
    if kind := "wrong_mac" if mute and there.misaddressed() else there.undelivered(answered=back.entered or not back.stop):
        return _broken(kind, there, there.hops)
    if _rejected(there, back):
        return _broken("rejected", there, there.hops)
    if back.stop:
        return _stopped(there, back)
    if kind := _pings_unanswered(there, back):
        return _broken(kind, there, there.hops)
    if kind := back.undelivered(answered=True):
        return _broken(kind, back, there.hops + back.hops)
    for part in _parts(there, back) if service == _ANY else ():
        path = follow(topology, facts, start, goal, part, tools, link_rule)
        # UDP need not have an answer.
        if (
            path["outcome"] == "broken"
            and (part.protocol in (_TCP, _ICMP) or path["hops"][-1]["way"] == "there")
            and path["kind"] != "hidden"
        ):
            return {**path, "answer": t("trace_answer.one_service", traffic=security.traffic(part), answer=path["answer"])}
    return _partly(there, back) or _unbroken(there, back)


def _stopped(there: _Walk, walk: _Walk) -> Path:
    """The answer when no packets get beyond a hop. `walk` is the direction in which they stop."""
    hops = there.hops if walk is there else there.hops + walk.hops
    if walk.stop == _DETOUR:
        return _unknown(t("trace_answer.detour", a=walk.a.name, b=walk.b.name, x=walk.a.where, gateway=walk.wrong), hops)
    mute = walk.stop in _MUTE
    if mute and any(one.probed for one in walk.tools.values()):
        return _unknown(" ".join([t("trace_answer.no_reply", a=walk.a.name), *walk.doubts]), hops)
    unanswered = mute and walk is not there
    # Once flows show packets entering the tunnel, the state of the taps no longer matters.
    in_tunnel = walk.stop == "lost_between" and bool(walk.sent)
    blind = any(hop["seen"] is None and not (in_tunnel and hop["evidence"] == _LINKS) for hop in (walk.hops if there.reached else hops))
    if (unanswered or walk.stop in _CONCLUDED) and blind:
        undecided = walk is not there and (mute or not there.arrived) and not all(hop["seen"] for hop in there.hops)
        return _broken("no_replies" if undecided and not there.reached else "hidden", walk, hops, there.reached)
    if not unanswered:
        return _broken(walk.stop, walk, hops)
    sent, arrived, counters = _sum(there.sent), _sum(there.arrived), there.b.counters
    if sent - arrived >= _FEW and _bytes(there.arrived) / there.b.seconds < (1 - _LOSS) * _bytes(there.sent) / there.a.seconds:
        there.doubts.append(t("trace_answer.maybe_lossy", x=there.a.where, y=there.b.where, n=arrived, total=sent))
    if there.sent and all(flow["protocol"] not in (None, _ICMP, _TCP) for flow in there.sent):
        there.doubts.insert(0, t("trace_answer.one_way"))
    # The VM is blamed only if its tap proves that the packets went in and that no answers came out.
    proven = there.is_delivered() and (walk.captured(walk.a) == 0 or (counters and counters["received"] <= arrived / 2))
    return _broken("no_answer" if proven else "no_answer_seen", there, hops)


def _rejected(there: _Walk, back: _Walk) -> bool:
    """Whether all answers are ICMP errors. Flows often match any ICMP type, but an echo reply is exactly as long as its request."""
    if any(flow["protocol"] != _ICMP for flow in back.sent):
        return False
    requests = {flow["mean_bytes"] for flow in there.sent if flow["more"]}
    errors = {size for one in requests for size in (_SHORTEST_ERROR, min(one + _QUOTE, _LONGEST_ERROR))}
    pings, answers = _icmp_sizes(there), _icmp_sizes(back)
    if requests:  # errors about several kinds of packets share a flow
        errors.update(range(max(pings, default=min(requests)) + _QUOTE, max(errors)))
    return bool(answers) and answers <= errors - pings


def _pings_unanswered(there: _Walk, back: _Walk) -> str:
    """The place, if a capture shows pings going to the receiver and no echo reply among whatever it sends."""
    if (there.captured(there.b, "request") or 0) < _SOME or back.captured(back.a, "reply") != 0:
        return ""
    return "rejected" if back.captured(back.a, "error") else "pings_ignored"


def _icmp_sizes(walk: _Walk) -> set[int]:
    """The mean frame size of each ICMP flow in use in this direction, whichever service is traced."""
    flows = walk.sent if walk.reached else replace(walk, service=_ANY).matching(walk.a) or ()
    return {flow["mean_bytes"] for flow in flows if flow["more"] and flow["protocol"] == _ICMP and not flow["arp"]}


def _partly(there: _Walk, back: _Walk) -> Path | None:
    """The answer when only some of the packets are lost."""
    for walk in (there, back):
        if walk.held_back(missing=False):
            return _broken("tap_filter", walk, there.hops if walk is there else there.hops + back.hops)
    hops = there.hops + back.hops
    if lossy := _lossy(there, back):
        return _broken(lossy.stop, lossy, hops)
    near, far = (_pings(there, back, at_sender) for at_sender in (True, False))
    if near and far and near[0] - near[1] < 2 * (far[0] - far[1]):
        near = None
    if not (counts := near or far):
        return None
    there.wrong = t("trace_answer.replies", n=counts[1], total=counts[0])
    if near:
        return _broken("some_lost", there, hops)
    return _broken("lost_outside" if there.b.end["outside"] else "few_answers", there, there.hops)


def _pings(there: _Walk, back: _Walk, at_sender: bool) -> tuple[int, int] | None:
    """The numbers of pings and replies that one host counted, if replies are missing."""
    at, back_at = (there.a, back.b) if at_sender else (there.b, back.a)
    requests, replies = (there.sent, back.arrived) if at_sender else (there.arrived, back.sent)
    if requests and replies and all(flow["protocol"] == _ICMP for flow in requests + replies):
        asked, answered = _sum(requests), _sum(replies)
    elif not there.sent and not back.sent and at.flows() is not None and there.service.protocol in (None, _ICMP):
        asked, answered = there.captured(at) or 0, back.captured(back_at) or 0
    else:
        return None
    return (asked, answered) if at.host == back_at.host and 0 < answered <= asked - max(_SOME, _PING_LOSS * asked) else None


def _unbroken(there: _Walk, back: _Walk) -> Path:
    """The answer when no loss is proven."""
    a, b, hops = there.a, there.b, there.hops + back.hops
    doubts = there.doubts + [t("trace_answer.old_flows", x=site.where) for site in (a, b) if site.end["alive"] is False][:1]
    words = {"a": a.name, "b": b.name, "tap": back.b.end["interface"], "x": back.b.where}
    probed = any(one.probed for one in there.tools.values())
    asked, answered = ({flow["mean_bytes"] for flow in walk.sent if flow["protocol"] == _TCP and flow["more"]} for walk in (there, back))
    refused = answered and answered <= _RESET and (probed or (asked and asked <= {_SYN, _SHORT_SYN}))
    if refused and there.service.port:
        return _broken("refused", there, hops)
    if asked == answered == {_SYN}:
        return _broken("no_handshake", back, hops)
    if there.reached and back.sent and not _icmp_sizes(back):
        doubts.append(t("trace_answer.maybe_no_replies", **words))
    if there.sent and _icmp_sizes(back) and not _icmp_sizes(there):
        doubts.append(t("trace_answer.maybe_rejected", **words))
    # Both VMs reply to probes and every ping has one reply, so as many ICMP packets should leave the sender as reach it.
    out, home = (_sum(flow for flow in flows if flow["protocol"] == _ICMP) for flows in (there.sent, back.arrived))
    if probed and 0 < out <= home - _FEW:
        doubts.append(t("trace_answer.deaf_sender", **words))
    if blind := [hop for hop in hops if hop["seen"] is None]:
        return _unknown(" ".join([t("trace_answer.unknown", n=len(blind), total=len(hops), why=blind[0]["why"]), *doubts]), hops)
    if doubts:
        return _unknown(" ".join([t("trace_answer.some_work", **words), *doubts]), hops)
    # Say where the evidence ends.
    if refused:
        answer = t("trace_answer.refused", **words)
    elif probed and there.sent and {(flow["protocol"], flow["mean_bytes"]) for flow in there.sent} <= PROBE_REPLIES:
        answer = t("trace_answer.works_probes_only", **words)
    elif a.end["outside"]:
        answer = t("trace_answer.works_inside", **words)
    elif probed:
        answer = t("trace_answer.works_probed", **words)
    else:
        answer = t("trace_answer.works", **words) if back.is_delivered() else t("trace_answer.works_busy", **words)
    hosts = list(dict.fromkeys(hop["host"] for hop in hops))
    return {
        "outcome": "works",
        "kind": "",
        "answer": answer,
        "fix": "",
        "hosts": hosts,
        "hops": hops,
        # If the tunnel works and no ping between the hosts does, the network only filters pings.
        "checks": [one for one in (*_BETWEEN, *_MTU) if one != "underlay.ping.peer"],
    }


def _parts(walk: _Walk, back: _Walk) -> list[Service]:
    """The kinds of traffic to follow one by one, so that a ping that works does not hide a connection that fails."""
    packets: Counter[Service] = Counter()
    for flow in walk.matching(walk.a) or ():
        if flow["active"] and flow["protocol"] and not flow["arp"] and not flow["tunnel_from"]:
            packets[Service(flow["protocol"], flow["to_port"])] += max(1, flow["more"])
    # Nobody answers the sender's own ICMP errors.
    if _rejected(back, replace(walk, sent=[])):
        del packets[Service(_ICMP)]
    kinds = {*packets, *(Service(flow["protocol"], flow["from_port"]) for flow in back.sent)}
    return [part for part, count in packets.most_common(10) if count >= _SOME and len(kinds) > 1]


def _lossy(there: _Walk, back: _Walk) -> _Walk | None:
    """The direction in which the tunnel loses a part of the packets, with that hop marked.

    Each host counts over its own interval, and these cancel out in the product of both directions. Offloads change the number of
    packets, so bytes must be missing too. A flow that was created between the samples has not counted everything.
    """
    both = (there, back)
    if (there.a.host, there.b.host) != (back.b.host, back.a.host) or there.a.host == there.b.host:
        return None
    if not all(_bytes(one.sent) and _bytes(one.arrived) and all(flow["more"] < flow["packets"] for flow in one.arrived) for one in both):
        return None
    packets, size = (prod(total(one.arrived) / total(one.sent) for one in both) for total in (_sum, _bytes))
    walk = min(both, key=lambda one: _sum(one.arrived) / _sum(one.sent) * one.a.seconds / one.b.seconds)
    if max(packets, size) > 1 - _LOSS or (1 - packets) * _sum(walk.sent) < _FEW:
        return None
    walk.large = (_bytes(walk.sent) - _bytes(walk.arrived)) >= _SMALL * (1 - packets) * _sum(walk.sent) and size < packets / 2
    walk.stop = "too_large" if walk.a.passes_small_only(walk.b.tunnel_addresses) else "lossy"
    walk.wrong = str(min(90, 10 * round(10 * (1 - packets))))
    next(hop for hop in walk.hops if hop["host"] == walk.b.where)["seen"] = False
    return walk


def _unknown(answer: str, hops: list[Hop]) -> Path:
    return {
        "outcome": "unknown",
        "kind": "",
        "answer": answer,
        "fix": "",
        "hosts": [hop["host"] for hop in hops if not hop["seen"]][:1],
        "hops": hops,
        "checks": [],
    }


def _taken(walks: list[_Walk]) -> _Walk:
    """Of the walks through each uplink, the one that packets take, with the routing at the edge. An idle gateway is never blamed."""

    def progress(walk: _Walk) -> tuple[bool, bool, bool, bool, int]:
        seen = [hop["seen"] for hop in walk.hops]
        carried = any(hop["seen"] and hop["evidence"] in (_FLOWS, _CAPTURE) and hop["host"] == walk.b.where for hop in walk.hops)
        idle = walk.stop == "wrong_host" or (walk.stop == "uplink_down" and not carried)
        return walk.entered, carried and not walk.stop, not idle, None in seen and not carried, seen.count(True)

    walk = max(walks, key=progress)
    if walk.b.end["outside"] and (route := _best_route(walk.topology, walk.b)) and route[0] and not walk.stop:
        walk.hop(walk.b, route[1], True, _API)
    if walk.a.end["outside"] and walk.b.end["floating"]:
        address = walk.b.end["floating"][0]
        states = {one.a.where: _announces(one.a, address) for one in walks}
        missing = set(states.values()) == {False} and not walk.entered and walk.stop in ("never_came", "lost_between")
        if missing:
            walk.hops, walk.stop, walk.wrong = [], "not_announced", address
            walk.doubts += [t("trace_answer.bgp_shutdown", x=host, peer=peer) for host, peer in _shut_down(one.a for one in walks)]
        if missing or states[walk.a.where]:
            walk.hop(walk.a, t("hop.announced", address=address), not missing, _BGP)
            walk.hops.insert(0, walk.hops.pop())
    return walk


def _announces(gateway: Site, address: str) -> bool | None:
    """Whether a gateway originates a route for the address and has a session to send it over; None: not known, or it has no BGP."""
    bgp = gateway.facts and gateway.facts.get("bgp")
    states = {
        None
        if router["routes"] is None or router["peers"] is None or not router["routes"]["complete"]
        else any(one["best"] and holds(one["network"], address) for one in router["routes"]["own"])
        and any(peer["state"] == "established" for peer in router["peers"])
        for router in (bgp["routers"] if bgp else ())
    }
    return True if True in states else False if states == {False} else None


def _shut_down(gateways: Iterable[Site]) -> list[tuple[str, str]]:
    """The gateway and peer address of each BGP session that is administratively shut down."""
    routers = [(one.where, router) for one in gateways if one.facts and (bgp := one.facts.get("bgp")) for router in bgp["routers"]]
    return sorted({(host, peer["address"]) for host, router in routers for peer in router["peers"] or () if peer["state"] == "idle_admin"})


def _best_route(topology: Topology, uplink: Site) -> tuple[bool, str] | None:
    """Whether the uplink's router has a usable route to the outside address, and that route in words; None: routes are not known."""
    router = next((port["device"] for port in topology["all_ports"] or () if port["id"] == uplink.end["port"]), None)
    routes = [one for one in topology["routes"] or () if one["router"] == router]
    address = next(iter(uplink.end["addresses"]), "0.0.0.0")
    best = max(
        (one for one in routes if holds(one["destination"], address)),
        key=lambda one: (
            ip_network(one["destination"] or "", strict=False).prefixlen,
            -(one["weight"] or 0),
            one["port"] == uplink.end["port"],
        ),
        default=None,
    )
    if best is None:
        return (False, "") if routes else None
    return best["type"] not in ("blackhole", "reject"), t("hop.route", network=best["destination"], gateway=best["gateway"])


def explained(path: Path, ends: Iterable[End], causes: Iterable[Mapping[str, Any]]) -> tuple[Path, list[Mapping[str, Any]]]:
    """The path, and the causes of a diagnosis that can explain it: of the right kind, and about these hosts, taps and this direction.

    If packets get through, a cause that is about both hosts means that not all of them do.
    """
    works, hosts = path["outcome"] == "works", set(path["hosts"])
    on_path, taps = {"", *(hop["host"] for hop in path["hops"])}, {end["interface"] for end in ends}

    def fits(finding: Mapping[str, Any]) -> bool:
        check, subject = finding["check"], finding["subject"]
        if check.startswith("underlay.firewall"):
            side = path["hosts"][:1] if subject["key"].endswith(" out") else path["hosts"][-1:]
            if subject["name"] != "tunnel" or (path["kind"] == "lost_between" and subject["host"] not in side):
                return False
        other_vm = subject["name"].startswith("tap") and subject["name"] not in taps
        other_peer = subject["kind"] in ("pair", "route") and not on_path >= {subject["host"], subject["peer"]}
        return check.startswith(tuple(path["checks"])) and not other_vm and not other_peer

    fitting = []
    for cause in causes:
        about = {one["subject"][side] for one in cause["findings"] if fits(one) for side in ("host", "peer")}
        if hosts <= about if works else hosts & about:
            fitting.append(cause)
    if works and fitting and len(hosts) > 1:
        answer = t("trace_answer.impaired", x=path["hosts"][0], y=path["hosts"][1])
        return {**path, "outcome": "broken", "kind": IMPAIRED, "answer": answer}, fitting
    return path, [] if works else fitting


def _broken(kind: str, walk: _Walk, hops: list[Hop], reached: bool = False) -> Path:
    """The answer for packets that end at a place. reached: the forward path works, even if not all of its hops were seen."""
    a, b, last, before = walk.a, walk.b, hops[-1]["host"], []
    if walk.way == "back" and (reached or all(hop["seen"] for hop in hops if hop["way"] == "there")):
        before.append(t("trace_answer.leaves" if a.end["outside"] else "trace_answer.reaches", a=b.name, b=a.name))
        if kind not in ("never_came", "hidden", "lossy"):
            before.append(t("trace_answer.way_back"))
    if walk.at_receiver and kind != "not_announced":
        if any(hop["evidence"] == _FLOWS and hop["host"] == b.where and hop["seen"] for hop in walk.hops):
            before.append(t("trace_answer.reaches", a=a.name, b=b.where))
        a, b = b, a
    words = {
        "a": a.name, "b": b.name, "x": a.where, "y": b.where, "tap": a.end["interface"], "port": a.end["port"],
        "other_port": b.end["port"], "other_tap": b.end["interface"], "reason": walk.reason, "wrong": walk.wrong, "last": last,
        "seconds": round(a.seconds), "total": _sum(walk.sent), "option": "",
        "why": next((hop["why"] for hop in hops if hop["seen"] is None), ""),
    }  # fmt: skip
    after = [t("trace_answer.large")] if walk.large and kind in ("lost_between", "lossy") and not (a.pinged or walk.doubts) else []
    if kind in ("never_left", "never_came") and walk.service.protocol:
        after.append(t("trace_answer.only_service", traffic=security.traffic(walk.service)))
    if kind == "lost_between":
        after += [t("trace_answer.static_arp", x=a.where, address=one) for one in a.static_neighbours(b.tunnel_addresses)[:1]]
        out, home = a.route_to(b), b.route_to(a)
        if out and home and not out["gateway"] and home["gateway"]:
            after.append(t("trace_answer.on_link", x=a.where, y=b.where, network=out["destination"], link=out["link"]))
        stack = b.facts and b.facts["stack"]
        if stack and stack["delta"] and stack["delta"]["reverse_path_drops"]:
            after.append(t("trace_answer.rp_filter", x=a.where, y=b.where))
    announced = any(hop["evidence"] == _BGP and hop["seen"] for hop in hops)
    # An exact fix means that the reason is known already.
    checks = [] if walk.fix else [one for one in PLACES[kind] if not (announced and one == "bgp.")]
    if PLACES[kind] is _BETWEEN and (kind != "lost_between" or not 0 < _largest(walk.sent) < _SMALL / 2):
        checks += _MTU
    maybe_outside = kind == "hidden" and a.end["outside"] and words["why"] == t("unseen.no_flow")
    if kind in _MUTE and not b.end["outside"]:
        words["option"] = "-e midonet_probe=true"
    return {
        "outcome": "broken",
        "kind": kind,
        "answer": " ".join([*before, t(f"trace_answer.{kind}", **words), *after, *walk.doubts]),
        "fix": walk.fix or t("trace_fix.hidden_outside" if maybe_outside else f"trace_fix.{kind}", **words),
        "hosts": list(dict.fromkeys([a.where, b.where]))
        if PLACES[kind] is _BETWEEN
        else [{"wrong_mac": a.where, "refused": b.where}.get(kind, last)],
        "hops": hops,
        "checks": checks,
    }


def _owners(topology: Topology, facts: Mapping[str, HostFacts]) -> dict[str, str]:
    """The host of each tunnel address, by its inventory name where that is known."""
    names = {host["id"]: host["name"] or host["id"] for host in topology["hosts"] or ()}
    names.update({agent["host_id"]: name for name, told in facts.items() if (agent := told["agent"]) and agent["host_id"]})
    return {one["address"]: names.get(one["host_id"] or "", one["address"]) for one in topology["members"] or () if one["address"]}


def _sum(flows: Iterable[PathFlow]) -> int:
    return sum(flow["more"] for flow in flows)


def _total(flows: Iterable[PathFlow]) -> int:
    """Packets since the flows were created. The packet that creates a flow may not be counted."""
    return sum(max(1, flow["packets"]) for flow in flows if not flow["arp"])


def _largest(flows: Iterable[PathFlow]) -> int:
    return max((flow["mean_bytes"] for flow in flows), default=0)


def _bytes(flows: Iterable[PathFlow]) -> int:
    return sum(flow["more"] * flow["mean_bytes"] for flow in flows)
