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

INCOMPLETE = 75
NEEDS_MORE_TIME = 76

ENTRIES_PER_BLOCK = 2000
ZLIB_LEVEL = 4  # 4 % more output than the default, in 70 % of the time
# This many of the newest objects are printed with their time and writer. Each writer costs a request.
MAX_DATED = 10000

Written = collections.namedtuple("Written", "zxid pattern key mtime_ms version kind")

as_json = json.JSONEncoder(separators=(",", ":"), check_circular=False).encode


class Journal(object):
    """Standard output. It holds one block of entries, and the times of the newest objects."""

    def __init__(self):
        self.block = []
        self.history_size = 0
        self.written = {}  # by the name of the kind and the key
        self.least_zxid = 0  # an older object is not among the newest

    def add(self, kind, key, node, fields):
        """Print a node, which replaces an earlier version. Returns its JSON."""
        if node.zxid >= self.least_zxid and is_object(kind):
            self.written[kind.name, key] = Written(node.zxid, kind.pattern, key, node.mtime_ms, node.version, kind)
        if len(self.written) > 2 * MAX_DATED:
            self.written = {(write.kind.name, write.key): write for write in self.newest()}
            self.least_zxid = min(self.written.values()).zxid
        text = as_json(fields)
        self.append(kind.name, key, text)
        return text

    def withdraw(self, kind, key):
        """Take back a node that was deleted during the reading."""
        self.written.pop((kind.name, key), None)
        self.append(kind.name, key, "")

    def newest(self):
        return sorted(self.written.values(), reverse=True)[:MAX_DATED]

    def add_changes(self, tree):
        """Print the newest objects with their age, and in 5.x with their writer."""
        newest = self.newest()
        writers = tree.writers((write.kind, write.key) for write in newest)
        for rank, (write, change) in enumerate(zip(newest, writers)):
            change.update(type=write.kind.name, at=place_of(write.kind, write.key))
            change.update(mtime=write.mtime_ms // 1000, created=write.version == 0)
            self.append("changes", "%09d" % rank, as_json(change))

    def add_history(self, entry):
        self.history_size += 1
        self.append("history", "%09d" % self.history_size, as_json(entry))

    def add_header(self, server, tree, summary):
        """Print where and when the nodes were read, which replaces an earlier header, and all that is pending."""
        header = {"host": server.address, "state": server.mode, "type": tree.generation, "time": int(time.time())}
        self.add_notice(dict(header, **summary))

    def add_notice(self, header):
        """Print any header."""
        self.append("reading", "", json.dumps(header))
        self.flush()

    def append(self, section, key, text):
        if len(self.block) >= ENTRIES_PER_BLOCK:
            self.flush()
        self.block.append("%s\t%s\t%s" % (section, key, text))

    def flush(self):
        packed = zlib.compress("\n".join(self.block).encode("utf-8"), ZLIB_LEVEL)
        sys.stdout.write(base64.b64encode(packed).decode("ascii") + "\n")
        sys.stdout.flush()
        self.block = []


def give_up(reason, exit_code):
    sys.stderr.write("%s\n" % reason)
    return exit_code
