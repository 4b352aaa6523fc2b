"""The REST API of both generations: media types, objects and errors as the real one serves them, built from plain data.

Objects are lists of dictionaries by kind, in the API's own field names: hosts, interfaces, bindings, tunnel_zones, members, routers, ports,
routes, bridges, subnets, dhcp_hosts, mac_ports, ip_macs, chains, rules, ip_addr_groups, ip_addrs, port_groups, group_ports, traces;
bgp_peers and bgp_networks (5.x); bgps and ad_routes (up to 2015.06).
A nested object holds its parent's ID, whether or not the API shows that field.
`system_state` is one dictionary, of the fields that differ from the usual.
"""

import json
import re
from http import HTTPStatus

from formats import rest_forms

# The API's type name for each kind of object.
KINDS = {
    "hosts": "Host", "interfaces": "Interface", "bindings": "HostInterfacePort", "tunnel_zones": "TunnelZone", "members": "TunnelZoneHost",
    "routers": "Router", "ports": "Port", "routes": "Route", "bridges": "Bridge", "subnets": "DhcpSubnet", "dhcp_hosts": "DhcpHost",
    "mac_ports": "MacPort", "ip_macs": "IP4Mac", "chains": "Chain", "rules": "Rule", "traces": "TraceRequest",
    "bgp_peers": "BgpPeer", "bgp_networks": "BgpNetwork", "bgps": "Bgp", "ad_routes": "AdRoute", "vteps": "VTEP",
    "ip_addr_groups": "IpAddrGroup", "ip_addrs": "IpAddrGroupAddr", "port_groups": "PortGroup", "group_ports": "PortGroupPort",
}  # fmt: skip
ROOTS = ("hosts", "tunnel_zones", "routers", "ports", "bridges", "chains", "traces", "vteps", "ip_addr_groups", "port_groups")
# Objects that the API gives by their identity, but in no list of their own.
SINGLE = ("bgps",)
BELOW = {
    ("hosts", "interfaces"): ("interfaces", "hostId"), ("hosts", "ports"): ("bindings", "hostId"),
    ("tunnel_zones", "hosts"): ("members", "tunnelZoneId"), ("routers", "ports"): ("ports", "deviceId"),
    ("routers", "routes"): ("routes", "routerId"), ("routers", "bgp_peers"): ("bgp_peers", "routerId"),
    ("routers", "bgp_networks"): ("bgp_networks", "routerId"), ("ports", "bgps"): ("bgps", "portId"),
    ("bgps", "ad_routes"): ("ad_routes", "bgpId"), ("bridges", "ports"): ("ports", "deviceId"), ("bridges", "dhcp"): ("subnets", "bridgeId"),
    ("bridges", "mac_table"): ("mac_ports", "bridgeId"), ("bridges", "arp_table"): ("ip_macs", "bridgeId"), ("chains", "rules"): ("rules", "chainId"),
    ("ip_addr_groups", "ip_addrs"): ("ip_addrs", "ipAddrGroupId"), ("port_groups", "ports"): ("group_ports", "portGroupId"),
}  # fmt: skip

# Versions of media types that are served, the one for */* first; 1 where nothing stands.
VERSIONS = {
    "legacy": {"Application": (4, 5), "SystemState": (1, 2), "Host": (2, 3), "Router": (1, 2), "Port": (1, 2), "Bridge": (1, 2, 3),
          "DhcpSubnet": (1, 2), "DhcpHost": (1, 2), "MacPort": (2, 1), "Rule": (1, 2)},
    "v5": {"Application": (5,), "SystemState": (2,), "Host": (3,), "Router": (3,), "Port": (3, 4), "Bridge": (4, 5), "DhcpSubnet": (2,),
          "DhcpHost": (2,), "MacPort": (2,), "Rule": (2,), "VTEP": (2,)},
}  # fmt: skip
NO_PLAIN_JSON = ("DhcpSubnet", "DhcpHost", "HostInterfacePort", "TunnelZoneHost")
# 5.x: these take exactly one type, which may be a wildcard, and answer */* in application/json.
ONE_TYPE = ("Host", "TunnelZone", "Router", "Port", "Bridge", "Chain", "Rule", "TraceRequest", "BgpPeer", "BgpNetwork", "VTEP", "PortGroup")
JSON = "application/json"
ERROR = "application/vnd.org.midonet.Error-v1+json"
CONSTANTS = {
    "legacy": {"Application": {"version": "v1.10"}, "SystemState": {"state": "ACTIVE", "availability": "READWRITE", "writeVersion": "1.9"}},
    "v5": {"Application": {"version": "v5.0"}, "SystemState": {"state": "ACTIVE", "availability": "READWRITE", "version": "5.0.0"}},
}

# Error responses as (status, message). The API depends on Keystone for authentication and on ZooKeeper for data.
REFUSALS = {
    "no_token": {"legacy": (401, "No token was passed in."), "v5": (401, "No token was passed in.")},
    "wrong_token": {
        "legacy": (401, "Authentication error"),
        "v5": (401, "Invalid Keystone credentials: {{error={{message=Could not find token: {token}, code=404, title=Not Found}}}}"),
    },
    "wrong_password": {
        "legacy": (
            401,
            "KeystoneClient: keystone login creds not found auth: {{ tenantName: {tenant}, passwordCredentials: {{ username: {user} }} }}",
        ),
        "v5": (
            401,
            "Invalid Keystone credentials: {{error={{message=The request you have made requires authentication., code=401, title=Unauthorized}}}}",
        ),
    },
    "no_keystone": {"legacy": (401, "Could not connect to Keystone server. Uri={uri}"), "v5": (401, "Connection to Keystone failed")},
    "no_database": {"legacy": (503, "Can not access topology information"), "v5": (503, "Resource read timeout")},
}
CHARSETS = {"legacy": ";charset=UTF-8", "v5": ";charset=utf-8"}
SERVERS = {"legacy": "Apache-Coyote/1.1", "v5": "Jetty(9.3.2.v20150730)"}

_write = json.JSONEncoder(ensure_ascii=False, separators=(",", ":")).encode
_FIELD = re.compile(r"(?P<name>\w+)(?P<optional>\??)(?:=(?P<value>[^#]*)|@(?P<path>[^#]*))?(?:#(?P<first>\d+)(?:-(?P<last>\d+))?)?")


def error(status, message):
    """Return an error response as (status, media type, body)."""
    return status, ERROR, _write({"message": message, "code": status})


def refusal(reason, generation, **words):
    """Return the error response for a reason in REFUSALS."""
    status, message = REFUSALS[reason][generation]
    said, media, text = error(status, message.format(**words))
    # In 5.x, database errors come from different code, which adds no charset.
    return said, media if (reason, generation) == ("no_database", "v5") else media + CHARSETS[generation], text


def login(generation, token):
    """Return the response to a successful login."""
    expires = f"Fri, 01-01-2038 00:00:00 {'GMT' if generation == 'legacy' else 'UTC'}"
    return 200, media_type("Token", 1) + CHARSETS[generation], _write({"key": token, "expires": expires})


def status_line(status):
    return f"HTTP/1.1 {status} {HTTPStatus(status).phrase}"


# ---- media types


def media_type(name, version, many=False):
    return f"application/vnd.org.midonet.{'collection.' if many else ''}{name}-v{version}+json"


def _quality(entry):
    found = re.search(r";\s*q=([\d.]+)", entry)
    return float(found[1]) if found else 1.0


def negotiate(accept, generation, name, many=False):
    """Choose (media type, object version) for an Accept header. None means status 406."""
    versions = VERSIONS[generation].get(name, (1,))
    served = {media_type(name, version, many): version for version in versions}
    if name == "Application" and generation == "v5":
        served = {JSON: versions[0], **served}
    elif name not in NO_PLAIN_JSON:
        served[JSON] = max(versions)
    wanted = [entry.strip() for entry in accept.split(",")]
    if generation == "v5" and name in ONE_TYPE:
        if len(wanted) > 1:
            return None
        if wanted[0].startswith("*/*"):
            return JSON, versions[0]
    wanted.sort(key=lambda entry: (-_quality(entry), "*" in entry))
    for entry in wanted:
        pattern = entry.partition(";")[0].strip()
        for media, version in served.items():
            if pattern in ("*/*", "application/*", media):
                return media, version
    return None


# ---- objects


def _parse(text, common):
    fields = []
    for word in text.split():
        found = _FIELD.fullmatch(word)
        if found["value"] is None and found["path"] is None and found["name"] in common:
            found = _FIELD.fullmatch(common[found["name"]] + word[len(found["name"]) :])
        path = found["path"]
        value = None if path is not None else json.loads(found["value"] or "null")
        places = (
            None
            if path is None
            else [(part, name, dashed) for part, name, dashed in re.findall(r"([^{]*)(?:\{(\w+)(-?)\})?", path) if part or name]
        )
        first, last = int(found["first"] or 0), int(found["last"] or 99)
        fields.append((found["name"], _write(found["name"]) + ":", _write(value), places, bool(found["optional"]), first, last))
    return fields


_COMMON = {re.match(r"\w+", word)[0]: word for word in rest_forms.COMMON.split()}
FORMS = {
    generation: {name: _parse(text, _COMMON) for name, text in forms.items()}
    for generation, forms in (("legacy", rest_forms.OLD), ("v5", rest_forms.NEW))
}


class Api:
    """Answers GET requests; see the module docstring. `base` is the API's root URL without a trailing slash."""

    def __init__(self, generation, objects, base="http://127.0.0.1/midonet-api"):
        self.generation, self.objects, self.base = generation, objects, base
        self._indexes = {}

    def respond(self, path, accept="*/*"):
        """Return (status, media type, body) for a path such as "hosts/ID/ports"."""
        parts = [part for part in path.split("/") if part]
        if len(parts) == 2 and parts[0] == "neutron" and parts[1] in self.objects.get("neutron", ()):
            return 200, media_type(f"neutron.{parts[1].title().replace('_', '')}", 1), _write(self.objects["neutron"][parts[1]])
        found = self._find(parts)
        if found is None:
            return error(404, "The requested resource was not found.")
        if parts[2:] == ["bgps"] and self._by("ports", "id")[parts[1]][0]["type"] == "Bridge":
            return error(500, "An internal server error has occurred, please try again.")
        name, rows = found
        many = isinstance(rows, list)
        chosen = negotiate(accept, self.generation, name, many)
        if chosen is None:
            return error(406, None) if self.generation == "legacy" else (406, "", "")
        media, version = chosen
        text = f"[{','.join(self.text(name, row, version) for row in rows)}]" if many else self.text(name, rows, version)
        return 200, media, text

    def _by(self, kind, field):
        """Group the objects of one kind by a field's value."""
        index = self._indexes.get((kind, field))
        if index is None:
            index = self._indexes[kind, field] = {}
            for row in self.objects.get(kind, ()):
                index.setdefault(row.get(field), []).append(row)
        return index

    def _find(self, parts):
        """Return (type name, object or list of objects) for a path, or None if it does not exist."""
        if not parts:
            return "Application", CONSTANTS[self.generation]["Application"]
        if parts == ["system_state"]:
            return "SystemState", CONSTANTS[self.generation]["SystemState"] | self.objects.get("system_state", {})
        kind = parts[0]
        if kind not in ROOTS and (kind not in SINGLE or len(parts) == 1):
            return None
        if len(parts) == 1:
            return KINDS[kind], list(self.objects.get(kind, ()))
        own = self._by(kind, "id").get(parts[1])
        if own is None or len(parts) == 2:
            return None if own is None else (KINDS[kind], own[0])
        if parts[::2] == ["bridges", "dhcp", "hosts"]:
            return "DhcpHost", [
                row
                for row in self._by("dhcp_hosts", "bridgeId").get(parts[1], [])
                if f"{row['subnetPrefix']}_{row['subnetLength']}" == parts[3]
            ]
        child, field = BELOW.get((kind, parts[2]), ("", ""))
        if len(parts) != 3 or (child != "ports" and KINDS.get(child) not in FORMS[self.generation]):
            return None
        return KINDS[child], self._by(child, field).get(parts[1], [])

    def text(self, name, row, version=99):
        """Serialise an object as the API does in this version of its media type."""
        form, own = name, dict(row)
        if name == "Port":
            if self.generation == "legacy" and version == 1:
                own["type"] = ("Exterior" if row.get("hostId") else "Interior") + row["type"]
            form = f"Port {own['type']}"
        elif name == "Application" and self.generation == "legacy" and version == 5:
            form = "Application 5"
        elif name == "Host" and self.generation == "legacy":
            # Java's InetAddress: a name that is not known, a slash, the address.
            own["addresses"] = [f"/{address}" for address in row.get("addresses") or []]
        parts = []
        for field, key, default, places, optional, first, last in FORMS[self.generation][form]:
            if not first <= version <= last or (optional and field not in own):
                continue
            if field == "hostInterfaces":
                links = self._by("interfaces", "hostId").get(row["id"], [])
                parts.append(f"{key}[{','.join(self.text('Interface', link) for link in links)}]")
            elif places is not None:
                parts.append(key + self._link(places, own))
            else:
                parts.append(key + (_write(own[field]) if field in own else default))
        return f"{{{','.join(parts)}}}"

    def _link(self, places, row):
        path = ""
        for text, name, dashed in places:
            value = row.get(name, f"{{{name}}}") if name else ""
            if value is None:
                return "null"
            path += text + (str(value).replace(":", "-") if dashed else str(value))
        return _write(f"{self.base}/{path}")
