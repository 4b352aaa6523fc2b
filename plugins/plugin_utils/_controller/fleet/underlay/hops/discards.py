# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""List the counters of discarded packets that grew during the run, with the traffic that passed in the same time.

Every counter matters, unless it is listed here as harmless, as belonging to another program, or as having a check of its own.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Annotated, Literal

from msgspec import Struct, field
from msgspec.structs import replace

from ......module_utils._host.underlay.links import Delta, Link
from ......module_utils._host.underlay.tc_qdisc import DEFAULT_KINDS, FILTER_KINDS
from ....topology.explain import names
from ....topology.relations import bandwidth_limit
from ...agent.packet_processing import has_stopped
from ...builders import fleet_fact
from ...entry import Built, HostEntry, about
from ...hosts import Host
from ...index import Fleet
from ...vm.guests import vm_condition_of_tap
from ...vm.transitional_states import TransitionalStates
from ..links import LinkUses
from .interfaces import Hop
from .link_losses import count_loss

Place = Literal["checksum", "ipsec", "too_large", "stack", "queue", "vm", "tap_errors", "agent"]
Victims = Literal["vms", "maybe_vms", "strays"]


class DiscardCounter(HostEntry, kw_only=True):
    """A counter of discarded packets that grew on a host."""

    counter: Annotated[str | None, "Name of the counter; empty on a host where none grew."] = None
    place: Annotated[Place | None, "Where or why packets are discarded."] = None
    victims: Annotated[
        Victims | None,
        "Whose packets they are: vms; maybe_vms, or another program's, a busy VM's, or dropped on purpose; strays, which nobody wants.",
    ] = None
    is_ordinary: Annotated[bool, "A healthy host discards a few such packets whenever it is busy, as a full queue does."] = False
    burst: Annotated[int, "If so, how many it may discard at once (count); otherwise 0."] = 0
    is_from_vm: Annotated[bool, "On a tap, the packets were on their way from the VM, and not to it."] = False
    may_be_policy: Annotated[bool, "A tc filter dropped some packets and passed others, as one against forged addresses does."] = False
    link: Annotated[str | None, "The interface, if the counter belongs to one."] = None
    vm: Annotated[str | None, "The name of the VM or port on that interface, for a queue on a tap."] = None
    vm_ports: Annotated[list[str], "The UUID of that port, if there is one."] = field(default_factory=list)
    policy: Annotated[str | None, "The name of the QoS policy whose bandwidth limit drops the packets, or else its UUID."] = None
    policy_id: Annotated[str | None, "The UUID of that policy."] = None
    limit_kbps: Annotated[int | None, "That limit, in kbit/s."] = None
    sampled_twice: Annotated[bool | None, "The host's counters were sampled twice."] = None
    dropped: Annotated[int | None, "Packets discarded (count)."] = None
    passed: Annotated[int | None, "Packets that passed the same place (count); null if it does not count them."] = None
    ratio: Annotated[float | None, "The share of discarded packets, 0 to 1; 1 if the others are not counted."] = None
    seconds: Annotated[float | None, "The time in which they were counted, in seconds."] = None


class _CounterIncrease(Struct, frozen=True):
    """The increase of one discard counter. DiscardCounter describes the fields."""

    counter: str
    place: Place
    victims: Victims
    dropped: int
    passed: int | None
    link: str | None = None
    is_ordinary: bool = False
    seconds: float | None = None  # None means the time between the host's two samples
    is_from_vm: bool = False


class _TapCounts(Struct, frozen=True):
    """The number of a host's taps that should pass packets, of those that lose some or all of them, and of those that pass any."""

    total: int
    losing: int
    passing: int

    @property
    def is_host_at_fault(self) -> bool:
        """Whether so many taps lose packets that the host, rather than each VM, must be at fault."""
        all_busy_taps_lose = self.losing > 1 and not self.passing  # an idle tap is no evidence that the host works
        return all_busy_taps_lose or self.losing >= max(_MIN_LOSING_TAPS, self.total / 2)


_EVIDENCE = ("underlay.activity", "underlay.ip_link")
_IGNORED_COUNTERS = ("IpReasmFails", "TcpExtTCPDeferAcceptDrop")  # the first has its own check, and the second drops only empty segments
# Broadcasts, port scans and multicast without a route raise these on healthy hosts.
_STRAY_COUNTERS = ("IpInAddrErrors", "IpInUnknownProtos", "IpOutNoRoutes", "UdpNoPorts")
# Tunnels use no socket buffers, so these count a local program's losses, possibly those of our own ping.
_SOCKET_COUNTER_PREFIXES = ("IpOutDiscards", "TcpExt", "UdpRcvbuf", "UdpSndbuf", "UdpMem", "UdpInErrors")
_PLACES: dict[str, Place] = {"UdpInCsumErrors": "checksum", "IpFragFails": "too_large"}
_LOSING_TAP_DROP_RATIO = 0.05
_MIN_LOSING_TAPS = 3
_ORDINARY_BURST = 90  # one connection in its slow start can overrun a queue by this many packets
_METRICS_WINDOW_S = 60
_FRESH_METRICS_S = 300


@fleet_fact("discards")
def build_discards(
    fleet: Fleet, link_uses: Mapping[str, LinkUses], transitional_states: TransitionalStates, hops: Iterable[Hop]
) -> Built[Iterable[DiscardCounter]]:
    """List the counters of discarded packets that grew, with a placeholder entry for each host where none did."""
    counters = []
    for host in fleet.hosts:
        transitional_taps = {state.interface for state in transitional_states.values() if state.explains_tap_on(host.name)}
        counters.extend(_host_counters(host, link_uses.get(host.name, {}), transitional_taps))
    hop_by_link = {(hop.host, hop.name): hop for hop in hops}
    counters = [_judged_by_filters(counter, hop_by_link.get((counter.host, counter.link))) for counter in counters]
    return list(_with_vms(fleet, counters)), about(evidence=_EVIDENCE)


def _judged_by_filters(counter: DiscardCounter, hop: Hop | None) -> DiscardCounter:
    """Return the counter of an interface's tc filters with what is known about them. Any other counter is returned as it is.

    Filters that cannot match the cloud's packets drop strays, such as scans. Among the VMs' own packets, a few may break a policy.
    """
    if hop is None or counter.place != "queue" or not str(counter.counter).startswith(FILTER_KINDS):
        return counter
    if hop.filters_our_packets is False:
        return replace(counter, victims="strays")
    may_be_policy = hop.filters_our_packets is None or bool(hop.in_datapath)
    drops_all = counter.passed == 0 and (counter.dropped or 0) > 1
    return replace(counter, is_ordinary=False, burst=0, may_be_policy=may_be_policy and not drops_all)


def _with_vms(fleet: Fleet, counters: Collection[DiscardCounter]) -> Iterator[DiscardCounter]:
    """Yield the counters, adding the VM and its bandwidth limit to those of a queue on a VM's tap."""
    topology = fleet.topology
    queues = {(counter.host, counter.link) for counter in counters if counter.place == "queue"}
    bindings = (binding for binding in (fleet.bindings if queues else ()) if (binding.host, binding.interface) in queues)
    ports = {(binding.host, binding.interface): topology.ports.get(binding.port) for binding in bindings}
    for counter in counters:
        port = ports.get((counter.host, counter.link or "")) if counter.place == "queue" else None
        if port is None or port.role != "vm":
            yield counter
            continue
        named = replace(counter, vm=names.port(topology, port.id).name, vm_ports=[port.id])
        # MidoNet polices what a VM sends, in the ingress discipline of its tap.
        limit = bandwidth_limit(topology, port) if str(counter.counter).startswith("ingress ") else None
        if limit:
            policy_id, kbps = limit
            policy = names.from_list("QoS policy", policy_id, topology.qos_policies).name
            named = replace(named, policy=policy, policy_id=policy_id, limit_kbps=kbps)
        yield named


def _host_counters(host: Host, link_uses: LinkUses, transitional_taps: Collection[str]) -> list[DiscardCounter]:
    """Return an entry for each discard counter that grew on a host.

    If none did, a single placeholder shows that nothing was dropped, that there was no second sample, or why the counters are unknown.

    Args:
        link_uses: What each of the host's interfaces carries, such as tunnels.
        transitional_taps: The taps of VMs in a transitional state, whose drops are ignored.
    """
    deltas = [
        *_stack_discards(host),
        *_queue_discards(host, link_uses),
        *_vm_interface_discards(host, link_uses, transitional_taps),
        *_agent_discards(host),
    ]
    deltas = [delta for delta in deltas if _should_pass_packets(host, delta.link, transitional_taps)]
    if deltas:
        return [_counter_entry(host, delta) for delta in deltas]
    if host.stack["discards"] is not None:
        return [DiscardCounter(host=host.name, counter="", sampled_twice=True, dropped=0, ratio=0.0)]
    if host.collection_state("stack") == "known":
        return [DiscardCounter(host=host.name, counter="", sampled_twice=False)]
    return [DiscardCounter(host=host.name, counter="", reason=host.why_missing("stack"))]


def _should_pass_packets(host: Host, link: str | None, transitional_taps: Collection[str]) -> bool:
    """Return False for the tap of a VM that is not running or is in a transitional state.

    Such a tap drops everything. The check of the VM's state reports that instead.
    """
    return vm_condition_of_tap(host, link) in ("running", "unknown") and link not in transitional_taps


def _counter_entry(host: Host, delta: _CounterIncrease) -> DiscardCounter:
    """Convert a discard counter's increase into a fact entry, adding the share of packets that were dropped."""
    return DiscardCounter(
        host=host.name,
        counter=delta.counter,
        place=delta.place,
        victims=delta.victims,
        is_ordinary=delta.is_ordinary,
        is_from_vm=delta.is_from_vm,
        burst=_ORDINARY_BURST if delta.is_ordinary else 0,
        link=delta.link,
        sampled_twice=True,
        dropped=delta.dropped,
        passed=delta.passed,
        ratio=delta.dropped / (delta.dropped + (delta.passed or 0)),
        seconds=delta.seconds or (host.stack["delta"]["seconds"] if host.stack["delta"] else None),
    )


def _stack_discards(host: Host) -> Iterator[_CounterIncrease]:
    """Yield the discard counters of the kernel's network stack that grew, such as UdpInCsumErrors."""
    for discard in host.stack["discards"] or ():
        name = discard["counter"]
        if name not in _IGNORED_COUNTERS:
            place = "ipsec" if name.startswith("Xfrm") else _PLACES.get(name, "stack")
            yield _CounterIncrease(name, place, _stack_victims(host, name), discard["dropped"], discard["passed"])


def _stack_victims(host: Host, counter: str) -> Victims:
    """Classify whose packets a kernel discard counter counts.

    Returns:
        "strays" for packets that nobody wants, "maybe_vms" if they may belong to a local program, and otherwise "vms".
    """
    if counter in _STRAY_COUNTERS:
        return "strays"
    if counter.startswith(_SOCKET_COUNTER_PREFIXES) or not host.is_agent:
        return "maybe_vms"
    return "vms"


def _queue_discards(host: Host, link_uses: LinkUses) -> Iterator[_CounterIncrease]:
    """Yield the drops of the host's queueing disciplines (qdiscs).

    Drops count as lost VM traffic if the cloud uses the interface or its master (they are in `link_uses`), or if the queue is blocked.
    """
    for queue in host.facts["queues"] or ():
        if not queue["dropped"] or queue["parent"] not in ("root", "ingress"):  # their counters include those of their children
            continue
        link = host.link(queue["link"])
        is_used = queue["link"] in link_uses or (link is not None and link["master"] in link_uses)
        # On a tap, a queue that drops is usually the VM's bandwidth limit. But a limit lets some packets pass, so a queue that
        # passes none is blocked, unless it has no rate limit and is only waiting for the VM to read.
        waits_for_vm = queue["link"] in host.taps and queue["kind"] in DEFAULT_KINDS
        is_blocked = queue["passed"] == 0 and not waits_for_vm
        victims: Victims = "vms" if is_used or is_blocked else "maybe_vms"
        is_on_way = is_used or queue["link"] in host.taps
        drops_by_rule = is_blocked or queue["kind"] == "netem"
        yield _CounterIncrease(
            f"{queue['kind']} on {queue['link']}",
            place="queue",
            victims=victims,
            dropped=queue["dropped"],
            passed=queue["passed"],
            link=queue["link"],
            is_ordinary=not (is_on_way and drops_by_rule),
        )


def _leads_to_vm(host: Host, link: Link, link_uses: LinkUses) -> bool:
    """Return whether an interface is a VM's tap, or a container's veth: one that is in the datapath and has no other known use."""
    name = link["name"]
    is_container = link["kind"] == "veth" and name in (host.datapath_port_names or ()) and name not in link_uses
    return is_container or name in host.taps


def _count_losing_taps(host: Host, transitional_taps: Collection[str]) -> _TapCounts:
    """Count the taps whose VMs should take packets, and how many of them lose some or all."""
    deltas = [
        tap["delta"]
        for name, tap in host.taps.items()
        if tap["delta"] and tap["carrier"] is not False and _should_pass_packets(host, name, transitional_taps)
    ]
    return _TapCounts(
        total=len(deltas),
        losing=sum((delta["drop_ratio"] or 0) >= _LOSING_TAP_DROP_RATIO for delta in deltas),
        passing=sum(bool(delta["tx_packets"]) for delta in deltas),
    )


def _victims_at_vm(host: Host, link: Link, delta: Delta, taps: _TapCounts) -> Victims:
    """Classify the packets dropped on a VM's or container's interface, given the increase of its counters.

    Returns:
        "strays" if nobody is waiting for them. "maybe_vms" if the interface has no carrier, or the VM itself reads too slowly or not at all
        (a tap's tx direction is towards the VM). Otherwise "vms", which means a real loss of VM traffic.
    """
    is_passing = delta["rx_packets"] or delta["tx_packets"]
    has_carrier = link["carrier"] is not False
    # QEMU is running but no packet passes. If that is the only such tap, the guest OS has halted, or has its interface down.
    is_stalled = not is_passing and vm_condition_of_tap(host, link["name"]) == "running"
    if is_stalled and (taps.losing <= 1 or not has_carrier):
        return "strays"
    is_vm_overloaded = is_passing and (delta["tx_dropped"] or 0) > (delta["rx_dropped"] or 0)
    may_be_guest = (is_stalled or is_vm_overloaded) and not taps.is_host_at_fault
    return "maybe_vms" if may_be_guest or not has_carrier else "vms"


def _vm_interface_discards(host: Host, link_uses: LinkUses, transitional_taps: Collection[str]) -> Iterator[_CounterIncrease]:
    """Yield the drops on the interfaces of VMs and containers. NICs and tunnel ports have checks of their own."""
    taps = _count_losing_taps(host, transitional_taps)
    for name, link in sorted(host.all_links.items()):
        delta = link["delta"]
        loss = count_loss(delta)
        if not delta or not loss or not _leads_to_vm(host, link, link_uses):
            continue
        if (delta["tx_errors"] or 0) > loss.drops:
            yield _CounterIncrease(name, "tap_errors", "vms", loss.errors, loss.passed, name, seconds=delta["seconds"])
        elif loss.drops:
            victims = _victims_at_vm(host, link, delta, taps)
            is_from_vm = (delta["rx_dropped"] or 0) > (delta["tx_dropped"] or 0)
            yield _CounterIncrease(name, "vm", victims, loss.drops, loss.passed, name, seconds=delta["seconds"], is_from_vm=is_from_vm)


def _agent_discards(host: Host) -> Iterator[_CounterIncrease]:
    """Yield the agent's own drops per minute, beside the packets that it finished, if its metrics are recent enough."""
    metrics = host.agent["pipeline"]
    # If the agent has stalled, its full queues are only a symptom.
    if metrics is None or metrics["age_s"] is None or metrics["age_s"] > _FRESH_METRICS_S or has_stopped(host):
        return
    # A port's rate limit drops on purpose. The packets that the agent gives up are left out, because they include denied pings.
    rates: list[tuple[str, Victims, float | None]] = [
        ("packetQueue.overflow", "vms", metrics["queue_overflows_per_s"]),
        ("htbDrops", "maybe_vms", metrics["htb_drops_per_s"]),
    ]
    throughput = metrics["throughput"]
    passed = round(throughput["processed"] / throughput["seconds"] * _METRICS_WINDOW_S) if throughput and throughput["seconds"] else None
    for name, victims, rate in rates:
        if dropped := round((rate or 0) * _METRICS_WINDOW_S):
            yield _CounterIncrease(name, "agent", victims, dropped, passed, seconds=_METRICS_WINDOW_S)
