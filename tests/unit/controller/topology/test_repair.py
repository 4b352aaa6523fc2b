# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the safeguards of repairs, with both APIs mocked. test_real_fixes.py covers the requests for each fault."""

from __future__ import annotations

from contextlib import nullcontext
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory.client import ApiError
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import repair
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps import repair as action
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain import api_repairs
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.api_repairs import PORTS
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.clouds import real_fixes, real_neutron

NOBODY, STRANGER, MEMBER = ({"ports": [{"security_groups": [one]} for one in groups]} for groups in ([], ["db"], ["web"]))


def methods_sent(midonet: Mock) -> list[str]:
    return [call.args[0] for call in midonet.write.call_args_list]


def test_only_the_named_repair_of_a_present_fault_is_found(tmp_path):
    broken = real_fixes.cloud("cli-rule-deleted")
    [(_finding, fix)] = real_fixes.advice(broken, None, tmp_path / "advice")
    rule = real_fixes.commands(fix)[0].rpartition("=")[2]
    facts = Analysis(real_neutron.write_record(broken, tmp_path / "broken")).facts
    assert [request.method for request in repair.find(facts, "rebuild", rule)[1]] == ["DELETE", "POST"]
    with pytest.raises(ApiError, match="may still exist"):  # this recording lacks Neutron's subnets
        repair.find(facts, "delete", rule)


def test_a_healthy_cloud_gets_no_request(tmp_path):
    record = real_neutron.write_record(real_fixes.cloud("healthy", "drifts"), tmp_path)
    assert repair.find(Analysis(record).facts, "addresses", "all") == ("", [])


def test_nothing_is_repaired_without_neutron(tmp_path):
    record = real_neutron.write_record(real_fixes.cloud("cli-rule-deleted")._replace(neutron={}), tmp_path)
    with pytest.raises(ApiError, match="Neutron was not queried"):
        repair.find(Analysis(record).facts, "addresses", "all")


@pytest.mark.parametrize(
    ("requests", "answer", "reason"),
    [
        (api_repairs.recreate(PORTS, "a"), None, "did not return"),
        ([api_repairs.delete_leftover(PORTS, "a")], {"port": {"id": "a"}}, "must not be deleted"),
        ([api_repairs.delete_address("web", "10.0.0.5")], MEMBER, "must not be deleted"),
        ([api_repairs.delete(PORTS, "../routers/a")], None, "not the path"),
    ],
)
def test_a_harmful_repair_does_not_begin(requests, answer, reason):
    with pytest.raises(ApiError, match=reason):
        repair.prepare(requests, Mock(return_value=answer))


@pytest.mark.parametrize(("afterwards", "is_undone"), [(NOBODY, False), (STRANGER, False), (MEMBER, True), (ApiError("silent"), True)])
def test_the_clean_up_leaves_a_new_member_its_address(afterwards, is_undone):
    midonet = Mock()
    with pytest.raises(ApiError, match="undone") if is_undone else nullcontext():
        repair.send(api_repairs.delete_address("web", "10.0.0.5"), None, midonet, Mock(side_effect=[afterwards]))
    assert methods_sent(midonet) == (["DELETE", "POST"] if is_undone else ["DELETE"])


@pytest.mark.parametrize(("check_mode", "zone", "sent"), [(False, "ours", ["DELETE"]), (True, "ours", []), (False, "foreign", [])])
def test_check_mode_and_another_cloud_get_no_request(check_mode, zone, sent, monkeypatch):
    midonet = Mock(objects=Mock(return_value=[{"id": zone}]))
    run = Mock(invocation=Mock(log_in=lambda: midonet, is_check_mode=check_mode))
    monkeypatch.setattr(action, "query_openstack", Mock())
    with nullcontext() if zone == "ours" else pytest.raises(ApiError, match="other tunnel zones"):
        action._send(run, [api_repairs.delete(PORTS, "a")], {"ours"})
    assert methods_sent(midonet) == sent


@pytest.mark.parametrize("uuid", ["a ansible_connection=local", "{{lookup('pipe','id')}}", "a`; id"])
def test_a_hostile_id_is_not_printed(uuid):
    assert real_fixes.commands(api_repairs.resend("port", [uuid]))[0].endswith(" midonet_object=ID")
