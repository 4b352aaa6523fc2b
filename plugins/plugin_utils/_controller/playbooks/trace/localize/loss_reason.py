# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The reasons why packets can be lost, and the record that describes one loss."""

from __future__ import annotations

from enum import Enum

from msgspec import Struct

from ....topology.endpoints.expected import Expectation

# These tuples hold prefixes of check IDs. AGENT_CHECKS covers what a VM's traffic needs on its own host.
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
_UPCALL_CHECKS = ("agent.process.midolman", "overlay.datapath.upcalls", "overlay.datapath.lost")
MTU_CHECKS = ("underlay.mtu", "overlay.mtu")
ROUTING_CHECKS = ("bgp.", "topology.router", "topology.port.admin", "agent.process", "underlay.link")


class LossReason(Enum):
    """The place and cause of a packet loss.

    Attributes:
        key: Its name in the result, as "kind".
        checks: The ID prefixes of the checks whose findings can explain such a loss.
    """

    # At a tap or uplink.
    PORT_UNBOUND = "unbound", AGENT_CHECKS
    VM_IDLE = "guest_idle", ()  # not a fault: the VM is stopped or paused
    VM_BROKEN = "guest_broken", ()
    TAP_MISSING = "no_tap", AGENT_CHECKS
    TAP_DOWN = "tap_down", AGENT_CHECKS
    TAP_NOT_IN_DATAPATH = "not_plugged", AGENT_CHECKS
    PORT_INACTIVE = "inactive", AGENT_CHECKS  # according to the API; the host itself did not respond
    UPLINK_DOWN = "uplink_down", ROUTING_CHECKS + AGENT_CHECKS

    # In the virtual topology.
    PORT_DOWN = "port_down", ()
    BLOCKED_BY_TOPOLOGY = "blocked", ()  # the simulation supplies the message

    # In the sender, or on its host.
    VM_SENDS_NOTHING = "silent", ()
    NOTHING_SENT_TO_RECEIVER = "never_left", _UPCALL_CHECKS
    SENDER_TAP_DROPS = "tap_filter", ()
    WRONG_SOURCE_IP = "wrong_address", ()
    WRONG_DESTINATION_MAC = "wrong_mac", ()
    SENDER_AGENT_DOWN = "no_agent", AGENT_CHECKS  # the VM sends packets, but its agent has no session
    SENDER_AGENT_DOWN_UNTRACED = "agent_gone", AGENT_CHECKS  # the same, when no traffic was followed
    ARP_UNANSWERED = "no_answer_to_arp", AGENT_CHECKS
    SENDER_AGENT_DROPS = "dropped", ("overlay.zone", *AGENT_CHECKS)
    TUNNELLED_TO_WRONG_HOST = "wrong_host", AGENT_CHECKS
    NO_FLOW_STATE = "no_flow_state", ()
    LOST_IN_SENDER_HOST = "stuck", ("underlay.firewall", "underlay.route", "underlay.link", *AGENT_CHECKS)
    DETOUR_VIA_GATEWAY = "detour", ()  # not a fault: packets take a path that is not followed

    # Between the hosts.
    NOT_ON_WIRE = "not_sent", TUNNEL_CHECKS  # into the tunnel, but never onto the wire
    ALL_LOST_IN_TUNNEL = "lost_between", TUNNEL_CHECKS
    SOME_LOST_IN_TUNNEL = "lossy", TUNNEL_CHECKS
    PATH_MTU_EXCEEDED = "too_large", TUNNEL_CHECKS
    SOME_PINGS_LOST = "some_lost", TUNNEL_CHECKS  # a share of the pings, in either direction
    TUNNEL_IMPAIRED = "impaired", ()  # no loss was seen, but the diagnosis has a cause between the two hosts

    # On the receiver's host.
    RECEIVER_AGENT_DOWN = "no_agent_there", TUNNEL_CHECKS + AGENT_CHECKS
    NOT_REASSEMBLED = "not_reassembled", MTU_CHECKS
    LOST_IN_RECEIVER_HOST = "not_delivered", ("underlay.firewall", *AGENT_CHECKS)  # packets reach the host, not the tap
    RECEIVER_AGENT_DROPS = "dropped_there", AGENT_CHECKS
    OUTPUT_TO_WRONG_PORT = "wrong_port", AGENT_CHECKS
    RECEIVER_TAP_DROPS = "tap_drops", ("vm.",)
    TAP_MTU_EXCEEDED = "tap_mtu", ()

    # In a VM.
    VM_DOES_NOT_REPLY = "no_answer", ()  # the tap proves that the requests went into the VM
    VM_OR_TAP_SILENT = "no_answer_seen", ()  # the same, but a filter on the tap cannot be ruled out
    PROBES_UNANSWERED = "no_reply", ()
    VM_REPLIES_TO_SOME = "few_answers", ()
    REJECTED_BY_ICMP = "rejected", ()
    REFUSED_BY_RESET = "refused", ()
    HANDSHAKE_UNFINISHED = "no_handshake", ()
    NEW_CONNECTIONS_IGNORED = "no_new_connections", ()
    REPLIES_IGNORED = "replies_ignored", ()  # by the sender

    # At the edge of the cloud, or outside.
    NOT_ANNOUNCED = "not_announced", ROUTING_CHECKS
    NO_BGP_ROUTES = "no_prefixes", ROUTING_CHECKS
    NOT_SENT_BY_UPLINK = "not_out", ROUTING_CHECKS  # packets reach the gateway, but do not leave its uplink
    UPLINK_DROPS_OUTGOING = "uplink_drops", ()
    NOTHING_FROM_OUTSIDE = "never_came", ROUTING_CHECKS
    UPLINK_DROPS_INCOMING = "at_uplink", ROUTING_CHECKS  # nothing enters the datapath, and the uplink counts drops
    LOST_OUTSIDE = "lost_outside", ()
    REJECTED_OUTSIDE = "bounced", ()  # ICMP errors come back from the outside

    # Somewhere among hops that could not be checked.
    UNLOCATED = "hidden", TUNNEL_CHECKS  # in a known direction
    UNLOCATED_EITHER_DIRECTION = "no_replies", TUNNEL_CHECKS

    def __init__(self, key: str, checks: tuple[str, ...]) -> None:
        """Unpack an enum member's value: its key, and the ID prefixes of the checks that can explain the loss."""
        self.key = key
        self.checks = checks

    @property
    def is_between_hosts(self) -> bool:
        """Whether the packets may be lost in the tunnel, so that the fault can be on either host.

        Such reasons are recognised by their checks: the tunnel checks, and no others, can explain them.
        """
        return self.checks == TUNNEL_CHECKS


TAP_FAULTS = (
    LossReason.PORT_UNBOUND,
    LossReason.VM_IDLE,
    LossReason.VM_BROKEN,
    LossReason.TAP_MISSING,
    LossReason.TAP_DOWN,
    LossReason.TAP_NOT_IN_DATAPATH,
    LossReason.PORT_INACTIVE,
    LossReason.UPLINK_DOWN,
)
SENDER_SILENT = (LossReason.VM_SENDS_NOTHING, LossReason.NOTHING_SENT_TO_RECEIVER)
PARTIAL_LOSSES = (LossReason.SOME_LOST_IN_TUNNEL, LossReason.SOME_PINGS_LOST, LossReason.LOST_OUTSIDE, LossReason.VM_REPLIES_TO_SOME)


class Loss(Struct, frozen=True):
    """A loss of packets. The fields other than `reason` are set only if that reason's message needs them."""

    reason: LossReason
    at_receiver: bool = False  # the faulty tap or port is the receiver's, not the sender's
    detail: str = ""  # the specific cause, such as the rule that drops the packets
    fix: str = ""  # replaces the reason's generic remedy; set only if the cause is certain
    expected: Expectation | None = None  # the simulation result, if it explains or contradicts the loss
    is_large: bool = False  # the lost packets could exceed an MTU
    address: str = ""  # the IP or MAC address that is wrong, unanswered or not announced
    peers: tuple[str, ...] = ()  # the hosts that get the packets instead
    mtu: int = 0
    percent: int = 0  # the percentage of the sampled packets that were lost
    sample: int = 0  # the number of sampled packets
    answered: int = 0  # how many of the sampled packets got a reply
