# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the safeguards of repairs, with both APIs mocked. tests/analysis/topology/test_real_fixes.py covers the requests for each fault."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory.client import ApiError
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.repair import api_requests
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.repair import stages as action
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain import api_repairs
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.api_repairs import PORTS

from tests.support.clouds import real_fixes

DELETE_ADDRESS_FROM_WEB = api_repairs.delete_address("web", "10.0.0.5")
# What Neutron may answer when it is asked for the ports that have this address.
NO_PORT = {"ports": []}
PORT_OF_ANOTHER_GROUP = {"ports": [{"security_groups": ["db"]}]}
MEMBER_OF_WEB = {"ports": [{"security_groups": ["web"]}]}


def methods_sent(midonet: Mock) -> list[str]:
    """Return the HTTP methods of the writes that a mock of MidoNet's API has received."""
    return [call.args[0] for call in midonet.write.call_args_list]


@pytest.mark.parametrize(
    ("requests", "neutrons_answer", "reason"),
    [
        pytest.param(api_repairs.recreate(PORTS, "a"), None, "did not return", id="Neutron lacks the port to recreate"),
        pytest.param(
            [api_repairs.delete_leftover(PORTS, "a")], {"port": {"id": "a"}}, "must not be deleted", id="Neutron has the leftover"
        ),
        pytest.param([DELETE_ADDRESS_FROM_WEB], MEMBER_OF_WEB, "must not be deleted", id="a member has the address"),
        pytest.param([api_repairs.delete(PORTS, "../routers/a")], None, "not the path", id="the ID leads to another object"),
    ],
)
def test_a_harmful_repair_is_refused_before_it_begins(requests, neutrons_answer, reason):
    with pytest.raises(ApiError, match=reason):
        api_requests.prepare(requests, neutron=Mock(return_value=neutrons_answer))


@pytest.mark.parametrize("answer_afterwards", [NO_PORT, PORT_OF_ANOTHER_GROUP], ids=["no port", "another group"])
def test_an_address_stays_deleted_if_no_member_has_got_it_meanwhile(answer_afterwards):
    midonet = Mock()
    api_requests.send(DELETE_ADDRESS_FROM_WEB, body=None, midonet=midonet, neutron=Mock(side_effect=[answer_afterwards]))
    assert methods_sent(midonet) == ["DELETE"]


@pytest.mark.parametrize("answer_afterwards", [MEMBER_OF_WEB, ApiError("silent")], ids=["a new member", "no answer"])
def test_a_deleted_address_is_restored_if_a_member_may_have_got_it_meanwhile(answer_afterwards):
    midonet = Mock()
    with pytest.raises(ApiError, match="undone"):
        api_requests.send(DELETE_ADDRESS_FROM_WEB, body=None, midonet=midonet, neutron=Mock(side_effect=[answer_afterwards]))
    assert methods_sent(midonet) == ["DELETE", "POST"]


@pytest.fixture
def midonet(monkeypatch):
    """Return a mock of MidoNet's API, whose cloud has the tunnel zone "ours"."""
    monkeypatch.setattr(action, "query_openstack", Mock())
    return Mock(objects=Mock(return_value=[{"id": "ours"}]))


def delete_a_port(midonet: Mock, diagnosed_zone: str = "ours", check_mode: bool = False) -> None:
    """Run the step that sends a repair, after a diagnosis of the cloud with this tunnel zone."""
    run = Mock(invocation=Mock(log_in=lambda: midonet, is_check_mode=check_mode))
    action._send(run, [api_repairs.delete(PORTS, "a")], {diagnosed_zone})


@pytest.mark.parametrize(("check_mode", "sent"), [(False, ["DELETE"]), (True, [])])
def test_a_repair_is_sent_except_in_check_mode(midonet, check_mode, sent):
    delete_a_port(midonet, check_mode=check_mode)
    assert methods_sent(midonet) == sent


def test_no_repair_is_sent_to_the_api_of_another_cloud(midonet):
    with pytest.raises(ApiError, match="other tunnel zones"):
        delete_a_port(midonet, diagnosed_zone="foreign")
    assert methods_sent(midonet) == []


@pytest.mark.parametrize("uuid", ["a ansible_connection=local", "{{lookup('pipe','id')}}", "a`; id"])
def test_a_hostile_id_is_replaced_by_a_placeholder_in_the_printed_command(uuid):
    command = real_fixes.commands(api_repairs.resend("port", [uuid]))[0]
    assert command.endswith(" midonet_object=ID")
