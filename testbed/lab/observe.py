"""Check whether the indicators in a fault file or health.yml look healthy, broken or neither.

A command ID is collected exactly as in a run: by the collector's script, on the host, as root.
"""

from __future__ import annotations

import re
import secrets
import subprocess
import time
from collections.abc import Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace

import yaml
from faults import FaultError

from lab.collection import Params, compile_script, decode
from lab.commands import LabError
from lab.fault_file import Indicator, collection_commands
from lab.fleet import AGENT_KINDS, Fleet
from lab.names import FABRIC, HERE
from lab.processes import enter, pid_of

HEALTH = HERE / "health.yml"
COMMAND_SECONDS = 20
PAUSE_SECONDS = 1.0
AT_ONCE = 4


@dataclass(frozen=True)
class Observation:
    """One indicator's state ("healthy", "broken" or "neither") and text."""

    indicator: Indicator
    state: str
    text: str

    def __str__(self) -> str:
        """Explain the state: where each pattern matches, or the start of the text if neither does."""
        found = {name: self._where(getattr(self.indicator, name)) for name in ("healthy", "broken") if getattr(self.indicator, name)}
        told = ", ".join(f"{name} matches {where!r}" if where else f"{name} matches nothing" for name, where in found.items())
        lines = [line.strip() for line in self.text.splitlines() if line.strip()]
        text = "" if any(found.values()) else f" of: {' | '.join(lines[:3])[:300]}"
        return f"{self.indicator} is {self.state}: {told}{text}"

    def _where(self, pattern: str) -> str:
        """Return the line in which a pattern begins to match."""
        match = re.search(pattern, self.text, re.MULTILINE)
        if not match:
            return ""
        begin = self.text.rfind("\n", 0, match.start()) + 1
        return self.text[begin : max(match.end(), begin + 1)].strip().partition("\n")[0][:160] or "an empty line"


def into(fleet: Fleet, place: str) -> list[str]:
    """Return the command prefix for a host or the fabric. Raises LabError, listing the hosts, for an unknown name."""
    if place == "fabric":
        # With the tools of the lab's hosts, which the machine need not have.
        tools = next(pid for host in fleet.hosts.values() if (pid := pid_of(host)))
        return ["ip", "netns", "exec", FABRIC, "nsenter", "-t", str(tools), "-m", "-r", "-w"]
    if place not in fleet.hosts:
        raise LabError(f"this fleet has no host {place}; it has fabric, {', '.join(fleet.hosts)}")
    return enter(fleet.hosts[place])


def look(fleet: Fleet, indicator: Indicator) -> Observation:
    """Run an indicator's command and classify its output."""
    text = _of_command_id(fleet, indicator) if indicator.item else _of_command(fleet, indicator)
    return Observation(indicator, indicator.shows(text), text)


def _of_command(fleet: Fleet, indicator: Indicator) -> str:
    try:
        ran = subprocess.run(
            [*into(fleet, indicator.on), "/bin/bash", "-c", indicator.run],
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=COMMAND_SECONDS, check=False,
        )  # fmt: skip
    except subprocess.TimeoutExpired as error:
        return f"{(error.stdout or b'').decode('utf-8', 'replace')}\nno end within {COMMAND_SECONDS} s\n"
    return f"{ran.stdout.decode('utf-8', 'replace')}\nexit code {ran.returncode}\n"


def _of_command_id(fleet: Fleet, indicator: Indicator) -> str:
    definition, nonce = collection_commands()[indicator.item], secrets.token_hex(16)
    command = [*into(fleet, indicator.on), "/bin/sh", "-s"]
    script = compile_script([definition], nonce, definition.timeout_s + 5, parameters(fleet, indicator.on))
    try:
        ran = subprocess.run(
            command, input=script.encode(), capture_output=True, timeout=definition.timeout_s + COMMAND_SECONDS, check=False
        )
    except subprocess.TimeoutExpired:
        return f"no end within {definition.timeout_s + COMMAND_SECONDS:g} s\n"
    (output,) = decode(ran.stdout, nonce, [definition]).outputs
    return f"{output.stdout}\n{output.stderr}\n{output.state}, exit code {output.exit_code}\n"


def parameters(fleet: Fleet, name: str) -> Params:
    """Return a host's probe parameters for round 2."""
    host = fleet.hosts[name]
    agents = [other for other in fleet.of_role(*AGENT_KINDS) if other is not host]
    return {
        "tunnel_address": host.underlay_address,
        "tunnel_peers": [other.underlay_address for other in agents],
        "tunnel_payload": "1472",
        "zookeeper_servers": [f"{other.underlay_address}:2181" for other in fleet.of_role("zookeeper")],
        "cassandra_servers": [f"{other.underlay_address}:9042" for other in fleet.of_role("cassandra")],
        "zookeeper_peers": [f"{other.underlay_address}:3888" for other in fleet.of_role("zookeeper") if other is not host],
        "server_addresses": [other.underlay_address for other in fleet.of_role("zookeeper", "cassandra") if other is not host],
        "server_payload": "1472",
    }


def look_at(fleet: Fleet, indicators: Iterable[Indicator]) -> list[Observation]:
    """Observe several indicators in parallel."""
    with ThreadPoolExecutor(AT_ONCE) as pool:
        return list(pool.map(lambda indicator: look(fleet, indicator), indicators))


def wait(fleet: Fleet, indicators: Sequence[Indicator], state: str, seconds: float) -> list[Observation]:
    """Poll until every indicator is in this state. Returns the indicators that still are not at the timeout."""
    end = time.monotonic() + seconds
    waiting: Sequence[Indicator] = indicators
    while True:
        others = [observed for observed in look_at(fleet, waiting) if observed.state != state]
        if not others and len(waiting) == len(indicators):
            return []
        if time.monotonic() > end:
            return others
        # Check all of them again at the end, because one may have left the state while another reached it.
        waiting = [observed.indicator for observed in others] or indicators
        if others:
            time.sleep(PAUSE_SECONDS)


def health(fleet: Fleet) -> list[Indicator]:
    """Read this fleet's health indicators from health.yml."""
    indicators = []
    for number, one in enumerate(yaml.safe_load(HEALTH.read_text("utf-8")), 1):
        roles = one.pop("each")
        try:
            indicator = Indicator(on="", **one)
        except TypeError as error:
            raise FaultError(f"{HEALTH}: entry {number}: {error}") from error
        hosts = [host for host in fleet.of_role(*([roles] if isinstance(roles, str) else roles)) if pid_of(host)]
        indicators += [replace(indicator, on=host.name) for host in hosts]
    return indicators
