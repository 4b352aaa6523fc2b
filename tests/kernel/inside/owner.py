"""Own a datapath named midonet as a MidoNet agent does: user features 1, and one upcall socket named in each port.

usage: owner.py LOG INTERFACE…   Plugs the interfaces in, prints "ready", and appends the text of every test packet to LOG.
"""

import re
import socket
import struct
import sys
from pathlib import Path

NETLINK_GENERIC = 16
CONTROLLER = 16
REQUEST = 1
REQUEST_ECHO = 9
MESSAGE_ERROR = 2
COMMAND_NEW = 1
COMMAND_GET = 3
HEADERS_SIZE = 20  # of the netlink message and of generic netlink

FAMILY_ID, FAMILY_NAME = 1, 2
DATAPATH_NAME, DATAPATH_UPCALL_PID, DATAPATH_FEATURES = 1, 2, 5
PORT_TYPE, PORT_NAME, PORT_UPCALL_PID = 2, 3, 5
PORT_TYPE_NETDEV = 1
FEATURE_UNALIGNED = 1


def netlink_socket() -> socket.socket:
    """Open and bind a generic netlink socket."""
    channel = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_GENERIC)
    channel.bind((0, 0))
    return channel


def attribute(kind: int, value: str | int) -> bytes:
    """Encode a string or a 32-bit number as a padded netlink attribute."""
    payload = value.encode() + b"\0" if isinstance(value, str) else struct.pack("=I", value)
    return struct.pack("=HH", 4 + len(payload), kind) + payload + bytes(-len(payload) % 4)


def request(family: int, command: int, payload: bytes, flags: int = REQUEST_ECHO) -> bytes:
    """Send one request and return the payload of its reply."""
    with netlink_socket() as channel:
        channel.send(struct.pack("=IHHIIBBH", HEADERS_SIZE + len(payload), family, flags, 0, 0, command, 2, 0) + payload)
        reply = channel.recv(65536)
    kind, code = struct.unpack_from("=4xH10xi", reply)
    if kind == MESSAGE_ERROR:
        raise OSError(-code, "the kernel refused the request")
    return reply[HEADERS_SIZE:]


def find_attribute(attributes: bytes, wanted: int) -> bytes:
    """Return the value of an attribute, which must exist."""
    while True:
        length, kind = struct.unpack_from("=HH", attributes)
        if kind == wanted:
            return attributes[4:length]
        attributes = attributes[length + -length % 4 :]


def family_by_name(name: str) -> int:
    """Look up the ID of a generic netlink family.

    Like MidoNet's own lookup, this makes the kernel load the module.
    """
    reply = request(CONTROLLER, COMMAND_GET, attribute(FAMILY_NAME, name), REQUEST)
    return struct.unpack("=H", find_attribute(reply, FAMILY_ID))[0]


def read_datapath(wanted: int) -> bytes:
    """Read one attribute of the datapath."""
    reply = request(family_by_name("ovs_datapath"), COMMAND_GET, bytes(4) + attribute(DATAPATH_NAME, "midonet"))
    return find_attribute(reply[4:], wanted)


def create_datapath(upcall_pid: int, interfaces: list[str]) -> None:
    """Create the datapath and its ports."""
    datapath = attribute(DATAPATH_NAME, "midonet") + attribute(DATAPATH_UPCALL_PID, 0) + attribute(DATAPATH_FEATURES, FEATURE_UNALIGNED)
    index = request(family_by_name("ovs_datapath"), COMMAND_NEW, bytes(4) + datapath)[:4]
    for name in interfaces:
        port = attribute(PORT_TYPE, PORT_TYPE_NETDEV) + attribute(PORT_NAME, name) + attribute(PORT_UPCALL_PID, upcall_pid)
        request(family_by_name("ovs_vport"), COMMAND_NEW, index + port)


def main(log: Path, interfaces: list[str]) -> None:
    """Receive upcalls until killed."""
    upcalls = netlink_socket()
    create_datapath(upcalls.getsockname()[0], interfaces)
    print("ready", flush=True)
    with log.open("ab", buffering=0) as file:
        while True:
            marker = re.search(rb"test-packet-[0-9a-f]+\n", upcalls.recv(65536))
            if marker:
                file.write(marker[0])


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2:])
