"""NSDB on a real ZooKeeper, in MidoNet's own layout.

Two JSON documents below the root key are the lab's own: `lab/topology` describes the fleet's topology, and `lab/created` has what clients
of the API have added. MidoNet's objects are rendered from them, and change with them in one transaction. The rest is state, which each
agent's session holds.
"""

import json
import logging
from contextlib import suppress
from dataclasses import replace

from formats import nsdb, nsdb_legacy
from kazoo.client import KazooClient
from kazoo.exceptions import KazooException, NodeExistsError, NoNodeError

from standin import api_objects, nsdb_objects, state

ATTEMPTS = 20

logging.getLogger("kazoo").setLevel(logging.CRITICAL)


def client(lab, timeout=5):
    return KazooClient(hosts=",".join(lab["zookeeper"]), timeout=timeout)


def rendered(topology, objects, own):
    """Return MidoNet's nodes by path: the objects, and the ephemeral nodes of one agent."""
    layout = nsdb_legacy if topology["generation"] == "legacy" else nsdb
    return layout.nodes(api_objects.added_to(nsdb_objects.of(topology, own), objects, own))


def _configured(topology, objects):
    return {path: node.data for path, node in rendered(topology, objects, state.AgentState()).items()}


class Nsdb:
    def __init__(self, connected, lab):
        self.client, self.lab = connected, lab
        self.state = (state.Legacy if lab["generation"] == "legacy" else state.V5)(connected)
        self._topology, self._created = (f"{lab['root_key']}/lab/{name}" for name in ("topology", "created"))

    def begin(self):
        """Store the topology that the fleet was built with, unless there is one. It may be too large for a transaction."""
        if self.client.exists(self._topology):
            return
        documents = {self._created: b"{}", self._topology: json.dumps(self.lab).encode()}
        for path, data in (_configured(self.lab, {}) | documents).items():
            try:
                self.client.create(path, data, makepath=True)
            except NodeExistsError:  # an agent that registers makes its host's node
                if self.client.get(path)[0] != data:
                    self.client.set(path, data)

    def topology(self):
        try:
            return json.loads(self.client.get(self._topology)[0])
        except NoNodeError:
            return self.lab

    def revision(self):
        """Return the topology node's version, which changes with each write, or None if the node is missing."""
        node = self.client.exists(self._topology)
        return node and node.version

    def created(self, watch=None):
        """Return the objects that clients created through the API. `watch` is called once, when they change."""
        if not self.client.exists(self._created, watch):
            return {}
        return json.loads(self.client.get(self._created)[0])

    def objects(self):
        return api_objects.added_to(nsdb_objects.of(self.topology(), self.state), self.created(), self.state)

    def keep(self, topology):
        self._change(lambda _topology, objects: (topology, objects))

    def change_created(self, change):
        """Apply a function to the created objects."""

        def changed(topology, objects):
            change(objects)
            return topology, {kind: rows for kind, rows in objects.items() if rows}

        self._change(changed)

    def _change(self, changed):
        """Replace both documents by a function of them; again if somebody else has written meanwhile."""
        paths = (self._topology, self._created)
        for _attempt in range(ATTEMPTS):
            stored = [self.client.get(path) for path in paths]
            documents = changed(*(json.loads(text) for text, _node in stored))
            transaction = self.client.transaction()
            for path, (_text, node), document in zip(paths, stored, documents, strict=True):
                transaction.set_data(path, json.dumps(document).encode(), node.version)
            self._rewrite(transaction, _configured(*(json.loads(text) for text, _node in stored)), _configured(*documents))
            results = transaction.commit()
            if not any(isinstance(result, Exception) for result in results):
                return
        raise KazooException(f"the transaction failed: {results}")

    def _rewrite(self, transaction, before, after):
        """Add only the changed nodes to the transaction, so that a node's mtime is that of its last real change."""
        gone = {below for path in before.keys() - after.keys() for below in self._subtree(path)}
        for path in sorted(gone, reverse=True):
            transaction.delete(path)
        for path, data in after.items():
            if path not in before:
                transaction.create(path, data)
            elif data != before[path]:
                transaction.set_data(path, data)

    def _subtree(self, path):
        """Yield the paths of a node's descendants and then its own, so that an object is deleted with its state."""
        with suppress(NoNodeError):
            for child in self.client.get_children(path):
                yield from self._subtree(f"{path}/{child}")
            yield path


class Session:
    """The ephemeral nodes of one agent."""

    def __init__(self, connected):
        self.client, self.session_id = connected, connected.client_id[0]
        self.revision = self.source = None
        self.wanted, self.held = {}, {}

    def notice(self, revision):
        """Mark all held nodes for rewriting if the topology has changed.

        A port that was unbound and bound again between two reads of the topology has lost its state.
        """
        if revision != self.revision:
            self.revision, self.held = revision, dict.fromkeys(self.held)

    def hold(self, topology, objects, own):
        """Update the ephemeral nodes to match this state. A node that cannot be written yet is retried at the next call."""
        source = (topology, objects, replace(own))
        if source != self.source:
            self.wanted = {path: node.data for path, node in rendered(*source).items() if node.is_ephemeral}
            self.source = source
        for path in self.held.keys() - self.wanted.keys():
            with suppress(NoNodeError):
                self.client.delete(path)
            del self.held[path]
        for path, data in self.wanted.items():
            if self.held.get(path) != data and self._write(path, data):
                self.held[path] = data

    def _write(self, path, data):
        """Write an ephemeral node. Return False if its object is missing, or if another session still owns the node."""
        try:
            if not self.client.exists(path):
                self.client.create(path, data, ephemeral=True)
            stored, node = self.client.get(path)
            is_own = node.ephemeralOwner == self.session_id
            if is_own and stored != data:
                self.client.set(path, data)
        except (NoNodeError, NodeExistsError):
            return False
        return is_own
