"""Test what objects.py deletes and refuses, against a fake API. tests/recorded/connectivity has runs against real APIs."""

from __future__ import annotations

import json
import runpy
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.connectivity.probe_resources import has_test_id, is_test_interface
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps import connectivity

OBJECTS = runpy.run_path(str(Path(__file__).parents[4] / "roles/connectivity/files/objects.py"))
RUN = "0123abc"
HOST = "host1@198.18.0.2@198.19.0.2"
ZONES = {"/tunnel_zones": [{"id": "z", "type": "gre"}], "/tunnel_zones/z/hosts": [{"hostId": "host1", "ipAddress": "192.0.2.11"}]}


class ListingApi(OBJECTS["Api"]):
    def __init__(self, lists: dict[str, Any]) -> None:
        super().__init__("http://api/midonet-api", "token")
        self.lists = lists
        self.writes: list[tuple[str, str, dict[str, Any]]] = []

    def send(self, method: str, path: str, body: str | None, _headers: dict[str, str]) -> tuple[int, str]:
        if method == "GET":
            return (200, json.dumps(self.lists[path])) if path in self.lists else (404, "")
        self.writes.append((method, path, json.loads(body or "{}")))
        return 201, ""


def chain(run: str, year: int, **changes: str) -> dict[str, str]:
    return {"id": OBJECTS["object_id"](run, "chain"), "name": f"midonet-diagnostics-{run}-until-{year}0101T000000Z-filter", **changes}


def test_only_our_own_expired_objects_are_deleted() -> None:
    lookalike = chain("ccccccc", 2001, id="5a7d6f1e-33c2-4d0e-90a2-17d1e0000001")
    chains = [chain("aaaaaaa", 2001), chain("bbbbbbb", 2999), lookalike, chain("ddddddd", 2001, name="web")]
    api = ListingApi({"/chains?tenant_id=midonet-diagnostics": chains, **{f"/chains/{one['id']}": one for one in chains}})
    OBJECTS["remove_expired"](api)
    deleted = [path for _method, path, _body in api.writes]
    assert deleted[-1] == f"/chains/{chains[0]['id']}"
    assert all("d1a67e57-aaaa-4aaa-" in path for path in deleted)


def test_other_checks_recognise_all_that_is_created() -> None:
    api = ListingApi(ZONES)
    OBJECTS["create"](api, RUN, "60", "host1@bridge@router@203.0.113.5", HOST, "outside-all-zones@198.18.0.3@198.19.0.3")
    assert all(has_test_id(f"{path} {body.get('id')} {body.get('portId')}") for _method, path, body in api.writes)
    interfaces = [body["interfaceName"] for _method, _path, body in api.writes if "interfaceName" in body]
    assert len(interfaces) == 3 and all(map(is_test_interface, interfaces))


def test_the_filters_of_the_external_port_are_removed_after_it() -> None:
    api = ListingApi(ZONES | {f"/chains/{chain(RUN, 2999)['id']}": chain(RUN, 2999)})
    OBJECTS["create"](api, RUN, "60", "host1@bridge@router@203.0.113.5", HOST)
    [port] = [body for _method, path, body in api.writes if path == "/bridges/bridge/ports"]
    OBJECTS["remove"](api, RUN)
    deleted = [path.rpartition("/")[2] for method, path, _body in api.writes if method == "DELETE"]
    assert deleted.index(port["id"]) < deleted.index(port["outboundFilterId"]) < deleted.index(port["inboundFilterId"])


def test_a_link_names_only_its_peer() -> None:
    api = ListingApi(ZONES)
    OBJECTS["create"](api, RUN, "60", "none", HOST)
    assert [list(body) for _method, path, body in api.writes if path.endswith("/link")] == [["peerId"]] * 2


@pytest.mark.parametrize(
    ("lists", "reason"),
    [
        ({"/system_state": {"availability": "READONLY"}}, "read-only"),
        ({"/bridges/bridge/arp_table": [{"ip": "203.0.113.5"}]}, "an ARP entry"),
        ({"/routers/router/routes": [{"dstNetworkAddr": "203.0.113.5", "dstNetworkLength": 32}]}, "a route to it"),
        ({"/bridges/bridge/ports": [{"id": OBJECTS["object_id"]("aaaaaaa", "external_port")}]}, "another test"),
    ],
)
def test_a_refusal_comes_before_anything_is_created(lists: dict[str, Any], reason: str) -> None:
    api = ListingApi(ZONES | lists)
    with pytest.raises(OBJECTS["Failure"], match=reason):
        OBJECTS["create"](api, RUN, "60", "host1@bridge@router@203.0.113.5", HOST)
    assert api.writes == []


def test_creation_on_the_controller_times_out_and_keeps_its_output(tmp_path, monkeypatch):
    program = tmp_path / "objects.py"
    program.write_text("import time; print('creating 1', flush=True); time.sleep(5)")
    monkeypatch.setattr(connectivity.layers, "role_file", lambda *_: program)
    run = Mock(options=Mock(host_deadline=1), invocation=Mock(is_replay=False, log_in=lambda: Mock(url="", token="", ca_file="")))
    output = connectivity._run_on_controller(run, Mock(run="1", agents={}), "create")
    assert (output.state, output.stdout) == ("timeout", "creating 1\n")


def test_creation_on_the_controller_trusts_the_ca_of_the_login(tmp_path, monkeypatch):
    program = tmp_path / "objects.py"
    program.write_text("import ssl; print(ssl.get_default_verify_paths().cafile)")
    monkeypatch.setattr(connectivity.layers, "role_file", lambda *_: program)
    client = Mock(url="", token="", ca_file=str(program))
    run = Mock(options=Mock(host_deadline=240), invocation=Mock(is_replay=False, log_in=lambda: client))
    assert connectivity._run_on_controller(run, Mock(run="1", agents={}), "create").stdout == f"{program}\n"
