# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print MidoNet's tree as of one zxid, and what its last transactions changed.

1. The older transactions are reduced to the last version of each node. The newer ones, the window, are kept apart.
2. The snapshot file is read as a stream. A node that no transaction touches is printed at once.
3. The window is applied, and each node's former value is printed as history.

Data from the log is not kept in memory, only its position in the file. Nodes of no known kind are never decoded.
"""

import collections
import re

from nsdb_kinds import BRIDGE_FOLDERS, NAME_DECODERS, OLD_TABLES, ROUTER_TABLES, ZOOM, decode_node, key_of, kind_of, last_writer, presence
from zookeeper_client import CLOSE_SESSION
from zookeeper_files import Unusable, load_data, operations, snapshot_nodes

MAX_NODES_IN_LOG = 280000
MAX_WRITERS = 600000
BYTES_PER_OPERATION = 1200
# These are no change of the configuration: agents rewrite them all the time, or they are folders that come and go with their device.
STATUS_REPORTS = ("HostState", "Interface", "BgpStatus", "ContainerStatus", "VtepState", "VtepConfig", "FloodingProxy")
STATUS_REPORTS += ROUTER_TABLES + BRIDGE_FOLDERS
OLD_TABLE_NAMES = frozenset(kind.name for kind in OLD_TABLES)
NEUTRON_PATH = re.compile(br"/(neutron/|zoom/0/models/(Neutron|SecurityGroup|FloatingIp))")
BY_NEUTRON = 0x102

# One version of a node. owner: as in an Operation. is_new: the snapshot file has no older node with this path.
Version = collections.namedtuple("Version", "data zxid mtime_ms version owner is_new")
# A transaction's operations on known nodes. ending: "expired" or "closed" if it ends its session. writer: MidoNet's ZoomOwner.
# weight: its cost in bytes against the window's budget.
Step = collections.namedtuple("Step", "zxid time_ms operations session ending writer weight")


class Provenance(object):
    """The data of the nodes in which 5.x records who wrote each object.

    There is one such node for every object, but few distinct values. To save memory, equal values are shared, and only the hash of each
    path is kept.
    """

    def __init__(self, root):
        self.folder = root + ("/" + ZOOM + "objects/").encode("ascii")
        self.by_hash = {}
        self.distinct = {}

    def add(self, path, data, is_newer):
        """Store a provenance node's data. A known path is only overwritten if `is_newer`, and at most MAX_WRITERS paths are kept."""
        should_store = is_newer if hash(path) in self.by_hash else len(self.by_hash) < MAX_WRITERS
        if should_store:
            self.by_hash[hash(path)] = self.distinct.setdefault(data, data)

    def writer_of(self, kind, key):
        """Return an object's last writer in the form of last_writer(), or {} if it is not known."""
        return last_writer(self.by_hash.get(hash(self.folder + (kind.name + "/" + key).encode("utf-8")), b""))


class Replay(object):
    """A replay of the transaction log on top of one snapshot file.

    Call read_log(), read_snapshot() and, if `has_landmark` is set then, print_window(). They may raise Unusable or EnvironmentError.

    Args:
        layout: An entry of nsdb_kinds.layouts().
        snapshot: The DataFile to start from.
    """

    def __init__(self, journal, layout, snapshot):
        self.journal = journal
        self.generation, root, kinds, landmark = layout
        self.root = root.encode("utf-8")
        self.landmark = self.root + landmark.encode("ascii")
        # The landmark is a folder that proves that the tree has this layout. It is matched as an extra kind without a name.
        self.kinds = kinds + [kind_of("", landmark[1:], decode=presence)]
        # The empty group after each pattern identifies the kind that matched. A group around the pattern would be slower, because it
        # would be entered for every kind that is tried.
        patterns = "|".join("%s()" % kind.pattern.replace("?", "").replace("*", "[^/]+") for kind in self.kinds)
        self.match = re.compile(re.escape(self.root) + (r"/(?:%s)\Z" % patterns).encode("ascii")).match
        self.snapshot = snapshot
        self.provenance = Provenance(self.root)
        self.nodes = {}  # by path, a Version; None if it was deleted
        self.window = collections.deque()
        self.ended_sessions = set()
        self.listed = collections.OrderedDict((kind.name, 0) for kind in kinds)
        self.has_landmark = False
        self.zxid = snapshot.zxid
        self.history_zxid = snapshot.zxid  # history is complete after this transaction
        self.history_ms = snapshot.mtime_ms  # and from this time
        self.last_ms = snapshot.mtime_ms

    def read_log(self, log, since_ms, budget):
        """Read the transactions, applying the older ones at once and keeping the newer ones in the history window.

        Args:
            log: The Transactions, oldest first.
            since_ms: The Unix time at which the history should begin.
            budget: The size limit of the window in bytes. If it is exceeded, the history begins later.

        Raises:
            Unusable: The log touches too many nodes to hold in memory.
        """
        self.history_ms = max(self.history_ms, since_ms)
        for transaction in log:
            self.zxid = transaction.zxid
            self.last_ms = transaction.time_ms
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
            if len(self.nodes) + len(self.ended_sessions) // 8 > MAX_NODES_IN_LOG:
                raise Unusable("the log writes more nodes than fit into the reader's memory")

    def is_before_history(self, step):
        """Return whether a Step is too old, by time or by zxid, to be part of the history."""
        return step.time_ms <= self.history_ms or step.zxid <= self.history_zxid

    def begin_history_after(self, step):
        """Move the start of the history to just after this Step."""
        self.history_zxid = step.zxid
        self.history_ms = max(self.history_ms, step.time_ms)

    def step_of(self, transaction):
        """Reduce a Transaction to a Step, which has only its operations on known kinds of MidoNet node.

        A session that ends without a client's request ID (cxid) was expired by the server.
        """
        under_root = [operation for operation in operations(transaction) if operation.path.startswith(self.root)]
        known = [operation for operation in under_root if self.match(operation.path)]
        ending = ""
        if transaction.type == CLOSE_SESSION:
            ending = "closed" if transaction.cxid else "expired"
        writer = self.note_writer(transaction, under_root)
        weight = sum(map(self.weight_of, known)) or BYTES_PER_OPERATION
        return Step(transaction.zxid, transaction.time_ms, known, transaction.session, ending, writer, weight)

    def weight_of(self, operation):
        """Estimate an operation's cost in bytes: a fixed amount for its memory in the window, plus any data that has to be decoded."""
        is_decoded = operation.data and self.kind_at(operation.path).name not in STATUS_REPORTS
        return BYTES_PER_OPERATION + (operation.data.size if is_decoded else 0)

    def note_writer(self, transaction, under_root):
        """Store the provenance nodes that a transaction writes, and return its writer (MidoNet's ZoomOwner), or None if unknown.

        5.x only records the writer when it changes, and 2015.06 never does. But a write to a copy of a Neutron object can only come from
        Neutron. `under_root` has the transaction's operations below MidoNet's root path.
        """
        provenance = b""
        for path, data, _version, _owner in under_root:
            if data and path.startswith(self.provenance.folder):
                start = data.offset - transaction.offset
                provenance = transaction.body[start : start + data.size]
                self.provenance.add(path, provenance, is_newer=True)
        if any(NEUTRON_PATH.match(operation.path, len(self.root)) for operation in under_root):
            return BY_NEUTRON
        return last_writer(provenance).get("owner") if provenance else None

    def apply(self, step):
        """Apply a Step to the node versions in memory, and record the end of its session if it ends one.

        An operation without data is a deletion. It leaves None behind to hide the node in the snapshot file, unless the node is too new to
        be in that file. An operation without an owner is an update, which keeps the node's owner.
        """
        if step.ending:
            self.ended_sessions.add(step.session)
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

    def live_version(self, path):
        """Return the current Version of a node in memory, or None if the node does not exist or its session has ended.

        Only valid after read_snapshot(). A node whose owner is still unknown then was deleted before ZooKeeper could write it to the
        snapshot file.
        """
        node = self.nodes.get(path)
        return node if node and node.owner is not None and node.owner not in self.ended_sessions else None

    def read_snapshot(self):
        """Read the snapshot file, printing the nodes that the log does not touch and keeping the others for print_window().

        ZooKeeper keeps serving while it writes a snapshot file. Nodes that were created in that time are skipped, because the log has them.

        Raises:
            Unusable: The file is damaged, or has changes beyond the end of the log.
        """
        touched = {operation.path for step in self.window for operation in step.operations}
        ending_sessions = {step.session for step in self.window if step.ending}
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
            # A tree of 2015.06 has the same paths, and nothing may be printed until it is clear that this is none.
            must_wait = kind.name in OLD_TABLE_NAMES and not self.has_landmark
            if path in self.nodes:
                self.fill_in_owner(path, owner)
            elif path in touched or owner in ending_sessions or must_wait:
                self.nodes[path] = node
            elif owner not in self.ended_sessions:
                self.print_node(kind, path, node)
        if self.landmark in touched or self.live_version(self.landmark):
            self.has_landmark = True

    def fill_in_owner(self, path, owner):
        """Set a node's owning session from the snapshot file if it is still unknown. The log only shows it when a node is created."""
        node = self.nodes[path]
        if node and node.owner is None:
            self.nodes[path] = node._replace(owner=owner)

    def print_window(self):
        """Apply the Steps in the window and print them as history, then print the final version of every node that the log touched."""
        ephemerals = collections.defaultdict(set)
        for path, node in self.nodes.items():
            if node and node.owner:
                ephemerals[node.owner].add(path)
        while self.window:
            step = self.window.popleft()
            for operation in step.operations:
                if operation.owner:
                    ephemerals[operation.owner].add(operation.path)
            self.print_step(step, ephemerals.pop(step.session, ()) if step.ending else ())
        for path in self.nodes:
            if self.live_version(path):
                self.print_node(self.kind_at(path), path, self.nodes[path])

    def print_step(self, step, ephemerals):
        """Apply a Step, and print a history entry for each node that it changes.

        If the step ends a session, `ephemerals` has the paths of that session's ephemeral nodes. Otherwise it is empty.
        """
        first_operations = {operation.path: operation for operation in reversed(step.operations)}
        before = {path: self.live_version(path) for path in ephemerals or first_operations}
        self.apply(step)
        # The snapshot file's mtime and the log's times come from different clocks, so the file may already contain this step. The former
        # values are then unknown, and the history has to start later.
        if not all(precedes(before[path], operation, step) for path, operation in first_operations.items()):
            self.begin_history_after(step)
            return
        for path, former in before.items():
            self.print_write(step, path, former, self.live_version(path))

    def print_write(self, step, path, former, node):
        """Print a history entry if a Step changed a node's decoded fields, except for the landmark folder and STATUS_REPORTS.

        `former` and `node` are the Versions before and after the step, or None where the node does not exist.
        """
        kind = self.kind_at(path)
        if not kind.name or kind.name in STATUS_REPORTS:
            return
        key = key_of(kind, path.decode("utf-8", "replace"))
        old = fields_of(kind, key, former) if former else None
        new = fields_of(kind, key, node) if node else None
        if old != new:
            entry = undo_entry(kind, old, new)
            entry.update(type=kind.name, zxid=step.zxid, time=step.time_ms, owner=step.writer, state=step.ending, at=(old or new)["at"])
            self.journal.add_history(entry)

    def print_node(self, kind, path, node):
        """Count and print a node. The landmark folder, whose kind has no name, is only recorded as found."""
        if not kind.name:
            self.has_landmark = True
            return
        self.listed[kind.name] += 1
        key = key_of(kind, path.decode("utf-8", "replace"))
        self.journal.add(kind, key, node, fields_of(kind, key, node))

    def kind_at(self, path):
        """Return the Kind of the node at a path (bytes), or None if no kind matches."""
        match = self.match(path)
        return match and self.kinds[match.lastindex - 1]

    def writers(self, objects):
        """Return the last writer of each (Kind, key), as Tree.writers() does."""
        return [self.provenance.writer_of(kind, key) for kind, key in objects]


def precedes(former, operation, step):
    """Return whether the Version `former` (None for no node) can be the node's state before an operation of this Step.

    A creation requires that the node did not exist. An update or a deletion requires a version that is older than the step.
    """
    is_creation = operation.owner is not None
    if is_creation:
        return former is None
    return former is not None and former.zxid < step.zxid


def fields_of(kind, key, node):
    """Decode a Version of a node into a dict of fields, from the node's name or its data, depending on its kind."""
    if kind.decode in NAME_DECODERS:
        return decode_node(kind, key, key.rpartition("/")[2].encode("utf-8"))
    return decode_node(kind, key, load_data(node.data))


def undo_entry(kind, old, new):
    """Return the smallest history entry from which a node's old fields can be restored, given its new fields.

    `old` is None if the node was created, and `new` is None if it was deleted.

    Returns:
        {"deleted": old fields}, {"created": any fields in the node's name}, or {"former": ..., "kept": ...}. "former" has the old value of
        each changed field, or None if the field did not exist. For a list it has only the changed middle, and "kept" has the numbers of
        unchanged elements at [the start, the end].
    """
    if new is None:
        return {"deleted": old}
    if old is None:
        return {"created": new if kind.decode in NAME_DECODERS else {}}
    former = {name: old.get(name) for name in set(old) | set(new) if old.get(name) != new.get(name)}
    kept = {}
    for name, elements in list(former.items()):
        if isinstance(elements, list) and isinstance(new.get(name), list):
            head = common_length(elements, new[name])
            tail = common_length(elements[head:][::-1], new[name][head:][::-1])
            former[name] = elements[head : len(elements) - tail]
            kept[name] = [head, tail]
    return {"former": former, "kept": kept}


def common_length(left, right):
    """Return the length of the common prefix of two lists."""
    for position, pair in enumerate(zip(left, right)):
        if pair[0] != pair[1]:
            return position
    return min(len(left), len(right))
