# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run the command vm.libvirt on the files of a real libvirt, and derive the VM's state from its output."""

from __future__ import annotations

import re
import shutil
import time
from dataclasses import replace
from datetime import datetime
from pathlib import Path
from xml.sax.saxutils import escape

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.vm import libvirt
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory.nova_vms import NovaState
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.anonymous import Aliases
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.vm_condition import HostAges, PortOnHost
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.vm_state import find_vm_state

from tests.support import RECORDED
from tests.support.hosts.libvirt_host import DEFINITION, LOG, SECRETS, STATUS, TAP, VM_ID, collect, command, files_in, recorded

PROJECT_ID = "b" * 32
STATES = sorted(f"{path.parent.name}/{path.stem}" for path in RECORDED.glob("libvirt/*/*.txt") if path.read_bytes().startswith(b"$ stat"))
# By recorded state: the VM's condition, the status of its finding, and who has to act.
VERDICTS = {
    "destroyed": ("stopped", "info", "tenant"),
    "powered-off": ("stopped", "info", "tenant"),
    "never-started": ("unexplained", "warn", None),
    "paused": ("paused", "info", "tenant"),
    "qemu-stopped": ("frozen", "fail", "operator"),
    "qemu-killed": ("crashed", "fail", "operator"),
    "killed-while-daemon-stopped": ("stale", "fail", "operator"),
    "setlink-down": ("link_down", "fail", "operator"),
    "tap-deleted": ("cut_off", "fail", "operator"),
    "tap-made-anew": ("cut_off", "fail", "operator"),
}
RUNNING = ("running", "pass", None)  # in all other states, where any problem is inside the VM
INSTALLED_AWKS = [awk for awk in ("mawk", "gawk", "busybox awk") if shutil.which(awk.split()[0])]


def facts_from(output):
    """Redact the command's output, and return the facts of libvirt and how complete they are."""
    redacted = Pseudonymiser(bytes(32)).scrub(output, command())
    return facts.build_subsystem("libvirt", {(output.command_id, 1): redacted}, {"groups": ["compute"]})


def vm_state_from(output, tap=TAP, **port):
    """Return the state of the VM with this tap. `port` has what else the run knows, as fields of PortOnHost."""
    libvirt_facts, _about = facts_from(output)
    return find_vm_state(libvirt_facts, PortOnHost("c1", tap, **port))


# ---- the state of a VM


@pytest.mark.parametrize("state", STATES)
def test_every_recorded_state_is_named_and_no_secret_leaves_the_host(state, tmp_path):
    files = files_in(state)
    output = collect(tmp_path, files)
    vm = vm_state_from(output)
    assert (vm.condition, vm.outcome, vm.owner) == VERDICTS.get(Path(state).name, RUNNING)

    identity = {"uuid": VM_ID, "server_name": "web-1 <R&D> 東京", "project_id": PROJECT_ID, "project_name": "shop-prod"}
    assert {key: vm.domain[key] for key in identity} == identity
    for secret in SECRETS:
        assert secret in files[DEFINITION] + recorded("7.0/status.xml")
        assert secret not in output.stdout
    if state.startswith("9"):  # this release refuses the tap that Nova would create for these fixes
        assert not re.search(r"--hard|detach", vm.remedy)


@pytest.mark.parametrize(
    ("release", "log", "condition", "advice"),
    [
        ("9.0-unmanaged", "refused", "refused", "managed='no'"),
        ("7.0", "nodisk", "failed", "nova-compute's log"),
        ("7.0", "terminated", "crashed", "openstack server start"),
        ("9.0-unmanaged", "terminated", "crashed", "virsh start"),
        ("7.0", "saved", "suspended", "openstack server resume"),
    ],
)
def test_the_log_says_how_a_vm_ended(release, log, condition, advice, tmp_path):
    """Since release 9, libvirt refuses a tap that Nova has already created, so there the advice is virsh and not Nova."""
    files = files_in(f"{release}/destroyed") | {LOG: recorded(f"9.0/log-{log}.txt")}
    vm = vm_state_from(collect(tmp_path, files))
    assert vm.condition == condition
    assert advice in vm.remedy


@pytest.mark.parametrize(
    ("last_line", "condition"), [("", "down"), ("shutting down", "unexplained"), ("shutting down, reason=failed", "failed")]
)
def test_the_log_line_after_the_last_start_decides_why_a_vm_does_not_run(last_line, condition, tmp_path):
    log = f"2015-07-01 10:00:00.000+0000: starting up\n2015-07-01 11:00:00.000+0000: {last_line}\n"
    files = files_in("9.0-unmanaged/destroyed") | {LOG: log}
    assert vm_state_from(collect(tmp_path, files)).condition == condition


@pytest.mark.parametrize(
    ("lines", "stopped_by", "condition"),
    [
        pytest.param(["END"], "nova", "down", id="a crash"),
        pytest.param(["END"], "user", "stopped", id="its owner's stop"),
        pytest.param(["END"], "", "unexplained", id="Nova does not tell"),
        pytest.param(["SIGNAL", "END"], "nova", "unexplained", id="the guest or virsh"),
        pytest.param(["END", "SIGNAL"], "nova", "unexplained", id="in the other order"),
        pytest.param(["END", "SIGNAL", "START", "END"], "nova", "down", id="a crash after an earlier signal"),
        pytest.param(["SIGNAL (bash)", "END"], "nova", "crashed", id="another program"),
    ],
)
def test_nova_decides_about_a_vm_whose_libvirt_logs_no_reason(lines, stopped_by, condition, tmp_path):
    log = "\n".join(["START", *lines, ""]).replace("SIGNAL", "qemu: terminating on signal 15 from pid 812")
    log = log.replace("START", "2015-07-01 10:00:00.000+0000: starting up").replace("END", "2015-07-01 11:00:00.000+0000: shutting down")
    output = collect(tmp_path, files_in("7.0/destroyed") | {LOG: log})
    assert vm_state_from(output, nova=NovaState("SHUTOFF", unchanged_s=600, stopped_by=stopped_by)).condition == condition


@pytest.mark.parametrize("awk", INSTALLED_AWKS)
@pytest.mark.parametrize("ended", ["2015-07-01 11:08:09", "2024-02-29 23:59:59", "2025-01-08 00:00:00"])
def test_a_vm_that_was_shut_down_before_the_boot_went_down_with_its_host(ended, awk, tmp_path):
    log = f"2015-07-01 10:00:00.000+0000: starting up\n{ended}.000+0000: shutting down, reason=shutdown\n"
    ended_at = datetime.fromisoformat(f"{ended}+00:00").timestamp()
    least_s = int(time.time()) - ended_at
    output = collect(tmp_path, files_in("7.0/destroyed") | {LOG: log}, awk)
    most_s = time.time() - ended_at
    assert vm_state_from(output, nova=NovaState("ACTIVE"), host_ages=HostAges(least_s - 1)).condition == "down"
    assert vm_state_from(output, nova=NovaState("ACTIVE"), host_ages=HostAges(most_s)).condition == "shut_down"


@pytest.mark.parametrize(
    ("file", "length"), [(STATUS, 0), (STATUS, 5000), (STATUS, None), ("ps", 0)], ids=["empty", "cut", "missing", "no processes"]
)
def test_the_state_of_a_running_vm_is_unknown_if_its_status_or_process_cannot_be_read(file, length, tmp_path):
    files = files_in("7.0/configured")
    text = files.pop(file)
    if length is not None:
        files[file] = text[:length]
    assert vm_state_from(collect(tmp_path, files)).outcome == "unknown"


def test_a_status_file_is_stale_if_its_pid_now_belongs_to_another_vm(tmp_path):
    files = files_in("7.0/configured")
    files["ps"] = files["ps"].replace(VM_ID[:8], "00000000")
    assert vm_state_from(collect(tmp_path, files)).condition == "stale"


def test_the_carrier_decides_if_the_kernel_does_not_show_which_tap_qemu_holds(tmp_path):
    """The tap was deleted and made anew. The edited fdinfo of QEMU (PID 518) no longer names the tap that it holds."""
    output = collect(tmp_path, files_in("7.0/tap-made-anew") | {"proc/518/fdinfo/30": "pos:\t0\n"})
    assert vm_state_from(output, carrier=False).condition == "cut_off"
    assert vm_state_from(output, tap_exists=True).condition == "running"


def test_a_hot_plugged_interface_is_attached_only_if_the_status_file_has_it(tmp_path):
    port = {"tap": "tap8d41e6b0-52", "vm_id": VM_ID, "mac": "fa:16:3e:44:55:66"}
    files = files_in("7.0/hot-plugged")
    assert vm_state_from(collect(tmp_path, files), **port).condition == "not_attached"

    files[STATUS] = recorded("7.0/status-hot-plugged.xml")
    assert vm_state_from(collect(tmp_path, files), **port).condition == "running"


def test_a_host_without_libvirt_has_no_facts_to_check(tmp_path):
    _facts, about = facts_from(collect(tmp_path, {}))
    assert about["state"] == "not_applicable"


def test_a_libvirt_without_vms_has_an_empty_list_and_an_unreadable_one_is_unknown(tmp_path):
    without_vms = collect(tmp_path, {"etc/libvirt/qemu/networks/default.xml": ""})
    libvirt_facts, _about = facts_from(without_vms)
    assert libvirt_facts["domains"] == []

    _facts, about = facts_from(replace(without_vms, state="failed", exit_code=1, stdout="", stderr="Permission denied"))
    assert about["state"] == "unknown"


# ---- names


def test_a_vm_with_two_blocks_of_novas_metadata_has_the_name_in_the_later_one(tmp_path):
    files = files_in("7.0/configured")
    _first_block, later_block = recorded("7.0/two-namespaces.txt").split("</nova:instance>", 1)
    files[STATUS] = files[STATUS].replace("</metadata>", f"{later_block}<other:name>not Nova's</other:name></metadata>")
    assert vm_state_from(collect(tmp_path, files)).domain["server_name"] == "web-renamed"


@pytest.mark.parametrize("awk", INSTALLED_AWKS)
@pytest.mark.parametrize("name", ['a\\","status":"paused', "a\n</nova:name> /* &lt; %s", "password=x y", "-----BEGIN PRIVATE KEY-----"])
def test_a_hostile_name_of_a_vm_cannot_change_other_fields(awk, name, tmp_path):
    files = files_in("7.0/configured")
    files[STATUS] = files[STATUS].replace(escape("web-1 <R&D> 東京"), escape(name))
    output = collect(tmp_path, files, awk)
    assert libvirt.parse(output.stdout).data["domains"][0]["server_name"] == name.replace("\n", " ")

    libvirt_facts, about = facts_from(output)
    assert about["state"] == "known"
    assert libvirt_facts["domains"][0]["state"] == "running"
    assert libvirt_facts["domains"][0]["project_name"] == "shop-prod"


def test_anonymising_removes_names_and_ids_and_keeps_the_state(tmp_path):
    text = collect(tmp_path, files_in("7.0/paused")).stdout
    aliases = Aliases([])
    aliases.scan(text)
    anonymous = aliases.rewrite(text)
    assert [word for word in ("web-1", "東京", "shop-prod", VM_ID, PROJECT_ID, TAP) if word in anonymous] == []
    assert libvirt.parse(anonymous).data["domains"][0]["state"] == "paused"


# ---- fixes that depend on Nova


@pytest.mark.parametrize(
    ("status_in_nova", "commands"),
    [("PAUSED", ["server unpause"]), ("ACTIVE", ["virsh resume"]), ("", ["server unpause", "virsh resume"])],
    ids=["Nova paused it", "Nova did not", "Nova was not asked"],
)
def test_a_paused_vm_is_resumed_with_the_tool_that_paused_it(status_in_nova, commands, tmp_path):
    remedy = vm_state_from(collect(tmp_path, files_in("7.0/paused")), nova=NovaState(status_in_nova)).remedy
    assert [tool for tool in ("server unpause", "virsh resume") if tool in remedy] == commands


NOVAS_STATE, HOW_TO_ASK_NOVA = "Nova shows it as ACTIVE on c2", "openstack server show"


@pytest.mark.parametrize(
    ("nova", "present", "absent"),
    [(NovaState("ACTIVE", host="c2"), NOVAS_STATE, HOW_TO_ASK_NOVA), (NovaState(), HOW_TO_ASK_NOVA, NOVAS_STATE)],
    ids=["Nova was asked", "Nova was not asked"],
)
def test_the_fix_for_a_vm_that_runs_elsewhere_gives_novas_state_or_says_how_to_get_it(nova, present, absent, tmp_path):
    vm = vm_state_from(collect(tmp_path, files_in("7.0/destroyed")), runs_on=["c2"], nova=nova)
    assert vm.condition == "elsewhere"
    assert present in vm.remedy
    assert absent not in vm.remedy
