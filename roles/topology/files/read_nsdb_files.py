# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print the virtual topology and its past from the files of this host's ZooKeeper. The host may only have Python 2.7.

The output counts only with exit code 0. Otherwise its header tells what these files hold, so that the controller can choose another
member (docs/internals/topology-code.md). The argument is "SECONDS ADDRESS PORT ZOO_CFG", and $NSDB_REQUEST has a JSON object with:

generation, root  of MidoNet, as one of its clients has them
ago_s, since_s    where the history should begin: that long ago, or at that time
is_asked          the operator has named that time, so all logs are searched, and the history may be longer
members           how many ZooKeeper hosts the run has
crossings         the changes of epoch, each once for every other voter that has logged it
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

from nsdb_output import INCOMPLETE, NEEDS_MORE_TIME, Journal, give_up
from nsdb_replay import Replay
from nsdb_servers import status_of, why_unfit
from nsdb_tree import layouts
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
    """One reading. All methods raise the ERRORS."""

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
        if self.request["accepts"] == "unconfirmed":
            return self.now_ms  # from the newest snapshot, which trusts least in the log
        return int(self.request["since_s"] * 1000 or self.now_ms - self.request["ago_s"] * 1000)

    def read(self):
        if self.request["accepts"] == "unconfirmed":
            self.read_up_to(self.directory.last_zxid(), self.directory.crossings())
        else:
            target = self.committed_zxid()
            self.is_confirmed = True
            self.read_up_to(target, self.confirmed_crossings())

    def confirmed_crossings(self):
        """Return the changes of epoch that a majority of voters has logged, if this server has too. Only voters' logs make a commit."""
        majority = (self.config.count_voters() or self.request["members"]) // 2 + 1
        own_vote = 0 if self.config.is_observer() else 1
        votes = collections.Counter(map(tuple, self.request["crossings"]))
        return {crossing for crossing, count in votes.items() if count + own_vote >= majority}

    def committed_zxid(self):
        """Open a session, and find that transaction in the log.

        It took a quorum, so it is committed. It proves that the running server writes these files. And it has the time by the leader's
        clock, as all others have.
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
        if self.server.mode in ("unreachable", "silent", "unknown") and self.config.is_tls_only():
            raise Unusable(ONLY_TLS)
        if why_unfit(self.server):
            raise Unusable("ZooKeeper " + why_unfit(self.server))
        if self.server.mode == "standalone" and self.request["members"] > 1:
            raise Unusable("ZooKeeper runs standalone, and not with the other members")
        if self.server.mode == "observer" and self.config.has("syncEnabled", "false"):
            raise Unusable("this observer writes no transaction log (syncEnabled=false)")

    def synced_zxid(self):
        """Ask for the last committed zxid, because a local session (localSessionsEnabled) is not logged.

        The server's own files are not beyond that zxid before the question, and reach it afterwards.
        """
        before = self.directory.last_zxid()
        zxid = self.sync()
        if zxid is None and self.config.has("localSessionsEnabled", "true"):
            raise Unusable("ZooKeeper refuses anonymous clients, and with localSessionsEnabled it does not log their sessions")
        if zxid is None:
            raise Unusable("the log lacks the reader's own session, so it is " + SUSPECT_LOG)
        if zxid == before or (zxid > before and self.directory.wait_for(lambda transaction: transaction.zxid == zxid)):
            return zxid
        if zxid > before and not zxid & 0xFFFFFFFF:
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
        """The usable snapshots, newest first: all of them if the operator has asked, and else as many as the history needs."""
        found = []
        for snapshot in self.directory.starts(target, crossings):
            found.append(snapshot)
            if snapshot.mtime_ms <= self.since_ms and not self.request["is_asked"]:
                break
        return found

    def read_up_to(self, target, crossings):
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
        since_ms = min(self.since_ms, self.now_ms - 3600 * 1000)  # causes tell of the last hour, whatever was asked
        for layout in layouts(self.request["generation"], self.request["root"]):
            replay = Replay(self.journal, layout, snapshot)
            log = self.directory.replayed(snapshot, target, crossings)
            replay.read_log(log, since_ms, ASKED_WINDOW_BYTES if self.request["is_asked"] else USUAL_WINDOW_BYTES)
            replay.read_snapshot()
            replay.print_window()
            if replay.has_landmark:
                return replay
            if self.journal.history_size or any(replay.listed.values()):
                break
        raise Unusable("the files have no MidoNet topology")

    def survey(self):
        zxid, crossings = self.directory.last_zxid(), self.directory.crossings()
        starts = self.starts(zxid, crossings) if self.is_confirmed else []
        reach_ms = min([self.now_ms] + [start.mtime_ms for start in starts])
        votes = [] if self.config.is_observer() else sorted(crossings)
        return {"serves": self.serves, "zxid": zxid, "crossings": votes, "reach": reach_ms}


def seconds_to_read(data_file):
    used_bytes = os.stat(data_file.path).st_blocks * 512  # a log ends in a hole of up to 64 MB
    return used_bytes * COMPRESSION_COSTS.get(os.path.splitext(data_file.path)[1], 1) / SLOWEST_BYTES_PER_S


def main(seconds, address, port, zoo_cfg):
    """Returns the exit code."""
    config = ServerConfig(zoo_cfg)
    directory = DataDirectory(config)  # before the zxid is taken, which no snapshot may be newer than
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
