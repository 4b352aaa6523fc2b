# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What to say about each reason for a loss, and its usual fix."""

from __future__ import annotations

from ....texts import sentence
from ....texts.shell import advice, quoted
from ..localize.hops import PINGS_LEAVE_NO_FLOW
from ..localize.localization import Lost
from ..localize.loss_reason import SENDER_SILENT, Loss, LossReason
from ..observe.attachment import Attachment
from ..observe.observation import unchecked_observations
from ..observe.probes import can_probe

_AnswerAndFix = tuple[str, str]


def answer_and_fix(lost: Lost) -> _AnswerAndFix:
    """Return the sentence that describes a loss, and the fix to suggest unless its cause is known."""
    places = (_at_port, _at_sender, _at_senders_agent, _between_hosts, _at_receiver, _in_vm, _at_edge, _unlocated)
    return next(filter(None, (describe(lost) for describe in places)))


def _at_port(lost: Lost) -> _AnswerAndFix | None:
    """Word a loss at a tap or uplink."""
    subject, _peer = subject_and_peer(lost)
    vm = subject.name
    host = subject.host_label
    tap = subject.interface
    port = subject.endpoint["port"]
    loss = lost.loss
    in_nova = lost.trace.measured.context.topology.nova_state(port).summary
    match lost.reason:
        case LossReason.PORT_UNBOUND:
            answer = f"The port of {vm} is not bound to any host."
            return answer, sentence(
                (
                    t"Nova shows the VM as {in_nova}. Bind its port only while it is ACTIVE with no task: "
                    t"mm-ctl --bind-port {quoted(port)} TAP on its host. locate finds the tap."
                ),
                (
                    t"Check in Nova where the VM is (openstack server show). Unless it is starting, stopping or migrating, "
                    t"bind its port on that host: mm-ctl --bind-port {quoted(port)} TAP. troubleshoot finds the host and the tap."
                ),
            )
        case LossReason.VM_IDLE:
            answer = f"{vm} {loss.detail}. A VM that does not run is no fault of the network."
            return answer, "Ask its tenant whether it should run."
        case LossReason.VM_BROKEN:
            answer = f"{vm} {loss.detail}. This is for the operator to fix."
            return answer, f"Read its log in /var/log/libvirt/qemu on {host}."
        case LossReason.TAP_MISSING:
            answer = f"{host} has no interface {tap}: {vm} is not running there, or its port is bound to the wrong host."
            return answer, sentence(
                (
                    t"Nova shows the VM as {in_nova}. Bind its port only while it is ACTIVE with no task: "
                    t"mm-ctl --bind-port {quoted(port)} {quoted(tap)} on its host."
                ),
                (
                    t"Check in Nova where the VM is (openstack server show). Unless it is starting, stopping or migrating, "
                    t"bind its port there: mm-ctl --bind-port {quoted(port)} {quoted(tap)} on that host."
                ),
            )
        case LossReason.TAP_DOWN:
            answer = f"{tap} of {vm} on {host} is down, or has no VM behind it."
            return answer, f"Start the VM, or bring its interface up: ip link set {quoted(tap)} up on {host}."
        case LossReason.TAP_NOT_IN_DATAPATH:
            answer = f"{tap} of {vm} is not in the datapath of {host}, so it carries no traffic."
            return answer, advice(
                t"If the agent on {host} is running, and the VM is not starting, stopping or migrating, bind the port again there: "
                t"`mm-ctl --unbind-port {port}`, then `mm-ctl --bind-port {port} {tap}`. This interrupts only that port. "
                t"If it doesn't help, search the agent log for {tap}."
            )
        case LossReason.PORT_INACTIVE:
            answer = f"The agent on {host} reports the port of {vm} as inactive: {tap} is missing, down or not in the datapath."
            fix = (
                f"Check on {host} that the VM is running and that {tap} is up (ip link show {quoted(tap)}), "
                "then search the agent log for it."
            )
            return answer, fix
        case LossReason.UPLINK_DOWN:
            answer = f"The uplink {tap} of {host} is down, missing, or not in the datapath."
            return answer, f"Check {tap} on {host} (ip link show {quoted(tap)}), its cable, and its binding to the port {port}."
        case LossReason.PORT_DOWN:
            answer = f"The port of {vm} on {host} is administratively down, so the agent drops its packets."
            return answer, advice(
                t"Unless it was disabled on purpose, enable the port. If Neutron has it disabled, "
                t"run `openstack port set --enable {port}`, otherwise `midonet-cli -e port {port} set state up` on an API host."
            )
    return None


def _at_sender(lost: Lost) -> _AnswerAndFix | None:
    """Word a loss in the sender, or at its tap."""
    subject, peer = subject_and_peer(lost)
    sender, receiver = subject.name, peer.name
    host = subject.host_label
    tap = subject.interface
    port = subject.endpoint["port"]
    loss = lost.loss
    match lost.reason:
        case LossReason.VM_SENDS_NOTHING:
            answer = f"{sender} sends nothing at all: no packet came out of {tap} on {host} in {round(subject.flow_interval_s):,} s."
            return answer, sentence(
                (
                    t"Keep traffic running from {sender} to {receiver}, or add {_suggest_tool(lost)}. "
                    t"If it was running, check the VM's console, interface, address and routes."
                ),
                (
                    t"Keep traffic running from {sender} to {receiver}. "
                    t"If it was running, check the VM's console, interface, address and routes."
                ),
            )
        case LossReason.NOTHING_SENT_TO_RECEIVER:
            answer = f"{sender} sends packets, but none to {receiver} enters the datapath of {host}."
            return answer, sentence(
                (
                    t"Keep traffic running from {sender} to {receiver}, or add {_suggest_tool(lost)}. "
                    t"If it was running, check the address, routes and firewall inside the VM."
                ),
                (
                    t"Keep traffic running from {sender} to {receiver}. "
                    t"If it was running, check the address, routes and firewall inside the VM."
                ),
            )
        case LossReason.SENDER_TAP_DROPS:
            answer = f"Packets from {sender} are dropped at {tap} on {host}, before they enter the datapath: {loss.detail}."
            fix = f"Look for a rate limit or filter on {host} (tc -s filter show dev {quoted(tap)} ingress; nft list ruleset netdev)."
            return answer, fix
        case LossReason.WRONG_SOURCE_IP:
            answer = f"{sender} sends packets for {receiver} with the address {loss.address}, which does not belong to its port."
            return answer, advice(
                t"Give the VM the address of its port (DHCP, or its own configuration), or allow the other one: "
                t"`openstack port set --allowed-address ip-address={loss.address} {port}`."
            )
        case LossReason.WRONG_DESTINATION_MAC:
            answer = f"{sender} sends the packets for {receiver} to the MAC address {loss.address}, which does not belong to its port."
            fix = (
                f"Remove the stale ARP entry or wrong route in {sender} (ip neigh, ip route), "
                f"and check that no other VM uses the address of {receiver}."
            )
            return answer, fix
    return None


def _at_senders_agent(lost: Lost) -> _AnswerAndFix | None:
    """Word a loss on the sender's host, after the tap."""
    subject, peer = subject_and_peer(lost)
    sender, receiver = subject.name, peer.name
    host, other_host = subject.host_label, peer.host_label
    tap = subject.interface
    port, other_port = subject.endpoint["port"], peer.endpoint["port"]
    loss = lost.loss
    match lost.reason:
        case LossReason.SENDER_AGENT_DOWN:
            answer = f"{sender} sends packets, but the agent on {host} cannot forward them: it has no session with NSDB."
            return answer, f"Start the agent on {host}, and check its log for why it exited or lost its session."
        case LossReason.SENDER_AGENT_DOWN_UNTRACED:
            answer = f"The agent on {host} has no session with NSDB, so it neither answers nor forwards the packets of {sender}."
            return answer, f"Start the agent on {host}, and check its log for why it exited or lost its session."
        case LossReason.ARP_UNANSWERED:
            answer = sentence(
                t"{sender} sends ARP requests for {loss.address}, but gets no reply.",
                t"{sender} sends ARP requests for {receiver}, but gets no reply.",
            )
            fix = (
                f"Check the address of the port of {receiver} (openstack port show {quoted(other_port)}), "
                "and that both VMs are on the same network."
            )
            return answer, fix
        case LossReason.SENDER_AGENT_DROPS:
            why = loss.detail or "the flow does not say why; -e midonet_mm_trace=true does"
            answer = f"The agent on {host} drops packets from {sender} to {receiver}: {why}."
            if loss.expected and loss.expected.reaches:
                fix = (
                    f"Add -e midonet_mm_trace=true to see what the agent on {host} decides. "
                    "If it works from stale data, restart it, which interrupts VM traffic."
                )
                return answer, fix
            fix = (
                f"Compare the ports (openstack port show {quoted(port)} and {quoted(other_port)}): "
                "security groups, addresses, admin state, and the routes of the routers between them."
            )
            return answer, fix
        case LossReason.TUNNELLED_TO_WRONG_HOST:
            peers = ", ".join(loss.peers) or "no other host"
            answer = f"{host} sends the packets for {receiver} to {peers}, but {receiver} is on {other_host}."
            fix = (
                f"Correct the binding of port {other_port} or the tunnel address of {other_host} in NSDB, "
                f"then restart the agent on {host}, which interrupts VM traffic."
            )
            return answer, fix
        case LossReason.NO_FLOW_STATE:
            answer = f"{host} drops the replies to connections that left through another gateway, so it lacks their flow state."
            fix = f"Run troubleshoot. It checks that all uplinks are in one stateful port group, and that flow state reaches {host}."
            return answer, fix
        case LossReason.LOST_IN_SENDER_HOST:
            answer = f"Packets from {sender} to {receiver} are lost inside {host}, after they pass {tap}."
            fix = (
                f"Add -e midonet_mm_trace=true to see what the agent on {host} decides. "
                f"If it forwards them, check the routes, firewall and filters of {host}."
            )
            return answer, fix
    return None


def _between_hosts(lost: Lost) -> _AnswerAndFix | None:
    """Word a loss between the hosts."""
    subject, peer = subject_and_peer(lost)
    sender, receiver = subject.name, peer.name
    host, other_host = subject.host_label, peer.host_label
    loss = lost.loss
    match lost.reason:
        case LossReason.NOT_ON_WIRE:
            answer = f"The agent on {host} sends packets from {sender} to {receiver} into the tunnel, but they never leave that host."
            fix = (
                f"Check the route from {host} to {other_host}, its ARP entry, the interface's queue, "
                f"and the firewall rules for outgoing tunnel packets on {host}."
            )
            return answer, fix
        case LossReason.ALL_LOST_IN_TUNNEL:
            answer = f"{host} sends packets from {sender} to {receiver} into the tunnel, and none comes out at {other_host}."
            if loss.is_large:
                fix = (
                    f"Check the MTU along the whole path between {host} and {other_host}, then the routes, "
                    "and that firewalls allow the tunnel port."
                )
                return answer, fix
            return answer, f"Check the routes between {host} and {other_host}, and that firewalls allow the tunnel port."
        case LossReason.SOME_LOST_IN_TUNNEL:
            answer = (
                f"About {loss.percent}% of the packets from {sender} to {receiver} are lost in the tunnel between {host} and {other_host}, "
                f"in a sample of {loss.sample:,}."
            )
            fix = (
                f"Look for errors, congestion, a rate limit or one bad path of several between {host} and {other_host}. "
                "With -e midonet_probe=true the hosts also test loss and MTU."
            )
            return answer, fix
        case LossReason.PATH_MTU_EXCEEDED:
            answer = (
                f"Small packets get from {host} to {other_host}, but large ones from {sender} to {receiver} do not: "
                "the path MTU is too low."
            )
            return answer, f"Use the same MTU along the whole path between {host} and {other_host}, or lower the MTU of the VMs' networks."
        case LossReason.SOME_PINGS_LOST:
            answer = f"Some pings are lost after they leave {host} for {other_host}, in one direction or the other: {_count_replies(loss)}."
            fix = (
                f"Add -e midonet_probe=true to test for loss between {host} and {other_host}, "
                "and -e midonet_capture=true to count packets at each hop."
            )
            return answer, fix
    return None


def _at_receiver(lost: Lost) -> _AnswerAndFix | None:
    """Word a loss on the receiver's host."""
    subject, peer = subject_and_peer(lost)
    sender, receiver = subject.name, peer.name
    host, other_host = subject.host_label, peer.host_label
    other_tap = peer.interface
    other_port = peer.endpoint["port"]
    loss = lost.loss
    match lost.reason:
        case LossReason.RECEIVER_AGENT_DOWN:
            answer = f"Packets from {sender} are not seen on {other_host}, whose agent has no session with NSDB."
            return answer, f"Check that {other_host} is reachable and that its agent is running."
        case LossReason.NOT_REASSEMBLED:
            answer = (
                f"Tunnel packets from {sender} are fragmented on the path to {other_host}, and are not delivered to {receiver}: "
                "they are too large for the path."
            )
            fix = f"Raise the MTU between {host} and {other_host} so that tunnel packets fit, or lower the MTU of the VMs' networks."
            return answer, fix
        case LossReason.LOST_IN_RECEIVER_HOST:
            answer = f"Tunnel packets from {sender} reach the interface of {other_host}, but are not delivered to {receiver}."
            fix = (
                f"Check that the firewall of {other_host} accepts tunnel packets, then the MTU and filters of {other_tap}, "
                "then the agent log."
            )
            return answer, fix
        case LossReason.RECEIVER_AGENT_DROPS:
            answer = f"Packets from {sender} reach {other_host}, whose agent drops them before {receiver}."
            fix = f"Check the security groups of {receiver} (openstack port show {quoted(other_port)}) and the agent log on {other_host}."
            return answer, fix
        case LossReason.OUTPUT_TO_WRONG_PORT:
            answer = f"Packets from {sender} reach {other_host}, which delivers them to another port instead of {receiver}."
            fix = (
                "Compare the MAC addresses of the port and the VM. "
                f"If they match, restart the agent on {other_host}, which interrupts VM traffic."
            )
            return answer, fix
        case LossReason.RECEIVER_TAP_DROPS:
            answer = sentence(
                (
                    t"Packets from {sender} reach {other_host}, but are dropped at {other_tap} instead of being delivered to {receiver}: "
                    t"{loss.detail}."
                ),
                t"Packets from {sender} reach {other_host}, but are not delivered through {other_tap} to {receiver}.",
            )
            fix = (
                f"Look for a rate limit or filter on {other_host} (tc -s qdisc show dev {quoted(other_tap)}; nft list ruleset netdev). "
                "The VM may also be paused or overloaded, or have a lower MTU."
            )
            return answer, fix
        case LossReason.TAP_MTU_EXCEEDED:
            answer = f"Packets from {sender} to {receiver} reach {other_host}, but are too large for {other_tap}, whose MTU is {loss.mtu}."
            return answer, f"Give {other_tap} on {other_host} the MTU of its network: ip link set {quoted(other_tap)} mtu BYTES."
    return None


def _in_vm(lost: Lost) -> _AnswerAndFix | None:
    """Word a loss in a VM."""
    subject, peer = subject_and_peer(lost)
    sender, receiver = subject.name, peer.name
    other_host = peer.host_label
    other_tap = peer.interface
    loss = lost.loss
    match lost.reason:
        case LossReason.VM_DOES_NOT_REPLY:
            answer = f"Packets from {sender} are handed to {receiver}, which does not answer."
            fix = (
                f"Check that {receiver} is running and has its address, that the service is listening, "
                f"that its firewall allows {sender}, and that it has a route back."
            )
            return answer, fix
        case LossReason.VM_OR_TAP_SILENT:
            answer = (
                f"Packets from {sender} are forwarded to {other_tap} on {other_host}, but no answer comes back. "
                f"Most likely {receiver} is not answering, though the tap's counters cannot rule out a filter on the tap."
            )
            fix = (
                f"Check the service, firewall and routes inside {receiver}. "
                "With -e midonet_capture=true, trace sees what really passes the tap."
            )
            return answer, fix
        case LossReason.PROBES_UNANSWERED:
            answer = f"{sender} does not answer: probes pass its tap, and it sends no replies."
            fix = f"Check that {sender} is running and has its address, that its firewall allows {receiver}, and that it has a route back."
            return answer, fix
        case LossReason.VM_REPLIES_TO_SOME:
            answer = f"Packets from {sender} are forwarded to {receiver}, but some or all go unanswered: {_count_replies(loss)}."
            fix = (
                f"Look for a firewall rule, a rate limit or high load inside {receiver}, then for a filter on {other_tap} of {other_host}."
            )
            return answer, fix
        case LossReason.REJECTED_BY_ICMP:
            answer = f"Packets from {sender} are forwarded to {receiver}, which rejects them with ICMP errors."
            return answer, f"Check that the firewall of {receiver} lets this traffic in, and that the service is listening."
        case LossReason.REFUSED_BY_RESET:
            answer = f"Packets from {sender} reach {receiver}, which refuses the connection with TCP resets."
            return answer, f"Check that the service is listening on {receiver}, and that its firewall does not reject {sender}."
        case LossReason.HANDSHAKE_UNFINISHED:
            answer = (
                "No connection is established, because all TCP packets are the size of a SYN: "
                f"the replies are lost after {other_tap} on {other_host}, or {receiver} ignores them."
            )
            return answer, f"Check the firewall of {receiver}, and any firewall or router between it and {other_tap} on {other_host}."
        case LossReason.NEW_CONNECTIONS_IGNORED:
            answer = f"Established connections from {sender} to {receiver} work, but new ones are not accepted."
            return answer, f"Check the firewall, the connection tracking table and the service's listen queue in {receiver}."
        case LossReason.REPLIES_IGNORED:
            answer = f"{other_tap} on {other_host} passes the replies on, but {receiver} acts as if it had not received them."
            return answer, f"Check the firewall of {receiver}, and any firewall or router between it and {other_tap} on {other_host}."
    return None


def _at_edge(lost: Lost) -> _AnswerAndFix | None:
    """Word a loss at the edge of the cloud, or outside."""
    subject, peer = subject_and_peer(lost)
    sender, receiver = subject.name, peer.name
    host, other_host = subject.host_label, peer.host_label
    tap, other_tap = subject.interface, peer.interface
    loss = lost.loss
    measured = lost.trace.measured
    match lost.reason:
        case LossReason.NOT_ANNOUNCED:
            answer = f"No packet from {sender} for {receiver} arrives at a gateway, and no gateway announces {loss.address} by BGP."
            fix = (
                f"Check that the BGP sessions are up, that the edge router announces the network of {loss.address}, "
                "and that no filter holds it back."
            )
            return answer, fix
        case LossReason.NO_BGP_ROUTES:
            answer = (
                f"Packets from {sender} to {receiver} are dropped on {lost.observations[-1].host}, most likely because a route is missing: "
                f"{other_host} has learnt none by BGP."
            )
            return answer, f"Check the BGP sessions of {other_host}, and that the upstream router sends it a default route."
        case LossReason.NOT_SENT_BY_UPLINK:
            answer = f"Packets from {sender} reach {other_host}, but do not leave through its uplink {other_tap}."
            fix = (
                "Check the routes of the edge router and its ARP entry for the upstream router, "
                f"then filters on {other_tap} of {other_host}."
            )
            return answer, fix
        case LossReason.UPLINK_DROPS_OUTGOING:
            answer = f"Packets from {sender} reach {other_host}, but are dropped at its uplink {other_tap}: {loss.detail}."
            fix = (
                f"Look for a rate limit, a filter or congestion on {other_host} (tc -s qdisc show dev {quoted(other_tap)}; "
                "nft list ruleset netdev)."
            )
            return answer, fix
        case LossReason.NOTHING_FROM_OUTSIDE:
            answer = f"No packet from {sender} for {receiver} arrives at the uplink of a gateway."
            if not measured.is_forward:
                fix = (
                    "Check routes and firewalls outside the cloud in both directions, starting at the upstream router, "
                    "and that the destination answers."
                )
                return answer, fix
            fix = (
                "Keep traffic running during the trace. If it was: "
                "check routes and firewalls outside the cloud, starting at the upstream router."
            )
            return answer, fix
        case LossReason.UPLINK_DROPS_INCOMING:
            answer = f"No packet from {sender} for {receiver} enters the datapath of a gateway."
            fix = (
                f"Check the MTU and the receive errors of {tap} on {host} (ip -s -s link show {quoted(tap)}), "
                "then routes and firewalls outside the cloud."
            )
            return answer, fix
        case LossReason.LOST_OUTSIDE:
            answer = (
                f"Packets from {sender} leave the cloud through {other_host}, but some or all are lost outside: {_count_replies(loss)}."
            )
            fix = f"Check the link behind {other_tap} of {other_host} and the upstream router. The destination may also limit pings."
            return answer, fix
        case LossReason.REJECTED_OUTSIDE:
            answer = f"Packets from {sender} leave the cloud through {other_host}, and are turned back outside."
            return answer, "Check the routes, filters and MTU of the router or host that answers."
    return None


def _unlocated(lost: Lost) -> _AnswerAndFix | None:
    """Word a loss somewhere among hops that could not be checked."""
    subject, peer = subject_and_peer(lost)
    sender, receiver = subject.name, peer.name
    measured = lost.trace.measured
    match lost.reason:
        case LossReason.UNLOCATED:
            answer = (
                f"Packets from {sender} to {receiver} are not seen on {lost.observations[-1].host}, "
                f"but the exact point of loss is unknown: {_why_unchecked(lost)}."
            )
            if measured.sender.is_external and _why_unchecked(lost) == PINGS_LEAVE_NO_FLOW:
                fix = (
                    "Run again with -e midonet_capture=true while the traffic is running, "
                    f"to see whether packets for {receiver} arrive at the uplink. "
                    "If none do, check routes and firewalls outside the cloud, starting at the upstream router."
                )
                return answer, fix
            return answer, sentence(
                (
                    t"Run again while the traffic is running, with {_suggest_tool(lost)}, "
                    t"and with --become and any hosts that did not respond."
                ),
                t"Run again while the traffic is running, once all hosts of the path respond and have tcpdump.",
            )
        case LossReason.UNLOCATED_EITHER_DIRECTION:
            answer = (
                f"No replies from {sender} are seen on {lost.observations[-1].host}. "
                f"It is unknown whether the packets from {receiver} arrive: {_why_unchecked(lost)}."
            )
            fix = (
                "Run again to collect the missing data (--become, hosts that did not respond, "
                f"-e midonet_capture=true) while {receiver} sends to {sender}."
            )
            return answer, fix
    return None


def subject_and_peer(lost: Lost) -> tuple[Attachment, Attachment]:
    """Return (the endpoint that the messages are about, the other endpoint).

    The first is the sender, unless the receiver's tap or port is at fault.
    """
    sender, receiver = lost.trace.measured.sender, lost.trace.measured.receiver
    return (receiver, sender) if lost.loss.at_receiver else (sender, receiver)


def _why_unchecked(lost: Lost) -> str:
    """Return the reason why the first unchecked hop could not be checked, or "" if all hops were checked."""
    return next((observation.why_unchecked for observation in unchecked_observations(lost.observations)), "")


def _suggest_tool(lost: Lost) -> str:
    """Return the command-line option that enables probes or captures if they would reveal more about this loss, otherwise ""."""
    measured = lost.trace.measured
    if lost.reason in SENDER_SILENT and can_probe(measured.sender.endpoint, measured.receiver.endpoint, measured.service):
        return "-e midonet_probe=true"
    if lost.reason is LossReason.UNLOCATED and not measured.context.capture_requested:
        return "-e midonet_capture=true"
    return ""


def _count_replies(loss: Loss) -> str:
    return f"{loss.sample:,} went out and {loss.answered:,} came back"
