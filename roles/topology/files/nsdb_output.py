# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print nodes as they are read. The collector's nsdb_journal.py describes the format, and turns it into the text of a record."""

import base64
import collections
import json
import sys
import time
import zlib

from nsdb_kinds import is_object, place_of

# Exit codes.
INCOMPLETE = 75
NEEDS_MORE_TIME = 76

ENTRIES_PER_BLOCK = 2000
ZLIB_LEVEL = 4  # 4 % more output than the default, in 70 % of the time
# This many of the newest objects are printed with their time and writer. Each writer costs a request.
MAX_DATED = 10000

Written = collections.namedtuple("Written", "zxid pattern key mtime_ms version kind")

as_json = json.JSONEncoder(separators=(",", ":"), check_circular=False).encode


class Journal(object):
    """The reader's output: entries that are written to standard output in compressed blocks.

    A later entry replaces an earlier one with the same section and key. Only the current block and the write times of the newest objects
    are kept in memory.
    """

    def __init__(self):
        self.block = []
        self.history_size = 0
        self.written = {}  # by the name of the kind and the key
        self.least_zxid = 0  # an older object is not among the newest

    def add(self, kind, key, node, fields):
        """Print a node's decoded fields, replacing any earlier version, and return them as JSON.

        An object's write time is also kept for add_changes(). To bound memory, those times are regularly trimmed to the newest MAX_DATED.
        """
        if node.zxid >= self.least_zxid and is_object(kind):
            self.written[kind.name, key] = Written(node.zxid, kind.pattern, key, node.mtime_ms, node.version, kind)
        if len(self.written) > 2 * MAX_DATED:
            self.written = {(write.kind.name, write.key): write for write in self.newest()}
            self.least_zxid = min(self.written.values()).zxid
        text = as_json(fields)
        self.append(kind.name, key, text)
        return text

    def withdraw(self, kind, key):
        """Print an empty entry that cancels a node printed earlier, for example because the node has since been deleted."""
        self.written.pop((kind.name, key), None)
        self.append(kind.name, key, "")

    def newest(self):
        """Return the Written records of the MAX_DATED most recently written objects, newest first."""
        return sorted(self.written.values(), reverse=True)[:MAX_DATED]

    def add_changes(self, tree):
        """Print when each of the newest objects was last written and, in 5.x, by whom. `tree` is a Tree or a Replay."""
        newest = self.newest()
        writers = tree.writers((write.kind, write.key) for write in newest)
        for rank, (write, change) in enumerate(zip(newest, writers)):
            change.update(type=write.kind.name, at=place_of(write.kind, write.key))
            change.update(mtime=write.mtime_ms // 1000, created=write.version == 0)
            self.append("changes", "%09d" % rank, as_json(change))

    def add_history(self, entry):
        """Print the next entry of the history, a dict that describes one change to a node."""
        self.history_size += 1
        self.append("history", "%09d" % self.history_size, as_json(entry))

    def add_header(self, server, tree, summary):
        """Print a header that shows where and when the nodes were read, with the further fields in `summary`, and flush the output."""
        header = {"host": server.address, "state": server.mode, "type": tree.generation, "time": int(time.time())}
        self.add_notice(dict(header, **summary))

    def add_notice(self, header):
        """Print a dict as the header, replacing any earlier header, and flush the output."""
        self.append("reading", "", json.dumps(header))
        self.flush()

    def append(self, section, key, text):
        """Add an entry to the current block, after flushing the block if it is full."""
        if len(self.block) >= ENTRIES_PER_BLOCK:
            self.flush()
        self.block.append("%s\t%s\t%s" % (section, key, text))

    def flush(self):
        """Write the current block as one line of Base64-encoded zlib data, and start a new block."""
        packed = zlib.compress("\n".join(self.block).encode("utf-8"), ZLIB_LEVEL)
        sys.stdout.write(base64.b64encode(packed).decode("ascii") + "\n")
        sys.stdout.flush()
        self.block = []


def give_up(reason, exit_code):
    """Print the reason for a failure on standard error, and return `exit_code`."""
    sys.stderr.write("%s\n" % reason)
    return exit_code
