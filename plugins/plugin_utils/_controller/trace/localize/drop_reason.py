# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The places where packets can end, and a loss at one of them. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from dataclasses import dataclass
from enum import Enum

from ..expected import Simulation
from ..phrases import Text

# Checks are named by the beginning of their IDs. These cover what a VM's traffic needs on its own host.
AGENT_CHECKS = ("agent.", "nsdb.", "topology.", "vm.", "overlay.datapath", "overlay.flow")
TUNNEL_CHECKS = (
    "underlay.link",
    "underlay.addr",
    "underlay.route",
    "underlay.neigh",
    "underlay.ping.peer",
    "underlay.ping.quality",
    "underlay.firewall",
    "underlay.kernel",
    "underlay.port",
    "underlay.conflict",
    "overlay.zone",
    "overlay.host",
    "overlay.datapath",
    "overlay.tunnel",
    "overlay.flow",
)
MTU_CHECKS = ("underlay.mtu", "overlay.mtu")
ROUTING_CHECKS = ("bgp.", "topology.router", "topology.port.admin", "agent.process", "underlay.link")


class Place(Enum):
    """Where packets end: the name of the wording in trace_answer and trace_fix of en.yml, and the checks that can explain it."""

    # At a tap or uplink.
    UNBOUND = "unbound", AGENT_CHECKS
    NO_TAP = "no_tap", AGENT_CHECKS
    TAP_DOWN = "tap_down", AGENT_CHECKS
    NOT_PLUGGED = "not_plugged", AGENT_CHECKS
    INACTIVE = "inactive", AGENT_CHECKS
    UPLINK_DOWN = "uplink_down", ROUTING_CHECKS + AGENT_CHECKS

    # In the virtual topology.
    PORT_DOWN = "port_down", ()
    BLOCKED = "blocked", ()  # its wording is the simulation's

    # In the sender, or on its host.
    SILENT = "silent", ()
    NEVER_LEFT = "never_left", ("agent.process.midolman", "overlay.datapath.upcalls", "overlay.datapath.lost")
    TAP_FILTER = "tap_filter", ()
    WRONG_ADDRESS = "wrong_address", ()
    WRONG_MAC = "wrong_mac", ()
    NO_AGENT = "no_agent", AGENT_CHECKS
    AGENT_GONE = "agent_gone", AGENT_CHECKS
    NO_ANSWER_TO_ARP = "no_answer_to_arp", AGENT_CHECKS
    DROPPED = "dropped", ("overlay.zone", *AGENT_CHECKS)
    WRONG_HOST = "wrong_host", AGENT_CHECKS
    STUCK = "stuck", ("underlay.firewall", "underlay.route", "underlay.link", *AGENT_CHECKS)
    DETOUR = "detour", ()  # no fault: packets take a way that is not followed

    # Between the hosts.
    NOT_SENT = "not_sent", TUNNEL_CHECKS
    LOST_BETWEEN = "lost_between", TUNNEL_CHECKS
    LOSSY = "lossy", TUNNEL_CHECKS
    TOO_LARGE = "too_large", TUNNEL_CHECKS
    SOME_LOST = "some_lost", TUNNEL_CHECKS
    IMPAIRED = "impaired", ()  # packets get through, and a cause of the diagnosis says that not all of them do

    # On the receiver's host.
    NO_AGENT_THERE = "no_agent_there", TUNNEL_CHECKS + AGENT_CHECKS
    NOT_REASSEMBLED = "not_reassembled", MTU_CHECKS
    NOT_DELIVERED = "not_delivered", ("underlay.firewall", *AGENT_CHECKS)
    DROPPED_THERE = "dropped_there", AGENT_CHECKS
    WRONG_PORT = "wrong_port", AGENT_CHECKS
    TAP_DROPS = "tap_drops", ("vm.",)
    TAP_MTU = "tap_mtu", ()

    # In a VM.
    NO_ANSWER = "no_answer", ()
    NO_ANSWER_SEEN = "no_answer_seen", ()
    NO_REPLY = "no_reply", ()
    FEW_ANSWERS = "few_answers", ()
    REJECTED = "rejected", ()
    REFUSED = "refused", ()
    NO_HANDSHAKE = "no_handshake", ()
    NO_NEW_CONNECTIONS = "no_new_connections", ()
    REPLIES_IGNORED = "replies_ignored", ()

    # At the edge of the cloud, or outside.
    NOT_ANNOUNCED = "not_announced", ROUTING_CHECKS
    NO_PREFIXES = "no_prefixes", ROUTING_CHECKS
    NOT_OUT = "not_out", ROUTING_CHECKS
    UPLINK_DROPS = "uplink_drops", ()
    NEVER_CAME = "never_came", ROUTING_CHECKS
    AT_UPLINK = "at_uplink", ROUTING_CHECKS
    LOST_OUTSIDE = "lost_outside", ()
    BOUNCED = "bounced", ()

    # Somewhere among hops that could not be checked.
    HIDDEN = "hidden", TUNNEL_CHECKS
    NO_REPLIES = "no_replies", TUNNEL_CHECKS

    def __init__(self, key: str, checks: tuple[str, ...]) -> None:
        self.key = key
        self.checks = checks

    @property
    def is_between_hosts(self) -> bool:
        return self.checks == TUNNEL_CHECKS


TAPS = (Place.UNBOUND, Place.NO_TAP, Place.TAP_DOWN, Place.NOT_PLUGGED, Place.INACTIVE, Place.UPLINK_DOWN)
MUTE = (Place.SILENT, Place.NEVER_LEFT)
PARTIAL = (Place.LOSSY, Place.SOME_LOST, Place.LOST_OUTSIDE, Place.FEW_ANSWERS)


@dataclass(frozen=True)
class Loss:
    """Packets end at a place. The other fields are set where the wording of that place needs them."""

    place: Place
    at_receiver: bool = False  # it is the receiver's tap or port that is at fault
    reason: Text = ""
    fix: Text = ""  # more exact than that of the place; the reason is then certain
    simulation: Simulation | None = None  # of these packets, if it explains or contradicts their loss
    large: bool = False  # the lost packets could exceed an MTU
    address: str = ""  # the IP or MAC address that is wrong, unanswered or not announced
    peers: tuple[str, ...] = ()  # the hosts that get the packets instead
    mtu: int = 0
    percent: int = 0  # of the sample that is lost
    sample: int = 0  # packets
    answered: int = 0  # packets of the sample
