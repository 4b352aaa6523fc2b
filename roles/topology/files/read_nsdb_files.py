# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print the virtual topology and its past from the files of this host's ZooKeeper. The host may only have Python 2.7.

The output counts only with exit code 0. Otherwise its header tells what these files hold, so that the controller can choose another
member (docs/internals/topology-code.md). The argument is "SECONDS ADDRESS PORT ZOO_CFG", and $NSDB_REQUEST has a JSON object with:

generation, root  of MidoNet, as one of its clients has them
ago_s, since_s    where the history should begin: that long ago, or at that time
is_asked          the operator has named that time, so all logs are searched, and the history may be longer
members           how many ZooKeeper hosts the run has
crossings         the changes of epoch that enough other members have logged
accepts           "whole" history only, a "shorter" one, or the "unconfirmed" last state of a server that does not serve
"""

from __future__ import absolute_import, division, print_function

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
from zookeeper_client import ZooKeeper
from zookeeper_directory import DataDirectory
from zookeeper_files import Unusable

SLOWEST_BYTES_PER_S = 4e6
USUAL_WINDOW_BYTES = 40e6
ASKED_WINDOW_BYTES = 150e6
ERRORS = (EnvironmentError, EOFError, ValueError, struct.error, zlib.error)


class FileReader(object):
    """One reading. All methods raise the ERRORS."""

    def __init__(self, directory, server, request):
        self.directory = directory
        self.server = server
        self.request = request
        self.journal = Journal()
        self.now_ms = int(time.time() * 1000)
        self.serves = False

    @property
    def since_ms(self):
        if self.request["accepts"] == "unconfirmed":
            return self.now_ms  # from the newest snapshot, which trusts least in the log
        return int(self.request["since_s"] * 1000 or self.now_ms - self.request["ago_s"] * 1000)

    def read(self):
        if self.request["accepts"] == "unconfirmed":
            self.read_up_to(self.directory.last_zxid(), self.directory.crossings())
        else:
            self.read_up_to(self.committed_zxid(), set(map(tuple, self.request["crossings"])))

    def committed_zxid(self):
        """Open a session, and find that transaction in the log.

        It took a quorum, so it is committed. It proves that the running server writes these files. And it has the time by the leader's
        clock, as all others have.
        """
        if why_unfit(self.server):
            raise Unusable("ZooKeeper " + why_unfit(self.server))
        if self.server.mode == "standalone" and self.request["members"] > 1:
            raise Unusable("ZooKeeper runs standalone, and not with the other members")
        zookeeper = ZooKeeper(self.server.address, 0)
        zookeeper.close()
        self.serves = True
        opening = self.directory.opening_of(zookeeper.session)
        self.directory.shift_times(opening.time_ms - self.now_ms)
        self.now_ms = opening.time_ms
        return opening.zxid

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
        until_ms = self.now_ms if self.serves else replay.last_ms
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
        reach_ms = min([self.now_ms] + [start.mtime_ms for start in self.starts(zxid, crossings)])
        return {"serves": self.serves, "zxid": zxid, "crossings": sorted(crossings), "reach": reach_ms}


def main(seconds, address, port, config):
    """Returns the exit code."""
    directory = DataDirectory(config)  # before the zxid is taken, which no snapshot may be newer than
    reader = FileReader(directory, status_of("%s:%s" % (address, port)), json.loads(os.environ["NSDB_REQUEST"]))
    # A log ends in a hole of up to 64 MB.
    needed_s = sum(os.stat(each.path).st_blocks * 512 for each in directory.logs + directory.snapshots[-1:]) / SLOWEST_BYTES_PER_S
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
