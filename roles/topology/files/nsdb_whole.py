# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the full topology from a live ZooKeeper.

Walking the tree is not atomic. Any object that changes meanwhile is therefore read again, along with the objects that it refers to or that
refer to it. To allow this, each node's key and references are kept in a compact form, but its data is not.
"""

import array
import collections
import time

from nsdb_kinds import BRIDGE_FOLDERS, UUID, decode_node, is_object, table_entry

MAX_PASSES = 4
MAX_QUICK_PASSES = 8
BUCKETS = 4096
# In objects per second. A read that would have to be faster than this is not started; the controller then allows more time.
SLOWEST_RATE = 500


class NeedsMoreTime(ValueError):
    """The error raised when the topology is too large to read before the deadline."""

    pass


class KeySet(object):
    """A set of keys that takes little more memory than their text. Python's own takes four to seven times as much."""

    def __init__(self, keys=()):
        self.buckets = collections.defaultdict(lambda: bytearray(b"\n"))
        for key in keys:
            self.add(key)

    def add(self, key):
        """Add a key, which must not be in the set yet."""
        self.bucket_of(key).extend(key.encode("utf-8") + b"\n")

    def bucket_of(self, key):
        """Return the bytearray that a key hashes to. Every key in it has a newline on both sides."""
        return self.buckets[hash(key) % BUCKETS]

    def __contains__(self, key):
        return b"\n" + key.encode("utf-8") + b"\n" in self.bucket_of(key)

    def __iter__(self):
        return (key for bucket in list(self.buckets.values()) for key in bucket.decode("utf-8").split("\n")[1:-1])

    def __len__(self):
        return sum(bucket.count(b"\n") - 1 for bucket in self.buckets.values())

    def discard(self, key):
        """Remove a key if it is in the set."""
        bucket = self.bucket_of(key)
        bucket[:] = bucket.replace(b"\n" + key.encode("utf-8") + b"\n", b"\n")


class References(object):
    """A compact index of which nodes refer to which UUIDs.

    It only stores 32-bit fingerprints. A collision merely causes a node to be read again needlessly.
    """

    def __init__(self):
        self.keys = array.array("I")
        self.ids = array.array("I")

    def add(self, key, ids):
        """Record that the node with this key refers to these UUIDs."""
        for identity in ids:
            self.keys.append(fingerprint(key))
            self.ids.append(fingerprint(identity))

    def keys_naming(self, ids):
        """Return the fingerprints of the keys of all nodes that refer to any of these UUIDs."""
        wanted = set(map(fingerprint, ids))
        return {self.keys[position] for position, identity in enumerate(self.ids) if identity in wanted}


def fingerprint(text):
    """Return a 32-bit hash of a key or UUID."""
    return hash(text) & 0xFFFFFFFF


class FullSnapshot(object):
    """A read of the full topology. Its state outlives the connection, so the read can be resumed on another server."""

    def __init__(self, journal, tree):
        self.journal = journal
        self.first_zxid = tree.zookeeper.zxid
        self.counted = tree.count()
        self.listed = collections.OrderedDict()  # a KeySet by kind
        self.stale = {}  # for each kind that was read once, the keys to read in the next pass
        self.references = References()
        self.late_writes = {}  # by kind and key, the last transaction of the objects that were written during the read
        self.changing = set()  # IDs of the objects that this pass found written or deleted
        self.named_by_changing = set()
        self.related = set()  # IDs of the objects that the last pass found changing, and those that they name
        self.unlisted = set()  # IDs that changing objects name, and that no listing had
        self.overlaps_writes = False

    def summary(self):
        """Return the snapshot's fields for the output header.

        Returns:
            A dict with "listed" (node counts by kind), "changing" (the UUIDs of objects that were still changing) and "overlaps_writes"
            (whether the topology changed during the read).
        """
        listed = collections.OrderedDict((name, len(keys)) for name, keys in self.listed.items())
        for name, count in self.counted.items():
            listed.setdefault(name, count)
        return {"listed": listed, "changing": sorted(self.changing), "overlaps_writes": self.overlaps_writes}

    def read(self, tree):
        """Print all nodes, and record whether the topology changed meanwhile. Errors of the ZooKeeper session are passed on.

        Raises:
            NeedsMoreTime: The read has not started yet, and there are too many objects for the time left.
        """
        left_s = tree.zookeeper.deadline - time.time()
        object_count = sum(self.counted.values())
        if not self.listed and object_count > left_s * SLOWEST_RATE:
            raise NeedsMoreTime("%d objects need more time" % object_count)
        self.read_in_passes(tree, left_s)
        if tree.zookeeper.zxid != self.first_zxid and tree.count() != self.counted:
            self.overlaps_writes = True

    def read_in_passes(self, tree, left_s):
        """Read all nodes, then reread the changed ones until a pass finds no change, or the passes or the time run out.

        In a busy cloud, every full listing overlaps a write. After MAX_PASSES, or half of the remaining time `left_s`, the passes therefore
        skip the listing and only follow references.
        """
        listing_deadline = time.time() + left_s / 2
        pass_deadline = time.time() + left_s * 3 / 4
        start_zxid = self.first_zxid
        for number in range(MAX_PASSES + MAX_QUICK_PASSES):
            lists_all = number == 0 or (number < MAX_PASSES and time.time() < listing_deadline)
            if lists_all:
                # All kinds are listed before any is read. Otherwise a rule could vanish unnoticed after its chain was read.
                self.list_nodes(tree)
            else:
                self.look_for_unlisted(tree)
                self.list_related_tables(tree)
            self.read_nodes(tree)
            # An unchanged zxid is not enough without a listing: the pass may see an earlier write, but miss the objects that it created.
            is_consistent_snapshot = lists_all and tree.zookeeper.zxid == start_zxid
            # Finding no change is not enough in the first pass, which cannot see objects that were created after its listing.
            if is_consistent_snapshot or (number > 0 and not self.changing):
                self.changing = set()
                return
            self.overlaps_writes = self.overlaps_writes or bool(self.changing)
            self.mark_related()
            if time.time() > pass_deadline or number == MAX_PASSES + MAX_QUICK_PASSES - 1:
                return
            start_zxid = tree.zookeeper.zxid
            self.changing, self.named_by_changing = set(), set()

    def look_for_unlisted(self, tree):
        """Queue the objects that changed objects refer to, but that were created after the last listing.

        A reference does not show its target's kind, so each UUID is tried with every kind of object whose key is a single UUID.
        """
        for kind in tree.kinds:
            if not is_object(kind) or len(kind.open_steps) > 1:
                continue
            for key, node in tree.nodes(kind, self.unlisted):
                if node is not None:
                    self.note_new(kind, key)

    def list_related_tables(self, tree):
        """List the MAC and ARP tables of the networks involved in a change again, because a port's entries come and go with the port."""
        networks = {key for key in self.related if key in self.listed.get("Network", ())}
        for kind in tree.kinds:
            if kind.decode is not table_entry and kind.name not in BRIDGE_FOLDERS:
                continue
            old_keys = {key for key in self.listed[kind.name] if key.partition("/")[0] in networks}
            keys = set(tree.keys(kind, [(network,) for network in networks]))
            for key in old_keys - keys:
                self.note_deleted(kind, key)
            for key in keys - old_keys:
                self.note_new(kind, key)

    def note_new(self, kind, key):
        """Add a newly found node to the listing, and queue it to be read."""
        self.listed[kind.name].add(key)
        self.stale[kind.name].add(key)

    def list_nodes(self, tree):
        """List the nodes of every kind. Withdraw the nodes that were deleted since the last pass, and queue the new ones to be read."""
        listings = {}
        for kind in tree.kinds:
            keys = KeySet(tree.keys(kind, listings=listings))
            old_keys = self.listed.get(kind.name, ())
            self.listed[kind.name] = keys
            for key in old_keys:
                if key not in keys:
                    self.note_deleted(kind, key)
            was_read_before = kind.name in self.stale  # otherwise all of it is read anyway
            if was_read_before:
                self.stale[kind.name].update(key for key in keys if key not in old_keys)

    def read_nodes(self, tree):
        """Fetch and print the queued nodes of each kind, or all its nodes if the kind has not been read yet."""
        for kind in tree.kinds:
            for key, node in tree.nodes(kind, self.stale.get(kind.name, self.listed[kind.name])):
                if node is None:
                    self.note_deleted(kind, key)
                else:
                    self.print_node(kind, key, node)
            self.stale[kind.name] = set()

    def print_node(self, kind, key, node):
        """Print a node. For an object, also index its references, and mark it as changing if it shows a new write since the read began."""
        text = self.journal.add(kind, key, node, decode_node(kind, key, node.data))
        # Tables and states come and go, and nothing refers to them.
        if not is_object(kind):
            return
        referenced_ids = set(UUID.findall(text))
        self.references.add(key, referenced_ids - {key})
        if node.zxid > self.late_writes.get((kind.name, key), self.first_zxid):
            self.late_writes[kind.name, key] = node.zxid
            self.changing.update(UUID.findall(key)[-1:])
            self.named_by_changing.update(referenced_ids)

    def note_deleted(self, kind, key):
        """Remove a deleted node from the output, the listing and the queue. If it was an object, mark its UUID as changing."""
        self.journal.withdraw(kind, key)
        self.listed[kind.name].discard(key)
        if kind.name in self.stale and key in self.stale[kind.name]:
            self.stale[kind.name] = self.stale[kind.name] - {key}  # a copy, as read_nodes() may be iterating over the set
        if is_object(kind):
            self.changing.update(UUID.findall(key)[-1:])

    def mark_related(self):
        """Queue the changing objects for the next pass, along with the nodes that refer to them or that they refer to."""
        if not self.changing:
            return
        referrers = self.references.keys_naming(self.changing)
        self.related = related = self.changing | self.named_by_changing
        self.unlisted = set(related)
        for name, keys in self.listed.items():
            for key in keys:
                steps = key.split("/")
                if fingerprint(key) in referrers or not related.isdisjoint(steps):
                    self.stale[name].add(key)
                    self.unlisted.difference_update(steps)
        # A referenced ID that no listing had may belong to an object that was created since.
        self.changing.update(self.unlisted)
