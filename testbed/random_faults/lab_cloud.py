"""Describe the running lab as a cloud."""

from __future__ import annotations

import itertools
import sys
from pathlib import Path

from lab import lifecycle, processes
from lab.collection import ROOT
from lab.names import CONTROLLER, INVENTORY, LAB

from random_faults.cloud import Cloud, Connection, Endpoint, Host, Kind, Playbooks
from random_faults.errors import ExperimentError

KINDS: tuple[Kind, ...] = ("bridged", "large", "udp")
MOST_COMPUTES = 4


def describe_lab() -> Cloud:
    """Draw from the lab's compute hosts. Its gateways carry no traffic by default, so the oracle could not check them."""
    fleet = lifecycle.running()
    if fleet is None:
        raise ExperimentError('no lab is up: run `make lab ARGS="up --fleet small"`, or name a test cloud with --cloud')
    computes = [host for host in fleet.of_role("compute") if host.vms][:MOST_COMPUTES]
    if len(computes) < 2:
        raise ExperimentError("the lab needs two compute hosts with VMs")
    endpoints = {f"{host.name}-vm0": Endpoint(host.name, host.vm_address(0), "vm0") for host in computes}
    ansible_playbook = Path(sys.executable).with_name("ansible-playbook")
    return Cloud(
        name=f"lab-{LAB}",
        playbooks=Playbooks(("ip", "netns", "exec", CONTROLLER, str(ansible_playbook)), str(INVENTORY), str(ROOT)),
        hosts={host.name: Host((*processes.enter(host), "/bin/sh")) for host in computes},
        draw_from=tuple(host.name for host in computes),
        endpoints=endpoints,
        connections=tuple(Connection(kind, *pair) for kind in KINDS for pair in itertools.permutations(endpoints, 2)),
    )
