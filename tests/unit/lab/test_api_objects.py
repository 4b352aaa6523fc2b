# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stand-ins store the objects that clients create, and forward frames accordingly."""

from __future__ import annotations

import socket
import struct
from typing import Any

import pytest
from formats import rest
from lab.fleet import load
from standin import api_objects, edge, frames, simulation

TOPOLOGY = load("small").topology()
MAC = "02:00:00:00:00:02"
FILTERED_PORT = 7
Objects = dict[str, Any]


def post(objects: Objects, path: str, kind: str, **fields: Any) -> None:
    """Create an object as a client of the API does, with the media type of its kind."""
    media = rest.media_type(kind, rest.VERSIONS["v5"].get(kind, (1,))[0])
    api_objects.post(objects, TOPOLOGY, path, media, fields)


def bridges(*names: str) -> Objects:
    """Create bridges that each have a bound port with the same MAC address.

    The ports' filter passes UDP from FILTERED_PORT only as a reply.
    """
    objects: Objects = {}
    post(objects, "chains", "Chain", id="filter")
    post(objects, "chains/filter/rules", "Rule", position=1, type="accept", matchReturnFlow=True)
    source_ports = {"start": FILTERED_PORT, "end": FILTERED_PORT}
    post(objects, "chains/filter/rules", "Rule", position=2, type="drop", nwProto=socket.IPPROTO_UDP, tpSrc=source_ports)
    for name in names:
        port = f"{name}-port"
        post(objects, "bridges", "Bridge", id=name)
        post(objects, f"bridges/{name}/ports", "Port", id=port, type="Bridge", outboundFilterId="filter")
        post(objects, f"bridges/{name}/mac_table", "MacPort", macAddr=MAC, portId=port)
        post(objects, f"hosts/{TOPOLOGY['hosts'][0]['id']}/ports", "HostInterfacePort", portId=port, interfaceName=name)
    return objects


def receiver(objects: Objects, bridge: str, to: str = MAC, source_port: int = 1, is_reply: bool = False) -> str | None:
    """Send a UDP datagram into a bridge, and return the ID of the port that gets it, if any."""
    datagram = struct.pack("!6s6xH9xB10xH6x", frames.mac_bytes(to), frames.IPV4, socket.IPPROTO_UDP, source_port)
    forwarded = simulation.forward(objects, {"deviceId": bridge}, datagram, is_reply)
    return forwarded[0]["id"] if forwarded else None


def test_bridges_with_the_same_addresses_do_not_mix() -> None:
    objects = bridges("red", "blue")
    assert receiver(objects, "red") == "red-port"
    assert receiver(objects, "blue") == "blue-port"


def test_a_broadcast_is_not_flooded() -> None:
    assert receiver(bridges("red"), "red", to="ff:ff:ff:ff:ff:ff") is None


def test_a_reply_passes_the_filter_that_drops_a_new_connection() -> None:
    assert receiver(bridges("red"), "red", source_port=FILTERED_PORT) is None
    assert receiver(bridges("red"), "red", source_port=FILTERED_PORT, is_reply=True) == "red-port"


def test_an_object_is_deleted_with_its_parts_and_nothing_else() -> None:
    objects = bridges("red", "blue")
    api_objects.delete(objects, "bridges/red")
    assert receiver(objects, "blue") == "blue-port"
    api_objects.delete(objects, "bridges/blue")
    api_objects.delete(objects, "chains/filter")
    assert not any(objects.values())


@pytest.mark.parametrize(
    ("path", "kind", "status"),
    [
        pytest.param("bridges", "Bridge", 409, id="the ID is taken"),
        pytest.param("bridges", "Port", 415, id="wrong media type"),
        pytest.param("bridges/missing/ports", "Port", 404, id="the parent is missing"),
    ],
)
def test_wrong_requests_are_refused(path: str, kind: str, status: int) -> None:
    with pytest.raises(api_objects.Refused, match=str(status)):
        post(bridges("red"), path, kind, id="red")


def test_consecutive_source_ports_alternate_between_two_uplinks_as_on_real_agents() -> None:
    flows = [frames.Flow(socket.IPPROTO_TCP, "203.0.113.21", "100.64.9.9", source_port, 80) for source_port in range(40000, 40008)]
    chosen = [edge.choose_uplink(["gw1", "gw2"], flow) for flow in flows]
    assert chosen in (["gw1", "gw2"] * 4, ["gw2", "gw1"] * 4)


def test_an_uplink_outside_the_port_group_shares_no_flow_state() -> None:
    gw1, gw2, outsider = {"host_id": "gw1"}, {"host_id": "gw2"}, {"host_id": "gw3", "group": "none"}
    topology = {"uplinks": [gw1, gw2, outsider]}
    assert edge.state_receivers(topology, gw1) == edge.state_receivers(topology, gw2) == {"gw1", "gw2"}
    assert edge.state_receivers(topology, outsider) == {"gw3"}
