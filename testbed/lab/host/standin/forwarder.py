"""Carries the frames of created ports (api_objects.py) in a thread of the agent, which runs only while this host has such a port.

Their links are ports of br-overlay, but policy.py keeps the bridge from forwarding for them. The tunnel has one VNI, so there the
destination MAC address is replaced by a key of the receiving port. The tunnel's forwarding table maps each key to its host.
"""

import hashlib
import socket
import subprocess
import threading
from contextlib import suppress

from standin import edge, frames, interfaces, simulation
from standin.api_objects import find, select
from standin.policy import CREATED_GROUP, KEY_PREFIX, TUNNEL

ETH_P_ALL = 3
SOL_PACKET, PACKET_VNET_HDR, PACKET_IGNORE_OUTGOING = 263, 15, 23
SO_SNDBUFFORCE, SO_RCVBUFFORCE = 32, 33
BUFFER_BYTES = 8 * 2**20
FRAME_BYTES = 2**17
# Before each frame, the kernel says which checksum and segmentation are still to be done.
NO_OFFLOAD = bytes(10)
LARGEST_MTU, TUNNEL_OVERHEAD = 1500, 50
# The source MAC address of flow state, which stands for MidoNet's tunnel key 0xffffff.
FLOW_STATE = f"{KEY_PREFIX}:00:ff:ff:ff"


def key_of(port_id):
    return f"{KEY_PREFIX}:{hashlib.sha256(port_id.encode()).digest()[:4].hex(':')}"


def _open_socket():
    """Open a raw socket that receives from every link, so that links may come and go."""
    wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ETH_P_ALL))
    for option in (PACKET_VNET_HDR, PACKET_IGNORE_OUTGOING):
        wire.setsockopt(SOL_PACKET, option, 1)
    for option in (SO_SNDBUFFORCE, SO_RCVBUFFORCE):
        wire.setsockopt(socket.SOL_SOCKET, option, BUFFER_BYTES)
    wire.settimeout(0.5)
    return wire


def _load_keys(addresses):
    """Make {key: tunnel address} the tunnel's only keys. An agent that was killed may have left others."""
    shown = subprocess.run(["bridge", "fdb", "show", "dev", TUNNEL], capture_output=True, text=True, check=False).stdout
    present = {line.split()[0] for line in shown.splitlines() if line.startswith(KEY_PREFIX) and " dst " in line}
    commands = [f"fdb del {key} dev {TUNNEL}\n" for key in present - set(addresses)]
    commands += [f"fdb replace {key} dev {TUNNEL} dst {address}\n" for key, address in addresses.items()]
    subprocess.run(["bridge", "-force", "-batch", "-"], input="".join(commands), text=True, check=False)


class Forwarder:
    def __init__(self, lab, host_id):
        self.lab, self.host_id = lab, host_id
        self.objects, self.zone = {}, {}
        self.keys = None
        self.there = set()
        # The active ports, by interface.
        self.ports = {}
        self.macs = {}
        self.topology, self.external_ports, self.routed_uplinks = lab, [], []
        # The host's own uplink, and the destination and source of the frames that leave by it.
        self.uplink, self.uplink_macs = find(lab, "uplinks", host_id=host_id), None
        # The flow state: the replies that are expected.
        self.replies = set()
        self.stopping = None

    def update(self, objects, topology, state):
        """Follow the created objects, the topology, the routes and the host's links. Returns the IDs of the active ports."""
        self.objects, self.topology = objects, topology
        self.external_ports = edge.external_ports(topology, objects) if objects else []
        if any(port["hostId"] == self.host_id for port in self.external_ports):
            self.routed_uplinks = [uplink for uplink in topology["uplinks"] if state.learned(uplink["host_id"], uplink["port"])]
        self.zone = {member["host_id"]: member["address"] for member in topology["members"]}
        bound = {port["interfaceName"]: port for port in select(objects, "ports", hostId=self.host_id)}
        there = {interface for interface in bound if interfaces.exists(interface)}
        keys = self._remote_keys() if there else {}
        if keys != self.keys:
            _load_keys(keys)
            self.keys = keys
        self._keep_running(bool(there))
        # A link's first frame may come as soon as it has a master.
        self.ports = self.ports | {interface: bound[interface] for interface in there - self.there}
        self._plug(there)
        self.ports = {interface: bound[interface] for interface in there if interfaces.plugged(self.lab, interface)}
        return {port["id"] for port in self.ports.values()}

    def _remote_keys(self):
        if self.host_id not in self.zone:
            return {}
        peers = set(self.zone) - {self.host_id}
        hosts = {row["portId"]: row["hostId"] for row in self.objects["bindings"]}
        hosts |= {uplink["port"]: uplink["host_id"] for uplink in self.topology["uplinks"]}
        hosts |= {peer: peer for peer in peers}
        return {key_of(receiver): self.zone[host] for receiver, host in hosts.items() if host in peers}

    def _plug(self, there):
        commands = [f"link set {interface} group {CREATED_GROUP} master br-overlay\n" for interface in there - self.there]
        commands += [f"link set {interface} group default nomaster\n" for interface in self.there - there]
        if commands:
            subprocess.run(["ip", "-force", "-batch", "-"], input="".join(commands), stderr=subprocess.DEVNULL, text=True, check=False)
        self.there = there

    def _keep_running(self, is_needed):
        if is_needed and not self.stopping:
            self.stopping = threading.Event()
            threading.Thread(target=self._run, args=(_open_socket(), self.stopping), daemon=True).start()
        if self.stopping and not is_needed:
            self.stopping.set()
            self.stopping = None
            self.replies.clear()

    def _run(self, wire, stopping):
        with wire:
            while not stopping.is_set():
                with suppress(OSError):  # nothing has arrived, or a link has gone
                    self._carry(wire)

    def _carry(self, wire):
        packet, (interface, *_) = wire.recvfrom(FRAME_BYTES)
        offload, frame = packet[: len(NO_OFFLOAD)], packet[len(NO_OFFLOAD) :]
        if len(frame) < frames.SMALLEST:
            return
        if interface == TUNNEL:
            self._from_tunnel(wire, offload, frame)
        elif interface == self.uplink.get("interface"):
            self._from_uplink(wire, offload, frame)
        elif port := self.ports.get(interface):
            self.macs[port["id"]] = frames.source(frame)
            carry = self._from_external_port if port in self.external_ports else self._from_port
            carry(wire, port, offload, frame)

    def _from_tunnel(self, wire, offload, frame):
        key = frames.destination(frame)
        if key == key_of(self.host_id):
            self.replies.add(frames.flow(frame).reverse())
        if self.uplink_macs and key == key_of(self.uplink["port"]):
            wire.sendto(offload + frames.addressed(frame, *self.uplink_macs), (self.uplink["interface"], frames.IPV4))
        for interface, port in self.ports.items():
            if key == key_of(port["id"]) and port["id"] in self.macs:
                wire.sendto(offload + frames.addressed(frame, self.macs[port["id"]]), (interface, frames.IPV4))

    def _from_port(self, wire, port, offload, frame):
        if answer := simulation.answer(self.objects, port, frame, self._mtu):
            wire.sendto(NO_OFFLOAD + answer, (port["interfaceName"], frames.ether_type(answer)))
            return
        if frames.ether_type(frame) != frames.IPV4:
            return
        if forwarded := simulation.forward(self.objects, port, frame, frames.flow(frame) in self.replies):
            receiver, frame = forwarded
            self._share_state(wire, [receiver["hostId"]], frame)
            self._send(wire, receiver["id"], offload, frame)

    def _from_external_port(self, wire, port, offload, frame):
        if answer := edge.answer_arp(frame):
            wire.sendto(NO_OFFLOAD + answer, (port["interfaceName"], frames.ARP))
        elif frames.ether_type(frame) == frames.IPV4 and (uplinks := self.routed_uplinks):
            uplink = edge.choose_uplink(uplinks, frames.flow(frame))
            self._share_state(wire, edge.state_receivers(self.topology, uplink), frame)
            self._send(wire, uplink["port"], offload, frame)

    def _from_uplink(self, wire, offload, frame):
        if frames.ether_type(frame) != frames.IPV4:
            return
        flow = frames.flow(frame)
        if flow.destination == self.uplink["address"]:  # BGP's keepalives stand in for ARP
            self.uplink_macs = frames.source(frame), frames.destination(frame)
            return
        for port in self.external_ports:
            if simulation.accepts(self.objects, port.get("outboundFilterId"), flow, flow in self.replies):
                self._send(wire, port["id"], offload, frame)

    def _share_state(self, wire, host_ids, frame):
        """Send the headers of a connection's first packet to the hosts where its replies may enter."""
        flow = frames.flow(frame)
        if flow in self.replies or flow.reverse() in self.replies:
            return
        self.replies.add(flow.reverse())
        for host_id in host_ids:
            self._send(wire, host_id, NO_OFFLOAD, frames.addressed(frame[: frames.SMALLEST], FLOW_STATE, FLOW_STATE))

    def _send(self, wire, receiver_id, offload, frame):
        """Send a frame to a port or an agent, on this host or another."""
        key = key_of(receiver_id)
        if key in self.keys:
            wire.sendto(offload + frames.addressed(frame, key), (TUNNEL, frames.IPV4))
        else:
            self._from_tunnel(wire, offload, frames.addressed(frame, key))

    def _mtu(self):
        """Return the overlay MTU, derived from the link that has the host's tunnel address."""
        address = self.zone.get(self.host_id)
        fitting = [link["mtu"] - TUNNEL_OVERHEAD for link in interfaces.described(self.host_id) if address in link["addresses"]]
        return min([LARGEST_MTU, *fitting])
