#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the replay of flows adds to the whole troubleshoot, side by side with a commit that has none.

    benchmarks/flows.py 0c90d504 [--hosts 300] [--ports 2000] [--flows 10000] [--repeat 3]

The cloud is that of living.py, standing still. Its flows are stand-ins that our simulator decides, so they only serve for timing.
Hosts have processors of their own: the sampler is timed once, on that many flows, and each host answers so much later.
The exit code is 1 if the run takes more than 1.1 times as long, or is not green.
"""

from __future__ import annotations

import argparse
import itertools
import json
import random
import statistics
import sys
import tempfile
import time
from collections.abc import Iterator
from dataclasses import asdict
from pathlib import Path
from unittest import mock

import living
import whole

sys.path.insert(0, str(whole.ROOT / "roles/overlay/files"))

import ovs_netlink
import sample_flows
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.overlay.flow_sample import COMMAND
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.focus import Focus
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.hosts import Host
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import IPV4, TCP, Packet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.facts import LoadedFacts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.guests import Guest, Guests
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation import simulate
from formats import flow_masks, netlink
from moving import calls, hosts

LONGEST_RATIO = 1.1


def sampling_s(count: int) -> float:
    """The processor time that the hosts' program takes for so many flows, each a conversation of its own."""
    actions = flow_masks.into_tunnel(flow_masks.Tunnel(1, "192.0.2.1", "192.0.2.2"), 2)
    messages = []
    for number in range(count):
        macs = ("fa:16:3e:00:00:01", "fa:16:3e:00:00:02")
        keys = flow_masks.keys_of(flow_masks.Packet(8 + number % 20, *macs, IPV4, "10.0.0.1", "10.0.0.2", TCP, (65535, number % 65535)))
        messages.append(
            netlink.flow_attributes({"keys": keys, "mask": keys, "actions": actions, "packets": 1, "bytes": 1, "last_used_ms": 1})
        )
    began = time.process_time()
    assert sample_flows.sample_lines(map(ovs_netlink.attributes, messages), 1, 200, ())
    return time.process_time() - began


def ends(packet: Packet) -> str:
    source = f"{packet.source_mac} {packet.source} {packet.source_port}"
    return f"{source} > {packet.destination_mac} {packet.destination} {packet.destination_port}"


def flow_lines(topology: Topology, guests: list[Guest], host: Host) -> Iterator[str]:
    """Connections of the host's VMs through their routers, in turns to the outside and to a VM of their project."""
    numbers = {port["name"]: port["number"] for port in host.datapath["ports"]}
    tunnels = {member.host_id: member.address for member in topology.zone_members.known}
    ports = {guest: topology.ports[guest.port_id] for guest in guests}
    chance = random.Random(host.name)
    for guest in itertools.cycle(guest for guest, port in ports.items() if port.host_id == host.host_id):
        port = ports[guest]
        peer = chance.choice([other for other in guests if ports[other].project == port.project])
        next_hop = next((router.mac for router in port.device.router_ports.known), peer.mac)
        for destination in ("198.18.0.1", peer.address):
            packet = Packet(guest.mac, next_hop, guest.address, destination, TCP, 40000, chance.choice((22, 80, 443)))
            action = "drop"
            for delivery in simulate(topology, port.id, packet)[0].deliveries:
                target = topology.ports[delivery.port]
                output = (
                    f"out {numbers.get(target.interface, 0)}" if target.host_id == host.host_id else f"tunnel {tunnels[target.host_id]}"
                )
                action = f"{output} {ends(delivery.packet)}"
            yield f"in {numbers.get(port.interface, 0)} new tcp tos 0 ttl 64 {ends(packet)} {action}"


def hosts_with_flows(record: Record, count: int) -> type[hosts.Hosts]:
    fleet = LoadedFacts(record).indexed()
    guests = Guests(fleet.topology).running
    size = Focus().sample_params("", len(fleet.hosts))["sample_size"]
    samples = {host.name: list(itertools.islice(flow_lines(fleet.topology, guests, host), size)) for host in fleet.agents}
    delay_s = sampling_s(count)
    print(f"a host samples {count} flows in {delay_s:.2f} s")

    class HostsWithFlows(hosts.Hosts):
        def answer(self, call: calls.Call) -> calls.Reply:
            reply = super().answer(call)
            if COMMAND in call.commands:
                time.sleep(delay_s)
                text = "\n".join([f"{len(samples[call.host])} of {count} flows", *samples[call.host], ""])
                reply["outputs"].append(asdict(Output(COMMAND, exit_code=0, stdout=text)))
            return reply

    return HostsWithFlows


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("commit")
    for name, default in {"--hosts": 300, "--ports": 2000, "--flows": 10000, "--repeat": 3}.items():
        parser.add_argument(name, type=int, default=default)
    parser.set_defaults(playbook="troubleshoot", seed=1, leftovers=False, neutron=True, classpath=living.zookeeper_server.DEBIAN_CLASSPATH)
    given = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="flows-") as name:
        benchmark = living.Benchmark(given, living.copy_of(whole.ROOT, Path(name, "checkout")))
        earlier = whole.export(given.commit, given.commit, Path(name, "earlier"), appended="")
        with benchmark.scene(interval_s=0) as scene:
            (record,) = benchmark.run(earlier, scene).directory.glob("records/2*")
            with mock.patch.object(hosts, "Hosts", hosts_with_flows(Record.open(record), given.flows)):
                turns = [(benchmark.run(earlier, scene), benchmark.run(benchmark.build, scene)) for _turn in range(given.repeat)]
        for old, new in turns:
            notes = json.loads(next(new.directory.glob("records/*/diagnosis.json")).read_text("utf-8"))["notes"]
            print(
                f"before: {old.summary()}; now: {new.summary()}", *(note["message"] for note in notes if "flows" in note["check"]), sep="; "
            )
    wall = statistics.median(new.wall_s / old.wall_s for old, new in turns)
    processor = statistics.median(new.processor_s / old.processor_s for old, new in turns)
    print(f"it takes {wall:.3f} times as long as at {given.commit}, and {processor:.3f} times the processor time")
    return int(wall > LONGEST_RATIO or any(run.exit_code for turn in turns for run in turn))


if __name__ == "__main__":
    sys.exit(main())
