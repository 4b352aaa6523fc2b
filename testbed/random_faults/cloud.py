"""The description of a disposable cloud. example-cloud.yml explains each key."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated, Literal

import yaml
from lab.collection import Strict, convert
from msgspec import Meta, field

from random_faults.errors import ExperimentError

Command = Annotated[tuple[str, ...], Meta(min_length=1)]
Name = Annotated[str, Meta(pattern=r"^[\w.-]{1,60}$", description="one word")]
Address = Annotated[str, Meta(pattern=r"^\d+(\.\d+){3}$", description="an IPv4 address")]
Kind = Literal["bridged", "routed", "floating", "snat", "udp", "large", "refused", "dhcp", "metadata"]
ANSWERED_BY_THE_AGENT = ("dhcp", "metadata")


class Playbooks(Strict, frozen=True):
    command: Command
    inventory: str
    directory: str
    connectivity_options: tuple[str, ...] = ()


class Host(Strict, frozen=True):
    channel: Command
    reset: tuple[str, ...] = ()


class Endpoint(Strict, frozen=True):
    host: Name
    address: Address
    namespace: str = ""
    floating: Address | None = None
    external: bool = False


class Connection(Strict, frozen=True):
    kind: Kind
    source: Name = field(name="from")
    target: str = field(name="to", default="")
    port: Annotated[int, Meta(ge=1, le=65535)] = 80

    def __post_init__(self) -> None:
        needs_target = self.kind not in ANSWERED_BY_THE_AGENT
        if needs_target != bool(self.target):
            raise ValueError(f'a connection of kind {self.kind} {"needs" if needs_target else "takes no"} "to"')

    @property
    def name(self) -> str:
        if not self.target:
            return f"{self.kind} {self.source}"
        return f"{self.kind} {self.source}>{self.target}:{self.port}"


class Cloud(Strict, frozen=True):
    name: Name
    playbooks: Playbooks
    hosts: dict[Name, Host]
    draw_from: Annotated[tuple[Name, ...], Meta(min_length=1)]
    endpoints: dict[Name, Endpoint]
    connections: Annotated[tuple[Connection, ...], Meta(min_length=1)]
    spare_units: tuple[str, ...] = ()
    restart_agent: str = ""
    tidy: str = ""

    def __post_init__(self) -> None:
        used_hosts = {*self.draw_from, *(endpoint.host for endpoint in self.endpoints.values())}
        if unknown := used_hosts - set(self.hosts):
            raise ValueError(f"unknown hosts: {', '.join(sorted(unknown))}")
        used_endpoints = {name for connection in self.connections for name in (connection.source, connection.target) if name}
        if unknown := used_endpoints - set(self.endpoints):
            raise ValueError(f"unknown endpoints: {', '.join(sorted(unknown))}")


def load_yaml[T](path: Path, kind: type[T]) -> T:
    """Read and validate a hand-written file."""
    try:
        data = yaml.safe_load(path.read_text("utf-8"))
    except (OSError, yaml.YAMLError) as error:
        raise ExperimentError(f"{path}: {' '.join(str(error).split())}") from None
    return convert(data or {}, kind, str(path), ExperimentError)
