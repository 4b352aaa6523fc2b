# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the stream format of snappy-java, in which ZooKeeper can write snapshots. Hosts have no library for it.

After a header, the stream has blocks of Snappy, each preceded by its length. It has no checksum, but the snapshot in it does.
"""

import io
import struct

SNAPPY_HEADER_BYTES = 16
MAX_SNAPPY_BLOCK = 1 << 20  # ZooKeeper's blocks hold 32 KiB
LITERAL, NEAR_COPY = 0, 1  # the other two kinds of element are copies with a distance of 2 and 4 bytes
MAX_SHORT_LITERAL = 60


class SnappyReader(io.RawIOBase):
    """A file-like object that decompresses a snappy-java stream. Damaged data raises ValueError, IndexError or struct.error."""

    def __init__(self, stream):
        io.RawIOBase.__init__(self)
        stream.seek(SNAPPY_HEADER_BYTES)
        self.stream = stream
        self.block = io.BytesIO()

    def readable(self):
        """Return True, as io.BufferedReader requires."""
        return True

    def readinto(self, target):
        """Read into the buffer `target`, decompressing the next block if necessary. Return the number of bytes, or 0 at the end."""
        size = self.block.readinto(target)
        if size:
            return size
        size = struct.unpack(">I", self.stream.read(4) or b"\0\0\0\0")[0]
        if size > MAX_SNAPPY_BLOCK:
            raise ValueError("a block is too long")
        self.block = io.BytesIO(uncompress(bytearray(self.stream.read(size))) if size else b"")
        return self.block.readinto(target)


def uncompress(block):
    """Decompress one Snappy block, given and returned as a bytearray.

    The block begins with its uncompressed length as a varint, which is skipped. Each element after that is either literal bytes or a copy
    of earlier output, depending on the lowest two bits of its tag byte.
    """
    position = 1
    while block[position - 1] & 0x80:
        position += 1
    output = bytearray()
    while position < len(block):
        tag = block[position]
        position += 1
        kind, length = tag & 3, (tag >> 2) + 1
        if kind == LITERAL:
            if length > MAX_SHORT_LITERAL:
                width = length - MAX_SHORT_LITERAL
                length = little_endian(block[position : position + width]) + 1
                position += width
            output += block[position : position + length]
            position += length
        elif kind == NEAR_COPY:
            output += copy_from(output, (tag >> 5 << 8) + block[position], (tag >> 2 & 7) + 4)
            position += 1
        else:
            width = 2 * (kind - 1)
            output += copy_from(output, little_endian(block[position : position + width]), length)
            position += width
    return output


def copy_from(output, distance, length):
    """Return `length` bytes that start `distance` bytes before the end of `output`, repeating them if the length exceeds the distance.

    Raises:
        ValueError: The distance points outside the output.
    """
    if not 0 < distance <= len(output):
        raise ValueError("a copy begins outside its block")
    if length < distance:
        return output[-distance : length - distance]
    return (output[-distance:] * (length // distance + 1))[:length]


def little_endian(data):
    """Decode an unsigned little-endian integer of up to 4 bytes."""
    return struct.unpack("<I", bytes(data).ljust(4, b"\0"))[0]
