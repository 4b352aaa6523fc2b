# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The reasons for which packets can be lost, and a loss for one of them."""

from __future__ import annotations

from dataclasses import dataclass
from enum import Enum

from ..expected import Expectation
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


class LossReason(Enum):
    """Where and why packets are lost: its key in trace_answer and trace_fix of en.yml, and the checks that can explain it."""

    # At a tap or uplink.
    UNBOUND = "unbound", AGENT_CHECKS
    NO_TAP = "no_tap", AGENT_CHECKS
    TAP_DOWN = "tap_down", AGENT_CHECKS
    NOT_PLUGGED = "not_plugged", AGENT_CHECKS
    INACTIVE = "inactive", AGENT_CHECKS  # the API says so, and the host did not answer
    UPLINK_DOWN = "uplink_down", ROUTING_CHECKS + AGENT_CHECKS

    # In the virtual topology.
    PORT_DOWN = "port_down", ()
    BLOCKED = "blocked", ()  # its wording is the simulation's

    # In the sender, or on its host.
    SILENT = "silent", ()  # the VM sends nothing at all
    NEVER_LEFT = (
        "never_left",
        ("agent.process.midolman", "overlay.datapath.upcalls", "overlay.datapath.lost"),
    )  # it sends packets, but none to the receiver
    TAP_FILTER = "tap_filter", ()
    WRONG_ADDRESS = "wrong_address", ()  # it sends from an IP address that is not its port's
    WRONG_MAC = "wrong_mac", ()  # it sends to a MAC address that is not the receiver's
    NO_AGENT = "no_agent", AGENT_CHECKS  # it sends packets, and its agent has no session
    AGENT_GONE = "agent_gone", AGENT_CHECKS  # the same, when no traffic was followed
    NO_ANSWER_TO_ARP = "no_answer_to_arp", AGENT_CHECKS
    DROPPED = "dropped", ("overlay.zone", *AGENT_CHECKS)  # by the agent
    WRONG_HOST = "wrong_host", AGENT_CHECKS  # the tunnel goes to another host
    STUCK = "stuck", ("underlay.firewall", "underlay.route", "underlay.link", *AGENT_CHECKS)  # somewhere inside the host
    DETOUR = "detour", ()  # no fault: packets take a path that is not followed

    # Between the hosts.
    NOT_SENT = "not_sent", TUNNEL_CHECKS  # into the tunnel, but never onto the wire
    LOST_BETWEEN = "lost_between", TUNNEL_CHECKS  # all of them
    LOSSY = "lossy", TUNNEL_CHECKS  # a share of them
    TOO_LARGE = "too_large", TUNNEL_CHECKS
    SOME_LOST = "some_lost", TUNNEL_CHECKS  # a share of the pings, in either direction
    IMPAIRED = "impaired", ()  # packets get through, and a cause of the diagnosis says that not all of them do

    # On the receiver's host.
    NO_AGENT_THERE = "no_agent_there", TUNNEL_CHECKS + AGENT_CHECKS
    NOT_REASSEMBLED = "not_reassembled", MTU_CHECKS
    NOT_DELIVERED = "not_delivered", ("underlay.firewall", *AGENT_CHECKS)  # they reach its interface, but not the tap
    DROPPED_THERE = "dropped_there", AGENT_CHECKS
    WRONG_PORT = "wrong_port", AGENT_CHECKS
    TAP_DROPS = "tap_drops", ("vm.",)
    TAP_MTU = "tap_mtu", ()

    # In a VM.
    NO_ANSWER = "no_answer", ()  # the tap proves that they went into the VM
    NO_ANSWER_SEEN = "no_answer_seen", ()  # the same, but a filter on the tap cannot be ruled out
    NO_REPLY = "no_reply", ()  # to our probes
    FEW_ANSWERS = "few_answers", ()
    REJECTED = "rejected", ()  # with ICMP errors
    REFUSED = "refused", ()  # with TCP resets
    NO_HANDSHAKE = "no_handshake", ()
    NO_NEW_CONNECTIONS = "no_new_connections", ()
    REPLIES_IGNORED = "replies_ignored", ()  # by the sender

    # At the edge of the cloud, or outside.
    NOT_ANNOUNCED = "not_announced", ROUTING_CHECKS
    NO_PREFIXES = "no_prefixes", ROUTING_CHECKS
    NOT_OUT = "not_out", ROUTING_CHECKS  # they reach the gateway, but do not leave its uplink
    UPLINK_DROPS = "uplink_drops", ()
    NEVER_CAME = "never_came", ROUTING_CHECKS  # nothing arrives from the outside
    AT_UPLINK = "at_uplink", ROUTING_CHECKS  # nothing enters the datapath, and the uplink counts drops
    LOST_OUTSIDE = "lost_outside", ()
    BOUNCED = "bounced", ()  # ICMP errors come back from the outside

    # Somewhere among hops that could not be checked.
    HIDDEN = "hidden", TUNNEL_CHECKS  # in a known direction
    NO_REPLIES = "no_replies", TUNNEL_CHECKS  # in either direction

    def __init__(self, key: str, checks: tuple[str, ...]) -> None:
        self.key = key
        self.checks = checks

    @property
    def is_between_hosts(self) -> bool:
        return self.checks == TUNNEL_CHECKS


TAP_FAULTS = (
    LossReason.UNBOUND,
    LossReason.NO_TAP,
    LossReason.TAP_DOWN,
    LossReason.NOT_PLUGGED,
    LossReason.INACTIVE,
    LossReason.UPLINK_DOWN,
)
SENDER_SILENT = (LossReason.SILENT, LossReason.NEVER_LEFT)
PARTIAL_LOSSES = (LossReason.LOSSY, LossReason.SOME_LOST, LossReason.LOST_OUTSIDE, LossReason.FEW_ANSWERS)


@dataclass(frozen=True)
class Loss:
    """A loss of packets. The fields besides `reason` are set where the wording of that reason needs them."""

    reason: LossReason
    at_receiver: bool = False  # it is the receiver's tap or port that is at fault
    detail: Text = ""  # such as the rule that drops them
    fix: Text = ""  # more exact than the reason's usual one; the detail is then certain
    expected: Expectation | None = None  # of these packets, if it explains or contradicts their loss
    is_large: bool = False  # the lost packets could exceed an MTU
    address: str = ""  # the IP or MAC address that is wrong, unanswered or not announced
    peers: tuple[str, ...] = ()  # the hosts that get the packets instead
    mtu: int = 0
    percent: int = 0  # of the sample that is lost
    sample: int = 0  # packets
    answered: int = 0  # packets of the sample
