# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run the command vm.libvirt on the files of a real libvirt, and diagnose a fleet with its output."""

from __future__ import annotations

import re
import secrets
import shutil
from copy import deepcopy
from dataclasses import replace
from pathlib import Path
from xml.sax.saxutils import escape

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import on_host, script, stream
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.vm import libvirt
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import COLLECTION
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.comparison import compare_records
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.host_facts import facts_of, topology_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory.nova_vms import NovaState
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import commands
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.anonymous import Aliases
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.vm_state import PortOnHost, find_vm_state
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace import diagnose
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.conclude.result import render_result
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.endpoints.resolve import resolve_endpoint
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator import generate, simulate, write
from simulator.model import Counters
from simulator.printers import flows

from tests.support import TESTS

RECORDED = TESTS / "recorded/libvirt"
COMMAND = next(command for command in commands.load_commands([COLLECTION / "roles/vm/commands.yml"]) if command.id == "vm.libvirt")
TAP = "tap3f2a9c1e-7b"
VM_ID = "6c0f5e1a-2b3c-4d5e-8f90-a1b2c3d4e5f6"
NAME_IN_XML = "web-1 &lt;R&amp;D&gt; 東京"
STATUS = "run/libvirt/qemu/instance-0000002a.xml"
DEFINITION = "etc/libvirt/qemu/instance-0000002a.xml"
LOG = "var/log/libvirt/qemu/instance-0000002a.log"
SECRETS = ("MARKER01", "alice", "a" * 32, "-marker", "ttyS0")
STATES = sorted(f"{path.parent.name}/{path.stem}" for path in RECORDED.glob("*/*.txt") if path.read_bytes().startswith(b"$ stat"))
# In all other states the VM is running, and the problem is inside it.
VERDICTS = {
    "destroyed": ("stopped", "info", "tenant"),
    "powered-off": ("stopped", "info", "tenant"),
    "never-started": ("stopped", "info", "tenant"),
    "paused": ("paused", "info", "tenant"),
    "qemu-stopped": ("frozen", "fail", "operator"),
    "qemu-killed": ("crashed", "fail", "operator"),
    "killed-while-daemon-stopped": ("stale", "fail", "operator"),
    "setlink-down": ("link_down", "fail", "operator"),
    "tap-deleted": ("cut_off", "fail", "operator"),
    "tap-made-anew": ("cut_off", "fail", "operator"),
}


def recorded(file):
    return (RECORDED / file).read_text("utf-8")


def lines_like(pattern, text):
    return "".join(f"{line}\n" for line in re.findall(pattern, text, re.MULTILINE))


def files_in(state):
    """Rebuild a host's files, keyed by path, from the lines that were recorded in a state.

    The keys "ps" and "version" hold the output of programs.
    """
    text = recorded(f"{state}.txt")
    files = {DEFINITION: recorded("9.0/definition.xml"), LOG: lines_like(r"^20\d\d-.*", text), "ps": "1 Ss /sbin/init\n"}
    files["version"] = f"libvirtd (libvirt) {state[:3]}.0\n"
    files[f"sys/class/net/{TAP}/carrier"] = lines_like(r"^carrier:(.)", text)
    if head := lines_like(r"^<domstatus .*", text):
        status = re.sub(r"<domstatus .*\n", head, recorded(f"{Path(state).parent}/status.xml"))
        files[STATUS] = status.replace("</interface>", lines_like(r"^ +<link .*", text) + "</interface>")
    if process := re.search(r"^State:\t(.)", text, re.MULTILINE):
        files["ps"] += f"518 {process[1]}l " + lines_like(r"^/usr/bin/qemu.*", recorded("7.0/access.txt"))
        files["proc/518/fdinfo/30"] = lines_like(r"^/proc/\S+:(iff:.*)", text)
    return files


def collect(root, files, awk="awk"):
    """Run the real command with `root` as the host's root directory, and return its unredacted output."""
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text, "utf-8")
    shell = re.sub(r"find_service .*", f"service_root={root}", COMMAND.commands["any"])
    shell = re.sub(r"/proc/|/sys/", rf"{root}\g<0>", shell).replace("| awk ", f"| {awk} ")
    command = replace(COMMAND, commands={"any": f"ps() {{ cat {root}/ps; }}\nlibvirtd() {{ cat {root}/version; }}\n{shell}"})
    nonce = secrets.token_hex(16)
    (output,) = stream.decode(on_host.run(script.compile_script([command], nonce, 60), 60), nonce, [command]).outputs
    assert (output.exit_code, output.stderr) == (0, "")
    return output


def facts_from(output):
    clean = Pseudonymiser(bytes(32)).scrub(output, COMMAND)
    return facts.build_subsystem("libvirt", {(COMMAND.id, 1): clean}, {"groups": ["compute"]})


def state_in(root, files, tap=TAP, **known):
    return find_vm_state(facts_from(collect(root, files))[0], PortOnHost("c1", tap, **known))


@pytest.mark.parametrize("state", STATES)
def test_every_recorded_state_is_named_and_no_secret_leaves_the_host(state, tmp_path):
    files = files_in(state)
    output = collect(tmp_path, files)
    found = find_vm_state(facts_from(output)[0], PortOnHost("c1", TAP))
    assert (found.condition, found.outcome, found.owner) == VERDICTS.get(Path(state).name, ("running", "pass", None))
    owner = [found.domain[key] for key in ("uuid", "server_name", "project_id", "project_name")]
    assert owner == [VM_ID, "web-1 <R&D> 東京", "b" * 32, "shop-prod"]
    assert all(secret in files[DEFINITION] + recorded("7.0/status.xml") and secret not in output.stdout for secret in SECRETS)
    if state.startswith("9"):
        assert not re.search(r"--hard|detach", found.remedy)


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
    state = state_in(tmp_path, {**files_in(f"{release}/destroyed"), LOG: recorded(f"9.0/log-{log}.txt")})
    assert state.condition == condition
    assert advice in state.remedy


@pytest.mark.parametrize(
    ("end", "condition"), [("", "interrupted"), ("shutting down", "stopped"), ("shutting down, reason=failed", "failed")]
)
def test_the_end_after_a_start(end, condition, tmp_path):
    log = f"2015-07-01 10:00:00.000+0000: starting up\n2015-07-01 11:00:00.000+0000: {end}\n"
    assert state_in(tmp_path, {**files_in("9.0-unmanaged/destroyed"), LOG: log}).condition == condition


@pytest.mark.parametrize(("file", "length"), [(STATUS, 0), (STATUS, 5000), (STATUS, None), ("ps", 0)])
def test_a_cut_or_missing_file_shows_neither_a_running_nor_a_stopped_vm(file, length, tmp_path):
    files = files_in("7.0/configured")
    text = files.pop(file)
    if length is not None:
        files[file] = text[:length]
    assert state_in(tmp_path, files).outcome == "unknown"


def test_a_reused_pid_is_no_vm(tmp_path):
    files = files_in("7.0/configured")
    assert state_in(tmp_path, {**files, "ps": files["ps"].replace("6c0f5e1a", "00000000")}).condition == "stale"


def test_the_carrier_decides_where_the_kernel_shows_no_holder(tmp_path):
    files = {**files_in("7.0/tap-made-anew"), "proc/518/fdinfo/30": "pos:\t0\n"}
    assert state_in(tmp_path, files, carrier=False).condition == "cut_off"
    assert state_in(tmp_path, files, tap_exists=True).condition == "running"


def test_a_hot_plugged_interface(tmp_path):
    files = files_in("7.0/hot-plugged")
    port = {"tap": "tap8d41e6b0-52", "vm_id": VM_ID, "mac": "fa:16:3e:44:55:66"}
    assert state_in(tmp_path, files, **port).condition == "not_attached"
    assert state_in(tmp_path, {**files, STATUS: recorded("7.0/status-hot-plugged.xml")}, **port).condition == "running"


def test_the_later_of_novas_blocks_counts(tmp_path):
    files = files_in("7.0/configured")
    later = recorded("7.0/two-namespaces.txt").split("</nova:instance>", 1)[1]
    files[STATUS] = files[STATUS].replace("</metadata>", f"{later}<other:name>not Nova's</other:name></metadata>")
    assert state_in(tmp_path, files).domain["server_name"] == "web-renamed"


@pytest.mark.parametrize("awk", [awk for awk in ("mawk", "gawk", "busybox awk") if shutil.which(awk.split()[0])])
@pytest.mark.parametrize("name", ['a\\","status":"paused', "a\n</nova:name> /* &lt; %s", "password=x y", "-----BEGIN PRIVATE KEY-----"])
def test_a_name_cannot_change_other_fields(awk, name, tmp_path):
    files = files_in("7.0/configured")
    files[STATUS] = files[STATUS].replace(NAME_IN_XML, escape(name))
    output = collect(tmp_path, files, awk)
    assert libvirt.parse(output.stdout).data["domains"][0]["server_name"] == name.replace("\n", " ")
    found, about = facts_from(output)
    assert (about["state"], found["domains"][0]["state"], found["domains"][0]["project_name"]) == ("known", "running", "shop-prod")


def test_no_libvirt_no_vms_and_no_right_are_three_results(tmp_path):
    assert facts_from(collect(tmp_path, {}))[1]["state"] == "not_applicable"
    empty = collect(tmp_path, {"etc/libvirt/qemu/networks/default.xml": ""})
    assert facts_from(empty)[0]["domains"] == []
    assert facts_from(replace(empty, state="failed", exit_code=1, stdout="", stderr="Permission denied"))[1]["state"] == "unknown"


def test_names_and_ids_are_anonymised(tmp_path):
    text = collect(tmp_path, files_in("7.0/paused")).stdout
    aliases = Aliases([])
    aliases.scan(text)
    anonymous = aliases.rewrite(text)
    assert [word for word in ("web-1", "東京", "shop-prod", VM_ID, "b" * 32, TAP) if word in anonymous] == []
    assert libvirt.parse(anonymous).data["domains"][0]["state"] == "paused"


# --- in a fleet


@pytest.fixture(name="fleet")
def fleet_with_a_stopped_vm():
    fleet = generate.fleet(12, "v5", 1, laid=(), ports=12, nameless=True)[0].fleet
    put(fleet.of("compute")[0].vms[0], "stopped", exists=False)
    return fleet


def put(vm, state, exists=True, carrier=False):
    vm.guest, vm.exists, vm.carrier = state, exists, carrier
    vm.rx, vm.tx = Counters(), Counters()


def record_of(fleet, path):
    return write.write(simulate.fleet_state(fleet), path)


def causes_in(record):
    return [{finding["check"] for finding in cause["findings"]} for cause in Analysis(record).diagnosis["causes"]]


def statuses_of(record, vm):
    findings = [found for found in Analysis(record).findings.by_role["vm"].reported() if found.status != "skipped"]
    return {found.check: found.status for found in findings if found.subject.key == vm.port}


def test_vms_as_libvirt_7_leaves_them_are_healthy_and_the_record_has_no_secret(fleet, tmp_path, monkeypatch):
    """Every VM is stopped or paused, apart from those on one host, where one has halted. The taps of all these drop their packets."""
    states = dict(zip((host.name for host in fleet.of("compute")), ("powered-off", "paused", "halted"), strict=True))
    for name, state in states.items():
        for vm in fleet.hosts[name].vms[: 1 if state == "halted" else None]:
            put(vm, "", exists="does not exist" not in recorded(f"7.0/{state}.txt"), carrier="carrier:1" in recorded(f"7.0/{state}.txt"))
            vm.tx = Counters(more_dropped=500)

    def domains(host):
        domain, end = collect(tmp_path / host.name, files_in(f"7.0/{states[host.name]}")).stdout.splitlines(keepends=True)
        return "".join(domain.replace(TAP, vm.tap).replace(VM_ID, vm.uuid) for vm in host.vms) + end

    monkeypatch.setattr(write.libvirt, "domains", domains)
    record = record_of(fleet, tmp_path / "record")
    analysis = Analysis(record)
    diagnosis = analysis.diagnosis
    assert (diagnosis["verdict"]["outcome"], diagnosis["causes"]) == ("healthy", [])
    analysis.write_reports()
    written = b"".join(path.read_bytes() for path in record.path.rglob("*") if path.is_file())
    assert [word for word in (*SECRETS, "shop-prod") if word.encode() in written] == ["shop-prod"]


@pytest.mark.sweep
@pytest.mark.parametrize(("other_host", "status"), [("asked", "info"), ("dead", "unknown"), ("left out", "unknown"), ("runs it", "fail")])
def test_running_nowhere_is_earned(other_host, status, fleet, tmp_path):
    own, other = fleet.of("compute")[:2]
    other.powered = other_host != "dead"
    if other_host == "runs it":
        other.vms.append(replace(own.vms[0], guest="running", exists=True, carrier=True, bound=False))
    record = record_of(fleet, tmp_path)
    if other_host == "left out":
        shutil.rmtree(tmp_path / "hosts" / other.name)
        record.update_manifest({"hosts": {name: host for name, host in record.manifest["hosts"].items() if name != other.name}})
    assert statuses_of(record, own.vms[0]) == {"vm.guest.state": status}


@pytest.mark.slow
@pytest.mark.parametrize(("output", "status"), [('{"installed":false}\n', "fail"), ('{"installed":true}\n', "fail"), ("", "unknown")])
def test_a_missing_tap_without_a_known_vm(output, status, fleet, tmp_path, monkeypatch):
    monkeypatch.setattr(write.libvirt, "domains", lambda _host: output)
    assert statuses_of(record_of(fleet, tmp_path), fleet.of("compute")[0].vms[0])["vm.tap.name"] == status


@pytest.mark.slow
@pytest.mark.parametrize("is_for_stopped_vm", [True, False])
def test_the_tunnel_key_tells_a_stopped_vm_from_the_wrong_host(is_for_stopped_vm, fleet, tmp_path, monkeypatch):
    receiver, sender, other = fleet.of("compute")[:3]
    if is_for_stopped_vm:
        port = topology_of(record_of(deepcopy(fleet), tmp_path / "before")).ports[receiver.vms[0].port]
        monkeypatch.setattr(flows, "FOREIGN_KEY", port.tunnel_key)
    for host in fleet.agents:
        host.conversations.clear()
    fleet.misled_tunnels[sender.name, other.name] = receiver.name
    diagnosis = Analysis(record_of(fleet, tmp_path / "record")).diagnosis
    causes = [cause["findings"][0]["check"] for cause in diagnosis["causes"]]
    assert causes == ([] if is_for_stopped_vm else ["overlay.tunnel.destination"])
    assert not any("overlay.tunnel.destination" in gap["checks"] for gap in diagnosis["unknown"])


def test_different_states_on_one_host_are_different_causes(fleet, tmp_path):
    vms = fleet.of("compute")[0].vms
    put(vms[1], "crashed", exists=False)
    put(vms[2], "running")
    assert causes_in(record_of(fleet, tmp_path)) == [{"vm.guest.state"}] * 2


@pytest.mark.slow
def test_stopping_a_vm_breaks_nothing_in_a_comparison(fleet, tmp_path):
    before = record_of(fleet, tmp_path / "before")
    put(fleet.of("compute")[1].vms[0], "stopped", exists=False)
    comparison = compare_records(before, record_of(fleet, tmp_path / "after"), "warn")
    assert not comparison["verdict"]["exceeded"]


@pytest.mark.parametrize(("state", "kind", "words"), [("stopped", "guest_idle", "no fault"), ("crashed", "guest_broken", "has crashed")])
def test_a_trace_names_the_vm_at_either_end(state, kind, words, fleet, tmp_path):
    hosts = fleet.of("compute")[1:3]
    put(hosts[0].vms[0], state, exists=False)
    record = record_of(fleet, tmp_path)
    topology = Analysis(record).topology
    ends = [(resolve_endpoint(topology, host.vms[0].port), host.name) for host in hosts]
    collected = {host.name: facts_of(record, host.name) for host in hosts}
    for pair in (ends, ends[::-1]):
        result = render_result(diagnose.diagnose_trace(topology, collected, *pair))
        assert (result["kind"], result["hosts"]) == (kind, [hosts[0].name])
        assert words in result["answer"]
        assert ("was not checked" in result["answer"]) == (state == "stopped")


@pytest.mark.parametrize(("status", "by_nova", "by_libvirt"), [("PAUSED", True, False), ("ACTIVE", False, True), ("", True, True)])
def test_novas_state_decides_how_to_unpause(status, by_nova, by_libvirt, tmp_path):
    remedy = state_in(tmp_path, files_in("7.0/paused"), nova=NovaState(status)).remedy
    assert ("server unpause" in remedy, "virsh resume" in remedy) == (by_nova, by_libvirt)


@pytest.mark.parametrize("nova", [NovaState("ACTIVE", host="c2"), NovaState()])
def test_the_fix_for_a_vm_that_runs_elsewhere_gives_novas_state(nova, tmp_path):
    state = state_in(tmp_path, files_in("7.0/destroyed"), runs_on=["c2"], nova=nova)
    assert state.condition == "elsewhere"
    assert ("Nova shows it as ACTIVE on c2" in state.remedy) == bool(nova.status)
    assert ("openstack server show" in state.remedy) != bool(nova.status)
