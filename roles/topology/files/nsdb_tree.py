# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""List and fetch the nodes of MidoNet's tree in ZooKeeper by kind.

A node's key consists of the path components (steps) that match the wildcards in its kind's pattern, joined by "/". For most objects, the
key is just the UUID.
"""

import collections
import struct

from nsdb_kinds import NAME_DECODERS, UUID, ZOOM, key_of, last_writer, layouts
from zookeeper_client import GET_CHILDREN, GET_DATA, OLD_ROOT, each_child, setting, take_bytes

# zxid: the transaction that last wrote the node. children: the number of its children.
Node = collections.namedtuple("Node", "data zxid mtime_ms version children")


class Tree(object):
    """MidoNet's topology in a live ZooKeeper. All methods pass on the errors of the session.

    Args:
        generation: "v5", "legacy", or "-" for whichever exists.

    Raises:
        ValueError: ZooKeeper has no topology of that generation.
    """

    def __init__(self, zookeeper, generation):
        self.zookeeper = zookeeper
        self.generation, self.root, self.kinds, self.created_ms = find_layout(zookeeper, generation)
        self.owners = {}  # by the name of a kind, the only owners whose nodes are listed

    def keep_only(self, kind_names):
        """Hide all other kinds of node."""
        self.kinds = [kind for kind in self.kinds if kind.name in kind_names]

    def keep_only_hosts(self, names):
        """Hide all of a legacy tree but its hosts, its tunnel zones, and the bindings of the hosts whose UUIDs are among these names."""
        self.keep_only(("Host", "HostAlive", "Binding", "TunnelZone", "ZoneMember"))
        self.owners["Binding"] = [(name,) for name in names if UUID.match(name)]

    def count(self):
        """Return {kind name: number of nodes} for the kinds whose nodes are all in one folder, which takes only one request each."""
        names = {self.root + "/" + kind.pattern[: -len("/*")]: kind.name for kind in self.kinds if kind.open_steps == [-1]}
        return {names[path]: parse_node(body).children if body else 0 for path, body in self.zookeeper.each(GET_DATA, names)}

    def keys(self, kind, owners=((),), listings=None):
        """Yield the keys of the nodes of a kind, in no particular order.

        Args:
            owners: Restricts the result to keys that start with one of these tuples of components, such as [(bridge UUID,)]. The tuples
                must have the same length. The default matches every key.
            listings: A dict in which to cache the listings of folders with optional children, which several kinds share.
        """
        owners = self.owners.get(kind.name, owners)
        if not owners:
            return
        steps = kind.pattern.split("/")
        # The owners fill in the first wildcards, so only the rest of the pattern has to be listed.
        owner_length = len(owners[0])
        fixed_steps = len(steps) + kind.open_steps[owner_length - 1] + 1 if owner_length else 0
        start = "/".join([""] + steps[:fixed_steps]).replace("*", "%s")
        paths = [self.root + start % owner for owner in owners]
        for step in steps[fixed_steps:]:
            paths = self.descend(paths, step, {} if listings is None else listings)
        for path in paths:
            yield key_of(kind, path)

    def descend(self, folders, step, listings):
        """Return an iterator over the paths directly below these folders that match one component of a pattern.

        Args:
            step: "*" for every child, "NAME" for a child that is assumed to exist, or "?NAME" for a child that most folders lack.
            listings: A cache of replies by folder, which is updated. Several kinds look for a "?NAME" in the same small folders. The
                replies for "*" are too large to keep.
        """
        if step == "*":
            return (folder + "/" + child for folder, body in self.zookeeper.each(GET_CHILDREN, folders) for child in each_child(body))
        if not step.startswith("?"):
            return (folder + "/" + step for folder in folders)
        folders = list(folders)
        listings.update(self.zookeeper.each(GET_CHILDREN, [folder for folder in folders if folder not in listings]))
        return (folder + "/" + step[1:] for folder in folders if step[1:] in each_child(listings[folder]))

    def nodes(self, kind, keys):
        """Return an iterator of (key, Node) for these keys, with None for a node that does not exist.

        For kinds that are decoded from the node's name, nothing is fetched, and the name serves as the data.
        """
        if kind.decode in NAME_DECODERS:
            return ((key, Node(key.rpartition("/")[2].encode("utf-8"), 0, 0, 0, 0)) for key in keys)
        template = "/" + kind.pattern.replace("*", "%s").replace("?", "")
        paths = (self.root + template % tuple(key.split("/")) for key in keys)
        return ((key_of(kind, path), body and parse_node(body)) for path, body in self.zookeeper.each(GET_DATA, paths))

    def writers(self, objects):
        """Return the last writer of each (Kind, key) in the form of last_writer(), or {} where unknown. Only 5.x records writers."""
        paths = ["%s/%sobjects/%s/%s" % (self.root, ZOOM, kind.name, key) for kind, key in objects]
        bodies = dict(self.zookeeper.each(GET_DATA, paths)) if self.generation == "v5" else {}
        return [last_writer(parse_node(bodies[path]).data) if bodies.get(path) else {} for path in paths]


def find_layout(zookeeper, wanted):
    """Return (generation, root path, Kinds, time of creation) for the first of layouts(wanted) that exists, or raise ValueError."""
    for generation, root, kinds, landmark in layouts(wanted):
        body = zookeeper.one(GET_DATA, root + landmark)
        if body:
            return generation, root, kinds, parse_node(body).mtime_ms
    raise ValueError("ZooKeeper has no MidoNet topology under " + (setting("root_key") or OLD_ROOT))


def parse_node(body):
    """Parse the body of a GET_DATA reply into a Node."""
    data, offset = take_bytes(body, 0)
    return Node(data, *struct.unpack_from(">8xq8xqi20xi", body, offset))
