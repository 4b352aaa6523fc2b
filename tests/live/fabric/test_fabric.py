# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""In the lab's leaf-spine fabrics, each fault is one cause that names its part, and what loses nothing is none.

`make live` runs one healthy and one faulty fabric, and `make live SUITE=fabric` all of them.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from tests.support.live.fabric_states import (
    ADDRESS_HASH,
    AGENTS,
    CLOSED_PORT,
    NUMBERED_LINKS,
    OLD_KERNEL,
    ONLY_VALID_VXLAN,
    POLICER,
    SPARE_ZONE,
    SPRAYING,
    TRAFFIC,
    Change,
    cable,
    forwarding,
    on_leaves,
    on_link,
    outage_of_one_second,
)

ROOT = Path(__file__).resolve().parents[3]
NAME = f"fabric{os.getpid()}"
ENVIRONMENT = {
    **os.environ,
    "MIDONET_LAB": NAME,
    "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
    "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".build"),
    "LC_ALL": "C.UTF-8",
}
LINK = "the link between the leaf 172.16.2.1 of rack2 and spine 10.255.0.3"
NUMBERED_LINK = "the link between the leaf 172.16.2.1 of rack2 and spine 10.3."
ENDS_OF_LINK = (("leaf2", "eth3"), ("spine3", "eth2"))
PROOF_PACKETS = 1000
DEAD_SPINE = forwarding("spine2", f"{AGENTS} drop")
LOSSY_CABLE = cable(2, 3, "numgen random mod 100 < 3 drop")
NARROW_LINK = [Change(switch, f"ip link set {nic} mtu 1500") for switch, nic in ENDS_OF_LINK]


class Case(NamedTuple):
    """The changes to a fleet, a pattern for each cause, the state of the tunnels, and words that must be on the screen."""

    changes: list[Change]
    causes: list[str]
    tunnels: str = ""
    screen_says: str = ""
    fleet: str = "fabric"


IN_GATE = {
    "healthy": Case([], []),
    "a spine drops everything": Case(DEAD_SPINE, ["spine 10.255.0.2 drops all packets of some flows"], "broken"),
}
LONG = {
    "ICMP is dropped": Case(on_leaves("ip protocol icmp drop"), []),
    "ICMP is limited": Case(on_leaves("ip protocol icmp limit rate over 100/second burst 20 packets drop"), []),
    "a link loses 3 %": Case(on_link("leaf2", "eth3", "numgen random mod 100 < 3 drop"), [f"{LINK} loses"], "degraded", "queue drops"),
    "a link has a small MTU": Case(on_link("leaf2", "eth3", "meta length > 1500 drop"), [f"{LINK} drops 1550-byte packets"]),
    "one of a link's four members": Case(on_link("leaf2", "eth3", "udp sport & 3 == 0 drop"), [f"{LINK} drops all packets"]),
    "a dead cable": Case(cable(2, 3, "drop"), [f"{LINK} drops all packets"]),
    "a leaf drops VXLAN": Case(forwarding("leaf3", "udp dport 6677 drop"), ["the leaf 172.16.3.1 of rack3 passes no datagram"]),
    "a lost route": Case(forwarding("leaf2", f"{AGENTS} ip daddr 172.16.3.0/24 drop"), ["the route between rack2 and rack3 is lost"]),
    "numbered links and a dead spine": Case([*NUMBERED_LINKS, *DEAD_SPINE], ["spine 10.2.1.0 drops all packets of some flows"]),
    "numbered links and a lossy cable": Case([*NUMBERED_LINKS, *LOSSY_CABLE], [f"{NUMBERED_LINK}2.0"]),
    "numbered links and a dead cable": Case([*NUMBERED_LINKS, *cable(2, 3, "drop")], [NUMBERED_LINK]),
    "a hash of addresses and a dead spine": Case([*ADDRESS_HASH, *DEAD_SPINE], ["spine 10.255.0.2|the network between"], "broken"),
    "spraying and a dead spine": Case([*SPRAYING, *DEAD_SPINE], ["the network between rack1, rack2 and rack3 loses 2"], "broken"),
    "spraying and a dead cable": Case([*SPRAYING, *cable(2, 3, "drop")], ["the network between rack2 and the other racks loses"]),
    "a policer": Case([*OLD_KERNEL, *POLICER], [], screen_says="a policer is likely"),
    "a policer and a dead spine": Case([*OLD_KERNEL, *POLICER, *DEAD_SPINE], ["spine 10.255.0.2 drops all packets"]),
    "only valid VXLAN passes": Case([*TRAFFIC, *ONLY_VALID_VXLAN], [], screen_says="a policer or filter is likely"),
    "an outage of one second": Case(outage_of_one_second("spine2"), [], screen_says="that has passed"),
    "a closed port": Case([*TRAFFIC, *OLD_KERNEL, *CLOSED_PORT], [], "seen_working", "other paths between them were not probed"),
    "two zones and a lossy cable": Case([*TRAFFIC, *SPARE_ZONE, *LOSSY_CABLE], [f"{LINK} loses"], "degraded"),
    # The hosts remember a path MTU for ten minutes, so these leave a lab that must be built again.
    "a link fragments": Case(NARROW_LINK, []),
    "a link names its MTU but does not fragment": Case(
        [*NARROW_LINK, *(change for end in ENDS_OF_LINK for change in on_link(*end, "ip protocol udp meta length > 1500 drop"))],
        [f"{LINK} drops 1550-byte packets"],
    ),
    "two idle zones and a dead spine": Case([*SPARE_ZONE, *DEAD_SPINE], [], "unknown", "no flow shows whether the hosts use that zone"),
    "healthy routed hosts": Case([], [], fleet="routed"),
    "a spine above routed hosts": Case(DEAD_SPINE, ["spine 10.255.0.2 drops all packets of some flows"], fleet="routed"),
    # The leaf's NICs lead to four spines, then to zk2, gw2 and compute3.
    "an uplink": Case(on_link("leaf4", "eth7", "drop"), ["the uplink eth3 of compute3 to switch 10.255.1.4"], fleet="routed"),
}


def lab(*words: str) -> subprocess.CompletedProcess[str]:
    """Run a command of lab.py."""
    command = [sys.executable, str(ROOT / "testbed" / "lab" / "lab.py"), *words]
    return subprocess.run(command, env=ENVIRONMENT, capture_output=True, text=True, check=False)


def in_lab(*words: str) -> None:
    """Run a command of lab.py, which must succeed."""
    done = lab(*words)
    assert done.returncode == 0, done.stdout + done.stderr


class RunningLab:
    """The lab, which is built again only when a case needs another fleet."""

    fleet = ""

    def use(self, fleet: str) -> None:
        if fleet == self.fleet:
            return
        prepared = lab("prepare", "--fleet", fleet)
        if prepared.returncode:
            pytest.skip(f"NOT RUN: {prepared.stderr.strip()}")
        lab("down")
        in_lab("up", "--fleet", fleet)
        self.fleet = fleet


@pytest.fixture(scope="module")
def running() -> Iterator[RunningLab]:
    yield RunningLab()
    lab("down")


def troubleshoot(directory: Path) -> tuple[Any, str]:
    """Run troubleshoot on the lab, and return its diagnosis and its screen as one line."""
    inventory = f"/run/midonet-lab/{NAME}/inventory.yml"
    command = [str(Path(sys.executable).with_name("ansible-playbook")), "midonet.diagnostics.troubleshoot", "-i", inventory]
    ended = subprocess.run(command, cwd=directory, env=ENVIRONMENT, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    print(ended.stdout)
    assert ended.returncode in (0, 2), ended.stdout + ended.stderr
    return json.loads((directory / "records" / "latest" / "diagnosis.json").read_text("utf-8")), " ".join(ended.stdout.split())


def packets_captured(cause: Any) -> list[int]:
    """Run the proof of a partial loss, and return what its sender and its receiver have counted."""
    environment = {**ENVIRONMENT, "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}"}
    output = subprocess.check_output(cause["proof"][0], shell=True, env=environment, stdin=subprocess.DEVNULL, text=True)
    print(output)
    counts = dict(re.findall(r"(?ms)^(\w+) \| .*?^(\d+) packets captured", output))
    values = cause["findings"][0]["values"]
    return [int(counts[values[end]]) for end in ("sender", "receiver")]


@pytest.mark.parametrize("name", [*IN_GATE, *(pytest.param(name, marks=pytest.mark.long) for name in LONG)])
def test_a_fault_in_the_fabric_is_one_cause_that_names_the_faulty_part(name: str, running: RunningLab, tmp_path: Path) -> None:
    case = {**IN_GATE, **LONG}[name]
    running.use(case.fleet)
    for change in case.changes:
        in_lab("exec", change.host, "sh", "-ec", change.do)
    try:
        diagnosis, screen = troubleshoot(tmp_path)
        captured = packets_captured(diagnosis["causes"][0]) if case.tunnels == "degraded" else []
    finally:
        for change in reversed(case.changes):
            in_lab("exec", change.host, "sh", "-ec", change.undo)
        if not all(change.undo for change in case.changes):
            running.fleet = ""
    # A busy machine may give other findings, such as a slow server.
    causes = [cause["description"] for cause in diagnosis["causes"] if cause["findings"][0]["layer"] in ("underlay", "overlay")]
    assert len(causes) == len(case.causes), causes
    for phrase, cause in zip(case.causes, causes, strict=True):
        assert re.match(phrase, cause), causes
    assert case.tunnels in ("", diagnosis["functions"][0]["state"])
    assert case.screen_says in screen
    if case.tunnels == "degraded":
        sent, arrived = captured
        assert arrived < sent == PROOF_PACKETS
    probes = (tmp_path / "records" / "latest" / "hosts" / "compute1" / "underlay.evidence").read_text("utf-8")
    size = 1500 if "idle zones" in name else 1550  # the VMs are told the MTU of the management network, which may be in use
    assert f"size {size} listen yes" in probes, "no full-size path probes were sent"
    assert CLOSED_PORT[0] not in case.changes or "\nflow " not in probes, "the probes went on although the port is closed"
