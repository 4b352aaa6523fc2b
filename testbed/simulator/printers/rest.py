# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The REST API's responses to the requests in roles/topology/commands.yml, as the collector saves them."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable

from formats import rest

from simulator.model import Generation

CommandResult = tuple[str, str, int]
_LOGIN = "### login\nHTTP/1.1 200 OK\n"
_MAX_OBJECTS = 100  # of each kind in topology.rest_details
_ZONES = _EDGES = 64
_HOSTS = 1000
_REQUESTS_IN_TIME = 1000  # how many requests a command completes before its deadline
_UNSET_FLAG = re.compile(r'"[A-Za-z]*":(?:false|\[\]),')
_LINK = re.compile(r'"https?://[^"]*"')
_PASSWORD = re.compile(r'("password":)"[^"]*"')
_TOKEN = re.compile(r'(/tokens/|find token: )[^",} ]*')
_EMPTY = re.compile(r'"\w+":(?:null|""),|,"\w+":(?:null|"")')
_INTERFACES = re.compile(r'"hostInterfaces":\[(?:\{[^{}]*\},?)*\],')


class Client:
    """A client that queries the API like the collector's rest_get and rest_each, and collects their output in `text`."""

    def __init__(self, api: rest.Api) -> None:
        self.api = api
        self.text = _LOGIN

    def get(self, path: str, *types: str, lean: bool = False) -> list[dict[str, object]]:
        """Fetch the list at a path, in the first of these media types that the API accepts."""
        for accept in (*(f"application/vnd.org.midonet.{one}+json" for one in types), "*/*"):
            status, media, body = self.api.respond(path, accept)
            if status != 406:
                break
        self.text += _saved_response(path, status, media, body, lean)
        found = json.loads(body) if status == 200 else []
        return found if isinstance(found, list) else [found]

    def each(self, path: str, identities: Iterable[object], *types: str) -> list[dict[str, object]]:
        """Call get() for each identity, substituting it for "ID" in the path."""
        return [row for identity in identities for row in self.get(path.replace("ID", str(identity)), *types)]


class InTime(Client):
    """A client with a limited number of requests, which models the deadline of the collector's rest_in_time."""

    def __init__(self, api: rest.Api) -> None:
        super().__init__(api)
        self.left = _REQUESTS_IN_TIME

    def each(self, path: str, identities: Iterable[object], *types: str, lean: bool = False) -> list[dict[str, object]]:
        reached = list(identities)[: self.left]
        self.left -= len(reached)
        return [row for identity in reached for row in self.get(path.replace("ID", str(identity)), *types, lean=lean)]

    def rules(self, chains: Iterable[object]) -> list[dict[str, object]]:
        start = len(self.text)
        found = self.each("/chains/ID/rules", chains, "collection.Rule-v2", lean=True)
        self.text = self.text[:start] + _UNSET_FLAG.sub("", self.text[start:])
        return found


def _references(rows: Iterable[dict[str, object]], *prefixes: str) -> list[str]:
    return sorted({str(value) for row in rows for field, value in row.items() if field.startswith(prefixes) and value})


def _saved_response(path: str, status: int, media: str, body: str, lean: bool = False) -> str:
    body = _TOKEN.sub(r"\1***REDACTED***", _PASSWORD.sub(r'\1"***REDACTED***"', _LINK.sub('""', body)))
    if lean:
        body = _EMPTY.sub("", _INTERFACES.sub("", body))
    kind = f"Content-Type: {media}\n" if media else ""
    return f"### {path}\n{rest.status_line(status)}\n{kind}\n{body}\n"


def _ids(rows: Iterable[dict[str, object]], *fields: str) -> list[object]:
    """Return the IDs of the rows in which all these fields are set."""
    return [row["id"] for row in rows if all(row.get(field) for field in fields)]


def lists(api: rest.Api) -> str:
    """Render topology.rest."""
    client = Client(api)
    client.get("/hosts", "collection.Host-v3", "collection.Host-v2", lean=True)
    zones = client.get("/tunnel_zones", "collection.TunnelZone-v1")
    ports = client.get("/ports", "collection.Port-v3", "collection.Port-v2", lean=True)
    routers = client.get("/routers", "collection.Router-v3", "collection.Router-v2", lean=True)
    client.each("/tunnel_zones/ID/hosts", _ids(zones)[:_ZONES], "collection.TunnelZoneHost-v1")
    if api.generation == "legacy":
        peers = client.each("/ports/ID/bgps", _ids(ports, "hostId", "networkAddress")[:_EDGES], "collection.Bgp-v1")
        client.each("/bgps/ID/ad_routes", _ids(peers, "peerAddr")[:_EDGES], "collection.AdRoute-v1")
    else:
        edges = _ids(routers, "asNumber")[:_EDGES]
        client.each("/routers/ID/bgp_peers", edges, "collection.BgpPeer-v1")
        client.each("/routers/ID/bgp_networks", edges, "collection.BgpNetwork-v1")
        client.each("/routers/ID/routes", edges, "collection.Route-v1")
    client.get("/bridges", "collection.Bridge-v4", "collection.Bridge-v3", lean=True)
    client.get("/chains", "collection.Chain-v1", lean=True)
    client.get("/traces", "collection.TraceRequest-v1")
    client.get("/system_state", "SystemState-v2")
    if any(zone.get("type") == "vtep" for zone in zones):
        client.get("/vteps", "collection.VTEP-v2", "collection.VTEP-v1")
    return client.text


def brief_lists(api: rest.Api) -> str:
    """Render topology.rest with brief=yes, which only shows whether the API works."""
    client = Client(api)
    client.get("/hosts", "collection.Host-v3", "collection.Host-v2", lean=True)
    zones = client.get("/tunnel_zones", "collection.TunnelZone-v1")
    client.each("/tunnel_zones/ID/hosts", _ids(zones)[:_ZONES], "collection.TunnelZoneHost-v1")
    client.get("/system_state", "SystemState-v2")
    if any(zone.get("type") == "vtep" for zone in zones):
        client.get("/vteps", "collection.VTEP-v2", "collection.VTEP-v1")
    return client.text


def host_bindings(api: rest.Api) -> str:
    """Render topology.host_bindings: each host's own list of bindings, up to 2015.06."""
    if api.generation != "legacy":
        return ""
    client = Client(api)
    hosts = _ids(Client(api).get("/hosts", "collection.Host-v3", "collection.Host-v2"))
    client.each("/hosts/ID/ports", hosts[:_HOSTS], "collection.HostInterfacePort-v1")
    return client.text


def subnets(api: rest.Api) -> str:
    """Render topology.subnets: the DHCP subnets and their hosts."""
    client = InTime(api)
    bridges = _ids(Client(api).get("/bridges", "collection.Bridge-v4", "collection.Bridge-v3"))
    found = [(bridge, subnet) for bridge in bridges for subnet in client.each("/bridges/ID/dhcp", [bridge], "collection.DhcpSubnet-v2")]
    places = [f"{bridge}/dhcp/{subnet['subnetPrefix']}_{subnet['subnetLength']}" for bridge, subnet in found]
    client.each("/bridges/ID/hosts", places, "collection.DhcpHost-v2")
    return client.text


def neutron_copy(api: rest.Api) -> str:
    """Render topology.neutron_copy."""
    client = Client(api)
    client.each("/neutron/ID", ("networks", "ports", "security_groups", "floating_ips", "subnets", "routers"))
    return client.text


def rules(api: rest.Api) -> str:
    """Render topology.rules: routes, rules, groups, tables and interfaces."""
    client, unseen = InTime(api), Client(api)
    routers = unseen.get("/routers", "collection.Router-v3", "collection.Router-v2")
    client.each("/routers/ID/routes", _ids(routers), "collection.Route-v1")
    if _ids(routers, "loadBalancerId"):
        for name, kind in (("load_balancers", "LoadBalancer"), ("pools", "Pool"), ("vips", "VIP"), ("pool_members", "PoolMember")):
            client.each("/ID", [name], f"collection.{kind}-v1")
    client.each("/ID", ["service_containers"], "collection.ServiceContainer-v1")
    chains = _ids(unseen.get("/chains", "collection.Chain-v1"))
    found = client.rules(chains)
    found += client.rules(chain for chain in _references(found, "jumpChainId") if chain not in chains)
    client.each("/ip_addr_groups/ID/ip_addrs", _references(found, "ipAddrGroup"), "collection.IpAddrGroupAddr-v1")
    stateful = _ids(client.each("/ID", ["port_groups"], "collection.PortGroup-v1"), "stateful")
    groups = {*map(str, stateful), *_references(found, "portGroup", "inPortGroup", "outPortGroup")}
    client.each("/port_groups/ID/ports", sorted(groups), "collection.PortGroupPort-v1")
    bridges = _ids(unseen.get("/bridges", "collection.Bridge-v4", "collection.Bridge-v3"))
    client.each("/bridges/ID/arp_table", bridges, "collection.IP4Mac-v1")
    client.each("/bridges/ID/mac_table", bridges, "collection.MacPort-v2")
    hosts = _ids(unseen.get("/hosts", "collection.Host-v3", "collection.Host-v2"))
    client.each("/hosts/ID/interfaces", hosts, "collection.Interface-v1", lean=True)
    return client.text


def details(api: rest.Api) -> str:
    """Render topology.rest_details: the children of each listed object, for up to a hundred objects of each kind."""
    client, unseen = Client(api), Client(api)
    client.get("/", "Application-v5")
    hosts = _ids(client.get("/hosts", "collection.Host-v3", "collection.Host-v2"))[:_MAX_OBJECTS]
    client.each("/hosts/ID/interfaces", hosts, "collection.Interface-v1")
    client.each("/hosts/ID/ports", hosts, "collection.HostInterfacePort-v1")
    zones = _ids(client.get("/tunnel_zones", "collection.TunnelZone-v1"))[:_MAX_OBJECTS]
    client.each("/tunnel_zones/ID/hosts", zones, "collection.TunnelZoneHost-v1")
    routers = _ids(unseen.get("/routers", "collection.Router-v3", "collection.Router-v2"))[:_MAX_OBJECTS]
    client.each("/routers/ID/routes", routers, "collection.Route-v1")
    bridges = _ids(unseen.get("/bridges", "collection.Bridge-v4", "collection.Bridge-v3"))[:_MAX_OBJECTS]
    client.each("/bridges/ID/arp_table", bridges, "collection.IP4Mac-v1")
    chains = _ids(unseen.get("/chains", "collection.Chain-v1"))[:_MAX_OBJECTS]
    client.each("/chains/ID/rules", chains, "collection.Rule-v2")
    return client.text


# ---- API failures


def no_database() -> CommandResult:
    """Return the result for a 2015.06 API that has lost ZooKeeper (in 5.x, the API exits instead)."""
    return _LOGIN + _saved_response("/hosts", *rest.refusal("no_database", "legacy")), "", 1


def refused(generation: Generation) -> CommandResult:
    """Return the result when Keystone rejects the password."""
    return _saved_response("login", *rest.refusal("wrong_password", generation, tenant="admin", user="admin")), "", 1


def unreachable(port: int) -> CommandResult:
    """Return curl's result when nothing listens on the API's port."""
    return "### login\n\n", f"curl: (7) Failed to connect to 127.0.0.1 port {port}: Connection refused\n", 1
