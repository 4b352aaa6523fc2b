# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated hosts whose output reflects the cloud's state and this machine's clock at the moment of the call, in any round."""

from __future__ import annotations

import json
import time
from collections import Counter, defaultdict
from dataclasses import asdict, replace
from functools import cache
from pathlib import Path

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from simulator import topology, write
from simulator.model import Fleet, Host
from simulator.output_edits import edited
from simulator.printers import neutron, rest
from simulator.write import CommandResult

from changing_cloud.calls import Call, Reply
from changing_cloud.cloud import Cloud

NSDB_COMMAND = "topology.nsdb"
_BETWEEN_ROUNDS_S = 60
_LIBVIRT_COMMAND = "vm.libvirt"
_SLOW_COMMANDS = ("overlay.datapath", _LIBVIRT_COMMAND)
_NO_CREDENTIALS = "the API host has no credentials for Neutron (clouds.yaml or /root/admin-openrc)\n"


def write_inventory(fleet: Fleet, path: Path) -> Path:
    """Write the fleet's inventory. The connection is local, because the NSDB reader really runs."""
    groups: dict[str, dict[str, dict[str, object]]] = {}
    for host in fleet.hosts.values():
        for group in host.groups:
            groups.setdefault(group, {"hosts": {}})["hosts"][host.name] = {"ansible_host": host.management}
    path.write_text(json.dumps({"all": {"children": groups, "vars": {"ansible_connection": "local"}}}))
    return path


class Hosts:
    """The hosts during one run.

    The datapath and libvirt are read `lag_s` seconds after the links, because a real host's commands do not run at one instant either.
    """

    def __init__(self, cloud: Cloud, lag_s: float = 0, has_neutron: bool = True) -> None:
        self._cloud = cloud
        self._lag_s = lag_s
        self._has_neutron = has_neutron
        self._times_collected: Counter[tuple[str, str]] = Counter()

    def respond(self, call: Call) -> Reply:
        """Return a host's reply to a call. Commands that the simulator cannot print are left out, as in a replay."""
        host = self._cloud.fleet.hosts[call.host]
        if not host.powered:
            return Reply(not_reached=write.NOT_REACHED.format(address=host.management))
        real = [command for command in call.commands if command.startswith(NSDB_COMMAND)]
        slow = [command for command in call.commands if command in _SLOW_COMMANDS]
        outputs = self._outputs(call, [command for command in call.commands if command not in real + slow])
        if slow:
            time.sleep(self._lag_s)
            outputs += self._outputs(call, slow)
        return Reply(outputs=[asdict(output) for output in outputs], to_run=real)

    def _outputs(self, call: Call, commands: list[str]) -> list[Output]:
        if not commands:
            return []
        host = self._cloud.fleet.hosts[call.host]
        with self._cloud.lock:
            said = self._print(host, commands, tuple(call.endpoints))
            printed = {command: edited(command, said[command], host.edits, call.round) for command in commands if command in said}
            return [_output(command, call.round, text, self._now_s(call.round)) for command, text in printed.items()]

    def _print(self, host: Host, commands: list[str], endpoints: tuple[str, ...]) -> dict[str, CommandResult]:
        # A search of libvirt is no sample: the counters of the next two would be equal.
        self._times_collected.update((host.name, command) for command in commands if command != _LIBVIRT_COMMAND)
        sample = max(1, *(self._times_collected[host.name, command] for command in commands))
        said = dict(self._sample(host.name, sample))
        if "underlay.path_probes" in commands:  # generated hosts send no packets, and answer like those without root
            said["underlay.path_probes"] = "not sent\n", "", 0
        if "topology.rest" in commands:
            said["topology.rest"] = self._brief_lists()
        if "topology.neutron" in commands:
            said["topology.neutron"] = self._neutron_lists(endpoints)
        if said.keys() >= set(commands):
            return said
        return self._state(host.name) | said

    def _now_s(self, _round: int) -> int:
        return int(time.time())

    def _sample(self, host: str, number: int) -> dict[str, CommandResult]:
        # Counters and the uptime beside them grow by the sample, so their rates are the same on all hosts.
        return write.sample_of(self._cloud.fleet_state, self._at(self._cloud.fleet.hosts[host], self._cloud.began_s), number)

    def _state(self, host: str) -> dict[str, CommandResult]:
        fleet_state, now_s = self._cloud.fleet_state, self._now_s(1)
        hosts = {name: self._at(other, now_s) for name, other in fleet_state.fleet.hosts.items()}
        return write.state_of(replace(fleet_state, fleet=replace(fleet_state.fleet, hosts=hosts)), hosts[host])

    def _at(self, host: Host, now_s: int) -> Host:
        """Return a copy of the host with its clock and uptimes advanced to `now_s`."""
        passed_s = now_s - self._cloud.began_s
        agent = host.agent and replace(host.agent, uptime_s=host.agent.uptime_s + passed_s)
        return replace(host, clock=replace(host.clock, now_s=now_s), uptime_s=host.uptime_s + passed_s, agent=agent)

    def _brief_lists(self) -> CommandResult:
        without_tenants = replace(self._cloud.fleet, neutron={})
        return rest.brief_lists(topology.api(replace(self._cloud.fleet_state, fleet=without_tenants))), "", 0

    def _neutron_lists(self, endpoints: tuple[str, ...]) -> CommandResult:
        if not self._has_neutron:
            return "", _NO_CREDENTIALS, 0
        fleet = self._cloud.fleet
        return neutron.lists_for(fleet, endpoints) if endpoints else neutron.tenants_lists(fleet), "", 0


class ReplayedHosts(Hosts):
    """The hosts of a cloud that changes little. Their output is generated in advance, so that it adds nothing to a run's time."""

    def __init__(self, cloud: Cloud) -> None:
        super().__init__(cloud)
        self._printed_s = int(time.time())
        self._printed: dict[str, dict[int | None, dict[str, CommandResult]]] = defaultdict(dict)  # by host, then sample; None is its state
        self._brief_lists, self._neutron_lists = cache(self._brief_lists), cache(self._neutron_lists)
        self._brief_lists()
        self._neutron_lists(())
        for host in cloud.fleet.hosts.values():
            if host.powered:
                self._state(host.name)
                self._sample(host.name, 1)
                self._sample(host.name, 2)

    def _sample(self, host: str, number: int) -> dict[str, CommandResult]:
        if number not in self._printed[host]:
            self._printed[host][number] = super()._sample(host, number)
        return self._printed[host][number]

    def _state(self, host: str) -> dict[str, CommandResult]:
        if None not in self._printed[host]:
            self._printed[host][None] = super()._state(host)
        return self._printed[host][None]

    def _now_s(self, round_number: int) -> int:
        return self._printed_s + _BETWEEN_ROUNDS_S * (round_number - 1)

    def rewind(self) -> None:
        """Begin another run."""
        self._times_collected.clear()

    def forget(self, *hosts: str) -> None:
        """Print Neutron's lists, and the output of these hosts, anew after a change."""
        self._neutron_lists.cache_clear()
        for host in hosts:
            self._printed.pop(host, None)


def _output(command: str, round_number: int, said: CommandResult, now_s: int) -> Output:
    text, complaint, code = said
    started = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(now_s))
    output = Output(command, round_number, exit_code=code, duration_ms=10, stdout=text, stderr=complaint, started=started)
    if not code:
        return output
    last_line = complaint.rstrip("\n").rpartition("\n")[2]
    return replace(output, state="failed", reason=last_line or f"exit code {code}")
