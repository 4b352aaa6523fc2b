"""Every command, module and playbook leaves a real kernel as it found it.

Ansible runs on this machine, and only the host's side runs in the guest.
"""

from __future__ import annotations

import json
import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record

from tests.support import ROOT
from tests.support.kernel.collecting import READS, SILENT_PEER, collect
from tests.support.kernel.guest import HOST, NEEDS_GUEST, Guest, boot

pytestmark = NEEDS_GUEST

# reachability_info fails without an API, and runs only commands that topology_info runs too.
MODULES = ["midonet_facts", *sorted({path.stem for path in ROOT.glob("plugins/modules/*_info.py")} - {"reachability_info"})]
MODULE_ARGUMENTS = {"midonet_facts": {"gather_subset": ["datapath", "upcalls", "sockets"]}, "ping_info": {"peers": ["192.0.2.12"]}}
CONTROLLER_ONLY_PLAYBOOKS = {"analyse", "compare", "incidents", "list_checks", "merge", "verdict"}
NO_MODULE = "the openvswitch kernel module is not loaded"

TUNNEL_PORT = 6677  # inside/bare-host listens on it
AGENTS_FEATURES, PER_CPU_UPCALLS = 1, 8  # bits of the datapath's user_features


@pytest.fixture
def guest(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Guest]:
    """Boot a fresh kernel without openvswitch, netfilter, bridges or IPv6."""
    with boot(tmp_path_factory.mktemp("guest")) as booted:
        assert booted.state().modules == ["overlay", "veth"]
        yield booted


@contextmanager
def kernel_unchanged(guest: Guest) -> Iterator[None]:
    """Fail if the block changes the guest's kernel."""
    before = guest.state()
    yield
    assert guest.state() == before


def start_agent(guest: Guest) -> None:
    """Create the datapath. This loads only openvswitch and its dependencies."""
    guest.run("/run/inside/start-agent")
    state = guest.state()
    assert (state.user_features, state.owner_gets_packets) == (AGENTS_FEATURES, True)


def facts_of(outputs: dict[str, Output]) -> facts.HostFacts:
    """Build the guest's facts from outputs of round 1."""
    first_round = {(command_id, 1): output for command_id, output in outputs.items()}
    return facts.build(first_round, {"name": HOST, "groups": ["compute"], "state": "complete"})


def run_tasks(guest: Guest, tasks: list[dict[str, object]], work: Path) -> subprocess.CompletedProcess[str]:
    """Run a play with these tasks on the guest."""
    (work / "tasks.json").write_text(json.dumps([{"hosts": HOST, "gather_facts": False, "tasks": tasks}]))
    return guest.play("tasks.json", work)


def run_playbook(guest: Guest, name: str, work: Path, **variables: str) -> Record:
    """Run one of the collection's playbooks, and return its record."""
    older = set(work.glob("records/2*"))
    jobs = guest.count_jobs()
    finished = guest.play(f"midonet.diagnostics.{name}", work, **variables)
    assert finished.returncode in (0, 2), finished.stdout + finished.stderr
    assert guest.count_jobs() > jobs, f"{name} did not contact the guest"
    (path,) = set(work.glob("records/2*")) - older
    return Record.open(path)


def test_no_read_only_command_loads_a_kernel_module_on_a_bare_host(guest: Guest, tmp_path: Path) -> None:
    """On a host, the playbooks and modules only run these commands, and flows_info."""
    with kernel_unchanged(guest):
        outputs = collect(guest, READS)
        flows = run_tasks(guest, [{"midonet.diagnostics.flows_info": {}}], tmp_path)

    ended = {command_id for command_id, output in outputs.items() if output.state in ("ok", "failed")}
    conditional = {command.id for command in READS if command.after}
    assert ended | conditional == {command.id for command in READS}
    assert f"### {SILENT_PEER} arping" in outputs["underlay.ping"].stdout
    assert f"### {SILENT_PEER} tracepath" in outputs["underlay.ping_full_size"].stdout
    assert " 0% packet loss" in outputs["underlay.ping_servers"].stdout

    assert re.search(r"^ping 192.0.2.10 .* up$", outputs["underlay.watch"].stdout, re.MULTILINE)

    found = facts_of(outputs)
    assert NO_MODULE in flows.stdout
    assert NO_MODULE in found["about"]["datapath"]["reason"]
    assert found["datapath"]["exists"] is False
    assert found["about"]["upcalls"]["state"] == "not_applicable"
    assert found["firewall"]["rules"] == []
    # The probes run meanwhile, and tracepath has a socket of its own.
    assert TUNNEL_PORT in [socket["port"] for socket in found["sockets"]]


def test_guarded_tools_run_once_their_modules_are_loaded(guest: Guest) -> None:
    """A tool that would load a kernel module is run only if that module is loaded already."""
    start_agent(guest)
    guest.run("modprobe -a nf_tables udp_diag && ip link add br0 type bridge && iptables-legacy -A INPUT -p udp --dport 9 -j REJECT")
    guarded = ("overlay.datapath", "overlay.upcalls", "overlay.open_vswitch", "underlay.firewall", "underlay.sockets")
    with kernel_unchanged(guest):
        outputs = collect(guest, [command for command in READS if command.id in guarded])

    found = facts_of(outputs)
    assert found["datapath"]["exists"] is True
    assert found["datapath"]["linux_bridges"] == [{"name": "br0", "ports": []}]
    assert found["upcalls"] == {"user_features": AGENTS_FEATURES, "per_cpu": False}
    assert len(found["firewall"]["rules"]) == 1
    assert "# these are all rules" in outputs["underlay.firewall"].stdout
    # The probes run meanwhile, and tracepath has a socket of its own.
    assert TUNNEL_PORT in [socket["port"] for socket in found["sockets"]]


# Actions by match: into a tunnel and to a port 9 that does not exist, a drop, and out of a tunnel.
FLOWS = {
    "in_port(1),eth(),eth_type(0x88b5)": "set(tunnel(tun_id=0x5,src=192.0.2.11,dst=192.0.2.12,ttl=64,flags(key))),0,9",
    "in_port(1),eth(),eth_type(0x88b6)": "",
    "tunnel(tun_id=0x7,src=192.0.2.21,dst=192.0.2.11,ttl=64,flags(key)),in_port(0),eth(),eth_type(0x88b5)": "1",
}
# The VM sends three packets of 1400 bytes that match the first flow, and two that match the second.
SEND = """
import socket
vm = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
for ether_type, size, count in ((0x88B5, 1400, 3), (0x88B6, 100, 2)):
    for _ in range(count):
        vm.sendto((bytes([2] * 12) + ether_type.to_bytes(2, "big")).ljust(size, b"x"), ("vm", 0))
"""


def test_ports_and_counters_of_the_datapath_are_read_without_mm_dpctl(guest: Guest) -> None:
    """Open vSwitch's own tool installs the flows, and is the independent reader of the counters."""
    start_agent(guest)
    for match, actions in FLOWS.items():
        guest.run(f"ovs-dpctl add-flow midonet '{match}' '{actions}'")
    guest.run("python3 -S -", stdin=SEND)
    guest.run("rm /usr/bin/mm-dpctl")
    outputs = collect(guest, [command for command in READS if command.id == "overlay.datapath"])

    _head, *totals = outputs["overlay.datapath"].stdout.partition("### tunnels\n")[2].splitlines()
    without_times = [" ".join(line.split()[:8]) for line in totals]
    # A tunnel's line begins with its peer, its direction, and its flows, packets and bytes.
    assert without_times == ["192.0.2.12 to 1 3 4200 3 1400 0", "192.0.2.21 from 1 0 0 0 0 0", "port 1 drops 2", "port 9 gone 3"]
    datapath = facts_of(outputs)["datapath"]
    shown = guest.run("ovs-dpctl -s show")
    assert [(port["number"], port["name"]) for port in datapath["ports"]] == [(0, "midonet"), (1, "tap4f3f2898-69")]
    assert f"hit:{datapath['hits']} missed:{datapath['misses']} lost:{datapath['lost']}" in shown
    assert f"flows: {datapath['flows']}" in shown
    assert f"RX packets:{datapath['ports'][1]['rx_packets']} " in shown


def test_the_flows_between_two_vms_are_read_without_mm_dpctl(guest: Guest) -> None:
    """The trace is from 10.0.0.11 to 10.0.0.12 on the host 192.0.2.12, so the flow to 10.0.0.13 is left out."""
    start_agent(guest)
    udp = "in_port(1),eth(),eth_type(0x0800),ipv4(src=10.0.0.11,dst={},proto=17,frag=no),udp(dst=53)"
    flows = {
        udp.format("10.0.0.12"): "set(tunnel(tun_id=0x5,src=192.0.2.11,dst=192.0.2.12,ttl=64,flags(key))),0",
        udp.format("10.0.0.13"): "0",
        "in_port(1),eth(),eth_type(0x8100),vlan(vid=5),encap(eth_type(0x0806),arp(sip=10.0.0.11,tip=10.0.0.12))": "",
        "tunnel(tun_id=0x7,src=192.0.2.12,dst=192.0.2.11,ttl=64,flags(key)),in_port(0),eth(),eth_type(0x86dd),ipv6(frag=no)": "1",
    }
    for match, actions in flows.items():
        guest.run(f"ovs-dpctl add-flow midonet '{match}' '{actions}'")
    guest.run("rm /usr/bin/mm-dpctl")
    output = collect(guest, [command for command in READS if command.id == "overlay.path"])["overlay.path"]

    found = facts.build({("overlay.path", 2): output}, {"name": HOST, "groups": ["compute"], "state": "complete"})["path_flows"]
    fields = ("in_port", "arp", "destinations", "to_port", "tunnel_from", "tunnel_to", "tunnel_keys", "out_ports")
    assert sorted([flow[field] for field in fields] for flow in found["flows"] or ()) == [
        [0, False, [], None, "192.0.2.12", [], [], [1]],  # out of the tunnel
        [1, False, ["10.0.0.12"], 53, None, ["192.0.2.12"], [5], [0]],  # UDP, into the tunnel
        [1, True, ["10.0.0.12"], None, None, [], [], []],  # ARP, dropped
    ], output


def test_the_fallbacks_for_reading_the_firewall_load_no_module(guest: Guest) -> None:
    """Only the legacy nat table is loaded, and the tool that saves legacy tables is missing."""
    firewall = [command for command in READS if command.id == "underlay.firewall"]
    guest.run("iptables-legacy -t nat -L -n && rm /usr/sbin/iptables-legacy-save")
    with kernel_unchanged(guest):
        with_nft_backend = facts_of(collect(guest, firewall))
        guest.run("rm /usr/sbin/iptables-save && ln -sf xtables-legacy-multi /usr/sbin/iptables")
        with_only_iptables = facts_of(collect(guest, firewall))
    assert with_nft_backend["firewall"] is None
    assert with_only_iptables["firewall"]["rules"] == []


def test_every_ansible_module_leaves_the_datapath_alone(guest: Guest, tmp_path: Path) -> None:
    start_agent(guest)
    tasks = [{f"midonet.diagnostics.{name}": MODULE_ARGUMENTS.get(name, {})} for name in MODULES]
    tasks.append({"midonet.diagnostics.datapath_info": {}, "check_mode": True})
    with kernel_unchanged(guest):
        jobs = guest.count_jobs()
        finished = run_tasks(guest, tasks, tmp_path)
        assert guest.count_jobs() >= jobs + len(tasks)
    assert finished.returncode == 0, finished.stdout + finished.stderr


def test_every_playbook_leaves_the_datapath_alone(guest: Guest, tmp_path: Path) -> None:
    start_agent(guest)
    with kernel_unchanged(guest):
        records = {"troubleshoot": run_playbook(guest, "troubleshoot", tmp_path)}
        # To save time, the other playbooks leave out most commands that troubleshoot has already run.
        skip = {"midonet_skip_evidence": "underlay.*,agent.*,nsdb.*"}
        variables = {
            "gather": skip,
            "locate": {**skip, "midonet_vm": "10.0.0.11"},
            "smoke": skip,
            "trace": {"midonet_from": "10.0.0.11", "midonet_to": "10.0.0.12", "midonet_capture": "true", "midonet_probe": "true"},
            "watch": {**skip, "midonet_minutes": "0.05"},
        }
        for name, given in variables.items():
            records[name] = run_playbook(guest, name, tmp_path, **given)
    assert ("vm.capture", 3) in records["trace"].outputs(HOST)
    playbooks = {path.stem for path in ROOT.glob("playbooks/[a-z]*.yml")}
    # The connectivity test adds ports on purpose; tests/live/tools checks that it leaves nothing.
    # split runs the commands of gather, but only on servers, and the guest is not one.
    # repair and what_if run those of troubleshoot, and then only the controller works.
    assert playbooks - CONTROLLER_ONLY_PLAYBOOKS - {"connectivity", "split", "repair", "what_if"} == set(records)


def test_control_unguarded_tools_load_modules(guest: Guest) -> None:
    """The tests above can fail: each of these tools is in the guest, and changes a bare kernel."""
    module_by_command = {
        "iptables -V": "nfnetlink",
        "iptables-save": "nf_tables",
        "ping -c 1 127.0.0.1": "ipv6",
        "ss -uln": "udp_diag",
        "brctl show": "bridge",
        "mm-dpctl datapath --show midonet || true": "nf_conntrack",
    }
    for command, module in module_by_command.items():
        assert module not in guest.run("cat /proc/modules").split()
        guest.run(command)
        assert module in guest.run("cat /proc/modules").split(), command


def test_control_ovs_dpctl_cuts_the_agent_off(guest: Guest, tmp_path: Path) -> None:
    """The tests above can fail, and the collection names this fault."""
    start_agent(guest)
    guest.run("ovs-dpctl show")
    state = guest.state()
    assert (state.user_features, state.owner_gets_packets) == (AGENTS_FEATURES | PER_CPU_UPCALLS, False)
    assert re.search(r"Lost +[1-9]", guest.run("mm-dpctl datapath --show midonet"))

    # With fewer commands, the one that matters meets its timeout on a busy machine too.
    record = run_playbook(guest, "smoke", tmp_path, midonet_skip_evidence="underlay.*,agent.*,overlay.datapath")
    causes = json.loads((record.path / "diagnosis.json").read_text())["causes"]
    (cause,) = [cause for cause in causes if "per-CPU upcalls" in cause["description"]]
    assert HOST in cause["description"]
    assert "service midolman restart" in json.dumps(cause)
