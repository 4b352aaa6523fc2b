# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print the virtual topology from ZooKeeper. The collector sends this program to a host, which may only have Python 2.7.

It only reads, and sets no watch. Exit code 0 means finished. docs/internals/architecture.md has the output. Its argument has these words:

SECONDS     the time allowed
SERVER      the server to query if the host's configuration names none
GENERATION  legacy, v5 or - (unknown)
NAME...     the endpoints of a user's query, as UTF-8 in hexadecimal. If any are given, only their part of a 5.x topology is read
+copies     in a partial read, read all copies of Neutron's objects too
+KIND:UUID,... in a partial read, read these copies too
+hosts      in both generations, read only the hosts, the tunnel zones, and the bindings of the hosts whose UUIDs are among the names
+fleet      in a partial read, read the ports of dead hosts and of service containers too
+paths:UUID,... in a partial read, take the ports of these hosts as endpoints too
+to:ADDRESS,... in a partial read, follow the paths to these addresses too
+only:KIND,... in both generations, read only the nodes of these kinds, without the times of their last changes
            Without a kind, print only when the topology was created, which tells one cloud from another
+object:UUID in 5.x, read only this object and what refers to it
+root       read nothing, and print only the generation and the root that this host uses

$ZOO_CFG names the configuration of this host's own server, if it has one.

The collector inlines the imported modules into this program, so their top-level names must not clash.
"""

from __future__ import absolute_import, division, print_function

import binascii
import contextlib
import gc
import struct
import sys
import time

from nsdb_object import ObjectSnapshot
from nsdb_output import INCOMPLETE, NEEDS_MORE_TIME, Journal, give_up
from nsdb_part import ONLY_HOSTS, PartialSnapshot
from nsdb_servers import by_preference, why_unfit
from nsdb_tree import Tree
from nsdb_whole import FullSnapshot, NeedsMoreTime
from zookeeper_client import ZooKeeper, setting
from zookeeper_config import ONLY_TLS, own_config

ONLY_KINDS = "+only"
ONLY_OBJECT = "+object"
ONLY_ROOT = "+root"


class Reader(object):
    """One read of the topology, which can move on to another ZooKeeper server if one fails.

    Args:
        deadline: The Unix time by which the read must end.
        generation: "v5", "legacy", or "-" if unknown.
        names: The endpoints for a partial read. If empty, the full topology is read.
        words: The other words of the query, each with the list after its colon.
    """

    def __init__(self, deadline, generation, names, words):
        self.deadline = deadline
        self.generation = generation
        self.names = names
        self.words = words
        self.journal = Journal()
        self.snapshot = None

    def read_from(self, server):
        """Read the topology from one Server and print it, with a header before and after.

        Raises:
            EnvironmentError: This server failed, so another may be tried. The same goes for struct.error.
            ValueError: Trying another server would not help.
        """
        with contextlib.closing(ZooKeeper(server.address, self.deadline)) as zookeeper:
            tree = Tree(zookeeper, self.generation)
            self.generation = tree.generation
            if ONLY_KINDS in self.words:
                tree.keep_only(self.words[ONLY_KINDS])
            if ONLY_HOSTS in self.words and tree.generation == "legacy":
                tree.keep_only_hosts(self.names)
            if not tree.kinds:
                self.journal.add_notice({"type": tree.generation, "created": tree.created_ms})
                return
            self.snapshot = self.snapshot_for(tree)
            # If the output is cut, this first header shows how much is missing.
            self.journal.add_header(server, tree, self.snapshot.summary())
            try:
                self.snapshot.read(tree)
                if ONLY_KINDS not in self.words:
                    self.journal.add_changes(tree)
            finally:
                self.journal.add_header(server, tree, self.snapshot.summary())

    def snapshot_for(self, tree):
        """Return the snapshot to read from a newly connected server.

        A full snapshot is resumed where the previous server left off. A partial one, which needs 5.x, is withdrawn and started again.
        """
        if not (self.names or ONLY_OBJECT in self.words) or tree.generation != "v5":
            return self.snapshot or FullSnapshot(self.journal, tree)
        if self.snapshot:
            self.snapshot.withdraw()
        if ONLY_OBJECT in self.words:
            return ObjectSnapshot(self.journal, tree, self.words[ONLY_OBJECT], {})
        return PartialSnapshot(self.journal, tree, self.names, self.words)


def main(seconds, own_server="", generation="-", *query):
    """Try the ZooKeeper servers in order of preference until the topology is printed, and return the exit code.

    If the output is incomplete, one line on standard error gives the reason. The module's docstring describes the arguments.
    """
    if ONLY_ROOT in query:
        Journal().add_notice({"type": generation, "name": setting("root_key")})
        return 0
    names = [binascii.unhexlify(name).decode("utf-8", "replace") for name in query if not name.startswith("+")]
    words = {word.partition(":")[0]: word.partition(":")[2].split(",") for word in query if word.startswith("+")}
    reader = Reader(time.time() + float(seconds), generation, names, words)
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
    gc.disable()  # nothing here forms cycles, and a collection pause would look like a slow server
    raise SystemExit(main(*sys.argv[1].split()))
