"""Apply draws to the cloud's hosts, and bring the hosts back to their listed state."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

import msgspec

from random_faults.channel import Channel, in_parallel
from random_faults.cloud import Cloud
from random_faults.draws import Change, Draw
from random_faults.errors import ExperimentError, HostLostError
from random_faults.families import UNCOUNTED_FAMILIES
from random_faults.journal import say
from random_faults.oracle import Oracle
from random_faults.resident.system import network_id
from random_faults.safety import Identity, objections
from random_faults.space import Space, list_space
from random_faults.state import State, differences, read_state

AGENT_LOGS = "/var/log/midolman"
SAMPLED_ROUNDS = 8
REPAIR_ROUNDS = 3
RECOVERY_SECONDS = 90
AGENT_START_SECONDS = 120


class Listing(msgspec.Struct, frozen=True):
    """The healthy cloud at the first start."""

    spaces: tuple[Space, ...]
    log_sizes: dict[str, dict[str, int]]


class Applied(msgspec.Struct, frozen=True):
    """What the next start has to undo if this process is killed."""

    draws: tuple[Draw, ...]
    healthy: dict[str, State]


def apply_command(change: Change) -> str:
    """Join a change's commands so that it is applied completely or not at all."""
    first, *rest = change.commands
    if not rest:
        return first
    return f"{first} && {{ {' && '.join(rest)} || {{ {change.undo}; false; }}; }}"


def _hosts_of(draws: Sequence[Draw]) -> list[str]:
    return sorted({draw.host for draw in draws})


def _activations(draws: Sequence[Draw]) -> list[str]:
    return sorted({draw.change.activate for draw in draws} - {""})


class Bench:
    """The cloud's hosts, once they have proved to be disposable and healthy."""

    def __init__(self, cloud: Cloud, required_marker: str | None, directory: Path) -> None:
        self._cloud = cloud
        self._required_marker = required_marker
        self._applied_file = directory / "applied.json"
        self._channels: dict[str, Channel] = {}
        self._healthy: dict[str, State] = {}
        self.oracle = Oracle(cloud, self._channels)

    @contextmanager
    def opened(self) -> Iterator[None]:
        """Connect to all hosts, and refuse them unless they are disposable and healthy."""
        try:
            in_parallel(self._connect, self._cloud.hosts)
            in_parallel(self.oracle.start_servers, self._cloud.hosts)
            self._undo()
            self._require_health()
            try:
                yield
            except KeyboardInterrupt:
                # The signal may have interrupted an undo.
                self._undo()
                raise
        finally:
            in_parallel(Channel.close, self._channels.values())

    def has_applied_draws(self) -> bool:
        return self._applied_file.exists()

    def list_cloud(self) -> Listing:
        channels = [self._channels[host] for host in self._cloud.draw_from]
        log_sizes = {channel.host: channel.request("log_sizes", directory=AGENT_LOGS) for channel in channels}
        for channel in channels:
            channel.request("start_capture")
        for _ in range(SAMPLED_ROUNDS):
            self.oracle.failing()
        spaces = in_parallel(lambda channel: list_space(channel, self._healthy[channel.host], self._cloud), channels)
        return Listing(tuple(spaces), log_sizes)

    def remove_traces(self, listing: Listing) -> None:
        """Remove the log lines of earlier draws, so that the collection cannot blame them."""
        for host, sizes in listing.log_sizes.items():
            self._channels[host].request("cut_logs", sizes=sizes)
            if self._cloud.tidy:
                self._channels[host].run([self._cloud.tidy])

    @contextmanager
    def applied(self, draws: Sequence[Draw]) -> Iterator[list[Draw]]:
        """Apply draws, yield those that their hosts accept, and undo them."""
        self._remember(draws)
        try:
            accepted_by_host = in_parallel(lambda host: self._apply_on(host, draws), _hosts_of(draws))
            accepted = [draw for draw in draws if any(draw in part for part in accepted_by_host)]
            self._remember(accepted)
            if _activations(accepted):
                self.oracle.broken_after(AGENT_START_SECONDS)
            yield accepted
        finally:
            self._undo()

    def reset(self, hosts: list[str], problem: str) -> None:
        """Reset hosts because of a problem, or stop the experiment if that is impossible."""
        advice = f"Restore {', '.join(hosts)} by hand, delete {self._applied_file} if it exists, and start again."
        if not all(self._cloud.hosts[host].reset for host in hosts):
            raise ExperimentError(f"{problem}\nThere is no reset command. {advice}")
        say(f"resetting {', '.join(hosts)}: {problem}")
        try:
            for host in hosts:
                self._reset_host(host)
            broken = self.oracle.broken_after(AGENT_START_SECONDS)
        except HostLostError as error:
            raise ExperimentError(f"after a reset: {error}\n{advice}") from None
        if broken:
            raise ExperimentError(f"still broken after a reset: {', '.join(broken)}\n{advice}")
        in_parallel(self._list_state, hosts)

    def _connect(self, host: str) -> None:
        channel = self._channels[host] = Channel(host, self._cloud.hosts[host].channel)
        identity = msgspec.convert(channel.request("identify"), Identity)
        if reasons := list(objections(identity, self._required_marker, network_id())):
            raise ExperimentError(f"refusing {host}: {'; '.join(reasons)}")

    def _require_health(self) -> None:
        if broken := self.oracle.broken():
            raise ExperimentError(f"refusing a cloud that is not healthy: {', '.join(broken)}")
        in_parallel(self._list_state, self._cloud.draw_from)

    def _list_state(self, host: str) -> None:
        self._healthy[host] = read_state(self._channels[host])

    def _remember(self, draws: Sequence[Draw]) -> None:
        partial = self._applied_file.with_suffix(".partial")
        partial.write_bytes(msgspec.json.encode(Applied(tuple(draws), self._healthy)))
        partial.replace(self._applied_file)

    def _apply_on(self, host: str, draws: Sequence[Draw]) -> list[Draw]:
        own = [draw for draw in draws if draw.host == host]
        outputs = self._channels[host].run([apply_command(draw.change) for draw in own])
        accepted = [draw for draw, output in zip(own, outputs, strict=True) if output.succeeded]
        self._channels[host].run(_activations(accepted))
        return accepted

    def _undo(self) -> None:
        """Undo whatever is applied, and reset hosts if that does not restore the cloud. It is safe to repeat."""
        if not self.has_applied_draws():
            return
        applied = msgspec.json.decode(self._applied_file.read_bytes(), type=Applied)
        self._healthy.update(applied.healthy)
        if applied.draws and (problem := self._restore(applied.draws)):
            self.reset(_hosts_of(applied.draws), f"after undoing {', '.join(draw.name for draw in applied.draws)}: {problem}")
        self._applied_file.unlink()

    def _restore(self, draws: Sequence[Draw]) -> str:
        """Undo draws, and describe what is still wrong."""
        hosts = _hosts_of(draws)
        # A restarted agent creates its links again, so the listed state no longer applies.
        may_restart_agent = any(draw.family in UNCOUNTED_FAMILIES for draw in draws)
        try:
            in_parallel(lambda host: self._undo_on(host, draws), hosts)
            if may_restart_agent:
                broken = self.oracle.broken_after(AGENT_START_SECONDS)
                in_parallel(self._list_state, hosts)
                return ", ".join(broken)
            remaining = [difference for part in in_parallel(self._repair, hosts) for difference in part]
            return ", ".join(remaining or self.oracle.broken_after(RECOVERY_SECONDS))
        except HostLostError as error:
            return str(error)

    def _undo_on(self, host: str, draws: Sequence[Draw]) -> None:
        own = [draw for draw in reversed(draws) if draw.host == host]
        self._channels[host].run([*(draw.change.undo for draw in own), *_activations(own)])

    def _repair(self, host: str) -> list[str]:
        """Restore what an undo has left out, such as the routes of a link that was down. Return the remaining differences."""
        channel = self._channels[host]
        for _ in range(REPAIR_ROUNDS):
            repairs = differences(self._healthy[host], read_state(channel))
            if not repairs:
                return []
            channel.run([command for command in repairs.values() if command])
        return [f"{host}: {difference}" for difference in differences(self._healthy[host], read_state(channel))]

    def _reset_host(self, host: str) -> None:
        self._channels[host].close()
        reset = subprocess.run(self._cloud.hosts[host].reset, stdin=subprocess.DEVNULL, start_new_session=True, check=False)
        if reset.returncode:
            raise ExperimentError(f"the reset of {host} ended with {reset.returncode}")
        self._connect(host)
        self.oracle.start_servers(host)
