# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the whole topology.

A walk is no snapshot, so whatever changes meanwhile is read again, with the objects that it names or that name it. For that, each node's
key and references are kept, tightly packed. Its data are not.
"""

import array
import collections
import time

from nsdb_kinds import UUID, describe, is_object, table_entry

MAX_PASSES = 4
MAX_QUICK_PASSES = 8
BUCKETS = 4096
# Objects a second. A reading that would have to be quicker is not begun; the controller then allows more time.
SLOWEST_RATE = 500


class NeedsMoreTime(ValueError):
    pass


class KeySet(object):
    """A set of keys that takes little more memory than their text. Python's own takes four to seven times as much."""

    def __init__(self, keys=()):
        self.buckets = collections.defaultdict(lambda: bytearray(b"\n"))
        for key in keys:
            self.add(key)

    def add(self, key):
        """It must not be in the set yet."""
        self.bucket_of(key).extend(key.encode("utf-8") + b"\n")

    def bucket_of(self, key):
        return self.buckets[hash(key) % BUCKETS]

    def __contains__(self, key):
        return b"\n" + key.encode("utf-8") + b"\n" in self.bucket_of(key)

    def __iter__(self):
        return (key for bucket in list(self.buckets.values()) for key in bucket.decode("utf-8").split("\n")[1:-1])

    def __len__(self):
        return sum(bucket.count(b"\n") - 1 for bucket in self.buckets.values())

    def discard(self, key):
        bucket = self.bucket_of(key)
        bucket[:] = bucket.replace(b"\n" + key.encode("utf-8") + b"\n", b"\n")


class References(object):
    """Which node names which ID, as fingerprints. If two collide, a node is needlessly read again."""

    def __init__(self):
        self.keys = array.array("I")
        self.ids = array.array("I")

    def add(self, key, ids):
        for identity in ids:
            self.keys.append(fingerprint(key))
            self.ids.append(fingerprint(identity))

    def keys_naming(self, ids):
        """The fingerprints of the keys of the nodes that name one of these IDs."""
        wanted = set(map(fingerprint, ids))
        return {self.keys[position] for position, identity in enumerate(self.ids) if identity in wanted}


def fingerprint(text):
    return hash(text) & 0xFFFFFFFF


class FullSnapshot(object):
    """It outlasts a connection, so another server can finish it."""

    def __init__(self, journal, tree):
        self.journal = journal
        self.first_zxid = tree.zookeeper.zxid
        self.counted = tree.count()
        self.listed = collections.OrderedDict()  # a KeySet by kind
        self.stale = {}  # for each kind that was read once, the keys to read in the next pass
        self.references = References()
        self.late_writes = {}  # by kind and key, the last transaction of the objects that were written during the reading
        self.changing = set()  # IDs of the objects that this pass found written or deleted
        self.named_by_changing = set()
        self.related = set()  # IDs of the objects that the last pass found changing, and those that they name
        self.unlisted = set()  # IDs that changing objects name, and that no listing had
        self.overlaps_writes = False

    def summary(self):
        """Its part of the header."""
        listed = collections.OrderedDict((name, len(keys)) for name, keys in self.listed.items())
        for name, count in self.counted.items():
            listed.setdefault(name, count)
        return {"listed": listed, "changing": sorted(self.changing), "overlaps_writes": self.overlaps_writes}

    def read(self, tree):
        """Print all nodes. Raises NeedsMoreTime, and the errors of the session."""
        left_s = tree.zookeeper.deadline - time.time()
        objects = sum(self.counted.values())
        if not self.listed and objects > left_s * SLOWEST_RATE:
            raise NeedsMoreTime("%d objects need more time" % objects)
        self.read_in_passes(tree, left_s)
        if tree.zookeeper.zxid != self.first_zxid and tree.count() != self.counted:
            self.overlaps_writes = True

    def read_in_passes(self, tree, left_s):
        """Read again until a pass meets no write. In a busy cloud each listing meets one, so the later passes do without."""
        last_listing, last_pass = time.time() + left_s / 2, time.time() + left_s * 3 / 4
        start_zxid = self.first_zxid
        for number in range(MAX_PASSES + MAX_QUICK_PASSES):
            lists_all = number == 0 or (number < MAX_PASSES and time.time() < last_listing)
            if lists_all:
                # All kinds are listed before any is read. Otherwise a rule could vanish unnoticed after its chain was read.
                self.list_nodes(tree)
            else:
                self.look_for_unlisted(tree)
                self.list_related_tables(tree)
            self.read_nodes(tree)
            # Without a listing, even a pass that meets no write can come upon an earlier one, and lack the objects that it created.
            is_consistent_snapshot = lists_all and tree.zookeeper.zxid == start_zxid
            # The first pass cannot tell what was created after it had listed.
            if is_consistent_snapshot or (number and not self.changing):
                self.changing = set()
                return
            self.overlaps_writes = self.overlaps_writes or bool(self.changing)
            self.mark_related()
            if time.time() > last_pass or number == MAX_PASSES + MAX_QUICK_PASSES - 1:
                return
            start_zxid = tree.zookeeper.zxid
            self.changing, self.named_by_changing = set(), set()

    def look_for_unlisted(self, tree):
        """Queue the objects that are newer than the last listing, as far as others name them."""
        for kind in tree.kinds:
            if not is_object(kind) or len(kind.open_steps) > 1:
                continue
            for key, node in tree.nodes(kind, self.unlisted):
                if node is not None:
                    self.note_new(kind, key)

    def list_related_tables(self, tree):
        """A port comes and goes together with its entries in its network's tables."""
        networks = {key for key in self.related if key in self.listed["Network"]}
        for kind in tree.kinds:
            if kind.decode is not table_entry:
                continue
            earlier = {key for key in self.listed[kind.name] if key.partition("/")[0] in networks}
            keys = set(tree.keys(kind, [(network,) for network in networks]))
            for key in earlier - keys:
                self.note_deleted(kind, key)
            for key in keys - earlier:
                self.note_new(kind, key)

    def note_new(self, kind, key):
        self.listed[kind.name].add(key)
        self.stale[kind.name].add(key)

    def list_nodes(self, tree):
        """List every kind anew. Withdraw the nodes that have gone since the last pass, and queue the new ones for reading."""
        listings = {}
        for kind in tree.kinds:
            keys = KeySet(tree.keys(kind, listings=listings))
            earlier = self.listed.get(kind.name, ())
            self.listed[kind.name] = keys
            for key in earlier:
                if key not in keys:
                    self.note_deleted(kind, key)
            was_read_before = kind.name in self.stale  # otherwise all of it is read anyway
            if was_read_before:
                self.stale[kind.name].update(key for key in keys if key not in earlier)

    def read_nodes(self, tree):
        """Print the nodes that are new or stale."""
        for kind in tree.kinds:
            for key, node in tree.nodes(kind, self.stale.get(kind.name, self.listed[kind.name])):
                if node is None:
                    self.note_deleted(kind, key)
                else:
                    self.print_node(kind, key, node)
            self.stale[kind.name] = set()

    def print_node(self, kind, key, node):
        text = self.journal.add(kind, key, node, describe(kind, key, node.data))
        # Tables and states come and go, and nothing refers to them.
        if not is_object(kind):
            return
        named = set(UUID.findall(text))
        self.references.add(key, named - {key})
        if node.zxid > self.late_writes.get((kind.name, key), self.first_zxid):
            self.late_writes[kind.name, key] = node.zxid
            self.changing.update(UUID.findall(key)[-1:])
            self.named_by_changing.update(named)

    def note_deleted(self, kind, key):
        self.journal.withdraw(kind, key)
        self.listed[kind.name].discard(key)
        if kind.name in self.stale and key in self.stale[kind.name]:
            self.stale[kind.name] = self.stale[kind.name] - {key}  # a copy, because the set may be being read
        if is_object(kind):
            self.changing.update(UUID.findall(key)[-1:])

    def mark_related(self):
        """Mark the nodes as stale that name a changing object, or that one names."""
        if not self.changing:
            return
        naming = self.references.keys_naming(self.changing)
        self.related = related = self.changing | self.named_by_changing
        self.unlisted = set(related)
        for name, keys in self.listed.items():
            for key in keys:
                steps = key.split("/")
                if fingerprint(key) in naming or not related.isdisjoint(steps):
                    self.stale[name].add(key)
                    self.unlisted.difference_update(steps)
        # What they name may be newer than the listing.
        self.changing.update(self.unlisted)
