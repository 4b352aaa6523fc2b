# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Scales of loss: each raises the share of packets that one place loses, from none to all.

A scale changes everything that the loss would change: the place's counters, the pings that pass it, and the flows of the VMs.
"""

from __future__ import annotations

import itertools
import math
import re
import tempfile
from collections.abc import Callable, Iterable
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from real_records import extract_recording
from simulated_runs import SimulatedRun
from simulator import clutter, tenants
from simulator.generate import fleet
from simulator.model import Counters, Fleet, Host, Loss, Traffic, drawn

from tests.support import ROOT
from tests.support.edits import ChangeOutput, rewritten
from tests.support.fleets.grading import SEVERITY, affected_ports
from tests.support.records import record_with

ONE_PACKET = 1e-9  # counts are rounded up
SHARES = (0, ONE_PACKET, 0.01, 0.1, 0.5, 0.9, 0.99, 1)
_OFFERED = 5000  # the packets that a counter's place gets between two samples
_LARGE_BYTES = 1200

Change = Callable[[Fleet, float], None]


class Scale(NamedTuple):
    """The checks that must notice the loss at some step, and a function that analyses a share of loss in an empty directory."""

    checks: tuple[str, ...]
    analyse: Callable[[float, Path], Analysis]


class Step(NamedTuple):
    """The result of one share of loss. `causes` and `noticed_by` are IDs of checks."""

    share: float
    outcome: str
    affected_ports: set[str]
    causes: set[str]
    noticed_by: set[str]


def climb(scale: Scale, shares: Iterable[float] = SHARES) -> list[Step]:
    """Return the result of each share of loss."""
    steps = []
    for share in shares:
        with tempfile.TemporaryDirectory(prefix="accuracy-") as directory:
            analysis = scale.analyse(share, Path(directory))
            diagnosis = analysis.diagnosis
            assert diagnosis["tool_errors"] == []
            causes = {finding["check"] for cause in diagnosis["causes"] for finding in cause["findings"]}
            noticed_by = {finding.check for finding in analysis.findings.reported() if finding.status in ("fail", "warn")}
            steps.append(Step(share, diagnosis["verdict"]["outcome"], affected_ports(diagnosis), causes, noticed_by))
    return steps


def milder_steps(steps: list[Step]) -> list[str]:
    """Describe each step that has a milder verdict than the one before it, or that drops an affected VM."""
    problems = []
    for less, more in itertools.pairwise(steps):
        change = f"from {less.share:g} {sorted(less.causes)} to {more.share:g} {sorted(more.causes)}"
        if SEVERITY[more.outcome] < SEVERITY[less.outcome]:
            problems.append(f"{change}: {less.outcome} becomes {more.outcome}")
        elif dropped := less.affected_ports - more.affected_ports:
            problems.append(f"{change}: {len(dropped)} of {len(less.affected_ports)} VMs are no longer affected")
    return problems


# ---- generated fleets


def _generated(change: Change, *checks: str, hosts: int = 12, is_idle: bool = False) -> Scale:
    """Return a scale on a generated fleet, whose model `change` makes lose a share of packets."""

    def analyse(share: float, directory: Path) -> Analysis:
        def finish(model: Fleet) -> None:
            model.quiet_tunnels = is_idle
            change(model, share)

        return SimulatedRun(fleet(hosts, "v5", 1, laid=(), finish=finish)[0], directory / "record").confirm()

    return Scale(checks, analyse)


def _victim(model: Fleet) -> Host:
    """Return the compute host with the most VMs."""
    return max(model.of("compute"), key=lambda host: len(host.vms))


def _neighbour(model: Fleet) -> Host:
    """Return the agent after the victim, which it pings in a zone of any size."""
    agents = model.agents
    return agents[(agents.index(_victim(model)) + 1) % len(agents)]


def _others(model: Fleet, host: Host) -> list[Host]:
    return [other for other in model.hosts.values() if other is not host]


def _lose(model: Fleet, senders: list[Host], receiver: Host, loss: Loss) -> None:
    """Lose packets on the way to a host, whose tunnel port then counts fewer."""
    model.path_loss |= {(sender.name, receiver.name): loss for sender in senders}
    share_of_peers = sum(sender.is_agent for sender in senders) / (len(model.agents) - 1)
    if receiver.is_agent and not loss.least_bytes:
        receiver.tunnel_rx.more_packets -= math.ceil(loss.share * share_of_peers * receiver.tunnel_rx.more_packets)


def _count(counters: Counters, field: str, share: float) -> None:
    """Let a share of the offered packets count as errors or drops, and only the others as packets."""
    lost = math.ceil(share * _OFFERED)
    counters.more_packets = _OFFERED - lost
    setattr(counters, field, lost)


def _one_way(model: Fleet, share: float, least_bytes: int = 0) -> None:
    _lose(model, [_victim(model)], _neighbour(model), Loss(share, least_bytes))


def _both_ways(model: Fleet, share: float) -> None:
    _one_way(model, share)
    _lose(model, [_neighbour(model)], _victim(model), Loss(share))


def _to_host(model: Fleet, share: float, least_bytes: int = 0) -> None:
    _lose(model, _others(model, _victim(model)), _victim(model), Loss(share, least_bytes))


def _to_server(model: Fleet, share: float, group: str, least_bytes: int = 0) -> None:
    server = model.of(group)[0]
    _lose(model, _others(model, server), server, Loss(share, least_bytes))


def _agent_to_server(model: Fleet, share: float, group: str) -> None:
    _lose(model, [_victim(model)], model.of(group)[0], Loss(share))


def _on_link(model: Fleet, share: float, field: str) -> None:
    host = _victim(model)
    _to_host(model, share)
    _count(host.links[host.underlay].rx, field, share)


def _in_stack(model: Fleet, share: float, field: str, least_bytes: int = 0) -> None:
    _to_host(model, share, least_bytes)
    setattr(_victim(model).machine, field, math.ceil(share * _OFFERED))


def _entering_tunnel_port(model: Fleet, share: float, field: str) -> None:
    host = _victim(model)
    _lose(model, _others(model, host), host, Loss(share, spares_pings=True))
    _count(host.tunnel_rx, field, share)


def _leaving_tunnel_port(model: Fleet, share: float, field: str) -> None:
    host = _victim(model)
    for other in _others(model, host):
        _lose(model, [host], other, Loss(share, spares_pings=True))
    _count(host.tunnel_tx, field, share)


def _upcalls(model: Fleet, share: float) -> None:
    datapath = _victim(model).datapath
    datapath.more_misses, datapath.more_lost = _OFFERED, math.ceil(share * _OFFERED)


def _taps(model: Fleet, share: float) -> None:
    for vm in _victim(model).vms:
        _count(vm.tx, "more_dropped", share)
        vm.rx.more_packets = math.floor((1 - share) * vm.rx.more_packets)  # a guest replies only to what it gets


def _metadata_requests(model: Fleet, share: float) -> None:
    for host in model.of("compute"):
        clutter.fail_metadata_requests(host, math.ceil(share * 100) if host is _victim(model) else math.floor(share * 100))


def _connect_vms(model: Fleet, **settings: Any) -> None:
    tenants.populate(model, 50)
    model.traffic = Traffic(**settings)


def _upstream(model: Fleet, share: float) -> None:
    gateway = model.of("gateway")[0].name
    _connect_vms(model, upstream_drops_from=gateway, upstream_drops_to=gateway, dropped_share=share)


def _flow_state(model: Fleet, share: float) -> None:
    _connect_vms(model, flow_state_dropped_from="all", dropped_share=share)


def _busy_tunnel(model: Fleet, share: float) -> None:
    _connect_vms(model)
    host, gateway = _victim(model), model.of("gateway")[0]
    model.path_loss |= dict.fromkeys([(host.name, gateway.name), (gateway.name, host.name)], Loss(share, spares_pings=True))


# ---- real records of the connectivity test and the watch, which the simulator does not generate


def _lost_among(items: Iterable[Any], share: float) -> set[Any]:
    """Choose a share of the items at random. A larger share includes a smaller one."""
    shuffled = sorted(items, key=drawn)
    return set(shuffled[: math.ceil(share * len(shuffled))])


def _test_datagrams(share: float, directory: Path) -> Analysis:
    """Lose the connectivity test's packets from compute2 to compute1."""

    def receive(text: str) -> str:
        [line] = re.findall(r"seen 198\.18\.0\.3 .*\n", text)
        datagrams = line.split()[2:]
        arrived = [datagram for datagram in datagrams if datagram not in _lost_among(datagrams, share)]
        return text.replace(line, f"seen 198.18.0.3 {' '.join(arrived)}\n" if arrived else "") + "\n"

    def probe(text: str, address: str) -> str:
        [line] = re.findall(rf"probe {address} .*", text)
        timed = [word for word in line.split() if "_ms=" in word]
        lost = _lost_among(timed, share**3)  # a probe is tried several times
        return text.replace(line, " ".join(word for word in line.split() if word not in lost or share < 0.5)) + "\n"

    edits = [
        rewritten("compute1", "connectivity.stop", receive),
        rewritten("compute1", "connectivity.probe", partial(probe, address="198.18.0.3")),
        rewritten("compute2", "connectivity.probe", partial(probe, address="198.18.0.2")),
    ]
    return Analysis(record_with(directory, edits, name="connectivity-healthy-way-out"))


def _test_connections(share: float, directory: Path) -> Analysis:
    """Lose the connectivity test's connections that leave through gw2."""
    ports = range(24261, 24309)
    by_gateway = {"gw1": ports[1::2], "gw2": ports[::2]}
    lost = _lost_among(by_gateway["gw2"], share)
    results = " ".join(f"{'lost' if port in lost else 'answered'}.{port}" for port in ports)

    def capture(text: str, gateway: str) -> str:
        packets = " ".join(f"out.{port}" if port in lost else f"out.{port} in.{port}" for port in by_gateway[gateway])
        return re.sub("uplink eth1 .*", f"uplink eth1  {packets}", text)

    edits = [rewritten(gateway, "connectivity.stop", partial(capture, gateway=gateway)) for gateway in by_gateway]
    edits.append(rewritten("compute1", "connectivity.probe", partial(re.sub, r"(outside \S+) .*", rf"\1 {results} answer_ms=50.0")))
    return Analysis(record_with(directory, edits, name="ha2-black-hole-connectivity"))


def _firewall_rule(share: float, directory: Path) -> Analysis:
    """Let a rule of compute1 drop tunnel packets at random. Only its counter shows that."""

    def listing(dropped: int) -> str:
        rule = f"[{dropped}:0] -A INPUT -p udp -m statistic --mode random --probability {share:.9f} -j DROP"
        return f"*filter\n:INPUT ACCEPT [0:0]\n{rule}\nCOMMIT\n"

    counts = {1: 1, 2: 1 + math.ceil(share * _OFFERED)}
    edits = [ChangeOutput(hosts=["compute1"], command="underlay.firewall", rounds=[n], stdout=listing(counts[n])) for n in counts]
    return Analysis(record_with(directory, edits, name="demo-healthy"))


def _lose_samples(text: str, series: str, share: float) -> str:
    """Rewrite a watch's output, so that the series which match a pattern lose a share of their samples, and all others none."""
    spans: dict[str, list[tuple[int, int, int]]] = {}
    pattern = re.compile(r"^((?:ping|tunnel|full_size) \S+) (\d+) (\d+) (\d+) .*\n", re.MULTILINE)
    for name, *numbers in pattern.findall(text):
        spans.setdefault(name, []).append(tuple(map(int, numbers)))
    lines = []
    for name, found in spans.items():
        start, end, count = found[0][0], found[-1][1], sum(samples for _start, _end, samples in found)
        lost = _lost_among(range(count), share) if re.fullmatch(series, name) else set()
        times = [start + (end - start) * number // count for number in range(count + 1)]
        lines += [f"{name} {times[number]} {times[number + 1]} 1 {'lost' if number in lost else 'up'}\n" for number in range(count)]
    return pattern.sub("", text) + "".join(lines) + "\n"


def _lose_in_watch(record: Record, command: str, series_by_host: dict[str, str], share: float) -> Analysis:
    for host in record.hosts():
        if record.has_output(host, command):
            rewrite = partial(_lose_samples, series=series_by_host.get(host, ""), share=share)
            rewritten(host, command, rewrite, rounds=tuple(range(3, 100)))(record)
    return Analysis(record)


def _watched_tunnel(share: float, directory: Path, kinds: str) -> Analysis:
    """Lose the packets between compute1 and compute2 from the moment that the connectivity test's watch begins."""
    record = record_with(directory, [], name="connectivity-watch-tunnel-port")
    series = {"compute1": f"({kinds}) 198.18.0.3", "compute2": f"({kinds}) 198.18.0.2"}
    return _lose_in_watch(record, "connectivity.watch", series, share)


def _watched_paths(share: float, directory: Path, is_whole_host: bool) -> Analysis:
    """Lose the packets between compute2 and compute1, or all other hosts, from the moment that the watch begins."""
    extract_recording(ROOT / "tests/recorded/watch/healthy.tar.xz", directory)
    record = Record.open(directory / "healthy")
    series = dict.fromkeys(record.hosts() if is_whole_host else ["compute1"], "ping 172.16.1.42")
    series["compute2"] = "ping .*" if is_whole_host else "ping 172.16.1.41"
    return _lose_in_watch(record, "underlay.watch", series, share)


_PINGS = ("underlay.ping.quality", "underlay.ping.peer")
SCALES = {
    "a path, one way": _generated(_one_way, *_PINGS, "overlay.tunnel.delivery"),
    "a path, both ways": _generated(_both_ways, *_PINGS, "overlay.tunnel.delivery"),
    "an idle path": _generated(_both_ways, *_PINGS, is_idle=True),
    "a path that only one end pings": _generated(_one_way, *_PINGS, hosts=41),
    "large packets on a path": _generated(partial(_one_way, least_bytes=_LARGE_BYTES), "underlay.mtu.path", "overlay.tunnel.large"),
    "all paths to a host": _generated(_to_host, *_PINGS, "underlay.ping.server"),
    "all paths to an idle host": _generated(_to_host, *_PINGS, is_idle=True),
    "all paths to a ZooKeeper server": _generated(partial(_to_server, group="zookeeper"), "underlay.ping.server"),
    "all paths to a Cassandra server": _generated(partial(_to_server, group="cassandra"), "underlay.ping.server"),
    "all paths to the API": _generated(partial(_to_server, group="api"), "underlay.ping.server"),
    "one path to a ZooKeeper server": _generated(
        partial(_agent_to_server, group="zookeeper"), "underlay.ping.server", "nsdb.zookeeper.connect"
    ),
    "one path to a Cassandra server": _generated(
        partial(_agent_to_server, group="cassandra"), "underlay.ping.server", "nsdb.cassandra.connect"
    ),
    "large packets to a server": _generated(partial(_to_server, group="zookeeper", least_bytes=_LARGE_BYTES), "underlay.mtu.server"),
    "errors of a link": _generated(partial(_on_link, field="more_errors"), "underlay.link.errors"),
    "drops of a link": _generated(partial(_on_link, field="more_dropped"), "underlay.link.drops"),
    "the reverse path filter": _generated(partial(_in_stack, field="reverse_path_drops"), "underlay.route.rp_filter"),
    "reassembly": _generated(partial(_in_stack, field="reassembly_failures", least_bytes=_LARGE_BYTES), "underlay.kernel.reassembly"),
    "errors of a tunnel port, inbound": _generated(partial(_entering_tunnel_port, field="more_errors"), "overlay.tunnel.errors"),
    "errors of a tunnel port, outbound": _generated(partial(_leaving_tunnel_port, field="more_errors"), "overlay.tunnel.errors"),
    "drops of a tunnel port, inbound": _generated(
        partial(_entering_tunnel_port, field="more_dropped"), "overlay.tunnel.dropped", "overlay.tunnel.traffic"
    ),
    "drops of a tunnel port, outbound": _generated(partial(_leaving_tunnel_port, field="more_dropped"), "overlay.tunnel.dropped"),
    "a firewall rule": Scale(("underlay.firewall.ports",), _firewall_rule),
    "upcalls": _generated(_upcalls, "overlay.datapath.lost"),
    "the taps of a host": _generated(_taps, "underlay.packets.discarded"),
    "metadata requests": _generated(_metadata_requests, "agent.log.errors"),
    "the upstream router of a gateway": _generated(_upstream, "bgp.uplink.delivery"),
    "flow state": _generated(_flow_state, "overlay.flow_state.delivery"),
    "a busy tunnel to a gateway": _generated(_busy_tunnel, "overlay.tunnel.delivery"),
    "the test's datagrams": Scale(("connectivity.tunnel.delivery",), _test_datagrams),
    "the test's connections": Scale(("connectivity.gateway.outside", "connectivity.gateway.uplink"), _test_connections),
    "a watched tunnel": Scale(("connectivity.watch.tunnel",), partial(_watched_tunnel, kinds="tunnel|full_size")),
    "large packets in a watched tunnel": Scale(("connectivity.watch.full_size",), partial(_watched_tunnel, kinds="full_size")),
    "a watched path": Scale(("underlay.watch.path",), partial(_watched_paths, is_whole_host=False)),
    "all watched paths of a host": Scale(("underlay.watch.host",), partial(_watched_paths, is_whole_host=True)),
}
