"""The objects that clients create through the API: {kind: rows}, in the form that formats.rest.Api takes.

They are kept apart from the fleet's own topology, which the API cannot change.
"""

import uuid

from formats import rest

from standin.tenant import Tenant

ROOTS = ("bridges", "routers", "chains")
WITH_ID = (*ROOTS, "ports", "rules", "routes")
WRITABLE = (*WITH_ID, "subnets", "dhcp_hosts", "mac_ports", "ip_macs", "bindings")
# A row is deleted with the object that one of these fields names.
OWNERS = ("id", "deviceId", "bridgeId", "routerId", "chainId", "portId", "nextHopPort")
NOT_FOUND = 404, "The requested resource was not found."


class Refused(Exception):
    """Its arguments are the status and the message."""


def select(objects, kind, **fields):
    return [row for row in objects.get(kind, ()) if fields.items() <= row.items()]


def find(objects, kind, **fields):
    """Return the first row with these fields; empty if there is none."""
    return next(iter(select(objects, kind, **fields)), {})


def _require(objects, kind, **fields):
    row = find(objects, kind, **fields)
    if not row:
        raise Refused(*NOT_FOUND)
    return row


def post(objects, topology, path, media, fields):
    """Add an object. Raises Refused."""
    match path.split("/"):
        case ["ports", port, "link"]:
            _check_media(topology, "PortLink", media)
            _link(objects, port, fields["peerId"])
            return
        case [kind] if kind in ROOTS:
            owner = {}
        case ["bridges", bridge, "dhcp", subnet, "hosts"]:
            prefix, length = subnet.split("_")
            kind, owner = "dhcp_hosts", {"bridgeId": bridge, "subnetPrefix": prefix, "subnetLength": int(length)}
            _require(objects, "subnets", **owner)
        case [parent, parent_id, child] if (parent, child) in rest.BELOW:
            kind, field = rest.BELOW[parent, child]
            owner = {field: parent_id}
            if not find(objects, parent, id=parent_id):
                _require({"hosts": topology["hosts"], **Tenant(topology).objects()}, parent, id=parent_id)
        case _:
            raise Refused(*NOT_FOUND)
    _check_media(topology, rest.KINDS[kind], media)
    _add(objects, topology, kind, fields | owner)


def _check_media(topology, name, media):
    versions = rest.VERSIONS[topology["generation"]].get(name, (1,))
    if media not in [rest.media_type(name, version) for version in versions]:
        raise Refused(415, None)


def _add(objects, topology, kind, row):
    if kind not in WRITABLE:
        raise Refused(*NOT_FOUND)
    if kind in WITH_ID:
        row.setdefault("id", str(uuid.uuid4()))
        if find(objects, kind, id=row["id"]):
            raise Refused(409, f"A(n) {rest.KINDS[kind]} with ID {row['id']} already exists.")
    if kind == "bindings":
        if not find(topology, "members", host_id=row["hostId"]):
            raise Refused(400, "The host is not in any tunnel zone.")
        _require(objects, "ports", id=row["portId"]).update(hostId=row["hostId"], interfaceName=row["interfaceName"])
    if kind == "routers":
        row.setdefault("asNumber", -1)
    objects.setdefault(kind, []).append(row)


def _link(objects, port, peer):
    _require(objects, "ports", id=port)["peerId"] = peer
    _require(objects, "ports", id=peer)["peerId"] = port


def delete(objects, path):
    """Remove a link, or an object with all that belongs to it. Raises Refused."""
    match path.split("/"):
        case ["ports", port, "link"]:
            _unlink(objects, _require(objects, "ports", id=port))
        case [kind, object_id] if kind in WITH_ID:
            _remove(objects, _require(objects, kind, id=object_id))
        case _:
            raise Refused(*NOT_FOUND)


def _unlink(objects, port):
    if peer := port.pop("peerId", None):
        find(objects, "ports", id=peer).pop("peerId", None)


def _remove(objects, gone):
    _unlink(objects, gone)
    for port in select(objects, "ports", deviceId=gone["id"]):
        _remove(objects, port)
    for kind, rows in objects.items():
        objects[kind] = [row for row in rows if gone["id"] not in map(row.get, OWNERS)]


def added_to(fleet_objects, objects, state):
    """Merge the objects that clients created with the fleet's own."""
    ports = [port | {"active": "hostId" in port and state.active(port["hostId"], port["id"])} for port in objects.get("ports", ())]
    static = [entry | {"learned": False} for entry in objects.get("mac_ports", ())]
    return fleet_objects | {
        kind: [*fleet_objects.get(kind, ()), *rows] for kind, rows in (objects | {"ports": ports, "mac_ports": static}).items()
    }
