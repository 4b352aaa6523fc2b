# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The jobs that a step can assign to a host. The `collect` action plugin runs them."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from msgspec import Struct

from ..inventory.nova_vms import NovaVm
from .topology_readers import Attempt, Source


class _Job(Struct, tag=True):
    """The base class of all jobs. The tag identifies a job's type in JSON."""


class Round(_Job):
    """A job that runs the commands of one collection round."""

    number: int
    params: dict[str, Any] = {}
    tools: list[str] = []  # IDs of opt-in commands to run instead of the round's usual ones
    replaces_earlier: bool = False
    lists_neutron: bool = False  # afterwards, for the snapshot of the topology that is taken next


class AddToRound1(_Job):
    """A job that runs commands which the host's groups do not call for, and saves their output with round 1."""

    commands: list[str]


class WatchAgent(_Job):
    """A job that repeats round 2 until it is clear whether the host's agent is processing packets."""

    params: dict[str, Any]


class Watch(_Job):
    """A job that samples paths, links and sessions once a second."""

    seconds: int
    params: dict[str, Any]


class ReadTopology(_Job):
    """A job that tries one source of the topology, unless an earlier attempt has made that unnecessary."""

    source: Source


class ListVms(_Job):
    """A job that lists the VMs in libvirt that may match the given names."""

    names: list[str]


class RunTestCommand(_Job):
    """A job that runs one command of the connectivity test or the path probes."""

    command: str
    params: dict[str, Any]
    timeout_s: int
    expires_s: float | None = None  # the Unix time by which anything that the command creates must remove itself


class Fetch(_Job):
    """A job that copies files from the shared directory (midonet_handover) to the controller.

    Attributes:
        place: The shared directory, as HOST:/DIRECTORY.
        pattern: A regular expression for the names of the files.
        directory: The destination on the controller.
    """

    place: str
    pattern: str
    directory: str


class Store(_Job):
    """A job that copies files from the controller to the shared directory (midonet_handover), given as HOST:/DIRECTORY."""

    place: str
    files: list[str]


Job = Round | AddToRound1 | WatchAgent | Watch | ReadTopology | ListVms | RunTestCommand | Fetch | Store


class Result(Struct):
    """The return value of a job. Command output is written to the record instead."""

    error: str = ""  # why Ansible could not run the job
    vms: list[NovaVm] = []
    running: list[str] = []  # the UUIDs of those VMs that run
    has_all_vms: bool = False
    has_listed_neutron: bool = False  # also if the listing failed, because another attempt would fail too


class Counter(Struct, frozen=True):
    """The progress counter of a round, which may take several steps."""

    label: str
    hosts: list[str]
    watch_s: int = 0


class Step(Struct):
    """A set of jobs that Ansible runs as one play.

    Attributes:
        jobs: One job per host. They run in parallel, and start in this order.
        then: Pairs of (host, job) that run afterwards, one at a time.
        confirmation: The number of the confirmation round that the output belongs to, or 0 for the main record.
        results: The result of each host's last job. It is filled in before the stage that yielded the step resumes.
    """

    title: str
    jobs: dict[str, Job] = {}
    then: list[tuple[str, Job]] = []
    confirmation: int = 0
    counter: Counter | None = None
    results: dict[str, Result] = {}


# A marker step without jobs, at which the playbook runs its own play for each layer.
LAYER_PLAYS = Step("Show the layers")
READ_TOPOLOGY = "Read the topology"  # the title of such steps


def snapshot_jobs(attempts: Iterable[Attempt]) -> list[tuple[str, Job]]:
    """Convert attempts to read the topology into (host, job) pairs for Step.then, which runs them one at a time."""
    return [(attempt["host"], ReadTopology(attempt["source"])) for attempt in attempts]
