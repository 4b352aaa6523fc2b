# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Who has to act, according to locate: on records of a full real cloud, and with generated VMs."""

from __future__ import annotations

from pathlib import Path
from typing import NamedTuple

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.resolve import resolve_endpoint
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator import generate, simulate

from tests.support.records import unpack
from tests.support.runs.in_process import InProcess
from tests.support.runs.replays import replay
from tests.support.runs.runner import EXIT_FAILED, EXIT_OK

OPERATOR, TENANT, INSIDE_VM = "operator", "tenant", "inside the VM"
PROBE_ROUND = 3


class Located(NamedTuple):
    """The exit code of locate, and its screen before and after "Action: "."""

    code: int
    stages: str
    action: str


def locate(in_process: InProcess, record: Path, vm: str) -> Located:
    ended = in_process.read_record("locate", {"midonet_record": str(record), "midonet_vm": vm})
    assert "Action: " in ended.lines[-1]
    stages, _label, action = ended.text.partition("Action: ")
    return Located(ended.code, stages, action)


@pytest.mark.parametrize(
    ("record_name", "vm", "who_acts", "stage", "reason"),
    [
        ("cloud-healthy", "db2", f"{TENANT}, unless", "- egress restricted; see the reason below", "no egress rule"),
        (
            "cloud-guest-without-address",
            "db1",
            f"probably {INSIDE_VM}",
            "! address probably at fault",
            "19 frames went to the VM in 23 s, and none came back",
        ),
        ("cloud-migration-half-done", "db2", OPERATOR, "!! port binding at fault", "Reason: the VM runs on gw1"),
        ("cloud-agent-handles-no-packets", "web1", OPERATOR, "!! agent at fault", "Reason: the agent on compute1 handles no packets"),
        ("cloud-metadata-rejected-by-firewall", "web1", OPERATOR, "!! metadata at fault", "Reason: compute1: the firewall"),
        ("cloud-metadata-rejected-by-firewall", "web2", "not known yet; no fault", "ok metadata", "Reason: the VM"),
        ("cloud-path-mtu-1400", "web1", OPERATOR, "!! tunnels at fault", "Reason: full-size packets"),
        ("cloud2-uplink-unbound", "web1", OPERATOR, "!! egress at fault", "Reason: gw1 has no uplink binding"),
        ("cloud2-tunnel-one-way", "web1", "not known yet", "? tunnels unknown", "Reason: could not check whether"),
    ],
)
def test_locate_names_the_stage_the_reason_and_who_acts(in_process: InProcess, record_name, vm, who_acts, stage, reason) -> None:
    record = unpack(record_name, in_process.path)
    located = locate(in_process, record, vm)
    assert located.code == EXIT_FAILED
    assert stage in located.stages
    assert located.action.startswith(who_acts) and reason in located.action
    first_section = (record / "locate.html").read_text("utf-8").partition("</section>")[0]
    assert "r-alpha" in first_section.partition('class="drawing"')[2], "the page begins with a drawing that has the VM's router"


@pytest.mark.parametrize(
    ("guest_state", "arp_probe", "exit_code", "who_acts", "explanation"),
    [
        ("running", "sent 1 taken 1 answer {mac}", EXIT_OK, "none", "has its address"),
        ("running", "sent 6 taken 6 answer none", EXIT_FAILED, INSIDE_VM, "does not have that address"),
        ("running", "sent 6 taken 1 answer none", EXIT_FAILED, INSIDE_VM, "does not read"),
        ("running", "sent 1 taken 1 answer 02:00:00:00:00:01", EXIT_FAILED, INSIDE_VM, "back to {mac}"),
        ("running", "sent 6 taken 6 answer no", EXIT_FAILED, "not known yet", "midonet_probe=true"),  # the line was cut off
        ("paused", "sent 6 taken 1 answer none", EXIT_FAILED, TENANT, "is paused"),
        ("link_down", "sent 6 taken 6 answer none", EXIT_FAILED, OPERATOR, "domif-setlink"),
    ],
)
def test_a_failed_arp_probe_is_blamed_on_the_guest_only_if_it_runs(in_process, guest_state, arp_probe, exit_code, who_acts, explanation):
    """A probe's line has how many requests were sent, how many the VM took from its tap, and the MAC address that answered."""
    fleet_state, _expected = generate.fleet(10, "v5", seed=1, laid=(), ports=20, nameless=True)
    for host in fleet_state.fleet.of("compute"):
        for simulated_vm in host.vms:
            simulated_vm.guest = guest_state
    record = generate.write(simulate.fleet_state(fleet_state.fleet), in_process.path / "record")
    vm = resolve_endpoint(Analysis(record).topology, "t0/web1")
    probe_line = f"{vm['interface']} 0.0.0.0 {vm['addresses'][0]} arp {arp_probe.format_map(vm)}\n"
    record.add_evidence("compute01", [Output("vm.ask", PROBE_ROUND, exit_code=0, stdout=probe_line)])

    located = locate(in_process, record.path, "t0/web1")

    assert located.code == exit_code and located.action.startswith(who_acts), located.action
    assert explanation.format_map(vm) in located.stages + located.action


def test_locate_says_that_it_has_not_probed_the_paths_between_hosts(in_process: InProcess) -> None:
    """A link of this VM's rack drops some flows. Only the path probes show it, which troubleshoot sends and locate does not."""
    replay(in_process, "fabric-probed-lag-member")
    ended = in_process.play("locate", "-e", "midonet_vm=10.0.0.41 midonet_skip_evidence=underlay.path_*")
    assert "no fault was found in what was tested" in ended.lines[-1]
    assert "does not probe each path between hosts" in ended.text and "run troubleshoot" in ended.text, ended.output


def test_a_vm_without_an_egress_rule_still_has_its_replies_checked(in_process: InProcess) -> None:
    """In this record, the security group of db2 has no egress rule. The added probes show that db2 answers ARP and a ping."""
    record = Record.open(unpack("cloud-healthy", in_process.path))
    vm = resolve_endpoint(Analysis(record).topology, "db2")
    tap, address = vm["interface"], vm["addresses"][0]
    answered_probes = (
        f"{tap} 0.0.0.0 {address} arp sent 1 taken 1 answer {vm['mac']}\n{tap} 192.0.2.200 {address} icmp sent 1 taken 1 answer accepted\n"
    )
    record.add_evidence(vm["host"], [Output("vm.ask", PROBE_ROUND, exit_code=0, stdout=answered_probes)])

    located = locate(in_process, record.path, "db2")

    assert "ok replies" in located.stages
    assert "does not probe each path between hosts" in located.action, "a limit that may be intended does not clear the cloud"
    assert f"NETWORK {vm['security_groups'][0]}`" in located.action, "the fix is a command that adds a rule to the VM's group"


@pytest.mark.parametrize(
    ("vm", "heading"), [("9a56d4f9-e1b1-4f3c-93df-267e56e16a02", "acme/db2"), ("10.0.2.12", "acme/db2 at 10.0.2.12")], ids=["ID", "address"]
)
def test_the_pages_of_locate_and_trace_show_the_vms_name_however_it_was_given(in_process: InProcess, vm: str, heading: str) -> None:
    record = unpack("demo-broken", in_process.path)
    locate(in_process, record, vm)
    page = (record / "locate.html").read_text("utf-8")
    assert f"<h1>{heading}</h1>" in page
    assert "<dt>fix</dt><dd>Run " in page
    in_process.read_record("trace", {"midonet_record": str(record), "midonet_from": "web1", "midonet_to": vm})
    assert f"acme/web1 → {heading}</h1>" in (record / "trace.html").read_text("utf-8")
