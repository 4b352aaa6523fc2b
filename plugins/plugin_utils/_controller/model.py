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
RUN_CHECK_PREFIX = "meta."  # begins the ID of each check about the run itself, which says nothing about the cloud
EVALUATED: tuple[Status, ...] = ("pass", "info", "warn", "fail")

# How far a finding's status can be trusted. docs/internals/verdict.md#confirmation has a table of them.
FindingState = Literal[
    "definite",  # the status needs no qualification
    "transitional",  # it is about a VM that is booting, migrating or otherwise changing
    "thin",  # the share of lost packets is that of a fault, but they are so few that chance may explain them
    # The status is "unknown":
    "no_evidence",  # data is missing, and nothing suggests a fault
    "no_output",  # evidence is missing in every collection, and the check could show a broken function
    "doubtful",  # the check's `unknown_when` holds, or a warning could not be confirmed. The message doubles as the reason
    "inconclusive",  # likewise, but the traffic or the state of a VM suggests a fault
    "unsettled",  # confirmation could neither prove a suspected fault nor rule it out
    # The status is "info":
    "gone",  # a confirmation round no longer showed it
    "overtaken",  # a change during the run explains it
]
# States in which the check had its evidence, and could not decide.
IN_DOUBT: tuple[FindingState, ...] = ("doubtful", "inconclusive")
# States of a possible fault, which make the run incomplete.
SUSPECTED: tuple[FindingState, ...] = ("no_output", "inconclusive", "unsettled")
# States in which the check lacks its evidence.
WITHOUT_EVIDENCE: tuple[FindingState, ...] = ("no_evidence", "no_output")
# States that another run may well not show.
PROVISIONAL: tuple[FindingState, ...] = ("transitional", "unsettled", "gone", "overtaken")

# The check that has a finding for each entry of midonet_expectations. Its "info" means that the expectation is met.
EXPECTATIONS_CHECK = "topology.expectations"

# Key in Finding.values. If it is true, a finding in doubt is "inconclusive".
MAY_BE_OUTAGE = "may_be_outage"
# Key in Finding.values of a warning that became a failure because it applies to all subjects. It says what the cloud lacks as a result.
CONSEQUENCE = "true_of_all"
# Key in Finding.values: the share of lost packets, if it only slows connections. The functions that the failure breaks are then degraded.
TOLERABLE_LOSS = "tolerable_loss_ratio"
# Key in Finding.values: for each rack whose paths to another were not probed, its hosts, separated by spaces.
UNPROBED_RACKS = "unprobed_racks"

# Key in Finding.values for the other host that a log message mentions (fleet/log_messages.py).
OTHER_HOST = "other_host"

# Keys in Finding.values for the last error in a failed service's log, and the stage at which it fails (fleet/service_blockers.py).
LAST_ERROR = "log"
BLOCKER = "obstacle"


# Key in Finding.values for a VM's transitional state, such as "migrating" (fleet/vm/transitional_states.py).
TRANSITIONAL_STATE = "transit"

# Keys in Finding.values for the hosts and addresses whose flows a confirmation round samples if too little traffic was seen.
SAMPLE_HOSTS = "sample_hosts"
SAMPLE_ADDRESSES = "sample_addresses"

# A {name} in a check's proof command or patterns, to be replaced with a value of the finding. Other braces, such as awk's, do not match.
PLACEHOLDER = re.compile(r"{([a-z_][\w.]*)}")
UUID = re.compile(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")

# The inventory groups of the central servers. A sliced run collects from them first, before any slice.
SERVERS = frozenset({"zookeeper", "cassandra", "api"})

Layer = Literal["underlay", "overlay", "simulation", "topology"]

# Lowest first, as in MidoNet's troubleshooting guide.
LAYERS: tuple[Layer, ...] = ("underlay", "overlay", "simulation", "topology")

# What some clouds have, and the simulation does not follow: hardware VTEPs, router peering, service insertion and FIP64.
Feature = Literal["vteps", "peering", "insertion", "fip64"]
FEATURES: tuple[Feature, ...] = get_args(Feature)
# What users need from the network: tunnels, new connections, external connectivity, DHCP, metadata, making changes, and services.
Function = Literal["tunnels", "connections", "outside", "dhcp", "metadata", "changes", "balancers", "vpns", Feature]
FUNCTIONS: tuple[Function, ...] = get_args(Function)

_TIME_UNITS = {"days": 86400, "h": 3600, "min": 60}


def duration(seconds: float) -> str:
    """Format a duration in the largest unit that gives at least 2, such as "90 s", "5 min" or "3 days"."""
    for unit, size in _TIME_UNITS.items():
        if seconds >= 2 * size:
            return f"{seconds / size:.0f} {unit}"
    return f"{seconds:.0f} s"


def crash_text(error: Exception) -> str:
    """Describe an exception and where it was raised in one line, such as "KeyError: 'mtu' (links.py line 12)"."""
    text = " ".join(f"{type(error).__name__}: {error}".split())[:300]
    frames = traceback.extract_tb(error.__traceback__)
    if not frames:
        return text
    innermost = frames[-1]
    return f"{text} ({Path(innermost.filename).name} line {innermost.lineno})"


class Subject(Struct, frozen=True, order=True, array_like=True):
    """The object that a finding is about.

    Attributes:
        kind: host, link, filesystem, pair, port, peer, server, zone, ensemble, fleet, …
        host: The inventory name of the host on which it was observed; empty for a fleet-wide subject.
        name: Its name on that host, such as "eth1" or "203.0.113.1"; empty for the host itself.
        peer: The inventory name of a second host, such as the far end of a pair or the server that a client uses.
        key: An identifier that is the same on every host, such as a port's UUID, a peer's address or a zone's ID.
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
    """A reference to the command output that a value came from, which is enough to find it in the record with grep."""

    host: str
    command_id: str


class Waiver(Struct, frozen=True):
    """An operator's decision not to act on a finding."""

    reason: str
    until: str  # the last day on which it applies, YYYY-MM-DD


class ThinSample(Struct, frozen=True):
    """The counts of a loss of fewer packets than the minimum of its check's `sample`."""

    lost: float
    minimum: float
    is_running_count: bool  # the next collection counts the same packets again


class Finding(Struct):
    """A check's outcome on one subject."""

    check: str
    subject: Subject
    status: Status
    layer: Layer
    message: str
    remedy: str = ""
    reason: str = ""  # why it is unknown, skipped or error
    values: dict[str, Any] = field(default_factory=dict)  # by their names in the check; see check_files/needed_values.py
    evidence: tuple[Evidence, ...] = ()
    waiver: Waiver | None = None
    state: FindingState = "definite"
    sample: ThinSample | None = None  # only in the state "thin"
    failed_command: str = ""  # the command that should have given the missing value, unless a gap in the facts names it
    has_no_subjects: bool = False  # it is skipped because its host, or the fleet, has nothing to check
    is_idle: bool = False  # it has passed a check for lost packets without any packets; only known when an incident is followed up

    # The values that decide something whichever check has them. They stay among `values`, because diagnosis.json shows them there.
    @property
    def affected_ports(self) -> Sequence[str]:
        """The UUIDs of the ports of the VMs that it affects, if the check knows them."""
        return self.values.get(AFFECTED_PORTS) or ()

    @property
    def used_for(self) -> Sequence[str]:
        """What its interface is used for, such as "tunnel"."""
        return self.values.get("used_for") or ()

    @property
    def nodes(self) -> Sequence[str]:
        """The UUIDs of the further virtual objects that it is about."""
        return str(self.values.get("nodes") or "").split()

    @property
    def sender(self) -> str:
        """The UUID of the port whose simulated packet shows the fault."""
        return self.values.get("sender") or ""

    @property
    def other_host(self) -> str:
        """The other host that its log message mentions."""
        return self.values.get(OTHER_HOST) or ""

    @property
    def definition(self) -> str | None:
        """What identifies the content of its expectation."""
        return self.values.get("definition")

    @property
    def unprobed_racks(self) -> Sequence[str]:
        """For each rack whose paths to another were not probed, its hosts, separated by spaces."""
        return self.values.get(UNPROBED_RACKS) or ()

    @property
    def may_be_outage(self) -> bool:
        """Whether its doubt fits an outage."""
        return bool(self.values.get(MAY_BE_OUTAGE))

    @property
    def is_historic(self) -> bool:
        """Whether it is about something that has ended."""
        return bool(self.values.get("historic"))

    @property
    def is_leftover(self) -> bool:
        """Whether it is about a port that no VM needs."""
        return bool(self.values.get("leftover"))

    @property
    def is_presumed(self) -> bool:
        """Whether it rests on a presumption that confirmation has to test."""
        return bool(self.values.get("is_presumed"))

    @property
    def may_linger(self) -> bool:
        """Whether it may outlast its cause for a while."""
        return bool(self.values.get("may_linger"))

    @property
    def needs_watch(self) -> bool:
        """Whether only a longer observation of the agent can decide it."""
        return bool(self.values.get("needs_watch"))

    @property
    def needs_counters(self) -> bool:
        """Whether confirming it takes two samples of the counters."""
        return bool(self.values.get("needs_counters"))


class UnreportedCount(Struct, frozen=True, array_like=True):
    """The number of a check's subjects that passed, or were skipped for the same reason, on the hosts of one role."""

    check: str
    layer: Layer
    role: str
    status: Status
    reason: str
    number: int


class Symptom(Struct, frozen=True):
    """A finding that another finding explains."""

    finding: Finding
    explained_by: str  # the check ID of the finding that directly explains it
    because: str  # why one explains the other, from the edge in the cause graph


class PossibleCause(Struct, frozen=True):
    """A finding that could not be evaluated, and that might explain what appears to be a root cause."""

    finding: Finding
    because: str  # why one explains the other, from the edge in the cause graph


class Difference(Struct, frozen=True):
    """A firewall rule that a suspected host has and its peers lack. It is not a finding."""

    host: str
    text: str


# The findings about one log message, one for each host that logged it.
Message = tuple[Finding, ...]


Certainty = Literal["direct evidence", "inferred", "possible"]


# Key in Finding.values for the ports of the affected VMs. Unlike other lists there, it is never truncated.
AFFECTED_PORTS = "vm_ports"
# The field in which the subject of a check that shows a function working says how long before the run its evidence was, in seconds.
EVIDENCE_AGE = "evidence_age_s"


# How a VM's port is attached to the network:
# - plugged: it is bound on the host where the VM runs, the agent there is alive, and the port is active and in the datapath.
# - unproven: the VM may be running, but at least one of those conditions could not be shown.
# - stopped, in_transition: libvirt or Nova reports the VM in that state.
# - left_out: the VM is not on any host of this run.
Attachment = Literal["plugged", "unproven", "stopped", "in_transition", "left_out"]


class Trunk(Struct, frozen=True, array_like=True):
    """A port that carries VLANs to a physical network, with the inventory name of its host."""

    port: str
    host: str
    interface: str


class Vm(Struct, frozen=True, array_like=True):
    """One port of a VM.

    Attributes:
        port: The port's UUID.
        host: The inventory name of its host, or empty.
        interface: The interface that the port is bound to; empty if it is unbound.
        server: The VM's UUID in Nova, if known.
        server_name: The VM's name in Nova, if known.
    """

    port: str
    name: str
    host: str
    interface: str
    network_id: str
    network: str
    floating_ips: Sequence[str]
    has_external_connectivity: bool = False  # provided that the gateways work
    server: str | None = None
    server_name: str | None = None
    project: str | None = None
    project_name: str | None = None
    attachment: Attachment = "plugged"
    trunks: Sequence[Trunk] = ()  # those that link its network to physical machines
    features: Sequence[Feature] = ()  # those that it uses
    is_simulated: bool = True  # false if a feature of its own port decides about all its packets


class RedundancyGroup(Struct, frozen=True, array_like=True):
    """Hosts that can take over from each other. A member that is in neither `serving` nor `down` has an unknown state."""

    kind: str  # their inventory group
    members: Sequence[str]
    serving: Sequence[str]
    down: Sequence[str]
    needed: int = 1  # the minimum number of serving members
    uncollected: int = 0  # the number of further servers that the members count, and that the run does not have

    @property
    def is_down(self) -> bool:
        return len(self.down) == len(self.members)

    def works_without(self, *hosts: str) -> bool:
        """Return whether enough members other than these hosts are known to be serving."""
        return len(set(self.serving).difference(hosts)) >= self.needed

    def can_spare(self, host: str) -> bool:
        """Return whether a fault on this member leaves the group's service unaffected.

        Clients avoid a failed server by themselves. A faulty gateway attracts traffic until it withdraws its routes, so it is harmless only
        once it is down.
        """
        return self.works_without(host) and (self.kind != "gateway" or host in self.down)


class Cause(Struct, frozen=True):
    """A root cause: one or more grouped findings, and their symptoms.

    Attributes:
        description: The text from which diagnosis/title.py builds the title.
        certainty: "direct evidence" if the fault was observed, "inferred" if it was concluded from several findings, or "possible" if it
            may itself be an effect of one of the `suspects`.
        suspects: Findings that could not be evaluated, and might explain this cause.
        grouped_by: The step of causes/grouping.py that combined several findings, such as "host" or "path"; empty for a single finding.
        group: What the grouped findings have in common, such as a rack, a server or a configuration value.
        unproven: The cause is predicted to break traffic, but no measurement confirms that.
        differences: How the suspected hosts differ from their peers, if the cause may only be an effect.
        quotes: Log messages that appear only on the failing hosts, the most informative first.
    """

    description: str
    findings: tuple[Finding, ...]
    symptoms: tuple[Symptom, ...] = ()
    certainty: Certainty = "direct evidence"
    suspects: tuple[PossibleCause, ...] = ()
    remedy: str = ""
    grouped_by: str = ""
    group: str = ""
    unproven: bool = False
    differences: tuple[Difference, ...] = ()
    quotes: tuple[Message, ...] = ()

    @property
    def fails(self) -> bool:
        """Whether any of the cause's findings or symptoms is a failure, rather than only a warning."""
        if any(finding.status == "fail" for finding in self.findings):
            return True
        return any(symptom.finding.status == "fail" for symptom in self.symptoms)


def is_same_subject(earlier: Subject, later: Subject) -> bool:
    """Return whether two subjects on one host, from different runs, are the same object.

    They are compared by key (such as a port's UUID), or else by name. An earlier subject with neither was the host's only one, so it
    matches any subject with the same peer.
    """
    if earlier.peer != later.peer:
        return False
    if earlier.key:
        return earlier.key == later.key
    return earlier.name in ("", later.name)
