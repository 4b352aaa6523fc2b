# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print the virtual topology from ZooKeeper. The collector sends this program to a host, which may only have Python 2.7.

It only reads, and sets no watch. Exit code 0 means finished. docs/internals/topology-code.md has the output. Its argument has these words:

SECONDS     the time allowed
SERVER      the server to ask if the host's configuration names none
GENERATION  legacy, v5 or - (unknown)
NAME...     the ends of a question, as UTF-8 in hexadecimal. With them, only their part of a topology of 5.x is read
+copies     with such a part, read all copies of Neutron's objects too
+root       read nothing, and print only the generation and the root that this host uses

$ZOO_CFG names the configuration of this host's own server, if it has one.

The collector puts the modules that this one imports into one text with it, so their names must not clash.
"""

from __future__ import absolute_import, division, print_function

import binascii
import contextlib
import gc
import struct
import sys
import time

from nsdb_output import INCOMPLETE, NEEDS_MORE_TIME, Journal, give_up
from nsdb_part import PartialSnapshot
from nsdb_servers import by_preference, why_unfit
from nsdb_tree import Tree
from nsdb_whole import NeedsMoreTime, FullSnapshot
from zookeeper_client import ZooKeeper, setting
from zookeeper_config import ONLY_TLS, own_config

ONLY_ROOT = "+root"
WITH_COPIES = "+copies"


class Reader(object):
    """One reading, from as many servers as it takes."""

    def __init__(self, deadline, generation, names, with_copies=False):
        self.deadline = deadline
        self.generation = generation
        self.names = names
        self.with_copies = with_copies
        self.journal = Journal()
        self.snapshot = None

    def read_from(self, server):
        """Raises EnvironmentError or struct.error if the server fails, and ValueError if another would not help."""
        with contextlib.closing(ZooKeeper(server.address, self.deadline)) as zookeeper:
            tree = Tree(zookeeper, self.generation)
            self.generation = tree.generation
            self.snapshot = self.snapshot_for(tree)
            # If the output is cut, this first header shows how much is missing.
            self.journal.add_header(server, tree, self.snapshot.summary())
            try:
                self.snapshot.read(tree)
                self.journal.add_changes(tree)
            finally:
                self.journal.add_header(server, tree, self.snapshot.summary())

    def snapshot_for(self, tree):
        """The reading that this server begins or goes on with."""
        if not self.names or tree.generation != "v5":
            return self.snapshot or FullSnapshot(self.journal, tree)
        if self.snapshot:
            self.snapshot.withdraw()
        return PartialSnapshot(self.journal, tree, self.names, self.with_copies)


def main(seconds, own_server="", generation="-", *question):
    """Print what was read, and if that is not all, one line on standard error. Returns the exit code."""
    if ONLY_ROOT in question:
        Journal().add_notice({"type": generation, "name": setting("root_key")})
        return 0
    names = [binascii.unhexlify(name).decode("utf-8", "replace") for name in question if name != WITH_COPIES]
    reader = Reader(time.time() + float(seconds), generation, names, WITH_COPIES in question)
    servers = (setting("zookeeper_hosts") or own_server).replace(",", " ").split()
    problems = []
    for server in by_preference(servers):
        if why_unfit(server):
            problems.append("%s %s" % (server.address, why_unfit(server)))
            continue
        try:
            reader.read_from(server)
            return 0
        except (EnvironmentError, struct.error) as error:
            problems.append("%s: %s" % (server.address, error))
        except NeedsMoreTime as error:
            return give_up(error, NEEDS_MORE_TIME)
        except ValueError as error:
            return give_up(error, INCOMPLETE)
    if servers == [own_server] and own_config().is_tls_only():
        return give_up(ONLY_TLS, INCOMPLETE)
    return give_up("; ".join(problems) or "this host knows no ZooKeeper server", INCOMPLETE)


if __name__ == "__main__":
    gc.disable()  # nothing here forms cycles, and each search for some would look like a slow server
    raise SystemExit(main(*sys.argv[1].split()))
