# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""MidoNet's tree in ZooKeeper, by kind of node. A node's key is the steps of its path that its kind's pattern leaves open."""

import collections
import struct

from nsdb_kinds import LEGACY, OF_NAMES, V5, last_writer
from zookeeper_client import GET_CHILDREN, GET_DATA, OLD_ROOT, each_child, setting, take_bytes

# zxid: the transaction that last wrote it
Node = collections.namedtuple("Node", "data zxid mtime_ms version children")


class Tree(object):
    """Raises ValueError if ZooKeeper has no topology of this generation ("-": any). All methods raise the errors of the session."""

    def __init__(self, zookeeper, generation):
        self.zookeeper = zookeeper
        self.generation, self.root, self.kinds = find_layout(zookeeper, generation)

    def count(self):
        """By kind, how many nodes there are. Only for the kinds that lie in one folder, which takes one request each."""
        names = {self.root + "/" + kind.pattern[: -len("/*")]: kind.name for kind in self.kinds if kind.open_steps == [-1]}
        return {names[path]: node_in(body).children if body else 0 for path, body in self.zookeeper.each(GET_DATA, names)}

    def keys(self, kind, owners=((),), listings=None):
        """Yield the keys of a kind, in no order.

        owners    only these nodes: tuples of one length, with the first steps of their keys
        listings  a dict in which folders with optional children are kept, because several kinds share them
        """
        if not owners:
            return
        steps = kind.pattern.split("/")
        given = len(owners[0])
        fixed = len(steps) + kind.open_steps[given - 1] + 1 if given else 0
        start = "/".join([""] + steps[:fixed]).replace("*", "%s")
        paths = [self.root + start % owner for owner in owners]
        for step in steps[fixed:]:
            paths = self.descend(paths, step, {} if listings is None else listings)
        for path in paths:
            yield key_of(kind, path)

    def descend(self, folders, step, listings):
        """The paths below these folders that match one step of a pattern.

        step      "*" is every child, "NAME" a child that is taken to exist, and "?NAME" a child that most folders lack
        listings  replies by folder. Several kinds look for a "?NAME" in the same small folders; the replies for "*" are too large to keep
        """
        if step == "*":
            return (folder + "/" + child for folder, body in self.zookeeper.each(GET_CHILDREN, folders) for child in each_child(body))
        if not step.startswith("?"):
            return (folder + "/" + step for folder in folders)
        folders = list(folders)
        listings.update(self.zookeeper.each(GET_CHILDREN, [folder for folder in folders if folder not in listings]))
        return (folder + "/" + step[1:] for folder in folders if step[1:] in each_child(listings[folder]))

    def nodes(self, kind, keys):
        """Each key with its Node, or with None if that does not exist. Where the name says all, it stands for the data."""
        if kind.decode in OF_NAMES:
            return ((key, Node(key.rpartition("/")[2].encode("utf-8"), 0, 0, 0, 0)) for key in keys)
        template = "/" + kind.pattern.replace("*", "%s").replace("?", "")
        paths = (self.root + template % tuple(key.split("/")) for key in keys)
        return ((key_of(kind, path), body and node_in(body)) for path, body in self.zookeeper.each(GET_DATA, paths))

    def writers(self, objects):
        """For each pair of a kind and a key, who wrote that object last. Only 5.x notes it."""
        paths = ["%s/objects/%s/%s" % (self.root, kind.name, key) for kind, key in objects]
        bodies = dict(self.zookeeper.each(GET_DATA, paths)) if self.generation == "v5" else {}
        return [last_writer(node_in(bodies[path]).data) if bodies.get(path) else {} for path in paths]


def layouts(wanted, root=None):
    """The places where a tree of this generation may be: the generation, its path, its kinds, and a folder that it always has."""
    root = root or setting("root_key") or OLD_ROOT
    both = [("v5", ("/midonet" if root == OLD_ROOT else root) + "/zoom/0", V5, "/models/Port"), ("legacy", root, LEGACY, "/ports")]
    return [layout for layout in both if wanted in ("-", layout[0])]


def find_layout(zookeeper, wanted):
    """The generation, the path of its tree, and its kinds."""
    for generation, top, kinds, landmark in layouts(wanted):
        if zookeeper.one(GET_DATA, top + landmark):
            return generation, top, kinds
    raise ValueError("ZooKeeper has no MidoNet topology under " + (setting("root_key") or OLD_ROOT))


def key_of(kind, path):
    steps = path.split("/")
    return "/".join([steps[position] for position in kind.open_steps])


def node_in(body):
    data, offset = take_bytes(body, 0)
    return Node(data, *struct.unpack_from(">8xq8xqi20xi", body, offset))
