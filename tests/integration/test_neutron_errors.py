# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a 404 from Neutron's endpoint proves, for the listing and for the guard of a repair."""

from __future__ import annotations

import json
import runpy
from types import SimpleNamespace

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory.client import ApiError
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.repair.stages import _call_neutron

from tests.support import ROOT

PORT = {"id": "p1", "tenant_id": "a", "binding:host_id": "c1", "security_groups": ["g1"]}


@pytest.fixture(scope="module")
def program():
    return runpy.run_path(str(ROOT / "roles/topology/files/neutron_lists.py"))


def response(status: int, body: object) -> SimpleNamespace:
    return SimpleNamespace(status_code=status, text=json.dumps(body), json=lambda: body)


def not_found(kind: str) -> SimpleNamespace:
    return response(404, {"NeutronError": {"type": kind, "message": "", "detail": ""}})


def neutron_with(failures: dict[str, list[SimpleNamespace]]) -> SimpleNamespace:
    """Return a Neutron whose lists have two pages. A path in `failures` first gives those responses, one for each request."""

    def get(url: str, raise_exc: bool) -> SimpleNamespace:
        path = url.partition("?")[0]
        kind, _slash, rest = path[1:].partition("/")
        if failures.get(path):
            return failures[path].pop()
        if kind == "security-groups":
            return response(200, {"security_group": {"id": rest, "name": "web", "security_group_rules": []}})
        links = [] if rest else [{"rel": "next", "href": f"/{kind}/second"}]
        return response(200, {kind: [PORT | {"id": rest or "first"}], f"{kind}_links": links})

    return SimpleNamespace(get=get)


def test_a_list_is_begun_again_if_the_marker_of_a_page_was_deleted(program):
    lists = program["all_lists"](neutron_with({"/ports/second": [not_found("PortNotFound")]}))
    assert [port["id"] for port in lists["ports"]] == ["first", "second"]


@pytest.mark.parametrize("path", ["/ports", "/ports/second", "/security-groups/g1"])
def test_a_lasting_404_is_an_error_and_no_empty_list(program, path):
    with pytest.raises(program["NotListed"], match="404"):
        program["all_lists"](neutron_with({path: [not_found("HTTPNotFound")] * 9}))


@pytest.mark.parametrize("path", ["/routers", "/routers/second"])
def test_the_other_lists_outlast_one_that_is_not_found(program, path):
    lists = program["all_lists"](neutron_with({path: [not_found("HTTPNotFound")] * 9}))
    assert [name for name, objects in lists.items() if objects is None] == ["routers"]


@pytest.mark.parametrize("failure", [not_found("RouterNotFound"), response(500, "")])
def test_a_failed_page_costs_only_its_list_and_is_reported(program, failure):
    text, error = program["listing"](SimpleNamespace(network=neutron_with({"/routers/second": [failure] * 9})))
    assert "### ports" in text and "### routers" not in text
    assert f"HTTP {failure.status_code}" in error


def test_a_group_that_was_deleted_meanwhile_is_left_out(program):
    assert program["all_lists"](neutron_with({"/security-groups/g1": [not_found("SecurityGroupNotFound")]}))["security_groups"] == []


def guard_gets(answer: SimpleNamespace) -> object:
    return _call_neutron(SimpleNamespace(network=SimpleNamespace(request=lambda *_arguments, **_options: answer)), "GET", "ports/p1", None)


@pytest.mark.parametrize("other", [not_found("HTTPNotFound"), response(404, "<h1>Not Found</h1>")])
def test_only_neutrons_own_404_for_an_object_lets_a_repair_delete_it(other):
    assert guard_gets(not_found("PortNotFound")) is None
    with pytest.raises(ApiError, match="404"):
        guard_gets(other)
