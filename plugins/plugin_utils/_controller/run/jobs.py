# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The jobs that a step can give to a host. The action collect runs them."""

from __future__ import annotations

from typing import Any

from msgspec import Struct

from ..inventory.nova_vms import NovaVm
from .topology_readers import Source


class _Job(Struct, tag=True):
    """The base of all jobs. The tag tells them apart in JSON."""


class Round(_Job):
    """Run the commands of one round."""

    number: int
    params: dict[str, Any] = {}
    tools: list[str] = []  # IDs of opt-in commands, to run instead
    replaces_earlier: bool = False


class WatchAgent(_Job):
    """Repeat round 2 until the agent shows what it does with its packets."""

    params: dict[str, Any]


class Watch(_Job):
    """Sample paths, links and sessions once a second."""

    seconds: int
    params: dict[str, Any]


class ReadTopology(_Job):
    """Try one source of the topology, unless an earlier attempt has made that unnecessary."""

    source: Source


class ListVms(_Job):
    """Return the VMs in libvirt that may match these names."""

    names: list[str]


class RunTestCommand(_Job):
    """Run one command of the connectivity test."""

    command: str
    params: dict[str, Any]
    timeout_s: int
    expires_s: float | None = None  # since 1970; what the command creates must remove itself by then


class Fetch(_Job):
    """Copy the files whose names match a regular expression from midonet_handover to the controller."""

    place: str
    pattern: str
    directory: str


class Store(_Job):
    """Copy files from the controller to midonet_handover."""

    place: str
    files: list[str]


Job = Round | WatchAgent | Watch | ReadTopology | ListVms | RunTestCommand | Fetch | Store


class Result(Struct):
    """What a job returns, besides the output that it writes to the record."""

    error: str = ""  # why Ansible could not run it
    vms: list[NovaVm] = []
    has_all_vms: bool = False


class Counter(Struct, frozen=True):
    """The progress counter of a round, which may take several steps."""

    label: str
    hosts: list[str]
    watch_s: int = 0


class Step(Struct):
    """Work for the hosts, which Ansible runs as one play. The results are there when the stage that yielded it resumes."""

    title: str
    jobs: dict[str, Job] = {}  # by host; they run in parallel, and start in this order
    then: list[tuple[str, Job]] = []  # hosts with jobs that run afterwards, one at a time
    confirmation: int = 0  # the number of the confirmation pass that the output belongs to
    counter: Counter | None = None
    results: dict[str, Result] = {}  # by host, of its last job


# Instead of jobs, the playbook runs its own plays for the layers.
LAYER_PLAYS = Step("Show the layers")
