# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print MidoNet's tree as of one zxid, and what its last transactions changed.

1. The older transactions are reduced to the last version of each node. The newer ones, the window, are kept apart.
2. The snapshot streams past. A node that no transaction touches is printed at once.
3. The window is applied, and each node's former value is printed as history.

Only the places of data in the log are kept in memory. Nodes of no known kind are never decoded.
"""

import collections
import re

from nsdb_kinds import OF_NAMES, describe, kind_of, last_writer, presence
from nsdb_tree import key_of
from zookeeper_client import CLOSE_SESSION
from zookeeper_files import Unusable, loaded, operations, snapshot_nodes

MAX_NODES_IN_LOG = 280000
MAX_WRITERS = 600000
BYTES_PER_OPERATION = 1200
# Agents rewrite these all the time, and no packet depends on them.
STATUS_REPORTS = ("HostState", "Interface", "BgpStatus", "ContainerStatus")
NEUTRONS = re.compile(br"/(neutron/|models/(Neutron|SecurityGroup|FloatingIp))")
BY_NEUTRON = 0x102

# owner: as in an Operation. is_new: the snapshot has no older node with its path.
Version = collections.namedtuple("Version", "data zxid mtime_ms version owner is_new")
# A transaction's operations on known nodes. ending: "expired" or "closed" if it ends its session. writer: MidoNet's ZoomOwner.
Step = collections.namedtuple("Step", "zxid time_ms operations session ending writer weight")


class Provenance(object):
    """The nodes in which 5.x notes who wrote each object. There are as many as objects, but few differ, and only a path's hash is kept."""

    def __init__(self, root):
        self.folder = root + b"/objects/"
        self.by_hash = {}
        self.distinct = {}

    def add(self, path, data, is_newer):
        has_place = is_newer if hash(path) in self.by_hash else len(self.by_hash) < MAX_WRITERS
        if has_place:
            self.by_hash[hash(path)] = self.distinct.setdefault(data, data)

    def of(self, kind, key):
        return last_writer(self.by_hash.get(hash(self.folder + (kind.name + "/" + key).encode("utf-8")), b""))


class Replay(object):
    """All methods raise Unusable and EnvironmentError."""

    def __init__(self, journal, layout, snapshot):
        self.journal = journal
        self.generation, root, kinds, landmark = layout
        self.root = root.encode("utf-8")
        self.kinds = kinds + [kind_of("", landmark[1:], decode=presence)]
        # The empty group tells which kind has matched. One around the whole pattern would be entered for each kind that is tried.
        patterns = "|".join("%s()" % kind.pattern.replace("?", "").replace("*", "[^/]+") for kind in self.kinds)
        self.match = re.compile(re.escape(self.root) + (r"/(?:%s)\Z" % patterns).encode("ascii")).match
        self.snapshot = snapshot
        self.provenance = Provenance(self.root)
        self.nodes = {}  # by path, a Version; None if it was deleted
        self.window = collections.deque()
        self.ended = set()  # sessions
        self.listed = collections.OrderedDict((kind.name, 0) for kind in kinds)
        self.has_landmark = False
        self.zxid = snapshot.zxid
        self.history_zxid = snapshot.zxid  # the history is whole after this transaction
        self.history_ms = snapshot.mtime_ms  # and from this time
        self.last_ms = snapshot.mtime_ms

    def read_log(self, log, since_ms, budget):
        """room: for the window, in bytes. If that is too little, the history begins later."""
        self.history_ms = max(self.history_ms, since_ms)
        for transaction in log:
            self.zxid, self.last_ms = transaction.zxid, transaction.time_ms
            step = self.step_of(transaction)
            if not step.operations and not step.ending:
                continue
            self.window.append(step)
            budget -= step.weight
            while self.window and (budget < 0 or self.is_before_history(self.window[0])):
                oldest = self.window.popleft()
                budget += oldest.weight
                self.apply(oldest)
                self.begin_history_after(oldest)
            if len(self.nodes) + len(self.ended) // 8 > MAX_NODES_IN_LOG:
                raise Unusable("the log writes more nodes than fit into the reader's memory")

    def is_before_history(self, step):
        return step.time_ms <= self.history_ms or step.zxid <= self.history_zxid

    def begin_history_after(self, step):
        self.history_zxid = step.zxid
        self.history_ms = max(self.history_ms, step.time_ms)

    def step_of(self, transaction):
        ours = [operation for operation in operations(transaction) if operation.path.startswith(self.root)]
        known = [operation for operation in ours if self.match(operation.path)]
        ending = ""
        if transaction.type == CLOSE_SESSION:
            ending = "closed" if transaction.cxid else "expired"
        writer = self.note_writer(transaction, ours)
        weight = sum(map(self.weight_of, known)) or BYTES_PER_OPERATION
        return Step(transaction.zxid, transaction.time_ms, known, transaction.session, ending, writer, weight)

    def weight_of(self, operation):
        """For the memory that an operation takes in the window, and the time to decode its data."""
        is_decoded = operation.data and self.kind_at(operation.path).name not in STATUS_REPORTS
        return BYTES_PER_OPERATION + (operation.data.size if is_decoded else 0)

    def note_writer(self, transaction, ours):
        """Returns who wrote, if known. 5.x notes that only when it changes, and 2015.06 never. Only Neutron writes its copies."""
        note = b""
        for path, data, _version, _owner in ours:
            if data and path.startswith(self.provenance.folder):
                start = data.offset - transaction.offset
                note = transaction.body[start : start + data.size]
                self.provenance.add(path, note, is_newer=True)
        if any(NEUTRONS.match(operation.path, len(self.root)) for operation in ours):
            return BY_NEUTRON
        return last_writer(note).get("owner") if note else None

    def apply(self, step):
        if step.ending:
            self.ended.add(step.session)
        for path, data, version, owner in step.operations:
            former = self.nodes.get(path)
            if data is None and former and former.is_new:
                del self.nodes[path]
            elif data is None:
                self.nodes[path] = None
            elif owner is None and former:
                self.nodes[path] = Version(data, step.zxid, step.time_ms, version, former.owner, former.is_new)
            else:
                is_new = owner is not None and path not in self.nodes and step.zxid > self.snapshot.zxid
                self.nodes[path] = Version(data, step.zxid, step.time_ms, version, owner, is_new)

    def living(self, path):
        """A node's Version, or None. One whose owner is still unknown was gone when the snapshot got to it."""
        node = self.nodes.get(path)
        return node if node and node.owner is not None and node.owner not in self.ended else None

    def read_snapshot(self):
        touched = {operation.path for step in self.window for operation in step.operations}
        ending = {step.session for step in self.window if step.ending}
        for path, data, (created, zxid, mtime_ms, version, owner, children_zxid, _next) in snapshot_nodes(self.snapshot):
            if zxid > self.zxid or children_zxid > self.zxid:
                raise Unusable("%s is damaged, or newer than the log" % self.snapshot.path)
            if path.startswith(self.provenance.folder):
                self.provenance.add(path, data, is_newer=False)
                continue
            kind = self.kind_at(path)
            if created > self.snapshot.zxid or not kind:
                continue
            node = Version(data, zxid, mtime_ms, version, owner, False)
            if path in self.nodes:
                self.complete(path, owner)
            elif path in touched or owner in ending:
                self.nodes[path] = node
            elif owner not in self.ended:
                self.print_node(kind, path, node)

    def complete(self, path, owner):
        node = self.nodes[path]
        if node and node.owner is None:
            self.nodes[path] = node._replace(owner=owner)

    def print_window(self):
        """Print the history, and then the nodes that it or the older log has touched."""
        owned = collections.defaultdict(set)
        for path, node in self.nodes.items():
            if node and node.owner:
                owned[node.owner].add(path)
        while self.window:
            step = self.window.popleft()
            for operation in step.operations:
                if operation.owner:
                    owned[operation.owner].add(operation.path)
            self.print_step(step, owned.pop(step.session, ()) if step.ending else ())
        for path in self.nodes:
            if self.living(path):
                self.print_node(self.kind_at(path), path, self.nodes[path])

    def print_step(self, step, ephemerals):
        firsts = {operation.path: operation for operation in reversed(step.operations)}
        before = {path: self.living(path) for path in ephemerals or firsts}
        self.apply(step)
        # The time of a snapshot's file is by another clock than the log's. Here it shows if the snapshot was finished later.
        if not all(precedes(before[path], operation, step) for path, operation in firsts.items()):
            self.begin_history_after(step)
            return
        for path, former in before.items():
            self.print_write(step, path, former, self.living(path))

    def print_write(self, step, path, former, node):
        kind = self.kind_at(path)
        if not kind.name or kind.name in STATUS_REPORTS:
            return
        key = key_of(kind, path.decode("utf-8", "replace"))
        old, new = (version and fields_of(kind, key, version) for version in (former, node))
        if old != new:
            entry = undo_entry(kind, old, new)
            entry.update(type=kind.name, zxid=step.zxid, time=step.time_ms, owner=step.writer, state=step.ending, at=(old or new)["at"])
            self.journal.add_history(entry)

    def print_node(self, kind, path, node):
        if not kind.name:
            self.has_landmark = True
            return
        self.listed[kind.name] += 1
        key = key_of(kind, path.decode("utf-8", "replace"))
        self.journal.add(kind, key, node, fields_of(kind, key, node))

    def kind_at(self, path):
        match = self.match(path)
        return match and self.kinds[match.lastindex - 1]

    def writers(self, objects):
        """As Tree.writers()."""
        return [self.provenance.of(kind, key) for kind, key in objects]


def precedes(former, operation, step):
    """Whether a node was in a state to which this operation can have been applied."""
    is_creation = operation.owner is not None
    return former is None if is_creation else former is not None and former.zxid < step.zxid


def fields_of(kind, key, node):
    return describe(kind, key, key.rpartition("/")[2].encode("utf-8") if kind.decode in OF_NAMES else loaded(node.data))


def undo_entry(kind, old, new):
    """The least that turns the new fields back into the old ones. None stands for a node or a field that does not exist."""
    if new is None:
        return {"deleted": old}
    if old is None:
        return {"created": new if kind.decode in OF_NAMES else {}}
    former = {name: old.get(name) for name in set(old) | set(new) if old.get(name) != new.get(name)}
    kept = {}  # of a list, how many elements at its beginning and its end are the same
    for name, elements in list(former.items()):
        if isinstance(elements, list) and isinstance(new.get(name), list):
            head = common_length(elements, new[name])
            tail = common_length(elements[head:][::-1], new[name][head:][::-1])
            former[name] = elements[head : len(elements) - tail]
            kept[name] = [head, tail]
    return {"former": former, "kept": kept}


def common_length(one, other):
    return next((position for position, pair in enumerate(zip(one, other)) if pair[0] != pair[1]), min(len(one), len(other)))
