"""NSDB on a real ZooKeeper. The lab stores JSON instead of MidoNet's own format.

Under the root key (/midonet/v1 or /midonet): `topology`, what is configured; `created`, what clients of the API have added;
`hosts/ID/alive`, `hosts/ID/interfaces`,
`hosts/ID/active/PORT`, `hosts/ID/mac_table`, `hosts/ID/bgp/PORT` and `hosts/ID/learned/PORT`, which each agent's session carries
and which go with it.
"""

import json
import logging
from contextlib import suppress

from kazoo.client import KazooClient
from kazoo.exceptions import BadVersionError, NodeExistsError, NoNodeError

logging.getLogger("kazoo").setLevel(logging.CRITICAL)


def client(lab, timeout=5):
    return KazooClient(hosts=",".join(lab["zookeeper"]), timeout=timeout)


class Nsdb:
    def __init__(self, connected, root_key):
        self.client, self.root_key = connected, root_key

    def topology(self):
        return json.loads(self.client.get(f"{self.root_key}/topology")[0])

    def keep(self, topology):
        told = json.dumps(topology).encode()
        try:
            self.client.create(f"{self.root_key}/topology", told, makepath=True)
        except NodeExistsError:
            self.client.set(f"{self.root_key}/topology", told)

    def begin(self, topology):
        """Keep the topology that the fleet was built with, unless there is one."""
        if not self.client.exists(f"{self.root_key}/topology"):
            self.keep(topology)
        self.client.ensure_path(f"{self.root_key}/created")

    def created(self, watch=None):
        """The objects of created.py. `watch` is called once, when they change."""
        path = f"{self.root_key}/created"
        if not self.client.exists(path, watch):
            return {}
        return json.loads(self.client.get(path)[0] or b"{}")

    def change_created(self, change):
        """Apply a function to the created objects; again if another request has changed them meanwhile."""
        path = f"{self.root_key}/created"
        while True:
            text, node = self.client.get(path)
            objects = json.loads(text or b"{}")
            change(objects)
            kept = {kind: rows for kind, rows in objects.items() if rows}
            with suppress(BadVersionError):
                self.client.set(path, json.dumps(kept).encode() if kept else b"", node.version)
                return

    def _read(self, path):
        try:
            return self.client.get(f"{self.root_key}/hosts/{path}")[0]
        except NoNodeError:
            return None

    def alive(self, host_id):
        return self._read(f"{host_id}/alive") is not None

    def active(self, host_id, port):
        return self._read(f"{host_id}/active/{port}") is not None

    def interfaces(self, host_id):
        return json.loads(self._read(f"{host_id}/interfaces") or b"[]")

    def mac_table(self, host_id):
        """The host's ports whose VMs are in the MAC table."""
        return json.loads(self._read(f"{host_id}/mac_table") or b"[]")

    def bgp_status(self, host_id, port):
        told = self._read(f"{host_id}/bgp/{port}")
        return None if told is None else told.decode()

    def learned(self, host_id, port):
        """[prefix, gateway] of each route that the gateway has learnt at a port."""
        return json.loads(self._read(f"{host_id}/learned/{port}") or b"[]")
