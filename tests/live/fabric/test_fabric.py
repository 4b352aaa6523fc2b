# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""In the lab's leaf-spine fabrics, each fault is one cause that names its part, and what loses nothing is none.

`make live` runs one healthy and one faulty fabric, and `make live SUITE=fabric` all of them.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

import pytest

ROOT = Path(__file__).resolve().parents[3]
NAME = f"fabric{os.getpid()}"
ENVIRONMENT = {
    **os.environ,
    "MIDONET_LAB": NAME,
    "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
    "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".build"),
    "LC_ALL": "C.UTF-8",
}
# The agents' addresses end with 31 or more. Sparing the servers lets the next case start from a healthy cloud.
AGENTS = "ip saddr & 0.0.0.255 >= 0.0.0.31 ip daddr & 0.0.0.255 >= 0.0.0.31"
LEAVES = ("leaf1", "leaf2", "leaf3")
LINK = "the link between the leaf 172.16.2.1 of rack2 and spine 10.255.0.3"
ENDS_OF_LINK = (("leaf2", "eth3"), ("spine3", "eth2"))


class Case(NamedTuple):
    """A fleet, the rules of its switches' forward chains, the words of each cause, and the switches' NICs that get an MTU of 1500."""

    fleet: str
    rules: dict[str, list[str]]
    causes: list[str]
    narrow_nics: tuple[tuple[str, str], ...] = ()


def on_link(nic: str, rule: str) -> list[str]:
    """Return the nft rules that apply a rule to the agents' traffic on one NIC of a switch, in both directions."""
    return [f"{side} {nic} {AGENTS} {rule}" for side in ("iifname", "oifname")]


IN_GATE = {
    "healthy": Case("fabric", {}, []),
    "a spine drops everything": Case("fabric", {"spine2": [f"{AGENTS} drop"]}, ["spine 10.255.0.2 drops all packets of some flows"]),
}
LONG = {
    "ICMP is dropped": Case("fabric", {leaf: ["ip protocol icmp drop"] for leaf in LEAVES}, []),
    "ICMP is limited": Case("fabric", {leaf: ["ip protocol icmp limit rate over 100/second burst 20 packets drop"] for leaf in LEAVES}, []),
    "a link loses 3 %": Case("fabric", {"leaf2": on_link("eth3", "numgen random mod 100 < 3 drop")}, [f"{LINK} loses"]),
    "a link has a small MTU": Case("fabric", {"leaf2": on_link("eth3", "meta length > 1500 drop")}, [f"{LINK} drops 1550-byte packets"]),
    "a link fragments": Case("fabric", {}, [], ENDS_OF_LINK),
    "a link names its MTU but does not fragment": Case(
        "fabric",
        {switch: [f"oifname {nic} {AGENTS} ip protocol udp meta length > 1500 drop"] for switch, nic in ENDS_OF_LINK},
        [f"{LINK} drops 1550-byte packets"],
        ENDS_OF_LINK,
    ),
    "one of a link's four members": Case("fabric", {"leaf2": on_link("eth3", "udp sport & 3 == 0 drop")}, [f"{LINK} drops all packets"]),
    "a leaf drops VXLAN": Case("fabric", {"leaf3": ["udp dport 6677 drop"]}, ["the leaf 172.16.3.1 of rack3 passes no datagram"]),
    "a lost route": Case("fabric", {"leaf2": [f"{AGENTS} ip daddr 172.16.3.0/24 drop"]}, ["the route between rack2 and rack3 is lost"]),
    "healthy routed hosts": Case("routed", {}, []),
    "a spine above routed hosts": Case("routed", {"spine4": [f"{AGENTS} drop"]}, ["spine 10.255.0.4 drops all packets of some flows"]),
    # The leaf's NICs lead to four spines, then to zk2, gw2 and compute3.
    "an uplink": Case("routed", {"leaf4": on_link("eth7", "drop")}, ["the uplink eth3 of compute3 to switch 10.255.1.4"]),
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


def troubleshoot(directory: Path) -> Any:
    """Run troubleshoot on the lab, and return its diagnosis."""
    inventory = f"/run/midonet-lab/{NAME}/inventory.yml"
    command = [str(Path(sys.executable).with_name("ansible-playbook")), "midonet.diagnostics.troubleshoot", "-i", inventory]
    ended = subprocess.run(command, cwd=directory, env=ENVIRONMENT, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    assert ended.returncode in (0, 2), ended.stdout + ended.stderr
    return json.loads((directory / "records" / "latest" / "diagnosis.json").read_text("utf-8"))


@pytest.mark.parametrize("name", [*IN_GATE, *(pytest.param(name, marks=pytest.mark.long) for name in LONG)])
def test_a_fault_in_the_fabric_is_one_cause_that_names_the_faulty_part(name: str, running: RunningLab, tmp_path: Path) -> None:
    case = {**IN_GATE, **LONG}[name]
    running.use(case.fleet)
    for switch, rules in case.rules.items():
        chain = "add table ip fault; add chain ip fault forward { type filter hook forward priority 0; }"
        in_lab("exec", switch, "nft", "; ".join([chain, *(f"add rule ip fault forward {rule}" for rule in rules)]))
    for switch, nic in case.narrow_nics:
        in_lab("exec", switch, "ip", "link", "set", nic, "mtu", "1500")
    try:
        diagnosis = troubleshoot(tmp_path)
    finally:
        for switch in case.rules:
            in_lab("exec", switch, "nft", "delete table ip fault")
        if case.narrow_nics:
            running.fleet = ""  # the hosts remember the path MTU for ten minutes, so the next case needs a new lab
    # A busy machine may give other findings, such as a slow server.
    causes = [cause["description"] for cause in diagnosis["causes"] if cause["findings"][0]["layer"] in ("underlay", "overlay")]
    assert len(causes) == len(case.causes), causes
    for phrase, cause in zip(case.causes, causes, strict=True):
        assert phrase in cause, causes
    probes = (tmp_path / "records" / "latest" / "hosts" / "compute1" / "underlay.evidence").read_text("utf-8")
    assert "size 1550 listen yes" in probes, "no full-size path probes were sent"
