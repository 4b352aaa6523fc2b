# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""From which snapshots a server's logs lead to a given zxid without a gap.

Zxids are consecutive within an epoch, which is their upper half. Nothing in the files tells where an epoch should have ended. So a
crossing, the last zxid of one epoch with the first of the next, counts as a gap unless other members have logged the same.
"""

import os
import time

from zookeeper_files import DataFile, Unusable, data_files, is_unfinished, transactions

FLUSH_WAITS = 5


class DataDirectory(object):
    """The files of the server with this ServerConfig. Raises Unusable or EnvironmentError, as all methods do."""

    def __init__(self, config):
        settings, container = config.settings, config.container
        if "dataDir" not in settings:
            raise Unusable("%s names no dataDir" % config.path)
        snapshots = data_files(os.path.join(container + settings["dataDir"], "version-2"), "snapshot")
        self.snapshots = [snapshot for snapshot in snapshots if not is_unfinished(snapshot)]
        self.log_directory = os.path.join(container + settings.get("dataLogDir", settings["dataDir"]), "version-2")
        self.gap = ""  # what ended the last search of starts()
        self.logs = data_files(self.log_directory, "log")
        self.known_stretches = {}

    def wait_for(self, is_wanted):
        """Return the first such transaction in the newest logs, or None. A follower may answer before it has written a transaction."""
        oldest = max([0] + [log.zxid for log in self.logs])
        self.known_stretches.clear()
        for _attempt in range(FLUSH_WAITS):
            self.logs = data_files(self.log_directory, "log")
            for transaction in self.transactions_from(oldest):
                if is_wanted(transaction):
                    return transaction
            time.sleep(0.2)
        return None

    def transactions_from(self, oldest):
        return (transaction for log in self.logs if log.zxid >= oldest for transaction in transactions(log))

    def shift_times(self, offset_ms):
        self.snapshots = [snapshot._replace(mtime_ms=snapshot.mtime_ms + offset_ms) for snapshot in self.snapshots]

    def stretches(self, log):
        """The [first, last] zxid of each run of consecutive transactions in a log."""
        if log not in self.known_stretches:
            found = self.known_stretches[log] = []
            for transaction in transactions(log):
                if not found or transaction.zxid != found[-1][1] + 1:
                    found.append([transaction.zxid, 0])
                found[-1][1] = transaction.zxid
        return self.known_stretches[log]

    def newest_first(self):
        return (stretch for log in reversed(self.logs) for stretch in reversed(self.stretches(log)))

    def last_zxid(self):
        _first, last = next(self.newest_first(), (0, 0))
        return max([last] + [snapshot.zxid for snapshot in self.snapshots])

    def crossings(self):
        """The set of all changes of epoch. Only the logs in which an epoch ends are read."""
        ends = [0] + [snapshot.zxid for snapshot in self.snapshots if snapshot.zxid & 0xFFFFFFFF]
        beginnings = [log.zxid for log in self.logs]
        for log, following in zip(self.logs, beginnings[1:] + [-1]):
            if log.zxid >> 32 != following >> 32:
                beginnings += [first for first, _last in self.stretches(log)]
                ends += [last for _first, last in self.stretches(log)]
        return {(max(end for end in ends if end < first), first) for first in beginnings if first >> 32 and first & 0xFFFFFFFF == 1}

    def starts(self, target, crossings):
        """Yield the snapshots from which the logs lead to the zxid `target`, newest first. The logs are read only as far as needed."""
        waiting = self.empty_tree() + [snapshot for snapshot in self.snapshots if snapshot.zxid <= target]
        following = target + 1
        self.gap = ""
        for first, last in self.newest_first():
            if first > target:
                continue
            if not adjoins(min(last, target), following, crossings):
                self.gap = describe_gap(last, following)
                break
            following = first
            while waiting and waiting[-1].zxid >= first - 1:
                snapshot = waiting.pop()
                if snapshot.zxid <= last:
                    yield snapshot
        if waiting and adjoins(waiting[-1].zxid, following, crossings):
            yield waiting[-1]
        elif waiting and waiting[-1].path:
            self.gap = self.gap or describe_gap(waiting[-1].zxid, following)

    def empty_tree(self):
        """A list with a stand-in for the snapshot that a young server of 3.4 has not yet written."""
        first = next((transaction for log in self.logs[:1] for transaction in transactions(log)), None)
        return [DataFile(0, "", 0, first.time_ms)] if first and first.zxid in (1, (1 << 32) + 1) else []

    def replayed(self, snapshot, target, crossings):
        """Yield the transactions up to `target`. They begin with the one in the snapshot's name, of which it may have only a part."""
        previous = snapshot.zxid
        oldest = max([0] + [log.zxid for log in self.logs if log.zxid <= snapshot.zxid])
        for transaction in self.transactions_from(oldest):
            if transaction.zxid == previous == snapshot.zxid or (previous < target and adjoins(previous, transaction.zxid, crossings)):
                previous = transaction.zxid
                yield transaction
        if previous != target:
            raise Unusable(describe_gap(previous, target + 1))


def adjoins(zxid, following, crossings):
    return zxid + 1 == following or (zxid, following) in crossings


def describe_gap(zxid, following):
    if following & 0xFFFFFFFF == 1:
        return "the change of leader after zxid 0x%x is not confirmed" % zxid
    return "the log has a gap, is damaged or has an unknown format after zxid 0x%x" % zxid
