"""Ask real connections whether the cloud works."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager

from random_faults.channel import Channel, in_parallel
from random_faults.cloud import Cloud, Connection
from random_faults.resident.connections import Probe

FIRST_TRY_SECONDS = 2.5
SECOND_TRY_SECONDS = 3.5
# A refused connection is usually dropped, so every healthy round takes this long.
REFUSAL_SECONDS = 0.8
LARGE_BYTES = 30_000
METADATA_ADDRESS = "169.254.169.254"
PROTOCOLS = {"udp": "udp", "dhcp": "dhcp", "metadata": "http"}


def _protocol(connection: Connection) -> str:
    return PROTOCOLS.get(connection.kind, "tcp")


def _address(cloud: Cloud, connection: Connection) -> str:
    source = cloud.endpoints[connection.source]
    if connection.kind == "dhcp":
        return source.address
    if connection.kind == "metadata":
        return METADATA_ADDRESS
    target = cloud.endpoints[connection.target]
    uses_floating_address = source.external or connection.kind == "floating"
    if uses_floating_address and target.floating:
        return target.floating
    return target.address


def probe_for(cloud: Cloud, connection: Connection, seconds: float) -> Probe:
    return Probe(
        protocol=_protocol(connection),
        namespace=cloud.endpoints[connection.source].namespace,
        address=_address(cloud, connection),
        port=connection.port,
        size=LARGE_BYTES if connection.kind == "large" else 1,
        seconds=REFUSAL_SECONDS if connection.kind == "refused" else seconds,
    )


def expected_answer(cloud: Cloud, connection: Connection) -> str:
    special = {"refused": "", "metadata": "200", "dhcp": cloud.endpoints[connection.source].address}
    return special.get(connection.kind, connection.target)


class Oracle:
    def __init__(self, cloud: Cloud, channels: Mapping[str, Channel]) -> None:
        self._cloud = cloud
        self._channels = channels

    def start_servers(self, host: str) -> None:
        servers = {(each.target, _protocol(each), each.port) for each in self._cloud.connections if each.target}
        for name, protocol, port in servers:
            endpoint = self._cloud.endpoints[name]
            if endpoint.host == host:
                self._channels[host].request("serve", name=name, namespace=endpoint.namespace, protocol=protocol, address=endpoint.address, port=port)

    def failing(self) -> list[Connection]:
        """Try every connection once, and return the failures."""
        in_parallel(self._clear_caches, self._channels)
        return self._try(self._cloud.connections, FIRST_TRY_SECONDS)

    def broken(self) -> tuple[str, ...]:
        """Return the names of the connections that fail twice."""
        return tuple(connection.name for connection in self._try(self.failing(), SECOND_TRY_SECONDS))

    def broken_after(self, seconds: float) -> tuple[str, ...]:
        """Wait up to `seconds` for all connections to work, and return the names of those that are still broken."""
        deadline = time.monotonic() + seconds
        while (broken := self.broken()) and time.monotonic() < deadline:
            time.sleep(1)
        return broken

    @contextmanager
    def traffic(self) -> Iterator[None]:
        """Open every allowed connection every few seconds."""
        allowed = [connection for connection in self._cloud.connections if connection.kind != "refused"]
        try:
            for host, channel in self._channels.items():
                probes = [probe_for(self._cloud, connection, FIRST_TRY_SECONDS) for connection in self._from(host, allowed)]
                channel.request("start_traffic", probes=probes)
            yield
        finally:
            for channel in self._channels.values():
                channel.request("stop_traffic")

    def _clear_caches(self, host: str) -> None:
        namespaces = {endpoint.namespace for endpoint in self._cloud.endpoints.values() if endpoint.host == host}
        self._channels[host].request("clear_caches", namespaces=sorted({"", *namespaces}))

    def _from(self, host: str, connections: Sequence[Connection]) -> list[Connection]:
        return [connection for connection in connections if self._cloud.endpoints[connection.source].host == host]

    def _try(self, connections: Sequence[Connection], seconds: float) -> list[Connection]:
        def answers_on(host: str) -> dict[Connection, str]:
            own = self._from(host, connections)
            probes = [probe_for(self._cloud, connection, seconds) for connection in own]
            return dict(zip(own, self._channels[host].request("connect", probes=probes), strict=True))

        answers = {connection: answer for part in in_parallel(answers_on, self._channels) for connection, answer in part.items()}
        return [connection for connection in connections if answers[connection] != expected_answer(self._cloud, connection)]
