# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate whether a running VM has configured its IP address, from its answer to ARP or else from the traffic on its tap."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.underlay.links import Link
from ...model import duration
from ...network.ip import is_ipv4
from ...texts import sentence
from ..trace.observe.probes import VmProbe
from .attachment import HostedPort
from .vm_stage import Stage, Status

# A VM only counts as silent after this many unanswered frames: one or two may be broadcasts that need no answer.
_MIN_FRAMES = 3
# A real Nova usually bound a new port within 55 s, and a small guest OS gives up on DHCP after a minute.
_LATE_BINDING_S = 120


class _FrameCounts(Struct, frozen=True):
    """The number of frames in each direction on a tap during one interval."""

    to_vm: int
    from_vm: int
    seconds: float


def address_stages(hosted_port: HostedPort, probes: Sequence[VmProbe]) -> list[Stage]:
    """Return an "address" stage for each of the VM's addresses that was probed with ARP, or a single stage if none was.

    Args:
        probes: The results of the probes on the port's tap. Without ARP probes, the tap's traffic is evaluated instead.
    """
    vm = hosted_port.vm
    if hosted_port.link is None:
        return [Stage("address", Status.UNCONFIRMED, "could not confirm that the VM has its IP address")]
    if not hosted_port.link["carrier"]:
        return [Stage("address", Status.BROKEN, "nothing is attached to its tap", fix=f"Check whether its VM runs on {vm['host']}.")]
    # Our ARP probes have no sender address, unlike the VM's own ARP requests, which are in the same list.
    arp_probes = [probe for probe in probes if (probe.service, probe.source) == ("arp", "0.0.0.0")]
    stages = [_stage_from_arp(hosted_port, probe) for probe in arp_probes if probe.destination in vm["addresses"]]
    return stages or [_stage_from_traffic(hosted_port, hosted_port.link)]


def with_late_binding_hint(hosted_port: HostedPort, stage: Stage) -> Stage:
    """Return the "address" stage, adding a hint to its fix if the port was bound so late that the guest OS may have given up on DHCP."""
    topology = hosted_port.topology
    port = hosted_port.vm["port"]
    change = topology.last_changes.get(port)
    if stage.status is Status.WORKS or change is None or change.writer != "binding":
        return stage
    # The delay runs from Neutron's last write of the port to its binding. If that write is too old to be among the listed changes,
    # the age of the oldest listed change is a lower bound.
    delay_s = topology.neutron_copy_ages_s.get(port, topology.changes[-1].age_s) - change.age_s
    if delay_s < _LATE_BINDING_S:
        return stage
    return replace(
        stage,
        fix=(
            f"Its port was bound {duration(change.age_s)} ago. If the VM booted before that, it may have given up DHCP, "
            f"and must renew its lease or reboot. {stage.fix}"
        ).strip(),
    )


def _stage_from_arp(hosted_port: HostedPort, probe: VmProbe) -> Stage:
    """Return the "address" stage for one ARP probe, which the VM should answer with its port's MAC address.

    If there is no answer and the VM took fewer frames from its tap than were sent, it is not reading its tap.
    """
    vm = hosted_port.vm
    if probe.answer is None and probe.frames_read_by_vm < probe.sent:
        message = (
            f"the VM does not read what is sent into {probe.tap}: its interface is down or has no driver, or its system is not running"
        )
        return _guest_os_failure(hosted_port, message, "Its owner should look at its console.")
    if probe.answer is None:
        message = (
            f"the VM does not answer ARP for {probe.destination}: it does not have that address, its interface is down, or its system hangs"
        )
        fix = (
            "Its owner should log in on the console, and check the state, "
            f"address and DHCP client of the interface with the MAC address {vm['mac']}."
        )
        return _guest_os_failure(hosted_port, message, fix)
    if vm["mac"] not in (None, probe.answer):
        text = f"the VM answers ARP for {probe.destination} with the MAC address {probe.answer}, but its port has {vm['mac']}"
        return Stage(
            "address", Status.BROKEN, text, owner="guest", fix=f"Its owner should set the interface's MAC address back to {vm['mac']}."
        )
    return Stage("address", Status.WORKS, f"the VM answers ARP for {probe.destination}")


def _guest_os_failure(hosted_port: HostedPort, text: str, fix: str) -> Stage:
    """Return a failed "address" stage that blames the guest OS.

    A paused VM or a link that was set down looks the same, so the stage is only SUSPECT unless libvirt rules those out.
    """
    state = hosted_port.vm_state
    is_running = state is not None and state.outcome == "pass"
    return Stage("address", Status.BROKEN if is_running else Status.SUSPECT, text, owner="guest", fix=fix)


def _stage_from_traffic(hosted_port: HostedPort, tap: Link) -> Stage:
    """Return the "address" stage of a VM that was not probed, based on its datapath flows and its tap's counters.

    Only a packet from one of its addresses proves that the VM has that address. A VM that ignores incoming frames, or has never sent any,
    is suspect. Any other VM may just be idle.
    """
    address = _source_address(hosted_port)
    if address:
        return Stage("address", Status.WORKS, f"the VM sends packets from {address}")
    fix = "Run locate with -e midonet_probe=true, which probes the VM by ARP." if any(map(is_ipv4, hosted_port.vm["addresses"])) else ""
    samples = list(_frame_counts(hosted_port, tap))
    if not samples:
        return Stage("address", Status.UNCONFIRMED, "could not confirm that the VM has its IP address", fix=fix)
    frames = max(samples, key=lambda sample: sample.seconds)
    if frames.to_vm >= _MIN_FRAMES and not frames.from_vm:
        return Stage(
            "address",
            Status.SUSPECT,
            f"{frames.to_vm:,} frames went to the VM in {round(frames.seconds):,} s, and none came back",
            owner="guest",
            fix=fix,
        )
    if tap["rx_packets"] == 0 and not frames.from_vm:
        return Stage("address", Status.SUSPECT, "the VM has never sent a frame on this tap", owner="guest", fix=fix)
    seconds = round(frames.seconds)
    text = sentence(
        t"the VM sent frames ({frames.from_vm} in {seconds} s), but they do not show whether it has its IP address",
        t"the VM was idle for {seconds} s, so it is not known whether it has its IP address",
    )
    return Stage("address", Status.UNCONFIRMED, text, fix=fix)


def _frame_counts(hosted_port: HostedPort, tap: Link) -> Iterator[_FrameCounts]:
    """Yield the tap's frame counts for each available interval: between the two collection rounds, and while flows were sampled.

    The counters are the host's, so frames that the tap transmits go to the VM.
    """
    delta = tap["delta"]
    if delta and delta["rx_packets"] is not None:
        yield _FrameCounts((delta["tx_packets"] or 0) + (delta["tx_dropped"] or 0), delta["rx_packets"], delta["seconds"])
    sample = hosted_port.facts["path_flows"] if hosted_port.facts else None
    if sample is None:
        return
    for counters in sample["counters"]:
        if counters["link"] == tap["name"]:
            yield _FrameCounts(counters["sent"] + counters["dropped_out"], counters["received"], sample["seconds"])


def _source_address(hosted_port: HostedPort) -> str | None:
    """Return the first of the VM's addresses that it sent packets from between the two samples of the datapath flows, or None."""
    vm = hosted_port.vm
    sample = hosted_port.facts["path_flows"] if hosted_port.facts else None
    flows = sample["flows"] if sample else None
    sources: set[str] = set()
    for flow in flows or ():
        if flow["active"] and flow["from_mac"] == vm["mac"]:
            sources.update(flow["sources"])
    return next((address for address in vm["addresses"] if address in sources), None)
