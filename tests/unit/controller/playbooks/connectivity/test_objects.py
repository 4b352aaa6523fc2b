"""Test what objects.py deletes and refuses, against a fake API. tests/recorded/connectivity has runs against real APIs."""

from __future__ import annotations

import json
import runpy
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.connectivity.probe_resources import has_test_id, is_test_interface

from tests.support import ROOT

OBJECTS = runpy.run_path(str(ROOT / "roles/connectivity/files/objects.py"))
RUN = "0123abc"  # the ID of a run, which is part of the UUID of each of its objects
LIFETIME = "60"
# The program's arguments: a host with the addresses of its two test ports, and where the external port goes.
HOST = "host1@198.18.0.2@198.19.0.2"
EXTERNAL_PORT = "host1@bridge@router@203.0.113.5"
ZONES = {"/tunnel_zones": [{"id": "z", "type": "gre"}], "/tunnel_zones/z/hosts": [{"hostId": "host1", "ipAddress": "192.0.2.11"}]}


class FakeApi(OBJECTS["Api"]):
    """An API that answers GET requests from `lists`, and records all others in `writes`."""

    def __init__(self, lists: dict[str, Any]) -> None:
        super().__init__("http://api/midonet-api", "token")
        self.lists = lists
        self.writes: list[tuple[str, str, dict[str, Any]]] = []

    def send(self, method: str, path: str, body: str | None, _headers: dict[str, str]) -> tuple[int, str]:
        if method == "GET":
            return (200, json.dumps(self.lists[path])) if path in self.lists else (404, "")
        self.writes.append((method, path, json.loads(body or "{}")))
        return 201, ""


def chain_of(run: str, *, expires_in_year: int, **changes: str) -> dict[str, str]:
    """Build the chain by which a run's objects are found."""
    return {
        "id": OBJECTS["object_id"](run, "chain"),
        "name": f"midonet-diagnostics-{run}-until-{expires_in_year}0101T000000Z-filter",
        **changes,
    }


def test_only_our_own_expired_objects_are_deleted_and_their_chain_last() -> None:
    expired = chain_of("aaaaaaa", expires_in_year=2001)
    still_valid = chain_of("bbbbbbb", expires_in_year=2999)
    foreign_id = chain_of("ccccccc", expires_in_year=2001, id="5a7d6f1e-33c2-4d0e-90a2-17d1e0000001")
    foreign_name = chain_of("ddddddd", expires_in_year=2001, name="web")
    chains = [expired, still_valid, foreign_id, foreign_name]
    api = FakeApi({"/chains?tenant_id=midonet-diagnostics": chains, **{f"/chains/{chain['id']}": chain for chain in chains}})
    OBJECTS["remove_expired"](api)
    deleted = [path for _method, path, _body in api.writes]
    uuid_prefix_of_expired_run = "d1a67e57-aaaa-4aaa-"
    assert all(uuid_prefix_of_expired_run in path for path in deleted)
    assert deleted[-1] == f"/chains/{expired['id']}"


def test_the_checks_recognise_every_created_object_and_interface_as_part_of_a_test() -> None:
    api = FakeApi(ZONES)
    OBJECTS["create"](api, RUN, LIFETIME, EXTERNAL_PORT, HOST, "outside-all-zones@198.18.0.3@198.19.0.3")
    for _method, path, body in api.writes:
        assert has_test_id(f"{path} {body.get('id')} {body.get('portId')}")
    interfaces = [body["interfaceName"] for _method, _path, body in api.writes if "interfaceName" in body]
    assert len(interfaces) == 3  # host1's two test ports and the external port
    assert all(map(is_test_interface, interfaces))


def test_the_filters_of_the_external_port_are_removed_after_it() -> None:
    chain = chain_of(RUN, expires_in_year=2999)
    api = FakeApi(ZONES | {f"/chains/{chain['id']}": chain})
    OBJECTS["create"](api, RUN, LIFETIME, EXTERNAL_PORT, HOST)
    [port] = [body for _method, path, body in api.writes if path == "/bridges/bridge/ports"]
    OBJECTS["remove"](api, RUN)
    deleted = [path.rpartition("/")[2] for method, path, _body in api.writes if method == "DELETE"]
    assert deleted.index(port["id"]) < deleted.index(port["outboundFilterId"]) < deleted.index(port["inboundFilterId"])


def test_a_link_names_only_its_peer() -> None:
    """The API returns 500 if the request names both ports."""
    api = FakeApi(ZONES)
    OBJECTS["create"](api, RUN, LIFETIME, "none", HOST)
    keys_of_links = [list(body) for _method, path, body in api.writes if path.endswith("/link")]
    assert keys_of_links == [["peerId"], ["peerId"]]


@pytest.mark.parametrize(
    ("lists", "reason"),
    [
        ({"/system_state": {"availability": "READONLY"}}, "read-only"),
        ({"/bridges/bridge/arp_table": [{"ip": "203.0.113.5"}]}, "an ARP entry"),
        ({"/routers/router/routes": [{"dstNetworkAddr": "203.0.113.5", "dstNetworkLength": 32}]}, "a route to it"),
        ({"/bridges/bridge/ports": [{"id": OBJECTS["object_id"]("aaaaaaa", "external_port")}]}, "another test"),
    ],
)
def test_nothing_is_created_if_the_api_is_read_only_or_the_external_address_is_in_use(lists: dict[str, Any], reason: str) -> None:
    api = FakeApi(ZONES | lists)
    with pytest.raises(OBJECTS["Failure"], match=reason):
        OBJECTS["create"](api, RUN, LIFETIME, EXTERNAL_PORT, HOST)
    assert api.writes == []
