# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print the virtual topology and its history from the files of this host's ZooKeeper. The host may only have Python 2.7.

The output is only valid with exit code 0. Otherwise its header shows what these files hold, so that the controller can choose another
member (docs/internals/architecture.md). The argument is "SECONDS ADDRESS PORT ZOO_CFG", and $NSDB_REQUEST has a JSON object with:

generation, root  MidoNet's generation and root path, as configured on a MidoNet host
ago_s, since_s    where the history should begin: that long ago, or at that time
is_asked          the operator has named that time, so all logs are searched, and the history may be longer
members           how many ZooKeeper hosts the run has
crossings         the changes of epoch as [last zxid, next zxid], repeated for every other voter that has logged them
accepts           "whole" history only, a "shorter" one, or the "unconfirmed" last state of a server that does not serve
"""

from __future__ import absolute_import, division, print_function

import collections
import contextlib
import gc
import json
import os
import struct
import sys
import time
import zlib

from nsdb_kinds import layouts
from nsdb_output import INCOMPLETE, NEEDS_MORE_TIME, Journal, give_up
from nsdb_replay import Replay
from nsdb_servers import status_of, why_unfit
from zookeeper_client import AuthenticationRequired, ZooKeeper
from zookeeper_config import ONLY_TLS, ServerConfig
from zookeeper_directory import DataDirectory
from zookeeper_files import Unusable

SLOWEST_BYTES_PER_S = 4e6
# A byte of a compressed snapshot takes as long as this many plain ones.
COMPRESSION_COSTS = {".gz": 6, ".snappy": 5}
USUAL_WINDOW_BYTES = 40e6
ASKED_WINDOW_BYTES = 150e6
SUSPECT_LOG = "damaged, has an unknown format or is another server's"
ERRORS = (EnvironmentError, EOFError, ValueError, struct.error, zlib.error)


class FileReader(object):
    """One read of the topology from a ZooKeeper server's files. Its methods may raise any of ERRORS.

    Attributes:
        request: The decoded $NSDB_REQUEST (see the module's docstring).
        serves: Whether the server has granted a session.
        is_confirmed: Whether the files are known to reach a zxid that the running server has committed.
    """

    def __init__(self, config, directory, server, request):
        self.config = config
        self.directory = directory
        self.server = server
        self.request = request
        self.journal = Journal()
        self.now_ms = int(time.time() * 1000)
        self.serves = False
        self.is_confirmed = False

    @property
    def since_ms(self):
        """The Unix time in milliseconds at which the history should begin."""
        if self.request["accepts"] == "unconfirmed":
            # Start from the newest snapshot file, to rely on the unconfirmed log as little as possible.
            return self.now_ms
        return int(self.request["since_s"] * 1000 or self.now_ms - self.request["ago_s"] * 1000)

    def read(self):
        """Print the topology as of a committed zxid, or as of the last zxid in the files if the request accepts an unconfirmed state."""
        if self.request["accepts"] == "unconfirmed":
            self.read_up_to(self.directory.last_zxid(), self.directory.crossings())
        else:
            target = self.committed_zxid()
            self.is_confirmed = True
            self.read_up_to(target, self.confirmed_crossings())

    def confirmed_crossings(self):
        """Return the changes of epoch, as (last zxid, next zxid), that a majority of the voters has logged.

        This server's vote is assumed, because a change is only looked up when its own log has it. Observers do not count, since only the
        voters' logs make a commit.
        """
        majority = (self.config.count_voters() or self.request["members"]) // 2 + 1
        own_vote = 0 if self.config.is_observer() else 1
        votes = collections.Counter(map(tuple, self.request["crossings"]))
        return {crossing for crossing, count in votes.items() if count + own_vote >= majority}

    def committed_zxid(self):
        """Return a current zxid that is known to be committed, by opening a session and finding that transaction in the log.

        Opening a session takes a quorum, so the transaction is committed. Finding it proves that the running server writes these files.
        Like every transaction, it has the time of the leader's clock, so the local times are adjusted to it.
        """
        self.check_server()
        zookeeper = ZooKeeper(self.server.address, 0)
        zookeeper.close()
        self.serves = True
        opening = self.directory.wait_for(lambda transaction: transaction.session == zookeeper.session)
        if opening is None:
            return self.synced_zxid()
        self.directory.shift_times(opening.time_ms - self.now_ms)
        self.now_ms = opening.time_ms
        return opening.zxid

    def check_server(self):
        """Raise Unusable if the server cannot be queried, or if its files cannot hold the ensemble's current data."""
        if self.server.mode in ("unreachable", "silent", "unknown") and self.config.is_tls_only():
            raise Unusable(ONLY_TLS)
        if why_unfit(self.server):
            raise Unusable("ZooKeeper " + why_unfit(self.server))
        if self.server.mode == "standalone" and self.request["members"] > 1:
            raise Unusable("ZooKeeper runs standalone, and not with the other members")
        if self.server.mode == "observer" and self.config.has("syncEnabled", "false"):
            raise Unusable("this observer writes no transaction log (syncEnabled=false)")

    def synced_zxid(self):
        """Return the last committed zxid according to a sync request, for when our session is not in the log.

        Local sessions (localSessionsEnabled) are not logged. If the files belong to this server, they are not beyond that zxid before the
        request, and reach it afterwards.

        Raises:
            Unusable: The server refuses the request, or the files do not match its zxid.
        """
        logged_zxid = self.directory.last_zxid()
        zxid = self.sync()
        if zxid is None and self.config.has("localSessionsEnabled", "true"):
            raise Unusable("ZooKeeper refuses anonymous clients, and with localSessionsEnabled it does not log their sessions")
        if zxid is None:
            raise Unusable("the log lacks the reader's own session, so it is " + SUSPECT_LOG)
        if zxid == logged_zxid or (zxid > logged_zxid and self.directory.wait_for(lambda transaction: transaction.zxid == zxid)):
            return zxid
        # The lower half of a zxid is 0 until the first write of a new epoch.
        if zxid > logged_zxid and not zxid & 0xFFFFFFFF:
            raise Unusable("with localSessionsEnabled, the files cannot be confirmed until the first write after an election")
        raise Unusable("the log does not end at the server's zxid 0x%x, so it is %s" % (zxid, SUSPECT_LOG))

    def sync(self):
        """Return the server's zxid, or None if it requires authentication."""
        with contextlib.closing(ZooKeeper(self.server.address, 0)) as zookeeper:
            try:
                return zookeeper.sync()
            except AuthenticationRequired:
                return None

    def starts(self, target, crossings):
        """Return the snapshot files from which the logs lead to the zxid `target`, newest first.

        The search stops at the first file that is old enough for the history, unless the operator has named the history's start.
        `crossings` has the changes of epoch that do not count as gaps.
        """
        snapshots = []
        for snapshot in self.directory.starts(target, crossings):
            snapshots.append(snapshot)
            if snapshot.mtime_ms <= self.since_ms and not self.request["is_asked"]:
                break
        return snapshots

    def read_up_to(self, target, crossings):
        """Print the topology as of the zxid `target`, with its history and the header.

        The replay starts from the newest snapshot file that is old enough for the history, or else from the oldest usable one. `crossings`
        has the changes of epoch that do not count as gaps.

        Raises:
            Unusable: No snapshot file is usable, or the request requires the whole history and another member may have more of it.
        """
        starts = self.starts(target, crossings)
        if not starts:
            raise Unusable(self.directory.gap or "no snapshot fits the log")
        oldest = min(starts, key=lambda start: start.mtime_ms)
        snapshot = next((start for start in starts if start.mtime_ms <= self.since_ms), oldest)
        others_may_have_more = self.directory.gap or self.request["is_asked"]
        if snapshot.mtime_ms > self.since_ms and others_may_have_more and self.request["accepts"] == "whole":
            raise Unusable(self.directory.gap or "the files do not reach back that far")
        replay = self.replay(snapshot, target, crossings)
        self.journal.add_changes(replay)
        until_ms = max(self.now_ms, replay.last_ms) if self.serves else replay.last_ms
        history = {"after": replay.history_zxid, "zxid": target, "since": replay.history_ms, "until": until_ms, "reach": oldest.mtime_ms}
        history.update(size=self.journal.history_size, searched=self.request["is_asked"])
        self.journal.add_header(self.server, replay, {"listed": replay.listed, "history": history, "time": until_ms // 1000})

    def replay(self, snapshot, target, crossings):
        """Replay the log from a snapshot file up to the zxid `target`, printing the nodes and history, and return the Replay.

        Each possible layout of MidoNet's tree is tried in turn, but only as long as nothing has been printed.

        Raises:
            Unusable: The files are damaged, or have no MidoNet topology.
        """
        # Root causes mention the changes of the last hour, so include that hour even if less was requested.
        since_ms = min(self.since_ms, self.now_ms - 3600 * 1000)
        for layout in layouts(self.request["generation"], self.request["root"]):
            replay = Replay(self.journal, layout, snapshot)
            log = self.directory.replayed(snapshot, target, crossings)
            replay.read_log(log, since_ms, ASKED_WINDOW_BYTES if self.request["is_asked"] else USUAL_WINDOW_BYTES)
            replay.read_snapshot()
            if replay.has_landmark:
                replay.print_window()
                return replay
            if any(replay.listed.values()):
                break
        raise Unusable("the files have no MidoNet topology")

    def survey(self):
        """Summarise the files after a failed read, so that the controller can choose which member to try next.

        Returns:
            A dict with "serves" (whether the server granted a session), "zxid" (the last in the files), "crossings" (the logged changes of
            epoch, empty for an observer) and "reach" (the earliest start found for a history, in Unix milliseconds).
        """
        zxid = self.directory.last_zxid()
        crossings = self.directory.crossings()
        starts = self.starts(zxid, crossings) if self.is_confirmed else []
        reach_ms = min([self.now_ms] + [start.mtime_ms for start in starts])
        votes = [] if self.config.is_observer() else sorted(crossings)
        return {"serves": self.serves, "zxid": zxid, "crossings": votes, "reach": reach_ms}


def seconds_to_read(data_file):
    """Estimate how many seconds a slow host needs to read a log or snapshot file."""
    used_bytes = os.stat(data_file.path).st_blocks * 512  # a log ends in a hole of up to 64 MB
    return used_bytes * COMPRESSION_COSTS.get(os.path.splitext(data_file.path)[1], 1) / SLOWEST_BYTES_PER_S


def main(seconds, address, port, zoo_cfg):
    """Print the topology from the server's files, and return the exit code.

    If that may take longer than `seconds`, only the time needed is printed. If the read fails, a summary of the files is printed before the
    error is raised again.
    """
    config = ServerConfig(zoo_cfg)
    # List the snapshot files before the target zxid is chosen, so that none of them is newer than that zxid.
    directory = DataDirectory(config)
    reader = FileReader(config, directory, status_of("%s:%s" % (address, port)), json.loads(os.environ["NSDB_REQUEST"]))
    needed_s = sum(map(seconds_to_read, directory.logs + directory.snapshots[-1:]))
    if needed_s > float(seconds):
        reader.journal.add_notice({"seconds": int(needed_s * 4 / 3)})
        return give_up("the files need more time", NEEDS_MORE_TIME)
    try:
        reader.read()
    except ERRORS:
        reader.journal.add_notice(reader.survey())
        raise
    return 0


if __name__ == "__main__":
    gc.disable()  # nothing here forms cycles
    try:
        raise SystemExit(main(*sys.argv[1].split(None, 3)))
    except ERRORS as error:
        raise SystemExit(give_up(error, INCOMPLETE))
