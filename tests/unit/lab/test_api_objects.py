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
REFUSED = [("bridges", "Bridge", 409), ("bridges", "Port", 415), ("bridges/missing/ports", "Port", 404)]
Objects = dict[str, Any]


def post(objects: Objects, path: str, name: str, **fields: Any) -> None:
    media = rest.media_type(name, rest.VERSIONS["v5"].get(name, (1,))[0])
    api_objects.post(objects, TOPOLOGY, path, media, fields)


def bridges(*names: str) -> Objects:
    """Create bridges that each have a bound port with the same MAC address.

    The ports' filter passes UDP from port 7 only as a reply.
    """
    objects: Objects = {}
    post(objects, "chains", "Chain", id="filter")
    post(objects, "chains/filter/rules", "Rule", position=1, type="accept", matchReturnFlow=True)
    post(objects, "chains/filter/rules", "Rule", position=2, type="drop", nwProto=socket.IPPROTO_UDP, tpSrc={"start": 7, "end": 7})
    for name in names:
        port = f"{name}-port"
        post(objects, "bridges", "Bridge", id=name)
        post(objects, f"bridges/{name}/ports", "Port", id=port, type="Bridge", outboundFilterId="filter")
        post(objects, f"bridges/{name}/mac_table", "MacPort", macAddr=MAC, portId=port)
        post(objects, f"hosts/{TOPOLOGY['hosts'][0]['id']}/ports", "HostInterfacePort", portId=port, interfaceName=name)
    return objects


def receiver(objects: Objects, bridge: str, to: str = MAC, source_port: int = 1, is_reply: bool = False) -> str | None:
    datagram = struct.pack("!6s6xH9xB10xH6x", frames.mac_bytes(to), frames.IPV4, socket.IPPROTO_UDP, source_port)
    forwarded = simulation.forward(objects, {"deviceId": bridge}, datagram, is_reply)
    return forwarded[0]["id"] if forwarded else None


def test_bridges_with_the_same_addresses_do_not_mix() -> None:
    objects = bridges("one", "two")
    assert [receiver(objects, "one"), receiver(objects, "two")] == ["one-port", "two-port"]


def test_nothing_is_flooded() -> None:
    assert receiver(bridges("one"), "one", to="ff:ff:ff:ff:ff:ff") is None


def test_a_reply_passes_the_filter_that_drops_a_new_connection() -> None:
    assert receiver(bridges("one"), "one", source_port=7) is None
    assert receiver(bridges("one"), "one", source_port=7, is_reply=True) == "one-port"


def test_an_object_is_deleted_with_its_parts_and_nothing_else() -> None:
    objects = bridges("one", "two")
    api_objects.delete(objects, "bridges/one")
    assert receiver(objects, "two") == "two-port"
    api_objects.delete(objects, "bridges/two")
    api_objects.delete(objects, "chains/filter")
    assert not any(objects.values())


@pytest.mark.parametrize(("path", "name", "status"), REFUSED)
def test_wrong_requests_are_refused(path: str, name: str, status: int) -> None:
    with pytest.raises(api_objects.Refused, match=str(status)):
        post(bridges("one"), path, name, id="one")


def test_even_ports_take_one_uplink_as_on_real_agents() -> None:
    flows = [frames.Flow(socket.IPPROTO_TCP, "203.0.113.21", "100.64.9.9", port, 80) for port in range(40000, 40008)]
    chosen = [edge.choose_uplink(["gw1", "gw2"], flow) for flow in flows]
    assert chosen in (["gw1", "gw2"] * 4, ["gw2", "gw1"] * 4)


def test_an_uplink_outside_the_group_shares_no_state_in_either_direction() -> None:
    uplinks = [{"host_id": "gw1"}, {"host_id": "gw2"}, {"host_id": "gw3", "group": "none"}]
    assert [edge.state_receivers({"uplinks": uplinks}, uplink) for uplink in uplinks] == [{"gw1", "gw2"}, {"gw1", "gw2"}, {"gw3"}]
