# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Types shared by all packages: subject, finding, cause and diagnosis.

Checks produce findings, causes turn them into a diagnosis, and the report renders it. These packages communicate only through these
types.
"""

from __future__ import annotations

import re
import traceback
from collections.abc import Sequence
from pathlib import Path
from typing import Any, Literal, get_args

from msgspec import Struct, field

Status = Literal["pass", "info", "warn", "fail", "unknown", "skipped", "error"]

# The lowest status that makes a run end with exit code 2.
Threshold = Literal["fail", "warn", "never"]

# Most urgent first, which is also the display order.
STATUSES: tuple[Status, ...] = ("error", "fail", "warn", "unknown", "info", "skipped", "pass")
# Statuses that need no action.
UNREPORTED: tuple[Status, ...] = ("pass", "skipped")
# Statuses of a check that was carried out.
EVALUATED: tuple[Status, ...] = ("pass", "info", "warn", "fail")

# Among the values of a failure that is one only because it is true of all subjects: what the cloud therefore lacks.
CONSEQUENCE = "true_of_all"

# Among the values of a finding from a log: the other host that the message names (fleet/log_messages.py).
OTHER_HOST = "other_host"

# Among the values of a service's failure: the last error in its log, and the stage at which it fails (fleet/service_blockers.py).
LAST_ERROR = "log"
BLOCKER = "obstacle"

# Among the values of a finding: what its server is doing, such as "migrating" (fleet/agent/transitional_states.py).
TRANSITIONAL_STATE = "transit"

# Among the values of an unconfirmed finding (run/confirmation): "gone", "overtaken" by a change, or "unsettled" if it may be a fault.
CONFIRMATION = "second_look"
# Among the values of a finding about traffic: the hosts and addresses whose flows a confirmation samples if the evidence is too thin.
SAMPLE_HOSTS = "sample_hosts"
SAMPLE_ADDRESSES = "sample_addresses"

# Names a value of a finding in the command or the patterns of its proof. Other braces belong to those, as in awk.
PLACEHOLDER = re.compile(r"{([a-z_][\w.]*)}")
UUID = re.compile(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")

# Generation names used by older records and checks.
EARLIER_GENERATIONS = {"A": "legacy", "B": "v5"}

# The groups that a sliced run asks together, before its slices.
SERVERS = frozenset({"zookeeper", "cassandra", "api"})

Layer = Literal["underlay", "overlay", "simulation", "topology"]

# Lowest first, as in MidoNet's troubleshooting guide.
LAYERS: tuple[Layer, ...] = ("underlay", "overlay", "simulation", "topology")

# What users need from the network: traffic between hosts, new connections, external connectivity, DHCP, metadata, and making changes.
Function = Literal["tunnels", "connections", "outside", "dhcp", "metadata", "changes"]
FUNCTIONS: tuple[Function, ...] = get_args(Function)

_TIME_UNITS = {"days": 86400, "h": 3600, "min": 60}


def duration(seconds: float) -> str:
    """Format a duration in the largest unit that gives at least 2."""
    for unit, size in _TIME_UNITS.items():
        if seconds >= 2 * size:
            return f"{seconds / size:.0f} {unit}"
    return f"{seconds:.0f} s"


def crash_text(error: Exception) -> str:
    """What failed and where, in one line."""
    text = " ".join(f"{type(error).__name__}: {error}".split())[:300]
    frames = traceback.extract_tb(error.__traceback__)
    if not frames:
        return text
    innermost = frames[-1]
    return f"{text} ({Path(innermost.filename).name} line {innermost.lineno})"


class Subject(Struct, frozen=True, order=True, array_like=True):
    """The one thing that a finding is about.

    kind   host, link, filesystem, pair, port, peer, server, zone, ensemble, fleet, …
    host   the inventory name of the host on which it was observed; empty for a subject of the whole fleet
    name   what it is called on that host ("eth1", "203.0.113.1"); empty for the host itself
    peer   the inventory name of the other host: the far end of a pair, the server that a client names
    key    what two findings on the same object share whatever the host: a port's UUID, a peer's address, a zone's id
    """

    kind: str
    host: str = ""
    name: str = ""
    peer: str = ""
    key: str = ""

    def __str__(self) -> str:
        where = f"{self.host} to {self.peer}" if self.host and self.peer else self.host
        if where and self.name:
            return f"{where}:{self.name}"
        return where or self.name or "the fleet"


class Evidence(Struct, frozen=True, array_like=True):
    """Where a value was read: enough to find it in the record with grep."""

    host: str
    command_id: str


class Waiver(Struct, frozen=True):
    """An operator's decision not to act on a finding."""

    reason: str
    until: str  # the last day it holds, YYYY-MM-DD


class Finding(Struct):
    """A check's outcome on one subject."""

    check: str
    subject: Subject
    status: Status
    layer: Layer
    message: str
    remedy: str = ""
    reason: str = ""  # why it is unknown, skipped or error
    values: dict[str, Any] = field(default_factory=dict)  # every value that the verdict used, by its name in the check
    evidence: tuple[Evidence, ...] = ()
    waiver: Waiver | None = None

    @property
    def is_doubt(self) -> bool:
        """Whether it is unknown by its check's own condition, and not for lack of evidence."""
        return self.status == "unknown" and self.message == self.reason

    @property
    def is_inconclusive(self) -> bool:
        """Whether traffic points at a loss, but there is too little of it to be sure."""
        return self.is_doubt and SAMPLE_HOSTS in self.values

    @property
    def is_provisional(self) -> bool:
        """Whether it is about a VM in transit (migrating, say), or is a suspected fault that a second look did not confirm."""
        return TRANSITIONAL_STATE in self.values or CONFIRMATION in self.values

    @property
    def is_unsettled(self) -> bool:
        """Whether it may be a fault that no second look could confirm or rule out. That makes a run incomplete."""
        return self.values.get(CONFIRMATION) == "unsettled" or self.is_inconclusive or (self.subject.kind == "flow" and self.is_doubt)


class UnreportedCount(Struct, frozen=True, array_like=True):
    """How many subjects of a check passed, or were skipped for one reason, on the hosts of one role."""

    check: str
    layer: Layer
    role: str
    status: Status
    reason: str
    number: int


class Symptom(Struct, frozen=True):
    """A finding that another finding explains."""

    finding: Finding
    explained_by: str  # the check id of the direct explainer
    because: str  # the edge's reason


class PossibleCause(Struct, frozen=True):
    """An unevaluated finding that could explain a root."""

    finding: Finding
    because: str  # the edge's reason


class Difference(Struct, frozen=True):
    """A firewall rule that a suspected host has and its peers lack. It is not a finding."""

    host: str
    text: str


# One log message: its finding on each host that logs it.
Message = tuple[Finding, ...]


Certainty = Literal["direct evidence", "inferred", "possible"]


# The value by which a finding names the ports of the VMs that it hurts. Unlike other lists, it is kept whole.
AFFECTED_PORTS = "vm_ports"


# plugged: bound where it runs, to a live agent, active and in the datapath; unproven: it may run, and one of these is not shown;
# stopped, in_transition: libvirt or Nova shows that; left_out: it is on no host of the run
Attachment = Literal["plugged", "unproven", "stopped", "in_transition", "left_out"]


class Vm(Struct, frozen=True, array_like=True):
    """A port of a VM. host: its inventory name, or empty. interface: empty if the port is not bound."""

    port: str
    name: str
    host: str
    interface: str
    network_id: str
    network: str
    floating_ips: Sequence[str]
    has_external_connectivity: bool = False  # it can exchange packets with the outside while the gateways work
    server: str | None = None
    server_name: str | None = None
    project: str | None = None
    project_name: str | None = None
    attachment: Attachment = "plugged"


class RedundancyGroup(Struct, frozen=True, array_like=True):
    """Hosts of a run that stand in for each other. The state of a member that neither serves nor is down is unknown."""

    kind: str  # their inventory group
    members: Sequence[str]
    serving: Sequence[str]
    down: Sequence[str]
    needed: int = 1  # how many must serve

    @property
    def is_down(self) -> bool:
        return len(self.down) == len(self.members)

    def works_without(self, *hosts: str) -> bool:
        """Tell whether enough other members are known to serve."""
        return len(set(self.serving).difference(hosts)) >= self.needed

    def can_spare(self, host: str) -> bool:
        """Tell whether a member's failure harms nobody. Clients avoid a failed server, but routes lead to a gateway until it withdraws."""
        return self.works_without(host) and (self.kind != "gateway" or host in self.down)


class Cause(Struct, frozen=True):
    """A root cause: one or more grouped findings, and their symptoms.

    certainty  direct evidence: it was seen; inferred: it was concluded from several findings;
               possible: it may itself follow from what could not be checked (suspects)
    """

    description: str  # diagnosis/title.py makes the title of it
    findings: tuple[Finding, ...]
    symptoms: tuple[Symptom, ...] = ()
    certainty: Certainty = "direct evidence"
    suspects: tuple[PossibleCause, ...] = ()
    remedy: str = ""
    folded: str = ""  # the rule that made one cause of several findings, empty when there is one
    group: str = ""  # what the grouped findings share: a rack, a server, a configuration value
    unproven: bool = False  # it is predicted to break traffic, and no measurement confirms that
    differences: tuple[Difference, ...] = ()  # what sets the suspected hosts apart, where the cause may only be an effect
    quotes: tuple[Message, ...] = ()  # what only the failing hosts log, the most telling first

    @property
    def fails(self) -> bool:
        """Whether the cause, or any symptom of a cause that is only a warning, is a failure."""
        if any(finding.status == "fail" for finding in self.findings):
            return True
        return any(symptom.finding.status == "fail" for symptom in self.symptoms)
