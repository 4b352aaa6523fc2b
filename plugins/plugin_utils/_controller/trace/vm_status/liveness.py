# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether a running guest has its address: from its answer to ARP, or else from the traffic on its tap."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.underlay.links import Link
from ...model import duration
from ...network.ip import is_ipv4
from ...texts import t
from ..observe.probes import VmProbe
from .attachment import HostedPort
from .stage import Stage, Status

# One or two frames may be broadcasts that need no answer.
_MIN_FRAMES = 3
# A real Nova mostly bound a new port within 55 s, and small guests give up DHCP after a minute.
_LATE_BINDING_S = 120


class _Frames(Struct, frozen=True):
    to_vm: int
    from_vm: int
    seconds: float


def address_stages(hosted: HostedPort, probes: Sequence[VmProbe]) -> list[Stage]:
    """The stage "address", once for each address that was probed. probes: those on the port's tap."""
    vm = hosted.vm
    if hosted.link is None:
        return [Stage("address", Status.UNCONFIRMED, t("stage_text.not_sampled"))]
    if not hosted.link["carrier"]:
        return [Stage("address", Status.BROKEN, t("stage_text.no_carrier"), fix=t("stage_fix.no_carrier", host=vm["host"]))]
    own = [probe for probe in probes if (probe.service, probe.source) == ("arp", "0.0.0.0") and probe.destination in vm["addresses"]]
    return [_by_arp(hosted, probe) for probe in own] or [_by_traffic(hosted, hosted.link)]


def with_late_binding(hosted: HostedPort, stage: Stage) -> Stage:
    """The address stage, with a hint in its fix if the port was bound so late that the guest may have given up DHCP."""
    topology, port = hosted.topology, hosted.vm["port"]
    change = topology.last_changes.get(port)
    if stage.status is Status.WORKS or change is None or change.writer != "binding":
        return stage
    # From Neutron's last write of the port to its binding. If that write is too old to be listed, the oldest change stands in.
    delay_s = topology.copy_ages_s.get(port, topology.changes[-1].age_s) - change.age_s
    if delay_s < _LATE_BINDING_S:
        return stage
    return replace(stage, fix=t("stage_fix.late_binding", age=duration(change.age_s), fix=stage.fix).strip())


def _by_arp(hosted: HostedPort, probe: VmProbe) -> Stage:
    vm = hosted.vm
    if probe.answer is None and probe.taken < probe.sent:
        return _inside_vm(hosted, t("stage_text.not_reading", tap=probe.tap), t("stage_fix.not_reading"))
    if probe.answer is None:
        return _inside_vm(hosted, t("stage_text.no_arp", address=probe.destination), t("stage_fix.no_arp", mac=vm["mac"]))
    if vm["mac"] not in (None, probe.answer):
        text = t("stage_text.other_mac", address=probe.destination, answered=probe.answer, mac=vm["mac"])
        return Stage("address", Status.BROKEN, text, "guest", t("stage_fix.other_mac", mac=vm["mac"]))
    return Stage("address", Status.WORKS, t("stage_text.arp", address=probe.destination))


def _inside_vm(hosted: HostedPort, text: str, fix: str) -> Stage:
    """A failed stage that blames the guest. It is certain only if libvirt rules out a pause or a downed link, which look the same."""
    state = hosted.vm_state
    is_running = state is not None and state.outcome == "pass"
    return Stage("address", Status.BROKEN if is_running else Status.SUSPECT, text, "guest", fix)


def _by_traffic(hosted: HostedPort, tap: Link) -> Stage:
    address = _source_address(hosted)
    if address:
        return Stage("address", Status.WORKS, t("stage_text.sends", address=address))
    fix = t("stage_fix.probe") if any(map(is_ipv4, hosted.vm["addresses"])) else ""
    samples = list(_samples(hosted, tap))
    if not samples:
        return Stage("address", Status.UNCONFIRMED, t("stage_text.not_sampled"), fix=fix)
    frames = max(samples, key=lambda sample: sample.seconds)
    if frames.to_vm >= _MIN_FRAMES and not frames.from_vm:
        return Stage("address", Status.SUSPECT, t("stage_text.silent", n=frames.to_vm, seconds=round(frames.seconds)), "guest", fix)
    if tap["rx_packets"] == 0 and not frames.from_vm:
        return Stage("address", Status.SUSPECT, t("stage_text.never_sent"), "guest", fix)
    return Stage("address", Status.UNCONFIRMED, t("stage_text.idle", n=frames.from_vm, seconds=round(frames.seconds)), fix=fix)


def _samples(hosted: HostedPort, tap: Link) -> Iterator[_Frames]:
    """The tap's traffic between the two rounds, and while the flows were sampled."""
    delta = tap["delta"]
    if delta and delta["rx_packets"] is not None:
        yield _Frames((delta["tx_packets"] or 0) + (delta["tx_dropped"] or 0), delta["rx_packets"], delta["seconds"])
    sample = hosted.facts["path_flows"] if hosted.facts else None
    if sample is None:
        return
    for counters in sample["counters"]:
        if counters["link"] == tap["name"]:
            yield _Frames(counters["sent"] + counters["dropped_out"], counters["received"], sample["seconds"])


def _source_address(hosted: HostedPort) -> str | None:
    """An address of its own from which the guest sent packets between the two samples of the flows."""
    vm = hosted.vm
    sample = hosted.facts["path_flows"] if hosted.facts else None
    flows = sample["flows"] if sample else None
    sources = {source for flow in flows or () if flow["active"] and flow["from_mac"] == vm["mac"] for source in flow["sources"]}
    return next((address for address in vm["addresses"] if address in sources), None)
