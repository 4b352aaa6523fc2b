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
from ...texts import t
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
        return [Stage("address", Status.UNCONFIRMED, t("stage_text.not_sampled"))]
    if not hosted_port.link["carrier"]:
        return [Stage("address", Status.BROKEN, t("stage_text.no_carrier"), fix=t("stage_fix.no_carrier", host=vm["host"]))]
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
    return replace(stage, fix=t("stage_fix.late_binding", age=duration(change.age_s), fix=stage.fix).strip())


def _stage_from_arp(hosted_port: HostedPort, probe: VmProbe) -> Stage:
    """Return the "address" stage for one ARP probe, which the VM should answer with its port's MAC address.

    If there is no answer and the VM took fewer frames from its tap than were sent, it is not reading its tap.
    """
    vm = hosted_port.vm
    if probe.answer is None and probe.frames_read_by_vm < probe.sent:
        return _guest_os_failure(hosted_port, t("stage_text.not_reading", tap=probe.tap), t("stage_fix.not_reading"))
    if probe.answer is None:
        return _guest_os_failure(hosted_port, t("stage_text.no_arp", address=probe.destination), t("stage_fix.no_arp", mac=vm["mac"]))
    if vm["mac"] not in (None, probe.answer):
        text = t("stage_text.other_mac", address=probe.destination, answered=probe.answer, mac=vm["mac"])
        return Stage("address", Status.BROKEN, text, owner="guest", fix=t("stage_fix.other_mac", mac=vm["mac"]))
    return Stage("address", Status.WORKS, t("stage_text.arp", address=probe.destination))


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
        return Stage("address", Status.WORKS, t("stage_text.sends", address=address))
    fix = t("stage_fix.probe") if any(map(is_ipv4, hosted_port.vm["addresses"])) else ""
    samples = list(_frame_counts(hosted_port, tap))
    if not samples:
        return Stage("address", Status.UNCONFIRMED, t("stage_text.not_sampled"), fix=fix)
    frames = max(samples, key=lambda sample: sample.seconds)
    if frames.to_vm >= _MIN_FRAMES and not frames.from_vm:
        return Stage(
            "address", Status.SUSPECT, t("stage_text.silent", n=frames.to_vm, seconds=round(frames.seconds)), owner="guest", fix=fix
        )
    if tap["rx_packets"] == 0 and not frames.from_vm:
        return Stage("address", Status.SUSPECT, t("stage_text.never_sent"), owner="guest", fix=fix)
    return Stage("address", Status.UNCONFIRMED, t("stage_text.idle", n=frames.from_vm, seconds=round(frames.seconds)), fix=fix)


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
