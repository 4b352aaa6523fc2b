# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare simulated connections with the real cloud of tests/recorded/gateways, healthy and under the same faults."""

from __future__ import annotations

import random
import re
from collections import defaultdict
from functools import cache
from pathlib import Path
from typing import NamedTuple

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import text
from simulator import inject, layout, simulate, tenants, write

from tests.support.records import unpack

DATAPATH, SAMPLE = "overlay.datapath", "overlay.flow_sample"
HOSTS = {"192.0.2.11": "compute1", "192.0.2.21": "gw1", "192.0.2.22": "gw2"}
# By record: the settings of the traffic, and the two ends of a broken tunnel.
FAULTS = {
    "ha-healthy": ({}, ()),
    "ha-uplink-black-hole": ({"upstream_drops_from": "gw2", "upstream_drops_to": "gw2"}, ()),
    "ha-flow-state-blocked": ({"flow_state_dropped_from": "all"}, ()),
    "ha-tunnel-to-one-gateway": ({}, ("compute1", "gw2")),
    "ha-tunnel-between-gateways": ({}, ("gw1", "gw2")),
}
# Lines of the flow sample to and from the outside server 100.64.9.9. The group is what the flow does with the packet.
REQUEST = r"^in \d+ \w+ tcp [^>]+> \S+ 100\.64\.9\.9 (?:80|443) (drop|out|tunnel \S+)"
REPLY = r"^in \d+ any tcp [^>]+ 100\.64\.9\.9 (?:80|443) > \S+ \S+ \d+ (drop|out|tunnel \S+)"


class Evidence(NamedTuple):
    """A host's output, with names in place of tunnel addresses."""

    first_datapath: str
    sample: str
    second_datapath: str


def with_names(texts: list[str], names: dict[str, str]) -> Evidence:
    """Replace the tunnel addresses in a host's three outputs by the names of their hosts."""
    return Evidence(*(re.sub(r"[\d.]+", lambda match: names.get(match[0], match[0]), stdout) for stdout in texts))


@cache
def generated(record: str) -> dict[str, Evidence]:
    """Generate a fleet like that of a real record, with the same fault, and return the evidence by host."""
    settings, tunnel = FAULTS[record]
    fleet = layout.build(9, "v5", 1)
    for change in ({"traffic": {"servers": 1, "every_s": 2, **settings}}, {"take_vms": 3}):
        inject.apply(fleet, {"host": "gw1", **change}, fleet.hosts, random.Random(1))
    fleet.hosts["compute2"].vms = []
    for vm in fleet.hosts["gw1"].vms:
        tenants.release_floating_ips(fleet, {"id": vm.port})  # the real one uses SNAT
    if tunnel:
        fleet.dropped_tunnels = {tunnel: 0, tunnel[::-1]: 0}
    names = {host.address: host.name for host in fleet.agents}
    fleet_state = simulate.fleet_state(fleet)
    return {host: with_names(printed(fleet_state, host), names) for host in HOSTS.values()}


def printed(fleet_state: simulate.FleetState, name: str) -> list[str]:
    """Return a generated host's three outputs, in the order of Evidence."""
    host = fleet_state.fleet.hosts[name]
    first, second = write.state_of(fleet_state, host), write.sample_of(fleet_state, host, 2)
    return [stdout for stdout, _stderr, _code in (first[DATAPATH], first[SAMPLE], second[DATAPATH])]


def behaviour(host: Evidence) -> dict[str, object]:
    """Reduce a host's output to what does not depend on addresses or on the amount of traffic."""
    now_ms = 10 * int(re.findall(r"flows at (\d+)", host.second_datapath)[0])
    tunnels = re.findall(r"^(\w+ (?:from|to)) .* (\d+)$", host.second_datapath, re.MULTILINE)
    uplink_bytes = [int(count) for count in re.findall(r"'eth\d' .*rxBytes=(\d+)", host.first_datapath + host.second_datapath)]
    return {
        "requests": set(re.findall(REQUEST, host.sample, re.MULTILINE)),
        "replies": set(re.findall(REPLY, host.sample, re.MULTILINE)),
        "tunnels in use": {tunnel for tunnel, used_ms in tunnels if now_ms - int(used_ms) < 30_000},
        "uplink receives more than BGP": bool(uplink_bytes) and uplink_bytes[1] - uplink_bytes[0] > 2000,
    }


@pytest.mark.parametrize("record", FAULTS)
def test_each_generated_host_forwards_like_the_real_one_under_the_same_fault(record: str, tmp_path: Path) -> None:
    path = unpack(record, tmp_path)
    for host in HOSTS.values():
        outputs = text.load((path / "hosts" / host / "overlay.evidence").read_text("utf-8")).outputs
        real = with_names([output.stdout for output in outputs if output.command_id in (DATAPATH, SAMPLE)], HOSTS)
        assert behaviour(generated(record)[host]) == behaviour(real), host


class Conversation(NamedTuple):
    """The connections from one VM to the outside server through one gateway."""

    tap: str
    gateway: str
    uses_snat: bool
    completed: int
    failed: int


def conversations(record: str) -> list[Conversation]:
    """Return the conversations in the flow sample of the generated compute1."""
    lines = [line.split() for line in generated(record)["compute1"].sample.splitlines() if re.match(REQUEST + ".* completed", line)]
    # Words 10 and 19 are the source port before and after NAT, and words 25 and 27 the handshakes that completed and failed.
    return [Conversation(words[1], words[16], words[10] != words[19], int(words[25]), int(words[27])) for words in lines]


@pytest.mark.parametrize(("uses_snat", "gateway_count"), [(False, 1), (True, 2)], ids=["floating IP", "SNAT"])
def test_a_vm_uses_one_gateway_with_a_floating_ip_and_both_with_snat(uses_snat: bool, gateway_count: int) -> None:
    gateways_by_vm = defaultdict(set)
    for conversation in conversations("ha-healthy"):
        if conversation.uses_snat == uses_snat:
            gateways_by_vm[conversation.tap].add(conversation.gateway)
    assert {len(gateways) for gateways in gateways_by_vm.values()} == {gateway_count}


@pytest.mark.parametrize(
    ("record", "real_share"),
    [
        ("ha-healthy", 1),
        ("ha-uplink-black-hole", 9 / 48),
        ("ha-flow-state-blocked", 0),
        ("ha-tunnel-to-one-gateway", 8 / 48),
        ("ha-tunnel-between-gateways", 1),
    ],
)
def test_about_as_many_connections_through_snat_succeed_as_in_the_real_cloud(record: str, real_share: float) -> None:
    """The real shares are those that the VM app1 measured."""
    through_snat = [conversation for conversation in conversations(record) if conversation.uses_snat]
    completed = sum(conversation.completed for conversation in through_snat)
    failed = sum(conversation.failed for conversation in through_snat)
    assert completed / (completed + failed) == pytest.approx(real_share, abs=0.15)
