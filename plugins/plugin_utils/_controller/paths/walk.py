# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One direction of a trace, hop by hop: tap, flow, tunnel, flow, tap. PRIVATE to the collection: may change without notice.

Each hop is seen, not seen, or could not be looked at (None). Packets end before the first hop that did not see them; a hop that could not
be looked at makes the answer wider and never names a place.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from ipaddress import ip_network
from typing import Any, Literal, TypedDict

from ....module_utils._host.facts.path_flows import PathFlow
from ....module_utils._host.facts.topology import Topology
from ..texts import t
from . import security
from .ends import ICMP, TCP, End, Service, Site, Way, held_by, holds
from .packets import Packet
from .tools import Results

_LARGE, SMALL = 1200, 1000  # bytes of a packet
_DATAPATH, FLOWS, LINKS = "overlay.datapath", "overlay.path", "underlay.ip_link"
CAPTURE, API, BGP = "vm.undo", "topology.rest", "bgp.routes"
ANY = Service()
_LEAST_OVERHEAD = 28  # bytes that a tunnel adds to a frame: IPv4, and GRE with a key
_ETHERNET = 18  # bytes of a frame that the MTU does not count, with a VLAN tag
# Hosts don't sample at the same instant, so a smaller loss (share, packets) proves nothing.
LOSS, FEW = 0.2, 5
# One host's counts of requests and replies are taken together, so they prove a smaller loss (share, packets).
PING_LOSS, SOME = 0.05, 3
# The least share of a shared flow's packets whose loss would stand out from the difference between two hosts' samples.
_NOTICEABLE = 0.1
# Multicast, broadcast, DHCP and the metadata service: not the outside.
_LOCAL = ("224.0.0.0/3", "0.0.0.0/8", "169.254.0.0/16")
DETOUR = "detour"  # packets take a way that is not followed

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


@dataclass(eq=False)
class Walk:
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
    absent: bool = False  # a capture proves that the sender sends none of the packets
    lost: list[Packet] = field(default_factory=list)  # the packets that a capture saw it send in vain
    hops: list[Hop] = field(default_factory=list)
    sample: int = 0  # how many packets a loss rate is based on, if not those of `sent`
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

    def afresh(self, **changes: Any) -> Walk:
        """A walk between the same sites that has looked at nothing yet."""
        return replace(Walk(self.way, self.a, self.b, self.owners, self.topology, self.service, self.tools, self.link_rule), **changes)

    def run(self) -> Walk:
        """Look at each hop until packets end."""
        self.stop = self.tap(self.a) or self._leaves() or self._forwarded()
        if self.stop in ("dropped", "wrong_host", "dropped_there", "wrong_port") and self.misaddressed():
            self.stop, self.fix = "wrong_mac", ""
        # The tap counts packets before its filters do, a flow after them.
        missing = self.stop in ("never_left", "never_came", "dropped") or (self.stop == "lost_between" and not self.entered)
        if missing and not self.in_use() and self.held_back(missing=True):
            self.stop, self.fix = "tap_filter", ""
        link, refused = self.a.link, self.a.counters["refused"] if self.a.counters else 0
        if self.stop == "never_came" and link and refused >= FEW:
            self.doubts.append(t("trace_answer.maybe_uplink", tap=link["name"], x=self.a.where, n=refused, mtu=str(link["mtu"] or "")))
            self.stop = "at_uplink"
        return self

    def held_back(self, missing: bool) -> bool:
        """Whether the sender's tap drops its packets before the datapath. `missing`: none of them was seen there."""
        if (self.a.outside_flows("received") or 0) < (1 if missing else SOME) or not self.filters(self.a, missing):
            return False
        del self.hops[2:]
        return self.hop(self.a, t("hop.through", tap=self.a.end["interface"]), False, FLOWS)

    def filters(self, site: Site, missing: bool) -> bool:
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
            offered = (site.outside_flows("received") or 0) + packets_in(self.sent)
            drops = min(counters["dropped_in"] + counters["filtered"], offered - packets_in(self.sent))
        elif counters:
            drops, offered = counters["dropped_out"], counters["dropped_out"] + counters["sent"]
        if not proven and drops >= max(SOME, PING_LOSS * packets_in(self.sent)):
            proven = drops >= LOSS * offered or (missing and 0 < packets_in(self.arrived) <= drops)
            evidence = t("drop.counted", n=drops, total=offered)
        if proven:
            self.reason = evidence
        elif evidence:
            self.doubts.append(t("trace_answer.maybe_tap", tap=site.end["interface"], x=site.where, reason=evidence))
        return proven

    def _address(self, of: Site, at: Site) -> str:
        """The address that an end has in the packets on a tap or uplink; empty if it is not certain."""
        untranslated = of is at or of.end["outside"] or self.is_bridged()
        addresses = of.end["addresses"] if untranslated else of.end["floating"] if at.end["outside"] else []
        return addresses[0] if len(addresses) == 1 else ""

    def misaddressed(self) -> bool:
        """Whether the sender uses another MAC address than the receiver's, although both are in one subnet."""
        addresses = [*self.a.end["addresses"][:1], *self.b.end["addresses"][:1]]
        on_link = any(all(holds(net["network"], one) for one in addresses) for net in self.topology["subnets"] or ())
        mac = self._other_mac("to_mac", self.b) if self.is_bridged() and len(addresses) == 2 and on_link else ""
        self.wrong = mac or self.wrong
        return bool(mac)

    def _other_mac(self, side: Literal["from_mac", "to_mac"], site: Site) -> str:
        """The MAC address that the sender's packets have in place of the site's own; empty if there is none."""
        macs = self._macs(side)
        return min(map(str, macs), default="") if site.end["mac"] and macs.isdisjoint((site.end["mac"], None)) else ""

    def _macs(self, side: Literal["from_mac", "to_mac"]) -> set[str | None]:
        return {getattr(packet, side) for packet in self.lost} - {"-"} or {flow[side] for flow in self.in_use()}

    def undelivered(self, answered: bool) -> str:
        """Why packets that a flow sends to the receiver's tap don't get through it. The tap also counts other traffic."""
        link, port, passed = self.b.link, self.b.port, self.b.counters["sent"] if self.b.counters else None
        if port is None:
            return ""
        mtu = link and link["mtu"]
        ours = packets_in(flow for flow in self.arrived if port["number"] in flow["out_ports"])
        # Some network cards update their counters only every two seconds.
        lost = passed is not None and passed <= min(ours - 3, ours * (0.5 if self.b.end["outside"] else 1 - LOSS))
        # A busy tap only shows that some packets are missing. They are ours if the answers are missing too, or the number fits.
        if not lost and (missing := self.missing_at_tap()):
            lost = not answered if self.way == "there" else missing <= ours + SOME
            if not lost and self.way == "back":
                reason = t("drop.counted", n=missing, total=self.b.in_flows("sent"))
                self.doubts.append(t("trace_answer.maybe_tap", tap=port["name"], x=self.b.where, reason=reason))
            passed = max(0, ours - missing)
        # With segmentation offload, TCP packets may exceed the MTU.
        whole = [flow for flow in self.sent if flow["protocol"] not in (None, TCP)]
        too_large = (lost or not answered) and mtu and largest_in(whole) > mtu + _ETHERNET
        filtered = (ours or self.a.host == self.b.host) and self.filters(self.b, missing=not answered)
        if not (lost or too_large or filtered):
            return ""
        self.hop(self.b, t("hop.through", tap=port["name"]), False, FLOWS, passed)
        self.wrong = str(mtu)
        return "tap_mtu" if too_large else "tap_drops"

    def missing_at_tap(self) -> int:
        """How many of the packets that all flows send to the receiver's tap it did not count; 0 if that is few beside ours."""
        missing = 0 if self.b.end["outside"] else -(self.b.outside_flows("sent") or 0)
        return missing if missing >= max(SOME, LOSS * packets_in(self.arrived)) and self.arrived else 0

    def is_delivered(self) -> bool:
        """Whether packets provably pass the receiver's tap: its counter agrees with the flows, and has little else."""
        rest, arrived = self.b.outside_flows("sent"), packets_in(self.arrived)
        return rest is not None and 0 < rest + arrived <= 2 * arrived + SOME

    def _forwarded(self) -> str:
        flows = self.leaving()
        if self.absent:
            return self._out([flow for flow in flows or () if flow["arp"]])
        idle = not self.in_use()
        if flows is None or (idle and self.may_leave_no_flow() and not self._is_quiet() and not self._foreign_sources()):
            self.hop(self.a, t("hop.datapath_in"), None, FLOWS, why=self.a.why("path_flows") if flows is None else self._no_flow())
            if self._traced():
                self.hop(self.a, t("hop.simulation"), False, CAPTURE)
                return self._dropped([])
            return self._in() if flows is None else self._without_flow()
        return self._out(flows) or self._in()

    def _no_flow(self) -> str:
        return t("unseen.no_flow_or_capture" if any(one.captured for one in self.tools.values()) else "unseen.no_flow")

    def _without_flow(self) -> str:
        """Follow pings that left no flow on the sender's host, by what arrives at the other one."""
        unseen, pings = self.hops[-1], self.afresh()
        reason = pings.why_dropped([Service(ICMP)]) if self.way == "there" else ""
        if pings.fix and self.service.protocol:
            self.hop(self.a, t("hop.simulation"), False, API)
            return self._dropped([self.service])
        stop = self._in()
        arrived = packets_in(self.arrived)
        if arrived > SOME and not self.afresh(service=ANY).in_use() and self._is_only_sender():
            self.reached = True
            # Unless the tap's counter agrees, or every request has its reply, some of the pings may be lost.
            if (self.a.counters and abs(self.a.without_flow() - arrived) < SOME) or abs(self.requests - arrived) <= 1:
                unseen.update({"seen": True, "packets": arrived, "why": ""})
                self.sent = self.arrived = [{**flow, "protocol": ICMP} for flow in self.arrived]
        elif stop == "lost_between" and pings.fix:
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
        return 2 * sum(one["received"] for one in sampled["counters"] if one["link"] in others) < packets_in(self.arrived)

    def may_leave_no_flow(self) -> bool:
        """Connection tracking and NAT read the ICMP identifier, which the kernel cannot match: the agent forwards each ping itself."""
        a, b = self.a.end, self.b.end
        if any(flow["protocol"] == ICMP and flow["out_ports"] and not flow["arp"] for flow in self.leaving() or ()):
            return False  # earlier pings did leave one
        return self.service.protocol in (None, ICMP) and (a["filtered"] or b["filtered"] or not self.is_bridged())

    def _is_quiet(self) -> bool:
        """Whether the sender's tap or uplink received too little for the packets to be among it, and none reached the other host."""
        rest, arrived = self.a.outside_flows("received"), self.matching(self.b, self._arrives)
        if rest is None or any(flow["active"] and not flow["arp"] for flow in arrived or ()):
            return False
        return rest <= (self.requests / 2 if self.requests >= FEW else 0)

    def is_bridged(self) -> bool:
        """Whether packets pass no router, which might translate their addresses."""
        a, b = self.a.end, self.b.end
        return a["network"] == b["network"] and not any(end["asked"] in end["floating"] for end in (a, b))

    def _traced(self) -> str:
        return self.tools[self.a.host].dropped if self.way == "there" and self.a.host in self.tools else ""

    def tap(self, site: Site) -> str:
        """What is wrong with a tap or uplink."""
        stop = self._tap_fault(site)
        self.at_receiver = bool(stop) and site is self.b
        return "uplink_down" if stop and site.end["outside"] else stop

    def _tap_fault(self, site: Site) -> str:
        if not site.end["host_id"]:
            self.hop(site, t("hop.binding", vm=site.name), False, API)
            return "unbound"
        tap = site.end["interface"] or ""
        if site.facts is None or site.facts["links"] is None:
            if site.end["alive"] and site.end["active"] is False:
                self.hop(site, t("hop.plugged", tap=tap), False, API)
                return "inactive"
            self.hop(site, tap, None, LINKS, why=site.why("links"))
            return ""
        link = site.link
        works = link is not None and link["admin_up"] is not False and link["carrier"] is not False
        if self.hop(site, tap, works, LINKS):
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
        return "silent" if self.hop(self.a, t("hop.from", vm=self.a.name), sent > 0, FLOWS if self.a.counters else _DATAPATH, sent) else ""

    def _out(self, flows: list[PathFlow]) -> str:
        """What the host of the sender does with the packets."""
        used = [flow for flow in flows if flow["active"]]
        sent = [flow for flow in used if not flow["arp"]]
        if self.hop(self.a, t("hop.datapath_for", vm=self.b.name), bool(sent), FLOWS, packets_in(sent)):
            return "never_came" if self.a.end["outside"] else "no_answer_to_arp" if used else self._why_nothing()
        self.entered = True
        going = self.sent = [flow for flow in sent if flow["out_ports"]]
        # The agent also drops packets for a port that is not active.
        if not going and not self.b.end["outside"] and self.afresh().tap(self.b):
            return self.tap(self.b)
        if self.hop(self.a, t("hop.datapath_out"), bool(going), FLOWS, packets_in(going)):
            return self._dropped(
                [Service(flow["protocol"] or self.service.protocol, flow["to_port"] or self.service.port) for flow in sent]
            )
        if self.a.host == self.b.host:
            return ""
        return self.into_tunnel({address for flow in going for address in flow["tunnel_to"]}, FLOWS)

    def into_tunnel(self, peers: set[str], evidence: str) -> str:
        right = peers & self.b.tunnel_addresses
        if not right and not self.b.end["outside"] and self.afresh().tap(self.b):
            return self.tap(self.b)
        if not right and (gateway := self._detour(peers)):
            self.hop(self.a, t("hop.tunnel_in", host=gateway), True, evidence)
            self.wrong = gateway
            return DETOUR
        if not self.b.tunnel_addresses:
            self.hop(self.a, t("hop.tunnel_in", host=self.b.where), None, evidence, why=t("unseen.zone", host=self.b.where))
        elif self.hop(self.a, t("hop.tunnel_in", host=self.b.where), bool(right), evidence):
            self.wrong = ", ".join(sorted(self.owners.get(address, address) for address in peers)) or t("hop.nowhere")
            return "wrong_host"
        return ""

    def _detour(self, peers: set[str]) -> str:
        """The gateway among the peers, if routed packets between two VMs go there. They may leave the cloud and come back."""
        if self.is_bridged() or self.a.end["outside"] or self.b.end["outside"]:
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

    def exceeds_own_link(self, size: int) -> bool:
        """Whether frames of this size, once in the tunnel, don't fit through the interface of the sender's host. Notes the fix."""
        route, links = self.a.route_to(self.b), self.a.facts["links"] if self.a.facts else None
        link = next((one for one in links or () if route and one["name"] == route["link"]), None)
        if not (link and link["mtu"] and size + _LEAST_OVERHEAD > link["mtu"]):
            return False
        self.fix = t("trace_fix.own_mtu", x=self.a.where, link=link["name"], mtu=str(link["mtu"]), size=str(size))
        return True

    def doubt_shared_flows(self) -> None:
        """Mark the hops on the receiver's host as not checked if what they counted may be other traffic."""
        for hop in self.hops if self._may_be_other_traffic() else ():
            if (hop["host"], hop["evidence"]) == (self.b.where, FLOWS):
                hop.update({"seen": None, "why": t("unseen.shared", host=self.b.where)})

    def _may_be_other_traffic(self) -> bool:
        """Whether everything that arrived may be other packets in a flow for any address."""
        sent, arrived, counters = self.sent, self.arrived, self.a.counters
        if not sent or all(flow["sources"] for flow in arrived):
            return False
        if largest_in(arrived) == largest_in(sent) and packets_in(arrived) < (1 + LOSS) * packets_in(sent) + SOME:
            return False
        if self._counts_agree():
            return False
        return not (counters and counters["received"] - packets_in(arrived) < packets_in(sent) / 2 and self._is_only_sender())

    def _counts_agree(self) -> bool:
        """Whether as many packets arrived for the receiver's port as the sender's host sent to it, ours and others together."""
        ours, everything = packets_in(self.sent), self.a.sent_along_with(self.sent)
        if everything is None or ours < max(SOME, _NOTICEABLE * everything):
            return False
        arrived = packets_in(self.arrived) * self.a.seconds / self.b.seconds
        # Packets that the agent forwards itself leave no flow on the sender's host, and could stand in for ours.
        return abs(everything - arrived) + self.a.forwarded_by_agent() <= ours / 2

    def _in(self) -> str:
        """What the host of the receiver does with them."""
        if not self.b.end["host_id"]:
            return self.tap(self.b)
        here = self.a.host == self.b.host
        flows = self.matching(self.b, (lambda flow: not flow["tunnel_from"]) if here else self._arrives)
        if flows is None:
            self.hop(self.b, t("hop.tunnel_out"), None, FLOWS, why=self.b.why("path_flows"))
            return self.tap(self.b)
        come = self.arrived = [flow for flow in flows if flow["active"] and not flow["arp"]]
        if not here and (stop := self._out_of_tunnel(flows)) is not None:
            return stop
        stop = self.tap(self.b)
        if stop or not come:
            return stop
        going = [flow for flow in come if flow["out_ports"]]
        if self.hop(self.b, t("hop.datapath_out"), bool(going), FLOWS, packets_in(going)):
            return "dropped_there"
        if self.b.port is None:
            return ""
        right = [flow for flow in going if self.b.port["number"] in flow["out_ports"]]
        return "wrong_port" if self.hop(self.b, t("hop.to", vm=self.b.name), bool(right), FLOWS, packets_in(right)) else ""

    def _out_of_tunnel(self, flows: list[PathFlow]) -> str | None:
        """None if packets come out of the tunnel. Otherwise where they end, which is empty if that cannot be told."""
        come = self.arrived
        if not come and self.b.end["outside"] and not self.a.end["floating"]:
            self.hop(self.b, t("hop.tunnel_out"), None, FLOWS, why=t("unseen.nat", vm=self.a.name))
            return self.tap(self.b)
        sent = self.sent
        large = largest_in(sent) >= _LARGE
        self.large = large and all(flow["mean_bytes"] >= _LARGE for flow in sent)
        if not come and not self.entered and self.afresh().tap(self.b):
            return self.tap(self.b)
        # The hosts don't sample at the same instant: the receiver may have counted these packets earlier, or just after.
        if not come and sent and abs(_total(sent) - _total(flows)) <= 1:
            self.hop(self.b, t("hop.tunnel_from", host=self.a.where), None, FLOWS, why=t("unseen.sparse"))
            return self.tap(self.b)
        is_shared = not all(flow["sources"] for flow in come)
        place = t("hop.tunnel_shared" if is_shared else "hop.tunnel_from", host=self.a.where)
        if self.hop(self.b, place, bool(come), FLOWS, packets_in(come)):
            # With segmentation offload, TCP packets may exceed the MTU.
            if self.large and self.exceeds_own_link(largest_in(flow for flow in sent if flow["protocol"] != TCP)):
                return "too_large"
            return (
                "too_large"
                if large and self.a.passes_small_only(self.b.tunnel_addresses)
                else "no_agent_there"
                if self.b.end["alive"] is False
                else "lost_between"
            )
        # A flow for any address also counts the packets of other VMs.
        exact = all(flow["sources"] for flow in come) or self.a.passes_small_only(self.b.tunnel_addresses)
        if large and exact and 0 < largest_in(come) < SMALL:
            self.hop(self.b, t("hop.large", host=self.a.where), False, FLOWS)
            return "too_large"
        # Retransmissions are too rare to make the mean of a stalled connection large.
        missing, size = packets_in(sent) - packets_in(come), bytes_in(sent) - bytes_in(come)
        if 0 < 2 * largest_in(come) < min(largest_in(sent), SMALL) and size >= 2 * _LARGE:
            # Had other VMs sent the small ones, more bytes would be missing than the missing packets can hold.
            ours = exact or size <= missing * largest_in(sent) * (1 + LOSS)
            only_large = ours and missing >= SOME and size >= missing * _LARGE
            if only_large or self.a.passes_small_only(self.b.tunnel_addresses):
                self.hop(self.b, t("hop.large", host=self.a.where), False, FLOWS)
                return "too_large"
            self.doubts.append(t("trace_answer.maybe_large", x=self.a.where, y=self.b.where))
        return None

    def leaving(self) -> list[PathFlow] | None:
        """The flows that take packets from the sender's port; None when they are not known."""
        return self.matching(self.a, lambda flow: flow["in_port"] == self.a.port["number"] if self.a.port else not flow["tunnel_from"])

    def in_use(self) -> list[PathFlow]:
        """Those of them that IP packets used between the samples."""
        return [flow for flow in self.leaving() or () if flow["active"] and not flow["arp"]]

    def matching(self, site: Site, fits: Callable[[PathFlow], bool] = lambda _flow: True) -> list[PathFlow] | None:
        """The host's flows from the sender to the receiver; None when they are not known."""
        flows = site.flows()
        if flows is None:
            return None
        ours = [flow for flow in flows if self.is_of(flow["sources"], self.a.end) and self.is_of(flow["destinations"], self.b.end)]
        return [flow for flow in ours if fits(flow) and self.service.has(flow, self.way)]

    def _why_nothing(self) -> str:
        """Why no flow of the sender's host is for packets from its address."""
        if others := self._foreign_sources():
            self.wrong = others[0]
            return "wrong_address"
        return "no_agent" if self.a.end["alive"] is False else "never_left"

    def _foreign_sources(self) -> list[str]:
        """Addresses other than its own with which the sender's port sends to the receiver."""
        port, own = self.a.port, {*self.a.end["addresses"], *self.a.end["floating"]}
        return [
            address
            for flow in self.a.flows() or ()
            if (flow["in_port"] == port["number"] if port else flow["tunnel_from"] is None)
            and flow["active"]
            and not flow["arp"]
            and self.is_of(flow["destinations"], self.b.end)
            and own.isdisjoint(flow["sources"])
            and not self.a.end["outside"]
            for address in flow["sources"]
        ]

    def refusal(self) -> list[str]:
        """A sentence if the security groups refuse new connections of the traced service; older ones and probes may still pass."""
        allowed, words = security.verdict(self.topology, self.a.end, self.b.end, self.service)
        return [t("trace_answer.groups_refuse", reason=words)] if allowed is False else []

    def _dropped(self, services: list[Service]) -> str:
        self.reason = self.why_dropped(services)
        return "dropped"

    def why_dropped(self, services: list[Service]) -> str:
        """Why the agent drops these packets, as far as the topology or a tracer says. Notes the fix if the reason is certain."""
        a, b, topology = self._seen_as(self.a, "sources"), self._seen_as(self.b, "destinations"), self.topology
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
        elif self._traced():
            self.fix = self.tools[self.a.host].fix
        if refused or self._traced():
            return "; ".join(filter(None, (self._traced(), refused)))
        if self.a.host != self.b.host and (lone := self._without_zone()):
            self.fix = t("trace_fix.no_zone", x=lone)
            return t("drop.no_zone", host=lone)
        if b["outside"] and (best_route(topology, replace(self.b, end=b)) or (None,))[0] is False:
            self.fix = t("trace_fix.no_route")
            return t("drop.no_route")
        if a["network"] and b["network"] and a["network"] != b["network"] and not (a["routers"] and b["routers"]):
            return t("drop.no_router")
        if mac := self._other_mac("from_mac", self.a):
            self.fix = t("trace_fix.foreign_mac", vm=self.a.name, mac=mac, port=a["port"]) if a["filtered"] else ""
            return t("drop.foreign_mac", mac=mac)
        macs = set(filter(None, self._macs("to_mac")))
        routed = not (self.is_bridged() or a["outside"])
        if macs - {b["mac"]} and routed and macs.isdisjoint(port["mac"] for port in topology["all_ports"] or ()):
            return t("drop.no_router_mac", vm=self.a.name, mac=min(macs))
        return t("drop.unknown")

    def _without_zone(self) -> str:
        """The host, of the two, that is in no tunnel zone; empty if both are in one, or the zones are not known."""
        lone = (site.where for site in (self.b, self.a) if site.end["host_id"] and not site.tunnel_addresses)
        return next(lone, "") if self.topology["members"] else ""

    def _seen_as(self, site: Site, side: Literal["sources", "destinations"]) -> End:
        """The end; for any outside address, with those that the dropped packets have."""
        if not site.end["outside"] or site.end["addresses"]:
            return site.end
        dropped = [flow for flow in self.in_use() if not flow["out_ports"]]
        captured = [one.source if side == "sources" else one.destination for one in self.lost]
        return {**site.end, "addresses": sorted({*(captured or (address for flow in dropped for address in flow[side]))})}

    @cached_property
    def _is_inside(self) -> Callable[[str], bool]:
        return held_by([*_LOCAL, *(net["network"] for net in self.topology["subnets"] or ())])

    def is_of(self, addresses: list[str], end: End) -> bool:
        """Whether the addresses of a flow mean an end. A flow for any address does, and so does each when a VM's own are not known."""
        known = {*end["addresses"], *end["floating"]}
        if end["outside"] and not known:
            vm = {*self.a.end["floating"], *self.b.end["floating"]}
            return not any(one in vm or self._is_inside(one) for one in addresses)
        return not addresses or not known or not known.isdisjoint(addresses)


def best_route(topology: Topology, uplink: Site) -> tuple[bool, str] | None:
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


def packets_in(flows: Iterable[PathFlow]) -> int:
    return sum(flow["more"] for flow in flows)


def _total(flows: Iterable[PathFlow]) -> int:
    """Packets since the flows were created. The packet that creates a flow may not be counted."""
    return sum(max(1, flow["packets"]) for flow in flows if not flow["arp"])


def largest_in(flows: Iterable[PathFlow]) -> int:
    return max((flow["mean_bytes"] for flow in flows), default=0)


def bytes_in(flows: Iterable[PathFlow]) -> int:
    return sum(flow["more"] * flow["mean_bytes"] for flow in flows)
