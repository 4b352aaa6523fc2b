# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse ZooKeeper's snapshot files and transaction logs, as releases 3.4 to 3.10 write them. See docs/internals/architecture.md."""

import collections
import gzip
import io
import os
import re
import struct
import zlib

from zookeeper_client import CLOSE_SESSION, take_bytes
from zookeeper_snappy import SnappyReader

# Transaction types.
DELETE, SET_DATA, MULTI, ERROR = 2, 5, 14, -1
CREATES = (1, 15)
# These create a container node and a node with a TTL.
CREATES_WITHOUT_OWNER = (19, 21)
DELETES = (DELETE, 20)
# The numbers are for creating a session, setting an ACL, checking a version and reconfiguring the ensemble.
WITHOUT_WRITES = (CLOSE_SESSION, -10, 7, 13, 16)
END_MARK = b"\0\0\0\1/"
MAX_RECORD_LENGTH = 1 << 25
# The gzip of Python 2 raises TypeError for a truncated header.
DECOMPRESSION_ERRORS = (EnvironmentError, EOFError, IndexError, TypeError, ValueError, struct.error, zlib.error)

LENGTH = struct.Struct(">i")
RECORD_HEAD = struct.Struct(">qi")
TRANSACTION_HEAD = struct.Struct(">qiqqi")
# A node's czxid, mzxid, mtime, version, owner and pzxid, and the length of the next path.
NODE_TAIL = struct.Struct(">8xqq8xqi8xqqi")

# zxid: the first of a log, or the last before a snapshot began. mtime_ms: for a snapshot, when it was finished.
DataFile = collections.namedtuple("DataFile", "zxid path size mtime_ms")
# offset: the position of the body in the log file.
Transaction = collections.namedtuple("Transaction", "session cxid zxid time_ms type body log offset")
# The position of a node's data in a log file, so that the data need only be read when it is used.
Extent = collections.namedtuple("Extent", "log offset size")
# A deletion has no data. owner: the session of a new ephemeral node, 0 for another new node, and None if the node exists already.
Operation = collections.namedtuple("Operation", "path data version owner")


class Unusable(ValueError):
    """The error raised when the topology cannot be read from this server's files. Its message gives the user the reason."""

    pass


def data_files(directory, prefix):
    """Return a directory's DataFiles with the prefix "snapshot" or "log", oldest first. Raise EnvironmentError if it is unreadable."""
    files = []
    for name in os.listdir(directory):
        match = re.match(prefix + r"\.([0-9a-f]+)(\.gz|\.snappy)?\Z", name)
        if match:
            path = os.path.join(directory, name)
            files.append(DataFile(int(match.group(1), 16), path, os.path.getsize(path), int(os.path.getmtime(path) * 1000)))
    return sorted(files)


def is_unfinished(snapshot):
    """Return whether an uncompressed snapshot file lacks its end mark.

    ZooKeeper writes a snapshot under its final name, so the file may be incomplete. For a compressed file, only snapshot_nodes() can detect
    that.
    """
    with io.open(snapshot.path, "rb") as stream:
        is_plain = stream.read(4) in (b"ZKSN", b"")
        stream.seek(max(0, snapshot.size - len(END_MARK)))
        return is_plain and stream.read() != END_MARK


def transactions(log):
    """Yield a log file's Transactions, stopping at the first truncated or damaged one. The caller sees that as a gap in the zxids."""
    with io.open(log.path, "rb") as stream:
        if stream.read(16)[:8] != b"ZKLG\0\0\0\2":
            return
        while True:
            checksum, size = RECORD_HEAD.unpack(stream.read(RECORD_HEAD.size).ljust(RECORD_HEAD.size, b"\0"))
            if not TRANSACTION_HEAD.size <= size <= MAX_RECORD_LENGTH:
                return
            offset = stream.tell()
            body = stream.read(size)
            if stream.read(1) != b"B" or zlib.adler32(body) & 0xFFFFFFFF != checksum:
                return
            yield Transaction(*TRANSACTION_HEAD.unpack_from(body) + (body, log, offset))


def operations(transaction):
    """Return the Operations with which a Transaction created, updated or deleted nodes.

    A failed multi changed nothing and gives an empty list, even though its first operations are logged in full.
    """
    parts = list(parts_of(transaction))
    if any(code == ERROR for code, _offset in parts):
        return []
    return [operation_at(transaction, code, offset) for code, offset in parts if code not in WITHOUT_WRITES]


def parts_of(transaction):
    """Yield (type code, offset in the body) for each operation of a Transaction. Only a multi has more than one."""
    if transaction.type != MULTI:
        yield transaction.type, TRANSACTION_HEAD.size
        return
    offset = TRANSACTION_HEAD.size + 4
    count = LENGTH.unpack_from(transaction.body, offset - 4)[0]
    # Cap a damaged count, because Python 2 makes a list of a range.
    for _index in range(min(count, len(transaction.body))):
        code, size = struct.unpack_from(">ii", transaction.body, offset)
        yield code, offset + 8
        offset += 8 + size


def operation_at(transaction, code, offset):
    """Parse the Operation with this type code at an offset in a Transaction's body. Raise Unusable if the type is unknown."""
    body = transaction.body
    path, offset = take_bytes(body, offset)
    if code in DELETES:
        return Operation(path, None, 0, None)
    data = Extent(transaction.log, transaction.offset + offset + 4, max(0, LENGTH.unpack_from(body, offset)[0]))
    offset += 4 + data.size
    if code == SET_DATA:
        return Operation(path, data, LENGTH.unpack_from(body, offset)[0], None)
    if code in CREATES_WITHOUT_OWNER:
        return Operation(path, data, 0, 0)
    if code not in CREATES:
        raise Unusable("%s has a transaction of the unknown type %d" % (transaction.log.path, code))
    is_ephemeral = struct.unpack_from(">?", body, skip_acl(body, offset))[0]
    return Operation(path, data, 0, transaction.session if is_ephemeral else 0)


def skip_acl(body, offset):
    """Return the offset just after the ACL that starts at `offset`. Each ACL entry has 4 bytes of permissions, a scheme and an ID."""
    entries = LENGTH.unpack_from(body, offset)[0]
    offset += 4
    for _index in range(min(entries, len(body))):
        _scheme, offset = take_bytes(body, offset + 4)
        _identity, offset = take_bytes(body, offset)
    return offset


def load_data(data):
    """Return a node's data as bytes, reading it from the log file if `data` is an Extent."""
    if not isinstance(data, Extent):
        return data
    with io.open(data.log.path, "rb", buffering=0) as stream:
        stream.seek(data.offset)
        return stream.read(data.size)


class SnapshotStream(object):
    """A reader of a snapshot file that keeps a running Adler-32 checksum. Its methods raise Unusable if the file is damaged."""

    def __init__(self, stream, path):
        self.read = stream.read
        self.damaged = Unusable("%s is cut or damaged" % path)
        self.checksum = zlib.adler32(b"")

    def take(self, size):
        """Read exactly `size` bytes and add them to the checksum. Raise Unusable if the size is implausible or they cannot be read."""
        try:
            data = self.read(size) if 0 <= size <= MAX_RECORD_LENGTH else b""
        except DECOMPRESSION_ERRORS:
            data = b""
        if len(data) != size:
            raise self.damaged
        self.checksum = zlib.adler32(data, self.checksum)
        return data

    def number(self):
        """Read a 32-bit length or count. A negative value, which means null, is returned as 0."""
        return max(0, LENGTH.unpack(self.take(4))[0])

    def skip_sessions_and_acls(self):
        """Skip the two tables that precede the nodes.

        A session takes 12 bytes. An ACL has an 8-byte key and a list of entries, each with 4 bytes of permissions, a scheme and an ID.
        """
        self.take(12 * self.number())
        for _acl in range(min(self.number(), 1 << 20)):  # Python 2 makes a list of a range
            self.take(8)
            for _entry in range(min(self.number(), 1 << 20)):
                self.take(4)
                self.take(self.number())
                self.take(self.number())

    def check_seal(self):
        """Read the trailer after the last node, and raise Unusable unless it has the path "/", the right checksum and the end mark."""
        last_path = self.take(1)
        seal = struct.pack(">q", self.checksum & 0xFFFFFFFF) + END_MARK
        if last_path != b"/" or self.take(len(seal)) != seal:
            raise self.damaged


def decompressed(stream):
    """Return a stream of a snapshot file's uncompressed bytes. The file's extension shows its snapshot.compression.method."""
    if stream.name.endswith(".gz"):
        return gzip.GzipFile(fileobj=stream)
    return SnappyReader(stream) if stream.name.endswith(".snappy") else stream


def snapshot_nodes(snapshot):
    """Yield (path, data, the fields of NODE_TAIL) for each node in a snapshot file, or nothing for a placeholder without a path.

    The checksum is at the end of the file, so the nodes can only be trusted once the generator has finished.

    Raises:
        Unusable: The file is damaged, has an unknown format or was still being written.
    """
    if not snapshot.path:
        return
    with io.FileIO(snapshot.path) as opened:
        stream = SnapshotStream(io.BufferedReader(decompressed(opened), 1 << 18), snapshot.path)
        if stream.take(16)[:8] != b"ZKSN\0\0\0\2":
            raise Unusable("%s has an unknown format" % snapshot.path)
        stream.skip_sessions_and_acls()
        path_size = stream.number()
        while path_size != 1:  # the root's path is empty, and "/" marks the end
            head = stream.take(path_size + 4)
            data_size = max(0, LENGTH.unpack_from(head, path_size)[0])
            rest = stream.take(data_size + NODE_TAIL.size)
            tail = NODE_TAIL.unpack_from(rest, data_size)
            yield head[:path_size], rest[:data_size], tail
            path_size = tail[-1]
        stream.check_seal()
    if os.path.getsize(snapshot.path) != snapshot.size:
        raise Unusable("%s was still being written" % snapshot.path)
