# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print the user features of every kernel datapath. The collector sends this program to hosts, which may only have Python 2.7.

It only sends generic netlink dumps, which change nothing and need no privileges.
"""

from __future__ import absolute_import, division, print_function

import os
import socket
import struct
import sys

NETLINK_GENERIC = 16
REQUEST_DUMP = 0x301
MESSAGE_ERROR = 2
MESSAGE_DONE = 3
COMMAND_GET = 3

CONTROLLER = 16
FAMILY_ID = 1
FAMILY_NAME = 2

DATAPATH_NAME = 1
DATAPATH_USER_FEATURES = 5
DATAPATH_MASKS_CACHE = 7

MESSAGE_HEADER = struct.Struct("=IHHII")  # length, type, flags, sequence, sender
GENERIC_HEADER = struct.Struct("=BBH")  # command, version, reserved
ATTRIBUTE_HEADER = struct.Struct("=HH")  # length, type
EVERY_DATAPATH = struct.pack("=i", 0)


def records(data, header):
    """Yield the type and payload of each message or attribute."""
    offset = 0
    while offset < len(data):
        length, kind = header.unpack_from(data, offset)[:2]
        if length < header.size or offset + length > len(data):
            raise ValueError("the kernel's reply is malformed")
        yield kind, data[offset + header.size : offset + length]
        offset += (length + 3) & ~3


def raise_if_failed(payload):
    """Raise the error of a final message. A dump that fails reports it in MESSAGE_DONE."""
    code = -struct.unpack_from("=i", payload)[0]
    if code:
        raise OSError(code, os.strerror(code))


def dump(channel, family, family_header=b""):
    """The attributes of every object of a family."""
    body = GENERIC_HEADER.pack(COMMAND_GET, 2, 0) + family_header
    channel.send(MESSAGE_HEADER.pack(MESSAGE_HEADER.size + len(body), family, REQUEST_DUMP, 0, 0) + body)
    objects = []
    while True:
        for kind, payload in records(channel.recv(65536), MESSAGE_HEADER):
            if kind in (MESSAGE_DONE, MESSAGE_ERROR):
                raise_if_failed(payload)
                return objects
            objects.append(dict(records(payload[len(body) :], ATTRIBUTE_HEADER)))


def datapath_family(channel):
    """The ID of the datapath family, or None. Asking for it by name would load the module, so list all families."""
    for family in dump(channel, CONTROLLER):
        if family[FAMILY_NAME] == b"ovs_datapath\0":
            return struct.unpack("=H", family[FAMILY_ID])[0]
    return None


def describe(datapath):
    """One line for a datapath. Kernels before 3.14 have no user features."""
    name = "".join(chr(byte) if 32 < byte < 127 else "?" for byte in bytearray(datapath[DATAPATH_NAME].rstrip(b"\0")))
    features = struct.unpack("=I", datapath.get(DATAPATH_USER_FEATURES, b"\0\0\0\0"))[0]
    masks_cache = "yes" if DATAPATH_MASKS_CACHE in datapath else "no"
    return "datapath %s features %d masks_cache %s" % (name, features, masks_cache)


def report(channel):
    """The lines to print."""
    family = datapath_family(channel)
    if family is None:
        return ["no module"]
    return [describe(datapath) for datapath in dump(channel, family, EVERY_DATAPATH)] or ["no datapath"]


def main():
    """Print the report, or one line on standard error. Returns the exit code."""
    try:
        lines = report(socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_GENERIC))
    except (EnvironmentError, KeyError, ValueError, struct.error) as error:
        sys.stderr.write("cannot read the datapaths: %s\n" % error)
        return 1
    sys.stdout.write("\n".join(lines) + "\n")
    return 0


if __name__ == "__main__":
    raise SystemExit(main())
