# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""locate and trace for each state of a VM in Nova (recorded/nova/NOTES.md), on edits of a real record.

Without edits, the VM runs on compute1, and its port is bound there.
"""

from __future__ import annotations

import pytest

from tests.support.edits import replaced
from tests.support.nova_edits import (
    CRASHED,
    INACTIVE,
    NO_CARRIER,
    NO_DOMAIN,
    ON_GW1,
    READER,
    STOPPED,
    UNBOUND,
    VM_ID,
    in_libvirt,
    in_nova,
    no_tap,
    written,
)
from tests.support.records import record_with
from tests.support.runs.in_process import InProcess
from tests.support.runs.runner import EXIT_ERROR, EXIT_FAILED

NOWHERE = [UNBOUND, INACTIVE, no_tap(), NO_DOMAIN]
MIGRATING = [ON_GW1, written(age_s=20), in_nova("MIGRATING", "migrating")]
OPERATOR, TENANT, NOBODY_YET, NO_FAULT = "operator", "tenant", "none yet", "not known yet; no fault"

UNKNOWN_VM = "f4711d87-a6e7-4955-82f7-1bed6bf90235"  # no port has this ID

# The edits that put the VM into a state, who has to act, and a part of the explanation.
STATES = {
    "building": ([*NOWHERE, in_nova("BUILD", "spawning")], NOBODY_YET, "is starting"),
    "stuck": ([*NOWHERE, in_nova("BUILD", "spawning", unchanged_s=900)], OPERATOR, "starting for 15 min"),
    "rescued": ([in_nova("RESCUE")], NO_FAULT, "RESCUE"),
    "resized": ([in_nova("VERIFY_RESIZE")], NO_FAULT, "VERIFY_RESIZE"),
    "paused": ([in_libvirt('"status":"paused","reason":"user"'), in_nova("PAUSED")], TENANT, "server unpause"),
    "stopped": ([STOPPED, no_tap(), INACTIVE, in_nova("SHUTOFF")], TENANT, "server start"),
    "stopped and plugged again": ([STOPPED, NO_CARRIER, written(age_s=100), in_nova("SHUTOFF")], TENANT, "server start"),
    "killed": ([CRASHED, no_tap(), INACTIVE, in_nova("SHUTOFF")], OPERATOR, "has crashed"),
    "shelved": ([*NOWHERE, in_nova("SHELVED_OFFLOADED")], TENANT, "server unshelve"),
    "deleted": ([no_tap(), NO_DOMAIN, INACTIVE, in_nova("DELETED", host="")], OPERATOR, "port was left behind"),
    "migrating": (MIGRATING, NOBODY_YET, "no network until it resumes"),
    "queued": ([in_nova("MIGRATING", "migrating")], NOBODY_YET, "is waiting to migrate"),
    "left unbound": ([UNBOUND, in_nova("ACTIVE")], OPERATOR, "--bind-port"),
    "left unbound, in error": ([UNBOUND, in_nova("ERROR")], OPERATOR, "--bind-port"),
}


def screen_after(in_process: InProcess, edits: list, playbook: str, **variables: str) -> str:
    """Run a playbook on the real record with these edits, assert that it does not pass, and return its screen."""
    ended = in_process.read_record(playbook, {"midonet_record": str(record_with(in_process.path, edits).path), **variables})
    assert ended.code == EXIT_FAILED, ended.output
    return ended.text


@pytest.mark.parametrize("state", STATES)
def test_locate_names_who_has_to_act_in_each_state(state: str, in_process: InProcess) -> None:
    edits, owner, words = STATES[state]
    screen = screen_after(in_process, edits, "locate", midonet_vm=VM_ID)
    assert f"Action: {owner}" in screen and words in screen
    assert ("--bind-port" in screen) == (words == "--bind-port"), "only an unbound port is to be bound"
    assert not ("Nova shows" in screen and "openstack server show" in screen), "it asks for a state that it knows"


def test_locate_gives_novas_error_for_a_vm_that_never_got_a_port(in_process: InProcess) -> None:
    screen = screen_after(
        in_process, [in_nova("ERROR", fault="No valid host was found", vm_id=UNKNOWN_VM)], "locate", midonet_vm=UNKNOWN_VM
    )
    assert f"Action: {OPERATOR}" in screen and "No valid host" in screen


def test_locate_refuses_a_uuid_that_neither_nova_nor_neutron_knows(in_process: InProcess) -> None:
    record = record_with(in_process.path, [in_nova("DELETED", host="", vm_id=UNKNOWN_VM)])
    assert in_process.read_record("locate", {"midonet_record": str(record.path), "midonet_vm": UNKNOWN_VM}).code == EXIT_ERROR


@pytest.mark.parametrize(
    ("edits", "shown", "not_shown"),
    [(MIGRATING, "no network until it resumes", "--bind-port"), ([ON_GW1], "--bind-port", "no network until it resumes")],
    ids=["migrating", "not migrating"],
)
def test_trace_advises_to_bind_a_port_on_the_wrong_host_unless_its_vm_is_migrating(edits, shown, not_shown, in_process: InProcess) -> None:
    screen = screen_after(in_process, edits, "trace", midonet_from="10.0.1.12", midonet_to=VM_ID)
    assert shown in screen and not_shown not in screen


@pytest.mark.parametrize(
    ("nova", "words"),
    [
        (in_nova("ACTIVE", host="compute1.example.org"), "on compute1, where Nova has the VM"),
        (in_nova("ACTIVE", host="gw1"), "ACTIVE on gw1, with no task. If it should run on compute1"),
        (in_nova("ERROR"), "ERROR on compute1, with no task. If it should run on compute1"),
        (in_nova("ACTIVE", host=""), "openstack server show"),  # Nova names no host
        (in_nova("ACTIVE", vm_id="another"), "openstack server show"),  # only the state of another VM is known
    ],
)
def test_a_fix_asks_for_novas_state_only_if_it_is_unknown(nova, words: str, in_process: InProcess) -> None:
    screen = screen_after(in_process, [UNBOUND, nova], "locate", midonet_vm=VM_ID)
    assert words in screen
    assert ("openstack server show" in screen) == (words == "openstack server show")


def test_trace_gives_novas_state_for_an_unbound_port(in_process: InProcess) -> None:
    edits = [UNBOUND, NO_DOMAIN, no_tap(), in_nova("SHELVED_OFFLOADED", host="")]
    screen = screen_after(in_process, edits, "trace", midonet_from="10.0.1.12", midonet_to=VM_ID)
    assert "Nova shows the VM as SHELVED_OFFLOADED" in screen
    assert "openstack server show" not in screen


def test_a_trace_gives_novas_state_for_a_missing_tap(in_process: InProcess) -> None:
    screen_after(in_process, [NO_DOMAIN, no_tap(), in_nova("ACTIVE", host="gw1")], "trace", midonet_from="10.0.1.12", midonet_to=VM_ID)
    verdict = in_process.result["verdict"]
    assert verdict["kind"] == "no_tap"
    assert "Nova shows the VM as ACTIVE on gw1" in verdict["fix"]


def test_the_fix_for_neutrons_binding_gives_novas_state(in_process: InProcess) -> None:
    on_gw1_in_neutron = replaced(READER, "topology.neutron", '"binding:host_id": ?"compute1"', '"binding:host_id":"gw1"')
    record = record_with(in_process.path, [on_gw1_in_neutron, in_nova("ACTIVE")])
    in_process.read_record("analyse", {"midonet_record": str(record.path)})
    assert "Nova shows its VM as ACTIVE on compute1, with no task. Only while it is on compute1" in str(in_process.result)
