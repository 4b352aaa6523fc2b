# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the snapshot files from which a ZooKeeper server's logs lead to a given zxid without a gap.

The upper 32 bits of a zxid are its epoch, and zxids are consecutive within an epoch. Nothing in the files shows where an epoch should have
ended. A change of epoch, or "crossing", is the pair (last zxid of one epoch, first zxid of the next). It counts as a gap unless other
members have logged the same pair.
"""

import os
import time

from zookeeper_files import DataFile, Unusable, data_files, is_unfinished, transactions

FLUSH_WAITS = 5


class DataDirectory(object):
    """The data files of the server with a given ServerConfig. The constructor and all methods may raise Unusable or EnvironmentError.

    Attributes:
        snapshots: The DataFiles of the snapshots, oldest first, without those known to be unfinished.
        logs: The DataFiles of the transaction logs, oldest first.
        gap: A description of the gap that ended the last search by starts(), or "".
    """

    def __init__(self, config):
        settings, container = config.settings, config.container
        if "dataDir" not in settings:
            raise Unusable("%s names no dataDir" % config.path)
        snapshots = data_files(os.path.join(container + settings["dataDir"], "version-2"), "snapshot")
        self.snapshots = [snapshot for snapshot in snapshots if not is_unfinished(snapshot)]
        self.log_directory = os.path.join(container + settings.get("dataLogDir", settings["dataDir"]), "version-2")
        self.gap = ""
        self.logs = data_files(self.log_directory, "log")
        self.cached_ranges = {}

    def wait_for(self, is_wanted):
        """Return the first Transaction in the newest logs that `is_wanted` accepts, or None if none appears.

        The search is repeated a few times, because a follower may respond to a client before it has written the transaction to its log.
        """
        min_zxid = max([0] + [log.zxid for log in self.logs])
        self.cached_ranges.clear()
        for _attempt in range(FLUSH_WAITS):
            self.logs = data_files(self.log_directory, "log")
            for transaction in self.transactions_from(min_zxid):
                if is_wanted(transaction):
                    return transaction
            time.sleep(0.2)
        return None

    def transactions_from(self, min_zxid):
        """Return an iterator over the Transactions of all log files that begin at `min_zxid` or later."""
        return (transaction for log in self.logs if log.zxid >= min_zxid for transaction in transactions(log))

    def shift_times(self, offset_ms):
        """Add an offset to the snapshot files' times, to convert them from this host's clock to the leader's."""
        self.snapshots = [snapshot._replace(mtime_ms=snapshot.mtime_ms + offset_ms) for snapshot in self.snapshots]

    def zxid_ranges(self, log):
        """Return [first zxid, last zxid] for each run of consecutive transactions in a log file. The result is cached."""
        if log not in self.cached_ranges:
            ranges = self.cached_ranges[log] = []
            for transaction in transactions(log):
                if not ranges or transaction.zxid != ranges[-1][1] + 1:
                    ranges.append([transaction.zxid, 0])
                ranges[-1][1] = transaction.zxid
        return self.cached_ranges[log]

    def newest_first(self):
        """Return an iterator over the zxid ranges of all logs, newest first. Each log is only read when it is reached."""
        return (zxid_range for log in reversed(self.logs) for zxid_range in reversed(self.zxid_ranges(log)))

    def last_zxid(self):
        """Return the last zxid in the logs or in a snapshot file's name, whichever is higher, or 0 if there is none."""
        _first, last = next(self.newest_first(), (0, 0))
        return max([last] + [snapshot.zxid for snapshot in self.snapshots])

    def crossings(self):
        """Return all changes of epoch in the files, as a set of (last zxid of an epoch, first zxid of the next).

        A zxid has its epoch in the upper 32 bits, and a counter that starts at 1 in the lower. Only the newest log and the logs in which an
        epoch ends have to be read.
        """
        ends = [0] + [snapshot.zxid for snapshot in self.snapshots if snapshot.zxid & 0xFFFFFFFF]
        beginnings = [log.zxid for log in self.logs]
        for log, next_zxid in zip(self.logs, beginnings[1:] + [-1]):
            if log.zxid >> 32 != next_zxid >> 32:
                beginnings += [first for first, _last in self.zxid_ranges(log)]
                ends += [last for _first, last in self.zxid_ranges(log)]
        epoch_starts = [first for first in beginnings if first >> 32 and first & 0xFFFFFFFF == 1]
        return {(max(end for end in ends if end < first), first) for first in epoch_starts}

    def starts(self, target, crossings):
        """Yield the snapshot files from which the logs lead to the zxid `target` without a gap, newest first.

        The logs are read from newest to oldest, and only as far as needed. If a gap ends the search, `self.gap` describes it. `crossings`
        has the changes of epoch that do not count as gaps.
        """
        candidates = self.empty_tree() + [snapshot for snapshot in self.snapshots if snapshot.zxid <= target]
        next_zxid = target + 1
        self.gap = ""
        for first, last in self.newest_first():
            if first > target:
                continue
            if not adjoins(min(last, target), next_zxid, crossings):
                self.gap = describe_gap(last, next_zxid)
                break
            next_zxid = first
            while candidates and candidates[-1].zxid >= first - 1:
                snapshot = candidates.pop()
                if snapshot.zxid <= last:
                    yield snapshot
        if candidates and adjoins(candidates[-1].zxid, next_zxid, crossings):
            yield candidates[-1]
        elif candidates and candidates[-1].path:
            self.gap = self.gap or describe_gap(candidates[-1].zxid, next_zxid)

    def empty_tree(self):
        """Return a list with a placeholder for an empty snapshot if the logs go back to the very first transaction, or an empty list.

        A new ZooKeeper 3.4 server has not written any snapshot file yet. The placeholder has no path.
        """
        first = next((transaction for log in self.logs[:1] for transaction in transactions(log)), None)
        return [DataFile(0, "", 0, first.time_ms)] if first and first.zxid in (1, (1 << 32) + 1) else []

    def replayed(self, snapshot, target, crossings):
        """Yield the Transactions from a snapshot file's zxid up to the zxid `target`.

        The transaction in the file's name is included, because the file may contain only part of it.

        Raises:
            Unusable: The logs have a gap before `target`. The changes of epoch in `crossings` do not count as gaps.
        """
        previous = snapshot.zxid
        min_zxid = max([0] + [log.zxid for log in self.logs if log.zxid <= snapshot.zxid])
        for transaction in self.transactions_from(min_zxid):
            is_first = transaction.zxid == previous == snapshot.zxid
            if is_first or (previous < target and adjoins(previous, transaction.zxid, crossings)):
                previous = transaction.zxid
                yield transaction
        if previous != target:
            raise Unusable(describe_gap(previous, target + 1))


def adjoins(zxid, next_zxid, crossings):
    """Return whether `next_zxid` directly follows `zxid`, either within an epoch or across one of the changes of epoch in `crossings`."""
    return zxid + 1 == next_zxid or (zxid, next_zxid) in crossings


def describe_gap(zxid, next_zxid):
    """Return the error message for a gap between two zxids. If `next_zxid` is the first of its epoch, the gap is a change of leader."""
    if next_zxid & 0xFFFFFFFF == 1:
        return "the change of leader after zxid 0x%x is not confirmed" % zxid
    return "the log has a gap, is damaged or has an unknown format after zxid 0x%x" % zxid
