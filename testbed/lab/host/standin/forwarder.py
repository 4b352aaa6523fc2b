"""Carries the frames of created ports (created.py) in a thread of the agent, which runs only while this host has such a port.

Their links are ports of br-overlay, but policy.py keeps the bridge from forwarding for them. The tunnel has one VNI, so there the
destination MAC address is replaced by a key of the receiving port. The tunnel's forwarding table maps each key to its host.
"""

import hashlib
import socket
import subprocess
import threading
from contextlib import suppress

from standin import frames, interfaces, simulation
from standin.created import find, select
from standin.policy import CREATED_GROUP, KEY_PREFIX, TUNNEL

ETH_P_ALL = 3
SOL_PACKET, PACKET_VNET_HDR, PACKET_IGNORE_OUTGOING = 263, 15, 23
SO_SNDBUFFORCE, SO_RCVBUFFORCE = 32, 33
BUFFER_BYTES = 8 * 2**20
FRAME_BYTES = 2**17
# Before each frame, the kernel says which checksum and segmentation are still to be done.
NO_OFFLOAD = bytes(10)
LARGEST_MTU, TUNNEL_OVERHEAD = 1500, 50


def key_of(port_id):
    return f"{KEY_PREFIX}:{hashlib.sha256(port_id.encode()).digest()[:4].hex(':')}"


def _open_socket():
    """It receives from every link, so links may come and go."""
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
        # (port, flow) for the replies to what has been delivered to a port.
        self.replies = set()
        self.stopping = None

    def update(self, objects, members):
        """Follow the created objects, the tunnel zone and the host's links. Returns the IDs of the active ports."""
        self.objects = objects
        self.zone = {member["host_id"]: member["address"] for member in members}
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
        return {key_of(row["portId"]): self.zone[row["hostId"]] for row in self.objects["bindings"] if row["hostId"] in peers}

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
        elif port := self.ports.get(interface):
            self._from_port(wire, port, offload, frame)

    def _from_tunnel(self, wire, offload, frame):
        for port in self.ports.values():
            if key_of(port["id"]) != frames.destination(frame):
                continue
            if entry := find(self.objects, "mac_ports", portId=port["id"]):
                self._deliver(wire, port, offload, frames.addressed(frame, entry["macAddr"]))

    def _from_port(self, wire, port, offload, frame):
        if answer := simulation.answer(self.objects, port, frame, self._mtu):
            wire.sendto(NO_OFFLOAD + answer, (port["interfaceName"], frames.ether_type(answer)))
            return
        if frames.ether_type(frame) != frames.IPV4:
            return
        is_reply = (port["id"], frames.flow(frame)) in self.replies
        forwarded = simulation.forward(self.objects, port, frame, is_reply)
        if not forwarded:
            return
        receiver, frame = forwarded
        key = key_of(receiver["id"])
        if key in self.keys:
            wire.sendto(offload + frames.addressed(frame, key), (TUNNEL, frames.IPV4))
        elif receiver in self.ports.values():
            self._deliver(wire, receiver, offload, frame)

    def _deliver(self, wire, port, offload, frame):
        self.replies.add((port["id"], frames.flow(frame).reverse()))
        wire.sendto(offload + frame, (port["interfaceName"], frames.IPV4))

    def _mtu(self):
        """What fits into a tunnel from the link that has the host's address in the zone."""
        address = self.zone.get(self.host_id)
        fitting = [link["mtu"] - TUNNEL_OVERHEAD for link in interfaces.described(self.host_id) if address in link["addresses"]]
        return min([LARGEST_MTU, *fitting])
