# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The keys of a check file: roles/<role>/checks.yml, or an operator's own.

docs/reference/check-keys.md and docs/reference/cause-edges.md explain them with examples.
"""

from __future__ import annotations

from typing import Annotated, Any, Literal

from msgspec import Meta, field

from ....module_utils._host.collector.command import Group
from ..model import Function, Layer
from ..schema import OneOrMore, Strict, Text

CheckId = Annotated[
    str, Meta(pattern=r"^[a-z][a-z0-9_]*(\.[a-z][a-z0-9_]*)+$", description="words of small letters, digits and _ joined with dots")
]
FieldName = Annotated[str, Meta(pattern=r"^[a-z][a-z0-9_]*(\.[a-z][a-z0-9_]*)*$", description="the name of a field")]
Scalars = OneOrMore[str | int | float | bool]
# For each field, the values that a finding may have.
AllowedValues = dict[str, Scalars]
Threshold = int | float | str | bool | list[str]

# ---- edges

Join = Literal["same", "pair", "centre", "server", "all", "port", "peer", "zone"]


class Clause(Strict, frozen=True):
    """One element of an edge's `when`. causes/declarations.py knows which keys go together."""

    cause: FieldName = ""
    effect: FieldName = ""
    in_: Scalars = field(default=[], name="in")
    not_in: Scalars = []
    contains_any: Scalars = []
    at_least: float | None = None
    or_missing: bool = False
    any: OneOrMore[Clause] = []
    match: FieldName = ""
    failed: CheckId = ""
    member: CheckId = ""
    where: Literal["cause.host", "cause.peer", "effect.host", "effect.peer"] | None = None
    unanimous: Literal["cause.host", "effect.host"] | None = None


class EdgeEntry(Strict, frozen=True):
    """The edges between a check and the `checks` at their other end. causes.Edge describes the other fields."""

    because: Text
    checks: OneOrMore[CheckId] = []
    join: Join | None = None
    through: OneOrMore[Text] = []  # names in causes/mechanisms.yml, in place of checks and join
    when: OneOrMore[Clause] = []
    always: bool = False
    from_warning: bool | None = None  # by default, only through a mechanism


# ---- under `causes`


class OutageTexts(Strict, frozen=True):
    """The wording for a failure of a group of servers, such as a lost quorum."""

    title: Text
    members: Text
    member: Text


class ConfirmationRule(Strict, frozen=True):
    """A check whose failure is only a cause if others confirm it. A silent host may be unreachable only from the controller.

    witnesses     check → values that its failing finding towards the host must have
    at_least      how many different observers; one is enough if confirmed_by fails
    confirmed_by  a check about the host that must not pass; if it is unknown, the cause is inferred
    """

    witnesses: dict[str, AllowedValues]
    at_least: Annotated[int, Meta(ge=1)]
    confirmed_by: CheckId
    title: Annotated[
        str, Meta(pattern=r"^([^{}]|\{host\}|\{witnesses\})+$", description="a text with only {host} and {witnesses} in braces")
    ]


class PartitionSign(Strict, frozen=True):
    """The failures of a check that show two groups of hosts to be cut off from each other. The lowest rank is the clearest evidence."""

    rank: float
    values: AllowedValues = {}


class Traits(Strict, frozen=True):
    """What the search for root causes knows about a check besides its edges."""

    effect: bool = False  # a failure shows an effect, and not what caused it
    seen_directly: bool = False  # despite that, a failure is direct evidence
    circumstantial: bool = False  # an unusual value counts only if it explains something that nothing else does
    conclusive: bool = False  # the second round can neither refute nor explain a failure
    predicted: bool = False  # a failure predicts harm, and without a symptom ranks with the warnings
    from_log: bool = False  # it reports what a service logs
    needs_network: bool = False  # a host that is cut off explains its failures
    one_way: bool = False  # a finding about a pair holds only from its host to its peer
    explained_like: OneOrMore[CheckId] = []  # whatever explains those checks explains this one
    ruled_out_by: OneOrMore[CheckId] = []  # where one of those passes, this one is no possible cause
    members_from: CheckId = ""  # a finding about the whole fleet belongs to the hosts of that check
    except_hosts: FieldName = ""  # but not to the hosts that this field lists
    served_by: CheckId = ""  # a server on which that check fails does not count as reached
    other_hosts: FieldName = ""  # a finding is also about the hosts that this field lists
    configured_in: Text = ""  # where the subject's name is configured
    settings: OneOrMore[FieldName] = []  # configured values, which are the cause if exactly the failing hosts share them
    split_by: str = ""  # findings that differ in this field are separate causes
    group_by: Literal["key", "name"] | None = None  # findings whose subjects share this are one cause
    per_path: bool | AllowedValues = False  # one bad path of several can produce its failures, or those with these values
    shows_partition: PartitionSign | None = None
    outage: OutageTexts | None = None
    needs_confirmation: ConfirmationRule | None = None


# ---- under `report`

_Module = Annotated[str, Meta(pattern=r"^[a-z][a-z0-9_. =,?{}\[\]-]*$", description="the short name of a module of this collection")]


class Proof(Strict, frozen=True):
    """How to show that a check failed. Empty fields do not apply."""

    run: str = ""  # a read-only command for the host of the finding
    run_legacy: str = ""  # in its place up to 2015.06
    both_ends: bool = False  # run it on the finding's peer too
    look_for: str = ""  # what the output shows while the fault lasts
    module: _Module = "midonet_facts"  # the module that shows the data, with any arguments, where there is no command
    group: str = "compute"  # where to prove a finding without a host; "api" always applies
    output: str = ""  # ID of the collected command whose output is quoted
    section: str = ""  # pattern for the "### section" of that output to quote
    line: str = ""  # pattern for the lines to mark


class TunnelStates(Strict, frozen=True):
    """How a pair of hosts is drawn in the map of tunnels."""

    failed: Literal["lost", "narrow", "slow"] = field(name="fail")
    passed: Literal["pinged", "fine", "tested"] = field(name="pass")


class Reporting(Strict, frozen=True):
    """How a check's findings are reported."""

    label: Text = ""  # a short name for its failures, such as "full disks"
    proof: Proof = Proof()
    impact: Literal["host", "sender", "server", "gateway", "outside"] = "host"  # decides which VMs a failure affects
    needed_for: list[Function] = []  # the functions of the cloud that are unknown where it could not be checked
    breaks: list[Function] | dict[Function, AllowedValues] | None = None  # by default, those that need it
    redundant: bool = False  # its subjects stand in for each other: it breaks nothing while one of them works
    stops_service: bool = False  # a failure means that a service is down, which matters even if no VM is affected
    shows: dict[Function, Text] = {}  # the functions that a pass shows to work, and by what means
    rate: bool = False  # it measures a rate or a loss, so only a watch can show that a failure is gone
    merges_healthy: bool = False  # one finding stands for all healthy subjects of a host
    volatile: OneOrMore[FieldName] = []  # values that change in normal operation, and are not compared
    note: bool = False  # its first info findings are shown as notes
    probes_peer: bool = False  # a finding shows whether its peer is reachable
    tunnel_map: TunnelStates | None = None
    picture: Literal["bgp_sessions", "bgp_prefixes", "voters", "quorum", "ring", "clocks"] | None = None

    @property
    def broken_functions(self) -> dict[Function, AllowedValues]:
        """The functions that a failure breaks, each with the values that the failure must have for that."""
        breaks = self.needed_for if self.breaks is None else self.breaks
        return breaks if isinstance(breaks, dict) else {function: {} for function in breaks}


# ---- the check


class Sentence(Strict, frozen=True):
    """A text that is used only if its condition holds."""

    when: Text
    text: Text


# Text with expressions in braces. Of a list, the first sentence whose condition holds and whose values are all known is used.
Sentences = Text | OneOrMore[Text | Sentence]
SentencesByStatus = dict[Literal["fail", "warn", "info", "unknown"], Sentences]


class SubjectFields(Strict, frozen=True):
    """What a subject is called. All but `kind` are expressions over its fields."""

    kind: Annotated[str, Meta(pattern="^[a-z_]+$", description="one word")]
    name: Text = ""
    peer: Text = ""
    key: Text = ""


class FailsWhenAll(Strict, frozen=True):
    """The warnings become one failure if every subject that is not skipped warns or fails."""

    means: Text  # what the cloud then lacks: the beginning of the cause's title
    condition: Text = field(default="", name="and")  # what must also hold for each subject that warns


class Definition(Strict, frozen=True):
    """One check as it stands in its file, with the defaults of the file and of its role."""

    id: CheckId
    asserts: Text  # one sentence that is true when the check passes
    subjects: Annotated[str, Meta(pattern=r"^(facts|fleet)(\.[a-z_0-9]+)*$", description="facts, fleet or a path below them")]
    subject: SubjectFields
    message: Sentences | SentencesByStatus
    remedy: Sentences | SentencesByStatus = {}
    role: Text = ""  # runs it; by default the ID's first word. If that is no role, the report does, and every role that is used alone
    layer: Layer | None = None  # by default, that of its role
    guide: list[Annotated[str, Meta(pattern="^G[0-9]{2}$", description="G and two digits")]] = []
    groups: OneOrMore[Group] = []  # of the hosts that it concerns; by default all
    generations: OneOrMore[Literal["legacy", "v5", "A", "B"]] = []
    not_in_trace: bool = False  # it simulates the whole cloud, so a trace leaves it out
    where: Text = ""  # which entries of the list are subjects
    none_reason: Text = ""  # what it means that there is no subject; the check is then skipped
    skip_when: Text = ""
    skip_reason: Text = ""
    fails_when: Text = ""
    fails_when_all: FailsWhenAll | None = None
    warns_when: Text = ""
    info_when: Text = ""
    unknown_when: Text = ""  # the subject cannot be checked although its facts are known
    unknown_reason: Text = ""  # what it means that a value is missing although the evidence was read
    log: Literal["agent", "api", "bgp", "cassandra", "zookeeper"] | None = None  # this service's last error is reported with a failure
    keeps: list[Text] = []  # fields that become values of a finding although no condition or text reads them
    rests_on: list[Text] | None = None  # it compares readings, so a second look must show the same values of these fields
    explains: list[EdgeEntry] = []  # the checks that fail because this one does
    explained_by: list[EdgeEntry] = []  # the checks whose failure makes this one fail
    causes: Traits = Traits()
    report: Reporting = Reporting()


class CheckFile(Strict, frozen=True):
    """The top of a check file. Its checks are validated one by one, so that an error can name their line and ID."""

    checks: list[Any]
    limits: dict[str, Threshold] = {}  # of an operator's own checks; the roles have theirs in defaults/main.yml
    report: Reporting = Reporting()  # the defaults of its checks
