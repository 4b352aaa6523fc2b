"""The ephemeral state that agents keep in ZooKeeper.

AgentState is an agent's own view; V5 and Legacy read the nodes of each generation. All three have the interface that nsdb_objects.py uses.
"""

import base64
import json
import re
import socket
import struct
from contextlib import suppress
from dataclasses import dataclass, field

from formats import nsdb, nsdb_legacy
from kazoo.exceptions import NoNodeError

from standin.interfaces import LINK, UP


@dataclass
class AgentState:
    """One agent's state. Without a host, it is that of a cloud whose agents are all down."""

    host_id: str = ""
    links: list = field(default_factory=list)
    active_ports: set = field(default_factory=set)
    heard_ports: list = field(default_factory=list)
    bgp: str | None = None
    routes: list = field(default_factory=list)

    def alive(self, host_id):
        return host_id == self.host_id

    def active(self, host_id, port):
        return host_id == self.host_id and port in self.active_ports

    def interfaces(self, host_id):
        return self.links if host_id == self.host_id else []

    def mac_table(self, _bridge):
        """Return the ports whose VMs are in the MAC table."""
        return self.heard_ports

    def bgp_status(self, host_id, _owner):
        """Return the BGP status, which belongs to a port in 5.x and to a BGP peer in earlier versions."""
        return self.bgp if host_id == self.host_id else None

    def learned(self, host_id, _port):
        """Return [prefix, next hop] for each route that the gateway has learnt at a port."""
        return self.routes if host_id == self.host_id else []


class _Stored:
    def __init__(self, client):
        self.client = client

    def _text(self, path):
        try:
            return self.client.get(path)[0].decode()
        except NoNodeError:
            return None

    def _children(self, path):
        try:
            return sorted(self.client.get_children(path))
        except NoNodeError:
            return []

    def _ports_in(self, table):
        return [entry.split(",")[1] for entry in self._children(table)]

    def alive(self, host_id):
        return self._text(self.alive_path(host_id)) is not None


class V5(_Stored):
    def alive_path(self, host_id):
        return f"{nsdb.ROOT}/state/{host_id}/Host/{host_id}/alive"

    def active(self, host_id, port):
        return self._text(f"{nsdb.ROOT}/state/{host_id}/Port/{port}/active") is not None

    def interfaces(self, host_id):
        text = self._text(f"{nsdb.ROOT}/state/{host_id}/Host/{host_id}/host") or ""
        return [_v5_interface(host_id, message) for message in text.split("interfaces {")[1:]]

    def mac_table(self, bridge):
        return self._ports_in(f"{nsdb.ROOT}/tables/Network/{bridge}/mac_table/0")

    def bgp_status(self, host_id, port):
        return self._text(f"{nsdb.ROOT}/state/{host_id}/Port/{port}/bgp")

    def learned(self, host_id, port):
        names = self._children(f"{nsdb.ROOT}/state/{host_id}/Port/{port}/routes")
        routes = (struct.unpack_from("!4sB5x4s", bytes.fromhex(name)) for name in names)
        return [[f"{socket.inet_ntoa(network)}/{length}", socket.inet_ntoa(gateway)] for network, length, gateway in routes]


def _v5_interface(host_id, message):
    fields = dict(re.findall(r'^  (\w+): "?(.*?)"?$', message, re.MULTILINE))
    return {
        "hostId": host_id, "name": fields["name"], "mac": fields["mac"], "mtu": int(fields["mtu"]),
        "status": UP * (fields["up"] == "true") | LINK * (fields["has_link"] == "true"), "type": fields["type"].title(),
        "endpoint": fields["endpoint"].removesuffix("_EP"), "portType": None, "addresses": re.findall(r'address: "(.*)"', message),
    }  # fmt: skip


class Legacy(_Stored):
    def alive_path(self, host_id):
        return f"{nsdb_legacy.ROOT}/hosts/{host_id}/alive"

    def active(self, host_id, port):
        return host_id in self._children(f"{nsdb_legacy.ROOT}/ports/{port}/active")

    def interfaces(self, host_id):
        folder = f"{nsdb_legacy.ROOT}/hosts/{host_id}/interfaces"
        rows = []
        # All at once, because the API reads them for each request.
        for reply in [self.client.get_async(f"{folder}/{name}") for name in self._children(folder)]:
            with suppress(NoNodeError):
                rows.append(json.loads(reply.get()[0])["data"])
        return [row | {"hostId": host_id, "mac": base64.b64decode(row["mac"]).hex(":")} for row in rows]

    def mac_table(self, bridge):
        return self._ports_in(f"{nsdb_legacy.ROOT}/bridges/{bridge}/mac_ports")

    def bgp_status(self, _host_id, peer):
        return self._text(f"{nsdb_legacy.ROOT}/device_status/bgp/{peer}")

    def learned(self, _host_id, port):
        routers = f"{nsdb_legacy.ROOT}/routers"
        names = (name for router in self._children(routers) for name in self._children(f"{routers}/{router}/routing_table"))
        routes = (json.loads(name)["data"] for name in names)
        return [
            [f"{route['dstNetworkAddr']}/{route['dstNetworkLength']}", route["nextHopGateway"]]
            for route in routes
            if route["learned"] and route["nextHopPort"] == port
        ]
