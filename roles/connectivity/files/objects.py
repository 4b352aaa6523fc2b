# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Create or remove the virtual topology of a connectivity test through MidoNet's API. For Python 2.7 and 3.

    create RUN SECONDS EXTERNAL HOST...  EXTERNAL is HOST_ID@BRIDGE_ID@ROUTER_ID@ADDRESS or "none"; HOST is HOST_ID@ADDRESS_A@ADDRESS_B
    remove RUN

It logs in with ~/.midonetrc, unless MIDONET_TEST_URL and MIDONET_TEST_TOKEN are set. `create` prints "expired RUN" for each earlier test
that it removes ("kept RUN REASON" if it cannot), "creating RUN" before it adds anything, and "member HOST_ID ZONE ADDRESS" for the hosts
that got ports. An error is one line, with exit code 1, or 77 if other credentials may help.

All UUIDs are derived from RUN. The filter chain is created first and deleted last, so a test exists for as long as its chain does.
"""

from __future__ import absolute_import, division, print_function

import base64
import io
import json
import os
import re
import socket
import sys
import time

try:
    import configparser
    import http.client as http_client
except ImportError:
    import ConfigParser as configparser
    import httplib as http_client

OWNER = "midonet-diagnostics"
ID_PREFIX = "d1a67e57-"
CHAIN_NAME = re.compile(OWNER + r"-([0-9a-f]{7})-until-(\d{8}T\d{6}Z)-filter$")
# The range for benchmarks (RFC 2544). These networks are connected to nothing else.
NETWORKS = {"a": "198.18.0.0", "b": "198.19.0.0"}
GATEWAYS = {"a": "198.18.0.1", "b": "198.19.0.1"}
PREFIX_LENGTH = 16
ECHO_PORT = {"start": 7100, "end": 7100}
# The filter passes UDP from these ports only as a reply.
GUARDED_PORTS = {"start": 7101, "end": 7102}
# The digit that encodes an object's kind in its UUID.
KINDS = {"chain": 1, "router": 2, "bridge": 3, "router_port": 4, "peer_port": 5, "port": 6, "external_port": 7}
# The media type versions to try: first for 5.x, then for 2015.06. Types that are not listed have version 1.
VERSIONS = {"Bridge": [4, 3], "Router": [3, 2], "Port": [3, 2]}
VERSIONS.update(dict.fromkeys(["DhcpHost", "DhcpSubnet", "MacPort", "Rule", "SystemState"], (2,)))
WRONG_VERSION = (406, 415)
REFUSED = (401, 403)
NOT_FOUND = 404
NO_ACCESS = 77
TIMEOUT_S = 20


class Failure(Exception):
    """An error that ends the program with a one-line message and an exit code.

    The message never quotes the API, whose errors can contain the token.
    """

    def __init__(self, text, exit_code=1):
        Exception.__init__(self, text)
        self.exit_code = exit_code


class Api:
    """A client for MidoNet's REST API that detects which media type versions the API accepts. Its methods raise Failure."""

    def __init__(self, url, token):
        match = re.match(r"(https?)://([^/@\s]+)(/\S*)?$", url)
        if not match:
            raise Failure("~/.midonetrc has no valid api_url", NO_ACCESS)
        scheme, self.server, self.root = match.groups("")
        self.connect = http_client.HTTPSConnection if scheme == "https" else http_client.HTTPConnection
        self.token = token
        self.versions = dict(VERSIONS)

    def log_in(self, settings):
        """Log in with the username, password and project_id from the settings of ~/.midonetrc, and keep the token."""
        user = "%s:%s" % (settings.get("username", ""), settings.get("password", ""))
        basic = base64.b64encode(user.encode("utf-8")).decode()
        headers = {"Authorization": "Basic " + basic, "X-Auth-Project": settings.get("project_id", ""), "Accept": "*/*"}
        status, body = self.send("POST", "/login", "", headers)
        if status != 200:
            raise Failure("the API returned %d for the login of ~/.midonetrc" % status, NO_ACCESS)
        self.token = json.loads(body)["key"]

    def send(self, method, path, body, headers):
        """Send one HTTP request, and return (status code, response text). Raise Failure if the API does not respond."""
        try:
            connection = self.connect(self.server, timeout=TIMEOUT_S)
            connection.request(method, self.root.rstrip("/") + path, body, headers)
            response = connection.getresponse()
            return response.status, response.read().decode("utf-8", "replace")
        except (socket.error, http_client.HTTPException) as error:
            raise Failure("the API did not respond to %s %s (%s)" % (method, path, type(error).__name__))

    def request(self, method, path, media="", body=None):
        """Send an authenticated request, trying each version of its media type and remembering the one that the API accepts.

        Args:
            media: The media type's short name, such as "Port" or "collection.Port", or "" if none is needed.
            body: The JSON text to send, if any.

        Returns:
            The response text, or None if the resource to get or delete does not exist.

        Raises:
            Failure: The API does not respond, or returns any other error.
        """
        name = media.split(".")[-1]
        headers = {"X-Auth-Token": self.token}
        for version in self.versions.get(name, [1]):
            if media:
                headers["Content-Type" if body else "Accept"] = "application/vnd.org.midonet.%s-v%d+json" % (media, version)
            status, text = self.send(method, path, body, headers)
            if status not in WRONG_VERSION:
                self.versions[name] = [version]
                break
        if status == NOT_FOUND and method != "POST":
            return None
        if status in REFUSED:
            raise Failure("the API refused %s %s (%d): the test needs the admin role" % (method, path, status), NO_ACCESS)
        if status >= 300:
            raise Failure("the API returned %d for %s %s" % (status, method, path))
        return text

    def get(self, path, media):
        """Return a resource's decoded JSON, or {} if it does not exist."""
        return json.loads(self.request("GET", path, media) or "{}")

    def post(self, path, media, **fields):
        """Create a resource with these fields. `media` is its media type's short name, such as "Port"."""
        self.request("POST", path, media, json.dumps(fields))

    def delete(self, path):
        """Delete a resource if it exists."""
        self.request("DELETE", path)


def open_api():
    """Return an API client with the token from the environment, or else log in with ~/.midonetrc. Raise Failure if that fails."""
    if "MIDONET_TEST_URL" in os.environ:
        return Api(os.environ["MIDONET_TEST_URL"], os.environ["MIDONET_TEST_TOKEN"])
    rc = configparser.RawConfigParser() if sys.version_info < (3,) else configparser.RawConfigParser(strict=False)
    try:
        with io.open(os.path.expanduser("~/.midonetrc"), encoding="utf-8-sig", errors="replace") as stream:
            (rc.readfp if sys.version_info < (3,) else rc.read_file)(stream)
        settings = dict(rc.items("cli"))
    except (IOError, configparser.Error):
        raise Failure("~/.midonetrc cannot be read, or is not NAME = VALUE lines below [cli]", NO_ACCESS)
    api = Api(settings.get("api_url", ""), "")
    api.log_in(settings)
    return api


def object_id(run, kind, side="0", number=0):
    """Derive the UUID of a test object, so that the run ID alone is enough to remove the object later.

    Args:
        run: The run ID, 7 hexadecimal digits.
        kind: A key of KINDS.
        side: "a" or "b" for an object on one of the two test networks.
        number: Distinguishes objects of the same kind and side.
    """
    return "%s%s-4%s-8000-%d%s%010d" % (ID_PREFIX, run[:4], run[4:], KINDS[kind], side, number)


def mac_of(run, address):
    """Derive the MAC address that goes with a test IP address.

    It depends on the run ID, so that flows which an agent still has from an earlier test do not match.
    """
    third, fourth = map(int, address.split(".")[2:])
    return "d2:a6:7e:%s:%02x:%02x" % (run[:2], third, fourth)


def timestamp(epoch_s):
    """Format a Unix time as in "20150630T120000Z". These strings sort chronologically."""
    return time.strftime("%Y%m%dT%H%M%SZ", time.gmtime(epoch_s))


def create(api, run, seconds, external, *hosts):
    """Create the test topology: two bridges joined by a router, with a port on each bridge for every host.

    Args:
        seconds: The test's lifetime. The expiry time goes into the objects' names, so that a later test can remove leftovers.
        external: "HOST_ID@BRIDGE_ID@ROUTER_ID@ADDRESS" for an additional port on an external network, or "none".
        *hosts: "HOST_ID@ADDRESS_A@ADDRESS_B" for each host.

    Raises:
        Failure: The API is read-only or returns an error, or the external address may be in use.
    """
    if api.get("/system_state", "SystemState").get("availability") == "READONLY":
        raise Failure("the API is in read-only mode")
    remove_expired(api)
    memberships = zone_memberships(api)
    external_host = external_bridge = None
    if external != "none":
        external_host, external_bridge, edge_router, external_address = external.split("@")
        refuse_used_address(api, external_bridge, edge_router, external_address)
    name = "%s-%s-until-%s-" % (OWNER, run, timestamp(time.time() + int(seconds)))
    print("creating " + run)
    sys.stdout.flush()
    create_filter(api, run, name + "filter")
    api.post("/routers", "Router", id=object_id(run, "router"), name=name + "router", tenantId=OWNER, adminStateUp=True)
    for side in "ab":
        create_network(api, run, side, name + side)
    for number, host in enumerate(hosts):
        host_id, address_a, address_b = host.split("@")
        if host_id not in memberships:  # the API does not bind ports to a host outside all tunnel zones
            continue
        create_port(api, run, "a", number, host_id, address_a)
        create_port(api, run, "b", number, host_id, address_b)
        leases = "/bridges/%s/dhcp/%s_%d/hosts" % (object_id(run, "bridge", "a"), NETWORKS["a"], PREFIX_LENGTH)
        api.post(leases, "DhcpHost", macAddr=mac_of(run, address_a), ipAddr=address_a, name="endpoint%d" % number)
        if host_id == external_host:
            create_external_port(api, run, external_bridge, host_id, name + "replies")
        for zone, address in memberships[host_id]:
            print("member %s %s %s" % (host_id, zone, address))


def zone_memberships(api):
    """Return {host ID: [(tunnel zone ID, the host's address in that zone)]}, ignoring VTEP zones."""
    memberships = {}
    for zone in api.get("/tunnel_zones", "collection.TunnelZone"):
        if zone["type"] == "vtep":
            continue
        for member in api.get("/tunnel_zones/%s/hosts" % zone["id"], "collection.TunnelZoneHost"):
            memberships.setdefault(member["hostId"], []).append((zone["id"], member["ipAddress"]))
    return memberships


def refuse_used_address(api, bridge, router, address):
    """Raise Failure if an address may be in use on the external network, given the UUIDs of its bridge and its edge router.

    Neutron's ports and floating IPs have an ARP entry in 5.x, and a host route up to 2015.06.
    """
    if any(entry["ip"] == address for entry in api.get("/bridges/%s/arp_table" % bridge, "collection.IP4Mac")):
        raise Failure("%s is in use: the external network has an ARP entry for it" % address)
    for route in api.get("/routers/%s/routes" % router, "collection.Route"):
        if (route["dstNetworkAddr"], route["dstNetworkLength"]) == (address, 32):
            raise Failure("%s is in use: the edge router has a route to it" % address)
    if any(port["id"].startswith(ID_PREFIX) for port in api.get("/bridges/%s/ports" % bridge, "collection.Port")):
        raise Failure("%s may be in use: another test has a port on the external network" % address)


def create_filter(api, run, name):
    """Create the chain that tests stateful filtering: it drops UDP from GUARDED_PORTS unless the packet is a reply."""
    chain = object_id(run, "chain")
    api.post("/chains", "Chain", id=chain, name=name, tenantId=OWNER)
    rules = "/chains/%s/rules" % chain
    # Accept ordinary echo replies without looking up flow state. If a reply needed that state and arrived before it, a 5.6 agent could
    # leave its flow in the datapath permanently.
    api.post(rules, "Rule", position=1, type="accept", dlType=0x0800, tpSrc=ECHO_PORT)
    api.post(rules, "Rule", position=2, type="accept", matchReturnFlow=True)
    api.post(rules, "Rule", position=3, type="drop", dlType=0x0800, nwProto=socket.IPPROTO_UDP, tpSrc=GUARDED_PORTS)


def create_network(api, run, side, name):
    """Create the bridge of side "a" or "b" with its DHCP subnet, link it to the test's router, and add a route to it."""
    bridge_id = object_id(run, "bridge", side)
    bridge = "/bridges/" + bridge_id
    router = "/routers/" + object_id(run, "router")
    router_port = object_id(run, "router_port", side)
    peer_port = object_id(run, "peer_port", side)
    network, gateway = NETWORKS[side], GATEWAYS[side]
    api.post("/bridges", "Bridge", id=bridge_id, name=name, tenantId=OWNER, adminStateUp=True)
    api.post(bridge + "/dhcp", "DhcpSubnet", subnetPrefix=network, subnetLength=PREFIX_LENGTH, defaultGateway=gateway, serverAddr=gateway)
    api.post(bridge + "/ports", "Port", id=peer_port, type="Bridge", adminStateUp=True)
    addresses = {"networkAddress": network, "networkLength": PREFIX_LENGTH, "portAddress": gateway, "portMac": mac_of(run, gateway)}
    api.post(router + "/ports", "Port", id=router_port, type="Router", adminStateUp=True, **addresses)
    api.post("/ports/%s/link" % router_port, "PortLink", peerId=peer_port)  # with portId too, 5.6 returns 500
    networks = {"srcNetworkAddr": "0.0.0.0", "srcNetworkLength": 0, "dstNetworkAddr": network, "dstNetworkLength": PREFIX_LENGTH}
    api.post(router + "/routes", "Route", type="Normal", nextHopPort=router_port, weight=100, **networks)


def create_port(api, run, side, number, host_id, address):
    """Create a port on the bridge of side "a" or "b", and bind it to the endpoint's interface on a host.

    Static entries in the MAC and ARP tables keep the bridge from flooding. `number` is the host's index in the test.
    """
    bridge = "/bridges/" + object_id(run, "bridge", side)
    port = object_id(run, "port", side, number)
    api.post(bridge + "/ports", "Port", id=port, type="Bridge", adminStateUp=True, outboundFilterId=object_id(run, "chain"))
    api.post(bridge + "/mac_table", "MacPort", macAddr=mac_of(run, address), portId=port)
    api.post(bridge + "/arp_table", "IP4Mac", ip=address, mac=mac_of(run, address))
    api.post("/hosts/%s/ports" % host_id, "HostInterfacePort", portId=port, interfaceName="mdt" + run + side)


def create_external_port(api, run, bridge, host_id, chain_name):
    """Create a port on the external network's bridge, and bind it to a host.

    Like a VM's port, it only admits replies, so the gateway that receives a reply needs the connection's flow state. The inbound filter
    makes the agent track connections. Without it, all connections would share one flow, and therefore one gateway.
    """
    replies = object_id(run, "chain", number=1)
    api.post("/chains", "Chain", id=replies, name=chain_name, tenantId=OWNER)
    api.post("/chains/%s/rules" % replies, "Rule", position=1, type="accept", matchReturnFlow=True)
    api.post("/chains/%s/rules" % replies, "Rule", position=2, type="drop", dlType=0x0800)
    filters = {"inboundFilterId": object_id(run, "chain"), "outboundFilterId": replies}
    port = object_id(run, "external_port")
    api.post("/bridges/%s/ports" % bridge, "Port", id=port, type="Bridge", adminStateUp=True, **filters)
    api.post("/hosts/%s/ports" % host_id, "HostInterfacePort", portId=port, interfaceName="mdt" + run + "x")


def remove_expired(api):
    """Remove the objects of earlier tests whose lifetime has passed, and print the result for each test.

    A test is recognised by its filter chain, which must have both the expected name and the expected UUID.
    """
    for chain in api.get("/chains?tenant_id=" + OWNER, "collection.Chain"):
        match = CHAIN_NAME.match(chain.get("name") or "")
        if not match:
            continue
        run, expiry = match.groups()
        if chain["id"] != object_id(run, "chain") or expiry >= timestamp(time.time()):
            continue
        try:
            remove(api, run)
        except Failure as failure:  # one failed removal must not block every later test
            print("kept %s %s" % (run, failure))
            continue
        print("expired " + run)


def remove(api, run):
    """Delete all objects of a test run. The filter chain marks the run's existence, so it is checked first and deleted last."""
    chain = "/chains/" + object_id(run, "chain")
    if not api.get(chain, "Chain"):
        return
    api.delete("/ports/" + object_id(run, "external_port"))
    api.delete("/chains/" + object_id(run, "chain", number=1))
    for side in "ab":
        remove_bridge(api, "/bridges/" + object_id(run, "bridge", side))
    api.delete("/routers/" + object_id(run, "router"))
    api.delete(chain)


def remove_bridge(api, bridge):
    """Delete the bridge at this API path, after deleting its ports one by one.

    Deleting a large bridge in one transaction would exceed the size that ZooKeeper accepts.
    """
    for port in api.get(bridge + "/ports", "collection.Port"):
        if port.get("peerId"):
            api.delete("/ports/%s/link" % port["id"])
        api.delete("/ports/" + port["id"])
    api.delete(bridge)


def main(action, *arguments):
    """Run the action "create" or "remove", and exit with a one-line message if it fails."""
    try:
        {"create": create, "remove": remove}[action](open_api(), *arguments)
    except Failure as failure:
        sys.stderr.write("%s\n" % failure)
        sys.exit(failure.exit_code)
    except (ValueError, KeyError, TypeError, AttributeError):
        sys.exit("the API gave a response that no known MidoNet release gives")


if __name__ == "__main__":
    main(*sys.argv[1:])
